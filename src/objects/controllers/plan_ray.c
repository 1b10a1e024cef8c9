/*
 * plan_ray.c - RayCluster, and RayJob and RayService, which create one.
 *
 * KubeRay's batch scheduler is a flag of the operator. It is recognised by the labels that only
 * that scheduler reads.
 *
 * Source: KubeRay v1.8.0; the podgrouper of KAI v0.16.
 */
#include "adapters/inference.h"
#include "api/unmodelled.h"
#include "controllers/plan_internal.h"

#define RAY_LABELS                                                                                 \
    "ray.io/cluster={name},ray.io/group={role},ray.io/identifier={id},ray.io/is-ray-node=yes,"     \
    "app.kubernetes.io/created-by=kuberay-operator,app.kubernetes.io/name=kuberay,"                \
    "ray.io/node-type={type}"
#define REPLICA_INDEX "ray.io/worker-group-replica-index"
#define REPLICA_NAME "ray.io/worker-group-replica-name"
#define VOLCANO_QUEUE MST_VOLCANO_PREFIX "queue-name"
#define VOLCANO_MODE MST_VOLCANO_PREFIX "network-topology-mode"
#define VOLCANO_TIER MST_VOLCANO_PREFIX "network-topology-highest-tier-allowed"
#define SUBMITTER MST_CONTAINER("ray-job-submitter", "500m", "200Mi", "1", "1Gi")

enum { NAME_BASE_MAX = 50, SUBMITTER_RETRIES = 2 };

/* The head or a worker group. Element i describes set i of the plan. */
struct ray_group {
    struct mst_str name;
    uint32_t replicas, least, hosts;
};

struct ray_cluster {
    struct mst_owner id;
    const struct mst_value *spec;
    struct mst_str group_base; /* of the name of Volcano's PodGroup */
    struct ray_group *groups;
    uint32_t group_count;
    bool autoscales;
};

static struct mst_str own_label(const struct mst_planner *p, const char *key)
{
    return mst_manifest_label(p->plan->source, key);
}

/* ---- pods ---- */

/* The user's labels override KubeRay's, except the three by which it finds its pods. */
static void override_labels(struct mst_planner *p, struct mst_draft *draft,
                            const struct mst_value *given)
{
    struct mst_arena *a = &p->scratch;
    struct mst_doc *labels = mst_doc_at(a, draft->pod, "metadata.labels", MST_OBJECT);
    MST_EACH_MEMBER (key, given)
        if (!mst_word_in(mst_value_str(key), "ray.io/cluster ray.io/group ray.io/node-type"))
            mst_doc_assign(a, mst_doc_make(a, labels, mst_value_str(key), MST_NULL), key + 1);
}

static struct mst_draft *add_group(struct mst_planner *p, struct ray_cluster *cluster,
                                   const struct mst_value *block, struct ray_group group)
{
    const bool is_head = !cluster->group_count;
    const char *type = is_head ? "head" : "worker";
    struct mst_str base = cluster->id.name;
    const struct mst_var vars[] = {
        { "name", base },
        { "role", group.name },
        { "type", mst_str_of(type) },
        { "id", mst_arena_printf(p->arena, "%.*s-%s", MST_ARG(base), type) },
        { 0 },
    };
    struct mst_draft *draft = mst_plan_add(p, mst_plan_require(p, block, "template", MST_OBJECT),
                                           &cluster->id, group.replicas * group.hosts);
    cluster->groups[cluster->group_count++] = group;
    (void)mst_plan_require(p, draft->set.template, "spec.containers", MST_ARRAY);
    mst_plan_label(p, draft, RAY_LABELS, vars);
    mst_plan_role(p, draft, group.name);
    override_labels(p, draft, mst_plan_map(p, block, "template.metadata.labels"));
    override_labels(p, draft, mst_plan_map(p, block, "labels"));
    if (!is_head)
        base = mst_arena_printf(&p->scratch, "%.*s-%.*s", MST_ARG(base), MST_ARG(group.name));
    base.n = MST_MIN(base.n, (size_t)NAME_BASE_MAX);
    draft->set.prefix =
        mst_name_lower(mst_arena_printf(&p->scratch, "%.*s-%s", MST_ARG(base), type), p->arena);
    return draft;
}

