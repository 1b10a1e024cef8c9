/*
 * fields.c - from pods and groups back to the object and field that the user wrote.
 */
#include "adapters/adapters.h"
#include "adapters/inference.h"
#include "codec/doc.h"
#include "controllers/provenance.h"
#include "remedy/text_internal.h"

#define MIN_LABEL "pod-group.scheduling.sigs.k8s.io/min-available"

/* Whether the controller replaces pods after a change of their template. */
static bool rolls_out(struct mst_str object)
{
    return mst_job_is(object, "deployment statefulset daemonset leaderworkerset rayservice");
}

struct mst_field mst_outermost_field(struct mst_advisor *a, struct mst_field f)
{
    MST_EACH_ITEM (t, a->templates) {
        if (!t->entry.plan || !t->job.n ||
            !mst_str_eq(f.object, mst_plan_job(t->entry.plan, &a->arena)) ||
            mst_str_eq(f.object, t->job))
            continue;
        f.recreate &= !rolls_out(t->job) && !mst_str_has_prefix(f.object, "replicaset/");
        f.path = mst_path_in_owner(f.object, f.path, t->job, &a->arena);
        f.object = t->job;
        break;
    }
    return f;
}

struct mst_field mst_template_field(struct mst_advisor *a, const struct mst_template *t,
                                    const char *path)
{
    const struct mst_plan *plan = t->entry.plan;
    struct mst_field f = { .object = plan ? mst_plan_job(plan, &a->arena) : t->job };
    if (!f.object.n) {
        f.object = MST_ADVICE(a, "pod/%s", a->cluster->pods.v[t->pod].name.p);
        f.path = mst_str_of(path);
        f.others = t->count - 1;
    } else if (!plan) {
        const bool plain = mst_job_is(f.object, "job deployment replicaset statefulset daemonset");
        f.path = MST_ADVICE(a, "%s.%s", plain ? "spec.template" : "(its pod template)", path);
    } else if (plan->kind->has_runtime) {
        f.path = strstr(path, ".resources") ? MST_STR("spec.trainer.resourcesPerNode")
                                            : MST_STR("spec.runtimePatches");
    } else if (t->entry.set->origin) {
        f.path = mst_plan_path(plan, t->entry.set->origin, &a->arena);
    } else {
        const struct mst_str at = mst_plan_path(plan, t->entry.set->template, &a->arena);
        f.path = at.n ? MST_ADVICE(a, "%.*s.%s", MST_ARG(at), path) : MST_STR("spec");
    }
    f.recreate = !rolls_out(f.object);
    return f;
}

/* ---- groups ---- */

const struct mst_object *mst_own_group(struct mst_advisor *a, uint32_t group,
                                       struct mst_str *ret_name)
{
    const struct mst_group_row *g = &a->cluster->groups.v[group];
    mst_kind kind = g->composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP;
    struct mst_str name = g->name;
    if (g->adapted) {
        const size_t n = strcspn(name.p, ":");
        kind = MST_KIND_UNKNOWN;
        for (uint32_t i = 0; i < MST_ADAPTER_OWNER; i++)
            if (mst_str_is((struct mst_str){ name.p, n }, mst_adapter_name(i)))
                kind = mst_adapter_kind(i);
        if (kind == MST_KIND_UNKNOWN || n == name.n)
            return NULL;
        name = (struct mst_str){ name.p + n + 1, strcspn(name.p + n + 1, ":") };
    }
    const struct mst_catalog_entry entry = mst_advisor_find(a, kind, g->ns, name);
    if (!entry.object || entry.generated || mst_controlling_owner(&entry.object->u.meta))
        return NULL;
    *ret_name = MST_ADVICE(a, "%s.%s/%.*s", mst_kind_info(kind)->plural, mst_kind_info(kind)->group,
                           MST_ARG(name));
    return entry.object;
}

/* A template in a Workload that the user wrote, from which the Job controller made the group. */
struct group_template {
    struct mst_str object, path;    /* absent: the group has another origin */
    const struct mst_value *source; /* NULL: the input lacks the Workload */
};

