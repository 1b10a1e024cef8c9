/*
 * successes.c - see successes.h.
 *
 * While a gang has pending members, its min_count is lowered, as an adapter does for a foreign
 * one. Only pods of the newest member's run count (api/members.h), while their objects exist.
 *
 * Owns:       a record of each succeeded pod that names a PodGroup.
 * Invariants: minimums are up to date before every attempt; they stay while bindings are in flight,
 *             so a failed binding keeps its backoff.
 */
#include "health/successes.h"

#include "backlog/backlog.h"
#include "cluster/aside.h"
#include "cluster/text.h"
#include "cluster/tree.h"
#include "context/context.h"

struct record {
    struct mst_success success;
    struct mst_str uid, group_key; /* heap */
    struct record *next, *prev;    /* of the same group */
};

struct mst_successes {
    struct mst_map pods;   /* "ns/name" -> record */
    struct mst_map groups; /* "ns/name" -> its first record */
    struct mst_group_log changed, roots;
    struct mst_group_log pausing; /* roots that wait for more pods */
    int64_t pause_ends_ns;        /* the earliest of them */
    struct mst_buf key;
};

/* ---- records ---- */

static struct mst_str key_of(const struct mst_engine *engine, mst_sym ns, struct mst_str name)
{
    struct mst_buf *key = &engine->successes->key;
    key->n = 0;
    mst_buf_str(key, mst_sym_str(engine->syms, ns));
    mst_buf_char(key, '/');
    mst_buf_str(key, name);
    return mst_buf_span(key);
}

static struct record *find(const struct mst_map *map, struct mst_str key)
{
    uint64_t found;
    return mst_map_get(map, key, &found) ? (struct record *)(uintptr_t)found : NULL;
}

static void record_free(struct record *r)
{
    mst_text_free(&r->uid);
    mst_text_free(&r->group_key);
    mst_free(r);
}

static void touch(struct mst_engine *engine, mst_sym ns, const struct record *r)
{
    const size_t skip = mst_sym_str(engine->syms, ns).n + 1;
    const struct mst_str name = { r->group_key.p + skip, r->group_key.n - skip };
    mst_arena_reset(&engine->cluster.scratch);
    const uint32_t group = mst_cluster_group(&engine->cluster, ns, name);
    if (group != MST_ROW_NONE)
        mst_group_log_add(&engine->successes->changed, group);
}

static void forget(struct mst_engine *engine, const struct mst_meta *pod)
{
    struct mst_successes *s = engine->successes;
    const struct mst_str key = key_of(engine, pod->namespace_, pod->name);
    struct record *r = find(&s->pods, key);
    if (!r)
        return;
    mst_map_delete(&s->pods, key);
    if (r->next)
        r->next->prev = r->prev;
    if (r->prev)
        r->prev->next = r->next;
    else if (r->next)
        mst_map_set(&s->groups, r->group_key, (uintptr_t)r->next);
    else
        mst_map_delete(&s->groups, r->group_key);
    touch(engine, pod->namespace_, r);
    record_free(r);
}

static void pod_finished(struct mst_engine *engine, const struct mst_pod *pod)
{
    struct mst_successes *s = engine->successes;
    struct mst_cluster *c = &engine->cluster;
    const mst_sym ns = pod->meta.namespace_;
    forget(engine, &pod->meta);
    if (!pod->spec.group_name.n ||
        mst_member_classify(mst_pod_facts(engine->syms, pod)) != MST_STATE_SUCCEEDED)
        return;
    struct record *r = mst_calloc(1, sizeof(*r));
    r->success =
        mst_success_of(engine->syms, pod, engine->begun ? engine->now_ns / MST_NS_PER_S : 0);
    r->uid = mst_text_copy(pod->meta.uid);
    r->group_key = mst_text_copy(key_of(engine, ns, pod->spec.group_name));
    r->next = find(&s->groups, r->group_key);
    if (r->next)
        r->next->prev = r;
    mst_map_set(&s->groups, r->group_key, (uintptr_t)r);
    mst_map_set(&s->pods, key_of(engine, ns, pod->meta.name), (uintptr_t)r);
    c->group_log = &s->changed; /* a cluster without successes does not pay for it */
    touch(engine, ns, r);
    const uint32_t row = mst_cluster_pod(c, ns, pod->meta.name);
    if (row != MST_ROW_NONE && c->pods.v[row].assigned && mst_str_eq(c->pods.v[row].uid, r->uid))
        mst_member_set_succeeded(c, row);
}

/* The two watches are in no order, and a pod must not count twice. */
static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *object,
                    bool added)
{
    const struct mst_meta *pod = &object->u.meta;
    if (!mst_map_count(&engine->successes->pods))
        return;
    const struct record *r =
        find(&engine->successes->pods, key_of(engine, pod->namespace_, pod->name));
    const bool same = r && mst_str_eq(r->uid, pod->uid);
    if (r && !same && added)
        forget(engine, pod);
    else if (same && engine->cluster.pods.v[row].assigned)
        mst_member_set_succeeded(&engine->cluster, row);
}

