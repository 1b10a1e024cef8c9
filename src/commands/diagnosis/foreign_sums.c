/*
 * foreign_sums.c - compares a job with the Queues of Volcano or KAI, which teams/ reads.
 *
 * Not here: fair shares, reclaim, and fractions of GPUs.
 */
#include "diagnosis/queues_internal.h"
#include "teams/store.h"

enum { KAI_FIXED_PRIORITY = 100 };

struct mst_str mst_volcano_queue_of(const struct mst_value *group)
{
    const struct mst_str named = mst_value_text(group, "spec.queue");
    return named.n ? named : MST_STR("default");
}

struct mst_foreign_member mst_foreign_member_of(struct mst_diagnosis *d, mst_team_source source,
                                                const struct mst_pod *pod)
{
    const bool kai = source == MST_TEAMS_KAI;
    const struct mst_str name =
        mst_meta_annotation(&pod->meta, kai ? "pod-group-name" : "scheduling.k8s.io/group-name");
    struct mst_foreign_member m = { 0 };
    if (name.n)
        m.served = mst_apiserver_find(d->server, kai ? MST_KIND_KAI_GROUP : MST_KIND_VOLCANO_GROUP,
                                      SYM_STR(d, pod->meta.namespace_), name);
    m.group = m.served ? d->scenario->docs.v[m.served->doc].object.source : NULL;
    m.queue =
        !kai && m.group ? mst_volcano_queue_of(m.group) : mst_value_text(m.group, "spec.queue");
    if (kai && !m.group)
        m.queue = mst_label_text(d->syms, &pod->meta, "kai.scheduler/queue");
    return m;
}

static bool is_fixed(const struct mst_foreign_sums *s, const struct mst_value *group,
                     const struct mst_pod *pod)
{
    const struct mst_str mode = mst_value_text(group, "spec.preemptibility");
    const struct mst_str name = mst_value_text(group, "spec.priorityClassName");
    const struct mst_served *class =
        name.n ? mst_apiserver_find(s->d->server, MST_KIND_PRIORITY_CLASS, MST_STR(""), name)
               : NULL;
    const int64_t priority =
        class ? class->object.u.priority_class.value : pod->spec.priority.value;
    return s->source == MST_TEAMS_KAI &&
           (mode.n ? !mst_str_is(mode, "preemptible") : priority >= KAI_FIXED_PRIORITY);
}

/* A job's amounts are either charged to its holder, or added to its checks. */
struct entry {
    struct mst_str queue;
    mst_requests amounts;
    struct mst_holder *holder;
    struct mst_bound_checks *checks;
    struct mst_opt_int preempts;
};

/* Volcano keeps the guarantees of other Queues free, even while they are unused. */
static void leave_guarantees(const struct mst_foreign_sums *s, const struct mst_team *team,
                             uint32_t k, struct mst_bound_check *b)
{
    const int64_t total = mst_node_sum(s->d, MST_SYM_EMPTY, b->sum->key.resource)->capacity;
    int64_t left = total;
    for (uint32_t i = MST_TEAM_ROOT + 1; i < s->tree->teams.n; i++) {
        const struct mst_team *other = &s->tree->teams.v[i];
        if (other != team && other->parent == team->parent && !other->invalid.n)
            left -= MST_MIN(left, other->amounts[k].unlent);
    }
    if (left >= MST_MIN(total, b->limit))
        return;
    b->owner = PHRASE(s->d, "what the guarantees of other Queues leave to %s", b->owner);
    b->field = NULL;
    b->limit = left;
    b->otherwise = ", or have those guarantees lowered";
}

