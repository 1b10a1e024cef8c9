/*
 * build.c - makes a tree from drafts, and checks what involves several fields or queues.
 *
 * Invariants: a draft whose parent is missing, on a cycle or too deep is put below the cluster, so
 *             that every draft with a name of its own has a place.
 */
#include "base/sort.h"
#include "teams/draft.h"

struct node {
    uint32_t parent, first_child, next; /* drafts; the cluster comes after the last */
    uint32_t depth;                     /* 0: not known yet */
    uint32_t visit;                     /* the draft whose ancestors were walked last, plus 1 */
    bool dropped;
};

struct builder {
    struct mst_team_drafts *drafts;
    struct mst_team_tree *tree;
    struct node *nodes;
    uint32_t cluster;
    uint32_t *draft_of; /* by team */
};

static struct mst_str text_of(const struct builder *b, mst_sym sym)
{
    return mst_sym_str(b->drafts->syms, sym);
}

static const char *quoted(const struct builder *b, mst_sym sym)
{
    return mst_team_quote(b->drafts, text_of(b, sym));
}

/* ---- shape ---- */

static int by_name(const void *x, const void *y, void *syms)
{
    return mst_str_cmp(mst_sym_str(syms, ((const struct mst_team_draft *)x)->name),
                       mst_sym_str(syms, ((const struct mst_team_draft *)y)->name));
}

/* Adds the implicit leaf unless `default` is declared as a leaf. Returns the leaf's name. */
static mst_sym add_fallback(struct mst_team_drafts *drafts, bool *ret_implicit)
{
    const mst_sym name = mst_sym_of_text(drafts->syms, MST_TEAM_DEFAULT);
    bool declared = false, has_child = false;
    for (uint32_t i = 0; i < drafts->list.n; i++) {
        declared |= drafts->list.v[i].name == name;
        has_child |= drafts->list.v[i].parent == name;
    }
    *ret_implicit = !declared || has_child;
    if (!*ret_implicit)
        return name;
    const struct mst_str unused =
        declared ? MST_STR("(" MST_TEAM_DEFAULT ")") : MST_STR(MST_TEAM_DEFAULT);
    return mst_team_draft_add(drafts, unused, NULL)->name;
}

static void fault_of_parent(const struct builder *b, uint32_t i, const char *problem)
{
    struct mst_team_draft *d = &b->drafts->list.v[i];
    mst_team_fault(b->drafts, d, mst_value_at(d->at, "parent"), "parent: %s %s",
                   quoted(b, d->parent), problem);
    b->nodes[i].parent = b->cluster;
}

static void find_parents(const struct builder *b)
{
    MST_AUTO(mst_map) declared = { 0 };
    struct mst_team_draft *list = b->drafts->list.v;
    for (uint32_t i = 0; i < b->cluster; i++) {
        uint64_t first;
        b->nodes[i].dropped = list[i].name == MST_SYM_EMPTY;
        if (b->nodes[i].dropped || !list[i].at)
            continue;
        if (!mst_map_get(&declared, mst_team_key(&list[i].name), &first)) {
            mst_map_set(&declared, mst_team_key(&list[i].name), i);
            continue;
        }
        mst_team_fault(b->drafts, &list[i], NULL, "name: already used in line %u",
                       list[first].at->line);
        b->nodes[i].dropped = true;
    }
    for (uint32_t i = 0; i < b->cluster; i++) {
        uint64_t parent = b->cluster;
        if (list[i].parent == MST_SYM_NONE && list[i].name != b->drafts->top)
            list[i].parent = b->drafts->top;
        if (list[i].parent != MST_SYM_NONE &&
            !mst_map_get(&declared, mst_team_key(&list[i].parent), &parent))
            fault_of_parent(b, i, "is not a queue");
        b->nodes[i].parent = (uint32_t)parent;
    }
}

/* Gives `first` and its ancestors their depths, from the top. `path` has room for all drafts. */
static void find_depth(const struct builder *b, uint32_t first, uint32_t *path)
{
    struct node *nodes = b->nodes;
    uint32_t n = 0;
    for (uint32_t at = first; at != b->cluster && !nodes[at].depth; at = nodes[at].parent) {
        nodes[at].visit = first + 1;
        path[n++] = at;
        if (nodes[nodes[at].parent].visit == first + 1)
            fault_of_parent(b, at, "closes a cycle");
    }
    while (n) {
        const uint32_t at = path[--n];
        if (nodes[nodes[at].parent].depth == MST_TEAM_DEPTH_MAX)
            fault_of_parent(b, at, "is at the lowest of the 16 levels");
        nodes[at].depth = nodes[nodes[at].parent].depth + 1;
    }
}

