/*
 * workers.h - runs independent tasks side by side, each in a forked copy of this process.
 *
 * Invariants: no worker outlives the call, or this process. The caller has no other thread.
 */
#ifndef MST_WORKERS_H
#define MST_WORKERS_H

#include "base/err.h"
#include "base/mem.h"

struct mst_tasks {
    uint32_t count; /* They start in the order of their numbers. */
    uint32_t width; /* So many run at a time. */
    /* Does a task in its worker, of which only the bytes in `out` remain. */
    void (*run)(void *ctx, uint32_t task, struct mst_buf *out);
    /* Receives those bytes in this process, in the order in which the tasks end. */
    void (*take)(void *ctx, uint32_t task, struct mst_str result);
    /* Is called several times a second, with the first task that has not ended. */
    void (*on_wait)(void *ctx, uint32_t task);
    void *ctx;
};

/* Returns how many cores this process may use. */
uint32_t mst_workers_cores(void);
/* Errors: MST_EIO if the worker of the task `ret_failed` died or could not start. */
mst_rc mst_workers_run(const struct mst_tasks *tasks, uint32_t *ret_failed, struct mst_err *err)
    MST_WARN_UNUSED;

#endif
