/*
 * risk.h - what can evict a running job, and what has evicted it before.
 */
#ifndef MST_DIAGNOSIS_RISK_H
#define MST_DIAGNOSIS_RISK_H

#include "diagnosis/hazards.h"

typedef MST_LIST(uint32_t) mst_served_pods; /* indices of `served` */

bool mst_runs_in_input(const struct mst_diagnosis *d, uint32_t index);
/* Returns the running pods of a standalone pod, or of a tree and its helpers. O(pods). */
mst_served_pods mst_running_pods_of(const struct mst_diagnosis *d, struct mst_ref entity,
                                    struct mst_arena *arena);

/* What the job's team has done since its hazards were found. */
typedef enum { MST_TEAM_SAME, MST_TEAM_SUBMITTED, MST_TEAM_STARTED } mst_team_change;

/* The sum of a job's running pods. Its times are absolute, so it can be put in words later. */
struct mst_risk_facts {
    uint32_t pods, most_exposed, closing_nodes;
    struct mst_hazards hazards;            /* the worst or earliest of each */
    struct mst_expected_eviction eviction; /* without `seconds` */
    struct mst_str other_pool; /* says that the guarantee is for other pools, or is absent */
    struct mst_str spent;      /* names an allocation that adds to the risk, or is absent */
    int64_t looked_until_s, published_s; /* as in struct mst_risk */
    mst_team_change team_change;
    bool for_tenant; /* The reader lacks the rights that --fresh needs. */
    bool read_later; /* The words are stored, so they have times instead of spans. */
};

/*
 * Judges those of a job's pods that run in the input. The result is empty without nodes, or without
 * the option `forecasts`.
 *
 * published  If not NULL, it gives the eviction, and no forecast runs.
 * Cost       If any job waits, the forecast runs to its end. With the option `brief_risks`, a large
 *            cluster that needs no forecast otherwise gets one that costs about as much as a load.
 */
struct mst_risk_facts mst_risk_facts_of(struct mst_diagnosis *d, mst_served_pods pods,
                                        const struct mst_risk_facts *published);
/* risk_words.c */
#define MST_RISK_UNKNOWN "risk unknown"
struct mst_risk mst_risk_describe(const struct mst_risk_facts *facts, int64_t now_s,
                                  struct mst_arena *arena);
/* evictions.c: returns what the Events, or else its group's `marked` or its pods, show of a job's
 * last eviction. `marked` may be NULL. */
struct mst_str mst_past_eviction_of(const struct mst_diagnosis *d, mst_served_pods pods,
                                    const struct mst_cause *marked, struct mst_arena *arena);
/* evictions.c: adds the eviction of a terminating pod, which has no risks left. */
void mst_note_leaving(const struct mst_diagnosis *d, uint32_t pod, struct mst_arena *arena,
                      struct mst_explanation *e);
/* resize_notes.c: adds a rule if the kubelet has deferred a resize of one of these pods. */
void mst_note_deferred_resize(const struct mst_diagnosis *d, mst_served_pods pods,
                              struct mst_arena *arena, struct mst_explanation *e);
/* later_stages.c: adds a rule if the JobSet of these pods has a stage that waits for them. */
void mst_note_later_stage(struct mst_diagnosis *d, mst_served_pods pods, struct mst_arena *arena,
                          struct mst_explanation *e);
/* Adds the risk and the last eviction to an explanation. */
void mst_note_risk(struct mst_diagnosis *d, mst_served_pods pods,
                   const struct mst_risk_facts *published, struct mst_arena *arena,
                   struct mst_situation *s);

#endif
