/*
 * queue_writes.c - see queue_writes.h.
 */
#include "effects/queue_writes.h"

#include "api/queue_objects.h"
#include "config/config_values.h"
#include "config/queue_args.h"
#include "context/context.h"

static struct mst_str keep(const struct mst_engine *engine, struct mst_str text)
{
    return mst_arena_str(&engine->out->arena, text);
}

static void emit(struct mst_engine *engine, const struct mst_object_name *object,
                 struct mst_effect e)
{
    e.id = ++engine->effect_count;
    e.cycle = engine->cycle;
    e.object_kind = object->kind;
    e.ns = object->ns == MST_SYM_NONE ? MST_STR("") : mst_sym_str(engine->syms, object->ns);
    e.name = keep(engine, object->name);
    e.uid = keep(engine, object->uid.n ? object->uid : MST_STR(""));
    mst_vec_push(&engine->out->list, e);
}

static void emit_write(struct mst_engine *engine, const struct mst_object_name *object,
                       mst_write_op op, struct mst_str json)
{
    emit(engine, object,
         (struct mst_effect){ .kind = MST_EFFECT_WRITE,
                              .write = { .op = op, .json.body = keep(engine, json) } });
}

struct mst_str mst_scheduler_names(struct mst_engine *engine)
{
    MST_AUTO(mst_buf) names = { 0 };
    for (uint32_t i = 0; i < engine->framework_count; i++)
        mst_buf_printf(&names, "%s%.*s", i ? " " : "",
                       MST_ARG(engine->frameworks[i].scheduler_name));
    const struct mst_str all = mst_arena_str(&engine->arena, mst_buf_span(&names));
    return mst_str_is(all, "default-scheduler") ? MST_STR("") : all;
}

void mst_effect_queue_usage(struct mst_engine *engine, struct mst_str history,
                            struct mst_str document)
{
    const struct mst_queue_args given = mst_config_queues(engine->config);
    MST_AUTO(mst_buf) args = { 0 };
    MST_AUTO(mst_buf) body = { 0 };
    struct mst_json_writer w = { .out = &body };
    mst_queue_args_write(&given, &(struct mst_json_writer){ .out = &args });
    mst_jw_object_begin(&w);
    mst_jw_put_str(&w, "apiVersion", MST_STR("v1"));
    mst_jw_put_str(&w, "kind", MST_STR("ConfigMap"));
    mst_jw_key(&w, "metadata");
    mst_jw_raw(&w, MST_STR("{\"name\":\"" MST_QUEUE_USAGE_NAME "\"}"));
    mst_jw_put_object(&w, "data");
    mst_jw_put_str(&w, MST_QUEUE_ARGS_KEY, mst_buf_span(&args));
    mst_jw_put_nonempty(&w, "schedulerNames", mst_scheduler_names(engine));
    if (history.p)
        mst_jw_put_str(&w, MST_QUEUE_USAGE_KEY, history);
    if (document.p)
        mst_jw_put_str(&w, MST_QUEUES_VALID_KEY, document);
    mst_jw_object_end(&w);
    mst_jw_object_end(&w);
    const struct mst_object_name object = { .kind = MST_KIND_CONFIG_MAP,
                                            .name = MST_STR(MST_QUEUE_USAGE_NAME) };
    emit_write(engine, &object, MST_WRITE_APPLY, mst_buf_span(&body));
}

void mst_effect_queue_status(struct mst_engine *engine, const struct mst_object_name *queue,
                             struct mst_str json)
{
    emit_write(engine, queue, MST_WRITE_STATUS, json);
}

void mst_effect_warning(struct mst_engine *engine, const struct mst_object_name *object,
                        const char *reason, struct mst_str note)
{
    emit(engine, object,
         (struct mst_effect){ .kind = MST_EFFECT_EVENT,
                              .type = MST_STR("Warning"),
                              .reason = mst_str_of(reason),
                              .action = MST_STR("Scheduling"),
                              .note = keep(engine, note) });
}
