/*
 * operator_labels.h - the labels, annotations and prefixes that several modules read.
 */
#ifndef MST_OPERATOR_LABELS_H
#define MST_OPERATOR_LABELS_H

#define MST_JOB_INDEX_FAILURES "batch.kubernetes.io/job-index-failure-count"
#define MST_JOB_INDEX_IGNORED "batch.kubernetes.io/job-index-ignored-failure-count"
#define MST_LWS_PREFIX "leaderworkerset.sigs.k8s.io/"
#define MST_SPARK_PREFIX "sparkoperator.k8s.io/"

#endif
