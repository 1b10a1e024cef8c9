/*
 * script.h - builds the worlds that follow a script instead of random operations.
 */
#ifndef MST_SIM_SCRIPT_H
#define MST_SIM_SCRIPT_H

#include "queues.h"

/* Its features only describe objects and answer writes. They configure nothing. */
struct sim_script {
    const char *name;
    void (*run)(struct sim *s);
    const char *args; /* These are arguments of GangScheduling, each with a final comma. */
    const struct sim_feature *features[4];
    bool upstream; /* The profile of a fixed scenario. */
    /* Draws further arguments. Such a script also has the profile "meek", which cannot preempt. */
    void (*configure)(struct sim *s, struct mst_buf *args);
};

/* Returns a bit for each of the script's features, as in sim_options.without. */
uint64_t sim_script_features(const struct sim_script *script);

#define SCENARIO(function) .name = #function, .run = function
enum { SIM_SCENARIO_GANG = 5 };

/* Each list of fixed scenarios ends with one that has no name. */
extern const struct sim_script sim_scenarios[], sim_hold_scenarios[], sim_eviction_scenarios[];
extern const struct sim_script sim_claim_scenarios[];
extern const struct sim_script sim_recovery, sim_border, sim_repair, sim_slow_stops, sim_deadlock;
extern const struct sim_script sim_contest, sim_hoard, sim_survival, sim_evictions, sim_turns;
extern const struct sim_script sim_returns, sim_trickle, sim_upgrade, sim_nuisance;
extern const struct sim_script sim_mishap, sim_calm, sim_line, sim_colleagues;
extern const struct sim_script sim_crash_loop, sim_relocation, sim_department, sim_slots;
extern const struct sim_script sim_covers;

/* Adds a node to the first zone. */
void sim_add_plain_node(struct sim *s, int i, int64_t cpu);
/* Returns a pod without constraints. Its queue counts only if the world has queues. */
struct sim_pod sim_shape(int group, int64_t cpu, int queue);
/* Both return the new pod. */
int sim_submit(struct sim *s, struct sim_pod shape);
int sim_start_on(struct sim *s, struct sim_pod shape, int node);
/* Submits the group SIM_SCENARIO_GANG. */
void sim_submit_gang(struct sim *s, int size, int64_t cpu);
void sim_expect_node(struct sim *s, int pod, int node);
/* Declares and returns top-level queues without amounts. The hook `list` sends them. */
struct sim_queue *sim_declare_teams(struct sim *s);
/* Deletes a running pod, which then terminates for `grace_s`. */
void sim_terminate(struct sim *s, int pod);
/* Waits, and removes each terminating pod when its grace period ends. */
void sim_pass(struct sim *s, int seconds);
/* Does the same for a long time, in which pods are removed only in its last second. */
void sim_pass_tick(struct sim *s, int seconds);
/* Returns how many pods of the group have a node and are not terminating. */
int sim_running(const struct sim_world *w, int group);
/* Likewise of the queue. */
int sim_running_in(const struct sim_world *w, int queue);

#endif
