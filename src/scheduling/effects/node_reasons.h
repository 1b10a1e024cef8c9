/*
 * node_reasons.h - reads the reasons of nodes from a pod's refusal, and puts them into plain words.
 *
 * A `list` is what follows "0/N nodes are available: ", and ends with NUL. A comma separates each
 * reason from what `out` already has.
 */
#ifndef MST_NODE_REASONS_H
#define MST_NODE_REASONS_H

#include "cluster/cluster.h"
#include "effects/stored_text.h"

#define MST_NODES_TAINTED "node(s) had untolerated taint(s)"
#define MST_NODES_OTHER_POOL "node(s) were in another pool"
#define MST_NODES_UNALLOCATED "cannot allocate all claims"
#define MST_SAYS_LACKS_DEVICES "not enough free devices for its claims"

/* Returns the list of a refusal that ends with NUL, or nullptr. */
static inline const char *mst_reasons_in(struct mst_str refusal)
{
    return mst_message_after(refusal, " nodes are available: ").p;
}

struct mst_node_reason {
    struct mst_str text;
    long nodes; /* 0: the reason holds before any node is asked */
};

/* Takes the next entry. `*list` is nullptr after the last one. */
struct mst_node_reason mst_node_reason_next(const char **list);
void mst_node_reason_print(struct mst_str reason, struct mst_buf *out);

/* Returns whether some node lacks another resource than devices. */
bool mst_reasons_lack_basics(const char *list);
/* Prints the resources that most nodes lack. */
void mst_reasons_print_lack(const struct mst_cluster *c, const char *list, struct mst_buf *out);
/* Prints what is short, without the counts that change at each attempt. `out` must be empty. */
void mst_refusal_print_shortage(const struct mst_cluster *c, struct mst_str refusal,
                                struct mst_buf *out);

#endif
