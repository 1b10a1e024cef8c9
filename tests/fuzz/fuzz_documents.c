/* fuzz_documents.c - any bytes as a stream of documents, through a window that splits lists. */
#include "codec/documents.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static bool read_byte(void *ctx, struct mst_buf *out)
{
    struct mst_str *rest = ctx;
    if (!rest->n)
        return false;
    mst_buf_char(out, *rest->p++);
    rest->n--;
    return true;
}

static bool check(void *ctx, const struct mst_document *document)
{
    (void)ctx;
    mst_assert(document->value->line > 0);
    mst_assert(!document->is_item || (document->kind.n && document->api_version.n));
    return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_str rest = { (const char *)data, size };
    const struct mst_documents_options options = {
        .read = read_byte,
        .each = check,
        .ctx = &rest,
        .json = size % 2,
        .window_bytes = 64,
    };
    mst_documents_read(&options, &diags);
    return 0;
}
