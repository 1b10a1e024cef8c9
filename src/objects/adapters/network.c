/*
 * network.c - see network.h.
 *
 * Invariants: a parent has a higher tier than its child, so there is no cycle. A member that
 *             several HyperNodes claim belongs to the first by tier and name.
 */
#include "adapters/network.h"

#include "api/names.h"
#include "base/sort.h"
#include "cel/cel.h"

#define TIER_KEY "hypernode.muster/tier-"

struct mst_hyper_node {
    struct mst_str name;
    mst_sym value; /* the name */
    int64_t tier;
    const struct mst_value *spec;
};

struct mst_tier {
    int64_t tier;
    mst_sym key;
};

struct mst_node_rule {
    uint32_t hyper_node;
    const void *regex; /* NULL: the selector applies */
    struct mst_label_selector selector;
};

static void spec_free(uint64_t value)
{
    struct mst_buf *spec = (void *)(uintptr_t)value;
    mst_buf_done(spec);
    mst_free(spec);
}

static void forget_build(struct mst_network *n)
{
    mst_vec_done(&n->hyper_nodes);
    mst_vec_done(&n->tiers);
    mst_vec_done(&n->rules);
    mst_map_done(&n->nodes);
    mst_map_done(&n->parents);
    mst_map_done(&n->tier_names);
    mst_arena_done(&n->arena);
    *n = (struct mst_network){ .specs = n->specs, .layers = n->layers, .used = n->used };
}

void mst_network_done(struct mst_network *n)
{
    const struct mst_map_entry *e;
    forget_build(n);
    for (uint32_t at = 0; mst_map_next(&n->specs, &at, &e);)
        spec_free(e->value);
    mst_map_done(&n->specs);
    mst_buf_done(&n->layers);
}

static void store(struct mst_network *n, struct mst_buf *to, const struct mst_value *spec)
{
    MST_AUTO(mst_buf) old = *to;
    *to = (struct mst_buf){ 0 };
    if (spec)
        mst_jw_value(&(struct mst_json_writer){ .out = to }, spec);
    n->stale |= !mst_str_eq(mst_buf_span(&old), mst_buf_span(to));
}

void mst_network_object(struct mst_network *n, const struct mst_object *object, bool exists)
{
    const struct mst_str name = object->u.meta.name;
    const struct mst_value *spec = exists ? object->u.foreign.spec : NULL;
    uint64_t value;
    if (object->kind == MST_KIND_NETWORK_TOPOLOGY) {
        if (mst_str_is(name, "default"))
            store(n, &n->layers, spec);
        return;
    }
    if (!mst_map_get(&n->specs, name, &value)) {
        value = (uintptr_t)mst_calloc(1, sizeof(struct mst_buf));
        mst_map_set(&n->specs, name, value);
    }
    store(n, (void *)(uintptr_t)value, spec);
    n->used = true;
    if (spec)
        return;
    mst_map_delete(&n->specs, name);
    spec_free(value);
}

/* ---- building ---- */

static const struct mst_value *parse(struct mst_network *n, const struct mst_buf *json)
{
    const struct mst_value *value;
    struct mst_err err;
    const struct mst_str text = mst_arena_str(&n->arena, mst_buf_span(json));
    return !text.n || mst_json_parse(text, NULL, &n->arena, NULL, &value, &err) ? NULL : value;
}

static void claim(struct mst_map *map, struct mst_str name, uint32_t index)
{
    if (name.n && !mst_map_has(map, name))
        mst_map_set(map, name, index);
}

/* Returns whether `reader` has found nothing malformed, and resets it. */
static bool was_valid(struct mst_network *n, struct mst_layout *reader)
{
    const struct mst_str hold = reader->hold;
    if (hold.p && !n->error.p)
        n->error = mst_arena_printf(&n->arena, "ignored: HyperNode %.*s: %.*s",
                                    MST_ARG(reader->name), MST_ARG(hold));
    reader->hold = MST_STR_NONE;
    return !hold.p;
}

