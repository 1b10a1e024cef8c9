/*
 * contests.c - a gang crashes and a job is moved, while other jobs arrive (contest.h).
 *
 * Both must run again as soon as their replacements exist, unless a job has come that could have
 * evicted them. This verdict does not read the engine's holds. After each event, no job may wait
 * that could take a hold or evict, and a job that has evicted must start.
 */
#include "contest.h"
#include "holds.h"

enum { RUN_S = 200, TURN_S = 5, TURNS = 10, GRACE_S = 2 * TURN_S + 1, WAITERS_MAX = 3 };

struct play {
    struct sim_contest stage;
    uint64_t lost;     /* These members have no replacement yet. */
    uint64_t replaced; /* These moved pods have one. */
    uint64_t waiters;
    bool lacks_node, lost_node;
};

/* ---- events ---- */

/* Members fail, are deleted with or without a grace period, or lose their node. */
static void crash(struct sim *s, struct play *x)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS; i++) {
        if (w->pods[i].group != GANG || !sim_is_live(s, i) || (x->lost && sim_chance(w, 40)))
            continue;
        x->lost |= UINT64_C(1) << i;
        if (!x->lost_node && sim_chance(w, 30)) {
            x->lacks_node = x->lost_node = true;
            sim_remove_node(s, w->pods[i].node);
        }
        if (sim_chance(w, 50))
            sim_terminate(s, i);
        else if (sim_chance(w, 50))
            sim_finish_pod(s, i, false);
        else
            sim_remove_pod(s, i);
    }
}

/* Only a move makes room for this pod. */
static void add_large_pod(struct sim *s, struct play *x)
{
    struct sim_pod shape = sim_shape(SIM_NONE, NODE_CPU, AWAY);
    shape.priority = x->stage.movable.priority;
    shape.never = true;
    x->waiters |= UINT64_C(1) << sim_submit(s, shape);
}

static void add_waiter(struct sim *s, struct play *x)
{
    struct sim_world *w = &s->world;
    const bool gang = !w->groups[WAITING_GANG].live && sim_chance(w, 30);
    const int team = sim_draw(w, 2);
    struct sim_pod shape =
        sim_shape(gang ? WAITING_GANG : SIM_NONE, NODE_CPU >> sim_draw(w, 2), team);
    shape.priority = HOME_PRIORITY * sim_draw(w, 4);
    shape.never = sim_chance(w, 50);
    shape.meek = shape.never && (gang || sim_chance(w, 50));
    shape.tolerates = sim_chance(w, 25);
    sim_trace(s, "  a job of cpu %lld prio %d comes%s\n", (long long)shape.cpu, shape.priority,
              shape.meek    ? ", meek"
              : shape.never ? ", never"
                            : "");
    if (gang)
        sim_contest_add_gang(s, &shape, 2);
    for (int i = 0; i < (gang ? 2 : 1); i++)
        x->waiters |= UINT64_C(1) << sim_submit(s, shape);
}

/* A member may be replaced while it still terminates. */
static void replace(struct sim *s, struct play *x, int percent)
{
    struct sim_world *w = &s->world;
    if (x->lacks_node && sim_chance(w, percent)) {
        sim_add_plain_node(s, FRESH, NODE_CPU);
        x->lacks_node = false;
    }
    for (int i = 0; i < SIM_PODS; i++) {
        const bool moved = w->pods[i].moved.p && !w->pods[i].live && !(x->replaced >> i & 1);
        if ((!moved && !(x->lost >> i & 1)) || !sim_chance(w, percent))
            continue;
        x->lost &= ~(UINT64_C(1) << i);
        x->replaced |= (uint64_t)moved << i;
        (void)sim_submit(s, moved ? x->stage.movable : x->stage.member);
    }
}

/* ---- verdicts ---- */

/* Returns whether some waiter could evict a running pod of the home team with that priority. */
static bool is_threatened(const struct sim *s, const struct play *x, int priority)
{
    const struct sim_queues *all = &s->world.queues;
    bool covered = x->stage.covered, outranked = false, claimed = false;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        if (!(x->waiters >> i & 1))
            continue;
        const bool teammate = !all->on || p->extras.queue == HOME + 1;
        covered &= !teammate || !p->started_s;
        outranked |= teammate && !p->never && p->priority > priority;
        claimed |= !teammate && !p->never && all->v[AWAY].guarantee.n[SIM_CPU];
    }
    claimed &= !covered && all->reclaim != SIM_RECLAIM_NEVER && !all->v[HOME].irreclaimable;
    return (outranked || claimed) && !all->v[HOME].min_runtime_s;
}

