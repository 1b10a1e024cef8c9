/*
 * dra_internal.h - the data structures of the device store.
 */
#ifndef MST_DRA_INTERNAL_H
#define MST_DRA_INTERNAL_H

#include "cel/cel.h"
#include "dra/budget.h"
#include "dra/query.h"
#include "dra/taint_rules.h"

/* Iterates from *at = 0; NULL ends. */
static inline void *mst_dra_next(const struct mst_map *map, uint32_t *at)
{
    const struct mst_map_entry *entry;
    return mst_map_next(map, at, &entry) ? (void *)(uintptr_t)entry->value : NULL;
}

/* ---- inventory ---- */

/* A CEL expression, shared by text. */
struct mst_selector {
    uint32_t refs;
    uint64_t serial;
    struct mst_str text;
};
typedef MST_LIST(struct mst_selector *) mst_selectors;

/* A device that stands for all of its kind in a class (gpus.c). */
struct mst_gpu_sample {
    uint64_t kind;
    const struct mst_offer *offer;
    int64_t part;
    int32_t fewest, seen; /* of its kind in any slice, and in the one being read */
};

struct mst_class_row {
    mst_sym name, implicit_resource;
    int64_t created_s;
    struct mst_device_class *spec;
    mst_selectors selectors;
    MST_VEC(struct mst_gpu_sample) samples;
    uint64_t sampled_at, samples_hash; /* the former: slices_version + 1 */
};

struct mst_pool {
    struct mst_device_id id;            /* without a name */
    uint32_t refs;                      /* slices and accounts */
    MST_VEC(struct mst_slice *) slices; /* by name */
    mst_sym node;                       /* the only node that reaches it, or MST_SYM_NONE */
    uint64_t version;                   /* changes with every charge */
};

struct mst_charge {
    struct mst_claim *claim; /* NULL: held for a nominated pod */
    const struct mst_device_result *result;
};

/* What is allocated of one device. It outlives the slice while an allocation names the device. */
struct mst_account {
    struct mst_device_id id;
    uint32_t refs;
    struct mst_pool *pool;
    uint32_t exclusive; /* charges that are not shares */
    uint32_t consuming; /* charges that list consumed capacity */
    MST_VEC(struct mst_charge) charges;
};

/* A published device. */
struct mst_offer {
    const struct mst_device *device;
    struct mst_slice *slice;
    struct mst_account *account;
    uint64_t shape; /* fingerprint.c */
};

/* MST_MATCH_UNKNOWN: not evaluated, for lack of budget. */
typedef enum { MST_MATCH_UNKNOWN, MST_MATCH_NO, MST_MATCH_YES, MST_MATCH_ERROR } mst_match;

/* The results of one selector on the devices of a slice, two bits each. */
struct mst_match_cache {
    uint64_t serial;
    uint8_t results[MST_SLICE_DEVICES_MAX / 4];
};

/* One attribute over all devices of a slice. */
struct mst_attribute_column {
    mst_sym name;
    uint64_t bits, values; /* mst_cel_name_bits; a hash */
};

struct mst_slice {
    uint64_t serial;
    struct mst_str name;
    struct mst_resource_slice *spec;
    struct mst_pool *pool;
    struct mst_offer *offers; /* [spec->devices.n] */
    MST_VEC(struct mst_match_cache) matches;
    /* fingerprint.c */
    uint64_t shape, state[2];
    uint64_t state_at, rules_at; /* pool->version and inventory_version of `state` */
    MST_VEC(struct mst_attribute_column) columns;
};

typedef enum { MST_POOL_USABLE, MST_POOL_INCOMPLETE, MST_POOL_INVALID } mst_pool_state;

struct mst_counter_balance {
    const struct mst_counter_set *set;
    mst_nano *left; /* [set->counters.n] */
};

