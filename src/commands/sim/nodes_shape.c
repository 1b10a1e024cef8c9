/*
 * nodes_shape.c - see nodes_shape.h.
 */
#include "sim/nodes_shape.h"

#include <ctype.h>

#include "api/device_names.h"
#include "api/devices.h"
#include "api/names.h"
#include "cluster/volumes.h"
#include "manifest/node_manifests.h"
#include "sim/volume_topology.h"

enum { FORK_COST = 1000 };

/* One pool while it is edited for one pod. */
struct fitting {
    const struct mst_nodes_shape *shape;
    const struct mst_shape_need *need;
    struct mst_syms *syms;
    struct mst_node_spec spec;
    const struct mst_node_spec *defaults; /* NULL for copies */
    const struct mst_node *model;         /* NULL unless they are copies */
    int64_t pods_per_node;
    uint32_t edits;
    bool forks, fails;
    struct mst_str domains[MST_SHAPE_DOMAINS_MAX];
    uint32_t domain_count;
};

#define TEXT(f, ...) mst_arena_printf((f)->shape->arena, __VA_ARGS__)

static void set(struct fitting *f, struct mst_str driver, struct mst_str item)
{
    f->fails |= !mst_node_spec_set(&f->spec, driver, item);
    f->edits++;
}

static const struct mst_node_item *find(const struct fitting *f, mst_node_item_kind kind,
                                        struct mst_str key)
{
    const struct mst_node_item *item = mst_node_spec_find(&f->spec, kind, key);
    return item || !f->defaults ? item : mst_node_spec_find(f->defaults, kind, key);
}

/* ---- resources ---- */

/* In the units of struct mst_request. */
static int64_t offered(const struct fitting *f, mst_sym resource)
{
    const struct mst_str name = mst_sym_str(f->syms, resource);
    const struct mst_node_item *item = find(f, MST_ITEM_RESOURCE, name);
    struct mst_quantity q = { 0 };
    struct mst_err err;
    if (item && mst_quantity_parse(item->value, &q, &err))
        return 0;
    for (uint32_t i = 0; !item && f->model && i < f->model->allocatable.n; i++)
        if (f->model->allocatable.v[i].name == resource)
            q = f->model->allocatable.v[i].quantity;
    return mst_str_is(name, "cpu") ? mst_quantity_milli(&q) : mst_quantity_value(&q);
}

/* By one pod of each DaemonSet that made some in this run. */
static __int128 taken_by_daemons(const struct fitting *f, mst_sym resource)
{
    const struct mst_scenario *scenario = f->shape->server->scenario;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) seen = { 0 };
    __int128 sum = 0;
    for (uint32_t i = scenario->docs.n; i-- > 0 && scenario->docs.v[i].generated;) {
        const struct mst_object *pod = &scenario->docs.v[i].object;
        const struct mst_owner *owner = mst_controlling_owner(&pod->u.meta);
        mst_requests requests = { 0 };
        if (pod->kind == MST_KIND_POD && owner && mst_str_is(owner->kind, "DaemonSet") &&
            mst_map_set(&seen, owner->uid, 0))
            mst_pod_requests(f->syms, &pod->u.pod, 0, &arena, &requests);
        for (uint32_t k = 0; k < requests.n; k++)
            sum += requests.v[k].name == resource ? requests.v[k].amount : 0;
    }
    return sum;
}

/*
 * What is lacking is sized so that the pods fill the nodes as the other resources allow. No host is
 * known to have more of a new accelerator than one pod takes.
 */
