/*
 * check_tracking.c - what the schedulers do to the Job controller's finalizer.
 *
 * A pod is untracked from a scheduler's removal of the finalizer until it is restored, or the pod
 * ends or is deleted. The work of a pod that ends while it is untracked runs again, by design.
 */
#include <stdio.h>

#include "check.h"
#include "heap.h"
#include "instances.h"
#include "job_controller.h"
#include "loop.h"
#include "refusals.h"
#include "writer/writer.h"

#define UNTRACKED_MAX_NS (60 * SECOND)
#define KNOWN_NS (5 * SECOND) /* Without faults, the leader knows of a success by then. */
#define MINUTE_NS (60 * SECOND)

enum {
    REQUESTS_MAX = 90,    /* for one pod's finalizer in a minute, as in refusals.c */
    CALM_REMOVALS_MAX = 2 /* from one pod, while nothing is faulty, refused or bound */
};

/* The victims of one eviction, which are rehearsed by consecutive effects. */
struct eviction {
    struct eviction *older;
    uint32_t instance, life;
    uint64_t last_effect, cycle;
    struct victim {
        struct victim *next;
        const struct object *pod;
    } * victims;
    bool begun; /* One of them may have been deleted. */
};

static struct eviction *newest;
static int64_t calm_since_ns; /* since when there has been a leader, and no fault */
static int64_t listed_ns;     /* when the leader last asked for a list of pods amid faults */

static struct history *history_of(const struct object *pod)
{
    return &member_of(pod)->history;
}

static bool is_untracked(const struct object *pod)
{
    return history_of(pod)->untracked && is_active_pod(store_value(pod));
}

static bool is_disrupted(const struct object *pod)
{
    return mst_str_is(mst_value_text(store_condition(pod, "DisruptionTarget"), "status"), "True");
}

/* ---- requests ---- */

/* NULL unless the request is for a Job's pod. */
static struct object *pod_of(const struct exchange *x)
{
    const char *at = strstr(x->path, "/pods/");
    if (!sim.has_jobs || !at)
        return NULL;
    const char *ns = x->path + strlen("/api/v1/namespaces/"), *name = at + strlen("/pods/");
    struct object *pod = store_object(MST_KIND_POD, (struct mst_str){ ns, (size_t)(at - ns) },
                                      (struct mst_str){ name, strcspn(name, "/?") });
    return member_of(pod)->job->batch ? pod : NULL;
}

static eviction_step step_of(const struct exchange *x)
{
    if (!pod_of(x))
        return NO_STEP;
    if (strcmp(x->method, "DELETE") == 0)
        return mst_str_contains(x->body, "dryRun") ? REHEARSAL : DELETION;
    if (!mst_str_contains(x->body, JOB_TRACKING))
        return NO_STEP;
    return mst_str_contains(x->body, "$deleteFromPrimitiveList") ? REMOVAL : RESTORATION;
}

void check_tracking_receipt(const struct exchange *x, struct mst_str bytes)
{
    if (!strstr(x->path, "/jobs?"))
        return;
    for (struct job *job = workload.jobs; job < workload.jobs + workload.job_count; job++) {
        char name[32];
        (void)snprintf(name, sizeof(name), "\"job-%u\"", job->number);
        if (mst_str_contains(bytes, name))
            job->shown_to[x->instance] = x->life;
    }
}

/* muster leaves the finalizer alone unless it knows what the Job asks for. */
static void note_choice(const struct object *pod)
{
    const uint32_t instance = loop_instance();
    history_of(pod)->job_unseen =
        member_of(pod)->job->shown_to[instance] != instance_life(instance);
}

static void note_rehearsal(const struct mst_effect *effect)
{
    const uint32_t instance = loop_instance();
    if (!newest || newest->instance != instance || newest->last_effect + 1 != effect->id ||
        newest->cycle != effect->cycle || newest->life != instance_life(instance)) {
        struct eviction *e = MST_NEW(&sim.arena, struct eviction);
        *e = (struct eviction){ newest, instance, instance_life(instance), .cycle = effect->cycle };
        newest = e;
    }
    struct victim *v = MST_NEW(&sim.arena, struct victim);
    *v = (struct victim){ newest->victims, store_object(MST_KIND_POD, effect->ns, effect->name) };
    note_choice(v->pod);
    newest->victims = v;
    newest->last_effect = effect->id;
}

