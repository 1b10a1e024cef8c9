/*
 * top_print.c - the use of nodes and groups as a table and as JSON.
 */
#include "codec/json.h"
#include "inspect/report_internal.h"
#include "inspect/top.h"
#include "view/held_print.h"

enum { FULL_PERCENT = 90 };

/* -1: of nothing. */
static int64_t percent(int64_t used, int64_t of)
{
    return of > 0 ? (int64_t)((__int128)used * 100 / of) : -1;
}

/* What a share is of: the node's room; for a group, the cluster's. */
static int64_t share_of(const struct mst_top *top, const struct mst_top_amount *amount,
                        uint32_t column)
{
    return percent(amount->used, top->groups ? top->allocatable.v[column] : amount->of);
}

static void add_amount(struct mst_top *top, const struct mst_top_amount *amount, uint32_t column,
                       struct mst_table *table)
{
    const struct mst_str name = top->names.v[column];
    const int64_t share = share_of(top, amount, column);
    const bool nothing = !amount->used && !amount->of;
    MST_AUTO(mst_buf) text = { 0 };
    if (!nothing)
        mst_buf_printf(&text, "%.*s/%.*s",
                       MST_ARG(mst_report_amount(&top->arena, name, amount->used)),
                       MST_ARG(mst_report_amount(&top->arena, name, amount->of)));
    mst_table_add(table, MST_STYLE_PLAIN, mst_buf_span(&text));
    if (nothing || share < 0)
        mst_table_add(table, MST_STYLE_PLAIN, MST_STR(""));
    else
        mst_table_addf(table,
                       !top->groups && share >= FULL_PERCENT ? MST_STYLE_BAD : MST_STYLE_PLAIN,
                       "%lld%%", (long long)share);
}

/* Returns the title of the last column, or NULL if there is none with text. */
static const char *remarks_title(const struct mst_top *top)
{
    if (top->only_unavailable)
        return "WHY";
    return top->has_notes ? "NOTES" : NULL;
}

static void add_row(struct mst_top *top, const struct mst_top_row *row, struct mst_table *table)
{
    if (top->groups) {
        mst_table_add(table, MST_STYLE_PLAIN, row->ns);
        if (!top->namespaces)
            mst_table_add(table, MST_STYLE_PLAIN, row->shown);
        mst_table_addf(table, MST_STYLE_PLAIN, "%u", row->nodes);
    } else {
        mst_table_addf(table, row->cordoned ? MST_STYLE_DIM : MST_STYLE_PLAIN, "%.*s%s",
                       MST_ARG(row->name.n ? row->name : MST_STR("(no label)")),
                       row->cordoned ? " (cordoned)" : "");
    }
    if (top->key.n)
        mst_table_addf(table, MST_STYLE_PLAIN, "%u", top->groups ? row->domains : row->nodes);
    for (uint32_t c = 0; c < top->resources.n; c++)
        add_amount(top, &row->amounts[c], c, table);
    if (remarks_title(top))
        mst_table_add(table, MST_STYLE_PLAIN, top->only_unavailable ? row->outage : row->notes);
}

/* The sum of all nodes, as the last row. */
static void add_sum(struct mst_top *top, struct mst_table *table)
{
    uint32_t nodes = 0;
    for (uint32_t i = 0; i < top->rows.n; i++)
        nodes += top->rows.v[i].nodes;
    if (top->key.n) {
        mst_table_add(table, MST_STYLE_BOLD, MST_STR("(all)"));
        mst_table_addf(table, MST_STYLE_PLAIN, "%u", nodes);
    } else {
        mst_table_addf(table, MST_STYLE_BOLD, "(all %u)", nodes);
    }
    for (uint32_t c = 0; c < top->resources.n; c++) {
        const struct mst_top_amount sum = { .used = top->used.v[c], .of = top->allocatable.v[c] };
        add_amount(top, &sum, c, table);
    }
    if (remarks_title(top))
        mst_table_add(table, MST_STYLE_PLAIN, MST_STR(""));
}

static const char *title_of(struct mst_top *top, uint32_t column)
{
    switch (top->resources.v[column]) {
    case MST_RES_CPU: return "CPU";
    case MST_RES_MEMORY: return "MEMORY";
    case MST_TOP_PODS: return "PODS";
    default: return mst_arena_str(&top->arena, top->names.v[column]).p;
    }
}

