/*
 * health_inputs.c - the events of health.h. Each records what it tells, and schedules a check.
 */
#include <stdlib.h>

#include "api/conditions.h"
#include "effects/effects.h"
#include "health/health_internal.h"
#include "health/release.h"

static struct mst_member_health *member_at(struct mst_health *health, uint32_t pod)
{
    while (health->members.n <= pod)
        mst_vec_push(&health->members, (struct mst_member_health){ 0 });
    return &health->members.v[pod];
}

void mst_health_touch(struct mst_engine *engine, uint32_t group)
{
    struct mst_health *health = engine->health;
    if (!engine->config->behaviour.gang_health)
        return;
    for (; group != MST_ROW_NONE; group = parent_of(&engine->cluster, group)) {
        struct mst_gang_health *h = gang_at(health, group);
        const int64_t at_ns = MST_MAX(engine->now_ns, h->earliest_check_ns);
        h->due_ns = h->watched ? MST_MIN(h->due_ns, at_ns) : at_ns;
        health->due_ns = MST_MIN(mst_health_deadline(health), at_ns);
        if (!h->watched)
            mst_vec_push(&health->watched, group);
        h->watched = true;
        if (engine->cluster.groups.v[group].repairable && !h->doubted) {
            h->doubted = true;
            mst_vec_push(&health->doubted, group);
        }
    }
}

/* True if one more live member cannot change the result of a check. */
static bool is_settled(struct mst_engine *engine, uint32_t group)
{
    const struct mst_group_row *g = &engine->cluster.groups.v[group];
    const struct mst_gang_health *h = gang_at(engine->health, group);
    return !mst_in_tree(g) && g->scheduled_count >= g->declared_min_count && !h->below &&
           !h->overcounted && h->state == MST_HEALTH_RUNNING && !must_store_minimum(engine, group);
}

void mst_health_pod_set(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (p->group == MST_ROW_NONE || (!p->assigned && !has_started(engine, p->group)))
        return;
    const struct mst_condition *ready = mst_condition_find(&pod->status.conditions, "Ready");
    const bool unready = ready && mst_str_is(ready->status, "False");
    const bool changed = unready != member_of(engine->health, row).unready_since.set;
    if (changed) {
        struct mst_time since = { 0 };
        if (unready)
            since = ready->last_transition.set ? ready->last_transition : mst_effect_time(engine);
        since.unix_s = MST_MIN(since.unix_s, engine->now_ns / MST_NS_PER_S);
        member_at(engine->health, row)->unready_since = since;
    }
    if (changed || p->deleting || p->node == MST_ROW_NONE || !is_settled(engine, p->group))
        mst_health_touch(engine, p->group);
}

void mst_health_pod_removed(struct mst_engine *engine, uint32_t row)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    const bool had_node =
        p->assigned || p->assumed || mst_casualties_was_placed(&engine->health->casualties, row);
    if (row < engine->health->members.n)
        engine->health->members.v[row] = (struct mst_member_health){ 0 };
    if (engine->begun) /* A standby makes no checks, so it would never forget a loss. */
        mst_casualties_pod_removed(&engine->health->casualties, engine, row);
    if (had_node || mst_health_of(engine, mst_pod_root(&engine->cluster, row)) == MST_HEALTH_BROKEN)
        mst_health_touch(engine, p->group);
    const uint32_t root = mst_pod_root(&engine->cluster, row);
    if (had_node && root != MST_ROW_NONE && has_started(engine, root))
        mst_losses_add(losses_of(engine->health, root), engine, row);
}

uint32_t mst_health_group_of_finished(struct mst_engine *engine, const struct mst_pod *pod)
{
    const struct mst_cluster *c = &engine->cluster;
    const mst_sym ns = pod->meta.namespace_;
    const struct mst_str root =
        engine->adapters ? mst_adapters_root_of(engine->adapters, &pod->meta) : MST_STR_NONE;
    const uint32_t native =
        pod->spec.group_name.n ? mst_cluster_group(c, ns, pod->spec.group_name) : MST_ROW_NONE;
    if (!root.n || (native != MST_ROW_NONE && c->groups.v[native].policy == MST_POLICY_GANG))
        return native;
    return mst_adapted_root_row(c, ns, root);
}

