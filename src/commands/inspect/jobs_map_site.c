/*
 * jobs_map_site.c - decides what each namespace is told, and whether it has to be told again.
 */
#include "cluster/strangers.h"
#include "inspect/free_gpus.h"
#include "inspect/jobs_map.h"
#include "inspect/namespace_queues.h"
#include "manifest/job_names.h"

#define STRANGER MST_STRANGER_JOB MST_STRANGER

/* Between two jobs, people still look for their hours and for free GPUs. */
constexpr int64_t IDLE_MAX_S = 7 * 86400;

/* ---- what a namespace may know ---- */

/* `names` has the jobs of all namespaces, as a risk names a teammate, behind their namespace. */
static struct mst_risk_facts risk_for_tenant(const struct mst_published_job *job,
                                             const struct mst_map *names)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_risk_facts risk = job->risk;
    struct mst_str *const teammates[] = { &risk.hazards.teammate, &risk.hazards.heir };
    for (size_t i = 0; i < MST_COUNT(teammates); i++)
        if (teammates[i]->n &&
            !mst_map_has(names, mst_arena_printf(&arena, "%.*s %.*s", MST_ARG(job->ns),
                                                 MST_ARG(*teammates[i]))))
            *teammates[i] = MST_STR(STRANGER);
    if (risk.eviction.for_job.n && !mst_str_eq(risk.eviction.for_ns, job->ns)) {
        risk.eviction.for_job = MST_STR(STRANGER);
        risk.eviction.for_ns = MST_STR_NONE;
    }
    return risk;
}

/*
 * Long causes, notes and past evictions can name anyone's jobs, so they stay out. A reader of the
 * namespace finds those by itself.
 */
static struct mst_published_job for_tenant(const struct mst_job_row *row,
                                           const struct mst_published_job *whole,
                                           const struct mst_map *names)
{
    struct mst_published_job job = *whole;
    job.note = row->tenant_note;
    job.risk = risk_for_tenant(whole, names);
    job.row = (struct mst_published_row){ .user = whole->row.user,
                                          .waiting = whole->row.waiting,
                                          .waits_since_s = whole->row.waits_since_s,
                                          .cause = whole->row.cause };
    return job;
}

/* ---- digests ---- */

/* The hours creep, and so are left out. */
static uint64_t allocations_digest(const struct mst_share_report *report)
{
    MST_AUTO(mst_arena) arena = {};
    const uint64_t weights = mst_hash_text(mst_weights_text(report->weights, &arena));
    uint64_t sum = 0;
    MST_EACH_ITEM (q, report->queues) {
        const struct mst_team *team = q->team;
        if (!team->allocation_s.set)
            continue;
        const int64_t facts[] = { team->allocation_s.value, team->spent, team->closes_when_spent,
                                  report->period.until_s, report->counted_s > 0 };
        sum += weights + mst_hash_mix(mst_hash_text(q->name), mst_hash(facts, sizeof(facts)));
    }
    return sum;
}

static int64_t jobs_digest(const struct mst_jobs_map *map)
{
    MST_AUTO(mst_buf) text = { 0 };
    uint64_t sum = mst_hash_text(map->user_label) + allocations_digest(&map->queues.report);
    MST_EACH_ITEM (job, map->jobs) {
        struct mst_published_job steady = *job;
        steady.prospect =
            (struct mst_prospect){ .team = job->prospect.team, .cause = job->prospect.cause };
        steady.note = MST_STR_NONE;
        steady.risk.hazards.exposure.teammates.count = 0;
        steady.started_s = steady.row.waits_since_s = steady.risk.eviction.at_s = 0;
        text.n = 0;
        mst_published_job_write(&steady, true, &(struct mst_json_writer){ .out = &text });
        sum += mst_hash(text.p, text.n); /* The order of the jobs follows their starts. */
    }
    return (int64_t)(sum >> 1);
}