static void link_children(const struct builder *b)
{
    for (uint32_t i = 0; i <= b->cluster; i++)
        b->nodes[i].first_child = b->nodes[i].next = MST_TEAM_NONE;
    for (uint32_t i = b->cluster; i-- > 0;) {
        if (b->nodes[i].dropped)
            continue;
        struct node *parent = &b->nodes[b->nodes[i].parent];
        b->nodes[i].next = parent->first_child;
        parent->first_child = i;
    }
}

/* Volcano's children do not inherit these limits, so jobs that ran there would wait here. */
static void drop_group_limits(struct mst_team_drafts *drafts, struct mst_team_draft *parent)
{
    uint32_t kept = 0;
    MST_EACH_ITEM (entry, parent->entries)
        if (!entry->of_node_group)
            parent->entries.v[kept++] = *entry;
    if (kept < parent->entries.n)
        mst_team_ignore(drafts, parent,
                        MST_STR("annotation " MST_ANN_GROUP_LIMITS " (the queue has children)"));
    parent->entries.n = kept;
}

static void add_team(const struct builder *b, uint32_t draft, uint32_t parent)
{
    struct mst_team_tree *tree = b->tree;
    const struct mst_team_draft *d = &b->drafts->list.v[draft];
    const struct mst_team *above = &tree->teams.v[parent];
    struct mst_team *team = &tree->teams.v[tree->teams.n];
    *team = (struct mst_team){
        .name = d->name,
        .parent = parent,
        .depth = above->depth + 1,
        .weight = d->weight,
        .priority = d->priority,
        .own_priority = d->priority,
        .allocation_s = d->allocation_s,
        .closes_when_spent = d->closes_when_spent,
        .min_runtime_ns = d->min_runtime_ns.set ? d->min_runtime_ns.value : above->min_runtime_ns,
        .max_runtime_ns = d->max_runtime_ns.set ? d->max_runtime_ns.value : above->max_runtime_ns,
        .max_running_jobs = d->max_running_jobs,
        .leaf = b->nodes[draft].first_child == MST_TEAM_NONE,
        .reclaimable = !d->protected_,
        .closed = d->closed || above->closed,
        .declared_closed = d->closed || above->closed,
        .any_namespace = d->lists_namespaces ? d->any_namespace : above->any_namespace,
        .namespaces = above->namespaces,
        .ignored = mst_arena_str(&tree->arena, d->ignored),
    };
    tree->has_time_limits |= team->max_runtime_ns > 0;
    tree->has_allocations |= team->allocation_s.set;
    if (team->max_runtime_ns && team->max_runtime_ns < team->min_runtime_ns &&
        (d->max_runtime_ns.set || d->min_runtime_ns.set))
        mst_team_fault(b->drafts, &b->drafts->list.v[draft], d->at,
                       "maxRuntime: must be at least minRuntime; either may be inherited");
    if (d->lists_namespaces) {
        team->namespaces =
            (mst_sym_list){ MST_NEW_N(&tree->arena, mst_sym, d->namespaces.n), d->namespaces.n };
        for (uint32_t i = 0; i < d->namespaces.n; i++)
            team->namespaces.v[i] = d->namespaces.v[i];
    }
    b->draft_of[tree->teams.n] = draft;
    mst_map_set(&tree->by_name, mst_team_key(&d->name), tree->teams.n++);
}

static void add_teams(const struct builder *b)
{
    struct mst_team_tree *tree = b->tree;
    tree->teams.v = MST_NEW_N(&tree->arena, struct mst_team, b->cluster + 1);
    tree->teams.v[tree->teams.n++] = (struct mst_team){ .name = MST_SYM_EMPTY,
                                                        .parent = MST_TEAM_NONE,
                                                        .weight = MST_TEAM_WEIGHT_ONE,
                                                        .reclaimable = true,
                                                        .any_namespace = !b->drafts->diags };
    b->draft_of[MST_TEAM_ROOT] = b->cluster;
    uint32_t next = b->nodes[b->cluster].first_child;
    for (uint32_t open = MST_TEAM_ROOT; open != MST_TEAM_NONE;) {
        if (next != MST_TEAM_NONE) {
            add_team(b, next, open);
            open = tree->teams.n - 1;
            next = b->nodes[next].first_child;
        } else {
            tree->teams.v[open].end = tree->teams.n;
            next = b->nodes[b->draft_of[open]].next;
            open = tree->teams.v[open].parent;
        }
    }
}

