/*
 * undeclared.c - see undeclared.h.
 */
#include "adapters/undeclared.h"

#include "adapters/owners_internal.h"
#include "adapters/ranks.h"

/* It leaves the key in a->key. */
static struct mst_undeclared *find(struct mst_adapters *a, mst_kind kind, mst_sym ns,
                                   struct mst_str name)
{
    const uint32_t head[] = { kind, ns };
    uint64_t found = 0;
    mst_buf_set(&a->key, (struct mst_str){ (const char *)head, sizeof(head) });
    mst_buf_str(&a->key, name);
    (void)mst_map_get(&a->undeclared, mst_buf_span(&a->key), &found);
    return (struct mst_undeclared *)(uintptr_t)found;
}

static int64_t minimum_of(const struct mst_value *job, const struct mst_inference *in)
{
    if (!in->wanted)
        return mst_inference_largest(in);
    const struct mst_value *workers = mst_value_at(job, "spec.pytorchReplicaSpecs.Worker.replicas");
    int64_t n;
    return in->min == 1 && !in->masters && workers && mst_value_int(workers, &n) &&
                   !mst_value_at(job, "spec.runPolicy.schedulingPolicy.minAvailable")
               ? n
               : 0;
}

bool mst_workload_is_array(const struct mst_value *manifest)
{
    const struct mst_value *roles = mst_value_at(manifest, "spec.replicatedJobs");
    if (!roles || roles->type != MST_ARRAY || !roles->n)
        return mst_job_has_waves(manifest);
    MST_EACH_ELEMENT (role, roles)
        if (!mst_job_has_waves(mst_value_at(role, "template")))
            return false;
    return true;
}

void mst_undeclared_set(struct mst_adapters *a, const struct mst_object *object,
                        const struct mst_inference *in)
{
    const struct mst_meta *meta = &object->u.meta;
    const struct mst_str outer = meta->owners.n ? meta->owners.v->kind : MST_STR("");
    const bool open = in && !in->declined && !in->obstacle.n && !mst_str_is(outer, "RayService") &&
                      (in->wanted || !mst_workload_is_array(object->source));
    const bool foreign = open && mst_scheduler_groups_pods(in->scheduler);
    const int64_t own = open ? minimum_of(object->source, in) : 0;
    const int64_t min = foreign && !own ? mst_inference_largest(in) : own;
    struct mst_undeclared *job = find(a, object->kind, meta->namespace_, meta->name);
    if (min < 2) {
        if (job)
            mst_map_delete(&a->undeclared, mst_buf_span(&a->key));
        mst_free(job);
        return;
    }
    if (!job) {
        job = mst_calloc(1, sizeof(*job));
        mst_map_set(&a->undeclared, mst_buf_span(&a->key), (uintptr_t)job);
    }
    const uint64_t uid_hash = mst_hash_text(meta->uid);
    if (job->uid_hash != uid_hash)
        *job = (struct mst_undeclared){ .uid_hash = uid_hash };
    job->min = min;
    job->foreign = foreign;
    job->inferred = !own;
    job->place = in->wanted && own              ? NULL
                 : mst_str_is(outer, "CronJob") ? "CronJob's spec.jobTemplate."
                 : mst_str_is(outer, "RayJob")  ? "RayJob's "
                                                : "";
}

struct mst_undeclared *mst_undeclared_of(struct mst_adapters *a, uint32_t id)
{
    if (!a || !mst_map_count(&a->undeclared) || !mst_adapters_has_pod(a, id))
        return NULL;
    const struct mst_gang_member *m = a->pods.v[id];
    const struct mst_foreign_gang *gang = mst_gang_owning(m);
    /* With a minimum of one, an elastic job starts in part although it has a group. */
    const bool is_elastic = gang->state == MST_GANG_ACTIVE && gang->owner && gang->owner->elastic &&
                            gang->owner->min == 1;
    if (gang->state != MST_GANG_IDLE && !is_elastic)
        return NULL;
    struct mst_undeclared *job = find(a, m->workload.kind, gang->ns, m->workload.name);
    return job && (gang->owner ? !job->inferred : job->foreign) ? job : NULL;
}

bool mst_undeclared_next(struct mst_adapters *a, uint32_t id, uint32_t *at, uint32_t *ret_id)
{
    const struct mst_foreign_gang *gang = mst_gang_owning(a->pods.v[id]);
    if (!gang->owner)
        return mst_owner_next_outsider(a, id, at, ret_id);
    while (*at < gang->members.n) {
        const struct mst_gang_member *m = gang->members.v[(*at)++];
        *ret_id = m->id;
        if (!m->succeeded && !m->deleting)
            return true;
    }
    return false;
}

struct mst_str mst_undeclared_text(struct mst_adapters *a, uint32_t id, struct mst_arena *arena)
{
    const struct mst_gang_member *m = a->pods.v[id];
    const struct mst_undeclared *job = mst_undeclared_of(a, id);
    const struct mst_inference in = { .scheduler = mst_sym_str(a->o.syms, m->scheduler),
                                      .min = job->min };
    const char *kind =
        job->place && strstr(job->place, "CronJob") ? "CronJob" : mst_kind_name(m->workload.kind);
    const struct mst_str line =
        !mst_gang_owning(m)->owner ? mst_foreign_gang_advice(kind, &in, arena)
        : job->place
            ? mst_arena_printf(arena,
                               "add to its %smetadata.annotations: " MST_ANN_GANG ": \"true\"",
                               job->place)
            : mst_arena_printf(arena,
                               "add to its spec.runPolicy.schedulingPolicy: minAvailable: %lld",
                               (long long)job->min);
    return mst_arena_printf(arena,
                            "%s %s/%.*s is not a gang, so it starts in part; if its pods need each "
                            "other, %s",
                            mst_kind_name(m->workload.kind),
                            mst_sym_str(a->o.syms, m->meta.namespace_).p, MST_ARG(m->workload.name),
                            line.p);
}

void mst_undeclared_done(struct mst_adapters *a)
{
    const struct mst_map_entry *e;
    for (uint32_t i = 0; mst_map_next(&a->undeclared, &i, &e);)
        mst_free((void *)(uintptr_t)e->value);
    mst_map_done(&a->undeclared);
}