static void read_member(struct mst_network *n, struct mst_layout *reader, uint32_t index,
                        const struct mst_value *member)
{
    const struct mst_str type = mst_layout_text(reader, member, "type");
    const struct mst_value *selector = mst_layout_get(reader, member, "selector", MST_OBJECT);
    const struct mst_str name = mst_value_text(selector, "exactMatch.name");
    const struct mst_str pattern = mst_value_text(selector, "regexMatch.pattern");
    const bool node = mst_str_is(type, "Node");
    struct mst_node_rule rule = { .hyper_node = index };
    struct mst_err err;
    if (name.n && (node || mst_str_is(type, "HyperNode"))) {
        claim(node ? &n->nodes : &n->parents, name, index);
        return;
    }
    if (node && pattern.n) {
        rule.regex = mst_cel_regex_compile(&n->arena, pattern, &err);
        if (!rule.regex)
            mst_layout_invalid(reader, mst_value_at(selector, "regexMatch.pattern"),
                               "a regular expression");
    } else if (node && mst_value_at(selector, "labelMatch")) {
        rule.selector = mst_layout_selector(reader, selector, "labelMatch");
    } else {
        mst_layout_invalid(reader, member,
                           "a Node with a selector, or a HyperNode with exactMatch");
    }
    if (was_valid(n, reader))
        mst_vec_push(&n->rules, rule);
}

static int by_tier(const void *a, const void *b, void *ctx)
{
    const struct mst_hyper_node *x = a, *y = b;
    (void)ctx;
    return x->tier != y->tier ? (x->tier > y->tier) - (x->tier < y->tier)
                              : mst_str_cmp(x->name, y->name);
}

void mst_network_build(struct mst_network *n, struct mst_syms *syms)
{
    const struct mst_map_entry *e;
    struct mst_layout reader = { .syms = syms, .arena = &n->arena };
    forget_build(n);
    n->layer_list = mst_value_at(parse(n, &n->layers), "networkTopologySpec");
    for (uint32_t at = 0; mst_map_next(&n->specs, &at, &e);) {
        struct mst_hyper_node h = { .value =
                                        mst_sym_of(syms, (struct mst_str){ e->key, e->key_n }) };
        reader.name = h.name = mst_sym_str(syms, h.value);
        reader.object = h.spec = parse(n, (void *)(uintptr_t)e->value);
        h.tier = mst_layout_count(&reader, h.spec, "tier", 0);
        (void)mst_layout_list(&reader, h.spec, "members");
        if (was_valid(n, &reader))
            mst_vec_push(&n->hyper_nodes, h);
    }
    mst_sort(n->hyper_nodes.v, n->hyper_nodes.n, sizeof(*n->hyper_nodes.v), by_tier, NULL);
    for (uint32_t i = 0; i < n->hyper_nodes.n; i++) {
        const struct mst_hyper_node *h = &n->hyper_nodes.v[i];
        reader.name = h->name;
        reader.object = h->spec;
        if (!i || h[-1].tier != h->tier) {
            const struct mst_str key =
                mst_arena_printf(&n->arena, TIER_KEY "%lld", (long long)h->tier);
            mst_vec_push(&n->tiers, (struct mst_tier){ h->tier, mst_sym_of(syms, key) });
        }
        claim(&n->tier_names, mst_value_text(h->spec, "tierName"), i);
        const struct mst_value *members = mst_layout_list(&reader, h->spec, "members");
        MST_EACH_ELEMENT (member, members)
            read_member(n, &reader, i, member);
    }
}

/* ---- look-ups ---- */

static const struct mst_hyper_node *leaf_of(const struct mst_network *n, struct mst_str node,
                                            mst_labels labels)
{
    uint64_t index = n->hyper_nodes.n;
    (void)mst_map_get(&n->nodes, node, &index);
    for (uint32_t i = 0; i < n->rules.n && n->rules.v[i].hyper_node < index; i++) {
        const struct mst_node_rule *rule = &n->rules.v[i];
        bool bad = false;
        if (rule->regex ? mst_cel_regex_matches(rule->regex, node)
                        : mst_label_selector_matches(&rule->selector, labels, &bad))
            index = rule->hyper_node;
    }
    return index < n->hyper_nodes.n ? &n->hyper_nodes.v[index] : NULL;
}

