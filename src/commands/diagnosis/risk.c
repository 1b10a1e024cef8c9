/*
 * risk.c - sums up the hazards and planned evictions of a job's pods.
 *
 * Not here: the hazards of one pod (hazards.c), and the words (risk_words.c).
 */
#include "diagnosis/risk.h"

#include "cluster/tree.h"
#include "diagnosis/diagnosis_internal.h"
#include "forecast/membership.h"
#include "manifest/job_names.h"
#include "share/ledger.h"
#include "share/spent.h"

/* On 500 full nodes, this budget and the second load together cost about as much as the first. */
#define BRIEF_WORK (MST_FORECAST_WORK / 1600)

/* A copy, because an attempt binds and evicts pods in the run. */
struct mst_running_pod {
    bool runs;
    uint32_t root;
    struct mst_str other_pool, spent; /* see struct mst_risk_facts */
    struct mst_hazards hazards;
};

/* `r` counts a resource in one pool. */
static struct mst_str name_pools(struct mst_diagnosis *d, const struct mst_ledger *l, uint32_t leaf,
                                 uint32_t r)
{
    MST_AUTO(mst_arena) arena = { 0 };
    mst_strs pools = { MST_NEW_N(&arena, struct mst_str, l->counters.n), 0 };
    for (uint32_t k = 0; k < l->counters.n; k++)
        if (l->counters.v[k].pool && l->counters.v[k].total == l->counters.v[r].total &&
            l->accounts[leaf].of[k].guarantee)
            pools.v[pools.n++] = mst_amount_pool(SYM_STR(d, l->counters.v[k].name));
    if (!pools.n)
        return MST_STR_NONE;
    return mst_arena_printf(&d->running_arena,
                            "it runs in pool %.*s, and its team's guarantee is only for %s",
                            MST_ARG(mst_amount_pool(SYM_STR(d, l->counters.v[r].name))),
                            mst_some_names(pools, &arena));
}

static struct mst_str other_pool_of(struct mst_diagnosis *d, uint32_t row)
{
    const struct mst_ledger *l = mst_ledger_of(d->options.run->engine);
    const uint32_t leaf = mst_ledger_charge(l, row).leaf;
    for (uint32_t r = 0; r < l->counters.n; r++)
        if (l->counters.v[r].pool && mst_ledger_amounts(l, row)[r] &&
            !l->accounts[leaf].of[r].guarantee)
            return name_pools(d, l, leaf, r);
    return MST_STR_NONE;
}

static struct mst_str spent_of(struct mst_diagnosis *d, uint32_t row)
{
    struct mst_engine *engine = d->options.run->engine;
    return mst_goes_last_text(engine, mst_ledger_charge(mst_ledger_of(engine), row).leaf,
                              MST_RIVAL_BORROWS, &d->running_arena);
}

void mst_find_running(struct mst_diagnosis *d)
{
    const struct mst_cluster *c = d->cluster;
    struct mst_hazard_survey *survey = mst_hazard_survey_new(d);
    d->running.n = d->server->served.n;
    d->running.v = mst_calloc(d->running.n + 1, sizeof(*d->running.v));
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (!p->live || p->placeholder || p->deleting || p->succeeded)
            continue;
        d->waiting_pods += !p->assigned;
        const uint32_t index = p->assigned ? mst_facts_find(&d->facts, p->ns, p->name) : UINT32_MAX;
        if (index == UINT32_MAX)
            continue;
        d->running.v[index] = (struct mst_running_pod){
            .runs = true,
            .root = p->group == MST_ROW_NONE ? mst_head_gang(c, row) : mst_pod_root(c, row),
            .hazards = mst_hazards_of_pod(survey, row, index),
        };
        if (d->running.v[index].hazards.exposure.kind == MST_EXPOSED_BORROWED)
            d->running.v[index].other_pool = other_pool_of(d, row);
        if (d->running.v[index].hazards.exposure.kind >= MST_EXPOSED_INHERITED)
            d->running.v[index].spent = spent_of(d, row);
    }
    mst_hazard_survey_free(survey);
}

bool mst_runs_in_input(const struct mst_diagnosis *d, uint32_t index)
{
    return index < d->running.n && d->running.v[index].runs;
}

/* A RayJob's submitter or a launcher is in no gang, but its job ends without it. */
static void add_helpers(const struct mst_diagnosis *d, mst_served_pods *pods)
{
    const struct mst_meta *member = &d->server->served.v[pods->v[0]].object.u.meta;
    const struct mst_str job = mst_job_of_pod(d->scenario, member);
    for (uint32_t i = 0; job.n && i < d->running.n; i++) {
        const struct mst_meta *pod = &d->server->served.v[i].object.u.meta;
        if (!mst_runs_in_input(d, i) || d->running.v[i].root != MST_ROW_NONE ||
            pod->namespace_ != member->namespace_)
            continue;
        if (mst_str_eq(mst_job_of_pod(d->scenario, pod), job))
            pods->v[pods->n++] = i;
    }
}

