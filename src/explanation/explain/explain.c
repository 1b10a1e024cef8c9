/*
 * explain.c - why something is pending: one trial on a transaction, put into a record.
 *
 * Invariants: the transaction is rolled back, the rotation of nodes and the generator of ties are
 * put back: looking never changes a later decision.
 */
#include "backlog/suitability.h"
#include "context/context.h"
#include "explain/explain_internal.h"
#include "health/successes.h"
#include "remedy/advise.h"
#include "remedy/catalog.h"
#include "share/pools.h"
#include "volumes/volume_orders.h"
#include "warnings/markers.h"

#include "adapters/hints.h"
#include "base/sort.h"
#include "cluster/aside.h"
#include "cluster/fit.h"
#include "cluster/nominees.h"
#include "cluster/returning.h"
#include "cluster/split.h"
#include "placement/solver.h"

enum { ROOM_MAX = 100000 };

/* ---- the attempt ---- */

static void collect(struct mst_trial *t, const struct mst_popped *popped)
{
    if (!popped->pod_count)
        return;
    if (!mst_ref_is_group(t->entity)) {
        t->members = MST_NEW(t->arena, struct mst_member);
        t->members->pod = t->entity.row;
        t->member_count = !t->placer.cluster->pods.v[t->entity.row].deleting;
        return;
    }
    t->attempt = mst_group_try_of(t->engine, popped);
    const struct mst_str refusal = mst_group_refusal(t->engine, &t->attempt);
    if (refusal.p)
        t->refusal = mst_arena_str(t->arena, refusal);
    mst_group_leave_out_deleting(t->engine, &t->attempt);
    t->members = t->attempt.members;
    t->member_count = t->attempt.member_count;
}

static bool place_pod(struct mst_trial *t)
{
    t->placed = mst_trial_place_pod(&t->placer, t->members);
    t->attempt.waits = t->members->pick.code == MST_WAIT;
    return t->placed;
}

/*
 * Returns the result of the real attempt. That stops once it cannot succeed, so a second run finds
 * out how many members fit; they are left assumed.
 */
static bool place_group(struct mst_trial *t, struct mst_preview *preview)
{
    const struct mst_placer *placer = &t->placer;
    struct mst_scope scope = { 0 };
    uint32_t savepoint = mst_txn_begin(placer->cluster);
    mst_place(placer, &t->attempt, scope);
    const bool feasible = t->attempt.code == MST_SUCCESS && !t->attempt.waits;
    if (feasible) {
        mst_txn_commit(placer->cluster, savepoint);
    } else {
        mst_placer_rollback(placer, scope, savepoint);
        const struct mst_search_outcome search = t->attempt.search;
        mst_preview_rewind(preview);
        scope.keep_going = true;
        savepoint = mst_txn_begin(placer->cluster);
        mst_place(placer, &t->attempt, scope);
        mst_placer_rollback(placer, scope, savepoint);
        (void)mst_place_again(placer, &t->attempt, scope);
        t->attempt.search = search;
    }
    t->placed = t->attempt.placed;
    return feasible;
}

static int compare_ranks(const void *a, const void *b, void *ctx)
{
    const uint32_t *rank = ctx, x = rank[*(const uint32_t *)a], y = rank[*(const uint32_t *)b];
    return (x > y) - (x < y);
}

static struct mst_node_set nodes_by_name(const struct mst_trial *t, const struct mst_node_set *set)
{
    struct mst_nodes *nodes = &t->placer.cluster->nodes;
    const uint32_t n = mst_node_set_size(set, nodes);
    uint32_t *rows = MST_NEW_N(t->arena, uint32_t, n);
    for (uint32_t i = 0; i < n; i++)
        rows[i] = mst_node_set_row(set, i);
    mst_sort(rows, n, sizeof(*rows), compare_ranks, (void *)mst_nodes_rank(nodes));
    return (struct mst_node_set){ .rows = rows, .n = n };
}

