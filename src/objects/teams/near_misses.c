/*
 * near_misses.c - see near_misses.h.
 */
#include "teams/near_misses.h"

#include "api/api.h"

static const char *const DEVICES[] = {
    "nvidia.com/gpu",
    "amd.com/gpu",
    "google.com/tpu",
    "aws.amazon.com/neuron",
    "habana.ai/gaudi",
    "deviceclass/gpu.nvidia.com",
    "deviceclass/mig.nvidia.com",
    "deviceclass/gpu.amd.com",
};

static struct mst_str lower_case(struct mst_arena *arena, struct mst_str text)
{
    char *lower = MST_NEW_N(arena, char, text.n + 1);
    for (size_t i = 0; i < text.n; i++)
        lower[i] = text.p[i] >= 'A' && text.p[i] <= 'Z' ? (char)(text.p[i] - 'A' + 'a') : text.p[i];
    return (struct mst_str){ lower, text.n };
}

uint32_t mst_typos_between(struct mst_str a, struct mst_str b, uint32_t max)
{
    MST_AUTO(mst_arena) arena = { 0 };
    return mst_edit_distance(lower_case(&arena, a), lower_case(&arena, b), max);
}

static struct mst_str before(struct mst_str text, char separator)
{
    const char *at = text.n ? memchr(text.p, separator, text.n) : NULL;
    return (struct mst_str){ text.p, at ? (size_t)(at - text.p) : text.n };
}

static struct mst_str after_domain(struct mst_str resource)
{
    const size_t skip = MST_MIN(before(resource, '/').n + 1, resource.n);
    return (struct mst_str){ resource.p + skip, resource.n - skip };
}

/* Two typos make another vendor's domain of a short one, such as arm.com of amd.com. */
static bool is_near_domain(struct mst_str given, struct mst_str known)
{
    const uint32_t max = known.n > strlen("amd.com") ? 2 : 1;
    return mst_typos_between(given, known, max) <= max || mst_str_eq(given, before(known, '.'));
}

/* Real devices have names such as vgpu, pgpu, npu and gaudi2. */
static bool is_other_device(struct mst_str given, struct mst_str known)
{
    const struct mst_str word = before(given, '.');
    if (word.n < 3 || !mst_typos_between(word, before(known, '.'), 0))
        return false;
    const char last = word.p[word.n - 1];
    return mst_is_digit(last) ||
           !mst_typos_between((struct mst_str){ word.p + word.n - 2, 2 }, MST_STR("pu"), 0);
}

const char *mst_resource_meant(struct mst_str resource)
{
    const char *meant = NULL;
    for (size_t i = 0; i < MST_COUNT(DEVICES); i++) {
        const struct mst_str known = mst_str_of(DEVICES[i]);
        if (mst_str_eq(resource, known))
            return NULL;
        if (is_near_domain(before(resource, '/'), before(known, '/')) &&
            mst_typos_between(after_domain(resource), after_domain(known), 1) <= 1 &&
            !is_other_device(after_domain(resource), after_domain(known)))
            meant = DEVICES[i];
    }
    return meant;
}
