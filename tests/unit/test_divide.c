/*
 * test_divide.c - the division of a share, against examples and a reference that pours it slowly.
 */
#include "base/rng.h"
#include "share/divide.h"
#include "tap.h"

enum { CLAIMANTS_MAX = 8, PRIORITIES = 3 };
#define HUGE (INT64_C(1) << 60)

static void test_examples(struct mst_test *t)
{
    static const struct {
        const char *name;
        int64_t total;
        struct mst_claimant v[3]; /* guarantee, demand, weight, priority, expected share */
    } cases[] = {
        { "by weight", 64, { { 0, 64, 1, 0, 16 }, { 0, 64, 3, 0, 48 } } },
        { "an idle guarantee is lent", 32, { { 16, 40, 1, 0, 28 }, { 16, 4, 1, 0, 4 } } },
        { "guarantees shrink", 12, { { 16, 99, 9, 0, 8 }, { 8, 99, 1, 0, 4 } } },
        { "priority in a shortage", 20, { { 16, 99, 1, 5, 16 }, { 8, 99, 1, 0, 4 } } },
        { "priority first", 10, { { 2, 9, 1, 0, 3 }, { 0, 7, 1, 1, 7 } } },
        { "no weight, no surplus", 10, { { 2, 9, 0, 1, 2 }, { 0, 3, 1, 0, 3 } } },
        { "the largest remainder", 1, { { 0, 5, 1, 0, 0 }, { 0, 5, 100, 0, 1 } } },
        { "then the first", 4, { { 0, 9, 1, 0, 2 }, { 0, 9, 1, 0, 1 }, { 0, 9, 1, 0, 1 } } },
        { "no overflow",
          HUGE,
          { { HUGE, HUGE, 1, 0, HUGE / 2 }, { HUGE, 4 * HUGE, 1, 0, HUGE / 2 } } },
    };
    MST_AUTO(mst_arena) arena = { 0 };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct mst_claimant v[3];
        memcpy(v, cases[i].v, sizeof(v));
        t_case(t, cases[i].name);
        mst_divide(cases[i].total, v, 3, &arena);
        for (int k = 0; k < 3; k++)
            t_int(t, v[k].share, cases[i].v[k].share);
    }
}

/* Raises the level of one priority until somebody is satisfied, again and again. */
static double pour(double left, const struct mst_claimant *v, uint32_t n, int32_t priority,
                   double *out)
{
    for (uint32_t round = 0; round < n; round++) {
        double weight = 0, rise = 1e18;
        bool thirsty[CLAIMANTS_MAX];
        for (uint32_t i = 0; i < n; i++) {
            const double missing = (double)v[i].demand - out[i], w = (double)v[i].weight;
            thirsty[i] = v[i].priority == priority && v[i].weight && missing > 1e-9;
            weight += thirsty[i] ? w : 0;
            rise = thirsty[i] && missing / w < rise ? missing / w : rise;
        }
        if (weight < 1)
            break;
        rise = MST_MIN(rise, left / weight);
        for (uint32_t i = 0; i < n; i++)
            out[i] += thirsty[i] ? rise * (double)v[i].weight : 0;
        left -= rise * weight;
    }
    return left;
}

static void reference(int64_t total, const struct mst_claimant *v, uint32_t n, double *out)
{
    double left = (double)total;
    for (int32_t priority = PRIORITIES - 1; priority >= 0; priority--) {
        double wanted = 0;
        for (uint32_t i = 0; i < n; i++)
            if (v[i].priority == priority)
                wanted += out[i] = (double)MST_MIN(v[i].guarantee, v[i].demand);
        for (uint32_t i = 0; wanted > left && i < n; i++)
            out[i] *= v[i].priority == priority ? left / wanted : 1;
        left = MST_MAX(left - wanted, 0.0);
    }
    for (int32_t priority = PRIORITIES - 1; priority >= 0 && left > 0; priority--)
        left = pour(left, v, n, priority, out);
}

static void test_against_the_reference(struct mst_test *t)
{
    struct mst_rng rng;
    MST_AUTO(mst_arena) arena = { 0 };
    mst_rng_init(&rng, 1);
    for (int run = 0; run < 20000 && !t->failures; run++) {
        struct mst_claimant v[CLAIMANTS_MAX];
        double exact[CLAIMANTS_MAX], missing = 0;
        const uint32_t n = (uint32_t)mst_rng_below(&rng, CLAIMANTS_MAX + 1);
        const int64_t total = (int64_t)mst_rng_below(&rng, 200);
        for (uint32_t i = 0; i < n; i++) {
            v[i].guarantee = (int64_t)mst_rng_below(&rng, 30);
            v[i].demand = (int64_t)mst_rng_below(&rng, 70);
            v[i].weight = (int64_t)mst_rng_below(&rng, 5);
            v[i].priority = (int32_t)mst_rng_below(&rng, run % 2 ? PRIORITIES : 1);
        }
        mst_arena_reset(&arena);
        mst_divide(total, v, n, &arena);
        reference(total, v, n, exact);
        for (uint32_t i = 0; i < n; i++) {
            const double off = exact[i] - (double)v[i].share;
            t_ok(t, off > -0.999999 && off < 0.999999 && v[i].share <= v[i].demand);
            missing += off;
        }
        t_ok(t, missing > -1e-6 && missing < 1e-6);
    }
}

MST_TEST_MAIN(T(test_examples), T(test_against_the_reference))
