/*
 * follower_model.c - the pod that stands for a leader's followers.
 *
 * It is a copy of the leader where both have one template, because that includes what admission
 * adds. It has no volumes: theirs do not exist yet.
 *
 * A model from a template lacks injected containers and LimitRange defaults. It holds only the
 * node-local devices of ResourceClaimTemplates that the first pod uses too.
 *
 * Invariants: it depends only on fields that recordings and redacted snapshots keep.
 */
#include "adapters/followers.h"
#include "api/installation.h"
#include "api/operator_labels.h"
#include "api/redact.h"
#include "api/unmodelled.h"

#define JOB_KEY "jobset.sigs.k8s.io/job-key"
#define GROUP_KEY MST_LWS_PREFIX "group-key"
#define SUBGROUP_KEY MST_LWS_PREFIX "subgroup-key"
#define REQUIRED "requiredDuringSchedulingIgnoredDuringExecution"
#define JOB_LABELS                                                                                 \
    "training.kubeflow.org/job-name spark-app-selector "                                           \
    "jobset.sigs.k8s.io/jobset-name jobset.sigs.k8s.io/jobset-uid"
#define LEADER_LABELS                                                                              \
    MST_LABEL_JOB_INDEX " " MST_LABEL_WORKER " " SUBGROUP_KEY " " MST_LWS_PREFIX "subgroup-index " \
                        "apps.kubernetes.io/pod-index statefulset.kubernetes.io/pod-name"

static const char *const container_lists[] = { "containers", "initContainers" };

/* Never NULL: anything but a list is empty. */
static const struct mst_value *list_at(const struct mst_value *v, const char *path)
{
    static const struct mst_value empty[] = { { .type = MST_ARRAY, .span = 1 } };
    const struct mst_value *list = mst_value_at(v, path);
    return list && list->type == MST_ARRAY ? list : empty;
}

/* ---- what is kept ---- */

static void copy_containers(struct mst_arena *arena, struct mst_doc *to,
                            const struct mst_value *spec, const char *field)
{
    static const char *const copied[] = { "name", "ports", "restartPolicy", "resources.requests",
                                          "resources.limits" };
    const struct mst_value *containers = list_at(spec, field);
    MST_EACH_ELEMENT (container, containers) {
        struct mst_doc *copy =
            mst_doc_append(arena, mst_doc_at(arena, to, field, MST_ARRAY), MST_OBJECT);
        mst_doc_set_str(arena, copy, "image", MST_STR("expected"));
        for (size_t i = 0; i < MST_COUNT(copied); i++)
            mst_doc_put(arena, copy, copied[i], mst_value_at(container, copied[i]));
    }
}

/* The operators give these to the leader alone. */
static bool is_exclusive_term(const struct mst_value *term)
{
    const struct mst_value *list = list_at(term, "labelSelector.matchExpressions");
    return list->n && mst_word_in(mst_value_text(mst_value_first(list), "key"),
                                  JOB_KEY " " GROUP_KEY " " SUBGROUP_KEY);
}

static void copy_terms(struct mst_arena *arena, struct mst_doc *to, const struct mst_value *spec,
                       const char *path)
{
    const struct mst_value *terms = list_at(spec, path);
    MST_EACH_ELEMENT (term, terms)
        if (!is_exclusive_term(term))
            mst_doc_assign(arena,
                           mst_doc_append(arena, mst_doc_at(arena, to, path, MST_ARRAY), MST_NULL),
                           term);
}

static struct mst_doc *reduced_spec(struct mst_arena *arena, const struct mst_value *spec)
{
    static const char *const copied[] = {
        "nodeSelector", "affinity.nodeAffinity", "tolerations", "topologySpreadConstraints",
        "overhead",     "activeDeadlineSeconds", "hostNetwork", "resources",
    };
    struct mst_doc *pod = mst_doc_new(arena, MST_OBJECT);
    struct mst_doc *to = mst_doc_at(arena, pod, "spec", MST_OBJECT);
    for (size_t i = 0; i < MST_COUNT(container_lists); i++)
        copy_containers(arena, to, spec, container_lists[i]);
    for (size_t i = 0; i < MST_COUNT(copied); i++)
        mst_doc_put(arena, to, copied[i], mst_value_at(spec, copied[i]));
    if (list_at(spec, "resourceClaims")->n) /* Each byte counts towards maxPlaceholders. */
        mst_doc_put(arena, to, "resourceClaims", list_at(spec, "resourceClaims"));
    copy_terms(arena, to, spec, "affinity.podAffinity." REQUIRED);
    copy_terms(arena, to, spec, "affinity.podAntiAffinity." REQUIRED);
    mst_redact(pod, MST_STR("v1"), MST_STR("Pod"));
    return to;
}

