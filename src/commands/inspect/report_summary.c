/*
 * report_summary.c - how full the cluster is in the end, and what the run came to.
 */
#include "inspect/report_internal.h"

#include "dra/report.h"
#include "view/queue_print.h"

struct mst_str mst_report_amount(struct mst_arena *arena, struct mst_str name, int64_t amount)
{
    static const struct {
        const char *name;
        int64_t bytes;
    } units[] = {
        { "Ti", 1LL << 40 }, { "Gi", 1LL << 30 }, { "Mi", 1LL << 20 }, { "Ki", 1LL << 10 }
    };
    if (mst_str_is(name, "cpu")) {
        if (amount % 1000 == 0)
            return mst_arena_printf(arena, "%lld", (long long)(amount / 1000));
        return mst_arena_printf(arena, "%lldm", (long long)amount);
    }
    if (!mst_str_is(name, "memory") && !mst_str_is(name, "ephemeral-storage") &&
        !mst_is_hugepages(name))
        return mst_arena_printf(arena, "%lld", (long long)amount);
    for (size_t i = 0; i < MST_COUNT(units); i++) {
        if (amount < units[i].bytes)
            continue;
        int64_t tenths = (int64_t)((__int128)amount * 10 / units[i].bytes);
        if (tenths % 10 == 0)
            return mst_arena_printf(arena, "%lld%s", (long long)(tenths / 10), units[i].name);
        return mst_arena_printf(arena, "%lld.%lld%s", (long long)(tenths / 10),
                                (long long)(tenths % 10), units[i].name);
    }
    return mst_arena_printf(arena, "%lld", (long long)amount);
}

static struct mst_str resource_name(struct mst_reporting *r, const struct mst_nodes *nodes,
                                    uint32_t resource)
{
    switch (resource) {
    case MST_RES_CPU: return MST_STR("cpu");
    case MST_RES_MEMORY: return MST_STR("memory");
    case MST_RES_EPHEMERAL: return MST_STR("ephemeral-storage");
    case MST_USE_PODS: return MST_STR("pods");
    default: return mst_sym_str(r->run->server.syms, nodes->resource_name[resource]);
    }
}

static void add_share(struct mst_table *table, __int128 used, __int128 of)
{
    if (of > 0)
        mst_table_addf(table, MST_STYLE_PLAIN, "%lld%%", (long long)(used * 100 / of));
    else
        mst_table_add(table, MST_STYLE_PLAIN, MST_STR(""));
}

static void add_resource(struct mst_reporting *r, struct mst_table *table, uint32_t resource)
{
    const struct mst_use *use = &r->run->uses.v[resource];
    struct mst_str name = resource_name(r, &mst_engine_cluster(r->run->engine)->nodes, resource);
    if (!use->used && !use->peak && (resource < MST_RES_FIXED || (!use->of && !use->of_time)))
        return; /* Every node has CPUs, memory and a disk, which matter only if pods use them. */
    mst_table_add(table, MST_STYLE_PLAIN, name);
    mst_table_add(table, MST_STYLE_PLAIN, mst_report_amount(&r->arena, name, use->used));
    mst_table_add(table, MST_STYLE_PLAIN, mst_report_amount(&r->arena, name, use->of));
    add_share(table, use->used, use->of);
    if (table->column_count > 4)
        add_share(table, use->used_time, use->of_time);
}

static void add_devices(struct mst_reporting *r, struct mst_table *table)
{
    const struct mst_cluster *c = mst_engine_cluster(r->run->engine);
    const mst_sym_list classes = mst_devices_classes(c->devices, &r->arena);
    for (uint32_t i = 0; i < classes.n; i++) {
        const struct mst_device_usage use =
            mst_devices_usage(c->devices, classes.v[i], MST_ROW_NONE);
        mst_table_add(table, MST_STYLE_PLAIN, mst_sym_str(c->syms, classes.v[i]));
        mst_table_addf(table, MST_STYLE_PLAIN, "%lld", (long long)use.used);
        mst_table_addf(table, MST_STYLE_PLAIN, "%lld", (long long)use.total);
        add_share(table, use.used, use.total);
        if (table->column_count > 4)
            add_share(table, 0, 0); /* no mean is kept */
    }
}

/* The mean over time is worth a column only where time passed. */
static void print_resources(struct mst_reporting *r, struct mst_buf *out)
{
    static const struct mst_column columns[] = {
        { "RESOURCE", false, 0 }, { "USED", true, 0 }, { "OF", true, 0 },
        { "SHARE", true, 0 },     { "MEAN", true, 0 },
    };
    bool passed = mst_run_elapsed(r->run) >= MST_NS_PER_S;
    struct mst_table table = { .columns = columns,
                               .column_count = MST_COUNT(columns) - (passed ? 0 : 1) };
    const struct mst_nodes *nodes = &mst_engine_cluster(r->run->engine)->nodes;
    for (uint32_t i = 0; i < nodes->resource_count; i++)
        add_resource(r, &table, i);
    add_devices(r, &table);
    add_resource(r, &table, MST_USE_PODS);
    if (table.cells.n) {
        mst_table_print(&table, r->options->colours, out);
        mst_buf_char(out, '\n');
    }
    mst_table_done(&table);
}

