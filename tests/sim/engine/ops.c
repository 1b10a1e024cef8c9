/*
 * ops.c - the random changes of every world: nodes, pods, groups and trees come, change and go.
 */
#include "sim.h"

/* ---- nodes ---- */

void sim_add_node(struct sim *s, int i)
{
    struct sim_world *w = &s->world;
    w->nodes[i] = (struct sim_node){ .live = true,
                                     .cpu = 1000 * (1 + sim_draw(w, 8)),
                                     .memory = 10 * (1 + sim_draw(w, 10)),
                                     .pods = sim_chance(w, 20) ? sim_draw(w, 4) : 20,
                                     .zone = sim_draw(w, SIM_ZONES),
                                     .unschedulable = sim_chance(w, 10),
                                     .tainted = sim_chance(w, 20) };
    w->newest_node_s = w->nodes[i].created_s = s->now / SIM_SECOND;
    sim_changed(s, i, SIM_NONE);
    sim_send_node(s, i);
}

static void change_node(struct sim *s, int i)
{
    struct sim_world *w = &s->world;
    struct sim_node *n = &w->nodes[i];
    switch (sim_draw(w, 5)) {
    case 0: n->cpu = 1000 * (1 + sim_draw(w, 8)); break;
    case 1: n->unschedulable = !n->unschedulable; break;
    case 2: n->tainted = !n->tainted; break;
    case 3: n->zone = sim_draw(w, SIM_ZONES); break;
    default: n->pods = sim_chance(w, 50) ? sim_draw(w, 4) : 20; break;
    }
    sim_changed(s, i, SIM_NONE);
    sim_send_node(s, i);
}

static void node_op(struct sim *s)
{
    struct sim_world *w = &s->world;
    int i = sim_draw(w, SIM_NODES);
    if (!w->nodes[i].live) {
        sim_add_node(s, i);
    } else if (sim_chance(w, 75)) {
        change_node(s, i);
    } else {
        sim_remove_node(s, i);
    }
}

/* ---- pods ---- */

static int free_pod(struct sim *s)
{
    int i = sim_draw(&s->world, SIM_PODS);
    for (int k = 0; k < SIM_PODS; k++, i = (i + 1) % SIM_PODS)
        if (!s->world.pods[i].live)
            return i;
    return SIM_NONE;
}

/* What a pod says about others, and the label by which others speak about it. */
static void wish(struct sim *s, struct sim_pod *p)
{
    struct sim_world *w = &s->world;
    p->app = p->group == SIM_NONE ? sim_draw(w, SIM_APPS) : w->groups[p->group].app;
    p->wish = p->group == SIM_NONE ? (enum sim_wish)sim_draw(w, 4) : w->groups[p->group].wish;
    p->from = sim_draw(w, SIM_APPS);
    p->by_zone = sim_chance(w, 30);
    p->skew = 1 + sim_draw(w, 2);
    sim_trace(s, "  a%d, wish %d: from a%d by %s, skew %d\n", p->app, p->wish, p->from,
              p->by_zone ? "zone" : "host", p->skew);
}

/* Role 0 is the first member's, and now and then a surplus one's. */
static int draw_role(struct sim_world *w, int self)
{
    for (int i = 0; i < SIM_PODS; i++)
        if (i != self && w->pods[i].live && w->pods[i].group == w->pods[self].group &&
            !w->pods[i].deleting && w->pods[i].role == 0)
            return sim_chance(w, 90);
    return 0;
}

static void shape_pod(struct sim *s, int i, bool odd)
{
    struct sim_world *w = &s->world;
    struct sim_pod *p = &w->pods[i];
    if (p->group == SIM_NONE) {
        p->cpu = 500 * (1 + sim_draw(w, 6));
        p->memory = 5 * (1 + sim_draw(w, 4));
        p->zone = sim_chance(w, 30) ? sim_draw(w, SIM_ZONES) : SIM_NONE;
        p->tolerates = sim_chance(w, 40);
        p->priority = 10 * sim_draw(w, 3);
        p->port = sim_chance(w, 20) ? 8080 : 0;
        SIM_FEATURES(s, design, &p->extras);
        return;
    }
    const struct sim_group *g = &w->groups[p->group];
    p->cpu = g->cpu;
    p->memory = g->memory;
    p->zone = g->zone;
    p->tolerates = g->tolerates;
    p->priority = g->priority + (odd && sim_chance(w, 3) ? 10 : 0);
    p->never = odd && sim_chance(w, 2);
    p->extras = g->extras;
    p->role = g->roles ? draw_role(w, i) : 0;
    if (g->roles && !p->role && !sim_has_ranks(w, p->group)) /* Ranks share a template. */
        p->extras.device = SIM_NO_DEVICE;
}

