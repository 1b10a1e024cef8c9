/*
 * owners.c - the workload objects that the adapters know, and the gangs inferred from them.
 *
 * A gang is named KIND-NAME, with +INDEX for a replica, +ROLE for a role that starts later, and
 * +ROLE+INDEX for a Job with exclusive topology, unless it is the leaf ROLE+INDEX of a tree.
 *
 * Owns:       per workload the result of mst_infer, its UID and the annotations that adapters read.
 *             Of an ordinary object of an optional kind, which is no gang, only a hash of the UID.
 * Invariants: a record lives while a gang points to it, or its object exists and is not ordinary.
 *             A dormant gang is idle, and has published nothing.
 * Source:     spec/adapters.md 15.
 */
#include <ctype.h>

#include "adapters/followers.h"
#include "adapters/undeclared.h"
#include "api/installation.h"
#include "api/operator_labels.h"

/* How far the watch of the owners may lag behind that of the pods. */
#define OWNER_WAIT_NS (30 * MST_NS_PER_S)
#define LWS_REVISION MST_LWS_PREFIX "template-revision-hash"
#define JOBSET_ATTEMPT "jobset.sigs.k8s.io/restart-attempt"
#define NO_GANG "not scheduled as a gang: "

struct mst_known_owner {
    mst_kind kind;
    MST_VEC(struct mst_foreign_gang *) gangs;
    uint64_t version;  /* a hash of what follows; 0: the object does not exist */
    uint64_t ordinary; /* as in a->ordinary, or 0; the version is 0 then */
    bool wanted, declined, leader_first, joins_jobs;
    bool split;     /* One of its pods has declined adoption. */
    bool adoptable; /* Its obstacle does not hold for adopted pods. */
    int64_t min, masters, late, finished, restarts, jobs, finished_jobs;
    MST_VEC(struct mst_later_role) roles; /* Their names are only in the maps. */
    struct mst_map later;                 /* role -> index in `roles` */
    struct mst_map exclusive;             /* the same */
    struct mst_map outsiders; /* It maps a pod's id to its role's symbol and its origin_of. */
    const char *evidence;     /* This and `plain_min` are those of the inference. */
    int64_t plain_min;
    MST_VEC(struct mst_kept_role) late_roles;
    struct mst_buf uid, obstacle, invalid;
    struct mst_buf templates; /* see mst_follower_rule */
    mst_sym revision;         /* the one that they probably belong to */
    uint64_t revision_sync;   /* 1 + a->syncs when that was found */
    struct mst_buf json;      /* with its annotations; empty if it has none */
    struct mst_str key, name; /* "NS/kind-NAME" and its suffix "kind-NAME" */
    char text[];
};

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

