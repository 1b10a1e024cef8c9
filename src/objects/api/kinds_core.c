/*
 * kinds_core.c - descriptors of the core, storage and scheduling kinds.
 *
 * Source: kubernetes v1.37 pkg/scheduler/eventhandlers.go for what is watched.
 */
#include "api/schema_fields.h"
#include "api/validate_internal.h"

static void mark_composite(struct mst_decoder *d, struct mst_object *object)
{
    (void)d;
    object->u.group.composite = true;
}

static void decode_templates(struct mst_decoder *d, struct mst_object *object)
{
    const struct mst_value *spec = mst_value_get(object->source, "spec");
    if (spec && spec->type == MST_OBJECT)
        mst_decode_templates(d, spec, &MST_AT(NULL, "spec"), &object->u.workload);
}

static void validate_label_name(struct mst_validator *v, const struct mst_object *object)
{
    mst_validate_meta(v, &object->u.meta, MST_NAME_LABEL, mst_kind_namespaced(object->kind));
}

static void validate_pod(struct mst_validator *v, const struct mst_object *object)
{
    mst_validate_pod(v, &object->u.pod);
}

static void validate_node(struct mst_validator *v, const struct mst_object *object)
{
    mst_validate_node(v, &object->u.node);
}

static void validate_group(struct mst_validator *v, const struct mst_object *object)
{
    mst_validate_group(v, &object->u.group);
}

static void validate_workload(struct mst_validator *v, const struct mst_object *object)
{
    mst_validate_workload(v, &object->u.workload);
}

static void validate_priority_class(struct mst_validator *v, const struct mst_object *object)
{
    mst_validate_priority_class(v, &object->u.priority_class);
}

static void validate_pdb(struct mst_validator *v, const struct mst_object *object)
{
    mst_validate_pdb(v, &object->u.pdb);
}

const struct mst_kind_info mst_kind_node = {
    .group = "",
    .name = "Node",
    .plural = "nodes",
    .versions = { "v1" },
    .fetch = MST_FETCH_WATCH,
    .numerous = true,
    .schema = &mst_schema_node,
    .set_defaults = mst_default_node,
    .validate = validate_node,
};

const struct mst_kind_info mst_kind_namespace = {
    .group = "",
    .name = "Namespace",
    .plural = "namespaces",
    .versions = { "v1" },
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_namespace,
    .admit = mst_admit_namespace,
    .validate = validate_label_name,
};

const struct mst_kind_info mst_kind_pod = {
    .group = "",
    .name = "Pod",
    .plural = "pods",
    .versions = { "v1" },
    .namespaced = true,
    .fetch = MST_FETCH_WATCH,
    .numerous = true,
    .query = "fieldSelector=status.phase%21%3DSucceeded%2Cstatus.phase%21%3DFailed",
    .schema = &mst_schema_pod,
    .set_defaults = mst_default_pod,
    .admit = mst_admit_pod,
    .validate = validate_pod,
};

const struct mst_kind_info mst_kind_pv = {
    .group = "",
    .name = "PersistentVolume",
    .plural = "persistentvolumes",
    .versions = { "v1" },
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_pv,
    .set_defaults = mst_default_pv,
};

const struct mst_kind_info mst_kind_pvc = {
    .group = "",
    .name = "PersistentVolumeClaim",
    .plural = "persistentvolumeclaims",
    .versions = { "v1" },
    .namespaced = true,
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_pvc,
    .set_defaults = mst_default_pvc,
};

const struct mst_kind_info mst_kind_service = {
    .group = "",
    .name = "Service",
    .plural = "services",
    .versions = { "v1" },
    .namespaced = true,
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_service,
    .validate = validate_label_name,
};

const struct mst_kind_info mst_kind_replication_controller = {
    .group = "",
    .name = "ReplicationController",
    .plural = "replicationcontrollers",
    .versions = { "v1" },
    .namespaced = true,
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_replication_controller,
};

