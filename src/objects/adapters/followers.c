/*
 * followers.c - gangs whose operator creates the other pods only after the leader has a node.
 *
 * The followers are reported as expected members, from the leader's creation until they have all
 * been bound once. A follower that is lost later is missing like the member of any other gang.
 *
 * The first pod waits if its placeholders exceed a quota or maxPlaceholders. It starts alone if
 * `placeholders` is Never, quotas cannot be listed, an autoscaler may add room, the workerTemplate
 * is invalid or of another revision, or Kueue has chosen its topology. Its followers then start
 * together later. If placeholders time out, the first pod keeps running.
 *
 * An MPI launcher and Spark's executors get none if they have another scheduler, a declared group
 * or ignore-group. Nor does a launcher with another priority class than the workers, or whose job
 * has a topology-key. Placeholders ignore subgroups.
 *
 * Not here: a follower's spec (follower_model.c), and how many get placeholders (grants.c).
 * Source:   JobSet v0.13.0, LeaderWorkerSet v1.1.0.
 */
#include "adapters/followers.h"

#include "api/conditions.h"
#include "api/names.h"
#include "base/sort.h"

/* For the garbage collector to delete the workers of a leader that is gone. */
#define COLLECTION_WAIT_NS (30 * MST_NS_PER_S)
/* A leader has this long to start alone, and pauses if it fails to. */
#define ALONE_NS (10 * MST_NS_PER_S)
#define ALONE_PAUSE_NS (120 * MST_NS_PER_S)

static bool is_job(const struct mst_gang_member *m)
{
    return m->workload.kind == MST_KIND_JOB_SET;
}

/* Of these workloads, only the launcher and the executors are linked with a role. */
static bool may_have_late_members(const struct mst_gang_member *m)
{
    return m->workload.kind == MST_KIND_MPI_JOB || m->workload.kind == MST_KIND_SPARK_APPLICATION;
}

static bool is_leader(const struct mst_syms *syms, const struct mst_gang_member *m)
{
    const struct mst_str name = m->meta.name;
    /* The index label of the first MPI worker depends on runLauncherAsWorker; its name does not. */
    if (may_have_late_members(m))
        return !m->workload.role.n && (m->workload.kind != MST_KIND_MPI_JOB ||
                                       (name.n > 2 && memcmp(name.p + name.n - 2, "-0", 2) == 0));
    return mst_str_is(mst_member_label(syms, m, is_job(m) ? MST_LABEL_JOB_INDEX : MST_LABEL_WORKER),
                      "0");
}

/* In a Job that is not indexed, any pod can stand for the first. */
static bool is_first_of_role(const struct mst_syms *syms, const struct mst_gang_member *m)
{
    const struct mst_str index = mst_member_label(syms, m, MST_LABEL_JOB_INDEX);
    return (!index.n || mst_str_is(index, "0")) &&
           mst_str_is(mst_member_label(syms, m, MST_LABEL_JOBSET_INDEX), "0");
}

static bool is_present(const struct mst_gang_member *m)
{
    return !m->succeeded && mst_gang_member_counts(m);
}

/* The node label within which the operator keeps the pod's replica, or an absent span. */
static struct mst_str topology_of(const struct mst_gang_member *m)
{
    if (is_job(m) && mst_meta_annotation(&m->meta, MST_ANN_JOBSET_SELECTOR).p)
        return MST_STR_NONE;
    return mst_meta_annotation(&m->meta,
                               is_job(m) ? MST_ANN_JOBSET_EXCLUSIVE : MST_ANN_LWS_EXCLUSIVE);
}

/* ---- leaders ---- */

/* The owner may not be known yet, and only it has a LeaderWorkerSet's startupPolicy. */
static bool may_have_followers(const struct mst_gang_member *m)
{
    if (m->workload.kind == MST_KIND_LEADER_WORKER_SET)
        return !mst_str_is(mst_meta_annotation(&m->meta, MST_ANN_LWS_SIZE), "1");
    return may_have_late_members(m) || (is_job(m) && m->meta.annotations.n && topology_of(m).n);
}

static bool may_lead(const struct mst_syms *syms, const struct mst_gang_member *m)
{
    if (may_have_followers(m))
        return is_leader(syms, m);
    return is_job(m) && mst_owner_may_follow(m->refs[0].gang->owner, m) &&
           is_first_of_role(syms, m);
}

