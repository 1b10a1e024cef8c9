/*
 * remedy.h - the changes that would let a pending pod or group run.
 */
#ifndef MST_REMEDY_H
#define MST_REMEDY_H

#include "cluster/cluster.h"

/* Least disruptive first. The comments name the fields of struct mst_change that a kind uses. */
typedef enum {
    MST_FIX_NOTHING_NEEDED,
    MST_FIX_WAIT,          /* for the terminating `pods` */
    MST_FIX_GROUP_NAME,    /* join `group` */
    MST_FIX_CREATE_GROUP,  /* `group`, with minCount `count` */
    MST_FIX_TREE,          /* repair the group or its tree */
    MST_FIX_GATES,         /* of `pods` */
    MST_FIX_AGREE,         /* on priority `amount`, scheduler `value` and the preemption policy */
    MST_FIX_MEMBERS,       /* create `count` more pods of `group` */
    MST_FIX_CLAIM_NAME,    /* use claim `new_value` instead of `value` */
    MST_FIX_CLAIM,         /* provide claim `value` */
    MST_FIX_SELECTOR,      /* select `new_key`=`new_value` instead of `key`=`value` */
    MST_FIX_RESOURCE_NAME, /* request `new_key` instead of `key` */
    MST_FIX_RUNTIME,       /* declare at most `amount` seconds, to be backfilled */
    MST_FIX_UNCORDON,      /* `nodes` */
    MST_FIX_RECOVER,       /* `nodes`, from the condition taint `key` */
    MST_FIX_TOLERATE,      /* `key`, `value`, `effect` */
    MST_FIX_TOPOLOGY,      /* constrain `group` by `new_key`, or not at all, instead of `key` */
    MST_FIX_DROP_SELECTOR, /* on `key` */
    MST_FIX_DROP_SPREAD,
    MST_FIX_DROP_AFFINITY,
    MST_FIX_MOVE,      /* `pods` to `nodes`, pairwise */
    MST_FIX_REQUEST,   /* at most `amount` of `key` */
    MST_FIX_MIN_COUNT, /* of `group` to `count` */
    MST_FIX_NODES,     /* add `count` like `nodes`[0] */
    MST_FIX_FREE,      /* `amount` of `key` on `nodes`, which `pods` hold */
    MST_FIX_PRIORITY,  /* to `amount`, above that of `pods` */
} mst_fix_kind;

/* A change of a pod spec applies to all pending members. Fields that do not apply are absent. */
struct mst_change {
    mst_fix_kind kind;
    struct mst_str text;
    struct mst_str group, key, value, effect, new_key, new_value;
    uint32_t count;
    int64_t amount;       /* milli for cpu */
    mst_strs nodes, pods; /* pods as "ns/name" */
};

/* One remedy: all of its changes are needed. The first five fields repeat its last change. */
struct mst_fix {
    mst_fix_kind kind;
    uint32_t count;
    struct mst_str node, resource;
    int64_t amount;
    struct mst_str text;
    bool tried; /* false: the trial lacked something, such as extenders or missing child groups */
    MST_LIST(struct mst_change) changes;
    mst_strs commands;       /* quoted for a POSIX shell */
    struct mst_str manifest; /* YAML lines */
};

/* The name of a kind in JSON: "tolerate", "addNodes". */
const char *mst_fix_kind_name(mst_fix_kind kind);
/* Appends a space and one word for a POSIX shell, quoted if necessary. */
void mst_shell_word(struct mst_buf *out, struct mst_str word);
/* The existing group that the name of a missing one is a likely misspelling of, or MST_ROW_NONE. */
uint32_t mst_similar_group(const struct mst_cluster *c, uint32_t missing);

#endif
