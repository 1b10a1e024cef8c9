/*
 * broken_nodes.c - the policy that closes a node that keeps refusing pods, or cannot start them.
 *
 * Only pods that this scheduler has bound count, because a tenant can send any pod to any node.
 * The refused pod that closes a node stores that in MST_COND_NODE_CLOSED, since muster may not
 * write to nodes.
 * Once that pod is deleted, the commands no longer show the closure, and a failover ends it.
 *
 * State   | The node is | Next
 * --------|-------------|------------------------------------------------------------------
 * SUSPECT | open        | CLOSED after enough refusals or start errors in a row
 * CLOSED  | closed      | OFFERED after a pause, which grows fourfold
 * OFFERED | open        | TRYING when a job gets the node
 * TRYING  | closed      | CLOSED or OFFERED after a failure, or else forgotten after a minute
 * MENDED  | open        | forgotten in the next step, which stores the opening
 *
 * Invariants: at most a tenth of the nodes close, or one of several.
 * Not here:   which failures close a node (node_evidence.h).
 */
#include "api/conditions.h"
#include "api/members.h"
#include "api/refusal.h"
#include "backlog/reservation.h"
#include "cluster/eligible.h"
#include "cluster/text.h"
#include "effects/effects.h"
#include "effects/job_log.h"
#include "effects/stored_text.h"
#include "maintenance/maintenance.h"
#include "maintenance/node_evidence.h"

#define PAUSE_MIN_NS (1800 * MST_NS_PER_S)
#define PAUSE_MAX_NS (24 * 3600 * MST_NS_PER_S)
#define ADMISSION_NS (60 * MST_NS_PER_S) /* A kubelet has judged a pod by then. */
#define FORGET_NS (24 * 3600 * MST_NS_PER_S)
/* Each trial costs a job a retry, often the same job, so the pauses grow fast. */
enum { PAUSE_FACTOR = 4, CLOSED_SHARE = 10, DEPARTED_MAX = 256 };

typedef enum { SUSPECT, CLOSED, OFFERED, TRYING, MENDED } node_state;

struct suspect {
    mst_sym node;
    node_state state;
    int64_t due_ns; /* The state ends then. */
    struct mst_node_refusals refusals;
    struct mst_node_start_errors starts;
    struct mst_node_failure cause; /* of the last closure */
    int64_t pause_ns;              /* of the last closure */
    bool withdrawn;                /* The node is cordoned or unready. */
    mst_sym ns; /* with `name` and `uid`, which are on the heap: the pod with the condition */
    struct mst_str name, uid;
};

typedef enum { UNREPORTED, UNSTARTED, STARTED } container_state;

struct binding {
    uint64_t uid; /* a hash; 0: no pod */
    int64_t at_ns;
    int64_t cards;
    container_state containers;
};

struct mst_broken_nodes {
    MST_VEC(struct suspect) suspects;
    MST_VEC(struct binding) bound; /* by row */
    /* The watch of failed pods may report a refusal after the pod's row has gone. */
    struct binding departed[DEPARTED_MAX];
    uint32_t departures;
    bool changed; /* The columns of the nodes are out of date. */
};

static struct suspect *find(const struct mst_engine *engine, mst_sym node)
{
    MST_EACH_ITEM (s, engine->broken_nodes->suspects)
        if (s->node == node)
            return s;
    return NULL;
}

static struct suspect *suspect_of(struct mst_engine *engine, mst_sym node)
{
    if (!find(engine, node))
        mst_vec_push(&engine->broken_nodes->suspects, (struct suspect){ .node = node });
    return find(engine, node);
}

static bool is_closed(const struct suspect *s)
{
    return s->state == CLOSED || s->state == TRYING;
}

int64_t mst_broken_node_since(const struct mst_engine *engine, mst_sym node)
{
    const struct suspect *s = engine->broken_nodes ? find(engine, node) : NULL;
    if (!s || !is_closed(s))
        return 0;
    /* Stored closures are bounded here, because their pods may be listed before the nodes. */
    uint32_t earlier = 0;
    for (const struct suspect *other = engine->broken_nodes->suspects.v; other < s; other++)
        earlier += is_closed(other);
    if (earlier && earlier >= engine->cluster.nodes.count / CLOSED_SHARE)
        return 0;
    return s->cause.at_ns / MST_NS_PER_S;
}

