/*
 * liveness.h - serves /livez for a command that answers in rounds.
 *
 * Owns: a thread with its own event loop, so that a probe is answered during a round.
 */
#ifndef MST_CLI_LIVENESS_H
#define MST_CLI_LIVENESS_H

#include "base/err.h"

/* A round that takes longer hangs, and the answers of the one before have expired. */
enum { MST_ROUND_MAX_S = 600 };

struct mst_liveness;

/* Serves HTTPS with a certificate of its own. With port 0, the system chooses one. */
mst_rc mst_liveness_new(const char *address, int port, struct mst_liveness **out,
                        struct mst_err *err) MST_WARN_UNUSED;
void mst_liveness_free(struct mst_liveness *liveness);
int mst_liveness_port(const struct mst_liveness *liveness);

/* From that time of mst_mono_now on, /livez fails. INT64_MAX lifts this. `liveness` may be NULL. */
void mst_liveness_fail_at(struct mst_liveness *liveness, int64_t mono_ns);

#endif
