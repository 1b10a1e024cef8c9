/*
 * broken_nodes.c - the policy that closes a node that keeps refusing pods, or cannot start them.
 *
 * Only pods that this scheduler has bound count, because a tenant can send any pod to any node.
 * The refused pod that closes a node stores that in MST_COND_NODE_CLOSED, since muster may not
 * write to nodes.
 *
 * State   | The node is | Next
 * --------|-------------|------------------------------------------------------------------
 * SUSPECT | open        | CLOSED after three refusals, or three start errors, in a row
 * CLOSED  | closed      | OFFERED after a pause, which grows fourfold
 * OFFERED | open        | TRYING when a job gets the node
 * TRYING  | closed      | CLOSED after one more, or else forgotten after a minute
 * MENDED  | open        | forgotten in the next step, which stores the opening
 *
 * Invariants: at most a tenth of the nodes close, or one of several. A single job that runs nowhere
 *             else closes a node only once, and pauses grow only if the pods seem sound.
 *             The start errors of a single namespace close no SUSPECT node.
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

#define PAUSE_MIN_NS (1800 * MST_NS_PER_S)
#define PAUSE_MAX_NS (24 * 3600 * MST_NS_PER_S)
#define ADMISSION_NS (60 * MST_NS_PER_S) /* A kubelet has judged a pod by then. */
#define FORGET_NS (24 * 3600 * MST_NS_PER_S)
/* Each trial costs a job a retry, often the same job, so the pauses grow fast. */
enum { REFUSALS_MIN = 3, PAUSE_FACTOR = 4, CLOSED_SHARE = 10, DEPARTED_MAX = 256 };

typedef enum { SUSPECT, CLOSED, OFFERED, TRYING, MENDED } node_state;

/* A node's start errors since it last started a container. */
struct start_errors {
    uint32_t count;
    mst_sym last_ns;
    bool widespread; /* Two namespaces were hit. In just one, a mistyped command looks the same. */
};

struct suspect {
    mst_sym node;
    node_state state;
    int64_t refused_ns, pause_ns; /* the last refusal or start error, and the last pause */
    int64_t due_ns;               /* The state ends then. */
    uint32_t refusals;
    uint64_t lineage; /* of the first refused pod */
    bool confirmed;   /* The refusals are not just those of one job that no kubelet admits. */
    bool at_fault;    /* Another namespace was refused too, or pods of that size run elsewhere. */
    mst_sym first_ns;
    struct start_errors starts;
    bool of_cards;  /* Only a pod with accelerators can show that the node works. */
    bool withdrawn; /* The node is cordoned or unready. */
    mst_sym ns;     /* with `name` and `uid`, which are on the heap: the pod with the condition */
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
    return s->refused_ns / MST_NS_PER_S;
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
                            mst_message_time_text(s->refused_ns, &engine->arena).p,
                            mst_message_time_text(s->refused_ns + s->pause_ns, &engine->arena).p);
}

static void store(struct mst_engine *engine, const struct suspect *s)
{
    const char *reason = s->of_cards ? "RefusesAccelerators" : "RefusesPods";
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
    if (from_ns < s->refused_ns)
        return;
    const uint32_t row = mst_nodes_row(&engine->cluster.nodes, s->node);
    s->withdrawn = row != MST_ROW_NONE && mst_node_is_withdrawn(&engine->cluster.nodes, row);
    s->refused_ns = from_ns;
    s->pause_ns = until_ns - from_ns;
    s->of_cards = mst_str_is(stored->reason, "RefusesAccelerators");
    s->refusals = REFUSALS_MIN;
    s->lineage = mst_pod_lineage(engine->syms, pod);
    s->first_ns = pod->meta.namespace_;
    s->confirmed = s->at_fault = s->pause_ns > PAUSE_MIN_NS;
    s->starts = (struct start_errors){ 0 };
    if (mst_pod_has_start_error(pod))
        s->starts = (struct start_errors){ REFUSALS_MIN, pod->meta.namespace_, true };
    set_carrier(s, &pod->meta);
    if (!mst_str_is(stored->status, "True"))
        enter(engine, s, SUSPECT, engine->now_ns);
    else if (engine->now_ns < until_ns)
        enter(engine, s, CLOSED, until_ns);
    else
        enter(engine, s, OFFERED, until_ns + FORGET_NS);
    mst_maintenance_review(engine); /* A command makes no step. */
}

/* ---- refusals ---- */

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

/* A refused pod gets a start time too, but ends in the same moment. */
static bool was_admitted(const struct mst_engine *engine, const struct mst_pod_row *p)
{
    return p->assigned && p->start_time.set && p->start_time.unix_s < engine->now_ns / MST_NS_PER_S;
}

/* Returns whether the kubelet has admitted a like pod since the last refusal. */
static bool shows_health(const struct mst_engine *engine, const struct suspect *s, uint32_t pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    return was_admitted(engine, p) && p->start_time.unix_s >= s->refused_ns / MST_NS_PER_S &&
           (!s->of_cards || mst_job_pod_cards(engine, pod));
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

/* Looks on other nodes for running pods that are as large as the refused one. */
static void compare_with_others(const struct mst_engine *engine, struct suspect *s, int64_t cards)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t pod = 0; pod < c->pods.n && !(s->confirmed && s->at_fault); pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || !was_admitted(engine, p) || p->node_name == s->node ||
            mst_job_pod_cards(engine, pod) != cards)
            continue;
        s->confirmed |= p->lineage == s->lineage;
        s->at_fault |= p->lineage == s->lineage || cards;
    }
}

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

