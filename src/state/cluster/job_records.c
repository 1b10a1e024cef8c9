/*
 * job_records.c - see job_records.h.
 */
#include "cluster/job_records.h"

#include "adapters/inference.h"
#include "api/launchers.h"
#include "cluster/returning.h"
#include "codec/doc.h"
#include "controllers/failure_rules.h"
#include "controllers/job_fields.h"

/* ---- records ---- */

static uint64_t hash_of(struct mst_str text)
{
    return mst_hash(text.n ? text.p : "", text.n);
}

static struct mst_job_record *open_record(struct mst_job_records *all, mst_kind kind, mst_sym ns,
                                          uint64_t name)
{
    const uint64_t key[] = { kind, ns, name };
    struct mst_job_record *r = mst_map_get_ptr(&all->by_key, MST_KEY(key));
    if (!r) {
        r = mst_calloc(1, sizeof(*r));
        memcpy(r->key, key, sizeof(key));
        mst_map_set(&all->by_key, MST_KEY(key), (uintptr_t)r);
    }
    return r;
}

static void free_record(struct mst_job_record *r)
{
    mst_vec_done(&r->pods);
    mst_vec_done(&r->templates);
    mst_free(r);
}

static void drop_if_unused(struct mst_job_records *all, struct mst_job_record *r)
{
    if (r->exists || r->pods.n || r->members)
        return;
    mst_map_delete(&all->by_key, MST_KEY(r->key));
    free_record(r);
}

void mst_job_records_done(struct mst_job_records *all)
{
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&all->by_key, &at, &e);)
        free_record((struct mst_job_record *)(uintptr_t)e->value);
    mst_map_done(&all->by_key);
    mst_vec_done(&all->pods);
    mst_group_log_done(&all->changed);
}

/* ---- terms ---- */

static void read_rules(const struct mst_value *rules, struct mst_job_terms *terms)
{
    if (!rules || rules->type != MST_ARRAY)
        return;
    MST_EACH_ELEMENT (rule, rules) {
        const struct mst_str action = mst_value_text(rule, "action");
        if (mst_rule_matches_disruption(rule)) {
            terms->ignores = mst_str_is(action, "Ignore");
            terms->asks_to_count = !terms->ignores;
            return;
        }
        terms->ends_by_code |= mst_str_has_prefix(action, "Fail");
    }
}

/* `job` is a Job, or the template of one. */
static struct mst_job_terms read_terms(const struct mst_value *job, bool active)
{
    const struct mst_str manager = mst_value_text(job, "spec.managedBy");
    const int64_t pods = mst_value_int_at(job, "spec.parallelism", 1);
    const int64_t per_index = mst_value_int_at(job, "spec.backoffLimitPerIndex", -1);
    const int64_t limit = mst_value_int_at(job, "spec.backoffLimit",
                                           per_index < 0 ? MST_JOB_BACKOFF_LIMIT : INT32_MAX);
    const __int128 left =
        per_index ? (__int128)limit - mst_value_int_at(job, "status.failed", 0) : 0;
    const __int128 slack = left - MST_MAX(pods, (int64_t)1) + 1;
    struct mst_job_terms terms = {
        .known = true,
        .active = active,
        .delegated = manager.n && !mst_str_is(manager, "kubernetes.io/job-controller"),
        .once = pods <= 1 && mst_value_int_at(job, "spec.completions", 1) <= 1 &&
                (!limit || !per_index),
        .slack = (int8_t)((slack > 0) - (slack < 0)),
    };
    read_rules(mst_value_at(job, "spec.podFailurePolicy.rules"), &terms);
    return terms;
}

