/*
 * kept_units.c - see kept_units.h.
 */
#include "share/kept_units.h"

#include "share/reclaim_internal.h"
#include "share/replicas.h"

enum { NOTES_MIN = 64 };
enum { TURNOVER = 8 }; /* A pass over the list follows once one in so many units has gone. */

/* Returns the pod's index among the list's members, or MST_NO_UNIT. */
static uint32_t member_in(const struct mst_reclaim *r, const struct mst_unit_list *list,
                          uint32_t pod)
{
    const uint32_t member = pod < r->member_of.n ? r->member_of.v[pod] : MST_NO_UNIT;
    return member < list->members.n && list->members.v[member].pod == pod ? member : MST_NO_UNIT;
}

static void index_members(struct mst_reclaim *r, const struct mst_unit_list *list, uint32_t first)
{
    while (r->member_of.n < r->engine->cluster.pods.n)
        mst_vec_push(&r->member_of, MST_NO_UNIT);
    for (uint32_t m = first; m < list->members.n; m++)
        r->member_of.v[list->members.v[m].pod] = m;
}

static bool has_unit(struct mst_pod_charge charge)
{
    return charge.leaf != MST_TEAM_NONE &&
           (charge.state == MST_CHARGE_RUNNING || charge.state == MST_CHARGE_NOMINATED);
}

void mst_units_note(struct mst_share *s, uint32_t pod)
{
    struct mst_reclaim *r = s->engine->reclaim;
    const struct mst_pod_charge charge = mst_ledger_charge(&s->ledger, pod);
    if (!has_unit(charge) || r->layout != s->ledger.layout)
        return;
    struct mst_leaf_units *units = &r->leaves.v[charge.leaf];
    const struct mst_cluster *c = &s->engine->cluster;
    if (charge.state == MST_CHARGE_RUNNING && c->pods.v[pod].live)
        units->priority_floor = MST_MIN(units->priority_floor, mst_pod_victim_priority(c, pod));
    if (units->notes.n > NOTES_MIN + 2 * units->list.members.n) /* A new list costs less. */
        units->is_kept = false;
    if (units->is_kept)
        mst_vec_push(&units->notes, (struct mst_unit_note){ pod, member_in(r, &units->list, pod) });
}

void mst_units_note_tree(struct mst_share *s, uint32_t group)
{
    const struct mst_cluster *c = &s->engine->cluster;
    if (!c->groups.v[group].live)
        return;
    const uint32_t root = mst_group_root(c, group);
    MST_EACH_TREE_POD (pod, c, root)
        mst_units_note(s, pod);
}

/* A plan may lower the minimums of its job for one trial (cluster/whatif.h). */
static bool may_be_lowered(const struct mst_share *s)
{
    const struct mst_cluster *c = &s->engine->cluster;
    if (!s->trial.open || !mst_ref_is_group(s->trial.entity))
        return false;
    const uint32_t root = s->trial.entity.row;
    for (uint32_t g = root; g != MST_ROW_NONE; g = mst_tree_next(c, root, g))
        if (c->groups.v[g].min_count < c->groups.v[g].declared_min_count)
            return true;
    return false;
}

bool mst_units_are_noted(const struct mst_reclaim *r)
{
    return !r->preview && !mst_ledger_lags(r->engine) && !may_be_lowered(r->engine->share);
}

/* ---- totals ---- */

static void count_unit(const struct mst_unit_source *s, const struct mst_unit_list *list,
                       uint32_t unit, int sign, struct mst_unit_totals *totals)
{
    const struct mst_share_unit *u = &list->units.v[unit];
    const int64_t *amounts = mst_unit_amounts(s, list, unit);
    bool shares = false;
    for (uint32_t k = 0; k < s->shared_count; k++) {
        totals->sum[k] += sign * amounts[k];
        totals->largest[k] = MST_MAX(totals->largest[k], amounts[k]);
        shares |= amounts[k] > 0;
    }
    if (!shares)
        totals->unshared += (uint32_t)sign;
    const bool behind_equals =
        u->expired_ns || u->needs != MST_NO_UNIT || u->start_ns == MST_START_PENDING;
    totals->ahead_of = MST_MIN(totals->ahead_of, (int64_t)u->priority - behind_equals);
}

