/*
 * cmd_explain.c - muster explain: why something is pending, and what would change that.
 *
 * Everything that is there from the start is attempted once, at time zero, so that a pending group
 * is explained against what is really free. Objects with a later arrival are not there.
 */
#include <stdio.h>

#include "adapters/adapters.h"
#include "base/sort.h"
#include "cli/job_argument.h"
#include "cli/published_maps.h"
#include "cli/snapshot_run.h"
#include "cluster/tree.h"
#include "diagnosis/risk.h"
#include "inspect/report.h"
#include "inspect/workload_target.h"
#include "manifest/job_names.h"
#include "view/explain_print.h"
#include "view/job_print.h"
#include "view/table.h"

#define HINT "Add -o wide for the details.\n"

struct explaining {
    const struct mst_args *args;
    struct mst_setup setup;
    struct mst_extender_client *client;
    struct mst_run run;
    struct mst_diagnosis diagnosis;
    struct mst_job_list jobs; /* only with a target, or with the rights of one namespace */
    struct mst_published published;
    bool *hold_shown; /* by index of the diagnosis' holds */
    bool running, json, wide, colours;
    struct mst_job_printing how;
    struct mst_explain_target target;
    struct mst_workload_target members; /* of target.workload */
    struct mst_ns_scope scope;          /* without a target */
    struct mst_equal_pods equal;        /* empty if every pod is shown */
    bool merges;                        /* one entry stands for gangs that block each other */
    struct mst_map deadlocks;           /* those shown, by namespace and cause */
    struct mst_map answers; /* It leads from answer_key to the name of the first such entry. */
    struct mst_arena arena;
    struct mst_buf out;
    uint32_t shown, pending, omitted;
    int write_code; /* After a failed write, nothing more is explained. */
};

/* Returns an exit code. */
static int load(struct explaining *x)
{
    if (mst_args_has(x->args, "all-plugins") && !mst_args_has(x->args, "scores"))
        return mst_usage_error(x->args->command, "--all-plugins needs --scores");
    if (!mst_scope_check(x->args))
        return MST_EXIT_BAD_INPUT;
    if (mst_args_has(x->args, "all-namespaces") && x->args->words.n)
        return mst_usage_error(x->args->command, "--all-namespaces has no meaning with a target");
    if (!mst_setup_init(&x->setup, x->args) ||
        !mst_explain_target_read(x->args, MST_STR_NONE, &x->target))
        return MST_EXIT_BAD_INPUT;
    x->setup.live.workload = x->target.other.name ? NULL : x->target.workload;
    x->setup.live.diagnoses = true;
    x->setup.live.may_confine =
        !mst_args_has(x->args, "scores") && !mst_args_has(x->args, "preemption");
    const int loaded = mst_setup_load(&x->setup, x->args, true);
    /* What the target's namespace is without -n, the context says. */
    if (loaded ||
        !mst_explain_target_read(x->args, x->setup.live.connection.namespace_, &x->target))
        return loaded ? loaded : MST_EXIT_BAD_INPUT;
    x->scope = mst_scope_of(&x->setup.live, x->args);
    const int code = mst_snapshot_run_init(&x->run, &x->setup, x->args, &x->client);
    x->running = !code;
    return code;
}

static void flush(struct explaining *x)
{
    if (!x->write_code)
        x->write_code = mst_print(&x->out);
    x->out.n = 0;
}

static void end_entry(struct explaining *x)
{
    x->shown++;
    flush(x);
}

/* ---- explanations ---- */

static bool is_target(const struct explaining *x, mst_entity_kind kind, mst_sym ns,
                      struct mst_str name)
{
    struct mst_str ns_text = mst_sym_str(x->setup.syms, ns);
    if (x->target.any)
        return mst_scope_has(&x->scope, ns_text);
    if (x->target.workload)
        return kind == MST_ENTITY_POD && mst_str_eq(ns_text, x->target.ns) &&
               mst_map_has(&x->members.pods, name);
    return x->target.kind == kind && mst_str_eq(ns_text, x->target.ns) &&
           mst_str_eq(name, x->target.name);
}

