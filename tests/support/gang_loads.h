/*
 * gang_loads.h - gangs that are hard to place, for tests and benchmarks. The gang is named "g".
 */
#ifndef MST_GANG_LOADS_H
#define MST_GANG_LOADS_H

#include "engine_helper.h"

/* A configuration with these arguments of GangScheduling. */
#define GANG_ARGS(args)                                                                            \
    "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, "              \
    "profiles: [{pluginConfig: [{name: GangScheduling, args: {" args "}}]}]}"

/*
 * Nodes of 4 CPUs, each full of four pods of 1 CPU, and a gang of higher priority whose members
 * request 2 CPUs and each another amount of memory, and repel each other by host name.
 */
void load_repelling_gang(struct host *h, unsigned nodes, unsigned members);

/*
 * 64 members of 8 classes on 128 nodes of 6 types, each with a random remainder free. The members
 * are dealt to 32 of the nodes, which get just enough for them, so a placement exists until
 * `shrunk` of those nodes lose 2 CPUs. The other nodes take at most an occasional small member.
 */
void load_tight_gang(struct host *h, uint64_t seed, unsigned shrunk);

#endif
