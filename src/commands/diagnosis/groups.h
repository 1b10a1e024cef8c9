/*
 * groups.h - how each group stands, by what the objects say: its pods, its state and its cause.
 *
 * Every command takes the state of a job or group from here. A trial (mst_diagnosis_explain) adds
 * only why pending pods do not fit.
 *
 * Owns:       one entry for each native, adapted or missing group. The diagnosis owns the whole.
 * Invariants: a pod is counted in its group and that group's ancestors; finished pods count only
 *             for a native group.
 */
#ifndef MST_GROUPS_H
#define MST_GROUPS_H

#include "api/availability.h"
#include "diagnosis/diagnosis.h"
#include "diagnosis/gangs.h"
#include "view/forest.h"
#include "view/table.h"

/* The table of jobs is sorted in this order. */
typedef enum {
    MST_JOB_RUNNING,
    MST_JOB_ENDING,   /* All its pods terminate. */
    MST_JOB_STARTING, /* Its pods have nodes, but some containers do not run yet. */
    MST_JOB_FAILING,
    MST_JOB_PARTIAL, /* Some pods run, and others wait or are missing. */
    MST_JOB_WAITING,
    MST_JOB_SUSPENDED,
    /* The results of a job whose pods have all ended. */
    MST_JOB_EVICTED,
    MST_JOB_FAILED,
    MST_JOB_COMPLETED,
    MST_JOB_ENDED, /* Its pods are gone, and nothing tells how they have ended. */
} mst_job_state;

/* The finer state of a group; muster-status(1) describes each. */
typedef enum {
    MST_PHASE_RUNNING,
    MST_PHASE_SCHEDULED,
    MST_PHASE_COMPLETING,
    MST_PHASE_PARTIAL,
    MST_PHASE_BROKEN,
    MST_PHASE_NOT_READY,
    MST_PHASE_FAILING,
    MST_PHASE_RESTARTING,
    MST_PHASE_DEGRADED,
    MST_PHASE_UNSCHEDULABLE,
    MST_PHASE_ERROR,
    MST_PHASE_HELD,
    MST_PHASE_INVALID,
    MST_PHASE_MISSING,
    MST_PHASE_UNKNOWN,
    /* For these, a layer before placement says more. */
    MST_PHASE_INCOMPLETE,
    MST_PHASE_GATED,
    MST_PHASE_PENDING,
    MST_PHASE_EMPTY,
    MST_PHASE_TERMINATING,
} mst_phase;

struct mst_group {
    const struct mst_object *object; /* NULL: pods or groups name it, but it is not there */
    struct mst_str ns, name;
    bool composite;
    uint32_t parent, root; /* indices of `all`; the first may be MST_FOREST_NONE */
    struct mst_gang gang;  /* its pods, at any depth */
    uint32_t children;
    /* What counts towards its minimum: pods, or child groups that reach their own. */
    uint32_t quorum_present, quorum_bound;
    const struct mst_pod *waiter;   /* its first member without a node */
    const struct mst_hold *blocker; /* the first layer that blocks it, or NULL */
    struct mst_str hold, notes;     /* as in struct mst_listed_group */
    bool lacks_role;                /* likewise */
    const char *health;             /* of a gang that has started, else NULL */
    struct mst_str health_message;

    mst_job_state state;
    mst_phase phase;
    struct mst_cause cause;
    struct mst_cause eviction; /* It was preempted or released, and has not started again. */
    /* Why its pods that have nodes are no working gang, even if `cause` is about something else. */
    struct mst_cause impairment;
    const struct mst_group *impaired; /* itself or a group below it that has one, or NULL */

    /* Private. */
    uint32_t id;
    struct mst_cause lack; /* of a child that has too few pods */
    bool yielded;          /* A pod that names it belongs to an adapted gang instead. */
};

struct mst_groups {
    MST_VEC(struct mst_group) all;     /* by namespace and name */
    const struct mst_forest_row *rows; /* in tree order */
    struct mst_gangs gangs;
    struct mst_apis apis;
    /* Private. */
    struct mst_map ids;
    uint32_t *of_pod; /* by index of `served`: an index of `all` + 1 */
    uint32_t served;
};

/* The first call is O(objects). The result lasts until mst_diagnosis_attempt. */
const struct mst_groups *mst_diagnosis_groups(struct mst_diagnosis *d);
/* Takes an index of `served`. Returns NULL for a standalone pod. */
const struct mst_group *mst_group_of_pod(const struct mst_groups *groups, uint32_t index);
/* Returns NULL if there is no such group. */
const struct mst_group *mst_group_named(const struct mst_groups *groups, bool composite,
                                        struct mst_str ns, struct mst_str name);
/* Takes a row of the run's groups. Returns NULL if the objects make no such group. */
const struct mst_group *mst_group_of_row(struct mst_diagnosis *d, uint32_t row);

/* ---- standing.c ---- */

const char *mst_job_state_name(mst_job_state state);
mst_style mst_job_state_style(mst_job_state state);
const char *mst_group_phase_name(mst_phase phase);
/* Returns the minimum of a group that exists, without the members that have succeeded. */
int64_t mst_group_minimum(const struct mst_group *group);

/* What the state of a job or group follows from. */
struct mst_state_facts {
    uint32_t running, waiting, leaving; /* pods; the last terminate, or have lost their node */
    const struct mst_hold *hold;        /* may be NULL */
    mst_why impairment;                 /* that of a group of it */
};
mst_job_state mst_state_of(struct mst_state_facts facts);

/* Whether nothing but this group tells that a job was evicted whole and has not come back. */
bool mst_group_is_evicted_job(const struct mst_diagnosis *d, const struct mst_group *group);
/* Returns what the owner of an impaired or evicted group can do, or an absent span. */
struct mst_str mst_group_advice(const struct mst_group *group, struct mst_arena *arena);
#define MST_ADVICE_EVICTED                                                                         \
    "create its pods anew once they are gone, unless a controller such as a Job does"

#endif
