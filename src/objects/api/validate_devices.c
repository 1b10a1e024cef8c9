/*
 * validate_devices.c - the rules for resource.k8s.io objects that affect allocation.
 *
 * Not here: CEL syntax, which is reported when a selector is first used.
 */
#include "api/devices_internal.h"

static void require(struct mst_validator *v, const struct mst_path *path, bool present)
{
    if (!present)
        mst_v_required(v, path, NULL);
}

static bool within(struct mst_validator *v, const struct mst_path *path, uint32_t n, uint32_t max)
{
    if (n > max)
        mst_v_too_many(v, path, n, max);
    return n <= max;
}

static void exactly_one(struct mst_validator *v, const struct mst_path *path, int count,
                        const char *fields)
{
    if (count == 1)
        return;
    const char *detail =
        mst_arena_printf(&v->api->diags->arena, "exactly one of %s is required", fields).p;
    if (count)
        mst_v_invalid(v, path, MST_STR_NONE, detail);
    else
        mst_v_required(v, path, detail);
}

/* Also adds `key` to `seen`. */
static void unique_name(struct mst_validator *v, const struct mst_path *path, struct mst_str name,
                        struct mst_str key, struct mst_map *seen)
{
    if (!name.n)
        mst_v_required(v, &MST_AT(path, "name"), NULL);
    else if (!mst_map_set(seen, key, 0))
        mst_v_duplicate_str(v, &MST_AT(path, "name"), name);
    else
        (void)mst_v_name(v, &MST_AT(path, "name"), MST_NAME_LABEL, MST_LENGTH_IN_CHARACTERS, name);
}

/* ---- ResourceSlice ---- */

/* Returns how many ways of selecting nodes are set. */
static int check_access(struct mst_validator *v, const struct mst_path *path,
                        const struct mst_node_access *access)
{
    if (access->selector.set && access->selector.terms.n != 1)
        mst_v_invalid(v, &MST_AT(&MST_AT(path, "nodeSelector"), "nodeSelectorTerms"), MST_STR_NONE,
                      "must have exactly one node selector term");
    return (access->node_name != MST_SYM_NONE) + access->selector.set + access->all_nodes;
}

static void check_capacity(struct mst_validator *v, const struct mst_path *path,
                           const struct mst_device *device, const struct mst_capacity *capacity)
{
    const struct mst_capacity_policy *policy = capacity->policy;
    const struct mst_path at = MST_AT(path, "requestPolicy"), range = MST_AT(&at, "validRange");
    if (!policy)
        return;
    if (!device->allow_multiple)
        mst_v_forbidden(v, &at, "allowMultipleAllocations must be true");
    require(v, &MST_AT(&range, "min"), policy->min.set || (!policy->max.set && !policy->step.set));
    if (policy->step.set && policy->step.value.nano <= 0)
        mst_v_invalid(v, &MST_AT(&range, "step"), MST_STR_NONE, "must be greater than zero");
}

static void check_device(struct mst_validator *v, const struct mst_path *path,
                         const struct mst_device *device, bool per_device)
{
    const int selections = check_access(v, path, &device->access);
    if (per_device)
        exactly_one(v, path, selections, "`nodeName`, `nodeSelector`, `allNodes`");
    else if (selections)
        mst_v_forbidden(v, path, "a device selects nodes only with `perDeviceNodeSelection`");
    for (uint32_t i = 0; i < device->attributes.n; i++) {
        const struct mst_attribute *a = &device->attributes.v[i];
        exactly_one(v, &MST_AT_KEY(&MST_AT(path, "attributes"), mst_v_sym(v, a->name)),
                    a->field_count, "`int`, `bool`, `string`, `version` or their lists");
    }
    for (uint32_t i = 0; i < device->capacities.n; i++) {
        const struct mst_capacity *c = &device->capacities.v[i];
        check_capacity(v, &MST_AT_KEY(&MST_AT(path, "capacity"), mst_v_sym(v, c->name)), device, c);
    }
}

void mst_validate_slice(struct mst_validator *v, const struct mst_object *object)
{
    const struct mst_resource_slice *slice = &object->u.slice;
    const struct mst_path spec = MST_AT(NULL, "spec"), pool = MST_AT(&spec, "pool");
    const struct mst_path devices = MST_AT(&spec, "devices");
    mst_validate_meta(v, &slice->meta, MST_NAME_SUBDOMAIN, false);
    require(v, &MST_AT(&spec, "driver"), slice->driver != MST_SYM_NONE);
    require(v, &MST_AT(&pool, "name"), slice->pool != MST_SYM_NONE);
    if (slice->slice_count <= 0)
        mst_v_invalid_int(v, &MST_AT(&pool, "resourceSliceCount"), slice->slice_count,
                          "must be greater than zero");
    exactly_one(v, &spec, check_access(v, &spec, &slice->access) + slice->per_device,
                "`nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection`");
    if (slice->devices.n && slice->counter_sets.n)
        mst_v_invalid(v, &spec, MST_STR_NONE,
                      "only one of `sharedCounters` or `devices` is allowed");
    if (!within(v, &devices, slice->devices.n, MST_SLICE_DEVICES_MAX))
        return;
    MST_AUTO(mst_map) seen = { 0 };
    for (uint32_t i = 0; i < slice->devices.n; i++) {
        const struct mst_str name = mst_v_sym(v, slice->devices.v[i].name);
        unique_name(v, &MST_AT_I(&devices, i), name, name, &seen);
        check_device(v, &MST_AT_I(&devices, i), &slice->devices.v[i], slice->per_device);
    }
}

