/*
 * kueue_quota.c - compares a job with the quotas of its ClusterQueue and cohort.
 *
 * Not here: the victims of preemption, fair sharing, and the limits of inner cohorts.
 * Source:   Kueue apis/kueue/v1beta2.
 */
#include "api/unmodelled.h"
#include "controllers/provenance.h"
#include "diagnosis/queues_internal.h"

enum { COHORT_DEPTH_MAX = 16 };

struct judging {
    struct mst_diagnosis *d;
    struct mst_kueue_job *job;
    const struct mst_value *queue;
    mst_sym name, cohort;
    bool has_plain_flavor; /* One of its flavors has no Topology. */
    struct mst_bound_checks checks;
};

/* ---- the books ---- */

/* Returns the outermost cohort of a ClusterQueue or Cohort, or MST_SYM_EMPTY. */
static mst_sym cohort_of(struct mst_diagnosis *d, const struct mst_value *queue, bool is_cohort)
{
    mst_sym name = mst_queue_sym(d, queue,
                                 is_cohort                            ? "metadata.name"
                                 : mst_value_at(queue, "spec.cohort") ? "spec.cohort"
                                                                      : "spec.cohortName");
    for (uint32_t i = 0; i < COHORT_DEPTH_MAX && name != MST_SYM_EMPTY; i++) {
        const mst_sym parent =
            mst_queue_sym(d, mst_queue_named(d, "Cohort", MST_STR_NONE, SYM_STR(d, name)),
                          "spec.parentName");
        if (parent == MST_SYM_EMPTY)
            break;
        name = parent;
    }
    return name;
}

static int64_t amount_at(const struct mst_value *resource, const char *field)
{
    return mst_sums_amount(mst_value_text(resource, "name"), mst_value_at(resource, field));
}

static int64_t unlent_of(const struct mst_value *resource)
{
    const int64_t lent = amount_at(resource, "lendingLimit");
    return lent < 0 ? 0 : MST_MAX(amount_at(resource, "nominalQuota") - lent, 0);
}

static struct mst_sum *sum_at(struct mst_diagnosis *d, mst_book book, mst_sym name,
                              const struct mst_value *flavor, const struct mst_value *resource)
{
    return mst_sum_of(d, (struct mst_sum_key){ book, name, mst_queue_sym(d, resource, "name"),
                                               mst_queue_sym(d, flavor, "name") });
}

/* Returns the entry for a pod set in a list of the Workload, or NULL. */
static const struct mst_value *entry_for(const struct mst_value *workload, const char *list,
                                         const struct mst_value *set)
{
    EACH_AT (entry, workload, list)
        if (mst_str_eq(mst_value_text(entry, "name"), mst_value_text(set, "name")))
            return entry;
    return NULL;
}

/* Pods that have finished need no quota any more. */
static int64_t unfinished(const struct mst_value *workload, const struct mst_value *set)
{
    return mst_queue_int(entry_for(workload, "spec.podSets", set), "count",
                         mst_queue_int(set, "count", 1)) -
           mst_queue_int(entry_for(workload, "status.reclaimablePods", set), "count", 0);
}

static void add_workload(struct mst_diagnosis *d, const struct mst_object *workload)
{
    const struct mst_value *admission = mst_value_at(workload->source, "status.admission");
    if (!admission || mst_queue_condition(workload->source, "Finished", "True"))
        return;
    struct mst_holder *holder = mst_holder_of(d, "workload", &workload->u.meta);
    holder->priority = mst_queue_int(workload->source, "spec.priority", 0);
    const mst_sym cohort = cohort_of(d,
                                     mst_queue_named(d, "ClusterQueue", MST_STR_NONE,
                                                     mst_value_text(admission, "clusterQueue")),
                                     false);
    EACH_AT (set, admission, "podSetAssignments")
        EACH_KEY_AT (resource, set, "resourceUsage") {
            const struct mst_str name = mst_value_str(resource);
            const int64_t count = mst_queue_int(set, "count", 0),
                          left = unfinished(workload->source, set);
            int64_t amount = mst_sums_amount(name, resource + 1);
            if (left >= 0 && left < count)
                amount = amount / count * left;
            struct mst_sum_key key = {
                MST_BOOK_CLUSTER_QUEUE, mst_queue_sym(d, admission, "clusterQueue"),
                mst_sym_of(d->syms, name),
                mst_queue_sym(d, mst_value_member(mst_value_at(set, "flavors"), name), "")
            };
            mst_sum_charge(d, mst_sum_of(d, key), holder, amount);
            key.book = MST_BOOK_COHORT;
            key.name = cohort;
            mst_sum_charge(d, mst_sum_of(d, key), holder, amount);
        }
}

