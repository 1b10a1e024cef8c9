/*
 * parts.h - what objects, Prometheus and the log of decisions say about pods, and the one step that
 * makes jobs of it.
 *
 * parts.c finds each part's workload, and parts_jobs.c the jobs of a workload.
 */
#ifndef MST_TRACE_PARTS_H
#define MST_TRACE_PARTS_H

#include "api/types.h"
#include "base/sym.h"
#include "codec/doc.h"
#include "trace/reader_internal.h"

struct mst_cluster;

/* Of one workload, the first kind that is present describes the jobs. */
typedef enum { MST_PART_PODS, MST_PART_WORKLOAD, MST_PART_JOB, MST_PART_JOB_SET } mst_part_kind;

/* An interrupted pod has failed, or was deleted for an unknown reason. */
typedef enum { MST_END_FINISHED, MST_END_INTERRUPTED, MST_END_EVICTED } mst_part_end;

/* What Prometheus' samples of a pod show. Times are Unix times; 0: never. */
struct mst_sightings {
    int64_t first_s;             /* in any phase */
    int64_t last_active_s;       /* pending or running */
    int64_t unfinished_s;        /* the end of the latest export that found the pod active */
    int64_t sampled_s;           /* the time of the latest instant query that has the pod */
    int64_t completed_s;         /* when a container last ended */
    int64_t requested_s, last_s; /* the first and last samples of the pod's requests */
    bool any, active, finished;
};

/* An entry of a pod's resourceClaims. Either text may be empty. */
struct mst_part_claim {
    struct mst_str name, template;
};

/* What each pod of a part requests of a resource that counts as GPUs. */
struct mst_part_gpus {
    mst_sym resource;
    int64_t amount;
};

/* Pods that were created, bound and ended together. Texts come from mst_parts_text. */
struct mst_part {
    mst_part_kind kind;
    struct mst_str ns, name, owner_kind, owner, group, user, model, priority;
    struct mst_str team;  /* muster's queue */
    struct mst_str queue; /* that or Kueue's, whose name holds only in its namespace */
    struct mst_str cluster, partition, node;
    struct mst_str launched_as;            /* a launcher's job, as in "SkyPilot/NAME" */
    struct mst_str driver_name;            /* of an executor: the pod that owns it */
    const struct mst_part *driver;         /* a part of that name; may be NULL */
    uint64_t owner_uid;                    /* a hash; 0: unknown */
    int64_t created_s, started_s, ended_s; /* Unix times; 0: unknown */
    double amounts[MST_TRACE_RESOURCES];   /* of all its pods, as in mst_trace_job */
    double ran_s;        /* the pods' mean run time, if not from the start to the end; else 0 */
    int64_t restarted_s; /* when replacements last joined; 0: never */
    int64_t running_s;   /* when a source last showed the part running; 0: never */
    const char *file;    /* with `line`, as in mst_trace */
    uint32_t pods, limit_s, line;
    uint32_t first_stint, stint_count; /* in mst_parts; none: the times above say when it ran */
    uint32_t first_eviction, eviction_count; /* stints without work: the evictions it survived */
    uint32_t ended_pods;                     /* as a Job's status counts them */
    uint32_t past_s;                         /* how long a Workload ran before its last admission */
    uint32_t past_evictions;                 /* of a Workload, as its status counts them */
    double slices_per_pod;                   /* in a log: what a replay requests for `amounts` */
    uint16_t partitions_per_pod;
    uint16_t user_rank; /* of the key that gave the user; the lowest wins */
    mst_part_end end;
    mst_trace_result result;
    const char *remark; /* counted for the job, unless NULL */
    struct mst_sightings seen;
    MST_LIST(struct mst_part_claim) claims;
    MST_LIST(struct mst_part_gpus) gpus; /* for accounting, until the Nodes are known */
    bool created_is_first_seen, ended_unseen, never_preempts, other_devices;
    bool mixes_models; /* of a sum of parts */
    bool has_launcher; /* The times include pods without GPUs, which may have run for longer. */
    bool is_driver;    /* The pod owns executors. */
    bool is_array;     /* a Job with more completions than pods at once, and no gang */
};

