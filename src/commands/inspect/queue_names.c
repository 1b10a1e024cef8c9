/*
 * queue_names.c - see queue_names.h.
 */
#include "inspect/queue_names.h"

#include "remedy/nearest.h"

#define TEXT(out, ...) mst_arena_printf(&(out)->arena, __VA_ARGS__)

static void report_namespace(struct mst_str queue, struct mst_str ns,
                             const struct mst_map *existing, struct mst_findings *out)
{
    struct mst_nearest nearest = { .given = ns };
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(existing, &at, &e);)
        (void)mst_nearest_consider(&nearest, (struct mst_str){ e->key, e->key_n });
    const struct mst_str remedy =
        nearest.best.n
            ? TEXT(out, "did you mean %.*s? Correct the queue's namespaces", MST_ARG(nearest.best))
            : MST_STR("correct the queue's namespaces, or create that namespace");
    mst_findings_add(
        out,
        (struct mst_finding){
            MST_FINDING_WARNING, "queue-namespace", TEXT(out, "queue %.*s", MST_ARG(queue)),
            TEXT(out, "it lists the namespace %.*s, which does not exist", MST_ARG(ns)), remedy });
}

void mst_check_queue_namespaces(const struct mst_team_tree *tree, const struct mst_map *existing,
                                struct mst_findings *out)
{
    for (uint32_t t = MST_TEAM_ROOT + 1; t < tree->teams.n; t++) {
        const struct mst_team *team = &tree->teams.v[t];
        const bool inherited = team->namespaces.v == tree->teams.v[team->parent].namespaces.v;
        if (inherited)
            continue;
        MST_EACH_ITEM (ns, team->namespaces)
            if (!mst_map_has(existing, mst_sym_str(tree->syms, *ns)))
                report_namespace(mst_sym_str(tree->syms, team->name), mst_sym_str(tree->syms, *ns),
                                 existing, out);
    }
}