/* Whether the eviction is one of the instance's present process, and has this victim. */
static bool includes(const struct eviction *e, uint32_t instance, const struct object *pod)
{
    const struct victim *v = e->victims;
    while (v && v->pod != pod)
        v = v->next;
    return v && e->instance == instance && e->life == instance_life(instance);
}

static void note_victim(const struct object *pod)
{
    const struct eviction *e = newest;
    while (e && !includes(e, loop_instance(), pod))
        e = e->older;
    history_of(pod)->unrehearsed |= !e;
    if (!e)
        note_choice(pod);
}

typeof(mst_writer_effect) __wrap_mst_writer_effect, __real_mst_writer_effect;

/* No request says which pods are victims of the same eviction, so the linker wraps this. */
void __wrap_mst_writer_effect(struct mst_writer *writer, const struct mst_effect *effect,
                              struct mst_str scheduler_name)
{
    const uint32_t owner = heap_use(NOBODY);
    if (sim.has_jobs && effect->kind == MST_EFFECT_REHEARSAL && !effect->probe_for.n)
        note_rehearsal(effect);
    if (sim.has_jobs && (effect->kind == MST_EFFECT_EVICT || effect->tracking == MST_UNTRACK))
        note_victim(store_object(MST_KIND_POD, effect->ns, effect->name));
    (void)heap_use(owner);
    __real_mst_writer_effect(writer, effect, scheduler_name);
}

/* The Job replaces no pod any more, so it must count its victims. */
static bool winds_down(const struct job *job)
{
    return job->open_ended && job->success_ns;
}

/* Whether the pod's deletion would count as a failure, although it need not. */
static bool lacks_excuse(const struct object *pod)
{
    const struct job *job = member_of(pod)->job;
    return batch_is_excusable(job) && !winds_down(job) && store_value(job->batch) &&
           is_active_pod(store_value(pod)) && is_tracked(store_value(pod)) &&
           !history_of(pod)->removal_refused && !history_of(pod)->job_unseen;
}

/*
 * Peers crash when the first victim gets its SIGTERM. A pod can be a victim of several evictions,
 * so one of them must be ready. The rest of a half-evicted gang goes without a rehearsal.
 */
static void check_fellow_victims(const struct exchange *x, const struct object *pod)
{
    const struct object *tracked = NULL;
    bool ready = false;
    for (struct eviction *e = newest; e; e = e->older) {
        const struct object *unready = NULL;
        if (!includes(e, x->instance, pod))
            continue;
        for (const struct victim *v = e->victims; v && !e->begun; v = v->next)
            if (pod_runs(v->pod) && lacks_excuse(v->pod))
                unready = v->pod;
        e->begun = !unready;
        ready |= !unready;
        tracked = unready ? unready : tracked;
    }
    if (history_of(pod)->unrehearsed)
        tracked = NULL;
    EACH_POD_OF (peer, member_of(pod)->job)
        if (!tracked && member_of(peer)->doomed && pod_runs(peer) && lacks_excuse(peer))
            tracked = peer;
    if (tracked && !ready)
        sim_fail("%s is deleted while the victim %s is tracked", pod->name, tracked->name);
}

static void count_request(const struct object *pod)
{
    struct history *h = history_of(pod);
    if (sim.now_ns - h->minute_ns > MINUTE_NS) {
        h->minute_ns = sim.now_ns;
        h->requests = 0;
    }
    if (++h->requests > REQUESTS_MAX)
        sim_fail("over %d requests in a minute for the finalizer of %s", REQUESTS_MAX, pod->name);
}

/* Amid faults, any list of pods may fail. The leader then backs off, and sees no untracked pod. */
static void note_list(const struct exchange *x)
{
    const bool lists_pods = strstr(x->path, "/api/v1/pods?") && !strstr(x->path, "watch=1");
    if (lists_pods && sim.faulty && check_is_leader(x->instance))
        listed_ns = sim.now_ns;
}

void check_tracking_departure(const struct exchange *x)
{
    note_list(x);
    const eviction_step step = step_of(x);
    if (step == NO_STEP)
        return;
    const struct object *pod = pod_of(x);
    if (step == DELETION)
        check_fellow_victims(x, pod);
    if (step == REMOVAL || step == RESTORATION)
        count_request(pod);
    /* muster repeats a restoration until its watch shows it, and faults can hold that watch up. */
    const int64_t since_ns = MST_MAX(history_of(pod)->needed_ns, calm_since_ns);
    if (step == RESTORATION && sim.now_ns - since_ns > MINUTE_NS)
        sim_fail("the finalizer of %s is still being restored, a minute after that was needed",
                 pod->name);
}

