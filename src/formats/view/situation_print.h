/*
 * situation_print.h - the facts, the blocking layer and the forecast of an explanation.
 */
#ifndef MST_SITUATION_PRINT_H
#define MST_SITUATION_PRINT_H

#include "codec/json.h"
#include "explain/explain.h"

/* The lines below the cause, with the remedies. */
void mst_situation_print(const struct mst_explanation *e, bool colours, struct mst_buf *out);
/* Adds "layer", "facts", "advice" and "forecast" to the open object, where they apply. */
void mst_situation_json(const struct mst_situation *s, struct mst_json_writer *w);
/* Writes the key "risk", unless nothing is known. */
void mst_risk_json(const struct mst_risk *risk, struct mst_json_writer *w);

#endif
