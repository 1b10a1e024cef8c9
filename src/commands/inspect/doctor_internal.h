/*
 * doctor_internal.h - what the checks of `muster doctor` share.
 */
#ifndef MST_DOCTOR_INTERNAL_H
#define MST_DOCTOR_INTERNAL_H

#include <strings.h>

#include "cluster/split.h"
#include "cluster/tree.h"
#include "diagnosis/groups.h"
#include "inspect/doctor.h"

/* A group or a standalone pod. */
struct subject {
    struct mst_ref ref;
    struct mst_str uid;
    bool selected, blocked; /* of a tree, on its root */
    struct mst_gang gang;
    uint32_t workload;                      /* the controller of its pods + 1; 0: none */
    const struct mst_pod *first, *other;    /* on a root: pods that name different schedulers */
    const struct mst_pod *lowest, *highest; /* likewise, by priority */
    bool unseen;  /* it has pending pods that no scheduler profile takes */
    bool in_use;  /* pods name it, even if they are not its members now */
    bool in_line; /* The summary counts it among the jobs that wait their turn, without a trial. */
    const struct subject *shown_as; /* the first of equal pods, for the others; or NULL */
    bool speaks_for_job;            /* `events` includes those of its job's other pods or groups. */
    uint32_t events;
    uint32_t event_finding; /* the index of the finding about the events + 1; 0: none */
    const struct mst_failure_event *event; /* the newest */
};

struct doctor {
    struct mst_run *run;
    struct mst_cluster *cluster;
    const struct mst_doctor_options *options;
    struct mst_findings *out;
    struct mst_diagnosis diagnosis;
    struct mst_gangs gangs;
    struct mst_map failures; /* Those of failed pods that have been reported, by their text. */
    struct mst_map turns;    /* the indices of findings that only say that a job waits its turn */
    struct mst_map jobs_in_line; /* the jobs of those findings */
    struct mst_map censuses;     /* the indices of findings that count a group's members */
    struct subject *subjects;    /* by row: groups, then pods */
    uint32_t group_count, count, unseen_count;
    const struct mst_pod *unseen; /* the first pod that no scheduler profile takes */
};

#define TEXT(d, ...) mst_arena_printf(&(d)->out->arena, __VA_ARGS__)

static inline const char *text_of(const struct doctor *d, mst_sym sym)
{
    return sym == MST_SYM_NONE ? "" : mst_sym_str(d->cluster->syms, sym).p;
}

static inline struct subject *root_of(const struct doctor *d, struct subject *s)
{
    return mst_ref_is_group(s->ref) ? &d->subjects[mst_group_root(d->cluster, s->ref.row)] : s;
}

static inline struct subject *subject_of(const struct doctor *d, uint32_t pod)
{
    const uint32_t group = d->cluster->pods.v[pod].group;
    return &d->subjects[group == MST_ROW_NONE ? d->group_count + pod
                                              : mst_shown_group(d->cluster, group)];
}

/* Adds a finding about the subject. A blocker marks its whole tree as blocked. */
static inline void report(struct doctor *d, struct subject *s, struct mst_finding f)
{
    const struct mst_entity_meta meta = mst_ref_meta(d->cluster, s->ref);
    f.object = TEXT(d, "%s %s/%s", mst_entity_kind_name(mst_shown_kind(d->cluster, s->ref)),
                    text_of(d, meta.ns), meta.name.p);
    root_of(d, s)->blocked |= f.level == MST_FINDING_BLOCKER;
    mst_findings_add(d->out, f);
}

/* `check` is a literal; the texts are copied. */
static inline void blocker(struct doctor *d, struct subject *s, const char *check,
                           struct mst_str message, struct mst_str remedy)
{
    report(d, s,
           (struct mst_finding){ MST_FINDING_BLOCKER, check, .message = message,
                                 .remedy = remedy });
}

/* As blocker, but the subject is still checked for placement. */
static inline void warning(struct doctor *d, struct subject *s, const char *check,
                           struct mst_str message, struct mst_str remedy)
{
    report(d, s,
           (struct mst_finding){ MST_FINDING_WARNING, check, .message = message,
                                 .remedy = remedy });
}

