/*
 * nominations.h - ends the nominations of pods that the queue will not attempt.
 *
 * An attempt renews or clears a nomination. A pod that is held (its gang is incomplete, its claim
 * is missing) or is being deleted has no attempts, and would keep its node for ever. A short hold,
 * such as an edit of the group, does not cost it what it has preempted for.
 *
 * During a trial, required anti-affinity to and from a nominee counts in its whole domain.
 */
#ifndef MST_NOMINATIONS_H
#define MST_NOMINATIONS_H

enum {
    MST_NOMINEES_EVERY_S = 5, /* how often they are looked at, while there are any */
    MST_STRANDED_LOOKS = 3,   /* in a row that end a nomination */
    MST_STRANDED_MAX_S = MST_STRANDED_LOOKS * MST_NOMINEES_EVERY_S,
};

#endif