void check_tracking_response(const struct exchange *x, int status)
{
    const eviction_step step = step_of(x);
    if (step == REMOVAL && (status == 400 || status == 403 || status == 422))
        history_of(pod_of(x))->removal_refused = true;
}

void check_tracking_conflict(const struct exchange *x)
{
    const eviction_step step = step_of(x);
    if (step == REMOVAL)
        sim.counts[pod_has_ended(pod_of(x)) ? COUNT_LATE_REMOVAL : COUNT_CONFLICT_REMOVAL]++;
    if (step == RESTORATION)
        sim.counts[COUNT_LATE_RESTORATION] += !is_active_pod(store_value(pod_of(x)));
}

void check_tracking_loss(const struct exchange *x)
{
    const eviction_step step = step_of(x);
    sim.counts[COUNT_LOST_REMOVAL] += step == REMOVAL;
    sim.counts[COUNT_LOST_DELETION] += step == DELETION && history_of(pod_of(x))->untracked;
    sim.counts[COUNT_LOST_RESTORATION] += step == RESTORATION;
}

/* ---- what the server accepts ---- */

void check_removal(const struct exchange *x, const struct object *pod)
{
    struct history *h = history_of(pod);
    const struct job *job = member_of(pod)->job;
    sim.counts[COUNT_REMOVAL]++;
    if (pod_has_ended(pod))
        sim_fail("%s loses its finalizer after it has ended, so it is never counted", pod->name);
    if (!batch_is_excusable(job) && !job->was_suspended) /* A suspension never counts. */
        sim_fail("%s loses its finalizer, although its Job counts evictions", pod->name);
    if (h->bindings != sim.counts[COUNT_BINDING]) /* The last preemptor may have found room. */
        h->calm_removals = 0;
    h->bindings = sim.counts[COUNT_BINDING];
    h->calm_removals += !sim.faulty && !refusals_are_on();
    if (h->calm_removals > CALM_REMOVALS_MAX)
        sim_fail("%s loses its finalizer again and again without a fault", pod->name);
    h->untracked = true;
    h->removal_refused = false;
    h->instance = x->instance;
    h->life = x->life;
    h->waits_ns = h->needed_ns = sim.now_ns;
}

void check_restoration(const struct exchange *x, const struct object *pod)
{
    struct history *h = history_of(pod);
    sim.counts[COUNT_RESTORATION]++;
    sim.counts[COUNT_HEIR_RESTORATION] += x->instance != h->instance || x->life != h->life;
    sim.counts[COUNT_MEEK_RESTORATION] += !instance_may_evict(x->instance);
    sim.counts[COUNT_STALE_RESTORATION] += !is_disrupted(pod);
    if (pod_has_ended(pod))
        sim_fail("%s gets the finalizer after it has ended", pod->name);
    if (!h->untracked)
        sim_fail("%s gets the finalizer that the Job controller has removed", pod->name);
    h->untracked = false;
    h->restored = true;
    h->needed_ns = sim.now_ns;
}

void check_tracking_eviction(const struct object *pod)
{
    struct history *h = history_of(pod);
    if (!is_active_pod(store_value(pod)))
        return;
    const struct job *job = member_of(pod)->job;
    if (h->untracked && winds_down(job) && !job->was_suspended && !refusals_are_on() &&
        sim.now_ns >= job->refused_until_ns[RESTORATION] && job->success_ns > calm_since_ns &&
        sim.now_ns - job->success_ns > KNOWN_NS)
        sim_fail("%s is deleted untracked, although its Job replaces no pod", pod->name);
    h->victim = is_disrupted(pod);
    sim.counts[COUNT_EXCUSED] += h->untracked;
    sim.counts[COUNT_FALLBACK] += h->removal_refused && is_tracked(store_value(pod));
    h->evicted_tracked = lacks_excuse(pod);
}

/* ---- the Job controller ---- */

void check_controller_untracks(const struct object *pod)
{
    history_of(pod)->dropped |= member_of(pod)->ledger.uncounted == NO_OUTCOME;
}

void check_counted(const struct object *pod, outcome which)
{
    struct history *h = history_of(pod);
    if (h->counted != NO_OUTCOME)
        sim_fail("%s counts twice", pod->name);
    if (which == FAILURE && h->evicted_tracked)
        sim_fail("the eviction of %s counts as a failure", pod->name);
    h->counted = which;
}

