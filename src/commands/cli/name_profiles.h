/*
 * name_profiles.h - profiles for the schedulers that the pods of a cluster name.
 *
 * Who asks why a pod of a cluster waits seldom has the configuration of its scheduler at hand. So
 * without one, every spec.schedulerName that pods which wait name counts as a profile of its own,
 * with the default plugins, beside default-scheduler.
 * Those that the installation confines to dedicated nodes get that node affinity.
 *
 * The names in the pod templates of workloads count too. Of hand-written pods without any stored
 * object, only the name "muster" counts: other names belong to other schedulers.
 * That name also counts if all of its pods run.
 */
#ifndef MST_NAME_PROFILES_H
#define MST_NAME_PROFILES_H

#include "config/config.h"
#include "manifest/scenario.h"

/*
 * Replaces `config`, which is the default one, if the scenario has such names.
 * `ret_text` is set to the KubeSchedulerConfiguration that says
 * so, for recordings, or left empty. More names than a configuration may have are left out.
 */
void mst_name_profiles(struct mst_config *config, const struct mst_registry *registry,
                       const struct mst_scenario *scenario, struct mst_buf *ret_text);

#endif
