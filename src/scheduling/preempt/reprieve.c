/*
 * reprieve.c - one greedy pass that reprieves units, and knows the minimums of their gangs.
 *
 * A gang's minimum is reprieved as one step, from whichever members fit; its spare members come
 * after everything else of their priority. If the minimum of a gang that goes whole does not fit,
 * none of its members stays, and the units after it can use their capacity.
 */
#include "base/sort.h"
#include "preempt/preempt_internal.h"

#define END UINT32_MAX

struct pass {
    const struct mst_preempt *x;
    const struct mst_unit *v;
    uint32_t n;
    const struct mst_reprieval *how;
    bool *evicted, *tried; /* [unit] */
    uint32_t *next;        /* [unit]: of the same minimum */
};

static bool try_unit(struct pass *p, uint32_t i)
{
    if (!p->tried[i] && p->how->keep(p->how->ctx, &p->v[i])) {
        p->evicted[i] = false;
        mst_minimums_count(&p->v[i], +1);
    }
    p->tried[i] = true;
    return !p->evicted[i];
}

/* ---- one minimum; MST_MINIMUM_DEPTH_MAX bounds the depth ---- */

/* tidy: allow recursion: see above */
static bool keep_all(struct pass *p, const struct mst_minimum *m)
{
    bool all = true;
    for (uint32_t i = m->first_unit; i != END && all; i = p->next[i])
        all = try_unit(p, i);
    for (const struct mst_minimum *child = m->first_child; child && all; child = child->next)
        all = keep_all(p, child);
    return all;
}

/* tidy: allow recursion: see above */
static void drop_all(struct pass *p, const struct mst_minimum *m)
{
    mst_assert(p->how->drop); /* it may be missing only if `keep` never refuses */
    for (uint32_t i = m->first_unit; i != END; i = p->next[i]) {
        if (!p->evicted[i]) {
            p->how->drop(p->how->ctx, &p->v[i]);
            mst_minimums_count(&p->v[i], -1);
        }
        p->evicted[i] = p->tried[i] = true;
    }
    for (const struct mst_minimum *child = m->first_child; child; child = child->next)
        drop_all(p, child);
}

/* tidy: allow recursion: see above */
static void secure(struct pass *p, struct mst_minimum *m)
{
    if (m->visited || m->excess >= 0)
        return;
    m->visited = true;
    for (uint32_t i = m->first_unit; i != END && m->excess < 0; i = p->next[i])
        if (p->v[i].counts)
            (void)try_unit(p, i);
    for (struct mst_minimum *child = m->first_child; child && m->excess < 0; child = child->next)
        secure(p, child);
    /* A gang that was short before stays if it loses nobody. */
    if (m->excess < 0 && m->goes_whole && !keep_all(p, m))
        drop_all(p, m);
}

/* ---- beginning and end ---- */

static int by_size(const void *a, const void *b, void *ctx)
{
    const double *size = ctx, u = size[*(const uint32_t *)a], v = size[*(const uint32_t *)b];
    return (u > v) - (u < v);
}

/* Lists the units of each minimum, the smallest first: so the most of them fit. */
static void begin(struct pass *p)
{
    struct mst_arena *arena = p->x->arena;
    uint32_t *linked = MST_NEW_N(arena, uint32_t, p->n), count = 0;
    double *size = MST_NEW_N(arena, double, p->n);
    p->tried = MST_NEW_N(arena, bool, p->n);
    p->next = MST_NEW_N(arena, uint32_t, p->n);
    for (uint32_t i = 0; i < p->n; i++) {
        p->evicted[i] = true;
        if (!p->v[i].minimum)
            continue;
        linked[count++] = i;
        size[i] = mst_unit_size(p->x, &p->v[i]);
        mst_minimums_count(&p->v[i], -1);
    }
    mst_sort(linked, count, sizeof(*linked), by_size, size);
    while (count-- > 0) {
        struct mst_minimum *m = p->v[linked[count]].minimum;
        p->next[linked[count]] = m->first_unit;
        m->first_unit = linked[count];
    }
}

static void unmark(const struct pass *p)
{
    for (uint32_t i = 0; i < p->n; i++)
        for (struct mst_minimum *m = p->v[i].minimum; m; m = m->parent) {
            m->first_unit = END;
            m->visited = m->listed = false;
        }
}

