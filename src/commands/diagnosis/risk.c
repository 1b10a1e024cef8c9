/*
 * risk.c - sums up the exposure, time limits and planned evictions of a job's pods, in words.
 *
 * Not here: the rules (share/exposure.h).
 */
#include "diagnosis/risk.h"

#include "cluster/tree.h"
#include "diagnosis/diagnosis_internal.h"
#include "forecast/start_text.h"
#include "manifest/job_names.h"
#include "view/output.h"

/* On 500 full nodes, this budget and the second load together cost about as much as the first. */
#define BRIEF_WORK (MST_FORECAST_WORK / 1600)

/* A copy, because an attempt binds and evicts pods in the run. */
struct mst_running_pod {
    bool runs;
    uint32_t root;
    int64_t passed_limit_ns; /* the length of a time limit that has passed, or 0 */
    struct mst_exposure exposure;
};

void mst_find_running(struct mst_diagnosis *d)
{
    const struct mst_cluster *c = d->cluster;
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_exposure *exposures = mst_exposures_of(d->options.run->engine, &arena);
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
            .passed_limit_ns = p->clock.expired ? p->clock.end_ns - p->clock.start_ns : 0,
            .exposure = exposures[row],
        };
    }
}

bool mst_runs_in_input(const struct mst_diagnosis *d, uint32_t index)
{
    return index < d->running.n && d->running.v[index].runs;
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
    return pods;
}

/* ---- the sum of a job's pods ---- */