/* ---- per class ---- */

void mst_explain_add_amount(const struct mst_trial *t, uint32_t r, int64_t n, struct mst_buf *out)
{
    const struct mst_nodes *nodes = &t->placer.cluster->nodes;
    const struct mst_str name = mst_sym_str(nodes->syms, nodes->resource_name[r]);
    mst_buf_printf(out, "%s%s ", out->n ? ", " : "", name.p);
    mst_buf_str(out, mst_resource_text(r, n, t->arena));
}

static struct mst_str request_text(const struct mst_trial *t, const struct mst_class *class)
{
    const struct mst_cluster *c = t->placer.cluster;
    const struct mst_usage *u = mst_cluster_usage(c, class->usage);
    MST_AUTO(mst_buf) all = { 0 };
    MST_EACH_ITEM (x, u->amounts)
        mst_explain_add_amount(t, x->resource, x->amount, &all);
    mst_devices_describe(c->devices, class, &all);
    return all.n ? mst_arena_str(t->arena, mst_buf_span(&all)) : MST_STR("nothing");
}

/* How many pods of the class the row takes on top of what is there, all filters passed. */
static int64_t row_room(const struct mst_nodes *nodes, const struct mst_usage *u, uint32_t row)
{
    const int64_t by_requests = mst_fit_count(nodes, u, row, MST_FIT_ALL);
    const int64_t room = MST_MIN(nodes->pods_allowed[row] - nodes->pod_count[row], by_requests);
    return u->ports.n ? MST_MIN(room, 1) : room;
}

static uint32_t class_room(const struct mst_trial *t, struct mst_eval *eval)
{
    const struct mst_cluster *c = t->placer.cluster;
    const struct mst_usage *u = mst_cluster_usage(c, mst_cluster_class(c, eval->class_id)->usage);
    const bool devices = mst_devices_needed(c->devices, mst_cluster_class(c, eval->class_id));
    int64_t room = 0;
    if (eval->pre_code != MST_SUCCESS)
        return 0;
    for (uint32_t row = 0; row < c->nodes.count && room < ROOM_MAX; row++)
        if (eval->verdict[row] == MST_VERDICT_OK)
            room += devices ? MST_MIN(mst_eval_room(eval, row), (int64_t)ROOM_MAX)
                            : row_room(&c->nodes, u, row);
    return (uint32_t)MST_MIN(room, ROOM_MAX);
}

static struct mst_reason_nodes *reason_entry(struct mst_class_explanation *ce,
                                             struct mst_str reason, const char *plugin,
                                             uint32_t max, struct mst_arena *arena)
{
    for (uint32_t i = 0; i < ce->reasons.n; i++)
        if (mst_str_eq(ce->reasons.v[i].reason, reason))
            return &ce->reasons.v[i];
    struct mst_reason_nodes *grown = MST_NEW_N(arena, struct mst_reason_nodes, ce->reasons.n + 1);
    for (uint32_t i = 0; i < ce->reasons.n; i++)
        grown[i] = ce->reasons.v[i];
    ce->reasons.v = grown;
    struct mst_reason_nodes *r = &grown[ce->reasons.n++];
    *r = (struct mst_reason_nodes){
        .reason = reason,
        .plugin = mst_str_of(plugin),
        .unresolvable = true,
        .nodes = { MST_NEW_N(arena, struct mst_str, max), 0 },
    };
    return r;
}

static int compare_reasons(const void *a, const void *b, void *ctx)
{
    (void)ctx;
    const struct mst_reason_nodes *x = a, *y = b;
    if (x->nodes.n != y->nodes.n)
        return x->nodes.n > y->nodes.n ? -1 : 1;
    return mst_str_cmp(x->reason, y->reason);
}

