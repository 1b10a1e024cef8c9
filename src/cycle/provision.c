/*
 * provision.c - see provision.h.
 *
 * Watch events only record facts. mst_provision_poll acts on them, so a standby emits nothing.
 */
#include "cycle/provision.h"

#include "api/kinds.h"
#include "cluster/text.h"
#include "cluster/tree.h"
#include "cycle/adapt.h"
#include "cycle/engine_internal.h"
#include "cycle/pod_sets.h"
#include "cycle/reservation.h"

#define ANN_GANG "scheduling.muster/gang" /* the root of an adapted gang, which is not the owner */
#define ANN_SCHEDULER "scheduling.muster/scheduler-name"
#define ANN_HASH "scheduling.muster/pod-sets-hash"
#define KEY(id) ((struct mst_str){ (const char *)&(id), sizeof(id) })
enum { PAUSE_MAX_MIN = 30 };

/* The requests of one gang. Texts are on the heap. */
struct request {
    mst_sym ns;
    bool composite;
    struct mst_str root_name, root_id;
    uint32_t number;         /* of the latest try, from 1 */
    uint32_t template_count; /* 0: the try has no objects */
    struct mst_str hash;
    struct mst_str body;    /* of the request, while its templates are being created */
    struct mst_str failure; /* seen and not yet acted on */
    uint64_t first_effect, last_effect;
    uint32_t unanswered;
    bool active;  /* the latest try has not failed */
    bool refused; /* no request can be made: members are Unschedulable */
    bool provisioned, announced;
    int64_t due_ns, retry_ns;
};

struct mst_provisioner {
    struct mst_map requests; /* mst_request_id_of the root -> struct request * */
    struct mst_map creating; /* effect ids */
    mst_pod_shapes shapes;
    struct mst_str owner_versions[2]; /* apiVersion as served, by `composite` */
    int64_t due_ns;
};

struct mst_provisioner *mst_provisioner_new(const struct mst_config *config)
{
    if (!mst_config_provisions(config))
        return NULL;
    struct mst_provisioner *p = mst_calloc(1, sizeof(*p));
    p->due_ns = INT64_MAX;
    return p;
}

static struct request *next_request(const struct mst_provisioner *p, uint32_t *at)
{
    const struct mst_map_entry *entry;
    return mst_map_next(&p->requests, at, &entry) ? (void *)(uintptr_t)entry->value : NULL;
}

static struct request *find(const struct mst_provisioner *p, struct mst_str root_id)
{
    uint64_t value;
    return root_id.n && mst_map_get(&p->requests, root_id, &value) ? (void *)(uintptr_t)value
                                                                   : NULL;
}

static struct request *add(struct mst_provisioner *p, mst_sym ns, bool composite,
                           struct mst_str name, struct mst_str uid)
{
    struct request *r = mst_calloc(1, sizeof(*r));
    *r = (struct request){ .ns = ns,
                           .composite = composite,
                           .root_name = mst_text_copy(name),
                           .root_id = mst_text_copy(uid),
                           .due_ns = INT64_MAX };
    mst_map_set(&p->requests, uid, (uintptr_t)r);
    return r;
}

static void forget(struct mst_provisioner *p, struct request *r)
{
    mst_map_delete(&p->requests, r->root_id);
    struct mst_str *const texts[] = { &r->root_name, &r->root_id, &r->hash, &r->body, &r->failure };
    for (size_t i = 0; i < MST_COUNT(texts); i++)
        mst_text_free(texts[i]);
    mst_free(r);
}

void mst_provisioner_free(struct mst_provisioner *provisioner)
{
    if (!provisioner)
        return;
    uint32_t at = 0;
    for (struct request *r; (r = next_request(provisioner, &at));)
        forget(provisioner, r);
    for (uint32_t i = 0; i < provisioner->shapes.n; i++)
        mst_pod_shape_clear(&provisioner->shapes, i);
    mst_vec_done(&provisioner->shapes);
    mst_map_done(&provisioner->requests);
    mst_map_done(&provisioner->creating);
    mst_text_free(&provisioner->owner_versions[0]);
    mst_text_free(&provisioner->owner_versions[1]);
    mst_free(provisioner);
}

