/*
 * document.h - reads queues.yaml, the native list of team queues.
 */
#ifndef MST_TEAMS_DOCUMENT_H
#define MST_TEAMS_DOCUMENT_H

#include "codec/tape.h"
#include "teams/tree.h"

enum { MST_TEAM_DOCUMENT_MAX = 1 << 20 }; /* bytes, as for any ConfigMap */

/* NULL after an error. Each one is added to `diags`, with its line and field. */
struct mst_team_tree *mst_team_document_read(struct mst_syms *syms, struct mst_str text,
                                             struct mst_diags *diags);
/* The same, but the mistyped name of a device is just another resource. */
struct mst_team_tree *mst_team_document_read_leniently(struct mst_syms *syms, struct mst_str text,
                                                       struct mst_diags *diags);
/* This checks a list that is part of another document. */
void mst_team_list_check(struct mst_syms *syms, const struct mst_value *list,
                         struct mst_diags *diags);

#endif
