/*
 * groups.c - rows of pod groups and who belongs to them.
 *
 * Owns:       the rows' text. A row lives while its object or a member does: members may come
 * first.
 * Invariants: member_count is the length of the member list; mst_group_count keeps the others.
 */
#include "adapters/adapters.h"
#include "cluster/cluster_internal.h"
#include "cluster/job_records.h"
#include "cluster/journal.h"
#include "cluster/topology.h"
#include "cluster/tree.h"
#include "teams/tree.h"

static uint32_t find(const struct mst_cluster *cluster, const struct mst_map *ids, mst_sym ns,
                     struct mst_str name)
{
    uint64_t id;
    /* The scratch arena is not part of the state. */
    struct mst_str key = mst_key_of((struct mst_cluster *)cluster, ns, name);
    return mst_map_get(ids, key, &id) ? (uint32_t)id : MST_ROW_NONE;
}

uint32_t mst_cluster_group(const struct mst_cluster *cluster, mst_sym ns, struct mst_str name)
{
    return find(cluster, &cluster->group_ids, ns, name);
}

uint32_t mst_cluster_composite(const struct mst_cluster *cluster, mst_sym ns, struct mst_str name)
{
    return find(cluster, &cluster->composite_ids, ns, name);
}

static struct mst_map *ids_of(struct mst_cluster *cluster, bool composite)
{
    return composite ? &cluster->composite_ids : &cluster->group_ids;
}

static uint32_t row_of(struct mst_cluster *cluster, bool composite, mst_sym ns, struct mst_str name)
{
    uint32_t row = find(cluster, ids_of(cluster, composite), ns, name);
    if (row != MST_ROW_NONE)
        return row;
    struct mst_group_row fresh = {
        .live = true,
        .composite = composite,
        .adapted = mst_name_is_adapted(name),
        .ns = ns,
        .name = mst_text_copy(name),
        .first_pod = MST_ROW_NONE,
        .last_pod = MST_ROW_NONE,
    };
    if (cluster->free_groups.n) {
        row = cluster->free_groups.v[--cluster->free_groups.n];
        cluster->groups.v[row] = fresh;
    } else {
        row = cluster->groups.n;
        mst_vec_push(&cluster->groups, fresh);
    }
    mst_map_set(ids_of(cluster, composite), mst_key_of(cluster, ns, name), row);
    mst_tree_init(cluster, row);
    return row;
}

uint32_t mst_group_row_of(struct mst_cluster *cluster, mst_sym ns, struct mst_str name)
{
    return row_of(cluster, false, ns, name);
}

static void forget_object(struct mst_group_row *g)
{
    mst_text_free(&g->uid);
    mst_text_free(&g->workload);
    mst_free(g->topology_keys.v);
    mst_cond_free(&g->initially_scheduled);
    mst_cond_free(&g->disruption);
    mst_cond_free(&g->reserved);
    g->max_runtime_ns = 0;
    g->topology_keys = (mst_sym_list){ 0 };
    g->known = g->split = g->masters = false;
    g->policy = MST_POLICY_UNSET;
    g->min_count = g->declared_min_count = 0;
    g->priority = 0;
    g->preemption_policy = g->queue = MST_SYM_NONE;
    g->disrupted_whole = g->whole_below_min = false;
    g->priority_reported = false;
    g->race = (struct mst_race){ 0 };
}

static void free_texts(struct mst_group_row *g)
{
    mst_text_free(&g->name);
    mst_text_free(&g->hold);
    mst_text_free(&g->notes);
}

static void drop_if_unused(struct mst_cluster *cluster, uint32_t row)
{
    struct mst_group_row *g = &cluster->groups.v[row];
    if (g->known || g->first_pod != MST_ROW_NONE || g->tree.child_count)
        return;
    mst_map_delete(ids_of(cluster, g->composite), mst_key_of(cluster, g->ns, g->name));
    free_texts(g);
    *g = (struct mst_group_row){ 0 };
    mst_vec_push(&cluster->free_groups, row);
}

