/*
 * explain_selection.c - which pods and groups the argument of muster explain selects.
 */
#include "adapters/adapters.h"
#include "cli/explain_internal.h"
#include "cluster/tree.h"
#include "manifest/job_names.h"

static bool target_group(struct mst_explaining *x, struct mst_str name)
{
    const struct mst_cluster *c = mst_engine_cluster(x->run.engine);
    const mst_sym ns = mst_sym_find(c->syms, x->target.ns);
    uint32_t row = mst_cluster_group(c, ns, name);
    if (row == MST_ROW_NONE && mst_name_is_adapted(name))
        row = mst_cluster_composite(c, ns, name);
    if (row == MST_ROW_NONE)
        return false;
    x->target.kind = mst_group_ref(c, row).kind;
    x->target.name = c->groups.v[row].name;
    return true;
}

/* podgroup/NAME means a foreign gang if no native group has that name. */
static void resolve_group(struct mst_explaining *x)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const bool any_system = x->target.adapter == MST_ADAPTER_COUNT;
    bool found = any_system && target_group(x, x->target.name);
    for (uint32_t i = 0; i < MST_ADAPTER_COUNT && !found; i++)
        found = (any_system || i == x->target.adapter) &&
                target_group(x, mst_arena_printf(&arena, "%s:%.*s", mst_adapter_name(i),
                                                 MST_ARG(x->target.name)));
}

/* "jobset/rlhf+actor-0" is one group of a job. */
static void resolve_part(struct mst_explaining *x)
{
    const struct mst_cluster *c = mst_engine_cluster(x->run.engine);
    const struct mst_str wanted =
        mst_workload_argument(x->target.workload, x->target.name, &x->arena);
    const mst_sym ns = mst_sym_find(c->syms, x->target.ns);
    for (uint32_t row = 0; row < c->groups.n && x->target.workload; row++) {
        const struct mst_group_row *g = &c->groups.v[row];
        if (g->live && g->ns == ns &&
            mst_str_eq(wanted, mst_job_group_label(&x->setup.scenario, g->composite, x->target.ns,
                                                   g->name))) {
            x->target.workload = NULL;
            x->target.kind = mst_group_ref(c, row).kind;
            x->target.name = g->name;
        }
    }
}

void mst_explaining_resolve_group(struct mst_explaining *x)
{
    if (!x->target.any && x->target.kind == MST_ENTITY_GROUP)
        resolve_group(x);
    if (x->target.workload && memchr(x->target.name.p, '+', x->target.name.n))
        resolve_part(x);
}

/* A name without a kind stands for a job or a pod. Returns an exit code. */
static int resolve_kind(struct mst_explaining *x)
{
    const int code = mst_job_argument_select(x->args, &x->jobs, &x->scope);
    if (code)
        return code;
    const struct mst_str word = mst_job_argument_part(x->target.name, &x->jobs, &x->scope);
    x->target = (struct mst_explain_target){ .ns = x->scope.ns };
    return mst_explain_target_parse(word.p, &x->target) ? MST_EXIT_OK
                                                        : mst_explain_target_invalid(x->args);
}

static void add_group_namespaces(struct mst_explaining *x, struct mst_map *namespaces)
{
    const struct mst_cluster *c = mst_engine_cluster(x->run.engine);
    MST_EACH_ITEM (g, c->groups) {
        if (!g->live)
            continue;
        const char *colon = strchr(g->name.p, ':'); /* A foreign gang has its system as a prefix. */
        if (mst_str_eq(g->name, x->target.name) || (colon && mst_str_is(x->target.name, colon + 1)))
            mst_map_set(namespaces, mst_sym_str(c->syms, g->ns), 0);
    }
}

static void add_pod_namespaces(struct mst_explaining *x, struct mst_map *namespaces)
{
    MST_EACH_ITEM (served, x->run.server.served) {
        const struct mst_meta *meta = &served->object.u.meta;
        if (served->object.kind == MST_KIND_POD && mst_str_eq(meta->name, x->target.name))
            mst_map_set(namespaces, mst_sym_str(x->setup.syms, meta->namespace_), 0);
    }
}

