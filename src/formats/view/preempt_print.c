/*
 * preempt_print.c - who would have to go, as JSON lines and as text for people.
 *
 * The JSON lines are those of the reference program's mode `preempt`, key by key, so that the two
 * can be compared with diff.
 */
#include "view/explain_print.h"
#include "view/table.h"

enum { NAMES_SHOWN = 6, PLANS_SHOWN = 5 };

/* ---- JSON ---- */

static void plan_json(struct mst_json_writer *w, const struct mst_eviction_plan *plan)
{
    mst_jw_object_begin(w);
    mst_jw_put_str(w, "node", plan->node);
    mst_jw_put_array(w, "victims");
    for (uint32_t i = 0; i < plan->pods.n; i++)
        mst_jw_str(w, plan->pods.v[i].pod);
    mst_jw_array_end(w);
    mst_jw_put_int(w, "pdbViolations", plan->violations);
    if (plan->group_disruptions)
        mst_jw_put_int(w, "podGroupDisruptions", plan->group_disruptions);
    mst_jw_object_end(w);
}

static void seats_json(struct mst_json_writer *w, const char *key, const mst_seats *seats)
{
    if (!seats->n)
        return;
    mst_jw_put_object(w, key);
    for (uint32_t i = 0; i < seats->n; i++) {
        mst_jw_key_str(w, seats->v[i].pod);
        mst_jw_str(w, seats->v[i].node);
    }
    mst_jw_object_end(w);
}

static const char *result_name(mst_preempt_result result)
{
    switch (result) {
    case MST_PREEMPT_SCHEDULED: return "scheduled";
    case MST_PREEMPT_PREEMPTING: return "preempting";
    case MST_PREEMPT_UNSCHEDULABLE: return "unschedulable";
    case MST_PREEMPT_GATED: return "gated";
    }
    return "";
}

static void trials_json(struct mst_json_writer *w, const struct mst_preempt_answer *a)
{
    if (a->candidates.n) {
        mst_jw_put_array(w, "candidates");
        for (uint32_t i = 0; i < a->candidates.n; i++)
            plan_json(w, &a->candidates.v[i]);
        mst_jw_array_end(w);
    }
    if (!a->rejected.n)
        return;
    mst_jw_put_object(w, "rejected");
    for (uint32_t i = 0; i < a->rejected.n; i++) {
        mst_jw_key_str(w, a->rejected.v[i].node);
        mst_jw_str(w, a->rejected.v[i].why);
    }
    mst_jw_object_end(w);
}

static void print_entity(const struct mst_preempt_answer *a, struct mst_buf *out)
{
    mst_buf_printf(out, "%s %.*s/%.*s", mst_entity_kind_name(a->kind), MST_ARG(a->ns),
                   MST_ARG(a->name));
}

void mst_preempt_json(const struct mst_preempt_answer *a, struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out };
    MST_AUTO(mst_buf) entity = { 0 };
    print_entity(a, &entity);
    mst_jw_object_begin(&w);
    mst_jw_put_str(&w, "entity", mst_buf_span(&entity));
    mst_jw_put_int(&w, "priority", a->priority);
    mst_jw_put_str(&w, "result", mst_str_of(result_name(a->result)));
    seats_json(&w, "binds", &a->binds);
    trials_json(&w, a);
    if (a->result == MST_PREEMPT_PREEMPTING) {
        mst_jw_key(&w, "chosen");
        plan_json(&w, &a->chosen);
    }
    seats_json(&w, "nominated", &a->nominated);
    if (a->message.n && a->result != MST_PREEMPT_GATED)
        mst_jw_put_str(&w, "message", a->message);
    mst_jw_object_end(&w);
    mst_buf_char(out, '\n');
}

/* ---- text ---- */

static const char *pods_word(uint32_t n)
{
    return n == 1 ? "pod" : "pods";
}

static void print_head(const struct mst_preempt_answer *a, bool colours, struct mst_buf *out)
{
    MST_AUTO(mst_buf) title = { 0 };
    print_entity(a, &title);
    mst_styled(out, colours, MST_STYLE_BOLD, mst_buf_span(&title));
    mst_buf_printf(out, " (priority %d): ", a->priority);
    switch (a->result) {
    case MST_PREEMPT_SCHEDULED: mst_buf_text(out, "schedulable without preemption\n"); break;
    case MST_PREEMPT_GATED: mst_buf_text(out, "gated\n"); break;
    case MST_PREEMPT_UNSCHEDULABLE:
        if (a->never)
            mst_buf_text(out, "does not fit, and its preemptionPolicy is Never\n");
        else if (a->setting)
            mst_buf_printf(out, "does not fit, and %s\n", a->setting);
        else
            mst_buf_text(out, "does not fit, and preemption does not help\n");
        break;
    case MST_PREEMPT_PREEMPTING:
        mst_buf_printf(out, "%u %s would be evicted\n", a->chosen.pods.n,
                       pods_word(a->chosen.pods.n));
        break;
    }
}

