/*
 * preflight_limits.c - the workloads that can pass a queue's limit on devices, and whose pods the
 * chart's admission policy therefore refuses.
 *
 * The queues are known only after the pods, so each pod or template with devices is kept in short.
 *
 * Source: the conditions are those of deploy/templates/_limits.tpl.
 */
#include "adapters/inference.h"
#include "api/devices.h"
#include "api/unmodelled.h"
#include "config/chart_values.h"
#include "controllers/admission.h"
#include "controllers/plan.h"
#include "dra/gpus.h"
#include "preflight/preflight.h"
#include "teams/document.h"

enum { OWNERS_MAX = 8 };

void mst_preflight_limits_done(struct mst_preflight *p)
{
    struct mst_limit_facts *f = &p->limits;
    mst_team_tree_free(f->tree);
    mst_map_done(&f->namespace_queues);
    mst_map_done(&f->owners);
    mst_map_done(&f->kept);
    mst_vec_done(&f->pods);
}

/* ---- settings ---- */

void mst_preflight_limit_config(struct mst_preflight *p, const struct mst_value *config)
{
    const struct mst_value *profiles = mst_preflight_list(config, "profiles");
    MST_EACH_ELEMENT (profile, profiles) {
        const struct mst_value *plugins = mst_preflight_list(profile, "pluginConfig");
        MST_EACH_ELEMENT (plugin, plugins) {
            const struct mst_value *args = mst_value_at(plugin, "args.queues");
            if (!args || !mst_str_is(mst_value_text(plugin, "name"), "GangScheduling"))
                continue;
            p->limits.args = mst_preflight_keep(p, args);
            p->limits.profiles = mst_preflight_keep(p, profiles);
            return;
        }
    }
}

static bool is_true(const struct mst_value *v)
{
    return v && v->type == MST_TRUE;
}

static mst_labels node_labels(struct mst_preflight *p, const struct mst_value *map)
{
    if (!map)
        return (mst_labels){ 0 };
    mst_labels labels = { MST_NEW_N(&p->findings.arena, struct mst_label, map->n), 0 };
    MST_EACH_MEMBER (key, map) {
        const struct mst_value *v = key + 1;
        const struct mst_str text = v->type == MST_STRING || v->type == MST_NUMBER
                                        ? mst_value_str(v)
                                        : mst_str_of(is_true(v) ? "true" : "false");
        labels.v[labels.n++] = (struct mst_label){ mst_sym_of(p->cluster.syms, mst_value_str(key)),
                                                   mst_sym_of(p->cluster.syms, text) };
    }
    return labels;
}

/* The chart's template muster.limitPolicyOff has the same conditions. */
static bool turns_policy_off(const struct mst_value *values)
{
    const struct mst_value *policy = mst_value_at(values, "limitPolicy");
    const struct mst_value *args = mst_preflight_list(values, "extraArgs");
    MST_EACH_ELEMENT (arg, args)
        if (mst_word_in(mst_value_text(arg, ""), "--dry-run --dry-run=true"))
            return true;
    return policy && policy->type == MST_FALSE;
}

void mst_preflight_limit_values(struct mst_preflight *p, const struct mst_value *values)
{
    MST_AUTO(mst_diags) shown = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_arena *arena = &p->findings.arena;
    struct mst_limit_facts *f = &p->limits;
    const struct mst_value *list = mst_preflight_list(values, "queues.list");
    const bool upstream = mst_str_is(mst_value_text(values, "profile"), "upstream");
    const struct mst_document config = { .value = mst_chart_config(values, upstream, arena, &shown),
                                         .kind = MST_STR("KubeSchedulerConfiguration") };
    mst_assert(config.value);
    f->args = NULL;
    mst_preflight_inspect(p, &config);
    if (list->n) {
        mst_doc_write(mst_doc_of(arena, list), &(struct mst_json_writer){ .out = &text });
        mst_team_tree_free(f->tree);
        f->tree = mst_team_document_read(p->cluster.syms, mst_buf_span(&text), &shown);
    }
    f->policy_off = turns_policy_off(values);
    f->planned = (struct mst_installation){
        .found = true,
        .adopts = is_true(mst_value_at(values, "adoptNamespaces")),
        .nodes = node_labels(p, mst_value_at(values, "dedicatedNodes")),
    };
}

/* ---- workloads ---- */

