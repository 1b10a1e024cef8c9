/*
 * remedy_internal.h - the search for remedies.
 *
 * Generators propose drafts from estimates. Only mst_draft_fits, which runs the real placement on
 * the edited cluster, decides whether a draft is offered.
 */
#ifndef MST_REMEDY_INTERNAL_H
#define MST_REMEDY_INTERNAL_H

#include "backlog/reservation.h"
#include "cluster/whatif.h"
#include "explain/explain_internal.h"

enum { MST_EDITS_MAX = 12, MST_OFFERS_MAX = 12 };

typedef MST_LIST(uint32_t) mst_row_list;

/* A struct mst_change in rows and symbols. */
struct mst_edit {
    mst_fix_kind kind;
    uint32_t group, count;
    mst_sym key, value, effect, new_key, new_value;
    int64_t amount;
    bool enforced; /* MST_FIX_RUNTIME: as activeDeadlineSeconds */
    mst_row_list nodes, pods;
};

struct mst_draft {
    struct mst_edit v[MST_EDITS_MAX];
    uint32_t n;
};

struct mst_advisor {
    struct mst_preview *preview;
    struct mst_cluster *cluster;
    struct mst_arena arena, trial_arena;
    struct mst_placer placer; /* with `arena` */
    struct mst_ref subject;   /* a standalone pod or a root group */
    mst_row_list pending;
    int64_t steps;       /* left for all trials */
    bool approximate;    /* trials leave something out */
    uint32_t node_count; /* without hypothetical nodes */
    int64_t **daemons;   /* [resource][row]: requests of per-node pods; NULL where there are none */
    mst_row_list terminating;
    /* The loaded draft. */
    struct mst_whatif whatif;
    bool backfills; /* reservations are applied for an edited run time */
    struct mst_ref entity;
    MST_VEC(uint32_t) pods;
    /* Results. */
    struct mst_draft offers[MST_OFFERS_MAX];
    uint32_t offer_count;
    struct mst_buf cause;
    struct mst_str short_cause;
};

/* Why a node would reject a pod even if it ran only its per-node pods. */
enum {
    MST_BLOCK_CORDON = 1 << 0,
    MST_BLOCK_CONDITION = 1 << 1,
    MST_BLOCK_TAINT = 1 << 2,
    MST_BLOCK_SELECTOR = 1 << 3,
    MST_BLOCK_SIZE = 1 << 4,
    MST_BLOCK_FINAL = 1 << 5, /* a control plane node, or one without a requested resource */
};

/* The state in which a draft's placement fails. Its node sets last until nodes are added. */
struct mst_shortfall {
    struct mst_group_try attempt;
    uint32_t placed, missing;
    const struct mst_member *member; /* the first required one without a node; NULL: none */
    /* The rest is about `member`, with the other members placed. */
    struct mst_usage usage;
    uint8_t *blocks;       /* [row]: MST_BLOCK_* */
    uint8_t *objections;   /* [row]: filters that are likely to reject a copy of the node too */
    uint32_t eligible;     /* rows without blocks */
    uint32_t resource;     /* what most of them lack, or MST_RES_NONE */
    int64_t free, largest; /* of it on those: the sum and the maximum */
    struct mst_str reason; /* the filters' most relevant one */
    bool everywhere;       /* PreFilter rejected it */
};

/* NUL-terminated; empty for MST_SYM_NONE. */
static inline const char *mst_advisor_text(const struct mst_advisor *a, mst_sym sym)
{
    return sym == MST_SYM_NONE ? "" : mst_sym_str(a->cluster->syms, sym).p;
}

static inline const struct mst_class *mst_advisor_class(const struct mst_advisor *a, uint32_t pod)
{
    return mst_cluster_class(a->cluster, a->cluster->pods.v[pod].class_id);
}

/* What a node offers beside its per-node pods. */
static inline int64_t mst_advisor_usable(const struct mst_advisor *a, uint32_t r, uint32_t row)
{
    return MST_MAX(a->cluster->nodes.allocatable[r][row], 0) -
           (a->daemons[r] ? a->daemons[r][row] : 0);
}

