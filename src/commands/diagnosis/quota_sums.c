/*
 * quota_sums.c - compares the pods that a job lacks with its namespace's ResourceQuotas.
 */
#include "cluster/tree.h"
#include "codec/doc.h"
#include "diagnosis/sums.h"
#include "quota/charges.h"

/* Reads one amount from "exceeded quota: NAME, requested: KEY=8,KEY=1Gi, used: ...", or 0. */
static __int128 refused_milli(struct mst_diagnosis *d, struct mst_str refusal,
                              const struct mst_quota_charge *c)
{
    const struct mst_str head = TEXT(d, "quota: %.*s, requested: ", MST_ARG(c->quota));
    const struct mst_str key = TEXT(d, ",%s=", SYM_TEXT(d, c->key));
    const char *at = strstr(mst_arena_str(&d->arena, refusal).p, head.p);
    struct mst_quantity q;
    struct mst_err err;
    if (at)
        at = strstr(PHRASE(d, ",%.*s", (int)strcspn(at + head.n, " "), at + head.n), key.p);
    if (!at ||
        mst_quantity_parse((struct mst_str){ at + key.n, strcspn(at + key.n, ",") }, &q, &err))
        return 0;
    return MST_MAX(mst_quantity_milli(&q), 0);
}

/* Charges the pods to their holder, or adds them to the checks. */
static void enter(struct mst_diagnosis *d, struct mst_missing_pods pods, struct mst_holder *holder,
                  struct mst_bound_checks *checks)
{
    mst_quota_charges all = { 0 };
    mst_quotas_charges(d->server->quotas.ledger, pods.pod, &all);
    MST_EACH_ITEM (c, all) {
        const mst_sym resource = c->resource == MST_SYM_NONE ? c->key : c->resource;
        const mst_sym name =
            mst_sym_of(d->syms, TEXT(d, "%s/%.*s", SYM_TEXT(d, pods.pod->meta.namespace_),
                                     MST_ARG(c->quota)));
        struct mst_sum *sum =
            mst_sum_of(d, (struct mst_sum_key){ MST_BOOK_QUOTA, name, resource, c->key });
        const int64_t unit = strcmp(SYM_TEXT(d, resource), "cpu") == 0 ? 1 : 1000;
        const __int128 milli = pods.refusal.n ? refused_milli(d, pods.refusal, c) : c->pod_milli;
        const int64_t amount = mst_sums_capped(milli * pods.count / unit);
        if (!checks) {
            mst_sum_charge(d, sum, holder, amount);
            continue;
        }
        /* The status also counts the pods that the input lacks. */
        mst_sum_charge(d, sum, NULL, mst_sums_capped(c->used_milli / unit) - sum->used);
        mst_vec_push(&checks->list,
                     (struct mst_bound_check){
                         sum, PHRASE(d, "the ResourceQuota %.*s", MST_ARG(c->quota)), "limit",
                         amount,
                         .limit = mst_sums_capped(MST_MAX(c->hard_milli / unit, (__int128)0)) });
    }
    mst_vec_done(&all);
}

struct mst_wait mst_quota_judge(struct mst_diagnosis *d, const struct mst_hold *hold,
                                mst_missing pods)
{
    if (!d->server->quotas.ledger)
        return mst_wait_unseen(d, "ResourceQuota", "resourcequotas");
    mst_sums_open(d);
    for (uint32_t i = 0; !d->sums->has_quotas && i < d->server->served.n; i++)
        if (d->sums->of_pod[i])
            enter(d,
                  (struct mst_missing_pods){ &mst_facts_object(&d->facts, i)->u.pod, .count = 1 },
                  d->sums->of_pod[i], NULL);
    d->sums->has_quotas = true;
    MST_AUTO(mst_bound_checks) checks = { .self = mst_holder_of_hold(d, hold) };
    for (uint32_t i = 0; i < pods.n; i++)
        enter(d, pods.v[i], NULL, &checks);
    return mst_wait_judge(d, &checks);
}

/* ---- deadlocks ---- */

enum { DEADLOCK_ROUNDS_MAX = 16 };