static void enter(struct mst_engine *engine, struct suspect *s, node_state state, int64_t due_ns)
{
    s->state = state;
    s->due_ns = due_ns;
    engine->broken_nodes->changed = true;
}

/* ---- the condition ---- */

static void forget_carrier(struct suspect *s)
{
    mst_text_free(&s->name);
    mst_text_free(&s->uid);
}

static void set_carrier(struct suspect *s, const struct mst_meta *pod)
{
    forget_carrier(s);
    s->ns = pod->namespace_;
    s->name = mst_text_copy(pod->name);
    s->uid = mst_text_copy(pod->uid);
}

static struct mst_str message_of(struct mst_engine *engine, const struct suspect *s)
{
    return mst_arena_printf(&engine->arena, MST_SAYS_CLOSED_FROM "%s" MST_SAYS_UNTIL "%s",
                            mst_message_time_text(s->cause.at_ns, &engine->arena).p,
                            mst_message_time_text(s->cause.at_ns + s->pause_ns, &engine->arena).p);
}

static void store(struct mst_engine *engine, const struct suspect *s)
{
    const char *reason = s->cause.cards ? "RefusesAccelerators" : "RefusesPods";
    const struct mst_cond cond = { .status = mst_str_of(s->state == CLOSED ? "True" : "False"),
                                   .reason = mst_str_of(s->state == CLOSED ? reason : "Opened"),
                                   .message = message_of(engine, s),
                                   .last_transition = mst_effect_time(engine) };
    mst_effect_named_condition(engine, MST_KIND_POD, s->ns, s->name, s->uid,
                               mst_effect_condition(engine, MST_COND_NODE_CLOSED, &cond));
}

static void restore(struct mst_engine *engine, const struct mst_pod *pod,
                    const struct mst_condition *stored)
{
    const int64_t from_ns = mst_message_time(stored->message, MST_SAYS_CLOSED_FROM, engine->now_ns);
    const int64_t until_ns =
        mst_message_time(stored->message, MST_SAYS_UNTIL, from_ns + PAUSE_MAX_NS);
    if (until_ns + FORGET_NS <= engine->now_ns || until_ns < from_ns)
        return;
    struct suspect *s = suspect_of(engine, pod->spec.node_name);
    if (from_ns < s->cause.at_ns)
        return;
    const uint32_t row = mst_nodes_row(&engine->cluster.nodes, s->node);
    s->withdrawn = row != MST_ROW_NONE && mst_node_is_withdrawn(&engine->cluster.nodes, row);
    s->cause =
        (struct mst_node_failure){ .node = s->node,
                                   .ns = pod->meta.namespace_,
                                   .lineage = mst_pod_lineage(engine->syms, pod),
                                   .cards = mst_str_is(stored->reason, "RefusesAccelerators"),
                                   .at_ns = from_ns };
    s->pause_ns = until_ns - from_ns;
    s->refusals.count = s->starts.count = 0; /* An older closure may have been listed first. */
    if (mst_pod_has_start_error(pod))
        s->starts = mst_node_start_errors_restore(&s->cause);
    else
        s->refusals = mst_node_refusals_restore(&s->cause, s->pause_ns > PAUSE_MIN_NS);
    set_carrier(s, &pod->meta);
    if (!mst_str_is(stored->status, "True"))
        enter(engine, s, SUSPECT, engine->now_ns);
    else if (engine->now_ns < until_ns)
        enter(engine, s, CLOSED, until_ns);
    else
        enter(engine, s, OFFERED, until_ns + FORGET_NS);
    mst_maintenance_review(engine); /* A command makes no step. */
}

/* ---- what the pods of a node show ---- */

