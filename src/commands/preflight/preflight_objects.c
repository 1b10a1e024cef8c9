/*
 * preflight_objects.c - what one object reveals: gates, API versions, schedulers, metric names.
 *
 * Schedulers are recognised by image or command, so a managed control plane shows none. A second
 * scheduler name that muster serves is mistaken for another scheduler. Only the gates of workload
 * scheduling, and those added or removed in v1.38, are known.
 */
#include <ctype.h>

#include "adapters/inference.h"
#include "controllers/plan.h"
#include "framework/gate_history.h"
#include "preflight/preflight.h"

enum { USED_BY_US = 1, USED_BY_OTHERS = 2 };

struct inspection {
    struct mst_preflight *p;
    struct mst_str object, ns, name;
    struct mst_str unread; /* of a ConfigMap entry */
    struct mst_arena scratch;
};

const struct mst_value *mst_preflight_list(const struct mst_value *v, const char *path)
{
    static const struct mst_value empty[] = { { .type = MST_ARRAY, .span = 1 }, { .span = 1 } };
    const struct mst_value *list = mst_value_at(v, path);
    return list && list->type == MST_ARRAY ? list : empty;
}

static struct mst_str keep(const struct inspection *in, struct mst_str text)
{
    return text.n ? mst_arena_str(&in->p->findings.arena, text) : MST_STR("");
}

/* ---- feature gates ---- */

static void check_gate(const struct inspection *in, struct mst_str name)
{
    struct mst_preflight *p = in->p;
    const struct mst_gate_history *g = mst_gate_history_of(name);
    if (g && g->removed && p->to >= g->removed)
        MST_PREFLIGHT_ADD(
            p, BLOCKER, "feature-gates", in->object,
            MST_PREFLIGHT_TEXT(p, "gate %s was removed in v1.%u; the component will not start",
                               g->name, g->removed),
            g->successor
                ? MST_PREFLIGHT_TEXT(p, "remove it when you upgrade; %s includes it", g->successor)
                : MST_STR("remove it when you upgrade"));
    else if (g && p->to < g->added)
        MST_PREFLIGHT_ADD(p, BLOCKER, "feature-gates", in->object,
                          MST_PREFLIGHT_TEXT(p, "gate %s needs v1.%u; the component will not start",
                                             g->name, g->added),
                          MST_PREFLIGHT_TEXT(p, "remove it before you run v1.%u", p->to));
}

/* Gates appear as NAME=BOOL inside flags, or as keys with a boolean value. */
static void check_gates(const struct inspection *in, const struct mst_value *root)
{
    in->p->components++;
    for (const struct mst_value *v = root; v < mst_value_next(root); v++) {
        if (v->type != MST_STRING)
            continue;
        if (v + 1 < mst_value_next(root) && (v[1].type == MST_TRUE || v[1].type == MST_FALSE))
            check_gate(in, mst_value_str(v));
        for (uint32_t i = 0, word = 0; i < v->n; i++) {
            if (v->p[i] == '=')
                check_gate(in, (struct mst_str){ v->p + word, i - word });
            if (!isalnum((unsigned char)v->p[i]))
                word = i + 1;
        }
    }
}

/* ---- pods and pod templates ---- */

static struct mst_str base_name(struct mst_str path)
{
    size_t begin = path.n;
    while (begin && path.p[begin - 1] != '/')
        begin--;
    size_t end = begin;
    while (end < path.n && path.p[end] != ':' && path.p[end] != '@')
        end++;
    return path.n ? (struct mst_str){ path.p + begin, end - begin } : MST_STR("");
}

static bool runs(const struct mst_value *container, const char *program)
{
    const struct mst_value *command = mst_preflight_list(container, "command");
    return mst_str_is(base_name(mst_value_text(container, "image")), program) ||
           (command->n && mst_str_is(base_name(mst_value_text(command + 1, "")), program));
}

