/*
 * claim_controller.c - creates claims from templates, and releases those of departed consumers.
 *
 * Invariants: work is queued while an object is published and done afterwards, because creating an
 *             object moves `served`. A reservation for a pod that the scenario never had is kept.
 */
#include "api/devices.h"
#include "api/kinds.h"
#include "cluster/volumes.h"
#include "codec/doc.h"
#include "sim/apiserver_internal.h"

static struct mst_served *find_live(struct mst_apiserver *server, mst_kind kind, mst_sym ns,
                                    struct mst_str name)
{
    struct mst_served *served =
        name.n ? mst_apiserver_find(server, kind, mst_sym_str(server->syms, ns), name) : NULL;
    return served && served->live ? served : NULL;
}

static mst_claim_entries entries_of(const struct mst_object *object)
{
    return object->kind == MST_KIND_POD ? object->u.pod.spec.claims : object->u.group.spec.claims;
}

static mst_claim_statuses *statuses_of(struct mst_object *object)
{
    return object->kind == MST_KIND_POD ? &object->u.pod.status.claim_statuses
                                        : &object->u.group.claim_statuses;
}

/* ---- creation ---- */

static struct mst_str generated_name(struct mst_apiserver *server, const struct mst_meta *owner,
                                     struct mst_str entry)
{
    enum { OWNER_MAX = 180 };
    size_t n = MST_MIN(owner->name.n, (size_t)OWNER_MAX);
    n -= owner->name.p[n - 1] == '.';
    return mst_arena_printf(&server->scenario->arena, "%.*s-%.*s-%05x", (int)n, owner->name.p,
                            MST_ARG(entry),
                            (unsigned)(mst_hash(owner->uid.p, owner->uid.n) & 0xfffff));
}

/* Returns the claim's name, or an absent span if its template is missing. */
static struct mst_str create_claim(struct mst_apiserver *server, const struct mst_object *owner,
                                   const struct mst_pod_claim *entry)
{
    const struct mst_meta *meta = &owner->u.meta;
    const struct mst_served *template = find_live(server, MST_KIND_CLAIM_TEMPLATE, meta->namespace_,
                                                  entry->resource_claim_template_name);
    if (!template)
        return MST_STR_NONE;
    const struct mst_str name = generated_name(server, meta, entry->name);
    if (find_live(server, MST_KIND_RESOURCE_CLAIM, meta->namespace_, name))
        return name;
    MST_AUTO(mst_arena) a = { 0 };
    struct mst_doc *doc = mst_doc_new(&a, MST_OBJECT);
    mst_doc_set_str(&a, doc, "apiVersion", MST_STR("resource.k8s.io/v1"));
    mst_doc_set_str(&a, doc, "kind", MST_STR("ResourceClaim"));
    struct mst_doc *m = mst_doc_at(&a, doc, "metadata", MST_OBJECT);
    mst_doc_set_str(&a, m, "name", name);
    mst_doc_set_str(&a, m, "namespace", mst_sym_str(server->syms, meta->namespace_));
    mst_doc_put(&a, m, "labels", mst_value_at(template->object.source, "spec.metadata.labels"));
    mst_doc_put(&a, m, "annotations",
                mst_value_at(template->object.source, "spec.metadata.annotations"));
    mst_doc_set_str(&a, mst_doc_at(&a, m, "annotations", MST_OBJECT), MST_POD_CLAIM_ANNOTATION,
                    entry->name);
    struct mst_doc *reference =
        mst_doc_append(&a, mst_doc_at(&a, m, "ownerReferences", MST_ARRAY), MST_OBJECT);
    mst_doc_set_str(&a, reference, "apiVersion", owner->api_version);
    mst_doc_set_str(&a, reference, "kind", mst_str_of(mst_kind_name(owner->kind)));
    mst_doc_set_str(&a, reference, "name", meta->name);
    mst_doc_set_str(&a, reference, "uid", meta->uid);
    mst_doc_at(&a, reference, "controller", MST_TRUE);
    mst_doc_put(&a, doc, "spec", mst_value_at(template->object.source, "spec.spec"));
    struct mst_str error;
    return mst_apiserver_create(server, mst_doc_tape(doc, &server->scenario->arena), &error)
               ? name
               : MST_STR_NONE;
}

static void record_name(struct mst_apiserver *server, uint32_t index, struct mst_str entry,
                        struct mst_str name)
{
    mst_claim_statuses *old = statuses_of(&server->served.v[index].object);
    mst_claim_statuses list = {
        MST_NEW_N(&server->arena, struct mst_group_claim_status, old->n + 1), 0
    };
    for (uint32_t i = 0; i < old->n; i++)
        if (!mst_str_eq(old->v[i].name, entry))
            list.v[list.n++] = old->v[i];
    list.v[list.n++] = (struct mst_group_claim_status){ entry, name };
    *old = list;
    server->change_count++;
    mst_apiserver_publish(server, &server->served.v[index]);
}

static bool is_group_entry(const struct mst_served *group, const struct mst_pod_claim *entry)
{
    for (uint32_t i = 0; group && i < group->object.u.group.spec.claims.n; i++) {
        const struct mst_pod_claim *own = &group->object.u.group.spec.claims.v[i];
        if (mst_str_eq(own->name, entry->name) &&
            mst_str_eq(own->resource_claim_template_name, entry->resource_claim_template_name))
            return true;
    }
    return false;
}

