/*
 * kinds_devices.c - schemas and descriptors of the resource.k8s.io kinds.
 *
 * Source: kubernetes v1.38 staging k8s.io/api resource/v1.
 */
#include "api/devices_internal.h"
#include "api/schema_fields.h"

#define NESTED(hook_, tag, member, schema, json)                                                   \
    {                                                                                              \
        NAME(json), .kind = MST_FIELD_HOOK, .offset = offsetof(struct tag, member),                \
                    .sub = &(schema), .hook = (hook_)                                              \
    }
#define MAP(tag, member, schema, json) NESTED(mst_decode_map, tag, member, schema, json)
#define POINTER(tag, member, schema, json) NESTED(mst_decode_pointer, tag, member, schema, json)
#define QUANTITY(tag, member, json) HOOK(tag, member, mst_decode_quantity, json)
#define ATTRIBUTE(type, json)                                                                      \
    {                                                                                              \
        NAME(json), .kind = MST_FIELD_HOOK, .hook = mst_decode_attribute,                          \
                    .flag_value = MST_ATTRIBUTE_##type                                             \
    }
#define NODE_ACCESS(tag)                                                                           \
    FIELD(SYM, tag, access.node_name, "nodeName"),                                                 \
        SUB(tag, access.selector, mst_schema_node_selector, "nodeSelector"),                       \
        FIELD(BOOL, tag, access.all_nodes, "allNodes")
#define DEVICE_ID(tag)                                                                             \
    FIELD(SYM, tag, id.driver, "driver"), FIELD(SYM, tag, id.pool, "pool"),                        \
        FIELD(SYM, tag, id.name, "device")

/* ---- ResourceSlice, DeviceTaintRule ---- */

static const struct mst_field attribute_fields[] = {
    ATTRIBUTE(INT, "int"),         ATTRIBUTE(BOOL, "bool"),        ATTRIBUTE(STRING, "string"),
    ATTRIBUTE(VERSION, "version"), ATTRIBUTE(INT, "ints"),         ATTRIBUTE(BOOL, "bools"),
    ATTRIBUTE(STRING, "strings"),  ATTRIBUTE(VERSION, "versions"),
};
SCHEMA(attribute, mst_attribute, NULL);

static const struct mst_field range_fields[] = {
    QUANTITY(mst_capacity_policy, min, "min"),
    QUANTITY(mst_capacity_policy, max, "max"),
    QUANTITY(mst_capacity_policy, step, "step"),
};
SCHEMA(range, mst_capacity_policy, NULL);

static const struct mst_field policy_fields[] = {
    QUANTITY(mst_capacity_policy, fallback, "default"),
    HOOK(mst_capacity_policy, valid_values, mst_decode_quantities, "validValues"),
    INLINE(range, "validRange"),
};
SCHEMA(policy, mst_capacity_policy, NULL);

static const struct mst_field capacity_fields[] = {
    QUANTITY(mst_capacity, value, "value"),
    POINTER(mst_capacity, policy, policy, "requestPolicy"),
};
SCHEMA(capacity, mst_capacity, NULL);

static const struct mst_field counter_fields[] = {
    QUANTITY(mst_counter, value, "value"),
    FIELD_SET(IGNORED, mst_counter, variable, variable, "valueFrom"),
    FIELD_SET(IGNORED, mst_counter, variable, variable, "consumptionPolicy"),
};
SCHEMA(counter, mst_counter, NULL);

static const struct mst_field counter_set_fields[] = {
    FIELD(SYM, mst_counter_set, name, "name"),
    MAP(mst_counter_set, counters, counter, "counters"),
};
SCHEMA(counter_set, mst_counter_set, NULL);

static const struct mst_field consumption_fields[] = {
    FIELD(SYM, mst_counter_set, name, "counterSet"),
    MAP(mst_counter_set, counters, counter, "counters"),
    FIELD(STRS, mst_counter_set, compatibility_groups, "compatibilityGroups"),
};
SCHEMA(consumption, mst_counter_set, NULL);

static const struct mst_field taint_fields[] = {
    FIELD(SYM, mst_taint, key, "key"),
    FIELD(SYM, mst_taint, value, "value"),
    FIELD(SYM, mst_taint, effect, "effect"),
    SKIP("timeAdded"),
};
SCHEMA(taint, mst_taint, NULL);

