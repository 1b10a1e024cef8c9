/*
 * store.c - gangs by name, their objects, and the reports that wait to be sent.
 */
#include "adapters/store_internal.h"
#include "teams/tree.h"

static struct mst_foreign_gang *gang_at(uint64_t value)
{
    return (struct mst_foreign_gang *)(uintptr_t)value;
}

struct mst_adapters *mst_adapters_new(const struct mst_adapters_options *options)
{
    struct mst_adapters *a = mst_calloc(1, sizeof(*a));
    a->o = *options;
    a->wake_ns = INT64_MAX;
    for (uint32_t i = 0; i < MST_ADAPTER_COUNT; i++) {
        a->labels[i] = mst_sym_of(a->o.syms, mst_str_of(mst_adapter_list[i]->label));
        a->schedulers[i] = mst_sym_of(a->o.syms, mst_str_of(mst_adapter_list[i]->scheduler));
    }
    a->jobset_role = mst_sym_of_text(a->o.syms, "jobset.sigs.k8s.io/replicatedjob-name");
    a->never = mst_sym_of_text(a->o.syms, "Never");
    a->running = mst_sym_of_text(a->o.syms, "Running");
    return a;
}

static void release(struct mst_foreign_gang *gang)
{
    for (uint32_t i = 0; i < gang->published.n; i++)
        mst_buf_done(&gang->published.v[i].part);
    mst_vec_done(&gang->published);
    mst_vec_done(&gang->members);
    mst_buf_done(&gang->object);
    mst_buf_done(&gang->uid);
    mst_buf_done(&gang->note);
    mst_buf_done(&gang->grant.refusal);
    for (int type = 0; type < MST_CARRIED_COUNT; type++)
        mst_free(gang->carried[type].condition);
    mst_free(gang);
}

void mst_adapters_free(struct mst_adapters *a)
{
    const struct mst_map_entry *e;
    if (!a)
        return;
    for (uint32_t i = 0; mst_map_next(&a->gangs, &i, &e);)
        release(gang_at(e->value));
    for (uint32_t i = 0; mst_map_next(&a->succeeded, &i, &e);)
        mst_free((void *)(uintptr_t)e->value);
    for (uint32_t i = 0; i < a->pods.n; i++)
        mst_gang_member_free(a->pods.v[i]);
    mst_vec_done(&a->pods);
    mst_vec_done(&a->dirty);
    mst_map_done(&a->succeeded);
    mst_map_done(&a->failed);
    mst_map_done(&a->efa_zones);
    mst_map_done(&a->gangs);
    mst_map_done(&a->timed);
    mst_map_done(&a->ranked_gangs);
    mst_map_done(&a->pending_heads);
    mst_map_done(&a->unreported);
    mst_map_done(&a->classes);
    mst_map_done(&a->default_classes);
    mst_owners_done(a);
    mst_map_done(&a->pod_sets);
    mst_map_done(&a->grants.gangs);
    mst_map_done(&a->grants.weights);
    mst_map_done(&a->grants.changed);
    mst_network_done(&a->network);
    mst_buf_done(&a->key);
    mst_arena_done(&a->scratch);
    mst_free(a);
}

/* ---- gangs ---- */

static void begin_key(struct mst_adapters *a, mst_sym ns, struct mst_str system)
{
    a->key.n = 0;
    mst_buf_str(&a->key, mst_sym_str(a->o.syms, ns));
    mst_buf_char(&a->key, '/');
    mst_buf_str(&a->key, system);
    mst_buf_char(&a->key, ':');
}

