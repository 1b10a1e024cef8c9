/*
 * stuck.c - the pods that the subject may wait for, and the stuck jobs that keep it from fitting.
 */
#include "context/context.h"
#include "remedy/remedy_internal.h"

static bool is_other(const struct mst_advisor *a, uint32_t pod)
{
    const struct mst_pod_row *p = &a->cluster->pods.v[pod];
    return mst_pod_is_placed(p) &&
           !(mst_ref_is_group(a->entity) && mst_pod_root(a->cluster, pod) == a->entity.row);
}

bool mst_advisor_may_await(struct mst_advisor *a, uint32_t pod)
{
    const uint32_t own = mst_advisor_ending(a, a->pending.v[0]).round;
    return is_other(a, pod) && mst_advisor_ending(a, pod).ending == MST_ENDS &&
           (!own || mst_advisor_ending(a, pod).round < own) &&
           (a->cluster->pods.v[pod].deleting || !mst_advisor_owns(a, pod));
}

struct mst_str mst_hung_text(struct mst_advisor *a, uint32_t pod)
{
    const struct mst_pod_row *p = &a->cluster->pods.v[pod];
    const long long late_s = a->preview->engine->now_ns / MST_NS_PER_S - p->runtime.deleted_s;
    return MST_ADVICE(a, "pod %s/%s should have ended %lld minutes ago, but is stuck on %s",
                      mst_advisor_text(a, p->ns), p->name.p, late_s / 60,
                      mst_advisor_text(a, p->node_name));
}

void mst_stuck_find(struct mst_advisor *a, const struct mst_draft *base)
{
    enum { ENDING, DOUBTFUL, STUCK, TIERS };
    mst_row_list tiers[TIERS];
    a->stuck.n = a->doubtful.n = 0;
    if (!a->catalog || !a->catalog->endings || !a->catalog->endings->any_stuck)
        return;
    mst_draft_load(a, base);
    for (int i = 0; i < TIERS; i++)
        tiers[i] = mst_advisor_rows(a, a->cluster->pods.n);
    for (uint32_t pod = 0; pod < a->cluster->pods.n; pod++) {
        const mst_ending ending = mst_advisor_ending(a, pod).ending;
        if (ending == MST_STAYS_SERVICE || !is_other(a, pod))
            continue;
        const bool stuck = ending >= MST_STAYS_PARTIAL;
        if (ending == MST_STAYS_PARTIAL && mst_advisor_owns(a, pod) && !mst_ref_is_group(a->entity))
            continue;
        mst_row_list *to = &tiers[stuck                           ? STUCK
                                  : mst_advisor_may_await(a, pod) ? ENDING
                                                                  : DOUBTFUL];
        to->v[to->n++] = pod;
    }
    struct mst_draft d = *base;
    for (int i = 0; i < TIERS && tiers[DOUBTFUL].n + tiers[STUCK].n; i++) {
        MST_ADD_EDIT(&d, i ? MST_FIX_FREE : MST_FIX_WAIT_JOBS, .pods = tiers[i]);
        if (!tiers[i].n || !mst_draft_fits(a, &d))
            continue;
        if (i != ENDING) {
            mst_draft_prune(a, &d, &d.v[d.n - 1].pods);
            *(i == STUCK ? &a->stuck : &a->doubtful) = d.v[d.n - 1].pods;
        }
        return;
    }
}

mst_row_list mst_stuck_with_peers(struct mst_advisor *a)
{
    const struct mst_cluster *c = a->cluster;
    mst_row_list all = mst_advisor_rows(a, c->pods.n);
    bool *roots = MST_NEW_N(&a->arena, bool, c->groups.n);
    for (uint32_t i = 0; i < a->stuck.n; i++) {
        const uint32_t root = mst_pod_root(c, a->stuck.v[i]);
        if (root == MST_ROW_NONE) {
            all.v[all.n++] = a->stuck.v[i];
            continue;
        }
        for (uint32_t pod = mst_tree_first_pod(c, root); pod != MST_ROW_NONE && !roots[root];
             pod = mst_tree_next_pod(c, root, pod))
            if (is_other(a, pod) && mst_advisor_ending(a, pod).ending >= MST_STAYS_PARTIAL)
                all.v[all.n++] = pod;
        roots[root] = true;
    }
    return all;
}

void mst_stuck_cause(struct mst_advisor *a)
{
    const struct mst_cluster *c = a->cluster;
    const uint32_t pod = a->stuck.n ? a->stuck.v[0] : a->doubtful.v[0];
    const struct mst_pod_row *p = &c->pods.v[pod];
    const struct mst_pod_ending e = mst_advisor_ending(a, pod);
    struct mst_str job = mst_advisor_job(a, pod), why;
    if (!job.n && p->group != MST_ROW_NONE)
        job = MST_ADVICE(a, "podgroup/%s", c->groups.v[p->group].name.p);
    else if (!job.n)
        job = MST_ADVICE(a, "pod/%s", p->name.p);
    if (p->ns != c->pods.v[a->pending.v[0]].ns)
        job = MST_ADVICE(a, "%s of namespace %s", job.p, mst_advisor_text(a, p->ns));
    if (e.ending == MST_STAYS_TERMINATING)
        why = mst_hung_text(a, pod);
    else if (e.in_turns && mst_advisor_owns(a, pod))
        why = MST_ADVICE(a, "the pods of %s run in turns", job.p);
    else if (!a->stuck.n && mst_advisor_owns(a, pod))
        why = MST_ADVICE(a, "it can follow its own pod %s only if they need not run together",
                         p->name.p);
    else if (!a->stuck.n)
        why = MST_ADVICE(a, "%s holds what it needs, and has a pod that waits too", job.p);
    else if (e.ending == MST_STAYS_UNSTARTED)
        why = MST_ADVICE(a, "%s holds what it needs and cannot start: %s", job.p,
                         a->catalog
                             ->cannot_start(a->catalog->ctx, mst_sym_str(c->syms, p->ns),
                                            c->pods.v[e.unstarted].name, &a->arena)
                             .p);
    else if (mst_advisor_ending(a, a->pending.v[0]).ending == MST_STAYS_PARTIAL)
        why = MST_ADVICE(a, "it and %s are each partly bound and block each other", job.p);
    else
        why = MST_ADVICE(a, "%s holds what it needs, and is partly bound and stuck", job.p);
    if (a->stuck.n)
        a->short_cause = MST_STR_NONE;
    MST_CAUSE(a, e.ending == MST_STAYS_TERMINATING ? "behind a stuck pod" : "behind a stuck job",
              "%s%s", a->stuck.n ? "waiting will not help: " : "", why.p);
}
