/*
 * tenants.c - spreads the jobs of a world over namespaces, as their objects are sent.
 *
 * Names stay unique in the whole world, so the server needs no namespace to find an object. A claim
 * that is shared between jobs exists in one namespace, and the others' pods wait for it in vain.
 */
#include "sim.h"

const char *const sim_tenant_names[SIM_TENANTS] = { "default", "acme", "lab" };

int sim_tenant_of_group(const struct sim_world *w, int group)
{
    return sim_job_of(w, group) % SIM_TENANTS;
}

static int tenant_of_pod(const struct sim_world *w, const struct sim_pod *p)
{
    if (p->group != SIM_NONE)
        return sim_tenant_of_group(w, p->group);
    return (int)((p->controller ? p->controller % SIM_FIRST_SERVICE : p->uid) % SIM_TENANTS);
}

/* A claim can be sent before its pod, and after that has gone. */
static int tenant_of_uid(struct sim *s, uint32_t uid)
{
    uint64_t tenant = 0;
    if (mst_map_get(&s->tenants.of_pod, MST_KEY(uid), &tenant))
        return (int)tenant;
    for (const struct sim_pod *p = s->world.pods; p < s->world.pods + SIM_PODS; p++)
        if (p->uid == uid)
            tenant = (uint64_t)tenant_of_pod(&s->world, p);
    mst_map_set(&s->tenants.of_pod, MST_KEY(uid), tenant);
    return (int)tenant;
}

static int tenant_of_volume_claim(struct sim *s, struct mst_str name)
{
    return name.p[0] == 'v' ? tenant_of_uid(s, (uint32_t)sim_index(name))
                            : sim_tenant_of_group(&s->world, sim_index(name));
}

static int tenant_of(struct sim *s, const struct mst_object *o)
{
    const struct mst_meta *meta = &o->u.meta;
    if (o->kind == MST_KIND_POD || o->kind == MST_KIND_SUCCEEDED_POD)
        return tenant_of_uid(s, s->world.pods[sim_index(meta->name)].uid);
    if (o->kind == MST_KIND_PVC)
        return tenant_of_volume_claim(s, meta->name);
    if (o->kind == MST_KIND_REPLICA_SET || o->kind == MST_KIND_PDB)
        return sim_index(meta->name) % SIM_TENANTS;
    if (meta->owners.n && mst_str_is(meta->owners.v[0].kind, "Pod"))
        return tenant_of_uid(s, (uint32_t)sim_index(meta->owners.v[0].uid));
    const bool is_order = o->kind == MST_KIND_PROVISIONING_REQUEST;
    const struct mst_str job = is_order ? meta->owners.v[0].name : meta->name;
    return strchr("gj", job.p[0]) ? sim_tenant_of_group(&s->world, sim_index(job)) : 0;
}

static mst_sym namespace_of(struct sim *s, int tenant)
{
    return sim_sym(&s->world, sim_tenant_names[tenant]);
}

/* The world replaces a pod with its namesake in one event, which leaves it in another namespace. */
static void remove_namesake(struct sim *s, struct mst_object pod)
{
    struct sim_namesake *last = &s->tenants.last[sim_index(pod.u.meta.name)];
    const struct sim_namesake old = *last;
    *last = (struct sim_namesake){ pod.u.meta.namespace_,
                                   s->world.pods[sim_index(pod.u.meta.name)].uid };
    if (!old.uid || old.ns == last->ns)
        return;
    pod.u.meta.namespace_ = old.ns;
    pod.u.meta.uid = sim_uid(&s->world.event, old.uid);
    mst_engine_event(s->engine, &(struct mst_event){ MST_EVENT_REMOVE, .object = &pod }, s->now);
}

const struct mst_object *sim_move_to_tenant(struct sim *s, const struct mst_object *object)
{
    struct mst_object *moved = MST_NEW(&s->world.event, struct mst_object);
    *moved = *object;
    if (object->kind == MST_KIND_PV && object->u.pv.claim_name.n)
        moved->u.pv.claim_ns = namespace_of(s, tenant_of_volume_claim(s, object->u.pv.claim_name));
    if (object->u.meta.namespace_ == namespace_of(s, 0))
        moved->u.meta.namespace_ = namespace_of(s, tenant_of(s, object));
    if (object->kind == MST_KIND_POD)
        remove_namesake(s, *moved);
    return moved;
}
