/*
 * forecast.c - whether a held job would fit once its layer lets it pass.
 *
 * A second run of the same input attempts everything that is not held. Then each job in question is
 * released alone, attempted and withdrawn. If that leaves a trace, the run is loaded again.
 *
 * Invariants: the first run is not changed. The runs share the scenario, but the second has its own
 *             list of documents, which is in the scenario only while it works.
 */
#include "cluster/copy.h"
#include "diagnosis/sums.h"
#include "sim/api_edits.h"

/* Budgets of one diagnosis: forecasts, and the objects of the second and later loads. */
enum { FORECASTS_MAX = 200, RELOADED_MAX = 200000 };
enum { LOOKUP_STEPS = 4 };

struct mst_what_if {
    struct mst_config config; /* It borrows all that the real one points to. */
    struct mst_run run;
    typeof(((struct mst_scenario *)NULL)->docs) docs;
    bool loaded, spoilt;
    uint32_t forecasts;
    uint64_t reloaded;
};

/* The pods that a forecast is about, in one run. */
struct subject {
    struct mst_run *run;
    const struct mst_victim_log *evictions;
    MST_VEC(uint32_t) pods;
    MST_VEC(struct mst_ref) unplaced;
};

static void swap_docs(struct mst_diagnosis *d)
{
    const typeof(d->scenario->docs) docs = d->scenario->docs;
    d->scenario->docs = d->what_if->docs;
    d->what_if->docs = docs;
}

void mst_what_if_free(struct mst_diagnosis *d)
{
    if (!d->what_if)
        return;
    if (d->what_if->loaded)
        mst_run_done(&d->what_if->run);
    mst_vec_done(&d->what_if->docs);
    mst_free(d->what_if);
}

/* With the documents swapped. False: the budget is spent. */
static bool load(struct mst_diagnosis *d)
{
    struct mst_what_if *w = d->what_if;
    struct mst_run_options options = d->options.run->options;
    struct mst_err err;
    if (w->loaded && !w->spoilt)
        return true;
    if (w->reloaded > RELOADED_MAX)
        return false;
    if (w->loaded) {
        mst_run_done(&w->run);
        w->reloaded += w->docs.n;
    }
    for (uint32_t i = d->scenario->docs.n; i < w->docs.n && !w->loaded; i++)
        mst_vec_push(&d->scenario->docs, w->docs.v[i]);
    w->config = *options.config;
    w->config.behaviour.restart_holds =
        false; /* A job that was only tried must leave nothing behind. */
    options.config = &w->config;
    options.log = NULL;
    options.ends_at_once = true;
    const mst_rc rc = mst_run_init(&w->run, &options, &err);
    mst_assert(rc == MST_OK); /* as it did for the first run */
    mst_run_go(&w->run);
    w->loaded = true;
    w->spoilt = false;
    return true;
}

/* ---- measuring ---- */

static uint32_t evictions_for(const struct subject *s, struct mst_ref entity)
{
    const struct mst_cluster *c = mst_engine_cluster(s->run->engine);
    uint32_t n = 0;
    for (uint32_t i = 0; i < s->evictions->list.n; i++)
        n += mst_victim_is_for(&s->evictions->list.v[i], c, entity);
    return n;
}