static bool is_node_agent(const struct mst_document *d)
{
    const struct mst_value *owners = mst_preflight_list(d->value, "metadata.ownerReferences");
    MST_EACH_ELEMENT (owner, owners)
        if (mst_word_in(mst_value_text(owner, "kind"), "DaemonSet ClusterPolicy"))
            return true;
    return mst_str_is(d->kind, "DaemonSet") ||
           mst_value_get(mst_value_at(d->value, "metadata.annotations"),
                         "kubernetes.io/config.mirror");
}

/* Returns the controller, or an absent span. A ReplicaSet stands for its Deployment. */
static struct mst_str owner_of(const struct mst_value *object, struct mst_str ns,
                               struct mst_arena *arena)
{
    const struct mst_value *owners = mst_preflight_list(object, "metadata.ownerReferences");
    const struct mst_str hash = mst_manifest_label(object, "pod-template-hash");
    MST_EACH_ELEMENT (owner, owners) {
        struct mst_str kind = mst_value_text(owner, "kind"), name = mst_value_text(owner, "name");
        if (!is_true(mst_value_at(owner, "controller")) || !kind.n || !name.n)
            continue;
        if (mst_str_is(kind, "ReplicaSet") && hash.n && name.n > hash.n + 1) {
            kind = MST_STR("Deployment");
            name.n -= hash.n + 1;
        }
        return mst_arena_printf(arena, "%.*s %.*s/%.*s", MST_ARG(kind), MST_ARG(ns), MST_ARG(name));
    }
    return MST_STR_NONE;
}

static void add_devices(struct mst_arena *arena, struct mst_doc *devices,
                        const struct mst_value *amounts)
{
    if (!amounts || amounts->type != MST_OBJECT)
        return;
    MST_EACH_MEMBER (key, amounts) {
        const bool is_amount = key[1].type == MST_STRING || key[1].type == MST_NUMBER;
        if (is_amount && !mst_str_is(mst_value_str(key + 1), "0") &&
            mst_str_contains(mst_value_str(key), "/"))
            (void)mst_doc_make(arena, devices, mst_value_str(key), MST_TRUE);
    }
}

/* Every bound pod has a nodeName, but only one that its creator has set is a managed field. */
static bool names_its_node(const struct mst_value *pod)
{
    const struct mst_value *managers = mst_preflight_list(pod, "metadata.managedFields");
    MST_EACH_ELEMENT (manager, managers)
        if (mst_value_at(manager, "fieldsV1.f:spec.f:nodeName"))
            return true;
    return !mst_value_at(pod, "metadata.uid");
}

/* Returns what the policies read of a pod or template, or NULL if it has no device or claim. */
static struct mst_doc *in_short(const struct mst_value *pod, struct mst_arena *arena)
{
    static const char *const lists[] = { "spec.containers", "spec.initContainers" };
    static const char *const labels[] = { MST_LABEL_QUEUE, MST_LABEL_ADOPT };
    struct mst_doc *doc = mst_doc_new(arena, MST_OBJECT);
    struct mst_doc *devices = mst_doc_at(arena, doc, "devices", MST_OBJECT);
    for (size_t i = 0; i < MST_COUNT(lists); i++) {
        const struct mst_value *containers = mst_preflight_list(pod, lists[i]);
        MST_EACH_ELEMENT (container, containers) {
            add_devices(arena, devices, mst_value_at(container, "resources.limits"));
            add_devices(arena, devices, mst_value_at(container, "resources.requests"));
        }
    }
    if (mst_preflight_list(pod, "spec.resourceClaims")->n)
        (void)mst_doc_at(arena, doc, "claims", MST_TRUE);
    else if (!devices->first)
        return NULL;
    for (size_t i = 0; i < MST_COUNT(labels); i++)
        if (mst_manifest_label(pod, labels[i]).n)
            mst_doc_set_str(arena, mst_doc_at(arena, doc, "metadata.labels", MST_OBJECT), labels[i],
                            mst_manifest_label(pod, labels[i]));
    mst_doc_put(arena, doc, "spec.schedulerName", mst_value_at(pod, "spec.schedulerName"));
    mst_doc_put(arena, doc, "spec.nodeSelector", mst_value_at(pod, "spec.nodeSelector"));
    if (names_its_node(pod))
        mst_doc_put(arena, doc, "spec.nodeName", mst_value_at(pod, "spec.nodeName"));
    return doc;
}

