/*
 * quorum.c - the minimums that the engine is given when a gang has too few unfinished members.
 *
 * Succeeded members make up the difference first. If a running gang is still short after a grace
 * period, the missing members are taken to be gone and the pending ones need not wait for them.
 *
 * kube-scheduler counts terminating members but not succeeded ones. A worker that failed after its
 * siblings had succeeded would then wait for ever, and a restarted gang would start in pieces.
 * Unless the group object has an owner, only successes under the newest member's owner count, or a
 * CronJob's last run would cancel the next run's gang.
 */
#include "adapters/store_internal.h"

#define GRACE_NS (10 * MST_NS_PER_S)

/* In a tree, members without a leaf get one that needs none of them. */
static void adopt_strays(struct mst_layout *l)
{
    uint32_t leaf = 0;
    for (uint32_t i = 0; i < l->member_count && l->parts.v[0].composite; i++) {
        if (!l->parts.v[l->members[i]->part].composite)
            continue;
        if (!leaf) {
            leaf = mst_layout_add(l, 0, MST_STR("+optional"), 0);
            l->parts.v[0].min += l->parts.v[0].min != MST_ALL_CHILDREN;
        }
        l->members[i]->part = leaf;
    }
}

struct totals {
    uint32_t bound, pending, initializers;
    const struct mst_gang_member *newest_success; /* that counts and is no initializer */
};

static struct totals count_members(const struct mst_foreign_gang *gang, struct mst_layout *l)
{
    struct totals totals = { 0 };
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        struct mst_gang_part *part = &l->parts.v[m->part];
        if (m->succeeded) { /* not those of an earlier run under the same name */
            const bool counts =
                l->newest && (gang->has_owner || m->initializer || m->owner == l->newest->owner);
            const struct mst_gang_member *newest = totals.newest_success;
            if (counts && !m->initializer &&
                (!newest || m->meta.created.unix_s > newest->meta.created.unix_s))
                totals.newest_success = m;
            part->succeeded += counts;
            part->initializers += m->initializer;
            totals.initializers += m->initializer;
        } else if (mst_gang_owning(m) == gang && !m->detached) {
            part->pods++;
            if (!mst_gang_member_counts(m))
                continue;
            part->present++;
            part->bound += m->bound;
            *(m->bound ? &totals.bound : &totals.pending) += 1;
        }
    }
    for (uint32_t i = 0; i < l->expected.n; i++) {
        const struct mst_expected_pods *e = &l->expected.v[i];
        struct mst_gang_part *part = &l->parts.v[e->part];
        part->pods += gang->owner ? e->count : 0;
        /* A Job that waits for room for its placeholders is not short, and keeps its minimum. */
        *(l->of_jobs ? &part->present : &part->placeholders) += e->count;
    }
    return totals;
}

/* Leaves the successes out while the next wave of an idle gang may still be arriving. */
static void await_wave(struct mst_layout *l, const struct totals *totals)
{
    if (totals->bound || !totals->pending || !totals->newest_success)
        return;
    const int64_t end_ns =
        mst_wave_pause_end_ns(l->newest->meta.created.unix_s,
                              totals->newest_success->meta.created.unix_s, l->now_ns);
    if (!end_ns || !mst_layout_before(l, end_ns))
        return;
    for (uint32_t i = 0; i < l->parts.n; i++)
        l->parts.v[i].succeeded = l->parts.v[i].initializers;
}

/* Children first. Returns whether the root has enough members. */
static bool count_parts(struct mst_layout *l)
{
    for (uint32_t i = l->parts.n; i-- > 0;) {
        struct mst_gang_part *p = &l->parts.v[i], *parent = &l->parts.v[p->parent];
        if (p->min == MST_ALL_CHILDREN)
            p->min = p->children;
        p->succeeded = MST_MAX(p->succeeded, p->finished);
        p->surplus |= p->bound > p->min;
        l->uses_bindings |= p->present > p->min;
        p->progress = (struct mst_gang_progress){
            .required = p->min - MST_MIN(p->min, (int64_t)p->initializers),
            .present = p->present,
            .started = p->bound > 0,
            .completing = p->present + p->initializers < p->min && p->succeeded > p->initializers,
        };
        l->progress.completing |= p->progress.completing;
        /* The engine counts a placeholder as a pending member, which no success makes up for. */
        p->min = mst_minimum_left(p->min, p->present + p->placeholders, p->succeeded);
        if (!i)
            break;
        parent->children++;
        parent->pods += p->pods;
        parent->present += p->present >= p->min;
        parent->bound += p->bound >= p->min;
        parent->surplus |= p->surplus;
    }
    return l->parts.v[0].present >= l->parts.v[0].min;
}

/* A branch that its parent needs has no health of its own: the parent's covers it. */
static void keep_progress_of_spares(struct mst_layout *l)
{
    for (uint32_t i = 1; i < l->parts.n; i++) {
        struct mst_gang_part *p = &l->parts.v[i];
        if (l->parts.v[p->parent].min >= l->parts.v[p->parent].children)
            p->progress = (struct mst_gang_progress){ 0 };
    }
}

/* An empty group that needs nothing is satisfied already. */
static void drop_empty_parts(struct mst_layout *l)
{
    for (uint32_t i = 1; i < l->parts.n; i++) {
        struct mst_gang_part *p = &l->parts.v[i], *parent = &l->parts.v[p->parent];
        p->dropped = parent->dropped || (!p->pods && p->present >= p->min);
        parent->min -= p->dropped && parent->min > 0;
    }
}

void mst_gang_quorum(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l)
{
    adopt_strays(l);
    const struct totals totals = count_members(gang, l);
    await_wave(l, &totals);
    const struct mst_gang_part *root = &l->parts.v[0];
    const int64_t declared = root->min - totals.initializers;
    const bool enough = count_parts(l), is_short = !enough && totals.pending;
    keep_progress_of_spares(l);
    gang->initializers = l->newest ? MST_MAX(gang->initializers, totals.initializers) : 0;
    l->progress.completing |= !enough && totals.initializers < gang->initializers;
    l->progress.required = root->composite ? root->min : declared;
    l->progress.present = root->present;
    l->progress.started = totals.bound > 0;
    gang->short_since_ns = is_short ? MST_MIN(gang->short_since_ns, l->now_ns) : INT64_MAX;
    l->uses_bindings |= is_short;
    if (is_short && !mst_layout_before(l, gang->short_since_ns + GRACE_NS)) {
        a->needs |= MST_NEED_SUCCEEDED;
        if (!l->awaits_master)
            l->progress.waived = totals.bound || (gang->owner && mst_owner_gives_up(a, gang, l));
        for (uint32_t i = 0; i < l->parts.n && l->progress.waived; i++) {
            struct mst_gang_part *p = &l->parts.v[i];
            p->progress.waived = p->present < p->min;
            if (p->progress.waived)
                p->min = 0;
        }
    }
    if (totals.pending && !totals.bound)
        mst_gang_hint(l, is_short && !l->expected.n);
    drop_empty_parts(l);
}
