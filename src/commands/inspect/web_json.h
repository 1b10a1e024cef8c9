/*
 * web_json.h - what the writers of the web view's model share.
 */
#ifndef MST_WEB_JSON_H
#define MST_WEB_JSON_H

#include "inspect/web_model.h"

/* Returns the key by which the page knows an object: "PodGroup/ns/name". */
static inline struct mst_str mst_web_id(struct mst_str kind, struct mst_str ns, struct mst_str name,
                                        struct mst_arena *arena)
{
    return mst_arena_printf(arena, "%.*s/%.*s/%.*s", MST_ARG(kind), MST_ARG(ns), MST_ARG(name));
}

/* Writes an amount in units of MST_CARD as `muster jobs` does. */
void mst_web_put_cards(struct mst_json_writer *w, const char *key, int64_t cards);

/* web_jobs.c: the keys "namespaces", "jobList" and "jobs". Attempts the diagnosis. */
void mst_web_jobs_json(const struct mst_web_model *model, struct mst_diagnosis *diagnosis,
                       struct mst_json_writer *w);

/*
 * web_prospects.c: gives the rows their places, causes, starts and risks, and sorts them. Then
 * attempts the diagnosis.
 */
void mst_web_add_prospects(const struct mst_web_model *model, struct mst_job_list *list);

#endif
