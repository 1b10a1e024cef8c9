/*
 * watch.c - tells the engine about the world's objects, at once or late.
 */
#include "api/availability.h"
#include "members.h"

void sim_send(struct sim *s, mst_event_kind kind, const struct mst_object *object)
{
    if (s->o.tenants)
        object = sim_move_to_tenant(s, object);
    const struct mst_event event = { .kind = kind, .object = object };
    if (object->kind == MST_KIND_NODE || object->kind == MST_KIND_RESOURCE_SLICE)
        s->last_supply_ns = s->now;
    s->unchanged_ns = 0;
    SIM_CHECKS(s, hearing, object);
    mst_engine_event(s->engine, &event, s->now);
    if (s->o.prying)
        sim_pry_standby(s);
    mst_arena_reset(&s->world.event);
}

void sim_changed(struct sim *s, int node, int group)
{
    s->any_changed = s->steps;
    if (node != SIM_NONE)
        s->node_changed[node] = s->steps;
    if (group != SIM_NONE)
        s->group_changed[group] = s->steps;
}

void sim_send_node(struct sim *s, int i)
{
    for (const struct sim_pod *p = s->world.pods; p < s->world.pods + SIM_PODS; p++)
        if (p->live && p->deleting && p->node == i) /* Its stand-in may leave the node now. */
            sim_note_termination(s, p);
    const struct sim_node *n = &s->world.nodes[i];
    sim_trace(s, "  set n%d cpu %lld memory %lld pods %lld z%d%s%s\n", i, (long long)n->cpu,
              (long long)n->memory, (long long)n->pods, n->zone, n->tainted ? " tainted" : "",
              n->unschedulable ? " cordoned" : "");
    const struct sim_node *old = &s->sent_nodes[i];
    if (!old->live || n->created_s != old->created_s || n->unschedulable < old->unschedulable ||
        n->tainted < old->tainted || (old->closes_s && !n->closes_s) ||
        sim_node_gpus(&s->world, n) > sim_node_gpus(&s->world, old))
        s->opened_s[i] = s->now / SIM_SECOND;
    SIM_CHECKS(s, node_changing, i);
    s->sent_nodes[i] = *n;
    sim_send(s, MST_EVENT_SET, sim_node_object(&s->world, i));
}

/* ---- pods ---- */

static struct mst_object *pod_object(struct sim *s, int i)
{
    struct mst_object *o = sim_plain_pod_object(&s->world, i);
    SIM_FEATURES(s, decorate, &s->world.pods[i], &o->u.pod);
    s->world.pods[i].was_gated |= s->world.pods[i].gated;
    s->world.pods[i].owned = o->u.meta.owners.n > 0;
    if (s->world.pods[i].leads)
        o->source = sim_leader_source(&s->world, &s->world.pods[i]);
    return o;
}

void sim_send_pod(struct sim *s, int i)
{
    const int node = s->world.pods[i].node;
    for (int k = 0; k < SIM_PODS; k++)
        if (k != i && node != SIM_NONE && s->world.pods[i].port && sim_node_of(s, k) == node)
            s->shared_port[node] |= s->world.pods[k].port == s->world.pods[i].port;
    sim_trace(s, "  set p%d\n", i);
    s->world.pods[i].dirty = false;
    if (s->world.pods[i].deleting)
        sim_note_termination(s, &s->world.pods[i]);
    SIM_CHECKS(s, sending, i);
    sim_send(s, MST_EVENT_SET, pod_object(s, i));
}

static struct mst_object *finished_object(struct sim *s, int i, bool success)
{
    struct mst_object *o = pod_object(s, i);
    o->u.pod.status.phase = sim_sym(&s->world, success ? "Succeeded" : "Failed");
    return o;
}

/* As the daemon's second watch delivers it. */
static struct mst_object *success_object(struct sim *s, int i)
{
    struct mst_object *o = finished_object(s, i, true);
    if (s->world.success_watch) {
        const struct mst_meta meta = o->u.meta;
        *o = (struct mst_object){ .kind = MST_KIND_SUCCEEDED_POD, .u.foreign.meta = meta };
    }
    return o;
}

void sim_send_success(struct sim *s, int i)
{
    if (s->world.success_watch)
        sim_send(s, MST_EVENT_SUCCEEDED, finished_object(s, i, true));
    sim_send(s, MST_EVENT_SET, success_object(s, i));
}

void sim_send_refusal(struct sim *s, int i, int node)
{
    sim_trace(s, "  n%d has refused a pod like p%d\n", node, i);
    struct mst_object *o = finished_object(s, i, false);
    o->u.pod.meta.uid = MST_STR("refused");
    o->u.pod.spec.node_name = sim_sym(&s->world, sim_name(&s->world.event, 'n', node).p);
    o->u.pod.status.reason = MST_STR("TopologyAffinityError");
    sim_send(s, MST_EVENT_REFUSED, o);
}

static void end_pod(struct sim *s, int i)
{
    s->world.pods[i].live = false;
    s->attempts[i].preparing = false;
    sim_changed(s, SIM_NONE, s->world.pods[i].group);
}

void sim_remove_pod(struct sim *s, int i)
{
    struct sim_pod *p = &s->world.pods[i];
    sim_trace(s, "  remove p%d\n", i);
    sim_note_loss(s, i);
    end_pod(s, i);
    if (p->succeeded) {
        p->succeeded = false;
        sim_send(s, MST_EVENT_REMOVE, success_object(s, i));
        return;
    }
    sim_send(s, MST_EVENT_REMOVE, pod_object(s, i));
    SIM_FEATURES(s, pod_ended, i);
}

