/*
 * cause.h - why a job or group is not simply running, as a value.
 *
 * Code decides by `kind` and the other fields, and never by a cause's text.
 *
 * Not here: the words for what a trial finds (cause.c), which may join several causes.
 */
#ifndef MST_CAUSE_H
#define MST_CAUSE_H

#include "base/mem.h"

/* The comments name the fields that a kind uses. */
typedef enum {
    MST_WHY_NONE,
    MST_WHY_UNKNOWN,

    /* What the objects of a group say. With `composite`, the amounts count child groups. */
    MST_WHY_UNREADABLE,    /* `detail` says which API. */
    MST_WHY_MISSING_GROUP, /* `object`, which `have` pods or groups name */
    MST_WHY_CYCLE,         /* `detail` may list it. */
    MST_WHY_HELD,          /* by an adapter, for the reason `detail` */
    MST_WHY_TOO_FEW,       /* `object`, or else the job, has `have` of `need`. */
    MST_WHY_LACKS_ROLE,    /* such as rank 0 */
    MST_WHY_NO_PODS,       /* An adapter may know why: `detail`. */
    MST_WHY_NONE_LEFT,
    MST_WHY_GATED,
    MST_WHY_UNTRIED,
    MST_WHY_REPORTED,   /* `detail` is the message of its scheduler. */
    MST_WHY_LAYER,      /* `detail` is the cause of its hold (diagnosis/diagnosis.h). */
    MST_WHY_RESTARTING, /* `detail` says what is held. */
    MST_WHY_FAILED_POD, /* `object` ended with `detail`. */
    MST_WHY_LOST,       /* `have` of `need` are left. */
    MST_WHY_RAISED,     /* None is lost, but the minimum is `need`, and it has `have`. */
    MST_WHY_BROKEN,     /* `detail` is the message of the condition Healthy. */
    MST_WHY_NOT_READY,  /* likewise */
    MST_WHY_EVICTED,    /* `at_s`, with the message `detail`, and if known for the job `object` */
    MST_WHY_RELEASED,   /* `at_s` and `detail`; the gang was broken */
    /* It starts with `have` of `need` pods. The rest lack `object`, or have the cause `detail`. */
    MST_WHY_IN_PART,

    /* What a trial or a layer finds. The finder has the words. */
    MST_WHY_MISTAKE, /* in its objects, which no capacity makes up for */
    MST_WHY_STAGES,  /* Its minimum counts pods that are created only after it runs. */
    MST_WHY_NO_NODE, /* None suits it, however empty. */
    MST_WHY_CONTROL_PLANE,
    MST_WHY_OTHER_POOLS,
    MST_WHY_BAD_SELECTOR,
    MST_WHY_EXTENDER,
    MST_WHY_NEW_VOLUME,
    MST_WHY_NO_VOLUME,
    MST_WHY_REPLICAS, /* Several gangs of its workload block each other. */
    MST_WHY_ROOM,     /* `object` may name the resource that is short. */
} mst_why;

/* Zero-initialised: there is none. It borrows its texts. */
struct mst_cause {
    mst_why kind;
    bool composite;
    struct mst_str object, detail;
    int64_t have, need;
    uint32_t terminating, lost; /* members that do not count */
    int64_t at_s;
    int64_t origin_s; /* If it is set, `at_s` is worded as a span since then. */
};

/* Whether other jobs or more nodes would make a difference. */
static inline bool mst_why_is_room(mst_why kind)
{
    return kind == MST_WHY_ROOM || kind == MST_WHY_REPLICAS;
}

/* A few words for a table, and one sentence. Both are absent for MST_WHY_NONE. */
struct mst_str mst_cause_brief(const struct mst_cause *cause, struct mst_arena *arena);
struct mst_str mst_cause_sentence(const struct mst_cause *cause, struct mst_arena *arena);
/* Returns "at TIME: MESSAGE" for an eviction or a release. */
struct mst_str mst_cause_occasion(const struct mst_cause *cause, struct mst_arena *arena);

#endif
