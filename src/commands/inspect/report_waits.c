/*
 * report_waits.c - how long the pods and groups of a run have waited.
 */
#include "base/sort.h"
#include "inspect/report_internal.h"

/* The past of a group's pods, at any depth. */
struct times {
    int64_t first_ns, last_ns; /* The first and the last member arrived then. */
    MST_VEC(int64_t) bound_ns; /* of its members; of a composite, when each child had its minimum */
};

int64_t mst_report_pod_wait(const struct mst_run *run, const struct mst_served *pod)
{
    const int64_t to_ns = pod->bound_ns != MST_NEVER   ? pod->bound_ns
                          : pod->ended_ns != MST_NEVER ? pod->ended_ns
                                                       : run->end_ns;
    return pod->came_bound ? -1 : MST_MAX(to_ns - pod->arrived_ns, (int64_t)0);
}

/* A pod that is being replaced belongs to an earlier start. */
static bool counts(const struct mst_reporting *r, const struct mst_served *pod)
{
    const mst_pod_state state = mst_gangs_state_of(&r->groups->gangs, &pod->object.u.pod);
    return state != MST_STATE_TERMINATING && state != MST_STATE_LOST &&
           !(state == MST_STATE_FAILED && pod->object.u.meta.owners.n);
}

static void add_arrivals(struct times *t, int64_t first_ns, int64_t last_ns, int64_t bound_ns)
{
    t->first_ns = MST_MIN(t->first_ns, first_ns);
    t->last_ns = MST_MAX(t->last_ns, last_ns);
    if (bound_ns != MST_NEVER)
        mst_vec_push(&t->bound_ns, bound_ns);
}

static int by_time(const void *a, const void *b, void *)
{
    const int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
    return (x > y) - (x < y);
}

/* Returns when enough members had a node, or MST_NEVER. Placeholders stand in for all but one. */
static int64_t quorum_ns_of(const struct mst_group *group, struct times *t)
{
    const struct mst_group_spec *spec = group->object ? &group->object->u.group.spec : nullptr;
    const int64_t min = spec && spec->policy == MST_POLICY_GANG ? spec->min_count : 1;
    const int64_t needed = MST_MAX(min - group->gang.held, (int64_t)1);
    mst_sort(t->bound_ns.v, t->bound_ns.n, sizeof(int64_t), by_time, nullptr);
    return t->bound_ns.n >= needed ? t->bound_ns.v[needed - 1] : MST_NEVER;
}

/* From when the group and a member were both there until enough members had a node. */
static int64_t wait_of(struct mst_run *run, const struct mst_group *group, const struct times *t,
                       int64_t quorum_ns)
{
    if (t->first_ns == MST_NEVER)
        return -1;
    const struct mst_served *served =
        group->object
            ? mst_apiserver_find(&run->server, group->object->kind, group->ns, group->name)
            : nullptr;
    int64_t from_ns = served ? MST_MAX(served->arrived_ns, t->first_ns) : t->first_ns;
    int64_t to_ns = quorum_ns != MST_NEVER ? quorum_ns : run->end_ns;
    if (quorum_ns == MST_NEVER && t->bound_ns.n && !group->waiter)
        to_ns = t->bound_ns.v[t->bound_ns.n - 1]; /* It has lost members, and none waits. */
    if (t->bound_ns.n && t->bound_ns.v[0] < t->last_ns && t->last_ns <= to_ns)
        from_ns += t->last_ns - t->bound_ns.v[0]; /* It ran until it needed that member. */
    return MST_MAX(to_ns - from_ns, (int64_t)0);
}

void mst_report_waits_collect(struct mst_reporting *r)
{
    const struct mst_apiserver *server = &r->run->server;
    const struct mst_groups *groups = r->groups;
    struct times *times = MST_NEW_N(&r->arena, struct times, groups->all.n + 1);
    r->group_waits = MST_NEW_N(&r->arena, int64_t, groups->all.n + 1);
    r->waits = MST_NEW_N(&r->arena, int64_t, server->served.n + 1);
    for (uint32_t i = 0; i < groups->all.n; i++)
        times[i].first_ns = MST_NEVER;
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *pod = &server->served.v[i];
        const struct mst_group *group = mst_group_of_pod(groups, i);
        if (group && counts(r, pod))
            add_arrivals(&times[group - groups->all.v], pod->arrived_ns, pod->arrived_ns,
                         pod->bound_ns);
    }
    for (uint32_t i = groups->all.n; i-- > 0;) { /* children first */
        const struct mst_forest_row *row = &groups->rows[i];
        const struct mst_group *group = &groups->all.v[row->item];
        struct times *t = &times[row->item];
        const int64_t quorum_ns = quorum_ns_of(group, t);
        r->group_waits[row->item] = wait_of(r->run, group, t, quorum_ns);
        if (row->parent != MST_FOREST_NONE)
            add_arrivals(&times[row->parent], t->first_ns, t->last_ns, quorum_ns);
        mst_vec_done(&t->bound_ns);
    }
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *served = &server->served.v[i];
        const struct mst_group *group = mst_group_of_pod(groups, i);
        r->waits[i] = group ? r->group_waits[group->root] : -1;
        if (served->object.kind == MST_KIND_POD && r->waits[i] < 0)
            r->waits[i] = mst_report_pod_wait(r->run, served);
    }
}
