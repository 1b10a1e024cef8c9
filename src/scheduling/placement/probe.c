/*
 * probe.c - see probe.h.
 */
#include "placement/probe.h"

enum { NEVER_SYNCED = UINT32_MAX, COMPILE_STEPS = 32, RESERVE_STEPS = 8 };

void mst_probe_init(struct mst_probe *probe, const struct mst_placer *placer)
{
    *probe = (struct mst_probe){ .placer = *placer, .limit = INT64_MAX };
    probe->placer.marks = probe->placer.plugin_marks = NULL;
}

void mst_probe_done(struct mst_probe *probe)
{
    for (uint32_t i = 0; i < probe->by_class.n; i++)
        if (probe->by_class.v[i])
            mst_eval_free(probe->by_class.v[i]->eval);
    mst_vec_done(&probe->by_class);
    mst_vec_done(&probe->families);
    mst_vec_done(&probe->changes);
    mst_vec_done(&probe->links);
    mst_map_done(&probe->owners);
    mst_arena_done(&probe->arena);
}

void mst_probe_forget_classes(struct mst_probe *probe)
{
    const struct mst_probe empty = { probe->placer, .steps = probe->steps, .limit = probe->limit };
    mst_probe_done(probe);
    *probe = empty;
}

/* Fills in what follows from the filters. True: the class has links beyond the shared counters. */
static bool read_plugins(struct mst_probe_class *class)
{
    const struct mst_eval *eval = class->eval;
    const struct mst_framework *fw = eval->fw;
    bool own_links = false;
    for (uint32_t i = 0; i < fw->filter_count; i++) {
        const uint64_t bit = UINT64_C(1) << fw->filter[i];
        const struct mst_plugin *plugin = fw->slots[fw->filter[i]].plugin;
        if (eval->skipped & bit)
            continue;
        class->rejecters |= plugin->room ? bit : 0;
        class->stateful |= plugin->reserve || plugin->generation;
        if (plugin->links && eval->counting & bit)
            class->shared |= bit;
        else
            own_links |= plugin->links || eval->counting & bit;
    }
    return own_links;
}

static struct mst_probe_class *compile(struct mst_probe *probe, uint32_t pod, uint32_t class_id)
{
    const struct mst_placer *placer = &probe->placer;
    MST_AUTO(mst_buf) key = { 0 };
    mst_class_peer_key(mst_cluster_class(placer->cluster, class_id), &key);
    uint64_t id;
    struct mst_probe_class *owner =
        mst_map_get(&probe->owners, mst_buf_span(&key), &id) ? probe->by_class.v[id] : NULL;
    struct mst_probe_class *class = MST_NEW(&probe->arena, struct mst_probe_class);
    *class = (struct mst_probe_class){
        .eval = mst_eval_for_filters(placer->evals, placer->fw, pod, owner ? owner->eval : NULL),
        .counters = owner ? owner : class,
        .pod = pod,
        .seen = NEVER_SYNCED,
    };
    const bool alone = class->eval->pre_code != MST_SUCCESS || read_plugins(class);
    class->rejecters |= class->eval->restricting;
    if (class->eval->pre_slot != MST_ROW_NONE)
        class->rejecters |= UINT64_C(1) << class->eval->pre_slot;
    mst_eval_dry_begin(class->eval);
    class->eval->skips_now = 0;
    if (owner && !alone && !read_plugins(owner)) {
        class->family = owner->family;
    } else {
        class->family = probe->families.n;
        mst_vec_push(&probe->families, class);
    }
    if (!owner && class->eval->pre_code == MST_SUCCESS)
        mst_map_set(&probe->owners, mst_buf_span(&key), class_id);
    probe->steps += COMPILE_STEPS;
    if (!owner && class->shared)
        probe->steps += placer->cluster->nodes.count / MST_CHEAP_PER_STEP;
    return class;
}

struct mst_probe_class *mst_probe_class(struct mst_probe *probe, uint32_t pod)
{
    const uint32_t id = probe->placer.cluster->pods.v[pod].class_id;
    while (probe->by_class.n <= id)
        mst_vec_push(&probe->by_class, NULL);
    if (!probe->by_class.v[id])
        probe->by_class.v[id] = compile(probe, pod, id);
    return probe->by_class.v[id];
}