void mst_owners_done(struct mst_adapters *a)
{
    const struct mst_map_entry *e;
    for (uint32_t i = 0; mst_map_next(&a->owners, &i, &e);)
        release((struct mst_known_owner *)(uintptr_t)e->value);
    mst_map_done(&a->owners);
    mst_map_done(&a->ordinary);
    mst_map_done(&a->serving);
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

bool mst_owner_may_follow(const struct mst_known_owner *owner, const struct mst_gang_member *m)
{
    for (uint32_t i = 0; i < owner->late_roles.n; i++)
        if (mst_str_eq(m->workload.role, mst_buf_span(&owner->late_roles.v[i].leader)))
            return true;
    return !owner->version || !mst_str_eq(m->workload.uid, mst_buf_span(&owner->uid));
}

/* Returns NULL unless the role starts later or has exclusive topology. */
static const struct mst_later_role *role_of(const struct mst_known_owner *owner,
                                            const struct mst_owner_link *link)
{
    uint64_t at;
    return link->role.n && (mst_map_get(&owner->exclusive, link->role, &at) ||
                            mst_map_get(&owner->later, leading_role(owner, link->role), &at))
               ? &owner->roles.v[at]
               : NULL;
}

static bool is_exclusive(const struct mst_known_owner *owner, const struct mst_owner_link *link)
{
    return mst_map_count(&owner->exclusive) && link->role.n &&
           mst_map_has(&owner->exclusive, link->role);
}

/* Whether the role's pods are in a tree with a leaf for each Job that has exclusive topology. */
static bool is_in_tree(const struct mst_known_owner *owner, const struct mst_later_role *role)
{
    if (!owner->joins_jobs || (role && !role->jobs))
        return false;
    return (role && role->waits ? role->jobs : owner->jobs + (owner->min > 0)) > 1;
}

static struct mst_str job_of(struct mst_adapters *a, const struct mst_gang_member *m)
{
    const struct mst_str index = mst_member_label(a->o.syms, m, MST_LABEL_JOBSET_INDEX);
    return mst_arena_printf(&a->scratch, "%.*s+%s", MST_ARG(m->workload.role),
                            index.n ? index.p : "");
}

static struct mst_str part_of(struct mst_adapters *a, const struct mst_known_owner *owner,
                              const struct mst_gang_member *m)
{
    const struct mst_owner_link *link = &m->workload;
    const struct mst_later_role *role = role_of(owner, link);
    if (!role)
        return link->replica;
    if (is_in_tree(owner, role))
        return role->waits ? link->role : MST_STR_NONE;
    return role->jobs ? job_of(a, m) : leading_role(owner, link->role);
}

static uint64_t uid_hash(struct mst_str uid)
{
    return (uid.n ? mst_hash(uid.p, uid.n) : 0) | 1;
}

/* Whether the pod is standalone, and has nothing to wait for or to be told. */
static bool needs_no_gang(const struct mst_adapters *a, const struct mst_foreign_gang *gang,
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
        if ((gang->dormant = needs_no_gang(a, gang, m)))
            gang->state = MST_GANG_IDLE;
    } else if (gang->dormant) {
        gang->dormant = needs_no_gang(a, gang, m);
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
    owner->version = mst_hash_mix(owner->version, text.n ? mst_hash(text.p, text.n) : 0);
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
    return !(in->wanted || (listed && !in->declined)) || in->min + in->late.count < 2;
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
    if (object->kind == MST_KIND_RAY_CLUSTER && meta->uid.n) {
        if (exists && !(meta->owners.n && mst_str_is(meta->owners.v->kind, "RayJob")))
            mst_map_set(&a->serving, meta->uid, 0);
        else
            mst_map_delete(&a->serving, meta->uid);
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
                               uid_hash(mst_member_label(syms, m, LWS_REVISION)) };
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

/* Counts those that the gang would wait for in vain. Late members are not in owner->min. */
static int64_t count_outsiders(const struct mst_known_owner *owner, const struct mst_layout *l,
                               bool with_late)
{
    const struct mst_later_role *own = role_of(owner, &l->newest->workload);
    const uint32_t with_uid = origin_of(l->syms, l->newest, mst_buf_span(&owner->uid));
    const uint32_t without_uid = origin_of(l->syms, l->newest, MST_STR_NONE);
    const struct mst_map_entry *e;
    int64_t count = 0;
    for (uint32_t at = 0; mst_map_next(&owner->outsiders, &at, &e);) {
        const struct mst_owner_link link = { .role =
                                                 mst_sym_str(l->syms, (mst_sym)(e->value >> 32)) };
        const struct mst_later_role *role = role_of(owner, &link);
        count += ((uint32_t)e->value == with_uid || (uint32_t)e->value == without_uid) &&
                 (with_late || !owner->late || !link.role.n) &&
                 (role == own || (is_in_tree(owner, role) && is_in_tree(owner, own)));
    }
    return count;
}

/* ---- layout ---- */

/* Whether a member is of another object of this name, or of a previous revision or attempt. */
static bool has_strangers(const struct mst_known_owner *owner, const struct mst_layout *l)
{
    const struct mst_owner_link *link = &l->newest->workload;
    const char *key = link->replica.n ? LWS_REVISION
                      : owner->late_roles.n || is_in_tree(owner, role_of(owner, link))
                          ? JOBSET_ATTEMPT
                          : NULL;
    const struct mst_str revision = key ? mst_member_label(l->syms, l->newest, key) : MST_STR_NONE;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        if (m->succeeded || m->deleting)
            continue;
        if ((m->workload.uid.n && !mst_str_eq(m->workload.uid, mst_buf_span(&owner->uid))) ||
            (key && !mst_str_eq(mst_member_label(l->syms, m, key), revision)))
            return true;
    }
    return false;
}

static bool has_pending(const struct mst_layout *l)
{
    for (uint32_t i = 0; i < l->member_count; i++)
        if (!l->members[i]->bound)
            return true;
    return false;
}

static struct mst_str title_of(const struct mst_layout *l)
{
    const struct mst_owner_link *link = &l->newest->workload;
    return mst_arena_printf(l->arena, "%s %.*s", mst_kind_name(link->kind), MST_ARG(link->name));
}

static void await_owner(struct mst_adapters *a, const struct mst_foreign_gang *gang,
                        struct mst_layout *l)
{
    const mst_kind kind = gang->owner->kind;
    const mst_api_state api = a->apis.state[kind];
    const int64_t wait_ns = api == MST_API_FORBIDDEN    ? 0
                            : api == MST_API_NOT_SERVED ? MST_DISCOVERY_WAIT_NS
                                                        : OWNER_WAIT_NS;
    if (api == MST_API_NOT_SERVED && l->now_ns == gang->awaits_owner_ns)
        a->needs |= MST_NEED_DISCOVERY;
    if (mst_layout_before(l, gang->awaits_owner_ns + wait_ns))
        MST_HOLD(l, "waiting up to %d s for its owner, %s", (int)(wait_ns / MST_NS_PER_S),
                 title_of(l).p);
    else if (api == MST_API_AVAILABLE)
        MST_NOTE(l, NO_GANG "its owner, %s, was not found", title_of(l).p);
    else
        MST_NOTE(l, NO_GANG "%s", mst_apis_reason(&a->apis, MST_KIND_BIT(kind), l->arena).p);
}

static int64_t minimum_of(const struct mst_known_owner *owner, const struct mst_layout *l)
{
    const struct mst_owner_link *link = &l->newest->workload;
    const struct mst_later_role *role = role_of(owner, link);
    if (role)
        return role->min;
    /* During an update to a larger size, a replica of the old revision has the old one. */
    const struct mst_str size =
        link->replica.n ? mst_meta_annotation(&l->newest->meta, MST_ANN_LWS_SIZE) : MST_STR_NONE;
    int64_t own;
    return size.n && mst_str_int64(size, &own) && own > 0 ? MST_MIN(own, owner->min) : owner->min;
}

/* A JobSet that restarts runs its finished Jobs again, and its status may lag behind the pods. */
static bool has_current_status(const struct mst_known_owner *owner, const struct mst_layout *l)
{
    const struct mst_str label = mst_member_label(l->syms, l->newest, JOBSET_ATTEMPT);
    int64_t attempt;
    return !label.n || (mst_str_int64(label, &attempt) && attempt == owner->restarts);
}

/* An update begins at the last replica. Nothing else tells which revision the templates have. */
static mst_sym current_revision(struct mst_adapters *a, struct mst_known_owner *owner)
{
    const struct mst_gang_member *last = NULL;
    int64_t last_index = -1, index;
    if (owner->revision_sync == a->syncs + 1)
        return owner->revision;
    owner->revision_sync = a->syncs + 1;
    for (uint32_t i = 0; i < owner->gangs.n; i++) {
        const struct mst_foreign_gang *gang = owner->gangs.v[i];
        uint32_t k = 0;
        while (k < gang->members.n &&
               (gang->members.v[k]->deleting || gang->members.v[k]->succeeded))
            k++;
        if (k < gang->members.n && mst_str_int64(gang->members.v[k]->workload.replica, &index) &&
            index > last_index) {
            last = gang->members.v[k];
            last_index = index;
        }
    }
    const mst_sym revision =
        last ? mst_labels_get(last->meta.labels, mst_sym_of_text(a->o.syms, LWS_REVISION))
             : (mst_sym)MST_SYM_NONE;
    for (uint32_t i = 0; i < owner->gangs.n && revision != owner->revision; i++)
        mst_gang_touch(a, owner->gangs.v[i]);
    return owner->revision = revision;
}

static void expect_followers(struct mst_adapters *a, struct mst_foreign_gang *gang,
                             struct mst_layout *l)
{
    struct mst_follower_rule rule = { .templates = mst_buf_span(&gang->owner->templates) };
    if (rule.templates.n)
        rule.outdated = !mst_str_eq(mst_sym_str(l->syms, current_revision(a, gang->owner)),
                                    mst_member_label(l->syms, l->newest, LWS_REVISION));
    mst_followers_lay_out(a, &gang->followers, l, &rule);
}

static struct mst_late_roles late_roles_of(const struct mst_known_owner *owner,
                                           const struct mst_layout *l, bool expected)
{
    struct mst_late_roles roles = { .current = has_current_status(owner, l), .expected = expected };
    for (uint32_t i = 0; i < owner->late_roles.n; i++) {
        const struct mst_owner_link link = { .role = mst_buf_span(&owner->late_roles.v[i].name) };
        if (role_of(owner, &link) == role_of(owner, &l->newest->workload))
            roles.v[roles.n++] = &owner->late_roles.v[i];
    }
    return roles;
}

static void add_late_roles(const struct mst_adapters *a, struct mst_foreign_gang *gang,
                           struct mst_layout *l, bool expected)
{
    const struct mst_late_roles roles = late_roles_of(gang->owner, l, expected);
    if (roles.n)
        mst_followers_lay_out_roles(a, gang, l, &roles);
}

/* A Job that has only succeeded pods needs nothing. Returns the number of such leaves. */
static int64_t finish_jobs(struct mst_layout *l, uint32_t first)
{
    int64_t count = 0;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        if (m->part >= first && m->succeeded && m->owner == l->newest->owner)
            l->parts.v[m->part].finished = (uint32_t)l->parts.v[m->part].min;
    }
    for (uint32_t i = 0; i < l->member_count; i++)
        if (l->members[i]->part >= first && !l->members[i]->succeeded)
            l->parts.v[l->members[i]->part].finished = 0;
    for (uint32_t i = first; i < l->parts.n; i++)
        count += l->parts.v[i].finished > 0;
    return count;
}

