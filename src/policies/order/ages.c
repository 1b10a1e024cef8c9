/*
 * ages.c - gives each pod the age of its workload, so that an interrupted job keeps its turn.
 *
 * A job that is released, is scaled up or keeps crashing begins anew. No object would show when, so
 * one of its pods stores the time as the transition of MST_COND_AGE.
 *
 * A crash is the failure or deletion of a pod without DisruptionTarget on an open node. Each pod
 * counts from its own creation in an array, without a known workload, and in a workload that is
 * older than its time limit. A job that is scaled while no replica of muster runs keeps its age.
 *
 * Owns:       mst_runtime.submitted_s and workload_s.
 * Invariants: a job is never younger than its pod.
 */
#include "adapters/inference.h"
#include "api/refusal.h"
#include "cluster/eligible.h"
#include "cluster/journal.h"
#include "cluster/tree.h"
#include "effects/effects.h"
#include "order/order.h"
#include "queue/queue_backlog.h"
#include "share/ledger.h"
#include "share/reclaim.h"

enum { CRASH_MEMORY_S = 24 * 3600 };

/* Exists while its object or one of its pods does. Absent times are 0. */
struct workload {
    uint64_t key, uid; /* The latter is 0 without an object. */
    struct mst_submission submission;
    int64_t renewed_s;
    int64_t lost_s;    /* A pod was lost then, and the pods of that time may follow it. */
    int64_t crashed_s; /* the last such loss that the job itself has caused */
    uint32_t carrier;  /* The pod in this row stores `renewed_s`; may be MST_ROW_NONE. */
    MST_VEC(uint32_t) pods;
};

struct pod {
    struct workload *workload; /* or NULL */
    uint32_t at;               /* in the workload's pods */
    bool dated;                /* False for other schedulers' pods, and those that were gated. */
    int64_t stored_s;          /* of MST_COND_AGE */
};

struct mst_ages {
    struct mst_map workloads;
    MST_VEC(struct pod) pods; /* by row */
    struct mst_group_log due;
    uint64_t layout; /* of the team queues, whose time limits count */
};

/* ---- workloads ---- */

static uint64_t hash_of(struct mst_str text)
{
    return mst_hash(text.n ? text.p : "", text.n) | 1;
}

static uint64_t key_of(mst_kind kind, mst_sym ns, struct mst_str name)
{
    return mst_hash_mix(hash_of(name), (uint64_t)ns << 16 | kind);
}

static struct workload *workload_of(struct mst_ages *all, uint64_t key)
{
    struct workload *w = mst_map_get_ptr(&all->workloads, MST_KEY(key));
    if (!w) {
        w = mst_calloc(1, sizeof(*w));
        *w = (struct workload){ .key = key, .carrier = MST_ROW_NONE };
        mst_map_set(&all->workloads, MST_KEY(key), (uintptr_t)w);
    }
    return w;
}

static void workload_free(struct workload *w)
{
    mst_vec_done(&w->pods);
    mst_free(w);
}

static void drop_if_unused(struct mst_ages *all, struct workload *w)
{
    if (w->uid || w->pods.n)
        return;
    mst_map_delete(&all->workloads, MST_KEY(w->key));
    workload_free(w);
}

static void note_pods(struct mst_ages *all, const struct workload *w)
{
    MST_EACH_ITEM (pod, w->pods)
        mst_group_log_add(&all->due, *pod);
}

static void renew(struct mst_ages *all, struct workload *w, int64_t at_s, uint32_t carrier)
{
    if (at_s <= w->renewed_s)
        return;
    w->renewed_s = at_s;
    w->carrier = carrier;
    note_pods(all, w);
}

static void other_object(struct mst_engine *engine, const struct mst_object *object, bool exists)
{
    const struct mst_meta *meta = &object->u.meta;
    if (!mst_kind_is_workload(object->kind))
        return;
    struct workload *w =
        workload_of(engine->ages, key_of(object->kind, meta->namespace_, meta->name));
    const int64_t now_s = engine->now_ns / MST_NS_PER_S;
    const uint64_t uid = exists ? hash_of(meta->uid) : 0;
    const struct mst_submission old = w->submission;
    struct mst_submission next = exists ? mst_submission_of(object) : (struct mst_submission){ 0 };
    /* The condition that dates a resumption follows the first new pods. */
    if (uid == w->uid && next.at_s && old.size)
        next.at_s = MST_MAX(next.at_s, old.at_s ? old.at_s : now_s);
    if (uid == w->uid && next.size > old.size)
        renew(engine->ages, w, now_s, MST_ROW_NONE);
    if (next.at_s != old.at_s || next.array != old.array || uid != w->uid)
        note_pods(engine->ages, w);
    w->submission = next;
    w->uid = uid;
    drop_if_unused(engine->ages, w);
}

/* ---- losses ---- */

