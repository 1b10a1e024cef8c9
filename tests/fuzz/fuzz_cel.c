/* fuzz_cel.c - any text as a device selector: a bool, or an error with a message. */
#include "cel_device.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct mst_err err;
    const char *outcome = cel_outcome((struct mst_str){ (const char *)data, size }, &err);
    mst_assert((strcmp(outcome, "error") == 0) == (err.text[0] != 0));
    return 0;
}