/* Adds the namespaces in which the target is a job, or is a pod, a group or a workload. */
static void find_namespaces(struct mst_explaining *x, struct mst_map *namespaces)
{
    const struct mst_explain_target *t = &x->target;
    MST_EACH_ITEM (row, x->jobs.rows)
        if (mst_job_argument_names(t, row->job))
            mst_map_set(namespaces, row->ns, 0);
    if (t->workload)
        mst_workload_namespaces(&x->run.server,
                                &(struct mst_workload_filter){
                                    { .all = true }, t->workload, t->name },
                                namespaces);
    else if (t->kind == MST_ENTITY_POD)
        add_pod_namespaces(x, namespaces);
    else
        add_group_namespaces(x, namespaces);
}

/* Files are searched in all namespaces, and first in `default`. Returns an exit code. */
static int resolve_namespace(struct mst_explaining *x)
{
    MST_AUTO(mst_map) namespaces = { 0 };
    const struct mst_map_entry *first, *second;
    uint32_t at = 0;
    find_namespaces(x, &namespaces);
    if (mst_map_has(&namespaces, x->target.ns) || !mst_map_next(&namespaces, &at, &first))
        return MST_EXIT_OK;
    x->target.ns = mst_arena_str(&x->arena, (struct mst_str){ first->key, first->key_n });
    if (!mst_map_next(&namespaces, &at, &second))
        return MST_EXIT_OK;
    const struct mst_str word = mst_str_of(x->args->words.v[0]);
    return mst_usage_error(x->args->command, MST_AMBIGUOUS_JOB, word.p, MST_ARG(word),
                           MST_ARG(x->target.ns), MST_ARG(word), (int)second->key_n, second->key);
}

/* `jobs` lists a pod and those that it owns, such as Spark's executors, as one job. */
static void resolve_driver(struct mst_explaining *x)
{
    static const struct mst_workload_kind driver = { .name = "Pod", .api_version = "v1" };
    MST_EACH_ITEM (row, x->jobs.rows) {
        if (!mst_str_eq(row->ns, x->target.ns) || !mst_job_argument_names(&x->target, row->job))
            continue;
        MST_EACH_ITEM (pod, row->pods)
            x->names_driver |=
                !mst_str_eq(mst_job_list_pod(&x->jobs, *pod)->meta.name, x->target.name);
    }
    if (x->names_driver)
        x->target.workload = &driver;
}

int mst_explaining_resolve_name(struct mst_explaining *x)
{
    int code = MST_EXIT_OK;
    if (x->target.bare)
        code = resolve_kind(x);
    else if (x->scope.all && !x->target.qualified)
        code = resolve_namespace(x);
    if (!code && !x->target.workload && x->target.kind == MST_ENTITY_POD)
        resolve_driver(x);
    return code;
}

bool mst_explaining_selects(const struct mst_explaining *x, mst_entity_kind kind, mst_sym ns,
                            struct mst_str name)
{
    struct mst_str ns_text = mst_sym_str(x->setup.syms, ns);
    if (x->target.any)
        return mst_scope_has(&x->scope, ns_text);
    if (x->target.workload)
        return kind == MST_ENTITY_POD && mst_str_eq(ns_text, x->target.ns) &&
               mst_map_has(&x->members.pods, name);
    return x->target.kind == kind && mst_str_eq(ns_text, x->target.ns) &&
           mst_str_eq(name, x->target.name);
}

bool mst_explaining_selects_group(const struct mst_explaining *x, uint32_t group)
{
    const struct mst_cluster *c = mst_engine_cluster(x->run.engine);
    const struct mst_group_row *g = &c->groups.v[group];
    if (x->target.any)
        return mst_explaining_selects(x, mst_group_ref(c, group).kind, g->ns, g->name);
    if (x->target.workload)
        return x->members.roots[mst_group_root(c, group)];
    if (x->target.kind == MST_ENTITY_POD || !mst_str_eq(mst_sym_str(c->syms, g->ns), x->target.ns))
        return false;
    if (x->target.adapter < MST_ADAPTER_COUNT && !g->adapted)
        return false;
    const uint32_t target = x->target.kind == MST_ENTITY_COMPOSITE
                                ? mst_cluster_composite(c, g->ns, x->target.name)
                                : mst_cluster_group(c, g->ns, x->target.name);
    return target != MST_ROW_NONE && mst_group_root(c, target) == mst_group_root(c, group);
}
