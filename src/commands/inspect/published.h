/*
 * published.h - what only the whole cluster tells about each job, as stored in a few ConfigMaps.
 *
 * `forecast -A --publish` writes them. With them, `jobs` reads one namespace, and `explain` needs
 * no forecast for a running job. Section 10 of docs/spec/explain.md has the format.
 *
 * Invariants: an answer applies only to the very pods that it was made for. Nothing that a tenant
 *             submits can spoil the answers of another namespace.
 * Not here:   the requests (cli/published_maps.h).
 */
#ifndef MST_PUBLISHED_H
#define MST_PUBLISHED_H

#include "diagnosis/risk.h"
#include "inspect/job_list.h"

enum { MST_PUBLISHED_MAPS = 16 }; /* The chart creates so many. */

struct mst_published_job {
    struct mst_str ns, job;
    struct mst_str owner, pods; /* digests: of who the job is, and of where its pods are */
    mst_job_state state;
    bool node_fault;  /* From here on, the fields are as in struct mst_job_row. */
    uint32_t running; /* Only with `node_fault` are this field and the next set. */
    int64_t started_s;
    int64_t held_cards, asked_cards, leaving_cards;
    struct mst_prospect prospect;
    struct mst_str note;
    struct mst_risk_facts risk;
};

typedef enum {
    MST_PUBLISHED_UNASKED,
    MST_PUBLISHED_USABLE,
    MST_PUBLISHED_NEEDLESS, /* The cluster is small, or the question is about another scheduler. */
    MST_PUBLISHED_MISSING,
    MST_PUBLISHED_FORBIDDEN,
    MST_PUBLISHED_OLD,
    MST_PUBLISHED_DAMAGED,
    MST_PUBLISHED_TOO_LARGE,
    MST_PUBLISHED_OTHER_VERSION,
} mst_published_state;

/* The answers for one namespace. Zero-initialised is valid. */
struct mst_published {
    mst_published_state state;
    int64_t at_s;
    struct mst_str scheduler_ns, user_label;
    struct mst_map jobs; /* from "job/train" to a struct mst_published_job */
    struct mst_arena arena;
};

/* All that one round publishes. */
struct mst_publication {
    int64_t at_s;
    bool small; /* Then there are no jobs. */
    struct mst_str scheduler_ns, user_label;
    MST_LIST(struct mst_published_job) jobs;
};

/* Returns the number of the ConfigMap that has the namespace. */
uint32_t mst_published_map_of(struct mst_str ns);
/* Appends a merge patch for that ConfigMap. The largest namespaces are left out until it fits. */
void mst_publication_write(const struct mst_publication *all, uint32_t map, struct mst_buf *out);
/* Takes any bytes as the ConfigMap's JSON, and sets out->state. The result borrows nothing. */
void mst_published_read(struct mst_str config_map, struct mst_str ns, int64_t now_s,
                        struct mst_published *out);
/* The last step of mst_published_read, for the text of the key `answers`. */
mst_published_state mst_published_parse(struct mst_str answers, struct mst_str ns,
                                        struct mst_published *out);
void mst_published_done(struct mst_published *published);

/* ---- published_rows.c ---- */

/* After mst_job_list_forecast of all jobs. The result borrows the list. */
struct mst_publication mst_publication_of(struct mst_job_list *list);
/* Completes and sorts all rows of a namespace that was read alone. They borrow `published`. */
void mst_job_list_take_published(struct mst_job_list *list, const struct mst_published *published);
/* Returns false unless the answers tell the first eviction among these running pods of one job. */
bool mst_published_risk(const struct mst_published *published, struct mst_job_list *list,
                        mst_served_pods pods, struct mst_risk_facts *out);

#endif
