/*
 * node_resources_fit_args.c - reads and prints NodeResourcesFitArgs.
 */
#include "plugins/node_resources_fit.h"

static const struct {
    const char *name;
    mst_scoring_strategy strategy;
} strategies[] = {
    { "LeastAllocated", MST_LEAST_ALLOCATED },
    { "MostAllocated", MST_MOST_ALLOCATED },
    { "RequestedToCapacityRatio", MST_REQUESTED_TO_CAPACITY_RATIO },
};

static bool read_strategy_type(const struct mst_reading *rd, const struct mst_value *v,
                               struct mst_str path, struct mst_fit_args *out)
{
    struct mst_str type = MST_STR("");
    (void)mst_cfg_str(rd, v, path, "type", &type);
    for (size_t i = 0; i < MST_COUNT(strategies); i++) {
        if (mst_str_is(type, strategies[i].name)) {
            out->strategy = strategies[i].strategy;
            return true;
        }
    }
    mst_cfg_error(rd, v,
                  "%.*s: Unsupported value: %.*s: supported values: \"LeastAllocated\", "
                  "\"MostAllocated\", \"RequestedToCapacityRatio\"",
                  MST_ARG(mst_at_key(rd, path, "type")), MST_ARG(mst_cfg_quote(rd, type)));
    return false;
}

static void read_ratio(const struct mst_args_reader *r, const struct mst_value *v,
                       struct mst_str path, bool is_ratio, struct mst_fit_args *out)
{
    static const char *const fields[] = { "shape" };
    const struct mst_reading rd = mst_args_reading(r);
    const struct mst_value *ratio = mst_value_get(v, "requestedToCapacityRatio");
    const struct mst_str at = mst_at_key(&rd, path, "requestedToCapacityRatio");
    if (!ratio || ratio->type == MST_NULL) {
        if (is_ratio)
            mst_cfg_required(&rd, v, at, "must be specified when type is RequestedToCapacityRatio");
        return;
    }
    if (!mst_cfg_object(&rd, ratio, at, fields, MST_COUNT(fields)))
        return;
    out->shape = mst_args_shape(r, ratio, at);
    if (is_ratio)
        mst_args_shape_check(r, ratio, &out->shape, mst_at_key(&rd, at, "shape"));
    else
        mst_cfg_error(&rd, ratio,
                      "%.*s: Forbidden: must be nil when type is not RequestedToCapacityRatio",
                      MST_ARG(at));
}

static void read_strategy(const struct mst_args_reader *r, const struct mst_value *args,
                          struct mst_fit_args *out)
{
    static const char *const fields[] = { "type", "resources", "requestedToCapacityRatio" };
    const struct mst_reading rd = mst_args_reading(r);
    const struct mst_value *v = args ? mst_value_get(args, "scoringStrategy") : NULL;
    const struct mst_str path = mst_at_key(&rd, r->path, "scoringStrategy");
    const bool given = mst_cfg_object(&rd, v, path, fields, MST_COUNT(fields));
    const mst_resource_weights resources = mst_args_resources(r, given ? v : NULL, path);
    out->strategy = MST_LEAST_ALLOCATED;
    out->resources = resources;
    out->has_strategy = given;
    if (!given)
        return;
    const bool known = read_strategy_type(&rd, v, path, out);
    for (uint32_t i = 0; i < resources.n; i++) {
        const struct mst_resource_weight *w = &resources.v[i];
        if (w->weight > 0 && w->weight <= 100)
            continue;
        const struct mst_str detail =
            mst_arena_printf(r->arena, "resource weight of %.*s not in valid range (0, 100]",
                             MST_ARG(mst_sym_str(r->syms, w->name)));
        const struct mst_str at = mst_at_index(&rd, mst_at_key(&rd, path, "resources"), i);
        mst_cfg_invalid_int(&rd, v, mst_at_key(&rd, at, "weight"), w->weight, detail.p);
    }
    read_ratio(r, v, path, known && out->strategy == MST_REQUESTED_TO_CAPACITY_RATIO, out);
}

void mst_args_fit(const struct mst_args_reader *r, const struct mst_value *args,
                  struct mst_fit_args *out)
{
    static const char *const fields[] = { "apiVersion", "kind", "ignoredResources",
                                          "ignoredResourceGroups", "scoringStrategy" };
    const struct mst_reading rd = mst_args_reading(r);
    *out = (struct mst_fit_args){ 0 };
    if (!mst_cfg_object(&rd, args, r->path, fields, MST_COUNT(fields)))
        args = NULL;
    if (args) {
        out->ignored_resources = mst_args_syms(r, args, r->path, "ignoredResources");
        out->ignored_groups = mst_args_syms(r, args, r->path, "ignoredResourceGroups");
    }
    struct mst_str path = mst_at_key(&rd, r->path, "ignoredResources");
    for (uint32_t i = 0; i < out->ignored_resources.n; i++)
        mst_cfg_label_key(&rd, args, mst_at_index(&rd, path, i),
                          mst_sym_str(r->syms, out->ignored_resources.v[i]));
    path = mst_at_key(&rd, r->path, "ignoredResourceGroups");
    for (uint32_t i = 0; i < out->ignored_groups.n; i++) {
        const struct mst_str group = mst_sym_str(r->syms, out->ignored_groups.v[i]);
        const struct mst_str at = mst_at_index(&rd, path, i);
        if (memchr(group.p, '/', group.n))
            mst_cfg_invalid(&rd, args, at, mst_cfg_quote(&rd, group),
                            "resource group name can't contain '/'");
        mst_cfg_label_key(&rd, args, at, group);
    }
    read_strategy(r, args, out);
}

void mst_fit_check_args(const struct mst_args_reader *r, const struct mst_value *args)
{
    struct mst_fit_args unused;
    mst_args_fit(r, args, &unused);
}

void mst_fit_print_args(const struct mst_args_reader *r, const struct mst_value *args,
                        struct mst_json_writer *w)
{
    struct mst_fit_args a;
    mst_args_fit(r, args, &a);
    mst_args_put_given(w, args, "ignoredResources");
    mst_args_put_given(w, args, "ignoredResourceGroups");
    if (r->own_fields && !a.has_strategy) { /* The default then depends on the pod. */
        mst_jw_key(w, "scoringStrategy");
        mst_jw_raw(w, MST_STR("null"));
        return;
    }
    mst_jw_put_object(w, "scoringStrategy");
    for (size_t i = 0; i < MST_COUNT(strategies); i++)
        if (strategies[i].strategy == a.strategy)
            mst_jw_put_str(w, "type", mst_str_of(strategies[i].name));
    mst_args_put_resources(w, r->syms, a.resources);
    if (a.shape.n) {
        mst_jw_put_object(w, "requestedToCapacityRatio");
        mst_args_put_shape(w, a.shape);
        mst_jw_object_end(w);
    }
    mst_jw_object_end(w);
}
