/*
 * eval_cache.c - which classes are worth remembering.
 *
 * A class that is asked for the first time is computed in one shared place: ten thousand pods that
 * all differ then touch the same small memory. From the second time on it has a place of its own,
 * until the budget is used up and it is the one not asked for the longest.
 */
#include "eval/eval_cache.h"

#include "eval/eval_internal.h"

void mst_evals_init(struct mst_evals *evals, size_t budget)
{
    *evals = (struct mst_evals){ .budget = budget };
    evals->probation = mst_eval_new(evals);
}

void mst_evals_done(struct mst_evals *evals)
{
    for (uint32_t i = 0; i < evals->cached.n; i++)
        mst_eval_free(evals->cached.v[i]);
    mst_eval_free(evals->probation);
    mst_vec_done(&evals->cached);
    mst_vec_done(&evals->by_class);
    mst_vec_done(&evals->seen);
    mst_vec_done(&evals->scratch);
    mst_vec_done(&evals->tops);
    mst_vec_done(&evals->list_order);
    mst_vec_done(&evals->candidates);
    mst_vec_done(&evals->frame_verdict);
    mst_vec_done(&evals->kept);
    mst_vec_done(&evals->series.tree);
    mst_vec_done(&evals->series.leaf);
    mst_vec_done(&evals->series.stale);
    mst_vec_done(&evals->frame_total);
    mst_vec_done(&evals->frame_sum);
    for (uint32_t i = 0; i < MST_DOMAIN_SCORES_MAX; i++)
        mst_vec_done(&evals->frame_score[i]);
    *evals = (struct mst_evals){ 0 };
}

static void know_class(struct mst_evals *evals, uint32_t class_id)
{
    while (evals->by_class.n <= class_id) {
        mst_vec_push(&evals->by_class, NULL);
        mst_vec_push(&evals->seen, 0);
    }
}

/* An arena keeps its largest chunk for the next class, so the free part counts too. */
static size_t bytes_of(const struct mst_eval *eval)
{
    return sizeof(*eval) + eval->bytes + eval->arena.bytes +
           ((uintptr_t)eval->arena.end - (uintptr_t)eval->arena.at) +
           ((size_t)eval->heap.cap + eval->heap.place_cap) * sizeof(uint32_t);
}

/* Renews evals->bytes, and returns the index of the class that was used least recently. */
static uint32_t survey(struct mst_evals *evals)
{
    uint32_t oldest = 0;
    evals->bytes = 0;
    for (uint32_t i = 0; i < evals->cached.n; i++) {
        evals->bytes += bytes_of(evals->cached.v[i]);
        if (evals->cached.v[i]->last_used < evals->cached.v[oldest]->last_used)
            oldest = i;
    }
    return oldest;
}

/* Frees places until emptying the oldest would keep the budget, and returns the index of that. */
static uint32_t trim(struct mst_evals *evals)
{
    for (;;) {
        const uint32_t at = survey(evals);
        if (evals->cached.n <= 2 || evals->bytes - bytes_of(evals->cached.v[at]) < evals->budget)
            return at;
        evals->by_class.v[evals->cached.v[at]->class_id] = NULL;
        mst_eval_free(evals->cached.v[at]);
        evals->cached.v[at] = evals->cached.v[--evals->cached.n];
    }
}

/* `promoted`: the shared place holds the class, and is exchanged for the empty one. */
static struct mst_eval *place_for(struct mst_evals *evals, const struct mst_nodes *nodes,
                                  uint32_t class_id, bool promoted)
{
    uint32_t at = trim(evals);
    /* A class from before the last node came or went is of no more use. */
    if (evals->cached.n > 1 && (evals->bytes >= evals->budget ||
                                evals->cached.v[at]->set_generation != nodes->set_generation)) {
        evals->by_class.v[evals->cached.v[at]->class_id] = NULL;
        mst_eval_clear(evals->cached.v[at]);
    } else {
        at = evals->cached.n;
        mst_vec_push(&evals->cached, mst_eval_new(evals));
    }
    if (promoted) {
        struct mst_eval *empty = evals->cached.v[at];
        evals->cached.v[at] = evals->probation;
        evals->probation = empty;
    }
    return evals->by_class.v[class_id] = evals->cached.v[at];
}

static bool current(const struct mst_eval *eval, const struct mst_framework *fw, uint32_t class_id,
                    uint64_t serial)
{
    const struct mst_nodes *nodes = fw->view.nodes;
    return eval->fw == fw && eval->class_id == class_id && eval->class_serial == serial &&
           eval->set_generation == nodes->set_generation &&
           eval->image_generation == nodes->image_generation &&
           eval->taint_set_count == nodes->taint_sets.n &&
           eval->plugin_generation ==
               mst_eval_generation(fw, mst_cluster_class(fw->view.cluster, class_id));
}

