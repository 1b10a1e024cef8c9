/*
 * search.h - finds a placement that the greedy pass missed, or proves that there is none.
 *
 * It honours required domains, but ignores scores, compact placement, preferred levels and index
 * order. It does not choose among volumes, and skips groups that an extender filters or scores. One
 * search gets searchBudget steps, and at most half of what the attempt has left. A large group with
 * required affinity or spreading among its members can exhaust that in every attempt.
 */
#ifndef MST_SEARCH_H
#define MST_SEARCH_H

#include "placement/placement.h"

/*
 * `t` is a root whose greedy attempt failed and was rolled back. Sets t->search. If the result is
 * MST_SEARCH_PLACED the members are assumed and `t` is a success; otherwise the rest of `t` stays.
 */
void mst_search(const struct mst_placer *placer, struct mst_group_try *t, struct mst_scope scope);

#endif
