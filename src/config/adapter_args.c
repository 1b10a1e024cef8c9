/*
 * adapter_args.c - see adapter_args.h.
 */
#include "config/adapter_args.h"

#include "codec/doc.h"

#define ALL_ADAPTERS ((1u << MST_ADAPTER_COUNT) - 1)

static uint32_t read_groups(const struct mst_reading *rd, const struct mst_value *list,
                            struct mst_str path)
{
    uint32_t enabled = 0, index = 0;
    MST_EACH_ELEMENT (entry, list) {
        const struct mst_str name = mst_value_text(entry, "");
        struct mst_str known = MST_STR("must be one of");
        uint32_t i = 0;
        for (; i < MST_ADAPTER_COUNT && !mst_str_is(name, mst_adapter_name(i)); i++)
            known =
                mst_arena_printf(rd->arena, "%s%s %s", known.p, i ? "," : "", mst_adapter_name(i));
        if (i == MST_ADAPTER_COUNT)
            mst_cfg_invalid(rd, entry, mst_at_index(rd, path, index),
                            name.p ? mst_cfg_quote(rd, name)
                                   : mst_str_of(mst_value_type_name(entry)),
                            known.p);
        enabled |= 1u << i;
        index++;
    }
    return enabled;
}

struct mst_adapter_settings mst_adapter_args_read(const struct mst_args_reader *r,
                                                  const struct mst_value *args)
{
    const struct mst_reading rd = mst_args_reading(r);
    struct mst_adapter_settings out = { 0 };
    if (!args || args->type != MST_OBJECT || !r->own_fields)
        return out;
    const struct mst_value *groups = mst_cfg_list(&rd, args, r->path, "groups");
    if (groups)
        out.disabled = ~read_groups(&rd, groups, mst_at_key(&rd, r->path, "groups"));
    (void)mst_cfg_bool(&rd, args, r->path, "kueueWorkloads", &out.kueue_workloads);
    const struct mst_value *levels = mst_value_at(args, "topologyLevels");
    const struct mst_str path = mst_at_key(&rd, r->path, "topologyLevels");
    if (!levels)
        return out;
    if (levels->type != MST_OBJECT || levels->n > MST_ADAPTER_LEVELS_MAX) {
        mst_cfg_error(&rd, levels, "%.*s: must map up to %d tiers or layers to node label keys",
                      MST_ARG(path), MST_ADAPTER_LEVELS_MAX);
        return out;
    }
    MST_EACH_MEMBER (level, levels) {
        const struct mst_str name = mst_arena_str(r->arena, mst_value_str(level));
        struct mst_str key;
        if (!mst_cfg_str(&rd, levels, path, name.p, &key))
            continue;
        mst_cfg_label_key(&rd, level + 1, mst_at_key(&rd, path, name.p), key);
        out.levels[out.level_count++] =
            (struct mst_label){ mst_sym_of(r->syms, name), mst_sym_of(r->syms, key) };
    }
    return out;
}

void mst_adapter_args_print(const struct mst_value *args, struct mst_json_writer *w)
{
    static const char *const fields[] = { "groups", "topologyLevels", "kueueWorkloads" };
    for (size_t i = 0; i < MST_COUNT(fields); i++) {
        const struct mst_value *value = mst_value_at(args, fields[i]);
        if (!value)
            continue;
        mst_jw_key(w, fields[i]);
        mst_jw_value(w, value);
    }
}

struct mst_adapter_settings mst_profile_adapters(const struct mst_config *config, uint32_t profile,
                                                 struct mst_syms *syms)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    const struct mst_args_reader reader = {
        .syms = syms, .arena = &arena, .diags = &diags, .own_fields = true
    };
    const struct mst_cfg_profile *p = &config->profiles.v[profile];
    for (uint32_t i = 0; i < p->plugin_count; i++)
        if (strcmp(p->plugins[i].plugin->name, "GangScheduling") == 0)
            return mst_adapter_args_read(&reader, p->plugins[i].args);
    return (struct mst_adapter_settings){ .disabled = ALL_ADAPTERS };
}

uint32_t mst_config_adapters(const struct mst_config *config, struct mst_syms *syms)
{
    uint32_t enabled = 0;
    if (!config->behaviour.adapt_foreign_gangs || config->behaviour.replays_version_2 ||
        !config->gates.on[MST_GATE_GenericWorkload])
        return 0;
    for (uint32_t i = 0; i < config->profiles.n; i++)
        enabled |= ~mst_profile_adapters(config, i, syms).disabled;
    return enabled & ALL_ADAPTERS;
}
