/*
 * report_internal.h - what the files of the report share.
 */
#ifndef MST_REPORT_INTERNAL_H
#define MST_REPORT_INTERNAL_H

#include "adapters/listing.h"
#include "backlog/holdings.h"
#include "diagnosis/gangs.h"
#include "inspect/report.h"
#include "view/forest.h"
#include "view/table.h"

/* What a pod or a group is up to, in one word, with how it should look. */
struct mst_standing {
    const char *word;
    mst_style style;
    struct mst_str reason; /* absent when there is nothing to say */
};

enum { MST_REASON_COLUMNS = 72 }; /* of the narrowest table */

struct mst_reporting {
    uint32_t causes; /* computed for the table of groups */
    struct mst_run *run;
    const struct mst_report_options *options;
    struct mst_arena arena;
    const uint32_t *order; /* indices of the server's objects, by document */
    /* groups, in order of first arrival; filled by mst_report_groups_collect */
    MST_VEC(struct mst_group_stat) groups;
    struct mst_gang_listing adapted; /* pod ids are indices of the server's objects */
    mst_holdings held;
    struct mst_gangs gangs;
    struct mst_map group_ids;                /* "Kind/ns/name" -> index into groups */
    const struct mst_forest_row *group_rows; /* the groups in tree order */
};

struct mst_group_stat {
    const struct mst_served *group; /* an adapted one is in the report's arena */
    struct mst_gang gang;
    uint32_t root;           /* an index of `groups` */
    uint32_t finished_bound; /* finished members that had a node */
    bool degraded;           /* see mst_gang_is_degraded */
    uint32_t pending_pod;    /* served index of the first member without a node, UINT32_MAX: none */
    int64_t first_ns, last_ns; /* The first and the last member arrived then. */
    int64_t gang_min;          /* See mst_gang_jobs_min. */
    MST_VEC(int64_t) bound_ns; /* of its members; of a composite, its children's quorum_ns */
    int64_t quorum_ns;         /* when min_count members had a node; MST_NEVER: never */
};

/* A timeline also shows the members that have finished. */
static inline uint32_t mst_report_members(const struct mst_group_stat *stat)
{
    return mst_gang_present(&stat->gang) + mst_gang_finished(&stat->gang);
}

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
/* The same for a group, or its job; see mst_group_cell_qualified. */
struct mst_str mst_report_group_name(struct mst_reporting *r, const struct mst_object *group);
/* mst_job_words for a text about this object. */
struct mst_str mst_report_words(struct mst_reporting *r, const struct mst_meta *about,
                                struct mst_str text);
/* Returns the pod's WAITED, which is negative if the pod came with a node. */
int64_t mst_report_pod_wait(const struct mst_run *run, const struct mst_served *pod);
/* The table of pods and an empty line; nothing when there is no pod. */
void mst_report_pods_print(struct mst_reporting *r, struct mst_buf *out);
struct mst_standing mst_report_pod_standing(struct mst_reporting *r, const struct mst_served *pod);
const struct mst_condition *mst_report_condition(const mst_conditions *list, const char *type);
/* The core of a message that wraps another one: for narrow tables. */
struct mst_str mst_report_short(struct mst_str reason);
/* An amount of a resource for people: "12", "500m" CPU, "6.5Gi", "4". */
struct mst_str mst_report_amount(struct mst_arena *arena, struct mst_str name, int64_t amount);
/* A time span for people, rounded to the millisecond. */
void mst_report_span(int64_t ns, struct mst_buf *out);

/* Adds such a span as a cell, which is empty if `ns` is negative. */
void mst_report_add_wait(struct mst_table *table, int64_t ns);

/* Fills r->groups and r->group_ids from the run; r->order must be set. Once per report. */
void mst_report_groups_collect(struct mst_reporting *r);
/* The table of groups and an empty line; nothing when there is no group. */
void mst_report_groups_print(struct mst_reporting *r, struct mst_buf *out);
/* Returns the WAITED of the root of the pod's group. Without one, the result is negative. */
int64_t mst_report_tree_wait(struct mst_reporting *r, uint32_t pod);
void mst_report_groups_done(struct mst_reporting *r);
/* Enough members have a node, but others wait. */
bool mst_report_group_partial(const struct mst_group_stat *stat);
bool mst_report_group_scheduled(const struct mst_group_stat *stat);
/* The summary and the use of resources; `wide`: also per node. */
void mst_report_summary_print(struct mst_reporting *r, struct mst_buf *out);

#endif
