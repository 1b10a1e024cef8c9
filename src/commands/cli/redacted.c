/*
 * redacted.c - see redacted.h.
 */
#include "cli/redacted.h"

#include "adapters/gang_evidence.h"
#include "adapters/inference.h"
#include "api/redact.h"
#include "manifest/evidence.h"

/* "PodList" says what kind its items are of, which do not say so themselves. */
static struct mst_str item_kind(const struct mst_value *list)
{
    const struct mst_value *kind = mst_value_get(list, "kind");
    struct mst_str text = kind && kind->type == MST_STRING ? mst_value_str(kind) : MST_STR_NONE;
    const size_t suffix = sizeof("List") - 1;
    if (text.n > suffix && memcmp(text.p + text.n - suffix, "List", suffix) == 0)
        text.n -= suffix;
    return text;
}

static struct mst_str api_version(const struct mst_value *list)
{
    const struct mst_value *v = mst_value_get(list, "apiVersion");
    return v && v->type == MST_STRING ? mst_value_str(v) : MST_STR_NONE;
}

void mst_redacted_write(const struct mst_value *list, const struct mst_value *item, mst_keeps keeps,
                        struct mst_arena *arena, struct mst_json_writer *w)
{
    /* Items of a generic List, as proxies and mock servers return, carry their own type. */
    const struct mst_value *typed = item_kind(item).n && api_version(item).n ? item : list;
    struct mst_doc *doc = mst_doc_of(arena, item);
    mst_doc_remove(doc, "apiVersion");
    mst_doc_remove(doc, "kind");
    mst_redact_noise(doc);
    if (keeps != MST_KEEPS_ALL) {
        mst_redact_with_evidence(doc, api_version(typed), item_kind(typed),
                                 keeps == MST_KEEPS_SAFE_MESSAGES, arena);
        mst_gang_evidence_keep(mst_owner_kind(api_version(typed), item_kind(typed)), item, arena,
                               doc);
    }
    if (mst_str_is(item_kind(typed), "Event"))
        mst_doc_set_str(arena, mst_doc_at(arena, doc, "metadata.annotations", MST_OBJECT),
                        MST_ANN_LISTED, MST_STR("true"));
    mst_jw_object_begin(w);
    mst_jw_put_str(w, "apiVersion", api_version(typed));
    mst_jw_put_str(w, "kind", item_kind(typed));
    for (const struct mst_doc *member = doc->first; member; member = member->next) {
        mst_jw_key_str(w, member->key);
        mst_doc_write(member, w);
    }
    mst_jw_object_end(w);
}

bool mst_is_routine_event(struct mst_str label, const struct mst_value *item)
{
    return mst_str_has_prefix(label, "cluster/events") && !mst_event_is_wanted(item);
}

static bool add_document(struct mst_snapshot *to, const struct mst_snapshot_document *document)
{
    MST_AUTO(mst_arena) page = { 0 };
    MST_AUTO(mst_arena) scratch = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_json_writer w = { .out = &text };
    const struct mst_value *list;
    struct mst_err err; /* It may quote the document. */
    if (mst_json_parse(document->text, NULL, &page, NULL, &list, &err))
        return false;
    mst_jw_object_begin(&w);
    mst_jw_put_text(&w, "apiVersion", "v1");
    mst_jw_put_text(&w, "kind", "List");
    mst_jw_put_array(&w, "items");
    const struct mst_value *items = mst_value_get(list, "items");
    if (items && items->type == MST_ARRAY) {
        MST_EACH_ELEMENT (item, items) {
            if (item->type == MST_OBJECT && !mst_is_routine_event(document->label, item))
                mst_redacted_write(list, item, MST_KEEPS_SAFE_MESSAGES, &scratch, &w);
            mst_arena_reset(&scratch);
        }
    }
    mst_jw_array_end(&w);
    mst_jw_object_end(&w);
    mst_snapshot_add(to, (struct mst_snapshot_document){ document->label, mst_buf_span(&text) });
    return true;
}

struct mst_snapshot *mst_redacted_snapshot(const struct mst_snapshot *snapshot)
{
    uint32_t count;
    const struct mst_snapshot_document *documents = mst_snapshot_documents(snapshot, &count);
    struct mst_snapshot *out = mst_snapshot_new_empty();
    for (uint32_t i = 0; i < count; i++) {
        if (add_document(out, &documents[i]))
            continue;
        mst_snapshot_free(out);
        return NULL;
    }
    return out;
}
