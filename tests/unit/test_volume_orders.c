/* A gang whose members share a new volume: the order, the wait, and the ways in which it ends. */
#include "engine_helper.h"
#include "tap.h"

#define MOUNTS(claim) "volumes: [{name: v, persistentVolumeClaim: {claimName: " claim "}}]"
#define WAITING "Unschedulable: waiting for the volume of persistentvolumeclaim \"c\""
#define HOLD_S 1800
#define OVERDUE "the volume of persistentvolumeclaim \"c\" is overdue"
#define ANYWHERE ""
#define IN_ZONE(zone)                                                                              \
    ", nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: "                   \
    "topology.kubernetes.io/zone, operator: In, values: [" zone "]}]}]}}"

/* The claim c. Each text may be empty. */
struct claim {
    const char *mode, *selected, *order;
    bool bound;
    int version;
    const char *refusal; /* of every write; NULL: they work */
};

static struct claim claim;

static void send_claim(struct host *h)
{
    MST_AUTO(mst_buf) notes = { 0 };
    mst_buf_text(&notes, claim.bound ? "pv.kubernetes.io/bind-completed: 'yes'" : "a: b");
    if (*claim.selected)
        mst_buf_printf(&notes, ", volume.kubernetes.io/selected-node: %s", claim.selected);
    if (*claim.order)
        mst_buf_printf(&notes, ", scheduling.muster/volume-ordered: '%s'", claim.order);
    host_apply(h, mst_arena_printf(&h->arena,
                                   "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: "
                                   "c, namespace: default, resourceVersion: '%d', annotations: "
                                   "{%.*s}}\nspec: {storageClassName: late, accessModes: [%s]%s}\n",
                                   ++claim.version, MST_ARG(mst_buf_span(&notes)), claim.mode,
                                   claim.bound ? ", volumeName: v" : "")
                      .p);
}

static void write_claim(struct host *h, const struct mst_effect *e)
{
    if (!claim.refusal) {
        claim.selected = mst_arena_str(&h->arena, e->write.pvc.node).p;
        if (e->write.pvc.order.n)
            claim.order = mst_arena_str(&h->arena, e->write.pvc.order).p;
        send_claim(h);
    }
    host_answer(h, e->id, claim.refusal);
}

static void send_volume(struct host *h, const char *reach)
{
    host_apply(h, mst_arena_printf(&h->arena,
                                   "apiVersion: v1\nkind: PersistentVolume\nmetadata: {name: v}\n"
                                   "spec: {storageClassName: late, nfs: {path: /}%s}\n",
                                   reach)
                      .p);
}

static void provision(struct host *h, const char *reach)
{
    send_volume(h, reach);
    claim.bound = true;
    send_claim(h);
    host_run(h);
}

/* Each letter is the zone of one node, which has 4 CPUs. */
static struct host *world_of(bool upstream, const char *zones, const char *mode)
{
    struct host *h = host_with(upstream, NULL, "GenericWorkload=true");
    h->write = write_claim;
    for (int i = 0; zones[i]; i++)
        host_apply(h, mst_arena_printf(&h->arena,
                                       "apiVersion: v1\nkind: Node\nmetadata: {name: n%d, labels: "
                                       "{topology.kubernetes.io/zone: %c}}\n"
                                       "status: {allocatable: {pods: 9, cpu: 4}}\n",
                                       i, zones[i])
                          .p);
    host_apply(h, "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {name: late}\n"
                  "provisioner: d\nvolumeBindingMode: WaitForFirstConsumer\n");
    claim = (struct claim){ .mode = mode, .selected = "", .order = "" };
    send_claim(h);
    return h;
}

static struct host *world(const char *zones)
{
    return world_of(false, zones, "ReadWriteMany");
}

static void add_gang(struct host *h, const char *name, int size, const char *cpu, int priority)
{
    host_gang(h, name, size, priority ? "priorityClassName: p7" : NULL);
    for (int i = 0; i < size; i++)
        host_add(h, (struct host_pod_spec){ mst_arena_printf(&h->arena, "%s%d", name, i).p, cpu,
                                            name, MOUNTS("c"), .priority = priority });
    host_run(h);
}

static void add_pod(struct host *h, const char *name)
{
    host_add(h, (struct host_pod_spec){ name, .cpu = "4" });
    host_run(h);
}

static uint32_t nominated(struct host *h)
{
    return mst_engine_cluster(h->engine)->nominated_pod_count;
}

static void test_nobody_is_bound_before_the_volume(struct mst_test *t)
{
    struct host *h = world("aaa");
    add_gang(h, "g", 3, "4", 0);
    t_int(t, host_count(h, "update c"), 1);
    t_int(t, host_count(h, "pod default/g0 " WAITING), 1);
    add_pod(h, "rival");
    host_wait(h, HOLD_S - 10);
    t_int(t, host_count(h, "bind "), 0);
    t_int(t, host_count(h, "update c"), 1);
    t_int(t, host_count(h, "group default/g True"), 0);
    provision(h, ANYWHERE);
    t_int(t, host_count(h, "bind default/g"), 3);
    t_int(t, host_count(h, "bind default/rival"), 0);
    host_free(h);
}

