/*
 * stalls.c - see stalls.h.
 */
#include "manifest/stalls.h"

#include "api/conditions.h"
#include "api/names.h"
#include "api/redact.h"
#include "api/refusal.h"
#include "api/unmodelled.h"
#include "codec/doc.h"
#include "codec/packed.h"

enum {
    GRACE_S = 600,   /* The image of a training job takes minutes to pull. */
    SETTLING_S = 30, /* A Warning this soon after the binding often passes. */
    RETRY_S = 150,   /* Otherwise the kubelet repeats it within this time. */
    LOOP_RESTARTS = 3,
};

static struct mst_str number_at(const struct mst_value *v, const char *path)
{
    v = mst_value_at(v, path);
    return v && v->type != MST_OBJECT && v->type != MST_ARRAY && v->n &&
                   !mst_str_is(mst_value_str(v), "0")
               ? mst_value_str(v)
               : MST_STR_NONE;
}

/* A container in a crash loop also runs now and then, and may even be ready. */
static bool is_between_crashes(const struct mst_value *status, int64_t now_s)
{
    int64_t restarts;
    return number_at(status, "lastState.terminated.exitCode").n &&
           mst_str_int64(number_at(status, "restartCount"), &restarts) &&
           restarts >= LOOP_RESTARTS &&
           now_s - mst_evidence_time(status, "state.running.startedAt") < GRACE_S;
}

static mst_stall_level level_of(const struct mst_value *status, bool init, int64_t now_s)
{
    const struct mst_str reason = mst_value_text(status, "state.waiting.reason");
    const struct mst_value *ready = mst_value_at(status, "ready");
    const bool runs = mst_value_at(status, "state.running") != NULL;
    if (mst_value_at(status, "state.terminated"))
        return number_at(status, "state.terminated.exitCode").n ? MST_STALL_FAILED : MST_STALL_NONE;
    if (runs && is_between_crashes(status, now_s))
        return MST_STALL_FAILED;
    if (ready && ready->type == MST_TRUE)
        return MST_STALL_NONE;
    if (runs)
        return init ? MST_STALL_WORKING : MST_STALL_NONE;
    if (number_at(status, "lastState.terminated.exitCode").n)
        return MST_STALL_FAILED;
    /* The kubelet has these two words for a container that it has not tried yet. */
    return !reason.n || mst_word_in(reason, "ContainerCreating PodInitializing") ? MST_STALL_SILENT
                                                                                 : MST_STALL_FAILED;
}

struct container {
    const struct mst_value *status;
    bool init;
    mst_stall_level level;
};

static struct mst_stall describe(struct container c, bool shared, struct mst_arena *arena)
{
    const struct mst_value *status = c.status;
    const struct mst_value *now = mst_value_at(status, "state.terminated");
    const struct mst_value *end = now ? now : mst_value_at(status, "lastState.terminated");
    const struct mst_str restarts = number_at(status, "restartCount");
    const struct mst_str waits = mst_value_text(status, "state.waiting.reason");
    const struct mst_str code = number_at(end, "exitCode"), ended = mst_value_text(end, "reason");
    struct mst_str message = mst_value_text(status, "state.waiting.message");
    struct mst_str output = mst_value_text(end, "message");
    if (shared) {
        message = mst_safe_waiting_message(waits, message, arena);
        output = mst_start_error_gist(ended, output, arena);
    }
    const struct mst_str last = mst_evidence_quote(ended, output, arena);
    MST_AUTO(mst_buf) text = { 0 };
    mst_buf_printf(&text, "%scontainer %.*s %s%.*s", c.init ? "init " : "",
                   MST_ARG(mst_value_text(status, "name")),
                   waits.n ? "is in "
                   : now   ? "has failed"
                   : mst_value_at(status, "state.running")
                       ? (restarts.n ? "runs again" : "still runs")
                       : "waits",
                   MST_ARG(waits));
    if (restarts.n)
        mst_buf_printf(&text, " after %.*s restart%s", MST_ARG(restarts),
                       mst_str_is(restarts, "1") ? "" : "s");
    if (code.n)
        mst_buf_printf(&text, " (exit code %.*s%s%.*s)", MST_ARG(code), last.n ? ", " : "",
                       MST_ARG(last));
    /* An invalid name may be a credential, and reports repeat this text. */
    if (message.n && !mst_str_is(waits, "InvalidImageName"))
        mst_buf_printf(&text, ": %s", mst_evidence_quote(MST_STR_NONE, message, arena).p);
    return (struct mst_stall){ .level = c.level,
                               .reason = waits.n ? waits : ended,
                               .text = mst_arena_str(arena, mst_buf_span(&text)) };
}

