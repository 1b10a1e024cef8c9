/*
 * report_allocations.c - the report's queues against their allocations.
 *
 * The period is the one in which the report ends. Its hours count from its beginning and for all
 * jobs, as the scheduler counts them, so only --until changes them and --team selects the rows.
 */
#include <math.h>
#include <stdlib.h>
#include <strings.h>

#include "analysis/job_teams.h"
#include "analysis/report_internal.h"
#include "share/coverage.h"
#include "trace/gpu_models.h"

struct section {
    const struct mst_report *r;
    const struct mst_team_tree *tree;
    struct mst_allocation_state state;
    uint32_t unmatched;          /* teams of a history without a queue */
    struct mst_map used_weights; /* the keys that apply to a history's models by their words */
};

/* ---- the hours ---- */

/* The spending has other symbols than the tree. */
static void take_spending(struct section *s, const struct mst_spending *spending,
                          const struct mst_syms *syms)
{
    MST_AUTO(mst_buf) text = {};
    mst_spending_write(syms, spending, &text);
    mst_spending_read(s->tree->syms, mst_buf_span(&text), &s->state.spending);
}

/* Only the scheduler knows what the teams hold, which matters if the report reaches the present. */
static void take_held(struct section *s, const struct mst_spending *published)
{
    const int64_t apart_s =
        published ? llabs(published->until_s - s->state.spending.until_s) : INT64_MAX;
    if (apart_s > MST_ACCOUNTS_SILENCE_NS / MST_NS_PER_S)
        return;
    MST_EACH_ITEM (row, published->rows)
        mst_spending_row(&s->state.spending, row->team, row->pool)->held_gpus = row->held_gpus;
}

static void count_accounts(struct section *s)
{
    struct mst_accounts until_end = *s->r->teams->accounts;
    const int64_t last_ms = s->r->span.until_ms - 1;
    until_end.until_ns = last_ms * MST_NS_PER_MS;
    while (until_end.months.n &&
           until_end.months.v[until_end.months.n - 1]->from_s * 1000 > last_ms)
        until_end.months.n--;
    MST_AUTO(mst_spending) spending = mst_accounts_spending(&until_end, &s->state.terms);
    take_spending(s, &spending, until_end.syms);
}

static bool is_known(struct mst_str model)
{
    return model.n && !mst_str_is(model, MST_ACCOUNTING_UNKNOWN);
}

/*
 * A history has its own names, such as Slurm's h100, which find a weight as they find their nodes
 * in a replay. A name that fits different weights, as a100 may, gets none of them.
 */
static struct mst_str as_in_weights(struct section *s, struct mst_str model)
{
    const struct mst_allocation_terms *terms = &s->state.terms;
    if (!terms->pool_weights || !is_known(model) || s->r->teams->trace->has_node_models)
        return model;
    const char *words = mst_arena_str(s->r->arena, model).p;
    struct mst_str *keys = MST_NEW_N(s->r->arena, struct mst_str, terms->pool_weights->n);
    uint32_t count = 0;
    MST_EACH_MEMBER (pool, terms->pool_weights) {
        const struct mst_str key = mst_arena_str(s->r->arena, mst_value_str(pool));
        if (strcasecmp(key.p, words) == 0)
            return key;
        if (mst_model_matches(key.p, words))
            keys[count++] = key;
    }
    for (uint32_t i = 1; i < count; i++)
        if (mst_pool_weight(terms, keys[i]) != mst_pool_weight(terms, keys[0]))
            return model;
    for (uint32_t i = 0; i < count; i++)
        mst_map_set(&s->used_weights, keys[i], 0);
    return count ? keys[0] : model;
}

/* As in the accounts, the recent time begins with the month before the last. */
static void count_history(struct section *s, int64_t begins_s)
{
    struct mst_spending *spending = &s->state.spending;
    const int64_t last_s = (s->r->span.until_ms - 1) / 1000;
    const int64_t recent_s = mst_month_start(mst_month_start(last_s) - 1);
    *spending = (struct mst_spending){ s->state.period.from_s, MST_MAX(recent_s, begins_s),
                                       .until_s = last_s + 1 };
    const struct mst_accounting_query query = {
        .period = { MST_MIN(spending->from_s, recent_s) * 1000, s->r->span.until_ms },
        .by_month = true,
        .by_team = true,
        .by_model = true,
    };
    MST_AUTO(mst_accounting) totals = mst_accounting_again(s->r->teams, &query);
    MST_AUTO(mst_map) unmatched = {};
    MST_EACH_ITEM (total, totals.totals) {
        uint32_t leaf = mst_job_team_leaf(s->tree, total->team);
        if (leaf == MST_TEAM_NONE) {
            s->unmatched += mst_map_set(&unmatched, total->team, 0);
            leaf = s->tree->fallback;
        }
        struct mst_spent_row *row =
            mst_spending_row(spending, s->tree->teams.v[leaf].name,
                             mst_sym_of(s->tree->syms, as_in_weights(s, total->model)));
        row->seconds += total->month_ms >= spending->from_s * 1000 ? total->gpu_seconds : 0;
        row->recent_seconds += total->month_ms >= recent_s * 1000 ? total->gpu_seconds : 0;
    }
}