/* Its status also counts the Workloads that the input lacks. */
static void add_queue(struct mst_diagnosis *d, const struct mst_queue_doc *q)
{
    const mst_sym name = mst_sym_of(d->syms, q->name);
    const mst_sym cohort = cohort_of(d, q->source, mst_str_is(q->kind, "Cohort"));
    EACH_AT (flavor, q->source, "status.flavorsReservation")
        EACH_AT (resource, flavor, "resources") {
            struct mst_sum *own = sum_at(d, MST_BOOK_CLUSTER_QUEUE, name, flavor, resource);
            const int64_t unseen = amount_at(resource, "total") - own->used;
            mst_sum_charge(d, own, NULL, unseen);
            mst_sum_charge(d, sum_at(d, MST_BOOK_COHORT, cohort, flavor, resource), NULL, unseen);
        }
    EACH_AT (group, q->source, "spec.resourceGroups")
        EACH_AT (flavor, group, "flavors")
            EACH_AT (resource, flavor, "resources") {
                struct mst_sum *all = sum_at(d, MST_BOOK_COHORT, cohort, flavor, resource);
                all->capacity = mst_sums_capped(all->capacity +
                                                MST_MAX(amount_at(resource, "nominalQuota"), 0));
                struct mst_sum *own = sum_at(d, MST_BOOK_CLUSTER_QUEUE, name, flavor, resource);
                if (unlent_of(resource)) /* What stays in use is counted as usage instead. */
                    own->unlent = MST_MAX(unlent_of(resource) - mst_sum_staying(d, own), 0);
                all->unlent =
                    mst_sums_capped(all->unlent + (unlent_of(resource) ? own->unlent : 0));
            }
}

static void open_books(struct mst_diagnosis *d)
{
    mst_sums_open(d);
    if (d->sums->has_kueue)
        return;
    d->sums->has_kueue = true;
    for (uint32_t i = 0; i < d->server->served.n; i++) {
        const struct mst_object *object = mst_facts_object(&d->facts, i);
        if (object && object->kind == MST_KIND_KUEUE_WORKLOAD)
            add_workload(d, object);
    }
    MST_EACH_ITEM (q, d->scenario->queues) {
        const char *kind = mst_str_is(q->kind, "Cohort") ? "Cohort" : "ClusterQueue";
        if (mst_str_is(q->kind, kind) && mst_queue_named(d, kind, q->ns, q->name) == q->source)
            add_queue(d, q);
    }
}

/* ---- one pod set ---- */

static bool has_key(const struct mst_value *tree, struct mst_str key)
{
    for (uint32_t i = 0; tree && i < tree->span; i++)
        if (tree[i].type == MST_OBJECT && mst_value_member(tree + i, key))
            return true;
    return false;
}

static struct mst_wait uncovered(const struct judging *j, const struct mst_value *template,
                                 const char *resource)
{
    struct mst_diagnosis *d = j->d;
    const char *source = NULL;
    mst_additions added = { 0 };
    mst_admission_additions(&d->scenario->admission,
                            (struct mst_written_pod){ template,
                                                      .ns = SYM_STR(d, j->job->meta->namespace_) },
                            &d->arena, &added);
    for (uint32_t i = 0; i < added.n; i++)
        if (mst_str_is(added.v[i].key, resource))
            source = PHRASE(d, "%s %.*s", added.v[i].kind, MST_ARG(added.v[i].name));
    mst_vec_done(&added);
    return mst_wait_of(
        MST_WAIT_EXCLUDED,
        PHRASE(d, "its ClusterQueue does not cover %s%s", resource,
               source ? PHRASE(d, ", which the %s adds", source) : ""),
        PHRASE(d,
               "have %s added to the ClusterQueue's coveredResources with a quota, or to Kueue's "
               "excludeResourcePrefixes%s",
               resource,
               source ? PHRASE(d, "; or drop it from the %s", source) : "; or do not request it"));
}