static void check_at(struct mst_engine *engine, struct request *r, int64_t at_ns)
{
    r->due_ns = MST_MIN(r->due_ns, at_ns);
    engine->provisioner->due_ns = MST_MIN(engine->provisioner->due_ns, at_ns);
}

static uint32_t root_of(const struct mst_cluster *c, const struct request *r)
{
    struct mst_request_id id;
    const uint32_t row = mst_name_is_adapted(r->root_name)
                             ? mst_adapted_root_row(c, r->ns, r->root_name)
                         : r->composite ? mst_cluster_composite(c, r->ns, r->root_name)
                                        : mst_cluster_group(c, r->ns, r->root_name);
    const bool same = row != MST_ROW_NONE && c->groups.v[row].tree.root == row &&
                      mst_str_eq(mst_request_id_of(&c->groups.v[row], &id), r->root_id);
    return same ? row : (uint32_t)MST_ROW_NONE;
}

static void activate(struct mst_engine *engine, uint32_t root)
{
    mst_queue_activate(engine->queue, mst_group_ref(&engine->cluster, root), engine->now_ns);
}

/* ---- objects ---- */

static struct mst_str request_name(struct mst_engine *engine, const struct request *r)
{
    return mst_arena_printf(&engine->arena, MST_REQUEST_PREFIX "%.*s-%u", MST_ARG(r->root_id),
                            r->number);
}

static struct mst_str template_name(struct mst_engine *engine, const struct request *r, uint32_t i)
{
    const struct mst_str prefix = request_name(engine, r);
    return mst_arena_printf(&engine->arena, "%.*s-%u", MST_ARG(prefix), i);
}

static struct mst_str hash_text(struct mst_engine *engine, const struct mst_pod_sets *sets)
{
    return mst_arena_printf(&engine->arena, "%016llx", (unsigned long long)sets->hash);
}

/* Creates the object, or deletes it if `body` is absent. */
static void write_object(struct mst_engine *engine, struct request *r, mst_kind kind,
                         struct mst_str name, struct mst_str body)
{
    struct mst_write write = {
        .kind = kind,
        .ns = r->ns,
        .name = name,
        .payload = { .op = body.p ? MST_WRITE_CREATE : MST_WRITE_DELETE, .json = { .body = body } },
    };
    mst_engine_send_writes(engine, &(struct mst_writes){ .v = &write, .n = 1 });
    if (!body.p)
        return;
    r->last_effect = engine->effect_count;
    if (!r->unanswered++)
        r->first_effect = r->last_effect;
    mst_map_set(&engine->provisioner->creating, KEY(r->last_effect), 0);
}

static void delete_objects(struct mst_engine *engine, struct request *r)
{
    if (r->template_count && !r->body.p)
        write_object(engine, r, MST_KIND_PROVISIONING_REQUEST, request_name(engine, r),
                     MST_STR_NONE);
    for (uint32_t i = 0; i < r->template_count; i++)
        write_object(engine, r, MST_KIND_POD_TEMPLATE, template_name(engine, r, i), MST_STR_NONE);
    r->template_count = r->unanswered = 0;
    r->active = r->provisioned = r->announced = false;
    mst_text_set(&r->body, MST_STR_NONE);
    mst_text_set(&r->failure, MST_STR_NONE);
}

static void set_type(struct mst_arena *arena, struct mst_doc *doc, mst_kind kind)
{
    MST_AUTO(mst_buf) version = { 0 };
    mst_kind_print_api_version(kind, NULL, &version);
    mst_doc_set_str(arena, doc, "apiVersion", mst_arena_str(arena, mst_buf_span(&version)));
    mst_doc_set_str(arena, doc, "kind", mst_str_of(mst_kind_info(kind)->name));
}

