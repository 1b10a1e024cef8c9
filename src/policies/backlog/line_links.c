/*
 * line_links.c - the order within a line (line.h).
 *
 * The jobs of one user form a strand, which stays sorted whatever the users run. So a new order of
 * users only moves the best strand to the front.
 */
#include "backlog/backlog_internal.h"
#include "base/sort.h"

static struct mst_strand *strand_of(const struct mst_line *line, mst_sym user)
{
    for (uint32_t i = 0; i < line->strands.n; i++)
        if (line->strands.v[i].user == user)
            return &line->strands.v[i];
    return NULL;
}

/* Either may be NULL, which stands for that end of the line. */
static void join_up(struct mst_line *line, struct mst_waiter *ahead, struct mst_waiter *behind)
{
    if (ahead)
        ahead->place.behind = behind;
    else
        line->first = behind;
    if (behind)
        behind->place.ahead = ahead;
    else
        line->last = ahead;
}

static void promote_if_ahead(const struct mst_queue *queue, struct mst_line *line,
                             const struct mst_strand *strand)
{
    if (!mst_queue_before_in_team(queue, strand->first->entity, line->first->entity))
        return;
    join_up(line, strand->first->place.ahead, strand->last->place.behind);
    join_up(line, strand->last, line->first);
    join_up(line, NULL, strand->first);
}

void mst_line_elect(const struct mst_queue *queue, struct mst_line *line)
{
    for (uint32_t i = 0; line->strands.n > 1 && i < line->strands.n; i++)
        promote_if_ahead(queue, line, &line->strands.v[i]);
}

/* A job is usually new, or returns to the front. */
void mst_line_link(const struct mst_queue *queue, struct mst_line *line, struct mst_waiter *w)
{
    const struct mst_turn turn = mst_queue_turn(queue, w->entity);
    w->place.line = line;
    w->place.user = mst_turn_user_name(&turn);
    struct mst_strand *strand = strand_of(line, w->place.user);
    struct mst_waiter *ahead = line->last;
    if (!strand) {
        mst_vec_push(&line->strands, (struct mst_strand){ w->place.user, w, w });
        strand = &line->strands.v[line->strands.n - 1];
    } else if (mst_queue_before(queue, w->entity, strand->first->entity)) {
        ahead = strand->first->place.ahead;
        strand->first = w;
    } else {
        for (ahead = strand->last; mst_queue_before(queue, w->entity, ahead->entity);)
            ahead = ahead->place.ahead;
        if (ahead == strand->last)
            strand->last = w;
    }
    join_up(line, w, ahead ? ahead->place.behind : line->first);
    join_up(line, ahead, w);
    if (strand->first == w)
        promote_if_ahead(queue, line, strand);
}

void mst_line_unlink(struct mst_line *line, struct mst_waiter *w)
{
    struct mst_strand *strand = strand_of(line, w->place.user);
    mst_assert(strand);
    if (strand->first == strand->last)
        *strand = line->strands.v[--line->strands.n];
    else if (strand->first == w)
        strand->first = w->place.behind;
    else if (strand->last == w)
        strand->last = w->place.ahead;
    join_up(line, w->place.ahead, w->place.behind);
    w->place.line = NULL;
    w->place.ahead = w->place.behind = NULL;
}

static int by_turn(const void *a, const void *b, void *queue)
{
    const struct mst_waiter *const *x = a, *const *y = b;
    return mst_queue_before(queue, (*x)->entity, (*y)->entity) ? -1 : 1;
}

void mst_waiters_sort(struct mst_queue *queue, struct mst_waiter **waiters, uint32_t count)
{
    mst_sort(waiters, count, sizeof(struct mst_waiter *), by_turn, queue);
}

void mst_line_sort(struct mst_queue *queue, struct mst_line *line)
{
    MST_VEC(struct mst_waiter *) all = { 0 };
    for (struct mst_waiter *w = line->first; w; w = w->place.behind)
        mst_vec_push(&all, w);
    mst_waiters_sort(queue, all.v, all.n);
    line->first = line->last = NULL;
    line->strands.n = 0;
    MST_EACH_ITEM (w, all)
        mst_line_link(queue, line, *w);
    mst_vec_done(&all);
}

void mst_line_free(struct mst_line *line)
{
    if (line)
        mst_vec_done(&line->strands);
    mst_free(line);
}