void sim_finish_pod(struct sim *s, int i, bool success)
{
    struct sim_world *w = &s->world;
    sim_trace(s, "  p%d has %s\n", i, success ? "succeeded" : "failed");
    if (!success || w->pods[i].deleting || s->attempts[i].victim)
        sim_note_loss(s, i);
    end_pod(s, i);
    w->pods[i].succeeded = success;
    if (success && w->pods[i].group != SIM_NONE)
        w->groups[w->pods[i].group].had_success = true;
    const bool success_first = success && w->success_watch && sim_chance(w, 50);
    if (success_first)
        sim_send_success(s, i);
    if (w->success_watch)
        sim_send(s, MST_EVENT_REMOVE, pod_object(s, i));
    else if (!success)
        sim_send(s, MST_EVENT_SET, finished_object(s, i, false));
    if (success && !success_first)
        sim_send_success(s, i);
    SIM_FEATURES(s, pod_ended, i);
}

static void send_refused(struct sim *s, int i)
{
    struct mst_object *o = finished_object(s, i, false);
    o->u.pod.status.reason = MST_STR("UnexpectedAdmissionError");
    sim_send(s, s->world.success_watch ? MST_EVENT_REFUSED : MST_EVENT_SET, o);
}

void sim_send_closure(struct sim *s)
{
    for (int i = 0; i < SIM_PODS; i++)
        if (s->world.pods[i].carried[SIM_NODE_CLOSED].set)
            send_refused(s, i);
}

/* The daemon's two watches report a refusal in any order, and perhaps with a step in between. */
void sim_refuse_pod(struct sim *s, int i)
{
    const bool two_watches = s->world.success_watch;
    const bool cause_first = !two_watches || sim_chance(&s->world, 50);
    sim_trace(s, "  p%d is refused\n", i);
    sim_note_advance(s, &s->world.pods[i]);
    sim_note_loss(s, i);
    end_pod(s, i);
    if (cause_first)
        send_refused(s, i);
    if (two_watches)
        sim_send(s, MST_EVENT_REMOVE, pod_object(s, i));
    SIM_FEATURES(s, pod_ended, i);
    if (cause_first)
        return;
    (void)sim_step(s);
    if (!s->world.pods[i].live)
        send_refused(s, i);
}

/* ---- groups ---- */

static struct mst_object *group_object(struct sim *s, int i)
{
    struct sim_world *w = &s->world;
    if (w->groups[i].led)
        return sim_replica_object(w, i);
    if (w->groups[i].elastic)
        return sim_elastic_object(w, i);
    if (w->groups[i].form == SIM_OWNER)
        return sim_owner_object(s, i);
    return w->groups[i].form == SIM_NATIVE ? sim_group_object(w, i) : sim_foreign_object(w, i);
}

void sim_send_group(struct sim *s, int i)
{
    struct sim_world *w = &s->world;
    sim_trace(s, "  set g%d\n", i);
    w->groups[i].dirty = false;
    if (sim_has_object(&w->groups[i])) {
        sim_send(s, MST_EVENT_SET, group_object(s, i));
        return;
    }
    for (int pod = 0; pod < SIM_PODS; pod++)
        if (w->pods[pod].live && w->pods[pod].group == i)
            sim_send_pod(s, pod);
}

void sim_send_group_gone(struct sim *s, int i)
{
    sim_trace(s, "  remove g%d\n", i);
    sim_send(s, MST_EVENT_REMOVE, group_object(s, i));
}

/* ---- everything ---- */

void sim_set_forbidden(struct sim *s, bool forbidden)
{
    static const mst_kind kinds[] = { MST_KIND_PDB, MST_KIND_SERVICE };
    s->forbidden = forbidden;
    for (size_t i = 0; i < MST_COUNT(kinds); i++) {
        struct mst_object report =
            mst_api_report(kinds[i], forbidden ? MST_API_FORBIDDEN : MST_API_AVAILABLE,
                           &s->world.event);
        sim_send(s, MST_EVENT_SET, &report);
    }
}

bool sim_sync(struct sim *s, int percent)
{
    struct sim_world *w = &s->world;
    bool any = false;
    for (int i = 0; i < SIM_PODS; i++)
        if (w->pods[i].live && w->pods[i].dirty && sim_chance(w, percent)) {
            sim_send_pod(s, i);
            any = true;
        }
    for (int i = 0; i < SIM_GROUPS; i++)
        if (w->groups[i].live && w->groups[i].dirty && sim_chance(w, percent)) {
            sim_send_group(s, i);
            any = true;
        }
    for (int f = 0; sim_features[f]; f++)
        if (s->features >> f & 1 && sim_features[f]->sync)
            SIM_AS_FEATURE(s, f, any |= sim_features[f]->sync(s, percent));
    return any;
}

static void list_pods(struct sim *s)
{
    for (int i = 0; i < SIM_PODS; i++)
        if (s->world.pods[i].live)
            sim_send_pod(s, i);
        else if (s->world.pods[i].succeeded)
            sim_send_success(s, i);
}

void sim_list(struct sim *s)
{
    struct sim_world *w = &s->world;
    const bool pods_first = sim_chance(w, 50);
    if (s->forbidden)
        sim_set_forbidden(s, true);
    for (int i = 0; i < SIM_NODES; i++)
        if (w->nodes[i].live)
            sim_send_node(s, i);
    for (int i = 0; i < SIM_COMPOSITES; i++)
        if (w->composites[i].live)
            sim_send(s, MST_EVENT_SET, sim_composite_object(w, i));
    if (pods_first)
        list_pods(s);
    for (int i = 0; i < SIM_GROUPS; i++)
        if (w->groups[i].live && sim_has_object(&w->groups[i]))
            sim_send_group(s, i);
    sim_send_closure(s);
    SIM_FEATURES(s, list);
    if (!pods_first)
        list_pods(s);
}
