/*
 * reason_words.c - see reason_words.h.
 */
#include "backlog/reason_words.h"

#include <stdlib.h>

#include "backlog/backlog_internal.h"

#define TAINTED "node(s) had untolerated taint(s)"
#define OTHER_POOL "node(s) were in another pool"
#define UNALLOCATED "cannot allocate all claims"

/* A node with such a reason can take the job later, which one with a taint, say, cannot. */
static bool is_lack_of_room(struct mst_str reason)
{
    return !mst_str_has_prefix(reason, "node(s) ") || mst_text_names_hold(reason);
}

struct reason {
    struct mst_str text;
    long nodes;
};

/* Takes the next entry of the list that follows "0/N nodes are available: ". */
static struct reason next_reason(const char **list)
{
    const long nodes = strtol(*list, NULL, 10);
    const char *at = *list + strspn(*list, "0123456789 "), *end = at;
    while (*end && !(strchr(",.", *end) && strchr(" ;", end[1])))
        end++;
    *list = *end == ',' ? end + 1 : NULL;
    return (struct reason){ { at, (size_t)(end - at) }, nodes };
}

static void print_reason(struct mst_str reason, struct mst_buf *out)
{
    static const char *const plain[][2] = {
        { "Insufficient ", "not enough free " },
        { TAINTED, "some nodes have a taint that it does not tolerate" },
        { "node(s) were unschedulable", "some nodes are cordoned" },
        { OTHER_POOL, "some nodes are in a pool that its queue does not let it use" },
        { "node(s) didn't match scheduler-enforced node affinity",
          "some nodes are not among those that its scheduler may use" },
        { "node(s) ", "some nodes " },
        { UNALLOCATED, MST_SAYS_LACKS_DEVICES },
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
static struct reason most_lacked(const char *list, bool device)
{
    struct reason most = { 0 };
    while (list) {
        const struct reason r = next_reason(&list);
        if (!mst_str_has_prefix(r.text, "node(s) ") && mst_str_contains(r.text, "/") == device &&
            r.nodes > most.nodes)
            most = r;
    }
    return most;
}

/* A full node lacks several resources. Both are named only if the counts leave a doubt. */
void mst_reasons_print_lack(const struct mst_cluster *c, const char *list, struct mst_buf *out)
{
    const struct reason device = most_lacked(list, true), other = most_lacked(list, false);
    if (device.nodes && device.nodes >= other.nodes)
        print_reason(device.text, out);
    if (other.nodes && other.nodes > device.nodes - count_without(c, device.text))
        print_reason(other.text, out);
}

bool mst_reasons_lack_basics(const char *list)
{
    return strstr(list, "Insufficient ") && most_lacked(list, false).nodes;
}

void mst_reasons_print_holds(const char *list, struct mst_buf *out)
{
    for (const char *at = list; at;) {
        const struct reason r = next_reason(&at);
        if (mst_text_names_hold(r.text))
            print_reason(r.text, out);
    }
}

static struct mst_reason_tally tally_of(const struct mst_node_reasons *nodes, struct mst_str reason)
{
    if (mst_str_has_prefix(reason, UNALLOCATED))
        return (struct mst_reason_tally){ reason, .useless = nodes->without_devices };
    MST_EACH_ITEM (tally, nodes->tallies)
        if (mst_str_eq(tally->reason, reason))
            return *tally;
    return (struct mst_reason_tally){ .reason = reason };
}

static void print_exclusion(struct mst_reason_tally nodes, struct mst_buf *out)
{
    if (mst_str_is(nodes.reason, TAINTED) && nodes.down && nodes.down == nodes.useful)
        print_reason(mst_str_of(nodes.down == 1 ? "a node is down" : "some nodes are down"), out);
    else
        print_reason(nodes.reason, out);
}

/* Returns whether a pool could hold the pod, and the need has none of its nodes. */
static bool lacks_a_pool(struct mst_suitability *s, uint32_t pod, const struct mst_need *need)
{
    const struct mst_cluster *c = &s->engine->cluster;
    MST_AUTO(mst_map) open = { 0 };
    if (!need || !need->pools)
        return false;
    for (uint32_t row = 0; row < MST_MIN(c->nodes.count, 64 * need->eligible_words); row++) {
        const mst_sym pool = mst_nodes_label_of(&c->nodes, row, c->pool_key);
        if (mst_need_allows(need, row))
            (void)mst_map_set(&open, MST_KEY(pool), 0);
    }
    MST_EACH_ITEM (pool, mst_node_reasons_of(s, pod)->pools)
        if (!mst_map_has(&open, MST_KEY(*pool)))
            return true;
    return false;
}

void mst_reasons_print_exclusions(const char *list, struct mst_suitability *s, uint32_t pod,
                                  const struct mst_need *need, struct mst_buf *out)
{
    for (const char *at = list; at;) {
        const struct reason r = next_reason(&at);
        if (is_lack_of_room(r.text))
            continue;
        /* The list is of one pool's trial, so this reason also covers the job's other pools. */
        const bool is_alone = r.nodes >= s->engine->cluster.nodes.count;
        if (mst_str_is(r.text, OTHER_POOL) && !is_alone && !lacks_a_pool(s, pod, need))
            continue;
        const struct mst_reason_tally nodes = tally_of(mst_node_reasons_of(s, pod), r.text);
        if (nodes.useful || !nodes.useless)
            print_exclusion(nodes, out);
    }
}

/* A count above that of the useless nodes shows that the gang's own members have filled others. */
bool mst_reasons_lack_matters(const char *list, const struct mst_node_reasons *nodes)
{
    for (const char *at = list; at;) {
        const struct reason r = next_reason(&at);
        const struct mst_reason_tally tally = tally_of(nodes, r.text);
        if (!mst_str_has_prefix(r.text, "node(s) ") && (tally.useful || r.nodes > tally.useless))
            return true;
    }
    return false;
}

void mst_misfit_print(struct mst_suitability *s, struct mst_misfit misfit, struct mst_buf *out)
{
    const struct mst_node_reasons *nodes = mst_node_reasons_of(s, misfit.pod);
    MST_AUTO(mst_buf) why = { 0 };
    if (misfit.refusal.n) {
        print_reason(misfit.refusal, &why);
    } else if (nodes->lacked.n) {
        mst_buf_printf(&why, "not enough %.*s even when empty", MST_ARG(nodes->lacked));
    } else {
        MST_EACH_ITEM (tally, nodes->tallies)
            if (tally->useful && !is_lack_of_room(tally->reason))
                print_exclusion(*tally, &why);
    }
    mst_buf_text(out, misfit.cause);
    if (why.n)
        mst_buf_printf(out, " (%.*s)", MST_ARG(mst_buf_span(&why)));
    mst_buf_text(out, "; ");
}
