/*
 * report_jobs.c - the table of jobs: those of muster jobs, and those that have ended.
 *
 * Not here: the state and cause of an unfinished job (job_list.h) or a group (diagnosis/groups.h).
 */
#include "adapters/listing.h"
#include "controllers/spark.h"
#include "dra/cards.h"
#include "effects/stored_text.h"
#include "engine/adapt.h"
#include "inspect/history.h"
#include "inspect/report_internal.h"
#include "view/job_words.h"

/* ---- gathering ---- */

static uint32_t job_named(struct mst_reporting *r, struct mst_str ns, struct mst_str name)
{
    const struct mst_str qualified = mst_job_qualified(name, ns, &r->arena);
    uint64_t index = r->jobs.n;
    if (!mst_map_get(&r->job_ids, qualified, &index)) {
        mst_map_set(&r->job_ids, qualified, index);
        mst_vec_push(&r->jobs,
                     (struct mst_reported_job){ .ns = ns, .name = qualified, .wait_ns = -1 });
    }
    return (uint32_t)index;
}

static struct mst_str name_of_tree(struct mst_reporting *r, const struct mst_group *group)
{
    const struct mst_group *root = &r->groups->all.v[group->root];
    return mst_history_job_name(r->run,
                                root->composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP,
                                root->ns, root->name, &r->arena);
}

/* The diagnosis knows no gang of pods that have ended, but their labels still name it. */
static void list_past_gangs(struct mst_reporting *r, struct mst_gang_listing *out)
{
    const struct mst_apiserver *server = &r->run->server;
    mst_gang_listing_init(out, server->syms, mst_spark_executors,
                          server->scenario->queue_kind != MST_KIND_UNKNOWN, &r->arena);
    if (!mst_engine_adapters(r->run->engine))
        return;
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_object *object = &server->served.v[i].object;
        if (object->kind != MST_KIND_POD)
            mst_adapters_object(out->adapters, object, true);
        else if (!r->row_of_pod[i] && !mst_job_of_pod(server->scenario, &object->u.meta).n)
            (void)mst_adapters_pod_set(
                out->adapters, i, &object->u.pod,
                mst_engine_adapter_settings(r->run->engine, object->u.pod.spec.scheduler_name));
    }
    mst_gang_listing_finish(out);
}

/* Returns the name that muster jobs has, or had, for the pod's job. */
static struct mst_str name_of_pod(struct mst_reporting *r, const struct mst_gang_listing *past,
                                  uint32_t index)
{
    const struct mst_pod *pod = &r->run->server.served.v[index].object.u.pod;
    const struct mst_str owner = r->row_of_pod[index]
                                     ? r->row_of_pod[index]->job
                                     : mst_job_of_pod(r->run->server.scenario, &pod->meta);
    if (owner.n)
        return owner;
    const struct mst_str name = mst_gang_listing_group(past, index, pod);
    if (!name.n)
        return mst_arena_printf(&r->arena, "pod/%.*s", MST_ARG(pod->meta.name));
    const struct mst_group *group =
        mst_group_named(r->groups, false, mst_sym_str(r->run->server.syms, pod->meta.namespace_),
                        name);
    return group ? name_of_tree(r, group)
                 : mst_arena_printf(&r->arena, "podgroup/%.*s", MST_ARG(name));
}

/* A workload replaces a failed pod, so its last pod decides. Without one, a failure is final. */
static bool decides_result(const struct mst_reporting *r, const struct mst_served *pod,
                           const struct mst_served *other)
{
    const struct mst_apiserver *server = &r->run->server;
    const bool failed = mst_report_pod_failed(server, pod);
    const bool other_failed = mst_report_pod_failed(server, other);
    if (failed != other_failed && !pod->object.u.meta.owners.n)
        return failed;
    return pod->ended_ns > other->ended_ns;
}

