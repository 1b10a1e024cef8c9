/*
 * web_model.c - writes the model of the web view. Node data is by column, in the history's order.
 */
#include "inspect/web_model.h"

#include "api/redact.h"
#include "dra/cards.h"
#include "dra/gpus.h"
#include "inspect/forecast_plan.h"
#include "inspect/report_internal.h"
#include "inspect/status.h"
#include "inspect/web_json.h"
#include "inspect/workload_notes.h"
#include "manifest/job_names.h"
#include "view/held_print.h"

enum { LABEL_KEYS_MAX = 256 };

/* ---- nodes ---- */

static void series_json(const struct mst_history_series *series, struct mst_json_writer *w)
{
    mst_jw_array_begin(w);
    for (uint32_t i = 0; i < series->points.n; i++) {
        mst_jw_array_begin(w);
        mst_jw_int(w, series->points.v[i].at_ms);
        mst_jw_int(w, series->points.v[i].used);
        mst_jw_int(w, series->points.v[i].capacity);
        mst_jw_array_end(w);
    }
    mst_jw_array_end(w);
}

static void resources_json(const struct mst_history *h, struct mst_json_writer *w)
{
    mst_jw_put_array(w, "resources");
    for (uint32_t i = 0; i < h->resources.n; i++) {
        const struct mst_history_resource *r = &h->resources.v[i];
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "name", r->name);
        mst_jw_key(w, "total");
        series_json(&r->total, w);
        mst_jw_put_array(w, "byNode");
        for (uint32_t node = 0; node < r->by_node.n; node++)
            series_json(&r->by_node.v[node], w);
        mst_jw_array_end(w);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

static struct mst_str label_of(const struct mst_syms *syms, const struct mst_node *node,
                               mst_sym key)
{
    for (uint32_t i = 0; i < node->meta.labels.n; i++)
        if (node->meta.labels.v[i].key == key)
            return mst_sym_str(syms, node->meta.labels.v[i].value);
    return MST_STR("");
}

/* Writes a label key, unless it is the same on all nodes or different on each. */
static bool level_json(const struct mst_web_model *m, const struct mst_node *const *nodes,
                       mst_sym key, struct mst_json_writer *w)
{
    const struct mst_syms *syms = m->run->server.syms;
    const uint32_t count = m->history->nodes.n;
    const bool required = mst_map_has(&m->history->topology_keys, mst_sym_str(syms, key));
    MST_AUTO(mst_map) ids = { 0 };
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_str *values = MST_NEW_N(&arena, struct mst_str, count);
    uint64_t *by_node = MST_NEW_N(&arena, uint64_t, count);
    uint32_t distinct = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct mst_str value = label_of(syms, nodes[i], key);
        if (mst_map_get(&ids, value, &by_node[i]))
            continue;
        by_node[i] = distinct;
        mst_map_set(&ids, value, distinct);
        values[distinct++] = value;
    }
    if (!required && (distinct < 2 || distinct == count))
        return false;
    mst_jw_object_begin(w);
    mst_jw_put_str(w, "key", mst_sym_str(syms, key));
    mst_jw_put_bool(w, "required", required);
    mst_jw_put_array(w, "values");
    for (uint32_t i = 0; i < distinct; i++)
        mst_jw_str(w, values[i]);
    mst_jw_array_end(w);
    mst_jw_put_array(w, "byNode");
    for (uint32_t i = 0; i < count; i++)
        mst_jw_int(w, (int64_t)by_node[i]);
    mst_jw_array_end(w);
    mst_jw_object_end(w);
    return true;
}

static void marks_json(const struct mst_idle_node *node, struct mst_str notes,
                       struct mst_json_writer *w)
{
    const char *mark = node->held          ? "held"
                       : node->reserved    ? "reserved"
                       : node->maintenance ? "closing"
                       : node->taint.n     ? "tainted"
                                           : "";
    mst_jw_put_nonempty(w, "fault", node->fault);
    mst_jw_put_nonempty(w, "kept", mst_str_of(mark));
    mst_jw_put_nonempty(w, "notes", notes);
    if (node->lost)
        mst_jw_put_int(w, "lost", node->lost);
}

/* Writes the cluster's accelerators in the units of `muster jobs`. */
static void capacity_json(const struct mst_idle *idle, struct mst_json_writer *w)
{
    int64_t milli = 0;
    MST_EACH_ITEM (kind, idle->accelerators) {
        const int64_t part = mst_gpu_of_resource(kind->name);
        milli += part ? kind->total_milli * part / MST_GPU : kind->total_milli;
    }
    mst_web_put_cards(w, "gpus", (int64_t)((__int128)milli * MST_CARD / MST_GPU));
}