static void fit_resources(struct fitting *f)
{
    enum { NANO_PER_MILLI = 1000000, NANO_PER_UNIT = 1000000000 };
    mst_requests requests;
    mst_pod_requests(f->syms, f->need->pod, 0, f->shape->arena, &requests);
    __int128 *daemons = MST_NEW_N(f->shape->arena, __int128, requests.n);
    bool known = false, unknown = false;
    for (uint32_t i = 0; i < requests.n; i++) {
        const struct mst_request *r = &requests.v[i];
        const int64_t has = offered(f, r->name);
        if (r->amount > 0 && mst_is_accelerator(mst_sym_str(f->syms, r->name)))
            *(has > 0 ? &known : &unknown) = true;
        daemons[i] = taken_by_daemons(f, r->name);
        if (r->amount > 0 && has > 0)
            f->pods_per_node =
                (int64_t)MST_MIN((__int128)f->pods_per_node,
                                 MST_MAX((has - daemons[i]) / r->amount, (__int128)1));
    }
    if (unknown && !known)
        f->pods_per_node = 1;
    for (uint32_t i = 0; i < requests.n; i++) {
        const struct mst_request *r = &requests.v[i];
        const struct mst_str name = mst_sym_str(f->syms, r->name);
        const __int128 amount = daemons[i] + (__int128)r->amount * f->pods_per_node;
        if (r->amount <= 0 || offered(f, r->name) >= daemons[i] + r->amount)
            continue;
        const bool cpu = mst_str_is(name, "cpu");
        const struct mst_quantity q = {
            .nano = MST_MIN(amount, (__int128)INT64_MAX) * (cpu ? NANO_PER_MILLI : NANO_PER_UNIT),
            .format = cpu || mst_name_is_extended(name) ? MST_DECIMAL_SI : MST_BINARY_SI
        };
        set(f, MST_STR_NONE,
            TEXT(f, "%.*s=%s", MST_ARG(name), mst_quantity_text(&q, f->shape->arena).p));
    }
}

/* ---- labels and taints ---- */

/* Absent if the nodes lack it. Of a pattern, the prefix. */
static struct mst_str label_of(const struct fitting *f, mst_sym key, bool *ret_pattern)
{
    const struct mst_str text = mst_sym_str(f->syms, key);
    const struct mst_node_item *item = find(f, MST_ITEM_LABEL, text);
    *ret_pattern = item && (item->block || item->cycle);
    if (mst_str_is(text, "kubernetes.io/hostname")) { /* no item sets it */
        *ret_pattern = true;
        return MST_STR("");
    }
    if (item || !f->model)
        return item ? item->value : MST_STR_NONE;
    const mst_sym value = mst_labels_get(f->model->meta.labels, key);
    return value == MST_SYM_NONE ? MST_STR_NONE : mst_sym_str(f->syms, value);
}

/* One of the values is needed; without any, the key. */
static void fit_label(struct fitting *f, mst_sym key, const mst_sym *values, uint32_t count)
{
    bool pattern;
    const struct mst_str has = label_of(f, key, &pattern);
    bool fits = has.p && !count;
    for (uint32_t i = 0; has.p && i < count; i++) {
        struct mst_str value = mst_sym_str(f->syms, values[i]);
        value.n = pattern ? MST_MIN(value.n, has.n) : value.n;
        fits |= mst_str_eq(value, has);
    }
    if (fits)
        return;
    f->forks |= has.p != NULL;
    set(f, MST_STR_NONE,
        TEXT(f, "label:%s=%s", mst_sym_str(f->syms, key).p,
             count ? mst_sym_str(f->syms, values[0]).p : "true"));
}

static void fit_term(struct fitting *f, const struct mst_node_selector_term *term)
{
    for (uint32_t i = 0; i < term->match_expressions.n; i++) {
        const struct mst_requirement *r = &term->match_expressions.v[i];
        if (r->op == MST_OP_IN || r->op == MST_OP_EXISTS)
            fit_label(f, r->key, r->values.v, r->values.n);
    }
}

static void fit_affinity(struct fitting *f, const struct mst_node_selector *required)
{
    const struct fitting before = *f;
    for (uint32_t i = 0; i < required->terms.n; i++) {
        struct fitting other = before;
        fit_term(&other, &required->terms.v[i]);
        if (!i || (!other.fails && (f->fails || other.edits < f->edits)))
            *f = other;
    }
}

static void fit_selectors(struct fitting *f)
{
    const struct mst_pod_spec *spec = &f->need->pod->spec;
    for (uint32_t i = 0; i < spec->node_selector.n; i++)
        fit_label(f, spec->node_selector.v[i].key, &spec->node_selector.v[i].value, 1);
    fit_affinity(f, &spec->node_affinity.required);
}

