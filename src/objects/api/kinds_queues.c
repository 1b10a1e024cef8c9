/*
 * kinds_queues.c - descriptors of the objects that define team queues.
 *
 * Invariants: contents are not checked here; teams/ reads them, and reports the field.
 */
#include "api/foreign_fields.h"
#include "api/queue_objects.h"
#include "api/schema_fields.h"
#include "codec/doc.h"

bool mst_config_map_is_read(const struct mst_value *manifest)
{
    const struct mst_str name = mst_value_text(manifest, "metadata.name");
    return mst_str_is(name, MST_QUEUES_NAME) || mst_str_is(name, MST_QUEUE_USAGE_NAME);
}

#define KEPT(json, hook_, schema)                                                                  \
    {                                                                                              \
        NAME(json), .kind = MST_FIELD_HOOK, .hook = (hook_), .sub = &(schema)                      \
    }

/* Those from schedulerNames on keep installation.h working on a redacted snapshot. */
SELECT(data, KEEP(MST_QUEUES_KEY), KEEP(MST_QUEUE_USAGE_KEY), KEEP(MST_QUEUE_ARGS_KEY),
       KEEP(MST_QUEUES_VALID_KEY), KEEP(MST_QUEUE_SPENDING_KEY), KEEP("schedulerNames"),
       KEEP("dedicatedNodes"), KEEP("adoptNamespaces"), KEEP("surviveEvictions"), KEEP("evictions"),
       KEEP("plugins"), KEEP("pluginConfig"), KEEP("schedulerConfig"), KEEP("featureGates"),
       KEEP("profile"), KEEP("schedulerNamespace"));
SELECT(volcano_spec, KEEP("parent"), KEEP("capability"), KEEP("deserved"), KEEP("guarantee"),
       KEEP("weight"), KEEP("priority"), KEEP("reclaimable"), KEEP("dequeueStrategy"), KEEP("type"),
       PRESENCE("affinity"), PRESENCE("extendClusters"));
SELECT(volcano_status, KEEP("state"), KEEP("allocated"));
SELECT(kai_spec, KEEP("parentQueue"), KEEP("resources"), KEEP("priority"),
       KEEP("reclaimMinRuntime"), KEEP("preemptMinRuntime"));

static const struct mst_field config_map_fields[] = {
    ROOT(mst_foreign_group),
    SKIP("immutable"),
    KEPT("data", mst_keep_spec, data),
    SKIP("binaryData"),
};
SCHEMA(config_map, mst_foreign_group, NULL);

const struct mst_kind_info mst_kind_config_map = {
    .group = "",
    .name = "ConfigMap",
    .plural = "configmaps",
    .versions = { "v1" },
    .namespaced = true,
    .schema = &config_map,
};

static const struct mst_field volcano_fields[] = {
    ROOT(mst_foreign_group),
    KEPT("spec", mst_keep_spec, volcano_spec),
    KEPT("status", mst_keep_state, volcano_status),
};
SCHEMA(volcano, mst_foreign_group, NULL);

const struct mst_kind_info mst_kind_volcano_queue = {
    .group = "scheduling.volcano.sh",
    .name = "Queue",
    .qualified_name = "Queue.scheduling.volcano.sh",
    .plural = "queues",
    .versions = { "v1beta1" },
    .optional = true,
    .schema = &volcano,
};

static const struct mst_field kai_fields[] = {
    ROOT(mst_foreign_group),
    KEPT("spec", mst_keep_spec, kai_spec),
    SKIP("status"),
};
SCHEMA(kai, mst_foreign_group, NULL);

const struct mst_kind_info mst_kind_kai_queue = {
    .group = "scheduling.run.ai",
    .name = "Queue",
    .qualified_name = "Queue.scheduling.run.ai",
    .plural = "queues",
    .versions = { "v2" },
    .optional = true,
    .schema = &kai,
};