static void add_worker_group(struct mst_planner *p, struct ray_cluster *cluster,
                             const struct mst_value *block)
{
    struct ray_group group = { .name = mst_plan_text(p, block, "groupName") };
    group.least = mst_plan_count(p, block, "minReplicas", 0);
    group.hosts = mst_plan_count(p, block, "numOfHosts", 1);
    const uint32_t most = mst_plan_count(p, block, "maxReplicas", INT32_MAX);
    const uint32_t replicas = mst_plan_count(p, block, "replicas", 0);
    group.replicas = MST_MAX(replicas, group.least);
    group.replicas = MST_MIN(group.replicas, most);
    if (mst_plan_flag(p, block, "suspend"))
        group.replicas = 0;
    group.least = MST_MIN(group.least, group.replicas);
    mst_plan_fields(p, block,
                    "suspend groupName replicas minReplicas maxReplicas idleTimeoutSeconds "
                    "priority resources labels rayStartParams template scaleStrategy numOfHosts "
                    "labelRefs");
    if (!group.name.n)
        mst_plan_fail(p, block, "groupName", MST_STR("Required value"));
    if (!mst_plan_within_limit(p, block, (uint64_t)group.replicas * group.hosts))
        return;
    struct mst_draft *draft = add_group(p, cluster, block, group);
    mst_plan_inject(p, draft, "spec.initContainers",
                    MST_CONTAINER("wait-gcs-ready", "200m", "256Mi", "200m", "256Mi"));
    draft->set.hosts = MST_MAX(group.hosts, 1U);
    draft->set.replica_prefix = mst_arena_printf(p->arena, "%.*s-", MST_ARG(group.name));
    draft->set.pod_labels = REPLICA_INDEX "={replica}";
    if (group.hosts > 1)
        draft->set.pod_labels = REPLICA_INDEX "={replica}," REPLICA_NAME
                                              "={replica-name},ray.io/replica-host-index={host}";
}

static void add_autoscaler(struct mst_planner *p, const struct mst_value *spec,
                           struct mst_draft *head)
{
    const struct mst_value *given =
        mst_plan_get(p, spec, "autoscalerOptions.resources", MST_OBJECT);
    struct mst_doc *sidecar =
        mst_plan_inject(p, head, "spec.containers",
                        MST_CONTAINER("autoscaler", "500m", "512Mi", "500m", "512Mi"));
    if (!given)
        return;
    mst_doc_remove(sidecar, "resources");
    mst_doc_put(&p->scratch, sidecar, "resources.requests",
                mst_plan_quantities(p, given, "requests"));
    mst_doc_put(&p->scratch, sidecar, "resources.limits", mst_plan_quantities(p, given, "limits"));
}

static struct ray_cluster add_cluster(struct mst_planner *p, const struct mst_value *spec,
                                      const struct mst_owner *id)
{
    const struct mst_value *block = mst_plan_require(p, spec, "headGroupSpec", MST_OBJECT);
    const struct mst_value *workers = mst_plan_list(p, spec, "workerGroupSpecs");
    struct ray_cluster cluster = {
        .id = *id,
        .spec = spec,
        .group_base = id->name,
        .groups = MST_NEW_N(&p->scratch, struct ray_group, workers->n + 1),
        .autoscales = mst_plan_flag(p, spec, "enableInTreeAutoscaling"),
    };
    mst_assert(!p->drafts.n);
    if (spec != p->spec)
        mst_plan_fields(p, spec, MST_RAY_CLUSTER_FIELDS);
    mst_plan_fields(p, block,
                    "template headService enableIngress ingressOptions resources labels "
                    "rayStartParams serviceType");
    struct mst_draft *head =
        add_group(p, &cluster, block, (struct ray_group){ MST_STR("headgroup"), 1, 1, 1 });
    p->plan->suspended |= mst_plan_flag(p, spec, "suspend");
    p->plan->suspended |= mst_plan_flag(p, spec, "idleSuspend"); /* Ray's autoscaler sets this. */
    MST_EACH_ELEMENT (group, workers)
        add_worker_group(p, &cluster, group);
    if (cluster.autoscales)
        add_autoscaler(p, spec, head);
    return cluster;
}