static void close_node(struct mst_engine *engine, struct suspect *s, const struct mst_meta *pod)
{
    const int64_t grown_ns = s->at_fault ? PAUSE_FACTOR * s->pause_ns : 0;
    s->pause_ns = MST_MIN(MST_MAX(grown_ns, PAUSE_MIN_NS), PAUSE_MAX_NS);
    enter(engine, s, CLOSED, s->refused_ns + s->pause_ns);
    set_carrier(s, pod);
    store(engine, s);
    mst_effect_node_warning(
        engine, mst_nodes_row(&engine->cluster.nodes, s->node), "NodeClosed",
        mst_arena_printf(&engine->arena, "%s%s; after a repair, cordon and uncordon it",
                         message_of(engine, s).p,
                         s->starts.count ? ", because their containers do not start" : ""));
}

/* Enters the state that follows the pod's failure. */
static void conclude(struct mst_engine *engine, struct suspect *s, const struct mst_meta *pod,
                     bool closes)
{
    if (closes && may_close(engine, s, mst_nodes_row(&engine->cluster.nodes, s->node)))
        close_node(engine, s, pod);
    else
        enter(engine, s, s->state == SUSPECT ? SUSPECT : OFFERED, engine->now_ns + FORGET_NS);
}

static void count_refusal(struct mst_engine *engine, const struct mst_pod *pod,
                          struct binding binding)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t row = mst_nodes_row(&c->nodes, pod->spec.node_name);
    if (row == MST_ROW_NONE)
        return;
    struct suspect *s = suspect_of(engine, pod->spec.node_name);
    if (s->state == CLOSED || s->state == MENDED)
        return;
    for (uint32_t i = c->nodes.first_pod[row]; i != MST_ROW_NONE; i = c->pods.v[i].node_next) {
        if (mst_str_eq(c->pods.v[i].uid, pod->meta.uid))
            continue;
        if (is_rival(engine, i))
            return;
        if (shows_health(engine, s, i))
            s->refusals = 0;
    }
    const uint64_t lineage = mst_pod_lineage(engine->syms, pod);
    if (!s->refusals) {
        s->lineage = lineage;
        s->first_ns = pod->meta.namespace_;
        s->confirmed = s->at_fault = false;
    }
    s->starts = (struct start_errors){ 0 };
    s->of_cards = binding.cards > 0;
    s->confirmed |= lineage != s->lineage;
    s->at_fault |= pod->meta.namespace_ != s->first_ns;
    compare_with_others(engine, s, binding.cards);
    /* Bad pods that were bound together count once. Their replacements try other nodes. */
    s->refusals += !s->refusals || s->confirmed || binding.at_ns >= s->refused_ns + MST_NS_PER_S;
    s->refused_ns = engine->now_ns - engine->now_ns % MST_NS_PER_S;
    const bool closes = s->state == SUSPECT ? s->refusals >= REFUSALS_MIN : s->confirmed;
    conclude(engine, s, &pod->meta, closes);
}

/* ---- start errors ---- */

/* Returns whether a like pod has come since the last start error, and its containers run. */
static bool shows_start(const struct mst_engine *engine, const struct suspect *s, uint32_t pod)
{
    const struct mst_broken_nodes *b = engine->broken_nodes;
    if (pod >= b->bound.n || !b->bound.v[pod].uid)
        return false;
    const struct binding *binding = &b->bound.v[pod];
    const bool has_survived = engine->now_ns > binding->at_ns + ADMISSION_NS;
    const bool runs =
        binding->containers == UNREPORTED ? has_survived : binding->containers == STARTED;
    return runs && shows_health(engine, s, pod);
}

static void count_start_error(struct mst_engine *engine, const struct mst_pod *pod,
                              struct binding binding)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t row = mst_nodes_row(&c->nodes, pod->spec.node_name);
    if (row == MST_ROW_NONE)
        return;
    struct suspect *s = suspect_of(engine, pod->spec.node_name);
    if (s->state == CLOSED || s->state == MENDED)
        return;
    for (uint32_t i = c->nodes.first_pod[row]; i != MST_ROW_NONE; i = c->pods.v[i].node_next)
        if (!mst_str_eq(c->pods.v[i].uid, pod->meta.uid) && shows_start(engine, s, i))
            s->starts = (struct start_errors){ 0 };
    if (s->refusals && s->of_cards && !binding.cards) /* The devices stay in doubt. */
        return;
    s->refusals = 0; /* The kubelet has admitted the pod. */
    s->at_fault = s->starts.count && pod->meta.namespace_ != s->starts.last_ns;
    s->starts.widespread |= s->at_fault;
    s->starts.last_ns = pod->meta.namespace_;
    s->starts.count++;
    s->of_cards = binding.cards > 0;
    s->refused_ns = engine->now_ns - engine->now_ns % MST_NS_PER_S;
    conclude(engine, s, &pod->meta, s->starts.widespread && s->starts.count >= REFUSALS_MIN);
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
    if (binding.uid && binding.at_ns >= s->refused_ns && (binding.cards || !s->of_cards))
        s->starts = (struct start_errors){ 0 };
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
    if (unstarted) /* The image may have taken any time to pull. */
        count_start_error(engine, pod, binding);
    else if (engine->now_ns <= binding.at_ns + 2 * ADMISSION_NS)
        count_refusal(engine, pod, binding);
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
    if (s && s->state == OFFERED && (b->bound.v[pod].cards || !s->of_cards))
        enter(engine, s, TRYING, engine->now_ns + ADMISSION_NS);
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    struct mst_broken_nodes *b = engine->broken_nodes;
    struct suspect *s = find(engine, engine->cluster.pods.v[row].node_name);
    if (s && shows_health(engine, s, row))
        s->refusals = 0;
    if (s && shows_start(engine, s, row))
        s->starts = (struct start_errors){ 0 };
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
