/*
 * foreign_host.h - short manifests of other schedulers' gangs, for a host of engine_helper.h.
 */
#ifndef MST_FOREIGN_HOST_H
#define MST_FOREIGN_HOST_H

#include "engine_helper.h"

#define NAME "pod-group.scheduling.sigs.k8s.io/name"
#define MIN "pod-group.scheduling.sigs.k8s.io/min-available"
#define LABELS(min) "labels: {" NAME ": g, " MIN ": '" #min "'}"
#define COSCHEDULED "labels: {scheduling.x-k8s.io/pod-group: g}"
#define ROLE(role) "annotations: {scheduling.k8s.io/group-name: g, volcano.sh/task-spec: " role "}"
#define SUBGROUP(name) "labels: {kai.scheduler/subgroup-name: " name "}, " KAI_POD
#define KAI_POD "annotations: {pod-group-name: g}"
#define KOORD "gang.scheduling.koordinator.sh/"
#define JOINED(name, list)                                                                         \
    "annotations: {" KOORD "name: " name ", " KOORD "min-available: '2', " KOORD "groups: '" list  \
    "'}"
#define TASKS(json)                                                                                \
    "labels: {applicationId: g}, annotations: {yunikorn.apache.org/task-group-name: a, "           \
    "yunikorn.apache.org/task-groups: '" json "'}"
/* The driver of a YuniKorn application that declares `workers` of one CPU, in task group w. */
#define DRIVER(app, workers, parameters)                                                           \
    "labels: {applicationId: " app "}, annotations: {yunikorn.apache.org/task-group-name: d, "     \
    "yunikorn.apache.org/schedulingPolicyParameters: '" parameters "', "                           \
    "yunikorn.apache.org/task-groups: '[" TASK("d", "1") ", " TASK("w", workers) "]'}"
#define TASK(name, min)                                                                            \
    "{\"name\": \"" name "\", \"minMember\": " min ", \"minResource\": {\"cpu\": 1}}"
#define COSCHEDULING "apiVersion: scheduling.x-k8s.io/v1alpha1, kind: PodGroup"
#define VOLCANO "apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup"
#define KAI "apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup"
#define GROVE "apiVersion: scheduler.grove.io/v1alpha1, kind: PodGang"
#define CONFIG "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
#define TEXT(h, ...) mst_arena_printf(&(h)->arena, __VA_ARGS__).p
#define PARTITIONS(min)                                                                            \
    "{minMember: " #min ", subGroupPolicy: [{name: p, subGroupSize: 2, matchLabelKeys: [part], "   \
    "networkTopology: {highestTierAllowed: 1}}]}"

/* Every node is a rack of its own. */
void foreign_node(struct host *h, const char *name, int cpus);
/* Profile default-scheduler trusts every marker. */
struct host *foreign_cluster(int cpus);
/* The same with these arguments of GangScheduling in profile default-scheduler, as flow YAML. */
struct host *foreign_cluster_with(int cpus, const char *args);
/* Pods of one CPU, each named by one of the letters. */
void foreign_pods(struct host *h, const char *letters, const char *meta, const char *spec);
void foreign_group(struct host *h, const char *type, const char *spec);
/* Sets the ResourceQuota q; `spec` is without its braces. */
void foreign_quota(struct host *h, const char *spec);
int foreign_placeholders(struct host *h);
void foreign_api(struct host *h, const char *phase);
const struct mst_pod_row *foreign_row_of(struct host *h, char letter);
/* Lets time pass, then returns the pods that are bound and not terminating. */
struct mst_str foreign_after(struct host *h, int seconds);
void foreign_succeed(struct host *h, const char *pod);

#endif
