/*
 * node_manifests.c - see node_manifests.h.
 */
#include "manifest/node_manifests.h"

#include "api/devices.h"
#include "api/names.h"
#include "api/unmodelled.h"
#include "codec/doc.h"
#include "manifest/compute_domains.h"

#define HOSTNAME "kubernetes.io/hostname"
#define DEVICE_API "resource.k8s.io/v1"
#define DEFAULT_CPU "96"
#define DEFAULT_MEMORY "1Ti"

struct pool {
    const struct mst_node_spec *spec;
    const struct mst_object *model;                 /* NULL: none */
    MST_LIST(const struct mst_object *) companions; /* its ResourceSlices and CSINode */
    struct mst_str prefix;
    uint32_t first_node;
    uint32_t first_block[MST_NODE_SPEC_ITEMS_MAX];
};

struct generator {
    const struct mst_scenario *input;
    const struct mst_node_spec *defaults;
    struct mst_arena arena;
    struct mst_arena scratch; /* of one node */
    struct mst_map counters;  /* a prefix, or KEY=VALUE -> numbers used so far */
    struct mst_json_writer w;
    /* The node that is being written. */
    const struct pool *pool;
    struct mst_str name;
    uint32_t slice_count;
};

static const struct mst_node_spec *node_defaults(struct mst_arena *arena)
{
    static const char *const text =
        "1:cpu=" DEFAULT_CPU ",memory=" DEFAULT_MEMORY ",pods=110,ephemeral-storage=1Ti,"
        "label:kubernetes.io/os=linux,label:kubernetes.io/arch=amd64";
    mst_node_specs specs = { 0 };
    struct mst_err err;
    const mst_rc rc = mst_node_specs_parse(&text, 1, arena, &specs, &err);
    mst_assert(rc == MST_OK);
    return specs.v;
}

const char *mst_node_default_of(mst_node_specs specs, struct mst_str resource)
{
    const bool is_cpu = mst_str_is(resource, "cpu");
    if (!is_cpu && !mst_str_is(resource, "memory"))
        return nullptr;
    MST_EACH_ITEM (spec, specs)
        if (!mst_node_spec_find(spec, MST_ITEM_LIKE, MST_STR_NONE) &&
            !mst_node_spec_find(spec, MST_ITEM_RESOURCE, resource))
            return is_cpu ? DEFAULT_CPU : DEFAULT_MEMORY;
    return nullptr;
}

/* ---- what a copy is made from ---- */

/* The documents of the user or the cluster. */
static const struct mst_object *given(const struct mst_scenario *input, uint32_t index,
                                      mst_kind kind)
{
    const struct mst_scenario_doc *doc = &input->docs.v[index];
    return doc->object.kind == kind && !mst_doc_is_described(doc) ? &doc->object : NULL;
}

static const struct mst_object *find_given(const struct mst_scenario *input, mst_kind kind,
                                           struct mst_str name)
{
    const struct mst_scenario_doc *best = NULL;
    for (uint32_t i = 0; i < input->docs.n; i++) {
        const struct mst_object *object = given(input, i, kind);
        if (object && mst_str_eq(object->u.meta.name, name) &&
            (!best || best->origin < input->docs.v[i].origin))
            best = &input->docs.v[i];
    }
    return best ? &best->object : NULL;
}

/* Devices that the description lists replace all of their driver. */
static void find_companions(struct generator *g, struct pool *pool)
{
    const struct mst_scenario *input = g->input;
    const struct mst_str name = pool->model->u.meta.name;
    const struct mst_object *csi = find_given(input, MST_KIND_CSI_NODE, name);
    pool->companions.v = MST_NEW_N(&g->arena, const struct mst_object *, input->docs.n);
    if (csi)
        pool->companions.v[pool->companions.n++] = csi;
    for (uint32_t i = 0; i < input->docs.n; i++) {
        const struct mst_object *object = given(input, i, MST_KIND_RESOURCE_SLICE);
        if (object &&
            mst_str_eq(mst_sym_str(input->syms, object->u.slice.access.node_name), name) &&
            !mst_node_spec_find(pool->spec, MST_ITEM_DEVICE,
                                mst_sym_str(input->syms, object->u.slice.driver)) &&
            (!object->u.meta.name.n ||
             object == find_given(input, MST_KIND_RESOURCE_SLICE, object->u.meta.name)))
            pool->companions.v[pool->companions.n++] = object;
    }
}

