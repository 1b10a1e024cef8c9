/*
 * placer.c - see placer.h.
 */
#include "placement/placer.h"

#include "cluster/limits.h"

/* If so, `*pick` becomes the rejection. */
static bool exceeds_limit(const struct mst_limits *limits, uint32_t pod, struct mst_pick *pick)
{
    struct mst_str why;
    if (limits->admit(limits->ctx, pod, &why))
        return false;
    *pick = (struct mst_pick){ .code = MST_UNSCHEDULABLE,
                               .node = MST_ROW_NONE,
                               .slots = limits->slots,
                               .message = why,
                               .limited = true };
    return true;
}

void mst_placer_pick(const struct mst_placer *placer, uint32_t pod, struct mst_scope scope,
                     struct mst_pick *out)
{
    if (placer->cluster->limits && exceeds_limit(placer->cluster->limits, pod, out))
        return;
    struct mst_evals *evals = placer->evals;
    struct mst_pick_options options = { .ties = placer->ties,
                                        .ranker = scope.ranker,
                                        .nodes = scope.nodes,
                                        .ignores_racks = scope.plain,
                                        .in_series = scope.in_series };
    struct mst_batch_ask batch;
    if (placer->batch.batch) {
        batch = placer->batch;
        batch.signature = placer->signatures[pod];
        options.batch = &batch;
    }
    evals->marks = placer->marks;
    evals->plugin_marks = placer->plugin_marks;
    mst_eval_pick_with(evals, placer->fw, pod, &options, placer->arena, out);
    evals->marks = evals->plugin_marks = NULL;
}

bool mst_placer_assume(const struct mst_placer *placer, uint32_t pod, struct mst_scope scope,
                       struct mst_pick *pick)
{
    mst_assert(pick->code == MST_SUCCESS);
    mst_cluster_place(placer->cluster, pod, pick->node);
    if (pick->devices)
        mst_devices_choose(placer->cluster->devices, pod, pick->devices);
    /* Again, since its devices are known only now. */
    if (placer->cluster->limits && exceeds_limit(placer->cluster->limits, pod, pick)) {
        mst_cluster_undo_place(placer->cluster, pod);
        return false;
    }
    mst_mark_begin(placer->marks, MST_PART_RESERVE);
    const struct mst_status status = mst_reserve(placer->reserves, placer->fw, pod, placer->arena);
    mst_placer_sample(placer, MST_PART_RESERVE, status.code, NULL);
    if (status.code != MST_SUCCESS) {
        mst_cluster_undo_place(placer->cluster, pod);
        *pick = (struct mst_pick){
            .code = mst_code_rejects(status.code) ? MST_UNSCHEDULABLE : MST_ERROR,
            .node = MST_ROW_NONE,
            .slots = mst_code_rejects(status.code) ? UINT64_C(1) << status.plugin : 0,
            .message = mst_arena_printf(placer->arena, "running Reserve plugin \"%s\": %.*s",
                                        mst_framework_slot_name(placer->fw, status.plugin),
                                        MST_ARG(status.reason)),
        };
        return false;
    }
    mst_cluster_nominate(placer->cluster, pod, MST_SYM_NONE);
    if (scope.ranker)
        scope.ranker->placed(scope.ranker->ctx, pick->node,
                             scope.in_series ? &placer->evals->series.stale : NULL);
    return true;
}

void mst_placer_rollback(const struct mst_placer *placer, struct mst_scope scope,
                         uint32_t savepoint)
{
    struct mst_cluster *cluster = placer->cluster;
    for (uint32_t i = cluster->undo.n; i-- > savepoint;) {
        const struct mst_undo undo = cluster->undo.v[i]; /* Unreserve may grow the log */
        if (undo.kind != MST_UNDO_PLACE || cluster->pods.v[undo.pod].assigned ||
            cluster->pods.v[undo.pod].assumed)
            continue;
        mst_mark_begin(placer->marks, MST_PART_UNRESERVE);
        mst_unreserve(placer->reserves, undo.pod, true);
        mst_placer_sample(placer, MST_PART_UNRESERVE, MST_SUCCESS, NULL);
        if (scope.ranker)
            scope.ranker->unplaced(scope.ranker->ctx, undo.node);
    }
    mst_txn_rollback(cluster, savepoint);
}
