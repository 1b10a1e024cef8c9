/* cel_device.c - see cel_device.h. */
#include "cel_device.h"

const char *cel_outcome(struct mst_str expression, struct mst_err *err)
{
    typedef struct mst_cel_scalar values[];
    const struct mst_cel_attribute attributes[] = {
        { MST_STR("model"), MST_CEL_STRING, false, (values){ { .text = MST_STR("H100 80GB") } },
          1 },
        { MST_STR("index"), MST_CEL_INT, false, (values){ { .number = 3 } }, 1 },
        { MST_STR("mig"), MST_CEL_BOOL, false, (values){ { .number = 1 } }, 1 },
        { MST_STR("cuda"), MST_CEL_VERSION, false, (values){ { .text = MST_STR("12.4.0-rc.1") } },
          1 },
        { MST_STR("links"), MST_CEL_INT, true,
          (values){ { .number = 2 }, { .number = 0 }, { .number = 1 } }, 3 },
        { MST_STR("modes"), MST_CEL_STRING, true,
          (values){ { .text = MST_STR("a") }, { .text = MST_STR("ab") } }, 2 },
        { MST_STR("pci.io/root"), MST_CEL_STRING, false, (values){ { .text = MST_STR("pci0") } },
          1 },
    };
    struct mst_cel_capacity capacities[] = { { .name = MST_STR("memory") },
                                             { .name = MST_STR("share") } };
    mst_assert(mst_quantity_parse(MST_STR("80Gi"), &capacities[0].value, err) == MST_OK);
    mst_assert(mst_quantity_parse(MST_STR("500m"), &capacities[1].value, err) == MST_OK);
    const struct mst_cel_device device = {
        MST_STR("gpu.io"),     false,      attributes,
        MST_COUNT(attributes), capacities, MST_COUNT(capacities)
    };
    *err = (struct mst_err){ 0 };
    struct mst_cel_program *program = mst_cel_compile(expression, err);
    if (!program)
        return "error";
    struct mst_cel_result result;
    if (mst_cel_matches(program, &device, &result, err))
        (void)mst_wrap(err, "%u:%u", result.line, result.column);
    mst_cel_free(program);
    return err->rc ? "error" : result.matches ? "true" : "false";
}
