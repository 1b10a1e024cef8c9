/*
 * proposals.c - changes that may help through a team queue, or after a wait.
 *
 * A trial sees neither, so the driver judges these by a forecast, and takes the first of each kind
 * that works.
 */
#include "cluster/job_queue.h"
#include "config/queue_args.h"
#include "context/context.h"
#include "remedy/remedy_internal.h"
#include "share/ledger.h"

enum { STOPPED_JOBS_MAX = 4 };

/* By so much of a counter, the job would take its team past a guarantee or a limit. */
struct excess {
    const struct mst_ledger *ledger;
    uint32_t leaf, counter;
    int64_t amount;
};

static void propose(struct mst_advisor *a, struct mst_edit edit)
{
    for (const struct mst_draft *d = a->offers; d < a->offers + a->offer_count; d++)
        if (edit.pods.n && d->v->kind == edit.kind && d->v->pods.n == edit.pods.n &&
            memcmp(d->v->pods.v, edit.pods.v, edit.pods.n * sizeof(*edit.pods.v)) == 0)
            return;
    if (a->offer_count < MST_OFFERS_MAX)
        a->offers[a->offer_count++] = (struct mst_draft){ { edit }, 1 };
}

/* Returns the smallest job that has the amount, else the largest, else 0. */
static uint32_t next_to_stop(const int64_t *held, uint32_t count, int64_t amount)
{
    uint32_t best = 0;
    for (uint32_t job = 1; job < count; job++)
        if (held[best] < amount ? held[job] > held[best]
                                : held[job] >= amount && held[job] < held[best])
            best = job;
    return best;
}

/* The remedy says how much it frees of the column `named`, which may be MST_RES_NONE. */
static void propose_stop(struct mst_advisor *a, struct excess x, bool only_own, uint32_t named)
{
    const mst_sym user = a->cluster->pods.v[a->pending.v[0]].user;
    const struct mst_cluster *c = a->cluster;
    const mst_charged_pods *charged = &x.ledger->accounts[x.leaf].pods;
    int64_t *held = MST_NEW_N(&a->arena, int64_t, c->pods.n + 1); /* by job */
    struct mst_edit e = { MST_FIX_FREE, .pods = mst_advisor_rows(a, c->pods.n) };
    MST_EACH_ITEM (pod, *charged)
        if (c->pods.v[*pod].assigned && !mst_advisor_owns(a, *pod) &&
            (!only_own || c->pods.v[*pod].user == user))
            held[mst_advisor_ending(a, *pod).job] += mst_ledger_amounts(x.ledger, *pod)[x.counter];
    for (uint32_t n = 0; x.amount > 0; n++) {
        const uint32_t job = next_to_stop(held, c->pods.n + 1, x.amount);
        if (!job || n == STOPPED_JOBS_MAX)
            return;
        x.amount -= held[job];
        held[job] = 0;
        for (uint32_t pod = 0; pod < c->pods.n; pod++)
            if (mst_pod_is_placed(&c->pods.v[pod]) && mst_advisor_ending(a, pod).job == job)
                e.pods.v[e.pods.n++] = pod;
    }
    if (e.pods.n)
        propose(a, mst_free_edit(a, named, e.pods));
}

static uint32_t column_of(const struct mst_advisor *a, struct excess x)
{
    return mst_nodes_resource_find(a->nodes, x.ledger->counters.v[x.counter].resource);
}

/* Any of the user's own jobs may be in the way. The remedy names what the nodes lack, if any. */
static void propose_own_stops(struct mst_advisor *a, const struct mst_ledger *l,
                              struct mst_ledger_job job)
{
    struct mst_shortfall s;
    mst_draft_diagnose(a, &(struct mst_draft){ 0 }, &s);
    const uint32_t lacked = s.member && !s.everywhere ? s.resource : (uint32_t)MST_RES_NONE;
    mst_draft_load(a, NULL);
    for (uint32_t r = 0; r < l->counters.n; r++) {
        const bool has_user_limit = l->accounts[job.leaf].of[r].user_limit != MST_TEAM_UNLIMITED;
        if (job.next[r] && (l->counters.v[r].shared || has_user_limit))
            propose_stop(a, (struct excess){ l, job.leaf, r, job.next[r] }, true, lacked);
    }
}

