/*
 * group_texts.c - the messages of a group that was not scheduled, and of its members.
 */
#include "context/context.h"
#include "cycle/attempt.h"

#define GENERAL "pod group is unschedulable"

static struct mst_str join(struct mst_arena *arena, struct mst_str a, struct mst_str b)
{
    return mst_arena_printf(arena, "%.*s, %.*s", MST_ARG(a), MST_ARG(b));
}

static struct mst_str no_placement(const struct mst_group_try *t, struct mst_str status,
                                   struct mst_arena *arena)
{
    const struct mst_view *view = &t->fw->view;
    const struct mst_domain_result *d = &t->domains;
    if (d->key != MST_SYM_NONE && d->nodes && !t->refused_early &&
        view->behaviour.report_nearest_domain)
        status = mst_arena_printf(arena, "%.*s (in %.*s=%.*s)", MST_ARG(status),
                                  MST_ARG(mst_sym_str(view->syms, d->key)),
                                  MST_ARG(mst_sym_str(view->syms, d->nodes->domain->value)));
    return mst_arena_printf(arena,
                            GENERAL ", 0/%u placements are available, first placement status: %.*s",
                            MST_MAX(d->count, 1u), MST_ARG(status));
}

/*
 * Profile upstream: the pieces as v1.37.2 strings them together. F, the text of the preemption
 * hook, is appended even when it is empty: a trailing ", ".
 */
static void texts_upstream(const struct mst_group_try *t, bool placements, struct mst_arena *arena,
                           struct mst_group_texts *out)
{
    const struct mst_str g = MST_STR(GENERAL);
    struct mst_str core; /* what a member gets that nobody looked at */
    if (t->nothing_new) {
        core = g;
    } else if (placements) {
        struct mst_str first = t->refused_early ? g : t->text;
        core = no_placement(t, first, arena);
    } else {
        core = t->refused_early ? join(arena, g, t->text) : t->text;
    }
    out->untried = core;
    out->condition = t->no_post_filter ? core : join(arena, core, t->post);
    out->placed = t->evicting ? out->condition : join(arena, g, out->condition);
}

/* Profile muster: the same pieces, each at most once, and always with the count. */
static void texts_muster(const struct mst_group_try *t, bool placements, struct mst_arena *arena,
                         struct mst_group_texts *out)
{
    const struct mst_str g = MST_STR(GENERAL);
    struct mst_str core = g;
    if (!t->nothing_new && placements)
        core = no_placement(t, t->text, arena);
    else if (!t->nothing_new)
        core = t->refused_early ? join(arena, g, t->text) : t->text;
    out->untried = core;
    out->condition = t->post.n ? join(arena, core, t->post) : core;
    bool general = t->evicting || t->nothing_new || placements || t->refused_early;
    out->placed = general ? out->condition : join(arena, g, out->condition);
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
    if (t->awaits_volume)
        *out = (struct mst_group_texts){ t->text, t->text, t->text };
    else if (!engine->config->behaviour.concise_group_messages)
        texts_upstream(t, placements, arena, out);
    else
        texts_muster(t, placements, arena, out);
}
