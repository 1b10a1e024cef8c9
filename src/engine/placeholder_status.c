/*
 * placeholder_status.c - a gang's placeholders as a condition, and back from it.
 *
 * The message reads "5 placeholders; executor on n0, n1 x3; sidecar on n1". In a tree, each name
 * begins with that of its leaf: "workers+0:follower on n0".
 */
#include "api/conditions.h"
#include "base/sort.h"
#include "cluster/tree.h"
#include "effects/effects.h"
#include "effects/failure.h"
#include "engine/adapt.h"
#include "engine/placeholders.h"

#define INTERVAL_NS (MST_PLACEHOLDERS_INTERVAL_S * MST_NS_PER_S)
enum { MESSAGE_MAX = 64 * 1024 }; /* further nodes are left out */

void mst_placeholders_changed(struct mst_engine *engine, mst_sym ns, struct mst_str root,
                              bool has_grant)
{
    struct mst_map *changed = &engine->placeholders->changed;
    if (!has_grant && !mst_map_count(changed))
        return;
    MST_AUTO(mst_buf) key = { 0 };
    mst_buf_add(&key, &ns, sizeof(ns));
    mst_buf_str(&key, root);
    if (has_grant)
        mst_map_set(changed, mst_buf_span(&key), 0);
    else
        mst_map_delete(changed, mst_buf_span(&key)); /* a standby must not pile them up */
}

void mst_placeholder_moved(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    if (p->placeholder && p->group != MST_ROW_NONE)
        mst_placeholders_changed(engine, p->ns,
                                 engine->cluster.groups.v[mst_pod_root(&engine->cluster, pod)].name,
                                 true);
}

static void pod_failing(struct mst_engine *engine, uint32_t pod, const struct mst_failure *failure,
                        struct mst_pod_report *report)
{
    (void)report;
    mst_placeholders_member_failed(engine, pod, failure->error);
    mst_placeholder_moved(engine, pod);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    (void)pod;
    (void)added;
    mst_placeholders_claim_reported(engine, row);
}

/* ---- writing ---- */

struct place {
    struct mst_str task_group, node;
};

static int by_place(const void *a, const void *b, void *ctx)
{
    const struct place *x = a, *y = b;
    (void)ctx;
    const int order = mst_str_cmp(x->task_group, y->task_group);
    return order ? order : mst_str_cmp(x->node, y->node);
}

/* Returns whether any placeholder has a node. */
static bool print_places(const struct mst_cluster *c, uint32_t group, struct mst_buf *out)
{
    MST_VEC(struct place) places = { 0 };
    const struct mst_group_row *g = &c->groups.v[group];
    for (uint32_t pod = mst_tree_first_pod(c, group); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, group, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        const mst_sym node = p->assumed ? p->node_name : p->nominated;
        if (p->placeholder && node != MST_SYM_NONE)
            mst_vec_push(&places, (struct place){ mst_placeholder_task_group(g->name, p->name),
                                                  mst_sym_str(c->syms, node) });
    }
    mst_sort(places.v, places.n, sizeof(*places.v), by_place, NULL);
    for (uint32_t i = 0, end = 0; i < places.n && out->n < MESSAGE_MAX; i = end) {
        while (end < places.n && !by_place(&places.v[i], &places.v[end], NULL))
            end++;
        if (i && mst_str_eq(places.v[i - 1].task_group, places.v[i].task_group))
            mst_buf_text(out, ", ");
        else
            mst_buf_printf(out, "; %.*s on ", MST_ARG(places.v[i].task_group));
        mst_buf_str(out, places.v[i].node);
        if (end - i > 1)
            mst_buf_printf(out, " x%u", end - i);
    }
    const bool any = places.n > 0;
    mst_vec_done(&places);
    return any;
}

static void publish(struct mst_engine *engine, mst_sym ns, struct mst_str root)
{
    struct mst_grant_view grant;
    if (!mst_adapters_grant(engine->adapters, ns, root, &grant))
        return;
    MST_AUTO(mst_buf) message = { 0 };
    const uint32_t group = mst_adapted_root_row(&engine->cluster, ns, root);
    const char *reason = grant.refusal.n ? "Refused" : "Ended";
    bool holds = false;
    if (grant.count && group != MST_ROW_NONE) {
        mst_buf_printf(&message, "%u placeholder%s", grant.count, grant.count == 1 ? "" : "s");
        holds = print_places(&engine->cluster, group, &message);
        reason = holds ? "Holding" : "Waiting";
    } else {
        mst_buf_str(&message, grant.refusal);
    }
    struct mst_condition next = { .type = MST_STR(MST_COND_PLACEHOLDERS),
                                  .status = mst_str_of(holds ? "True" : "False"),
                                  .reason = mst_str_of(reason),
                                  .message = message.n ? mst_buf_span(&message) : MST_STR(""),
                                  .last_transition = mst_effect_time(engine) };
    const struct mst_condition *last = grant.condition;
    if (last ? mst_str_eq(last->reason, next.reason) && mst_str_eq(last->message, next.message)
             : !message.n)
        return;
    if (last && mst_str_eq(last->status, next.status))
        next.last_transition = last->last_transition;
    mst_adapt_carry(engine, ns, root, &next);
}

