/*
 * web_model.c - writes the model of the web view. Node data is by column, in the history's order.
 */
#include "inspect/web_model.h"

#include "cluster/tree.h"
#include "inspect/status.h"
#include "inspect/workload_notes.h"
#include "view/explain_print.h"
#include "view/status_line.h"

enum {
    EXPLANATIONS_MAX = 200, /* in a report; each tries its remedies */
    LABEL_KEYS_MAX = 256,
    PROGRESS_DELAY_MS = 500,
};

static void key_str(struct mst_json_writer *w, const char *key, struct mst_str value)
{
    mst_jw_key(w, key);
    mst_jw_str(w, value);
}

static void key_int(struct mst_json_writer *w, const char *key, int64_t value)
{
    mst_jw_key(w, key);
    mst_jw_int(w, value);
}

static void key_array(struct mst_json_writer *w, const char *key)
{
    mst_jw_key(w, key);
    mst_jw_array_begin(w);
}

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
    key_array(w, "resources");
    for (uint32_t i = 0; i < h->resources.n; i++) {
        const struct mst_history_resource *r = &h->resources.v[i];
        mst_jw_object_begin(w);
        key_str(w, "name", r->name);
        mst_jw_key(w, "total");
        series_json(&r->total, w);
        key_array(w, "byNode");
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
    key_str(w, "key", mst_sym_str(syms, key));
    mst_jw_key(w, "required");
    mst_jw_bool(w, required);
    key_array(w, "values");
    for (uint32_t i = 0; i < distinct; i++)
        mst_jw_str(w, values[i]);
    mst_jw_array_end(w);
    key_array(w, "byNode");
    for (uint32_t i = 0; i < count; i++)
        mst_jw_int(w, (int64_t)by_node[i]);
    mst_jw_array_end(w);
    mst_jw_object_end(w);
    return true;
}

static void nodes_json(const struct mst_web_model *m, struct mst_json_writer *w)
{
    struct mst_apiserver *server = &m->run->server;
    const struct mst_history *h = m->history;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) seen = { 0 };
    const struct mst_node **nodes = MST_NEW_N(&arena, const struct mst_node *, h->nodes.n);
    key_array(w, "nodes");
    for (uint32_t i = 0; i < h->nodes.n; i++) {
        const struct mst_str name = mst_sym_str(server->syms, h->nodes.v[i]);
        const struct mst_served *served =
            mst_apiserver_find(server, MST_KIND_NODE, MST_STR(""), name);
        mst_assert(served);
        nodes[i] = &served->object.u.node;
        mst_jw_object_begin(w);
        key_str(w, "name", name);
        mst_jw_key(w, "cordoned");
        mst_jw_bool(w, nodes[i]->unschedulable);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
    key_array(w, "levels");
    for (uint32_t i = 0, written = 0; i < h->nodes.n; i++) {
        const mst_labels *labels = &nodes[i]->meta.labels;
        for (uint32_t k = 0; k < labels->n && written < LABEL_KEYS_MAX; k++)
            if (mst_map_set(&seen, mst_sym_str(server->syms, labels->v[k].key), 0))
                written += level_json(m, nodes, labels->v[k].key, w);
    }
    mst_jw_array_end(w);
}

/* ---- groups ---- */

static void phase_json(const struct mst_syms *syms, const struct mst_history_phase *phase,
                       struct mst_json_writer *w)
{
    mst_jw_object_begin(w);
    key_int(w, "at", phase->at_ms);
    key_int(w, "minCount", phase->min_count);
    key_int(w, "members", phase->members);
    key_array(w, "nodes");
    for (uint32_t i = 0; i < phase->nodes.n; i++)
        mst_jw_str(w, mst_sym_str(syms, phase->nodes.v[i]));
    mst_jw_array_end(w);
    mst_jw_object_end(w);
}

