/*
 * setup_queues.c - see setup_queues.h.
 */
#include "cli/setup_queues.h"

#include "accounts/accounts_format.h"
#include "api/names.h"
#include "api/queue_objects.h"
#include "api/unmodelled.h"
#include "cli/config_edit.h"
#include "cli/stored_accounts.h"
#include "config/chart_values.h"
#include "config/queue_args.h"
#include "diagnosis/facts.h"
#include "effects/stored_text.h"
#include "manifest/queue_maps.h"
#include "teams/document.h"
#include "teams/store.h"

#define SOURCES "ConfigMap|Volcano|KAI|none"

const char *mst_setup_queues_file(const struct mst_args *args)
{
    const char *value = mst_args_text(args, "queues", NULL);
    return value && !mst_is_alternative(SOURCES, value) ? value : NULL;
}

/* The source that --queues names, or NULL. */
static const char *source_of(const struct mst_args *args)
{
    return mst_setup_queues_file(args) ? "ConfigMap" : mst_args_text(args, "queues", NULL);
}

/* Returns what to do with a file that has another system's queues, or NULL. */
static const char *foreign_advice(struct mst_str text)
{
    if (mst_str_contains(text, "scheduling.run.ai/v"))
        return "give KAI's Queues with -f, and add --queues KAI";
    if (mst_str_contains(text, "scheduling.volcano.sh/v"))
        return "give Volcano's Queues with -f, and add --queues Volcano";
    return mst_str_contains(text, "kueue.x-k8s.io/v")
               ? "Kueue's queues are not simulated; write each nominalQuota as a guarantee"
               : NULL;
}

/* Alone, protectCovered turns no queues on. Beside a flag that does, it must still count. */
static const struct mst_value *with_flags_queues(const struct mst_value *values,
                                                 const struct mst_args *args, struct mst_arena *a)
{
    const struct mst_value *protects = mst_value_at(values, "queues.protectCovered");
    const bool has_source = mst_value_text(values, "queues.source").n;
    if (!protects || protects->type != MST_FALSE || has_source ||
        strcmp(mst_args_text(args, "queues", "none"), "none") == 0)
        return values;
    struct mst_doc *root = mst_doc_of(a, values);
    mst_doc_at(a, root, "queues.source", MST_STRING)->text = mst_str_of(source_of(args));
    return mst_doc_tape(root, a);
}

/* The chart makes a ConfigMap of queues.list. Later steps edit the configuration that it makes. */
static void apply_values(struct mst_setup *setup, const struct mst_args *args)
{
    MST_AUTO(mst_arena) a = { 0 };
    MST_AUTO(mst_diags) shown = { 0 };
    struct mst_buf *text = &setup->config_text;
    const struct mst_value *values = mst_chart_values(mst_buf_span(&setup->config.text), &a);
    const struct mst_value *list = mst_value_at(values, "queues.list");
    if (!values)
        return;
    text->n = 0;
    if (!mst_setup_queues_file(args) && list && list->n) {
        mst_doc_write(mst_doc_of(&a, list), &(struct mst_json_writer){ .out = text });
        mst_queue_maps_add(&setup->scenario, MST_STR("--config"), mst_buf_span(text));
        text->n = 0;
    }
    values =
        mst_chart_config(with_flags_queues(values, args, &a), setup->config.upstream, &a, &shown);
    mst_doc_write(mst_doc_of(&a, values), &(struct mst_json_writer){ .out = text });
}

/* Replaces the chart's values by their list of queues. Returns false if they are invalid. */
static bool unwrap_values(struct mst_setup *setup, struct mst_buf *text)
{
    struct mst_arena *a = &setup->scenario.arena;
    const struct mst_value *values = mst_chart_values(mst_arena_str(a, mst_buf_span(text)), a);
    const struct mst_value *list = mst_value_at(values, "queues.list");
    if (!list)
        return true;
    setup->queues_config = mst_chart_config(values, false, a, &setup->diags);
    mst_setup_show_diags(setup);
    text->n = 0;
    mst_doc_write(mst_doc_of(a, list), &(struct mst_json_writer){ .out = text });
    setup->diags.file = mst_arena_printf(a, "%.*s (queues.list)", MST_ARG(setup->diags.file));
    return setup->queues_config != NULL;
}

