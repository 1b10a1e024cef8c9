/*
 * registry.c - the adapters in order of precedence, and lookups by their names.
 */
#include "adapters/adapter_internal.h"

const struct mst_adapter *const mst_adapter_list[MST_ADAPTER_COUNT] = {
    [MST_TWO_LABELS] = &mst_adapter_labels,
    [MST_COSCHEDULING] = &mst_adapter_coscheduling,
    &mst_adapter_volcano,
    &mst_adapter_kai,
    &mst_adapter_koordinator,
    &mst_adapter_grove,
    &mst_adapter_yunikorn,
    [MST_KUEUE] = &mst_adapter_kueue,
    [MST_ADAPTER_OWNER] = &mst_adapter_owner,
};

const char *mst_adapter_name(uint32_t adapter)
{
    mst_assert(adapter < MST_ADAPTER_COUNT);
    return mst_adapter_list[adapter]->name;
}

mst_kind mst_adapter_kind(uint32_t adapter)
{
    mst_assert(adapter < MST_ADAPTER_COUNT);
    return mst_adapter_list[adapter]->kind;
}

mst_kind mst_adapter_topology_kind(uint32_t adapter)
{
    mst_assert(adapter < MST_ADAPTER_COUNT);
    return mst_adapter_list[adapter]->topology_kind;
}

uint32_t mst_adapter_of_scheduler(struct mst_str scheduler_name)
{
    for (uint32_t i = 0; i < MST_ADAPTER_COUNT && scheduler_name.n; i++)
        if (mst_str_is(scheduler_name, mst_adapter_list[i]->scheduler))
            return i;
    return MST_ADAPTER_COUNT;
}

bool mst_scheduler_groups_pods(struct mst_str scheduler)
{
    return mst_str_is(scheduler, mst_adapter_volcano.scheduler) ||
           mst_str_is(scheduler, mst_adapter_kai.scheduler);
}

struct mst_str mst_foreign_gang_advice(const char *kind, const struct mst_inference *inference,
                                       struct mst_arena *arena)
{
    const bool volcano = mst_str_is(inference->scheduler, mst_adapter_volcano.scheduler);
    const bool cron = strcmp(kind, "CronJob") == 0;
    if (strcmp(kind, "Job") != 0 && !(cron && volcano))
        return mst_arena_printf(
            arena, "declare the gang as %s expects, or name another of muster's profiles",
            volcano ? "Volcano" : "KAI");
    return mst_arena_printf(arena, "add to its %smetadata.annotations: %s: \"%lld\"",
                            cron ? "spec.jobTemplate." : "",
                            volcano ? MST_ANN_VOLCANO_MINIMUM : MST_ANN_KAI_MINIMUM,
                            (long long)inference->min);
}

uint32_t mst_adapter_of_resource(struct mst_str resource)
{
    const struct mst_str name = mst_next_item(&resource, '.');
    for (uint32_t i = 0; i < MST_ADAPTER_COUNT && resource.n; i++) {
        const struct mst_kind_info *info = mst_kind_info(mst_adapter_kind(i));
        const struct mst_str plural = mst_str_of(info->plural);
        if (mst_str_is(resource, info->group) &&
            (mst_str_eq(name, plural) ||
             mst_str_eq(name, (struct mst_str){ plural.p, plural.n - 1 })))
            return i;
    }
    return MST_ADAPTER_COUNT;
}

bool mst_template_names_gang(const struct mst_value *template)
{
    const struct mst_value *labels = mst_value_at(template, "metadata.labels");
    const struct mst_value *annotations = mst_value_at(template, "metadata.annotations");
    for (uint32_t i = 0; i < MST_ADAPTER_COUNT; i++) {
        const struct mst_adapter *adapter = mst_adapter_list[i];
        if ((adapter->label && mst_value_get(labels, adapter->label)) ||
            (adapter->annotation && mst_value_get(annotations, adapter->annotation)))
            return true;
    }
    return false;
}
