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
    uint32_t model;          /* index into `models` + 1; 0: any GPU */
    uint32_t line;
    uint32_t id; /* see mst_trace_job_id */

    int64_t earlier_ms; /* the part of the run time that interrupted attempts took */
    uint32_t partition; /* index into `partitions` + 1; 0: whole GPUs */
    uint16_t partitions_per_pod;
    uint16_t unused_milli_gpus; /* what rounding has added to the GPUs */
    bool never_preempts;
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
    MST_VEC(struct mst_trace_remark) remarks;
    MST_VEC(struct mst_trace_column) columns;
    struct mst_str gpu_resource; /* if a column is titled like "amd.com/gpu" */
    mst_trace_format format;
    int64_t origin_ms;               /* the first submit time as the file gives it */
    bool lacks_eligible, lacks_gres; /* what an export from Slurm cannot tell */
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

/* Whether `name` is like "amd.com/gpu". */
bool mst_trace_is_gpu_resource(struct mst_str name);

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
