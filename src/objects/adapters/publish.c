/*
 * publish.c - turns a layout into PodGroups, CompositePodGroups and memberships for the sink.
 */
#include "adapters/store_internal.h"

#define MAX_RUNTIME "scheduling.muster/max-runtime"

struct publishing {
    struct mst_adapters *a;
    struct mst_foreign_gang *gang;
    struct mst_layout *l;
    struct mst_str *names;         /* by part */
    struct mst_adapted_pod common; /* the engine needs one priority and policy in a group */
    bool *marked; /* by part: it has a non-preemptible member, or a part below it has */
    bool *split;  /* by part: see cluster/split.h */
    bool has_class, noted_protection;
    int32_t class_priority;
    uint32_t hint; /* where the next part is expected in gang->published */
};

static bool owns(const struct publishing *p, const struct mst_gang_member *m)
{
    return !m->succeeded && mst_gang_owning(m) == p->gang;
}

/* Without the scheduler's configuration, nothing is trusted and nothing is reported as ignored. */
static const struct mst_trust *trust_of(const struct mst_gang_member *m)
{
    return m && m->settings ? &m->settings->trust : NULL;
}

/* A ResourceQuota rations the classes of pods, but not those of group objects. */
static void read_class(struct publishing *p, int32_t low)
{
    struct mst_layout *l = p->l;
    const struct mst_trust *trust = trust_of(l->newest);
    uint64_t class;
    if (!mst_map_get(&p->a->classes, l->priority_class, &class)) {
        MST_NOTE(l, "ignored: PriorityClass %.*s (not found)", MST_ARG(l->priority_class));
        return;
    }
    p->class_priority = (int32_t)(uint32_t)(class >> 1);
    l->never_preempts |= class & 1;
    const bool is_system = p->class_priority > MST_USER_PRIORITY_MAX;
    p->has_class = p->class_priority <= low || (trust && trust->group_priority && !is_system);
    if (!p->has_class && trust)
        MST_DISTRUST(l, "ignored: PriorityClass %.*s is above the pods' own (%s)",
                     MST_ARG(l->priority_class),
                     is_system ? "a system class counts only on pods"
                               : "set it on the pods, or enable trustGroupPriority");
}

static void mark_parts(struct publishing *p, uint32_t part)
{
    for (; part; part = p->l->parts.v[part].parent)
        p->marked[part] = true;
    p->marked[0] = true;
}

/* Whether a marked pod would have to go with the member. */
static bool takes_marked(const struct publishing *p, const struct mst_gang_member *m)
{
    const struct mst_layout *l = p->l;
    if (!p->marked[0] || l->disruption != MST_DISRUPT_NIL)
        return p->marked[0] && l->disruption == MST_DISRUPT_ALL;
    if (m->deleting) /* without a declared mode it is a victim unit of its own */
        return false;
    for (uint32_t part = m->part;; part = l->parts.v[part].parent) {
        const struct mst_gang_part *in = &l->parts.v[part];
        if (in->surplus && in->bound > in->min)
            return false;
        if (p->marked[part])
            return true;
    }
}

/* A leader that is placed without its followers must not evict what would then evict the gang. */
static bool counts_followers(const struct mst_layout *l)
{
    return l->followers && (l->expected.n || !l->declarer->bound);
}

static void find_priority(struct publishing *p)
{
    struct mst_layout *l = p->l;
    int32_t low = INT32_MAX, high = INT32_MIN;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        const bool counts = owns(p, m) && (!m->deleting || l->newest->deleting);
        if (!counts && !(m == l->declarer && l->expected.n))
            continue;
        low = MST_MIN(low, m->priority);
        high = MST_MAX(high, m->priority);
        p->common.never_preempts |= m->never_preempts;
        if (m->marked && p->gang->state == MST_GANG_ACTIVE)
            mark_parts(p, m->part);
    }
    if (counts_followers(l)) {
        low = MST_MIN(low, l->rights.priority);
        l->never_preempts |= l->rights.never_preempts;
    }
    if (l->priority_class.n)
        read_class(p, low);
    p->common.priority = p->has_class ? p->class_priority : low <= high ? low : 0;
    if (p->has_class && low <= high && (low != high || low != p->common.priority))
        MST_NOTE(l, "scheduled with priority %d, but the kubelet sees the pods' own",
                 p->common.priority);
    else if (low < high && p->gang->state == MST_GANG_ACTIVE)
        MST_NOTE(l, "the members' priorities differ: the lowest, %d, applies", low);
}