void mst_health_pod_finished(struct mst_engine *engine, const struct mst_pod *pod)
{
    struct mst_cluster *c = &engine->cluster;
    if (mst_member_classify(mst_pod_facts(engine->syms, pod)) != MST_STATE_SUCCEEDED)
        return;
    mst_arena_reset(&c->scratch);
    const uint32_t group = mst_health_group_of_finished(engine, pod);
    if (group == MST_ROW_NONE || !c->groups.v[group].known)
        return;
    const struct mst_condition *ended = mst_condition_find(&pod->status.conditions, "Ready");
    const uint32_t row = mst_cluster_pod(c, pod->meta.namespace_, pod->meta.name);
    if (row != MST_ROW_NONE && mst_str_eq(c->pods.v[row].uid, pod->meta.uid)) {
        if (c->pods.v[row].assigned) /* The watch of unfinished pods may still show it pending. */
            mst_member_set_succeeded(c, row);
    } else if (ended && ended->last_transition.set &&
               ended->last_transition.unix_s < c->groups.v[group].created.unix_s) {
        return; /* a member of an earlier group of this name */
    }
    for (uint32_t g = group; g != MST_ROW_NONE; g = parent_of(c, g))
        gang_at(engine->health, g)->succeeded = true;
    mst_health_touch(engine, group);
}

/* Continues from the condition that an earlier leader wrote. */
static void restore(struct mst_engine *engine, uint32_t row, const struct mst_condition *condition)
{
    struct mst_gang_health *h = gang_at(engine->health, row);
    const int64_t since_s = condition->last_transition.unix_s;
    for (int i = 0; i < MST_HEALTH_STATES; i++)
        if (mst_str_is(condition->reason, STATES[i].reason))
            h->state = (mst_health_state)i;
    h->published = true;
    h->succeeded = h->state == MST_HEALTH_COMPLETING;
    h->below = h->succeeded || h->state == MST_HEALTH_BROKEN;
    h->intact =
        h->state == MST_HEALTH_BROKEN && mst_str_contains(condition->message, MST_SAYS_INTACT);
    h->needs_more = mst_str_contains(condition->message, MST_SAYS_NEEDS_MORE);
    h->losses_key = key_of_losses(condition->message);
    if (!engine->begun)
        mst_losses_read(recorded_losses_of(engine->health, row), engine, condition->message);
    const char *text =
        condition->message.n ? mst_arena_str(&engine->arena, condition->message).p : "";
    char *rest;
    const int64_t live = strtoll(text, &rest, 10);
    const int64_t minimum = strncmp(rest, " of ", 4) == 0 ? strtoll(rest + 4, NULL, 10) : 0;
    h->recorded_live = (uint32_t)live;
    if (h->intact)
        h->live = (uint32_t)live;
    h->whole_at = h->state == MST_HEALTH_RUNNING && live >= minimum ? minimum : 0;
    h->broken_at_ns = engine->now_ns;
    h->since = mst_effect_time(engine);
    if (since_s > 0 && since_s < h->since.unix_s)
        h->since.unix_s = since_s;
}

void mst_health_report_annotation(struct mst_engine *engine, uint32_t row)
{
    if (row < engine->health->gangs.n && engine->health->gangs.v[row].annotation_invalid)
        mst_effect_group_event(engine, row, true, "InvalidAnnotation", "Scheduling",
                               MST_STR(MST_ANN_RELEASE_AFTER " must be Never or a duration such as "
                                                             "5m; the gang will not be released"));
}