/*
 * Lays out the Jobs of a `later` role, or with NULL those that start first. Only a Job that has a
 * pod gets a leaf, so a large count in the object costs nothing.
 */
static void join_jobs(struct mst_adapters *a, const struct mst_foreign_gang *gang,
                      const struct mst_later_role *later, struct mst_layout *l)
{
    const struct mst_known_owner *owner = gang->owner;
    const bool current = has_current_status(owner, l);
    /* The name sorts last, so these pods take no room before each Job has its domain. */
    const uint32_t others =
        !later && owner->min ? mst_layout_add(l, 0, MST_STR("~others"), owner->min) : 0;
    const uint32_t first = l->parts.n;
    for (uint32_t i = 0; i < l->member_count; i++) {
        struct mst_gang_member *m = l->members[i];
        const struct mst_later_role *role = role_of(owner, &m->workload);
        const struct mst_str job = role ? job_of(a, m) : MST_STR_NONE;
        m->part = role ? mst_layout_find(l, job) : others;
        if (role && m->part == MST_PART_NONE)
            m->part = mst_layout_add(l, 0, job, role->min);
    }
    const int64_t gone =
        (later ? later->finished_jobs : owner->finished_jobs) - finish_jobs(l, first);
    l->parts.v[others].finished = current ? (uint32_t)owner->finished : 0;
    l->parts.v[0].finished = current && gone > 0 ? (uint32_t)gone : 0;
    l->parts.v[0].min = later ? later->jobs : owner->jobs + (others > 0);
    l->of_jobs = true;
    mst_followers_lay_out_jobs(a, gang, l, first);
}

