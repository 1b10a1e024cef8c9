/* Reserve and PreBind with ResourceClaims: the gang barrier, failed writes, a lagging watch. */
#include "engine_helper.h"
#include "tap.h"

#define DRA(kind, name)                                                                            \
    "---\napiVersion: resource.k8s.io/v1\nkind: " kind "\nmetadata: {name: " name "}\n"
#define CLAIM(name)                                                                                \
    DRA("ResourceClaim", name)                                                                     \
    "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}}\n"
#define USES(claim) "resourceClaims: [{name: d, resourceClaimName: " claim "}]"
#define MOUNTS "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]"

static void add_cluster(struct host *h)
{
    host_node(h, "n1", "cpu: 8", NULL);
    host_apply(h, DRA("DeviceClass", "gpu"));
    host_apply(h, DRA("ResourceSlice",
                      "s") "spec: {driver: d.io, nodeName: n1, pool: {name: p, resourceSliceCount: "
                           "1}, devices: [{name: d0}, {name: d1}]}\n");
    host_apply(h, CLAIM("a") CLAIM("b") CLAIM("c"));
    host_apply(h, "kind: StorageClass\napiVersion: storage.k8s.io/v1\nmetadata: {name: late}\n"
                  "provisioner: d\nvolumeBindingMode: WaitForFirstConsumer\n---\n"
                  "kind: PersistentVolumeClaim\napiVersion: v1\nmetadata: {name: data}\n"
                  "spec: {storageClassName: late}\n");
}

/* Of the latest step; an id of 0 if there is none. */
static struct mst_effect write_of(const struct host *h, const char *name)
{
    for (uint32_t i = 0; i < h->out.list.n; i++)
        if (h->out.list.v[i].kind == MST_EFFECT_WRITE && mst_str_is(h->out.list.v[i].name, name))
            return h->out.list.v[i];
    return (struct mst_effect){ 0 };
}

/* A gang of the pods a and b, whose claim writes are unanswered. */
static struct host *gang_in_pre_bind(int min_count, const char *spec_of_b, uint64_t ids[2])
{
    struct host *h = host_new(false);
    add_cluster(h);
    host_add(h, (struct host_pod_spec){ .name = "a", .group = "g", .more = USES("a") });
    host_add(h, (struct host_pod_spec){ .name = "b", .group = "g", .more = spec_of_b });
    host_gang(h, "g", min_count, NULL);
    (void)host_step(h);
    ids[0] = write_of(h, "a").id;
    ids[1] = write_of(h, "b").id;
    mst_assert(ids[0] && ids[1]);
    return h;
}

static void test_gang_waits_for_claims_but_not_volumes(struct mst_test *t)
{
    uint64_t ids[2];
    struct host *h = gang_in_pre_bind(2, USES("b") ", " MOUNTS, ids);
    t_ok(t, host_saw(h, "update data"));
    host_answer(h, ids[0], NULL);
    host_run(h);
    t_ok(t, !host_saw(h, "bind *"));
    host_answer(h, ids[1], NULL);
    host_run(h);
    t_ok(t, host_saw(h, "bind default/a n1") && !host_saw(h, "bind default/b n1"));
    host_free(h);
}

static void test_failed_write_aborts_gang_below_minimum(struct mst_test *t)
{
    for (int min_count = 1; min_count <= 2; min_count++) {
        uint64_t ids[2];
        struct host *h = gang_in_pre_bind(min_count, USES("b"), ids);
        host_answer_call(h, ids[0], "7");
        host_answer(h, ids[1], "refused");
        (void)host_step(h);
        t_bool(t, host_saw(h, "bind default/a n1"), min_count == 1);
        const struct mst_effect release = write_of(h, "a");
        t_bool(t, release.id && strstr(release.write.json.body.p, "\"allocation\":null"),
               min_count == 2);
        t_ok(t, host_saw(h, "pod default/b SchedulerError: running PreBind plugin "
                            "\"DynamicResources\": refused*"));
        host_free(h);
    }
}

static void test_replacement_keeps_its_node_after_a_refused_write(struct mst_test *t)
{
    struct host *h = host_new(false);
    add_cluster(h);
    host_add(h, (struct host_pod_spec){ .name = "a", .group = "g", .cpu = "4" });
    host_add(h, (struct host_pod_spec){ .name = "lost", .group = "g", .cpu = "4" });
    host_gang(h, "g", 2, nullptr);
    host_run(h);
    host_wait(h, 600);
    host_add(h, (struct host_pod_spec){ .name = "other", .cpu = "4" });
    host_run(h);
    host_remove(h, MST_KIND_POD, "lost");
    host_run(h);
    host_add(h, (struct host_pod_spec){ .name = "b", .group = "g", .cpu = "4", .more = USES("b") });
    for (int writes = 0, seconds = 0; writes < 2 && seconds < 30;) {
        if (!host_step(h)) {
            h->now += MST_NS_PER_S;
            seconds++;
        }
        if (write_of(h, "b").id)
            host_answer(h, write_of(h, "b").id, writes++ ? nullptr : "refused");
    }
    host_run(h);
    t_ok(t, host_saw(h, "bind default/b n1") && !host_saw(h, "bind default/other *"));
    host_free(h);
}