static void enter(const struct mst_foreign_sums *s, mst_book book, struct entry e)
{
    struct mst_diagnosis *d = s->d;
    const struct mst_team_tree *tree = s->tree;
    uint32_t at = tree ? mst_team_find(tree, mst_sym_find(tree->syms, e.queue)) : MST_TEAM_NONE;
    for (; at != MST_TEAM_NONE && at != MST_TEAM_ROOT; at = tree->teams.v[at].parent)
        for (uint32_t i = 0; i < e.amounts.n; i++) {
            const struct mst_team *team = &tree->teams.v[at];
            const struct mst_request r = e.amounts.v[i];
            const uint32_t k = mst_team_resource_find(tree, r.name);
            if (k == MST_TEAM_NONE || team->invalid.n || r.amount <= 0)
                continue;
            struct mst_sum *sum =
                mst_sum_of(d, (struct mst_sum_key){ book, team->name, r.name, MST_SYM_EMPTY });
            if (!e.checks) {
                mst_sum_charge(d, sum, e.holder, r.amount);
                continue;
            }
            struct mst_bound_check b = { sum, PHRASE(d, "the Queue %s", SYM_TEXT(d, team->name)),
                                         book == MST_BOOK_KAI ? "limit" : "capability", r.amount,
                                         .limit = team->amounts[k].limit };
            if (book == MST_BOOK_KAI) {
                b.preempts = e.preempts;
            } else if (book == MST_BOOK_KAI_FIXED) {
                b.field = "quota";
                b.limit = team->amounts[k].guarantee;
                b.otherwise = ", or make the job preemptible so that it may exceed the quota";
            } else {
                leave_guarantees(s, team, k, &b);
            }
            if (b.limit < MST_TEAM_AMOUNT_MAX)
                mst_vec_push(&e.checks->list, b);
        }
}

static void enter_pod(const struct mst_foreign_sums *s, const struct mst_pod *pod,
                      struct mst_bound_checks *checks)
{
    struct mst_foreign_member m = mst_foreign_member_of(s->d, s->source, pod);
    const struct mst_run *run = s->d->options.run;
    if (run && run->server.scenario->queue_kind == mst_team_source_kind(s->source)) {
        /* As team queues, they also count pods without such a PodGroup. */
        const uint32_t row =
            mst_cluster_pod(mst_engine_cluster(run->engine), pod->meta.namespace_, pod->meta.name);
        m.queue =
            row == MST_ROW_NONE ? m.queue : mst_share_leaf_name(run->engine, mst_pod_ref(row));
    }
    if (!m.queue.n)
        return;
    const struct entry e = {
        m.queue,
        mst_sums_requests(s->d, pod),
        mst_holder_of(s->d, "pod", &pod->meta),
        checks,
        { .set = true, .value = MST_MIN(pod->spec.priority.value, (int64_t)KAI_FIXED_PRIORITY) }
    };
    enter(s, s->source == MST_TEAMS_KAI ? MST_BOOK_KAI : MST_BOOK_VOLCANO, e);
    if (is_fixed(s, m.group, pod))
        enter(s, MST_BOOK_KAI_FIXED, e);
    if (s->source == MST_TEAMS_VOLCANO && !checks)
        enter(s, MST_BOOK_ENQUEUED, e);
}

/* The cluster bounds every queue. */
static void enter_group(const struct mst_foreign_sums *s, const struct mst_object *group,
                        struct entry e)
{
    struct mst_diagnosis *d = s->d;
    struct mst_bound_check all = { .owner = "the cluster" };
    EACH_KEY_AT (key, group->source, "spec.minResources") {
        struct mst_request r = { mst_sym_of(d->syms, mst_value_str(key)),
                                 mst_sums_amount(mst_value_str(key), key + 1) };
        e.amounts = (mst_requests){ &r, 1 };
        enter(s, MST_BOOK_ENQUEUED, e);
        all.sum = mst_node_sum(d, MST_SYM_EMPTY, r.name);
        all.requested = r.amount;
        all.limit = all.sum->capacity;
        if (!e.checks)
            mst_sum_charge(d, all.sum, e.holder, r.amount);
        else if (all.limit && r.amount > 0)
            mst_vec_push(&e.checks->list, all);
    }
}