/* ---- DeviceClass, ResourceClaim ---- */

static void check_selectors(struct mst_validator *v, const struct mst_path *path,
                            mst_strs selectors)
{
    const struct mst_path list = MST_AT(path, "selectors");
    (void)within(v, &list, selectors.n, MST_CLAIM_LIST_MAX);
    for (uint32_t i = 0; i < selectors.n; i++)
        require(v, &MST_AT(&MST_AT(&MST_AT_I(&list, i), "cel"), "expression"),
                selectors.v[i].n > 0);
}

void mst_validate_device_class(struct mst_validator *v, const struct mst_object *object)
{
    mst_validate_meta(v, &object->u.meta, MST_NAME_SUBDOMAIN, false);
    check_selectors(v, &MST_AT(NULL, "spec"), object->u.device_class.selectors);
}

static void check_exact(struct mst_validator *v, const struct mst_path *path,
                        const struct mst_exact_request *request)
{
    const bool all = mst_str_is(request->mode, "All");
    require(v, &MST_AT(path, "deviceClassName"), request->class_name != MST_SYM_NONE);
    check_selectors(v, path, request->selectors);
    if (request->mode.n && !all && !mst_str_is(request->mode, "ExactCount"))
        mst_v_unsupported(v, &MST_AT(path, "allocationMode"), request->mode,
                          "\"All\", \"ExactCount\"");
    if (all ? request->count != 0 : request->count < 0)
        mst_v_invalid_int(v, &MST_AT(path, "count"), request->count,
                          all ? "must not be specified when allocationMode is 'All'"
                              : "must be greater than zero");
}

static void check_request(struct mst_validator *v, const struct mst_path *path,
                          const struct mst_device_request *request, struct mst_map *names)
{
    const struct mst_path list = MST_AT(path, "firstAvailable");
    unique_name(v, path, request->name, request->name, names);
    exactly_one(v, path, (request->exactly != NULL) + (request->first_available.n > 0),
                "`exactly` or `firstAvailable`");
    if (request->exactly)
        check_exact(v, &MST_AT(path, "exactly"), request->exactly);
    (void)within(v, &list, request->first_available.n, MST_SUBREQUESTS_MAX);
    for (uint32_t i = 0; i < request->first_available.n; i++) {
        const struct mst_exact_request *sub = &request->first_available.v[i];
        unique_name(v, &MST_AT_I(&list, i), sub->name,
                    mst_arena_printf(&v->api->diags->arena, "%.*s/%.*s", MST_ARG(request->name),
                                     MST_ARG(sub->name)),
                    names);
        check_exact(v, &MST_AT_I(&list, i), sub);
    }
}

static void check_references(struct mst_validator *v, const struct mst_path *path,
                             mst_strs requests, const struct mst_map *names)
{
    for (uint32_t i = 0; i < requests.n; i++)
        if (!mst_map_has(names, requests.v[i]))
            mst_v_invalid_str(v, &MST_AT_I(&MST_AT(path, "requests"), i), requests.v[i],
                              "must name a request of the claim, as REQUEST or REQUEST/SUBREQUEST");
}

static void check_constraint(struct mst_validator *v, const struct mst_path *path,
                             const struct mst_device_constraint *constraint)
{
    const bool match = constraint->match != MST_SYM_NONE;
    const struct mst_str name = mst_v_sym(v, match ? constraint->match : constraint->distinct);
    exactly_one(v, path, match + (constraint->distinct != MST_SYM_NONE),
                "`matchAttribute` or `distinctAttribute`");
    if (name.n && !memchr(name.p, '/', name.n))
        mst_v_invalid_str(v, &MST_AT(path, match ? "matchAttribute" : "distinctAttribute"), name,
                          "must include a domain, as in DRIVER/NAME");
}

void mst_validate_claim(struct mst_validator *v, const struct mst_object *object)
{
    const struct mst_claim_spec *spec = &object->u.claim.spec;
    const struct mst_path outer = MST_AT(NULL, "spec"), inner = MST_AT(&outer, "spec");
    const struct mst_path devices =
        MST_AT(object->kind == MST_KIND_CLAIM_TEMPLATE ? &inner : &outer, "devices");
    const struct mst_path requests = MST_AT(&devices, "requests");
    const struct mst_path constraints = MST_AT(&devices, "constraints");
    mst_validate_meta(v, &object->u.meta, MST_NAME_SUBDOMAIN, true);
    if (!within(v, &requests, spec->requests.n, MST_CLAIM_LIST_MAX) ||
        !within(v, &constraints, spec->constraints.n, MST_CLAIM_LIST_MAX))
        return;
    MST_AUTO(mst_map) names = { 0 };
    for (uint32_t i = 0; i < spec->requests.n; i++)
        check_request(v, &MST_AT_I(&requests, i), &spec->requests.v[i], &names);
    for (uint32_t i = 0; i < spec->constraints.n; i++) {
        check_references(v, &MST_AT_I(&constraints, i), spec->constraints.v[i].requests, &names);
        check_constraint(v, &MST_AT_I(&constraints, i), &spec->constraints.v[i]);
    }
    for (uint32_t i = 0; i < spec->configs.n; i++)
        check_references(v, &MST_AT_I(&MST_AT(&devices, "config"), i), spec->configs.v[i].requests,
                         &names);
}