static int64_t request_of(const struct mst_diagnosis *d, const struct mst_kueue_set *set,
                          mst_sym resource)
{
    const struct mst_str name = SYM_STR(d, resource);
    if (mst_str_is(name, "pods"))
        return set->count;
    if (set->totals)
        return MST_MAX(mst_sums_amount(name, mst_value_member(set->totals, name)), 0);
    for (uint32_t i = 0; i < set->requests.n; i++)
        if (set->requests.v[i].name == resource)
            return mst_sums_capped((mst_nano)MST_MAX(set->requests.v[i].amount, 0) * set->count);
    return 0;
}

static const struct mst_value *flavor_of(const struct judging *j, const struct mst_value *quotas)
{
    return mst_queue_named(j->d, "ResourceFlavor", MST_STR_NONE, mst_value_text(quotas, "name"));
}

/* Extends `below` by the priorities that a policy of the ClusterQueue lets the job preempt. */
static void allow_preemption(const struct judging *j, const char *path, struct mst_opt_int *below)
{
    const struct mst_str policy = mst_value_text(j->queue, path);
    if (!policy.n || mst_str_is(policy, "Never"))
        return;
    below->set = true;
    below->value = mst_str_is(policy, "LowerPriority") && j->job->workload
                       ? mst_queue_int(j->job->workload, "spec.priority", 0)
                       : INT64_MAX;
}

/* Adds the bounds of one flavor of a resource group, and returns any other obstacle. */
static struct mst_wait add_flavor(struct judging *j, const struct mst_kueue_set *set,
                                  const struct mst_value *quotas)
{
    struct mst_diagnosis *d = j->d;
    const struct mst_value *flavor = flavor_of(j, quotas);
    const char *name = SYM_TEXT(d, mst_queue_sym(d, quotas, "name"));
    EACH_AT (resource, quotas, "resources") {
        const int64_t nominal = amount_at(resource, "nominalQuota");
        const int64_t borrowed =
            j->cohort == MST_SYM_EMPTY ? 0 : amount_at(resource, "borrowingLimit");
        if (nominal < 0)
            return mst_wait_unknown(d,
                                    PHRASE(d, "a nominalQuota of the flavor %s is no quantity",
                                           name),
                                    "correct the ClusterQueue");
        struct mst_bound_check b = {
            sum_at(d, MST_BOOK_CLUSTER_QUEUE, j->name, quotas, resource),
            PHRASE(d, "the ClusterQueue %s (flavor %s)", SYM_TEXT(d, j->name), name),
            borrowed > 0 ? "quota with borrowingLimit" : "quota",
            request_of(d, set, mst_queue_sym(d, resource, "name")),
            .limit = nominal + borrowed,
        };
        allow_preemption(j, "spec.preemption.withinClusterQueue", &b.preempts);
        if (borrowed >= 0)
            mst_vec_push(&j->checks.list, b);
        if (j->cohort == MST_SYM_EMPTY || b.sum->used + b.requested <= unlent_of(resource))
            continue;
        allow_preemption(j, "spec.preemption.reclaimWithinCohort", &b.preempts);
        const int64_t own_unlent = b.sum->unlent;
        b.sum = sum_at(d, MST_BOOK_COHORT, j->cohort, quotas, resource);
        b.owner = PHRASE(d, "the cohort %s (flavor %s)", SYM_TEXT(d, j->cohort), name);
        b.limit = b.sum->capacity - b.sum->unlent + own_unlent;
        b.field = b.limit < b.sum->capacity ? "lendable quota" : "quota";
        /* Kueue says "unused" only of a request that the whole cohort could meet. */
        if (b.requested > b.limit &&
            mst_str_contains(j->job->reported, PHRASE(d, "unused quota for %s in flavor %s,",
                                                      SYM_TEXT(d, b.sum->key.resource), name)))
            return mst_wait_unseen(d, "cohort's other queues", "all clusterqueues and cohorts");
        mst_vec_push(&j->checks.list, b);
    }
    return flavor ? mst_flavor_check(d, set, flavor, &j->checks)
                  : mst_kueue_lacks(d, "ResourceFlavor", MST_STR_NONE, mst_str_of(name));
}