const struct mst_kind_info mst_kind_replica_set = {
    .group = "apps",
    .name = "ReplicaSet",
    .plural = "replicasets",
    .versions = { "v1" },
    .namespaced = true,
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_replica_set,
};

const struct mst_kind_info mst_kind_stateful_set = {
    .group = "apps",
    .name = "StatefulSet",
    .plural = "statefulsets",
    .versions = { "v1" },
    .namespaced = true,
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_stateful_set,
};

const struct mst_kind_info mst_kind_pdb = {
    .group = "policy",
    .name = "PodDisruptionBudget",
    .plural = "poddisruptionbudgets",
    .versions = { "v1" },
    .namespaced = true,
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_pdb,
    .validate = validate_pdb,
};

const struct mst_kind_info mst_kind_storage_class = {
    .group = "storage.k8s.io",
    .name = "StorageClass",
    .plural = "storageclasses",
    .versions = { "v1" },
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_storage_class,
    .set_defaults = mst_default_storage_class,
};

const struct mst_kind_info mst_kind_csi_node = {
    .group = "storage.k8s.io",
    .name = "CSINode",
    .plural = "csinodes",
    .versions = { "v1" },
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_csi_node,
};

const struct mst_kind_info mst_kind_csi_driver = {
    .group = "storage.k8s.io",
    .name = "CSIDriver",
    .plural = "csidrivers",
    .versions = { "v1" },
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_csi_driver,
    .set_defaults = mst_default_csi_driver,
};

const struct mst_kind_info mst_kind_csi_storage_capacity = {
    .group = "storage.k8s.io",
    .name = "CSIStorageCapacity",
    .plural = "csistoragecapacities",
    .versions = { "v1" },
    .namespaced = true,
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_csi_storage_capacity,
};

const struct mst_kind_info mst_kind_volume_attachment = {
    .group = "storage.k8s.io",
    .name = "VolumeAttachment",
    .plural = "volumeattachments",
    .versions = { "v1" },
    .fetch = MST_FETCH_WATCH,
    .schema = &mst_schema_volume_attachment,
};

const struct mst_kind_info mst_kind_pod_group = {
    .group = "scheduling.k8s.io",
    .name = "PodGroup",
    .plural = "podgroups",
    .versions = { "v1beta1", "v1alpha3" },
    .namespaced = true,
    .fetch = MST_FETCH_DISCOVERED,
    .optional = true,
    .schema = &mst_schema_pod_group,
    .set_defaults = mst_default_group,
    .admit = mst_admit_group,
    .validate = validate_group,
};

const struct mst_kind_info mst_kind_composite_pod_group = {
    .group = "scheduling.k8s.io",
    .name = "CompositePodGroup",
    .plural = "compositepodgroups",
    .versions = { "v1beta1", "v1alpha3" }, /* v1.37 serves only v1alpha3. */
    .namespaced = true,
    .fetch = MST_FETCH_DISCOVERED,
    .optional = true,
    .schema = &mst_schema_composite,
    .decoded = mark_composite,
    .set_defaults = mst_default_group,
    .admit = mst_admit_group,
    .validate = validate_group,
};

const struct mst_kind_info mst_kind_priority_class = {
    .group = "scheduling.k8s.io",
    .name = "PriorityClass",
    .plural = "priorityclasses",
    .versions = { "v1" },
    .fetch = MST_FETCH_SNAPSHOT,
    .optional = true,
    .schema = &mst_schema_priority_class,
    .set_defaults = mst_default_priority_class,
    .admit = mst_admit_priority_class,
    .validate = validate_priority_class,
};

const struct mst_kind_info mst_kind_workload = {
    .group = "scheduling.k8s.io",
    .name = "Workload",
    .plural = "workloads",
    .versions = { "v1beta1", "v1alpha3" },
    .namespaced = true,
    .schema = &mst_schema_workload,
    .decoded = decode_templates,
    .admit = mst_admit_workload,
    .validate = validate_workload,
};
