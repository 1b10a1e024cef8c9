/*
 * kinds_foreign.c - descriptors of other schedulers' objects, of the workloads that imply gangs,
 * and of the internal kinds through which a driver informs the engine.
 *
 * Invariants: `spec` and `status` are not checked here. A malformed object must reach its adapter,
 *             which holds the group and reports the field.
 */
#include "api/devices_internal.h"
#include "api/foreign_fields.h"
#include "api/schema_fields.h"
#include "codec/doc.h"

static uint32_t count_of(const struct mst_value *status, const char *field)
{
    const int64_t n = mst_value_int_at(status, field, 0);
    return n > 0 && n <= INT32_MAX ? (uint32_t)n : 0;
}

static void keep_phase(struct mst_decoder *d, const struct mst_field *field,
                       const struct mst_path *path, const struct mst_value *value, void *base)
{
    (void)d, (void)field, (void)path;
    const struct mst_value *phase = mst_value_get(value, "phase");
    if (phase && phase->type == MST_STRING)
        ((struct mst_foreign_group *)base)->phase = mst_value_str(phase);
    ((struct mst_foreign_group *)base)->counts =
        (struct mst_pod_counts){ count_of(value, "running"), count_of(value, "succeeded"),
                                 count_of(value, "failed") };
}

/* ---- the fields that adapters read, which redaction keeps; nothing is decoded with these ---- */

SELECT(status, KEEP("phase"), KEEP("running"), KEEP("succeeded"), KEEP("failed"));
SELECT(coscheduling_spec, KEEP("minMember"), PRESENCE("minResources"));

SELECT(volcano_topology, KEEP("mode"), KEEP("highestTierAllowed"), KEEP("highestTierName"));
SELECT(volcano_policy, KEEP("name"), KEEP("subGroupSize"), KEEP("minSubGroups"),
       KEEP("matchLabelKeys"), INLINE(mst_schema_label_selector, "labelSelector"),
       INLINE(volcano_topology, "networkTopology"));
SELECT(volcano_spec, KEEP("minMember"), KEEP("minTaskMember"), KEEP("queue"),
       KEEP("priorityClassName"), KEEP("minResources"), INLINE(volcano_topology, "networkTopology"),
       INLINE(volcano_policy, "subGroupPolicy"), PRESENCE("topologyAffinity"));

SELECT(kai_topology, KEEP("requiredTopologyLevel"), KEEP("preferredTopologyLevel"));
SELECT(kai_subgroup, KEEP("name"), KEEP("parent"), KEEP("minMember"), KEEP("minSubGroup"),
       INLINE(kai_topology, "topologyConstraint"));
SELECT(kai_spec, KEEP("minMember"), KEEP("minSubGroup"), KEEP("queue"), KEEP("priorityClassName"),
       KEEP("preemptibility"), KEEP("preemptionDelay"), KEEP("stalenessGracePeriod"),
       INLINE(kai_topology, "topologyConstraint"), INLINE(kai_subgroup, "subGroups"));

SELECT(grove_pack, KEEP("required"), KEEP("preferred"));
SELECT(grove_topology, INLINE(grove_pack, "packConstraint"));
SELECT(grove_clique, KEEP("name"), KEEP("minReplicas"),
       INLINE(grove_topology, "topologyConstraint"));
SELECT(grove_set, KEEP("name"), KEEP("podGroupNames"),
       INLINE(grove_topology, "topologyConstraint"));
SELECT(grove_spec, KEEP("priorityClassName"), PRESENCE("reuseReservationRef"),
       INLINE(grove_topology, "topologyConstraint"), INLINE(grove_clique, "podgroups"),
       INLINE(grove_set, "topologyConstraintGroupConfigs"));

SELECT(name_match, KEEP("name"), KEEP("pattern"));
SELECT(member_selector, INLINE(name_match, "exactMatch"), INLINE(name_match, "regexMatch"),
       INLINE(mst_schema_label_selector, "labelMatch"));
SELECT(hyper_node_member, KEEP("type"), INLINE(member_selector, "selector"));
SELECT(hyper_node_spec, KEEP("tier"), KEEP("tierName"), INLINE(hyper_node_member, "members"));

SELECT(network_layer, KEEP("topologyLayer"), KEEP("labelKey"));
SELECT(network_spec, INLINE(network_layer, "networkTopologySpec"));

SELECT(kueue_pod_set, KEEP("name"), KEEP("count"));
SELECT(kueue_admission, INLINE(kueue_pod_set, "podSetAssignments"));
SELECT(kueue_status, INLINE(kueue_admission, "admission"));

#define ROLES(json)                                                                                \
    {                                                                                              \
        NAME(json), .kind = MST_FIELD_HOOK, .hook = mst_decode_map, .sub = &role                   \
    }

