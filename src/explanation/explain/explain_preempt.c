/*
 * explain_preempt.c - who would have to go for a pod or a group, where, and why not others.
 *
 * Invariants: one attempt of the entity alone, on transactions that are rolled back; the rotation
 *             of nodes and the generator of ties are put back: looking never changes a decision.
 * Source:     the oracle's mode `preempt`.
 */
#include "cluster/aside.h"
#include "cluster/victims.h"
#include "context/context.h"
#include "cycle/pool_passes.h"
#include "cycle/preview.h"
#include "cycle/tree_cycle.h"
#include "engine/engine.h"
#include "explain/explain_internal.h"

#include "base/sort.h"
#include "cluster/split.h"

struct look {
    struct mst_engine *engine;
    const struct mst_placer *placer;
    struct mst_arena *arena; /* of the answer; what the attempt makes is in the engine's */
    struct mst_preempt_answer *out;
    struct mst_sparing sparing; /* `chosen` is NULL unless the attempt evicts. */
};

/* ---- into the answer ---- */

static struct mst_str keep(const struct look *l, struct mst_str s)
{
    return s.p ? mst_arena_str(l->arena, s) : s;
}

static struct mst_str node_name(const struct look *l, uint32_t row)
{
    return mst_sym_str(l->placer->cluster->syms, l->placer->cluster->nodes.name[row]);
}

static mst_seats new_seats(const struct look *l, uint32_t max)
{
    return (mst_seats){ MST_NEW_N(l->arena, struct mst_seat, max), 0 };
}

static void add_seat(const struct look *l, mst_seats *seats, uint32_t pod, struct mst_str node)
{
    seats->v[seats->n++] = (struct mst_seat){
        .pod = mst_engine_pod_key(l->engine, l->arena, pod),
        .node = node,
    };
}

/* The node that it is promised by this attempt; not what it was promised before. */
static void add_nomination(const struct look *l, uint32_t pod, const struct mst_failure *failure)
{
    mst_sym before = l->placer->cluster->pods.v[pod].status_nominated;
    if (failure->nominated == MST_NNN_SET && failure->node != before)
        add_seat(l, &l->out->nominated, pod, mst_sym_str(l->placer->cluster->syms, failure->node));
}

static struct mst_evictee evictee_of(const struct look *l, const struct mst_victims *victims,
                                     uint32_t i)
{
    const uint32_t pod = victims->pods[i];
    const struct mst_cluster *c = l->placer->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    struct mst_evictee e = {
        .pod = mst_engine_pod_key(l->engine, l->arena, pod),
        .node = p->node_name == MST_SYM_NONE ? MST_STR("") : mst_sym_str(c->syms, p->node_name),
        .priority = mst_pod_victim_priority(c, pod),
        .leaving = p->deleting,
    };
    const uint32_t unit = mst_victims_unit(c, victims, i);
    const struct mst_group_row *g = unit == MST_ROW_NONE ? NULL : &c->groups.v[unit];
    if (g)
        e.unit = mst_arena_printf(l->arena, "%.*s/%.*s", MST_ARG(mst_sym_str(c->syms, g->ns)),
                                  MST_ARG(g->name));
    return e;
}

static struct mst_eviction_plan plan_of(const struct look *l, const struct mst_victims *victims)
{
    struct mst_eviction_plan plan = {
        .node = victims->node == MST_ROW_NONE ? MST_STR("cluster") : node_name(l, victims->node),
        .pods = { MST_NEW_N(l->arena, struct mst_evictee, victims->n), victims->n },
        .violations = victims->violations,
        .group_disruptions = l->out->kind != MST_ENTITY_POD ? victims->group_disruptions : 0,
    };
    for (uint32_t i = 0; i < victims->n; i++)
        plan.pods.v[i] = evictee_of(l, victims, i);
    if (l->sparing.chosen && l->sparing.chosen->node != victims->node)
        plan.spared = mst_str_of(mst_why_plan_is_spared(&l->sparing, victims));
    return plan;
}

/* ---- a lone pod ---- */

