/*
 * second_search.c - looks for other victims if the best ones would be evicted in vain.
 *
 * The API server may protect a pod, which is then the job's last choice. And under team queues, a
 * job looks for other victims once it has awaited a slow one for an hour (share/leaving.c). A pod
 * that would leave even later is no choice at all. More valuable work goes in its place only if the
 * job would otherwise wait for many hours. A job that finds no other victim keeps its nominations.
 *
 * Invariants: a result without such a pod stands, so no other job pays for a second search. A job's
 *             slow victims are those on its nominated nodes, so a new leader finds the same ones.
 */
#include "cluster/elastic.h"
#include "preempt/preempt_internal.h"
#include "rules/rules.h"

/* A grace period is only an upper bound, so a pod with a shorter one is worth a try. */
enum { SLOW_GRACE_S = 3600 };

static int64_t slow_grace_s(const struct mst_pod_row *p)
{
    const int64_t grace_s = (int64_t)p->runtime.long_grace_s + MST_USUAL_GRACE_S;
    return grace_s > SLOW_GRACE_S ? grace_s : 0;
}

static bool is_protected(const struct mst_preempt *x, const struct mst_pod_row *p)
{
    return x->protected_pods && !p->deleting && mst_map_has(x->protected_pods, p->uid);
}

static bool leaves_later(const struct mst_preempt *x, const struct mst_pod_row *p)
{
    if (!x->awaited_s || !slow_grace_s(p))
        return false;
    if (p->deleting) /* Moving there gains nothing, and displaces the job that has evicted it. */
        return mst_pod_preempted(p) && p->runtime.deleted_s > x->awaited_s;
    return x->now_ns / MST_NS_PER_S + slow_grace_s(p) > x->awaited_s;
}

bool mst_unit_is_passed_over(const struct mst_preempt *x, const struct mst_unit *unit)
{
    const struct mst_pod_row *pods = x->fw->view.cluster->pods.v;
    for (uint32_t i = 0; i < unit->n; i++)
        if (is_protected(x, &pods[unit->pods[i]]) || leaves_later(x, &pods[unit->pods[i]]))
            return true;
    return false;
}

static bool any_victim(const struct mst_preempt *x, const struct mst_victims *victims,
                       bool (*is)(const struct mst_preempt *, const struct mst_pod_row *))
{
    for (uint32_t i = 0; i < victims->n; i++)
        if (is(x, &x->fw->view.cluster->pods.v[victims->pods[i]]))
            return true;
    return false;
}

static bool is_slow(const struct mst_preempt *x, const struct mst_pod_row *p)
{
    (void)x;
    return (!p->deleting || mst_pod_preempted(p)) && slow_grace_s(p);
}

/* What a job is nominated for. */
struct promise {
    MST_VEC(struct mst_assignment) seats;
    MST_VEC(uint32_t) leaving; /* the pods that terminate on those nodes */
};

static void read_promise(const struct mst_preempt *x, const struct mst_second_search *s,
                         struct promise *out)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    bool *seen = MST_NEW_N(x->arena, bool, c->nodes.count);
    for (const struct mst_member *m = s->members; m < s->members + s->member_count; m++) {
        const struct mst_pod_row *p = &c->pods.v[m->pod];
        const uint32_t row = p->status_nominated == MST_SYM_NONE
                                 ? MST_ROW_NONE
                                 : mst_nodes_row(&c->nodes, p->status_nominated);
        if (row == MST_ROW_NONE)
            continue;
        mst_vec_push(&out->seats, (struct mst_assignment){ .pod = m->pod, .node = row });
        if (seen[row])
            continue;
        seen[row] = true;
        for (uint32_t i = c->nodes.first_pod[row]; i != MST_ROW_NONE; i = c->pods.v[i].node_next)
            if (c->pods.v[i].deleting && !c->pods.v[i].overdue)
                mst_vec_push(&out->leaving, i);
    }
}

/* A node may have been cordoned, or a more important job may have taken the room. */
static bool promise_holds(const struct mst_preempt *x, const struct mst_second_search *s,
                          const struct promise *p)
{
    if (mst_ref_is_group(s->job) && p->seats.n < mst_job_missing(x->fw->view.cluster, s->job.row))
        return false;
    if (s->placer)
        return mst_preempt_fits(x, s->placer, p->seats.v, p->seats.n, p->leaving.v, p->leaving.n);
    struct mst_units gone = { .v = MST_NEW_N(x->arena, struct mst_unit, p->leaving.n) };
    MST_EACH_ITEM (pod, p->leaving)
        gone.v[gone.n++] = mst_unit_alone(x, *pod);
    struct mst_seats seats;
    mst_eval_dry_begin(s->eval);
    mst_seats_begin(&seats, x, NULL);
    mst_seats_lend(&seats, s->eval);
    mst_seats_set(&seats,
                  &(struct mst_assignment){ .pod = s->job.row, .skips = s->eval->skips_now }, 1);
    const bool fits = mst_dry_fits(x, &seats, p->seats.v[0].node, &gone);
    mst_seats_done(&seats);
    mst_eval_dry_end(s->eval);
    return fits;
}

