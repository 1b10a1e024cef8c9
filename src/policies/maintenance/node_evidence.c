/*
 * node_evidence.c - see node_evidence.h.
 *
 * A missing or unexecutable command never counts, nor does a crash, a restart of a container or a
 * failed pull. A job's retries count only if the message blames NVIDIA's driver or a missing hook,
 * so with other faults a sound Job can use up its retries before the node closes.
 */
#include "maintenance/node_evidence.h"

#include "effects/job_log.h"

enum { FAILURES_MIN = 3 };

/* A refused pod gets a start time too, but ends in the same moment. */
static bool was_admitted(const struct mst_engine *engine, const struct mst_pod_row *p)
{
    return p->assigned && p->start_time.set && p->start_time.unix_s < engine->now_ns / MST_NS_PER_S;
}

bool mst_pod_admitted_since(const struct mst_engine *engine, uint32_t pod,
                            const struct mst_node_failure *failure)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    return was_admitted(engine, p) && p->start_time.unix_s >= failure->at_ns / MST_NS_PER_S &&
           mst_node_failure_is_like(failure, mst_job_pod_cards(engine, pod));
}

/* ---- refusals ---- */

/* Looks on other nodes for running pods that are as large as the refused one. */
static void compare_with_others(const struct mst_engine *engine, struct mst_node_refusals *r,
                                int64_t cards)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t pod = 0; pod < c->pods.n && !(r->confirmed && r->at_fault); pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || !was_admitted(engine, p) || p->node_name == r->first.node ||
            mst_job_pod_cards(engine, pod) != cards)
            continue;
        r->confirmed |= p->lineage == r->first.lineage;
        r->at_fault |= p->lineage == r->first.lineage || cards;
    }
}

struct mst_node_verdict mst_node_refusals_add(const struct mst_engine *engine,
                                              struct mst_node_refusals *r,
                                              const struct mst_node_failure *failure, bool is_trial)
{
    if (!r->count)
        *r = (struct mst_node_refusals){ .first = *failure };
    r->confirmed |= failure->lineage != r->first.lineage;
    r->at_fault |= failure->ns != r->first.ns;
    compare_with_others(engine, r, failure->cards);
    /* Bad pods that were bound together count once. Their replacements try other nodes. */
    if (!r->count || r->confirmed || failure->bound_ns >= r->last.at_ns + MST_NS_PER_S)
        r->count++;
    r->last = *failure;
    return (struct mst_node_verdict){ .closes = is_trial ? r->confirmed : r->count >= FAILURES_MIN,
                                      .pause_grows = r->at_fault };
}

struct mst_node_refusals mst_node_refusals_restore(const struct mst_node_failure *last,
                                                   bool pause_has_grown)
{
    return (struct mst_node_refusals){ .count = FAILURES_MIN,
                                       .first = *last,
                                       .last = *last,
                                       .confirmed = pause_has_grown,
                                       .at_fault = pause_has_grown };
}

/* ---- start errors ---- */

struct mst_node_verdict mst_node_start_errors_add(struct mst_node_start_errors *e,
                                                  const struct mst_node_failure *failure,
                                                  bool blames_node)
{
    if (!e->count)
        *e = (struct mst_node_start_errors){ .last = *failure };
    for (size_t i = 0; i < MST_COUNT(e->jobs); i++)
        if (e->jobs[i] == failure->lineage && !blames_node)
            return (struct mst_node_verdict){ 0 };
    const bool is_other_namespace = failure->ns != e->last.ns;
    e->jobs[e->count++ % MST_COUNT(e->jobs)] = failure->lineage;
    e->widespread |= is_other_namespace;
    e->last = *failure;
    return (struct mst_node_verdict){ .closes = e->widespread && e->count >= FAILURES_MIN,
                                      .pause_grows = is_other_namespace };
}

struct mst_node_start_errors mst_node_start_errors_restore(const struct mst_node_failure *last)
{
    return (struct mst_node_start_errors){
        .count = FAILURES_MIN, .last = *last, .jobs = { last->lineage }, .widespread = true
    };
}
