/*
 * groups.c - counts the pods of each group and tree. Not here: their states (standing.c).
 */
#include "diagnosis/groups.h"

#include "adapters/adapters.h"
#include "adapters/listing.h"
#include "base/sort.h"
#include "cluster/split.h"
#include "controllers/spark.h"
#include "diagnosis/diagnosis_internal.h"
#include "engine/adapt.h"

struct counting {
    struct mst_diagnosis *d;
    struct mst_groups *groups;
    struct mst_buf key;
    struct mst_gang_listing adapted;  /* The ids of its pods are indices of `pods`. */
    MST_VEC(uint32_t) pods, finished; /* indices of `served` */
};

static struct mst_str key_of(bool composite, struct mst_str ns, struct mst_str name,
                             struct mst_buf *key)
{
    key->n = 0;
    mst_buf_printf(key, "%d/%.*s/%.*s", composite, MST_ARG(ns), MST_ARG(name));
    return mst_buf_span(key);
}

static struct mst_group *group_of(struct counting *c, bool composite, struct mst_str ns,
                                  struct mst_str name)
{
    struct mst_groups *groups = c->groups;
    const struct mst_str key = key_of(composite, ns, name, &c->key);
    uint64_t index = groups->all.n;
    if (!mst_map_get(&groups->ids, key, &index)) {
        mst_map_set(&groups->ids, key, index);
        mst_vec_push(&groups->all,
                     (struct mst_group){
                         .ns = ns, .name = name, .composite = composite, .id = (uint32_t)index });
    }
    return &groups->all.v[index];
}

static const struct mst_pod *pod_at(const struct counting *c, uint32_t index)
{
    return &mst_facts_object(&c->d->facts, index)->u.pod;
}

static void add_blocker(struct mst_group *group, const struct mst_hold *hold)
{
    if (hold && (!group->blocker || hold->layer < group->blocker->layer))
        group->blocker = hold;
}

static void add_member(struct counting *c, struct mst_group *group, uint32_t index)
{
    const struct mst_pod *pod = pod_at(c, index);
    const mst_pod_state state = mst_gang_add(&c->groups->gangs, &group->gang, pod, 0);
    c->groups->of_pod[index] = group->id + 1;
    if (!group->waiter && (state == MST_STATE_PENDING || state == MST_STATE_GATED))
        group->waiter = pod;
    if (state == MST_STATE_TERMINATING && !group->eviction.kind)
        group->eviction = mst_eviction_in(&pod->status.conditions);
}

static void assign_pod(struct counting *c, uint32_t id)
{
    const uint32_t index = c->pods.v[id];
    const struct mst_pod *pod = pod_at(c, index);
    const struct mst_str ns = SYM_STR(c->d, pod->meta.namespace_);
    const struct mst_str name = mst_gang_listing_group(&c->adapted, id, pod);
    if (!name.n)
        return;
    if (pod->spec.group_name.n && !mst_str_eq(name, pod->spec.group_name))
        group_of(c, false, ns, pod->spec.group_name)->yielded = true;
    struct mst_group *group = group_of(c, false, ns, name);
    add_member(c, group, index);
    add_blocker(group, mst_hold_of_pod(c->d, index));
}

/* Such a pod may outlive its group, which is then not missing. */
static void assign_finished(struct counting *c, uint32_t index)
{
    const struct mst_pod *pod = pod_at(c, index);
    const struct mst_str ns = SYM_STR(c->d, pod->meta.namespace_);
    if (mst_map_has(&c->groups->ids, key_of(false, ns, pod->spec.group_name, &c->key)))
        add_member(c, group_of(c, false, ns, pod->spec.group_name), index);
}

/* A parent that does not exist gets an entry too. */
static struct mst_group *add_group(struct counting *c, const struct mst_object *object)
{
    const struct mst_pod_group *group = &object->u.group;
    const struct mst_str ns = SYM_STR(c->d, group->meta.namespace_);
    if (group->spec.parent.n)
        (void)group_of(c, true, ns, group->spec.parent);
    struct mst_group *entry = group_of(c, group->composite, ns, group->meta.name);
    entry->object = object;
    return entry;
}

