/*
 * stored_accounts.c - see stored_accounts.h.
 *
 * No search by name finds the ConfigMap, since a tenant can create one in its own namespace.
 */
#include "cli/stored_accounts.h"

#include "accounts/accounts_format.h"
#include "api/installation.h"
#include "api/names.h"
#include "cli/live_get.h"
#include "cli/published_maps.h"
#include "codec/doc.h"

struct fetching {
    struct mst_live *live;
    struct mst_arena *arena;
    struct mst_got got;
};

/* Returns an exit code. That the ConfigMap is missing or forbidden is no failure. */
static int fetch(struct fetching *f, struct mst_str ns, const char *name)
{
    f->got = mst_live_get_config_map(f->live, ns, name, f->arena);
    if (f->got.status == 200 || f->got.status == 403 || f->got.status == 404)
        return MST_EXIT_OK;
    mst_print_error("muster history: %.*s: get the ConfigMap %s: %.*s\n",
                    MST_ARG(f->live->connection.server), name, MST_ARG(f->got.problem));
    return MST_EXIT_FAILED;
}

static int find_namespace(struct fetching *f, struct mst_syms *syms, struct mst_str *ns)
{
    MST_AUTO(mst_diags) diags = { 0 };
    const struct mst_api api = { .syms = syms, .arena = f->arena, .diags = &diags };
    struct mst_installation installation = { 0 };
    int code = fetch(f, MST_STR("kube-system"), MST_INSTALLATION_NAME);
    (void)mst_installation_read(&api, f->got.object, &installation);
    *ns = mst_installation_namespace(&installation);
    if (f->got.status != 403)
        return code;
    code = fetch(f, MST_STR("kube-system"), MST_FIRST_ANSWERS_NAME); /* as muster-viewer may */
    const struct mst_str published = mst_published_scheduler_ns(f->got.object, f->arena);
    if (published.n && mst_name_ok(MST_NAME_LABEL, published))
        *ns = published;
    return code;
}

/* Returns NULL, or why there are no accounts. */
static const char *take(const struct fetching *f, struct mst_str ns, struct mst_accounts *out)
{
    struct mst_err err;
    if (f->got.status == 403)
        return "You may not read the scheduler's accounts, which needs the role muster-reader or "
               "muster-viewer, so this comes from the cluster's objects.";
    if (f->got.object && mst_accounts_read(f->got.object, 0, out, &err))
        return mst_arena_printf(f->arena,
                                "Warning: the ConfigMap %.*s/" MST_ACCOUNTS_NAME
                                " %s, so this comes from the cluster's objects.",
                                MST_ARG(ns), err.text)
            .p;
    if (out->since_ns)
        return NULL;
    return mst_arena_printf(
               f->arena,
               "The scheduler keeps accounts only with team queues, and %.*s has none "
               "(see --scheduler-namespace), so this comes from the cluster's objects.",
               MST_ARG(ns))
        .p;
}

int mst_scheduler_namespace_find(struct mst_live *live, const struct mst_args *args,
                                 struct mst_syms *syms, struct mst_arena *arena,
                                 struct mst_str *out)
{
    *out = mst_str_of(mst_args_text(args, "scheduler-namespace", "kube-system"));
    if (!mst_name_ok(MST_NAME_LABEL, *out))
        return mst_usage_error(args->command,
                               "flag --scheduler-namespace: \"%s\" is not a namespace name",
                               out->p);
    const int code = live->client ? MST_EXIT_OK : mst_live_connect(live, args, NULL);
    if (code || mst_args_has(args, "scheduler-namespace"))
        return code;
    return find_namespace(&(struct fetching){ .live = live, .arena = arena }, syms, out);
}

int mst_stored_accounts_fetch(struct mst_live *live, const struct mst_args *args,
                              struct mst_stored_accounts *out)
{
    struct fetching f = { .live = live, .arena = &out->arena };
    struct mst_str ns;
    out->accounts.syms = mst_syms_new();
    int code = mst_scheduler_namespace_find(live, args, out->accounts.syms, f.arena, &ns);
    if (!code)
        code = fetch(&f, ns, MST_ACCOUNTS_NAME);
    if (code)
        return code;
    out->lack = take(&f, ns, &out->accounts);
    out->forbidden = f.got.status == 403;
    return MST_EXIT_OK;
}

bool mst_stored_accounts_get(struct mst_live *live, struct mst_str ns,
                             struct mst_stored_accounts *out)
{
    const struct fetching f = { live, &out->arena,
                                mst_live_get_config_map(live, ns, MST_ACCOUNTS_NAME, &out->arena) };
    out->accounts.syms = mst_syms_new();
    out->lack = take(&f, ns, &out->accounts);
    return !out->lack;
}

/* A tenant can create a ConfigMap of that name, so the namespace decides. */
static const struct mst_value *find_in(struct mst_str page, struct mst_str ns,
                                       struct mst_arena *arena)
{
    const struct mst_value *list;
    struct mst_err err; /* The load has reported it. */
    if (mst_json_parse(page, NULL, arena, NULL, &list, &err))
        return NULL;
    const struct mst_value *items = mst_value_at(list, "items");
    if (!items || items->type != MST_ARRAY)
        return NULL;
    MST_EACH_ELEMENT (item, items)
        if (mst_str_is(mst_value_text(item, "metadata.name"), MST_ACCOUNTS_NAME) &&
            mst_str_eq(mst_value_text(item, "metadata.namespace"), ns))
            return item;
    return NULL;
}

const struct mst_value *mst_listed_accounts(const struct mst_snapshot *snapshot, struct mst_str ns,
                                            struct mst_arena *arena)
{
    const struct mst_value *config_map = nullptr;
    uint32_t count;
    const struct mst_snapshot_document *pages = mst_snapshot_documents(snapshot, &count);
    for (uint32_t i = 0; i < count && !config_map; i++)
        if (mst_str_has_prefix(pages[i].label, "cluster/configmaps"))
            config_map = find_in(pages[i].text, ns, arena);
    return config_map;
}

void mst_stored_accounts_done(struct mst_stored_accounts *stored)
{
    mst_accounts_done(&stored->accounts);
    mst_syms_free(stored->accounts.syms);
    mst_arena_done(&stored->arena);
}
