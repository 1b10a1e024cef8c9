/*
 * gen_queues.c - team queues: a ConfigMap that is edited, broken and deleted, labels that change,
 * and controllers that recreate every victim at once.
 *
 * Jobs mostly name q0 to q2. The queues q3 and q4 are their parents, if they have any.
 */
#include "codec/doc.h"
#include "queues.h"

#define LABEL "scheduling.muster/queue"
enum { TEAMS = 3, RUNTIME_MAX_S = 20, CAPS_PERCENT = 25 };

static struct mst_str name_of(struct sim_world *w, int queue)
{
    return queue == SIM_DEFAULT_QUEUE ? MST_STR("default") : sim_name(&w->event, 'q', queue);
}

void sim_label_queue(struct sim_world *w, struct mst_meta *meta, int label)
{
    if (label)
        sim_label(w, meta, LABEL, name_of(w, label - 1));
}

/* ---- drawing queues ---- */

static int64_t draw_amount(struct sim_world *w, int r, int steps)
{
    static const int64_t step[SIM_RESOURCES] = { 1000, 10, 1, 1 };
    return r == SIM_CARDS ? sim_card_unit(w) * sim_draw(w, steps / 2)
                          : step[r] * sim_draw(w, steps);
}

static void draw_amounts(struct sim_world *w, struct sim_queue *q, bool team)
{
    const bool guaranteed = sim_chance(w, team ? 75 : 25);
    for (int r = 0; r < SIM_COUNTERS; r++) {
        const bool main = w->queues.contested >> r & 1;
        q->guarantee.n[r] = main && guaranteed ? draw_amount(w, r, team ? 9 : 14) : 0;
        q->unlent.n[r] = sim_chance(w, 10) ? q->guarantee.n[r] / (1 + sim_draw(w, 2)) : 0;
        q->unlent.n[r] -= r == SIM_CARDS ? q->unlent.n[r] % sim_card_unit(w) : 0;
        const int percent = r == SIM_CARDS && sim_cards_are_gpus(w) ? 70 : 35;
        q->limit.n[r] = sim_chance(w, main ? percent : 4)
                            ? q->guarantee.n[r] + draw_amount(w, r, team ? 9 : 14)
                            : SIM_UNLIMITED;
    }
}

static void draw_cap(struct sim_queues *all, struct sim_queue *q)
{
    q->capped = all->has_caps && mst_rng_below(&all->cap_rng, 2);
    q->max_running_jobs = (int)mst_rng_below(&all->cap_rng, 5);
    q->user_pods = all->has_user_limits ? (int)mst_rng_below(&all->user_rng, 5) : 0;
}

static void draw_queue(struct sim_world *w, int i)
{
    struct sim_queue *q = &w->queues.declared[i];
    const bool fallback = i == SIM_DEFAULT_QUEUE;
    *q = (struct sim_queue){ .live = true, .parent = SIM_CLUSTER, .min_runtime_s = SIM_NONE };
    draw_amounts(w, q, i < TEAMS || fallback);
    draw_cap(&w->queues, q);
    q->weight = sim_chance(w, 60) ? 1 : 1 + sim_draw(w, 3);
    q->priority = sim_chance(w, 15);
    q->irreclaimable = sim_chance(w, 8);
    q->closed = sim_chance(w, 3);
    if (sim_chance(w, 20))
        q->min_runtime_s = sim_draw(w, RUNTIME_MAX_S + 1);
    if (fallback)
        return;
    q->live = sim_chance(w, i < TEAMS ? 97 : 60);
    q->access = sim_chance(w, 85) ? SIM_ANYONE : (enum sim_access)sim_draw(w, SIM_ANYONE);
    if (i <= TEAMS && sim_chance(w, 50))
        q->parent = i == TEAMS ? TEAMS + 1 : TEAMS + sim_draw(w, 2);
}

/* Nobody declares it. */
static void make_implicit(struct sim_queue *q)
{
    *q = (struct sim_queue){ .live = true,
                             .implicit = true,
                             .parent = SIM_CLUSTER,
                             .weight = 1,
                             .min_runtime_s = SIM_NONE };
    for (int r = 0; r < SIM_COUNTERS; r++)
        q->limit.n[r] = SIM_UNLIMITED;
}

/* ---- the document ---- */

/* Where cards take the name of GPUs, nothing has the other counter. */
static const char *counter_name(const struct sim_world *w, int r)
{
    if (sim_cards_are_gpus(w) && (r == SIM_CARDS || r == SIM_GPUS))
        return r == SIM_CARDS ? sim_counter_names[SIM_GPUS] : "amd.com/gpu";
    return sim_counter_names[r];
}

