/*
 * parts_series.c - the series of kube-state-metrics, as Prometheus' HTTP API returns them, as the
 * parts of a history. A series that is repeated changes nothing.
 *
 * Source: kube-state-metrics v2.20, pod-metrics.md and job-metrics.md.
 */
#include "trace/parts.h"
#include "trace/results.h"
#include "trace/series_requests.h"

/* The guide's queries sample a phase every five minutes, and a scrape may be as old again. */
enum { SIGHTING_DELAY_MAX_S = 600 };
enum { CLUSTERS_NAMED_MAX = 5 };

struct reader {
    struct mst_parts *all;
    struct mst_json js;
    struct mst_series_requests requests;
    bool has_times;
};

static const char last_seen[] = "no completion time, so the pod ends when it was last seen";

/* Without honor_labels, Prometheus renames the labels that its target has too. */
static struct mst_str label(struct mst_parts *all, const struct mst_value *labels, const char *key)
{
    const struct mst_str exported = mst_value_text(labels, MST_SCRATCH(all, "exported_%s", key).p);
    return mst_parts_text(all, exported.n ? exported : mst_value_text(labels, key));
}

/* Returns the time (1) or the value (2) of a sample, or -1. */
static double number_in(const struct mst_value *pair, uint32_t index)
{
    double value;
    const bool ok = pair && pair->type == MST_ARRAY && pair->n == 2 && pair->span == 3 &&
                    (pair[index].type == MST_NUMBER || pair[index].type == MST_STRING) &&
                    mst_trace_bare_number(mst_value_str(pair + index), '.', &value);
    return ok && value < 1e18 ? value : -1;
}

/* Returns false if the series `name` is not about a pod's phase. */
static bool take_sighting(struct reader *r, struct mst_part *part, struct mst_str name,
                          const struct mst_value *labels, int64_t value)
{
    struct mst_sightings *seen = &part->seen;
    if (mst_str_is(name, "kube_pod_status_phase")) {
        const struct mst_str phase = value == 1 ? label(r->all, labels, "phase") : MST_STR("");
        seen->finished |= mst_trace_word_in(phase, "succeeded|failed");
        seen->active |= mst_trace_word_in(phase, "pending|running|unknown");
        if (mst_trace_word_in(phase, "succeeded|failed"))
            part->result = mst_trace_result_of(phase, MST_TRACE_PROMETHEUS);
        if (mst_trace_word_in(phase, "failed"))
            part->end = MST_END_INTERRUPTED;
    } else if (mst_str_is(name, "last_Pending") || mst_str_is(name, "last_Running")) {
        seen->last_active_s = MST_MAX(seen->last_active_s, value);
    } else if (mst_str_is(name, "first_seen")) {
        if (!seen->first_s || value < seen->first_s)
            seen->first_s = value;
    } else if (mst_str_is(name, "unfinished")) {
        seen->unfinished_s = MST_MAX(seen->unfinished_s, r->requests.open.period.until_s);
    } else {
        return false;
    }
    seen->any |= r->requests.open.name.n > 0;
    return true;
}

/* Returns true if Prometheus had the pod's phase from about the pod's start. */
static bool start_was_seen(const struct mst_part *part, const struct mst_series_requests *requests)
{
    if (part->seen.first_s)
        return part->seen.first_s <= part->started_s + SIGHTING_DELAY_MAX_S;
    /* A short pod can come and go between two samples. */
    return part->started_s >= requests->from_s && !part->seen.last_active_s;
}

/* OpenShift drops kube_pod_created. */
static void infer_creation(struct mst_part *part, const struct mst_series_requests *requests)
{
    if (part->created_s || !start_was_seen(part, requests))
        return;
    part->created_s = part->started_s;
    if (part->seen.first_s)
        part->created_s = MST_MIN(part->seen.first_s, part->started_s);
    part->created_is_first_seen = true;
}

/*
 * OpenShift drops kube_pod_completion_time, and a deleted pod may never get one. An inferred end is
 * never late, because a pod that overlapped its retry would form one job with it.
 */
