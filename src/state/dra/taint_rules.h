/*
 * taint_rules.h - which devices a DeviceTaintRule selects.
 */
#ifndef MST_DRA_TAINT_RULES_H
#define MST_DRA_TAINT_RULES_H

#include "api/types.h"

/* Whether the rule's taint applies to the device. */
static inline bool mst_rule_selects(const struct mst_device_taint_rule *rule,
                                    struct mst_device_id id)
{
    return (rule->id.pool == MST_SYM_NONE || rule->id.pool == id.pool) &&
           (rule->id.driver == MST_SYM_NONE || rule->id.driver == id.driver) &&
           (rule->id.name == MST_SYM_NONE || rule->id.name == id.name);
}

#endif
