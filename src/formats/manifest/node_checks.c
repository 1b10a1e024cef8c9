/*
 * node_checks.c - diagnostics about the nodes of a scenario as a whole.
 */
#include "manifest/node_checks.h"

#include "cluster/nodes.h"
#include "manifest/node_manifests.h"

void mst_check_generated_names(const struct mst_scenario *scenario, struct mst_diags *diags)
{
    MST_AUTO(mst_map) generated = { 0 };
    for (uint32_t i = 0; i < scenario->docs.n; i++)
        if (scenario->docs.v[i].object.kind == MST_KIND_NODE &&
            mst_doc_is_described(&scenario->docs.v[i]))
            mst_map_set(&generated, scenario->docs.v[i].object.u.meta.name, 0);
    for (uint32_t i = 0; i < scenario->docs.n && mst_map_count(&generated); i++) {
        const struct mst_scenario_doc *doc = &scenario->docs.v[i];
        if (doc->object.kind != MST_KIND_NODE || doc->origin == MST_DOC_WRITTEN ||
            !mst_map_has(&generated, doc->object.u.meta.name))
            continue;
        diags->file = MST_STR(MST_NODE_SPECS_FILE);
        diags->object = MST_STR_NONE;
        mst_diag_add(diags, MST_DIAG_ERROR, NULL,
                     "node %.*s exists already in %.*s; choose other names with name=PREFIX",
                     MST_ARG(doc->object.u.meta.name), MST_ARG(doc->file));
        return;
    }
}

static void check_allocatable(const struct mst_scenario *scenario,
                              const struct mst_scenario_doc *doc, struct mst_diags *diags)
{
    const mst_resources *allocatable = &doc->object.u.node.allocatable;
    for (uint32_t i = 0; i < allocatable->n; i++)
        if (mst_str_is(mst_sym_str(scenario->syms, allocatable->v[i].name), "pods"))
            return;
    diags->file = doc->file;
    diags->object = mst_object_label(scenario->syms, &doc->object, &diags->arena);
    mst_diag_add(diags, MST_DIAG_WARNING, doc->object.source, "%s",
                 allocatable->n
                     ? "status.allocatable has no \"pods\", so no pod fits; add pods: 110"
                     : "no status.allocatable, so no pod fits; add, for example, "
                       "status: {allocatable: {cpu: 8, memory: 32Gi, pods: 110}}");
}

/* Adds the node's resources to `names`. Returns false after a warning that they are too many. */
static bool check_resource_names(const struct mst_scenario *scenario,
                                 const struct mst_scenario_doc *doc, struct mst_map *names,
                                 struct mst_diags *diags)
{
    const struct mst_node *node = &doc->object.u.node;
    const mst_resources *given = node->allocatable_set ? &node->allocatable : &node->capacity;
    for (uint32_t i = 0; i < given->n; i++) {
        const struct mst_str name = mst_sym_str(scenario->syms, given->v[i].name);
        const mst_resource_class class = mst_resource_classify(name);
        if (class != MST_RESOURCE_DROPPED && class != MST_RESOURCE_PODS)
            mst_map_set(names, name, 0);
        if (mst_map_count(names) < MST_RES_MAX)
            continue;
        diags->file = doc->file;
        diags->object = mst_object_label(scenario->syms, &doc->object, &diags->arena);
        mst_diag_add(
            diags, MST_DIAG_WARNING, doc->object.source,
            "status.allocatable: at most %d resource names can be in use at once, so pods that "
            "request %.*s or a later one may stay pending; remove unused names from the nodes",
            MST_RES_MAX - 1, MST_ARG(name));
        return false;
    }
    return true;
}

void mst_check_node_resources(const struct mst_scenario *scenario, struct mst_diags *diags)
{
    static const char *const fixed[MST_RES_FIXED] = { "cpu", "memory", "ephemeral-storage" };
    MST_AUTO(mst_map) names = { 0 };
    for (size_t i = 0; i < MST_COUNT(fixed); i++)
        mst_map_set(&names, mst_str_of(fixed[i]), 0);
    for (uint32_t i = 0; i < scenario->docs.n; i++)
        if (scenario->docs.v[i].object.kind == MST_KIND_NODE &&
            !check_resource_names(scenario, &scenario->docs.v[i], &names, diags))
            return;
}

void mst_check_node_capacity(const struct mst_scenario *scenario, struct mst_diags *diags)
{
    bool has_nodes = false;
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_scenario_doc *doc = &scenario->docs.v[i];
        has_nodes |= doc->object.kind == MST_KIND_NODE;
        if (doc->object.kind == MST_KIND_NODE && doc->origin == MST_DOC_WRITTEN)
            check_allocatable(scenario, doc, diags);
    }
    diags->file = diags->object = MST_STR_NONE;
    if (!has_nodes && scenario->loader.document_count)
        mst_diag_add(diags, MST_DIAG_WARNING, NULL,
                     "there are no nodes; add Node manifests with -f, or generate some with "
                     "--nodes " MST_NODE_SPEC_EXAMPLE);
}