static void note_end(const struct object *pod, const struct mst_value *before)
{
    struct history *h = history_of(pod);
    if (!is_active_pod(before))
        return;
    const bool succeeded = phase_is(store_value(pod), "Succeeded");
    h->succeeded_tracked = succeeded && is_tracked(before);
    if (h->succeeded_tracked && !member_of(pod)->job->success_ns)
        member_of(pod)->job->success_ns = sim.now_ns;
    sim.counts[COUNT_UNTRACKED_SUCCESS] += succeeded && h->untracked;
    sim.counts[COUNT_UNTRACKED_CRASH] += !succeeded && h->untracked;
    sim.counts[COUNT_RESTORED_SUCCESS] += h->succeeded_tracked && h->restored;
}

void check_successes(void)
{
    EACH_POD (pod) {
        const struct history *h = history_of(pod);
        const bool pending = is_tracked(store_value(pod));
        if (h->succeeded_tracked && h->counted != SUCCESS && !h->dropped && !pending)
            sim_fail("the success of %s is lost", pod->name);
    }
}

/* ---- replacements ---- */

/* Whether together they wait for victims: only those are bound, and none is overdue here. */
static bool replacements_wait(const struct job *job)
{
    uint32_t leaving = 0, pending = 0;
    EACH_POD_OF (pod, job) {
        if (pod_occupies(pod) && !history_of(pod)->victim)
            return false;
        leaving += pod_occupies(pod);
        pending += store_value(pod) && !pod_has_ended(pod) && !pod_occupies(pod);
    }
    return leaving && (job->type != STANDALONE || (!job->indexed && pending <= leaving));
}

static bool index_is_leaving(const struct object *task)
{
    const struct job *job = member_of(task)->job;
    if (!job->indexed)
        return false;
    EACH_POD_OF (pod, job)
        if (pod_occupies(pod) && history_of(pod)->victim &&
            history_of(pod)->index == history_of(task)->index)
            return true;
    return false;
}

/*
 * One watch shows a scheduler all pods in order. If a pod has had to wait ever since it was
 * created, no scheduler can have seen it otherwise, however far that watch lags.
 */
void check_tracking_version(const struct version *version)
{
    const struct object *changed = version->object;
    struct job *job = member_of(changed)->job;
    job->has_lost_pod |= !is_active_pod(store_value(changed));
    if (version->previous && history_of(changed)->held && pod_occupies(changed))
        sim_fail("%s is bound while the victims that it replaces terminate", changed->name);
    if (version->previous && pod_has_ended(changed))
        note_end(changed, version->previous->value);
    const bool wait = replacements_wait(job);
    if (!version->previous && (wait || index_is_leaving(changed))) {
        history_of(changed)->held = true;
        sim.counts[COUNT_HELD]++;
    }
    EACH_POD_OF (pod, job)
        if (history_of(pod)->held)
            history_of(pod)->held = wait || index_is_leaving(pod);
}

/* ---- time ---- */

void check_between_steps(uint32_t instance, sim_count count)
{
    bool any = false;
    EACH_POD (pod)
        any |= is_untracked(pod) && history_of(pod)->instance == instance &&
               history_of(pod)->life == instance_life(instance);
    sim.counts[count] += any;
}

static void check_untracked(void *ctx)
{
    calm_since_ns = sim.faulty ? sim.now_ns : MST_MAX(calm_since_ns, check_leader_since());
    const int64_t able_since_ns = MST_MAX(listed_ns, check_leader_since());
    EACH_POD (pod) {
        struct history *h = history_of(pod);
        if (!is_untracked(pod))
            continue;
        const struct job *job = member_of(pod)->job;
        h->needed_ns = sim.now_ns;
        if (sim.now_ns < job->refused_until_ns[RESTORATION] || refusals_keep_pod_status(job))
            h->waits_ns = sim.now_ns;
        if (sim.now_ns - MST_MAX(h->waits_ns, able_since_ns) > UNTRACKED_MAX_NS)
            sim_fail("%s stays untracked for a minute in which a leader can write", pod->name);
    }
    loop_after(SECOND / 2, check_untracked, ctx);
}

void check_tracking_init(void)
{
    newest = NULL;
    listed_ns = 0;
    if (sim.has_jobs)
        check_untracked(NULL);
}
