/*
 * request_index.c - see request_index.h.
 */
#include "provision/request_index.h"

#include <stdio.h>

#include "api/unmodelled.h"
#include "cluster/text.h"
#include "context/context.h"

enum { TRY_MAX = 100000000 };

struct mst_request_index {
    struct mst_map by_id;
};

struct entry {
    uint32_t number;
    struct mst_request_view view; /* texts on the heap */
};

struct mst_str mst_request_id_of(const struct mst_group_row *root, struct mst_request_id *buffer)
{
    if (!root->uid.n || !root->adapted)
        return root->uid;
    (void)snprintf(buffer->text, sizeof(buffer->text), "%016llx",
                   (unsigned long long)mst_hash(root->uid.p, root->uid.n));
    return mst_str_of(buffer->text);
}

uint32_t mst_request_parse_name(struct mst_str name, struct mst_str *ret_id)
{
    const size_t prefix = strlen(MST_REQUEST_PREFIX);
    uint32_t number = 0;
    size_t end = name.n;
    if (!mst_str_has_prefix(name, MST_REQUEST_PREFIX))
        return 0;
    for (uint32_t unit = 1; unit < TRY_MAX && mst_is_digit(name.p[end - 1]); unit *= 10)
        number += unit * (uint32_t)(name.p[--end] - '0');
    if (end <= prefix + 1 || name.p[end - 1] != '-')
        return 0;
    *ret_id = (struct mst_str){ name.p + prefix, end - 1 - prefix };
    return number;
}

bool mst_request_has_failed(const struct mst_condition *condition)
{
    return mst_str_is(condition->status, "True") &&
           mst_word_in(condition->type, "Failed BookingExpired CapacityRevoked");
}

static void entry_free(struct entry *entry)
{
    if (!entry)
        return;
    mst_text_free(&entry->view.name);
    mst_text_free(&entry->view.state);
    mst_text_free(&entry->view.message);
    mst_free(entry);
}

static void done(struct mst_engine *engine)
{
    struct mst_request_index *index = engine->request_index;
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&index->by_id, &at, &e);)
        entry_free((void *)(uintptr_t)e->value);
    mst_map_done(&index->by_id);
    mst_free(index);
}

static struct entry *find(const struct mst_request_index *index, mst_sym ns, struct mst_str id,
                          struct mst_buf *ret_key)
{
    uint64_t value;
    mst_buf_add(ret_key, &ns, sizeof(ns));
    mst_buf_str(ret_key, id);
    return mst_map_get(&index->by_id, mst_buf_span(ret_key), &value) ? (void *)(uintptr_t)value
                                                                     : NULL;
}

static void read_state(const mst_conditions *list, struct mst_request_view *view)
{
    static const char *const stages[] = { "Accepted", "Provisioned" };
    mst_text_set(&view->state, MST_STR("Pending"));
    for (size_t i = 0; i < MST_COUNT(stages); i++) {
        const struct mst_condition *c = mst_condition_find(list, stages[i]);
        if (c) /* Provisioned=False tells why it takes long */
            mst_text_set(&view->message, c->message);
        if (c && mst_str_is(c->status, "True"))
            mst_text_set(&view->state, c->type);
    }
    for (uint32_t i = 0; i < list->n; i++) {
        if (!mst_request_has_failed(&list->v[i]))
            continue;
        mst_text_set(&view->state, list->v[i].type);
        mst_text_set(&view->message, list->v[i].message);
    }
}

static void other_object(struct mst_engine *engine, const struct mst_object *object, bool exists)
{
    if (object->kind != MST_KIND_PROVISIONING_REQUEST)
        return;
    struct mst_request_index *index = engine->request_index;
    const struct mst_provisioning_request *request = &object->u.provisioning;
    struct mst_str id = MST_STR_NONE;
    const uint32_t number = mst_request_parse_name(request->meta.name, &id);
    if (!number)
        return;
    MST_AUTO(mst_buf) key = { 0 };
    struct entry *entry = find(index, request->meta.namespace_, id, &key);
    if (entry && entry->number > number)
        return;
    entry_free(entry);
    if (!exists) {
        mst_map_delete(&index->by_id, mst_buf_span(&key));
        return;
    }
    entry = mst_calloc(1, sizeof(*entry));
    entry->number = number;
    entry->view.name = mst_text_copy(request->meta.name);
    for (uint32_t i = 0; i < request->pod_sets.n; i++)
        entry->view.pods += request->pod_sets.v[i];
    read_state(&request->conditions, &entry->view);
    mst_map_set(&index->by_id, mst_buf_span(&key), (uintptr_t)entry);
}

struct mst_request_view mst_request_of(const struct mst_engine *engine, uint32_t root,
                                       struct mst_arena *arena)
{
    const struct mst_group_row *g = &engine->cluster.groups.v[root];
    MST_AUTO(mst_buf) key = { 0 };
    struct mst_request_id id;
    const struct entry *entry =
        g->known ? find(engine->request_index, g->ns, mst_request_id_of(g, &id), &key) : NULL;
    if (!entry)
        return (struct mst_request_view){ 0 };
    return (struct mst_request_view){ mst_arena_str(arena, entry->view.name),
                                      mst_arena_str(arena, entry->view.state),
                                      mst_arena_str(arena, entry->view.message), entry->view.pods };
}

static void nodes_ordered(struct mst_engine *engine, uint32_t root, bool *ordered)
{
    *ordered |= mst_str_is(mst_request_of(engine, root, &engine->arena).state, "Provisioned");
}

static bool init(struct mst_engine *engine)
{
    engine->request_index = mst_calloc(1, sizeof(*engine->request_index));
    return true;
}

const struct mst_policy mst_request_index_policy = {
    .init = init,
    .done = done,
    .nodes_ordered = nodes_ordered,
    .other_object = other_object,
};
