/*
 * pod_sets.c - see pod_sets.h.
 */
#include "provision/pod_sets.h"

#include "api/api.h"
#include "cluster/tree.h"

#define REQUIRED "requiredDuringSchedulingIgnoredDuringExecution"
#define TERMS REQUIRED ".nodeSelectorTerms"
#define TIE_LABEL "scheduling.muster/same-domain"

struct mst_str mst_pod_set_json(const struct mst_doc *doc, struct mst_arena *arena)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_doc_write(doc, &(struct mst_json_writer){ .out = &text });
    return mst_arena_str(arena, mst_buf_span(&text));
}

/* ---- the missing members ---- */

struct collecting {
    const struct mst_cluster *cluster;
    const mst_pod_shapes *shapes;
    struct mst_arena *arena;
    struct mst_pod_sets *out;
    bool ineligible;
    bool ties_children;
};

static uint32_t occupied_node(const struct mst_cluster *c, uint32_t group)
{
    for (uint32_t pod = mst_tree_first_pod(c, group); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, group, pod))
        if (c->pods.v[pod].node != MST_ROW_NONE && mst_member_counts(c, &c->pods.v[pod]))
            return c->pods.v[pod].node;
    return MST_ROW_NONE;
}

static struct mst_str pinned_domains(const struct collecting *x, uint32_t leaf)
{
    const struct mst_cluster *c = x->cluster;
    struct mst_doc *labels = mst_doc_new(x->arena, MST_OBJECT);
    for (uint32_t g = leaf; g != MST_ROW_NONE; g = c->groups.v[g].tree.parent) {
        const mst_sym_list keys = c->groups.v[g].topology_keys;
        const uint32_t node = keys.n ? occupied_node(c, g) : MST_ROW_NONE;
        for (uint32_t i = 0; i < keys.n && node != MST_ROW_NONE; i++) {
            const mst_sym value = mst_nodes_label_of(&c->nodes, node, keys.v[i]);
            if (value != MST_SYM_NONE)
                mst_doc_make(x->arena, labels, mst_sym_str(c->syms, keys.v[i]), MST_STRING)->text =
                    mst_sym_str(c->syms, value);
        }
    }
    return mst_pod_set_json(labels, x->arena);
}

/* Pod affinity ties only the widest level. The labels of HyperNodes exist only in muster. */
static struct mst_domain_tie tie_of(const struct collecting *x, uint32_t leaf)
{
    const struct mst_cluster *c = x->cluster;
    struct mst_domain_tie tie = { MST_ROW_NONE, MST_SYM_NONE };
    for (uint32_t g = leaf; g != MST_ROW_NONE; g = c->groups.v[g].tree.parent) {
        const mst_sym_list keys = c->groups.v[g].topology_keys;
        if (keys.n && (x->ties_children || c->groups.v[g].tree.root == g) &&
            !mst_str_has_prefix(mst_sym_str(c->syms, keys.v[0]), "hypernode.muster/") &&
            occupied_node(c, g) == MST_ROW_NONE)
            tie = (struct mst_domain_tie){ g, keys.v[0] };
    }
    return tie;
}

static void add_member(struct collecting *x, uint32_t pod, struct mst_str domains,
                       struct mst_domain_tie tie)
{
    struct mst_pod_sets *sets = x->out;
    const struct mst_pod_shape *shape = &x->shapes->v[pod];
    sets->hash += mst_hash_mix(shape->hash, mst_hash(domains.p, domains.n));
    if (shape->claim_templates)
        sets->obstacle = "the autoscaler does not expand the members' ResourceClaimTemplates";
    for (uint32_t i = 0; i < sets->n; i++) {
        struct mst_pod_set *set = &sets->v[i];
        if (set->shape->hash == shape->hash && mst_str_eq(set->shape->spec, shape->spec) &&
            mst_str_eq(set->domains, domains) && set->tie.group == tie.group) {
            set->count++;
            return;
        }
    }
    if (sets->n < MST_POD_SETS_MAX)
        sets->v[sets->n++] = (struct mst_pod_set){ shape, domains, 1, pod, tie };
    else
        sets->obstacle = "the members need more than 32 pod templates";
}