static void read_job_set(struct mst_job_record *r, const struct mst_value *set, bool active)
{
    const struct mst_value *jobs = mst_value_at(set, "spec.replicatedJobs");
    r->has_restart = mst_value_int_at(set, "spec.failurePolicy.maxRestarts", 0) >
                     mst_value_int_at(set, "status.restartsCountTowardsMax",
                                      mst_value_int_at(set, "status.restarts", 0));
    if (!jobs || jobs->type != MST_ARRAY)
        return;
    MST_EACH_ELEMENT (job, jobs) {
        const struct mst_job_template template = {
            hash_of(mst_value_text(job, "name")),
            read_terms(mst_value_at(job, "template"), active),
        };
        mst_vec_push(&r->templates, template);
    }
}

static void read_mpi_job(struct mst_job_record *r, const struct mst_value *job, bool active)
{
    const bool retries = mst_value_int_at(job, "spec.runPolicy.backoffLimit", 1) > 0;
    const struct mst_job_template launcher = {
        hash_of(MST_STR("launcher")),
        { .known = true, .active = active, .once = !retries, .slack = (int8_t)retries },
    };
    mst_vec_push(&r->templates, launcher);
}

static bool makes_jobs(mst_kind kind)
{
    return kind == MST_KIND_JOB_SET || kind == MST_KIND_MPI_JOB;
}

void mst_job_records_object(struct mst_cluster *cluster, const struct mst_object *object,
                            bool exists)
{
    if (object->kind != MST_KIND_JOB && !makes_jobs(object->kind))
        return;
    struct mst_job_record *r = open_record(cluster->job_records, object->kind,
                                           object->u.meta.namespace_, hash_of(object->u.meta.name));
    const bool active = exists && mst_workload_replicas(object);
    r->exists = exists;
    r->terms = (struct mst_job_terms){ 0 };
    r->templates.n = 0;
    r->has_restart = false;
    if (!exists)
        drop_if_unused(cluster->job_records, r);
    else if (object->kind == MST_KIND_JOB)
        r->terms = read_terms(object->source, active);
    else if (object->kind == MST_KIND_JOB_SET)
        read_job_set(r, object->source, active);
    else
        read_mpi_job(r, object->source, active);
}

/* The simulator makes no objects for the Jobs of a JobSet or MPIJob. */
struct mst_job_terms mst_job_terms_of(const struct mst_job_pod *pod)
{
    if (pod->job->exists || !pod->set)
        return pod->job->terms;
    MST_EACH_ITEM (template, pod->set->templates)
        if (template->role == pod->template_role)
            return template->terms;
    return (struct mst_job_terms){ 0 };
}

/* ---- pods ---- */

static mst_job_pod_role role_of(const struct mst_pod_row *p)
{
    if (!p->deleting && !p->assigned)
        return MST_JOB_POD_PENDING;
    if (!p->deleting)
        return p->evictions ? MST_JOB_POD_OTHER : MST_JOB_POD_RUNNING;
    return p->assigned && !p->overdue && mst_str_is(p->disruption.status, "True") &&
                   mst_reason_returns(p->disruption.reason)
               ? MST_JOB_POD_LEAVING
               : MST_JOB_POD_OTHER;
}

/* The two answers of mst_awaits_predecessors: for a gang, and for other pods. */
static uint32_t waits_of(const struct mst_job_record *job)
{
    return mst_job_awaits(job, true) + 2u * mst_job_awaits(job, false);
}

static void set_role(struct mst_job_records *all, uint32_t row, mst_job_pod_role role)
{
    struct mst_job_pod *pod = &all->pods.v[row];
    struct mst_job_record *job = pod->job;
    if (pod->role == role)
        return;
    const uint32_t before = waits_of(job);
    mst_assert(job->counts[pod->role] > 0);
    job->counts[pod->role]--;
    job->counts[role]++;
    if (pod->set) {
        pod->set->counts[pod->role]--;
        pod->set->counts[role]++;
    }
    pod->role = (uint8_t)role;
    if (waits_of(job) != before) {
        MST_EACH_ITEM (other, job->pods)
            if (all->pods.v[*other].role == MST_JOB_POD_PENDING)
                mst_group_log_add(&all->changed, *other);
    } else if (before && role == MST_JOB_POD_PENDING) {
        mst_group_log_add(&all->changed, row); /* Its gang may have passed PreEnqueue already. */
    }
}

