/*
 * plugin_args.h - pluginConfig's `args`: decoded strictly, completed with the defaults, checked.
 *
 * Used twice: by config.c, which wants every error with its place, and by a plugin's init, which
 * wants the values. Errors go to `diags` with upstream's wording and the path of the field; strict
 * decoding errors (unknown fields, wrong types) too.
 *
 * Source: kubernetes v1.37 pkg/scheduler/apis/config/validation.
 */
#ifndef MST_PLUGIN_ARGS_H
#define MST_PLUGIN_ARGS_H

#include "api/types.h"
#include "config/config_values.h"
#include "framework/plugin.h"

struct mst_args_reader {
    struct mst_syms *syms;
    struct mst_arena *arena; /* where the values and paths are made */
    struct mst_diags *diags;
    const struct mst_gates *gates;
    bool own_fields;     /* profile muster: fields that upstream does not have are known */
    struct mst_str path; /* of args: "profiles[0].pluginConfig[1].args"; absent: fields alone */
};

/*
 * A plugin's init between begin and end: it calls its own reader with &run.reader.
 * Values are made in `arena`; end gives the first error, if there was one.
 */
struct mst_args_run {
    struct mst_diags diags;
    struct mst_args_reader reader;
};
void mst_args_begin(struct mst_args_run *run, struct mst_syms *syms, const struct mst_gates *gates,
                    struct mst_arena *arena);
mst_rc mst_args_end(struct mst_args_run *run, struct mst_err *err) MST_WARN_UNUSED;

struct mst_resource_weight {
    mst_sym name;
    int64_t weight; /* 1..100 once checked */
};
typedef MST_LIST(struct mst_resource_weight) mst_resource_weights;
struct mst_shape_point {
    int64_t utilization, score; /* 0..100, 0..10 once checked */
};
typedef MST_LIST(struct mst_shape_point) mst_shape;

/* Questions about one pod and one row that a search for better victims may ask, by default. */
#define MST_SEARCH_STEPS 20000

struct mst_preemption_args {
    int64_t candidates_percent, candidates_min; /* minCandidateNodesPercentage, ...Absolute */
    /* Profile muster: look for a better choice than the first one, for so many steps. */
    bool improve;
    int64_t search_steps;
    bool smallest;   /* victimPolicy Smallest: few victims rather than unimportant ones */
    bool gang_first; /* pods that go alone matter as much as their gang: one goes, its mates next */
};

static inline struct mst_reading mst_args_reading(const struct mst_args_reader *r)
{
    return (struct mst_reading){ .arena = r->arena, .diags = r->diags };
}

/* A member that is a list of strings. */
mst_sym_list mst_args_syms(const struct mst_args_reader *r, const struct mst_value *object,
                           struct mst_str path, const char *key);
/* The member `resources`; `object` may be NULL. */
mst_resource_weights mst_args_resources(const struct mst_args_reader *r,
                                        const struct mst_value *object, struct mst_str path);
/* The member `shape` of an object, and what is wrong with it. */
mst_shape mst_args_shape(const struct mst_args_reader *r, const struct mst_value *object,
                         struct mst_str path);
void mst_args_shape_check(const struct mst_args_reader *r, const struct mst_value *at,
                          const mst_shape *shape, struct mst_str path);

/* For print_args: the members `resources` and `shape`. */
void mst_args_put_resources(struct mst_json_writer *w, const struct mst_syms *syms,
                            mst_resource_weights resources);
void mst_args_put_shape(struct mst_json_writer *w, mst_shape shape);
/* Copies a member of `args` unless it is absent, null or an empty list. */
void mst_args_put_given(struct mst_json_writer *w, const struct mst_value *args, const char *key);

/* The plugin of that name if it has argument hooks, else NULL. */
const struct mst_plugin *mst_args_plugin(const struct mst_registry *registry, struct mst_str name);
/* Checks `kind` and `apiVersion`, then calls the plugin's check_args. */
void mst_args_check(const struct mst_args_reader *r, const struct mst_plugin *plugin,
                    const struct mst_value *args);

#endif
