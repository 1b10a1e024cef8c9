/*
 * relocate.c - see relocate.h.
 */
#include "restart/relocate.h"

#include "backlog/backlog.h"
#include "backlog/reservation.h"
#include "cluster/closing.h"
#include "cluster/eligible.h"
#include "cluster/fit.h"
#include "cluster/nominees.h"
#include "cluster/refusals.h"
#include "dra/binding.h"
#include "effects/requeue.h"
#include "packing/card_count.h"
#include "share/holds.h"

enum { DOMAINS_TRIED_MAX = 8 };

#define EACH_STAND_IN(s, list)                                                                     \
    for (struct mst_stand_in **at_##s = (list).v, *s;                                              \
         at_##s < (list).v + (list).n && (s = *at_##s); at_##s++)

/* ---- what a stand-in remembers ---- */

struct mst_domains mst_domains_of(const struct mst_cluster *c, uint32_t group)
{
    struct mst_domains all = { 0 };
    for (uint32_t g = group; g != MST_ROW_NONE && all.n < MST_DOMAINS_MAX;
         g = c->groups.v[g].tree.parent) {
        const struct mst_group_row *row = &c->groups.v[g];
        if (!row->topology_keys.n)
            continue;
        all.keys[all.n] = row->topology_keys.v[0];
        all.scopes[all.n++] = mst_hash(row->name.p, row->name.n) + row->composite;
    }
    return all;
}

void mst_stand_in_locate(struct mst_engine *engine, struct mst_stand_in *s,
                         struct mst_domains required, uint32_t node)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_levels *levels =
        mst_framework_levels(&engine->frameworks[c->pods.v[s->row].profile]);
    s->required = required;
    s->required.n = node == MST_ROW_NONE ? 0 : required.n;
    s->place_count = node == MST_ROW_NONE ? 0 : required.n + (levels ? levels->n : 0);
    for (uint32_t i = 0; i < s->place_count; i++) {
        const mst_sym key = i < required.n ? required.keys[i] : levels->keys[i - required.n];
        s->place[i] = (struct mst_label){ key, mst_nodes_label_of(&c->nodes, node, key) };
    }
}

uint32_t mst_stand_in_shared_levels(const struct mst_nodes *nodes, const struct mst_stand_in *s,
                                    uint32_t row)
{
    uint32_t i = s->place_count;
    while (i > s->required.n &&
           mst_nodes_label_of(nodes, row, s->place[i - 1].key) == s->place[i - 1].value)
        i--;
    return s->place_count - i;
}

uint32_t mst_stand_in_team(const struct mst_cluster *c, const struct mst_stand_in *s)
{
    return mst_pod_team(c, mst_charged_for(c, s->row));
}

void mst_stand_in_contest(const struct mst_engine *engine, struct mst_stand_in *s, uint32_t pod)
{
    const struct mst_cluster *c = &engine->cluster;
    s->outranked = s->outranked || mst_hold_yields_room(engine, s->row, pod);
    s->contested |=
        s->node == c->pods.v[pod].node_name && !mst_nominee_blocks(c, s->row, mst_pod_ref(pod));
}

static uint32_t row_of(const struct mst_nodes *nodes, const struct mst_stand_in *s)
{
    return s->node == MST_SYM_NONE ? MST_ROW_NONE : mst_nodes_row(nodes, s->node);
}

static struct mst_eval *eval_of(struct mst_engine *engine, const struct mst_stand_in *s)
{
    const uint32_t profile = engine->cluster.pods.v[s->row].profile;
    return mst_eval_of(&engine->evals, &engine->frameworks[profile], s->row);
}

static bool has_refused(const struct mst_cluster *c, uint32_t stand_in, uint32_t row)
{
    for (uint32_t i = 0; c->refusals && i < c->refusals->list.n; i++)
        if (c->refusals->list.v[i].node == c->nodes.name[row] &&
            c->refusals->list.v[i].lineage == c->pods.v[stand_in].lineage)
            return true;
    return false;
}

/* ---- whether a stand-in may stay ---- */

static bool is_lost_peer(const struct mst_cluster *c, uint32_t old, uint32_t pod)
{
    const uint32_t other = mst_pod_restart_stand_in(c, pod);
    return old != MST_ROW_NONE && other != MST_ROW_NONE && mst_stand_in_old_pod(c, other) == pod &&
           c->pods.v[pod].group != MST_ROW_NONE && c->pods.v[pod].group == c->pods.v[old].group;
}

