/*
 * eval_rig.h - random clusters with the real plugins: nodes, pods and what they wish, drawn from a
 * seed, and the verdict cache that is to be compared (eval_twin.h).
 */
#ifndef MST_EVAL_RIG_H
#define MST_EVAL_RIG_H

#include <stdio.h>

#include "base/rng.h"
#include "base/sort.h"
#include "cluster/affinity.h"
#include "eval/eval.h"
#include "plugins/registry.h"

enum { EVAL_KINDS = 10, EVAL_PODS = 60, EVAL_ZONES = 3 };

struct rig {
    struct mst_syms *syms;
    struct mst_registry registry;
    struct mst_config config;
    struct mst_cluster cluster;
    struct mst_framework fw;
    struct mst_evals evals;
    struct mst_rng rng;
    struct mst_arena arena;    /* objects, answers: reset by whoever makes many */
    uint32_t node_max;         /* nodes are n0 .. */
    uint32_t pods[EVAL_PODS];  /* row or MST_ROW_NONE */
    uint32_t names[EVAL_PODS]; /* their numbers */
    bool nominates;            /* pods may be nominated */
    bool domains;              /* pods speak about pods */
    uint32_t pod_count;        /* ever made */
    uint32_t next_start;       /* the naive rotation */
};

uint32_t draw(struct rig *r, uint32_t below);

mst_sym sym(struct rig *r, const char *text);

mst_sym numbered(struct rig *r, const char *prefix, uint32_t i);

struct mst_resource amount(struct rig *r, const char *name, int64_t milli);

/* ---- life ---- */

/* `config` NULL: the default one. */
void rig_start(struct rig *r, uint64_t seed, bool upstream, const char *config);

void rig_stop(struct rig *r);

/* ---- a world at random ---- */

void set_node(struct rig *r, uint32_t i);

/* A few kinds of pods, so that classes are shared, and some that nobody else is like. */
struct wishes {
    struct mst_resource requests[3];
    struct mst_toleration toleration;
    struct mst_label selector;
    mst_sym zone, node;
    struct mst_requirement in_zone, on_node;
    struct mst_node_selector_term required[2];
    struct mst_preferred_node preferred[2];
    struct mst_container_port port;
    struct mst_container container;
    struct mst_label labels[2], like, team;
    mst_sym namespaces[2];
    struct mst_pod_affinity_term term;
    struct mst_weighted_pod_affinity_term soft[2];
    struct mst_spread_constraint spread[2];
};

void wish_affinity(struct rig *r, struct wishes *w, uint32_t kind, struct mst_pod *pod);

/* ---- what pods say about pods ---- */

const char *topology_key(uint32_t i);

struct mst_pod_affinity_term wish_term(struct rig *r, struct wishes *w, uint32_t kind,
                                       uint32_t key);

void wish_spread(struct rig *r, struct wishes *w, uint32_t kind, struct mst_pod *pod);

void wish_domains(struct rig *r, struct wishes *w, uint32_t kind, struct mst_pod *pod);

void describe_pod(struct rig *r, struct wishes *w, uint32_t kind, struct mst_pod *pod);

void add_pod(struct rig *r, uint32_t i, uint32_t kind);

/* The same pod, described as another kind. */
void change_pod(struct rig *r, uint32_t i, uint32_t kind, bool deleting);

#endif
