/*
 * parts_log.c - the log of decisions (docs/operations.md) as the parts of a history. Lines may have
 * any order, and may be repeated, as in several leaders' logs.
 */
#include <math.h>

#include "api/api.h"
#include "api/names.h"
#include "base/sort.h"
#include "dra/gpus.h"
#include "trace/log_lines.h"
#include "trace/parts.h"
#include "trace/results.h"

enum { SLACK_S = 3600 }; /* A new leader takes a job's start from its kubelets. */

struct event {
    mst_entry_kind kind;
    int64_t at_s;
    uint32_t all_pods;
    double gpu_seconds; /* negative: absent, as up to 0.5.0 */
    struct mst_str run; /* "NAMESPACE GROUP POD" */
    struct mst_part *part;
};

struct reader {
    struct mst_parts *all;
    uint32_t line;
    struct mst_map hashes; /* of the entries */
    MST_VEC(struct event) events;
};

/* ---- entries ---- */

static struct mst_str text_of(struct mst_parts *all, const struct mst_log_entry *entry,
                              const char *key)
{
    return mst_parts_text(all, mst_log_entry_get(entry, key));
}

static double number_of(const struct mst_log_entry *entry, const char *key, double otherwise)
{
    double value;
    const bool ok = mst_trace_bare_number(mst_log_entry_get(entry, key), '.', &value);
    return ok && value >= 0 && value < 1e18 ? value : otherwise;
}

static mst_part_end end_of(struct mst_str reason)
{
    if (!reason.n || mst_str_is(reason, "Finished"))
        return MST_END_FINISHED;
    return mst_trace_word_in(reason, "failed|deleted|nodelost") ? MST_END_INTERRUPTED
                                                                : MST_END_EVICTED;
}

/* Reads "RESOURCE=COUNT". Pods that differ in their partitions are replayed on whole GPUs. */
static void read_partitions(struct mst_parts *all, struct mst_str text, struct mst_part *part)
{
    const struct mst_str name = { text.p, strcspn(text.p, "=") };
    double count;
    if (!mst_str_has_prefix(name, MST_MIG_PREFIX) || !mst_name_ok(MST_NAME_LABEL_KEY, name))
        return;
    if (!part->pods || !text.p[name.n] ||
        !mst_trace_bare_number(mst_str_of(text.p + name.n + 1), '.', &count))
        return;
    const double each = count / part->pods;
    if (each < 1 || each > UINT16_MAX || each != floor(each))
        return;
    part->partition = mst_parts_text(all, name);
    part->partitions_per_pod = (uint16_t)each;
}

