/*
 * evictions.c - see evictions.h.
 */
#include "config/evictions.h"

#include "config/plugin_args.h"

#define REASONS "Priority, Reclaim, TimeLimit, Restart, Move or Release"

enum { ALL_REASONS = (1 << MST_EVICTION_REASONS) - 1 };

/* Unlike mst_value_get, also returns a null. */
static const struct mst_value *value_of(const struct mst_value *args)
{
    if (!args || args->type != MST_OBJECT)
        return NULL;
    MST_EACH_MEMBER (key, args)
        if (mst_str_is(mst_value_str(key), MST_EVICTIONS_FIELD))
            return key + 1;
    return NULL;
}

struct mst_eviction_list mst_evictions_read(const struct mst_args_reader *r,
                                            const struct mst_value *args)
{
    const struct mst_value *list = value_of(args);
    if (!list)
        return (struct mst_eviction_list){ 0 };
    const struct mst_reading rd = mst_args_reading(r);
    const struct mst_str path = mst_at_key(&rd, r->path, MST_EVICTIONS_FIELD);
    struct mst_eviction_list out = { .forbidden = ALL_REASONS };
    /* Neither mistake may pass with a warning, since pods would be deleted against the intent. */
    if (!r->own_fields) {
        mst_cfg_error(&rd, list,
                      "%.*s: profile upstream cannot limit evictions; use profile muster, or "
                      "remove this argument and disable DefaultPreemption under multiPoint",
                      MST_ARG(path));
        return out;
    }
    if (list->type != MST_ARRAY) {
        mst_cfg_error(&rd, list, "%.*s: must be a list of " REASONS "; [] allows none",
                      MST_ARG(path));
        return out;
    }
    MST_EACH_ELEMENT (word, list) {
        const struct mst_str text = word->type == MST_STRING ? mst_value_str(word) : MST_STR("");
        const mst_eviction_reason reason = mst_eviction_reason_named(text);
        if (reason == MST_EVICTED_REST)
            mst_cfg_invalid(&rd, word, path, mst_cfg_quote(&rd, text), "must be " REASONS);
        out.forbidden &= (uint8_t) ~(1 << reason | 1 << MST_EVICTED_REST);
    }
    return out;
}

void mst_evictions_print(const struct mst_args_reader *r, const struct mst_value *args,
                         struct mst_json_writer *w)
{
    const struct mst_eviction_list list = mst_evictions_read(r, args);
    mst_jw_put_array(w, MST_EVICTIONS_FIELD);
    for (mst_eviction_reason reason = 0; reason < MST_EVICTED_REST; reason++)
        if (mst_evicts_for_reason(list, reason))
            mst_jw_str(w, mst_str_of(mst_eviction_reasons[reason]));
    mst_jw_array_end(w);
}

struct mst_eviction_list mst_config_evictions(const struct mst_config *config)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    const struct mst_args_reader reader = { .arena = &arena,
                                            .diags = &diags,
                                            .own_fields = config->behaviour.gang_options };
    struct mst_eviction_list all = { 0 };
    MST_EACH_ITEM (profile, config->profiles)
        all.forbidden |= mst_evictions_read(&reader, mst_cfg_gang_args(profile)).forbidden;
    return all;
}
