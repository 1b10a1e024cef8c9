/*
 * yunikorn.c - YuniKorn's task groups, declared in an annotation of the application's first pod.
 *
 * A task group without pods does not hold the others, because they may be what creates it. Its
 * members are reported as expected instead; those that get placeholders count towards the minimum.
 *
 * Unlike YuniKorn, this accepts minMember 0, which KubeRay writes, and a missing minResource. After
 * the timeout, which counts from the first attempt, Soft schedules the pods one by one. Hard leaves
 * them pending, where YuniKorn would fail them. The application can then shrink without becoming
 * Broken.
 */
#include "adapters/adapter_internal.h"
#include "api/unmodelled.h"

#define PREFIX "yunikorn.apache.org/"
#define TASK_GROUP PREFIX "task-group-name"
#define TASK_GROUPS PREFIX "task-groups"
#define PARAMETERS PREFIX "schedulingPolicyParameters"
enum { DEFAULT_TIMEOUT_S = 900 };

static struct mst_str gang_of(struct mst_syms *syms, const struct mst_gang_member *pod,
                              struct mst_arena *arena)
{
    static const char *const keys[] = { PREFIX "app-id", "applicationId", "spark-app-selector" };
    struct mst_str name = MST_STR_NONE;
    (void)arena;
    if (mst_meta_annotation(&pod->meta, TASK_GROUP).n)
        for (size_t i = 0; i < MST_COUNT(keys) && !name.n; i++)
            name = mst_member_text(syms, pod, keys[i]);
    return name;
}

struct parameters {
    int64_t timeout_s;
    bool hard;
};

static struct parameters parameters_of(struct mst_layout *l, const struct mst_gang_member *first)
{
    struct parameters out = { 0 };
    for (struct mst_str rest = mst_meta_annotation(&first->meta, PARAMETERS); rest.n;) {
        struct mst_str value = mst_next_item(&rest, ' ');
        const struct mst_str key = mst_next_item(&value, '=');
        bool valid = true;
        if (mst_str_is(key, "placeholderTimeoutInSeconds")) {
            valid = mst_str_int64(value, &out.timeout_s) && (uint64_t)out.timeout_s <= INT32_MAX;
        } else if (mst_str_is(key, "gangSchedulingStyle")) {
            valid = mst_word_in(value, "Soft Hard");
            out.hard = mst_str_is(value, "Hard");
        }
        if (valid)
            continue;
        mst_layout_invalid_key(l, first, PARAMETERS,
                               "placeholderTimeoutInSeconds=N gangSchedulingStyle=Soft|Hard");
        out.timeout_s = 0;
    }
    out.timeout_s = out.timeout_s ? out.timeout_s : DEFAULT_TIMEOUT_S;
    return out;
}

/* The pod that an entry describes. NULL if the entry is malformed. */
static const struct mst_object *template_of(struct mst_layout *l, const struct mst_value *entry,
                                            const struct mst_gang_member *first)
{
    static const char *const copied[] = { "nodeSelector", "tolerations", "affinity",
                                          "topologySpreadConstraints" };
    struct mst_arena *arena = l->arena;
    struct mst_doc *doc = mst_doc_new(arena, MST_OBJECT);
    mst_doc_set_str(arena, doc, "apiVersion", MST_STR("v1"));
    mst_doc_set_str(arena, doc, "kind", MST_STR("Pod"));
    mst_doc_put(arena, doc, "metadata.name", mst_value_get(entry, "name"));
    mst_doc_put(arena, doc, "metadata.labels", mst_value_get(entry, "labels"));
    struct mst_doc *spec = mst_doc_at(arena, doc, "spec", MST_OBJECT);
    for (size_t i = 0; i < MST_COUNT(copied); i++)
        mst_doc_put(arena, spec, copied[i], mst_value_get(entry, copied[i]));
    struct mst_doc *container =
        mst_doc_append(arena, mst_doc_at(arena, spec, "containers", MST_ARRAY), MST_OBJECT);
    mst_doc_set_str(arena, container, "name", MST_STR("expected"));
    mst_doc_set_str(arena, container, "image", MST_STR("expected"));
    mst_doc_put(arena, container, "resources.limits", mst_value_get(entry, "minResource"));
    mst_doc_put(arena, container, "resources.requests", mst_value_get(entry, "minResource"));
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = { .syms = l->syms, .arena = arena, .diags = &diags };
    struct mst_object *object = mst_api_decode_one(&api, mst_doc_tape(doc, arena));
    if (object) {
        object->u.meta.name = first->meta.name;
        object->u.meta.namespace_ = l->ns;
        mst_api_default(&api, object);
    }
    if (!object || !mst_api_validate(&api, object)) {
        MST_HOLD(l, "%s: %.*s", mst_value_path(l->object, entry, arena).p,
                 MST_ARG(mst_diags_first_error(&diags)));
        return NULL;
    }
    object->u.meta.name = mst_value_text(entry, "name");
    object->u.pod.spec.scheduler_name = first->scheduler;
    object->u.pod.spec.priority = (struct mst_opt_int){ first->priority, true };
    object->u.pod.spec.priority_class_name = mst_sym_str(l->syms, first->priority_class);
    return object;
}

