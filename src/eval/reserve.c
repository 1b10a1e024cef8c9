/*
 * reserve.c - see reserve.h.
 */
#include "eval/reserve.h"

struct mst_held_volumes *mst_reserved(struct mst_reserves *reserves, uint32_t pod)
{
    for (uint32_t i = 0; i < reserves->n; i++)
        if (reserves->v[i].pod == pod)
            return &reserves->v[i];
    return NULL;
}

void mst_reserve(struct mst_reserves *reserves, const struct mst_framework *fw, uint32_t pod,
                 struct mst_arena *scratch)
{
    for (uint32_t slot = 0; slot < fw->slot_count; slot++) {
        const struct mst_slot *s = &fw->slots[slot];
        if (!s->plugin->reserve)
            continue;
        struct mst_reservation *reservation =
            s->plugin->reserve(&fw->view, s->instance, pod, fw->view.cluster->pods.v[pod].node,
                               scratch);
        if (reservation)
            mst_vec_push(reserves,
                         (struct mst_held_volumes){
                             .pod = pod, .slot = slot, .fw = fw, .reservation = reservation });
    }
}

void mst_unreserve(struct mst_reserves *reserves, uint32_t pod, bool revert)
{
    struct mst_held_volumes *held = mst_reserved(reserves, pod);
    if (!held)
        return;
    const struct mst_slot *s = &held->fw->slots[held->slot];
    s->plugin->unreserve(&held->fw->view, s->instance, held->reservation, revert);
    const uint32_t at = (uint32_t)(held - reserves->v);
    reserves->n--;
    memmove(held, held + 1, (reserves->n - at) * sizeof(*held));
}
