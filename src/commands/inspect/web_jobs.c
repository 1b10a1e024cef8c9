/*
 * web_jobs.c - the jobs of the web view: the rows of `muster jobs`, what the page adds to each, the
 * jobs that have ended in a simulation, and the totals by namespace.
 *
 * Not here: what a job is, and its state and size (job_list.h); its wait in a run (report.h).
 */
#include "cluster/tree.h"
#include "dra/cards.h"
#include "inspect/report.h"
#include "inspect/top.h"
#include "inspect/web_explain.h"
#include "inspect/web_json.h"
#include "view/job_words.h"

enum { EXPLANATIONS_MAX = 200 }; /* in a report; each tries its remedies */

struct writing {
    const struct mst_web_model *model;
    struct mst_diagnosis *diagnosis;
    const struct mst_cluster *cluster;
    struct mst_job_list *list;
    struct mst_json_writer *w;
    struct mst_arena arena;
    struct past *pasts;   /* by job of the history; NULL unless it is a simulation */
    const int64_t *waits; /* likewise; see mst_report_waits */
    uint32_t explanations;
    uint64_t nodes_stamp;
};

/* What a simulation's pods tell about one job. */
struct past {
    MST_VEC(struct mst_str) pods;
    int64_t wait_ns; /* the longest; negative: none */
    bool has_row;
};

void mst_web_put_cards(struct mst_json_writer *w, const char *key, int64_t cards)
{
    MST_AUTO(mst_arena) arena = { 0 };
    mst_jw_key(w, key);
    mst_jw_raw(w, mst_cards_text(cards, &arena));
}

/* ---- namespaces ---- */

struct sums {
    int64_t cards;
    int64_t *amounts; /* by column */
};

struct space {
    struct sums used, pending;
};

static struct space *space_named(struct writing *p, struct mst_map *spaces, struct mst_str name,
                                 uint32_t columns)
{
    struct space *space = mst_map_get_ptr(spaces, name);
    if (space)
        return space;
    space = MST_NEW(&p->arena, struct space);
    space->used.amounts = MST_NEW_N(&p->arena, int64_t, columns);
    space->pending.amounts = MST_NEW_N(&p->arena, int64_t, columns);
    mst_map_set(spaces, name, (uintptr_t)space);
    return space;
}

/* The pod as it is in fact; NULL for a placeholder, or a pod that only the run has. */
static const struct mst_pod *pod_in_fact(const struct writing *p, uint32_t row)
{
    const struct mst_pod_row *pod = &p->cluster->pods.v[row];
    if (!pod->live || pod->placeholder)
        return NULL;
    const struct mst_facts *facts = &p->diagnosis->facts;
    const struct mst_object *object =
        mst_facts_object(facts, mst_facts_find(facts, pod->ns, pod->name));
    return object ? &object->u.pod : NULL;
}

static void sums_json(const struct mst_top *top, const char *key, const struct sums *sums,
                      struct mst_json_writer *w)
{
    mst_jw_put_object(w, key);
    mst_web_put_cards(w, "GPUs", sums->cards);
    for (uint32_t i = 0; i < top->names.n; i++) {
        mst_jw_key_str(w, top->names.v[i]);
        mst_jw_int(w, sums->amounts[i]);
    }
    mst_jw_object_end(w);
}

static void add_requests(struct writing *p, const struct mst_top *top, struct mst_map *spaces)
{
    const struct mst_cluster *c = p->cluster;
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod *pod = pod_in_fact(p, row);
        const bool bound = pod && pod->spec.node_name > MST_SYM_EMPTY;
        if (!pod || (bound ? c->pods.v[row].lost : pod->meta.deleted.set))
            continue;
        struct space *space =
            space_named(p, spaces, mst_sym_str(c->syms, c->pods.v[row].ns), top->resources.n);
        int64_t *sums = bound ? space->used.amounts : space->pending.amounts;
        for (uint32_t i = 0; i < top->resources.n; i++) {
            const __int128 amount = mst_top_request(top, c, top->resources.v[i], row);
            sums[i] = (int64_t)MST_MIN(sums[i] + amount, (__int128)INT64_MAX);
        }
    }
}