/* `shared`: several pods have to be in one domain. */
static void fit_topology_key(struct fitting *f, mst_sym key, bool shared)
{
    const struct mst_str text = mst_sym_str(f->syms, key);
    bool pattern;
    if (!label_of(f, key, &pattern).p)
        set(f, MST_STR_NONE, TEXT(f, "label:%.*s=domain/1", MST_ARG(text)));
    const struct mst_node_item *item = find(f, MST_ITEM_LABEL, text);
    if (shared && item && item->block && f->domain_count < MST_SHAPE_DOMAINS_MAX)
        f->domains[f->domain_count++] = text;
}

static void fit_topology(struct fitting *f)
{
    const struct mst_pod_spec *spec = &f->need->pod->spec;
    for (uint32_t i = 0; i < f->need->topology_keys.n; i++)
        fit_topology_key(f, f->need->topology_keys.v[i], true);
    for (uint32_t i = 0; i < spec->pod_affinity.required.n; i++)
        fit_topology_key(f, spec->pod_affinity.required.v[i].topology_key, true);
    for (uint32_t i = 0; i < spec->pod_anti_affinity.required.n; i++)
        fit_topology_key(f, spec->pod_anti_affinity.required.v[i].topology_key, false);
    for (uint32_t i = 0; i < spec->spread.n; i++)
        if (mst_str_is(mst_sym_str(f->syms, spec->spread.v[i].when_unsatisfiable), "DoNotSchedule"))
            fit_topology_key(f, spec->spread.v[i].topology_key, false);
}

/* A taint was described on purpose, so it stays. */
static void check_taints(struct fitting *f)
{
    const struct mst_pod_spec *spec = &f->need->pod->spec;
    for (uint32_t i = 0; i < f->spec.item_count; i++) {
        const struct mst_node_item *item = &f->spec.items[i];
        if (item->kind != MST_ITEM_TAINT || mst_str_is(item->effect, "PreferNoSchedule"))
            continue;
        const struct mst_taint taint = { mst_sym_of(f->syms, item->key),
                                         item->value.n ? mst_sym_of(f->syms, item->value)
                                                       : MST_SYM_EMPTY,
                                         mst_sym_of(f->syms, item->effect) };
        bool tolerated = false;
        for (uint32_t k = 0; k < spec->tolerations.n; k++)
            tolerated |= mst_toleration_tolerates(f->syms, &spec->tolerations.v[k], &taint, true);
        f->fails |= !tolerated;
    }
}

/* ---- devices ---- */

/* Reads the usual forms of selectors. What it misses makes the trial fail. */
struct scanner {
    const char *at, *end;
};

static bool take(struct scanner *s, const char *text)
{
    while (s->at < s->end && isspace((unsigned char)*s->at))
        s->at++;
    if (!mst_str_has_prefix((struct mst_str){ s->at, (size_t)(s->end - s->at) }, text))
        return false;
    s->at += strlen(text);
    return true;
}

static bool take_past(struct scanner *s, const char *text)
{
    const char *found = memmem(s->at, (size_t)(s->end - s->at), text, strlen(text));
    s->at = found ? found + strlen(text) : s->end;
    return found != NULL;
}

static struct mst_str take_quoted(struct scanner *s)
{
    const char *quote = take(s, "\"") ? "\"" : take(s, "'") ? "'" : NULL;
    const char *begin = s->at;
    return quote && take_past(s, quote) ? (struct mst_str){ begin, (size_t)(s->at - 1 - begin) }
                                        : MST_STR_NONE;
}

static struct mst_str take_word(struct scanner *s)
{
    (void)take(s, "");
    const char *begin = s->at;
    while (s->at < s->end && (isalnum((unsigned char)*s->at) || *s->at == '_'))
        s->at++;
    return (struct mst_str){ begin, (size_t)(s->at - begin) };
}

/* A name in the driver's own domain is written without it. */
static struct mst_str property_name(const struct fitting *f, struct mst_str driver,
                                    struct mst_str name)
{
    const struct mst_str prefix = TEXT(f, "%.*s/", MST_ARG(driver));
    return mst_str_has_prefix(name, prefix.p)
               ? (struct mst_str){ name.p + prefix.n, name.n - prefix.n }
               : name;
}