/* A live pod in that place is replaced, and the watch shows it as one update. */
static void add_pod(struct sim *s, int i, int group)
{
    struct sim_world *w = &s->world;
    struct sim_pod *p = &w->pods[i];
    /* One odd member blocks its whole tree, so trees get fewer. */
    const bool odd = sim_parent(w, group) == SIM_NONE || sim_chance(w, 15);
    if (p->succeeded)
        sim_remove_pod(s, i);
    sim_note_loss(s, i);
    if (p->live) {
        sim_changed(s, SIM_NONE, p->group);
        SIM_FEATURES(s, pod_ended, i);
    }
    s->attempts[i] = (struct sim_attempt){ 0 };
    *p = (struct sim_pod){ .live = true,
                           .uid = ++w->uids,
                           .created_s = s->now / SIM_SECOND,
                           .group = group,
                           .node = SIM_NONE,
                           .nominated = SIM_NONE,
                           .gated = sim_chance(w, 12) && odd,
                           .other_scheduler = sim_chance(w, 3) && odd };
    shape_pod(s, i, odd);
    sim_trace(s,
              "  new p%d u%u group g%d role %d cpu %lld memory %lld prio %d z%d device %d "
              "volume %d budget %d%s%s%s%s\n",
              i, p->uid, group, p->role, (long long)p->cpu, (long long)p->memory, p->priority,
              p->zone, p->extras.device, p->extras.volume, p->extras.budget,
              p->tolerates ? " tolerates" : "", p->never ? " never" : "", p->gated ? " gated" : "",
              p->other_scheduler ? " other" : "");
    if (w->domains)
        wish(s, p);
    SIM_FEATURES(s, pod_added, i);
    sim_send_pod(s, i);
}

void sim_recreate_pod(struct sim *s, int i)
{
    struct sim_world *w = &s->world;
    struct sim_pod *p = &w->pods[i];
    const struct sim_pod old = *p;
    s->attempts[i] = (struct sim_attempt){ 0 };
    *p = (struct sim_pod){ .live = true,
                           .recreated = true,
                           .uid = ++w->uids,
                           .created_s = s->now / SIM_SECOND,
                           .node = SIM_NONE,
                           .nominated = SIM_NONE,
                           .group = old.group,
                           .controller = old.controller,
                           .role = old.role,
                           .cpu = old.cpu,
                           .memory = old.memory,
                           .port = old.port,
                           .zone = old.zone,
                           .tolerates = old.tolerates,
                           .priority = old.priority,
                           .never = old.never,
                           .meek = old.meek,
                           .extras = old.extras,
                           .wish = old.wish,
                           .app = old.app,
                           .from = old.from,
                           .by_zone = old.by_zone,
                           .skew = old.skew };
    sim_trace(s, "  p%d is recreated as u%u\n", i, p->uid);
    SIM_FEATURES(s, pod_added, i);
    sim_send_pod(s, i);
}

void sim_add_pods(struct sim *s, int group, int count)
{
    for (int k = 0; k < count; k++) {
        const int i = free_pod(s);
        if (i != SIM_NONE)
            add_pod(s, i, group);
    }
}

static void pod_add_op(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int group = sim_chance(w, 60) ? sim_draw(w, SIM_GROUPS) : SIM_NONE;
    sim_add_pods(s, group, group == SIM_NONE ? 1 : 1 + sim_draw(w, 4));
}

static void change_pod(struct sim *s, int i)
{
    struct sim_world *w = &s->world;
    struct sim_pod *p = &w->pods[i];
    int node = sim_draw(w, SIM_NODES);
    if (w->domains && sim_chance(w, 20)) {
        p->app = sim_draw(w, SIM_APPS);
        sim_trace(s, "  p%d is a%d\n", i, p->app);
        sim_changed(s, SIM_NONE, SIM_NONE);
        sim_send_pod(s, i);
        return;
    }
    const bool was_unplaced = p->group != SIM_NONE && !w->groups[p->group].placed;
    switch (sim_draw(w, 6)) {
    case 0: p->gated = false; break;
    case 1: /* another scheduler binds it, perhaps to a node nobody knows */
        if (p->node != SIM_NONE || p->gated)
            return;
        p->started_s = s->now / SIM_SECOND;
        p->node = node;
        if (p->group != SIM_NONE)
            w->groups[p->group].placed = true;
        p->nominated = SIM_NONE;
        break;
    case 2:
        if (p->node != SIM_NONE || p->other_scheduler)
            break;
        p->nominated = sim_chance(w, 50) ? node : SIM_NONE;
        p->nominated_outside = true;
        break;
    case 3:
        if (p->node != SIM_NONE)
            p->allocated = sim_chance(w, 50) ? p->cpu + 500 : p->cpu;
        break;
    case 4:
        if (p->group == SIM_NONE && p->node == SIM_NONE)
            p->tolerates = true;
        break;
    default: p->deleting = true; break;
    }
    sim_changed(s, p->node, p->group);
    sim_trace(s, "  p%d changes: gated %d node %d nominated %d deleting %d\n", i, p->gated, p->node,
              p->nominated, p->deleting);
    /* A gang that rests on evidence has now started, so its Job gets the annotation. */
    if (was_unplaced && w->groups[p->group].placed && w->groups[p->group].unasked &&
        w->groups[p->group].live)
        sim_send_group(s, p->group);
    sim_send_pod(s, i);
}

