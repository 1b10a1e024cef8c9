/*
 * steering.c - foresees how Cluster Autoscaler will treat a request, and steers it to a domain.
 *
 * The autoscaler puts the requested pods on free capacity first, and then grows one node group.
 * Under pod affinity, the first free node thus decides the domain, even one that cannot grow. So
 * each turn excludes all domains with free capacity but one, and the last turn excludes them all.
 *
 * The domain in which most members fit has the first turn, and at most four domains get one.
 * Members that differ in selector, node affinity, tolerations or domain may need several node
 * groups, so ordinary scale-up follows their refusal even without provisioningFallback.
 */
#include "base/sort.h"
#include "provision/provision_internal.h"

enum { DOMAIN_TURNS_MAX = 4 };

struct domain {
    struct mst_str name;
    uint64_t pods;
};

static uint64_t count_of(const struct mst_map *counts, struct mst_str name)
{
    uint64_t count;
    return mst_map_get(counts, name, &count) ? count : 0;
}

/* Adds the set's pods that fit to the count of each domain. Returns whether all fit somewhere. */
static bool count_fits(struct mst_engine *engine, const struct mst_framework *fw,
                       const struct mst_pod_set *set, mst_sym key, struct mst_map *counts)
{
    const struct mst_nodes *nodes = &engine->cluster.nodes;
    struct mst_eval *eval = mst_eval_single(&engine->evals, fw, set->pod);
    MST_AUTO(mst_map) own = { 0 };
    uint64_t total = 0;
    for (uint32_t row = 0; row < nodes->count && eval->pre_code == MST_SUCCESS; row++) {
        if (!mst_eval_allows(eval, row) || mst_eval_row_verdict(eval, 0, row) != MST_VERDICT_OK)
            continue;
        const uint64_t fit = (uint64_t)MST_MIN(mst_eval_room(eval, row), (int64_t)set->count);
        const mst_sym value = key == MST_SYM_NONE ? key : mst_nodes_label_of(nodes, row, key);
        total += fit;
        if (value == MST_SYM_NONE)
            continue;
        const struct mst_str name = mst_sym_str(engine->syms, value);
        const uint64_t before = count_of(&own, name), more = MST_MIN(fit, set->count - before);
        mst_map_set(&own, name, before + more);
        mst_map_set(counts, name, count_of(counts, name) + more);
    }
    mst_eval_free(eval);
    return total >= set->count;
}

static int most_pods_first(const void *a, const void *b, void *ctx)
{
    const struct domain *x = a, *y = b;
    (void)ctx;
    return x->pods == y->pods ? mst_str_cmp(x->name, y->name) : x->pods > y->pods ? -1 : 1;
}

void mst_provision_steer(struct mst_engine *engine, struct mst_provision *r,
                         struct mst_pod_sets *sets, const struct mst_framework *fw)
{
    MST_AUTO(mst_map) counts = { 0 };
    const struct mst_pod_set *lacking = NULL;
    mst_sym key = sets->v[0].tie.key;
    for (uint32_t i = 1; i < sets->n; i++)
        if (sets->v[i].tie.group != sets->v[0].tie.group)
            key = MST_SYM_NONE;
    r->spans_groups = false;
    for (uint32_t i = 0; i < sets->n && (sets->n > 1 || key != MST_SYM_NONE); i++) {
        if (count_fits(engine, fw, &sets->v[i], key, &counts))
            continue;
        r->spans_groups |= lacking && !mst_pod_sets_alike(lacking, &sets->v[i], &engine->arena);
        lacking = &sets->v[i];
    }
    struct domain *domains = MST_NEW_N(&engine->arena, struct domain, mst_map_count(&counts));
    const struct mst_map_entry *e;
    uint32_t n = 0;
    for (uint32_t at = 0; mst_map_next(&counts, &at, &e);)
        domains[n++] =
            (struct domain){ mst_arena_str(&engine->arena, (struct mst_str){ e->key, e->key_n }),
                             e->value };
    mst_sort(domains, n, sizeof(*domains), most_pods_first, NULL);
    r->more_turns = r->turn < n && r->turn < DOMAIN_TURNS_MAX;
    sets->excluded.v = MST_NEW_N(&engine->arena, struct mst_str, n);
    for (uint32_t i = 0; i < n; i++)
        if (i != r->turn || !r->more_turns)
            sets->excluded.v[sets->excluded.n++] = domains[i].name;
}
