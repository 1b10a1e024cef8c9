/*
 * queue_helper.h - a small world for tests of the queue: a cluster, fake plugins, short verbs.
 *
 * The fakes are as simple as rules can be, and pure functions of class, group and event, as the
 * queue demands of hints. A pod's "kind" is the name of its only toleration, so kinds are classes.
 */
#ifndef MST_QUEUE_HELPER_H
#define MST_QUEUE_HELPER_H

#include <stdio.h>

#include "queue/queue_internal.h"

/* Slots of every framework of the world. */
enum { SLOT_GATES, SLOT_GANG, SLOT_FIT, SLOT_TAINT, SLOT_PEND, SLOT_DEAF, SLOT_COUNT };
#define BIT(slot) (UINT64_C(1) << (slot))
#define SEC(s) ((int64_t)(s)*MST_Q_SECOND)
/* Some day in 2023, not on a whole second. */
#define T0 (INT64_C(1700000000) * MST_Q_SECOND + 250000000)
enum { KIND_ANY = -2 };

struct world {
    struct mst_syms *syms;
    struct mst_cluster cluster;
    struct mst_config config;
    struct mst_framework frameworks[2];
    struct mst_queue *queue;
    struct mst_arena arena;
    int64_t now;
    mst_sym ns;
};

/* ---- fake plugins ---- */

extern const struct mst_plugin fake_plugins[SLOT_COUNT];

/* ---- the world ---- */

void world_init(struct world *w, bool upstream);

void world_done(struct world *w);

struct pod_spec {
    const char *name, *group, *gates, *kind;
    int32_t priority;
    uint32_t profile;
};

void make_pod(struct world *w, const struct pod_spec *spec, struct mst_pod *out);

int64_t kind_of(struct world *w, const char *kind);

uint32_t cluster_add(struct world *w, struct pod_spec spec);

struct mst_cluster_event event_of(mst_event_resource resource, uint32_t actions);

struct mst_cluster_event pod_event(mst_event_resource resource, uint32_t actions, uint32_t pod);

/* Something that helps pods of one kind (or KIND_ANY). */
struct mst_cluster_event kind_event(mst_event_resource resource, uint32_t actions, int64_t kind);

/* Inline, because an exported `send` would replace libc's in every test program. */
static inline void send(struct world *w, struct mst_cluster_event event)
{
    mst_queue_event(w->queue, &event, w->now);
}

/* As the engine does: cluster, queue, event. */
uint32_t add(struct world *w, struct pod_spec spec);

void remove_pod(struct world *w, uint32_t row);

struct group_spec {
    const char *name, *parent;
    int64_t min_count; /* 0: basic */
    int32_t priority;
    bool composite;
};

uint32_t cluster_group(struct world *w, struct group_spec spec);

uint32_t add_group(struct world *w, struct group_spec spec);

void update_group(struct world *w, struct group_spec spec, int64_t old_min_count);

void remove_group(struct world *w, uint32_t row);

mst_store store(const struct world *w, uint32_t pod);

bool gated(const struct world *w, uint32_t pod);

/* The row popped, MST_ROW_NONE when nothing is ready. */
uint32_t pop(struct world *w);

void tick_at(struct world *w, int64_t now);

#endif
