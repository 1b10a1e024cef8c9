/*
 * small_cluster.h - random clusters small enough for brute force, each with one pending group or
 * tree, and a model of the scheduling rules that shares no code with the engine.
 */
#ifndef MST_SMALL_CLUSTER_H
#define MST_SMALL_CLUSTER_H

#include "engine_helper.h"

enum { SMALL_NODES = 4, SMALL_MEMBERS = 6, SMALL_PODS = 10, SMALL_GROUPS = 6, SMALL_NONE = -1 };
enum small_key { SMALL_NO_KEY, SMALL_HOST, SMALL_ZONE };

struct small_rule {
    enum small_key key;
    int app;
};

struct small_pod {
    int cpu, gpu, app;
    bool port, wants_ssd;
    struct small_rule affinity, anti, spread;
    int group, node; /* or SMALL_NONE */
};

struct small_cluster {
    struct {
        int cpu, gpu, zone; /* zone may be SMALL_NONE */
        bool ssd;
    } nodes[SMALL_NODES];
    struct {
        int parent, min; /* a parent comes before its children */
        bool composite;
        enum small_key key;
    } groups[SMALL_GROUPS];
    struct small_pod pods[SMALL_PODS]; /* "p0", ...: the pending members, then running pods */
    int node_count, group_count, member_count, pod_count;
};

struct small_cluster small_cluster_of(uint64_t seed);

/* A host with topology and trees enabled. `config` as for host_with. */
struct host *small_host(bool upstream, const char *config);
/* With `preempting` the group outranks the running pods outside it. Returns its root. */
struct mst_ref small_apply(const struct small_cluster *c, struct host *h, bool preempting);
const struct mst_pod_row *small_row(struct host *h, int pod);

/*
 * Whether, in any order, members can be placed so that the root succeeds. With `nodes` ([member],
 * SMALL_NONE: unplaced) only that assignment counts.
 */
bool small_can_place(const struct small_cluster *c, const int *nodes);

#endif
