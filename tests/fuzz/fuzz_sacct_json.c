/* fuzz_sacct_json.c - any text as the jobs of sacct --json. */
#include "trace_check.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    fuzz_trace("{\"jobs\":[", data, size, MST_STR("priority=priority"));
    return 0;
}
