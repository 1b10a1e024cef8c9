/*
 * layer_start.c - the last layer: pods that have a node and do not start.
 *
 * Such pods have a hold beside any other of their job, because they may be why the rest waits.
 */
#include "api/conditions.h"
#include "api/names.h"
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

void mst_describe_unstarted(const struct mst_diagnosis *d, struct mst_hold *hold,
                            struct mst_arena *arena)
{
    static const char *const advice[] = {
        [MST_STALL_WORKING] = "muster does not know when that container will end; see its log",
        [MST_STALL_SILENT] = "muster does not know why, as it sees no Warning that still applies; "
                             "check the node, and whether an image is still being pulled",
        [MST_STALL_FAILED] = "correct what that message names, or stop the job to free what it "
                             "holds; for details",
    };
    const struct mst_object *pod = pod_of(d, hold, 0);
    struct mst_stall stall = mst_pod_stall(d->scenario, pod, arena);
    const struct mst_str node = SYM_STR(d, pod->u.pod.spec.node_name);
    const bool crashes = mst_pod_crashes(d->scenario, pod);
    const char *remedy = advice[stall.level];
    const struct mst_served *host = mst_apiserver_find(d->server, MST_KIND_NODE, MST_STR(""), node);
    const struct mst_condition *ready =
        host ? mst_condition_find(&host->object.u.node.conditions, "Ready") : NULL;
    if (ready && !mst_str_is(ready->status, "True")) {
        const bool fails = stall.level == MST_STALL_FAILED;
        stall = (struct mst_stall){
            MST_STALL_FAILED, MST_STR("node not ready"),
            mst_arena_printf(arena, "that node is not ready%s%s", fails ? "; " : "",
                             fails ? stall.text.p : ""),
            mst_arena_printf(arena, "kubectl describe node/%s",
                             mst_name_ok(MST_NAME_SUBDOMAIN, node) ? node.p : "NAME")
        };
        remedy = "repair that node, or remove it from the cluster; for details";
    }
    MST_AUTO(mst_buf) held = { 0 };
    add_devices(d, hold, &held);
    hold->cause = hold->pods.n == 1
                      ? mst_arena_printf(arena, "pod %.*s has the node %.*s%.*s, but %s: %s",
                                         MST_ARG(pod->u.meta.name), MST_ARG(node), MST_ARG(held),
                                         crashes ? "is failing" : "has not started", stall.text.p)
                      : mst_arena_printf(arena, "%u pods have nodes%.*s, but %s; %.*s on %.*s: %s",
                                         hold->pods.n, MST_ARG(held),
                                         crashes ? "are failing" : "have not started",
                                         MST_ARG(pod->u.meta.name), MST_ARG(node), stall.text.p);
    hold->short_cause =
        mst_evidence_quote(mst_str_of(crashes ? "failing" : "not started"), stall.reason, arena);
    hold->advice = mst_arena_printf(arena, "%s: %s", remedy, stall.command.p);
    hold->passes = stall.level != MST_STALL_FAILED;
}

void mst_find_unstarted(struct mst_diagnosis *d)
{
    const uint32_t first = d->holds.n;
    MST_AUTO(mst_arena) arena = { 0 };
    for (uint32_t i = 0; i < d->facts.loaded; i++) {
        if (!d->facts.given[i] || !d->server->served.v[i].came_bound || mst_hold_of_pod(d, i))
            continue;
        mst_arena_reset(&arena);
        const struct mst_object *pod = mst_facts_object(&d->facts, i);
        const mst_stall_level level = d->options.crashes && mst_pod_crashes(d->scenario, pod)
                                          ? MST_STALL_FAILED
                                          : mst_pod_unstarted(d->scenario, pod, &arena).level;
        if (!level)
            continue;
        struct mst_hold *hold = mst_hold_for_unstarted(d, i);
        /* The worst pod comes first, since the others may only wait for it. */
        if (level > mst_pod_stall(d->scenario, pod_of(d, hold, 0), &arena).level) {
            hold->pods.v[hold->pods.n - 1] = hold->pods.v[0];
            hold->pods.v[0] = i;
        }
    }
    for (uint32_t i = first; i < d->holds.n; i++)
        mst_describe_unstarted(d, &d->holds.v[i], &d->arena);
}
