/*
 * starts.h - when each waiting job will start: the engine, run forward from the present.
 *
 * No job arrives, pods end as run_times.h expects, and controllers replace the victims. The run
 * goes only as far as the questions need.
 *
 * Owns:       a run of its own, and the answers. Borrows the scenario and the configuration.
 * Invariants: another run of the scenario is not changed. No extender is called.
 */
#ifndef MST_STARTS_H
#define MST_STARTS_H

#include "forecast/bookings.h"
#include "forecast/budget.h"
#include "forecast/job_timers.h"
#include "forecast/ranks.h"
#include "forecast/run_times.h"
#include "forecast/spent_spans.h"
#include "remedy/catalog.h"

/* Why a pod has left its node. */
typedef enum { MST_LEFT_ENDED, MST_LEFT_EXPIRED, MST_LEFT_EVICTED } mst_leaving;

struct mst_leaver {
    struct mst_str ns, job, pod, node;
    mst_leaving how;
    int64_t at_ns;
    uint32_t needed_by; /* the number of an ended pod's job, if that may need all its pods */
    bool declared;      /* The pod has declared its run time. */
};

/* A standalone pod or a root group that has pods without a node. */
struct mst_start {
    mst_entity_kind kind;
    struct mst_str ns, name;
    struct mst_str job;   /* "job/train", else "podgroup/NAME" or "pod/NAME" */
    struct mst_str queue; /* absent without team queues */
    struct mst_str scheduler;
    uint32_t pods;
    int64_t cards; /* by mst_job_pod_gpus */
    int32_t priority;
    int64_t since_s;
    uint32_t place, of; /* by start, within its team or the cluster; 0: it cannot be tried yet */
    struct mst_start_rank rank;
    uint32_t number; /* of its job; see struct mst_pod_ending */
    uint32_t turn;   /* once begun: the index in mst_starts_so_far */
    bool begun;      /* in the run */
    /* The run has ended pods first that may need this one. Only declared ends give it a time. */
    bool follows_itself;
    bool begins_job, guaranteed;
    mst_sym node;    /* of its first pod */
    int64_t end_ns;  /* likewise */
    int64_t at_ns;   /* when its next pod gets a node; with MST_NEVER, ask mst_start_fate */
    int64_t shown_s; /* that time for all output: rounded, if it is a guess */
    struct mst_str tried_node; /* a node that has refused pods, and gets its trial with this job */
    struct mst_str renewed;    /* the queue that a new period of allocations has just opened */
    struct mst_job_timers timers;
    uint32_t before;                          /* so many other jobs start earlier */
    mst_basis basis;                          /* the worst of the pods that have ended by then */
    MST_VEC(const struct mst_leaver *) after; /* The pods whose leaving made room. */
};

/* Of the pods and groups of one job, the one that precedes all others gives its start and cause. */
static inline bool mst_start_precedes(const struct mst_start *a, const struct mst_start *b)
{
    return a->at_ns != MST_NEVER && (b->at_ns == MST_NEVER || a->turn < b->turn);
}

/* Returns it in any run of the scenario. The row is MST_ROW_NONE if it is gone. */
struct mst_ref mst_start_entity(const struct mst_start *start, const struct mst_cluster *c);

/* Returns the field `job` for an entity of the run, to which `pod` belongs. */
struct mst_str mst_start_job_name(const struct mst_run *run, struct mst_ref entity,
                                  const struct mst_pod *pod, struct mst_arena *arena);

struct mst_starts_options {
    const struct mst_run_options *like; /* for the scenario, configuration and ties */
    int64_t until_ns; /* how far to look, however long it takes; MST_NEVER: as the budget allows */
    uint32_t effort;  /* The budget is so many times that of a command that only adds times. */
    int64_t *work;    /* If set, a budget of several runs, which until_ns does not lift. */
    struct mst_booking_watch watch;
    const char *activity; /* The status line shows it in place of "forecast". Borrowed. */
};

struct mst_starts;
/* Loads the scenario a second time, and finds the waiting jobs. */
struct mst_starts *mst_starts_new(const struct mst_starts_options *options);
void mst_starts_free(struct mst_starts *starts);

