/*
 * packer.c - see packer.h.
 */
#include "packing/packer.h"

#include "dra/supply.h"
#include "packing/card_count.h"
#include "packing/time_slices.h"
#include "packing/usable.h"

enum {
    RECOUNT_SHARE = 3,
    BEST_FIT_SHARE = 256, /* an idle card that the pod leaves on its node costs this part of one */
    UNITS_UNSCALED = 64,  /* costs shrink for resources with more units per node */
    MEMO_SLOTS = 1024,
};

/* Results for recent arguments: most nodes are empty, full or like some other. */
struct memo_slot {
    struct mst_spare spare;
    int64_t usable, drain_delay;
};

struct known_cards {
    uint64_t stamp;
    struct mst_cards cards;
    int32_t users;
};

struct cache {
    struct memo_slot *memo; /* [MEMO_SLOTS]; a zero slot is right for every mix */
    MST_VEC(struct known_cards) rows;
    uint64_t inventory_version;
};

struct mst_packer {
    struct mst_cluster *cluster;
    mst_sym_list wanted;
    struct mst_accelerators accelerators;
    uint64_t found_at, recount_at; /* mst_accelerators_version; cluster->pod_changes */
    struct mst_mix mixes[MST_ACCELERATORS_MAX];
    struct cache caches[MST_ACCELERATORS_MAX];
};

struct mst_packed_class {
    struct mst_packer *packer;
    struct mst_appetite appetite;
    struct mst_device_query *claims; /* NULL: none */
};

struct mst_packer *mst_packer_new(struct mst_cluster *cluster, mst_sym_list wanted)
{
    struct mst_packer *p = mst_calloc(1, sizeof(*p));
    p->cluster = cluster;
    p->wanted = (mst_sym_list){ mst_calloc(wanted.n + 1, sizeof(mst_sym)), wanted.n };
    for (uint32_t i = 0; i < wanted.n; i++)
        p->wanted.v[i] = wanted.v[i];
    return p;
}

static void drop_caches(struct mst_packer *p)
{
    for (uint32_t i = 0; i < MST_ACCELERATORS_MAX; i++) {
        mst_free(p->caches[i].memo);
        mst_vec_done(&p->caches[i].rows);
        p->caches[i] = (struct cache){ 0 };
    }
}

void mst_packer_free(struct mst_packer *p)
{
    if (!p)
        return;
    drop_caches(p);
    mst_free(p->wanted.v);
    mst_free(p);
}

mst_sym_list mst_packer_wanted(const struct mst_packer *p)
{
    return p->wanted;
}

bool mst_packer_packs_driver(const void *packer, mst_sym driver)
{
    const struct mst_packer *p = packer;
    return mst_accelerator_counts(p->cluster->syms, p->wanted,
                                  (struct mst_accelerator){ .name = driver });
}

/* ---- observing ---- */

static bool find_accelerators(struct mst_packer *p)
{
    const struct mst_accelerators found = mst_accelerators_find(p->cluster, p->wanted);
    if (memcmp(&found, &p->accelerators, sizeof(found)) == 0)
        return false;
    p->accelerators = found;
    drop_caches(p);
    return true;
}

static bool count_mixes(struct mst_packer *p)
{
    const struct mst_cluster *c = p->cluster;
    const uint32_t n = p->accelerators.n;
    struct mst_mix *mixes = mst_calloc(n, sizeof(*mixes));
    bool changed = false;
    mst_mixes_count(c, &p->accelerators, mixes);
    for (uint32_t i = 0; i < n; i++) {
        if (memcmp(&mixes[i], &p->mixes[i], sizeof(*mixes)) == 0)
            continue;
        p->mixes[i] = mixes[i];
        mst_free(p->caches[i].memo);
        p->caches[i].memo = NULL;
        changed = true;
    }
    mst_free(mixes);
    /* Counts are due at multiples of a power of two, so that a late one delays no other. */
    const uint32_t most = 1 + (c->pods.n - c->free_pods.n) / RECOUNT_SHARE;
    const uint64_t period = UINT64_C(1) << (31 - __builtin_clz(most));
    p->recount_at = (c->pod_changes / period + 1) * period;
    return changed;
}

bool mst_packer_observe(struct mst_packer *p, bool afresh)
{
    const uint64_t version = mst_accelerators_version(p->cluster);
    bool changed = version != p->found_at && find_accelerators(p);
    p->found_at = version;
    if (p->accelerators.n && (changed || afresh || p->cluster->pod_changes >= p->recount_at))
        changed |= count_mixes(p);
    return changed;
}

/* ---- one node ---- */

