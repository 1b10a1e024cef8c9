/*
 * group_texts.c - the messages of a group that was not scheduled, and of its members.
 */
#include "context/context.h"
#include "cycle/attempt.h"
#include "effects/node_reasons.h"
#include "placement/tree.h"

#define GENERAL "pod group is unschedulable"

static struct mst_str join(struct mst_arena *arena, struct mst_str a, struct mst_str b)
{
    return mst_arena_printf(arena, "%.*s, %.*s", MST_ARG(a), MST_ARG(b));
}

static struct mst_str no_placement(const struct mst_group_try *t, struct mst_str status,
                                   struct mst_arena *arena)
{
    return mst_arena_printf(arena, "0/%u placements are available, first placement status: %.*s",
                            MST_MAX(t->domains.count, 1u), MST_ARG(status));
}

/* Returns whether some member is nominated, and all such nodes lie in the reported domain. */
static bool tried_nominated_domain(const struct mst_cluster *c, const struct mst_group_try *t)
{
    bool any = false;
    for (const struct mst_member *m = t->members; m < t->members + t->member_count; m++) {
        const mst_sym name = c->pods.v[m->pod].status_nominated;
        if (name == MST_SYM_NONE)
            continue;
        const uint32_t row = mst_nodes_row(&c->nodes, name);
        if (row == MST_ROW_NONE || !mst_node_set_has(&c->nodes, t->domains.nodes, row))
            return false;
        any = true;
    }
    return any;
}

static struct mst_str rejection_upstream(const struct mst_engine *engine,
                                         const struct mst_group_try *t, bool placements,
                                         struct mst_arena *arena)
{
    if (!t->nothing_new)
        return placements ? no_placement(t, t->text, arena) : t->text;
    if (placements && !t->child_count && tried_nominated_domain(&engine->cluster, t))
        return no_placement(
            t, MST_STR("nominated placement is feasible but no pending pod was scheduled"), arena);
    return MST_STR("no pods were schedulable");
}

/* Profile upstream. A group that was not tried has no `fw`, and only a text. */
static void texts_upstream(const struct mst_engine *engine, const struct mst_group_try *t,
                           bool placements, struct mst_arena *arena, struct mst_group_texts *out)
{
    const bool error = t->code == MST_ERROR;
    const struct mst_str own =
        error ? t->text : rejection_upstream(engine, t, placements && t->fw, arena);
    out->condition = t->post.n && !error ? join(arena, own, t->post) : own;
    out->count = own;
    out->untried = out->placed =
        mst_arena_printf(arena, "parent pod group \"%.*s\" %s",
                         MST_ARG(engine->cluster.groups.v[t->group].name),
                         error ? "encountered an error" : "is unschedulable");
    if (!error && t->domains.key != MST_SYM_NONE && !t->domains.count)
        out->untried = own; /* Only the lack of any domain is passed on to the members. */
}

/* Prints how many pods or groups fit, and in which domain. */
static void print_count(const struct mst_cluster *c, const struct mst_group_try *t,
                        struct mst_arena *arena, struct mst_buf *out)
{
    const struct mst_domain_result *d = &t->domains;
    mst_buf_str(out, mst_failure_text(c, t, arena));
    if (d->key == MST_SYM_NONE || t->refused_early)
        return;
    const char *key = mst_sym_str(c->syms, d->key).p;
    if (!d->count)
        mst_buf_printf(out, ": none of its nodes has the label %s", key);
    if (!d->nodes)
        return;
    const char *value = mst_sym_str(c->syms, d->nodes->domain->value).p;
    if (d->pinned)
        mst_buf_printf(out, " in %s=%s, where its other pods run", key, value);
    else if (t->placed)
        mst_buf_printf(out, " in one %s (%s comes closest)", key, value);
    else
        mst_buf_printf(out, " in one %s", key);
}

/* Prints the count of the deepest group on the path of failures, if any. Returns that group. */
static const struct mst_group_try *print_failed_child(const struct mst_cluster *c,
                                                      const struct mst_group_try *root,
                                                      struct mst_arena *arena, struct mst_buf *out)
{
    const struct mst_group_try *t = root;
    while (!c->groups.v[t->group].split && mst_failed_child(t)) {
        mst_buf_text(out, t == root ? "; child " : "/");
        t = mst_failed_child(t);
        mst_buf_str(out, c->groups.v[t->group].name);
    }
    if (t != root) {
        mst_buf_text(out, ": ");
        print_count(c, t, arena, out);
    }
    return t;
}

/* Profile muster. A member's message lacks what is short, because a refusal is appended to it. */
static void texts_muster(const struct mst_cluster *c, const struct mst_group_try *t,
                         struct mst_arena *arena, struct mst_group_texts *out)
{
    MST_AUTO(mst_buf) count = {};
    MST_AUTO(mst_buf) shortage = {};
    if (t->nothing_new)
        mst_buf_text(&count, "no further pod fits");
    else
        print_count(c, t, arena, &count);
    const struct mst_member *rejected = mst_first_rejected(print_failed_child(c, t, arena, &count));
    if (rejected)
        mst_refusal_print_shortage(c, rejected->pick.message, &shortage);
    out->count = mst_arena_str(arena, mst_buf_span(&count));
    out->untried = join(arena, MST_STR(GENERAL), out->count);
    out->placed = t->post.n ? join(arena, out->untried, t->post) : out->untried;
    out->condition =
        mst_arena_printf(arena, "%.*s%s%.*s%s%.*s", MST_ARG(count), shortage.n ? ": " : "",
                         MST_ARG(shortage), t->post.n ? "; " : "", MST_ARG(t->post));
    /* Not in the pods' messages: its figures change often, and each change is a patch per pod. */
    if (t->search.searched && !t->evicting)
        out->condition =
            mst_arena_printf(arena, "%.*s; %.*s", MST_ARG(out->condition), MST_ARG(t->search.text));
}

void mst_group_texts_of(const struct mst_engine *engine, const struct mst_group_try *t,
                        struct mst_arena *arena, struct mst_group_texts *out)
{
    bool placements = engine->config->gates.on[MST_GATE_TopologyAwareWorkloadScheduling] &&
                      (t->domains.key == MST_SYM_NONE || t->domains.count);
    if (!engine->config->behaviour.own_group_messages && t->code != MST_SUCCESS)
        texts_upstream(engine, t, placements, arena, out);
    else if (t->awaits_volume || t->code == MST_SUCCESS || t->code == MST_ERROR)
        *out = (struct mst_group_texts){ t->text, t->text, t->text, t->text };
    else
        texts_muster(&engine->cluster, t, arena, out);
}