static void end(struct pass *p)
{
    for (uint32_t i = 0; i < p->n; i++)
        if (p->evicted[i])
            mst_minimums_count(&p->v[i], +1);
    unmark(p);
}

/* ---- the order ---- */

static void secure_protected(struct pass *p)
{
    for (uint32_t i = 0; i < p->n; i++)
        for (struct mst_minimum *m = p->v[i].minimum; m; m = m->parent)
            if (mst_minimum_protected(p->x, m))
                secure(p, m);
}

/* What would be lost with the minimum of a gang. */
struct core {
    struct mst_unit unit;
    struct mst_minimum *minimum;
};

static int by_importance(const void *a, const void *b, void *x)
{
    return mst_unit_compare(x, &((const struct core *)a)->unit, &((const struct core *)b)->unit);
}

/* One for each gang with a unit in [from, to), the most important first. */
static uint32_t list_cores(struct pass *p, uint32_t from, uint32_t to, struct core *out)
{
    uint32_t count = 0;
    for (uint32_t i = from; i < to; i++) {
        struct mst_minimum *m = p->v[i].minimum;
        while (m && m->parent && m->goes_whole)
            m = m->parent;
        if (!m || m->listed)
            continue;
        m->listed = true;
        out[count] = (struct core){ m->goes_whole ? *mst_minimum_whole(p->x, m) : p->v[i], m };
        out[count++].unit.spare = false;
    }
    mst_sort(out, count, sizeof(*out), by_importance, (void *)p->x);
    return count;
}

/* tidy: allow recursion: MST_MINIMUM_DEPTH_MAX bounds the depth */
static void secure_path(struct pass *p, struct mst_minimum *m)
{
    if (m->parent && m->goes_whole)
        secure_path(p, m->parent);
    secure(p, m);
}

/* The units [from, to), which have one priority and are all stuck or all not. */
static void reprieve_level(struct pass *p, uint32_t from, uint32_t to)
{
    struct core *cores = MST_NEW_N(p->x->arena, struct core, to - from);
    const uint32_t count = list_cores(p, from, to, cores);
    uint32_t done = 0;
    for (uint32_t i = from; i < to; i++) {
        if (p->v[i].minimum)
            continue;
        while (!p->how->minimums_last && done < count &&
               mst_unit_compare(p->x, &cores[done].unit, &p->v[i]) < 0)
            secure(p, cores[done++].minimum);
        (void)try_unit(p, i);
    }
    while (done < count)
        secure(p, cores[done++].minimum);
    for (uint32_t i = from; i < to; i++)
        if (p->v[i].minimum) {
            secure_path(p, p->v[i].minimum);
            (void)try_unit(p, i);
        }
}

void mst_units_reprieve(const struct mst_preempt *x, const struct mst_units *units,
                        const struct mst_reprieval *how, bool *evicted)
{
    if (!mst_units_linked(units)) {
        for (uint32_t i = 0; i < units->n; i++)
            evicted[i] = !how->keep(how->ctx, &units->v[i]);
        return;
    }
    struct pass p = { .x = x, .v = units->v, .n = units->n, .how = how, .evicted = evicted };
    begin(&p);
    secure_protected(&p);
    for (uint32_t from = 0, to = 0; from < p.n; from = to) {
        while (to < p.n && p.v[to].priority == p.v[from].priority &&
               p.v[to].stuck == p.v[from].stuck)
            to++;
        reprieve_level(&p, from, to);
    }
    end(&p);
}

static bool keep_anyway(void *ctx, const struct mst_unit *unit)
{
    (void)ctx;
    (void)unit;
    return true;
}

void mst_units_exclude_protected(const struct mst_preempt *x, struct mst_units *units)
{
    const struct mst_reprieval how = { .keep = keep_anyway };
    struct pass p = { .x = x, .v = units->v, .n = units->n, .how = &how };
    p.evicted = MST_NEW_N(x->arena, bool, p.n);
    begin(&p);
    secure_protected(&p);
    end(&p);
    *units = mst_choice_victims(x, &(struct mst_choice){ .units = units, .evicted = p.evicted });
}