static const struct known_cards *known_cards(struct mst_packer *p, uint32_t i, uint32_t row)
{
    const struct mst_cluster *c = p->cluster;
    const struct mst_accelerator *a = &p->accelerators.v[i];
    struct cache *cache = &p->caches[i];
    const uint64_t version =
        a->column == MST_RES_NONE ? mst_devices_inventory_version(c->devices) : 0;
    if (cache->inventory_version != version)
        cache->rows.n = 0;
    cache->inventory_version = version;
    while (cache->rows.n <= row)
        mst_vec_push(&cache->rows, (struct known_cards){ 0 });
    struct known_cards *known = &cache->rows.v[row];
    if (known->stamp != c->nodes.stamp[row])
        *known = (struct known_cards){ c->nodes.stamp[row], mst_accelerator_cards(c, a, row),
                                       mst_accelerator_users(c, a, row) };
    return known;
}

static struct mst_spare spare_of(struct mst_packer *p, uint32_t i, uint32_t row)
{
    const struct mst_accelerator *a = &p->accelerators.v[i];
    struct mst_spare spare = mst_spare_of(&p->cluster->nodes, row);
    if (a->column != MST_RES_NONE) {
        spare.cards = mst_accelerator_cards(p->cluster, a, row);
        if (!spare.cards.whole || spare.cards.whole == spare.cards.total)
            return spare; /* its users do not matter, or there are none */
    }
    const struct known_cards *known = known_cards(p, i, row);
    spare.cards = known->cards;
    spare.users = known->users;
    return spare;
}

/* Valid until the next call. */
static const struct memo_slot *worth(struct mst_packer *p, uint32_t i,
                                     const struct mst_spare *spare)
{
    struct cache *cache = &p->caches[i];
    if (!cache->memo)
        cache->memo = mst_calloc(MEMO_SLOTS, sizeof(*cache->memo));
    const uint64_t hash = mst_hash_mix((uint64_t)spare->memory + (uint64_t)spare->cpu,
                                       (uint64_t)mst_cards_idle(&spare->cards));
    struct memo_slot *slot = &cache->memo[hash % MEMO_SLOTS];
    if (memcmp(&slot->spare, spare, sizeof(*spare)) != 0)
        *slot = (struct memo_slot){ *spare, mst_usable(&p->mixes[i], spare),
                                    mst_drain_delay(&p->mixes[i], spare) };
    return slot;
}

/* What the pod takes of accelerator `i` on the row. */
static struct mst_takes takes_of(struct mst_packed_class *k, uint32_t i, uint32_t row)
{
    const struct mst_accelerator *a = &k->packer->accelerators.v[i];
    struct mst_takes all = k->appetite.takes, own = { 0 };
    if (a->column == MST_RES_NONE) {
        all.n = 0;
        if (k->claims)
            mst_query_takes(k->claims, row, &all);
    }
    for (uint32_t t = 0; t < all.n; t++)
        if (all.v[t].kind == a->name)
            own.v[own.n++] = all.v[t];
    return own;
}

/*
 * The usable cards lost and the delay; of equal nodes the fullest wins. A pod that uses none of the
 * cards costs one more.
 */
static int64_t cost_on(struct mst_packed_class *k, uint32_t i, uint32_t row)
{
    struct mst_packer *p = k->packer;
    struct mst_spare spare = spare_of(p, i, row);
    if (!spare.cards.total)
        return 0;
    if (spare.cpu < k->appetite.cpu || spare.memory < k->appetite.memory ||
        (!spare.cards.whole && !spare.cards.partial_count))
        return MST_CARD; /* infeasible, or nothing is left to strand */
    const struct mst_takes takes = takes_of(k, i, row);
    const struct memo_slot *before = worth(p, i, &spare);
    const int64_t usable = before->usable, delay = before->drain_delay;
    spare.cpu -= k->appetite.cpu;
    spare.memory -= k->appetite.memory;
    for (uint32_t t = 0; t < takes.n; t++)
        mst_cards_take(&spare.cards, takes.v[t]);
    const int64_t loss = MST_MAX(usable - worth(p, i, &spare)->usable, (int64_t)0);
    const int64_t scale = 1 + p->accelerators.v[i].most / UNITS_UNSCALED;
    if (!takes.n)
        return loss / scale + MST_CARD;
    return (loss + delay + mst_cards_idle(&spare.cards) / BEST_FIT_SHARE) / scale;
}

/* ---- a class ---- */

