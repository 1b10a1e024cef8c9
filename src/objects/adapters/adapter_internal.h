/*
 * adapter_internal.h - what one system's adapter implements, and its helpers.
 *
 * Adapters have no state: after every change a gang is laid out again from its object and members.
 */
#ifndef MST_ADAPTER_INTERNAL_H
#define MST_ADAPTER_INTERNAL_H

#include "adapters/adapters.h"
#include "adapters/hints.h"
#include "adapters/inference.h"
#include "api/members.h"
#include "base/map.h"
#include "codec/doc.h"

#define MST_LABEL_GANG_NAME "pod-group.scheduling.sigs.k8s.io/name"
#define MST_LABEL_GANG_MIN "pod-group.scheduling.sigs.k8s.io/min-available"
#define MST_HOLD_FOR_NAME "waiting for Volcano's controller"
/* The name sorts last, so these pods take no room before each other leaf has its domain. */
#define MST_PART_OTHERS "~others"
#define MST_PART_MASTERS "master"
#define MST_PART_WORKERS "worker"
#define MST_PART_NONE UINT32_MAX
enum { MST_ALL_CHILDREN = -1, MST_GANG_REFS_MAX = 4 };
/* Every group repeats the gang's name, so without these a small object could fill the memory. */
enum { MST_GANG_NAME_MAX = 1024, MST_EMPTY_PARTS_MAX = 4096 };

/* About the present leader of an inferred gang (followers.c). */
struct mst_followers {
    uint64_t leader, model;    /* hashes of its UID, and of what its placeholders are made from */
    int64_t seen_ns, bound_ns; /* INT64_MAX: it is pending */
    bool arrived;              /* all followers have had a node */
    bool found_bound;          /* The leader had a node before any follower was expected. */
    bool precedes;             /* It is pending, and its followers exist only as placeholders. */
    int64_t alone_ns;          /* This is the time of the last mst_adapters_start_alone, or 0. */
};

enum { MST_NO_RANK = -1 };
/* In a JobSet, `role` counts the Jobs of earlier roles, and `job` those of the pod's own. */
struct mst_member_rank {
    int32_t role, job, index;
};

struct mst_gang_member {
    struct mst_meta meta; /* with only the annotations that adapters read */
    const struct mst_adapter_settings *settings;
    uint32_t id;
    int32_t priority;
    mst_sym priority_class;
    mst_sym scheduler, node;
    mst_sym shared_device; /* a resource that only Koordinator can assign, or MST_SYM_NONE */
    uint64_t owner;        /* see mst_pod_run */
    bool never_preempts, gated, deleting, bound, lost, succeeded;
    bool awaits_name;            /* by its status, a scheduler holds it with MST_HOLD_FOR_NAME */
    bool running, unschedulable; /* by its status; a nominated pod is not unschedulable */
    bool has_claims;             /* it names ResourceClaims or their templates */
    bool works;                  /* The pod has accelerators or claims. */
    bool ray_head;
    bool starts_alone;   /* See mst_adapters_head_alone. */
    bool needs_zone;     /* See mst_pod_needs_zone. */
    int64_t slice_hosts; /* of the TPU slice that muster must find for it, or 0 */
    bool had_hold;       /* It has carried a restart hold of its gang. */
    bool initializer;    /* runs alone before the others are created */
    struct mst_condition *carried[MST_CARRIED_COUNT]; /* heap; NULL: not in its status */
    struct mst_owner_link workload;
    struct mst_member_rank rank;
    struct mst_leader *leader;      /* heap; NULL: it has no followers */
    struct mst_followers followers; /* A leader in a tree has them in place of its gang. */
    uint32_t ref_count;
    struct {
        struct mst_foreign_gang *gang;
        uint32_t index;        /* in its members */
    } refs[MST_GANG_REFS_MAX]; /* by precedence */

