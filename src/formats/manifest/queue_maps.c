/*
 * queue_maps.c - see queue_maps.h.
 */
#include "manifest/queue_maps.h"

#include "api/queue_objects.h"
#include "api/unmodelled.h"
#include "config/queue_args.h"

#define FLAG_NAMESPACE "muster-simulate"

typedef enum { RANK_OTHER, RANK_SCHEDULER, RANK_WRITTEN, RANK_FLAG } rank;

struct mst_doc *mst_queue_map_of(struct mst_str ns, struct mst_str text, struct mst_arena *arena)
{
    struct mst_doc *map = mst_doc_new(arena, MST_OBJECT);
    mst_doc_set_str(arena, map, "apiVersion", MST_STR("v1"));
    mst_doc_set_str(arena, map, "kind", MST_STR("ConfigMap"));
    struct mst_doc *meta = mst_doc_at(arena, map, "metadata", MST_OBJECT);
    mst_doc_set_str(arena, meta, "name", MST_STR(MST_QUEUES_NAME));
    mst_doc_set_str(arena, meta, "namespace", ns);
    mst_doc_set_str(arena, mst_doc_at(arena, map, "data", MST_OBJECT), MST_QUEUES_KEY, text);
    return map;
}

void mst_queue_maps_add(struct mst_scenario *scenario, struct mst_str path, struct mst_str text)
{
    MST_AUTO(mst_buf) json = { 0 };
    mst_doc_write(mst_queue_map_of(MST_STR(FLAG_NAMESPACE), text, &scenario->arena),
                  &(struct mst_json_writer){ .out = &json });
    const struct mst_file file = { .path = path,
                                   .text = mst_arena_str(&scenario->arena, mst_buf_span(&json)),
                                   .json = true };
    mst_vec_push(&scenario->files.list, file);
}

static bool is_map(const struct mst_scenario_doc *doc, const char *name)
{
    return doc->object.kind == MST_KIND_CONFIG_MAP && mst_str_is(doc->object.u.meta.name, name);
}

const struct mst_scenario_doc *mst_queue_map_find(const struct mst_scenario *scenario,
                                                  const char *name)
{
    for (uint32_t i = 0; i < scenario->docs.n; i++)
        if (is_map(&scenario->docs.v[i], name))
            return &scenario->docs.v[i];
    return NULL;
}

static struct mst_doc *new_usage(const struct mst_scenario *scenario,
                                 const struct mst_config *config, struct mst_arena *arena)
{
    const struct mst_queue_args args = mst_config_queues(config);
    const struct mst_str ns = scenario->scheduler_namespace;
    MST_AUTO(mst_buf) text = {};
    mst_queue_args_write(&args, &(struct mst_json_writer){ .out = &text });
    struct mst_doc *map = mst_doc_new(arena, MST_OBJECT);
    mst_doc_set_str(arena, map, "apiVersion", MST_STR("v1"));
    mst_doc_set_str(arena, map, "kind", MST_STR("ConfigMap"));
    struct mst_doc *meta = mst_doc_at(arena, map, "metadata", MST_OBJECT);
    mst_doc_set_str(arena, meta, "name", MST_STR(MST_QUEUE_USAGE_NAME));
    mst_doc_set_str(arena, meta, "namespace", ns.n ? ns : MST_STR("kube-system"));
    mst_doc_set_str(arena, mst_doc_at(arena, map, "data", MST_OBJECT), MST_QUEUE_ARGS_KEY,
                    mst_arena_str(arena, mst_buf_span(&text)));
    return map;
}

