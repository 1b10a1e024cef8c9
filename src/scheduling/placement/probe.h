/*
 * probe.h - runs the filters for one pod on one node while pods are moved on a transaction, and
 * counts the steps that takes. A step is about one such check.
 *
 * Owns:       a compiled state per pod class, outside the verdict cache. Classes that differ only
 *             in requests, images or volumes share their affinity and spreading counters.
 * Invariants: every move of a pod is reported; counters catch up when they are next read.
 */
#ifndef MST_PROBE_H
#define MST_PROBE_H

#include "framework/links.h"
#include "placement/placer.h"

struct mst_probe_class {
    struct mst_eval *eval;
    struct mst_probe_class *counters; /* the class that owns the shared counters */
    struct mst_probe_class *earlier;  /* the class that was compiled before, or NULL */
    uint32_t family;                  /* classes of one family have the same links */
    uint32_t pod;                     /* any pod of the class */
    uint32_t seen;                    /* entries of `changes` that its counters reflect */
    uint64_t shared;                  /* slots of the shared counters */
    uint64_t rejecters;               /* slots that rejected it, or that bound what fits */
    bool stateful;                    /* volumes or devices: Reserve may change later verdicts */
    bool borrowed;                    /* `eval` is from mst_eval_borrow. */
};

struct mst_probe {
    struct mst_placer placer; /* without timing hooks */
    int64_t steps;            /* so far */
    int64_t limit;            /* searches stop once `steps` reaches it */
    bool borrows;             /* see mst_probe_renew */
    struct mst_arena arena;
    struct mst_probe_class *latest;
    MST_VEC(struct mst_probe_class *) by_class;
    MST_VEC(struct mst_probe_class *) families; /* the first class of each */
    struct mst_map owners;                      /* peer key -> class id; empty for one class */
    MST_VEC(uint32_t) changes;                  /* rows */
    struct mst_links links;
    uint32_t *index_of_row; /* scratch of the solver, all zero between calls */
};

void mst_probe_init(struct mst_probe *probe, const struct mst_placer *placer);
void mst_probe_done(struct mst_probe *probe);
/*
 * Begins anew with the memory of a probe, which may be zeroed. The probe then borrows compiled
 * classes from the verdict cache, so mst_eval_of must not be called while it is in use.
 */
void mst_probe_renew(struct mst_probe *probe, const struct mst_placer *placer);
/* Keeps only the steps and their limit. */
void mst_probe_forget_classes(struct mst_probe *probe);

static inline bool mst_probe_exhausted(const struct mst_probe *probe)
{
    return probe->steps >= probe->limit;
}

/* Runs PreFilter the first time that a class is seen. */
struct mst_probe_class *mst_probe_class(struct mst_probe *probe, uint32_t pod);

/* How `pod` influences the class. Valid until the next call. */
const struct mst_links *mst_probe_links(struct mst_probe *probe,
                                        const struct mst_probe_class *class, uint32_t pod);

/* Whether the pod passes all filters on the row, with nominated pods counted. */
bool mst_probe_fits(struct mst_probe *probe, struct mst_probe_class *class, uint32_t pod,
                    uint32_t row);
/* The same without inter-pod affinity and spreading. */
bool mst_probe_fits_locally(struct mst_probe *probe, struct mst_probe_class *class, uint32_t pod,
                            uint32_t row);

/*
 * Returns true if the requests alone show that the class does not fit on the row once `other` is
 * there. The probe is then as after a failed mst_probe_fits_locally between two moves of `other`.
 */
bool mst_probe_lacks_room_beside(struct mst_probe *probe, const struct mst_probe_class *class,
                                 uint32_t other, uint32_t row);

/* Reports a move that the caller made. */
void mst_probe_row_changed(struct mst_probe *probe, uint32_t row);

/*
 * Places the pod and runs Reserve, on a transaction of its own that mst_probe_pop rolls back.
 * False: Reserve failed, and there is nothing to pop. `devices` may be NULL: first fit.
 */
bool mst_probe_push(struct mst_probe *probe, const struct mst_probe_class *class, uint32_t pod,
                    uint32_t row, const struct mst_device_choice *devices);
/* Undoes the latest push, which was to `row`. */
void mst_probe_pop(struct mst_probe *probe, uint32_t row);

#endif
