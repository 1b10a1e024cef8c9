/*
 * documents.h - reads a stream of YAML documents or JSON values of any length in bounded memory.
 *
 * A document whose kind ends in "List" is delivered item by item, and need not fit in memory.
 */
#ifndef MST_DOCUMENTS_H
#define MST_DOCUMENTS_H

#include "codec/tape.h"

/* Several times the largest object that etcd stores, to allow for indentation. */
enum { MST_DOCUMENTS_WINDOW_BYTES = 8 << 20 };

/* Valid during the callback only. */
struct mst_document {
    const struct mst_value *value;
    struct mst_str api_version, kind; /* those in `value`, else absent */
    bool is_item;                     /* of a list; then it is an object and has both */
    uint32_t item_i;
};

struct mst_documents_options {
    /* Appends some bytes of the input; false at its end. */
    bool (*read)(void *ctx, struct mst_buf *out);
    /* False stops the reading. */
    bool (*each)(void *ctx, const struct mst_document *document);
    void *ctx;
    bool json;            /* a syntax error in JSON is final: the text is not retried as YAML */
    size_t window_bytes;  /* documents up to this size are parsed whole; 0: the default */
    bool *ret_empty_list; /* set to true at a List without items; may be NULL */
};

/* The text of a member; absent when there is none, or when it is empty. */
static inline struct mst_str mst_text_member(const struct mst_value *object, const char *key)
{
    const struct mst_value *v = mst_value_get(object, key);
    return v && v->type == MST_STRING && v->n ? mst_value_str(v) : MST_STR_NONE;
}

static inline bool mst_is_list_kind(struct mst_str kind)
{
    return kind.n >= 4 && memcmp(kind.p + kind.n - 4, "List", 4) == 0;
}

/*
 * An API server leaves "apiVersion" and "kind" out of the items of a typed list. Every reader of
 * lists adds them with this function, so that an item is a manifest like any other.
 *
 * Returns  a copy in `arena` with the members that the item lacks; it borrows all texts. The item
 *          itself if it lacks none, if it is no object, or if `kind` is empty.
 */
const struct mst_value *mst_item_typed(const struct mst_value *item, struct mst_str api_version,
                                       struct mst_str kind, struct mst_arena *arena);

/*
 * Reads to the end. The input is UTF-8 or UTF-16.
 *
 * Diags    syntax errors and limits. Reading resumes at the next YAML document; items that precede
 *          an error in a large list have been delivered already.
 * Limits   MST_DOCUMENT_BYTES_MAX for what must be parsed whole.
 */
void mst_documents_read(const struct mst_documents_options *options, struct mst_diags *diags);

#endif