/* After "device.attributes": ["DOMAIN"].NAME. */
static struct mst_str take_property(const struct fitting *f, struct scanner *s,
                                    struct mst_str driver)
{
    const struct mst_str domain = take(s, "[") ? take_quoted(s) : MST_STR_NONE;
    if (!domain.n || !take(s, "]"))
        return MST_STR_NONE;
    const struct mst_str name = take(s, "[")   ? take_quoted(s)
                                : take(s, ".") ? take_word(s)
                                               : MST_STR_NONE;
    (void)take(s, "]");
    return name.n ? property_name(f, driver, TEXT(f, "%.*s/%.*s", MST_ARG(domain), MST_ARG(name)))
                  : MST_STR_NONE;
}

static const struct mst_node_item *property_of(const struct fitting *f, struct mst_str driver,
                                               mst_node_item_kind kind, struct mst_str name)
{
    const struct mst_node_item *device = find(f, MST_ITEM_DEVICE, driver);
    const uint32_t first = device ? (uint32_t)(device - f->spec.items) : f->spec.item_count;
    for (uint32_t i = first; device && i < mst_node_spec_device_end(&f->spec, first); i++)
        if (f->spec.items[i].kind == kind &&
            mst_str_eq(property_name(f, driver, f->spec.items[i].key), name))
            return &f->spec.items[i];
    return NULL;
}

static void fit_capacity(struct fitting *f, struct mst_str driver, struct mst_str name,
                         struct mst_quantity least)
{
    const struct mst_node_item *item = property_of(f, driver, MST_ITEM_CAPACITY, name);
    struct mst_quantity has;
    struct mst_err err;
    if (!item || mst_quantity_parse(item->value, &has, &err) || mst_quantity_cmp(&has, &least) < 0)
        set(f, driver,
            TEXT(f, "capacity:%.*s=%.*s", MST_ARG(item ? item->key : name),
                 MST_ARG(mst_quantity_text(&least, f->shape->arena))));
}

/* .compareTo(quantity("Q")) >= 0, or a strict comparison, which is given twice as much. */
static void scan_capacity(struct fitting *f, struct scanner *s, struct mst_str driver)
{
    const struct mst_str name = take_property(f, s, driver);
    const bool strict = take(s, ".isGreaterThan(");
    struct mst_quantity least;
    struct mst_err err;
    if (!name.n || !(strict || take(s, ".compareTo(")) || !take(s, "quantity(") ||
        mst_quantity_parse(take_quoted(s), &least, &err))
        return;
    const struct mst_node_item *item = property_of(f, driver, MST_ITEM_CAPACITY, name);
    struct mst_quantity has = { 0 };
    if (item && mst_quantity_parse(item->value, &has, &err) == MST_OK &&
        mst_quantity_cmp(&has, &least) > 0)
        return;
    const struct mst_quantity once = least;
    if (strict || (take(s, "))") && !take(s, ">=") && take(s, ">")))
        mst_quantity_add(&least, &once);
    fit_capacity(f, driver, name, least);
}

/* == VALUE, >= NUMBER, in [VALUE, ...], or .compareTo(semver("V")). */
static void scan_attribute(struct fitting *f, struct scanner *s, struct mst_str driver)
{
    const struct mst_str name = take_property(f, s, driver);
    const bool version = take(s, ".compareTo(") && take(s, "semver(");
    const bool exact = !version && take(s, "==");
    if (!name.n ||
        !(version || exact || take(s, ">=") || take(s, "<=") || (take(s, "in") && take(s, "["))))
        return;
    const struct mst_str quoted = take_quoted(s), value = quoted.p ? quoted : take_word(s);
    const struct mst_node_item *item = property_of(f, driver, MST_ITEM_ATTRIBUTE, name);
    if (item && (!exact || item->block || item->cycle || mst_str_eq(item->value, value)))
        return;
    f->forks |= item != NULL;
    const struct mst_str key = item ? item->key : name;
    set(f, driver,
        TEXT(f, "attribute:%.*s%s=%.*s", MST_ARG(key), quoted.p && !version ? ":string" : "",
             MST_ARG(value)));
}

