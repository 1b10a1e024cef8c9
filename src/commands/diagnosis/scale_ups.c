/*
 * scale_ups.c - what an autoscaler does for a stored pod or gang, and why no node arrives.
 */
#include "api/conditions.h"
#include "backlog/growth.h"
#include "cluster/tree.h"
#include "diagnosis/diagnosis_internal.h"
#include "effects/stored_text.h"
#include "provision/request_index.h"

static bool has_autoscaler(const struct mst_diagnosis *d)
{
    const struct mst_run *run = d->options.run;
    return d->scenario->has_autoscaler_status || (run && mst_autoscaler_is_known(run->engine));
}

struct mst_str mst_shown_refusal(const struct mst_diagnosis *d, struct mst_str message)
{
    return has_autoscaler(d) ? message : mst_without_deferral(message);
}

void mst_note_unseen_demand(const struct mst_diagnosis *d, uint32_t index,
                            struct mst_explanation *e)
{
    const struct mst_pod *pod = mst_facts_pending_pod(&d->facts, index);
    const struct mst_condition *refusal = mst_pod_refusal(pod);
    const struct mst_condition *placeholders =
        mst_condition_find(&pod->status.conditions, MST_COND_PLACEHOLDERS);
    e->situation.reported = mst_shown_refusal(d, e->situation.reported);
    if (!refusal || e->situation.advice.n)
        return;
    if (mst_str_contains(refusal->message, MST_NO_MORE_NODES) && has_autoscaler(d))
        e->situation.advice =
            MST_STR("autoscalers do not see it, because jobs that wait for nodes fill its queue's "
                    "limit: wait for them, or have the limit raised");
    else if (placeholders && mst_str_is(placeholders->reason, "Waiting") &&
             mst_str_is(refusal->reason, "Unschedulable") && e->would_fit &&
             !mst_meta_annotation(&pod->meta, "yunikorn.apache.org/task-groups").n)
        e->situation.advice =
            MST_STR("autoscalers do not see followers that do not exist yet: if the cluster has "
                    "one, give the scheduler clusterGrows: Always (one leader at a time starts "
                    "alone), provisioningClassName or placeholders: Never");
}

/* Returns the name that follows `mark` in a message, if any. */
static struct mst_str name_after(struct mst_str message, const char *mark)
{
    const char *at = mst_str_find(message, mark);
    if (!at)
        return MST_STR_NONE;
    struct mst_str name = { at + strlen(mark), 0 };
    while (name.p + name.n < message.p + message.n && !strchr(" ,", name.p[name.n]))
        name.n++;
    return name;
}

/* Returns the failure of the NodeClaim or node group that the Event names. */
static const struct mst_failure_event *failure_after(const struct mst_diagnosis *d,
                                                     const struct mst_failure_event *event)
{
    const struct mst_meta claim = { .name = name_after(event->message, "nodeclaim/") };
    if (claim.name.n)
        return mst_trouble_of(d, MST_STR("NodeClaim"), &claim);
    const struct mst_str group = name_after(event->message, "[{");
    const struct mst_meta status = { .namespace_ = mst_sym_find(d->syms, MST_STR("kube-system")),
                                     .name = MST_STR(MST_AUTOSCALER_STATUS_NAME) };
    const struct mst_failure_event *failure = mst_trouble_of(d, MST_STR("ConfigMap"), &status);
    if (!failure || failure->at_s < event->at_s || !group.n)
        return NULL;
    return memmem(failure->message.p, failure->message.n, group.p, group.n) ? failure : NULL;
}

/* Each pending member's newest Event counts. A gang waits for the member that fares worst. */
static const struct mst_failure_event *last_word(const struct mst_diagnosis *d,
                                                 struct mst_ref entity)
{
    const struct mst_evidence *evidence = &d->scenario->evidence;
    const struct mst_cluster *c = d->cluster;
    const bool group = mst_ref_is_group(entity);
    const uint32_t root = group ? mst_group_root(c, entity.row) : MST_ROW_NONE;
    const struct mst_failure_event *worst = NULL;
    int worst_rank = 0;
    for (uint32_t row = group ? mst_tree_first_pod(c, root) : entity.row;
         row != MST_ROW_NONE && evidence->list.n;
         row = group ? mst_tree_next_pod(c, root, row) : MST_ROW_NONE) {
        const struct mst_pod_row *p = &c->pods.v[row];
        const struct mst_meta meta = { .namespace_ = p->ns, .name = p->name, .uid = p->uid };
        const struct mst_failure_event *e =
            mst_evidence_about(evidence, c->syms, MST_STR("Pod"), &meta, MST_SAID_AUTOSCALER);
        if (!e || p->assigned)
            continue;
        const struct mst_failure_event *failure = failure_after(d, e);
        const int rank = e->failed ? 2 : failure && failure->failed;
        if (!worst || rank > worst_rank || (rank == worst_rank && e->at_s >= worst->at_s)) {
            worst = e;
            worst_rank = rank;
        }
    }
    return worst;
}

const struct mst_failure_event *mst_refused_scale_up(const struct mst_diagnosis *d,
                                                     struct mst_ref entity)
{
    const struct mst_failure_event *event = last_word(d, entity);
    return event && event->failed ? event : NULL;
}

void mst_note_scale_up(const struct mst_diagnosis *d, struct mst_ref entity, uint32_t index,
                       struct mst_arena *arena, struct mst_explanation *e)
{
    const struct mst_condition *refusal = mst_pod_refusal(mst_facts_pending_pod(&d->facts, index));
    if (refusal && mst_str_contains(refusal->message, MST_REQUEST_DECLINED)) {
        e->cause = mst_arena_printf(arena, "%.*s" MST_REQUEST_DECLINED, MST_ARG(e->cause));
        if (!e->situation.advice.n)
            e->situation.advice = MST_STR("one node group must supply all missing nodes: check its "
                                          "maximum, its labels and the cloud's quota");
        return;
    }
    const struct mst_failure_event *event = last_word(d, entity);
    if (!event)
        return;
    const struct mst_failure_event *failure = event->failed ? NULL : failure_after(d, event);
    const struct mst_str report = failure ? mst_report_text(failure, arena)
                                          : mst_evidence_quote(MST_STR_NONE, event->message, arena);
    APPEND(arena, e->cause, "; %s %s %s", event->reporter.p,
           event->failed ? "adds no node:"
           : failure     ? "is adding a node, but"
                         : "reports:",
           report.p);
    if (e->situation.advice.n)
        return;
    e->situation.advice =
        event->failed || (failure && failure->failed)
            ? mst_arena_printf(arena,
                               "to get a new node, change the %slimit or requirement that %s names",
                               failure ? "cloud quota, " : "", event->reporter.p)
            : mst_arena_printf(
                  arena,
                  "muster does not know whether that node will arrive: correct any error in that "
                  "message, and see the log of %s if it takes more than minutes",
                  event->reporter.p);
}
