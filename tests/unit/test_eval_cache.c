/* The verdict cache keeps to its budget. */
#include "eval_rig.h"
#include "tap.h"

static void use_all_classes(struct rig *r)
{
    for (uint32_t i = 0; i < 2 * EVAL_KINDS; i++)
        (void)mst_eval_of(&r->evals, &r->fw, r->pods[i / 2]);
}

static void test_cache_shrinks_when_classes_grow(struct mst_test *t)
{
    enum { BUDGET = 256 << 10, NODES = 4000 };
    struct rig r;
    rig_start(&r, 1, false, NULL);
    r.evals.budget = BUDGET;
    r.node_max = 1;
    set_node(&r, 0);
    for (uint32_t i = 0; i < EVAL_KINDS; i++)
        add_pod(&r, i, i);
    use_all_classes(&r);
    const uint32_t before = r.evals.cached.n;
    for (uint32_t i = 1; i < NODES; i++)
        set_node(&r, i);
    use_all_classes(&r);
    size_t sum = 0, largest = 0;
    for (uint32_t i = 0; i < r.evals.cached.n; i++) {
        sum += r.evals.cached.v[i]->bytes;
        largest = MST_MAX(largest, r.evals.cached.v[i]->bytes);
    }
    t_ok(t, r.evals.cached.n < before);
    t_ok(t, sum <= BUDGET + largest);
    rig_stop(&r);
}

MST_TEST_MAIN(T(test_cache_shrinks_when_classes_grow))
