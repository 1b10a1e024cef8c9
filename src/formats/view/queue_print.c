/*
 * queue_print.c - see queue_print.h.
 */
#include "view/queue_print.h"

#include "base/time_text.h"
#include "share/pools.h"
#include "view/allocation_print.h"
#include "view/explain_print.h"
#include "view/forest.h"
#include "view/table.h"

enum { BRIEF_ABOVE = 20 };

struct mst_queues_view mst_queues_view_of(struct mst_engine *engine,
                                          const struct mst_config *config, struct mst_arena *arena)
{
    if (!mst_share_is_on(engine))
        return (struct mst_queues_view){ 0 };
    const struct mst_queue_args args = mst_config_queues(config);
    return (struct mst_queues_view){ args.source,
                                     args.reclaim,
                                     mst_share_report(engine, arena),
                                     mst_pools_warning(engine, arena),
                                     args.protects_covered,
                                     mst_config_evictions(config) };
}

/* ---- the table ---- */

struct printer {
    const struct mst_share_report *report;
    struct mst_table table;
    bool wide, reclaimed, capped, timed;
};

/* An empty cell unless it is `shown`. */
static void add_amount(struct printer *p, uint32_t resource, int64_t amount, bool shown)
{
    mst_table_add(&p->table, MST_STYLE_PLAIN,
                  shown ? mst_share_amount_text(p->report->resources.v[resource].name, amount,
                                                &p->table.arena)
                        : MST_STR(""));
}

static void add_amounts(struct printer *p, const struct mst_share_queue *q, uint32_t r)
{
    const struct mst_share_resource *resource = &p->report->resources.v[r];
    const struct mst_share_amounts *a = &q->amounts[r];
    const bool total = !q->team->depth;
    const int64_t limit = total ? resource->capacity : a->limit;
    mst_table_add(&p->table, MST_STYLE_PLAIN, resource->name);
    add_amount(p, r, a->usage, true);
    if (a->guarantee >= MST_TEAM_AMOUNT_MAX)
        mst_table_add(&p->table, MST_STYLE_PLAIN, MST_STR("unlimited"));
    else
        add_amount(p, r, a->guarantee, a->guarantee > 0);
    add_amount(p, r, a->share, resource->shared && !total);
    add_amount(p, r, limit, limit != MST_TEAM_UNLIMITED);
    if (!total && a->usage >= limit)
        p->table.cells.v[p->table.cells.n - 1].style = MST_STYLE_BAD;
    add_amount(p, r, a->borrowed, resource->shared);
    if (!p->wide)
        return;
    add_amount(p, r, a->demand, resource->shared);
    add_amount(p, r, a->unlent, a->unlent > 0);
}

static void fill_row(struct printer *p)
{
    while (p->table.cells.n % p->table.column_count)
        mst_table_add(&p->table, MST_STYLE_PLAIN, MST_STR(" "));
}

static void add_duration(struct printer *p, int64_t ns)
{
    MST_AUTO(mst_buf) text = { 0 };
    if (ns)
        mst_duration_print_short(ns, &text);
    mst_table_add(&p->table, MST_STYLE_PLAIN, mst_buf_span(&text));
}

static void add_jobs(struct printer *p, const struct mst_share_queue *q)
{
    struct mst_table *table = &p->table;
    mst_table_addf(table, MST_STYLE_PLAIN, "%u", q->running_jobs);
    mst_table_addf(table, MST_STYLE_PLAIN, "%u", q->pending_jobs);
    if (q->team->max_running_jobs.set)
        mst_table_addf(table, MST_STYLE_PLAIN, "%u/%lld", q->counted_jobs,
                       (long long)q->team->max_running_jobs.value);
    else if (p->capped)
        mst_table_add(table, MST_STYLE_PLAIN, MST_STR(""));
    if (p->reclaimed)
        mst_table_addf(table, MST_STYLE_PLAIN, "%llu", (unsigned long long)q->reclaimed_pods);
    if (p->wide && q->team->depth) {
        mst_table_addf(table, MST_STYLE_PLAIN, "%.10g",
                       (double)q->team->weight / MST_TEAM_WEIGHT_ONE);
        mst_table_addf(table, MST_STYLE_PLAIN, "%d", q->team->own_priority);
    }
    if (p->timed && q->team->depth) {
        add_duration(p, q->team->min_runtime_ns);
        add_duration(p, q->team->max_runtime_ns);
    }
}

