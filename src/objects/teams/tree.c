/*
 * tree.c - see tree.h.
 *
 * A namespace has a team if it has the label or a leaf lists it by name. The fallback leaf is for
 * the others only: otherwise any team could leave its limit by naming `default`.
 */
#include "api/api.h"
#include "api/names.h"
#include "teams/allocation.h"
#include "teams/draft.h"

/* What KAI's podgrouper writes for a pod that names no queue. */
#define KAI_DEFAULT "default-queue"

void mst_team_tree_free(struct mst_team_tree *tree)
{
    if (!tree)
        return;
    mst_map_done(&tree->by_name);
    mst_map_done(&tree->by_namespace);
    mst_arena_done(&tree->arena);
    mst_free(tree);
}

uint32_t mst_team_find(const struct mst_team_tree *tree, mst_sym name)
{
    uint64_t team;
    return mst_map_get(&tree->by_name, mst_team_key(&name), &team) ? (uint32_t)team : MST_TEAM_NONE;
}

uint32_t mst_team_resource_find(const struct mst_team_tree *tree, mst_sym name)
{
    for (uint32_t r = 0; r < tree->resources.n; r++)
        if (tree->resources.v[r].name == name)
            return r;
    return MST_TEAM_NONE;
}

bool mst_team_resource_ok(struct mst_str name)
{
    static const char capacity[] = "." MST_DEVICE_CLASS_PREFIX; /* Volcano's cores.deviceclass/X */
    const size_t skip = strlen(MST_DEVICE_CLASS_PREFIX);
    if (mst_str_has_prefix(name, MST_DEVICE_CLASS_PREFIX))
        return mst_name_ok(MST_NAME_SUBDOMAIN, (struct mst_str){ name.p + skip, name.n - skip });
    return mst_name_ok(MST_NAME_LABEL_KEY, name) &&
           mst_resource_classify(name) != MST_RESOURCE_DROPPED &&
           !memmem(name.p, name.n, capacity, strlen(capacity));
}

struct mst_str mst_amount_resource(struct mst_str name)
{
    const char *at = name.n ? memchr(name.p, '@', name.n) : NULL;
    return (struct mst_str){ name.p, at ? (size_t)(at - name.p) : name.n };
}

struct mst_str mst_amount_pool(struct mst_str name)
{
    const size_t skip = mst_amount_resource(name).n + 1;
    if (skip > name.n)
        return MST_STR_NONE;
    return (struct mst_str){ name.p + skip, name.n - skip };
}

uint32_t mst_pool_position(mst_sym_list pools, mst_sym pool)
{
    uint32_t i = 0;
    while (i < pools.n && pools.v[i] != pool)
        i++;
    return i;
}

/* ---- access ---- */

static bool is_set(mst_sym name)
{
    return name != MST_SYM_NONE && name != MST_SYM_EMPTY;
}

bool mst_team_lists_namespace(const struct mst_team_tree *tree, mst_sym ns)
{
    return mst_map_has(&tree->by_namespace, mst_team_key(&ns));
}

static bool may_use(const struct mst_team_tree *tree, struct mst_team_request request,
                    uint32_t leaf)
{
    const struct mst_team *team = &tree->teams.v[leaf];
    if (team->any_namespace || team->name == request.ns_label)
        return true;
    if (leaf == tree->fallback && tree->fallback_open)
        return !is_set(request.ns_label) && !mst_team_lists_namespace(tree, request.ns);
    for (uint32_t i = 0; i < team->namespaces.n; i++)
        if (team->namespaces.v[i] == request.ns)
            return true;
    return false;
}

/* The named leaf if the namespace may use it; else a hold, and the leaf `otherwise`. */
static struct mst_team_choice try_name(const struct mst_team_tree *tree,
                                       struct mst_team_request request, mst_sym name,
                                       uint32_t otherwise)
{
    const uint32_t team = mst_team_find(tree, name);
    const mst_team_hold hold = team == MST_TEAM_NONE           ? MST_TEAM_MISSING
                               : !tree->teams.v[team].leaf     ? MST_TEAM_NOT_LEAF
                               : !may_use(tree, request, team) ? MST_TEAM_FORBIDDEN
                                                               : MST_TEAM_ADMITTED;
    return (struct mst_team_choice){ hold == MST_TEAM_ADMITTED ? team : otherwise, hold, name };
}

