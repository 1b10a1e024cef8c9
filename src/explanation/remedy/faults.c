/*
 * faults.c - nodes that would do if they were repaired, and gangs that a fault has pinned.
 *
 * Nothing in the API marks a taint as a fault. It counts as one only if its key or value says so.
 * The value is ignored if the key names a pool, resource or label. A fault is never tolerated.
 */
#include "api/conditions.h"
#include "base/sort.h"
#include "cluster/closing.h"
#include "remedy/remedy_internal.h"

enum { RECOVERIES_MAX = 3 };

/* ---- taints ---- */

static bool are_peers(const struct mst_advisor *a, uint32_t x, uint32_t y)
{
    for (uint32_t r = MST_RES_FIXED; r < a->nodes->resource_count; r++)
        if (a->nodes->resource_extended[r] &&
            (a->nodes->allocatable[r][x] > 0 || mst_advisor_capacity(a, r, x)) !=
                (a->nodes->allocatable[r][y] > 0 || mst_advisor_capacity(a, r, y)))
            return false;
    return a->nodes->allocatable[MST_RES_CPU][x] == a->nodes->allocatable[MST_RES_CPU][y];
}

static bool is_lower(char c)
{
    return c >= 'a' && c <= 'z';
}

static bool is_letter(char c)
{
    return is_lower((char)(c | ' '));
}

/* Whether a word begins or ends before text[at]; also in "gpuError" and "GPUError". */
static bool is_boundary(const char *text, size_t at)
{
    return !at || !is_letter(text[at - 1]) || !is_letter(text[at]) ||
           (!is_lower(text[at]) && (is_lower(text[at - 1]) || is_lower(text[at + 1])));
}

/* Whether one of `words` begins a word of the text, in any case. A final $ ends the word. */
static bool mentions(const char *text, const char *const *words)
{
    for (size_t at = 0; text[at]; at++) {
        if (!is_boundary(text, at))
            continue;
        for (const char *const *word = words; *word; word++) {
            size_t i = 0;
            while ((*word)[i] && (text[at + i] | ' ') == (*word)[i])
                i++;
            if (!(*word)[i] || ((*word)[i] == '$' && is_boundary(text, at + i)))
                return true;
        }
    }
    return false;
}

static const char *const FAULT_WORDS[] = {
    "error",  "fail",   "fault",     "unhealthy", "health$", "healthy", "healthcheck",
    "broken", "bad$",   "degraded",  "xid",       "ecc$",    "problem", "repair",
    "maint",  "drain",  "quarantin", "notready",  "unready", "ready$",  "terminat",
    "reboot", "upgrad", "lost$",     NULL
};

bool mst_taint_is_fault(struct mst_str key)
{
    const char *slash = strchr(key.p, '/');
    if (mst_str_is(key, "node.kubernetes.io/unschedulable"))
        return false;
    return mst_str_has_prefix(key, "node.kubernetes.io/") ||
           mst_str_has_prefix(key, "node.cloudprovider.kubernetes.io/") ||
           mentions(slash ? slash + 1 : key.p, FAULT_WORDS);
}

bool mst_taint_value_is_fault(const struct mst_advisor *a, const struct mst_taint *taint)
{
    static const char *const pools[] = { "dedicated", "reserved", "team",     "tenant", "pool",
                                         "spot",      "preempt",  "role",     "sku",    "workload",
                                         "arch",      "scaleset", "critical", NULL };
    bool fault = !mentions(mst_advisor_text(a, taint->key), pools) &&
                 mst_nodes_resource_find(a->nodes, taint->key) == MST_RES_NONE &&
                 mentions(mst_advisor_text(a, taint->value), FAULT_WORDS);
    for (uint32_t row = 0; fault && row < a->node_count; row++)
        MST_EACH_ITEM (t, a->nodes->taint_sets.v[a->nodes->taint_set[row]])
            fault &= t != taint || mst_nodes_label_of(a->nodes, row, t->key) == MST_SYM_NONE;
    return fault;
}

/* ---- repairs ---- */

struct survey {
    struct mst_advisor *a;
    const struct mst_shortfall *s;
    mst_row_list rows; /* that only faults can block; those of the nearest domain first */
    struct mst_draft *draft;
};

static int nearest_first(const void *a, const void *b, void *ctx)
{
    const struct survey *x = ctx;
    const uint32_t left = *(const uint32_t *)a, right = *(const uint32_t *)b;
    const int inside = mst_node_set_has(x->a->nodes, x->s->member->nodes, right) -
                       mst_node_set_has(x->a->nodes, x->s->member->nodes, left);
    if (inside)
        return inside;
    return mst_nodes_rank(x->a->nodes)[left] < mst_nodes_rank(x->a->nodes)[right] ? -1 : 1;
}

static void add_repair(struct survey *x, struct mst_edit e)
{
    mst_sort(e.nodes.v, e.nodes.n, sizeof(*e.nodes.v), nearest_first, x);
    if (e.nodes.n)
        mst_draft_add(x->draft, e);
}