/* Which nodes say no, and why, in order of their names; a reason has room for `max` of them. */
static void fill_reasons(const struct mst_trial *t, struct mst_eval *eval, uint32_t pod,
                         const struct mst_node_set *set, uint32_t max,
                         struct mst_class_explanation *ce)
{
    struct mst_nodes *nodes = &t->placer.cluster->nodes;
    const struct mst_node_set sorted = nodes_by_name(t, set);
    for (uint32_t i = 0; i < sorted.n; i++) {
        uint32_t row = sorted.rows[i];
        mst_verdict v = eval->verdict[row];
        if (v == MST_VERDICT_OK)
            continue;
        struct mst_reasons reasons = { .arena = t->arena };
        const mst_nominee_kind kept = mst_eval_kept_for(eval, row);
        if (kept)
            mst_reason_add(&reasons, mst_str_of(mst_nominee_texts[kept].reason));
        else
            mst_eval_reasons(eval, pod, row, v, &reasons);
        for (uint32_t k = 0; k < reasons.n; k++) {
            struct mst_reason_nodes *r =
                reason_entry(ce, reasons.v[k], mst_eval_rejecter(eval, v), max, t->arena);
            r->nodes.v[r->nodes.n++] = mst_sym_str(nodes->syms, nodes->name[row]);
            r->unresolvable &= (v & MST_VERDICT_UNRESOLVABLE) != 0;
        }
    }
}

/* The same for what extenders said; they are asked only about nodes that plugins let pass. */
static void add_words(const struct mst_trial *t, const struct mst_pick *pick, uint32_t max,
                      struct mst_class_explanation *ce)
{
    MST_EACH_ITEM (f, pick->words) {
        struct mst_reason_nodes *r = reason_entry(ce, f->text, "Extender", max, t->arena);
        r->nodes.v[r->nodes.n++] = f->node;
        r->unresolvable &= f->unresolvable;
    }
}

static mst_device_findings diagnose_devices(const struct mst_trial *t, const struct mst_eval *eval,
                                            uint32_t pod, const struct mst_node_set *set)
{
    const uint32_t slot = mst_framework_slot(t->placer.fw, "DynamicResources");
    const struct mst_node_set sorted = nodes_by_name(t, set);
    uint32_t *rows = MST_NEW_N(t->arena, uint32_t, sorted.n), n = 0;
    for (uint32_t i = 0; i < sorted.n; i++) {
        const mst_verdict verdict = eval->verdict[sorted.rows[i]];
        if (verdict != MST_VERDICT_OK && mst_verdict_slot(verdict) == slot)
            rows[n++] = sorted.rows[i];
    }
    if (!n)
        return (mst_device_findings){ 0 };
    const struct mst_device_complaint complaint = { pod, rows, n, t->cause_only };
    return mst_devices_diagnose(t->placer.cluster->devices, complaint, t->arena);
}

