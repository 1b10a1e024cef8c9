/* fuzz_label_query.c - any text as a selector: its terms are valid, and take their values. */
#include "api/names.h"
#include "inspect/label_query.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    MST_AUTO(mst_arena) arena = { 0 };
    mst_label_query query;
    struct mst_err err;
    if (mst_label_query_parse((struct mst_str){ (const char *)data, size }, &arena, &query, &err))
        return 0;
    MST_EACH_ITEM (term, query) {
        mst_assert(mst_name_ok(MST_NAME_LABEL_KEY, term->key));
        mst_assert((term->test == MST_LABEL_EXISTS) == (term->values.n == 0));
        MST_EACH_ITEM (value, term->values)
            mst_assert(mst_label_term_passes(term, *value) == (term->test == MST_LABEL_IN));
    }
    return 0;
}
