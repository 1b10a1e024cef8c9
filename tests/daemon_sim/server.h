/*
 * server.h - the model API server: routes (server.c), lists and watches (server_watch.c), writes
 * (server_write.c). It answers in JSON, and fails the seed on a request that it does not know.
 *
 * Source: kubernetes v1.37 pkg/registry/core/pod/storage.
 */
#ifndef MST_DAEMON_SIM_SERVER_H
#define MST_DAEMON_SIM_SERVER_H

#include "network.h"
#include "store.h"

void server_init(void);
void server_done(void);

void server_handle(struct exchange *x);
/* Responds with a Status object. */
void server_refuse(struct exchange *x, int code, const char *reason, const char *message);
struct mst_str server_api_version(mst_kind kind);

/* Lists or watches all namespaces. */
void server_read(struct exchange *x, mst_kind kind);
/* Sends a new version to the watches. */
void server_notify(const struct version *version);

/* `subresource` is empty for the object itself. */
void server_write(struct exchange *x, struct object *object, struct mst_str subresource);
/* Deletes a pod: at once unless a kubelet has to stop it first, or it has a finalizer. */
void server_delete_pod(struct object *pod);
/* Ends the deletion of a pod that has only waited for its finalizer. */
void server_reap_pod(struct object *pod);

#endif
