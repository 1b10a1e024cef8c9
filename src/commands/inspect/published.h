/*
 * published.h - what only the whole cluster tells about each job, as stored in a few ConfigMaps.
 *
 * `forecast -A --publish` writes them. With them, `jobs` reads one namespace, `jobs -A` reads
 * nothing else, and `explain` needs no forecast for a running job.
 *
 * The ConfigMaps are muster-answers-0 to 15, and a hash of the namespace selects one. Their notes
 * name other teams' jobs, so only muster-reader and muster-viewer may read them, and only the
 * forecast pod patch them.
 *
 *   version   1; for any other, a reader computes the answers itself
 *   time      when the cluster was read, by the API server's clock
 *   checksum  a hash of `answers`
 *   answers   JSON with the jobs of each namespace, and absolute times. The first ConfigMap also
 *             has the tree of teams. Beyond 900 kB (about 2,500 jobs), `rows` is false and what
 *             only `jobs -A` needs is left out. Beyond about 3,000, the largest namespaces are
 *             null. With `small`, only those who may not read the cluster use them.
 *
 * Invariants: an answer completes a live row only for the very pods that it was made for. Nothing
 *             that a tenant submits can spoil the answers for another namespace. A list of all
 *             namespaces has every job of one round, or is refused.
 * Not here:   the requests (cli/published_maps.h).
 */
#ifndef MST_PUBLISHED_H
#define MST_PUBLISHED_H

#include "diagnosis/risk.h"
#include "inspect/job_list.h"

enum { MST_PUBLISHED_MAPS = 16 }; /* The chart creates so many. */

/* The rest of a row, which a reader of the job's namespace finds by itself. */
struct mst_published_row {
    struct mst_str user; /* absent: the namespace */
    bool grouped;
    int32_t priority;
    uint32_t waiting;
    int64_t waits_since_s, ends_s;
    mst_strs nodes;
    struct mst_str cause, note; /* Each is set only if the job's own field lacks it. */
    struct mst_str evicted;
    int64_t preempted_s; /* see `eviction` */
};

struct mst_published_job {
    struct mst_str ns, job;
    struct mst_str owner, pods; /* digests: of who the job is, and of where its pods are */
    mst_job_state state;
    bool node_fault;  /* From here on, the fields are as in struct mst_job_row. */
    uint32_t running; /* This field and the next are stored only with `node_fault` or `row`. */
    int64_t started_s;
    int64_t held_cards, asked_cards, leaving_cards;
    struct mst_prospect prospect;
    struct mst_str note;
    struct mst_risk_facts risk;
    struct mst_published_row row;
};

typedef MST_LIST(struct mst_published_job) mst_published_jobs;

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
    MST_PUBLISHED_INCOMPLETE, /* The ConfigMaps are of different rounds. */
} mst_published_state;

/* The answers for one namespace, or for all. Zero-initialised is valid. */
struct mst_published {
    bool sole_source; /* input: the reader may not list the cluster, however small that is */
    mst_published_state state;
    bool for_tenant; /* They are from the ConfigMap muster-jobs (jobs_map.h), ... */
    bool omits_jobs; /* ... which had no room for some. */
    int64_t at_s;
    struct mst_str scheduler_ns, user_label;
    /* From "job/train", or for all from "NS/job/train", to a struct mst_published_job. */
    struct mst_map jobs;
    mst_job_teams teams; /* only for all */
    struct mst_arena arena;
};

/* All that one round publishes. */
struct mst_publication {
    int64_t at_s;
    bool small;    /* see mst_diagnosis_is_small */
    bool has_rows; /* Each job has its `row`, and the teams are given. */
    struct mst_str scheduler_ns, user_label;
    mst_job_teams teams;
    mst_published_jobs jobs;
};

/* Returns the number of the ConfigMap that has the namespace. */
uint32_t mst_published_map_of(struct mst_str ns);
/*
 * Appends a merge patch for that ConfigMap. Until it fits, first all rows are left out, and then
 * the largest namespaces.
 */
void mst_publication_write(const struct mst_publication *all, uint32_t map, struct mst_buf *out);
/* Takes any bytes as the ConfigMap's JSON, and sets out->state. The result borrows nothing. */
void mst_published_read(struct mst_str config_map, struct mst_str ns, int64_t now_s,
                        struct mst_published *out);
/* The last step of mst_published_read, for the text of the key `answers`. */
mst_published_state mst_published_parse(struct mst_str answers, struct mst_str ns,
                                        struct mst_published *out);
/*
 * These two add all namespaces of one more ConfigMap, in any order. A state other than
 * MST_PUBLISHED_USABLE is final, so the first function then does nothing.
 */
void mst_published_add(struct mst_str config_map, int64_t now_s, struct mst_published *out);
mst_published_state mst_published_parse_all(struct mst_str answers, struct mst_published *out);
/* One job as a JSON object, and any value as the array of a namespace's jobs without rows. */
void mst_published_job_write(const struct mst_published_job *job, bool with_row,
                             struct mst_json_writer *w);
mst_published_state mst_published_parse_jobs(const struct mst_value *jobs, struct mst_str ns,
                                             struct mst_published *out);
void mst_published_done(struct mst_published *published);

/* ---- published_rows.c ---- */

/* After mst_job_list_forecast of all jobs. The result borrows the list, and has its order. */
struct mst_publication mst_publication_of(struct mst_job_list *list);
/* Restores a row, but does not add it to the list. Only a job with nodes needs `syms`. */
struct mst_job_row mst_published_job_row(const struct mst_published_job *job, struct mst_syms *syms,
                                         struct mst_job_list *list);
/* Completes and sorts all rows of a namespace that was read alone. They borrow `published`. */
void mst_job_list_take_published(struct mst_job_list *list, const struct mst_published *published);
/* Lists the sorted rows of all namespaces, without a diagnosis. They borrow `published`. */
void mst_job_list_init_published(struct mst_job_list *list, const struct mst_published *published,
                                 struct mst_syms *syms, int64_t now_s);
/* Returns false unless the answers tell the first eviction among these running pods of one job. */
bool mst_published_risk(const struct mst_published *published, struct mst_job_list *list,
                        mst_served_pods pods, struct mst_risk_facts *out);

#endif
