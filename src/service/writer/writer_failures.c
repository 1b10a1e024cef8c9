/*
 * writer_failures.c - logs and counts the requests that fail.
 *
 * Invariants: a lane writes at most LINES_MAX lines a minute, and its next line says how many
 *             were left out.
 */
#include "client/backoff.h"
#include "writer/writer_internal.h"

enum {
    LINES_MAX = 10,
    LASTING_TRIES = 3, /* A busy server fails single requests all the time. */
};

const char *const mst_write_class_names[MST_CLASS_COUNT] = {
    [MST_CLASS_BINDING] = "binding", [MST_CLASS_EVICTION] = "eviction",
    [MST_CLASS_STATUS] = "status",   [MST_CLASS_OBJECT] = "object",
    [MST_CLASS_EVENT] = "event",
};

static const char *const messages[MST_CLASS_COUNT] = {
    [MST_CLASS_BINDING] = "Failed to bind pod",    [MST_CLASS_EVICTION] = "Failed to evict pod",
    [MST_CLASS_STATUS] = "Failed to patch status", [MST_CLASS_OBJECT] = "Failed to write object",
    [MST_CLASS_EVENT] = "Unable to write event",
};

/* Returns the effect's lane, with the lines that it has written in the present minute. */
static struct mst_lane *logging_lane(struct mst_writer *writer, const struct mst_effect *effect)
{
    struct mst_lane *lane = mst_lane_of(&writer->queues.lanes, effect);
    const int64_t now_ms = mst_monotonic_ms();
    if (!lane->lines || now_ms - lane->minute_ms >= MST_LOG_PERIOD_MS) {
        lane->lines = 0;
        lane->minute_ms = now_ms;
    }
    return lane;
}

static void write_line(const struct mst_writer *writer, struct mst_lane *lane,
                       const struct mst_effect *effect, struct mst_str problem, bool is_final)
{
    struct mst_log_pair pairs[7];
    size_t n = 0;
    if (!is_final)
        pairs[n++] =
            MST_KSTR("write", mst_str_of(mst_write_class_names[mst_write_class_of(effect)]));
    if (effect->kind != MST_EFFECT_EVENT)
        pairs[n++] = MST_KSTR("kind", mst_str_of(mst_kind_name(effect->object_kind)));
    pairs[n++] = MST_KSTR("namespace", effect->ns);
    pairs[n++] = MST_KSTR("name", effect->name);
    if (effect->kind == MST_EFFECT_EVENT)
        pairs[n++] = MST_KSTR("reason", effect->reason);
    pairs[n++] = MST_KSTR("err", problem);
    if (lane->omitted)
        pairs[n++] = MST_KINT("omitted", (int64_t)lane->omitted);
    lane->lines++;
    lane->omitted = 0;
    if (!writer->options.log)
        return;
    if (is_final)
        mst_log_line(writer->options.log, MST_LOG_ERROR, __FILE__, __LINE__,
                     messages[mst_write_class_of(effect)], pairs, n);
    else
        mst_log_line(writer->options.log, MST_LOG_WARNING, __FILE__, __LINE__,
                     "A write has failed, and will be retried", pairs, n);
}

void mst_failure_log(struct mst_writer *writer, const struct mst_effect *effect,
                     struct mst_str problem)
{
    struct mst_lane *lane = logging_lane(writer, effect);
    if (lane->lines < LINES_MAX)
        write_line(writer, lane, effect, problem, true);
    else
        lane->omitted++;
}

void mst_writer_report_failure(struct mst_writer *writer, const struct mst_effect *effect,
                               struct mst_str problem)
{
    mst_failure_log(writer, effect, problem);
    writer->stats.refused[mst_write_class_of(effect)]++;
}

bool mst_reply_is_moot(const struct mst_reply *reply)
{
    return reply->status == 404 ||
           (reply->status == 403 && mst_str_contains(reply->problem, "being terminated"));
}

void mst_failure_count(struct mst_writer *writer, const struct mst_effect *effect,
                       const struct mst_reply *reply)
{
    /* A conflict means that another writer came first, which needs no administrator. */
    if (!mst_reply_is_moot(reply) && reply->status != 409)
        writer->stats.refused[mst_write_class_of(effect)]++;
}

void mst_failure_retried(struct mst_writer *writer, const struct mst_effect *effect,
                         const struct mst_reply *reply, uint32_t tries)
{
    if (tries >= LASTING_TRIES)
        mst_failure_count(writer, effect, reply);
    if (reply->status == 409)
        return;
    struct mst_lane *lane = logging_lane(writer, effect);
    if (!lane->lines)
        write_line(writer, lane, effect, reply->problem, false);
}
