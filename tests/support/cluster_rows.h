/*
 * cluster_rows.h - a cluster made from manifests, for tests of the cluster alone (cluster_helper.h
 * has plugins too).
 *
 * Objects are decoded and defaulted as the API server does; anything wrong with them ends the
 * program. Names without a namespace are in namespace default. Texts live as long as the rows.
 */
#ifndef MST_CLUSTER_ROWS_H
#define MST_CLUSTER_ROWS_H

#include <stdio.h>

#include "api/api.h"
#include "cluster/affinity.h"
#include "cluster/budgets.h"
#include "codec/yaml.h"

struct rows {
    struct mst_syms *syms;
    struct mst_arena arena;
    struct mst_diags diags;
    struct mst_cluster cluster;
    struct mst_api api;
    uint32_t profile; /* of the pods added from now on */
    struct mst_object *last;
    bool admit, decode_only;
};

void rows_die(struct rows *r, const char *what);

bool rows_object(void *ctx, struct mst_object *object);

/* Adds or updates the objects of a text. */
void rows_apply(struct rows *r, const char *yaml);

struct rows *rows_new(const char *yaml);

void rows_free(struct rows *r);

mst_sym rows_sym(struct rows *r, const char *text);

/* Rows by name; MST_ROW_NONE for what does not exist. */
uint32_t rows_pod(struct rows *r, const char *name);

uint32_t rows_node(struct rows *r, const char *name);

uint32_t rows_group(struct rows *r, const char *name);

const struct mst_pod_row *rows_pod_row(struct rows *r, const char *name);

const struct mst_class *rows_class(struct rows *r, const char *pod);

const struct mst_usage *rows_usage(struct rows *r, const char *pod);

/* Reads what was asked for as one line per request: "cpu 1500, memory 1024". */
struct mst_str rows_amounts(struct rows *r, const struct mst_amount *v, uint32_t n);

/* The object of a text with a single one, not told to the cluster. */
const struct mst_object *rows_decode(struct rows *o, const char *yaml);

/* As rows_new, with admission and without groups. */
struct rows *rows_admitted(const char *yaml);

/* "a=1,b" with ops as "key op values" in the order of the selector; "nil" when not set. */
struct mst_str rows_selector_text(struct rows *o, const struct mst_label_selector *selector);

#endif