static void add_exposure(struct mst_risk_facts *sum, const struct mst_exposure *pod)
{
    struct mst_exposure *job = &sum->exposure;
    if (mst_is_exposed(pod->kind) &&
        (!mst_is_exposed(job->kind) || pod->until_ns < job->until_ns)) {
        job->until_ns = pod->until_ns;
        job->until_expiry = pod->until_expiry;
    }
    if (pod->kind > job->kind) {
        job->kind = pod->kind;
        sum->most_exposed = 0;
    }
    sum->most_exposed += pod->kind == job->kind;
    job->borrows |= pod->borrows;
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

static void add_plan(struct mst_diagnosis *d, mst_served_pods pods, struct mst_risk_facts *sum)
{
    struct mst_starts *starts = forecast_for_risks(d);
    MST_EACH_ITEM (index, pods) {
        if (!mst_runs_in_input(d, *index))
            continue;
        const struct mst_meta *pod = &d->server->served.v[*index].object.u.meta;
        const struct mst_planned_eviction *planned =
            mst_starts_eviction_of(starts, SYM_STR(d, pod->namespace_), pod->name);
        if (planned)
            add_planned(planned, &sum->eviction);
    }
    if (starts == d->brief.starts && d->brief.work < 0 && !sum->eviction.pods)
        sum->looked_until_s = mst_starts_summary(starts).stopped_s;
}

struct mst_risk_facts mst_risk_facts_of(struct mst_diagnosis *d, mst_served_pods pods,
                                        const struct mst_risk_facts *published)
{
    struct mst_risk_facts sum = { 0 };
    MST_EACH_ITEM (index, pods) {
        if (!mst_runs_in_input(d, *index))
            continue;
        const struct mst_running_pod *pod = &d->running.v[*index];
        sum.pods++;
        sum.passed_limit_ns = MST_MAX(sum.passed_limit_ns, pod->passed_limit_ns);
        add_exposure(&sum, &pod->exposure);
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

/* ---- words ---- */

#define SAFE "safe from other teams"

static const struct {
    const char *brief, *text;
} WORDS[] = {
    [MST_SAFE_WITHIN_GUARANTEE] = { NULL, SAFE " while its team stays within its guarantee" },
    [MST_SAFE_SHIELDED] = { NULL, SAFE " while its team's guarantee covers it (protectCovered)" },
    [MST_SAFE_NON_PREEMPTIBLE] = { NULL, SAFE ", since it is not preemptible" },
    [MST_SAFE_UNRECLAIMABLE] = { NULL, SAFE ", which may not reclaim from its queue" },
    [MST_EXPOSED_OVERPROMISED] = { "guarantee not backed",
                                   "the guarantees add up to more than there is" },
    [MST_EXPOSED_TEAM_BORROWS] = { "team borrows",
                                   "the guarantee covers it, but its team borrows" },
    [MST_EXPOSED_UNSHARED] = { "no guarantee", "no guarantee covers such requests" },
    [MST_EXPOSED_INHERITED] = { "borrows",
                                "it borrows from the guarantee of a parent queue, which other "
                                "teams can use up" },
    [MST_EXPOSED_BORROWED] = { "borrows", "it borrows beyond its team's guarantee" },
};

static void add_clause(struct mst_str *text, const char *clause, struct mst_arena *arena)
{
    *text = text->n ? mst_arena_printf(arena, "%s; %s", text->p, clause) : mst_str_of(clause);
}

static const char *part_text(uint32_t part, uint32_t all, struct mst_arena *arena)
{
    return part == all ? "it" : mst_arena_printf(arena, "%u of its %u pods", part, all).p;
}

static const char *when_text(int64_t seconds, struct mst_arena *arena)
{
    return seconds < 2 ? "now"
                       : mst_arena_printf(arena, "in %s", mst_wait_text(seconds, arena).p).p;
}

static void describe_plan(const struct mst_risk_facts *sum, int64_t now_s, struct mst_arena *arena,
                          struct mst_risk *risk)
{
    const struct mst_expected_eviction *first = &sum->eviction;
    risk->eviction = *first;
    risk->eviction.seconds = MST_MAX(first->at_s - now_s, (int64_t)0);
    const char *when = when_text(risk->eviction.seconds, arena);
    const struct mst_str by = first->for_job.n
                                  ? mst_job_qualified(first->for_job, first->for_ns, arena)
                                  : MST_STR("the scheduler");
    risk->brief =
        mst_arena_printf(arena, "%s expected %s", first->moves ? "move" : "eviction", when);
    risk->text = mst_arena_printf(arena, "%.*s is expected to %s %s %s", MST_ARG(by),
                                  first->moves ? "move" : "evict",
                                  part_text(first->pods, sum->pods, arena), when);
}

static void describe_exposed(const struct mst_risk_facts *sum, int64_t now_s,
                             struct mst_arena *arena, struct mst_risk *risk)
{
    const struct mst_exposure *e = &sum->exposure;
    risk->protected_s = MST_MAX(e->until_ns / MST_NS_PER_S - now_s, (int64_t)0);
    add_clause(&risk->brief, WORDS[e->kind].brief, arena);
    add_clause(&risk->text, WORDS[e->kind].text, arena);
    if (sum->most_exposed < sum->pods)
        APPEND(arena, risk->text, " (%s)", part_text(sum->most_exposed, sum->pods, arena));
    if (!sum->eviction.pods || risk->protected_s)
        APPEND(arena, risk->text, ", %s", "so another team may evict it");
    if (risk->protected_s)
        APPEND(arena, risk->text, " once %s ends %s",
               e->until_expiry ? "its time limit" : "minRuntime",
               when_text(risk->protected_s, arena));
}

/* A forecast that is old or brief says so, since its silence would pass for a promise. */
static void describe_source(int64_t now_s, struct mst_arena *arena, struct mst_risk *risk)
{
    const int64_t ahead_s = risk->looked_until_s - now_s;
    if (risk->published_s) {
        MST_AUTO(mst_buf) age = { 0 };
        mst_output_age(MST_MAX(now_s - risk->published_s, (int64_t)0), &age);
        add_clause(&risk->text,
                   risk->eviction.pods ? "that eviction is from" : "no eviction is expected by",
                   arena);
        APPEND(arena, risk->text, " the forecast of %.*s ago (--fresh makes a new one)",
               MST_ARG(age));
    } else if (risk->looked_until_s) {
        add_clause(&risk->text, "no eviction is expected", arena);
        APPEND(arena, risk->text, " %s%s (--fresh looks further)",
               ahead_s < 2 ? "right " : "in the next ", mst_wait_text(ahead_s, arena).p);
    }
}

struct mst_risk mst_risk_describe(const struct mst_risk_facts *sum, int64_t now_s,
                                  struct mst_arena *arena)
{
    const mst_exposure_kind kind = sum->exposure.kind;
    struct mst_risk risk = { .has_rivals = kind != MST_EXPOSURE_NONE,
                             .borrows = sum->exposure.borrows,
                             .expired = sum->passed_limit_ns > 0,
                             .looked_until_s = sum->looked_until_s,
                             .published_s = sum->published_s };
    if (sum->eviction.pods)
        describe_plan(sum, now_s, arena, &risk);
    if (risk.expired) {
        add_clause(&risk.brief, "past its time limit", arena);
        add_clause(&risk.text, "it is" MST_PAST_LIMIT, arena);
        APPEND(arena, risk.text, "%s%s",
               mst_wait_text(sum->passed_limit_ns / MST_NS_PER_S, arena).p,
               sum->eviction.pods ? "" : ", so a waiting teammate may evict it");
    }
    if (mst_is_exposed(kind))
        describe_exposed(sum, now_s, arena, &risk);
    /* In the plan, the team's own waiting jobs start, which may end the safety. */
    risk.safe = risk.has_rivals && !mst_is_exposed(kind) && !sum->eviction.pods;
    if (risk.safe)
        add_clause(&risk.text, WORDS[kind].text, arena);
    describe_source(now_s, arena, &risk);
    return risk;
}

void mst_note_risk(struct mst_diagnosis *d, mst_served_pods pods,
                   const struct mst_risk_facts *published, struct mst_arena *arena,
                   struct mst_situation *s)
{
    const struct mst_risk_facts facts = mst_risk_facts_of(d, pods, published);
    s->risk = mst_risk_describe(&facts, d->options.now_s, arena);
    if (!s->evicted.n)
        s->evicted = mst_past_eviction_of(d, pods, arena);
}
