/*
 * guarantees.c - see guarantees.h.
 */
#include "analysis/guarantees.h"

#include "base/sort.h"
#include "cluster/job_queue.h"
#include "engine/engine.h"
#include "share/ledger.h"
#include "share/report.h"

enum { TEAMS_NAMED_MAX = 3 };

/* A team's guarantee, and the jobs that exceed it. Amounts are GPUs. */
struct excess {
    uint32_t team;
    double guarantee, largest_job, gpu_hours;
};

/*
 * Returns the guarantee of the namespace's queue, or else of the nearest queue above that has one.
 * A job runs in one pool, so the largest pool counts.
 */
static double guarantee_of(struct mst_engine *engine, mst_sym ns, struct mst_str resource)
{
    const struct mst_ledger *l = mst_ledger_of(engine);
    const struct mst_cluster *c = mst_engine_cluster(engine);
    const mst_sym gpu = mst_sym_of(c->syms, resource);
    uint32_t queue = mst_team_choose(l->tree, mst_queue_request_of(c, ns, MST_SYM_EMPTY)).leaf;
    int64_t most = 0;
    while (!most && queue != MST_TEAM_NONE && l->tree->teams.v[queue].depth) {
        for (uint32_t r = 0; r < l->counters.n; r++)
            if (l->counters.v[r].shared && l->counters.v[r].resource == gpu)
                most = MST_MAX(most, l->accounts[queue].of[r].guarantee);
        queue = l->tree->teams.v[queue].parent;
    }
    return (double)most / (double)mst_share_unit(resource);
}

/* A team without a guarantee is meant to borrow, and none would help a job above all the nodes. */
static void count_job(const struct mst_trace_job *job, struct excess *excess,
                      struct mst_outcome *out)
{
    const double gpus = mst_trace_job_cards(job);
    const int64_t capacity = out->capacity[MST_TRACE_GPUS]; /* 0 with DRA */
    if (excess->guarantee <= 0 || gpus <= excess->guarantee)
        return;
    if (capacity && gpus > (double)capacity)
        return;
    out->costs[job->team].above_guarantee++;
    excess->largest_job = MST_MAX(excess->largest_job, gpus);
    excess->gpu_hours += gpus * (double)job->duration_ms / MST_MS_PER_HOUR;
}

static int by_gpu_hours(const void *a, const void *b, void *ctx)
{
    const struct excess *x = a, *y = b;
    (void)ctx;
    if (x->gpu_hours != y->gpu_hours)
        return x->gpu_hours > y->gpu_hours ? -1 : 1;
    return (x->team > y->team) - (x->team < y->team);
}

#define WARN(out, ...) mst_vec_push(&(out)->warnings, mst_arena_printf(&(out)->arena, __VA_ARGS__))

static void warn_of_teams(const struct mst_trace *trace, struct excess *all,
                          struct mst_outcome *out)
{
    uint32_t found = 0;
    mst_sort(all, trace->teams.list.n, sizeof(*all), by_gpu_hours, NULL);
    for (const struct excess *e = all; e < all + trace->teams.list.n; e++) {
        const struct mst_str name = trace->teams.list.v[e->team].text;
        const uint32_t jobs = out->costs[e->team].above_guarantee;
        if (!jobs || ++found > TEAMS_NAMED_MAX)
            continue;
        WARN(out, "team %s has %u %s %g GPUs, above its guarantee of %g",
             name.n ? name.p : "(no team)", jobs, jobs == 1 ? "job of" : "jobs of up to",
             e->largest_job, e->guarantee);
    }
    if (found > TEAMS_NAMED_MAX)
        WARN(out, "%u teams in all have jobs above their guarantees; -o json lists them", found);
}

void mst_guarantees_review(const struct mst_job_maker *maker, struct mst_engine *engine,
                           struct mst_outcome *out)
{
    const struct mst_trace *trace = maker->trace;
    const mst_share_gaps gaps = mst_share_find_gaps(engine, &out->arena);
    MST_EACH_ITEM (gap, gaps)
        WARN(out, "%s; %s", gap->message.p, gap->remedy.p);
    if (!maker->teams.namespaces || !mst_ledger_of(engine)->tree)
        return;
    struct excess *all = MST_NEW_N(&out->arena, struct excess, trace->teams.list.n);
    for (uint32_t i = 0; i < trace->teams.list.n; i++) {
        all[i].team = i;
        all[i].guarantee = guarantee_of(engine, maker->teams.namespaces[i], out->gpu_resource);
    }
    MST_EACH_ITEM (job, trace->jobs)
        count_job(job, &all[job->team], out);
    warn_of_teams(trace, all, out);
}
