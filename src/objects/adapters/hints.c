/*
 * hints.c - the likely reason why a gang has not started, from the marks of its controller.
 */
#include "adapters/store_internal.h"

static bool has_mark(const struct mst_layout *l, const char *key)
{
    return mst_member_text(l->syms, l->newest, key).n > 0;
}

/* Certain, unlike the others, so it is also an event. */
static bool note_deadlock(struct mst_layout *l, const char *key)
{
    if (!has_mark(l, key) || mst_gang_owning(l->newest)->owner)
        return false;
    MST_NOTE(l,
             "with %s the other pods are created only after the first has a "
             "node: " MST_ADVICE_DROP_GROUP,
             key);
    return true;
}

static bool lacks_launcher(const struct mst_layout *l)
{
    if (!mst_str_is(mst_member_label(l->syms, l->newest, "training.kubeflow.org/operator-name"),
                    "mpi-operator"))
        return false;
    for (uint32_t i = 0; i < l->member_count; i++)
        if (!mst_str_is(mst_member_label(l->syms, l->members[i], "training.kubeflow.org/job-role"),
                        "worker"))
            return false;
    return l->progress.present + 1 == l->progress.required;
}

/* The StatefulSets of a LeaderWorkerSet are parallel, as is one with two pods that wait. */
static bool may_await_order(const struct mst_layout *l)
{
    MST_AUTO(mst_map) owners = { 0 };
    if (!has_mark(l, "statefulset.kubernetes.io/pod-name") ||
        has_mark(l, "leaderworkerset.sigs.k8s.io/name"))
        return false;
    for (uint32_t i = 0; i < l->member_count; i++)
        if (!l->members[i]->bound && !mst_map_set(&owners, MST_KEY(l->members[i]->owner), 0))
            return false;
    return true;
}

#define QUOTA "a ResourceQuota may be refusing the missing pods"

static const char *why_short(struct mst_layout *l)
{
    if ((!has_mark(l, MST_ANN_JOBSET_SELECTOR) && note_deadlock(l, MST_ANN_JOBSET_EXCLUSIVE)) ||
        note_deadlock(l, MST_ANN_LWS_EXCLUSIVE))
        return NULL;
    for (uint32_t i = 0; i < l->member_count; i++)
        if (l->members[i]->deleting || l->members[i]->lost)
            return "its controller may replace the lost pods only once they are gone";
    l->hints.lacks_launcher = lacks_launcher(l);
    if (l->hints.lacks_launcher)
        return "the launcher is missing: with launcherCreationPolicy WaitForWorkersReady, set "
               "runPolicy.schedulingPolicy.minAvailable to the number of workers";
    if (has_mark(l, "volcano.sh/job-name"))
        return "if tasks have dependsOn, set minAvailable to that of the first task; "
               "otherwise " QUOTA;
    if (has_mark(l, "jobset.sigs.k8s.io/jobset-name"))
        return "if the JobSet has dependsOn or starts InOrder, count only its first jobs in the "
               "minimum; otherwise " QUOTA;
    l->hints.guesses_quota = true;
    l->hints.may_await_order = may_await_order(l);
    if (l->hints.may_await_order)
        return MST_SAYS_ORDERED "; otherwise " QUOTA;
    return QUOTA ": see the events of their controller";
}

bool mst_kueue_selects_node(const struct mst_gang_member *m)
{
    return m->meta.annotations.n &&
           (mst_meta_annotation(&m->meta, MST_ANN_KUEUE_PODSET "required-topology").p ||
            mst_meta_annotation(&m->meta, MST_ANN_KUEUE_PODSET "preferred-topology").p ||
            mst_meta_annotation(&m->meta, MST_ANN_KUEUE_PODSET "unconstrained-topology").p);
}

void mst_gang_hint(struct mst_layout *l, bool is_short)
{
    if (is_short)
        l->hint = mst_str_of(why_short(l));
    else if (mst_kueue_selects_node(l->newest))
        l->hint = MST_STR("its node selector was set by Kueue");
    l->uses_bindings |= l->hint.n > 0; /* it ends with the first one */
}

struct mst_gang_hints mst_adapters_hints(struct mst_adapters *a, mst_sym ns, struct mst_str root)
{
    const struct mst_foreign_gang *gang = a ? mst_gang_named(a, ns, root) : NULL;
    return gang && mst_str_eq(gang->root, root) ? gang->hints : (struct mst_gang_hints){ 0 };
}