mst_served_pods mst_running_pods_of(const struct mst_diagnosis *d, struct mst_ref entity,
                                    struct mst_arena *arena)
{
    mst_served_pods pods = { MST_NEW_N(arena, uint32_t, d->running.n + 1), 0 };
    entity = mst_whole_of(d->cluster, entity);
    if (!mst_ref_is_group(entity)) {
        const struct mst_pod_row *p = &d->cluster->pods.v[entity.row];
        pods.v[0] = mst_facts_find(&d->facts, p->ns, p->name);
        pods.n = mst_runs_in_input(d, pods.v[0]);
        return pods;
    }
    for (uint32_t i = 0; i < d->running.n; i++)
        if (mst_runs_in_input(d, i) && d->running.v[i].root == entity.row)
            pods.v[pods.n++] = i;
    if (pods.n)
        add_helpers(d, &pods);
    return pods;
}

/* ---- the sum of a job's pods ---- */

static void add_exposure(struct mst_risk_facts *sum, const struct mst_hazards *pod)
{
    struct mst_exposure *job = &sum->hazards.exposure;
    if (mst_is_exposed(pod->exposure.kind) &&
        (!mst_is_exposed(job->kind) || pod->exposure.until_ns < job->until_ns)) {
        job->until_ns = pod->exposure.until_ns;
        job->until_expiry = pod->exposure.until_expiry;
    }
    if (pod->exposure.kind > job->kind) {
        job->kind = pod->exposure.kind;
        job->teammates = pod->exposure.teammates;
        sum->hazards.teammate = pod->teammate;
        sum->hazards.pod = pod->pod;
        sum->most_exposed = 0;
    }
    sum->most_exposed += pod->exposure.kind == job->kind;
    job->borrows |= pod->exposure.borrows;
    if (!sum->hazards.heir.n)
        sum->hazards.heir = pod->heir;
}

/* Any team is more of a threat than the teammates alone. */
static bool is_outranked_more(const struct mst_outranking *a, const struct mst_outranking *b)
{
    if (a->by != b->by)
        return a->by > b->by;
    return a->priority < b->priority;
}

static void add_closure(struct mst_risk_facts *sum, const struct mst_closure *pod,
                        struct mst_map *nodes)
{
    struct mst_closure *job = &sum->hazards.closure;
    if (!pod->kind)
        return;
    if (pod->kind > job->kind || (pod->kind == job->kind && pod->at_s < job->at_s)) {
        *job = *pod;
        mst_map_clear(nodes);
    }
    if (pod->kind != job->kind || pod->at_s != job->at_s)
        return;
    if (mst_str_cmp(pod->node, job->node) < 0)
        job->node = pod->node;
    mst_map_set(nodes, pod->node, 0);
    sum->closing_nodes = (uint32_t)mst_map_count(nodes);
}

static void add_pod(struct mst_risk_facts *sum, const struct mst_hazards *pod,
                    struct mst_map *closing_nodes)
{
    struct mst_hazards *job = &sum->hazards;
    const bool is_first = !sum->pods++;
    add_exposure(sum, pod);
    add_closure(sum, &pod->closure, closing_nodes);
    if (is_first || is_outranked_more(&pod->outranking, &job->outranking))
        job->outranking = pod->outranking;
    job->passed_limit_ns = MST_MAX(job->passed_limit_ns, pod->passed_limit_ns);
    job->limit_s = mst_earlier_time(job->limit_s, pod->limit_s);
    job->job_deadline_s = mst_earlier_time(job->job_deadline_s, pod->job_deadline_s);
    const bool all_end = pod->deadline_s && (is_first || job->deadline_s);
    job->deadline_s = all_end ? MST_MAX(job->deadline_s, pod->deadline_s) : 0;
    if (!job->fragile.n)
        job->fragile = pod->fragile;
}

static struct mst_starts *forecast_for_risks(struct mst_diagnosis *d)
{
    if (d->starts || !d->options.brief_risks || mst_diagnosis_is_small(d))
        return mst_diagnosis_starts(d);
    if (!d->brief.starts) {
        d->brief.work = BRIEF_WORK;
        d->brief.starts = mst_starts_new(&(struct mst_starts_options){
            .like = &d->options.run->options, .until_ns = MST_NEVER, .work = &d->brief.work });
    }
    return d->brief.starts;
}

