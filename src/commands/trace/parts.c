/*
 * parts.c - see parts.h.
 */
#include "trace/parts.h"

#include <ctype.h>

#include "base/sort.h"
#include "teams/tree.h"
#include "trace/gpu_models.h"

#define TITLES                                                                                     \
    "job,namespace,queue,submit_s,recorded_wait,duration,pods,total_gpus,total_cpu_m,"             \
    "total_memory_b,gpu_model,priority,time_limit,user"
#define GROUP_KEYS                                                                                 \
    "pod-group.scheduling.sigs.k8s.io/name|pod-group.scheduling.sigs.k8s.io|pod-group-name|"       \
    "scheduling.x-k8s.io/pod-group|scheduling.k8s.io/group-name|kueue.x-k8s.io/pod-group-name|"    \
    "gang.scheduling.koordinator.sh/name|leaderworkerset.sigs.k8s.io/group-key"
/* The replicas of these come and go singly, unless a group joins them. */
#define SERVICES                                                                                   \
    "pod|replicaset|replicationcontroller|deployment|statefulset|leaderworkerset|<none>"

enum { CREATION_MAX_S = 60 }; /* A controller creates the first pod this soon after a job starts. */

struct mst_str mst_parts_text(struct mst_parts *all, struct mst_str text)
{
    return mst_sym_str(all->syms, text.n ? mst_sym_of(all->syms, text) : MST_SYM_EMPTY);
}

struct mst_part *mst_parts_at(struct mst_parts *all, struct mst_str key, uint32_t line)
{
    struct mst_part *part = mst_map_get_ptr(&all->by_key, key);
    if (part)
        return part;
    part = MST_NEW(&all->arena, struct mst_part);
    part->line = line;
    mst_map_set(&all->by_key, key, (uintptr_t)part);
    mst_vec_push(&all->list, part);
    return part;
}

/* Prometheus writes a prefix such as "label_", and an underscore for each punctuation mark. */
static bool key_in(struct mst_str key, const char *names)
{
    const char *mark = memchr(key.p, '_', key.n), *end = key.p + key.n;
    for (const char *name = names; *name; name += strcspn(name, "|"), name += *name == '|') {
        const char *at = mark ? mark + 1 : key.p;
        for (; at < end && *name && *name != '|' && *at == (mark && *name < '0' ? '_' : *name);
             at++)
            name++;
        if (at == end && (!*name || *name == '|'))
            return true;
    }
    return false;
}

void mst_parts_labels(struct mst_parts *all, struct mst_part *part, const struct mst_value *map)
{
    if (!map || map->type != MST_OBJECT)
        return;
    MST_EACH_MEMBER (member, map) {
        const struct mst_str key = mst_value_str(member), value = mst_value_text(member + 1, "");
        if (key_in(key, GROUP_KEYS))
            part->group = mst_parts_text(all, value);
        if (key_in(key, MST_LABEL_QUEUE "|kueue.x-k8s.io/queue-name"))
            part->queue = mst_parts_text(all, value);
        if (key_in(key, MST_LABEL_USER))
            part->user = mst_parts_text(all, value);
        if (key_in(key, mst_model_labels))
            part->model = mst_parts_text(all, value);
        if (key_in(key, "jobset.sigs.k8s.io/jobset-name")) {
            part->owner_kind = MST_STR("JobSet");
            part->owner = mst_parts_text(all, value);
        }
    }
}

/* ---- from parts to jobs ---- */

struct member {
    struct mst_str workload; /* "NAMESPACE/KIND/NAME" */
    const struct mst_part *part;
};