/* With `reranks`, or under another parent, its pods may have another priority as victims. */
static void set_parent(struct mst_cluster *cluster, uint32_t row, struct mst_str name, bool reranks)
{
    const uint32_t before = cluster->groups.v[row].tree.parent;
    uint32_t parent = MST_ROW_NONE;
    if (name.n && cluster->trees_enabled)
        parent = row_of(cluster, true, cluster->groups.v[row].ns, name);
    mst_tree_update(cluster, row, parent);
    if (reranks || before != parent)
        for (uint32_t pod = mst_tree_first_pod(cluster, row); pod != MST_ROW_NONE;
             pod = mst_tree_next_pod(cluster, row, pod))
            if (cluster->pods.v[pod].node != MST_ROW_NONE)
                mst_nodes_restamp(&cluster->nodes, cluster->pods.v[pod].node);
    if (before != MST_ROW_NONE && before != row)
        drop_if_unused(cluster, before);
}

static void apply_lent(struct mst_group_row *g)
{
    if (!g->owns_preferred)
        g->topology_preferred = g->lent_preferred;
    if (g->owns_required)
        return;
    g->topology_keys.v[0] = g->lent_required;
    g->topology_keys.n =
        g->lent_required != MST_SYM_NONE && (!g->lent_implied || g->declared_min_count > 1);
}

bool mst_cluster_group_lend(struct mst_cluster *cluster, uint32_t row, mst_sym required,
                            mst_sym preferred, bool implied)
{
    struct mst_group_row *g = &cluster->groups.v[row];
    if (g->lent_required == required && g->lent_preferred == preferred &&
        g->lent_implied == implied)
        return false;
    g->lent_required = required;
    g->lent_preferred = preferred;
    g->lent_implied = implied;
    if (g->known)
        apply_lent(g);
    mst_topology_trim(cluster);
    return true;
}

uint32_t mst_cluster_group_set(struct mst_cluster *cluster, const struct mst_pod_group *group)
{
    mst_arena_reset(&cluster->scratch);
    uint32_t row = row_of(cluster, group->composite, group->meta.namespace_, group->meta.name);
    struct mst_group_row *g = &cluster->groups.v[row];
    const struct mst_group_spec *spec = &group->spec;
    const int32_t priority = spec->priority.set ? (int32_t)spec->priority.value : 0;
    const bool reranks = !g->known || g->priority != priority;
    g->known = true;
    g->split = group->split;
    g->masters = group->masters;
    g->policy = spec->policy;
    const int64_t declared = spec->policy == MST_POLICY_GANG ? spec->min_count : 1;
    if (declared != g->declared_min_count)
        g->min_count = g->declared_min_count = declared;
    if (cluster->group_log)
        mst_group_log_add(cluster->group_log, row);
    g->priority = priority;
    g->preemption_policy = spec->preemption_policy;
    g->disrupted_whole = spec->disruption == MST_DISRUPT_ALL;
    g->topology_preferred = mst_topology_preferred(cluster->syms, &group->meta);
    mst_topology_trim(cluster);
    g->queue = group->meta.labels.n
                   ? mst_labels_get(group->meta.labels,
                                    mst_sym_find(cluster->syms, MST_STR(MST_LABEL_QUEUE)))
                   : MST_SYM_NONE;
    g->generation = group->meta.generation;
    g->created = group->meta.created;
    mst_text_set(&g->uid, group->meta.uid);
    mst_text_set(&g->workload, spec->workload_name);
    g->topology_keys.v =
        mst_realloc(g->topology_keys.v, MST_MAX(1u, spec->topology_keys.n), sizeof(mst_sym));
    g->topology_keys.n = spec->topology_keys.n;
    for (uint32_t i = 0; i < spec->topology_keys.n; i++)
        g->topology_keys.v[i] = spec->topology_keys.v[i];
    g->owns_required = g->topology_keys.n > 0;
    g->owns_preferred = g->topology_preferred != MST_SYM_NONE;
    apply_lent(g);
    if (!g->adapted) { /* else the row is the only record of its conditions */
        /* A group that was scheduled stays so, whatever an older object still says. */
        if (!mst_str_is(g->initially_scheduled.status, "True"))
            mst_cond_set(&g->initially_scheduled, &group->conditions,
                         mst_scheduled_condition_type(g->composite));
        mst_cond_set(&g->disruption, &group->conditions, "DisruptionTarget");
        mst_cond_set(&g->reserved, &group->conditions, MST_COND_RESERVED);
    }
    g->max_runtime_ns = mst_runtime_declared(&group->meta);
    set_parent(cluster, row, spec->parent, reranks);
    return row;
}