static void print_amounts(const struct sim_world *w, struct mst_buf *out, const char *field,
                          struct sim_amounts amounts, int64_t absent)
{
    const bool by_pool = w->queues.by_pool;
    bool any = false;
    for (int r = 0; r < SIM_COUNTERS; r++) {
        if (amounts.n[r] == absent)
            continue;
        mst_buf_printf(out, ", %s%s%s%s: %lld%s", any ? "" : field, any ? "" : ": {",
                       counter_name(w, r), by_pool ? "@z0" : "",
                       (long long)amounts.n[r] / (r == SIM_CARDS ? sim_card_unit(w) : 1),
                       r == SIM_CPU ? "m" : "");
        any = true;
    }
    if (by_pool && absent == SIM_UNLIMITED)
        mst_buf_text(out, any ? ", cpu@z1: 0" : ", limit: {cpu@z1: 0}");
    mst_buf_text(out, any ? "}" : "");
}

static void print_pools(const struct sim_queues *all, int queue, struct mst_buf *out)
{
    const char *before = ", pools: [";
    for (const char *digit = all->pools; *digit; digit++) {
        if (all->barred[queue] >> (*digit - '0') & 1)
            continue;
        mst_buf_printf(out, "%sz%c", before, *digit);
        before = ", ";
    }
    mst_buf_char(out, ']');
}

static void print_queue(struct sim_world *w, int i, struct mst_buf *out)
{
    static const char *const namespaces[] = { "", ", namespaces: [other]",
                                              ", namespaces: [other, default]",
                                              ", namespaces: [\\'*\\']" };
    const struct sim_queue *q = &w->queues.declared[i];
    mst_buf_printf(out, "- {name: %s", name_of(w, i).p);
    if (q->parent != SIM_CLUSTER)
        mst_buf_printf(out, ", parent: q%d", q->parent);
    print_amounts(w, out, "guarantee", q->guarantee, 0);
    print_amounts(w, out, "unlent", q->unlent, 0);
    print_amounts(w, out, "limit", q->limit, SIM_UNLIMITED);
    if (w->queues.pools)
        print_pools(&w->queues, i, out);
    if (q->weight != 1)
        mst_buf_printf(out, ", weight: %d", q->weight);
    if (q->priority)
        mst_buf_printf(out, ", priority: %d", q->priority);
    if (q->capped)
        mst_buf_printf(out, ", maxRunningJobs: %d", q->max_running_jobs);
    if (q->user_pods)
        mst_buf_printf(out, ", userLimit: {pods: %d}", q->user_pods);
    if (q->max_runtime_s)
        mst_buf_printf(out, ", maxRuntime: %ds", q->max_runtime_s);
    if (q->min_runtime_s != SIM_NONE)
        mst_buf_printf(out, ", minRuntime: %ds", q->min_runtime_s);
    sim_allocation_print(w, i, out);
    mst_buf_printf(out, "%s%s%s}\\n", q->irreclaimable ? ", reclaimable: false" : "",
                   q->closed ? ", closed: true" : "", namespaces[q->access]);
}

/* Each makes a document invalid. */
static const char *const faults[] = {
    "- {name: a, parent: b}\\n- {name: b, parent: a}\\n",
    "- {name: a, parent: nobody}\\n",
    "- {name: a, limits: {cpu: 1}}\\n",
    "- {name: a, guarantee: {cpu: 2}, limit: {cpu: 1}}\\n",
    "- {name: a}\\n- {name: a}\\n",
    "- {name: a\\n",
};

static struct mst_str data_of(const struct mst_object *map, const char *key)
{
    return mst_value_text(mst_value_member(map->u.foreign.spec, mst_str_of(key)), "");
}

static void send_document(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_queues *all = &w->queues;
    MST_AUTO(mst_buf) text = { 0 };
    for (int i = 0; i < SIM_CLUSTER; i++) {
        const size_t begin = text.n;
        if (!all->declared[i].live || all->declared[i].implicit)
            continue;
        print_queue(w, i, &text);
        sim_trace(s, "  %.*s\n", (int)(text.n - begin - 2), text.p + begin);
    }
    mst_buf_text(&text, all->fault ? all->fault : text.n ? "" : "[]");
    sim_trace(s, "  %s queues %s\n", all->deleted ? "remove" : "set", all->fault ? all->fault : "");
    struct mst_object *map =
        sim_object(w,
                   "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'muster-queues'},"
                   "'data':{'queues.yaml':'%.*s'}}",
                   MST_ARG(mst_buf_span(&text)));
    if (!all->fault && !all->deleted) {
        struct sim_queue_version version = { .text = mst_arena_str(&w->arena,
                                                                   data_of(map, "queues.yaml")) };
        memcpy(version.declared, all->declared, sizeof(version.declared));
        mst_vec_push(&all->versions, version);
        sim_queues_enforce(w, all->declared);
    }
    sim_send(s, all->deleted ? MST_EVENT_REMOVE : MST_EVENT_SET, map);
}