/* Returns when the last slow victim on the job's nominated nodes is due, or 0 without any. */
static int64_t awaited_until_s(const struct mst_preempt *x, const struct mst_second_search *s)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    struct promise p = { 0 };
    int64_t due_s = 0;
    read_promise(x, s, &p);
    MST_EACH_ITEM (pod, p.leaving)
        if (mst_pod_preempted(&c->pods.v[*pod]) && slow_grace_s(&c->pods.v[*pod]))
            due_s = MST_MAX(due_s, c->pods.v[*pod].runtime.deleted_s);
    if (due_s && !promise_holds(x, s, &p))
        due_s = 0;
    mst_vec_done(&p.seats);
    mst_vec_done(&p.leaving);
    return due_s;
}

static void await_victims(struct mst_preemption *out)
{
    *out = (struct mst_preemption){ .code = MST_UNSCHEDULABLE,
                                    .message = MST_STR(MST_AWAITS_VICTIM_TEXT),
                                    .victims.node = MST_ROW_NONE };
}

static bool is_nominated(const struct mst_cluster *c, const struct mst_second_search *s)
{
    for (uint32_t i = 0; i < s->member_count; i++)
        if (c->pods.v[s->members[i].pod].status_nominated != MST_SYM_NONE)
            return true;
    return false;
}

bool mst_awaits_only_victims(const struct mst_preempt *x, const struct mst_second_search *s,
                             struct mst_preemption *first)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    const bool drops_nominations = mst_ref_is_group(s->job) || first->clears_nomination;
    if (!c->victim_rule || !mst_code_rejects(first->code) || !drops_nominations ||
        !(s->placer || s->eval) || !is_nominated(c, s))
        return false;
    /* Otherwise the victim's replacement would start there, and be the next slow victim. */
    if (!awaited_until_s(x, s) ||
        !mst_rule_acts(c->rules, MST_RULE_only_victim_awaited, s->members->pod))
        return false;
    await_victims(first);
    return true;
}

bool mst_second_search_begin(const struct mst_preempt *x, struct mst_second_search *s,
                             const struct mst_preemption *first)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    if (first->code != MST_SUCCESS || (!x->protected_pods && !c->victim_rule))
        return false;
    s->x = *x;
    s->x.is_second = true;
    s->x.cache = NULL; /* Its answers are for all pods of a class. */
    s->meets_protected = any_victim(x, &first->victims, is_protected) &&
                         mst_rule_acts(c->rules, MST_RULE_protected_victim_last, s->members->pod);
    if (c->victim_rule && mst_rule_is_on(c->rules, MST_RULE_slower_victim_spared) &&
        (s->meets_protected || any_victim(x, &first->victims, is_slow)))
        s->x.awaited_s = awaited_until_s(x, s);
    s->meets_slower = any_victim(&s->x, &first->victims, leaves_later) &&
                      mst_rule_acts(c->rules, MST_RULE_slower_victim_spared, s->members->pod);
    return s->meets_protected || s->meets_slower;
}

typedef enum { LOSS_OF_FILLERS, LOSS_OF_OTHER_TEAMS, LOSS_OF_TEAMMATES } loss;

static loss greatest_loss(const struct mst_second_search *s, const struct mst_victims *victims)
{
    const struct mst_cluster *c = s->x.fw->view.cluster;
    const uint32_t team = mst_job_team(c, s->job);
    loss greatest = LOSS_OF_FILLERS;
    for (uint32_t i = 0; i < victims->n; i++) {
        const uint32_t pod = victims->pods[i];
        if (c->pods.v[pod].deleting || mst_pod_is_filler(c, pod))
            continue;
        if (mst_pod_team(c, pod) == team)
            return LOSS_OF_TEAMMATES;
        greatest = LOSS_OF_OTHER_TEAMS;
    }
    return greatest;
}

static bool will_do(const struct mst_second_search *s, const struct mst_preemption *second,
                    const struct mst_preemption *first)
{
    /* The gang of a head is added to the victims after the search, and may have a slower pod. */
    if (any_victim(&s->x, &second->victims, leaves_later))
        return false;
    if (s->meets_protected || s->x.awaited_s - s->x.now_ns / MST_NS_PER_S > MST_SPARING_WAIT_S)
        return true;
    /* A grace period is only an upper bound, which is no reason to evict more valuable work. */
    return second->victims.violations <= first->victims.violations &&
           greatest_loss(s, &second->victims) <= greatest_loss(s, &first->victims);
}

bool mst_second_search_end(const struct mst_second_search *s, const struct mst_preemption *second,
                           struct mst_preemption *out)
{
    if (second->code == MST_WAIT || (second->code == MST_SUCCESS && will_do(s, second, out))) {
        *out = *second;
        return true;
    }
    /* A job that can take only a protected pod keeps its nodes, and waits for a probe to pass. */
    if (!s->meets_slower)
        return true;
    await_victims(out);
    return false;
}