/* Takes off the row what the stand-in awaits: its group's old pods, for a move all that leave. */
static void vacate(struct mst_cluster *c, const struct mst_stand_in *s, uint32_t row)
{
    const uint32_t old = mst_stand_in_old_pod(c, s->row);
    const bool moves = c->pods.v[s->row].nominee == MST_NOMINEE_MOVE;
    for (uint32_t pod = c->nodes.first_pod[row], next; pod != MST_ROW_NONE; pod = next) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        next = p->node_next;
        if (pod == old || is_lost_peer(c, old, pod) || (moves && (p->deleting || p->evictions)))
            mst_cluster_unplace(c, pod);
    }
}

/*
 * The filters judge each stand-in alone, but several may share the node. As in the search that
 * brought the stand-in there, those that came earlier take their devices first.
 */
static void place_neighbours(struct mst_cluster *c, const struct mst_stand_in *s, uint32_t row)
{
    const int64_t arrival = s->node == MST_SYM_NONE ? INT64_MAX : c->pods.v[s->row].member_order;
    mst_cluster_nominate(c, s->row, MST_SYM_NONE);
    for (uint32_t pod = mst_cluster_nominated_first(c, row); pod != MST_ROW_NONE;
         pod = c->pods.v[pod].nominated_next) {
        const mst_nominee_kind kind = c->pods.v[pod].nominee;
        const bool counts = kind == MST_NOMINEE_RESTART || kind == c->pods.v[s->row].nominee;
        if (counts && c->pods.v[pod].member_order < arrival && !mst_nominee_is_dormant(c, pod))
            mst_cluster_place(c, pod, row);
    }
}

/* Volumes are released later than their pod, and affinity may need peers that are still to come. */
static bool is_excused(const struct mst_eval *eval, const struct mst_stand_in *s, uint32_t row,
                       bool early)
{
    const uint32_t slot = mst_verdict_slot(eval->verdict[row]);
    if (s->contested || slot >= MST_SLOTS_MAX)
        return false;
    const bool counts_pods = eval->counting >> slot & 1;
    const bool reads_volumes = eval->fw->slots[slot].plugin->signs & MST_SIGNS_VOLUMES;
    return counts_pods ? early : reads_volumes;
}

/* Returns whether the pod could start on the row, once the pods that it waits for have left. */
static bool may_stay(struct mst_engine *engine, const struct mst_stand_in *s, uint32_t row)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *held = &c->pods.v[s->row];
    const bool early =
        held->nominee == MST_NOMINEE_MOVE || mst_stand_in_old_pod(c, s->row) != MST_ROW_NONE;
    const struct mst_class *class = mst_cluster_class(c, held->class_id);
    if (mst_closing_refuses(c, row))
        return false;
    const uint32_t savepoint = mst_txn_begin(c);
    vacate(c, s, row);
    place_neighbours(c, s, row);
    const struct mst_eval *eval = eval_of(engine, s);
    bool fits;
    if (eval->pre_code == MST_SUCCESS)
        fits = eval->verdict[row] == MST_VERDICT_OK || is_excused(eval, s, row, early);
    else /* No filter has run, for example because a volume is still in use. */
        fits = !c->nodes.unschedulable[row] && mst_class_selects(class, &c->nodes, row) &&
               mst_class_tolerates(class, &c->nodes, row, true) &&
               mst_class_has_pool_of(class, &c->nodes, row) &&
               (mst_devices_needed(c->devices, class) ||
                mst_fit_count(&c->nodes, mst_cluster_usage(c, held->usage), row, MST_FIT_ALL));
    mst_txn_rollback(c, savepoint);
    return fits;
}

/* With affinity or spreading in the cluster, a pod on any node may drive a stand-in out. */
static bool needs_check(const struct mst_cluster *c, const struct mst_stand_in *s)
{
    const uint32_t row = row_of(&c->nodes, s);
    if (row == MST_ROW_NONE)
        return s->node != MST_SYM_NONE;
    /* A kubelet's refusal gives the node no new stamp. */
    return s->refused || has_refused(c, s->row, row) || mst_stand_in_team(c, s) != s->team ||
           (c->pods_matter ? c->nodes.stamps : c->nodes.stamp[row]) > s->stamp;
}