/* Returns when the source begins, whatever --since says. */
static int64_t source_begins_s(const struct mst_accounting *teams)
{
    struct mst_accounting unbounded = *teams;
    unbounded.query.period.from_ms = INT64_MIN;
    return mst_accounting_span(&unbounded).from_ms / 1000;
}

/* ---- the table ---- */

static bool is_selected(const struct section *s, uint32_t team)
{
    return mst_accounting_lists(mst_sym_str(s->tree->syms, s->tree->teams.v[team].name),
                                s->r->all.teams);
}

/* A queue is shown if it counts against an allocation, and is related to a selected one. */
static bool is_shown(const struct section *s, uint32_t team)
{
    const struct mst_team *teams = s->tree->teams.v;
    bool allocated = false, selected = false;
    for (uint32_t at = team; at != MST_TEAM_ROOT; at = teams[at].parent) {
        allocated |= teams[at].allocation_s.set;
        selected |= is_selected(s, at);
    }
    for (uint32_t at = team + 1; at < teams[team].end; at++) {
        allocated |= teams[at].allocation_s.set;
        selected |= is_selected(s, at);
    }
    return allocated && selected;
}

static struct mst_hours_left own_outlook(const struct section *s, uint32_t at,
                                         struct mst_allocation_use use)
{
    const struct mst_team *team = &s->tree->teams.v[at];
    const double left_s = (double)team->allocation_s.value - use.seconds;
    if (!team->allocation_s.set)
        return (struct mst_hours_left){};
    return (struct mst_hours_left){ at, left_s <= 0, team->closes_when_spent, MST_MAX(left_s, 0.0),
                                    mst_allocation_end(team, use, &s->state) };
}

struct standing {
    uint32_t team;
    double used_s;
    struct mst_hours_left outlook;
};

static void add_row(const struct section *s, struct standing of, bool names_limits,
                    struct mst_report_table *table)
{
    const struct mst_team *team = &s->tree->teams.v[of.team];
    const double given = team->allocation_s.set ? (double)team->allocation_s.value : (double)NAN;
    const bool spent = of.used_s >= given, has_limit = of.outlook.team != MST_TEAM_ROOT;
    const double part = given > 0 ? of.used_s / given : (double)NAN;
    const char *end = of.outlook.spent ? "spent" : has_limit ? "no" : "";
    const uint32_t limit = of.outlook.team == of.team ? MST_TEAM_ROOT : of.outlook.team;
    const struct mst_sheet_cell cells[] = {
        { "QUEUE", .text = mst_sym_str(s->tree->syms, team->name) },
        { "RUNS-OUT",
          .text = mst_str_of(of.outlook.end_s ? mst_report_day(s->r, of.outlook.end_s) : end) },
        { "LIMITED-BY", .text = mst_sym_str(s->tree->syms, s->tree->teams.v[limit].name),
          .hidden = !names_limits },
        { "ALLOCATION", .type = MST_SHEET_HOURS, .number = given / 3600 },
        { "USED", .type = MST_SHEET_HOURS, .number = of.used_s / 3600 },
        { "LEFT", .type = MST_SHEET_HOURS,
          .number = has_limit ? of.outlook.left_s / 3600 : (double)NAN },
        { "USE", .type = MST_SHEET_SHARE, .number = part },
    };
    mst_report_table_add(table, cells, MST_COUNT(cells),
                         (struct mst_page_row){ spent ? 1 : part, team->depth - 1, spent });
}

static void add_table(const struct section *s)
{
    struct mst_report_table table = {};
    const struct mst_allocation_use *uses = mst_allocation_uses(s->tree, &s->state, s->r->arena);
    struct mst_hours_left *outlooks =
        MST_NEW_N(s->r->arena, struct mst_hours_left, s->tree->teams.n);
    bool names_limits = false;
    for (uint32_t team = MST_TEAM_ROOT + 1; team < s->tree->teams.n; team++) {
        outlooks[team] = mst_hours_left_below(outlooks[s->tree->teams.v[team].parent],
                                              own_outlook(s, team, uses[team]));
        const uint32_t binds = outlooks[team].team;
        names_limits |= binds != MST_TEAM_ROOT && binds != team && is_shown(s, team);
    }
    for (uint32_t team = MST_TEAM_ROOT + 1; team < s->tree->teams.n; team++)
        if (is_shown(s, team))
            add_row(s, (struct standing){ team, uses[team].seconds, outlooks[team] }, names_limits,
                    &table);
    if (!table.rows.n)
        mst_report_note(s->r, "No queue of these teams has an allocation.");
    mst_report_table_finish(&table, s->r->out);
    if (names_limits)
        mst_report_note(s->r, "LIMITED-BY is a queue above whose allocation runs out first. LEFT "
                              "and RUNS-OUT allow for it.");
}