static void note_loss(struct mst_engine *engine, struct workload *w, int64_t started_s, bool own)
{
    const int64_t now_s = engine->now_ns / MST_NS_PER_S;
    if (started_s < w->lost_s || now_s == w->lost_s)
        return;
    w->lost_s = now_s;
    if (!own)
        return;
    if (w->crashed_s >= MST_MAX(w->submission.at_s, now_s - CRASH_MEMORY_S))
        renew(engine->ages, w, now_s, MST_ROW_NONE);
    w->crashed_s = now_s;
}

/* Some operators restart a job by deleting its pods, which then never fail. */
static void note_leaving(struct mst_engine *engine, struct workload *w, uint32_t row)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[row];
    const bool disrupted = mst_str_is(p->disruption.status, "True");
    if (!engine->begun || !p->assigned || p->succeeded || !(p->deleting || disrupted || p->lost))
        return;
    const int64_t started_s = mst_runtime_start(c, row, engine->now_ns) / MST_NS_PER_S;
    if (disrupted && mst_str_is(p->disruption.reason, "GangBroken") && started_s >= w->renewed_s) {
        renew(engine->ages, w, engine->now_ns / MST_NS_PER_S, MST_ROW_NONE);
        const uint32_t root = mst_pod_root(c, row);
        if (mst_queue_group(engine->queue, root).queued) /* Its replacements had gone ahead. */
            mst_queue_set_since(engine->queue, root, engine->now_ns);
    }
    const bool displaced =
        disrupted || p->node == MST_ROW_NONE || mst_node_is_withdrawn(&c->nodes, p->node);
    note_loss(engine, w, started_s, !displaced);
}

static void pod_finished(struct mst_engine *engine, const struct mst_pod *pod)
{
    if (!engine->begun || !pod->meta.owners.n || !mst_pod_has_crashed(engine->syms, pod))
        return;
    const struct mst_owner_link link = mst_owner_link_of(engine->syms, &pod->meta);
    const uint64_t key = key_of(link.kind, pod->meta.namespace_, link.name);
    struct workload *w = mst_map_get_ptr(&engine->ages->workloads, MST_KEY(key));
    if (w)
        note_loss(engine, w, MST_MAX(pod->meta.created.unix_s, pod->status.start_time.unix_s),
                  true);
}

static void node_removed(struct mst_engine *engine, uint32_t row)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_ages *all = engine->ages;
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next)
        if (pod < all->pods.n && all->pods.v[pod].workload)
            note_loss(engine, all->pods.v[pod].workload, INT64_MAX, false);
}

/* ---- pods ---- */

/* Lifting a scheduling gate raises the pod's generation. The time before that does not count. */
static bool has_age(const struct mst_engine *engine, const struct mst_pod_row *p)
{
    return p->known_profile && engine->frameworks[p->profile].reservation.keeps_age &&
           !p->gates.n && p->generation <= 1 && p->created.unix_s > 0;
}

static void add_pod(struct mst_engine *engine, uint32_t row)
{
    struct mst_ages *all = engine->ages;
    struct mst_pod_row *p = &engine->cluster.pods.v[row];
    while (all->pods.n <= row)
        mst_vec_push(&all->pods, (struct pod){ 0 });
    struct pod *known = &all->pods.v[row];
    *known = (struct pod){ .dated = has_age(engine, p) };
    p->runtime.submitted_s = known->dated ? p->created.unix_s : 0;
    if (!known->dated || !p->workload_name.n)
        return;
    known->workload = workload_of(all, key_of(p->workload, p->ns, p->workload_name));
    known->at = known->workload->pods.n;
    mst_vec_push(&known->workload->pods, row);
    mst_group_log_add(&all->due, row);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    struct mst_ages *all = engine->ages;
    if (added)
        add_pod(engine, row);
    if (row >= all->pods.n || !all->pods.v[row].dated)
        return;
    struct pod *known = &all->pods.v[row];
    const struct mst_condition *stored =
        mst_condition_find(&pod->u.pod.status.conditions, MST_COND_AGE);
    known->dated = has_age(engine, &engine->cluster.pods.v[row]);
    if (stored)
        known->stored_s = stored->last_transition.unix_s;
    if (stored || !known->dated)
        mst_group_log_add(&all->due, row);
    if (!known->workload)
        return;
    renew(all, known->workload, known->stored_s, row);
    note_leaving(engine, known->workload, row);
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    struct mst_ages *all = engine->ages;
    if (row >= all->pods.n)
        return;
    struct workload *w = all->pods.v[row].workload;
    if (w) {
        const uint32_t last = w->pods.v[--w->pods.n], at = all->pods.v[row].at;
        w->pods.v[at] = last;
        all->pods.v[last].at = at;
        if (w->carrier == row) {
            w->carrier = MST_ROW_NONE;
            note_pods(all, w);
        }
        drop_if_unused(all, w);
    }
    all->pods.v[row] = (struct pod){ 0 };
}

