/*
 * jobs_map_text.c - the ConfigMap muster-jobs as people read it.
 *
 * Its reader may know no manual, so each table has a legend.
 */
#include "base/code_points.h"
#include "base/time_text.h"
#include "inspect/jobs_map.h"
#include "view/table.h"

constexpr uint32_t USER_COLUMNS_MAX = 63;
constexpr uint32_t CAUSE_COLUMNS_MAX = 160;
constexpr uint32_t LINE_COLUMNS = 100;

struct printer {
    const struct mst_jobs_map *map;
    struct mst_job_list list;
    struct mst_buf *out;
};

static void put(struct printer *p, struct mst_str text)
{
    mst_styled(p->out, false, MST_STYLE_PLAIN, text);
}

/* ---- jobs ---- */

static struct mst_str shortened(struct printer *p, struct mst_str text, uint32_t columns)
{
    if (mst_text_width(text) <= columns)
        return text;
    return mst_arena_printf(&p->list.arena, "%.*s...", MST_ARG(mst_text_within(text, columns - 3)));
}

static void add_row(struct printer *p, struct mst_published_job job)
{
    job.risk.read_later = true;
    struct mst_job_row row = mst_published_job_row(&job, NULL, &p->list);
    row.user = shortened(p, row.user, USER_COLUMNS_MAX);
    row.prospect.cause = shortened(p, row.prospect.cause, CAUSE_COLUMNS_MAX);
    mst_vec_push(&p->list.rows, row);
}

static void print_omitted(struct printer *p)
{
    uint32_t counts[MST_JOB_EVICTED + 1] = { 0 };
    const char *joint = ": ";
    if (p->list.rows.n == p->map->jobs.n)
        return;
    for (uint32_t i = p->list.rows.n; i < p->map->jobs.n; i++)
        counts[p->map->jobs.v[i].state]++;
    mst_buf_printf(p->out, "There is no room for %u of the %u jobs",
                   p->map->jobs.n - p->list.rows.n, p->map->jobs.n);
    for (mst_job_state state = MST_JOB_RUNNING; state <= MST_JOB_EVICTED; state++) {
        if (!counts[state])
            continue;
        mst_buf_printf(p->out, "%s%u %s", joint, counts[state], mst_job_state_name(state));
        joint = ", ";
    }
    mst_buf_text(p->out, ". Each user's first jobs are shown.\n");
}

static void print_legend(struct printer *p)
{
    bool has_places = false, has_teams = false, has_parts = false;
    MST_EACH_ITEM (row, p->list.rows) {
        has_places |= row->prospect.place > 0;
        has_teams |= row->prospect.place && row->prospect.team.n;
        has_parts |= row->held_cards && row->asked_cards;
    }
    const mst_basis basis = mst_job_list_basis(&p->list);
    mst_buf_text(p->out, "\nCAUSE says why a job waits, or what may soon end it.\n");
    if (has_parts)
        mst_buf_text(p->out, "GPUS such as 8+24 means that 8 are in use and 24 are awaited.\n");
    if (has_places)
        mst_buf_printf(p->out, "PLACE is the place among all that waits in %s.\n",
                       has_teams ? "the job's team" : "the cluster");
    if (basis)
        mst_buf_printf(p->out, "START is expected if no other job arrives (%s).\n",
                       mst_prospect_basis_text(basis));
}

/* ---- what is said of several jobs ---- */

static mst_strs start_lines(struct printer *p, const struct mst_job_row *row)
{
    if (!row->note.n)
        return (mst_strs){ 0 };
    const mst_strs lines = { MST_NEW(&p->list.arena, struct mst_str), 1 };
    lines.v[0] = mst_arena_printf(&p->list.arena, "%s %.*s",
                                  row->prospect.start_s ? "starts" : "no start is known:",
                                  MST_ARG(row->note));
    return lines;
}

static mst_strs risk_lines(struct printer *p, const struct mst_job_row *row)
{
    if (row->risk.clauses.n || row->state != MST_JOB_RUNNING)
        return row->risk.clauses;
    const mst_strs lines = { MST_NEW(&p->list.arena, struct mst_str), 1 };
    lines.v[0] = MST_STR("no eviction is expected");
    return lines;
}

