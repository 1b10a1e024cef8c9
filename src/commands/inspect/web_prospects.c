/*
 * web_prospects.c - the places, causes, starts and risks of the web view's jobs.
 *
 * They are those of `muster jobs`, except where the view has no forecast of its present state:
 * in a report, after a simulated pass, and between two forecasts of a large cluster.
 */
#include "base/sort.h"
#include "inspect/web_explain.h"
#include "inspect/web_json.h"

/* ---- places ---- */

static int by_line_and_place(const void *a, const void *b, void *ctx)
{
    const struct mst_job_row *rows = ctx;
    const uint32_t i = *(const uint32_t *)a, k = *(const uint32_t *)b;
    const struct mst_prospect *x = &rows[i].prospect, *y = &rows[k].prospect;
    const int order = mst_str_cmp(x->team, y->team);
    if (order || x->place == y->place)
        return order ? order : (i > k) - (i < k);
    return x->place < y->place ? -1 : 1;
}

/* The places were counted while jobs still waited that have started since. */
static void close_up_lines(struct mst_job_list *list)
{
    struct mst_job_row *rows = list->rows.v;
    MST_VEC(uint32_t) placed = { 0 };
    for (uint32_t i = 0; i < list->rows.n; i++)
        if (rows[i].prospect.place)
            mst_vec_push(&placed, i);
    mst_sort(placed.v, placed.n, sizeof(*placed.v), by_line_and_place, rows);
    for (uint32_t first = 0, end = 0; first < placed.n; first = end) {
        const struct mst_str team = rows[placed.v[first]].prospect.team;
        while (end < placed.n && mst_str_eq(rows[placed.v[end]].prospect.team, team))
            end++;
        for (uint32_t i = first; i < end; i++) {
            rows[placed.v[i]].prospect.place = i - first + 1;
            rows[placed.v[i]].prospect.of = end - first;
        }
    }
    mst_vec_done(&placed);
}

/* A simulation ends without a forecast, so only team queues give places. */
static void take_team_places(struct mst_job_list *list)
{
    MST_AUTO(mst_map) places = { 0 };
    MST_EACH_ITEM (position, list->diagnosis->positions) {
        const uint32_t slot = mst_entity_slot(position->entity);
        mst_map_set(&places, MST_KEY(slot), position->position);
    }
    MST_EACH_ITEM (row, list->rows) {
        if (row->entity.row == MST_ROW_NONE)
            continue;
        const uint32_t slot = mst_entity_slot(row->entity);
        uint64_t place = 0;
        (void)mst_map_get(&places, MST_KEY(slot), &place);
        row->prospect.place = (uint32_t)place;
    }
}

/* ---- from an earlier forecast ---- */

static struct mst_str key_of(const struct mst_job_row *row, struct mst_arena *arena)
{
    return mst_arena_printf(arena, "%.*s/%.*s", MST_ARG(row->ns), MST_ARG(row->job));
}

/* Returns the earlier row of each row, or NULL for a new job. */
static const struct mst_job_row **match_rows(const struct mst_job_list *list,
                                             const struct mst_job_list *earlier,
                                             struct mst_arena *arena)
{
    MST_AUTO(mst_map) by_key = { 0 };
    const struct mst_job_row **matches =
        MST_NEW_N(arena, const struct mst_job_row *, list->rows.n + 1);
    MST_EACH_ITEM (row, earlier->rows)
        mst_map_set(&by_key, key_of(row, arena), (uintptr_t)row);
    for (uint32_t i = 0; i < list->rows.n; i++)
        matches[i] = mst_map_get_ptr(&by_key, key_of(&list->rows.v[i], arena));
    return matches;
}

/* The start of the wait tells a job from an earlier one of its name. */
static bool waits_as_before(const struct mst_job_row *row, const struct mst_job_row *before)
{
    return before && row->entity.row != MST_ROW_NONE && before->waiting && !row->blocked &&
           !before->blocked && row->state == before->state &&
           row->waits_since_s == before->waits_since_s;
}

static void carry_over(const struct mst_web_model *m, struct mst_job_list *list)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_job_row **before = match_rows(list, m->earlier, &arena);
    for (uint32_t i = 0; i < list->rows.n; i++) {
        struct mst_job_row *row = &list->rows.v[i];
        if (before[i] && row->started_s && row->started_s == before[i]->started_s)
            row->risk = before[i]->risk;
        if (!waits_as_before(row, before[i]))
            continue;
        row->prospect = before[i]->prospect;
        row->sentence = before[i]->sentence;
        row->note = before[i]->note;
        const struct mst_web_question q =
            mst_web_question_of(list->diagnosis, (struct mst_web_subject){ .entity = row->entity });
        mst_map_set(m->ret_carried, mst_web_id(q.kind, q.ns, q.name, &arena), 0);
    }
}

void mst_web_add_prospects(const struct mst_web_model *m, struct mst_job_list *list)
{
    struct mst_diagnosis *d = list->diagnosis;
    if (m->mode == MST_WEB_SIMULATION) {
        take_team_places(list);
        mst_job_list_add_causes(list, MST_TRIALS_MAX);
    } else if (m->earlier) {
        mst_job_list_add_risks(list);
        carry_over(m, list);
        mst_job_list_add_causes(list, MST_TRIALS_MAX);
    } else {
        if (d->cluster->nodes.count)
            mst_job_list_forecast(list, mst_diagnosis_starts(d));
        else
            mst_job_list_read_events(list);
        mst_job_list_add_risks(list);
    }
    if (m->mode != MST_WEB_CLUSTER || m->earlier)
        close_up_lines(list);
    mst_diagnosis_attempt(d);
}