/* The members of a job are mostly alike, and then only one is kept. */
static void keep_pod(struct mst_preflight *p, struct mst_device_pod pod, const struct mst_doc *doc,
                     struct mst_arena *scratch)
{
    MST_AUTO(mst_buf) key = { 0 };
    mst_buf_printf(&key, "%d %.*s ", pod.is_template, MST_ARG(pod.workload));
    mst_doc_write(doc, &(struct mst_json_writer){ .out = &key });
    if (!mst_map_set(&p->limits.kept, mst_buf_span(&key), 0))
        return;
    pod.workload = mst_arena_str(&p->findings.arena, pod.workload);
    pod.value = mst_preflight_keep(p, mst_doc_tape(doc, scratch));
    mst_vec_push(&p->limits.pods, pod);
}

/* Volcano's controller gives its Job's scheduler to the tasks that name none. */
static void inherit_scheduler(const struct mst_document *d, struct mst_doc *pod,
                              struct mst_arena *arena)
{
    const struct mst_str name = mst_value_text(d->value, "spec.schedulerName");
    struct mst_doc *spec = mst_doc_at(arena, pod, "spec", MST_OBJECT);
    if (mst_str_has_prefix(d->api_version, "batch.volcano.sh/") &&
        !mst_doc_get(spec, "schedulerName"))
        mst_doc_set_str(arena, spec, "schedulerName", name.n ? name : MST_STR("volcano"));
}

static bool has_ended(const struct mst_document *d, bool is_pod)
{
    return is_pod ? mst_word_in(mst_value_text(d->value, "status.phase"), "Succeeded Failed")
                  : mst_workload_has_ended(d->value);
}

/* These operators build their pods from other objects, or from fields that are no pod template. */
static bool hides_its_pods(const struct mst_document *d)
{
    return mst_word_in(d->kind, "TrainJob SparkApplication");
}

static void keep_pods_of(struct mst_preflight *p, const struct mst_document *d,
                         struct mst_device_pod pod, struct mst_arena *arena)
{
    if (hides_its_pods(d)) {
        struct mst_doc *any = mst_doc_new(arena, MST_OBJECT);
        (void)mst_doc_at(arena, any, "devices", MST_OBJECT);
        (void)mst_doc_at(arena, any, "claims", MST_TRUE);
        mst_doc_put(arena, any, "metadata.labels", mst_value_at(d->value, "metadata.labels"));
        pod.is_unknown = true;
        keep_pod(p, pod, any, arena);
        return;
    }
    for (const struct mst_value *v = d->value; v < mst_value_next(d->value); v++) {
        struct mst_doc *doc = mst_value_at(v, "spec.containers") ? in_short(v, arena) : NULL;
        if (!doc)
            continue;
        inherit_scheduler(d, doc, arena);
        keep_pod(p, pod, doc, arena);
    }
}

void mst_preflight_inspect_limits(struct mst_preflight *p, const struct mst_document *d)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_syms *syms = p->cluster.syms;
    const struct mst_str name = mst_value_text(d->value, "metadata.name");
    const struct mst_str queue = mst_manifest_label(d->value, MST_LABEL_QUEUE);
    const bool is_pod = mst_str_is(d->kind, "Pod");
    if (name.n && mst_str_is(d->kind, "Namespace"))
        (void)mst_map_set(&p->limits.namespace_queues, name,
                          queue.n ? mst_sym_of(syms, queue) : MST_SYM_NONE);
    if (!name.n || !(is_pod || mst_workload_kind_of(d->api_version, d->kind)) || is_node_agent(d))
        return;
    struct mst_str ns = mst_value_text(d->value, "metadata.namespace");
    ns = ns.n ? ns : MST_STR("default");
    const struct mst_str owner = owner_of(d->value, ns, &arena);
    const struct mst_str self =
        mst_arena_printf(&arena, "%.*s %.*s/%.*s", MST_ARG(d->kind), MST_ARG(ns), MST_ARG(name));
    if (owner.n && !is_pod)
        (void)mst_map_set(&p->limits.owners, self, mst_sym_of(syms, owner));
    if (has_ended(d, is_pod))
        return;
    const struct mst_device_pod pod = { .workload = is_pod && owner.n ? owner : self,
                                        .ns = mst_sym_of(syms, ns),
                                        .is_template = !is_pod };
    keep_pods_of(p, d, pod, &arena);
}

/* ---- the policy ---- */

