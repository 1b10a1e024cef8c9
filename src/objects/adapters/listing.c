/*
 * listing.c - see listing.h.
 */
#include "adapters/listing.h"

#include "api/conditions.h"
#include "api/unmodelled.h"

static struct mst_str key_of(const struct mst_gang_listing *listing, bool composite, mst_sym ns,
                             struct mst_str name)
{
    return mst_arena_printf(listing->arena, "%d/%u/%.*s", composite, ns, MST_ARG(name));
}

static struct mst_listed_group *entry_of(struct mst_gang_listing *listing, bool composite,
                                         mst_sym ns, struct mst_str name)
{
    const struct mst_str key = key_of(listing, composite, ns, name);
    uint64_t index = listing->groups.n;
    if (!mst_map_get(&listing->ids, key, &index)) {
        struct mst_object *object = MST_NEW(listing->arena, struct mst_object);
        object->kind = composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP;
        object->u.group.composite = composite;
        object->u.meta.namespace_ = ns;
        object->u.meta.name = mst_arena_str(listing->arena, name);
        mst_map_set(&listing->ids, key, index);
        mst_vec_push(&listing->groups, (struct mst_listed_group){ .object = object });
    }
    return &listing->groups.v[index];
}

static void on_group(void *ctx, const struct mst_object *object, bool exists)
{
    struct mst_gang_listing *listing = ctx;
    const struct mst_pod_group *from = &object->u.group;
    struct mst_listed_group *entry =
        entry_of(listing, from->composite, from->meta.namespace_, from->meta.name);
    entry->exists = exists;
    entry->object->u.group.split = from->split;
    entry->object->u.meta.created = from->meta.created;
    entry->object->u.group.spec = (struct mst_group_spec){
        .parent = mst_arena_str(listing->arena, from->spec.parent),
        .policy = from->spec.policy,
        .min_count = from->spec.min_count,
        .priority = from->spec.priority,
    };
}

static void on_pod(void *ctx, uint32_t id, const struct mst_adapted_pod *pod)
{
    struct mst_gang_listing *listing = ctx;
    while (listing->group_names.n <= id)
        mst_vec_push(&listing->group_names, MST_STR_NONE);
    listing->group_names.v[id] = mst_arena_str(listing->arena, pod->group);
}

static void on_root(void *ctx, const struct mst_adapted_root *root)
{
    struct mst_gang_listing *listing = ctx;
    struct mst_listed_group *entry = entry_of(listing, root->composite, root->ns, root->name);
    entry->hold = mst_arena_str(listing->arena, root->hold);
    entry->notes = mst_arena_str(listing->arena, root->notes);
    entry->lacks_role = entry->object->u.group.split && !root->progress.waived &&
                        root->progress.present < root->progress.required;
    struct mst_group_spec *spec = &entry->object->u.group.spec;
    if (!root->composite && root->progress.completing &&
        root->progress.required > spec->min_count) {
        entry->succeeded = (uint32_t)(root->progress.required - spec->min_count);
        spec->min_count = root->progress.required;
        spec->policy = MST_POLICY_GANG;
    }
    const struct mst_condition *placeholders =
        mst_condition_find(&root->conditions, MST_COND_PLACEHOLDERS);
    entry->due = 0;
    for (uint32_t i = 0; i < root->expected.n && !root->composite; i++)
        entry->due += root->expected.v[i].count;
    const bool holds = placeholders && mst_str_is(placeholders->status, "True");
    entry->held = holds ? entry->due : 0;
    mst_conditions *conditions = &entry->object->u.group.conditions;
    conditions->n = root->conditions.n;
    conditions->v = MST_NEW_N(listing->arena, struct mst_condition, conditions->n);
    for (uint32_t i = 0; i < conditions->n; i++) {
        const struct mst_condition *c = &root->conditions.v[i];
        conditions->v[i] = (struct mst_condition){
            .type = mst_arena_str(listing->arena, c->type),
            .status = mst_arena_str(listing->arena, c->status),
            .reason = mst_arena_str(listing->arena, c->reason),
            .message = mst_arena_str(listing->arena, c->message),
        };
    }
    for (uint32_t i = 0; i < root->branches.n; i++) {
        const struct mst_adapted_branch *branch = &root->branches.v[i];
        entry = entry_of(listing, branch->composite, root->ns, branch->name);
        entry->due = 0;
        for (uint32_t k = 0; k < branch->expected_count; k++)
            entry->due += branch->expected[k].count;
        entry->held = holds ? entry->due : 0;
    }
}