/* The root group; for an adapted gang its object, or else a member. */
static void set_owner(struct mst_engine *engine, const struct request *r, struct mst_doc *owner)
{
    struct mst_arena *arena = &engine->arena;
    struct mst_gang_target target = { .kind = r->composite ? MST_KIND_COMPOSITE_POD_GROUP
                                                           : MST_KIND_POD_GROUP,
                                      .name = r->root_name,
                                      .uid = r->root_id };
    const bool adapted = mst_name_is_adapted(r->root_name) &&
                         mst_adapters_target(engine->adapters, r->ns, r->root_name, &target);
    set_type(arena, owner, target.kind);
    if (!adapted)
        mst_doc_set_str(arena, owner, "apiVersion",
                        engine->provisioner->owner_versions[r->composite]);
    mst_doc_set_str(arena, owner, "name", target.name);
    mst_doc_set_str(arena, owner, "uid", target.uid);
}

static struct mst_doc *new_object(struct mst_engine *engine, const struct request *r, mst_kind kind,
                                  struct mst_str name)
{
    struct mst_arena *arena = &engine->arena;
    struct mst_doc *doc = mst_doc_new(arena, MST_OBJECT);
    set_type(arena, doc, kind);
    struct mst_doc *meta = mst_doc_at(arena, doc, "metadata", MST_OBJECT);
    mst_doc_set_str(arena, meta, "name", name);
    mst_doc_set_str(arena, meta, "namespace", mst_sym_str(engine->syms, r->ns));
    struct mst_doc *owner =
        mst_doc_append(arena, mst_doc_at(arena, meta, "ownerReferences", MST_ARRAY), MST_OBJECT);
    set_owner(engine, r, owner);
    return doc;
}

static void begin_try(struct mst_engine *engine, struct request *r, const struct mst_pod_sets *sets,
                      const struct mst_framework *fw)
{
    struct mst_arena *arena = &engine->arena;
    mst_assert(!r->active && sets->n && !sets->too_many);
    delete_objects(engine, r);
    r->number++;
    r->active = true;
    r->template_count = sets->n;
    mst_text_set(&r->hash, hash_text(engine, sets));
    struct mst_doc *doc =
        new_object(engine, r, MST_KIND_PROVISIONING_REQUEST, request_name(engine, r));
    struct mst_doc *annotations = mst_doc_at(arena, doc, "metadata.annotations", MST_OBJECT);
    mst_doc_set_str(arena, annotations, ANN_SCHEDULER, fw->scheduler_name);
    mst_doc_set_str(arena, annotations, ANN_HASH, r->hash);
    if (mst_name_is_adapted(r->root_name))
        mst_doc_set_str(arena, annotations, ANN_GANG, r->root_name);
    mst_doc_set_str(arena, mst_doc_at(arena, doc, "spec", MST_OBJECT), "provisioningClassName",
                    engine->gang_options[fw->profile].provisioning_class);
    for (uint32_t i = 0; i < sets->n; i++) {
        const struct mst_str name = template_name(engine, r, i);
        struct mst_doc *object = new_object(engine, r, MST_KIND_POD_TEMPLATE, name);
        mst_pod_set_template(&sets->v[i], arena, object);
        write_object(engine, r, MST_KIND_POD_TEMPLATE, name, mst_pod_set_json(object, arena));
        struct mst_doc *set =
            mst_doc_append(arena, mst_doc_at(arena, doc, "spec.podSets", MST_ARRAY), MST_OBJECT);
        mst_doc_set_str(arena, mst_doc_at(arena, set, "podTemplateRef", MST_OBJECT), "name", name);
        mst_doc_set_int(arena, set, "count", sets->v[i].count);
    }
    mst_text_set(&r->body, mst_pod_set_json(doc, arena));
}

/* ---- decisions ---- */

