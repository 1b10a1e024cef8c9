/*
 * situation.h - the part of an explanation that no trial yields: what is true of the cluster, the
 * first layer that blocks, and what would happen after it.
 *
 * Not here: filling it in (diagnosis/diagnosis.h), except for the layer of a team queue.
 */
#ifndef MST_SITUATION_H
#define MST_SITUATION_H

#include "api/types.h"

/* What a job passes until it runs, in order. */
typedef enum {
    MST_LAYER_NONE,
    MST_LAYER_SUSPENDED,
    MST_LAYER_QUEUE, /* of Kueue or Volcano */
    MST_LAYER_GATES,
    MST_LAYER_QUOTA,
    MST_LAYER_CREATION,
    MST_LAYER_CLAIM_TEMPLATE,
    MST_LAYER_SCHEDULER,  /* none has looked at the pods, or it has not bound pods that fit */
    MST_LAYER_TEAM_QUEUE, /* muster's own */
    MST_LAYER_PLACEMENT,
    MST_LAYER_START, /* Its pods have nodes, but their containers do not run. */
} mst_layer;

/* In JSON and tables. */
static inline const char *mst_layer_name(mst_layer layer)
{
    static const char *const names[] = { "none",      "suspended", "queue",         "gates",
                                         "quota",     "creation",  "claimTemplate", "scheduler",
                                         "teamQueue", "placement", "start" };
    return names[layer];
}

/* What muster would do with a job once its blocking layer lets it pass. */
struct mst_forecast {
    bool checked;
    uint32_t pods, fit; /* of those without a node */
    uint32_t evictions; /* pods that it would preempt for that */
    struct mst_str text;
};

/* Sets the text from the counts. `cause` is why some pods do not fit; it may be absent. */
void mst_forecast_describe(struct mst_forecast *f, struct mst_str cause, struct mst_arena *arena);

/* What the forecast says of a job (forecast/starts.h). Without `text`, none was made. */
struct mst_expected_start {
    struct mst_str text, terms; /* when it starts or why that is unknown; what the time rests on */
    struct mst_str time;        /* RFC 3339; if absent, so are the other fields */
    int64_t seconds;
    uint32_t before;
    const char *basis;
    mst_strs after;
    bool implied; /* The time only repeats that the job fits once its cause has passed. */
};

/* The first eviction of a running job in the forecast. Without `pods`, there is none. */
struct mst_expected_eviction {
    uint32_t pods;
    bool moves;
    int64_t at_s, seconds;
    struct mst_str for_ns, for_job; /* Both may be absent. */
};

/* What can evict a running job. Without `text`, nothing is known. */
struct mst_risk {
    struct mst_str text, brief; /* `brief` is absent if there is nothing to warn of. */
    mst_strs clauses;           /* the parts of `text` */
    bool has_rivals;            /* Otherwise `borrows` and `safe` mean nothing. */
    bool borrows, expired;
    bool safe;             /* from other teams */
    int64_t protected_s;   /* A job that is not safe is protected from them for so long. */
    bool fragile;          /* One eviction can end it for good. */
    int64_t maintenance_s; /* One of its nodes closes then, before the job ends; 0: none does. */
    struct mst_expected_eviction eviction;
    int64_t looked_until_s; /* A brief forecast has found no eviction up to then; 0: otherwise. */
    int64_t published_s;    /* the time of the published forecast behind `eviction`, or 0 */
};

/* Zero-initialised: not diagnosed. */
struct mst_situation {
    bool diagnosed;
    mst_layer layer;
    struct mst_str kind; /* if set, the explanation is of such an object, not of a pod or group */
    uint32_t bound, pending, uncreated;
    struct mst_str scheduler;  /* of its stored pods that have no node */
    struct mst_str reporter;   /* a scheduler, queue or controller of the cluster */
    struct mst_str reported;   /* its message */
    mst_strs evidence;         /* Other objects on its path have reported these. */
    struct mst_str full_cause; /* in an answer whose first line has only the short cause */
    struct mst_str queue;
    struct mst_str advice; /* for a layer before placement */
    mst_strs awaited;      /* The advice waits for these jobs, as "job/NAMESPACE/train". */
    struct mst_forecast forecast;
    struct mst_expected_start start;
    struct mst_risk risk;
    mst_strs rules;         /* Each sentence names a rule that decides the wait. */
    struct mst_str evicted; /* when and for whom the cluster last evicted it */
    mst_strs evicts;        /* "ns/name" of the pods that it would preempt */
    mst_strs evicted_jobs, broken_gangs;
    mst_strs reclaimed_from; /* the other team queues that those pods are in */
};

#endif
