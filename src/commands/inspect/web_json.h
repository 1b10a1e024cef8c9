/*
 * web_json.h - what the writers of the web view's model share.
 */
#ifndef MST_WEB_JSON_H
#define MST_WEB_JSON_H

#include "inspect/web_model.h"

/* Writes the key by which the page knows a row: "PodGroup/ns/name". */
static inline void mst_web_id_key(struct mst_json_writer *w, struct mst_str kind, struct mst_str ns,
                                  struct mst_str name)
{
    MST_AUTO(mst_buf) id = { 0 };
    mst_buf_printf(&id, "%.*s/%.*s/%.*s", MST_ARG(kind), MST_ARG(ns), MST_ARG(name));
    mst_jw_key_str(w, mst_buf_span(&id));
}

/*
 * web_pending.c: the keys "namespaces", "ungrouped", "places" and "causes", and a report's
 * explanations. Attempts the diagnosis, unless that was done.
 */
void mst_web_pending_json(const struct mst_web_model *model, struct mst_diagnosis *diagnosis,
                          struct mst_json_writer *w);

#endif
