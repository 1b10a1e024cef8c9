/*
 * topology.h - topology domains: the nodes partitioned by a label, and each part by further labels.
 *
 * Owns:       a tree of domains under a root that holds every node, built on demand.
 * Invariants: a domain is valid until a node is added, removed or relabelled, or a group object
 *             changes. Its memo is dropped when any of its nodes changes.
 */
#ifndef MST_TOPOLOGY_H
#define MST_TOPOLOGY_H

#include "cluster/cluster.h"

/* Comma-separated node label keys, narrowest first; on a group or on its pods. */
#define MST_ANN_TOPOLOGY_PREFERRED "scheduling.muster/topology-preferred"

struct mst_node_set {
    const uint32_t *rows; /* in list order */
    uint32_t n;
    struct mst_domain *domain; /* whose nodes these are, or NULL */
};

/* Sums over the nodes of a domain, identified by a key that is not 0. */
struct mst_domain_memo {
    uint64_t key;
    int64_t sum[2];
};
enum { MST_DOMAIN_MEMOS = 16 }; /* Each class takes two, and one for each resource. */
#define MST_DOMAIN_USAGE_KEYS (UINT64_C(1) << 62)

struct mst_domain {
    struct mst_node_set nodes;
    struct mst_domain *parent; /* NULL: the root */
    mst_sym key, value;        /* value MST_SYM_NONE: the parent's nodes without the label */
    struct mst_partition *partitions;
    uint64_t checked_at, stamp; /* mst_nodes.stamps, and the newest stamp of its rows then */
    uint32_t memo_count;
    struct mst_domain_memo memos[MST_DOMAIN_MEMOS];
};

struct mst_partition {
    mst_sym key;
    struct mst_domain *v; /* by value, bytewise; the nodes without the label come last */
    uint32_t n;
    struct mst_partition *next;
};

/* `set` is a domain's, or NULL for all nodes. O(its nodes) the first time, then cached. */
const struct mst_partition *mst_topology_split(struct mst_cluster *cluster,
                                               const struct mst_node_set *set, mst_sym key);
/* Drops the tree if groups with ever new keys have made it large. */
void mst_topology_trim(struct mst_cluster *cluster);
void mst_topology_done(struct mst_cluster *cluster);

/* `set` NULL: every node. O(depth) for a domain, else O(nodes of the set). */
bool mst_node_set_has(const struct mst_nodes *nodes, const struct mst_node_set *set, uint32_t row);
/* The values from the widest level down to the domain, as "b1/r2". */
struct mst_str mst_domain_name(const struct mst_syms *syms, const struct mst_domain *domain,
                               struct mst_arena *arena);

/*
 * The memo for a key; *ret_new: it is zeroed and the caller must fill it in. Keys with the bit
 * MST_DOMAIN_USAGE_KEYS belong to mst_domain_usage. O(nodes of the domain) once after any node of
 * the cluster changed.
 */
struct mst_domain_memo *mst_domain_memo(const struct mst_nodes *nodes, struct mst_domain *domain,
                                        uint64_t key, bool *ret_new);

struct mst_domain_usage {
    int64_t allocatable;
    int64_t requested; /* on nodes that have the resource; with the defaults for cpu and memory */
};
/* Returns the saturating sums of a column over the nodes that admit `user`, or with NULL all. */
struct mst_domain_usage mst_domain_usage(const struct mst_nodes *nodes, struct mst_domain *domain,
                                         uint32_t resource, const struct mst_class *user);

/*
 * The annotations of a group's pods or Job, which apply where its object sets nothing. Either may
 * be MST_SYM_NONE. An `implied` requirement spares a group with a minimum of one.
 * Returns whether they have changed.
 */
bool mst_cluster_group_lend(struct mst_cluster *cluster, uint32_t row, mst_sym required,
                            mst_sym preferred, bool implied);

/* The value of MST_ANN_TOPOLOGY_PREFERRED, or MST_SYM_NONE. */
mst_sym mst_topology_preferred(struct mst_syms *syms, const struct mst_meta *meta);

#endif
