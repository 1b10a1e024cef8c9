/*
 * sooner.h - whether the remedies of a list get forecasts of their own.
 */
#ifndef MST_DIAGNOSIS_SOONER_H
#define MST_DIAGNOSIS_SOONER_H

#include "diagnosis/diagnosis.h"

/*
 * Makes the searches for remedies share their budgets, for a list of the jobs that wait in `ns`, or
 * everywhere if that is absent. With many jobs, `lists_many` is set, and remedies get no
 * forecasts, unless a cordon keeps a job from ever starting.
 */
void mst_diagnosis_limit_remedies(struct mst_diagnosis *d, struct mst_str ns);

#endif
