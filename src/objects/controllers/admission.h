/*
 * admission.h - the admission plugins RuntimeClass and LimitRanger, and the chart's policies.
 *
 * They edit the manifest, so that output and recordings show the pod as a server would store it.
 *
 * Borrows:    the manifests of RuntimeClasses and LimitRanges.
 * Source:     kubernetes v1.37 plugin/pkg/admission/{runtimeclass,limitranger}.
 */
#ifndef MST_ADMISSION_H
#define MST_ADMISSION_H

#include "api/installation.h"
#include "base/map.h"

/* Zero-initialised is valid and empty. */
struct mst_admission {
    MST_VEC(const struct mst_value *) runtime_classes;
    MST_VEC(const struct mst_value *) limit_ranges;
    struct mst_map missing; /* RuntimeClasses that a warning has named */
    struct mst_installation installation;
    struct mst_map adopted; /* It holds the names of the adopted namespaces. */
    struct mst_opt_bool
        shields_jobs; /* If the values of --config say so, that overrides the installation. */
};

void mst_admission_done(struct mst_admission *admission);
/* Validates and adds a RuntimeClass. It replaces an earlier one of the same name. */
void mst_admission_add_runtime_class(struct mst_admission *admission,
                                     const struct mst_value *manifest, struct mst_diags *diags);
/* The same for a LimitRange. */
void mst_admission_add_limit_range(struct mst_admission *admission,
                                   const struct mst_value *manifest, struct mst_diags *diags);
/* Returns the schedulerName that a new pod of this manifest gets. It may be absent. */
struct mst_str mst_admission_scheduler(const struct mst_admission *admission,
                                       const struct mst_syms *syms, mst_sym ns,
                                       const struct mst_value *pod);
/* Edits a decoded pod before it is defaulted. False, with an error, when it is refused. */
bool mst_admission_mutate(struct mst_admission *admission, struct mst_api *api,
                          struct mst_object *pod);
/* Returns whether surviveEvictions changes this new Job, or the Jobs of this CronJob. */
bool mst_admission_shields(const struct mst_admission *admission, const struct mst_value *workload);
/* Returns the Job or CronJob with that change. An update keeps the completions of `created`. */
const struct mst_value *mst_admission_shield(const struct mst_value *workload,
                                             const struct mst_value *created,
                                             struct mst_arena *arena);

#endif