static mst_rc fail_without_model(const struct mst_scenario *input, struct mst_str name,
                                 struct mst_err *err)
{
    enum { DISTANCE_MAX = 64 };
    struct mst_str nearest = MST_STR_NONE;
    uint32_t least = UINT32_MAX;
    for (uint32_t i = 0; i < input->docs.n; i++) {
        const struct mst_object *node = given(input, i, MST_KIND_NODE);
        const uint32_t distance =
            node ? mst_edit_distance(name, node->u.meta.name, DISTANCE_MAX) : UINT32_MAX;
        if (distance < least) {
            least = distance;
            nearest = node->u.meta.name;
        }
    }
    if (nearest.n)
        return mst_fail(err, MST_EINVAL,
                        "like=%.*s: there is no such node; the nearest name is %.*s", MST_ARG(name),
                        MST_ARG(nearest));
    return mst_fail(
        err, MST_EINVAL,
        "like=%.*s: there is no node to copy; add a dump with -f, or a cluster with --context",
        MST_ARG(name));
}

/* ---- numbering ---- */

/* Returns the first of `count` new numbers. */
static uint32_t take_numbers(struct generator *g, struct mst_str key, uint32_t count)
{
    uint64_t used = 0;
    (void)mst_map_get(&g->counters, key, &used);
    mst_map_set(&g->counters, key, used + count);
    return (uint32_t)used;
}

/* The first label of the model's name, which may be a long domain. */
static struct mst_str copy_prefix(struct generator *g, struct mst_str name)
{
    const char *dot = memchr(name.p, '.', name.n);
    const size_t n =
        MST_MIN(dot ? (size_t)(dot - name.p) : name.n, MST_NODE_SPEC_PREFIX_MAX - strlen("-copy"));
    return mst_arena_printf(&g->arena, "%.*s-copy", (int)n, name.p);
}

static mst_rc pool_init(struct generator *g, struct pool *pool, const struct mst_node_spec *spec,
                        struct mst_err *err)
{
    const struct mst_node_item *like = mst_node_spec_find(spec, MST_ITEM_LIKE, MST_STR_NONE);
    const struct mst_node_item *name = mst_node_spec_find(spec, MST_ITEM_NAME, MST_STR_NONE);
    pool->spec = spec;
    pool->prefix = name ? name->value : like ? copy_prefix(g, like->value) : MST_STR("node");
    pool->first_node = take_numbers(g, pool->prefix, spec->node_count);
    for (uint32_t i = 0; i < spec->item_count; i++) {
        const struct mst_node_item *item = &spec->items[i];
        if (item->kind == MST_ITEM_LABEL && item->block)
            pool->first_block[i] =
                take_numbers(g,
                             mst_arena_printf(&g->arena, "%.*s=%.*s", MST_ARG(item->key),
                                              MST_ARG(item->value)),
                             (spec->node_count + item->block - 1) / item->block);
    }
    if (!like)
        return MST_OK;
    pool->model = find_given(g->input, MST_KIND_NODE, like->value);
    if (!pool->model)
        return fail_without_model(g->input, like->value, err);
    find_companions(g, pool);
    return MST_OK;
}

/* Names are padded with zeros, because nodes are listed and ties are broken by name. */
static struct mst_str node_name(struct generator *g, const struct pool *pool, uint32_t node_i)
{
    int width = 1;
    for (uint32_t last = take_numbers(g, pool->prefix, 0) - 1; last >= 10; last /= 10)
        width++;
    return mst_arena_printf(&g->scratch, "%.*s-%0*u", MST_ARG(pool->prefix), width,
                            pool->first_node + node_i);
}

static struct mst_str value_at(struct generator *g, const struct mst_node_item *item,
                               uint32_t first_block, uint32_t index)
{
    if (!item->block && !item->cycle)
        return item->value;
    const uint32_t number = item->block ? first_block + index / item->block : index % item->cycle;
    return mst_arena_printf(&g->scratch, "%.*s%s%u", MST_ARG(item->value), item->value.n ? "-" : "",
                            number);
}

/* ---- nodes ---- */

static struct mst_doc *new_object(struct generator *g, const char *api_version, const char *kind,
                                  struct mst_str name)
{
    struct mst_doc *doc = mst_doc_new(&g->scratch, MST_OBJECT);
    mst_doc_set_str(&g->scratch, doc, "apiVersion", mst_str_of(api_version));
    mst_doc_set_str(&g->scratch, doc, "kind", mst_str_of(kind));
    mst_doc_at(&g->scratch, doc, "metadata.name", MST_STRING)->text = name;
    return doc;
}

