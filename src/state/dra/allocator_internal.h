/*
 * allocator_internal.h - the search for devices on one node, and the queries that drive it.
 */
#ifndef MST_ALLOCATOR_INTERNAL_H
#define MST_ALLOCATOR_INTERNAL_H

#include "api/write.h"
#include "dra/choices.h"
#include "dra/dra_internal.h"

/* A claim to allocate. */
struct mst_wanted {
    struct mst_plan *plan;
    uint32_t need; /* index in the demand; its count stands for the extended resource claim */
};

/* A device for a request. */
struct mst_device_pick {
    const struct mst_wanted *wanted;
    const struct mst_option *option;
    struct mst_node_pool *pool;
    const struct mst_offer *offer;
    bool counted; /* its counters were taken from the pool's balances */
};

enum { MST_PICKS_MAX = 512 }; /* devices of one pod; bounds the recursion */
struct mst_pick_stack {
    struct mst_device_pick v[MST_PICKS_MAX];
};

/* The first check that a device fails for a request. */
typedef enum {
    MST_CHECK_PASSED,
    MST_CHECK_NODE,
    MST_CHECK_GATE,
    MST_CHECK_CLASS,
    MST_CHECK_SELECTOR,
    MST_CHECK_BARRED,
    MST_CHECK_TAINT,
    MST_CHECK_IN_USE,
    MST_CHECK_CAPACITY,
    MST_CHECK_COUNTERS,
    MST_CHECK_CONSTRAINT,
    MST_CHECK_ERROR,
} mst_check;

typedef enum {
    MST_FAULT_NONE,
    MST_FAULT_CLASS_SELECTOR,
    MST_FAULT_SELECTOR,
    MST_FAULT_CAPACITY,
    MST_FAULT_CAPACITY_GATE,
    MST_FAULT_DERIVED,
    MST_FAULT_MODE,
    MST_FAULT_POOL,
    MST_FAULT_TOO_MANY,
    MST_FAULT_CONSTRAINT,
    MST_FAULT_BUDGET,
    MST_FAULT_CUT_OFF,
    MST_FAULT_CLASS_REQUEST,
} mst_fault_kind;

/* An error, kept without text: most are never shown. */
struct mst_fault {
    mst_fault_kind kind;
    struct mst_device_pick at;
    uint32_t index; /* of the selector or capacity; TOO_MANY: the devices before */
};

struct mst_allocator;

/* Steers the search away from the first fit. */
struct mst_allocation_visitor {
    bool (*tries)(struct mst_allocator *a, const struct mst_device_pick *pick);
    bool (*accepts)(struct mst_allocator *a); /* false: search on; NULL: always */
    void *ctx;
};

struct mst_allocator {
    struct mst_devices *devices;
    uint32_t row;
    const struct mst_node_devices *node;
    const struct mst_wanted *wanted;
    uint32_t wanted_count;
    struct mst_device_pick *picks; /* after success: the result, until the next search */
    uint32_t pick_count;
    int64_t steps;
    /* Checks that are free if they are of ordinary size, because the caller bounds their number. */
    int64_t prepaid;
    uint32_t failed_index; /* of the selector or constraint that the last check failed */
    struct mst_fault fault;
    const struct mst_allocation_visitor *visitor; /* may be NULL */
    const struct mst_tightening *tightening;      /* needed for tighten.c */
};

/* The requests for extended resources that a node has no device plugin for. */
struct mst_extended_claim {
    struct mst_extended_claim *next;
    uint64_t resources; /* hash of which they are */
    struct mst_plan plan;
    MST_LIST(struct mst_request_mapping) mappings;
};
struct mst_request_mapping {
    mst_sym container, resource;
    struct mst_str request;
};

struct mst_query_resource {
    mst_sym name;
    uint32_t column;
    const struct mst_class_row *klass; /* NULL: only a device plugin provides it */
};

