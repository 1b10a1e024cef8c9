/*
 * sim_fixture.h - a scenario from a text, for the tests of the simulator.
 */
#ifndef MST_SIM_FIXTURE_H
#define MST_SIM_FIXTURE_H

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/rng.h"
#include "plugins/registry.h"
#include "sim/run.h"
#include "tap.h"

struct fixture {
    struct mst_syms *syms;
    struct mst_registry registry;
    struct mst_config config;
    struct mst_scenario scenario;
    struct mst_diags diags;
    char path[64];
    bool loaded;
};

/* `suffix` of the file: ".yaml" or ".json". */
void fixture_init(struct fixture *f, const char *suffix, const char *text);

void fixture_done(struct fixture *f);

/* All that is wrong as one text, places and all, without the name of the file. */
void fixture_diags(const struct fixture *f, struct mst_buf *out);

struct mst_run_options fixture_options(struct fixture *f);

#define NODE(name, cpu)                                                                            \
    "apiVersion: v1\nkind: Node\nmetadata: {name: " name "}\n"                                     \
    "status: {allocatable: {cpu: \"" cpu "\", memory: 8Gi, pods: \"110\"}}\n---\n"
#define GANG(name, min)                                                                            \
    "apiVersion: scheduling.k8s.io/v1beta1\nkind: PodGroup\nmetadata: {name: " name "}\n"          \
    "spec: {schedulingPolicy: {gang: {minCount: " min "}}}\n---\n"
/* `annotations` and `spec` are flow maps' contents, ending in ", " when not empty. */
#define POD(name, annotations, spec, cpu)                                                          \
    "apiVersion: v1\nkind: Pod\nmetadata: {name: " name ", annotations: {" annotations "}}\n"      \
    "spec: {" spec "containers: [{name: main, image: i, resources: {requests: {cpu: \"" cpu        \
    "\"}}}]}\n---\n"
#define MEMBER(name, group, cpu) POD(name, "", "schedulingGroup: {podGroupName: " group "}, ", cpu)

#endif
