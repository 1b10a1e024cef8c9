/*
 * web_pending.c - the part of the web view's model that is about what waits: totals per namespace,
 * rows for what has no group, and a place and a cause for each pending row.
 *
 * Not here: what is pending and why (diagnosis/diagnosis.h).
 */
#include "cluster/split.h"
#include "cluster/tree.h"
#include "engine/adapt.h"
#include "forecast/starts.h"
#include "inspect/top.h"
#include "inspect/web_explain.h"
#include "inspect/web_json.h"
#include "manifest/job_names.h"

enum {
    CAUSES_MAX = 1000,      /* each is one trial */
    EXPLANATIONS_MAX = 200, /* in a report; each tries its remedies */
};

/* A row of the table: a tree, a group, equal pods without a group, or a job that has none. */
struct entry {
    struct mst_web_subject subject; /* of equal pods, the first */
    uint32_t pods;                  /* equal ones */
    const uint32_t *next_equal;     /* by row */
    const struct mst_start *start;  /* the one with the best place; NULL if none has a place */
    bool covered; /* by an earlier forecast, from which the page takes its cause */
};

struct pending {
    const struct mst_web_model *model;
    struct mst_diagnosis *diagnosis;
    const struct mst_cluster *cluster;
    struct mst_top top; /* its columns */
    struct mst_arena arena;
    MST_VEC(struct entry) entries;
    bool *hold_shown; /* by index of the diagnosis' holds */
};

static bool has_node(const struct mst_pod *pod)
{
    return pod->spec.node_name != MST_SYM_NONE && pod->spec.node_name != MST_SYM_EMPTY;
}

/* The pod as it is in fact; NULL for a placeholder, or a pod that only the run has. */
static const struct mst_pod *pod_in_fact(const struct pending *p, uint32_t row)
{
    struct mst_apiserver *server = &p->model->run->server;
    const struct mst_pod_row *pod = &p->cluster->pods.v[row];
    const struct mst_served *served =
        pod->live && !pod->placeholder
            ? mst_apiserver_find(server, MST_KIND_POD, mst_sym_str(server->syms, pod->ns),
                                 pod->name)
            : NULL;
    const struct mst_object *object =
        served ? mst_facts_object(&p->diagnosis->facts, (uint32_t)(served - server->served.v))
               : NULL;
    return object ? &object->u.pod : NULL;
}

/* ---- what waits ---- */

/* Returns the entity's start if its place is better than that of `best`, which may be NULL. */
static const struct mst_start *best_placed(const struct pending *p, struct mst_ref entity,
                                           const struct mst_start *best)
{
    const struct mst_start *start = mst_diagnosis_start(p->diagnosis, entity);
    if (!start || !start->place)
        return best;
    return best && best->place <= start->place ? best : start;
}

static void add_entity(struct pending *p, struct mst_ref entity, uint32_t pods,
                       const struct mst_start *start)
{
    const struct mst_hold *hold = mst_hold_of_entity(p->diagnosis, entity);
    if (hold)
        p->hold_shown[hold - p->diagnosis->holds.v] = true;
    mst_vec_push(&p->entries,
                 (struct entry){ .subject.entity = entity, .pods = pods, .start = start });
}

/* A gated member of another system's gang has no group in the engine yet. */
static bool waits_alone(const struct pending *p, uint32_t row)
{
    const struct mst_pod *pod = pod_in_fact(p, row);
    struct mst_adapters *adapters = mst_engine_adapters(p->model->run->engine);
    return pod && p->cluster->pods.v[row].group == MST_ROW_NONE && !has_node(pod) &&
           mst_diagnosis_is_pending(p->diagnosis, mst_pod_ref(row)) &&
           !(adapters && mst_adapters_root_of(adapters, &pod->meta).n);
}

