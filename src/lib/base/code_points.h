/*
 * code_points.h - characters on a terminal: which must not reach it, and how wide the others are.
 */
#ifndef MST_CODE_POINTS_H
#define MST_CODE_POINTS_H

#include "base/base.h"

/*
 * The length of the valid UTF-8 sequence at s.p[0], and its code point; 0 for an invalid one
 * (overlong, surrogate, past U+10FFFF, cut short).
 */
size_t mst_code_point_at(struct mst_str s, uint32_t *out);
/* Code points from U+0080 on that do not show, or change how their neighbours show. */
bool mst_code_point_is_hidden(uint32_t code);
/* The columns that a text takes. A byte that is not UTF-8 takes one. */
uint32_t mst_text_width(struct mst_str text);
/* The longest start of a text that takes at most so many columns. */
struct mst_str mst_text_within(struct mst_str text, uint32_t columns);

#endif
