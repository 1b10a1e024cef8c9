/*
 * hazards.h - what can end one running pod, apart from the evictions of a forecast.
 *
 * Owns: nothing after the survey. The texts live as long as the diagnosis.
 */
#ifndef MST_DIAGNOSIS_HAZARDS_H
#define MST_DIAGNOSIS_HAZARDS_H

#include "diagnosis/diagnosis.h"
#include "share/exposure.h"

typedef enum {
    MST_OUTRANKED_UNKNOWN, /* The scheduler does not preempt, or the input has no classes. */
    MST_OUTRANKED_NEVER,   /* The pod is not preemptible. */
    MST_OUTRANKED_BY_NONE,
    MST_OUTRANKED_BY_TEAMMATES,
    MST_OUTRANKED_BY_ANY,
} mst_outranked;

/* Who can evict the pod by priority. */
struct mst_outranking {
    mst_outranked by;
    int32_t priority;          /* the pod's own */
    struct mst_str class_name; /* the lowest class above it; absent: pods without a class */
};

/* The later a kind, the surer the drain. */
typedef enum {
    MST_CLOSURE_NONE,
    MST_CLOSURE_ANNOUNCED, /* A condition speaks of maintenance, without a time. */
    MST_CLOSURE_CORDONED,
    MST_CLOSURE_PLANNED,
} mst_closure_kind;

/* Maintenance of the pod's node before the pod's end. */
struct mst_closure {
    mst_closure_kind kind;
    struct mst_str node;
    int64_t at_s; /* of a planned one */
};

/* Times are Unix seconds, and 0 if there is none. */
struct mst_hazards {
    struct mst_exposure exposure;
    struct mst_str pod;      /* its name, if no guarantee covers its requests */
    struct mst_str teammate; /* exposure.teammates.first, as "job/NS/NAME"; absent: its own job */
    struct mst_str heir;     /* likewise, exposure.heirs.first */
    struct mst_outranking outranking;
    struct mst_closure closure;
    int64_t passed_limit_ns;            /* the length of a time limit that has passed, or 0 */
    int64_t limit_s;                    /* The time limit passes then, before the pod's end. */
    int64_t deadline_s, job_deadline_s; /* by the activeDeadlineSeconds of pod and workload */
    struct mst_str fragile;             /* why one eviction can end its job for good */
};

static inline int64_t mst_earlier_time(int64_t a_s, int64_t b_s)
{
    return a_s && b_s ? MST_MIN(a_s, b_s) : MST_MAX(a_s, b_s);
}

/* `end_s` is the time by which the pod ends, or 0. */
struct mst_closure mst_closure_of(const struct mst_diagnosis *d, uint32_t row, int64_t end_s);

struct mst_hazard_survey;
/* Before any attempt. O(objects). */
struct mst_hazard_survey *mst_hazard_survey_new(struct mst_diagnosis *d);
void mst_hazard_survey_free(struct mst_hazard_survey *survey);
/* Takes the row of a pod that has a node, and its index of `served`. */
struct mst_hazards mst_hazards_of_pod(struct mst_hazard_survey *survey, uint32_t row,
                                      uint32_t index);

#endif
