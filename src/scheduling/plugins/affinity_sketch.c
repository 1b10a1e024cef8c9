/*
 * affinity_sketch.c - see affinity_sketch.h.
 */
#include "plugins/affinity_sketch.h"

#define ANY_POD ((struct mst_sketch_bits){ { 1, 1, 1, 1 } })

static void add(struct mst_sketch_bits *to, struct mst_sketch_bits bits)
{
    for (uint32_t i = 0; i < MST_SKETCH_WORDS; i++)
        to->words[i] |= bits.words[i];
}

static struct mst_sketch_bits bit_of(mst_sym key, mst_sym value)
{
    const mst_sym label[] = { key, value };
    const uint64_t hash = mst_hash(label, sizeof(label));
    struct mst_sketch_bits bits;
    for (uint32_t i = 0; i < MST_SKETCH_WORDS; i++)
        bits.words[i] = UINT64_C(2) << ((hash >> 16 * i & 0xffff) * 63 >> 16);
    return bits;
}

/* All requirements of a selector must hold, so any one of them bounds what it selects. */
struct mst_sketch_bits mst_sketch_sought_by(const struct mst_label_selector *s)
{
    if (s->match_labels.n)
        return bit_of(s->match_labels.v[0].key, s->match_labels.v[0].value);
    for (uint32_t i = 0; i < s->match_expressions.n; i++) {
        const struct mst_requirement *r = &s->match_expressions.v[i];
        if (r->op != MST_OP_IN)
            continue;
        struct mst_sketch_bits bits = { 0 };
        for (uint32_t k = 0; k < r->values.n; k++)
            add(&bits, bit_of(r->key, r->values.v[k]));
        return bits;
    }
    return ANY_POD;
}

static struct mst_sketch_bits sought_by_all(const struct mst_pod_affinity *terms)
{
    struct mst_sketch_bits bits = { 0 };
    for (uint32_t i = 0; i < terms->required.n; i++)
        add(&bits, mst_sketch_sought_by(&terms->required.v[i].label_selector));
    for (uint32_t i = 0; i < terms->preferred.n; i++)
        add(&bits, mst_sketch_sought_by(&terms->preferred.v[i].term.label_selector));
    return bits;
}

static struct mst_sketch_bits sought_of(const struct mst_affinity *a)
{
    if (!a)
        return (struct mst_sketch_bits){ 0 };
    struct mst_sketch_bits bits = sought_by_all(&a->affinity);
    add(&bits, sought_by_all(&a->anti));
    return bits;
}

static struct mst_sketch_bits carried_of(const struct mst_pod_labels *labels)
{
    struct mst_sketch_bits bits = ANY_POD;
    for (uint32_t i = 0; i < labels->set.n; i++)
        add(&bits, bit_of(labels->set.v[i].key, labels->set.v[i].value));
    return bits;
}

struct mst_affinity_sketch mst_affinity_sketch_of(const struct mst_cluster *cluster,
                                                  uint32_t labels, uint32_t affinity)
{
    return (struct mst_affinity_sketch){ carried_of(mst_cluster_labels(cluster, labels)),
                                         sought_of(mst_cluster_affinity(cluster, affinity)) };
}

/* ---- rows ---- */

static void add_labels(struct mst_row_sketches *all, const struct mst_cluster *cluster, uint32_t id,
                       struct mst_row_sketch *sketch)
{
    const struct mst_pod_labels *labels = mst_cluster_labels(cluster, id);
    while (all->labels.n <= id)
        mst_vec_push(&all->labels, (struct mst_sketch_part){ 0 });
    struct mst_sketch_part *part = &all->labels.v[id];
    if (part->serial != labels->serial + 1)
        *part =
            (struct mst_sketch_part){ .bits = carried_of(labels), .serial = labels->serial + 1 };
    add(&sketch->pods.carried, part->bits);
}

static bool repels_by(const struct mst_affinity *a, mst_sym key)
{
    for (uint32_t i = 0; key != MST_SYM_NONE && i < a->anti.required.n; i++)
        if (a->anti.required.v[i].topology_key == key)
            return true;
    return false;
}

static void add_affinity(struct mst_row_sketches *all, const struct mst_cluster *cluster,
                         uint32_t id, struct mst_row_sketch *sketch)
{
    const struct mst_affinity *a = mst_cluster_affinity(cluster, id);
    while (all->affinities.n <= id)
        mst_vec_push(&all->affinities, (struct mst_sketch_part){ 0 });
    struct mst_sketch_part *part = &all->affinities.v[id];
    if (part->serial != a->serial + 1)
        *part = (struct mst_sketch_part){ sought_of(a), a->serial + 1, repels_by(a, all->key) };
    add(&sketch->pods.sought, part->bits);
    sketch->keyed_pods += part->keyed;
}

void mst_row_sketch_renew(struct mst_row_sketches *all, const struct mst_cluster *cluster,
                          uint32_t row)
{
    while (all->rows.n <= row)
        mst_vec_push(&all->rows, (struct mst_row_sketch){ 0 });
    struct mst_row_sketch sketch = { .stamp = cluster->nodes.stamp[row] };
    uint32_t i = cluster->nodes.first_pod[row];
    for (; i != MST_ROW_NONE; i = cluster->pods.v[i].node_next) {
        const struct mst_pod_row *pod = &cluster->pods.v[i];
        add_labels(all, cluster, pod->labels, &sketch);
        if (pod->affinity)
            add_affinity(all, cluster, pod->affinity, &sketch);
    }
    all->rows.v[row] = sketch;
}

void mst_row_sketches_done(struct mst_row_sketches *all)
{
    mst_vec_done(&all->rows);
    mst_vec_done(&all->labels);
    mst_vec_done(&all->affinities);
}
