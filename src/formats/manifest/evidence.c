/*
 * evidence.c - see evidence.h.
 */
#include "manifest/evidence.h"

#include "api/redact.h"
#include "api/unmodelled.h"
#include "base/utf8.h"
#include "codec/doc.h"
#include "codec/url_secrets.h"
#include "controllers/plan.h"

/* A working kubelet sends these Warnings about its settings (kubernetes v1.37 pkg/kubelet). */
#define KUBELET_NOTICES                                                                            \
    "CgroupV1 InvalidDiskCapacity PossibleMemoryBackedVolumesOnDisk CheckLimitsForResolvConf "     \
    "MissingClusterDNS"
/* The reasons of the Event that a scheduler puts on each pod that it evicts. */
#define VICTIM_REASONS "Preempted Moved GangReleased"

enum { QUOTE_BYTES_MAX = 1024 };

static struct mst_str key_of(struct mst_str kind, struct mst_str ns, struct mst_str name,
                             struct mst_buf *key)
{
    for (size_t i = 0; i < kind.n; i++)
        mst_buf_char(key, (char)(kind.p[i] | ('a' - 'A')));
    ns = ns.n ? ns : MST_STR("default");
    mst_buf_printf(key, "/%.*s/%.*s", MST_ARG(ns), MST_ARG(name));
    return mst_buf_span(key);
}

int64_t mst_evidence_time(const struct mst_value *v, const char *path)
{
    const struct mst_str text = mst_value_text(v, path);
    struct mst_time time;
    return text.n && mst_time_parse(text, &time) ? time.unix_s : 0;
}

static struct mst_failure_event *add(struct mst_evidence *evidence, struct mst_syms *syms,
                                     const struct mst_value *subject, struct mst_failure_event e)
{
    MST_AUTO(mst_buf) text = { 0 };
    const struct mst_str ns = mst_value_text(subject, "namespace");
    uint64_t previous = 0;
    e.name = mst_value_text(subject, "name");
    e.uid = mst_value_text(subject, "uid");
    if (!e.kind.n || !e.name.n)
        return NULL;
    const struct mst_str key = key_of(e.kind, ns, e.name, &text);
    (void)mst_map_get(&evidence->last_by_object, key, &previous);
    e.ns = mst_sym_of(syms, ns.n ? ns : MST_STR("default"));
    e.previous = (uint32_t)previous;
    e.message = e.message.n ? e.message : MST_STR("no message");
    mst_vec_push(&evidence->list, e);
    mst_map_set(&evidence->last_by_object, key, evidence->list.n);
    return &evidence->list.v[evidence->list.n - 1];
}

/* A tenant must not speak for the objects of another namespace, or for nodes. */
static bool may_report(const struct mst_value *event, const struct mst_value *subject)
{
    const struct mst_str own = mst_value_text(event, "metadata.namespace");
    const struct mst_str other = mst_value_text(subject, "namespace");
    return !own.n || mst_str_is(own, "kube-system") ||
           mst_str_eq(own, other.n ? other : MST_STR("default"));
}

bool mst_event_is_wanted(const struct mst_value *event)
{
    const struct mst_str kind = mst_value_text(event, "involvedObject.kind");
    const struct mst_str reason = mst_value_text(event, "reason");
    const struct mst_str component = mst_value_text(event, "source.component");
    const struct mst_str source =
        component.n ? component : mst_value_text(event, "reportingComponent");
    if (mst_str_is(mst_value_text(event, "type"), "Warning") ||
        mst_str_is(kind, "PersistentVolumeClaim"))
        return true;
    if (mst_str_is(reason, "WaitingToStart") || mst_str_is(reason, MST_REASON_EXPECTED_START))
        return true;
    const bool scales = mst_str_is(source, "karpenter") || mst_str_is(source, "cluster-autoscaler");
    return mst_str_is(kind, "Pod") && (scales || mst_word_in(reason, VICTIM_REASONS));
}