static void add_pod(struct mst_reporting *r, struct mst_reported_job *job, uint32_t index)
{
    const struct mst_served *pod = &r->run->server.served.v[index];
    const struct mst_report_eviction *eviction = mst_report_eviction_of(r, index);
    if (eviction && (!job->eviction || eviction->at_ms > job->eviction->at_ms))
        job->eviction = eviction;
    if (!job->last_pod || decides_result(r, pod, job->last_pod))
        job->last_pod = pod;
    /* The pods that an unfinished job has left behind do not tell how long it waits. */
    if (r->row_of_pod[index] && !job->row)
        job->wait_ns = -1;
    if (r->row_of_pod[index] || !job->row)
        job->wait_ns = MST_MAX(job->wait_ns, r->waits[index]);
    if (r->row_of_pod[index])
        job->row = r->row_of_pod[index];
}

static void add_root(struct mst_reporting *r, struct mst_reported_job *job, uint32_t root,
                     struct mst_map *seen)
{
    const uint64_t key = (uint64_t)(job - r->jobs.v) << 32 | root;
    if (mst_map_set(seen, MST_KEY(key), 0))
        mst_vec_push(&job->roots, root);
}

static void add_pods(struct mst_reporting *r, bool *has_job)
{
    const struct mst_apiserver *server = &r->run->server;
    struct mst_gang_listing past;
    MST_AUTO(mst_map) seen = {};
    list_past_gangs(r, &past);
    for (const uint32_t *index = r->order; index < r->order + server->served.n; index++) {
        const struct mst_object *object = &server->served.v[*index].object;
        if (object->kind != MST_KIND_POD)
            continue;
        const uint32_t at = job_named(r, mst_sym_str(server->syms, object->u.meta.namespace_),
                                      name_of_pod(r, &past, *index));
        struct mst_reported_job *job = &r->jobs.v[at];
        const struct mst_group *group = mst_group_of_pod(r->groups, *index);
        add_pod(r, job, *index);
        if (!group)
            continue;
        add_root(r, job, group->root, &seen);
        has_job[group->root] = true;
    }
    mst_gang_listing_done(&past);
}

void mst_report_jobs_collect(struct mst_reporting *r)
{
    const uint32_t served = r->run->server.served.n;
    bool *has_job = MST_NEW_N(&r->arena, bool, r->groups->all.n + 1);
    r->row_of_pod = MST_NEW_N(&r->arena, const struct mst_job_row *, served + 1);
    MST_EACH_ITEM (row, r->list.rows)
        MST_EACH_ITEM (index, row->pods)
            r->row_of_pod[*index] = row;
    add_pods(r, has_job);
    MST_EACH_ITEM (row, r->list.rows) {
        const uint32_t job = job_named(r, row->ns, row->job);
        r->jobs.v[job].row = row;
    }
    for (uint32_t i = 0; i < r->groups->all.n; i++) {
        const struct mst_group *group = &r->groups->all.v[i];
        if (group->root != i || has_job[i])
            continue;
        const uint32_t job = job_named(r, group->ns, name_of_tree(r, group));
        mst_vec_push(&r->jobs.v[job].roots, i);
    }
}

/* ---- states and causes ---- */

static bool has_words(struct mst_str text, struct mst_str words, struct mst_arena *arena)
{
    while (words.n) {
        const struct mst_str word = mst_arena_str(arena, mst_message_take(&words, " "));
        if (!mst_str_is(word, "its") && !mst_str_contains(text, word.p))
            return false;
    }
    return true;
}

/* Returns what the scheduler says about the first pod that waits, or why it ignores that pod. */
static struct mst_str reason_of_pods(struct mst_reporting *r, const struct mst_job_row *row)
{
    MST_EACH_ITEM (index, row->pods) {
        const struct mst_served *pod = &r->run->server.served.v[*index];
        if (pod->bound_ns == MST_NEVER)
            return mst_report_pod_standing(r, pod).reason;
    }
    return MST_STR_NONE;
}

/* The short cause goes first, unless the long one would only repeat it. */
struct mst_str mst_report_row_cause(struct mst_reporting *r, const struct mst_job_row *row)
{
    const struct mst_str brief = row->prospect.cause;
    const struct mst_str sentence = row->sentence.n ? row->sentence : row->note;
    /* Only the first jobs of a long list get a trial, and those of other schedulers get none. */
    const struct mst_str told = sentence.n ? MST_STR_NONE : reason_of_pods(r, row);
    if (told.n)
        return told;
    if (!sentence.n || !brief.n)
        return brief;
    if (has_words(sentence, brief, &r->arena))
        return sentence;
    if (row->sentence.n && mst_str_contains(brief, ": ")) /* It has the figures itself. */
        return brief;
    return mst_arena_printf(&r->arena, "%.*s: %.*s", MST_ARG(brief), MST_ARG(sentence));
}