static void test_explain_names_the_claim(struct mst_test *t)
{
    struct host *h = world("aaa");
    MST_AUTO(mst_effects) calls = { 0 };
    struct mst_explanation e;
    add_gang(h, "g", 3, "4", 0);
    const struct mst_ref gang = { MST_ENTITY_GROUP, host_group(h, "g") };
    t_ok(t, mst_explain(h->engine, gang, h->now, &h->arena, &e, &calls));
    t_ok(t, !e.feasible && mst_str_contains(e.cause, "volume of persistentvolumeclaim \"c\""));
    host_wait(h, HOLD_S + 1);
    t_ok(t, mst_explain(h->engine, gang, h->now, &h->arena, &e, &calls));
    t_ok(t, !e.feasible && mst_str_contains(e.cause, "PersistentVolumeClaim c is overdue"));
    host_free(h);
}

static void test_claim_arrives_before_its_volume(struct mst_test *t)
{
    struct host *h = world("aaa");
    add_gang(h, "g", 3, "4", 0);
    add_pod(h, "rival");
    claim.bound = true;
    send_claim(h);
    host_wait(h, 20);
    t_int(t, host_count(h, "bind "), 0);
    send_volume(h, ANYWHERE);
    host_run(h);
    t_int(t, host_count(h, "bind default/g"), 3);
    host_free(h);
}

static void test_volume_reaches_too_few_nodes(struct mst_test *t)
{
    struct host *h = world("aab");
    add_gang(h, "g", 3, "4", 0);
    add_pod(h, "rival");
    provision(h, IN_ZONE("a"));
    host_wait(h, 2);
    t_int(t, host_count(h, "bind default/g"), 0);
    t_int(t, host_count(h, "bind default/rival"), 1);
    host_free(h);
}

static void test_gang_follows_its_volume_to_the_larger_zone(struct mst_test *t)
{
    struct host *h = world("abbb");
    add_gang(h, "g", 3, "4", 0);
    t_int(t, host_count(h, "nominated [n0]"), 1);
    t_ok(t, strcmp(claim.selected, "n0") != 0);
    provision(h, IN_ZONE("b"));
    t_int(t, host_count(h, "bind default/g"), 3);
    t_int(t, host_count(h, " n0\n"), 0);
    host_free(h);
}

static void test_gang_that_fits_one_node_orders_for_that(struct mst_test *t)
{
    struct host *h = world("abc");
    host_add(h, (struct host_pod_spec){ "left", "3", .more = "nodeName: n0" });
    host_add(h, (struct host_pod_spec){ "right", "3", .more = "nodeName: n2" });
    add_gang(h, "g", 3, "1", 0);
    t_int(t, host_count(h, "nominated [n1]"), 3);
    provision(h, IN_ZONE("b"));
    t_int(t, host_count(h, "bind default/g"), 3);
    host_free(h);
}

static void test_overdue_volume_holds_nothing_ever_again(struct mst_test *t)
{
    struct host *h = world("aaa");
    add_gang(h, "g", 3, "4", 7);
    add_pod(h, "small");
    host_wait(h, 300);
    host_restart(h);
    host_wait(h, HOLD_S - 302);
    t_int(t, host_count(h, "bind "), 0);
    host_wait(h, 4);
    t_int(t, host_count(h, "bind default/small"), 1);
    t_ok(t, host_count(h, OVERDUE) > 0);
    host_forget(h);
    host_restart(h);
    add_gang(h, "again", 3, "4", 7);
    host_wait(h, 3600);
    add_pod(h, "later");
    t_int(t, host_count(h, "bind default/later"), 1);
    t_int(t, host_count(h, "evict ") + host_count(h, "update c") + host_count(h, "nominated"), 0);
    provision(h, ANYWHERE);
    t_int(t, host_count(h, "evict "), 2);
    host_free(h);
}

static void test_gang_keeps_what_it_has_cleared(struct mst_test *t)
{
    struct host *h = world("aa");
    add_pod(h, "victim");
    add_gang(h, "g", 2, "4", 7);
    t_int(t, host_count(h, "evict default/victim"), 1);
    t_int(t, host_count(h, "update c"), 0);
    host_remove(h, MST_KIND_POD, "victim");
    add_pod(h, "replacement");
    host_wait(h, 200);
    host_restart(h);
    host_wait(h, 200);
    provision(h, ANYWHERE);
    t_int(t, host_count(h, "bind default/g"), 2);
    t_int(t, host_count(h, "bind default/replacement"), 0);
    t_int(t, host_count(h, "evict "), 1);
    host_free(h);
}

static void test_gang_keeps_what_it_has_reserved(struct mst_test *t)
{
    struct host *h = world("aa");
    host_add(h, (struct host_pod_spec){ "old", "4", .more = "activeDeadlineSeconds: 900" });
    host_run(h);
    add_gang(h, "g", 2, "4", 0);
    host_wait(h, 600);
    add_pod(h, "later");
    t_int(t, host_count(h, "bind default/later") + host_count(h, "update c"), 0);
    host_remove(h, MST_KIND_POD, "old");
    host_wait(h, 500);
    t_int(t, host_count(h, "update c"), 1);
    provision(h, ANYWHERE);
    t_int(t, host_count(h, "bind default/g"), 2);
    t_int(t, host_count(h, "bind default/later"), 0);
    host_free(h);
}

