/*
 * images.h - the names of container images.
 */
#ifndef MST_IMAGES_H
#define MST_IMAGES_H

#include "base/mem.h"

/* Returns whether ":latest" is implied. A colon before the last slash is a registry's port. */
bool mst_image_lacks_tag(struct mst_str image);

/*
 * Returns a valid name that shows no part of the image's, which may hold a token. Two aliases are
 * equal if their images are, with and without the implied tag, so ImageLocality scores them alike.
 */
struct mst_str mst_image_alias(struct mst_str image, struct mst_arena *arena);

#endif