/* True if the group is the target, or belongs to the same tree. */
static bool in_target(const struct explaining *x, uint32_t group)
{
    const struct mst_cluster *c = mst_engine_cluster(x->run.engine);
    const struct mst_group_row *g = &c->groups.v[group];
    if (x->target.any)
        return is_target(x, mst_group_ref(c, group).kind, g->ns, g->name);
    if (x->target.workload)
        return x->members.roots[mst_group_root(c, group)];
    if (x->target.kind == MST_ENTITY_POD || !mst_str_eq(mst_sym_str(c->syms, g->ns), x->target.ns))
        return false;
    if (x->target.adapter < MST_ADAPTER_COUNT && !g->adapted)
        return false;
    const uint32_t target = x->target.kind == MST_ENTITY_COMPOSITE
                                ? mst_cluster_composite(c, g->ns, x->target.name)
                                : mst_cluster_group(c, g->ns, x->target.name);
    return target != MST_ROW_NONE && mst_group_root(c, target) == mst_group_root(c, group);
}

static bool is_represented(const struct explaining *x, struct mst_ref entity)
{
    return !mst_ref_is_group(entity) && !mst_equal_pods_count(&x->equal, entity.row);
}

static struct mst_job_printing printing_of(struct explaining *x, struct mst_ref entity,
                                           struct mst_arena *arena)
{
    struct mst_job_printing how = x->how;
    if (!mst_ref_is_group(entity))
        how.equal = mst_equal_pods_names(&x->equal, entity.row, arena);
    return how;
}

/* The names of the edited objects are left out, since each entry edits its own. */
static void fix_key(const struct mst_fix *fix, struct mst_buf *key)
{
    mst_buf_printf(key, "\n%.*s\n%.*s", MST_ARG(fix->text), MST_ARG(fix->manifest));
    MST_EACH_ITEM (command, fix->commands)
        mst_buf_printf(key, "\n%.*s", MST_ARG(*command));
    MST_EACH_ITEM (field, fix->fields)
        mst_buf_printf(key, "\n%.*s=%.*s", MST_ARG(field->path), MST_ARG(field->value));
}

/* Returns false if the entry has lines that are true of it alone. */
static bool answer_key(const struct mst_explanation *e, struct mst_buf *key)
{
    const struct mst_situation *s = &e->situation;
    mst_buf_printf(key, "%.*s\n%.*s\n%.*s\n%.*s\n%.*s\n%.*s", MST_ARG(e->ns), MST_ARG(e->cause),
                   MST_ARG(s->advice), MST_ARG(s->reported), MST_ARG(s->forecast.text),
                   MST_ARG(e->notes));
    mst_buf_printf(key, "\n%.*s\n%.*s", MST_ARG(s->start.text), MST_ARG(s->evicted));
    MST_EACH_ITEM (rule, s->rules)
        mst_buf_printf(key, "\n%.*s", MST_ARG(*rule));
    for (uint32_t i = 0; i < e->fixes.n; i++)
        fix_key(&e->fixes.v[i], key);
    for (uint32_t i = 0; i < e->classes.n; i++)
        mst_buf_printf(key, "\n%.*s %.*s", MST_ARG(e->classes.v[i].request),
                       MST_ARG(e->classes.v[i].message));
    for (uint32_t i = 0; i < e->reservations.n; i++)
        mst_buf_printf(key, "\n%d%.*s", e->reservations.v[i].own,
                       MST_ARG(e->reservations.v[i].group));
    mst_buf_printf(key, "\n%u", e->unlisted_holders);
    return (e->fixes.n || s->advice.n) && !e->fixes_omitted && !s->evidence.n && !e->held.n &&
           !e->request.name.n && !e->team.place.position;
}

/* Cuts the entry that begins at `start` to its first line if an earlier one has said the rest. */
static void fold(struct explaining *x, const struct mst_explanation *e, size_t start)
{
    MST_AUTO(mst_buf) key = { 0 };
    uint64_t first;
    if (x->wide || !x->target.any || !answer_key(e, &key))
        return;
    if (!mst_map_get(&x->answers, mst_buf_span(&key), &first)) {
        mst_map_set(&x->answers, mst_buf_span(&key),
                    (uintptr_t)mst_arena_str(&x->arena, e->job.n ? e->job : e->name).p);
        return;
    }
    const char *end = memchr(x->out.p + start, '\n', x->out.n - start);
    x->out.n = (size_t)(end + 1 - x->out.p);
    mst_explain_label(&x->out, x->colours, "remedy");
    mst_buf_text(&x->out, "as for ");
    mst_styled(&x->out, false, MST_STYLE_PLAIN, mst_str_of((const char *)(uintptr_t)first));
    mst_buf_text(&x->out, ", above\n");
}

