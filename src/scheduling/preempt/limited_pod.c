/*
 * limited_pod.c - victims for a standalone pod that a limit stops.
 *
 * Room under a limit can be made on any node, so the search is that of a group with one member: all
 * candidates are removed, the pod is placed, and units are reprieved while nodes and limits allow.
 */
#include "preempt/preempt_internal.h"

static void refuse(struct mst_preemption *out, mst_code code, struct mst_str message)
{
    out->code = code;
    out->message = message;
    out->clears_nomination = code != MST_WAIT;
}

/* All units are removed, and the seat holds. `forbidden` gets victims that may not go together. */
static void choose(struct mst_seats *seats, struct mst_units *units, struct mst_units *forbidden,
                   struct mst_preemption *out)
{
    const struct mst_preempt *x = seats->x;
    struct mst_units victims = { .v = MST_NEW_N(x->arena, struct mst_unit, units->n) };
    int64_t steps = x->fw->preemption.improve ? x->fw->preemption.search_steps : 0;
    uint32_t violations;
    out->proven = mst_choose_better(seats, units, true, &steps, victims.v, &victims.n, &violations);
    if (seats->starved) {
        refuse(out, MST_UNSCHEDULABLE, MST_STR(MST_STARVED_TEXT));
        return;
    }
    const struct mst_units chosen = victims;
    const mst_loss loss = mst_units_settle(x, &victims);
    if (loss >= MST_LOSS_PROTECTED) {
        *forbidden = chosen;
        refuse(out, MST_UNRESOLVABLE, mst_loss_text(loss));
        return;
    }
    if (!victims.n) { /* the limit is exceeded only by the devices that it would get */
        refuse(out, MST_UNRESOLVABLE, MST_STR("No preemption victims found for incoming pod"));
        return;
    }
    const uint32_t row = seats->v[0].a.node;
    mst_units_victims(x, victims.v, victims.n, row, &out->victims);
    out->victims.violations = violations;
    out->code = MST_SUCCESS;
    out->limited = true;
    out->clears_nomination = false;
    out->message =
        mst_arena_printf(x->arena,
                         "found a potential placement for pod on node %.*s, preempting %u victims",
                         MST_ARG(mst_sym_str(x->fw->view.syms, x->fw->view.nodes->name[row])),
                         out->victims.n);
    mst_note_unproven(x, out);
}

static void search(struct mst_seats *seats, const struct mst_placer *placer, uint32_t pod,
                   struct mst_units *units, struct mst_units *forbidden, struct mst_preemption *out)
{
    mst_seats_know(seats, pod);
    for (uint32_t i = 0; i < units->n; i++)
        mst_seats_take(seats, &units->v[i]);
    const struct mst_scope scope = { .ranker =
                                         mst_ranking_ranker(mst_ranking_of(seats->x, units)) };
    struct mst_pick pick;
    mst_placer_pick(placer, pod, scope, &pick);
    if (pick.code != MST_SUCCESS) {
        out->rejecters = pick.slots;
        refuse(out, pick.code,
               pick.limited ? MST_STR("evictions would not make enough room under the limit.")
                            : pick.message);
        return;
    }
    const struct mst_assignment seat = { .pod = pod, .node = pick.node, .skips = pick.skips };
    mst_seats_set(seats, &seat, 1);
    choose(seats, units, forbidden, out);
}

static void preempt(const struct mst_preempt *x, const struct mst_placer *placer, uint32_t pod,
                    struct mst_preemption *out)
{
    struct mst_cluster *c = x->fw->view.cluster;
    *out = (struct mst_preemption){ .victims = { .node = MST_ROW_NONE } };
    const struct mst_str why = c->pods.v[pod].never_preempts
                                   ? MST_STR("not eligible due to preemptionPolicy=Never.")
                                   : mst_preempt_suspended(x, pod);
    if (why.p) {
        refuse(out, MST_UNSCHEDULABLE, why);
        return;
    }
    x = mst_preempt_for(x, mst_pod_ref(pod));
    struct mst_ration ration = { .steps = placer->steps };
    struct mst_units forbidden;
    mst_units_find(x, MST_ROW_NONE, mst_pod_ref(pod), &ration.candidates);
    do {
        struct mst_seats seats;
        const uint32_t savepoint = mst_txn_begin(c);
        forbidden = (struct mst_units){ 0 };
        mst_seats_begin(&seats, x, placer);
        mst_seats_limit(&seats, &(struct mst_member){ .pod = pod }, 1);
        search(&seats, placer, pod, &ration.candidates, &forbidden, out);
        mst_seats_done(&seats);
        mst_txn_rollback(c, savepoint);
    } while (out->code != MST_SUCCESS && out->code != MST_WAIT &&
             mst_ration_narrow(x, &ration, &forbidden));
}

void mst_preempt_limited_pod(const struct mst_preempt *x, const struct mst_placer *placer,
                             uint32_t pod, struct mst_preemption *out)
{
    const int64_t steps = *placer->steps;
    struct mst_second_search s = { mst_pod_ref(pod), &(struct mst_member){ .pod = pod },
                                   .member_count = 1, .placer = placer };
    preempt(x, placer, pod, out);
    if (mst_awaits_only_victims(x, &s, out) || !mst_second_search_begin(x, &s, out))
        return;
    struct mst_preemption second;
    *placer->steps = steps; /* The first search may have spent them all. */
    preempt(&s.x, placer, pod, &second);
    (void)mst_second_search_end(&s, &second, out);
}