struct mst_device_query {
    struct mst_devices *devices;
    const struct mst_class *klass;
    struct mst_arena *arena;
    const struct mst_need *needs;
    uint32_t need_count;
    struct mst_wanted *wanted;                     /* [need_count + 1], scratch */
    MST_LIST(struct mst_query_resource) resources; /* by name; empty unless a class provides one */
    struct mst_extended_claim *extended;
};

/* capacity.c: what the option takes of one capacity. Returns NULL, or why it is an error. */
const char *mst_capacity_consumed(const struct mst_devices *d, const struct mst_device_pick *pick,
                                  const struct mst_capacity *capacity, struct mst_quantity *out);
/* With `unused`, as if nothing of the device were consumed. */
mst_check mst_check_capacity(struct mst_allocator *a, const struct mst_device_pick *pick,
                             bool unused);
/* What an allocation consumes of one capacity of the device. */
mst_nano mst_capacity_charged(const struct mst_devices *d, const struct mst_offer *offer,
                              const struct mst_charge *charge, const struct mst_capacity *capacity);
/* In units of MST_CARD, of a shared device: its scarcest capacity; the pick's largest part. */
int32_t mst_capacity_left(const struct mst_allocator *a, const struct mst_offer *offer);
int32_t mst_capacity_taken(const struct mst_devices *d, const struct mst_device_pick *pick);

/* constraints.c */
mst_check mst_check_constraints(struct mst_allocator *a, const struct mst_device_pick *pick);
/* Appends all that the constraint sees of the device. */
void mst_constraint_key(const struct mst_constraint *constraint, const struct mst_offer *offer,
                        struct mst_buf *key);

/* checks.c: the node, the class and the selectors; all checks; the first untolerated taint. */
mst_check mst_check_selection(struct mst_allocator *a, const struct mst_device_pick *pick);
mst_check mst_check_device(struct mst_allocator *a, struct mst_device_pick *pick);
const struct mst_taint *mst_blocking_taint(const struct mst_devices *d,
                                           const struct mst_offer *offer,
                                           const struct mst_exact_request *request);
/* Records the fault and returns MST_CHECK_ERROR. */
mst_check mst_allocator_fail(struct mst_allocator *a, mst_fault_kind kind,
                             const struct mst_device_pick *at, uint32_t index);
struct mst_str mst_fault_text(const struct mst_allocator *a, struct mst_str claim,
                              struct mst_arena *arena);

static inline bool mst_offer_shared(const struct mst_devices *d, const struct mst_offer *offer)
{
    return d->options.consumable && offer->device->allow_multiple;
}

static inline mst_bar mst_pick_bar(const struct mst_allocator *a,
                                   const struct mst_device_pick *pick)
{
    return pick->pool->barred ? mst_offer_bar(a->devices, pick->pool, pick->offer, a->row)
                              : MST_BAR_NONE;
}

/* Admin access consumes neither capacity nor counters. */
static inline bool mst_pick_is_free(const struct mst_device_pick *pick)
{
    return pick->option->spec->admin_access;
}

static inline uint64_t mst_offer_hash(const struct mst_offer *offer)
{
    return mst_hash(&offer->account->id, sizeof(offer->account->id));
}

/* Moves `pick` to the node's next device; false at the end. */
static inline bool mst_pick_next(const struct mst_allocator *a, struct mst_cursor *at,
                                 struct mst_device_pick *pick)
{
    pick->offer = mst_offer_next(a->node, at);
    pick->pool = pick->offer ? &a->node->pools.v[at->pool] : NULL;
    return pick->offer != NULL;
}

