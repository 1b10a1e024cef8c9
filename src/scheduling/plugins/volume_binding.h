/*
 * volume_binding.h - what the rest of the engine reads of the plugin VolumeBinding.
 */
#ifndef MST_PLUGINS_VOLUME_BINDING_H
#define MST_PLUGINS_VOLUME_BINDING_H

#include <stdint.h>

#define MST_VOLUME_BINDING "VolumeBinding"
/* The name of a gang's claim follows. The commands read it back, as in effects/stored_text.h. */
#define MST_SAYS_VOLUME_OF "the volume of persistentvolumeclaim \""

/* Returns the argument bindTimeoutSeconds of the plugin's instance in one profile. */
int64_t mst_binding_timeout_ns(const void *instance);

#endif
