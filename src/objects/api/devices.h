/*
 * devices.h - the nested types of resource.k8s.io/v1; the objects themselves are in types.h.
 *
 * Invariants: entries decoded from a JSON map start with their key, as a symbol.
 */
#ifndef MST_API_DEVICES_H
#define MST_API_DEVICES_H

#include "api/types.h"

#define MST_CLAIM_FINALIZER "resource.kubernetes.io/delete-protection"
#define MST_POD_CLAIM_ANNOTATION "resource.kubernetes.io/pod-claim-name"
#define MST_EXTENDED_CLAIM_ANNOTATION "resource.kubernetes.io/extended-resource-claim"
#define MST_CLASS_RESOURCE_PREFIX "deviceclass.resource.kubernetes.io/"

enum {
    MST_SLICE_DEVICES_MAX = 128,
    MST_CLAIM_DEVICES_MAX = 32,
    MST_CLAIM_LIST_MAX = 32, /* requests, constraints or selectors */
    MST_CLAIM_CONSUMERS_MAX = 256,
    MST_SUBREQUESTS_MAX = 8,
};

typedef enum {
    MST_ATTRIBUTE_UNSET,
    MST_ATTRIBUTE_BOOL,
    MST_ATTRIBUTE_INT,
    MST_ATTRIBUTE_STRING,
    MST_ATTRIBUTE_VERSION,
} mst_attribute_type;

struct mst_attribute_value {
    int64_t number;      /* bool, int */
    struct mst_str text; /* string, version */
};

struct mst_attribute {
    mst_sym name;
    uint8_t type;        /* mst_attribute_type */
    uint8_t field_count; /* value fields in the document; 1 when valid */
    bool list;
    MST_LIST(struct mst_attribute_value) values;
};

struct mst_capacity_policy {
    struct mst_opt_quantity fallback, min, max, step; /* fallback: `default` */
    MST_LIST(struct mst_opt_quantity) valid_values;
};

struct mst_capacity {
    mst_sym name;
    struct mst_capacity_policy *policy; /* NULL: none */
    struct mst_opt_quantity value;
};

struct mst_counter {
    mst_sym name;
    bool variable; /* It has valueFrom or consumptionPolicy. */
    struct mst_opt_quantity value;
};

/* An entry of sharedCounters or of consumesCounters. */
struct mst_counter_set {
    mst_sym name;
    MST_LIST(struct mst_counter) counters;
    mst_strs compatibility_groups;
};

struct mst_device {
    mst_sym name;
    bool binds_to_node, allow_multiple;
    MST_LIST(struct mst_attribute) attributes;
    MST_LIST(struct mst_capacity) capacities;
    MST_LIST(struct mst_counter_set) consumes;
    struct mst_node_access access;
    MST_LIST(struct mst_taint) taints; /* absent fields are MST_SYM_NONE */
    mst_strs binding_conditions, failure_conditions;
    mst_strs node_resources; /* These are the keys of nodeAllocatableResources. */
};

/* `exactly` (without a name), or an entry of `firstAvailable`. */
struct mst_exact_request {
    struct mst_str name;
    mst_sym class_name;
    mst_strs selectors;  /* CEL expressions */
    struct mst_str mode; /* absent: ExactCount */
    int64_t count;       /* 0: one */
    bool admin_access, capacity_set, derived_attributes;
    bool shaped_by_class; /* It is for an extended resource with an extendedResourceRequest. */
    MST_LIST(struct mst_toleration) tolerations; /* absent fields are MST_SYM_NONE */
    mst_resources capacity;
};

struct mst_device_request {
    struct mst_str name;
    struct mst_exact_request *exactly; /* NULL: absent */
    MST_LIST(struct mst_exact_request) first_available;
};

struct mst_device_constraint {
    mst_strs requests;
    mst_sym match, distinct;
};

struct mst_device_config {
    mst_strs requests;
    struct mst_str opaque; /* JSON */
};

struct mst_device_result {
    struct mst_str request;
    struct mst_device_id id;
    bool admin_access;
    struct mst_str share_id; /* absent: the device is allocated exclusively */
    mst_resources consumed;
    mst_strs binding_conditions, failure_conditions, skipped_operations;
};

struct mst_allocation {
    MST_LIST(struct mst_device_result) results;
    struct mst_node_selector node_selector;
    struct mst_time time;
};

/* An entry of status.reservedFor. */
struct mst_claim_consumer {
    struct mst_str api_group, resource, name, uid;
};

struct mst_device_status {
    struct mst_device_id id;
    mst_conditions conditions;
};

/* The claim of an entry. Absent: not generated yet. Empty: no claim is needed. */
struct mst_str mst_claim_name(const struct mst_pod_claim *entry, mst_claim_statuses statuses);

/* Deep copies without metadata, each in one heap block for mst_free. */
struct mst_resource_slice *mst_slice_clone(const struct mst_resource_slice *slice);
struct mst_device_class *mst_device_class_clone(const struct mst_device_class *klass);
struct mst_claim_spec *mst_claim_spec_clone(const struct mst_claim_spec *spec);
struct mst_allocation *mst_allocation_clone(const struct mst_allocation *allocation);
struct mst_claim_status *mst_claim_status_clone(const struct mst_claim_status *status);

#endif