static uint32_t members_of(const struct mst_cluster *c, uint32_t leaf, const void *ctx)
{
    (void)ctx;
    return c->groups.v[leaf].all_count;
}

/* Returns a lower bound of the pods that must be created before this one can start. */
static uint32_t lacking(const struct mst_cluster *c, const struct mst_meta *pod)
{
    const uint32_t row = mst_cluster_pod(c, pod->namespace_, pod->name);
    const uint32_t root = row == MST_ROW_NONE ? row : mst_pod_root(c, row);
    const struct mst_group_row *g = root == MST_ROW_NONE ? NULL : &c->groups.v[root];
    if (!g || !g->known || g->policy != MST_POLICY_GANG ||
        mst_tree_satisfied(c, root, members_of, NULL))
        return 0;
    return g->composite ? 1 : (uint32_t)(g->min_count - g->all_count);
}

/* A gang that needs only some of its missing pods is stuck if no template can supply them. */
static bool is_stuck(struct mst_diagnosis *d, const struct mst_hold *hold, mst_missing pods)
{
    const uint32_t lacks = mst_holder_of_hold(d, hold)->lacks;
    if (lacks >= hold->uncreated)
        return mst_quota_judge(d, hold, pods).kind == MST_WAIT_STUCK;
    for (uint32_t i = 0; i < pods.n; i++) {
        struct mst_missing_pods least = { pods.v[i].pod, .count = pods.n == 1 ? lacks : 1 };
        if (mst_quota_judge(d, hold, (mst_missing){ &least, 1 }).kind != MST_WAIT_STUCK)
            return false;
    }
    return true;
}

static void mark(struct mst_holder *h, bool deadlocked)
{
    h->deadlocked = deadlocked;
    h->ending = deadlocked ? MST_STAYS_PARTIAL : MST_ENDS_UNKNOWN;
    h->why = deadlocked ? "is deadlocked" : "cannot create all of its pods";
}

/* It assumes that no incomplete gang ends, and then clears each one that could start even so. */
void mst_quota_find_deadlocks(struct mst_diagnosis *d, const mst_missing *missing)
{
    uint32_t refused = 0;
    for (uint32_t i = 0; i < d->holds.n; i++)
        refused += missing[i].n > 0;
    if (!d->options.run || !d->server->quotas.ledger || refused < 2)
        return;
    mst_sums_open(d);
    for (uint32_t i = 0; i < d->server->served.n; i++) {
        struct mst_holder *h = d->sums->of_pod[i];
        if (h && h->lacks)
            h->lacks = h->bound
                           ? 0
                           : MST_MIN(h->lacks,
                                     lacking(d->cluster, &mst_facts_object(&d->facts, i)->u.meta));
    }
    struct mst_holder **gangs = MST_NEW_N(&d->arena, struct mst_holder *, d->holds.n);
    for (uint32_t i = 0; i < d->holds.n; i++) {
        const struct mst_hold *hold = &d->holds.v[i];
        struct mst_holder *h = mst_holder_of_hold(d, hold);
        const struct mst_plan *plan = mst_hold_plan(d, hold);
        const struct mst_served *owner =
            mst_apiserver_find(d->server, mst_kind_named(hold->kind), hold->ns, hold->name);
        const struct mst_value *job = plan ? plan->source : owner ? owner->object.source : NULL;
        if (job && missing[i].n && h->lacks && h->lacks != UINT32_MAX &&
            !mst_value_at(job, "spec.activeDeadlineSeconds") &&
            !mst_value_at(job, "spec.runPolicy.activeDeadlineSeconds") &&
            mst_quota_judge(d, hold, missing[i]).kind < MST_WAIT_STUCK)
            gangs[i] = h;
    }
    for (uint32_t i = 0; i < d->holds.n; i++)
        if (gangs[i])
            mark(gangs[i], true);
    for (uint32_t round = 0, cleared = 1; cleared; round++) {
        cleared = 0;
        for (uint32_t i = 0; i < d->holds.n; i++)
            if (gangs[i] && gangs[i]->deadlocked &&
                (round == DEADLOCK_ROUNDS_MAX || !is_stuck(d, &d->holds.v[i], missing[i]))) {
                mark(gangs[i], false);
                cleared++;
            }
    }
}