/* For a job that names no queue. */
static struct mst_team_choice home_of(const struct mst_team_tree *tree,
                                      struct mst_team_request request)
{
    uint64_t listing = tree->fallback;
    const bool listed = mst_map_get(&tree->by_namespace, mst_team_key(&request.ns), &listing);
    const uint32_t leaf = (uint32_t)listing;
    const mst_sym name = tree->teams.v[leaf].name;
    if (is_set(request.ns_label) || !listed)
        return try_name(tree, request, is_set(request.ns_label) ? request.ns_label : name, leaf);
    return (struct mst_team_choice){
        leaf, listing & MST_TEAM_SEVERAL ? MST_TEAM_AMBIGUOUS : MST_TEAM_ADMITTED, name
    };
}

/* Controllers and webhooks fill in these names for jobs that have none. */
static bool means_none(const struct mst_team_tree *tree, struct mst_team_choice choice)
{
    const struct mst_str name = mst_sym_str(tree->syms, choice.wanted);
    return choice.hold != MST_TEAM_ADMITTED &&
           (mst_str_is(name, MST_TEAM_DEFAULT) || mst_str_is(name, KAI_DEFAULT));
}

struct mst_team_choice mst_team_choose(const struct mst_team_tree *tree,
                                       struct mst_team_request request)
{
    struct mst_team_choice choice = home_of(tree, request);
    if (is_set(request.named)) {
        const struct mst_team_choice named = try_name(tree, request, request.named, choice.leaf);
        if (!means_none(tree, named))
            choice = named;
    }
    const struct mst_team *leaf = &tree->teams.v[choice.leaf];
    mst_assert(leaf->leaf);
    if (choice.hold == MST_TEAM_ADMITTED && (leaf->invalid.p || leaf->closed))
        choice.hold = leaf->invalid.p ? MST_TEAM_INVALID : MST_TEAM_CLOSED;
    return choice;
}

struct mst_str mst_team_hold_text(const struct mst_team_tree *tree, struct mst_team_request request,
                                  struct mst_team_choice choice, struct mst_arena *arena)
{
    MST_AUTO(mst_team_drafts) scratch = { 0 };
    const char *queue = mst_team_quote(&scratch, mst_sym_str(tree->syms, choice.wanted));
    const char *ns = mst_team_quote(&scratch, mst_sym_str(tree->syms, request.ns));
    const char *by = choice.wanted == request.named ? "" : ", which the namespace's label names,";
    switch (choice.hold) {
    case MST_TEAM_NO_POOL: /* Its text depends on the nodes. */
    case MST_TEAM_ADMITTED: break;
    case MST_TEAM_MISSING:
        return mst_arena_printf(arena, "queue %s%s does not exist; create it, or name another",
                                queue, by);
    case MST_TEAM_NOT_LEAF:
        return mst_arena_printf(arena, "queue %s%s has child queues; name one of them", queue, by);
    case MST_TEAM_FORBIDDEN:
        return mst_arena_printf(arena,
                                "namespace %s may not use queue %s; name another, or have the "
                                "namespace added to the queue",
                                ns, queue);
    case MST_TEAM_AMBIGUOUS:
        return mst_arena_printf(arena,
                                "namespace %s has several queues, such as %s; choose one with the "
                                "label " MST_LABEL_QUEUE,
                                ns, queue);
    case MST_TEAM_INVALID:
        return mst_arena_printf(arena, "queue %s cannot be used until this is corrected: %.*s",
                                queue, MST_ARG(tree->teams.v[choice.leaf].invalid));
    case MST_TEAM_CLOSED: {
        const struct mst_team *teams = tree->teams.v;
        uint32_t top = choice.leaf;
        if (!teams[top].declared_closed)
            return mst_arena_printf(arena,
                                    "%.*s; ask for a larger allocation, or move the job to "
                                    "another queue",
                                    MST_ARG(mst_spent_text(tree, mst_spent_above(tree, top, true),
                                                           &scratch.arena)));
        while (teams[top].depth > 1 && teams[teams[top].parent].declared_closed)
            top = teams[top].parent;
        if (top == choice.leaf)
            return mst_arena_printf(arena, "queue %s is closed", queue);
        return mst_arena_printf(arena, "queue %s is closed, because queue %s above it is", queue,
                                mst_team_quote(&scratch, mst_sym_str(tree->syms, teams[top].name)));
    }
    }
    return MST_STR_NONE;
}