/* Whether the member's wish not to be preempted is honoured. */
static bool protect(struct publishing *p, struct mst_gang_member *m, bool is_explicit)
{
    const struct mst_adapter *adapter = mst_adapter_list[p->gang->adapter];
    const struct mst_trust *trust = trust_of(m);
    m->protection = adapter->protection;
    if (!trust)
        return false;
    /* In the place of the marker's own scheduler, muster keeps that scheduler's promise. */
    const bool replaces_its_scheduler =
        mst_gang_member_is_ours(m) && m->scheduler == p->a->schedulers[p->gang->adapter];
    if (trust->non_preemptible.set ? trust->non_preemptible.value
                                   : adapter->protection && replaces_its_scheduler)
        return true;
    if (!p->noted_protection)
        MST_NOTE(p->l, "ignored: %s (needs trustNonPreemptible)", adapter->protection);
    p->noted_protection = true;
    p->l->distrusts |= is_explicit;
    return false;
}

static struct mst_str qualified(const struct publishing *p, struct mst_str root,
                                struct mst_str part)
{
    return part.n ? mst_arena_printf(p->l->arena, "%.*s:%.*s", MST_ARG(root), MST_ARG(part)) : root;
}

static void begin_object(const struct publishing *p, struct mst_str name, bool composite,
                         struct mst_object *out)
{
    out->kind = composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP;
    out->api_version = MST_STR_NONE;
    out->source = NULL;
    out->u.group = (struct mst_pod_group){ .meta = { .name = name, .namespace_ = p->gang->ns },
                                           .composite = composite };
}

static struct mst_published *record_of(struct publishing *p, const struct mst_gang_part *part)
{
    struct mst_foreign_gang *gang = p->gang;
    for (uint32_t i = 0; i < gang->published.n; i++) {
        struct mst_published *record = &gang->published.v[p->hint++ % gang->published.n];
        if (record->composite == part->composite &&
            mst_str_eq(mst_buf_span(&record->part), part->name))
            return record;
    }
    struct mst_published record = { .composite = part->composite };
    if (part->name.n)
        mst_buf_str(&record.part, part->name);
    mst_vec_push(&gang->published, record);
    return &gang->published.v[gang->published.n - 1];
}

static void publish_part(struct publishing *p, uint32_t index)
{
    const struct mst_layout *l = p->l;
    const struct mst_gang_part *part = &l->parts.v[index];
    const struct mst_str parent = index ? p->names[part->parent] : MST_STR_NONE;
    const mst_disruption disruption = l->disruption != MST_DISRUPT_NIL ? l->disruption
                                      : part->surplus                  ? MST_DISRUPT_SINGLE
                                                                       : MST_DISRUPT_ALL;
    const struct mst_str runtime =
        index || !l->annotations ? MST_STR_NONE
                                 : mst_value_text(mst_value_get(l->annotations, MAX_RUNTIME), "");
    const uint64_t facts[] = { mst_hash_text(runtime),         (uint64_t)part->min,
                               (uint64_t)p->common.priority,   disruption,
                               mst_hash_text(parent),          mst_hash_text(part->required),
                               mst_hash_text(part->preferred), p->split[index] };
    const uint64_t hash = mst_hash(facts, sizeof(facts)) | 1;
    struct mst_published *record = record_of(p, part);
    p->names[index] = qualified(p, p->gang->root, part->name);
    record->current = true;
    if (record->hash == hash)
        return;
    record->hash = hash;
    struct mst_object object;
    struct mst_pod_group *group = &object.u.group;
    struct mst_annotation annotations[] = {
        { MST_STR("scheduling.muster/topology-preferred"), part->preferred },
        { MST_STR(MAX_RUNTIME), runtime },
    };
    mst_sym required = part->required.n ? mst_sym_of(l->syms, part->required) : MST_SYM_NONE;
    begin_object(p, p->names[index], part->composite, &object);
    group->split = p->split[index];
    group->masters = part->masters;
    group->meta.uid = qualified(p, p->gang->key, part->name);
    group->meta.created = l->created;
    group->meta.created.unix_s += index && !part->min; /* optional groups are placed last */
    group->meta.annotations.v = annotations;
    group->meta.annotations.n = runtime.n ? 2 : part->preferred.n > 0;
    group->spec.parent = parent;
    /* A child with minimum 0 always counts for its parent; a basic one would need a pod. */
    group->spec.policy = index || part->min ? MST_POLICY_GANG : MST_POLICY_BASIC;
    group->spec.min_count = part->min;
    group->spec.topology_keys = (mst_sym_list){ &required, part->required.n > 0 };
    group->spec.disruption = disruption;
    group->spec.priority = (struct mst_opt_int){ p->common.priority, true };
    p->a->o.sink.group(p->a->o.sink.ctx, &object, true);
}

