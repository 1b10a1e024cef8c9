/*
 * node_specs.c - parses the descriptions of --nodes.
 */
#include "manifest/node_specs.h"

#include <ctype.h>

#include "api/api.h"
#include "api/names.h"
#include "api/unmodelled.h"

/* Limits of resource.k8s.io/v1. */
enum { DRIVER_MAX = 63, ID_MAX = 32, ATTRIBUTE_VALUE_MAX = 64, DEVICE_PROPERTIES_MAX = 32 };

/* ---- words ---- */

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

static mst_rc check_resource(const struct mst_node_item *item, struct mst_err *err)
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

/* ---- items ---- */

/* Takes "/N" or "%N" off the value. */
static mst_rc parse_pattern(struct mst_node_item *item, struct mst_err *err)
{
    const struct mst_str block = split(&item->value, '/');
    if (block.p)
        return parse_count(block, &item->block, err);
    const struct mst_str cycle = split(&item->value, '%');
    return cycle.p ? parse_count(cycle, &item->cycle, err) : MST_OK;
}

static mst_rc check_prefix(struct mst_str prefix, struct mst_err *err)
{
    if (prefix.n && prefix.n <= MST_NODE_SPEC_PREFIX_MAX)
        return MST_OK;
    return mst_fail(err, MST_EINVAL, "the prefix must have 1 to %d characters",
                    MST_NODE_SPEC_PREFIX_MAX);
}

static mst_rc check_pair(const struct mst_node_item *item, struct mst_err *err)
{
    if (check_name(MST_NAME_LABEL_KEY, item->key, err))
        return MST_EINVAL;
    return item->value.n ? check_name(MST_NAME_LABEL_VALUE, item->value, err) : MST_OK;
}

static mst_rc parse_label(struct mst_node_item *item, struct mst_err *err)
{
    if (mst_str_is(item->key, "kubernetes.io/hostname"))
        return mst_fail(err, MST_EINVAL, "this label is the node's name; use name=PREFIX");
    if (parse_pattern(item, err) ||
        ((item->block || item->cycle) && check_prefix(item->value, err)))
        return MST_EINVAL;
    return check_pair(item, err);
}

static mst_rc parse_device(struct mst_node_item *item, struct mst_err *err)
{
    int64_t n = 0;
    if (item->key.n > DRIVER_MAX || !mst_name_ok(MST_NAME_SUBDOMAIN, item->key))
        return mst_fail(err, MST_EINVAL,
                        "a driver is a domain of at most %d characters, such as gpu.nvidia.com",
                        DRIVER_MAX);
    if (!mst_str_int64(item->value, &n) || n < 0 || n > MST_NODE_SPEC_DEVICES_MAX)
        return mst_fail(err, MST_EINVAL, "expected a number of devices from 0 to %d",
                        MST_NODE_SPEC_DEVICES_MAX);
    item->count = (uint32_t)n;
    return MST_OK;
}

/* [DOMAIN/]IDENTIFIER. */
static mst_rc check_property_name(struct mst_str name, struct mst_err *err)
{
    struct mst_str domain = name;
    const struct mst_str rest = split(&domain, '/');
    const struct mst_str id = rest.p ? rest : name;
    bool valid = id.n && id.n <= ID_MAX && !isdigit((unsigned char)id.p[0]) &&
                 !memchr(name.p, ' ', name.n) &&
                 (!rest.p || (domain.n <= DRIVER_MAX && mst_name_ok(MST_NAME_SUBDOMAIN, domain)));
    for (size_t i = 0; i < id.n; i++)
        valid &= isalnum((unsigned char)id.p[i]) || id.p[i] == '_';
    if (valid)
        return MST_OK;
    return mst_fail(err, MST_EINVAL,
                    "a name is [DOMAIN/]IDENTIFIER, with up to %d letters, digits and underscores",
                    ID_MAX);
}

static bool is_integer(struct mst_str text)
{
    int64_t n;
    return mst_str_is_decimal(text) && mst_str_int64(text, &n);
}

/* MAJOR.MINOR.PATCH. */
static bool is_version(struct mst_str text)
{
    for (int i = 0; i < 3; i++) {
        struct mst_str part = text;
        text = split(&part, '.');
        if (!is_integer(part) || part.p[0] == '-' || (text.p != NULL) != (i < 2))
            return false;
    }
    return true;
}