/* A pool as one node sees it. */
struct mst_node_pool {
    struct mst_pool *pool;
    mst_pool_state state;
    int64_t generation;
    bool binds_late;                    /* a device has binding conditions */
    MST_VEC(struct mst_slice *) slices; /* relevant to the node; empty unless usable */
    MST_VEC(struct mst_counter_balance) balances;
    uint64_t balanced_at; /* pool->version */
    uint64_t reach;       /* hash of the devices whose own node selection excludes the node */
    bool overdrawn;
    bool variable; /* The consumption of some counter depends on the request. */
    bool barred;   /* Some device has a bar, which `reach` includes. */
};

/* A bar keeps a device from being allocated on a node, whatever the request. */
typedef enum { MST_BAR_NONE, MST_BAR_NODE_FEATURE, MST_BAR_COUNTERS, MST_BAR_RESOURCES } mst_bar;

enum { MST_NODE_FITS = 8 };

struct mst_device_holder {
    const struct mst_claim *claim; /* It is NULL for free devices, and those of nominated pods. */
    uint32_t devices;
};
typedef MST_VEC(struct mst_device_holder) mst_device_holders;

struct mst_node_devices {
    mst_sym name;
    MST_VEC(struct mst_pool *) local;
    MST_VEC(struct mst_node_pool) pools; /* in order of preference */
    uint64_t built_at;                   /* 0: `pools` is stale */

    /* The rest is an index of free capacity, which lasts until one of its pools changes. */
    uint32_t fits_made;
    mst_device_holders holders; /* supply.c lists them on demand. */
    struct {
        uint64_t key;
        struct mst_device_fit fit;
    } fits[MST_NODE_FITS]; /* query.c keeps its latest answers here. */
    uint32_t rooms_made;
    struct {
        uint64_t key;
        int64_t free;
    } rooms[MST_NODE_FITS]; /* supply.c keeps its latest counts here. */
};

/* A position among the devices of a node; zero is the start. */
struct mst_cursor {
    uint32_t pool, slice, device;
};

/* The next device, or NULL. Afterwards at->pool is the index of its pool. */
static inline const struct mst_offer *mst_offer_next(const struct mst_node_devices *node,
                                                     struct mst_cursor *at)
{
    for (; at->pool < node->pools.n; at->pool++, at->slice = 0) {
        const struct mst_node_pool *pool = &node->pools.v[at->pool];
        for (; at->slice < pool->slices.n; at->slice++, at->device = 0)
            if (at->device < pool->slices.v[at->slice]->spec->devices.n)
                return &pool->slices.v[at->slice]->offers[at->device++];
    }
    return NULL;
}

/* ---- claims ---- */

/* One way to satisfy a request: `exactly`, or a subrequest. */
struct mst_option {
    const struct mst_exact_request *spec;
    struct mst_str request, name; /* name: "request" or "request/subrequest" */
    mst_selectors selectors;
    bool all;
    int64_t count; /* with `all`: on the node being searched */
    int64_t score;
    const struct mst_class_row *klass; /* after mst_plan_resolve; NULL: it does not exist */
    int64_t gpus;                      /* mst_gpu_of_option, for the samples_hash in `gpus_for` */
    uint64_t gpus_for;
    uint32_t claim_selectors; /* if all options of the plan had as many as this one */
};
typedef MST_LIST(struct mst_option) mst_options;

struct mst_constraint {
    mst_strs requests;
    bool distinct;
    mst_sym attribute, domain, id; /* "domain/id" and its parts */
};

/* A compiled claim spec, shared by all claims with the same spec. */
struct mst_plan {
    uint32_t refs;
    uint64_t serial; /* 0: it belongs to no claim */
    struct mst_arena arena;
    struct mst_str json;
    struct mst_claim_spec *spec;
    MST_LIST(mst_options) requests;
    MST_LIST(struct mst_constraint) constraints;
    bool scores;
    int64_t constraint_steps; /* of comparing two devices */
    uint64_t resolved_at;     /* inventory_version of the classes */
};

