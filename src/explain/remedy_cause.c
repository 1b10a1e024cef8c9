/*
 * remedy_cause.c - the cause of a failed placement, in one sentence and in a few words.
 */
#include "explain/remedy_internal.h"

#define TEXT(a, ...) mst_arena_printf(&(a)->arena, __VA_ARGS__)

void mst_advisor_cause(struct mst_advisor *a, const char *label, struct mst_str text)
{
    if (a->cause.n)
        mst_buf_text(&a->cause, "; ");
    else
        a->short_cause = mst_str_of(label);
    mst_buf_str(&a->cause, text);
}

static void size_cause(struct mst_advisor *a, const struct mst_shortfall *s,
                       const struct mst_edit *e)
{
    const uint32_t r = mst_nodes_resource_find(&a->cluster->nodes, e->key);
    mst_advisor_cause(a, "pod larger than any node",
                      TEXT(a, "a pod requests %s %s, but the largest suitable node has %s%s",
                           mst_advisor_amount(a, e->key, mst_usage_amount(&s->usage, r)),
                           mst_advisor_text(a, e->key), mst_advisor_amount(a, e->key, e->amount),
                           a->daemons[r] ? " beside its DaemonSet pods" : ""));
}

/* No node is eligible: what blocks those that come closest. */
static void block_causes(struct mst_advisor *a, const struct mst_shortfall *s)
{
    struct mst_draft d = { 0 };
    if (!mst_remedy_unblock(a, &(struct mst_draft){ 0 }, s, &d, 1) || !d.n)
        mst_advisor_cause(a, "no suitable node",
                          MST_STR("no worker node has the requested resources and labels"));
    for (const struct mst_edit *e = d.v; e < d.v + d.n; e++) {
        const char *pair = mst_edit_pair(a, e);
        if (e->kind == MST_FIX_UNCORDON)
            mst_advisor_cause(a, "nodes cordoned", MST_STR("the suitable nodes are cordoned"));
        else if (e->kind == MST_FIX_RECOVER)
            mst_advisor_cause(a, "nodes unhealthy",
                              TEXT(a, "the suitable nodes are unhealthy (%s)", pair));
        else if (e->kind == MST_FIX_TOLERATE)
            mst_advisor_cause(a, "untolerated taint",
                              TEXT(a, "the taint %s is not tolerated", pair));
        else if (e->kind == MST_FIX_DROP_SELECTOR)
            mst_advisor_cause(a, "selector matches no node",
                              TEXT(a, "the selector %s excludes the suitable nodes", pair));
        else
            size_cause(a, s, e);
    }
}

/* Nodes that one block alone rules out. */
static void side_causes(struct mst_advisor *a, const struct mst_shortfall *s)
{
    static const struct {
        uint8_t block;
        const char *state;
    } kinds[] = { { MST_BLOCK_CORDON, "cordoned" },
                  { MST_BLOCK_CONDITION, "unhealthy" },
                  { MST_BLOCK_TAINT, "tainted" } };
    for (size_t i = 0; i < MST_COUNT(kinds); i++) {
        uint32_t n = 0;
        for (uint32_t row = 0; row < a->node_count; row++)
            n += s->blocks[row] == kinds[i].block;
        if (n)
            mst_advisor_cause(a, kinds[i].state,
                              TEXT(a, "%u %s %s", n, n == 1 ? "node is" : "nodes are",
                                   kinds[i].state));
    }
}

static const char *progress(struct mst_advisor *a, const struct mst_shortfall *s)
{
    const struct mst_node_set *set = s->member->nodes;
    const uint32_t needed = s->placed + s->missing;
    const char *within = set && set->domain && set->domain->key != MST_SYM_NONE
                             ? TEXT(a, " in one %s", mst_advisor_text(a, set->domain->key)).p
                             : "";
    if (needed == 1)
        return *within ? TEXT(a, "no pod fits%s: ", within).p : "";
    return TEXT(a, "%u of %u required pods fit%s: ", s->placed, needed, within).p;
}

static void capacity_cause(struct mst_advisor *a, const struct mst_shortfall *s)
{
    const mst_sym resource = a->cluster->nodes.resource_name[s->resource];
    const char *name = mst_advisor_text(a, resource);
    const int64_t request = mst_usage_amount(&s->usage, s->resource);
    if (request > 0 && s->largest < request && s->free / request >= s->missing)
        mst_advisor_cause(a, TEXT(a, "%s fragmented", name).p,
                          TEXT(a, "%s%s %s remain free, but no node has %s", progress(a, s),
                               mst_advisor_amount(a, resource, s->free), name,
                               mst_advisor_amount(a, resource, request)));
    else
        mst_advisor_cause(a, TEXT(a, "not enough %s", name).p,
                          TEXT(a, "%snot enough free %s", progress(a, s), name));
}

static void filter_cause(struct mst_advisor *a, const struct mst_shortfall *s,
                         const struct mst_explanation *e)
{
    static const struct {
        const char *part, *label, *text;
    } known[] = {
        { "spread constraints", "topology spread",
          "a topology spread constraint rules out the free nodes" },
        { "anti-affinity", "pod anti-affinity", "pod anti-affinity rules out the free nodes" },
        { "pod affinity", "pod affinity", "no free node satisfies the pod affinity" },
        { "free ports", "host port in use", "a host port is in use on the free nodes" },
        { "is reserved", "capacity reserved",
          "the free capacity is reserved for a gang ahead of it" },
        { "Too many pods", "pod limit reached", "the nodes are at their pod limit" },
    };
    const char *text = s->reason.n ? s->reason.p : "no suitable node is left", *label = text;
    for (size_t i = 0; i < MST_COUNT(known) && s->reason.n; i++)
        if (strstr(s->reason.p, known[i].part)) {
            label = known[i].label;
            text = known[i].text;
        }
    for (uint32_t i = 0; i < e->classes.n && label == text; i++)
        if (e->classes.v[i].devices.n) {
            const struct mst_device_finding *f = e->classes.v[i].devices.v;
            label = "devices unavailable";
            text = TEXT(a, "claim %.*s: %.*s", MST_ARG(f->claim), MST_ARG(f->text)).p;
        }
    mst_advisor_cause(a, label, TEXT(a, "%s%s", s->everywhere ? "" : progress(a, s), text));
}

void mst_remedy_cause(struct mst_advisor *a, const struct mst_shortfall *s,
                      const struct mst_explanation *e)
{
    if (!a->node_count) {
        mst_advisor_cause(a, "no nodes", MST_STR("the cluster has no nodes"));
    } else if (!s->member || s->attempt.code == MST_ERROR) {
        mst_advisor_cause(a, "no placement", s->attempt.text);
    } else if (!s->eligible && !s->everywhere) {
        block_causes(a, s);
    } else {
        if (s->reason.n || s->resource == MST_RES_NONE)
            filter_cause(a, s, e);
        else
            capacity_cause(a, s);
        side_causes(a, s);
    }
}
