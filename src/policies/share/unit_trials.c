/*
 * unit_trials.c - which units fit into an amount; see units.h.
 */
#include "share/units.h"

static inline void try_unit(struct mst_share_unit *units, uint32_t unit, const int64_t *amounts,
                            int64_t *left, uint32_t counters)
{
    struct mst_share_unit *u = &units[unit];
    bool fits = u->needs == MST_NO_UNIT || units[u->needs].fits;
    for (uint32_t k = 0; k < counters; k++)
        fits &= amounts[k] <= left[k];
    u->fits = fits;
    if (!fits)
        return;
    for (uint32_t k = 0; k < counters; k++)
        left[k] -= amounts[k];
}

static void try_job_unit(const struct mst_unit_source *s, const struct mst_unit_trial *trial,
                         uint32_t unit, int64_t *left)
{
    const struct mst_balance *of = s->ledger->accounts[s->leaf].of;
    const bool pays = trial->job->units.v[unit].waits && trial->beside_saving;
    int64_t kept[MST_COUNTERS_MAX];
    for (uint32_t k = 0; k < s->shared_count; k++) {
        kept[k] = pays ? MST_MIN(of[s->shared[k]].saving, left[k]) : 0;
        left[k] -= kept[k];
    }
    try_unit(trial->job->units.v, unit, mst_unit_amounts(s, trial->job, unit), left,
             s->shared_count);
    for (uint32_t k = 0; k < s->shared_count; k++)
        left[k] += kept[k];
}

static bool is_left_out(const struct mst_unit_trial *trial, const struct mst_share_unit *u)
{
    const struct mst_unit_list *job = trial->job;
    if (trial->without_holds && u->is_hold)
        return true;
    return job && job->units.n && u->job.kind == job->units.v[0].job.kind &&
           u->job.row == job->units.v[0].job.row;
}

static void fit_first(const struct mst_unit_source *s, const struct mst_unit_trial *trial,
                      int64_t *left)
{
    for (uint32_t i = 0; i < trial->leaf->units.n; i++) {
        struct mst_share_unit *u = &trial->leaf->units.v[i];
        u->fits = mst_unit_covered(u, trial->first) && !is_left_out(trial, u);
        for (uint32_t k = 0; u->fits && k < s->shared_count; k++)
            left[k] -= MST_MIN(left[k], mst_unit_amounts(s, trial->leaf, i)[k]);
    }
}

static void begin_trial(const struct mst_unit_source *s, const struct mst_unit_trial *trial,
                        int64_t *left)
{
    const struct mst_balance *of = s->ledger->accounts[s->leaf].of;
    for (uint32_t k = 0; k < s->shared_count; k++)
        left[k] = MST_MAX(trial->bounds[k] - mst_cover_taken(&of[s->shared[k]]), (int64_t)0);
}

/* Tries the leaf's units at the places [from, to) of its order. */
static inline void try_places(const struct mst_unit_trial *trial, uint32_t from, uint32_t to,
                              int64_t *left, uint32_t counters)
{
    const struct mst_unit_list leaf = *trial->leaf;
    const bool tries_all = !trial->job && !trial->without_holds && !trial->first;
    for (uint32_t i = from; i < to; i++) {
        const uint32_t unit = leaf.order.v[i];
        const struct mst_share_unit *u = &leaf.units.v[unit];
        if (tries_all ||
            !(is_left_out(trial, u) || (trial->first && mst_unit_covered(u, trial->first))))
            try_unit(leaf.units.v, unit, leaf.amounts.v + (size_t)unit * counters, left, counters);
    }
}

/* Most sites share only their GPUs, and a constant rids the loop of its inner ones. */
static void try_leaf(const struct mst_unit_source *s, const struct mst_unit_trial *trial,
                     uint32_t from, uint32_t to, int64_t *left)
{
    if (s->shared_count == 1)
        try_places(trial, from, to, left, 1);
    else
        try_places(trial, from, to, left, s->shared_count);
}

