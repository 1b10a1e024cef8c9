/*
 * check_queues.c - see check_queues.h. It asks the scheduler's own readers.
 */
#include "cli/check_queues.h"

#include "api/kinds.h"
#include "api/queue_objects.h"
#include "codec/doc.h"
#include "codec/documents.h"
#include "teams/document.h"
#include "teams/store.h"

static const mst_team_source FOREIGN[] = { MST_TEAMS_VOLCANO, MST_TEAMS_KAI };

struct check {
    struct mst_api api;
    struct mst_str unread;
    struct mst_team_store *stores[MST_COUNT(FOREIGN)];
    struct mst_map lines;            /* kind and name of a Queue -> its line */
    uint32_t documents, config_line; /* the second: of a KubeSchedulerConfiguration, or 0 */
    bool is_list, has_objects;
};

static bool read_text(void *ctx, struct mst_buf *out)
{
    struct check *c = ctx;
    if (!c->unread.n)
        return false;
    mst_buf_str(out, c->unread);
    c->unread.n = 0;
    return true;
}

static void check_config_map(const struct check *c, const struct mst_object *object)
{
    const struct mst_value *text =
        mst_value_member(object->u.foreign.spec, MST_STR(MST_QUEUES_KEY));
    MST_AUTO(mst_diags) found = { 0 };
    if (!text || text->type != MST_STRING) {
        mst_diag_add(c->api.diags, MST_DIAG_ERROR, text ? text : object->source,
                     "data: expected the key " MST_QUEUES_KEY " with the queues as text, after "
                     "\"" MST_QUEUES_KEY ": |\"");
        return;
    }
    mst_team_tree_free(mst_team_document_read(c->api.syms, mst_value_str(text), &found));
    for (uint32_t i = 0; i < found.list.n; i++)
        mst_diag_add(c->api.diags, MST_DIAG_ERROR, text, "line %u of " MST_QUEUES_KEY ": %.*s",
                     found.list.v[i].line, MST_ARG(found.list.v[i].text));
}

static struct mst_str key_of(const struct check *c, mst_kind kind, struct mst_str name)
{
    return mst_arena_printf(c->api.arena, "%d/%.*s", (int)kind, MST_ARG(name));
}

static bool on_object(void *ctx, struct mst_object *object)
{
    struct check *c = ctx;
    const struct mst_str name = object->u.meta.name;
    if (!name.n)
        mst_diag_add(c->api.diags, MST_DIAG_ERROR, object->source, "metadata.name: required");
    else if (object->kind == MST_KIND_CONFIG_MAP)
        check_config_map(c, object);
    else
        mst_map_set(&c->lines, key_of(c, object->kind, name), object->source->line);
    for (size_t i = 0; i < MST_COUNT(FOREIGN) && name.n; i++)
        (void)mst_team_store_object(c->stores[i], object, true);
    return true;
}

static bool defines_queues(const struct mst_document *d)
{
    if (mst_str_is(d->kind, "ConfigMap"))
        return mst_str_is(mst_value_text(d->value, "metadata.name"), MST_QUEUES_NAME);
    return mst_str_is(d->kind, "Queue") &&
           (mst_str_has_prefix(d->api_version, mst_kind_volcano_queue.group) ||
            mst_str_has_prefix(d->api_version, mst_kind_kai_queue.group));
}

static bool on_document(void *ctx, const struct mst_document *d)
{
    struct check *c = ctx;
    c->is_list |= !c->documents++ && d->value->type == MST_ARRAY;
    if (mst_str_is(d->kind, "KubeSchedulerConfiguration"))
        c->config_line = d->value->line;
    if (!c->is_list && defines_queues(d)) {
        c->has_objects = true;
        (void)mst_api_decode_item(&c->api, d->value, d->item_i, on_object, c);
    }
    return !c->is_list;
}

static void report_warnings(const struct check *c, struct mst_team_store *store)
{
    struct mst_team_warning w;
    while (mst_team_store_next_warning(store, &w)) {
        uint64_t line = 0;
        const bool invalid = strcmp(w.reason, MST_REASON_INVALID_QUEUE) == 0;
        (void)mst_map_get(&c->lines, key_of(c, w.kind, w.name), &line);
        mst_diag_add_at(c->api.diags, invalid ? MST_DIAG_ERROR : MST_DIAG_WARNING, (uint32_t)line,
                        1, "%.*s", MST_ARG(w.note));
    }
}

bool mst_check_queues(struct mst_syms *syms, struct mst_str text, struct mst_diags *diags)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_diags) syntax = { 0 };
    struct check c = { .api = { .syms = syms, .arena = &arena, .diags = diags }, .unread = text };
    for (size_t i = 0; i < MST_COUNT(FOREIGN); i++)
        c.stores[i] = mst_team_store_new(syms, FOREIGN[i]);
    mst_documents_read(&(struct mst_documents_options){ .read = read_text,
                                                        .each = on_document,
                                                        .ctx = &c },
                       &syntax);
    if (c.is_list)
        mst_team_tree_free(mst_team_document_read(syms, text, diags));
    if (c.has_objects && c.config_line)
        mst_diag_add_at(diags, MST_DIAG_ERROR, c.config_line, 1,
                        "a configuration is one document; move the queues to another file");
    for (uint32_t i = 0; i < syntax.list.n && c.has_objects; i++) {
        const struct mst_diag *d = &syntax.list.v[i];
        mst_diag_add_at(diags, d->level, d->line, d->col, "%.*s", MST_ARG(d->text));
    }
    for (size_t i = 0; i < MST_COUNT(FOREIGN); i++) {
        report_warnings(&c, c.stores[i]);
        mst_team_store_free(c.stores[i]);
    }
    mst_map_done(&c.lines);
    return c.is_list || c.has_objects;
}
