/*
 * AcceleratorPacking - prefers the node that leaves the most accelerators usable by the pods of
 * this cluster, and the domain where a group fills nodes that are in use.
 * Reads: requests, devices, and the workload mix as last observed (packing/).
 * Source: docs/packing.md; kube-scheduler has no such plugin.
 *
 * The node's score is a tier of its own, so the plugin's weight matters only among domains.
 * Nominated pods do not count on their nodes, and the mix ignores node selectors and namespaces.
 */
#include "config/plugin_args.h"
#include "framework/placements.h"
#include "packing/packer.h"
#include "packing/time_slices.h"
#include "plugins/registry.h"

/* ---- AcceleratorPackingArgs ---- */

static mst_sym_list read_args(const struct mst_args_reader *r, const struct mst_value *args)
{
    static const char *const fields[] = { "apiVersion", "kind", "resources" };
    const struct mst_reading rd = mst_args_reading(r);
    if (!args || !mst_cfg_object(&rd, args, r->path, fields, MST_COUNT(fields)))
        return (mst_sym_list){ 0 };
    const mst_sym_list names = mst_args_syms(r, args, r->path, "resources");
    const struct mst_str path = mst_at_key(&rd, r->path, "resources");
    for (uint32_t i = 0; i < names.n; i++) {
        const struct mst_str name = mst_sym_str(r->syms, names.v[i]);
        const struct mst_str at = mst_at_index(&rd, path, i);
        const bool valid = memchr(name.p, '/', name.n)
                               ? mst_resource_classify(name) == MST_RESOURCE_EXTENDED
                               : memchr(name.p, '.', name.n) != NULL;
        if (valid)
            mst_cfg_label_key(&rd, args, at, name);
        else
            mst_cfg_invalid(&rd, args, at, mst_cfg_quote(&rd, name),
                            "must be an extended resource, such as nvidia.com/gpu, or a DRA "
                            "driver, such as gpu.nvidia.com");
    }
    if (names.n > MST_ACCELERATORS_MAX)
        mst_cfg_error(&rd, args, "%.*s: Too many: %u: must have at most %d items", MST_ARG(path),
                      names.n, MST_ACCELERATORS_MAX);
    return names;
}

static void check_args(const struct mst_args_reader *r, const struct mst_value *args)
{
    (void)read_args(r, args);
}

static void print_args(const struct mst_args_reader *r, const struct mst_value *args,
                       struct mst_json_writer *w)
{
    (void)r;
    mst_args_put_given(w, args, "resources");
}

static mst_rc init(const struct mst_view *view, const struct mst_value *args, void **ret_instance,
                   struct mst_err *err)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_args_run run;
    mst_args_begin(&run, view->syms, view->gates, &arena);
    const mst_sym_list names = read_args(&run.reader, args);
    const mst_rc rc = mst_args_end(&run, err);
    if (rc)
        return rc;
    *ret_instance = mst_packer_new(view->cluster, names);
    if (view->cluster->devices)
        mst_devices_tighten(view->cluster->devices, view->profile,
                            (struct mst_tightening){ mst_packer_packs_driver, *ret_instance });
    return MST_OK;
}

static void done(void *instance)
{
    mst_packer_free(instance);
}

static bool observe(const struct mst_view *view, void *instance, bool afresh)
{
    (void)view;
    return mst_packer_observe(instance, afresh);
}

static mst_sym_list accelerators(const void *instance)
{
    return mst_packer_wanted(instance);
}

/* ---- Score ---- */

static void pre_score(const struct mst_view *view, const void *instance,
                      const struct mst_class *klass, struct mst_arena *arena,
                      struct mst_pre_score *out)
{
    (void)view;
    out->state = mst_packer_compile((void *)instance, klass, arena);
    out->code = out->state ? MST_SUCCESS : MST_SKIP;
    out->costly = out->state && mst_packed_class_takes(out->state);
}

static void score(const struct mst_view *view, const void *instance, void *state, uint32_t begin,
                  uint32_t end, int64_t *raw)
{
    (void)instance;
    mst_packer_costs(state, begin, end, raw);
    for (uint32_t row = begin; row < end; row++)
        raw[row] = MST_MAX(MST_PACKING_SCORE_MAX - raw[row], (int64_t)0);
    if (!view->behaviour.spread_time_slices || !mst_may_have_time_slices(view->syms))
        return;
    for (uint32_t row = begin; row < end; row++) { /* A node is worth the pod's part of a card. */
        const int64_t sharers = mst_packer_sharers(state, row);
        if (sharers)
            raw[row] = MST_PACKING_SCORE_MAX / (1 + sharers);
    }
}

/* ---- PlacementScore ---- */

/* The share of the members that needs no whole free node. */
static struct mst_str placement_score(const struct mst_view *view, const void *instance,
                                      const struct mst_proposals *proposals, int64_t *scores)
{
    const struct mst_typical_member *member = &proposals->typical;
    struct mst_packed_class *klass =
        member->klass ? mst_packer_compile((void *)instance, member->klass, proposals->arena)
                      : NULL;
    const uint64_t key = member->version | UINT64_C(1) << 63;
    memset(scores, 0, proposals->n * sizeof(*scores));
    for (uint32_t i = 0; klass && mst_packed_class_takes(klass) && i < proposals->n; i++) {
        const struct mst_proposal *p = &proposals->v[i];
        if (p->pod_count < proposals->pending)
            continue;
        bool is_new;
        struct mst_domain_memo *gaps = mst_domain_memo(view->nodes, p->domain, key, &is_new);
        for (uint32_t k = 0; is_new && k < p->domain->nodes.n; k++)
            if (member->verdict[p->domain->nodes.rows[k]] == MST_VERDICT_OK)
                gaps->sum[0] += mst_packer_gap(klass, p->domain->nodes.rows[k]);
        scores[i] = MST_MIN(gaps->sum[0], (int64_t)p->pod_count) * 100 / proposals->pending;
    }
    return MST_STR_NONE;
}

const struct mst_plugin mst_plugin_accelerator_packing = {
    .name = "AcceleratorPacking",
    .extension = true,
    .reads = MST_READS_NODE,
    .default_weight = 100, /* at PlacementScore, as TopologyBestFit */
    .own_args = true,
    .check_args = check_args,
    .print_args = print_args,
    .init = init,
    .done = done,
    .observe = observe,
    .accelerators = accelerators,
    .pre_score = pre_score,
    .score = score,
    .placement_score = placement_score,
};
