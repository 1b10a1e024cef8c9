/*
 * lost_nodes.c - how long a gang waits for the nodes that it has lost, and when it evicts for them.
 *
 * Owns:       the group row's `displaces`, by which yielding.c selects the candidates.
 * Invariants: a hold outlasts the gang's last loss or gain of a node by at most PROGRESS_MAX_NS
 *             and its credit.
 */
#include "cluster/members.h"
#include "cluster/tree.h"
#include "config/gang_options.h"
#include "effects/job_log.h"
#include "restart/restart.h"

#define DISPLACE_AFTER_NS (720 * MST_NS_PER_S) /* A Job may back off for ten minutes. */
#define YOUNG_NS (6 * 3600 * MST_NS_PER_S)
#define PROGRESS_MAX_NS (2 * 3600 * MST_NS_PER_S)

static uint32_t lacking_for(const struct mst_restart_gang *gang, mst_node_loss loss)
{
    uint32_t count = 0;
    MST_EACH_RESTART_HOLD (h, gang)
        count += h->stand_in.node == MST_SYM_NONE && h->stand_in.loss == loss;
    return count;
}

uint32_t mst_restart_lost_nodes(const struct mst_restart_gang *gang)
{
    return lacking_for(gang, MST_LOSS_DRAINED) + lacking_for(gang, MST_LOSS_FAILED);
}

/*
 * Each loss of a node gets the longest hold anew, as an upgrade takes one node after another. While
 * an earlier loss is not made up for, the time runs on, because that node may never return.
 */
static void renew_for_lost_nodes(const struct mst_engine *engine, struct mst_restart_gang *gang)
{
    uint32_t drained = 0, homeless = 0;
    MST_EACH_RESTART_HOLD (h, gang) {
        drained += h->stand_in.drained;
        homeless += h->stand_in.node == MST_SYM_NONE;
    }
    if (!drained || homeless > drained)
        return;
    gang->credit_ns = MST_RESTART_HOLD_MAX_NS;
    gang->progress_ns = engine->now_ns;
    if (gang->first_left_ns)
        gang->first_left_ns = engine->now_ns;
}

static bool may_wait_on(const struct mst_engine *engine, const struct mst_restart_gang *gang)
{
    return gang->first_left_ns && engine->now_ns < gang->progress_ns + PROGRESS_MAX_NS;
}

void mst_restart_renew(struct mst_engine *engine, struct mst_restart_gang *gang, uint32_t lacked)
{
    if (gang->service)
        return;
    renew_for_lost_nodes(engine, gang);
    if (mst_restart_lost_nodes(gang) >= lacked || !engine->config->behaviour.follow_node_upgrades)
        return;
    /* Nodes are coming back one by one, so each gang that still lacks some gets its time anew. */
    gang->progress_ns = engine->now_ns;
    MST_EACH_OPEN_GANG (other, engine)
        if (may_wait_on(engine, other) && mst_restart_lost_nodes(other)) {
            other->first_left_ns = engine->now_ns;
            other->overdue_ns = engine->now_ns + MST_NS_PER_S;
        }
}

void mst_restart_await_victims(const struct mst_engine *engine, struct mst_restart_gang *gang)
{
    const struct mst_pod_row *pods = engine->cluster.pods.v;
    if (engine->now_ns < mst_restart_end(gang) || !may_wait_on(engine, gang))
        return;
    MST_EACH_RESTART_HOLD (h, gang) {
        const uint32_t pod = pods[h->stand_in.row].stands_for;
        if (h->stand_in.node == MST_SYM_NONE && pod != MST_ROW_NONE &&
            pods[pod].nominated != MST_SYM_NONE)
            gang->first_left_ns = MST_MAX(gang->first_left_ns, engine->now_ns - DISPLACE_AFTER_NS);
    }
}

static mst_evicts_for evicts_for(const struct mst_engine *engine,
                                 const struct mst_restart_gang *gang)
{
    const uint32_t profile = engine->cluster.pods.v[gang->holds.v->stand_in.row].profile;
    return engine->gang_options[profile].evicts_for_restart;
}

static bool may_displace(const struct mst_engine *engine, const struct mst_restart_gang *gang)
{
    if (!gang->first_left_ns || !mst_restart_lost_nodes(gang))
        return false;
    const mst_evicts_for when = evicts_for(engine, gang);
    return when == MST_EVICTS_ALWAYS ||
           (when == MST_EVICTS_AFTER_DRAIN && !lacking_for(gang, MST_LOSS_FAILED));
}

/* A gang's size is what it runs and holds, so that pending pods earn it no larger victims. */
static struct mst_displacement displacement_of(const struct mst_engine *engine,
                                               const struct mst_restart_gang *gang, uint32_t root)
{
    const struct mst_cluster *c = &engine->cluster;
    int64_t after_ns = MST_MAX(gang->first_left_ns - YOUNG_NS, MST_NS_PER_S), cards = 0;
    MST_EACH_RESTART_HOLD (h, gang) {
        after_ns = MST_MAX(after_ns, c->pods.v[h->stand_in.row].runtime.first_start_ns);
        cards += mst_job_pod_cards(engine, h->stand_in.row);
    }
    MST_EACH_TREE_POD (pod, c, root)
        if (mst_member_is_live(c, pod) && !c->pods.v[pod].stand_in)
            cards += mst_job_pod_cards(engine, pod);
    return (struct mst_displacement){ .after_s = after_ns / MST_NS_PER_S,
                                      .cards = cards,
                                      .anywhere = evicts_for(engine, gang) == MST_EVICTS_ALWAYS };
}

void mst_restart_review_rights(struct mst_engine *engine, struct mst_restart_gang *gang,
                               uint32_t root)
{
    struct mst_cluster *c = &engine->cluster;
    const bool may = may_displace(engine, gang);
    const int64_t due_ns = gang->first_left_ns + DISPLACE_AFTER_NS;
    const struct mst_displacement old = c->groups.v[root].displaces;
    struct mst_displacement next = { 0 };
    if (may && engine->now_ns < due_ns)
        gang->overdue_ns = MST_MIN(gang->overdue_ns, due_ns);
    else if (may)
        next = displacement_of(engine, gang, root);
    c->groups.v[root].displaces = next;
    if (next.after_s != old.after_s || next.cards != old.cards)
        mst_queue_activate(engine->queue, mst_group_ref(c, root), engine->now_ns);
}