void mst_placeholders_publish(struct mst_engine *engine)
{
    struct mst_placeholders *status = engine->placeholders;
    const struct mst_map_entry *e;
    if (!mst_map_count(&status->changed) || engine->now_ns < status->next_ns)
        return;
    for (uint32_t at = 0; mst_map_next(&status->changed, &at, &e);) {
        mst_sym ns;
        memcpy(&ns, e->key, sizeof(ns));
        publish(engine, ns, (struct mst_str){ e->key + sizeof(ns), e->key_n - sizeof(ns) });
    }
    mst_map_clear(&status->changed);
    status->next_ns = engine->now_ns + INTERVAL_NS;
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const struct mst_placeholders *status = engine->placeholders;
    return mst_map_count(&status->changed) ? MST_MAX(status->next_ns, now_ns) : INT64_MAX;
}

/* ---- reading ---- */

/* Removes the next word from `rest`. */
static struct mst_str next_word(struct mst_str *rest)
{
    size_t begin = 0, end;
    while (begin < rest->n && rest->p[begin] == ' ')
        begin++;
    for (end = begin; end < rest->n && rest->p[end] != ' ';)
        end++;
    const struct mst_str word = { rest->p + begin, end - begin };
    *rest = (struct mst_str){ rest->p + end, rest->n - end };
    return word;
}

/* Removes a final ',' or ';' from the word, and returns it; else 0. */
static char cut_separator(struct mst_str *word)
{
    if (!word->n || (word->p[word->n - 1] != ',' && word->p[word->n - 1] != ';'))
        return 0;
    return word->p[--word->n];
}

/* Reads "NAME on NODE, NODE xN;" from `rest`. */
static void restore_task_group(struct mst_engine *engine, uint32_t group, struct mst_str *rest)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_str task_group = next_word(rest);
    uint32_t index = 0;
    (void)next_word(rest);
    for (char separator = ','; separator == ',' && rest->n;) {
        struct mst_str name = next_word(rest);
        int64_t count = 1;
        separator = cut_separator(&name);
        if (!separator && rest->n) {
            struct mst_str times = next_word(rest);
            separator = cut_separator(&times);
            if (!times.n || !mst_str_int64((struct mst_str){ times.p + 1, times.n - 1 }, &count))
                return;
        }
        const mst_sym node = mst_sym_find(c->syms, name);
        for (; count > 0 && mst_nodes_row(&c->nodes, node) != MST_ROW_NONE; count--) {
            const uint32_t pod =
                mst_cluster_pod(c, c->groups.v[group].ns,
                                mst_placeholder_name(c->groups.v[group].name, task_group, index++,
                                                     &engine->arena));
            if (pod == MST_ROW_NONE || !c->pods.v[pod].placeholder)
                break;
            mst_cluster_nominate(c, pod, node);
            c->pods.v[pod].status_nominated = node;
        }
    }
}

/* Returns whether the condition, which may be NULL, lists nodes. */
static bool restore(struct mst_engine *engine, uint32_t group,
                    const struct mst_condition *condition)
{
    if (!condition || !mst_str_is(condition->reason, "Holding"))
        return false;
    struct mst_str rest = condition->message;
    (void)next_word(&rest);
    (void)next_word(&rest);
    while (rest.n)
        restore_task_group(engine, group, &rest);
    return true;
}

void mst_placeholders_take_over(struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t group = 0;
         group < c->groups.n && engine->placeholders && engine->placeholders->made; group++) {
        const struct mst_group_row *g = &c->groups.v[group];
        struct mst_grant_view grant;
        if (!g->known || !g->adapted || g->tree.parent != MST_ROW_NONE ||
            !mst_adapters_grant(engine->adapters, g->ns, g->name, &grant) || !grant.count)
            continue;
        bool holds = false;
        /* Earlier versions make a gang of each Job, whose leader has a condition of its own. */
        for (uint32_t pod = mst_tree_first_pod(c, group); pod != MST_ROW_NONE && g->composite;
             pod = mst_tree_next_pod(c, group, pod))
            holds |= restore(engine, c->pods.v[pod].group,
                             mst_adapters_pod_grant(engine->adapters, pod));
        if (restore(engine, group, grant.condition) || holds)
            mst_placeholders_claim(engine, group);
        mst_arena_reset(&engine->arena);
    }
}

void mst_placeholders_load(struct mst_engine *engine)
{
    if (engine->adapters && !engine->begun)
        mst_adapters_observe(engine->adapters);
    mst_adapt_sync(engine);
    if (!engine->begun)
        mst_placeholders_take_over(engine);
}

static bool init(struct mst_engine *engine)
{
    if (!engine->adapters)
        return false;
    engine->placeholders = mst_calloc(1, sizeof(*engine->placeholders));
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_map_done(&engine->placeholders->changed);
    mst_map_done(&engine->placeholders->await_claims);
    mst_map_done(&engine->placeholders->stranded);
    mst_map_done(&engine->placeholders->erred);
    mst_free(engine->placeholders);
}

const struct mst_policy mst_placeholders_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .node_removed = mst_placeholders_node_removed,
    .pod_set = pod_set,
    .claim_reported = mst_placeholders_claim_reported,
    .pod_failing = pod_failing,
    .pod_assumed = mst_placeholder_moved,
};