static const char *state_of(const struct mst_team *team)
{
    if (team->invalid.n)
        return " (invalid)";
    if (team->spent)
        return team->closed ? " (spent, closed)" : " (spent)";
    return team->closed ? " (closed)" : "";
}

static void add_queue(struct printer *p, const struct mst_share_queue *q, struct mst_str indent)
{
    const struct mst_team *team = q->team;
    const char *state = state_of(team);
    uint32_t rows = 0;
    mst_table_addf(&p->table, team->depth ? MST_STYLE_PLAIN : MST_STYLE_BOLD, "%.*s%.*s%s",
                   MST_ARG(indent), MST_ARG(team->depth ? q->name : MST_STR("(cluster)")), state);
    for (uint32_t r = 0; r < p->report->resources.n; r++) {
        if (!mst_share_concerns(p->report, q, r))
            continue;
        if (rows)
            mst_table_add(&p->table, MST_STYLE_PLAIN, MST_STR(" "));
        add_amounts(p, q, r);
        if (!rows++)
            add_jobs(p, q);
        fill_row(p);
    }
    for (uint32_t i = 0; !rows && i < (p->wide ? 8U : 6U); i++)
        mst_table_add(&p->table, MST_STYLE_PLAIN, MST_STR(""));
    if (!rows)
        add_jobs(p, q);
    fill_row(p);
}

static void set_columns(struct printer *p)
{
    const struct {
        const char *title;
        bool shown;
    } all[] = {
        { "QUEUE", true },
        { "RESOURCE", true },
        { "USED", true },
        { "GUARANTEE", true },
        { "SHARE", true },
        { "LIMIT", true },
        { "BORROWED", true },
        { "DEMAND", p->wide },
        { "UNLENT", p->wide },
        { "RUNNING", true },
        { "PENDING", true },
        { "MAX-RUNNING", p->capped },
        { "RECLAIMED", p->reclaimed },
        { "WEIGHT", p->wide },
        { "PRIORITY", p->wide },
        { "MIN-RUNTIME", p->timed },
        { "MAX-RUNTIME", p->timed },
    };
    struct mst_column *columns = MST_NEW_N(&p->table.arena, struct mst_column, MST_COUNT(all));
    for (uint32_t i = 0; i < MST_COUNT(all); i++)
        if (all[i].shown)
            columns[p->table.column_count++] = (struct mst_column){ all[i].title, i > 1, 0 };
    p->table.columns = columns;
}

static bool is_idle(const struct mst_share_queue *q)
{
    return !q->running_jobs && !q->pending_jobs && !q->reclaimed_pods;
}

static bool is_brief(const struct mst_share_report *report, struct mst_queues_printing how)
{
    return how.brief && !how.wide && report->queues.n > BRIEF_ABOVE;
}

/* The parent of a queue with jobs has jobs too, so no shown queue lacks its parent. */
static uint32_t add_queues(struct printer *p, bool brief)
{
    const struct mst_share_report *report = p->report;
    const uint32_t count = report->queues.n;
    uint32_t *shown = MST_NEW_N(&p->table.arena, uint32_t, count), n = 0, hidden = 0;
    uint32_t *item_of = MST_NEW_N(&p->table.arena, uint32_t, count);
    uint32_t *parents = MST_NEW_N(&p->table.arena, uint32_t, count);
    item_of[MST_TEAM_ROOT] = MST_FOREST_NONE;
    for (uint32_t i = MST_TEAM_ROOT + 1; i < count; i++) {
        const struct mst_share_queue *q = &report->queues.v[i];
        if (is_idle(q) && (brief || q->team->implicit)) {
            hidden += !q->team->implicit;
            item_of[i] = MST_FOREST_NONE;
            continue;
        }
        parents[n] = item_of[q->team->parent];
        shown[n] = i;
        item_of[i] = n++;
    }
    const struct mst_forest_row *rows = mst_forest_order(parents, n, &p->table.arena);
    for (uint32_t i = 0; i < n; i++)
        add_queue(p, &report->queues.v[shown[rows[i].item]], rows[i].branch);
    return hidden;
}

