/*
 * followers.h - placeholders for the pods that an operator creates after their leader has a node.
 */
#ifndef MST_ADAPTERS_FOLLOWERS_H
#define MST_ADAPTERS_FOLLOWERS_H

#include "adapters/store_internal.h"
#include "api/operator_labels.h"

#define MST_LABEL_JOB_INDEX "batch.kubernetes.io/job-completion-index"
#define MST_LABEL_JOBSET_INDEX "jobset.sigs.k8s.io/job-index"
#define MST_LABEL_WORKER MST_LWS_PREFIX "worker-index"

/* What is kept of a leader pod, in one block. */
struct mst_leader {
    bool bound;
    struct mst_time bound_at;
    size_t spec_n;
    char spec[]; /* see mst_follower_write_spec */
};

struct mst_follower_rule {
    struct mst_str templates;         /* see mst_follower_write_templates; empty: as the leader */
    bool outdated;                    /* they are of another revision than the leader */
    const struct mst_condition *last; /* Another member may carry the placeholders' condition. */
    struct mst_str role;              /* A late role has its name here. */
    uint64_t siblings; /* It then has a hash of the templates of all late roles of its gang. */
};

/* This is what is kept of an mst_late_role. */
struct mst_kept_role {
    struct mst_buf name, leader, templates;
    int64_t count, finished;
};

/* These are the late roles of one gang. */
struct mst_late_roles {
    const struct mst_kept_role *v[MST_LATE_ROLES_MAX];
    uint32_t n;
    bool current;  /* Their `finished` is of the same attempt as the pods. */
    bool expected; /* Their missing pods may get placeholders. */
};

/* For an inferred gang with its minimum, whose leader may go first (followers.c). */
void mst_followers_lay_out(const struct mst_adapters *a, struct mst_followers *f,
                           struct mst_layout *l, const struct mst_follower_rule *rule);

/* Does the same for each leaf from `first` on, which are Jobs with exclusive topology. */
void mst_followers_lay_out_jobs(const struct mst_adapters *a, const struct mst_foreign_gang *gang,
                                struct mst_layout *l, uint32_t first);

/* Raises the minimum by up to `count` late members, which exist or are expected. */
void mst_followers_lay_out_late(const struct mst_adapters *a, struct mst_foreign_gang *gang,
                                struct mst_layout *l, struct mst_str templates, int64_t count);

/* Raises the minimum by each late role that has begun or is expected. */
void mst_followers_lay_out_roles(const struct mst_adapters *a, struct mst_foreign_gang *gang,
                                 struct mst_layout *l, const struct mst_late_roles *roles);
bool mst_owner_is_edited(const struct mst_known_owner *owner);
/* Returns whether late roles follow the member's role, or its JobSet is not known yet. */
bool mst_owner_may_follow(const struct mst_known_owner *owner, const struct mst_gang_member *m);

/* Appends as JSON what a placeholder takes from a pod's spec, which may be malformed or NULL. */
void mst_follower_write_spec(const struct mst_value *spec, struct mst_buf *out);
/* The same for followers whose pod template differs from that of their leader. */
void mst_follower_write_templates(const struct mst_value *first, const struct mst_value *template,
                                  struct mst_buf *out);
/* Returns what admission will give the followers of l->declarer. Notes a class that is unknown. */
struct mst_follower_rights mst_follower_rights_of(const struct mst_adapters *a,
                                                  struct mst_layout *l, struct mst_str templates);
/*
 * A follower of l->declarer, in l->arena. With a `topology`, it needs the leader's domain.
 * NULL, with the reason, if the worker template is invalid. Notes claims that the leader lacks.
 */
const struct mst_object *mst_follower_model(struct mst_layout *l,
                                            const struct mst_follower_rule *rule,
                                            struct mst_str topology, struct mst_str *ret_reason);

#endif