void mst_adapters_pod_source(struct mst_adapters *a, uint32_t id, const struct mst_object *pod)
{
    struct mst_gang_member *m = id < a->pods.n ? a->pods.v[id] : NULL;
    if (!m || !m->refs[0].gang->owner || !pod->source || !may_lead(a->o.syms, m) ||
        (m->leader && m->leader->bound))
        return;
    MST_AUTO(mst_buf) spec = { 0 };
    mst_follower_write_spec(mst_value_at(pod->source, "spec"), &spec);
    const bool same =
        m->leader &&
        mst_str_eq(mst_buf_span(&spec), (struct mst_str){ m->leader->spec, m->leader->spec_n });
    if (!same) {
        mst_free(m->leader);
        m->leader = mst_calloc(1, sizeof(*m->leader) + spec.n);
        m->leader->spec_n = spec.n;
        memcpy(m->leader->spec, spec.p, spec.n);
        mst_gang_touch(a, m->refs[0].gang);
    }
    const struct mst_condition *c =
        mst_condition_find(&pod->u.pod.status.conditions, "PodScheduled");
    m->leader->bound = m->bound;
    if (m->bound && c && mst_str_is(c->status, "True"))
        m->leader->bound_at = c->last_transition;
}

static struct mst_gang_member *find_leader(const struct mst_layout *l)
{
    struct mst_gang_member *leader = NULL;
    for (uint32_t i = 0; i < l->member_count; i++) {
        struct mst_gang_member *m = l->members[i];
        if (is_present(m) && is_leader(l->syms, m) &&
            (!leader || mst_member_is_newer(m->meta.created, m->meta.name, leader->meta.created,
                                            leader->meta.name)))
            leader = m;
    }
    return leader;
}

static void watch_leader(const struct mst_adapters *a, struct mst_followers *f,
                         const struct mst_gang_member *leader, const struct mst_condition *shared,
                         int64_t now_ns)
{
    const uint64_t uid = mst_hash_text(leader->meta.uid);
    if (f->leader != (uid | 1))
        *f = (struct mst_followers){ .leader = uid | 1,
                                     .seen_ns = now_ns,
                                     .bound_ns = INT64_MAX,
                                     .found_bound = leader->bound };
    f->precedes = false;
    if (!leader->bound)
        return;
    f->bound_ns = MST_MIN(f->bound_ns, now_ns);
    /* So that a restart of the scheduler does not extend the timeout. */
    const struct mst_time at = leader->leader ? leader->leader->bound_at : (struct mst_time){ 0 };
    if (at.unix_s > 0 && at.unix_s < f->bound_ns / MST_NS_PER_S)
        f->bound_ns = at.unix_s * MST_NS_PER_S;
    const struct mst_condition *last = leader->carried[MST_CARRIED_PLACEHOLDERS];
    if (!last && shared && shared->last_transition.unix_s >= leader->meta.created.unix_s)
        last = shared;
    f->arrived |= !a->leading && last && mst_str_is(last->reason, "Ended");
    if (last && mst_str_is(last->reason, "Holding") &&
        last->last_transition.unix_s <= at.unix_s + MST_PLACEHOLDERS_INTERVAL_S)
        f->found_bound = false; /* An earlier scheduler bound it together with placeholders. */
}

/* ---- followers of an earlier leader ---- */

/* A Job's pending followers select the old domain, which must not bind the new leader to it. */
static void set_aside(struct mst_layout *l, const struct mst_gang_member *leader)
{
    for (uint32_t i = 0; i < l->member_count; i++)
        if (is_present(l->members[i]) && l->members[i]->bound)
            return;
    for (uint32_t i = 0; i < l->member_count; i++) {
        struct mst_gang_member *m = l->members[i];
        m->set_aside = m != leader && is_present(m) && !is_leader(l->syms, m);
        if (m->set_aside)
            l->aside = MST_STR("waiting for the Job's new leader to get a node");
    }
}

/* A LeaderWorkerSet's workers end with their leader. */
static void await_collection(struct mst_layout *l, const struct mst_followers *f,
                             const struct mst_gang_member *leader)
{
    /* The gang has no minimum meanwhile, so a gate or a restart must not begin the wait anew. */
    const int64_t created_s = leader->meta.created.unix_s;
    const int64_t since_ns = created_s > 0 && created_s < f->seen_ns / MST_NS_PER_S
                                 ? (created_s + 1) * MST_NS_PER_S
                                 : f->seen_ns;
    for (uint32_t i = 0; i < l->member_count; i++)
        if (is_present(l->members[i]) &&
            l->members[i]->meta.created.unix_s < leader->meta.created.unix_s &&
            mst_layout_before(l, since_ns + COLLECTION_WAIT_NS))
            MST_HOLD(l, "waiting up to %d s for the workers of the previous leader to be deleted",
                     (int)(COLLECTION_WAIT_NS / MST_NS_PER_S));
}

