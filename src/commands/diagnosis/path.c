/*
 * path.c - quotes what the cluster reports about the objects on a job's path: its pod, owners,
 * group, claims and nodes.
 *
 * An Event counts only in its object's namespace (`default` for nodes) or in kube-system. A missing
 * volume quotes the claim's newest Warning. A missing node quotes the autoscaler's newest Event for
 * a member, a failed NodeClaim or scale-up, or a refused ProvisioningRequest.
 */
#include "api/devices.h"
#include "diagnosis/diagnosis_internal.h"
#include "manifest/job_names.h"

enum { EVIDENCE_MAX = 6 };

const struct mst_failure_event *mst_trouble_of(const struct mst_diagnosis *d, struct mst_str kind,
                                               const struct mst_meta *meta)
{
    const struct mst_scenario *s = d->scenario;
    const struct mst_failure_event *warning =
        mst_evidence_about(&s->evidence, s->syms, kind, meta, MST_SAID_WARNING);
    return warning ? warning
                   : mst_evidence_about(&s->evidence, s->syms, kind, meta, MST_SAID_CONDITION);
}

void mst_add_evidence(struct mst_explanation *e, struct mst_str text, struct mst_arena *arena)
{
    mst_strs *list = &e->situation.evidence;
    if (!list->n)
        list->v = MST_NEW_N(arena, struct mst_str, EVIDENCE_MAX);
    for (uint32_t i = 0; i < list->n; i++)
        if (mst_str_eq(list->v[i], text))
            return;
    if (list->n < EVIDENCE_MAX)
        list->v[list->n++] = text;
}

struct mst_str mst_report_text(const struct mst_failure_event *report, struct mst_arena *arena)
{
    return mst_arena_printf(arena, "%.*s %.*s reports %s", MST_ARG(report->kind),
                            MST_ARG(report->name),
                            mst_evidence_quote(report->reason, report->message, arena).p);
}

struct walk {
    const struct mst_diagnosis *d;
    struct mst_arena *arena;
    struct mst_explanation *e;
    mst_sym ns;
    int64_t since_s; /* An Event from before this time was about something else. */
};

static void quote(const struct walk *w, struct mst_str kind, struct mst_str name,
                  struct mst_str uid)
{
    static const unsigned classes[] = { MST_SAID_CONDITION, MST_SAID_WARNING };
    const struct mst_scenario *s = w->d->scenario;
    const struct mst_meta meta = { .namespace_ = mst_str_is(kind, "Node") ? MST_SYM_NONE : w->ns,
                                   .name = name,
                                   .uid = uid };
    for (size_t i = 0; name.n && i < MST_COUNT(classes); i++) {
        const struct mst_failure_event *r =
            mst_evidence_about(&s->evidence, s->syms, kind, &meta, classes[i]);
        if (!r || (r->said == MST_SAID_WARNING && r->at_s && r->at_s < w->since_s))
            continue;
        const char *message = mst_evidence_quote(MST_STR_NONE, r->message, w->arena).p;
        if (!mst_str_contains(w->e->cause, message) && !mst_str_contains(w->e->notes, message) &&
            !mst_str_contains(w->e->situation.evicted, message) &&
            !mst_str_contains(w->e->situation.reported, message))
            mst_add_evidence(w->e, mst_report_text(r, w->arena), w->arena);
    }
}

/* A provisioner's failure is part of the cause; it may be the only sign of it. */
static void follow_volume(const struct walk *w, const struct mst_pod *pod,
                          const struct mst_volume *volume)
{
    const struct mst_str kind = MST_STR("PersistentVolumeClaim");
    const struct mst_str name =
        volume->source == MST_VOLUME_PVC
            ? SYM_STR(w->d, volume->id)
            : mst_arena_printf(w->arena, "%.*s-%.*s", MST_ARG(pod->meta.name),
                               MST_ARG(volume->name));
    const struct mst_served *served =
        mst_apiserver_find(w->d->server, MST_KIND_PVC, w->e->ns, name);
    const struct mst_object *claim =
        served ? mst_facts_object(&w->d->facts, (uint32_t)(served - w->d->server->served.v)) : NULL;
    if (!claim || claim->u.pvc.volume_name.n)
        return;
    struct mst_situation *s = &w->e->situation;
    const struct mst_failure_event *r = mst_trouble_of(w->d, kind, &claim->u.meta);
    if (r && (s->layer == MST_LAYER_PLACEMENT || s->layer == MST_LAYER_SCHEDULER)) {
        APPEND(w->arena, w->e->cause, "; %s", mst_report_text(r, w->arena).p);
        w->e->why.kind = MST_WHY_NO_VOLUME;
        w->e->short_cause = MST_STR("its volume cannot be provisioned");
        s->advice =
            mst_arena_printf(w->arena,
                             "the claim %.*s gets no volume: correct what its message names, "
                             "in the claim, its StorageClass or the storage system",
                             MST_ARG(name));
        return;
    }
    r = r ? r
          : mst_evidence_about(&w->d->scenario->evidence, w->d->syms, kind, &claim->u.meta,
                               MST_SAID_NORMAL);
    if (r)
        mst_add_evidence(w->e, mst_report_text(r, w->arena), w->arena);
}