static struct mst_wait worse(struct mst_wait a, struct mst_wait b)
{
    return b.kind > a.kind ? b : a;
}

/* Keeps the bounds of the first flavor with the best outlook, and returns its other obstacle. */
static struct mst_wait choose_flavor(struct judging *j, const struct mst_kueue_set *set,
                                     const struct mst_value *group)
{
    const uint32_t before = j->checks.list.n;
    const struct mst_value *best = NULL;
    mst_wait_kind least = MST_WAIT_EXCLUDED;
    EACH_AT (quotas, group, "flavors") {
        const struct mst_wait obstacle = add_flavor(j, set, quotas);
        const mst_wait_kind kind = worse(obstacle, mst_wait_judge(j->d, &j->checks)).kind;
        j->checks.list.n = before;
        best = !best || kind < least ? quotas : best;
        least = MST_MIN(least, kind);
    }
    j->job->narrowed |= mst_flavor_narrows(j->d, set, flavor_of(j, best));
    j->job->widened |= mst_value_at(flavor_of(j, best), "spec.tolerations") != NULL;
    return add_flavor(j, set, best);
}

/* Returns the pod that an API server would make of the template, or NULL. */
static const struct mst_pod *pod_of(const struct judging *j, const struct mst_value *template)
{
    struct mst_arena *arena = &j->d->arena;
    MST_AUTO(mst_arena) scratch = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = { .syms = j->d->syms, .arena = arena, .diags = &diags };
    struct mst_doc *doc = mst_doc_new(&scratch, MST_OBJECT);
    mst_doc_set_str(&scratch, doc, "apiVersion", MST_STR("v1"));
    mst_doc_set_str(&scratch, doc, "kind", MST_STR("Pod"));
    mst_doc_set_str(&scratch, mst_doc_at(&scratch, doc, "metadata", MST_OBJECT), "namespace",
                    mst_sym_str(api.syms, j->job->meta->namespace_));
    mst_doc_put(&scratch, doc, "spec", mst_value_at(template, "spec"));
    struct mst_object *pod = mst_api_decode_one(&api, mst_doc_tape(doc, arena));
    if (!pod || !pod->u.pod.spec.containers.n ||
        !mst_admission_mutate(&j->d->scenario->admission, &api, pod))
        return NULL;
    mst_api_default(&api, pod);
    return &pod->u.pod;
}

/* Returns a field of the set's topologyRequest, else the annotation that it would come from. */
static const struct mst_value *topology_of(struct mst_diagnosis *d,
                                           const struct mst_value *template,
                                           const struct mst_value *entry, const char *field)
{
    const struct mst_value *value = mst_value_at(mst_value_at(entry, "topologyRequest"), field);
    return value ? value
                 : mst_value_member(mst_value_at(template, "metadata.annotations"),
                                    TEXT(d, "kueue.x-k8s.io/podset-%s-topology", field));
}

