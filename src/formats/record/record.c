/*
 * record.c - a run as a file: every input of the engine in order, and a hash of what it did.
 */
#include "record/record.h"

#include "api/redact.h"
#include "base/map.h"
#include "cluster/aside.h"
#include "manifest/show.h"
#include "manifest/workloads.h"
#include "provision/pod_shapes.h"
#include "record/effect_lines.h"

/* ---- hashing ---- */

uint64_t mst_effect_hash_step(struct mst_effect_hash *hash, const struct mst_effects *effects,
                              int64_t now_ns)
{
    hash->scratch.n = 0;
    for (uint32_t i = 0; i < effects->list.n; i++) {
        struct mst_effect numbered = effects->list.v[i], *effect = &numbered;
        numbered.id -= (uint64_t)hash->id_shift;
        /* These bodies quote pods as they were written; a recording has them with defaults. */
        if (effect->object_kind == MST_KIND_POD_TEMPLATE ||
            effect->object_kind == MST_KIND_PROVISIONING_REQUEST)
            mst_buf_printf(&hash->scratch, "%d %.*s", mst_write_deletes(&effect->write),
                           MST_ARG(effect->name));
        else
            mst_effect_print(effect, now_ns, MST_STR_NONE, true, &hash->scratch);
        mst_buf_printf(&hash->scratch, " %lld.%d\n",
                       (long long)effect->condition.last_transition.unix_s,
                       (int)effect->condition.last_transition.nanos);
    }
    uint64_t step = mst_hash(hash->scratch.p ? hash->scratch.p : "", hash->scratch.n);
    hash->hash = mst_hash_mix(hash->hash, step);
    hash->steps++;
    hash->effects += effects->list.n;
    return step;
}

void mst_effect_hash_done(struct mst_effect_hash *hash)
{
    mst_buf_done(&hash->scratch);
}

/* ---- writing ---- */

static void key_hash(struct mst_json_writer *w, uint64_t hash)
{
    char text[24];
    int n = snprintf(text, sizeof(text), "%016llx", (unsigned long long)hash);
    mst_jw_put_str(w, "hash", (struct mst_str){ text, (size_t)n });
}

static void write_line(struct mst_recorder *recorder)
{
    mst_buf_char(&recorder->line, '\n');
    if (fwrite(recorder->line.p, 1, recorder->line.n, recorder->file) != recorder->line.n ||
        (recorder->live && fflush(recorder->file) != 0))
        recorder->failed = true;
    recorder->line.n = 0;
}

void mst_recorder_begin(struct mst_recorder *recorder, FILE *file, const char *path,
                        struct mst_syms *syms, const struct mst_recording_head *head)
{
    *recorder =
        (struct mst_recorder){ .file = file, .path = path, .syms = syms, .live = head->live };
    struct mst_json_writer w = { .out = &recorder->line };
    mst_jw_object_begin(&w);
    mst_jw_put_str(&w, "muster", MST_STR("recording"));
    mst_jw_put_int(&w, "version", MST_RECORD_VERSION);
    mst_jw_put_str(&w, "profile", head->upstream ? MST_STR("upstream") : MST_STR("muster"));
    MST_AUTO(mst_buf) gates = { 0 };
    for (int i = 0; i < MST_GATE_COUNT; i++)
        if (i != MST_GATE_InPlacePodVerticalScalingSchedulerPreemption || !head->gates->on[i] ||
            !head->gates->resize_by_kubelet)
            mst_buf_printf(&gates, "%s%s=%s", i ? "," : "", mst_gate_name((mst_gate)i),
                           head->gates->on[i] ? "true" : "false");
    mst_gates_print_policies(head->gates, &gates);
    mst_jw_put_str(&w, "gates", mst_buf_span(&gates));
    if (head->config.p)
        mst_jw_put_str(&w, "config", head->config);
    if (head->live)
        mst_jw_put_str(&w, "cluster", MST_STR("live"));
    if (head->rehearses)
        mst_jw_put_bool(&w, "rehearses", true);
    if (head->rules_off.n)
        mst_jw_put_str(&w, "rulesOff", head->rules_off);
    if (head->unschedulable_timeout_s.set)
        mst_jw_put_int(&w, "unschedulableSeconds", head->unschedulable_timeout_s.value);
    if (head->random_ties)
        mst_jw_put_int(&w, "seed", (int64_t)head->seed);
    mst_jw_object_end(&w);
    write_line(recorder);
}

static void write_removed(struct mst_recorder *recorder, struct mst_json_writer *w,
                          const struct mst_object *object)
{
    mst_jw_put_object(w, "remove");
    mst_jw_put_str(w, "kind", mst_str_of(mst_kind_name(object->kind)));
    if (object->u.meta.namespace_ != MST_SYM_NONE)
        mst_jw_put_str(w, "namespace", mst_sym_str(recorder->syms, object->u.meta.namespace_));
    mst_jw_put_str(w, "name", object->u.meta.name);
    mst_jw_object_end(w);
}

