/*
 * DefaultPreemption - keeps a preemptor out of the queue while its victims are being evicted.
 * Reads: who preempts right now (cluster/preemptors.h).  Requeue on: nothing by itself, see events.
 * Source: kubernetes v1.37 pkg/scheduler/framework/plugins/defaultpreemption.
 *
 * Not here: the search for victims (preempt/), which needs more than one rule's view of the
 * cluster; the framework only knows by this plugin that it is wanted, and with which arguments.
 */
#include "cluster/preemptors.h"
#include "cluster/returning.h"
#include "cluster/tree.h"
#include "config/plugin_args.h"
#include "framework/post_filter.h"
#include "plugins/registry.h"

/* ---- DefaultPreemptionArgs ---- */

/* What profile muster adds: how the victims are chosen. */
static void read_search(const struct mst_args_reader *r, const struct mst_value *args,
                        struct mst_preemption_args *out)
{
    const struct mst_reading rd = mst_args_reading(r);
    struct mst_str policy = MST_STR("Importance");
    out->improve = true;
    out->search_steps = MST_SEARCH_STEPS;
    if (!args)
        return;
    (void)mst_cfg_bool(&rd, args, r->path, "improve", &out->improve);
    (void)mst_cfg_int(&rd, args, r->path, "searchBudget", 64, &out->search_steps);
    (void)mst_cfg_str(&rd, args, r->path, "victimPolicy", &policy);
    (void)mst_cfg_bool(&rd, args, r->path, "gangFirst", &out->gang_first);
    if (out->search_steps < 0)
        mst_cfg_invalid_int(&rd, args, mst_at_key(&rd, r->path, "searchBudget"), out->search_steps,
                            "not in valid range [0, inf)");
    out->smallest = mst_str_is(policy, "Smallest");
    if (!out->smallest && !mst_str_is(policy, "Importance"))
        mst_cfg_error(&rd, args,
                      "%.*s: Unsupported value: %.*s: supported values: \"Importance\", "
                      "\"Smallest\"",
                      MST_ARG(mst_at_key(&rd, r->path, "victimPolicy")),
                      MST_ARG(mst_cfg_quote(&rd, policy)));
    if (out->gang_first && (out->smallest || !out->improve))
        mst_cfg_error(&rd, args,
                      "%.*s: Invalid value: true: needs victimPolicy \"Importance\" and improve",
                      MST_ARG(mst_at_key(&rd, r->path, "gangFirst")));
}

static void read_args(const struct mst_args_reader *r, const struct mst_value *args,
                      struct mst_preemption_args *out)
{
    static const char *const fields[] = { "apiVersion",
                                          "kind",
                                          "minCandidateNodesPercentage",
                                          "minCandidateNodesAbsolute",
                                          "improve",
                                          "searchBudget",
                                          "victimPolicy",
                                          "gangFirst" };
    const struct mst_reading rd = mst_args_reading(r);
    const uint32_t known = r->own_fields ? MST_COUNT(fields) : 4;
    *out = (struct mst_preemption_args){ .candidates_percent = 10, .candidates_min = 100 };
    if (args && !mst_cfg_object(&rd, args, r->path, fields, known))
        args = NULL;
    if (args) {
        (void)mst_cfg_int(&rd, args, r->path, fields[2], 32, &out->candidates_percent);
        (void)mst_cfg_int(&rd, args, r->path, fields[3], 32, &out->candidates_min);
    }
    if (r->own_fields)
        read_search(r, args, out);
    const struct mst_str percentage_at = mst_at_key(&rd, r->path, fields[2]);
    const struct mst_str absolute_at = mst_at_key(&rd, r->path, fields[3]);
    const int64_t percentage = out->candidates_percent, absolute = out->candidates_min;
    if (percentage < 0 || percentage > 100)
        mst_cfg_invalid_int(&rd, args, percentage_at, percentage, "not in valid range [0, 100]");
    if (absolute < 0)
        mst_cfg_invalid_int(&rd, args, absolute_at, absolute, "not in valid range [0, inf)");
    if (percentage == 0 && absolute == 0) {
        mst_cfg_invalid_int(&rd, args, percentage_at, 0,
                            "cannot be zero at the same time as minCandidateNodesAbsolute");
        mst_cfg_invalid_int(&rd, args, absolute_at, 0,
                            "cannot be zero at the same time as minCandidateNodesPercentage");
    }
}

static void check_args(const struct mst_args_reader *r, const struct mst_value *args)
{
    struct mst_preemption_args unused;
    read_args(r, args, &unused);
}