/*
 * All old pods leave at once, or each stand-in of a large gang would cost a pass over the nodes.
 * Returns whether all stand-ins stay. If not, the others may have counted on too many old pods.
 */
static bool check_nodes(struct mst_engine *engine, mst_stand_ins list)
{
    struct mst_cluster *c = &engine->cluster;
    mst_stand_ins leaving = { .v = MST_NEW_N(&engine->arena, struct mst_stand_in *, list.n) };
    const uint32_t savepoint = mst_txn_begin(c);
    EACH_STAND_IN (s, list)
        if (row_of(&c->nodes, s) != MST_ROW_NONE)
            vacate(c, s, row_of(&c->nodes, s));
    EACH_STAND_IN (s, list) {
        const uint32_t row = row_of(&c->nodes, s);
        s->refused = row != MST_ROW_NONE && has_refused(c, s->row, row);
        if (row != MST_ROW_NONE && may_stay(engine, s, row))
            continue;
        s->drained = row == MST_ROW_NONE || mst_node_is_withdrawn(&c->nodes, row);
        const bool fails =
            row != MST_ROW_NONE && c->nodes.unready[row] && !c->nodes.unschedulable[row];
        if (s->sick || fails)
            s->loss = MST_LOSS_FAILED;
        else if (s->drained)
            s->loss = MST_LOSS_DRAINED;
        mst_cluster_nominate(c, s->row, MST_SYM_NONE); /* The neighbours may fit now. */
        leaving.v[leaving.n++] = s;
    }
    mst_txn_rollback(c, savepoint);
    EACH_STAND_IN (s, leaving)
        mst_stand_in_move(engine, s, MST_SYM_NONE);
    return !leaving.n;
}

/* ---- where else it could be ---- */

/* Returns for each row whether a reservation plans on it. */
static const bool *reserved_rows(struct mst_engine *engine)
{
    bool *reserved = MST_NEW_N(&engine->arena, bool, engine->cluster.nodes.count);
    struct mst_ref holder;
    for (uint32_t i = 0; mst_backlog_holder(engine, i, &holder); i++)
        for (uint32_t k = 0, pod, row; mst_backlog_reserved_member(engine, i, k, &pod, &row); k++)
            if (row != MST_ROW_NONE)
                reserved[row] = true;
    return reserved;
}

/*
 * Returns -1 outside the required domains. Else the result has a bit for each level that the node
 * shares with the old one, a higher one unless the node is doubtful, and the highest if its kubelet
 * has refused no such pod. The bit for an unreserved node lies just below the gang's common levels,
 * and below it that for a newer kubelet.
 */
static int64_t nearness(const struct mst_cluster *c, const struct mst_stand_in *s, uint32_t row,
                        bool reserved)
{
    const uint32_t minor = s->place_count - MST_MIN(s->common_levels, s->place_count);
    int64_t bits = (int64_t)!has_refused(c, s->row, row) << (s->place_count + 3) |
                   (int64_t)!mst_closing_doubts(c, row) << (s->place_count + 2) |
                   (int64_t)!reserved << (minor + 1) |
                   (int64_t)(s->kubelet && c->nodes.kubelet[row] > s->kubelet) << minor;
    for (uint32_t i = 0; i < s->place_count; i++) {
        const mst_sym value = mst_nodes_label_of(&c->nodes, row, s->place[i].key);
        const bool same = s->loose >> i & 1 ? value != MST_SYM_NONE : value == s->place[i].value;
        if (!same && i < s->required.n)
            return -1;
        bits |= (int64_t)same << (i < minor ? i : i + 2);
    }
    return bits;
}

/* Returns the nearest node with room, and of those the one with the highest score. */
static uint32_t best_node(struct mst_engine *engine, const struct mst_stand_in *s)
{
    struct mst_eval *eval = eval_of(engine, s);
    uint32_t best = MST_ROW_NONE;
    int64_t best_near = -1, best_score = INT64_MAX;
    if (eval->pre_code != MST_SUCCESS || !eval->feasible_count)
        return best;
    const bool *reserved = reserved_rows(engine);
    for (uint32_t row = 0; row < engine->cluster.nodes.count; row++) {
        if (eval->verdict[row] != MST_VERDICT_OK)
            continue;
        const int64_t near = nearness(&engine->cluster, s, row, reserved[row]);
        if ((near == best_near ? eval->total[row] > best_score : near > best_near) &&
            mst_eval_verdict(eval, s->row, row) == MST_VERDICT_OK) {
            best = row;
            best_near = near;
            best_score = eval->total[row];
        }
    }
    return best;
}

