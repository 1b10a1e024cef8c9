/*
 * report.c - what became of a run: groups, pods, summary, for people; the objects, for programs.
 *
 * Not here: the tables (report_groups.c, report_pods.c), the summary (report_summary.c).
 */
#include "inspect/report.h"

#include "api/conditions.h"
#include "cluster/split.h"
#include "cluster/tree.h"
#include "codec/doc.h"
#include "diagnosis/diagnosis.h"
#include "inspect/report_internal.h"
#include "manifest/annotations.h"
#include "manifest/show.h"
#include "view/job_print.h"
#include "view/job_words.h"

/* ---- shared ---- */

struct mst_str mst_report_name(struct mst_reporting *r, const struct mst_object *object)
{
    struct mst_str ns = mst_sym_str(r->run->server.syms, object->u.meta.namespace_);
    if (mst_str_is(ns, "default") || !ns.n)
        return object->u.meta.name;
    return mst_arena_printf(&r->arena, "%.*s/%.*s", MST_ARG(ns), MST_ARG(object->u.meta.name));
}

struct mst_str mst_report_group_name(struct mst_reporting *r, const struct mst_object *group)
{
    const struct mst_apiserver *server = &r->run->server;
    return mst_group_cell_qualified(server->scenario, group->u.group.composite,
                                    mst_sym_str(server->syms, group->u.meta.namespace_),
                                    group->u.meta.name, &r->arena);
}

struct mst_str mst_report_words(struct mst_reporting *r, const struct mst_meta *about,
                                struct mst_str text)
{
    const struct mst_apiserver *server = &r->run->server;
    return mst_job_words(server->scenario, mst_sym_str(server->syms, about->namespace_), text,
                         &r->arena);
}

const struct mst_condition *mst_report_condition(const mst_conditions *list, const char *type)
{
    return mst_condition_find(list, type);
}

void mst_report_span(int64_t ns, struct mst_buf *out)
{
    mst_duration_print_short((ns + 500000) / 1000000 * 1000000, out);
}

void mst_report_add_wait(struct mst_table *table, int64_t ns)
{
    MST_AUTO(mst_buf) text = { 0 };
    if (ns >= 0)
        mst_report_span(ns, &text);
    mst_table_add(table, MST_STYLE_PLAIN, mst_buf_span(&text));
}

/* The text after `mark`, or all of it. */
static struct mst_str after(struct mst_str text, const char *mark)
{
    const char *at = mst_str_find(text, mark);
    const size_t skip = at ? (size_t)(at - text.p) + strlen(mark) : 0;
    return at ? (struct mst_str){ text.p + skip, text.n - skip } : text;
}

struct mst_str mst_report_short(struct mst_str reason)
{
    static const char *const tails[] = { ", pod group preemption:", " preemption: ",
                                         " no new claims to deallocate", "; proven infeasible" };
    const char *child = mst_str_find(reason, "; child ");
    if (child)
        return (struct mst_str){ child + 2, reason.n - (size_t)(child + 2 - reason.p) };
    for (size_t i = 0; i < MST_COUNT(tails); i++) {
        const char *tail = mst_str_find(reason, tails[i]);
        reason.n = tail ? (size_t)(tail - reason.p) : reason.n;
    }
    reason = after(after(reason, "pod group is unschedulable, "), "first placement status: ");
    return reason.n > MST_REASON_COLUMNS ? after(reason, " nodes are available: ") : reason;
}

static uint32_t row_of(struct mst_reporting *r, const struct mst_served *pod)
{
    return mst_cluster_pod(mst_engine_cluster(r->run->engine), pod->object.u.meta.namespace_,
                           pod->object.u.meta.name);
}

/* Why the queue holds the pod back, or an absent span. */
static struct mst_str gate_text(struct mst_reporting *r, const struct mst_served *pod)
{
    uint32_t row = row_of(r, pod);
    if (row == MST_ROW_NONE)
        return MST_STR_NONE;
    return mst_queue_gate_text(mst_engine_queue(r->run->engine), row, &r->arena);
}

static bool is_foreign(struct mst_reporting *r, const struct mst_served *pod)
{
    const struct mst_config *config = r->run->options.config;
    struct mst_str name = mst_sym_str(r->run->server.syms, pod->object.u.pod.spec.scheduler_name);
    for (uint32_t i = 0; i < config->profiles.n; i++)
        if (mst_str_eq(config->profiles.v[i].scheduler_name, name))
            return false;
    return true;
}