/* "a (priority 1, on n1)"; where everybody is on one node that is said elsewhere. */
static void print_evictee(const struct mst_evictee *e, bool with_node, struct mst_buf *out)
{
    mst_buf_printf(out, "%.*s (priority %d", MST_ARG(e->pod), e->priority);
    if (with_node)
        mst_buf_printf(out, ", on %.*s", MST_ARG(e->node));
    if (e->unit.n)
        mst_buf_printf(out, ", with all of PodGroup %.*s", MST_ARG(e->unit));
    if (e->leaving)
        mst_buf_text(out, ", already terminating");
    mst_buf_char(out, ')');
}

static void print_plan(const struct mst_eviction_plan *plan, struct mst_buf *out)
{
    uint32_t shown = plan->pods.n <= NAMES_SHOWN + 1 ? plan->pods.n : NAMES_SHOWN;
    for (uint32_t i = 0; i < shown; i++) {
        const struct mst_evictee *e = &plan->pods.v[i];
        if (i)
            mst_buf_text(out, ", ");
        print_evictee(e, !mst_str_eq(e->node, plan->node), out);
    }
    if (shown < plan->pods.n)
        mst_buf_printf(out, " and %u more", plan->pods.n - shown);
    if (!plan->pods.n)
        mst_buf_text(out, "none: the pods fit in a different order");
    if (plan->violations)
        mst_buf_printf(out, "; %u beyond what a PodDisruptionBudget allows", plan->violations);
    mst_buf_char(out, '\n');
}

static void print_seats(const mst_seats *seats, bool colours, const char *what, struct mst_buf *out)
{
    if (!seats->n)
        return;
    uint32_t shown = seats->n <= NAMES_SHOWN + 1 ? seats->n : NAMES_SHOWN;
    mst_explain_label(out, colours, what);
    for (uint32_t i = 0; i < shown; i++)
        mst_buf_printf(out, "%s%.*s on %.*s", i ? ", " : "", MST_ARG(seats->v[i].pod),
                       MST_ARG(seats->v[i].node));
    if (shown < seats->n)
        mst_buf_printf(out, " and %u more", seats->n - shown);
    mst_buf_char(out, '\n');
}

/* The nodes that were not chosen, and who would have had to go there. */
static void print_others(const struct mst_preempt_answer *a, bool colours, struct mst_buf *out)
{
    uint32_t shown = 0, others = 0;
    for (uint32_t i = 0; i < a->candidates.n; i++) {
        const struct mst_eviction_plan *plan = &a->candidates.v[i];
        if (mst_str_eq(plan->node, a->chosen.node) || ++others > PLANS_SHOWN)
            continue;
        mst_explain_label(out, colours, shown++ ? "" : "instead");
        mst_buf_printf(out, "on %.*s: ", MST_ARG(plan->node));
        print_plan(plan, out);
    }
    if (others > shown) {
        mst_explain_label(out, colours, "");
        mst_buf_printf(out, "and on %u more nodes\n", others - shown);
    }
}

static bool said_before(const mst_preempt_refusals *list, uint32_t at)
{
    for (uint32_t i = 0; i < at; i++)
        if (mst_str_eq(list->v[i].why, list->v[at].why))
            return true;
    return false;
}

/* One row for each reason, in order of the first node that gives it. */
static void add_refusals(const mst_preempt_refusals *list, const char *when,
                         struct mst_table *table)
{
    for (uint32_t i = 0; i < list->n; i++) {
        uint32_t n = 0;
        MST_AUTO(mst_buf) names = { 0 };
        if (said_before(list, i))
            continue;
        for (uint32_t k = i; k < list->n; k++) {
            if (!mst_str_eq(list->v[k].why, list->v[i].why) || ++n > NAMES_SHOWN)
                continue;
            mst_buf_printf(&names, "%s%.*s", names.n ? ", " : "", MST_ARG(list->v[k].node));
        }
        if (n > NAMES_SHOWN)
            mst_buf_printf(&names, " and %u more", n - NAMES_SHOWN);
        mst_table_addf(table, MST_STYLE_PLAIN, "%u", n);
        mst_table_add(table, MST_STYLE_PLAIN, mst_str_of(when));
        mst_table_add(table, MST_STYLE_BAD, list->v[i].why);
        mst_table_add(table, MST_STYLE_PLAIN, mst_buf_span(&names));
    }
}