struct application {
    const struct mst_gang_member *first; /* the pod with the task groups */
    bool started, expired;
};

/* Returns whether the task group has more pods than it needs. */
static bool count_task_group(struct mst_layout *l, const struct mst_value *entry,
                             const struct application *app)
{
    const struct mst_str name = mst_layout_text(l, entry, "name");
    const int64_t min = mst_layout_count(l, entry, "minMember", 0);
    int64_t count = 0;
    if (!name.n)
        mst_layout_invalid(l, entry, "a task group with a name");
    for (uint32_t i = 0; i < l->member_count; i++)
        count += mst_gang_member_counts(l->members[i]) &&
                 mst_str_eq(mst_meta_annotation(&l->members[i]->meta, TASK_GROUP), name);
    const bool expects = count < min && (app->started ? !app->expired : !count);
    l->progress.reduced |= count < min;
    l->parts.v[0].min += expects || !app->started ? min : MST_MIN(count, min);
    const struct mst_object *pod = expects ? template_of(l, entry, app->first) : NULL;
    if (pod)
        l->expected.v[l->expected.n++] = (struct mst_expected_pods){
            .pod = pod, .count = (uint32_t)(min - count), .overdue = app->expired
        };
    return count > min;
}

static void add_task_groups(struct mst_layout *l, const struct mst_value *list,
                            const struct application *app)
{
    bool surplus = false;
    l->expected.v = MST_NEW_N(l->arena, struct mst_expected_pods, list->n);
    MST_EACH_ELEMENT (entry, list)
        surplus |= count_task_group(l, entry, app);
    int64_t placeholders = 0;
    MST_EACH_ITEM (expected, l->expected)
        placeholders += expected->count;
    if (placeholders && !app->started) /* Without a real pod, they would keep nodes for nothing. */
        l->parts.v[0].min = MST_MAX(l->parts.v[0].min, placeholders + 1);
    /* Only a surplus could take the place of another task group's pods. */
    if (!surplus || l->expected.n || list->n == 1)
        return;
    MST_EACH_ELEMENT (entry, list)
        (void)mst_layout_add(l, 0, mst_layout_text(l, entry, "name"),
                             mst_layout_count(l, entry, "minMember", 0));
    mst_layout_assign(l, TASK_GROUP);
}

static void lay_out(struct mst_layout *l)
{
    const struct mst_gang_member *first = NULL;
    bool bound = false, runs = false, pending = false;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        if (!first && !m->succeeded && mst_meta_annotation(&m->meta, TASK_GROUPS).n)
            first = m;
        *(m->bound ? &bound : &pending) = true;
        runs |= m->bound && (m->succeeded || !m->deleting);
    }
    if (!first)
        return;
    /* New pods beside only terminating ones are a restart, not replacements. */
    const bool started = runs || (bound && !pending);
    const struct mst_str queue = mst_member_text(l->syms, first, PREFIX "queue");
    mst_layout_queue(l, queue.n ? queue : mst_member_label(l->syms, first, "queue"));
    if (mst_str_is(mst_meta_annotation(&first->meta, PREFIX "allow-preemption"), "false"))
        MST_NOTE(l, "ignored: " PREFIX "allow-preemption");
    const struct parameters parameters = parameters_of(l, first);
    const bool expired = !mst_layout_before(l, l->seen_ns + parameters.timeout_s * MST_NS_PER_S);
    const struct mst_value *list =
        mst_layout_json(l, TASK_GROUPS, mst_meta_annotation(&first->meta, TASK_GROUPS), MST_ARRAY);
    if (expired && !started)
        MST_NOTE(l, "not placed within %lld s: %s", (long long)parameters.timeout_s,
                 parameters.hard ? "the pods stay pending" : "the pods are scheduled one by one");
    l->uses_bindings = expired || !started;
    l->declarer = first;
    l->holding_ns = l->seen_ns;
    l->strict = parameters.hard;
    if (list && !(expired && pending && !parameters.hard))
        add_task_groups(l, list, &(struct application){ first, started, expired });
}

const struct mst_adapter mst_adapter_yunikorn = {
    .name = "yunikorn",
    .scheduler = "yunikorn",
    .annotation = TASK_GROUP,
    .reads = { PREFIX },
    .gang_of = gang_of,
    .lay_out = lay_out,
};
