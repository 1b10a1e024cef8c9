/*
 * queue_tree.c - what follows from the queues in force, and to which of them a pod is charged.
 */
#include "queues.h"

const char *const sim_counter_names[] = { "cpu", "memory", "nvidia.com/gpu", "pods",
                                          "deviceclass/card" };

/* ---- the tree ---- */

static void inherit(struct sim_queue *q, int self, const struct sim_queue *parent)
{
    q->path = parent->path | 1u << self;
    q->closed |= parent->closed;
    if (q->min_runtime_s == SIM_NONE)
        q->min_runtime_s = parent->min_runtime_s;
    if (q->access == SIM_INHERITED)
        q->access = parent->access;
}

void sim_queues_enforce(struct sim_world *w, const struct sim_queue *declared)
{
    struct sim_queues *all = &w->queues;
    struct sim_amounts sums[SIM_CLUSTER + 1] = { 0 };
    unsigned parents = 0, guaranteed = 0;
    memcpy(all->v, declared, SIM_CLUSTER * sizeof(*declared));
    all->v[SIM_CLUSTER] = (struct sim_queue){ .path = 1u << SIM_CLUSTER };
    all->in_force = true;
    sim_allocations_apply(w);
    for (int i = SIM_CLUSTER; i-- > 0;)
        inherit(&all->v[i], i, &all->v[all->v[i].parent]);
    for (int i = 0; i < SIM_CLUSTER; i++) {
        struct sim_queue *q = &all->v[i];
        if (!q->live)
            continue;
        q->leaf = !(parents >> i & 1);
        parents |= 1u << q->parent;
        for (int r = 0; r < SIM_COUNTERS; r++) {
            guaranteed |= (unsigned)(q->guarantee.n[r] > 0) << r;
            if (!q->guarantee.n[r])
                q->guarantee.n[r] = MST_MIN(sums[i].n[r], q->limit.n[r]);
        }
        sim_amounts_add(&sums[q->parent], q->guarantee, 1);
    }
    all->shared = all->configured ? all->configured
                  : guaranteed    ? guaranteed
                                  : ((1u << SIM_COUNTERS) - 1) & ~(1u << SIM_POD_COUNT);
}

int sim_branch_of(const struct sim_world *w, int leaf, int other)
{
    const struct sim_queue *v = w->queues.v;
    while (!(v[other].path >> v[leaf].parent & 1))
        leaf = v[leaf].parent;
    return leaf;
}

bool sim_is_reclaimable(const struct sim_world *w, int leaf, int branch)
{
    const struct sim_queue *v = w->queues.v;
    while (leaf != branch && !v[leaf].irreclaimable)
        leaf = v[leaf].parent;
    return !v[leaf].irreclaimable;
}

/* ---- access ---- */

struct choice {
    unsigned leaves; /* one of them is charged */
    bool refused;
};

static bool is_leaf(const struct sim_queues *all, int queue)
{
    return queue < SIM_CLUSTER && all->v[queue].live && all->v[queue].leaf;
}

static struct choice home_of(const struct sim_queues *all)
{
    unsigned listing = 0;
    if (all->namespace_label && is_leaf(all, all->namespace_label - 1))
        return (struct choice){ 1u << (all->namespace_label - 1), false };
    for (int i = 0; i < SIM_CLUSTER; i++)
        listing |= (unsigned)(is_leaf(all, i) && all->v[i].access == SIM_LISTED) << i;
    return (struct choice){ listing ? listing : 1u << SIM_DEFAULT_QUEUE,
                            all->namespace_label || __builtin_popcount(listing) > 1 };
}

static struct choice choose(const struct sim_queues *all, int label)
{
    const struct choice home = home_of(all);
    const int queue = label - 1;
    if (!label || queue == SIM_DEFAULT_QUEUE)
        return home;
    if (is_leaf(all, queue) &&
        (all->v[queue].access == SIM_ANYONE || all->v[queue].access == SIM_LISTED ||
         all->namespace_label == label))
        return (struct choice){ 1u << queue, false };
    return (struct choice){ home.leaves, true };
}

/* ---- charges ---- */

/* The labels of a job, a bit each. */
struct job_labels {
    unsigned of_pods, of_started;
    bool runs; /* the scheduler knows of a bound member */
};

static bool has_started(const struct sim *s, int pod)
{
    return sim_node_of(s, pod) != SIM_NONE || s->attempts[pod].preparing;
}

