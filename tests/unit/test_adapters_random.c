/*
 * test_adapters_random.c - seeded changes to foreign gangs. The host checks the engine's invariants
 * after every event.
 */
#include "adapters/adapters.h"
#include "base/rng.h"
#include "foreign_host.h"
#include "tap.h"

#define PICK(rng, array) (array)[mst_rng_below((rng), MST_COUNT(array))]

static void change_pod(struct host *h, struct mst_rng *rng)
{
    static const char *const metas[] = {
        "",
        LABELS(2),
        LABELS(x),
        ROLE("w"),
        ROLE("x"),
        ROLE("w") ", labels: {part: p0}",
        LABELS(3) ", " ROLE("w"),
        SUBGROUP("a"),
        SUBGROUP("b"),
        KAI_POD,
        TASKS("[{\"name\": \"a\", \"minMember\": 1}, {\"name\": \"b\", \"minMember\": 1}]"),
    };
    static const char *const specs[] = { "", "schedulingGroup: {podGroupName: job}",
                                         "priorityClassName: p7", "schedulingGates: [{name: g}]" };
    const char name[] = { (char)('a' + mst_rng_below(rng, 10)), 0 };
    const struct mst_pod_row *p = foreign_row_of(h, name[0]);
    const char *meta = PICK(rng, metas);
    const uint64_t action = mst_rng_below(rng, 4);
    if (!p) {
        foreign_pods(h, name, meta, PICK(rng, specs));
    } else if (p->deleting || action == 0) {
        host_remove(h, MST_KIND_POD, name);
    } else if (action == 1) {
        (mst_rng_below(rng, 2) ? foreign_succeed : host_delete)(h, name);
    } else {
        struct mst_pod *pod = &host_get(h, MST_KIND_POD, name)->u.pod;
        foreign_pods(h, "z", meta, "schedulerName: other");
        pod->meta.labels = host_get(h, MST_KIND_POD, "z")->u.meta.labels;
        pod->meta.annotations = host_get(h, MST_KIND_POD, "z")->u.meta.annotations;
        pod->spec.scheduling_gates.n = 0;
        host_update(h, MST_KIND_POD, name);
    }
}

static void change_group(struct host *h, struct mst_rng *rng)
{
    static const char *const specs[][2] = {
        { VOLCANO, "{minMember: 1}" },
        { VOLCANO, "{minMember: 2}" },
        { VOLCANO, "{minMember: x}" },
        { VOLCANO, "{minMember: 3, minTaskMember: {w: 1, x: 1}}" },
        { VOLCANO, PARTITIONS(0) },
        { VOLCANO, PARTITIONS(2) },
        { KAI, "{minMember: 2}" },
        { KAI, "{subGroups: [{name: a, minMember: 1}, {name: b}]}" },
        { KAI, "{subGroups: [{name: b, parent: a, minMember: 1}, {name: a}]}" },
        { KAI, "{minSubGroup: 1, subGroups: [{name: a, minMember: 2}, {name: b, "
               "topologyConstraint: {requiredTopologyLevel: rack}}]}" },
    };
    const char *const *spec = PICK(rng, specs);
    foreign_group(h, spec[0], spec[1]);
}

static void test_seeded_changes_leave_nothing_behind(struct mst_test *t)
{
    for (uint64_t seed = 1; seed <= 100; seed++) {
        struct mst_rng rng;
        struct host *h = foreign_cluster(2);
        const struct mst_cluster *c = mst_engine_cluster(h->engine);
        mst_rng_init(&rng, seed);
        foreign_node(h, "n1", 2);
        foreign_group(h, VOLCANO, "{}");
        foreign_group(h, KAI, "{}");
        host_gang(h, "job", 0, "");
        for (int step = 0; step < 80; step++) {
            (mst_rng_below(&rng, 5) ? change_pod : change_group)(h, &rng);
            h->binds = mst_rng_below(&rng, 6) ? HOST_BINDS_WORK : HOST_BINDS_HANG;
            if (mst_rng_below(&rng, 2))
                (void)foreign_after(h, (int)mst_rng_below(&rng, 8));
            if (h->last_bind.id && !mst_rng_below(&rng, 4))
                host_answer(h, h->last_bind.id, "refused");
        }
        t_int(t, host_count(h, "should have the same"), 0);
        t_int(t, host_count(h, "\ngroup default/kai") + host_count(h, "\nevent default/labels"), 0);
        for (int letter = 'a'; letter < 'z'; letter++)
            if (foreign_row_of(h, (char)letter))
                host_remove(h, MST_KIND_POD, TEXT(h, "%c", letter));
        host_remove(h, MST_KIND_VOLCANO_GROUP, "g");
        host_remove(h, MST_KIND_KAI_GROUP, "g");
        host_remove(h, MST_KIND_POD_GROUP, "job");
        host_run(h);
        t_int(t, c->free_groups.n, c->groups.n);
        host_free(h);
    }
}