/* Any event may make room, so no stamp can excuse such a stand-in from the search. */
static bool needs_node(const struct mst_cluster *c, const struct mst_stand_in *s)
{
    (void)c;
    return s->node == MST_SYM_NONE ? !s->bare : s->refused;
}

/* Returns whether the same nodes would do for both. */
static bool are_alike(const struct mst_cluster *c, const struct mst_stand_in *a,
                      const struct mst_stand_in *b)
{
    return c->pods.v[a->row].class_id == c->pods.v[b->row].class_id &&
           a->required.n == b->required.n &&
           !memcmp(a->place, b->place, a->required.n * sizeof(*a->place));
}

/* `failed` is a stand-in that has just found no node, or NULL. */
static void seek_node(struct mst_engine *engine, struct mst_stand_in *s,
                      const struct mst_stand_in *failed)
{
    const struct mst_cluster *c = &engine->cluster;
    const mst_sym left = s->node;
    mst_stand_in_move(engine, s, MST_SYM_NONE);
    const bool hopeless = s->bare || (failed && left == MST_SYM_NONE && are_alike(c, s, failed));
    uint32_t row = hopeless ? MST_ROW_NONE : best_node(engine, s);
    /* The old pod's own place looks taken, and costs the cluster nothing. */
    if (c->pods.v[s->row].nominee == MST_NOMINEE_RESTART && mst_old_pod_remains(c, s->row)) {
        const uint32_t own = c->pods.v[mst_stand_in_old_pod(c, s->row)].node;
        if (nearness(c, s, own, false) >= (row == MST_ROW_NONE ? 0 : nearness(c, s, row, false)) &&
            may_stay(engine, s, own))
            row = own;
    }
    if (row != MST_ROW_NONE)
        mst_stand_in_move(engine, s, c->nodes.name[row]);
    s->refused = row != MST_ROW_NONE && has_refused(c, s->row, row);
}

/* ---- another domain ---- */

/* Returns the index of the scope among the stand-in's required domains, or their number. */
static uint32_t level_of(const struct mst_stand_in *s, uint64_t scope)
{
    uint32_t i = 0;
    while (i < s->required.n && s->required.scopes[i] != scope)
        i++;
    return i;
}

/* The row decides the domains that were still open for `by`, and so for those who share them. */
static void pin(const struct mst_nodes *nodes, mst_stand_ins set, const struct mst_stand_in *by,
                uint32_t levels, uint32_t row)
{
    for (uint32_t i = 0; i < by->required.n; i++) {
        if (!(levels >> i & 1))
            continue;
        EACH_STAND_IN (s, set) {
            const uint32_t at = level_of(s, by->required.scopes[i]);
            if (at == s->required.n)
                continue;
            s->place[at].value = mst_nodes_label_of(nodes, row, s->place[at].key);
            s->loose &= ~(1u << at);
        }
    }
}

/* Puts all stand-ins of the scope into the row's domain, or else leaves them as they are. */
static bool try_domain(struct mst_engine *engine, mst_stand_ins set, uint64_t scope, uint32_t row)
{
    const struct mst_nodes *nodes = &engine->cluster.nodes;
    struct mst_stand_in *saved = MST_NEW_N(&engine->arena, struct mst_stand_in, set.n);
    uint32_t placed = 0;
    for (uint32_t i = 0; i < set.n; i++) {
        saved[i] = *set.v[i];
        set.v[i]->loose = (2u << level_of(set.v[i], scope)) - 1;
    }
    pin(nodes, set, set.v[0], 1u << level_of(set.v[0], scope), row);
    for (; placed < set.n; placed++) {
        struct mst_stand_in *s = set.v[placed];
        const uint32_t node = best_node(engine, s);
        if (node == MST_ROW_NONE)
            break;
        mst_stand_in_move(engine, s, nodes->name[node]);
        pin(nodes, set, s, s->loose, node);
    }
    if (placed == set.n)
        return true;
    for (uint32_t i = 0; i < set.n; i++) {
        *set.v[i] = saved[i];
        if (i < placed)
            mst_stand_in_move(engine, set.v[i], saved[i].node);
    }
    return false;
}