/* Returns false if the trial has no member of that class. */
static bool fill_class(const struct mst_trial *t, uint32_t class_id,
                       struct mst_class_explanation *ce)
{
    const struct mst_cluster *c = t->placer.cluster;
    *ce = (struct mst_class_explanation){
        .pods = { MST_NEW_N(t->arena, struct mst_str, t->member_count), 0 },
        .request = request_text(t, mst_cluster_class(c, class_id)),
    };
    uint32_t example = MST_ROW_NONE;
    const struct mst_node_set *set = NULL;
    const struct mst_pick *refused = NULL;
    for (uint32_t i = 0; i < t->member_count; i++) {
        const struct mst_member *m = &t->members[i];
        if (c->pods.v[m->pod].class_id != class_id)
            continue;
        example = refused ? example : m->pod;
        set = refused ? set : m->nodes;
        ce->pods.v[ce->pods.n++] = mst_engine_pod_key(t->engine, t->arena, m->pod);
        ce->placed += m->state == MST_MEMBER_PLACED;
        if (m->state == MST_MEMBER_REJECTED && !ce->message.p) {
            ce->message = m->pick.message;
            refused = &m->pick;
        }
    }
    if (example == MST_ROW_NONE)
        return false;
    const uint32_t max = c->nodes.count + (refused ? refused->words.n : 0);
    struct mst_eval *eval = mst_eval_of(t->placer.evals, t->placer.fw, example);
    struct mst_frame frame;
    mst_eval_open(eval, &frame);
    mst_forced_rows forced = { 0 };
    if (c->reservations_applied && eval->pre_code == MST_SUCCESS)
        mst_eval_apply_nominated(eval, example, &forced);
    ce->node_count = mst_node_set_size(set, &c->nodes);
    for (uint32_t i = 0; i < ce->node_count && eval->pre_code == MST_SUCCESS; i++)
        ce->feasible += eval->verdict[mst_node_set_row(set, i)] == MST_VERDICT_OK;
    if (ce->message.p && eval->pre_code == MST_SUCCESS) {
        fill_reasons(t, eval, c->reservations_applied ? example : MST_ROW_NONE, set, max, ce);
        ce->devices = diagnose_devices(t, eval, example, set);
    }
    mst_eval_restore(eval, &forced);
    mst_eval_close(eval, &frame);
    if (refused && refused->by_extender) {
        ce->feasible = 0;
        add_words(t, refused, max, ce);
    }
    mst_sort(ce->reasons.v, ce->reasons.n, sizeof(*ce->reasons.v), compare_reasons, NULL);
    return true;
}

/* The first member of each class, in order. Returns how many. */
static uint32_t distinct_classes(const struct mst_trial *t, uint32_t *first)
{
    const struct mst_cluster *c = t->placer.cluster;
    struct mst_map seen = { 0 };
    uint32_t n = 0;
    for (uint32_t i = 0; i < t->member_count; i++) {
        uint32_t class_id = c->pods.v[t->members[i].pod].class_id;
        if (mst_map_set(&seen, (struct mst_str){ (const char *)&class_id, sizeof(class_id) }, 0))
            first[n++] = t->members[i].pod;
    }
    mst_map_done(&seen);
    return n;
}

/* ---- the record ---- */

static void begin(struct mst_trial *t, struct mst_explanation *out)
{
    const struct mst_cluster *c = t->placer.cluster;
    const struct mst_entity_meta meta = mst_ref_meta(c, t->entity);
    *out = (struct mst_explanation){ mst_shown_kind(c, t->entity), mst_sym_str(c->syms, meta.ns),
                                     .name = meta.name };
    if (mst_ref_is_group(t->entity)) {
        const struct mst_group_row shown = mst_shown_row(c, t->entity.row), *g = &shown;
        out->policy = g->policy;
        out->notes = g->notes;
        out->notes_guess_quota =
            mst_adapters_hints(t->engine->adapters, g->ns, g->name).guesses_quota;
        out->request = mst_request_of(t->engine, t->entity.row, t->arena);
        mst_explain_count_pods(c, t->entity.row, &out->members, &out->scheduled);
        out->min_count = g->policy == MST_POLICY_GANG ? g->declared_min_count : 1;
        out->succeeded = mst_successes_count(t->engine, t->entity.row);
    } else {
        const struct mst_pod_row *p = &c->pods.v[t->entity.row];
        out->members = 1;
        out->scheduled = p->assigned || p->assumed;
        out->min_count = 1;
    }
    out->queued = t->member_count;
}

/* Of an entity without queued pods. diagnosis/groups.h tells whether such a gang is well. */
static struct mst_str settled_text(const struct mst_explanation *out)
{
    return out->scheduled ? MST_STR("scheduled") : MST_STR("has no pods");
}

