/*
 * explain_entries.c - which pods, groups and holds get an entry in muster explain.
 */
#include "cli/explain_internal.h"
#include "cli/jobs_map_fetch.h"
#include "cluster/tree.h"
#include "diagnosis/risk.h"
#include "view/explain_print.h"

/* The entry of a pod also covers equal pods that are held for the same cause. */
static void mark_equal_holds(struct mst_explaining *x, uint32_t first, const struct mst_hold *shown)
{
    for (uint32_t row = x->equal.next[first]; row != MST_ROW_NONE; row = x->equal.next[row]) {
        const struct mst_hold *hold = mst_hold_of_entity(&x->diagnosis, mst_pod_ref(row));
        if (hold && mst_str_eq(hold->cause, shown->cause) &&
            mst_str_eq(hold->reported, shown->reported))
            x->hold_shown[hold - x->diagnosis.holds.v] = true;
    }
}

static mst_served_pods running_members(const struct mst_explaining *x)
{
    return (mst_served_pods){ x->members.running.v, x->members.running.n };
}

static void note_risk(struct mst_explaining *x, mst_served_pods pods, struct mst_arena *arena,
                      struct mst_situation *s)
{
    struct mst_diagnosis *d = &x->diagnosis;
    struct mst_risk_facts facts;
    const bool is_costly = pods.n && d->waiting_pods && !d->starts && !mst_diagnosis_is_small(d);
    if (is_costly && !x->published.state && mst_published_may_answer(x->args))
        (void)mst_published_fetch(&x->setup.live, x->args, x->target.ns, &x->published);
    const bool known = is_costly && mst_published_risk(&x->published, &x->jobs, pods, &facts);
    mst_note_risk(d, pods, known ? &facts : NULL, arena, s);
}

static void explain_one(struct mst_explaining *x, struct mst_ref entity)
{
    const struct mst_hold *hold = mst_hold_of_entity(&x->diagnosis, entity);
    x->pending += hold && !hold->deliberate;
    /* A gated pod stands alone in the engine, but its gang has been shown. */
    const bool repeats = hold && hold->layer == MST_LAYER_QUEUE && !x->json &&
                         !mst_ref_is_group(entity) && x->hold_shown[hold - x->diagnosis.holds.v];
    if (x->write_code || repeats || mst_explaining_is_represented(x, entity))
        return;
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_explanation e = { 0 };
    mst_diagnosis_explain(&x->diagnosis, entity, &arena, &e);
    mst_diagnosis_find_deciding(&x->diagnosis, entity, &arena, &e);
    if (!x->target.any && !x->shown) { /* The first entry has the risk of the whole target. */
        const mst_served_pods running = x->target.workload
                                            ? running_members(x)
                                            : mst_running_pods_of(&x->diagnosis, entity, &arena);
        note_risk(x, running, &arena, &e.situation);
        mst_note_deferred_resize(&x->diagnosis, running, &arena, &e);
    }
    if (!x->target.any && !mst_ref_is_group(entity))
        mst_note_leaving(&x->diagnosis, entity.row, &arena, &e);
    if (x->target.workload && !x->shown && !e.situation.pending)
        mst_note_later_stage(&x->diagnosis, running_members(x), &arena, &e);
    const bool merged = x->merges && e.why.kind == MST_WHY_REPLICAS;
    if (merged &&
        !mst_map_set(&x->deadlocks,
                     mst_arena_printf(&x->arena, "%.*s/%.*s", MST_ARG(e.ns), MST_ARG(e.cause)), 0))
        return;
    const struct mst_job_printing how = mst_explaining_printing(x, entity, &arena);
    mst_explaining_print(x, &e, &how);
    if (merged) {
        mst_explain_label(&x->out, x->colours, "equal");
        mst_buf_text(&x->out, "this entry stands for all those gangs (-o wide lists each)\n");
    }
    if (hold)
        x->hold_shown[hold - x->diagnosis.holds.v] = true;
    if (hold && how.equal.n)
        mark_equal_holds(x, entity.row, hold);
}

/* A job without pods, or with pods that the engine does not take. */
static void explain_hold(struct mst_explaining *x, struct mst_hold *hold)
{
    struct mst_explanation e;
    if (x->write_code || !hold || x->hold_shown[hold - x->diagnosis.holds.v])
        return;
    mst_diagnosis_explain_hold(&x->diagnosis, hold, &e);
    if (!x->shown)
        note_risk(x, running_members(x), &x->arena, &e.situation);
    mst_explaining_print(x, &e, &x->how);
    x->hold_shown[hold - x->diagnosis.holds.v] = true;
    x->pending += !hold->deliberate;
}