void mst_follower_write_spec(const struct mst_value *spec, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    mst_doc_write(reduced_spec(&arena, spec), &(struct mst_json_writer){ .out = out });
}

void mst_follower_write_templates(const struct mst_value *first, const struct mst_value *template,
                                  struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *leader =
        mst_doc_tape(reduced_spec(&arena, mst_value_at(first, "spec")), &arena);
    const struct mst_value *worker =
        mst_doc_tape(reduced_spec(&arena, mst_value_at(template, "spec")), &arena);
    struct mst_doc *doc = mst_doc_new(&arena, MST_OBJECT);
    mst_doc_put(&arena, doc, "labels", mst_value_at(template, "metadata.labels"));
    mst_doc_put(&arena, doc, "spec", worker);
    if (mst_str_is(mst_value_text(template, "spec.schedulerName"), MST_ADOPTER))
        mst_doc_set_str(&arena, doc, "namesAdopter", MST_STR("true"));
    const struct mst_str class = mst_value_text(template, "spec.priorityClassName");
    if (!mst_str_eq(class, mst_value_text(first, "spec.priorityClassName")))
        mst_doc_set_str(&arena, doc, "otherClass", class.n ? class : MST_STR(""));
    mst_doc_put(&arena, doc, "leaderTolerations", mst_value_at(leader, "tolerations"));
    mst_doc_write(doc, &(struct mst_json_writer){ .out = out });
}

/* ---- the model ---- */

static const struct mst_value *parsed(struct mst_str json, struct mst_arena *arena)
{
    const struct mst_value *value = NULL;
    struct mst_err err;
    return mst_json_parse(json, NULL, arena, NULL, &value, &err) ? NULL : value;
}

static struct mst_follower_rights class_rights(struct mst_str name, uint64_t class)
{
    return (struct mst_follower_rights){ name, (int32_t)(uint32_t)(class >> 1), class & 1 };
}

/* If several classes claim to be the default, admission takes the lowest. */
static struct mst_follower_rights default_rights(const struct mst_adapters *a)
{
    struct mst_follower_rights lowest = { 0 };
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&a->default_classes, &at, &e);) {
        const struct mst_follower_rights r =
            class_rights((struct mst_str){ e->key, e->key_n }, e->value);
        if (!lowest.priority_class.n || r.priority < lowest.priority)
            lowest = r;
    }
    return lowest;
}

struct mst_follower_rights mst_follower_rights_of(const struct mst_adapters *a,
                                                  struct mst_layout *l, struct mst_str templates)
{
    const struct mst_gang_member *leader = l->declarer;
    const struct mst_value *other =
        templates.n ? mst_value_at(parsed(templates, l->arena), "otherClass") : NULL;
    const struct mst_str name = mst_value_text(other, "");
    struct mst_follower_rights led = { mst_sym_str(l->syms, leader->priority_class),
                                       leader->priority, leader->never_preempts },
                               own = led;
    uint64_t class;
    if (!other || mst_word_in(name, "system-cluster-critical system-node-critical"))
        return led;
    if (!name.n && !mst_apis_unreadable(&a->apis, MST_KIND_PRIORITY_CLASS)) {
        own = default_rights(a);
    } else if (name.n && mst_map_get(&a->classes, name, &class)) {
        own = class_rights(name, class);
    } else {
        own.never_preempts = true;
        if (!leader->bound && !a->o.for_display)
            MST_NOTE(l, "it does not preempt: the followers' PriorityClass is not known");
    }
    led.never_preempts = own.never_preempts |= led.never_preempts;
    /* Placeholders are charged to the quota of the class whose priority they get. */
    return own.priority < led.priority ? own : led;
}

static struct mst_doc *add_toleration(struct mst_arena *arena, struct mst_doc *pod)
{
    return mst_doc_append(arena, mst_doc_at(arena, pod, "spec.tolerations", MST_ARRAY), MST_OBJECT);
}

/* As the admission plugin ExtendedResourceToleration does. */
static void tolerate_resources(struct mst_arena *arena, struct mst_doc *pod,
                               const struct mst_value *container)
{
    const struct mst_value *limits = mst_value_at(container, "resources.limits");
    if (!limits || limits->type != MST_OBJECT)
        return;
    MST_EACH_MEMBER (name, limits) {
        if (mst_resource_classify(mst_value_str(name)) != MST_RESOURCE_EXTENDED)
            continue;
        struct mst_doc *toleration = add_toleration(arena, pod);
        mst_doc_set_str(arena, toleration, "key", mst_value_str(name));
        mst_doc_set_str(arena, toleration, "operator", MST_STR("Exists"));
        mst_doc_set_str(arena, toleration, "effect", MST_STR("NoSchedule"));
    }
}