static void other_object(struct mst_engine *engine, const struct mst_object *object, bool exists)
{
    if (!exists && (object->kind == MST_KIND_POD || object->kind == MST_KIND_SUCCEEDED_POD))
        forget(engine, &object->u.meta);
}

/* ---- minimums ---- */

/* NULL unless the group is a gang with too few members. */
static const struct record *records_needed(const struct mst_engine *engine,
                                           const struct mst_group_row *g)
{
    if (g->composite || g->policy != MST_POLICY_GANG || g->all_count >= g->declared_min_count)
        return NULL;
    return find(&engine->successes->groups, key_of(engine, g->ns, g->name));
}

struct survey {
    uint32_t present, scheduled, unassigned;
    bool lowered, needs_records;
};

static struct survey survey_of(const struct mst_engine *engine, uint32_t root)
{
    const struct mst_cluster *c = &engine->cluster;
    struct survey s = { 0 };
    for (uint32_t at = root; at != MST_ROW_NONE; at = mst_tree_next(c, root, at)) {
        const struct mst_group_row *g = &c->groups.v[at];
        s.present += g->all_count;
        s.scheduled += g->scheduled_count;
        s.unassigned += g->unassigned_count;
        s.lowered |= g->min_count < g->declared_min_count;
        s.needs_records = s.needs_records || records_needed(engine, g);
    }
    return s;
}

static bool may_change(struct survey s)
{
    return s.present > s.scheduled ? s.lowered || s.needs_records : s.lowered && !s.unassigned;
}

/* Among the members that count; NULL without any. */
static const struct mst_pod_row *newest_of(const struct mst_cluster *c, uint32_t top)
{
    const struct mst_pod_row *newest = NULL;
    for (uint32_t pod = mst_tree_first_pod(c, top); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, top, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (mst_member_counts(c, p) &&
            (!newest || mst_member_is_newer(p->created, p->name, newest->created, newest->name)))
            newest = p;
    }
    return newest;
}

static struct mst_success_tally tally_of(const struct mst_group_row *g,
                                         const struct mst_pod_row *newest, const struct record *r)
{
    struct mst_success_tally tally = { .run = newest->run,
                                       .newest_s = newest->created.unix_s,
                                       .group_created_s = g->created.unix_s };
    for (; r; r = r->next)
        mst_success_tally_add(&tally, &r->success);
    return tally;
}

uint32_t mst_successes_count(const struct mst_engine *engine, uint32_t group)
{
    const struct mst_group_row *g = &engine->cluster.groups.v[group];
    const struct record *r = engine->successes && g->all_count ? records_needed(engine, g) : NULL;
    if (!r)
        return 0;
    const struct mst_success_tally tally = tally_of(g, newest_of(&engine->cluster, group), r);
    return mst_success_tally_count(&tally, g->declared_min_count);
}

struct review {
    uint32_t root;
    const struct mst_pod_row *newest; /* of the tree; NULL: no member waits */
    bool idle;                        /* no member of the tree is scheduled */
    int64_t began_s;                  /* of a tree; see run_began_s */
};

/* When the first pod of this run was created, among the tree's present and succeeded members. */
static int64_t run_began_s(const struct mst_engine *engine, uint32_t root, uint64_t run)
{
    const struct mst_cluster *c = &engine->cluster;
    int64_t began_s = INT64_MAX;
    for (uint32_t pod = mst_tree_first_pod(c, root); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, root, pod))
        if (c->pods.v[pod].run == run && mst_member_counts(c, &c->pods.v[pod]))
            began_s = MST_MIN(began_s, c->pods.v[pod].created.unix_s);
    for (uint32_t at = root; at != MST_ROW_NONE; at = mst_tree_next(c, root, at))
        for (const struct record *r = records_needed(engine, &c->groups.v[at]); r; r = r->next)
            if (r->success.run == run)
                began_s = MST_MIN(began_s, r->success.created_s);
    return began_s;
}

/* A finished branch may have been a Job of its own. Those of its pods that ran beside this run. */
static uint32_t count_concurrent(const struct review *review, const struct record *r)
{
    uint32_t n = 0;
    for (; r; r = r->next)
        n += r->success.run && r->success.ended_s > review->began_s;
    return n;
}

static void pause_until(struct mst_successes *s, uint32_t root, int64_t end_ns)
{
    mst_group_log_add(&s->pausing, root);
    s->pause_ends_ns = MST_MIN(s->pause_ends_ns, end_ns);
}

