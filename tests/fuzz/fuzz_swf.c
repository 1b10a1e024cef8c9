/* fuzz_swf.c - any text as further rows of the Standard Workload Format. */
#include "trace_check.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    fuzz_trace("1 0 0 9 1 -1 -1 1 9 -1 1 1 1 1 1 1 -1 -1\n", data, size,
               MST_STR("gpus=processors"));
    return 0;
}