/* Returns a zeroed binding unless this scheduler has bound the pod. Each counts once. */
static struct binding take_binding(struct mst_engine *engine, const struct mst_meta *pod)
{
    struct mst_broken_nodes *b = engine->broken_nodes;
    const uint64_t uid = mst_hash(pod->uid.p, pod->uid.n);
    const uint32_t row = mst_cluster_pod(&engine->cluster, pod->namespace_, pod->name);
    struct binding *known =
        row < b->bound.n && b->bound.v[row].uid == uid ? &b->bound.v[row] : NULL;
    for (uint32_t i = 0; i < DEPARTED_MAX && !known; i++)
        known = b->departed[i].uid == uid ? &b->departed[i] : NULL;
    if (!known)
        return (struct binding){ 0 };
    const struct binding taken = *known;
    *known = (struct binding){ 0 };
    return taken;
}

/* Returns whether the pod is another scheduler's, and may just have taken the devices. */
static bool is_rival(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    const struct mst_broken_nodes *b = engine->broken_nodes;
    const bool own = pod < b->bound.n && b->bound.v[pod].at_ns;
    return p->assigned && !own && mst_job_pod_cards(engine, pod) &&
           mst_runtime_start(&engine->cluster, pod, engine->now_ns) + ADMISSION_NS > engine->now_ns;
}

static bool containers_run(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_broken_nodes *b = engine->broken_nodes;
    if (pod >= b->bound.n || !b->bound.v[pod].uid)
        return false;
    const struct binding *binding = &b->bound.v[pod];
    const bool has_survived = engine->now_ns > binding->at_ns + ADMISSION_NS;
    return binding->containers == UNREPORTED ? has_survived : binding->containers == STARTED;
}

/* Drops the evidence that this pod of the node refutes. */
static void note_health(const struct mst_engine *engine, struct suspect *s, uint32_t pod)
{
    if (mst_pod_admitted_since(engine, pod, &s->refusals.last))
        s->refusals.count = 0;
    if (mst_pod_admitted_since(engine, pod, &s->starts.last) && containers_run(engine, pod))
        s->starts.count = 0;
}

/* A program that has ended, however soon, shows that its node starts containers. */
static void note_program_end(struct mst_engine *engine, const struct mst_pod *pod)
{
    struct suspect *s = find(engine, pod->spec.node_name);
    if (!s || !s->starts.count)
        return;
    if (!mst_pod_facts(engine->syms, pod).succeeded && !mst_pod_has_crashed(engine->syms, pod))
        return;
    const struct binding binding = take_binding(engine, &pod->meta);
    const struct mst_node_failure *last = &s->starts.last;
    if (binding.uid && binding.at_ns >= last->at_ns &&
        mst_node_failure_is_like(last, binding.cards))
        s->starts.count = 0;
}

/* ---- closing ---- */

static bool has_extended(const struct mst_nodes *nodes, uint32_t row)
{
    for (uint32_t r = MST_RES_FIXED; r < nodes->resource_count; r++)
        if (nodes->resource_extended[r] && nodes->allocatable[r][row] > 0)
            return true;
    return false;
}

/* Nodes without accelerators do not make up for those with some. */
static bool may_close(const struct mst_engine *engine, const struct suspect *s, uint32_t row)
{
    const struct mst_nodes *nodes = &engine->cluster.nodes;
    uint32_t closed = 0, alike = 0;
    for (uint32_t other = 0; other < nodes->count; other++)
        alike += has_extended(nodes, other) == has_extended(nodes, row);
    MST_EACH_ITEM (other, engine->broken_nodes->suspects)
        closed += other != s && is_closed(other);
    return closed ? closed < alike / CLOSED_SHARE : alike > 1;
}