/* A part stays a tree to its user if anything below it has another purpose, as a TPU slice has. */
static bool *find_splits(const struct mst_layout *l)
{
    bool *split = MST_NEW_N(l->arena, bool, l->parts.n);
    for (uint32_t i = 0; i < l->parts.n; i++)
        split[i] = l->parts.v[i].composite;
    for (uint32_t i = l->parts.n; i-- > 1;) { /* children first */
        const struct mst_gang_part *part = &l->parts.v[i];
        if (!part->hidden || (part->composite && !split[i]))
            split[part->parent] = false;
    }
    return split;
}

static mst_sym queue_of(const struct mst_gang_member *m)
{
    for (uint32_t i = 0; i < m->ref_count; i++)
        if (m->refs[i].gang->queue != MST_SYM_NONE)
            return m->refs[i].gang->queue;
    return MST_SYM_NONE;
}

void mst_publish_native(const struct mst_adapters *a, struct mst_gang_member *m)
{
    m->protection = NULL;
    const struct mst_adapted_pod pod = { .group = m->refs[0].gang->name,
                                         .priority = m->priority,
                                         .never_preempts = m->never_preempts,
                                         .queue = queue_of(m) };
    a->o.sink.pod(a->o.sink.ctx, m->id, &pod);
}

/* No group has this name, so its members are held. */
static struct mst_str aside_name(const struct publishing *p)
{
    return qualified(p, p->gang->root, MST_STR("followers"));
}

static void publish_member(struct publishing *p, struct mst_gang_member *m)
{
    const bool alone = m->initializer || (m->gated && !p->a->o.for_display);
    struct mst_adapted_pod pod = { .priority = p->has_class ? p->common.priority : m->priority,
                                   .never_preempts = m->never_preempts,
                                   .non_preemptible = m->marked };
    if (m->set_aside) {
        pod.group = aside_name(p);
    } else if (m->detached) {
        pod.head_of = p->gang->root;
        pod.non_preemptible = p->marked[0];
    } else if (!alone && p->gang->state == MST_GANG_ACTIVE) {
        pod = p->common;
        pod.non_preemptible = m->marked || (!p->l->marks_minimum && takes_marked(p, m));
        pod.order = m->order;
        pod.group = p->names[m->part];
        mst_assert(pod.group.n);
    } else if (!alone && p->gang->state == MST_GANG_HELD) {
        pod.group = p->gang->root;
    } else if (!alone && counts_followers(p->l)) {
        pod.priority = p->common.priority;
    }
    if (!pod.group.n && m->refs[0].gang->adapter == MST_NATIVE) {
        mst_publish_native(p->a, m);
        return;
    }
    pod.never_preempts |= p->l->never_preempts;
    pod.queue = queue_of(m);
    const bool is_explicit = pod.non_preemptible || p->l->non_preemptible_from == INT64_MIN;
    m->protection = NULL;
    if (is_explicit || pod.priority >= p->l->non_preemptible_from)
        pod.non_preemptible = protect(p, m, is_explicit);
    p->a->o.sink.pod(p->a->o.sink.ctx, m->id, &pod);
}