static void count_all(const struct mst_unit_source *s, const struct mst_unit_list *list,
                      struct mst_unit_totals *totals)
{
    memset(totals->sum, 0, s->shared_count * sizeof(*totals->sum));
    memset(totals->largest, 0, s->shared_count * sizeof(*totals->largest));
    totals->ahead_of = INT32_MAX;
    totals->unshared = totals->gone = 0;
    for (uint32_t i = 0; i < list->units.n; i++)
        if (list->units.v[i].job.row != MST_ROW_NONE)
            count_unit(s, list, i, +1, totals);
}

/* ---- one job ---- */

/* A job's units follow each other, and so do its members. */
struct span {
    uint32_t unit, unit_end, member, member_end;
};

static bool is_unit_of(const struct mst_unit_list *list, uint32_t unit, struct mst_ref job)
{
    return list->units.v[unit].job.row == job.row && list->units.v[unit].job.kind == job.kind;
}

static inline struct span span_of(const struct mst_unit_list *list, uint32_t member)
{
    const struct mst_unit_member *members = list->members.v;
    const uint32_t unit = members[member].unit;
    const struct mst_ref job = list->units.v[unit].job;
    struct span at = { unit, unit + 1, member, member + 1 };
    while (at.unit && is_unit_of(list, at.unit - 1, job))
        at.unit--;
    while (at.unit_end < list->units.n && is_unit_of(list, at.unit_end, job))
        at.unit_end++;
    while (at.member && members[at.member - 1].unit >= at.unit)
        at.member--;
    while (at.member_end < list->members.n && members[at.member_end].unit < at.unit_end)
        at.member_end++;
    return at;
}

/* Leaves a gap, whose units have no job and whose members have no pod. Notes those pods. */
static void drop_job(const struct mst_unit_source *s, struct mst_leaf_units *units, uint32_t member)
{
    struct mst_unit_list *list = &units->list;
    const struct span at = span_of(list, member);
    for (uint32_t i = at.unit; i < at.unit_end; i++) {
        count_unit(s, list, i, -1, &units->totals);
        list->units.v[i].job.row = MST_ROW_NONE;
    }
    for (uint32_t m = at.member; m < at.member_end; m++) {
        mst_vec_push(&units->notes, (struct mst_unit_note){ list->members.v[m].pod, MST_NO_UNIT });
        list->members.v[m].pod = MST_ROW_NONE;
    }
    units->gaps += at.unit_end - at.unit;
    units->totals.gone += at.unit_end - at.unit;
}

static void append_job(struct mst_reclaim *r, const struct mst_unit_source *s, uint32_t pod)
{
    struct mst_leaf_units *units = &r->leaves.v[s->leaf];
    struct mst_unit_list *list = &units->list;
    const uint32_t first = list->units.n, first_member = list->members.n;
    mst_units_append(s, pod, list);
    index_members(r, list, first_member);
    for (uint32_t i = first; i < list->units.n; i++)
        count_unit(s, list, i, +1, &units->totals);
}

