/*
 * explain_internal.h - what the files of the explanation share.
 */
#ifndef MST_EXPLAIN_INTERNAL_H
#define MST_EXPLAIN_INTERNAL_H

#include "cluster/tree.h"
#include "cycle/preview.h"
#include "explain/explain.h"

/* One trial of everything that waits, without stopping at the first "no". */
struct mst_trial {
    struct mst_engine *engine;
    struct mst_placer placer;          /* with the explanation's arena */
    struct mst_group_try attempt;      /* of a group */
    struct mst_str refusal;            /* why the group is not tried at all; absent if it is */
    bool remedies;                     /* search for them */
    bool cause_only;                   /* See mst_explain_cause_only. */
    bool brief;                        /* See struct mst_question. */
    const struct mst_catalog *catalog; /* may be NULL */
    struct mst_ref entity;
    struct mst_member *members;
    uint32_t member_count;
    uint32_t placed;
    struct mst_arena *arena;
};

/* Fills in the cause and the remedies. No transaction may be open. */
void mst_explain_fixes(const struct mst_trial *t, struct mst_preview *preview,
                       struct mst_explanation *out);

/* Adds the amounts. Not in a preview. */
void mst_explain_team_amounts(struct mst_engine *engine, struct mst_ref entity,
                              struct mst_team_explanation *t);
/* Makes the stop in e->team the cause, and the result of the trial a forecast. */
void mst_explain_team_stop(struct mst_explanation *e, struct mst_arena *arena);

/* The pods at or below a group. */
void mst_explain_count_pods(const struct mst_cluster *c, uint32_t group, uint32_t *ret_members,
                            uint32_t *ret_scheduled);
/*
 * After the attempt of a composite: lists its groups. If a child is the cause of a failure, narrows
 * the trial to it and replaces the open transaction, `*savepoint`, by the state that child left.
 */
void mst_explain_tree(struct mst_trial *t, uint32_t *savepoint, struct mst_explanation *out);
/* The missing composite, ancestor or children of a group. No text if none is missing. */
struct mst_fix mst_explain_tree_fix(const struct mst_trial *t, struct mst_cause *ret_why);

/* Appends "cpu 1500m" to a list. */
void mst_explain_add_amount(const struct mst_trial *t, uint32_t r, int64_t n, struct mst_buf *out);

/* Fills out->topology from the attempt of the whole entity. */
void mst_explain_topology(const struct mst_trial *t, struct mst_explanation *out);

/* ---- explain_spared.c ---- */

struct mst_victims;
struct mst_sparing {
    const struct mst_cluster *cluster;
    struct mst_ref preemptor;
    const struct mst_victims *chosen;
    const struct mst_team_tree *teams; /* NULL without team queues */
};
/* For the victims on another node. */
const char *mst_why_plan_is_spared(const struct mst_sparing *s, const struct mst_victims *plan);
/* Returns each running group or standalone pod that loses nothing. O(pods). */
mst_preempt_refusals mst_spared_jobs(const struct mst_sparing *s, struct mst_arena *arena);

#endif
