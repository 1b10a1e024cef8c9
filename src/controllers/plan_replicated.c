/*
 * plan_replicated.c - JobSet and LeaderWorkerSet, which replicate whole groups of pods.
 *
 * Source: spec/controllers.md 8.
 */
#include "api/unmodelled.h"
#include "controllers/plan_internal.h"

#define JOB_KEY MST_JOBSET_PREFIX "job-key"
#define GROUP_KEY MST_LWS_PREFIX "group-key"
#define REQUIRED ".requiredDuringSchedulingIgnoredDuringExecution"

/* ---- exclusive placement ---- */

struct exclusive {
    struct mst_str topology; /* absent: not requested */
    const char *label;
    struct mst_str value;
    bool all_namespaces;
};

static struct mst_doc *add_term(struct mst_arena *a, struct mst_doc *pod, const char *path,
                                const struct exclusive *x)
{
    struct mst_doc *term = mst_doc_append(a, mst_doc_at(a, pod, path, MST_ARRAY), MST_OBJECT);
    mst_doc_set_str(a, term, "topologyKey", x->topology);
    if (x->all_namespaces)
        mst_doc_at(a, term, "namespaceSelector", MST_OBJECT);
    return mst_doc_at(a, term, "labelSelector.matchExpressions", MST_ARRAY);
}

static void add_expression(struct mst_arena *a, struct mst_doc *list, const char *op,
                           const struct exclusive *x)
{
    struct mst_doc *e = mst_doc_append(a, list, MST_OBJECT);
    mst_doc_set_str(a, e, "key", mst_str_of(x->label));
    mst_doc_set_str(a, e, "operator", mst_str_of(op));
    if (strcmp(op, "Exists") != 0)
        mst_doc_append(a, mst_doc_at(a, e, "values", MST_ARRAY), MST_STRING)->text = x->value;
}

/*
 * One replica per topology domain.
 * Differs: the operators give these terms to the leader and a node selector to its followers.
 */
static void place_exclusively(struct mst_planner *p, struct mst_draft *draft,
                              const struct exclusive *x)
{
    struct mst_arena *a = &p->scratch;
    if (!x->topology.n)
        return;
    add_expression(a, add_term(a, draft->pod, "spec.affinity.podAffinity" REQUIRED, x), "In", x);
    struct mst_doc *others = add_term(a, draft->pod, "spec.affinity.podAntiAffinity" REQUIRED, x);
    add_expression(a, others, "Exists", x);
    add_expression(a, others, "NotIn", x);
}

/* ---- JobSet ---- */

static const char *const job_set_labels[] = {
    MST_JOBSET_PREFIX "jobset-name={name}",
    MST_JOBSET_PREFIX "jobset-uid={uid}",
    MST_JOBSET_PREFIX "replicatedjob-name={role}",
    MST_JOBSET_PREFIX "replicatedjob-replicas={replicas}",
    MST_JOBSET_PREFIX "global-replicas={jobs}",
    MST_JOBSET_PREFIX "job-index={replica}",
    MST_JOBSET_PREFIX "job-global-index={job}",
    MST_JOBSET_PREFIX "restart-attempt=0",
    JOB_KEY "={key}",
};

/* The pod sets of the replicated job `name`, which must precede `entry`. */
static struct mst_dependency sets_of(struct mst_planner *p, const struct mst_value *entry,
                                     struct mst_str name)
{
    struct mst_dependency sets = { 0 };
    const struct mst_value *e = mst_value_first(mst_value_get(p->spec, "replicatedJobs"));
    for (; e < entry; e = mst_value_next(e)) {
        sets.first += sets.count;
        sets.count = mst_plan_count(p, e, "replicas", 1);
        if (mst_str_eq(mst_plan_text(p, e, "name"), name))
            return sets;
    }
    mst_plan_fail(p, entry, "dependsOn",
                  mst_arena_printf(&p->scratch,
                                   "Invalid value: \"%.*s\": must name an earlier replicated job",
                                   MST_ARG(name)));
    return sets;
}

