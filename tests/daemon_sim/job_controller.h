/*
 * job_controller.h - the batch/v1 Jobs that own some jobs' pods, and how their controller counts.
 *
 * The controller sees each pod late. It counts a pod that has ended only if the pod has its
 * finalizer: it lists the pod as uncounted, removes the finalizer, and then adds it to the Job's
 * status. At a suspension it removes the finalizer first, and deletes the pod a little later.
 *
 * Source: kubernetes v1.37 pkg/controller/job/job_controller.go, trackJobStatusAndRemoveFinalizers,
 *         isPodFailed and deleteJobPods.
 */
#ifndef MST_DAEMON_SIM_JOB_CONTROLLER_H
#define MST_DAEMON_SIM_JOB_CONTROLLER_H

#include "workload.h"

#define JOB_TRACKING "batch.kubernetes.io/job-tracking"

/* Chooses what the job's Job says about failures, and whether the job is an array. */
void batch_choose(struct job *job);
void batch_create(struct job *job);
/* JSON members, each after a comma, for the labels and the metadata of a job's pods. */
struct mst_str batch_labels(const struct job *job);
struct mst_str batch_metadata(const struct member *member);
/* Lets the controller see a new version of a Job's pod, after a while. */
void batch_notify(const struct version *version);
/* Suspends the Job, and resumes it some seconds later. */
void batch_suspend(void *job);
/* The job's work is done: its pods succeed, and the Job is deleted when they have been counted. */
void batch_complete(struct job *job);

/* Whether an eviction shall cost the Job no retry. */
bool batch_is_excusable(const struct job *job);
/* Whether the pod, which may be NULL, has the Job controller's finalizer. */
bool is_tracked(const struct mst_value *pod);

#endif