static const struct mst_field device_fields[] = {
    FIELD(SYM, mst_device, name, "name"),
    MAP(mst_device, attributes, attribute, "attributes"),
    MAP(mst_device, capacities, capacity, "capacity"),
    LIST(mst_device, consumes, consumption, "consumesCounters"),
    NODE_ACCESS(mst_device),
    LIST(mst_device, taints, taint, "taints"),
    FIELD(BOOL, mst_device, binds_to_node, "bindsToNode"),
    FIELD(STRS, mst_device, binding_conditions, "bindingConditions"),
    FIELD(STRS, mst_device, failure_conditions, "bindingFailureConditions"),
    FIELD(BOOL, mst_device, allow_multiple, "allowMultipleAllocations"),
    FIELD(KEYS, mst_device, node_resources, "nodeAllocatableResources"),
};
SCHEMA(device, mst_device, NULL);

static const struct mst_field pool_fields[] = {
    FIELD(SYM, mst_resource_slice, pool, "name"),
    FIELD(INT64, mst_resource_slice, generation, "generation"),
    FIELD(INT64, mst_resource_slice, slice_count, "resourceSliceCount"),
};
SCHEMA(pool, mst_resource_slice, NULL);

static const struct mst_field slice_spec_fields[] = {
    FIELD(SYM, mst_resource_slice, driver, "driver"),
    INLINE(pool, "pool"),
    NODE_ACCESS(mst_resource_slice),
    LIST(mst_resource_slice, devices, device, "devices"),
    FIELD(BOOL, mst_resource_slice, per_device, "perDeviceNodeSelection"),
    LIST(mst_resource_slice, counter_sets, counter_set, "sharedCounters"),
    SKIP("partitionTypeAttribute"),
    FIELD(STRS, mst_resource_slice, skipped_operations, "skipNodeOperations"),
};
SCHEMA(slice_spec, mst_resource_slice, NULL);

static const struct mst_field slice_root_fields[] = {
    ROOT(mst_resource_slice),
    INLINE(slice_spec, "spec"),
};
SCHEMA(slice_root, mst_resource_slice, NULL);

static const struct mst_field rule_selector_fields[] = { DEVICE_ID(mst_device_taint_rule),
                                                         SKIP("all") };
SCHEMA(rule_selector, mst_device_taint_rule, NULL);

static const struct mst_field rule_spec_fields[] = {
    INLINE_SET(mst_device_taint_rule, selects, rule_selector, "deviceSelector"),
    SUB(mst_device_taint_rule, taint, taint, "taint"),
};
SCHEMA(rule_spec, mst_device_taint_rule, NULL);

static const struct mst_field rule_root_fields[] = {
    ROOT(mst_device_taint_rule),
    INLINE(rule_spec, "spec"),
    SKIP("status"),
};
SCHEMA(rule_root, mst_device_taint_rule, NULL);

/* ---- DeviceClass ---- */

static const struct mst_field cel_fields[] = { BARE(STR, "expression") };
SCHEMA(cel, mst_str, NULL);

static const struct mst_field selector_fields[] = { INLINE(cel, "cel") };
SCHEMA(selector, mst_str, NULL);

static const struct mst_field config_fields[] = {
    FIELD(STRS, mst_device_config, requests, "requests"),
    HOOK(mst_device_config, opaque, mst_decode_json, "opaque"),
};
SCHEMA(config, mst_device_config, NULL);

static const struct mst_field class_spec_fields[] = {
    LIST(mst_device_class, selectors, selector, "selectors"),
    LIST(mst_device_class, configs, config, "config"),
    FIELD(SYM, mst_device_class, extended_resource, "extendedResourceName"),
    FIELD_SET(IGNORED, mst_device_class, extended_request, extended_request,
              "extendedResourceRequest"),
};
SCHEMA(class_spec, mst_device_class, NULL);

static const struct mst_field class_root_fields[] = {
    ROOT(mst_device_class),
    INLINE(class_spec, "spec"),
};
SCHEMA(class_root, mst_device_class, NULL);

/* ---- ResourceClaim, ResourceClaimTemplate ---- */

static const struct mst_field toleration_fields[] = {
    FIELD(SYM, mst_toleration, key, "key"),
    FIELD(SYM, mst_toleration, op, "operator"),
    FIELD(SYM, mst_toleration, value, "value"),
    FIELD(SYM, mst_toleration, effect, "effect"),
    FIELD(OPT_INT64, mst_toleration, seconds, "tolerationSeconds"),
};
SCHEMA(toleration, mst_toleration, NULL);

static const struct mst_field requested_fields[] = { FIELD(RESOURCES, mst_exact_request, capacity,
                                                           "requests") };