SELECT(template_spec, KEEP("schedulerName"), PRESENCE("schedulingGroup"));
SELECT(template, INLINE(mst_schema_meta, "metadata"), INLINE(template_spec, "spec"));
SELECT(role, KEEP("replicas"), INLINE(template, "template"));
SELECT(minimum, KEEP("minAvailable"), KEEP("minReplicas"));
SELECT(run_policy, KEEP("suspend"), KEEP("backoffLimit"), INLINE(minimum, "schedulingPolicy"));
SELECT(kubeflow_spec, ROLES("pytorchReplicaSpecs"), ROLES("tfReplicaSpecs"),
       ROLES("jaxReplicaSpecs"), ROLES("xgbReplicaSpecs"), ROLES("paddleReplicaSpecs"),
       INLINE(run_policy, "runPolicy"), INLINE(minimum, "elasticPolicy"),
       KEEP("enableDynamicWorker"));

/* A late launcher gets a placeholder, so these templates are read like pods. */
SELECT(mpi_role, KEEP("replicas"), INLINE(mst_schema_pod, "template"));
SELECT(mpi_spec,
       { NAME("mpiReplicaSpecs"), .kind = MST_FIELD_HOOK, .hook = mst_decode_map,
         .sub = &mpi_role },
       INLINE(run_policy, "runPolicy"), KEEP("launcherCreationPolicy"));

SELECT(job_spec, KEEP("podFailurePolicy"), KEEP("backoffLimit"), KEEP("backoffLimitPerIndex"),
       KEEP("suspend"), KEEP("parallelism"), KEEP("completions"), KEEP("managedBy"),
       INLINE(template, "template"));

/*
 * A replicated job that waits gets placeholders, which need these fields (follower_model.c).
 * A recording needs no more. A redacted snapshot has the whole templates (redact_evidence.c).
 */
SELECT(late_container, KEEP("name"), KEEP("ports"), KEEP("restartPolicy"), KEEP("resources"));
SELECT(late_spec, KEEP("schedulerName"), PRESENCE("schedulingGroup"), KEEP("priorityClassName"),
       KEEP("nodeSelector"), KEEP("affinity"), KEEP("tolerations"),
       KEEP("topologySpreadConstraints"), KEEP("overhead"), KEEP("activeDeadlineSeconds"),
       KEEP("hostNetwork"), KEEP("resources"), KEEP("resourceClaims"),
       INLINE(late_container, "containers"), INLINE(late_container, "initContainers"));
SELECT(late_template, INLINE(mst_schema_meta, "metadata"), INLINE(late_spec, "spec"));
SELECT(replicated_spec, KEEP("suspend"), KEEP("parallelism"), KEEP("completions"),
       KEEP("podFailurePolicy"), KEEP("backoffLimit"), KEEP("backoffLimitPerIndex"),
       INLINE(late_template, "template"));
SELECT(job, INLINE(mst_schema_meta, "metadata"), INLINE(replicated_spec, "spec"));
SELECT(replicated_job, KEEP("name"), KEEP("replicas"), KEEP("dependsOn"), INLINE(job, "template"));
SELECT(job_set_spec, KEEP("suspend"), KEEP("startupPolicy"), KEEP("failurePolicy"),
       INLINE(replicated_job, "replicatedJobs"));
SELECT(job_condition, KEEP("type"), KEEP("status"), KEEP("lastTransitionTime"));
SELECT(job_counts, KEEP("name"), KEEP("succeeded"));
SELECT(job_set_status, INLINE(job_condition, "conditions"), KEEP("restarts"),
       KEEP("restartsCountTowardsMax"), INLINE(job_counts, "replicatedJobsStatus"));

/* Workers that follow their leader get placeholders, so these templates are read like pods. */
SELECT(replica, KEEP("size"), INLINE(mst_schema_pod, "leaderTemplate"),
       INLINE(mst_schema_pod, "workerTemplate"));
SELECT(leader_worker_spec, KEEP("replicas"), KEEP("startupPolicy"), KEEP("placementPolicy"),
       INLINE(replica, "leaderWorkerTemplate"));

SELECT(job_status, KEEP("succeeded"), KEEP("failed"), KEEP("failedIndexes"),
       INLINE(job_condition, "conditions"));

SELECT(ray_group, KEEP("groupName"), KEEP("replicas"), KEEP("minReplicas"), KEEP("maxReplicas"),
       KEEP("numOfHosts"), KEEP("suspend"), INLINE(template, "template"));
SELECT(ray_spec, KEEP("suspend"), KEEP("idleSuspend"), KEEP("enableInTreeAutoscaling"),
       INLINE(ray_group, "headGroupSpec"), INLINE(ray_group, "workerGroupSpecs"));
SELECT(ray_status, INLINE(job_condition, "conditions"));

