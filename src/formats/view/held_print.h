/*
 * held_print.h - held capacity and protected pods, as text and as JSON.
 */
#ifndef MST_HELD_PRINT_H
#define MST_HELD_PRINT_H

#include "explain/explain.h"
#include "explain/idle.h"
#include "manifest/scenario.h"

/* A heading and a table; nothing without holdings. */
void mst_holdings_print(const struct mst_scenario *scenario, mst_holdings held, bool colours,
                        struct mst_buf *out);
/* The member "held" of the open object, unless it is empty. */
void mst_holdings_json(mst_holdings held, struct mst_json_writer *w);

/*
 * Returns "6 reserved for job/a; 1 stranded; 1 device lost", without the unwanted cards. Both
 * arrays are by mst_idle_reason, and `details` may be NULL.
 */
struct mst_str mst_idle_text(const int64_t *milli, const struct mst_str *details, uint32_t lost,
                             struct mst_arena *arena);
/* Returns that text for each row of the nodes, with their holders and why they close. */
const struct mst_str *mst_idle_notes(const struct mst_scenario *scenario,
                                     const struct mst_nodes *nodes, const struct mst_idle *idle,
                                     mst_holdings held, struct mst_arena *arena);

/* The lines "held" and "marker" of an explanation. */
void mst_explanation_held_print(const struct mst_explanation *e, bool colours, struct mst_buf *out);
/* Its members "held" and "protected", unless they are empty. */
void mst_explanation_held_json(const struct mst_explanation *e, struct mst_json_writer *w);

/* Appends " on NODES", and its end if that is known. */
void mst_holding_print_place(const struct mst_holding *h, struct mst_buf *out);

#endif