const struct mst_links *mst_probe_links(struct mst_probe *probe,
                                        const struct mst_probe_class *class, uint32_t pod)
{
    const struct mst_eval *eval = class->eval;
    probe->links.n = 0;
    if (eval->pre_code == MST_SUCCESS && (eval->counting || class->stateful))
        mst_eval_links(eval, pod, &probe->links);
    return &probe->links;
}

void mst_probe_row_changed(struct mst_probe *probe, uint32_t row)
{
    mst_vec_push(&probe->changes, row);
}

static void sync_counters(struct mst_probe *probe, struct mst_probe_class *class)
{
    const uint32_t rows = probe->placer.cluster->nodes.count;
    const bool all = class->seen == NEVER_SYNCED || probe->changes.n - class->seen > rows;
    const uint32_t n = all ? rows : probe->changes.n - class->seen;
    for (uint32_t i = 0; i < n; i++)
        mst_eval_dry_row_changed(class->eval, all ? i : probe->changes.v[class->seen + i]);
    class->seen = probe->changes.n;
    probe->steps += n;
}

/* `unasked`: the slot of a node-local filter that is left out, or MST_ROW_NONE. */
static bool passes(struct mst_probe *probe, struct mst_probe_class *class, uint32_t pod,
                   uint32_t row, uint64_t ignored, uint32_t unasked)
{
    struct mst_eval *eval = class->eval;
    probe->steps += 1 + 2 * (int64_t)probe->placer.cluster->nodes.nominated_count[row];
    if (eval->pre_code != MST_SUCCESS)
        return false;
    if (class->stateful && eval->fw->view.behaviour.members_see_assumed_volumes) {
        const uint64_t before = eval->plugin_generation;
        mst_eval_dry_renew(eval);
        probe->steps += eval->plugin_generation == before ? 1 : COMPILE_STEPS;
    }
    if (eval->counting & ~class->shared)
        sync_counters(probe, class);
    if (class->shared & ~ignored)
        sync_counters(probe, class->counters);
    const uint64_t counting = eval->counting;
    eval->counting &= ~ignored;
    const mst_verdict verdict = unasked == MST_ROW_NONE
                                    ? mst_eval_verdict(eval, pod, row)
                                    : mst_eval_verdict_without(eval, unasked, pod, row);
    eval->counting = counting;
    if (verdict == MST_VERDICT_OK)
        return true;
    class->rejecters |= UINT64_C(1) << mst_verdict_slot(verdict);
    return false;
}

bool mst_probe_fits(struct mst_probe *probe, struct mst_probe_class *class, uint32_t pod,
                    uint32_t row)
{
    return passes(probe, class, pod, row, 0, MST_ROW_NONE);
}

bool mst_probe_fits_locally(struct mst_probe *probe, struct mst_probe_class *class, uint32_t pod,
                            uint32_t row)
{
    return passes(probe, class, pod, row, class->shared, MST_ROW_NONE);
}

bool mst_probe_fits_but_for_devices(struct mst_probe *probe, struct mst_probe_class *class,
                                    uint32_t pod, uint32_t row)
{
    return passes(probe, class, pod, row, class->shared,
                  mst_framework_slot(probe->placer.fw, "DynamicResources"));
}

void mst_probe_push_unreserved(struct mst_probe *probe, uint32_t pod, uint32_t row)
{
    (void)mst_txn_begin(probe->placer.cluster);
    mst_cluster_place(probe->placer.cluster, pod, row);
    mst_probe_row_changed(probe, row);
}

bool mst_probe_push(struct mst_probe *probe, const struct mst_probe_class *class, uint32_t pod,
                    uint32_t row, const struct mst_device_choice *devices)
{
    const struct mst_placer *placer = &probe->placer;
    mst_probe_push_unreserved(probe, pod, row);
    if (devices)
        mst_devices_choose(placer->cluster->devices, pod, devices);
    probe->steps += class->stateful ? RESERVE_STEPS : 1;
    if (!class->stateful ||
        mst_reserve(placer->reserves, placer->fw, pod, placer->arena).code == MST_SUCCESS)
        return true;
    mst_probe_pop(probe, row);
    return false;
}

void mst_probe_pop(struct mst_probe *probe, uint32_t row)
{
    const struct mst_cluster *cluster = probe->placer.cluster;
    const uint32_t savepoint = cluster->txn_marks.v[cluster->txn_depth - 1];
    mst_assert(cluster->undo.v[savepoint].node == row);
    mst_placer_rollback(&probe->placer, (struct mst_scope){ 0 }, savepoint);
    mst_probe_row_changed(probe, row);
}