struct mst_failure_event *mst_evidence_add_event(struct mst_evidence *evidence,
                                                 struct mst_syms *syms,
                                                 const struct mst_value *event)
{
    static const char *const times[] = { "series.lastObservedTime", "lastTimestamp",
                                         "deprecatedLastTimestamp", "eventTime",
                                         "metadata.creationTimestamp" };
    static const char *const sources[] = { "source.component", "reportingComponent",
                                           "reportingController", "deprecatedSource.component" };
    const bool core = mst_value_at(event, "involvedObject") != NULL;
    const struct mst_value *subject = mst_value_at(event, core ? "involvedObject" : "regarding");
    struct mst_failure_event e = { .kind = mst_value_text(subject, "kind"),
                                   .reason = mst_value_text(event, "reason"),
                                   .message = mst_value_text(event, core ? "message" : "note"),
                                   .failed = !mst_str_is(mst_value_text(event, "type"), "Normal") };
    if (!may_report(event, subject))
        return NULL;
    if (mst_str_is(e.kind, "Node") && mst_word_in(e.reason, KUBELET_NOTICES))
        return NULL; /* The newest Warning is quoted, so this one could hide the telling one. */
    if (mst_str_is(e.reason, "InspectFailed")) /* An invalid image's name may be a credential. */
        e.message = MST_STR_NONE;
    for (size_t i = 0; i < MST_COUNT(times); i++)
        e.at_s = MST_MAX(e.at_s, mst_evidence_time(event, times[i]));
    for (size_t i = 0; i < MST_COUNT(sources) && !e.reporter.n; i++)
        e.reporter = mst_value_text(event, sources[i]);
    /* The server sets this time, whereas a tenant can put any date into the others. */
    mst_evidence_see_time(evidence, mst_evidence_time(event, "metadata.creationTimestamp"));
    /* Cluster Autoscaler gives its refusal the type Normal. */
    const bool declined = mst_str_is(e.reason, "NotTriggerScaleUp");
    const bool karpenter = mst_str_is(e.reporter, "karpenter"), pod = mst_str_is(e.kind, "Pod");
    const bool scales = karpenter || declined || mst_str_is(e.reporter, "cluster-autoscaler");
    if (scales)
        e.reporter = mst_str_of(karpenter ? "Karpenter" : "Cluster Autoscaler");
    e.failed |= declined;
    e.said = pod && scales                                     ? MST_SAID_AUTOSCALER
             : pod && mst_str_is(e.reason, "FailedScheduling") ? MST_SAID_UNSCHEDULED
             : e.failed                                        ? MST_SAID_WARNING
                                                               : MST_SAID_NORMAL;
    if (!e.failed && mst_str_is(e.reason, "WaitingToStart"))
        e.said = MST_SAID_WAITS;
    if (!e.failed && mst_str_is(e.reason, MST_REASON_EXPECTED_START))
        e.said = MST_SAID_START;
    return add(evidence, syms, subject, e);
}

/* Such a condition is bad when it is true, unlike the steps that lead to Ready. */
static bool names_a_fault(struct mst_str type)
{
    return mst_str_contains(type, "Fail") || mst_str_contains(type, "Error") ||
           mst_str_contains(type, "Degraded") || mst_str_contains(type, "Pressure");
}

/* The longest message is taken, since the steps that wait for a failed one say little. */
struct mst_failure_event *mst_evidence_add_condition(struct mst_evidence *evidence,
                                                     struct mst_syms *syms, struct mst_str kind,
                                                     const struct mst_value *object)
{
    const struct mst_value *conditions = mst_value_at(object, "status.conditions");
    struct mst_failure_event e = { .kind = kind, .said = MST_SAID_CONDITION };
    bool unready = false;
    if (!conditions || conditions->type != MST_ARRAY)
        return NULL;
    MST_EACH_ELEMENT (c, conditions)
        unready |= mst_str_is(mst_value_text(c, "type"), "Ready") &&
                   !mst_str_is(mst_value_text(c, "status"), "True");
    MST_EACH_ELEMENT (c, conditions) {
        const struct mst_str status = mst_value_text(c, "status");
        const struct mst_str message = mst_value_text(c, "message");
        const bool holds = mst_str_is(status, "True");
        const struct mst_str type = mst_value_text(c, "type");
        /* The other conditions of a node are faults, whatever their names. */
        const bool step = !mst_str_is(kind, "Node") || mst_str_is(type, "Ready");
        if (!(names_a_fault(type) ? holds : step && unready && !holds) ||
            (e.reason.n && message.n <= e.message.n))
            continue;
        e.reason = mst_value_text(c, "reason");
        e.message = message;
        e.failed = !mst_str_is(status, "Unknown");
        e.at_s = mst_evidence_time(c, "lastTransitionTime");
    }
    return e.reason.n || e.message.n ? add(evidence, syms, mst_value_at(object, "metadata"), e)
                                     : NULL;
}

/* On a pod, the reason Evicted is the kubelet's. */
bool mst_event_is_eviction(const struct mst_failure_event *event)
{
    if (mst_str_is(event->kind, "Pod"))
        return mst_word_in(event->reason, VICTIM_REASONS);
    return event->said == MST_SAID_WARNING && mst_str_is(event->reason, "Evicted");
}

/* Within one second, the longer message says more. */
static bool supersedes(const struct mst_failure_event *a, const struct mst_failure_event *b)
{
    return a->at_s != b->at_s ? a->at_s > b->at_s : a->message.n > b->message.n;
}

