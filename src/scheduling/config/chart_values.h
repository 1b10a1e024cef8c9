/*
 * chart_values.h - the KubeSchedulerConfiguration that the Helm chart makes of a values.yaml.
 *
 * Source: deploy/templates/_helpers.tpl.
 */
#ifndef MST_CHART_VALUES_H
#define MST_CHART_VALUES_H

#include "codec/tape.h"

/* Returns the first document of the text if it has values of the chart, or else NULL. */
const struct mst_value *mst_chart_values(struct mst_str text, struct mst_arena *arena);
/* Returns NULL after an error. The result keeps the lines of `values`, for its reader's errors. */
const struct mst_value *mst_chart_config(const struct mst_value *values, bool upstream,
                                         struct mst_arena *a, struct mst_diags *diags);

#endif