static void follow_pod(struct walk *w, const struct mst_pod *pod)
{
    const struct mst_owner outer = mst_pod_outer_owner(w->d->syms, &pod->meta);
    w->since_s = pod->meta.created.unix_s;
    for (uint32_t i = 0; i < pod->spec.volumes.n; i++)
        if (pod->spec.volumes.v[i].source == MST_VOLUME_PVC ||
            pod->spec.volumes.v[i].source == MST_VOLUME_EPHEMERAL)
            follow_volume(w, pod, &pod->spec.volumes.v[i]);
    quote(w, MST_STR("Pod"), pod->meta.name, pod->meta.uid);
    quote(w, MST_STR("Node"), SYM_STR(w->d, pod->spec.node_name), MST_STR_NONE);
    quote(w, MST_STR("PodGroup"), mst_named_group(w->d, pod), MST_STR_NONE);
    for (uint32_t i = 0; i < pod->spec.claims.n; i++)
        quote(w, MST_STR("ResourceClaim"),
              mst_claim_name(&pod->spec.claims.v[i], pod->status.claim_statuses), MST_STR_NONE);
    for (uint32_t i = 0; i < pod->meta.owners.n; i++)
        quote(w, pod->meta.owners.v[i].kind, pod->meta.owners.v[i].name, pod->meta.owners.v[i].uid);
    quote(w, outer.kind, outer.name, MST_STR_NONE);
}

void mst_note_path(struct mst_diagnosis *d, const struct mst_hold *hold,
                   const struct mst_object *pod, struct mst_arena *arena, struct mst_explanation *e)
{
    struct walk w = { d, arena, e, mst_sym_find(d->syms, e->ns), 0 };
    if (!pod && hold && hold->pods.n)
        pod = mst_facts_object(&d->facts, hold->pods.v[0]);
    mst_note_system_pods(d, pod, arena, e);
    if (!d->scenario->evidence.list.n || d->options.simulation)
        return;
    const struct mst_meta *meta = pod ? &pod->u.meta : NULL;
    if (pod) {
        follow_pod(&w, &pod->u.pod);
    } else if (hold && hold->workload != MST_WORKLOAD_NONE) {
        const struct mst_plan *plan = mst_hold_plan(d, hold);
        meta = &plan->head.meta;
        quote(&w, mst_str_of(plan->kind->name), meta->name, meta->uid);
    } else if (hold) {
        quote(&w, hold->kind, hold->name, MST_STR_NONE);
    }
    const struct mst_str job = meta ? mst_job_of_pod(d->scenario, meta) : MST_STR_NONE;
    const char *slash = job.n ? memchr(job.p, '/', job.n) : NULL;
    if (slash)
        quote(&w, (struct mst_str){ job.p, (size_t)(slash - job.p) }, mst_job_own_name(job),
              MST_STR_NONE);
    /* A node may have been faulty since before the pod existed. */
    w.since_s = 0;
    for (uint32_t i = 0; i < e->fixes.n; i++)
        MST_EACH_ITEM (c, e->fixes.v[i].changes)
            if (c->nodes.n && (c->kind == MST_FIX_UNCORDON || c->kind == MST_FIX_RECOVER ||
                               c->kind == MST_FIX_RESTORE || c->kind == MST_FIX_DEVICES ||
                               c->kind == MST_FIX_ADVERTISE))
                quote(&w, MST_STR("Node"), c->nodes.v[0], MST_STR_NONE);
}