static void pod_op(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int i = sim_draw(w, SIM_PODS), draw = sim_draw(w, 100);
    if (!w->pods[i].live)
        return;
    if (draw < 55)
        change_pod(s, i);
    else if (draw < 70 && w->pods[i].node != SIM_NONE)
        sim_finish_pod(s, i, sim_chance(w, 50));
    else if (draw < 90)
        sim_remove_pod(s, i);
    else
        add_pod(s, i, w->pods[i].group);
}

static void service_op(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct mst_object *o = sim_service_object(w, sim_draw(w, SIM_APPS));
    sim_send(s, sim_chance(w, 60) ? MST_EVENT_SET : MST_EVENT_REMOVE, o);
}

/* ---- groups ---- */

/* What members look like is decided before the group is there: they may come first. */
static void dream_group(struct sim *s, int i)
{
    struct sim_world *w = &s->world;
    struct sim_group *g = &w->groups[i];
    g->cpu = 500 * (1 + sim_draw(w, 4));
    g->memory = 5 * (1 + sim_draw(w, 3));
    g->zone = sim_chance(w, 25) ? sim_draw(w, SIM_ZONES) : SIM_NONE;
    g->tolerates = sim_chance(w, 30);
    g->priority = 10 * sim_draw(w, 3);
    if (sim_parent(w, i) != SIM_NONE)
        g->priority = w->groups[0].priority;
    SIM_FEATURES(s, design, &g->extras);
    if (!w->domains)
        return;
    g->app = sim_draw(w, SIM_APPS);
    g->wish = sim_chance(w, 70) ? SIM_NO_WISH : (enum sim_wish)sim_draw(w, 4);
}

static void new_group(struct sim *s, int i)
{
    struct sim_world *w = &s->world;
    struct sim_group *g = &w->groups[i];
    g->life += g->live;
    g->edits = 0;
    g->grown_with = 0;
    g->live = true;
    g->uid = ++w->uids;
    g->gang = sim_chance(w, 75) || g->form != SIM_NATIVE;
    g->min = 1 + sim_draw(w, 5);
    g->whole = sim_chance(w, 30);
    g->one_zone = w->topology && sim_chance(w, 60);
    g->cond.set = g->disruption.set = g->reserved.set = g->health.set = g->was_true = false;
    g->reserves &= g->form != SIM_NATIVE;
    sim_trace(s, "  new g%d form %d %s %d prio %d%s%s%s\n", i, g->form, g->gang ? "gang" : "basic",
              g->min, g->priority, g->one_zone ? " one zone" : "", g->whole ? " whole" : "",
              g->roles ? " roles" : "");
    sim_changed(s, SIM_NONE, i);
    sim_send_group(s, i);
}

static void group_op(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int i = sim_draw(w, SIM_GROUPS);
    struct sim_group *g = &w->groups[i];
    sim_changed(s, SIM_NONE, i);
    if (!g->live || sim_chance(w, 10)) { /* a live one is replaced: same name, new UID */
        new_group(s, i);
    } else if (sim_chance(w, 75) || !sim_has_object(g)) {
        sim_note_edit(s, i);
        g->min = 1 + sim_draw(w, 5);
        sim_trace(s, "  g%d min %d\n", i, g->min);
        sim_send_group(s, i);
    } else {
        g->live = false;
        sim_send_group_gone(s, i);
        g->life++;
    }
}

