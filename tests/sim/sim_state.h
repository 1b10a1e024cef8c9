/*
 * sim_state.h - one run of the simulation: the world, the engine and the requests in flight.
 */
#ifndef MST_SIM_STATE_H
#define MST_SIM_STATE_H

#include <stdarg.h>
#include <stdio.h>

#include "engine/engine.h"
#include "plugins/registry.h"
#include "sim_world.h"

#define SIM_SECOND INT64_C(1000000000)

struct sim_bind {
    uint64_t effect_id;
    int pod, node;
    uint32_t uid, cycle;
};

/* An eviction of a pod whose group goes as a whole, and what became of it. */
struct sim_part {
    int pod, group;
    uint32_t uid, group_uid, cycle;
    bool went;
};

struct sim {
    struct sim_world world;
    struct mst_registry registry;
    struct mst_config config;
    struct mst_engine *engine;
    struct mst_effects out;
    MST_VEC(struct sim_bind) binds;
    MST_VEC(struct sim_bind) evictions; /* not answered; pod and uid of the victim */
    MST_VEC(struct sim_part) parts;
    int preemptor; /* priority of what this step attempted, or INT32_MAX */
    int64_t now;
    uint64_t seed;
    bool random_ties;
    uint32_t cycles_before;    /* of the engines before this one */
    uint64_t first_attempt_id; /* of this engine, once there was one */
    uint64_t hash;             /* of every effect with its time */
    uint64_t effects;
    int64_t last_eviction_ns;
    uint64_t moves; /* effects that bind, evict or change a nomination */
    bool prying;    /* look, explain, and step in between: none of it may change a decision */
    bool trace;
    bool forbidden; /* budgets and Services cannot be listed */
    bool calm;      /* no randomness any more: the watch is prompt, every bind works */
    struct mst_rng pry;
    uint64_t skips_checked;
    bool forsaken[SIM_NODES]; /* a pod that was nominated here was bound elsewhere */
    struct mst_arena pry_arena;
    bool bound_now[SIM_PODS]; /* by the current step */
    bool failed;
    char failure[400];
};

MST_PRINTF(2, 3) static inline void sim_fail(struct sim *s, const char *format, ...)
{
    if (s->failed)
        return;
    va_list args;
    va_start(args, format);
    (void)vsnprintf(s->failure, sizeof(s->failure), format, args);
    va_end(args);
    s->failed = true;
}

#define sim_trace(s, ...) ((s)->trace ? (void)printf("# " __VA_ARGS__) : (void)0)

#endif