static void report(struct mst_engine *engine, const struct request *r, bool warning,
                   const char *reason, struct mst_str text)
{
    const struct mst_str name = request_name(engine, r);
    mst_effect_group_event(engine, root_of(&engine->cluster, r), warning, reason, "Provisioning",
                           mst_arena_printf(&engine->arena, "ProvisioningRequest %.*s: %.*s",
                                            MST_ARG(name), MST_ARG(text)));
}

/* Ends the try. Returns the minutes until the next. */
static int back_off(struct mst_engine *engine, struct request *r)
{
    mst_assert(r->number > 0);
    const int minutes = r->number > 5 ? PAUSE_MAX_MIN : 1 << (r->number - 1);
    r->active = false;
    r->retry_ns = engine->now_ns + MST_NS_PER_S * 60 * minutes;
    check_at(engine, r, r->retry_ns);
    return minutes;
}

static void fail(struct mst_engine *engine, struct request *r, struct mst_str cause)
{
    const int minutes = back_off(engine, r);
    report(engine, r, true, "ProvisioningFailed",
           mst_arena_printf(&engine->arena, "%.*s; next request in %dm", MST_ARG(cause), minutes));
}

static void refuse(struct mst_engine *engine, struct request *r, uint32_t root,
                   struct mst_str cause)
{
    if (!r->refused)
        mst_effect_group_event(engine, root, true, "ProvisioningUnavailable", "Provisioning",
                               mst_arena_printf(&engine->arena,
                                                "cannot create a ProvisioningRequest, so members "
                                                "are marked Unschedulable: %.*s",
                                                MST_ARG(cause)));
    r->refused = true;
    delete_objects(engine, r);
}

void mst_provision_rejected(struct mst_engine *engine, const struct mst_group_try *t)
{
    struct mst_provisioner *p = engine->provisioner;
    const struct mst_group_row *g = &engine->cluster.groups.v[t->group];
    if (!engine->gang_options[t->fw->profile].provisioning_class.n || t->evicting ||
        t->code == MST_ERROR || g->policy != MST_POLICY_GANG)
        return;
    struct mst_request_id buffer;
    const struct mst_str id = mst_request_id_of(g, &buffer);
    struct request *r = find(p, id);
    if (r && (r->active || engine->now_ns < r->retry_ns))
        return;
    struct mst_pod_sets sets;
    mst_pod_sets_of(&engine->cluster, &p->shapes, t->group, &engine->arena, &sets);
    if (!sets.n)
        return;
    r = r ? r : add(p, g->ns, g->composite, g->name, id);
    if (sets.too_many)
        refuse(engine, r, t->group, MST_STR("the members need more than 32 pod templates"));
    else
        begin_try(engine, r, &sets, t->fw);
}

static void created(struct mst_engine *engine, struct request *r, uint32_t root,
                    const struct mst_event *event)
{
    const bool was_refused = r->refused;
    r->unanswered--;
    if (event->kind == MST_EVENT_EFFECT_FAILED) {
        refuse(engine, r, root,
               mst_arena_printf(&engine->arena, "%.*s (check the CRD and the RBAC permissions)",
                                MST_ARG(event->reason)));
        (void)back_off(engine, r);
    } else if (!r->body.p) {
        r->refused = false;
        report(engine, r, false, "ProvisioningRequested", MST_STR("created"));
    } else if (!r->unanswered) {
        write_object(engine, r, MST_KIND_PROVISIONING_REQUEST, request_name(engine, r), r->body);
        mst_text_set(&r->body, MST_STR_NONE);
    }
    if (r->refused != was_refused)
        activate(engine, root); /* the attempt rewrites the members' reason */
}

void mst_provision_answered(struct mst_engine *engine, const struct mst_event *event)
{
    struct mst_provisioner *p = engine->provisioner;
    if (!p || !mst_map_delete(&p->creating, KEY(event->effect_id)))
        return;
    uint32_t at = 0;
    for (struct request *r; (r = next_request(p, &at));) {
        if (!r->unanswered || event->effect_id < r->first_effect ||
            event->effect_id > r->last_effect)
            continue;
        const uint32_t root = root_of(&engine->cluster, r);
        if (root != MST_ROW_NONE)
            created(engine, r, root, event);
    }
}

