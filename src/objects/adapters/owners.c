/*
 * owners.c - the workload objects that the adapters know, and which gang each pod joins.
 *
 * A gang is named KIND-NAME, with +INDEX for a replica, +ROLE for a role that starts later, and
 * +ROLE+INDEX for a Job with exclusive topology, unless it is the leaf ROLE+INDEX of a tree.
 *
 * Owns:       per workload the result of mst_infer, its UID and the annotations that adapters read.
 *             Of an ordinary object of an optional kind, which is no gang, only a hash of the UID.
 * Invariants: a record lives while a gang points to it, or its object exists and is not ordinary.
 *             A dormant gang is idle, and has published nothing.
 */
#include <ctype.h>

#include "adapters/owners_internal.h"
#include "adapters/ranks.h"
#include "adapters/undeclared.h"
#include "api/installation.h"
#include "api/operator_labels.h"

const struct mst_adapter mst_adapter_owner = { .name = "owner" };

/* ---- records ---- */

static struct mst_known_owner *record_of(struct mst_adapters *a, mst_kind kind, mst_sym ns,
                                         struct mst_str name)
{
    uint64_t found;
    a->key.n = 0;
    mst_buf_str(&a->key, mst_sym_str(a->o.syms, ns));
    mst_buf_char(&a->key, '/');
    const size_t name_at = a->key.n;
    for (const char *c = mst_kind_info(kind)->name; *c; c++)
        mst_buf_char(&a->key, (char)tolower((unsigned char)*c));
    mst_buf_char(&a->key, '-');
    mst_buf_str(&a->key, name);
    if (mst_map_get(&a->owners, mst_buf_span(&a->key), &found))
        return (struct mst_known_owner *)(uintptr_t)found;
    struct mst_known_owner *owner = mst_calloc(1, sizeof(*owner) + a->key.n);
    owner->kind = kind;
    owner->key = (struct mst_str){ memcpy(owner->text, a->key.p, a->key.n), a->key.n };
    owner->name = (struct mst_str){ owner->text + name_at, a->key.n - name_at };
    mst_map_set(&a->owners, owner->key, (uintptr_t)owner);
    (void)mst_map_get(&a->ordinary, owner->key, &owner->ordinary);
    return owner;
}

static void drop_late_roles(struct mst_known_owner *owner)
{
    while (owner->late_roles.n) {
        struct mst_kept_role *role = &owner->late_roles.v[--owner->late_roles.n];
        mst_buf_done(&role->name);
        mst_buf_done(&role->leader);
        mst_buf_done(&role->templates);
    }
}

static void release(struct mst_known_owner *owner)
{
    drop_late_roles(owner);
    mst_vec_done(&owner->late_roles);
    mst_vec_done(&owner->gangs);
    mst_vec_done(&owner->roles);
    mst_map_done(&owner->later);
    mst_map_done(&owner->exclusive);
    mst_map_done(&owner->worker_groups);
    mst_map_done(&owner->outsiders);
    mst_buf_done(&owner->templates);
    mst_buf_done(&owner->uid);
    mst_buf_done(&owner->obstacle);
    mst_buf_done(&owner->invalid);
    mst_buf_done(&owner->json);
    mst_free(owner);
}

static void forget_if_unused(struct mst_adapters *a, struct mst_known_owner *owner)
{
    if (owner->version || owner->gangs.n || mst_map_count(&owner->outsiders))
        return;
    mst_map_delete(&a->owners, owner->key);
    release(owner);
}

struct mst_str mst_adapters_owner_uid(struct mst_adapters *a, mst_kind kind, mst_sym ns,
                                      struct mst_str name)
{
    struct mst_known_owner *owner = record_of(a, kind, ns, name);
    const struct mst_str uid = owner->version ? mst_buf_span(&owner->uid) : MST_STR("");
    forget_if_unused(a, owner);
    return uid;
}

void mst_owners_done(struct mst_adapters *a)
{
    const struct mst_map_entry *e;
    for (uint32_t i = 0; mst_map_next(&a->owners, &i, &e);)
        release((struct mst_known_owner *)(uintptr_t)e->value);
    mst_map_done(&a->owners);
    mst_map_done(&a->ordinary);
    mst_map_done(&a->serving);
    mst_map_done(&a->provisioned);
    mst_map_done(&a->ranked_jobs);
    mst_map_done(&a->outsiders);
    mst_undeclared_done(a);
}

/* ---- membership ---- */

