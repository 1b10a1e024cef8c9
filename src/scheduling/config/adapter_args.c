/*
 * adapter_args.c - see adapter_args.h.
 */
#include "config/adapter_args.h"

#include "api/availability.h"
#include "codec/doc.h"

#define ALL_ADAPTERS ((1u << MST_ADAPTER_COUNT) - 1)
#define PLACEHOLDER_TIMEOUT_NS (900 * MST_NS_PER_S) /* YuniKorn's default */
#define YEAR_NS (8760 * (3600 * MST_NS_PER_S))
enum { PLACEHOLDERS_MAX = 64000 };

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

static mst_kinds read_gang_kinds(const struct mst_reading *rd, const struct mst_value *list,
                                 struct mst_str path)
{
    struct mst_str known = MST_STR_NONE;
    mst_kinds kinds = 0;
    uint32_t index = 0;
    MST_EACH_KIND (kind)
        if (mst_kind_is_owner(kind))
            known = mst_arena_printf(rd->arena, "%s%s %s", known.n ? known.p : "must be one of",
                                     known.n ? "," : "", mst_kind_name(kind));
    MST_EACH_ELEMENT (entry, list) {
        const struct mst_str name = mst_value_text(entry, "");
        const mst_kind kind = mst_kind_named(name);
        if (!mst_kind_is_owner(kind))
            mst_cfg_invalid(rd, entry, mst_at_index(rd, path, index),
                            name.p ? mst_cfg_quote(rd, name)
                                   : mst_str_of(mst_value_type_name(entry)),
                            known.p);
        kinds |= MST_KIND_BIT(kind);
        index++;
    }
    return kinds;
}

static mst_placeholder_policy read_policy(const struct mst_reading *rd,
                                          const struct mst_value *args, struct mst_str path)
{
    struct mst_str text;
    if (!mst_cfg_str(rd, args, path, "placeholders", &text) || mst_str_is(text, "Never"))
        return MST_PLACEHOLDERS_NEVER;
    if (mst_str_is(text, "Always"))
        return MST_PLACEHOLDERS_ALWAYS;
    if (!mst_str_is(text, "WithinQuota"))
        mst_cfg_invalid(rd, mst_value_get(args, "placeholders"),
                        mst_at_key(rd, path, "placeholders"), mst_cfg_quote(rd, text),
                        "must be Never, WithinQuota or Always");
    return MST_PLACEHOLDERS_WITHIN_QUOTA;
}

static struct mst_trust read_trust(const struct mst_reading *rd, const struct mst_value *args,
                                   struct mst_str path)
{
    static const char max[] = "maxPlaceholders", timeout[] = "maxPlaceholderTimeout";
    struct mst_trust out = { .placeholders = read_policy(rd, args, path),
                             .placeholders_max = PLACEHOLDERS_MAX };
    if (out.placeholders == MST_PLACEHOLDERS_WITHIN_QUOTA)
        out.placeholder_timeout_ns = PLACEHOLDER_TIMEOUT_NS;
    if (mst_cfg_int(rd, args, path, max, 32, &out.placeholders_max) && out.placeholders_max < 1)
        mst_cfg_invalid_int(rd, mst_value_get(args, max), mst_at_key(rd, path, max),
                            out.placeholders_max,
                            "must be positive; placeholders: Never makes none");
    if (mst_cfg_duration(rd, args, path, timeout, &out.placeholder_timeout_ns) &&
        (out.placeholder_timeout_ns <= 0 || out.placeholder_timeout_ns > YEAR_NS))
        mst_cfg_invalid(rd, mst_value_get(args, timeout), mst_at_key(rd, path, timeout),
                        mst_cfg_duration_text(rd, out.placeholder_timeout_ns),
                        "must be a positive duration of at most 8760h, such as 15m");
    (void)mst_cfg_bool(rd, args, path, "trustGroupPriority", &out.group_priority);
    out.non_preemptible.set =
        mst_cfg_bool(rd, args, path, "trustNonPreemptible", &out.non_preemptible.value);
    return out;
}

/* Unlike task groups, followers get placeholders unless the arguments say otherwise. */
static struct mst_trust default_for_followers(struct mst_trust trust)
{
    trust.placeholders = MST_PLACEHOLDERS_WITHIN_QUOTA;
    if (!trust.placeholders_max)
        trust.placeholders_max = PLACEHOLDERS_MAX;
    if (!trust.placeholder_timeout_ns)
        trust.placeholder_timeout_ns = PLACEHOLDER_TIMEOUT_NS;
    return trust;
}

