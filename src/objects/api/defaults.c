/*
 * defaults.c - what the API server fills in while it decodes.
 *
 * Only what muster models; a host that prints whole objects fills in the rest on the document.
 * Source: kubernetes v1.37 pkg/apis/core/v1/defaults.go,
 *         pkg/api/pod/util.go (DefaultPodLevelResources).
 */
#include "api/api_internal.h"

enum { TERMINATION_GRACE_S = 30 };
#define MILLI ((mst_nano)1000000)

/* Upstream rounds every amount of a resource list up to thousandths. */
static void round_resources(mst_resources *list)
{
    for (uint32_t i = 0; i < list->n; i++) {
        struct mst_quantity *q = &list->v[i].quantity;
        mst_nano rest = q->nano % MILLI;
        if (rest == 0 || q->saturated)
            continue;
        q->nano += (q->nano > 0 ? MILLI : -MILLI) - rest;
        q->kept = MST_STR_NONE;
    }
}

static void round_requirements(struct mst_requirements_resources *resources)
{
    round_resources(&resources->limits);
    round_resources(&resources->requests);
}

/* Appends those of `from` that `list` does not name and `wanted` approves of. */
static void add_missing(struct mst_api *api, mst_resources *list, const mst_resources *from,
                        bool (*wanted)(struct mst_str name))
{
    struct mst_resource *v = MST_NEW_N(api->arena, struct mst_resource, list->n + from->n);
    if (list->n)
        memcpy(v, list->v, list->n * sizeof(*v));
    mst_resources result = { v, list->n };
    for (uint32_t i = 0; i < from->n; i++)
        if (!mst_resources_has(list, from->v[i].name) &&
            wanted(mst_sym_str(api->syms, from->v[i].name)))
            v[result.n++] = from->v[i];
    if (result.n > list->n || list->v)
        *list = result;
}

static void default_container(struct mst_api *api, struct mst_container *container,
                              bool host_network)
{
    struct mst_requirements_resources *resources = &container->resources;
    round_requirements(resources);
    if (resources->limits.n > 0)
        add_missing(api, &resources->requests, &resources->limits, mst_resource_is_requestable);
    for (uint32_t i = 0; i < container->ports.n; i++) {
        struct mst_container_port *port = &container->ports.v[i];
        if (port->protocol == MST_SYM_EMPTY)
            port->protocol = mst_sym_of(api->syms, MST_STR("TCP"));
        if (host_network && port->host_port == 0)
            port->host_port = port->container_port;
    }
}

static bool is_shareable_pod_level(struct mst_str name)
{
    return mst_resource_is_pod_level(name) && !mst_is_hugepages(name);
}

static bool every_container_limits(const struct mst_pod_spec *spec, mst_sym name)
{
    for (uint32_t i = 0; i < spec->containers.n; i++)
        if (!mst_resources_has(&spec->containers.v[i].resources.limits, name))
            return false;
    for (uint32_t i = 0; i < spec->init_containers.n; i++)
        if (!mst_resources_has(&spec->init_containers.v[i].resources.limits, name))
            return false;
    return true;
}

/* A limit for what the pod requests and all containers limit: their sum, the request if more. */
static void default_pod_limits(struct mst_api *api, struct mst_pod_spec *spec,
                               const mst_resources *of_containers)
{
    const mst_resources *requests = &spec->resources.requests;
    mst_resources missing = { MST_NEW_N(api->arena, struct mst_resource, requests->n), 0 };
    for (uint32_t i = 0; i < requests->n; i++) {
        const struct mst_resource *request = &requests->v[i];
        if (!every_container_limits(spec, request->name))
            continue;
        for (uint32_t k = 0; k < of_containers->n; k++)
            if (of_containers->v[k].name == request->name)
                missing.v[missing.n++] =
                    mst_quantity_cmp(&request->quantity, &of_containers->v[k].quantity) > 0
                        ? *request
                        : of_containers->v[k];
    }
    add_missing(api, &spec->resources.limits, &missing, mst_resource_is_pod_level);
}

/*
 * Pod-level resources that are partly given are completed from the containers, as v1.37 does on
 * creation (gate PodLevelResourcesFixDefaulting).
 */
static void default_pod_level(struct mst_api *api, struct mst_pod *pod)
{
    struct mst_requirements_resources *resources = &pod->spec.resources;
    bool given = resources->requests.n > 0;
    for (uint32_t i = 0; i < resources->limits.n; i++)
        given |= mst_resource_is_requestable(mst_sym_str(api->syms, resources->limits.v[i].name));
    if (!given)
        return;
    mst_resources limits = mst_pod_aggregate(api->syms, pod, true, api->arena);
    mst_resources pages = { MST_NEW_N(api->arena, struct mst_resource, limits.n), 0 };
    for (uint32_t i = 0; i < limits.n; i++)
        if (!mst_resources_has(&resources->requests, limits.v[i].name))
            pages.v[pages.n++] = limits.v[i];
    add_missing(api, &resources->limits, &pages, mst_is_hugepages);
    mst_resources requests = mst_pod_aggregate(api->syms, pod, false, api->arena);
    add_missing(api, &resources->requests, &requests, is_shareable_pod_level);
    add_missing(api, &resources->requests, &resources->limits, mst_resource_is_pod_level);
    default_pod_limits(api, &pod->spec, &limits);
}

