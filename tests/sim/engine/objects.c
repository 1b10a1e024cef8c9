/*
 * objects.c - the API objects of the world's nodes, pods and native groups.
 */
#include <stdarg.h>
#include <stdio.h>

#include "api/unmodelled.h"
#include "effects/stored_text.h"
#include "world.h"

/* ---- names ---- */

/* Without printf, which would take a tenth of a run. */
struct mst_str sim_name(struct mst_arena *arena, char kind, int i)
{
    char text[16], *end = text + sizeof(text), *at = end;
    mst_assert(i >= 0);
    do
        *--at = (char)('0' + i % 10);
    while (i /= 10);
    *--at = kind;
    return mst_arena_str(arena, (struct mst_str){ at, (size_t)(end - at) });
}

struct mst_str sim_uid(struct mst_arena *arena, uint32_t uid)
{
    return sim_name(arena, 'u', (int)uid);
}

int sim_index(struct mst_str name)
{
    size_t k = 0;
    int i = 0;
    while (k < name.n && (name.p[k] < '0' || name.p[k] > '9'))
        k++;
    mst_assert(k < name.n);
    for (; k < name.n && name.p[k] >= '0' && name.p[k] <= '9'; k++)
        i = i * 10 + (name.p[k] - '0');
    return i;
}

mst_sym sim_sym(struct sim_world *w, const char *text)
{
    return mst_sym_of_text(w->syms, text);
}

mst_sym sim_node_sym(struct sim_world *w, int node)
{
    return mst_sym_of(w->syms, sim_name(&w->event, 'n', node));
}

/* ---- parts ---- */

struct mst_resource sim_amount(struct sim_world *w, const char *name, int64_t milli)
{
    return (struct mst_resource){ sim_sym(w, name),
                                  { .nano = (mst_nano)milli * 1000000, .format = MST_DECIMAL_SI } };
}

void sim_label(struct sim_world *w, struct mst_meta *meta, const char *key, struct mst_str value)
{
    const struct mst_label *old = meta->labels.v;
    meta->labels.v = MST_NEW_N(&w->event, struct mst_label, meta->labels.n + 1);
    for (uint32_t i = 0; i < meta->labels.n; i++)
        meta->labels.v[i] = old[i];
    meta->labels.v[meta->labels.n++] =
        (struct mst_label){ sim_sym(w, key), mst_sym_of(w->syms, value) };
}

void sim_annotate(struct sim_world *w, struct mst_meta *meta, const char *key, struct mst_str value)
{
    const struct mst_annotation *old = meta->annotations.v;
    meta->annotations.v = MST_NEW_N(&w->event, struct mst_annotation, meta->annotations.n + 1);
    for (uint32_t i = 0; i < meta->annotations.n; i++)
        meta->annotations.v[i] = old[i];
    meta->annotations.v[meta->annotations.n++] = (struct mst_annotation){ mst_str_of(key), value };
}

const struct mst_value *sim_parse(struct sim_world *w, struct mst_str json)
{
    const struct mst_value *value = NULL;
    struct mst_err err;
    const mst_rc rc =
        mst_json_parse(mst_arena_str(&w->event, json), NULL, &w->event, NULL, &value, &err);
    mst_assert(rc == MST_OK);
    return value;
}

struct mst_object *sim_object(struct sim_world *w, const char *format, ...)
{
    char text[8192];
    va_list args;
    va_start(args, format);
    const int n = vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    mst_assert(n > 0 && (size_t)n < sizeof(text));
    for (int i = 0; i < n; i++)
        if (text[i] == '\'')
            text[i] = '"';
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = { .syms = w->syms, .arena = &w->event, .diags = &diags };
    struct mst_object *o = mst_api_decode_one(&api, sim_parse(w, mst_str_of(text)));
    mst_assert(o && !diags.list.n);
    if (mst_kind_namespaced(o->kind))
        o->u.meta.namespace_ = sim_sym(w, "default");
    if (!o->u.meta.uid.n)
        o->u.meta.uid = o->u.meta.name;
    mst_api_default(&api, o);
    return o;
}

