/*
 * serving_explain.c - /debug/explain: `muster explain`, of the scheduler that runs.
 */
#include "cluster/split.h"
#include "cluster/tree.h"
#include "daemon/serving.h"
#include "view/explain_print.h"

/* Row of the group or the pod of that name, or MST_ROW_NONE. */
static uint32_t find(const struct mst_cluster *cluster, mst_entity_kind kind, mst_sym ns,
                     struct mst_str name)
{
    if (kind == MST_ENTITY_POD)
        return mst_cluster_pod(cluster, ns, name);
    const uint32_t row = mst_shown_group_named(cluster, kind == MST_ENTITY_COMPOSITE, ns, name);
    return row != MST_ROW_NONE && cluster->groups.v[row].known ? row : MST_ROW_NONE;
}

static int explain_row(struct mst_engine *engine, int64_t now_ns, struct mst_ref entity, bool json,
                       struct mst_buf *out)
{
    struct mst_arena arena = { 0 };
    struct mst_effects calls = { 0 };
    struct mst_explanation e = { 0 };
    const bool told = mst_explain(engine, entity, now_ns, &arena, &e, &calls);
    if (!told) {
        mst_buf_text(
            out, "this explanation requires extender calls, which /debug/explain does not make\n");
    } else if (json) {
        struct mst_json_writer w = { .out = out };
        mst_explanation_json(&e, &w);
        mst_buf_char(out, '\n');
    } else {
        mst_explanation_print(&e, false, out);
    }
    mst_effects_done(&calls);
    mst_arena_done(&arena);
    return told ? 200 : 501;
}

int mst_serving_explain(void *ctx, struct mst_engine *engine, int64_t now_ns, struct mst_str kind,
                        struct mst_str ns, struct mst_str name, bool json, struct mst_buf *out)
{
    const struct mst_cluster *cluster = mst_engine_cluster(engine);
    const mst_sym sym = mst_sym_find(cluster->syms, ns);
    (void)ctx;
    static const struct {
        const char *resource;
        mst_entity_kind kind;
    } kinds[] = { { "podgroups", MST_ENTITY_GROUP },
                  { "pods", MST_ENTITY_POD },
                  { "compositepodgroups", MST_ENTITY_COMPOSITE } };
    for (size_t i = 0; i < MST_COUNT(kinds); i++) {
        if (kind.p && !mst_str_is(kind, kinds[i].resource))
            continue;
        const struct mst_ref entity = { kinds[i].kind, find(cluster, kinds[i].kind, sym, name) };
        if (entity.row != MST_ROW_NONE)
            return explain_row(engine, now_ns, entity, json, out);
    }
    mst_buf_printf(out, "no %s \"%.*s\" in namespace \"%.*s\"\n",
                   kind.p ? mst_str_is(kind, "pods") ? "pod" : "pod group" : "pod or pod group",
                   MST_ARG(name), MST_ARG(ns));
    return 404;
}
