/*
 * domain_world.h - random clusters in which pods speak about pods, and random changes to them.
 *
 * Few keys, few values, so that everything meets everything. Labels may be missing or empty.
 */
#ifndef MST_DOMAIN_WORLD_H
#define MST_DOMAIN_WORLD_H

#include "base/rng.h"
#include "domain_run.h"

enum { WORLD_NODES = 9, WORLD_PLACED = 24, WORLD_WAITING = 8 };

struct world {
    struct mst_rng rng;
    struct mst_buf text;
    struct mst_fixture *f;
};

uint32_t world_below(struct world *w, uint32_t n);

/* "key: value, " now and then. */
void world_label(struct world *w, const char *key, uint32_t values);

void domain_world_node(struct world *w, uint32_t i);

void world_selector(struct world *w);

const char *world_key(struct world *w);

void world_term(struct world *w);

void world_terms(struct world *w, const char *kind, bool required);

void world_spread(struct world *w);

/* A pod that waits (no node) or is on one. */
void domain_world_pod(struct world *w, const char *name, uint32_t i, bool placed);

void world_namespace(struct world *w, const char *name);

void world_apply(struct world *w);

struct world *world_new(uint64_t seed, bool upstream);

void world_free(struct world *w);

/* The waiting pod's name, "ns/wI". */
const char *world_waiting(struct world *w, uint32_t i);

/* One change: a node's labels, a pod's labels, a waiting pod that comes or goes. */
void world_change(struct world *w, uint32_t keep);

#endif
