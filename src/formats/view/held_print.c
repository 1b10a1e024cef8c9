/*
 * held_print.c - see held_print.h.
 */
#include "view/held_print.h"

#include "base/time_text.h"
#include "view/explain_print.h"
#include "view/job_words.h"
#include "view/table.h"

enum { HOLDINGS_SHOWN = 8, HOLDERS_WIDTH = 60 };

static void print_amounts(const struct mst_holding *h, struct mst_buf *out)
{
    for (uint32_t i = 0; i < h->amounts.n; i++)
        mst_buf_printf(out, "%s%.*s %.*s", i ? ", " : "", MST_ARG(h->amounts.v[i].resource),
                       MST_ARG(h->amounts.v[i].text));
}

static void print_nodes(const struct mst_holding *h, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const mst_strs names = { MST_NEW_N(&arena, struct mst_str, h->nodes.n), h->nodes.n };
    for (uint32_t i = 0; i < names.n; i++)
        names.v[i] = h->nodes.v[i].name;
    mst_explain_names(out, &names);
}

void mst_holding_print_place(const struct mst_holding *h, struct mst_buf *out)
{
    mst_buf_text(out, " on ");
    print_nodes(h, out);
    if (h->until.set) {
        mst_buf_text(out, ", until ");
        mst_time_print(h->until.unix_s, 0, out);
    }
}

static void print_holder(const struct mst_holding *h, struct mst_buf *out)
{
    mst_buf_printf(out, "%s %.*s/%.*s",
                   h->service ? h->service : mst_entity_kind_name(h->holder.kind), MST_ARG(h->ns),
                   MST_ARG(h->name));
}

/* A pod stands for its job. Generated groups are named as in other texts. */
static struct mst_str holder_name(const struct mst_scenario *scenario, const struct mst_holding *h,
                                  struct mst_arena *arena)
{
    MST_AUTO(mst_buf) holder = { 0 };
    const bool is_pod = !h->service && !mst_ref_is_group(h->holder);
    const struct mst_str job =
        is_pod ? mst_job_of(scenario, MST_KIND_POD, h->ns, h->name) : MST_STR_NONE;
    if (job.n)
        return mst_arena_str(arena, mst_job_qualified(job, h->ns, arena));
    print_holder(h, &holder);
    return mst_arena_str(arena, mst_job_words(scenario, h->ns, mst_buf_span(&holder), arena));
}

void mst_holdings_print(const struct mst_scenario *scenario, mst_holdings held, bool colours,
                        struct mst_buf *out)
{
    static const struct mst_column columns[] = {
        { "HELD BY", false, 0 }, { "AS", false, 0 },       { "PRIORITY", true, 0 },
        { "PODS", true, 0 },     { "REQUESTS", false, 0 }, { "NODES", false, 0 },
    };
    if (!held.n)
        return;
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    for (uint32_t at = 0; at < held.n; at++) {
        const struct mst_holding *h = &held.v[at];
        MST_AUTO(mst_buf) amounts = { 0 };
        MST_AUTO(mst_buf) nodes = { 0 };
        print_amounts(h, &amounts);
        print_nodes(h, &nodes);
        mst_table_add(&table, MST_STYLE_PLAIN, holder_name(scenario, h, &table.arena));
        mst_table_add(&table, MST_STYLE_PLAIN, mst_str_of(mst_holding_kind_name(h->kind)));
        mst_table_addf(&table, MST_STYLE_PLAIN, "%d", h->priority);
        mst_table_addf(&table, MST_STYLE_PLAIN, "%u", h->pods);
        mst_table_add(&table, MST_STYLE_PLAIN, mst_buf_span(&amounts));
        mst_table_add(&table, MST_STYLE_PLAIN, mst_buf_span(&nodes));
    }
    mst_buf_text(out, "\nCapacity held for pods that are not bound:\n");
    mst_table_print(&table, colours, out);
    mst_table_done(&table);
}

static void print_holding(const struct mst_holding *h, bool colours, struct mst_buf *out)
{
    MST_AUTO(mst_buf) line = { 0 };
    mst_buf_printf(&line, "%s %s ", mst_holding_kind_name(h->kind),
                   h->kind == MST_HOLDING_MOVE ? "for" : "of");
    print_holder(h, &line);
    mst_buf_printf(&line, ": %u pod%s%s", h->pods, h->pods == 1 ? "" : "s",
                   h->amounts.n ? ", " : "");
    print_amounts(h, &line);
    mst_holding_print_place(h, &line);
    mst_explain_label(out, colours, "held");
    mst_styled(out, false, MST_STYLE_PLAIN, mst_buf_span(&line));
    mst_buf_char(out, '\n');
}

