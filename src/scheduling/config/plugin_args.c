/*
 * plugin_args.c - pluginConfig's `args`: decoded strictly, completed with the defaults, checked.
 *
 * Owns:       nothing: values live in the reader's arena.
 * Not here:   the fields of each plugin, which its check_args and print_args hooks handle.
 * Source:     kubernetes v1.37 pkg/scheduler/apis/config/validation
 *             (validation_pluginargs.go), v1/defaults.go.
 */
#include "config/plugin_args.h"

#include "api/api.h"
#include "config/config_internal.h"

/* ---- parts that several args share ---- */

mst_sym_list mst_args_syms(const struct mst_args_reader *r, const struct mst_value *object,
                           struct mst_str path, const char *key)
{
    const struct mst_reading rd = mst_args_reading(r);
    const struct mst_value *list = mst_cfg_list(&rd, object, path, key);
    mst_sym_list out = { 0 };
    if (!list)
        return out;
    out.v = MST_NEW_N(r->arena, mst_sym, list->n);
    MST_EACH_ELEMENT (v, list) {
        if (v->type == MST_STRING)
            out.v[out.n++] = mst_sym_of(r->syms, mst_value_str(v));
        else
            mst_cfg_error(&rd, v, "%.*s: expected string, got %s",
                          MST_ARG(mst_at_key(&rd, path, key)), mst_value_type_name(v));
    }
    return out;
}

/* Absent or empty: cpu and memory, weight 1. A weight of 0 becomes 1. */
mst_resource_weights mst_args_resources(const struct mst_args_reader *r,
                                        const struct mst_value *object, struct mst_str path)
{
    static const char *const fields[] = { "name", "weight" };
    const struct mst_reading rd = mst_args_reading(r);
    const struct mst_value *list = object ? mst_cfg_list(&rd, object, path, "resources") : NULL;
    const struct mst_str at = mst_at_key(&rd, path, "resources");
    mst_resource_weights out = {
        .v = MST_NEW_N(r->arena, struct mst_resource_weight, list && list->n ? list->n : 2),
    };
    if (!list || list->n == 0) {
        out.v[out.n++] = (struct mst_resource_weight){ mst_sym_of_text(r->syms, "cpu"), 1 };
        out.v[out.n++] = (struct mst_resource_weight){ mst_sym_of_text(r->syms, "memory"), 1 };
        return out;
    }
    uint32_t i = 0;
    MST_EACH_ELEMENT (v, list) {
        const struct mst_str element = mst_at_index(&rd, at, i++);
        struct mst_str name = MST_STR("");
        int64_t weight = 0;
        if (!mst_cfg_object(&rd, v, element, fields, MST_COUNT(fields)))
            continue;
        (void)mst_cfg_str(&rd, v, element, "name", &name);
        (void)mst_cfg_int(&rd, v, element, "weight", 64, &weight);
        out.v[out.n++] =
            (struct mst_resource_weight){ mst_sym_of(r->syms, name), weight ? weight : 1 };
    }
    return out;
}

void mst_args_shape_check(const struct mst_args_reader *r, const struct mst_value *at,
                          const mst_shape *shape, struct mst_str path)
{
    const struct mst_reading rd = mst_args_reading(r);
    if (shape->n == 0) {
        mst_cfg_required(&rd, at, path, "at least one point must be specified");
        return;
    }
    for (uint32_t i = 1; i < shape->n; i++) {
        if (shape->v[i - 1].utilization < shape->v[i].utilization)
            continue;
        mst_cfg_invalid_int(&rd, at, mst_at_key(&rd, mst_at_index(&rd, path, i), "utilization"),
                            shape->v[i].utilization, "values must be sorted in increasing order");
        break;
    }
    for (uint32_t i = 0; i < shape->n; i++) {
        const struct mst_shape_point *p = &shape->v[i];
        const struct mst_str point = mst_at_index(&rd, path, i);
        if (p->utilization < 0 || p->utilization > 100)
            mst_cfg_invalid_int(&rd, at, mst_at_key(&rd, point, "utilization"), p->utilization,
                                "not in valid range [0, 100]");
        if (p->score < 0 || p->score > 10)
            mst_cfg_invalid_int(&rd, at, mst_at_key(&rd, point, "score"), p->score,
                                "not in valid range [0, 10]");
    }
}