/* What every dry run answered, by name of the node. */
static void fill_trials(const struct look *l, const mst_preempt_trials *trials)
{
    struct mst_preempt_answer *out = l->out;
    out->candidates.v = MST_NEW_N(l->arena, struct mst_eviction_plan, trials->n);
    out->rejected.v = MST_NEW_N(l->arena, struct mst_preempt_refusal, trials->n);
    MST_EACH_ITEM (t, *trials)
        if (t->helps)
            out->candidates.v[out->candidates.n++] = plan_of(l, &t->victims);
        else
            out->rejected.v[out->rejected.n++] =
                (struct mst_preempt_refusal){ .node = node_name(l, t->node),
                                              .why = keep(l, t->why_not) };
    mst_sort(out->candidates.v, out->candidates.n, sizeof(*out->candidates.v), mst_compare_strs,
             NULL);
    mst_sort(out->rejected.v, out->rejected.n, sizeof(*out->rejected.v), mst_compare_strs, NULL);
}

/* Nodes that were not tried: nobody's going changes what they say. */
static void fill_hopeless(const struct look *l, uint32_t pod, const struct mst_pick *pick)
{
    struct mst_preempt_answer *out = l->out;
    const struct mst_nodes *nodes = &l->placer->cluster->nodes;
    out->hopeless.v = MST_NEW_N(l->arena, struct mst_preempt_refusal, nodes->count);
    for (uint32_t row = 0; pick->verdict && row < nodes->count; row++) {
        if (!(pick->verdict[row] & MST_VERDICT_UNRESOLVABLE))
            continue;
        struct mst_reasons reasons = { .arena = l->arena };
        mst_eval_reasons(pick->eval, pod, row, pick->verdict[row], &reasons);
        out->hopeless.v[out->hopeless.n++] =
            (struct mst_preempt_refusal){ .node = node_name(l, row),
                                          .why = mst_reasons_joined(&reasons, l->arena) };
    }
    mst_sort(out->hopeless.v, out->hopeless.n, sizeof(*out->hopeless.v), mst_compare_strs, NULL);
}

static void refuse_everywhere(const struct look *l, struct mst_str why)
{
    l->out->rejected.v = MST_NEW(l->arena, struct mst_preempt_refusal);
    l->out->rejected.v[0] =
        (struct mst_preempt_refusal){ .node = MST_STR("*"), .why = keep(l, why) };
    l->out->rejected.n = 1;
}

/* The policy says Never: what would have come of it otherwise. */
static void ask_what_if(struct look *l, uint32_t pod, const struct mst_pick *pick)
{
    struct mst_engine *engine = l->engine;
    struct mst_preempt x = mst_engine_preempt(engine, l->placer->fw);
    struct mst_preemption other;
    l->placer->cluster->pods.v[pod].never_preempts = false;
    mst_preempt_pod(&x, pod, pick, NULL, &other);
    l->placer->cluster->pods.v[pod].never_preempts = true;
    l->out->never = true;
    l->out->what_if = other.code == MST_SUCCESS;
    if (l->out->what_if)
        l->out->allowed = plan_of(l, &other.victims);
}

static void fill_pod(struct look *l, uint32_t pod, const struct mst_rehearsal *r)
{
    struct mst_preempt_answer *out = l->out;
    out->nominated = new_seats(l, 1);
    out->binds = new_seats(l, 1);
    if (r->binds) {
        add_seat(l, &out->binds, pod, node_name(l, r->pick.node));
        return;
    }
    out->message = keep(l, r->no.failure.message);
    add_nomination(l, pod, &r->no.failure);
    fill_trials(l, r->no.trials);
    if (!r->no.asked)
        return;
    fill_hopeless(l, pod, &r->pick);
    struct mst_preempt x = mst_engine_preempt(l->engine, l->placer->fw);
    struct mst_str why;
    if (!mst_preempt_eligible(&x, pod, &r->pick, &why))
        refuse_everywhere(l, why);
    if (l->placer->cluster->pods.v[pod].never_preempts)
        ask_what_if(l, pod, &r->pick);
}

/* ---- a group ---- */