static void collect_members(struct collecting *x, uint32_t leaf)
{
    const struct mst_cluster *c = x->cluster;
    const struct mst_group_row *g = &c->groups.v[leaf];
    uint32_t *pods = MST_NEW_N(x->arena, uint32_t, g->member_count), n = 0;
    for (uint32_t pod = g->first_pod; pod != MST_ROW_NONE; pod = c->pods.v[pod].group_next) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (pod >= x->shapes->n || !x->shapes->v[pod].spec.p || p->assumed || p->gates.n ||
            !mst_member_counts(c, p))
            continue;
        x->ineligible |= x->shapes->v[pod].consumes;
        pods[n++] = pod;
    }
    const int64_t missing = g->min_count - g->scheduled_count;
    x->ineligible |= missing > n;
    mst_tree_sort_pods(c, pods, n); /* the order of arrival differs after a restart */
    const struct mst_str domains = pinned_domains(x, leaf);
    const struct mst_domain_tie tie = tie_of(x, leaf);
    for (uint32_t i = 0; i < missing && i < n; i++)
        add_member(x, pods[i], domains, tie);
}

/* MST_TREE_DEPTH_MAX bounds the recursion. */
static void collect(struct collecting *x, uint32_t group)
{
    const struct mst_group_row *groups = x->cluster->groups.v;
    if (!groups[group].composite) {
        collect_members(x, group);
        return;
    }
    const uint32_t first = groups[group].tree.first_child;
    int64_t missing = groups[group].min_count;
    for (uint32_t g = first; g != MST_ROW_NONE; g = groups[g].tree.next)
        missing -= mst_tree_satisfied(x->cluster, g, NULL, NULL);
    for (uint32_t g = first; g != MST_ROW_NONE && missing > 0; g = groups[g].tree.next) {
        if (!groups[g].tree.ready || groups[g].tree.depth > MST_TREE_DEPTH_MAX ||
            mst_tree_satisfied(x->cluster, g, NULL, NULL))
            continue;
        collect(x, g);
        missing--;
    }
    x->ineligible |= missing > 0;
}

void mst_pod_sets_of(const struct mst_cluster *cluster, const mst_pod_shapes *shapes, uint32_t root,
                     struct mst_arena *arena, struct mst_pod_sets *out)
{
    mst_assert(cluster->groups.v[root].tree.root == root && !cluster->txn_depth);
    struct collecting x = { cluster, shapes, arena, out, false, true };
    *out = (struct mst_pod_sets){ 0 };
    collect(&x, root);
    if (out->obstacle) { /* Children without ties can share templates. */
        x.ties_children = false;
        *out = (struct mst_pod_sets){ 0 };
        collect(&x, root);
    }
    if (x.ineligible)
        *out = (struct mst_pod_sets){ 0 };
}

static const struct mst_value *parse(struct mst_str json, struct mst_arena *arena)
{
    const struct mst_value *value = NULL;
    struct mst_err err;
    const mst_rc rc = mst_json_parse(json, NULL, arena, NULL, &value, &err);
    mst_assert(rc == MST_OK);
    return value;
}

/* Appends a term's requirements to those of `to`. False: it has none. */
static bool add_requirements(struct mst_doc *to, const struct mst_doc *term,
                             struct mst_arena *arena)
{
    static const char *const lists[] = { "matchExpressions", "matchFields" };
    bool any = false;
    for (size_t i = 0; i < MST_COUNT(lists); i++) {
        const struct mst_doc *list = mst_doc_get(term, lists[i]);
        for (const struct mst_doc *r = list ? list->first : NULL; r; r = r->next) {
            struct mst_doc *copy =
                mst_doc_append(arena, mst_doc_at(arena, to, lists[i], MST_ARRAY), MST_OBJECT);
            mst_doc_assign(arena, copy, mst_doc_tape(r, arena));
            any = true;
        }
    }
    return any;
}

/* A node must match a term of each list, so each pair becomes a term. An empty one fits none. */
static void intersect_terms(struct mst_doc *terms, const struct mst_doc *added,
                            struct mst_arena *arena)
{
    const struct mst_doc *own = terms->first;
    if (!own) {
        mst_doc_assign(arena, terms, mst_doc_tape(added, arena));
        return;
    }
    mst_doc_clear(terms);
    for (; own; own = own->next) {
        for (const struct mst_doc *other = added->first; other; other = other->next) {
            struct mst_doc *both = mst_doc_append(arena, terms, MST_OBJECT);
            if (!add_requirements(both, own, arena) || !add_requirements(both, other, arena))
                mst_doc_clear(both);
        }
    }
}