/* ---- objects ---- */

static mst_resources sim_requests(struct sim_world *w, int64_t cpu, const struct sim_pod *p)
{
    struct mst_resource *v = MST_NEW_N(&w->event, struct mst_resource, 4); /* one for features */
    v[0] = sim_amount(w, "cpu", cpu);
    v[1] = sim_amount(w, "memory", p->memory * 1000);
    v[2] = sim_amount(w, "nvidia.com/gpu", sim_gpus(w, p->memory) * 1000);
    return (mst_resources){ v, sim_gpus(w, p->memory) ? 3 : 2 };
}

struct mst_object *sim_node_object(struct sim_world *w, int i)
{
    const struct sim_node *n = &w->nodes[i];
    struct mst_object *o = MST_NEW(&w->event, struct mst_object);
    o->kind = MST_KIND_NODE;
    struct mst_node *node = &o->u.node;
    node->meta.name = sim_name(&w->event, 'n', i);
    node->meta.uid = node->meta.name;
    node->meta.created = (struct mst_time){ .unix_s = n->created_s, .set = w->grows };
    node->meta.labels.v = MST_NEW_N(&w->event, struct mst_label, 2);
    node->meta.labels.v[0] =
        (struct mst_label){ sim_sym(w, "zone"),
                            mst_sym_of(w->syms, sim_name(&w->event, 'z', n->zone)) };
    node->meta.labels.v[1] = (struct mst_label){ sim_sym(w, "host"), sim_node_sym(w, i) };
    node->meta.labels.n = 2;
    if (w->racks)
        sim_label_rack(w, i, &node->meta);
    if (n->closes_s)
        sim_label(w, &node->meta, "scheduling.muster/maintenance-time",
                  mst_arena_printf(&w->event, "%lld", (long long)n->closes_s));
    node->conditions.v = MST_NEW_N(&w->event, struct mst_condition, 2);
    if (n->draining)
        node->conditions.v[node->conditions.n++] =
            (struct mst_condition){ .type = MST_STR("DrainInProgress"), .status = MST_STR("True") };
    if (n->unschedulable && n->silent)
        node->conditions.v[node->conditions.n++] =
            (struct mst_condition){ .type = MST_STR("Ready"), .status = MST_STR("Unknown") };
    node->unschedulable = n->unschedulable && !n->silent;
    node->taints.v = MST_NEW_N(&w->event, struct mst_taint, 2);
    if (n->tainted)
        node->taints.v[node->taints.n++] =
            (struct mst_taint){ sim_sym(w, "dedicated"), MST_SYM_EMPTY, sim_sym(w, "NoSchedule") };
    if (n->unschedulable && n->silent)
        node->taints.v[node->taints.n++] =
            (struct mst_taint){ sim_sym(w, "node.kubernetes.io/unreachable"), MST_SYM_EMPTY,
                                sim_sym(w, "NoSchedule") };
    if (n->kubelet) {
        node->kubelet_version = mst_arena_printf(&w->event, "v1.37.%d", n->kubelet);
        sim_label(w, &node->meta, "node.kubernetes.io/instance-type", MST_STR("any"));
    }
    node->allocatable_set = true;
    node->allocatable.v = MST_NEW_N(&w->event, struct mst_resource, 4);
    node->allocatable.v[0] = sim_amount(w, "cpu", n->cpu);
    node->allocatable.v[1] = sim_amount(w, "memory", n->memory * 1000);
    node->allocatable.v[2] = sim_amount(w, "pods", n->pods * 1000);
    node->allocatable.v[3] = sim_amount(w, "nvidia.com/gpu", sim_node_gpus(w, n) * 1000);
    node->allocatable.n = sim_node_gpus(w, n) ? 4 : 3;
    return o;
}

