/*
 * placeholders.c - see placeholders.h.
 */
#include "engine/placeholders.h"

#include "cluster/aside.h"
#include "cluster/fit.h"
#include "cluster/journal.h"
#include "cluster/tree.h"
#include "dra/cards.h"
#include "effects/effects.h"
#include "engine/handlers.h"
#include "queue/queue_backlog.h"

/* What the placeholders of one task group are made from. */
struct pattern {
    const struct mst_object *model;
    struct mst_claim_sample *samples; /* There is one for each of the model's claims. */
};

static struct pattern pattern_of(struct mst_engine *engine, uint32_t group,
                                 const struct mst_object *model)
{
    const uint32_t n = model->u.pod.spec.claims.n;
    const struct pattern pattern = { model, MST_NEW_N(&engine->arena, struct mst_claim_sample, n) };
    for (uint32_t i = 0; i < n; i++) {
        const struct mst_str name = model->u.pod.spec.claims.v[i].resource_claim_template_name;
        pattern.samples[i] = mst_devices_find_sample(engine->cluster.devices, group, name);
        if (pattern.samples[i].awaited)
            mst_map_set(&engine->placeholders->await_claims, MST_KEY(group), 0);
    }
    return pattern;
}

void mst_placeholders_claim_reported(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    if (mst_map_has(&engine->placeholders->await_claims, MST_KEY(p->group)))
        mst_adapters_resend(engine->adapters, p->ns, c->groups.v[mst_pod_root(c, pod)].name);
}

static void add(struct mst_engine *engine, uint32_t group, struct pattern pattern,
                struct mst_str name, uint32_t profile)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_object *model = pattern.model;
    struct mst_pod pod = model->u.pod;
    pod.spec.claims.n = 0;
    pod.meta.name = name;
    pod.meta.uid = mst_arena_printf(&engine->arena, "placeholder-%llu",
                                    (unsigned long long)++engine->placeholders->made);
    pod.meta.created = mst_effect_time(engine);
    pod.spec.priority = (struct mst_opt_int){ c->groups.v[group].priority, true };
    const uint32_t row = mst_cluster_pod_add(c, &pod, profile);
    c->pods.v[row].placeholder = true;
    mst_cluster_regroup(c, row, c->groups.v[group].name);
    for (uint32_t i = 0; i < model->u.pod.spec.claims.n; i++)
        mst_devices_copy_sample(c->devices, pattern.samples[i], row);
    MST_CALL_HOOKS(placeholder_added, engine, row, model);
    mst_queue_pod_added(engine->queue, row, engine->now_ns);
}

/*
 * Admission adds sidecars, defaults and overhead that a template does not show. The excess is
 * bounded, because an heir overtakes the queue: a tiny placeholder must not admit a large pod.
 */
static bool fits_instead(const struct mst_cluster *c, const struct mst_pod_row *from,
                         const struct mst_usage *wanted)
{
    static const int64_t excess_max[MST_RES_FIXED] = {
        [MST_RES_CPU] = 2000, [MST_RES_MEMORY] = 4LL << 30, [MST_RES_EPHEMERAL] = 16LL << 30
    };
    const struct mst_usage *held = mst_cluster_usage(c, from->usage);
    for (uint32_t i = 0; i < wanted->amounts.n; i++) {
        const uint32_t resource = wanted->amounts.v[i].resource;
        const int64_t excess = wanted->amounts.v[i].amount - mst_usage_amount(held, resource);
        if (excess > 0 && (resource >= MST_RES_FIXED || excess > excess_max[resource] ||
                           excess > mst_nodes_free(&c->nodes, resource, from->node)))
            return false;
    }
    return true;
}

/* A small member must not take the room that was kept for a large one. The last is the best. */
enum likeness { UNFIT, LARGER, SMALLER, EQUAL };

static enum likeness likeness_of(const struct mst_cluster *c, const struct mst_pod_row *from,
                                 const struct mst_usage *wanted)
{
    const struct mst_usage *held = mst_cluster_usage(c, from->usage);
    if (mst_usage_covers(held, wanted))
        return mst_usage_covers(wanted, held) ? EQUAL : SMALLER;
    return from->node != MST_ROW_NONE && fits_instead(c, from, wanted) ? LARGER : UNFIT;
}

