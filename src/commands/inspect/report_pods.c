/*
 * report_pods.c - the table of pods.
 *
 * Unless it is wide, many pods without a node share a row if it would differ only in the name.
 */
#include "inspect/report_internal.h"
#include "view/equal_pods.h"
#include "view/job_words.h"

enum { EQUAL_ROWS_MAX = 4 };

/* How long the pod waited for its node, or has waited so far. Pods that came with one did not. */
int64_t mst_report_pod_wait(const struct mst_run *run, const struct mst_served *pod)
{
    const int64_t to_ns = pod->bound_ns != MST_NEVER   ? pod->bound_ns
                          : pod->ended_ns != MST_NEVER ? pod->ended_ns
                                                       : run->end_ns;
    return pod->came_bound ? -1 : MST_MAX(to_ns - pod->arrived_ns, (int64_t)0);
}

static struct mst_str group_of(struct mst_reporting *r, const struct mst_served *pod)
{
    return mst_gang_listing_group(&r->adapted, (uint32_t)(pod - r->run->server.served.v),
                                  &pod->object.u.pod);
}

/* Absent for a pod that has a row of its own in any case. */
static struct mst_str key_of(struct mst_reporting *r, const struct mst_served *pod,
                             struct mst_buf *key)
{
    const struct mst_meta *meta = &pod->object.u.meta;
    if (pod->object.kind != MST_KIND_POD || r->options->wide || pod->bound_ns != MST_NEVER)
        return MST_STR_NONE;
    const struct mst_standing standing = mst_report_pod_standing(r, pod);
    const struct mst_str job = mst_job_of_pod(r->run->server.scenario, meta);
    const struct mst_str group = group_of(r, pod), reason = mst_report_short(standing.reason);
    key->n = 0;
    mst_buf_printf(key, "%u %.*s %.*s %s %.*s", meta->namespace_, MST_ARG(job), MST_ARG(group),
                   standing.word, MST_ARG(reason));
    return mst_buf_span(key);
}

static struct mst_str name_of(struct mst_reporting *r, const struct mst_served *pod, uint32_t count)
{
    const struct mst_apiserver *server = &r->run->server;
    const struct mst_meta *meta = &pod->object.u.meta;
    const struct mst_str name = mst_report_name(r, &pod->object);
    if (count == 1)
        return name;
    const struct mst_str job =
        mst_job_qualified(mst_job_of_pod(server->scenario, meta),
                          mst_sym_str(server->syms, meta->namespace_), &r->arena);
    return mst_equal_pods_title(job, name, count, &r->arena);
}

/* The row stands for `count` pods. */
static void add_pod(struct mst_reporting *r, const struct mst_served *pod, uint32_t count,
                    struct mst_table *table)
{
    const struct mst_pod *p = &pod->object.u.pod;
    struct mst_standing standing = mst_report_pod_standing(r, pod);
    struct mst_syms *syms = r->run->server.syms;
    struct mst_str group = group_of(r, pod);
    if (group.n)
        group = mst_group_cell(r->run->server.scenario, false,
                               mst_sym_str(syms, p->meta.namespace_), group, &r->arena);
    mst_table_add(table, MST_STYLE_PLAIN, name_of(r, pod, count));
    mst_table_add(table, MST_STYLE_PLAIN, group);
    mst_table_add(table, MST_STYLE_PLAIN, mst_sym_str(syms, p->spec.node_name));
    mst_table_add(table, standing.style, mst_str_of(standing.word));
    if (r->options->wide) {
        mst_table_addf(table, MST_STYLE_PLAIN, "%lld", (long long)p->spec.priority.value);
        mst_table_addf(table, MST_STYLE_PLAIN, "%u", pod->attempts);
        mst_report_add_wait(table, mst_report_pod_wait(r->run, pod));
        mst_table_add(table, MST_STYLE_PLAIN, mst_sym_str(syms, p->status.nominated_node_name));
    }
    mst_table_add(table, MST_STYLE_PLAIN,
                  mst_report_words(r, &p->meta,
                                   r->options->wide ? standing.reason
                                                    : mst_report_short(standing.reason)));
}

static void add_pods(struct mst_reporting *r, struct mst_table *table)
{
    const struct mst_apiserver *server = &r->run->server;
    uint32_t *first = MST_NEW_N(&r->arena, uint32_t, server->served.n); /* with the same key */
    uint32_t *count = MST_NEW_N(&r->arena, uint32_t, server->served.n);
    MST_AUTO(mst_map) seen = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_str key = key_of(r, &server->served.v[r->order[i]], &text);
        uint64_t at = i;
        if (key.n && !mst_map_get(&seen, key, &at))
            mst_map_set(&seen, key, at);
        first[i] = (uint32_t)at;
        count[at]++;
    }
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *served = &server->served.v[r->order[i]];
        const bool shared = count[first[i]] > EQUAL_ROWS_MAX;
        if (served->object.kind == MST_KIND_POD && (!shared || first[i] == i))
            add_pod(r, served, shared ? count[i] : 1, table);
    }
}

void mst_report_pods_print(struct mst_reporting *r, struct mst_buf *out)
{
    static const struct mst_column narrow[] = {
        { "NAME", false, 0 },   { "GROUP", false, 0 },   { "NODE", false, 0 },
        { "STATUS", false, 0 }, { "REASON", false, 96 },
    };
    static const struct mst_column wide[] = {
        { "NAME", false, 0 },   { "GROUP", false, 0 },     { "NODE", false, 0 },
        { "STATUS", false, 0 }, { "PRIORITY", true, 0 },   { "ATTEMPTS", true, 0 },
        { "WAITED", true, 0 },  { "NOMINATED", false, 0 }, { "REASON", false, 0 },
    };
    struct mst_table table = { .columns = narrow, .column_count = MST_COUNT(narrow) };
    if (r->options->wide) {
        table.columns = wide;
        table.column_count = MST_COUNT(wide);
    }
    add_pods(r, &table);
    if (table.cells.n) {
        mst_table_print(&table, r->options->colours, out);
        mst_buf_char(out, '\n');
    }
    mst_table_done(&table);
}
