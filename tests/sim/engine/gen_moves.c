/*
 * gen_moves.c - consolidation is on. Most pods are marked movable, and a controller replaces most
 *               of those that are moved. Some new pods are just too large for every node.
 */
#include "cluster/movable.h"
#include "fit.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    struct sim_moves *m = &s->world.moves;
    m->min_runtime_s = sim_chance(&s->world, 50) ? 0 : 4;
    m->per_hour = sim_chance(&s->world, 20) ? 2 : 60;
    mst_buf_printf(args, "consolidateAfter: 1s, moveMinRuntime: %ds, maxMovesPerHour: %d, ",
                   m->min_runtime_s, m->per_hour);
}

static void design(struct sim *s, struct sim_extras *extras)
{
    extras->movable = sim_chance(&s->world, 85);
}

/* Few gangs are complete and free of constraints by chance. */
enum { SMALL_GANG = 3 };

static void begin(struct sim *s)
{
    struct sim_group *g = &s->world.groups[SMALL_GANG];
    g->cpu = 500;
    g->memory = 5;
    g->priority = 0;
    g->zone = SIM_NONE;
    g->tolerates = true;
    g->wish = SIM_NO_WISH;
    g->extras = (struct sim_extras){ .budget = g->extras.budget, .movable = true };
}

static void complete_small_gang(struct sim *s)
{
    const struct sim_members m = sim_members_of(s, SMALL_GANG);
    const struct sim_group *g = &s->world.groups[SMALL_GANG];
    if (g->live)
        sim_add_pods(s, SMALL_GANG, g->min - sim_total(m.live) - sim_total(m.waiting));
}

static int64_t most_free_cpu(const struct sim_world *w)
{
    int64_t most = 0;
    for (int node = 0; node < SIM_NODES; node++) {
        const struct sim_node *n = &w->nodes[node];
        int64_t left = n->live && !n->unschedulable ? n->cpu : 0;
        for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
            left -= p->live && p->node == node ? p->cpu : 0;
        most = MST_MAX(most, n->pods < 4 ? 0 : left);
    }
    return most;
}

/* pod_added gives it the shape of `model`. */
static void add_like(struct sim *s, const struct sim_pod *model)
{
    s->world.moves.model = model;
    sim_add_pods(s, model->group, 1);
    s->world.moves.model = NULL;
}

static void add_large_pod(struct sim *s)
{
    add_like(s, &(struct sim_pod){ .group = SIM_NONE,
                                   .zone = SIM_NONE,
                                   .cpu = most_free_cpu(&s->world) + 500,
                                   .memory = 5,
                                   .priority = 20,
                                   .never = true,
                                   .tolerates = true });
}

static void op(struct sim *s)
{
    struct sim_world *w = &s->world;
    if (sim_chance(w, 3))
        add_large_pod(s);
    if (sim_chance(w, 10))
        complete_small_gang(s);
    if (sim_chance(w, 8))
        add_like(s, &(struct sim_pod){ .group = SIM_NONE,
                                       .zone = SIM_NONE,
                                       .cpu = 500 * (1 + sim_draw(w, 2)),
                                       .memory = 5,
                                       .tolerates = true,
                                       .controller = w->uids + 1,
                                       .extras.movable = true });
}

static void pod_added(struct sim *s, int pod)
{
    struct sim_world *w = &s->world;
    struct sim_pod *p = &w->pods[pod];
    const struct sim_pod *model = w->moves.model;
    if (p->recreated)
        return;
    if (!model) {
        p->controller = p->group == SIM_NONE && sim_chance(w, 85) ? p->uid : 0;
        p->extras.movable &= sim_chance(w, 95);
        return;
    }
    *p = (struct sim_pod){ .live = true,
                           .uid = p->uid,
                           .created_s = p->created_s,
                           .owner_life = p->owner_life,
                           .leads = p->leads,
                           .pvc = p->pvc,
                           .node = SIM_NONE,
                           .nominated = SIM_NONE,
                           .group = model->group,
                           .role = p->extras.device ? p->role : model->role,
                           .controller = model->controller,
                           .cpu = model->cpu,
                           .memory = model->memory,
                           .port = model->port,
                           .zone = model->zone,
                           .priority = model->priority,
                           .never = model->never,
                           .tolerates = model->tolerates,
                           .extras = p->extras,
                           .wish = model->wish,
                           .app = model->app,
                           .from = model->from,
                           .by_zone = model->by_zone,
                           .skew = model->skew };
    p->extras.movable = model->extras.movable;
    if (model->uid) { /* With a longer run time or another user, a replacement may have to wait. */
        p->extras.deadline_s = model->extras.deadline_s;
        p->extras.user = model->extras.user;
    }
    sim_trace(s, "  p%d has cpu %lld and the controller %u instead\n", pod, (long long)p->cpu,
              p->controller);
}

static void pod_ended(struct sim *s, int pod)
{
    struct sim_moves *m = &s->world.moves;
    if (!s->o.script && s->world.pods[pod].moved.p && m->missing_count < SIM_PODS &&
        sim_chance(&s->world, 85))
        m->missing[m->missing_count++] = s->world.pods[pod];
}

/* The operator creates a follower only once its new leader has a node. */
static bool awaits_leader(const struct sim_world *w, const struct sim_pod *gone)
{
    bool awaits = gone->group != SIM_NONE && w->groups[gone->group].led && !gone->leads;
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        awaits &=
            !(p->live && p->group == gone->group && p->leads && p->node != SIM_NONE && !p->moved.p);
    return awaits;
}

static bool sync_controllers(struct sim *s, int percent)
{
    struct sim_moves *m = &s->world.moves;
    bool any = false;
    for (int i = m->missing_count; i-- > 0 && sim_chance(&s->world, percent);) {
        const struct sim_pod model = m->missing[i];
        if (awaits_leader(&s->world, &model))
            continue;
        m->missing[i] = m->missing[--m->missing_count];
        add_like(s, &model);
        any = true;
    }
    if (s->rested && m->provoked != s->single_ops + 1 && s->single_ops % 2) {
        m->provoked = s->single_ops + 1; /* in each probe: only without faults must the job start */
        any = true;
        add_large_pod(s);
    }
    return any;
}

static void decorate(struct sim *s, const struct sim_pod *p, struct mst_pod *pod)
{
    struct sim_world *w = &s->world;
    if (p->extras.movable)
        sim_annotate(w, &pod->meta, MST_ANN_MOVABLE, MST_STR("true"));
    if (p->controller) {
        const struct mst_str name = sim_name(&w->event, 'w', (int)p->controller);
        pod->meta.owners.v = MST_NEW(&w->event, struct mst_owner);
        pod->meta.owners.n = 1;
        *pod->meta.owners.v = (struct mst_owner){ .api_version = MST_STR("example.com/v1"),
                                                  .kind = MST_STR("Worker"),
                                                  .name = name,
                                                  .uid = name,
                                                  .controller = { true, true } };
    }
    for (uint32_t i = 0; p->moved.p && i < pod->status.conditions.n; i++) {
        struct mst_condition *c = &pod->status.conditions.v[i];
        if (!mst_str_is(c->type, "DisruptionTarget"))
            continue;
        c->reason = MST_STR(MST_REASON_MOVED);
        c->message = p->moved;
    }
}

const struct sim_feature sim_feature_moves = {
    .name = "moves",
    .percent = 40,
    .muster_only = true,
    .configure = configure,
    .design = design,
    .begin = begin,
    .op = op,
    .pod_added = pod_added,
    .pod_ended = pod_ended,
    .decorate = decorate,
    .sync = sync_controllers,
};