static struct mst_str workload_of(struct mst_parts *all, const struct mst_part *part)
{
    const struct mst_str job_key =
        MST_SCRATCH(all, "%s/job/%.*s", part->ns.p, MST_ARG(part->owner));
    const struct mst_part *job = mst_map_get_ptr(&all->by_key, job_key);
    if (job && mst_trace_word_in(part->owner_kind, "job"))
        part = job;
    struct mst_str kind = part->owner_kind, name = part->owner;
    if (part->kind == MST_PART_JOB && !mst_trace_word_in(kind, "jobset|mpijob|rayjob")) {
        kind = MST_STR("job");
        name = part->name;
    } else if (!name.n || mst_trace_word_in(kind, SERVICES)) {
        kind = mst_str_of(part->group.n ? "podgroup" : "pod");
        name = part->group.n ? part->group : part->name;
    } else if (mst_trace_word_in(kind, "trainjob")) { /* A TrainJob's JobSet has its name. */
        kind = MST_STR("jobset");
    }
    char *text =
        (char *)(uintptr_t)mst_arena_printf(&all->arena, "%s/%s/%s", part->ns.p, kind.p, name.p).p;
    for (char *at = text; *at; at++)
        *at = (char)tolower((unsigned char)*at);
    mst_arena_reset(&all->scratch);
    return mst_str_of(text);
}

static int by_workload_and_start(const void *a, const void *b, void *ctx)
{
    const struct member *x = a, *y = b;
    const int order = mst_str_cmp(x->workload, y->workload);
    const int64_t later = x->part->started_s - y->part->started_s;
    (void)ctx;
    return order ? order : (later > 0) - (later < 0);
}

static const char *why_unusable(const struct mst_part *part)
{
    if (part->ended_unseen)
        return "no completion time, and ended before it was first seen";
    return mst_trace_word_in(part->owner_kind, "daemonset|node") ? "pod of a DaemonSet or a node"
           : !part->pods                                         ? "no pods"
           : !part->ended_s                                      ? "not finished"
           : !part->started_s                                    ? "never started"
           : part->ended_s < part->started_s                     ? "the end is before the start"
                                                                 : NULL;
}

/* A job while its parts are added. The `ended_s` of `sum` is the first end. */
struct job {
    struct mst_part sum;
    double weight, weighted_s; /* for the mean run time */
    bool later;                /* not the workload's first job */
};

static void join(struct job *job, const struct mst_part *part)
{
    struct mst_part *sum = &job->sum;
    const double gpus = part->amounts[MST_TRACE_GPUS], weight = gpus > 0 ? gpus : part->pods;
    job->weighted_s += weight * (double)(part->ended_s - part->started_s);
    job->weight += weight;
    if (!sum->pods) {
        *sum = *part;
        return;
    }
    sum->pods = MST_MIN(sum->pods + part->pods, MST_TRACE_PODS_MAX + 1U);
    sum->created_s = MST_MAX(sum->created_s, part->created_s);
    sum->started_s = part->started_s;
    sum->ended_s = MST_MIN(sum->ended_s, part->ended_s);
    for (uint32_t i = 0; i < MST_TRACE_RESOURCES; i++)
        sum->amounts[i] += part->amounts[i];
}

