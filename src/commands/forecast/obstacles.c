/*
 * obstacles.c - see obstacles.h.
 */
#include "forecast/obstacles.h"

#include "cluster/victims.h"
#include "cluster/whatif.h"
#include "manifest/job_names.h"

enum { PRUNED_MAX = 16 };

struct obstacle {
    bool cordon;
    uint32_t row; /* of the node, or of one pod of the stuck job */
    bool harmless;
};
typedef MST_LIST(struct obstacle) obstacles;

struct mst_taint_set mst_taints_uncordoned(const struct mst_syms *syms, struct mst_taint_set taints,
                                           struct mst_arena *arena)
{
    struct mst_taint *kept = MST_NEW_N(arena, struct mst_taint, taints.n);
    uint32_t n = 0;
    MST_EACH_ITEM (taint, taints)
        if (!mst_str_is(mst_sym_str(syms, taint->key), "node.kubernetes.io/unschedulable"))
            kept[n++] = *taint;
    return (struct mst_taint_set){ .v = kept, .n = n };
}

static obstacles find_all(struct mst_run *run, struct mst_ref job, struct mst_arena *arena)
{
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    const struct mst_endings *endings = mst_run_endings(run);
    obstacles all = { MST_NEW_N(arena, struct obstacle, c->nodes.count + c->pods.n), 0 };
    bool *seen = MST_NEW_N(arena, bool, c->pods.n + 1);
    for (uint32_t row = 0; row < c->nodes.count; row++)
        if (c->nodes.unschedulable[row])
            all.v[all.n++] = (struct obstacle){ .cordon = true, .row = row };
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_ending e = mst_ending_of(endings, c, pod);
        if (!mst_pod_is_placed(&c->pods.v[pod]) || e.ending < MST_STAYS_PARTIAL || seen[e.job])
            continue;
        if (mst_ref_is_group(job) && mst_pod_root(c, pod) == job.row)
            continue;
        seen[e.job] = true;
        all.v[all.n++] = (struct obstacle){ .row = pod };
    }
    return all;
}

/* The harmless obstacles stay. */
static bool fits_without(struct mst_run *run, struct mst_ref job, obstacles all)
{
    struct mst_cluster *c = mst_engine_cluster(run->engine);
    const struct mst_endings *endings = mst_run_endings(run);
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_whatif) whatif = { .cluster = c };
    bool *gone = mst_endings_mask(endings, c, &arena);
    bool *stopped = MST_NEW_N(&arena, bool, c->pods.n + 1);
    MST_EACH_ITEM (o, all) {
        if (!o->cordon) {
            stopped[mst_ending_of(endings, c, o->row).job] = !o->harmless;
        } else if (!o->harmless) {
            const struct mst_taint_set taints = c->nodes.taint_sets.v[c->nodes.taint_set[o->row]];
            mst_whatif_taints(&whatif, o->row, mst_taints_uncordoned(c->syms, taints, &arena),
                              false);
        }
    }
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        gone[pod] |=
            mst_pod_is_placed(&c->pods.v[pod]) && stopped[mst_ending_of(endings, c, pod).job];
    return mst_fits_without(run->engine, gone, &job, 1) != MST_FITS_NOT;
}

static struct mst_str name_of(struct mst_run *run, const struct obstacle *o,
                              struct mst_arena *arena)
{
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    if (o->cordon)
        return mst_sym_str(c->syms, c->nodes.name[o->row]);
    const struct mst_pod_row *p = &c->pods.v[o->row];
    const struct mst_str ns = mst_sym_str(c->syms, p->ns);
    const struct mst_str job = mst_job_of(run->server.scenario, MST_KIND_POD, ns, p->name);
    return mst_job_qualified(job.n ? job : mst_arena_printf(arena, "pod/%s", p->name.p), ns, arena);
}

static const char *clause(mst_strs names, const char *state, struct mst_arena *arena)
{
    if (!names.n)
        return "";
    return mst_arena_printf(arena, "%s %s %s", mst_some_names(names, arena),
                            names.n == 1 ? "is" : "are", state)
        .p;
}

struct mst_str mst_obstacles_text(struct mst_run *run, struct mst_ref job, struct mst_arena *arena)
{
    const obstacles all = find_all(run, job, arena);
    if (!all.n || !fits_without(run, job, all))
        return MST_STR_NONE;
    mst_strs nodes = { MST_NEW_N(arena, struct mst_str, all.n), 0 };
    mst_strs jobs = { MST_NEW_N(arena, struct mst_str, all.n), 0 };
    MST_EACH_ITEM (o, all) {
        o->harmless = true;
        if (all.n <= PRUNED_MAX && fits_without(run, job, all))
            continue;
        o->harmless = false;
        mst_strs *names = o->cordon ? &nodes : &jobs;
        names->v[names->n++] = name_of(run, o, arena);
    }
    return mst_arena_printf(arena, "%s%s%s", clause(nodes, "cordoned", arena),
                            nodes.n && jobs.n ? " and " : "", clause(jobs, "stuck", arena));
}
