/*
 * label_query.h - a label selector in the text form of kubectl's -l.
 *
 * Source: kubernetes v1.37 apimachinery pkg/labels/selector.go, Parse.
 * Not here: the selectors of objects (api/api.h).
 */
#ifndef MST_LABEL_QUERY_H
#define MST_LABEL_QUERY_H

#include "api/types.h"
#include "base/err.h"
#include "base/mem.h"

typedef enum { MST_LABEL_EXISTS, MST_LABEL_IN, MST_LABEL_ABOVE, MST_LABEL_BELOW } mst_label_test;

struct mst_label_term {
    struct mst_str key;
    mst_label_test test;
    bool negated;    /* !key, != and notin: the term holds if no label passes the test */
    mst_strs values; /* of MST_LABEL_IN */
    int64_t bound;   /* of the comparisons */
};

/* All terms must hold, so a query without terms selects everything. */
typedef MST_LIST(struct mst_label_term) mst_label_query;

/*
 * The result borrows `text`.
 *
 * Errors   MST_EINVAL: the syntax, a key or a value is invalid.
 */
mst_rc mst_label_query_parse(struct mst_str text, struct mst_arena *arena, mst_label_query *out,
                             struct mst_err *err) MST_WARN_UNUSED;
/* Whether a label with the term's key and this value passes the test, regardless of `negated`. */
bool mst_label_term_passes(const struct mst_label_term *term, struct mst_str value);

#endif
