/*
 * next_pods.c - see next_pods.h.
 */
#include "inspect/next_pods.h"

static void move_to_front(struct mst_equal_pods *equal, uint32_t first, uint32_t pod)
{
    uint32_t before = first;
    while (equal->next[before] != pod)
        before = equal->next[before];
    equal->next[before] = equal->next[pod];
    equal->next[pod] = first;
    equal->count[pod] = equal->count[first];
    equal->count[first] = 0;
}

/*
 * Runs the forecast until a pod of the entry has a time, and returns false if none gets one. A pod
 * that follows its own job may have begun without a time, although a later one gets a time.
 */
static bool find_a_time(struct mst_diagnosis *d, const struct mst_equal_pods *equal, uint32_t first)
{
    for (uint32_t pod = first; pod != MST_ROW_NONE; pod = equal->next[pod]) {
        const struct mst_start *start = mst_diagnosis_start(d, mst_pod_ref(pod));
        if (start && start->at_ns != MST_NEVER)
            return true;
    }
    return false;
}

void mst_next_pods_lead(struct mst_diagnosis *d, const struct mst_ns_scope *scope,
                        struct mst_equal_pods *equal)
{
    const struct mst_cluster *c = equal->cluster;
    MST_AUTO(mst_arena) arena = { 0 };
    uint32_t *entry_of = MST_NEW_N(&arena, uint32_t, c->pods.n); /* its first row + 1 */
    bool *led = MST_NEW_N(&arena, bool, c->pods.n);              /* by that row */
    for (uint32_t first = 0; first < c->pods.n; first++) {
        if (equal->count[first] < 2 ||
            !mst_scope_has(scope, mst_sym_str(c->syms, c->pods.v[first].ns)) ||
            !find_a_time(d, equal, first))
            continue;
        for (uint32_t pod = first; pod != MST_ROW_NONE; pod = equal->next[pod])
            entry_of[pod] = first + 1;
    }
    if (!d->starts)
        return;
    const mst_start_list started = mst_starts_so_far(d->starts); /* as by mst_start_precedes */
    MST_EACH_ITEM (start, started) {
        if ((*start)->kind != MST_ENTITY_POD || (*start)->at_ns == MST_NEVER)
            continue;
        const uint32_t pod = mst_start_entity(*start, c).row;
        if (pod == MST_ROW_NONE || !entry_of[pod])
            continue;
        const uint32_t first = entry_of[pod] - 1;
        if (!led[first] && pod != first)
            move_to_front(equal, first, pod);
        led[first] = true;
    }
}

uint32_t mst_next_pod_for(struct mst_diagnosis *d, uint32_t pod)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_equal_pods equal = mst_equal_pods_of(d->cluster, d->scenario, &arena);
    if (equal.count[pod] < 2)
        return pod;
    const struct mst_ns_scope scope = { .ns = mst_sym_str(d->syms, d->cluster->pods.v[pod].ns) };
    mst_next_pods_lead(d, &scope, &equal);
    for (uint32_t row = 0; row < d->cluster->pods.n; row++)
        if (equal.next[row] == pod)
            return row;
    return pod;
}