static void set_member(struct generator *g, struct mst_doc *doc, const char *path,
                       struct mst_str key, struct mst_str value)
{
    mst_doc_make(&g->scratch, mst_doc_at(&g->scratch, doc, path, MST_OBJECT), key, MST_STRING)
        ->text = value;
}

static void add_taint(struct generator *g, struct mst_doc *node, struct mst_str key,
                      struct mst_str value, struct mst_str effect)
{
    struct mst_arena *a = &g->scratch;
    struct mst_doc *taint =
        mst_doc_append(a, mst_doc_at(a, node, "spec.taints", MST_ARRAY), MST_OBJECT);
    mst_doc_set_str(a, taint, "key", key);
    if (value.n)
        mst_doc_set_str(a, taint, "value", value);
    mst_doc_set_str(a, taint, "effect", effect);
}

/* Those that Kubernetes or an autoscaler sets for a while. */
static bool is_transient(struct mst_str taint)
{
    return mst_str_has_prefix(taint, "node.kubernetes.io/") ||
           mst_str_has_prefix(taint, "node.cloudprovider.kubernetes.io/") ||
           mst_word_in(taint, "ToBeDeletedByClusterAutoscaler DeletionCandidateOfClusterAutoscaler "
                              "karpenter.sh/disrupted");
}

static void copy_model(struct generator *g, struct mst_doc *node)
{
    static const char *const paths[] = { "status.capacity", "status.allocatable",
                                         "status.declaredFeatures",
                                         "status.nodeInfo.kubeletVersion",
                                         "spec.podPreemptionPolicy" };
    const struct mst_syms *syms = g->input->syms;
    const struct mst_node *model = &g->pool->model->u.node;
    const struct mst_value *source = g->pool->model->source;
    /* A server defaults allocatable to the capacity, which an item must not prevent. */
    mst_doc_put(&g->scratch, node, "status.allocatable", mst_value_at(source, "status.capacity"));
    for (size_t i = 0; i < MST_COUNT(paths); i++)
        mst_doc_put(&g->scratch, node, paths[i], mst_value_at(source, paths[i]));
    for (uint32_t i = 0; i < model->meta.labels.n; i++) {
        const struct mst_str value = mst_sym_str(syms, model->meta.labels.v[i].value);
        set_member(g, node, "metadata.labels", mst_sym_str(syms, model->meta.labels.v[i].key),
                   mst_str_eq(value, model->meta.name) ? g->name : value);
    }
    for (uint32_t i = 0; i < model->taints.n; i++) {
        const struct mst_taint *taint = &model->taints.v[i];
        const struct mst_str key = mst_sym_str(syms, taint->key);
        if (!is_transient(key) && !mst_node_spec_find(g->pool->spec, MST_ITEM_TAINT, key))
            add_taint(g, node, key, mst_sym_str(syms, taint->value),
                      mst_sym_str(syms, taint->effect));
    }
}

static void apply_items(struct generator *g, struct mst_doc *node, const struct mst_node_spec *spec,
                        uint32_t node_i)
{
    const bool has_capacity = mst_doc_get(mst_doc_get(node, "status"), "capacity") != NULL;
    for (uint32_t i = 0; i < spec->item_count; i++) {
        const struct mst_node_item *item = &spec->items[i];
        if (spec == g->defaults && mst_node_spec_find(g->pool->spec, item->kind, item->key))
            continue;
        if (item->kind == MST_ITEM_LABEL)
            set_member(g, node, "metadata.labels", item->key,
                       value_at(g, item, g->pool->first_block[i], node_i));
        if (item->kind == MST_ITEM_TAINT)
            add_taint(g, node, item->key, item->value, item->effect);
        if (item->kind == MST_ITEM_RESOURCE)
            set_member(g, node, "status.allocatable", item->key, item->value);
        if (item->kind == MST_ITEM_RESOURCE && has_capacity)
            set_member(g, node, "status.capacity", item->key, item->value);
    }
}

static void write_node(struct generator *g, uint32_t node_i)
{
    struct mst_doc *node = new_object(g, "v1", "Node", g->name);
    if (g->pool->model)
        copy_model(g, node);
    set_member(g, node, "metadata.labels", MST_STR(HOSTNAME), g->name);
    apply_items(g, node, g->pool->spec, node_i);
    if (!g->pool->model)
        apply_items(g, node, g->defaults, node_i);
    mst_doc_write(node, &g->w);
}

/* ---- devices ---- */

static struct mst_doc *new_slice(struct generator *g)
{
    return new_object(g, DEVICE_API, "ResourceSlice",
                      mst_arena_printf(&g->scratch, "%.*s-devices-%u", MST_ARG(g->name),
                                       g->slice_count++));
}

