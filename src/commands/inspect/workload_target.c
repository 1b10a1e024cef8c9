/*
 * workload_target.c - resolves `muster explain job/NAME` to the pods and groups of the workload.
 */
#include "inspect/workload_target.h"

#include "cluster/tree.h"
#include "diagnosis/risk.h"
#include "manifest/job_names.h"

static bool is_selected(const struct mst_apiserver *server,
                        const struct mst_workload_filter *filter, uint32_t workload)
{
    return workload != MST_WORKLOAD_NONE &&
           mst_workload_selected(server->syms, filter,
                                 mst_reconciler_status(server->reconciler, workload).plan);
}

/* The pod's metadata suffices, so the input need not contain the workload itself. */
static bool belongs(const struct mst_apiserver *server, const struct mst_workload_filter *filter,
                    struct mst_str job, uint32_t index)
{
    const struct mst_served *pod = &server->served.v[index];
    const struct mst_meta *meta = &pod->object.u.meta;
    if (pod->object.kind != MST_KIND_POD ||
        !mst_scope_has(&filter->scope, mst_sym_str(server->syms, meta->namespace_)))
        return false;
    const bool is_driver = mst_str_has_prefix(job, "pod/") && mst_str_eq(meta->name, filter->name);
    return is_driver || mst_workload_owns(server->syms, filter->kind, filter->name, meta) ||
           mst_str_eq(mst_job_of_pod(server->scenario, meta), job) ||
           (server->reconciler &&
            is_selected(server, filter, mst_reconciler_owner(server->reconciler, index)));
}

void mst_workload_namespaces(const struct mst_apiserver *server,
                             const struct mst_workload_filter *filter, struct mst_map *namespaces)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_str job = mst_workload_argument(filter->kind, filter->name, &arena);
    for (uint32_t i = 0; i < server->scenario->workload_count; i++) {
        const struct mst_plan *plan = mst_reconciler_status(server->reconciler, i).plan;
        if (mst_workload_selected(server->syms, filter, plan))
            mst_map_set(namespaces, mst_sym_str(server->syms, plan->head.meta.namespace_), 0);
    }
    for (uint32_t i = 0; i < server->served.n; i++) {
        const mst_sym ns = server->served.v[i].object.u.meta.namespace_;
        if (belongs(server, filter, job, i))
            mst_map_set(namespaces, mst_sym_str(server->syms, ns), 0);
    }
}

void mst_workload_target_find(struct mst_workload_target *target, const struct mst_diagnosis *d,
                              const struct mst_workload_filter *filter)
{
    const struct mst_apiserver *server = d->facts.server;
    struct mst_cluster *cluster = mst_engine_cluster(d->options.run->engine);
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_str job = mst_workload_argument(filter->kind, filter->name, &arena);
    target->roots = mst_calloc(cluster->groups.n + 1, sizeof(bool));
    for (uint32_t i = 0; i < server->scenario->workload_count; i++)
        target->found |= is_selected(server, filter, i);
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *served = &server->served.v[i];
        const struct mst_meta *meta = &served->object.u.meta;
        if (!belongs(server, filter, job, i))
            continue;
        if (mst_runs_in_input(d, i)) /* even if the attempt has evicted it */
            mst_vec_push(&target->running, i);
        if (!served->live)
            continue;
        target->found = true;
        if (mst_served_finished(server, served) || !mst_facts_object(&d->facts, i))
            continue;
        const bool pending = served->bound_ns == MST_NEVER ||
                             (mst_facts_stored(&d->facts, i) && !served->came_bound);
        if (served->came_bound && !target->unstarted)
            target->unstarted = mst_hold_of_pod(d, i);
        target->pending += pending;
        target->bound += served->came_bound;
        target->bindable += !pending && !served->came_bound;
        const uint32_t row = mst_cluster_pod(cluster, meta->namespace_, meta->name);
        if (row == MST_ROW_NONE)
            continue;
        const struct mst_pod_row *pod = &cluster->pods.v[row];
        if (pod->group != MST_ROW_NONE)
            target->roots[mst_pod_root(cluster, row)] = true;
        else if (pending)
            mst_map_set(&target->pods, meta->name, 0);
    }
}

void mst_workload_target_print(const struct mst_workload_target *target,
                               const struct mst_workload_filter *filter, struct mst_buf *out)
{
    const uint32_t pods = target->bound + target->bindable + target->pending;
    mst_buf_printf(out, "%s %.*s/%.*s: %u pod%s", mst_workload_title(filter->kind).p,
                   MST_ARG(filter->scope.ns), MST_ARG(filter->name), pods, pods == 1 ? "" : "s");
    if (target->bound)
        mst_buf_printf(out, ", %u bound", target->bound);
    if (target->bindable)
        mst_buf_printf(out, ", %u schedulable", target->bindable);
    if (target->pending)
        mst_buf_printf(out, ", %u pending", target->pending);
    mst_buf_char(out, '\n');
}

void mst_workload_target_done(struct mst_workload_target *target)
{
    mst_map_done(&target->pods);
    mst_vec_done(&target->running);
    mst_free(target->roots);
}
