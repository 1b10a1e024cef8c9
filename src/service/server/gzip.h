/*
 * gzip.h - builds an answer in gzip from texts that were compressed apart, so that a large text is
 * compressed once for all who ask.
 *
 * Source: RFC 1951 and RFC 1952.
 */
#ifndef MST_GZIP_H
#define MST_GZIP_H

#include "base/mem.h"

/* Zero-initialised, it stands for the empty text. */
struct mst_deflated {
    struct mst_buf blocks; /* They end on a byte, refer to nothing earlier, and none is final. */
    size_t text_bytes;
    uint32_t crc;
};

/* The text has less than 2 GiB. */
struct mst_deflated mst_deflate(struct mst_str text);
void mst_deflated_done(struct mst_deflated *deflated);

/* Appends the parts' texts as one member of gzip. */
void mst_gzip_join(const struct mst_deflated *const *parts, size_t count, struct mst_buf *out);

#endif