static void scan_selectors(struct fitting *f, mst_strs selectors, struct mst_str driver)
{
    for (uint32_t i = 0; i < selectors.n; i++) {
        struct scanner s = { selectors.v[i].p, selectors.v[i].p + selectors.v[i].n };
        while (selectors.v[i].n && take_past(&s, "device."))
            if (take(&s, "attributes"))
                scan_attribute(f, &s, driver);
            else if (take(&s, "capacity"))
                scan_capacity(f, &s, driver);
    }
}

static const struct mst_object *served(const struct fitting *f, mst_kind kind, mst_sym ns,
                                       struct mst_str name)
{
    const struct mst_served *found =
        name.n ? mst_apiserver_find(f->shape->server, kind, mst_sym_str(f->syms, ns), name) : NULL;
    return found && found->live ? &found->object : NULL;
}

static mst_strs class_selectors(const struct fitting *f, mst_sym class_name)
{
    const struct mst_object *class =
        served(f, MST_KIND_DEVICE_CLASS, MST_SYM_NONE, mst_sym_str(f->syms, class_name));
    return class ? class->u.device_class.selectors : (mst_strs){ 0 };
}

static struct mst_str driver_of(const struct fitting *f, mst_sym class_name)
{
    const mst_strs selectors = class_selectors(f, class_name);
    for (uint32_t i = 0; i < selectors.n; i++) {
        struct scanner s = { selectors.v[i].p, selectors.v[i].p + selectors.v[i].n };
        if (selectors.v[i].n && take_past(&s, "device.driver") && take(&s, "=="))
            return take_quoted(&s);
    }
    return mst_sym_str(f->syms, class_name);
}

/* `counts`: driver -> devices that the pod's earlier requests need. */
static void fit_request(struct fitting *f, const struct mst_claim_spec *claim,
                        const struct mst_exact_request *request, struct mst_map *counts)
{
    const struct mst_str driver = driver_of(f, request->class_name);
    const struct mst_node_item *item = driver.n ? find(f, MST_ITEM_DEVICE, driver) : NULL;
    uint64_t count = 0;
    if (!driver.n || (f->model && !item)) /* copies bring their devices */
        return;
    (void)mst_map_get(counts, driver, &count);
    count +=
        (uint64_t)MST_MIN(MST_MAX(request->count, (int64_t)1), (int64_t)MST_NODE_SPEC_DEVICES_MAX);
    mst_map_set(counts, driver, count);
    if (!item || item->count < count)
        set(f, driver,
            TEXT(f, "device:%.*s=%llu", MST_ARG(driver),
                 (unsigned long long)MST_MIN(count, (uint64_t)MST_NODE_SPEC_DEVICES_MAX)));
    scan_selectors(f, class_selectors(f, request->class_name), driver);
    scan_selectors(f, request->selectors, driver);
    for (uint32_t i = 0; i < request->capacity.n; i++)
        fit_capacity(f, driver,
                     property_name(f, driver, mst_sym_str(f->syms, request->capacity.v[i].name)),
                     request->capacity.v[i].quantity);
    for (uint32_t i = 0; i < claim->constraints.n; i++) {
        const struct mst_device_constraint *c = &claim->constraints.v[i];
        const bool match = c->match != MST_SYM_NONE;
        const struct mst_str name =
            property_name(f, driver, mst_sym_str(f->syms, match ? c->match : c->distinct));
        if (name.n && !property_of(f, driver, MST_ITEM_ATTRIBUTE, name))
            set(f, driver, TEXT(f, "attribute:%.*s=%s", MST_ARG(name), match ? "0" : "/1"));
    }
}

static void fit_devices(struct fitting *f)
{
    const struct mst_pod *pod = f->need->pod;
    MST_AUTO(mst_map) counts = { 0 };
    for (uint32_t i = 0; i < pod->spec.claims.n; i++) {
        const struct mst_pod_claim *entry = &pod->spec.claims.v[i];
        const struct mst_object *object =
            served(f, MST_KIND_RESOURCE_CLAIM, pod->meta.namespace_, entry->resource_claim_name);
        if (!object)
            object = served(f, MST_KIND_CLAIM_TEMPLATE, pod->meta.namespace_,
                            entry->resource_claim_template_name);
        for (uint32_t k = 0; object && k < object->u.claim.spec.requests.n; k++) {
            const struct mst_device_request *r = &object->u.claim.spec.requests.v[k];
            if (r->exactly || r->first_available.n)
                fit_request(f, &object->u.claim.spec,
                            r->exactly ? r->exactly : r->first_available.v, &counts);
        }
    }
}

