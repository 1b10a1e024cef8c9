/*
 * node_reasons.c - see node_reasons.h.
 */
#include "effects/node_reasons.h"

#include <stdlib.h>

struct mst_node_reason mst_node_reason_next(const char **list)
{
    const long nodes = strtol(*list, NULL, 10);
    const char *at = *list + strspn(*list, "0123456789 "), *end = at;
    while (*end && !(strchr(",.", *end) && strchr(" ;", end[1])))
        end++;
    *list = *end == ',' ? end + 1 : NULL;
    return (struct mst_node_reason){ { at, (size_t)(end - at) }, nodes };
}

void mst_node_reason_print(struct mst_str reason, struct mst_buf *out)
{
    static const char *const plain[][2] = {
        { "Insufficient ", "not enough free " },
        { MST_NODES_TAINTED, "some nodes have a taint that it does not tolerate" },
        { "node(s) were unschedulable", "some nodes are cordoned" },
        { MST_NODES_OTHER_POOL, "some nodes are in a pool that its queue does not let it use" },
        { "node(s) didn't match scheduler-enforced node affinity",
          "some nodes are not among those that its scheduler may use" },
        { "node(s) ", "some nodes " },
        { MST_NODES_UNALLOCATED, MST_SAYS_LACKS_DEVICES },
        { "", "" },
    };
    size_t i = 0;
    while (!mst_str_has_prefix(reason, plain[i][0]))
        i++;
    const size_t skip = strlen(plain[i][0]);
    mst_buf_printf(out, "%s%s%.*s", out->n ? ", " : "", plain[i][1], (int)(reason.n - skip),
                   reason.p + skip);
}

/* Returns the number of untainted nodes that could never give what the reason says is lacking. */
static long count_without(const struct mst_cluster *c, struct mst_str reason)
{
    const size_t skip = strlen("Insufficient ");
    if (!mst_str_has_prefix(reason, "Insufficient "))
        return 0;
    const mst_sym name =
        mst_sym_find(c->syms, (struct mst_str){ reason.p + skip, reason.n - skip });
    const uint32_t column = mst_nodes_resource_find(&c->nodes, name);
    long count = 0;
    for (uint32_t row = 0; column != MST_RES_NONE && row < c->nodes.count; row++)
        count += c->nodes.allocatable[column][row] <= 0 &&
                 !c->nodes.taint_sets.v[c->nodes.taint_set[row]].n;
    return count;
}

/* Returns the resource that most nodes lack, among devices or among the others. */
static struct mst_node_reason most_lacked(const char *list, bool device)
{
    struct mst_node_reason most = { 0 };
    while (list) {
        const struct mst_node_reason r = mst_node_reason_next(&list);
        if (!mst_str_has_prefix(r.text, "node(s) ") && mst_str_contains(r.text, "/") == device &&
            r.nodes > most.nodes)
            most = r;
    }
    return most;
}

/* A full node lacks several resources. Both are named only if the counts leave a doubt. */
void mst_reasons_print_lack(const struct mst_cluster *c, const char *list, struct mst_buf *out)
{
    const struct mst_node_reason device = most_lacked(list, true), other = most_lacked(list, false);
    if (device.nodes && device.nodes >= other.nodes)
        mst_node_reason_print(device.text, out);
    if (other.nodes && other.nodes > device.nodes - count_without(c, device.text))
        mst_node_reason_print(other.text, out);
}

bool mst_reasons_lack_basics(const char *list)
{
    return strstr(list, "Insufficient ") && most_lacked(list, false).nodes;
}

/* Returns the resource if the reason is a lack of one that no node has, however empty. */
static struct mst_str absent_resource(const struct mst_cluster *c, struct mst_str reason)
{
    const struct mst_str name = mst_message_after(reason, "Insufficient ");
    if (!name.n)
        return name;
    const uint32_t column = mst_nodes_resource_find(&c->nodes, mst_sym_find(c->syms, name));
    for (uint32_t row = 0; column != MST_RES_NONE && row < c->nodes.count; row++)
        if (c->nodes.allocatable[column][row] > 0)
            return MST_STR_NONE;
    return name;
}

void mst_refusal_print_shortage(const struct mst_cluster *c, struct mst_str refusal,
                                struct mst_buf *out)
{
    const char *list = mst_reasons_in(refusal);
    if (!list) { /* A queue has refused the pod before any node was asked. */
        mst_buf_str(out, refusal);
        return;
    }
    struct mst_node_reason other = { .nodes = -1 };
    for (const char *at = list; at;) {
        const struct mst_node_reason r = mst_node_reason_next(&at);
        const struct mst_str absent = absent_resource(c, r.text);
        if (absent.n) {
            mst_buf_printf(out, "no node has the resource %.*s", MST_ARG(absent));
            return;
        }
        if (r.nodes > other.nodes && (!r.nodes || mst_str_has_prefix(r.text, "node(s) ")))
            other = r;
    }
    mst_reasons_print_lack(c, list, out);
    if (!other.text.n)
        return;
    /* Nodes without the pod's devices always lack them, which says nothing of the others. */
    const struct mst_node_reason device = most_lacked(list, true);
    if (!out->n || (device.nodes && device.nodes <= count_without(c, device.text)))
        mst_node_reason_print(other.text, out);
}