static void withdraw_stale(const struct publishing *p)
{
    struct mst_foreign_gang *gang = p->gang;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < gang->published.n; i++) {
        struct mst_published *record = &gang->published.v[i];
        if (record->current) {
            record->current = false;
            gang->published.v[kept++] = *record;
            continue;
        }
        struct mst_object object;
        begin_object(p, qualified(p, gang->root, mst_buf_span(&record->part)), record->composite,
                     &object);
        p->a->o.sink.group(p->a->o.sink.ctx, &object, false);
        mst_buf_done(&record->part);
    }
    gang->published.n = kept;
}

static struct mst_str notes_with_hint(const struct mst_layout *l)
{
    const struct mst_str more[] = { l->hint,
                                    l->evidence
                                        ? mst_arena_printf(l->arena, MST_BY_EVIDENCE, l->evidence)
                                        : MST_STR_NONE };
    struct mst_str all = l->notes;
    for (size_t i = 0; i < MST_COUNT(more); i++)
        if (more[i].n)
            all = all.n ? mst_arena_printf(l->arena, "%.*s; %.*s", MST_ARG(all), MST_ARG(more[i]))
                        : more[i];
    return all;
}

static void list_branches(const struct publishing *p, struct mst_adapted_root *root)
{
    const struct mst_layout *l = p->l;
    root->branches.v = MST_NEW_N(l->arena, struct mst_adapted_branch, l->parts.n);
    for (uint32_t i = 1, next = 0; i < l->parts.n; i++) {
        const uint32_t first = next;
        while (next < l->expected.n && l->expected.v[next].part == i)
            next++;
        if (p->names[i].n)
            root->branches.v[root->branches.n++] = (struct mst_adapted_branch){
                p->names[i], l->parts.v[i].composite, l->parts.v[i].progress,
                next > first ? &l->expected.v[first] : NULL, next - first
            };
    }
}

void mst_gang_publish(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l,
                      bool visible)
{
    struct publishing p = {
        .a = a, .gang = gang, .l = l, .names = MST_NEW_N(l->arena, struct mst_str, l->parts.n)
    };
    const bool active = gang->state == MST_GANG_ACTIVE;
    p.marked = MST_NEW_N(l->arena, bool, l->parts.n);
    p.split = find_splits(l);
    find_priority(&p);
    for (uint32_t i = 0; i < l->parts.n && active && visible; i++)
        if (!l->parts.v[i].dropped)
            publish_part(&p, i);
    for (uint32_t i = 0; i < l->member_count; i++)
        if (owns(&p, l->members[i]))
            publish_member(&p, l->members[i]);
    withdraw_stale(&p);
    gang->hints = l->hints;
    gang->hints.by_evidence = l->evidence != NULL;
    gang->hints.guesses_quota &= !l->notes.n && !l->evidence;
    struct mst_adapted_root root = {
        .ns = gang->ns,
        .name = gang->root,
        .composite = active && l->parts.v[0].composite,
        .hold = visible && !active ? l->hold : MST_STR_NONE,
        .unreadable = l->unreadable,
        .whole_below_min = active && l->disruption == MST_DISRUPT_NIL,
        .notes = notes_with_hint(l),
        .expected = { l->expected.v, active ? l->expected.n : 0 },
        .has_grant =
            l->expected.n || l->refusal.n || gang->carried[MST_CARRIED_PLACEHOLDERS].condition,
        .progress = l->progress,
        .release_after = mst_layout_annotation(l, MST_ANN_RELEASE_AFTER),
        .conditions = l->conditions,
        .lacks_head = l->lacks_head,
    };
    if (root.composite)
        list_branches(&p, &root);
    a->o.sink.root(a->o.sink.ctx, &root);
    if (l->aside.n)
        a->o.sink.root(a->o.sink.ctx, &(struct mst_adapted_root){ .ns = gang->ns,
                                                                  .name = aside_name(&p),
                                                                  .hold = l->aside });
}