    /* Results of a layout. */
    uint32_t part;  /* 0: the root, or in a tree an optional leaf */
    int64_t order;  /* see mst_adapted_pod */
    bool marked;    /* as non-preemptible, by a marker of its own */
    bool set_aside; /* it does not count, and is held for the reason in the layout's `aside` */
    bool detached;  /* The head runs outside the gang (ray_heads.c). */

    const char *protection; /* see mst_adapters_protection */
};

/* Whether a profile of this scheduler is responsible for the member. */
static inline bool mst_gang_member_is_ours(const struct mst_gang_member *m)
{
    return m->settings && m->settings->scheduler == m->scheduler;
}

/* Whether the member can count towards a minimum. A gated one is not in its gang yet. */
static inline bool mst_gang_member_counts(const struct mst_gang_member *m)
{
    const mst_pod_state state = mst_member_classify((struct mst_member_facts){
        .gated = m->gated, .lost = m->lost, .terminating = m->deleting });
    return m->succeeded || (mst_state_is_present(state) && state != MST_STATE_GATED &&
                            !m->initializer && !m->set_aside);
}

/* One group of a layout. A parent precedes its children. */
struct mst_gang_part {
    struct mst_str name;
    uint32_t parent;
    bool composite;
    bool hidden, masters;               /* see mst_layout_hide_split */
    int64_t min;                        /* pods, child groups, or MST_ALL_CHILDREN */
    struct mst_str required, preferred; /* node label keys */
    uint32_t finished; /* By its workload's status so many have succeeded, with or without pods. */

    /* Set by quorum.c. */
    uint32_t pods, children;
    uint32_t present, bound, succeeded; /* `present` counts ready children in a composite */
    uint32_t initializers;              /* among `succeeded` */
    uint32_t placeholders;              /* those that are not among `present` */
    bool surplus, dropped;
    struct mst_gang_progress progress; /* see mst_adapted_branch */
};

/* Followers that do not exist yet will have these. They are never more than their leader's. */
struct mst_follower_rights {
    struct mst_str priority_class;
    int32_t priority;
    bool never_preempts;
};

struct mst_network;

struct mst_layout {
    const struct mst_network *network;
    struct mst_rules *rules;
    struct mst_syms *syms;
    struct mst_arena *arena;
    mst_sym ns;
    struct mst_str name;
    const struct mst_value *object, *spec, *annotations; /* NULL without a group object */
    struct mst_gang_member *const *members;
    uint32_t member_count;
    const struct mst_gang_member *newest; /* unfinished; NULL only if there is an object */
    int64_t now_ns, seen_ns;              /* seen: the gang's first layout */
    struct mst_time created;
    int64_t admitted; /* pods of its Kueue pod set; 0: none */

    MST_LIST(struct mst_gang_part) parts; /* [0] is the root */
    struct mst_map part_ids;
    struct mst_str hold, notes, priority_class;
    struct mst_gang_hints hints;
    bool team_queues;
    struct mst_str queue; /* that its object names; only with team_queues */
    struct mst_str hint;  /* shown with the notes, but not worth an event */
    const char *evidence; /* It is a gang for this reason, which may be NULL. */
    bool distrusts;       /* a note names a marker that lacks the operator's consent */
    /* Included in the minimum of their groups, which are leaves. grants.c lowers both. */
    MST_LIST(struct mst_expected_pods) expected;
    const struct mst_gang_member *declarer; /* of `expected`; they get no more than its priority */
    bool strict;                            /* it must not start without them */
    struct mst_str refusal;                 /* of some or all of them */
    bool followers;                         /* they follow a leader (followers.h) */
    bool of_jobs;       /* Its leaves are Jobs, and a topology key applies to each of them. */
    int64_t holding_ns; /* when their timeout began; INT64_MAX: not yet */
    struct mst_follower_rights rights; /* They are set with `followers`. */
    struct mst_str aside;
    struct mst_gang_progress progress;
    mst_conditions conditions;
    mst_disruption disruption;
    int64_t non_preemptible_from; /* a priority */
    bool marks_minimum; /* Exactly its minimum is marked, so no other member needs protection. */
    bool never_preempts, needs_object;
    bool elastic;       /* The workload declares one job that can run with only some of its pods. */
    bool awaits_master; /* No member may take the place of the missing one (ranks.c). */
    bool yields;        /* Another gang of its members applies. */
    bool needs_name;    /* its only member is to be annotated by Volcano's controller */
    mst_kind lacks;     /* it is held for want of an object of this kind */
    bool lacks_level;   /* it is held for want of a topology level */
    bool unreadable;    /* it is held because a list cannot be read */
    bool lacks_head;    /* A head has been lost, and its replacement is a pending member. */
    bool uses_bindings; /* the layout depends on which members are bound */
    int64_t wake_ns;
};