static void note_unused_weights(const struct section *s)
{
    struct mst_syms *syms = s->tree->syms;
    const struct mst_value *weights = s->state.terms.pool_weights;
    MST_AUTO(mst_map) seen = {};
    mst_sym_list models = { MST_NEW_N(s->r->arena, mst_sym, s->state.spending.rows.n), 0 };
    mst_sym_list unused = { MST_NEW_N(s->r->arena, mst_sym, weights->n), 0 };
    MST_EACH_ITEM (row, s->state.spending.rows) {
        const struct mst_str model = mst_sym_str(syms, row->pool);
        if (is_known(model) && mst_map_set(&seen, model, 0))
            models.v[models.n++] = row->pool;
    }
    MST_EACH_MEMBER (pool, weights) {
        const struct mst_str key = mst_value_str(pool);
        if (!mst_map_has(&seen, key) && !mst_map_has(&s->used_weights, key))
            unused.v[unused.n++] = mst_sym_of(syms, key);
    }
    if (unused.n)
        MST_REPORT_NOTE(s->r,
                        "Warning: poolWeights names %s, which applies to none of these hours; "
                        "their models are %s.",
                        mst_quoted_pools(syms, unused, s->r->arena).p,
                        models.n ? mst_quoted_pools(syms, models, s->r->arena).p : "unknown");
}

static void note_weights(const struct section *s)
{
    const struct mst_allocation_terms *terms = &s->state.terms;
    if (!terms->pool_weights || !terms->pool_weights->n)
        return;
    MST_REPORT_NOTE(s->r, "These hours are weighted, unlike those of the other sections: %s.",
                    mst_weights_text(terms->pool_weights, s->r->arena).p);
    double unknown_s = 0;
    MST_EACH_ITEM (row, s->state.spending.rows)
        if (!is_known(mst_sym_str(s->tree->syms, row->pool)))
            unknown_s += row->seconds;
    if (unknown_s >= 3600)
        MST_REPORT_NOTE(s->r, "The source has no model for %.0f hours, which count as 1.",
                        unknown_s / 3600);
    note_unused_weights(s);
}

/* ---- the whole ---- */

/* Returns NULL if the allocations can be shown. */
static const char *why_not(const struct mst_report *r, const struct mst_report_queues *queues)
{
    if (!queues->tree)
        return queues->lack;
    if (!queues->tree->has_allocations)
        return "No queue has an allocation.";
    if (!mst_trace_has_dates(r->teams->trace))
        return "The source's times are no dates, so it has no periods.";
    const struct mst_spending *published = queues->published;
    const bool has_published =
        published && published->until_s && published->until_s * 1000 <= r->all.period.until_ms;
    if (queues->lacks_hours && !has_published)
        return "The source lacks some of the hours that count against the allocations. The "
               "scheduler's accounts have them all.";
    return nullptr;
}

static void add_allocations(const struct mst_report *r, const struct mst_report_queues *queues)
{
    struct section s = { r, queues->tree, .state.terms = queues->terms };
    const int64_t begins_s = source_begins_s(r->teams);
    const int64_t last_s =
        queues->lacks_hours ? queues->published->until_s : (r->span.until_ms - 1) / 1000;
    const struct mst_period period = s.state.period = mst_period_at(&queues->terms, last_s);
    if (queues->lacks_hours)
        take_spending(&s, queues->published, s.tree->syms);
    else if (r->teams->accounts)
        count_accounts(&s);
    else
        count_history(&s, begins_s);
    take_held(&s, queues->published);
    MST_REPORT_NOTE(r,
                    "The period is from %s to %s. USED has the GPU hours of all jobs from its "
                    "beginning to %s%s, and RUNS-OUT assumes the recent or a higher present rate. "
                    "The allocations "
                    "are those that the queues have now.",
                    mst_report_day(r, period.from_s), mst_report_day(r, period.until_s - 1),
                    mst_report_day(r, last_s),
                    queues->lacks_hours ? ", as the scheduler has published them" : "");
    add_table(&s);
    note_weights(&s);
    if (!queues->lacks_hours && begins_s >= period.from_s + 86400)
        MST_REPORT_NOTE(r, "The source begins on %s, so USED lacks any earlier hours.",
                        mst_report_day(r, begins_s));
    if (s.unmatched)
        MST_REPORT_NOTE(r, "The queue %s has the hours of %u team%s without a queue.",
                        mst_sym_str(s.tree->syms, s.tree->teams.v[s.tree->fallback].name).p,
                        s.unmatched, mst_plural(s.unmatched));
    mst_spending_done(&s.state.spending);
    mst_map_done(&s.used_weights);
}

void mst_report_allocations(const struct mst_report *r, const struct mst_report_queues *queues)
{
    if (!queues->tree && !queues->lack)
        return;
    const char *lack = why_not(r, queues);
    mst_report_heading(r, "Allocations");
    if (lack)
        mst_report_note(r, lack);
    else
        add_allocations(r, queues);
    mst_buf_text(r->out, "</section>\n");
}
