/*
 * parts_series.c - the series of kube-state-metrics, as Prometheus' HTTP API returns them, as the
 * parts of a history. A series that is repeated changes nothing.
 *
 * Source: kube-state-metrics v2.20, pod-metrics.md and job-metrics.md.
 */
#include "trace/parts.h"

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

/* A pod that is deleted while it runs has no completion time. */
static void see_until(struct mst_part *part, int64_t seen_s)
{
    if (part->ended_s && part->remark != last_seen)
        return;
    part->ended_s = MST_MAX(part->ended_s, seen_s);
    part->remark = last_seen;
}

static void take_series(struct mst_parts *all, struct mst_part *part,
                        const struct mst_value *labels, double value)
{
    const struct mst_str name = label(all, labels, "__name__");
    const struct mst_str resource = label(all, labels, "resource");
    const bool info = mst_str_is(name, "kube_pod_info");
    if (mst_trace_word_in(name, "kube_pod_created|kube_job_created")) {
        part->created_s = (int64_t)value;
    } else if (mst_trace_word_in(name,
                                 "kube_pod_status_scheduled_time|kube_job_status_start_time")) {
        part->started_s = (int64_t)value;
    } else if (mst_str_is(name, "kube_pod_completion_time")) {
        part->ended_s = MST_MAX(part->remark ? 0 : part->ended_s, (int64_t)value);
        part->remark = NULL;
    } else if (mst_str_is(name, "last_seen")) {
        see_until(part, (int64_t)value);
    } else if (info || mst_str_is(name, "kube_job_owner")) {
        part->priority = label(all, labels, "priority_class");
        if (mst_str_is(part->owner_kind, "JobSet"))
            return;
        part->owner_kind = label(all, labels, info ? "created_by_kind" : "owner_kind");
        part->owner = label(all, labels, info ? "created_by_name" : "owner_name");
    } else if (!mst_str_is(name, "kube_pod_container_resource_requests")) {
        mst_parts_labels(all, part, labels);
    } else if (mst_map_set(&all->by_key,
                           MST_SCRATCH(all, "%p %s %s", (void *)part,
                                       label(all, labels, "container").p, resource.p),
                           0)) {
        const bool gpu = resource.n > 4 && strcmp(resource.p + resource.n - 4, "_gpu") == 0;
        part->amounts[MST_TRACE_GPUS] += gpu ? value : 0;
        part->amounts[MST_TRACE_CPU] += mst_str_is(resource, "cpu") ? value * 1000 : 0;
        part->amounts[MST_TRACE_MEMORY] += mst_str_is(resource, "memory") ? value : 0;
    }
}

static void read_series(struct mst_parts *all, const struct mst_value *v, bool has_times)
{
    const struct mst_value *labels = mst_value_get(v, "metric"),
                           *range = mst_value_get(v, "values");
    const struct mst_value *first = NULL, *last = mst_value_get(v, "value");
    const struct mst_str metric = label(all, labels, "__name__"),
                         ns = label(all, labels, "namespace");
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
                    "in docs/guide/evaluate.md");
        return;
    }
    const struct mst_str key =
        job ? MST_SCRATCH(all, "%s/job/%s", ns.p, name.p)
            : MST_SCRATCH(all, "%s %s %s", ns.p, name.p, label(all, labels, "uid").p);
    struct mst_part *part = mst_parts_at(all, key, v->line);
    part->ns = ns;
    part->name = name;
    part->kind = job ? MST_PART_JOB : MST_PART_PODS;
    part->pods = !job;
    take_series(all, part, labels, number_in(last, 2));
    /* The samples of a range query stand in for the times that no series gives. */
    if (number_in(first, 1) > 0 && mst_str_is(metric, "kube_pod_container_resource_requests")) {
        see_until(part, (int64_t)number_in(last, 1));
        if (!has_times && !part->started_s)
            part->started_s = (int64_t)number_in(first, 1);
    }
}

/* The series are the objects in lists. Several responses may follow each other. */
void mst_series_read(struct mst_parts *all, struct mst_str text)
{
    struct mst_diags *diags = all->rows->diags;
    struct mst_json js;
    const bool has_times = mst_str_contains(text, "kube_pod_created");
    bool in_list = false;
    mst_json_init(&js, text, &all->scratch);
    do {
        const struct mst_value *v;
        const mst_token token = mst_json_next(&js);
        const bool fatal = token == MST_TOKEN_KEY && mst_str_is(js.text, "error");
        if (token == MST_TOKEN_ARRAY_BEGIN || token == MST_TOKEN_ARRAY_END) {
            in_list = token == MST_TOKEN_ARRAY_BEGIN;
        } else if (token == MST_TOKEN_OBJECT_BEGIN && in_list) {
            mst_arena_reset(&all->scratch);
            if (!mst_json_value(&js, &all->scratch, NULL, &v, NULL))
                read_series(all, v, has_times);
        } else if ((fatal && mst_json_next(&js) == MST_TOKEN_STRING) ||
                   (token == MST_TOKEN_STRING && in_list)) {
            mst_diag_add_at(diags, fatal ? MST_DIAG_ERROR : MST_DIAG_WARNING, 0, 0,
                            "Prometheus says: %.*s", MST_ARG(js.text));
        }
    } while (!js.err.rc && (js.depth || mst_trace_next_export(&js)));
    if (js.err.rc)
        mst_diag_add_at(diags, MST_DIAG_ERROR, 0, 0, MST_DAMAGED_JSON, js.err.text);
}
