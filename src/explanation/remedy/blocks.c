/*
 * blocks.c - what keeps a pod off a node however empty it is, and the edits that lift it.
 */
#include "api/unmodelled.h"
#include "base/sort.h"
#include "cluster/closing.h"
#include "remedy/remedy_internal.h"

enum { MEBIBYTE = 1 << 20 };

uint32_t mst_advisor_filter(const struct mst_advisor *a, const char *plugin)
{
    const struct mst_framework *fw = a->placer.fw;
    const uint32_t slot = mst_framework_slot(fw, plugin);
    return slot != MST_ROW_NONE && memchr(fw->filter, (int)slot, fw->filter_count) ? slot
                                                                                   : MST_ROW_NONE;
}

bool mst_advisor_counts(const struct mst_advisor *a, uint32_t pod, const struct mst_amount *want)
{
    const uint32_t slot = mst_advisor_filter(a, "NodeResourcesFit");
    if (slot == MST_ROW_NONE)
        return false;
    const struct mst_eval *eval = mst_eval_of(a->placer.evals, a->placer.fw, pod);
    return eval->pre_code == MST_SUCCESS && !(eval->skipped >> slot & 1) &&
           a->placer.fw->slots[slot].plugin->request(eval->filter_state[slot], want->resource) > 0;
}

uint8_t mst_taint_block(const struct mst_advisor *a, const struct mst_taint *taint)
{
    const struct mst_str key = mst_sym_str(a->syms, taint->key);
    if (mst_str_is(key, "node.kubernetes.io/unschedulable"))
        return MST_BLOCK_CORDON;
    if (mst_taint_is_fault(key))
        return MST_BLOCK_CONDITION;
    if (mst_word_in(key, "node-role.kubernetes.io/control-plane node-role.kubernetes.io/master"))
        return MST_BLOCK_FINAL;
    if (mst_word_in(key, "ToBeDeletedByClusterAutoscaler karpenter.sh/disrupted "
                         "karpenter.sh/disruption"))
        return MST_BLOCK_LEAVING;
    return mst_taint_value_is_fault(a, taint) ? MST_BLOCK_CONDITION : MST_BLOCK_TAINT;
}

uint8_t mst_taint_repels(const struct mst_advisor *a, uint32_t pod, const struct mst_taint *taint)
{
    const struct mst_class *k = mst_advisor_class(a, pod);
    const bool comparison =
        a->placer.fw->view.gates->on[MST_GATE_TaintTolerationComparisonOperators];
    if (strcmp(mst_advisor_text(a, taint->effect), "PreferNoSchedule") == 0)
        return 0;
    for (uint32_t i = 0; i < k->tolerations.n; i++)
        if (mst_toleration_tolerates(a->syms, &k->tolerations.v[i], taint, comparison))
            return 0;
    return mst_taint_block(a, taint);
}

static bool rejects(struct mst_eval *eval, uint32_t slot, uint32_t row)
{
    return slot != MST_ROW_NONE && mst_eval_plugin_verdict(eval, slot, row) != MST_VERDICT_OK;
}

static uint8_t size_block(const struct mst_advisor *a, const struct mst_amount *want, uint32_t row)
{
    const int64_t usable = mst_advisor_usable(a, want->resource, row);
    if (usable >= want->amount)
        return 0;
    if (mst_advisor_capacity(a, want->resource, row) >= want->amount)
        return MST_BLOCK_DEGRADED;
    return usable > 0 ? MST_BLOCK_SIZE : MST_BLOCK_FINAL;
}

bool mst_holds_if_empty(const struct mst_advisor *a, uint32_t pod, const struct mst_usage *usage,
                        uint32_t row)
{
    MST_EACH_ITEM (want, usage->amounts)
        if (size_block(a, want, row))
            return false;
    return mst_room_by_claims_if_empty(a->cluster, pod, row) > 0;
}

/* Quotes the filter that rejects the node. */
static void quote_filter(struct mst_advisor *a, const struct mst_eval *eval, uint32_t row,
                         struct mst_shortfall *s)
{
    const char *why = mst_advisor_reasons(a, eval, row).p;
    const char *also = s->blocks[row] & MST_BLOCK_SELECTOR ? ", and the selector excludes it"
                       : s->blocks[row] & ~MST_BLOCK_FINAL ? ", and is closed or has another taint"
                                                           : "";
    MST_EACH_ITEM (want, s->usage.amounts)
        if (size_block(a, want, row))
            also = MST_PHRASE(a, ", and too little %s", mst_advisor_text(a, want->name));
    s->label = "no suitable node";
    MST_EACH_ITEM (t, a->nodes->taint_sets.v[a->nodes->taint_set[row]])
        if (mst_taint_repels(a, s->member->pod, t) == MST_BLOCK_FINAL) {
            s->why = *also ? MST_WHY_NONE : MST_WHY_CONTROL_PLANE;
            s->label = *also ? s->label : "the control plane's taint";
            why = MST_PHRASE(a, "it has the taint %s%s", mst_advisor_text(a, t->key), also);
        }
    s->obstacle = MST_PHRASE(a, "the closest node, %s, is rejected: %s",
                             mst_advisor_text(a, a->nodes->name[row]), why);
}

