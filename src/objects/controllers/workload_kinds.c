/*
 * workload_kinds.c - the table of workload kinds, and how a pod is traced to its workload.
 */
#include <ctype.h>
#include <strings.h>

#include "api/launchers.h"
#include "controllers/plan_internal.h"

#define REPLICA_FIELDS "replicas selector template minReadySeconds"
#define KUBEFLOW_FIELDS "runPolicy scheduling"

static const struct mst_workload_kind kinds[] = {
    { "Job", "batch/v1", "jobs", .plan = mst_plan_job, .name_label = MST_JOB_NAME_LABEL,
      .spec_fields = MST_JOB_FIELDS },
    { "CronJob", "batch/v1", "cronjobs", "cj", mst_plan_cron_job, .runs = "Job",
      .spec_fields = "schedule timeZone startingDeadlineSeconds concurrencyPolicy suspend "
                     "jobTemplate successfulJobsHistoryLimit failedJobsHistoryLimit" },
    { "Deployment", "apps/v1", "deployments", "deploy", mst_plan_deployment, .selects = true,
      .spec_fields = REPLICA_FIELDS " strategy revisionHistoryLimit paused "
                                    "progressDeadlineSeconds scheduling" },
    { "ReplicaSet", "apps/v1", "replicasets", "rs", mst_plan_replica_set, .selects = true },
    { "ReplicationController", "v1", "replicationcontrollers", "rc", .plan = mst_plan_replica_set },
    { "StatefulSet", "apps/v1", "statefulsets", "sts", mst_plan_stateful_set, .selects = true },
    { "DaemonSet", "apps/v1", "daemonsets", "ds", mst_plan_daemon_set, .selects = true,
      .spec_fields = "selector template updateStrategy minReadySeconds revisionHistoryLimit" },
    { "JobSet", "jobset.x-k8s.io/v1alpha2", "jobsets", .plan = mst_plan_job_set,
      .name_label = MST_JOBSET_PREFIX "jobset-name", .spec_fields = MST_JOB_SET_FIELDS },
    { "LeaderWorkerSet", "leaderworkerset.x-k8s.io/v1", "leaderworkersets", "lws",
      mst_plan_leader_worker_set, .name_label = MST_LWS_PREFIX "name",
      .spec_fields = "replicas leaderWorkerTemplate rolloutStrategy startupPolicy networkConfig "
                     "scheduling groupIdentity groupReplacementPolicy placementPolicy "
                     "podTerminationPolicy" },
    { "RayCluster", "ray.io/v1", "rayclusters", .plan = mst_plan_ray_cluster,
      .name_label = "ray.io/cluster", .spec_fields = MST_RAY_CLUSTER_FIELDS " scheduling" },
    { "RayJob", "ray.io/v1", "rayjobs", .plan = mst_plan_ray_job, .runs = "RayCluster",
      .spec_fields = "activeDeadlineSeconds backoffLimit rayClusterSpec submitterPodTemplate "
                     "metadata clusterSelector submitterConfig managedBy deletionStrategy "
                     "entrypoint runtimeEnvYAML jobId submissionMode entrypointResources "
                     "entrypointNumCpus entrypointNumGpus ttlSecondsAfterFinished "
                     "preRunningDeadlineSeconds shutdownAfterJobFinishes suspend scheduling" },
    { "RayService", "ray.io/v1", "rayservices", .plan = mst_plan_ray_service, .runs = "RayCluster",
      .spec_fields = "rayClusterDeletionDelaySeconds serviceUnhealthySecondThreshold "
                     "deploymentUnhealthySecondThreshold serveService upgradeStrategy managedBy "
                     "serveConfigV2 rayClusterConfig excludeHeadPodFromServeSvc suspend "
                     "scheduling" },
    { "PyTorchJob", "kubeflow.org/v1", "pytorchjobs", .plan = mst_plan_pytorch_job,
      .spec_fields = KUBEFLOW_FIELDS " pytorchReplicaSpecs elasticPolicy nprocPerNode" },
    { "TFJob", "kubeflow.org/v1", "tfjobs", .plan = mst_plan_tf_job,
      .spec_fields = KUBEFLOW_FIELDS " tfReplicaSpecs successPolicy enableDynamicWorker" },
    { "JAXJob", "kubeflow.org/v1", "jaxjobs", .plan = mst_plan_jax_job,
      .spec_fields = KUBEFLOW_FIELDS " jaxReplicaSpecs" },
    { "XGBoostJob", "kubeflow.org/v1", "xgboostjobs", .plan = mst_plan_xgboost_job,
      .spec_fields = KUBEFLOW_FIELDS " xgbReplicaSpecs" },
    { "PaddleJob", "kubeflow.org/v1", "paddlejobs", .plan = mst_plan_paddle_job,
      .spec_fields = KUBEFLOW_FIELDS " paddleReplicaSpecs elasticPolicy" },
    { "MPIJob", "kubeflow.org/v2beta1", "mpijobs", .plan = mst_plan_mpi_job,
      .name_label = MST_KUBEFLOW_PREFIX "job-name",
      .spec_fields = KUBEFLOW_FIELDS " mpiReplicaSpecs slotsPerWorker runLauncherAsWorker "
                                     "sshAuthMountPath launcherCreationPolicy mpiImplementation" },
    { "TrainJob", MST_TRAINER_GROUP "/" MST_TRAINER_VERSION, "trainjobs",
      .plan = mst_plan_train_job, .name_label = MST_JOBSET_PREFIX "jobset-name",
      .has_runtime = true,
      .spec_fields = "runtimeRef initializer trainer runtimePatches suspend "
                     "activeDeadlineSeconds managedBy" },
    { "Job", MST_VOLCANO_JOB_VERSION, "jobs", "vcjob", mst_plan_volcano_job,
      .name_label = MST_VOLCANO_PREFIX "job-name",
      .spec_fields = "schedulerName minAvailable volumes tasks policies plugins runningEstimate "
                     "queue maxRetry ttlSecondsAfterFinished priorityClassName minSuccess "
                     "networkTopology" },
    { "SparkApplication", "sparkoperator.k8s.io/v1beta2", "sparkapplications", "sparkapp",
      mst_plan_spark_application, .name_label = MST_SPARK_PREFIX "app-name",
      .spec_fields = "managedBy suspend type sparkVersion mode proxyUser image imagePullPolicy "
                     "imagePullSecrets mainClass mainApplicationFile arguments sparkConf "
                     "hadoopConf sparkConfigMap hadoopConfigMap volumes driver executor deps "
                     "restartPolicy nodeSelector failureRetries retryInterval pythonVersion "
                     "memoryOverheadFactor monitoring batchScheduler timeToLiveSeconds "
                     "batchSchedulerOptions sparkUIOptions driverIngressOptions dynamicAllocation "
                     "driverPodDisruptionBudget" },
};