mst_shape mst_args_shape(const struct mst_args_reader *r, const struct mst_value *object,
                         struct mst_str path)
{
    static const char *const fields[] = { "utilization", "score" };
    const struct mst_reading rd = mst_args_reading(r);
    const struct mst_value *list = mst_cfg_list(&rd, object, path, "shape");
    const struct mst_str at = mst_at_key(&rd, path, "shape");
    mst_shape out = { 0 };
    if (!list)
        return out;
    out.v = MST_NEW_N(r->arena, struct mst_shape_point, list->n);
    uint32_t i = 0;
    MST_EACH_ELEMENT (v, list) {
        const struct mst_str element = mst_at_index(&rd, at, i++);
        struct mst_shape_point *p = &out.v[out.n++];
        if (!mst_cfg_object(&rd, v, element, fields, MST_COUNT(fields)))
            continue;
        (void)mst_cfg_int(&rd, v, element, "utilization", 32, &p->utilization);
        (void)mst_cfg_int(&rd, v, element, "score", 32, &p->score);
    }
    return out;
}

/* ---- for a plugin's init ---- */

void mst_args_begin(struct mst_args_run *run, struct mst_syms *syms, const struct mst_gates *gates,
                    struct mst_arena *arena)
{
    *run = (struct mst_args_run){ 0 };
    run->reader = (struct mst_args_reader){
        .syms = syms, .arena = arena, .diags = &run->diags, .gates = gates
    };
}

mst_rc mst_args_end(struct mst_args_run *run, struct mst_err *err)
{
    mst_rc rc = MST_OK;
    if (run->diags.error_count)
        rc = mst_fail(err, MST_EINVAL, "%.*s", MST_ARG(run->diags.list.v[0].text));
    mst_diags_done(&run->diags);
    return rc;
}

/* ---- for print_args ---- */

void mst_args_put_resources(struct mst_json_writer *w, const struct mst_syms *syms,
                            mst_resource_weights resources)
{
    mst_jw_put_array(w, "resources");
    for (uint32_t i = 0; i < resources.n; i++) {
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "name", mst_sym_str(syms, resources.v[i].name));
        mst_jw_put_int(w, "weight", resources.v[i].weight);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

void mst_args_put_shape(struct mst_json_writer *w, mst_shape shape)
{
    mst_jw_put_array(w, "shape");
    for (uint32_t i = 0; i < shape.n; i++) {
        mst_jw_object_begin(w);
        mst_jw_put_int(w, "utilization", shape.v[i].utilization);
        mst_jw_put_int(w, "score", shape.v[i].score);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

void mst_args_put_given(struct mst_json_writer *w, const struct mst_value *args, const char *key)
{
    const struct mst_value *v = mst_value_get(args, key);
    if (!v || v->type == MST_NULL || (v->type == MST_ARRAY && !v->n))
        return;
    mst_jw_key(w, key);
    mst_jw_value(w, v);
}

/* ---- by plugin ---- */

const struct mst_plugin *mst_args_plugin(const struct mst_registry *registry, struct mst_str name)
{
    for (uint32_t i = 0; i < registry->n; i++)
        if (registry->v[i]->check_args && mst_str_is(name, registry->v[i]->name))
            return registry->v[i];
    return NULL;
}

/* `kind` and `apiVersion` may be left out; if they are there, they must be right. */
static bool right_kind(const struct mst_args_reader *r, struct mst_str name,
                       const struct mst_value *args)
{
    const struct mst_reading rd = mst_args_reading(r);
    const struct mst_str group = MST_STR("kubescheduler.config.k8s.io");
    const struct mst_str want = mst_arena_printf(r->arena, "%.*sArgs", MST_ARG(name));
    struct mst_str kind = want, version = MST_STR("kubescheduler.config.k8s.io/v1");
    (void)mst_cfg_str(&rd, args, r->path, "kind", &kind);
    (void)mst_cfg_str(&rd, args, r->path, "apiVersion", &version);
    const char *slash = memchr(version.p, '/', version.n);
    const struct mst_str got_group = { version.p, slash ? (size_t)(slash - version.p) : 0 };
    if ((kind.n && !mst_str_eq(kind, want)) || (version.n && !mst_str_eq(got_group, group))) {
        mst_cfg_error(&rd, args, "args for plugin %.*s were not of type %.*s.%.*s, got %.*s%s%.*s",
                      MST_ARG(name), MST_ARG(want), MST_ARG(group), MST_ARG(kind),
                      got_group.n ? "." : "", MST_ARG(got_group));
        return false;
    }
    if (version.n && !mst_str_is(version, "kubescheduler.config.k8s.io/v1")) {
        mst_cfg_error(&rd, args, "no kind \"%.*s\" is registered for version \"%.*s\"",
                      MST_ARG(want), MST_ARG(version));
        return false;
    }
    return true;
}

void mst_args_check(const struct mst_args_reader *r, const struct mst_plugin *plugin,
                    const struct mst_value *args)
{
    if (!args || args->type != MST_OBJECT || right_kind(r, mst_str_of(plugin->name), args))
        plugin->check_args(r, args);
}
