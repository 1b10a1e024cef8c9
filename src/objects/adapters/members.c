/*
 * members.c - which gangs a pod names, and the copy of its metadata that layouts read.
 *
 * Cost: a pod without gang markers costs one pass over the keys of its labels and annotations.
 */
#include "adapters/ranks.h"

static bool starts_with(struct mst_str key, const char *prefix)
{
    return prefix && key.n && key.p[0] == prefix[0] && mst_str_has_prefix(key, prefix);
}

/* Bit i: adapter i reads the annotation. */
static uint32_t readers_of(struct mst_str key)
{
    uint32_t readers = 0;
    for (uint32_t i = 0; i < MST_ADAPTER_OWNER; i++) {
        const struct mst_adapter *adapter = mst_adapter_list[i];
        if (starts_with(key, adapter->annotation) || starts_with(key, adapter->reads[0]) ||
            starts_with(key, adapter->reads[1]) || starts_with(key, adapter->reads[2]))
            readers |= 1u << i;
    }
    return readers;
}

bool mst_adapters_read(struct mst_str annotation)
{
    return readers_of(annotation) || starts_with(annotation, "scheduling.muster/") ||
           starts_with(annotation, MST_ANN_KUEUE_PODSET) ||
           mst_str_is(annotation, MST_ANN_JOBSET_EXCLUSIVE) ||
           mst_str_is(annotation, MST_ANN_JOBSET_SELECTOR) ||
           mst_str_is(annotation, MST_ANN_LWS_EXCLUSIVE) ||
           mst_str_is(annotation, MST_ANN_LWS_SIZE);
}

/* Bit i: table[i] is `sym`. */
static uint32_t matches(const mst_sym table[MST_ADAPTER_COUNT], mst_sym sym)
{
    uint32_t bits = 0;
    for (uint32_t i = 0; i < MST_ADAPTER_OWNER; i++)
        bits |= (uint32_t)(table[i] == sym) << i;
    return sym == MST_SYM_NONE ? 0 : bits;
}

static uint32_t candidates_of(const struct mst_adapters *a, const struct mst_meta *meta,
                              const struct mst_owner_link *link, uint32_t by_scheduler)
{
    uint32_t bits = by_scheduler;
    for (uint32_t i = 0; i < meta->labels.n; i++)
        bits |= matches(a->labels, meta->labels.v[i].key);
    bits |= (bits >> MST_TWO_LABELS & 1) << MST_COSCHEDULING; /* Both read the gang's name. */
    for (uint32_t i = 0; i < meta->annotations.n; i++)
        bits |= readers_of(meta->annotations.v[i].key);
    if (link->kind != MST_KIND_UNKNOWN)
        bits |= 1u << MST_ADAPTER_OWNER;
    if (bits && meta->annotations.n &&
        mst_str_is(mst_meta_annotation(meta, MST_ANN_IGNORE_GROUP), "true"))
        return 0;
    return bits;
}

/* ---- copies ---- */

static void read_origin(const struct mst_adapters *a, const struct mst_meta *meta,
                        struct mst_gang_member *m)
{
    for (uint32_t i = 0; i < meta->labels.n; i++) {
        const struct mst_label label = meta->labels.v[i];
        if (label.key != a->jobset_role)
            continue;
        m->initializer = mst_is_initializer(mst_sym_str(a->o.syms, label.value));
    }
    m->owner = mst_pod_run(a->o.syms, meta);
}

