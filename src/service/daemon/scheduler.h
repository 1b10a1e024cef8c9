/*
 * scheduler.h - the engine on an event loop: what the API server tells goes in, what the engine
 * wants is carried out.
 *
 * Owns:       engine, feeds, writer, calls to extenders, the shadow of a dry run.
 * Invariants: nothing is attempted before everything was listed once, nor while somebody else
 *             leads; the loop is never held longer than TURN_NS by decisions; all of the engine's
 *             input comes through here, and so into the recording.
 * Not here:   the process (process.c): signals, leader election, serving.
 */
#ifndef MST_SCHEDULER_H
#define MST_SCHEDULER_H

#include "daemon/crash_note.h"
#include "daemon/feeds.h"
#include "daemon/shadow.h"
#include "metrics/pod_amounts.h"
#include "record/record.h"
#include "writer/writer.h"

struct mst_scheduler;

struct mst_scheduler_options {
    struct event_base *loop;
    struct mst_client *client; /* requests under the configured limit */
    struct mst_syms *syms;
    const struct mst_config *config; /* read, with its gates */
    const struct mst_registry *registry;
    const struct mst_log *log;
    struct mst_served_apis served;
    const char *hostname;      /* for Events */
    struct mst_str queue_list; /* as in mst_feeds_options */
    bool dry_run;
    bool random_ties;
    uint64_t seed;
    double events_qps;                       /* 0: the writer's default */
    struct mst_recorder *recorder;           /* NULL: none */
    const struct mst_crash_note *crash_note; /* NULL: none */
    void (*synced)(void *ctx);               /* everything was listed once; may be NULL */
    void (*drained)(void *ctx);    /* after mst_scheduler_drain: nothing is under way any more */
    struct mst_stats *stats;       /* where the engine counts; NULL: nowhere */
    const struct mst_marks *marks; /* where it tells what it does; NULL: nowhere */
    struct mst_observer observer;
    bool keep_amounts; /* what pods ask for, exact: mst_scheduler_amounts */
    /* After each step that did something, with how long it took; may be NULL. */
    void (*stepped)(void *ctx, struct mst_engine *engine, int64_t took_ns);
    /* After each collection of symbols, with how long it held the loop; may be NULL. */
    void (*collected)(void *ctx, int64_t took_ns);
    /* Fencing of extender calls, from any thread; may be NULL. */
    bool (*may_write)(void *ctx);
    /* A pod refers to a kind that is not served; may be NULL. */
    void (*needs_discovery)(void *ctx);
    void *ctx;
};

/* The engine's option `rehearses`. */
bool mst_scheduler_rehearses(const struct mst_config *config, bool dry_run);
/* Errors of the configuration (extenders' files, plugins that cannot be made). */
mst_rc mst_scheduler_new(const struct mst_scheduler_options *options, struct mst_scheduler **out,
                         struct mst_err *err) MST_WARN_UNUSED;
void mst_scheduler_free(struct mst_scheduler *scheduler);

/* From now on entities are attempted (once everything is listed, and lists are fresh). */
void mst_scheduler_lead(struct mst_scheduler *scheduler);
/* Applies the result of a later discovery round. */
void mst_scheduler_discovered(struct mst_scheduler *scheduler,
                              const struct mst_served_apis *served);
/* The caches have missed events: suspends attempts until everything is listed again. */
void mst_scheduler_resync(struct mst_scheduler *scheduler);
/* No further attempt; `drained` follows when what was decided is carried out. */
void mst_scheduler_drain(struct mst_scheduler *scheduler);

/* Everything was listed once. */
bool mst_scheduler_synced(const struct mst_scheduler *scheduler);
/* What it is made of; borrowed, for looking. */
struct mst_engine *mst_scheduler_engine(struct mst_scheduler *scheduler);
/*
 * For a reader of derived state. A leader first takes the turn that is due, so that only recorded
 * steps bring that state up to date. Not within a callback of the scheduler.
 */
struct mst_engine *mst_scheduler_settled_engine(struct mst_scheduler *scheduler);
/* Never NULL. */
const struct mst_feeds *mst_scheduler_feeds(const struct mst_scheduler *scheduler);
/* NULL in a dry run. */
const struct mst_writer *mst_scheduler_writer(const struct mst_scheduler *scheduler);
/* NULL but in a dry run. */
const struct mst_shadow *mst_scheduler_shadow(const struct mst_scheduler *scheduler);
/* NULL unless they are kept. */
const struct mst_pod_amounts *mst_scheduler_amounts(const struct mst_scheduler *scheduler);
/* The engine's time. */
int64_t mst_scheduler_now(const struct mst_scheduler *scheduler);

#endif