/* The value of a flag; of a repeated one `preferred` if that is given, else the last. */
static struct mst_str flag_value(const struct mst_value *container, const char *flag,
                                 struct mst_str preferred)
{
    const size_t n = strlen(flag);
    struct mst_str value = MST_STR_NONE, previous = MST_STR_NONE;
    for (int i = 0; i < 2; i++) {
        const struct mst_value *words = mst_preflight_list(container, i ? "args" : "command");
        MST_EACH_ELEMENT (element, words) {
            const struct mst_str word = mst_value_text(element, "");
            if (mst_str_is(previous, flag))
                value = word;
            else if (word.n > n && mst_str_has_prefix(word, flag) && word.p[n] == '=')
                value = (struct mst_str){ word.p + n + 1, word.n - n - 1 };
            if (value.n && mst_str_eq(value, preferred))
                return value;
            previous = word;
        }
    }
    return value;
}

static struct mst_str config_map_at(const struct mst_value *spec, const struct mst_value *container,
                                    struct mst_str path)
{
    const struct mst_value *mounts = mst_preflight_list(container, "volumeMounts");
    const struct mst_value *volumes = mst_preflight_list(spec, "volumes");
    MST_EACH_ELEMENT (mount, mounts) {
        const struct mst_str at = mst_value_text(mount, "mountPath");
        if (!at.n || at.n > path.n || memcmp(at.p, path.p, at.n) != 0)
            continue;
        MST_EACH_ELEMENT (volume, volumes)
            if (mst_str_eq(mst_value_text(volume, "name"), mst_value_text(mount, "name")))
                return mst_value_text(volume, "configMap.name");
    }
    return MST_STR_NONE;
}

static const struct {
    const char *program, *scheduler_name;
    bool kubernetes; /* it takes Kubernetes' feature gates */
} PROGRAMS[] = {
    { "kube-apiserver", NULL, true },
    { "kube-controller-manager", NULL, true },
    { "kube-scheduler", "default-scheduler", true },
    { "vc-scheduler", "volcano", false },
    { "koord-scheduler", "koord-scheduler", false },
};

static void inspect_container(const struct inspection *in, const struct mst_value *spec,
                              const struct mst_value *container)
{
    struct mst_preflight *p = in->p;
    if (runs(container, "muster")) {
        p->installed = true;
        p->own_ns = keep(in, in->ns);
        p->own_config_map =
            keep(in,
                 config_map_at(spec, container, flag_value(container, "--config", MST_STR_NONE)));
        return;
    }
    struct mst_str name = MST_STR_NONE;
    for (size_t i = 0; i < MST_COUNT(PROGRAMS); i++) {
        if (!runs(container, PROGRAMS[i].program))
            continue;
        if (PROGRAMS[i].kubernetes)
            check_gates(in, container);
        name = mst_str_of(PROGRAMS[i].scheduler_name);
    }
    /* Webhooks and operators take --scheduler-name too, so the image must look like a scheduler. */
    const struct mst_str given = flag_value(container, "--scheduler-name", p->scheduler_name);
    if (given.n && (name.n || runs(container, "scheduler")))
        name = given;
    if (!name.n)
        return;
    const struct mst_str config = flag_value(container, "--config", MST_STR_NONE);
    const struct mst_other_scheduler other = {
        .object = keep(in, in->object),
        .ns = keep(in, in->ns),
        .config_map = keep(in, config_map_at(spec, container, config)),
        .configured = config.n > 0,
        .same_name = mst_str_eq(name, p->scheduler_name),
    };
    mst_vec_push(&p->schedulers, other);
}

static void inspect_pod_spec(const struct inspection *in, const struct mst_value *spec)
{
    const struct mst_value *containers = mst_preflight_list(spec, "containers");
    in->p->pods++;
    MST_EACH_ELEMENT (container, containers)
        inspect_container(in, spec, container);
}

/* DaemonSet and static pods run on dedicated nodes too. */
static bool is_per_node(const struct mst_value *pod)
{
    const struct mst_value *owners = mst_preflight_list(pod, "metadata.ownerReferences");
    MST_EACH_ELEMENT (owner, owners) {
        const struct mst_str kind = mst_value_text(owner, "kind");
        if (mst_str_is(kind, "DaemonSet") || mst_str_is(kind, "Node"))
            return true;
    }
    return false;
}

