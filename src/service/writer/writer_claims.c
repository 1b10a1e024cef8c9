/*
 * writer_claims.c - what responses mean for writes with a JSON payload, those to claims above all.
 *
 * These writes are idempotent, so a lost response needs no check. A patch comes first, because
 * an update needs a read. If the server finds it invalid, perhaps for bytes that it would
 * change, a read and an update (claim_update.h) take its place.
 */
#include "codec/doc.h"
#include "writer/claim_update.h"
#include "writer/writer_internal.h"

enum { CONFLICTS_MAX = 8, EXACT_DIGITS_MAX = 18 };

/* NULL if the text is no JSON. */
static const struct mst_value *parse(struct mst_str text, struct mst_arena *arena)
{
    const struct mst_value *value;
    struct mst_err err;
    return mst_json_parse(text, NULL, arena, NULL, &value, &err) ? NULL : value;
}

/* ---- the allocation ---- */

/* A merge patch drops nulls, and takes other numbers than small integers through a float. */
static bool survives_merge(const struct mst_value *patch)
{
    int64_t number;
    for (const struct mst_value *v = patch; v < mst_value_next(patch); v++)
        if (v->type == MST_NULL ||
            (v->type == MST_NUMBER && (v->n > EXACT_DIGITS_MAX || !mst_value_int(v, &number))))
            return false;
    return true;
}

static bool same_devices(const struct mst_value *a, const struct mst_value *b)
{
    static const char *const keys[] = { "request", "driver", "pool", "device" };
    a = mst_value_at(a, "allocation.devices.results");
    b = mst_value_at(b, "allocation.devices.results");
    if (!a || !b || a->type != MST_ARRAY || b->type != MST_ARRAY || a->n != b->n)
        return false;
    const struct mst_value *other = mst_value_first(b);
    MST_EACH_ELEMENT (result, a) {
        for (size_t i = 0; i < MST_COUNT(keys); i++)
            if (!mst_str_eq(mst_value_text(result, keys[i]), mst_value_text(other, keys[i])))
                return false;
        other = mst_value_next(other);
    }
    return true;
}

static bool has_consumer(const struct mst_value *status, const struct mst_value *patch)
{
    const struct mst_value *wanted = mst_value_at(patch, "reservedFor");
    const struct mst_value *listed = mst_value_at(status, "reservedFor");
    if (!wanted || !wanted->n || !listed || listed->type != MST_ARRAY)
        return false;
    MST_EACH_ELEMENT (consumer, listed)
        if (mst_str_eq(mst_value_text(consumer, "uid"),
                       mst_value_text(mst_value_first(wanted), "uid")))
            return true;
    return false;
}

/* `claim` has the finalizer, and is the version that the allocation will be conditional on. */
static struct mst_work_verdict allocate(struct mst_work *work, const struct mst_value *claim,
                                        struct mst_arena *arena)
{
    const struct mst_value *patch = parse(work->effect.write.json.body, arena);
    const struct mst_value *status = mst_value_at(claim, "status");
    mst_assert(patch);
    if (work->lost && same_devices(status, patch) && has_consumer(status, patch))
        return mst_work_done(false);
    work->verbatim =
        work->version.n && !mst_value_at(status, "allocation") && !survives_merge(patch);
    return mst_work_go_to(work, MST_STAGE_MAIN);
}

/* ---- releases ---- */

bool mst_effect_releases_claim(const struct mst_effect *effect)
{
    if (effect->kind != MST_EFFECT_WRITE || effect->object_kind != MST_KIND_RESOURCE_CLAIM ||
        effect->write.op != MST_WRITE_STATUS)
        return false;
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *patch = parse(effect->write.json.body, &arena);
    const struct mst_value *consumers = mst_value_at(patch, "reservedFor");
    const struct mst_value *allocation = mst_value_get(patch, "allocation");
    return (allocation && allocation->type == MST_NULL) ||
           (consumers && consumers->n && mst_value_get(mst_value_first(consumers), "$patch"));
}

/*
 * A request that was given up may still arrive, after the claim is in use again. So a release is
 * conditional on the version before it. If the read is refused, the patch shows what is wrong.
 */
static struct mst_work_verdict judge_version(struct mst_work *work, const struct mst_reply *reply)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const mst_reply_kind kind = mst_reply_classify(work, reply);
    if (kind == MST_REPLY_AGAIN)
        return mst_work_again(reply);
    work->version.n = 0;
    if (kind == MST_REPLY_DONE)
        mst_buf_str(&work->version,
                    mst_value_text(parse(reply->body, &arena), "metadata.resourceVersion"));
    return mst_work_go_to(work, MST_STAGE_MAIN);
}