/* Nominates a pending member to the placeholder's node, so that no older pod takes it first. */
static bool hand_over(struct mst_engine *engine, const struct mst_pod_row *from)
{
    struct mst_cluster *c = &engine->cluster;
    uint32_t pod = from->assumed ? c->groups.v[from->group].last_pod : MST_ROW_NONE;
    uint32_t heir = MST_ROW_NONE;
    enum likeness best = UNFIT;
    const bool has_claims =
        mst_devices_pod_declares_claims(c->devices, (uint32_t)(from - c->pods.v));
    for (; pod != MST_ROW_NONE && best != EQUAL; pod = c->pods.v[pod].group_prev) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (p->placeholder || p->assigned || p->assumed || p->deleting ||
            p->nominated != MST_SYM_NONE || mst_pod_is_aside(c, pod))
            continue;
        enum likeness likeness = likeness_of(c, from, mst_cluster_usage(c, p->usage));
        if (has_claims != mst_devices_pod_declares_claims(c->devices, pod))
            likeness = MST_MIN(likeness, has_claims ? SMALLER : LARGER);
        if (likeness > best) {
            best = likeness;
            heir = pod;
        }
    }
    if (heir == MST_ROW_NONE)
        return false;
    mst_cluster_nominate(c, heir, from->node_name);
    mst_effect_nominate(engine, heir, from->node_name);
    return true;
}

void mst_placeholders_claim(struct mst_engine *engine, uint32_t group)
{
    const struct mst_cluster *c = &engine->cluster;
    bool all = true; /* any other member would jump the queue */
    for (uint32_t pod = mst_tree_first_pod(c, group); pod != MST_ROW_NONE && all;
         pod = mst_tree_next_pod(c, group, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        all = p->assigned || p->assumed || p->deleting || p->nominated != MST_SYM_NONE;
    }
    if (all)
        mst_queue_activate(engine->queue, mst_group_ref(c, group), engine->now_ns);
    mst_queue_set_first(engine->queue, group, all);
}

/* A real member that this scheduler is responsible for, else one of its tree, or MST_ROW_NONE. */
static uint32_t real_member(const struct mst_cluster *c, uint32_t group)
{
    const uint32_t scopes[] = { group, c->groups.v[group].tree.root };
    for (size_t i = 0; i < MST_COUNT(scopes) && scopes[i] != MST_ROW_NONE; i++)
        for (uint32_t pod = mst_tree_first_pod(c, scopes[i]); pod != MST_ROW_NONE;
             pod = mst_tree_next_pod(c, scopes[i], pod))
            if (!c->pods.v[pod].placeholder && c->pods.v[pod].known_profile)
                return pod;
    return MST_ROW_NONE;
}

void mst_placeholders_node_removed(struct mst_engine *engine, uint32_t node)
{
    const struct mst_cluster *c = &engine->cluster;
    uint32_t pod = engine->placeholders->made ? c->nodes.first_pod[node] : MST_ROW_NONE;
    for (; pod != MST_ROW_NONE; pod = c->pods.v[pod].node_next) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (p->placeholder && p->group != MST_ROW_NONE)
            mst_adapters_resend(engine->adapters, p->ns, c->groups.v[p->group].name);
    }
}

void mst_placeholders_member_failed(struct mst_engine *engine, uint32_t member, bool error)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t root = mst_pod_root(c, member);
    if (!engine->placeholders->made || root == MST_ROW_NONE || !c->groups.v[root].adapted)
        return;
    if (error) {
        mst_map_set(&engine->placeholders->erred, MST_KEY(root), 0);
        return;
    }
    /* Only once for each error, because new placeholders are attempted without a back-off. */
    if (!mst_map_delete(&engine->placeholders->erred, MST_KEY(root)))
        return;
    const uint32_t first = mst_tree_first_pod(c, root);
    for (uint32_t pod = first; pod != MST_ROW_NONE; pod = mst_tree_next_pod(c, root, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->placeholder && (p->assigned || p->assumed))
            return;
    }
    for (uint32_t pod = first; pod != MST_ROW_NONE; pod = mst_tree_next_pod(c, root, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (p->assumed && mst_map_set(&engine->placeholders->stranded, MST_KEY(p->group), 0))
            mst_adapters_resend(engine->adapters, p->ns, c->groups.v[root].name);
    }
}

struct mst_str mst_placeholder_name(struct mst_str group, struct mst_str task_group, uint32_t index,
                                    struct mst_arena *arena)
{
    return mst_arena_printf(arena, "%.*s:%.*s:placeholder-%u", MST_ARG(group), MST_ARG(task_group),
                            index);
}

