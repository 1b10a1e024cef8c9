/*
 * contest_stage.c - draws the queues, pools and running jobs of a contest (contest.h).
 */
#include "contest.h"

void sim_contest_configure(struct sim *s, struct mst_buf *args)
{
    struct sim_world *w = &s->world;
    w->moves.per_hour = 60;
    mst_buf_text(args, "consolidateAfter: 1s, moveMinRuntime: 0s, ");
    w->queues.on = sim_chance(w, 65);
    if (!w->queues.on)
        return;
    w->queues.reclaim = sim_chance(w, 10) ? SIM_RECLAIM_NEVER : SIM_RECLAIM_GUARANTEE;
    w->queues.configured = 1u << SIM_CPU;
    mst_buf_printf(args, "queues: {poolLabel: zone, resources: [cpu], reclaim: %s}, ",
                   w->queues.reclaim == SIM_RECLAIM_NEVER ? "Never" : "Guarantee");
}

void sim_contest_add_gang(struct sim *s, const struct sim_pod *member, int size)
{
    s->world.groups[member->group] = (struct sim_group){ .live = true,
                                                         .uid = ++s->world.uids,
                                                         .gang = true,
                                                         .min = size,
                                                         .priority = member->priority,
                                                         .zone = SIM_NONE };
    sim_send_group(s, member->group);
}

/* The guarantees fit the cluster even while it lacks a node. */
static void declare_queues(struct sim *s, struct sim_contest *x)
{
    struct sim_world *w = &s->world;
    struct sim_queue *teams = sim_declare_teams(s);
    const int64_t used = x->size * NODE_CPU + NODE_CPU / 2;
    x->covered = sim_chance(w, 55);
    teams[HOME].guarantee.n[SIM_CPU] = x->covered ? used : 0;
    teams[HOME].limit.n[SIM_CPU] = sim_chance(w, 50) ? used : SIM_UNLIMITED;
    teams[HOME].irreclaimable = sim_chance(w, 10);
    teams[HOME].min_runtime_s = sim_chance(w, 10) ? 7200 : SIM_NONE;
    teams[AWAY].guarantee.n[SIM_CPU] = x->covered && sim_chance(w, 50) ? 0 : 3 * NODE_CPU / 2;
    w->queues.by_pool = sim_chance(w, 50);
    w->queues.pools = "012";
    for (int q = 0; q < SIM_CLUSTER; q++)
        w->queues.barred[q] = w->queues.by_pool ? 1u << 2 : ~1u;
    SIM_FEATURES(s, list);
    const int zones = SIM_ZONES - (w->queues.by_pool && !s->o.idle_pool);
    for (int zone = 1; zone < zones; zone++) {
        w->nodes[IDLE + zone - 1] = (struct sim_node){
            .live = true, .cpu = NODE_CPU, .memory = 100, .pods = 20, .zone = zone
        };
        sim_send_node(s, IDLE + zone - 1);
    }
}

static void start_movable(struct sim *s, struct sim_contest *x)
{
    const bool gang = sim_chance(&s->world, 30);
    const int size = 1 + gang;
    x->movable = sim_shape(gang ? MOVABLE_GANG : SIM_NONE, NODE_CPU / 2 / size, HOME);
    x->movable.priority = HOME_PRIORITY * (1 + sim_draw(&s->world, 2));
    x->movable.controller = !gang;
    x->movable.extras.movable = true;
    if (gang)
        sim_contest_add_gang(s, &x->movable, size);
    for (int i = 0; i < size; i++)
        (void)sim_start_on(s, x->movable, SOURCE);
}

struct sim_contest sim_contest_populate(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_contest x = { .size = 1 + sim_draw(w, GANG_SIZE_MAX),
                             .member = sim_shape(GANG, NODE_CPU, HOME) };
    for (int i = 0; i < x.size; i++)
        sim_add_plain_node(s, i, NODE_CPU);
    for (int i = SOURCE; i <= ANNEX; i++)
        sim_add_plain_node(s, i, NODE_CPU);
    w->nodes[ANNEX].tainted = true;
    sim_send_node(s, ANNEX);
    if (w->queues.on)
        declare_queues(s, &x);
    start_movable(s, &x);
    /* If this pod fills its node, a move finds only the places of the gang. */
    struct sim_pod neighbour =
        sim_shape(SIM_NONE, sim_chance(w, 25) ? NODE_CPU : NODE_CPU / 2, AWAY);
    neighbour.priority = HOME_PRIORITY;
    (void)sim_start_on(s, neighbour, DESTINATION);
    x.member.priority = HOME_PRIORITY;
    sim_contest_add_gang(s, &x.member, x.size);
    for (int i = 0; i < x.size; i++)
        (void)sim_submit(s, x.member);
    return x;
}