static struct group_template template_of(struct mst_advisor *a, uint32_t group)
{
    const struct mst_group_row *g = &a->cluster->groups.v[group];
    const struct mst_object *object =
        mst_advisor_find(a, MST_KIND_POD_GROUP, g->ns, g->name).object;
    /* A Workload that the Job controller has made is a second owner of the group. */
    if (g->composite || !object || !g->workload.n || object->u.meta.owners.n != 1 ||
        !mst_str_is(object->u.meta.owners.v->kind, "Job"))
        return (struct group_template){ 0 };
    const struct mst_str name = object->u.group.spec.workload_template;
    const struct mst_object *workload =
        mst_advisor_find(a, MST_KIND_WORKLOAD, g->ns, g->workload).object;
    if (workload && mst_controlling_owner(&workload->u.meta))
        return (struct group_template){ 0 };
    struct group_template t = {
        .object = MST_ADVICE(a, "workloads.scheduling.k8s.io/%.*s", MST_ARG(g->workload)),
        .source = workload ? mst_workload_template(workload->source, name) : NULL,
    };
    t.path = t.source ? mst_value_path(workload->source, t.source, &a->arena)
                      : MST_ADVICE(a, "spec.podGroupTemplates[name=%.*s]", MST_ARG(name));
    return t;
}

struct mst_field mst_group_field(struct mst_advisor *a, uint32_t group, const char *name)
{
    struct mst_field f = { .path = MST_ADVICE(a, "spec.%s", name), .recreate = true };
    if (a->cluster->groups.v[group].adapted || mst_own_group(a, group, &f.object))
        return f;
    const struct group_template t = template_of(a, group);
    f.object = t.object;
    f.path = MST_ADVICE(a, "%.*s.%s", MST_ARG(t.path), name);
    return f;
}

/* The workload of a group's pods, from its plan or from the object that gangs are inferred from. */
struct workload {
    const struct mst_template *template; /* NULL: the group has no pending pod */
    const struct mst_value *source;      /* NULL: unknown */
    struct mst_str object;
};

static struct workload workload_of(struct mst_advisor *a, uint32_t group)
{
    const struct mst_cluster *c = a->cluster;
    struct workload w = { 0 };
    for (uint32_t i = a->templates.n; i-- > 0;)
        if (!w.template || c->pods.v[a->templates.v[i].pod].group == group)
            w.template = &a->templates.v[i];
    if (!w.template || !w.template->entry.object)
        return w;
    const struct mst_catalog_entry *entry = &w.template->entry;
    if (entry->plan) {
        w.source = entry->plan->source;
        w.object = mst_plan_job(entry->plan, &a->arena);
        return w;
    }
    const struct mst_owner_link link = mst_owner_link_of(c->syms, &entry->object->u.meta);
    const struct mst_object *owner =
        link.kind ? mst_advisor_find(a, link.kind, c->groups.v[group].ns, link.name).object : NULL;
    w.source = owner && w.template->job.n ? owner->source : NULL;
    w.object = w.template->job;
    return w;
}

static bool count_at(const struct mst_value *v, const char *path, int64_t *out)
{
    v = mst_value_at(v, path);
    return v && mst_value_int(v, out);
}

/* The minReplicas of the only worker group, if one replica is one pod. */
static struct mst_minimum ray_minimum(struct mst_advisor *a, const struct workload *w)
{
    static const char *const specs[] = { "spec", "spec.rayClusterSpec", "spec.rayClusterConfig" };
    struct mst_minimum m = { .object = w->object, .elastic = true };
    for (size_t i = 0; i < MST_COUNT(specs); i++) {
        const struct mst_value *spec = mst_value_at(w->source, specs[i]);
        const struct mst_value *scales = mst_value_at(spec, "enableInTreeAutoscaling");
        const struct mst_value *groups = mst_value_at(spec, "workerGroupSpecs");
        int64_t hosts;
        if (!scales || scales->type != MST_TRUE || !groups || groups->type != MST_ARRAY ||
            groups->n != 1 || (count_at(groups + 1, "numOfHosts", &hosts) && hosts != 1) ||
            !count_at(groups + 1, "minReplicas", &m.value))
            continue;
        m.path = MST_ADVICE(a, "%s.workerGroupSpecs[0].minReplicas", specs[i]);
        return m;
    }
    return (struct mst_minimum){ 0 };
}

/* An adapter spreads one minimum over the roles, and over a head that has left the gang. */
static int64_t whole_minimum(const struct mst_cluster *c, uint32_t group)
{
    if (!c->groups.v[group].adapted)
        return c->groups.v[group].declared_min_count;
    const uint32_t root = mst_group_root(c, group);
    int64_t sum = 0;
    for (uint32_t g = root; g != MST_ROW_NONE; g = mst_tree_next(c, root, g))
        sum += c->groups.v[g].composite ? 0 : c->groups.v[g].declared_min_count;
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        sum += c->pods.v[pod].live && mst_head_gang(c, pod) == root;
    return sum;
}

