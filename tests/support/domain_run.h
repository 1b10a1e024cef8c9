/*
 * domain_run.h - one class of a plugin that counts pods, kept in step as the verdict cache does it:
 * PreFilter once, then the rows that changed, then one pick.
 */
#ifndef MST_DOMAIN_RUN_H
#define MST_DOMAIN_RUN_H

#include "cluster_helper.h"

struct domain_run {
    struct mst_fixture *f;
    const struct fixture_plugin *p;
    struct mst_arena arena;
    struct mst_pre_filter pre;
    struct mst_pre_score score;
    uint64_t change_at;
    mst_verdict *verdict;  /* of the last pick; NULL: PreFilter did not succeed */
    int64_t *raw, *normal; /* NULL: skipped or failed */
    uint32_t feasible;
};

struct domain_run *domain_run_new(struct mst_fixture *f, const struct fixture_plugin *p,
                                  const char *pod);

void domain_run_free(struct domain_run *run);

void domain_run_sync(struct domain_run *run);

/*
 * Filter, score, normalise. `hidden` (may be NULL): rows that some other plugin rejects. The texts
 * of explain are checked where they are asked for, with domain_run_verdict.
 */
void domain_run_pick(struct domain_run *run, const bool *hidden);

/* "Success", "UaU: reason" and so on, of the last pick. */
struct mst_str domain_run_verdict(struct domain_run *run, const char *node);

#endif
