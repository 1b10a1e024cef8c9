/*
 * queue_pins.c - see queue_pins.h.
 */
#include "share/queue_pins.h"

#include "cluster/job_queue.h"
#include "cluster/tree.h"
#include "config/queue_args.h"
#include "effects/effects.h"

enum { DUE = 1, RECORDED = 2 };

struct pin {
    uint8_t flags;
    mst_sym node; /* Its last binding was for this node; MST_SYM_NONE: it is not awaited. */
};

struct mst_queue_pins {
    MST_VEC(struct pin) pods; /* by row */
    MST_VEC(uint32_t) due;    /* compared at the next poll, when the adapters have caught up */
    struct {
        uint32_t cycle, root;
        mst_sym name;
    } attempt; /* the members of a gang start under one name */
};

static struct pin *pin_of(struct mst_queue_pins *pins, uint32_t pod)
{
    while (pins->pods.n <= pod)
        mst_vec_push(&pins->pods, (struct pin){ 0, MST_SYM_NONE });
    return &pins->pods.v[pod];
}

void mst_queue_pins_review(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    uint8_t *flags = &pin_of(engine->queue_pins, pod)->flags;
    if (!engine->begun || !p->assigned || !p->known_profile || *flags)
        return;
    *flags = DUE;
    mst_vec_push(&engine->queue_pins->due, pod);
}

static void pod_assumed(struct mst_engine *engine, uint32_t pod)
{
    struct mst_queue_pins *pins = engine->queue_pins;
    struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    const uint32_t root = mst_pod_root(&engine->cluster, pod);
    p->started_in = MST_SYM_NONE; /* a binding may have failed */
    if (root == MST_ROW_NONE || root != pins->attempt.root || engine->cycle != pins->attempt.cycle)
        pins->attempt.name = mst_job_queue_request(&engine->cluster, pod).named;
    pins->attempt.root = root;
    pins->attempt.cycle = engine->cycle;
    p->started_in = pins->attempt.name;
    pin_of(pins, pod)->node = p->node_name;
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[row];
    const struct mst_condition *recorded =
        mst_condition_find(&pod->u.pod.status.conditions, MST_COND_QUEUE);
    struct pin *pin = pin_of(engine->queue_pins, row);
    if (added)
        *pin = (struct pin){ 0, MST_SYM_NONE };
    if (p->assigned && pin->node != MST_SYM_NONE) {
        if (p->node_name != pin->node) /* That attempt did not start it. */
            p->started_in = MST_SYM_NONE;
        pin->node = MST_SYM_NONE;
    }
    if (recorded && p->assigned && p->started_in == MST_SYM_NONE) {
        p->started_in =
            recorded->message.n ? mst_sym_of(engine->syms, recorded->message) : MST_SYM_EMPTY;
        pin->flags = RECORDED;
    }
    mst_queue_pins_review(engine, row);
}

static void members_due(struct mst_engine *engine, uint32_t group)
{
    const struct mst_cluster *c = &engine->cluster;
    MST_EACH_TREE_POD (pod, c, group)
        mst_queue_pins_review(engine, pod);
}

static void group_set(struct mst_engine *engine, uint32_t row, const struct mst_object *group,
                      bool added)
{
    (void)group, (void)added;
    members_due(engine, row);
}

static void compare(struct mst_engine *engine, uint32_t pod)
{
    mst_focus_on(engine, mst_pod_ref(pod));
    struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    uint8_t *flags = &pin_of(engine->queue_pins, pod)->flags;
    *flags &= RECORDED;
    if (!p->live || !p->assigned || !p->known_profile || *flags)
        return;
    const mst_sym shown = mst_pod_queue_shown(&engine->cluster, pod);
    if (p->started_in == MST_SYM_NONE)
        p->started_in = shown;
    if (p->started_in == shown || p->deleting)
        return;
    *flags = RECORDED;
    const struct mst_cond cond = { .status = MST_STR("True"),
                                   .reason = MST_STR("StartedIn"),
                                   .message = mst_sym_str(engine->syms, p->started_in),
                                   .last_transition = mst_effect_time(engine) };
    mst_effect_pod_condition(engine, pod, MST_COND_QUEUE, &cond);
}

static void take_over(struct mst_engine *engine)
{
    for (uint32_t pod = 0; pod < engine->cluster.pods.n; pod++)
        compare(engine, pod);
}

static void poll(struct mst_engine *engine)
{
    struct mst_queue_pins *pins = engine->queue_pins;
    for (uint32_t i = 0; i < pins->due.n; i++)
        compare(engine, pins->due.v[i]);
    pins->due.n = 0;
}

static bool init(struct mst_engine *engine)
{
    if (mst_config_queues(engine->config).source == MST_TEAMS_OFF)
        return false;
    engine->queue_pins = mst_calloc(1, sizeof(*engine->queue_pins));
    engine->queue_pins->attempt.root = MST_ROW_NONE;
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_vec_done(&engine->queue_pins->pods);
    mst_vec_done(&engine->queue_pins->due);
    mst_free(engine->queue_pins);
}

const struct mst_policy mst_queue_pins_policy = {
    .init = init,
    .done = done,
    .pod_set = pod_set,
    .pod_assumed = pod_assumed,
    .group_set = group_set,
    .group_removed = members_due,
    .take_over = take_over,
    .poll = poll,
};
