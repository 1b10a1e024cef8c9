/*
 * equal_pods.c - see equal_pods.h.
 */
#include "view/equal_pods.h"

#include "api/conditions.h"
#include "controllers/plan.h"
#include "dra/query.h"
#include "explain/explain.h"
#include "manifest/job_names.h"

/* They decide what a pod waits for, but not where it fits, so its class omits them. */
static const char *const queue_labels[] = { "kueue.x-k8s.io/queue-name",
                                            "kueue.x-k8s.io/pod-group-name", "kai.scheduler/queue",
                                            MST_LABEL_QUEUE };

static void add_part(struct mst_buf *key, struct mst_str part)
{
    mst_buf_str(key, part);
    mst_buf_char(key, '\0');
}

/* Without the pod's own "NAMESPACE/NAME". */
static void add_message(struct mst_buf *key, struct mst_str message, struct mst_str ns,
                        struct mst_str name)
{
    MST_AUTO(mst_buf) own = { 0 };
    mst_buf_printf(&own, "\"%.*s/%.*s\"", MST_ARG(ns), MST_ARG(name));
    const char *at = message.n ? memmem(message.p, message.n, own.p, own.n) : NULL;
    if (at) {
        mst_buf_add(key, message.p, (size_t)(at - message.p));
        message = (struct mst_str){ at + own.n, (size_t)(message.p + message.n - at) - own.n };
    }
    add_part(key, message);
}

/* A pod whose claim is missing has a class of its own, because the refusal names the pod. */
static void add_class(const struct mst_cluster *cluster, const struct mst_pod_row *row,
                      const struct mst_pod *pod, struct mst_buf *key)
{
    const struct mst_class *class = mst_cluster_class(cluster, row->class_id);
    const struct mst_str refusal = pod ? mst_devices_refusal(class) : MST_STR_NONE;
    const uint32_t ids[] = { refusal.n ? UINT32_MAX : row->class_id, class->usage, class->volumes };
    mst_buf_add(key, ids, sizeof(ids));
    if (!refusal.n)
        return;
    mst_class_peer_key(class, key);
    add_message(key, refusal, mst_sym_str(cluster->syms, row->ns), row->name);
    for (uint32_t i = 0; i < pod->spec.claims.n; i++) {
        add_part(key, pod->spec.claims.v[i].resource_claim_name);
        add_part(key, pod->spec.claims.v[i].resource_claim_template_name);
    }
}

static void write_key(const struct mst_cluster *cluster, const struct mst_scenario *scenario,
                      const struct mst_pod_row *row, struct mst_buf *key)
{
    const uint32_t ids[] = { row->ns, row->scheduler_name, row->nominated, (uint32_t)row->priority,
                             row->team };
    const struct mst_str ns = mst_sym_str(scenario->syms, row->ns);
    const struct mst_meta *meta = mst_job_pod_named(scenario, ns, row->name);
    const struct mst_pod *pod = (const struct mst_pod *)meta;
    key->n = 0;
    mst_buf_add(key, ids, sizeof(ids));
    add_class(cluster, row, pod, key);
    add_part(key, row->gates);
    if (!meta)
        return;
    const struct mst_condition *said = mst_condition_find(&pod->status.conditions, "PodScheduled");
    add_part(key, mst_job_of_pod(scenario, meta));
    for (size_t i = 0; i < MST_COUNT(queue_labels); i++)
        add_part(key, mst_label_text(scenario->syms, meta, queue_labels[i]));
    add_message(key, said ? said->message : MST_STR_NONE, ns, row->name);
    mst_buf_char(key, meta->resource_version.n ? 's' : 'w');
}

struct mst_equal_pods mst_equal_pods_of(const struct mst_cluster *cluster,
                                        const struct mst_scenario *scenario,
                                        struct mst_arena *arena)
{
    return mst_equal_pods_among(cluster, scenario, NULL, arena);
}

struct mst_equal_pods mst_equal_pods_among(const struct mst_cluster *cluster,
                                           const struct mst_scenario *scenario,
                                           const struct mst_map *names, struct mst_arena *arena)
{
    const uint32_t n = cluster->pods.n;
    const struct mst_equal_pods equal = { cluster, MST_NEW_N(arena, uint32_t, n),
                                          MST_NEW_N(arena, uint32_t, n) };
    MST_AUTO(mst_map) later = { 0 };
    MST_AUTO(mst_buf) key = { 0 };
    for (uint32_t row = n; row-- > 0;) {
        const struct mst_pod_row *pod = &cluster->pods.v[row];
        uint64_t next;
        equal.next[row] = MST_ROW_NONE;
        equal.count[row] = 1;
        if (!pod->live || pod->group != MST_ROW_NONE || !mst_pod_awaits_attempt(pod) ||
            (names && !mst_map_has(names, pod->name)))
            continue;
        write_key(cluster, scenario, pod, &key);
        if (mst_map_get(&later, mst_buf_span(&key), &next)) {
            equal.next[row] = (uint32_t)next;
            equal.count[row] += equal.count[next];
            equal.count[next] = 0;
        }
        mst_map_set(&later, mst_buf_span(&key), row);
    }
    return equal;
}

mst_strs mst_equal_pods_names(const struct mst_equal_pods *equal, uint32_t pod,
                              struct mst_arena *arena)
{
    const uint32_t count = mst_equal_pods_count(equal, pod);
    if (count < 2)
        return (mst_strs){ 0 };
    const mst_strs names = { MST_NEW_N(arena, struct mst_str, count), count };
    for (uint32_t i = 0; i < count; i++, pod = equal->next[pod])
        names.v[i] = equal->cluster->pods.v[pod].name;
    return names;
}

struct mst_str mst_equal_pods_title(struct mst_str job, struct mst_str first, uint32_t count,
                                    struct mst_arena *arena)
{
    return job.n ? mst_arena_printf(arena, "%.*s (%u equal pods)", MST_ARG(job), count)
                 : mst_arena_printf(arena, "%.*s and %u equal pod%s", MST_ARG(first), count - 1,
                                    count == 2 ? "" : "s");
}
