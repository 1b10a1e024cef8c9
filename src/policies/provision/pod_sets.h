/*
 * pod_sets.h - the members that a gang lacks for its minimum, as templates for a node autoscaler.
 *
 * Invariants: a template has only fields that affect placement: no command, environment or secret.
 */
#ifndef MST_POD_SETS_H
#define MST_POD_SETS_H

#include "cluster/cluster.h"
#include "provision/pod_shapes.h"

enum { MST_POD_SETS_MAX = 32 }; /* the limit of the ProvisioningRequest API */

/* The members below `group` must share a domain of `key`, which no running member has fixed. */
struct mst_domain_tie {
    uint32_t group;
    mst_sym key; /* It is MST_SYM_NONE if there is no such group. */
};

struct mst_pod_set {
    const struct mst_pod_shape *shape; /* of its first member */
    struct mst_str domains;            /* JSON: the node labels that running members pin */
    uint32_t count;
    uint32_t pod; /* This is the first member. */
    struct mst_domain_tie tie;
};

struct mst_pod_sets {
    struct mst_pod_set v[MST_POD_SETS_MAX];
    uint32_t n; /* 0: the gang has its minimum, has too few pods, or has a foreign request */
    const char *obstacle; /* why no request can describe them, or NULL */
    uint64_t hash;        /* independent of the members' names and order */
    mst_strs excluded;    /* The request avoids these domains of the tie that all sets share. */
};

/* Valid until the shapes change. */
void mst_pod_sets_of(const struct mst_cluster *cluster, const mst_pod_shapes *shapes, uint32_t root,
                     struct mst_arena *arena, struct mst_pod_sets *out);
/* Sets the member `template` of a PodTemplate. `added` is the profile's addedAffinity, or NULL. */
void mst_pod_set_template(const struct mst_pod_set *set, const struct mst_value *added,
                          struct mst_arena *arena, struct mst_doc *object);
/* Adds the set's tie to that template, as required pod affinity among the requested pods. */
void mst_pod_set_tie(const struct mst_cluster *cluster, const struct mst_pod_set *set,
                     mst_strs excluded, struct mst_arena *arena, struct mst_doc *object);
/* Returns whether nothing suggests that the two sets need different node groups. */
bool mst_pod_sets_alike(const struct mst_pod_set *a, const struct mst_pod_set *b,
                        struct mst_arena *arena);
/* Compact JSON in the arena. */
struct mst_str mst_pod_set_json(const struct mst_doc *doc, struct mst_arena *arena);

#endif