static void print_explanation(struct explaining *x, const struct mst_explanation *e,
                              const struct mst_job_printing *how)
{
    if (x->json) {
        struct mst_json_writer w = { .out = &x->out };
        mst_explanation_json(e, &w);
        mst_buf_char(&x->out, '\n');
    } else {
        if (x->shown)
            mst_buf_char(&x->out, '\n');
        const size_t start = x->out.n;
        mst_job_explanation_print(e, how, &x->out);
        fold(x, e, start);
    }
    x->omitted += e->fixes_omitted;
    end_entry(x);
}

/* The entry of a pod also covers equal pods that are held for the same cause. */
static void mark_equal_holds(struct explaining *x, uint32_t first, const struct mst_hold *shown)
{
    for (uint32_t row = x->equal.next[first]; row != MST_ROW_NONE; row = x->equal.next[row]) {
        const struct mst_hold *hold = mst_hold_of_entity(&x->diagnosis, mst_pod_ref(row));
        if (hold && mst_str_eq(hold->cause, shown->cause) &&
            mst_str_eq(hold->reported, shown->reported))
            x->hold_shown[hold - x->diagnosis.holds.v] = true;
    }
}

static mst_served_pods running_members(const struct explaining *x)
{
    return (mst_served_pods){ x->members.running.v, x->members.running.n };
}