/* ---- layout ---- */

/* Why the followers cannot have placeholders, or an absent span. */
static struct mst_str obstacle_of(const struct mst_adapters *a, const struct mst_layout *l,
                                  const struct mst_gang_member *leader,
                                  const struct mst_follower_rule *rule)
{
    const mst_placeholder_policy policy =
        leader->settings ? leader->settings->followers.placeholders : MST_PLACEHOLDERS_NEVER;
    if (policy == MST_PLACEHOLDERS_NEVER)
        return MST_STR("the scheduler has placeholders: Never");
    if (policy == MST_PLACEHOLDERS_WITHIN_QUOTA &&
        a->apis.state[MST_KIND_RESOURCE_QUOTA] == MST_API_FORBIDDEN)
        return mst_apis_reason(&a->apis, MST_KIND_BIT(MST_KIND_RESOURCE_QUOTA), l->arena);
    if (mst_kueue_selects_node(leader)) /* copies of the leader would all select its node */
        return MST_STR("Kueue assigns their nodes");
    if (rule->outdated)
        return MST_STR("the worker template of its revision is not known");
    return leader->leader ? MST_STR_NONE : MST_STR("its spec is not known");
}

static void expect(const struct mst_adapters *a, struct mst_followers *f, struct mst_layout *l,
                   const struct mst_follower_rule *rule, struct mst_expected_pods expected)
{
    const struct mst_gang_member *leader = l->declarer;
    l->followers = true;
    l->rights = mst_follower_rights_of(a, l, rule->outdated ? MST_STR_NONE : rule->templates);
    l->holding_ns = expected.holding_ns = f->bound_ns;
    struct mst_str obstacle = a->o.for_display ? MST_STR_NONE : obstacle_of(a, l, leader, rule);
    f->precedes = !obstacle.n && !leader->bound && !expected.keeps_minimum;
    if (f->precedes && f->alone_ns && mst_layout_before(l, f->alone_ns + ALONE_NS))
        obstacle = MST_STR("an autoscaler adds nodes for them only once they exist");
    if (!obstacle.n && !a->o.for_display) {
        const struct mst_str topology = topology_of(leader);
        const struct mst_str own = mst_layout_annotation(l, MST_ANN_TOPOLOGY_KEY);
        const bool confined = own.p ? mst_str_eq(own, topology) : l->parts.v[0].required.n > 0;
        expected.pod = mst_follower_model(l, rule, confined ? MST_STR_NONE : topology, &obstacle);
    }
    if (obstacle.n) {
        if (!leader->bound)
            MST_NOTE(l, "the leader is placed without its followers: %.*s", MST_ARG(obstacle));
        if (!expected.keeps_minimum)
            l->parts.v[0].min -= expected.count;
        l->progress.unheld = true;
        return;
    }
    if (expected.pod) {
        const uint64_t own = mst_hash_text(rule->templates);
        const uint64_t model = mst_hash_mix(mst_hash(leader->leader->spec, leader->leader->spec_n),
                                            rule->role.n ? rule->siblings : own);
        expected.changed = !f->model || (f->model != (model | 1) && !leader->bound);
        f->model = model | 1;
    }
    if (!l->expected.n)
        l->expected.v =
            MST_NEW_N(l->arena, struct mst_expected_pods, rule->role.n ? MST_LATE_ROLES_MAX : 1);
    l->expected.v[l->expected.n++] = expected;
}

void mst_followers_lay_out(const struct mst_adapters *a, struct mst_followers *f,
                           struct mst_layout *l, const struct mst_follower_rule *rule)
{
    const struct mst_str topology = topology_of(l->newest);
    if (is_job(l->newest) && !topology.n)
        return;
    if (topology.n && !a->o.no_topology && mst_name_ok(MST_NAME_LABEL_KEY, topology))
        l->parts.v[0].required = topology;
    const struct mst_gang_member *leader = find_leader(l);
    if (!leader)
        return;
    watch_leader(a, f, leader, rule->last, l->now_ns);
    if (!leader->bound && is_job(leader))
        set_aside(l, leader);
    else if (!leader->bound)
        await_collection(l, f, leader);
    int64_t present = 0, bound = 0;
    uint32_t aside = 0;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        const bool counts = m->succeeded ? m->owner == leader->owner : mst_gang_member_counts(m);
        present += counts;
        aside += m->set_aside;
        bound += counts && m->bound;
    }
    f->arrived |= bound >= l->parts.v[0].min;
    l->uses_bindings |= !f->arrived;
    if (f->arrived || present >= l->parts.v[0].min || l->hold.p)
        return;
    l->declarer = leader;
    expect(a, f, l, rule,
           (struct mst_expected_pods){ .count = (uint32_t)(l->parts.v[0].min - present),
                                       .keeps_minimum = present > 1,
                                       .charged = aside });
}

