/*
 * metrics_marks.h - the clock behind the engine's marks (framework/marks.h): from where the work is
 * to histograms of what it took.
 *
 * Durations differ from kube-scheduler's. Timing costs about 1 us per pod, and --secure-port=0
 * turns it off.
 * - An attempt is one step of the engine, so a gang's members report the same duration. An attempt
 *   that waits for an extender starts again, and its first members are measured again.
 * - Results are cached for equivalent pods. The first pod pays for all nodes, and later ones only
 *   for changed nodes, which counts as Filter.
 * - Permit and PostBind are always 0. PreBind and Bind last from the decision to the server's
 *   answer. A member has one Reserve sample, not two. PreEnqueue reports its real status.
 * - A plugin's Filter or Score sample covers up to 1,024 nodes, with the status Success. Reserve,
 *   Unreserve, Permit, PostBind, Sign and victim selection have no samples for each plugin.
 * - An update's whole duration is recorded under each of its event names.
 * - The wait for binding conditions includes the claims' writes, and the wait for the gang.
 *
 * Owns:    stopwatches. Borrows: the registry, its index of families and the configuration.
 * Source:  kubernetes v1.37 pkg/scheduler/metrics.
 */
#ifndef MST_METRICS_MARKS_H
#define MST_METRICS_MARKS_H

#include "config/config.h"
#include "framework/marks.h"
#include "metrics/metrics_families.h"

struct mst_mark_metrics;

/* `index`: of each family in the registry, UINT32_MAX: it is not there. */
struct mst_mark_metrics *mst_mark_metrics_new(struct mst_metrics *registry, const uint32_t *index,
                                              const struct mst_config *config);
void mst_mark_metrics_free(struct mst_mark_metrics *m);

/* For mst_engine_options; lives as long as `m`. */
const struct mst_marks *mst_mark_metrics_marks(const struct mst_mark_metrics *m);
/* Another clock than the monotonic one. */
void mst_mark_metrics_set_clock(struct mst_mark_metrics *m, int64_t (*now_ns)(void *ctx),
                                void *ctx);
/* A sample that was measured elsewhere. */
void mst_mark_metrics_observe(struct mst_mark_metrics *m, mst_part part,
                              const struct mst_sample *labels, double seconds);
/* The registry was reset. */
void mst_mark_metrics_forget(struct mst_mark_metrics *m);

#endif
