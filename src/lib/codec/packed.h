/*
 * packed.h - tapes that outlive their source text, whole or packed into a tenth of the space.
 *
 * A packed value looks like an empty object at the position of the original, except that its `p`
 * is set. mst_value_unpack and mst_doc_of restore the contents, without their positions.
 */
#ifndef MST_PACKED_H
#define MST_PACKED_H

#include "base/sym.h"
#include "codec/tape.h"

/* A copy of `value` in `arena` whose texts are owned by `texts`. */
const struct mst_value *mst_value_intern(const struct mst_value *value, struct mst_syms *texts,
                                         struct mst_arena *arena);
/* Likewise, without the member of a nested object whose value is `member`, which may be NULL. */
const struct mst_value *mst_value_intern_without(const struct mst_value *value,
                                                 const struct mst_value *member,
                                                 struct mst_syms *texts, struct mst_arena *arena);
/* The packed form of an object, in `arena`. `texts` must outlive it. */
const struct mst_value *mst_value_pack(const struct mst_value *object, struct mst_syms *texts,
                                       struct mst_arena *arena);
/* The contents of a packed value as a tape in `arena`; any other value is returned as it is. */
const struct mst_value *mst_value_unpack(const struct mst_value *value, struct mst_arena *arena);

#endif
