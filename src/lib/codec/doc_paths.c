/*
 * doc_paths.c - access to tapes and editable documents by dotted paths, and the way back to a tape.
 */
#include "codec/doc.h"

struct mst_str mst_path_next(const char **path)
{
    const struct mst_str step = { *path, strcspn(*path, ".") };
    *path += step.n + (step.p[step.n] == '.');
    return step;
}

const struct mst_value *mst_value_member(const struct mst_value *v, struct mst_str key)
{
    if (!v || v->type != MST_OBJECT)
        return NULL;
    MST_EACH_MEMBER (k, v)
        if (mst_str_eq(mst_value_str(k), key))
            return k + 1;
    return NULL;
}

const struct mst_value *mst_value_at(const struct mst_value *v, const char *path)
{
    while (v && *path)
        v = mst_value_member(v, mst_path_next(&path));
    return v && v->type != MST_NULL ? v : NULL;
}

int64_t mst_value_int_at(const struct mst_value *v, const char *path, int64_t fallback)
{
    v = mst_value_at(v, path);
    if (v)
        (void)mst_value_int(v, &fallback);
    return fallback;
}

struct mst_str mst_value_text(const struct mst_value *v, const char *path)
{
    v = mst_value_at(v, path);
    return v && v->type == MST_STRING ? mst_value_str(v) : MST_STR_NONE;
}

struct mst_str mst_manifest_annotation(const struct mst_value *object, const char *key)
{
    return mst_value_text(mst_value_get(mst_value_at(object, "metadata.annotations"), key), "");
}

struct mst_str mst_manifest_label(const struct mst_value *object, const char *key)
{
    return mst_value_text(mst_value_get(mst_value_at(object, "metadata.labels"), key), "");
}

bool mst_value_equal(const struct mst_value *a, const struct mst_value *b)
{
    if (!a || !b || a == b)
        return a == b;
    if (a->span != b->span)
        return false;
    for (uint32_t i = 0; i < a->span; i++) {
        if (a[i].type != b[i].type || a[i].n != b[i].n)
            return false;
        const bool text = a[i].type == MST_STRING || a[i].type == MST_NUMBER;
        if (text && a[i].n && memcmp(a[i].p, b[i].p, a[i].n) != 0)
            return false;
    }
    return true;
}

struct mst_str mst_value_path(const struct mst_value *root, const struct mst_value *v,
                              struct mst_arena *arena)
{
    MST_AUTO(mst_buf) path = { 0 };
    if ((uintptr_t)v < (uintptr_t)root || (uintptr_t)v >= (uintptr_t)mst_value_next(root))
        return MST_STR("");
    while (root < v) {
        const uint32_t key = root->type == MST_OBJECT;
        const struct mst_value *child = mst_value_first(root) + key;
        uint32_t i = 0;
        for (; mst_value_next(child) <= v; i++)
            child = mst_value_next(child) + key;
        if (key)
            mst_buf_printf(&path, "%s%.*s", path.n ? "." : "", MST_ARG(mst_value_str(child - 1)));
        else
            mst_buf_printf(&path, "[%u]", i);
        root = child;
    }
    return mst_arena_str(arena, mst_buf_span(&path));
}

struct mst_doc *mst_doc_at(struct mst_arena *arena, struct mst_doc *object, const char *path,
                           mst_value_type type)
{
    while (*path) {
        const struct mst_str key = mst_path_next(&path);
        object = mst_doc_make(arena, object, key, *path ? MST_OBJECT : type);
    }
    return object;
}

void mst_doc_assign(struct mst_arena *arena, struct mst_doc *doc, const struct mst_value *value)
{
    struct mst_doc copy = *mst_doc_of(arena, value);
    copy.key = doc->key;
    copy.next = doc->next;
    *doc = copy;
}

void mst_doc_put(struct mst_arena *arena, struct mst_doc *object, const char *path,
                 const struct mst_value *value)
{
    if (value && value->type != MST_NULL)
        mst_doc_assign(arena, mst_doc_at(arena, object, path, MST_NULL), value);
}

static struct mst_value entry_of(const struct mst_doc *doc, mst_value_type type,
                                 struct mst_str text)
{
    return (struct mst_value){ .p = text.p,
                               .n = (uint32_t)text.n,
                               .span = 1,
                               .line = doc->line,
                               .col = doc->col,
                               .type = type };
}

const struct mst_value *mst_doc_tape(const struct mst_doc *doc, struct mst_arena *arena)
{
    struct open {
        const struct mst_doc *next;
        uint32_t entry;
    };
    MST_VEC(struct open) open = { 0 };
    MST_VEC(struct mst_value) tape = { 0 };
    mst_vec_push(&open, (struct open){ doc->first, 0 });
    mst_vec_push(&tape, entry_of(doc, doc->type, doc->text));
    while (open.n) {
        struct open *top = &open.v[open.n - 1];
        struct mst_value *container = &tape.v[top->entry];
        const struct mst_doc *at = top->next;
        if (!at) {
            container->span = tape.n - top->entry;
            open.n--;
            continue;
        }
        top->next = at->next;
        container->n++;
        if (container->type == MST_OBJECT)
            mst_vec_push(&tape, entry_of(at, MST_STRING, at->key));
        mst_vec_push(&open, (struct open){ at->first, tape.n });
        mst_vec_push(&tape, entry_of(at, at->type, at->text));
    }
    struct mst_value *out = mst_arena_alloc(arena, tape.n * sizeof(*out));
    memcpy(out, tape.v, tape.n * sizeof(*out));
    mst_vec_done(&open);
    mst_vec_done(&tape);
    return out;
}
