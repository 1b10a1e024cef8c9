/*
 * parts_drivers.c - links pods that another pod owns, such as Spark's executors, to that driver.
 *
 * A job has one user and one queue. A hub that starts pods for several is therefore no driver.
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

/* The pods that one pod owns. */
struct family {
    const struct mst_part *member, *driver; /* `driver` may be NULL. */
    bool is_mixed;                          /* Merging would charge the wrong user or queue. */
};

static struct mst_str or_namespace(const struct mst_part *part, struct mst_str name)
{
    return name.n ? name : part->ns;
}

static bool share_account(const struct mst_part *a, const struct mst_part *b)
{
    return mst_str_eq(or_namespace(a, a->user), or_namespace(b, b->user)) &&
           mst_str_eq(or_namespace(a, a->queue), or_namespace(b, b->queue));
}

static void add_member(struct mst_parts *all, struct mst_map *families, const struct mst_part *part)
{
    const struct mst_str key = key_of(all, part, part->driver_name);
    struct family *family = mst_map_get_ptr(families, key);
    if (!family) {
        family = MST_NEW(&all->arena, struct family);
        family->member = part;
        mst_map_set(families, key, (uintptr_t)family);
    }
    family->is_mixed |= !share_account(family->member, part);
}

/* Returns NULL unless the part is a pod that owns others. */
static struct family *family_owned_by(struct mst_parts *all, const struct mst_map *families,
                                      const struct mst_part *part)
{
    if (part->kind != MST_PART_PODS)
        return NULL;
    return mst_map_get_ptr(families, key_of(all, part, part->name));
}

static void link_part(struct mst_parts *all, const struct mst_map *families, struct mst_part *part)
{
    const struct family *owned = family_owned_by(all, families, part);
    part->is_driver = owned && !owned->is_mixed;
    if (!part->driver_name.n)
        return;
    const struct family *own = mst_map_get_ptr(families, key_of(all, part, part->driver_name));
    if (own->is_mixed || part->is_driver) /* The drivers of one hub may serve different users. */
        part->driver_name = MST_STR_NONE;
    else
        part->driver = own->driver;
}

void mst_parts_find_drivers(struct mst_parts *all)
{
    MST_AUTO(mst_map) families = { 0 };
    MST_EACH_ITEM (part, all->list) {
        (*part)->driver_name = driver_name_of(*part);
        if ((*part)->driver_name.n)
            add_member(all, &families, *part);
    }
    if (!mst_map_count(&families))
        return;
    MST_EACH_ITEM (part, all->list) {
        struct family *family = family_owned_by(all, &families, *part);
        if (!family)
            continue;
        family->driver = *part;
        if ((*part)->amounts[MST_TRACE_GPUS] > 0)
            family->is_mixed |= !share_account(family->member, *part);
    }
    MST_EACH_ITEM (part, all->list)
        link_part(all, &families, *part);
}