/* Returns a reservation of each row of the nodes, or NULL. */
static const struct mst_holding **reservations_by_row(const struct mst_nodes *rows,
                                                      mst_holdings held, struct mst_arena *arena)
{
    const struct mst_holding **by_row = MST_NEW_N(arena, const struct mst_holding *, rows->count);
    MST_EACH_ITEM (h, held) {
        if (h->kind != MST_HOLDING_RESERVATION)
            continue;
        MST_EACH_ITEM (node, h->nodes) {
            const uint32_t row = mst_nodes_row(rows, mst_sym_find(rows->syms, node->name));
            by_row[row] = by_row[row] ? by_row[row] : h;
        }
    }
    return by_row;
}

static void reserver_json(const struct mst_web_model *m, const struct mst_holding *h,
                          struct mst_arena *arena, struct mst_json_writer *w)
{
    mst_jw_put_object(w, "reservedFor");
    mst_jw_put_str(w, "namespace", h->ns);
    mst_jw_put_str(w, "job",
                   mst_history_job_name(m->run, mst_entity_api_kind(h->holder.kind), h->ns, h->name,
                                        arena));
    mst_jw_object_end(w);
}

static void nodes_json(const struct mst_web_model *m, struct mst_json_writer *w)
{
    struct mst_apiserver *server = &m->run->server;
    const struct mst_history *h = m->history;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) seen = { 0 };
    const struct mst_node **nodes = MST_NEW_N(&arena, const struct mst_node *, h->nodes.n);
    const struct mst_nodes *rows = &mst_engine_cluster(m->run->engine)->nodes;
    const struct mst_idle idle = mst_idle_of(m->run->engine, m->now_s * MST_NS_PER_S, &arena);
    const mst_holdings held = mst_holdings_shown(mst_engine_cluster(m->run->engine),
                                                 mst_holdings_of(m->run->engine, &arena));
    const struct mst_str *notes = mst_idle_notes(server->scenario, rows, &idle, held, &arena);
    const struct mst_holding **reservations = reservations_by_row(rows, held, &arena);
    capacity_json(&idle, w);
    mst_jw_put_array(w, "nodes");
    for (uint32_t i = 0; i < h->nodes.n; i++) {
        const struct mst_str name = mst_sym_str(server->syms, h->nodes.v[i]);
        const struct mst_served *served =
            mst_apiserver_find(server, MST_KIND_NODE, MST_STR(""), name);
        mst_assert(served);
        nodes[i] = &served->object.u.node;
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "name", name);
        mst_jw_put_bool(w, "cordoned", nodes[i]->unschedulable);
        const uint32_t row = mst_nodes_row(rows, h->nodes.v[i]);
        if (row != MST_ROW_NONE)
            marks_json(&idle.nodes[row], notes[row], w);
        if (row != MST_ROW_NONE && reservations[row] && idle.nodes[row].reserved)
            reserver_json(m, reservations[row], &arena, w);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
    mst_jw_put_array(w, "levels");
    for (uint32_t i = 0, written = 0; i < h->nodes.n; i++) {
        const mst_labels *labels = &nodes[i]->meta.labels;
        for (uint32_t k = 0; k < labels->n && written < LABEL_KEYS_MAX; k++)
            if (mst_map_set(&seen, mst_sym_str(server->syms, labels->v[k].key), 0))
                written += level_json(m, nodes, labels->v[k].key, w);
    }
    mst_jw_array_end(w);
}

/* ---- groups ---- */

static void annotations_json(struct mst_status_list *list, const struct mst_object *object,
                             struct mst_json_writer *w)
{
    if (!object || !object->u.meta.annotations.n)
        return;
    mst_jw_key_str(w, mst_object_key(list->syms, object, &list->arena));
    mst_jw_object_begin(w);
    for (uint32_t i = 0; i < object->u.meta.annotations.n; i++) {
        const struct mst_annotation *a = &object->u.meta.annotations.v[i];
        if (!mst_annotation_is_read(a->key))
            continue;
        mst_jw_key_str(w, a->key);
        mst_jw_str(w, a->value);
    }
    mst_jw_object_end(w);
}

static void labels_json(struct mst_status_list *list, struct mst_json_writer *w)
{
    mst_jw_put_object(w, "labels");
    MST_EACH_ITEM (group, list->census->all) {
        const struct mst_str kind = mst_str_of(group->composite ? "CompositePodGroup" : "PodGroup");
        const struct mst_str label =
            mst_job_group_label(list->scenario, group->composite, group->ns, group->name);
        if (!label.n)
            continue;
        mst_jw_key_str(w, mst_web_id(kind, group->ns, group->name, &list->arena));
        mst_jw_str(w, label);
    }
    mst_jw_object_end(w);
}