static bool is_exempt(const struct mst_limit_facts *f, const char *argument, struct mst_str name)
{
    const struct mst_value *list = mst_preflight_list(f->args, argument);
    MST_EACH_ELEMENT (exempt, list)
        if (mst_str_eq(mst_value_text(exempt, ""), name))
            return true;
    return false;
}

static struct mst_str or_default(struct mst_str scheduler)
{
    return scheduler.n ? scheduler : MST_STR("default-scheduler");
}

static bool is_served(const struct mst_limit_facts *f, struct mst_str scheduler)
{
    MST_EACH_ELEMENT (profile, f->profiles)
        if (mst_str_eq(or_default(mst_value_text(profile, "schedulerName")), scheduler))
            return true;
    return false;
}

static bool may_get(const struct mst_limit_facts *f, const struct mst_value *pod,
                    struct mst_str device)
{
    const bool counts_partitions = mst_str_is(device, MST_GPU_RESOURCE) &&
                                   !mst_str_is(mst_value_text(f->args, "countGPUs"), "ByName");
    const bool is_gpu_class = mst_str_is(device, MST_DEVICE_CLASS_PREFIX MST_GPU_DRIVER);
    const struct mst_value *devices = mst_value_at(pod, "devices");
    MST_EACH_MEMBER (key, devices) {
        const struct mst_str name = mst_value_str(key);
        if (mst_str_eq(name, device) || mst_str_has_prefix(name, MST_CLASS_RESOURCE_PREFIX) ||
            (counts_partitions && mst_str_has_prefix(name, MST_MIG_PREFIX)) ||
            (is_gpu_class && mst_str_is(name, MST_GPU_RESOURCE)))
            return true;
    }
    return mst_value_at(pod, "claims") != NULL;
}

/* Returns whether a binding of the policy selects the pod on behalf of this queue. */
static bool covers(const struct mst_team_tree *tree, uint32_t t, struct mst_team_request request)
{
    const struct mst_team *team = &tree->teams.v[t];
    if (team->name == request.ns_label)
        return true;
    if (!team->leaf)
        return false;
    MST_EACH_ITEM (ns, team->namespaces)
        if (*ns == request.ns)
            return true;
    const bool has_team = request.ns_label || mst_team_lists_namespace(tree, request.ns);
    return team->any_namespace &&
           (team->name == request.named || (t == tree->fallback && !has_team));
}

/* Returns a device of the pod on which the queue or one above it has a limit, or an absent span. */
static struct mst_str limit_of(const struct mst_limit_facts *f, uint32_t team,
                               const struct mst_value *pod)
{
    const struct mst_team_tree *tree = f->tree;
    for (; team != MST_TEAM_ROOT; team = tree->teams.v[team].parent) {
        for (uint32_t r = 0; r < tree->resources.n; r++) {
            const struct mst_str device =
                mst_amount_resource(mst_sym_str(tree->syms, tree->resources.v[r].name));
            if (tree->teams.v[team].amounts[r].limit != MST_TEAM_UNLIMITED &&
                mst_str_contains(device, "/") && may_get(f, pod, device))
                return device;
        }
    }
    return MST_STR_NONE;
}

static struct mst_str limited_device(const struct mst_limit_facts *f,
                                     const struct mst_device_pod *pod)
{
    struct mst_syms *syms = f->tree->syms;
    const struct mst_str ns = mst_sym_str(syms, pod->ns);
    const struct mst_str named = mst_manifest_label(pod->value, MST_LABEL_QUEUE);
    uint64_t ns_label = MST_SYM_NONE;
    if (is_exempt(f, "exemptNamespaces", ns))
        return MST_STR_NONE;
    (void)mst_map_get(&f->namespace_queues, ns, &ns_label);
    const struct mst_team_request request = { pod->ns,
                                              named.n ? mst_sym_of(syms, named) : MST_SYM_NONE,
                                              (mst_sym)ns_label };
    struct mst_str device = MST_STR_NONE;
    for (uint32_t t = MST_TEAM_ROOT + 1; t < f->tree->teams.n && !device.n; t++)
        if (covers(f->tree, t, request))
            device = limit_of(f, t, pod->value);
    return device;
}

/* ---- findings ---- */

static struct mst_str outermost(const struct mst_preflight *p, struct mst_str workload)
{
    uint64_t owner;
    for (int i = 0; i < OWNERS_MAX && mst_map_get(&p->limits.owners, workload, &owner); i++)
        workload = mst_sym_str(p->cluster.syms, (mst_sym)owner);
    return workload;
}