static bool has_own_line(const struct mst_explanation *e, const struct mst_holding *h)
{
    MST_AUTO(mst_buf) key = { 0 };
    mst_buf_printf(&key, "%.*s/%.*s", MST_ARG(h->ns), MST_ARG(h->name));
    for (uint32_t i = 0; i < e->reservations.n && h->kind == MST_HOLDING_RESERVATION; i++)
        if (mst_str_eq(e->reservations.v[i].group, mst_buf_span(&key)))
            return true;
    return false;
}

void mst_explanation_held_print(const struct mst_explanation *e, bool colours, struct mst_buf *out)
{
    if (e->unlisted_holders) {
        mst_explain_label(out, colours, "held");
        mst_buf_printf(out, "nodes are kept for %u other jobs; -o wide has the details\n",
                       e->unlisted_holders);
    }
    uint32_t n = 0;
    for (uint32_t i = 0; i < e->held.n; i++)
        if (!has_own_line(e, &e->held.v[i]) && n++ < HOLDINGS_SHOWN)
            print_holding(&e->held.v[i], colours, out);
    if (n > HOLDINGS_SHOWN) {
        mst_explain_label(out, colours, "");
        mst_buf_printf(out, "and %u more (muster top lists all)\n", n - HOLDINGS_SHOWN);
    }
    for (uint32_t i = 0; i < e->protections.n; i++) {
        const struct mst_protected_pods *p = &e->protections.v[i];
        mst_explain_label(out, colours, "marker");
        mst_buf_printf(out, "%s %s ", p->marker, p->honoured ? "protects" : "would protect");
        mst_explain_names(out, &p->pods);
        mst_buf_printf(out, " from preemption%s\n", p->honoured ? "" : " with trustNonPreemptible");
    }
}

/* ---- why nodes are empty ---- */

struct mst_str mst_idle_text(const int64_t *milli, const struct mst_str *details, uint32_t lost,
                             struct mst_arena *arena)
{
    MST_AUTO(mst_buf) text = { 0 };
    for (int reason = 0; reason < MST_IDLE_UNWANTED; reason++) {
        const struct mst_str detail = details ? details[reason] : MST_STR_NONE;
        if (!milli[reason] && !detail.n)
            continue;
        mst_buf_text(&text, text.n ? "; " : "");
        if (milli[reason])
            mst_buf_printf(&text, "%.15g ", (double)milli[reason] / 1000);
        mst_buf_text(&text, mst_idle_reason_names[reason]);
        mst_buf_str(&text, detail);
    }
    if (lost)
        mst_buf_printf(&text, "%s%u device%s lost", text.n ? "; " : "", lost, lost == 1 ? "" : "s");
    return mst_arena_str(arena, mst_buf_span(&text));
}

static struct mst_str closing_detail(const struct mst_nodes *nodes, uint32_t row,
                                     const struct mst_idle_node *node, struct mst_arena *arena)
{
    if (node->fault.n)
        return mst_arena_printf(arena, " (%.*s)", MST_ARG(node->fault));
    if (!node->maintenance)
        return nodes->unschedulable[row] ? MST_STR(" (cordoned)") : MST_STR_NONE;
    MST_AUTO(mst_buf) text = { 0 };
    mst_buf_text(&text, nodes->closes_s[row] ? " for maintenance at " : " for maintenance");
    if (nodes->closes_s[row])
        mst_time_print(nodes->closes_s[row], 0, &text);
    return mst_arena_str(arena, mst_buf_span(&text));
}

static struct mst_str with_holder(struct mst_str list, struct mst_str name, struct mst_arena *arena)
{
    if (!list.n)
        return mst_arena_printf(arena, " for %.*s", MST_ARG(name));
    if (list.p[list.n - 1] == '.')
        return list;
    return mst_arena_printf(arena, "%.*s, %s", MST_ARG(list),
                            list.n < HOLDERS_WIDTH ? name.p : "...");
}