/* Estimates how many pods like the stand-in fit a row that takes one, up to `most`. */
static uint64_t room_on(struct mst_card_count *count, uint32_t stand_in, uint32_t row,
                        uint64_t most)
{
    const struct mst_cluster *c = count->cluster;
    const struct mst_usage *usage = mst_cluster_usage(c, c->pods.v[stand_in].usage);
    const int64_t by_columns = mst_fit_count(&c->nodes, usage, row, MST_FIT_ALL);
    const int64_t cards = mst_card_count_pod(count, stand_in);
    if (by_columns > 0) /* The columns lack a resource that devices provide. */
        most = MST_MIN(most, (uint64_t)by_columns);
    if (cards > 0)
        most =
            MST_MIN(most, (uint64_t)MST_MAX(mst_card_count_free(count, row) / cards, (int64_t)1));
    return most;
}

/*
 * Moves the scope's stand-ins to the first domain that has room for all, and returns whether there
 * is one. Room on the rows of `avoided`, which may be NULL, does not count.
 */
static bool change_domain(struct mst_engine *engine, mst_stand_ins all,
                          const struct mst_stand_in *homeless, uint32_t level, const bool *avoided)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t usage = c->pods.v[homeless->row].usage;
    const uint64_t scope = homeless->required.scopes[level];
    const struct mst_label own = homeless->place[level];
    mst_stand_ins set = { .v = MST_NEW_N(&engine->arena, struct mst_stand_in *, all.n) };
    uint64_t alike = 0;
    EACH_STAND_IN (s, all) {
        if (level_of(s, scope) == s->required.n)
            continue;
        if (s->bare)
            return false;
        set.v[set.n++] = s;
        alike += c->pods.v[s->row].usage == usage;
    }
    MST_AUTO(mst_map) room = { 0 }; /* for pods like the homeless one, by domain */
    uint32_t rows[DOMAINS_TRIED_MAX], found = 0;
    struct mst_eval *eval = eval_of(engine, homeless);
    if (eval->pre_code != MST_SUCCESS || !eval->feasible_count)
        return false;
    MST_AUTO(mst_card_count) count = mst_card_count_of(c, c->pods.v[homeless->row].profile,
                                                       mst_framework_accelerators(eval->fw));
    for (uint32_t row = 0; row < c->nodes.count && found < DOMAINS_TRIED_MAX; row++) {
        const mst_sym domain = mst_nodes_label_of(&c->nodes, row, own.key);
        uint64_t before = 0;
        if (eval->verdict[row] != MST_VERDICT_OK || domain == MST_SYM_NONE || domain == own.value ||
            (avoided && avoided[row]) ||
            mst_eval_verdict(eval, homeless->row, row) != MST_VERDICT_OK)
            continue;
        (void)mst_map_get(&room, MST_KEY(domain), &before);
        const uint64_t after = before + room_on(&count, homeless->row, row, alike);
        mst_map_set(&room, MST_KEY(domain), after);
        if (before < alike && after >= alike)
            rows[found++] = row;
    }
    for (uint32_t i = 0; i < found; i++)
        if (try_domain(engine, set, scope, rows[i]))
            return true;
    return false;
}

static void change_domains(struct mst_engine *engine, mst_stand_ins all,
                           const struct mst_map *anchors)
{
    MST_AUTO(mst_map) tried = { 0 };
    EACH_STAND_IN (s, all)
        for (uint32_t i = 0; i < s->required.n && s->node == MST_SYM_NONE; i++) {
            const struct mst_str scope = MST_KEY(s->required.scopes[i]);
            if (mst_map_has(anchors, scope) || !mst_map_set(&tried, scope, 0))
                continue;
            if (!mst_reservation_counts_of(engine).active ||
                !change_domain(engine, all, s, i, reserved_rows(engine)))
                (void)change_domain(engine, all, s, i, NULL);
        }
}

/* ---- one round ---- */

struct round {
    mst_stand_ins chosen;
    struct mst_popped popped;
    struct mst_trial_scope trial;
};

