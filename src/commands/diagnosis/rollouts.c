/*
 * rollouts.c - a rolling update whose first new pod needs the capacity of the old ones.
 *
 * Old pods go only as new ones become ready, so this does not end by itself. Once a new pod is
 * bound or an old one terminates, the update is taken to proceed.
 */
#include "controllers/plan.h"
#include "diagnosis/diagnosis_internal.h"
#include "manifest/job_names.h"

typedef MST_VEC(uint32_t) row_vec;

static const struct mst_meta *meta_of(const struct mst_diagnosis *d, const struct mst_pod_row *p)
{
    const uint32_t index = mst_facts_find(&d->facts, p->ns, p->name);
    return index == UINT32_MAX ? NULL : &d->server->served.v[index].object.u.meta;
}

static struct mst_str deployment_of(const struct mst_cluster *c, const struct mst_meta *pod)
{
    const struct mst_owner owner = mst_pod_outer_owner(c->syms, pod);
    return mst_str_is(owner.kind, "Deployment") ? owner.name : MST_STR_NONE;
}

/* The bound pods of other revisions. False if there are none, or the update proceeds. */
static bool find_old_pods(const struct mst_diagnosis *d, const struct mst_cluster *c, uint32_t pod,
                          row_vec *out)
{
    const struct mst_pod_row *waiting = &c->pods.v[pod];
    const struct mst_meta *meta = meta_of(d, waiting);
    const struct mst_str name = meta ? deployment_of(c, meta) : MST_STR_NONE;
    for (uint32_t row = 0; name.n && row < c->pods.n; row++) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (!p->live || p->ns != waiting->ns || p->node == MST_ROW_NONE ||
            p->controller_name.n <= name.n || memcmp(p->controller_name.p, name.p, name.n) != 0)
            continue;
        const struct mst_meta *other = meta_of(d, p);
        if (!other || !mst_str_eq(deployment_of(c, other), name))
            continue;
        if (p->deleting || mst_str_eq(p->controller_name, waiting->controller_name) ||
            other->created.unix_s > meta->created.unix_s)
            return false;
        mst_vec_push(out, row);
    }
    return out->n > 0;
}

static bool fits_without(struct mst_run *run, uint32_t pod, const uint32_t *old, uint32_t count)
{
    MST_AUTO(mst_arena) arena = { 0 };
    bool *gone = MST_NEW_N(&arena, bool, mst_engine_cluster(run->engine)->pods.n);
    const struct mst_ref job = mst_pod_ref(pod);
    for (uint32_t i = 0; i < count; i++)
        gone[old[i]] = true;
    return mst_fits_without(run->engine, gone, &job, 1);
}

void mst_note_rollout(struct mst_diagnosis *d, uint32_t pod, struct mst_arena *arena,
                      struct mst_explanation *e)
{
    const struct mst_cluster *c = d->cluster;
    row_vec old = { 0 };
    /* An extender would answer for the cluster with the old pods. */
    if (!d->options.run->options.config->extenders.n && find_old_pods(d, c, pod, &old) &&
        fits_without(d->options.run, pod, old.v, old.n)) {
        const struct mst_meta *meta = meta_of(d, &c->pods.v[pod]);
        const struct mst_str job = mst_job_of_pod(d->scenario, meta);
        struct mst_str where = TEXT(d, "deployment/%.*s", MST_ARG(deployment_of(c, meta)));
        if (job.n && !mst_str_eq(job, where))
            where = TEXT(d, "the part of %s that configures %s", job.p, where.p);
        e->short_cause = MST_STR("its rolling update is stuck");
        e->cause = mst_arena_printf(arena,
                                    "the rolling update is stuck: the new pod needs the capacity "
                                    "of the old one%s, which stay%s until it is ready",
                                    mst_plural(old.n), old.n == 1 ? "s" : "");
        const bool one_suffices = old.n == 1 || fits_without(d->options.run, pod, old.v, 1);
        e->situation.advice = mst_arena_printf(
            arena, "let %s stop first: in %s, set %sspec.strategy to {type: Recreate}%s",
            one_suffices ? "an old pod" : "the old pods", where.p,
            one_suffices ? "spec.strategy.rollingUpdate to {maxSurge: 0, maxUnavailable: 1}, or "
                         : "",
            old.n == 1 || !one_suffices ? "; it is unavailable meanwhile" : "");
        e->fixes.n = 0;
        e->fixes_omitted = false;
    }
    mst_vec_done(&old);
}