/* Enters the state that follows the pod's failure. */
static void conclude(struct mst_engine *engine, const struct mst_pod *pod,
                     const struct mst_node_failure *failure, struct mst_node_verdict verdict)
{
    struct suspect *s = find(engine, failure->node);
    const uint32_t row = mst_nodes_row(&engine->cluster.nodes, s->node);
    if (!verdict.closes || !may_close(engine, s, row)) {
        enter(engine, s, s->state == SUSPECT ? SUSPECT : OFFERED, engine->now_ns + FORGET_NS);
        return;
    }
    const int64_t grown_ns = verdict.pause_grows ? PAUSE_FACTOR * s->pause_ns : 0;
    s->pause_ns = MST_MIN(MST_MAX(grown_ns, PAUSE_MIN_NS), PAUSE_MAX_NS);
    s->cause = *failure;
    enter(engine, s, CLOSED, failure->at_ns + s->pause_ns);
    set_carrier(s, &pod->meta);
    store(engine, s);
    const char *why = mst_pod_has_start_error(pod) ? ", because their containers do not start" : "";
    mst_effect_node_warning(engine, row, "NodeClosed",
                            mst_arena_printf(&engine->arena,
                                             "%s%s; after a repair, cordon and uncordon it",
                                             message_of(engine, s).p, why));
}

static void count_failure(struct mst_engine *engine, const struct mst_pod *pod,
                          struct binding binding)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t row = mst_nodes_row(&c->nodes, pod->spec.node_name);
    if (row == MST_ROW_NONE)
        return;
    struct suspect *s = suspect_of(engine, pod->spec.node_name);
    if (s->state == CLOSED || s->state == MENDED)
        return;
    const bool refused = mst_pod_was_refused(engine->syms, pod);
    for (uint32_t i = c->nodes.first_pod[row]; i != MST_ROW_NONE; i = c->pods.v[i].node_next) {
        if (mst_str_eq(c->pods.v[i].uid, pod->meta.uid))
            continue;
        if (refused && is_rival(engine, i))
            return;
        note_health(engine, s, i);
    }
    const struct mst_node_failure failure = { .node = s->node,
                                              .ns = pod->meta.namespace_,
                                              .lineage = mst_pod_lineage(engine->syms, pod),
                                              .cards = binding.cards,
                                              .bound_ns = binding.at_ns,
                                              .at_ns =
                                                  engine->now_ns - engine->now_ns % MST_NS_PER_S };
    struct mst_node_verdict verdict = { 0 };
    if (refused) {
        verdict = mst_node_refusals_add(engine, &s->refusals, &failure, s->state != SUSPECT);
    } else {
        if (s->refusals.count && !mst_node_failure_is_like(&s->refusals.last, binding.cards))
            return;            /* The devices stay in doubt. */
        s->refusals.count = 0; /* The kubelet has admitted the pod. */
        if (!mst_pod_has_bad_command(pod))
            verdict = mst_node_start_errors_add(&s->starts, &failure, mst_pod_has_bad_driver(pod));
    }
    conclude(engine, pod, &failure, verdict);
}

/* ---- the policy ---- */

static void pod_finished(struct mst_engine *engine, const struct mst_pod *pod)
{
    const bool refused = mst_str_is(pod->status.reason, "UnexpectedAdmissionError") &&
                         mst_pod_was_refused(engine->syms, pod);
    const bool unstarted = mst_pod_has_start_error(pod) && mst_pod_has_crashed(engine->syms, pod);
    if (!refused && !unstarted) {
        note_program_end(engine, pod);
        return;
    }
    const struct mst_condition *stored =
        mst_condition_find(&pod->status.conditions, MST_COND_NODE_CLOSED);
    if (stored && !engine->begun)
        restore(engine, pod, stored);
    const struct binding binding = take_binding(engine, &pod->meta);
    if (!binding.uid)
        return;
    /* Before a start error, the image may have taken any time to pull. */
    if (unstarted || engine->now_ns <= binding.at_ns + 2 * ADMISSION_NS)
        count_failure(engine, pod, binding);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *object,
                    bool added)
{
    struct mst_broken_nodes *b = engine->broken_nodes;
    const struct mst_pod *pod = &object->u.pod;
    if (added || row >= b->bound.n || !pod->status.container_statuses.n)
        return;
    bool unstarted = mst_pod_has_start_error(pod);
    MST_EACH_ITEM (container, pod->status.container_statuses)
        unstarted |= container->waiting_reason.n > 0;
    b->bound.v[row].containers = unstarted ? UNSTARTED : STARTED;
}