/* Returns whether minMember alone gives the minimum of a foreign group. */
static bool has_one_minimum(const struct mst_group_row *g, const struct mst_value *spec)
{
    return !mst_in_tree(g) ||
           !(mst_value_at(spec, "minTaskMember") || mst_value_at(spec, "subGroupPolicy") ||
             mst_value_at(spec, "subGroups"));
}

static struct mst_minimum workload_minimum(struct mst_advisor *a, const struct workload *w,
                                           int64_t declared)
{
    static const struct {
        const char *path;
        bool elastic, patched;
    } fields[] = {
        { "spec.runPolicy.schedulingPolicy.minAvailable", false, true },
        { "spec.scheduling.schedulingPolicy.gang.minCount", false, true },
        { "spec.jobTemplate.spec.scheduling.schedulingPolicy.gang.minCount", false, false },
        { "spec.minAvailable", false, true },
        { "spec.elasticPolicy.minReplicas", true, true },
    };
    for (size_t i = 0; i < MST_COUNT(fields); i++) {
        struct mst_minimum m = { .object = w->object,
                                 .path = mst_str_of(fields[i].path),
                                 .elastic = fields[i].elastic };
        if (!count_at(w->source, fields[i].path, &m.value) || (!m.elastic && m.value != declared))
            continue;
        m.recreate = !fields[i].patched || !mst_str_eq(w->object, w->template->job);
        m.resource = m.recreate ? MST_STR_NONE : w->object;
        return m;
    }
    return ray_minimum(a, w);
}

struct mst_minimum mst_advisor_minimum(struct mst_advisor *a, uint32_t group)
{
    const struct mst_group_row *g = &a->cluster->groups.v[group];
    struct mst_minimum m = { .value = whole_minimum(a->cluster, group) };
    const struct mst_object *own = mst_own_group(a, group, &m.object);
    const char *path = g->adapted ? "spec.minMember" : "spec.schedulingPolicy.gang.minCount";
    int64_t value;
    if (own && (!g->adapted || (count_at(own->u.foreign.spec, "minMember", &value) &&
                                value == m.value && has_one_minimum(g, own->u.foreign.spec)))) {
        m.path = mst_str_of(path);
        m.resource = m.object;
        return m;
    }
    const struct group_template t = template_of(a, group);
    if (t.object.n) {
        m.object = t.object;
        m.path = MST_ADVICE(a, "%.*s.schedulingPolicy.gang.minCount", MST_ARG(t.path));
        m.resource = t.source ? t.object : MST_STR_NONE;
        m.templated = true;
        return m;
    }
    const struct workload w = workload_of(a, group);
    const struct mst_object *pod = w.template ? w.template->entry.object : NULL;
    if (pod && mst_label_text(a->syms, &pod->u.meta, MIN_LABEL).n) {
        const struct mst_field f = mst_template_field(a, w.template, "metadata.labels." MIN_LABEL);
        return (struct mst_minimum){ f.object, f.path, .value = m.value, .recreate = f.recreate };
    }
    return workload_minimum(a, &w, m.value);
}

/* The object that has `template` as a member. */
static const struct mst_value *holder_of(const struct mst_value *root,
                                         const struct mst_value *template)
{
    const struct mst_value *holder = NULL;
    for (const struct mst_value *v = root; v < mst_value_next(root) && v != template; v++)
        if (v->type == MST_OBJECT && (uintptr_t) template - (uintptr_t)v < v->span * sizeof(*v))
            holder = v;
    return holder;
}

/* With fewer, Kubernetes refuses the Job's maxFailedIndexes or successPolicy. */
static int64_t least_completions(const struct mst_pod_set *set)
{
    uint32_t least = set->failed_indexes_max == UINT32_MAX ? 0 : set->failed_indexes_max;
    MST_EACH_ITEM (rule, set->success_rules) {
        const uint32_t last = rule->indexes.v[rule->indexes.n - 1].last;
        const uint32_t needed = last == INT32_MAX ? rule->count : last + 1;
        least = MST_MAX(least, needed);
    }
    return least;
}

