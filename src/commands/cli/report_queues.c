/*
 * report_queues.c - see report_queues.h.
 */
#include "cli/report_queues.h"

#include "api/kinds.h"
#include "api/queue_objects.h"
#include "cli/live_get.h"
#include "cli/stored_accounts.h"
#include "codec/doc.h"
#include "config/plugin_args.h"
#include "config/queue_args.h"
#include "teams/store.h"

/* Errors go to the setup's diagnostics. */
static struct mst_queue_args queue_args_of(struct mst_fetched_queues *f,
                                           const struct mst_value *plugin_args)
{
    const struct mst_args_reader reader = { f->setup.syms, &f->arena, &f->setup.diags,
                                            &f->setup.config.gates, .own_fields = true };
    return mst_queue_args_read(&reader, plugin_args);
}

/* ---- a file ---- */

/* Returns the plugin's arguments that have `queues`, or NULL. The profiles agree on them. */
static const struct mst_value *find_plugin_args(const struct mst_value *config)
{
    const struct mst_value *profiles = mst_value_at(config, "profiles");
    if (!profiles || profiles->type != MST_ARRAY)
        return nullptr;
    MST_EACH_ELEMENT (profile, profiles) {
        const struct mst_value *entries = mst_value_at(profile, "pluginConfig");
        if (!entries || entries->type != MST_ARRAY)
            continue;
        MST_EACH_ELEMENT (entry, entries)
            if (mst_value_at(entry, "args.queues"))
                return mst_value_at(entry, "args");
    }
    return nullptr;
}

static int read_file(const struct mst_args *args, struct mst_fetched_queues *out)
{
    MST_AUTO(mst_buf) text = {};
    out->queues.tree = out->of_file = mst_setup_queues_tree(&out->setup, args, &text);
    if (!out->of_file)
        return MST_EXIT_BAD_INPUT;
    out->setup.diags.file = mst_str_of(mst_setup_queues_file(args));
    const struct mst_queue_args given =
        queue_args_of(out, find_plugin_args(out->setup.queues_config));
    out->queues.terms = given.allocations;
    out->queues.pool_label = given.pool_label;
    mst_setup_show_diags(&out->setup);
    return out->setup.diags.error_count ? MST_EXIT_BAD_INPUT : MST_EXIT_OK;
}

/* ---- a cluster ---- */

/* Returns NULL if the answer has an object, or if there is none. */
static const char *lack_of(const struct mst_got *got, struct mst_arena *arena)
{
    if (got->status == 403)
        return "You may not read the queues, which needs the role muster-reader, so their "
               "allocations are missing here.";
    if (got->status == 200 || got->status == 404)
        return nullptr;
    return mst_arena_printf(arena, "The queues could not be read: %.*s", MST_ARG(got->problem)).p;
}

/* Returns false if the scheduler has recorded an argument that this release cannot read. */
static bool read_argument(struct mst_fetched_queues *f, const struct mst_value *usage,
                          struct mst_queue_args *out)
{
    const struct mst_str text = mst_value_text(usage, "data." MST_QUEUE_ARGS_KEY);
    const struct mst_value *args;
    struct mst_err err;
    *out = (struct mst_queue_args){ .source = MST_TEAMS_CONFIG_MAP };
    if (!text.n)
        return true;
    if (mst_json_parse(mst_arena_printf(&f->arena, "{\"queues\":%.*s}", MST_ARG(text)), nullptr,
                       &f->arena, nullptr, &args, &err))
        return false;
    *out = queue_args_of(f, args);
    return !f->setup.diags.error_count && out->source != MST_TEAMS_OFF;
}

static bool store_object(void *store, struct mst_object *object)
{
    (void)mst_team_store_object(store, object, true);
    return true;
}

static void store_all(struct mst_fetched_queues *f, const struct mst_value *objects)
{
    MST_AUTO(mst_diags) diags = {};
    struct mst_api api = { .syms = f->setup.syms, .arena = &f->arena, .diags = &diags };
    if (objects)
        (void)mst_api_decode(&api, objects, store_object, f->store);
}

static struct mst_got get_queues(struct mst_live *live, mst_team_source source, struct mst_str ns,
                                 struct mst_arena *arena)
{
    if (source == MST_TEAMS_CONFIG_MAP)
        return mst_live_get_config_map(live, ns, MST_QUEUES_NAME, arena);
    const struct mst_kind_info *kind = mst_kind_info(mst_team_source_kind(source));
    return mst_live_get(live,
                        mst_arena_printf(arena, "/apis/%s/%s/%s", kind->group, kind->versions[0],
                                         kind->plural),
                        arena);
}

/* Returns NULL, or why there is no tree. */
static const char *fetch(struct mst_live *live, struct mst_str ns, const char *named,
                         struct mst_fetched_queues *f)
{
    const struct mst_got usage = mst_live_get_config_map(live, ns, MST_QUEUE_USAGE_NAME, &f->arena);
    const char *lack = lack_of(&usage, &f->arena);
    struct mst_queue_args args;
    if (lack)
        return lack;
    if (!read_argument(f, usage.object, &args))
        return "The scheduler's settings in the ConfigMap " MST_QUEUE_USAGE_NAME " are damaged or "
               "from a newer release, so the allocations are missing here.";
    for (mst_team_source source = MST_TEAMS_CONFIG_MAP; source <= MST_TEAMS_KAI; source++)
        if (strcmp(named, mst_team_source_name(source)) == 0)
            args.source = source;
    const struct mst_got queues = get_queues(live, args.source, ns, &f->arena);
    if ((lack = lack_of(&queues, &f->arena)))
        return lack;
    if (!queues.object)
        return "The cluster has no team queues, and so no allocations.";
    f->store = mst_team_store_new(f->setup.syms, args.source);
    store_all(f, usage.object);
    store_all(f, queues.object);
    f->queues = (struct mst_report_queues){
        .tree = mst_team_store_tree(f->store),
        .terms = args.allocations,
        .pool_label = args.pool_label,
        .published = &mst_team_store_allocations(f->store)->spending,
    };
    if (f->queues.tree)
        return nullptr;
    return mst_arena_printf(&f->arena, "The allocations are missing here, because %.*s.",
                            MST_ARG(mst_team_store_error(f->store)))
        .p;
}

int mst_report_queues_fetch(struct mst_live *live, const struct mst_args *args, bool reads_cluster,
                            struct mst_fetched_queues *out)
{
    const char *named = mst_args_text(args, "queues", "");
    if (strcmp(named, "none") == 0)
        return MST_EXIT_OK;
    if (!reads_cluster && !mst_args_has(args, "queues")) {
        out->queues.lack = "A history has no allocations; --queues FILE adds them.";
        return MST_EXIT_OK;
    }
    if (!mst_setup_read(&out->setup, &(struct mst_setup_words){ .level = -1 }))
        return MST_EXIT_BAD_INPUT;
    if (mst_setup_queues_file(args))
        return read_file(args, out);
    struct mst_str ns;
    const int code = mst_scheduler_namespace_find(live, args, out->setup.syms, &out->arena, &ns);
    if (!code)
        out->queues.lack = fetch(live, ns, named, out);
    return code;
}

void mst_fetched_queues_done(struct mst_fetched_queues *fetched)
{
    mst_team_store_free(fetched->store);
    mst_team_tree_free(fetched->of_file);
    mst_arena_done(&fetched->arena);
    mst_setup_done(&fetched->setup);
}