/* Returns the first container that fails, else the first that is not done. */
static struct container find_container(const struct mst_value *pod, int64_t now_s)
{
    struct container found = { 0 };
    for (int init = 1; init >= 0; init--) {
        const struct mst_value *list =
            mst_value_at(pod, init ? "status.initContainerStatuses" : "status.containerStatuses");
        if (!list || list->type != MST_ARRAY)
            continue;
        MST_EACH_ELEMENT (status, list) {
            const struct container c = { status, init, level_of(status, init, now_s) };
            if (c.level == MST_STALL_FAILED)
                return c;
            if (c.level && !found.level)
                found = c;
        }
    }
    return found;
}

static int64_t bound_at_s(const struct mst_pod *pod)
{
    const struct mst_condition *c = mst_condition_find(&pod->status.conditions, "PodScheduled");
    const int64_t at_s = MST_MAX(pod->meta.created.unix_s, pod->status.start_time.unix_s);
    return c ? MST_MAX(at_s, c->last_transition.unix_s) : at_s;
}

static bool is_current(const struct mst_failure_event *warning, const struct mst_pod *pod,
                       int64_t now_s)
{
    const struct mst_condition *sandbox =
        mst_condition_find(&pod->status.conditions, "PodReadyToStartContainers");
    if (!warning->at_s)
        return true;
    if (sandbox && mst_str_is(sandbox->status, "True") &&
        warning->at_s < sandbox->last_transition.unix_s)
        return false; /* The volumes and the network have been set up since. */
    const int64_t after_s = warning->at_s - bound_at_s(pod);
    /* Age alone proves nothing, because a controller may report a lasting failure only once. */
    return after_s >= 0 && (after_s >= SETTLING_S || now_s - warning->at_s < RETRY_S ||
                            now_s - bound_at_s(pod) >= GRACE_S);
}

const char *mst_shell_name(struct mst_str name, struct mst_arena *arena)
{
    return mst_name_ok(MST_NAME_SUBDOMAIN, name) ? mst_arena_str(arena, name).p : "NAME";
}

struct mst_stall mst_pod_stall(const struct mst_scenario *scenario, const struct mst_object *pod,
                               struct mst_arena *arena)
{
    MST_AUTO(mst_arena) scratch = { 0 };
    const struct container c =
        find_container(mst_value_unpack(pod->source, &scratch), scenario->evidence.now_s);
    const struct mst_value *status = c.status;
    const struct mst_failure_event *warning =
        mst_evidence_about(&scenario->evidence, scenario->syms, MST_STR("Pod"), &pod->u.meta,
                           MST_SAID_WARNING);
    struct mst_stall out = { .level = MST_STALL_SILENT,
                             .text = MST_STR("the kubelet reports no waiting container") };
    if (status)
        out = describe(c, scenario->evidence.shared, arena);
    if (out.level == MST_STALL_SILENT && warning &&
        is_current(warning, &pod->u.pod, scenario->evidence.now_s)) {
        const struct mst_str quote = mst_evidence_quote(warning->reason, warning->message, arena);
        out.level = MST_STALL_FAILED;
        out.reason = warning->reason;
        out.text = status ? mst_arena_printf(arena, "%s: %s", out.text.p, quote.p) : quote;
    }
    const bool restarted = c.level == MST_STALL_FAILED &&
                           mst_value_at(status, "lastState.terminated") &&
                           !mst_value_at(status, "state.terminated");
    const char *ns = mst_shell_name(mst_sym_str(scenario->syms, pod->u.meta.namespace_), &scratch);
    const char *name = mst_shell_name(pod->u.meta.name, &scratch);
    out.command = restarted || (status && !mst_value_at(status, "state.waiting"))
                      ? mst_arena_printf(arena, "kubectl logs -n %s pod/%s -c %s%s", ns, name,
                                         mst_shell_name(mst_value_text(status, "name"), &scratch),
                                         restarted ? " --previous" : "")
                      : mst_arena_printf(arena, "kubectl describe -n %s pod/%s", ns, name);
    return out;
}

