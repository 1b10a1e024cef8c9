/*
 * resize.c - removes all candidate victims of the node, then reprieves them in the usual order.
 *
 * No filter but the resource check applies to a running pod, so sums replace the dry run.
 */
#include "preempt/resize.h"

#include "cluster/nominees.h"
#include "preempt/preempt_internal.h"

/* Wide enough for any sum of requests. */
struct balance {
    __int128 cpu_milli, memory;
};

static struct mst_resize_amounts requests_of(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_usage *usage = c->usages.v[c->pods.v[pod].usage];
    struct mst_resize_amounts amounts = { 0 };
    for (uint32_t i = 0; i < usage->amounts.n; i++) {
        if (usage->amounts.v[i].resource == MST_RES_CPU)
            amounts.cpu_milli = usage->amounts.v[i].amount;
        else if (usage->amounts.v[i].resource == MST_RES_MEMORY)
            amounts.memory = usage->amounts.v[i].amount;
    }
    return amounts;
}

struct resizing {
    const struct mst_preempt *x;
    const struct mst_cluster *cluster;
    const struct mst_resize_request *request;
    uint32_t node;
    struct mst_resize_amounts wanted;
    struct balance excess; /* requested minus allocatable */
};

static void count_pod(struct resizing *r, uint32_t pod, int sign)
{
    struct mst_resize_amounts amounts = requests_of(r->cluster, pod);
    if (pod != r->request->pod)
        r->request->granted(r->request->ctx, pod, &amounts);
    r->excess.cpu_milli += (__int128)sign * amounts.cpu_milli;
    r->excess.memory += (__int128)sign * amounts.memory;
}

static void count_unit(struct resizing *r, const struct mst_unit *unit, int sign)
{
    for (uint32_t i = 0; i < unit->n; i++)
        if (unit->rows[i] == r->node)
            count_pod(r, unit->pods[i], sign);
}

static int64_t shortfall(int64_t wanted, __int128 excess)
{
    return !wanted || excess < 0 ? 0 : excess > INT64_MAX ? INT64_MAX : (int64_t)excess;
}

static struct mst_resize_amounts lack_of(const struct resizing *r)
{
    return (struct mst_resize_amounts){ shortfall(r->wanted.cpu_milli, r->excess.cpu_milli),
                                        shortfall(r->wanted.memory, r->excess.memory) };
}

static bool keep(void *ctx, const struct mst_unit *unit)
{
    struct resizing *r = ctx;
    if (r->x->fw->view.behaviour.improve_victims && mst_unit_leaves(r->x, unit))
        return false;
    count_unit(r, unit, +1);
    const bool fits = mst_resize_fits(lack_of(r));
    if (!fits)
        count_unit(r, unit, -1);
    return fits;
}

static void drop(void *ctx, const struct mst_unit *unit)
{
    count_unit(ctx, unit, -1);
}

static void choose_victims(const struct mst_preempt *x, struct resizing *r,
                           struct mst_preemption *out)
{
    struct mst_units units;
    mst_units_find(x, r->node, mst_pod_ref(r->request->pod), &units);
    for (uint32_t i = 0; i < units.n; i++)
        count_unit(r, &units.v[i], -1);
    if (!mst_resize_fits(lack_of(r))) {
        out->message = MST_STR("pods of lower priority do not hold enough.");
        return;
    }
    mst_units_sort(x, units.v, units.n);
    (void)mst_units_charge(x, &units);
    const struct mst_reprieval how = { .keep = keep, .drop = drop, .ctx = r };
    const struct mst_choice choice = { &units, MST_NEW_N(x->arena, bool, units.n), 0 };
    mst_units_reprieve(x, &units, &how, choice.evicted);
    struct mst_units victims = mst_choice_victims(x, &choice);
    mst_units_drop_leaving(x, &victims);
    if (!victims.n) {
        out->message = MST_STR("waiting for terminating pods.");
        return;
    }
    if (mst_units_settle(x, &victims) == MST_LOSS_PROTECTED) {
        out->message = MST_STR("it would take a non-preemptible gang below its minimum.");
        return;
    }
    mst_units_sort(x, victims.v, victims.n);
    mst_units_victims(x, victims.v, victims.n, r->node, &out->victims);
    out->code = MST_SUCCESS;
    out->message = mst_arena_printf(x->arena, "preempting %u victims.", out->victims.n);
}

struct mst_resize_amounts mst_preempt_resize(const struct mst_preempt *x,
                                             const struct mst_resize_request *request,
                                             struct mst_preemption *out)
{
    struct mst_cluster *c = x->fw->view.cluster;
    const struct mst_pod_row *p = &c->pods.v[request->pod];
    mst_assert(p->assigned && p->node != MST_ROW_NONE);
    const struct mst_ref preemptor = mst_pod_ref(request->pod);
    struct resizing r = {
        .x = x,
        .cluster = c,
        .request = request,
        .node = p->node,
        .wanted = requests_of(c, request->pod),
        .excess = { -(__int128)c->nodes.allocatable[MST_RES_CPU][p->node],
                    -(__int128)c->nodes.allocatable[MST_RES_MEMORY][p->node] },
    };
    bool victims_leaving = false;
    for (uint32_t i = c->nodes.first_pod[r.node]; i != MST_ROW_NONE; i = c->pods.v[i].node_next) {
        count_pod(&r, i, +1);
        victims_leaving |= (mst_pod_preempted(&c->pods.v[i]) || c->pods.v[i].evictions) &&
                           mst_may_evict(c, preemptor, i);
    }
    for (uint32_t i = mst_cluster_nominated_first(c, r.node); i != MST_ROW_NONE;
         i = c->pods.v[i].nominated_next)
        if (mst_nominee_blocks(c, i, preemptor) && c->pods.v[i].node == MST_ROW_NONE)
            count_pod(&r, i, +1);
    const struct mst_resize_amounts lack = lack_of(&r);
    *out = (struct mst_preemption){ .code = MST_UNSCHEDULABLE };
    if (mst_resize_fits(lack))
        return lack;
    const struct mst_str suspended = mst_preempt_suspended(x, request->pod);
    if (x->fw->preempts_pods == MST_ROW_NONE)
        out->message = MST_STR("disabled in the scheduler profile.");
    else if (p->never_preempts)
        out->message = MST_STR("not eligible due to preemptionPolicy=Never.");
    else if (suspended.p)
        out->message = suspended;
    else if (victims_leaving)
        out->message = MST_STR("waiting for terminating pods.");
    else
        choose_victims(x, &r, out);
    return lack;
}