/* A late role is in the gang of the role that it follows. */
static struct mst_str leading_role(const struct mst_known_owner *owner, struct mst_str role)
{
    for (uint32_t i = 0; i < owner->late_roles.n; i++)
        if (mst_str_eq(role, mst_buf_span(&owner->late_roles.v[i].name)))
            return mst_buf_span(&owner->late_roles.v[i].leader);
    return role;
}

bool mst_owner_is_edited(const struct mst_known_owner *owner)
{
    return owner->edited;
}

bool mst_owner_may_follow(const struct mst_known_owner *owner, const struct mst_gang_member *m)
{
    for (uint32_t i = 0; i < owner->late_roles.n; i++)
        if (mst_str_eq(m->workload.role, mst_buf_span(&owner->late_roles.v[i].leader)))
            return true;
    return !owner->version || !mst_str_eq(m->workload.uid, mst_buf_span(&owner->uid));
}

const struct mst_later_role *mst_owner_role_of(const struct mst_known_owner *owner,
                                               const struct mst_owner_link *link)
{
    uint64_t at;
    return link->role.n && (mst_map_get(&owner->exclusive, link->role, &at) ||
                            mst_map_get(&owner->later, leading_role(owner, link->role), &at))
               ? &owner->roles.v[at]
               : NULL;
}

bool mst_owner_is_exclusive(const struct mst_known_owner *owner, const struct mst_owner_link *link)
{
    return mst_map_count(&owner->exclusive) && link->role.n &&
           mst_map_has(&owner->exclusive, link->role);
}

bool mst_owner_is_in_tree(const struct mst_known_owner *owner, const struct mst_later_role *role)
{
    if (!owner->joins_jobs || (role && !role->jobs))
        return false;
    return (role && role->waits ? role->jobs : owner->jobs + (owner->min > 0)) > 1;
}

struct mst_str mst_owner_job_of(struct mst_adapters *a, const struct mst_gang_member *m)
{
    const struct mst_str index = mst_member_label(a->o.syms, m, MST_LABEL_JOBSET_INDEX);
    return mst_arena_printf(&a->scratch, "%.*s+%s", MST_ARG(m->workload.role),
                            index.n ? index.p : "");
}

static struct mst_str part_of(struct mst_adapters *a, const struct mst_known_owner *owner,
                              const struct mst_gang_member *m)
{
    const struct mst_owner_link *link = &m->workload;
    const struct mst_later_role *role = mst_owner_role_of(owner, link);
    if (!role)
        return link->replica;
    if (mst_owner_is_in_tree(owner, role))
        return role->waits ? link->role : MST_STR_NONE;
    return role->jobs ? mst_owner_job_of(a, m) : leading_role(owner, link->role);
}

static uint64_t uid_hash(struct mst_str uid)
{
    return mst_hash_text(uid) | 1;
}

bool mst_owner_needs_no_gang(const struct mst_adapters *a, const struct mst_foreign_gang *gang,
                             const struct mst_gang_member *m)
{
    const struct mst_known_owner *owner = gang->owner;
    if (!mst_kind_is_optional_owner(owner->kind) || owner->version)
        return false;
    if (m->bound || m->deleting || m->workload.role.n) /* An executor's driver has waited. */
        return true;
    if (a->apis.state[owner->kind] == MST_API_FORBIDDEN) /* an Event, but not for every CronJob */
        return gang->note.n || !gang->members.n || (m->ref_count && !m->refs[0].gang->owner) ||
               (gang->members.n == 1 && gang->members.v[0] == m);
    return !(a->apis.reported & MST_KIND_BIT(owner->kind)) ||
           owner->ordinary == uid_hash(m->workload.uid);
}

bool mst_owner_counts_successes(struct mst_adapters *a, const struct mst_gang_member *m)
{
    if (!mst_kind_is_optional_owner(m->workload.kind))
        return true;
    struct mst_known_owner *owner =
        record_of(a, m->workload.kind, m->meta.namespace_, m->workload.name);
    const bool counts = owner->version; /* else a Job's status has them */
    forget_if_unused(a, owner);
    return counts;
}

struct mst_foreign_gang *mst_owner_gang(struct mst_adapters *a, const struct mst_gang_member *m)
{
    const struct mst_owner_link *link = &m->workload;
    struct mst_known_owner *owner = record_of(a, link->kind, m->meta.namespace_, link->name);
    const struct mst_str part = part_of(a, owner, m);
    struct mst_foreign_gang *gang =
        mst_gang_of(a, MST_ADAPTER_OWNER, m->meta.namespace_,
                    part.n ? mst_arena_printf(&a->scratch, "%.*s+%.*s", MST_ARG(owner->name),
                                              MST_ARG(part))
                           : owner->name);
    if (!gang->owner) {
        gang->owner = owner;
        gang->owner_index = owner->gangs.n;
        gang->awaits_owner_ns = INT64_MAX;
        mst_vec_push(&owner->gangs, gang);
        if ((gang->dormant = mst_owner_needs_no_gang(a, gang, m)))
            gang->state = MST_GANG_IDLE;
    } else if (gang->dormant) {
        gang->dormant = mst_owner_needs_no_gang(a, gang, m);
    }
    mst_assert(gang->owner == owner);
    return gang;
}

