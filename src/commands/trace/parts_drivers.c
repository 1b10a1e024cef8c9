/*
 * parts_drivers.c - links pods that another pod owns, such as Spark's executors, to that driver.
 */
#include "effects/job_log.h"
#include "trace/parts.h"

/* The log gives a pod without a workload as its own owner, and its driver as `launchedAs`. */
static struct mst_str driver_name_of(const struct mst_part *part)
{
    if (part->kind != MST_PART_PODS || part->group.n)
        return MST_STR_NONE;
    if (mst_str_has_prefix(part->launched_as, MST_LAUNCHED_BY_POD))
        return mst_str_of(part->launched_as.p + strlen(MST_LAUNCHED_BY_POD));
    const bool owned = mst_str_is(part->owner_kind, "Pod") && !mst_str_eq(part->owner, part->name);
    return owned ? part->owner : MST_STR_NONE;
}

static struct mst_str key_of(struct mst_parts *all, const struct mst_part *beside,
                             struct mst_str name)
{
    mst_arena_reset(&all->scratch);
    return mst_parts_key(all, beside, MST_STR("Pod"), name);
}

void mst_parts_find_drivers(struct mst_parts *all)
{
    MST_AUTO(mst_map) drivers = { 0 };
    MST_EACH_ITEM (part, all->list) {
        (*part)->driver_name = driver_name_of(*part);
        if ((*part)->driver_name.n)
            mst_map_set(&drivers, key_of(all, *part, (*part)->driver_name), 0);
    }
    if (!mst_map_count(&drivers))
        return;
    MST_EACH_ITEM (part, all->list) {
        const struct mst_str key = key_of(all, *part, (*part)->name);
        (*part)->is_driver = (*part)->kind == MST_PART_PODS && mst_map_has(&drivers, key);
        if ((*part)->is_driver)
            mst_map_set(&drivers, key, (uintptr_t)*part);
    }
    MST_EACH_ITEM (part, all->list)
        if ((*part)->driver_name.n)
            (*part)->driver = mst_map_get_ptr(&drivers, key_of(all, *part, (*part)->driver_name));
}
