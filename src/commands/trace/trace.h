/*
 * trace.h - a history of jobs, read from a table, from Slurm or from Kubernetes.
 *
 * Owns:       the jobs and all their text; nothing points into the file.
 * Invariants: jobs are ordered by submit time, then by line, and the first is submitted at 0. Each
 *             row with content became a job, caused an error, or is counted in a remark.
 * Not here:   running the jobs (trace/playback.h).
 */
#ifndef MST_TRACE_H
#define MST_TRACE_H

#include "base/map.h"
#include "codec/tape.h"
#include "trace/stream.h"

typedef enum { MST_TRACE_GPUS, MST_TRACE_CPU, MST_TRACE_MEMORY } mst_trace_resource;

enum {
    MST_TRACE_RESOURCES = 3,
    MST_TRACE_PODS_MAX = 100000, /* of one job */
};

struct mst_trace_job {
    int64_t submit_ms, duration_ms;
    int64_t waited_ms;                    /* as the file records it; negative: unknown */
    int64_t amounts[MST_TRACE_RESOURCES]; /* of the whole job: GPUs, milli-CPU, bytes */
    uint32_t pods;                        /* 0: as few as the nodes allow */
    uint32_t limit_s;                     /* declared run time; 0: none */
    int32_t priority;
    uint32_t priority_class; /* index into `classes` + 1; 0: `priority` counts */
    uint32_t team;           /* index into `teams` */
    uint32_t user;           /* index into `users` + 1; 0: none */
    uint32_t model;          /* index into `models` + 1; 0: any GPU, or an unknown one */
    uint32_t line;
    uint32_t id;     /* see mst_trace_job_id */
    uint32_t record; /* index into `records`, if the trace has any */

    int64_t earlier_ms; /* the part of the run time that interrupted attempts took */
    uint32_t partition; /* index into `partitions` + 1; 0: whole GPUs */
    uint16_t partitions_per_pod;
    uint16_t unused_milli_gpus; /* what rounding has added to the GPUs */
    bool never_preempts;
};

/* Of the results of a job's pods, the greatest is the job's. */
typedef enum {
    MST_TRACE_UNKNOWN,
    MST_TRACE_COMPLETED,
    MST_TRACE_CANCELLED,
    MST_TRACE_FAILED,
    MST_TRACE_TIMEOUT,
    MST_TRACE_OUT_OF_MEMORY,
    MST_TRACE_NODE_LOST,
    MST_TRACE_REQUEUED,
    MST_TRACE_EVICTED,
    MST_TRACE_UNFINISHED,
} mst_trace_result;

/* A time in which pods of a job ran, on the file's own clock. */
struct mst_trace_stint {
    int64_t from_ms, to_ms;
    double work; /* Only its ratio to the job's other stints matters. */
    bool evicted;
    double lost_work; /* of the attempt that the eviction ended; 0: unknown */
};

/* What accounting needs of a job, and a replay does not. */
struct mst_trace_record {
    double gpus; /* not rounded */
    uint32_t first_stint, stint_count;
    mst_trace_result result;
    bool lacks_run_time;     /* The job still runs, and its row has only a start. */
    bool ran_unseen;         /* The job waits again, and no pod shows when or how long it ran. */
    bool is_application;     /* The size varies, and the stints are in the order of their starts. */
    struct mst_str pod;      /* of a job that is one independent pod of its workload; else absent */
    struct mst_str *members; /* an application's pods, as "pod/NAME" */
    uint32_t member_count;
};

/* A text, and where it first occurs. */
struct mst_trace_name {
    struct mst_str text;
    uint32_t line, col, jobs; /* Jobs are counted only for models. */
};

struct mst_trace_names {
    MST_VEC(struct mst_trace_name) list;
    struct mst_map index;
};

/* Rows that were skipped, or read with an assumption. */
struct mst_trace_remark {
    const char *text;
    bool skipped;
    uint32_t rows, first_line;
    const char *file; /* of that line, as in mst_trace */
};

struct mst_trace_column {
    struct mst_str title;
    struct mst_str meaning; /* "GPUs per pod"; absent: not used */
};

typedef enum {
    MST_TRACE_CSV,
    MST_TRACE_SACCT,
    MST_TRACE_SACCT_JSON,
    MST_TRACE_SLURM_TABLE,
    MST_TRACE_SWF,
    MST_TRACE_OBJECTS, /* the first of three formats of Kubernetes (parts.h) */
    MST_TRACE_PROMETHEUS,
    MST_TRACE_LOG,
} mst_trace_format;

/* Zero-initialised is valid and empty. */
struct mst_trace {
    MST_VEC(struct mst_trace_job) jobs;
    struct mst_trace_names teams, users, classes, models; /* jobs without a team have the team "" */
    struct mst_trace_names partitions;                    /* MIG resources */
    MST_VEC(struct mst_trace_record) records;             /* only for accounting */
    MST_VEC(struct mst_trace_stint) stints;               /* likewise */
    MST_VEC(struct mst_trace_remark) remarks;
    MST_VEC(struct mst_trace_column) columns;
    struct mst_str gpu_resource; /* if a column is titled like "amd.com/gpu" */
    mst_trace_format format;
    int64_t origin_ms;               /* the first submit time as the file gives it */
    bool lacks_eligible, lacks_gres; /* what an export from Slurm cannot tell */
    bool lacks_zones;                /* The dates are those of an unknown place. */
    bool has_kueue;                  /* Jobs have a Workload or a queue of Kueue. */
    bool has_node_models;            /* The models are named as in the scheduler's accounts. */
    const char *file; /* the one of several files that new remarks are about; else NULL */
    struct mst_buf ids;
    struct mst_arena arena;
};

typedef enum { MST_ORDER_UNKNOWN, MST_ORDER_DAY_FIRST, MST_ORDER_MONTH_FIRST } mst_date_order;

/* What a file may leave open. Zero-initialised: nothing is known. */
struct mst_trace_options {
    mst_date_order order;
    char decimal;                  /* '.', ',' or 0 */
    const struct mst_str *renames; /* "NAME=TITLE": the column TITLE is read as if titled NAME */
    uint32_t rename_count;
    const char *user_label;    /* NULL: muster's own, and those of launchers */
    struct mst_str pool_label; /* The label of a Node that stands for its model; may be absent. */
    bool accounting;           /* Each job gets a record, and there may be no job at all. */
    int64_t present_s;         /* when the objects were listed; 0: unknown */
    int64_t until_s;           /* the end of the period in question, but at most now; 0: none */
};

/*
 * text     UTF-8 without a byte order mark, or Latin-1.
 * Returns  false after errors in `diags`; `trace` must be freed either way.
 */
bool mst_trace_read(struct mst_trace *trace, struct mst_str text,
                    const struct mst_trace_options *options, struct mst_diags *diags);
/* The same for a stream. The formats of Kubernetes may exceed MST_DOCUMENT_BYTES_MAX. */
bool mst_trace_read_stream(struct mst_trace *trace, struct mst_trace_stream *stream,
                           const struct mst_trace_options *options, struct mst_diags *diags);
void mst_trace_done(struct mst_trace *trace);

/* Counts a MIG partition as its part of a card. */
static inline double mst_trace_job_cards(const struct mst_trace_job *job)
{
    return (double)job->amounts[MST_TRACE_GPUS] - job->unused_milli_gpus / 1000.0;
}

/* Empty if the file has none. */
static inline struct mst_str mst_trace_job_id(const struct mst_trace *trace,
                                              const struct mst_trace_job *job)
{
    return mst_str_of(trace->ids.p + job->id);
}

#endif
