/*
 * digits.h - reads the number at the start of a span.
 */
#ifndef MST_DIGITS_H
#define MST_DIGITS_H

#include "base/base.h"

/* Takes all digits off the front of `text`. Returns their number up to `most`, or 0 without any. */
uint64_t mst_take_digits(struct mst_str *text, uint64_t most);

#endif