/* The command that explains the subject, quoted for a shell. */
static inline const char *explain_command(const struct doctor *d, const struct subject *s)
{
    const struct mst_entity_meta meta = mst_ref_meta(d->cluster, s->ref);
    MST_AUTO(mst_buf) word = { 0 };
    mst_shell_word(&word, TEXT(d, "%s/%s/%s", mst_entity_label(mst_shown_kind(d->cluster, s->ref)),
                               text_of(d, meta.ns), meta.name.p));
    return TEXT(d, "muster explain%.*s", MST_ARG(word)).p;
}

/* Whether the command line selects this object. Without a name, all in its scope are. */
static inline bool is_named(const struct doctor *d, mst_sym ns, struct mst_str kind,
                            struct mst_str name)
{
    const struct mst_doctor_options *o = d->options;
    return mst_scope_has(&o->scope, mst_sym_str(d->cluster->syms, ns)) &&
           (!o->name.p || mst_str_eq(name, o->name)) &&
           (!o->kind.n || (kind.n == o->kind.n && strncasecmp(kind.p, o->kind.p, kind.n) == 0));
}

static inline bool is_plan_named(const struct doctor *d, const struct mst_plan *plan)
{
    return is_named(d, plan->head.meta.namespace_, mst_workload_title(plan->kind),
                    plan->head.meta.name);
}

/* By its own name, that of its first owner, or that of its job. */
bool mst_doctor_pod_is_named(const struct doctor *d, const struct mst_meta *pod);

/* Whether a finding about its job's hold stands for those about its missing or pending pods. */
static inline bool is_held(struct doctor *d, const struct subject *s)
{
    const struct mst_hold *hold = mst_hold_of_entity(&d->diagnosis, s->ref);
    return hold && hold->layer != MST_LAYER_GATES;
}

/* doctor_autoscalers.c */
void mst_doctor_check_autoscalers(struct doctor *d);
/* doctor_devices.c */
void mst_doctor_check_devices(struct doctor *d);
/* doctor_disks.c */
void mst_doctor_check_disks(struct doctor *d);
/* doctor_evictions.c */
void mst_doctor_check_evictions(struct doctor *d);
/* doctor_fillers.c */
void mst_doctor_check_fillers(struct doctor *d);
/* doctor_fields.c */
void mst_doctor_check_fields(struct doctor *d);
/* doctor_groups.c */
void mst_doctor_check_group(struct doctor *d, struct subject *s);
/* doctor_loops.c */
void mst_doctor_check_loops(struct doctor *d);
/* doctor_native.c */
void mst_doctor_check_native(struct doctor *d, struct subject *s);
/* doctor_overdue.c */
void mst_doctor_check_overdue(struct doctor *d);
/* doctor_summary.c; the first notes that the newest finding is about a job that waits its turn. */
void mst_doctor_note_turn(struct doctor *d, struct mst_ref entity);
/* Returns the job as in "job/NAMESPACE/NAME", or an absent span if the entity has none. */
struct mst_str mst_doctor_job_of(struct doctor *d, struct mst_ref entity);
/* Sets `in_line` if the summary will have one row for those jobs. After the attempt. */
void mst_doctor_find_line(struct doctor *d);
/* Notes that the finding about the subject's Events says no more than a row for many jobs. */
void mst_doctor_fold_events(struct doctor *d, const struct subject *s);
void mst_doctor_summarise(struct doctor *d);
/* doctor_queues.c */
void mst_doctor_check_amounts(struct doctor *d);
/* doctor_refusals.c; it returns the number of its findings. */
uint32_t mst_doctor_check_refusals(struct doctor *d);
/* doctor_pods.c; the last one attempts everything. */
void mst_doctor_check_nominations(struct doctor *d);
void mst_doctor_check_events(struct doctor *d);
void mst_doctor_check_placements(struct doctor *d);
/* doctor_jobs.c; the last two return how many were selected. */
void mst_doctor_check_markers(struct doctor *d);
uint32_t mst_doctor_check_workloads(struct doctor *d);
uint32_t mst_doctor_check_holds(struct doctor *d);

#endif
