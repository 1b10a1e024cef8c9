/*
 * accounts_server.h - the ConfigMap of the accounts as an API server keeps it, for a bookkeeper.
 */
#ifndef MST_ACCOUNTS_SERVER_H
#define MST_ACCOUNTS_SERVER_H

#include "accounts/accounts_format.h"
#include "engine/bookkeeper.h"

struct accounts_key {
    struct mst_buf name, text;
};

/* Zero-initialised, it has no ConfigMap. */
struct accounts_server {
    bool exists, undated;
    uint32_t version;
    MST_VEC(struct accounts_key) data;
    int refusals[MST_ACCOUNTS_PUBLISH + 1]; /* a status for each verb; 0: none */
    uint32_t reads, writes, failures; /* The last are those that the bookkeeper has reported. */
    struct mst_err failure;           /* the latest of them */
    struct mst_buf answer;
    struct mst_buf spending; /* as it was last published */
    uint32_t publications;
    int64_t
        ahead_s; /* The dates of accounts_server_serve are so far ahead of the leader's clock. */
};

void accounts_server_done(struct accounts_server *server);
void accounts_server_delete(struct accounts_server *server);
/* Takes a merge patch of the ConfigMap, and returns its status. */
int accounts_server_patch(struct accounts_server *server, struct mst_str patch);
/* The text is valid until the next call for this server. */
struct mst_str accounts_server_object(struct accounts_server *server);
struct mst_accounts_answer accounts_server_answer(struct accounts_server *server,
                                                  struct mst_accounts_request request);
/* Answers each request that is due until `until_ns` at its time, but not before `now_ns`. */
void accounts_server_serve(struct accounts_server *server, struct mst_bookkeeper *keeper,
                           int64_t now_ns, int64_t until_ns);
/* The ConfigMap must be valid. */
struct mst_accounts accounts_server_read(struct accounts_server *server, struct mst_syms *syms);
/* Adds up all months. */
struct mst_account_sums accounts_total(const struct mst_accounts *accounts);

#endif