/* Equal pods, either those that the run has placed or those that it has not. */
static void add_equal_pods(struct pending *p, const struct mst_equal_pods *equal, uint32_t rows,
                           bool placed)
{
    for (uint32_t head = 0; head < rows; head++) {
        uint32_t first = MST_ROW_NONE, count = 0;
        const struct mst_start *start = NULL;
        for (uint32_t row = head; equal->count[head] && row != MST_ROW_NONE;
             row = equal->next[row]) {
            const struct mst_pod_row *pod = &p->cluster->pods.v[row];
            if ((pod->assigned || pod->assumed) != placed || !waits_alone(p, row))
                continue;
            if (!count++)
                first = row;
            start = best_placed(p, mst_pod_ref(row), start);
        }
        if (!count)
            continue;
        add_entity(p, mst_pod_ref(first), count, start);
        p->entries.v[p->entries.n - 1].next_equal = equal->next;
    }
}

static void collect(struct pending *p)
{
    const struct mst_cluster *c = p->cluster;
    struct mst_diagnosis *d = p->diagnosis;
    p->hold_shown = MST_NEW_N(&p->arena, bool, d->holds.n + 1);
    for (uint32_t row = 0; row < c->groups.n; row++) {
        if (!c->groups.v[row].live || mst_group_root(c, row) != row)
            continue;
        const struct mst_ref group = mst_group_ref(c, row);
        if (mst_diagnosis_is_pending(d, group) || mst_hold_of_entity(d, group))
            add_entity(p, group, 0, best_placed(p, group, NULL));
    }
    const struct mst_equal_pods equal =
        mst_equal_pods_of(c, p->model->run->server.scenario, &p->arena);
    add_equal_pods(p, &equal, c->pods.n, false);
    add_equal_pods(p, &p->model->equal_at_first, p->model->rows_at_first, true);
    MST_AUTO(mst_map) ids = { 0 }; /* A job has one row, even if it has two holds. */
    for (uint32_t i = 0; i < d->holds.n; i++) {
        struct mst_hold *h = &d->holds.v[i];
        const bool has_row =
            mst_hold_bound(h) && mst_str_is(h->kind, "PodGroup") &&
            mst_shown_group_named(c, false, mst_sym_find(c->syms, h->ns), h->name) != MST_ROW_NONE;
        if (!p->hold_shown[i] && !h->dormant && !has_row &&
            mst_map_set(&ids,
                        mst_arena_printf(&p->arena, "%.*s/%.*s/%.*s", MST_ARG(h->kind),
                                         MST_ARG(h->ns), MST_ARG(h->name)),
                        0))
            mst_vec_push(&p->entries, (struct entry){ .subject.hold = h });
    }
}

/* ---- amounts ---- */

static void add_requests(const struct pending *p, uint32_t pod, int64_t times, int64_t *sums)
{
    for (uint32_t i = 0; i < p->top.resources.n; i++) {
        const __int128 amount = mst_top_request(&p->top, p->cluster, p->top.resources.v[i], pod);
        sums[i] = (int64_t)MST_MIN(sums[i] + amount * times, (__int128)INT64_MAX);
    }
}

static void amounts_json(const struct pending *p, const char *key, const int64_t *sums,
                         struct mst_json_writer *w)
{
    mst_jw_put_object(w, key);
    for (uint32_t i = 0; i < p->top.names.n; i++) {
        mst_jw_key_str(w, p->top.names.v[i]);
        mst_jw_int(w, sums[i]);
    }
    mst_jw_object_end(w);
}

static void namespaces_json(struct pending *p, struct mst_json_writer *w)
{
    const struct mst_cluster *c = p->cluster;
    const uint32_t columns = p->top.resources.n;
    MST_AUTO(mst_map) ids = { 0 };
    MST_VEC(int64_t *) sums = { 0 }; /* used by column, then pending */
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod_row *pod = &c->pods.v[row];
        const struct mst_pod *fact = pod_in_fact(p, row);
        if (!fact || (has_node(fact) ? pod->lost : fact->meta.deleted.set))
            continue;
        uint64_t index = sums.n;
        if (!mst_map_get(&ids, mst_sym_str(c->syms, pod->ns), &index)) {
            mst_map_set(&ids, mst_sym_str(c->syms, pod->ns), index);
            mst_vec_push(&sums, MST_NEW_N(&p->arena, int64_t, 2 * (size_t)columns));
        }
        add_requests(p, row, 1, sums.v[index] + (has_node(fact) ? 0 : columns));
    }
    mst_jw_put_array(w, "namespaces");
    const struct mst_map_entry *ns;
    for (uint32_t i = 0; sums.n && mst_map_next(&ids, &i, &ns);) {
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "name", (struct mst_str){ ns->key, ns->key_n });
        amounts_json(p, "used", sums.v[ns->value], w);
        amounts_json(p, "pending", sums.v[ns->value] + columns, w);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
    mst_vec_done(&sums);
}

