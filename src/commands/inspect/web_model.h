/*
 * web_model.h - the JSON that the web view shows. Its types are in web/model.js.
 *
 * It embeds the JSON of `jobs`, `status` and `explain`, and is itself no stable interface.
 */
#ifndef MST_WEB_MODEL_H
#define MST_WEB_MODEL_H

#include "codec/json.h"
#include "diagnosis/diagnosis.h"
#include "inspect/history.h"
#include "inspect/job_list.h"

typedef enum {
    MST_WEB_CLUSTER,    /* as stored, in a cluster or a snapshot */
    MST_WEB_FILES,      /* with pods that are not stored, after one scheduling pass */
    MST_WEB_SIMULATION, /* with the explanations of pending groups */
} mst_web_mode;

struct mst_web_model {
    mst_web_mode mode;
    struct mst_run *run;
    struct mst_diagnosis *diagnosis;   /* of the run; NULL for a simulation */
    const struct mst_history *history; /* its last sample is the run's present state */
    struct mst_str files;              /* their names, each followed by a NUL */
    struct mst_str server;             /* absent: no cluster */
    struct mst_str notes;              /* lines */
    struct mst_str accounts;           /* The page fetches them whenever their hash changes. */
    int64_t now_s;                     /* what ages count to */
    /* If set, the model has no forecast, and takes that of these jobs. They are only read. */
    const struct mst_job_list *earlier;
    /* Each may be NULL. The caller frees the list before the diagnosis. */
    struct mst_job_list *ret_jobs;
    struct mst_map *ret_carried; /* gets the mst_web_id of what waits as in `earlier` */
    struct mst_map *ret_stamps; /* from the mst_web_id of each row's subject to a hash of the row */
};

/* Attempts the diagnosis, unless that was done. */
void mst_web_model_json(const struct mst_web_model *model, struct mst_buf *out);

#endif