static void sim_pod_wishes(struct sim_world *w, const struct sim_pod *p, struct mst_pod_spec *spec)
{
    if (p->tolerates) {
        spec->tolerations.v = MST_NEW_N(&w->event, struct mst_toleration, 1);
        spec->tolerations.v[0] = (struct mst_toleration){ .key = sim_sym(w, "dedicated"),
                                                          .op = sim_sym(w, "Exists"),
                                                          .value = MST_SYM_EMPTY,
                                                          .effect = MST_SYM_EMPTY };
        spec->tolerations.n = 1;
    }
    if (p->zone != SIM_NONE) {
        spec->node_selector_set = true;
        spec->node_selector.v = MST_NEW_N(&w->event, struct mst_label, 1);
        spec->node_selector.v[0] =
            (struct mst_label){ sim_sym(w, "zone"),
                                mst_sym_of(w->syms, sim_name(&w->event, 'z', p->zone)) };
        spec->node_selector.n = 1;
    }
    if (p->gated) {
        spec->scheduling_gates.v = MST_NEW_N(&w->event, struct mst_str, 1);
        spec->scheduling_gates.v[0] = MST_STR("wait");
        spec->scheduling_gates.n = 1;
    }
}

static struct mst_label_selector sim_selects(struct sim_world *w, int app)
{
    struct mst_label *label = MST_NEW(&w->event, struct mst_label);
    *label =
        (struct mst_label){ sim_sym(w, "app"), mst_sym_of(w->syms, sim_name(&w->event, 'a', app)) };
    return (struct mst_label_selector){ .set = true, .match_labels = { label, 1 } };
}

static void sim_pod_domains(struct sim_world *w, const struct sim_pod *p, struct mst_pod *pod)
{
    sim_label(w, &pod->meta, "app", sim_name(&w->event, 'a', p->app));
    struct mst_pod_affinity *apart = &pod->spec.pod_anti_affinity, *near = &pod->spec.pod_affinity;
    switch (p->wish) {
    case SIM_NO_WISH: break;
    case SIM_APART:
        pod->spec.affinity_set = apart->set = true;
        apart->required.v = MST_NEW(&w->event, struct mst_pod_affinity_term);
        apart->required.n = 1;
        apart->required.v[0].label_selector = sim_selects(w, p->from);
        apart->required.v[0].topology_key = sim_sym(w, p->by_zone ? "zone" : "host");
        break;
    case SIM_NEAR:
        pod->spec.affinity_set = near->set = true;
        near->required.v = MST_NEW(&w->event, struct mst_pod_affinity_term);
        near->required.n = 1;
        near->required.v[0].label_selector = sim_selects(w, p->app);
        near->required.v[0].topology_key = sim_sym(w, "zone");
        break;
    case SIM_SPREAD:
        pod->spec.spread.v = MST_NEW(&w->event, struct mst_spread_constraint);
        pod->spec.spread.n = 1;
        pod->spec.spread.v[0] = (struct mst_spread_constraint){
            .max_skew = p->skew,
            .topology_key = sim_sym(w, "zone"),
            .when_unsatisfiable = sim_sym(w, "DoNotSchedule"),
            .label_selector = sim_selects(w, p->app),
        };
        break;
    }
}

/* Its pods are spread by default: a matter of scores. */
struct mst_object *sim_service_object(struct sim_world *w, int app)
{
    struct mst_object *o = MST_NEW(&w->event, struct mst_object);
    o->kind = MST_KIND_SERVICE;
    o->u.selector.meta.name = sim_name(&w->event, 's', app);
    o->u.selector.meta.uid = o->u.selector.meta.name;
    o->u.selector.meta.namespace_ = sim_sym(w, "default");
    o->u.selector.selector = sim_selects(w, app);
    return o;
}

