/*
 * top.h - what nodes have to give and what is taken of it; what groups ask for and have.
 *
 * Owns:       rows and columns. Borrows the cluster.
 * Invariants: only resources that some node has or some pod asks for have a column; requests are
 *             the scheduler's: what it would compare with what a node has.
 */
#ifndef MST_TOP_H
#define MST_TOP_H

#include "backlog/holdings.h"
#include "cluster/cluster.h"
#include "explain/idle.h"
#include "inspect/scope.h"
#include "manifest/scenario.h"
#include "sim/use.h"
#include "view/level_print.h"

enum { MST_TOP_PODS = MST_RES_MAX };         /* the column of pods */
enum { MST_TOP_DEVICES = MST_TOP_PODS + 1 }; /* plus an index into device_classes */

struct mst_top_amount {
    int64_t used; /* nodes: requested by the pods on it; groups: by its members with a node */
    int64_t of;   /* nodes: allocatable; groups: requested by all members */
    int64_t free; /* nodes: what is left, 0 if cordoned */
};

struct mst_top_row {
    struct mst_str ns, name;        /* nodes: ns absent */
    struct mst_str shown, job;      /* groups: see mst_group_cell and mst_job_of */
    uint32_t nodes;                 /* groups: that its members are on; domains: in it */
    uint32_t domains;               /* groups: that its members are in */
    bool cordoned;                  /* nodes: spec.unschedulable */
    int64_t idle[MST_IDLE_REASONS]; /* nodes: see mst_idle_node */
    uint32_t lost;                  /* likewise */
    struct mst_str notes;           /* nodes: see mst_idle_notes */
    struct mst_str outage;          /* single nodes: why it is unavailable, wholly or in part */
    struct mst_top_amount *amounts; /* by column */
};

/* How whole the free room of one extended resource is, on nodes that take pods. */
struct mst_top_block {
    uint32_t column;
    int64_t free, largest;
    uint32_t node_count;    /* with something free */
    struct mst_str on_node; /* the largest block is on; the first by name */
};

struct mst_top {
    bool groups;
    bool namespaces;    /* With `groups`, each row has all pods of a namespace. */
    struct mst_str key; /* input, may be absent: the node label that defines domains */
    const struct mst_scenario *scenario; /* input, for groups: names their jobs */
    mst_holdings held;                   /* input */
    struct mst_idle idle;                /* input, for nodes */
    const struct mst_levels *levels;     /* The caller may set it for nodes. */
    mst_strs only_named;                 /* input, for nodes; none: any */
    bool only_unavailable;               /* likewise */
    bool only_rows;                      /* input: the table has no sum, and nothing follows it */
    const struct mst_nodes *nodes;
    struct mst_arena arena;
    MST_VEC(uint32_t) resources; /* by column: the cluster's, or MST_TOP_* */
    mst_sym_list device_classes;
    MST_VEC(struct mst_str) names;
    MST_VEC(int64_t) allocatable, used; /* by column: of all nodes, or the selected ones */
    MST_VEC(struct mst_top_row) rows;
    MST_VEC(struct mst_top_block) blocks; /* nodes only */
    bool has_notes;                       /* Some row has them. */
};

/* A selection of nodes is shown without the summaries of the whole cluster. */
static inline bool mst_top_selects(const struct mst_top *top)
{
    return top->only_named.n || top->only_unavailable;
}

/* Whether the inputs select the node of this row. */
bool mst_top_has_node(const struct mst_top *top, const struct mst_nodes *nodes, uint32_t row);
/* Only the columns and their sums, without rows. */
void mst_top_columns(struct mst_top *top, const struct mst_cluster *cluster);
/* One node's amount of an entry of top->resources. */
struct mst_use mst_top_use(const struct mst_top *top, const struct mst_cluster *cluster,
                           uint32_t resource, uint32_t row);
/* What one pod requests of such an entry. */
int64_t mst_top_request(const struct mst_top *top, const struct mst_cluster *cluster,
                        uint32_t resource, uint32_t pod);
void mst_top_nodes(struct mst_top *top, const struct mst_cluster *cluster);
void mst_top_groups(struct mst_top *top, const struct mst_cluster *cluster,
                    const struct mst_ns_scope *scope);
void mst_top_namespaces(struct mst_top *top, const struct mst_cluster *cluster,
                        const struct mst_ns_scope *scope);
/*
 * By name, or by a column's name: what is fuller first. False when there is no such column.
 */
bool mst_top_sort(struct mst_top *top, const char *by);
void mst_top_done(struct mst_top *top);

/* A table; of nodes with their sum and the free blocks below it. Amounts as people write them. */
void mst_top_print(struct mst_top *top, bool colours, struct mst_buf *out);
/* One JSON object with all rows; whole units: thousandths of CPU, bytes, devices. */
void mst_top_json(struct mst_top *top, struct mst_buf *out);

#endif
