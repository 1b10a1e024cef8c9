/*
 * reason_words.h - puts the reasons of nodes into plain words, for the Event WaitingToStart.
 *
 * Not here: what a list is, and the words for a lack (effects/node_reasons.h).
 */
#ifndef MST_BACKLOG_REASON_WORDS_H
#define MST_BACKLOG_REASON_WORDS_H

#include "backlog/suitability.h"
#include "effects/node_reasons.h"
#include "placement/need.h"

/* Returns false if only nodes without the pod's accelerators lack room. */
bool mst_reasons_lack_matters(const char *list, const struct mst_node_reasons *nodes);

/* Prints that nodes are reserved or held for other jobs. */
void mst_reasons_print_holds(const char *list, struct mst_buf *out);
/* Prints the other reasons, except of nodes that could never hold the pod. `need` may be NULL. */
void mst_reasons_print_exclusions(const char *list, struct mst_suitability *s, uint32_t pod,
                                  const struct mst_need *need, struct mst_buf *out);

/* Prints the cause and its reasons as a clause that ends in a semicolon. */
void mst_misfit_print(struct mst_suitability *s, struct mst_misfit misfit, struct mst_buf *out);

#endif