/* The members' words, each once, one a line: the group's condition keeps what it says. */
static struct mst_str joined_texts(const struct look *l, struct mst_str *texts, uint32_t n)
{
    struct mst_str all = MST_STR("");
    mst_sort_strs(texts, n);
    for (uint32_t i = 0; i < n; i++)
        if (texts[i].n && (i == 0 || !mst_str_eq(texts[i], texts[i - 1])))
            all = mst_arena_printf(l->arena, "%.*s%s%.*s", MST_ARG(all), all.n ? "\n" : "",
                                   MST_ARG(texts[i]));
    return all;
}

static void fill_members(struct look *l, const struct mst_group_try *t)
{
    struct mst_preempt_answer *out = l->out;
    const mst_group_outcomes all = mst_tree_outcomes(l->engine, t);
    const struct mst_group_outcome *leaf = all.v; /* members and outcomes are both in tree order */
    struct mst_str *said = MST_NEW_N(l->arena, struct mst_str, t->member_count);
    uint32_t n = 0;
    out->binds = new_seats(l, t->member_count);
    out->nominated = new_seats(l, t->member_count);
    for (uint32_t i = 0; i < t->member_count; i++) {
        const struct mst_member *m = &t->members[i];
        while (leaf->group->group != l->placer->cluster->pods.v[m->pod].group)
            leaf++;
        if (t->code == MST_SUCCESS && m->state == MST_MEMBER_PLACED) {
            add_seat(l, &out->binds, m->pod, node_name(l, m->pick.node));
            continue;
        }
        struct mst_failure failure = mst_group_failure_of(leaf->cause, m, &leaf->texts);
        add_nomination(l, m->pod, &failure);
        said[n++] = failure.message;
    }
    mst_sort(out->binds.v, out->binds.n, sizeof(*out->binds.v), mst_compare_strs, NULL);
    mst_sort(out->nominated.v, out->nominated.n, sizeof(*out->nominated.v), mst_compare_strs, NULL);
    const struct mst_group_row *g = &l->placer->cluster->groups.v[t->group];
    if (mst_str_is(g->initially_scheduled.status, "True"))
        out->message = joined_texts(l, said, n);
    else if (t->code != MST_SUCCESS)
        out->message = keep(l, all.v[0].texts.condition);
}

/* What a group would come to whose policy is Never. */
static void ask_what_if_group(struct look *l, const struct mst_group_try *t)
{
    struct mst_group_try other = *t;
    struct mst_preemption p = { .code = MST_UNSCHEDULABLE };
    other.asks_what_if = true;
    other.post = MST_STR_NONE;
    mst_group_look_for_victims(l->engine, &other, &p);
    l->out->never = true;
    l->out->what_if = p.code == MST_SUCCESS && !p.ongoing;
    if (l->out->what_if)
        l->out->allowed = plan_of(l, &p.victims);
}

static void fill_group(struct look *l, const struct mst_rehearsal *r)
{
    fill_members(l, &r->group);
    if (r->group.code == MST_UNSCHEDULABLE && r->no.preemption.code != MST_SUCCESS &&
        mst_group_never_preempts(l->engine, &r->group))
        ask_what_if_group(l, &r->group);
}

/* ---- the record ---- */

/* A team's job has two reasons to evict, and naming one alone could point to the wrong one. */
static const char *setting_against(const struct look *l, struct mst_ref job)
{
    const struct mst_cluster *c = l->placer->cluster;
    if (mst_job_team(c, job) == MST_ROW_NONE ||
        mst_evicts_for_reason(c->evictions, MST_EVICTED_RECLAIM))
        return mst_setting_against(c, MST_EVICTED_PRIORITY, l->arena);
    return mst_arena_printf(l->arena, "%s%s", mst_setting_against(c, MST_EVICTED_RECLAIM, l->arena),
                            mst_spares_lower(c) ? " and Priority" : "")
        .p;
}