static void infer_end(struct mst_part *part, const struct mst_series_requests *requests)
{
    const struct mst_sightings *seen = &part->seen;
    /* Deleted pods without GPUs are mostly the replicas of services. */
    if (!seen->finished && part->amounts[MST_TRACE_GPUS] <= 0)
        return;
    if (!seen->last_active_s && !start_was_seen(part, requests)) {
        part->ended_unseen = part->started_s > 0;
        return;
    }
    part->ended_s = MST_MAX(seen->last_active_s, part->started_s);
    part->remark = last_seen;
    if (seen->finished)
        part->remark = "no completion time, so the pod ends when it was last seen running";
}

/* A completion time appears when any container ends, even if the pod goes on. */
static bool has_completed(const struct mst_sightings *seen)
{
    if (!seen->completed_s)
        return false;
    if (seen->finished)
        return true;
    const int64_t active_s = seen->active ? seen->last_s : 0;
    return seen->completed_s >= MST_MAX(seen->last_active_s, active_s);
}

/* In a reply without a heading, only the phase shows that a pod still runs. */
static bool runs_at_query(const struct mst_sightings *seen)
{
    if (!seen->sampled_s || !seen->active || seen->finished || has_completed(seen))
        return false;
    return !seen->last_s || seen->last_s + SIGHTING_DELAY_MAX_S >= seen->sampled_s;
}

static void settle_times(const struct reader *r, struct mst_part *part)
{
    const struct mst_sightings *seen = &part->seen;
    if (!r->has_times && !part->started_s)
        part->started_s = seen->requested_s;
    if (seen->any)
        infer_creation(part, &r->requests);
    const bool still_runs =
        seen->any && !seen->finished && seen->unfinished_s == r->requests.until_s;
    if (still_runs) {
        part->running_s = r->requests.until_s;
        return;
    }
    if (!seen->any && runs_at_query(seen))
        part->running_s = seen->last_s ? seen->last_s : seen->sampled_s;
    if (has_completed(seen)) {
        part->ended_s = seen->completed_s;
    } else if (seen->last_s) {
        part->ended_s = seen->last_s;
        part->remark = last_seen;
    } else if (seen->any) {
        infer_end(part, &r->requests);
    }
    if (part->remark == last_seen || (seen->active && !seen->finished))
        part->end = MST_END_INTERRUPTED;
}

static void add_request(struct mst_part *part, struct mst_str resource, double value)
{
    if (resource.n > 4 && strcmp(resource.p + resource.n - 4, "_gpu") == 0)
        part->amounts[MST_TRACE_GPUS] += value;
    else if (mst_str_is(resource, "cpu"))
        part->amounts[MST_TRACE_CPU] += value * 1000;
    else if (mst_str_is(resource, "memory"))
        part->amounts[MST_TRACE_MEMORY] += value;
    else if (!mst_str_is(resource, "ephemeral_storage") &&
             !mst_str_has_prefix(resource, "hugepages_"))
        part->other_devices |= value > 0;
}

static void take_series(struct mst_parts *all, struct mst_part *part, struct mst_str name,
                        const struct mst_value *labels, double value)
{
    const struct mst_str resource = label(all, labels, "resource");
    const bool info = mst_str_is(name, "kube_pod_info");
    if (mst_trace_word_in(name, "kube_pod_created|kube_job_created")) {
        part->created_s = (int64_t)value;
    } else if (mst_trace_word_in(name,
                                 "kube_pod_status_scheduled_time|kube_job_status_start_time")) {
        part->started_s = (int64_t)value;
    } else if (mst_str_is(name, "kube_pod_completion_time")) {
        part->seen.completed_s = MST_MAX(part->seen.completed_s, (int64_t)value);
    } else if (mst_str_is(name, "last_seen")) {
        part->seen.last_s = MST_MAX(part->seen.last_s, (int64_t)value);
    } else if (info || mst_str_is(name, "kube_job_owner")) {
        part->priority = label(all, labels, "priority_class");
        if (mst_str_is(part->owner_kind, "JobSet"))
            return;
        part->owner_kind = label(all, labels, info ? "created_by_kind" : "owner_kind");
        part->owner = label(all, labels, info ? "created_by_name" : "owner_name");
    } else if (!mst_str_is(name, "kube_pod_container_resource_requests")) {
        mst_parts_user(all, part, labels, nullptr);
        mst_parts_labels(all, part, labels);
    } else if (mst_map_set(&all->by_key,
                           MST_SCRATCH(all, "%p %s %s", (void *)part,
                                       label(all, labels, "container").p, resource.p),
                           0)) {
        add_request(part, resource, value);
    }
}