static struct mst_str state_text(const struct mst_trial *t, const struct mst_explanation *out,
                                 int64_t now_ns)
{
    struct mst_queue *queue = mst_engine_queue(t->engine);
    if (!t->member_count)
        return settled_text(out);
    uint32_t pod = t->members[0].pod;
    for (uint32_t i = 0; i < t->member_count; i++) {
        struct mst_str held = mst_queue_gate_text(queue, t->members[i].pod, t->arena);
        if (held.p)
            return held;
    }
    bool gated;
    mst_store store = mst_queue_store_of(queue, pod, &gated);
    if (store == MST_STORE_ACTIVE)
        return MST_STR("ready to be tried");
    if (store != MST_STORE_BACKOFF && store != MST_STORE_ERROR_BACKOFF)
        return MST_STR(MST_STATE_PARKED);
    int64_t end = mst_queue_backoff_end(queue, pod);
    int64_t left_s = end == INT64_MAX ? 0 : MST_MAX((end - now_ns + 999999999) / 1000000000, 0);
    return mst_arena_printf(t->arena, "unschedulable, in backoff for another %llds",
                            (long long)left_s);
}

static struct mst_str message_text(const struct mst_trial *t, const struct mst_explanation *out)
{
    const struct mst_cluster *c = t->placer.cluster;
    const struct mst_cond *cond = mst_ref_is_group(t->entity)
                                      ? &c->groups.v[t->entity.row].initially_scheduled
                                      : &c->pods.v[t->entity.row].scheduled;
    if (cond->message.n)
        return cond->message;
    if (t->refusal.p)
        return t->refusal;
    return out->classes.n ? out->classes.v[0].message : MST_STR_NONE;
}

/* May narrow `t` to one group of a tree. */
static void run_trial(struct mst_trial *t, struct mst_preview *preview, struct mst_explanation *out)
{
    uint32_t *first = MST_NEW_N(t->arena, uint32_t, t->member_count);
    uint32_t n = distinct_classes(t, first);
    out->classes.v = MST_NEW_N(t->arena, struct mst_class_explanation, n);
    uint32_t *room = MST_NEW_N(t->arena, uint32_t, n);
    for (uint32_t i = 0; i < n; i++)
        room[i] = class_room(t, mst_eval_of(t->placer.evals, t->placer.fw, first[i]));
    uint32_t savepoint = mst_txn_begin(t->placer.cluster);
    const bool fits = mst_ref_is_group(t->entity) ? place_group(t, preview) : place_pod(t);
    if (!t->refusal.p)
        out->search = t->attempt.search;
    out->feasible = fits && !mst_devices_exhausted(t->placer.cluster->devices) && preview->ready &&
                    !t->refusal.p;
    out->would_fit = t->placed;
    mst_explain_topology(t, out);
    if (t->entity.kind == MST_ENTITY_COMPOSITE)
        mst_explain_tree(t, &savepoint, out);
    for (uint32_t i = 0; i < n; i++) {
        const uint32_t class_id = t->placer.cluster->pods.v[first[i]].class_id;
        if (fill_class(t, class_id, &out->classes.v[out->classes.n]))
            out->classes.v[out->classes.n++].room = room[i];
    }
    mst_placer_rollback(&t->placer, (struct mst_scope){ 0 }, savepoint);
}

static mst_fixes propose(const struct mst_trial *t, struct mst_preview *preview)
{
    struct mst_advice advice;
    mst_advise(&(struct mst_advice_request){ .preview = preview,
                                             .placer = &t->placer,
                                             .subject = mst_whole_of(t->placer.cluster, t->entity),
                                             .catalog = t->catalog,
                                             .remedies = true,
                                             .proposes = true,
                                             .arena = t->arena },
               &advice);
    return advice.fixes;
}

/* Returns whether a gang that fits still lacks the volume that was ordered for it. */
static bool awaits_volume(const struct mst_trial *t, struct mst_explanation *out)
{
    const struct mst_str text = mst_volume_wait_text(t->engine, t->arena);
    if (!text.n)
        return false;
    out->cause = text;
    out->why.kind = MST_WHY_NEW_VOLUME;
    out->short_cause = MST_STR(MST_CAUSE_NEW_VOLUME);
    return true;
}