struct mst_foreign_gang *mst_gang_of(struct mst_adapters *a, uint32_t adapter, mst_sym ns,
                                     struct mst_str name)
{
    struct mst_foreign_gang *gang = a->recent;
    if (gang && gang->adapter == adapter && gang->ns == ns && mst_str_eq(gang->name, name))
        return gang;
    const struct mst_str system =
        mst_str_of(adapter == MST_NATIVE ? "native" : mst_adapter_name(adapter));
    begin_key(a, ns, system);
    const size_t name_at = a->key.n, root_at = name_at - system.n - 1;
    for (size_t i = 0; i < name.n; i++) { /* an annotation may hold our separators */
        const unsigned char c = (unsigned char)name.p[i];
        if (c == ':' || c == '/' || c == '%' || c <= ' ')
            mst_buf_printf(&a->key, "%%%02X", c);
        else
            mst_buf_char(&a->key, name.p[i]);
    }
    uint64_t found;
    if (mst_map_get(&a->gangs, mst_buf_span(&a->key), &found)) {
        gang = gang_at(found);
    } else {
        gang = mst_calloc(1, sizeof(*gang) + a->key.n + 1);
        gang->adapter = adapter;
        gang->ns = ns;
        gang->key = (struct mst_str){ memcpy(gang->text, a->key.p, a->key.n), a->key.n };
        gang->root = (struct mst_str){ gang->text + root_at, a->key.n - root_at };
        gang->name = (struct mst_str){ gang->text + name_at, a->key.n - name_at };
        gang->seen_ns = gang->short_since_ns = gang->wake_ns = INT64_MAX;
        mst_map_set(&a->gangs, gang->key, (uintptr_t)gang);
        mst_gang_touch(a, gang);
    }
    a->recent = gang->name.n == name.n ? gang : NULL;
    return gang;
}

struct mst_foreign_gang *mst_gang_named(struct mst_adapters *a, mst_sym ns, struct mst_str group)
{
    uint64_t found;
    begin_key(a, ns, mst_next_item(&group, ':'));
    mst_buf_str(&a->key, mst_next_item(&group, ':'));
    return mst_map_get(&a->gangs, mst_buf_span(&a->key), &found) ? gang_at(found) : NULL;
}

void mst_gang_touch(struct mst_adapters *a, struct mst_foreign_gang *gang)
{
    if (!gang->dirty)
        mst_vec_push(&a->dirty, gang);
    gang->dirty = true;
}

void mst_gang_free(struct mst_adapters *a, struct mst_foreign_gang *gang)
{
    mst_assert(!gang->members.n && !gang->published.n && !gang->dirty && !gang->grant.trust);
    if (gang->owner)
        mst_owner_leave(a, gang);
    mst_map_delete(&a->gangs, gang->key);
    mst_map_delete(&a->timed, gang->key);
    if (gang->ranks.workload)
        mst_map_delete(&a->ranked_gangs, gang->key);
    mst_map_delete(&a->pending_heads, gang->key);
    mst_map_delete(&a->unreported, gang->key);
    a->recent = NULL;
    release(gang);
}

/* ---- objects ---- */

void mst_gangs_touch_all(struct mst_adapters *a)
{
    const struct mst_map_entry *e;
    for (uint32_t i = 0; mst_map_next(&a->gangs, &i, &e);) {
        gang_at(e->value)->dormant = false;
        mst_gang_touch(a, gang_at(e->value));
    }
}

void mst_write_annotations(const struct mst_meta *meta, struct mst_json_writer *w)
{
    mst_jw_put_object(w, "annotations");
    for (uint32_t i = 0; i < meta->annotations.n; i++) {
        if (!mst_adapters_read(meta->annotations.v[i].key))
            continue;
        mst_jw_key_str(w, meta->annotations.v[i].key);
        mst_jw_str(w, meta->annotations.v[i].value);
    }
    mst_jw_object_end(w);
}

