/*
 * event_turns.c - see event_turns.h.
 */
#include "writer/event_turns.h"

struct mst_job_events {
    struct mst_record_list list;
    int64_t turn; /* The lowest is next. */
};

/* Makes the two neighbours. NULL stands for the list's end on that side. */
static void join(struct mst_record_list *list, struct mst_record *left, struct mst_record *right)
{
    if (left)
        left->next = right;
    else
        list->first = right;
    if (right)
        right->before = left;
    else
        list->last = left;
}

void mst_record_link(struct mst_record *r, struct mst_record_list *list, bool front)
{
    mst_assert(!r->list);
    r->list = list;
    struct mst_record *left = front ? NULL : list->last;
    struct mst_record *right = front ? list->first : NULL;
    join(list, left, r);
    join(list, r, right);
    list->n++;
}

void mst_record_unlink(struct mst_record *r)
{
    struct mst_record_list *list = r->list;
    join(list, r->before, r->next);
    list->n--;
    r->list = NULL;
}

static bool goes_before(const void *ctx, uint32_t a, uint32_t b)
{
    const struct mst_event_turns *turns = ctx;
    return turns->jobs.v[a]->turn < turns->jobs.v[b]->turn;
}

static bool is_longer(const void *ctx, uint32_t a, uint32_t b)
{
    const struct mst_event_turns *turns = ctx;
    const uint32_t x = turns->jobs.v[a]->list.n, y = turns->jobs.v[b]->list.n;
    return x != y ? x > y : goes_before(ctx, a, b);
}

void mst_event_turns_init(struct mst_event_turns *turns)
{
    *turns = (struct mst_event_turns){ .by_turn = { .before = goes_before, .ctx = turns },
                                       .by_length = { .before = is_longer, .ctx = turns } };
}

void mst_event_turns_done(struct mst_event_turns *turns)
{
    mst_assert(!turns->count);
    MST_EACH_ITEM (job, turns->jobs)
        mst_free(*job);
    mst_vec_done(&turns->jobs);
    mst_vec_done(&turns->unused);
    mst_map_done(&turns->id_of_job);
    mst_heap_done(&turns->by_turn);
    mst_heap_done(&turns->by_length);
}

/* A job without waiting Events joins at the back. */
static uint32_t id_of(struct mst_event_turns *turns, uint64_t job)
{
    uint64_t id;
    if (mst_map_get(&turns->id_of_job, MST_KEY(job), &id))
        return (uint32_t)id;
    if (!turns->unused.n) {
        mst_vec_push(&turns->unused, turns->jobs.n);
        mst_vec_push(&turns->jobs, mst_calloc(1, sizeof(struct mst_job_events)));
    }
    id = turns->unused.v[--turns->unused.n];
    mst_map_set(&turns->id_of_job, MST_KEY(job), id);
    turns->jobs.v[id]->turn = ++turns->clock;
    return (uint32_t)id;
}

static void sort_in(struct mst_event_turns *turns, uint32_t id)
{
    mst_heap_put(&turns->by_turn, id);
    mst_heap_put(&turns->by_length, id);
}

void mst_event_turns_add(struct mst_event_turns *turns, struct mst_record *r, bool front)
{
    const uint32_t id = id_of(turns, r->job);
    if (front)
        turns->jobs.v[id]->turn = -++turns->clock;
    mst_record_link(r, &turns->jobs.v[id]->list, front);
    turns->count++;
    sort_in(turns, id);
}

static struct mst_record *take_first(struct mst_event_turns *turns, uint32_t id)
{
    struct mst_record *r = turns->jobs.v[id]->list.first;
    mst_record_unlink(r);
    turns->count--;
    if (turns->jobs.v[id]->list.n) {
        sort_in(turns, id);
        return r;
    }
    (void)mst_heap_remove(&turns->by_turn, id);
    (void)mst_heap_remove(&turns->by_length, id);
    mst_map_delete(&turns->id_of_job, MST_KEY(r->job));
    mst_vec_push(&turns->unused, id);
    return r;
}

struct mst_record *mst_event_turns_take_next(struct mst_event_turns *turns)
{
    const uint32_t id = mst_heap_top(&turns->by_turn);
    turns->jobs.v[id]->turn = ++turns->clock;
    return take_first(turns, id);
}

struct mst_record *mst_event_turns_take_surplus(struct mst_event_turns *turns)
{
    return take_first(turns, mst_heap_top(&turns->by_length));
}