void mst_owner_leave(struct mst_adapters *a, const struct mst_foreign_gang *gang)
{
    struct mst_known_owner *owner = gang->owner;
    struct mst_foreign_gang *last = owner->gangs.v[--owner->gangs.n];
    owner->gangs.v[gang->owner_index] = last;
    last->owner_index = gang->owner_index;
    forget_if_unused(a, owner);
}

/* Only the object tells which roles start later. */
static void regroup(struct mst_adapters *a, const struct mst_known_owner *owner)
{
    for (uint32_t i = 0; i < owner->gangs.n; i++) { /* may grow */
        struct mst_foreign_gang *gang = owner->gangs.v[i];
        gang->dormant = false;
        mst_gang_touch(a, gang);
        for (uint32_t k = gang->members.n; k-- > 0;) {
            struct mst_foreign_gang *to = mst_owner_gang(a, gang->members.v[k]);
            mst_gang_touch(a, gang->members.v[k]->refs[0].gang); /* may be a native group */
            if (to != gang)
                mst_member_move(a, gang->members.v[k], to);
        }
    }
}

/* ---- objects ---- */

static void keep(struct mst_known_owner *owner, struct mst_buf *to, struct mst_str text)
{
    mst_buf_set(to, text);
    owner->version = mst_hash_mix(owner->version, mst_hash_text(text));
}

static void keep_roles(struct mst_known_owner *owner, struct mst_map *to,
                       const struct mst_later_role *roles, uint32_t count)
{
    mst_map_clear(to);
    for (uint32_t i = 0; i < count; i++) {
        struct mst_later_role role = roles[i];
        const int64_t facts[] = { role.min, role.finished, role.jobs, role.finished_jobs,
                                  role.waits };
        mst_map_set(to, role.name, owner->roles.n);
        owner->version = mst_hash_mix(owner->version, mst_hash(role.name.p, role.name.n) +
                                                          mst_hash(facts, sizeof(facts)));
        role.name = MST_STR_NONE;
        mst_vec_push(&owner->roles, role);
    }
}

static void keep_evidence(struct mst_known_owner *owner, const struct mst_inference *in)
{
    owner->evidence = in->evidence;
    owner->plain_min = in->plain_min;
    if (in->evidence)
        owner->version = mst_hash_mix(owner->version,
                                      uid_hash(mst_str_of(in->evidence)) + (uint64_t)in->plain_min);
}

static void keep_late_roles(struct mst_known_owner *owner, const struct mst_inference *in)
{
    drop_late_roles(owner);
    for (uint32_t i = 0; i < in->late_roles.n; i++) {
        const struct mst_late_role *role = &in->late_roles.v[i];
        struct mst_kept_role kept = { .count = role->members.count, .finished = role->finished };
        MST_AUTO(mst_buf) json = { 0 };
        mst_follower_write_templates(role->members.first, role->members.template, &json);
        keep(owner, &kept.name, role->name);
        keep(owner, &kept.leader, role->leader);
        keep(owner, &kept.templates, mst_buf_span(&json));
        owner->version = mst_hash_mix(owner->version, (uint64_t)(kept.finished << 32 | kept.count));
        mst_vec_push(&owner->late_roles, kept);
    }
}

static bool is_ordinary(const struct mst_adapters *a, const struct mst_object *object,
                        const struct mst_inference *in)
{
    const bool listed = a->o.for_display || (a->o.gang_kinds & MST_KIND_BIT(object->kind));
    if (!mst_kind_is_optional_owner(object->kind) || in->invalid.n ||
        (in->obstacle.n && object->kind == MST_KIND_SPARK_APPLICATION))
        return false;
    for (uint32_t i = 0; i < object->u.meta.annotations.n && in->min; i++) {
        const struct mst_str key = object->u.meta.annotations.v[i].key;
        if (mst_str_has_prefix(key, "scheduling.muster/") && !mst_str_is(key, MST_ANN_GANG))
            return false; /* it may apply to a gang of one, or to a native one */
    }
    const bool is_single = in->min + in->late.count < 2 && !in->elastic;
    return is_single || !(in->wanted || (listed && !in->declined));
}

