/*
 * ties.c - other orders for units that only their UIDs tell apart, which tend to evict fewer.
 *
 * The fewest victims among equals is a packing problem. The search does not prove it: it tries
 * these orders beside that of the UIDs, and takes the best result.
 */
#include "base/sort.h"
#include "preempt/preempt_internal.h"

double mst_unit_size(const struct mst_preempt *x, const struct mst_unit *unit)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    double size = 0;
    for (uint32_t i = 0; i < unit->n; i++) {
        const struct mst_usage *usage = mst_cluster_usage(c, c->pods.v[unit->pods[i]].usage);
        for (uint32_t k = 0; unit->rows[i] != MST_ROW_NONE && k < usage->amounts.n; k++) {
            const int64_t of = c->nodes.allocatable[usage->amounts.v[k].resource][unit->rows[i]];
            size += of > 0 ? (double)usage->amounts.v[k].amount / (double)of : 0;
        }
    }
    return size;
}

static uint32_t tie_end(const struct mst_preempt *x, const struct mst_units *units, uint32_t from)
{
    uint32_t to = from + 1;
    while (to < units->n && !mst_unit_weigh(x, &units->v[from], &units->v[to]))
        to++;
    return to;
}

/* Some equals stay and others do not, and the choice among them could spare a victim. */
static bool splits_a_tie(const struct mst_preempt *x, const struct mst_choice *choice)
{
    const struct mst_unit *v = choice->units->v;
    uint32_t victims = 0;
    for (uint32_t i = 0; i < choice->units->n; i++)
        victims += choice->evicted[i];
    for (uint32_t i = 1; i < choice->units->n && victims > 1; i++)
        if (choice->evicted[i - 1] != choice->evicted[i] && !mst_unit_weigh(x, &v[i - 1], &v[i]))
            return true;
    return false;
}

struct key {
    uint32_t unit, neighbours;
    uint32_t equals; /* those of the neighbours that tie with it; 0 without a rule */
    double size;
};

static int by_key(const void *a, const void *b, void *ctx)
{
    const struct key *u = a, *v = b;
    const bool *size_first = ctx;
    if (*size_first && u->size != v->size)
        return u->size < v->size ? -1 : 1;
    if (u->equals != v->equals)
        return u->equals > v->equals ? -1 : 1;
    if (u->neighbours != v->neighbours)
        return u->neighbours > v->neighbours ? -1 : 1;
    return (u->size > v->size) - (u->size < v->size);
}

static struct key *keys_of(const struct mst_preempt *x, const struct mst_units *units, bool movable)
{
    struct key *keys = MST_NEW_N(x->arena, struct key, units->n);
    uint32_t *on_row = movable ? MST_NEW_N(x->arena, uint32_t, x->fw->view.nodes->count) : NULL;
    for (uint32_t i = 0; on_row && i < units->n; i++)
        if (units->v[i].rows[0] != MST_ROW_NONE)
            on_row[units->v[i].rows[0]]++;
    for (uint32_t i = 0; i < units->n; i++) {
        const uint32_t row = units->v[i].rows[0];
        keys[i] = (struct key){ i, on_row && row != MST_ROW_NONE ? on_row[row] : 0, 0,
                                mst_unit_size(x, &units->v[i]) };
    }
    return keys;
}

/* Lesser neighbours cannot make up for one more of the equals. `on_row` is zero, and stays so. */
static void count_equals(const struct mst_units *units, uint32_t from, uint32_t to,
                         uint32_t *on_row, struct key *keys)
{
    for (uint32_t i = from; i < to; i++)
        if (units->v[i].rows[0] != MST_ROW_NONE)
            on_row[units->v[i].rows[0]]++;
    for (uint32_t i = from; i < to; i++)
        if (units->v[i].rows[0] != MST_ROW_NONE)
            keys[i].equals = on_row[units->v[i].rows[0]];
    for (uint32_t i = from; i < to; i++)
        if (units->v[i].rows[0] != MST_ROW_NONE)
            on_row[units->v[i].rows[0]] = 0;
}

static bool are_alike(const struct mst_preempt *x, const struct mst_units *units)
{
    const struct mst_pod_row *pods = x->fw->view.cluster->pods.v;
    for (uint32_t i = 0; i < units->n; i++)
        if (units->v[i].n > 1 || pods[units->v[i].pods[0]].usage != pods[units->v[0].pods[0]].usage)
            return false;
    return true;
}

const uint32_t *mst_tie_order(const struct mst_preempt *x, const struct mst_choice *choice,
                              bool movable, bool size_first)
{
    const struct mst_units *units = choice->units;
    if (!splits_a_tie(x, choice) || ((!movable || size_first) && are_alike(x, units)))
        return NULL;
    struct key *keys = keys_of(x, units, movable);
    uint32_t *on_row =
        movable && x->rule ? MST_NEW_N(x->arena, uint32_t, x->fw->view.nodes->count) : NULL;
    for (uint32_t from = 0, to; from < units->n; from = to) {
        to = tie_end(x, units, from);
        if (on_row)
            count_equals(units, from, to, on_row, keys);
        mst_sort(keys + from, to - from, sizeof(*keys), by_key, &size_first);
    }
    uint32_t *order = MST_NEW_N(x->arena, uint32_t, units->n);
    bool differs = false;
    for (uint32_t i = 0; i < units->n; i++) {
        order[i] = keys[i].unit;
        differs |= order[i] != i;
    }
    return differs ? order : NULL;
}
