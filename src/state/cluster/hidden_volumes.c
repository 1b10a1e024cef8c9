/*
 * hidden_volumes.c - see hidden_volumes.h.
 */
#include "cluster/hidden_volumes.h"

#include "cluster/copy.h"

static bool have_several_lists(const struct mst_cluster *c, const uint32_t *pods, uint32_t n)
{
    for (uint32_t i = 1; i < n; i++)
        if (c->pods.v[pods[i]].volumes != c->pods.v[pods[0]].volumes)
            return true;
    return false;
}

static uint32_t add_class(struct mst_cluster *c, const struct mst_class *draft,
                          struct mst_arena *arena)
{
    struct mst_class *copy = mst_copy_bytes(arena, draft, sizeof(*draft));
    copy->id = c->classes.n;
    copy->serial = ++c->class_serial;
    mst_vec_push(&c->classes, copy);
    return copy->id;
}

bool mst_volumes_hide(struct mst_cluster *c, const uint32_t *pods, uint32_t pod_count,
                      struct mst_arena *arena, struct mst_hidden_volumes *out)
{
    if (!have_several_lists(c, pods, pod_count))
        return false;
    *out = (struct mst_hidden_volumes){ c, pods, pod_count, .first = c->classes.n };
    out->own = mst_arena_alloc(arena, pod_count * sizeof(*out->own));
    MST_AUTO(mst_map) first_with_key = { 0 }; /* -> index of a pod */
    MST_AUTO(mst_buf) key = { 0 };
    bool merged = false;
    for (uint32_t i = 0; i < pod_count; i++) {
        struct mst_pod_row *p = &c->pods.v[pods[i]];
        mst_assert(p->node == MST_ROW_NONE && p->nominated == MST_SYM_NONE);
        out->own[i].class_id = p->class_id;
        out->own[i].volumes = p->volumes;
        struct mst_class draft = *mst_cluster_class(c, p->class_id);
        draft.volumes = p->volumes = 0;
        draft.needs &= ~(uint32_t)MST_NEEDS_VOLUMES;
        key.n = 0;
        mst_class_key(&draft, &key);
        uint64_t twin;
        if (mst_map_get(&first_with_key, mst_buf_span(&key), &twin)) {
            merged |= out->own[twin].class_id != p->class_id;
            p->class_id = c->pods.v[pods[twin]].class_id;
        } else {
            mst_map_set(&first_with_key, mst_buf_span(&key), i);
            p->class_id = add_class(c, &draft, arena);
        }
    }
    out->class_end = c->classes.n;
    if (!merged)
        mst_volumes_reveal(out);
    return merged;
}

void mst_volumes_reveal(const struct mst_hidden_volumes *hidden)
{
    struct mst_cluster *c = hidden->cluster;
    mst_assert(c->classes.n == hidden->class_end);
    for (uint32_t i = 0; i < hidden->pod_count; i++) {
        struct mst_pod_row *p = &c->pods.v[hidden->pods[i]];
        mst_assert(p->node == MST_ROW_NONE && p->class_id >= hidden->first);
        p->class_id = hidden->own[i].class_id;
        p->volumes = hidden->own[i].volumes;
    }
    c->classes.n = hidden->first;
}
