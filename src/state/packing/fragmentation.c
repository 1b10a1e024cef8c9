/*
 * fragmentation.c - see fragmentation.h.
 */
#include "packing/fragmentation.h"

#include "packing/usable.h"

static int64_t milli(int64_t cards)
{
    return (cards * 1000 + MST_CARD / 2) / MST_CARD;
}

static bool is_held(const struct mst_cluster *c, uint32_t row)
{
    uint32_t pod = mst_cluster_nominated_first(c, row);
    while (pod != MST_ROW_NONE && c->pods.v[pod].nominee != MST_NOMINEE_RESTART)
        pod = c->pods.v[pod].nominated_next;
    return pod != MST_ROW_NONE;
}

mst_fragmentations mst_fragmentation_of(const struct mst_cluster *c, mst_sym_list wanted,
                                        struct mst_arena *arena)
{
    const struct mst_accelerators all = mst_accelerators_find(c, wanted);
    const mst_fragmentations out = { MST_NEW_N(arena, struct mst_fragmentation, all.n), all.n };
    struct mst_mix *mixes = MST_NEW_N(arena, struct mst_mix, all.n);
    mst_mixes_count(c, &all, mixes);
    for (uint32_t i = 0; i < all.n; i++) {
        struct mst_fragmentation *f = &out.v[i];
        f->name = mst_arena_str(arena, mst_sym_str(c->syms, all.v[i].name));
        for (uint32_t row = 0; row < c->nodes.count; row++) {
            struct mst_spare spare = mst_spare_of(&c->nodes, row);
            spare.cards = mst_accelerator_cards(c, &all.v[i], row);
            if (!spare.cards.total || c->nodes.unschedulable[row])
                continue;
            f->nodes++;
            f->whole_nodes += spare.cards.whole == spare.cards.total;
            f->held_nodes += spare.cards.whole == spare.cards.total && is_held(c, row);
            f->free_milli += milli(mst_cards_idle(&spare.cards));
            f->stranded_milli += milli(mst_stranded(&mixes[i], &spare));
        }
    }
    return out;
}
