/*
 * refused_zone.c - advises another zone to a gang whose shared volume the provisioner has refused.
 *
 * The scheduler repeats the order in the same zone, because another one may stay full for good.
 */
#include "api/conditions.h"
#include "api/device_names.h"
#include "diagnosis/diagnosis_internal.h"
#include "remedy/room.h"
#include "volumes/volume_orders.h"

#define SELECTED_NODE "volume.kubernetes.io/selected-node"

static int64_t places_on(const struct mst_cluster *c, uint32_t pod, uint32_t row)
{
    const int64_t by_claims = mst_room_by_claims_if_empty(c, pod, row);
    int64_t places =
        c->nodes.unschedulable[row] ? 0 : MST_MIN(c->nodes.pods_allowed[row], by_claims);
    MST_EACH_ITEM (wanted, mst_cluster_usage(c, c->pods.v[pod].usage)->amounts)
        if (wanted->amount > 0)
            places = MST_MIN(places, c->nodes.allocatable[wanted->resource][row] / wanted->amount);
    return places;
}

/* Returns the largest other zone whose nodes could hold so many pods like this, or none. */
static mst_sym other_zone(const struct mst_diagnosis *d, const struct mst_pod *pod, int64_t count,
                          mst_sym refused)
{
    const struct mst_cluster *c = d->cluster;
    const uint32_t own = mst_cluster_pod(c, pod->meta.namespace_, pod->meta.name);
    const mst_sym key = mst_sym_of_text(d->syms, MST_LABEL_ZONE);
    MST_AUTO(mst_map) totals = { 0 };
    mst_sym best = MST_SYM_NONE;
    uint64_t most = (uint64_t)MST_MAX(count, INT64_C(1)) - 1;
    if (own == MST_ROW_NONE)
        return best;
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        const mst_sym zone = mst_nodes_label_of(&c->nodes, row, key);
        uint64_t total = 0;
        if (zone == MST_SYM_NONE || zone == refused)
            continue;
        (void)mst_map_get(&totals, MST_KEY(zone), &total);
        total += (uint64_t)places_on(c, own, row);
        mst_map_set(&totals, MST_KEY(zone), total);
        best = total > most ? zone : best;
        most = MST_MAX(most, total);
    }
    return best;
}

/* A provisioner that lacks capacity removes the selected node. Returns that zone, or none. */
static mst_sym refused_zone(const struct mst_diagnosis *d, const struct mst_object *claim)
{
    const struct mst_str order = mst_meta_annotation(&claim->u.meta, MST_ANN_VOLUME_ORDERED);
    const char *space = order.n ? memchr(order.p, ' ', order.n) : NULL;
    if (!space || claim->u.pvc.volume_name.n ||
        mst_meta_annotation(&claim->u.meta, SELECTED_NODE).n)
        return MST_SYM_NONE;
    const struct mst_str node = { space + 1, (size_t)(order.p + order.n - space - 1) };
    const uint32_t row = mst_nodes_row(&d->cluster->nodes, mst_sym_find(d->syms, node));
    if (row == MST_ROW_NONE)
        return MST_SYM_NONE;
    return mst_nodes_label_of(&d->cluster->nodes, row, mst_sym_of_text(d->syms, MST_LABEL_ZONE));
}

void mst_note_refused_zone(const struct mst_diagnosis *d, const struct mst_pod *pod,
                           struct mst_arena *arena, struct mst_explanation *e)
{
    MST_EACH_ITEM (volume, pod->spec.volumes) {
        const struct mst_served *served =
            volume->source == MST_VOLUME_PVC
                ? mst_apiserver_find(d->server, MST_KIND_PVC, e->ns, SYM_STR(d, volume->id))
                : NULL;
        const mst_sym zone =
            served ? refused_zone(d, &d->scenario->docs.v[served->doc].object) : MST_SYM_NONE;
        if (zone == MST_SYM_NONE)
            continue;
        mst_add_rule(e,
                     mst_arena_printf(arena,
                                      "the provisioner has refused the volume of the claim %s in "
                                      "zone %s, and the scheduler tries no other zone by itself",
                                      SYM_TEXT(d, volume->id), SYM_TEXT(d, zone)),
                     arena);
        const mst_sym other = other_zone(d, pod, e->min_count, zone);
        if (other != MST_SYM_NONE)
            e->situation.advice =
                mst_arena_printf(arena,
                                 "unless that passes, select another zone: recreate the job with "
                                 "the nodeSelector " MST_LABEL_ZONE ": %s",
                                 SYM_TEXT(d, other));
        return;
    }
}