static void sim_pod_status(struct sim_world *w, const struct sim_pod *p,
                           struct mst_pod_status *status)
{
    status->phase = sim_sym(w, "Pending");
    if (p->node == SIM_NONE || !w->nodes[p->node].refuses)
        status->start_time = (struct mst_time){ .unix_s = p->started_s, .set = p->started_s > 0 };
    if (p->nominated != SIM_NONE)
        status->nominated_node_name = sim_node_sym(w, p->nominated);
    status->conditions.v = MST_NEW_N(&w->event, struct mst_condition, 2 + SIM_CARRIED);
    for (int i = 0; i < SIM_CARRIED; i++)
        if (p->carried[i].set)
            status->conditions.v[status->conditions.n++] = p->carried[i].c;
    if (p->cond.set)
        status->conditions.v[status->conditions.n++] = p->cond.c;
    if (p->unreachable && !p->disrupted)
        status->conditions.v[status->conditions.n++] =
            (struct mst_condition){ .type = MST_STR("DisruptionTarget"),
                                    .status = MST_STR("True"),
                                    .reason = MST_STR("DeletionByTaintManager") };
    else if (p->drained && !p->disrupted)
        status->conditions.v[status->conditions.n++] =
            (struct mst_condition){ .type = MST_STR("DisruptionTarget"),
                                    .status = MST_STR("True"),
                                    .reason = MST_STR("EvictionByEvictionAPI"),
                                    .last_transition = { .unix_s = p->disrupted_s, .set = true } };
    if (p->disrupted)
        status->conditions.v[status->conditions.n++] = (struct mst_condition){
            .type = MST_STR("DisruptionTarget"),
            .status = MST_STR("True"),
            .reason = mst_str_of(p->yielded    ? "GangYielded"
                                 : p->released ? "GangBroken"
                                               : "PreemptionByScheduler"),
            .message = p->for_rank_zero ? MST_STR("default-scheduler" MST_SAYS_FOR_RANK_ZERO)
                                        : MST_STR("default-scheduler: preempting"),
            .last_transition = { .unix_s = p->disrupted_s, .set = true }
        };
    if (p->allocated || p->waiting) {
        status->container_statuses.v = MST_NEW_N(&w->event, struct mst_container_status, 1);
        status->container_statuses.v[0] = (struct mst_container_status){
            .name = MST_STR("c"),
            .waiting_reason = p->waiting ? mst_str_of(p->waiting) : MST_STR_NONE,
            .allocated_set = true,
            .allocated = sim_requests(w, p->allocated ? p->allocated : p->cpu, p)
        };
        status->container_statuses.n = 1;
    }
}

struct mst_object *sim_plain_pod_object(struct sim_world *w, int i)
{
    const struct sim_pod *p = &w->pods[i];
    struct mst_object *o = MST_NEW(&w->event, struct mst_object);
    o->kind = MST_KIND_POD;
    struct mst_pod *pod = &o->u.pod;
    pod->meta.name = sim_name(&w->event, 'p', i);
    pod->meta.uid = sim_uid(&w->event, p->uid);
    pod->meta.namespace_ = sim_sym(w, "default");
    pod->meta.created = (struct mst_time){ .unix_s = p->created_s, .set = true };
    if (p->deleting) /* some are due, others overdue */
        pod->meta.deleted = (struct mst_time){
            .unix_s = p->due_s ? p->due_s : MST_MAX(p->created_s, p->disrupted_s), .set = true
        };
    struct mst_pod_spec *spec = &pod->spec;
    spec->containers.v = MST_NEW_N(&w->event, struct mst_container, 1);
    spec->containers.n = 1;
    struct mst_container *c = &spec->containers.v[0];
    *c = (struct mst_container){ .name = MST_STR("c"),
                                 .image = sim_sym(w, "i:1"),
                                 .resources = { .set = true,
                                                .requests = sim_requests(w, p->cpu, p) } };
    if (p->port) {
        c->ports.v = MST_NEW_N(&w->event, struct mst_container_port, 1);
        c->ports.v[0] = (struct mst_container_port){ .host_port = p->port,
                                                     .container_port = p->port,
                                                     .protocol = sim_sym(w, "TCP"),
                                                     .host_ip = MST_SYM_EMPTY };
        c->ports.n = 1;
    }
    spec->scheduler_name = sim_sym(w, p->other_scheduler ? "other"
                                      : p->meek          ? "meek"
                                                         : "default-scheduler");
    spec->priority = (struct mst_opt_int){ p->priority, true };
    if (w->saves_s)
        spec->termination_grace_s = (struct mst_opt_int){ w->saves_s, true };
    if (p->never && !p->meek)
        spec->preemption_policy = sim_sym(w, "Never");
    sim_pod_wishes(w, p, spec);
    if (w->survival)
        sim_describe_replica(w, p, pod);
    if (w->domains)
        sim_pod_domains(w, p, pod);
    if (p->node != SIM_NONE)
        spec->node_name = sim_node_sym(w, p->node);
    if (p->group != SIM_NONE && sim_has_job(p->group)) {
        const struct mst_str job = sim_name(&w->event, 'j', p->group);
        pod->meta.owners.v = MST_NEW(&w->event, struct mst_owner);
        pod->meta.owners.v[pod->meta.owners.n++] = (struct mst_owner){
            MST_STR("batch/v1"), MST_STR("Job"), job, job, { true, true }, { 0 }
        };
    }
    if (p->group != SIM_NONE && w->groups[p->group].form == SIM_NATIVE) {
        spec->group_set = true;
        spec->group_name = sim_name(&w->event, 'g', p->group);
    }
    sim_pod_status(w, p, &pod->status);
    return o;
}