/* Begins a trial of the chosen stand-ins, unless there are none. Claims of lost pods are free. */
static bool begin(struct mst_engine *engine, struct round *r, mst_stand_ins list,
                  bool (*chosen)(const struct mst_cluster *, const struct mst_stand_in *))
{
    uint32_t *rows = MST_NEW_N(&engine->arena, uint32_t, list.n);
    r->chosen = (mst_stand_ins){ .v = MST_NEW_N(&engine->arena, struct mst_stand_in *, list.n) };
    EACH_STAND_IN (s, list)
        if (chosen(&engine->cluster, s)) {
            rows[r->chosen.n] = s->row;
            r->chosen.v[r->chosen.n++] = s;
        }
    if (!r->chosen.n)
        return false;
    r->popped = (struct mst_popped){ .entity = mst_pod_ref(rows[0]),
                                     .pods = rows,
                                     .pod_count = r->chosen.n };
    (void)mst_devices_anticipate(engine->cluster.devices, true);
    r->trial = mst_trial_begin(engine, MST_WORK_PLAN, &r->popped);
    return true;
}

static void end(struct mst_engine *engine, const struct round *r)
{
    mst_trial_end(engine, &r->trial);
    (void)mst_devices_anticipate(engine->cluster.devices, false);
}

bool mst_stand_ins_relocate(struct mst_engine *engine, mst_stand_ins list,
                            const struct mst_map *anchors)
{
    const struct mst_nodes *nodes = &engine->cluster.nodes;
    mst_sym *before = MST_NEW_N(&engine->arena, mst_sym, list.n);
    struct round r;
    bool moved = false;
    for (uint32_t i = 0; i < list.n; i++) {
        mst_stand_in_review(&engine->cluster, list.v[i]);
        list.v[i]->drained = false;
        before[i] = row_of(nodes, list.v[i]) == MST_ROW_NONE ? MST_SYM_NONE : list.v[i]->node;
    }
    /* A trial frees the devices of its pods, so the stand-ins that stay are not in the last. */
    bool settled = false;
    while (!settled && begin(engine, &r, list, needs_check)) {
        settled = check_nodes(engine, r.chosen);
        end(engine, &r);
    }
    if (begin(engine, &r, list, needs_node)) {
        const struct mst_stand_in *failed = NULL;
        EACH_STAND_IN (s, r.chosen) {
            seek_node(engine, s, failed);
            failed = s->node == MST_SYM_NONE && !s->bare ? s : NULL;
        }
        if (anchors)
            change_domains(engine, list, anchors);
        end(engine, &r);
    }
    for (uint32_t i = 0; i < list.n; i++) {
        struct mst_stand_in *s = list.v[i];
        if (s->node != before[i] && before[i] != MST_SYM_NONE)
            mst_engine_nomination_freed(engine, s->row);
        moved |= s->node != before[i] && s->node != MST_SYM_NONE;
        s->displaced = s->contested && s->node == MST_SYM_NONE;
        s->contested = false;
        s->team = mst_stand_in_team(&engine->cluster, s);
        s->stamp = nodes->stamps;
    }
    return moved;
}

static bool is_homeless(const struct mst_cluster *c, const struct mst_stand_in *s)
{
    (void)c;
    return s->node == MST_SYM_NONE;
}

bool mst_stand_ins_make_way(struct mst_engine *engine, mst_stand_ins list, mst_stand_ins others)
{
    struct mst_cluster *c = &engine->cluster;
    MST_AUTO(mst_map) needed = { 0 };
    struct round r;
    uint32_t placed = 0;
    if (!others.n || !begin(engine, &r, list, is_homeless))
        return false;
    const uint32_t savepoint = mst_txn_begin(c);
    EACH_STAND_IN (s, others)
        mst_cluster_nominate(c, s->row, MST_SYM_NONE);
    for (; placed < r.chosen.n; placed++) {
        const struct mst_stand_in *s = r.chosen.v[placed];
        const uint32_t row = s->bare ? MST_ROW_NONE : best_node(engine, s);
        if (row == MST_ROW_NONE)
            break;
        mst_cluster_nominate(c, s->row, c->nodes.name[row]);
        mst_map_set(&needed, MST_KEY(c->nodes.name[row]), 0);
    }
    mst_txn_rollback(c, savepoint);
    end(engine, &r);
    if (placed < r.chosen.n)
        return false;
    EACH_STAND_IN (s, others)
        if (mst_map_has(&needed, MST_KEY(s->node))) {
            mst_stand_in_move(engine, s, MST_SYM_NONE);
            mst_engine_nomination_freed(engine, s->row);
        }
    return true;
}