/* Standalone pods that run have no entries, so their workload gets one if there is news. */
static void explain_running(struct mst_explaining *x)
{
    const mst_served_pods pods = running_members(x);
    struct mst_explanation e = {
        .ns = x->target.ns,
        .name = x->target.name,
        .job = mst_workload_argument(x->target.workload, x->target.name, &x->arena),
        .members = pods.n,
        .scheduled = pods.n,
        .situation = { .diagnosed = true,
                       .kind = mst_workload_title(x->target.workload),
                       .bound = pods.n },
    };
    e.state = e.cause = e.short_cause = MST_STR("scheduled");
    note_risk(x, pods, &x->arena, &e.situation);
    mst_note_deferred_resize(&x->diagnosis, pods, &x->arena, &e);
    mst_note_later_stage(&x->diagnosis, pods, &x->arena, &e);
    const bool has_news = e.situation.risk.text.n || e.situation.evicted.n || e.situation.rules.n;
    if (has_news || (x->json && pods.n)) /* JSON lacks the line that counts the pods. */
        mst_explaining_print(x, &e, &x->how);
}

static void explain_ended(struct mst_explaining *x)
{
    const mst_sym ns = mst_sym_find(x->setup.syms, x->target.ns);
    struct mst_explanation e;
    if (ns == MST_SYM_NONE ||
        !mst_diagnosis_explain_ended(&x->diagnosis,
                                     mst_facts_find(&x->diagnosis.facts, ns, x->target.name), &e))
        return;
    mst_explaining_print(x, &e, &x->how);
    x->pending += e.situation.advice.n > 0;
}

static struct mst_hold *hold_of_target(struct mst_explaining *x)
{
    const struct mst_explain_target *t = &x->target;
    const struct mst_served *pod =
        !t->workload && t->kind == MST_ENTITY_POD
            ? mst_apiserver_find(&x->run.server, MST_KIND_POD, t->ns, t->name)
            : NULL;
    if (pod)
        return mst_hold_of_pod(&x->diagnosis, (uint32_t)(pod - x->run.server.served.v));
    return mst_hold_of_job(&x->diagnosis, t->ns,
                           t->workload
                               ? mst_workload_argument(t->workload, t->name, &x->arena)
                               : mst_arena_printf(&x->arena, "%s/%.*s", mst_entity_label(t->kind),
                                                  MST_ARG(t->name)));
}

/* Gated pods have entries of their own, unless no profile takes them. */
static bool has_pod_entries(struct mst_explaining *x, const struct mst_hold *hold)
{
    if (hold->layer != MST_LAYER_GATES)
        return false;
    const struct mst_meta *pod = &x->run.server.served.v[hold->pods.v[0]].object.u.meta;
    return mst_cluster_pod(mst_engine_cluster(x->run.engine), pod->namespace_, pod->name) !=
           MST_ROW_NONE;
}

static bool names_pod(const struct mst_explaining *x)
{
    if (x->target.workload)
        return x->names_driver;
    return !x->target.any && x->target.kind == MST_ENTITY_POD;
}

static void explain_holds(struct mst_explaining *x)
{
    if (!x->target.any && (x->target.workload || !x->shown))
        explain_hold(x, hold_of_target(x));
    if (names_pod(x) && !x->shown)
        explain_ended(x);
    explain_hold(x, x->members.unstarted);
    for (uint32_t i = 0; x->target.any && i < x->diagnosis.holds.n; i++) {
        struct mst_hold *hold = &x->diagnosis.holds.v[i];
        if (!hold->dormant && !has_pod_entries(x, hold) && mst_scope_has(&x->scope, hold->ns))
            explain_hold(x, hold);
    }
}