/* Returns how many idle queues it left out. */
static uint32_t print_table(const struct mst_share_report *report, struct mst_queues_printing how,
                            struct mst_buf *out)
{
    struct printer p = { .report = report, .wide = how.wide };
    for (uint32_t i = 0; i < report->queues.n; i++) {
        p.reclaimed |= report->queues.v[i].reclaimed_pods > 0;
        const struct mst_team *team = report->queues.v[i].team;
        p.capped |= team->max_running_jobs.set;
        p.timed |= how.wide && (team->min_runtime_ns || team->max_runtime_ns);
    }
    set_columns(&p);
    const uint32_t hidden = add_queues(&p, is_brief(report, how));
    if (!how.only_rows)
        add_queue(&p, &report->queues.v[MST_TEAM_ROOT], MST_STR(""));
    MST_AUTO(mst_buf) text = { 0 };
    mst_table_print(&p.table, how.colours, &text);
    for (size_t i = 0; i < text.n; i++) { /* rows of further resources end in blank cells */
        while (text.p[i] == '\n' && out->n && out->p[out->n - 1] == ' ')
            out->n--;
        mst_buf_char(out, text.p[i]);
    }
    mst_table_done(&p.table);
    return hidden;
}

static void print_note(const char *title, struct mst_str queue, struct mst_str text, bool colours,
                       struct mst_buf *out)
{
    MST_AUTO(mst_buf) line = { 0 };
    if (!text.n)
        return;
    mst_buf_printf(&line, "%s%.*s: %.*s", title, MST_ARG(queue), MST_ARG(text));
    mst_styled(out, colours, MST_STYLE_BAD, mst_buf_span(&line));
    mst_buf_char(out, '\n');
}

void mst_queues_print_allocations(const struct mst_queues_view *view,
                                  struct mst_queues_printing how, struct mst_buf *out)
{
    const struct mst_share_report *report = &view->report;
    MST_VEC(uint32_t) shown = { 0 };
    for (uint32_t i = MST_TEAM_ROOT + 1; i < report->queues.n; i++)
        if (!is_brief(report, how) || !is_idle(&report->queues.v[i]))
            mst_vec_push(&shown, i);
    mst_allocations_print(report, shown.v, shown.n, how.colours, out);
    mst_vec_done(&shown);
}

void mst_queues_print(const struct mst_queues_view *view, struct mst_queues_printing how,
                      struct mst_buf *out)
{
    const struct mst_share_report *report = &view->report;
    const uint32_t hidden = report->queues.n ? print_table(report, how, out) : 0;
    if (how.only_rows)
        return;
    mst_buf_printf(out, "queues: source %s, reclaim %s", mst_team_source_name(view->source),
                   mst_reclaim_mode_name(view->reclaim));
    if (!mst_evicts_for_reason(view->evictions, MST_EVICTED_RECLAIM))
        mst_buf_text(out, " (the setting evictions lacks Reclaim)");
    if (!view->protects_covered)
        mst_buf_text(out, ", protectCovered false");
    if (hidden)
        mst_buf_printf(out, "; -o wide also shows the %u without jobs", hidden);
    mst_buf_char(out, '\n');
    print_note(report->queues.n ? "the last valid queues apply" : "all jobs are held", MST_STR(""),
               report->error, how.colours, out);
    print_note("warning", MST_STR(""), view->warning, how.colours, out);
    for (uint32_t i = MST_TEAM_ROOT + 1; i < report->queues.n; i++) {
        const struct mst_share_queue *q = &report->queues.v[i];
        if (!report->queues.v[q->team->parent].team->invalid.n)
            print_note("invalid queue ", q->name, q->team->invalid, how.colours, out);
        print_note("ignored in queue ", q->name, q->team->ignored, how.colours, out);
    }
    mst_queues_print_allocations(view, how, out);
}