struct mst_team_tree *mst_setup_queues_tree(struct mst_setup *setup, const struct mst_args *args,
                                            struct mst_buf *ret_text)
{
    const char *path = mst_setup_queues_file(args);
    struct mst_err err;
    if (mst_file_read(path, ret_text, &err)) {
        mst_usage_error(args->command,
                        "flag --queues: %s; give a file, ConfigMap, Volcano, KAI or none",
                        err.text);
        return NULL;
    }
    setup->diags.file = mst_str_of(path);
    setup->diags.object = MST_STR_NONE;
    if (!unwrap_values(setup, ret_text))
        return NULL;
    const struct mst_str text = mst_buf_span(ret_text);
    struct mst_team_tree *tree = mst_team_document_read(setup->syms, text, &setup->diags);
    mst_setup_show_diags(setup);
    if (!tree && foreign_advice(text))
        mst_print_error("muster: flag --queues: %s\n", foreign_advice(text));
    return tree;
}

int mst_setup_queues_read(struct mst_setup *setup, const struct mst_args *args)
{
    const char *path = mst_setup_queues_file(args);
    MST_AUTO(mst_buf) text = { 0 };
    const char *ns = mst_args_text(args, "scheduler-namespace", NULL);
    if (ns && !mst_name_ok(MST_NAME_LABEL, mst_str_of(ns)))
        return mst_usage_error(args->command,
                               "flag --scheduler-namespace: \"%s\" is not a namespace name", ns);
    /* A configuration that names no namespace has kube-system, which must not hide the chart's. */
    if (ns || !mst_str_is(setup->config.leader.ns, "kube-system"))
        setup->scenario.scheduler_namespace =
            mst_arena_str(&setup->scenario.arena, ns ? mst_str_of(ns) : setup->config.leader.ns);
    if (setup->config.upstream && strcmp(mst_args_text(args, "queues", "none"), "none") != 0)
        return mst_usage_error(args->command, "flag --queues: profile upstream has no team queues");
    if (setup->configured)
        apply_values(setup, args);
    if (!path)
        return MST_EXIT_OK;
    struct mst_team_tree *tree = mst_setup_queues_tree(setup, args, &text);
    if (!tree)
        return MST_EXIT_BAD_INPUT;
    setup->queues_use_pools = tree->pools_line != 0;
    mst_team_tree_free(tree);
    mst_queue_maps_add(&setup->scenario, mst_str_of(path), mst_buf_span(&text));
    return MST_EXIT_OK;
}

/* ---- the configuration ---- */

/* Removes `queues` from every profile. Returns one, since they agree, or NULL. */
static struct mst_doc *take_argument(const struct mst_doc *root)
{
    const struct mst_doc *profiles = mst_doc_get(root, "profiles");
    struct mst_doc *found = NULL;
    for (struct mst_doc *p = profiles ? profiles->first : NULL; p; p = p->next) {
        const struct mst_doc *entry = mst_config_edit_entry(p, "GangScheduling");
        struct mst_doc *args = entry ? mst_doc_get(entry, "args") : NULL;
        struct mst_doc *queues = args ? mst_doc_get(args, "queues") : NULL;
        if (!queues)
            continue;
        found = queues->type == MST_OBJECT ? queues : found;
        mst_doc_remove(args, "queues");
    }
    return found;
}

/* To the first profile; the others follow it. */
static void put_argument(struct mst_doc *root, struct mst_doc *queues, struct mst_arena *arena)
{
    struct mst_doc *args = mst_config_edit_args(root, "GangScheduling", arena);
    struct mst_doc *to = mst_doc_at(arena, args, "queues", MST_OBJECT);
    to->first = queues->first;
    to->last = queues->last;
}

static bool replace_config(struct mst_setup *setup, const struct mst_doc *root)
{
    MST_AUTO(mst_diags) diags = { 0 };
    if (mst_config_edit_commit(setup, root, &diags))
        return true;
    for (uint32_t i = 0; i < diags.list.n; i++)
        if (diags.list.v[i].level == MST_DIAG_ERROR)
            mst_print_error("muster: team queues: %.*s; --queues none turns them off\n",
                            MST_ARG(diags.list.v[i].text));
    return false;
}

/* ---- what the input shows ---- */