static void pod_assumed(struct mst_engine *engine, uint32_t pod)
{
    struct mst_broken_nodes *b = engine->broken_nodes;
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    if (p->placeholder)
        return;
    while (b->bound.n <= pod)
        mst_vec_push(&b->bound, (struct binding){ 0 });
    b->bound.v[pod] = (struct binding){ mst_hash(p->uid.p, p->uid.n), engine->now_ns,
                                        mst_job_pod_cards(engine, pod), UNREPORTED };
    struct suspect *s = find(engine, p->node_name);
    if (s && s->state == OFFERED && mst_node_failure_is_like(&s->cause, b->bound.v[pod].cards))
        enter(engine, s, TRYING, engine->now_ns + ADMISSION_NS);
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    struct mst_broken_nodes *b = engine->broken_nodes;
    struct suspect *s = find(engine, engine->cluster.pods.v[row].node_name);
    if (s)
        note_health(engine, s, row);
    if (row >= b->bound.n)
        return;
    const bool is_fresh = engine->now_ns <= b->bound.v[row].at_ns + ADMISSION_NS;
    if (b->bound.v[row].uid && (is_fresh || b->bound.v[row].containers == UNSTARTED))
        b->departed[b->departures++ % DEPARTED_MAX] = b->bound.v[row];
    b->bound.v[row] = (struct binding){ 0 };
}

static void mend(struct mst_engine *engine, struct suspect *s)
{
    enter(engine, s, s->state == SUSPECT ? SUSPECT : MENDED, engine->now_ns);
}

/* A node that is uncordoned, or is ready again, has presumably been repaired. */
static void node_set(struct mst_engine *engine, uint32_t row, const struct mst_node *node,
                     bool added)
{
    struct suspect *s = find(engine, engine->cluster.nodes.name[row]);
    (void)node;
    if (added && engine->broken_nodes->suspects.n > 1) /* The bound has grown. */
        engine->broken_nodes->changed = true;
    if (!s)
        return;
    const bool withdrawn = mst_node_is_withdrawn(&engine->cluster.nodes, row);
    if (s->withdrawn && !withdrawn)
        mend(engine, s);
    s->withdrawn = withdrawn;
}

static void node_removed(struct mst_engine *engine, uint32_t row)
{
    struct suspect *s = find(engine, engine->cluster.nodes.name[row]);
    if (s)
        mend(engine, s);
}

/* Ends the node's state, and returns whether the node stays on the list. */
static bool advance(struct mst_engine *engine, struct suspect *s)
{
    if (s->state == CLOSED) {
        enter(engine, s, OFFERED, engine->now_ns + FORGET_NS);
        return true;
    }
    if (s->state != SUSPECT) {
        mend(engine, s);
        store(engine, s);
    }
    forget_carrier(s);
    return false;
}

static void poll(struct mst_engine *engine)
{
    struct mst_broken_nodes *b = engine->broken_nodes;
    uint32_t kept = 0;
    MST_EACH_ITEM (s, b->suspects)
        if (engine->now_ns < s->due_ns || advance(engine, s))
            b->suspects.v[kept++] = *s;
    b->suspects.n = kept;
    if (b->changed)
        mst_maintenance_review(engine);
    b->changed = false;
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    int64_t due_ns = engine->broken_nodes->changed ? now_ns : INT64_MAX;
    MST_EACH_ITEM (s, engine->broken_nodes->suspects)
        due_ns = MST_MIN(due_ns, s->due_ns);
    return MST_MAX(due_ns, now_ns);
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.close_refusing_nodes || !engine->refusals ||
        !engine->maintenance)
        return false;
    engine->broken_nodes = mst_calloc(1, sizeof(*engine->broken_nodes));
    return true;
}

static void done(struct mst_engine *engine)
{
    MST_EACH_ITEM (s, engine->broken_nodes->suspects)
        forget_carrier(s);
    mst_vec_done(&engine->broken_nodes->suspects);
    mst_vec_done(&engine->broken_nodes->bound);
    mst_free(engine->broken_nodes);
}

const struct mst_policy mst_broken_nodes_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .pod_finished = pod_finished,
    .pod_assumed = pod_assumed,
    .node_set = node_set,
    .node_removed = node_removed,
    .poll = poll,
};
