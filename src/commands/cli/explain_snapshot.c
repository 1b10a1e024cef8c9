/*
 * explain_snapshot.c - --scores and --preemption, which judge the cluster before any attempt.
 */
#include "base/sort.h"
#include "cli/explain_internal.h"
#include "inspect/report.h"
#include "view/explain_print.h"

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

static struct keyed keyed_of(const struct mst_explaining *x, struct mst_arena *arena, uint32_t row)
{
    const struct mst_pod_row *pod = &mst_engine_cluster(x->run.engine)->pods.v[row];
    struct mst_str ns = mst_sym_str(x->setup.syms, pod->ns);
    return (struct keyed){
        .key = mst_arena_printf(arena, "%.*s/%.*s", MST_ARG(ns), MST_ARG(pod->name)), .row = row
    };
}

/* ---- scores ---- */

static void score_one(struct mst_explaining *x, const struct keyed *s)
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
    mst_explaining_end_entry(x);
    mst_arena_done(&arena);
}

void mst_explaining_scores(struct mst_explaining *x)
{
    const struct mst_cluster *cluster = mst_engine_cluster(x->run.engine);
    struct mst_arena arena = { 0 };
    MST_VEC(struct keyed) pods = { 0 };
    for (uint32_t row = 0; row < cluster->pods.n; row++) {
        const struct mst_pod_row *pod = &cluster->pods.v[row];
        bool in_group = pod->group != MST_ROW_NONE;
        if (!mst_pod_lacks_node(pod))
            continue;
        bool wanted = mst_explaining_selects(x, MST_ENTITY_POD, pod->ns, pod->name) ||
                      (in_group && mst_explaining_selects_group(x, pod->group));
        if (wanted && !(x->target.workload && mst_explaining_is_represented(x, mst_pod_ref(row))))
            mst_vec_push(&pods, keyed_of(x, &arena, row));
    }
    mst_sort(pods.v, pods.n, sizeof(*pods.v), by_key, NULL);
    for (uint32_t i = 0; i < pods.n && !x->write_code; i++)
        score_one(x, &pods.v[i]);
    mst_vec_done(&pods);
    mst_arena_done(&arena);
}

/* ---- preemption ---- */

static void preempt_one(struct mst_explaining *x, struct mst_ref entity)
{
    if (x->write_code || mst_explaining_is_represented(x, entity))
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
        const struct mst_job_printing how = mst_explaining_printing(x, entity, &arena);
        mst_job_preempt_print(&answer, &e, &how, &x->out);
    }
    mst_explaining_end_entry(x);
    x->pending += answer.result != MST_PREEMPT_SCHEDULED;
    mst_arena_done(&arena);
}

/* Pods that are held, by name: those that PreEnqueue holds, then those whose group is not there. */
static void preempt_held(struct mst_explaining *x, bool incomplete)
{
    const struct mst_cluster *cluster = mst_engine_cluster(x->run.engine);
    struct mst_arena arena = { 0 };
    MST_VEC(struct keyed) pods = { 0 };
    for (uint32_t row = 0; row < cluster->pods.n; row++) {
        const struct mst_pod_row *pod = &cluster->pods.v[row];
        bool gated = false;
        if (!mst_pod_lacks_node(pod))
            continue;
        mst_store store = mst_queue_store_of(mst_engine_queue(x->run.engine), row, &gated);
        bool of_group = pod->group != MST_ROW_NONE && mst_explaining_selects_group(x, pod->group);
        if ((store == MST_STORE_INCOMPLETE) == incomplete && (incomplete || gated) &&
            (of_group || mst_explaining_selects(x, MST_ENTITY_POD, pod->ns, pod->name)))
            mst_vec_push(&pods, keyed_of(x, &arena, row));
    }
    mst_sort(pods.v, pods.n, sizeof(*pods.v), by_key, NULL);
    for (uint32_t i = 0; i < pods.n; i++)
        preempt_one(x, mst_pod_ref(pods.v[i].row));
    mst_vec_done(&pods);
    mst_arena_done(&arena);
}

void mst_explaining_victims(struct mst_explaining *x)
{
    const struct mst_cluster *cluster = mst_engine_cluster(x->run.engine);
    struct mst_arena arena = { 0 };
    struct mst_ref *list;
    preempt_held(x, false);
    preempt_held(x, true);
    uint32_t n = mst_queue_ready(mst_engine_queue(x->run.engine), &arena, &list);
    for (uint32_t i = 0; i < n; i++) {
        const struct mst_entity_meta meta = mst_ref_meta(cluster, list[i]);
        if (mst_ref_is_group(list[i]) ? mst_explaining_selects_group(x, list[i].row)
                                      : mst_explaining_selects(x, list[i].kind, meta.ns, meta.name))
            preempt_one(x, list[i]);
    }
    mst_arena_done(&arena);
}
