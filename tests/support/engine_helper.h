/*
 * engine_helper.h - an engine and a host for it that plays API server: objects from manifests in,
 * effects out as lines of text.
 *
 *     struct host *h = host_new(false);
 *     host_apply(h, "kind: Node ...");
 *     host_run(h);
 *     t_ok(t, host_saw(h, "bind default/a n1"));
 *     host_free(h);
 *
 * Objects are decoded, defaulted and admitted as the API server does; anything wrong with them ends
 * the program. Binds are answered as `h->binds` says, evictions as `h->evictions` says: a victim is
 * marked and being deleted then, host_remove ends it. Everything lives as long as the host.
 *
 * Calls to extenders go to `h->extend`.
 *
 * Lines:  try default/a #1            try default/g #2: default/a default/b
 *         call http://x/filter default/a: n1 n2
 *         call http://x/preempt default/a: n1(b c) n2()
 *         bind default/a n1           pod default/a Unschedulable: TEXT nominated [n1]
 *         group default/g True Scheduled:                 event default/a FailedScheduling: NOTE
 */
#ifndef MST_ENGINE_HELPER_H
#define MST_ENGINE_HELPER_H

#include <stdio.h>

#include "api/api.h"
#include "codec/yaml.h"
#include "engine/engine.h"
#include "explain/explain.h"
#include "plugins/registry.h"

#define HOST_SECOND INT64_C(1000000000)

enum host_binds { HOST_BINDS_WORK, HOST_BINDS_FAIL, HOST_BINDS_HANG };

struct host {
    struct mst_registry registry;
    struct mst_config config;
    struct mst_syms *syms;
    struct mst_engine *engine;
    struct mst_effects out;
    struct mst_arena arena;
    struct mst_diags diags;
    struct mst_api api;
    struct mst_map objects; /* "Kind ns/name" -> struct mst_object * */
    int64_t now;
    enum host_binds binds, evictions;
    /*
     * Plays the extenders: the body of the response, "!" and what went wrong, or NULL: no answer
     * yet (host_answer_call gives it).
     */
    const char *(*extend)(struct host *h, const struct mst_effect *e);
    void *extend_ctx;
    void (*write)(struct host *h, const struct mst_effect *e); /* NULL: writes get no answer */
    struct mst_buf log;                                        /* what was seen since host_forget */
    struct mst_effect last_bind;                               /* texts in arena */
    uint64_t last_eviction;                                    /* id */
    const char *protected_pod; /* Its deletion and the rehearsal of that are refused. */
    bool rehearsals_hang;      /* Probes always do. */
    uint64_t last_rehearsal;   /* id; also of a probe */
    uint64_t last_tracking;    /* id; the test answers these itself */
    uint64_t uids;
    bool unchecked;                /* no mst_engine_check after each event: for large clusters */
    bool live, rehearses;          /* for host_start */
    struct mst_stats *stats;       /* for host_start; NULL: the engine counts nothing */
    const struct mst_marks *marks; /* likewise; NULL: it marks nothing */
};

void host_die(struct host *h, const char *what);

void host_start(struct host *h);

/* `config`: KubeSchedulerConfiguration, NULL: the default one. `gates`: "A=true", NULL: none. */
struct host *host_with(bool upstream, const char *config, const char *gates);

struct host *host_new(bool upstream);

void host_free(struct host *h);

/* ---- objects in ---- */

struct mst_str host_key(struct host *h, mst_kind kind, struct mst_str ns, struct mst_str name);

void host_send(struct host *h, mst_event_kind kind, const struct mst_object *object);

/* Classes "p7" of value 7; "never" of value 0 and "never7" of value 7 with that policy. */
bool host_class(void *ctx, struct mst_str name, struct mst_class_ref *out);

/* An object without a uid keeps that of its namesake, or gets a new one. */
bool host_object(void *ctx, struct mst_object *object);

/* Adds or updates the objects of a text. */
void host_apply(struct host *h, const char *yaml);

/* The object as it is served. It may be changed and sent again with host_update. */
struct mst_object *host_get(struct host *h, mst_kind kind, const char *name);

void host_update(struct host *h, mst_kind kind, const char *name);

void host_remove(struct host *h, mst_kind kind, const char *name);

/* Starts the deletion: deletionTimestamp is set. */
void host_delete(struct host *h, const char *pod);

/* ---- effects out ---- */

void host_print_victims(struct host *h, const struct mst_ext_victims *v);

void host_print(struct host *h, const struct mst_effect *e);

void host_answer(struct host *h, uint64_t effect_id, const char *failure);

/* The one condition that the scheduler writes, as the server keeps it. */
mst_conditions host_conditions(struct host *h, const struct mst_condition *c);

/* What the API server does on a binding: sets the node, clears the nomination. */
void host_bind(struct host *h, const char *pod, const char *node);

/* A status patch, and the update that the watch then brings. */
void host_patch(struct host *h, const struct mst_effect *e);

/* What an extender says: a body, or "!" and why there is none. */
void host_answer_call(struct host *h, uint64_t effect_id, const char *says);

/* An eviction that works: the condition, then the deletion begins. */
void host_evict(struct host *h, const struct mst_effect *e);

void host_call(struct host *h, const struct mst_effect *e);

void host_carry_out(struct host *h, const struct mst_effect *e);

/* One step. Its effects go to the log and are carried out. */
bool host_step(struct host *h);
/* Logs and carries out the effects in h->out. */
void host_take_effects(struct host *h);

enum { HOST_STEPS_MAX = 1000 };

/* Until there is nothing to do at this time. */
void host_run(struct host *h);

/* Lets time pass, stopping wherever the engine wants to be called. */
void host_wait(struct host *h, int64_t seconds);

/* A new engine that lists all objects. */
void host_restart(struct host *h);

/* How often the text occurs in the log. */
int host_count(struct host *h, const char *text);

void host_forget(struct host *h);

/* True if the line was seen, or one that begins with it when it ends in "*". */
bool host_saw(struct host *h, const char *line);

struct mst_str host_log(struct host *h);

uint32_t host_pod(struct host *h, const char *pod);

uint32_t host_group(struct host *h, const char *group);

mst_store host_store(struct host *h, const char *pod, bool *ret_gated);

/* ---- short manifests ---- */

/* `more` is appended to the spec, as flow YAML: ", unschedulable: true". */
void host_node(struct host *h, const char *name, const char *allocatable, const char *more);

struct host_pod_spec {
    const char *name, *cpu, *group, *more; /* more: appended to the spec, flow YAML */
    const char *status, *uid;
    int priority;
};

void host_add(struct host *h, struct host_pod_spec s);

/* min_count 0: a basic group. */
void host_gang(struct host *h, const char *name, int min_count, const char *more);

#endif
