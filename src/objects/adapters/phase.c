/*
 * phase.c - the phase and the pod counts in the status of a Volcano PodGroup.
 *
 * Only a profile named volcano writes it, and never writes Pending. Inqueue needs room in the queue
 * but not in the cluster, because an autoscaler adds none for pods that do not exist. Running means
 * that minMember pods are bound or have succeeded, Unknown that a required member of a running
 * group is unschedulable, and Completed that all have finished. The CRD has no /status, so the
 * patch goes to the object.
 *
 * Invariants: the phase stays Pending, in which Volcano's Job controller and the Training Operator
 *             create no pods, only while the group awaits admission (admission.h).
 *             It leaves Running only after SETTLE_NS, because Unknown can
 *             restart a job, and because the watches of finished pods lag behind the main one.
 */
#include "adapters/store_internal.h"

#define SETTLE_NS (10 * MST_NS_PER_S)
#define COUNTS_PERIOD_NS (10 * MST_NS_PER_S)

const char *mst_phase_name(mst_gang_phase phase)
{
    static const char *const names[] = { "Pending", "Inqueue", "Running", "Unknown", "Completed" };
    return names[phase];
}

void mst_phase_observe(const struct mst_adapters *a, struct mst_foreign_gang *gang,
                       const struct mst_foreign_group *group, bool same)
{
    mst_gang_phase phase = MST_PHASE_COMPLETED;
    while (phase != MST_PHASE_PENDING && !mst_str_is(group->phase, mst_phase_name(phase)))
        phase--;
    /* An update may predate our last patch. */
    if (same && a->leading && gang->writes_phase && phase != MST_PHASE_PENDING)
        return;
    gang->phase = phase;
    gang->enqueued = phase != MST_PHASE_PENDING || (same && gang->enqueued);
    gang->counts = group->counts;
    if (!same)
        gang->unsettled_ns = gang->counts_due_ns = INT64_MAX;
}

void mst_phase_failed_pod(struct mst_adapters *a, const struct mst_object *object, bool exists)
{
    const uint32_t adapter = mst_adapter_of_scheduler(mst_str_of(mst_adapter_volcano.scheduler));
    const struct mst_meta *meta = &object->u.meta;
    if (exists && object->kind == MST_KIND_POD)
        exists = mst_str_is(mst_sym_str(a->o.syms, object->u.pod.status.phase), "Failed");
    const struct mst_str name =
        exists ? mst_meta_annotation(meta, mst_adapter_volcano.annotation) : MST_STR_NONE;
    if (!name.n && !mst_map_count(&a->failed))
        return;
    MST_AUTO(mst_buf) key = { 0 };
    uint64_t old;
    mst_buf_printf(&key, "%d/%s/%.*s", (int)object->kind,
                   mst_sym_str(a->o.syms, meta->namespace_).p, MST_ARG(meta->name));
    if (mst_map_get(&a->failed, mst_buf_span(&key), &old)) {
        struct mst_foreign_gang *gang = (struct mst_foreign_gang *)(uintptr_t)old;
        gang->failed--;
        mst_gang_touch(a, gang);
        mst_map_delete(&a->failed, mst_buf_span(&key));
    }
    if (!name.n)
        return;
    struct mst_foreign_gang *gang = mst_gang_of(a, adapter, meta->namespace_, name);
    gang->failed++;
    mst_gang_touch(a, gang);
    mst_map_set(&a->failed, mst_buf_span(&key), (uintptr_t)gang);
}

struct tally {
    struct mst_pod_counts counts;
    uint32_t unfinished, bound, unschedulable;
};

static struct tally count_members(const struct mst_foreign_gang *gang)
{
    struct tally t = { .counts.failed = gang->failed };
    for (uint32_t i = 0; i < gang->members.n; i++) {
        const struct mst_gang_member *m = gang->members.v[i];
        t.counts.succeeded += m->succeeded;
        t.unfinished += !m->succeeded;
        if (m->succeeded || m->deleting || m->lost)
            continue;
        t.counts.running += m->running;
        t.bound += m->bound;
        t.unschedulable += m->unschedulable;
    }
    return t;
}