/* `entry` is the pod set in the Workload, or NULL. */
static struct mst_wait add_set(struct judging *j, const struct mst_value *template, int64_t count,
                               const struct mst_value *entry)
{
    struct mst_diagnosis *d = j->d;
    struct mst_wait obstacle = { 0 };
    if (count <= 0)
        return obstacle;
    const struct mst_value *level = topology_of(d, template, entry, "required");
    struct mst_kueue_set set = { pod_of(j, template), .count = MST_MIN(count, (int64_t)INT32_MAX),
                                 .level = mst_queue_sym(d, level, "") };
    set.topological = !j->has_plain_flavor || topology_of(d, template, entry, "preferred") ||
                      topology_of(d, template, entry, "unconstrained") ||
                      topology_of(d, template, entry, "slice-required") ||
                      mst_value_at(entry, "topologyRequest.podSetSliceRequiredTopology");
    set.provisioned = mst_value_at(j->queue, "spec.admissionChecks") ||
                      mst_value_at(j->queue, "spec.admissionChecksStrategy");
    if (!mst_value_at(entry, "minCount"))
        set.totals = mst_value_at(entry_for(j->job->workload, "status.resourceRequests", entry),
                                  "resources");
    j->job->narrowed |= level != NULL;
    if (!set.pod)
        return mst_wait_unknown(d, "one of its pod templates is missing or invalid", MST_SEE_KUEUE);
    set.requests = mst_sums_requests(d, set.pod);
    bool *covered = MST_NEW_N(&d->arena, bool, set.requests.n);
    EACH_AT (group, j->queue, "spec.resourceGroups") {
        bool used = false;
        EACH_AT (resource, group, "coveredResources") {
            used |= request_of(d, &set, mst_queue_sym(d, resource, "")) > 0;
            for (uint32_t i = 0; i < set.requests.n; i++)
                covered[i] |= set.requests.v[i].name == mst_queue_sym(d, resource, "");
        }
        if (used)
            obstacle = worse(obstacle, choose_flavor(j, &set, group));
    }
    /* Kueue's configuration can exempt a resource, so it counts only if the report names it. */
    for (uint32_t i = 0; i < set.requests.n && j->job->reported.n; i++) {
        const char *name = SYM_TEXT(d, set.requests.v[i].name);
        if (!covered[i] && mst_str_contains(j->job->reported, PHRASE(d, "resource %s ", name)))
            return uncovered(j, template, name);
    }
    return obstacle;
}

/* ---- the job ---- */

struct mst_wait mst_kueue_lacks(struct mst_diagnosis *d, const char *kind, struct mst_str ns,
                                struct mst_str name)
{
    static const char *const resources[][2] = {
        { "LocalQueue", "localqueues and clusterqueues" },
        { "ClusterQueue", "clusterqueues" },
        { "ResourceFlavor", "resourceflavors" },
        { "Topology", "topologies.kueue.x-k8s.io" },
    };
    for (size_t i = 0; i < MST_COUNT(resources); i++)
        if (strcmp(kind, resources[i][0]) == 0 &&
            (!name.n || !mst_queue_is_missing(d, kind, ns, name)))
            return mst_wait_unseen(d, kind, resources[i][1]);
    return mst_wait_of(MST_WAIT_EXCLUDED,
                       PHRASE(d, "the %s %.*s does not exist", kind, MST_ARG(name)),
                       "have it created, or set the label kueue.x-k8s.io/queue-name to another "
                       "LocalQueue of the namespace");
}

static struct mst_wait find_queue(struct judging *j, const char *kind, struct mst_str ns,
                                  struct mst_str name)
{
    j->queue = mst_queue_named(j->d, kind, ns, name);
    /* If Kueue reports something else, the queue exists and the input is incomplete. */
    const bool denied = j->job->reported.n && !mst_str_contains(j->job->reported, kind);
    if (!j->queue)
        return mst_kueue_lacks(j->d, kind, ns, denied ? MST_STR_NONE : name);
    const struct mst_str policy = mst_value_text(j->queue, "spec.stopPolicy");
    const struct mst_str why = mst_str_has_prefix(policy, "Hold")
                                   ? TEXT(j->d, "its stopPolicy is %.*s", MST_ARG(policy))
                                   : mst_queue_condition_text(j->queue, "Active", "False");
    if (!why.n)
        return (struct mst_wait){ 0 };
    return mst_wait_of(MST_WAIT_EXCLUDED,
                       PHRASE(j->d, "the %s %.*s is inactive: %.*s", kind, MST_ARG(name),
                              MST_ARG(why)),
                       PHRASE(j->d, "have the %s activated, or use another queue", kind));
}

