/*
 * layer_start.c - the last layer: pods that have a node and do not start, or that fail there.
 *
 * Such pods have a hold beside any other of their job, because they may be why the rest waits.
 *
 * A pod without an error is reported after ten minutes. A container that has restarted three times
 * counts as crashing until it has run for ten minutes.
 */
#include "adapters/listing.h"
#include "api/device_names.h"
#include "api/members.h"
#include "controllers/spark.h"
#include "diagnosis/diagnosis_internal.h"
#include "manifest/stalls.h"

static const struct mst_object *pod_of(const struct mst_diagnosis *d, const struct mst_hold *hold,
                                       uint32_t i)
{
    return mst_facts_object(&d->facts, hold->pods.v[i]);
}

/* Appends the extended resources that the pods keep from others. */
static void add_devices(const struct mst_diagnosis *d, const struct mst_hold *hold,
                        struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) sums = { 0 };
    for (uint32_t i = 0; i < hold->pods.n; i++) {
        mst_requests requests = { 0 };
        mst_pod_requests(d->syms, &pod_of(d, hold, i)->u.pod, 0, &arena, &requests);
        for (uint32_t k = 0; k < requests.n; k++) {
            const struct mst_str name = SYM_STR(d, requests.v[k].name);
            uint64_t sum = 0;
            (void)mst_map_get(&sums, name, &sum);
            if (requests.v[k].amount > 0 && mst_str_contains(name, "/"))
                mst_map_set(&sums, name, sum + (uint64_t)requests.v[k].amount);
        }
    }
    const char *joint = hold->pods.n == 1 ? " and holds" : " and hold";
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&sums, &at, &e); joint = ",")
        mst_buf_printf(out, "%s %llu %.*s", joint, (unsigned long long)e->value, (int)e->key_n,
                       e->key);
}

static bool has_started(const struct mst_diagnosis *d, const struct mst_object *pod)
{
    return mst_str_is(SYM_STR(d, pod->u.pod.status.phase), "Running");
}

/* Levels beyond those of mst_stall_level. A fault comes first, since peers crash because of it. */
enum { LEVEL_DEVICE = MST_STALL_FAILED + 1, LEVEL_NODE };

static uint32_t level_of(struct mst_diagnosis *d, const struct mst_object *pod,
                         struct mst_arena *arena)
{
    if (mst_node_fault(d, &pod->u.pod, arena).check)
        return LEVEL_NODE;
    if (!has_started(d, pod))
        return mst_pod_stall(d->scenario, pod, arena).level;
    if (mst_device_fault(d, pod, arena).check)
        return LEVEL_DEVICE;
    return pod->u.pod.status.container_statuses.n && mst_pod_crashes(d->scenario, pod)
               ? MST_STALL_FAILED
               : MST_STALL_NONE;
}

void mst_describe_unstarted(struct mst_diagnosis *d, struct mst_hold *hold, struct mst_arena *arena)
{
    static const char *const advice[] = {
        [MST_STALL_WORKING] = "muster does not know when that container will end; see its log",
        [MST_STALL_SILENT] = "muster does not know why, as it sees no Warning that still applies; "
                             "check the node, and whether an image is still being pulled",
        [MST_STALL_FAILED] = "correct what that message names, or stop the job to free what it "
                             "holds; for details",
    };
    const struct mst_object *pod = pod_of(d, hold, 0);
    const struct mst_stall stall = mst_pod_stall(d->scenario, pod, arena);
    const struct mst_str node = SYM_STR(d, pod->u.pod.spec.node_name);
    const uint32_t level = level_of(d, pod, arena);
    const bool started = has_started(d, pod);
    const bool fails =
        started ? mst_pod_crashes(d->scenario, pod) : stall.level == MST_STALL_FAILED;
    struct mst_fault fault = { "crash", stall.reason, stall.text,
                               mst_arena_printf(arena, "%s: %s",
                                                advice[MST_MAX(stall.level, MST_STALL_WORKING)],
                                                stall.command.p) };
    if (level >= LEVEL_DEVICE) {
        fault = level == LEVEL_NODE ? mst_node_fault(d, &pod->u.pod, arena)
                                    : mst_device_fault(d, pod, arena);
        if (fails)
            APPEND(arena, fault.text, "; %s", stall.text.p);
    }
    MST_AUTO(mst_buf) held = { 0 };
    add_devices(d, hold, &held);
    hold->node_fault = level >= LEVEL_DEVICE;
    hold->passes = !fails && level != LEVEL_NODE;
    const char *state = !started ? "not started" : hold->passes ? "at risk" : "failing";
    hold->cause =
        hold->pods.n == 1
            ? mst_arena_printf(arena, "pod %.*s has the node %.*s%.*s, but %s %s: %s",
                               MST_ARG(pod->u.meta.name), MST_ARG(node), MST_ARG(held),
                               started ? "is" : "has", state, fault.text.p)
            : mst_arena_printf(arena, "%u pods have nodes%.*s, but %s %s; %.*s on %.*s: %s",
                               hold->pods.n, MST_ARG(held), started ? "are" : "have", state,
                               MST_ARG(pod->u.meta.name), MST_ARG(node), fault.text.p);
    hold->short_cause = mst_evidence_quote(mst_str_of(state), fault.brief, arena);
    hold->advice = fault.remedy;
    hold->check = started ? fault.check : NULL;
}

