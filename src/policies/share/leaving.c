/*
 * leaving.c - how soon a terminating pod is expected to be gone.
 *
 * Its owner chooses the grace period and the finalizers, so no other team waits for it for long.
 *
 * Invariants: a pod's prospect changes only with an event about it, or in a poll.
 */
#include "backlog/backlog.h"
#include "rules/rules.h"
#include "share/share_internal.h"

#define SOON_NS (300 * MST_NS_PER_S)
#define VICTIM_NS (3600 * MST_NS_PER_S) /* Then a job may evict quicker pods instead. */
/* An owner waits this long for a terminating pod, so that its teammates can keep their cover. */
constexpr int64_t LATE_NS = MST_SPARING_WAIT_S * MST_NS_PER_S;

static bool is_slow_victim(const struct mst_pod_row *p)
{
    return p->live && p->deleting && mst_pod_preempted(p) &&
           p->runtime.long_grace_s + MST_USUAL_GRACE_S > SOON_NS / MST_NS_PER_S;
}

static void list_slow_victim(struct mst_share *s, uint32_t pod)
{
    uint32_t key[] = { s->engine->cluster.pods.v[pod].node_name, 0 };
    for (uint64_t listed; mst_map_get(&s->slow_victims, MST_KEY(key), &listed); key[1]++)
        if (listed == pod)
            return;
    mst_map_set(&s->slow_victims, MST_KEY(key), pod);
}

bool mst_next_slow_victim(const struct mst_share *s, mst_sym node, uint32_t *at, uint32_t *ret_pod)
{
    uint32_t key[] = { node, *at };
    for (uint64_t pod; mst_map_get(&s->slow_victims, MST_KEY(key), &pod); key[1]++) {
        const struct mst_pod_row *p = &s->engine->cluster.pods.v[pod];
        if (p->node_name != node || !is_slow_victim(p))
            continue;
        *at = key[1] + 1;
        *ret_pod = (uint32_t)pod;
        return true;
    }
    return false;
}

/* `ret_until_ns`: when time alone changes it. */
static mst_prospect prospect_of(const struct mst_pod_row *p, int64_t now_ns, int64_t *ret_until_ns)
{
    *ret_until_ns = INT64_MAX;
    if (!p->live || !p->deleting || !(p->assigned || p->assumed))
        return MST_GONE_SOON;
    const int64_t due_ns = mst_clamped_ns(p->runtime.deleted_s, INT64_MAX / 2);
    const int64_t overdue_ns = mst_overdue_from(p->runtime.deleted_s);
    if (now_ns >= overdue_ns)
        return MST_GONE_OVERDUE;
    if (now_ns >= due_ns - SOON_NS) {
        *ret_until_ns = overdue_ns;
        return MST_GONE_SOON;
    }
    const int64_t awaited_ns =
        mst_clamped_ns(p->disruption.last_transition.unix_s, INT64_MAX / 2) + VICTIM_NS;
    const bool victim = mst_pod_preempted(p) && now_ns < awaited_ns;
    if (!victim && now_ns < due_ns - LATE_NS) {
        *ret_until_ns = due_ns - LATE_NS;
        return MST_GONE_LATEST;
    }
    *ret_until_ns = MST_MIN(due_ns - SOON_NS, victim ? awaited_ns : INT64_MAX);
    return victim ? MST_GONE_SLOWLY : MST_GONE_LATE;
}

void mst_leaving_review(struct mst_share *s, uint32_t pod)
{
    const struct mst_pod_row *p = &s->engine->cluster.pods.v[pod];
    struct mst_share_pod *known = mst_share_pod(s, pod);
    int64_t until_ns;
    const mst_prospect prospect = prospect_of(p, s->engine->now_ns, &until_ns);
    s->leaving_ns = MST_MIN(s->leaving_ns, until_ns);
    if (is_slow_victim(p))
        list_slow_victim(s, pod);
    if (prospect == known->prospect)
        return;
    known->prospect = prospect;
    mst_group_log_add(&s->journal.pods, pod);
    if (!p->deleting || p->node == MST_ROW_NONE)
        return;
    if (prospect == MST_GONE_LATE && s->ledger.args.protects_covered)
        mst_rules_report(s->engine->cluster.rules, MST_RULE_saving_pod_uncovers_none, pod);
    s->prospect_generation++;
    mst_backlog_recount_node(s->engine, p->node);
}

void mst_leaving_poll(struct mst_share *s)
{
    const struct mst_cluster *c = &s->engine->cluster;
    if (s->leaving_ns > s->engine->now_ns)
        return;
    s->leaving_ns = INT64_MAX;
    mst_map_clear(&s->slow_victims);
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        if (c->pods.v[pod].live && c->pods.v[pod].deleting)
            mst_leaving_review(s, pod);
}