/* Appends the job as mst_units_append would, in room that is reserved. `moved` gets the indices. */
static void copy_job(struct mst_reclaim *r, const struct mst_unit_list *from, struct span at,
                     struct mst_unit_list *to, uint32_t *moved)
{
    const uint32_t unit_shift = to->units.n - at.unit, member_shift = to->members.n - at.member;
    for (uint32_t i = at.unit; i < at.unit_end; i++) {
        struct mst_share_unit *u = &to->units.v[moved[i] = to->units.n++];
        memcpy(u, &from->units.v[i], MST_UNIT_OWN_BYTES);
        memset((char *)u + MST_UNIT_OWN_BYTES, 0, sizeof(*u) - MST_UNIT_OWN_BYTES);
        if (u->needs != MST_NO_UNIT)
            u->needs += unit_shift;
        if (u->size) {
            u->first_pod += member_shift;
            u->last_pod += member_shift;
        }
    }
    for (uint32_t k = at.unit * r->shared.n; k < at.unit_end * r->shared.n; k++)
        to->amounts.v[to->amounts.n++] = from->amounts.v[k];
    for (uint32_t i = at.member; i < at.member_end; i++) {
        const struct mst_unit_member *m = &from->members.v[i];
        r->member_of.v[m->pod] = to->members.n;
        to->members.v[to->members.n++] = (struct mst_unit_member){
            .pod = m->pod,
            .next = m->next == MST_NO_UNIT ? MST_NO_UNIT : m->next + member_shift,
            .unit = m->unit + unit_shift,
            .dependent = MST_NO_UNIT,
        };
    }
}

/* ---- the list ---- */

/* Lists the jobs in the order of the account's pods, without reading those or sorting again. */
static void close_gaps(struct mst_reclaim *r, const struct mst_unit_source *s)
{
    struct mst_leaf_units *units = &r->leaves.v[s->leaf];
    struct mst_unit_list from = units->list, to = { 0 };
    const size_t live = from.units.n - units->gaps, most = live + live / 8 + 1;
    mst_vec_reserve(&to.units, most);
    mst_vec_reserve(&to.order, most);
    mst_vec_reserve(&to.amounts, most * s->shared_count);
    mst_vec_reserve(&to.members, from.members.n + 1);
    uint32_t *moved = mst_realloc(NULL, from.units.n + 1, sizeof(*moved));
    memset(moved, 0xff, from.units.n * sizeof(*moved));
    MST_EACH_ITEM (pod, s->ledger->accounts[s->leaf].pods) {
        if (member_in(r, &to, *pod) != MST_NO_UNIT)
            continue;
        const uint32_t member = member_in(r, &from, *pod);
        mst_assert(member != MST_NO_UNIT);
        copy_job(r, &from, span_of(&from, member), &to, moved);
    }
    for (uint32_t i = 0; i < from.order.n; i++) {
        if (moved[from.order.v[i]] == MST_NO_UNIT)
            continue;
        to.order.v[to.order.n++] = moved[from.order.v[i]];
        to.sorted += i < from.sorted;
    }
    mst_free(moved);
    mst_unit_list_done(&from);
    units->list = to;
    units->gaps = 0;
    units->is_edited = false;
}

/* Returns false if a noted pod bears on the units of other jobs. */
static bool follow_notes(struct mst_reclaim *r, const struct mst_unit_source *s)
{
    struct mst_leaf_units *units = &r->leaves.v[s->leaf];
    for (uint32_t i = 0; i < units->notes.n; i++) {
        const uint32_t member = units->notes.v[i].member;
        if (member != MST_NO_UNIT && units->list.members.v[member].pod != MST_ROW_NONE)
            drop_job(s, units, member);
    }
    MST_EACH_ITEM (note, units->notes) {
        const struct mst_pod_charge charge = mst_ledger_charge(s->ledger, note->pod);
        if (!has_unit(charge) || charge.leaf != s->leaf ||
            member_in(r, &units->list, note->pod) != MST_NO_UNIT)
            continue;
        if (mst_pod_links_jobs(s, note->pod))
            return false;
        append_job(r, s, note->pod);
    }
    units->is_edited |= units->notes.n > 0;
    if (TURNOVER * units->gaps > units->list.units.n)
        close_gaps(r, s);
    if (TURNOVER * units->totals.gone > units->list.units.n)
        count_all(s, &units->list, &units->totals);
    return true;
}

