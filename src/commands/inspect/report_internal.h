/*
 * report_internal.h - what the files of the report share.
 */
#ifndef MST_REPORT_INTERNAL_H
#define MST_REPORT_INTERNAL_H

#include "inspect/job_list.h"
#include "inspect/report.h"
#include "view/table.h"

/* What a pod, a group or a job is up to, in one word, with how it should look. */
struct mst_standing {
    const char *word;
    mst_style style;
    struct mst_str reason; /* absent when there is nothing to say */
};

struct mst_reported_job {
    struct mst_str ns, name;           /* The name has the namespace, unless that is default. */
    const struct mst_job_row *row;     /* nullptr if muster jobs would not list it */
    const struct mst_served *last_pod; /* whose end gives the result; nullptr if it had no pod */
    const struct mst_report_eviction *eviction; /* the last one, or nullptr */
    MST_VEC(uint32_t) roots;                    /* indices of the groups */
    int64_t wait_ns;                            /* negative: it has not waited for muster */
};

/* `row_of_pod` and `waits` go by the index of `served`. */
struct mst_reporting {
    struct mst_run *run;
    const struct mst_report_options *options;
    struct mst_arena arena;
    const uint32_t *order; /* indices of the server's objects, by document */
    struct mst_diagnosis diagnosis;
    const struct mst_groups *groups;
    struct mst_job_list list;
    MST_VEC(struct mst_reported_job) jobs; /* in the order of their first pods */
    struct mst_map job_ids;
    const struct mst_job_row **row_of_pod;
    int64_t *waits, *group_waits; /* see mst_report_waits */
};

/* Maps the UID of each Job that asks for a gang to its minimum. */
void mst_gang_jobs_collect(const struct mst_scenario *scenario, struct mst_map *out);
/*
 * A Job's gang of one pod or none has no group, so the Job's basic group stands for it. Returns
 * the minimum of that gang, or 0 for any other group.
 */
int64_t mst_gang_jobs_min(const struct mst_map *jobs, const struct mst_pod_group *group,
                          uint32_t members);

/* "name" in namespace default, else "ns/name". */
struct mst_str mst_report_name(struct mst_reporting *r, const struct mst_object *object);
/* mst_job_words for a text about this object. */
struct mst_str mst_report_words(struct mst_reporting *r, const struct mst_meta *about,
                                struct mst_str text);
/* Returns the pod's WAIT, which is negative if the pod came with a node. */
int64_t mst_report_pod_wait(const struct mst_run *run, const struct mst_served *pod);
/* Returns the last eviction of a pod with this index of `served`, or nullptr. */
const struct mst_report_eviction *mst_report_eviction_of(const struct mst_reporting *r,
                                                         uint32_t index);
/* Returns the same only if it was of this pod, and not of an earlier one with its name. */
const struct mst_report_eviction *mst_report_pod_evicted(const struct mst_reporting *r,
                                                         const struct mst_served *pod);
bool mst_report_pod_failed(const struct mst_apiserver *server, const struct mst_served *pod);
/* Returns whether the pod names a scheduler that the run lacks. */
bool mst_report_pod_is_foreign(const struct mst_run *run, const struct mst_served *pod);
/* The table of pods and an empty line; nothing when there is no pod. */
void mst_report_pods_print(struct mst_reporting *r, struct mst_buf *out);
struct mst_standing mst_report_pod_standing(struct mst_reporting *r, const struct mst_served *pod);
/* An amount of a resource for people: "12", "500m" CPU, "6.5Gi", "4". */
struct mst_str mst_report_amount(struct mst_arena *arena, struct mst_str name, int64_t amount);
/* A time span for people, rounded to the millisecond. */
void mst_report_span(int64_t ns, struct mst_buf *out);

/* Adds such a span as a cell, which is empty if `ns` is negative. */
void mst_report_add_wait(struct mst_table *table, int64_t ns);

/* These two fill their fields of `r`. The jobs need the waits and the list. */
void mst_report_waits_collect(struct mst_reporting *r);
void mst_report_jobs_collect(struct mst_reporting *r);
/* The table of jobs and an empty line; nothing when there is no job. */
void mst_report_jobs_print(struct mst_reporting *r, struct mst_buf *out);
/* Returns the cause that muster jobs has, with the figures that a trial has found. */
struct mst_str mst_report_row_cause(struct mst_reporting *r, const struct mst_job_row *row);
/* The summary and the use of resources; `wide`: also per node. */
void mst_report_summary_print(struct mst_reporting *r, struct mst_buf *out);

#endif
