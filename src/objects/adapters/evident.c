/*
 * evident.c - spares a job that evidence would make a gang, but that already runs in part.
 *
 * Nobody asked for that gang. It could be released as Broken or preempted whole, and its pending
 * pods would wait for each other.
 *
 * muster can find such a job after an upgrade, for example. The evidence counts once the job is
 * whole, its JobSet restarts, or none of its pods runs or has succeeded. Until then its pods start
 * as they fit.
 *
 * Invariants: a run is judged at its first layout, so a gang that is being bound or that loses a
 *             member stays one.
 */
#include "adapters/store_internal.h"

bool mst_gang_started_in_part(struct mst_foreign_gang *gang, struct mst_layout *l, bool of_jobs,
                              int64_t late, bool grouped)
{
    const uint64_t run = l->newest->owner | 1;
    if (gang->judged_run == run && !gang->started_in_part)
        return false;
    int64_t bound = 0, pending = 0, succeeded = 0, leaving = 0;
    bool was_gang = false, works = false;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        if (m->owner != l->newest->owner)
            continue;
        /* Reserved proves nothing, because a standalone pod gets it too. */
        was_gang |=
            m->had_hold || m->carried[MST_CARRIED_PLACEHOLDERS] || m->carried[MST_CARRIED_HEALTHY];
        leaving += m->deleting && m->bound;
        works |= m->succeeded || (m->bound && !m->deleting && (m->works || !m->ray_head));
        if (!m->deleting)
            *(m->succeeded ? &succeeded : m->bound ? &bound : &pending) += 1;
    }
    if (bound && !pending) /* The job ran whole until a drain began. */
        bound += leaving;
    /*
     * A condition shows that an earlier scheduler treated it as a gang. A Ray head alone is no part
     * of a run, since it outlives its evicted workers (ray_heads.c).
     */
    if (gang->judged_run != run)
        gang->started_in_part = works && !mst_carrier_get(gang, MST_CARRIED_HEALTHY);
    gang->judged_run = run;
    if ((was_gang && !grouped) || !(bound || succeeded) ||
        (of_jobs ? !pending : bound + l->parts.v[0].finished >= l->parts.v[0].min + late))
        gang->started_in_part = false;
    l->uses_bindings |= gang->started_in_part;
    return gang->started_in_part;
}