static void status_json(const struct mst_web_model *m, struct mst_diagnosis *diagnosis,
                        struct mst_json_writer *w)
{
    struct mst_status_list list = { .run = m->run };
    MST_AUTO(mst_buf) json = { 0 };
    mst_status_collect_facts(&list, diagnosis, &(struct mst_ns_scope){ .all = true });
    mst_status_json(&list, m->now_s, &json);
    mst_jw_key(w, "status");
    mst_jw_raw(w, mst_buf_span(&json));
    mst_jw_put_object(w, "annotations");
    for (uint32_t i = 0; i < list.groups.n; i++)
        annotations_json(&list, list.groups.v[i]->group->object, w);
    mst_jw_object_end(w);
    labels_json(&list, w);
    mst_status_done(&list);
}

/* `muster jobs` has no row for a workload that has failed, or that muster cannot expand. */
static void note_unlisted(const struct mst_diagnosis *d, struct mst_buf *out)
{
    MST_EACH_ITEM (hold, d->holds)
        if (!hold->dormant && (hold->unsupported || mst_hold_is_failure(hold)))
            mst_buf_printf(out, "%.*s %.*s/%.*s: %.*s\n", MST_ARG(hold->kind), MST_ARG(hold->ns),
                           MST_ARG(hold->name), MST_ARG(hold->cause));
}

/* The rest of the model reads the forecast that is made here. */
static void plan_json(const struct mst_web_model *m, struct mst_json_writer *w)
{
    const struct mst_starts_options options = { .like = &m->run->options,
                                                .until_ns = MST_NEVER,
                                                .effort = 1 };
    struct mst_forecast_plan *plan = mst_forecast_plan_new(m->diagnosis, &options);
    mst_forecast_plan_json(plan, &(struct mst_ns_scope){ .all = true }, w);
    mst_forecast_plan_free(plan);
}

void mst_web_model_json(const struct mst_web_model *m, struct mst_buf *out)
{
    static const char *const modes[] = { "cluster", "files", "simulation" };
    struct mst_json_writer w = { .out = out };
    MST_AUTO(mst_buf) notes = { 0 };
    MST_AUTO(mst_buf) later = { 0 };
    struct mst_diagnosis simulated = { 0 };
    struct mst_diagnosis *diagnosis = m->diagnosis ? m->diagnosis : &simulated;
    if (!m->diagnosis)
        mst_diagnosis_init(diagnosis, &(struct mst_diagnosis_options){
                                          .run = m->run, .now_s = m->now_s, .simulation = true });
    mst_jw_object_begin(&w);
    mst_jw_put_str(&w, "mode", mst_str_of(modes[m->mode]));
    mst_jw_put_array(&w, "sources");
    if (m->server.n)
        mst_jw_str(&w, m->server);
    for (size_t at = 0; at < m->files.n; at += strlen(m->files.p + at) + 1)
        mst_jw_text(&w, m->files.p + at);
    mst_jw_array_end(&w);
    mst_buf_str(&notes, m->notes);
    mst_workload_notes_beside(diagnosis, &(struct mst_workload_filter){ .scope.all = true },
                              &notes);
    note_unlisted(diagnosis, &notes);
    if (m->mode != MST_WEB_SIMULATION)
        mst_note_later_jobs(m->run->server.scenario, &(struct mst_ns_scope){ .all = true }, &later);
    mst_jw_put_str(&w, "later", mst_buf_span(&later));
    mst_jw_put_bool(&w, "lacksForecast", m->earlier != NULL);
    mst_jw_put_str(&w, "notes", mst_buf_span(&notes));
    if (m->accounts.n)
        mst_jw_put_int(&w, "accounts", (uint32_t)mst_hash(m->accounts.p, m->accounts.n));
    mst_jw_put_int(&w, "now", m->now_s * 1000);
    mst_jw_put_int(&w, "end", m->history->at_ms);
    if (m->mode == MST_WEB_SIMULATION)
        mst_jw_put_int(&w, "evictedPods", m->run->server.evicted_pods);
    nodes_json(m, &w);
    resources_json(m->history, &w);
    if (m->diagnosis && m->history->nodes.n && !m->earlier)
        plan_json(m, &w);
    status_json(m, diagnosis, &w);
    mst_web_jobs_json(m, diagnosis, &w);
    mst_jw_object_end(&w);
    mst_diagnosis_done(&simulated);
}