static void inspect_pod(const struct inspection *in, const struct mst_document *d)
{
    struct mst_preflight *p = in->p;
    const struct mst_value *pod = d->value;
    const struct mst_str phase = mst_value_text(pod, "status.phase");
    const struct mst_str node = mst_value_text(pod, "spec.nodeName");
    const struct mst_str name = mst_value_text(pod, "spec.schedulerName");
    if (mst_str_is(phase, "Succeeded") || mst_str_is(phase, "Failed"))
        return;
    inspect_pod_spec(in, mst_value_at(pod, "spec"));
    const struct mst_value *containers = mst_preflight_list(pod, "spec.containers");
    MST_EACH_ELEMENT (container, containers)
        if (runs(container, "muster")) /* It cannot place its own pods. */
            return;
    const bool ours = mst_str_eq(name.n ? name : MST_STR("default-scheduler"), p->scheduler_name);
    if (!node.n || is_per_node(pod))
        return;
    uint64_t users = 0;
    (void)mst_map_get(&p->node_users, node, &users);
    (void)mst_map_set(&p->node_users, node, users | (ours ? USED_BY_US : USED_BY_OTHERS));
    p->own_pods += ours;
    if (users == (ours ? USED_BY_OTHERS : USED_BY_US) && !p->shared_nodes++)
        p->shared_example = keep(in, node);
}

/* ---- objects of scheduling.k8s.io ---- */

static bool served_in(const struct mst_document *d, uint32_t minor)
{
    if (mst_str_find(d->api_version, "/v1alpha1"))
        return minor == 35;
    if (mst_str_find(d->api_version, "/v1alpha2"))
        return minor == 36;
    const bool beta_tree =
        mst_str_is(d->kind, "CompositePodGroup") && mst_str_find(d->api_version, "beta");
    return minor >= (beta_tree ? 38 : 37);
}

static bool has_basic_all(const struct mst_value *root)
{
    for (const struct mst_value *v = root; v < mst_value_next(root); v++)
        if (mst_value_at(v, "schedulingPolicy.basic") && mst_value_at(v, "disruptionMode.all"))
            return true;
    return false;
}

static void inspect_group(const struct inspection *in, const struct mst_document *d)
{
    struct mst_preflight *p = in->p;
    p->groups++;
    if (!served_in(d, p->to)) {
        MST_PREFLIGHT_ADD(
            p, BLOCKER, "group-objects", in->object,
            MST_PREFLIGHT_TEXT(p, "v1.%u neither serves nor converts this kind in %.*s", p->to,
                               MST_ARG(d->api_version)),
            p->to < 37 ? MST_STR("delete it, and declare the gang with pod labels")
                       : MST_PREFLIGHT_TEXT(p,
                                            "delete it before the API server changes, then "
                                            "recreate it as scheduling.k8s.io/%s",
                                            mst_str_is(d->kind, "CompositePodGroup") && p->to < 38
                                                ? "v1alpha3"
                                                : "v1beta1"));
    } else if (p->to < 37) {
        MST_PREFLIGHT_ADD(p, WARNING, "group-objects", in->object,
                          MST_PREFLIGHT_TEXT(p, "muster does not read %.*s",
                                             MST_ARG(d->api_version)),
                          MST_STR("declare the gang with pod labels"));
    } else if (p->to >= 38 && has_basic_all(d->value)) {
        const bool stored = mst_value_at(d->value, "metadata.uid") != NULL;
        mst_findings_add(
            &p->findings,
            (struct mst_finding){
                stored ? MST_FINDING_WARNING : MST_FINDING_BLOCKER, "group-objects", in->object,
                MST_STR("v1.38 refuses to create a basic group with disruptionMode all"),
                MST_STR("use schedulingPolicy gang, or disruptionMode single") });
    }
}

/* ---- workloads ---- */