/* Drops pods of the largest role, and leaves at least one. Without a ledger, it counts pods. */
static void propose_shrink(struct mst_advisor *a, struct excess x)
{
    const struct mst_cluster *c = a->cluster;
    if (a->subject.kind != MST_ENTITY_GROUP ||
        c->groups.v[a->subject.row].min_count != a->pending.n)
        return;
    const struct mst_template *role = a->templates.v;
    MST_EACH_ITEM (t, a->templates)
        if (t->count > role->count)
            role = t;
    struct mst_edit e = { MST_FIX_SHRINK, .group = a->subject.row,
                          .pods = mst_advisor_rows(a, a->pending.n) };
    for (uint32_t i = a->pending.n; i-- > 0 && x.amount > 0;) {
        const uint32_t pod = a->pending.v[i];
        if (c->pods.v[pod].placeholder || c->pods.v[pod].usage != c->pods.v[role->pod].usage ||
            mst_advisor_pod(a, pod).set != role->entry.set)
            continue;
        x.amount -= x.ledger ? mst_ledger_amounts(x.ledger, pod)[x.counter] : 1;
        e.pods.v[e.pods.n++] = pod;
    }
    struct mst_field fields[2];
    e.count = a->pending.n - e.pods.n;
    if (x.amount > 0 || e.pods.n >= role->count)
        return;
    if (!role->entry.set || mst_advisor_size_fields(a, role->pod, e.pods.n, fields))
        propose(a, e);
}

static void propose_within(struct mst_advisor *a, struct excess x, bool started)
{
    if (x.amount <= 0)
        return;
    propose_stop(a, x, true, column_of(a, x));
    propose_stop(a, x, false, column_of(a, x));
    if (!started)
        propose_shrink(a, x);
}

static int64_t usage_of_user(const struct mst_advisor *a, struct excess x)
{
    const struct mst_pod_row *pods = a->cluster->pods.v;
    int64_t usage = 0;
    MST_EACH_ITEM (pod, x.ledger->accounts[x.leaf].pods)
        if (pods[*pod].assigned && pods[*pod].user == pods[a->pending.v[0]].user)
            usage += mst_ledger_amounts(x.ledger, *pod)[x.counter];
    return usage;
}

/* A copied manifest may name the queue and the class of fillers, and so forgo its guarantee. */
static void propose_own_queue(struct mst_advisor *a, const struct mst_team_tree *tree)
{
    const struct mst_pod_row *p = &a->cluster->pods.v[a->pending.v[0]];
    const struct mst_object *pod = mst_advisor_pod(a, a->pending.v[0]).object;
    const struct mst_team_choice choice =
        mst_team_choose(tree, mst_queue_request_of(a->cluster, p->ns, MST_SYM_EMPTY));
    const struct mst_team *own = &tree->teams.v[choice.leaf];
    if (!pod || choice.hold != MST_TEAM_ADMITTED || own->implicit || own == a->team)
        return;
    const mst_sym key = mst_sym_of_text(a->syms, MST_LABEL_QUEUE);
    const struct mst_edit unlabel = { MST_FIX_OWN_QUEUE, .key = key,
                                      .value = mst_labels_get(pod->u.meta.labels, key),
                                      .new_value = own->name };
    if (unlabel.value == MST_SYM_NONE)
        return;
    propose(a, unlabel);
    const struct mst_str class = pod->u.pod.spec.priority_class_name;
    const bool yields = p->priority < 0 || p->never_preempts;
    if (!class.n || !yields)
        return;
    const struct mst_edit unclass = { MST_FIX_DROP_FIELD,
                                      .key = mst_sym_of_text(a->syms, MST_FIELD_CLASS),
                                      .value = mst_sym_of(a->syms, class) };
    mst_assert(a->offer_count < MST_OFFERS_MAX); /* No other proposal comes earlier. */
    a->offers[a->offer_count++] = (struct mst_draft){ { unclass, unlabel }, 2 };
}