/* Returns whether that plugin gives the toleration to a pod with this spec. */
static bool is_for_resource(const struct mst_value *toleration, const struct mst_value *spec)
{
    const struct mst_str key = mst_value_text(toleration, "key");
    if (!key.n || mst_resource_classify(key) != MST_RESOURCE_EXTENDED ||
        !mst_str_is(mst_value_text(toleration, "operator"), "Exists") ||
        !mst_str_is(mst_value_text(toleration, "effect"), "NoSchedule"))
        return false;
    for (size_t i = 0; i < MST_COUNT(container_lists); i++) {
        const struct mst_value *list = list_at(spec, container_lists[i]);
        MST_EACH_ELEMENT (container, list)
            if (mst_value_member(mst_value_at(container, "resources.limits"), key))
                return true;
    }
    return false;
}

/* A model that tolerates less than the workers will would keep their gang from starting. */
static void assume_admission(struct mst_arena *arena, struct mst_doc *pod,
                             const struct mst_value *templates, const struct mst_value *leader)
{
    const struct mst_value *admitted = list_at(leader, "tolerations");
    const struct mst_value *written = list_at(templates, "leaderTolerations");
    MST_AUTO(mst_map) keys = { 0 };
    MST_EACH_ELEMENT (toleration, written) {
        const struct mst_str key = mst_value_text(toleration, "key");
        mst_map_set(&keys, key.n ? key : MST_STR("*"), 0);
    }
    MST_EACH_ELEMENT (toleration, admitted) {
        const struct mst_str key = mst_value_text(toleration, "key");
        if (!mst_map_has(&keys, key.n ? key : MST_STR("*")) && !is_for_resource(toleration, leader))
            mst_doc_assign(arena, add_toleration(arena, pod), toleration);
    }
    for (size_t i = 0; i < MST_COUNT(container_lists); i++) {
        const struct mst_value *list = list_at(mst_value_at(templates, "spec"), container_lists[i]);
        MST_EACH_ELEMENT (container, list)
            tolerate_resources(arena, pod, container);
    }
}

static const struct mst_value *selected(const struct mst_value *spec, struct mst_str key)
{
    return key.n ? mst_value_member(mst_value_at(spec, "nodeSelector"), key) : NULL;
}

/* Adoption adds a toleration without an effect for each node label that it selects. */
static bool mirrors_selector(const struct mst_value *toleration, const struct mst_value *spec)
{
    const struct mst_value *value = selected(spec, mst_value_text(toleration, "key"));
    return value && !mst_value_text(toleration, "effect").n &&
           mst_str_eq(mst_value_text(value, ""), mst_value_text(toleration, "value"));
}

/*
 * Adds the tolerations that adoption gave the leader, even those that its template has too.
 * Returns false if the followers will not be adopted, and so go to kube-scheduler.
 */
static bool assume_adoption(struct mst_arena *arena, struct mst_doc *pod,
                            const struct mst_value *templates, const struct mst_value *leader)
{
    const struct mst_value *admitted = list_at(leader, "tolerations");
    const struct mst_value *written = list_at(templates, "leaderTolerations");
    const struct mst_value *spec = mst_value_at(templates, "spec");
    bool adopted = !mst_str_is(mst_adopt_label(mst_doc_tape(pod, arena)), "false");
    MST_AUTO(mst_map) own = { 0 };
    MST_EACH_ELEMENT (toleration, written)
        if (mirrors_selector(toleration, leader))
            mst_map_set(&own, mst_value_text(toleration, "key"), 0);
    MST_EACH_ELEMENT (toleration, admitted) {
        const struct mst_str key = mst_value_text(toleration, "key");
        if (!mirrors_selector(toleration, leader) || mst_map_delete(&own, key))
            continue;
        adopted &= !selected(spec, key) || mirrors_selector(toleration, spec);
        if (adopted)
            mst_doc_assign(arena, add_toleration(arena, pod), toleration);
    }
    return adopted || mst_value_at(templates, "namesAdopter");
}

static void copy_labels(const struct mst_layout *l, struct mst_doc *pod, bool only_operators)
{
    const mst_labels labels = l->declarer->meta.labels;
    struct mst_doc *to = mst_doc_at(l->arena, pod, "metadata.labels", MST_OBJECT);
    for (uint32_t i = 0; i < labels.n; i++) {
        const struct mst_str key = mst_sym_str(l->syms, labels.v[i].key);
        if (!mst_word_in(key, LEADER_LABELS) &&
            (!only_operators || mst_str_has_prefix(key, MST_LWS_PREFIX) ||
             mst_word_in(key, JOB_LABELS)))
            mst_doc_make(l->arena, to, key, MST_STRING)->text =
                mst_sym_str(l->syms, labels.v[i].value);
    }
}