/* One block: the member, its annotations, its labels, then text. */
static struct mst_gang_member *member_new(const struct mst_adapters *a, const struct mst_meta *meta,
                                          const struct mst_owner_link *link)
{
    const size_t label_bytes = meta->labels.n * sizeof(struct mst_label);
    size_t bytes = label_bytes + meta->name.n + meta->uid.n + link->name.n + link->uid.n, kept = 0;
    for (uint32_t i = 0; i < meta->annotations.n; i++) {
        if (!mst_adapters_read(meta->annotations.v[i].key))
            continue;
        kept++;
        bytes += meta->annotations.v[i].key.n + meta->annotations.v[i].value.n;
    }
    struct mst_gang_member *m =
        mst_calloc(1, sizeof(*m) + kept * sizeof(struct mst_annotation) + bytes);
    m->meta.annotations.v = (void *)(m + 1);
    m->meta.labels = (mst_labels){ (void *)(m->meta.annotations.v + kept), meta->labels.n };
    char *at = (char *)m->meta.labels.v;
    (void)mst_append_text(&at, (struct mst_str){ (const char *)meta->labels.v, label_bytes });
    m->meta.name = mst_append_text(&at, meta->name);
    m->meta.uid = mst_append_text(&at, meta->uid);
    m->workload = *link; /* its role and replica are the values of labels */
    m->workload.name = mst_append_text(&at, link->name);
    m->workload.uid = mst_append_text(&at, link->uid);
    m->meta.namespace_ = meta->namespace_;
    m->meta.created = meta->created;
    for (uint32_t i = 0; m->meta.annotations.n < kept; i++) {
        if (!mst_adapters_read(meta->annotations.v[i].key))
            continue;
        struct mst_annotation *to = &m->meta.annotations.v[m->meta.annotations.n++];
        to->key = mst_append_text(&at, meta->annotations.v[i].key);
        to->value = mst_append_text(&at, meta->annotations.v[i].value);
    }
    read_origin(a, meta, m);
    m->rank = mst_member_rank_of(a->o.syms, m);
    return m;
}

static bool same_metadata(const struct mst_meta *kept, const struct mst_meta *meta)
{
    if (kept->labels.n != meta->labels.n ||
        (meta->labels.n &&
         memcmp(kept->labels.v, meta->labels.v, meta->labels.n * sizeof(struct mst_label)) != 0))
        return false;
    uint32_t n = 0;
    for (uint32_t i = 0; i < meta->annotations.n; i++) {
        const struct mst_annotation *given = &meta->annotations.v[i];
        if (n < kept->annotations.n && mst_str_eq(kept->annotations.v[n].key, given->key) &&
            mst_str_eq(kept->annotations.v[n].value, given->value))
            n++;
        else if (mst_adapters_read(given->key))
            return false;
    }
    return n == kept->annotations.n;
}

/* ---- membership ---- */

static void add_ref(struct mst_adapters *a, struct mst_gang_member *m,
                    struct mst_foreign_gang *gang)
{
    m->refs[m->ref_count].gang = gang;
    m->refs[m->ref_count++].index = gang->members.n;
    mst_vec_push(&gang->members, m);
    mst_gang_touch(a, gang);
}

/* The native group of a Job's pod may be the basic one that the controller gives to every Job. */
static bool declares_group(const struct mst_gang_member *m)
{
    return m->ref_count > (uint32_t)(m->ref_count && m->refs[0].gang->adapter == MST_NATIVE &&
                                     m->workload.kind == MST_KIND_JOB);
}

static void join(struct mst_adapters *a, struct mst_gang_member *m, uint32_t adapters)
{
    for (; adapters && m->ref_count < MST_GANG_REFS_MAX; adapters &= adapters - 1) {
        const uint32_t i = (uint32_t)__builtin_ctz(adapters);
        if (i == MST_ADAPTER_OWNER) {
            /* A declared group wins, and the pods of other schedulers are not ours to group. */
            if (!declares_group(m) && (!m->settings || mst_gang_member_is_ours(m)) &&
                !mst_member_declines_adoption(a, m) &&
                (!m->succeeded || mst_owner_counts_successes(a, m)))
                add_ref(a, m, mst_owner_gang(a, m));
            continue;
        }
        const struct mst_adapter *adapter = mst_adapter_list[i];
        const struct mst_str name = adapter->gang_of ? adapter->gang_of(a->o.syms, m, &a->scratch)
                                    : adapter->label
                                        ? mst_member_label(a->o.syms, m, adapter->label)
                                        : mst_meta_annotation(&m->meta, adapter->annotation);
        if (name.n)
            add_ref(a, m, mst_gang_of(a, i, m->meta.namespace_, name));
    }
    if (a->scratch.bytes)
        mst_arena_reset(&a->scratch);
}