static void read_annotation(struct mst_engine *engine, uint32_t row, struct mst_str text)
{
    struct mst_gang_health *h = gang_at(engine->health, row);
    const bool reported = h->annotation_invalid;
    h->annotated = text.p != NULL;
    h->annotation_invalid = text.p && !mst_release_delay_parse(text, &h->annotated_ns);
    if (!h->annotation_invalid)
        return;
    h->annotated_ns = INT64_MAX; /* a misspelt "Never" must not evict */
    if (!reported)
        mst_health_report_annotation(engine, row);
}

void mst_health_group_set(struct mst_engine *engine, uint32_t row,
                          const struct mst_pod_group *group, bool added)
{
    const struct mst_cluster *c = &engine->cluster;
    if (!engine->config->behaviour.gang_health || mst_name_is_adapted(group->meta.name))
        return;
    const struct mst_condition *condition =
        mst_condition_find(&group->conditions, MST_COND_HEALTHY);
    if (condition && (added || !engine->begun))
        restore(engine, row, condition);
    read_annotation(engine, row, mst_meta_annotation(&group->meta, MST_ANN_RELEASE_AFTER));
    if (c->groups.v[row].tree.root == MST_ROW_NONE || (!added && is_settled(engine, row)))
        return;
    for (uint32_t g = row; g != MST_ROW_NONE; g = mst_tree_next(c, row, g))
        if (has_started(engine, g))
            mst_health_touch(engine, g);
}

static void take_progress(struct mst_engine *engine, uint32_t row,
                          struct mst_gang_progress progress)
{
    struct mst_gang_health *h = gang_at(engine->health, row);
    progress.started |= h->progress.started;
    h->progress = progress;
    h->succeeded |= progress.completing;
    if (has_started(engine, row))
        mst_health_touch(engine, row);
}

static void take_branch(struct mst_engine *engine, mst_sym ns,
                        const struct mst_adapted_branch *branch)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t row = mst_cluster_group_as(c, branch->composite, ns, branch->name);
    mst_assert(row != MST_ROW_NONE);
    struct mst_gang_health *h = gang_at(engine->health, row);
    if (branch->progress.required)
        take_progress(engine, row, branch->progress);
    else
        *h = (struct mst_gang_health){ .watched = h->watched, .due_ns = h->due_ns };
}

void mst_health_adapted(struct mst_engine *engine, uint32_t row,
                        const struct mst_adapted_root *root)
{
    if (!engine->config->behaviour.gang_health)
        return;
    struct mst_gang_health *h = gang_at(engine->health, row);
    const struct mst_condition *condition = mst_condition_find(&root->conditions, MST_COND_HEALTHY);
    if (condition && (!engine->begun || !h->published))
        restore(engine, row, condition);
    else if (!engine->begun && h->state != MST_HEALTH_COMPLETING) /* the carrier has left */
        *h = (struct mst_gang_health){ .watched = h->watched, .due_ns = h->due_ns };
    read_annotation(engine, row, root->release_after);
    take_progress(engine, row, root->progress);
    for (uint32_t i = 0; i < root->branches.n; i++)
        take_branch(engine, root->ns, &root->branches.v[i]);
}

void mst_health_group_removed(struct mst_engine *engine, uint32_t row)
{
    struct mst_gang_health *h = gang_at(engine->health, row);
    *h =
        (struct mst_gang_health){ .watched = h->watched, .overcounted = true, .due_ns = h->due_ns };
    engine->cluster.groups.v[row].repairable = false;
    mst_losses_done(losses_of(engine->health, row));
    mst_casualties_set(&engine->health->casualties, row, false);
    mst_health_touch(engine, parent_of(&engine->cluster, row));
}

void mst_health_node_changed(struct mst_engine *engine, uint32_t node)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t pod = c->nodes.first_pod[node]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next)
        mst_health_touch(engine, c->pods.v[pod].group);
}

void mst_health_successes_stale(struct mst_engine *engine, bool stale)
{
    /* A reopened watch first has to deliver what it missed. */
    engine->health->successes_known_ns = stale ? INT64_MAX : engine->now_ns + RECHECK_NS;
}
