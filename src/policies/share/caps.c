/*
 * caps.c - counts each job once against the maxRunningJobs on its path, and stops the next one.
 *
 * A job counts from its nomination until its last pod is gone, also through a restart or a move. A
 * pod that another pod owns, such as a Spark executor, counts with its owner, unless only one of
 * the two is in a group. A running job may always add pods, but a rolling update that starts its
 * new pod first needs room for one more job. Lowering the number evicts nothing, and 0 starts no
 * job.
 */
#include "backlog/backlog.h"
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

/* Smaller jobs must not take the slot of a job that has reserved, or it would never start. */
static int64_t reserved_ahead(const struct mst_share *s, const struct mst_share_job *job,
                              uint32_t team)
{
    struct mst_ref entity;
    int64_t count = 0;
    bool earlier = true;
    for (uint32_t i = 0; mst_backlog_holder(s->engine, i, &entity); i++) {
        const struct mst_share_job *other = mst_pending_job(s, mst_entity_slot(entity));
        earlier &= other != job;
        if (other && other->id && mst_team_within(s->ledger.tree, other->leaf, team) &&
            !stakes_of(s, team, other->id))
            count +=
                other->leaf == job->leaf ? mst_roster_before(&other->entry, &job->entry) : earlier;
    }
    const uint32_t teammate = mst_room_holder_ahead(s, job);
    return count + (teammate != MST_SLOT_NONE && !stakes_of(s, team, s->jobs.v[teammate].id));
}

/* A cap that is reached comes before one that only reservations fill, and has nothing `kept`. */
struct mst_stop mst_cap_stop_beside(const struct mst_share *s, const struct mst_share_job *job,
                                    uint64_t id, int64_t others)
{
    struct mst_stop stop = { 0 };
    MST_EACH_ANCESTOR (team, s, job->id ? job->leaf : MST_TEAM_NONE) {
        const struct mst_opt_int cap = s->ledger.tree->teams.v[team].max_running_jobs;
        const uint64_t own = cap.set ? stakes_of(s, team, id) : MST_STAKE_FIRM;
        struct mst_stop at = { MST_STOP_JOBS, team, .requested = 1,
                               .used = s->teams[team].counted_jobs + others - (own > 0),
                               .bound = cap.value };
        if (own < MST_STAKE_FIRM && at.used >= at.bound)
            return at;
        at.kept = own ? 0 : reserved_ahead(s, job, team);
        if (at.kept && at.used + at.kept >= at.bound)
            stop = at;
    }
    return stop;
}