struct wanted {
    unsigned said;
    bool eviction;
};

static const struct mst_failure_event *newest_about(const struct mst_evidence *evidence,
                                                    const struct mst_syms *syms,
                                                    struct mst_str kind,
                                                    const struct mst_meta *meta,
                                                    struct wanted wanted)
{
    MST_AUTO(mst_buf) key = { 0 };
    const struct mst_failure_event *newest = NULL;
    uint64_t at = 0;
    (void)mst_map_get(&evidence->last_by_object,
                      key_of(kind, mst_sym_str(syms, meta->namespace_), meta->name, &key), &at);
    while (at) {
        const struct mst_failure_event *e = &evidence->list.v[at - 1];
        at = e->previous;
        if (!(e->said & wanted.said) || (wanted.eviction && !mst_event_is_eviction(e)))
            continue;
        if ((!e->uid.n || !meta->uid.n || mst_str_eq(e->uid, meta->uid)) &&
            (!newest || supersedes(e, newest)))
            newest = e;
    }
    return newest;
}

const struct mst_failure_event *mst_evidence_about(const struct mst_evidence *evidence,
                                                   const struct mst_syms *syms, struct mst_str kind,
                                                   const struct mst_meta *meta, unsigned said)
{
    return newest_about(evidence, syms, kind, meta, (struct wanted){ .said = said });
}

const struct mst_failure_event *mst_evidence_evicted(const struct mst_evidence *evidence,
                                                     const struct mst_syms *syms,
                                                     struct mst_str kind,
                                                     const struct mst_meta *meta)
{
    const struct wanted wanted = { MST_SAID_WARNING | MST_SAID_NORMAL, .eviction = true };
    return newest_about(evidence, syms, kind, meta, wanted);
}

/* An evicted pod is soon gone, so only its name ties its Event to the workload. */
const struct mst_failure_event *mst_evidence_eviction(const struct mst_evidence *all,
                                                      const struct mst_plan *plan, int64_t since_s)
{
    const struct mst_failure_event *last = NULL;
    since_s = MST_MAX(since_s, mst_evidence_time(plan->source, "metadata.creationTimestamp"));
    for (uint32_t i = 0; i < all->list.n; i++) {
        const struct mst_failure_event *e = &all->list.v[i];
        if (e->ns == plan->head.meta.namespace_ && e->at_s >= (last ? last->at_s : since_s) &&
            mst_word_in(e->reason, VICTIM_REASONS) && mst_plan_names_pod(plan, e->name))
            last = e;
    }
    return last;
}

struct mst_str mst_evidence_quote(struct mst_str reason, struct mst_str message,
                                  struct mst_arena *arena)
{
    MST_AUTO(mst_buf) line = { 0 };
    message = mst_urls_stripped(message, MST_OMITTED, arena); /* Reports repeat the quote. */
    const struct mst_str text =
        mst_arena_printf(arena, "%.*s%s%.*s", MST_ARG(reason), reason.n && message.n ? ": " : "",
                         MST_ARG(message));
    size_t i = 0;
    /* A character of UTF-8 is not cut. */
    for (; i < text.n && (line.n < QUOTE_BYTES_MAX || mst_utf8_continues(text.p[i])); i++) {
        if (!strchr(" \t\r\n", text.p[i]))
            mst_buf_char(&line, text.p[i]);
        else if (i + 1 < text.n && !strchr(" \t\r\n", text.p[i + 1]))
            mst_buf_char(&line, ' ');
    }
    mst_buf_text(&line, i < text.n ? "..." : "");
    return mst_arena_str(arena, mst_buf_span(&line));
}

void mst_evidence_share(struct mst_evidence *evidence, struct mst_arena *arena)
{
    evidence->shared = true;
    /* The kubelet's reasons for images, such as Failed and BackOff, serve for containers too. */
    MST_EACH_ITEM (event, evidence->list)
        if (mst_str_contains(event->message, "image \"") ||
            mst_str_contains(event->message, "image tag \""))
            event->message = mst_pull_gist(event->message, arena);
}

void mst_evidence_see_time(struct mst_evidence *evidence, int64_t unix_s)
{
    static const int64_t year_2000 = 946684800, year_2100 = 4102444800;
    if (unix_s >= year_2000 && unix_s < year_2100) /* Sums of nanoseconds must stay in range. */
        evidence->now_s = MST_MAX(evidence->now_s, unix_s);
}

void mst_evidence_done(struct mst_evidence *evidence)
{
    mst_vec_done(&evidence->list);
    mst_map_done(&evidence->last_by_object);
}