/* Returns NULL if it does not wait. Runs until it has started; a second call runs to the end. */
const struct mst_start *mst_start_of(struct mst_starts *starts, mst_entity_kind kind,
                                     struct mst_str ns, struct mst_str name);

/*
 * Likewise for a job of another forecast, but later calls run no further than `at_ns` needs. A job
 * that has not started by then may have the fate MST_FATE_NEVER.
 */
const struct mst_start *mst_start_by(struct mst_starts *starts, const struct mst_start *job,
                                     int64_t at_ns);

/* Both take a result of mst_start_of. A cause that depends on a missing time must ask these. */
mst_fate mst_start_fate(const struct mst_starts *starts, const struct mst_start *start);
/* Returns the start, the end of a forecast that has not reached it, or MST_NEVER. */
int64_t mst_start_earliest_ns(const struct mst_starts *starts, const struct mst_start *start);

/* Valid as far as the forecast has gone. */
const struct mst_spent_spans *mst_starts_spent(const struct mst_starts *starts);
/* Returns the last span in which a spent allocation has closed its queue to the job, or NULL. */
const struct mst_spent_span *mst_start_closing(const struct mst_starts *starts,
                                               const struct mst_start *start);

/* Returns when a pod has ended by itself so far, or MST_NEVER. One that came pending has 0. */
int64_t mst_starts_end_of(struct mst_starts *starts, struct mst_str ns, struct mst_str pod);

struct mst_planned_eviction {
    struct mst_str uid; /* of the pod */
    int64_t shown_s;    /* as in struct mst_start */
    bool moves;
    struct mst_str for_ns, for_job; /* absent if the pod's Event refers to no preemptor */
};
/* Runs to the end. Returns NULL unless that evicts the pod, which runs at present. */
const struct mst_planned_eviction *mst_starts_eviction_of(struct mst_starts *starts,
                                                          struct mst_str ns, struct mst_str pod);

typedef MST_LIST(const struct mst_start *) mst_start_list;
/* Returns all that have waited at the present, whether or not they have started since. */
mst_start_list mst_starts_all(const struct mst_starts *starts);
/* Returns those that have started so far, in that order. */
mst_start_list mst_starts_so_far(const struct mst_starts *starts);
/*
 * Runs to the end, and returns one entry for each job: in the order of their starts, and then by
 * age. The entry of standalone pods has the pods and cards of all of them.
 */
mst_start_list mst_starts_by_job(struct mst_starts *starts);

struct mst_starts_summary {
    int64_t now_s;
    int64_t stopped_s;      /* A limit was reached then; 0: none was. */
    mst_spent spent;        /* the part of the budget that has run out */
    uint32_t finished_jobs; /* so many gave their run times */
    mst_basis basis;        /* the worst so far */
    bool skips_extenders;
    uint64_t steps;
};
/* Describes the run as far as it has gone. */
struct mst_starts_summary mst_starts_summary(const struct mst_starts *starts);

typedef enum {
    MST_NO_START_FITS_NOT,   /* even after all that can end has ended */
    MST_NO_START_STOPPED,    /* see stopped_s */
    MST_NO_START_SPENT,      /* The forecast stops before its queue's allocation renews. */
    MST_NO_START_UNKNOWN,    /* Nothing tells how long some running jobs take. */
    MST_NO_START_HELD,       /* Something else keeps it waiting. */
    MST_NO_START_DEADLINE,   /* The job's own deadline ends it first. */
    MST_NO_START_LACKS_PODS, /* Its Job has yet to create some. */
    MST_NO_START_NOT_ROOM,   /* Its cause has nothing to do with other jobs. */
    MST_NO_START_OBSTACLES,  /* cordons or stuck jobs, which the cause names */
    MST_NO_START_OWN_PODS,   /* see follows_itself */
} mst_no_start;
/* Returns whether the job's own deadline has passed in the run, without a start. */
bool mst_start_is_too_late(const struct mst_starts *starts, const struct mst_start *start);
/* For a job without a time, after the run has ended. `ret_cause` is the short cause by then. */
mst_no_start mst_start_why_none(struct mst_starts *starts, const struct mst_start *start,
                                struct mst_str *ret_cause);

#endif