/* ---- gangs ---- */

static void use_scheduler(struct mst_planner *p, const char *scheduler, const char *queue_label)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_str queue = own_label(p, queue_label);
    for (uint32_t i = 0; i < p->drafts.n; i++) {
        struct mst_doc *pod = p->drafts.v[i]->pod;
        mst_doc_at(a, pod, "spec.schedulerName", MST_STRING)->text = mst_str_of(scheduler);
        if (queue.n)
            mst_doc_set_str(a, mst_doc_at(a, pod, "metadata.labels", MST_OBJECT), queue_label,
                            queue);
    }
}

static uint32_t volcano_replicas(const struct ray_cluster *cluster, uint32_t i)
{
    return cluster->autoscales ? cluster->groups[i].least : cluster->groups[i].replicas;
}

/* Each replica of each group is a subgroup. */
static void add_subgroups(struct mst_planner *p, const struct ray_cluster *cluster,
                          struct mst_doc *spec)
{
    struct mst_arena *a = &p->scratch;
    for (uint32_t i = 0; i < cluster->group_count; i++) {
        const struct ray_group *g = &cluster->groups[i];
        const char *key = !i ? "ray.io/group" : g->hosts > 1 ? REPLICA_NAME : REPLICA_INDEX;
        if (!g->replicas || !g->hosts)
            continue;
        struct mst_doc *policy =
            mst_doc_append(a, mst_doc_at(a, spec, "subGroupPolicy", MST_ARRAY), MST_OBJECT);
        mst_doc_set_str(a, policy, "name", g->name);
        mst_doc_at(a, policy, "subGroupSize", MST_NUMBER)->text = mst_plan_number(p, g->hosts);
        mst_doc_at(a, policy, "minSubGroups", MST_NUMBER)->text =
            mst_plan_number(p, volcano_replicas(cluster, i));
        mst_doc_set_str(a, mst_doc_at(a, policy, "labelSelector.matchLabels", MST_OBJECT),
                        "ray.io/group", g->name);
        mst_doc_append(a, mst_doc_at(a, policy, "matchLabelKeys", MST_ARRAY), MST_STRING)->text =
            mst_str_of(key);
    }
}

static void add_network_topology(struct mst_planner *p, const struct mst_group_draft *group)
{
    const struct mst_value *tier =
        mst_value_get(mst_value_at(p->plan->source, "metadata.labels"), VOLCANO_TIER);
    int64_t number = 0;
    mst_plan_foreign_text(p, group, "networkTopology.mode", own_label(p, VOLCANO_MODE));
    if (!tier)
        return;
    if (!mst_str_int64(mst_plan_text(p, tier, ""), &number) || number < 0)
        mst_plan_fail(p, tier, NULL, MST_STR("Invalid value: must be the number of a tier"));
    mst_doc_at(&p->scratch, group->spec, "networkTopology.highestTierAllowed", MST_NUMBER)->text =
        mst_plan_number(p, (uint64_t)number);
}

