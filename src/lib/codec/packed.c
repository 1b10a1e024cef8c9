/*
 * packed.c - a tape as varints: per entry its type with its text's symbol or its member count, and
 * for a container also its span.
 */
#include "codec/packed.h"

enum { TYPE_BITS = 3, ENTRY_BYTES_MAX = 10 };
static_assert(MST_OBJECT < 1 << TYPE_BITS, "every type fits");

struct packed {
    const struct mst_syms *texts;
    uint32_t entry_count;
    unsigned char bytes[];
};

static bool has_text(const struct mst_value *v)
{
    return v->type == MST_STRING || v->type == MST_NUMBER;
}

static void intern_range(const struct mst_value *from, const struct mst_value *end,
                         struct mst_syms *texts, struct mst_value *out)
{
    for (; from < end; from++, out++) {
        *out = *from;
        if (has_text(from))
            out->p = mst_sym_str(texts, mst_sym_of(texts, mst_value_str(from))).p;
    }
}

const struct mst_value *mst_value_intern(const struct mst_value *value, struct mst_syms *texts,
                                         struct mst_arena *arena)
{
    struct mst_value *copy = mst_arena_alloc(arena, value->span * sizeof(*copy));
    intern_range(value, mst_value_next(value), texts, copy);
    return copy;
}

const struct mst_value *mst_value_intern_without(const struct mst_value *value,
                                                 const struct mst_value *member,
                                                 struct mst_syms *texts, struct mst_arena *arena)
{
    if (!member)
        return mst_value_intern(value, texts, arena);
    mst_assert(member > value + 1 && member < mst_value_next(value));
    const uint32_t key = (uint32_t)(member - value) - 1, gone = 1 + member->span;
    struct mst_value *copy = mst_arena_alloc(arena, (value->span - gone) * sizeof(*copy));
    intern_range(value, value + key, texts, copy);
    intern_range(mst_value_next(member), mst_value_next(value), texts, copy + key);
    uint32_t parent = 0;
    for (uint32_t i = 0; i < key; i++) {
        if (i + copy[i].span <= key)
            continue;
        copy[i].span -= gone;
        parent = i;
    }
    copy[parent].n--;
    return copy;
}

static void put_varint(struct mst_buf *out, uint64_t x)
{
    for (; x >= 0x80; x >>= 7)
        mst_buf_char(out, (char)(x | 0x80));
    mst_buf_char(out, (char)x);
}

static uint64_t take_varint(const unsigned char **at)
{
    uint64_t x = 0;
    for (uint32_t shift = 0;; shift += 7) {
        const unsigned char byte = *(*at)++;
        x |= (uint64_t)(byte & 0x7F) << shift;
        if (byte < 0x80)
            return x;
    }
}

const struct mst_value *mst_value_pack(const struct mst_value *object, struct mst_syms *texts,
                                       struct mst_arena *arena)
{
    mst_assert(object->type == MST_OBJECT);
    mst_assert(!object->p);
    MST_AUTO(mst_buf) bytes = { 0 };
    mst_buf_reserve(&bytes, (size_t)object->span * ENTRY_BYTES_MAX);
    for (const struct mst_value *v = object; v < mst_value_next(object); v++) {
        const uint64_t payload = has_text(v) ? mst_sym_of(texts, mst_value_str(v)) : v->n;
        put_varint(&bytes, payload << TYPE_BITS | v->type);
        if (v->type >= MST_ARRAY)
            put_varint(&bytes, v->span);
    }
    struct packed *packed = mst_arena_alloc(arena, sizeof(*packed) + bytes.n);
    packed->texts = texts;
    packed->entry_count = object->span;
    memcpy(packed->bytes, bytes.p, bytes.n);
    struct mst_value *root = MST_NEW(arena, struct mst_value);
    *root = *object;
    root->p = (const char *)packed;
    root->n = 0;
    root->span = 1;
    return root;
}

const struct mst_value *mst_value_unpack(const struct mst_value *value, struct mst_arena *arena)
{
    if (value->type != MST_OBJECT || !value->p)
        return value;
    const struct packed *packed = (const void *)value->p;
    const unsigned char *at = packed->bytes;
    struct mst_value *tape = MST_NEW_N(arena, struct mst_value, packed->entry_count);
    for (struct mst_value *v = tape; v < tape + packed->entry_count; v++) {
        const uint64_t word = take_varint(&at);
        v->type = word & ((1 << TYPE_BITS) - 1);
        v->n = (uint32_t)(word >> TYPE_BITS);
        v->span = v->type >= MST_ARRAY ? (uint32_t)take_varint(&at) : 1;
        v->line = value->line;
        if (has_text(v)) {
            const struct mst_str text = mst_sym_str(packed->texts, v->n);
            v->p = text.p;
            v->n = (uint32_t)text.n;
        }
    }
    mst_assert(tape->span == packed->entry_count);
    return tape;
}
