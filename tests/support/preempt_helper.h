/*
 * preempt_helper.h - small worlds for who has to go: nodes and pods in a line of text each, one
 * resource (cpu), a preemptor, and the victims as names.
 *
 *     struct eviction_world w;
 *     world_start(&w, upstream, NULL);
 *     world_node(&w, "n1", 10);
 *     world_pod(&w, &(struct world_pod){ .name = "a", .cpu = 5, .priority = 5, .start = 1,
 *                                        .node = "n1" });
 *     world_text(world_preempt(&w, NULL, 1))
 *     world_stop(&w);
 *
 * Amounts are whole cores. Groups are made by world_group; members follow.
 */
#ifndef MST_PREEMPT_HELPER_H
#define MST_PREEMPT_HELPER_H

#include <stdio.h>

#include "base/sort.h"
#include "cluster/budgets.h"
#include "plugins/registry.h"
#include "preempt/preempt.h"

struct world_pod {
    const char *name, *node, *group,
        *only; /* node NULL: pending; only: the node that it asks for */
    int64_t cpu, priority, start;
    bool leaving;    /* being deleted because of a preemption */
    const char *app; /* label, NULL: none */
};

enum { WORLD_PENDING_MAX = 16 };

struct eviction_world {
    struct mst_syms *syms;
    struct mst_registry registry;
    struct mst_config config;
    struct mst_cluster cluster;
    struct mst_framework fw;
    struct mst_evals evals;
    struct mst_arena arena;
    uint32_t pending[WORLD_PENDING_MAX], pending_count;
    uint32_t need; /* of the preempting group: members that must be placed */
};

/* The rule of the examples: the largest share of free cpu after placing, ties by lowest name. */
#define WORLD_CONFIG(args)                                                                         \
    "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: "    \
    "[{schedulerName: default-scheduler, pluginConfig: [{name: DefaultPreemption, args: {" args    \
    "}}, {name: NodeResourcesFit, args: {scoringStrategy: {type: LeastAllocated, resources: "      \
    "[{name: cpu, weight: 1}]}}}], plugins: {multiPoint: {disabled: [{name: '*'}], enabled: "      \
    "[{name: PrioritySort}, {name: NodeAffinity}, {name: NodeResourcesFit}, {name: "               \
    "DefaultBinder}, {name: DefaultPreemption}, {name: GangScheduling}]}}}]}"

mst_sym world_sym(struct eviction_world *w, const char *text);

/* `args`: of DefaultPreemption, for a whole configuration see WORLD_CONFIG. NULL: none. */
void world_start(struct eviction_world *w, bool upstream, const char *config);

void world_stop(struct eviction_world *w);

void world_node(struct eviction_world *w, const char *name, int64_t cpu);

void world_group(struct eviction_world *w, const char *name, int64_t priority, bool whole,
                 int64_t min_count);

void world_budget(struct eviction_world *w, const char *name, const char *app, int64_t allowed);

uint32_t world_pod(struct eviction_world *w, const struct world_pod *p);

/* ---- asking ---- */

/* Victims for the pending pods: of the group, or of the only one. */
struct mst_preemption world_preempt(struct eviction_world *w, const char *group);

int world_compare(const void *a, const void *b, void *ctx);

/* "a b", the victims' names in bytewise order; "none" when preemption does not help. */
const char *world_victims(struct eviction_world *w, const struct mst_preemption *p);

#endif