void mst_gang_member_free(struct mst_gang_member *m)
{
    for (int type = 0; m && type < MST_CARRIED_COUNT; type++)
        mst_free(m->carried[type]);
    if (m && m->leader)
        mst_free(m->leader);
    mst_free(m);
}

static void leave_gangs(struct mst_adapters *a, struct mst_gang_member *m)
{
    for (uint32_t i = 0; i < m->ref_count; i++) {
        struct mst_foreign_gang *gang = m->refs[i].gang;
        const uint32_t index = m->refs[i].index;
        mst_assert(gang->members.v[index] == m);
        struct mst_gang_member *last = gang->members.v[--gang->members.n];
        gang->members.v[index] = last;
        for (uint32_t k = 0; k < last->ref_count; k++)
            if (last->refs[k].gang == gang)
                last->refs[k].index = index;
        mst_gang_touch(a, gang);
    }
    m->ref_count = 0;
}

static void member_free(struct mst_adapters *a, struct mst_gang_member *m)
{
    leave_gangs(a, m);
    mst_gang_member_free(m);
}

void mst_member_move(struct mst_adapters *a, struct mst_gang_member *m, struct mst_foreign_gang *to)
{
    mst_assert(m->ref_count == 1 && m->refs[0].gang->owner && to->owner);
    leave_gangs(a, m);
    add_ref(a, m, to);
}

bool mst_adapters_has_pod(const struct mst_adapters *a, uint32_t id)
{
    return id < a->pods.n && a->pods.v[id];
}

const char *mst_adapters_protection(const struct mst_adapters *a, uint32_t id)
{
    return mst_adapters_has_pod(a, id) ? a->pods.v[id]->protection : NULL;
}

void mst_adapters_pod_remove(struct mst_adapters *a, uint32_t id)
{
    mst_owner_remove_outsider(a, id);
    if (!mst_adapters_has_pod(a, id))
        return;
    member_free(a, a->pods.v[id]);
    a->pods.v[id] = NULL;
}

void mst_adapters_pod_lost(struct mst_adapters *a, uint32_t id, bool lost)
{
    struct mst_gang_member *m = mst_adapters_has_pod(a, id) ? a->pods.v[id] : NULL;
    if (!m || m->lost == lost)
        return;
    m->lost = lost;
    for (uint32_t i = 0; i < m->ref_count; i++)
        mst_gang_touch(a, m->refs[i].gang);
}

/* The message of an unschedulable pod that has no nomination; else an absent span. */
static struct mst_str failure_of(const struct mst_pod *pod)
{
    if (pod->spec.node_name != MST_SYM_NONE || pod->status.nominated_node_name != MST_SYM_NONE)
        return MST_STR_NONE;
    for (uint32_t i = 0; i < pod->status.conditions.n; i++) {
        const struct mst_condition *c = &pod->status.conditions.v[i];
        if (mst_str_is(c->type, "PodScheduled") && mst_str_is(c->reason, "Unschedulable"))
            return c->message.n ? c->message : MST_STR("");
    }
    return MST_STR_NONE;
}