/* False: the entry waits for its template or its PodGroup. */
static bool sync_entry(struct mst_apiserver *server, uint32_t index,
                       const struct mst_pod_claim *entry)
{
    struct mst_object *object = &server->served.v[index].object;
    const mst_sym ns = object->u.meta.namespace_;
    const struct mst_str known = mst_claim_name(entry, *statuses_of(object));
    if (entry->resource_claim_name.p ||
        (known.p && (!known.n || find_live(server, MST_KIND_RESOURCE_CLAIM, ns, known))))
        return true;
    const struct mst_str group_name = object->kind == MST_KIND_POD && server->scenario->api.claims
                                          ? object->u.pod.spec.group_name
                                          : MST_STR_NONE;
    const struct mst_served *group = find_live(server, MST_KIND_POD_GROUP, ns, group_name);
    if (group_name.n && !group)
        return false;
    const struct mst_str name = is_group_entry(group, entry)
                                    ? mst_claim_name(entry, group->object.u.group.claim_statuses)
                                    : create_claim(server, object, entry);
    if (name.n && !mst_str_eq(name, known))
        record_name(server, index, entry->name, name);
    return name.n > 0;
}

static void sync_owner(struct mst_apiserver *server, uint32_t index)
{
    const struct mst_served *owner = &server->served.v[index];
    const mst_claim_entries entries = entries_of(&owner->object);
    bool complete = true;
    if (!owner->live || owner->deleting || owner->bound_ns != MST_NEVER ||
        mst_served_finished(server, owner))
        return;
    for (uint32_t i = 0; i < entries.n; i++)
        complete &= sync_entry(server, index, &entries.v[i]);
    if (!complete)
        mst_vec_push(&server->claims.blocked, index);
}

/* ---- release ---- */

static void release_claim(struct mst_apiserver *server, const struct mst_object *consumer,
                          struct mst_served *claim)
{
    const struct mst_meta *meta = &consumer->u.meta;
    if (!claim || !claim->live)
        return;
    const struct mst_resource_claim *object = &claim->object.u.claim;
    bool garbage = claim->deleting;
    for (uint32_t i = 0; i < object->status.consumers.n; i++) {
        const struct mst_claim_consumer *c = &object->status.consumers.v[i];
        if (mst_str_eq(c->name, meta->name) &&
            mst_str_is(c->resource, mst_kind_info(consumer->kind)->plural)) {
            mst_apiserver_unreserve(server, claim, c->uid);
            break;
        }
    }
    for (uint32_t i = 0; i < object->meta.owners.n; i++)
        garbage |= mst_str_eq(object->meta.owners.v[i].uid, meta->uid);
    if (garbage && !object->status.consumers.n)
        mst_apiserver_remove(server, claim);
}

static void release_claims(struct mst_apiserver *server, struct mst_object *consumer)
{
    const mst_claim_entries entries = entries_of(consumer);
    uint64_t index;
    for (uint32_t i = 0; i < entries.n; i++) {
        const struct mst_str name = mst_claim_name(&entries.v[i], *statuses_of(consumer));
        release_claim(server, consumer,
                      find_live(server, MST_KIND_RESOURCE_CLAIM, consumer->u.meta.namespace_,
                                name));
    }
    if (mst_map_get(&server->claims.extended, consumer->u.meta.uid, &index))
        release_claim(server, consumer, &server->served.v[index]);
}

/* ---- the work queue ---- */

static bool has_claims(const struct mst_apiserver *server, const struct mst_object *object)
{
    if (object->kind != MST_KIND_POD && object->kind != MST_KIND_POD_GROUP)
        return false;
    return entries_of(object).n || (mst_map_count(&server->claims.extended) &&
                                    mst_map_has(&server->claims.extended, object->u.meta.uid));
}

void mst_claim_controller_notify(struct mst_apiserver *server, const struct mst_served *served)
{
    struct mst_claim_controller *c = &server->claims;
    const struct mst_object *object = &served->object;
    const uint32_t index = (uint32_t)(served - server->served.v);
    if (object->kind == MST_KIND_RESOURCE_CLAIM && object->u.meta.owners.n &&
        mst_meta_annotation(&object->u.meta, MST_EXTENDED_CLAIM_ANNOTATION).p)
        mst_map_set(&c->extended, object->u.meta.owners.v->uid, index);
    if (has_claims(server, object) && (!served->live || mst_served_finished(server, served)))
        mst_vec_push(&c->departed, *object);
    else if (has_claims(server, object) && served->bound_ns == MST_NEVER)
        mst_vec_push(&c->dirty, index);
    if (object->kind != MST_KIND_CLAIM_TEMPLATE && object->kind != MST_KIND_POD_GROUP)
        return;
    for (uint32_t i = 0; i < c->blocked.n; i++)
        mst_vec_push(&c->dirty, c->blocked.v[i]);
    c->blocked.n = 0;
}

void mst_claim_controller_sync(struct mst_apiserver *server)
{
    struct mst_claim_controller *c = &server->claims;
    for (uint32_t i = 0; i < c->departed.n; i++)
        release_claims(server, &c->departed.v[i]);
    c->departed.n = 0;
    for (uint32_t i = 0; i < c->dirty.n; i++)
        sync_owner(server, c->dirty.v[i]);
    c->dirty.n = 0;
}

void mst_claim_controller_done(struct mst_claim_controller *controller)
{
    mst_vec_done(&controller->dirty);
    mst_vec_done(&controller->blocked);
    mst_vec_done(&controller->departed);
    mst_map_done(&controller->extended);
}