static struct mst_opt_int read_volcano_wait(const struct mst_reading *rd,
                                            const struct mst_value *args, struct mst_str path)
{
    static const char key[] = "volcanoGroupWait";
    struct mst_opt_int out = { 0 };
    out.set = mst_cfg_duration(rd, args, path, key, &out.value);
    if (out.value < 0 || out.value > YEAR_NS)
        mst_cfg_invalid(rd, mst_value_get(args, key), mst_at_key(rd, path, key),
                        mst_cfg_duration_text(rd, out.value),
                        "must be a duration from 0s to 8760h; omit it to wait without a limit");
    return out;
}

struct mst_adapter_settings mst_adapter_args_read(const struct mst_args_reader *r,
                                                  const struct mst_value *args)
{
    const struct mst_reading rd = mst_args_reading(r);
    struct mst_adapter_settings out = { .followers =
                                            default_for_followers((struct mst_trust){ 0 }) };
    if (!args || args->type != MST_OBJECT || !r->own_fields)
        return out;
    const struct mst_value *groups = mst_cfg_list(&rd, args, r->path, "groups");
    if (groups)
        out.disabled = ~read_groups(&rd, groups, mst_at_key(&rd, r->path, "groups"));
    const struct mst_value *kinds = mst_cfg_list(&rd, args, r->path, "gangKinds");
    if (kinds)
        out.gang_kinds = read_gang_kinds(&rd, kinds, mst_at_key(&rd, r->path, "gangKinds"));
    bool evidence = true;
    (void)mst_cfg_bool(&rd, args, r->path, "gangEvidence", &evidence);
    out.ignores_evidence = !evidence;
    out.trust = read_trust(&rd, args, r->path);
    out.followers =
        mst_value_at(args, "placeholders") ? out.trust : default_for_followers(out.trust);
    out.volcano_wait_ns = read_volcano_wait(&rd, args, r->path);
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
    static const char *const fields[] = { "groups",           "topologyLevels", "kueueWorkloads",
                                          "volcanoGroupWait", "gangKinds",      "gangEvidence",
                                          MST_TRUST_FIELDS };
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
    struct mst_adapter_settings out = { .disabled = ALL_ADAPTERS };
    for (uint32_t i = 0; i < p->plugin_count; i++)
        if (strcmp(p->plugins[i].plugin->name, "GangScheduling") == 0)
            out = mst_adapter_args_read(&reader, p->plugins[i].args);
    if (!config->behaviour.infer_gangs)
        out.disabled |= 1u << MST_ADAPTER_OWNER;
    return out;
}

uint32_t mst_config_adapters(const struct mst_config *config, struct mst_syms *syms)
{
    uint32_t enabled = 0;
    if (!config->behaviour.adapt_foreign_gangs || !config->gates.on[MST_GATE_GenericWorkload])
        return 0;
    for (uint32_t i = 0; i < config->profiles.n; i++)
        enabled |= ~mst_profile_adapters(config, i, syms).disabled;
    return enabled & ALL_ADAPTERS;
}

bool mst_config_reads_quotas(const struct mst_config *config, struct mst_syms *syms)
{
    bool reads = false;
    for (uint32_t i = 0; i < config->profiles.n; i++)
        reads |= mst_profile_adapters(config, i, syms).trust.placeholders ==
                 MST_PLACEHOLDERS_WITHIN_QUOTA;
    return reads && mst_config_adapters(config, syms);
}

bool mst_config_charges_followers(const struct mst_config *config, struct mst_syms *syms)
{
    bool charges = false;
    for (uint32_t i = 0; i < config->profiles.n; i++) {
        const struct mst_adapter_settings settings = mst_profile_adapters(config, i, syms);
        charges |= !(settings.disabled >> MST_ADAPTER_OWNER & 1) &&
                   settings.followers.placeholders == MST_PLACEHOLDERS_WITHIN_QUOTA;
    }
    return charges && mst_config_adapters(config, syms);
}

int32_t mst_config_lent_priority(const struct mst_config *config, struct mst_syms *syms)
{
    for (uint32_t i = 0; i < config->profiles.n; i++)
        if (mst_profile_adapters(config, i, syms).trust.group_priority)
            return MST_USER_PRIORITY_MAX;
    return INT32_MIN;
}