struct mst_str mst_kind_title(struct mst_str api_version, struct mst_str kind)
{
    return mst_str_is(api_version, MST_VOLCANO_JOB_VERSION) && mst_str_is(kind, "Job")
               ? MST_STR("Volcano Job")
               : kind;
}

struct mst_str mst_workload_title(const struct mst_workload_kind *kind)
{
    return mst_kind_title(mst_str_of(kind->api_version), mst_str_of(kind->name));
}

const struct mst_workload_kind *mst_workload_kind_of(struct mst_str api_version,
                                                     struct mst_str kind)
{
    for (size_t i = 0; i < MST_COUNT(kinds); i++)
        if (mst_str_is(kind, kinds[i].name) && mst_str_is(api_version, kinds[i].api_version))
            return &kinds[i];
    return NULL;
}

static bool is_name(struct mst_str word, const char *name)
{
    return name && strlen(name) == word.n && strncasecmp(word.p, name, word.n) == 0;
}

const struct mst_workload_kind *mst_workload_kind_named(struct mst_str word)
{
    const char *dot = memchr(word.p, '.', word.n);
    const struct mst_str name = { word.p, dot ? (size_t)(dot - word.p) : word.n };
    for (size_t i = 0; i < MST_COUNT(kinds); i++) {
        const struct mst_workload_kind *k = &kinds[i];
        const struct mst_str group = { k->api_version, strcspn(k->api_version, "/") };
        if (dot && !mst_str_eq(group, (struct mst_str){ dot + 1, word.n - name.n - 1 }))
            continue;
        if (is_name(name, k->name) || is_name(name, k->plural) || is_name(name, k->short_name))
            return k;
    }
    return NULL;
}

const struct mst_owner *mst_controlling_owner(const struct mst_meta *meta)
{
    for (uint32_t i = 0; i < meta->owners.n; i++)
        if (meta->owners.v[i].controller.value)
            return &meta->owners.v[i];
    return NULL;
}

struct mst_str mst_label_text(const struct mst_syms *syms, const struct mst_meta *meta,
                              const char *key)
{
    return mst_sym_str(syms, mst_labels_get(meta->labels, mst_sym_find(syms, mst_str_of(key))));
}

struct mst_str mst_pod_set_key(struct mst_arena *arena, const struct mst_owner *owner,
                               struct mst_str ns, struct mst_str role)
{
    const struct mst_str kind = mst_kind_title(owner->api_version, owner->kind);
    return mst_arena_printf(arena, "%.*s/%.*s/%.*s%s%.*s", MST_ARG(kind), MST_ARG(ns),
                            MST_ARG(owner->name), role.n ? "/" : "", (int)role.n,
                            role.n ? role.p : "");
}