static void adopt_orphans(struct sim_queue *v)
{
    for (int i = 0; i < SIM_CLUSTER; i++)
        if (v[i].parent != SIM_CLUSTER && !v[v[i].parent].live)
            v[i].parent = SIM_CLUSTER;
}

static void send_namespace(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct mst_object *o =
        sim_object(w, "{'apiVersion':'v1','kind':'Namespace','metadata':{'name':'default'}}");
    sim_trace(s, "  set namespace: queue q%d\n", w->queues.namespace_label - 1);
    sim_label_queue(w, &o->u.meta, w->queues.namespace_label);
    sim_send(s, MST_EVENT_SET, o);
}

/* ---- changes ---- */

/* An invalid document has an edit too, which must wait for the next valid one. */
static void edit(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_queues *all = &w->queues;
    const int i = sim_draw(w, SIM_CLUSTER);
    const bool broken = all->fault || all->deleted;
    if (sim_chance(w, 60) && !all->declared[i].implicit) {
        draw_amounts(w, &all->declared[i], i < TEAMS);
        draw_cap(all, &all->declared[i]);
    } else {
        draw_queue(w, i);
    }
    adopt_orphans(all->declared);
    all->fault = !broken && sim_chance(w, 20) ? faults[sim_draw(w, MST_COUNT(faults))] : NULL;
    all->deleted = !broken && !all->fault && sim_chance(w, 5);
    s->counts[all->fault ? SIM_COUNT_QUEUES_INVALID : SIM_COUNT_QUEUES_EDIT]++;
    send_document(s);
}

/* The leaf of some pod that runs or waits, preferably a member; else SIM_NONE. */
static int draw_leaf(struct sim_world *w, bool running, int except)
{
    const int first = sim_draw(w, SIM_PODS);
    int found = SIM_NONE;
    for (int k = 0; k < SIM_PODS; k++) {
        const struct sim_pod *p = &w->pods[(first + k) % SIM_PODS];
        const int leaf = p->live ? sim_leaf_of(p) : SIM_NONE;
        if (leaf != SIM_NONE && leaf != except && (p->node != SIM_NONE) == running && !p->gated &&
            (found == SIM_NONE || p->group != SIM_NONE))
            found = leaf;
    }
    return found;
}

/* Moves guarantees from a team that runs to one that waits, which makes reclaim common. */
static void shift(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_queue *v = w->queues.declared;
    const int from = draw_leaf(w, true, SIM_NONE), to = draw_leaf(w, false, from);
    if (from == SIM_NONE || to == SIM_NONE)
        return;
    for (int i = from; i != SIM_CLUSTER; i = v[i].parent) {
        v[i].guarantee = v[i].unlent = (struct sim_amounts){ 0 };
        v[i].priority = 0;
    }
    struct sim_amounts amounts = { 0 };
    for (int r = 0; r < SIM_COUNTERS; r++)
        amounts.n[r] = w->queues.contested >> r & 1 ? draw_amount(w, r, 30) : 0;
    for (int i = to; i != SIM_CLUSTER; i = v[i].parent) {
        v[i].implicit = false;
        v[i].priority = sim_chance(w, 70);
        v[i].guarantee = amounts;
        for (int r = 0; r < SIM_COUNTERS; r++) {
            v[i].unlent.n[r] = MST_MIN(v[i].unlent.n[r], amounts.n[r]);
            v[i].limit.n[r] = MST_MAX(v[i].limit.n[r], amounts.n[r]);
        }
    }
    s->counts[SIM_COUNT_QUEUES_EDIT]++;
    send_document(s);
}

static int draw_label(struct sim_world *w)
{
    return sim_chance(w, 85)   ? 1 + sim_draw(w, TEAMS)
           : sim_chance(w, 50) ? 0
                               : sim_draw(w, SIM_LABELS_MAX);
}