static void take_object(struct mst_adapters *a, struct mst_known_owner *owner,
                        const struct mst_object *object)
{
    struct mst_inference in =
        mst_infer_with(object->kind, object->source, !a->o.ignores_evidence, &a->scratch);
    const bool wanted = in.wanted || (a->o.gang_kinds & MST_KIND_BIT(object->kind));
    struct mst_late_members executors;
    owner->adoptable = in.obstacle.n && !in.names_other;
    if (object->kind == MST_KIND_SPARK_APPLICATION && wanted && a->o.executors) {
        if (a->o.executors(object, a->o.syms, &a->scratch, &executors))
            mst_inference_add_late(&in, executors);
        else
            in.obstacle = MST_STR("its spec is too large, or invalid (see muster doctor -f)");
    }
    mst_undeclared_set(a, object, &in);
    if (is_ordinary(a, object, &in)) {
        owner->ordinary = uid_hash(object->u.meta.uid);
        return;
    }
    MST_AUTO(mst_buf) json = { 0 };
    struct mst_json_writer w = { .out = &json };
    if (object->u.meta.annotations.n) {
        mst_jw_object_begin(&w);
        mst_write_annotations(&object->u.meta, &w);
        mst_jw_object_end(&w);
    }
    owner->edited = object->u.meta.generation > 1;
    owner->wanted = in.wanted;
    owner->declined = in.declined;
    owner->min = in.min;
    owner->version = (uint64_t)in.min << 2 | (uint64_t)in.declined << 1 | in.wanted;
    keep_evidence(owner, &in);
    keep(owner, &owner->uid, object->u.meta.uid);
    keep(owner, &owner->obstacle, in.obstacle);
    keep(owner, &owner->invalid, in.invalid);
    keep(owner, &owner->json, mst_buf_span(&json));
    json.n = 0;
    if (in.templates)
        mst_follower_write_templates(mst_value_at(in.templates, "leaderTemplate"),
                                     mst_value_at(in.templates, "workerTemplate"), &json);
    else if (in.late.count)
        mst_follower_write_templates(in.late.first, in.late.template, &json);
    owner->late = in.late.count;
    owner->version = mst_hash_mix(owner->version, (uint64_t)in.late.count);
    keep(owner, &owner->templates, mst_buf_span(&json));
    owner->leader_first = in.leader_first;
    owner->version = mst_hash_mix(owner->version, (uint64_t)in.masters << 1 | in.leader_first);
    owner->masters = in.masters;
    owner->elastic = in.elastic;
    owner->version = mst_hash_mix(owner->version, in.elastic);
    owner->finished = in.finished;
    owner->restarts = in.restarts;
    owner->version = mst_hash_mix(owner->version, (uint64_t)(in.finished << 32 | in.restarts));
    owner->jobs = in.jobs;
    owner->finished_jobs = in.finished_jobs;
    owner->joins_jobs = wanted && mst_inference_joins_jobs(&in) && !a->o.no_trees;
    owner->version =
        mst_hash_mix(owner->version, (uint64_t)owner->adoptable << 1 | owner->joins_jobs);
    owner->roles.n = 0;
    keep_roles(owner, &owner->later, in.later.v, in.later.n);
    owner->version = mst_hash_mix(owner->version, in.exclusive.n);
    keep_roles(owner, &owner->exclusive, in.exclusive.v, in.exclusive.n);
    keep_roles(owner, &owner->worker_groups, in.worker_groups.v, in.worker_groups.n);
    keep_late_roles(owner, &in);
    owner->version |= 1;
}

bool mst_adapters_pod_serves(const struct mst_adapters *a, uint32_t id)
{
    return mst_map_count(&a->serving) && mst_adapters_has_pod(a, id) &&
           a->pods.v[id]->workload.uid.n && mst_map_has(&a->serving, a->pods.v[id]->workload.uid);
}

void mst_owner_object(struct mst_adapters *a, const struct mst_object *object, bool exists)
{
    const struct mst_meta *meta = &object->u.meta;
    mst_ranks_see_workload(a, object, exists);
    if (object->kind == MST_KIND_RAY_CLUSTER && meta->uid.n) {
        if (exists && !(meta->owners.n && mst_str_is(meta->owners.v->kind, "RayJob")))
            mst_map_set(&a->serving, meta->uid, 0);
        else
            mst_map_delete(&a->serving, meta->uid);
        mst_heads_see_cluster(a, object, exists);
    }
    struct mst_known_owner *owner =
        record_of(a, object->kind, object->u.meta.namespace_, object->u.meta.name);
    const uint64_t before = owner->version, was_ordinary = owner->ordinary;
    owner->version = owner->ordinary = 0;
    if (exists)
        take_object(a, owner, object);
    else
        mst_undeclared_set(a, object, NULL);
    if (owner->ordinary)
        mst_map_set(&a->ordinary, owner->key, owner->ordinary);
    else if (was_ordinary)
        mst_map_delete(&a->ordinary, owner->key);
    if (owner->version != before ||
        owner->ordinary != was_ordinary) /* most updates change only the status */
        regroup(a, owner);
    forget_if_unused(a, owner);
    mst_arena_reset(&a->scratch);
}