/* Release, reservations and requests, whose writes must all name real objects. */
static void test_seeded_lifecycles(struct mst_test *t)
{
    int released = 0, reserved = 0;
    for (uint64_t seed = 1; seed <= 60; seed++) {
        struct mst_rng rng;
        struct host *h = host_with(
            false,
            CONFIG
            "profiles: [{pluginConfig: [{name: GangScheduling, args: {reserveAfter: 1s, "
            "releaseBrokenAfter: 1s, provisioningClassName: c, placeholders: WithinQuota}}]}]",
            NULL);
        mst_rng_init(&rng, seed);
        foreign_node(h, "n0", 6);
        foreign_group(h, VOLCANO, "{}");
        foreign_group(h, KAI, "{}");
        host_gang(h, "job", 0, "");
        for (int step = 0; step < 80; step++) {
            (mst_rng_below(&rng, 5) ? change_pod : change_group)(h, &rng);
            if (!mst_rng_below(&rng, 20))
                host_restart(h);
            if (!mst_rng_below(&rng, 3))
                (void)foreign_after(h, (int)mst_rng_below(&rng, 40));
        }
        released += host_count(h, "GangReleased");
        reserved += host_count(h, "Reserved:");
        for (uint32_t i = 0; i < MST_ADAPTER_COUNT; i++)
            t_int(t,
                  host_count(h, TEXT(h, "\ngroup default/%s:", mst_adapter_name(i))) +
                      host_count(h, TEXT(h, "\nevict default/%s:", mst_adapter_name(i))),
                  0);
        host_free(h);
    }
    t_ok(t, released > 0 && reserved > 0);
}

enum { SEEDED_PLACEHOLDERS_MAX = 5 };

static void change_application(struct host *h, struct mst_rng *rng)
{
    const char name[] = { (char)('a' + mst_rng_below(rng, 10)), 0 };
    const int app = (int)mst_rng_below(rng, 3), workers = 1 + (int)mst_rng_below(rng, 4);
    const char *metas[] = {
        "",
        TEXT(h,
             "labels: {applicationId: a%d}, annotations: {yunikorn.apache.org/task-group-name: w}",
             app),
        TEXT(h, DRIVER("a%d", "%d", ""), app, workers),
    };
    if (foreign_row_of(h, name[0]))
        host_remove(h, MST_KIND_POD, name);
    else
        foreign_pods(h, name, PICK(rng, metas),
                     mst_rng_below(rng, 4) ? "" : "priorityClassName: p7");
}

/* Every pod and placeholder requests one CPU. */
static void test_seeded_placeholders_stay_within_quota(struct mst_test *t)
{
    int held = 0, refused = 0;
    for (uint64_t seed = 1; seed <= 60; seed++) {
        struct mst_rng rng;
        struct host *h = foreign_cluster_with(6, "placeholders: WithinQuota, maxPlaceholders: 20");
        int quota = 8;
        mst_rng_init(&rng, seed);
        foreign_quota(h, "hard: {cpu: 8}");
        for (int step = 0; step < 60; step++) {
            if (!mst_rng_below(&rng, 10)) {
                quota = 2 + (int)mst_rng_below(&rng, 12);
                foreign_quota(h, TEXT(h, "hard: {cpu: %d}", quota));
            }
            change_application(h, &rng);
            if (!mst_rng_below(&rng, 20))
                host_restart(h);
            if (mst_rng_below(&rng, 2))
                continue;
            (void)foreign_after(h, 1);
            int pods = 0;
            for (int letter = 'a'; letter < 'z'; letter++)
                pods += foreign_row_of(h, (char)letter) != NULL;
            const int placeholders = foreign_placeholders(h);
            t_ok(t, placeholders <= MST_MIN(SEEDED_PLACEHOLDERS_MAX, MST_MAX(quota - pods, 0)));
            held += placeholders;
        }
        refused += host_count(h, "PlaceholdersRefused");
        host_free(h);
    }
    t_ok(t, held > 0 && refused > 0);
}

MST_TEST_MAIN(T(test_seeded_changes_leave_nothing_behind), T(test_seeded_lifecycles),
              T(test_seeded_placeholders_stay_within_quota))