struct mst_str mst_advisor_reasons(struct mst_advisor *a, const struct mst_eval *eval, uint32_t row)
{
    struct mst_reasons reasons = { .arena = &a->arena };
    mst_eval_reasons(eval, MST_ROW_NONE, row, eval->verdict[row], &reasons);
    return mst_arena_str(&a->arena, mst_reasons_joined(&reasons, &a->arena));
}

/* To lift a block is no use where the devices are too few. An open node gets a device finding. */
static void rule_out_by_claims(const struct mst_advisor *a, struct mst_shortfall *s)
{
    for (uint32_t row = 0; row < a->node_count; row++)
        if (s->blocks[row] && !mst_room_by_claims_if_empty(a->cluster, s->member->pod, row))
            s->blocks[row] |= MST_BLOCK_FINAL;
}

void mst_remedy_find_blocks(struct mst_advisor *a, struct mst_eval *eval, struct mst_shortfall *s)
{
    const uint32_t cordon = mst_advisor_filter(a, "NodeUnschedulable");
    const uint32_t selector = mst_advisor_filter(a, "NodeAffinity");
    const bool taints = mst_advisor_filter(a, "TaintToleration") != MST_ROW_NONE;
    uint32_t closest = MST_ROW_NONE, least = UINT32_MAX;
    uint8_t *of_set = MST_NEW_N(&a->arena, uint8_t, a->nodes->taint_sets.n);
    for (uint32_t set = 0; taints && set < a->nodes->taint_sets.n; set++)
        for (uint32_t i = 0; i < a->nodes->taint_sets.v[set].n; i++)
            of_set[set] |= mst_taint_repels(a, s->member->pod, &a->nodes->taint_sets.v[set].v[i]);
    for (uint32_t row = 0; row < a->node_count; row++) {
        uint8_t blocks = of_set[a->nodes->taint_set[row]];
        if (a->nodes->unschedulable[row] && rejects(eval, cordon, row))
            blocks |= MST_BLOCK_CORDON;
        if (mst_closing_refuses(a->cluster, row) && cordon != MST_ROW_NONE)
            blocks |= a->nodes->maintenance[row] & MST_NODE_REFUSING ? MST_BLOCK_CONDITION
                                                                     : MST_BLOCK_LEAVING;
        if (!mst_class_has_pool_of(mst_advisor_class(a, s->member->pod), a->nodes, row))
            blocks |= MST_BLOCK_FINAL;
        else if (rejects(eval, selector, row))
            blocks |= MST_BLOCK_SELECTOR;
        uint32_t distance = (uint32_t)__builtin_popcount(blocks);
        for (uint32_t i = 0; i < s->usage.amounts.n; i++) {
            const uint8_t block = size_block(a, &s->usage.amounts.v[i], row);
            blocks |= block;
            distance += block ? 2 : 0; /* Hardware is harder to change than a rule. */
        }
        s->blocks[row] = blocks;
        s->eligible += !blocks;
        closest = distance < least ? row : closest;
        least = MST_MIN(least, distance);
    }
    if (s->eligible)
        rule_out_by_claims(a, s);
    if (!s->eligible && a->node_count && eval->verdict[closest] != MST_VERDICT_OK)
        quote_filter(a, eval, closest, s);
}

/* ---- edits ---- */

bool mst_labels_meet(struct mst_syms *syms, mst_labels labels, struct mst_requirement *r)
{
    const struct mst_node_selector_term term = { .match_expressions = { r, 1 } };
    return mst_node_term_matches(syms, &term, labels, MST_SYM_NONE);
}

static void drop_unmatched(struct mst_advisor *a, const struct mst_class *k, uint32_t row,
                           struct mst_draft *d)
{
    const struct mst_label_set set = a->nodes->label_sets.v[a->nodes->label_set[row]];
    const mst_labels labels = { (struct mst_label *)set.v, set.n };
    MST_EACH_ITEM (want, k->node_selector)
        if (mst_labels_get(labels, want->key) != want->value)
            MST_ADD_EDIT(d, MST_FIX_DROP_SELECTOR, .key = want->key, .value = want->value);
    const struct mst_node_selector *required = &k->node_affinity.required;
    for (uint32_t i = 0; i < required->terms.n; i++)
        if (mst_node_term_matches(a->syms, &required->terms.v[i], labels, a->nodes->name[row]))
            return;
    if (!required->terms.n)
        return;
    const struct mst_node_selector_term *term = required->terms.v;
    MST_EACH_ITEM (r, term->match_expressions)
        if (!mst_labels_meet(a->syms, labels, r))
            mst_draft_add(d, (struct mst_edit){ MST_FIX_DROP_SELECTOR, .key = r->key });
    const struct mst_node_selector_term fields = { .match_fields = term->match_fields };
    if (fields.match_fields.n &&
        !mst_node_term_matches(a->syms, &fields, labels, a->nodes->name[row]))
        MST_ADD_EDIT(d, MST_FIX_DROP_SELECTOR, .key = fields.match_fields.v->key);
}