/* GPUs are the sums of the jobs' rows. Other amounts include services and daemons. */
static void namespaces_json(struct writing *p)
{
    MST_AUTO(mst_map) spaces = { 0 };
    struct mst_top top = { 0 };
    int64_t held_cards = 0;
    mst_top_columns(&top, p->cluster);
    add_requests(p, &top, &spaces);
    MST_EACH_ITEM (row, p->list->rows) {
        struct space *space = space_named(p, &spaces, row->ns, top.resources.n);
        space->used.cards += row->held_cards;
        if (row->state != MST_JOB_SUSPENDED)
            space->pending.cards += row->asked_cards;
        held_cards += row->held_cards;
    }
    mst_web_put_cards(p->w, "gpusInUse", held_cards);
    mst_jw_put_array(p->w, "namespaces");
    const struct mst_map_entry *entry;
    for (uint32_t i = 0; mst_map_next(&spaces, &i, &entry);) {
        const struct mst_str name = { entry->key, entry->key_n };
        const struct space *space = mst_map_get_ptr(&spaces, name);
        mst_jw_object_begin(p->w);
        mst_jw_put_str(p->w, "name", name);
        sums_json(&top, "used", &space->used, p->w);
        sums_json(&top, "pending", &space->pending, p->w);
        mst_jw_object_end(p->w);
    }
    mst_jw_array_end(p->w);
    mst_top_done(&top);
}

/* ---- the history of a job ---- */

static void add_to_past(const struct writing *p, struct past *past, uint32_t index)
{
    past->wait_ns = MST_MAX(past->wait_ns, p->waits ? p->waits[index] : -1);
    mst_vec_push(&past->pods, p->model->run->server.served.v[index].object.u.meta.name);
}

static void past_json(const struct past *past, struct mst_json_writer *w)
{
    if (past->wait_ns >= 0)
        mst_jw_put_int(w, "waited", (past->wait_ns + MST_NS_PER_MS / 2) / MST_NS_PER_MS);
    mst_jw_put_strs(w, "podNames", past->pods.v, past->pods.n);
}

static void collect_pasts(struct writing *p)
{
    const struct mst_history *h = p->model->history;
    p->waits = mst_report_waits(p->model->run, &p->arena);
    p->pasts = MST_NEW_N(&p->arena, struct past, h->jobs.n + 1);
    for (uint32_t i = 0; i < h->jobs.n; i++)
        p->pasts[i].wait_ns = -1;
    for (uint32_t i = 0; i < h->job_of_served.n; i++)
        if (h->job_of_served.v[i])
            add_to_past(p, &p->pasts[h->job_of_served.v[i] - 1], i);
}