static void note_predecessors(const struct mst_trial *t, struct mst_explanation *out)
{
    for (uint32_t i = 0; i < t->member_count && !out->awaits_victims; i++)
        out->awaits_victims = mst_awaits_predecessors(t->placer.cluster, t->members[i].pod);
    if (!out->awaits_victims)
        return;
    out->short_cause = MST_STR(MST_SAYS_AWAITS_PREDECESSORS);
    out->cause = MST_STR("it fits, but its Job's evicted pods have yet to save and end; its new "
                         "pods would otherwise read an old checkpoint");
}

/* `t` holds the question: engine, entity, arena and remedies. */
static bool explain_in_pool(struct mst_trial t, int64_t now_ns, struct mst_explanation *out,
                            struct mst_effects *calls)
{
    const struct mst_cluster *c = mst_engine_cluster(t.engine);
    struct mst_team_explanation team = mst_explain_team(t.engine, t.entity, t.arena);
    MST_AUTO(mst_suitability) nodes = { .engine = t.engine };
    mst_explain_team_misfit(&nodes, t.entity, &team);
    if (t.remedies)
        mst_explain_team_amounts(t.engine, t.entity, &team);
    struct mst_preview preview;
    mst_preview_begin(&preview, t.engine, t.entity);
    const bool stopped = team.verdict.stop && preview.ready;
    const bool proposes = t.remedies && !t.brief && t.catalog && t.catalog->proposing.wanted;
    t.remedies &= !stopped; /* they are about nodes, and would not start it */
    t.placer = preview.placer;
    t.placer.arena = t.arena;
    t.placer.batch.now_ns = now_ns;
    collect(&t, &preview.popped);
    begin(&t, out);
    out->reservations = mst_reservations_for(t.engine, &preview.popped, t.arena);
    const struct mst_trial whole = t;
    if (t.member_count)
        run_trial(&t, &preview, out);
    if (out->feasible && !stopped && awaits_volume(&t, out))
        out->feasible = false;
    else if (!mst_devices_exhausted(c->devices) || out->feasible)
        mst_explain_fixes(&t, &preview, out);
    if (mst_devices_exhausted(c->devices) && !out->feasible && !out->fixes.n) {
        out->cause = MST_STR(MST_DEVICE_BUDGET_TEXT);
        out->short_cause = MST_STR("its claims exceed the budget for devices");
    }
    if (proposes && preview.ready && !t.refusal.p && (stopped || !out->feasible))
        out->proposals = propose(&whole, &preview);
    if (whole.member_count && !out->feasible && !out->notes.n)
        out->notes =
            mst_partial_start(t.engine, whole.members[whole.member_count - 1].pod, t.arena);
    out->state = state_text(&whole, out, now_ns);
    if (!out->cause.n && !out->feasible && !team.verdict.stop)
        note_predecessors(&whole, out);
    if (!out->cause.n)
        out->cause = out->short_cause = out->feasible ? MST_STR("fits now") : out->state;
    out->message = message_text(&whole, out);
    if (whole.member_count && (stopped || !team.verdict.stop))
        out->team = team;
    if (out->team.verdict.stop)
        mst_explain_team_stop(out, t.arena);
    return mst_preview_end(&preview, calls);
}

/* Extenders are asked only about the pool that is explained in full. */
static struct mst_explanation look_at_pool(struct mst_trial t, int64_t now_ns, uint32_t pool,
                                           struct mst_effects *calls)
{
    struct mst_asks *asks = t.engine->evals.asks;
    struct mst_explanation e;
    t.engine->evals.asks = NULL;
    t.remedies = false;
    mst_pool_choose(t.engine, t.entity, pool);
    (void)explain_in_pool(t, now_ns, &e, calls);
    t.engine->evals.asks = asks;
    return e;
}

