/*
 * gen_volumes.c - a claim per pod, for a volume that is bound in a zone, local to a node, or
 * provisioned for its first consumer; and the volume controller.
 */
#include "api/availability.h"
#include "sim.h"

#define STORAGE "'accessModes':['ReadWriteOnce'],'storageClassName':'%s'"
#define AFFINITY                                                                                   \
    "'nodeAffinity':{'required':{'nodeSelectorTerms':[{'matchExpressions':"                        \
    "[{'key':'%s','operator':'In','values':['%c%d']}]}]}}"

static const char *class_of(const struct sim_pod *p)
{
    return p->extras.volume == SIM_LOCAL ? "local" : "dynamic";
}

static struct mst_str claim_ref(struct sim_world *w, uint32_t uid)
{
    return mst_arena_printf(&w->event,
                            ",'claimRef':{'apiVersion':'v1','kind':'PersistentVolumeClaim',"
                            "'namespace':'default','name':'v%u','uid':'v%u'}",
                            uid, uid);
}

static void send_local(struct sim *s, int node)
{
    struct sim_world *w = &s->world;
    struct sim_local_volume *v = &w->volumes[node];
    sim_trace(s, "  set volume l%d for u%u\n", node, v->claim);
    v->dirty = false;
    sim_send(s, MST_EVENT_SET,
             sim_object(w,
                        "{'apiVersion':'v1','kind':'PersistentVolume','metadata':{'name':'l%d',"
                        "'resourceVersion':'%u'},'spec':{'capacity':{'storage':'1'},"
                        "'local':{'path':'/disk'}," STORAGE "," AFFINITY
                        "%s},'status':{'phase':'%s'}}",
                        node, ++w->version, "local", "host", 'n', node,
                        v->claim ? claim_ref(w, v->claim).p : "",
                        v->claim ? "Bound" : "Available"));
}

static void send_zonal(struct sim *s, const struct sim_pod *p, mst_event_kind kind)
{
    struct sim_world *w = &s->world;
    sim_send(s, kind,
             sim_object(w,
                        "{'apiVersion':'v1','kind':'PersistentVolume','metadata':{'name':'d%u',"
                        "'resourceVersion':'%u'},'spec':{'capacity':{'storage':'1'},"
                        "'csi':{'driver':'disk','volumeHandle':'d%u'}," STORAGE "," AFFINITY
                        "%s},'status':{'phase':'Bound'}}",
                        p->uid, ++w->version, p->uid, "dynamic", "zone", 'z', p->pvc.zone,
                        claim_ref(w, p->uid).p));
}

static void send_claim(struct sim *s, struct sim_pod *p, mst_event_kind kind)
{
    struct sim_world *w = &s->world;
    const bool local = p->extras.volume == SIM_LOCAL;
    sim_trace(s, "  %s v%u: bound %d n%d z%d\n", kind == MST_EVENT_SET ? "set" : "remove", p->uid,
              p->pvc.bound, p->pvc.node, p->pvc.zone);
    p->pvc.dirty = false;
    if (p->pvc.bound && !local)
        send_zonal(s, p, kind);
    struct mst_object *o = sim_object(
        w,
        "{'apiVersion':'v1','kind':'PersistentVolumeClaim','metadata':{'name':'v%u',"
        "'resourceVersion':'%u'},'spec':{'resources':{'requests':{'storage':'1'}}," STORAGE
        "},'status':{'phase':'%s'}}",
        p->uid, ++w->version, class_of(p), p->pvc.bound ? "Bound" : "Pending");
    if (p->pvc.bound) {
        o->u.pvc.volume_name =
            sim_name(&w->event, local ? 'l' : 'd', local ? p->pvc.node : (int)p->uid);
        sim_annotate(w, &o->u.meta, "pv.kubernetes.io/bind-completed", MST_STR("yes"));
    }
    if (!local && p->pvc.node != SIM_NONE)
        sim_annotate(w, &o->u.meta, "volume.kubernetes.io/selected-node",
                     sim_name(&w->event, 'n', p->pvc.node));
    sim_send(s, kind, o);
}

/* The pod whose claim has this name, or SIM_NONE. */
static int owner_of(const struct sim_world *w, struct mst_str claim)
{
    for (int i = 0; i < SIM_PODS; i++)
        if (w->pods[i].live && w->pods[i].uid == (uint32_t)sim_index(claim))
            return i;
    return SIM_NONE;
}