static void write_object(const struct mst_adapters *a, const struct mst_foreign_group *group,
                         struct mst_buf *out)
{
    const mst_sym queue =
        a->o.team_queues
            ? mst_labels_get(group->meta.labels, mst_sym_find(a->o.syms, MST_STR(MST_LABEL_QUEUE)))
            : MST_SYM_NONE;
    struct mst_json_writer w = { .out = out };
    mst_jw_object_begin(&w);
    if (group->spec) {
        mst_jw_key(&w, "spec");
        mst_jw_value(&w, group->spec);
    }
    if (queue != MST_SYM_NONE)
        mst_jw_put_str(&w, "queueLabel", mst_sym_str(a->o.syms, queue));
    mst_write_annotations(&group->meta, &w);
    mst_jw_object_end(&w);
}

static void set_group(struct mst_adapters *a, uint32_t adapter,
                      const struct mst_foreign_group *group, bool exists)
{
    struct mst_foreign_gang *gang =
        mst_gang_of(a, adapter, group->meta.namespace_, group->meta.name);
    const bool same = gang->object.n && mst_str_eq(mst_buf_span(&gang->uid), group->meta.uid);
    mst_gang_touch(a, gang);
    if (adapter == MST_COSCHEDULING) /* The gang of two labels may yield to this object. */
        for (uint32_t i = 0; i < gang->members.n; i++)
            for (uint32_t k = 0; k < gang->members.v[i]->ref_count; k++)
                mst_gang_touch(a, gang->members.v[i]->refs[k].gang);
    gang->object.n = gang->uid.n = 0;
    gang->new_phase &= exists && same;
    gang->new_condition &= gang->new_phase;
    if (!exists)
        return;
    write_object(a, group, &gang->object);
    mst_buf_str(&gang->uid, group->meta.uid);
    gang->created = group->meta.created;
    gang->has_owner = group->meta.owners.n > 0;
    mst_phase_observe(a, gang, group, same);
}

static void set_native(struct mst_adapters *a, const struct mst_pod_group *group, bool exists)
{
    const struct mst_group_spec *spec = &group->spec;
    const bool plain = exists && spec->policy == MST_POLICY_BASIC && !spec->topology_keys.n &&
                       !spec->claims.n && !spec->parent.n && spec->disruption != MST_DISRUPT_ALL &&
                       !mst_meta_annotation(&group->meta, MST_ANN_TOPOLOGY_KEY).n;
    if (!plain && !mst_map_count(&a->gangs))
        return;
    struct mst_foreign_gang *gang =
        mst_gang_of(a, MST_NATIVE, group->meta.namespace_, group->meta.name);
    gang->yields = plain;
    mst_gang_touch(a, gang);
}

static void set_class(struct mst_adapters *a, const struct mst_priority_class *class, bool exists)
{
    const uint64_t rights =
        (uint64_t)(uint32_t) class->value << 1 | (class->preemption_policy == a->never);
    if (exists)
        mst_map_set(&a->classes, class->meta.name, rights);
    else
        mst_map_delete(&a->classes, class->meta.name);
    if (exists && class->global_default)
        mst_map_set(&a->default_classes, class->meta.name, rights);
    else
        mst_map_delete(&a->default_classes, class->meta.name);
    mst_gangs_touch_all(a);
}

static void set_availability(struct mst_adapters *a, const struct mst_object *report, bool exists)
{
    if (mst_apis_take(&a->apis, report, exists))
        mst_gangs_touch_all(a);
}