/* Other properties may hold credentials. */
SELECT(spark_conf, KEEP("spark.executor.instances"), KEEP("spark.executor.cores"),
       KEEP("spark.executor.memory"), KEEP("spark.executor.memoryOverhead"),
       KEEP("spark.executor.memoryOverheadFactor"), KEEP("spark.executor.minMemoryOverhead"),
       KEEP("spark.executor.pyspark.memory"), KEEP("spark.executor.resource."),
       KEEP("spark.memory.offHeap."), KEEP("spark.dynamicAllocation."),
       KEEP("spark.blockManager.port"), KEEP("spark.kubernetes.memoryOverheadFactor"),
       KEEP("spark.kubernetes.node.selector."), KEEP("spark.kubernetes.scheduler.name"),
       KEEP("spark.kubernetes.driver.scheduler.name"),
       KEEP("spark.kubernetes.executor.scheduler.name"),
       KEEP("spark.kubernetes.executor.node.selector."), KEEP("spark.kubernetes.executor.label."),
       KEEP("spark.kubernetes.executor.request.cores"),
       KEEP("spark.kubernetes.executor.limit.cores"));
SELECT(spark_role, KEEP("instances"), KEEP("cores"), KEEP("coreRequest"), KEEP("coreLimit"),
       KEEP("memory"), KEEP("memoryLimit"), KEEP("memoryOverhead"), KEEP("gpu"), KEEP("labels"),
       KEEP("affinity"), KEEP("tolerations"), KEEP("nodeSelector"), KEEP("schedulerName"),
       KEEP("priorityClassName"), KEEP("hostNetwork"), BARE(ANNOTATIONS, "annotations"),
       INLINE(mst_schema_pod, "template"), INLINE(mst_schema_container, "sidecars"),
       INLINE(mst_schema_container, "initContainers"));
SELECT(spark_spec, KEEP("suspend"), KEEP("type"), KEEP("mode"), KEEP("nodeSelector"),
       KEEP("memoryOverheadFactor"), KEEP("batchScheduler"), KEEP("dynamicAllocation"),
       INLINE(spark_conf, "sparkConf"), INLINE(spark_role, "driver"),
       INLINE(spark_role, "executor"));

/* ---- descriptors ---- */

#define OBJECT(name, spec)                                                                         \
    static const struct mst_field name##_fields[] = {                                              \
        ROOT(mst_foreign_group),                                                                   \
        { NAME("spec"), .kind = MST_FIELD_HOOK, .hook = mst_keep_spec, .sub = &(spec) },           \
        { NAME("status"), .kind = MST_FIELD_HOOK, .hook = keep_phase, .sub = &status },            \
    };                                                                                             \
    SCHEMA(name, mst_foreign_group, NULL)

OBJECT(coscheduling, coscheduling_spec);
OBJECT(volcano, volcano_spec);
OBJECT(kai, kai_spec);
OBJECT(grove, grove_spec);
OBJECT(hyper_node, hyper_node_spec);
OBJECT(network, network_spec);

OBJECT(leader_worker, leader_worker_spec);
OBJECT(spark, spark_spec);
OBJECT(internal, mst_schema_empty);

#define WITH_STATUS(name, spec, status_)                                                           \
    static const struct mst_field name##_fields[] = {                                              \
        ROOT(mst_foreign_group),                                                                   \
        { NAME("spec"), .kind = MST_FIELD_HOOK, .hook = mst_keep_spec, .sub = &(spec) },           \
        { NAME("status"), .kind = MST_FIELD_HOOK, .hook = mst_keep_state, .sub = &(status_) },     \
    };                                                                                             \
    SCHEMA(name, mst_foreign_group, NULL)

WITH_STATUS(kubeflow, kubeflow_spec, job_status);
WITH_STATUS(job_set, job_set_spec, job_set_status);
WITH_STATUS(mpi_job, mpi_spec, job_status);
WITH_STATUS(ray_cluster, ray_spec, ray_status);
WITH_STATUS(batch_job, job_spec, job_status);

#define FOREIGN(group_, version, name_, plural_, schema_)                                          \
    {                                                                                              \
        .group = (group_), .name = (name_), .qualified_name = name_ "." group_,                    \
        .plural = (plural_), .versions = { (version) }, .namespaced = true,                        \
        .fetch = MST_FETCH_ADAPTER, .optional = true, .schema = &(schema_)                         \
    }

const struct mst_kind_info mst_kind_coscheduling_group =
    FOREIGN("scheduling.x-k8s.io", "v1alpha1", "PodGroup", "podgroups", coscheduling);
const struct mst_kind_info mst_kind_volcano_group =
    FOREIGN("scheduling.volcano.sh", "v1beta1", "PodGroup", "podgroups", volcano);
const struct mst_kind_info mst_kind_kai_group =
    FOREIGN("scheduling.run.ai", "v2alpha2", "PodGroup", "podgroups", kai);