/* An allocation with the accounts of its devices. */
struct mst_grant {
    uint32_t refs;
    mst_sym node; /* the only node that can use it, or MST_SYM_NONE */
    struct mst_allocation *allocation;
    struct mst_account *accounts[]; /* [allocation->results.n] */
};

/* A claim that exists, or that a pod or an unanswered write refers to. */
struct mst_claim {
    mst_sym ns;
    struct mst_str key, name; /* "ns/name", and its tail */
    MST_VEC(uint32_t) users;
    uint64_t version; /* changes when its users must be filtered again */

    /* As last seen in the API. */
    struct mst_plan *plan;           /* NULL: the claim does not exist */
    struct mst_claim_status *status; /* without the allocation; NULL: empty */
    struct mst_grant *observed;
    struct mst_str uid, owner_uid, owner_group; /* of the controller; the name if a PodGroup */
    int64_t resource_version;
    bool deleting, has_finalizer, extended;

    /* Decided here and not yet seen. */
    struct mst_grant *assumed;
    bool allocation_sent, releasing;
    bool provisional;    /* allocated by this process, and no user was bound since */
    uint32_t group_sent; /* row + 1 of the PodGroup whose reservation was sent */
    uint32_t writes_out, failed_writes;
    int64_t written_version;

    struct mst_grant *charged;        /* what the accounts reflect */
    int32_t present;                  /* users that are bound or hold it */
    int32_t away;                     /* of those, removed by the open transaction */
    int32_t held, unlisted;           /* users that hold it; those that reservedFor still lacks */
    bool full;                        /* no further pod can reserve it */
    bool user_exited, user_preempted; /* since it was allocated */
    uint32_t idle_at;                 /* index + 1 in mst_devices.idle */
};

/* A pod's reference to a claim. */
struct mst_use {
    struct mst_claim *claim; /* NULL: not generated yet */
    uint64_t entry;          /* hash of the entry of spec.resourceClaims */
    uint64_t source;         /* hash of the name of its template */
    bool generated, extended;
    bool copied;    /* The claim has no API object, and ends with this use. */
    bool renewed;   /* The claim stands for that of a replacement (renewal.h). */
    bool for_group; /* the PodGroup is the consumer */
    bool listed;    /* in reservedFor */
    /* Since PreBind. */
    bool wrote;
    uint32_t failed_writes;
};

/* What a pod that is placed and not yet bound has taken. */
struct mst_hold {
    struct mst_grant *blocked; /* not NULL: allocation failed, and these devices are kept free */
    uint32_t count;
    struct mst_grant *grants[]; /* by use; NULL unless assumed */
};

struct mst_pod_claims {
    MST_LIST(struct mst_use) uses; /* those of spec.resourceClaims, then extended ones */
    uint64_t names;                /* hash of the former */
    struct mst_demand *demand;
    struct mst_hold *hold;
    bool bound, away;
    bool nominee; /* its hold stays wherever the pod is put (nominees.c) */
};

/* One claim of a demand. An unallocated claim that one pod uses is known by its plan alone. */
struct mst_need {
    struct mst_plan *plan;
    struct mst_claim *claim;
    bool adds_consumer;
};

/* The claims of a pod as far as they decide where it fits; part of its class. */
struct mst_demand {
    uint32_t refs;
    uint64_t serial;
    struct mst_str key;
    struct mst_str refusal; /* why a claim cannot be used, or absent */
    bool leftover;          /* an extended resource claim of an earlier attempt exists */
    uint32_t count;
    struct mst_need needs[];
};

enum { MST_GROUP_CLAIMS_MAX = 4, MST_RECENT_DEMANDS = 256 };

struct mst_group_claims {
    uint64_t entries[MST_GROUP_CLAIMS_MAX];
};

/* ---- budgets ---- */

struct mst_meter {
    mst_sym ns; /* the namespace charged, or MST_SYM_NONE */
    int64_t attempt_steps, limit, spent;
    uint64_t refusals;
};
#define MST_METER_IDLE ((struct mst_meter){ .ns = MST_SYM_NONE, .limit = INT64_MAX })