void mst_explaining_jobs(struct mst_explaining *x)
{
    const struct mst_cluster *cluster = mst_engine_cluster(x->run.engine);
    x->hold_shown = MST_NEW_N(&x->arena, bool, x->diagnosis.holds.n + 1);
    for (uint32_t row = 0; row < cluster->groups.n; row++) {
        const struct mst_group_row *group = &cluster->groups.v[row];
        if (!group->live || mst_group_root(cluster, row) != row ||
            !mst_explaining_selects_group(x, row))
            continue;
        if (x->target.any && group->composite && group->tree.root == MST_ROW_NONE)
            continue; /* its PodGroups are explained */
        bool pending = mst_diagnosis_is_pending(&x->diagnosis, mst_group_ref(cluster, row));
        for (uint32_t p = mst_tree_first_pod(cluster, row); p != MST_ROW_NONE;
             p = mst_tree_next_pod(cluster, row, p))
            pending |= cluster->pods.v[p].placeholder && mst_pod_lacks_node(&cluster->pods.v[p]);
        const struct mst_group *standing = mst_group_of_row(&x->diagnosis, row);
        const bool is_unwell =
            standing && !mst_hold_of_entity(&x->diagnosis, mst_group_ref(cluster, row)) &&
            (standing->impaired || mst_group_is_evicted_job(&x->diagnosis, standing));
        pending |= is_unwell && standing->state == MST_JOB_FAILING;
        if (pending || is_unwell || (!x->target.any && group->known))
            explain_one(x, mst_group_ref(cluster, row));
        x->pending += pending;
    }
    for (uint32_t row = 0; row < cluster->pods.n; row++) {
        const struct mst_pod_row *pod = &cluster->pods.v[row];
        if (!pod->live || !mst_explaining_selects(x, MST_ENTITY_POD, pod->ns, pod->name))
            continue;
        if (x->target.any && (pod->group != MST_ROW_NONE || (pod->assigned && !pod->known_profile)))
            continue;
        const bool pending = mst_diagnosis_is_pending(&x->diagnosis, mst_pod_ref(row));
        if (pending || !x->target.any)
            explain_one(x, mst_pod_ref(row));
        x->pending += pending;
    }
    explain_holds(x);
    if (x->target.workload && !x->shown)
        explain_running(x);
}

bool mst_explaining_vanished(struct mst_explaining *x)
{
    const struct mst_failure_event *event =
        mst_job_argument_vanished(&x->target, &x->jobs, x->scope);
    if (!event)
        return false;
    struct mst_explanation e;
    mst_diagnosis_explain_vanished(&x->diagnosis, event, &e);
    mst_explaining_print(x, &e, &x->how);
    x->pending++;
    return true;
}

int mst_explaining_from_events(struct mst_explaining *x)
{
    struct mst_hold *hold = x->target.any || x->target.bare ? NULL : hold_of_target(x);
    x->hold_shown = MST_NEW_N(&x->arena, bool, x->diagnosis.holds.n + 1);
    if (hold && hold->deliberate)
        explain_hold(x, hold);
    else if (names_pod(x))
        explain_ended(x);
    if (x->shown)
        return mst_explaining_finish(x);
    MST_AUTO(mst_stored_jobs_map) own = { 0 };
    const bool has_answers = mst_jobs_map_fetch_if_confined(&x->setup.live, x->args, &own);
    if (has_answers) /* The other jobs bear on the target's place and risk. */
        mst_job_list_take_published(&x->jobs, &own.answers);
    const int code = mst_job_argument_select(x->args, &x->jobs, &x->scope);
    if (code)
        return code;
    mst_job_list_filter(&x->jobs, &(struct mst_job_filter){ .scope = x->scope });
    if (!has_answers) {
        mst_job_list_read_events(&x->jobs);
        mst_job_list_add_risks(&x->jobs);
    }
    hold = mst_hold_of_job(&x->diagnosis, x->scope.ns, x->scope.job);
    if (hold && !x->jobs.rows.n) /* A job that has failed has no row. */
        explain_hold(x, hold);
    MST_EACH_ITEM (row, x->jobs.rows) {
        const bool pending = row->state > MST_JOB_ENDING && row->state < MST_JOB_SUSPENDED;
        struct mst_explanation e;
        if (!pending && x->target.any && row->state != MST_JOB_EVICTED)
            continue;
        mst_job_row_explain(&x->jobs, row, &e);
        mst_explaining_print(x, &e, &x->how);
        x->pending += pending;
    }
    if (!x->shown && !x->json)
        mst_explaining_say_nothing(x);
    if (has_answers && x->shown && !x->json)
        mst_published_tell_age(&x->jobs, &own.answers);
    return mst_explaining_finish(x);
}
