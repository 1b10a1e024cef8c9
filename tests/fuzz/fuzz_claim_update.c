/*
 * fuzz_claim_update.c - any bytes as a stored claim: an update that is made is idempotent.
 */
#include "codec/json.h"
#include "writer/claim_update.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static void check(struct mst_str stored, const struct mst_claim_update *update)
{
    MST_AUTO(mst_buf) once = { 0 };
    MST_AUTO(mst_buf) twice = { 0 };
    struct mst_err err;
    if (mst_claim_update_print(stored, update, &once, &err))
        return;
    const mst_rc rc = mst_claim_update_print(mst_buf_span(&once), update, &twice, &err);
    mst_assert(rc == MST_OK && mst_str_eq(mst_buf_span(&once), mst_buf_span(&twice)));
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    const struct mst_str stored = { (const char *)bytes, n };
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *patch;
    struct mst_err err;
    const mst_rc rc = mst_json_parse(MST_STR("{\"devices\":null,\"reservedFor\":[{\"uid\":\"a\"},"
                                             "{\"$patch\":\"delete\",\"uid\":\"b\"}]}"),
                                     NULL, &arena, NULL, &patch, &err);
    mst_assert(rc == MST_OK);
    check(stored, &(struct mst_claim_update){ .finalizer = true });
    check(stored, &(struct mst_claim_update){ .finalizer = false });
    check(stored, &(struct mst_claim_update){ .status = patch });
    return 0;
}
