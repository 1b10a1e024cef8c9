/*
 * doctor_disks.c - reports each ReadWriteOnce disk whose pods are not, or cannot be, on one node.
 */
#include "cluster/disks.h"
#include "cluster/eligible.h"
#include "dra/devices.h"
#include "inspect/doctor_internal.h"

struct disk {
    struct mst_str name;
    MST_VEC(uint32_t) pods;
};

static bool has_room_for_all(const struct mst_cluster *c, const struct disk *disk, uint32_t row,
                             bool empty)
{
    int64_t sums[MST_RES_MAX] = { 0 };
    for (uint32_t i = 0; i < disk->pods.n; i++) {
        const struct mst_pod_row *p = &c->pods.v[disk->pods.v[i]];
        const struct mst_usage *usage = mst_cluster_usage(c, p->usage);
        if (p->node == row)
            continue;
        if (p->class_id != UINT32_MAX && !mst_job_may_use(c, mst_pod_ref(disk->pods.v[i]), row))
            return false;
        for (const struct mst_amount *a = usage->amounts.v; a < usage->amounts.v + usage->amounts.n;
             a++) {
            const int64_t room = empty ? c->nodes.allocatable[a->resource][row]
                                       : mst_nodes_free(&c->nodes, a->resource, row);
            if (p->known_profile && mst_devices_provide(c->devices, p->profile, a->name))
                continue;
            if (a->amount > room - sums[a->resource])
                return false;
            sums[a->resource] += a->amount;
        }
    }
    return true;
}

/* Returns why the pods cannot share the disk, or an absent span. */
static struct mst_str conflict_of(struct doctor *d, const struct disk *disk)
{
    const struct mst_cluster *c = d->cluster;
    const struct mst_pod_row *first = NULL;
    for (uint32_t i = 0; i < disk->pods.n; i++) {
        const struct mst_pod_row *p = &c->pods.v[disk->pods.v[i]];
        if (p->node == MST_ROW_NONE)
            continue;
        if (first && first->node != p->node)
            return TEXT(d, "pod %s is on %s and pod %s on %s", first->name.p,
                        text_of(d, first->node_name), p->name.p, text_of(d, p->node_name));
        first = p;
    }
    if (first && has_room_for_all(c, disk, first->node, false))
        return MST_STR_NONE;
    if (first)
        return TEXT(d, "pod %s uses it on %s, which cannot take all its %u pods", first->name.p,
                    text_of(d, first->node_name), disk->pods.n);
    for (uint32_t row = 0; row < c->nodes.count; row++)
        if (has_room_for_all(c, disk, row, true))
            return MST_STR_NONE;
    return TEXT(d, "no node can take all its %u pods", disk->pods.n);
}

static void check_disk(struct doctor *d, const struct disk *disk)
{
    struct subject *s = NULL;
    for (uint32_t i = 0; i < disk->pods.n; i++)
        if (root_of(d, subject_of(d, disk->pods.v[i]))->selected)
            s = root_of(d, subject_of(d, disk->pods.v[i]));
    const struct mst_str conflict = s && disk->pods.n > 1 ? conflict_of(d, disk) : MST_STR_NONE;
    if (conflict.n)
        warning(d, s, "shared-disk",
                TEXT(d, "the ReadWriteOnce claim %.*s attaches to one node at a time, but %s",
                     MST_ARG(disk->name), conflict.p),
                MST_STR("use a ReadWriteMany volume, or give each pod its own claim"));
}

static void add_user(struct doctor *d, struct mst_map *disks, uint32_t pod,
                     const struct mst_pod_volume *volume)
{
    if (!volume->claim_key.n || !mst_claim_is_disk(d->cluster, volume->claim_key))
        return;
    struct disk *disk = mst_map_get_ptr(disks, volume->claim_key);
    if (!disk) {
        disk = MST_NEW(&d->out->arena, struct disk);
        disk->name = volume->claim_name;
        mst_map_set(disks, volume->claim_key, (uintptr_t)disk);
    }
    if (!disk->pods.n || disk->pods.v[disk->pods.n - 1] != pod)
        mst_vec_push(&disk->pods, pod);
}

void mst_doctor_check_disks(struct doctor *d)
{
    const struct mst_cluster *c = d->cluster;
    MST_AUTO(mst_map) disks = { 0 };
    if (!c->nodes.count)
        return;
    for (uint32_t pod = 0; pod < d->count - d->group_count; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || !p->volumes || p->deleting || p->lost || p->placeholder)
            continue;
        const struct mst_pod_volumes *volumes = mst_cluster_volumes(c, p->volumes);
        for (uint32_t i = 0; i < volumes->list.n; i++)
            add_user(d, &disks, pod, &volumes->list.v[i]);
    }
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&disks, &at, &e);) {
        struct disk *disk = (void *)(uintptr_t)e->value;
        check_disk(d, disk);
        mst_vec_done(&disk->pods);
    }
}
