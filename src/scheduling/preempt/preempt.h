/*
 * preempt.h - who would have to go, so that a pod or a group finds room.
 *
 * Everything here only looks: it works on transactions that it takes back, and says what it would
 * do. Carrying it out is the cycle's business (effects/evict.c).
 *
 * Owns:       nothing; results live in the arena given.
 * Invariants: a unit (a pod, or the running pods of a group that is disrupted as a whole) goes or
 *             stays as one; nobody goes whom cluster/victims.h protects; a foreign gang that
 *             declares no disruption mode is not left below its minimum.
 * Source:     kubernetes v1.37 pkg/scheduler/framework/preemption.
 */
#ifndef MST_PREEMPT_H
#define MST_PREEMPT_H

#include "cluster/awaited.h"
#include "placement/placement.h"

/* What earlier searches found out, so that pods that are alike need not ask again. */
struct mst_dry_cache;
struct mst_dry_cache *mst_dry_cache_new(void);
void mst_dry_cache_free(struct mst_dry_cache *cache);

/* What a search works with. */
struct mst_preempt {
    struct mst_evals *evals;
    const struct mst_framework *fw; /* the preemptor's */
    int64_t now_ns;                 /* the start time of pods that have none */
    struct mst_arena *arena;
    struct mst_dry_cache *cache;          /* NULL: none */
    const struct mst_map *protected_pods; /* UIDs that are the preemptor's last choice, or NULL */
    /* second_search.c sets these. */
    bool is_second;
    int64_t awaited_s; /* The preemptor's slow victims are due by then; 0: it has none. */
    /* The search sets these for a preemptor that may evict from other teams. */
    bool coarse; /* see mst_victim_rule.importance */
    const struct mst_victim_rule *rule;
    struct mst_ref preemptor;
};

/* Who goes, in order of importance; each unit's pods by name. */
struct mst_victims {
    uint32_t node; /* row where the room is made, MST_ROW_NONE: anywhere in the cluster */
    const uint32_t *pods;
    const uint32_t *groups; /* see mst_victims_unit; NULL: those of mst_pod_victim_unit */
    uint32_t n;
    uint32_t violations;        /* of disruption budgets, counted as upstream does */
    uint32_t group_disruptions; /* units that are groups */
};

/* The group that is evicted whole with victim `i`, or MST_ROW_NONE. */
uint32_t mst_victims_unit(const struct mst_cluster *cluster, const struct mst_victims *victims,
                          uint32_t i);

struct mst_nomination {
    uint32_t pod, node;
};

struct mst_preemption {
    /*
     * MST_SUCCESS, MST_UNSCHEDULABLE, MST_UNRESOLVABLE, MST_ERROR; MST_WAIT: extenders have to
     * answer first, and nothing else means anything.
     */
    mst_code code;
    struct mst_str message; /* of PostFilter, without its prefix */
    bool clears_nomination; /* a lone pod's: preemption cannot help it */
    bool proven;            /* nobody better could go instead, as far as the order says */
    bool ongoing;           /* a group's: victims of before are still going; nobody else goes */
    bool limited;           /* the victims also make room under a limit */
    uint64_t rejecters;     /* a standalone pod's: slots that reject it without all candidates */
    struct mst_victims victims;
    /* The group does not fit even without all candidates: that attempt, in place of `message`. */
    const struct mst_group_try *failed;
    /* of a group: where each pod shall go (MST_ROW_NONE: no node, its nomination ends) */
    const struct mst_nomination *nominations;
    uint32_t nomination_count;
};

/* One node's dry run, for people. */
struct mst_preempt_trial {
    uint32_t node;
    bool helps;
    struct mst_victims victims; /* when it helps */
    struct mst_str why_not;     /* when it does not */
};
typedef MST_VEC(struct mst_preempt_trial) mst_preempt_trials;

/*
 * For a lone pod that fits nowhere.
 *
 * pick     the failed pick of this pod, before anything else was asked.
 * trials   NULL, or gets every dry run: then all nodes that could help are tried, however many.
 */
void mst_preempt_pod(const struct mst_preempt *x, uint32_t pod, const struct mst_pick *pick,
                     mst_preempt_trials *trials, struct mst_preemption *out);
/* For a standalone pod that a limit stops: its victims may be on any node (limited_pod.c). */
void mst_preempt_limited_pod(const struct mst_preempt *x, const struct mst_placer *placer,
                             uint32_t pod, struct mst_preemption *out);
/* False: the pod may not preempt now; *ret_why says why. */
bool mst_preempt_eligible(const struct mst_preempt *x, uint32_t pod, const struct mst_pick *pick,
                          struct mst_str *ret_why);

/* Where the group's members went in a trial, in the order of scheduling. */
struct mst_assignment {
    uint32_t pod, node;
    uint64_t skips;                          /* mst_pick.skips */
    const struct mst_node_set *nodes;        /* where it may be moved */
    const struct mst_device_choice *devices; /* mst_pick.devices */
};

struct mst_preempting_group {
    const struct mst_group_try *attempt; /* the one that failed; only its input is read */
    bool never;                          /* its preemption policy is Never */
    const struct mst_placer *placer;
};
/*
 * Would these pods, in scheduling order, pass their filters where they are to go, if those were
 * gone? O(pods * plugins).
 */
bool mst_preempt_fits(const struct mst_preempt *x, const struct mst_placer *placer,
                      const struct mst_assignment *v, uint32_t n, const uint32_t *gone,
                      uint32_t gone_count);
/*
 * Is the volume still attached to its node, without a pod there that keeps it? O(attachments and
 * pods of the node).
 */
bool mst_awaited_is_attached(const struct mst_view *view, const struct mst_awaited_volume *volume);
/* Does the preemptor of this UID wait for volumes to be detached from the node? */
bool mst_awaits_volumes(const struct mst_view *view, struct mst_str uid, mst_sym node);

/* For a group that is unschedulable. */
void mst_preempt_group(const struct mst_preempt *x, const struct mst_preempting_group *group,
                       struct mst_preemption *out);

/* Running members of a gang that may go for the members that its minimum lacks. */
struct mst_own_victims {
    uint32_t *pods; /* Those that terminate anyway come first, and the others in their order. */
    uint32_t n, terminating;
};
/* Replaces `out` only if some of them make room, and no disruption budget protects those. */
void mst_preempt_own(const struct mst_preempt *x, const struct mst_preempting_group *group,
                     const struct mst_own_victims *own, struct mst_preemption *out);

/* Returns whether some victim is not terminating yet. */
static inline bool mst_evicts_running_pod(const struct mst_cluster *cluster,
                                          const struct mst_preemption *found)
{
    for (uint32_t i = 0; i < found->victims.n; i++)
        if (!cluster->pods.v[found->victims.pods[i]].deleting)
            return true;
    return false;
}

/* Returns whether some victim is neither terminating nor a filler. */
bool mst_evicts_ordinary_pod(const struct mst_cluster *cluster, const struct mst_preemption *found);

#endif