void mst_job_records_recount(struct mst_cluster *cluster, uint32_t row)
{
    if (mst_job_pod_of(cluster, row))
        set_role(cluster->job_records, row, role_of(&cluster->pods.v[row]));
}

void mst_job_records_pod_remove(struct mst_cluster *cluster, uint32_t row)
{
    struct mst_job_records *all = cluster->job_records;
    struct mst_job_pod *pod = mst_job_pod_of(cluster, row);
    if (!pod)
        return;
    set_role(all, row, MST_JOB_POD_OTHER);
    const uint32_t last = pod->job->pods.v[--pod->job->pods.n];
    pod->job->pods.v[pod->at] = last;
    all->pods.v[last].at = pod->at;
    pod->job->counts[MST_JOB_POD_OTHER]--;
    drop_if_unused(all, pod->job);
    if (pod->set) {
        pod->set->counts[MST_JOB_POD_OTHER]--;
        pod->set->members--;
        drop_if_unused(all, pod->set);
    }
    *pod = (struct mst_job_pod){ 0 };
}

static void join(struct mst_cluster *cluster, uint32_t row, const struct mst_meta *meta)
{
    struct mst_job_records *all = cluster->job_records;
    const struct mst_pod_row *p = &cluster->pods.v[row];
    const struct mst_owner_link link = mst_owner_link_of(cluster->syms, meta);
    if (link.kind != MST_KIND_JOB && !makes_jobs(link.kind)) /* Volcano has a kind Job too. */
        return;
    while (all->pods.n <= row)
        mst_vec_push(&all->pods, (struct mst_job_pod){ 0 });
    struct mst_job_pod *pod = &all->pods.v[row];
    pod->job = open_record(all, MST_KIND_JOB, p->ns, p->runtime.job);
    pod->at = pod->job->pods.n;
    pod->launcher_retries = mst_launcher_retries(cluster->syms, meta);
    mst_vec_push(&pod->job->pods, row);
    pod->job->counts[MST_JOB_POD_OTHER]++;
    if (link.kind == MST_KIND_JOB)
        return;
    pod->set = open_record(all, link.kind, p->ns, hash_of(link.name));
    pod->template_role = hash_of(link.role);
    pod->set->members++;
    pod->set->counts[MST_JOB_POD_OTHER]++;
}

void mst_job_records_pod_set(struct mst_cluster *cluster, uint32_t row, const struct mst_pod *pod)
{
    const uint64_t job = cluster->pods.v[row].runtime.job;
    struct mst_job_pod *known = mst_job_pod_of(cluster, row);
    if (!known || known->job->key[2] != job) {
        mst_job_records_pod_remove(cluster, row);
        if (job)
            join(cluster, row, &pod->meta);
        known = mst_job_pod_of(cluster, row);
    }
    if (!known)
        return;
    known->tracked = mst_is_tracked(&pod->meta);
    if (!mst_str_int64(pod->meta.resource_version, &known->version))
        known->version = 0;
    mst_job_records_recount(cluster, row);
}

void mst_job_records_check(const struct mst_cluster *cluster)
{
    const struct mst_job_records *all = cluster->job_records;
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&all->by_key, &at, &e);) {
        const struct mst_job_record *r = (const void *)(uintptr_t)e->value;
        uint32_t counts[MST_JOB_POD_ROLES] = { 0 }, sum = 0;
        mst_assert(r->exists || r->pods.n || r->members);
        MST_EACH_ITEM (row, r->pods) {
            mst_assert(cluster->pods.v[*row].live && all->pods.v[*row].job == r);
            counts[role_of(&cluster->pods.v[*row])]++;
        }
        for (uint32_t role = 0; role < MST_JOB_POD_ROLES; role++) {
            mst_assert(r->members || counts[role] == r->counts[role]);
            sum += r->counts[role];
        }
        mst_assert(sum == r->pods.n + r->members);
    }
}