/* 0 if the resource is not requested. */
static inline int64_t mst_usage_amount(const struct mst_usage *u, uint32_t resource)
{
    for (uint32_t i = 0; i < u->amounts.n; i++)
        if (u->amounts.v[i].resource == resource)
            return u->amounts.v[i].amount;
    return 0;
}

/* A full draft stays as it is, and then fails its trial. */
static inline void mst_draft_add(struct mst_draft *d, struct mst_edit edit)
{
    if (d->n < MST_EDITS_MAX)
        d->v[d->n++] = edit;
}

/* remedy_edit.c: undoes the loaded draft and applies `d`, which may be NULL, except evictions. */
void mst_draft_load(struct mst_advisor *a, const struct mst_draft *d);

/* remedy_trial.c. Each leaves `d` loaded. False also when the budget is spent. */
bool mst_draft_fits(struct mst_advisor *a, const struct mst_draft *d);
void mst_draft_diagnose(struct mst_advisor *a, const struct mst_draft *d,
                        struct mst_shortfall *out);
/* Why the loaded group is not attempted at all, or an absent span. */
struct mst_str mst_advisor_refusal(struct mst_advisor *a);
/* How many more pods the pod's group needs; at least 1 unless it is part of a tree. */
uint32_t mst_advisor_needed(const struct mst_advisor *a, uint32_t pod);

/* explain_fix.c: offers a draft that fits, without the edits that it does not need. */
void mst_advisor_offer(struct mst_advisor *a, const struct mst_draft *d);
/* Offers base + edit if that fits. */
bool mst_advisor_try(struct mst_advisor *a, const struct mst_draft *base, struct mst_edit edit);

/*
 * remedy_required.c: the edits without which no node helps, with their causes. `alternative` takes
 * the second choice where there are two, and adds no causes. Returns whether there were two.
 */
bool mst_remedy_required(struct mst_advisor *a, bool alternative, struct mst_draft *out);

/* remedy_blocks.c: fills s->blocks and s->eligible. */
void mst_remedy_find_blocks(struct mst_advisor *a, struct mst_eval *eval, struct mst_shortfall *s);
/* Drafts that extend the loaded `base` and each unblock one kind of node; cheapest first. */
uint32_t mst_remedy_unblock(struct mst_advisor *a, const struct mst_draft *base,
                            const struct mst_shortfall *s, struct mst_draft *out, uint32_t max);
/* The slot of a plugin that runs at Filter, or MST_ROW_NONE. */
uint32_t mst_advisor_filter(const struct mst_advisor *a, const char *plugin);
/* False for a request that NodeResourcesFit ignores or leaves to a DeviceClass. */
bool mst_advisor_counts(const struct mst_advisor *a, uint32_t pod, const struct mst_amount *want);
/* Rounds bytes down to whole MiB. */
int64_t mst_round_request(uint32_t resource, int64_t amount);
/* MST_BLOCK_* for a taint that is not tolerated. */
uint8_t mst_taint_block(const struct mst_advisor *a, const struct mst_taint *taint);

/* The generators: each offers what it finds on top of `base`, which fails as `s` describes. */
typedef void mst_remedy_generator(struct mst_advisor *a, const struct mst_draft *base,
                                  const struct mst_shortfall *s);
mst_remedy_generator mst_remedy_relax, mst_remedy_shrink, mst_remedy_min_count;
mst_remedy_generator mst_remedy_backfill, mst_remedy_evict, mst_remedy_add_nodes;

/* remedy_cause.c: appends a cause. The first `label` becomes the short cause. */
void mst_advisor_cause(struct mst_advisor *a, const char *label, struct mst_str text);
void mst_remedy_cause(struct mst_advisor *a, const struct mst_shortfall *s,
                      const struct mst_explanation *e);

/* remedy_text.c; no draft may be loaded. */
struct mst_fix mst_draft_describe(struct mst_advisor *a, const struct mst_draft *d,
                                  struct mst_arena *arena);
/* "key=value:effect" of an edit, without its empty parts. */
const char *mst_edit_pair(struct mst_advisor *a, const struct mst_edit *e);
/* "1500m", "4Gi". */
const char *mst_advisor_amount(struct mst_advisor *a, mst_sym resource, int64_t amount);

#endif