struct mst_str mst_pod_role(const struct mst_syms *syms, const struct mst_meta *pod)
{
    static const char *const labels[] = {
        "ray.io/group",
        MST_KUBEFLOW_PREFIX "replica-type",
        MST_LWS_PREFIX "group-index",
        MST_VOLCANO_PREFIX "task-spec",
        "spark-role",
    };
    struct mst_str role = MST_STR_NONE;
    for (size_t i = 0; i < MST_COUNT(labels) && !role.n; i++)
        role = mst_label_text(syms, pod, labels[i]);
    return role;
}

/* "a-b" of "a-b-c". */
static struct mst_str without_suffix(struct mst_str name)
{
    const char *dash = name.n ? memrchr(name.p, '-', name.n) : NULL;
    return dash ? (struct mst_str){ name.p, (size_t)(dash - name.p) } : MST_STR_NONE;
}

struct mst_str mst_pod_deployment(const struct mst_syms *syms, const struct mst_meta *pod)
{
    const struct mst_owner *owner = mst_controlling_owner(pod);
    if (!owner || !mst_str_is(owner->kind, "ReplicaSet") ||
        !mst_label_text(syms, pod, "pod-template-hash").n)
        return MST_STR_NONE;
    return without_suffix(owner->name);
}

struct mst_owner mst_launched_owner(const struct mst_syms *syms, const struct mst_meta *pod)
{
    const struct mst_launched_job job = mst_launched_job_of(syms, pod);
    if (!job.launcher)
        return (struct mst_owner){ 0 };
    return (struct mst_owner){ .api_version = MST_STR(""),
                               .kind = mst_str_of(job.launcher->job_kind),
                               .name = job.name };
}

struct mst_owner mst_pod_outer_owner(const struct mst_syms *syms, const struct mst_meta *pod)
{
    static const struct {
        const char *controller, *outer;
    } chains[] = { { "Job", "JobSet" },
                   { "Job", "MPIJob" },
                   { "StatefulSet", "LeaderWorkerSet" },
                   { "Pod", "SparkApplication" } };
    const struct mst_owner *owner = mst_controlling_owner(pod);
    if (!owner)
        return mst_launched_owner(syms, pod);
    struct mst_owner outer = { .kind = MST_STR("Deployment"),
                               .name = mst_pod_deployment(syms, pod) };
    for (size_t i = 0; i < MST_COUNT(chains) && !outer.name.n; i++) {
        if (!mst_str_is(owner->kind, chains[i].controller))
            continue;
        outer.kind = mst_str_of(chains[i].outer);
        outer.name = mst_label_text(syms, pod, mst_workload_kind_named(outer.kind)->name_label);
    }
    return outer;
}

struct mst_str mst_owner_argument(const struct mst_owner *owner, struct mst_arena *arena)
{
    const bool renamed = !mst_str_eq(mst_kind_title(owner->api_version, owner->kind), owner->kind);
    const struct mst_str kind =
        renamed ? mst_str_of(mst_workload_kind_of(owner->api_version, owner->kind)->short_name)
                : owner->kind;
    char *lower = mst_arena_alloc(arena, kind.n + 1);
    for (size_t i = 0; i < kind.n; i++)
        lower[i] = (char)tolower((unsigned char)kind.p[i]);
    return mst_arena_printf(arena, "%.*s/%.*s", (int)kind.n, lower, MST_ARG(owner->name));
}

struct mst_str mst_workload_argument(const struct mst_workload_kind *kind, struct mst_str name,
                                     struct mst_arena *arena)
{
    const struct mst_owner owner = { .api_version = mst_str_of(kind->api_version),
                                     .kind = mst_str_of(kind->name),
                                     .name = name };
    return mst_owner_argument(&owner, arena);
}

bool mst_workload_owns(const struct mst_syms *syms, const struct mst_workload_kind *kind,
                       struct mst_str name, const struct mst_meta *pod)
{
    const struct mst_owner launched = mst_launched_owner(syms, pod);
    const struct mst_owner *owner = launched.name.n ? &launched : mst_controlling_owner(pod);
    if (kind->name_label && mst_str_eq(mst_label_text(syms, pod, kind->name_label), name))
        return true;
    if (!owner)
        return false;
    if (kind->plan == mst_plan_deployment)
        return mst_str_eq(mst_pod_deployment(syms, pod), name);
    const struct mst_str title = mst_kind_title(owner->api_version, owner->kind);
    if (kind->runs)
        return mst_str_is(title, kind->runs) && mst_str_eq(without_suffix(owner->name), name);
    return mst_str_eq(title, mst_workload_title(kind)) && mst_str_eq(owner->name, name);
}
