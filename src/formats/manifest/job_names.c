/*
 * job_names.c - see job_names.h.
 */
#include "manifest/job_names.h"

#include "adapters/listing.h"
#include "api/unmodelled.h"
#include "codec/doc.h"
#include "controllers/spark.h"
#include "manifest/workloads.h"

enum { OWNER_DEPTH_MAX = 12 }; /* references may form a cycle */

struct generated_group {
    struct mst_str job, part;
    struct mst_str family; /* its key in `counts` */
};

struct mst_job_names {
    struct mst_arena arena;
    struct mst_buf key;
    /* Documents that are in `parents`, `groups`, `pods` and `members`. */
    uint32_t linked, grouped, listed, joined;
    bool planned;
    struct mst_map parents; /* object -> struct mst_owner * */
    struct mst_map jobs;    /* object -> struct mst_str *, its job */
    struct mst_map groups;  /* group object -> struct generated_group * */
    struct mst_map counts;  /* job and kind -> groups; owner and kind -> children */
    struct mst_map parts;   /* those in use, per family */
    struct mst_map pods;    /* pod -> document */
    struct mst_map members; /* group -> struct mst_str *, the job of all its pods */
};

struct mst_job_names *mst_job_names_new(void)
{
    return mst_calloc(1, sizeof(struct mst_job_names));
}

void mst_job_names_free(struct mst_job_names *names)
{
    if (!names)
        return;
    struct mst_map *maps[] = { &names->parents, &names->jobs, &names->groups, &names->counts,
                               &names->parts,   &names->pods, &names->members };
    for (size_t i = 0; i < MST_COUNT(maps); i++)
        mst_map_done(maps[i]);
    mst_buf_done(&names->key);
    mst_arena_done(&names->arena);
    mst_free(names);
}

/* Valid until the next call. */
static struct mst_str key_of(struct mst_job_names *x, struct mst_str ns, struct mst_str kind,
                             struct mst_str name)
{
    x->key.n = 0;
    mst_buf_str(&x->key, ns);
    mst_buf_char(&x->key, '/');
    mst_buf_str(&x->key, kind);
    mst_buf_char(&x->key, '/');
    mst_buf_str(&x->key, name);
    return mst_buf_span(&x->key);
}

static struct mst_str owner_key(struct mst_job_names *x, struct mst_str ns,
                                const struct mst_owner *owner)
{
    return key_of(x, ns, mst_kind_title(owner->api_version, owner->kind), owner->name);
}

static void *pointer_at(const struct mst_map *map, struct mst_str key)
{
    uint64_t value = 0;
    (void)mst_map_get(map, key, &value);
    return (void *)(uintptr_t)value;
}

static uint64_t count_up(struct mst_map *map, struct mst_str key)
{
    uint64_t count = 0;
    (void)mst_map_get(map, key, &count);
    mst_map_set(map, key, count + 1);
    return count + 1;
}

static bool is_several(const struct mst_job_names *x, struct mst_str key)
{
    uint64_t count;
    return mst_map_get(&x->counts, key, &count) && count > 1;
}

static const struct mst_owner *controller_of(const struct mst_meta *meta)
{
    const struct mst_owner *owner = mst_controlling_owner(meta);
    return owner && owner->kind.n && owner->name.n && !mst_str_is(owner->kind, "Node") ? owner
                                                                                       : NULL;
}

/* ---- who owns whom ---- */

static struct mst_str siblings_key(struct mst_job_names *x, struct mst_str ns,
                                   const struct mst_owner *parent, struct mst_str kind)
{
    (void)owner_key(x, ns, parent);
    mst_buf_char(&x->key, ' ');
    mst_buf_str(&x->key, kind);
    return mst_buf_span(&x->key);
}

/* The first link of a child stays. */
static void add_link(struct mst_job_names *x, struct mst_str ns, const struct mst_owner *child,
                     const struct mst_owner *parent)
{
    if (!parent || !parent->name.n || mst_str_is(parent->kind, "Pod") ||
        (mst_str_eq(child->kind, parent->kind) && mst_str_eq(child->name, parent->name)) ||
        mst_map_has(&x->parents, owner_key(x, ns, child)))
        return;
    struct mst_owner *kept = MST_NEW(&x->arena, struct mst_owner);
    *kept = *parent;
    mst_map_set(&x->parents, mst_buf_span(&x->key), (uintptr_t)kept);
    (void)count_up(&x->counts, siblings_key(x, ns, parent, child->kind));
}

