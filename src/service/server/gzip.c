/*
 * gzip.c - see gzip.h.
 */
#include "server/gzip.h"

#define ZLIB_CONST
#include <zlib.h>

enum { MEMORY_LEVEL = 8, FLUSH_BYTES = 16 };

struct mst_deflated mst_deflate(struct mst_str text)
{
    mst_assert(text.n < UINT32_MAX / 2);
    z_stream z = { .next_in = (const Bytef *)text.p, .avail_in = (uInt)text.n };
    struct mst_deflated out = { .text_bytes = text.n,
                                .crc = (uint32_t)crc32(0, z.next_in, z.avail_in) };
    int rc = deflateInit2(&z, Z_BEST_SPEED, Z_DEFLATED, -MAX_WBITS, MEMORY_LEVEL, 0);
    mst_assert(rc == Z_OK);
    MST_AUTO(mst_buf) room = { 0 };
    z.avail_out = (uInt)deflateBound(&z, text.n) + FLUSH_BYTES;
    mst_buf_reserve(&room, z.avail_out);
    z.next_out = (Bytef *)room.p;
    rc = deflate(&z, Z_SYNC_FLUSH);
    mst_assert(rc == Z_OK && z.avail_out);
    mst_buf_add(&out.blocks, room.p, z.total_out);
    (void)deflateEnd(&z);
    return out;
}

void mst_deflated_done(struct mst_deflated *deflated)
{
    mst_buf_done(&deflated->blocks);
}

static void add_word(struct mst_buf *out, uint32_t word)
{
    for (int shift = 0; shift < 32; shift += 8)
        mst_buf_char(out, (char)(word >> shift));
}

void mst_gzip_join(const struct mst_deflated *const *parts, size_t count, struct mst_buf *out)
{
    static const unsigned char header[10] = { 0x1f, 0x8b, Z_DEFLATED };
    static const unsigned char final_block[] = { 3, 0 };
    uLong crc = 0;
    size_t bytes = 0;
    mst_buf_add(out, header, sizeof(header));
    for (size_t i = 0; i < count; i++) {
        mst_buf_str(out, mst_buf_span(&parts[i]->blocks));
        crc = crc32_combine(crc, parts[i]->crc, (z_off_t)parts[i]->text_bytes);
        bytes += parts[i]->text_bytes;
    }
    mst_buf_add(out, final_block, sizeof(final_block));
    add_word(out, (uint32_t)crc);
    add_word(out, (uint32_t)bytes);
}
