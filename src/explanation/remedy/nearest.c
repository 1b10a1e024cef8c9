/*
 * nearest.c - see nearest.h.
 */
#include "remedy/nearest.h"

#include "api/api.h"

static bool equal_but_for_case(struct mst_str a, struct mst_str b)
{
    size_t i = 0;
    while (a.n == b.n && i < a.n && (a.p[i] | ' ') == (b.p[i] | ' '))
        i++;
    return a.n == b.n && i == a.n;
}

bool mst_nearest_consider(struct mst_nearest *n, struct mst_str candidate)
{
    if (!candidate.n || candidate.p == n->best.p)
        return false;
    const uint32_t max = (uint32_t)MST_MIN(mst_str_after_slash(n->given).n / 3, (size_t)2);
    const uint32_t distance =
        equal_but_for_case(n->given, candidate) ? 0 : mst_edit_distance(n->given, candidate, max);
    if (distance > max &&
        !equal_but_for_case(mst_str_after_slash(n->given), mst_str_after_slash(candidate)))
        return false;
    if (n->best.p && distance <= n->distance)
        n->tied = distance == n->distance;
    if (n->best.p &&
        (distance != n->distance ? distance > n->distance : mst_str_cmp(candidate, n->best) >= 0))
        return false;
    n->best = candidate;
    n->distance = distance;
    return true;
}