/* Mostly of a job that runs. */
static void relabel(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int label = draw_label(w);
    int pod = sim_draw(w, SIM_PODS);
    for (int tries = 0; tries < 6 && (!w->pods[pod].live || w->pods[pod].node == SIM_NONE); tries++)
        pod = sim_draw(w, SIM_PODS);
    if (!w->pods[pod].live)
        return;
    const int group = w->pods[pod].group;
    sim_trace(s, "  the job of p%d names q%d\n", pod, label - 1);
    s->counts[SIM_COUNT_RELABEL] += w->pods[pod].node != SIM_NONE;
    for (int i = 0; i < SIM_PODS; i++) {
        struct sim_pod *p = &w->pods[i];
        if (!p->live || !sim_together(w, i, pod))
            continue;
        if (group != SIM_NONE)
            w->groups[p->group].extras.queue = label;
        if (group != SIM_NONE && w->groups[group].names_queue)
            continue;
        p->extras.queue = label;
        sim_send_pod(s, i);
    }
    if (group != SIM_NONE && w->groups[group].names_queue && w->groups[group].live)
        sim_send_group(s, group);
}

/* Without the namespace's label, such a pod would be exempt, and so would a hold for a dead one. */
static bool had_system_class(const struct sim_world *w)
{
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        if (p->priority > MST_USER_PRIORITY_MAX)
            return true;
    return false;
}

static void change(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int draw = sim_draw(w, 100);
    sim_queues_charge(s);
    if (draw < 25 || w->queues.fault || w->queues.deleted) {
        edit(s);
    } else if (draw < 75) {
        shift(s);
    } else if (draw < 95) {
        relabel(s);
    } else {
        const bool removed = sim_chance(w, 30) && !had_system_class(w);
        w->queues.namespace_label = removed ? 0 : 1 + sim_draw(w, SIM_DEFAULT_QUEUE);
        send_namespace(s);
    }
    sim_changed(s, SIM_NONE, SIM_NONE);
}

/* ---- hooks ---- */

static void configure(struct sim *s, struct mst_buf *args)
{
    static const char *const modes[] = { "Never", "Guarantee", "Share" };
    struct sim_world *w = &s->world;
    struct sim_queues *all = &w->queues;
    all->on = true;
    all->since_ns = s->now;
    all->reclaim = sim_chance(w, 12) ? SIM_RECLAIM_NEVER : 1 + sim_draw(w, 2);
    all->configured = sim_chance(w, 15) ? 1u << SIM_CPU : 0;
    all->recreates = sim_chance(w, 85);
    w->timers_s = SIM_DEMAND_HOLD_S + RUNTIME_MAX_S;
    /* A hash in place of a draw leaves each seed the rest of its world. */
    all->protects_covered = mst_hash(&s->o.seed, sizeof(s->o.seed)) % 2;
    mst_buf_printf(args,
                   "trustNonPreemptible: true, queues: {poolLabel: zone, reclaim: %s%s%s%s%s}, ",
                   modes[all->reclaim], all->configured ? ", resources: [cpu]" : "",
                   sim_chance(w, 20) ? ", usageHalfLife: 2m" : "",
                   all->protects_covered ? "" : ", protectCovered: false",
                   all->spending.on ? ", allocationPeriod: Month, poolWeights: {z0: 2}" : "");
}

static void design(struct sim *s, struct sim_extras *extras)
{
    extras->queue = draw_label(&s->world);
}

static void design_groups(struct sim_world *w)
{
    for (int i = 0; i < SIM_GROUPS; i++) {
        struct sim_group *g = &w->groups[i];
        if (sim_parent(w, i) != SIM_NONE)
            g->extras.queue = w->groups[0].extras.queue;
        else
            g->names_queue = g->form == SIM_NATIVE && sim_chance(w, 40);
        g->marked = g->form == SIM_VOLCANO && sim_chance(w, 60);
    }
}

static void begin(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_queues *all = &w->queues;
    all->contested = w->gpus && sim_chance(w, 60) ? 1u << SIM_GPUS : 1u << SIM_CPU;
    if (sim_chance(w, 20))
        all->contested |= 1u << SIM_CPU | 1u << SIM_MEMORY;
    if (w->pools[SIM_NETWORK_POOL] && sim_chance(w, sim_cards_are_gpus(w) ? 80 : 40))
        all->contested |= 1u << SIM_CARDS;
    mst_rng_init(&all->cap_rng, mst_hash_mix(s->o.seed, mst_hash("caps", strlen("caps"))));
    all->has_caps = mst_rng_below(&all->cap_rng, 100) < CAPS_PERCENT;
    mst_rng_init(&all->user_rng, mst_hash_mix(s->o.seed, mst_hash("users", strlen("users"))));
    all->has_user_limits = all->has_caps && mst_rng_below(&all->user_rng, 2);
    for (int i = 0; i < SIM_CLUSTER; i++)
        draw_queue(w, i);
    if (sim_chance(w, 70))
        make_implicit(&all->declared[SIM_DEFAULT_QUEUE]);
    adopt_orphans(all->declared);
    all->namespace_label = sim_chance(w, 25) ? 1 + sim_draw(w, TEAMS) : 0;
    design_groups(w);
}