static mst_dependencies dependencies_of(struct mst_planner *p, const struct mst_value *entry,
                                        bool in_order)
{
    const struct mst_value *list = mst_plan_get(p, entry, "dependsOn", MST_ARRAY);
    mst_dependencies after = { MST_NEW_N(p->arena, struct mst_dependency, list ? list->n + 1 : 1),
                               0 };
    if (in_order && p->drafts.n)
        after.v[after.n++].count = p->drafts.n;
    if (!list)
        return after;
    MST_EACH_ELEMENT (item, list) {
        after.v[after.n] = sets_of(p, entry, mst_plan_text(p, item, "name"));
        after.v[after.n++].complete = mst_plan_either(p, item, "status", "Ready", "Complete");
    }
    return after;
}

static void add_replicated_job(struct mst_planner *p, const struct mst_value *entry,
                               uint64_t job_count, mst_dependencies after)
{
    static const char annotation[] = "alpha." MST_JOBSET_PREFIX "exclusive-topology";
    const struct mst_str role = mst_plan_text(p, entry, "name");
    const uint32_t replicas = mst_plan_count(p, entry, "replicas", 1);
    struct mst_job job = { .parent = &p->self,
                           .manifest = mst_plan_require(p, entry, "template", MST_OBJECT),
                           .in_job_set = true };
    struct mst_str topology = mst_plan_annotation(job.manifest, annotation);
    if (!topology.n)
        topology = mst_plan_annotation(p->plan->source, annotation);
    mst_api_check_fields(p->api, p->plan->source, mst_value_at(job.manifest, "spec"),
                         MST_JOB_FIELDS);
    for (uint32_t i = 0; i < replicas && !p->failed; i++) {
        job.id = mst_plan_child(p, "batch/v1", "Job",
                                mst_arena_printf(p->arena, "%.*s-%.*s-%u", MST_ARG(p->self.name),
                                                 MST_ARG(role), i));
        const struct mst_var vars[] = {
            { "name", p->self.name },
            { "uid", p->self.uid },
            { "role", role },
            { "replicas", mst_plan_number(p, replicas) },
            { "replica", mst_plan_number(p, i) },
            { "jobs", mst_plan_number(p, job_count) },
            { "job", mst_plan_number(p, p->drafts.n) },
            { "key", job.id.uid },
            { 0 },
        };
        struct mst_draft *draft = mst_plan_add_job(p, &job);
        for (size_t k = 0; k < MST_COUNT(job_set_labels); k++)
            mst_plan_label(p, draft, job_set_labels[k], vars);
        place_exclusively(p, draft, &(struct exclusive){ topology, JOB_KEY, job.id.uid, true });
        draft->set.after = after;
    }
}

void mst_plan_job_set(struct mst_planner *p)
{
    const struct mst_value *entries = mst_plan_require(p, p->spec, "replicatedJobs", MST_ARRAY);
    const bool in_order =
        mst_plan_either(p, p->spec, "startupPolicy.startupPolicyOrder", "AnyOrder", "InOrder");
    bool staged = in_order;
    uint64_t jobs = 0, pods = 0;
    if (!entries)
        return;
    p->plan->suspended = mst_plan_flag(p, p->spec, "suspend");
    p->plan->restarts_max = mst_plan_count(p, p->spec, "failurePolicy.maxRestarts", 0);
    MST_EACH_ELEMENT (entry, entries) {
        const uint64_t replicas = mst_plan_count(p, entry, "replicas", 1);
        const uint32_t parallelism = mst_plan_count(p, entry, "template.spec.parallelism", 1);
        (void)mst_plan_require(p, entry, "name", MST_STRING);
        staged |= mst_value_at(entry, "dependsOn") != NULL;
        jobs += replicas;
        pods += replicas * MST_MAX(parallelism, 1U);
        if (!mst_plan_within_limit(p, entries, pods))
            return;
    }
    MST_EACH_ELEMENT (entry, entries) {
        const struct mst_gang stage = {
            .name = mst_arena_printf(p->arena, "%.*s-%.*s", MST_ARG(p->self.name),
                                     MST_ARG(mst_plan_text(p, entry, "name"))),
            .first = p->drafts.n,
        };
        add_replicated_job(p, entry, jobs, dependencies_of(p, entry, in_order));
        if (staged)
            mst_plan_gang(p, stage);
    }
    if (!staged)
        mst_plan_gang(p, (struct mst_gang){ .name = p->self.name });
}

/* ---- LeaderWorkerSet ---- */