static void rehearse(struct look *l, struct mst_preview *preview)
{
    mst_preempt_trials trials = { 0 };
    struct mst_rehearsal r;
    mst_preview_rehearse(preview, &trials, &r);
    struct mst_team_store *store = mst_share_store(l->engine);
    if (r.evicts)
        l->sparing =
            (struct mst_sparing){ l->placer->cluster, preview->entity, &r.no.preemption.victims,
                                  store ? mst_team_store_tree(store) : NULL };
    if (!r.complete)
        l->out->message = keep(l, r.refusal);
    else if (mst_ref_is_group(preview->entity))
        fill_group(l, &r);
    else
        fill_pod(l, preview->entity.row, &r);
    mst_vec_done(&trials);
    l->out->setting = setting_against(l, preview->entity);
    if (r.binds)
        l->out->result = MST_PREEMPT_SCHEDULED;
    if (r.evicts) {
        l->out->result = MST_PREEMPT_PREEMPTING;
        l->out->chosen = plan_of(l, &r.no.preemption.victims);
        if (mst_ref_is_group(preview->entity))
            l->out->spared = mst_spared_jobs(&l->sparing, l->arena);
    }
    l->sparing.chosen = NULL;
}

static void begin(const struct look *l, struct mst_ref entity)
{
    const struct mst_cluster *c = l->placer->cluster;
    struct mst_preempt_answer *out = l->out;
    const struct mst_entity_meta meta = mst_ref_meta(c, entity);
    *out = (struct mst_preempt_answer){ .kind = mst_shown_kind(c, entity),
                                        .result = MST_PREEMPT_UNSCHEDULABLE };
    out->ns = mst_sym_str(c->syms, meta.ns);
    out->name = keep(l, meta.name);
    out->priority = meta.priority;
}

static bool preempt_in_pool(struct mst_engine *engine, struct mst_ref entity,
                            struct mst_arena *arena, struct mst_preempt_answer *out,
                            struct mst_effects *calls)
{
    const struct mst_share_verdict team = mst_explain_team(engine, entity, arena).verdict;
    struct mst_preview preview;
    mst_preview_begin(&preview, engine, entity);
    mst_share_limit_preview(engine);
    struct look l = { .engine = engine, .placer = &preview.placer, .arena = arena, .out = out };
    begin(&l, entity);
    if (!preview.ready) {
        out->result = MST_PREEMPT_GATED;
        if (!mst_ref_is_group(entity))
            out->message =
                keep(&l, mst_queue_gate_text(mst_engine_queue(engine), entity.row, arena));
    } else if (team.stop && !team.may_evict) {
        out->message = team.message;
    } else {
        rehearse(&l, &preview);
    }
    if (preview.ready && mst_devices_exhausted(l.placer->cluster->devices)) {
        begin(&l, entity);
        out->message = MST_STR(MST_DEVICE_BUDGET_TEXT);
    }
    return mst_preview_end(&preview, calls);
}

/* As an attempt does, it prefers a pool that needs no victims. That choice asks no extender. */
bool mst_explain_preempt(struct mst_engine *engine, struct mst_ref entity, struct mst_arena *arena,
                         struct mst_preempt_answer *out, struct mst_effects *calls)
{
    const struct mst_aside *aside = mst_aside_of(&engine->cluster, entity);
    if (aside) { /* A trial could repeat the crash. */
        const struct mst_placer placer = { .cluster = &engine->cluster };
        begin(&(struct look){ .engine = engine, .placer = &placer, .arena = arena, .out = out },
              entity);
        out->result = MST_PREEMPT_GATED;
        out->message = mst_aside_text(aside, arena);
        return true;
    }
    const struct mst_pool_list open = mst_open_pools(engine, entity);
    struct mst_asks *asks = engine->evals.asks;
    uint32_t best = open.v[0];
    bool fits = false;
    engine->evals.asks = NULL;
    for (uint32_t i = open.n; open.n > 1 && i-- > 0;) {
        mst_pool_choose(engine, entity, open.v[i]);
        (void)preempt_in_pool(engine, entity, arena, out, calls);
        fits |= out->result == MST_PREEMPT_SCHEDULED;
        if (fits ? out->result == MST_PREEMPT_SCHEDULED
                 : out->result == MST_PREEMPT_PREEMPTING && !(open.spared >> i & 1))
            best = open.v[i];
    }
    engine->evals.asks = asks;
    mst_pool_choose(engine, entity, best);
    const bool complete = preempt_in_pool(engine, entity, arena, out, calls);
    mst_pool_choose(engine, entity, MST_POOL_ANY);
    return complete;
}