/* ---- patches ---- */

static struct mst_work_verdict written(struct mst_work *work, struct mst_str body)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *object = parse(body, &arena);
    work->version.n = 0;
    mst_buf_str(&work->version, mst_value_text(object, "metadata.resourceVersion"));
    if (work->stage == MST_STAGE_MARK)
        return allocate(work, object, &arena);
    /* A kubelet learns of the claim only from this field. */
    if (work->effect.object_kind == MST_KIND_POD &&
        !mst_value_at(object, "status.extendedResourceClaimStatus"))
        return mst_work_failed(
            MST_STR("the API server dropped the pod's status.extendedResourceClaimStatus: enable "
                    "its feature gate DRAExtendedResource, or disable muster's"));
    return mst_work_done(false);
}

/*
 * The wording of such a refusal differs by field and version, so the update is left to show whether
 * the bytes were the cause. An allocation that is refused has met another one, or is invalid.
 */
static bool needs_update(struct mst_work *work, const struct mst_reply *reply)
{
    return work->effect.object_kind == MST_KIND_RESOURCE_CLAIM && reply->status == 422 &&
           (work->stage == MST_STAGE_MARK || work->effect.write.op == MST_WRITE_STATUS) &&
           mst_reply_classify(work, reply) == MST_REPLY_REFUSED;
}

static struct mst_work_verdict judge_patch(struct mst_work *work, const struct mst_reply *reply)
{
    const mst_write_op op = work->effect.write.op;
    if (mst_write_deletes(&work->effect.write))
        return mst_work_judge_removal(work, reply);
    const mst_reply_kind kind = mst_reply_classify(work, reply);
    if (kind == MST_REPLY_DONE)
        return written(work, reply->body);
    if (kind == MST_REPLY_CONFLICT && op == MST_WRITE_CREATE)
        return work->lost ? mst_work_done(false) : mst_work_failed(reply->problem);
    if (kind == MST_REPLY_CONFLICT && ++work->conflicts <= CONFLICTS_MAX)
        return op == MST_WRITE_ALLOCATE_CLAIM             ? mst_work_go_to(work, MST_STAGE_MARK)
               : mst_effect_releases_claim(&work->effect) ? mst_work_go_to(work, MST_STAGE_VERSION)
                                                          : mst_work_again(reply);
    return kind == MST_REPLY_AGAIN ? mst_work_again(reply) : mst_work_failed(reply->problem);
}

/* ---- the update in a patch's place ---- */

static struct mst_work_verdict prepare_update(struct mst_work *work, struct mst_str stored)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_write_payload *write = &work->effect.write;
    const struct mst_claim_update update = {
        .uid = work->effect.uid,
        .status = work->replaced == MST_STAGE_MAIN ? parse(write->json.body, &arena) : NULL,
        .finalizer = !mst_write_deletes(write),
    };
    mst_assert(update.status || work->replaced == MST_STAGE_MARK);
    struct mst_err err;
    work->update.n = 0;
    if (!mst_claim_update_print(stored, &update, &work->update, &err))
        return mst_work_go_to(work, MST_STAGE_UPDATE);
    mst_buf_printf(&work->problem, "; no update can take its place: %s", err.text);
    return mst_work_failed(mst_buf_span(&work->problem));
}

static struct mst_work_verdict judge_update(struct mst_work *work, const struct mst_reply *reply)
{
    switch (mst_reply_classify(work, reply)) {
    case MST_REPLY_AGAIN: return mst_work_again(reply);
    case MST_REPLY_CONFLICT:
        return ++work->conflicts <= CONFLICTS_MAX ? mst_work_go_to(work, MST_STAGE_READ)
                                                  : mst_work_failed(reply->problem);
    case MST_REPLY_DONE:
        if (work->stage == MST_STAGE_READ)
            return prepare_update(work, reply->body);
        break;
    case MST_REPLY_REFUSED:
    case MST_REPLY_GONE:
    case MST_REPLY_ANOTHER: break;
    }
    work->stage = work->replaced;
    return judge_patch(work, reply);
}

struct mst_work_verdict mst_work_judge_json(struct mst_work *work, const struct mst_reply *reply)
{
    if (work->stage == MST_STAGE_VERSION)
        return judge_version(work, reply);
    if (work->stage == MST_STAGE_READ || work->stage == MST_STAGE_UPDATE)
        return judge_update(work, reply);
    if (!needs_update(work, reply))
        return judge_patch(work, reply);
    work->replaced = work->stage;
    mst_work_keep_problem(work, reply->problem);
    return mst_work_go_to(work, MST_STAGE_READ);
}