/* The head and all workers; with autoscaling, their minReplicas. */
static void volcano_gang(struct mst_planner *p, const struct ray_cluster *cluster)
{
    uint64_t min = 0;
    for (uint32_t i = 0; i < cluster->group_count; i++)
        min += (uint64_t)volcano_replicas(cluster, i) * cluster->groups[i].hosts;
    const struct mst_group_draft group =
        mst_plan_foreign_group(p, MST_GROUP_VOLCANO,
                               mst_arena_printf(p->arena, "ray-%.*s-pg",
                                                MST_ARG(cluster->group_base)),
                               min);
    mst_plan_foreign_annotate(p, &group);
    mst_plan_foreign_text(p, &group, "queue", own_label(p, VOLCANO_QUEUE));
    mst_plan_foreign_text(p, &group, "priorityClassName",
                          own_label(p, "ray.io/priority-class-name"));
    if (own_label(p, VOLCANO_MODE).n)
        add_network_topology(p, &group);
    else
        add_subgroups(p, cluster, group.spec);
    use_scheduler(p, "volcano", VOLCANO_QUEUE);
    mst_plan_foreign_join(p, &group);
}

/* The head, and of each worker group its minReplicas, or all if that is 0. */
static void kai_gang(struct mst_planner *p, const struct ray_cluster *cluster)
{
    struct mst_arena *a = &p->scratch;
    struct mst_doc *subgroups = mst_doc_new(a, MST_ARRAY);
    uint64_t total = 0;
    for (uint32_t i = 0; i < cluster->group_count; i++) {
        const struct ray_group *g = &cluster->groups[i];
        const uint64_t min = (uint64_t)(g->least ? g->least : g->replicas) * g->hosts;
        const struct mst_var vars[] = { { "name", g->name }, { 0 } };
        if (!min)
            continue;
        struct mst_doc *subgroup = mst_doc_append(a, subgroups, MST_OBJECT);
        mst_doc_set_str(a, subgroup, "name", g->name);
        mst_doc_at(a, subgroup, "minMember", MST_NUMBER)->text = mst_plan_number(p, min);
        mst_plan_label(p, p->drafts.v[i], "kai.scheduler/subgroup-name={name}", vars);
        total += min;
    }
    const struct mst_group_draft group =
        mst_plan_foreign_group(p, MST_GROUP_KAI,
                               mst_arena_printf(p->arena, "pg-%.*s-%.*s", MST_ARG(p->self.name),
                                                MST_ARG(p->self.uid)),
                               total);
    mst_doc_put(a, group.spec, "subGroups", mst_doc_tape(subgroups, a));
    mst_plan_foreign_text(p, &group, "queue", own_label(p, MST_LABEL_KAI_QUEUE));
    use_scheduler(p, "kai-scheduler", MST_LABEL_KAI_QUEUE);
    mst_plan_foreign_join(p, &group);
}

/* A RayJob and a RayService copy their labels and annotations to the cluster. */
static void plan_owner(struct mst_planner *p, const struct ray_cluster *cluster)
{
    struct mst_arena *a = &p->scratch;
    struct mst_doc *manifest = mst_doc_new(a, MST_OBJECT);
    mst_doc_put(a, manifest, "metadata.annotations",
                mst_value_at(p->plan->source, "metadata.annotations"));
    mst_doc_put(a, manifest, "metadata.labels", mst_value_at(p->plan->source, "metadata.labels"));
    mst_doc_put(a, manifest, "spec", cluster->spec);
    mst_plan_owner(p, &cluster->id, mst_doc_tape(manifest, p->arena));
}

/*
 * KubeRay creates a native group only behind an alpha gate, for a labelled cluster of fixed size.
 * Where gangs are inferred, the label works without that gate.
 */