static void note_risk(struct explaining *x, mst_served_pods pods, struct mst_arena *arena,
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

static void explain_one(struct explaining *x, struct mst_ref entity)
{
    const struct mst_hold *hold = mst_hold_of_entity(&x->diagnosis, entity);
    x->pending += hold && !hold->deliberate;
    /* A gated pod stands alone in the engine, but its gang has been shown. */
    const bool repeats = hold && hold->layer == MST_LAYER_QUEUE && !x->json &&
                         !mst_ref_is_group(entity) && x->hold_shown[hold - x->diagnosis.holds.v];
    if (x->write_code || repeats || is_represented(x, entity))
        return;
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_explanation e = { 0 };
    mst_diagnosis_explain(&x->diagnosis, entity, &arena, &e);
    if (!x->target.any && !x->shown) /* The first entry has the risk of the whole target. */
        note_risk(x,
                  x->target.workload ? running_members(x)
                                     : mst_running_pods_of(&x->diagnosis, entity, &arena),
                  &arena, &e.situation);
    const bool merged = x->merges && mst_str_is(e.short_cause, MST_CAUSE_REPLICAS);
    if (merged &&
        !mst_map_set(&x->deadlocks,
                     mst_arena_printf(&x->arena, "%.*s/%.*s", MST_ARG(e.ns), MST_ARG(e.cause)), 0))
        return;
    const struct mst_job_printing how = printing_of(x, entity, &arena);
    print_explanation(x, &e, &how);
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
static void explain_hold(struct explaining *x, struct mst_hold *hold)
{
    struct mst_explanation e;
    if (x->write_code || !hold || x->hold_shown[hold - x->diagnosis.holds.v])
        return;
    mst_diagnosis_explain_hold(&x->diagnosis, hold, &e);
    if (!x->shown)
        note_risk(x, running_members(x), &x->arena, &e.situation);
    print_explanation(x, &e, &x->how);
    x->hold_shown[hold - x->diagnosis.holds.v] = true;
    x->pending += !hold->deliberate;
}

/* Standalone pods that run have no entries, so their workload gets one if there is news. */
static void explain_running(struct explaining *x)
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
    if (e.situation.risk.text.n || e.situation.evicted.n)
        print_explanation(x, &e, &x->how);
}

static void explain_ended(struct explaining *x)
{
    const mst_sym ns = mst_sym_find(x->setup.syms, x->target.ns);
    struct mst_explanation e;
    if (ns == MST_SYM_NONE ||
        !mst_diagnosis_explain_ended(&x->diagnosis,
                                     mst_facts_find(&x->diagnosis.facts, ns, x->target.name), &e))
        return;
    print_explanation(x, &e, &x->how);
    x->pending += e.situation.advice.n > 0;
}

static struct mst_hold *hold_of_target(struct explaining *x)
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
static bool has_pod_entries(struct explaining *x, const struct mst_hold *hold)
{
    if (hold->layer != MST_LAYER_GATES)
        return false;
    const struct mst_meta *pod = &x->run.server.served.v[hold->pods.v[0]].object.u.meta;
    return mst_cluster_pod(mst_engine_cluster(x->run.engine), pod->namespace_, pod->name) !=
           MST_ROW_NONE;
}

static void explain_holds(struct explaining *x)
{
    if (!x->target.any && (x->target.workload || !x->shown))
        explain_hold(x, hold_of_target(x));
    if (!x->target.any && !x->target.workload && x->target.kind == MST_ENTITY_POD && !x->shown)
        explain_ended(x);
    explain_hold(x, x->members.unstarted);
    for (uint32_t i = 0; x->target.any && i < x->diagnosis.holds.n; i++) {
        struct mst_hold *hold = &x->diagnosis.holds.v[i];
        if (!hold->dormant && !has_pod_entries(x, hold) && mst_scope_has(&x->scope, hold->ns))
            explain_hold(x, hold);
    }
}

static bool waits(const struct mst_pod_row *pod)
{
    return pod->live && !pod->assigned && !pod->assumed && pod->known_profile;
}

/* Groups by arrival of their row, then lone pods; without a target only what is pending. */
static void explain_all(struct explaining *x)
{
    const struct mst_cluster *cluster = mst_engine_cluster(x->run.engine);
    x->hold_shown = MST_NEW_N(&x->arena, bool, x->diagnosis.holds.n + 1);
    for (uint32_t row = 0; row < cluster->groups.n; row++) {
        const struct mst_group_row *group = &cluster->groups.v[row];
        if (!group->live || mst_group_root(cluster, row) != row || !in_target(x, row))
            continue;
        if (x->target.any && group->composite && group->tree.root == MST_ROW_NONE)
            continue; /* its PodGroups are explained */
        bool pending = mst_diagnosis_is_pending(&x->diagnosis, mst_group_ref(cluster, row));
        for (uint32_t p = mst_tree_first_pod(cluster, row); p != MST_ROW_NONE;
             p = mst_tree_next_pod(cluster, row, p))
            pending |= cluster->pods.v[p].placeholder && waits(&cluster->pods.v[p]);
        if (pending || (!x->target.any && group->known))
            explain_one(x, mst_group_ref(cluster, row));
        x->pending += pending;
    }
    for (uint32_t row = 0; row < cluster->pods.n; row++) {
        const struct mst_pod_row *pod = &cluster->pods.v[row];
        if (!pod->live || !is_target(x, MST_ENTITY_POD, pod->ns, pod->name))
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

/* ---- by name ---- */

struct keyed {
    struct mst_str key; /* "ns/name" */
    uint32_t row;
};

static int by_key(const void *a, const void *b, void *ctx)
{
    (void)ctx;
    return mst_str_cmp(((const struct keyed *)a)->key, ((const struct keyed *)b)->key);
}

static struct keyed keyed_of(const struct explaining *x, struct mst_arena *arena, uint32_t row)
{
    const struct mst_pod_row *pod = &mst_engine_cluster(x->run.engine)->pods.v[row];
    struct mst_str ns = mst_sym_str(x->setup.syms, pod->ns);
    return (struct keyed){
        .key = mst_arena_printf(arena, "%.*s/%.*s", MST_ARG(ns), MST_ARG(pod->name)), .row = row
    };
}

/* ---- scores ---- */

static void score_one(struct explaining *x, const struct keyed *s)
{
    struct mst_arena arena = { 0 };
    struct mst_pod_answer answer = { 0 };
    const struct mst_cluster *cluster = mst_engine_cluster(x->run.engine);
    uint32_t group_row = cluster->pods.v[s->row].group;
    mst_run_explain_scores(&x->run, s->row, mst_args_has(x->args, "all-plugins"), &arena, &answer);
    if (x->json) {
        struct mst_str group =
            group_row == MST_ROW_NONE ? MST_STR_NONE : cluster->groups.v[group_row].name;
        mst_scores_json(s->key, group, &answer, &x->out);
    } else {
        if (x->shown)
            mst_buf_char(&x->out, '\n');
        mst_scores_print(s->key, &answer, x->colours, &x->out);
    }
    end_entry(x);
    mst_arena_done(&arena);
}

/* Every pending pod against the snapshot as it is, by namespace and name; nothing is attempted. */
static void score_all(struct explaining *x)
{
    const struct mst_cluster *cluster = mst_engine_cluster(x->run.engine);
    struct mst_arena arena = { 0 };
    MST_VEC(struct keyed) pods = { 0 };
    for (uint32_t row = 0; row < cluster->pods.n; row++) {
        const struct mst_pod_row *pod = &cluster->pods.v[row];
        bool in_group = pod->group != MST_ROW_NONE;
        if (!waits(pod))
            continue;
        bool wanted = is_target(x, MST_ENTITY_POD, pod->ns, pod->name) ||
                      (in_group && in_target(x, pod->group));
        if (wanted && !(x->target.workload && is_represented(x, mst_pod_ref(row))))
            mst_vec_push(&pods, keyed_of(x, &arena, row));
    }
    mst_sort(pods.v, pods.n, sizeof(*pods.v), by_key, NULL);
    for (uint32_t i = 0; i < pods.n && !x->write_code; i++)
        score_one(x, &pods.v[i]);
    mst_vec_done(&pods);
    mst_arena_done(&arena);
}

/* ---- preemption ---- */

static void preempt_one(struct explaining *x, struct mst_ref entity)
{
    if (x->write_code || is_represented(x, entity))
        return;
    struct mst_arena arena = { 0 };
    struct mst_preempt_answer answer;
    mst_run_explain_preempt(&x->run, entity, &arena, &answer);
    if (x->json) {
        mst_preempt_json(&answer, &x->out);
    } else {
        if (x->shown)
            mst_buf_char(&x->out, '\n');
        struct mst_explanation e = { .queued = answer.result == MST_PREEMPT_UNSCHEDULABLE };
        if (e.queued)
            mst_explain_held(mst_run_held(&x->run), entity, x->run.held_detail, &arena, &e);
        const struct mst_job_printing how = printing_of(x, entity, &arena);
        mst_job_preempt_print(&answer, &e, &how, &x->out);
    }
    end_entry(x);
    x->pending += answer.result != MST_PREEMPT_SCHEDULED;
    mst_arena_done(&arena);
}

/* Pods that are held, by name: those that PreEnqueue holds, then those whose group is not there. */
static void preempt_held(struct explaining *x, bool incomplete)
{
    const struct mst_cluster *cluster = mst_engine_cluster(x->run.engine);
    struct mst_arena arena = { 0 };
    MST_VEC(struct keyed) pods = { 0 };
    for (uint32_t row = 0; row < cluster->pods.n; row++) {
        const struct mst_pod_row *pod = &cluster->pods.v[row];
        bool gated = false;
        if (!waits(pod))
            continue;
        mst_store store = mst_queue_store_of(mst_engine_queue(x->run.engine), row, &gated);
        bool of_group = pod->group != MST_ROW_NONE && in_target(x, pod->group);
        if ((store == MST_STORE_INCOMPLETE) == incomplete && (incomplete || gated) &&
            (of_group || is_target(x, MST_ENTITY_POD, pod->ns, pod->name)))
            mst_vec_push(&pods, keyed_of(x, &arena, row));
    }
    mst_sort(pods.v, pods.n, sizeof(*pods.v), by_key, NULL);
    for (uint32_t i = 0; i < pods.n; i++)
        preempt_one(x, mst_pod_ref(pods.v[i].row));
    mst_vec_done(&pods);
    mst_arena_done(&arena);
}

/* Every queued entity alone against the snapshot as it is, in the order of the queue. */
static void preempt_all(struct explaining *x)
{
    const struct mst_cluster *cluster = mst_engine_cluster(x->run.engine);
    struct mst_arena arena = { 0 };
    struct mst_ref *list;
    preempt_held(x, false);
    preempt_held(x, true);
    uint32_t n = mst_queue_ready(mst_engine_queue(x->run.engine), &arena, &list);
    for (uint32_t i = 0; i < n; i++) {
        const struct mst_entity_meta meta = mst_ref_meta(cluster, list[i]);
        if (mst_ref_is_group(list[i]) ? in_target(x, list[i].row)
                                      : is_target(x, list[i].kind, meta.ns, meta.name))
            preempt_one(x, list[i]);
    }
    mst_arena_done(&arena);
}

/* ---- the command ---- */

static void say_nothing(struct explaining *x)
{
    if (x->scope.all)
        mst_buf_text(&x->out, "nothing is pending\n");
    else
        mst_buf_printf(&x->out, "nothing is pending in namespace %.*s; -A looks in all\n",
                       MST_ARG(x->scope.ns));
}

/* Prints what the explanations of pods and groups do not cover. */
static void summarise(struct explaining *x, const struct mst_workload_filter *filter,
                      bool attempted)
{
    MST_AUTO(mst_buf) notes = { 0 };
    if (filter->kind && !x->json)
        mst_workload_target_print(&x->members, filter, &notes);
    struct mst_buf *to = x->json ? NULL : &notes;
    const uint32_t incomplete = attempted ? mst_workload_notes_beside(&x->diagnosis, filter, to)
                                          : mst_workload_notes(&x->run.server, filter, to);
    x->pending += attempted ? incomplete : 0;
    if (!x->shown && !x->json && !filter->kind && !incomplete)
        say_nothing(x);
    if (x->omitted && !x->json)
        mst_buf_printf(&notes,
                       "To save time, the search for remedies was omitted for %u of %u entries. "
                       "Name a job, or pass --all-remedies.\n",
                       x->omitted, x->shown);
    if (x->shown && notes.n)
        mst_buf_char(&x->out, '\n');
    mst_buf_str(&x->out, mst_buf_span(&notes));
}

static const char *target_kind(const struct mst_explain_target *target)
{
    if (target->workload)
        return mst_workload_title(target->workload).p;
    return target->kind == MST_ENTITY_POD ? "pod" : mst_entity_kind_name(target->kind);
}

static bool target_group(struct explaining *x, struct mst_str name)
{
    const struct mst_cluster *c = mst_engine_cluster(x->run.engine);
    const mst_sym ns = mst_sym_find(c->syms, x->target.ns);
    uint32_t row = mst_cluster_group(c, ns, name);
    if (row == MST_ROW_NONE && mst_name_is_adapted(name))
        row = mst_cluster_composite(c, ns, name);
    if (row == MST_ROW_NONE)
        return false;
    x->target.kind = mst_group_ref(c, row).kind;
    x->target.name = c->groups.v[row].name;
    return true;
}

/* podgroup/NAME means a foreign gang if no native group has that name. */
static void resolve_group(struct explaining *x)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const bool any_system = x->target.adapter == MST_ADAPTER_COUNT;
    bool found = any_system && target_group(x, x->target.name);
    for (uint32_t i = 0; i < MST_ADAPTER_COUNT && !found; i++)
        found = (any_system || i == x->target.adapter) &&
                target_group(x, mst_arena_printf(&arena, "%s:%.*s", mst_adapter_name(i),
                                                 MST_ARG(x->target.name)));
}

/* "jobset/rlhf+actor-0" is one group of a job. */
static void resolve_part(struct explaining *x)
{
    const struct mst_cluster *c = mst_engine_cluster(x->run.engine);
    const struct mst_str wanted =
        mst_workload_argument(x->target.workload, x->target.name, &x->arena);
    const mst_sym ns = mst_sym_find(c->syms, x->target.ns);
    for (uint32_t row = 0; row < c->groups.n && x->target.workload; row++) {
        const struct mst_group_row *g = &c->groups.v[row];
        if (g->live && g->ns == ns &&
            mst_str_eq(wanted, mst_job_group_label(&x->setup.scenario, g->composite, x->target.ns,
                                                   g->name))) {
            x->target.workload = NULL;
            x->target.kind = mst_group_ref(c, row).kind;
            x->target.name = g->name;
        }
    }
}

/* A name without a kind stands for a job or a pod. Returns an exit code. */
static int resolve_name(struct explaining *x)
{
    const int code = mst_job_argument_select(x->args, &x->jobs, &x->scope);
    if (code)
        return code;
    const struct mst_str word = mst_job_argument_part(x->target.name, &x->jobs, &x->scope);
    x->target = (struct mst_explain_target){ .ns = x->scope.ns };
    return mst_explain_target_parse(word.p, &x->target) ? MST_EXIT_OK
                                                        : mst_explain_target_invalid(x->args);
}

static int finish(struct explaining *x)
{
    flush(x);
    return x->write_code ? x->write_code : x->pending ? MST_EXIT_PENDING : MST_EXIT_OK;
}

/* Without nodes nothing can be tried, so the Events on the jobs stand in for the trials. */
static int answer_from_events(struct explaining *x)
{
    struct mst_hold *hold = x->target.any || x->target.bare ? NULL : hold_of_target(x);
    x->hold_shown = MST_NEW_N(&x->arena, bool, x->diagnosis.holds.n + 1);
    if (hold && hold->deliberate)
        explain_hold(x, hold);
    else if (!x->target.any && !x->target.workload && x->target.kind == MST_ENTITY_POD)
        explain_ended(x);
    if (x->shown)
        return finish(x);
    const int code = mst_job_argument_select(x->args, &x->jobs, &x->scope);
    if (code)
        return code;
    mst_job_list_filter(&x->jobs, &(struct mst_job_filter){ .scope = x->scope });
    mst_job_list_read_events(&x->jobs);
    mst_job_list_add_risks(&x->jobs);
    hold = mst_hold_of_job(&x->diagnosis, x->scope.ns, x->scope.job);
    if (hold && !x->jobs.rows.n) /* A job that has failed has no row. */
        explain_hold(x, hold);
    MST_EACH_ITEM (row, x->jobs.rows) {
        const bool pending = row->state > MST_JOB_ENDING && row->state != MST_JOB_SUSPENDED;
        struct mst_explanation e;
        if (!pending && x->target.any)
            continue;
        mst_job_row_explain(&x->jobs, row, &e);
        print_explanation(x, &e, &x->how);
        x->pending += pending;
    }
    if (!x->shown && !x->json)
        say_nothing(x);
    return finish(x);
}

static int answer(struct explaining *x)
{
    bool scores = mst_args_has(x->args, "scores"), preempts = mst_args_has(x->args, "preemption");
    if (scores && preempts)
        return mst_usage_error(x->args->command, "--scores and --preemption do not go together");
    mst_run_load(&x->run);
    mst_diagnosis_init(&x->diagnosis, &(struct mst_diagnosis_options){
                                          .run = &x->run,
                                          .now_s = x->setup.scenario.start_s,
                                          .forecasts = true,
                                          .brief_risks = !mst_args_has(x->args, "fresh"),
                                          .named = !x->target.any });
    if (!x->target.any || x->setup.live.confined)
        mst_job_list_init(&x->jobs, &x->diagnosis);
    if (x->setup.live.confined)
        return answer_from_events(x);
    if (x->target.bare && resolve_name(x))
        return MST_EXIT_BAD_INPUT;
    const char *hint = mst_job_argument_hint(&x->target, &x->jobs);
    if (!scores && !preempts)
        mst_diagnosis_attempt(&x->diagnosis);
    if (!x->target.any && x->target.kind == MST_ENTITY_GROUP)
        resolve_group(x);
    if (x->target.workload && memchr(x->target.name.p, '+', x->target.name.n))
        resolve_part(x);
    const struct mst_workload_filter filter = {
        .scope = x->target.any ? x->scope : (struct mst_ns_scope){ .ns = x->target.ns },
        .kind = x->target.workload,
        .name = x->target.name,
    };
    if (filter.kind)
        mst_workload_target_find(&x->members, &x->diagnosis, &filter);
    x->merges = (x->target.any || filter.kind) &&
                mst_is_alternative("text|table", mst_args_text(x->args, "output", "text"));
    if (x->merges)
        x->equal = mst_equal_pods_among(mst_engine_cluster(x->run.engine), &x->setup.scenario,
                                        filter.kind ? &x->members.pods : NULL, &x->arena);
    x->run.held_detail = x->wide || x->json || preempts ? MST_HELD_ALL : MST_HELD_BRIEF;
    x->run.limits_remedies = x->target.any && !mst_args_has(x->args, "all-remedies");
    if (scores)
        score_all(x);
    else if (preempts)
        preempt_all(x);
    else
        explain_all(x);
    if (!x->shown && !x->target.any && !x->members.found) {
        if (x->target.other.name)
            return mst_explain_target_invalid(x->args);
        mst_print_error("muster explain: no %s%s \"%.*s\" in namespace \"%.*s\"%s\n",
                        scores || preempts ? "pending " : "", target_kind(&x->target),
                        MST_ARG(x->target.name), MST_ARG(x->target.ns), hint);
        return MST_EXIT_BAD_INPUT;
    }
    if (x->target.any || filter.kind)
        summarise(x, &filter, !scores && !preempts);
    if (x->shown && x->pending && x->how.brief && !x->json && !scores && !preempts)
        mst_buf_text(&x->out, x->out.n ? HINT : "\n" HINT);
    return finish(x);
}

static int run(const struct mst_args *args)
{
    struct explaining x = { .args = args,
                            .colours = mst_colours_wanted(),
                            .wide = strcmp(mst_args_text(args, "output", "text"), "wide") == 0,
                            .json = strcmp(mst_args_text(args, "output", "text"), "json") == 0 };
    x.how = (struct mst_job_printing){
        .scenario = &x.setup.scenario, .colours = x.colours, .wide = x.wide, .brief = !x.wide
    };
    int code = load(&x);
    if (!code)
        code = answer(&x);
    mst_job_list_done(&x.jobs);
    mst_published_done(&x.published);
    mst_diagnosis_done(&x.diagnosis);
    if (x.running)
        mst_run_done(&x.run);
    mst_workload_target_done(&x.members);
    mst_map_done(&x.deadlocks);
    mst_map_done(&x.answers);
    mst_arena_done(&x.arena);
    mst_buf_done(&x.out);
    mst_extender_client_free(x.client);
    mst_setup_done(&x.setup);
    return code;
}

static const struct mst_flag flags[] = {
    MST_SETUP_FLAGS,
    MST_NAMESPACE_FLAGS,
    { .name = "scores",
      .help = "each plugin's verdict and score for each pending pod on each node, without\n"
              "scheduling anything first" },
    { .name = "all-plugins",
      .help = "with --scores: every plugin that rejects a node, not only the first" },
    { .name = "preemption",
      .help = "the victims that each pending pod or group would need, without scheduling\n"
              "anything first" },
    { .name = "all-remedies",
      .help = "search for the remedies of every pending job, however long that takes" },
    { .name = "fresh",
      .help = "judge a running job's risk by a whole forecast; by default a large cluster gets\n"
              "the published forecast, or else a brief one" },
    { .name = "output",
      .letter = 'o',
      .arg = "FORMAT",
      .values = "text|table|wide|json",
      .help = "output format (default text, also called table); wide has every detail\n"
              "and every pod, and json is one line per object" },
};

const struct mst_command mst_command_explain = {
    .name = "explain",
    .summary = "why a job waits and what would help, or what can evict it",
    .usage = "[-f FILE|DIR|- ...] [NAME|job/NAME|pod/NAME|podgroup/NAME|cpg/NAME] [flags]",
    .about =
        "Prints the cause, the expected start (see muster forecast) and up to three remedies,\n"
        "least disruptive first. -o wide adds all remedies, the queue, and each node's reason.\n"
        "Changes of pods and nodes are tried in memory, unless marked \"not verified\". Advice on\n"
        "queues, quotas and other components is not tried. Nothing is written to the cluster.\n"
        "For a running job that you name, it prints what can evict it, and its last eviction.\n"
        "\n"
        "The cause is the first layer that blocks: a queue of Kueue or Volcano, gates, a quota,\n"
        "pod creation, a claim template, the scheduler, a team queue, placement, or the start of\n"
        "its containers. A stored pod without a node is pending even if it would fit.\n"
        "\n"
        "Reads the kubeconfig's cluster, or the files of -f, or both if -f is combined with\n"
        "--kubeconfig or --context. Everything is attempted once, in queue order; what remains\n"
        "pending is explained, unless a target is given. NAME may be NAMESPACE/NAME. Any group\n"
        "of a tree (cpg is CompositePodGroup) stands for the whole tree.\n"
        "A workload stands for its pods: job, cronjob, deployment, replicaset, rc,\n"
        "statefulset, daemonset, jobset, lws, raycluster, rayjob, rayservice, trainjob,\n"
        "pytorchjob, tfjob, jaxjob, xgboostjob, paddlejob, mpijob, vcjob (Volcano's Job),\n"
        "sparkapp.\n"
        "\n"
        "Exit code 0: nothing is pending. 3: something is, or fails. 2: invalid input. 1: the\n"
        "cluster is unreachable or denies access.",
    .flags = flags,
    .flag_count = MST_COUNT(flags),
    .local_times = true,
    .everyday = "namespace|all-namespaces|output|filename|context",
    .positional_max = 1,
    .names_job = true,
    .examples = "  muster explain podgroup/train -n team-a\n"
                "  muster explain job/train\n"
                "  muster explain podgroup.scheduling.volcano.sh/train\n"
                "  muster explain -A\n"
                "  muster explain --context prod -f more-nodes.yaml podgroup/train\n"
                "  muster explain -f examples/gang-too-big\n"
                "  muster explain -f snapshot.yaml podgroup/train\n"
                "  muster explain -f snapshot.yaml pod/team-a/web-0 --scores\n"
                "  muster explain -f examples/preemption --preemption\n",
    .plugin = true,
    .run = run,
};
