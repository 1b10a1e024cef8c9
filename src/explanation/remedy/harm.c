/*
 * harm.c - the order of remedies: the user's own change or a wait, a repair, the user's own work,
 * new nodes, and last the work of other people.
 *
 * Not here: whose work that is (actors.c), or the order within a rank (mst_fix_kind).
 */
#include "remedy/remedy.h"

typedef enum { OWN_CHANGE, REPAIR, OWN_WORK, PURCHASE, WORK_OF_COLLEAGUE, WORK_OF_OTHER_TEAM } harm;
/* The order among equally harmful remedies. */
typedef enum { DECLARATION, FORECAST, OTHER, STEPS } step;

static harm harm_of(const struct mst_fix *fix, bool waits)
{
    if (fix->harms_others)
        return fix->owner == MST_OWNER_OTHER_TEAM ? WORK_OF_OTHER_TEAM : WORK_OF_COLLEAGUE;
    if (!waits) /* The user's change may be drastic then, as doing without GPUs is. */
        return OWN_CHANGE;
    if (fix->kind >= MST_FIX_NODES && fix->kind <= MST_FIX_LARGER_NODES)
        return PURCHASE;
    if (fix->loses_work && !fix->pays_off)
        return OWN_WORK;
    return mst_fix_actor(fix) == MST_ACTOR_USER ? OWN_CHANGE : REPAIR;
}

static uint32_t rank_of(const struct mst_fix *fix, bool waits)
{
    step at = OTHER;
    if (fix->wait_s.set)
        at = fix->kind == MST_FIX_USER ? DECLARATION : FORECAST;
    else if (waits && fix->kind == MST_FIX_RUNTIME && fix->changes.n == 1)
        at = DECLARATION;
    return harm_of(fix, waits) * STEPS + at;
}

void mst_fixes_weigh(mst_fixes fixes, double gpus, int64_t wait_s)
{
    MST_EACH_ITEM (fix, fixes)
        fix->pays_off = fix->lost_gpu_s < gpus * (double)(wait_s - fix->wait_s.value);
}

bool mst_fixes_need_wait(mst_fixes fixes)
{
    bool first = true;
    MST_EACH_ITEM (fix, fixes) {
        if (mst_fix_only_awaits_jobs(fix))
            continue;
        const harm level = harm_of(fix, true);
        if (level == OWN_WORK || (first && level > OWN_WORK))
            return true;
        first = false;
    }
    return false;
}

void mst_fixes_sort(mst_fixes fixes, bool waits)
{
    const uint32_t first = mst_fixes_correct_mistake(fixes);
    for (uint32_t i = first; i < fixes.n; i++) {
        const struct mst_fix fix = fixes.v[i];
        uint32_t at = i;
        for (; at > first && rank_of(&fix, waits) < rank_of(&fixes.v[at - 1], waits); at--)
            fixes.v[at] = fixes.v[at - 1];
        fixes.v[at] = fix;
    }
}