const struct mst_str *mst_idle_notes(const struct mst_scenario *scenario,
                                     const struct mst_nodes *nodes, const struct mst_idle *idle,
                                     mst_holdings held, struct mst_arena *arena)
{
    MST_AUTO(mst_map) named = { 0 };
    struct mst_str *notes = MST_NEW_N(arena, struct mst_str, nodes->count);
    struct mst_str *details =
        MST_NEW_N(arena, struct mst_str, (size_t)nodes->count * MST_IDLE_REASONS);
    for (uint32_t at = 0; at < held.n; at++) {
        const struct mst_holding *h = &held.v[at];
        const bool reserved = h->kind == MST_HOLDING_RESERVATION;
        struct mst_str name = holder_name(scenario, h, arena);
        if (!reserved)
            name = mst_arena_printf(arena, "%s (%s)", name.p, mst_holding_kind_name(h->kind));
        for (uint32_t i = 0; i < h->nodes.n; i++) {
            const size_t row = mst_nodes_row(nodes, mst_sym_find(nodes->syms, h->nodes.v[i].name));
            struct mst_str *detail =
                &details[row * MST_IDLE_REASONS + (reserved ? MST_IDLE_RESERVED : MST_IDLE_HELD)];
            const bool counts = reserved ? idle->nodes[row].reserved : idle->nodes[row].held;
            /* Several pods of one job may hold places on one node. */
            const struct mst_str key = mst_arena_printf(arena, "%zu %s", row, name.p);
            if (counts && mst_map_set(&named, key, 0))
                *detail = with_holder(*detail, name, arena);
        }
    }
    for (uint32_t row = 0; row < nodes->count; row++) {
        const struct mst_idle_node *node = &idle->nodes[row];
        struct mst_str *own = &details[(size_t)row * MST_IDLE_REASONS];
        own[MST_IDLE_CLOSING] = closing_detail(nodes, row, node, arena);
        notes[row] = mst_idle_text(node->milli, own, node->lost, arena);
        if (node->taint.n)
            notes[row] =
                mst_arena_printf(arena, "%.*s%sno waiting job tolerates its taint %s",
                                 MST_ARG(notes[row]), notes[row].n ? "; " : "", node->taint.p);
    }
    return notes;
}

/* ---- JSON ---- */

/* In the units of muster top. */
static void amounts_json(uint32_t pods, mst_held_amounts amounts, struct mst_json_writer *w)
{
    mst_jw_put_int(w, "pods", pods);
    mst_jw_put_object(w, "resources");
    for (uint32_t i = 0; i < amounts.n; i++) {
        const struct mst_str name = amounts.v[i].resource;
        mst_jw_key_str(w, mst_str_is(name, "cpu") ? MST_STR("cpuMilli") : name);
        mst_jw_int(w, amounts.v[i].amount);
    }
    mst_jw_object_end(w);
}

static void holding_json(const struct mst_holding *h, struct mst_json_writer *w)
{
    mst_jw_object_begin(w);
    /* Readers of `type` know a move's holds as placeholders. */
    const mst_holding_kind type = h->kind == MST_HOLDING_MOVE ? MST_HOLDING_PLACEHOLDERS : h->kind;
    mst_jw_put_str(w, "type", mst_str_of(mst_holding_kind_name(type)));
    if (h->kind == MST_HOLDING_MOVE)
        mst_jw_put_bool(w, "move", true);
    mst_jw_put_str(w, "kind",
                   mst_str_of(h->service ? h->service : mst_entity_kind_name(h->holder.kind)));
    mst_jw_put_str(w, "namespace", h->ns);
    mst_jw_put_str(w, "name", h->name);
    mst_jw_put_int(w, "priority", h->priority);
    MST_AUTO(mst_buf) until = { 0 };
    if (h->until.set)
        mst_time_print(h->until.unix_s, 0, &until);
    mst_jw_put_nonempty(w, "until", mst_buf_span(&until));
    amounts_json(h->pods, h->amounts, w);
    mst_jw_put_array(w, "nodes");
    for (uint32_t i = 0; i < h->nodes.n; i++) {
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "name", h->nodes.v[i].name);
        amounts_json(h->nodes.v[i].pods, h->nodes.v[i].amounts, w);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
    mst_jw_object_end(w);
}

void mst_holdings_json(mst_holdings held, struct mst_json_writer *w)
{
    if (!held.n)
        return;
    mst_jw_put_array(w, "held");
    for (uint32_t i = 0; i < held.n; i++)
        holding_json(&held.v[i], w);
    mst_jw_array_end(w);
}

void mst_explanation_held_json(const struct mst_explanation *e, struct mst_json_writer *w)
{
    mst_holdings_json(e->held, w);
    if (!e->protections.n)
        return;
    mst_jw_put_array(w, "protected");
    for (uint32_t i = 0; i < e->protections.n; i++) {
        const struct mst_protected_pods *p = &e->protections.v[i];
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "marker", mst_str_of(p->marker));
        mst_jw_put_bool(w, "honoured", p->honoured);
        mst_jw_put_strs(w, "pods", p->pods.v, p->pods.n);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}