static void take_state(struct mst_adapters *a, struct mst_gang_member *m, const struct mst_pod *pod)
{
    const bool gated = pod->spec.scheduling_gates.n > 0;
    const bool bound = pod->spec.node_name != MST_SYM_NONE;
    const struct mst_str failure = failure_of(pod);
    const bool running = pod->status.phase == a->running, unschedulable = failure.p != NULL;
    const bool inherits = mst_carrier_read(m, &pod->status.conditions) && !a->leading;
    for (uint32_t i = 0; i < m->ref_count; i++)
        if (inherits || m->gated != gated || m->deleting != pod->meta.deleted.set ||
            (m->bound != bound && m->refs[i].gang->uses_bindings) ||
            mst_phase_follows(m->refs[i].gang, m->running != running,
                              m->unschedulable != unschedulable))
            mst_gang_touch(a, m->refs[i].gang);
    m->gated = gated;
    m->bound = bound;
    m->node = pod->spec.node_name;
    m->running = running;
    m->awaits_name =
        failure.n && memmem(failure.p, failure.n, MST_HOLD_FOR_NAME, strlen(MST_HOLD_FOR_NAME));
    m->unschedulable = unschedulable;
    m->deleting = pod->meta.deleted.set;
    m->priority = (int32_t)pod->spec.priority.value;
    m->priority_class = pod->spec.priority_class_name.n
                            ? mst_sym_of(a->o.syms, pod->spec.priority_class_name)
                            : MST_SYM_NONE;
    m->never_preempts = pod->spec.preemption_policy == a->never;
    m->scheduler = pod->spec.scheduler_name;
}

/* NULL if the pod names no gang. */
static struct mst_gang_member *add_pod(struct mst_adapters *a, uint32_t id,
                                       const struct mst_pod *pod,
                                       const struct mst_adapter_settings *settings)
{
    const uint32_t first = matches(a->schedulers, pod->spec.scheduler_name);
    const struct mst_owner_link link = pod->meta.owners.n
                                           ? mst_owner_link_of(a->o.syms, &pod->meta)
                                           : (struct mst_owner_link){ .kind = MST_KIND_UNKNOWN };
    uint32_t all =
        candidates_of(a, &pod->meta, &link, first) & ~(settings ? settings->disabled : 0);
    /* It had no inferred gang while it was pending, so its binding must not make a partial one. */
    const bool foreign =
        (all & first) && (all >> MST_ADAPTER_OWNER & 1) &&
        mst_scheduler_groups_pods(mst_sym_str(a->o.syms, pod->spec.scheduler_name));
    if (foreign)
        all &= ~(1u << MST_ADAPTER_OWNER);
    const bool native = pod->spec.group_name.n > 0;
    const bool lends = native && (mst_meta_annotation(&pod->meta, MST_ANN_TOPOLOGY_KEY).n ||
                                  mst_pod_needs_zone(a->o.syms, pod));
    if (!all && !lends)
        return NULL;
    struct mst_gang_member *m = member_new(a, &pod->meta, &link);
    m->settings = settings;
    m->shared_device = mst_koordinator_device(a->o.syms, pod);
    m->has_claims = pod->spec.claims.n > 0;
    m->ray_head = link.kind == MST_KIND_RAY_CLUSTER &&
                  mst_str_is(mst_member_label(a->o.syms, m, "ray.io/node-type"), "head");
    mst_member_read_accelerators(a->o.syms, pod, m);
    take_state(a, m, pod);
    if (native)
        add_ref(a, m, mst_gang_of(a, MST_NATIVE, pod->meta.namespace_, pod->spec.group_name));
    if (all & first)
        join(a, m, first);
    join(a, m, all & ~first);
    if (foreign)
        mst_owner_add_outsider(a, id, m);
    if (m->ref_count > (uint32_t)native || lends)
        return m;
    if ((all >> MST_ADAPTER_OWNER & 1) && !declares_group(m) && !m->deleting)
        mst_owner_add_outsider(a, id, m);
    member_free(a, m);
    return NULL;
}

