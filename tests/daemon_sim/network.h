/*
 * network.h - requests on their way to the model server and back, and the faults on that way.
 *
 * Invariants: a request that arrives does so within TRANSIT_MAX_NS, also if its sender has given
 *             up or died. The bytes of one response stay in order.
 */
#ifndef MST_DAEMON_SIM_NETWORK_H
#define MST_DAEMON_SIM_NETWORK_H

#include <curl/curl.h>

#include "sim.h"

/* Less than the lease duration minus the renew deadline: see check_lease.c. */
#define TRANSIT_MAX_NS (4 * SECOND)

/* A part of a response. */
struct piece {
    struct piece *next;
    int64_t at_ns; /* when it reaches the client */
    struct mst_str bytes;
    bool last;
    CURLcode code; /* of the last */
};

/* One request and its response; in the arena. */
struct exchange {
    uint32_t instance, life; /* of the sender */
    const char *method, *path;
    struct mst_str body;
    int status; /* 0: no response yet */
    struct piece *first, *last;
    bool closed;             /* the client gets nothing further */
    bool answer_lost;        /* the server acts, and the client does not learn of it */
    int answer_fault;        /* the status that replaces the server's; 0: none */
    int64_t lag_ns;          /* nothing reaches the client before then */
    void (*wake)(void *ctx); /* there is a new piece; NULL: the client has gone */
    void *ctx;
};

/* Chooses the seed's faults. */
void network_init(void);
void network_done(void);

/* From the running instance. Copies the texts. */
struct exchange *network_send(const char *method, const char *path, struct mst_str body);
/* How long the next request waits for a connection before any of it is sent. */
int64_t network_connect_ns(void);
/* The instance reaches nothing for this long. */
void network_outage(uint32_t instance, int64_t ns);
/* Delays one open watch, or cuts it. */
void network_disturb_watch(bool cut);

/* For the server: a whole response, or a stream with status 200. Texts must be in the arena. */
void network_respond(struct exchange *x, int status, struct mst_str body);
void network_stream(struct exchange *x, struct mst_str bytes);
void network_end_stream(struct exchange *x);

bool exchange_is_for_lease(const struct exchange *x);
bool exchange_writes(const struct exchange *x);

#endif
