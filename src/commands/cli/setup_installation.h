/*
 * setup_installation.h - lets a command without --config know which evictions the site allows.
 */
#ifndef MST_SETUP_INSTALLATION_H
#define MST_SETUP_INSTALLATION_H

#include "cli/setup.h"

/*
 * Gives every profile the `evictions`, `releaseBrokenAfter` and `plugins` of the ConfigMap
 * muster-installation. What this release cannot read is left out with a warning, since the
 * scheduler may be newer.
 */
void mst_setup_installation_apply(struct mst_setup *setup);

#endif