void mst_followers_lay_out_late(const struct mst_adapters *a, struct mst_foreign_gang *gang,
                                struct mst_layout *l, struct mst_str templates, int64_t count)
{
    struct mst_followers *f = &gang->followers;
    const struct mst_gang_member *leader = find_leader(l);
    int64_t present = 0, bound = 0;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        const bool counts = m->workload.role.n && is_present(m);
        present += counts;
        bound += counts && m->bound;
    }
    if (leader) {
        watch_leader(a, f, leader, mst_carrier_get(gang, MST_CARRIED_PLACEHOLDERS), l->now_ns);
        f->arrived |= leader->bound && bound >= count;
    }
    const bool starting = leader && !f->arrived;
    l->uses_bindings |= starting;
    /* Spark survives the loss of executors, so it is a gang only until it has started. */
    if (starting || l->newest->workload.kind == MST_KIND_MPI_JOB)
        l->parts.v[0].min += MST_MIN(present, count);
    l->progress.lacks_launcher =
        !starting && present < count && l->newest->workload.kind == MST_KIND_MPI_JOB;
    if (!starting || present >= count || l->hold.p)
        return;
    l->parts.v[0].min += count - present;
    l->declarer = leader;
    expect(a, f, l, &(struct mst_follower_rule){ .templates = templates },
           (struct mst_expected_pods){ .count = (uint32_t)(count - present) });
}

/* ---- late roles of a JobSet ---- */

/* The oldest pod leads, so that the others do not extend the placeholders' timeout. */
static const struct mst_gang_member *find_first(const struct mst_layout *l, struct mst_str role)
{
    const struct mst_gang_member *first = NULL;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        if (is_present(m) && m->owner == l->newest->owner && mst_str_eq(m->workload.role, role) &&
            is_first_of_role(l->syms, m) &&
            (!first || mst_member_is_newer(first->meta.created, first->meta.name, m->meta.created,
                                           m->meta.name)))
            first = m;
    }
    return first;
}

/* Both counts include the pods that have succeeded. */
struct arrivals {
    int64_t present, bound;
};

static struct arrivals arrivals_of(const struct mst_layout *l, struct mst_str role,
                                   int64_t finished)
{
    int64_t present = 0, bound = 0, succeeded = 0;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        if (m->owner != l->newest->owner || !mst_str_eq(m->workload.role, role))
            continue;
        succeeded += m->succeeded;
        present += is_present(m);
        bound += is_present(m) && m->bound;
    }
    succeeded = MST_MAX(succeeded, finished);
    return (struct arrivals){ present + succeeded, bound + succeeded };
}

void mst_followers_lay_out_roles(const struct mst_adapters *a, struct mst_foreign_gang *gang,
                                 struct mst_layout *l, const struct mst_late_roles *roles)
{
    struct mst_followers *f = &gang->followers;
    struct mst_gang_part *root = &l->parts.v[0];
    const struct mst_gang_member *leader =
        roles->expected ? find_first(l, mst_buf_span(&roles->v[0]->leader)) : NULL;
    struct mst_follower_rule rule = { 0 };
    if (leader)
        watch_leader(a, f, leader, mst_carrier_get(gang, MST_CARRIED_PLACEHOLDERS), l->now_ns);
    const bool starting = leader && !f->arrived;
    bool arrived = starting && leader->bound;
    for (uint32_t i = 0; i < roles->n && starting; i++)
        rule.siblings = mst_hash_mix(rule.siblings,
                                     mst_hash(roles->v[i]->templates.p, roles->v[i]->templates.n));
    for (uint32_t i = 0; i < roles->n; i++) {
        const struct mst_kept_role *role = roles->v[i];
        const int64_t count = MST_MIN(role->count, INT32_MAX - root->min);
        const int64_t finished = roles->current ? MST_MIN(role->finished, count) : 0;
        const struct arrivals seen = arrivals_of(l, mst_buf_span(&role->name), finished);
        arrived &= seen.bound >= count;
        if (!seen.present && !starting) {
            l->progress.lacks_launcher = true;
            continue;
        }
        root->min += count;
        root->finished += (uint32_t)finished;
        if (!starting || seen.present >= count || l->hold.p)
            continue;
        l->declarer = leader;
        rule.role = mst_buf_span(&role->name);
        rule.templates = mst_buf_span(&role->templates);
        expect(a, f, l, &rule,
               (struct mst_expected_pods){ .count = (uint32_t)(count - seen.present),
                                           .keeps_minimum = seen.present > 0 });
    }
    f->arrived |= arrived;
    l->uses_bindings |= starting;
}

