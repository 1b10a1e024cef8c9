/*
 * relocate.c - finds another node for a stand-in whose own no longer takes it.
 *
 * This precedes every attempt and ignores reservations, so the gang is ahead of all waiting jobs.
 */
#include "cluster/fit.h"
#include "cluster/refusals.h"
#include "context/work.h"
#include "effects/requeue.h"
#include "restart/restart.h"

/* The filters judge each stand-in alone, but several may share the node. */
static bool has_room(const struct mst_cluster *c, uint32_t stand_in, uint32_t row)
{
    const struct mst_usage *usage = mst_cluster_usage(c, c->pods.v[stand_in].usage);
    for (uint32_t i = 0; i < usage->amounts.n; i++) {
        const uint32_t resource = usage->amounts.v[i].resource;
        __int128 left = mst_nodes_free(&c->nodes, resource, row);
        for (uint32_t pod = mst_cluster_nominated_first(c, row); pod != MST_ROW_NONE;
             pod = c->pods.v[pod].nominated_next)
            if (c->pods.v[pod].nominee == MST_NOMINEE_RESTART)
                left -= mst_usage_amount(mst_cluster_usage(c, c->pods.v[pod].usage), resource);
        if (left < 0 && usage->amounts.v[i].amount > 0 && c->nodes.allocatable[resource][row] > 0)
            return false;
    }
    return true;
}

/* The lost member's devices and volumes are released later than it, so they prove nothing. */
static bool may_stay(const struct mst_eval *eval, const struct mst_restart_hold *h, uint32_t row)
{
    if (!has_room(eval->fw->view.cluster, h->stand_in.row, row))
        return false;
    if (eval->pre_code != MST_SUCCESS || eval->verdict[row] == MST_VERDICT_OK)
        return true;
    const char *plugin = mst_eval_rejecter(eval, eval->verdict[row]);
    return !h->contested && (strcmp(plugin, "DynamicResources") == 0 || strstr(plugin, "Volume"));
}

static bool has_refused(const struct mst_cluster *c, uint32_t stand_in, uint32_t row)
{
    for (uint32_t i = 0; c->refusals && i < c->refusals->list.n; i++)
        if (c->refusals->list.v[i].node == c->nodes.name[row] &&
            c->refusals->list.v[i].lineage == c->pods.v[stand_in].lineage)
            return true;
    return false;
}

/*
 * Returns -1 outside the required domain. Else it has a bit for each level that the node shares
 * with the old one, and the highest if its kubelet has refused no such pod.
 */
static int64_t nearness(const struct mst_cluster *c, const struct mst_restart_hold *h, uint32_t row)
{
    int64_t bits = (int64_t)!has_refused(c, h->stand_in.row, row) << h->place_count;
    for (uint32_t i = 0; i < h->place_count; i++) {
        const bool same = mst_nodes_label_of(&c->nodes, row, h->place[i].key) == h->place[i].value;
        if (!same && i < h->required_count)
            return -1;
        bits |= (int64_t)same << i;
    }
    return bits;
}

/* Returns the nearest node with room, and of those the one with the highest score. */
static mst_sym best_node(struct mst_eval *eval, const struct mst_restart_hold *h)
{
    const struct mst_nodes *nodes = eval->fw->view.nodes;
    mst_sym best = MST_SYM_NONE;
    int64_t best_near = -1, best_score = INT64_MAX;
    for (uint32_t row = 0;
         eval->pre_code == MST_SUCCESS && eval->feasible_count && row < nodes->count; row++) {
        if (eval->verdict[row] != MST_VERDICT_OK)
            continue;
        const int64_t near = nearness(eval->fw->view.cluster, h, row);
        if ((near == best_near ? eval->total[row] > best_score : near > best_near) &&
            mst_eval_verdict(eval, h->stand_in.row, row) == MST_VERDICT_OK) {
            best = nodes->name[row];
            best_near = near;
            best_score = eval->total[row];
        }
    }
    return best;
}

/* Returns whether it has got another node. `row` is that of its present one, or MST_ROW_NONE. */
static bool review(struct mst_engine *engine, struct mst_restart_hold *h, uint32_t row)
{
    struct mst_cluster *c = &engine->cluster;
    uint32_t pod = h->stand_in.row;
    const struct mst_framework *fw = &engine->frameworks[c->pods.v[pod].profile];
    const mst_sym old = h->stand_in.node;
    mst_work_begin(engine, MST_WORK_PLAN,
                   &(struct mst_popped){
                       .entity = mst_pod_ref(pod), .pods = &pod, .pod_count = 1 });
    if (row == MST_ROW_NONE || has_refused(c, pod, row) ||
        !may_stay(mst_eval_of(&engine->evals, fw, pod), h, row)) {
        mst_cluster_nominate(c, pod, MST_SYM_NONE);
        h->stand_in.node = best_node(mst_eval_of(&engine->evals, fw, pod), h);
        mst_cluster_nominate(c, pod, h->stand_in.node);
    }
    mst_work_end(engine);
    if (row != MST_ROW_NONE && h->stand_in.node != old)
        mst_engine_nomination_freed(engine, pod);
    return h->stand_in.node != old && h->stand_in.node != MST_SYM_NONE;
}

bool mst_restart_relocate(struct mst_engine *engine, struct mst_restart_gang *gang)
{
    const struct mst_nodes *nodes = &engine->cluster.nodes;
    bool moved = false;
    MST_EACH_RESTART_HOLD (h, gang) {
        const bool has_node = h->stand_in.node != MST_SYM_NONE;
        const uint32_t row =
            has_node ? mst_nodes_row(nodes, h->stand_in.node) : (uint32_t)MST_ROW_NONE;
        if (row == MST_ROW_NONE ? has_node || nodes->stamps > h->stamp
                                : nodes->stamp[row] > h->stamp)
            moved |= review(engine, h, row);
        /* A pod that outranks the gang has taken its room, as it might have by an eviction. */
        gang->entitled &= !h->contested || h->stand_in.node != MST_SYM_NONE;
        h->contested = false;
    }
    MST_EACH_RESTART_HOLD (h, gang)
        h->stamp = nodes->stamps;
    return moved;
}