/* False: the gang needs no request any more. */
static bool reconcile(struct mst_engine *engine, struct request *r)
{
    const uint32_t root = root_of(&engine->cluster, r);
    if (root == MST_ROW_NONE || mst_tree_satisfied(&engine->cluster, root, NULL, NULL))
        return false;
    struct mst_pod_sets sets;
    mst_pod_sets_of(&engine->cluster, &engine->provisioner->shapes, root, &engine->arena, &sets);
    r->due_ns = INT64_MAX;
    if (!r->active && engine->now_ns < r->retry_ns) {
        r->due_ns = r->retry_ns;
    } else if (!r->active) {
        if (r->retry_ns)
            activate(engine, root);
        r->retry_ns = 0;
        return sets.n > 0;
    } else if (r->failure.p) {
        fail(engine, r, r->failure); /* the object stays, for operators and the next leader */
    } else if (!mst_str_eq(r->hash, hash_text(engine, &sets))) {
        fail(engine, r, MST_STR("the missing members have changed"));
        delete_objects(engine, r);
    } else if (r->provisioned && !r->announced) {
        r->announced = true;
        report(engine, r, false, "Provisioned", MST_STR("capacity is available"));
        mst_reservation_expedite(engine, root);
        activate(engine, root);
    }
    return true;
}

void mst_provision_poll(struct mst_engine *engine)
{
    struct mst_provisioner *p = engine->provisioner;
    if (!p || engine->now_ns < p->due_ns)
        return;
    p->due_ns = INT64_MAX;
    uint32_t at = 0;
    for (struct request *r; (r = next_request(p, &at));) {
        if (r->due_ns > engine->now_ns || reconcile(engine, r)) {
            p->due_ns = MST_MIN(p->due_ns, r->due_ns);
        } else {
            delete_objects(engine, r);
            forget(p, r);
        }
        mst_arena_reset(&engine->arena);
    }
}

int64_t mst_provision_deadline(const struct mst_engine *engine)
{
    return engine->provisioner ? engine->provisioner->due_ns : INT64_MAX;
}

static struct request *request_of_group(const struct mst_engine *engine, uint32_t group)
{
    const struct mst_cluster *c = &engine->cluster;
    if (!engine->provisioner || group == MST_ROW_NONE)
        return NULL;
    struct mst_request_id id;
    return find(engine->provisioner,
                mst_request_id_of(&c->groups.v[mst_group_root(c, group)], &id));
}

const char *mst_provision_reason(const struct mst_engine *engine, uint32_t pod)
{
    const struct request *r = request_of_group(engine, engine->cluster.pods.v[pod].group);
    return r && !r->refused ? "WaitingForCapacity" : "Unschedulable";
}

/* ---- inputs ---- */

/* The delay lets a controller replace a member without invalidating the request. */
static void touch(struct mst_engine *engine, uint32_t group)
{
    struct request *r = request_of_group(engine, group);
    if (r)
        check_at(engine, r, engine->now_ns + MST_NS_PER_S);
}

void mst_provision_scheduled(struct mst_engine *engine, uint32_t root)
{
    struct request *r = request_of_group(engine, root);
    if (!r)
        return;
    delete_objects(engine, r);
    forget(engine->provisioner, r);
}

void mst_provision_pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (!engine->provisioner ||
        (p->group == MST_ROW_NONE &&
         !(engine->adapters && mst_adapters_has_pod(engine->adapters, row))))
        return;
    if (p->assigned)
        mst_pod_shape_clear(&engine->provisioner->shapes, row);
    else
        mst_pod_shape_set(&engine->provisioner->shapes, row, pod, &engine->arena);
    touch(engine, p->group);
}

