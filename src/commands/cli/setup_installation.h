/*
 * setup_installation.h - lets a command without --config know the installed settings.
 */
#ifndef MST_SETUP_INSTALLATION_H
#define MST_SETUP_INSTALLATION_H

#include "cli/setup.h"

/*
 * Adds the settings of the ConfigMap muster-installation to the configuration, and notes which
 * profiles only stand for other schedulers. What this release cannot read is left out with a
 * warning, since the scheduler may be newer.
 */
void mst_setup_installation_apply(struct mst_setup *setup);
/* The chart records only how many extenders there are, because their settings can be secret. */
bool mst_setup_installation_has_extenders(const struct mst_setup *setup);

#endif
