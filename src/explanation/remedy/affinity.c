/*
 * affinity.c - the running pod that ties the failing member to a node or keeps it off one.
 */
#include "cluster/affinity.h"
#include "cluster/closing.h"
#include "remedy/remedy_internal.h"

/* One pod must match all required terms. */
static bool matches(const struct mst_cluster *c, const struct mst_affinity *own, uint32_t pod)
{
    for (uint32_t i = 0; i < own->affinity.required.n; i++)
        if (!mst_own_term_means(c, &own->affinity.required.v[i], own->ns, c->pods.v[pod].labels,
                                NULL))
            return false;
    return true;
}

const char *mst_node_objection(struct mst_advisor *a, const struct mst_shortfall *s, uint32_t row)
{
    static const struct {
        uint8_t block;
        const char *text;
    } states[] = {
        { MST_BLOCK_CORDON, "is cordoned" },
        { MST_BLOCK_CONDITION, "is unhealthy" },
        { MST_BLOCK_LEAVING, "an autoscaler is removing" },
        { MST_BLOCK_TAINT, "has a taint that it does not tolerate" },
        { MST_BLOCK_SELECTOR, "its node selector excludes" },
    };
    const struct mst_amount *wants = s->usage.amounts.v;
    for (uint32_t i = 0; i < s->usage.amounts.n; i++)
        if (a->nodes->allocatable[wants[i].resource][row] <= 0)
            return MST_PHRASE(a, "has no %s", mst_advisor_text(a, wants[i].name));
    if (!mst_room_by_claims_if_empty(a->cluster, s->member->pod, row))
        return "has too few devices for its claims";
    if (a->nodes->maintenance[row] & MST_NODE_REFUSING)
        return "is closed for refusing pods";
    if (mst_closing_refuses(a->cluster, row))
        return "closes for maintenance";
    for (size_t i = 0; i < MST_COUNT(states); i++)
        if (s->blocks[row] & states[i].block)
            return states[i].text;
    for (uint32_t i = 0; i < s->usage.amounts.n; i++) {
        const int64_t free = MST_MAX(mst_nodes_free(a->nodes, wants[i].resource, row), (int64_t)0);
        if (free < wants[i].amount)
            return MST_PHRASE(a, "has %s %s free, not %s",
                              mst_advisor_amount(a, wants[i].name, free),
                              mst_advisor_text(a, wants[i].name),
                              mst_advisor_amount(a, wants[i].name, wants[i].amount));
    }
    if (!mst_room_by_claims(a->cluster, s->member->pod, row))
        return "has too few free devices for its claims";
    return NULL;
}

static const char *describe(struct mst_advisor *a, const struct mst_shortfall *s, mst_sym key,
                            uint32_t partner, uint32_t others)
{
    const struct mst_cluster *c = a->cluster;
    const struct mst_pod_row *p = &c->pods.v[partner];
    const mst_sym value = mst_nodes_label_of(&c->nodes, p->node, key);
    const char *level = mst_advisor_text(a, key), *domain = "";
    const char *why = value == MST_SYM_NONE ? MST_PHRASE(a, "lacks the label %s", level)
                                            : mst_node_objection(a, s, p->node);
    if (value != MST_SYM_NONE && strcmp(level, "kubernetes.io/hostname") != 0)
        domain = MST_PHRASE(a, "%s=%s, the domain of ", level, mst_advisor_text(a, value));
    return MST_PHRASE(
        a, "required pod affinity ties it to %sthe pod %s/%s on %s%s%s%s", domain,
        mst_advisor_text(a, p->ns), p->name.p, mst_advisor_text(a, c->nodes.name[p->node]),
        why ? ", which " : "", why ? why : "",
        others ? MST_PHRASE(a, " (or to %u more matching pod%s)", others, mst_plural(others)) : "");
}

