/*
 * writer_tracking.c - what the answers to MST_EFFECT_TRACKING mean.
 *
 * Invariants: every patch names a version in which the pod had not ended. The Job would otherwise
 *             lose the success of that pod, or count it twice.
 */
#include "api/tracking.h"
#include "api/unmodelled.h"
#include "codec/doc.h"
#include "codec/json.h"
#include "writer/writer_internal.h"

/* Expired credentials are no policy's verdict. */
static struct mst_work_verdict refused(struct mst_work *work, const struct mst_reply *reply)
{
    work->refused = work->effect.tracking != MST_TRACK && reply->status != 401;
    return mst_work_failed(reply->problem);
}

static struct mst_work_verdict take_pod(struct mst_work *work, struct mst_str body)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *pod;
    struct mst_err err;
    if (mst_json_parse(body, NULL, &arena, NULL, &pod, &err) ||
        !mst_str_int64(mst_value_text(pod, "metadata.resourceVersion"), &work->effect.version))
        return mst_work_failed(MST_STR("the API server has sent no pod with a resourceVersion"));
    if (!mst_str_eq(mst_value_text(pod, "metadata.uid"), work->effect.uid))
        return mst_work_done(true);
    const struct mst_str phase = mst_value_text(pod, "status.phase");
    if (mst_str_is(phase, "Succeeded"))
        return (struct mst_work_verdict){ MST_WORK_DONE, .gone = true, .succeeded = true };
    if (mst_str_is(phase, "Failed") || mst_value_text(pod, "metadata.deletionTimestamp").n)
        return mst_work_done(true);
    return mst_work_go_to(work, MST_STAGE_MAIN);
}

static bool shows_finalizer(struct mst_str body)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *pod;
    struct mst_err err;
    if (mst_json_parse(body, NULL, &arena, NULL, &pod, &err))
        return false;
    const struct mst_value *finalizers = mst_value_at(pod, "metadata.finalizers");
    if (!finalizers || finalizers->type != MST_ARRAY)
        return false;
    MST_EACH_ELEMENT (name, finalizers)
        if (name->type == MST_STRING && mst_str_is(mst_value_str(name), MST_JOB_FINALIZER))
            return true;
    return false;
}

/* Kubernetes only tolerates a change of metadata through pods/status, and a webhook may undo it. */
static struct mst_work_verdict judge_patched(struct mst_work *work, struct mst_str body)
{
    if (work->effect.tracking != MST_UNTRACK || !shows_finalizer(body))
        return mst_work_done(false);
    work->refused = true;
    return mst_work_failed(MST_STR("it has accepted the patch, but kept the finalizer"));
}

static struct mst_work_verdict judge_conflict(struct mst_work *work, const struct mst_reply *reply)
{
    enum { CONFLICTS_MAX = 10 };
    if (work->effect.tracking == MST_TRACK) /* The engine judges the new version. */
        return mst_work_done(false);
    /* A pod that keeps changing must not escape its eviction, so that counts as a refusal. */
    if (++work->conflicts > CONFLICTS_MAX)
        return refused(work, reply);
    return mst_work_go_to(work, MST_STAGE_CHECK);
}

struct mst_work_verdict mst_work_judge_tracking(struct mst_work *work,
                                                const struct mst_reply *reply)
{
    switch (mst_reply_classify(work, reply)) {
    case MST_REPLY_DONE:
        return work->stage == MST_STAGE_CHECK ? take_pod(work, reply->body)
                                              : judge_patched(work, reply->body);
    case MST_REPLY_AGAIN: return mst_work_again(reply);
    case MST_REPLY_CONFLICT: return judge_conflict(work, reply);
    case MST_REPLY_GONE:
    case MST_REPLY_ANOTHER: return mst_work_done(true);
    case MST_REPLY_REFUSED: break;
    }
    return refused(work, reply);
}
