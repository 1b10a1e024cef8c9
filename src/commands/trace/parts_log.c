/*
 * parts_log.c - the log of decisions (docs/operations.md), as text or JSON, as the parts of a
 * history. Lines may have any prefix and order, and may be repeated, as in several leaders' logs.
 */
#include "api/api.h"
#include "base/sort.h"
#include "trace/parts.h"

enum { STARTED, EXTENDED, ENDED, MESSAGES };
enum { SLACK_S = 3600 }; /* A new leader takes a job's start from its kubelets. */

struct event {
    int message;
    int64_t at_s;
    uint32_t all_pods;
    struct mst_str run; /* "NAMESPACE GROUP POD" */
    struct mst_part part;
};

/* Finds ` key=value` or `"key":value`. A key cannot hide in the values of these lines. */
static struct mst_str value_of(struct mst_parts *all, const char *line, const char *key)
{
    const char *mark = MST_SCRATCH(all, *line == '{' ? "\"%s\":" : " %s=", key).p;
    const char *at = strstr(line, mark);
    at = at ? at + strlen(mark) : "";
    at += strspn(at, " ");
    const bool quoted = *at == '"';
    const size_t n = strcspn(at + quoted, quoted ? "\"" : " ,}");
    return mst_parts_text(all, (struct mst_str){ at + quoted, at[quoted + n] ? n : 0 });
}

static double number_of(struct mst_parts *all, const char *line, const char *key, double otherwise)
{
    double value;
    const bool ok = mst_trace_bare_number(value_of(all, line, key), '.', &value);
    return ok && value >= 0 && value < 1e18 ? value : otherwise;
}

/* Returns false if a key is missing. */
static bool read_event(struct mst_parts *all, const char *line, struct event *e)
{
    struct mst_part *part = &e->part;
    struct mst_time at;
    const bool ended = e->message == ENDED;
    const double pods = number_of(all, line, "pods", 0), gpus = number_of(all, line, "gpus", -1);
    const double since = number_of(all, line, ended ? "ranSeconds" : "waitedSeconds", -1);
    const char *job = value_of(all, line, "job").p, *slash = strchr(job, '/');
    if (!slash || pods < 1 || pods > MST_TRACE_PODS_MAX || gpus < 0 || since < 0 ||
        !mst_time_parse(value_of(all, line, "at"), &at) || (double)at.unix_s <= since)
        return false;
    const double counted = gpus > 0 ? MST_MIN(number_of(all, line, "gpuPods", pods), pods) : pods;
    part->ns = value_of(all, line, "namespace");
    part->name = value_of(all, line, "pod");
    part->group = value_of(all, line, "group");
    part->owner_kind = mst_parts_text(all, (struct mst_str){ job, (size_t)(slash - job) });
    part->owner = mst_str_of(slash + 1);
    part->queue = value_of(all, line, "team");
    part->priority = number_of(all, line, "priority", 0) > MST_USER_PRIORITY_MAX
                         ? MST_STR("1000000000")
                         : value_of(all, line, "priority");
    part->created_s = ended ? 0 : at.unix_s - (int64_t)since;
    part->started_s = at.unix_s - (ended ? (int64_t)since : 0);
    part->pods = (uint32_t)counted;
    part->amounts[MST_TRACE_GPUS] = gpus;
    part->amounts[MST_TRACE_CPU] = number_of(all, line, "milliCPU", 0) * counted / pods;
    part->amounts[MST_TRACE_MEMORY] = number_of(all, line, "memoryBytes", 0) * counted / pods;
    e->at_s = at.unix_s;
    e->all_pods = (uint32_t)pods;
    e->run =
        mst_parts_text(all, MST_SCRATCH(all, "%s %s %s", part->ns.p, part->group.p, part->name.p));
    return part->ns.n && (part->name.n || part->group.n);
}

static int by_run_and_time(const void *a, const void *b, void *ctx)
{
    const struct event *x = a, *y = b;
    const int order = mst_str_cmp(x->run, y->run);
    (void)ctx;
    return order ? order : (x->at_s > y->at_s) - (x->at_s < y->at_s);
}

/* Reads the run that begins at `first`, and returns the event after it. */
static struct event *read_run(struct mst_parts *all, struct event *first, const struct event *end)
{
    struct event *last = first + (first->message == STARTED);
    while (last < end && last->message == EXTENDED && last->run.p == first->run.p)
        last++;
    const bool ends = first->message != EXTENDED && last < end && last->message == ENDED &&
                      last->run.p == first->run.p && last->part.started_s <= first->at_s + SLACK_S;
    /* The end has the run's largest size, so pods beyond that were replacements. */
    int64_t room = ends ? (int64_t)last->all_pods : first->message == STARTED;
    for (struct event *e = first; (e == first || e < last) && room > 0; room -= e++->all_pods) {
        e->part.ended_s = ends ? last->at_s : 0;
        *mst_parts_at(all, MST_KEY(e->part.line), 0) = e->part;
    }
    return last + ends;
}

void mst_decisions_read(struct mst_parts *all, struct mst_str text)
{
    static const char *const messages[] = { "\"Job started\"", "\"Job extended\"",
                                            "\"Job ended\"" };
    MST_VEC(struct event) events = { 0 };
    for (uint32_t number = 1; text.n; number++) {
        mst_arena_reset(&all->scratch);
        const char *whole =
            MST_SCRATCH(all, "%s ",
                        mst_arena_str(&all->scratch, mst_csv_trim(mst_text_take_line(&text))).p)
                .p;
        struct event e = { .part.line = number };
        while (e.message < MESSAGES && !strstr(whole, messages[e.message]))
            e.message++;
        if (e.message == MESSAGES)
            continue;
        const char *line =
            strchr(whole, '{') ? strchr(whole, '{') : strstr(whole, messages[e.message]);
        const uint64_t hash = mst_hash(line, strlen(line));
        if (!mst_map_set(&all->by_key, MST_KEY(hash), 0))
            mst_trace_remark(all->rows->trace, "repeated line", true, number);
        else if (read_event(all, line, &e))
            mst_vec_push(&events, e);
        else
            MST_ODD_ROW(all->rows, number, 0, "the line %s is cut off or lacks a key",
                        messages[e.message]);
    }
    mst_sort(events.v, events.n, sizeof(*events.v), by_run_and_time, NULL);
    for (struct event *e = events.v; e && e < events.v + events.n;)
        e = read_run(all, e, events.v + events.n);
    mst_vec_done(&events);
}
