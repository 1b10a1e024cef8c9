/*
 * queue_status.c - what the leader reports on the objects of team queues.
 *
 * Commands cannot read the scheduler's configuration, so it publishes the argument `queues`.
 * Beside it goes a copy of the last valid document.
 */
#include "adapters/admission.h"
#include "api/queue_objects.h"
#include "codec/doc.h"
#include "config/queue_args.h"
#include "context/context.h"
#include "effects/queue_writes.h"
#include "share/report.h"
#include "share/volcano_queues.h"

struct mst_queue_status {
    struct mst_buf args, names, history,
        copy;            /* of the usage ConfigMap; `history` as of the takeover */
    uint64_t generation; /* of the tree, plus 1, when `args` and `copy` were last compared */
    struct mst_allocated *allocated; /* both NULL unless the source is Volcano */
    struct mst_enqueue *enqueue;
    int64_t deadline_ns;
};

static void keep_key(struct mst_buf *to, const struct mst_value *data, const char *key)
{
    mst_buf_set(to, mst_value_text(mst_value_member(data, mst_str_of(key)), ""));
}

static void other_object(struct mst_engine *engine, const struct mst_object *object, bool exists)
{
    struct mst_queue_status *s = engine->queue_status;
    if (object->kind == MST_KIND_CONFIG_MAP && !engine->begun &&
        mst_str_is(object->u.meta.name, MST_QUEUE_USAGE_NAME)) {
        keep_key(&s->args, exists ? object->u.foreign.spec : NULL, MST_QUEUE_ARGS_KEY);
        keep_key(&s->names, exists ? object->u.foreign.spec : NULL, "schedulerNames");
        keep_key(&s->history, exists ? object->u.foreign.spec : NULL, MST_QUEUE_USAGE_KEY);
        keep_key(&s->copy, exists ? object->u.foreign.spec : NULL, MST_QUEUES_VALID_KEY);
    }
    if (s->allocated) {
        mst_allocated_object(s->allocated, engine->syms, object, exists);
        mst_enqueue_object(s->enqueue, engine->syms, object, exists);
    }
}

static void publish(struct mst_engine *engine)
{
    struct mst_queue_status *s = engine->queue_status;
    const uint64_t generation = mst_team_store_generation(mst_share_store(engine)) + 1;
    if (s->generation == generation)
        return;
    s->generation = generation;
    const struct mst_queue_args args = mst_config_queues(engine->config);
    const struct mst_str copy = mst_team_store_copy(mst_share_store(engine));
    MST_AUTO(mst_buf) text = { 0 };
    mst_queue_args_write(&args, &(struct mst_json_writer){ .out = &text });
    if (mst_str_eq(mst_buf_span(&text), mst_buf_span(&s->args)) &&
        mst_str_eq(mst_scheduler_names(engine), mst_buf_span(&s->names)) &&
        mst_str_eq(copy, mst_buf_span(&s->copy)))
        return;
    mst_buf_set(&s->args, mst_buf_span(&text));
    mst_buf_set(&s->names, mst_scheduler_names(engine));
    mst_buf_set(&s->copy, copy);
    const struct mst_str own = mst_share_stored_history(engine);
    const struct mst_str history = own.n ? own : mst_buf_span(&s->history);
    mst_effect_queue_usage(engine, history.n ? history : MST_STR_NONE, copy);
}

/* Until now, the Queues of Volcano and KAI were still arriving one by one. */
static void take_over(struct mst_engine *engine)
{
    mst_team_store_log_edits(mst_share_store(engine), engine->log);
    publish(engine);
}

static void poll(struct mst_engine *engine)
{
    struct mst_queue_status *s = engine->queue_status;
    struct mst_team_warning w;
    publish(engine);
    while (mst_team_store_next_warning(mst_share_store(engine), &w))
        mst_effect_warning(engine, &(struct mst_object_name){ w.kind, w.ns, w.name, w.uid },
                           w.reason, w.note);
    s->deadline_ns = INT64_MAX;
    if (!s->allocated || !mst_volcano_is_replaced(engine->adapters, engine->now_ns))
        return;
    const int64_t enqueue_ns = mst_enqueue_poll(s->enqueue, engine);
    const int64_t allocated_ns = mst_allocated_poll(s->allocated, engine);
    s->deadline_ns = MST_MIN(enqueue_ns, allocated_ns);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    (void)now_ns;
    return engine->queue_status->deadline_ns;
}

static bool init(struct mst_engine *engine)
{
    const mst_team_source source = mst_config_queues(engine->config).source;
    if (source == MST_TEAMS_OFF)
        return false;
    struct mst_queue_status *s = engine->queue_status = mst_calloc(1, sizeof(*s));
    s->deadline_ns = INT64_MAX;
    if (source == MST_TEAMS_VOLCANO && engine->adapters) {
        s->allocated = mst_allocated_new();
        s->enqueue = mst_enqueue_new();
        mst_volcano_require_admission(engine->adapters);
    }
    return true;
}

static void done(struct mst_engine *engine)
{
    struct mst_queue_status *s = engine->queue_status;
    mst_buf_done(&s->args);
    mst_buf_done(&s->names);
    mst_buf_done(&s->history);
    mst_buf_done(&s->copy);
    mst_allocated_free(s->allocated);
    mst_enqueue_free(s->enqueue);
    mst_free(s);
}

const struct mst_policy mst_queue_status_policy = {
    .init = init,
    .done = done,
    .other_object = other_object,
    .take_over = take_over,
    .poll = poll,
    .deadline = deadline,
};
