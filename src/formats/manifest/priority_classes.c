/*
 * priority_classes.c - see priority_classes.h.
 */
#include "manifest/priority_classes.h"

void mst_priority_classes_add(struct mst_priority_classes *all,
                              const struct mst_priority_class *class, int64_t arrive_ns,
                              int64_t delete_ns)
{
    struct mst_class_version next = {
        .class = { class->value, class->preemption_policy, class->meta.name },
        .from_ns = arrive_ns,
        .until_ns = delete_ns,
        .previous = UINT32_MAX,
    };
    uint64_t previous;
    if (mst_map_get(&all->latest, class->meta.name, &previous)) {
        struct mst_class_version *old = &all->versions.v[previous];
        if (old->until_ns > arrive_ns) /* An update does not call off the deletion. */
            next.until_ns = MST_MIN(next.until_ns, old->until_ns);
        old->until_ns = MST_MIN(old->until_ns, arrive_ns);
        next.previous = (uint32_t)previous;
    }
    mst_map_set(&all->latest, class->meta.name, all->versions.n);
    if (class->global_default)
        mst_vec_push(&all->defaults, all->versions.n);
    mst_vec_push(&all->versions, next);
}

void mst_priority_classes_done(struct mst_priority_classes *all)
{
    mst_vec_done(&all->versions);
    mst_vec_done(&all->defaults);
    mst_map_done(&all->latest);
}

/* A later default is refused because of the older. A server that has two takes the lower. */
static bool precedes(const struct mst_class_version *a, const struct mst_class_version *b)
{
    if (a->from_ns != b->from_ns)
        return a->from_ns < b->from_ns;
    return a->class.value < b->class.value;
}

const struct mst_class_version *mst_priority_classes_default(const struct mst_priority_classes *all,
                                                             int64_t at_ns)
{
    const struct mst_class_version *best = NULL;
    MST_EACH_ITEM (index, all->defaults) {
        const struct mst_class_version *version = &all->versions.v[*index];
        if (mst_class_version_exists(version, at_ns) && (!best || precedes(version, best)))
            best = version;
    }
    return best;
}

const struct mst_class_version *mst_priority_classes_find(const struct mst_priority_classes *all,
                                                          struct mst_str name, int64_t at_ns)
{
    uint64_t index;
    if (!mst_map_get(&all->latest, name, &index))
        return NULL;
    const struct mst_class_version *version = &all->versions.v[index];
    while (version->from_ns > at_ns && version->previous != UINT32_MAX)
        version = &all->versions.v[version->previous];
    return version;
}