/* A whole gang, members before their group or after it. */
static void gang_op(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int i = sim_draw(w, SIM_GROUPS);
    if (!sim_has_object(&w->groups[i]))
        sim_add_pods(s, i, sim_chance(w, 50) ? 1 : w->groups[i].min);
    if (w->groups[i].live)
        return;
    const bool first = sim_chance(w, 50);
    if (first)
        new_group(s, i);
    sim_add_pods(s, i, 2 + sim_draw(w, 4));
    if (!first)
        new_group(s, i);
}

/* All pods of a job start to terminate, and replacements arrive one by one. */
static void restart_job_op(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int group = sim_draw(w, SIM_GROUPS);
    sim_trace(s, "  g%d restarts\n", group);
    for (int i = 0; i < SIM_PODS; i++) {
        struct sim_pod *p = &w->pods[i];
        if (!p->live || p->group != group)
            continue;
        p->deleting = true;
        sim_changed(s, SIM_NONE, group);
        if (p->node == SIM_NONE)
            sim_remove_pod(s, i);
        else
            sim_send_pod(s, i);
    }
    for (int k = 0; k < w->groups[group].min; k++) {
        sim_add_pods(s, group, 1);
        (void)sim_step(s);
    }
}

static void composite_op(struct sim *s, int i)
{
    struct sim_world *w = &s->world;
    struct sim_group *c = &w->composites[i];
    sim_changed(s, SIM_NONE, 0);
    if (c->live && sim_chance(w, 30)) {
        sim_trace(s, "  remove c%d\n", i);
        c->live = false;
        sim_send(s, MST_EVENT_REMOVE, sim_composite_object(w, i));
        return;
    }
    *c = (struct sim_group){ .live = true, .uid = ++w->uids, .priority = w->groups[0].priority };
    c->gang = i || sim_chance(w, 75);
    c->min = 1 + sim_draw(w, 2);
    c->one_zone = w->topology && sim_chance(w, 40);
    sim_trace(s, "  new c%d %s %d%s\n", i, c->gang ? "gang" : "basic", c->min,
              c->one_zone ? " one zone" : "");
    sim_send(s, MST_EVENT_SET, sim_composite_object(w, i));
}

/* ---- sequences ---- */

void sim_populate(struct sim *s)
{
    for (int i = 0; i < SIM_GROUPS; i++)
        dream_group(s, i);
    for (int i = 0; i < SIM_NODES / 2; i++)
        sim_add_node(s, i);
    SIM_FEATURES(s, begin);
    SIM_FEATURES(s, list);
    for (int i = 0; i < SIM_GROUPS; i++)
        if (!sim_has_object(&s->world.groups[i]))
            new_group(s, i);
    for (int i = 0; i < SIM_COMPOSITES && s->world.trees; i++)
        composite_op(s, i);
}

void sim_single_op(struct sim *s)
{
    static void (*const ops[])(struct sim *) = { node_op, node_op,  pod_op,    pod_op,
                                                 pod_op,  group_op, pod_add_op };
    s->single_ops++;
    ops[sim_draw(&s->world, MST_COUNT(ops))](s);
}

void sim_op(struct sim *s)
{
    struct sim_world *w = &s->world;
    if (w->domains && sim_chance(w, 3))
        service_op(s);
    if (w->restarts && sim_chance(w, 3))
        sim_restart(s);
    if (sim_chance(w, 3))
        restart_job_op(s);
    if (s->binds.n && w->nodes[s->binds.v[0].node].live && sim_chance(w, 2))
        sim_remove_node(s, s->binds.v[0].node);
    if (w->trees && sim_chance(w, 2))
        composite_op(s, sim_draw(w, SIM_COMPOSITES));
    while (s->writes.n && sim_chance(w, 60))
        sim_answer_write(s, (uint32_t)sim_draw(w, (int)s->writes.n));
    SIM_FEATURES(s, op);
    const int draw = sim_draw(w, 100);
    if (draw < 12)
        node_op(s);
    else if (draw < 28)
        pod_add_op(s);
    else if (draw < 33)
        gang_op(s);
    else if (draw < 41)
        group_op(s);
    else if (draw < 62)
        pod_op(s);
    else if (draw < 85 && s->binds.n)
        sim_answer_bind(s, (uint32_t)sim_draw(w, (int)s->binds.n));
    else if (draw < 95 && s->evictions.n)
        sim_answer_eviction(s, (uint32_t)sim_draw(w, (int)s->evictions.n));
    else
        sim_wait(s, sim_chance(w, 80) ? sim_draw(w, 3000) * (SIM_SECOND / 1000)
                                      : sim_draw(w, 30) * SIM_SECOND);
    mst_engine_check(s->engine);
    for (int n = sim_draw(w, 4); n > 0; n--)
        (void)sim_step(s);
}