struct mst_packed_class *mst_packer_compile(struct mst_packer *p, const struct mst_class *klass,
                                            struct mst_arena *arena)
{
    if (!p->accelerators.n)
        return NULL;
    struct mst_packed_class *k = MST_NEW(arena, struct mst_packed_class);
    k->packer = p;
    k->appetite = mst_appetite_of(&p->accelerators, mst_cluster_usage(p->cluster, klass->usage));
    if (mst_devices_needed(p->cluster->devices, klass))
        k->claims = mst_device_query(p->cluster->devices, klass, arena);
    return k->claims && mst_query_refusal(k->claims).p ? NULL : k;
}

int64_t mst_packer_pod_cards(const struct mst_packer *packer, uint32_t profile, uint32_t pod)
{
    MST_AUTO(mst_card_count) count = {
        packer->cluster, profile, packer->accelerators, { .declared_only = true }
    };
    return mst_card_count_pod(&count, pod);
}

bool mst_packed_class_takes(const struct mst_packed_class *k)
{
    return k->appetite.takes.n || k->claims;
}

void mst_packer_offers(const struct mst_packer *p, uint32_t begin, uint32_t n, int64_t *out)
{
    const struct mst_accelerator *a = p->accelerators.v, *end = a + p->accelerators.n;
    if (a < end && a->column != MST_RES_NONE)
        memcpy(out, p->cluster->nodes.allocatable[a++->column] + begin, n * sizeof(*out));
    else
        memset(out, 0, n * sizeof(*out));
    for (; a < end; a++)
        for (uint32_t i = 0; i < n; i++)
            out[i] |= a->column == MST_RES_NONE
                          ? mst_accelerator_cards(p->cluster, a, begin + i).total
                          : p->cluster->nodes.allocatable[a->column][begin + i];
}

/* Returns whether the row costs what the one before it does, as neighbours in a pool often do. */
static bool follows_twin(const struct mst_nodes *nodes, uint32_t column, uint32_t row)
{
    const uint32_t columns[] = { column, MST_RES_CPU, MST_RES_MEMORY };
    const int64_t used = nodes->requested[column][row];
    bool same = !used || used == nodes->allocatable[column][row]; /* Else its users count. */
    for (size_t i = 0; i < MST_COUNT(columns) && same; i++)
        same = nodes->allocatable[columns[i]][row] == nodes->allocatable[columns[i]][row - 1] &&
               nodes->requested[columns[i]][row] == nodes->requested[columns[i]][row - 1];
    return same;
}

void mst_packer_costs(struct mst_packed_class *k, uint32_t begin, uint32_t end, int64_t *cost)
{
    const struct mst_packer *p = k->packer;
    memset(cost + begin, 0, (end - begin) * sizeof(*cost));
    for (uint32_t i = 0; i < p->accelerators.n; i++) {
        const uint32_t column = p->accelerators.v[i].column;
        const int64_t *offered =
            column == MST_RES_NONE ? NULL : p->cluster->nodes.allocatable[column];
        if (offered && !p->mixes[i].shape_count && !mst_packed_class_takes(k)) {
            for (uint32_t row = begin; row < end; row++) /* CPU and memory strand nothing */
                cost[row] += offered[row] > 0 ? MST_CARD : 0;
            continue;
        }
        int64_t last = 0;
        for (uint32_t row = begin; row < end; row++) {
            if (offered && offered[row] <= 0)
                continue;
            if (!offered || row == begin || !follows_twin(&p->cluster->nodes, column, row))
                last = cost_on(k, i, row);
            mst_assert_slow(!offered || last == cost_on(k, i, row));
            cost[row] += last;
        }
    }
}

int64_t mst_packer_sharers(const struct mst_packed_class *k, uint32_t row)
{
    const struct mst_nodes *nodes = &k->packer->cluster->nodes;
    for (uint32_t i = 0; i < k->appetite.takes.n; i++) {
        const uint32_t column = mst_nodes_resource_find(nodes, k->appetite.takes.v[i].kind);
        if (!nodes->requested[column][row] || !mst_nodes_free(nodes, column, row))
            continue;
        const struct mst_time_slices slices = mst_time_slices_of(nodes, column, row);
        if (slices.cards)
            return slices.used / slices.cards;
    }
    return 0;
}

int64_t mst_packer_gap(struct mst_packed_class *k, uint32_t row)
{
    struct mst_packer *p = k->packer;
    for (uint32_t i = 0; i < p->accelerators.n; i++) {
        const struct mst_spare spare = spare_of(p, i, row);
        if (spare.cards.whole == spare.cards.total || !mst_cards_idle(&spare.cards))
            continue;
        const struct mst_takes takes = takes_of(k, i, row);
        if (takes.n)
            return mst_spare_room(&spare, &(struct mst_pod_shape){ .cpu = k->appetite.cpu,
                                                                   .memory = k->appetite.memory,
                                                                   .count = takes.v->count,
                                                                   .share = takes.v->share });
    }
    return 0;
}
