/*
 * budgets.c - PodDisruptionBudgets in order of namespace and name.
 */
#include "cluster/budgets.h"

#include "cluster/affinity.h"
#include "cluster/copy.h"

static int compare(const struct mst_cluster *cluster, const struct mst_budget *b, mst_sym ns,
                   struct mst_str name)
{
    int c = mst_str_cmp(mst_sym_str(cluster->syms, b->ns), mst_sym_str(cluster->syms, ns));
    return c ? c : mst_str_cmp(b->name, name);
}

/* The first place whose budget does not come before the key. */
static uint32_t place_of(const struct mst_cluster *cluster, mst_sym ns, struct mst_str name)
{
    uint32_t lo = 0, hi = cluster->budgets->list.n;
    while (lo < hi) {
        uint32_t mid = lo + (hi - lo) / 2;
        if (compare(cluster, &cluster->budgets->list.v[mid], ns, name) < 0)
            lo = mid + 1;
        else
            hi = mid;
    }
    return lo;
}

uint32_t mst_budgets_first(const struct mst_cluster *cluster, mst_sym ns)
{
    return place_of(cluster, ns, MST_STR(""));
}

static bool is_at(const struct mst_cluster *cluster, uint32_t at, mst_sym ns, struct mst_str name)
{
    return at < cluster->budgets->list.n &&
           compare(cluster, &cluster->budgets->list.v[at], ns, name) == 0;
}

/* Victims under the budget whose deletion has not been observed. */
static int64_t victims_in_flight(const struct mst_cluster *cluster, const struct mst_budget *b)
{
    int64_t n = 0;
    for (uint32_t i = 0; i < cluster->pods.n; i++) {
        const struct mst_pod_row *p = &cluster->pods.v[i];
        n += p->live && p->evictions && !p->deleting && p->ns == b->ns &&
             mst_selector_means(cluster, &b->selector, p->labels);
    }
    return n;
}

/*
 * The charges that a new status does not include. Pods and budgets come through separate watches,
 * so either a lower currentHealthy or an observed deletion settles a charge.
 */
static int64_t still_charged(const struct mst_cluster *cluster, const struct mst_budget *b,
                             const struct mst_pdb *pdb)
{
    const int64_t lost = b->healthy - pdb->current_healthy;
    if (!b->charged || (!lost && pdb->disruptions_allowed == b->allowed + b->charged))
        return b->charged;
    if (lost >= b->charged)
        return 0;
    const int64_t unexplained = lost > 0 ? b->charged - lost : b->charged;
    const int64_t in_flight = victims_in_flight(cluster, b);
    return MST_MIN(unexplained, in_flight);
}

static void take(struct mst_budget *b, const struct mst_pdb *pdb)
{
    mst_arena_reset(&b->arena);
    b->ns = pdb->meta.namespace_;
    b->name = mst_arena_str(&b->arena, pdb->meta.name);
    b->selector = mst_copy_selector(&b->arena, &pdb->selector);
    b->allowed = pdb->disruptions_allowed - b->charged;
    b->healthy = pdb->current_healthy;
    struct mst_str *names = MST_NEW_N(&b->arena, struct mst_str, pdb->disrupted_pods.n);
    for (uint32_t i = 0; i < pdb->disrupted_pods.n; i++)
        names[i] = mst_arena_str(&b->arena, pdb->disrupted_pods.v[i]);
    b->disrupted.v = names;
    b->disrupted.n = pdb->disrupted_pods.n;
}

void mst_cluster_budget_set(struct mst_cluster *cluster, const struct mst_pdb *pdb)
{
    if (!cluster->budgets)
        cluster->budgets = mst_calloc(1, sizeof(*cluster->budgets));
    struct mst_budgets *budgets = cluster->budgets;
    uint32_t at = place_of(cluster, pdb->meta.namespace_, pdb->meta.name);
    if (!is_at(cluster, at, pdb->meta.namespace_, pdb->meta.name)) {
        mst_vec_push(&budgets->list, (struct mst_budget){ .allowed = 0 });
        struct mst_budget *gap = &budgets->list.v[at];
        memmove(gap + 1, gap, (budgets->list.n - 1 - at) * sizeof(*gap));
        *gap = (struct mst_budget){ .allowed = 0 };
    }
    budgets->list.v[at].charged = still_charged(cluster, &budgets->list.v[at], pdb);
    take(&budgets->list.v[at], pdb);
    budgets->generation++;
}

void mst_cluster_budget_remove(struct mst_cluster *cluster, mst_sym ns, struct mst_str name)
{
    struct mst_budgets *budgets = cluster->budgets;
    if (!budgets)
        return;
    uint32_t at = place_of(cluster, ns, name);
    if (!is_at(cluster, at, ns, name))
        return;
    struct mst_budget *gap = &budgets->list.v[at];
    mst_arena_done(&gap->arena);
    memmove(gap, gap + 1, (budgets->list.n - 1 - at) * sizeof(*gap));
    budgets->list.n--;
    budgets->generation++;
}

static void add_charge(struct mst_cluster *cluster, uint32_t pod, int change)
{
    struct mst_budgets *budgets = cluster->budgets;
    for (uint32_t i = 0; budgets && i < budgets->list.n; i++) {
        struct mst_budget *b = &budgets->list.v[i];
        if (b->charged + change < 0 || !mst_budget_covers(cluster, b, pod))
            continue;
        b->charged += change;
        b->allowed -= change;
        budgets->generation++;
    }
}

void mst_cluster_budgets_charge(struct mst_cluster *cluster, uint32_t pod)
{
    add_charge(cluster, pod, +1);
}

void mst_cluster_budgets_refund(struct mst_cluster *cluster, uint32_t pod)
{
    add_charge(cluster, pod, -1);
}

void mst_budgets_done(struct mst_cluster *cluster)
{
    if (!cluster->budgets)
        return;
    for (uint32_t i = 0; i < cluster->budgets->list.n; i++)
        mst_arena_done(&cluster->budgets->list.v[i].arena);
    mst_vec_done(&cluster->budgets->list);
    mst_free(cluster->budgets);
    cluster->budgets = NULL;
}

static bool is_charged(const struct mst_budget *b, struct mst_str name)
{
    for (uint32_t i = 0; i < b->disrupted.n; i++)
        if (mst_str_eq(b->disrupted.v[i], name))
            return true;
    return false;
}

bool mst_budget_covers(const struct mst_cluster *cluster, const struct mst_budget *b, uint32_t pod)
{
    const struct mst_pod_row *p = &cluster->pods.v[pod];
    if (b->ns != p->ns || p->evictions) /* a victim is charged once */
        return false;
    return mst_selector_means(cluster, &b->selector, p->labels) && !is_charged(b, p->name);
}

const struct mst_budget *mst_budget_exceeded(const struct mst_cluster *cluster,
                                             const uint32_t *pods, uint32_t n)
{
    for (uint32_t i = 0; cluster->budgets && i < cluster->budgets->list.n; i++) {
        const struct mst_budget *budget = &cluster->budgets->list.v[i];
        int64_t taken = 0;
        for (uint32_t k = 0; k < n; k++)
            taken +=
                !cluster->pods.v[pods[k]].deleting && mst_budget_covers(cluster, budget, pods[k]);
        if (taken > MST_MAX(budget->allowed, (int64_t)0))
            return budget;
    }
    return NULL;
}