static void print_args(const struct mst_args_reader *r, const struct mst_value *args,
                       struct mst_json_writer *w)
{
    struct mst_preemption_args a;
    read_args(r, args, &a);
    mst_jw_put_int(w, "minCandidateNodesPercentage", a.candidates_percent);
    mst_jw_put_int(w, "minCandidateNodesAbsolute", a.candidates_min);
    if (!r->own_fields)
        return;
    mst_jw_put_bool(w, "improve", a.improve);
    mst_jw_put_int(w, "searchBudget", a.search_steps);
    mst_jw_put_str(w, "victimPolicy", a.smallest ? MST_STR("Smallest") : MST_STR("Importance"));
    mst_jw_put_bool(w, "gangFirst", a.gang_first);
}

/* ---- the plugin ---- */

static void done(void *instance)
{
    mst_free(instance);
}

static mst_rc init(const struct mst_view *view, const struct mst_value *args, void **ret_instance,
                   struct mst_err *err)
{
    struct mst_preemption_args *instance = mst_calloc(1, sizeof(*instance));
    struct mst_arena arena = { 0 };
    struct mst_args_run run;
    mst_args_begin(&run, view->syms, view->gates, &arena);
    run.reader.own_fields = view->behaviour.improve_victims;
    read_args(&run.reader, args, instance);
    mst_rc rc = mst_args_end(&run, err);
    mst_arena_done(&arena);
    if (rc) {
        done(instance);
        return rc;
    }
    *ret_instance = instance;
    return MST_OK;
}

static void preemption(const void *instance, struct mst_preemption_args *out)
{
    *out = *(const struct mst_preemption_args *)instance;
}

static void post_filter(const struct mst_view *view, const void *instance,
                        const struct mst_post_filter *in, struct mst_status *out)
{
    (void)view;
    (void)instance;
    in->preempt(in->ctx, out);
    if (out->reason.n)
        out->reason =
            mst_arena_printf(in->arena, "%spreemption: %.*s",
                             in->group == MST_ROW_NONE ? "" : "pod group ", MST_ARG(out->reason));
}

static void pre_enqueue(const struct mst_view *view, const void *instance, uint32_t pod,
                        struct mst_arena *arena, struct mst_status *out)
{
    (void)instance;
    (void)arena;
    *out = (struct mst_status){ .code = MST_SUCCESS, .plugin = MST_ROW_NONE };
    const struct mst_pod_row *p = &view->cluster->pods.v[pod];
    if (!view->gates->on[MST_GATE_SchedulerAsyncPreemption] && !view->behaviour.account_for_victims)
        return;
    if (mst_awaits_predecessors(view->cluster, pod)) {
        out->code = MST_UNRESOLVABLE;
        out->reason = MST_STR(MST_SAYS_AWAITS_PREDECESSORS);
        return;
    }
    if (p->group == MST_ROW_NONE) {
        if (mst_preemptor_waits(view->cluster, p->uid)) {
            out->code = MST_UNRESOLVABLE;
            out->reason = MST_STR("waiting for the preemption for this pod to be finished");
        }
        return;
    }
    const struct mst_group_row *group = &view->cluster->groups.v[mst_pod_root(view->cluster, pod)];
    if (group->known && mst_preemptor_waits(view->cluster, group->uid)) {
        out->code = MST_UNRESOLVABLE;
        out->reason = MST_STR("waiting for the preemption for this pod group to be finished");
    }
}

/*
 * The plugins that rejected the pod say when the victims' going helps. Registered all the same:
 * only for events of its gating plugin is a gated pod looked at again.
 * That loses the events that arrive while it is gated, so with complete_hints it is always retried.
 */
static mst_hint victim_gone(const struct mst_view *view, const void *instance, uint32_t pod,
                            const struct mst_class *klass, const struct mst_cluster_event *event)
{
    (void)instance;
    (void)pod;
    (void)klass;
    (void)event;
    return view->behaviour.complete_hints ? MST_HINT_QUEUE : MST_HINT_SKIP;
}

static const struct mst_event_registration events[] = {
    { MST_ON_ASSIGNED_POD, MST_ACT_DELETE, victim_gone },
};

const struct mst_plugin mst_plugin_default_preemption = {
    .name = "DefaultPreemption",
    .reads = MST_READS_NODE,
    .check_args = check_args,
    .print_args = print_args,
    .init = init,
    .done = done,
    .pre_enqueue = pre_enqueue,
    .post_filter = post_filter,
    .group_post_filter = post_filter,
    .preemption = preemption,
    .events = events,
    .event_count = MST_COUNT(events),
};
