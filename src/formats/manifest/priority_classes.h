/*
 * priority_classes.h - which PriorityClasses exist at each time of a scenario.
 *
 * Not here: the refusal of a second default, which admission does (api/admit.c).
 */
#ifndef MST_PRIORITY_CLASSES_H
#define MST_PRIORITY_CLASSES_H

#include "api/api.h"
#include "base/map.h"

/* One document of a class. Times count from the start. */
struct mst_class_version {
    struct mst_class_ref class;
    int64_t from_ns, until_ns;
    uint32_t previous; /* the index of the class's version before, or UINT32_MAX */
};

/* Zero-initialised is empty. */
struct mst_priority_classes {
    MST_VEC(struct mst_class_version) versions;
    MST_VEC(uint32_t) defaults; /* the versions with globalDefault */
    struct mst_map latest;      /* name -> its last version */
};

/* Adds the documents of one class in their order. `delete_ns` may be INT64_MAX. */
void mst_priority_classes_add(struct mst_priority_classes *all,
                              const struct mst_priority_class *class, int64_t arrive_ns,
                              int64_t delete_ns);
void mst_priority_classes_done(struct mst_priority_classes *all);

/* Returns the default class of that time, or NULL. */
const struct mst_class_version *mst_priority_classes_default(const struct mst_priority_classes *all,
                                                             int64_t at_ns);
/* Returns the last version that has arrived by then, or else the first. NULL: there is none. */
const struct mst_class_version *mst_priority_classes_find(const struct mst_priority_classes *all,
                                                          struct mst_str name, int64_t at_ns);

static inline bool mst_class_version_exists(const struct mst_class_version *version, int64_t at_ns)
{
    return version->from_ns <= at_ns && at_ns < version->until_ns;
}

#endif