void mst_adapters_object(struct mst_adapters *a, const struct mst_object *object, bool exists)
{
    if (object->kind == MST_KIND_POD || object->kind == MST_KIND_RESOURCE_QUOTA)
        mst_grants_changed(a, object->u.meta.namespace_);
    if (object->kind == MST_KIND_POD || object->kind == MST_KIND_FAILED_POD)
        mst_phase_failed_pod(a, object, exists);
    if (object->kind == MST_KIND_POD || object->kind == MST_KIND_SUCCEEDED_POD)
        mst_adapters_succeeded(a, object, exists);
    else if (object->kind == MST_KIND_POD_GROUP)
        set_native(a, &object->u.group, exists);
    else if (object->kind == MST_KIND_PRIORITY_CLASS)
        set_class(a, &object->u.priority_class, exists);
    else if (object->kind == MST_KIND_API_AVAILABILITY)
        set_availability(a, object, exists);
    else if (object->kind == MST_KIND_HYPER_NODE || object->kind == MST_KIND_NETWORK_TOPOLOGY)
        mst_network_object(&a->network, object, exists);
    else if (object->kind == MST_KIND_KUEUE_WORKLOAD)
        mst_kueue_workload(a, &object->u.foreign, exists);
    else if (mst_kind_is_owner(object->kind))
        mst_owner_object(a, object, exists);
    else if (mst_kind_info(object->kind)->fetch == MST_FETCH_ADAPTER)
        for (uint32_t i = 0; i < MST_ADAPTER_COUNT; i++)
            if (mst_adapter_kind(i) == object->kind)
                set_group(a, i, &object->u.foreign, exists);
}

mst_labels mst_adapters_node_labels(struct mst_adapters *a, struct mst_str node, mst_labels labels,
                                    struct mst_arena *arena)
{
    mst_confine_see_node(a, labels);
    return mst_network_labels(&a->network, a->o.syms, node, labels, arena);
}

/* ---- reports ---- */

void mst_adapters_yield(struct mst_adapters *a, uint32_t adapter, int64_t now_ns, int64_t until_ns)
{
    mst_assert(adapter < MST_ADAPTER_COUNT);
    if (a->yields_until_ns[adapter] <= now_ns)
        mst_gangs_touch_all(a);
    a->yields_until_ns[adapter] = until_ns;
}

uint32_t mst_adapters_take_needs(struct mst_adapters *a)
{
    const uint32_t needs = a->needs;
    a->needs = 0;
    return needs;
}

static bool target_of(const struct mst_foreign_gang *gang, struct mst_gang_target *out)
{
    if (gang->adapter == MST_NATIVE)
        return false;
    const struct mst_adapter *adapter = mst_adapter_list[gang->adapter];
    *out =
        (struct mst_gang_target){ adapter->kind, gang->ns,    gang->name, mst_buf_span(&gang->uid),
                                  NULL,          gang->counts };
    if (gang->object.n && gang->writes_phase)
        out->phase = mst_phase_name(gang->phase);
    for (uint32_t i = 0; i < gang->members.n && !gang->object.n; i++) {
        const struct mst_gang_member *m = gang->members.v[i];
        if (m->succeeded)
            continue;
        *out = (struct mst_gang_target){
            .kind = MST_KIND_POD, .ns = gang->ns, .name = m->meta.name, .uid = m->meta.uid
        };
        if (!m->deleting)
            break;
    }
    return gang->object.n || out->kind == MST_KIND_POD;
}

bool mst_adapters_target(struct mst_adapters *a, mst_sym ns, struct mst_str group,
                         struct mst_gang_target *out)
{
    const struct mst_foreign_gang *gang = mst_gang_named(a, ns, group);
    if (!gang || !target_of(gang, out))
        return false;
    if (group.n != gang->root.n)
        out->phase = NULL; /* only the root has a status */
    return true;
}

bool mst_adapters_next_report(struct mst_adapters *a, struct mst_gang_report *out)
{
    const struct mst_map_entry *e;
    a->leading = true;
    if (!mst_map_count(&a->unreported))
        return false;
    while (mst_map_next(&a->unreported, &a->report_at, &e)) {
        struct mst_foreign_gang *gang = gang_at(e->value);
        *out = (struct mst_gang_report){ .new_phase = gang->new_phase,
                                         .new_condition = gang->new_condition,
                                         .reason = gang->reason,
                                         .note = mst_buf_span(&gang->note) };
        gang->new_phase = gang->new_condition = false;
        gang->reason = NULL;
        mst_carrier_report(gang, out);
        if (target_of(gang, &out->target))
            return true;
    }
    mst_map_clear(&a->unreported);
    a->report_at = 0;
    return false;
}
