/*
 * provision.c - see provision.h.
 *
 * Watch events only record facts. mst_provision_poll acts on them, so a standby emits nothing.
 */
#include "api/api.h"
#include "backlog/reservation.h"
#include "base/time_text.h"
#include "cluster/aside.h"
#include "cluster/text.h"
#include "cluster/tree.h"
#include "effects/effects.h"
#include "effects/stored_text.h"
#include "provision/provision_internal.h"
#include "provision/request_index.h"

#define MINUTE_NS (60 * MST_NS_PER_S)
#define PAUSE_MAX_NS (30 * MINUTE_NS)
#define REVIEW_NS (15 * MST_NS_PER_S) /* Scale-down takes a minute or more. */

struct mst_provisioner *mst_provisioner_new(const struct mst_config *config)
{
    if (!mst_config_provisions(config))
        return NULL;
    struct mst_provisioner *p = mst_calloc(1, sizeof(*p));
    p->due_ns = INT64_MAX;
    return p;
}

static struct mst_provision *next_request(const struct mst_provisioner *p, uint32_t *at)
{
    const struct mst_map_entry *entry;
    return mst_map_next(&p->requests, at, &entry) ? (void *)(uintptr_t)entry->value : NULL;
}

static struct mst_provision *find(const struct mst_provisioner *p, struct mst_str root_id)
{
    return root_id.n ? mst_map_get_ptr(&p->requests, root_id) : NULL;
}

static struct mst_provision *add(struct mst_provisioner *p, mst_sym ns, bool composite,
                                 struct mst_str name, struct mst_str uid)
{
    struct mst_provision *r = mst_calloc(1, sizeof(*r));
    *r = (struct mst_provision){ .ns = ns,
                                 .composite = composite,
                                 .root_name = mst_text_copy(name),
                                 .root_id = mst_text_copy(uid),
                                 .due_ns = INT64_MAX };
    mst_map_set(&p->requests, uid, (uintptr_t)r);
    return r;
}

static void forget(struct mst_provisioner *p, struct mst_provision *r)
{
    mst_map_delete(&p->requests, r->root_id);
    struct mst_str *const texts[] = { &r->root_name, &r->root_id, &r->hash,
                                      &r->body,      &r->failure, &r->delay };
    for (size_t i = 0; i < MST_COUNT(texts); i++)
        mst_text_free(texts[i]);
    mst_map_done(&r->keepers);
    mst_free(r);
}

