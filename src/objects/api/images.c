/*
 * images.c - see images.h.
 */
#include "api/images.h"

#include "base/map.h"

#define LATEST ":latest"

bool mst_image_lacks_tag(struct mst_str image)
{
    bool colon = false;
    for (size_t i = 0; i < image.n; i++) {
        if (image.p[i] == ':')
            colon = true;
        else if (image.p[i] == '/')
            colon = false;
    }
    return !colon;
}

struct mst_str mst_image_alias(struct mst_str image, struct mst_arena *arena)
{
    if (!image.n)
        return image;
    const char *tag = mst_image_lacks_tag(image) ? "" : ":redacted";
    const size_t latest_n = strlen(LATEST);
    if (image.n > latest_n && memcmp(image.p + image.n - latest_n, LATEST, latest_n) == 0) {
        image.n -= latest_n;
        tag = LATEST;
    }
    return mst_arena_printf(arena, "image-%016llx%s",
                            (unsigned long long)mst_hash(image.p, image.n), tag);
}