/* ---- steps ---- */

/* Returns 0 if the pod's workload has no age. */
static int64_t workload_s_of(const struct mst_engine *engine, uint32_t row)
{
    const struct workload *w = engine->ages->pods.v[row].workload;
    const struct mst_str uid = engine->cluster.pods.v[row].workload_uid;
    if (!w || !w->submission.at_s || (uid.n && w->uid != hash_of(uid)))
        return 0;
    return w->submission.array ? w->submission.at_s : MST_MAX(w->submission.at_s, w->renewed_s);
}

static int64_t submitted_s_of(struct mst_engine *engine, uint32_t row)
{
    const struct pod *known = &engine->ages->pods.v[row];
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    const struct workload *w = known->workload;
    if (!known->dated)
        return 0;
    int64_t at_s = w ? 0 : known->stored_s;
    if (w && !w->submission.array)
        at_s = workload_s_of(engine, row);
    if (at_s <= 0 || at_s >= p->created.unix_s)
        return p->created.unix_s;
    /* A job that is older than its time limit may have had its turn. */
    const int64_t limit_s = mst_pod_time_limit(engine, row) / MST_NS_PER_S;
    return limit_s && p->created.unix_s - at_s >= limit_s ? p->created.unix_s : at_s;
}

static void store(struct mst_engine *engine, uint32_t row)
{
    struct workload *w = engine->ages->pods.v[row].workload;
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (!w || !w->submission.at_s || w->submission.array)
        return;
    if (w->renewed_s <= w->submission.at_s || w->carrier != MST_ROW_NONE || p->deleting ||
        p->evictions)
        return;
    const struct mst_cond cond = {
        .status = MST_STR("True"),
        .reason = MST_STR("Restarted"),
        .message = MST_STR("the job was released, was scaled up or kept failing, so its age counts "
                           "from this time"),
        .last_transition = { .set = true, .unix_s = w->renewed_s },
    };
    mst_effect_pod_condition(engine, row, MST_COND_AGE, &cond);
    w->carrier = row;
}

/* The ledger and the queue read a whole job for each change, so they are told at the end. */
static void date_pods(struct mst_engine *engine)
{
    struct mst_cluster *c = &engine->cluster;
    MST_VEC(uint32_t) changed = { 0 };
    MST_EACH_ITEM (row, engine->ages->due.rows) {
        if (!c->pods.v[*row].live || c->pods.v[*row].placeholder)
            continue;
        const int64_t at_s = submitted_s_of(engine, *row);
        const int64_t workload_s = workload_s_of(engine, *row);
        struct mst_runtime *runtime = &c->pods.v[*row].runtime;
        if (at_s != runtime->submitted_s || workload_s != runtime->workload_s)
            mst_vec_push(&changed, *row);
        runtime->submitted_s = at_s;
        runtime->workload_s = workload_s;
        if (engine->begun)
            store(engine, *row);
    }
    MST_AUTO(mst_map) told = { 0 };
    MST_EACH_ITEM (row, changed) {
        const struct mst_ref job = mst_pod_entity(c, *row);
        const uint32_t slot = mst_entity_slot(job);
        mst_journal_pod(c, *row);
        if (!c->pods.v[*row].assigned && mst_map_set(&told, MST_KEY(slot), 1))
            mst_queue_date(engine->queue, job);
    }
    mst_vec_done(&changed);
    mst_group_log_clear(&engine->ages->due);
}

void mst_ages_load(struct mst_engine *engine)
{
    struct mst_ages *all = engine->ages;
    if (!all)
        return;
    const struct mst_ledger *ledger = mst_ledger_of(engine);
    if (ledger && ledger->layout != all->layout) {
        all->layout = ledger->layout;
        for (uint32_t row = 0; row < all->pods.n; row++)
            mst_group_log_add(&all->due, row);
    }
    if (all->due.rows.n)
        date_pods(engine);
}

static bool init(struct mst_engine *engine)
{
    if (engine->config->behaviour.fair_turns)
        engine->ages = mst_calloc(1, sizeof(*engine->ages));
    return engine->ages != NULL;
}

static void done(struct mst_engine *engine)
{
    struct mst_ages *all = engine->ages;
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&all->workloads, &at, &e);)
        workload_free((struct workload *)(uintptr_t)e->value);
    mst_map_done(&all->workloads);
    mst_vec_done(&all->pods);
    mst_group_log_done(&all->due);
    mst_free(all);
}

const struct mst_policy mst_ages_policy = {
    .init = init,
    .done = done,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .pod_finished = pod_finished,
    .node_removed = node_removed,
    .other_object = other_object,
    .take_over = mst_ages_load,
    .poll = mst_ages_load,
};
