/*
 * ledger.c - see ledger.h. Catches up with what hooks and the journal have noted.
 */
#include "api/api.h"
#include "share/kept_units.h"
#include "share/share_internal.h"

static uint64_t namespace_labels(const struct mst_share *s)
{
    const struct mst_cluster *c = &s->engine->cluster;
    uint64_t sum = 0;
    for (uint32_t i = 0; i < c->namespaces.n; i++) {
        const mst_sym label = mst_labels_get(c->namespaces.v[i].labels, s->label_key);
        if (label != MST_SYM_NONE)
            sum += mst_hash_mix(c->namespaces.v[i].name, label);
    }
    return sum;
}

static void follow_namespaces(struct mst_share *s)
{
    const struct mst_cluster *c = &s->engine->cluster;
    const uint64_t labels = namespace_labels(s);
    for (uint32_t pod = 0; labels != s->namespace_labels && pod < c->pods.n; pod++) {
        if (!c->pods.v[pod].live)
            continue;
        mst_group_log_add(&s->journal.pods, pod);
        mst_group_log_add(&s->changed_jobs, mst_pod_slot(c, pod));
    }
    s->namespace_labels = labels;
    s->namespace_generation = c->namespace_generation;
}

static void drain(struct mst_share *s, struct mst_group_log *log,
                  void (*visit)(struct mst_share *s, uint32_t row))
{
    for (uint32_t i = 0; i < log->rows.n; i++)
        visit(s, log->rows.v[i]);
    mst_group_log_clear(log);
}

static void review_group(struct mst_share *s, uint32_t group)
{
    mst_job_review(s, 2 * group + 1);
    mst_units_note_tree(s, group);
}

static bool is_current(const struct mst_share *s)
{
    return !s->stale && !s->journal.pods.rows.n && !s->journal.groups.rows.n &&
           !s->changed_jobs.rows.n && !s->changed_leaves.rows.n && !s->users.changed.rows.n &&
           s->namespace_generation == s->engine->cluster.namespace_generation;
}

bool mst_ledger_lags(const struct mst_engine *engine)
{
    return engine->share && !is_current(engine->share);
}

/* Not inlined, so that the many calls that find the ledger current save no registers. */
__attribute__((noinline)) static void catch_up(struct mst_share *s)
{
    if (s->stale)
        mst_layout_update(s);
    if (s->history.stored.n)
        mst_team_history_restore(s);
    s->stale = false;
    if (s->namespace_generation != s->engine->cluster.namespace_generation)
        follow_namespaces(s);
    drain(s, &s->journal.pods, mst_pod_review);
    drain(s, &s->journal.groups, review_group);
    drain(s, &s->changed_jobs, mst_job_update);
    drain(s, &s->moved_jobs, mst_order_place);
    drain(s, &s->users.changed, mst_users_settle);
    mst_capacity_update(s);
    mst_shares_update(s);
    mst_bounds_update(s);
}

const struct mst_ledger *mst_ledger_of(struct mst_engine *engine)
{
    struct mst_share *s = engine->share;
    if (!s)
        return NULL;
    if (!s->trial.open && !engine->cluster.txn_depth && !is_current(s))
        catch_up(s);
    return &s->ledger;
}

void mst_ledger_start_over(struct mst_engine *engine)
{
    struct mst_share *s = engine->share;
    if (!s)
        return;
    struct mst_group_log *logs[] = { &s->journal.pods, &s->journal.groups, &s->changed_jobs,
                                     &s->moved_jobs,   &s->requeues,       &s->stopped_jobs,
                                     &s->held,         &s->room_jobs };
    for (size_t i = 0; i < MST_COUNT(logs); i++)
        mst_group_log_clear(logs[i]);
    s->stale = true;
    s->tree_generation = UINT64_MAX;
    s->namespace_labels = namespace_labels(s);
    (void)mst_ledger_of(engine);
}

struct mst_ledger_job mst_ledger_job(const struct mst_engine *engine, struct mst_ref entity)
{
    const struct mst_share_job *job = mst_pending_job(engine->share, mst_entity_slot(entity));
    if (!job)
        return (struct mst_ledger_job){ .leaf = MST_TEAM_NONE };
    return (struct mst_ledger_job){ job->leaf, job->hold != MST_TEAM_ADMITTED, job->next };
}

void mst_ledger_count_reclaimed(struct mst_engine *engine, mst_sym leaf_name)
{
    struct mst_share *s = engine->share;
    for (uint32_t leaf = 0; leaf < s->team_count; leaf++) {
        if (s->teams[leaf].name != leaf_name)
            continue;
        MST_EACH_ANCESTOR (team, s, leaf)
            s->teams[team].reclaimed_pods++;
    }
}

void mst_ledger_retest(struct mst_engine *engine, uint32_t leaf)
{
    mst_group_log_add(&engine->share->loosened, leaf == MST_TEAM_NONE ? MST_TEAM_ROOT : leaf);
}
