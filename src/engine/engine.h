/*
 * engine.h - the scheduler as a pure state machine: events in, effects out.
 *
 * The host tells what happened (mst_engine_event), lets the engine work one step at a time
 * (mst_engine_step), carries out the effects and reports what became of the binds. The engine knows
 * no clock: time comes with each call and never goes back (asserted).
 *
 * Owns:       cluster, frameworks, queue, caches. Borrows: configuration, registry, symbols, log.
 * Invariants: same events and times, same effects, byte for byte; at every return of a call no node
 * is over-committed by us and a gang that this engine started has 0 or >= minCount members bound or
 * assumed, unless the world took some away.
 */
#ifndef MST_ENGINE_H
#define MST_ENGINE_H

#include "base/log.h"
#include "context/protocol.h"
#include "queue/queue.h"

struct mst_marks;
struct mst_stats;

struct mst_engine_options {
    const struct mst_config *config;
    const struct mst_registry *registry;
    struct mst_syms *syms;
    bool random_ties; /* draw ties from a generator seeded with `seed` instead of lowest name */
    uint64_t seed;
    bool live;       /* The cluster is real, so other schedulers may bind their pods at any time. */
    bool rehearses;  /* The driver answers MST_EFFECT_REHEARSAL, and paces those that repeat. */
    bool keeps_runs; /* even without a log and statistics; see run_accounts.h */
    const struct mst_log *log; /* NULL: silent */
    /* Counted in and never read by the engine (stats.h); the host's. NULL: nothing is counted. */
    struct mst_stats *stats;
    /* Told where the work is (framework/marks.h); the host's. NULL: nobody measures. */
    const struct mst_marks *marks;
    struct mst_observer observer; /* optional */
    uint64_t rules_off;           /* a developer's switch; see rules/rules.h */
};

struct mst_engine *mst_engine_new(const struct mst_engine_options *options, struct mst_err *err);
void mst_engine_free(struct mst_engine *engine);

/* ---- events ---- */

/*
 * Takes one event. Kinds that do not concern scheduling are accepted and ignored. Finished pods
 * (Succeeded, Failed) count as removed. An object of another UID than the one known is a removal
 * and an addition. Effects that follow at once come out with the next mst_engine_step or
 * mst_engine_flush.
 */
void mst_engine_event(struct mst_engine *engine, const struct mst_event *event, int64_t now_ns);

/* ---- steps ---- */

/*
 * One step: effects that events left behind, due timers, then at most one attempt.
 *
 * out      emptied first, then filled.
 * Returns  true if anything happened: call again (after answering binds, if the host can). False:
 * there is nothing to do before mst_engine_deadline or the next event.
 */
bool mst_engine_step(struct mst_engine *engine, int64_t now_ns, struct mst_effects *out);
/*
 * A step without the attempt: what is due and what events left behind. Effects as from a step. A
 * host that wants what follows from its answers to belong to the attempt that they answer flushes
 * while something is left.
 */
void mst_engine_flush(struct mst_engine *engine, int64_t now_ns, struct mst_effects *out);
/* Events left effects behind that no step or flush has handed out. */
bool mst_engine_has_left(const struct mst_engine *engine);
/* When to call again if nothing happens; INT64_MAX: never. */
int64_t mst_engine_deadline(const struct mst_engine *engine, int64_t now_ns);
/* Hashes what an attempt reads besides the objects. Returns 0 while something is in flight. */
uint64_t mst_engine_rest_stamp(const struct mst_engine *engine);
/*
 * Replaces a step of profile upstream, if its attempt would repeat a failure: the objects and the
 * stamp must be as at `since_ns`. The attempt has no Events, and leaves its patch to a flush.
 */
bool mst_engine_repeat(struct mst_engine *engine, int64_t since_ns, int64_t now_ns);
/* Calls to extenders are out: no attempt begins before they are answered. */
bool mst_engine_waits(const struct mst_engine *engine);
/* Attempts so far. */
uint32_t mst_engine_cycles(const struct mst_engine *engine);

/* ---- views, for hosts and tests ---- */

struct mst_cluster *mst_engine_cluster(struct mst_engine *engine);
struct mst_queue *mst_engine_queue(struct mst_engine *engine);
const struct mst_framework *mst_engine_framework(const struct mst_engine *engine, uint32_t profile);
/* Recomputes and asserts every invariant. O(everything). */
void mst_engine_check(struct mst_engine *engine);

#endif
