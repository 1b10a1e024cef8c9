/*
 * trace_compare.h - the command line of one variant of --compare.
 */
#ifndef MST_TRACE_COMPARE_H
#define MST_TRACE_COMPARE_H

#include "base/err.h"
#include "cli/setup.h"

/*
 * Sets `out` to `base` with the settings "KEY=VALUE,..." applied; its new text is in `arena`. A
 * comma ends a value only before a key. `out` must be freed either way.
 *
 * Errors   MST_EINVAL with a remedy.
 */
mst_rc mst_compare_args(const struct mst_args *base, const char *settings, struct mst_arena *arena,
                        struct mst_args *out, struct mst_err *err) MST_WARN_UNUSED;

/*
 * Gives the plugin arguments among those settings to the first profile of the loaded `setup`.
 *
 * Errors   MST_EINVAL for an unknown argument, a wrong value, or an argument without effect.
 */
mst_rc mst_compare_configure(struct mst_setup *setup, const struct mst_args *args,
                             struct mst_err *err) MST_WARN_UNUSED;

#endif
