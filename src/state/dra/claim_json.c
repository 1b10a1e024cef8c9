/*
 * claim_json.c - the JSON bodies of writes to claims.
 *
 * An allocation's copy of the driver's parameters keeps null values and the digits of numbers.
 */
#include "base/time_text.h"
#include "dra/allocator_internal.h"

struct printer {
    const struct mst_devices *devices;
    struct mst_arena *arena;
    struct mst_buf text;
    struct mst_json_writer w;
};

static void begin(struct printer *p, const struct mst_devices *d, struct mst_arena *arena)
{
    *p = (struct printer){ .devices = d, .arena = arena, .w = { .out = &p->text } };
    mst_jw_object_begin(&p->w);
}

static struct mst_str finish(struct printer *p)
{
    mst_jw_object_end(&p->w);
    const struct mst_str text = mst_arena_str(p->arena, mst_buf_span(&p->text));
    mst_buf_done(&p->text);
    return text;
}

static void put_raw(struct printer *p, const char *key, struct mst_str json)
{
    mst_jw_key(&p->w, key);
    mst_jw_raw(&p->w, json);
}

static void put_sym(struct printer *p, const char *key, mst_sym sym)
{
    mst_jw_put_nonempty(&p->w, key, mst_dra_text(p->devices, sym));
}

static void put_texts(struct printer *p, const char *key, mst_strs texts)
{
    if (!texts.n)
        return;
    mst_jw_put_array(&p->w, key);
    for (uint32_t i = 0; i < texts.n; i++)
        mst_jw_str(&p->w, texts.v[i]);
    mst_jw_array_end(&p->w);
}

/* ---- allocation ---- */

static void put_tolerations(struct printer *p, const struct mst_exact_request *request)
{
    mst_jw_put_array(&p->w, "tolerations");
    for (uint32_t i = 0; i < request->tolerations.n; i++) {
        const struct mst_toleration *t = &request->tolerations.v[i];
        mst_jw_object_begin(&p->w);
        put_sym(p, "key", t->key);
        mst_jw_put_nonempty(&p->w, "operator",
                            t->op == MST_SYM_NONE ? MST_STR("Equal")
                                                  : mst_dra_text(p->devices, t->op));
        put_sym(p, "value", t->value);
        put_sym(p, "effect", t->effect);
        if (t->seconds.set)
            mst_jw_put_int(&p->w, "tolerationSeconds", t->seconds.value);
        mst_jw_object_end(&p->w);
    }
    mst_jw_array_end(&p->w);
}

static void put_result(struct printer *p, const struct mst_device_result *result,
                       const struct mst_option *option)
{
    mst_jw_object_begin(&p->w);
    mst_jw_put_nonempty(&p->w, "request", result->request);
    put_sym(p, "driver", result->id.driver);
    put_sym(p, "pool", result->id.pool);
    put_sym(p, "device", result->id.name);
    if (result->admin_access)
        put_raw(p, "adminAccess", MST_STR("true"));
    if (option->spec->tolerations.n)
        put_tolerations(p, option->spec);
    put_texts(p, "bindingConditions", result->binding_conditions);
    put_texts(p, "bindingFailureConditions", result->failure_conditions);
    put_texts(p, "skipNodeOperations", result->skipped_operations);
    mst_jw_put_nonempty(&p->w, "shareID", result->share_id);
    if (result->consumed.n) {
        mst_jw_put_object(&p->w, "consumedCapacity");
        for (uint32_t i = 0; i < result->consumed.n; i++)
            mst_jw_put_nonempty(&p->w, mst_dra_text(p->devices, result->consumed.v[i].name).p,
                                mst_quantity_text(&result->consumed.v[i].quantity, p->arena));
        mst_jw_object_end(&p->w);
    }
    mst_jw_object_end(&p->w);
}

/* The option that was chosen for each request. */
struct chosen {
    const struct mst_option *v[MST_CLAIM_DEVICES_MAX];
    uint32_t n;
    bool config_open;
};

/* Skips a configuration for no chosen option; one for all of them lists no requests. */
static void put_config(struct printer *p, struct chosen *chosen, const char *source,
                       struct mst_device_config config)
{
    uint32_t covered = 0;
    for (uint32_t i = 0; i < chosen->n; i++)
        covered += mst_option_listed(chosen->v[i], config.requests);
    if (!covered && config.requests.n)
        return;
    if (!chosen->config_open)
        mst_jw_put_array(&p->w, "config");
    chosen->config_open = true;
    mst_jw_object_begin(&p->w);
    mst_jw_put_nonempty(&p->w, "source", mst_str_of(source));
    if (covered < chosen->n)
        put_texts(p, "requests", config.requests);
    if (config.opaque.n)
        put_raw(p, "opaque", config.opaque);
    mst_jw_object_end(&p->w);
}