/* Changes the number of pods, and the amounts with it. A part without pods stays as it is. */
void mst_part_resize(struct mst_part *part, uint32_t pods);

struct mst_parts {
    struct mst_trace_reader *rows;
    struct mst_syms *syms;
    MST_VEC(struct mst_part *) list;
    MST_VEC(struct mst_trace_stint) stints; /* with GPU seconds as their work */
    struct mst_trace_stream *stream;
    const char *user_label;          /* as in the options */
    int64_t present_s, until_s;      /* likewise */
    const char *remark;              /* counted for every job, unless NULL */
    struct mst_map by_key;           /* Pods and Jobs that may own others have an mst_parts_key. */
    struct mst_map owners;           /* likewise, for objects of other kinds */
    struct mst_map admitted;         /* the keys of the Workloads' owners */
    struct mst_map claims;           /* the GPUs of each claim and template; see parts_claims.h */
    uint32_t templates;              /* of claims, read so far */
    struct mst_cluster *hardware;    /* for accounting from objects; see parts_nodes.h */
    struct mst_str pool_label;       /* as in the options */
    struct mst_arena arena, scratch; /* The sources reset `scratch` for each record. */
};

#define MST_SCRATCH(all, ...) mst_arena_printf(&(all)->scratch, __VA_ARGS__)

/* Returns a copy that lives as long as `all`. It is never absent. */
struct mst_str mst_parts_text(struct mst_parts *all, struct mst_str text);
/* Returns the part with this key. A new one is empty but for its line. */
struct mst_part *mst_parts_at(struct mst_parts *all, struct mst_str key, uint32_t line);
/* Returns "CLUSTER NAMESPACE/KIND/NAME", in `scratch`, for an object beside `part`. */
struct mst_str mst_parts_key(struct mst_parts *all, const struct mst_part *part,
                             struct mst_str kind, struct mst_str name);
/* Returns false, after an error, if a source keeps more records than the stream allows. */
bool mst_parts_have_room(struct mst_parts *all, uint32_t records);
/* Takes from labels, annotations or a node selector what names a job, queue or GPU model. */
void mst_parts_labels(struct mst_parts *all, struct mst_part *part, const struct mst_value *map);
/* Returns the model that a value of a node selector names. */
struct mst_str mst_parts_model(struct mst_parts *all, struct mst_str value);
/* Takes the user. Either map may be NULL, and the labels of a series also hold annotations. */
void mst_parts_user(struct mst_parts *all, struct mst_part *part, const struct mst_value *labels,
                    const struct mst_value *annotations);

/* parts_drivers.c: sets `driver_name`, `driver` and `is_driver` of all parts. */
void mst_parts_find_drivers(struct mst_parts *all);

/* The sources. */
void mst_objects_read(struct mst_parts *all);
void mst_series_read(struct mst_parts *all);
void mst_decisions_read(struct mst_parts *all);

struct mst_workload_part {
    struct mst_str workload; /* "NAMESPACE/KIND/NAME" */
    struct mst_part *part;
};

enum { MST_TERMINATION_MAX_S = 120 }; /* A replacement may overlap a terminating pod for so long. */

/* Returns whether each pod of the workload is a job of its own (parts_tasks.c). */
bool mst_parts_are_tasks(const struct mst_parts *all, const struct mst_workload_part *first,
                         const struct mst_workload_part *end);

/* A pod of a workload of independent tasks. */
struct mst_task_pod {
    const struct mst_part *part;
    const struct mst_task_pod *retry; /* the pod that replaced this one; may be NULL */
    bool is_retry;
};

/* Judges by the owner and the index, or without an index by the times. */
bool mst_task_may_replace(const struct mst_part *pod, const struct mst_part *lost);
/* Links the pods, which are in the order of their starts, to their replacements. */
void mst_task_pods_link(struct mst_task_pod *pods, uint32_t count);

/* Returns the titles of the cells in which a job goes to the row reader. */
const char *mst_parts_titles(bool accounting);
/* Adds the jobs of one workload to the trace. The parts are in the order of their starts. */
void mst_parts_add_jobs(struct mst_parts *all, const struct mst_workload_part *first,
                        const struct mst_workload_part *end);

#endif