static struct mst_standing pending_standing(struct mst_reporting *r, const struct mst_served *pod)
{
    const struct mst_pod *p = &pod->object.u.pod;
    const struct mst_condition *c = mst_report_condition(&p->status.conditions, "PodScheduled");
    bool is_false = c && mst_str_is(c->status, "False");
    struct mst_str gate;
    if (is_foreign(r, pod))
        return (struct mst_standing){ "Ignored", MST_STYLE_DIM,
                                      MST_STR("spec.schedulerName asks for another scheduler") };
    if (p->spec.scheduling_gates.n)
        return (struct mst_standing){ "Gated", MST_STYLE_DIM, gate_text(r, pod) };
    gate = gate_text(r, pod);
    if (gate.n && !(is_false && mst_str_is(c->reason, "Unschedulable")))
        return (struct mst_standing){ "Waiting", MST_STYLE_BAD, gate };
    if (is_false && mst_str_is(c->reason, "SchedulerError"))
        return (struct mst_standing){ "Error", MST_STYLE_BAD, c->message };
    if (is_false)
        return (struct mst_standing){ "Unschedulable", MST_STYLE_BAD, c->message };
    return (struct mst_standing){ "Pending", MST_STYLE_PLAIN, MST_STR_NONE };
}

static struct mst_str failure_of(struct mst_reporting *r, const struct mst_served *pod)
{
    const struct mst_value *list = mst_value_at(pod->object.source, "status.containerStatuses");
    const struct mst_value *end =
        list && list->n ? mst_value_at(mst_value_first(list), "state.terminated") : NULL;
    const struct mst_value *given = mst_value_at(end, "exitCode");
    const struct mst_str reason = mst_value_text(end, "reason");
    int64_t code;
    if (!given || !mst_value_int(given, &code) || !code || !reason.n)
        return pod->object.u.pod.status.reason;
    return mst_arena_printf(&r->arena, "%.*s, exit code %lld", MST_ARG(reason), (long long)code);
}

struct mst_standing mst_report_pod_standing(struct mst_reporting *r, const struct mst_served *pod)
{
    if (!pod->live)
        return (struct mst_standing){ "Deleted", MST_STYLE_DIM, MST_STR_NONE };
    if (mst_served_finished(&r->run->server, pod)) {
        struct mst_str phase = mst_sym_str(r->run->server.syms, pod->object.u.pod.status.phase);
        return (struct mst_standing){ phase.p, MST_STYLE_DIM, failure_of(r, pod) };
    }
    if (pod->deleting)
        return (struct mst_standing){ "Terminating", MST_STYLE_DIM, MST_STR_NONE };
    if (pod->bound_ns != MST_NEVER)
        return (struct mst_standing){ "Bound", MST_STYLE_GOOD, MST_STR_NONE };
    return pending_standing(r, pod);
}

uint32_t mst_report_unplaced(struct mst_run *run)
{
    struct mst_report_options options = { 0 };
    struct mst_reporting r = { .run = run, .options = &options };
    uint32_t n = 0;
    for (uint32_t i = 0; i < run->server.served.n; i++) {
        const struct mst_served *pod = &run->server.served.v[i];
        if (pod->object.kind != MST_KIND_POD || !pod->live || pod->bound_ns != MST_NEVER ||
            mst_served_finished(&run->server, pod) || is_foreign(&r, pod))
            continue;
        n += pod->object.u.pod.spec.scheduling_gates.n == 0;
    }
    mst_arena_done(&r.arena);
    return n;
}

/* ---- explanations ---- */

static void explain_row(struct mst_reporting *r, struct mst_diagnosis *d, struct mst_ref entity,
                        mst_strs equal, struct mst_buf *out)
{
    struct mst_arena arena = { 0 };
    struct mst_explanation e = { 0 };
    const struct mst_hold *hold = d->holds.n ? mst_hold_of_entity(d, entity) : NULL;
    if (!hold || hold->layer != MST_LAYER_QUOTA)
        mst_run_explain(r->run, entity, &arena, &e);
    else if (mst_ref_is_group(entity) ||
             mst_pod_root(mst_engine_cluster(r->run->engine), entity.row) == MST_ROW_NONE)
        mst_diagnosis_explain(d, entity, &arena, &e);
    else
        return; /* The entry of its group says the same. */
    mst_job_explanation_print(&e,
                              &(struct mst_job_printing){ r->run->server.scenario,
                                                          r->options->colours, .equal = equal },
                              out);
    mst_buf_char(out, '\n');
    mst_arena_done(&arena);
}