static struct mst_cause cause_of(struct mst_reporting *r, const struct mst_report_eviction *e)
{
    const int64_t start_s = r->run->clock.start_ns / MST_NS_PER_S;
    return (struct mst_cause){
        mst_str_is(e->reason, "GangReleased") ? MST_WHY_RELEASED : MST_WHY_EVICTED,
        .object = e->for_job.n ? mst_job_qualified(e->for_job, e->for_ns, &r->arena) : MST_STR_NONE,
        .detail = e->note,
        .at_s = start_s + e->at_ms / 1000,
        .origin_s = start_s,
    };
}

static struct mst_standing standing_as(mst_job_state state, struct mst_str cause)
{
    return (struct mst_standing){ mst_job_state_name(state), mst_job_state_style(state), cause };
}

/* The words are those of muster history. */
static struct mst_standing result_of(struct mst_reporting *r, const struct mst_served *last)
{
    const struct mst_apiserver *server = &r->run->server;
    const uint32_t index = (uint32_t)(last - server->served.v);
    const uint32_t owner =
        server->reconciler ? mst_reconciler_owner(server->reconciler, index) : MST_WORKLOAD_NONE;
    struct mst_workload_status workload = {};
    if (owner != MST_WORKLOAD_NONE)
        workload = mst_reconciler_status(server->reconciler, owner);
    const struct mst_str failure = mst_report_pod_standing(r, last).reason;
    if (workload.failed)
        return standing_as(MST_JOB_FAILED, workload.failure.n ? workload.failure : failure);
    if (workload.succeeded)
        return standing_as(MST_JOB_COMPLETED, MST_STR_NONE);
    if (workload.withheld)
        return standing_as(MST_JOB_WAITING, MST_STR("its controller has yet to create its pods"));
    if (mst_report_pod_evicted(r, last))
        return standing_as(MST_JOB_EVICTED, MST_STR_NONE);
    if (mst_report_pod_failed(server, last))
        return standing_as(MST_JOB_FAILED, failure);
    if (mst_served_finished(server, last))
        return standing_as(MST_JOB_COMPLETED, MST_STR_NONE);
    return (struct mst_standing){ "Cancelled", MST_STYLE_DIM, MST_STR("its pods were deleted") };
}

static struct mst_standing standing_of_group(struct mst_reporting *r, const struct mst_group *group)
{
    return standing_as(group->state, mst_cause_sentence(&group->cause, &r->arena));
}

static struct mst_standing standing_of_job(struct mst_reporting *r,
                                           const struct mst_reported_job *job)
{
    const struct mst_group *root = job->roots.n ? &r->groups->all.v[job->roots.v[0]] : nullptr;
    struct mst_standing standing;
    if (job->row && job->row->state == MST_JOB_EVICTED)
        standing = standing_as(MST_JOB_EVICTED, MST_STR_NONE);
    else if (job->row)
        standing = standing_as(job->row->state, mst_report_row_cause(r, job->row));
    else if (root && (!job->last_pod || root->phase == MST_PHASE_RESTARTING))
        standing = standing_of_group(r, root);
    else
        standing = result_of(r, job->last_pod);
    /* Only the run knows the preemptor, since conditions name none of another namespace. */
    struct mst_job_row cell = { .prospect.cause = standing.reason };
    if (job->eviction && !job->eviction->for_job.n && !standing.reason.n)
        cell.prospect.cause = job->eviction->note;
    if (job->eviction && !mst_str_is(job->eviction->reason, "Moved"))
        cell.eviction = cause_of(r, job->eviction);
    else if (job->row)
        cell.eviction = job->row->eviction;
    standing.reason = mst_job_row_cause(&cell, &r->arena);
    return standing;
}