/* ---- JSON ---- */

static void put_amount(struct mst_json_writer *w, const char *key, struct mst_str resource,
                       int64_t amount)
{
    MST_AUTO(mst_arena) arena = { 0 };
    mst_jw_key(w, key);
    mst_jw_raw(w, mst_share_number(resource, amount, &arena));
}

/* The members of an open object. */
static void amounts_json(struct mst_str resource, const struct mst_share_amounts *a, bool shared,
                         struct mst_json_writer *w)
{
    put_amount(w, "usage", resource, a->usage);
    put_amount(w, "guarantee", resource, a->guarantee);
    put_amount(w, "unlent", resource, a->unlent);
    if (a->limit != MST_TEAM_UNLIMITED)
        put_amount(w, "limit", resource, a->limit);
    if (a->user_limit != MST_TEAM_UNLIMITED)
        put_amount(w, "userLimit", resource, a->user_limit);
    if (!shared)
        return;
    put_amount(w, "demand", resource, a->demand);
    put_amount(w, "share", resource, a->share);
    put_amount(w, "borrowed", resource, a->borrowed);
}

static void queue_json(const struct mst_share_report *report, const struct mst_share_queue *q,
                       struct mst_json_writer *w)
{
    MST_AUTO(mst_buf) weight = { 0 };
    mst_buf_printf(&weight, "%.10g", (double)q->team->weight / MST_TEAM_WEIGHT_ONE);
    mst_jw_object_begin(w);
    mst_jw_put_nonempty(w, "name", q->name);
    mst_jw_put_nonempty(w, "parent", q->parent);
    mst_jw_put_int(w, "depth", q->team->depth - 1);
    mst_jw_put_bool(w, "leaf", q->team->leaf);
    mst_jw_put_bool(w, "implicit", q->team->implicit);
    mst_jw_put_bool(w, "closed", q->team->closed);
    mst_jw_put_nonempty(w, "invalid", q->team->invalid);
    mst_jw_put_nonempty(w, "ignored", q->team->ignored);
    mst_jw_key(w, "weight");
    mst_jw_raw(w, mst_buf_span(&weight));
    mst_jw_put_int(w, "priority", q->team->own_priority);
    if (q->team->min_runtime_ns)
        mst_jw_put_int(w, "minRuntimeSeconds", q->team->min_runtime_ns / MST_NS_PER_S);
    if (q->team->max_runtime_ns)
        mst_jw_put_int(w, "maxRuntimeSeconds", q->team->max_runtime_ns / MST_NS_PER_S);
    mst_jw_put_int(w, "runningJobs", q->running_jobs);
    mst_jw_put_int(w, "pendingJobs", q->pending_jobs);
    if (q->team->max_running_jobs.set) {
        mst_jw_put_int(w, "maxRunningJobs", q->team->max_running_jobs.value);
        mst_jw_put_int(w, "countedJobs", q->counted_jobs);
    }
    mst_jw_put_int(w, "reclaimedPods", (int64_t)q->reclaimed_pods);
    mst_allocation_json(report, q, w);
    mst_jw_put_object(w, "resources");
    for (uint32_t r = 0; r < report->resources.n; r++) {
        mst_jw_key_str(w, report->resources.v[r].name);
        mst_jw_object_begin(w);
        amounts_json(report->resources.v[r].name, &q->amounts[r], report->resources.v[r].shared, w);
        mst_jw_object_end(w);
    }
    mst_jw_object_end(w);
    mst_jw_object_end(w);
}

