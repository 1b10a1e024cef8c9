/*
 * reshape.c - remedies that keep a job's devices, where another would cut its request to the size
 * of the nodes: more and smaller pods, or larger nodes.
 */
#include "api/unmodelled.h"
#include "remedy/text_internal.h"

enum { FACTOR_MAX = 64, SPLIT_PODS_MAX = 10000, SIZE_FIELDS_MAX = 3 };

/* An offer that cuts a request, without that edit. */
struct oversize {
    struct mst_draft rest;
    struct mst_edit cut;
    uint32_t resource;
    int64_t request;   /* the largest */
    mst_row_list pods; /* those that the cut concerns */
};

/* The index of `any` cut of devices, else of one to zero or to the nodes' size; or d->n. */
static uint32_t cut_of(const struct mst_advisor *a, const struct mst_draft *d, bool any)
{
    for (uint32_t i = 0; i < d->n; i++)
        if (d->v[i].kind == MST_FIX_REQUEST && mst_advisor_is_device(a, d->v[i].key) &&
            (any || d->v[i].mistake || !d->v[i].amount))
            return i;
    return d->n;
}

static struct oversize oversize_of(struct mst_advisor *a, const struct mst_draft *d, uint32_t at)
{
    struct oversize x = { .cut = d->v[at],
                          .resource = mst_nodes_resource_find(a->nodes, d->v[at].key) };
    for (uint32_t i = 0; i < d->n; i++)
        if (i != at)
            mst_draft_add(&x.rest, d->v[i]);
    mst_draft_load(a, &x.rest);
    x.pods = mst_advisor_rows(a, a->pods.n);
    for (uint32_t i = 0; i < a->pods.n; i++) {
        const int64_t own = mst_advisor_request(a, a->pods.v[i], x.resource);
        if (own > x.cut.amount)
            x.pods.v[x.pods.n++] = a->pods.v[i];
        x.request = MST_MAX(x.request, own);
    }
    return x;
}

/* ---- more and smaller pods ---- */

/* Whether the pods are the whole of one role, in a workload whose pods work together. */
static bool can_split(struct mst_advisor *a, const struct oversize *x)
{
    for (const struct mst_edit *e = x->rest.v; e < x->rest.v + x->rest.n; e++)
        if (e->kind == MST_FIX_GROUP_NAME || e->kind == MST_FIX_CREATE_GROUP ||
            e->kind == MST_FIX_MEMBERS || e->kind == MST_FIX_MIN_COUNT ||
            e->kind == MST_FIX_SHRINK || e->kind == MST_FIX_RESTART)
            return false; /* its size is in doubt already */
    const uint32_t pod = x->pods.v[0], group = a->cluster->pods.v[pod].group;
    const struct mst_catalog_entry entry = mst_advisor_pod(a, pod);
    if (!entry.plan ||
        mst_word_in(mst_str_of(entry.plan->kind->name),
                    "Deployment ReplicaSet ReplicationController StatefulSet DaemonSet") ||
        mst_devices_needed(a->cluster->devices, mst_advisor_class(a, pod)))
        return false;
    for (uint32_t i = 0; i < x->pods.n; i++)
        if (mst_advisor_pod(a, x->pods.v[i]).set != entry.set)
            return false;
    if (!mst_ref_is_group(a->entity))
        return group == MST_ROW_NONE;
    const struct mst_group_row *g = &a->cluster->groups.v[group];
    return x->pods.n == mst_set_size(entry.set) && g->all_count == g->min_count;
}

static bool split(struct mst_advisor *a, const struct oversize *x)
{
    if (!x->cut.amount || !can_split(a, x))
        return false;
    int64_t factor = 2;
    while (factor <= FACTOR_MAX && (x->request % factor || x->request / factor > x->cut.amount))
        factor++;
    const uint32_t pod = x->pods.v[0];
    const int64_t old = mst_set_size(mst_advisor_pod(a, pod).set), size = old * factor;
    struct mst_field fields[SIZE_FIELDS_MAX];
    if (factor > FACTOR_MAX || size > SPLIT_PODS_MAX || size <= x->pods.n ||
        !mst_advisor_size_fields(a, pod, old - size, fields) ||
        !mst_str_eq(fields[0].value, MST_ADVICE(a, "%lld", (long long)size)))
        return false;
    return MST_TRY(a, &x->rest, MST_FIX_SPLIT, .group = a->cluster->pods.v[pod].group,
                   .key = x->cut.key, .amount = x->request / factor, .count = (uint32_t)size,
                   .pods = x->pods, .mistake = true);
}

