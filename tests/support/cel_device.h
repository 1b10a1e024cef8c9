/* cel_device.h - the device that CEL tests evaluate on; tools/oracle/celvectors has the same. */
#ifndef MST_CEL_DEVICE_H
#define MST_CEL_DEVICE_H

#include "cel/cel.h"

/* Compiles and evaluates: "true", "false", or "error" with the message in `err`. */
const char *cel_outcome(struct mst_str expression, struct mst_err *err);

#endif