struct survey {
    struct mst_admission admission;
    struct mst_map with_pods, judged, listed; /* workloads */
};

static void note_pod(const struct mst_preflight *p, struct survey *s,
                     const struct mst_device_pod *pod)
{
    const struct mst_str workload = outermost(p, pod->workload);
    /* An adopted pod says nothing of the next one, since its namespace may have lost the label. */
    if (pod->is_unknown || (!pod->is_template && mst_str_is(mst_adopt_label(pod->value), "true")))
        return;
    (void)mst_map_set(&s->judged, workload, 0);
    if (!pod->is_template)
        (void)mst_map_set(&s->with_pods, workload, 0);
}

static void check_unknown(struct mst_preflight *p, struct survey *s,
                          const struct mst_device_pod *pod)
{
    const struct mst_str workload = outermost(p, pod->workload);
    const struct mst_str device = limited_device(&p->limits, pod);
    if (!device.n || mst_map_has(&s->judged, workload) || !mst_map_set(&s->listed, workload, 0))
        return;
    MST_PREFLIGHT_ADD(p, UNCHECKED, "limits", workload,
                      MST_PREFLIGHT_TEXT(p,
                                         "its queue has a limit on %.*s, and it does not show "
                                         "which scheduler its new pods get",
                                         MST_ARG(device)),
                      MST_STR("if they use that device, make sure that they go to muster"));
}

static void check_pod(struct mst_preflight *p, struct survey *s, const struct mst_device_pod *pod)
{
    const struct mst_limit_facts *f = &p->limits;
    const struct mst_str workload = outermost(p, pod->workload);
    const struct mst_str scheduler =
        or_default(mst_admission_scheduler(&s->admission, p->cluster.syms, pod->ns, pod->value));
    const bool has_node = mst_value_text(pod->value, "spec.nodeName").n > 0;
    /* An operator or a webhook may set the scheduler, which only the pods then show. */
    const bool left_to_pods = pod->is_template && mst_map_has(&s->with_pods, workload);
    if (is_exempt(f, "exemptSchedulers", scheduler) ||
        (!has_node && (left_to_pods || is_served(f, scheduler))))
        return;
    const struct mst_str device = limited_device(f, pod);
    if (!device.n || !mst_map_set(&s->listed, workload, 0))
        return;
    const char *way =
        has_node ? "a nodeName" : MST_PREFLIGHT_TEXT(p, "the scheduler %.*s", MST_ARG(scheduler)).p;
    const bool refused = !f->policy_off && p->to >= 30;
    MST_PREFLIGHT_ADD(
        p, WARNING, "limits", workload,
        MST_PREFLIGHT_TEXT(p, "with %s, it can pass its queue's limit on %.*s%s", way,
                           MST_ARG(device),
                           refused ? ", so the chart's admission policy refuses its new pods" : ""),
        MST_PREFLIGHT_TEXT(p, "give its pods schedulerName: %.*s%s",
                           MST_ARG(or_default(mst_value_text(f->profiles + 1, "schedulerName"))),
                           has_node ? ", and a nodeSelector in place of the nodeName" : ""));
}

void mst_preflight_check_limits(struct mst_preflight *p)
{
    const struct mst_limit_facts *f = &p->limits;
    const struct mst_str source = mst_value_text(f->args, "source");
    if (!f->tree || !f->args || (source.n && !mst_str_is(source, "ConfigMap")))
        return;
    struct survey s = { .admission.installation = f->planned.found ? f->planned : p->installation };
    if (s.admission.installation.adopts)
        s.admission.adopted = p->adopted; /* It is only borrowed. */
    MST_EACH_ITEM (pod, f->pods)
        note_pod(p, &s, pod);
    MST_EACH_ITEM (pod, f->pods)
        if (!pod->is_unknown)
            check_pod(p, &s, pod);
    MST_EACH_ITEM (pod, f->pods)
        if (pod->is_unknown)
            check_unknown(p, &s, pod);
    if (!mst_map_count(&s.listed) && f->pods.n)
        MST_PREFLIGHT_ADD(p, OK, "limits", MST_STR_NONE,
                          MST_STR("no workload would be refused for passing a limit on devices"),
                          MST_STR_NONE);
    mst_map_done(&s.with_pods);
    mst_map_done(&s.judged);
    mst_map_done(&s.listed);
}
