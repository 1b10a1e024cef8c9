/*
 * reason_words.c - see reason_words.h.
 */
#include "backlog/reason_words.h"

#include "backlog/backlog_internal.h"

/* A node with such a reason can take the job later, which one with a taint, say, cannot. */
static bool is_lack_of_room(struct mst_str reason)
{
    return !mst_str_has_prefix(reason, "node(s) ") || mst_text_names_hold(reason);
}

void mst_reasons_print_holds(const char *list, struct mst_buf *out)
{
    for (const char *at = list; at;) {
        const struct mst_node_reason r = mst_node_reason_next(&at);
        if (mst_text_names_hold(r.text))
            mst_node_reason_print(r.text, out);
    }
}

static struct mst_reason_tally tally_of(const struct mst_node_reasons *nodes, struct mst_str reason)
{
    if (mst_str_has_prefix(reason, MST_NODES_UNALLOCATED))
        return (struct mst_reason_tally){ reason, .useless = nodes->without_devices };
    MST_EACH_ITEM (tally, nodes->tallies)
        if (mst_str_eq(tally->reason, reason))
            return *tally;
    return (struct mst_reason_tally){ .reason = reason };
}

static void print_exclusion(struct mst_reason_tally nodes, struct mst_buf *out)
{
    if (mst_str_is(nodes.reason, MST_NODES_TAINTED) && nodes.down && nodes.down == nodes.useful)
        mst_node_reason_print(mst_str_of(nodes.down == 1 ? "a node is down"
                                                         : "some nodes are down"),
                              out);
    else
        mst_node_reason_print(nodes.reason, out);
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
        const struct mst_node_reason r = mst_node_reason_next(&at);
        if (is_lack_of_room(r.text))
            continue;
        /* The list is of one pool's trial, so this reason also covers the job's other pools. */
        const bool is_alone = r.nodes >= s->engine->cluster.nodes.count;
        if (mst_str_is(r.text, MST_NODES_OTHER_POOL) && !is_alone && !lacks_a_pool(s, pod, need))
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
        const struct mst_node_reason r = mst_node_reason_next(&at);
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
        mst_node_reason_print(misfit.refusal, &why);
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