void mst_queues_json(const struct mst_queues_view *view, struct mst_json_writer *w)
{
    const struct mst_share_report *report = &view->report;
    mst_jw_object_begin(w);
    mst_jw_put_nonempty(w, "source", mst_str_of(mst_team_source_name(view->source)));
    mst_jw_put_nonempty(w, "reclaim", mst_str_of(mst_reclaim_mode_name(view->reclaim)));
    if (view->source != MST_TEAMS_OFF)
        mst_jw_put_bool(w, "protectCovered", view->protects_covered);
    mst_jw_put_nonempty(w, "error", report->error);
    mst_jw_put_nonempty(w, "warning", view->warning);
    mst_weights_json(report, w);
    mst_jw_put_object(w, "capacity");
    for (uint32_t r = 0; r < report->resources.n; r++)
        put_amount(w, report->resources.v[r].name.p, report->resources.v[r].name,
                   report->resources.v[r].capacity);
    mst_jw_object_end(w);
    mst_jw_put_array(w, "queues");
    for (uint32_t i = MST_TEAM_ROOT + 1; i < report->queues.n; i++)
        queue_json(report, &report->queues.v[i], w);
    mst_jw_array_end(w);
    mst_jw_object_end(w);
}

/* ---- in an explanation ---- */

static void print_standing(const struct mst_team_explanation *t, struct mst_arena *arena,
                           struct mst_buf *out)
{
    const struct mst_share_amounts *a = &t->amounts;
    const struct mst_str resource = t->resource;
    if (!resource.n)
        return;
    mst_buf_printf(out, " uses %s %.*s (guarantee %s",
                   mst_share_amount_text(resource, a->usage, arena).p, MST_ARG(resource),
                   mst_share_amount_text(resource, a->guarantee, arena).p);
    if (t->shared)
        mst_buf_printf(out, ", share %s", mst_share_amount_text(resource, a->share, arena).p);
    if (a->limit != MST_TEAM_UNLIMITED)
        mst_buf_printf(out, ", limit %s", mst_share_amount_text(resource, a->limit, arena).p);
    mst_buf_char(out, ')');
    if (!t->verdict.stop && t->reclaims && t->verdict.never_preempts)
        mst_buf_text(out, "; with preemptionPolicy: Never, this job cannot reclaim");
    else if (!t->verdict.stop && t->reclaims && t->verdict.claimant.n)
        mst_buf_printf(out, "; this job may reclaim what queues outside %.*s borrow",
                       MST_ARG(t->verdict.claimant));
    else if (!t->verdict.stop)
        mst_buf_text(out, !t->reclaims          ? "; reclaim is off"
                          : t->verdict.entitled ? "; this job may reclaim what others borrow"
                                                : "; this job would borrow, so it cannot reclaim");
}

static void print_pools(const struct mst_team_explanation *t, bool colours, struct mst_buf *out)
{
    for (uint32_t i = 0; i < t->pools.n; i++) {
        const struct mst_pool_explanation *pool = &t->pools.v[i];
        MST_AUTO(mst_buf) line = { 0 };
        mst_buf_printf(&line, "%s (%s): %.*s", pool->name.n ? pool->name.p : "\"\"",
                       pool->entitled ? "entitled" : "would borrow", MST_ARG(pool->cause));
        mst_explain_label(out, colours, "pool");
        mst_styled(out, false, MST_STYLE_PLAIN, mst_buf_span(&line));
        mst_buf_char(out, '\n');
    }
}

