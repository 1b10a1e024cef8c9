/*
 * sim.h - the daemon's simulation: the state of one seed, which all its parts share.
 *
 * Two instances of `muster scheduler`, from daemon/process.c down to client/client_transfer.c, run
 * in one thread against a model API server. What lies below them is replaced when the program is
 * linked: libevent, clocks and threads (loop.c), libcurl (curl.c), the heap's blocks (heap.c).
 * Those interfaces have no context argument, so the state is global.
 *
 * Invariants: everything that happens follows from the seed.
 */
#ifndef MST_DAEMON_SIM_H
#define MST_DAEMON_SIM_H

#include "base/mem.h"
#include "base/rng.h"

#define MS MST_NS_PER_MS
#define SECOND MST_NS_PER_S
#define EPOCH_S INT64_C(1800000000) /* the wall clock when `now_ns` is 0 */

/* The defaults of leader election. */
#define LEASE_NS (15 * SECOND)
#define RENEW_DEADLINE_NS (10 * SECOND)
#define RETRY_NS (2 * SECOND)

enum { INSTANCES = 2, NOBODY = INSTANCES };

/* What is counted. A long run must have seen each. */
#define SIM_COUNTS(X)                                                                              \
    X(DELAY, "delayed requests and responses")                                                     \
    X(LOST_REQUEST, "lost requests")                                                               \
    X(LOST_ANSWER, "lost responses")                                                               \
    X(LAG, "lagging watches")                                                                      \
    X(CUT, "cut watches")                                                                          \
    X(409, "injected 409")                                                                         \
    X(410, "410 after compaction")                                                                 \
    X(429, "injected 429")                                                                         \
    X(500, "injected 500")                                                                         \
    X(NO_DELETION, "lasting refusals of deletions")                                                \
    X(NO_BINDING, "lasting refusals of bindings")                                                  \
    X(NO_POD_STATUS, "lasting refusals of pod status")                                             \
    X(NO_GROUP_STATUS, "lasting refusals of group status")                                         \
    X(NO_CLAIM, "lasting refusals of writes to claims")                                            \
    X(NO_EVENT, "lasting refusals of Events")                                                      \
    X(NO_USAGE, "lasting refusals of the queues' usage")                                           \
    X(OUTAGE, "network outages")                                                                   \
    X(STALL, "stalls of the main loop")                                                            \
    X(PAUSE, "pauses")                                                                             \
    X(LONG_PAUSE, "pauses of a leader beyond a takeover")                                          \
    X(KILL, "kills")                                                                               \
    X(SIGTERM, "SIGTERMs")                                                                         \
    X(LEASE_LOST, "exits after a lost Lease")                                                      \
    X(TAKEOVER, "takeovers of an expired Lease")                                                   \
    X(HANDOVER, "takeovers of a released Lease")                                                   \
    X(MID_GANG, "takeovers with a partly bound gang")                                              \
    X(COLLECTION, "symbol collections")                                                            \
    X(FREED, "symbols freed")                                                                      \
    X(BINDING, "bindings")                                                                         \
    X(ALLOCATION, "claims allocated")                                                              \
    X(EVICTION, "evictions")                                                                       \
    X(REHEARSAL, "rehearsed deletions")                                                            \
    X(RECLAIM, "evictions for another team queue")                                                 \
    X(STRANGER, "writes that give a UID for a job of another namespace")                           \
    X(HIDDEN_REFUSAL, "writes that report a refusal in another namespace")                         \
    X(QUEUES_EDIT, "edits of the team queues")                                                     \
    X(NATIVE_GANG, "native gangs started")                                                         \
    X(FOREIGN_GANG, "foreign gangs started")                                                       \
    X(REMOVAL, "finalizers removed")                                                               \
    X(EXCUSED, "evictions of untracked pods")                                                      \
    X(FALLBACK, "evictions after a refused removal")                                               \
    X(RESTORATION, "finalizers restored")                                                          \
    X(HEIR_RESTORATION, "finalizers restored by a later leader")                                   \
    X(MEEK_RESTORATION, "finalizers restored by a leader that evicts nothing")                     \
    X(STALE_RESTORATION, "finalizers restored after the mark was reset")                           \
    X(CONFLICT_REMOVAL, "removals that conflict with a running pod")                               \
    X(LATE_REMOVAL, "removals that come after the end of the pod")                                 \
    X(LATE_RESTORATION, "restorations that come after its end or deletion")                        \
    X(REFUSED_REMOVAL, "removals that a policy refuses")                                           \
    X(REFUSED_DELETION, "deletions that a policy refuses")                                         \
    X(REFUSED_RESTORATION, "restorations that a policy refuses")                                   \
    X(LOST_REMOVAL, "lost removals, or their responses")                                           \
    X(LOST_DELETION, "lost deletions of untracked pods, or their responses")                       \
    X(LOST_RESTORATION, "lost restorations, or their responses")                                   \
    X(KILL_BETWEEN, "kills between removal and deletion")                                          \
    X(SIGTERM_BETWEEN, "SIGTERMs between removal and deletion")                                    \
    X(PAUSE_BETWEEN, "pauses between removal and deletion")                                        \
    X(LEASE_LOST_BETWEEN, "lost Leases between removal and deletion")                              \
    X(UNTRACKED_SUCCESS, "successes of untracked pods, whose work runs again")                     \
    X(UNTRACKED_CRASH, "crashes of untracked pods")                                                \
    X(RESTORED_SUCCESS, "successes after a restoration")                                           \
    X(SUSPENSION, "suspensions of Jobs")                                                           \
    X(HELD, "replacements that must wait")

#define X(id, text) COUNT_##id,
typedef enum { SIM_COUNTS(X) COUNTS } sim_count;
#undef X

struct sim {
    struct mst_rng rng;
    int64_t now_ns;
    bool faulty;            /* faults are being injected */
    bool has_queues;        /* see queues.h */
    bool has_refusal;       /* see refusals.h */
    bool has_jobs;          /* Jobs are served, and own most pods (job_controller.h). */
    bool has_meek_instance; /* The second instance has `evictions: []`. */
    bool logs_jobs;         /* The log of decisions is on, which adds requests. */
    bool verbose;           /* the trace is printed */
    uint64_t hash;          /* of the trace */
    struct mst_arena arena; /* of the world, until the seed ends */
    char failure[512];      /* the first one; empty: none */
    uint64_t counts[COUNTS];
};

extern struct sim sim;

/* Uniform in [low, high]. */
int64_t sim_between(int64_t low, int64_t high);
bool sim_chance(int64_t percent);
/* Adds a line to the trace. */
void sim_trace(const char *format, ...) MST_PRINTF(1, 2);
/* Ends the seed as failed. */
void sim_fail(const char *format, ...) MST_PRINTF(1, 2);
/* Text in the arena. Single quotes in the result become double quotes. */
struct mst_str sim_json(const char *format, ...) MST_PRINTF(1, 2);
/* The wall clock as a timestamp of the API, now or after a while. */
const char *sim_timestamp(void);
const char *sim_timestamp_in(int64_t ns);

#endif