static void write_slice_copy(struct generator *g, const struct mst_object *model)
{
    struct mst_arena *a = &g->scratch;
    struct mst_doc *slice = new_slice(g);
    const struct mst_str pool = mst_sym_str(g->input->syms, model->u.slice.pool);
    mst_doc_put(a, slice, "spec", mst_value_at(model->source, "spec"));
    mst_doc_at(a, slice, "spec.nodeName", MST_STRING)->text = g->name;
    mst_doc_at(a, slice, "spec.pool.name", MST_STRING)->text =
        mst_str_eq(pool, g->pool->model->u.meta.name)
            ? g->name
            : mst_arena_printf(a, "%.*s/%.*s", MST_ARG(g->name), MST_ARG(pool));
    const struct mst_doc *devices = mst_doc_get(mst_doc_get(slice, "spec"), "devices");
    for (struct mst_doc *device = devices ? devices->first : NULL; device; device = device->next)
        if (device->type == MST_OBJECT)
            mst_doc_remove(device, "taints");
    mst_doc_write(slice, &g->w);
}

static void write_csi_copy(struct generator *g, const struct mst_object *model)
{
    struct mst_doc *csi = new_object(g, "storage.k8s.io/v1", "CSINode", g->name);
    mst_doc_put(&g->scratch, csi, "spec", mst_value_at(model->source, "spec"));
    mst_doc_write(csi, &g->w);
}

static void set_property(struct generator *g, struct mst_doc *device,
                         const struct mst_node_item *item, uint32_t device_i)
{
    struct mst_arena *a = &g->scratch;
    const bool capacity = item->kind == MST_ITEM_CAPACITY;
    struct mst_doc *entry =
        mst_doc_make(a, mst_doc_at(a, device, capacity ? "capacity" : "attributes", MST_OBJECT),
                     item->key, MST_OBJECT);
    const struct mst_str value = value_at(g, item, 0, device_i);
    if (capacity)
        mst_doc_set_str(a, entry, "value", value);
    else if (mst_str_is(item->type, "bool"))
        (void)mst_doc_make(a, entry, item->type, mst_str_is(value, "true") ? MST_TRUE : MST_FALSE);
    else
        mst_doc_make(a, entry, item->type, mst_str_is(item->type, "int") ? MST_NUMBER : MST_STRING)
            ->text = value;
}

static uint32_t slices_of(const struct mst_node_item *item)
{
    return (item->count + MST_SLICE_DEVICES_MAX - 1) / MST_SLICE_DEVICES_MAX;
}

/* All devices of a driver on a node are one pool. */
static void write_devices(struct generator *g, uint32_t at)
{
    struct mst_arena *a = &g->scratch;
    const struct mst_node_spec *spec = g->pool->spec;
    const struct mst_node_item *item = &spec->items[at];
    uint32_t slices = 0, before = 0;
    for (uint32_t i = 0; i < spec->item_count; i++) {
        if (spec->items[i].kind != MST_ITEM_DEVICE || !mst_str_eq(spec->items[i].key, item->key))
            continue;
        slices += slices_of(&spec->items[i]);
        before += i < at ? spec->items[i].count : 0;
    }
    for (uint32_t first = 0; first < item->count; first += MST_SLICE_DEVICES_MAX) {
        struct mst_doc *slice = new_slice(g);
        struct mst_doc *body = mst_doc_at(a, slice, "spec", MST_OBJECT);
        struct mst_doc *pool = mst_doc_at(a, body, "pool", MST_OBJECT);
        mst_doc_set_str(a, body, "driver", item->key);
        mst_doc_set_str(a, body, "nodeName", g->name);
        mst_doc_set_str(a, pool, "name", g->name);
        mst_doc_set_int(a, pool, "generation", 1);
        mst_doc_set_int(a, pool, "resourceSliceCount", slices);
        for (uint32_t i = first; i < item->count && i < first + MST_SLICE_DEVICES_MAX; i++) {
            struct mst_doc *device =
                mst_doc_append(a, mst_doc_at(a, body, "devices", MST_ARRAY), MST_OBJECT);
            mst_doc_set_str(a, device, "name", mst_arena_printf(a, "device-%u", before + i));
            for (uint32_t k = at + 1, end = mst_node_spec_device_end(spec, at); k < end; k++)
                set_property(g, device, &spec->items[k], i);
        }
        mst_doc_write(slice, &g->w);
    }
}