void mst_forecast_after_wait(struct mst_diagnosis *d, struct mst_run *run, struct mst_hold *hold,
                             const struct mst_ref *jobs, uint32_t count)
{
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    if (!hold->awaited.n || !c->nodes.count || d->sums->steps <= 0)
        return;
    d->sums->steps -= (int64_t)LOOKUP_STEPS * c->pods.n;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) awaited = { 0 };
    bool *ending = mst_endings_mask(mst_run_endings(run), c, &arena);
    bool *named = MST_NEW_N(&arena, bool, c->pods.n);
    for (uint32_t i = 0; i < hold->awaited.n; i++)
        mst_map_set(&awaited, hold->awaited.v[i], 0);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        const uint32_t index = ending[pod] ? mst_facts_find(&d->facts, p->ns, p->name) : UINT32_MAX;
        ending[pod] = index != UINT32_MAX &&
                      mst_hold_of_pod(d, index) != hold && /* Its own pods stay. */
                      !(mst_ref_is_group(*jobs) && mst_pod_root(c, pod) == jobs->row);
        named[pod] = ending[pod] && d->sums->of_pod[index] &&
                     mst_map_has(&awaited, d->sums->of_pod[index]->key);
    }
    if (mst_fits_without(run->engine, named, jobs, count) == MST_FITS_WHOLE) {
        hold->forecast.fit = hold->forecast.pods;
        mst_forecast_describe(&hold->forecast, MST_STR_NONE, &d->arena);
        hold->forecast.text = TEXT(d, "%s, but only after that wait", hold->forecast.text.p);
        return;
    }
    hold->awaited.n = 0;
    hold->advice =
        mst_fits_without(run->engine, ending, jobs, count)
            ? TEXT(d, "%s" MST_THEN_NEEDS_NODES, hold->advice.p)
            : TEXT(d,
                   "waiting alone will not help, since its pods would not fit the nodes even then: "
                   "change the job or add nodes, and also %s",
                   hold->advice.p);
}

/* Sets the counts. Returns why the first pod or gang that does not fit fails. */
static struct mst_str measure(struct mst_diagnosis *d, struct subject *s, struct mst_forecast *out)
{
    const struct mst_cluster *c = mst_engine_cluster(s->run->engine);
    MST_AUTO(mst_map) seen = { 0 };
    struct mst_str cause = MST_STR_NONE;
    s->unplaced.n = 0;
    *out = (struct mst_forecast){ .checked = s->pods.n > 0, .pods = s->pods.n };
    for (uint32_t i = 0; i < s->pods.n && out->checked; i++) {
        const struct mst_meta *meta = &s->run->server.served.v[s->pods.v[i]].object.u.meta;
        const uint32_t row = mst_cluster_pod(c, meta->namespace_, meta->name);
        out->checked = row != MST_ROW_NONE;
        if (!out->checked)
            break;
        const struct mst_pod_row *p = &c->pods.v[row];
        const uint32_t root = mst_pod_root(c, row);
        const struct mst_ref entity = mst_pod_entity(c, row);
        const bool placed = p->assigned || p->assumed || p->nominated != MST_SYM_NONE;
        const uint32_t key[] = { placed, root,
                                 root != MST_ROW_NONE ? 0
                                 : placed             ? row
                                                      : p->class_id };
        out->fit += placed;
        const bool first =
            mst_map_set(&seen, (struct mst_str){ (const char *)key, sizeof(key) }, 0);
        if (!placed && (first || root == MST_ROW_NONE))
            mst_vec_push(&s->unplaced, entity);
        if (!first)
            continue;
        if (placed) {
            out->evictions += evictions_for(s, entity);
            continue;
        }
        MST_AUTO(mst_arena) arena = { 0 };
        struct mst_explanation e;
        mst_run_explain_cause(s->run, entity, &arena, &e);
        out->fit += e.team.verdict.stop ? 0 : e.would_fit;
        if (!e.feasible && !cause.n)
            cause = mst_arena_str(&d->arena, e.short_cause);
    }
    out->fit = MST_MIN(out->fit, out->pods);
    return cause;
}

/* That the pods fit says nothing if their queue would confine them further. */
static void conclude(struct mst_diagnosis *d, struct mst_hold *hold, struct subject *s,
                     struct mst_str cause)
{
    mst_forecast_describe(&hold->forecast, cause, &d->arena);
    if (hold->forecast.checked && s->unplaced.n)
        mst_forecast_after_wait(d, s->run, hold, s->unplaced.v, s->unplaced.n);
    if (hold->narrowed && hold->forecast.fit == hold->forecast.pods)
        hold->forecast = (struct mst_forecast){ 0 };
    mst_vec_done(&s->unplaced);
}

/* ---- releasing ---- */