static bool is_master(const struct mst_layout *l, const struct mst_gang_member *m)
{
    const struct mst_str role = mst_member_label(l->syms, m,
                                                 m->workload.kind == MST_KIND_RAY_CLUSTER
                                                     ? "ray.io/node-type"
                                                     : "training.kubeflow.org/replica-type");
    return !mst_str_is(role, "worker");
}

/* Otherwise the workers of an elastic job could reach its minimum without the master. */
static void require_masters(int64_t count, struct mst_layout *l)
{
    const int64_t min = l->parts.v[0].min;
    const uint32_t masters = mst_layout_add(l, 0, MST_STR("master"), count);
    const uint32_t workers = mst_layout_add(l, 0, MST_STR("worker"), min - count);
    l->parts.v[0].min = MST_ALL_CHILDREN;
    for (uint32_t i = 0; i < l->member_count; i++)
        l->members[i]->part = is_master(l, l->members[i]) ? masters : workers;
}

/* Returns true if the gang rests on evidence and was spared it. Its layout is then complete. */
static bool lay_out_spared(struct mst_adapters *a, struct mst_foreign_gang *gang,
                           const struct mst_later_role *role, struct mst_layout *l)
{
    const struct mst_known_owner *owner = gang->owner;
    const bool tree = is_in_tree(owner, role);
    if (!owner->evidence || (!tree && role && role->jobs))
        return false;
    const struct mst_late_roles roles = late_roles_of(owner, l, false);
    int64_t late = 0;
    for (uint32_t i = 0; i < roles.n; i++)
        late += roles.v[i]->count - (roles.current ? roles.v[i]->finished : 0);
    if (!mst_gang_started_in_part(gang, l, tree, late, tree || owner->plain_min > 1)) {
        l->evidence = owner->evidence;
        return false;
    }
    l->parts.v[0] = (struct mst_gang_part){ .min = owner->plain_min };
    if (tree && !mst_map_count(&owner->outsiders)) {
        join_jobs(a, gang, role && role->waits ? role : NULL, l);
        l->parts.v[0].min = 1;
    } else if (owner->masters && owner->plain_min > 1 && !a->o.no_trees) {
        require_masters(owner->masters, l);
    }
    return true;
}

