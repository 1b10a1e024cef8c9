/*
 * report_pods.c - the table of pods, which only a wide report has.
 */
#include "api/conditions.h"
#include "cluster/tree.h"
#include "codec/doc.h"
#include "inspect/report_internal.h"
#include "view/job_words.h"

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

bool mst_report_pod_is_foreign(const struct mst_run *run, const struct mst_served *pod)
{
    const struct mst_config *config = run->options.config;
    struct mst_str name = mst_sym_str(run->server.syms, pod->object.u.pod.spec.scheduler_name);
    for (uint32_t i = 0; i < config->profiles.n; i++)
        if (mst_str_eq(config->profiles.v[i].scheduler_name, name))
            return false;
    return true;
}

static struct mst_standing pending_standing(struct mst_reporting *r, const struct mst_served *pod)
{
    const struct mst_pod *p = &pod->object.u.pod;
    const struct mst_condition *c = mst_condition_find(&p->status.conditions, "PodScheduled");
    bool is_false = c && mst_str_is(c->status, "False");
    struct mst_str gate;
    if (mst_report_pod_is_foreign(r->run, pod))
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
    const struct mst_report_eviction *eviction = mst_report_pod_evicted(r, pod);
    const struct mst_str note = eviction ? eviction->note : MST_STR_NONE;
    if (!pod->live)
        return (struct mst_standing){ "Deleted", MST_STYLE_DIM, note };
    if (mst_served_finished(&r->run->server, pod)) {
        struct mst_str phase = mst_sym_str(r->run->server.syms, pod->object.u.pod.status.phase);
        return (struct mst_standing){ phase.p, MST_STYLE_DIM, note.n ? note : failure_of(r, pod) };
    }
    if (pod->deleting)
        return (struct mst_standing){ "Terminating", MST_STYLE_DIM, note };
    if (pod->bound_ns != MST_NEVER)
        return (struct mst_standing){ "Bound", MST_STYLE_GOOD, MST_STR_NONE };
    return pending_standing(r, pod);
}

bool mst_report_pod_failed(const struct mst_apiserver *server, const struct mst_served *pod)
{
    return mst_str_is(mst_sym_str(server->syms, pod->object.u.pod.status.phase), "Failed");
}

/* The members of a gang wait for one cause, although the scheduler tells each its own. */
static struct mst_str cause_of(struct mst_reporting *r, const struct mst_served *pod,
                               struct mst_str own)
{
    const struct mst_job_row *job = r->row_of_pod[pod - r->run->server.served.v];
    const uint32_t row = job && pod->bound_ns == MST_NEVER ? row_of(r, pod) : MST_ROW_NONE;
    if (row == MST_ROW_NONE || !job->prospect.cause.n)
        return own;
    const struct mst_ref entity = mst_pod_entity(r->diagnosis.cluster, row);
    const bool is_member = pod->object.u.pod.spec.group_name.n || mst_ref_is_group(entity);
    const bool is_meant = entity.kind == job->entity.kind && entity.row == job->entity.row;
    return is_member && is_meant ? mst_report_row_cause(r, job) : own;
}

static struct mst_str group_cell(struct mst_reporting *r, uint32_t index)
{
    const struct mst_apiserver *server = &r->run->server;
    const struct mst_pod *pod = &server->served.v[index].object.u.pod;
    const struct mst_group *group = mst_group_of_pod(r->groups, index);
    const struct mst_str name = group ? group->name : pod->spec.group_name;
    if (!name.n)
        return name;
    return mst_group_cell(server->scenario, false, mst_sym_str(server->syms, pod->meta.namespace_),
                          name, &r->arena);
}

static void add_pod(struct mst_reporting *r, uint32_t index, struct mst_table *table)
{
    const struct mst_served *pod = &r->run->server.served.v[index];
    const struct mst_pod *p = &pod->object.u.pod;
    const struct mst_standing standing = mst_report_pod_standing(r, pod);
    const struct mst_syms *syms = r->run->server.syms;
    mst_table_add(table, MST_STYLE_PLAIN, mst_report_name(r, &pod->object));
    mst_table_add(table, MST_STYLE_PLAIN, group_cell(r, index));
    mst_table_add(table, MST_STYLE_PLAIN, mst_sym_str(syms, p->spec.node_name));
    mst_table_add(table, standing.style, mst_str_of(standing.word));
    mst_table_addf(table, MST_STYLE_PLAIN, "%lld", (long long)p->spec.priority.value);
    mst_table_addf(table, MST_STYLE_PLAIN, "%u", pod->attempts);
    mst_report_add_wait(table, mst_report_pod_wait(r->run, pod));
    mst_table_add(table, MST_STYLE_PLAIN, mst_sym_str(syms, p->status.nominated_node_name));
    mst_table_add(table, MST_STYLE_PLAIN,
                  mst_report_words(r, &p->meta, cause_of(r, pod, standing.reason)));
}

void mst_report_pods_print(struct mst_reporting *r, struct mst_buf *out)
{
    static const struct mst_column columns[] = {
        { "POD", false, 0 },    { "GROUP", false, 0 },     { "NODE", false, 0 },
        { "STATUS", false, 0 }, { "PRIORITY", true, 0 },   { "ATTEMPTS", true, 0 },
        { "WAIT", true, 0 },    { "NOMINATED", false, 0 }, { "CAUSE", false, 0 },
    };
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    for (uint32_t i = 0; i < r->run->server.served.n; i++)
        if (r->run->server.served.v[r->order[i]].object.kind == MST_KIND_POD)
            add_pod(r, r->order[i], &table);
    if (table.cells.n) {
        mst_table_print(&table, r->options->colours, out);
        mst_buf_char(out, '\n');
    }
    mst_table_done(&table);
}
