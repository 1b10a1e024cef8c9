/*
 * unmodelled.h - parts of decoding for manifests without a kind descriptor, such as workloads, and
 * for the manifests that controllers build from them.
 */
#ifndef MST_UNMODELLED_H
#define MST_UNMODELLED_H

#include "api/api.h"

/* Decodes metadata and, with `selector`, spec.selector. False after an error. */
bool mst_api_decode_head(struct mst_api *api, const struct mst_value *manifest, bool selector,
                         struct mst_workload_selector *out);
/* Decodes a manifest that is no list. NULL after an error. */
struct mst_object *mst_api_decode_one(struct mst_api *api, const struct mst_value *manifest);
/* Warns of members of `object`, a part of `root`, that are not among the words of `fields`. */
void mst_api_check_fields(struct mst_api *api, const struct mst_value *root,
                          const struct mst_value *object, const char *fields);
/* The priority that admission gives a pod of that class, or of none; 0 if it does not exist. */
int64_t mst_api_class_priority(struct mst_api *api, struct mst_str name, mst_class_lookup *lookup,
                               void *ctx);
/* Whether admission refuses the pod or group for want of the class it names, or of a default. */
bool mst_api_lacks_class(struct mst_api *api, const struct mst_value *manifest,
                         mst_class_lookup *lookup, void *ctx);
/* Whether `word` is one of `words`, which are separated by single spaces. */
bool mst_word_in(struct mst_str word, const char *words);
/* The text of the first error. There must be one. */
struct mst_str mst_diags_first_error(const struct mst_diags *diags);

enum { MST_GENERATED_BASE_MAX = 58 };
/* A name as a server makes it from generateName; `number` selects the suffix. */
struct mst_str mst_name_generate(struct mst_str base, uint64_t number, struct mst_arena *arena);
/* A copy with ASCII letters in lower case. */
struct mst_str mst_name_lower(struct mst_str name, struct mst_arena *arena);

#endif