void mst_pod_set_template(const struct mst_pod_set *set, const struct mst_value *added,
                          struct mst_arena *arena, struct mst_doc *object)
{
    mst_doc_put(arena, object, "template.metadata.labels", parse(set->shape->labels, arena));
    mst_doc_put(arena, object, "template.spec", parse(set->shape->spec, arena));
    const struct mst_value *terms = mst_value_at(added, TERMS);
    if (terms)
        intersect_terms(mst_doc_at(arena, object, "template.spec.affinity.nodeAffinity." TERMS,
                                   MST_ARRAY),
                        mst_doc_of(arena, terms), arena);
    const struct mst_doc *domains = mst_doc_of(arena, parse(set->domains, arena));
    for (const struct mst_doc *label = domains->first; label; label = label->next) {
        struct mst_doc *to = mst_doc_at(arena, object, "template.spec.nodeSelector", MST_OBJECT);
        mst_doc_make(arena, to, label->key, MST_STRING)->text = label->text;
    }
}

static void exclude_domains(struct mst_str key, mst_strs domains, struct mst_arena *arena,
                            struct mst_doc *object)
{
    struct mst_doc *terms = mst_doc_new(arena, MST_ARRAY);
    struct mst_doc *term = mst_doc_append(arena, terms, MST_OBJECT);
    struct mst_doc *rule =
        mst_doc_append(arena, mst_doc_at(arena, term, "matchExpressions", MST_ARRAY), MST_OBJECT);
    mst_doc_set_str(arena, rule, "key", key);
    mst_doc_set_str(arena, rule, "operator", MST_STR("NotIn"));
    struct mst_doc *values = mst_doc_at(arena, rule, "values", MST_ARRAY);
    for (uint32_t i = 0; i < domains.n; i++)
        mst_doc_append(arena, values, MST_STRING)->text = domains.v[i];
    intersect_terms(mst_doc_at(arena, object, "template.spec.affinity.nodeAffinity." TERMS,
                               MST_ARRAY),
                    terms, arena);
}

void mst_pod_set_tie(const struct mst_cluster *cluster, const struct mst_pod_set *set,
                     mst_strs excluded, struct mst_arena *arena, struct mst_doc *object)
{
    if (set->tie.key == MST_SYM_NONE)
        return;
    const struct mst_str key = mst_sym_str(cluster->syms, set->tie.key);
    const struct mst_group_row *g = &cluster->groups.v[set->tie.group];
    const struct mst_str id =
        mst_arena_printf(arena, "%016llx",
                         (unsigned long long)mst_hash(g->name.p, g->name.n) + g->composite);
    if (excluded.n)
        exclude_domains(key, excluded, arena, object);
    mst_doc_set_str(arena, mst_doc_at(arena, object, "template.metadata.labels", MST_OBJECT),
                    TIE_LABEL, id);
    struct mst_doc *terms =
        mst_doc_at(arena, object, "template.spec.affinity.podAffinity." REQUIRED, MST_ARRAY);
    if (terms->first) /* A peer must match all terms, so ours would rule out the pod's own peers. */
        return;
    struct mst_doc *term = mst_doc_append(arena, terms, MST_OBJECT);
    mst_doc_set_str(arena, term, "topologyKey", key);
    mst_doc_set_str(arena, mst_doc_at(arena, term, "labelSelector.matchLabels", MST_OBJECT),
                    TIE_LABEL, id);
}

bool mst_pod_sets_alike(const struct mst_pod_set *a, const struct mst_pod_set *b,
                        struct mst_arena *arena)
{
    static const char *const fields[] = { "nodeSelector", "affinity.nodeAffinity", "tolerations" };
    const struct mst_value *x = parse(a->shape->spec, arena), *y = parse(b->shape->spec, arena);
    for (size_t i = 0; i < MST_COUNT(fields); i++) {
        const struct mst_value *u = mst_value_at(x, fields[i]), *v = mst_value_at(y, fields[i]);
        if (u && v ? !mst_value_equal(u, v) : u != v)
            return false;
    }
    return a->tie.group == b->tie.group && mst_str_eq(a->domains, b->domains);
}
