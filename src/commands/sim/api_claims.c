/*
 * api_claims.c - the scheduler's writes to ResourceClaims, with the API server's rules.
 *
 * The simulated drivers report every binding condition as true at once.
 */
#include "api/devices.h"
#include "api/unmodelled.h"
#include "codec/doc.h"
#include "sim/apiserver_internal.h"

static void remove_consumer(struct mst_doc *list, struct mst_str uid)
{
    list->last = NULL;
    for (struct mst_doc **link = &list->first; *link;) {
        const struct mst_doc *own = mst_doc_get(*link, "uid");
        if (mst_str_eq(own ? own->text : MST_STR_NONE, uid)) {
            *link = (*link)->next;
        } else {
            list->last = *link;
            link = &(*link)->next;
        }
    }
}

/* A strategic merge patch: reservedFor merges by UID, other members are replaced. */
static void merge_status(struct mst_arena *arena, struct mst_doc *status,
                         const struct mst_value *patch)
{
    MST_EACH_MEMBER (key, patch) {
        if (key[1].type == MST_NULL) {
            mst_doc_remove(status, mst_arena_str(arena, mst_value_str(key)).p);
            continue;
        }
        struct mst_doc *member = mst_doc_make(arena, status, mst_value_str(key), key[1].type);
        if (!mst_str_is(member->key, "reservedFor")) {
            mst_doc_assign(arena, member, key + 1);
            continue;
        }
        MST_EACH_ELEMENT (consumer, key + 1) {
            remove_consumer(member, mst_value_text(consumer, "uid"));
            if (!mst_value_get(consumer, "$patch"))
                mst_doc_assign(arena, mst_doc_append(arena, member, MST_OBJECT), consumer);
        }
    }
}

static void report_devices_ready(struct mst_arena *arena, struct mst_doc *status,
                                 const struct mst_value *results)
{
    static const char *const identity[] = { "driver", "pool", "device", "shareID" };
    MST_EACH_ELEMENT (result, results) {
        const struct mst_value *types = mst_value_get(result, "bindingConditions");
        if (!types)
            continue;
        struct mst_doc *device =
            mst_doc_append(arena, mst_doc_at(arena, status, "devices", MST_ARRAY), MST_OBJECT);
        for (size_t i = 0; i < MST_COUNT(identity); i++)
            mst_doc_put(arena, device, identity[i], mst_value_get(result, identity[i]));
        MST_EACH_ELEMENT (type, types) {
            struct mst_doc *condition =
                mst_doc_append(arena, mst_doc_at(arena, device, "conditions", MST_ARRAY),
                               MST_OBJECT);
            mst_doc_put(arena, condition, "type", type);
            mst_doc_set_str(arena, condition, "status", MST_STR("True"));
        }
    }
}

/* Replaces the claim's status by that of `doc`. Returns NULL, or why that is invalid. */
static const char *store_claim(struct mst_apiserver *server, struct mst_served *served,
                               struct mst_doc *doc, struct mst_arena *arena)
{
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = server->scenario->api;
    api.arena = &server->arena;
    api.diags = &diags;
    mst_doc_remove(mst_doc_at(arena, doc, "metadata", MST_OBJECT), "finalizers"); /* kept in meta */
    const struct mst_object *next = mst_api_decode_one(&api, mst_doc_tape(doc, &server->arena));
    mst_assert(next);
    const struct mst_claim_status *status = &next->u.claim.status;
    if (status->consumers.n && !status->allocation)
        return "status.reservedFor: Forbidden: may not be specified when `allocated` is not set";
    if (status->consumers.n > MST_CLAIM_CONSUMERS_MAX)
        return "status.reservedFor: Too many: must have at most 256 items";
    served->object.source = next->source;
    served->object.u.claim.status = *status;
    return NULL;
}

void mst_apiserver_unreserve(struct mst_apiserver *server, struct mst_served *claim,
                             struct mst_str uid)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_doc *doc = mst_doc_of(&arena, claim->object.source);
    struct mst_doc *consumers = mst_doc_at(&arena, doc, "status.reservedFor", MST_ARRAY);
    struct mst_meta *meta = &claim->object.u.meta;
    const uint32_t finalizers = meta->finalizers.n;
    remove_consumer(consumers, uid);
    if (!consumers->first)
        mst_apiserver_set_finalizer(server, meta, MST_CLAIM_FINALIZER, false);
    if (meta->finalizers.n < finalizers)
        mst_doc_remove(doc, "status");
    if (store_claim(server, claim, doc, &arena))
        return; /* the manifest's status was invalid before */
    server->change_count++;
    mst_apiserver_publish(server, claim);
}

static const char *patch_status(struct mst_apiserver *server, struct mst_served *served,
                                const struct mst_value *patch)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *results = mst_value_at(patch, "allocation.devices.results");
    /* A packed source is expanded into the arena that it is given. */
    struct mst_doc *doc = mst_doc_of(served->object.kind == MST_KIND_POD ? &server->arena : &arena,
                                     served->object.source);
    struct mst_doc *status = mst_doc_at(&arena, doc, "status", MST_OBJECT);
    merge_status(&arena, status, patch);
    if (served->object.kind == MST_KIND_POD) {
        served->object.source = mst_doc_tape(doc, &server->arena);
        return NULL;
    }
    if (results && served->object.u.claim.status.allocation)
        return "status.allocation: Invalid value: field is immutable";
    if (results) {
        report_devices_ready(&arena, status, results);
        mst_apiserver_set_finalizer(server, &served->object.u.meta, MST_CLAIM_FINALIZER, true);
    }
    return store_claim(server, served, doc, &arena);
}

static const struct mst_value *parse(struct mst_apiserver *server, struct mst_str json)
{
    struct mst_arena *arena = &server->scenario->arena;
    const struct mst_value *value = NULL;
    struct mst_err err;
    const mst_rc rc = mst_json_parse(mst_arena_str(arena, json), NULL, arena, NULL, &value, &err);
    mst_assert(rc == MST_OK);
    return value;
}

struct mst_str mst_apiserver_write_claim(struct mst_apiserver *server,
                                         const struct mst_effect *effect)
{
    struct mst_served *served =
        mst_apiserver_find(server, effect->object_kind, effect->ns, effect->name);
    const bool exists = served && served->live &&
                        (!effect->uid.n || mst_str_eq(effect->uid, served->object.u.meta.uid));
    struct mst_str error = MST_STR_NONE;
    const char *problem = NULL;
    if (mst_write_deletes(&effect->write)) {
        if (exists)
            mst_apiserver_remove(server, served);
    } else if (effect->write.op == MST_WRITE_CREATE) {
        if (exists)
            problem = "already exists";
        else
            (void)mst_apiserver_create(server, parse(server, effect->write.json.body), &error);
    } else {
        problem = exists ? patch_status(server, served, parse(server, effect->write.json.body))
                         : "not found";
        if (!problem)
            mst_apiserver_publish(server, served);
    }
    return problem ? mst_arena_printf(&server->arena, "%s \"%.*s\": %s",
                                      mst_kind_name(effect->object_kind), MST_ARG(effect->name),
                                      problem)
                   : error;
}