static void test_loss_during_pre_bind_binds_nobody(struct mst_test *t)
{
    static const mst_kind kinds[] = { MST_KIND_POD, MST_KIND_RESOURCE_CLAIM, MST_KIND_NODE };
    for (size_t i = 0; i < MST_COUNT(kinds); i++) {
        uint64_t ids[2];
        struct host *h = gang_in_pre_bind(2, USES("b"), ids);
        t_case(t, mst_kind_name(kinds[i]));
        host_answer(h, ids[1], NULL);
        host_remove(h, kinds[i], kinds[i] == MST_KIND_NODE ? "n1" : "b");
        host_answer(h, ids[0], NULL);
        host_run(h);
        t_ok(t, !host_saw(h, "bind *"));
        host_free(h);
    }
}

static void test_gang_that_falls_short_binds_nobody(struct mst_test *t)
{
    static const char *const cases[] = { "member terminates", "minimum raised", "group deleted" };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        uint64_t ids[2];
        struct host *h = gang_in_pre_bind(2, USES("b"), ids);
        t_case(t, cases[i]);
        if (i == 0)
            host_delete(h, "b");
        else if (i == 1)
            host_gang(h, "g", 3, NULL);
        else
            host_remove(h, MST_KIND_POD_GROUP, "g");
        host_answer(h, ids[0], NULL);
        host_answer(h, ids[1], NULL);
        host_run(h);
        t_ok(t, !host_saw(h, "bind *"));
        host_free(h);
    }
}

static void test_later_member_waits_for_the_minimum(struct mst_test *t)
{
    for (int i = 0; i < 4; i++) {
        const int min_count = 1 + i % 2;
        const bool claim = i / 2;
        struct host *h = host_new(false);
        add_cluster(h);
        host_add(h, (struct host_pod_spec){ .name = "a", .group = "g", .more = USES("a") });
        host_add(h, (struct host_pod_spec){ .name = "b", .group = "g" });
        host_gang(h, "g", min_count, NULL);
        (void)host_step(h);
        const uint64_t id = write_of(h, "a").id;
        host_add(h, (struct host_pod_spec){
                        .name = "c", .group = "g", .more = claim ? USES("c") : NULL });
        (void)host_step(h);
        if (claim)
            host_answer(h, write_of(h, "c").id, NULL);
        host_run(h);
        t_bool(t, host_saw(h, "bind default/c n1"), min_count == 1);
        host_answer(h, id, NULL);
        host_run(h);
        t_ok(t, host_saw(h, "bind default/a n1") && host_saw(h, "bind default/c n1"));
        host_free(h);
    }
}

static void test_member_without_claims_loses_its_node(struct mst_test *t)
{
    struct host *h = host_new(false);
    add_cluster(h);
    host_node(h, "n2", "cpu: 32", NULL);
    host_add(h, (struct host_pod_spec){ .name = "a", .group = "g", .more = USES("a") });
    host_add(h, (struct host_pod_spec){ .name = "b", .group = "g", .cpu = "16" });
    host_gang(h, "g", 1, NULL);
    (void)host_step(h);
    const uint64_t id = write_of(h, "a").id;
    host_remove(h, MST_KIND_NODE, "n2");
    host_answer(h, id, NULL);
    host_run(h);
    t_ok(t, host_saw(h, "bind default/a n1") && !host_saw(h, "bind default/b *"));
    host_free(h);
}

/* Failed bindings have left the claim reserved for x and y, and x no longer fits. */
static void test_shared_claim_is_not_kept_by_pending_pods(struct mst_test *t)
{
    for (int y_runs = 0; y_runs < 2; y_runs++) {
        struct host *h = host_new(false);
        add_cluster(h);
        host_apply(h, CLAIM("a") "status: {allocation: {devices: {results: [{request: r, driver: "
                                 "d.io, pool: p, device: d0}]}}, reservedFor: [{resource: pods, "
                                 "name: x, uid: x}, {resource: pods, name: 'y', uid: 'y'}]}\n");
        for (const char *name = "xy"; *name; name++)
            host_apply(h,
                       mst_arena_printf(&h->arena,
                                        "{apiVersion: v1, kind: Pod, metadata: {name: '%c', uid: "
                                        "'%c'}, spec: {%s, " USES("a") ", containers: [{name: "
                                                                       "c, image: i}]}}",
                                        *name, *name,
                                        *name == 'y' && y_runs ? "nodeName: n1"
                                                               : "nodeSelector: {no: such}")
                           .p);
        (void)host_step(h);
        const struct mst_effect write = write_of(h, "a");
        t_ok(t, write.id && strstr(write.write.json.body.p, "\"x\""));
        t_bool(t, write.id && strstr(write.write.json.body.p, "\"allocation\":null"), !y_runs);
        host_free(h);
    }
}

