/*
 * writer_helper.h - a writer whose requests go nowhere: the test sees each as text and answers it
 * when it likes. Takes the place of client/client.c when the program is linked.
 */
#ifndef MST_WRITER_HELPER_H
#define MST_WRITER_HELPER_H

#include <event2/event.h>

#include "api/proto.h"
#include "codec/proto.h"
#include "tap.h"
#include "writer/writer_internal.h"

struct mst_request_handle {
    struct mst_client *client;
    struct mst_buf text; /* "METHOD PATH", " TYPE" if one is given, " BODY" if there is one */
    struct mst_request_spec spec;
    bool unsent; /* set by a test: it waits for the rate limit */
    bool open;   /* neither answered nor cancelled */
};

struct mst_client {
    MST_VEC(struct mst_request_handle *) sent;
    uint32_t open;
    bool quiet; /* texts are not kept */
};

struct rig {
    struct event_base *loop;
    struct mst_client client;
    struct mst_writer *writer;
    struct mst_buf answers;    /* "done 1\n", "done 2 gone\n", "failed 3: why\n" */
    bool inside;               /* a call of the writer's is on the stack: no answer may come */
    int64_t now_ns;            /* the wall clock */
    struct mst_object pv, pvc; /* what `lookup` finds, if they have a name */
};

/* The texts of a message as members of an object, by the names of their fields. */
void print_members(struct mst_str message, const char *const *names, uint32_t count,
                   struct mst_buf *out);

/* A Binding in protobuf as its JSON. */
void print_binding(struct mst_str bytes, struct mst_buf *out);

void print_body(const struct mst_request_spec *spec, struct mst_buf *out);

/* Answers the i-th request ever sent. */
void rig_answer(struct rig *r, uint32_t i, const struct mst_reply *reply);

struct mst_reply rig_status(int status, const char *problem);

struct mst_reply rig_net(mst_net net);

void rig_reply(struct rig *r, uint32_t i, int status, const char *problem);

void rig_body(struct rig *r, uint32_t i, const char *body);

void rig_lose(struct rig *r, uint32_t i, mst_net net);

void rig_take_answer(void *ctx, const struct mst_event *event);

const struct mst_object *rig_lookup(void *ctx, mst_kind kind, struct mst_str ns,
                                    struct mst_str name);

int64_t rig_now(void *ctx);

/* Options left out are the test's: 1 ms before another try, three tries. */
void rig_start(struct rig *r, struct mst_writer_options o);

/* A request that nobody answered is cancelled by then. */
void rig_stop(struct rig *r, struct mst_test *t);

void rig_want(struct rig *r, struct mst_effect effect);

/* Lets timers fire until `n` requests have been sent in all. */
void rig_wait(struct rig *r, uint32_t n);

#define t_sent(t, r, i, want) t_str((t), mst_buf_span(&(r)->client.sent.v[i]->text), (want))
#define t_answers(t, r, want) t_str((t), mst_buf_span(&(r)->answers), (want))

struct mst_effect rig_bind(uint64_t id, const char *name, const char *node);

/* A PodScheduled=False of a message. */
struct mst_effect rig_message(uint64_t id, const char *name, const char *message);

struct mst_effect rig_group(uint64_t id, const char *name, const char *status);

struct mst_effect rig_nominate(uint64_t id, const char *name, const char *node);

struct mst_effect rig_evict(uint64_t id, const char *name, const char *message);

struct mst_effect rig_event(const char *name, const char *note);

/* Where the text has `part`, or "" . */
const char *rig_after(const struct rig *r, uint32_t i, const char *part);

bool rig_has(const struct rig *r, uint32_t i, const char *part);

#define t_has(t, r, i, part) t_ok((t), rig_has((r), (i), (part)))

/* The name has 16 digits that the seed decides on; they are replaced by N to compare. */
void rig_mask_name(struct rig *r, uint32_t i, const char *before);

#endif