void mst_provisioner_free(struct mst_provisioner *provisioner)
{
    uint32_t at = 0;
    for (struct mst_provision *r; (r = next_request(provisioner, &at));)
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

static void check_at(struct mst_engine *engine, struct mst_provision *r, int64_t at_ns)
{
    r->due_ns = MST_MIN(r->due_ns, at_ns);
    engine->provisioner->due_ns = MST_MIN(engine->provisioner->due_ns, at_ns);
}

static uint32_t root_of(const struct mst_cluster *c, const struct mst_provision *r)
{
    struct mst_request_id id;
    const uint32_t row = mst_name_is_adapted(r->root_name)
                             ? mst_adapted_root_row(c, r->ns, r->root_name)
                             : mst_cluster_group_as(c, r->composite, r->ns, r->root_name);
    const bool same = row != MST_ROW_NONE && c->groups.v[row].tree.root == row &&
                      mst_str_eq(mst_request_id_of(&c->groups.v[row], &id), r->root_id);
    return same ? row : MST_ROW_NONE;
}

static void activate(struct mst_engine *engine, uint32_t root)
{
    mst_queue_activate(engine->queue, mst_group_ref(&engine->cluster, root), engine->now_ns);
}

/* ---- decisions ---- */

static void report(struct mst_engine *engine, const struct mst_provision *r, bool warning,
                   const char *reason, struct mst_str text)
{
    const struct mst_str name = mst_provision_name(engine, r);
    mst_effect_group_event(engine, root_of(&engine->cluster, r), warning, reason, "Provisioning",
                           mst_arena_printf(&engine->arena, "ProvisioningRequest %.*s: %.*s",
                                            MST_ARG(name), MST_ARG(text)));
}

static int64_t expiry_of(const struct mst_provision *r)
{
    return r->created_ns + r->timeout_ns + (r->provisioned ? MST_NODES_DUE_NS : 0);
}

/* Ends the try. The next comes after a pause that doubles, and lasts at least `pause_min_ns`. */
static void back_off(struct mst_engine *engine, struct mst_provision *r, int64_t pause_min_ns)
{
    mst_assert(r->number > r->replaced);
    const uint32_t failures = r->number - r->replaced;
    const int64_t pause_ns = failures > 5 ? PAUSE_MAX_NS : MINUTE_NS << (failures - 1);
    r->turn = 0;
    r->active = false;
    r->retry_ns = engine->now_ns + MST_MAX(pause_ns, pause_min_ns);
    check_at(engine, r, r->retry_ns);
}

static void fail(struct mst_engine *engine, struct mst_provision *r, uint32_t root,
                 struct mst_str cause, int64_t pause_min_ns)
{
    MST_AUTO(mst_buf) text = { 0 };
    back_off(engine, r, pause_min_ns);
    mst_buf_printf(&text, "%.*s%s; next request in ", MST_ARG(cause),
                   r->declined ? "" : "; members are marked Unschedulable");
    mst_duration_print_short(r->retry_ns - engine->now_ns, &text);
    report(engine, r, true, "ProvisioningFailed", mst_buf_span(&text));
    mst_reservation_await_nodes(engine, root, false);
    activate(engine, root); /* the attempt rewrites the members' reason */
}

/* The pause that a previous leader has left in the members' messages; 0: none. */
static int64_t inherited_pause(const struct mst_engine *engine, uint32_t root, int64_t max_ns)
{
    const struct mst_cluster *c = &engine->cluster;
    int64_t until_ns = 0;
    for (uint32_t pod = mst_tree_first_pod(c, root); pod != MST_ROW_NONE && !until_ns;
         pod = mst_tree_next_pod(c, root, pod))
        until_ns =
            mst_message_time(c->pods.v[pod].scheduled.message, MST_SAYS_NEXT_REQUEST, max_ns);
    return until_ns;
}

static void refuse(struct mst_engine *engine, struct mst_provision *r, uint32_t root,
                   struct mst_str cause)
{
    if (!r->refused)
        mst_effect_group_event(engine, root, true, "ProvisioningUnavailable", "Provisioning",
                               mst_arena_printf(&engine->arena,
                                                "cannot create a ProvisioningRequest, so members "
                                                "are marked Unschedulable: %.*s",
                                                MST_ARG(cause)));
    r->refused = true;
    r->declined = false;
    mst_provision_delete(engine, r);
}

void mst_provision_rejected(struct mst_engine *engine, const struct mst_group_try *t)
{
    struct mst_provisioner *p = engine->provisioner;
    const struct mst_group_row *g = &engine->cluster.groups.v[t->group];
    const struct mst_gang_options *options = &engine->gang_options[t->fw->profile];
    if (!options->provisioning_class.n || mst_group_is_nominated(t) || t->code == MST_ERROR ||
        g->policy != MST_POLICY_GANG)
        return;
    struct mst_request_id buffer;
    const struct mst_str id = mst_request_id_of(g, &buffer);
    struct mst_provision *r = find(p, id);
    if (r && (r->active || engine->now_ns < r->retry_ns))
        return;
    struct mst_pod_sets sets;
    mst_pod_sets_of(&engine->cluster, &p->shapes, t->group, &engine->arena, &sets);
    if (!sets.n)
        return;
    if (!r) {
        r = add(p, g->ns, g->composite, g->name, id);
        r->retry_ns = inherited_pause(engine, t->group,
                                      engine->now_ns +
                                          MST_MAX(PAUSE_MAX_NS, options->provisioning_timeout_ns));
    }
    if (sets.obstacle) {
        refuse(engine, r, t->group, mst_str_of(sets.obstacle));
    } else if (engine->now_ns < r->retry_ns) {
        check_at(engine, r, r->retry_ns);
    } else {
        mst_provision_steer(engine, r, &sets, t->fw);
        mst_provision_create(engine, r, &sets, t->fw);
        check_at(engine, r, expiry_of(r));
    }
}

static void created(struct mst_engine *engine, struct mst_provision *r, uint32_t root,
                    const struct mst_event *event)
{
    const bool was_refused = r->refused;
    r->unanswered--;
    if (event->kind == MST_EVENT_EFFECT_FAILED) {
        refuse(engine, r, root,
               mst_arena_printf(&engine->arena, "%.*s (check the CRD and the RBAC permissions)",
                                MST_ARG(event->reason)));
        back_off(engine, r, 0);
    } else if (!r->body.p) {
        r->refused = false;
        report(engine, r, false, "ProvisioningRequested", MST_STR("created"));
    } else if (!r->unanswered) {
        mst_provision_create_request(engine, r);
    }
    if (r->refused != was_refused)
        activate(engine, root); /* the attempt rewrites the members' reason */
}

void mst_provision_answered(struct mst_engine *engine, const struct mst_event *event)
{
    struct mst_provisioner *p = engine->provisioner;
    if (!mst_map_delete(&p->creating, MST_KEY(event->effect_id)))
        return;
    uint32_t at = 0;
    for (struct mst_provision *r; (r = next_request(p, &at));) {
        if (!r->unanswered || event->effect_id < r->first_effect ||
            event->effect_id > r->last_effect)
            continue;
        const uint32_t root = root_of(&engine->cluster, r);
        if (root != MST_ROW_NONE)
            created(engine, r, root, event);
    }
}

/* The objects go, or the autoscaler could buy nodes for both them and the Unschedulable members. */
static void expire(struct mst_engine *engine, struct mst_provision *r, uint32_t root)
{
    const char *cause = r->provisioned ? "provisioned, but the gang still does not fit"
                        : r->delay.p   ? "not provisioned within provisioningTimeout"
                                       : "no answer within provisioningTimeout";
    r->declined = false;
    fail(engine, r, root, mst_str_of(cause), r->timeout_ns);
    mst_provision_delete(engine, r);
}

static void report_progress(struct mst_engine *engine, struct mst_provision *r, uint32_t root)
{
    if (r->provisioned && !r->announced) {
        r->announced = true;
        r->declined = false;
        report(engine, r, false, "Provisioned", MST_STR("capacity is available"));
        mst_reservation_await_nodes(engine, root, true);
        activate(engine, root);
    } else if (!r->provisioned && r->delay.p && !r->delay_reported) {
        r->delay_reported = true;
        report(engine, r, true, "NotProvisioned", r->delay);
    }
}

/* Ends a refused try. The next attempt after the pause makes a new request. */
static void replace(struct mst_engine *engine, struct mst_provision *r, uint32_t root,
                    int64_t pause_ns)
{
    mst_provision_delete(engine, r);
    r->replaced++;
    r->turn = r->more_turns ? r->turn + 1 : 0;
    r->retry_ns = engine->now_ns + pause_ns;
    r->due_ns = engine->now_ns + (pause_ns ? MST_MIN(pause_ns, REVIEW_NS) : REVIEW_NS);
    activate(engine, root);
}

/* Returns whether they have changed. */
static bool update_keepers(struct mst_engine *engine, struct mst_provision *r, uint32_t root)
{
    uint32_t *pods;
    const uint32_t n = mst_reservation_free_members(engine, root, &pods);
    struct mst_map next = { 0 };
    bool changed = false;
    for (uint32_t i = 0; i < n; i++) {
        changed |= !mst_map_delete(&r->keepers, MST_KEY(pods[i]));
        mst_map_set(&next, MST_KEY(pods[i]), 0);
    }
    changed |= mst_map_count(&r->keepers) > 0;
    mst_map_done(&r->keepers);
    r->keepers = next;
    return changed;
}

/*
 * A refused gang can only wait for existing nodes. The autoscaler keeps a free one for an
 * Unschedulable pod that fits it. It would count that pod on top of a request, so they alternate.
 */
static void respect_refusal(struct mst_engine *engine, struct mst_provision *r, uint32_t root)
{
    const bool first = !r->declined;
    r->declined = true;
    report_progress(engine, r, root);
    if (first) {
        mst_reservation_expedite(engine, root);
        activate(engine, root);
    }
    (void)update_keepers(engine, r, root);
    if (!r->more_turns && mst_map_count(&r->keepers))
        replace(engine, r, root, r->timeout_ns);
    else if (r->more_turns || engine->now_ns >= expiry_of(r))
        replace(engine, r, root, 0);
    else
        r->due_ns = MST_MIN(expiry_of(r), engine->now_ns + (first ? 2 * MST_NS_PER_S : REVIEW_NS));
}

/* False: the gang needs no request any more. */
static bool reconcile(struct mst_engine *engine, struct mst_provision *r)
{
    const uint32_t root = root_of(&engine->cluster, r);
    if (root == MST_ROW_NONE ||
        mst_aside_until(&engine->cluster, mst_group_ref(&engine->cluster, root)))
        return false;
    mst_focus_on(engine, mst_group_ref(&engine->cluster, root));
    if (mst_tree_satisfied(&engine->cluster, root, NULL, NULL)) {
        mst_reservation_await_nodes(engine, root, false);
        activate(engine, root); /* members beyond the minimum get their reason back */
        return false;
    }
    struct mst_pod_sets sets;
    mst_pod_sets_of(&engine->cluster, &engine->provisioner->shapes, root, &engine->arena, &sets);
    r->due_ns = INT64_MAX;
    if (!r->active && engine->now_ns < r->retry_ns) {
        if (!sets.n) /* A failed request stays only while a pod waits for it. */
            mst_provision_delete(engine, r);
        r->due_ns = r->declined || r->template_count
                        ? MST_MIN(r->retry_ns, engine->now_ns + REVIEW_NS)
                        : r->retry_ns;
        if (r->declined && update_keepers(engine, r, root))
            activate(engine, root);
    } else if (!r->active) {
        if (r->retry_ns)
            activate(engine, root);
        r->retry_ns = 0;
        return sets.n > 0;
    } else if (r->failure.p) {
        r->declined = false;
        fail(engine, r, root, r->failure, 0); /* the object stays, for operators to see */
        r->due_ns = engine->now_ns + REVIEW_NS;
    } else if (!mst_str_eq(r->hash, mst_provision_hash(engine, &sets))) {
        if (r->declined) /* The members stay hidden during the pause, so it is the shortest. */
            r->replaced = r->number - 1;
        fail(engine, r, root, MST_STR("the missing members have changed"), 0);
        mst_provision_delete(engine, r);
    } else if (r->not_found && !r->provisioned &&
               (r->more_turns || !(r->falls_back || r->spans_groups))) {
        respect_refusal(engine, r, root);
    } else if (engine->now_ns >= expiry_of(r)) {
        expire(engine, r, root);
    } else {
        r->due_ns = expiry_of(r);
        report_progress(engine, r, root);
    }
    mst_assert(!r->active || r->due_ns <= expiry_of(r));
    return true;
}

static void delete_superseded(struct mst_engine *engine, struct mst_provision *r)
{
    struct mst_provision old = { .ns = r->ns,
                                 .root_id = r->root_id,
                                 .number = r->superseded.number,
                                 .template_count = r->superseded.template_count };
    mst_provision_delete(engine, &old);
    r->superseded = (struct mst_old_try){ 0 };
}

void mst_provision_poll(struct mst_engine *engine)
{
    struct mst_provisioner *p = engine->provisioner;
    if (engine->now_ns < p->due_ns)
        return;
    p->due_ns = INT64_MAX;
    uint32_t at = 0;
    for (struct mst_provision *r; (r = next_request(p, &at));) {
        if (r->superseded.number)
            delete_superseded(engine, r);
        if (r->due_ns > engine->now_ns || reconcile(engine, r)) {
            p->due_ns = MST_MIN(p->due_ns, r->due_ns);
        } else {
            mst_provision_delete(engine, r);
            forget(p, r);
        }
        mst_arena_reset(&engine->arena);
    }
}

int64_t mst_provision_deadline(const struct mst_engine *engine)
{
    return engine->provisioner->due_ns;
}

void mst_provision_check(struct mst_engine *engine)
{
    const struct mst_provisioner *p = engine->provisioner;
    uint32_t at = 0;
    for (const struct mst_provision *r; (r = next_request(p, &at));) {
        mst_assert(p->due_ns <= r->due_ns && find(p, r->root_id) == r);
        mst_assert(!r->active || r->due_ns <= MST_MAX(expiry_of(r), engine->now_ns));
    }
}

static struct mst_provision *request_of_group(const struct mst_engine *engine, uint32_t group)
{
    const struct mst_cluster *c = &engine->cluster;
    if (group == MST_ROW_NONE)
        return NULL;
    struct mst_request_id id;
    return find(engine->provisioner,
                mst_request_id_of(&c->groups.v[mst_group_root(c, group)], &id));
}

const char *mst_provision_reason(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_provision *r = request_of_group(engine, engine->cluster.pods.v[pod].group);

    if (!r || r->refused)
        return "Unschedulable";
    const bool keeps = engine->now_ns < r->retry_ns && mst_map_has(&r->keepers, MST_KEY(pod));
    return r->active || (r->declined && !keeps) ? "WaitingForCapacity" : "Unschedulable";
}

struct mst_str mst_provision_message(struct mst_engine *engine, uint32_t pod,
                                     struct mst_str message)
{
    if (!message.n)
        return message;
    const struct mst_provision *r = request_of_group(engine, engine->cluster.pods.v[pod].group);
    const char *old =
        memmem(message.p, message.n, MST_SAYS_NEXT_REQUEST, strlen(MST_SAYS_NEXT_REQUEST));
    if (!old)
        old = memmem(message.p, message.n, MST_REQUEST_DECLINED, strlen(MST_REQUEST_DECLINED));
    MST_AUTO(mst_buf) text = { 0 };
    mst_buf_add(&text, message.p, old ? (size_t)(old - message.p) : message.n);
    if (r && r->declined) {
        mst_buf_text(&text, MST_REQUEST_DECLINED);
    } else if (r && !r->refused && engine->now_ns < r->retry_ns) {
        mst_buf_text(&text, MST_SAYS_NEXT_REQUEST);
        mst_time_print(r->retry_ns / MST_NS_PER_S, 0, &text);
    }
    return mst_arena_str(&engine->arena, mst_buf_span(&text));
}

/* ---- inputs ---- */

/* The delay lets a controller replace a member without invalidating the request. */
static void touch(struct mst_engine *engine, uint32_t group)
{
    struct mst_provision *r = request_of_group(engine, group);
    if (r)
        check_at(engine, r, engine->now_ns + MST_NS_PER_S);
}

void mst_provision_scheduled(struct mst_engine *engine, uint32_t root)
{
    struct mst_provision *r = request_of_group(engine, root);
    if (!r)
        return;
    mst_provision_delete(engine, r);
    forget(engine->provisioner, r);
}

void mst_provision_pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (p->group == MST_ROW_NONE &&
        !(engine->adapters && mst_adapters_has_pod(engine->adapters, row)))
        return;
    if (p->assigned)
        mst_pod_shape_clear(&engine->provisioner->shapes, row);
    else
        mst_pod_shape_set(&engine->provisioner->shapes, row, pod, &engine->arena);
    touch(engine, p->group);
}