static int64_t minimum_of(struct mst_engine *engine, const struct review *review, uint32_t group)
{
    const struct mst_group_row *g = &engine->cluster.groups.v[group];
    const struct record *r = review->newest ? records_needed(engine, g) : NULL;
    if (!r)
        return g->declared_min_count;
    const struct mst_pod_row *newest =
        g->all_count && group != review->root ? newest_of(&engine->cluster, group) : review->newest;
    const struct mst_success_tally tally = tally_of(g, newest, r);
    const uint32_t succeeded = g->all_count || tally.same_run
                                   ? mst_success_tally_count(&tally, g->declared_min_count)
                                   : count_concurrent(review, r);
    const int64_t pause_end_ns =
        mst_wave_pause_end_ns(review->newest->created.unix_s, tally.last_created_s, engine->now_ns);
    if (succeeded && review->idle && pause_end_ns) {
        pause_until(engine->successes, review->root, pause_end_ns);
        return g->declared_min_count;
    }
    return mst_minimum_left(g->declared_min_count, g->all_count, succeeded);
}

static void review_tree(struct mst_engine *engine, uint32_t root)
{
    mst_focus_on(engine, mst_group_ref(&engine->cluster, root));
    struct mst_cluster *c = &engine->cluster;
    const int64_t back_ns = mst_aside_until(c, mst_group_ref(c, root));
    if (back_ns) {
        pause_until(engine->successes, root, back_ns);
        return;
    }
    const struct survey s = survey_of(engine, root);
    if (!may_change(s))
        return;
    struct review review = { root, s.unassigned ? newest_of(c, root) : NULL, !s.scheduled,
                             INT64_MAX };
    if (review.newest && review.newest->run && c->groups.v[root].composite)
        review.began_s = run_began_s(engine, root, review.newest->run);
    bool changed = false, lowered = false;
    for (uint32_t at = root; at != MST_ROW_NONE; at = mst_tree_next(c, root, at)) {
        const int64_t minimum = minimum_of(engine, &review, at);
        if (minimum == c->groups.v[at].min_count)
            continue;
        changed = true;
        lowered |= minimum < c->groups.v[at].min_count;
        mst_group_set_minimum(c, at, minimum);
    }
    if (changed)
        mst_backlog_invalidate(engine, root);
    if (lowered) {
        mst_queue_group_changed(engine->queue, root, engine->now_ns);
        mst_queue_activate(engine->queue, mst_group_ref(c, root), engine->now_ns);
    }
}

static void take_roots(const struct mst_cluster *c, struct mst_group_log *from,
                       struct mst_group_log *roots)
{
    for (uint32_t i = 0; i < from->rows.n; i++) {
        const struct mst_group_row *g = &c->groups.v[from->rows.v[i]];
        if (g->live && !g->adapted)
            mst_group_log_add(roots, mst_group_root(c, from->rows.v[i]));
    }
    mst_group_log_clear(from);
}

static void poll(struct mst_engine *engine)
{
    struct mst_successes *s = engine->successes;
    if (engine->now_ns >= s->pause_ends_ns) {
        take_roots(&engine->cluster, &s->pausing, &s->roots);
        s->pause_ends_ns = INT64_MAX;
    }
    take_roots(&engine->cluster, &s->changed, &s->roots);
    for (uint32_t i = 0; i < s->roots.rows.n; i++)
        review_tree(engine, s->roots.rows.v[i]);
    mst_group_log_clear(&s->roots);
}

void mst_successes_load(struct mst_engine *engine)
{
    if (engine->successes)
        poll(engine);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const struct mst_successes *s = engine->successes;
    for (uint32_t i = 0; i < s->changed.rows.n; i++) {
        const struct mst_group_row *g = &engine->cluster.groups.v[s->changed.rows.v[i]];
        if (g->live && !g->adapted &&
            (mst_in_tree(g) || may_change(survey_of(engine, s->changed.rows.v[i]))))
            return now_ns;
    }
    return s->pause_ends_ns;
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.count_succeeded_members || !engine->cluster.groups_enabled)
        return false;
    engine->successes = mst_calloc(1, sizeof(*engine->successes));
    engine->successes->pause_ends_ns = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    struct mst_successes *s = engine->successes;
    const struct mst_map_entry *e;
    for (uint32_t i = 0; mst_map_next(&s->pods, &i, &e);)
        record_free((struct record *)(uintptr_t)e->value);
    engine->cluster.group_log = NULL;
    mst_map_done(&s->pods);
    mst_map_done(&s->groups);
    mst_group_log_done(&s->changed);
    mst_group_log_done(&s->roots);
    mst_group_log_done(&s->pausing);
    mst_buf_done(&s->key);
    mst_free(s);
}

const struct mst_policy mst_successes_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_finished = pod_finished,
    .other_object = other_object,
    .poll = poll,
};
