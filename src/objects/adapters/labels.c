/*
 * labels.c - a gang declared by two pod labels, without any custom resource.
 */
#include "adapters/store_internal.h"
#include "api/names.h"

#define MATCH_KEYS "scheduling.muster/match-label-keys"
enum { MATCH_KEYS_MAX = 8 };

static struct mst_str gang_of(struct mst_syms *syms, const struct mst_gang_member *pod,
                              struct mst_arena *arena)
{
    struct mst_str name = mst_member_label(syms, pod, MST_LABEL_GANG_NAME);
    if (!name.n || !pod->meta.annotations.n)
        return name;
    if (mst_has_koordinator_options(pod))
        return MST_STR_NONE;
    struct mst_str keys = mst_meta_annotation(&pod->meta, MATCH_KEYS);
    for (uint32_t i = 0; keys.n && i < MATCH_KEYS_MAX; i++) {
        const char *key = mst_arena_str(arena, mst_next_item(&keys, ',')).p;
        const struct mst_str value = mst_member_label(syms, pod, key);
        name = mst_arena_printf(arena, "%.*s+%s", MST_ARG(name), value.p ? value.p : "");
    }
    return name;
}

/* RoleBasedGroup sets only the name, and puts the minimum in a PodGroup of Coscheduling. */
static bool has_group_object(const struct mst_gang_member *m)
{
    for (uint32_t i = 0; i < m->ref_count; i++)
        if (m->refs[i].gang->object.n && m->refs[i].gang->adapter == MST_COSCHEDULING)
            return true;
    return false;
}

static void lay_out(struct mst_layout *l)
{
    l->yields =
        has_group_object(l->newest) && !mst_member_text(l->syms, l->newest, MST_LABEL_GANG_MIN).p;
    if (l->yields)
        return;
    l->parts.v[0].min = mst_layout_minimum(l, l->newest, MST_LABEL_GANG_MIN);
    struct mst_str keys = mst_meta_annotation(&l->newest->meta, MATCH_KEYS);
    for (uint32_t i = 0; keys.n && !l->hold.p; i++) {
        const struct mst_str key = mst_arena_str(l->arena, mst_next_item(&keys, ','));
        if (i == MATCH_KEYS_MAX || !mst_name_ok(MST_NAME_LABEL_KEY, key))
            mst_layout_invalid_key(l, l->newest, MATCH_KEYS, "up to 8 comma-separated label keys");
        else if (!mst_member_label(l->syms, l->newest, key.p).p)
            MST_NOTE(l, MATCH_KEYS ": the pods have no label %s", key.p);
    }
}

const struct mst_adapter mst_adapter_labels = {
    .name = "labels",
    .label = MST_LABEL_GANG_NAME,
    .gang_of = gang_of,
    .lay_out = lay_out,
};
