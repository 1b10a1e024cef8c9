/*
 * web_explain.h - why a row of the web view is pending, as the types Cause and Explanation of
 * web/model.js. What the cluster reports and what muster would do are separate keys.
 */
#ifndef MST_WEB_EXPLAIN_H
#define MST_WEB_EXPLAIN_H

#include "codec/json.h"
#include "diagnosis/diagnosis.h"

/* A pod or the root of a group; or, if `hold` is set, a job that none of them stands for. */
struct mst_web_subject {
    struct mst_ref entity;
    struct mst_hold *hold;
};

/* By the kind of its object. A group stands for its tree. False if there is none. */
bool mst_web_subject_find(struct mst_diagnosis *diagnosis, struct mst_str kind, struct mst_str ns,
                          struct mst_str name, struct mst_web_subject *out);
/*
 * Returns whether the subject waits only for nodes or its team queue, so that a forecast decides
 * its cause. `out` is then set to a key by which later states recognise it.
 */
bool mst_web_line_key(struct mst_diagnosis *diagnosis, struct mst_web_subject subject,
                      struct mst_buf *out);
/* Adds the row's id and its Cause to the open object. At most one trial. */
void mst_web_cause_json(struct mst_diagnosis *diagnosis, struct mst_web_subject subject,
                        struct mst_json_writer *w);
/* With the remedies, and the text and JSON of `muster explain`. */
void mst_web_explanation_json(struct mst_diagnosis *diagnosis, struct mst_web_subject subject,
                              struct mst_json_writer *w);

#endif
