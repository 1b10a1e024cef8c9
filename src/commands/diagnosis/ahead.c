/*
 * ahead.c - stored pods that the run has placed before the one that is explained.
 *
 * Remedies see them on nodes, but they have none, so they cannot be stopped, moved or evicted.
 */
#include "diagnosis/diagnosis_internal.h"

/* `pod` is "ns/name". */
static bool is_only_placed(const struct mst_diagnosis *d, struct mst_str pod)
{
    const size_t cut = strcspn(pod.p, "/");
    const mst_sym ns = mst_sym_find(d->syms, (struct mst_str){ pod.p, cut });
    const uint32_t index = mst_facts_find(&d->facts, ns, mst_str_of(pod.p + cut + 1));
    return mst_facts_stored(&d->facts, index) && mst_facts_pending_pod(&d->facts, index);
}

struct mst_str mst_first_only_placed(const struct mst_diagnosis *d, const struct mst_fix *fix)
{
    for (const struct mst_change *c = fix->changes.v; c < fix->changes.v + fix->changes.n; c++) {
        const bool running = c->kind == MST_FIX_WAIT_JOBS || c->kind == MST_FIX_MOVE ||
                             c->kind == MST_FIX_CONSOLIDATE || c->kind == MST_FIX_FREE ||
                             c->kind == MST_FIX_PRIORITY;
        for (uint32_t i = 0; running && i < c->pods.n; i++)
            if (is_only_placed(d, c->pods.v[i]))
                return c->pods.v[i];
    }
    return MST_STR_NONE;
}

void mst_note_ahead(const struct mst_diagnosis *d, struct mst_arena *arena,
                    struct mst_explanation *e)
{
    struct mst_str ahead = MST_STR_NONE;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < e->fixes.n; i++) {
        const struct mst_str pod = mst_first_only_placed(d, &e->fixes.v[i]);
        ahead = ahead.n ? ahead : pod;
        if (!pod.n || e->fixes.v[i].kind == MST_FIX_WAIT_JOBS)
            e->fixes.v[kept++] = e->fixes.v[i];
    }
    e->fixes.n = kept;
    if (ahead.n)
        APPEND(arena, e->cause, "; the pending pod %.*s would be placed before it", MST_ARG(ahead));
}