struct mst_memo {
    struct mst_map entries;
    struct mst_arena arena;
    MST_VEC(struct mst_cel_program *) programs;
    size_t bytes;
};

/* The first part of a memo's key. */
typedef enum {
    MST_ASK_PROGRAM,
    MST_ASK_MATCH,
    MST_ASK_READS,
    MST_ASK_USES,
    MST_ASK_SEARCH,
    MST_ASK_SELECTABLE,
    MST_ASK_ROOM,
    MST_ASK_TIGHTEST,
    MST_ASK_TAKES,
} mst_question;

/* What questions change, although the store is constant to them. */
struct mst_device_budget {
    struct mst_meter meter;
    mst_work_kind kind;
    bool previews, any_cut;
    int64_t foreign_spent;
    uint64_t generation; /* of cached verdicts */
    struct mst_device_work work;

    struct mst_map accounts; /* by symbol of the namespace */
    uint32_t accounts_kept;  /* by the last sweep */
    int64_t last_pause_ns;   /* no pause ends later */
    mst_sym overspent;       /* the namespace that the last step's attempt left paused */
    int64_t overspent_ns;

    struct mst_memo memo, preview_memo;
    struct mst_buf plan_key, node_key, state_key; /* scratch */
};

struct mst_devices {
    struct mst_cluster *cluster;
    struct mst_syms *syms;
    struct mst_device_options options;
    MST_VEC(struct mst_device_profile) profiles;
    uint64_t serial;

    struct mst_map slices, rules;             /* by name */
    struct mst_map classes, provided;         /* by symbol: of the name, of an extended resource */
    struct mst_map pools, accounts;           /* by id */
    struct mst_map remote_pools;              /* those not local to one node */
    MST_VEC(struct mst_node_devices *) nodes; /* by symbol of the name */
    struct mst_map selectors;                 /* by text */
    uint64_t inventory_version;               /* classes, rules, slices of remote pools */
    uint64_t slices_version;                  /* all slices */
    uint64_t remote_version;                  /* charges in remote pools */
    struct mst_map local_drivers; /* by symbol: its node-local pools << 32 | the symbol */
    uint64_t drivers_version;     /* the slices of those pools */
    MST_VEC(struct mst_driver_totals) card_totals;
    uint64_t card_totals_version; /* see mst_devices_card_totals */

    struct mst_map claims, plans, demands;
    struct mst_map extended_claims;        /* by UID of the owner */
    MST_VEC(struct mst_claim *) idle;      /* allocated, without a user that is present */
    MST_VEC(struct mst_pod_claims *) pods; /* by row */
    MST_VEC(struct mst_group_claims) groups;
    MST_VEC(struct mst_hold *) parked; /* of pods that the open transaction unplaced */
    MST_VEC(uint32_t) nominees;
    bool may_release; /* It is set if some claim is `releasing`. */
    bool anticipates; /* see mst_devices_anticipate */
    /* Kept alive so that the next pod of a workload finds its class in the verdict cache. */
    struct mst_demand *recent[MST_RECENT_DEMANDS];
    uint32_t recent_next;

    struct mst_device_budget *budget;
    struct mst_pick_stack *picks;
    struct mst_arena scratch; /* of one hold or event */
};

static inline struct mst_str mst_dra_text(const struct mst_devices *d, mst_sym sym)
{
    return sym == MST_SYM_NONE ? MST_STR("") : mst_sym_str(d->syms, sym);
}

static inline struct mst_node_devices *mst_node_find(const struct mst_devices *d, mst_sym name)
{
    return name < d->nodes.n ? d->nodes.v[name] : NULL;
}

static inline void mst_node_forget_index(struct mst_node_devices *node)
{
    node->fits_made = node->rooms_made = node->holders.n = 0;
}

static inline struct mst_pod_claims *mst_pod_claims(const struct mst_devices *d, uint32_t pod)
{
    return pod < d->pods.n ? d->pods.v[pod] : NULL;
}

