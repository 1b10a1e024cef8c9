/*
 * run.h - a scenario from its first moment to its last: the engine, the API server and the clock.
 *
 * Owns:       engine, API server, clock. Borrows scenario, configuration, log.
 * Ends:       when nothing more can change; at `until_ns`; or when an entity was attempted
 *             `attempts_max` times. "Nothing can change" means: nothing of the scenario is to come
 *             and every entity that waits has failed since the last change of the cluster.
 */
#ifndef MST_RUN_H
#define MST_RUN_H

#include "explain/explain.h"
#include "record/effect_lines.h"
#include "record/record.h"
#include "remedy/endings.h"
#include "sim/apiserver.h"
#include "sim/use.h"

struct mst_run;

struct mst_run_options {
    struct mst_scenario *scenario;
    const struct mst_config *config;
    const struct mst_registry *registry;
    const struct mst_log *log;
    bool random_ties;
    uint64_t seed;
    int64_t until_ns;      /* since the start; MST_NEVER: no limit */
    uint32_t attempts_max; /* of one entity; 0: no limit */
    bool ends_at_once;     /* deleted pods go without their grace period */
    bool moves_nothing;    /* consolidation begins no move */
    bool forecasts;        /* The engine takes over as a new leader would (forecast/starts.h). */
    bool tries_all;        /* Jobs that the cluster's scheduler has set aside are tried too. */
    bool times_steps;      /* It measures each step; no decision depends on that. */
    bool skips_repeats;    /* See mst_engine_repeat; nothing may record or show the attempts. */
    bool attempts_soft;    /* the limit counts only once nothing more can change */
    /*
     * Also go on when every waiting entity has failed since the last change: for output that shows
     * each retry. Needs attempts_max.
     */
    bool retry_unchanged;
    uint64_t rules_off;            /* See rules/rules.h. */
    struct mst_recorder *recorder; /* NULL: none */
    /*
     * Sends a call to an extender, with its body. True: `ret_text` is the response's body; false:
     * it is why there is none. Must be there when the configuration has extenders.
     */
    bool (*send)(void *ctx, const struct mst_extender_call *call, struct mst_str url,
                 struct mst_str body, struct mst_buf *ret_text);
    void *send_ctx;
    /* Each effect with its virtual time since the start, after it was carried out; may be NULL. */
    void (*on_effect)(void *ctx, const struct mst_effect *effect, int64_t at_ns,
                      struct mst_str error);
    void (*on_progress)(void *ctx, const struct mst_run *run); /* now and then; may be NULL */
    /* Before time passes, if the cluster changed since the last call; may be NULL. */
    void (*on_change)(void *ctx, const struct mst_run *run);
    void *ctx;
};

typedef enum { MST_RUN_SETTLED, MST_RUN_UNTIL, MST_RUN_ATTEMPTS } mst_run_end;

struct mst_run_entity {
    uint32_t attempts;
    uint64_t change_seen; /* the API server's change_count at its last attempt */
};

struct mst_run {
    struct mst_run_options options;
    struct mst_clock clock;
    struct mst_apiserver server;
    struct mst_engine *engine;
    struct mst_sim_spending *spending; /* spending.h; NULL without allocations */
    const void *tree_seen;             /* the team queues at the last look */
    uint32_t renewal_binds;            /* bind_count, plus 1, at a renewal after all else */
    struct mst_effects effects;
    struct mst_map entities; /* "PodGroup/ns/name" -> index */
    MST_VEC(struct mst_run_entity) entity_list;
    MST_VEC(uint32_t) unused_entities; /* of objects of the feed that are gone */
    uint32_t attempt_count, bind_count, bind_failed_count;
    uint64_t step_count;
    int64_t attempt_ns;   /* when the last attempt began */
    uint64_t change_seen; /* change_count when change_ns was taken */
    int64_t change_ns;    /* when the world last changed */
    uint64_t rest_stamp;  /* It covers the objects and the engine, and is as at `rest_ns`. */
    int64_t rest_ns;
    uint32_t expiries;
    bool halted;           /* A callback sets this to end the run after the present step. */
    bool attempts_reached; /* an entity has had its last attempt */
    bool snapshot;         /* the input has no later arrivals, ends or deletions */
    bool pauses;           /* A callback sets this for a stop that leaves no trace on the run. */
    uint32_t cycle;        /* of the last attempt */
    struct mst_leftovers leftovers; /* when the run was over */
    int64_t end_ns;
    struct mst_uses uses; /* of the nodes, over time */
    uint64_t uses_change; /* change_count when they were taken */
    mst_run_end end;
    int64_t longest_step_ns; /* It is the engine's CPU time, and needs options.times_steps. */
    /* A command that lists jobs sets this, so that its explanations share one budget. */
    bool limits_remedies;
    mst_held_detail held_detail;     /* what the command prints of held capacity */
    int64_t remedy_steps;            /* All explanations so far took this many. */
    mst_jobs_ahead ahead;            /* See catalog.h. The caller of mst_run_explain may set it. */
    struct mst_proposing proposing;  /* likewise */
    struct mst_wait_outlook outlook; /* likewise */
    struct mst_endings endings;
    const struct mst_node_survey *survey;
    struct mst_arena survey_arena;
    uint64_t endings_stamp; /* the state in which the endings and the survey were found */
    struct {
        struct mst_held_survey survey;
        struct mst_arena arena;
        uint64_t stamp;
    } held;
};

mst_rc mst_run_init(struct mst_run *run, const struct mst_run_options *options, struct mst_err *err)
    MST_WARN_UNUSED;
/* Only what is there from the start, no attempt: for looking at a snapshot as it is. */
void mst_run_load(struct mst_run *run);
void mst_run_go(struct mst_run *run);
/* Returns whether a snapshot has reservations, time limits or maintenance, which no run awaits. */
bool mst_run_skips_timers(const struct mst_run *run);
void mst_run_done(struct mst_run *run);
/* Written pods are all new, so a look at the start outlasts the waits that only new pods have. */
bool mst_run_waits_briefly(const struct mst_run *run);
/*
 * mst_explain, mst_explain_scores and mst_explain_preempt at the present time, with the calls to
 * extenders that they need carried out. Nothing of it is recorded.
 */
void mst_run_explain(struct mst_run *run, struct mst_ref entity, struct mst_arena *arena,
                     struct mst_explanation *out);
void mst_run_explain_cause(struct mst_run *run, struct mst_ref entity, struct mst_arena *arena,
                           struct mst_explanation *out);
void mst_run_explain_scores(struct mst_run *run, uint32_t pod, bool all, struct mst_arena *arena,
                            struct mst_pod_answer *out);
void mst_run_explain_preempt(struct mst_run *run, struct mst_ref entity, struct mst_arena *arena,
                             struct mst_preempt_answer *out);
/* The result is valid until the run changes. No preview may be open. */
const struct mst_endings *mst_run_endings(struct mst_run *run);
/* The survey lasts until the run changes. */
const struct mst_held_survey *mst_run_held(struct mst_run *run);
/* Returns the first profile's levels of compact placement, or NULL if it has none. */
const struct mst_levels *mst_run_levels(const struct mst_run *run);
/* Virtual time since the start, without the ticks that keep events apart. */
int64_t mst_run_elapsed(const struct mst_run *run);

#endif