void mst_cluster_group_condition(struct mst_cluster *cluster, uint32_t row,
                                 const struct mst_cond *condition)
{
    mst_cond_copy(&cluster->groups.v[row].initially_scheduled, condition);
}

void mst_cluster_group_remove(struct mst_cluster *cluster, uint32_t row)
{
    mst_arena_reset(&cluster->scratch);
    forget_object(&cluster->groups.v[row]);
    mst_journal_group(cluster, row);
    set_parent(cluster, row, MST_STR_NONE, true);
    drop_if_unused(cluster, row);
}

void mst_group_join(struct mst_cluster *cluster, uint32_t group, uint32_t pod)
{
    struct mst_group_row *g = &cluster->groups.v[group];
    struct mst_pod_row *p = &cluster->pods.v[pod];
    p->group = group;
    p->group_prev = g->last_pod;
    p->group_next = MST_ROW_NONE;
    if (g->last_pod == MST_ROW_NONE)
        g->first_pod = pod;
    else
        cluster->pods.v[g->last_pod].group_next = pod;
    g->last_pod = pod;
    g->member_count++;
    mst_group_count(cluster, p, +1);
    mst_tree_recount(cluster, group);
}

void mst_group_leave(struct mst_cluster *cluster, uint32_t pod)
{
    struct mst_pod_row *p = &cluster->pods.v[pod];
    uint32_t row = p->group;
    if (row == MST_ROW_NONE)
        return;
    struct mst_group_row *g = &cluster->groups.v[row];
    *(p->group_prev == MST_ROW_NONE ? &g->first_pod : &cluster->pods.v[p->group_prev].group_next) =
        p->group_next;
    *(p->group_next == MST_ROW_NONE ? &g->last_pod : &cluster->pods.v[p->group_next].group_prev) =
        p->group_prev;
    mst_group_count(cluster, p, -1);
    p->group = p->group_prev = p->group_next = MST_ROW_NONE;
    g->member_count--;
    mst_tree_recount(cluster, row);
    drop_if_unused(cluster, row);
}

void mst_cluster_regroup(struct mst_cluster *cluster, uint32_t pod, struct mst_str name)
{
    mst_assert(cluster->txn_depth == 0);
    mst_journal_pod(cluster, pod);
    mst_group_leave(cluster, pod);
    if (name.n)
        mst_group_join(cluster, mst_group_row_of(cluster, cluster->pods.v[pod].ns, name), pod);
}

void mst_cluster_rank_changed(struct mst_cluster *cluster, uint32_t pod)
{
    if (cluster->pods.v[pod].node != MST_ROW_NONE)
        mst_nodes_restamp(&cluster->nodes, cluster->pods.v[pod].node);
    mst_cluster_nominee_changed(cluster, pod);
    mst_journal_pod(cluster, pod);
}

void mst_cluster_count_eviction(struct mst_cluster *cluster, uint32_t pod, int change)
{
    struct mst_pod_row *p = &cluster->pods.v[pod];
    mst_assert(change > 0 ? p->evictions < UINT32_MAX : p->evictions > 0);
    mst_group_count(cluster, p, -1);
    p->evictions += (uint32_t)change;
    mst_job_records_recount(cluster, pod);
    mst_journal_pod(cluster, pod);
    mst_group_count(cluster, p, +1);
    if (p->group != MST_ROW_NONE)
        mst_tree_recount(cluster, p->group);
    if (p->node != MST_ROW_NONE)
        mst_nodes_restamp(&cluster->nodes, p->node); /* budgets skip victims */
}

void mst_groups_done(struct mst_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->groups.n; i++) {
        if (!cluster->groups.v[i].live)
            continue;
        forget_object(&cluster->groups.v[i]);
        free_texts(&cluster->groups.v[i]);
    }
    mst_vec_done(&cluster->groups);
    mst_vec_done(&cluster->free_groups);
    mst_map_done(&cluster->group_ids);
    mst_map_done(&cluster->composite_ids);
}