/* An absent selector selects nothing, unless Kueue's report shows that it got further. */
static struct mst_wait check_namespace(const struct judging *j, struct mst_str ns)
{
    struct mst_diagnosis *d = j->d;
    const struct mst_value *given = mst_value_at(j->queue, "spec.namespaceSelector");
    const struct mst_served *space =
        mst_apiserver_find(d->server, MST_KIND_NAMESPACE, MST_STR(""), ns);
    if (given ? !given->n || !space
              : j->job->reported.n && !mst_str_contains(j->job->reported, "namespace"))
        return (struct mst_wait){ 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = { .syms = d->syms, .arena = &d->arena, .diags = &diags };
    struct mst_doc *doc = mst_doc_new(&d->arena, MST_OBJECT);
    struct mst_workload_selector head = { 0 };
    bool bad;
    mst_doc_put(&d->arena, doc, "spec.selector", given);
    if (given && mst_api_decode_head(&api, mst_doc_tape(doc, &d->arena), true, &head) &&
        mst_label_selector_matches(&head.selector, space->object.u.meta.labels, &bad))
        return (struct mst_wait){ 0 };
    return mst_wait_of(MST_WAIT_EXCLUDED, "its ClusterQueue does not select its namespace",
                       "use another queue, or have the ClusterQueue's namespaceSelector changed");
}

struct mst_wait mst_kueue_judge(struct mst_diagnosis *d, struct mst_kueue_job *job)
{
    struct judging j = { d, .job = job };
    const struct mst_str ns = SYM_STR(d, job->meta->namespace_);
    const struct mst_value *sets = mst_value_at(job->workload, "spec.podSets");
    job->narrowed = has_key(job->plan ? job->plan->source : sets,
                            MST_STR("kueue.x-k8s.io/podset-required-topology"));
    if (job->workload && !job->queue.n)
        return mst_wait_of(
            MST_WAIT_EXCLUDED, "it names no queue",
            "set the label kueue.x-k8s.io/queue-name to a LocalQueue of the namespace");
    struct mst_wait w = find_queue(&j, "LocalQueue", ns, job->queue);
    if (j.queue)
        w = worse(find_queue(&j, "ClusterQueue", MST_STR_NONE,
                             mst_value_text(j.queue, "spec.clusterQueue")),
                  w);
    w = w.kind ? w : check_namespace(&j, ns);
    if (w.kind)
        return w;
    /* Only the Workload tells how many gated pods, or how few of a flexible Job, start together. */
    if (!sets &&
        (!job->plan || !job->plan->suspended ||
         mst_meta_annotation(&job->plan->head.meta, "kueue.x-k8s.io/job-min-parallelism").n))
        return mst_wait_unseen(d, "Workload", "workloads.kueue.x-k8s.io");
    EACH_AT (group, j.queue, "spec.resourceGroups")
        EACH_AT (quotas, group, "flavors")
            j.has_plain_flavor |=
                flavor_of(&j, quotas) && !mst_value_at(flavor_of(&j, quotas), "spec.topologyName");
    open_books(d);
    j.name = mst_queue_sym(d, j.queue, "metadata.name");
    j.cohort = cohort_of(d, j.queue, false);
    j.checks.self = mst_holder_of(d, "workload", job->meta);
    j.checks.in_turns = true; /* Each Workload of one owner is admitted by itself. */
    EACH_AT (set, sets, "") {
        const int64_t least =
            MST_MIN(mst_queue_int(set, "minCount", INT32_MAX), unfinished(job->workload, set));
        w = worse(w, add_set(&j, mst_value_at(set, "template"), least, set));
    }
    for (uint32_t i = 0; !sets && i < job->plan->sets.n; i++) {
        const struct mst_pod_set *set = &job->plan->sets.v[i];
        w = worse(w, add_set(&j, set->pod, MST_MIN(set->total, set->parallelism), NULL));
    }
    const struct mst_wait sums = mst_wait_judge(d, &j.checks);
    mst_bound_checks_done(&j.checks);
    w.cause = w.cause.n ? w.cause : sums.cause;
    return worse(sums, w);
}