static struct mst_owner identity_of(const struct mst_value *object, const char *name_path)
{
    return (struct mst_owner){ .api_version = mst_value_text(object, "apiVersion"),
                               .kind = mst_value_text(object, "kind"),
                               .name = mst_value_text(object, name_path) };
}

/* A simulation does not create the objects between a workload and its pods. */
static void link_plan(const struct mst_scenario *s, const struct mst_plan *plan)
{
    const struct mst_str ns = mst_sym_str(s->syms, plan->head.meta.namespace_);
    const struct mst_owner self = { .api_version = mst_str_of(plan->kind->api_version),
                                    .kind = mst_str_of(plan->kind->name),
                                    .name = plan->head.meta.name };
    add_link(s->job_names, ns, &self, controller_of(&plan->head.meta));
    for (uint32_t i = 0; i < plan->sets.n; i++) {
        const struct mst_value *owners =
            mst_value_at(plan->sets.v[i].pod, "metadata.ownerReferences");
        if (!owners || owners->type != MST_ARRAY || !owners->n)
            continue;
        const struct mst_owner child = identity_of(owners + 1, "name");
        add_link(s->job_names, ns, &child, &self);
    }
}

static bool is_group_kind(mst_kind kind)
{
    bool found = kind == MST_KIND_POD_GROUP || kind == MST_KIND_COMPOSITE_POD_GROUP;
    for (uint32_t i = 0; i < MST_ADAPTER_COUNT && !found && kind != MST_KIND_UNKNOWN; i++)
        found = kind == mst_adapter_kind(i);
    return found;
}

static void link_objects(const struct mst_scenario *s, uint32_t first)
{
    for (uint32_t i = first; i < s->docs.n; i++) {
        const struct mst_object *object = &s->docs.v[i].object;
        if (object->kind == MST_KIND_POD || !object->u.meta.owners.n || is_group_kind(object->kind))
            continue;
        const struct mst_owner self = { .kind = mst_str_of(mst_kind_name(object->kind)),
                                        .name = object->u.meta.name };
        add_link(s->job_names, mst_sym_str(s->syms, object->u.meta.namespace_), &self,
                 controller_of(&object->u.meta));
    }
}

/* A dump of pods and RayClusters lacks the Job of a submitter, which has its RayJob's name. */
static void link_submitters(const struct mst_scenario *s)
{
    struct mst_job_names *x = s->job_names;
    MST_AUTO(mst_map) jobs = { 0 };
    MST_VEC(const struct mst_meta *) clusters = { 0 };
    MST_EACH_ITEM (doc, s->docs) {
        const struct mst_meta *meta = &doc->object.u.meta;
        const struct mst_owner *owner = controller_of(meta);
        if (doc->object.kind == MST_KIND_RAY_CLUSTER && owner && mst_str_is(owner->kind, "RayJob"))
            mst_vec_push(&clusters, meta);
    }
    for (uint32_t i = 0; clusters.n && i < s->docs.n; i++) {
        const struct mst_meta *meta = &s->docs.v[i].object.u.meta;
        if (s->docs.v[i].object.kind == MST_KIND_JOB)
            mst_map_set(&jobs,
                        key_of(x, mst_sym_str(s->syms, meta->namespace_), MST_STR("Job"),
                               meta->name),
                        0);
    }
    MST_EACH_ITEM (cluster, clusters) {
        const struct mst_str ns = mst_sym_str(s->syms, (*cluster)->namespace_);
        const struct mst_owner *ray_job = controller_of(*cluster);
        const struct mst_owner submitter = { .kind = MST_STR("Job"), .name = ray_job->name };
        if (!mst_map_has(&jobs, owner_key(x, ns, &submitter)))
            add_link(x, ns, &submitter, ray_job);
    }
    mst_vec_done(&clusters);
}

static void link_by_labels(const struct mst_scenario *s, uint32_t first)
{
    const struct mst_meta *last = NULL;
    for (uint32_t i = first; i < s->docs.n; i++) {
        const struct mst_meta *pod = &s->docs.v[i].object.u.meta;
        if (s->docs.v[i].object.kind != MST_KIND_POD || s->docs.v[i].generated)
            continue;
        const struct mst_owner *owner = controller_of(pod);
        if (!owner || (last && last->namespace_ == pod->namespace_ &&
                       mst_str_eq(controller_of(last)->name, owner->name)))
            continue;
        const struct mst_owner outer = mst_pod_outer_owner(s->syms, pod);
        add_link(s->job_names, mst_sym_str(s->syms, pod->namespace_), owner, &outer);
        last = pod;
    }
}