SCHEMA(requested, mst_exact_request, NULL);

#define REQUEST_FIELDS                                                                             \
    FIELD(SYM, mst_exact_request, class_name, "deviceClassName"),                                  \
        LIST(mst_exact_request, selectors, selector, "selectors"),                                 \
        FIELD(STR, mst_exact_request, mode, "allocationMode"),                                     \
        FIELD(INT64, mst_exact_request, count, "count"),                                           \
        LIST(mst_exact_request, tolerations, toleration, "tolerations"),                           \
        INLINE_SET(mst_exact_request, capacity_set, requested, "capacity"),                        \
        FIELD_SET(IGNORED, mst_exact_request, derived_attributes, derived_attributes,              \
                  "derivedAttributes")

static const struct mst_field exactly_fields[] = {
    REQUEST_FIELDS,
    FIELD(BOOL, mst_exact_request, admin_access, "adminAccess"),
};
SCHEMA(exactly, mst_exact_request, NULL);

static const struct mst_field subrequest_fields[] = {
    FIELD(STR, mst_exact_request, name, "name"),
    REQUEST_FIELDS,
};
SCHEMA(subrequest, mst_exact_request, NULL);

static const struct mst_field request_fields[] = {
    FIELD(STR, mst_device_request, name, "name"),
    POINTER(mst_device_request, exactly, exactly, "exactly"),
    LIST(mst_device_request, first_available, subrequest, "firstAvailable"),
};
SCHEMA(request, mst_device_request, NULL);

static const struct mst_field constraint_fields[] = {
    FIELD(STRS, mst_device_constraint, requests, "requests"),
    FIELD(SYM, mst_device_constraint, match, "matchAttribute"),
    FIELD(SYM, mst_device_constraint, distinct, "distinctAttribute"),
};
SCHEMA(constraint, mst_device_constraint, NULL);

static const struct mst_field claimed_fields[] = {
    LIST(mst_claim_spec, requests, request, "requests"),
    LIST(mst_claim_spec, constraints, constraint, "constraints"),
    LIST(mst_claim_spec, configs, config, "config"),
};
SCHEMA(claimed, mst_claim_spec, NULL);

static const struct mst_field claim_spec_fields[] = { INLINE(claimed, "devices") };
SCHEMA(claim_spec, mst_claim_spec, NULL);

static const struct mst_field result_fields[] = {
    FIELD(STR, mst_device_result, request, "request"),
    DEVICE_ID(mst_device_result),
    FIELD(BOOL, mst_device_result, admin_access, "adminAccess"),
    SKIP("tolerations"),
    FIELD(STRS, mst_device_result, binding_conditions, "bindingConditions"),
    FIELD(STRS, mst_device_result, failure_conditions, "bindingFailureConditions"),
    FIELD(STR, mst_device_result, share_id, "shareID"),
    FIELD(RESOURCES, mst_device_result, consumed, "consumedCapacity"),
    FIELD(STRS, mst_device_result, skipped_operations, "skipNodeOperations"),
    SKIP("consumedCounters"),
};
SCHEMA(result, mst_device_result, NULL);

static const struct mst_field results_fields[] = {
    LIST(mst_allocation, results, result, "results"),
    SKIP("config"),
};
SCHEMA(results, mst_allocation, NULL);

static const struct mst_field allocated_fields[] = {
    INLINE(results, "devices"),
    SUB(mst_allocation, node_selector, mst_schema_node_selector, "nodeSelector"),
    FIELD(TIME, mst_allocation, time, "allocationTimestamp"),
};
SCHEMA(allocated, mst_allocation, NULL);

static const struct mst_field consumer_fields[] = {
    FIELD(STR, mst_claim_consumer, api_group, "apiGroup"),
    FIELD(STR, mst_claim_consumer, resource, "resource"),
    FIELD(STR, mst_claim_consumer, name, "name"),
    FIELD(STR, mst_claim_consumer, uid, "uid"),
};
SCHEMA(consumer, mst_claim_consumer, NULL);

static const struct mst_field device_status_fields[] = {
    DEVICE_ID(mst_device_status),
    SKIP("shareID"),
    LIST(mst_device_status, conditions, mst_schema_condition, "conditions"),
    SKIP("data"),
    SKIP("networkData"),
};
SCHEMA(device_status, mst_device_status, NULL);

