/*
 * mirror.h - keeps the objects of a snapshot current, with one watch per list.
 *
 * Owns:       one reflector per list, and the JSON of every object. Borrows loop and client.
 * Invariants: an expired watch lists only its own kind again. Any other failure, and an API that
 *             becomes available, ends all watches: only a new snapshot can report those.
 * Not here:   what the objects mean; none is decoded, so no symbol table grows.
 */
#ifndef MST_MIRROR_H
#define MST_MIRROR_H

#include "watch/snapshot.h"

struct mst_mirror;

/* Copies what it needs from a snapshot that has been listed, and watches from its versions. */
struct mst_mirror *mst_mirror_new(struct event_base *loop, struct mst_client *client,
                                  const struct mst_snapshot *listed);
void mst_mirror_free(struct mst_mirror *mirror);

/* False once the watches have ended. */
bool mst_mirror_is_current(const struct mst_mirror *mirror);
/* The resource whose watch ended them with 403 Forbidden ("pods"), or NULL. */
const char *mst_mirror_refused(const struct mst_mirror *mirror);
/* A resource that is behind until its watch is retried after 429 Too Many Requests, or NULL. */
const char *mst_mirror_throttled(struct mst_mirror *mirror);
/* What a list would return now, in the same order. The caller frees it. O(bytes). */
struct mst_snapshot *mst_mirror_snapshot(const struct mst_mirror *mirror);

#endif