static struct mst_team_draft *draft_of(const struct builder *b, uint32_t team)
{
    mst_assert(team != MST_TEAM_ROOT);
    return &b->drafts->list.v[b->draft_of[team]];
}

/* ---- amounts ---- */

static int by_resource(const void *x, const void *y, void *syms)
{
    return mst_str_cmp(mst_sym_str(syms, ((const struct mst_team_resource *)x)->name),
                       mst_sym_str(syms, ((const struct mst_team_resource *)y)->name));
}

static void add_resource(const struct builder *b, uint32_t team, const struct mst_team_entry *e)
{
    struct mst_team_tree *tree = b->tree;
    uint32_t r = mst_team_resource_find(tree, e->resource);
    if (r == MST_TEAM_NONE && tree->resources.n == MST_TEAM_RESOURCES_MAX) {
        mst_team_fault(b->drafts, draft_of(b, team), e->at,
                       "%s: the queues name more than %d resources", quoted(b, e->resource),
                       MST_TEAM_RESOURCES_MAX);
        return;
    }
    if (r == MST_TEAM_NONE) {
        const struct mst_str name = mst_amount_resource(text_of(b, e->resource));
        const size_t skip = strlen(MST_DEVICE_CLASS_PREFIX);
        r = tree->resources.n++;
        tree->resources.v[r].name = e->resource;
        if (mst_str_has_prefix(name, MST_DEVICE_CLASS_PREFIX))
            tree->resources.v[r].device_class =
                mst_sym_of(tree->syms, (struct mst_str){ name.p + skip, name.n - skip });
    }
    /* KAI's Queues name every resource, with a quota without bound for those they do not share. */
    const bool counts = e->at || tree->teams.v[team].leaf;
    tree->resources.v[r].guaranteed |=
        e->field == MST_GUARANTEE && e->value < MST_TEAM_AMOUNT_MAX && counts;
}

static void add_resources(const struct builder *b)
{
    struct mst_team_tree *tree = b->tree;
    tree->resources.v = MST_NEW_N(&tree->arena, struct mst_team_resource, MST_TEAM_RESOURCES_MAX);
    for (uint32_t team = 1; team < tree->teams.n; team++)
        for (uint32_t i = 0; i < draft_of(b, team)->entries.n; i++)
            add_resource(b, team, &draft_of(b, team)->entries.v[i]);
    mst_sort(tree->resources.v, tree->resources.n, sizeof(*tree->resources.v), by_resource,
             tree->syms);
}

typedef const struct mst_team_entry *given_fields[MST_WEIGHT + 1];

static void report_excess(const struct builder *b, uint32_t team, const struct mst_team_entry *e,
                          const struct mst_team_entry *bound)
{
    if (!b->drafts->diags)
        return;
    const bool unlent = e->field == MST_UNLENT;
    const struct mst_str most = bound ? mst_value_str(bound->at) : MST_STR("");
    mst_team_fault(b->drafts, draft_of(b, team), e->at, "%s[%s]: %.*s is above the %s%s%.*s",
                   unlent ? "unlent" : "guarantee", quoted(b, e->resource),
                   MST_ARG(mst_value_str(e->at)), unlent ? "guarantee" : "limit",
                   bound ? " of " : "", MST_ARG(most));
}

