/*
 * status.h - how PodGroups and lone pods stand: what the objects say, and why they do not fit.
 *
 * Owns: what it adds to the groups of the diagnosis. Borrows scenario and symbols.
 */
#ifndef MST_STATUS_H
#define MST_STATUS_H

#include "diagnosis/groups.h"
#include "inspect/forecast_list.h"
#include "inspect/scope.h"
#include "sim/apiserver.h"
#include "view/forest.h"
#include "view/level_print.h"
#include "view/queue_print.h"
#include "view/table.h"

/* What status adds to a group. */
struct mst_group_status {
    const struct mst_group *group;
    bool shown;
    int64_t gang_min;                   /* See mst_gang_jobs_min. */
    MST_VEC(mst_sym) nodes;             /* of its live members, each once, by name */
    struct mst_str expected_start;      /* RFC 3339; absent without a forecast */
    struct mst_str node_reasons;        /* the message of a member that every node rejected */
    struct mst_str tried;               /* of a root: the cause that a trial has found */
    MST_VEC(uint32_t) accelerator_rows; /* Live members use accelerators on these nodes. */
    struct mst_extent extent;
};

/* A Volcano Queue with rules that muster does not enforce, as it is configured. */
struct mst_queue_status {
    struct mst_str name, rules;
};

/* A standalone pod or a root group that waits in a team queue. */
struct mst_waiting_job {
    struct mst_str ns, name, queue;
    struct mst_share_position place;
};

/* These pods of one job have no group, and wait for the same cause. */
struct mst_lone_job {
    struct mst_str ns, job, cause;
    uint32_t pods;
};

struct mst_status_list {
    const struct mst_run *run; /* The caller sets it to get `levels` and the extents. */
    bool tries; /* With it, the diagnosis is attempted if a trial can explain a refusal. */
    const struct mst_levels *levels;
    struct mst_syms *syms;
    const struct mst_scenario *scenario;
    struct mst_arena arena;
    const struct mst_groups *census;
    struct mst_group_status *all;               /* by index of the census */
    MST_LIST(struct mst_group_status *) groups; /* those of the scope, by namespace and name */
    MST_VEC(struct mst_queue_status) queues;
    struct mst_queues_view teams;             /* only with a run */
    MST_VEC(const struct mst_hold *) blocked; /* jobs, except those that only have gates */
    MST_LIST(struct mst_waiting_job) waiting; /* They are sorted by queue and position. */
    struct mst_forecast_list forecast;        /* only if the diagnosis forecasts */
    struct mst_diagnosis *diagnosis;
    struct mst_status_source *source;  /* what the list has made for itself, or NULL */
    MST_VEC(struct mst_lone_job) lone; /* It leaves out those of `blocked`. */
    uint32_t lone_unschedulable, lone_gated, lone_untried; /* pods without group and node */
    uint32_t pending;                                      /* pods, those of groups included */
};

/* Of the facts in the scope. `d` must outlive the list, and not be attempted meanwhile. */
void mst_status_collect_facts(struct mst_status_list *list, struct mst_diagnosis *d,
                              const struct mst_ns_scope *scope);
/* Of everything that is there from the start, with what controllers create at once. */
void mst_status_collect(struct mst_status_list *list, struct mst_scenario *scenario,
                        const struct mst_ns_scope *scope, int64_t now_s);
void mst_status_done(struct mst_status_list *list);

/* A table and what is to be said of lone pods. `now_s`: what ages count to. */
void mst_status_print(struct mst_status_list *list, int64_t now_s, bool wide, bool colours,
                      struct mst_buf *out);
void mst_status_json(struct mst_status_list *list, int64_t now_s, struct mst_buf *out);

#endif
