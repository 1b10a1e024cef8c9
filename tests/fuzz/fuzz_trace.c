/* fuzz_trace.c - any text as a trace of any format. */
#include "trace_check.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    fuzz_trace("", data, size, MST_STR("memory_gib=x"));
    return 0;
}
