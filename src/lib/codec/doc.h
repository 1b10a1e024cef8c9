/*
 * doc.h - a JSON value that can be changed: what a manifest becomes when the server fills things
 * in.
 *
 * Owns:       nothing; values live in the arena they were made in, text where it came from.
 * Invariants: keys of an object are unique and keep their order; new keys go to the end.
 */
#ifndef MST_DOC_H
#define MST_DOC_H

#include "codec/json.h"

struct mst_doc {
    mst_value_type type;
    uint32_t line, col;  /* in the source; 0: built by the program */
    struct mst_str text; /* MST_NUMBER, MST_STRING */
    struct mst_str key;  /* in an object */
    struct mst_doc *first, *last, *next;
};

/* A copy of a tape. No recursion; depth is limited by the tape's readers. */
struct mst_doc *mst_doc_of(struct mst_arena *arena, const struct mst_value *value);
struct mst_doc *mst_doc_new(struct mst_arena *arena, mst_value_type type);

/* NULL when there is none, or `object` is no object. */
struct mst_doc *mst_doc_get(const struct mst_doc *object, const char *key);
/* The member, made as an empty value of that type when it is absent, null or of another type. */
struct mst_doc *mst_doc_make(struct mst_arena *arena, struct mst_doc *object, struct mst_str key,
                             mst_value_type type);
void mst_doc_remove(struct mst_doc *object, const char *key);
/* Empties an array or object. */
void mst_doc_clear(struct mst_doc *container);
/* Adds an empty value to an array. */
struct mst_doc *mst_doc_append(struct mst_arena *arena, struct mst_doc *array, mst_value_type type);

/* Set or replace one member. */
void mst_doc_set_str(struct mst_arena *arena, struct mst_doc *object, const char *key,
                     struct mst_str text);
void mst_doc_set_int(struct mst_arena *arena, struct mst_doc *object, const char *key,
                     int64_t number);

/* No recursion. Fails never; nesting deeper than MST_DEPTH_MAX is asserted. */
void mst_doc_write(const struct mst_doc *doc, struct mst_json_writer *w);

/* The document as a tape in `arena`. Texts are borrowed, not copied. */
const struct mst_value *mst_doc_tape(const struct mst_doc *doc, struct mst_arena *arena);

/* ---- dotted paths ("spec.template"); "" is the value itself; every reader accepts NULL ---- */

/* Removes the first step from a path and returns it. */
struct mst_str mst_path_next(const char **path);
/* mst_value_get with a span as the key. */
const struct mst_value *mst_value_member(const struct mst_value *v, struct mst_str key);
/* NULL when the value is absent or null. */
const struct mst_value *mst_value_at(const struct mst_value *v, const char *path);
/* An absent span when the value is no string. */
struct mst_str mst_value_text(const struct mst_value *v, const char *path);
/* The annotation or label of a manifest or template, or an absent span. */
struct mst_str mst_manifest_annotation(const struct mst_value *object, const char *key);
struct mst_str mst_manifest_label(const struct mst_value *object, const char *key);
/* The integer at the path, or `fallback` if there is none. */
int64_t mst_value_int_at(const struct mst_value *v, const char *path, int64_t fallback);
/* Whether two values are written alike, with members in the same order. */
bool mst_value_equal(const struct mst_value *a, const struct mst_value *b);
/* "spec.jobs[2].name": the path from `root` to `v`; "" if `v` is not inside. */
struct mst_str mst_value_path(const struct mst_value *root, const struct mst_value *v,
                              struct mst_arena *arena);
/* mst_doc_make along a path, which must outlive the document. */
struct mst_doc *mst_doc_at(struct mst_arena *arena, struct mst_doc *object, const char *path,
                           mst_value_type type);
/* Replaces a value with a copy of `value`. */
void mst_doc_assign(struct mst_arena *arena, struct mst_doc *doc, const struct mst_value *value);
/* Sets the member at a path to a copy of `value`, unless that is NULL or null. */
void mst_doc_put(struct mst_arena *arena, struct mst_doc *object, const char *path,
                 const struct mst_value *value);

#endif