mst_sym mst_recovery_key(const struct mst_advisor *a, const struct mst_shortfall *s, uint32_t row)
{
    mst_sym key = MST_SYM_NONE;
    if (!(s->blocks[row] & MST_BLOCK_CONDITION))
        return key;
    if (a->nodes->maintenance[row] & MST_NODE_REFUSING)
        key = mst_sym_of_text(a->syms, MST_COND_NODE_CLOSED);
    MST_EACH_ITEM (t, a->nodes->taint_sets.v[a->nodes->taint_set[row]])
        if (mst_taint_repels(a, s->member->pod, t) == MST_BLOCK_CONDITION)
            key = t->key;
    return key;
}

bool mst_edit_reopens(const struct mst_advisor *a, const struct mst_edit *e)
{
    return e->kind == MST_FIX_RECOVER &&
           e->key == mst_sym_find(a->syms, MST_STR(MST_COND_NODE_CLOSED));
}

static void find_recoveries(struct survey *x)
{
    struct mst_advisor *a = x->a;
    bool *done = MST_NEW_N(&a->arena, bool, x->rows.n);
    for (uint32_t i = 0, found = 0; i < x->rows.n && found < RECOVERIES_MAX; i++) {
        struct mst_edit e = { MST_FIX_RECOVER,
                              .key = done[i] ? MST_SYM_NONE
                                             : mst_recovery_key(a, x->s, x->rows.v[i]) };
        if (e.key == MST_SYM_NONE)
            continue;
        e.nodes = mst_advisor_rows(a, x->rows.n - i);
        for (uint32_t k = i; k < x->rows.n; k++)
            if (mst_recovery_key(a, x->s, x->rows.v[k]) == e.key) {
                done[k] = true;
                e.nodes.v[e.nodes.n++] = x->rows.v[k];
            }
        add_repair(x, e);
        found++;
    }
}

static void find_lost_devices(struct survey *x)
{
    struct mst_advisor *a = x->a;
    const struct mst_cluster *c = a->cluster;
    MST_EACH_ITEM (want, x->s->usage.amounts) {
        struct mst_edit e = { MST_FIX_RESTORE, .key = want->name,
                              .nodes = mst_advisor_rows(a, x->rows.n) };
        for (uint32_t i = 0; i < x->rows.n; i++)
            if (mst_advisor_capacity(a, want->resource, x->rows.v[i]))
                e.nodes.v[e.nodes.n++] = x->rows.v[i];
        add_repair(x, e);
    }
    if (!mst_devices_needed(c->devices, mst_advisor_class(a, x->s->member->pod)))
        return;
    struct mst_edit e = { MST_FIX_DEVICES, .nodes = mst_advisor_rows(a, x->rows.n) };
    for (uint32_t i = 0; i < x->rows.n; i++)
        if (mst_devices_tainted(c->devices, c->nodes.name[x->rows.v[i]]).count)
            e.nodes.v[e.nodes.n++] = x->rows.v[i];
    mst_sort(e.nodes.v, e.nodes.n, sizeof(*e.nodes.v), nearest_first, x);
    if (e.nodes.n)
        e.key = mst_devices_tainted(c->devices, c->nodes.name[e.nodes.v[0]]).key;
    add_repair(x, e);
}

/* The peers of `model` that lack the key altogether, if fewer lack it than have it. */
static void find_unlabelled(struct survey *x, uint32_t model, mst_sym key, uint8_t excused)
{
    struct mst_advisor *a = x->a;
    struct mst_edit e = { MST_FIX_LABEL, .key = key,
                          .value = mst_nodes_label_of(a->nodes, model, key),
                          .nodes = mst_advisor_rows(a, a->node_count) };
    uint32_t labelled = 0;
    if (e.value == MST_SYM_NONE || strcmp(mst_advisor_text(a, key), "kubernetes.io/hostname") == 0)
        return;
    for (uint32_t row = 0; row < a->node_count; row++) {
        if (!are_peers(a, model, row))
            continue;
        if (mst_nodes_label_of(a->nodes, row, key) != MST_SYM_NONE)
            labelled++;
        else if (!(x->s->blocks[row] & ~(MST_BLOCKS_REPAIRABLE | excused)))
            e.nodes.v[e.nodes.n++] = row;
    }
    if (e.nodes.n < labelled)
        add_repair(x, e);
}

