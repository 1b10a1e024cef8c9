/*
 * framework.h - one scheduler profile at work: its plugins in order, asked for a class or a pod.
 *
 * Owns:       the plugins' instances. Borrows the cluster, the configuration, the registry.
 * Invariants: a slot is the index of a plugin in the profile's list; sets of plugins are 64-bit
 * masks of slots and mean something only together with their framework. Not here:   verdicts that
 * outlive a call (eval.h).
 */
#ifndef MST_FRAMEWORK_H
#define MST_FRAMEWORK_H

#include "config/config.h"
#include "config/plugin_args.h"
#include "config/reservation_args.h"
#include "framework/marks.h"
#include "packing/levels.h"

struct mst_slot {
    const struct mst_plugin *plugin;
    void *instance;
    int64_t weight; /* as a Score plugin; 0 when it does not score */
    int64_t placement_weight;
};

struct mst_framework {
    struct mst_view view;
    struct mst_str scheduler_name; /* the configuration's */
    uint32_t profile;              /* its index */
    uint32_t missing;              /* MST_NEEDS_* that nobody here can judge */
    bool filters_resizes;          /* MST_CFG_RESIZE_PLUGIN is at PreFilter. */
    int64_t percentage_of_nodes;   /* 0: adaptive */
    struct mst_slot slots[MST_SLOTS_MAX];
    uint32_t slot_count;
    /* slots in the order in which they run */
    uint8_t pre_enqueue[MST_SLOTS_MAX], pre_filter[MST_SLOTS_MAX], filter[MST_SLOTS_MAX];
    uint8_t score[MST_SLOTS_MAX], pre_score[MST_SLOTS_MAX];
    uint8_t generation[MST_SLOTS_MAX]; /* slots with that hook */
    uint32_t generation_count;
    uint64_t reserving; /* slots with that hook */
    uint32_t pre_enqueue_count, pre_filter_count, filter_count, score_count, pre_score_count;
    uint8_t post_filter[MST_SLOTS_MAX], group_post_filter[MST_SLOTS_MAX];
    uint8_t placement_score[MST_SLOTS_MAX];
    uint32_t post_filter_count, group_post_filter_count, placement_score_count;
    uint32_t generator_slot; /* at PlacementGenerate; MST_ROW_NONE: constraints are ignored */
    /* Signatures (signature.h): whether pods can have one, and who is asked. */
    bool signs;
    uint64_t signing; /* slots */
    /* Who looks for victims for a lone pod, for a group; MST_ROW_NONE: nobody. */
    uint32_t preempts_pods, preempts_groups;
    struct mst_preemption_args preemption;
    struct mst_step_budgets budgets;
    struct mst_reservation_args reservation;
    struct mst_levels *levels; /* The framework owns it; see mst_framework_levels. */
    bool extenders_choose;     /* some extender filters or prioritizes: one node is not enough */
    uint32_t extender_slot;    /* the pseudo plugin (extender.h), MST_ROW_NONE without extenders */
    uint32_t packing_slot;     /* MST_ROW_NONE: the profile has no such plugin */
    uint64_t observations;     /* that changed its scores */
    uint32_t gang_slot; /* who answers PlacementFeasible, MST_ROW_NONE: nobody, all is feasible */
};

mst_rc mst_framework_init(struct mst_framework *fw, struct mst_cluster *cluster,
                          const struct mst_config *config, uint32_t profile, struct mst_err *err)
    MST_WARN_UNUSED;
void mst_framework_done(struct mst_framework *fw);
/* The unavailable kinds that the first such plugin needs for the class, and its slot; or 0. */
mst_kinds mst_framework_lacks(const struct mst_framework *fw, const struct mst_class *klass,
                              uint32_t *ret_slot);

/* The slot of a plugin by name, or MST_ROW_NONE. */
uint32_t mst_framework_slot(const struct mst_framework *fw, const char *name);
const char *mst_framework_slot_name(const struct mst_framework *fw, uint32_t slot);

/* Lets packing look at the cluster; see the hook `observe`. Outside of transactions. */
void mst_framework_observe(struct mst_framework *fw, bool afresh);
/* Returns the up-to-date levels for compact placement, or NULL if there are none or it is off. */
struct mst_levels *mst_framework_levels(const struct mst_framework *fw);
/* The accelerators that the profile names; empty: the default ones. */
mst_sym_list mst_framework_accelerators(const struct mst_framework *fw);
/*
 * Fills weights[slot] for a class, given the slots that score it and those that call their score
 * generic. Returns the factor of the scores that outrank packing; 1 where that does not score.
 */
int64_t mst_framework_weights(const struct mst_framework *fw, uint64_t scored, uint64_t generic,
                              int64_t *weights);

/*
 * PreEnqueue for one pod: `first_slot` (MST_ROW_NONE: none) is asked first, then the configured
 * order; the first "no" ends it. out->plugin is the slot that gated. `marks`: single plugins are
 * measured; NULL: not.
 */
void mst_framework_pre_enqueue(const struct mst_framework *fw, uint32_t pod, uint32_t first_slot,
                               const struct mst_marks *marks, struct mst_arena *arena,
                               struct mst_status *out);

/* True if the plugin registered for the event. */
bool mst_framework_listens(const struct mst_framework *fw, uint32_t slot,
                           const struct mst_cluster_event *event);
/* The plugin's hint; MST_HINT_SKIP when it did not register for the event. */
mst_hint mst_framework_hint(const struct mst_framework *fw, uint32_t slot, uint32_t pod,
                            const struct mst_cluster_event *event);

/*
 * PostFilter, or PodGroupPostFilter for a group. The first result other than MST_UNSCHEDULABLE is
 * returned; otherwise the reasons are joined. out->plugin is the last plugin that ran.
 */
void mst_framework_post_filter(const struct mst_framework *fw, struct mst_post_filter *in,
                               struct mst_status *out);

/* PlacementFeasible for what is placed so far; without a plugin: feasible. */
void mst_framework_feasible(const struct mst_framework *fw, uint32_t group,
                            struct mst_progress progress, struct mst_arena *arena,
                            struct mst_status *out);

#endif
