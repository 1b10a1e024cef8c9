/*
 * parts.h - what objects, Prometheus and the log of decisions say about pods, and the one step that
 * makes jobs of it.
 *
 * A job is the pods of one workload that all ran at some moment. So a retry is a job of its own,
 * and so is each wave of a Job with more completions than pods. A job has its pods' GPU hours.
 */
#ifndef MST_TRACE_PARTS_H
#define MST_TRACE_PARTS_H

#include "base/sym.h"
#include "codec/doc.h"
#include "trace/reader_internal.h"

/* Of one workload, the first kind that is present describes the jobs. */
typedef enum { MST_PART_PODS, MST_PART_WORKLOAD, MST_PART_JOB, MST_PART_JOB_SET } mst_part_kind;

/* What Prometheus' samples of a pod's phase show. Times are Unix times; 0: never. */
struct mst_sightings {
    int64_t first_s;       /* in any phase */
    int64_t last_active_s; /* pending or running */
    int64_t unfinished_s;  /* the end of the latest export that found the pod active */
    bool any, finished;
};

/* Pods that were created, bound and ended together. Texts come from mst_parts_text. */
struct mst_part {
    mst_part_kind kind;
    struct mst_str ns, name, owner_kind, owner, group, queue, user, model, priority;
    int64_t created_s, started_s, ended_s; /* Unix times; 0: unknown */
    double amounts[MST_TRACE_RESOURCES];   /* of all its pods, as in mst_trace_job */
    uint32_t pods, limit_s, line;
    const char *remark; /* counted for the job, unless NULL */
    struct mst_sightings seen;
    bool created_is_first_seen, ended_unseen;
};

struct mst_parts {
    struct mst_trace_reader *rows;
    struct mst_syms *syms;
    MST_VEC(struct mst_part *) list;
    struct mst_map by_key;           /* The key of a Job is "NAMESPACE/job/NAME". */
    struct mst_arena arena, scratch; /* The sources reset `scratch` for each record. */
};

#define MST_SCRATCH(all, ...) mst_arena_printf(&(all)->scratch, __VA_ARGS__)

/* Returns a copy that lives as long as `all`. It is never absent. */
struct mst_str mst_parts_text(struct mst_parts *all, struct mst_str text);
/* Returns the part with this key. A new one is empty but for its line. */
struct mst_part *mst_parts_at(struct mst_parts *all, struct mst_str key, uint32_t line);
/* Takes from labels, annotations or a node selector what names a group, queue or GPU model. */
void mst_parts_labels(struct mst_parts *all, struct mst_part *part, const struct mst_value *map);

/* The sources. */
void mst_objects_read(struct mst_parts *all, struct mst_str text);
void mst_series_read(struct mst_parts *all, struct mst_str text);
void mst_decisions_read(struct mst_parts *all, struct mst_str text);

#endif