static void test_refused_order_is_repeated_without_a_new_hold(struct mst_test *t)
{
    struct host *h = world("aaa");
    add_gang(h, "g", 3, "4", 0);
    const char *first = claim.order;
    for (int s = 0; s < 3600; s += 5) {
        if (*claim.selected) {
            claim.selected = "";
            send_claim(h);
        }
        host_wait(h, 5);
        t_int(t, nominated(h), s + 5 < HOLD_S ? 3 : 0);
    }
    /* After 0, 10, 20, 40, 80, 160, 320 and 640 s, and then every 600 s. */
    t_int(t, host_count(h, "update c"), 12);
    t_ok(t, strcmp(claim.order, first) == 0);
    host_restart(h);
    host_run(h);
    t_ok(t, *claim.selected && !nominated(h));
    provision(h, ANYWHERE);
    t_int(t, host_count(h, "bind default/g"), 3);
    host_free(h);
}

static void test_overdue_order_for_a_deleted_node_is_made_anew(struct mst_test *t)
{
    struct host *h = world("aaaa");
    add_gang(h, "g", 3, "4", 0);
    host_wait(h, HOLD_S + 100);
    const char *gone = claim.selected;
    host_remove(h, MST_KIND_NODE, gone);
    claim.selected = "";
    send_claim(h);
    host_wait(h, 2);
    t_ok(t, *claim.selected && strcmp(claim.selected, gone) != 0);
    t_int(t, nominated(h), 3);
    host_free(h);
}

static void test_refused_write_is_reported_and_holds_no_longer(struct mst_test *t)
{
    struct host *h = world("aaa");
    claim.refusal = "a webhook said no";
    add_gang(h, "g", 3, "4", 0);
    host_wait(h, 20);
    t_ok(t, host_count(h, "the claim cannot be updated: a webhook said no") > 0);
    host_wait(h, HOLD_S - 10);
    t_int(t, nominated(h), 0);
    claim.refusal = NULL;
    host_wait(h, 600);
    t_ok(t, *claim.selected && !nominated(h));
    host_free(h);
}

static void test_edits_of_the_annotation_extend_no_hold(struct mst_test *t)
{
    static const char *const edits[] = { "", "nonsense", "2200-01-01T00:00:00Z n0" };
    for (size_t i = 0; i < MST_COUNT(edits); i++) {
        struct host *h = world("aaa");
        claim.order = edits[i];
        send_claim(h);
        add_gang(h, "g", 3, "4", 0);
        host_wait(h, HOLD_S - 100);
        t_int(t, nominated(h), 3);
        claim.order = edits[i];
        send_claim(h);
        host_wait(h, 102);
        t_int(t, nominated(h), 0);
        host_free(h);
    }
}

static void test_deleted_claim_ends_the_hold(struct mst_test *t)
{
    struct host *h = world("aaa");
    add_gang(h, "g", 3, "4", 0);
    host_wait(h, 100);
    host_remove(h, MST_KIND_PVC, "c");
    host_run(h);
    t_int(t, nominated(h), 0);
    host_free(h);
}

static void test_disk_keeps_its_gang_on_one_node(struct mst_test *t)
{
    struct host *h = world_of(false, "aaa", "ReadWriteOnce");
    add_gang(h, "g", 3, "1", 0);
    t_ok(t, *claim.selected && !*claim.order);
    provision(h, ANYWHERE);
    host_wait(h, 2);
    t_int(t, host_count(h, "bind default/g"), 3);
    t_int(t, host_count(h, mst_arena_printf(&h->arena, "to %s\n", claim.selected).p), 3);
    host_free(h);
}

static void test_profile_upstream_orders_nothing(struct mst_test *t)
{
    struct host *h = world_of(true, "aaa", "ReadWriteMany");
    add_gang(h, "g", 3, "4", 0);
    t_ok(t, host_count(h, "try default/g ") > 0);
    t_int(t, host_count(h, "update c"), 0);
    host_free(h);
}

MST_TEST_MAIN(T(test_nobody_is_bound_before_the_volume), T(test_explain_names_the_claim),
              T(test_claim_arrives_before_its_volume), T(test_volume_reaches_too_few_nodes),
              T(test_gang_follows_its_volume_to_the_larger_zone),
              T(test_gang_that_fits_one_node_orders_for_that),
              T(test_overdue_volume_holds_nothing_ever_again),
              T(test_gang_keeps_what_it_has_cleared), T(test_gang_keeps_what_it_has_reserved),
              T(test_refused_order_is_repeated_without_a_new_hold),
              T(test_overdue_order_for_a_deleted_node_is_made_anew),
              T(test_refused_write_is_reported_and_holds_no_longer),
              T(test_edits_of_the_annotation_extend_no_hold), T(test_deleted_claim_ends_the_hold),
              T(test_disk_keeps_its_gang_on_one_node), T(test_profile_upstream_orders_nothing))
