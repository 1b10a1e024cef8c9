/* Departing pods count neither towards minCount nor as healthy under a disruption budget. */
#include "cluster/budgets.h"
#include "engine_helper.h"
#include "tap.h"

#define ADD(h, ...) host_add(h, (struct host_pod_spec){ __VA_ARGS__ })

static void test_restarted_job_needs_a_new_quorum(struct mst_test *t)
{
    for (int upstream = 0; upstream < 2; upstream++) {
        struct host *h = host_new(upstream);
        host_node(h, "n1", "cpu: 4", NULL);
        host_gang(h, "g", 2, NULL);
        ADD(h, .name = "old-0", .group = "g");
        ADD(h, .name = "old-1", .group = "g");
        host_run(h);
        host_delete(h, "old-0");
        host_delete(h, "old-1");
        ADD(h, .name = "new-0", .group = "g", .cpu = "2");
        ADD(h, .name = "new-1", .group = "g", .cpu = "2");
        host_wait(h, 5);
        t_bool(t, host_saw(h, "bind default/new-0 n1"), upstream);
        host_remove(h, MST_KIND_POD, "old-0");
        host_remove(h, MST_KIND_POD, "old-1");
        host_wait(h, 20);
        t_ok(t, host_saw(h, "bind default/new-0 n1") && host_saw(h, "bind default/new-1 n1"));
        host_free(h);
    }
}

static void test_victim_counts_again_when_spared(struct mst_test *t)
{
    struct host *h = host_new(false);
    h->evictions = HOST_BINDS_HANG;
    host_node(h, "n1", "cpu: 2", NULL);
    host_node(h, "n2", "cpu: 1", NULL);
    host_gang(h, "g", 2, NULL);
    ADD(h, .name = "a", .group = "g", .more = "nodeName: n1");
    ADD(h, .name = "urgent", .cpu = "2", .priority = 9);
    host_run(h);
    t_ok(t, host_saw(h, "evict default/a *"));
    ADD(h, .name = "b", .group = "g");
    host_run(h);
    t_ok(t, !host_saw(h, "bind *"));
    host_remove(h, MST_KIND_POD, "urgent");
    host_answer(h, h->last_eviction, "denied");
    host_run(h);
    t_ok(t, host_saw(h, "bind default/b *"));
    host_free(h);
}

static void test_victim_whose_binding_fails(struct mst_test *t)
{
    struct host *h = host_new(false);
    h->binds = h->evictions = HOST_BINDS_HANG;
    host_node(h, "n1", "cpu: 2", NULL);
    host_gang(h, "g", 1, NULL);
    ADD(h, .name = "a", .group = "g");
    host_run(h);
    ADD(h, .name = "urgent", .cpu = "2", .priority = 9);
    host_run(h);
    host_answer(h, h->last_bind.id, "denied");
    host_forget(h);
    ADD(h, .name = "too-big", .cpu = "5", .group = "g");
    host_node(h, "n2", "cpu: 1", NULL);
    host_wait(h, 20);
    t_ok(t, host_saw(h, "bind default/urgent n1"));
    t_ok(t, !host_saw(h, "bind default/a *"));
    host_answer(h, h->last_eviction, "denied");
    host_run(h);
    t_ok(t, host_saw(h, "bind default/a n2"));
    host_free(h);
}

static void set_budget(struct host *h, int allowed)
{
    host_apply(h, mst_arena_printf(&h->arena,
                                   "apiVersion: policy/v1\nkind: PodDisruptionBudget\n"
                                   "metadata: {name: db, namespace: default}\n"
                                   "spec: {minAvailable: 1, selector: {matchLabels: {app: db}}}\n"
                                   "status: {disruptionsAllowed: %d, currentHealthy: %d}\n",
                                   allowed, allowed + 1)
                      .p);
}

static void add_replica(struct host *h, const char *name)
{
    host_apply(h, mst_arena_printf(&h->arena,
                                   "apiVersion: v1\nkind: Pod\n"
                                   "metadata: {name: %s, namespace: default, labels: {app: db}}\n"
                                   "spec: {nodeName: n1, containers: [{name: c, image: i, "
                                   "resources: {requests: {cpu: 1}}}]}\n",
                                   name)
                      .p);
}

static int64_t allowed(struct host *h)
{
    return mst_engine_cluster(h->engine)->budgets->list.v[0].allowed;
}

/* One of two replicas may be disrupted, and a preemption has just chosen one. */
static struct host *after_first_preemption(enum host_binds evictions)
{
    struct host *h = host_new(false);
    h->evictions = evictions;
    host_node(h, "n1", "cpu: 3", NULL);
    set_budget(h, 1);
    add_replica(h, "db-0");
    add_replica(h, "db-1");
    ADD(h, .name = "batch", .priority = 2, .more = "nodeName: n1");
    ADD(h, .name = "first", .priority = 9);
    host_run(h);
    return h;
}

static void test_budget_is_spent_once(struct mst_test *t)
{
    struct host *h = after_first_preemption(HOST_BINDS_WORK);
    t_ok(t, host_saw(h, "evict default/db-*"));
    host_remove(h, MST_KIND_POD, host_saw(h, "evict default/db-0 *") ? "db-0" : "db-1");
    set_budget(h, 1); /* listed again, unchanged */
    host_wait(h, 5);
    host_forget(h);
    ADD(h, .name = "second", .priority = 9);
    host_run(h);
    t_ok(t, host_saw(h, "evict default/batch *"));
    t_ok(t, !host_saw(h, "evict default/db-*"));
    add_replica(h, "db-2");
    add_replica(h, "db-3");
    t_int(t, allowed(h), 1); /* replacements refund the charge, and no more */
    host_free(h);
}

static void test_charge_is_settled(struct mst_test *t)
{
    struct host *h = after_first_preemption(HOST_BINDS_HANG);
    t_int(t, allowed(h), 0);
    set_budget(h, 2); /* another replica became ready */
    t_int(t, allowed(h), 1);
    set_budget(h, 1); /* the status overtakes the victim's own update */
    t_int(t, allowed(h), 1);
    host_free(h);

    h = after_first_preemption(HOST_BINDS_HANG);
    host_answer(h, h->last_eviction, "denied");
    t_int(t, allowed(h), 1);
    host_free(h);
}

MST_TEST_MAIN(T(test_restarted_job_needs_a_new_quorum), T(test_victim_counts_again_when_spared),
              T(test_victim_whose_binding_fails), T(test_budget_is_spent_once),
              T(test_charge_is_settled))