static void default_status(struct mst_pod_status *status)
{
    for (uint32_t i = 0; i < status->container_statuses.n; i++) {
        round_resources(&status->container_statuses.v[i].allocated);
        round_requirements(&status->container_statuses.v[i].resources);
    }
    for (uint32_t i = 0; i < status->init_container_statuses.n; i++) {
        round_resources(&status->init_container_statuses.v[i].allocated);
        round_requirements(&status->init_container_statuses.v[i].resources);
    }
    round_resources(&status->allocated);
    round_requirements(&status->resources);
}

void mst_default_pod(struct mst_api *api, struct mst_object *object)
{
    struct mst_pod *pod = &object->u.pod;
    struct mst_pod_spec *spec = &pod->spec;
    if (spec->restart_policy == MST_SYM_NONE)
        spec->restart_policy = mst_sym_of(api->syms, MST_STR("Always"));
    if (spec->scheduler_name == MST_SYM_NONE)
        spec->scheduler_name = mst_sym_of(api->syms, MST_STR("default-scheduler"));
    if (!spec->termination_grace_s.set)
        spec->termination_grace_s = (struct mst_opt_int){ TERMINATION_GRACE_S, true };
    else if (spec->termination_grace_s.value < 0)
        spec->termination_grace_s.value = 1;
    for (uint32_t i = 0; i < spec->containers.n; i++)
        default_container(api, &spec->containers.v[i], spec->host_network);
    for (uint32_t i = 0; i < spec->init_containers.n; i++)
        default_container(api, &spec->init_containers.v[i], spec->host_network);
    for (uint32_t i = 0; i < spec->volumes.n; i++)
        if (spec->volumes.v[i].source_count == 0)
            spec->volumes.v[i].source_count = 1; /* an emptyDir */
    round_resources(&spec->overhead);
    round_requirements(&spec->resources);
    default_pod_level(api, pod);
    default_status(&pod->status);
}

void mst_default_node(struct mst_api *api, struct mst_object *object)
{
    struct mst_node *node = &object->u.node;
    (void)api;
    round_resources(&node->capacity);
    round_resources(&node->allocatable);
    if (!node->allocatable_set && node->capacity.v) {
        node->allocatable = node->capacity;
        node->allocatable_set = true;
    }
}

void mst_default_group(struct mst_api *api, struct mst_object *object)
{
    (void)api;
    struct mst_pod_group *group = &object->u.group;
    if (group->spec.disruption == MST_DISRUPT_NIL)
        group->spec.disruption = MST_DISRUPT_SINGLE;
}

static void default_sym(struct mst_api *api, mst_sym *field, const char *value)
{
    if (*field == MST_SYM_NONE)
        *field = mst_sym_of_text(api->syms, value);
}

void mst_default_pv(struct mst_api *api, struct mst_object *object)
{
    struct mst_pv *pv = &object->u.pv;
    round_resources(&pv->capacity);
    default_sym(api, &pv->phase, "Pending");
    default_sym(api, &pv->volume_mode, "Filesystem");
}

void mst_default_pvc(struct mst_api *api, struct mst_object *object)
{
    struct mst_pvc *pvc = &object->u.pvc;
    round_resources(&pvc->requests);
    default_sym(api, &pvc->phase, "Pending");
    default_sym(api, &pvc->volume_mode, "Filesystem");
}

void mst_default_csi_driver(struct mst_api *api, struct mst_object *object)
{
    struct mst_csi_driver *driver = &object->u.csi_driver;
    (void)api;
    if (!driver->storage_capacity.set)
        driver->storage_capacity = (struct mst_opt_bool){ .value = false, .set = true };
}

void mst_default_priority_class(struct mst_api *api, struct mst_object *object)
{
    default_sym(api, &object->u.priority_class.preemption_policy, "PreemptLowerPriority");
}

void mst_default_storage_class(struct mst_api *api, struct mst_object *object)
{
    default_sym(api, &object->u.storage_class.binding_mode, "Immediate");
}

void mst_api_default(struct mst_api *api, struct mst_object *object)
{
    const struct mst_kind_info *info = mst_kind_info(object->kind);
    if (info->set_defaults)
        info->set_defaults(api, object);
}