/* allocator.c: FIT, LACKING, INVALID_POOL or ERROR. The ledger is left unchanged. */
mst_device_outcome mst_allocate(struct mst_allocator *a);
/* tighten.c: improves the picks of a search that succeeded. Uses the store's scratch arena. */
void mst_allocation_tighten(struct mst_allocator *a);
bool mst_allocator_tightens(const struct mst_allocator *a, const struct mst_node_pool *pool);
/* answers.c: mst_allocate, or CUT_OFF, without a search if an equal node had one. */
mst_device_outcome mst_answer_search(struct mst_allocator *a);
/* Likewise mst_allocation_tighten. If that is cut off, the picks are still valid. */
void mst_answer_tighten(struct mst_allocator *a);
/* mst_plan_may_select of the wanted claims, by position on the node. NULL if it was cut off. */
const bool *mst_answer_selectable(const struct mst_allocator *a);
/* The remembered answer. If NULL, compute it and, unless that is cut off, add it under `key`. */
struct mst_pending_answer {
    struct mst_str key; /* valid until the next question */
    uint64_t refusals;
};
const void *mst_answer_find(const struct mst_allocator *a, mst_question question,
                            struct mst_pending_answer *out);
bool mst_answer_is_cut_off(const struct mst_devices *d, const struct mst_pending_answer *answer);

/* choices.c: mst_allocate for exactly these devices. */
bool mst_allocate_choice(struct mst_allocator *a, const struct mst_device_choice *choice);

/* query.c: an allocator for the claims that are unallocated; the same, run. */
struct mst_allocator mst_query_allocator(struct mst_device_query *q, uint32_t row);
mst_device_outcome mst_query_run(struct mst_device_query *q, uint32_t row,
                                 struct mst_allocator *out);
/* "ns/name" of a need's claim for the pod. */
struct mst_str mst_query_claim_name(const struct mst_device_query *q, uint32_t pod, uint32_t need,
                                    struct mst_arena *arena);
/* Whether the pool has a device that the class's unallocated claims may select. */
bool mst_query_may_use(struct mst_device_query *q, const struct mst_pool *pool);
/* Whether a device of a multi-node pool may match a claim of the class. */
bool mst_uses_remote_pools(const struct mst_devices *d, const struct mst_class *klass);
/* Whether the allocated claim can be used on the row: it is reachable and can bind. */
bool mst_claim_available(const struct mst_devices *d, const struct mst_claim *claim,
                         uint32_t profile, uint32_t row);

/* extended.c: fills q->resources; the claim for a row (MST_ROW_NONE: any row), or NULL. */
void mst_extended_resources(struct mst_device_query *q);
struct mst_extended_claim *mst_extended_claim(struct mst_device_query *q, uint32_t row);
struct mst_str mst_extended_claim_name(const struct mst_pod_row *pod, struct mst_arena *arena);

/* pre_bind.c: the state of the claim's binding conditions; *ret_failure may be NULL. */
typedef enum {
    MST_BINDING_READY,
    MST_BINDING_PENDING,
    MST_BINDING_FAILED,
    MST_BINDING_TIMED_OUT
} mst_binding_progress;
mst_binding_progress mst_claim_binding(const struct mst_devices *d, const struct mst_claim *claim,
                                       uint32_t profile, const struct mst_condition **ret_failure);

/* claim_json.c: bodies of writes. */
struct mst_str mst_json_reservation(const struct mst_devices *d, const struct mst_plan *plan,
                                    const struct mst_allocation *allocation,
                                    const struct mst_claim_consumer *consumer,
                                    struct mst_arena *arena);
struct mst_str mst_json_release(const struct mst_claim_consumer *consumers, uint32_t count,
                                bool deallocate, struct mst_arena *arena);
struct mst_str mst_json_extended_claim(const struct mst_devices *d, const struct mst_pod_row *pod,
                                       const struct mst_extended_claim *claim,
                                       struct mst_arena *arena);
struct mst_str mst_json_extended_status(const struct mst_devices *d, const struct mst_pod_row *pod,
                                        const struct mst_extended_claim *claim,
                                        struct mst_arena *arena);

/* pre_bind.c: the pod or its PodGroup, as an entry of reservedFor; a write to the claim. */
struct mst_claim_consumer mst_consumer_of(const struct mst_devices *d, uint32_t pod, bool group);
struct mst_write mst_claim_write(struct mst_claim *claim, mst_write_op op, struct mst_str body,
                                 bool releases);

#endif