void mst_gang_listing_init(struct mst_gang_listing *listing, struct mst_syms *syms,
                           mst_executor_reader *executors, bool team_queues,
                           struct mst_arena *arena)
{
    const struct mst_adapters_options options = { .syms = syms,
                                                  .sink = { on_group, on_pod, on_root, listing,
                                                            NULL, NULL },
                                                  .for_display = true,
                                                  .team_queues = team_queues,
                                                  .executors = executors };
    *listing = (struct mst_gang_listing){ .adapters = mst_adapters_new(&options), .arena = arena };
}

/* Returns the split gang that the group is a child of, or NULL. */
static struct mst_listed_group *split_above(struct mst_gang_listing *listing,
                                            const struct mst_listed_group *child)
{
    const struct mst_pod_group *group = &child->object->u.group;
    uint64_t index;
    if (!group->spec.parent.n ||
        !mst_map_get(&listing->ids,
                     key_of(listing, true, group->meta.namespace_, group->spec.parent), &index))
        return NULL;
    return listing->groups.v[index].object->u.group.split ? &listing->groups.v[index] : NULL;
}

/* Makes one PodGroup of each split gang, with the pods and the minimums of its children. */
static void join_splits(struct mst_gang_listing *listing)
{
    MST_EACH_ITEM (entry, listing->groups) {
        if (!entry->object->u.group.split)
            continue;
        entry->object->kind = MST_KIND_POD_GROUP;
        entry->object->u.group.composite = false;
        entry->object->u.group.spec.min_count = 0;
    }
    MST_EACH_ITEM (child, listing->groups) {
        struct mst_listed_group *gang = NULL;
        for (struct mst_listed_group *up = child; (up = split_above(listing, up));)
            gang = up;
        if (!gang || !child->exists)
            continue;
        const struct mst_meta *meta = &child->object->u.meta;
        gang->object->u.group.spec.min_count += child->object->u.group.spec.min_count;
        gang->due += child->due;
        gang->held += child->held;
        child->exists = false;
        mst_map_set(&listing->joined, key_of(listing, false, meta->namespace_, meta->name),
                    (uintptr_t)gang->object);
    }
}

void mst_gang_listing_finish(struct mst_gang_listing *listing)
{
    uint32_t kept = 0;
    mst_adapters_sync(listing->adapters, 0);
    join_splits(listing);
    for (uint32_t i = 0; i < listing->groups.n; i++)
        if (listing->groups.v[i].exists || listing->groups.v[i].hold.n)
            listing->groups.v[kept++] = listing->groups.v[i];
    listing->groups.n = kept;
}

struct mst_str mst_gang_listing_group(const struct mst_gang_listing *listing, uint32_t id,
                                      const struct mst_pod *pod)
{
    if (id >= listing->group_names.n || !listing->group_names.v[id].n)
        return pod->spec.group_name.n ? pod->spec.group_name : MST_STR("");
    const struct mst_str name = listing->group_names.v[id];
    uint64_t gang;
    if (mst_map_count(&listing->joined) &&
        mst_map_get(&listing->joined, key_of(listing, false, pod->meta.namespace_, name), &gang))
        return ((const struct mst_object *)(uintptr_t)gang)->u.meta.name;
    return name;
}

void mst_gang_listing_done(struct mst_gang_listing *listing)
{
    mst_adapters_free(listing->adapters);
    mst_vec_done(&listing->groups);
    mst_vec_done(&listing->group_names);
    mst_map_done(&listing->ids);
    mst_map_done(&listing->joined);
}