static inline struct mst_grant *mst_claim_grant(const struct mst_claim *claim)
{
    return claim->observed ? claim->observed : claim->assumed;
}

static inline uint32_t mst_claim_consumer_count(const struct mst_claim *claim)
{
    return claim->status ? claim->status->consumers.n : 0;
}

/* Every write was answered, and the watch has delivered the result. */
static inline bool mst_claim_settled(const struct mst_claim *claim)
{
    return !claim->writes_out && claim->resource_version >= claim->written_version;
}

/* For work that has been done. A step takes about as long as one of CEL. */
static inline void mst_budget_charge(const struct mst_devices *d, int64_t steps)
{
    d->budget->meter.spent += steps;
    d->budget->work.steps += (uint64_t)steps;
}

/* For work that is about to be done. False: the budget is spent, and the work is cut off. */
static inline bool mst_budget_take(const struct mst_devices *d, int64_t steps)
{
    struct mst_device_budget *b = d->budget;
    if (b->meter.spent >= b->meter.limit) {
        b->meter.refusals++;
        b->any_cut = true;
        return false;
    }
    mst_budget_charge(d, steps);
    return true;
}

/* budget.c: between these, the pod's namespace pays. They nest. */
struct mst_meter mst_budget_enter(const struct mst_devices *d, uint32_t pod);
void mst_budget_leave(const struct mst_devices *d, const struct mst_meter *outer);

/* memo.c: values are zeroed at first, and valid until the step or preview ends. */
const void *mst_memo_get(const struct mst_devices *d, struct mst_str key);
void *mst_memo_add(const struct mst_devices *d, struct mst_str key, size_t size);
void mst_memo_adopt(const struct mst_devices *d, struct mst_cel_program *program);
void mst_memo_done(struct mst_memo *memo);
/* Both return whether anything was forgotten. */
bool mst_memo_trim(struct mst_devices *d);
bool mst_memo_end_preview(struct mst_devices *d);

/* answers.c: the key for whether a plan uses a pool (NULL: any remote one), until the next call. */
struct mst_str mst_plan_key(const struct mst_devices *d, const struct mst_plan *plan,
                            const struct mst_pool *pool);

/* fingerprint.c; `reads` is as mst_cel_reads. */
void mst_slice_fingerprint(const struct mst_devices *d, struct mst_slice *slice);
uint64_t mst_offer_fingerprint(const struct mst_offer *offer, uint64_t reads);
/* Without `remote`, the devices of multi-node pools count only by their positions. */
void mst_node_fingerprint(const struct mst_devices *d, const struct mst_node_devices *node,
                          uint64_t reads, bool remote, uint64_t ret_hash[2]);

/* devices.c */
bool mst_devices_enabled(const struct mst_devices *d, uint32_t profile);
/* "driver/pool/device", or "driver/pool". */
struct mst_str mst_device_text(const struct mst_devices *d, struct mst_device_id id,
                               struct mst_arena *arena);

/* selectors.c */
mst_selectors mst_selectors_new(struct mst_devices *d, mst_strs texts);
void mst_selectors_free(struct mst_devices *d, mst_selectors selectors);
/* All of them, in order and cached. Unless they match, *ret_index is the one that decided. */
mst_match mst_selectors_match(const struct mst_devices *d, mst_selectors selectors,
                              const struct mst_offer *offer, uint32_t *ret_index);
/* For reports and estimates: costs nothing, is never cut off and changes no later cost. */
bool mst_class_includes(const struct mst_devices *d, const struct mst_class_row *klass,
                        const struct mst_offer *offer);
/* Clears the offers that fail a selector, or on which it is not cheap. Nothing is remembered. */
void mst_selectors_sift(const struct mst_devices *d, mst_selectors selectors,
                        const struct mst_offer **offers, uint32_t count);
