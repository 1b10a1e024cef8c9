/*
 * web_explainer.h - answers the web view's requests for explanations, and keeps the answers.
 *
 * Owns:       the requests that wait, the answers, and the processes that compute them.
 * Invariants: the loop computes none. Each is computed once for all viewers, and a viewer has at
 *             most one in progress. Their number, time and memory are bounded.
 */
#ifndef MST_WEB_EXPLAINER_H
#define MST_WEB_EXPLAINER_H

#include "cli/web_source.h"
#include "server/https.h"

struct mst_web_explainer;

struct mst_web_asker {
    struct mst_str
        viewer;  /* names the page that asks; may be absent; lives as long as the request */
    bool renews; /* The page has an earlier answer, so other pages come first. */
};

/* Borrows the source, and runs on its loop. */
struct mst_web_explainer *mst_web_explainer_new(struct mst_web_source *source);
/* Answers the requests that wait, and ends the processes. */
void mst_web_explainer_free(struct mst_web_explainer *explainer);

/*
 * Answers the request, now or within 20 seconds. The status 202 means "ask again", and the header
 * Age counts from the start of the computation.
 */
void mst_web_explainer_ask(struct mst_web_explainer *explainer, struct mst_web_question question,
                           struct mst_web_asker asker, struct mst_https_request *request);

#endif
