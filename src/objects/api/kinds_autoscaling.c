/*
 * kinds_autoscaling.c - descriptors of ProvisioningRequest and PodTemplate.
 *
 * The scheduler watches requests only if it creates them.
 */
#include "api/schema_fields.h"

static const struct mst_field status_fields[] = {
    LIST(mst_provisioning_request, conditions, mst_schema_condition, "conditions"),
    SKIP("provisioningClassDetails"),
};
SCHEMA(status, mst_provisioning_request, NULL);
static const struct mst_field pod_set_fields[] = { SKIP("podTemplateRef"), BARE(INT32, "count") };
SCHEMA_OF(pod_set, int64_t, NULL);
static const struct mst_field spec_fields[] = {
    LIST(mst_provisioning_request, pod_sets, pod_set, "podSets"),
    SKIP("provisioningClassName"),
    SKIP("parameters"),
};
SCHEMA(spec, mst_provisioning_request, NULL);
static const struct mst_field request_fields[] = {
    ROOT(mst_provisioning_request),
    INLINE(spec, "spec"),
    INLINE(status, "status"),
};
SCHEMA(request, mst_provisioning_request, NULL);

const struct mst_kind_info mst_kind_provisioning_request = {
    .group = "autoscaling.x-k8s.io",
    .name = "ProvisioningRequest",
    .plural = "provisioningrequests",
    .versions = { "v1" },
    .namespaced = true,
    .fetch = MST_FETCH_SNAPSHOT,
    .optional = true,
    .schema = &request,
};

struct pod_template {
    struct mst_meta meta;
};
static const struct mst_field pod_template_fields[] = { ROOT(pod_template), SKIP("template") };
SCHEMA(pod_template, pod_template, NULL);

const struct mst_kind_info mst_kind_pod_template = {
    .group = "",
    .name = "PodTemplate",
    .plural = "podtemplates",
    .versions = { "v1" },
    .namespaced = true,
    .schema = &pod_template,
};
