/*
 * caps.c - counts each job once against the maxRunningJobs on its path, and stops the next one.
 */
#include "share/share_internal.h"

static uint64_t stakes_of(const struct mst_share *s, uint32_t team, uint64_t job_id)
{
    const uint64_t key[] = { team, job_id };
    uint64_t sum;
    return mst_map_get(&s->stakes, MST_KEY(key), &sum) ? sum : 0;
}

void mst_stake_add(struct mst_share *s, struct mst_stake stake, int sign)
{
    MST_EACH_ANCESTOR (team, s, stake.weight ? stake.leaf : MST_TEAM_NONE) {
        const struct mst_opt_int cap = s->ledger.tree->teams.v[team].max_running_jobs;
        if (!cap.set)
            continue;
        const uint64_t key[] = { team, stake.job_id }, old = stakes_of(s, team, stake.job_id);
        const uint64_t sum = sign > 0 ? old + stake.weight : old - stake.weight;
        if (sum)
            mst_map_set(&s->stakes, MST_KEY(key), sum);
        else
            mst_map_delete(&s->stakes, MST_KEY(key));
        if (!sum == !old && (sum < MST_STAKE_FIRM) == (old < MST_STAKE_FIRM))
            continue;
        s->recount |= s->teams[team].counted_jobs + !old >= cap.value;
        s->teams[team].counted_jobs += (sum > 0) - (old > 0);
        mst_group_log_add(&s->loosened, team);
        mst_group_log_add(&s->tightened, team);
    }
}

struct mst_stop mst_cap_stop(const struct mst_share *s, const struct mst_share_job *job)
{
    MST_EACH_ANCESTOR (team, s, job->id && !job->running ? job->leaf : MST_TEAM_NONE) {
        const struct mst_opt_int cap = s->ledger.tree->teams.v[team].max_running_jobs;
        const uint64_t own = cap.set ? stakes_of(s, team, job->id) : MST_STAKE_FIRM;
        const int64_t others = s->teams[team].counted_jobs - (own > 0);
        if (own < MST_STAKE_FIRM && others >= cap.value)
            return (struct mst_stop){ MST_STOP_JOBS, team, .requested = 1, .used = others,
                                      .bound = cap.value };
    }
    return (struct mst_stop){ 0 };
}