struct mst_adapter {
    const char *name, *scheduler;
    mst_kind kind, topology_kind;
    bool has_phase;
    const char *protection;         /* names its marker for non-preemptible pods */
    const char *label, *annotation; /* either marks a pod as a possible member */
    const char *reads[3];           /* prefixes of the other annotations it needs */
    /* The name of the pod's gang, or an empty span. NULL: the value of the label or annotation. */
    struct mst_str (*gang_of)(struct mst_syms *syms, const struct mst_gang_member *pod,
                              struct mst_arena *arena);
    void (*lay_out)(struct mst_layout *l);
};

extern const struct mst_adapter mst_adapter_labels, mst_adapter_coscheduling, mst_adapter_volcano,
    mst_adapter_kai, mst_adapter_koordinator, mst_adapter_grove, mst_adapter_yunikorn,
    mst_adapter_kueue, mst_adapter_owner;
extern const struct mst_adapter *const mst_adapter_list[MST_ADAPTER_COUNT];
enum { MST_TWO_LABELS, MST_COSCHEDULING, MST_KUEUE = MST_ADAPTER_OWNER - 1 }; /* indexes there */

/* Whether a pod with the two labels also has options that only Koordinator's adapter reads. */
bool mst_has_koordinator_options(const struct mst_gang_member *pod);

/* The first resource of the pod that needs Koordinator's device assignment, or MST_SYM_NONE. */
mst_sym mst_koordinator_device(const struct mst_syms *syms, const struct mst_pod *pod);

/* A label's value, or an absent span. */
struct mst_str mst_member_label(const struct mst_syms *syms, const struct mst_gang_member *m,
                                const char *key);
/* The label, else the annotation. */
struct mst_str mst_member_text(const struct mst_syms *syms, const struct mst_gang_member *m,
                               const char *key);
/* The adapter's annotation. Until a pending pod of its scheduler has one, a gang of its own. */
struct mst_str mst_annotated_gang(const struct mst_adapter *adapter, const struct mst_syms *syms,
                                  const struct mst_gang_member *pod, struct mst_arena *arena);
/* Removes the text up to the next separator from `rest`, and returns it without outer spaces. */
struct mst_str mst_next_item(struct mst_str *rest, char separator);

/* Holds the gang; the first reason stays. */
#define MST_HOLD(l, ...)                                                                           \
    ((void)((l)->hold = (l)->hold.p ? (l)->hold : mst_arena_printf((l)->arena, __VA_ARGS__)))
