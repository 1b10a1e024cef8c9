/*
 * snapshot.h - the objects of a cluster that scheduling depends on, listed once.
 *
 * Owns:       the answers of the server, the requests under way. Borrows loop and client.
 * Invariants: `done` is told once, from the loop, never from within mst_snapshot_new; each kind is
 *             whole and of one resourceVersion, but two kinds may be of different moments: a pod
 *             may name a node that is not there yet.
 * Not here:   what the objects mean; where the server is.
 */
#ifndef MST_SNAPSHOT_H
#define MST_SNAPSHOT_H

#include "client/client.h"

struct mst_kind_info;
struct mst_snapshot;

/* One page of a list, as the server answered: a typed list in JSON. */
struct mst_snapshot_document {
    struct mst_str label; /* "cluster/pods", "cluster/pods#2" */
    struct mst_str text;
};

struct mst_snapshot_options {
    struct event_base *loop;
    struct mst_client *client;
    /* Further kinds to list, by group, plural and versions. Borrowed until `done`. */
    const struct mst_kind_info *extra;
    uint32_t extra_count;
    uint32_t quiet_count; /* so many of them, from the first, get no note if they are forbidden */
    /* For a reader with few rights: only pods are required, and nodes are not listed. */
    bool confined;
    bool wants_nodes;  /* With `confined`: they are listed after all, if that is allowed. */
    struct mst_str ns; /* With `confined`: the one namespace to list; absent: all. Borrowed. */
    /* With `confined`: the kinds that it rejects are not asked for, and count as forbidden. */
    bool (*needs)(const struct mst_kind_info *info); /* may be NULL */
    int64_t retry_min_ms; /* before a question is asked again; doubled each time; 0: 500 */
    /*
     * Everything is there, or `err` says why not. What was not listed since it is not served or
     * not allowed, and can be done without, is in the notes.
     */
    void (*done)(void *ctx, const struct mst_err *err);
    void (*progress)(void *ctx); /* another page is there; may be NULL */
    void *ctx;
};

struct mst_snapshot *mst_snapshot_new(const struct mst_snapshot_options *options);
void mst_snapshot_free(struct mst_snapshot *snapshot);

/* Nodes first, groups and priority classes last; pages in order. Valid while the snapshot is. */
const struct mst_snapshot_document *mst_snapshot_documents(const struct mst_snapshot *snapshot,
                                                           uint32_t *ret_count);
/* What people should know about what is missing; one line each. */
const struct mst_str *mst_snapshot_notes(const struct mst_snapshot *snapshot, uint32_t *ret_count);

/* What was asked for, and which of the documents answered it. */
struct mst_snapshot_list {
    const struct mst_kind_info *info;
    const char *version; /* NULL: not served, forbidden or failing */
    const char *failing; /* the entry of info->versions that got server errors, or NULL */
    uint32_t first, count;
};
/* In the order of the documents. Those after the last list's say which APIs are unavailable. */
const struct mst_snapshot_list *mst_snapshot_lists(const struct mst_snapshot *snapshot,
                                                   uint32_t *ret_count);
/* Appends the path of a kind's objects in all namespaces. */
void mst_snapshot_path(const struct mst_kind_info *info, const char *version, struct mst_buf *out);

/* A snapshot that lists nothing, and holds copies of what is added to it. */
struct mst_snapshot *mst_snapshot_new_empty(void);
void mst_snapshot_add(struct mst_snapshot *snapshot, struct mst_snapshot_document document);
/* Likewise, for page `index` of a list, from 0. */
void mst_snapshot_add_page(struct mst_snapshot *snapshot, const char *plural, uint32_t index,
                           struct mst_str text);
void mst_snapshot_add_note(struct mst_snapshot *snapshot, struct mst_str note);

/* Returns the plural of the required kind whose refusal with 403 has ended the list, or NULL. */
const char *mst_snapshot_denied(const struct mst_snapshot *snapshot);

struct mst_snapshot_stats {
    uint64_t objects, bytes;
    uint32_t kinds_done, kinds;
};
/* How far it is, at any time; what was dropped to begin again does not count. */
struct mst_snapshot_stats mst_snapshot_stats_of(const struct mst_snapshot *snapshot);

#endif