/* What matching an option's selectors costs apart from CEL; the caller takes it. */
static inline int64_t mst_option_steps(const struct mst_option *option)
{
    return 1 +
           3 * ((int64_t)option->selectors.n + (option->klass ? option->klass->selectors.n : 0));
}
/* Adds their mst_cel_reads. False if compiling them was cut off. */
bool mst_selectors_read(const struct mst_devices *d, mst_selectors selectors, uint64_t *reads);
/* The message of MST_MATCH_ERROR, to follow "selector #N". */
struct mst_str mst_selector_error(const struct mst_devices *d, const struct mst_selector *selector,
                                  const struct mst_offer *offer, struct mst_arena *arena);

/* inventory.c */
struct mst_account *mst_account_ref(struct mst_devices *d, struct mst_device_id id);
void mst_account_unref(struct mst_devices *d, struct mst_account *account);
/* Invalidates the cached verdicts that depend on the pool's charges. */
void mst_pool_touch(struct mst_devices *d, struct mst_pool *pool);
void mst_inventory_done(struct mst_devices *d);

/* node_pools.c */
const struct mst_node_devices *mst_node_devices(struct mst_devices *d, uint32_t row);
void mst_node_attach(struct mst_devices *d, struct mst_pool *pool);
void mst_node_detach(struct mst_devices *d, const struct mst_pool *pool);
void mst_node_devices_done(struct mst_devices *d);
bool mst_node_selected(const struct mst_devices *d, const struct mst_node_selector *selector,
                       uint32_t row);
/* For a device of mst_node_devices: its own node selection, if it has one. */
bool mst_offer_reaches(const struct mst_devices *d, const struct mst_offer *offer, uint32_t row);
/* Returns whether the node's kubelet cannot honour these skipNodeOperations. */
bool mst_node_cannot_skip(const struct mst_devices *d, mst_strs operations, uint32_t row);
mst_bar mst_offer_bar(const struct mst_devices *d, const struct mst_node_pool *pool,
                      const struct mst_offer *offer, uint32_t row);
const char *mst_bar_text(mst_bar bar);
/* Adds `sign` times the device's consumption. False if one of its counters is negative then. */
bool mst_counters_add(struct mst_node_pool *pool, const struct mst_device *device, int sign);
bool mst_counters_cover(struct mst_node_pool *pool, const struct mst_device *device);
/* The sum of the fractions that the device takes of each counter, in fixed point. */
int64_t mst_counters_share(const struct mst_node_pool *pool, const struct mst_device *device);
/* In units of MST_CARD, as means over the counters: what a device takes, and a set has left. */
int32_t mst_counters_taken(const struct mst_node_pool *pool, const struct mst_device *device);
int32_t mst_counters_left(const struct mst_counter_balance *balance);
/* Free devices, and how many of them the node's counters cover at once, at most. */
struct mst_overlap {
    const struct mst_counter_balance *balance; /* of the latest run of devices */
    int64_t devices, least_share;              /* in that run */
    int64_t before;                            /* the bound for the earlier runs */
};
void mst_overlap_add(struct mst_overlap *overlap, const struct mst_node_pool *pool,
                     const struct mst_device *device);
int64_t mst_overlap_max(const struct mst_overlap *overlap);

/* plan.c */
struct mst_plan *mst_plan_ref(struct mst_devices *d, const struct mst_resource_claim *claim);
void mst_plan_unref(struct mst_devices *d, struct mst_plan *plan);
/* Fills in a plan from its `spec`. */
void mst_plan_compile(struct mst_devices *d, struct mst_plan *plan, struct mst_arena *arena);
/* Whether a device of a multi-node pool may match. These are true when cut off. */
bool mst_plan_is_remote(const struct mst_devices *d, struct mst_plan *plan);
bool mst_class_is_remote(const struct mst_devices *d, const struct mst_class_row *klass);
/* Brings the classes of the options up to date. */
void mst_plan_resolve(const struct mst_devices *d, struct mst_plan *plan);
/* The option that a result names, or NULL. */
const struct mst_option *mst_plan_option(const struct mst_plan *plan, struct mst_str name);
/* Whether a `requests` list of a constraint or configuration covers the option. */
bool mst_option_listed(const struct mst_option *option, mst_strs requests);
/* Whether the selectors of some option do not rule the device out. The plan is resolved. */
bool mst_plan_may_select(const struct mst_devices *d, const struct mst_plan *plan,
                         const struct mst_offer *offer);
