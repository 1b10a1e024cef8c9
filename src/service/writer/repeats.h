/*
 * repeats.h - paces a write that the engine keeps asking for, whatever became of it.
 *
 * The engine asks again as soon as it has an answer. So a write that is refused, that has no
 * effect, or that a dry run skips would otherwise be repeated without a pause. A binding has a
 * backoff, but for a gang any event cuts that to a second.
 *
 * Invariants: a write is remembered for one to two minutes after it last came.
 * Not here:   status patches and Events, which the engine does not repeat.
 */
#ifndef MST_REPEATS_H
#define MST_REPEATS_H

#include "base/map.h"
#include "context/protocol.h"

/* Zero-initialised is valid. */
struct mst_repeats {
    struct mst_map newer, older; /* the hash of a write -> when it was last due, and how often */
    int64_t turned_ms;
    int64_t pause_max_ms; /* 0: 10,000 */
};

/*
 * Notes the effect, and returns how long it must wait. From the third time on, the distance between
 * two equal writes doubles, up to `pause_max_ms`. `now_ms` is monotonic.
 */
int64_t mst_repeats_pause_ms(struct mst_repeats *repeats, const struct mst_effect *effect,
                             int64_t now_ms);
void mst_repeats_done(struct mst_repeats *repeats);

#endif