/* Prints the names of the rows from `first` on that have its text, and takes them out. */
static void print_names(struct printer *p, struct mst_str *texts, uint32_t first)
{
    const struct mst_str text = texts[first];
    size_t line = p->out->n;
    mst_buf_text(p->out, "  ");
    for (uint32_t i = first; i < p->list.rows.n; i++) {
        const struct mst_str job = p->list.rows.v[i].job;
        if (!mst_str_eq(texts[i], text))
            continue;
        texts[i] = MST_STR_NONE;
        if (i > first && p->out->n - line + job.n > LINE_COLUMNS) {
            line = p->out->n;
            mst_buf_text(p->out, ",\n  ");
        } else if (i > first) {
            mst_buf_text(p->out, ", ");
        }
        put(p, job);
    }
    mst_buf_text(p->out, ":\n");
}

static void print_section(struct printer *p, const char *title,
                          mst_strs (*lines_of)(struct printer *p, const struct mst_job_row *row))
{
    struct mst_str *texts = MST_NEW_N(&p->list.arena, struct mst_str, p->list.rows.n + 1);
    for (uint32_t i = 0; i < p->list.rows.n; i++) {
        MST_AUTO(mst_buf) text = { 0 };
        const mst_strs lines = lines_of(p, &p->list.rows.v[i]);
        MST_EACH_ITEM (line, lines) {
            mst_buf_text(&text, "    - ");
            mst_styled(&text, false, MST_STYLE_PLAIN, *line);
            mst_buf_char(&text, '\n');
        }
        texts[i] = mst_arena_str(&p->list.arena, mst_buf_span(&text));
    }
    for (uint32_t i = 0; i < p->list.rows.n; i++) {
        const struct mst_str text = texts[i];
        if (!text.n)
            continue;
        mst_buf_text(p->out, title);
        title = "";
        print_names(p, texts, i);
        mst_buf_str(p->out, text);
    }
}

static void print_jobs(struct printer *p)
{
    if (!p->map->jobs.n) {
        mst_buf_text(p->out, "No job runs or waits in this namespace.\n");
        return;
    }
    mst_job_list_print(&p->list, false, false, p->out);
    print_omitted(p);
    print_legend(p);
    print_section(p, "\nWhat the waiting jobs wait for\n", start_lines);
    print_section(p, "\nWhether the running jobs can be evicted\n", risk_lines);
}

/* ---- teams ---- */

static struct mst_account_sums sums_of(const struct mst_accounts *accounts, struct mst_str team,
                                       int64_t month_s)
{
    MST_EACH_ITEM (month, accounts->months)
        MST_EACH_ITEM (row, (*month)->teams)
            if ((*month)->from_s == month_s &&
                mst_str_eq(mst_sym_str(accounts->syms, (*row)->name), team))
                return mst_team_row_total(*row);
    return (struct mst_account_sums){ 0 };
}

static void print_hours(struct printer *p)
{
    static const struct mst_column columns[] = { { "TEAM", false, 0 },
                                                 { "GPU-HOURS", true, 0 },
                                                 { "JOBS", true, 0 },
                                                 { "EVICTIONS", true, 0 } };
    const struct mst_accounts *accounts = p->map->accounts;
    const int64_t month_s = mst_month_start(p->map->head.at_s);
    if (!accounts || accounts->until_ns / MST_NS_PER_S < month_s) {
        mst_buf_text(p->out, "\nThe scheduler has not stored this month's GPU hours.\n");
        return;
    }
    mst_buf_printf(
        p->out, "\nYour team's use this month%s, from %s to %s\n",
        p->map->queues.report.weights ? ", without weights" : "",
        mst_time_text(MST_MAX(month_s, accounts->since_ns / MST_NS_PER_S), &p->list.arena).p,
        mst_time_text(accounts->until_ns / MST_NS_PER_S, &p->list.arena).p);
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns), .gap = 2 };
    MST_EACH_ITEM (queue, p->map->queues.report.queues) {
        if (!queue->team->leaf)
            continue;
        const struct mst_account_sums sums = sums_of(accounts, queue->name, month_s);
        mst_table_add(&table, MST_STYLE_PLAIN, queue->name);
        mst_table_addf(&table, MST_STYLE_PLAIN, "%.2f", sums.gpu_seconds / 3600);
        mst_table_addf(&table, MST_STYLE_PLAIN, "%lld", (long long)sums.jobs);
        mst_table_addf(&table, MST_STYLE_PLAIN, "%lld", (long long)sums.evictions);
    }
    mst_table_print(&table, false, p->out);
    mst_table_done(&table);
    MST_EACH_ITEM (gap, accounts->gaps)
        if (gap->until_s > month_s)
            mst_buf_printf(p->out, "Jobs that ended from %s to %s are missing.\n",
                           mst_time_text(gap->from_s, &p->list.arena).p,
                           mst_time_text(gap->until_s, &p->list.arena).p);
}