/* A trial could repeat the crash. */
static void explain_aside(struct mst_trial t, const struct mst_aside *aside,
                          struct mst_explanation *out)
{
    struct mst_popped popped;
    t.placer.cluster = mst_engine_cluster(t.engine);
    if (mst_queue_look(t.engine->queue, &t.entity, &popped))
        t.member_count = popped.pod_count;
    begin(&t, out);
    const bool waits = out->scheduled < out->members;
    out->state = out->cause = waits ? mst_aside_text(aside, t.arena) : settled_text(out);
    out->short_cause = waits ? MST_STR(MST_CAUSE_SET_ASIDE) : out->state;
}

/* Explains the job in the first pool in which it fits, else in its reserved or its best one. */
static bool explain(struct mst_trial t, int64_t now_ns, struct mst_explanation *out,
                    struct mst_effects *calls)
{
    const struct mst_cluster *c = mst_engine_cluster(t.engine);
    if (mst_ref_is_group(t.entity))
        t.entity = mst_group_ref(c, mst_group_root(c, t.entity.row));
    const struct mst_aside *aside = mst_aside_of(c, t.entity);
    if (aside) {
        explain_aside(t, aside, out);
        return true;
    }
    const struct mst_pool_list possible = mst_possible_pools(t.engine, t.entity);
    const mst_pool_explanations pools = {
        MST_NEW_N(t.arena, struct mst_pool_explanation, possible.n), possible.n
    };
    uint32_t best = possible.n ? mst_open_pools(t.engine, t.entity).v[0] : MST_POOL_ANY;
    bool fits = false;
    for (uint32_t i = possible.n; i-- > 0;) {
        const struct mst_explanation e = look_at_pool(t, now_ns, possible.v[i], calls);
        pools.v[i] = (struct mst_pool_explanation){
            mst_arena_str(t.arena, mst_pool_name(t.engine, possible.v[i])), e.cause, e.feasible,
            e.team.verdict.entitled, e.would_fit
        };
        fits |= e.feasible;
        for (uint32_t k = 0; !fits && k < e.reservations.n; k++)
            best = e.reservations.v[k].own ? possible.v[i] : best;
        best = e.feasible ? possible.v[i] : best;
    }
    mst_pool_choose(t.engine, t.entity, best);
    const bool complete = explain_in_pool(t, now_ns, out, calls);
    mst_pool_choose(t.engine, t.entity, MST_POOL_ANY);
    out->team.pools = pools;
    return complete;
}

bool mst_explain_with(struct mst_engine *engine, const struct mst_question *q,
                      struct mst_arena *arena, struct mst_explanation *out,
                      struct mst_effects *calls)
{
    const struct mst_trial t = { .engine = engine,
                                 .entity = q->entity,
                                 .arena = arena,
                                 .remedies = true,
                                 .brief = q->brief,
                                 .catalog = q->catalog };
    return explain(t, q->now_ns, out, calls);
}

bool mst_explain(struct mst_engine *engine, struct mst_ref entity, int64_t now_ns,
                 struct mst_arena *arena, struct mst_explanation *out, struct mst_effects *calls)
{
    const struct mst_question question = { .entity = entity, .now_ns = now_ns };
    if (!mst_explain_with(engine, &question, arena, out, calls))
        return false;
    const struct mst_held_survey survey = mst_held_survey_of(engine, arena);
    mst_explain_held(&survey, entity, MST_HELD_ALL, arena, out);
    return true;
}

bool mst_explain_cause(struct mst_engine *engine, const struct mst_question *q,
                       struct mst_arena *arena, struct mst_explanation *out,
                       struct mst_effects *calls)
{
    const struct mst_trial t = {
        .engine = engine, .entity = q->entity, .arena = arena, .catalog = q->catalog
    };
    return explain(t, q->now_ns, out, calls);
}

bool mst_explain_cause_only(struct mst_engine *engine, struct mst_ref entity, int64_t now_ns,
                            struct mst_arena *arena, struct mst_explanation *out,
                            struct mst_effects *calls)
{
    const struct mst_trial t = {
        .engine = engine, .entity = entity, .arena = arena, .cause_only = true
    };
    return explain(t, now_ns, out, calls);
}