static void inspect_owner(struct inspection *in, mst_kind kind, const struct mst_value *workload)
{
    struct mst_preflight *p = in->p;
    struct mst_inference gang = mst_infer(kind, workload, &in->scratch);
    if (p->installation.adopts && mst_map_has(&p->adopted, in->ns))
        mst_inference_adopt(&gang);
    const int64_t pods =
        MST_MAX(gang.wanted ? mst_inference_largest(&gang) : 0, mst_inference_largest_job(&gang));
    if (pods < 2 || mst_workload_has_ended(workload) ||
        !mst_str_eq(gang.scheduler.n ? gang.scheduler : MST_STR("default-scheduler"),
                    p->scheduler_name))
        return;
    if (gang.obstacle.n)
        MST_PREFLIGHT_ADD(p, WARNING, "gangs", in->object,
                          MST_PREFLIGHT_TEXT(p, "is not a gang: %.*s", MST_ARG(gang.obstacle)),
                          MST_STR("change that, or accept it with the annotation " MST_ANN_GANG
                                  ": \"false\""));
    else if (gang.evidence)
        MST_PREFLIGHT_ADD(
            p, OK, "gangs", in->object,
            MST_PREFLIGHT_TEXT(p,
                               MST_BY_EVIDENCE
                               ", unless it already runs in part, is annotated " MST_ANN_GANG
                               ": \"false\" or gangEvidence is false",
                               gang.evidence),
            MST_STR_NONE);
    else if (mst_value_get(mst_value_at(workload, "metadata.annotations"), MST_ANN_GANG))
        MST_PREFLIGHT_ADD(
            p, OK, "gangs", in->object,
            MST_PREFLIGHT_TEXT(p, "is a gang by its annotation: %lld pods start together",
                               (long long)pods),
            MST_STR_NONE);
    else
        MST_PREFLIGHT_ADD(
            p, OK, "gangs", in->object,
            MST_PREFLIGHT_TEXT(
                p,
                "becomes a gang: %lld pods start together, unless it is annotated " MST_ANN_GANG
                ": \"false\"",
                (long long)pods),
            MST_STR_NONE);
}

/* Its pod templates are in another object. In a cluster, its JobSet is inspected instead. */
static void inspect_train_job(struct inspection *in, const struct mst_value *job)
{
    struct mst_preflight *p = in->p;
    if (!mst_workload_has_ended(job))
        MST_PREFLIGHT_ADD(p, OK, "gangs", in->object,
                          MST_PREFLIGHT_TEXT(p,
                                             "becomes a gang if its runtime has schedulerName: "
                                             "%.*s, or its namespace is adopted",
                                             MST_ARG(p->scheduler_name)),
                          MST_STR_NONE);
}

/* ---- metrics ---- */

static const struct {
    const char *name, *label; /* with a label, only that was renamed */
    uint32_t since;
    const char *remedy;
} RENAMED[] = {
    { "scheduler_queued_entities", "type", 38, "use label entity" },
    { "scheduler_queue_incoming_entities_total", "type", 38, "use label entity" },
    { "scheduler_scheduler_cache_size", NULL, 0, "use scheduler_cache_size" },
    { "scheduler_pod_scheduling_duration_seconds", NULL, 0,
      "use scheduler_pod_scheduling_sli_duration_seconds" },
    { "scheduler_e2e_scheduling_duration_seconds", NULL, 0,
      "use scheduler_scheduling_attempt_duration_seconds" },
};

/* Rules and dashboards both keep their queries under "expr". */
static void check_metrics(const struct inspection *in, const struct mst_value *root)
{
    struct mst_preflight *p = in->p;
    bool reported[MST_COUNT(RENAMED)] = { false };
    for (const struct mst_value *v = root; v < mst_value_next(root); v++) {
        const struct mst_str query = mst_value_text(v, "expr");
        p->monitors += query.n > 0;
        for (size_t i = 0; query.n && i < MST_COUNT(RENAMED); i++) {
            const char *name = RENAMED[i].name, *label = RENAMED[i].label;
            /* muster has the new labels on every server. */
            const bool applies = p->to >= RENAMED[i].since || mst_str_find(query, "muster-metrics");
            if (reported[i] || !applies || !mst_str_find(query, name) ||
                (label && !mst_str_find(query, label)))
                continue;
            reported[i] = true;
            MST_PREFLIGHT_ADD(
                p, WARNING, "metrics", in->object,
                label ? MST_PREFLIGHT_TEXT(p, "a scheduler for v1.%u has no label %s on %s",
                                           RENAMED[i].since, label, name)
                      : MST_PREFLIGHT_TEXT(p, "%s was renamed", name),
                mst_str_of(RENAMED[i].remedy));
        }
    }
}

