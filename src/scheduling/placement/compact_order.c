/*
 * compact_order.c - what compact placement adds to the comparison of domains.
 *
 * A node's liking is the sum of the scores that the job states for it: preferred node affinity,
  * PreferNoSchedule taints, ranked device requests, and the pods that it would rather not be with.
 * The best nodes of one model that hold the gang set a floor for the worst node and for the sum.
 * No compact domain may go below that.
 */
#include "base/sort.h"
#include "cluster/affinity.h"
#include "cluster/nominees.h"
#include "cluster/tree.h"
#include "placement/domains_internal.h"

enum { SHORTLIST_MAX = 12, AVOIDED_MAX = 8 };

static int best_liked_first(const void *a, const void *b, void *liking)
{
    const int64_t x = ((int64_t *)liking)[*(const uint32_t *)a],
                  y = ((int64_t *)liking)[*(const uint32_t *)b];
    return (x < y) - (x > y);
}

int64_t mst_demand_room(const struct mst_eval *eval, const struct mst_group_demand *demand,
                        uint32_t row)
{
    const struct mst_cluster *c = eval->fw->view.cluster;
    if (eval->verdict[row] != MST_VERDICT_OK ||
        (demand->liking && demand->liking[row] < demand->floor))
        return 0;
    int64_t room = MST_MIN(mst_kept_room(eval, row), (int64_t)INT32_MAX);
    /* Each nominated or reserved pod of another job is taken to displace one member. */
    const uint32_t own = demand->classes[0].pod;
    for (uint32_t pod = c->nodes.nominated_count[row] ? mst_cluster_nominated_first(c, row)
                                                      : MST_ROW_NONE;
         pod != MST_ROW_NONE && room; pod = c->pods.v[pod].nominated_next)
        room -= mst_nominee_precedes(c, pod, own, true) &&
                (!demand->levels || mst_levels_concern(demand->levels, c, pod));
    return demand->one_per_node ? room > 0 : room;
}

/* Returns the liking of the best nodes that the members would take: the worst, and the sum. */
static struct mst_liking liking_of(const struct mst_placer *placer,
                                   const struct mst_group_demand *demand,
                                   const struct mst_node_set *set)
{
    const struct mst_eval *eval = mst_eval_of(placer->evals, placer->fw, demand->classes[0].pod);
    const uint32_t size = mst_node_set_size(set, &placer->cluster->nodes);
    int64_t top = INT64_MIN, at_top = 0;
    for (uint32_t i = 0; i < size; i++)
        top = MST_MAX(top, demand->liking[mst_node_set_row(set, i)]);
    for (uint32_t i = 0; i < size; i++) /* The best nodes usually suffice, which needs no sort. */
        if (demand->liking[mst_node_set_row(set, i)] == top &&
            (at_top += mst_demand_room(eval, demand, mst_node_set_row(set, i))) >=
                demand->member_count)
            return (struct mst_liking){ top, top * demand->member_count, true };
    uint32_t *rows = MST_NEW_N(placer->arena, uint32_t, size), n = 0;
    for (uint32_t i = 0; i < size; i++)
        if (eval->verdict[mst_node_set_row(set, i)] == MST_VERDICT_OK)
            rows[n++] = mst_node_set_row(set, i);
    mst_sort(rows, n, sizeof(*rows), best_liked_first, demand->liking);
    struct mst_liking out = { 0 };
    int64_t left = demand->member_count;
    for (uint32_t i = 0; i < n && left; i++) {
        const int64_t taken = MST_MIN(mst_demand_room(eval, demand, rows[i]), left);
        out.worst = demand->liking[rows[i]];
        out.sum += taken * out.worst;
        left -= taken;
    }
    out.complete = !left;
    return out;
}

static int64_t avoided_on(const struct mst_cluster *c, const struct mst_class *klass, uint32_t row)
{
    int64_t n = 0;
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE && n < AVOIDED_MAX;
         pod = c->pods.v[pod].node_next)
        n += mst_avoids(c, klass, c->pods.v[pod].labels);
    return n;
}

/* Scores are normalised over the nodes with room, so full ones have only raw values. */
int64_t *mst_affinity_of_rows(const struct mst_placer *placer, uint32_t pod)
{
    const struct mst_eval *eval = mst_eval_of(placer->evals, placer->fw, pod);
    const uint32_t count = placer->cluster->nodes.count;
    for (uint32_t k = 0; eval->pre_code == MST_SUCCESS && k < eval->normalized_count; k++)
        if (eval->normalized[k].slot == mst_framework_slot(placer->fw, "NodeAffinity"))
            return memcpy(MST_NEW_N(placer->arena, int64_t, count), eval->normalized[k].raw,
                          count * sizeof(int64_t));
    return NULL;
}

/* Returns the liking of each row with room, or NULL if the pod states no preference. */
static int64_t *liking_of_rows(const struct mst_placer *placer, uint32_t pod)
{
    const struct mst_cluster *c = placer->cluster;
    struct mst_eval *eval = mst_eval_of(placer->evals, placer->fw, pod);
    const struct mst_class *klass = mst_cluster_class(c, eval->class_id);
    const bool avoids = eval->pre_code == MST_SUCCESS && (klass->affinity || klass->spread.n);
    int64_t *liking = avoids ? MST_NEW_N(placer->arena, int64_t, c->nodes.count) : NULL;
    for (uint32_t row = 0; avoids && row < c->nodes.count; row++)
        if (eval->verdict[row] == MST_VERDICT_OK)
            liking[row] = MST_AVOIDED_COST * (AVOIDED_MAX - avoided_on(c, klass, row));
    for (uint32_t k = 0; eval->pre_code == MST_SUCCESS && k < eval->normalized_count; k++) {
        const struct mst_normalized *score = &eval->normalized[k];
        int64_t raw = -1, value = 0;
        if (!score->max)
            continue;
        liking = liking ? liking : MST_NEW_N(placer->arena, int64_t, c->nodes.count);
        for (uint32_t row = 0; row < c->nodes.count; row++)
            if (eval->verdict[row] == MST_VERDICT_OK &&
                (score->raw[row] == raw || mst_eval_score(eval, score->slot, row, &raw, &value)))
                liking[row] += placer->fw->slots[score->slot].weight * value;
    }
    return liking;
}

