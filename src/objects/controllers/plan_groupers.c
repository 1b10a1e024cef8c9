/*
 * plan_groupers.c - the PodGroups that Volcano's controller and KAI's podgrouper make for pods that
 * name their scheduler, but no group.
 *
 * Both make one for every such pod. It is planned only if it matters: for a Queue, a minimum or
 * a rule on preemption.
 * Of KAI's own gangs for the kinds of operators, this file plans only a PyTorchJob's.
 *
 * Source: Volcano pkg/controllers/podgroup, KAI-Scheduler pkg/podgrouper.
 */
#include <stdlib.h>

#include "adapters/adapters.h"
#include "adapters/inference.h"
#include "api/unmodelled.h"
#include "codec/packed.h"
#include "controllers/plan_internal.h"

enum { KAI_PREFIX_MAX = 200 }; /* so that the group's name is valid for any pod */

/* What the pods of the sets from `first` to before `end` ask of their group. */
struct request {
    uint32_t first, end;
    struct mst_str queue, preemptibility;
    struct mst_opt_int min;
};

static struct mst_str text_in(const struct mst_doc *map, const char *key)
{
    const struct mst_doc *member = mst_doc_get(map, key);
    return member && member->type == MST_STRING ? member->text : MST_STR_NONE;
}

/* An operator may have added to the template, so the pod itself is read. */
static struct mst_str pod_marker(const struct mst_draft *draft, const char *map, const char *key)
{
    return text_in(mst_doc_get(mst_doc_get(draft->pod, "metadata"), map), key);
}

static bool lacks_group(const struct mst_draft *draft, const char *scheduler,
                        const char *annotation)
{
    return mst_str_is(text_in(mst_doc_get(draft->pod, "spec"), "schedulerName"), scheduler) &&
           !pod_marker(draft, "annotations", annotation).n &&
           !draft->set.objects[MST_SET_FOREIGN_GROUP];
}

/* The object whose metadata they read: for a CronJob, that is its Job. */
static const struct mst_value *owner_manifest(const struct mst_planner *p)
{
    const struct mst_value *job = mst_value_at(p->spec, "jobTemplate");
    return job ? job : p->plan->source;
}

static void add_group(struct mst_planner *p, mst_group_system system, struct mst_str name,
                      const struct request *r)
{
    const struct mst_group_draft group =
        mst_plan_foreign_group(p, system, name, r->min.set ? (uint64_t)r->min.value : 1);
    mst_plan_foreign_text(p, &group, "queue", r->queue);
    mst_plan_foreign_text(p, &group, "preemptibility", r->preemptibility);
    mst_plan_foreign_join_sets(p, &group, r->first, r->end);
    for (uint32_t i = r->first; i < r->end; i++) {
        struct mst_pod_set *set = &p->drafts.v[i]->set;
        set->only_queued = !r->min.set && !mst_template_names_gang(set->template);
    }
}

/* ---- Volcano ---- */

static bool awaits_volcano(const struct mst_draft *draft)
{
    return lacks_group(draft, "volcano", "scheduling.k8s.io/group-name");
}

static struct mst_opt_int volcano_minimum(struct mst_planner *p)
{
    const struct mst_value *owner = owner_manifest(p);
    const struct mst_str text = mst_manifest_annotation(owner, MST_ANN_VOLCANO_MINIMUM);
    if (!text.p || !mst_word_in(p->self.api_version, "batch/v1 apps/v1"))
        return (struct mst_opt_int){ 0 };
    const char *digits = mst_arena_str(&p->scratch, text).p;
    char *end;
    const long long min = strtoll(digits, &end, 10);
    if (text.n && digits[0] > ' ' && end == digits + text.n && min >= 0 && min <= INT32_MAX)
        return (struct mst_opt_int){ .value = min, .set = true };
    mst_plan_warn(p, mst_value_at(owner, "metadata.annotations"),
                  "Volcano ignores a group-min-member that is not a count, such as \"4\"");
    return (struct mst_opt_int){ 0 };
}

static struct mst_str controller_uid(const struct mst_draft *draft)
{
    const struct mst_doc *owners =
        mst_doc_get(mst_doc_get(draft->pod, "metadata"), "ownerReferences");
    return text_in(owners ? owners->first : NULL, "uid");
}

