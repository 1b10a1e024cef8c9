/*
 * growth.h - what waiting gangs do on a cluster whose autoscaler acts on Unschedulable pods.
 *
 * The scheduler may read no object of an autoscaler, so the nodes are its only evidence.
 */
#ifndef MST_GROWTH_H
#define MST_GROWTH_H

#include "backlog/backlog_internal.h"

/* A replacement may have another name, and reports its GPUs late, so it is known by its CPUs. */
struct mst_lost_node {
    int64_t cpu_milli;
    int64_t until_ns; /* It then counts as removed for good. */
    int64_t since_ns; /* The cluster has been short of such nodes since then. */
    mst_sym type;     /* This is its instance type, if it has that label. */
};

struct mst_growth {
    MST_VEC(struct mst_lost_node) lost; /* These await a replacement. The oldest comes first. */
    struct mst_map replacements;  /* It maps a node to the time of the loss, or to 0 if unknown. */
    struct mst_map cordons;       /* It maps a cordoned node to the time since which it is so. */
    struct mst_map arrivals;      /* It maps the symbol of a node to the time at which it joined. */
    struct mst_map managed;       /* These nodes have had an autoscaler's label or taint. */
    int64_t newest_ns;            /* No node has joined later. */
    int64_t holds_ns, leaders_ns; /* The next reviews are due then. */
    bool has_leaders;             /* Some leader may be waiting for room for its followers. */
};

/* This is what the present nodes mean to the largest missing member of a gang. */
struct mst_prospects {
    int64_t arrived_ns; /* The last node that may have been bought for it came then, or 0. */
    bool grows;         /* An autoscaler seems to manage such nodes. */
    bool enlarged;      /* Such a node was added while the gang waited. */
    int64_t behind_ns;  /* Until then, its leader yields to one that has started there alone. */
};
struct mst_prospects mst_prospects_of(struct mst_engine *engine, const struct mst_waiter *w);

/* Returns whether the node joined while the gang waited, and replaced no other. */
bool mst_node_is_added(const struct mst_engine *engine, const struct mst_waiter *w, uint32_t row);
/* Returns whether the gang may keep the node without a sign of an autoscaler. */
bool mst_node_is_new(const struct mst_engine *engine, const struct mst_waiter *w, uint32_t row);

static inline bool mst_waiter_keeps_new_only(const struct mst_waiter *w)
{
    return w->arriving_ns && w->new_only;
}

/* Returns whether it is a gang that autoscalers see, and that only lacks capacity. */
bool mst_waiter_asks(const struct mst_engine *engine, const struct mst_waiter *w);
/* Begins and ends the holds of new nodes, and lets leaders go first. It precedes the plans. */
void mst_growth_poll(struct mst_engine *engine);
/* Continues the hold of new nodes that a restored reservation stands for. */
void mst_growth_restore(struct mst_engine *engine, struct mst_waiter *w, bool new_only);

/* ---- lone_leaders.c ---- */

/* Nodes that join together, and pods that end together, get this long to make room for all. */
#define MST_LEADER_PAUSE_NS (10 * MST_NS_PER_S)

struct mst_leader_view mst_waiter_leader(const struct mst_engine *engine,
                                         const struct mst_waiter *w);
/* Lets at most one gang start without its followers. Returns when to look again, or INT64_MAX. */
int64_t mst_leaders_review(struct mst_engine *engine);

#endif