/* Its children's amounts are final. */
static struct mst_team_amounts amounts_of(const struct builder *b, uint32_t team, uint32_t r,
                                          given_fields given)
{
    const struct mst_team_tree *tree = b->tree;
    const struct mst_team_entry *limit = given[MST_LIMIT], *guarantee = given[MST_GUARANTEE];
    struct mst_team_amounts out = {
        .limit = limit && limit->value < MST_TEAM_AMOUNT_MAX ? limit->value : MST_TEAM_UNLIMITED,
        .user_limit = given[MST_USER_LIMIT] ? given[MST_USER_LIMIT]->value : MST_TEAM_UNLIMITED,
        .unlent = given[MST_UNLENT] ? given[MST_UNLENT]->value : 0,
        .weight = given[MST_WEIGHT] ? given[MST_WEIGHT]->value : tree->teams.v[team].weight,
    };
    MST_EACH_CHILD_TEAM (child, tree, team)
        out.guarantee =
            MST_MIN(out.guarantee + tree->teams.v[child].amounts[r].guarantee, MST_TEAM_AMOUNT_MAX);
    if (guarantee)
        out.guarantee = guarantee->value;
    if (guarantee && out.guarantee > out.limit)
        report_excess(b, team, guarantee, limit);
    else if (given[MST_UNLENT] && out.unlent > MST_MIN(out.guarantee, out.limit))
        report_excess(b, team, given[MST_UNLENT], guarantee);
    out.guarantee = MST_MIN(out.guarantee, out.limit);
    out.unlent = MST_MIN(out.unlent, out.guarantee);
    return out;
}

static void add_amounts(const struct builder *b, uint32_t team)
{
    struct mst_team_tree *tree = b->tree;
    given_fields given[MST_TEAM_RESOURCES_MAX] = { 0 };
    for (uint32_t i = 0; team != MST_TEAM_ROOT && i < draft_of(b, team)->entries.n; i++) {
        const struct mst_team_entry *e = &draft_of(b, team)->entries.v[i];
        const uint32_t r = mst_team_resource_find(tree, e->resource);
        if (r != MST_TEAM_NONE && (!given[r][e->field] || given[r][e->field]->value < e->value))
            given[r][e->field] = e;
    }
    struct mst_team_amounts *amounts =
        MST_NEW_N(&tree->arena, struct mst_team_amounts, tree->resources.n);
    for (uint32_t r = 0; r < tree->resources.n; r++)
        amounts[r] = amounts_of(b, team, r, given[r]);
    tree->teams.v[team].amounts = amounts;
}

static void inherit_user_limits(struct mst_team_tree *tree)
{
    for (struct mst_team *team = tree->teams.v + 1; team < tree->teams.v + tree->teams.n; team++)
        for (uint32_t r = 0; r < tree->resources.n; r++)
            if (team->amounts[r].user_limit == MST_TEAM_UNLIMITED)
                team->amounts[r].user_limit = tree->teams.v[team->parent].amounts[r].user_limit;
}

/* ---- pools ---- */

static void name_pool(const struct builder *b, uint32_t team, mst_sym pool,
                      const struct mst_value *at)
{
    mst_sym_list *all = &b->tree->pools;
    const uint32_t i = mst_pool_position(*all, pool);
    if (i == MST_TEAM_POOLS_MAX)
        mst_team_fault(b->drafts, draft_of(b, team), at, "%s: the queues name more than %d pools",
                       quoted(b, pool), MST_TEAM_POOLS_MAX);
    else if (i == all->n)
        all->v[all->n++] = pool;
}

static void check_pooled_amount(const struct builder *b, uint32_t team,
                                const struct mst_team_entry *e)
{
    struct mst_team_tree *tree = b->tree;
    const struct mst_str name = text_of(b, e->resource);
    if (!mst_amount_pool(name).p)
        return;
    const mst_sym resource = mst_sym_of(tree->syms, mst_amount_resource(name));
    const uint32_t total = mst_team_resource_find(tree, resource);
    tree->pools_line = MST_MAX(e->at->line, 1u);
    name_pool(b, team, mst_sym_of(tree->syms, mst_amount_pool(name)), e->at);
    if (e->field == MST_GUARANTEE && total != MST_TEAM_NONE && tree->resources.v[total].guaranteed)
        mst_team_fault(b->drafts, draft_of(b, team), e->at,
                       "guarantee[%s]: %s is also guaranteed in total; name a pool in all of its "
                       "guarantees, or in none",
                       quoted(b, e->resource), quoted(b, resource));
}