static void confine(const struct mst_layout *l, struct mst_doc *pod, struct mst_str topology)
{
    struct mst_arena *arena = l->arena;
    const char *key = l->declarer->workload.kind == MST_KIND_JOB_SET ? JOB_KEY : GROUP_KEY;
    const struct mst_str value = mst_member_label(l->syms, l->declarer, key);
    if (!topology.n || !value.n)
        return;
    struct mst_doc *term =
        mst_doc_append(arena,
                       mst_doc_at(arena, pod, "spec.affinity.podAffinity." REQUIRED, MST_ARRAY),
                       MST_OBJECT);
    mst_doc_set_str(arena, term, "topologyKey", topology);
    mst_doc_set_str(arena, mst_doc_at(arena, term, "labelSelector.matchLabels", MST_OBJECT), key,
                    value);
}

/* Placeholders can copy only the claims that the leader has too. */
static bool has_other_claim(const struct mst_value *spec, const struct mst_value *leader)
{
    const struct mst_value *own = list_at(spec, "resourceClaims"),
                           *leaders = list_at(leader, "resourceClaims");
    MST_AUTO(mst_map) names = { 0 };
    static const char *const fields[] = { "resourceClaimTemplateName", "resourceClaimName" };
    for (size_t i = 0; i < MST_COUNT(fields); i++) {
        mst_map_clear(&names);
        MST_EACH_ELEMENT (claim, leaders)
            if (mst_value_text(claim, fields[i]).n)
                mst_map_set(&names, mst_value_text(claim, fields[i]), 0);
        MST_EACH_ELEMENT (claim, own)
            if (mst_value_text(claim, fields[i]).n &&
                !mst_map_has(&names, mst_value_text(claim, fields[i])))
                return true;
    }
    return false;
}

static bool no_class(void *ctx, struct mst_str name, struct mst_class_ref *out)
{
    (void)ctx, (void)name, (void)out;
    return false;
}

const struct mst_object *mst_follower_model(struct mst_layout *l,
                                            const struct mst_follower_rule *rule,
                                            struct mst_str topology, struct mst_str *ret_reason)
{
    struct mst_arena *arena = l->arena;
    const struct mst_gang_member *leader = l->declarer;
    const struct mst_value *admitted =
        parsed((struct mst_str){ leader->leader->spec, leader->leader->spec_n }, arena);
    const struct mst_value *written = rule->templates.n ? parsed(rule->templates, arena) : NULL;
    struct mst_doc *pod = mst_doc_new(arena, MST_OBJECT);
    mst_doc_set_str(arena, pod, "apiVersion", MST_STR("v1"));
    mst_doc_set_str(arena, pod, "kind", MST_STR("Pod"));
    mst_doc_at(arena, pod, "metadata.name", MST_STRING)->text =
        mst_str_of(leader->workload.kind == MST_KIND_MPI_JOB             ? "launcher"
                   : leader->workload.kind == MST_KIND_SPARK_APPLICATION ? "executor"
                                                                         : "follower");
    mst_doc_put(arena, pod, "metadata.labels", mst_value_at(written, "labels"));
    mst_doc_put(arena, pod, "spec", written ? mst_value_at(written, "spec") : admitted);
    copy_labels(l, pod, written != NULL);
    if (rule->role.n) {
        mst_doc_at(arena, pod, "metadata.name", MST_STRING)->text = rule->role;
        mst_doc_set_str(arena, mst_doc_at(arena, pod, "metadata.labels", MST_OBJECT),
                        "jobset.sigs.k8s.io/replicatedjob-name", rule->role);
    }
    if (written)
        assume_admission(arena, pod, written, admitted);
    if (written && mst_is_adopted(l->syms, leader->meta.labels) &&
        !assume_adoption(arena, pod, written, admitted)) {
        *ret_reason = MST_STR("adoption leaves them to kube-scheduler");
        return NULL;
    }
    confine(l, pod, topology);
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = { .syms = l->syms, .arena = arena, .diags = &diags, .comparison = true };
    struct mst_object *object = mst_api_decode_one(&api, mst_doc_tape(pod, arena));
    if (object) {
        object->u.meta.namespace_ = l->ns;
        mst_api_default(&api, object);
    }
    if (!object || (written && !(mst_api_admit(&api, object, no_class, NULL) &&
                                 mst_api_validate(&api, object)))) {
        *ret_reason = mst_arena_printf(arena, "their template is invalid: %.*s",
                                       MST_ARG(mst_diags_first_error(&diags)));
        return NULL;
    }
    if (!leader->bound && has_other_claim(mst_value_at(written, "spec"), admitted))
        MST_NOTE(l, "the followers' placeholders hold no ResourceClaims that the leader lacks: it "
                    "may start where their devices are not free");
    object->u.pod.status.conditions.n = 0;
    object->u.pod.spec.scheduler_name = leader->scheduler;
    object->u.pod.spec.priority = (struct mst_opt_int){ l->rights.priority, true };
    object->u.pod.spec.priority_class_name = l->rights.priority_class;
    return object;
}
