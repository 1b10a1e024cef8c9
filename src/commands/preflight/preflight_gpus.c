/*
 * preflight_gpus.c - the jobs whose GPUs team queues count by device, and did not count by name.
 */
#include "api/api.h"
#include "dra/counts.h"
#include "dra/gpus.h"
#include "preflight/preflight.h"

void mst_preflight_note_gpus(struct mst_preflight *p, const struct mst_pod *pod)
{
    struct mst_syms *syms = p->cluster.syms;
    MST_AUTO(mst_arena) arena = { 0 };
    mst_requests requests;
    const struct mst_str ns = mst_sym_str(syms, pod->meta.namespace_);
    const struct mst_owner alone = { .kind = MST_STR("Pod"), .name = pod->meta.name };
    const struct mst_owner *owner = pod->meta.owners.n ? pod->meta.owners.v : &alone;
    const struct mst_str job =
        MST_PREFLIGHT_TEXT(p, "%.*s %s/%.*s", MST_ARG(owner->kind), ns.p, MST_ARG(owner->name));
    mst_pod_requests(syms, pod, 0, &arena, &requests);
    for (uint32_t i = 0; i < requests.n; i++)
        if (requests.v[i].amount > 0 &&
            mst_str_contains(mst_sym_str(syms, requests.v[i].name), "/"))
            mst_vec_push(&p->gpu_uses, (struct mst_gpu_use){ job, .resource = requests.v[i].name });
    for (uint32_t i = 0; i < pod->spec.claims.n; i++) {
        const struct mst_str name =
            mst_claim_name(&pod->spec.claims.v[i], pod->status.claim_statuses);
        if (!name.n)
            continue;
        mst_vec_push(&p->gpu_uses,
                     (struct mst_gpu_use){
                         job, .claim = MST_PREFLIGHT_TEXT(p, "%s/%.*s", ns.p, MST_ARG(name)) });
    }
}

static bool counts(const struct mst_preflight *p, const struct mst_device_rule *rule,
                   const struct mst_gpu_use *use)
{
    if (use->claim.n)
        return mst_devices_of_claim(p->cluster.devices, rule, use->claim);
    const struct mst_str name = mst_sym_str(p->cluster.syms, use->resource);
    return mst_str_is(name, MST_GPU_RESOURCE) ||
           (p->queue_sources >> MST_TEAMS_KAI & 1 && mst_str_has_prefix(name, MST_MIG_PREFIX)) ||
           mst_devices_weight(p->cluster.devices, rule, use->resource);
}

void mst_preflight_check_gpus(struct mst_preflight *p)
{
    MST_AUTO(mst_map) listed = { 0 };
    if (!mst_preflight_counts_gpus(p))
        return;
    const mst_sym_list classes =
        mst_devices_gpu_classes(p->cluster.devices, p->queue_sources >> MST_TEAMS_KAI & 1,
                                &p->findings.arena);
    const struct mst_device_rule by_name = { classes, .unit = MST_GPU },
                                 by_device = { classes, MST_GPU, .gpus = true };
    for (uint32_t i = 0; i < p->gpu_uses.n; i++) {
        const struct mst_gpu_use *use = &p->gpu_uses.v[i];
        if (counts(p, &by_device, use) && !counts(p, &by_name, use) &&
            mst_map_set(&listed, use->job, 0))
            MST_PREFLIGHT_ADD(p, WARNING, "queues", use->job,
                              MST_STR("after muster 0.4, its GPUs count as " MST_GPU_RESOURCE
                                      " in its queue, so it can be held or reclaimed"),
                              MST_STR("check the amounts with muster top queues, and set "
                                      "queues.countGPUs to ByDevice; ByName counts as 0.4 does"));
    }
}