static void print_blocks(struct mst_top *top, struct mst_buf *out)
{
    if (top->blocks.n)
        mst_buf_char(out, '\n');
    for (uint32_t i = 0; i < top->blocks.n; i++) {
        const struct mst_top_block *block = &top->blocks.v[i];
        const struct mst_str name = top->names.v[block->column];
        mst_buf_printf(out, "%.*s: ", MST_ARG(name));
        if (!block->node_count) {
            mst_buf_text(out, top->key.n ? "nothing is free in any domain\n" : "nothing is free\n");
            continue;
        }
        mst_buf_printf(out,
                       top->key.n ? "%lld free in %u domain%s, at most %lld in one (%.*s)\n"
                                  : "%lld free on %u node%s, at most %lld on one (%.*s)\n",
                       (long long)block->free, block->node_count, block->node_count == 1 ? "" : "s",
                       (long long)block->largest, MST_ARG(block->on_node));
    }
}

/* Cards, with as many decimals as they need. */
static const char *cards_text(struct mst_top *top, int64_t milli)
{
    return mst_arena_printf(&top->arena, "%.15g", (double)milli / 1000).p;
}

static void print_accelerators(struct mst_top *top, struct mst_buf *out)
{
    for (uint32_t i = 0; i < top->idle.accelerators.n; i++) {
        const struct mst_idle_accelerator *f = &top->idle.accelerators.v[i];
        mst_buf_printf(out, "%.*s: %u of %u node%s wholly free", MST_ARG(f->name),
                       f->empty_nodes - f->kept_nodes - f->tainted_nodes, f->nodes,
                       f->nodes == 1 ? "" : "s");
        if (f->kept_nodes)
            mst_buf_printf(out, ", %u more held or reserved", f->kept_nodes);
        if (f->tainted_nodes)
            mst_buf_printf(out, ", %u more with a taint that no waiting job tolerates",
                           f->tainted_nodes);
        mst_buf_printf(out, ", %s of %s free devices stranded\n",
                       cards_text(top, f->stranded_milli), cards_text(top, f->free_milli));
        const struct mst_str kept = mst_idle_text(f->milli, NULL, 0, &top->arena);
        if (kept.n)
            mst_buf_printf(out, "%.*s: free on all nodes: %.*s; %s idle\n", MST_ARG(f->name),
                           MST_ARG(kept), cards_text(top, f->milli[MST_IDLE_UNWANTED]));
    }
}

static const char *text_without_rows(const struct mst_top *top)
{
    if (top->namespaces)
        return "no pods\n";
    if (top->groups)
        return "no PodGroups\n";
    return top->only_unavailable && top->nodes->count ? "no unavailable nodes\n" : "no nodes\n";
}

void mst_top_print(struct mst_top *top, bool colours, struct mst_buf *out)
{
    MST_VEC(struct mst_column) columns = { 0 };
    if (!top->rows.n) {
        mst_buf_text(out, text_without_rows(top));
        return;
    }
    if (top->groups) {
        mst_vec_push(&columns, (struct mst_column){ "NAMESPACE", false, 0 });
        if (!top->namespaces)
            mst_vec_push(&columns, (struct mst_column){ "NAME", false, 0 });
        mst_vec_push(&columns, (struct mst_column){ "NODES", true, 0 });
    } else {
        mst_vec_push(&columns, (struct mst_column){ top->key.n ? "DOMAIN" : "NODE", false, 0 });
    }
    if (top->key.n)
        mst_vec_push(&columns, (struct mst_column){ top->groups ? "DOMAINS" : "NODES", true, 0 });
    for (uint32_t c = 0; c < top->resources.n; c++) {
        mst_vec_push(&columns, (struct mst_column){ title_of(top, c), true, 0 });
        mst_vec_push(&columns, (struct mst_column){ "%", true, 0 });
    }
    if (remarks_title(top))
        mst_vec_push(&columns, (struct mst_column){ remarks_title(top), false, 0 });
    struct mst_table table = { .columns = columns.v, .column_count = columns.n };
    for (uint32_t i = 0; i < top->rows.n; i++)
        add_row(top, &top->rows.v[i], &table);
    if (!top->groups && !top->only_rows)
        add_sum(top, &table);
    mst_table_print(&table, colours, out);
    mst_table_done(&table);
    mst_vec_done(&columns);
    if (top->only_rows)
        return;
    if (top->groups)
        mst_buf_text(out, "\nAmounts are bound/requested; % is the bound part of the cluster.\n");
    print_blocks(top, out);
    if (mst_top_selects(top))
        return;
    print_accelerators(top, out);
    mst_levels_print(top->levels, top->nodes, out);
}

/* ---- JSON ---- */