/* ---- leaders that start alone ---- */

/* The leaders of a tree keep their own state. The gang's comes after that of its members. */
static struct mst_followers *state_at(struct mst_foreign_gang *gang, uint32_t i)
{
    return i < gang->members.n ? &gang->members.v[i]->followers : &gang->followers;
}

struct mst_leader_view mst_adapters_leader(struct mst_adapters *a, mst_sym ns, struct mst_str root)
{
    struct mst_foreign_gang *gang = mst_gang_named(a, ns, root);
    struct mst_leader_view view = MST_NO_LEADER;
    for (uint32_t i = 0; gang && gang->owner && i <= gang->members.n; i++) {
        const struct mst_followers *f = state_at(gang, i);
        if (f->precedes && gang->grant.count)
            view.alone_from_ns = f->alone_ns ? f->alone_ns + ALONE_PAUSE_NS : 0;
        if (!f->leader || f->arrived || f->bound_ns == INT64_MAX)
            continue;
        view.bound_ns = MST_MIN(view.bound_ns, f->bound_ns);
        /* The job may have run whole until an edit added followers, so it has lost nothing. */
        view.started_alone |= !f->found_bound || !mst_owner_is_edited(gang->owner);
    }
    return view;
}

void mst_adapters_start_alone(struct mst_adapters *a, mst_sym ns, struct mst_str root,
                              int64_t now_ns)
{
    struct mst_foreign_gang *gang = mst_gang_named(a, ns, root);
    mst_assert(gang);
    for (uint32_t i = 0; i <= gang->members.n; i++)
        state_at(gang, i)->alone_ns = now_ns;
    mst_gang_touch(a, gang);
}

/* ---- trees of Jobs ---- */

static int by_part(const void *a, const void *b, void *ctx)
{
    const struct mst_gang_member *const *x = a, *const *y = b;
    (void)ctx;
    if ((*x)->part != (*y)->part)
        return (*x)->part < (*y)->part ? -1 : 1;
    return mst_str_cmp((*x)->meta.name, (*y)->meta.name);
}

/* The members of one leaf are laid out like a gang of their own. */
static void lay_out_job(const struct mst_adapters *a, struct mst_layout *l,
                        const struct mst_follower_rule *rule, struct mst_gang_member **members,
                        uint32_t count)
{
    struct mst_layout job = *l;
    job.members = members;
    job.member_count = count;
    job.parts.v += members[0]->part;
    job.parts.n = 1;
    job.expected.n = 0;
    struct mst_gang_member *leader = find_leader(&job);
    struct mst_gang_member *speaker = leader ? leader : members[0];
    job.newest = speaker;
    mst_followers_lay_out(a, &speaker->followers, &job, rule);
    l->notes = job.notes;
    l->aside = job.aside;
    l->uses_bindings = job.uses_bindings;
    if (!job.expected.n)
        return;
    job.expected.v[0].part = speaker->part;
    l->expected.v[l->expected.n++] = job.expected.v[0];
    l->declarer = speaker;
    l->rights = job.rights;
    l->followers = true;
    l->holding_ns = MST_MAX(l->holding_ns, job.holding_ns);
}

void mst_followers_lay_out_jobs(const struct mst_adapters *a, const struct mst_foreign_gang *gang,
                                struct mst_layout *l, uint32_t first)
{
    const struct mst_follower_rule rule = { .last =
                                                mst_carrier_get(gang, MST_CARRIED_PLACEHOLDERS) };
    struct mst_gang_member **sorted =
        MST_NEW_N(l->arena, struct mst_gang_member *, l->member_count);
    uint32_t n = 0;
    for (uint32_t i = 0; i < l->member_count; i++)
        if (l->members[i]->part >= first)
            sorted[n++] = l->members[i];
    mst_sort(sorted, n, sizeof(struct mst_gang_member *), by_part, NULL);
    l->expected.v = MST_NEW_N(l->arena, struct mst_expected_pods, l->parts.n);
    for (uint32_t i = 0, end = 0; i < n; i = end) {
        while (end < n && sorted[end]->part == sorted[i]->part)
            end++;
        lay_out_job(a, l, &rule, sorted + i, end - i);
    }
}
