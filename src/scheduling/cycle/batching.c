/*
 * batching.c - which pods take part in opportunistic batching.
 *
 * Profile upstream only: a hint never gives a better node than a look at all of them does, and that
 * look costs next to nothing here (docs/compatibility.md).
 */
#include "cycle/batching.h"
#include "context/engine_marks.h"

void mst_engine_batches_init(struct mst_engine *engine)
{
    bool any = false;
    for (uint32_t i = 0; i < engine->framework_count; i++)
        any |= engine->frameworks[i].signs;
    if (!engine->config->behaviour.no_batching && any)
        engine->batches = mst_calloc(engine->framework_count, sizeof(*engine->batches));
}

void mst_engine_batches_done(struct mst_engine *engine)
{
    for (uint32_t i = 0; engine->batches && i < engine->framework_count; i++)
        mst_batch_done(&engine->batches[i]);
    mst_free(engine->batches);
    mst_vec_done(&engine->signatures);
}

void mst_engine_sign(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod)
{
    if (!engine->batches)
        return;
    while (engine->signatures.n <= row)
        mst_vec_push(&engine->signatures, (struct mst_signature){ 0 });
    const struct mst_framework *fw = &engine->frameworks[engine->cluster.pods.v[row].profile];
    mst_mark_begin(engine->marks, MST_PART_SIGN);
    engine->signatures.v[row] = mst_sign_pod(fw, row, pod, &engine->cluster.scratch);
    mst_engine_mark(engine, MST_PART_SIGN, fw, MST_SUCCESS, NULL);
}