struct mst_group_demand mst_compact_demand(const struct mst_placer *placer,
                                           const struct mst_group_try *t, struct mst_scope scope,
                                           const struct mst_compact *compact)
{
    struct mst_group_demand demand = mst_group_demand_of(placer, t, scope.levels);
    mst_assert(demand.class_count > 0);
    demand.one_per_node = compact->one_per_node;
    demand.liking = liking_of_rows(placer, demand.classes[0].pod);
    return demand;
}

void mst_demand_set_floor(const struct mst_placer *placer, struct mst_group_demand *demand,
                          const struct mst_node_set *nodes, const struct mst_placements *models)
{
    const struct mst_liking anywhere = liking_of(placer, demand, nodes);
    demand->floor = anywhere.worst;
    demand->sum_floor = -1;
    for (uint32_t i = 0; i < models->n; i++) {
        const struct mst_liking best = liking_of(placer, demand, models->v[i]);
        if (best.complete)
            demand->sum_floor = MST_MAX(demand->sum_floor, best.sum);
    }
    if (demand->sum_floor < 0)
        demand->sum_floor = anywhere.sum;
}

/* A domain with too little capacity wraps around, and so comes last. */
static uint64_t slack_of(const struct mst_group_demand *demand,
                         const struct mst_domain_candidate *c)
{
    return (uint64_t)c->capacity - demand->member_count;
}

/* With a liking, each domain is a single node. */
static bool is_worse(const struct mst_group_demand *demand, const struct mst_domain_candidate *a,
                     const struct mst_domain_candidate *b)
{
    if (demand->liking && MST_MIN(a->capacity, b->capacity) >= demand->member_count) {
        const int64_t x = demand->liking[a->nodes->rows[0]], y = demand->liking[b->nodes->rows[0]];
        if (x != y)
            return x < y;
    }
    return slack_of(demand, a) > slack_of(demand, b);
}

uint32_t mst_compact_shortlist(const struct mst_group_demand *demand,
                               struct mst_domain_candidate **v, uint32_t n)
{
    uint32_t kept = 0;
    if (n <= SHORTLIST_MAX)
        return n;
    for (uint32_t i = 0; demand->liking && i < n; i++)
        if (v[i]->nodes->n != 1)
            return n;
    for (uint32_t i = 0; i < n; i++) {
        struct mst_domain_candidate *c = v[i];
        uint32_t at = kept;
        for (; at && is_worse(demand, v[at - 1], c); at--)
            v[at] = v[at - 1];
        v[at] = c;
        kept += kept < SHORTLIST_MAX;
    }
    return kept;
}

static int most_compact_first(const void *a_, const void *b_, void *ctx)
{
    const struct mst_domain_candidate *a = *(struct mst_domain_candidate *const *)a_;
    const struct mst_domain_candidate *b = *(struct mst_domain_candidate *const *)b_;
    (void)ctx;
    if (a->liking.worst != b->liking.worst)
        return a->liking.worst > b->liking.worst ? -1 : 1;
    if (a->liking.sum != b->liking.sum)
        return a->liking.sum > b->liking.sum ? -1 : 1;
    if (a->apart != b->apart)
        return a->apart > b->apart ? -1 : 1;
    return (a->span > b->span) - (a->span < b->span);
}

void mst_compact_order(struct mst_packing *packing, mst_sym_list levels,
                       struct mst_domain_candidate **v, uint32_t n)
{
    const struct mst_group_demand *demand = packing->demand;
    for (uint32_t i = 0; i < n; i++) {
        if (demand->liking)
            v[i]->liking = liking_of(packing->placer, demand, v[i]->nodes);
        /* The bound counts each class by itself, so unequal members may not fit together. */
        v[i]->span = v[i]->capacity < demand->member_count ? UINT64_MAX
                     : levels.n ? mst_packing_span(packing, v[i]->nodes, levels)
                                : 0;
    }
    mst_sort(v, n, sizeof(struct mst_domain_candidate *), most_compact_first, NULL);
}

void mst_domains_sort_by_affinity(const struct mst_placer *placer,
                                  const struct mst_group_demand *demand,
                                  struct mst_domain_candidate **v, uint32_t n)
{
    if (n < 2 || !demand->class_count || !placer->fw->view.behaviour.compact_placement)
        return;
    const struct mst_pod_row *pods = placer->cluster->pods.v;
    struct mst_group_demand workers = { .classes = { demand->classes[0] }, .class_count = 1 };
    workers.liking = mst_affinity_of_rows(placer, workers.classes[0].pod);
    if (!workers.liking)
        return;
    for (uint32_t k = 0; k < demand->class_count; k++)
        if (pods[demand->classes[k].pod].usage == pods[workers.classes[0].pod].usage)
            workers.member_count += demand->classes[k].count;
    for (uint32_t i = 0; i < n; i++)
        v[i]->liking = liking_of(placer, &workers, v[i]->nodes);
    mst_sort(v, n, sizeof(struct mst_domain_candidate *), most_compact_first, NULL);
}