/* Adds to what is reported as not honoured, unless it is there already. */
void mst_layout_note(struct mst_layout *l, struct mst_str text);
#define MST_NOTE(l, ...) mst_layout_note((l), mst_arena_printf((l)->arena, __VA_ARGS__))
/* Notes a marker that is ignored for want of consent. Running gangs get the Event too. */
#define MST_DISTRUST(l, ...) ((l)->distrusts = true, MST_NOTE((l), __VA_ARGS__))
/* Notes a queue other than the default one as ignored. */
void mst_layout_queue(struct mst_layout *l, struct mst_str queue);
/* Volcano fills in "default", so that leaves the choice to the labels. */
static inline bool mst_spec_names_queue(struct mst_str queue)
{
    return queue.n && !mst_str_is(queue, "default");
}
/* Reads spec.queue, which is ignored without team queues. */
void mst_layout_spec_queue(struct mst_layout *l);
/* Notes the listed fields of the spec that are set. `fields` ends with NULL. */
void mst_layout_ignored(struct mst_layout *l, const char *const *fields);
/* True before `at_ns`, when the gang is laid out again. */
bool mst_layout_before(struct mst_layout *l, int64_t at_ns);

/* Adds a leaf, and makes its parent a composite. An empty or repeated name holds the gang. */
uint32_t mst_layout_add(struct mst_layout *l, uint32_t parent, struct mst_str name, int64_t min);
/* Finds or adds a leaf, whose name begins with that of its parent. A new one needs no pod. */
uint32_t mst_layout_leaf(struct mst_layout *l, uint32_t parent, struct mst_str name);
/* Marks the parts from `first` on, if any, as the masters and the workers of cluster/split.h. */
void mst_layout_hide_split(struct mst_layout *l, uint32_t first);
/* The part of this name, or MST_PART_NONE. */
uint32_t mst_layout_find(const struct mst_layout *l, struct mst_str name);
/* Puts each member into the leaf that its label or annotation `key` names. */
void mst_layout_assign(struct mst_layout *l, const char *key);
/* The label key that the argument topologyLevels gives the level, or an absent span. */
struct mst_str mst_layout_configured_key(const struct mst_layout *l, struct mst_str level);
/* Constrains a part to a Volcano tier or Koordinator layer. `known`: its key by l->network. */
void mst_layout_level(struct mst_layout *l, uint32_t part, struct mst_str level,
                      struct mst_str known, bool required);

/* ---- readers: a malformed value holds the gang, and reads as absent ---- */

/* Holds the gang with the path and text of `value`, which lies in l->object. */
void mst_layout_invalid(struct mst_layout *l, const struct mst_value *value, const char *want);
/* The same for a member's label or annotation. */
void mst_layout_invalid_key(struct mst_layout *l, const struct mst_gang_member *m, const char *key,
                            const char *want);
/* A field of `parent`, which may be NULL. */
const struct mst_value *mst_layout_get(struct mst_layout *l, const struct mst_value *parent,
                                       const char *field, mst_value_type type);
/* Never NULL: an absent list is empty. */
const struct mst_value *mst_layout_list(struct mst_layout *l, const struct mst_value *parent,
                                        const char *field);
/* A string field. */
struct mst_str mst_layout_text(struct mst_layout *l, const struct mst_value *parent,
                               const char *field);
/* A string field that must be empty or a label key. */
struct mst_str mst_layout_key(struct mst_layout *l, const struct mst_value *parent,
                              const char *field);
/* A label selector field; an absent one matches everything. */
struct mst_label_selector mst_layout_selector(struct mst_layout *l, const struct mst_value *parent,
                                              const char *field);
/* A non-negative 32-bit integer field. */
int64_t mst_layout_count(struct mst_layout *l, const struct mst_value *parent, const char *field,
                         int64_t absent);
/* A member's label or annotation that must be a positive integer. */
int64_t mst_layout_minimum(struct mst_layout *l, const struct mst_gang_member *m, const char *key);
/* Parses an annotation, and makes it l->object so that messages name its key. NULL if malformed. */
const struct mst_value *mst_layout_json(struct mst_layout *l, const char *key, struct mst_str text,
                                        mst_value_type type);
/* An annotation of the group object, else of the newest member. */
struct mst_str mst_layout_annotation(const struct mst_layout *l, const char *key);

/* Reads a PodGroup of Coscheduling or Koordinator, or waits for it. */
void mst_lay_out_pod_group(struct mst_layout *l);

#endif