/* Without a run, only the adapters know the gangs. They are asked once a pod has a fault. */
static bool is_member(struct mst_diagnosis *d, uint32_t index, struct mst_gang_listing *gangs)
{
    const struct mst_pod *pod = &mst_facts_object(&d->facts, index)->u.pod;
    const uint32_t row = d->cluster
                             ? mst_cluster_pod(d->cluster, pod->meta.namespace_, pod->meta.name)
                             : MST_ROW_NONE;
    if (row != MST_ROW_NONE && d->cluster->pods.v[row].group != MST_ROW_NONE)
        return true;
    if (!gangs->adapters) {
        mst_gang_listing_init(gangs, d->syms, mst_spark_executors, false, &d->arena);
        for (uint32_t i = 0; i < d->facts.loaded; i++) {
            const struct mst_object *o = mst_facts_object(&d->facts, i);
            if (o && o->kind == MST_KIND_POD &&
                !mst_served_finished(d->server, &d->server->served.v[i]))
                (void)mst_adapters_pod_set(gangs->adapters, i, &o->u.pod, NULL);
            else if (o)
                mst_adapters_object(gangs->adapters, o, true);
        }
        mst_gang_listing_finish(gangs);
    }
    return mst_gang_listing_group(gangs, index, pod).n > 0;
}

/* Any claim counts, since the input may lack the objects that tell its kind. */
static bool has_accelerators(const struct mst_diagnosis *d, const struct mst_pod *pod,
                             struct mst_arena *arena)
{
    mst_requests requests = { 0 };
    mst_pod_requests(d->syms, pod, 0, arena, &requests);
    MST_EACH_ITEM (request, requests)
        if (request->amount > 0 && mst_is_accelerator(SYM_STR(d, request->name)))
            return true;
    return pod->spec.claims.n > 0;
}

/* Beside failed devices, a list covers gangs and what muster_stuck_accelerators counts. */
static bool is_fault_reported(struct mst_diagnosis *d, uint32_t index,
                              struct mst_gang_listing *gangs, struct mst_arena *arena)
{
    const struct mst_object *pod = mst_facts_object(&d->facts, index);
    if (d->options.named)
        return true;
    if (has_accelerators(d, &pod->u.pod, arena) && mst_pod_crashes(d->scenario, pod))
        return true;
    return is_member(d, index, gangs);
}

void mst_find_unstarted(struct mst_diagnosis *d)
{
    const uint32_t first = d->holds.n;
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_gang_listing gangs = { 0 };
    for (uint32_t i = 0; i < d->facts.loaded; i++) {
        if (!d->facts.given[i] || !d->server->served.v[i].came_bound || mst_hold_of_pod(d, i))
            continue;
        mst_arena_reset(&arena);
        const struct mst_object *pod = mst_facts_object(&d->facts, i);
        if (mst_member_classify(mst_pod_facts(d->syms, &pod->u.pod)) != MST_STATE_LIVE)
            continue;
        const bool stalls = mst_pod_unstarted(d->scenario, pod, &arena).level;
        const bool observed = has_started(d, pod) || pod->u.pod.status.container_statuses.n;
        const uint32_t level = stalls || observed ? level_of(d, pod, &arena) : MST_STALL_NONE;
        const bool is_listed =
            stalls || level == LEVEL_DEVICE ||
            (level >= MST_STALL_FAILED && is_fault_reported(d, i, &gangs, &arena));
        if (!is_listed)
            continue;
        struct mst_hold *hold = mst_hold_for_unstarted(d, i);
        /* The worst pod comes first, since the others may only wait for it. */
        if (level > level_of(d, pod_of(d, hold, 0), &arena)) {
            hold->pods.v[hold->pods.n - 1] = hold->pods.v[0];
            hold->pods.v[0] = i;
        }
    }
    if (gangs.adapters)
        mst_gang_listing_done(&gangs);
    for (uint32_t i = first; i < d->holds.n; i++)
        mst_describe_unstarted(d, &d->holds.v[i], &d->arena);
}
