/*
 * gen_allocations.c - queues have allocations of some GPU minutes, and a month ends in the run.
 *
 * The leader's own accounts give the spending (check_accounts.c). The model then closes a spent
 * queue or lowers its priority, and all other checks judge the scheduler by those edited queues.
 * Unlike an edit, an allocation takes no guarantee away, and holds only new use of GPUs.
 */
#include "codec/doc.h"
#include "holds.h"
#include "script.h"

static constexpr int64_t NOVEMBER_S = 1698796800;
static constexpr int64_t DECEMBER_S = 1701388800;

static void configure(struct sim *s, struct mst_buf *)
{
    static const int64_t amounts_s[] = { 0, 36, 360, 1800, 3600 };
    struct sim_world *w = &s->world;
    struct sim_spending *all = &w->queues.spending;
    const uint64_t queues =
        sim_script_features(&(struct sim_script){ .features = { &sim_feature_queues } });
    all->on = w->gpus && !s->o.steady && s->features & queues;
    if (!all->on)
        return;
    s->now += (DECEMBER_S - SIM_START_S - 30 - sim_draw(w, 1500)) * SIM_SECOND;
    all->period_s = NOVEMBER_S;
    s->began_s = s->now / SIM_SECOND;
    for (int i = 0; i < SIM_CLUSTER; i++) {
        all->allocation_s[i] =
            sim_chance(w, 70) ? amounts_s[sim_draw(w, MST_COUNT(amounts_s))] : SIM_NONE;
        all->closes[i] = sim_chance(w, 35);
    }
}

void sim_allocation_print(const struct sim_world *w, int queue, struct mst_buf *out)
{
    const struct sim_spending *all = &w->queues.spending;
    if (all->on && all->allocation_s[queue] != SIM_NONE)
        mst_buf_printf(out, ", allocation: %g%s", (double)all->allocation_s[queue] / 3600,
                       all->closes[queue] ? ", whenSpent: Close" : "");
}

/* ---- the model ---- */

static int64_t used_s(struct sim_world *w, const struct mst_value *spending, int queue)
{
    const struct mst_str name =
        queue == SIM_DEFAULT_QUEUE ? MST_STR("default") : sim_name(&w->event, 'q', queue);
    const struct mst_value *pools = mst_value_member(mst_value_get(spending, "teams"), name);
    int64_t sum = 0, seconds;
    if (!pools || mst_value_int_at(spending, "from", 0) != w->queues.spending.period_s)
        return 0;
    MST_EACH_MEMBER (pool, pools)
        if (mst_value_int(pool + 2, &seconds))
            sum += mst_str_is(mst_value_str(pool), "z0") ? 2 * seconds : seconds;
    return sum;
}

/* The hours of a removed queue stay with its last parent. Only q0 to q3 can have one. */
static int last_parent(struct sim_world *w, const struct mst_value *spending, int queue)
{
    const struct mst_value *parent =
        mst_value_member(mst_value_get(spending, "parents"), sim_name(&w->event, 'q', queue));
    return parent ? sim_index(mst_value_str(parent)) : SIM_CLUSTER;
}

void sim_allocations_apply(struct sim_world *w)
{
    struct sim_spending *all = &w->queues.spending;
    struct sim_queue *v = w->queues.v;
    int64_t used[SIM_CLUSTER + 1] = {};
    if (!all->on)
        return;
    memcpy(all->declared, v, sizeof(all->declared));
    const struct mst_value *spending = all->seen.n ? sim_parse(w, all->seen) : nullptr;
    all->spent = 0;
    for (int i = 0; i < SIM_CLUSTER; i++) { /* A parent follows its children. */
        used[i] += spending ? used_s(w, spending, i) : 0;
        used[v[i].live ? v[i].parent : last_parent(w, spending, i)] += used[i];
        if (!v[i].live)
            continue;
        const bool spent = spending && !v[i].implicit && all->allocation_s[i] != SIM_NONE &&
                           used[i] >= all->allocation_s[i];
        all->spent |= (unsigned)spent << i;
        v[i].closed |= spent && all->closes[i];
        v[i].priority = 2 * v[i].priority - (spent && !all->closes[i]);
    }
}

