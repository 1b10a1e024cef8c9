/*
 * job_records.c - see job_records.h.
 */
#include "cluster/job_records.h"

#include "adapters/followers.h"
#include "adapters/inference.h"
#include "api/launchers.h"
#include "cluster/returning.h"
#include "codec/doc.h"
#include "controllers/failure_rules.h"
#include "controllers/job_fields.h"
#include "controllers/plan.h"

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

static struct mst_job_record *find_job(const struct mst_job_records *all, mst_sym ns, uint64_t name)
{
    const uint64_t key[] = { MST_KIND_JOB, ns, name };
    return mst_map_get_ptr(&all->by_key, MST_KEY(key));
}

static void free_record(struct mst_job_record *r)
{
    mst_vec_done(&r->pods);
    mst_map_done(&r->by_index);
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

static void read_job(struct mst_job_records *all, struct mst_job_record *r,
                     const struct mst_object *job, bool active)
{
    const uint64_t uid = hash_of(job->u.meta.uid);
    const int64_t pods = mst_value_int_at(job->source, "spec.parallelism", -1);
    r->terms = read_terms(job->source, active);
    /* The API server sets `completions` if both fields are absent. */
    r->terms.open_ended = pods >= 0 && mst_value_int_at(job->source, "spec.completions", -1) < 0;
    r->has_success &= r->uid == uid;
    r->has_success |= mst_value_int_at(job->source, "status.succeeded", 0) > 0;
    r->uid = uid;
    all->needs_successes |= r->terms.open_ended && r->counts[MST_JOB_POD_RUNNING] > 1;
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
    r->has_success &= exists;
    if (!exists)
        drop_if_unused(cluster->job_records, r);
    else if (object->kind == MST_KIND_JOB)
        read_job(cluster->job_records, r, object, active);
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

/* ---- successes ---- */

void mst_job_records_success(struct mst_cluster *cluster, mst_sym ns, uint64_t job)
{
    struct mst_job_record *r = find_job(cluster->job_records, ns, job);
    if (r)
        r->has_success = true;
}

void mst_job_records_pod_finished(struct mst_cluster *cluster, const struct mst_pod *pod)
{
    const struct mst_owner *owner = mst_controlling_owner(&pod->meta);
    /* The controller also drops the finalizer of the pods that it deletes, as in a suspension. */
    const bool uncounted =
        mst_is_untracked_victim(pod) || (pod->meta.deleted.set && !mst_is_tracked(&pod->meta));
    if (!owner || uncounted ||
        !mst_str_is(mst_sym_str(cluster->syms, pod->status.phase), "Succeeded"))
        return;
    struct mst_job_record *r =
        find_job(cluster->job_records, pod->meta.namespace_, hash_of(owner->name));
    if (r && r->uid == hash_of(owner->uid)) /* The pods of an earlier namesake may linger. */
        r->has_success = true;
}

/* ---- indexes ---- */

uint32_t mst_job_first_of_index(const struct mst_job_pod *pod)
{
    uint64_t row;
    mst_assert(pod->index != MST_JOB_NO_INDEX);
    return mst_map_get(&pod->job->by_index, MST_KEY(pod->index), &row) ? (uint32_t)row
                                                                       : MST_ROW_NONE;
}

static void link_index(struct mst_job_pod *pod, uint32_t row, const struct mst_meta *meta)
{
    int64_t index;
    const struct mst_str text = mst_meta_annotation(meta, MST_LABEL_JOB_INDEX);
    pod->index = MST_JOB_NO_INDEX;
    if (!text.n || !mst_str_int64(text, &index) || index < 0 || index > INT32_MAX)
        return;
    pod->index = (uint32_t)index;
    pod->same_index = mst_job_first_of_index(pod);
    mst_map_set(&pod->job->by_index, MST_KEY(pod->index), row);
}

static void unlink_index(struct mst_job_records *all, uint32_t row)
{
    const struct mst_job_pod *pod = &all->pods.v[row];
    if (pod->index == MST_JOB_NO_INDEX)
        return;
    uint32_t at = mst_job_first_of_index(pod);
    if (at != row) {
        while (all->pods.v[at].same_index != row)
            at = all->pods.v[at].same_index;
        all->pods.v[at].same_index = pod->same_index;
    } else if (pod->same_index != MST_ROW_NONE) {
        mst_map_set(&pod->job->by_index, MST_KEY(pod->index), pod->same_index);
    } else {
        mst_map_delete(&pod->job->by_index, MST_KEY(pod->index));
    }
}

static void log_successors(struct mst_job_records *all, const struct mst_job_pod *pod)
{
    if (pod->index == MST_JOB_NO_INDEX)
        return;
    for (uint32_t at = mst_job_first_of_index(pod); at != MST_ROW_NONE;
         at = all->pods.v[at].same_index)
        if (all->pods.v[at].role == MST_JOB_POD_PENDING)
            mst_group_log_add(&all->changed, at);
}

/* ---- pods ---- */

static mst_job_pod_role role_of(const struct mst_cluster *cluster, uint32_t row)
{
    const struct mst_pod_row *p = &cluster->pods.v[row];
    if (!p->deleting && !p->assigned)
        return MST_JOB_POD_PENDING;
    if (!p->deleting)
        return p->evictions ? MST_JOB_POD_OTHER : MST_JOB_POD_RUNNING;
    if (p->overdue || mst_job_pod_of(cluster, row)->abandoned)
        return MST_JOB_POD_OTHER;
    return p->assigned && mst_str_is(p->disruption.status, "True") &&
                   mst_reason_returns(p->disruption.reason)
               ? MST_JOB_POD_LEAVING
               : MST_JOB_POD_OTHER;
}

/* The two answers of mst_job_awaits: for a gang, and for other pods. */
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
    if (role == MST_JOB_POD_LEAVING || pod->role == MST_JOB_POD_LEAVING)
        log_successors(all, pod);
    pod->role = (uint8_t)role;
    all->needs_successes |= job->terms.open_ended && job->counts[MST_JOB_POD_RUNNING] > 1;
    if (waits_of(job) != before) {
        MST_EACH_ITEM (other, job->pods)
            if (all->pods.v[*other].role == MST_JOB_POD_PENDING)
                mst_group_log_add(&all->changed, *other);
    } else if (job->counts[MST_JOB_POD_LEAVING] && role == MST_JOB_POD_PENDING) {
        mst_group_log_add(&all->changed, row); /* Its gang may have passed PreEnqueue already. */
    }
}

void mst_job_records_recount(struct mst_cluster *cluster, uint32_t row)
{
    if (mst_job_pod_of(cluster, row))
        set_role(cluster->job_records, row, role_of(cluster, row));
}

void mst_job_records_requeued(struct mst_cluster *cluster, uint32_t row)
{
    const struct mst_job_pod *pod = mst_job_pod_of(cluster, row);
    if (pod && pod->job->counts[MST_JOB_POD_LEAVING])
        mst_group_log_add(&cluster->job_records->changed, row);
}

void mst_job_records_set_distant(struct mst_cluster *cluster, uint32_t row, bool distant)
{
    struct mst_job_pod *pod = mst_job_pod_of(cluster, row);
    if (pod->distant != distant)
        log_successors(cluster->job_records, pod);
    pod->distant = distant;
}

void mst_job_records_pod_remove(struct mst_cluster *cluster, uint32_t row)
{
    struct mst_job_records *all = cluster->job_records;
    struct mst_job_pod *pod = mst_job_pod_of(cluster, row);
    if (!pod)
        return;
    set_role(all, row, MST_JOB_POD_OTHER);
    unlink_index(all, row);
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
    link_index(pod, row, meta);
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
        if (known && known->role == MST_JOB_POD_PENDING) /* An orphan waits no longer. */
            mst_group_log_add(&cluster->job_records->changed, row);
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

static void check_index(const struct mst_job_records *all, uint32_t row)
{
    const struct mst_job_pod *pod = &all->pods.v[row];
    if (pod->index == MST_JOB_NO_INDEX)
        return;
    for (uint32_t at = mst_job_first_of_index(pod); at != row; at = all->pods.v[at].same_index)
        mst_assert(at != MST_ROW_NONE && all->pods.v[at].job == pod->job &&
                   all->pods.v[at].index == pod->index);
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
            counts[role_of(cluster, *row)]++;
            check_index(all, *row);
        }
        for (uint32_t role = 0; role < MST_JOB_POD_ROLES; role++) {
            mst_assert(r->members || counts[role] == r->counts[role]);
            sum += r->counts[role];
        }
        mst_assert(sum == r->pods.n + r->members);
    }
}