static void phases_json(const struct writing *p, const struct mst_history_job *job)
{
    struct mst_json_writer *w = p->w;
    mst_jw_put_array(w, "phases");
    MST_EACH_ITEM (phase, job->phases) {
        mst_jw_object_begin(w);
        mst_jw_put_int(w, "at", phase->at_ms);
        mst_jw_put_bool(w, "running", phase->running);
        mst_jw_put_int(w, "members", phase->members);
        mst_jw_put_array(w, "nodes");
        MST_EACH_ITEM (node, phase->nodes)
            mst_jw_str(w, mst_sym_str(p->cluster->syms, *node));
        mst_jw_array_end(w);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

static void evictions_json(struct writing *p, const struct mst_history_job *job)
{
    struct mst_json_writer *w = p->w;
    mst_jw_put_array(w, "evictions");
    MST_EACH_ITEM (eviction, job->evictions) {
        mst_jw_object_begin(w);
        mst_jw_put_int(w, "at", eviction->at_ms);
        mst_jw_put_int(w, "pods", eviction->pods);
        mst_jw_put_nonempty(w, "why",
                            mst_job_words(p->diagnosis->scenario, job->ns, eviction->why,
                                          &p->arena));
        if (eviction->for_job.n) {
            mst_jw_put_object(w, "by");
            mst_jw_put_str(w, "namespace", eviction->for_ns);
            mst_jw_put_str(w, "job", eviction->for_job);
            mst_jw_object_end(w);
        }
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

static void history_json(struct writing *p, const struct mst_history_job *job)
{
    struct mst_json_writer *w = p->w;
    mst_jw_put_object(w, "requests");
    MST_EACH_ITEM (request, job->requests) {
        mst_jw_key_str(w, request->resource);
        mst_jw_int(w, request->amount);
    }
    mst_jw_object_end(w);
    if (!p->pasts)
        return;
    struct past *past = &p->pasts[job - p->model->history->jobs.v];
    past->has_row = true;
    mst_jw_put_int(w, "size", job->members_max);
    past_json(past, w);
    mst_extent_json(&job->extent, p->cluster->syms, w);
    phases_json(p, job);
    if (job->evictions.n)
        evictions_json(p, job);
}

/* ---- jobs ---- */

static void groups_json(struct writing *p, const struct mst_job_row *row)
{
    MST_AUTO(mst_map) seen = { 0 };
    mst_jw_put_array(p->w, "groups");
    MST_EACH_ITEM (index, row->pods) {
        const uint32_t group = mst_web_group_of(p->list, *index);
        if (group == MST_ROW_NONE || !mst_map_set(&seen, MST_KEY(group), 0))
            continue;
        const struct mst_web_subject subject = { .entity = mst_group_ref(p->cluster, group) };
        const struct mst_web_question q = mst_web_question_of(p->diagnosis, subject);
        mst_jw_str(p->w, mst_web_id(q.kind, q.ns, q.name, &p->arena));
    }
    mst_jw_array_end(p->w);
}

/* Without a history, as for another scheduler's pods, the unfinished pods stand for the job. */
static void present_json(const struct writing *p, const struct mst_job_row *row)
{
    struct past past = { .wait_ns = -1 };
    MST_EACH_ITEM (index, row->pods)
        add_to_past(p, &past, *index);
    past_json(&past, p->w);
    mst_vec_done(&past.pods);
}

static void subject_json(struct writing *p, struct mst_web_subject subject)
{
    const struct mst_web_question q = mst_web_question_of(p->diagnosis, subject);
    mst_jw_put_object(p->w, "subject");
    mst_jw_put_str(p->w, "kind", q.kind);
    mst_jw_put_str(p->w, "namespace", q.ns);
    mst_jw_put_str(p->w, "name", q.name);
    mst_jw_object_end(p->w);
    if (!p->pasts || p->explanations++ >= EXPLANATIONS_MAX)
        return;
    mst_jw_key(p->w, "explanation");
    mst_web_explanation_json(p->diagnosis, subject, p->w);
}

static void hold_json(const struct writing *p, const struct mst_hold *hold)
{
    if (!hold)
        return;
    mst_jw_key(p->w, "hold");
    mst_web_hold_json(p->diagnosis, hold, p->w);
}

/* A guessed start drifts with every forecast, so only its four highest bits count. */
static int64_t rough_start_s(const struct writing *p, const struct mst_job_row *row)
{
    if (!row->prospect.start_s)
        return -1;
    const uint64_t wait_s = (uint64_t)MST_MAX(row->prospect.start_s - p->list->now_s, (int64_t)0);
    const int dropped = MST_MAX(60 - __builtin_clzll(wait_s | 1), 0);
    return (int64_t)(wait_s >> dropped << dropped);
}

/* Other nodes can change any job's remedies, and its row need not show that. */
static uint64_t nodes_stamp(const struct writing *p)
{
    const struct mst_nodes *nodes = &p->cluster->nodes;
    uint64_t stamp = nodes->count;
    for (uint32_t row = 0; row < nodes->count; row++)
        stamp = mst_hash_mix(stamp, 2 * nodes->taint_sets.v[nodes->taint_set[row]].n +
                                        nodes->unschedulable[row]);
    MST_EACH_ITEM (resource, p->model->history->resources)
        MST_EACH_ITEM (point, resource->total.points)
            stamp += (uint64_t)point->capacity;
    return stamp;
}

/* While the stamp stays, so does the job's explanation. */
static void add_stamp(struct writing *p, const struct mst_job_row *row,
                      struct mst_web_subject subject)
{
    const struct mst_web_question q = mst_web_question_of(p->diagnosis, subject);
    const struct mst_hold *hold = mst_job_row_hold(p->list, row);
    const struct mst_str texts[] = { row->prospect.cause, row->sentence,
                                     hold ? hold->cause : MST_STR_NONE };
    const int64_t facts[] = { row->state,          row->running,         row->waiting,
                              row->asked_cards,    row->priority,        row->waits_since_s,
                              row->prospect.place, rough_start_s(p, row) };
    uint64_t stamp = mst_hash_mix(p->nodes_stamp, mst_hash(facts, sizeof(facts)));
    for (size_t i = 0; i < MST_COUNT(texts); i++)
        stamp = mst_hash_mix(stamp, texts[i].n ? mst_hash(texts[i].p, texts[i].n) : 0);
    mst_map_set(p->model->ret_stamps, mst_web_id(q.kind, q.ns, q.name, &p->arena), stamp | 1);
}

static void row_json(struct writing *p, const struct mst_job_row *row)
{
    const struct mst_history_job *job = mst_history_job(p->model->history, row->ns, row->job);
    struct mst_web_subject subject;
    mst_jw_object_begin(p->w);
    mst_jw_put_str(p->w, "namespace", row->ns);
    mst_jw_put_str(p->w, "job", row->job);
    mst_jw_put_nonempty(p->w, "sentence", row->sentence);
    if (row->prospect.start_s && row->prospect.basis != MST_BASIS_NONE)
        mst_jw_put_text(p->w, "basisText", mst_prospect_basis_text(row->prospect.basis));
    hold_json(p, mst_job_row_hold(p->list, row));
    groups_json(p, row);
    if (job)
        history_json(p, job);
    if (!job || !p->pasts)
        present_json(p, row);
    if (mst_web_subject_of(p->list, row, &subject)) {
        subject_json(p, subject);
        if (p->model->ret_stamps)
            add_stamp(p, row, subject);
    }
    mst_jw_object_end(p->w);
}

static void ended_json(struct writing *p, const struct mst_history_job *job)
{
    struct mst_hold *hold = mst_hold_of_job(p->diagnosis, job->ns, job->job);
    mst_jw_object_begin(p->w);
    mst_jw_put_str(p->w, "namespace", job->ns);
    mst_jw_put_str(p->w, "job", job->job);
    mst_jw_put_text(p->w, "state", "Ended");
    mst_jw_put_str(p->w, "user", job->user);
    mst_jw_put_nonempty(p->w, "team", job->team);
    mst_jw_put_int(p->w, "priority", job->priority);
    mst_web_put_cards(p->w, "gpus", job->cards);
    hold_json(p, hold);
    history_json(p, job);
    if (hold)
        subject_json(p, (struct mst_web_subject){ .hold = hold });
    mst_jw_object_end(p->w);
}

static void all_ended_json(struct writing *p)
{
    const struct mst_history *h = p->model->history;
    for (uint32_t i = 0; i < h->jobs.n; i++) {
        /* A job has no pods left here if they all belong to a gang that formed later. */
        if (h->jobs.v[i].listed && !p->pasts[i].has_row && p->pasts[i].pods.n)
            ended_json(p, &h->jobs.v[i]);
        mst_vec_done(&p->pasts[i].pods);
    }
}

void mst_web_jobs_json(const struct mst_web_model *model, struct mst_diagnosis *diagnosis,
                       struct mst_json_writer *w)
{
    struct mst_job_list own = { 0 };
    struct writing p = { .model = model,
                         .diagnosis = diagnosis,
                         .cluster = mst_engine_cluster(model->run->engine),
                         .list = model->ret_jobs ? model->ret_jobs : &own,
                         .w = w };
    /* These come first, since an attempt may evict pods. */
    mst_job_list_init(p.list, diagnosis);
    p.nodes_stamp = nodes_stamp(&p);
    namespaces_json(&p);
    if (model->mode == MST_WEB_SIMULATION)
        collect_pasts(&p);
    mst_web_add_prospects(model, p.list);
    mst_jw_key(w, "jobList");
    mst_job_list_json(p.list, w);
    mst_jw_put_array(w, "jobs");
    MST_EACH_ITEM (row, p.list->rows)
        row_json(&p, row);
    if (p.pasts)
        all_ended_json(&p);
    mst_jw_array_end(w);
    mst_job_list_done(&own);
    mst_arena_done(&p.arena);
}