static void add_object(struct counting *c, uint32_t index, const struct mst_object *object)
{
    const struct mst_pod *pod = object->kind == MST_KIND_POD ? &object->u.pod : nullptr;
    struct mst_run *run = c->d->options.run;
    if (pod && mst_gangs_state_of(&c->groups->gangs, pod) < MST_STATE_SUCCEEDED) {
        const bool has_settings = run && mst_engine_adapters(run->engine);
        (void)mst_adapters_pod_set(c->adapted.adapters, c->pods.n, pod,
                                   has_settings
                                       ? mst_engine_adapter_settings(run->engine,
                                                                     pod->spec.scheduler_name)
                                       : nullptr);
        mst_vec_push(&c->pods, index);
        return;
    }
    if (pod && pod->spec.group_name.n)
        mst_vec_push(&c->finished, index);
    mst_adapters_object(c->adapted.adapters, object, true);
    if (object->kind == MST_KIND_API_AVAILABILITY)
        (void)mst_apis_take(&c->groups->apis, object, true);
    if (object->kind == MST_KIND_POD_GROUP || object->kind == MST_KIND_COMPOSITE_POD_GROUP)
        (void)add_group(c, object);
}

/* Pods are counted last: their groups are known only once the adapters have seen everything. */
static void count_pods(struct counting *c)
{
    for (uint32_t i = 0; i < c->pods.n; i++)
        if (mst_gangs_state_of(&c->groups->gangs, pod_at(c, c->pods.v[i])) == MST_STATE_LOST)
            mst_adapters_pod_lost(c->adapted.adapters, i, true);
    mst_gang_listing_finish(&c->adapted);
    MST_EACH_ITEM (listed, c->adapted.groups) {
        struct mst_group *group = add_group(c, listed->object);
        group->hold = listed->hold;
        group->notes = listed->notes;
        group->lacks_role = listed->lacks_role;
        group->gang.credited = listed->succeeded;
        group->gang.due = listed->due;
        group->gang.held = listed->held;
    }
    for (uint32_t i = 0; i < c->pods.n; i++)
        assign_pod(c, i);
    MST_EACH_ITEM (index, c->finished)
        assign_finished(c, *index);
}

static int by_name(const void *a, const void *b, void *)
{
    const struct mst_group *x = a, *y = b;
    const int order = mst_str_cmp(x->ns, y->ns);
    return order ? order : mst_str_cmp(x->name, y->name);
}

/* With gate WorkloadWithJob, the Job of a label gang also has a basic PodGroup, which yields. */
static void sort_shown(struct counting *c)
{
    struct mst_groups *groups = c->groups;
    uint32_t *place = MST_NEW_N(&c->d->arena, uint32_t, groups->all.n + 1), kept = 0;
    MST_EACH_ITEM (group, groups->all)
        if (!group->yielded || mst_gang_present(&group->gang))
            groups->all.v[kept++] = *group;
    groups->all.n = kept;
    mst_sort(groups->all.v, kept, sizeof(*groups->all.v), by_name, nullptr);
    mst_map_done(&groups->ids);
    groups->ids = (struct mst_map){};
    for (uint32_t i = 0; i < kept; i++) {
        const struct mst_group *group = &groups->all.v[i];
        place[group->id + 1] = i + 1;
        mst_map_set(&groups->ids, key_of(group->composite, group->ns, group->name, &c->key), i);
    }
    for (uint32_t i = 0; i < groups->served; i++)
        groups->of_pod[i] = place[groups->of_pod[i]];
}

static void arrange(struct counting *c)
{
    struct mst_groups *groups = c->groups;
    struct mst_group *all = groups->all.v;
    uint32_t *parents = MST_NEW_N(&c->d->arena, uint32_t, groups->all.n);
    for (uint32_t i = 0; i < groups->all.n; i++) {
        const struct mst_str parent =
            all[i].object ? all[i].object->u.group.spec.parent : MST_STR_NONE;
        parents[i] =
            parent.n ? (uint32_t)(group_of(c, true, all[i].ns, parent) - all) : MST_FOREST_NONE;
    }
    groups->rows = mst_forest_order(parents, groups->all.n, &c->d->arena);
    for (uint32_t i = 0; i < groups->all.n; i++) {
        const struct mst_forest_row *row = &groups->rows[i];
        all[row->item].parent = row->parent;
        all[row->item].root = row->parent == MST_FOREST_NONE ? row->item : all[row->parent].root;
    }
}

static void add_child(struct mst_group *parent, const struct mst_group *child)
{
    mst_gang_merge(&parent->gang, &child->gang);
    add_blocker(parent, child->blocker);
    parent->children++;
    parent->quorum_present += child->quorum_present >= mst_group_minimum(child);
    parent->quorum_bound += child->quorum_bound >= mst_group_minimum(child);
    if (child->quorum_present < mst_group_minimum(child))
        parent->lack = mst_group_lack(child, child->name);
    if (child->waiter)
        parent->waiter = child->waiter;
    if (child->impaired)
        parent->impaired = child->impaired;
    if (child->eviction.kind)
        parent->eviction = child->eviction;
}