/* A suspended job, as under Kueue, waits before it has pods. Only its `owner` knows since when. */
static void emit(struct mst_parts *all, struct mst_str workload, const struct job *job,
                 const struct mst_part *owner)
{
    struct mst_trace_reader *r = all->rows;
    const struct mst_part *sum = &job->sum;
    const bool follows = owner && !job->later && owner->created_s &&
                         owner->created_s <= sum->created_s &&
                         sum->created_s <= owner->started_s + CREATION_MAX_S;
    const long long submit_s = follows ? owner->created_s : sum->created_s,
                    start_s = sum->started_s;
    const struct mst_str cells[] = {
        workload,
        sum->ns,
        owner && owner->queue.n ? owner->queue : sum->queue,
        MST_SCRATCH(all, "%lld", submit_s ? submit_s : start_s),
        submit_s ? MST_SCRATCH(all, "%lld", start_s - submit_s) : MST_STR_NONE,
        MST_SCRATCH(all, "%.3f", job->weighted_s / job->weight),
        MST_SCRATCH(all, "%u", sum->pods),
        MST_SCRATCH(all, "%.3f", sum->amounts[MST_TRACE_GPUS]),
        MST_SCRATCH(all, "%.0f", sum->amounts[MST_TRACE_CPU]),
        MST_SCRATCH(all, "%.0f", sum->amounts[MST_TRACE_MEMORY]),
        sum->model,
        mst_str_has_prefix(sum->priority, "system-") ? MST_STR("1000000000") : sum->priority,
        MST_SCRATCH(all, "%u", sum->limit_s),
        sum->user.n ? sum->user : sum->ns,
    };
    r->csv.cells.n = 0;
    for (const struct mst_str *cell = cells; cell < cells + MST_COUNT(cells); cell++)
        mst_vec_push(&r->csv.cells,
                     (struct mst_csv_cell){ cell->n ? *cell : MST_STR(""), sum->line, 0 });
    if (sum->remark)
        mst_trace_remark(r->trace, sum->remark, false, sum->line);
    if (sum->created_is_first_seen)
        mst_trace_remark(r->trace,
                         "no time of creation, so the pod waits from when it was first seen", false,
                         sum->line);
    if (!submit_s)
        mst_trace_remark(r->trace, "no time of creation, so no recorded wait", false, sum->line);
    mst_trace_row_read(r);
    mst_arena_reset(&all->scratch);
}

/* Operators delete finished workers and keep the launcher, so GPUs count for more than the kind. */
static int rank_of(const struct mst_part *part)
{
    return (why_unusable(part) ? 8 : part->amounts[MST_TRACE_GPUS] > 0 ? 0 : 4) + (int)part->kind;
}

static void read_workload(struct mst_parts *all, const struct member *first,
                          const struct member *end)
{
    const struct mst_part *best = first->part, *owner = NULL;
    struct job job = { .weight = 0 };
    for (const struct member *m = first; m < end; m++) {
        best = rank_of(m->part) < rank_of(best) ? m->part : best;
        if (m->part->kind != MST_PART_PODS && (!owner || m->part->created_s < owner->created_s))
            owner = m->part;
    }
    for (const struct member *m = first; m < end; m++) {
        const struct mst_part *part = m->part;
        const char *why = why_unusable(part);
        if (why || rank_of(part) != rank_of(best)) {
            if (part->kind <= best->kind)
                mst_trace_remark(all->rows->trace, why ? why : "launcher or other pod without GPUs",
                                 true, part->line);
            continue;
        }
        if (job.sum.pods && part->started_s >= job.sum.ended_s &&
            part->started_s > job.sum.started_s) {
            emit(all, first->workload, &job, owner);
            job = (struct job){ .later = true };
        }
        join(&job, part);
    }
    if (job.sum.pods)
        emit(all, first->workload, &job, owner);
}

void mst_parts_read(struct mst_trace_reader *r, mst_trace_format format, struct mst_str text,
                    const struct mst_trace_options *options)
{
    if (!mst_trace_header_set(r, format, TITLES, options))
        return;
    struct mst_parts all = { .rows = r, .syms = mst_syms_new() };
    (format == MST_TRACE_OBJECTS ? mst_objects_read
     : format == MST_TRACE_LOG   ? mst_decisions_read
                                 : mst_series_read)(&all, text);
    const uint32_t count = all.list.n;
    struct member *members = MST_NEW_N(&all.arena, struct member, count);
    for (uint32_t i = 0; i < count; i++)
        members[i] = (struct member){ workload_of(&all, all.list.v[i]), all.list.v[i] };
    mst_sort(members, count, sizeof(*members), by_workload_and_start, NULL);
    for (uint32_t first = 0, end = 0; first < count; first = end) {
        while (end < count && mst_str_eq(members[end].workload, members[first].workload))
            end++;
        read_workload(&all, members + first, members + end);
    }
    mst_vec_done(&all.list);
    mst_map_done(&all.by_key);
    mst_arena_done(&all.arena);
    mst_arena_done(&all.scratch);
    mst_syms_free(all.syms);
}
