/*
 * store.c - see store.h.
 */
#include "store.h"

#include "check.h"
#include "server.h"
#include "workload.h"

struct store store;

void store_done(void)
{
    mst_map_done(&store.by_key);
    for (size_t kind = 0; kind < MST_COUNT(store.objects); kind++)
        mst_vec_done(&store.objects[kind]);
    mst_vec_done(&store.log);
    mst_arena_done(&store.scratch);
    store.compacted = 0;
}

struct object *store_object(mst_kind kind, struct mst_str ns, struct mst_str name)
{
    MST_AUTO(mst_buf) key = { 0 };
    uint64_t known;
    mst_buf_printf(&key, "%d/%.*s/%.*s", kind, MST_ARG(ns), MST_ARG(name));
    if (mst_map_get(&store.by_key, mst_buf_span(&key), &known))
        return store.objects[kind].v[known];
    struct object *object = MST_NEW(&sim.arena, struct object);
    *object = (struct object){ .kind = kind,
                               .ns = mst_arena_str(&sim.arena, ns).p,
                               .name = mst_arena_str(&sim.arena, name).p };
    mst_map_set(&store.by_key, mst_buf_span(&key), store.objects[kind].n);
    mst_vec_push(&store.objects[kind], object);
    return object;
}

const struct mst_value *store_value(const struct object *object)
{
    return object && object->newest && !object->newest->deleted ? object->newest->value : NULL;
}

struct mst_str store_text(const struct object *object, const char *path)
{
    return mst_value_text(store_value(object), path);
}

static const struct mst_value *parse(struct mst_str json, struct mst_arena *arena)
{
    const struct mst_value *value;
    struct mst_err err;
    const mst_rc rc = mst_json_parse(json, NULL, arena, NULL, &value, &err);
    mst_assert(rc == MST_OK);
    return value;
}

const struct mst_value *store_parse(struct mst_str json)
{
    return parse(json, &store.scratch);
}

struct mst_doc *store_edit(const struct object *object)
{
    mst_assert(store_value(object));
    return mst_doc_of(&store.scratch, object->newest->value);
}

static void commit(struct object *object, struct mst_doc *doc, bool deleted)
{
    MST_AUTO(mst_buf) json = { 0 };
    struct version *version = MST_NEW(&sim.arena, struct version);
    mst_doc_set_str(&store.scratch, mst_doc_get(doc, "metadata"), "resourceVersion",
                    mst_arena_printf(&store.scratch, "%u", store.log.n + 1));
    mst_doc_write(doc, &(struct mst_json_writer){ .out = &json });
    *version = (struct version){ .object = object,
                                 .previous = object->newest,
                                 .number = store.log.n + 1,
                                 .deleted = deleted,
                                 .json = mst_arena_str(&sim.arena, mst_buf_span(&json)) };
    version->value = parse(version->json, &sim.arena);
    object->newest = version;
    mst_vec_push(&store.log, version);
    mst_arena_reset(&store.scratch);
    sim_trace("version %u: %s", store.log.n,
              deleted ? sim_json("%s/%s deleted", object->ns, object->name).p : version->json.p);
    server_notify(version);
    workload_notify(version);
    check_version(version);
}

void store_create(struct object *object, struct mst_str json)
{
    struct mst_arena *arena = &store.scratch;
    struct mst_doc *doc = mst_doc_of(arena, store_parse(json));
    struct mst_doc *meta = mst_doc_at(arena, doc, "metadata", MST_OBJECT);
    mst_assert(!store_value(object));
    if (object->kind != KIND_LEASE) {
        mst_doc_set_str(arena, doc, "apiVersion", server_api_version(object->kind));
        mst_doc_set_str(arena, doc, "kind", mst_str_of(mst_kind_info(object->kind)->name));
    }
    mst_doc_set_str(arena, meta, "name", mst_str_of(object->name));
    if (object->ns[0])
        mst_doc_set_str(arena, meta, "namespace", mst_str_of(object->ns));
    mst_doc_set_str(arena, meta, "uid", mst_arena_printf(arena, "uid-%u", store.log.n + 1));
    mst_doc_set_str(arena, meta, "creationTimestamp", mst_str_of(sim_timestamp()));
    mst_doc_set_int(arena, meta, "generation", 1);
    commit(object, doc, false);
}

void store_update(struct object *object, struct mst_doc *doc)
{
    if (!mst_value_equal(mst_doc_tape(doc, &store.scratch), store_value(object)))
        commit(object, doc, false);
}

void store_patch(struct object *object, struct mst_str patch)
{
    struct mst_doc *doc = store_edit(object);
    patch_apply(doc, store_parse(patch));
    store_update(object, doc);
}

void store_delete(struct object *object)
{
    if (store_value(object))
        commit(object, store_edit(object), true);
}

const struct mst_value *store_condition(const struct object *object, const char *type)
{
    return condition_of(store_value(object), type);
}

const struct mst_value *condition_of(const struct mst_value *object, const char *type)
{
    const struct mst_value *conditions = mst_value_at(object, "status.conditions");
    if (!conditions)
        return NULL;
    MST_EACH_ELEMENT (condition, conditions)
        if (mst_str_is(mst_value_text(condition, "type"), type))
            return condition;
    return NULL;
}
