/*
 * report.c - what became of a run: jobs, pods, summary, for people; the objects, for programs.
 *
 * Not here: the tables (report_jobs.c, report_pods.c), the summary (report_summary.c).
 */
#include "inspect/report.h"

#include "adapters/inference.h"
#include "cluster/tree.h"
#include "codec/doc.h"
#include "forecast/membership.h"
#include "inspect/history.h"
#include "inspect/report_internal.h"
#include "manifest/annotations.h"
#include "manifest/show.h"
#include "rules/rules.h"
#include "view/equal_pods.h"
#include "view/job_print.h"
#include "view/job_words.h"

/* Further waiting jobs have their scheduler's message, so that the table stays cheap. */
constexpr uint32_t TRIALS_MAX = 100;

/* ---- shared ---- */

struct mst_str mst_report_name(struct mst_reporting *r, const struct mst_object *object)
{
    struct mst_str ns = mst_sym_str(r->run->server.syms, object->u.meta.namespace_);
    if (mst_str_is(ns, "default") || !ns.n)
        return object->u.meta.name;
    return mst_arena_printf(&r->arena, "%.*s/%.*s", MST_ARG(ns), MST_ARG(object->u.meta.name));
}

struct mst_str mst_report_words(struct mst_reporting *r, const struct mst_meta *about,
                                struct mst_str text)
{
    const struct mst_apiserver *server = &r->run->server;
    return mst_job_words(server->scenario, mst_sym_str(server->syms, about->namespace_), text,
                         &r->arena);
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

void mst_gang_jobs_collect(const struct mst_scenario *scenario, struct mst_map *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_object *job = &scenario->docs.v[i].object;
        if (job->kind != MST_KIND_JOB || !job->u.meta.uid.n)
            continue;
        const struct mst_inference in = mst_infer(MST_KIND_JOB, job->source, &arena);
        mst_map_set(out, job->u.meta.uid, in.wanted && !in.obstacle.n ? (uint64_t)in.min : 0);
    }
}

int64_t mst_gang_jobs_min(const struct mst_map *jobs, const struct mst_pod_group *group,
                          uint32_t members)
{
    const struct mst_owner *owner = mst_controlling_owner(&group->meta);
    uint64_t min = 0;
    if (group->spec.policy == MST_POLICY_BASIC && owner && owner->uid.n)
        (void)mst_map_get(jobs, owner->uid, &min);
    return min == 1 || !members ? (int64_t)min : 0;
}

/* ---- evictions ---- */

void mst_report_evictions_add(struct mst_report_evictions *evictions, struct mst_run *run,
                              const struct mst_effect *effect, int64_t at_ms)
{
    const struct mst_served *victim = mst_history_victim(run, effect);
    if (!victim)
        return;
    const size_t index = (size_t)(victim - run->server.served.v);
    const struct mst_history_eviction e = mst_history_eviction_of(run, effect, &evictions->arena);
    while (evictions->last.n <= index)
        mst_vec_push(&evictions->last, (struct mst_report_eviction){});
    evictions->last.v[index] =
        (struct mst_report_eviction){ at_ms,
                                      victim->life,
                                      mst_arena_str(&evictions->arena, effect->reason),
                                      mst_arena_str(&evictions->arena, effect->note),
                                      e.for_ns,
                                      e.for_job };
}

void mst_report_evictions_done(struct mst_report_evictions *evictions)
{
    mst_vec_done(&evictions->last);
    mst_arena_done(&evictions->arena);
}

const struct mst_report_eviction *mst_report_eviction_of(const struct mst_reporting *r,
                                                         uint32_t index)
{
    const struct mst_report_evictions *all = r->options->evictions;
    return all && index < all->last.n && all->last.v[index].reason.n ? &all->last.v[index]
                                                                     : nullptr;
}

const struct mst_report_eviction *mst_report_pod_evicted(const struct mst_reporting *r,
                                                         const struct mst_served *pod)
{
    const struct mst_report_eviction *last =
        mst_report_eviction_of(r, (uint32_t)(pod - r->run->server.served.v));
    return last && last->life == pod->life ? last : nullptr;
}

/* ---- the report ---- */