static const char *const leader_worker_labels[] = {
    MST_LWS_PREFIX "name={name}",
    MST_LWS_PREFIX "group-index={replica}",
    MST_LWS_PREFIX "template-revision-hash={hash}",
    GROUP_KEY "={key}",
};

struct leader_worker {
    const struct mst_value *leader, *worker, *claims;
    struct mst_owner leaders; /* their StatefulSet */
    struct mst_str revision, topology;
    uint32_t size;
    bool leader_first, restart_group;
};

static void add_leader_and_workers(struct mst_planner *p, const struct leader_worker *lws,
                                   uint32_t replica)
{
    const uint32_t first = p->drafts.n;
    const struct mst_str number = mst_plan_number(p, replica);
    const struct mst_owner id =
        mst_plan_child(p, "apps/v1", "StatefulSet",
                       mst_arena_printf(p->arena, "%.*s-%u", MST_ARG(p->self.name), replica));
    const struct mst_var vars[] = {
        { "name", p->self.name },
        { "replica", number },
        { "hash", lws->revision },
        { "key", id.uid },
        { 0 },
    };
    struct mst_draft *leader = mst_plan_add(p, lws->leader, &lws->leaders, 1);
    leader->set.first_index = replica;
    leader->set.pod_labels = MST_STATEFUL_LABELS "," MST_LWS_PREFIX "worker-index=0";
    struct mst_draft *workers = mst_plan_add(p, lws->worker, &id, lws->size - 1);
    workers->set.first_index = 1;
    workers->set.pod_labels = MST_STATEFUL_LABELS "," MST_LWS_PREFIX "worker-index={index}";
    if (lws->leader_first)
        mst_plan_after(p, workers, first, 1);
    for (uint32_t i = first; i < p->drafts.n; i++) {
        struct mst_draft *draft = p->drafts.v[i];
        mst_plan_role(p, draft, number);
        for (size_t k = 0; k < MST_COUNT(leader_worker_labels); k++)
            mst_plan_label(p, draft, leader_worker_labels[k], vars);
        place_exclusively(p, draft, &(struct exclusive){ lws->topology, GROUP_KEY, id.uid, false });
        draft->set.identity = MST_PODS_ORDINAL;
        draft->set.claims = lws->claims;
        draft->set.restart_first = first;
        /* The leader pod owns the workers' StatefulSet, so its loss always ends the group. */
        draft->set.restart_count = lws->restart_group || draft == leader ? 2 : 0;
    }
    mst_plan_gang(p, (struct mst_gang){ .name = id.name, .first = first + lws->leader_first });
}

void mst_plan_leader_worker_set(struct mst_planner *p)
{
    const struct mst_value *t = mst_plan_require(p, p->spec, "leaderWorkerTemplate", MST_OBJECT);
    const uint32_t replicas = mst_plan_count(p, p->spec, "replicas", 1);
    struct leader_worker lws = {
        .leaders = mst_plan_child(p, "apps/v1", "StatefulSet", p->self.name),
        .topology = mst_plan_annotation(p->plan->source, MST_LWS_PREFIX "exclusive-topology"),
    };
    lws.revision = mst_plan_revision(p, t);
    lws.worker = mst_plan_require(p, t, "workerTemplate", MST_OBJECT);
    lws.leader = mst_plan_get(p, t, "leaderTemplate", MST_OBJECT);
    lws.claims = mst_plan_claims(p, t);
    lws.size = mst_plan_count(p, t, "size", 1);
    lws.leader_first = mst_plan_either(p, p->spec, "startupPolicy", "LeaderCreated", "LeaderReady");
    lws.restart_group = !mst_word_in(mst_plan_text(p, t, "restartPolicy"), "None Default");
    if (!lws.leader)
        lws.leader = lws.worker;
    if (!lws.size)
        mst_plan_fail(p, t, "size", MST_STR("Invalid value: 0: must be at least 1"));
    if (mst_value_at(t, "subGroupPolicy"))
        mst_diag_add(p->api->diags, MST_DIAG_WARNING, t, "subGroupPolicy is not simulated");
    (void)mst_plan_within_limit(p, p->spec, (uint64_t)replicas * lws.size);
    for (uint32_t i = 0; i < replicas && !p->failed; i++)
        add_leader_and_workers(p, &lws, i);
}
