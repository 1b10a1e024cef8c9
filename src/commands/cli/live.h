/*
 * live.h - a cluster as what a command reads: found by kubeconfig, listed once, shown while it
 * takes long.
 *
 * Owns:       connection, event loop, client, what was listed.
 */
#ifndef MST_LIVE_H
#define MST_LIVE_H

#include "base/log.h"
#include "cli/command.h"
#include "credentials/connection.h"
#include "inspect/scope.h"
#include "watch/snapshot.h"

/* The flags behind it, for the tables of commands. */
#define MST_LIVE_FLAGS                                                                             \
    { .name = "kubeconfig",                                                                        \
      .arg = "FILE",                                                                               \
      .file = true,                                                                                \
      .help = "kubeconfig file; default: $KUBECONFIG, ~/.kube/config, or, in a pod,\n"             \
              "its service account" },                                                             \
    {                                                                                              \
        .name = "context", .arg = "NAME",                                                          \
        .help = "the kubeconfig's context to use; default: its current-context"                    \
    }

/* For commands that show one namespace, or all of them. */
#define MST_NAMESPACE_FLAGS                                                                        \
    { .name = "namespace",                                                                         \
      .letter = 'n',                                                                               \
      .arg = "NAMESPACE",                                                                          \
      .help = "show this namespace; default: the context's, or all when only files are read" },    \
    {                                                                                              \
        .name = "all-namespaces", .letter = 'A', .help = "show all namespaces"                     \
    }

/* Zero-initialised is valid: nothing was read. */
struct mst_live {
    bool read;                                /* a cluster was */
    const struct mst_workload_kind *workload; /* set before reading to list this kind too */
    bool diagnoses;      /* likewise: Events, finished pods and all else that the diagnosis reads */
    bool shows_holds;    /* Failed pods are read, because one may carry a restart hold. */
    bool wants_history;  /* All finished pods are read. */
    bool shows_accounts; /* The ConfigMaps with the name of the scheduler's accounts are read. */
    bool watches;        /* likewise: connections that fall silent are probed and closed */
    bool publishes;      /* likewise: the Events ExpectedStart are read */
    bool may_confine;    /* likewise: the command can answer from one namespace, without nodes */
    bool confined;       /* The cluster may not be listed, so that is what was read. */
    /* If set, only these kinds of one namespace are read. If that fails, it becomes NULL. */
    bool (*needs)(const struct mst_kind_info *info);
    int64_t read_s; /* the server's time when `snapshot` was read */
    struct mst_connection connection;
    struct event_base *loop;
    struct mst_client *client;
    struct mst_snapshot *snapshot;
    struct mst_arena arena; /* what the list in flight borrows */
};

/*
 * Reads the cluster that the flags or the environment name. On failure what is wrong was printed to
 * standard error; the value must be freed all the same.
 *
 * Returns  MST_EXIT_OK, MST_EXIT_FAILED (no answer, not allowed), MST_EXIT_BAD_INPUT (kubeconfig).
 */
int mst_live_read(struct mst_live *live, const struct mst_args *args, const struct mst_log *log);
/* After mst_live_read: replaces the snapshot by a new list. `done` is called from live->loop. */
void mst_live_list(struct mst_live *live, const struct mst_args *args,
                   void (*done)(void *ctx, const struct mst_err *err), void *ctx);
/* Only the first step of mst_live_read, which then skips it: the loop and the client. */
int mst_live_connect(struct mst_live *live, const struct mst_args *args, const struct mst_log *log);
/*
 * Replaces the client if the kubeconfig has another token or certificate for the same server by
 * now. No watch may be open. Frees the snapshot.
 */
void mst_live_renew_credentials(struct mst_live *live, const struct mst_args *args);
/* Runs the loop until a callback breaks it. A terminal shows the progress meanwhile. */
void mst_live_wait(struct mst_live *live);
void mst_live_done(struct mst_live *live);

/* Whether the flags add objects to the cluster, or change its queues. */
bool mst_live_asks_what_if(const struct mst_args *args);
/* Returns whether the allocations may differ from the scheduler's. Its accounts are then read. */
bool mst_live_tries_settings(const struct mst_live *live, const struct mst_args *args);

/* By MST_NAMESPACE_FLAGS; without one of them the context's, or all when no cluster was read. */
struct mst_ns_scope mst_scope_of(const struct mst_live *live, const struct mst_args *args);
/* False after it was said that -n and -A do not go together. */
bool mst_scope_check(const struct mst_args *args);

#endif