static struct mst_object *sim_any_group_object(struct sim_world *w, const struct sim_group *g,
                                               struct mst_str name, int parent)
{
    struct mst_object *o = MST_NEW(&w->event, struct mst_object);
    o->kind = MST_KIND_POD_GROUP;
    struct mst_pod_group *group = &o->u.group;
    group->meta.name = name;
    if (parent != SIM_NONE)
        group->spec.parent = sim_name(&w->event, 'c', parent);
    if (g->one_zone) {
        group->spec.constraints_set = true;
        group->spec.topology_keys = (mst_sym_list){ MST_NEW(&w->event, mst_sym), 1 };
        group->spec.topology_keys.v[0] = sim_sym(w, "zone");
    }
    if (g->names_queue)
        sim_label_queue(w, &group->meta, g->extras.queue);
    group->meta.uid = sim_uid(&w->event, g->uid);
    group->meta.generation = 1 + g->edits;
    group->meta.namespace_ = sim_sym(w, "default");
    group->spec.policy_set = true;
    group->spec.policy = g->gang ? MST_POLICY_GANG : MST_POLICY_BASIC;
    group->spec.min_count = g->min;
    group->spec.priority = (struct mst_opt_int){ g->priority, true };
    if (g->never)
        group->spec.preemption_policy = sim_sym(w, "Never");
    group->spec.disruption = g->whole ? MST_DISRUPT_ALL : MST_DISRUPT_SINGLE;
    group->conditions.v = MST_NEW_N(&w->event, struct mst_condition, 5);
    if (g->cond.set)
        group->conditions.v[group->conditions.n++] = g->cond.c;
    if (g->disruption.set)
        group->conditions.v[group->conditions.n++] = g->disruption.c;
    if (g->restarting.set)
        group->conditions.v[group->conditions.n++] = g->restarting.c;
    if (g->health.set)
        group->conditions.v[group->conditions.n++] = g->health.c;
    if (g->reserved.set)
        group->conditions.v[group->conditions.n++] = g->reserved.c;
    return o;
}

struct mst_object *sim_group_object(struct sim_world *w, int i)
{
    return sim_any_group_object(w, &w->groups[i], sim_name(&w->event, 'g', i), sim_parent(w, i));
}

struct mst_object *sim_composite_object(struct sim_world *w, int i)
{
    struct mst_object *o =
        sim_any_group_object(w, &w->composites[i], sim_name(&w->event, 'c', i), i ? 0 : SIM_NONE);
    o->kind = MST_KIND_COMPOSITE_POD_GROUP;
    o->u.group.composite = true;
    return o;
}
