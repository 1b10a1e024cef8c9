/*
 * text_internal.h - what the writers of remedies share.
 *
 * Invariants: text from objects enters a command only through mst_shell_word, and a manifest only
 *             as a quoted string.
 */
#ifndef MST_REMEDY_TEXT_INTERNAL_H
#define MST_REMEDY_TEXT_INTERNAL_H

#include "remedy/remedy_internal.h"

struct mst_writing {
    struct mst_advisor *a;
    struct mst_arena *arena; /* of the result */
    const struct mst_draft *draft;
    const struct mst_edit *edit;
    struct mst_str ns;
    struct mst_buf text, command, manifest;
    MST_VEC(struct mst_str) commands;
    MST_VEC(struct mst_field) fields;
};

#define MST_WRITE(w, ...) mst_buf_printf(&(w)->text, __VA_ARGS__)

/* As a JSON string, which is YAML too. */
const char *mst_write_quoted(struct mst_writing *w, struct mst_str text);
/* Appends "a, b, c and 5 more" to the text. */
void mst_write_names(struct mst_writing *w, mst_strs list);
/* Starts a kubectl command; `ns` may be absent. */
void mst_command_begin(struct mst_writing *w, const char *verb, struct mst_str ns);
/* As TYPE/NAME, so that no name can pass for a flag. */
void mst_command_operand(struct mst_writing *w, const char *type, struct mst_str name);
/* `flags` are appended as they are. */
void mst_command_end(struct mst_writing *w, const char *flags);
/* A merge patch that sets the field at a dotted path, which is part of the program. */
void mst_command_patch(struct mst_writing *w, struct mst_str ns, struct mst_str object,
                       const char *path, const char *json);
/* Adds a field to the present change, once. */
void mst_write_field(struct mst_writing *w, struct mst_field field);
void mst_write_minimum(struct mst_writing *w, struct mst_minimum m, int64_t value);

/* fields.c: `path` within the pods of a template, as in "spec.tolerations". */
struct mst_field mst_template_field(struct mst_advisor *a, const struct mst_template *t,
                                    const char *path);
/* Moves a field of a workload to its outermost owner, which would undo any other edit. */
struct mst_field mst_outermost_field(struct mst_advisor *a, struct mst_field f);
/* Where the user asks for the group's topology key; no object if that is unknown. */
struct mst_field mst_topology_field(struct mst_advisor *a, uint32_t group, mst_sym key);
/* Where the user states a field of the group's spec; no object if the pods imply it. */
struct mst_field mst_group_field(struct mst_advisor *a, uint32_t group, const char *name);
/* The group's object if the user wrote it, else NULL; and its name for kubectl. */
const struct mst_object *mst_own_group(struct mst_advisor *a, uint32_t group,
                                       struct mst_str *ret_name);

/* stopping.c: whether Kueue admitted the pod's job. The name of its Workload may be absent. */
bool mst_kueue_manages(struct mst_advisor *a, uint32_t pod, struct mst_str *ret_workload);
/* Whether deleting the pod counts against a backoffLimit. */
bool mst_deletion_is_failure(const struct mst_advisor *a, uint32_t pod);
/* Names a disruption budget that allows fewer than the pods of w->edit; false if there is none. */
bool mst_write_exceeded_budget(struct mst_writing *w);

/* Each writes w->edit, whose plain fields are in `c` already. */
typedef void mst_change_writer(struct mst_writing *w, struct mst_change *c);
/* agreement.c */
mst_change_writer mst_write_agree;
/* text_job.c */
mst_change_writer mst_write_group_name, mst_write_create_group, mst_write_gates;
mst_change_writer mst_write_claim_name, mst_write_claim, mst_write_template;
mst_change_writer mst_write_selector, mst_write_runtime, mst_write_user, mst_write_own_queue;
mst_change_writer mst_write_tolerate, mst_write_topology, mst_write_drop, mst_write_min_count;
mst_change_writer mst_write_shrink, mst_write_edit_claim, mst_write_move_volume;
mst_change_writer mst_write_drop_field, mst_write_no_gang, mst_write_ports;
/* references.c */
mst_change_writer mst_write_object, mst_write_reference;
/* stages.c */
mst_change_writer mst_write_members, mst_write_first_stage;
/* replicas.c */
mst_change_writer mst_write_scale;
/* text_requests.c */
mst_change_writer mst_write_request, mst_write_resource_name;
/* The fields and manifest lines that lower each pod's request to that of w->edit. */
void mst_write_request_fields(struct mst_writing *w);
/* Writes the fields that give the pods host ports. Returns whether one has hostNetwork. */
bool mst_write_port_fields(struct mst_writing *w);
/* reshape.c */
mst_change_writer mst_write_split, mst_write_larger_nodes;
/* text_cluster.c */
mst_change_writer mst_write_wait, mst_write_wait_restart, mst_write_wait_jobs, mst_write_repair,
    mst_write_label;
mst_change_writer mst_write_restart, mst_write_move, mst_write_free, mst_write_priority;
mst_change_writer mst_write_nodes, mst_write_domain, mst_write_consolidate;

#endif