static void read_series(struct reader *r, const struct mst_value *v)
{
    struct mst_parts *all = r->all;
    const struct mst_value *labels = mst_value_get(v, "metric"),
                           *range = mst_value_get(v, "values");
    const struct mst_value *first = NULL, *last = mst_value_get(v, "value");
    const struct mst_str ns = label(all, labels, "namespace");
    /* Most functions of PromQL drop a series' name, so the heading's name comes first. */
    struct mst_str metric = r->requests.open.name;
    if (!metric.n)
        metric = label(all, labels, "__name__");
    if (mst_str_is(metric, "pod_count"))
        return;
    const bool job = mst_str_has_prefix(metric, "kube_job_");
    const struct mst_str name = label(all, labels, job ? "job_name" : "pod");
    if (range && range->type == MST_ARRAY && range->n) {
        first = mst_value_first(range);
        MST_EACH_ELEMENT (pair, range)
            last = pair;
    }
    if (!metric.n || !ns.n || !name.n || number_in(last, 2) < 0) {
        MST_ODD_ROW(all->rows, v->line, v->col,
                    "a series needs a name, a namespace, a pod or job, and a number; use the query "
                    "in docs/replay.md");
        return;
    }
    const struct mst_part named = { .cluster = label(all, labels, "cluster"),
                                    .ns = ns,
                                    .name = name };
    const struct mst_str uid = job ? MST_STR_NONE : label(all, labels, "uid");
    const struct mst_str key =
        uid.n ? uid : mst_parts_key(all, &named, mst_str_of(job ? "Job" : "Pod"), name);
    struct mst_part *part = mst_parts_at(all, key, v->line);
    /* Without honor_labels, `last_seen` has the pod's UID but the exporter's name. */
    if (!part->name.n || !mst_str_is(metric, "last_seen")) {
        part->cluster = named.cluster;
        part->ns = ns;
        part->name = name;
    }
    r->has_times |= mst_str_is(metric, "kube_pod_created");
    part->kind = job ? MST_PART_JOB : MST_PART_PODS;
    part->pods = !job;
    const double value = number_in(last, 2);
    if (!range)
        part->seen.sampled_s =
            MST_MAX(part->seen.sampled_s, (int64_t)MST_MIN(number_in(last, 1), (double)UINT32_MAX));
    if (!take_sighting(r, part, metric, labels, (int64_t)value))
        take_series(all, part, metric, labels, value);
    /* The samples of a range query stand in for the times that no series gives. */
    if (number_in(first, 1) > 0 && mst_str_is(metric, "kube_pod_container_resource_requests")) {
        part->seen.last_s = MST_MAX(part->seen.last_s, (int64_t)number_in(last, 1));
        if (!part->seen.requested_s)
            part->seen.requested_s = (int64_t)number_in(first, 1);
    }
}

/* One JSON value of the file: a reply, or the heading of the next. */
struct reply {
    bool is_heading, succeeded;
    uint64_t series_count;
};

/* Reads the value of the key at hand, if that key describes the whole reply. */
static void read_member(struct reader *r, struct reply *reply)
{
    struct mst_diags *diags = r->requests.diags;
    const struct mst_str key = r->js.text;
    const struct mst_value *v;
    if (!mst_trace_word_in(key, "request|status|error|ispartial") ||
        mst_json_value(&r->js, &r->all->scratch, NULL, &v, NULL))
        return;
    const struct mst_str text = mst_value_text(v, "");
    if (mst_str_is(key, "request")) {
        reply->is_heading = true;
        mst_series_requests_open(&r->requests, v);
    } else if (mst_str_is(key, "status")) {
        reply->succeeded = mst_str_is(text, "success");
    } else if (mst_str_is(key, "error")) {
        /* Google's APIs send an object. */
        const struct mst_str message = text.n ? text : mst_value_text(v, "message");
        if (message.n)
            mst_diag_add_at(diags, MST_DIAG_ERROR, 0, 0, "Prometheus says: %.*s", MST_ARG(message));
    } else if (v->type == MST_TRUE) {
        mst_diag_add(diags, MST_DIAG_WARNING, v,
                     "the reply is partial, so jobs may be missing; export again when all of the "
                     "server's storage answers");
    }
}