/* Returns false if a key is missing. */
static bool read_event(struct mst_parts *all, const struct mst_log_entry *entry, struct event *e)
{
    struct mst_part *part = e->part;
    struct mst_time at;
    const bool ended = e->kind == MST_ENTRY_ENDED;
    const double pods = number_of(entry, "pods", 0), gpus = number_of(entry, "gpus", -1);
    const double since = number_of(entry, ended ? "ranSeconds" : "waitedSeconds", -1);
    const char *job = text_of(all, entry, "job").p, *slash = strchr(job, '/');
    if (!slash || pods < 1 || pods > MST_TRACE_PODS_MAX || gpus < 0 || since < 0 ||
        !mst_time_parse(mst_log_entry_get(entry, "at"), &at) || (double)at.unix_s <= since)
        return false;
    const double counted = gpus > 0 ? MST_MIN(number_of(entry, "gpuPods", pods), pods) : pods;
    const struct mst_str uid = mst_log_entry_get(entry, "jobUID");
    part->ns = text_of(all, entry, "namespace");
    part->name = text_of(all, entry, "pod");
    part->group = text_of(all, entry, "group");
    part->owner_kind = mst_parts_text(all, (struct mst_str){ job, (size_t)(slash - job) });
    part->owner = mst_str_of(slash + 1);
    part->owner_uid = uid.n ? mst_hash(uid.p, uid.n) : 0;
    part->queue = text_of(all, entry, "team");
    part->user = text_of(all, entry, "user");
    part->launched_as = text_of(all, entry, "launchedAs");
    part->priority = number_of(entry, "priority", 0) > MST_USER_PRIORITY_MAX
                         ? MST_STR("1000000000")
                         : text_of(all, entry, "priority");
    part->never_preempts = mst_str_is(mst_log_entry_get(entry, "preemptionPolicy"), "Never");
    part->created_s = ended ? 0 : at.unix_s - (int64_t)since;
    part->started_s = at.unix_s - (ended ? (int64_t)since : 0);
    part->end = ended ? end_of(mst_log_entry_get(entry, "reason")) : MST_END_FINISHED;
    part->result = part->end == MST_END_EVICTED
                       ? MST_TRACE_EVICTED
                       : mst_trace_result_of(mst_log_entry_get(entry, "reason"), MST_TRACE_LOG);
    part->pods = (uint32_t)counted;
    part->amounts[MST_TRACE_GPUS] = gpus;
    part->amounts[MST_TRACE_CPU] = number_of(entry, "milliCPU", 0) * counted / pods;
    part->amounts[MST_TRACE_MEMORY] = number_of(entry, "memoryBytes", 0) * counted / pods;
    read_partitions(all, text_of(all, entry, "partitions"), part);
    part->has_launcher = counted < pods;
    e->at_s = at.unix_s;
    e->all_pods = (uint32_t)pods;
    e->gpu_seconds = number_of(entry, "gpuSeconds", -1);
    e->run =
        mst_parts_text(all, MST_SCRATCH(all, "%s %s %s", part->ns.p, part->group.p, part->name.p));
    return part->ns.n && (part->name.n || part->group.n);
}

static uint64_t hash_of(const struct mst_log_entry *entry)
{
    static const char *const keys[] = {
        "ts",   "at",   "namespace", "group",         "pod",
        "pods", "gpus", "nodes",     "waitedSeconds", "ranSeconds"
    };
    uint64_t hash = entry->kind;
    for (size_t i = 0; i < MST_COUNT(keys); i++) {
        const struct mst_str value = mst_log_entry_get(entry, keys[i]);
        hash = mst_hash_mix(hash, mst_hash(value.p, value.n));
    }
    return hash;
}

static void on_entry(void *ctx, const struct mst_log_entry *entry)
{
    struct reader *r = ctx;
    struct mst_part part = { .line = r->line };
    struct event e = { .kind = entry->kind, .part = &part };
    const uint64_t hash = hash_of(entry);
    if (!read_event(r->all, entry, &e)) {
        MST_ODD_ROW(
            r->all->rows, r->line, 0,
            "the line \"%s\" is cut off or lacks a key; export each entry whole, on one line",
            mst_entry_messages[e.kind]);
    } else if (mst_map_set(&r->hashes, MST_KEY(hash), 0)) {
        e.part = MST_NEW(&r->all->arena, struct mst_part);
        *e.part = part;
        mst_vec_push(&r->events, e);
    } else {
        mst_trace_remark(r->all->rows->trace, "repeated line", true, r->line);
    }
}

/* Returns false at the end, or after an error. */
static bool read_line(struct reader *r)
{
    struct mst_trace_stream *stream = r->all->stream;
    mst_trace_stream_fill(stream, stream->record_bytes_max + strlen("\r\n"));
    if (!stream->rest.n)
        return false;
    const struct mst_str line = mst_text_take_line(&stream->rest);
    r->line++;
    if (line.n > stream->record_bytes_max) {
        mst_diag_add_at(r->all->rows->diags, MST_DIAG_ERROR, r->line, 0,
                        "the line is longer than %zu MiB; export one entry per line",
                        stream->record_bytes_max >> 20);
        return false;
    }
    mst_arena_reset(&r->all->scratch);
    mst_log_entries_find(line, &r->all->scratch, on_entry, r);
    return mst_parts_have_room(r->all, r->events.n);
}