struct mst_eval *mst_eval_of(struct mst_evals *evals, const struct mst_framework *fw, uint32_t pod)
{
    const struct mst_cluster *cluster = fw->view.cluster;
    uint32_t class_id = cluster->pods.v[pod].class_id;
    uint64_t serial = mst_cluster_class(cluster, class_id)->serial;
    fw->view.cluster->evaluated_pod = pod;
    know_class(evals, class_id);
    struct mst_eval *eval = evals->by_class.v[class_id];
    if (!eval && evals->seen.v[class_id] == serial)
        eval = place_for(evals, fw->view.nodes, class_id,
                         current(evals->probation, fw, class_id, serial));
    else if (!eval)
        eval = evals->probation;
    evals->seen.v[class_id] = serial;
    if (current(eval, fw, class_id, serial)) {
        mst_eval_sync(eval);
        eval->last_used = ++evals->clock;
        return eval;
    }
    const size_t before = bytes_of(eval);
    mst_eval_clear(eval);
    mst_eval_compile(eval, fw, class_id);
    mst_eval_scan(eval);
    eval->last_used = ++evals->clock;
    if (eval != evals->probation && bytes_of(eval) > before)
        (void)trim(evals);
    return eval;
}

/* The filters for devices and for exclusive claims write to their states during a trial. */
static bool has_linked_state(const struct mst_eval *eval)
{
    for (uint32_t i = 0; i < eval->filter_count; i++)
        if (eval->fw->slots[eval->filters[i]].plugin->links)
            return true;
    return false;
}

/* The reference for mst_eval_borrow. */
[[maybe_unused]] static bool is_as_compiled(struct mst_eval *eval, uint32_t pod)
{
    struct mst_eval *fresh = mst_eval_for_filters(eval->owner, eval->fw, pod, eval->peer);
    bool same = fresh->pre_code == eval->pre_code && fresh->skipped == eval->skipped &&
                fresh->counting == eval->counting;
    for (uint32_t row = 0; same && row < eval->fw->view.nodes->count; row++)
        same = mst_eval_row_verdict(fresh, 0, row) == mst_eval_row_verdict(eval, 0, row);
    mst_eval_free(fresh);
    return same;
}

struct mst_eval *mst_eval_borrow(struct mst_evals *evals, const struct mst_framework *fw,
                                 uint32_t pod, const struct mst_eval *peer, struct mst_arena *arena)
{
    const uint32_t class_id = fw->view.cluster->pods.v[pod].class_id;
    const struct mst_class *class = mst_cluster_class(fw->view.cluster, class_id);
    const struct mst_eval *cached = class_id < evals->by_class.n && evals->by_class.v[class_id]
                                        ? evals->by_class.v[class_id]
                                        : evals->probation;
    if (!current(cached, fw, class_id, class->serial) || cached->pre_code != MST_SUCCESS ||
        has_linked_state(cached))
        return NULL;
    mst_assert(!cached->frame && !cached->skips_kept);
    struct mst_eval *eval = mst_arena_alloc(arena, sizeof(*eval));
    *eval = *cached;
    eval->peer = peer;
    eval->renewed = (struct mst_arena){ 0 };
    eval->counting = 0;
    /* The cache's counters stand for all rows, and a trial moves its own. */
    for (uint32_t i = 0; i < eval->domain_filter_count; i++) {
        const uint32_t slot = eval->domain_filters[i];
        const struct mst_slot *s = &fw->slots[slot];
        struct mst_pre_filter answer = { .code = MST_SUCCESS };
        if (eval->skipped >> slot & 1)
            continue;
        if (peer && s->plugin->links)
            answer.state = peer->filter_state[slot];
        else
            s->plugin->pre_filter(&fw->view, s->instance, class, arena, &answer);
        mst_assert(answer.code == MST_SUCCESS && answer.state);
        eval->filter_state[slot] = answer.state;
        eval->counting |= UINT64_C(1) << slot;
    }
    mst_assert_slow(is_as_compiled(eval, pod));
    return eval;
}

static void take_back(struct mst_eval *eval, uint64_t mark)
{
    if (eval->change_at <= mark)
        return;
    const struct mst_class *class = mst_cluster_class(eval->fw->view.cluster, eval->class_id);
    if (current(eval, eval->fw, eval->class_id, class->serial))
        mst_eval_sync(eval);
    else
        eval->set_generation = UINT64_MAX; /* Its states must not become current again. */
    eval->change_at = mark;
}

void mst_evals_forget_changes(struct mst_evals *evals, struct mst_cluster *cluster, uint64_t mark)
{
    /* Looking at a row takes steps from the budget for devices, so no look may move or go. */
    if (cluster->pod_moved || mark < cluster->nodes.change_first ||
        mark == mst_nodes_change_end(&cluster->nodes))
        return;
    take_back(evals->probation, mark);
    MST_EACH_ITEM (eval, evals->cached)
        take_back(*eval, mark);
    mst_nodes_forget_changes(&cluster->nodes, mark);
}