/* Hours and shares change with time alone, so they wait for the next write. */
static int64_t rest_digest(const struct mst_jobs_map *map)
{
    const struct mst_share_report *report = &map->queues.report;
    uint64_t hash = mst_hash_mix(mst_hash_text(map->free_gpus), map->accounts != NULL);
    MST_EACH_ITEM (job, map->jobs)
        hash += mst_hash_mix(mst_hash_mix(mst_hash_text(job->job), job->prospect.place),
                             job->prospect.of);
    for (uint32_t i = MST_TEAM_ROOT + 1; i < report->queues.n; i++) {
        const struct mst_share_queue *q = &report->queues.v[i];
        const uint64_t facts[] = { mst_hash_text(q->name), q->running_jobs, q->pending_jobs,
                                   q->team->closed };
        hash = mst_hash_mix(hash, mst_hash(facts, sizeof(facts)));
        for (const struct mst_share_amounts *a = q->amounts; a < q->amounts + report->resources.n;
             a++) {
            const int64_t amounts[] = { a->usage, a->guarantee, a->limit, a->user_limit };
            hash = mst_hash_mix(hash, mst_hash(amounts, sizeof(amounts)));
        }
    }
    return (int64_t)(hash >> 1);
}

/* ---- the site ---- */

void mst_jobs_site_init(struct mst_jobs_site *site, struct mst_job_list *list)
{
    struct mst_run *run = list->diagnosis->options.run;
    MST_AUTO(mst_buf) gpus = { 0 };
    mst_free_gpus_print(run, &gpus);
    *site = (struct mst_jobs_site){
        .list = list,
        .queues = mst_queues_view_of(run->engine, run->options.config, &list->arena),
        .free_gpus = mst_arena_str(&list->arena, mst_buf_span(&gpus)),
    };
}

static struct mst_jobs_map *entry_of(struct mst_jobs_site *site, struct mst_str ns)
{
    struct mst_jobs_map *map = mst_map_get_ptr(&site->maps, ns);
    if (map)
        return map;
    map = MST_NEW(&site->list->arena, struct mst_jobs_map);
    *map = (struct mst_jobs_map){ .ns = mst_arena_str(&site->list->arena, ns),
                                  .user_label = site->user_label,
                                  .head.at_s = site->list->now_s,
                                  .accounts = site->accounts,
                                  .free_gpus = site->free_gpus };
    mst_map_set(&site->maps, ns, (uintptr_t)map);
    return map;
}

static void complete(struct mst_jobs_site *site, struct mst_jobs_map *map)
{
    struct mst_arena *arena = &site->list->arena;
    mst_strs teams = { MST_NEW_N(arena, struct mst_str, map->jobs.n + 1), 0 };
    MST_EACH_ITEM (job, map->jobs)
        teams.v[teams.n++] = job->prospect.team;
    map->queues = mst_namespace_queues(&site->queues, site->list->diagnosis->options.run->engine,
                                       map->ns, teams, arena);
    map->head.jobs_digest = jobs_digest(map);
    map->head.rest_digest = rest_digest(map);
}

void mst_jobs_site_add(struct mst_jobs_site *site, const struct mst_publication *all)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) names = { 0 };
    struct mst_job_list *list = site->list;
    const struct mst_map_entry *entry;
    mst_assert(all->jobs.n == list->rows.n);
    site->user_label = all->user_label;
    MST_EACH_ITEM (job, all->jobs) {
        const struct mst_str name = mst_job_qualified(job->job, job->ns, &arena);
        mst_map_set(&names, mst_arena_printf(&arena, "%.*s %.*s", MST_ARG(job->ns), MST_ARG(name)),
                    0);
        entry_of(site, job->ns)->jobs.n++;
    }
    for (uint32_t i = 0; i < all->jobs.n; i++) {
        struct mst_jobs_map *map = entry_of(site, all->jobs.v[i].ns);
        if (!map->jobs.v)
            map->jobs = (mst_published_jobs){
                MST_NEW_N(&list->arena, struct mst_published_job, map->jobs.n), 0
            };
        map->jobs.v[map->jobs.n++] = for_tenant(&list->rows.v[i], &all->jobs.v[i], &names);
    }
    for (uint32_t at = 0; mst_map_next(&site->maps, &at, &entry);)
        complete(site, (void *)(uintptr_t)entry->value);
}