static void write_aside(struct mst_json_writer *w, const struct mst_aside *aside)
{
    mst_jw_put_object(w, "aside");
    mst_jw_put_int(w, "lineage", (int64_t)aside->lineage);
    mst_jw_put_int(w, "gang", (int64_t)aside->gang);
    mst_jw_put_int(w, "until", aside->until_ns);
    mst_jw_put_bool(w, "unread", aside->unread);
    if (aside->is_kin)
        mst_jw_put_bool(w, "kin", true);
    mst_jw_object_end(w);
}

static void write_object(struct mst_recorder *recorder, struct mst_json_writer *w,
                         const struct mst_object *object)
{
    struct mst_doc *doc = mst_show_object(recorder->syms, object, &recorder->arena);
    mst_redact_for_replay(doc, object->kind, &recorder->arena);
    if (recorder->live && object->kind == MST_KIND_POD)
        mst_pod_shape_keep(object, &recorder->arena, doc);
    mst_doc_write(doc, w);
    mst_arena_reset(&recorder->arena);
}

void mst_recorder_event(struct mst_recorder *recorder, const struct mst_event *event,
                        int64_t now_ns)
{
    struct mst_json_writer w = { .out = &recorder->line };
    mst_jw_object_begin(&w);
    mst_jw_put_int(&w, "at", now_ns);
    switch (event->kind) {
    case MST_EVENT_SUCCESS_WATCH:
        mst_jw_key(&w, event->gone ? "successesStale" : "successesCurrent");
        mst_jw_bool(&w, true);
        break;
    case MST_EVENT_REFUSED:
    case MST_EVENT_SUCCEEDED:
    case MST_EVENT_SET:
        mst_jw_key(&w, event->kind == MST_EVENT_SET       ? "set"
                       : event->kind == MST_EVENT_REFUSED ? "refused"
                                                          : "succeeded");
        write_object(recorder, &w, event->object);
        if (!recorder->live && mst_manifest_is_stored(event->object->source))
            mst_jw_put_bool(&w, "stored", true);
        break;
    case MST_EVENT_REMOVE: write_removed(recorder, &w, event->object); break;
    case MST_EVENT_SET_ASIDE: write_aside(&w, event->aside); break;
    case MST_EVENT_EFFECT_DONE:
        mst_jw_put_int(&w, "done", (int64_t)event->effect_id);
        if (event->body.p)
            mst_jw_put_str(&w, "body", event->body);
        if (event->gone)
            mst_jw_put_bool(&w, "gone", true);
        break;
    case MST_EVENT_EFFECT_FAILED:
        mst_jw_put_int(&w, "failed", (int64_t)event->effect_id);
        mst_jw_put_str(&w, "reason", event->reason);
        if (event->survives)
            mst_jw_put_bool(&w, "survives", true);
        break;
    }
    mst_jw_object_end(&w);
    write_line(recorder);
}

static void write_step(struct mst_recorder *recorder, const char *key,
                       const struct mst_effects *effects, int64_t now_ns)
{
    uint64_t hash = mst_effect_hash_step(&recorder->hash, effects, now_ns);
    struct mst_json_writer w = { .out = &recorder->line };
    mst_jw_object_begin(&w);
    mst_jw_put_int(&w, "at", now_ns);
    mst_jw_put_int(&w, key, (int64_t)recorder->hash.steps);
    mst_jw_put_int(&w, "effects", effects->list.n);
    key_hash(&w, hash);
    mst_jw_object_end(&w);
    write_line(recorder);
}

void mst_recorder_step(struct mst_recorder *recorder, const struct mst_effects *effects,
                       int64_t now_ns)
{
    write_step(recorder, "step", effects, now_ns);
}

void mst_recorder_flush(struct mst_recorder *recorder, const struct mst_effects *effects,
                        int64_t now_ns)
{
    write_step(recorder, "flush", effects, now_ns);
}

mst_rc mst_recorder_end(struct mst_recorder *recorder, struct mst_err *err)
{
    struct mst_json_writer w = { .out = &recorder->line };
    mst_jw_object_begin(&w);
    mst_jw_put_bool(&w, "end", true);
    mst_jw_put_int(&w, "steps", (int64_t)recorder->hash.steps);
    mst_jw_put_int(&w, "effects", (int64_t)recorder->hash.effects);
    key_hash(&w, recorder->hash.hash);
    mst_jw_object_end(&w);
    write_line(recorder);
    if (fflush(recorder->file) != 0 || recorder->failed)
        return mst_fail(err, MST_EIO, "%s: the recording could not be written", recorder->path);
    return MST_OK;
}

void mst_recorder_done(struct mst_recorder *recorder)
{
    mst_buf_done(&recorder->line);
    mst_arena_done(&recorder->arena);
    mst_effect_hash_done(&recorder->hash);
}