/* Whether a scheduler holds a stored pod, with these words in its message. */
static bool holds_a_pod(const struct mst_scenario *scenario, const char *words)
{
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_scenario_doc *doc = &scenario->docs.v[i];
        const struct mst_condition *refusal =
            doc->object.kind == MST_KIND_POD && doc->origin != MST_DOC_WRITTEN
                ? mst_pod_refusal(&doc->object.u.pod)
                : NULL;
        if (refusal && mst_str_is(refusal->reason, "NotReadyForScheduling") &&
            mst_str_contains(refusal->message, words))
            return true;
    }
    return false;
}

/* The argument `queues` of the scheduler that the input comes from, or NULL. */
static struct mst_doc *observed_argument(const struct mst_scenario *scenario,
                                         struct mst_arena *arena)
{
    const struct mst_scenario_doc *usage = mst_queue_map_find(scenario, MST_QUEUE_USAGE_NAME);
    const struct mst_str recorded =
        usage ? mst_value_text(usage->object.u.foreign.spec, MST_QUEUE_ARGS_KEY) : MST_STR_NONE;
    struct mst_doc *queues = recorded.n ? mst_config_edit_parse(recorded, arena) : NULL;
    /* Up to 0.11.0, the record has protectCovered only if it is true. */
    if (queues && queues->type == MST_OBJECT && !mst_doc_get(queues, "protectCovered"))
        (void)mst_doc_at(arena, queues, "protectCovered", MST_FALSE);
    const struct mst_doc *source = mst_doc_get(queues, "source");
    /* Up to 0.12.0, KAI's Queues had no pools unless the record names a label. */
    if (source && mst_str_is(source->text, "KAI") && !mst_doc_get(queues, "poolLabel"))
        mst_doc_set_str(arena, queues, "poolLabel", MST_STR(""));
    if (mst_queue_map_find(scenario, MST_QUEUES_NAME))
        return queues ? queues : mst_config_edit_parse(MST_STR("source: ConfigMap"), arena);
    /* The record stays when queues are turned off, and alone it would hold every job. */
    const bool stale = source && mst_str_is(source->text, "ConfigMap") &&
                       !holds_a_pod(scenario, MST_SAYS_NO_QUEUES);
    return stale ? NULL : queues;
}

/* The commands add a profile for each scheduler of the input, but queues count only muster's. */
static void exempt_others(const struct mst_setup *setup, struct mst_doc *queues,
                          struct mst_arena *arena)
{
    for (uint32_t i = 0; i < setup->config.profiles.n; i++) {
        const struct mst_str name = setup->config.profiles.v[i].scheduler_name;
        if (mst_only_modelled(&setup->scenario, name))
            mst_doc_append(arena, mst_doc_at(arena, queues, "exemptSchedulers", MST_ARRAY),
                           MST_STRING)
                ->text = name;
    }
}

static void warn_unused(struct mst_setup *setup, bool observed)
{
    setup->diags.file = MST_STR("muster");
    setup->diags.object = MST_STR_NONE;
    if (observed)
        mst_diag_add_at(&setup->diags, MST_DIAG_WARNING, 0, 0,
                        "the input has team queues, but %s; --queues %s",
                        setup->config.upstream ? "profile upstream ignores them"
                                               : "--config does not turn them on",
                        setup->config.upstream ? "none hides this warning"
                                               : "ConfigMap, Volcano or KAI applies them");
    else if (holds_a_pod(&setup->scenario, MST_SAYS_QUEUE))
        mst_diag_add_at(&setup->diags, MST_DIAG_WARNING, 0, 0,
                        "pods wait in team queues that are not applied here; add --queues FILE, "
                        "Volcano or KAI, or include the ConfigMap " MST_QUEUES_NAME);
    mst_setup_show_diags(setup);
}