void mst_provision_pod_removed(struct mst_engine *engine, uint32_t row)
{
    if (!engine->provisioner)
        return;
    mst_pod_shape_clear(&engine->provisioner->shapes, row);
    touch(engine, engine->cluster.pods.v[row].group);
}

void mst_provision_group_changed(struct mst_engine *engine, uint32_t row,
                                 const struct mst_object *group)
{
    if (engine->provisioner && group && !mst_name_is_adapted(group->u.meta.name))
        mst_text_set(&engine->provisioner->owner_versions[group->u.group.composite],
                     group->api_version);
    touch(engine, row);
}

static bool is_ours(const struct mst_engine *engine, const struct mst_meta *meta,
                    struct mst_str root_id)
{
    const struct mst_str scheduler = mst_meta_annotation(meta, ANN_SCHEDULER);
    for (uint32_t i = 0; i < engine->framework_count; i++)
        if (mst_str_eq(engine->frameworks[i].scheduler_name, scheduler))
            return meta->owners.n == 1 &&
                   (mst_str_eq(meta->owners.v[0].uid, root_id) ||
                    mst_name_is_adapted(mst_meta_annotation(meta, ANN_GANG)));
    return false;
}

static void read_status(struct mst_engine *engine, struct request *r, const mst_conditions *list)
{
    for (uint32_t i = 0; i < list->n; i++) {
        const struct mst_condition *c = &list->v[i];
        if (!mst_str_is(c->status, "True"))
            continue;
        r->provisioned |= mst_str_is(c->type, "Provisioned");
        if (mst_request_has_failed(c))
            mst_text_set(&r->failure, mst_arena_printf(&engine->arena, "%.*s: %.*s",
                                                       MST_ARG(c->type), MST_ARG(c->message)));
    }
    check_at(engine, r, engine->now_ns);
}

void mst_provision_request_set(struct mst_engine *engine, const struct mst_object *object)
{
    struct mst_provisioner *p = engine->provisioner;
    const struct mst_meta *meta = &object->u.meta;
    struct mst_str uid = MST_STR_NONE;
    const uint32_t number = mst_request_parse_name(meta->name, &uid);
    mst_request_index_update(&engine->requests, &object->u.provisioning, true);
    if (!p || !number)
        return;
    struct request *r = find(p, uid);
    if (r && r->ns != meta->namespace_)
        return;
    if ((!r || number > r->number) && is_ours(engine, meta, uid)) { /* another leader's */
        const struct mst_owner *owner = &meta->owners.v[0];
        const struct mst_str gang = mst_meta_annotation(meta, ANN_GANG);
        if (r && engine->begun)
            delete_objects(engine, r);
        if (r)
            forget(p, r);
        r = add(p, meta->namespace_, mst_str_is(owner->kind, "CompositePodGroup"),
                gang.n ? gang : owner->name, uid);
        r->number = number;
        r->active = true;
        r->template_count = object->u.provisioning.pod_sets.n;
        r->hash = mst_text_copy(mst_meta_annotation(meta, ANN_HASH));
    }
    if (r && r->active && r->number == number)
        read_status(engine, r, &object->u.provisioning.conditions);
}

void mst_provision_request_removed(struct mst_engine *engine, const struct mst_object *object)
{
    struct mst_str uid = MST_STR_NONE;
    const uint32_t number = mst_request_parse_name(object->u.meta.name, &uid);
    struct request *r = engine->provisioner ? find(engine->provisioner, uid) : NULL;
    mst_request_index_update(&engine->requests, &object->u.provisioning, false);
    if (!r || !r->active || r->unanswered || r->number != number ||
        r->ns != object->u.meta.namespace_)
        return;
    if (!engine->begun) {
        forget(engine->provisioner, r);
        return;
    }
    mst_text_set(&r->failure, MST_STR("deleted"));
    check_at(engine, r, engine->now_ns);
}
