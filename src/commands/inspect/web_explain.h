/*
 * web_explain.h - why a row of the web view is pending, as the types Cause and Explanation of
 * web/model.js. What the cluster reports and what muster would do are separate keys.
 */
#ifndef MST_WEB_EXPLAIN_H
#define MST_WEB_EXPLAIN_H

#include "codec/json.h"
#include "inspect/job_list.h"

/* A pod or the root of a group; or, if `hold` is set, a job that none of them stands for. */
struct mst_web_subject {
    struct mst_ref entity;
    struct mst_hold *hold;
};

/* The object of a subject, as the page names it in a request. */
struct mst_web_question {
    struct mst_str kind, ns, name;
};

/* By the kind of its object. A group stands for its tree. False if there is none. */
bool mst_web_subject_find(struct mst_diagnosis *diagnosis, struct mst_str kind, struct mst_str ns,
                          struct mst_str name, struct mst_web_subject *out);
/* After mst_diagnosis_attempt. False if nothing of the job waits or is blocked. */
bool mst_web_subject_of(const struct mst_job_list *list, const struct mst_job_row *row,
                        struct mst_web_subject *out);
struct mst_web_question mst_web_question_of(const struct mst_diagnosis *diagnosis,
                                            struct mst_web_subject subject);
/* Takes an entry of a row's `pods`. Returns the group that users see, or MST_ROW_NONE. */
uint32_t mst_web_group_of(const struct mst_job_list *list, uint32_t index);
/* Writes a Cause. */
void mst_web_hold_json(const struct mst_diagnosis *diagnosis, const struct mst_hold *hold,
                       struct mst_json_writer *w);
/* With the remedies, and the text and JSON of `muster explain`. */
void mst_web_explanation_json(struct mst_diagnosis *diagnosis, struct mst_web_subject subject,
                              struct mst_json_writer *w);

#endif