/* The status of a Queue also counts the pods that the input lacks. */
static void enter_unseen(struct mst_diagnosis *d, mst_book book, const struct mst_object *queue)
{
    EACH_KEY_AT (key, queue->source,
                 book == MST_BOOK_KAI_FIXED ? "status.allocatedNonPreemptible"
                                            : "status.allocated") {
        struct mst_sum *sum =
            mst_sum_of(d, (struct mst_sum_key){
                              book, mst_queue_sym(d, queue->source, "metadata.name"),
                              mst_sym_of(d->syms, mst_value_str(key)), MST_SYM_EMPTY });
        mst_sum_charge(d, sum, NULL, mst_sums_amount(mst_value_str(key), key + 1) - sum->used);
    }
}

static void open_books(struct mst_foreign_sums *s)
{
    struct mst_diagnosis *d = s->d;
    if (s->store)
        return;
    mst_sums_open(d);
    s->store = mst_team_store_new(d->syms, s->source);
    bool *has_pods = MST_NEW_N(&d->arena, bool, d->server->served.n);
    for (uint32_t i = 0; i < d->server->served.n; i++) {
        const struct mst_object *object = mst_facts_object(&d->facts, i);
        const struct mst_served *group =
            d->sums->of_pod[i] ? mst_foreign_member_of(d, s->source, &object->u.pod).served : NULL;
        if (object)
            (void)mst_team_store_object(s->store, object, true);
        if (group)
            has_pods[group - d->server->served.v] = true;
    }
    s->tree = mst_team_store_tree(s->store);
    for (uint32_t i = 0; i < d->server->served.n; i++) {
        const struct mst_object *object = mst_facts_object(&d->facts, i);
        if (mst_sums_bound_pod(d, i))
            enter_pod(s, &object->u.pod, NULL);
        if (!object || object->kind != MST_KIND_VOLCANO_GROUP || s->source != MST_TEAMS_VOLCANO ||
            !mst_str_is(object->u.foreign.phase, "Inqueue"))
            continue;
        struct entry e = { mst_volcano_queue_of(object->source),
                           .holder = mst_holder_of(d, "podgroup", &object->u.meta) };
        const struct mst_meta alone = { .namespace_ = e.holder->ns, .name = object->u.meta.name };
        if (!has_pods[i] && e.holder->has_pods) /* The pods of its owner are in another group. */
            e.holder = mst_holder_of(d, "podgroup", &alone);
        if (!e.holder->bound)
            enter_group(s, object, e);
    }
    const mst_kind kind = mst_team_source_kind(s->source);
    for (uint32_t i = 0; d->scenario->queue_kind != kind && i < d->server->served.n; i++) {
        const struct mst_object *queue = mst_facts_object(&d->facts, i);
        if (!queue || queue->kind != kind)
            continue;
        enter_unseen(d, kind == MST_KIND_KAI_QUEUE ? MST_BOOK_KAI : MST_BOOK_VOLCANO, queue);
        enter_unseen(d, kind == MST_KIND_KAI_QUEUE ? MST_BOOK_KAI_FIXED : MST_BOOK_ENQUEUED, queue);
    }
}

void mst_foreign_sums_done(struct mst_foreign_sums *s)
{
    mst_team_store_free(s->store);
}

static struct mst_wait judge(const struct mst_foreign_sums *s, struct mst_str queue,
                             const struct mst_bound_checks *checks)
{
    const struct mst_team_tree *tree = s->tree;
    const uint32_t at = tree ? mst_team_find(tree, mst_sym_find(tree->syms, queue)) : MST_TEAM_NONE;
    if (at == MST_TEAM_NONE || at == MST_TEAM_ROOT || tree->teams.v[at].leaf)
        return mst_wait_judge(s->d, checks);
    mst_strs leaves = { MST_NEW_N(&s->d->arena, struct mst_str, tree->teams.v[at].end - at), 0 };
    for (uint32_t i = at + 1; i < tree->teams.v[at].end; i++)
        if (tree->teams.v[i].leaf)
            leaves.v[leaves.n++] = mst_sym_str(tree->syms, tree->teams.v[i].name);
    return mst_wait_of(MST_WAIT_EXCLUDED, "a Queue with children takes no jobs",
                       PHRASE(s->d, "submit the job to a Queue below it: %s",
                              mst_some_names(leaves, &s->d->arena)));
}

