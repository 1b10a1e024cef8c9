/*
 * queue_writes.h - effects on the objects of team queues. Nobody waits for their answers.
 */
#ifndef MST_QUEUE_WRITES_H
#define MST_QUEUE_WRITES_H

#include "context/protocol.h"

/* An object that has no row in the cluster. */
struct mst_object_name {
    mst_kind kind;
    mst_sym ns; /* MST_SYM_NONE for cluster-scoped kinds */
    struct mst_str name, uid;
};

/*
 * Writes the ConfigMap MST_QUEUE_USAGE_NAME: the argument `queues`, and the history and the last
 * valid document unless they are absent. The effect has no namespace; the driver knows it.
 */
void mst_effect_queue_usage(struct mst_engine *engine, struct mst_str history,
                            struct mst_str document);
/* A merge patch of a Queue's status. */
void mst_effect_queue_status(struct mst_engine *engine, const struct mst_object_name *queue,
                             struct mst_str json);
/* An Event of type Warning. */
void mst_effect_warning(struct mst_engine *engine, const struct mst_object_name *object,
                        const char *reason, struct mst_str note);
/* Returns the profiles' names, with spaces between them. It is empty for the default alone. */
struct mst_str mst_scheduler_names(struct mst_engine *engine);

#endif