struct mst_str mst_adapters_pod_set(struct mst_adapters *a, uint32_t id, const struct mst_pod *pod,
                                    const struct mst_adapter_settings *settings)
{
    struct mst_gang_member *old = id < a->pods.n ? a->pods.v[id] : NULL, *m = old;
    if (old && same_metadata(&old->meta, &pod->meta)) {
        take_state(a, old, pod);
    } else {
        mst_owner_remove_outsider(a, id);
        m = add_pod(a, id, pod, settings);
        for (int type = 0; old && m && type < MST_CARRIED_COUNT; type++)
            if (old->carried[type] && !m->carried[type])
                (void)mst_carrier_read(m, &(mst_conditions){ old->carried[type], 1 });
        if (old && m)
            m->followers = old->followers;
        if (old && !m)
            a->o.sink.pod(a->o.sink.ctx, id,
                          &(struct mst_adapted_pod){ .group = pod->spec.group_name,
                                                     .priority = old->priority,
                                                     .never_preempts = old->never_preempts });
        if (old) {
            member_free(a, old);
            a->pods.v[id] = NULL;
        }
    }
    if (!m)
        return MST_STR_NONE;
    while (a->pods.n <= id)
        mst_vec_push(&a->pods, NULL);
    a->pods.v[id] = m;
    m->id = id;
    const struct mst_foreign_gang *gang = mst_gang_owning(m);
    return m->gated || pod->spec.group_name.n || gang->dormant ? MST_STR_NONE : gang->root;
}

static struct mst_str root_of(struct mst_adapters *a, const struct mst_meta *pod, bool past)
{
    const struct mst_owner_link link = mst_owner_link_of(a->o.syms, pod);
    const uint32_t adapters = candidates_of(a, pod, &link, 0);
    struct mst_str root = MST_STR_NONE;
    if (!adapters)
        return root;
    struct mst_gang_member *m = member_new(a, pod, &link);
    m->succeeded = m->bound = true;
    join(a, m, adapters);
    for (uint32_t i = 0; i < m->ref_count && !m->initializer && !root.n; i++)
        if (past ? !m->refs[i].gang->dormant : m->refs[i].gang->published.n > 0)
            root = m->refs[i].gang->root;
    member_free(a, m);
    return root;
}

struct mst_str mst_adapters_root_of(struct mst_adapters *a, const struct mst_meta *pod)
{
    return root_of(a, pod, false);
}

struct mst_str mst_adapters_past_root_of(struct mst_adapters *a, const struct mst_meta *pod)
{
    return root_of(a, pod, true);
}

void mst_adapters_succeeded(struct mst_adapters *a, const struct mst_object *object, bool exists)
{
    const struct mst_meta *meta = &object->u.meta;
    if (exists && object->kind == MST_KIND_POD)
        exists =
            mst_member_classify(mst_pod_facts(a->o.syms, &object->u.pod)) == MST_STATE_SUCCEEDED;
    /* A pod that exits with 0 on SIGTERM has not done its work. */
    const bool counts = exists && !meta->deleted.set;
    const struct mst_owner_link link =
        counts ? mst_owner_link_of(a->o.syms, meta) : (struct mst_owner_link){ 0 };
    const uint32_t adapters = counts ? candidates_of(a, meta, &link, 0) : 0;
    if (!adapters && !mst_map_count(&a->succeeded))
        return;
    MST_AUTO(mst_buf) key = { 0 };
    uint64_t old;
    mst_buf_char(&key, (char)object->kind);
    mst_buf_add(&key, &meta->namespace_, sizeof(meta->namespace_));
    mst_buf_str(&key, meta->name);
    if (mst_map_get(&a->succeeded, mst_buf_span(&key), &old)) {
        member_free(a, (struct mst_gang_member *)(uintptr_t)old);
        mst_map_delete(&a->succeeded, mst_buf_span(&key));
    }
    if (!adapters)
        return;
    struct mst_gang_member *m = member_new(a, meta, &link);
    m->succeeded = m->bound = true;
    join(a, m, adapters);
    if (m->ref_count)
        mst_map_set(&a->succeeded, mst_buf_span(&key), (uintptr_t)m);
    else
        mst_gang_member_free(m);
}