void mst_provision_pod_removed(struct mst_engine *engine, uint32_t row)
{
    mst_pod_shape_clear(&engine->provisioner->shapes, row);
    touch(engine, engine->cluster.pods.v[row].group);
}

void mst_provision_group_changed(struct mst_engine *engine, uint32_t row,
                                 const struct mst_object *group)
{
    if (group && !mst_name_is_adapted(group->u.meta.name))
        mst_text_set(&engine->provisioner->owner_versions[group->u.group.composite],
                     group->api_version);
    touch(engine, row);
}

/* The options of the scheduler profile that created the request; NULL if it is not ours. */
static const struct mst_gang_options *creator_of(const struct mst_engine *engine,
                                                 const struct mst_meta *meta,
                                                 struct mst_str root_id)
{
    if (meta->owners.n != 1 ||
        (!mst_str_eq(meta->owners.v[0].uid, root_id) &&
         !mst_name_is_adapted(mst_meta_annotation(meta, MST_ANN_REQUEST_GANG))))
        return NULL;
    const struct mst_str scheduler = mst_meta_annotation(meta, MST_ANN_REQUEST_SCHEDULER);
    for (uint32_t i = 0; i < engine->framework_count; i++)
        if (mst_str_eq(engine->frameworks[i].scheduler_name, scheduler))
            return &engine->gang_options[i];
    return NULL;
}