/* A driver's class has its name and selects all of its devices, as drivers install it. */
static void write_class(struct generator *g, struct mst_str driver, struct mst_map *seen)
{
    struct mst_arena *a = &g->scratch;
    if (!driver.n || !mst_map_set(seen, driver, 0) ||
        find_given(g->input, MST_KIND_DEVICE_CLASS, driver))
        return;
    struct mst_doc *class = new_object(g, DEVICE_API, "DeviceClass", driver);
    struct mst_doc *selector =
        mst_doc_append(a, mst_doc_at(a, class, "spec.selectors", MST_ARRAY), MST_OBJECT);
    mst_doc_at(a, selector, "cel.expression", MST_STRING)->text =
        mst_arena_printf(a, "device.driver == \"%.*s\"", MST_ARG(driver));
    mst_doc_write(class, &g->w);
}

static void write_classes(struct generator *g, const struct pool *pool, struct mst_map *seen)
{
    for (uint32_t i = 0; i < pool->spec->item_count; i++)
        if (pool->spec->items[i].kind == MST_ITEM_DEVICE)
            write_class(g, pool->spec->items[i].key, seen);
    for (uint32_t i = 0; i < pool->companions.n; i++) {
        const struct mst_object *object = pool->companions.v[i];
        if (object->kind != MST_KIND_RESOURCE_SLICE)
            continue;
        const struct mst_str driver = mst_sym_str(g->input->syms, object->u.slice.driver);
        if (mst_name_ok(MST_NAME_SUBDOMAIN, driver))
            write_class(g, driver, seen);
    }
}

/* ---- all of them ---- */

static mst_rc write_pool(struct generator *g, const struct pool *pool, size_t end_max,
                         struct mst_err *err)
{
    g->pool = pool;
    for (uint32_t node_i = 0; node_i < pool->spec->node_count; node_i++) {
        mst_arena_reset(&g->scratch);
        g->name = node_name(g, pool, node_i);
        g->slice_count = 0;
        const size_t begin = g->w.out->n;
        write_node(g, node_i);
        for (uint32_t i = 0; i < pool->companions.n; i++)
            if (pool->companions.v[i]->kind == MST_KIND_CSI_NODE)
                write_csi_copy(g, pool->companions.v[i]);
            else
                write_slice_copy(g, pool->companions.v[i]);
        for (uint32_t i = 0; i < pool->spec->item_count; i++)
            if (pool->spec->items[i].kind == MST_ITEM_DEVICE)
                write_devices(g, i);
        if (g->input->assumes_channels && !pool->model &&
            !mst_node_spec_find(pool->spec, MST_ITEM_DEVICE, MST_STR(MST_COMPUTE_DOMAIN_DRIVER)))
            mst_compute_domain_slice(g->name, &g->w);
        /* The others are about as large, so the first node tells. */
        if (begin + (g->w.out->n - begin) * (pool->spec->node_count - node_i) > end_max)
            return mst_fail(err, MST_ELIMIT,
                            "the nodes and their devices would take more than %d MiB of manifests; "
                            "describe fewer",
                            MST_NODE_MANIFESTS_BYTES_MAX >> 20);
    }
    return MST_OK;
}

mst_rc mst_node_manifests_write(mst_node_specs specs, const struct mst_scenario *input,
                                struct mst_buf *out, struct mst_err *err)
{
    struct generator g = { .input = input, .w = { .out = out } };
    struct pool *pools = MST_NEW_N(&g.arena, struct pool, specs.n);
    MST_AUTO(mst_map) classes = { 0 };
    const size_t begin = out->n;
    mst_rc rc = MST_OK;
    g.defaults = node_defaults(&g.arena);
    for (uint32_t i = 0; i < specs.n && !rc; i++)
        rc = pool_init(&g, &pools[i], &specs.v[i], err);
    mst_jw_object_begin(&g.w);
    mst_jw_put_text(&g.w, "apiVersion", "v1");
    mst_jw_put_text(&g.w, "kind", "List");
    mst_jw_put_array(&g.w, "items");
    for (uint32_t i = 0; i < specs.n && !rc; i++) {
        write_classes(&g, &pools[i], &classes);
        rc = write_pool(&g, &pools[i], begin + MST_NODE_MANIFESTS_BYTES_MAX, err);
    }
    mst_jw_array_end(&g.w);
    mst_jw_object_end(&g.w);
    out->n = rc ? begin : out->n;
    mst_map_done(&g.counters);
    mst_arena_done(&g.scratch);
    mst_arena_done(&g.arena);
    return rc;
}