static void update_links(const struct mst_scenario *s)
{
    struct mst_job_names *x = s->job_names;
    if (x->planned && x->linked == s->docs.n)
        return;
    link_objects(s, x->linked);
    for (uint32_t i = 0; i < s->workloads.n && !x->planned; i++)
        link_plan(s, &s->workloads.v[i].plan);
    link_by_labels(s, x->linked);
    if (!x->planned)
        link_submitters(s);
    x->planned = true;
    x->linked = s->docs.n;
}

const struct mst_meta *mst_job_pod_named(const struct mst_scenario *s, struct mst_str ns,
                                         struct mst_str name)
{
    struct mst_job_names *x = s->job_names;
    uint64_t doc;
    for (; x->listed < s->docs.n; x->listed++) {
        const struct mst_object *object = &s->docs.v[x->listed].object;
        if (object->kind == MST_KIND_POD)
            mst_map_set(&x->pods,
                        key_of(x, mst_sym_str(s->syms, object->u.meta.namespace_), MST_STR(""),
                               object->u.meta.name),
                        x->listed);
    }
    return mst_map_get(&x->pods, key_of(x, ns, MST_STR(""), name), &doc)
               ? &s->docs.v[doc].object.u.meta
               : NULL;
}

static const struct mst_owner *parent_of(const struct mst_scenario *s, struct mst_str ns,
                                         const struct mst_owner *owner)
{
    const struct mst_owner *parent =
        pointer_at(&s->job_names->parents, owner_key(s->job_names, ns, owner));
    if (parent || !mst_str_is(owner->kind, "Pod"))
        return parent;
    const struct mst_meta *pod = mst_job_pod_named(s, ns, owner->name);
    return pod ? controller_of(pod) : NULL;
}

static struct mst_str job_above(const struct mst_scenario *s, struct mst_str ns,
                                const struct mst_owner *owner)
{
    struct mst_job_names *x = s->job_names;
    update_links(s);
    struct mst_str *job = pointer_at(&x->jobs, owner_key(x, ns, owner));
    if (job)
        return *job;
    job = MST_NEW(&x->arena, struct mst_str);
    mst_map_set(&x->jobs, mst_buf_span(&x->key), (uintptr_t)job);
    const struct mst_owner *parent = owner;
    for (int depth = 0; parent && depth < OWNER_DEPTH_MAX; depth++) {
        owner = parent;
        parent = parent_of(s, ns, owner);
    }
    *job = mst_owner_argument(owner, &x->arena);
    return *job;
}

struct mst_str mst_job_of_pod(const struct mst_scenario *s, const struct mst_meta *pod)
{
    const struct mst_owner launched = mst_launched_owner(s->syms, pod);
    const struct mst_owner *owner = launched.name.n ? &launched : controller_of(pod);
    return owner ? job_above(s, mst_sym_str(s->syms, pod->namespace_), owner) : MST_STR_NONE;
}

/* ---- generated groups ---- */

/* Cuts `text` at the first `separator`, and returns what follows it. */
static struct mst_str cut_at(struct mst_str *text, char separator)
{
    const char *at = text->n ? memchr(text->p, separator, text->n) : NULL;
    if (!at)
        return MST_STR_NONE;
    const struct mst_str rest = { at + 1, text->n - (size_t)(at - text->p) - 1 };
    text->n -= rest.n + 1;
    return rest;
}

/* "actor-0" of "rlhf-actor-0" in "jobset/rlhf"; absent if the name does not begin so. */
static struct mst_str suffix_in(struct mst_str job, struct mst_str name)
{
    const struct mst_str own = cut_at(&job, '/');
    return own.n && name.n > own.n + 1 && memcmp(name.p, own.p, own.n) == 0 && name.p[own.n] == '-'
               ? (struct mst_str){ name.p + own.n + 1, name.n - own.n - 1 }
               : MST_STR_NONE;
}

static struct mst_str group_key(struct mst_job_names *x, struct mst_str ns, mst_kind kind,
                                struct mst_str name)
{
    const char id = (char)('A' + kind); /* several kinds are called PodGroup */
    return key_of(x, ns, (struct mst_str){ &id, 1 }, name);
}