/* ---- runs ---- */

/* Within one second, a longer run ends before the next one starts. */
static int rank_of(const struct event *e)
{
    return e->at_s - e->part->started_s > 1 ? -1 : (int)e->kind;
}

static int by_run_and_time(const void *a, const void *b, void *ctx)
{
    const struct event *x = a, *y = b;
    (void)ctx;
    if (x->run.p != y->run.p)
        return mst_str_cmp(x->run, y->run);
    if (x->at_s != y->at_s)
        return x->at_s > y->at_s ? 1 : -1;
    return rank_of(x) - rank_of(y);
}

static double size_of(const struct event *e, bool by_gpus)
{
    return by_gpus ? e->part->amounts[MST_TRACE_GPUS] : e->all_pods;
}

/*
 * Adds the pods of `count` events that have ended with `end`. The end has the run's largest size,
 * so pods beyond that were replacements.
 */
static void add_run(struct mst_parts *all, const struct event *events, size_t count,
                    const struct event *end)
{
    const bool by_gpus = size_of(end, true) > 0;
    const double largest = size_of(end, by_gpus);
    const uint32_t first_part = all->list.n;
    double size = 0;
    for (const struct event *e = events; e < events + count && size < largest; e++) {
        const double offered = size_of(e, by_gpus);
        const double share = offered > 0 ? MST_MIN((largest - size) / offered, 1.0) : 1;
        const uint32_t pods = (uint32_t)lround(e->part->pods * share);
        if (e > events && !pods)
            break;
        mst_part_resize(e->part, MST_MAX(pods, 1U));
        size += by_gpus ? size_of(e, true) : e->part->pods;
        mst_vec_push(&all->list, e->part);
    }
    const bool uneven = count > 1 || events->all_pods > events->part->pods;
    for (uint32_t i = first_part; i < all->list.n; i++) {
        struct mst_part *part = all->list.v[i];
        part->ended_s = end->at_s;
        part->end = end->part->end;
        part->result = end->part->result;
        if (!part->user.n)
            part->user = end->part->user;
        part->owner_uid = end->part->owner_uid;
        if (all->list.n - first_part < count)
            part->restarted_s = events[count - 1].at_s;
        if (by_gpus && size > 0 && end->gpu_seconds >= 0)
            part->ran_s = end->gpu_seconds / size;
        else if (by_gpus && uneven)
            part->remark =
                "no gpuSeconds in the log, so all GPUs count until the last pod has left";
    }
}

/* Reads the run that begins at `first`, and returns the event after it. */
static const struct event *read_run(struct mst_parts *all, const struct event *first,
                                    const struct event *limit)
{
    const struct event *next = first + 1;
    if (first->kind == MST_ENTRY_ENDED)
        add_run(all, first, 1, first);
    if (first->kind != MST_ENTRY_STARTED)
        return next;
    while (next < limit && next->kind == MST_ENTRY_EXTENDED && next->run.p == first->run.p)
        next++;
    const bool ends = next < limit && next->kind == MST_ENTRY_ENDED && next->run.p == first->run.p;
    if (!ends || next->part->started_s > first->at_s + SLACK_S) {
        mst_vec_push(&all->list, first->part);
        return next;
    }
    add_run(all, first, (size_t)(next - first), next);
    return next + 1;
}

void mst_decisions_read(struct mst_parts *all)
{
    struct reader r = { .all = all };
    while (read_line(&r))
        continue;
    mst_sort(r.events.v, r.events.n, sizeof(*r.events.v), by_run_and_time, NULL);
    for (uint32_t i = 0; i < r.events.n;)
        i = (uint32_t)(read_run(all, r.events.v + i, r.events.v + r.events.n) - r.events.v);
    mst_vec_done(&r.events);
    mst_map_done(&r.hashes);
}
