/*
 * shortlist.c - the few nodes on which a small group looks for victims first, in profile muster.
 *
 * Counts tell how important a node's victims are at least, if one member is to fit there. A result
 * on the cheapest nodes stands if no other node could do with less important victims.
 */
#include "base/sort.h"
#include "preempt/domain_choice.h"

enum { MEMBERS_MAX = 64, NODES_PER_MEMBER = 4 };
enum { UNITS_MIN = 96 }; /* improve.c would begin to backtrack over a much shorter list. */

/* Returns false unless counts on a node tell what any member needs there. */
static bool begin(struct mst_domain_bounder *b, const struct mst_preempt *x,
                  const struct mst_preempting_group *g)
{
    return x->fw->view.behaviour.improve_victims && x->fw->preemption.improve &&
           g->attempt->member_count <= MEMBERS_MAX && !g->attempt->child_count &&
           !mst_has_domain_choice(g) && mst_eligible_rows(x, g) &&
           mst_domain_bounder_init(b, x, g) && b->need.covers_all;
}

const bool *mst_sampled_rows(const struct mst_preempt *x, const struct mst_preempting_group *g,
                             const bool *rows)
{
    struct mst_cluster *c = x->fw->view.cluster;
    const uint32_t n = c->nodes.count;
    MST_AUTO(mst_domain_bounder) b = { 0 };
    if (g->attempt->member_count != 1 || mst_candidates_wanted(x->fw, n) == n ||
        (rows && !memchr(rows, 1, n)) || !begin(&b, x, g))
        return NULL;
    const uint32_t *order = mst_evals_list_order(x->evals, &c->nodes);
    const uint32_t wanted = mst_candidates_wanted(x->fw, mst_need_allowed_count(&b.need));
    bool *sample = MST_NEW_N(x->arena, bool, n);
    uint32_t found = 0;
    b.need.preempts = true;
    for (uint32_t i = 0; i < n && found < wanted; i++) {
        const uint32_t row = order[i];
        sample[row] = (!rows || rows[row]) && mst_need_room(&b.need, c, row, NULL, 0);
        found += sample[row];
    }
    if (found < wanted)
        return NULL;
    uint32_t *clearing = NULL;
    for (uint32_t i = mst_clearing_rows(x, b.need.pod, wanted, NULL, &clearing); i-- > 0;)
        sample[clearing[i]] |= mst_need_allows(&b.need, clearing[i]);
    return sample;
}

struct offer {
    uint32_t row, unit_count;
    struct mst_units victims;
};

static int by_victims(const void *a, const void *b, void *x)
{
    const struct offer *u = a, *v = b;
    return mst_victims_compare(x, MST_ORDER_IMPORTANCE, &u->victims, &v->victims);
}

bool mst_shortlist_of(const struct mst_preempt *x, const struct mst_preempting_group *g,
                      const struct mst_units *units, struct mst_shortlist *out)
{
    MST_AUTO(mst_domain_bounder) b = { 0 };
    if (units->n <= 2 * UNITS_MIN || x->fw->preemption.smallest || !begin(&b, x, g))
        return false;
    const uint32_t n = x->fw->view.nodes->count;
    struct mst_units *lists = MST_NEW_N(x->arena, struct mst_units, n);
    struct mst_units **of_row = MST_NEW_N(x->arena, struct mst_units *, n);
    for (uint32_t row = 0; row < n; row++)
        of_row[row] = &lists[row];
    mst_units_distribute(x, units, of_row);
    struct offer *offers = mst_arena_alloc(x->arena, n * sizeof(*offers));
    uint32_t count = 0, taken = 0;
    for (uint32_t row = 0; row < n; row++) {
        offers[count] = (struct offer){ row, of_row[row]->n, *of_row[row] };
        count += of_row[row]->n && mst_row_least_victims(&b, row, &offers[count].victims);
        of_row[row] = NULL;
    }
    mst_sort(offers, count, sizeof(*offers), by_victims, (void *)x);
    *out = (struct mst_shortlist){ 0 };
    const uint32_t nodes_min = NODES_PER_MEMBER * g->attempt->member_count;
    for (uint32_t sum = 0; taken < count && (sum < UNITS_MIN || taken < nodes_min); taken++) {
        of_row[offers[taken].row] = &out->units;
        sum += offers[taken].unit_count;
    }
    mst_units_distribute(x, units, of_row);
    out->next = taken < count ? &offers[taken].victims : NULL;
    return taken > 0;
}

bool mst_shortlist_suffices(const struct mst_preempt *x, const struct mst_shortlist *list,
                            const struct mst_units *victims)
{
    return !list->next || !victims->n ||
           (list->next->n && mst_unit_weigh(x, list->next->v, victims->v) <= 0);
}