/* A member joins the queue in which its job runs. Only a native flat group is always one job. */
static unsigned labels_for(const struct sim *s, int pod, const struct job_labels *jobs)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    if (p->group == SIM_NONE)
        return 1u << p->extras.queue;
    const struct sim_group *g = &w->groups[p->group];
    const struct job_labels *job = &jobs[sim_job_of(w, p->group)];
    const bool plain = g->form == SIM_NATIVE && g->live && sim_parent(w, p->group) == SIM_NONE;
    if (plain && job->runs && p->node == SIM_NONE)
        return job->of_started;
    const bool on_group = plain && g->names_queue && g->extras.queue;
    return job->of_started | (on_group ? 1u << g->extras.queue : job->of_pods);
}

static void resolve(const struct sim_queues *all, const struct choice *choices,
                    struct sim_charge *c)
{
    c->surely = ~0u;
    c->refused = c->closed = true;
    c->admitted = true;
    for (int label = 0; label < SIM_LABELS_MAX; label++) {
        if (!(c->labels >> label & 1))
            continue;
        c->refused &= choices[label].refused;
        c->admitted &= !choices[label].refused;
        c->may_be_refused |= choices[label].refused;
        for (int leaf = 0; leaf < SIM_CLUSTER; leaf++) {
            if (!(choices[label].leaves >> leaf & 1))
                continue;
            c->surely &= all->v[leaf].path;
            c->maybe |= all->v[leaf].path;
            c->closed &= all->v[leaf].closed;
            c->admitted &= !all->v[leaf].closed;
        }
    }
}

void sim_queues_charge(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct job_labels jobs[SIM_GROUPS] = { 0 };
    struct choice choices[SIM_LABELS_MAX];
    for (int label = 0; label < SIM_LABELS_MAX; label++)
        choices[label] = choose(&w->queues, label);
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (p->group == SIM_NONE || !(p->live || p->succeeded))
            continue;
        struct job_labels *job = &jobs[sim_job_of(w, p->group)];
        job->of_pods |= 1u << p->extras.queue;
        job->of_started |= p->live && has_started(s, i) ? p->charge.labels : 0;
        job->runs |= p->live && p->charge.pinned && !p->deleting && !p->other_scheduler;
    }
    for (int i = 0; i < SIM_PODS; i++) {
        struct sim_pod *p = &w->pods[i];
        struct sim_charge c = { .pinned = p->charge.pinned, .refused = true };
        if (!p->live)
            continue;
        c.labels =
            (has_started(s, i) ? p->charge.labels : 0) | (c.pinned ? 0 : labels_for(s, i, jobs));
        c.labels |= p->node == s->attempts[i].failed_node ? s->attempts[i].failed_labels : 0;
        if (w->queues.in_force && !p->other_scheduler)
            resolve(&w->queues, choices, &c);
        p->charge = c;
        if (c.closed && c.maybe && !c.may_be_refused)
            p->charge.admitted = sim_is_free_of_charge(s, i);
    }
}

struct sim_charge sim_charge_of(const struct sim_queues *all, unsigned labels)
{
    struct sim_charge c = { .labels = labels };
    struct choice choices[SIM_LABELS_MAX];
    if (!all->in_force || !labels)
        return c;
    for (int label = 0; label < SIM_LABELS_MAX; label++)
        choices[label] = choose(all, label);
    resolve(all, choices, &c);
    return c;
}

bool sim_is_barred(const struct sim_world *w, unsigned queues, int node)
{
    unsigned zones = w->queues.by_pool ? ~1u : 0;
    for (int q = 0; q < SIM_CLUSTER; q++)
        zones |= queues >> q & 1 ? w->queues.barred[q] : 0;
    return zones >> w->nodes[node].zone & 1;
}

int sim_leaf_of(const struct sim_pod *p)
{
    const struct sim_charge *c = &p->charge;
    return c->maybe && c->surely == c->maybe ? __builtin_ctz(c->surely) : SIM_NONE;
}

bool sim_may_be_rivals(const struct sim_pod *a, const struct sim_pod *b)
{
    return a->charge.maybe && b->charge.maybe &&
           (sim_leaf_of(a) == SIM_NONE || sim_leaf_of(a) != sim_leaf_of(b));
}

bool sim_is_marked(const struct sim_world *w, const struct sim_pod *p)
{
    return p->group != SIM_NONE && w->groups[p->group].marked;
}
