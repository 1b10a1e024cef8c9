/*
 * behaviour.h - the deliberate deviations from kube-scheduler, as named flags.
 *
 * Decision code tests a flag, never the profile (tools/tidy checks this). A new deviation is a line
 * in behaviour.def, with its reason.
 */
#ifndef MST_BEHAVIOUR_H
#define MST_BEHAVIOUR_H

struct mst_behaviour {
#define MST_BEHAVIOUR(name) bool name;
#include "framework/behaviour.def"
#undef MST_BEHAVIOUR
};

/* Every flag is off in profile upstream and on in profile muster. */
static inline struct mst_behaviour mst_behaviour_of(bool upstream)
{
    return (struct mst_behaviour){
#define MST_BEHAVIOUR(name) .name = !upstream,
#include "framework/behaviour.def"
#undef MST_BEHAVIOUR
    };
}

#endif