static void print_teams(struct printer *p)
{
    const struct mst_queues_view *queues = &p->map->queues;
    if (!queues->source)
        return;
    const bool reclaims = queues->reclaim != MST_RECLAIM_NEVER &&
                          mst_evicts_for_reason(queues->evictions, MST_EVICTED_RECLAIM);
    mst_buf_text(p->out, "\nYour team now, in all its namespaces\n");
    mst_queues_print(queues, (struct mst_queues_printing){ .only_rows = true }, p->out);
    mst_buf_printf(
        p->out,
        "\nBORROWED is what jobs use that the GUARANTEE does not cover%s.\n"
        "SHARE is the team's fair part at the present demand, and LIMIT the most that it "
        "may use.\n",
        reclaims ? "; other teams may evict them" : "");
    MST_EACH_ITEM (queue, queues->report.queues) {
        for (uint32_t r = 0; r < queues->report.resources.n; r++) {
            const struct mst_str resource = queues->report.resources.v[r].name;
            const int64_t limit = queue->amounts[r].user_limit;
            if (!queue->team->leaf || limit == MST_TEAM_UNLIMITED)
                continue;
            put(p,
                mst_arena_printf(&p->list.arena, "Each user of %.*s may use %s %.*s (userLimit).",
                                 MST_ARG(queue->name),
                                 mst_share_amount_text(resource, limit, &p->list.arena).p,
                                 MST_ARG(resource)));
            mst_buf_char(p->out, '\n');
        }
    }
    mst_queues_print_allocations(queues, (struct mst_queues_printing){ 0 }, p->out);
    print_hours(p);
}

/* ---- the whole ---- */

void mst_jobs_map_print(const struct mst_jobs_map *map, uint32_t count, struct mst_buf *out)
{
    struct printer p = { .map = map,
                         .list = { .now_s = map->head.at_s, .read_later = true },
                         .out = out };
    for (uint32_t i = 0; i < count; i++)
        add_row(&p, map->jobs.v[i]);
    mst_job_list_sort(&p.list);
    mst_buf_printf(out,
                   "The jobs of namespace %.*s as of %s. All times are in UTC.\n"
                   "The pod muster-forecast rewrites this within minutes of a change to these "
                   "jobs.\n"
                   "After %s it is out of date: that pod has then stopped, or cannot write "
                   "here.\n\n",
                   MST_ARG(map->ns), mst_time_text(map->head.at_s, &p.list.arena).p,
                   mst_time_text(map->head.expires_s, &p.list.arena).p);
    print_jobs(&p);
    print_teams(&p);
    if (map->free_gpus.n) {
        mst_buf_text(out, "\nThe cluster's GPUs\n");
        mst_buf_str(out, map->free_gpus);
        mst_buf_text(out, "\nKEPT-IDLE GPUs are reserved for waiting jobs, or their nodes take no "
                          "pods.\nA job can wait beside FREE ones, if they are scattered, their "
                          "nodes do not suit it, or its team may not use them.\n");
    }
    mst_job_list_done(&p.list);
}