bool mst_pod_crashes(const struct mst_scenario *scenario, const struct mst_object *pod)
{
    MST_AUTO(mst_arena) scratch = { 0 };
    if (!pod->source || pod->u.meta.deleted.set ||
        !mst_str_is(mst_sym_str(scenario->syms, pod->u.pod.status.phase), "Running"))
        return false;
    const struct mst_value *source = mst_value_unpack(pod->source, &scratch);
    return find_container(source, scenario->evidence.now_s).level == MST_STALL_FAILED;
}

struct mst_stall mst_pod_unstarted(const struct mst_scenario *scenario,
                                   const struct mst_object *pod, struct mst_arena *arena)
{
    MST_AUTO(mst_arena) scratch = { 0 };
    const struct mst_pod *p = &pod->u.pod;
    const struct mst_stall none = { 0 };
    if (p->spec.node_name <= MST_SYM_EMPTY || p->meta.deleted.set || !pod->source ||
        !mst_str_is(mst_sym_str(scenario->syms, p->status.phase), "Pending") ||
        !mst_value_at(mst_value_unpack(pod->source, &scratch),
                      "status.phase")) /* It has a default. */
        return none;
    const struct mst_stall stall = mst_pod_stall(scenario, pod, arena);
    const struct mst_meta node = { .name = mst_sym_str(scenario->syms, p->spec.node_name) };
    /* The output of a simulation has no kubelets, so its pods stay Pending on healthy nodes. */
    const bool observed = p->status.container_statuses.n || p->status.init_container_statuses.n ||
                          mst_evidence_about(&scenario->evidence, scenario->syms, MST_STR("Node"),
                                             &node, MST_SAID_CONDITION);
    const bool overdue = observed && scenario->evidence.now_s - bound_at_s(p) >= GRACE_S;
    return stall.level == MST_STALL_FAILED || overdue ? stall : none;
}

struct mst_pod_end mst_pod_end(const struct mst_scenario *scenario, const struct mst_object *pod,
                               struct mst_arena *arena)
{
    enum { BY_SIGNAL = 128 };
    MST_AUTO(mst_arena) scratch = { 0 };
    const struct mst_pod *p = &pod->u.pod;
    const struct mst_value *source = mst_value_unpack(pod->source, &scratch);
    const struct mst_value *end =
        mst_value_at(find_container(source, 0).status, "state.terminated");
    const struct mst_condition *ready = mst_condition_find(&p->status.conditions, "Ready");
    const struct mst_condition *stop =
        mst_condition_find(&p->status.conditions, "DisruptionTarget");
    const struct mst_stall stall = mst_pod_stall(scenario, pod, arena);
    struct mst_pod_end out = { .at_s = mst_evidence_time(end, "finishedAt"),
                               .disrupted = stop && mst_str_is(stop->status, "True"),
                               .brief = MST_STR("no reason is recorded"),
                               .text = MST_STR("no reason is recorded"),
                               .command = stall.command };
    if (out.at_s <= 0)
        out.at_s = MST_MAX(bound_at_s(p), ready ? ready->last_transition.unix_s : 0);
    int64_t code = 0;
    if (mst_str_int64(number_at(end, "exitCode"), &code)) {
        const struct mst_str reason = mst_evidence_quote(stall.reason, MST_STR_NONE, arena);
        out.brief = mst_arena_printf(arena, "%s%sexit code %lld", reason.p, reason.n ? ", " : "",
                                     (long long)code);
        out.text = stall.text;
        out.weight = reason.n && !mst_str_is(reason, "Error") ? 2 : code > BY_SIGNAL;
    }
    if (!p->status.reason.n && !out.disrupted)
        return out;
    const struct mst_str reason = p->status.reason.n ? p->status.reason : stop->reason;
    const struct mst_str said =
        mst_evidence_quote(reason,
                           p->status.reason.n ? mst_value_text(source, "status.message")
                                              : stop->message,
                           arena);
    out.brief = mst_evidence_quote(reason, MST_STR_NONE, arena);
    out.text = code ? mst_arena_printf(arena, "%s; %s", said.p, out.text.p) : said;
    out.weight = 3;
    return out;
}