static const char *write(struct sim *s, const struct sim_write *write)
{
    struct sim_world *w = &s->world;
    const bool local = write->payload.op == MST_WRITE_BIND_PV;
    const int pod = owner_of(w, local ? write->payload.pv.claim_name : write->name);
    if (pod == SIM_NONE)
        return "not found";
    struct sim_pod *p = &w->pods[pod];
    const int node = sim_index(local ? write->name : write->payload.pvc.node);
    struct sim_local_volume *v = &w->volumes[node];
    if ((p->pvc.node != SIM_NONE && p->pvc.node != node) ||
        (local ? v->claim && v->claim != p->uid : write->payload.pvc.stale))
        return "the object has been modified";
    p->pvc.node = node;
    p->pvc.dirty = true;
    if (local)
        *v = (struct sim_local_volume){ .dirty = true, .claim = p->uid };
    return NULL;
}

static void design(struct sim *s, struct sim_extras *extras)
{
    if (sim_chance(&s->world, 35))
        extras->volume = 1 + sim_draw(&s->world, SIM_VOLUME_KINDS - 1);
}

static void list(struct sim *s)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < 2; i++)
        sim_send(s, MST_EVENT_SET,
                 sim_object(w,
                            "{'apiVersion':'storage.k8s.io/v1','kind':'StorageClass',"
                            "'metadata':{'name':'%s'},'provisioner':'%s',"
                            "'volumeBindingMode':'WaitForFirstConsumer'}",
                            i ? "local" : "dynamic", i ? "kubernetes.io/no-provisioner" : "disk"));
    for (int node = 0; node < SIM_NODES; node++)
        send_local(s, node);
    for (int i = 0; i < SIM_PODS; i++)
        if (w->pods[i].live && w->pods[i].extras.volume)
            send_claim(s, &w->pods[i], MST_EVENT_SET);
}

static void pod_added(struct sim *s, int pod)
{
    struct sim_pod *p = &s->world.pods[pod];
    p->pvc = (struct sim_pvc){ .bound = p->extras.volume == SIM_ZONAL,
                               .dirty = p->extras.volume != SIM_NO_VOLUME,
                               .node = SIM_NONE,
                               .zone = sim_draw(&s->world, SIM_ZONES) };
}

/* The claim goes with its pod, and a local volume is recycled. */
static void pod_ended(struct sim *s, int pod)
{
    struct sim_pod *p = &s->world.pods[pod];
    if (p->extras.volume)
        send_claim(s, p, MST_EVENT_REMOVE);
    if (p->extras.volume == SIM_LOCAL && p->pvc.node != SIM_NONE)
        s->world.volumes[p->pvc.node] = (struct sim_local_volume){ .dirty = true };
}

static void decorate(struct sim *s, const struct sim_pod *p, struct mst_pod *pod)
{
    struct sim_world *w = &s->world;
    if (!p->extras.volume)
        return;
    pod->spec.volumes.v = MST_NEW(&w->event, struct mst_volume);
    pod->spec.volumes.n = 1;
    pod->spec.volumes.v[0] =
        (struct mst_volume){ .name = MST_STR("data"),
                             .source = MST_VOLUME_PVC,
                             .source_count = 1,
                             .id = mst_sym_of(w->syms, sim_name(&w->event, 'v', (int)p->uid)) };
}

static bool sync(struct sim *s, int percent)
{
    struct sim_world *w = &s->world;
    bool any = false;
    for (int node = 0; node < SIM_NODES; node++)
        if (w->volumes[node].dirty && sim_chance(w, percent)) {
            send_local(s, node);
            any = true;
        }
    for (int i = 0; i < SIM_PODS; i++) {
        struct sim_pod *p = &w->pods[i];
        if (!p->live || !p->extras.volume)
            continue;
        if (!p->pvc.bound && p->pvc.node != SIM_NONE && sim_chance(w, percent)) {
            s->counts[SIM_COUNT_VOLUME]++;
            p->pvc.bound = p->pvc.dirty = true;
            p->pvc.zone = w->nodes[p->pvc.node].zone;
        }
        if (p->pvc.dirty && sim_chance(w, percent)) {
            send_claim(s, p, MST_EVENT_SET);
            any = true;
        }
    }
    return any;
}

const struct sim_feature sim_feature_volumes = {
    .name = "volumes",
    .percent = 25,
    .muster_only = true,
    .design = design,
    .list = list,
    .pod_added = pod_added,
    .pod_ended = pod_ended,
    .decorate = decorate,
    .sync = sync,
    .kinds = MST_KIND_BIT(MST_KIND_PV) | MST_KIND_BIT(MST_KIND_PVC),
    .write = write,
};