static void add_group(const struct mst_scenario *s, const struct mst_object *object)
{
    struct mst_job_names *x = s->job_names;
    const struct mst_meta *meta = &object->u.meta;
    const struct mst_str ns = mst_sym_str(s->syms, meta->namespace_);
    const bool native =
        object->kind == MST_KIND_POD_GROUP || object->kind == MST_KIND_COMPOSITE_POD_GROUP;
    const struct mst_owner *owner = controller_of(meta);
    if (!owner && !native && meta->owners.n == 1) /* KAI's reference is not controlling */
        owner = meta->owners.v;
    if (!owner || !owner->kind.n || !owner->name.n ||
        mst_word_in(owner->kind, "Workload CompositePodGroup") ||
        mst_map_has(&x->groups, group_key(x, ns, object->kind, meta->name)))
        return;
    struct generated_group *group = MST_NEW(&x->arena, struct generated_group);
    group->job = job_above(s, ns, owner);
    group->family =
        mst_arena_str(&x->arena,
                      group_key(x, ns, native ? MST_KIND_POD_GROUP : object->kind, group->job));
    const uint64_t ordinal = count_up(&x->counts, group->family);
    group->part = suffix_in(group->job, owner->name);
    if (!group->part.n && !memmem(meta->name.p, meta->name.n, "-pgt-", strlen("-pgt-")))
        group->part = suffix_in(group->job, meta->name);
    if (!group->part.n || !mst_map_set(&x->parts, key_of(x, ns, group->family, group->part), 0))
        group->part = mst_arena_printf(&x->arena, "group%llu", (unsigned long long)ordinal);
    mst_map_set(&x->groups, group_key(x, ns, object->kind, meta->name), (uintptr_t)group);
}

/* A gang named KIND-NAME[+PART] by adapters/owners.c. */
static struct generated_group inferred_group(const struct mst_scenario *s, struct mst_str ns,
                                             struct mst_str name)
{
    struct mst_job_names *x = s->job_names;
    struct generated_group group = { .part = cut_at(&name, '+') };
    struct mst_owner owner = { .name = cut_at(&name, '-') };
    const struct mst_workload_kind *kind = mst_workload_kind_named(name);
    if (!kind || !owner.name.n)
        return group;
    owner.kind = mst_str_of(kind->name);
    group.job = job_above(s, ns, &owner);
    const struct mst_owner *parent = parent_of(s, ns, &owner);
    if (!group.part.n && parent && is_several(x, siblings_key(x, ns, parent, owner.kind))) {
        group.part = suffix_in(group.job, owner.name);
        group.part = group.part.n ? group.part : owner.name;
    }
    return group;
}

/* Adapted groups are named ADAPTER:NAME[:CHILD]. `ret_child` receives the last. */
static struct generated_group find_generated(const struct mst_scenario *s, mst_kind kind,
                                             struct mst_str ns, struct mst_str name,
                                             struct mst_str *ret_child)
{
    struct mst_job_names *x = s->job_names;
    for (; x->grouped < s->docs.n; x->grouped++) {
        const struct mst_object *object = &s->docs.v[x->grouped].object;
        if (object->kind != MST_KIND_POD && is_group_kind(object->kind))
            add_group(s, object);
    }
    *ret_child = MST_STR_NONE;
    if (mst_name_is_adapted(name)) {
        struct mst_str adapter = name;
        name = cut_at(&adapter, ':');
        *ret_child = cut_at(&name, ':');
        if (mst_str_is(adapter, mst_adapter_name(MST_ADAPTER_OWNER)))
            return inferred_group(s, ns, name);
        if (mst_str_is(adapter, "kai") && mst_str_has_prefix(name, "+")) /* It has just this pod. */
            return (struct generated_group){ .job = mst_arena_printf(&x->arena, "pod/%.*s",
                                                                     (int)name.n - 1, name.p + 1) };
        kind = MST_KIND_UNKNOWN;
        for (uint32_t i = 0; i < MST_ADAPTER_COUNT; i++)
            if (mst_str_is(adapter, mst_adapter_name(i)))
                kind = mst_adapter_kind(i);
    }
    const struct generated_group *group = pointer_at(&x->groups, group_key(x, ns, kind, name));
    if (!group)
        return (struct generated_group){ 0 };
    return (struct generated_group){ .job = group->job,
                                     .part = is_several(x, group->family) ? group->part
                                                                          : MST_STR_NONE };
}

struct mst_str mst_job_group_label(const struct mst_scenario *s, bool composite, struct mst_str ns,
                                   struct mst_str name)
{
    struct mst_str child;
    const struct generated_group group =
        find_generated(s, composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP, ns, name,
                       &child);
    if (!group.job.n || (!group.part.n && !child.n))
        return group.job;
    return mst_arena_printf(&s->job_names->arena, "%.*s%s%.*s%s%.*s", MST_ARG(group.job),
                            group.part.n ? "+" : "", MST_ARG(group.part), child.n ? "+" : "",
                            MST_ARG(child));
}

/* ---- groups that the user named ---- */

