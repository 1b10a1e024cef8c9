/*
 * eval_subset.c - the single-pod algorithm within a set of nodes.
 *
 * The direct way reads the cached verdicts and scores of the set's rows alone, so trying every
 * domain of a key costs one pass over the nodes. Picks that need more (extenders, sampling, scores
 * that count pods) run the general algorithm on a frame in which all other rows are hidden.
 *
 * Invariants: both ways choose the same node. Plugins still count pods on the whole cluster.
 */
#include "eval/batch.h"
#include "eval/eval_internal.h"

void mst_subset_hide_others(struct mst_eval *eval, const struct mst_node_set *set)
{
    mst_assert(eval->frame);
    mst_vec_reserve(&eval->owner->kept, set->n);
    mst_verdict *kept = eval->owner->kept.v, *verdict = eval->verdict;
    for (uint32_t i = 0; i < set->n; i++)
        kept[i] = verdict[set->rows[i]];
    for (uint32_t row = 0, rows = eval->fw->view.nodes->count; row < rows; row++)
        verdict[row] = MST_VERDICT_HIDDEN;
    for (uint32_t i = 0; i < set->n; i++)
        verdict[set->rows[i]] = kept[i];
    mst_eval_refilter(eval);
}

bool mst_subset_begin(struct mst_eval *eval, const struct mst_pick_options *options)
{
    const struct mst_framework *fw = eval->fw;
    if (eval->pre_code != MST_SUCCESS || eval->restricted ||
        (eval->may_err && !fw->view.behaviour.filter_error_rejects_node) ||
        (options->batch && mst_signature_set(options->batch->signature)) ||
        mst_pick_wanted(fw, mst_pick_size(eval)) < mst_pick_size(eval))
        return false;
    mst_domain_begin(eval);
    return !mst_domain_may_score(eval);
}

/* Fills verdict[i] for the set's rows and `feasible` with those that pass. Returns how many do. */
static uint32_t filter_set(struct mst_eval *eval, uint32_t pod, mst_verdict *verdict,
                           uint32_t *feasible)
{
    const struct mst_node_set *set = eval->owner->pick.nodes;
    uint32_t n = 0;
    for (uint32_t i = 0, size = mst_pick_size(eval); i < size; i++) {
        const uint32_t row = mst_node_set_row(set, i);
        verdict[i] = mst_subset_verdict(eval, pod, row);
        feasible[n] = row;
        n += verdict[i] == MST_VERDICT_OK;
    }
    return n;
}

uint32_t mst_ranker_lowest(const struct mst_ranker *ranker, uint32_t *rows, uint32_t n)
{
    uint32_t kept = n > 0;
    for (uint32_t i = 1; i < n; i++) {
        const int order = ranker->compare(ranker->ctx, rows[i], rows[0]);
        if (order < 0)
            kept = 0;
        if (order <= 0)
            rows[kept++] = rows[i];
    }
    return kept;
}

/* The totals of the rows, normalised over these rows alone, up to a constant. */
static void sum_scores(const struct mst_eval *eval, const uint32_t *rows, uint32_t n,
                       int64_t *total)
{
    for (uint32_t i = 0; i < n; i++)
        total[i] = eval->base[rows[i]];
    for (uint32_t k = 0; k < eval->normalized_count; k++) {
        const int64_t *raw = eval->normalized[k].raw;
        const struct mst_slot *s = &eval->fw->slots[eval->normalized[k].slot];
        const int64_t weight = eval->weight[eval->normalized[k].slot];
        int64_t max = 0;
        for (uint32_t i = 0; i < n; i++)
            max = MST_MAX(max, raw[rows[i]]);
        for (uint32_t i = 0; max && i < n; i++)
            total[i] += weight * mst_normalized_score(s->plugin->normalize, raw[rows[i]], max);
    }
}

static uint32_t best_of(struct mst_eval *eval, const uint32_t *rows, uint32_t n)
{
    struct mst_evals *evals = eval->owner;
    struct mst_rng *rng = evals->pick.ties;
    const uint32_t *rank = mst_nodes_rank(eval->fw->view.nodes);
    mst_vec_reserve(&evals->scratch, n);
    int64_t *total = evals->scratch.v;
    sum_scores(eval, rows, n, total);
    uint32_t best = 0, ties = 1;
    for (uint32_t i = 1; i < n; i++) {
        if (total[i] < total[best])
            continue;
        ties = total[i] > total[best] ? 1 : ties + 1;
        if (ties == 1 || (rng ? mst_rng_below(rng, ties) == 0 : rank[rows[i]] < rank[rows[best]]))
            best = i;
    }
    return rows[best];
}

/* The message is made from eval->verdict, so this pick's verdicts stand there meanwhile. */
static void swap_verdicts(struct mst_eval *eval, mst_verdict *verdict)
{
    const struct mst_node_set *set = eval->owner->pick.nodes;
    for (uint32_t i = 0; i < mst_pick_size(eval); i++) {
        const mst_verdict other = eval->verdict[mst_node_set_row(set, i)];
        eval->verdict[mst_node_set_row(set, i)] = verdict[i];
        verdict[i] = other;
    }
}

/* The scan is the reference implementation of a series. */
[[maybe_unused]] static bool scan_agrees(struct mst_eval *eval, uint32_t pod,
                                         const struct mst_pick *pick)
{
    const struct mst_evals *evals = eval->owner;
    uint32_t *rows = evals->candidates.v, n = filter_set(eval, pod, evals->frame_verdict.v, rows);
    if (evals->pick.ranker)
        n = mst_ranker_lowest(evals->pick.ranker, rows, n);
    return n == pick->feasible && best_of(eval, rows, n) == pick->node;
}

void mst_subset_pick(struct mst_eval *eval, uint32_t pod, struct mst_arena *arena,
                     struct mst_pick *out)
{
    struct mst_evals *evals = eval->owner;
    const uint32_t size = mst_pick_size(eval);
    mst_assert(!eval->frame && size > 0);
    mst_vec_reserve(&evals->frame_verdict, size);
    mst_vec_reserve(&evals->candidates, size);
    mst_verdict *verdict = evals->frame_verdict.v;
    uint32_t *rows = evals->candidates.v;
    mst_mark_go(evals->marks, MST_PART_FILTER);
    const uint32_t finalists =
        out->in_series ? mst_series_finalists(eval, pod, rows, &out->feasible) : 0;
    if (!finalists)
        out->feasible = filter_set(eval, pod, verdict, rows);
    mst_assert_slow(!out->in_series || finalists || !out->feasible);
    mst_mark_halt(evals->marks, MST_PART_FILTER);
    evals->next_start %= size;
    if (!out->feasible) {
        swap_verdicts(eval, verdict);
        out->code = MST_UNSCHEDULABLE;
        out->message = mst_eval_message(eval, pod, arena, &out->slots);
        out->verdict = mst_pick_verdicts(eval, arena);
        swap_verdicts(eval, verdict);
        return;
    }
    mst_mark_go(evals->marks, MST_PART_SCORE);
    if (evals->pick.ranker && !finalists)
        out->feasible = mst_ranker_lowest(evals->pick.ranker, rows, out->feasible);
    out->node = best_of(eval, rows, finalists ? finalists : out->feasible);
    mst_assert_slow(!finalists || scan_agrees(eval, pod, out));
    out->code = MST_SUCCESS;
    mst_mark_halt(evals->marks, MST_PART_SCORE);
}
