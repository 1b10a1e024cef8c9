/*
 * topology.c - the cached tree of topology domains.
 */
#include "cluster/topology.h"

#include "base/sort.h"
#include "cluster/eligible.h"
#include "cluster/volumes.h"

enum { BYTES_PER_NODE_MAX = 2048, BYTES_MIN = 1 << 20 };

struct mst_topology {
    struct mst_arena arena;
    uint64_t generation;
    struct mst_domain root;
};

void mst_topology_done(struct mst_cluster *cluster)
{
    if (cluster->topology)
        mst_arena_done(&cluster->topology->arena);
    mst_free(cluster->topology);
    cluster->topology = NULL;
}

void mst_topology_trim(struct mst_cluster *cluster)
{
    const size_t limit = BYTES_MIN + (size_t)cluster->nodes.count * BYTES_PER_NODE_MAX;
    if (cluster->topology && cluster->topology->arena.bytes > limit)
        mst_topology_done(cluster);
}

static struct mst_domain *root_of(struct mst_cluster *cluster)
{
    struct mst_nodes *nodes = &cluster->nodes;
    const uint64_t generation = nodes->set_generation + nodes->label_generation;
    if (cluster->topology && cluster->topology->generation == generation)
        return &cluster->topology->root;
    mst_topology_done(cluster);
    struct mst_topology *topology = mst_calloc(1, sizeof(*topology));
    uint32_t *rows = MST_NEW_N(&topology->arena, uint32_t, nodes->count);
    mst_nodes_list_order(nodes, rows);
    topology->generation = generation;
    topology->root.nodes = (struct mst_node_set){ rows, nodes->count, &topology->root };
    cluster->topology = topology;
    return &topology->root;
}

/* ---- partitions ---- */

struct bucket {
    mst_sym value;
    uint32_t n;
    uint32_t *rows;
};

static int by_value(const void *a_, const void *b_, void *syms)
{
    const struct bucket *a = a_, *b = b_;
    if (a->value == MST_SYM_NONE || b->value == MST_SYM_NONE)
        return (a->value == MST_SYM_NONE) - (b->value == MST_SYM_NONE);
    return mst_str_cmp(mst_sym_str(syms, a->value), mst_sym_str(syms, b->value));
}

/* Groups the rows by their value of `key`, keeping their order. Returns the number of buckets. */
static uint32_t fill_buckets(struct mst_cluster *cluster, const struct mst_node_set *set,
                             mst_sym key, struct bucket *buckets)
{
    MST_AUTO(mst_map) ids = { 0 };
    uint32_t *bucket_of = mst_calloc(set->n + 1, sizeof(*bucket_of));
    uint32_t count = 0;
    for (uint32_t i = 0; i < set->n; i++) {
        const mst_sym value = mst_nodes_label_of(&cluster->nodes, set->rows[i], key);
        const struct mst_str bytes = { (const char *)&value, sizeof(value) };
        uint64_t id;
        if (!mst_map_get(&ids, bytes, &id)) {
            id = count++;
            mst_map_set(&ids, bytes, id);
            buckets[id].value = value;
        }
        bucket_of[i] = (uint32_t)id;
        buckets[id].n++;
    }
    for (uint32_t i = 0; i < set->n; i++) {
        struct bucket *bucket = &buckets[bucket_of[i]];
        if (!bucket->rows) {
            bucket->rows = MST_NEW_N(&cluster->topology->arena, uint32_t, bucket->n);
            bucket->n = 0;
        }
        bucket->rows[bucket->n++] = set->rows[i];
    }
    mst_free(bucket_of);
    return count;
}

const struct mst_partition *mst_topology_split(struct mst_cluster *cluster,
                                               const struct mst_node_set *set, mst_sym key)
{
    struct mst_domain *domain = set ? set->domain : root_of(cluster);
    mst_assert(domain);
    for (const struct mst_partition *p = domain->partitions; p; p = p->next)
        if (p->key == key)
            return p;
    struct mst_arena *arena = &cluster->topology->arena;
    struct bucket *buckets = mst_calloc(domain->nodes.n + 1, sizeof(*buckets));
    const uint32_t n = fill_buckets(cluster, &domain->nodes, key, buckets);
    mst_sort(buckets, n, sizeof(*buckets), by_value, cluster->syms);
    struct mst_partition *p = MST_NEW(arena, struct mst_partition);
    *p = (struct mst_partition){ key, MST_NEW_N(arena, struct mst_domain, n), n,
                                 domain->partitions };
    for (uint32_t i = 0; i < n; i++)
        p->v[i] = (struct mst_domain){ .nodes = { buckets[i].rows, buckets[i].n, &p->v[i] },
                                       .parent = domain,
                                       .key = key,
                                       .value = buckets[i].value };
    mst_free(buckets);
    domain->partitions = p;
    return p;
}