static mst_gang_phase phase_for(const struct tally *t, int64_t min, mst_gang_phase now)
{
    if (!t->unfinished)
        return now == MST_PHASE_COMPLETED || t->counts.succeeded + t->counts.failed >= min
                   ? MST_PHASE_COMPLETED
                   : MST_PHASE_INQUEUE;
    if (t->bound + t->counts.succeeded >= min)
        return MST_PHASE_RUNNING;
    /* While a gang is first bound, its last members still have the condition of an old attempt. */
    if (!t->bound || (now != MST_PHASE_RUNNING && now != MST_PHASE_UNKNOWN))
        return MST_PHASE_INQUEUE;
    return t->unschedulable ? MST_PHASE_UNKNOWN : now;
}

void mst_adapters_successes_stale(struct mst_adapters *a, bool stale, int64_t now_ns)
{
    a->successes_known_ns = stale ? INT64_MAX : now_ns;
}

static void update_phase(const struct mst_adapters *a, struct mst_foreign_gang *gang,
                         struct mst_layout *l, mst_gang_phase phase)
{
    const bool leaves = gang->phase == MST_PHASE_RUNNING && phase != MST_PHASE_RUNNING;
    gang->unsettled_ns = leaves ? MST_MIN(gang->unsettled_ns, l->now_ns) : INT64_MAX;
    /* A missing member may have succeeded. Only a leader knows how current that watch is. */
    const int64_t known_ns = a->leading ? MST_MIN(a->successes_known_ns, l->now_ns) : l->now_ns;
    gang->unsettled_ns = MST_MAX(gang->unsettled_ns, known_ns);
    if (phase == gang->phase || (leaves && mst_layout_before(l, gang->unsettled_ns + SETTLE_NS)))
        return;
    gang->new_condition = gang->phase != MST_PHASE_PENDING || phase != MST_PHASE_INQUEUE;
    gang->new_phase = true;
    gang->phase = phase;
    gang->unsettled_ns = INT64_MAX;
}

/* They go out with a new phase, or else one period after they first differ. */
static void update_counts(struct mst_foreign_gang *gang, struct mst_layout *l,
                          struct mst_pod_counts counts)
{
    const bool differ = counts.running != gang->counts.running ||
                        counts.succeeded != gang->counts.succeeded ||
                        counts.failed != gang->counts.failed;
    if (differ && !gang->new_phase) {
        gang->counts_due_ns = MST_MIN(gang->counts_due_ns, l->now_ns + COUNTS_PERIOD_NS);
        if (mst_layout_before(l, gang->counts_due_ns))
            return;
    }
    gang->new_phase |= differ;
    gang->counts = counts;
    gang->counts_due_ns = INT64_MAX;
}

void mst_phase_sync(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l)
{
    if (!gang->object.n || !mst_adapter_list[gang->adapter]->has_phase)
        return;
    if (!(a->o.replaced >> gang->adapter & 1)) {
        if (gang->phase == MST_PHASE_PENDING && !l->newest)
            MST_NOTE(l, MST_NOTE_PHASE_PENDING);
        return;
    }
    gang->writes_phase = !mst_layout_before(l, a->yields_until_ns[gang->adapter]);
    gang->new_phase &= gang->writes_phase;
    if (!gang->writes_phase)
        return;
    const struct tally t = count_members(gang);
    const int64_t declared = mst_layout_count(l, l->spec, "minMember", 0);
    const int64_t min = MST_MAX(declared, (int64_t)1);
    gang->enqueued |= !a->requires_admission || t.bound || t.counts.succeeded || t.counts.failed;
    if (gang->enqueued)
        update_phase(a, gang, l, phase_for(&t, min, gang->phase));
    update_counts(gang, l, t.counts);
    gang->below_minimum = t.bound + t.counts.succeeded < min;
    l->uses_bindings |= gang->below_minimum;
    a->needs |= MST_NEED_SUCCEEDED | MST_NEED_FAILED;
}

bool mst_phase_follows(const struct mst_foreign_gang *gang, bool running, bool unschedulable)
{
    return gang->writes_phase &&
           ((running && gang->counts_due_ns == INT64_MAX) ||
            (unschedulable && gang->below_minimum && gang->phase == MST_PHASE_RUNNING));
}