static void find_labels(struct survey *x)
{
    struct mst_advisor *a = x->a;
    const struct mst_node_set *set = x->s->member->nodes;
    const mst_labels selector = mst_advisor_class(a, x->s->member->pod)->node_selector;
    uint32_t model = MST_ROW_NONE;
    mst_assert_slow(!set || x->s->generation == mst_advisor_generation(a));
    for (uint32_t i = mst_node_set_size(set, a->nodes); i-- > 0;) {
        const uint32_t row = mst_node_set_row(set, i);
        model = row < a->node_count && !x->s->blocks[row] ? row : model;
    }
    if (model == MST_ROW_NONE)
        return;
    for (const struct mst_domain *d = set ? set->domain : NULL; d && d->parent; d = d->parent)
        find_unlabelled(x, model, d->key, 0);
    for (uint32_t i = 0; i < selector.n; i++)
        find_unlabelled(x, model, selector.v[i].key, MST_BLOCK_SELECTOR);
}

void mst_remedy_repairs(struct mst_advisor *a, const struct mst_shortfall *s, struct mst_draft *d)
{
    struct survey x = { a, s, mst_advisor_rows(a, a->node_count), d };
    struct mst_edit cordoned = { MST_FIX_UNCORDON, .nodes = mst_advisor_rows(a, a->node_count) };
    for (uint32_t row = 0; row < a->node_count; row++) {
        if (s->blocks[row] & ~MST_BLOCKS_REPAIRABLE)
            continue;
        x.rows.v[x.rows.n++] = row;
        if (s->blocks[row] & MST_BLOCK_CORDON)
            cordoned.nodes.v[cordoned.nodes.n++] = row;
    }
    add_repair(&x, cordoned);
    find_recoveries(&x);
    find_lost_devices(&x);
    find_labels(&x);
}

/* All repairs at once; the offer keeps those that are needed. */
void mst_remedy_repair(struct mst_advisor *a, const struct mst_draft *base,
                       const struct mst_shortfall *s)
{
    struct mst_draft d = *base;
    if (!s->member || s->everywhere)
        return;
    mst_remedy_repairs(a, s, &d);
    if (d.n > base->n && mst_draft_fits(a, &d))
        mst_advisor_offer(a, &d);
}

/* Lists the nodes without the key that are large enough for the pod, those with room first. */
static mst_row_list rows_without(struct mst_advisor *a, uint32_t pod, mst_sym key)
{
    const struct mst_usage *usage = mst_cluster_usage(a->cluster, a->cluster->pods.v[pod].usage);
    mst_row_list rows = mst_advisor_rows(a, a->node_count);
    mst_row_list busy = mst_advisor_rows(a, a->node_count);
    for (uint32_t row = 0; row < a->node_count; row++) {
        if (mst_nodes_label_of(a->nodes, row, key) != MST_SYM_NONE ||
            !mst_holds_if_empty(a, pod, usage, row))
            continue;
        mst_row_list *list = mst_room_now(a->cluster, pod, usage, row) ? &rows : &busy;
        list->v[list->n++] = row;
    }
    MST_EACH_ITEM (row, busy)
        rows.v[rows.n++] = *row;
    return rows;
}

/* After a pilot, its waiting pods still select the label that marked muster's nodes. */
bool mst_dedicated_labels(struct mst_advisor *a, struct mst_draft *out)
{
    *out = (struct mst_draft){ 0 };
    if (!a->templates.n)
        return false;
    const struct mst_template *t = a->templates.v;
    mst_draft_load(a, NULL);
    MST_EACH_ITEM (want, mst_advisor_class(a, t->pod)->node_selector) {
        if (!mst_template_source(a, t, want->key).outlived)
            continue;
        const mst_row_list rows = rows_without(a, t->pod, want->key);
        if (rows.n)
            MST_ADD_EDIT(out, MST_FIX_LABEL, .key = want->key, .value = want->value, .nodes = rows);
    }
    return out->n > 0;
}

/* ---- restarts ---- */

void mst_remedy_restart(struct mst_advisor *a, const struct mst_draft *base,
                        const struct mst_shortfall *s)
{
    const struct mst_cluster *c = a->cluster;
    if (a->entity.kind != MST_ENTITY_GROUP || !s->attempt.domains.pinned ||
        mst_devices_needed(c->devices, mst_advisor_class(a, a->pods.v[0])))
        return;
    const struct mst_group_row *g = &c->groups.v[a->entity.row];
    struct mst_edit e = { MST_FIX_RESTART, .group = a->entity.row, .key = s->attempt.domains.key,
                          .pods = mst_advisor_rows(a, g->member_count) };
    if (g->scheduled_count >= g->min_count)
        return; /* it runs */
    for (uint32_t pod = g->first_pod; pod != MST_ROW_NONE; pod = c->pods.v[pod].group_next) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (p->placeholder)
            return;
        if (p->node != MST_ROW_NONE && mst_member_counts(c, p))
            e.pods.v[e.pods.n++] = pod;
    }
    struct mst_draft d = mst_draft_with(base, e);
    if (!e.pods.n || d.n == base->n || !mst_draft_fits(a, &d))
        return;
    d.v[d.n - 1].value = mst_nodes_label_of(&c->nodes, a->landed, e.key);
    mst_advisor_offer(a, &d);
}
