/*
 * evidence.h - what the cluster reports about its objects: Events of either API, and failing
 * conditions. Only the commands read these; the scheduler does not.
 *
 * Owns: the index. The texts are those of the documents.
 */
#ifndef MST_EVIDENCE_H
#define MST_EVIDENCE_H

#include "api/api.h"
#include "base/map.h"

#define MST_AUTOSCALER_STATUS_NAME "cluster-autoscaler-status"
#define MST_LEASE_NAME "muster" /* that of a second scheduler, which answers to this name too */
#define MST_REASON_EXPECTED_START "ExpectedStart"
/* A snapshot marks its Events with this annotation: an object that it lacks has been deleted. */
#define MST_ANN_LISTED "scheduling.muster/listed"

/* Each report has one of these classes. */
enum {
    MST_SAID_UNSCHEDULED = 1 << 0, /* A scheduler has refused the pod. */
    MST_SAID_AUTOSCALER = 1 << 1,  /* An autoscaler says anything about the pod. */
    MST_SAID_WARNING = 1 << 2,     /* It is any other Warning. */
    MST_SAID_CONDITION = 1 << 3,
    MST_SAID_NORMAL = 1 << 4,
    MST_SAID_WAITS = 1 << 5, /* muster's scheduler says why a workload waits. */
    MST_SAID_START = 1 << 6, /* A forecast says when it starts. */
};

struct mst_failure_event {
    mst_sym ns; /* It is "default" for an object without a namespace. */
    struct mst_str kind, name, uid;
    struct mst_str reason, message, reporter;
    unsigned said;
    bool failed;       /* Otherwise it may describe normal progress. */
    bool listed;       /* It was read from a cluster. */
    int64_t at_s;      /* This is its last occurrence, or 0 if that is unknown. */
    uint32_t previous; /* This is the index + 1 of another report about the object. */
};

/* Zero-initialised is valid and empty. */
struct mst_evidence {
    MST_VEC(struct mst_failure_event) list;
    struct mst_map last_by_object;
    int64_t now_s; /* the present (present.h); 0: the input has no dates */
    struct {
        int64_t renewed_s; /* 0: the input lacks the Lease */
        bool released;
    } lease;
    bool shared; /* Its quotes go into a file that users pass on. */
};

/* Returns whether an Event of a cluster (core/v1) can matter to a command. Most are routine. */
bool mst_event_is_wanted(const struct mst_value *event);

/* Each returns what it has added, or NULL. The pointer is valid until the next addition. */
struct mst_failure_event *mst_evidence_add_event(struct mst_evidence *evidence,
                                                 struct mst_syms *syms,
                                                 const struct mst_value *event);
struct mst_failure_event *mst_evidence_add_condition(struct mst_evidence *evidence,
                                                     struct mst_syms *syms, struct mst_str kind,
                                                     const struct mst_value *object);
/* Returns the newest report of one of the classes `said`, or NULL. The kind may have any case. */
const struct mst_failure_event *mst_evidence_about(const struct mst_evidence *evidence,
                                                   const struct mst_syms *syms, struct mst_str kind,
                                                   const struct mst_meta *meta, unsigned said);
/* Returns whether a scheduler reports in it that it has evicted a pod, a group or a workload. */
bool mst_event_is_eviction(const struct mst_failure_event *event);
/* Returns the newest such Event about the object, or NULL. */
const struct mst_failure_event *mst_evidence_evicted(const struct mst_evidence *evidence,
                                                     const struct mst_syms *syms,
                                                     struct mst_str kind,
                                                     const struct mst_meta *meta);
struct mst_plan;
/* Returns the newest Event about the eviction of one of its pods, or NULL. */
const struct mst_failure_event *mst_evidence_eviction(const struct mst_evidence *all,
                                                      const struct mst_plan *plan, int64_t since_s);
/* Returns "Reason: message" as one line of limited length. Either part may be absent. */
struct mst_str mst_evidence_quote(struct mst_str reason, struct mst_str message,
                                  struct mst_arena *arena);
/* From now on, containers are quoted as in a snapshot, and the kubelet's Events without images. */
void mst_evidence_share(struct mst_evidence *evidence, struct mst_arena *arena);
/* Returns the timestamp at that path in seconds, or 0. */
int64_t mst_evidence_time(const struct mst_value *v, const char *path);
/* Notes that the input was read no earlier than that. */
void mst_evidence_see_time(struct mst_evidence *evidence, int64_t unix_s);
void mst_evidence_done(struct mst_evidence *evidence);

#endif