static void propose_for_team(struct mst_advisor *a, const struct mst_ledger *l)
{
    const struct mst_ledger_job job = mst_ledger_job(a->preview->engine, a->subject);
    if (job.leaf == MST_TEAM_NONE || job.held)
        return;
    bool started = false;
    if (mst_ref_is_group(a->subject))
        MST_EACH_TREE_POD (pod, a->cluster, a->subject.row)
            started |= a->cluster->pods.v[pod].assigned;
    if (!started)
        propose_own_queue(a, l->tree);
    const int64_t grace_s = a->cluster->pods.v[a->pending.v[0]].runtime.long_grace_s;
    const int64_t minutes = mst_minutes_within(a->catalog->proposing.window_s - grace_s);
    if (minutes > 0 && !started)
        propose(a, (struct mst_edit){ MST_FIX_RUNTIME, .amount = minutes * 60, .enforced = true });
    for (uint32_t r = 0; r < l->counters.n; r++) {
        if (!job.next[r])
            continue;
        const struct mst_balance *own = &l->accounts[job.leaf].of[r];
        if (a->catalog->proposing.user_capped && own->user_limit != MST_TEAM_UNLIMITED) {
            struct excess x = { l, job.leaf, r, job.next[r] - own->user_limit };
            x.amount += usage_of_user(a, x);
            propose_stop(a, x, true, column_of(a, x));
        }
        int64_t room = MST_TEAM_UNLIMITED;
        for (uint32_t t = job.leaf; t != MST_TEAM_ROOT; t = l->tree->teams.v[t].parent)
            room = MST_MIN(room, l->accounts[t].of[r].limit - l->accounts[t].of[r].usage);
        propose_within(a, (struct excess){ l, job.leaf, r, job.next[r] - room }, started);
        const int64_t guaranteed = own->guarantee - own->usage;
        if (own->guarantee && guaranteed < room)
            propose_within(a, (struct excess){ l, job.leaf, r, job.next[r] - guaranteed }, started);
    }
    propose_own_stops(a, l, job);
    const struct mst_pod_row *p = &a->cluster->pods.v[a->pending.v[0]];
    const bool may_help = a->catalog->proposing.user_capped ||
                          (a->catalog->proposing.thorough && !l->args.ignores_users);
    if (may_help && p->user == p->ns && !a->templates.v->entry.generated)
        propose(a, (struct mst_edit){ MST_FIX_USER,
                                      .key = mst_sym_of(a->syms, mst_user_label(&l->args)) });
}

/* A smaller job fits sooner, and may have a head start. */
static void propose_half(struct mst_advisor *a)
{
    const struct mst_catalog_entry entry = mst_advisor_pod(a, a->pending.v[0]);
    const struct mst_pod_row *p = &a->cluster->pods.v[a->pending.v[0]];
    if (a->pending.n > 1) {
        if (!a->cluster->groups.v[p->group].scheduled_count)
            propose_shrink(a, (struct excess){ .amount = a->pending.n / 2 });
        return;
    }
    const struct mst_class *class = mst_cluster_class(a->cluster, p->class_id);
    const bool alone = !entry.set || entry.set->total == 1;
    if (alone && p->group == MST_ROW_NONE && entry.object && !entry.generated &&
        class->extended.n == 1 && class->extended.v->count > 1)
        propose(a, (struct mst_edit){ MST_FIX_REQUEST, .key = class->extended.v->resource,
                                      .amount = class->extended.v->count / 2 });
}

/* First one node for each pod that lacks one, and then all that the job could use. */
static void propose_uncordon(struct mst_advisor *a)
{
    struct mst_edit all = { MST_FIX_UNCORDON, .nodes = mst_advisor_rows(a, a->node_count) };
    struct mst_shortfall s;
    bool any = false;
    for (uint32_t row = 0; row < a->node_count; row++)
        any |= a->nodes->unschedulable[row];
    if (!any)
        return;
    mst_draft_diagnose(a, &(struct mst_draft){ 0 }, &s);
    if (!s.member || s.everywhere)
        return;
    for (uint32_t row = 0; row < a->node_count; row++)
        if (s.blocks[row] == MST_BLOCK_CORDON)
            all.nodes.v[all.nodes.n++] = row;
    if (s.missing && s.missing < all.nodes.n)
        propose(a, (struct mst_edit){ MST_FIX_UNCORDON, .nodes = { all.nodes.v, s.missing } });
    if (all.nodes.n)
        propose(a, all);
}

void mst_remedy_propose(struct mst_advisor *a)
{
    const struct mst_ledger *ledger = mst_ledger_of(a->preview->engine);
    mst_draft_load(a, NULL);
    if (ledger)
        propose_for_team(a, ledger);
    propose_uncordon(a);
    if (a->catalog->outlook.fate == MST_FATE_TIMED && a->catalog->proposing.thorough)
        propose_half(a);
}
