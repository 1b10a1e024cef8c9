/*
 * proto_vectors.h - the objects of tests/golden/proto/vectors.txt, each as JSON and as protobuf.
 *
 * Three lines each: name, JSON, protobuf in base64. Written by tools/proto-gen.
 */
#ifndef MST_TESTS_PROTO_VECTORS_H
#define MST_TESTS_PROTO_VECTORS_H

#include <stdio.h>

#include "base/mem.h"
#include "codec/base64.h"

struct proto_vector {
    struct mst_str name, json, proto;
};

struct proto_vectors {
    struct mst_arena arena;
    struct mst_buf text;
    MST_VEC(struct proto_vector) list;
};

void proto_vectors_done(struct proto_vectors *vectors);

bool proto_vectors_line(struct mst_str *rest, struct mst_str *out);

/* From the root of the project, where tests and benchmarks run. False when a part is missing. */
bool proto_vectors_load(struct proto_vectors *vectors);

/* The vector of that name; asserts that there is one. */
const struct proto_vector *proto_vectors_get(const struct proto_vectors *vectors, const char *name);

#endif
