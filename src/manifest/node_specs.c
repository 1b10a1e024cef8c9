/*
 * node_specs.c - parses the descriptions of --nodes and writes their Node manifests.
 *
 * Invariants: a description that parses yields valid nodes, so a mistake is reported once and not
 *             once per node.
 */
#include "manifest/node_specs.h"

#include "api/api.h"
#include "api/names.h"
#include "base/map.h"

#define HOSTNAME "kubernetes.io/hostname"

typedef enum { ITEM_NAME, ITEM_RESOURCE, ITEM_LABEL, ITEM_TAINT } item_kind;

struct item {
    item_kind kind;
    struct mst_str key, value, effect;
    uint32_t block; /* nodes per value; 1 for names; 0: no blocks */
    uint32_t cycle; /* values used in turn; 0: none */
    uint32_t first; /* number of the first block */
};

struct spec {
    uint32_t node_count, item_count;
    struct item *items;
};

struct generator {
    struct mst_arena arena;
    struct mst_map counters; /* counter_key -> blocks numbered so far */
    struct mst_json_writer w;
};

static const char *const defaults[] = {
    "name=node",
    "pods=110",
    "label:kubernetes.io/os=linux",
    "label:kubernetes.io/arch=amd64",
};

/* ---- parsing ---- */

static struct mst_str trim(struct mst_str s)
{
    while (s.n && memchr(" \t\r\n", s.p[0], 4))
        s = (struct mst_str){ s.p + 1, s.n - 1 };
    while (s.n && memchr(" \t\r\n", s.p[s.n - 1], 4))
        s.n--;
    return s;
}

/* Ends `text` before its first `separator` and returns the rest, absent without a separator. */
static struct mst_str split(struct mst_str *text, char separator)
{
    const char *at = text->n ? memchr(text->p, separator, text->n) : NULL;
    if (!at)
        return MST_STR_NONE;
    const size_t n = (size_t)(at - text->p);
    const struct mst_str rest = { at + 1, text->n - n - 1 };
    *text = trim((struct mst_str){ text->p, n });
    return trim(rest);
}

static mst_rc parse_count(struct mst_str text, uint32_t *out, struct mst_err *err)
{
    int64_t n = 0;
    if (!mst_str_int64(text, &n) || n < 1 || n > MST_NODE_SPECS_NODES_MAX)
        return mst_fail(err, MST_EINVAL, "\"%.*s\" is not a count from 1 to %d", MST_ARG(text),
                        MST_NODE_SPECS_NODES_MAX);
    *out = (uint32_t)n;
    return MST_OK;
}

static mst_rc check_name(mst_name_rule rule, struct mst_str text, struct mst_err *err)
{
    const struct mst_name_texts problems = mst_name_check(rule, MST_LENGTH_IN_BYTES, text);
    return problems.n ? mst_fail(err, MST_EINVAL, "%s", problems.v[0]) : MST_OK;
}

static mst_rc check_resource(const struct item *item, struct mst_err *err)
{
    struct mst_quantity quantity;
    const mst_resource_class class = mst_resource_classify(item->key);
    if (class == MST_RESOURCE_DROPPED)
        return mst_fail(err, MST_EINVAL,
                        "unknown resource; use cpu, memory, ephemeral-storage, pods, "
                        "hugepages-SIZE or a name such as nvidia.com/gpu; a label is written "
                        "label:KEY=VALUE");
    if (mst_quantity_parse(item->value, &quantity, err) || mst_quantity_sign(&quantity) < 0)
        return mst_fail(err, MST_EINVAL,
                        "expected a quantity such as 8, 500m or 64Gi; a label is written "
                        "label:KEY=VALUE");
    const int64_t milli = mst_quantity_milli(&quantity);
    if (milli == INT64_MAX)
        return mst_fail(err, MST_EINVAL, "the quantity is too large");
    if ((class == MST_RESOURCE_PODS || class == MST_RESOURCE_EXTENDED) && milli % 1000)
        return mst_fail(err, MST_EINVAL, "must be a whole number");
    return MST_OK;
}

static mst_rc parse_label(struct item *item, struct mst_err *err)
{
    if (mst_str_is(item->key, HOSTNAME))
        return mst_fail(err, MST_EINVAL, "this label is the node's name; use name=PREFIX");
    const struct mst_str block = split(&item->value, '/');
    if (block.p)
        return parse_count(block, &item->block, err);
    const struct mst_str cycle = split(&item->value, '%');
    return cycle.p ? parse_count(cycle, &item->cycle, err) : MST_OK;
}

static bool is_effect(struct mst_str text)
{
    return mst_str_is(text, "NoSchedule") || mst_str_is(text, "PreferNoSchedule") ||
           mst_str_is(text, "NoExecute");
}