static void check_return(struct sim *s, const struct play *x)
{
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        const bool member = p->group == GANG;
        if (!p->live || (!member && !p->extras.movable) || p->created_s == SIM_START_S)
            continue;
        if (is_threatened(s, x, p->priority))
            s->counts[SIM_COUNT_HOLD_TAKEN] += sim_waits(p);
        else if (sim_waits(p))
            sim_flaw(s, SIM_FLAW_HOLD,
                     "p%d has lost the place of a %s pod, which no job could have evicted", i,
                     member ? "crashed" : "moved");
        else
            s->counts[member ? SIM_COUNT_CRASH_CONTESTED : SIM_COUNT_MOVE_CONTESTED]++;
    }
}

/* Another waiter may take a preemptor's nomination, and a lost node may end it. */
static void check_preemptors(struct sim *s, const struct play *x)
{
    const struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS && !x->lost_node; i++) {
        bool wasted = x->waiters >> i & 1 && s->attempts[i].preempted && sim_waits(&w->pods[i]);
        for (int k = 0; k < SIM_PODS; k++)
            wasted &= !(x->waiters >> k & 1 && w->pods[k].started_s &&
                        (w->pods[k].priority > w->pods[i].priority ||
                         sim_may_be_rivals(&w->pods[k], &w->pods[i])));
        if (wasted)
            sim_flaw(s, SIM_FLAW_VICTIM, "p%d has evicted pods, and does not start", i);
    }
}

/* While the gang keeps its nodes and its guarantee, no waiter may count on either. */
static void check_claims(struct sim *s, const struct play *x)
{
    bool pushed_out = false; /* An uncovered gang leaves the guarantee to smaller jobs. */
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        /* A new leader dates a restarted gang from its new pods, so an equal one may be older. */
        pushed_out |= x->waiters >> i & 1 && p->extras.queue == HOME + 1 &&
                      p->priority + (p->started_s != 0) > HOME_PRIORITY;
    }
    for (int i = 0; i < SIM_PODS && !is_threatened(s, x, HOME_PRIORITY); i++) {
        const struct sim_pod *p = &s->world.pods[i];
        if (!(x->waiters >> i & 1))
            continue;
        if (p->nominated != SIM_NONE && p->nominated < x->stage.size && !x->lost_node &&
            sim_running(&s->world, GANG) < x->stage.size)
            sim_flaw(s, SIM_FLAW_HOLD, "p%d is nominated to n%d, which the gang keeps", i,
                     p->nominated);
        if (p->reclaimed && !pushed_out && p->extras.queue == HOME + 1 &&
            p->priority <= HOME_PRIORITY)
            sim_fail(s, "p%d reclaims with a guarantee that others of its team use", i);
    }
}

/* A new leader reads a destination from the moved pod, and relocates only like a running member. */
static bool survives_leader(const struct sim *s, const struct play *x)
{
    return !s->counts[SIM_COUNT_MOVE] && (!x->lacks_node || sim_running(&s->world, GANG));
}

static void end_turn(struct sim *s, const struct play *x)
{
    const bool new_leader = sim_chance(&s->world, 4);
    /* The events must not depend on how many conditions the watch has delivered. */
    const struct mst_rng rng = s->world.rngs[s->world.drawing];
    sim_pass(s, 1);
    sim_wait(s, 0);
    if (new_leader && survives_leader(s, x)) {
        s->world.restarts = true;
        sim_restart(s);
    }
    sim_pass(s, TURN_S - 1);
    sim_wait(s, 0);
    s->world.rngs[s->world.drawing] = rng;
    sim_holds_refresh(s);
    sim_check_holds.rest(s, SIM_EARLY);
    if (s->now - s->last_placement_ns >= 3 * SIM_SECOND)
        sim_check_progress.rest(s, SIM_EARLY);
}

static bool is_unsettled(const struct sim *s, const struct play *x)
{
    bool any = x->lost || x->lacks_node;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        any |= (p->live && p->deleting) || (p->moved.p && !(x->replaced >> i & 1));
    }
    return any;
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct play x = { .stage = sim_contest_populate(s) };
    const int crash_turn = sim_chance(w, 80) ? sim_draw(w, TURNS / 2) : SIM_NONE;
    const int move_turn =
        crash_turn == SIM_NONE || sim_chance(w, 50) ? sim_draw(w, TURNS / 2) : SIM_NONE;
    int waiters = 1 + sim_draw(w, WAITERS_MAX);
    s->grace_s = GRACE_S;
    sim_wait(s, RUN_S * SIM_SECOND);
    for (int turn = 0; (turn < TURNS || is_unsettled(s, &x)) && !s->failed; turn++) {
        if (turn == crash_turn)
            crash(s, &x);
        if (turn == move_turn)
            add_large_pod(s, &x);
        if (turn < TURNS && sim_chance(w, 30) && waiters-- > 0)
            add_waiter(s, &x);
        replace(s, &x, turn < TURNS ? 15 : 100);
        end_turn(s, &x);
        check_claims(s, &x);
    }
    check_return(s, &x);
    check_preemptors(s, &x);
}

const struct sim_script sim_contest = {
    .name = "contest",
    .run = run,
    .features = { &sim_feature_queues, &sim_feature_moves },
    .configure = sim_contest_configure,
};