/* Every group that is not scheduled, then every lone pod that is not. */
static void print_explanations(struct mst_reporting *r, struct mst_buf *out)
{
    struct mst_apiserver *server = &r->run->server;
    struct mst_cluster *cluster = mst_engine_cluster(r->run->engine);
    MST_AUTO(mst_diagnosis) d = { 0 };
    if (server->quotas.ledger)
        mst_diagnosis_init(&d,
                           &(struct mst_diagnosis_options){ .run = r->run, .simulation = true });
    for (uint32_t i = 0; i < r->groups.n; i++) {
        const struct mst_served *group = r->groups.v[i].group;
        const struct mst_meta *meta = &group->object.u.meta;
        uint32_t row = mst_shown_group_named(cluster, group->object.u.group.composite,
                                             meta->namespace_, meta->name);
        bool waits =
            r->groups.v[i].pending_pod != UINT32_MAX || !mst_report_members(&r->groups.v[i]);
        if (group->live && waits && row != MST_ROW_NONE && mst_group_root(cluster, row) == row)
            explain_row(r, &d, mst_group_ref(cluster, row), (mst_strs){ 0 }, out);
    }
    struct mst_equal_pods equal = { 0 };
    if (!r->options->wide)
        equal = mst_equal_pods_of(cluster, server->scenario, &r->arena);
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *pod = &server->served.v[r->order[i]];
        if (pod->object.kind != MST_KIND_POD || !pod->live || pod->bound_ns != MST_NEVER ||
            mst_served_finished(server, pod) || is_foreign(r, pod))
            continue;
        struct mst_str key = mst_served_group(server, pod);
        uint32_t row = row_of(r, pod);
        if (row != MST_ROW_NONE && !(key.n && mst_map_has(&r->group_ids, key)) &&
            mst_equal_pods_count(&equal, row))
            explain_row(r, &d, mst_pod_ref(row), mst_equal_pods_names(&equal, row, &r->arena), out);
    }
}

void mst_report_print(struct mst_run *run, const struct mst_report_options *options,
                      struct mst_buf *out)
{
    struct mst_reporting r = { .run = run, .options = options };
    r.order = mst_apiserver_order(&run->server, &r.arena);
    mst_report_groups_collect(&r);
    mst_report_groups_print(&r, out);
    mst_report_pods_print(&r, out);
    if (options->explain)
        print_explanations(&r, out);
    mst_report_summary_print(&r, out);
    mst_report_groups_done(&r);
    mst_arena_done(&r.arena);
}

const int64_t *mst_report_waits(struct mst_run *run, struct mst_arena *arena)
{
    struct mst_reporting r = { .run = run, .options = &(struct mst_report_options){ 0 } };
    int64_t *waits = MST_NEW_N(arena, int64_t, run->server.served.n + 1);
    r.order = mst_apiserver_order(&run->server, &r.arena);
    mst_report_groups_collect(&r);
    for (uint32_t i = 0; i < run->server.served.n; i++) {
        const struct mst_served *served = &run->server.served.v[i];
        const bool is_pod = served->object.kind == MST_KIND_POD;
        waits[i] = is_pod ? mst_report_tree_wait(&r, i) : -1;
        /* The table of groups leaves out the pods that were deleted. */
        if (is_pod && waits[i] < 0)
            waits[i] = mst_report_pod_wait(run, served);
    }
    mst_report_groups_done(&r);
    mst_arena_done(&r.arena);
    return waits;
}

/* ---- objects ---- */

static void print_list(struct mst_run *run, uint32_t indent, struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out, .indent = indent };
    struct mst_arena arena = { 0 }, order_arena = { 0 };
    const uint32_t *order = mst_apiserver_order(&run->server, &order_arena);
    mst_jw_object_begin(&w);
    mst_jw_put_text(&w, "apiVersion", "v1");
    mst_jw_put_text(&w, "kind", "List");
    mst_jw_put_array(&w, "items");
    for (uint32_t i = 0; i < run->server.served.n; i++) {
        const struct mst_served *served = &run->server.served.v[order[i]];
        if (!served->live || run->server.scenario->docs.v[served->doc].implied)
            continue;
        struct mst_doc *object = mst_show_object(run->server.syms, &served->object, &arena);
        mst_annotations_drop_passed(object, mst_run_elapsed(run));
        mst_doc_write(object, &w);
        mst_arena_reset(&arena);
    }
    mst_jw_array_end(&w);
    mst_jw_object_end(&w);
    mst_arena_done(&order_arena);
    mst_arena_done(&arena);
}

void mst_report_objects_json(struct mst_run *run, struct mst_buf *out)
{
    print_list(run, 2, out);
    mst_buf_char(out, '\n');
}
