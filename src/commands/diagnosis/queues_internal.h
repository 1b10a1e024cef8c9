/*
 * queues_internal.h - what the files of the queue layer share.
 */
#ifndef MST_QUEUES_INTERNAL_H
#define MST_QUEUES_INTERNAL_H

#include "codec/doc.h"
#include "diagnosis/sums.h"

/* Each walks the value at a path, or nothing if that has another type. */
#define EACH_OF(v, container, kind, step)                                                          \
    for (const struct mst_value *v##_all = (container), *v = v##_all && v##_all->type == (kind)    \
                                                                 ? mst_value_first(v##_all)        \
                                                                 : NULL;                           \
         v && v < mst_value_next(v##_all); v = mst_value_next(v + (step)))
#define EACH_AT(element, object, path) EACH_OF(element, mst_value_at(object, path), MST_ARRAY, 0)
#define EACH_KEY_AT(key, object, path) EACH_OF(key, mst_value_at(object, path), MST_OBJECT, 1)

/* An absent text is MST_SYM_EMPTY. */
static inline mst_sym mst_queue_sym(const struct mst_diagnosis *d, const struct mst_value *object,
                                    const char *path)
{
    const struct mst_str text = mst_value_text(object, path);
    return text.n ? mst_sym_of(d->syms, text) : MST_SYM_EMPTY;
}

/* Returns a field of 32 bits, or `absent` if it is no such number. */
static inline int64_t mst_queue_int(const struct mst_value *object, const char *path,
                                    int64_t absent)
{
    const struct mst_value *value = mst_value_at(object, path);
    int64_t n;
    return value && mst_value_int(value, &n) && n >= INT32_MIN && n <= INT32_MAX ? n : absent;
}

/* ---- layer_queues.c ---- */

/* The last condition with this type and status, or NULL. */
const struct mst_value *mst_queue_condition(const struct mst_value *object, const char *type,
                                            const char *status);
/* Its message, reason or type; an absent span without it. */
struct mst_str mst_queue_condition_text(const struct mst_value *object, const char *type,
                                        const char *status);
/* The latest document of a queue of Kueue or KAI, or NULL. O(queues). */
const struct mst_value *mst_queue_named(const struct mst_diagnosis *d, const char *kind,
                                        struct mst_str ns, struct mst_str name);
/* Whether the input has a cluster's queues of this kind, but not this one. */
bool mst_queue_is_missing(const struct mst_diagnosis *d, const char *kind, struct mst_str ns,
                          struct mst_str name);

/* ---- foreign_sums.c ---- */

#define MST_VOLCANO_QUEUES "queues.scheduling.volcano.sh"

/* The caller sets the first two fields; the books are filled when they are first needed. */
struct mst_foreign_sums {
    struct mst_diagnosis *d;
    mst_team_source source;
    struct mst_team_store *store;
    const struct mst_team_tree *tree;
};
void mst_foreign_sums_done(struct mst_foreign_sums *s);

struct mst_foreign_member {
    const struct mst_served *served; /* Its PodGroup and that document may be NULL. */
    const struct mst_value *group;
    struct mst_str queue;
};
/* Returns the queue that a PodGroup names, or "default". */
struct mst_str mst_volcano_queue_of(const struct mst_value *group);
/* The queue is absent if the pod is in none of that system. */
struct mst_foreign_member mst_foreign_member_of(struct mst_diagnosis *d, mst_team_source source,
                                                const struct mst_pod *pod);
/* Judges the minResources of a PodGroup that Volcano has not enqueued. */
struct mst_wait mst_foreign_judge_group(struct mst_foreign_sums *s, const struct mst_object *group,
                                        struct mst_str queue);
/* Holds the jobs whose pods that scheduler has refused, if they exceed a bound of their queue. */
void mst_foreign_hold_refused(struct mst_foreign_sums *s);

/* ---- layer_kueue.c ---- */

void mst_find_in_kueue(struct mst_diagnosis *d);

/* ---- kueue_quota.c ---- */

struct mst_kueue_job {
    const struct mst_meta *meta;
    const struct mst_value *workload; /* This and the plan may be NULL. */
    const struct mst_plan *plan;
    struct mst_str queue, reported;
    /* mst_kueue_judge sets these if Kueue would allow other nodes than the templates do. */
    bool narrowed, widened;
};
struct mst_wait mst_kueue_judge(struct mst_diagnosis *d, struct mst_kueue_job *job);
/* Describes an object that does not exist, or whose kind the input lacks. */
struct mst_wait mst_kueue_lacks(struct mst_diagnosis *d, const char *kind, struct mst_str ns,
                                struct mst_str name);
#define MST_SEE_KUEUE "see what Kueue reports in its Workload, or ask the queue's administrator"

/* ---- kueue_flavors.c ---- */

struct mst_kueue_set {
    const struct mst_pod *pod;
    mst_requests requests;
    int64_t count;
    mst_sym level; /* It requires one domain of this label, unless that is MST_SYM_EMPTY. */
    const struct mst_value *totals; /* Kueue has computed these requests; it may be NULL. */
    bool topological; /* It may use only the flavors with a Topology, else only the others. */
    bool provisioned; /* An admission check may supply its nodes. */
};
/* Returns why the pods cannot use the flavor. For a topology, it adds the nodes to `checks`. */
struct mst_wait mst_flavor_check(struct mst_diagnosis *d, const struct mst_kueue_set *set,
                                 const struct mst_value *flavor, struct mst_bound_checks *checks);
/* Returns whether the flavor rules out a node that the pods could use otherwise. */
bool mst_flavor_narrows(struct mst_diagnosis *d, const struct mst_kueue_set *set,
                        const struct mst_value *flavor);

#endif
