/*
 * findings.h - the results of a set of checks, each with a remedy, as a table or JSON.
 */
#ifndef MST_FINDINGS_H
#define MST_FINDINGS_H

#include "base/map.h"
#include "base/mem.h"

/* Worst first. */
typedef enum {
    MST_FINDING_BLOCKER,
    MST_FINDING_WARNING,
    MST_FINDING_UNCHECKED, /* the check could not run */
    MST_FINDING_INFO,
    MST_FINDING_OK,
} mst_finding_level;
enum { MST_FINDING_LEVELS = MST_FINDING_OK + 1 };

struct mst_finding {
    mst_finding_level level;
    const char *check;     /* a stable name for scripts; a literal */
    struct mst_str object; /* "Pod ns/name"; may be empty */
    struct mst_str message;
    struct mst_str remedy; /* may be empty for INFO and OK */
};

struct mst_scenario;

/* Zero-initialised is valid and empty. Callers may format their texts in `arena`. */
struct mst_findings {
    MST_VEC(struct mst_finding) list;
    uint32_t count[MST_FINDING_LEVELS];
    struct mst_arena arena;
    const struct mst_scenario *scenario; /* if set, objects are named by their jobs */
    struct mst_map equal;                /* the `object` of a pod -> the pods that it stands for */
    uint32_t printed;                    /* The table already has the blockers before this index. */
    int check_width;                     /* It is 0 until the table has begun. */
};

/* Copies the texts. */
void mst_findings_add(struct mst_findings *findings, struct mst_finding finding);
/*
 * Prints the blockers that are new since the last call; no later finding can precede them. The
 * first call fixes the width of the columns, and mst_findings_print finishes the table.
 */
void mst_findings_print_blockers(struct mst_findings *findings, bool colours, struct mst_buf *out);
/* Both print the worst level first, each level in the order of insertion, and then the totals. */
void mst_findings_print(const struct mst_findings *findings, bool colours, struct mst_buf *out);
void mst_findings_json(const struct mst_findings *findings, struct mst_buf *out);
void mst_findings_done(struct mst_findings *findings);

#endif
