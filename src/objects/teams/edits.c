/*
 * edits.c - see edits.h.
 */
#include "teams/edits.h"

enum { NAMES_MAX = 100 }; /* of one list in the line */

struct version {
    const struct mst_team_tree *tree;
    const struct mst_team *team; /* NULL: the tree lacks it */
};

static struct version version_in(const struct mst_team_tree *tree, mst_sym name)
{
    const uint32_t i = tree ? mst_team_find(tree, name) : MST_TEAM_NONE;
    const bool declared = i != MST_TEAM_NONE && !tree->teams.v[i].implicit;
    return (struct version){ tree, declared ? &tree->teams.v[i] : NULL };
}

static struct mst_team_amounts amounts_of(struct version v, mst_sym resource)
{
    const uint32_t r = mst_team_resource_find(v.tree, resource);
    if (r != MST_TEAM_NONE)
        return v.team->amounts[r];
    return (struct mst_team_amounts){ .limit = MST_TEAM_UNLIMITED,
                                      .user_limit = MST_TEAM_UNLIMITED,
                                      .weight = v.team->weight };
}

/* Compares the resources that the tree of `a` names. */
static bool keeps_amounts(struct version a, struct version b)
{
    for (uint32_t r = 0; r < a.tree->resources.n; r++) {
        const struct mst_team_amounts x = a.team->amounts[r];
        const struct mst_team_amounts y = amounts_of(b, a.tree->resources.v[r].name);
        if (x.guarantee != y.guarantee || x.unlent != y.unlent || x.limit != y.limit ||
            x.user_limit != y.user_limit || x.weight != y.weight)
            return false;
    }
    return true;
}

static bool same_list(mst_sym_list a, mst_sym_list b)
{
    return a.n == b.n && (!a.n || memcmp(a.v, b.v, a.n * sizeof(*a.v)) == 0);
}

static bool same_access(const struct mst_team *a, const struct mst_team *b)
{
    return a->declared_closed == b->declared_closed && a->invalid.n == b->invalid.n &&
           a->any_namespace == b->any_namespace && same_list(a->namespaces, b->namespaces) &&
           a->lists_pools == b->lists_pools && same_list(a->pools, b->pools);
}

static bool same_rules(const struct mst_team *a, const struct mst_team *b)
{
    return a->weight == b->weight && a->own_priority == b->own_priority &&
           a->allocation_s.set == b->allocation_s.set &&
           a->allocation_s.value == b->allocation_s.value &&
           a->closes_when_spent == b->closes_when_spent && a->reclaimable == b->reclaimable &&
           a->min_runtime_ns == b->min_runtime_ns && a->max_runtime_ns == b->max_runtime_ns &&
           a->max_running_jobs.set == b->max_running_jobs.set &&
           a->max_running_jobs.value == b->max_running_jobs.value;
}

static bool same_queue(struct version a, struct version b)
{
    return a.tree->teams.v[a.team->parent].name == b.tree->teams.v[b.team->parent].name &&
           same_access(a.team, b.team) && same_rules(a.team, b.team) && keeps_amounts(a, b) &&
           keeps_amounts(b, a);
}

struct names {
    struct mst_buf text;
    uint32_t count;
};

static void names_done(struct names *names)
{
    mst_buf_done(&names->text);
}

static void add_name(struct names *names, struct version v)
{
    if (names->count++ < NAMES_MAX)
        mst_buf_printf(&names->text, "%s%.*s", names->text.n ? "," : "",
                       MST_ARG(mst_sym_str(v.tree->syms, v.team->name)));
}

static struct mst_str finish(struct names *names)
{
    if (names->count > NAMES_MAX)
        mst_buf_printf(&names->text, " and %u more", names->count - NAMES_MAX);
    return names->count ? mst_buf_span(&names->text) : MST_STR("");
}

static void log_spending(const struct mst_log *log, struct version old, struct version now)
{
    if (!now.team || now.team->spent == (old.team && old.team->spent))
        return;
    mst_log(log, 0, now.team->spent ? "Allocation spent" : "Allocation available",
            MST_KSTR("team", mst_sym_str(now.tree->syms, now.team->name)),
            MST_KSTR("whenSpent", mst_str_of(now.team->closes_when_spent ? "Close" : "GoLast")));
}

void mst_team_edit_log(const struct mst_log *log, const struct mst_team_tree *before,
                       const struct mst_team_tree *after)
{
    MST_AUTO(names) added = { 0 };
    MST_AUTO(names) removed = { 0 };
    MST_AUTO(names) changed = { 0 };
    for (uint32_t i = MST_TEAM_ROOT + 1; i < after->teams.n; i++) {
        const struct version now = version_in(after, after->teams.v[i].name);
        const struct version old = version_in(before, after->teams.v[i].name);
        log_spending(log, old, now);
        if (now.team && !old.team)
            add_name(&added, now);
        else if (now.team && !same_queue(old, now))
            add_name(&changed, now);
    }
    for (uint32_t i = MST_TEAM_ROOT + 1; before && i < before->teams.n; i++) {
        const struct version old = version_in(before, before->teams.v[i].name);
        if (old.team && !version_in(after, old.team->name).team)
            add_name(&removed, old);
    }
    if (added.count || removed.count || changed.count)
        mst_log(log, 0, "Team queues changed", MST_KSTR("added", finish(&added)),
                MST_KSTR("removed", finish(&removed)), MST_KSTR("changed", finish(&changed)));
}