/* Those of a workload that have no node in fact, else those that the hold lists. */
static void find_pods(struct mst_diagnosis *d, const struct mst_hold *hold, struct subject *s)
{
    struct mst_apiserver *server = &s->run->server;
    const struct mst_facts run = { .server = server };
    s->pods.n = 0;
    for (uint32_t i = 0; hold->workload != MST_WORKLOAD_NONE && i < server->served.n; i++) {
        const struct mst_served *pod = &server->served.v[i];
        if (pod->live && pod->object.kind == MST_KIND_POD && !pod->came_bound &&
            !pod->object.u.meta.deleted.set && !mst_served_finished(server, pod) &&
            mst_reconciler_owner(server->reconciler, i) == hold->workload)
            mst_vec_push(&s->pods, i);
    }
    for (uint32_t i = 0; hold->workload == MST_WORKLOAD_NONE && i < hold->pods.n + hold->refused.n;
         i++) {
        const struct mst_object *pod =
            i < hold->pods.n ? &d->server->served.v[hold->pods.v[i]].object
                             : &server->scenario->docs.v[hold->refused.v[i - hold->pods.n]].object;
        const uint32_t index = mst_facts_find(&run, pod->u.meta.namespace_, pod->u.meta.name);
        if (index != UINT32_MAX && server->served.v[index].live)
            mst_vec_push(&s->pods, index);
    }
}

/* Whether the set waits for others to complete; marks those in `awaited`. */
static bool mark_awaited(const struct mst_plan *plan, const struct mst_pod_set *set, bool *awaited)
{
    bool waits = false;
    MST_EACH_ITEM (on, set->after)
        for (uint32_t k = on->first; on->complete && k < on->first + on->count; k++)
            if (plan->sets.v[k].total)
                waits = awaited[k] = true;
    return waits;
}

static struct mst_plan *resumed(struct mst_diagnosis *d, const struct mst_plan *plan)
{
    struct mst_plan *copy = MST_NEW(&d->arena, struct mst_plan);
    *copy = *plan;
    copy->suspended = false;
    copy->sets.v = mst_copy_bytes(&d->arena, plan->sets.v, plan->sets.n * sizeof(*plan->sets.v));
    return copy;
}

/* The plan once the sets that others wait for, and that can run now, have completed; else NULL. */
static const struct mst_plan *next_stage(struct mst_diagnosis *d, const struct mst_plan *plan)
{
    struct mst_plan *next = NULL;
    bool *awaited = MST_NEW_N(&d->arena, bool, plan->sets.n);
    bool *waits = MST_NEW_N(&d->arena, bool, plan->sets.n);
    for (uint32_t k = 0; k < plan->sets.n; k++)
        waits[k] = mark_awaited(plan, &plan->sets.v[k], awaited);
    for (uint32_t k = 0; k < plan->sets.n; k++) {
        if (!awaited[k] || waits[k])
            continue;
        next = next ? next : resumed(d, plan);
        next->sets.v[k].total = next->sets.v[k].parallelism = 0;
    }
    return next;
}

static void release_pods(struct mst_diagnosis *d, const struct mst_hold *hold, struct subject *s)
{
    struct mst_apiserver *server = &s->run->server;
    const struct mst_served *template =
        hold->layer == MST_LAYER_CLAIM_TEMPLATE
            ? mst_apiserver_find(server, MST_KIND_CLAIM_TEMPLATE, hold->ns, hold->similar_template)
            : NULL;
    if (template)
        mst_apiserver_submit(server, template->object.source, hold->missing_template);
    d->what_if->spoilt |= template != NULL;
    for (uint32_t i = 0; i < hold->refused.n; i++)
        mst_apiserver_submit(server, server->scenario->docs.v[hold->refused.v[i]].object.source,
                             MST_STR_NONE);
    while (mst_apiserver_step(server, server->clock->start_ns))
        continue;
    find_pods(d, hold, s);
    for (uint32_t i = 0; i < s->pods.n; i++)
        mst_apiserver_open_gates(server, s->pods.v[i]);
}