/* `rows` have the same blocks and taints; the first is the best. */
static void unblock(struct mst_advisor *a, const struct mst_shortfall *s, mst_row_list rows,
                    struct mst_draft *d)
{
    const struct mst_class *k = mst_advisor_class(a, s->member->pod);
    const uint32_t row = rows.v[0];
    const mst_sym condition = mst_recovery_key(a, s, row);
    if (s->blocks[row] & MST_BLOCK_CORDON)
        MST_ADD_EDIT(d, MST_FIX_UNCORDON, .nodes = rows);
    MST_EACH_ITEM (t, a->nodes->taint_sets.v[a->nodes->taint_set[row]]) {
        const uint8_t block = mst_taint_repels(a, s->member->pod, t) & s->blocks[row];
        /* A taint with the name of a resource only keeps out the pods that do not request it. */
        const bool named = mst_usage_amount(&s->usage, mst_nodes_resource_find(a->nodes, t->key));
        if (block == MST_BLOCK_TAINT)
            MST_ADD_EDIT(d, MST_FIX_TOLERATE, .key = t->key, .value = t->value, .effect = t->effect,
                         .of_request = named, .mistake = !s->eligible || named);
    }
    if (condition != MST_SYM_NONE)
        MST_ADD_EDIT(d, MST_FIX_RECOVER, .key = condition, .nodes = rows);
    if (s->blocks[row] & MST_BLOCK_SELECTOR)
        drop_unmatched(a, k, row, d);
    MST_EACH_ITEM (want, s->usage.amounts) {
        const int64_t usable = mst_advisor_usable(a, want->resource, row);
        if (size_block(a, want, row) == MST_BLOCK_DEGRADED)
            MST_ADD_EDIT(d, MST_FIX_RESTORE, .key = want->name, .nodes = rows);
        else if (usable < want->amount)
            MST_ADD_EDIT(d, MST_FIX_REQUEST, .key = want->name,
                         .amount = mst_round_request(want->resource, usable),
                         .mistake = !s->eligible);
    }
}

int64_t mst_round_request(uint32_t resource, int64_t amount)
{
    const bool bytes = resource == MST_RES_MEMORY || resource == MST_RES_EPHEMERAL;
    return bytes && amount > MEBIBYTE ? amount - amount % MEBIBYTE : amount;
}

struct blocked {
    uint32_t row, rank, cost;
    double share; /* of the pod's request that the node can give */
};

static int cheapest_first(const void *a, const void *b, void *ctx)
{
    const struct blocked *x = a, *y = b;
    (void)ctx;
    if (x->cost != y->cost)
        return x->cost < y->cost ? -1 : 1;
    if (x->share != y->share)
        return x->share > y->share ? -1 : 1;
    return x->rank < y->rank ? -1 : 1;
}

static struct blocked rate(const struct mst_advisor *a, const struct mst_shortfall *s, uint32_t row)
{
    const uint32_t blocks = s->blocks[row];
    /* A selector states the user's intent better than a request does. */
    const uint32_t weight =
        (uint32_t)__builtin_popcount(blocks) + (blocks & MST_BLOCK_SELECTOR ? 1 : 0);
    struct blocked b = { row, mst_nodes_rank(a->nodes)[row], weight << 8 | blocks, s->missing };
    MST_EACH_ITEM (want, s->usage.amounts) {
        const int64_t has = blocks & MST_BLOCK_SIZE ? mst_advisor_usable(a, want->resource, row)
                                                    : mst_nodes_free(a->nodes, want->resource, row);
        b.share = MST_MIN(b.share, (double)has / (double)want->amount);
    }
    return b;
}

uint32_t mst_remedy_unblock(struct mst_advisor *a, const struct mst_draft *base,
                            const struct mst_shortfall *s, struct mst_draft *out, uint32_t max)
{
    const uint32_t *taint_set = a->nodes->taint_set;
    struct blocked *v = MST_NEW_N(&a->arena, struct blocked, a->node_count);
    uint32_t n = 0, count = 0;
    for (uint32_t row = 0; row < a->node_count; row++) {
        if (!s->blocks[row] || s->blocks[row] & (MST_BLOCK_FINAL | MST_BLOCK_LEAVING))
            continue;
        v[n] = rate(a, s, row);
        n += !s->eligible || !(s->blocks[row] & MST_BLOCK_SIZE) || v[n].share >= 0.5;
    }
    mst_sort(v, n, sizeof(*v), cheapest_first, NULL);
    for (; n && count < max; count++) {
        const uint32_t first = v[0].row;
        const bool by_taints = s->blocks[first] & (MST_BLOCK_TAINT | MST_BLOCK_CONDITION);
        mst_row_list rows = { MST_NEW_N(&a->arena, uint32_t, n), 0 };
        uint32_t rest = 0;
        for (uint32_t i = 0; i < n; i++)
            if (s->blocks[v[i].row] == s->blocks[first] &&
                (!by_taints || taint_set[v[i].row] == taint_set[first]))
                rows.v[rows.n++] = v[i].row;
            else
                v[rest++] = v[i];
        n = rest;
        out[count] = *base;
        unblock(a, s, rows, &out[count]);
    }
    return count;
}
