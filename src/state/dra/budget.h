/*
 * budget.h - bounds the work on devices, per attempt and per namespace.
 *
 * Compiling and evaluating selectors and searching for devices take steps from one budget. Work on
 * the claims of other namespaces (nominated pods, parked gangs) has a second, smaller one, so a
 * tenant cannot make another's attempt fail. Each namespace earns steps with time.
 *
 * At the default filterTimeout of 10 s, with which all three grow: a node gets 200,000 checks of a
 * device, an attempt 20 million steps, and a namespace earns 5 million steps a second. 0s removes
 * the last two. An attempt that is cut off binds and evicts nothing, clears its nominations, and is
 * repeated after 2 s, doubling up to 5 min. While a namespace has no steps, its nominated pods
 * block all free devices of their nodes. --profile upstream limits only the node, 25 times as high.
 *
 * Invariants: a remembered result (memo.c) costs nothing. Work that is cut off is not remembered,
 *             and the verdicts of that run are dropped. A preview changes no later cost.
 */
#ifndef MST_DRA_BUDGET_H
#define MST_DRA_BUDGET_H

#include "dra/devices.h"

#define MST_DEVICE_BUDGET_TEXT                                                                     \
    "device allocation exceeded the budget of one attempt; simplify the selectors and "            \
    "constraints of the claims, or raise filterTimeout"

typedef enum { MST_WORK_ATTEMPT, MST_WORK_PLAN, MST_WORK_PREVIEW } mst_work_kind;

/* An engine step begins. */
void mst_devices_begin_step(struct mst_devices *devices);
/* Work for an entity of the namespace and profile. These do not nest. */
void mst_devices_begin_work(struct mst_devices *devices, mst_work_kind kind, mst_sym ns,
                            uint32_t profile);
void mst_devices_end_work(struct mst_devices *devices);
/* Whether the current work was cut off, which makes its results incomplete. */
bool mst_devices_exhausted(const struct mst_devices *devices);
/* Returns whether optional work should stop, so that the rest of the budget suffices. */
bool mst_devices_run_low(const struct mst_devices *devices);
/* As mst_devices_exhausted, or work for another namespace was cut off meanwhile. */
bool mst_devices_cut_off(const struct mst_devices *devices);

/* Whether some namespace may be paused. */
bool mst_devices_any_pause(const struct mst_devices *devices);
/* Until when the namespace's pods with devices are not attempted; may be in the past. */
int64_t mst_devices_paused_until(const struct mst_devices *devices, mst_sym ns);

/* Since the store was made. */
struct mst_device_work {
    uint64_t steps, searches, evaluations;
};
struct mst_device_work mst_devices_work(const struct mst_devices *devices);

#endif
