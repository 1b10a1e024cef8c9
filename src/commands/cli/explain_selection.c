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

int mst_explaining_resolve_name(struct mst_explaining *x)
{
    const int code = mst_job_argument_select(x->args, &x->jobs, &x->scope);
    if (code)
        return code;
    const struct mst_str word = mst_job_argument_part(x->target.name, &x->jobs, &x->scope);
    x->target = (struct mst_explain_target){ .ns = x->scope.ns };
    return mst_explain_target_parse(word.p, &x->target) ? MST_EXIT_OK
                                                        : mst_explain_target_invalid(x->args);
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
