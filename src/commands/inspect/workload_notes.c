/*
 * workload_notes.c - summary lines about workloads and ignored documents.
 */
#include "inspect/workload_notes.h"

#include <stdio.h>

#include "codec/encoding.h"
#include "manifest/job_names.h"
#include "manifest/workloads.h"
#include "view/status_line.h"

bool mst_workload_selected(const struct mst_syms *syms, const struct mst_workload_filter *filter,
                           const struct mst_plan *plan)
{
    return plan && mst_scope_has(&filter->scope, mst_sym_str(syms, plan->head.meta.namespace_)) &&
           (!filter->kind ||
            (filter->kind == plan->kind && mst_str_eq(filter->name, plan->head.meta.name)));
}

static void add_line(struct mst_buf *out, struct mst_str subject, struct mst_str text)
{
    mst_text_escape(subject, false, out);
    mst_buf_text(out, ": ");
    mst_text_escape(text, false, out);
    mst_buf_char(out, '\n');
}

/* Returns whether the workload lacks pods. */
static bool note_workload(const struct mst_syms *syms, const struct mst_workload_status *status,
                          bool targeted, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_plan *plan = status->plan;
    const struct mst_str label = mst_workload_label(syms, plan, &arena);
    if (status->failed_indexes && !status->failure.p)
        add_line(out, label,
                 mst_arena_printf(&arena, "failed: %u of its indexes exceeded backoffLimitPerIndex",
                                  status->failed_indexes));
    else if (status->withheld)
        add_line(out, label,
                 mst_arena_printf(
                     &arena, "%u pod%s not created yet (waiting for earlier pods or a backoff)",
                     status->withheld, status->withheld == 1 ? "" : "s"));
    else if (status->settled && !targeted)
        return false;
    else if (plan->finished)
        add_line(out, label, MST_STR("finished; remove its status to simulate it"));
    if (status->adopted && !status->settled)
        add_line(out, label,
                 mst_arena_printf(
                     &arena, "adopted %u existing pod%s; the template applies to new pods only",
                     status->adopted, status->adopted == 1 ? "" : "s"));
    return status->failed_indexes || status->withheld;
}

static void note_queues(const struct mst_scenario *scenario, mst_kind kind, const char *title,
                        struct mst_buf *kinds)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->docs.n && kind != scenario->queue_kind; i++)
        count += scenario->docs.v[i].object.kind == kind &&
                 scenario->docs.v[i].origin == MST_DOC_WRITTEN;
    if (count)
        mst_buf_printf(kinds, "%s%u %s", kinds->n ? ", " : "", count, title);
}

static void note_documents(const struct mst_scenario *scenario, struct mst_buf *out)
{
    MST_AUTO(mst_buf) kinds = { 0 };
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&scenario->ignored, &at, &e);)
        mst_buf_printf(&kinds, "%s%llu %.*s", kinds.n ? ", " : "", (unsigned long long)e->value,
                       (int)e->key_n, e->key);
    note_queues(scenario, MST_KIND_KAI_QUEUE, "KAI Queue", &kinds);
    note_queues(scenario, MST_KIND_VOLCANO_QUEUE, "Queue", &kinds);
    if (kinds.n)
        add_line(out, MST_STR("ignored"), mst_buf_span(&kinds));
}

/* Returns how many of them count as pending. The tables of pods show those of later layers. */
static uint32_t note_holds(const struct mst_diagnosis *d, const struct mst_ns_scope *scope,
                           struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    uint32_t count = 0;
    for (uint32_t i = 0; i < d->holds.n; i++) {
        const struct mst_hold *hold = &d->holds.v[i];
        if (hold->dormant || hold->layer == MST_LAYER_GATES || !mst_scope_has(scope, hold->ns))
            continue;
        const bool advises = hold->deliberate || hold->unsupported;
        add_line(out,
                 mst_arena_printf(&arena, "%.*s %.*s/%.*s", MST_ARG(hold->kind), MST_ARG(hold->ns),
                                  MST_ARG(hold->name)),
                 advises ? mst_arena_printf(&arena, "%s; %s", hold->cause.p, hold->advice.p)
                         : hold->cause);
        count += !hold->deliberate;
    }
    return count;
}

