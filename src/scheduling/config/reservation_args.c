/*
 * reservation_args.c - see reservation_args.h.
 */
#include "config/reservation_args.h"

#include "base/time_text.h"

#define HOUR_NS (3600 * MST_NS_PER_S)

/* Returns false for Never, which like zero is valid only if `optional`. */
static bool read_duration(const struct mst_reading *rd, const struct mst_value *args,
                          struct mst_str path, const char *key, bool optional, int64_t *ret_ns)
{
    struct mst_str text;
    struct mst_err err;
    int64_t ns;
    if (!mst_cfg_str(rd, args, path, key, &text))
        return true;
    if (optional && mst_str_is(text, "Never"))
        return false;
    if (mst_duration_parse(text, &ns, &err) || ns > MST_YEAR_NS || (!ns && !optional))
        mst_cfg_invalid(rd, args, mst_at_key(rd, path, key), mst_cfg_quote(rd, text),
                        optional ? "must be Never or a duration from 0s to 8760h, such as 5m"
                                 : "must be a positive duration of at most 8760h, such as 2h");
    else
        *ret_ns = ns;
    return true;
}

static bool is_set(const struct mst_value *args, const char *key)
{
    const struct mst_value *value = mst_value_get(args, key);
    return value && value->type != MST_NULL &&
           !(value->type == MST_STRING && mst_str_is(mst_value_str(value), "Auto"));
}

struct mst_reservation_args mst_reservation_args_read(const struct mst_reading *rd,
                                                      const struct mst_value *args,
                                                      struct mst_str path)
{
    struct mst_reservation_args out = { .enabled = true,
                                        .after_ns = 300 * MST_NS_PER_S,
                                        .assumed_runtime_ns = HOUR_NS,
                                        .horizon_ns = 24 * HOUR_NS,
                                        .drain_ns = 168 * HOUR_NS,
                                        .keeps_age = true,
                                        .starts_first = true,
                                        .standalone_pods = true,
                                        .maintenance = true };
    if (!args)
        return out;
    out.enabled = read_duration(rd, args, path, "reserveAfter", true, &out.after_ns);
    (void)read_duration(rd, args, path, "assumedRuntime", false, &out.assumed_runtime_ns);
    out.horizon_set = is_set(args, "horizon");
    if (out.horizon_set)
        (void)read_duration(rd, args, path, "horizon", false, &out.horizon_ns);
    if (!read_duration(rd, args, path, "drainAfter", true, &out.drain_ns))
        out.drain_ns = INT64_MAX;
    out.delay_set = is_set(args, "smallJobsFirst");
    if (out.delay_set)
        (void)read_duration(rd, args, path, "smallJobsFirst", true, &out.delay_max_ns);
    (void)mst_cfg_bool(rd, args, path, "trustRuntimes", &out.trusts_runtimes);
    (void)mst_cfg_bool(rd, args, path, "standalonePods", &out.standalone_pods);
    (void)mst_cfg_bool(rd, args, path, "maintenance", &out.maintenance);
    (void)mst_cfg_bool(rd, args, path, "keepAge", &out.keeps_age);
    (void)mst_cfg_bool(rd, args, path, "startsFirst", &out.starts_first);
    if (out.assumed_runtime_ns > out.horizon_ns)
        mst_cfg_invalid(rd, args, mst_at_key(rd, path, "assumedRuntime"),
                        mst_cfg_duration_text(rd, out.assumed_runtime_ns),
                        "must not be longer than horizon");
    return out;
}

void mst_reservation_args_print(const struct mst_reservation_args *args, struct mst_json_writer *w)
{
    if (args->enabled)
        mst_cfg_put_duration(w, "reserveAfter", args->after_ns);
    else
        mst_jw_put_str(w, "reserveAfter", MST_STR("Never"));
    mst_cfg_put_duration(w, "assumedRuntime", args->assumed_runtime_ns);
    if (args->drain_ns != INT64_MAX)
        mst_cfg_put_duration(w, "drainAfter", args->drain_ns);
    else
        mst_jw_put_str(w, "drainAfter", MST_STR("Never"));
    if (args->horizon_set)
        mst_cfg_put_duration(w, "horizon", args->horizon_ns);
    else
        mst_jw_put_str(w, "horizon", MST_STR("Auto"));
    mst_jw_put_bool(w, "trustRuntimes", args->trusts_runtimes);
    mst_jw_put_bool(w, "standalonePods", args->standalone_pods);
    if (args->delay_set)
        mst_cfg_put_duration(w, "smallJobsFirst", args->delay_max_ns);
    else
        mst_jw_put_str(w, "smallJobsFirst", MST_STR("Auto"));
    mst_jw_put_bool(w, "maintenance", args->maintenance);
    mst_jw_put_bool(w, "keepAge", args->keeps_age);
    mst_jw_put_bool(w, "startsFirst", args->starts_first);
}
