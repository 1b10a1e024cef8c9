/*
 * tree_outcome.c - the result and the messages of each group after the attempt of a tree.
 *
 * A group that failed keeps its own result. One that succeeded or was never reached takes that of
 * its nearest failed ancestor. An error of the root overrules everything, and so does its wait for
 * a volume. The children of a split gang that has failed take its messages.
 *
 * Source: kubernetes v1.38 pkg/scheduler/schedule_one_podgroup.go.
 */
#include "context/context.h"
#include "cycle/tree_cycle.h"

static const struct mst_group_try *cause_of(const struct mst_group_try *child,
                                            const struct mst_group_try *parent_cause)
{
    if (parent_cause->code == MST_ERROR || parent_cause->awaits_volume)
        return parent_cause;
    const bool own = parent_cause->code == MST_SUCCESS || mst_group_try_failed(child);
    mst_assert(!own || child->code != MST_SKIP);
    return own ? child : parent_cause;
}

/* MST_TREE_DEPTH_MAX bounds the recursion. */
static void drop_overruled(struct mst_group_try *t, const struct mst_group_try *cause)
{
    for (uint32_t i = 0; i < t->child_count; i++)
        drop_overruled(&t->children[i], cause_of(&t->children[i], cause));
    if (t->child_count || cause == t)
        return;
    for (uint32_t i = 0; i < t->member_count; i++)
        if (!mst_member_has_own_reason(&t->members[i]))
            t->members[i].state = MST_MEMBER_UNTRIED;
}

void mst_tree_drop_overruled(struct mst_group_try *root)
{
    drop_overruled(root, root);
}

/* ---- messages ---- */

struct conclusion {
    struct mst_engine *engine;
    const struct mst_group_try *root;
    mst_group_outcomes list;
};

static struct mst_group_texts with_suffix(struct mst_arena *arena, struct mst_group_texts texts,
                                          struct mst_str suffix)
{
    struct mst_str *const all[] = { &texts.condition, &texts.untried, &texts.placed };
    for (size_t i = 0; i < MST_COUNT(all); i++)
        *all[i] = mst_arena_printf(arena, "%.*s%.*s", MST_ARG(*all[i]), MST_ARG(suffix));
    return texts;
}

static bool is_split(const struct mst_engine *engine, const struct mst_group_try *t)
{
    return engine->cluster.groups.v[t->group].split;
}

static struct mst_group_texts own_texts(const struct conclusion *c, const struct mst_group_try *t)
{
    struct mst_engine *engine = c->engine;
    struct mst_group_texts texts = { t->text, t->text, t->text, t->text };
    if (t->code == MST_SUCCESS || t->code == MST_ERROR || t->awaits_volume)
        return texts;
    struct mst_group_try final = *t;
    final.evicting = c->root->evicting;
    if (c->root->code != MST_SUCCESS)
        final.post = c->root->post;
    mst_group_texts_of(engine, &final, &engine->arena, &texts);
    return texts;
}

static struct mst_group_texts bequeathed_texts(struct mst_engine *engine,
                                               const struct mst_group_outcome *o)
{
    if (o->cause != o->group || o->cause->code != MST_UNSCHEDULABLE || o->cause->awaits_volume ||
        !o->group->child_count || is_split(engine, o->group))
        return o->texts;
    const struct mst_str name = engine->cluster.groups.v[o->group->group].name;
    return with_suffix(&engine->arena, o->texts,
                       mst_arena_printf(&engine->arena,
                                        "; inherited from composite pod group \"%.*s\"",
                                        MST_ARG(name)));
}

/* Profile upstream: each group has its own text, or names the ancestor that has failed. */
static struct mst_group_texts texts_upstream(const struct conclusion *c,
                                             const struct mst_group_outcome *o,
                                             const struct mst_group_try *failed_ancestor)
{
    struct mst_engine *engine = c->engine;
    struct mst_group_try final = *o->group;
    const bool hook_failed = c->root->code == MST_ERROR && c->root->post.n;
    if (hook_failed) {
        final = (struct mst_group_try){ .group = final.group,
                                        .code = MST_ERROR,
                                        .text = c->root->text };
    } else if (final.code != MST_ERROR && o->cause != o->group) {
        final = (struct mst_group_try){ .group = final.group, .code = o->cause->code };
        final.text =
            mst_arena_printf(&engine->arena, "ancestor composite pod group \"%.*s\" %s",
                             MST_ARG(engine->cluster.groups.v[failed_ancestor->group].name),
                             final.code == MST_ERROR ? "encountered an error" : "is unschedulable");
    }
    final.post = c->root->post;
    struct mst_group_texts texts;
    mst_group_texts_of(engine, &final, &engine->arena, &texts);
    return texts;
}

/* MST_TREE_DEPTH_MAX bounds the recursion. */
static void conclude_upstream(struct conclusion *c, struct mst_group_outcome outcome,
                              const struct mst_group_try *failed_ancestor)
{
    outcome.texts = texts_upstream(c, &outcome, failed_ancestor);
    c->list.v[c->list.n++] = outcome;
    if (outcome.cause == outcome.group || outcome.group->code == MST_ERROR)
        failed_ancestor = outcome.group;
    for (uint32_t i = 0; i < outcome.group->child_count; i++) {
        const struct mst_group_try *child = &outcome.group->children[i];
        conclude_upstream(c,
                          (struct mst_group_outcome){ .group = child,
                                                      .cause = cause_of(child, outcome.cause) },
                          failed_ancestor);
    }
}

/* MST_TREE_DEPTH_MAX bounds the recursion. */
static void conclude(struct conclusion *c, struct mst_group_outcome outcome, bool inherits_texts)
{
    if (outcome.cause == outcome.group && !inherits_texts)
        outcome.texts = own_texts(c, outcome.group);
    c->list.v[c->list.n++] = outcome;
    const struct mst_group_texts texts = bequeathed_texts(c->engine, &outcome);
    const bool speaks_for_all =
        is_split(c->engine, outcome.group) && mst_group_try_failed(outcome.cause);
    for (uint32_t i = 0; i < outcome.group->child_count; i++) {
        const struct mst_group_try *child = &outcome.group->children[i];
        conclude(c, (struct mst_group_outcome){ child, cause_of(child, outcome.cause), texts },
                 speaks_for_all);
    }
}

mst_group_outcomes mst_tree_outcomes(struct mst_engine *engine, const struct mst_group_try *root)
{
    const uint32_t n = mst_tree_size(&engine->cluster, root->group);
    struct conclusion c = { engine,
                            root,
                            { MST_NEW_N(&engine->arena, struct mst_group_outcome, n), 0 } };
    const struct mst_group_outcome first = { .group = root, .cause = root };
    if (engine->config->behaviour.own_group_messages)
        conclude(&c, first, false);
    else
        conclude_upstream(&c, first, root);
    mst_assert(c.list.n == n);
    return c.list;
}