static void read_status(struct mst_engine *engine, struct mst_provision *r,
                        const mst_conditions *list)
{
    for (uint32_t i = 0; i < list->n; i++) {
        const struct mst_condition *c = &list->v[i];
        if (mst_str_is(c->type, "Provisioned") && mst_str_is(c->status, "False"))
            mst_text_set(&r->delay, mst_arena_printf(&engine->arena, "%.*s: %.*s",
                                                     MST_ARG(c->reason), MST_ARG(c->message)));
        if (mst_str_is(c->type, "Provisioned"))
            r->not_found |= mst_str_is(c->reason, "CapacityIsNotFound");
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
    if (!number)
        return;
    struct mst_provision *r = find(p, uid);
    if (r && r->ns != meta->namespace_)
        return;
    const struct mst_gang_options *creator = creator_of(engine, meta, uid);
    if ((!r || number > r->number) && creator) { /* another leader's */
        const struct mst_owner *owner = &meta->owners.v[0];
        const struct mst_str gang = mst_meta_annotation(meta, MST_ANN_REQUEST_GANG);
        if (r && engine->begun)
            mst_provision_delete(engine, r);
        const struct mst_old_try old = { r && r->template_count ? r->number : 0,
                                         r ? r->template_count : 0 };
        if (r)
            forget(p, r);
        r = add(p, meta->namespace_, mst_str_is(owner->kind, "CompositePodGroup"),
                gang.n ? gang : owner->name, uid);
        r->number = number;
        r->superseded = old;
        r->active = true;
        r->created_ns = meta->created.set ? mst_clamped_ns(meta->created.unix_s, engine->now_ns)
                                          : engine->now_ns;
        r->timeout_ns = creator->provisioning_timeout_ns;
        r->falls_back = creator->provisioning_fallback;
        r->template_count = object->u.provisioning.pod_sets.n;
        r->hash = mst_text_copy(mst_meta_annotation(meta, MST_ANN_REQUEST_HASH));
    } else if (creator && number < r->number && !engine->begun) {
        r->superseded = (struct mst_old_try){ number, object->u.provisioning.pod_sets.n };
    }
    if (r && r->active && r->number == number)
        read_status(engine, r, &object->u.provisioning.conditions);
}

void mst_provision_request_removed(struct mst_engine *engine, const struct mst_object *object)
{
    struct mst_str uid = MST_STR_NONE;
    const uint32_t number = mst_request_parse_name(object->u.meta.name, &uid);
    struct mst_provision *r = find(engine->provisioner, uid);
    if (r && r->superseded.number == number && r->ns == object->u.meta.namespace_)
        r->superseded = (struct mst_old_try){ 0 };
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