void mst_units_try(const struct mst_unit_source *source, const struct mst_unit_trial *trial)
{
    struct mst_unit_list *leaf = trial->leaf, *job = trial->job;
    const uint32_t own_count = job ? job->order.n : 0;
    uint32_t tried = 0;
    int64_t left[MST_COUNTERS_MAX];
    begin_trial(source, trial, left);
    if (trial->first)
        fit_first(source, trial, left);
    for (uint32_t own = 0; own < own_count; own++) {
        struct mst_share_unit *v = &job->units.v[job->order.v[own]];
        const uint32_t place = mst_unit_place(source->cluster, leaf, v, tried, leaf->order.n);
        try_leaf(source, trial, tried, place, left);
        tried = place;
        if (v->waits && trial->claims && !v->claims) {
            v->fits = false;
            continue;
        }
        if (!own && trial->ret_left)
            memcpy(trial->ret_left, left, source->shared_count * sizeof(*left));
        try_job_unit(source, trial, job->order.v[own], left);
    }
    if (trial->whole)
        try_leaf(source, trial, tried, leaf->order.n, left);
}

/* Returns whether the job's units follow each other, at a place that only their rank decides. */
static bool is_one_run(const struct mst_unit_list *job)
{
    bool one = job->units.n > 0;
    for (uint32_t i = 0; one && i < job->units.n; i++) {
        const struct mst_share_unit *u = &job->units.v[i];
        one = u->start_ns == MST_START_PENDING && u->needs == MST_NO_UNIT && !u->expired_ns &&
              u->priority == job->units.v->priority &&
              u->non_preemptible == job->units.v->non_preemptible;
    }
    return one;
}

void mst_units_try_job(const struct mst_unit_source *source, const struct mst_unit_trial *trial,
                       mst_bound bound)
{
    struct mst_unit_list *leaf = trial->leaf, *job = trial->job;
    const uint32_t width = source->shared_count + 1;
    if (!is_one_run(job)) {
        mst_units_try(source, trial);
        return;
    }
    const int64_t key =
        ((int64_t)job->units.v->priority * 2 + job->units.v->non_preemptible) * 256 + bound;
    uint32_t at = 0;
    while (at < leaf->left.n && leaf->left.v[at] != key)
        at += width;
    struct mst_unit_trial full = *trial;
    int64_t left[MST_COUNTERS_MAX];
    full.ret_left = left;
    if (at == leaf->left.n) {
        mst_units_try(source, &full);
        for (uint32_t k = 0; k < width; k++)
            mst_vec_push(&leaf->left, k ? left[k - 1] : key);
    }
    const size_t size = source->shared_count * sizeof(*left);
    mst_assert_slow((mst_units_try(source, &full), !memcmp(left, leaf->left.v + at + 1, size)));
    memcpy(left, leaf->left.v + at + 1, size);
    for (uint32_t i = 0; i < job->order.n; i++)
        try_job_unit(source, trial, job->order.v[i], left);
}

bool mst_units_try_job_last(const struct mst_unit_source *source,
                            const struct mst_unit_trial *trial,
                            const struct mst_unit_totals *totals)
{
    struct mst_unit_list *job = trial->job;
    if (trial->first || !is_one_run(job) || job->units.v->non_preemptible ||
        job->units.v->priority > totals->ahead_of)
        return false;
    int64_t left[MST_COUNTERS_MAX];
    bool all_fit = true;
    begin_trial(source, trial, left);
    for (uint32_t k = 0; k < source->shared_count; k++) {
        all_fit &= totals->sum[k] <= left[k];
        left[k] -= totals->sum[k];
    }
    if (all_fit) {
        for (uint32_t i = 0; i < job->order.n; i++)
            try_job_unit(source, trial, job->order.v[i], left);
        return true;
    }
    /* Some unit ahead has not fitted, and so neither does one that is as large as any. */
    for (uint32_t i = 0; i < job->units.n; i++) {
        job->units.v[i].fits = false;
        for (uint32_t k = 0; k < source->shared_count; k++)
            if (mst_unit_amounts(source, job, i)[k] < totals->largest[k])
                return false;
    }
    return true;
}
