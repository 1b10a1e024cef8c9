/*
 * same_object.h - whether two decoded objects are equal in all that a schema reads.
 *
 * Both must have been decoded with the same symbols. A difference is told as the path of the first
 * field that has it.
 */
#ifndef MST_TESTS_SAME_OBJECT_H
#define MST_TESTS_SAME_OBJECT_H

#include "api/api_internal.h"

struct same_list {
    const char *v;
    uint32_t n;
};

struct same_list same_list_at(const void *at);

bool same_str(struct mst_str a, struct mst_str b);

bool same_quantity(const struct mst_quantity *a, const struct mst_quantity *b);

bool same_resources(struct same_list a, struct same_list b);

/* `per` texts for each element. */
bool same_texts(struct same_list a, struct same_list b, uint32_t per);

bool same_hook(const struct mst_field *field, const void *x, const void *y);

bool same_flag(const struct mst_field *field, const void *x, const void *y);

bool same_scalar(const struct mst_field *field, const void *a, const void *b);

/* tidy: allow recursion: down the levels of a schema, whose number is fixed */
bool same_struct(const struct mst_schema *schema, const void *x, const void *y,
                 struct mst_buf *path);

bool same_templates(const struct mst_workload *a, const struct mst_workload *b,
                    struct mst_buf *path);

/* `path` gets where they differ. */
bool same_object(const struct mst_object *a, const struct mst_object *b, struct mst_buf *path);

#endif
