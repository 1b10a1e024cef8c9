/*
 * draft.h - what the reader of a source hands to the builder of a tree, and their shared helpers.
 */
#ifndef MST_TEAMS_DRAFT_H
#define MST_TEAMS_DRAFT_H

#include "codec/doc.h"
#include "teams/tree.h"

typedef enum { MST_GUARANTEE, MST_UNLENT, MST_LIMIT, MST_USER_LIMIT, MST_WEIGHT } mst_team_field;

struct mst_team_entry {
    mst_sym resource;
    mst_team_field field;
    int64_t value; /* of two for one field, the larger counts */
    const struct mst_value *at;
    bool of_node_group; /* Volcano applies such a limit only to a queue without children. */
};

struct mst_team_draft {
    mst_sym name, parent; /* MST_SYM_NONE: below the cluster */
    const struct mst_value *at;
    MST_VEC(struct mst_team_entry) entries;
    int64_t weight;
    int32_t priority;
    struct mst_opt_int min_runtime_ns, max_runtime_ns, max_running_jobs, allocation_s;
    bool protected_, closed, closes_when_spent;
    bool lists_namespaces, any_namespace;
    mst_sym_list namespaces;
    const struct mst_value *pools_at; /* It is NULL if the queue lists no pools. */
    MST_VEC(mst_sym) pools;
    struct mst_str invalid, ignored;
};

struct mst_team_drafts {
    struct mst_syms *syms;
    /*
     * For a document, which any fault spoils. NULL for foreign objects: a fault invalidates one
     * subtree, guarantees are cut to limits, and a queue without a list admits every namespace.
     */
    struct mst_diags *diags;
    mst_sym top; /* Unless it is MST_SYM_NONE, this is the parent of the queues that name none. */
    bool own_pools; /* The pools are the source's: Volcano's node groups, or KAI's node pools. */
    bool keeps_near_misses; /* A mistyped name of a device is then just another resource. */
    MST_VEC(struct mst_team_draft) list;
    struct mst_arena arena;
};
void mst_team_drafts_done(struct mst_team_drafts *drafts);

/* Appends a draft with the defaults. The pointer is valid until the next one is added. */
struct mst_team_draft *mst_team_draft_add(struct mst_team_drafts *drafts, struct mst_str name,
                                          const struct mst_value *at);
/* The text begins with the field. */
void mst_team_fault(struct mst_team_drafts *drafts, struct mst_team_draft *draft,
                    const struct mst_value *at, const char *format, ...) MST_PRINTF(4, 5);
/* Text from a user, quoted and cut short. */
const char *mst_team_quote(struct mst_team_drafts *drafts, struct mst_str text);

/* One field of a queue while it is read. */
struct mst_team_input {
    struct mst_team_drafts *drafts;
    struct mst_team_draft *draft;
    const char *field; /* for messages */
    const struct mst_value *value;
};

static inline struct mst_team_input mst_team_input_at(struct mst_team_drafts *drafts,
                                                      struct mst_team_draft *draft,
                                                      const char *path)
{
    return (struct mst_team_input){ drafts, draft, path, mst_value_at(draft->at, path) };
}

/* The readers return false if the value is absent, or after a fault. */
bool mst_team_expect(struct mst_team_input in, bool ok, const char *wanted);
bool mst_team_read_bool(struct mst_team_input in, bool *out);
bool mst_team_read_priority(struct mst_team_input in);
bool mst_team_read_parent(struct mst_team_input in);
bool mst_team_read_weight(struct mst_team_input in, int64_t *out);
/* Keeps the longer of this duration and the draft's. */
bool mst_team_read_min_runtime(struct mst_team_input in);
void mst_team_read_max_runtime(struct mst_team_input in);
void mst_team_read_max_running_jobs(struct mst_team_input in);
void mst_team_read_allocation(struct mst_team_input hours, struct mst_team_input when_spent);
/* A quantity, which may be negative. */
bool mst_team_read_quantity(struct mst_team_input in, struct mst_quantity *out);
/* A map of resources to quantities. Unknown resources are faults in a document, else ignored. */
void mst_team_read_amounts(struct mst_team_input in, mst_team_field field);
/* Adds "*" or a name to draft->namespaces, which must have room. */
void mst_team_add_namespace(struct mst_team_input in, struct mst_str name);
/* Appends a list of names to draft->pools, or removes them from it. */
void mst_team_read_pools(struct mst_team_input in, bool allowed);
void mst_team_ignore(struct mst_team_drafts *drafts, struct mst_team_draft *draft,
                     struct mst_str what);

#define MST_ANN_GROUP_LIMITS "volcano.sh/nodegroup-resource-limits"

/* Adds the draft of a foreign Queue, given as write_queue in store.c writes it. */
void mst_team_read_volcano(struct mst_team_drafts *drafts, struct mst_str name,
                           const struct mst_value *queue);
void mst_team_read_kai(struct mst_team_drafts *drafts, struct mst_str name,
                       const struct mst_value *queue);

/* Always a tree; for a document the caller checks the diagnostics. Reorders the drafts. */
struct mst_team_tree *mst_team_tree_build(struct mst_team_drafts *drafts);

/* The keys of a tree's maps. */
static inline struct mst_str mst_team_key(const mst_sym *sym)
{
    return (struct mst_str){ (const char *)sym, sizeof(*sym) };
}
/* In by_namespace, beside the first leaf that lists the namespace. */
#define MST_TEAM_SEVERAL (UINT64_C(1) << 32)

#endif