/* ---- the table ---- */

struct printing {
    struct mst_reporting *r;
    struct mst_table table;
    struct mst_map gang_jobs; /* see mst_gang_jobs_collect */
    uint32_t *place;          /* of each group in the tree order */
    struct {
        uint32_t all, printed;
    } * jobs_of; /* by root; several jobs can share a tree */
};

struct line {
    struct mst_str name, ns, gpus;
    uint32_t running, waiting;
    struct mst_standing standing;
    int64_t wait_ns;
    const struct mst_group *group; /* may be nullptr */
};

static void add_policy(struct printing *p, const struct mst_group *group)
{
    if (!group || !group->object) {
        mst_table_add(&p->table, MST_STYLE_PLAIN, MST_STR_NONE);
        mst_table_add(&p->table, MST_STYLE_PLAIN, MST_STR_NONE);
        return;
    }
    const struct mst_pod_group *object = &group->object->u.group;
    const int64_t of_job = mst_gang_jobs_min(&p->gang_jobs, object, mst_gang_present(&group->gang));
    const bool gang = object->spec.policy == MST_POLICY_GANG;
    const long long min = of_job ? of_job : gang ? object->spec.min_count : 1;
    mst_table_add(&p->table, MST_STYLE_PLAIN, mst_str_of(gang || of_job ? "gang" : "basic"));
    if (group->composite)
        mst_table_addf(&p->table, MST_STYLE_PLAIN, "%lld group%s", min, mst_plural((uint64_t)min));
    else
        mst_table_addf(&p->table, MST_STYLE_PLAIN, "%lld", min);
}

static void add_line(struct printing *p, struct line line)
{
    struct mst_reporting *r = p->r;
    const uint32_t pods = line.running + line.waiting;
    mst_table_add(&p->table, MST_STYLE_PLAIN, line.name);
    mst_table_add(&p->table, MST_STYLE_PLAIN, line.gpus);
    if (r->options->wide)
        add_policy(p, line.group);
    mst_table_add(&p->table, MST_STYLE_PLAIN,
                  pods ? mst_arena_printf(&r->arena, "%u/%u", line.running, pods) : MST_STR_NONE);
    mst_table_add(&p->table, line.standing.style, mst_str_of(line.standing.word));
    mst_report_add_wait(&p->table, line.wait_ns);
    mst_table_add(&p->table, MST_STYLE_PLAIN,
                  mst_job_words(r->run->server.scenario, line.ns, line.standing.reason, &r->arena));
}

/* Returns whether the job's row tells what befell the tree. */
static bool speaks_for(struct mst_reporting *r, const struct mst_reported_job *job, uint32_t root)
{
    if (job->roots.n == 1)
        return true;
    if (!job->row || !mst_ref_is_group(job->row->entity))
        return false;
    const struct mst_group *tried = mst_group_of_row(&r->diagnosis, job->row->entity.row);
    return tried && tried->root == root;
}

/* Returns whether the job's row also stands for the root of its only tree. */
static bool stands_for_root(const struct printing *p, const struct mst_reported_job *job)
{
    if (job->roots.n != 1)
        return false;
    return !p->r->groups->all.v[job->roots.v[0]].composite || p->jobs_of[job->roots.v[0]].all == 1;
}

static void add_tree(struct printing *p, const struct mst_reported_job *job, uint32_t root)
{
    struct mst_reporting *r = p->r;
    const struct mst_groups *groups = r->groups;
    const bool is_whole = stands_for_root(p, job), is_told = speaks_for(r, job, root);
    for (uint32_t at = p->place[root]; at < groups->all.n; at++) {
        const struct mst_forest_row *row = &groups->rows[at];
        const struct mst_group *group = &groups->all.v[row->item];
        if (group->root != root)
            break;
        if (is_whole && row->item == root)
            continue;
        const struct mst_str name = mst_group_cell(r->run->server.scenario, group->composite,
                                                   group->ns, group->name, &r->arena);
        struct line line = {
            .name = mst_arena_printf(&r->arena, "%s%.*s%.*s", is_whole ? "" : "  ",
                                     MST_ARG(row->branch), MST_ARG(name)),
            .ns = group->ns,
            .running = group->gang.in[MST_STATE_LIVE],
            .waiting = mst_gang_pending(&group->gang),
            .standing = standing_of_group(r, group),
            .wait_ns = r->group_waits[row->item],
            .group = group,
        };
        if (is_told && (group->cause.kind == MST_WHY_REPORTED || group->state == MST_JOB_EVICTED))
            line.standing.reason = MST_STR_NONE;
        add_line(p, line);
    }
}

