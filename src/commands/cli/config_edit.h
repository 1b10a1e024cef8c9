/*
 * config_edit.h - changes a configuration that was read, for flags that stand for plugin arguments.
 */
#ifndef MST_CONFIG_EDIT_H
#define MST_CONFIG_EDIT_H

#include "cli/setup.h"
#include "codec/doc.h"

#define MST_EMPTY_CONFIG                                                                           \
    "{\"apiVersion\":\"kubescheduler.config.k8s.io/v1\",\"kind\":\"KubeSchedulerConfiguration\"}"

/* Returns NULL unless `text` is a YAML object. */
struct mst_doc *mst_config_edit_parse(struct mst_str text, struct mst_arena *arena);
/* The setup's configuration as a document. */
struct mst_doc *mst_config_edit_begin(const struct mst_setup *setup, struct mst_arena *arena);
/* The plugin's entry in the profile's pluginConfig, or NULL. */
struct mst_doc *mst_config_edit_entry(const struct mst_doc *profile, const char *plugin);
/* The plugin's arguments in the first profile, which are added if there are none. */
struct mst_doc *mst_config_edit_args(struct mst_doc *root, const char *plugin,
                                     struct mst_arena *arena);
struct mst_doc *mst_config_edit_profile_args(struct mst_doc *profile, const char *plugin,
                                             struct mst_arena *arena); /* likewise */
/*
 * Reads `root` in place of the configuration. Recordings keep its text. Returns false after errors
 * in `diags`, whose lines are not the user's, and whose warnings may have been shown before.
 */
bool mst_config_edit_commit(struct mst_setup *setup, const struct mst_doc *root,
                            struct mst_diags *diags);
/* Returns the text without skipped extenders and the others' credentials. It may be absent. */
struct mst_str mst_config_for_recording(const struct mst_setup *setup, struct mst_arena *arena);

#endif