#define ALLOCATED(results)                                                                         \
    "status: {allocation: {devices: {results: [" results "]}}, reservedFor: [{resource: pods, "    \
    "name: v, uid: v}]}\n"
#define RESULT(device) "{request: r, driver: d.io, pool: p, device: " device "},"

/* The claim is deallocated while its reservation for `first` is in flight. */
static void test_dry_run_leaves_no_allocation(struct mst_test *t)
{
    struct host *h = host_new(false);
    add_cluster(h);
    host_apply(h,
               CLAIM("a") ALLOCATED(RESULT("d9")) CLAIM("b") ALLOCATED(RESULT("d0") RESULT("d1")));
    host_apply(
        h, "{apiVersion: v1, kind: Pod, metadata: {name: v, uid: v}, spec: {nodeName: n1, " USES(
               "b") ", containers: [{name: c, image: i}]}}");
    host_add(h, (struct host_pod_spec){ .name = "first", .priority = 9, .more = USES("a") });
    host_run(h);
    host_apply(h, CLAIM("a"));
    host_forget(h);
    host_gang(h, "g", 1, "priorityClassName: p9");
    host_add(h, (struct host_pod_spec){
                    .name = "second", .group = "g", .priority = 9, .more = USES("a") });
    host_run(h);
    t_ok(t, host_saw(h, "evict default/v*"));
    host_add(h, (struct host_pod_spec){ .name = "third", .priority = 9, .more = USES("a") });
    host_run(h);
    t_ok(t, !host_saw(h, "update a"));
    host_free(h);
}

static void test_devices_stay_taken_until_the_watch_catches_up(struct mst_test *t)
{
    uint64_t ids[2];
    struct host *h = gang_in_pre_bind(2, USES("b"), ids);
    host_answer_call(h, ids[0], "7"); /* the new resourceVersion */
    host_answer_call(h, ids[1], "8");
    host_run(h);
    host_remove(h, MST_KIND_POD, "a");
    host_add(h, (struct host_pod_spec){ .name = "c", .more = USES("c") });
    host_apply(h, CLAIM("a, resourceVersion: '6'"));
    host_wait(h, 20);
    t_ok(t, !host_saw(h, "update c"));
    host_apply(h, CLAIM("a, resourceVersion: '9'"));
    host_wait(h, 20);
    t_ok(t, host_saw(h, "update c"));
    host_free(h);
}

static void test_failing_reserve_releases_earlier_plugins(struct mst_test *t)
{
    struct host *h =
        host_with(false,
                  "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
                  "profiles: [{plugins: {filter: {disabled: [{name: DynamicResources}]}}}]\n",
                  NULL);
    add_cluster(h);
    host_apply(
        h, DRA("ResourceSlice",
               "s") "spec: {driver: d.io, nodeName: n1, pool: {name: p, resourceSliceCount: 1}}\n");
    host_add(h, (struct host_pod_spec){ .name = "a", .more = USES("a") ", " MOUNTS });
    host_run(h);
    t_ok(t, host_saw(h, "pod default/a Unschedulable: *") && !host_saw(h, "update *"));
    host_node(h, "n2", "cpu: 32", NULL);
    host_add(h, (struct host_pod_spec){ .name = "b", .cpu = "16", .more = MOUNTS });
    host_run(h);
    t_ok(t, host_saw(h, "pod default/b nominated [n2]")); /* the volume is not tied to n1 */
    host_free(h);
}

MST_TEST_MAIN(T(test_gang_waits_for_claims_but_not_volumes),
              T(test_failed_write_aborts_gang_below_minimum),
              T(test_replacement_keeps_its_node_after_a_refused_write),
              T(test_loss_during_pre_bind_binds_nobody), T(test_gang_that_falls_short_binds_nobody),
              T(test_later_member_waits_for_the_minimum),
              T(test_member_without_claims_loses_its_node),
              T(test_shared_claim_is_not_kept_by_pending_pods),
              T(test_dry_run_leaves_no_allocation),
              T(test_devices_stay_taken_until_the_watch_catches_up),
              T(test_failing_reserve_releases_earlier_plugins))