/* ---- rows without a group ---- */

/* The creation time of a pod that no server has stored is made up. */
static int64_t age_of(const struct pending *p, const struct mst_pod *pod)
{
    struct mst_run *run = p->model->run;
    const struct mst_served *served =
        mst_apiserver_find(&run->server, MST_KIND_POD,
                           mst_sym_str(run->server.syms, pod->meta.namespace_), pod->meta.name);
    if (mst_facts_stored(&p->diagnosis->facts, (uint32_t)(served - run->server.served.v)))
        return p->model->now_s - pod->meta.created.unix_s;
    return p->model->now_s - served->arrived_ns / MST_NS_PER_S;
}

static void pods_json(struct pending *p, const struct entry *entry, struct mst_json_writer *w)
{
    const uint32_t row = entry->subject.entity.row;
    const struct mst_pod *pod = pod_in_fact(p, row);
    const struct mst_condition *refusal = mst_pod_refusal(pod);
    const struct mst_str job = mst_job_of_pod(p->model->run->server.scenario, &pod->meta);
    const struct mst_str own = mst_arena_printf(&p->arena, "pod/%.*s", MST_ARG(pod->meta.name));
    int64_t *requests = MST_NEW_N(&p->arena, int64_t, p->top.resources.n);
    add_requests(p, row, entry->pods, requests);
    mst_jw_put_str(w, "kind", MST_STR("Pod"));
    mst_jw_put_str(w, "namespace", mst_sym_str(p->cluster->syms, pod->meta.namespace_));
    mst_jw_put_str(w, "name", pod->meta.name);
    mst_jw_put_str(w, "label",
                   job.n              ? job
                   : entry->pods == 1 ? own
                                      : mst_equal_pods_title(job, own, entry->pods, &p->arena));
    mst_jw_put_str(w, "state",
                   mst_str_of(pod->spec.scheduling_gates.n ? "Gated"
                              : refusal                    ? "Unschedulable"
                                                           : "Pending"));
    if (refusal)
        mst_jw_put_str(w, "message", mst_shown_refusal(p->diagnosis, refusal->message));
    mst_jw_put_int(w, "members", entry->pods);
    mst_jw_put_int(w, "priority", p->cluster->pods.v[row].priority);
    mst_jw_put_int(w, "ageSeconds", MST_MAX(age_of(p, pod), (int64_t)0));
    amounts_json(p, "requests", requests, w);
    if (job.n)
        return;
    mst_jw_put_array(w, "equalPods");
    for (uint32_t other = row; other != MST_ROW_NONE; other = entry->next_equal[other])
        if (p->cluster->pods.v[other].live)
            mst_jw_str(w, p->cluster->pods.v[other].name);
    mst_jw_array_end(w);
}

static void hold_json(const struct mst_hold *hold, struct mst_json_writer *w)
{
    mst_jw_put_str(w, "kind", hold->kind);
    mst_jw_put_str(w, "namespace", hold->ns);
    mst_jw_put_str(w, "name", hold->name);
    mst_jw_put_str(w, "label", hold->job);
    mst_jw_put_str(w, "state", mst_str_of(hold->pods.n ? "Pending" : "Empty"));
    mst_jw_put_int(w, "members", hold->pods.n);
    if (mst_hold_bound(hold))
        mst_jw_put_int(w, "bound", mst_hold_bound(hold));
}