/* A scheduler sees only its own pods, so it reports such a tree as incomplete, if at all. */
static void find_mixed_schedulers(struct counting *c)
{
    struct mst_group *all = c->groups->all.v;
    MST_EACH_ITEM (index, c->pods) {
        const struct mst_pod *pod = mst_facts_pending_pod(&c->d->facts, *index);
        const struct mst_group *own = pod ? mst_group_of_pod(c->groups, *index) : nullptr;
        struct mst_group *root = own ? &all[own->root] : nullptr;
        if (!root || !root->waiter || mst_name_is_adapted(root->name) ||
            root->cause.kind == MST_WHY_MISTAKE ||
            root->waiter->spec.scheduler_name == pod->spec.scheduler_name ||
            (root->phase != MST_PHASE_PENDING && root->phase != MST_PHASE_UNSCHEDULABLE))
            continue;
        root->cause = (struct mst_cause){
            .kind = MST_WHY_MISTAKE,
            .detail = TEXT(c->d, "its pod %.*s has schedulerName %s, but its pod %.*s has %s",
                           MST_ARG(root->waiter->meta.name),
                           SYM_TEXT(c->d, root->waiter->spec.scheduler_name),
                           MST_ARG(pod->meta.name), SYM_TEXT(c->d, pod->spec.scheduler_name)),
        };
    }
}

const struct mst_groups *mst_diagnosis_groups(struct mst_diagnosis *d)
{
    if (d->groups)
        return d->groups;
    struct mst_groups *groups = d->groups = MST_NEW(&d->arena, struct mst_groups);
    struct counting c = { .d = d, .groups = groups };
    groups->served = d->server->served.n;
    groups->of_pod = MST_NEW_N(&d->arena, uint32_t, groups->served + 1);
    groups->gangs = (struct mst_gangs){ .syms = d->syms, .arena = &d->arena };
    mst_gangs_add_served_nodes(&groups->gangs, d->server);
    mst_gang_listing_init(&c.adapted, d->syms, mst_spark_executors,
                          d->scenario->queue_kind != MST_KIND_UNKNOWN, &d->arena);
    const uint32_t *order = mst_apiserver_order(d->server, &d->arena);
    for (uint32_t i = 0; i < groups->served; i++) {
        const struct mst_object *object = mst_facts_object(&d->facts, order[i]);
        if (object)
            add_object(&c, order[i], object);
    }
    count_pods(&c);
    sort_shown(&c);
    arrange(&c);
    for (uint32_t i = groups->all.n; i-- > 0;) { /* children first */
        struct mst_group *group = &groups->all.v[groups->rows[i].item];
        mst_group_judge(d, group, groups->rows[i].cycle);
        if (group->parent != MST_FOREST_NONE)
            add_child(&groups->all.v[group->parent], group);
    }
    find_mixed_schedulers(&c);
    mst_gang_listing_done(&c.adapted);
    mst_vec_done(&c.pods);
    mst_vec_done(&c.finished);
    mst_buf_done(&c.key);
    return groups;
}

void mst_groups_forget(struct mst_diagnosis *d)
{
    if (!d->groups)
        return;
    mst_vec_done(&d->groups->all);
    mst_map_done(&d->groups->ids);
    mst_gangs_done(&d->groups->gangs);
    d->groups = nullptr;
}

const struct mst_group *mst_group_of_pod(const struct mst_groups *groups, uint32_t index)
{
    const uint32_t at = index < groups->served ? groups->of_pod[index] : 0;
    return at ? &groups->all.v[at - 1] : nullptr;
}

const struct mst_group *mst_group_named(const struct mst_groups *groups, bool composite,
                                        struct mst_str ns, struct mst_str name)
{
    MST_AUTO(mst_buf) key = {};
    uint64_t at;
    return mst_map_get(&groups->ids, key_of(composite, ns, name, &key), &at) ? &groups->all.v[at]
                                                                             : nullptr;
}

const struct mst_group *mst_group_of_row(struct mst_diagnosis *d, uint32_t row)
{
    const struct mst_groups *groups = mst_diagnosis_groups(d);
    const struct mst_group_row shown = mst_shown_row(d->cluster, mst_shown_group(d->cluster, row));
    return mst_group_named(groups, shown.composite, SYM_STR(d, shown.ns), shown.name);
}