bool mst_node_set_has(const struct mst_nodes *nodes, const struct mst_node_set *set, uint32_t row)
{
    mst_assert(row < nodes->count);
    if (set && !set->domain) {
        for (uint32_t i = 0; i < set->n; i++)
            if (set->rows[i] == row)
                return true;
        return false;
    }
    for (const struct mst_domain *d = set ? set->domain : NULL; d && d->parent; d = d->parent)
        if (mst_nodes_label_of(nodes, row, d->key) != d->value)
            return false;
    return true;
}

struct mst_str mst_domain_name(const struct mst_syms *syms, const struct mst_domain *domain,
                               struct mst_arena *arena)
{
    struct mst_str name = MST_STR("");
    for (const struct mst_domain *d = domain; d->parent; d = d->parent)
        if (d->value != MST_SYM_NONE)
            name = mst_arena_printf(arena, "%.*s%s%.*s", MST_ARG(mst_sym_str(syms, d->value)),
                                    name.n ? "/" : "", MST_ARG(name));
    return name;
}

/* ---- sums ---- */

struct mst_domain_memo *mst_domain_memo(const struct mst_nodes *nodes, struct mst_domain *domain,
                                        uint64_t key, bool *ret_new)
{
    mst_assert(key != 0);
    if (domain->checked_at != nodes->stamps) {
        uint64_t newest = 0;
        for (uint32_t i = 0; i < domain->nodes.n; i++)
            newest = MST_MAX(newest, nodes->stamp[domain->nodes.rows[i]]);
        if (newest != domain->stamp)
            domain->memo_count = 0;
        domain->stamp = newest;
        domain->checked_at = nodes->stamps;
    }
    *ret_new = false;
    for (uint32_t i = 0; i < MST_MIN(domain->memo_count, (uint32_t)MST_DOMAIN_MEMOS); i++)
        if (domain->memos[i].key == key)
            return &domain->memos[i];
    struct mst_domain_memo *oldest = &domain->memos[domain->memo_count++ % MST_DOMAIN_MEMOS];
    *oldest = (struct mst_domain_memo){ .key = key };
    *ret_new = true;
    return oldest;
}

struct mst_domain_usage mst_domain_usage(const struct mst_nodes *nodes, struct mst_domain *domain,
                                         uint32_t resource, const struct mst_class *user)
{
    mst_assert(resource < nodes->resource_count);
    const uint64_t key = MST_DOMAIN_USAGE_KEYS + (user ? user->serial + 1 : 0) * MST_RES_MAX;
    bool is_new;
    struct mst_domain_memo *memo = mst_domain_memo(nodes, domain, key + resource, &is_new);
    const int64_t *requested = resource == MST_RES_CPU      ? nodes->nonzero_cpu
                               : resource == MST_RES_MEMORY ? nodes->nonzero_memory
                                                            : nodes->requested[resource];
    for (uint32_t i = 0; is_new && i < domain->nodes.n; i++) {
        const uint32_t row = domain->nodes.rows[i];
        if (nodes->allocatable[resource][row] <= 0)
            continue;
        if (user && (nodes->unschedulable[row] || !mst_class_selects(user, nodes, row) ||
                     !mst_class_tolerates(user, nodes, row, true)))
            continue;
        memo->sum[0] = mst_saturating_add(memo->sum[0], nodes->allocatable[resource][row]);
        memo->sum[1] = mst_saturating_add(memo->sum[1], requested[row]);
    }
    return (struct mst_domain_usage){ memo->sum[0], memo->sum[1] };
}

mst_sym mst_topology_preferred(struct mst_syms *syms, const struct mst_meta *meta)
{
    const struct mst_str text = mst_meta_annotation(meta, MST_ANN_TOPOLOGY_PREFERRED);
    return text.n ? mst_sym_of(syms, text) : MST_SYM_NONE;
}
