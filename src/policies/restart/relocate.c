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

static struct mst_eval *eval_of(struct mst_engine *engine, const struct mst_restart_hold *h)
{
    const uint32_t profile = engine->cluster.pods.v[h->stand_in.row].profile;
    return mst_eval_of(&engine->evals, &engine->frameworks[profile], h->stand_in.row);
}

/* With affinity or spreading in the cluster, a pod on any node may drive a stand-in out. */
static bool needs_check(const struct mst_cluster *c, const struct mst_restart_hold *h)
{
    const uint32_t row = row_of(&c->nodes, h);
    if (row == MST_ROW_NONE)
        return h->stand_in.node != MST_SYM_NONE;
    return h->refused || mst_restart_hold_team(c, h) != h->team ||
           (c->pods_matter ? c->nodes.stamps : c->nodes.stamp[row]) > h->stamp;
}

static bool check_node(struct mst_engine *engine, struct mst_restart_hold *h)
{
    const uint32_t row = row_of(&engine->cluster.nodes, h);
    h->refused = row != MST_ROW_NONE && has_refused(&engine->cluster, h->stand_in.row, row);
    if (row != MST_ROW_NONE && may_stay(eval_of(engine, h), h, row))
        return false;
    mst_stand_in_move(engine, &h->stand_in, MST_SYM_NONE);
    if (row != MST_ROW_NONE)
        mst_engine_nomination_freed(engine, h->stand_in.row);
    return true;
}

/* Any event may make room, so no stamp can excuse such a stand-in from the search. */
static bool needs_node(const struct mst_cluster *c, const struct mst_restart_hold *h)
{
    (void)c;
    return h->stand_in.node == MST_SYM_NONE ? !h->bare : h->refused;
}

/* Returns whether the stand-in has got another node. */
static bool seek_node(struct mst_engine *engine, struct mst_restart_hold *h)
{
    const mst_sym old = h->stand_in.node;
    mst_stand_in_move(engine, &h->stand_in, MST_SYM_NONE);
    if (!h->bare)
        mst_stand_in_move(engine, &h->stand_in, best_node(eval_of(engine, h), h));
    const uint32_t row = row_of(&engine->cluster.nodes, h);
    h->refused = row != MST_ROW_NONE && has_refused(&engine->cluster, h->stand_in.row, row);
    if (old != MST_SYM_NONE && h->stand_in.node != old)
        mst_engine_nomination_freed(engine, h->stand_in.row);
    return h->stand_in.node != old && row != MST_ROW_NONE;
}

/* Runs `act` on the chosen stand-ins in one trial. Returns whether any call has returned true. */
static bool in_trial(struct mst_engine *engine, struct mst_restart_gang *gang,
                     bool (*chosen)(const struct mst_cluster *, const struct mst_restart_hold *),
                     bool (*act)(struct mst_engine *, struct mst_restart_hold *))
{
    uint32_t *rows = MST_NEW_N(&engine->arena, uint32_t, gang->holds.n), count = 0;
    bool any = false;
    MST_EACH_RESTART_HOLD (h, gang)
        if (!mst_nominee_is_dormant(&engine->cluster, h->stand_in.row) &&
            chosen(&engine->cluster, h))
            rows[count++] = h->stand_in.row;
    if (!count)
        return false;
    const struct mst_popped popped = { .entity = mst_pod_ref(rows[0]),
                                       .pods = rows,
                                       .pod_count = count };
    const struct mst_trial_scope trial = mst_trial_begin(engine, MST_WORK_PLAN, &popped);
    for (uint32_t i = 0; i < count; i++)
        any |= act(engine, &gang->holds.v[engine->restarts->hold_at.v[rows[i]]]);
    mst_trial_end(engine, &trial);
    return any;
}

bool mst_restart_relocate(struct mst_engine *engine, struct mst_restart_gang *gang)
{
    /* A trial frees the devices of its pods, so the stand-ins that stay are not in the second. */
    (void)in_trial(engine, gang, needs_check, check_node);
    const bool moved = in_trial(engine, gang, needs_node, seek_node);
    MST_EACH_RESTART_HOLD (h, gang) {
        /* Another job has taken its room, as it might have by an eviction. */
        if (h->contested && h->stand_in.node == MST_SYM_NONE)
            mst_restart_forfeit(engine, gang, h, MST_HOLD_OUTRANKED);
        h->contested = false;
        h->team = mst_restart_hold_team(&engine->cluster, h);
        h->stamp = engine->cluster.nodes.stamps;
    }
    return moved;
}
