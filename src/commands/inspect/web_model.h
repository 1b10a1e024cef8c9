/*
 * web_model.h - the JSON that the web view shows. Its types are in web/model.js.
 *
 * It embeds the JSON of `status` and `explain`, and is itself no stable interface.
 */
#ifndef MST_WEB_MODEL_H
#define MST_WEB_MODEL_H

#include "codec/json.h"
#include "diagnosis/diagnosis.h"
#include "inspect/history.h"
#include "view/equal_pods.h"

typedef enum {
    MST_WEB_CLUSTER,    /* as stored, in a cluster or a snapshot */
    MST_WEB_FILES,      /* with pods that are not stored, after one scheduling pass */
    MST_WEB_SIMULATION, /* with the explanations of pending groups */
} mst_web_mode;

struct mst_web_model {
    mst_web_mode mode;
    struct mst_run *run;
    struct mst_diagnosis *diagnosis;      /* of the run; NULL for a simulation */
    struct mst_equal_pods equal_at_first; /* before any attempt; zero for a simulation */
    uint32_t rows_at_first;               /* of pods, at that time */
    const struct mst_history *history;    /* its last sample is the run's present state */
    uint32_t evicted_pods;                /* during a simulation */
    struct mst_str files;                 /* their names, each followed by a NUL */
    struct mst_str server;                /* absent: no cluster */
    struct mst_str notes;                 /* lines */
    int64_t now_s;                        /* what ages count to */
    /* Both have keys of mst_web_line_key, and may be NULL. */
    const struct mst_map *forecast_covers; /* The page has an earlier forecast of these jobs. */
    struct mst_map *ret_in_line;           /* gets the jobs that wait in a line */
};

/* Attempts the diagnosis, unless that was done. */
void mst_web_model_json(const struct mst_web_model *model, struct mst_buf *out);

#endif
