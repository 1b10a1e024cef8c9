/*
 * digits.c - see digits.h.
 */
#include "base/digits.h"

#include <stdlib.h>

uint64_t mst_take_digits(struct mst_str *text, uint64_t most)
{
    char copy[sizeof("100000000000000000000")] = ""; /* So many digits overflow already. */
    for (size_t n = 0; text->n && *text->p >= '0' && *text->p <= '9'; text->p++, text->n--)
        if (n + 1 < sizeof(copy) && (n || *text->p != '0'))
            copy[n++] = *text->p;
    const uint64_t number = strtoull(copy, NULL, 10);
    return MST_MIN(number, most);
}
