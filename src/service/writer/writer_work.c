/*
 * writer_work.c - one effect as the writer keeps it: with its own text, and with what was known of
 * its object when it came.
 *
 * Source: kubernetes v1.37 pkg/scheduler/framework/plugins/volumebinding (binder.go: volumes and
 *         claims are written as the scheduler knew them when it decided).
 */
#include "writer/writer_internal.h"

void mst_work_free(struct mst_work *work)
{
    mst_buf_done(&work->problem);
    mst_buf_done(&work->version);
    mst_buf_done(&work->update);
    mst_free(work);
}

void mst_work_keep_problem(struct mst_work *work, struct mst_str text)
{
    work->problem.n = 0;
    mst_buf_str(&work->problem, text);
}

/* Copies the text behind the last one. */
static void move_text(struct mst_str *text, char **at)
{
    if (!text->p)
        return;
    if (text->n)
        memcpy(*at, text->p, text->n);
    text->p = *at;
    *at += text->n;
}

enum { TEXTS = 14 };

static size_t texts_of(struct mst_work *work, struct mst_str *ret_texts[TEXTS])
{
    struct mst_effect *e = &work->effect;
    struct mst_str *const all[TEXTS - MST_WRITE_TEXTS_MAX] = {
        &e->ns,
        &e->name,
        &e->uid,
        &e->node,
        &e->nominated,
        &e->condition.type,
        &e->condition.status,
        &e->condition.reason,
        &e->condition.message,
        &work->resource_version,
        &work->claim_version,
    };
    memcpy(ret_texts, all, sizeof(all));
    return MST_COUNT(all) + mst_write_texts(&e->write, ret_texts + MST_COUNT(all));
}

static struct mst_str version_of(const struct mst_writer_options *o, mst_kind kind,
                                 struct mst_str ns, struct mst_str name, struct mst_str uid)
{
    const struct mst_object *object = o->lookup ? o->lookup(o->ctx, kind, ns, name) : NULL;
    if (!object || (uid.n && !mst_str_eq(object->u.meta.uid, uid)))
        return MST_STR_NONE;
    return object->u.meta.resource_version;
}

struct mst_work *mst_work_new(const struct mst_writer_options *options,
                              const struct mst_effect *effect)
{
    struct mst_work draft = { .effect = *effect, .stage = MST_STAGE_MAIN };
    struct mst_effect *e = &draft.effect;
    e->url = e->type = e->reason = e->action = e->note = e->preemptor = e->related = MST_STR_NONE;
    draft.is_probe = effect->probe_for.n > 0;
    e->probe_for = MST_STR_NONE;
    e->victim_job = NULL;
    memset(&e->pods, 0, sizeof(e->pods));
    memset(&e->before, 0, sizeof(e->before));
    if (mst_write_class_of(effect) == MST_CLASS_EVICTION && effect->condition_set &&
        !effect->tracking)
        draft.stage = MST_STAGE_MARK;
    const bool writes = effect->kind == MST_EFFECT_WRITE;
    if (writes &&
        (e->write.op == MST_WRITE_ALLOCATE_CLAIM || e->write.op == MST_WRITE_DELETE_CLAIM))
        draft.stage = MST_STAGE_MARK;
    if (mst_effect_releases_claim(effect))
        draft.stage = MST_STAGE_VERSION;
    if (writes && mst_write_is_volume(&e->write))
        draft.resource_version =
            version_of(options, effect->object_kind, effect->ns, effect->name, effect->uid);
    if (writes && e->write.op == MST_WRITE_BIND_PV)
        draft.claim_version = version_of(options, MST_KIND_PVC, effect->write.pv.claim_ns,
                                         effect->write.pv.claim_name, effect->write.pv.claim_uid);
    struct mst_str *texts[TEXTS];
    const size_t count = texts_of(&draft, texts);
    size_t bytes = 0;
    for (size_t i = 0; i < count; i++)
        bytes += texts[i]->n;
    struct mst_work *work = mst_calloc(1, sizeof(*work) + bytes);
    *work = draft;
    char *at = (char *)(work + 1);
    (void)texts_of(work, texts);
    for (size_t i = 0; i < count; i++)
        move_text(texts[i], &at);
    return work;
}