static void ungrouped_json(struct pending *p, struct mst_json_writer *w)
{
    mst_jw_put_array(w, "ungrouped");
    for (uint32_t i = 0; i < p->entries.n; i++) {
        const struct entry *entry = &p->entries.v[i];
        if (!entry->subject.hold && !entry->pods)
            continue;
        mst_jw_object_begin(w);
        if (entry->subject.hold)
            hold_json(entry->subject.hold, w);
        else
            pods_json(p, entry, w);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

/* ---- places, causes and explanations ---- */

static void entity_key(const struct pending *p, struct mst_ref entity, struct mst_json_writer *w)
{
    const struct mst_entity_meta meta = mst_ref_meta(p->cluster, entity);
    mst_web_id_key(w, mst_str_of(mst_entity_kind_name(mst_shown_kind(p->cluster, entity))),
                   mst_sym_str(p->cluster->syms, meta.ns), meta.name);
}

static void note_line(const struct pending *p, struct mst_map *out)
{
    MST_AUTO(mst_buf) key = { 0 };
    MST_EACH_ITEM (entry, p->entries)
        if (mst_web_line_key(p->diagnosis, entry->subject, &key))
            mst_map_set(out, mst_buf_span(&key), 0);
}

static void covered_json(struct pending *p, struct mst_json_writer *w)
{
    MST_AUTO(mst_buf) key = { 0 };
    mst_jw_put_object(w, "covered");
    MST_EACH_ITEM (entry, p->entries) {
        entry->covered = mst_web_line_key(p->diagnosis, entry->subject, &key) &&
                         mst_map_has(p->model->forecast_covers, mst_buf_span(&key));
        if (!entry->covered)
            continue;
        entity_key(p, entry->subject.entity, w);
        mst_jw_bool(w, true);
    }
    mst_jw_object_end(w);
}

static void places_json(const struct pending *p, struct mst_json_writer *w)
{
    mst_jw_put_object(w, "places");
    MST_EACH_ITEM (entry, p->entries) {
        const struct mst_start *start = entry->start;
        if (!start)
            continue;
        entity_key(p, entry->subject.entity, w);
        mst_jw_object_begin(w);
        mst_jw_put_nonempty(w, "queue", start->queue);
        mst_jw_put_int(w, "position", start->place);
        mst_jw_put_int(w, "waitingJobs", start->of);
        mst_jw_object_end(w);
    }
    mst_jw_object_end(w);
}

static void causes_json(const struct pending *p, struct mst_json_writer *w)
{
    uint32_t omitted = 0, tried = 0;
    mst_jw_put_object(w, "causes");
    for (uint32_t i = 0; i < p->entries.n; i++) {
        if (p->entries.v[i].covered)
            continue;
        if (tried++ < CAUSES_MAX || p->entries.v[i].subject.hold)
            mst_web_cause_json(p->diagnosis, p->entries.v[i].subject, w);
        else
            omitted++;
    }
    mst_jw_object_end(w);
    if (omitted)
        mst_jw_put_int(w, "causesOmitted", omitted);
}

static void explanations_json(const struct pending *p, struct mst_json_writer *w)
{
    const uint32_t count = MST_MIN(p->entries.n, (uint32_t)EXPLANATIONS_MAX);
    mst_jw_put_int(w, "explanationsMax", EXPLANATIONS_MAX);
    mst_jw_put_array(w, "explanations");
    for (uint32_t i = 0; i < count; i++)
        mst_web_explanation_json(p->diagnosis, p->entries.v[i].subject, w);
    mst_jw_array_end(w);
}

void mst_web_pending_json(const struct mst_web_model *model, struct mst_diagnosis *diagnosis,
                          struct mst_json_writer *w)
{
    struct pending p = { .model = model,
                         .diagnosis = diagnosis,
                         .cluster = mst_engine_cluster(model->run->engine) };
    mst_top_columns(&p.top, p.cluster);
    namespaces_json(&p, w); /* first: an attempt may evict pods */
    mst_diagnosis_attempt(diagnosis);
    collect(&p);
    ungrouped_json(&p, w);
    if (model->ret_in_line)
        note_line(&p, model->ret_in_line);
    if (model->forecast_covers)
        covered_json(&p, w);
    places_json(&p, w);
    causes_json(&p, w);
    if (model->mode == MST_WEB_SIMULATION)
        explanations_json(&p, w);
    mst_vec_done(&p.entries);
    mst_top_done(&p.top);
    mst_arena_done(&p.arena);
}
