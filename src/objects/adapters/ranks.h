/*
 * ranks.h - rank 0 of an elastic Indexed Job, JobSet or PyTorchJob belongs to its minimum.
 */
#ifndef MST_ADAPTERS_RANKS_H
#define MST_ADAPTERS_RANKS_H

#include "adapters/store_internal.h"

/* O(elastic gangs) if the workload begins or ceases to run all its ranks at once. */
void mst_ranks_see_workload(struct mst_adapters *a, const struct mst_object *workload, bool exists);
struct mst_member_rank mst_member_rank_of(const struct mst_syms *syms,
                                          const struct mst_gang_member *m);
/* Divides the leaf of rank 0, after an active gang has got its topology and before its quorum. */
void mst_ranks_lay_out(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l);
/* Returns whether the Job has more completions than pods at once. */
bool mst_job_has_waves(const struct mst_value *job);

#endif
