/*
 * domain_spread.c - lets the members' spreading and preferred anti-affinity choose among domains.
 *
 * A domain is as good as its best node, by the scores of the plugins that count pods. These are
 * taken before any member is placed, so they separate a gang from others and never from itself.
 *
 * They count after the job's ranking of nodes and before the tightest fit. A gang takes two racks
 * of a better zone rather than one of a worse, but never two zones if one holds it.
 */
#include "base/sort.h"
#include "cluster/affinity.h"
#include "placement/domains_internal.h"

static bool keeps_apart(const struct mst_cluster *c, uint32_t class_id)
{
    const struct mst_class *klass = mst_cluster_class(c, class_id);
    const struct mst_affinity *a = mst_cluster_affinity(c, klass->affinity);
    return klass->spread.n || (a && a->anti.preferred.n);
}

/* A row that rejects the pod gets 0, and any other row gets more. */
static int64_t stated_score(const struct mst_eval *eval, uint32_t row)
{
    if (eval->verdict[row] != MST_VERDICT_OK)
        return 0;
    int64_t sum = 1;
    for (uint32_t i = 0; eval->frame && i < eval->domain_score_count; i++) {
        const struct mst_domain_score *d = &eval->domain_scores[i];
        if (d->scored && !(eval->generic >> d->slot & 1))
            sum += eval->fw->slots[d->slot].weight * d->normalized[row];
    }
    return sum;
}

static void add_scores(const struct mst_placer *placer, uint32_t pod,
                       struct mst_domain_candidate **v, uint32_t n)
{
    struct mst_eval *eval = mst_eval_of(placer->evals, placer->fw, pod);
    struct mst_frame frame;
    if (eval->pre_code != MST_SUCCESS)
        return;
    mst_eval_open(eval, &frame);
    mst_eval_rescore(eval);
    for (uint32_t i = 0; i < n; i++) {
        int64_t best = 0;
        for (uint32_t k = 0; k < v[i]->nodes->n; k++) {
            const int64_t score = stated_score(eval, v[i]->nodes->rows[k]);
            best = MST_MAX(best, score);
        }
        v[i]->apart += best;
    }
    mst_eval_close(eval, &frame);
}

static int furthest_first(const void *a_, const void *b_, void *ctx)
{
    const struct mst_domain_candidate *a = *(struct mst_domain_candidate *const *)a_;
    const struct mst_domain_candidate *b = *(struct mst_domain_candidate *const *)b_;
    (void)ctx;
    return (a->apart < b->apart) - (a->apart > b->apart);
}

bool mst_domains_spread(const struct mst_placer *placer, const struct mst_group_try *t,
                        struct mst_domain_candidate **v, uint32_t n)
{
    const struct mst_cluster *c = placer->cluster;
    uint32_t scored = 0, last = UINT32_MAX;
    if (!n || !c->pods_matter)
        return false;
    for (uint32_t i = 0; i < t->member_count && scored < MST_DEMAND_CLASSES; i++) {
        const uint32_t class_id = c->pods.v[t->members[i].pod].class_id;
        if (class_id == last || !keeps_apart(c, class_id))
            continue;
        add_scores(placer, t->members[i].pod, v, n);
        last = class_id;
        scored++;
    }
    return scored > 0;
}

void mst_domains_sort_apart(struct mst_domain_candidate **v, uint32_t n)
{
    mst_sort(v, n, sizeof(struct mst_domain_candidate *), furthest_first, NULL);
}

int64_t mst_best_apart(const struct mst_placer *placer, const struct mst_group_try *t,
                       const struct mst_group_demand *demand, struct mst_placements level)
{
    struct mst_domain_candidate *all =
        MST_NEW_N(placer->arena, struct mst_domain_candidate, level.n);
    struct mst_domain_candidate **v =
        MST_NEW_N(placer->arena, struct mst_domain_candidate *, level.n);
    uint32_t n = 0;
    for (uint32_t i = 0; i < level.n; i++)
        all[i].nodes = level.v[i];
    (void)mst_domains_measure(placer, demand, all, level.n);
    for (uint32_t i = 0; i < level.n; i++)
        if (all[i].bound == demand->member_count && all[i].capacity >= demand->member_count)
            v[n++] = &all[i];
    if (!mst_domains_spread(placer, t, v, n))
        return 0;
    mst_domains_sort_apart(v, n);
    return v[0]->apart;
}