static void print_refusals(const struct mst_preempt_answer *a, bool colours, struct mst_buf *out)
{
    static const struct mst_column columns[] = {
        { "NODES", true, 0 }, { "WHEN", false, 0 }, { "REASON", false, 0 }, { "NAMES", false, 0 }
    };
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    bool everywhere = a->rejected.n == 1 && mst_str_is(a->rejected.v[0].node, "*");
    if ((!a->rejected.n && !a->hopeless.n) || everywhere)
        return;
    mst_explain_label(out, colours, "rejected");
    mst_buf_text(out, "preemption does not help on these nodes:\n");
    add_refusals(&a->rejected, "without lower-priority pods", &table);
    add_refusals(&a->hopeless, "with any victims", &table);
    MST_AUTO(mst_buf) text = { 0 };
    mst_table_print(&table, colours, &text);
    struct mst_str rest = mst_buf_span(&text);
    while (rest.n) {
        const char *end = memchr(rest.p, '\n', rest.n);
        size_t n = (size_t)(end - rest.p) + 1;
        mst_buf_printf(out, "           %.*s", (int)n, rest.p);
        rest.p += n;
        rest.n -= n;
    }
    mst_table_done(&table);
}

static void print_what_if(const struct mst_preempt_answer *a, bool colours, struct mst_buf *out)
{
    if (!a->never)
        return;
    mst_explain_label(out, colours, "else");
    if (!a->what_if) {
        mst_buf_text(out, "another preemptionPolicy would not help: no set of victims is enough\n");
        return;
    }
    mst_buf_printf(out, "with preemptionPolicy PreemptLowerPriority, from %.*s: ",
                   MST_ARG(a->allowed.node));
    print_plan(&a->allowed, out);
}

void mst_preempt_print(const struct mst_preempt_answer *a, bool colours, struct mst_buf *out)
{
    print_head(a, colours, out);
    print_seats(&a->binds, colours, "binds", out);
    if (a->result == MST_PREEMPT_PREEMPTING) {
        mst_explain_label(out, colours, "victims");
        if (a->kind == MST_ENTITY_POD)
            mst_buf_printf(out, "on %.*s: ", MST_ARG(a->chosen.node));
        print_plan(&a->chosen, out);
        if (a->chosen.pods.n) {
            mst_explain_label(out, colours, "minimal");
            mst_buf_printf(out, "if any of them is reprieved, %s does not fit where it is placed\n",
                           a->kind != MST_ENTITY_POD ? "the group" : "the pod");
        }
        print_others(a, colours, out);
    }
    print_seats(&a->nominated, colours, "nominees", out);
    print_what_if(a, colours, out);
    print_refusals(a, colours, out);
    if (a->message.n) {
        mst_explain_label(out, colours, "message");
        mst_buf_printf(out, "%.*s\n", MST_ARG(a->message));
    }
}

static void print_spared(const mst_preempt_refusals *list, bool colours, struct mst_buf *out)
{
    for (uint32_t i = 0; i < list->n; i++) {
        if (said_before(list, i))
            continue;
        uint32_t n = 0;
        mst_explain_label(out, colours, i ? "" : "spared");
        for (uint32_t k = i; k < list->n; k++)
            if (mst_str_eq(list->v[k].why, list->v[i].why) && ++n <= NAMES_SHOWN)
                mst_buf_printf(out, "%s%.*s", n > 1 ? ", " : "", MST_ARG(list->v[k].node));
        if (n > NAMES_SHOWN)
            mst_buf_printf(out, " and %u more", n - NAMES_SHOWN);
        mst_buf_printf(out, ": %.*s\n", MST_ARG(list->v[i].why));
    }
}

void mst_preempt_spared_print(const struct mst_preempt_answer *a, bool colours, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    mst_preempt_refusals nodes = { MST_NEW_N(&arena, struct mst_preempt_refusal, a->candidates.n),
                                   0 };
    MST_EACH_ITEM (plan, a->candidates)
        if (plan->spared.n)
            nodes.v[nodes.n++] = (struct mst_preempt_refusal){
                mst_arena_printf(&arena, "%.*s on %.*s",
                                 MST_ARG(plan->pods.n ? plan->pods.v->pod : MST_STR("nothing")),
                                 MST_ARG(plan->node)),
                plan->spared
            };
    print_spared(&nodes, colours, out);
    print_spared(&a->spared, colours, out);
}