struct mst_str mst_placeholder_task_group(struct mst_str group, struct mst_str name)
{
    const char *begin = name.p + group.n + 1, *end = memrchr(begin, ':', name.n - group.n - 1);
    mst_assert(end);
    return (struct mst_str){ begin, (size_t)(end - begin) };
}

/* Returns whether a member has taken over a node. */
static bool set_leaf(struct mst_engine *engine, uint32_t group,
                     const struct mst_expected_pods *expected, uint32_t n)
{
    struct mst_cluster *c = &engine->cluster;
    if (group == MST_ROW_NONE)
        return false;
    const uint32_t model = real_member(c, group);
    MST_AUTO(mst_map) missing = { 0 }; /* name -> index into `expected` */
    bool changed = mst_map_delete(&engine->placeholders->stranded, MST_KEY(group));
    bool overdue = false, claims = false;
    /* Those that were made before a member had its claims are made again. */
    const bool renew = mst_map_delete(&engine->placeholders->await_claims, MST_KEY(group));
    for (uint32_t i = 0; i < n; i++) {
        changed |= expected[i].changed;
        overdue |= expected[i].overdue;
    }
    for (uint32_t i = 0; i < n && model != MST_ROW_NONE && c->groups.v[group].known; i++)
        for (uint32_t k = 0; k < expected[i].count; k++)
            mst_map_set(&missing,
                        mst_placeholder_name(c->groups.v[group].name, expected[i].pod->u.meta.name,
                                             k, &engine->arena),
                        i);
    for (uint32_t pod = c->groups.v[group].first_pod, next; pod != MST_ROW_NONE; pod = next) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        next = p->group_next;
        const bool outdated =
            p->priority != c->groups.v[group].priority || (p->assumed ? overdue : renew);
        if (!p->placeholder ||
            (!changed && !p->lost && !outdated && mst_map_delete(&missing, p->name)))
            continue;
        if (!changed && !p->lost)
            claims |= hand_over(engine, p);
        mst_engine_pod_removed(engine, pod);
    }
    if (model == MST_ROW_NONE)
        return false;
    const struct mst_map_entry *e;
    struct pattern pattern = { 0 };
    for (uint32_t at = 0; mst_map_next(&missing, &at, &e);) {
        const struct mst_str name = { e->key, e->key_n };
        if (pattern.model != expected[e->value].pod)
            pattern = pattern_of(engine, group, expected[e->value].pod);
        if (mst_cluster_pod(c, c->groups.v[group].ns, name) == MST_ROW_NONE)
            add(engine, group, pattern, name, c->pods.v[model].profile);
    }
    for (uint32_t pod = c->groups.v[group].first_pod; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].group_next) {
        struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->placeholder || p->never_preempts == c->pods.v[model].never_preempts)
            continue;
        p->never_preempts = c->pods.v[model].never_preempts;
        mst_journal_pod(c, pod); /* The team's ledger has the job's rights. */
    }
    if (mst_map_count(&missing))
        mst_queue_activate(engine->queue, mst_pod_entity(c, model), engine->now_ns);
    return claims;
}

void mst_placeholders_set(struct mst_engine *engine, const struct mst_adapted_root *root)
{
    const struct mst_cluster *c = &engine->cluster;
    if (!root->expected.n && !engine->placeholders->made)
        return;
    uint32_t row = mst_cluster_group_as(c, root->composite, root->ns, root->name);
    bool claims = mst_queue_is_first(engine->queue, row);
    if (!root->composite)
        claims |= set_leaf(engine, row, root->expected.v, root->expected.n);
    for (uint32_t i = 0; i < root->branches.n; i++) {
        const struct mst_adapted_branch *b = &root->branches.v[i];
        claims |= set_leaf(engine, mst_cluster_group(c, root->ns, b->name), b->expected,
                           b->expected_count);
    }
    row = mst_cluster_group_as(c, root->composite, root->ns, root->name);
    if (claims && row != MST_ROW_NONE)
        mst_placeholders_claim(engine, row);
}

void mst_placeholders_drop(struct mst_engine *engine, mst_sym ns, struct mst_str group)
{
    if (engine->placeholders->made)
        (void)set_leaf(engine, mst_cluster_group(&engine->cluster, ns, group), NULL, 0);
}
