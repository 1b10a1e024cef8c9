/*
 * members.c - see members.h.
 */
#include "api/members.h"

#include "api/conditions.h"
#include "base/map.h"

enum { WAVE_PAUSE_S = 5 };

static bool was_disrupted(const struct mst_pod *pod)
{
    const struct mst_condition *target =
        mst_condition_find(&pod->status.conditions, "DisruptionTarget");
    return pod->meta.deleted.set || (target && mst_str_is(target->status, "True"));
}

struct mst_member_facts mst_pod_facts(const struct mst_syms *syms, const struct mst_pod *pod)
{
    const struct mst_str phase = mst_sym_str(syms, pod->status.phase);
    const bool succeeded = mst_str_is(phase, "Succeeded");
    return (struct mst_member_facts){
        .gated = pod->spec.scheduling_gates.n > 0,
        .bound = pod->spec.node_name != MST_SYM_NONE && pod->spec.node_name != MST_SYM_EMPTY,
        .terminating = pod->meta.deleted.set,
        .succeeded = succeeded,
        /* A pod that exits with 0 on SIGTERM has not done its work. */
        .failed = succeeded ? was_disrupted(pod) : mst_str_is(phase, "Failed"),
    };
}

struct mst_str mst_with_absent(struct mst_str text, uint32_t terminating, uint32_t lost,
                               struct mst_arena *arena)
{
    if (terminating)
        text = mst_arena_printf(arena, "%.*s; %u terminating", MST_ARG(text), terminating);
    if (lost)
        text = mst_arena_printf(arena, "%.*s%s %u on %s", MST_ARG(text), terminating ? "," : ";",
                                lost, lost == 1 ? "a deleted node" : "deleted nodes");
    return text;
}

uint64_t mst_pod_run(const struct mst_syms *syms, const struct mst_meta *pod)
{
    struct mst_str owner = pod->owners.n ? pod->owners.v[0].uid : MST_STR_NONE;
    struct mst_str restart = MST_STR(""), job = MST_STR_NONE;
    bool mpi = false;
    for (uint32_t i = 0; i < pod->labels.n; i++) {
        const struct mst_str key = mst_sym_str(syms, pod->labels.v[i].key);
        if (mst_str_is(key, "jobset.sigs.k8s.io/jobset-uid"))
            owner = mst_sym_str(syms, pod->labels.v[i].value);
        else if (mst_str_is(key, "jobset.sigs.k8s.io/restart-attempt"))
            restart = mst_sym_str(syms, pod->labels.v[i].value);
        else if (mst_str_is(key, "training.kubeflow.org/job-name"))
            job = mst_sym_str(syms, pod->labels.v[i].value);
        else if (mst_str_is(key, "training.kubeflow.org/operator-name"))
            mpi = mst_str_is(mst_sym_str(syms, pod->labels.v[i].value), "mpi-operator");
    }
    if (mpi && job.n) /* The launcher belongs to a Job, and lacks the UID that the workers have. */
        owner = job;
    return owner.n ? mst_hash_mix(mst_hash(owner.p, owner.n), mst_hash(restart.p, restart.n)) : 0;
}

int64_t mst_wave_pause_end_ns(int64_t newest_s, int64_t newest_success_s, int64_t now_ns)
{
    const int64_t now_s = now_ns / MST_NS_PER_S;
    /* A creation time far ahead says nothing. */
    const bool recent = newest_s > now_s - WAVE_PAUSE_S && newest_s <= now_s + WAVE_PAUSE_S;
    if (!recent || newest_s <= newest_success_s)
        return 0;
    return MST_MIN(newest_s + WAVE_PAUSE_S, INT64_MAX / MST_NS_PER_S) * MST_NS_PER_S;
}

struct mst_success mst_success_of(const struct mst_syms *syms, const struct mst_pod *pod,
                                  int64_t seen_s)
{
    const struct mst_condition *ready = mst_condition_find(&pod->status.conditions, "Ready");
    const int64_t created_s = pod->meta.created.unix_s;
    return (struct mst_success){
        .run = mst_pod_run(syms, &pod->meta),
        .created_s = created_s,
        .ended_s = MST_MAX(ready ? ready->last_transition.unix_s : seen_s, created_s),
    };
}

void mst_success_tally_add(struct mst_success_tally *tally, const struct mst_success *success)
{
    /* Without an owner, only the time tells a member of an earlier group of this name. */
    if (success->run != tally->run || (!tally->run && success->ended_s < tally->group_created_s))
        return;
    tally->same_run++;
    tally->overlapping += success->ended_s >= tally->newest_s;
    tally->last_created_s = MST_MAX(tally->last_created_s, success->created_s);
}

uint32_t mst_success_tally_count(const struct mst_success_tally *tally, int64_t minimum)
{
    /* Pods without an owner that come after a whole gang has succeeded are its next run. */
    return !tally->run && tally->same_run >= minimum ? tally->overlapping : tally->same_run;
}