/* ---- configuration ---- */

static void inspect_scheduler_config(struct inspection *in, const struct mst_value *root)
{
    struct mst_preflight *p = in->p;
    const struct mst_value *profiles = mst_preflight_list(root, "profiles");
    const bool is_default = mst_str_is(p->scheduler_name, "default-scheduler");
    bool ours = !profiles->n && is_default, permit = false;
    bool newer = mst_value_at(root, "percentageOfPlacementsToScore") != NULL;
    mst_preflight_limit_config(p, root);
    MST_EACH_ELEMENT (profile, profiles) {
        const struct mst_str name = mst_value_text(profile, "schedulerName");
        const struct mst_value *plugins = mst_preflight_list(profile, "plugins.permit.enabled");
        mst_preflight_queue_source(p, profile);
        if (name.n ? mst_str_eq(name, p->scheduler_name) : is_default) {
            ours = true;
            mst_preflight_level_args(p, profile);
        }
        newer |= mst_value_at(profile, "percentageOfPlacementsToScore") ||
                 mst_value_at(profile, "plugins.placementFeasible");
        MST_EACH_ELEMENT (plugin, plugins)
            permit |= mst_str_is(mst_value_text(plugin, "name"), "GangScheduling");
    }
    (void)mst_map_set(&p->config_maps,
                      mst_arena_printf(&in->scratch, "%.*s/%.*s", MST_ARG(in->ns),
                                       MST_ARG(in->name)),
                      ours);
    if (permit && p->to >= 38)
        MST_PREFLIGHT_ADD(p, BLOCKER, "configuration", in->object,
                          MST_STR(
                              "kube-scheduler v1.38 refuses GangScheduling under plugins.permit"),
                          MST_STR("enable it under plugins.multiPoint"));
    if (newer && p->to < 38)
        MST_PREFLIGHT_ADD(
            p, WARNING, "configuration", in->object,
            MST_STR("kube-scheduler refuses percentageOfPlacementsToScore and placementFeasible "
                    "before v1.38"),
            MST_STR("remove them unless only muster reads this file"));
}

/* A document of a file or of a ConfigMap entry. */
static bool inspect_config(void *ctx, const struct mst_document *d)
{
    if (mst_str_is(d->kind, "KubeSchedulerConfiguration"))
        inspect_scheduler_config(ctx, d->value);
    else if (mst_str_find(d->api_version, "kubeadm.k8s.io/") ||
             mst_str_find(d->api_version, "kind.x-k8s.io/") ||
             mst_str_is(d->kind, "KubeletConfiguration"))
        check_gates(ctx, d->value);
    else
        check_metrics(ctx, d->value);
    return true;
}

static bool read_entry(void *ctx, struct mst_buf *out)
{
    struct inspection *in = ctx;
    if (!in->unread.n)
        return false;
    mst_buf_str(out, in->unread);
    in->unread.n = 0;
    return true;
}

static void inspect_config_map(struct inspection *in, const struct mst_value *data)
{
    const struct mst_documents_options options = { .read = read_entry,
                                                   .each = inspect_config,
                                                   .ctx = in };
    if (!data || data->type != MST_OBJECT)
        return;
    MST_EACH_MEMBER (key, data) {
        MST_AUTO(mst_diags) ignored = { 0 }; /* an entry need not be YAML */
        in->unread = mst_value_text(key + 1, "");
        mst_documents_read(&options, &ignored);
    }
}

/* ---- dispatch ---- */

