/* test_cel_vectors.c - results of Kubernetes' selector compiler: stored, or from $CEL_VECTORS. */
#include <stdio.h>
#include <stdlib.h>

#include "cel_device.h"
#include "tap.h"

static void test_same_result_as_kubernetes(struct mst_test *t)
{
    const char *path = getenv("CEL_VECTORS");
    FILE *file = fopen(path ? path : "tests/golden/cel/vectors.tsv", "r");
    mst_assert(file);
    char line[MST_CEL_LENGTH_MAX];
    while (fgets(line, sizeof(line), file)) {
        char *expression = line;
        const char *want = strsep(&expression, "\t");
        expression = strsep(&expression, "\n");
        struct mst_err err;
        const char *got = cel_outcome(mst_str_of(expression), &err);
        t_check_(t, strcmp(got, want) == 0, __FILE__, __LINE__, "%s: want %s, got %s %s",
                 expression, want, got, err.text);
    }
    printf("# %u expressions, %u differ\n", t->checks, t->failures);
    (void)fclose(file);
}

MST_TEST_MAIN(T(test_same_result_as_kubernetes))
