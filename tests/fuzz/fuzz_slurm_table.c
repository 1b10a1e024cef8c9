/* fuzz_slurm_table.c - any text as the rows of Slurm's job table. */
#include "trace_check.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    fuzz_trace("id_job;timelimit;time_submit;time_eligible;time_start;time_end;tres_alloc\n", data,
               size, MST_STR("gpus=1002"));
    return 0;
}