bool mst_plan_may_use(const struct mst_devices *d, const struct mst_plan *plan,
                      const struct mst_pool *pool);

/* ledger.c */
struct mst_grant *mst_grant_new(struct mst_devices *d, const struct mst_allocation *allocation);
/* Replaces the reference in *slot; both may be NULL. */
void mst_grant_set(struct mst_devices *d, struct mst_grant **slot, struct mst_grant *grant);
bool mst_grant_reaches(const struct mst_devices *d, const struct mst_grant *grant, uint32_t row);
void mst_grant_charge(struct mst_devices *d, const struct mst_grant *grant, struct mst_claim *claim,
                      bool add);
/* Derives the charges and flags of a claim after any change to it. */
void mst_claim_refresh(struct mst_devices *d, struct mst_claim *claim);
/* Adds (+1) or removes (-1) a pod's share in the counts of its claims; +1 refreshes them. */
void mst_pod_claims_count(struct mst_devices *d, const struct mst_pod_claims *pod, int sign);
bool mst_consumer_is_group(const struct mst_claim_consumer *consumer);
/* Whether a consumer keeps the claim reserved although no user of it is on a node. */
bool mst_claim_is_retained(const struct mst_devices *d, const struct mst_claim *claim);

/* claims.c */
struct mst_claim *mst_claim_of(struct mst_devices *d, mst_sym ns, struct mst_str name);
/* Frees the claim if nothing refers to it. */
void mst_claim_collect(struct mst_devices *d, struct mst_claim *claim);
void mst_claims_done(struct mst_devices *d);

/* pod_claims.c */
struct mst_pod_claims *mst_pod_claims_of(struct mst_devices *d, uint32_t pod);
/* Adds an extended resource claim to the pod's uses, once. Returns its index. */
uint32_t mst_pod_use_extended(struct mst_devices *d, uint32_t pod, struct mst_claim *claim);
/* Adds a claim without an API object, which takes over a reference to the plan. */
void mst_pod_use_copy(struct mst_devices *d, uint32_t stand_in, struct mst_plan *plan);
/* Drops the uses from this index on. The pod's share is out of the claims' counts. */
void mst_pod_claims_truncate(struct mst_devices *d, uint32_t pod, uint32_t count);
/* Derives the pod's flags and class from its claims. */
void mst_pod_claims_refresh(struct mst_devices *d, uint32_t pod);

/* demand.c */
void mst_demand_update(struct mst_devices *d, uint32_t pod);
void mst_demand_unref(struct mst_devices *d, struct mst_demand *demand);

/* hold.c */
void mst_devices_pod_moved(struct mst_cluster *cluster, uint32_t pod, mst_pod_move move);
/* Gives the pod the first devices that fit on the row. */
void mst_hold_on(struct mst_devices *d, uint32_t pod, uint32_t row);
void mst_hold_release(struct mst_devices *d, struct mst_pod_claims *pod);
/* Frees what committed transactions left for a rollback. */
void mst_holds_sweep(struct mst_devices *d);

/* nominees.c: the row's nominees that precede `pod` take their devices, until they are popped. */
void mst_nominees_push(struct mst_devices *d, uint32_t pod, uint32_t row);
void mst_nominees_pop(struct mst_devices *d, uint32_t kept);

/* release.c: who will deallocate an idle claim; the claim controller, or only this scheduler. */
bool mst_claim_is_leaving(const struct mst_devices *d, const struct mst_claim *claim);
bool mst_claim_is_orphan(const struct mst_devices *d, const struct mst_claim *claim);

#endif
