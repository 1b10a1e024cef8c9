/*
 * reflector.h - the objects of one resource, followed: listed, watched, listed again when the watch
 * cannot go on, told as changes.
 *
 * Owns:       the key, UID and resourceVersion of every object there is (for the difference after
 *             a new list), the request under way, backoff.
 * Invariants: what was told, applied in order, is the state of the server at one of its versions,
 *             but while a list is under way, whose items are told as they come (each object is at
 *             one of its versions then, and never at an older one than before, unless the server
 *             has lost its newest versions); a new list tells what differs and no more; nothing is
 *             told twice for one version.
 * Source:     kubernetes v1.37 client-go tools/cache (reflector.go).
 */
#ifndef MST_REFLECTOR_H
#define MST_REFLECTOR_H

#include "api/api.h"
#include "api/availability.h"
#include "client/client.h"

struct mst_reflector;

struct mst_reflector_options {
    struct event_base *loop;
    struct mst_client *client;
    struct mst_api *api; /* gates and symbols; its arena and diags are replaced per object */
    const struct mst_log *log;
    mst_kind kind;
    const char *path;       /* "/api/v1/pods" */
    const char *query;      /* further parameters, "fieldSelector=..."; NULL: none */
    bool protobuf;          /* ask for protobuf first; JSON is understood all the same */
    bool optional;          /* a 404 counts as synced and keeps known objects; retried slowly */
    bool watch_list;        /* stream the first list (sendInitialEvents); falls back to pages */
    uint32_t page;          /* objects per page of a list; 0: 500 */
    int64_t backoff_min_ms; /* 0: 800 */
    int64_t backoff_max_ms; /* 0: 30,000 */
    uint64_t seed;          /* of the jitter */
    /*
     * An object is new or changed. Borrowed for the call, decoded and defaulted. `old` bytes are
     * not kept: who needs them keeps the object.
     */
    void (*set)(void *ctx, const struct mst_object *object);
    /* An object is gone; kind, namespace, name and UID are filled in, the rest is not. */
    void (*gone)(void *ctx, const struct mst_object *object);
    /*
     * In place of `set` and `gone`, for any resource: the object as it came, or NULL if it is gone.
     * Nothing is decoded, so `kind` and the symbols of `api` are not needed. May be NULL.
     */
    void (*document)(void *ctx, struct mst_str ns, struct mst_str name,
                     const struct mst_value *tape);
    /* A request failed with this HTTP status, or without an answer (0). May be NULL. */
    void (*failed)(void *ctx, int64_t status);
    /* A list or watch has failed, and the next try has to wait. May be NULL. */
    void (*refused)(void *ctx, const char *problem);
    /* The server has accepted a watch that continues a complete list. May be NULL. */
    void (*watching)(void *ctx);
    /* The first list is told whole, or an optional resource is not served. Once. May be NULL. */
    void (*synced)(void *ctx);
    /*
     * What a request has shown, before `synced` and perhaps repeatedly: a complete list, an absent
     * resource, a 403, or a first list that keeps failing. Requests go on. May be NULL.
     */
    void (*availability)(void *ctx, mst_api_state state);
    void *ctx;
};

/* Starts with the loop. Bad objects cost themselves: logged with their name, then left out. */
struct mst_reflector *mst_reflector_new(const struct mst_reflector_options *options);
void mst_reflector_free(struct mst_reflector *reflector);
/*
 * Before the loop runs: takes the next page of a list that the caller has already. After the last
 * page the reflector begins with a watch.
 *
 * Errors   MST_EDECODE, MST_ELIMIT: the page is no list with a resourceVersion.
 */
mst_rc mst_reflector_preload(struct mst_reflector *reflector, struct mst_str page,
                             struct mst_err *err) MST_WARN_UNUSED;

/* Has `synced` been told? It stays true. */
bool mst_reflector_has_synced(const struct mst_reflector *reflector);
/* Is the resource served? Known once synced; an optional one may come and go. */
bool mst_reflector_served(const struct mst_reflector *reflector);
/* Objects known now. */
uint32_t mst_reflector_count(const struct mst_reflector *reflector);

struct mst_reflector_health {
    bool forbidden; /* a 403 since the last complete list */
    bool relisting; /* mst_reflector_relist has not finished */
    bool watching;  /* a watch request is in flight */
};
/* The current state, for readiness and for deciding whether the cache can be trusted. */
struct mst_reflector_health mst_reflector_health_of(const struct mst_reflector *reflector);
/* Abandons the request in flight and lists the newest state. Not from the reflector's callbacks. */
void mst_reflector_relist(struct mst_reflector *reflector);
/* Applies a discovery result: the resource is served at `path`, or not at all (NULL). */
void mst_reflector_discovered(struct mst_reflector *reflector, const char *path);

/* Since the start. `lists` counts pages, `watches` initial streams too; bytes are of bodies. */
struct mst_reflector_stats {
    uint64_t lists, watches, events, bookmarks, bytes, bad_objects;
};
struct mst_reflector_stats mst_reflector_stats_of(const struct mst_reflector *reflector);

#endif
