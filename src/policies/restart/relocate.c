/*
 * relocate.c - finds another node for a stand-in whose own no longer takes it.
 *
 * This precedes every attempt and ignores reservations, so the gang is ahead of all waiting jobs.
 */
#include "cluster/closing.h"
#include "cluster/eligible.h"
#include "cluster/fit.h"
#include "cluster/nominees.h"
#include "cluster/refusals.h"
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
            if (c->pods.v[pod].nominee == MST_NOMINEE_RESTART && !mst_nominee_is_dormant(c, pod))
                left -= mst_usage_amount(mst_cluster_usage(c, c->pods.v[pod].usage), resource);
        if (left < 0 && usage->amounts.v[i].amount > 0 && c->nodes.allocatable[resource][row] > 0)
            return false;
    }
    return true;
}

/* The lost member's devices and volumes are released later than it, so they prove nothing. */
static bool may_stay(const struct mst_eval *eval, const struct mst_restart_hold *h, uint32_t row)
{
    if (!has_room(eval->fw->view.cluster, h->stand_in.row, row) ||
        mst_closing_refuses(eval->fw->view.cluster, row))
        return false;
    const struct mst_nodes *nodes = eval->fw->view.nodes;
    const struct mst_class *class = mst_cluster_class(eval->fw->view.cluster, eval->class_id);
    if (eval->pre_code != MST_SUCCESS) /* No filter has run, because a claim has gone with it. */
        return !nodes->unschedulable[row] && mst_class_selects(class, nodes, row) &&
               mst_class_tolerates(class, nodes, row, true);
    if (eval->verdict[row] == MST_VERDICT_OK)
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
 * with the old one, a higher one unless it is doubtful, and the highest if its kubelet has refused
 * no such pod.
 */
static int64_t nearness(const struct mst_cluster *c, const struct mst_restart_hold *h, uint32_t row)
{
    int64_t bits = (int64_t)!has_refused(c, h->stand_in.row, row) << (h->place_count + 1) |
                   (int64_t)!mst_closing_doubts(c, row) << h->place_count;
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

static uint32_t row_of(const struct mst_nodes *nodes, const struct mst_restart_hold *h)
{
    return h->stand_in.node == MST_SYM_NONE ? (uint32_t)MST_ROW_NONE
                                            : mst_nodes_row(nodes, h->stand_in.node);
}

/* Returns whether it has got another node. */
static bool review(struct mst_engine *engine, struct mst_restart_hold *h)
{
    struct mst_cluster *c = &engine->cluster;
    const uint32_t pod = h->stand_in.row, row = row_of(&c->nodes, h);
    const struct mst_framework *fw = &engine->frameworks[c->pods.v[pod].profile];
    const mst_sym old = h->stand_in.node;
    if (row == MST_ROW_NONE || has_refused(c, pod, row) ||
        !may_stay(mst_eval_of(&engine->evals, fw, pod), h, row)) {
        mst_stand_in_move(engine, &h->stand_in, MST_SYM_NONE);
        if (!h->bare)
            mst_stand_in_move(engine, &h->stand_in,
                              best_node(mst_eval_of(&engine->evals, fw, pod), h));
    }
    if (row != MST_ROW_NONE && h->stand_in.node != old)
        mst_engine_nomination_freed(engine, pod);
    return h->stand_in.node != old && h->stand_in.node != MST_SYM_NONE;
}

static uint32_t team_of(const struct mst_cluster *c, const struct mst_restart_hold *h)
{
    const uint32_t pod = c->pods.v[h->stand_in.row].stands_for;
    return mst_pod_team(c, pod != MST_ROW_NONE && c->pods.v[pod].inherits ? pod : h->stand_in.row);
}

static bool is_due(const struct mst_cluster *c, const struct mst_restart_hold *h)
{
    const uint32_t row = row_of(&c->nodes, h);
    if (mst_nominee_is_dormant(c, h->stand_in.row))
        return false;
    if (team_of(c, h) != h->team)
        return true;
    return row == MST_ROW_NONE ? h->stand_in.node != MST_SYM_NONE || c->nodes.stamps > h->stamp
                               : c->nodes.stamp[row] > h->stamp;
}

bool mst_restart_relocate(struct mst_engine *engine, struct mst_restart_gang *gang)
{
    uint32_t *due = MST_NEW_N(&engine->arena, uint32_t, gang->holds.n), count = 0, done = 0;
    bool moved = false;
    MST_EACH_RESTART_HOLD (h, gang)
        if (is_due(&engine->cluster, h))
            due[count++] = h->stand_in.row;
    if (count) {
        const struct mst_popped popped = { .entity = mst_pod_ref(due[0]),
                                           .pods = due,
                                           .pod_count = count };
        const struct mst_trial_scope trial = mst_trial_begin(engine, MST_WORK_PLAN, &popped);
        for (struct mst_restart_hold *h = gang->holds.v; done < count; h++) {
            if (h->stand_in.row != due[done])
                continue;
            moved |= review(engine, h);
            done++;
        }
        mst_trial_end(engine, &trial);
    }
    MST_EACH_RESTART_HOLD (h, gang) {
        /* Another job has taken its room, as it might have by an eviction. */
        if (h->contested && h->stand_in.node == MST_SYM_NONE)
            mst_restart_forfeit(gang, h);
        h->contested = false;
        h->team = team_of(&engine->cluster, h);
        h->stamp = engine->cluster.nodes.stamps;
    }
    return moved;
}