/* The pods of one controller share a group, and the first that names a Queue decides. */
static struct request volcano_request(struct mst_planner *p, uint32_t first)
{
    struct request r = { .first = first, .end = first, .min = volcano_minimum(p) };
    const struct mst_str controller = controller_uid(p->drafts.v[first]);
    for (; r.end < p->drafts.n; r.end++) {
        const struct mst_draft *draft = p->drafts.v[r.end];
        if (!awaits_volcano(draft) || !mst_str_eq(controller_uid(draft), controller))
            break;
        if (!r.queue.n)
            r.queue = pod_marker(draft, "annotations", MST_ANN_VOLCANO_QUEUE);
    }
    return r;
}

static void warn_of_owner_queue(struct mst_planner *p)
{
    const struct mst_value *owner = owner_manifest(p);
    if (!mst_manifest_annotation(owner, MST_ANN_VOLCANO_QUEUE).n)
        owner = p->plan->source;
    const struct mst_str queue = mst_manifest_annotation(owner, MST_ANN_VOLCANO_QUEUE);
    if (queue.n)
        mst_plan_warn(p, mst_value_at(owner, "metadata.annotations"),
                      mst_arena_printf(&p->scratch,
                                       "the Queue %.*s is ignored: Volcano reads %s from pods, so "
                                       "put it in the pod template",
                                       MST_ARG(queue), MST_ANN_VOLCANO_QUEUE)
                          .p);
}

static void plan_volcano(struct mst_planner *p)
{
    bool lacks_queue = false;
    for (uint32_t i = 0; i < p->drafts.n;) {
        if (!awaits_volcano(p->drafts.v[i])) {
            i++;
            continue;
        }
        const struct request r = volcano_request(p, i);
        const struct mst_str uid =
            i ? mst_plan_child(p, "v1", "Pod", p->drafts.v[i]->set.key).uid : p->self.uid;
        if (r.queue.n || r.min.set)
            add_group(p, MST_GROUP_VOLCANO,
                      mst_arena_printf(p->arena, "podgroup-%.*s", MST_ARG(uid)), &r);
        lacks_queue |= !r.queue.n;
        i = r.end;
    }
    if (lacks_queue)
        warn_of_owner_queue(p);
}

/* ---- KAI ---- */

static bool awaits_kai(const struct mst_draft *draft)
{
    return lacks_group(draft, "kai-scheduler", "pod-group-name");
}

static struct mst_opt_int kai_pytorch_minimum(struct mst_planner *p)
{
    const int64_t all = (int64_t)mst_plan_pods(p, 0);
    const int64_t elastic = mst_value_int_at(p->spec, "elasticPolicy.minReplicas", all);
    const int64_t min =
        mst_value_int_at(p->spec, "runPolicy.schedulingPolicy.minAvailable", elastic);
    return (struct mst_opt_int){ .value = min, .set = min >= 1 && min <= INT32_MAX };
}

static struct mst_opt_int kai_minimum(struct mst_planner *p)
{
    if (mst_str_is(p->self.kind, "PyTorchJob"))
        return kai_pytorch_minimum(p);
    if (mst_word_in(p->self.kind, "TFJob XGBoostJob JAXJob MPIJob TrainJob JobSet LeaderWorkerSet"))
        mst_plan_warn(p, p->spec,
                      "the gang that KAI's podgrouper makes of this kind is not simulated, so the "
                      "job can start in part here");
    const struct mst_value *job = p->plan->source;
    const struct mst_str text = mst_manifest_annotation(job, MST_ANN_KAI_MINIMUM);
    int64_t min;
    const bool is_read = mst_owner_kind(p->self.api_version, p->self.kind) == MST_KIND_JOB ||
                         mst_word_in(p->self.kind, "Deployment StatefulSet");
    if (!text.n || !is_read)
        return (struct mst_opt_int){ 0 };
    if (mst_str_int64(text, &min) && min >= 1 && min <= INT32_MAX)
        return (struct mst_opt_int){ .value = min, .set = true };
    mst_plan_warn(p, mst_value_at(job, "metadata.annotations"),
                  "KAI's batch-min-member must be a count, such as \"4\"");
    return (struct mst_opt_int){ 0 };
}

