/*
 * later_stages.c - the pods that a running JobSet creates once its present ones have completed.
 *
 * A forecast follows only pods that exist, so a second one gets such pods as one gang. They come
 * from the stored JobSet, because the workloads of a snapshot have no plan.
 */
#include "codec/doc.h"
#include "diagnosis/diagnosis_internal.h"
#include "diagnosis/risk.h"
#include "dra/cards.h"
#include "forecast/start_text.h"

#define ROLE_LABEL "jobset.sigs.k8s.io/replicatedjob-name"
#define GANG_LABEL "pod-group.scheduling.sigs.k8s.io/"
#define GANG_NAME "next.stage"

enum { FORECAST_PODS_MAX = 5000 };

struct stage {
    struct mst_str ns, awaited;
    const struct mst_value *role; /* an element of replicatedJobs */
    int64_t pods;
};

static bool awaits(const struct mst_value *role, struct mst_str running)
{
    const struct mst_value *list = mst_value_at(role, "dependsOn");
    if (!list || list->type != MST_ARRAY)
        return false;
    MST_EACH_ELEMENT (on, list)
        if (mst_str_eq(mst_value_text(on, "name"), running) &&
            mst_str_is(mst_value_text(on, "status"), "Complete"))
            return true;
    return false;
}

static int64_t count_at(const struct mst_value *role, const char *path, int64_t fallback)
{
    return MST_MIN(MST_MAX(mst_value_int_at(role, path, fallback), INT64_C(0)), (int64_t)INT32_MAX);
}

/* Returns the largest role that waits for the pod's own. Without one, `pods` is 0. */
static struct stage stage_after(const struct mst_diagnosis *d, const struct mst_meta *pod)
{
    struct stage next = { SYM_STR(d, pod->namespace_),
                          .awaited = mst_label_text(d->syms, pod, ROLE_LABEL) };
    const struct mst_str name = mst_pod_outer_owner(d->syms, pod).name;
    if (!next.awaited.n || !name.n)
        return next;
    const struct mst_served *set = mst_apiserver_find(d->server, MST_KIND_JOB_SET, next.ns, name);
    const struct mst_value *roles =
        set ? mst_value_at(set->object.source, "spec.replicatedJobs") : NULL;
    if (!roles || roles->type != MST_ARRAY)
        return next;
    MST_EACH_ELEMENT (role, roles) {
        const int64_t most = count_at(role, "template.spec.parallelism", 1);
        const int64_t pods = count_at(role, "replicas", 1) *
                             MST_MIN(most, count_at(role, "template.spec.completions", most));
        if (pods > next.pods && awaits(role, next.awaited)) {
            next.role = role;
            next.pods = pods;
        }
    }
    return next;
}

/* Returns a member without a name, or NULL. A snapshot has no images, which admission requires. */
static struct mst_doc *member_of(const struct stage *stage, struct mst_arena *arena)
{
    const struct mst_value *template = mst_value_at(stage->role, "template.spec.template");
    const struct mst_value *containers = mst_value_at(template, "spec.containers");
    if (!containers || containers->type != MST_ARRAY)
        return NULL;
    struct mst_doc *pod = mst_doc_of(arena, template);
    mst_doc_set_str(arena, pod, "apiVersion", MST_STR("v1"));
    mst_doc_set_str(arena, pod, "kind", MST_STR("Pod"));
    mst_doc_set_str(arena, mst_doc_at(arena, pod, "metadata", MST_OBJECT), "namespace", stage->ns);
    struct mst_doc *labels = mst_doc_at(arena, pod, "metadata.labels", MST_OBJECT);
    mst_doc_set_str(arena, labels, GANG_LABEL "name", MST_STR(GANG_NAME));
    mst_doc_set_str(arena, labels, GANG_LABEL "min-available",
                    mst_arena_printf(arena, "%lld", (long long)stage->pods));
    const struct mst_doc *list = mst_doc_get(mst_doc_get(pod, "spec"), "containers");
    for (struct mst_doc *container = list->first; container; container = container->next)
        if (container->type == MST_OBJECT)
            mst_doc_set_str(arena, container, "image", MST_STR("image"));
    return pod;
}

/* Appends the stage's pods to the scenario. False if admission refuses them. */
static bool add_members(struct mst_scenario *scenario, const struct stage *stage)
{
    struct mst_arena *arena = &scenario->arena;
    struct mst_doc *pod = stage->pods <= FORECAST_PODS_MAX ? member_of(stage, arena) : NULL;
    if (!pod)
        return false;
    MST_AUTO(mst_diags) diags = { 0 };
    for (int64_t i = 0; i < stage->pods; i++) {
        struct mst_scenario_doc doc = { 0 };
        mst_doc_set_str(arena, mst_doc_get(pod, "metadata"), "name",
                        mst_arena_printf(arena, GANG_NAME "-%lld", (long long)i));
        if (!mst_scenario_admit(scenario, mst_doc_tape(pod, arena), &diags, &doc))
            return false;
        doc.generated = false; /* A forecast takes only the documents of the input. */
        mst_vec_push(&scenario->docs, doc);
    }
    return true;
}

static void describe_start(struct mst_starts *starts, const struct stage *stage,
                           struct mst_arena *arena, struct mst_str *text)
{
    const struct mst_start *start =
        mst_start_of(starts, MST_ENTITY_GROUP, stage->ns, MST_STR("labels:" GANG_NAME));
    if (!start)
        return;
    if (start->cards)
        APPEND(arena, *text, " and %g GPU%s", (double)start->cards / MST_CARD,
               start->cards == MST_CARD ? "" : "s");
    if (start->at_ns == MST_NEVER)
        return;
    const struct mst_str wait = mst_wait_text(mst_start_seconds(starts, start), arena);
    const bool now = mst_str_is(wait, "now");
    APPEND(arena, *text, "; if it were ready now, it would start %s%s",
           now ? "at once" : "in about ", now ? "" : wait.p);
}

void mst_note_later_stage(struct mst_diagnosis *d, mst_served_pods pods, struct mst_arena *arena,
                          struct mst_explanation *e)
{
    struct stage stage = { 0 };
    for (uint32_t i = 0; i < pods.n && !stage.pods; i++)
        if (mst_facts_stored(&d->facts, pods.v[i]))
            stage = stage_after(d, &d->server->served.v[pods.v[i]].object.u.meta);
    if (!stage.pods)
        return;
    struct mst_str text =
        mst_arena_printf(arena, "%.*s has yet to start: it follows %.*s, and needs %lld pod%s",
                         MST_ARG(mst_value_text(stage.role, "name")), MST_ARG(stage.awaited),
                         (long long)stage.pods, stage.pods == 1 ? "" : "s");
    const uint32_t docs = d->scenario->docs.n;
    if (add_members(d->scenario, &stage)) {
        struct mst_starts *starts = mst_starts_new(&(struct mst_starts_options){
            .like = &d->options.run->options, .until_ns = MST_NEVER, .effort = 1 });
        describe_start(starts, &stage, arena, &text);
        mst_starts_free(starts);
    }
    d->scenario->docs.n = docs;
    mst_add_rule(e, text, arena);
}