static uint32_t note_all(const struct mst_diagnosis *d, const struct mst_workload_filter *filter,
                         bool with_holds, struct mst_buf *out)
{
    const struct mst_apiserver *server = d->facts.server;
    MST_AUTO(mst_buf) lines = { 0 };
    uint32_t count = with_holds && !filter->kind ? note_holds(d, &filter->scope, &lines) : 0;
    for (uint32_t i = 0; i < server->scenario->workload_count; i++) {
        const struct mst_workload_status status = mst_reconciler_status(server->reconciler, i);
        if (!mst_workload_selected(server->syms, filter, status.plan))
            continue;
        const struct mst_hold *hold = mst_hold_of_workload(d, i);
        if (!hold || (hold->pods.n && !hold->uncreated))
            count += note_workload(server->syms, &status, filter->kind != NULL, &lines);
    }
    if (server->assumed_claims)
        add_line(&lines, MST_STR("note"), MST_STR(MST_CLAIMS_ASSUMED));
    if (!filter->kind)
        note_documents(server->scenario, &lines);
    if (out) {
        mst_buf_str(out, mst_buf_span(&lines));
    } else if (lines.n) {
        mst_status_line_erase();
        fwrite(lines.p, 1, lines.n, stderr);
    }
    return count;
}

uint32_t mst_workload_notes(struct mst_apiserver *server, const struct mst_workload_filter *filter,
                            struct mst_buf *out)
{
    MST_AUTO(mst_diagnosis) d = { 0 };
    mst_diagnosis_init(&d, &(struct mst_diagnosis_options){ .server = server, .simulation = true });
    return note_all(&d, filter, true, out);
}

uint32_t mst_workload_notes_beside(const struct mst_diagnosis *d,
                                   const struct mst_workload_filter *filter, struct mst_buf *out)
{
    return note_all(d, filter, false, out);
}

/* ---- jobs that arrive later ---- */

struct arrivals {
    const struct mst_scenario *scenario;
    const struct mst_ns_scope *scope;
    struct mst_map later; /* from "ns/job" to whether nothing of it is there at the start */
    struct mst_arena arena;
};

/* `own` names the job if the object has no owner. */
static void add_arrival(struct arrivals *a, const struct mst_meta *meta, struct mst_str own,
                        int64_t arrive_ns)
{
    const struct mst_str ns = mst_sym_str(a->scenario->syms, meta->namespace_);
    const struct mst_str owner = mst_job_of_pod(a->scenario, meta);
    const struct mst_str job = owner.n ? owner : own;
    if (arrive_ns == MST_NEVER || !mst_scope_has(a->scope, ns))
        return;
    const struct mst_str key = mst_arena_printf(&a->arena, "%.*s/%.*s", MST_ARG(ns), MST_ARG(job));
    if (!arrive_ns || !mst_map_has(&a->later, key))
        mst_map_set(&a->later, key, arrive_ns > 0);
}

static bool is_later(const struct arrivals *a, const struct mst_meta *meta, int64_t arrive_ns)
{
    const struct mst_str ns = mst_sym_str(a->scenario->syms, meta->namespace_);
    return arrive_ns && arrive_ns != MST_NEVER && (!ns.n || mst_scope_has(a->scope, ns));
}

static bool has_arrivals(const struct arrivals *a)
{
    MST_EACH_ITEM (doc, a->scenario->workloads)
        if (is_later(a, &doc->plan.head.meta, doc->arrive_ns))
            return true;
    MST_EACH_ITEM (doc, a->scenario->docs)
        if (is_later(a, &doc->object.u.meta, doc->arrive_ns))
            return true;
    return false;
}

void mst_note_later_jobs(const struct mst_scenario *scenario, const struct mst_ns_scope *scope,
                         struct mst_buf *out)
{
    struct arrivals a = { .scenario = scenario, .scope = scope };
    if (!has_arrivals(&a))
        return;
    MST_EACH_ITEM (doc, scenario->workloads) {
        const struct mst_owner self = { .api_version = mst_str_of(doc->plan.kind->api_version),
                                        .kind = mst_str_of(doc->plan.kind->name),
                                        .name = doc->plan.head.meta.name };
        add_arrival(&a, &doc->plan.head.meta, mst_owner_argument(&self, &a.arena), doc->arrive_ns);
    }
    MST_EACH_ITEM (doc, scenario->docs) {
        if (doc->object.kind != MST_KIND_POD || doc->generated)
            continue;
        const struct mst_pod *pod = &doc->object.u.pod;
        const struct mst_str group = pod->spec.group_name;
        add_arrival(&a, &pod->meta,
                    group.n ? mst_arena_printf(&a.arena, "podgroup/%.*s", MST_ARG(group))
                            : pod->meta.name,
                    doc->arrive_ns);
    }
    uint32_t count = 0;
    const struct mst_map_entry *entry;
    for (uint32_t at = 0; mst_map_next(&a.later, &at, &entry);)
        count += (uint32_t)entry->value;
    if (count)
        mst_buf_printf(out, "%u more %s", count, count == 1 ? "job arrives" : "jobs arrive");
    else
        mst_buf_text(out, "some objects arrive or change");
    mst_buf_text(out, " later (arrive-at); muster simulate runs the timeline.\n");
    mst_map_done(&a.later);
    mst_arena_done(&a.arena);
}
