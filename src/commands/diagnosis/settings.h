/*
 * settings.h - the settings of the input that may delay a job, and the edit that removes one.
 *
 * Invariants: unlike after a remedy, the job keeps its age.
 * Not here:   which of them are tried, and which decide (deciding.c).
 */
#ifndef MST_DIAGNOSIS_SETTINGS_H
#define MST_DIAGNOSIS_SETTINGS_H

#include "diagnosis/diagnosis.h"
#include "forecast/remedied.h"

typedef enum {
    MST_SETTING_OF_PODS,
    MST_SETTING_OF_QUEUES,
    MST_SETTING_OF_ALLOCATION,
    MST_SETTING_OF_SCHEDULER
} mst_setting_of;

struct mst_setting {
    mst_setting_of of;
    const char *name;
    struct mst_str text;  /* what the setting does, as a clause */
    uint32_t field;       /* of pods or queues: an index into a private table */
    struct mst_str queue; /* whose allocation it is */
    const char *section;  /* of the scheduler's arguments: "" or "queues" */
    const char *value;    /* The argument gets this value or element; with NULL, it is removed. */
};
typedef MST_VEC(struct mst_setting) mst_settings;

/* Appends those that differ from their defaults, the likeliest causes first. O(objects). */
void mst_settings_find(struct mst_diagnosis *d, const struct mst_start *job,
                       struct mst_arena *arena, mst_settings *out);

/* Returns the edit for mst_edited_wait. It borrows the arguments. */
struct mst_input_edit mst_setting_removal(struct mst_diagnosis *d, const struct mst_start *job,
                                          const struct mst_setting *setting,
                                          struct mst_arena *arena);

#endif