struct mst_jobs_map *mst_jobs_site_map(struct mst_jobs_site *site, struct mst_str ns)
{
    const bool is_new = !mst_map_has(&site->maps, ns);
    struct mst_jobs_map *map = entry_of(site, ns);
    if (is_new)
        complete(site, map);
    return map;
}

void mst_jobs_site_done(struct mst_jobs_site *site)
{
    mst_map_done(&site->maps);
}

/* ---- whether to write ---- */

/*
 * Times and places count by the rule of the Events. But while nothing ends, a guessed time keeps
 * its distance from the clock, and that is no news.
 */
static mst_jobs_map_verdict judge_time(int64_t told_s, int64_t at_s, int64_t age_s, int64_t now_s)
{
    if (!mst_forecast_time_has_moved(told_s, at_s, now_s))
        return MST_JOBS_MAP_CURRENT;
    const bool has_slid =
        told_s && at_s > told_s &&
        (at_s <= told_s + age_s || !mst_forecast_time_has_moved(told_s + age_s, at_s, now_s));
    return has_slid ? MST_JOBS_MAP_SLID : MST_JOBS_MAP_DUE;
}

static mst_jobs_map_verdict judge_forecast(const struct mst_jobs_map *map,
                                           const struct mst_published *told)
{
    const int64_t now_s = map->head.at_s, age_s = now_s - told->at_s;
    mst_jobs_map_verdict worst = MST_JOBS_MAP_CURRENT;
    MST_EACH_ITEM (job, map->jobs) {
        const struct mst_published_job *old = mst_map_get_ptr(&told->jobs, job->job);
        if (!old) /* It had no room. */
            continue;
        if (mst_place_has_moved(old->prospect.place, job->prospect.place))
            return MST_JOBS_MAP_DUE;
        const mst_jobs_map_verdict start =
            judge_time(old->prospect.start_s, job->prospect.start_s, age_s, now_s);
        const mst_jobs_map_verdict eviction =
            judge_time(old->risk.eviction.at_s, job->risk.eviction.at_s, age_s, now_s);
        worst = MST_MIN(worst, start);
        worst = MST_MIN(worst, eviction);
    }
    return worst;
}

mst_jobs_map_verdict mst_jobs_map_judge(struct mst_jobs_map *map,
                                        const struct mst_stored_jobs_map *stored)
{
    const struct mst_jobs_map_head *old = &stored->head;
    const mst_published_state state = stored->answers.state;
    const bool is_readable = state == MST_PUBLISHED_USABLE || state == MST_PUBLISHED_OLD;
    const int64_t now_s = map->head.at_s;
    if (!map->jobs.n) {
        map->head.idle_since_s =
            is_readable && old->idle_since_s ? MST_MIN(old->idle_since_s, now_s) : now_s;
        if (now_s - map->head.idle_since_s >= IDLE_MAX_S)
            return MST_JOBS_MAP_UNUSED;
    }
    if (state != MST_PUBLISHED_USABLE || !stored->has_own_text || now_s >= old->renew_s)
        return MST_JOBS_MAP_DUE;
    if (old->jobs_digest != map->head.jobs_digest)
        return MST_JOBS_MAP_DUE;
    const mst_jobs_map_verdict forecast = judge_forecast(map, &stored->answers);
    if (forecast == MST_JOBS_MAP_CURRENT && old->rest_digest != map->head.rest_digest)
        return MST_JOBS_MAP_INEXACT;
    return forecast;
}