static const char *type_of(const struct mst_node_item *item)
{
    if (item->block || item->cycle)
        return item->value.n ? "string" : "int";
    if (mst_str_is(item->value, "true") || mst_str_is(item->value, "false"))
        return "bool";
    if (is_integer(item->value))
        return "int";
    return is_version(item->value) && !memchr(item->value.p, ' ', item->value.n) ? "version"
                                                                                 : "string";
}

static mst_rc parse_attribute(struct mst_node_item *item, struct mst_err *err)
{
    item->type = split(&item->key, ':');
    if (check_property_name(item->key, err))
        return MST_EINVAL;
    for (size_t i = 0; i < item->value.n; i++)
        if (item->value.p[i] < ' ' || item->value.p[i] > '~')
            return mst_fail(err, MST_EINVAL, "the value must be printable ASCII");
    if (item->value.n > ATTRIBUTE_VALUE_MAX)
        return mst_fail(err, MST_EINVAL, "the value may have at most %d characters",
                        ATTRIBUTE_VALUE_MAX);
    if (mst_str_is(item->type, "string"))
        return MST_OK;
    if (parse_pattern(item, err))
        return mst_wrap(err, "write attribute:NAME:string=VALUE for a value with / or %%");
    if ((item->block || item->cycle) && item->value.n && check_prefix(item->value, err))
        return MST_EINVAL;
    if (item->type.p && !mst_str_is(item->type, type_of(item)))
        return mst_fail(
            err, MST_EINVAL,
            "the type is string, or that of the value: bool (true), int (8) or version (1.2.3)");
    item->type = mst_str_of(type_of(item));
    return MST_OK;
}

static mst_rc check_capacity(const struct mst_node_item *item, struct mst_err *err)
{
    struct mst_quantity quantity;
    if (check_property_name(item->key, err))
        return MST_EINVAL;
    if (mst_quantity_parse(item->value, &quantity, err) || mst_quantity_sign(&quantity) < 0)
        return mst_fail(err, MST_EINVAL, "expected a quantity such as 8 or 80Gi");
    return MST_OK;
}

static mst_rc parse_value(struct mst_node_item *item, struct mst_err *err)
{
    switch (item->kind) {
    case MST_ITEM_NAME:
        return check_prefix(item->value, err) ? MST_EINVAL
                                              : check_name(MST_NAME_SUBDOMAIN, item->value, err);
    case MST_ITEM_LIKE: return check_name(MST_NAME_SUBDOMAIN, item->value, err);
    case MST_ITEM_RESOURCE:
        return check_name(MST_NAME_LABEL_KEY, item->key, err) ? MST_EINVAL
                                                              : check_resource(item, err);
    case MST_ITEM_LABEL: return parse_label(item, err);
    case MST_ITEM_TAINT: return check_pair(item, err);
    case MST_ITEM_DEVICE: return parse_device(item, err);
    case MST_ITEM_ATTRIBUTE: return parse_attribute(item, err);
    case MST_ITEM_CAPACITY: break;
    }
    return check_capacity(item, err);
}

static mst_rc parse_item(struct mst_str text, struct mst_node_item *item, struct mst_err *err)
{
    static const struct {
        const char *prefix;
        mst_node_item_kind kind;
    } kinds[] = { { "label:", MST_ITEM_LABEL },
                  { "taint:", MST_ITEM_TAINT },
                  { "device:", MST_ITEM_DEVICE },
                  { "attribute:", MST_ITEM_ATTRIBUTE },
                  { "capacity:", MST_ITEM_CAPACITY } };
    *item = (struct mst_node_item){ .kind = MST_ITEM_RESOURCE };
    for (size_t i = 0; i < MST_COUNT(kinds); i++)
        if (mst_str_has_prefix(text, kinds[i].prefix))
            item->kind = kinds[i].kind;
    item->key = item->kind == MST_ITEM_RESOURCE ? text : split(&text, ':');
    if (item->kind == MST_ITEM_TAINT) {
        item->effect = split(&item->key, ':');
        if (!item->effect.n || !mst_word_in(item->effect, "NoSchedule PreferNoSchedule NoExecute"))
            return mst_fail(err, MST_EINVAL,
                            "a taint ends in :NoSchedule, :PreferNoSchedule or :NoExecute");
    }
    item->value = split(&item->key, '=');
    if (!item->value.p && item->kind != MST_ITEM_TAINT)
        return mst_fail(err, MST_EINVAL,
                        "expected RESOURCE=QUANTITY, name=PREFIX, like=NODE, label:KEY=VALUE, "
                        "taint:KEY=VALUE:EFFECT, device:DRIVER=COUNT, attribute:NAME=VALUE or "
                        "capacity:NAME=QUANTITY");
    if (item->kind == MST_ITEM_RESOURCE && mst_str_is(item->key, "name"))
        item->kind = MST_ITEM_NAME;
    if (item->kind == MST_ITEM_RESOURCE && mst_str_is(item->key, "like"))
        item->kind = MST_ITEM_LIKE;
    return parse_value(item, err);
}

