/*
 * allocation.h - allocations of GPU hours: their periods, what the teams have spent, and the edits
 * of the tree that follow from that.
 *
 * The leader derives the spending from the accounts that it has stored, and publishes it as the key
 * MST_QUEUE_SPENDING_KEY, from which every scheduler and command then decides:
 *
 *     {"from":TIME,"recentFrom":TIME,"until":TIME,"parents":{"QUEUE":"PARENT"},
 *      "held":[["TEAM","POOL",MILLI_GPUS]],"teams":{"TEAM":{"POOL":[SECONDS,RECENT]}}}
 *
 * A TIME is in Unix seconds. SECONDS are GPU seconds since `from`, when the period began, and
 * RECENT those since `recentFrom`. A POOL may be a GPU model instead, and is "" if it is unknown.
 * `held` is what the teams had at `until`. Release 0.13.0 neither writes nor reads it or `parents`.
 *
 * Invariants: a spent queue differs from an unspent one only in `closed` or `priority`.
 */
#ifndef MST_TEAMS_ALLOCATION_H
#define MST_TEAMS_ALLOCATION_H

#include "codec/json.h"
#include "teams/tree.h"

/* Returns the first second of the month of UTC. */
int64_t mst_month_start(int64_t unix_s);
int64_t mst_month_after(int64_t month_s);

/* ---- periods ---- */

typedef enum : uint8_t { MST_PERIOD_YEAR, MST_PERIOD_QUARTER, MST_PERIOD_MONTH } mst_period_kind;

/* Zero-initialised, they are the defaults. */
struct mst_allocation_terms {
    mst_period_kind period;
    uint8_t first_month;                  /* of the year; 0: January */
    const struct mst_value *pool_weights; /* an object of numbers, or NULL */
};

/* The end is not part of it. */
struct mst_period {
    int64_t from_s, until_s;
};

struct mst_period mst_period_at(const struct mst_allocation_terms *terms, int64_t unix_s);
/* Returns false unless the value is a number from 0 to `max`. It may be a string, as in "1.5". */
bool mst_plain_number(const struct mst_value *value, double max, double *out);
constexpr double MST_POOL_WEIGHT_MAX = 1000;
/* Returns 1 for a pool that the terms do not name. */
double mst_pool_weight(const struct mst_allocation_terms *terms, struct mst_str pool);
/* Takes `pool_weights` or any other value. The result is an object that borrows nothing. */
const struct mst_value *mst_weights_copy(const struct mst_value *weights, struct mst_arena *arena);
/* Returns "an hour counts as 2.5 on H100, and otherwise as 1", or an empty text without weights. */
struct mst_str mst_weights_text(const struct mst_value *weights, struct mst_arena *arena);

/* ---- parents ---- */

/*
 * A map of parents leads from the symbol of a queue to that of the last parent that it has had, so
 * that the hours of a removed queue stay with its department. A damaged one may have cycles.
 */

/* Returns MST_SYM_NONE for a queue at the top, and for an unknown one. */
mst_sym mst_last_parent(const struct mst_map *parents, mst_sym queue);
/* Enters the queues of the tree, and keeps all others. Returns whether that has changed the map. */
bool mst_parents_note(struct mst_map *parents, const struct mst_team_tree *tree);
/* Takes an object. Returns false if it is damaged. */
bool mst_parents_read(struct mst_syms *syms, const struct mst_value *object, struct mst_map *out);
/* Writes the first entries, until they take `bytes`. */
void mst_parents_write(const struct mst_syms *syms, const struct mst_map *parents, size_t bytes,
                       struct mst_json_writer *w);

/* ---- spending ---- */

struct mst_spent_row {
    mst_sym team, pool;
    double seconds, recent_seconds;
    double held_gpus;
};

/* Zero-initialised, it is unknown, and nothing is spent. */
struct mst_spending {
    int64_t from_s, recent_from_s, until_s;
    MST_VEC(struct mst_spent_row) rows;
    struct mst_map places; /* in `rows`, by team and pool */
    struct mst_map parents;
};

void mst_spending_done(struct mst_spending *spending);
/* Adds the row if it is missing. The pointer is valid until the next call. */
struct mst_spent_row *mst_spending_row(struct mst_spending *spending, mst_sym team, mst_sym pool);
/* Replaces `out`, which is unknown if the text is absent or damaged. */
void mst_spending_read(struct mst_syms *syms, struct mst_str text, struct mst_spending *out);
void mst_spending_write(const struct mst_syms *syms, const struct mst_spending *spending,
                        struct mst_buf *out);
/* Writes the body of an apply that sets only that key. */
void mst_spending_publication(const struct mst_syms *syms, const struct mst_spending *spending,
                              struct mst_buf *out);

/* ---- queues ---- */

/* What a queue and those below it have used in the period, in weighted GPU seconds. */
struct mst_allocation_use {
    double seconds;
    double recent_rate, present_rate; /* in each second */
};

/* All that decides which queues are spent. */
struct mst_allocation_state {
    struct mst_allocation_terms terms;
    struct mst_spending spending;
    struct mst_period period; /* the present one */
};

/*
 * Returns one for each team. Spending of another period counts only for the rates, and that of a
 * removed queue for the nearest of its former ancestors that remains. O(rows).
 */
struct mst_allocation_use *mst_allocation_uses(const struct mst_team_tree *tree,
                                               const struct mst_allocation_state *state,
                                               struct mst_arena *arena);
bool mst_allocation_is_spent(const struct mst_team *team, struct mst_allocation_use use,
                             const struct mst_allocation_state *state);
/* Returns when the allocation runs out at the higher of both rates; 0 if it is spent, or lasts. */
int64_t mst_allocation_end(const struct mst_team *team, struct mst_allocation_use use,
                           const struct mst_allocation_state *state);

/* What is left to a queue under one allocation, or under all those on its path. */
struct mst_hours_left {
    uint32_t team; /* whose allocation binds first; MST_TEAM_ROOT: there is none */
    bool spent, closes;
    double left_s;
    int64_t end_s; /* see mst_allocation_end */
};

/* Takes the outlook of a queue's parent, and that of the queue's own allocation. */
struct mst_hours_left mst_hours_left_below(struct mst_hours_left above, struct mst_hours_left own);

/* Marks the spent queues of a new tree, and closes them or lowers their priority. */
void mst_allocations_apply(struct mst_team_tree *tree, const struct mst_allocation_state *state);
/* Returns whether that would now give the same result. */
bool mst_allocations_hold(const struct mst_team_tree *tree,
                          const struct mst_allocation_state *state);

/* Returns the topmost queue on the leaf's path that is spent in this way, or MST_TEAM_NONE. */
uint32_t mst_spent_above(const struct mst_team_tree *tree, uint32_t leaf, bool closes);
/* For a spent queue: `queue "a" has spent its allocation of 9 GPU hours, which renews on DATE`. */
struct mst_str mst_spent_text(const struct mst_team_tree *tree, uint32_t team,
                              struct mst_arena *arena);

#endif