/* One group serves the whole workload, whose labels come before those of its pods. */
static void plan_kai(struct mst_planner *p)
{
    static const char preemptibility[] = "kai.scheduler/preemptibility";
    struct request r = { .queue = mst_manifest_label(owner_manifest(p), MST_LABEL_KAI_QUEUE),
                         .preemptibility = mst_manifest_label(owner_manifest(p), preemptibility) };
    bool awaited = false;
    MST_EACH_ITEM (draft, p->drafts) {
        if (!awaits_kai(*draft))
            continue;
        awaited = true;
        if (!r.queue.n)
            r.queue = pod_marker(*draft, "labels", MST_LABEL_KAI_QUEUE);
        if (!r.preemptibility.n)
            r.preemptibility = pod_marker(*draft, "labels", preemptibility);
    }
    if (!awaited)
        return;
    r.min = kai_minimum(p);
    if (!r.queue.n && mst_manifest_label(p->plan->source, MST_LABEL_KAI_QUEUE).n)
        mst_plan_warn(p, mst_value_at(p->plan->source, "metadata.labels"),
                      "KAI does not read " MST_LABEL_KAI_QUEUE " from a CronJob, so put it in "
                      "spec.jobTemplate.metadata.labels");
    if (!r.queue.n && !r.min.set && !r.preemptibility.n)
        return;
    const struct mst_str name =
        mst_arena_printf(p->arena, "pg-%.*s-%.*s",
                         (int)MST_MIN(p->self.name.n, (size_t)KAI_PREFIX_MAX), p->self.name.p,
                         MST_ARG(p->self.uid));
    for (; r.first < p->drafts.n; r.first = r.end + 1) {
        for (r.end = r.first; r.end < p->drafts.n && awaits_kai(p->drafts.v[r.end]);)
            r.end++;
        if (r.end > r.first)
            add_group(p, MST_GROUP_KAI, name, &r);
    }
}

void mst_plan_groupers(struct mst_planner *p)
{
    if (p->failed)
        return;
    plan_volcano(p);
    plan_kai(p);
}

/* ---- pods without a workload ---- */

static void mark_member(struct mst_meta *pod, struct mst_annotation group, struct mst_arena *arena)
{
    const struct mst_annotation *old = pod->annotations.v;
    const uint32_t n = pod->annotations.n;
    pod->annotations.v = MST_NEW_N(arena, struct mst_annotation, n + 1);
    pod->annotations.n = 0;
    for (uint32_t i = 0; i < n; i++)
        if (!mst_str_eq(old[i].key, group.key))
            pod->annotations.v[pod->annotations.n++] = old[i];
    pod->annotations.v[pod->annotations.n++] = group;
}

const struct mst_value *mst_pod_join_queue(struct mst_api *api, struct mst_object *pod)
{
    static const char *const times[] = { "simulate.muster/arrive-at", "simulate.muster/delete-at" };
    if (!mst_scheduler_groups_pods(mst_sym_str(api->syms, pod->u.pod.spec.scheduler_name)))
        return NULL;
    struct mst_meta *meta = &pod->u.meta;
    const struct mst_value *source = mst_value_unpack(pod->source, api->arena);
    struct mst_plan plan = { .source = source, .root = source };
    struct mst_planner p = {
        .plan = &plan,
        .api = api,
        .arena = api->arena,
        .ns = mst_sym_str(api->syms, meta->namespace_),
    };
    /* A UID that the simulator has made up is as long as the pod's name. */
    p.self = (struct mst_owner){ .api_version = MST_STR("v1"),
                                 .kind = MST_STR("Pod"),
                                 .name = meta->name,
                                 .uid = mst_uid_from(meta->uid, api->arena) };
    struct mst_draft draft = { .set.template = source, .pod = mst_doc_of(&p.scratch, source) };
    mst_vec_push(&p.drafts, &draft);
    mst_plan_groupers(&p);
    const struct mst_value *group = draft.set.objects[MST_SET_FOREIGN_GROUP];
    if (group) {
        struct mst_doc *doc = mst_doc_of(&p.scratch, group);
        mst_doc_remove(mst_doc_get(doc, "metadata"), "ownerReferences");
        for (size_t i = 0; i < MST_COUNT(times); i++)
            if (mst_manifest_annotation(source, times[i]).n)
                mst_doc_set_str(&p.scratch,
                                mst_doc_at(&p.scratch, doc, "metadata.annotations", MST_OBJECT),
                                times[i], mst_manifest_annotation(source, times[i]));
        group = mst_doc_tape(doc, api->arena);
        pod->source = mst_doc_tape(draft.pod, api->arena);
        mark_member(meta,
                    (struct mst_annotation){ mst_str_of(draft.set.group_annotation),
                                             mst_value_text(group, "metadata.name") },
                    api->arena);
    }
    mst_vec_done(&p.drafts);
    mst_arena_done(&p.scratch);
    return group;
}