/* In Volcano, the list of a child replaces that of its parent. */
static void add_pools(const struct builder *b, uint32_t t)
{
    struct mst_team_draft *d = draft_of(b, t);
    struct mst_team *team = &b->tree->teams.v[t];
    const struct mst_team *above = &b->tree->teams.v[team->parent];
    for (uint32_t i = 0; i < d->entries.n; i++)
        check_pooled_amount(b, t, &d->entries.v[i]);
    team->lists_pools = d->pools_at || above->lists_pools;
    team->pools = above->pools;
    if (!d->pools_at)
        return;
    b->tree->pools_line = MST_MAX(d->pools_at->line, 1u);
    team->pools = (mst_sym_list){ MST_NEW_N(&b->tree->arena, mst_sym, d->pools.n), d->pools.n };
    for (uint32_t i = 0; i < d->pools.n; i++) {
        const mst_sym pool = team->pools.v[i] = d->pools.v[i];
        name_pool(b, t, pool, d->pools_at);
        if (b->drafts->diags && above->lists_pools &&
            mst_pool_position(above->pools, pool) == above->pools.n)
            mst_team_fault(
                b->drafts, d, d->pools_at,
                "pools: its parent %s may not use %s; add the pool there, or remove it here",
                quoted(b, above->name), quoted(b, pool));
    }
}

/* ---- access ---- */

/* Each list is walked for its first two leaves only, however many inherit it. */
static void index_namespaces(const struct builder *b)
{
    struct mst_team_tree *tree = b->tree;
    uint32_t *owner = MST_NEW_N(&b->drafts->arena, uint32_t, tree->teams.n);
    uint32_t *leaves = MST_NEW_N(&b->drafts->arena, uint32_t, tree->teams.n);
    for (uint32_t t = 1; t < tree->teams.n; t++) {
        const struct mst_team *team = &tree->teams.v[t];
        owner[t] = draft_of(b, t)->lists_namespaces ? t : owner[team->parent];
        if (!team->leaf || ++leaves[owner[t]] > 2)
            continue;
        for (uint32_t i = 0; i < team->namespaces.n; i++) {
            const struct mst_str key = mst_team_key(&team->namespaces.v[i]);
            uint64_t first = t;
            (void)mst_map_get(&tree->by_namespace, key, &first);
            mst_map_set(&tree->by_namespace, key, first == t ? first : first | MST_TEAM_SEVERAL);
        }
    }
    tree->fallback_open = owner[tree->fallback] == MST_TEAM_ROOT;
    tree->teams.v[tree->fallback].any_namespace &= !tree->fallback_open;
}

struct mst_team_tree *mst_team_tree_build(struct mst_team_drafts *drafts)
{
    bool implicit;
    const mst_sym fallback = add_fallback(drafts, &implicit);
    const uint32_t n = drafts->list.n;
    struct mst_team_tree *tree = mst_calloc(1, sizeof(*tree));
    const struct builder b = { drafts, tree, MST_NEW_N(&drafts->arena, struct node, n + 1), n,
                               MST_NEW_N(&drafts->arena, uint32_t, n + 1) };
    uint32_t *path = MST_NEW_N(&drafts->arena, uint32_t, n);
    tree->syms = drafts->syms;
    mst_sort(drafts->list.v, n, sizeof(*drafts->list.v), by_name, drafts->syms);
    find_parents(&b);
    for (uint32_t i = 0; i < n; i++)
        find_depth(&b, i, path);
    link_children(&b);
    for (uint32_t i = 0; i < n; i++)
        if (b.nodes[i].first_child != MST_TEAM_NONE)
            drop_group_limits(drafts, &drafts->list.v[i]);
    add_teams(&b);
    add_resources(&b);
    for (uint32_t team = tree->teams.n; team-- > 0;)
        add_amounts(&b, team);
    inherit_user_limits(tree);
    tree->pools.v = MST_NEW_N(&tree->arena, mst_sym, MST_TEAM_POOLS_MAX);
    for (uint32_t t = 1; t < tree->teams.n; t++) {
        add_pools(&b, t);
        struct mst_team *team = &tree->teams.v[t];
        const struct mst_str own = draft_of(&b, t)->invalid;
        team->invalid =
            own.p ? mst_arena_str(&tree->arena, own) : tree->teams.v[team->parent].invalid;
    }
    tree->fallback = mst_team_find(tree, fallback);
    mst_assert(tree->fallback != MST_TEAM_NONE);
    tree->teams.v[tree->fallback].implicit = implicit;
    index_namespaces(&b);
    return tree;
}
