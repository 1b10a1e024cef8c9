/*
 * stages.c - a gang with fewer pods than its minimum, and whether its workload will create more.
 *
 * An operator may create some pods only once the others run, as the MPI Operator does with the
 * launcher. A minimum that counts them is never reached.
 */
#include "adapters/hints.h"
#include "context/context.h"
#include "remedy/text_internal.h"

struct census {
    const struct mst_plan *plan; /* of the last pod; NULL: some pod has none */
    uint64_t planned;            /* pods of the sets that have one in the group */
    bool staged;                 /* some plan has sets that wait for others */
    uint32_t ordered;            /* a pod whose set has more, but creates them one by one */
};

static struct census census_of(const struct mst_advisor *a, uint32_t group)
{
    MST_AUTO(mst_map) sets = { 0 };
    struct census out = { .ordered = MST_ROW_NONE };
    for (uint32_t pod = a->cluster->groups.v[group].first_pod; pod != MST_ROW_NONE;
         pod = a->cluster->pods.v[pod].group_next) {
        const struct mst_catalog_entry entry = mst_advisor_pod(a, pod);
        out.plan = entry.plan;
        if (!entry.plan)
            break;
        if (!mst_map_set(&sets, entry.set->key, 0))
            continue;
        out.planned += mst_set_size(entry.set);
        if (entry.set->ordered && mst_set_size(entry.set) > 1)
            out.ordered = pod;
        for (uint32_t i = 0; i < entry.plan->sets.n; i++)
            out.staged |= entry.plan->sets.v[i].after.n > 0;
    }
    return out;
}

bool mst_advisor_is_complete(const struct mst_advisor *a, uint32_t group)
{
    const struct census all = census_of(a, group);
    return all.plan && !all.staged && all.planned == a->cluster->groups.v[group].all_count;
}

/* A group that the pending pods are advised to join may have no pod yet. */
static struct mst_str job_of_group(struct mst_advisor *a, uint32_t group)
{
    const uint32_t pod = a->cluster->groups.v[group].first_pod;
    return mst_advisor_job(a, pod == MST_ROW_NONE ? a->pending.v[0] : pod);
}

/* Whether the group has every pod of the first stage, and later stages have the missing ones. */
static bool counts_later_stage(const struct mst_group_row *g, const struct census *all)
{
    uint64_t first = 0, later = 0;
    for (uint32_t i = 0; i < all->plan->sets.n; i++)
        *(all->plan->sets.v[i].after.n ? &later : &first) += mst_set_size(&all->plan->sets.v[i]);
    return first == g->all_count && all->planned == first &&
           (uint64_t)g->min_count <= first + later;
}

uint32_t mst_ordered_member(const struct mst_advisor *a, uint32_t group)
{
    const struct census all = census_of(a, group);
    const bool would_suffice = all.planned >= (uint64_t)a->cluster->groups.v[group].min_count;
    return all.plan && would_suffice ? all.ordered : MST_ROW_NONE;
}

struct mst_str mst_stage_deadlock(struct mst_advisor *a, uint32_t group)
{
    const struct mst_group_row *g = &a->cluster->groups.v[group];
    const struct census all = census_of(a, group);
    if (!all.plan &&
        mst_adapters_hints(a->preview->engine->adapters, g->ns, g->name).lacks_launcher)
        return MST_STR("the minimum counts the missing launcher; if launcherCreationPolicy is "
                       "WaitForWorkersReady, the workers and the launcher wait for each other");
    if (mst_in_tree(g) || !all.plan || !counts_later_stage(g, &all))
        return MST_STR_NONE;
    if (mst_str_has_prefix(job_of_group(a, group), "mpijob/"))
        return MST_ADVICE(a,
                          "the workers and the launcher wait for each other: the minimum of %lld "
                          "counts the launcher, which launcherCreationPolicy WaitForWorkersReady "
                          "creates only after the workers run",
                          (long long)g->min_count);
    return MST_ADVICE(a,
                      "its stages wait for each other: the minimum of %lld counts pods that are "
                      "created only after the first %u run",
                      (long long)g->min_count, g->all_count);
}

void mst_write_first_stage(struct mst_writing *w, struct mst_change *c)
{
    const struct mst_str job = job_of_group(w->a, w->edit->group);
    const bool mpi = mst_str_has_prefix(job, "mpijob/");
    struct mst_minimum m = mst_advisor_minimum(w->a, w->edit->group);
    if (!m.path.n && mpi) /* the operator derives the minimum while this field is unset */
        m = (struct mst_minimum){ job, MST_STR("spec.runPolicy.schedulingPolicy.minAvailable"),
                                  .resource = job };
    const struct mst_str value = MST_ADVICE(w->a, "%u", c->count);
    const char *dot = m.path.n ? strrchr(m.path.p, '.') : NULL;
    MST_WRITE(w, "set %s to %s, the number of %s", dot ? dot + 1 : "the minimum", value.p,
              mpi ? "workers" : "pods in the first stage");
    mst_write_minimum(w, m, c->count);
    if (m.resource.n)
        mst_command_patch(w, w->ns, m.resource, m.path.p, value.p);
}

static void write_parallel(struct mst_writing *w, uint32_t pod)
{
    const struct mst_str set = mst_plan_job(mst_advisor_pod(w->a, pod).plan, &w->a->arena);
    MST_WRITE(w, "set podManagementPolicy: Parallel in %.*s", MST_ARG(set));
    mst_write_field(w, (struct mst_field){ .object = set,
                                           .path = MST_STR("spec.podManagementPolicy"),
                                           .recreate = true });
}

void mst_write_members(struct mst_writing *w, struct mst_change *c)
{
    const uint32_t ordered = mst_ordered_member(w->a, w->edit->group);
    if (ordered != MST_ROW_NONE) {
        write_parallel(w, ordered);
        return;
    }
    const struct mst_str job = job_of_group(w->a, w->edit->group);
    if (!job.n)
        MST_WRITE(w, "create %u more", c->count);
    else if (mst_advisor_is_complete(w->a, w->edit->group))
        MST_WRITE(w, "grow %.*s by %u", MST_ARG(job), c->count);
    else
        MST_WRITE(w, "resolve what keeps %.*s from creating %u more", MST_ARG(job), c->count);
    MST_WRITE(w, " pod%s %s %s", mst_plural(c->count), c->pods.n ? "like" : "of",
              c->pods.n ? c->pods.v[0].p : c->group.p);
}
