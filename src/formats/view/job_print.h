/*
 * job_print.h - explanations as text in which jobs stand for generated groups and for equal pods.
 */
#ifndef MST_JOB_PRINT_H
#define MST_JOB_PRINT_H

#include "explain/explain.h"
#include "view/equal_pods.h"

struct mst_job_printing {
    const struct mst_scenario *scenario;
    bool colours;
    bool wide;      /* It keeps the lines that repeat others. */
    bool brief;     /* only the cause, the start, three remedies and held capacity */
    mst_strs equal; /* see mst_equal_pods_names */
};

/* mst_explanation_print. */
void mst_job_explanation_print(const struct mst_explanation *e, const struct mst_job_printing *how,
                               struct mst_buf *out);
/* mst_preempt_print, followed by the lines about the capacity that `held` says is held. */
void mst_job_preempt_print(const struct mst_preempt_answer *answer,
                           const struct mst_explanation *held, const struct mst_job_printing *how,
                           struct mst_buf *out);

#endif