static const struct mst_field claim_status_fields[] = {
    POINTER(mst_claim_status, allocation, allocated, "allocation"),
    LIST(mst_claim_status, consumers, consumer, "reservedFor"),
    LIST(mst_claim_status, devices, device_status, "devices"),
};
SCHEMA(claim_status, mst_claim_status, NULL);

static const struct mst_field claim_root_fields[] = {
    ROOT(mst_resource_claim),
    SUB(mst_resource_claim, spec, claim_spec, "spec"),
    SUB(mst_resource_claim, status, claim_status, "status"),
};
SCHEMA(claim_root, mst_resource_claim, NULL);

static const struct mst_field template_spec_fields[] = {
    SKIP("metadata"),
    SUB(mst_resource_claim, spec, claim_spec, "spec"),
};
SCHEMA(template_spec, mst_resource_claim, NULL);

static const struct mst_field template_root_fields[] = {
    ROOT(mst_resource_claim),
    INLINE(template_spec, "spec"),
};
SCHEMA(template_root, mst_resource_claim, NULL);

static void keep_spec_json(struct mst_decoder *d, struct mst_object *object)
{
    static const struct mst_field field =
        HOOK(mst_resource_claim, spec_json, mst_decode_json, "spec");
    const struct mst_value *spec = mst_value_get(object->source, "spec");
    object->u.claim.spec_json = MST_STR("{}");
    if (spec)
        mst_decode_json(d, &field, NULL, spec, &object->u.claim);
}

struct mst_str mst_claim_name(const struct mst_pod_claim *entry, mst_claim_statuses statuses)
{
    for (uint32_t i = 0; !entry->resource_claim_name.p && i < statuses.n; i++) {
        const struct mst_str name = statuses.v[i].resource_claim_name;
        if (mst_str_eq(statuses.v[i].name, entry->name))
            return name.p ? name : MST_STR("");
    }
    return entry->resource_claim_name;
}

/* ---- descriptors ---- */

const struct mst_kind_info mst_kind_device_class = {
    .group = "resource.k8s.io",
    .name = "DeviceClass",
    .plural = "deviceclasses",
    .versions = { "v1" },
    .fetch = MST_FETCH_WATCH,
    .optional = true,
    .schema = &class_root,
    .validate = mst_validate_device_class,
};

const struct mst_kind_info mst_kind_resource_slice = {
    .group = "resource.k8s.io",
    .name = "ResourceSlice",
    .plural = "resourceslices",
    .versions = { "v1" },
    .fetch = MST_FETCH_WATCH,
    .optional = true,
    .schema = &slice_root,
    .validate = mst_validate_slice,
};

const struct mst_kind_info mst_kind_device_taint_rule = {
    .group = "resource.k8s.io",
    .name = "DeviceTaintRule",
    .plural = "devicetaintrules",
    .versions = { "v1", "v1beta2" },
    .fetch = MST_FETCH_WATCH,
    .optional = true,
    .schema = &rule_root,
};

const struct mst_kind_info mst_kind_resource_claim = {
    .group = "resource.k8s.io",
    .name = "ResourceClaim",
    .plural = "resourceclaims",
    .versions = { "v1" },
    .namespaced = true,
    .fetch = MST_FETCH_WATCH,
    .optional = true,
    .schema = &claim_root,
    .decoded = keep_spec_json,
    .validate = mst_validate_claim,
};

const struct mst_kind_info mst_kind_claim_template = {
    .group = "resource.k8s.io",
    .name = "ResourceClaimTemplate",
    .plural = "resourceclaimtemplates",
    .versions = { "v1", "v1beta2" },
    .namespaced = true,
    .fetch = MST_FETCH_SNAPSHOT,
    .optional = true,
    .schema = &template_root,
    .validate = mst_validate_claim,
};

/* ---- copies ---- */

struct mst_resource_slice *mst_slice_clone(const struct mst_resource_slice *slice)
{
    return mst_schema_clone(&slice_root, slice);
}

struct mst_device_class *mst_device_class_clone(const struct mst_device_class *klass)
{
    return mst_schema_clone(&class_root, klass);
}

struct mst_claim_spec *mst_claim_spec_clone(const struct mst_claim_spec *spec)
{
    return mst_schema_clone(&claim_spec, spec);
}

struct mst_allocation *mst_allocation_clone(const struct mst_allocation *allocation)
{
    return mst_schema_clone(&allocated, allocation);
}

struct mst_claim_status *mst_claim_status_clone(const struct mst_claim_status *status)
{
    return mst_schema_clone(&claim_status, status);
}
