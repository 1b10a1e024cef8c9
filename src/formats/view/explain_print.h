/*
 * explain_print.h - an explanation as text for people and as JSON for programs.
 */
#ifndef MST_EXPLAIN_PRINT_H
#define MST_EXPLAIN_PRINT_H

#include "codec/json.h"
#include "explain/explain.h"

void mst_explanation_print(const struct mst_explanation *e, bool colours, struct mst_buf *out);
void mst_explanation_json(const struct mst_explanation *e, struct mst_json_writer *w);

/*
 * The answers of every plugin for one pod, one JSON line per node and one for the pod, in the
 * format of the reference program's mode `plugins`.
 *
 * group   of the pod, absent: none. A pod without a group asks PostFilter when it fits nowhere.
 */
void mst_scores_json(struct mst_str pod, struct mst_str group, const struct mst_pod_answer *answer,
                     struct mst_buf *out);
void mst_scores_print(struct mst_str pod, const struct mst_pod_answer *answer, bool colours,
                      struct mst_buf *out);

/*
 * Who would have to go for one pod or group: one JSON line in the format of the reference program's
 * mode `preempt`, and text. The text of a gated entity says why it is held.
 */
void mst_preempt_json(const struct mst_preempt_answer *answer, struct mst_buf *out);
void mst_preempt_print(const struct mst_preempt_answer *answer, bool colours, struct mst_buf *out);
/* Says why the other possible victims were passed over. */
void mst_preempt_spared_print(const struct mst_preempt_answer *answer, bool colours,
                              struct mst_buf *out);

/* mst_explanation_print without the details about the queue, pods and nodes. */
void mst_explanation_print_brief(const struct mst_explanation *e, bool colours,
                                 struct mst_buf *out);

/* Begins a line of an explanation. `text` has at most 8 characters. */
void mst_explain_label(struct mst_buf *out, bool colours, const char *text);
/* The lines "remedy" and "or" (remedy_print.c). */
void mst_remedies_print(const struct mst_explanation *e, bool colours, struct mst_buf *out);
/* Adds the keys "cause", "shortCause" and "fixes" to the open object. */
void mst_remedies_json(const struct mst_explanation *e, struct mst_json_writer *w);

struct mst_table;
/* Initialises `table` with the groups of an explained tree (tree_print.c). */
void mst_explanation_tree_table(const struct mst_explanation *e, struct mst_table *table);
/* Adds the keys "tree" and "failingChild" to the open object, where they apply. */
void mst_explanation_tree_json(const struct mst_explanation *e, struct mst_json_writer *w);

/* "a, b, c and 5 more". */
void mst_explain_names(struct mst_buf *out, const mst_strs *names);

/* An empty list is left out, with its key. */
static inline void mst_put_optional_list(struct mst_json_writer *w, const char *key, mst_strs list)
{
    if (list.n)
        mst_jw_put_strs(w, key, list.v, list.n);
}

#endif
