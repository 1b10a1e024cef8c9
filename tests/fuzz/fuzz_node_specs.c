/*
 * fuzz_node_specs.c - any lines as values of --nodes: no crash, and what is accepted yields
 * objects that pass validation.
 */
#include "manifest/node_manifests.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

enum { LINES_MAX = 4, NODES_MAX = 3, DEVICES_MAX = 130 };

static const char dump[] =
    "{\"apiVersion\":\"v1\",\"kind\":\"List\",\"items\":["
    "{\"apiVersion\":\"v1\",\"kind\":\"Node\",\"metadata\":{\"name\":\"n\",\"labels\":{\"a\":\"n\"}"
    "},"
    "\"spec\":{\"taints\":[{\"key\":\"t\",\"effect\":\"NoSchedule\"}]},"
    "\"status\":{\"capacity\":{\"cpu\":\"1\"}}},"
    "{\"apiVersion\":\"resource.k8s.io/"
    "v1\",\"kind\":\"ResourceSlice\",\"metadata\":{\"name\":\"s\"},"
    "\"spec\":{\"driver\":\"a.io\",\"nodeName\":\"n\",\"devices\":[{\"name\":\"d\"}],"
    "\"pool\":{\"name\":\"p\",\"generation\":1,\"resourceSliceCount\":1}}}]}";

/* Keeps a run short. Returns whether the node to copy, if any, exists. */
static bool shrink(struct mst_node_spec *spec)
{
    const struct mst_node_item *like = mst_node_spec_find(spec, MST_ITEM_LIKE, MST_STR_NONE);
    spec->node_count = MST_MIN(spec->node_count, (uint32_t)NODES_MAX);
    for (uint32_t i = 0; i < spec->item_count; i++)
        spec->items[i].count = MST_MIN(spec->items[i].count, (uint32_t)DEVICES_MAX);
    return !like || mst_str_is(like->value, "n");
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct mst_scenario scenario = { 0 };
    const char *lines[LINES_MAX];
    uint32_t count = 0;
    struct mst_err err;
    for (size_t at = 0; at < n && count < LINES_MAX;) {
        const uint8_t *end = memchr(bytes + at, '\n', n - at);
        const struct mst_str line = { (const char *)bytes + at,
                                      end ? (size_t)(end - bytes) - at : n - at };
        lines[count++] = mst_arena_str(&scenario.arena, line).p;
        at += line.n + 1;
    }
    struct mst_syms *syms = mst_syms_new();
    if (count &&
        mst_node_specs_parse(lines, count, &scenario.arena, &scenario.node_specs, &err) == MST_OK) {
        MST_AUTO(mst_diags) diags = { 0 };
        struct mst_gates gates;
        bool valid = true;
        for (uint32_t i = 0; i < count; i++)
            valid &= shrink(&scenario.node_specs.v[i]);
        mst_gates_default(&gates, false);
        mst_files_add_served(&scenario.files, MST_STR("dump"), mst_str_of(dump));
        const bool loaded = mst_scenario_load(&scenario, syms, &gates, false, NULL, 0, &diags);
        mst_assert(loaded == valid);
    }
    mst_scenario_done(&scenario);
    mst_syms_free(syms);
    return 0;
}