struct mst_wait mst_foreign_judge_group(struct mst_foreign_sums *s, const struct mst_object *group,
                                        struct mst_str queue)
{
    open_books(s);
    MST_AUTO(mst_bound_checks) checks = { .self = mst_holder_of(s->d, "podgroup", &group->u.meta) };
    enter_group(s, group, (struct entry){ queue, .checks = &checks });
    return judge(s, queue, &checks);
}

/* The pods of a PodGroup are chained by their indices + 1. */
struct link {
    uint32_t first, next, bound;
};

static void hold_job(struct mst_foreign_sums *s, const struct link *links, struct link job)
{
    struct mst_diagnosis *d = s->d;
    const struct mst_pod *pod = mst_facts_pending_pod(&d->facts, job.first - 1);
    const struct mst_foreign_member m = mst_foreign_member_of(d, s->source, pod);
    const int64_t lacking = mst_queue_int(m.group, "spec.minMember", 0) - job.bound;
    open_books(s);
    MST_AUTO(mst_bound_checks) checks = { .self = mst_holder_of(d, "pod", &pod->meta),
                                          .in_turns = lacking <= 0 || !job.bound };
    for (uint32_t at = job.first, n = 0; at && (!n || n < lacking); at = links[at - 1].next, n++)
        enter_pod(s, mst_facts_pending_pod(&d->facts, at - 1), &checks);
    const struct mst_wait wait = judge(s, m.queue, &checks);
    for (uint32_t at = job.first; at && wait.kind; at = links[at - 1].next) {
        struct mst_hold *hold = mst_hold_for_pod(d, at - 1);
        if (!mst_hold_claim(hold, MST_LAYER_QUEUE))
            continue;
        hold->queue = m.queue;
        hold->schedulable = true;
        hold->reporter = mst_str_of(s->source == MST_TEAMS_KAI ? "KAI" : "Volcano");
        hold->reported = mst_pod_refusal(pod)->message;
        hold->short_cause = TEXT(d, "waits in %s's queue %.*s", hold->reporter.p, MST_ARG(m.queue));
        mst_wait_apply(d, hold, wait);
    }
}

void mst_foreign_hold_refused(struct mst_foreign_sums *s)
{
    struct mst_diagnosis *d = s->d;
    const mst_sym scheduler =
        mst_sym_find(d->syms, mst_str_of(s->source == MST_TEAMS_KAI ? "kai-scheduler" : "volcano"));
    if (scheduler == MST_SYM_NONE || d->scenario->queue_kind == mst_team_source_kind(s->source))
        return; /* With that kind, they are muster's team queues. */
    struct link *links = MST_NEW_N(&d->arena, struct link, d->server->served.n);
    for (uint32_t i = d->server->served.n; i-- > 0;) {
        const struct mst_pod *bound = mst_sums_bound_pod(d, i);
        const struct mst_pod *pod = bound ? bound : mst_facts_pending_pod(&d->facts, i);
        if (!pod || pod->spec.scheduler_name != scheduler || !mst_facts_stored(&d->facts, i))
            continue;
        const struct mst_served *group = mst_foreign_member_of(d, s->source, pod).served;
        struct link *job = &links[group ? (uint32_t)(group - d->server->served.v) : i];
        job->bound += bound != NULL;
        if (bound || !mst_pod_refusal(pod) || pod->spec.scheduling_gates.n || mst_hold_of_pod(d, i))
            continue;
        links[i].next = job->first;
        job->first = i + 1;
    }
    for (uint32_t i = 0; i < d->server->served.n; i++)
        if (links[i].first)
            hold_job(s, links, links[i]);
}