static void list_anew(struct mst_reclaim *r, const struct mst_unit_source *s, bool may_keep)
{
    struct mst_leaf_units *units = &r->leaves.v[s->leaf];
    mst_units_of_leaf(s, &units->list);
    index_members(r, &units->list, 0);
    count_all(s, &units->list, &units->totals);
    units->gaps = 0;
    units->is_edited = false;
    units->is_kept = may_keep;
    MST_EACH_ITEM (m, units->list.members)
        units->is_kept = units->is_kept && !mst_pod_links_jobs(s, m->pod);
}

static void complete(const struct mst_unit_source *s, struct mst_unit_list *list)
{
    mst_unit_list_sort(s, list);
    mst_heads_link(s->heads, list);
    mst_replicas_mark(s, list);
}

/* ---- the references ---- */

[[maybe_unused]] static bool totals_hold(const struct mst_unit_source *s,
                                         const struct mst_unit_totals *kept)
{
    MST_AUTO(mst_unit_list) list = { 0 };
    struct mst_unit_totals fresh;
    mst_units_of_leaf(s, &list);
    count_all(s, &list, &fresh);
    bool holds = kept->unshared == fresh.unshared && kept->ahead_of <= fresh.ahead_of;
    for (uint32_t k = 0; k < s->shared_count; k++)
        holds &= kept->sum[k] == fresh.sum[k] && kept->largest[k] >= fresh.largest[k];
    return holds;
}

static bool are_same_units(const struct mst_share_unit *u, const struct mst_share_unit *v)
{
    return !memcmp(u, v, MST_UNIT_OWN_BYTES) && u->leads == v->leads && u->follows == v->follows &&
           u->is_replica == v->is_replica && u->is_further == v->is_further &&
           u->is_hold == v->is_hold;
}

static bool are_same_members(const struct mst_unit_member *m, const struct mst_unit_member *n)
{
    return m->pod == n->pod && m->next == n->next && m->unit == n->unit &&
           m->dependent == n->dependent && m->head == n->head;
}

[[maybe_unused]] static bool list_holds(const struct mst_reclaim *r,
                                        const struct mst_unit_source *s)
{
    const struct mst_unit_list *kept = &r->leaves.v[s->leaf].list;
    MST_AUTO(mst_unit_list) fresh = { 0 };
    mst_units_of_leaf(s, &fresh);
    complete(s, &fresh);
    bool holds = kept->units.n == fresh.units.n && kept->members.n == fresh.members.n &&
                 kept->has_replicas == fresh.has_replicas && kept->has_holds == fresh.has_holds;
    for (uint32_t i = 0; holds && i < fresh.units.n; i++)
        holds = are_same_units(&kept->units.v[i], &fresh.units.v[i]) &&
                kept->order.v[i] == fresh.order.v[i];
    for (uint32_t i = 0; holds && i < fresh.amounts.n; i++)
        holds = kept->amounts.v[i] == fresh.amounts.v[i];
    for (uint32_t m = 0; holds && m < fresh.members.n; m++)
        holds = are_same_members(&kept->members.v[m], &fresh.members.v[m]) &&
                r->member_of.v[fresh.members.v[m].pod] == m;
    return holds;
}

/* ---- updates ---- */

void mst_kept_units_update(struct mst_reclaim *r, const struct mst_unit_source *s)
{
    struct mst_leaf_units *units = &r->leaves.v[s->leaf];
    const bool is_noted = mst_units_are_noted(r);
    if (is_noted && units->is_kept && follow_notes(r, s))
        mst_assert_slow(totals_hold(s, &units->totals));
    else
        list_anew(r, s, is_noted);
    units->notes.n = 0;
}

void mst_kept_units_arrange(struct mst_reclaim *r, const struct mst_unit_source *s)
{
    struct mst_leaf_units *units = &r->leaves.v[s->leaf];
    mst_kept_units_update(r, s);
    if (units->is_edited)
        close_gaps(r, s);
    complete(s, &units->list);
    mst_assert_slow(!units->is_kept || list_holds(r, s));
}