/* Returns "app=web, tier In a|b". */
static const char *selector_text(struct mst_advisor *a, const struct mst_label_selector *selector)
{
    MST_AUTO(mst_buf) text = { 0 };
    for (uint32_t i = 0; i < selector->match_labels.n; i++)
        mst_buf_printf(&text, "%s%s=%s", text.n ? ", " : "",
                       mst_advisor_text(a, selector->match_labels.v[i].key),
                       mst_advisor_text(a, selector->match_labels.v[i].value));
    MST_EACH_ITEM (r, selector->match_expressions) {
        mst_buf_printf(&text, "%s%s %.*s", text.n ? ", " : "", mst_advisor_text(a, r->key),
                       MST_ARG(r->op_text));
        for (uint32_t k = 0; k < r->values.n; k++)
            mst_buf_printf(&text, "%c%s", k ? '|' : ' ', mst_advisor_text(a, r->values.v[k]));
    }
    return text.n ? mst_arena_str(&a->arena, mst_buf_span(&text)).p : "no labels";
}

static const char *attraction(struct mst_advisor *a, const struct mst_shortfall *s)
{
    const struct mst_cluster *c = a->cluster;
    const struct mst_affinity *own = mst_cluster_affinity(c, c->pods.v[s->member->pod].affinity);
    if (!own || !own->affinity.required.n)
        return NULL;
    uint32_t partner = MST_ROW_NONE, found = 0;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || p->node >= a->node_count || !matches(c, own, pod))
            continue;
        if (!found++ || mst_str_cmp(p->name, c->pods.v[partner].name) < 0)
            partner = pod;
    }
    if (found)
        return describe(a, s, own->affinity.required.v[0].topology_key, partner, found - 1);
    for (uint32_t i = 0; i < a->pods.n; i++)
        if (matches(c, own, a->pods.v[i]))
            return NULL; /* it follows a member that has no node yet */
    return MST_PHRASE(a, "no running pod matches its required pod affinity (%s)",
                      selector_text(a, &own->affinity.required.v->label_selector));
}

/* Returns the term of `owner` that keeps `other` away, if the two nodes share its domain. */
static const struct mst_pod_affinity_term *repulsion(const struct mst_cluster *c, uint32_t owner,
                                                     uint32_t other, uint32_t x, uint32_t y)
{
    const struct mst_affinity *own = mst_cluster_affinity(c, c->pods.v[owner].affinity);
    for (uint32_t i = 0; own && i < own->anti.required.n; i++) {
        const struct mst_pod_affinity_term *term = &own->anti.required.v[i];
        const mst_sym value = mst_nodes_label_of(&c->nodes, x, term->topology_key);
        if (value != MST_SYM_NONE &&
            value == mst_nodes_label_of(&c->nodes, y, term->topology_key) &&
            mst_term_means(c, term, own->ns, c->pods.v[other].labels, NULL))
            return term;
    }
    return NULL;
}

void mst_affinity_obstacle(struct mst_advisor *a, uint32_t row, struct mst_shortfall *s)
{
    const struct mst_cluster *c = a->cluster;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const uint32_t node = c->pods.v[pod].node;
        if (!c->pods.v[pod].live || node == MST_ROW_NONE)
            continue;
        const struct mst_pod_affinity_term *own = repulsion(c, s->member->pod, pod, row, node);
        const struct mst_pod_affinity_term *term =
            own ? own : repulsion(c, pod, s->member->pod, row, node);
        if (!term)
            continue;
        s->label = "pod anti-affinity";
        s->obstacle =
            MST_PHRASE(a, "%s anti-affinity (%s) keeps it out of the %s of %s",
                       own ? "its pod" : "another pod's", selector_text(a, &term->label_selector),
                       mst_advisor_text(a, term->topology_key), mst_advisor_placed(a, pod));
        return;
    }
    s->obstacle = attraction(a, s);
    s->label = s->obstacle ? "pod affinity" : NULL;
}
