/*
 * conditions.h - look-up in an object's status conditions.
 */
#ifndef MST_CONDITIONS_H
#define MST_CONDITIONS_H

#include "api/types.h"

#define MST_COND_AGE "scheduling.muster/Age"
#define MST_COND_HEALTHY "scheduling.muster/Healthy"
#define MST_COND_NODE_CLOSED "scheduling.muster/NodeClosed"
#define MST_COND_PLACEHOLDERS "scheduling.muster/Placeholders"
#define MST_COND_RESERVED "scheduling.muster/Reserved"
#define MST_COND_RESTARTING "scheduling.muster/Restarting"
#define MST_COND_SUSPENDED "scheduling.muster/PreemptionSuspended"

/* NULL if there is none of this type. */
static inline const struct mst_condition *mst_condition_find(const mst_conditions *list,
                                                             const char *type)
{
    for (uint32_t i = 0; i < list->n; i++)
        if (mst_str_is(list->v[i].type, type))
            return &list->v[i];
    return NULL;
}

#endif