static mst_rc parse_item(struct mst_str text, struct item *item, struct mst_err *err)
{
    enum { PREFIX_MAX = 56 }; /* leaves room for "-NUMBER" in a label value */
    item->kind = mst_str_has_prefix(text, "label:")   ? ITEM_LABEL
                 : mst_str_has_prefix(text, "taint:") ? ITEM_TAINT
                                                      : ITEM_RESOURCE;
    item->key = item->kind == ITEM_RESOURCE ? text : split(&text, ':');
    if (item->kind == ITEM_TAINT) {
        item->effect = split(&item->key, ':');
        if (!is_effect(item->effect))
            return mst_fail(err, MST_EINVAL,
                            "a taint ends in :NoSchedule, :PreferNoSchedule or :NoExecute");
    }
    item->value = split(&item->key, '=');
    if (!item->value.p && item->kind != ITEM_TAINT)
        return mst_fail(err, MST_EINVAL,
                        "expected RESOURCE=QUANTITY, name=PREFIX, label:KEY=VALUE or "
                        "taint:KEY=VALUE:EFFECT");
    if (item->kind == ITEM_RESOURCE && mst_str_is(item->key, "name")) {
        item->kind = ITEM_NAME;
        item->block = 1;
    }
    if (check_name(MST_NAME_LABEL_KEY, item->key, err))
        return MST_EINVAL;
    if (item->kind == ITEM_RESOURCE)
        return check_resource(item, err);
    if (item->kind == ITEM_LABEL && parse_label(item, err))
        return MST_EINVAL;
    if ((item->block || item->cycle) && (!item->value.n || item->value.n > PREFIX_MAX))
        return mst_fail(err, MST_EINVAL, "the prefix must have 1 to %d characters", PREFIX_MAX);
    if (!item->value.n)
        return MST_OK;
    return check_name(item->kind == ITEM_NAME ? MST_NAME_SUBDOMAIN : MST_NAME_LABEL_VALUE,
                      item->value, err);
}

/* MST_EEXIST when the description has that item already. */
static mst_rc add_item(struct spec *spec, struct mst_str text, struct mst_err *err)
{
    struct item item = { 0 };
    const mst_rc rc = parse_item(text, &item, err);
    if (rc)
        return rc;
    for (uint32_t i = 0; i < spec->item_count; i++) {
        const struct item *other = &spec->items[i];
        if (other->kind == item.kind && mst_str_eq(other->key, item.key) &&
            mst_str_eq(other->effect, item.effect))
            return mst_fail(err, MST_EEXIST, "%.*s is given twice", MST_ARG(item.key));
    }
    spec->items[spec->item_count++] = item;
    return MST_OK;
}

static mst_rc parse_spec(struct generator *g, const char *text, struct spec *spec,
                         struct mst_err *err)
{
    struct mst_str count = mst_str_of(text);
    struct mst_str rest = split(&count, ':');
    if (!rest.n || memchr(count.p, '=', count.n))
        return mst_fail(err, MST_EINVAL,
                        "\"%s\": expected COUNT:RESOURCE=QUANTITY,... as in " MST_NODE_SPEC_EXAMPLE,
                        text);
    if (parse_count(count, &spec->node_count, err))
        return MST_EINVAL;
    spec->items = MST_NEW_N(&g->arena, struct item, MST_NODE_SPEC_ITEMS_MAX + MST_COUNT(defaults));
    while (rest.n) {
        struct mst_str item = rest;
        rest = split(&item, ',');
        if (spec->item_count == MST_NODE_SPEC_ITEMS_MAX)
            return mst_fail(err, MST_ELIMIT, "more than %d items", MST_NODE_SPEC_ITEMS_MAX);
        if (add_item(spec, item, err))
            return mst_wrap(err, "\"%.*s\"", MST_ARG(item));
    }
    for (size_t i = 0; i < MST_COUNT(defaults); i++) {
        const mst_rc rc = add_item(spec, mst_str_of(defaults[i]), NULL);
        mst_assert(rc == MST_OK || rc == MST_EEXIST);
    }
    return MST_OK;
}

/* ---- numbering ---- */

static struct mst_str counter_key(struct generator *g, const struct item *item)
{
    return mst_arena_printf(&g->arena, "%d %.*s=%.*s", (int)item->kind, MST_ARG(item->key),
                            MST_ARG(item->value));
}

static void number_blocks(struct generator *g, const struct spec *spec)
{
    for (uint32_t i = 0; i < spec->item_count; i++) {
        struct item *item = &spec->items[i];
        if (!item->block)
            continue;
        const struct mst_str key = counter_key(g, item);
        uint64_t used = 0;
        (void)mst_map_get(&g->counters, key, &used);
        item->first = (uint32_t)used;
        mst_map_set(&g->counters, key, used + (spec->node_count + item->block - 1) / item->block);
    }
}

