/*
 * compute_domains.c - see compute_domains.h.
 */
#include "manifest/compute_domains.h"

#include "codec/doc.h"

#define TEMPLATE_NAME "spec.channel.resourceClaimTemplate.name"
#define DRIVER MST_COMPUTE_DOMAIN_DRIVER
#define CLASS "compute-domain-default-channel.nvidia.com"

bool mst_compute_domain_is_assumed(const struct mst_other_doc *doc, struct mst_diags *diags)
{
    if (!mst_str_is(doc->kind, "ComputeDomain") ||
        !mst_str_has_prefix(doc->api_version, "resource.nvidia.com/") ||
        !mst_value_text(doc->source, TEMPLATE_NAME).n || mst_value_at(doc->source, "metadata.uid"))
        return false;
    mst_diag_add(diags, MST_DIAG_WARNING, doc->source,
                 "a ComputeDomain is not simulated: each pod that claims its channel takes the "
                 "only one of a node");
    return true;
}

static struct mst_str or_default(struct mst_str ns)
{
    return ns.n ? ns : MST_STR("default");
}

static struct mst_doc *new_object(struct mst_arena *a, const char *kind, struct mst_str name)
{
    struct mst_doc *doc = mst_doc_new(a, MST_OBJECT);
    mst_doc_set_str(a, doc, "apiVersion", MST_STR("resource.k8s.io/v1"));
    mst_doc_set_str(a, doc, "kind", mst_str_of(kind));
    mst_doc_at(a, doc, "metadata.name", MST_STRING)->text = name;
    return doc;
}

struct mst_str mst_compute_domain_channel(struct mst_scenario *scenario,
                                          const struct mst_value *domain)
{
    const struct mst_str name = mst_value_text(domain, TEMPLATE_NAME);
    const struct mst_str ns = or_default(mst_value_text(domain, "metadata.namespace"));
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_object *object = &scenario->docs.v[i].object;
        if (object->kind == MST_KIND_CLAIM_TEMPLATE && mst_str_eq(object->u.meta.name, name) &&
            mst_str_eq(or_default(mst_sym_str(scenario->syms, object->u.meta.namespace_)), ns))
            return MST_STR_NONE;
    }
    MST_AUTO(mst_arena) a = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_doc *doc = new_object(&a, "ResourceClaimTemplate", name);
    mst_doc_at(&a, doc, "metadata.namespace", MST_STRING)->text = ns;
    struct mst_doc *request =
        mst_doc_append(&a, mst_doc_at(&a, doc, "spec.spec.devices.requests", MST_ARRAY),
                       MST_OBJECT);
    mst_doc_set_str(&a, request, "name", MST_STR("channel"));
    mst_doc_at(&a, request, "exactly.deviceClassName", MST_STRING)->text = MST_STR(CLASS);
    mst_doc_write(doc, &(struct mst_json_writer){ .out = &text });
    return mst_arena_str(&scenario->arena, mst_buf_span(&text));
}

void mst_compute_domain_slice(struct mst_str node, struct mst_json_writer *w)
{
    MST_AUTO(mst_arena) a = { 0 };
    struct mst_doc *slice =
        new_object(&a, "ResourceSlice", mst_arena_printf(&a, "%.*s-channel", MST_ARG(node)));
    struct mst_doc *pool = mst_doc_at(&a, slice, "spec.pool", MST_OBJECT);
    mst_doc_at(&a, slice, "spec.driver", MST_STRING)->text = MST_STR(DRIVER);
    mst_doc_at(&a, slice, "spec.nodeName", MST_STRING)->text = node;
    mst_doc_set_str(&a, pool, "name", node);
    mst_doc_set_int(&a, pool, "resourceSliceCount", 1);
    struct mst_doc *device =
        mst_doc_append(&a, mst_doc_at(&a, slice, "spec.devices", MST_ARRAY), MST_OBJECT);
    mst_doc_set_str(&a, device, "name", MST_STR("channel-0"));
    mst_doc_at(&a, device, "attributes.type.string", MST_STRING)->text = MST_STR("channel");
    mst_doc_write(slice, w);
}

struct mst_str mst_compute_domain_devices(struct mst_scenario *scenario)
{
    MST_AUTO(mst_arena) a = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    MST_AUTO(mst_map) nodes = { 0 };
    struct mst_json_writer w = { .out = &text };
    bool has_class = false, published = false;
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_object *o = &scenario->docs.v[i].object;
        has_class |= o->kind == MST_KIND_DEVICE_CLASS && mst_str_is(o->u.meta.name, CLASS);
        published |= o->kind == MST_KIND_RESOURCE_SLICE &&
                     mst_str_is(mst_sym_str(scenario->syms, o->u.slice.driver), DRIVER);
        if (o->kind == MST_KIND_NODE && o->u.meta.name.n)
            mst_map_set(&nodes, o->u.meta.name, 0);
    }
    scenario->assumes_channels = !published;
    mst_jw_object_begin(&w);
    mst_jw_put_text(&w, "apiVersion", "v1");
    mst_jw_put_text(&w, "kind", "List");
    mst_jw_put_array(&w, "items");
    struct mst_doc *class = new_object(&a, "DeviceClass", MST_STR(CLASS));
    struct mst_doc *selector =
        mst_doc_append(&a, mst_doc_at(&a, class, "spec.selectors", MST_ARRAY), MST_OBJECT);
    mst_doc_at(&a, selector, "cel.expression", MST_STRING)->text =
        MST_STR("device.driver == '" DRIVER "' && device.attributes['" DRIVER
                "'].?type.orValue('channel') == 'channel'");
    if (!has_class)
        mst_doc_write(class, &w);
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&nodes, &at, &e);)
        if (!published)
            mst_compute_domain_slice((struct mst_str){ e->key, e->key_n }, &w);
    mst_jw_array_end(&w);
    mst_jw_object_end(&w);
    return mst_arena_str(&scenario->arena, mst_buf_span(&text));
}