void mst_write_split(struct mst_writing *w, struct mst_change *c)
{
    const uint32_t pod = w->edit->pods.v[0];
    const int64_t old = mst_set_size(mst_advisor_pod(w->a, pod).set), more = c->count - old;
    const int64_t before = c->amount * (c->count / old);
    struct mst_field fields[SIZE_FIELDS_MAX];
    const uint32_t n = mst_advisor_size_fields(w->a, pod, -more, fields);
    MST_WRITE(w, "run %u pods of %lld %s instead of %lld of %lld, if the job can span nodes",
              c->count, (long long)c->amount, c->key.p, (long long)old, (long long)before);
    for (uint32_t i = 0; i < n; i++)
        mst_write_field(w, fields[i]);
    struct mst_minimum m = { 0 };
    if (w->edit->group != MST_ROW_NONE)
        m = mst_advisor_minimum(w->a, w->edit->group);
    mst_write_minimum(w, m, m.value + more);
    mst_write_request_fields(w);
}

/* ---- larger nodes ---- */

/* The node with the most of the resource, then of cpu, that only its size rules out. */
static uint32_t model_of(struct mst_advisor *a, const struct oversize *x)
{
    const int64_t *own = a->nodes->allocatable[x->resource],
                  *cpu = a->nodes->allocatable[MST_RES_CPU];
    struct mst_shortfall s;
    uint32_t best = MST_ROW_NONE;
    mst_draft_diagnose(a, &x->rest, &s);
    for (uint32_t row = 0; s.member && row < a->node_count; row++) {
        bool barred = s.blocks[row] & ~(MST_BLOCK_SIZE | MST_BLOCK_FINAL);
        MST_EACH_ITEM (t, a->nodes->taint_sets.v[a->nodes->taint_set[row]])
            barred |= mst_taint_repels(a, s.member->pod, t) != 0;
        if (!barred && (best == MST_ROW_NONE || own[row] > own[best] ||
                        (own[row] == own[best] && cpu[row] > cpu[best])))
            best = row;
    }
    return best;
}

static bool enlarge(struct mst_advisor *a, const struct oversize *x)
{
    struct mst_edit e = { MST_FIX_LARGER_NODES, .key = x->cut.key, .amount = x->request,
                          .count = x->pods.n, .nodes = mst_advisor_rows(a, 1) };
    e.nodes.v[e.nodes.n++] = model_of(a, x);
    return e.nodes.v[0] != MST_ROW_NONE && mst_advisor_try(a, &x->rest, e);
}

void mst_write_larger_nodes(struct mst_writing *w, struct mst_change *c)
{
    if (c->count)
        MST_WRITE(w, "add %u node%s like %s, but", c->count, mst_plural(c->count), c->nodes.v[0].p);
    else
        mst_buf_text(&w->text, "add nodes");
    MST_WRITE(w, " with %s %s", mst_advisor_amount(w->a, w->edit->key, c->amount), c->key.p);
}

void mst_remedy_reshape(struct mst_advisor *a)
{
    const uint32_t n = a->offer_count;
    struct mst_draft untried = { 0 };
    bool was_split = false, enlarged = false, kept = false;
    for (uint32_t i = 0; i < n; i++)
        kept |= cut_of(a, &a->offers[i], true) == a->offers[i].n;
    for (uint32_t i = 0; i < n; i++) {
        const uint32_t at = cut_of(a, &a->offers[i], false);
        if (at == a->offers[i].n)
            continue;
        const struct oversize x = oversize_of(a, &a->offers[i], at);
        /* A request that each container repeats is a mistake; any other cut costs the job. */
        const bool repeated = mst_advisor_sharers(a, x.cut.key) != NULL;
        a->offers[i].v[at].mistake &= repeated;
        if (!x.pods.n)
            continue;
        was_split = was_split || (!repeated && split(a, &x));
        enlarged = enlarged || kept || enlarge(a, &x);
        if (!x.cut.amount && !untried.n)
            MST_ADD_EDIT(&untried, MST_FIX_LARGER_NODES, .key = x.cut.key, .amount = x.request);
    }
    if (!enlarged && untried.n) { /* no node can serve as a model */
        a->offer_count = MST_MIN(a->offer_count, (uint32_t)MST_OFFERS_MAX - 1);
        a->offers[a->offer_count++] = untried;
    }
}