const struct mst_kind_info mst_kind_koordinator_group =
    FOREIGN("scheduling.sigs.k8s.io", "v1alpha1", "PodGroup", "podgroups", coscheduling);
const struct mst_kind_info mst_kind_grove_gang =
    FOREIGN("scheduler.grove.io", "v1alpha1", "PodGang", "podgangs", grove);

#define OWNER(group_, version, name_, plural_, schema_)                                            \
    {                                                                                              \
        .group = (group_), .name = (name_), .plural = (plural_), .versions = { (version) },        \
        .namespaced = true, .fetch = MST_FETCH_OWNER, .optional = true, .schema = &(schema_)       \
    }

const struct mst_kind_info mst_kind_pytorch_job =
    OWNER("kubeflow.org", "v1", "PyTorchJob", "pytorchjobs", kubeflow);
const struct mst_kind_info mst_kind_tf_job =
    OWNER("kubeflow.org", "v1", "TFJob", "tfjobs", kubeflow);
const struct mst_kind_info mst_kind_jax_job =
    OWNER("kubeflow.org", "v1", "JAXJob", "jaxjobs", kubeflow);
const struct mst_kind_info mst_kind_xgboost_job =
    OWNER("kubeflow.org", "v1", "XGBoostJob", "xgboostjobs", kubeflow);
const struct mst_kind_info mst_kind_paddle_job =
    OWNER("kubeflow.org", "v1", "PaddleJob", "paddlejobs", kubeflow);
const struct mst_kind_info mst_kind_mpi_job =
    OWNER("kubeflow.org", "v2beta1", "MPIJob", "mpijobs", mpi_job);
const struct mst_kind_info mst_kind_job_set =
    OWNER("jobset.x-k8s.io", "v1alpha2", "JobSet", "jobsets", job_set);
const struct mst_kind_info mst_kind_leader_worker_set =
    OWNER("leaderworkerset.x-k8s.io", "v1", "LeaderWorkerSet", "leaderworkersets", leader_worker);
const struct mst_kind_info mst_kind_ray_cluster =
    OWNER("ray.io", "v1", "RayCluster", "rayclusters", ray_cluster);
const struct mst_kind_info mst_kind_spark_application =
    OWNER("sparkoperator.k8s.io", "v1beta2", "SparkApplication", "sparkapplications", spark);
const struct mst_kind_info mst_kind_job = OWNER("batch", "v1", "Job", "jobs", batch_job);

const struct mst_kind_info mst_kind_hyper_node = {
    .group = "topology.volcano.sh",
    .name = "HyperNode",
    .plural = "hypernodes",
    .versions = { "v1alpha1" },
    .fetch = MST_FETCH_ADAPTER,
    .optional = true,
    .schema = &hyper_node,
};

const struct mst_kind_info mst_kind_network_topology = {
    .group = "scheduling.koordinator.sh",
    .name = "ClusterNetworkTopology",
    .plural = "clusternetworktopologies",
    .versions = { "v1alpha1" },
    .fetch = MST_FETCH_ADAPTER,
    .optional = true,
    .schema = &network,
};

/* What it requires of the scheduler is in its status, which takes the place of `spec`. */
static const struct mst_field kueue_fields[] = {
    ROOT(mst_foreign_group),
    SKIP("spec"),
    { NAME("status"), .kind = MST_FIELD_HOOK, .hook = mst_keep_spec, .sub = &kueue_status },
};
SCHEMA(kueue, mst_foreign_group, NULL);

const struct mst_kind_info mst_kind_kueue_workload = {
    .group = "kueue.x-k8s.io",
    .name = "Workload",
    .qualified_name = "Workload.kueue.x-k8s.io",
    .plural = "workloads",
    .versions = { "v1beta2", "v1beta1" },
    .namespaced = true,
    .fetch = MST_FETCH_ADAPTER,
    .optional = true,
    .schema = &kueue,
};

/* Named after a resource; the phase is the name of an mst_api_state (availability.h). */
const struct mst_kind_info mst_kind_api_availability = {
    .group = "internal.muster",
    .name = "APIAvailability",
    .plural = "apiavailabilities",
    .versions = { "v1" },
    .schema = &internal,
};

/* A pod's metadata from the watch of succeeded pods, which is not ordered with the main watch. */
const struct mst_kind_info mst_kind_succeeded_pod = {
    .group = "internal.muster",
    .name = "SucceededPod",
    .plural = "succeededpods",
    .versions = { "v1" },
    .namespaced = true,
    .schema = &internal,
};

/* Likewise from the watch of failed pods. */
const struct mst_kind_info mst_kind_failed_pod = {
    .group = "internal.muster",
    .name = "FailedPod",
    .plural = "failedpods",
    .versions = { "v1" },
    .namespaced = true,
    .schema = &internal,
};