/* The series are the objects in lists, and the warnings are the strings in lists. */
static void read_reply(struct reader *r)
{
    struct mst_json *js = &r->js;
    struct reply reply = { 0 };
    bool in_list = false;
    do {
        const struct mst_value *v;
        if (!mst_parts_have_room(r->all, r->all->list.n))
            return;
        mst_arena_reset(&r->all->scratch);
        mst_trace_stream_follow(r->all->stream, js);
        const mst_token token = mst_json_next(js);
        if (token == MST_TOKEN_ARRAY_BEGIN || token == MST_TOKEN_ARRAY_END) {
            in_list = token == MST_TOKEN_ARRAY_BEGIN;
        } else if (token == MST_TOKEN_OBJECT_BEGIN && in_list) {
            reply.series_count++;
            if (!mst_json_value(js, &r->all->scratch, NULL, &v, NULL))
                read_series(r, v);
        } else if (token == MST_TOKEN_KEY && js->depth == 1) {
            read_member(r, &reply);
        } else if (token == MST_TOKEN_STRING && in_list) {
            mst_diag_add_at(r->requests.diags, MST_DIAG_WARNING, 0, 0, "Prometheus says: %.*s",
                            MST_ARG(js->text));
        }
    } while (!js->err.rc && js->depth);
    if (js->err.rc && !r->all->stream->ended)
        mst_diag_add_at(r->requests.diags, MST_DIAG_ERROR, 0, 0,
                        "the JSON is damaged, or a series exceeds %zu MiB: %s; export it again",
                        r->all->stream->record_bytes_max >> 20, js->err.text);
    else if (js->err.rc)
        mst_diag_add_at(r->requests.diags, MST_DIAG_ERROR, 0, 0, MST_DAMAGED_JSON, js->err.text);
    else if (reply.succeeded)
        mst_series_requests_answer(&r->requests, reply.series_count);
    else if (!reply.is_heading)
        mst_series_requests_fail(&r->requests);
}

static bool next_reply(struct reader *r)
{
    mst_trace_stream_follow(r->all->stream, &r->js);
    if (mst_trace_next_export(&r->js))
        return true;
    if (!r->all->stream->ended)
        mst_diag_add_at(r->requests.diags, MST_DIAG_ERROR, r->js.line, 0, MST_DAMAGED_JSON,
                        "megabytes of white space");
    return false;
}

static void note_clusters(struct mst_parts *all)
{
    MST_AUTO(mst_map) seen = { 0 };
    MST_AUTO(mst_buf) names = { 0 };
    for (uint32_t i = 0; i < all->list.n; i++) {
        const struct mst_str name = all->list.v[i]->cluster;
        if (name.n && mst_map_set(&seen, name, 0) && mst_map_count(&seen) <= CLUSTERS_NAMED_MAX)
            mst_buf_printf(&names, "%s%s", names.n ? ", " : "", name.p);
    }
    if (mst_map_count(&seen) < 2)
        return;
    struct mst_trace *trace = all->rows->trace;
    all->remark = mst_arena_printf(&trace->arena,
                                   "%u clusters (%.*s) are %s as one; select one in the "
                                   "queries by the label cluster",
                                   mst_map_count(&seen), MST_ARG(mst_buf_span(&names)),
                                   mst_trace_wording(all->rows, "replayed", "counted"))
                      .p;
}

void mst_series_read(struct mst_parts *all)
{
    struct mst_diags *diags = all->rows->diags;
    const uint32_t errors_before = diags->error_count;
    struct reader r = {
        .all = all,
        .requests = { .diags = diags },
    };
    do {
        mst_json_init(&r.js, all->stream->rest, &all->scratch);
        do
            read_reply(&r);
        while (diags->error_count == errors_before && next_reply(&r));
        mst_series_requests_fail(&r.requests);
    } while (mst_trace_next_file(all->rows, all->stream));
    if (diags->error_count == errors_before)
        mst_series_requests_check(&r.requests);
    for (uint32_t i = 0; i < all->list.n; i++)
        settle_times(&r, all->list.v[i]);
    note_clusters(all);
    mst_series_requests_done(&r.requests);
}