/* Whole units: CPU in milli-cores, memory in bytes. */
static void amounts_json(const struct mst_top *top, const struct mst_top_row *row,
                         struct mst_json_writer *w)
{
    mst_jw_put_object(w, "resources");
    for (uint32_t c = 0; c < top->resources.n; c++) {
        const struct mst_top_amount *amount = &row->amounts[c];
        const int64_t share = share_of(top, amount, c);
        if (top->resources.v[c] == MST_RES_CPU)
            mst_jw_key(w, "cpuMilli");
        else
            mst_jw_key_str(w, top->names.v[c]);
        mst_jw_object_begin(w);
        mst_jw_key(w, top->groups ? "bound" : "requested");
        mst_jw_int(w, amount->used);
        mst_jw_key(w, top->groups ? "requested" : "allocatable");
        mst_jw_int(w, amount->of);
        if (share >= 0)
            mst_jw_put_int(w, "percent", share);
        mst_jw_object_end(w);
    }
    mst_jw_object_end(w);
}

static void reasons_json(const int64_t *milli, struct mst_json_writer *w)
{
    mst_jw_put_object(w, "freeMilliByReason");
    for (int reason = 0; reason < MST_IDLE_REASONS; reason++)
        if (milli[reason])
            mst_jw_put_int(w, mst_idle_reason_names[reason], milli[reason]);
    mst_jw_object_end(w);
}

static void row_json(const struct mst_top *top, const struct mst_top_row *row,
                     struct mst_json_writer *w)
{
    mst_jw_object_begin(w);
    if (top->groups && !top->namespaces)
        mst_jw_put_str(w, "namespace", row->ns);
    mst_jw_put_str(w, "name", row->name);
    if (row->job.n)
        mst_jw_put_str(w, "job", row->job);
    if (top->groups) {
        mst_jw_put_int(w, "nodes", row->nodes);
    } else {
        mst_jw_put_bool(w, "unschedulable", row->cordoned);
        reasons_json(row->idle, w);
        if (row->lost)
            mst_jw_put_int(w, "lostDevices", row->lost);
        mst_jw_put_nonempty(w, "notes", row->notes);
        mst_jw_put_nonempty(w, "unavailable", row->outage);
    }
    if (top->key.n) {
        mst_jw_key(w, top->groups ? "domains" : "nodes");
        mst_jw_int(w, top->groups ? row->domains : row->nodes);
    }
    amounts_json(top, row, w);
    mst_jw_object_end(w);
}

static void blocks_json(const struct mst_top *top, struct mst_json_writer *w)
{
    mst_jw_put_array(w, "free");
    for (uint32_t i = 0; i < top->blocks.n; i++) {
        const struct mst_top_block *block = &top->blocks.v[i];
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "resource", top->names.v[block->column]);
        mst_jw_put_int(w, "free", block->free);
        mst_jw_key(w, top->key.n ? "domains" : "nodes");
        mst_jw_int(w, block->node_count);
        mst_jw_put_int(w, "largest", block->largest);
        if (block->on_node.n)
            mst_jw_put_str(w, "largestOn", block->on_node);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

static void accelerators_json(const struct mst_top *top, struct mst_json_writer *w)
{
    mst_jw_put_array(w, "accelerators");
    for (uint32_t i = 0; i < top->idle.accelerators.n; i++) {
        const struct mst_idle_accelerator *f = &top->idle.accelerators.v[i];
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "resource", f->name);
        mst_jw_put_int(w, "nodes", f->nodes);
        mst_jw_put_int(w, "wholeFreeNodes", f->empty_nodes);
        if (f->kept_nodes)
            mst_jw_put_int(w, "heldOrReservedNodes", f->kept_nodes);
        if (f->tainted_nodes)
            mst_jw_put_int(w, "untoleratedNodes", f->tainted_nodes);
        if (f->restart_nodes)
            mst_jw_put_int(w, "heldForRestartNodes", f->restart_nodes);
        mst_jw_put_int(w, "freeMilli", f->free_milli);
        mst_jw_put_int(w, "strandedMilli", f->stranded_milli);
        reasons_json(f->milli, w);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

void mst_top_json(struct mst_top *top, struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out, .indent = 2 };
    mst_jw_object_begin(&w);
    if (top->key.n)
        mst_jw_put_str(&w, "key", top->key);
    mst_jw_key(&w, top->namespaces ? "namespaces"
                   : top->groups   ? "groups"
                   : top->key.n    ? "domains"
                                   : "nodes");
    mst_jw_array_begin(&w);
    for (uint32_t i = 0; i < top->rows.n; i++)
        row_json(top, &top->rows.v[i], &w);
    mst_jw_array_end(&w);
    if (!top->groups)
        blocks_json(top, &w);
    if (!top->groups && !mst_top_selects(top)) {
        accelerators_json(top, &w);
        mst_levels_json(top->levels, top->nodes, &w);
    }
    mst_holdings_json(top->held, &w);
    mst_jw_object_end(&w);
    mst_buf_char(out, '\n');
}
