/*
 * preflight_volcano.c - what changes when muster takes the place of Volcano's scheduler.
 *
 * The findings are warnings for the scheduler name volcano, and otherwise information.
 */
#include "preflight/preflight.h"

#define API_VERSION "scheduling.volcano.sh/v1beta1"

static void report(struct mst_preflight *p, struct mst_str object, struct mst_str message,
                   const char *remedy)
{
    const mst_finding_level level =
        mst_str_is(p->scheduler_name, "volcano") ? MST_FINDING_WARNING : MST_FINDING_INFO;
    mst_findings_add(&p->findings,
                     (struct mst_finding){ level, "volcano", object, message, mst_str_of(remedy) });
}

static int32_t priority_at(const struct mst_value *object, const char *path)
{
    const int64_t n = mst_value_int_at(object, path, 0);
    return n >= INT32_MIN && n <= INT32_MAX ? (int32_t)n : 0;
}

static struct mst_volcano_group *group_of(struct mst_preflight *p, const struct mst_value *object,
                                          struct mst_str name)
{
    struct mst_volcano_facts *v = &p->volcano;
    MST_AUTO(mst_buf) key = { 0 };
    const struct mst_str ns = mst_value_text(object, "metadata.namespace");
    mst_buf_str(&key, ns.n ? ns : MST_STR("default"));
    mst_buf_char(&key, '/');
    mst_buf_str(&key, name);
    uint64_t index = v->groups.n;
    if (!mst_map_get(&v->group_ids, mst_buf_span(&key), &index)) {
        const struct mst_volcano_group group = { .name = mst_arena_str(&p->findings.arena,
                                                                       mst_buf_span(&key)) };
        mst_map_set(&v->group_ids, group.name, index);
        mst_vec_push(&v->groups, group);
    }
    return &v->groups.v[index];
}

static void inspect_pod(struct mst_preflight *p, const struct mst_value *pod)
{
    const struct mst_str name =
        mst_value_text(mst_value_get(mst_value_at(pod, "metadata.annotations"),
                                     "scheduling.k8s.io/group-name"),
                       "");
    const struct mst_str phase = mst_value_text(pod, "status.phase");
    if (!name.n || mst_str_is(phase, "Succeeded") || mst_str_is(phase, "Failed"))
        return;
    struct mst_volcano_group *group = group_of(p, pod, name);
    const int32_t priority = priority_at(pod, "spec.priority");
    const bool bound = mst_value_text(pod, "spec.nodeName").n > 0;
    group->priority = group->has_pods ? MST_MIN(group->priority, priority) : priority;
    group->has_pods = true;
    group->runs |= bound;
    group->waits |= !bound && !mst_str_is(mst_value_text(pod, "spec.preemptionPolicy"), "Never");
}

void mst_preflight_inspect_volcano(struct mst_preflight *p, const struct mst_document *d)
{
    const struct mst_str name = mst_value_text(d->value, "metadata.name");
    const bool own = mst_str_is(d->api_version, API_VERSION);
    if (!name.n)
        return;
    if (mst_str_is(d->kind, "Pod")) {
        inspect_pod(p, d->value);
    } else if (mst_str_is(d->kind, "PriorityClass")) {
        const bool never = mst_str_is(mst_value_text(d->value, "preemptionPolicy"), "Never");
        mst_map_set(&p->volcano.classes, name,
                    (uint32_t)(never ? INT32_MIN : priority_at(d->value, "value")));
    } else if (own && mst_str_is(d->kind, "Queue")) {
        p->volcano.has_root |= mst_str_is(name, "root");
        p->volcano.has_default |= mst_str_is(name, "default");
    } else if (own && mst_str_is(d->kind, "PodGroup")) {
        const struct mst_str phase = mst_value_text(d->value, "status.phase");
        struct mst_volcano_group *group = group_of(p, d->value, name);
        group->pending = !phase.n || mst_str_is(phase, "Pending");
        group->class_name =
            mst_arena_str(&p->findings.arena, mst_value_text(d->value, "spec.priorityClassName"));
    }
}

/* A Pending group has no pods yet. They will get its class. */
static void check_preemption(struct mst_preflight *p)
{
    const struct mst_volcano_group *high = NULL, *low = NULL;
    for (uint32_t i = 0; i < p->volcano.groups.n; i++) {
        struct mst_volcano_group *g = &p->volcano.groups.v[i];
        uint64_t class = 0;
        if (!g->has_pods && g->pending) {
            if (g->class_name.n)
                (void)mst_map_get(&p->volcano.classes, g->class_name, &class);
            g->priority = (int32_t)(uint32_t) class;
            g->waits = true;
        }
        if (g->waits && (!high || g->priority > high->priority))
            high = g;
        if (g->runs && (!low || g->priority < low->priority))
            low = g;
    }
    if (high && low && high->priority > low->priority)
        report(p, MST_PREFLIGHT_TEXT(p, "PodGroup %s", high->name.p),
               MST_PREFLIGHT_TEXT(p,
                                  "waits with priority %d while %s runs with %d; muster may evict "
                                  "running jobs for it, which Volcano by default does not",
                                  high->priority, low->name.p, low->priority),
               "to keep them running, leave Priority out of the chart's scheduling.evictions, as "
               "its mode replace-volcano does by default");
}

void mst_preflight_check_volcano(struct mst_preflight *p)
{
    static const char remedy[] =
        "create it; only Volcano's scheduler does so, and its webhook refuses jobs without it";
    check_preemption(p);
    if (p->volcano.queues_listed && !p->volcano.has_root)
        report(p, MST_STR("Queue root"), MST_STR("does not exist"), remedy);
    if (p->volcano.queues_listed && !p->volcano.has_default)
        report(p, MST_STR("Queue default"), MST_STR("does not exist"), remedy);
}