struct mst_object *mst_queue_usage_with(const struct mst_scenario *scenario,
                                        const struct mst_config *config,
                                        const struct mst_spending *spending,
                                        struct mst_arena *arena)
{
    const struct mst_scenario_doc *given = mst_queue_map_find(scenario, MST_QUEUE_USAGE_NAME);
    struct mst_doc *map =
        given ? mst_doc_of(arena, given->object.source) : new_usage(scenario, config, arena);
    MST_AUTO(mst_buf) text = {};
    mst_spending_write(scenario->syms, spending, &text);
    mst_doc_set_str(arena, mst_doc_at(arena, map, "data", MST_OBJECT), MST_QUEUE_SPENDING_KEY,
                    mst_arena_str(arena, mst_buf_span(&text)));
    MST_AUTO(mst_diags) diags = {};
    struct mst_api api = scenario->api;
    api.diags = &diags;
    api.arena = arena;
    struct mst_object *object = mst_api_decode_one(&api, mst_doc_tape(map, arena));
    mst_assert(object);
    if (given)
        object->u.meta = given->object.u.meta;
    return object;
}

static rank rank_of(const struct mst_scenario *scenario, const struct mst_scenario_doc *doc)
{
    const struct mst_str ns = mst_sym_str(scenario->syms, doc->object.u.meta.namespace_);
    if (doc->origin == MST_DOC_WRITTEN)
        return mst_str_is(ns, FLAG_NAMESPACE) ? RANK_FLAG : RANK_WRITTEN;
    return mst_str_eq(ns, scenario->scheduler_namespace) ? RANK_SCHEDULER : RANK_OTHER;
}

static void warn(const struct mst_scenario *scenario, const struct mst_scenario_doc *doc,
                 struct mst_diags *diags)
{
    diags->file = doc->file;
    diags->object = mst_object_label(scenario->syms, &doc->object, &diags->arena);
    if (doc->origin == MST_DOC_WRITTEN)
        mst_diag_add(diags, MST_DIAG_WARNING, doc->object.source,
                     "ignored, since an earlier one is in another namespace");
    else
        mst_diag_add(diags, MST_DIAG_WARNING, doc->object.source,
                     "ignored; if the scheduler runs there, add --scheduler-namespace %.*s",
                     MST_ARG(mst_sym_str(scenario->syms, doc->object.u.meta.namespace_)));
}

static void choose(struct mst_scenario *scenario, const char *name, struct mst_diags *diags)
{
    mst_sym ns = MST_SYM_NONE;
    rank best = RANK_OTHER;
    uint32_t first = scenario->docs.n;
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_scenario_doc *doc = &scenario->docs.v[i];
        if (!is_map(doc, name))
            continue;
        first = MST_MIN(first, i);
        ns = rank_of(scenario, doc) > best ? doc->object.u.meta.namespace_ : ns;
        best = MST_MAX(best, rank_of(scenario, doc));
    }
    uint32_t kept = first;
    for (uint32_t i = first; i < scenario->docs.n; i++) {
        const struct mst_scenario_doc *doc = &scenario->docs.v[i];
        if (!is_map(doc, name) || doc->object.u.meta.namespace_ == ns)
            scenario->docs.v[kept++] = *doc;
        else if (rank_of(scenario, doc) == best)
            warn(scenario, doc, diags);
    }
    scenario->docs.n = kept;
}

void mst_queue_maps_choose(struct mst_scenario *scenario, struct mst_diags *diags)
{
    choose(scenario, MST_QUEUES_NAME, diags);
    choose(scenario, MST_QUEUE_USAGE_NAME, diags);
}

struct mst_str mst_served_scheduler_names(const struct mst_scenario *scenario,
                                          struct mst_arena *arena)
{
    const struct mst_scenario_doc *usage = mst_queue_map_find(scenario, MST_QUEUE_USAGE_NAME);
    const struct mst_str own =
        mst_value_text(usage ? usage->object.u.foreign.spec : NULL, "schedulerNames");
    return own.n ? mst_arena_str(arena, own) : scenario->admission.installation.schedulers;
}

bool mst_only_modelled(const struct mst_scenario *scenario, struct mst_str scheduler)
{
    return scenario->modelled_schedulers.n &&
           mst_word_in(scheduler, scenario->modelled_schedulers.p);
}
