/*
 * ray_heads.c - takes a bound Ray head without accelerators out of its gang.
 *
 * The head has the job's state, and waits for new workers. So it starts with its gang, but then
 * runs as a standalone pod, and the workers leave, wait and return as a job of their own.
 *
 * Not here: the workers go if their head is evicted (preempt/minimums.c).
 * Source:   spec/adapters.md 1.9.
 */
#include "adapters/store_internal.h"

/*
 * Without a minimum, the first worker would be spare, and would never reserve a node. Among several
 * groups of workers none is required, since the others would wait for that one.
 */
static void require_worker(struct mst_layout *l)
{
    uint32_t leaf = MST_PART_NONE;
    MST_EACH_ITEM (part, l->parts)
        if (!part->composite && part->min)
            return;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        if (m->detached || m->succeeded || !mst_gang_member_counts(m))
            continue;
        if (leaf != MST_PART_NONE && leaf != m->part)
            return;
        leaf = m->part;
    }
    if (leaf != MST_PART_NONE && !l->parts.v[leaf].composite)
        l->parts.v[leaf].min = 1;
}

/* Returns NULL if the gang has several, as one that spans Ray clusters does. */
static struct mst_gang_member *only_head(const struct mst_layout *l)
{
    struct mst_gang_member *head = NULL;
    for (uint32_t i = 0; i < l->member_count; i++) {
        struct mst_gang_member *m = l->members[i];
        if (!m->ray_head || m->succeeded || !mst_gang_member_counts(m))
            continue;
        if (head)
            return NULL;
        head = m;
    }
    return head;
}

/* Outside the gang, such a head would not keep returning workers in its domain. */
static bool is_confined(const struct mst_layout *l, uint32_t part)
{
    while (part && !l->parts.v[part].required.n)
        part = l->parts.v[part].parent;
    return l->parts.v[part].required.n > 0;
}

bool mst_gang_detach_head(const struct mst_foreign_gang *gang, struct mst_layout *l)
{
    struct mst_gang_member *head = only_head(l);
    if (!head || head->works || mst_gang_owning(head) != gang)
        return false;
    if (l->disruption == MST_DISRUPT_ALL || is_confined(l, head->part))
        return false;
    if (!head->bound) {
        l->uses_bindings = true;
        return false;
    }
    struct mst_gang_part *part = &l->parts.v[head->part];
    if (!part->composite && part->min)
        part->min--;
    head->detached = true;
    require_worker(l);
    return true;
}