/* Names are padded with zeros, because nodes are listed and ties are broken by name. */
static struct mst_str value_for(struct generator *g, const struct item *item, uint32_t node_i)
{
    if (!item->block && !item->cycle)
        return item->value;
    int width = 1;
    uint64_t used = 0;
    if (item->kind == ITEM_NAME && mst_map_get(&g->counters, counter_key(g, item), &used))
        for (uint64_t last = used - 1; last >= 10; last /= 10)
            width++;
    const uint32_t number = item->block ? item->first + node_i / item->block : node_i % item->cycle;
    return mst_arena_printf(&g->arena, "%.*s-%0*u", MST_ARG(item->value), width, number);
}

/* ---- writing ---- */

static void write_member(struct mst_json_writer *w, const char *key, struct mst_str value)
{
    mst_jw_key(w, key);
    mst_jw_str(w, value);
}

static void begin_object(struct mst_json_writer *w, const char *key)
{
    mst_jw_key(w, key);
    mst_jw_object_begin(w);
}

/* Writes the items of one kind as members and returns the last value. */
static struct mst_str write_items(struct generator *g, const struct spec *spec, item_kind kind,
                                  uint32_t node_i)
{
    struct mst_str value = MST_STR("");
    for (uint32_t i = 0; i < spec->item_count; i++) {
        if (spec->items[i].kind != kind)
            continue;
        value = value_for(g, &spec->items[i], node_i);
        mst_jw_key_str(&g->w, spec->items[i].key);
        mst_jw_str(&g->w, value);
    }
    return value;
}

static void write_taints(struct mst_json_writer *w, const struct spec *spec)
{
    mst_jw_key(w, "taints");
    mst_jw_array_begin(w);
    for (uint32_t i = 0; i < spec->item_count; i++) {
        const struct item *item = &spec->items[i];
        if (item->kind != ITEM_TAINT)
            continue;
        mst_jw_object_begin(w);
        write_member(w, "key", item->key);
        if (item->value.n)
            write_member(w, "value", item->value);
        write_member(w, "effect", item->effect);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

static void write_node(struct generator *g, const struct spec *spec, uint32_t node_i)
{
    struct mst_json_writer *w = &g->w;
    mst_jw_object_begin(w);
    begin_object(w, "metadata");
    const struct mst_str name = write_items(g, spec, ITEM_NAME, node_i);
    begin_object(w, "labels");
    write_member(w, HOSTNAME, name);
    write_items(g, spec, ITEM_LABEL, node_i);
    mst_jw_object_end(w);
    mst_jw_object_end(w);
    begin_object(w, "spec");
    write_taints(w, spec);
    mst_jw_object_end(w);
    begin_object(w, "status");
    begin_object(w, "allocatable");
    write_items(g, spec, ITEM_RESOURCE, node_i);
    mst_jw_object_end(w);
    mst_jw_object_end(w);
    mst_jw_object_end(w);
}

static void write_list(struct generator *g, const struct spec *specs, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++)
        number_blocks(g, &specs[i]);
    mst_jw_object_begin(&g->w);
    write_member(&g->w, "apiVersion", MST_STR("v1"));
    write_member(&g->w, "kind", MST_STR("NodeList"));
    mst_jw_key(&g->w, "items");
    mst_jw_array_begin(&g->w);
    for (uint32_t i = 0; i < count; i++)
        for (uint32_t node_i = 0; node_i < specs[i].node_count; node_i++)
            write_node(g, &specs[i], node_i);
    mst_jw_array_end(&g->w);
    mst_jw_object_end(&g->w);
}

mst_rc mst_node_specs_write(const char *const *specs, uint32_t count, struct mst_buf *out,
                            struct mst_err *err)
{
    struct generator g = { .w = { .out = out } };
    struct spec *parsed = MST_NEW_N(&g.arena, struct spec, count);
    uint32_t node_count = 0;
    mst_rc rc = MST_OK;
    for (uint32_t i = 0; i < count && !rc; i++) {
        rc = parse_spec(&g, specs[i], &parsed[i], err);
        node_count += parsed[i].node_count;
        if (!rc && node_count > MST_NODE_SPECS_NODES_MAX)
            rc = mst_fail(err, MST_ELIMIT, "more than %d nodes in total", MST_NODE_SPECS_NODES_MAX);
    }
    if (!rc)
        write_list(&g, parsed, count);
    mst_map_done(&g.counters);
    mst_arena_done(&g.arena);
    return rc;
}