static void put_configs(struct printer *p, const struct mst_plan *plan, struct chosen *chosen)
{
    for (uint32_t i = 0; i < chosen->n; i++) {
        const struct mst_class_row *klass = chosen->v[i]->klass;
        struct mst_str names[MST_CLAIM_DEVICES_MAX];
        mst_strs requests = { names, 0 };
        bool first = true;
        for (uint32_t k = 0; k < chosen->n; k++) {
            if (chosen->v[k]->klass != klass)
                continue;
            names[requests.n++] = chosen->v[k]->name;
            first &= k >= i;
        }
        for (uint32_t k = 0; first && k < klass->spec->configs.n; k++)
            put_config(p, chosen, "FromClass",
                       (struct mst_device_config){ requests, klass->spec->configs.v[k].opaque });
    }
    for (uint32_t i = 0; i < plan->spec->configs.n; i++)
        put_config(p, chosen, "FromClaim", plan->spec->configs.v[i]);
    if (chosen->config_open)
        mst_jw_array_end(&p->w);
}

static void put_requirements(struct printer *p, const char *key, mst_requirements list)
{
    if (!list.n)
        return;
    mst_jw_put_array(&p->w, key);
    for (uint32_t i = 0; i < list.n; i++) {
        const mst_sym_list syms = list.v[i].values;
        const mst_strs values = { MST_NEW_N(p->arena, struct mst_str, syms.n), syms.n };
        for (uint32_t k = 0; k < syms.n; k++)
            values.v[k] = mst_dra_text(p->devices, syms.v[k]);
        mst_jw_object_begin(&p->w);
        put_sym(p, "key", list.v[i].key);
        mst_jw_put_nonempty(&p->w, "operator", list.v[i].op_text);
        put_texts(p, "values", values);
        mst_jw_object_end(&p->w);
    }
    mst_jw_array_end(&p->w);
}

static void put_allocation(struct printer *p, const struct mst_plan *plan,
                           const struct mst_allocation *allocation)
{
    struct chosen chosen = { .n = 0 };
    mst_assert(allocation->results.n <= MST_CLAIM_DEVICES_MAX);
    mst_jw_put_object(&p->w, "allocation");
    mst_jw_put_object(&p->w, "devices");
    mst_jw_put_array(&p->w, "results");
    for (uint32_t i = 0; i < allocation->results.n; i++) {
        const struct mst_option *option = mst_plan_option(plan, allocation->results.v[i].request);
        if (!chosen.n || chosen.v[chosen.n - 1] != option)
            chosen.v[chosen.n++] = option;
        put_result(p, &allocation->results.v[i], option);
    }
    mst_jw_array_end(&p->w);
    put_configs(p, plan, &chosen);
    mst_jw_object_end(&p->w);
    if (allocation->node_selector.set) {
        mst_jw_put_object(&p->w, "nodeSelector");
        mst_jw_put_array(&p->w, "nodeSelectorTerms");
        mst_jw_object_begin(&p->w);
        put_requirements(p, "matchExpressions",
                         allocation->node_selector.terms.v->match_expressions);
        put_requirements(p, "matchFields", allocation->node_selector.terms.v->match_fields);
        mst_jw_object_end(&p->w);
        mst_jw_array_end(&p->w);
        mst_jw_object_end(&p->w);
    }
    if (p->devices->options.binding_conditions) {
        MST_AUTO(mst_buf) now = { 0 };
        mst_time_print(*p->devices->options.now_ns / MST_NS_PER_S, 0, &now);
        mst_jw_put_nonempty(&p->w, "allocationTimestamp", mst_buf_span(&now));
    }
    mst_jw_object_end(&p->w);
}

struct mst_str mst_json_reservation(const struct mst_devices *d, const struct mst_plan *plan,
                                    const struct mst_allocation *allocation,
                                    const struct mst_claim_consumer *consumer,
                                    struct mst_arena *arena)
{
    struct printer p;
    begin(&p, d, arena);
    if (allocation)
        put_allocation(&p, plan, allocation);
    mst_jw_put_array(&p.w, "reservedFor");
    mst_jw_object_begin(&p.w);
    mst_jw_put_nonempty(&p.w, "apiGroup", consumer->api_group);
    mst_jw_put_nonempty(&p.w, "resource", consumer->resource);
    mst_jw_put_nonempty(&p.w, "name", consumer->name);
    mst_jw_put_nonempty(&p.w, "uid", consumer->uid);
    mst_jw_object_end(&p.w);
    mst_jw_array_end(&p.w);
    return finish(&p);
}