void sim_review_allocations(struct sim *s)
{
    struct sim_queues *queues = &s->world.queues;
    struct sim_spending *all = &queues->spending;
    if (!all->on)
        return;
    const int64_t period_s = s->now / SIM_SECOND < DECEMBER_S ? NOVEMBER_S : DECEMBER_S;
    const bool renews = period_s != all->period_s;
    all->period_s = period_s;
    if (!queues->in_force)
        return;
    const unsigned before = all->spent;
    struct sim_queue declared[SIM_CLUSTER];
    memcpy(declared, all->declared, sizeof(declared));
    sim_queues_charge(s);
    sim_queues_enforce(&s->world, declared);
    if (all->spent == before)
        return;
    sim_trace(s, "  the spent queues are %#x\n", all->spent);
    s->counts[SIM_COUNT_SPENT] += (all->spent & ~before) != 0;
    s->counts[SIM_COUNT_RENEWED] += renews;
    sim_changed(s, SIM_NONE, SIM_NONE);
}

void sim_allocations_follow_clock(struct sim *s)
{
    if (s->world.queues.spending.period_s == NOVEMBER_S && s->now >= DECEMBER_S * SIM_SECOND)
        sim_review_allocations(s);
}

/* ---- what Close lets through ---- */

bool sim_closed_by_edit(const struct sim_world *w, unsigned queues)
{
    const struct sim_queue *v = w->queues.spending.on ? w->queues.spending.declared : w->queues.v;
    for (int i = 0; i < SIM_CLUSTER; i++)
        if (queues >> i & 1 && v[i].closed)
            return true;
    return false;
}

static bool may_spend(const struct sim_world *w, const struct sim_pod *p)
{
    return sim_gpus(w, p->memory) > 0 || p->extras.device;
}

/* A group of another form may have placeholders or stand-ins with GPUs, which are not judged. */
bool sim_is_free_of_charge(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    if (!w->queues.spending.on || sim_closed_by_edit(w, p->charge.maybe) ||
        (p->group != SIM_NONE && sim_root(w, p)->form != SIM_NATIVE))
        return false;
    SIM_EACH_HOLD (h, &s->holds)
        if (p->group != SIM_NONE && sim_hold_may_be_for(s, h, pod))
            return false;
    for (int i = 0; i < SIM_PODS; i++)
        if (w->pods[i].live && sim_together(w, i, pod) && may_spend(w, &w->pods[i]))
            return false;
    return true;
}

/* A launcher without GPUs starts at any time, so it is no sign that its job has begun. */
static bool runs_with_gpus(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS; i++) {
        const bool placed = sim_node_of(s, i) != SIM_NONE || s->attempts[i].preparing;
        if (w->pods[i].live && sim_together(w, i, pod) && may_spend(w, &w->pods[i]) && placed &&
            !s->attempts[i].bound_now)
            return true;
    }
    return false;
}

/* The old pod must be gone, or on a node that does not answer, or the team would have both. */
static bool takes_held_place(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    SIM_EACH_HOLD (h, &s->holds) {
        const struct sim_pod *old;
        if (!sim_hold_may_be_for(s, h, pod))
            continue;
        for (uint32_t at = 0; (old = sim_hold_model(s, h, &at));) {
            const bool is_gone = at > SIM_PODS || old->node == SIM_NONE ||
                                 !w->nodes[old->node].live || w->nodes[old->node].silent;
            if (is_gone && may_spend(w, old))
                return true;
        }
    }
    return false;
}

void sim_check_start_although_spent(struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    s->counts[SIM_COUNT_SPENT_PASSED]++;
    if (may_spend(w, p) && !runs_with_gpus(s, pod) && !takes_held_place(s, pod))
        sim_fail(s, "p%d begins to use GPUs in a queue that its allocation has closed", pod);
}

/* ---- hooks ---- */

static void list(struct sim *s)
{
    s->counts[SIM_COUNT_SPENT_RESTART] += s->world.queues.spending.spent != 0;
}

static bool sync(struct sim *s, int percent)
{
    const struct sim_queues *all = &s->world.queues;
    if (all->spending.stored.p == all->spending.seen.p || !all->history.n ||
        !sim_chance(&s->world, percent))
        return false;
    sim_trace(s, "  set spending %.*s\n", MST_ARG(all->spending.stored));
    sim_send_usage(s);
    return true;
}

const struct sim_feature sim_feature_allocations = {
    .name = "allocations",
    .percent = 60,
    .muster_only = true,
    .configure = configure,
    .list = list,
    .sync = sync,
};