static void tracks_json(const struct mst_web_model *m, struct mst_json_writer *w)
{
    const struct mst_syms *syms = m->run->server.syms;
    key_array(w, "tracks");
    for (uint32_t i = 0; i < m->history->groups.n; i++) {
        const struct mst_history_group *group = &m->history->groups.v[i];
        mst_jw_object_begin(w);
        key_str(w, "namespace", mst_sym_str(syms, group->ns));
        key_str(w, "name", group->name);
        if (group->parent.n)
            key_str(w, "parent", group->parent);
        key_array(w, "phases");
        for (uint32_t k = 0; k < group->phases.n; k++)
            phase_json(syms, &group->phases.v[k], w);
        mst_jw_array_end(w);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

static void annotations_json(struct mst_status_list *list, const struct mst_object *object,
                             struct mst_json_writer *w)
{
    if (!object || !object->u.meta.annotations.n)
        return;
    mst_jw_key_str(w, mst_object_key(list->syms, object, &list->arena));
    mst_jw_object_begin(w);
    for (uint32_t i = 0; i < object->u.meta.annotations.n; i++) {
        const struct mst_annotation *a = &object->u.meta.annotations.v[i];
        if (mst_str_is(a->key, "kubectl.kubernetes.io/last-applied-configuration"))
            continue;
        mst_jw_key_str(w, a->key);
        mst_jw_str(w, a->value);
    }
    mst_jw_object_end(w);
}

static void status_json(const struct mst_web_model *m, struct mst_json_writer *w)
{
    struct mst_status_list list = { 0 };
    MST_AUTO(mst_buf) json = { 0 };
    mst_status_collect_served(&list, &m->run->server);
    mst_status_json(&list, m->now_s, &json);
    mst_jw_key(w, "status");
    mst_jw_raw(w, mst_buf_span(&json));
    mst_jw_key(w, "annotations");
    mst_jw_object_begin(w);
    for (uint32_t i = 0; i < list.groups.n; i++)
        annotations_json(&list, list.groups.v[i].object, w);
    mst_jw_object_end(w);
    mst_status_done(&list);
}

/* ---- explanations ---- */

void mst_web_explanation_json(struct mst_run *run, uint32_t group, struct mst_json_writer *w)
{
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_explanation e = { 0 };
    mst_run_explain(run, mst_group_ref(c, mst_group_root(c, group)), &arena, &e);
    mst_explanation_print(&e, false, &text);
    e.classes.n = e.topology.n = 0; /* they list every node; the text has their summary */
    mst_jw_object_begin(w);
    key_str(w, "text", mst_buf_span(&text));
    mst_jw_key(w, "data");
    mst_explanation_json(&e, w);
    mst_jw_object_end(w);
}

static bool is_pending_root(const struct mst_cluster *c, uint32_t row)
{
    if (!c->groups.v[row].live || mst_group_root(c, row) != row)
        return false;
    for (uint32_t p = mst_tree_first_pod(c, row); p != MST_ROW_NONE;
         p = mst_tree_next_pod(c, row, p))
        if (!c->pods.v[p].assigned)
            return true;
    return false;
}

static void explanations_json(struct mst_run *run, struct mst_json_writer *w)
{
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    struct mst_status_line progress;
    mst_status_line_init(&progress, PROGRESS_DELAY_MS);
    key_int(w, "explanationsMax", EXPLANATIONS_MAX);
    key_array(w, "explanations");
    for (uint32_t row = 0, count = 0; row < c->groups.n && count < EXPLANATIONS_MAX; row++) {
        if (!is_pending_root(c, row))
            continue;
        mst_status_line_show(&progress, "explaining: pending group %u", ++count);
        mst_web_explanation_json(run, row, w);
    }
    mst_jw_array_end(w);
    mst_status_line_done(&progress);
}

void mst_web_model_json(const struct mst_web_model *m, struct mst_buf *out)
{
    static const char *const modes[] = { "cluster", "files", "simulation" };
    struct mst_json_writer w = { .out = out };
    MST_AUTO(mst_buf) notes = { 0 };
    mst_jw_object_begin(&w);
    key_str(&w, "mode", mst_str_of(modes[m->mode]));
    key_array(&w, "sources");
    if (m->server.n)
        mst_jw_str(&w, m->server);
    for (size_t at = 0; at < m->files.n; at += strlen(m->files.p + at) + 1)
        mst_jw_text(&w, m->files.p + at);
    mst_jw_array_end(&w);
    mst_buf_str(&notes, m->notes);
    mst_workload_notes(&m->run->server, &(struct mst_workload_filter){ .scope.all = true }, &notes);
    key_str(&w, "notes", mst_buf_span(&notes));
    key_int(&w, "now", m->now_s * 1000);
    key_int(&w, "end", m->history->at_ms);
    nodes_json(m, &w);
    resources_json(m->history, &w);
    status_json(m, &w);
    tracks_json(m, &w);
    if (m->mode == MST_WEB_SIMULATION)
        explanations_json(m->run, &w);
    mst_jw_object_end(&w);
}