static void add_job(struct printing *p, const struct mst_reported_job *job)
{
    struct mst_reporting *r = p->r;
    const struct mst_job_row *row =
        job->row && job->row->state != MST_JOB_EVICTED ? job->row : nullptr;
    const struct mst_str gpus =
        row ? mst_cards_text(mst_job_row_cards(row), &r->arena) : MST_STR_NONE;
    add_line(p, (struct line){
                    .name = job->name,
                    .ns = job->ns,
                    .gpus = row && row->cards_unknown ? MST_STR("?") : gpus,
                    .running = row ? row->running : 0,
                    .waiting = row ? row->waiting : 0,
                    .standing = standing_of_job(r, job),
                    .wait_ns = job->wait_ns,
                    .group = stands_for_root(p, job) ? &r->groups->all.v[job->roots.v[0]] : nullptr,
                });
    MST_EACH_ITEM (root, job->roots) {
        const struct mst_group *group = &r->groups->all.v[*root];
        const bool is_last = ++p->jobs_of[*root].printed == p->jobs_of[*root].all;
        if (is_last && group->object && (r->options->wide || group->composite))
            add_tree(p, job, *root);
    }
}

static void print_notes(struct mst_reporting *r, struct mst_buf *out)
{
    const size_t before = out->n;
    MST_EACH_ITEM (group, r->groups->all) {
        if (!group->notes.n)
            continue;
        const struct mst_str name =
            mst_group_cell_qualified(r->run->server.scenario, group->composite, group->ns,
                                     group->name, &r->arena);
        mst_buf_printf(out, "%.*s: %.*s\n", MST_ARG(name), MST_ARG(group->notes));
    }
    if (out->n > before)
        mst_buf_char(out, '\n');
}

void mst_report_jobs_print(struct mst_reporting *r, struct mst_buf *out)
{
    static const struct mst_column narrow[] = {
        { "JOB", false, 0 },   { "GPUS", true, 0 }, { "PODS", true, 0 },
        { "STATE", false, 0 }, { "WAIT", true, 0 }, { "CAUSE", false, 120 },
    };
    static const struct mst_column wide[] = {
        { "JOB", false, 0 }, { "GPUS", true, 0 },   { "POLICY", false, 0 }, { "MIN", true, 0 },
        { "PODS", true, 0 }, { "STATE", false, 0 }, { "WAIT", true, 0 },    { "CAUSE", false, 0 },
    };
    if (!r->jobs.n)
        return;
    struct printing p = { r,
                          { .columns = narrow, .column_count = MST_COUNT(narrow) },
                          .place = MST_NEW_N(&r->arena, uint32_t, r->groups->all.n + 1) };
    if (r->options->wide)
        p.table = (struct mst_table){ .columns = wide, .column_count = MST_COUNT(wide) };
    if (r->options->wide && mst_engine_adapters(r->run->engine))
        mst_gang_jobs_collect(r->run->server.scenario, &p.gang_jobs);
    for (uint32_t i = 0; i < r->groups->all.n; i++)
        p.place[r->groups->rows[i].item] = i;
    p.jobs_of = mst_arena_zalloc(&r->arena, r->groups->all.n + 1, sizeof(*p.jobs_of));
    MST_EACH_ITEM (job, r->jobs)
        MST_EACH_ITEM (root, job->roots)
            p.jobs_of[*root].all++;
    MST_EACH_ITEM (job, r->jobs)
        add_job(&p, job);
    mst_table_print(&p.table, r->options->colours, out);
    mst_buf_char(out, '\n');
    mst_table_done(&p.table);
    mst_map_done(&p.gang_jobs);
    print_notes(r, out);
}