void mst_preflight_serve(struct mst_preflight *p, struct mst_str group, struct mst_str version,
                         struct mst_str plural)
{
    if (!group.n || !version.n || !plural.n)
        return;
    (void)mst_map_set(&p->served,
                      MST_PREFLIGHT_TEXT(p, "%.*s/%.*s", MST_ARG(group), MST_ARG(plural)), 1);
    (void)mst_map_set(&p->served,
                      MST_PREFLIGHT_TEXT(p, "%.*s/%.*s/%.*s", MST_ARG(group), MST_ARG(version),
                                         MST_ARG(plural)),
                      1);
}

static void inspect_crd(struct mst_preflight *p, const struct mst_value *crd)
{
    const struct mst_value *versions = mst_preflight_list(crd, "spec.versions");
    MST_EACH_ELEMENT (version, versions) {
        const struct mst_value *served = mst_value_at(version, "served");
        if (served && served->type == MST_TRUE)
            mst_preflight_serve(p, mst_value_text(crd, "spec.group"),
                                mst_value_text(version, "name"),
                                mst_value_text(crd, "spec.names.plural"));
    }
}

const struct mst_value *mst_preflight_keep(struct mst_preflight *p, const struct mst_value *object)
{
    struct mst_value *copy = MST_NEW_N(&p->findings.arena, struct mst_value, object->span);
    for (uint32_t i = 0; i < object->span; i++) {
        copy[i] = object[i];
        if (copy[i].type == MST_STRING || copy[i].type == MST_NUMBER)
            copy[i].p = mst_arena_str(&p->findings.arena, mst_value_str(&object[i])).p;
    }
    return copy;
}

void mst_preflight_inspect(struct mst_preflight *p, const struct mst_document *d)
{
    const struct mst_str ns = mst_value_text(d->value, "metadata.namespace");
    const struct mst_str name = mst_value_text(d->value, "metadata.name");
    const struct mst_value *replicas = mst_value_at(d->value, "spec.replicas");
    struct inspection in = { .p = p,
                             .object = p->file,
                             .ns = ns.n ? ns : MST_STR("default"),
                             .name = name.n ? name : MST_STR("") };
    const mst_kind owner = mst_owner_kind(d->api_version, d->kind);
    int64_t count = 1;
    if (name.n && d->kind.n)
        in.object = mst_arena_printf(&in.scratch, "%.*s %.*s/%.*s", MST_ARG(d->kind),
                                     MST_ARG(in.ns), MST_ARG(name));
    if (replicas)
        (void)mst_value_int(replicas, &count);
    mst_preflight_inspect_volcano(p, d);
    mst_preflight_inspect_queue(p, d);
    mst_preflight_inspect_limits(p, d);
    mst_preflight_inspect_dedicated(p, d, in.object);
    if (mst_str_is(d->kind, "Pod"))
        inspect_pod(&in, d);
    else if (mst_str_is(d->api_version, "apps/v1") && count > 0)
        inspect_pod_spec(&in, mst_value_at(d->value, "spec.template.spec"));
    else if (owner != MST_KIND_UNKNOWN)
        inspect_owner(&in, owner, d->value);
    else if (mst_str_is(d->kind, "TrainJob") &&
             mst_str_has_prefix(d->api_version, MST_TRAINER_GROUP "/"))
        inspect_train_job(&in, d->value);
    else if (mst_str_is(d->kind, "Node") || mst_str_has_prefix(d->api_version, "resource.k8s.io/"))
        mst_preflight_inspect_hardware(p, d);
    else if (mst_str_is(d->kind, "ConfigMap"))
        inspect_config_map(&in, mst_value_at(d->value, "data"));
    else if (mst_str_is(d->kind, "CustomResourceDefinition"))
        inspect_crd(p, d->value);
    else if (mst_str_is(d->api_version, "rbac.authorization.k8s.io/v1"))
        mst_vec_push(&p->rbac, mst_preflight_keep(p, d->value));
    else if (mst_str_has_prefix(d->api_version, "scheduling.k8s.io/") &&
             !mst_str_is(d->kind, "PriorityClass"))
        inspect_group(&in, d);
    else
        (void)inspect_config(&in, d);
    mst_arena_done(&in.scratch);
}
