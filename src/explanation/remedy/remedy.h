/*
 * remedy.h - the changes that would let a pending pod or group run.
 */
#ifndef MST_REMEDY_H
#define MST_REMEDY_H

#include "cluster/tree.h"

struct mst_catalog;

/*
 * In the order of advice. The comments name the fields of struct mst_change that a kind uses.
 */
typedef enum {
    MST_FIX_NOTHING_NEEDED,
    /* Correct a mistake. */
    MST_FIX_GROUP_NAME,    /* join `group` */
    MST_FIX_CREATE_GROUP,  /* `group`, with minCount `count` */
    MST_FIX_TREE,          /* repair the group or its tree */
    MST_FIX_GATES,         /* wait until their owner removes those of `pods` */
    MST_FIX_AGREE,         /* `pods` and groups on `new_value` in the field `key`; the result has
                              priority `amount` and scheduler `value` */
    MST_FIX_MEMBERS,       /* create `count` more pods of `group` */
    MST_FIX_CLAIM_NAME,    /* use claim `new_value` instead of `value` */
    MST_FIX_CLAIM,         /* provide claim `value` */
    MST_FIX_TEMPLATE_NAME, /* use ResourceClaimTemplate `new_value` instead of `value` */
    MST_FIX_TEMPLATE,      /* create ResourceClaimTemplate `value` */
    MST_FIX_OBJECT,        /* create the object `value` of kind `key` */
    MST_FIX_REFERENCE,     /* name `new_value`, or any other object, instead of that one */
    MST_FIX_SELECTOR,      /* select `new_key`=`new_value` instead of `key`=`value` */
    MST_FIX_RESOURCE_NAME, /* request `new_key` instead of `key` */
    MST_FIX_PORTS,         /* use other host ports than `value` */
    MST_FIX_QUEUE,     /* have the namespace listed in a team queue; in a trial, use pool `value` */
    MST_FIX_OWN_QUEUE, /* drop the label `key`=`value`, to be in the queue `new_value` */
    /* Wait. */
    MST_FIX_WAIT,         /* for the terminating `pods` */
    MST_FIX_WAIT_RESTART, /* for the stand-ins `pods` of restarting gangs */
    MST_FIX_WAIT_JOBS,    /* for the running `pods`, about `seconds` */
    MST_FIX_RUNTIME,      /* declare at most `amount` seconds, to be backfilled */
    MST_FIX_USER,         /* name the user in the label `key` */
    /* Repair or rearrange capacity. */
    MST_FIX_UNCORDON,    /* `nodes` */
    MST_FIX_LABEL,       /* give `nodes` the label `key`=`value` */
    MST_FIX_RESTART,     /* the running `pods` of `group`, which then fits in `key`=`value` */
    MST_FIX_RECOVER,     /* `nodes`, from `key`: the taint of a fault, or MST_COND_NODE_CLOSED */
    MST_FIX_RESTORE,     /* all of the capacity of `key` on `nodes` */
    MST_FIX_DEVICES,     /* repair the tainted devices of `nodes` */
    MST_FIX_SCALE,       /* the workload to `count` replicas, which ends the running `pods` */
    MST_FIX_ADVERTISE,   /* at least `count` of `key` on each of `nodes` */
    MST_FIX_CONSOLIDATE, /* the movable `pods` to `nodes`, pairwise */
    MST_FIX_MOVE,        /* `pods` to `nodes`, pairwise */
    /* Change the job. */
    MST_FIX_TOPOLOGY, /* constrain `group` by `new_key`, or not at all, instead of `key` */
    MST_FIX_DROP_SPREAD,
    MST_FIX_DROP_AFFINITY,
    MST_FIX_MIN_COUNT,   /* of the elastic `group` to `count` */
    MST_FIX_NO_GANG,     /* turn off the inference that made `group` */
    MST_FIX_DROP_FIELD,  /* do without `value` in the field `key` */
    MST_FIX_MOVE_VOLUME, /* of claim `value` to `new_key`=`new_value` */
    /* Add nodes. */
    MST_FIX_NODES,        /* `count` like `nodes`[0], but with `new_key`=`new_value` if given */
    MST_FIX_DOMAIN,       /* `amount` domains of `key`, each with `count` nodes like `nodes`[0] */
    MST_FIX_LARGER_NODES, /* `count` like `nodes`[0] with `amount` of `key`; 0: no such model */
    /* Use nodes that were not meant for the job. */
    MST_FIX_TOLERATE,      /* `key`, `value`, `effect` */
    MST_FIX_DROP_SELECTOR, /* on `key` */
    /* Make the job smaller. */
    MST_FIX_SHRINK,     /* `group` to `count` pods, without `pods` */
    MST_FIX_SPLIT,      /* the role of `pods` into `count` pods with `amount` of `key` */
    MST_FIX_REQUEST,    /* at most `amount` of `key` */
    MST_FIX_EDIT_CLAIM, /* in template `value`: `count` devices for request `key`; without a count,
                           no constraint number `amount`, on attribute `key`,
 or no selectors in request `key` */
    /* Stop other jobs. */
    MST_FIX_FREE,     /* `amount` of `key` on `nodes`, which `pods` hold */
    MST_FIX_PRIORITY, /* PriorityClass `value` of `amount`, which evicts `pods` */
} mst_fix_kind;

/* A change of a pod spec applies to all pending members. Fields that do not apply are absent. */
struct mst_change {
    mst_fix_kind kind;
    struct mst_str text;
    struct mst_str group, key, value, effect, new_key, new_value;
    uint32_t count;
    int64_t amount;       /* milli for cpu */
    int64_t seconds;      /* of a wait; 0: unknown */
    mst_strs nodes, pods; /* pods as "ns/name" */
    mst_strs jobs, gangs; /* of running `pods`; the jobs that cannot go on without them */
};

