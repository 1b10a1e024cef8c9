/*
 * jobs_map.h - the ConfigMap muster-jobs, which tells one namespace about its jobs and its teams.
 *
 *   data.jobs             text for people, with absolute times
 *   binaryData.json       the same facts for the commands. `kubectl describe` shows only its size.
 *
 * The JSON has `jobs` as in published.h, `queues` as in namespace_queues.h, and `accounts` as in
 * accounts_format.h. A reader ignores unknown keys; any other change needs a new version.
 *
 * Invariants: a ConfigMap names no object or user of another namespace. A tenant can edit it, so
 *             what is read from it bears only on that namespace's answers and on its next write.
 * Not here:   the requests (cli/jobs_map_store.h, cli/jobs_map_fetch.h).
 */
#ifndef MST_JOBS_MAP_H
#define MST_JOBS_MAP_H

#include "accounts/accounts.h"
#include "inspect/published.h"
#include "view/queue_print.h"

#define MST_JOBS_MAP_NAME "muster-jobs"

/* For the members that mst_jobs_map_write adds. With its metadata, the object stays below 64 kB. */
constexpr size_t MST_JOBS_MAP_BYTES_MAX = 60000;
constexpr int64_t MST_JOBS_MAP_PERIOD_MAX_S = 4 * 3600; /* between two writes */

/* What tells whether a ConfigMap must be written again. */
struct mst_jobs_map_head {
    int64_t at_s;         /* when the cluster was read */
    int64_t renew_s;      /* The first round from then on writes it, even without a change. */
    int64_t expires_s;    /* If it is still there then, nobody renews it. */
    int64_t idle_since_s; /* 0 while the namespace has jobs */
    int64_t jobs_digest;  /* of what does not drift with the forecast */
    int64_t rest_digest;  /* of the places, the teams' use and the free GPUs */
};

/* What one namespace is told. */
struct mst_jobs_map {
    struct mst_str ns, user_label;
    struct mst_jobs_map_head head;
    mst_published_jobs jobs;
    struct mst_queues_view queues;       /* see mst_namespace_queues */
    const struct mst_accounts *accounts; /* of all teams, or NULL; only its own are written */
    struct mst_str free_gpus;            /* a table, or empty */
};

/* A ConfigMap that was read. Zero-initialised is valid. */
struct mst_stored_jobs_map {
    struct mst_published answers; /* Its state is that of the whole. */
    struct mst_jobs_map_head head;
    bool has_own_text; /* The text is the one that was written with the JSON. */
    const struct mst_value *root;
};

/* ---- jobs_map.c ---- */

/* Adds `data` and `binaryData` to the open object. It leaves out jobs until they fit. */
void mst_jobs_map_write(const struct mst_jobs_map *map, struct mst_json_writer *w);
/* Takes any value as the ConfigMap. The result borrows nothing, and may be MST_PUBLISHED_OLD. */
void mst_jobs_map_read(const struct mst_value *config_map, struct mst_str ns, int64_t now_s,
                       struct mst_stored_jobs_map *out);
/* The last step of that, for the decoded JSON, which must outlive `out`. */
mst_published_state mst_jobs_map_parse(struct mst_str json, struct mst_str ns,
                                       struct mst_stored_jobs_map *out);
/* For a usable ConfigMap. Both return false if that part is absent or damaged. */
bool mst_jobs_map_queues(struct mst_stored_jobs_map *stored, struct mst_queues_view *out);
bool mst_jobs_map_accounts(const struct mst_stored_jobs_map *stored, struct mst_accounts *out);
void mst_stored_jobs_map_done(struct mst_stored_jobs_map *stored);

/* ---- jobs_map_text.c ---- */

/* Shows the first `count` jobs. map->accounts has only the namespace's teams. */
void mst_jobs_map_print(const struct mst_jobs_map *map, uint32_t count, struct mst_buf *out);

/* ---- jobs_map_site.c ---- */

/* The ConfigMaps of one round. It borrows the list. */
struct mst_jobs_site {
    struct mst_job_list *list;
    struct mst_queues_view queues;
    struct mst_str free_gpus, user_label;
    const struct mst_accounts *accounts; /* The caller may set it before the jobs are added. */
    struct mst_map maps;                 /* from a namespace to its struct mst_jobs_map */
};

/* Before the list's forecast, whose attempts change the use of teams and nodes. */
void mst_jobs_site_init(struct mst_jobs_site *site, struct mst_job_list *list);
/* Takes mst_publication_of the list. */
void mst_jobs_site_add(struct mst_jobs_site *site, const struct mst_publication *all);
/* After that. A namespace without jobs gets an entry too. */
struct mst_jobs_map *mst_jobs_site_map(struct mst_jobs_site *site, struct mst_str ns);
void mst_jobs_site_done(struct mst_jobs_site *site);

/* The most urgent comes first. */
typedef enum : uint8_t {
    MST_JOBS_MAP_DUE,     /* Its jobs have changed notably, it is damaged, or its time has come. */
    MST_JOBS_MAP_UNUSED,  /* The namespace has had no jobs for a week. */
    MST_JOBS_MAP_SLID,    /* A guessed time has moved with the clock. */
    MST_JOBS_MAP_INEXACT, /* Only totals or places have changed a little. */
    MST_JOBS_MAP_CURRENT,
} mst_jobs_map_verdict;

/* Also carries over since when the namespace has been without jobs. */
mst_jobs_map_verdict mst_jobs_map_judge(struct mst_jobs_map *map,
                                        const struct mst_stored_jobs_map *stored);

#endif
