/*
 * survey.c - see survey.h.
 */
#include "remedy/survey.h"

#include "remedy/remedy_internal.h"

static void scan_pods(const struct mst_cluster *c, const struct mst_endings *endings,
                      struct mst_arena *arena, struct mst_node_survey *s)
{
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!mst_pod_is_placed(p) || !(p->per_node || p->deleting))
            continue;
        if (!p->per_node) {
            if (mst_ending_of(endings, c, pod).ending != MST_STAYS_TERMINATING)
                s->terminating.v[s->terminating.n++] = pod;
            continue;
        }
        const struct mst_usage *usage = mst_cluster_usage(c, p->usage);
        MST_EACH_ITEM (used, usage->amounts) {
            int64_t **column = &s->daemons[used->resource];
            if (!*column)
                *column = MST_NEW_N(arena, int64_t, c->nodes.count);
            (*column)[p->node] += MST_MIN(used->amount, INT64_MAX - (*column)[p->node]);
        }
    }
}

/* A device plugin takes an unhealthy device out of allocatable, and leaves it in capacity. */
static void scan_nodes(const struct mst_nodes *nodes, const struct mst_catalog *catalog,
                       struct mst_arena *arena, struct mst_node_survey *s)
{
    for (uint32_t row = 0; row < nodes->count; row++) {
        const struct mst_str name = mst_sym_str(nodes->syms, nodes->name[row]);
        const struct mst_object *node =
            catalog->find(catalog->ctx, MST_KIND_NODE, MST_STR(""), name).object;
        if (!node)
            continue;
        MST_EACH_ITEM (has, node->u.node.capacity) {
            const uint32_t r = mst_nodes_resource_find(nodes, has->name);
            if (r == MST_RES_NONE || !nodes->resource_extended[r] ||
                mst_quantity_value(&has->quantity) <= nodes->allocatable[r][row])
                continue;
            if (!s->capacity[r])
                s->capacity[r] = MST_NEW_N(arena, int64_t, nodes->count);
            s->capacity[r][row] = mst_quantity_value(&has->quantity);
        }
    }
}

const struct mst_node_survey *mst_node_survey_of(const struct mst_cluster *c,
                                                 const struct mst_catalog *catalog,
                                                 struct mst_arena *arena)
{
    struct mst_node_survey *s = MST_NEW(arena, struct mst_node_survey);
    s->resource_count = c->nodes.resource_count;
    s->daemons = MST_NEW_N(arena, int64_t *, s->resource_count);
    s->capacity = MST_NEW_N(arena, int64_t *, s->resource_count);
    s->terminating.v = mst_arena_alloc(arena, c->pods.n * sizeof(uint32_t));
    scan_pods(c, catalog ? catalog->endings : NULL, arena, s);
    if (catalog)
        scan_nodes(&c->nodes, catalog, arena, s);
    return s;
}