/* ---- volumes ---- */

static void fit_claim(struct fitting *f, const struct mst_pvc *claim)
{
    const struct mst_str name =
        mst_sym_str(f->syms, mst_volume_class(f->syms, &claim->meta, claim->class_name));
    const struct mst_object *volume = served(f, MST_KIND_PV, MST_SYM_NONE, claim->volume_name);
    const struct mst_object *class = served(f, MST_KIND_STORAGE_CLASS, MST_SYM_NONE, name);
    if (volume) {
        fit_affinity(f, &volume->u.pv.required);
    } else if (class) {
        const struct mst_node_selector allowed =
            mst_allowed_topologies(&class->u.storage_class, f->shape->arena);
        fit_affinity(f, &allowed);
    }
}

static void fit_volumes(struct fitting *f)
{
    const struct mst_pod *pod = f->need->pod;
    MST_EACH_ITEM (volume, pod->spec.volumes) {
        struct mst_str name = MST_STR_NONE;
        if (volume->source == MST_VOLUME_PVC)
            name = mst_sym_str(f->syms, volume->id);
        else if (volume->source == MST_VOLUME_EPHEMERAL)
            name = TEXT(f, "%.*s-%.*s", MST_ARG(pod->meta.name), MST_ARG(volume->name));
        const struct mst_object *claim = served(f, MST_KIND_PVC, pod->meta.namespace_, name);
        if (claim)
            fit_claim(f, &claim->u.pvc);
    }
}

/* ---- pools ---- */

static void fit_pool(struct fitting *f, const struct mst_node_spec *spec)
{
    const struct mst_node_item *like = mst_node_spec_find(spec, MST_ITEM_LIKE, MST_STR_NONE);
    const struct mst_object *model =
        like ? mst_node_model(f->shape->server->scenario, like->value) : NULL;
    f->spec = *spec;
    f->model = model ? &model->u.node : NULL;
    f->defaults = model ? NULL : mst_node_defaults(f->shape->arena);
    f->pods_per_node = (f->need->count + spec->node_count - 1) / spec->node_count;
    check_taints(f);
    fit_selectors(f);
    fit_volumes(f);
    fit_resources(f);
    fit_topology(f);
    fit_devices(f);
    f->edits += f->forks ? FORK_COST : 0;
}

static void add_domain(struct mst_nodes_shape *shape, uint32_t pool, struct mst_str key)
{
    for (uint32_t i = 0; i < shape->domain_count; i++)
        if (shape->domains[i].pool == pool && mst_str_eq(shape->domains[i].key, key))
            return;
    if (shape->domain_count == MST_SHAPE_DOMAINS_MAX)
        return;
    shape->domains[shape->domain_count].pool = pool;
    shape->domains[shape->domain_count++].key = key;
}

bool mst_nodes_shape_fit(struct mst_nodes_shape *shape, const struct mst_shape_need *need)
{
    struct fitting best = { .fails = true };
    uint32_t pool = 0;
    for (uint32_t i = 0; i < shape->specs.n; i++) {
        struct fitting f = { .shape = shape, .need = need, .syms = shape->server->syms };
        fit_pool(&f, &shape->specs.v[i]);
        if (!f.fails && (best.fails || f.edits < best.edits)) {
            best = f;
            pool = i;
        }
    }
    if (best.fails || (best.forks && shape->specs.n == MST_SHAPE_POOLS_MAX))
        return false;
    if (best.forks) {
        pool = shape->specs.n++;
        best.spec.node_count = 1;
    }
    shape->specs.v[pool] = best.spec;
    shape->used[pool] = true;
    shape->edited |= best.edits > 0;
    for (uint32_t i = 0; i < best.domain_count; i++)
        add_domain(shape, pool, best.domains[i]);
    return true;
}