/* A place in one of the user's objects. */
struct mst_field {
    uint32_t change;             /* index of the change that it belongs to */
    struct mst_str object, path; /* "job/train", "spec.template.spec.tolerations" */
    uint32_t others;             /* further pods like the object, if it is a pod */
    struct mst_str container;    /* whose resources these are */
    struct mst_str value;        /* the new count or quantity; absent for other fields */
    bool recreate;               /* the field is immutable, or running pods do not follow it */
};

/* Whose a running pod is, as the waiting job's user sees it. */
typedef enum { MST_OWNER_USER, MST_OWNER_COLLEAGUE, MST_OWNER_OTHER_TEAM } mst_pod_owner;

/* One remedy: all of its changes are needed. The first five fields repeat its last change. */
struct mst_fix {
    mst_fix_kind kind;
    uint32_t count;
    struct mst_str node, resource;
    int64_t amount;
    struct mst_str text;
    bool tried; /* false: the trial lacked something, such as extenders or missing child groups */
    bool overtaken;            /* The jobs ahead would take the capacity that it adds. */
    mst_pod_owner owner;       /* the most distant one of the pods that it ends, moves or evicts */
    bool stops_others;         /* Some are not the user's, so only JSON has the commands. */
    bool harms_others;         /* Those lose work: they are neither stuck nor declared movable. */
    bool loses_work;           /* The remedy interrupts pods that make progress. */
    double lost_gpu_s;         /* what their jobs have used so far */
    bool pays_off;             /* That loss is below the GPU time of the wait that it saves. */
    struct mst_opt_int wait_s; /* until the start after this remedy, if a forecast has tried it */
    MST_LIST(struct mst_change) changes;
    MST_LIST(struct mst_field) fields;
    mst_strs notes;          /* the fields in words, one for each object */
    mst_strs commands;       /* quoted for a POSIX shell */
    struct mst_str manifest; /* YAML lines */
};

typedef enum { MST_ACTOR_USER, MST_ACTOR_TEAM, MST_ACTOR_ADMINISTRATOR, MST_ACTORS } mst_actor;
/* Returns who must act for the hardest of the remedy's changes. */
mst_actor mst_fix_actor(const struct mst_fix *fix);

enum { MST_FIXES_MAX = 8 };
typedef MST_LIST(struct mst_fix) mst_fixes;

static inline bool mst_fixes_correct_mistake(mst_fixes fixes)
{
    return fixes.n && fixes.v->kind < MST_FIX_WAIT;
}

static inline bool mst_fix_only_awaits_jobs(const struct mst_fix *fix)
{
    return fix->kind == MST_FIX_WAIT_JOBS && fix->changes.n == 1;
}

/* Sets `pays_off` for a job of so many GPUs that would otherwise wait at least `wait_s`. */
void mst_fixes_weigh(mst_fixes fixes, double gpus, int64_t wait_s);
/* Returns whether the sorted remedies suggest a needless loss or purchase without the wait. */
bool mst_fixes_need_wait(mst_fixes fixes);

/*
 * Puts the least harmful first, but behind a leading correction. Equals keep their order.
 * `waits`: the job would also start without a remedy, after a long wait.
 */
void mst_fixes_sort(mst_fixes fixes, bool waits);

/* Returns whether one remedy is merely to wait for running jobs. */
static inline bool mst_waiting_suffices(mst_fixes fixes)
{
    MST_EACH_ITEM (fix, fixes)
        if (mst_fix_only_awaits_jobs(fix))
            return true;
    return false;
}

/* How much a cause says about why the job waits. */
typedef enum {
    MST_BLAME_NAMED,    /* a mistake, a fault, a limit or one of the job's own constraints */
    MST_BLAME_OTHERS,   /* only that other jobs come first, or keep what they have */
    MST_BLAME_CAPACITY, /* only that too little is free */
} mst_blame;

/* The key of the MST_FIX_DROP_FIELD that may accompany MST_FIX_OWN_QUEUE. */
#define MST_FIELD_CLASS "priorityClassName"

/* True for a live pod that an attempt would try to place. */
static inline bool mst_pod_awaits_attempt(const struct mst_pod_row *p)
{
    return !p->assigned && !p->assumed && !p->deleting && !p->evictions &&
           p->class_id != UINT32_MAX;
}

/* Returns the standalone pod, or the root group. */
static inline struct mst_ref mst_whole_of(const struct mst_cluster *c, struct mst_ref entity)
{
    return mst_ref_is_group(entity) ? mst_group_ref(c, mst_group_root(c, entity.row))
                                    : mst_pod_entity(c, entity.row);
}
bool mst_is_offered(const struct mst_nodes *nodes, uint32_t resource);
bool mst_labels_meet(struct mst_syms *syms, mst_labels labels, struct mst_requirement *r);
/* Returns "n1, n2, n3 and 5 more". */
const char *mst_some_names(mst_strs names, struct mst_arena *arena);
/* The name of a kind in JSON: "tolerate", "addNodes". */
const char *mst_fix_kind_name(mst_fix_kind kind);
/* Whether the key of a node taint, which ends with NUL, says that the node is faulty. */
bool mst_taint_is_fault(struct mst_str key);
/* Appends a space and one word for a POSIX shell, quoted if necessary. */
void mst_shell_word(struct mst_buf *out, struct mst_str word);
/* The existing group that the name of a missing one is a likely misspelling of, or MST_ROW_NONE. */
uint32_t mst_similar_group(const struct mst_cluster *c, uint32_t missing);

#endif