uint32_t mst_advisor_size_fields(struct mst_advisor *a, uint32_t pod, int64_t fewer,
                                 struct mst_field *out)
{
    static const char *const counts[] = { "parallelism", "replicas", "size", "numNodes" };
    static const char *const followers[] = { "completions", "minAvailable", "minReplicas" };
    const struct mst_catalog_entry entry = mst_advisor_pod(a, pod);
    if (!entry.plan || entry.set->hosts > 1)
        return 0;
    const struct mst_value *source = entry.plan->source;
    const struct mst_value *holder = entry.plan->kind->has_runtime
                                         ? mst_value_at(source, "spec.trainer")
                                         : holder_of(source, entry.set->template);
    uint32_t n = 0;
    int64_t old = 0, same;
    for (uint32_t i = 0; i < entry.plan->sets.n; i++)
        if (&entry.plan->sets.v[i] != entry.set && !mst_value_at(holder, "size") &&
            entry.plan->sets.v[i].template == entry.set->template)
            return 0; /* several Jobs share the count */
    for (size_t i = 0; i < MST_COUNT(counts) && !n; i++)
        if (count_at(holder, counts[i], &old) && old > fewer)
            out[n++].path = mst_value_path(source, mst_value_at(holder, counts[i]), &a->arena);
    for (size_t i = 0; i < MST_COUNT(followers) && n == 1; i++)
        if (count_at(holder, followers[i], &same) && same == old)
            out[n++].path = mst_value_path(source, mst_value_at(holder, followers[i]), &a->arena);
    const bool completions_follow = count_at(holder, "completions", &same) && same == old;
    if (completions_follow && old - fewer < least_completions(entry.set))
        return 0;
    if (n && fewer < 0 && count_at(holder, "maxReplicas", &same) && same < old - fewer)
        out[n++].path = mst_value_path(source, mst_value_at(holder, "maxReplicas"), &a->arena);
    const struct mst_str object = mst_plan_job(entry.plan, &a->arena);
    for (uint32_t i = 0; i < n; i++)
        out[i] = (struct mst_field){ .object = object,
                                     .path = out[i].path,
                                     .value = MST_ADVICE(a, "%lld", (long long)(old - fewer)),
                                     .recreate = !rolls_out(object) };
    return n;
}

/* The path of a member that has the text as its value and does not select pods or nodes. */
static struct mst_str path_of_text(struct mst_advisor *a, const struct mst_value *root,
                                   struct mst_str text)
{
    for (uint32_t i = 1; root && i < root->span; i++) {
        if (root[i].type != MST_STRING || !mst_str_eq(mst_value_str(&root[i]), text))
            continue;
        const struct mst_str path =
            mst_arena_str(&a->arena, mst_value_path(root, &root[i], &a->arena));
        if ((strstr(path.p, "opology") || strstr(path.p, "nnotations")) &&
            !strstr(path.p, "topologyKey") && !strstr(path.p, "topologySpread"))
            return path;
    }
    return MST_STR_NONE;
}

struct mst_field mst_topology_field(struct mst_advisor *a, uint32_t group, mst_sym key)
{
    const struct mst_str text = mst_sym_str(a->syms, key);
    const struct mst_group_row *g = &a->cluster->groups.v[group];
    struct mst_field f = { .recreate = true };
    const struct mst_object *own = mst_own_group(a, group, &f.object);
    if (own && !g->adapted && g->owns_required)
        f.path = MST_STR("spec.schedulingConstraints.topology[0].key");
    else if (own)
        f.path = path_of_text(a, own->source, text);
    if (f.path.n)
        return f;
    const struct group_template t = template_of(a, group);
    if (t.object.n && g->owns_required) {
        f.object = t.object;
        f.path = MST_ADVICE(a, "%.*s.schedulingConstraints.topology[0].key", MST_ARG(t.path));
        return f;
    }
    const struct workload w = workload_of(a, group);
    f.object = w.object;
    f.path = path_of_text(a, w.source, text);
    if (f.path.n)
        return f;
    const struct mst_object *pod = w.template ? w.template->entry.object : NULL;
    if (pod && mst_str_eq(mst_meta_annotation(&pod->u.meta, MST_ANN_TOPOLOGY_KEY), text))
        return mst_template_field(a, w.template, "metadata.annotations." MST_ANN_TOPOLOGY_KEY);
    return (struct mst_field){ 0 };
}
