/*
 * kinds_foreign.c - descriptors of other schedulers' group objects, and of the two internal kinds
 * through which the daemon informs the adapters.
 *
 * Invariants: `spec` and `status` are not checked here. A malformed object must reach its adapter,
 *             which holds the group and reports the field.
 * Source:     spec/adapters.md 1.2, 9.
 */
#include "api/schema_fields.h"

static void keep_spec(struct mst_decoder *d, const struct mst_field *field,
                      const struct mst_path *path, const struct mst_value *value, void *base)
{
    (void)d, (void)field, (void)path;
    ((struct mst_foreign_group *)base)->spec = value;
}

static void keep_phase(struct mst_decoder *d, const struct mst_field *field,
                       const struct mst_path *path, const struct mst_value *value, void *base)
{
    (void)d, (void)field, (void)path;
    const struct mst_value *phase = mst_value_get(value, "phase");
    if (phase && phase->type == MST_STRING)
        ((struct mst_foreign_group *)base)->phase = mst_value_str(phase);
}

/* What snapshot --redact keeps of the status. */
static const struct mst_field status_fields[] = { FIELD(STR, mst_foreign_group, phase, "phase") };
SCHEMA(status, mst_foreign_group, NULL);

static const struct mst_field foreign_fields[] = {
    ROOT(mst_foreign_group),
    HOOK(mst_foreign_group, spec, keep_spec, "spec"),
    { NAME("status"), .kind = MST_FIELD_HOOK, .hook = keep_phase, .sub = &status },
};
SCHEMA(foreign, mst_foreign_group, NULL);

#define FOREIGN(group_, version, name_, plural_)                                                   \
    {                                                                                              \
        .group = (group_), .name = (name_), .qualified_name = name_ "." group_,                    \
        .plural = (plural_), .versions = { (version) }, .namespaced = true,                        \
        .fetch = MST_FETCH_ADAPTER, .optional = true, .schema = &foreign                           \
    }

const struct mst_kind_info mst_kind_coscheduling_group =
    FOREIGN("scheduling.x-k8s.io", "v1alpha1", "PodGroup", "podgroups");
const struct mst_kind_info mst_kind_volcano_group =
    FOREIGN("scheduling.volcano.sh", "v1beta1", "PodGroup", "podgroups");
const struct mst_kind_info mst_kind_kai_group =
    FOREIGN("scheduling.run.ai", "v2alpha2", "PodGroup", "podgroups");
const struct mst_kind_info mst_kind_koordinator_group =
    FOREIGN("scheduling.sigs.k8s.io", "v1alpha1", "PodGroup", "podgroups");
const struct mst_kind_info mst_kind_grove_gang =
    FOREIGN("scheduler.grove.io", "v1alpha1", "PodGang", "podgangs");

/* Named after an adapter; the phase is Served, NotServed or Forbidden. */
const struct mst_kind_info mst_kind_adapter_api = {
    .group = "internal.muster",
    .name = "AdapterAPI",
    .plural = "adapterapis",
    .versions = { "v1" },
    .schema = &foreign,
};

/* A pod's metadata from the watch of succeeded pods, which is not ordered with the main watch. */
const struct mst_kind_info mst_kind_succeeded_pod = {
    .group = "internal.muster",
    .name = "SucceededPod",
    .plural = "succeededpods",
    .versions = { "v1" },
    .namespaced = true,
    .schema = &foreign,
};
