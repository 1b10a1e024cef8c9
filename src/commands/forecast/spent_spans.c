/*
 * spent_spans.c - see spent_spans.h.
 */
#include "forecast/spent_spans.h"

#include "base/time_text.h"

void mst_spent_spans_done(struct mst_spent_spans *spans)
{
    mst_map_done(&spans->latest);
    mst_arena_done(&spans->arena);
}

void mst_spent_spans_follow(struct mst_spent_spans *spans, struct mst_engine *engine,
                            int64_t now_ns)
{
    struct mst_team_store *store = mst_share_store(engine);
    if (!store || mst_team_store_generation(store) == spans->generation)
        return;
    const bool is_present = !spans->generation;
    const struct mst_team_tree *tree = mst_team_store_tree(store);
    spans->generation = mst_team_store_generation(store);
    if (!tree)
        return;
    for (uint32_t i = MST_TEAM_ROOT + 1; i < tree->teams.n; i++) {
        const struct mst_team *team = &tree->teams.v[i];
        const struct mst_spent_span *last = mst_spent_span_by(spans, team->name, now_ns);
        if (!team->spent || (last && last->until_ns > now_ns))
            continue;
        struct mst_spent_span *span = MST_NEW(&spans->arena, struct mst_spent_span);
        *span = (struct mst_spent_span){
            .queue = mst_sym_str(tree->syms, team->name),
            .text = mst_spent_text(tree, i, &spans->arena),
            .closes = team->closes_when_spent,
            .is_present = is_present,
            .from_ns = now_ns,
            .until_ns = team->allocation_s.value ? tree->renews_s * MST_NS_PER_S : INT64_MAX,
            .earlier = last,
        };
        mst_map_set(&spans->latest, MST_KEY(team->name), (uintptr_t)span);
    }
}

const struct mst_spent_span *mst_spent_span_by(const struct mst_spent_spans *spans, mst_sym queue,
                                               int64_t at_ns)
{
    const struct mst_spent_span *span = mst_map_get_ptr(&spans->latest, MST_KEY(queue));
    while (span && span->from_ns > at_ns)
        span = span->earlier;
    return span;
}

const struct mst_spent_span *mst_closing_span_by(const struct mst_spent_spans *spans,
                                                 struct mst_engine *engine, struct mst_str leaf,
                                                 int64_t at_ns)
{
    if (!leaf.n || !mst_map_count(&spans->latest))
        return NULL;
    const struct mst_team_tree *tree = mst_team_store_tree(mst_share_store(engine));
    const struct mst_spent_span *last = NULL;
    for (uint32_t team = mst_team_find(tree, mst_sym_find(tree->syms, leaf)); team != MST_TEAM_NONE;
         team = tree->teams.v[team].parent) {
        const struct mst_spent_span *span =
            mst_spent_span_by(spans, tree->teams.v[team].name, at_ns);
        if (span && span->closes && (!last || span->until_ns >= last->until_ns))
            last = span;
    }
    return last;
}

struct mst_str mst_spent_span_label(const struct mst_spent_span *span, struct mst_arena *arena)
{
    if (span->until_ns == INT64_MAX)
        return MST_STR("allocation of 0 GPU hours");
    const struct mst_date date = mst_date_of(span->until_ns / MST_NS_PER_S);
    return mst_arena_printf(arena, "allocation %s %04d-%02d-%02d",
                            span->is_present ? "spent until" : "will be spent until",
                            (int)date.year, (int)date.month, (int)date.day);
}
