/*
 * loop.h - virtual time: the event loops of the instances' threads, and the world's own timers.
 *
 * Invariants: each loop runs its events in order. Among loops that have something due, the seed
 *             chooses. Reading the clock takes time, so that an instance's turns end.
 */
#ifndef MST_DAEMON_SIM_LOOP_H
#define MST_DAEMON_SIM_LOOP_H

#include "sim.h"

typedef void loop_action(void *ctx);

/* `on_exit` is called when an instance has left its main loop. */
void loop_init(void (*on_exit)(uint32_t instance));
void loop_done(void);

/* The instance whose code is running, or NOBODY. */
uint32_t loop_instance(void);
/* Code from here on runs on the instance's main thread, or as the world for NOBODY. */
void loop_enter(uint32_t instance);

/* An action of the world. */
void loop_after(int64_t delay_ns, loop_action *action, void *ctx);
/* Runs until that time, or until the seed fails. */
void loop_run(int64_t until_ns);

/* Suspends the main thread of a running instance, and perhaps its control thread. */
void loop_suspend(uint32_t instance, int64_t until_ns, bool control_too);
void loop_signal(uint32_t instance, int number);

#endif