mst_labels mst_network_labels(const struct mst_network *n, const struct mst_syms *syms,
                              struct mst_str node, mst_labels labels, struct mst_arena *arena)
{
    if (!n->used)
        return labels;
    mst_labels out = { MST_NEW_N(arena, struct mst_label, labels.n + n->tiers.n), 0 };
    for (uint32_t i = 0; i < labels.n; i++)
        if (!mst_str_has_prefix(mst_sym_str(syms, labels.v[i].key), TIER_KEY))
            out.v[out.n++] = labels.v[i];
    const struct mst_hyper_node *h = leaf_of(n, node, out);
    for (uint32_t i = 0; h && i < n->tiers.n; i++) {
        const struct mst_tier *tier = &n->tiers.v[i];
        uint64_t parent;
        if (h->tier < tier->tier && mst_map_get(&n->parents, h->name, &parent) &&
            n->hyper_nodes.v[parent].tier == tier->tier)
            h = &n->hyper_nodes.v[parent];
        if (h->tier <= tier->tier)
            out.v[out.n++] = (struct mst_label){ tier->key, h->value };
    }
    return out;
}

struct mst_str mst_network_tier_key(struct mst_layout *l, struct mst_str tier)
{
    const struct mst_network *n = l->network;
    uint64_t index;
    int64_t highest;
    if (n->error.p)
        mst_layout_note(l, n->error);
    if (mst_map_get(&n->tier_names, tier, &index))
        highest = n->hyper_nodes.v[index].tier;
    else if (!mst_str_int64(tier, &highest))
        return MST_STR_NONE;
    for (uint32_t i = n->tiers.n; i-- > 0;)
        if (n->tiers.v[i].tier <= highest)
            return mst_sym_str(l->syms, n->tiers.v[i].key);
    return MST_STR_NONE;
}

bool mst_network_tier_is_cluster(const struct mst_layout *l, struct mst_str tier)
{
    const struct mst_network *n = l->network;
    int64_t number;
    if (!n->tiers.n || mst_map_has(&n->tier_names, tier) || mst_layout_configured_key(l, tier).n)
        return false;
    return mst_str_int64(tier, &number) && number > n->tiers.v[n->tiers.n - 1].tier;
}

void mst_network_prefer_low_tiers(struct mst_layout *l, struct mst_gang_part *part)
{
    enum { PREFERRED_MAX = 4 };
    const struct mst_network *n = l->network;
    if (!mst_str_has_prefix(part->required.n ? part->required : part->preferred, TIER_KEY))
        return;
    for (uint32_t i = 0; i < n->tiers.n && i < PREFERRED_MAX; i++) {
        const struct mst_str key = mst_sym_str(l->syms, n->tiers.v[i].key);
        if (mst_str_eq(key, part->required))
            break;
        part->preferred = i ? mst_arena_printf(l->arena, "%s,%s", part->preferred.p, key.p) : key;
    }
}

struct mst_str mst_network_layer_key(const struct mst_layout *l, struct mst_str layer)
{
    const struct mst_value *list = l->network->layer_list;
    if (mst_str_is(layer, "NodeTopologyLayer"))
        return MST_STR("kubernetes.io/hostname");
    if (!list || list->type != MST_ARRAY)
        return MST_STR_NONE;
    MST_EACH_ELEMENT (entry, list) {
        const struct mst_value *keys = mst_value_at(entry, "labelKey");
        if (!mst_str_eq(mst_value_text(entry, "topologyLayer"), layer) || !keys ||
            keys->type != MST_ARRAY || !keys->n)
            continue;
        const struct mst_str key = mst_value_text(mst_value_first(keys), "");
        if (key.n && mst_name_ok(MST_NAME_LABEL_KEY, key))
            return key;
    }
    return MST_STR_NONE;
}