static void ray_gang(struct mst_planner *p, const struct ray_cluster *cluster)
{
    const struct mst_str name =
        mst_arena_printf(p->arena, "%.*s-cluster", MST_ARG(cluster->id.name));
    if (p->failed)
        return;
    if (own_label(p, VOLCANO_QUEUE).n || own_label(p, VOLCANO_MODE).n ||
        mst_str_is(own_label(p, "ray.io/scheduler-name"), "volcano"))
        volcano_gang(p, cluster);
    else if (own_label(p, MST_LABEL_KAI_QUEUE).n)
        kai_gang(p, cluster);
    else if (!cluster->autoscales && mst_str_is(own_label(p, MST_RAY_GANG_LABEL), "true"))
        mst_plan_gang(p, (struct mst_gang){ .name = name, .requested = !p->options->infer_gangs });
    plan_owner(p, cluster);
    p->plan->is_ray = true;
}

/* ---- kinds ---- */

void mst_plan_ray_cluster(struct mst_planner *p)
{
    const struct ray_cluster cluster = add_cluster(p, p->spec, &p->self);
    ray_gang(p, &cluster);
}

/* `status` is the path of the cluster's name in a stored workload. */
static struct ray_cluster add_child_cluster(struct mst_planner *p, const char *field,
                                            const char *status)
{
    struct mst_str name = mst_plan_text(p, p->plan->source, status);
    if (!name.n)
        name = mst_arena_printf(p->arena, "%.*s-%.5s", MST_ARG(p->self.name),
                                mst_plan_hash(p, p->self.uid).p);
    const struct mst_owner id = mst_plan_child(p, "ray.io/v1", "RayCluster", name);
    return add_cluster(p, mst_plan_require(p, p->spec, field, MST_OBJECT), &id);
}

void mst_plan_ray_service(struct mst_planner *p)
{
    p->plan->suspended = mst_plan_flag(p, p->spec, "suspend");
    const struct ray_cluster cluster =
        add_child_cluster(p, "rayClusterConfig", "status.activeServiceStatus.rayClusterName");
    for (uint32_t i = 0; i < p->drafts.n; i++)
        mst_plan_label(p, p->drafts.v[i], i ? "ray.io/serve=true" : "ray.io/serve=false", NULL);
    ray_gang(p, &cluster);
}

/* It starts after the cluster, so it is never part of the minimum. */
static void add_submitter(struct mst_planner *p)
{
    const struct mst_value *template = mst_plan_get(p, p->spec, "submitterPodTemplate", MST_OBJECT);
    const struct mst_owner job = mst_plan_child(p, "batch/v1", "Job", p->self.name);
    if (!template)
        template =
            mst_plan_literal(p, "{\"spec\":{\"restartPolicy\":\"Never\",\"containers\":[" SUBMITTER
                                "]}}");
    struct mst_draft *submitter = mst_plan_add(p, template, &job, 1);
    mst_plan_as_job(p, submitter, &job);
    submitter->set.backoff_limit =
        mst_plan_count(p, p->spec, "submitterConfig.backoffLimit", SUBMITTER_RETRIES);
    mst_plan_after(p, submitter, 0, p->drafts.n - 1);
}

void mst_plan_ray_job(struct mst_planner *p)
{
    const struct mst_str mode = mst_plan_text(p, p->spec, "submissionMode");
    if (mode.n)
        (void)mst_plan_choice(p, p->spec, "submissionMode",
                              "K8sJobMode HTTPMode InteractiveMode SidecarMode");
    p->plan->suspended = mst_plan_flag(p, p->spec, "suspend");
    p->plan->finished |=
        mst_word_in(mst_plan_text(p, p->plan->source, "status.jobDeploymentStatus"),
                    "Complete Failed");
    if (!mst_plan_map(p, p->spec, "clusterSelector")->n) {
        struct ray_cluster cluster =
            add_child_cluster(p, "rayClusterSpec", "status.rayClusterName");
        cluster.group_base = p->self.name;
        if (mst_str_is(mode, "SidecarMode"))
            mst_plan_inject(p, p->drafts.v[0], "spec.containers", SUBMITTER);
        ray_gang(p, &cluster);
        mst_plan_ray_job_endings(p, mode);
    }
    if (!mode.n || mst_str_is(mode, "K8sJobMode"))
        add_submitter(p);
}