/* ---- outsiders: an adopted job can have pods that kube-scheduler has bound ---- */

bool mst_member_declines_adoption(const struct mst_adapters *a, const struct mst_gang_member *m)
{
    return mst_str_is(mst_sym_str(a->o.syms, m->scheduler), "default-scheduler") &&
           mst_str_is(mst_member_label(a->o.syms, m, MST_LABEL_ADOPT), "false");
}

/* Hashes the replica and revision of a pod, with the UID that it has for its workload, if any. */
static uint32_t origin_of(struct mst_syms *syms, const struct mst_gang_member *m,
                          struct mst_str uid)
{
    const uint64_t facts[] = { uid_hash(uid), uid_hash(m->workload.replica),
                               uid_hash(mst_member_label(syms, m, MST_LWS_REVISION)) };
    return (uint32_t)mst_hash(facts, sizeof(facts));
}

void mst_owner_add_outsider(struct mst_adapters *a, uint32_t id, const struct mst_gang_member *m)
{
    const struct mst_owner_link *link = &m->workload;
    const struct mst_str key = { (const char *)&id, sizeof(id) };
    struct mst_known_owner *owner = record_of(a, link->kind, m->meta.namespace_, link->name);
    const uint64_t role = mst_sym_of(a->o.syms, link->role);
    owner->split |= mst_member_declines_adoption(a, m);
    mst_map_set(&a->outsiders, key, (uintptr_t)owner);
    mst_map_set(&owner->outsiders, key, role << 32 | origin_of(a->o.syms, m, link->uid));
    for (uint32_t i = 0; i < owner->gangs.n; i++)
        mst_gang_touch(a, owner->gangs.v[i]);
}

void mst_owner_remove_outsider(struct mst_adapters *a, uint32_t id)
{
    const struct mst_str key = { (const char *)&id, sizeof(id) };
    uint64_t found;
    if (!mst_map_count(&a->outsiders) || !mst_map_get(&a->outsiders, key, &found))
        return;
    struct mst_known_owner *owner = (struct mst_known_owner *)(uintptr_t)found;
    mst_map_delete(&a->outsiders, key);
    mst_map_delete(&owner->outsiders, key);
    for (uint32_t i = 0; i < owner->gangs.n; i++)
        mst_gang_touch(a, owner->gangs.v[i]);
    forget_if_unused(a, owner);
}

bool mst_owner_next_outsider(struct mst_adapters *a, uint32_t id, uint32_t *at, uint32_t *ret_id)
{
    const struct mst_map_entry *e;
    uint64_t found;
    if (!mst_map_get(&a->outsiders, (struct mst_str){ (const char *)&id, sizeof(id) }, &found) ||
        !mst_map_next(&((struct mst_known_owner *)(uintptr_t)found)->outsiders, at, &e))
        return false;
    memcpy(ret_id, e->key, sizeof(*ret_id));
    return true;
}

int64_t mst_owner_count_outsiders(const struct mst_known_owner *owner, const struct mst_layout *l,
                                  bool with_late)
{
    const struct mst_later_role *own = mst_owner_role_of(owner, &l->newest->workload);
    const uint32_t with_uid = origin_of(l->syms, l->newest, mst_buf_span(&owner->uid));
    const uint32_t without_uid = origin_of(l->syms, l->newest, MST_STR_NONE);
    const struct mst_map_entry *e;
    int64_t count = 0;
    for (uint32_t at = 0; mst_map_next(&owner->outsiders, &at, &e);) {
        const struct mst_owner_link link = { .role =
                                                 mst_sym_str(l->syms, (mst_sym)(e->value >> 32)) };
        const struct mst_later_role *role = mst_owner_role_of(owner, &link);
        count += ((uint32_t)e->value == with_uid || (uint32_t)e->value == without_uid) &&
                 (with_late || !owner->late || !link.role.n) &&
                 (role == own ||
                  (mst_owner_is_in_tree(owner, role) && mst_owner_is_in_tree(owner, own)));
    }
    return count;
}
