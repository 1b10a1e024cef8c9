/*
 * gangs.h - the model of a gang's members that status, doctor, simulate and the web view print.
 *
 * It applies api/members.h to API objects, as cluster/members.h does to the rows that explain
 * reads. A command decides only which group a pod belongs to.
 */
#ifndef MST_GANGS_H
#define MST_GANGS_H

#include "api/members.h"
#include "base/map.h"
#include "sim/apiserver.h"

/* What all gangs of one input share. Set the first two fields, then add the nodes. */
struct mst_gangs {
    const struct mst_syms *syms;
    struct mst_arena *arena;
    struct mst_map nodes;
    bool knows_nodes; /* an input without any says nothing about them, so no member is lost */
};
/* Ignores other kinds. */
void mst_gangs_add_node(struct mst_gangs *gangs, const struct mst_object *object, bool exists);
void mst_gangs_add_served_nodes(struct mst_gangs *gangs, const struct mst_apiserver *server);
void mst_gangs_done(struct mst_gangs *gangs);
/* Of any pod, in a group or not. */
mst_pod_state mst_gangs_state_of(const struct mst_gangs *gangs, const struct mst_pod *pod);

/* Zero-initialised is empty. It borrows the pods. */
struct mst_gang {
    uint32_t in[MST_STATE_COUNT];
    uint32_t running;   /* live ones in phase Running */
    uint32_t credited;  /* succeeded ones that count; see mst_gang_credit */
    uint32_t due, held; /* see mst_listed_group */
    const struct mst_pod *newest;
    struct mst_gang_success *successes;
};
/* Returns the pod's state. `ended_s`: when it finished, or 0 if that is not known. */
mst_pod_state mst_gang_add(struct mst_gangs *gangs, struct mst_gang *gang,
                           const struct mst_pod *pod, int64_t ended_s);
/* Sets `credited`, after the last pod of a PodGroup has been added. */
void mst_gang_credit(const struct mst_gangs *gangs, struct mst_gang *gang, struct mst_time created,
                     int64_t minimum);
/* Adds the counts of a child to those of its CompositePodGroup. */
void mst_gang_merge(struct mst_gang *parent, const struct mst_gang *child);

static inline uint32_t mst_gang_pending(const struct mst_gang *gang)
{
    return gang->in[MST_STATE_PENDING] + gang->in[MST_STATE_GATED];
}
static inline uint32_t mst_gang_present(const struct mst_gang *gang)
{
    return mst_gang_pending(gang) + gang->in[MST_STATE_LIVE];
}
static inline uint32_t mst_gang_finished(const struct mst_gang *gang)
{
    return gang->in[MST_STATE_SUCCEEDED] + gang->in[MST_STATE_FAILED];
}
/* mst_with_absent for this gang. */
static inline struct mst_str mst_gang_with_absent(const struct mst_gang *gang, struct mst_str text,
                                                  struct mst_arena *arena)
{
    return mst_with_absent(text, gang->in[MST_STATE_TERMINATING], gang->in[MST_STATE_LOST], arena);
}

#endif