void mst_owner_annotations(const struct mst_foreign_gang *gang, struct mst_layout *l)
{
    const struct mst_known_owner *owner = gang->owner;
    const struct mst_value *kept = NULL;
    struct mst_err err;
    if (owner->version && owner->json.n &&
        mst_json_parse(mst_buf_span(&owner->json), NULL, l->arena, NULL, &kept, &err))
        MST_HOLD(l, "annotations: %s", err.text);
    l->annotations = mst_value_at(kept, "annotations");
}

void mst_owner_lay_out(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l)
{
    const struct mst_known_owner *owner = gang->owner;
    const struct mst_adapter_settings *settings = l->newest->settings;
    gang->dormant = true;
    for (uint32_t i = 0; i < l->member_count && gang->dormant; i++)
        gang->dormant = needs_no_gang(a, gang, l->members[i]);
    if (gang->dormant) {
        l->hold = MST_STR_NONE;
        gang->awaits_owner_ns = INT64_MAX;
        return;
    }
    const bool listed = settings && (settings->gang_kinds & MST_KIND_BIT(owner->kind));
    const bool exclusive = is_exclusive(owner, &l->newest->workload);
    const bool wanted = owner->version && (owner->wanted || owner->joins_jobs ||
                                           ((listed || exclusive) && !owner->declined));
    const bool adopted = mst_is_adopted(l->syms, l->newest->meta.labels);
    const bool is_gang = wanted && (!owner->obstacle.n || (adopted && owner->adoptable));
    const bool waits = has_pending(l) && (!owner->version || (is_gang && has_strangers(owner, l)));
    gang->awaits_owner_ns = waits ? MST_MIN(gang->awaits_owner_ns, l->now_ns) : INT64_MAX;
    l->uses_bindings |= waits;
    if (waits && !owner->version)
        await_owner(a, gang, l);
    else if (waits && mst_layout_before(l, gang->awaits_owner_ns + OWNER_WAIT_NS))
        MST_HOLD(l, "waiting up to %d s: some pods belong to another version of %s",
                 (int)(OWNER_WAIT_NS / MST_NS_PER_S), title_of(l).p);
    if (owner->version && owner->invalid.n)
        MST_HOLD(l, "%s: %.*s", title_of(l).p, MST_ARG(mst_buf_span(&owner->invalid)));
    else if (wanted && !is_gang)
        MST_NOTE(l, NO_GANG "%.*s", MST_ARG(mst_buf_span(&owner->obstacle)));
    if (!is_gang)
        return;
    mst_owner_annotations(gang, l);
    l->parts.v[0].min = minimum_of(owner, l);
    const struct mst_later_role *role = role_of(owner, &l->newest->workload);
    if (owner->kind == MST_KIND_JOB_SET && has_current_status(owner, l))
        l->parts.v[0].finished = (uint32_t)(role ? role->finished : owner->finished);
    if ((!listed || owner->plain_min) && lay_out_spared(a, gang, role, l))
        return;
    const bool outsiders = (adopted || owner->split) && count_outsiders(owner, l, true);
    if (owner->late_roles.n)
        add_late_roles(a, gang, l, !outsiders);
    if (outsiders && (exclusive || owner->leader_first || is_in_tree(owner, role))) {
        l->parts.v[0] = (struct mst_gang_part){ 0 };
        MST_NOTE(l, NO_GANG "another scheduler has some of its pods");
    } else if (outsiders) {
        const int64_t rest = l->parts.v[0].min - count_outsiders(owner, l, false);
        l->parts.v[0].min = MST_MAX(rest, (int64_t)1);
    } else if (is_in_tree(owner, role))
        join_jobs(a, gang, role && role->waits ? role : NULL, l);
    else if (exclusive || owner->leader_first)
        expect_followers(a, gang, l);
    else if (owner->late)
        mst_followers_lay_out_late(a, gang, l, mst_buf_span(&owner->templates), owner->late);
    else if (owner->masters && owner->min > 1 && !a->o.no_trees)
        require_masters(owner->masters, l);
}