static bool has_bound_pods(const struct mst_hold *hold, const struct mst_apiserver *server)
{
    for (uint32_t i = 0; hold->workload != MST_WORKLOAD_NONE && i < server->served.n; i++)
        if (server->served.v[i].live && server->served.v[i].bound_ns != MST_NEVER &&
            mst_reconciler_owner(server->reconciler, i) == hold->workload)
            return true;
    return false;
}

static uint32_t bound_count(const struct mst_apiserver *server)
{
    uint32_t count = 0;
    MST_EACH_ITEM (served, server->served)
        count += served->live && served->bound_ns != MST_NEVER;
    return count;
}

static void try_released(struct mst_diagnosis *d, struct mst_hold *hold)
{
    struct mst_what_if *w = d->what_if;
    struct mst_apiserver *server = &w->run.server;
    struct mst_victim_log evictions = { 0 };
    struct subject s = { .run = &w->run, .evictions = &evictions };
    const struct mst_plan *plan = NULL;
    const uint32_t bound_before = bound_count(server);
    struct mst_str cause;
    w->spoilt = has_bound_pods(hold, server);
    if (hold->workload != MST_WORKLOAD_NONE && (hold->uncreated || !hold->pods.n))
        plan = resumed(d, mst_reconciler_status(server->reconciler, hold->workload).plan);
    server->quotas.exempt = hold->workload + 1;
    do { /* each round empties a set of the plan */
        if (plan)
            mst_reconciler_workload(server->reconciler, hold->workload, plan, false);
        release_pods(d, hold, &s);
        mst_victim_log_run(&evictions, &w->run);
        find_pods(d, hold, &s);
        cause = measure(d, &s, &hold->forecast);
        plan = plan && !cause.n ? next_stage(d, plan) : NULL;
    } while (plan);
    conclude(d, hold, &s, cause);
    if (hold->workload != MST_WORKLOAD_NONE)
        mst_reconciler_workload(server->reconciler, hold->workload, NULL, false);
    for (uint32_t i = 0; i < s.pods.n; i++)
        mst_apiserver_withdraw(server, s.pods.v[i]);
    /* The other members of a gang start with those that are released, and would stay. */
    w->spoilt |= evictions.list.n > 0 || bound_count(server) != bound_before;
    mst_vec_done(&s.pods);
    mst_victim_log_done(&evictions);
}

static bool can_release(const struct mst_hold *hold)
{
    if (hold->layer == MST_LAYER_CLAIM_TEMPLATE)
        return hold->similar_template.n > 0;
    return hold->layer != MST_LAYER_SCHEDULER &&
           (hold->workload != MST_WORKLOAD_NONE || hold->pods.n || hold->refused.n);
}

const struct mst_forecast *mst_hold_forecast(struct mst_diagnosis *d, struct mst_hold *hold)
{
    struct mst_run *run = d->options.run;
    if (hold->has_forecast || !run || d->options.simulation ||
        !mst_engine_cluster(run->engine)->nodes.count)
        return &hold->forecast;
    mst_assert(d->attempted);
    hold->has_forecast = true;
    if (hold->layer == MST_LAYER_TEAM_QUEUE) {
        MST_AUTO(mst_arena) arena = { 0 };
        struct mst_explanation e;
        mst_run_explain_cause(run, hold->entity, &arena, &e);
        hold->forecast = e.situation.forecast;
        hold->forecast.text = mst_arena_str(&d->arena, hold->forecast.text);
        if (hold->forecast.fit < hold->forecast.pods)
            mst_forecast_after_wait(d, run, hold, &hold->entity, 1);
    } else if (hold->schedulable) {
        struct subject s = { .run = run, .evictions = d->evictions };
        find_pods(d, hold, &s);
        conclude(d, hold, &s, measure(d, &s, &hold->forecast));
        mst_vec_done(&s.pods);
    } else if (can_release(hold)) {
        d->what_if = d->what_if ? d->what_if : mst_calloc(1, sizeof(*d->what_if));
        swap_docs(d);
        if (d->what_if->forecasts++ < FORECASTS_MAX && load(d))
            try_released(d, hold);
        else
            hold->forecast.text = MST_STR("not tried, since many jobs wait; select this one");
        swap_docs(d);
    }
    return &hold->forecast;
}
