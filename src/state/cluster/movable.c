/*
 * movable.c - see movable.h.
 */
#include "cluster/movable.h"

#include "cluster/cluster_internal.h"
#include "cluster/volumes.h"

uint64_t mst_movable_owner(const struct mst_cluster *cluster, const struct mst_pod *pod)
{
    if (!mst_str_is(mst_meta_annotation(&pod->meta, MST_ANN_MOVABLE), "true"))
        return 0;
    for (uint32_t i = 0; i < pod->meta.owners.n; i++) {
        const struct mst_owner *owner = &pod->meta.owners.v[i];
        if (!owner->controller.value || mst_str_is(owner->kind, "DaemonSet") ||
            mst_str_is(owner->kind, "Node"))
            continue;
        const struct mst_str ns = mst_sym_str(cluster->syms, pod->meta.namespace_);
        const uint64_t parts[] = { mst_hash(ns.p, ns.n), mst_hash(owner->kind.p, owner->kind.n),
                                   mst_hash(owner->name.p, owner->name.n) };
        return mst_hash(parts, sizeof(parts)) | 1;
    }
    return 0;
}

uint32_t mst_class_of_replacement(struct mst_cluster *cluster, const struct mst_pod *pod,
                                  uint32_t profile)
{
    struct mst_pod unbound = *pod;
    unbound.spec.node_name = MST_SYM_NONE;
    return mst_class_of(cluster, &unbound, profile);
}

void mst_movable_set_pending(struct mst_cluster *cluster, uint32_t pod, bool pending)
{
    struct mst_pod_row *p = &cluster->pods.v[pod];
    mst_assert(cluster->txn_depth && p->movable_owner && p->node == MST_ROW_NONE);
    mst_assert(p->assigned == pending && !p->deleting && !p->evictions && !p->succeeded);
    p->assigned = !pending;
    if (p->group == MST_ROW_NONE)
        return;
    cluster->groups.v[p->group].scheduled_count -= pending ? 1 : UINT32_MAX;
    cluster->groups.v[p->group].unassigned_count += pending ? 1 : UINT32_MAX;
}

uint32_t mst_stand_in_add(struct mst_cluster *cluster, mst_nominee_kind kind, uint32_t model,
                          struct mst_str holder)
{
    mst_assert(cluster->txn_depth == 0);
    mst_arena_reset(&cluster->scratch);
    const struct mst_pod_row from = cluster->pods.v[model];
    const struct mst_str name =
        mst_arena_printf(&cluster->scratch, "%.*s:stand-in-%llu", MST_ARG(holder),
                         (unsigned long long)++cluster->stand_ins_made);
    const uint32_t row =
        mst_pod_row_new(cluster,
                        &(struct mst_meta){ .namespace_ = from.ns, .name = name, .uid = name });
    struct mst_pod_row *p = &cluster->pods.v[row];
    struct mst_class *class = cluster->classes.v[from.class_id];
    p->nominee = kind;
    p->placeholder = p->known_profile = p->never_preempts = true;
    p->stands_for = MST_ROW_NONE;
    p->profile = from.profile;
    p->scheduler_name = from.scheduler_name;
    p->priority = from.priority;
    p->controller = from.controller;
    mst_text_set(&p->controller_name, from.controller_name);
    p->class_id = from.class_id;
    class->refs++;
    p->usage = class->usage;
    cluster->usages.v[p->usage]->refs++;
    mst_labels_ref(cluster, p->labels = from.labels);
    mst_affinity_ref(cluster, p->affinity = from.affinity);
    mst_volumes_ref(cluster, p->volumes = from.volumes);
    cluster->pod_changes++;
    return row;
}

struct mst_str mst_stand_in_holder(const struct mst_pod_row *stand_in)
{
    const char *suffix = memrchr(stand_in->name.p, ':', stand_in->name.n);
    return (struct mst_str){ stand_in->name.p, (size_t)(suffix - stand_in->name.p) };
}