struct mst_str mst_json_release(const struct mst_claim_consumer *consumers, uint32_t count,
                                bool deallocate, struct mst_arena *arena)
{
    struct printer p;
    begin(&p, NULL, arena);
    if (deallocate) {
        put_raw(&p, "allocation", MST_STR("null"));
        put_raw(&p, "devices", MST_STR("null"));
    }
    if (!count)
        return finish(&p);
    mst_jw_put_array(&p.w, "reservedFor");
    for (uint32_t i = 0; i < count; i++) {
        mst_jw_object_begin(&p.w);
        mst_jw_put_nonempty(&p.w, "$patch", MST_STR("delete"));
        mst_jw_put_nonempty(&p.w, "uid", consumers[i].uid);
        mst_jw_object_end(&p.w);
    }
    mst_jw_array_end(&p.w);
    return finish(&p);
}

/* ---- extended resources ---- */

static void put_extended_metadata(struct printer *p, const struct mst_pod_row *pod)
{
    mst_jw_put_object(&p->w, "metadata");
    mst_jw_put_nonempty(&p->w, "name", mst_extended_claim_name(pod, p->arena));
    put_sym(p, "namespace", pod->ns);
    put_raw(p, "annotations", MST_STR("{\"" MST_EXTENDED_CLAIM_ANNOTATION "\":\"true\"}"));
    mst_jw_put_array(&p->w, "ownerReferences");
    mst_jw_object_begin(&p->w);
    mst_jw_put_nonempty(&p->w, "apiVersion", MST_STR("v1"));
    mst_jw_put_nonempty(&p->w, "kind", MST_STR("Pod"));
    mst_jw_put_nonempty(&p->w, "name", pod->name);
    mst_jw_put_nonempty(&p->w, "uid", pod->uid);
    put_raw(p, "controller", MST_STR("true"));
    mst_jw_object_end(&p->w);
    mst_jw_array_end(&p->w);
    mst_jw_object_end(&p->w);
}

struct mst_str mst_json_extended_claim(const struct mst_devices *d, const struct mst_pod_row *pod,
                                       const struct mst_extended_claim *claim,
                                       struct mst_arena *arena)
{
    struct printer p;
    begin(&p, d, arena);
    mst_jw_put_nonempty(&p.w, "apiVersion", MST_STR("resource.k8s.io/v1"));
    mst_jw_put_nonempty(&p.w, "kind", MST_STR("ResourceClaim"));
    put_extended_metadata(&p, pod);
    mst_jw_put_object(&p.w, "spec");
    mst_jw_put_object(&p.w, "devices");
    mst_jw_put_array(&p.w, "requests");
    for (uint32_t i = 0; i < claim->plan.spec->requests.n; i++) {
        const struct mst_device_request *request = &claim->plan.spec->requests.v[i];
        mst_jw_object_begin(&p.w);
        mst_jw_put_nonempty(&p.w, "name", request->name);
        mst_jw_put_object(&p.w, "exactly");
        put_sym(&p, "deviceClassName", request->exactly->class_name);
        mst_jw_put_nonempty(&p.w, "allocationMode", MST_STR("ExactCount"));
        mst_jw_put_int(&p.w, "count", request->exactly->count);
        mst_jw_object_end(&p.w);
        mst_jw_object_end(&p.w);
    }
    mst_jw_array_end(&p.w);
    mst_jw_object_end(&p.w);
    mst_jw_object_end(&p.w);
    return finish(&p);
}

struct mst_str mst_json_extended_status(const struct mst_devices *d, const struct mst_pod_row *pod,
                                        const struct mst_extended_claim *claim,
                                        struct mst_arena *arena)
{
    struct printer p;
    begin(&p, d, arena);
    mst_jw_put_object(&p.w, "extendedResourceClaimStatus");
    mst_jw_put_array(&p.w, "requestMappings");
    for (uint32_t i = 0; i < claim->mappings.n; i++) {
        mst_jw_object_begin(&p.w);
        put_sym(&p, "containerName", claim->mappings.v[i].container);
        put_sym(&p, "resourceName", claim->mappings.v[i].resource);
        mst_jw_put_nonempty(&p.w, "requestName", claim->mappings.v[i].request);
        mst_jw_object_end(&p.w);
    }
    mst_jw_array_end(&p.w);
    mst_jw_put_nonempty(&p.w, "resourceClaimName", mst_extended_claim_name(pod, arena));
    mst_jw_object_end(&p.w);
    return finish(&p);
}