static void pools_json(mst_pool_explanations pools, struct mst_json_writer *w)
{
    mst_jw_put_array(w, "pools");
    for (uint32_t i = 0; i < pools.n; i++) {
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "name", pools.v[i].name);
        mst_jw_put_bool(w, "fits", pools.v[i].fits);
        mst_jw_put_bool(w, "entitled", pools.v[i].entitled);
        mst_jw_put_str(w, "cause", pools.v[i].cause);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

void mst_explanation_position_print(const struct mst_explanation *e, bool colours,
                                    struct mst_buf *out)
{
    if (!e->team.place.position)
        return;
    mst_explain_label(out, colours, "position");
    mst_buf_printf(out, "%u of %u waiting in this queue\n", e->team.place.position,
                   e->team.place.waiting);
}

void mst_explanation_queue_print(const struct mst_explanation *e, bool colours, struct mst_buf *out)
{
    const struct mst_share_verdict *v = &e->team.verdict;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) line = { 0 };
    if (!v->leaf.n || v->stop == MST_STOP_HELD)
        return;
    mst_buf_str(&line, v->leaf);
    print_standing(&e->team, &arena, &line);
    mst_explain_label(out, colours, "queue");
    mst_styled(out, false, MST_STYLE_PLAIN, mst_buf_span(&line));
    mst_buf_char(out, '\n');
    mst_explanation_position_print(e, colours, out);
    print_pools(&e->team, colours, out);
    if (!v->borrowers.n)
        return;
    const mst_strs names = { MST_NEW_N(&arena, struct mst_str, v->borrowers.n), v->borrowers.n };
    for (uint32_t i = 0; i < names.n; i++)
        names.v[i] = mst_arena_printf(
            &arena, "%s by %.*s",
            mst_share_amount_text(v->borrowed_resource, v->borrowers.v[i].amount, &arena).p,
            MST_ARG(v->borrowers.v[i].queue));
    line.n = 0;
    mst_buf_printf(&line, "%.*s: ", MST_ARG(v->borrowed_resource));
    mst_explain_names(&line, &names);
    mst_explain_label(out, colours, "borrowed");
    mst_styled(out, false, MST_STYLE_PLAIN, mst_buf_span(&line));
    mst_buf_char(out, '\n');
}

static const char *stop_name(mst_stop_kind stop)
{
    switch (stop) {
    case MST_STOP_NONE: break;
    case MST_STOP_NO_TREE: return "noQueues";
    case MST_STOP_HELD: return "held";
    case MST_STOP_TOO_LARGE: return "tooLarge";
    case MST_STOP_LIMIT: return "limit";
    case MST_STOP_UNLENT: return "unlent";
    case MST_STOP_GUARANTEE: return "guarantee";
    case MST_STOP_RESERVED: return "reserved";
    case MST_STOP_JOBS: return "maxRunningJobs";
    case MST_STOP_USER: return "userLimit";
    }
    return "";
}

static void stop_json(const struct mst_share_verdict *v, struct mst_json_writer *w)
{
    mst_jw_put_object(w, "stop");
    mst_jw_put_nonempty(w, "kind", mst_str_of(stop_name(v->stop)));
    if (v->stop >= MST_STOP_TOO_LARGE) {
        mst_jw_put_nonempty(w, "queue", v->queue);
        mst_jw_put_nonempty(w, "resource", v->resource);
        put_amount(w, "requested", v->resource, v->requested);
        put_amount(w, "used", v->resource, v->used);
        put_amount(w, "kept", v->resource, v->kept);
        put_amount(w, "bound", v->resource, v->bound);
        mst_jw_put_nonempty(w, "holder", v->holder);
        mst_jw_put_nonempty(w, "user", v->user);
    }
    mst_jw_object_end(w);
}

void mst_explanation_queue_json(const struct mst_explanation *e, struct mst_json_writer *w)
{
    const struct mst_share_verdict *v = &e->team.verdict;
    if (!v->leaf.n && !v->stop)
        return;
    mst_jw_put_object(w, "teamQueue");
    mst_jw_put_nonempty(w, "name", v->stop == MST_STOP_HELD ? MST_STR_NONE : v->leaf);
    mst_jw_put_bool(w, "entitled", v->entitled);
    mst_jw_put_nonempty(w, "resource", e->team.resource);
    if (e->team.resource.n)
        amounts_json(e->team.resource, &e->team.amounts, e->team.shared, w);
    if (e->team.place.position) {
        mst_jw_put_int(w, "position", e->team.place.position);
        mst_jw_put_int(w, "waitingJobs", e->team.place.waiting);
    }
    if (v->stop)
        stop_json(v, w);
    if (e->team.pools.n)
        pools_json(e->team.pools, w);
    mst_jw_put_array(w, "borrowers");
    for (uint32_t i = 0; i < v->borrowers.n; i++) {
        mst_jw_object_begin(w);
        mst_jw_put_nonempty(w, "queue", v->borrowers.v[i].queue);
        mst_jw_put_nonempty(w, "resource", v->borrowed_resource);
        put_amount(w, "amount", v->borrowed_resource, v->borrowers.v[i].amount);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
    mst_jw_object_end(w);
}