static void add_member(struct mst_job_names *x, struct mst_str key, struct mst_str job)
{
    struct mst_str *shared = pointer_at(&x->members, key);
    if (!shared) {
        shared = MST_NEW(&x->arena, struct mst_str);
        *shared = job;
        mst_map_set(&x->members, key, (uintptr_t)shared);
    } else if (!mst_str_eq(*shared, job)) {
        *shared = MST_STR_NONE;
    }
}

static void join_ancestors(struct mst_job_names *x, const struct mst_map *parents,
                           struct mst_str ns, struct mst_str name, struct mst_str job)
{
    mst_kind kind = MST_KIND_POD_GROUP;
    for (int depth = 0; name.n && depth < OWNER_DEPTH_MAX; depth++) {
        const struct mst_str key = group_key(x, ns, kind, name);
        const struct mst_object *group = pointer_at(parents, key);
        add_member(x, key, job);
        name = group ? group->u.group.spec.parent : MST_STR_NONE;
        kind = MST_KIND_COMPOSITE_POD_GROUP;
    }
}

static void note_parent(const struct mst_scenario *s, const struct mst_object *group,
                        struct mst_map *parents)
{
    const struct mst_str ns = mst_sym_str(s->syms, group->u.meta.namespace_);
    if (group->kind == MST_KIND_POD_GROUP || group->kind == MST_KIND_COMPOSITE_POD_GROUP)
        mst_map_set(parents, group_key(s->job_names, ns, group->kind, group->u.meta.name),
                    (uintptr_t)group);
}

/* Only the adapters know the members of a foreign gang, and they need all objects at once. */
static void update_members(const struct mst_scenario *s)
{
    struct mst_job_names *x = s->job_names;
    if (x->joined == s->docs.n)
        return;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) parents = { 0 };
    struct mst_gang_listing listing;
    mst_gang_listing_init(&listing, s->syms, mst_spark_executors, false, &arena);
    for (uint32_t i = 0; i < s->docs.n; i++) {
        const struct mst_object *object = &s->docs.v[i].object;
        note_parent(s, object, &parents);
        if (object->kind == MST_KIND_POD)
            (void)mst_adapters_pod_set(listing.adapters, i, &object->u.pod, NULL);
        else
            mst_adapters_object(listing.adapters, object, true);
    }
    mst_gang_listing_finish(&listing);
    for (uint32_t i = 0; i < listing.groups.n; i++)
        note_parent(s, listing.groups.v[i].object, &parents);
    mst_map_clear(&x->members);
    for (uint32_t i = 0; i < s->docs.n; i++) {
        const struct mst_pod *pod = &s->docs.v[i].object.u.pod;
        if (s->docs.v[i].object.kind == MST_KIND_POD)
            join_ancestors(x, &parents, mst_sym_str(s->syms, pod->meta.namespace_),
                           mst_gang_listing_group(&listing, i, pod), mst_job_of_pod(s, &pod->meta));
    }
    mst_gang_listing_done(&listing);
    x->joined = s->docs.n;
}

struct mst_str mst_job_of(const struct mst_scenario *s, mst_kind kind, struct mst_str ns,
                          struct mst_str name)
{
    if (kind == MST_KIND_POD) {
        const struct mst_meta *pod = mst_job_pod_named(s, ns, name);
        return pod ? mst_job_of_pod(s, pod) : MST_STR_NONE;
    }
    struct mst_str child;
    const struct mst_str job = find_generated(s, kind, ns, name, &child).job;
    if (job.n)
        return job;
    update_members(s);
    const struct mst_str *shared =
        pointer_at(&s->job_names->members, group_key(s->job_names, ns, kind, name));
    return shared ? *shared : MST_STR_NONE;
}

struct mst_str mst_job_of_entity(const struct mst_scenario *s, mst_entity_kind kind,
                                 struct mst_str ns, struct mst_str name)
{
    return mst_job_of(s,
                      kind == MST_ENTITY_POD         ? MST_KIND_POD
                      : kind == MST_ENTITY_COMPOSITE ? MST_KIND_COMPOSITE_POD_GROUP
                                                     : MST_KIND_POD_GROUP,
                      ns, name);
}

struct mst_str mst_job_own_name(struct mst_str job)
{
    struct mst_str name = cut_at(&job, '/');
    (void)cut_at(&name, '+');
    return name;
}

struct mst_str mst_job_qualified(struct mst_str job, struct mst_str ns, struct mst_arena *arena)
{
    if (!job.n || !ns.n || mst_str_is(ns, "default"))
        return job;
    const struct mst_str name = cut_at(&job, '/');
    return mst_arena_printf(arena, "%.*s/%.*s/%.*s", MST_ARG(job), MST_ARG(ns), MST_ARG(name));
}
