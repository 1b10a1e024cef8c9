/*
 * probe.c - see probe.h.
 */
#include "placement/probe.h"

#include "eval/eval_cache.h"

enum { NEVER_SYNCED = UINT32_MAX, COMPILE_STEPS = 32, RESERVE_STEPS = 8 };

void mst_probe_init(struct mst_probe *probe, const struct mst_placer *placer)
{
    *probe = (struct mst_probe){ .placer = *placer, .limit = INT64_MAX };
    probe->placer.marks = probe->placer.plugin_marks = NULL;
}

static void free_evals(struct mst_probe *probe)
{
    for (; probe->latest; probe->latest = probe->latest->earlier)
        if (probe->latest->borrowed)
            mst_arena_done(&probe->latest->eval->renewed);
        else
            mst_eval_free(probe->latest->eval);
}

void mst_probe_renew(struct mst_probe *probe, const struct mst_placer *placer)
{
    free_evals(probe);
    mst_map_clear(&probe->owners);
    mst_arena_reset(&probe->arena);
    probe->by_class.n = probe->families.n = probe->changes.n = 0;
    probe->placer = *placer;
    probe->placer.marks = probe->placer.plugin_marks = NULL;
    probe->steps = 0;
    probe->limit = INT64_MAX;
    probe->borrows = true;
}

void mst_probe_done(struct mst_probe *probe)
{
    free_evals(probe);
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

/* Returns the earlier class with the same peer key, which is added to `key`, or NULL. */
static struct mst_probe_class *owner_of(struct mst_probe *probe, uint32_t class_id,
                                        struct mst_buf *key)
{
    const struct mst_cluster *c = probe->placer.cluster;
    const struct mst_eval *first = probe->families.v[0]->eval;
    if (!mst_map_count(&probe->owners) && first->pre_code == MST_SUCCESS) {
        mst_class_peer_key(mst_cluster_class(c, first->class_id), key);
        mst_map_set(&probe->owners, mst_buf_span(key), first->class_id);
        key->n = 0;
    }
    mst_class_peer_key(mst_cluster_class(c, class_id), key);
    uint64_t id;
    return mst_map_get(&probe->owners, mst_buf_span(key), &id) ? probe->by_class.v[id] : NULL;
}

static struct mst_probe_class *compile(struct mst_probe *probe, uint32_t pod, uint32_t class_id)
{
    const struct mst_placer *placer = &probe->placer;
    MST_AUTO(mst_buf) key = { 0 };
    struct mst_probe_class *owner = probe->families.n ? owner_of(probe, class_id, &key) : NULL;
    const struct mst_eval *peer = owner ? owner->eval : NULL;
    struct mst_eval *borrowed =
        probe->borrows ? mst_eval_borrow(placer->evals, placer->fw, pod, peer, &probe->arena)
                       : NULL;
    struct mst_probe_class *class = MST_NEW(&probe->arena, struct mst_probe_class);
    *class = (struct mst_probe_class){
        .eval = borrowed ? borrowed : mst_eval_for_filters(placer->evals, placer->fw, pod, peer),
        .counters = owner ? owner : class,
        .earlier = probe->latest,
        .pod = pod,
        .seen = NEVER_SYNCED,
        .borrowed = borrowed != NULL,
    };
    probe->latest = class;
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
    if (key.n && !owner && class->eval->pre_code == MST_SUCCESS)
        mst_map_set(&probe->owners, mst_buf_span(&key), class_id);
    probe->steps += COMPILE_STEPS;
    if (!owner && class->shared)
        probe->steps += placer->cluster->nodes.count / MST_CHEAP_PER_STEP;
    return class;
}

struct mst_probe_class *mst_probe_class(struct mst_probe *probe, uint32_t pod)
{
    const uint32_t id = probe->placer.cluster->pods.v[pod].class_id;
    if (probe->by_class.n <= id) {
        mst_vec_reserve(&probe->by_class, id + 1);
        memset(probe->by_class.v + probe->by_class.n, 0,
               (id + 1 - probe->by_class.n) * sizeof(struct mst_probe_class *));
        probe->by_class.n = id + 1;
    }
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

static void charge_check(struct mst_probe *probe, uint32_t row)
{
    probe->steps += 1 + 2 * (int64_t)probe->placer.cluster->nodes.nominated_count[row];
}

static bool passes(struct mst_probe *probe, struct mst_probe_class *class, uint32_t pod,
                   uint32_t row, uint64_t ignored)
{
    struct mst_eval *eval = class->eval;
    charge_check(probe, row);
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
    const mst_verdict verdict = mst_eval_verdict(eval, pod, row);
    eval->counting = counting;
    if (verdict == MST_VERDICT_OK)
        return true;
    class->rejecters |= UINT64_C(1) << mst_verdict_slot(verdict);
    return false;
}

bool mst_probe_fits(struct mst_probe *probe, struct mst_probe_class *class, uint32_t pod,
                    uint32_t row)
{
    return passes(probe, class, pod, row, 0);
}

bool mst_probe_fits_locally(struct mst_probe *probe, struct mst_probe_class *class, uint32_t pod,
                            uint32_t row)
{
    return passes(probe, class, pod, row, class->shared);
}

static bool exceeds_rest(const struct mst_eval *eval, uint32_t other, uint32_t row)
{
    const struct mst_cluster *c = eval->fw->view.cluster;
    for (uint32_t i = 0; i < eval->filter_count; i++) {
        const struct mst_plugin *plugin = eval->fw->slots[eval->filters[i]].plugin;
        if (!plugin->request)
            continue;
        MST_EACH_ITEM (taken, mst_cluster_usage(c, c->pods.v[other].usage)->amounts) {
            const int64_t wanted =
                plugin->request(eval->filter_state[eval->filters[i]], taken->resource);
            const uint64_t left = (uint64_t)mst_nodes_left(&c->nodes, taken->resource, row);
            if (wanted > 0 && (int64_t)(left - (uint64_t)taken->amount) < wanted)
                return true;
        }
    }
    return false;
}

bool mst_probe_lacks_room_beside(struct mst_probe *probe, const struct mst_probe_class *class,
                                 uint32_t other, uint32_t row)
{
    const struct mst_eval *eval = class->eval;
    /* Volumes, devices and counters of its own would make the check take further steps. */
    if (class->stateful || probe->placer.cluster->pod_moved || eval->counting & ~class->shared ||
        eval->pre_code != MST_SUCCESS || !exceeds_rest(eval, other, row))
        return false;
    mst_probe_row_changed(probe, row);
    charge_check(probe, row);
    mst_probe_row_changed(probe, row);
    return true;
}

bool mst_probe_push(struct mst_probe *probe, const struct mst_probe_class *class, uint32_t pod,
                    uint32_t row, const struct mst_device_choice *devices)
{
    const struct mst_placer *placer = &probe->placer;
    (void)mst_txn_begin(placer->cluster);
    mst_cluster_place(placer->cluster, pod, row);
    mst_probe_row_changed(probe, row);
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
