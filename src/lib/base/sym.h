/*
 * sym.h - interned strings: equal text, equal 32-bit id.
 *
 * The scheduler frees symbols whose id and text nothing on the heap refers to, and reuses their ids
 * (daemon/collector.h). A hash of an id, or an array slot indexed by it, is not a reference: store
 * the id as well. No decision may depend on the numeric order of ids.
 *
 * Owns:       the text of every symbol.
 * Invariants: a new symbol gets the lowest free id; the text behind an id never moves.
 */
#ifndef MST_SYM_H
#define MST_SYM_H

#include "base/base.h"

typedef uint32_t mst_sym;
constexpr mst_sym MST_SYM_NONE = 0;  /* absent */
constexpr mst_sym MST_SYM_EMPTY = 1; /* the empty string */

struct mst_syms;

struct mst_syms *mst_syms_new(void);
void mst_syms_free(struct mst_syms *syms);
/* The id of s, made when new. An absent span gives MST_SYM_NONE. Cost: one hash, one probe. */
mst_sym mst_sym_of(struct mst_syms *syms, struct mst_str s);
mst_sym mst_sym_of_text(struct mst_syms *syms, const char *text);
/* MST_SYM_NONE if s is not interned. */
mst_sym mst_sym_find(const struct mst_syms *syms, struct mst_str s);
/* NUL-terminated; valid while referred to. MST_SYM_NONE gives an absent span; a free id asserts. */
struct mst_str mst_sym_str(const struct mst_syms *syms, mst_sym sym);
/* Ids are below this. */
uint32_t mst_syms_count(const struct mst_syms *syms);

/* This comparison lets mst_sort order symbols by their texts. */
int mst_sym_compare(const void *a, const void *b, void *syms);

#endif