static void print_nodes(struct mst_reporting *r, struct mst_buf *out)
{
    static const struct mst_column columns[] = { { "NODE", false, 0 },
                                                 { "PODS", true, 0 },
                                                 { "USED", false, 0 } };
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    const struct mst_nodes *nodes = &mst_engine_cluster(r->run->engine)->nodes;
    const struct mst_apiserver *server = &r->run->server;
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *node = &server->served.v[r->order[i]];
        if (node->object.kind != MST_KIND_NODE || !node->live)
            continue;
        uint32_t row = mst_nodes_row(nodes, mst_sym_find(server->syms, node->object.u.meta.name));
        if (row == MST_ROW_NONE)
            continue;
        MST_AUTO(mst_buf) used = { 0 };
        for (uint32_t res = 0; res < nodes->resource_count; res++) {
            struct mst_use use = mst_use_of_row(mst_engine_cluster(r->run->engine), res, row);
            if (!use.used && (!use.of || res < MST_RES_FIXED))
                continue;
            struct mst_str name = resource_name(r, nodes, res);
            struct mst_str a = mst_report_amount(&r->arena, name, use.used);
            struct mst_str b = mst_report_amount(&r->arena, name, use.of);
            mst_buf_printf(&used, "%s%.*s %.*s/%.*s", used.n ? ", " : "", MST_ARG(name), MST_ARG(a),
                           MST_ARG(b));
        }
        mst_table_add(&table, MST_STYLE_PLAIN, node->object.u.meta.name);
        mst_table_addf(&table, MST_STYLE_PLAIN, "%u", nodes->pod_count[row]);
        mst_table_add(&table, MST_STYLE_PLAIN, mst_buf_span(&used));
    }
    if (table.cells.n) {
        mst_table_print(&table, r->options->colours, out);
        mst_buf_char(out, '\n');
    }
    mst_table_done(&table);
}

static void print_queues(struct mst_reporting *r, struct mst_buf *out)
{
    const struct mst_queues_view view =
        mst_queues_view_of(r->run->engine, r->run->options.config, &r->arena);
    if (!view.source)
        return;
    mst_queues_print(&view,
                     (struct mst_queues_printing){ r->options->colours, r->options->wide,
                                                   .brief = true },
                     out);
    mst_buf_char(out, '\n');
}

struct counts {
    uint32_t bound, pending, finished, deleted;
};

static struct counts count_pods(const struct mst_apiserver *server)
{
    struct counts n = { 0 };
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *pod = &server->served.v[i];
        if (pod->object.kind != MST_KIND_POD)
            continue;
        if (!pod->live)
            n.deleted++;
        else if (mst_served_finished(server, pod))
            n.finished++;
        else if (pod->bound_ns != MST_NEVER)
            n.bound++;
        else
            n.pending++;
    }
    return n;
}

static const char *end_text(const struct mst_run *run, bool any_pending)
{
    if (run->end == MST_RUN_SETTLED && any_pending && mst_run_skips_timers(run))
        return "nothing more can change for now; muster forecast looks further";
    switch (run->end) {
    case MST_RUN_SETTLED: return "nothing more can change";
    case MST_RUN_UNTIL: return "stopped by --until";
    case MST_RUN_ATTEMPTS: return "stopped by --max-attempts";
    }
    return "";
}

/* A gang that has its minimum is scheduled, even if spare members wait. */
static void print_groups(const struct mst_groups *groups, struct mst_buf *out)
{
    uint32_t scheduled = 0, all = 0;
    MST_EACH_ITEM (group, groups->all) {
        if (!group->object)
            continue;
        const bool has_run = !mst_gang_present(&group->gang) && mst_gang_finished(&group->gang);
        all++;
        scheduled += has_run || group->impairment.kind == MST_WHY_RAISED ||
                     (group->quorum_bound && group->quorum_bound >= mst_group_minimum(group));
    }
    if (all)
        mst_buf_printf(out, "groups: %u of %u scheduled\n", scheduled, all);
}

void mst_report_summary_print(struct mst_reporting *r, struct mst_buf *out)
{
    const struct mst_run *run = r->run;
    struct counts n = count_pods(&run->server);
    print_resources(r, out);
    print_queues(r, out);
    if (r->options->wide)
        print_nodes(r, out);
    mst_buf_printf(out, "pods: %u bound, %u pending", n.bound, n.pending);
    if (n.finished)
        mst_buf_printf(out, ", %u finished", n.finished);
    if (n.deleted)
        mst_buf_printf(out, ", %u deleted", n.deleted);
    mst_buf_char(out, '\n');
    print_groups(r->groups, out);
    mst_buf_printf(out, "attempts: %u", run->attempt_count);
    if (run->bind_failed_count)
        mst_buf_printf(out, ", failed bindings: %u", run->bind_failed_count);
    if (run->server.evicted_pods)
        mst_buf_printf(out, ", evicted pods: %u", run->server.evicted_pods);
    mst_buf_text(out, "\nvirtual time: ");
    mst_report_span(mst_run_elapsed(run), out);
    mst_buf_printf(out, ", %s\n", end_text(run, n.pending > 0));
}
