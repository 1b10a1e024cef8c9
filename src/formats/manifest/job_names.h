/*
 * job_names.h - the job of a pod or group: its outermost owner, named as kubectl accepts it.
 *
 * A job is "job/train", "jobset/rlhf" or "deployment/web". Owner references are followed through
 * the objects of the scenario, stored or simulated, and through labels where an owner is missing.
 *
 * Owns:       an index that is built at the first question and extended at later ones, so
 *             scheduling pays nothing. Results live as long as the scenario.
 * Not here:   names inside sentences (view/job_words.h).
 */
#ifndef MST_JOB_NAMES_H
#define MST_JOB_NAMES_H

#include "cluster/entity.h"
#include "manifest/scenario.h"

/* The scenario calls these two. */
struct mst_job_names *mst_job_names_new(void);
void mst_job_names_free(struct mst_job_names *names);

/* Absent for a pod without an owner or a launcher's job (api/launchers.h), and for a static pod. */
struct mst_str mst_job_of_pod(const struct mst_scenario *scenario, const struct mst_meta *pod);
/* The metadata of the latest pod of this name, or NULL. */
const struct mst_meta *mst_job_pod_named(const struct mst_scenario *scenario, struct mst_str ns,
                                         struct mst_str name);
/*
 * The same by name. `kind` is MST_KIND_POD, MST_KIND_POD_GROUP or MST_KIND_COMPOSITE_POD_GROUP; a
 * group may be adapted. A group that the user named has a job if all its pods have the same one.
 */
struct mst_str mst_job_of(const struct mst_scenario *scenario, mst_kind kind, struct mst_str ns,
                          struct mst_str name);
/* The same for a kind of the engine. */
struct mst_str mst_job_of_entity(const struct mst_scenario *scenario, mst_entity_kind kind,
                                 struct mst_str ns, struct mst_str name);

/*
 * What to print in place of a generated group name: the job, and "+PART" if the job has several
 * groups, as in "jobset/rlhf+actor-0". Absent for a name that the user chose.
 */
struct mst_str mst_job_group_label(const struct mst_scenario *scenario, bool composite,
                                   struct mst_str ns, struct mst_str name);
/* "train" of "job/train" or "job/train+1". */
struct mst_str mst_job_own_name(struct mst_str job);
/* A job or label with its namespace, "job/team-a/train"; unchanged in namespace default. */
struct mst_str mst_job_qualified(struct mst_str job, struct mst_str ns, struct mst_arena *arena);

#endif