static int configure(struct mst_setup *setup, const struct mst_args *args)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const char *source = source_of(args);
    const char *reclaim = mst_args_text(args, "reclaim", NULL);
    const char *label = mst_args_text(args, "pool-label", NULL);
    const bool configured = mst_config_queues(&setup->config).source != MST_TEAMS_OFF;
    const bool off = source && strcmp(source, "none") == 0;
    struct mst_doc *observed = observed_argument(&setup->scenario, &arena);
    if (!source && !configured && (!observed || setup->configured || setup->config.upstream)) {
        if (reclaim || label)
            return mst_usage_error(args->command, "flag --%s: needs --queues",
                                   reclaim ? "reclaim" : "pool-label");
        warn_unused(setup, observed != NULL);
        return MST_EXIT_OK;
    }
    if (configured ? !source && !reclaim && !label : off)
        return MST_EXIT_OK;
    struct mst_doc *root = mst_config_edit_begin(setup, &arena);
    struct mst_doc *queues = take_argument(root);
    if (setup->queues_config)
        queues = take_argument(mst_doc_of(&arena, setup->queues_config));
    queues = queues ? queues : observed ? observed : mst_doc_new(&arena, MST_OBJECT);
    if (source)
        mst_doc_set_str(&arena, queues, "source", mst_str_of(source));
    if (reclaim)
        mst_doc_set_str(&arena, queues, "reclaim", mst_str_of(reclaim));
    if (label)
        mst_doc_set_str(&arena, queues, "poolLabel", mst_str_of(label));
    if (observed)
        exempt_others(setup, queues, &arena);
    if (!off)
        put_argument(root, queues, &arena);
    if (!replace_config(setup, root))
        return MST_EXIT_BAD_INPUT;
    if (!off && mst_config_queues(&setup->config).source == MST_TEAMS_OFF)
        return mst_usage_error(args->command, "flag --queues: team queues need the plugin "
                                              "GangScheduling, which the first profile lacks");
    return MST_EXIT_OK;
}

/* ---- the hours ---- */

static bool has_spending_like(const struct mst_scenario *scenario,
                              const struct mst_scenario_doc *usage,
                              const struct mst_spending *wanted)
{
    MST_AUTO(mst_spending) given = {};
    const struct mst_value *text =
        mst_value_member(usage->object.u.foreign.spec, MST_STR(MST_QUEUE_SPENDING_KEY));
    mst_spending_read(scenario->syms, mst_value_text(text, ""), &given);
    return given.from_s == wanted->from_s &&
           wanted->until_s - given.until_s <= MST_ACCOUNTS_SILENCE_NS / MST_NS_PER_S;
}

/*
 * A leader publishes a spending only while it has allocations, and only for its own period. So for
 * other settings, this derives what the leader would then publish.
 */
static void derive_spending(struct mst_setup *setup)
{
    MST_AUTO(mst_arena) arena = {};
    MST_AUTO(mst_accounts) accounts = { .syms = setup->syms };
    struct mst_scenario *scenario = &setup->scenario;
    const struct mst_queue_args args = mst_config_queues(&setup->config);
    struct mst_err err; /* The last count then stays in force. */
    if (!setup->live.snapshot || args.source == MST_TEAMS_OFF)
        return;
    const struct mst_value *stored =
        mst_listed_accounts(setup->live.snapshot, scenario->scheduler_namespace, &arena);
    if (mst_accounts_read(stored, INT64_MAX, &accounts, &err) || !accounts.since_ns)
        return;
    MST_AUTO(mst_spending) spending = mst_accounts_spending(&accounts, &args.allocations);
    const struct mst_scenario_doc *usage = mst_queue_map_find(scenario, MST_QUEUE_USAGE_NAME);
    if (usage &&
        (usage->origin == MST_DOC_WRITTEN || has_spending_like(scenario, usage, &spending)))
        return;
    const struct mst_object *object =
        mst_queue_usage_with(scenario, &setup->config, &spending, &scenario->arena);
    if (usage)
        scenario->docs.v[usage - scenario->docs.v].object = *object;
    else
        mst_vec_push(&scenario->docs,
                     (struct mst_scenario_doc){ *object, MST_DOC_LISTED, .delete_ns = MST_NEVER,
                                                .run_ns = MST_NEVER, .next = UINT32_MAX,
                                                .implied = true });
}

int mst_setup_queues_apply(struct mst_setup *setup, const struct mst_args *args)
{
    const int code = configure(setup, args);
    if (!code && setup->queues_use_pools && !mst_config_queues(&setup->config).pool_label.n)
        return mst_usage_error(
            args->command, "flag --queues: %s uses pools; name their node label with --pool-label",
            mst_setup_queues_file(args));
    if (code)
        return code;
    setup->scenario.queue_kind = mst_team_source_kind(mst_config_queues(&setup->config).source);
    if (mst_live_tries_settings(&setup->live, args))
        derive_spending(setup);
    return MST_EXIT_OK;
}
