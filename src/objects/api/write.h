/*
 * write.h - changes to API objects that plugins request at PreBind and PostFilter.
 */
#ifndef MST_WRITE_H
#define MST_WRITE_H

#include "api/types.h"

typedef enum {
    MST_WRITE_BIND_PV,        /* pv */
    MST_WRITE_SELECT_NODE,    /* pvc */
    MST_WRITE_STATUS,         /* json: a merge patch of `status`, strategic if built in */
    MST_WRITE_ALLOCATE_CLAIM, /* json: the same, after adding the ResourceClaim's finalizer */
    MST_WRITE_CREATE,         /* json: the whole object */
    MST_WRITE_DELETE_CLAIM,   /* after removing the ResourceClaim's finalizer */
    MST_WRITE_DELETE,
    MST_WRITE_APPLY, /* json: a server-side apply, which creates the object if need be */
} mst_write_op;

/* The flags record what changes; none is set if the volume is already as wanted. */
struct mst_pv_write {
    struct mst_str claim_ns, claim_name, claim_uid;
    bool claim_ref;                 /* claimRef is replaced */
    bool claim_new;                 /* it was empty */
    bool claim_version, claim_kind; /* its apiVersion or kind differed */
    bool by_controller;             /* the bound-by-controller annotation is new */
};

/* When and for which node a gang has ordered the claim's volume, as "TIME NODE". */
#define MST_ANN_VOLUME_ORDERED "scheduling.muster/volume-ordered"

struct mst_pvc_write {
    struct mst_str node;
    struct mst_str order; /* the value of MST_ANN_VOLUME_ORDERED; absent: it stays as it is */
    bool node_new;
    bool stale; /* based on a version that an earlier write replaces: the server refuses it */
};

struct mst_json_write {
    struct mst_str body;
    bool finalizer_new;
};

struct mst_write_payload {
    mst_write_op op;
    union {
        struct mst_pv_write pv;
        struct mst_pvc_write pvc;
        struct mst_json_write json;
    };
};

struct mst_claim;

struct mst_write {
    mst_kind kind;
    mst_sym ns;         /* MST_SYM_NONE for cluster-scoped kinds */
    struct mst_str key; /* "name" or "ns/name" */
    struct mst_str name, uid;
    struct mst_write_payload payload;
    struct mst_claim *claim; /* the ResourceClaim that tracks this write, or NULL */
    bool releases;           /* it takes that claim's allocation away */
};

/* A list that grows in an arena. */
struct mst_writes {
    struct mst_arena *arena;
    struct mst_write *v;
    uint32_t n;
};
void mst_writes_add(struct mst_writes *writes, struct mst_write write);

enum { MST_WRITE_TEXTS_MAX = 3 };
/* The payload's texts, for callers that copy them. Returns how many there are. */
uint32_t mst_write_texts(struct mst_write_payload *payload,
                         struct mst_str *out[MST_WRITE_TEXTS_MAX]);

static inline bool mst_write_deletes(const struct mst_write_payload *payload)
{
    return payload->op == MST_WRITE_DELETE || payload->op == MST_WRITE_DELETE_CLAIM;
}

static inline bool mst_write_is_volume(const struct mst_write_payload *payload)
{
    return payload->op == MST_WRITE_BIND_PV || payload->op == MST_WRITE_SELECT_NODE;
}

#endif