/* ---- descriptions ---- */

static bool is_property(const struct mst_node_item *item)
{
    return item->kind == MST_ITEM_ATTRIBUTE || item->kind == MST_ITEM_CAPACITY;
}

const struct mst_node_item *mst_node_spec_find(const struct mst_node_spec *spec,
                                               mst_node_item_kind kind, struct mst_str key)
{
    for (uint32_t i = 0; i < spec->item_count; i++)
        if (spec->items[i].kind == kind && (!key.p || mst_str_eq(spec->items[i].key, key)))
            return &spec->items[i];
    return NULL;
}

uint32_t mst_node_spec_device_end(const struct mst_node_spec *spec, uint32_t device)
{
    uint32_t end = device + 1;
    while (end < spec->item_count && is_property(&spec->items[end]))
        end++;
    return end;
}

/* The index of the item from `first` to before `end` that sets the same thing, else `end`. */
static uint32_t find_same(const struct mst_node_spec *spec, uint32_t first, uint32_t end,
                          const struct mst_node_item *item)
{
    while (first < end && (spec->items[first].kind != item->kind ||
                           !mst_str_eq(spec->items[first].key, item->key) ||
                           !mst_str_eq(spec->items[first].effect, item->effect)))
        first++;
    return first;
}

static mst_rc add_item(struct mst_node_spec *spec, struct mst_str text, struct mst_err *err)
{
    struct mst_node_item item;
    const uint32_t n = spec->item_count;
    uint32_t first = 0;
    if (parse_item(text, &item, err))
        return MST_EINVAL;
    if (is_property(&item)) {
        for (first = n; first && is_property(&spec->items[first - 1]);)
            first--;
        if (!first || spec->items[first - 1].kind != MST_ITEM_DEVICE)
            return mst_fail(err, MST_EINVAL, "it must follow device:DRIVER=COUNT");
        if (n - first == DEVICE_PROPERTIES_MAX)
            return mst_fail(err, MST_ELIMIT, "a device has at most %d attributes and capacities",
                            DEVICE_PROPERTIES_MAX);
    }
    /* A driver may have several kinds of devices. */
    if (item.kind != MST_ITEM_DEVICE && find_same(spec, first, n, &item) < n)
        return mst_fail(err, MST_EEXIST, "%.*s is given twice", MST_ARG(item.key));
    spec->items[spec->item_count++] = item;
    return MST_OK;
}

static mst_rc parse_spec(const char *text, struct mst_node_spec *spec, struct mst_err *err)
{
    struct mst_str count = mst_str_of(text);
    struct mst_str rest = split(&count, ':');
    if (!rest.n || memchr(count.p, '=', count.n))
        return mst_fail(err, MST_EINVAL,
                        "\"%s\": expected COUNT:RESOURCE=QUANTITY,... as in " MST_NODE_SPEC_EXAMPLE,
                        text);
    if (parse_count(count, &spec->node_count, err))
        return MST_EINVAL;
    while (rest.n) {
        struct mst_str item = rest;
        rest = split(&item, ',');
        if (spec->item_count == MST_NODE_SPEC_ITEMS_MAX)
            return mst_fail(err, MST_ELIMIT, "more than %d items", MST_NODE_SPEC_ITEMS_MAX);
        if (add_item(spec, item, err))
            return mst_wrap(err, "\"%.*s\"", MST_ARG(item));
    }
    return MST_OK;
}

mst_rc mst_node_specs_parse(const char *const *texts, uint32_t count, struct mst_arena *arena,
                            mst_node_specs *out, struct mst_err *err)
{
    struct mst_node_spec *specs = MST_NEW_N(arena, struct mst_node_spec, count);
    uint32_t node_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        const mst_rc rc = parse_spec(texts[i], &specs[i], err);
        if (rc)
            return rc;
        node_count += specs[i].node_count;
        if (node_count > MST_NODE_SPECS_NODES_MAX)
            return mst_fail(err, MST_ELIMIT, "more than %d nodes in total",
                            MST_NODE_SPECS_NODES_MAX);
    }
    *out = (mst_node_specs){ specs, count };
    return MST_OK;
}