static void add_planned(const struct mst_planned_eviction *planned,
                        struct mst_expected_eviction *first)
{
    if (!first->pods || planned->shown_s < first->at_s)
        *first = (struct mst_expected_eviction){ .moves = planned->moves,
                                                 .at_s = planned->shown_s,
                                                 .for_ns = planned->for_ns,
                                                 .for_job = planned->for_job };
    first->pods += planned->shown_s == first->at_s;
}

/* Returns whether the cluster's scheduler cannot evict for the job that the run has evicted for. */
static bool is_preemptor_held(const struct mst_diagnosis *d, const struct mst_logged_victim *victim)
{
    MST_EACH_ITEM (hold, d->holds) {
        if (hold->layer != MST_LAYER_SCHEDULER || hold->passes || !mst_str_eq(hold->ns, victim->ns))
            continue;
        MST_EACH_ITEM (index, hold->pods) {
            const struct mst_meta *pod = &d->server->served.v[*index].object.u.meta;
            const uint32_t row = mst_cluster_pod(d->cluster, pod->namespace_, pod->name);
            if (row != MST_ROW_NONE &&
                mst_victim_is_for(victim, d->cluster, mst_pod_entity(d->cluster, row)))
                return true;
        }
    }
    return false;
}

bool mst_is_evicted_in_vain(const struct mst_diagnosis *d, struct mst_ref entity)
{
    const struct mst_cluster *c = d->cluster;
    bool any = false;
    MST_EACH_ITEM (victim, d->evictions->list) {
        const struct mst_pod *pod = &d->server->served.v[victim->victim].object.u.pod;
        const uint32_t row = mst_cluster_pod(c, pod->meta.namespace_, pod->meta.name);
        const uint32_t group = mst_group_in_fact(d->options.run->engine, pod, row);
        const bool is_own =
            mst_ref_is_group(entity)
                ? group != MST_ROW_NONE && mst_group_root(c, group) == mst_group_root(c, entity.row)
                : row == entity.row;
        if (is_own && !is_preemptor_held(d, victim))
            return false;
        any |= is_own;
    }
    return any;
}

/* The forecast also starts a job that the cluster holds back, as when it refuses the evictions. */
static bool is_for_blocked_job(struct mst_diagnosis *d, const struct mst_starts *starts,
                               const struct mst_planned_eviction *planned)
{
    if (!d->holds.n)
        return false;
    const mst_start_list started = mst_starts_so_far(starts);
    MST_EACH_ITEM (start, started)
        if (mst_str_eq((*start)->job, planned->for_job) &&
            mst_str_eq((*start)->ns, planned->for_ns))
            return mst_start_blocker(d, *start) != NULL;
    return false;
}

static void add_plan(struct mst_diagnosis *d, mst_served_pods pods, struct mst_risk_facts *sum)
{
    struct mst_starts *starts = forecast_for_risks(d);
    MST_EACH_ITEM (index, pods) {
        if (!mst_runs_in_input(d, *index))
            continue;
        const struct mst_meta *pod = &d->server->served.v[*index].object.u.meta;
        const struct mst_planned_eviction *planned =
            mst_starts_eviction_of(starts, SYM_STR(d, pod->namespace_), pod->name);
        if (planned && !is_for_blocked_job(d, starts, planned))
            add_planned(planned, &sum->eviction);
    }
    if (starts == d->brief.starts && d->brief.work < 0 && !sum->eviction.pods)
        sum->looked_until_s = mst_starts_summary(starts).stopped_s;
}

struct mst_risk_facts mst_risk_facts_of(struct mst_diagnosis *d, mst_served_pods pods,
                                        const struct mst_risk_facts *published)
{
    struct mst_risk_facts sum = { 0 };
    MST_AUTO(mst_map) closing_nodes = { 0 };
    MST_EACH_ITEM (index, pods) {
        if (!mst_runs_in_input(d, *index))
            continue;
        add_pod(&sum, &d->running.v[*index].hazards, &closing_nodes);
        if (!sum.other_pool.n)
            sum.other_pool = d->running.v[*index].other_pool;
        if (!sum.spent.n)
            sum.spent = d->running.v[*index].spent;
    }
    if (!sum.pods || !d->waiting_pods)
        return sum;
    if (published) {
        sum.eviction = published->eviction;
        sum.published_s = published->published_s;
    } else {
        add_plan(d, pods, &sum);
    }
    return sum;
}

void mst_note_risk(struct mst_diagnosis *d, mst_served_pods pods,
                   const struct mst_risk_facts *published, struct mst_arena *arena,
                   struct mst_situation *s)
{
    const struct mst_risk_facts facts = mst_risk_facts_of(d, pods, published);
    s->risk = mst_risk_describe(&facts, d->options.now_s, arena);
    if (!s->evicted.n)
        s->evicted = mst_past_eviction_of(d, pods, nullptr, arena);
}
