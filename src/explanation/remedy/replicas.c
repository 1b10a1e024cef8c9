/*
 * replicas.c - gangs of one workload that are each partly bound and hold what the others need.
 *
 * A remedy for one of them would leave the rest stuck, so these are tried for all that remain.
 */
#include "remedy/text_internal.h"

enum { TRIED_REPLICAS_MAX = 64 };

struct replica {
    uint32_t root;
    uint32_t index; /* in a LeaderWorkerSet; else UINT32_MAX */
    uint32_t bound, pending;
    bool waits; /* it is below its minimum */
};
typedef MST_LIST(struct replica) replicas;

static uint32_t index_of(const struct mst_advisor *a, uint32_t pod)
{
    const struct mst_object *object = mst_advisor_pod(a, pod).object;
    const struct mst_str text =
        object ? mst_label_text(a->syms, &object->u.meta, MST_LWS_PREFIX "group-index")
               : MST_STR_NONE;
    int64_t index;
    return mst_str_int64(text, &index) && (uint64_t)index < UINT32_MAX ? (uint32_t)index
                                                                       : UINT32_MAX;
}

static struct replica replica_of(const struct mst_advisor *a, uint32_t root)
{
    const struct mst_cluster *c = a->cluster;
    struct replica r = { .root = root, .index = UINT32_MAX };
    MST_EACH_TREE_POD (pod, c, root) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        const struct mst_group_row *g = &c->groups.v[p->group];
        r.bound += p->node != MST_ROW_NONE && !p->deleting;
        r.pending += mst_pod_awaits_attempt(p);
        r.waits |= mst_pod_awaits_attempt(p) && g->policy == MST_POLICY_GANG &&
                   g->scheduled_count < g->min_count;
        if (r.index == UINT32_MAX)
            r.index = index_of(a, pod);
    }
    return r;
}

static bool is_partial(struct replica r)
{
    return r.waits && r.bound;
}

/* The root groups of the subject's workload, with the subject. */
static replicas find_replicas(struct mst_advisor *a)
{
    const struct mst_cluster *c = a->cluster;
    const struct mst_str job = mst_advisor_job(a, a->pending.v[0]);
    replicas all = { MST_NEW_N(&a->arena, struct replica, c->groups.n), 0 };
    for (uint32_t row = 0; job.n && row < c->groups.n; row++) {
        const struct mst_group_row *g = &c->groups.v[row];
        if (!g->live || g->ns != c->groups.v[a->subject.row].ns || mst_group_root(c, row) != row)
            continue;
        const uint32_t pod = mst_tree_first_pod(c, row);
        if (pod != MST_ROW_NONE && mst_str_eq(mst_advisor_job(a, pod), job))
            all.v[all.n++] = replica_of(a, row);
    }
    return all;
}

static void add_bound(const struct mst_cluster *c, uint32_t root, mst_row_list *out)
{
    MST_EACH_TREE_POD (pod, c, root)
        if (c->pods.v[pod].node != MST_ROW_NONE)
            out->v[out->n++] = pod;
}

uint32_t mst_replicas_deadlocked(struct mst_advisor *a)
{
    if (!a->stuck.n || !mst_advisor_owns(a, a->stuck.v[0]) || !mst_ref_is_group(a->subject) ||
        !is_partial(replica_of(a, a->subject.row)))
        return 0;
    const replicas all = find_replicas(a);
    uint32_t partial = 0;
    for (uint32_t i = 0; i < all.n; i++)
        partial += is_partial(all.v[i]);
    return partial > 1 ? partial : 0;
}

/* A LeaderWorkerSet drops its highest indices. */
static struct mst_draft scaled(struct mst_advisor *a, replicas all, uint32_t count)
{
    struct mst_edit e = { MST_FIX_SCALE, .count = count, .amount = all.n,
                          .pods = mst_advisor_rows(a, a->cluster->pods.n),
                          .together = mst_advisor_rows(a, all.n) };
    for (uint32_t i = 0; i < all.n; i++)
        if (all.v[i].index >= count)
            add_bound(a->cluster, all.v[i].root, &e.pods);
        else if (all.v[i].waits)
            e.together.v[e.together.n++] = all.v[i].root;
    return (struct mst_draft){ .v = { e }, .n = 1 };
}

/* The most replicas that fit, if that is more than run now. */
static void offer_scale(struct mst_advisor *a, replicas all)
{
    uint32_t running = 0;
    for (uint32_t i = 0; i < all.n; i++) {
        if (all.v[i].index >= all.n)
            return;
        running += !all.v[i].waits;
    }
    uint32_t fits = running, fails = all.n;
    while (fits + 1 < fails) {
        const uint32_t middle = (fits + fails) / 2;
        const struct mst_draft d = scaled(a, all, middle);
        *(d.v[0].together.n && mst_draft_fits(a, &d) ? &fits : &fails) = middle;
    }
    if (fits > running) {
        const struct mst_draft d = scaled(a, all, fits);
        mst_advisor_offer(a, &d);
    }
}

/* Replaces the offer of nodes for the subject alone. */
static void offer_nodes(struct mst_advisor *a, replicas all)
{
    uint32_t at = 0;
    while (at < a->offer_count && (a->offers[at].n != 1 || a->offers[at].v->kind != MST_FIX_NODES))
        at++;
    if (at == a->offer_count)
        return;
    struct mst_draft d = a->offers[at];
    d.v->count = 0;
    d.v->together = mst_advisor_rows(a, all.n);
    for (uint32_t i = 0; i < all.n; i++)
        if (all.v[i].waits) {
            d.v->together.v[d.v->together.n++] = all.v[i].root;
            d.v->count += all.v[i].pending;
        }
    if (!mst_draft_fits(a, &d))
        return;
    a->offers[at] = a->offers[--a->offer_count];
    mst_advisor_offer(a, &d);
}

void mst_remedy_replicas(struct mst_advisor *a)
{
    mst_draft_load(a, NULL);
    const replicas all = find_replicas(a);
    if (all.n > TRIED_REPLICAS_MAX)
        return;
    if (mst_str_has_prefix(mst_advisor_job(a, a->pending.v[0]), "leaderworkerset/"))
        offer_scale(a, all);
    offer_nodes(a, all);
}

void mst_write_scale(struct mst_writing *w, struct mst_change *c)
{
    const struct mst_str job = mst_advisor_job(w->a, w->a->pending.v[0]),
                         value = MST_ADVICE(w->a, "%u", c->count);
    MST_WRITE(w, "scale %.*s from %lld to %u replica%s", MST_ARG(job), (long long)c->amount,
              c->count, mst_plural(c->count));
    mst_write_field(w, (struct mst_field){
                           .object = job, .path = MST_STR("spec.replicas"), .value = value });
    mst_command_patch(w, w->ns, job, "spec.replicas", value.p);
    c->amount = 0;
}
