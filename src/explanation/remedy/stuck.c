/*
 * stuck.c - the pods that the subject may wait for, and the stuck jobs that keep it from fitting.
 */
#include "remedy/endings.h"
#include "remedy/remedy_internal.h"
#include "warnings/markers.h"

static struct mst_pod_ending ending_of(const struct mst_advisor *a, uint32_t pod)
{
    return mst_ending_of(a->catalog ? a->catalog->endings : NULL, a->cluster, pod);
}

static bool is_other(const struct mst_advisor *a, uint32_t pod)
{
    const struct mst_pod_row *p = &a->cluster->pods.v[pod];
    return p->live && p->node != MST_ROW_NONE &&
           !(mst_ref_is_group(a->entity) && mst_pod_root(a->cluster, pod) == a->entity.row);
}

/* The pods of a GPU job of fixed size may be waiting for the subject, unless it has denied that. */
static bool may_need_subject(struct mst_advisor *a, uint32_t pod)
{
    return mst_pod_is_undeclared(a->preview->engine, pod) && mst_advisor_owns(a, pod) &&
           mst_job_is_fixed(a, pod);
}

bool mst_advisor_may_await(struct mst_advisor *a, uint32_t pod)
{
    const uint32_t own = ending_of(a, a->pending.v[0]).round;
    return is_other(a, pod) && ending_of(a, pod).ending == MST_ENDS &&
           (!own || ending_of(a, pod).round < own) && !may_need_subject(a, pod);
}

mst_row_list mst_stuck_in_the_way(struct mst_advisor *a, const struct mst_draft *base)
{
    if (!a->catalog || !a->catalog->endings || !a->catalog->endings->any_stuck)
        return (mst_row_list){ 0 };
    mst_draft_load(a, base);
    mst_row_list stuck = mst_advisor_rows(a, a->cluster->pods.n);
    mst_row_list ending = mst_advisor_rows(a, a->cluster->pods.n);
    for (uint32_t pod = 0; pod < a->cluster->pods.n; pod++)
        if (mst_advisor_may_await(a, pod))
            ending.v[ending.n++] = pod;
        else if (is_other(a, pod) && ending_of(a, pod).ending >= MST_STAYS_PARTIAL)
            stuck.v[stuck.n++] = pod;
    struct mst_draft d = *base;
    mst_draft_add(&d, (struct mst_edit){ MST_FIX_WAIT_JOBS, .pods = ending });
    if (!stuck.n || mst_draft_fits(a, &d))
        return (mst_row_list){ 0 };
    mst_draft_add(&d, (struct mst_edit){ MST_FIX_FREE, .pods = stuck });
    if (!mst_draft_fits(a, &d))
        return (mst_row_list){ 0 };
    mst_draft_prune(a, &d, &d.v[d.n - 1].pods);
    return d.v[d.n - 1].pods;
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
            if (is_other(a, pod) && ending_of(a, pod).ending >= MST_STAYS_PARTIAL)
                all.v[all.n++] = pod;
        roots[root] = true;
    }
    return all;
}

void mst_stuck_cause(struct mst_advisor *a)
{
    const struct mst_cluster *c = a->cluster;
    const uint32_t pod = a->stuck.v[0];
    const struct mst_pod_row *p = &c->pods.v[pod];
    const struct mst_pod_ending e = ending_of(a, pod);
    struct mst_str job = mst_advisor_job(a, pod), why;
    if (!job.n && p->group != MST_ROW_NONE)
        job = MST_ADVICE(a, "podgroup/%s", c->groups.v[p->group].name.p);
    else if (!job.n)
        job = MST_ADVICE(a, "pod/%s", p->name.p);
    if (p->ns != c->pods.v[a->pending.v[0]].ns)
        job = MST_ADVICE(a, "%s of namespace %s", job.p, mst_advisor_text(a, p->ns));
    if (e.ending == MST_STAYS_UNSTARTED)
        why = MST_ADVICE(a, "%s holds what it needs and cannot start: %s", job.p,
                         a->catalog
                             ->cannot_start(a->catalog->ctx, mst_sym_str(c->syms, p->ns),
                                            c->pods.v[e.unstarted].name, &a->arena)
                             .p);
    else if (ending_of(a, a->pending.v[0]).ending == MST_STAYS_PARTIAL)
        why = MST_ADVICE(a, "it and %s are each partly bound and block each other", job.p);
    else
        why = MST_ADVICE(a, "%s holds what it needs, and is partly bound and stuck", job.p);
    mst_advisor_cause(a, "behind a stuck job", MST_ADVICE(a, "waiting will not help: %s", why.p));
}

const char *mst_stuck_note(const struct mst_advisor *a, mst_row_list pods)
{
    mst_ending least = MST_STAYS_UNSTARTED;
    for (uint32_t i = 0; i < pods.n; i++)
        least = MST_MIN(least, ending_of(a, pods.v[i]).ending);
    return least == MST_STAYS_UNSTARTED ? ", unless its owner repairs it so that it can start"
           : least == MST_STAYS_PARTIAL ? " (scheduling such jobs as gangs prevents a repeat)"
                                        : "";
}
