/*
 * provision_internal.h - the state that provision*.c share.
 */
#ifndef MST_PROVISION_INTERNAL_H
#define MST_PROVISION_INTERNAL_H

#include "context/context.h"
#include "provision/pod_sets.h"
#include "provision/provision.h"

#define MST_ANN_REQUEST_GANG                                                                       \
    "scheduling.muster/gang" /* the root of an adapted gang, which is not the owner */
#define MST_ANN_REQUEST_SCHEDULER "scheduling.muster/scheduler-name"
#define MST_ANN_REQUEST_HASH "scheduling.muster/pod-sets-hash"

/* The requests of one gang. Texts are on the heap. */
struct mst_provision {
    mst_sym ns;
    bool composite;
    struct mst_str root_name, root_id;
    uint32_t number;         /* of the latest try, from 1 */
    uint32_t template_count; /* 0: the try has no objects */
    struct mst_old_try {
        uint32_t number, template_count;
    } superseded; /* its deletion was lost with the previous leader; zero: none */
    struct mst_str hash;
    struct mst_str body;    /* of the request, while its templates are being created */
    struct mst_str failure; /* seen and not yet acted on */
    struct mst_str delay;   /* the message of Provisioned=False, likewise */
    uint64_t first_effect, last_effect;
    uint32_t unanswered;
    bool active;  /* the latest try has not failed */
    bool refused; /* no request can be made: members are Unschedulable */
    bool provisioned, announced, delay_reported;
    int64_t created_ns, timeout_ns; /* of the latest try */
    int64_t due_ns, retry_ns;

    bool not_found; /* The autoscaler has answered CapacityIsNotFound to this try. */
    bool declined;  /* That was its last word, so members stay hidden between tries too. */
    bool falls_back, spans_groups; /* Either lets ordinary scale-up follow that answer. */
    bool more_turns;               /* Other domains remain to be tried (steering.c). */
    uint32_t turn;
    uint32_t replaced;      /* So many tries have ended without lengthening the pause. */
    struct mst_map keepers; /* These pod rows are Unschedulable only to keep their free nodes. */
};

struct mst_provisioner {
    struct mst_map requests; /* mst_request_id_of the root -> struct mst_provision * */
    struct mst_map creating; /* effect ids */
    mst_pod_shapes shapes;
    struct mst_str owner_versions[2]; /* apiVersion as served, by `composite` */
    int64_t due_ns;
};

/* ---- steering.c ---- */

/* Sets `sets->excluded`, `r->more_turns` and `r->spans_groups` for a try in turn `r->turn`. */
void mst_provision_steer(struct mst_engine *engine, struct mst_provision *r,
                         struct mst_pod_sets *sets, const struct mst_framework *fw);

/* ---- provision_objects.c ---- */

struct mst_str mst_provision_name(struct mst_engine *engine, const struct mst_provision *r);
struct mst_str mst_provision_hash(struct mst_engine *engine, const struct mst_pod_sets *sets);
/* Begins a try by creating its templates. */
void mst_provision_create(struct mst_engine *engine, struct mst_provision *r,
                          const struct mst_pod_sets *sets, const struct mst_framework *fw);
/* Once the templates exist. */
void mst_provision_create_request(struct mst_engine *engine, struct mst_provision *r);
/* Ends the try, and deletes the objects that it has. */
void mst_provision_delete(struct mst_engine *engine, struct mst_provision *r);

#endif