void sim_send_usage(struct sim *s)
{
    struct sim_world *w = &s->world;
    const struct mst_value *body = sim_parse(w, w->queues.history);
    struct mst_object *o = sim_object(
        w, "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'muster-queue-usage'}}");
    struct mst_doc *data = mst_doc_of(&w->event, mst_value_get(body, "data"));
    struct sim_spending *spending = &w->queues.spending;
    if (spending->stored.p)
        mst_doc_set_str(&w->event, data, "spending.json", spending->stored);
    o->u.foreign.spec = mst_doc_tape(data, &w->event);
    spending->seen = spending->stored;
    if (spending->on && w->queues.in_force)
        sim_review_allocations(s);
    const struct mst_str copy = data_of(o, "last-valid.yaml");
    const struct sim_queues *all = &w->queues;
    for (uint32_t i = 0; all->fault && !all->in_force && i < all->versions.n; i++)
        if (mst_str_eq(copy, all->versions.v[i].text))
            sim_queues_enforce(w, all->versions.v[i].declared);
    sim_send(s, MST_EVENT_SET, o);
}

/* A new leader has only the stored copy of the last valid document. */
static void list(struct sim *s)
{
    struct sim_queues *all = &s->world.queues;
    all->in_force = false;
    all->spending.seen = MST_STR_NONE;
    send_namespace(s);
    if (!all->deleted)
        send_document(s);
    if (all->history.n)
        sim_send_usage(s);
}

/* Gangs get their missing members, so that more of them run. */
static void complete_gang(struct sim *s)
{
    const int group = sim_draw(&s->world, SIM_GROUPS);
    const struct sim_group *g = &s->world.groups[group];
    const struct sim_members m = sim_members_of(s, group);
    if (g->live)
        sim_add_pods(s, group, g->min - sim_total(sim_plus(m.live, m.waiting)));
}

static void op(struct sim *s)
{
    const struct sim_queues *all = &s->world.queues;
    if (sim_chance(&s->world, 10))
        complete_gang(s);
    if (sim_chance(&s->world, all->fault || all->deleted ? 20 : 10))
        change(s);
}

static void probe(struct sim *s)
{
    if (sim_chance(&s->world, 70))
        change(s);
}

/* The label of a group comes before those of its pods. */
static void pod_added(struct sim *s, int pod)
{
    struct sim_world *w = &s->world;
    struct sim_pod *p = &w->pods[pod];
    if (w->moves.model && w->moves.model->uid) /* the replacement of a moved pod */
        p->extras.queue = w->moves.model->extras.queue;
    if (p->group != SIM_NONE && w->groups[p->group].names_queue)
        p->extras.queue = p->group % 2;
    sim_trace(s, "  p%d names q%d\n", pod, p->extras.queue - 1);
    if (p->group != SIM_NONE && w->groups[p->group].names_queue)
        sim_trace(s, "  g%d names q%d\n", p->group, w->groups[p->group].extras.queue - 1);
    sim_queues_charge(s);
}

static void pod_ended(struct sim *s, int pod)
{
    const struct sim_pod *p = &s->world.pods[pod];
    if (!s->world.queues.recreates || p->live || p->succeeded || !p->disrupted || p->released ||
        s->attempts[pod].released)
        return;
    s->counts[SIM_COUNT_RECREATED]++;
    sim_recreate_pod(s, pod);
}

static void decorate(struct sim *s, const struct sim_pod *p, struct mst_pod *pod)
{
    sim_label_queue(&s->world, &pod->meta, p->extras.queue);
    if (sim_is_marked(&s->world, p))
        sim_annotate(&s->world, &pod->meta, "volcano.sh/preemptable", MST_STR("false"));
}

static const char *write(struct sim *s, const struct sim_write *write)
{
    s->world.queues.history = write->payload.json.body;
    s->counts[SIM_COUNT_HISTORY] += strstr(write->payload.json.body.p, "usage.json") != NULL;
    sim_send_usage(s);
    return NULL;
}

const struct sim_feature sim_feature_queues = {
    .name = "queues",
    .percent = 25,
    .muster_only = true,
    .configure = configure,
    .design = design,
    .begin = begin,
    .list = list,
    .op = op,
    .probe = probe,
    .pod_added = pod_added,
    .pod_ended = pod_ended,
    .decorate = decorate,
    .kinds = MST_KIND_BIT(MST_KIND_CONFIG_MAP),
    .write = write,
};