static bool wants_node(const struct mst_run *run, const struct mst_served *pod)
{
    return pod->object.kind == MST_KIND_POD && pod->live && pod->bound_ns == MST_NEVER &&
           !mst_served_finished(&run->server, pod) && !mst_report_pod_is_foreign(run, pod);
}

uint32_t mst_report_unplaced(struct mst_run *run)
{
    uint32_t n = 0;
    MST_EACH_ITEM (pod, run->server.served)
        n += wants_node(run, pod) && !pod->object.u.pod.spec.scheduling_gates.n;
    return n;
}

static void explain(struct mst_reporting *r, struct mst_ref entity, mst_strs equal,
                    struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = {};
    struct mst_explanation e = {};
    mst_diagnosis_explain(&r->diagnosis, entity, &arena, &e);
    mst_job_explanation_print(&e,
                              &(struct mst_job_printing){ r->run->server.scenario,
                                                          r->options->colours, .equal = equal },
                              out);
    mst_buf_char(out, '\n');
}

/* A tree has one entry, and so have equal standalone pods unless the report is wide. */
static void print_explanations(struct mst_reporting *r, struct mst_buf *out)
{
    const struct mst_apiserver *server = &r->run->server;
    const struct mst_cluster *cluster = mst_engine_cluster(r->run->engine);
    MST_AUTO(mst_map) seen = {};
    struct mst_equal_pods equal = {};
    if (!r->options->wide)
        equal = mst_equal_pods_of(cluster, server->scenario, &r->arena);
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *pod = &server->served.v[r->order[i]];
        const struct mst_meta *meta = &pod->object.u.meta;
        const uint32_t row = wants_node(r->run, pod)
                                 ? mst_cluster_pod(cluster, meta->namespace_, meta->name)
                                 : MST_ROW_NONE;
        if (row == MST_ROW_NONE)
            continue;
        const uint32_t group = mst_group_in_fact(r->run->engine, &pod->object.u.pod, row);
        const uint32_t root = group == MST_ROW_NONE ? group : mst_group_root(cluster, group);
        if (root == MST_ROW_NONE && mst_equal_pods_count(&equal, row))
            explain(r, mst_pod_ref(row), mst_equal_pods_names(&equal, row, &r->arena), out);
        else if (root != MST_ROW_NONE && mst_map_set(&seen, MST_KEY(root), 0))
            explain(r, mst_group_ref(cluster, root), (mst_strs){}, out);
    }
}

static void begin(struct mst_reporting *r)
{
    mst_engine_cluster(r->run->engine)->rules->muted++; /* A report decides nothing. */
    r->order = mst_apiserver_order(&r->run->server, &r->arena);
    mst_diagnosis_init(&r->diagnosis,
                       &(struct mst_diagnosis_options){ .run = r->run,
                                                        .now_s = r->run->end_ns / MST_NS_PER_S,
                                                        .simulation = true,
                                                        .lists_services = true });
    r->groups = mst_diagnosis_groups(&r->diagnosis);
    mst_report_waits_collect(r);
}

static void end(struct mst_reporting *r)
{
    MST_EACH_ITEM (job, r->jobs)
        mst_vec_done(&job->roots);
    mst_vec_done(&r->jobs);
    mst_map_done(&r->job_ids);
    mst_job_list_done(&r->list);
    mst_diagnosis_done(&r->diagnosis);
    mst_engine_cluster(r->run->engine)->rules->muted--;
    mst_arena_done(&r->arena);
}

void mst_report_print(struct mst_run *run, const struct mst_report_options *options,
                      struct mst_buf *out)
{
    struct mst_reporting r = { .run = run, .options = options };
    begin(&r);
    mst_job_list_init(&r.list, &r.diagnosis);
    mst_job_list_add_causes(&r.list, TRIALS_MAX);
    mst_report_jobs_collect(&r);
    mst_report_jobs_print(&r, out);
    if (options->wide)
        mst_report_pods_print(&r, out);
    if (options->explain)
        print_explanations(&r, out);
    mst_report_summary_print(&r, out);
    end(&r);
}

const int64_t *mst_report_waits(struct mst_run *run, struct mst_arena *arena)
{
    struct mst_reporting r = { .run = run };
    int64_t *waits = MST_NEW_N(arena, int64_t, run->server.served.n + 1);
    begin(&r);
    memcpy(waits, r.waits, run->server.served.n * sizeof(*waits));
    end(&r);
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
