/*
 * eval_twin.h - the verdict cache against the plain algorithm: on a random cluster that keeps
 * changing, a class that is cached, one that is new and asking everybody about everything agree on
 * the node, the counts, the rejecting plugins, the words and every score.
 */
#ifndef MST_EVAL_TWIN_H
#define MST_EVAL_TWIN_H

#include "eval_naive.h"
#include "tap.h"

#define TWIN_CONFIG "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
#define TWIN_NO_SCORES                                                                             \
    TWIN_CONFIG                                                                                    \
    "profiles:\n- plugins: {score: {disabled: [{name: \"*\"}]}, multiPoint: {disabled: []}}\n"
#define TWIN_HALF TWIN_CONFIG "percentageOfNodesToScore: 50\n"

struct twin {
    uint64_t seed;
    bool upstream, domains; /* domains: pods speak about pods */
    const char *config;     /* NULL: the default one */
    uint32_t node_max;
};

enum { TWIN_OPS = 130 };

/* ---- changes ---- */

void twin_set_namespace(struct rig *r);

/* A Service that comes, changes or goes. */
void twin_set_service(struct rig *r);

uint32_t twin_kind(struct rig *r);

void twin_change_pod(struct rig *r, uint32_t i);

void twin_change(struct rig *r);

/* ---- judging ---- */

void twin_compare(struct mst_test *t, const struct mst_pick *got, const struct mst_pick *want);

/* Not only the winner: every score that the cache has, where it describes all feasible nodes. */
void twin_compare_totals(struct mst_test *t, struct rig *r, uint32_t pod,
                         const struct naive *naive);

/* One pod judged three ways. Returns its place. */
uint32_t twin_judge(struct mst_test *t, struct rig *r, uint32_t pod);

uint32_t twin_waiting_pod(struct rig *r);

/* The pod takes the place, so that the next one finds another cluster. */
void twin_judge_and_stay(struct mst_test *t, struct rig *r);

/* A group's attempt: places some, perhaps takes some off, and leaves nothing behind. */
void twin_try_and_roll_back(struct mst_test *t, struct rig *r);

/* ---- one cluster ---- */

void twin_run(struct mst_test *t, const struct twin *twin);

#endif
