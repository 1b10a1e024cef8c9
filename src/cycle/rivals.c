/*
 * rivals.c - see rivals.h.
 */
#include "cycle/rivals.h"

#include "cycle/engine_internal.h"

#define WINDOW_NS (60 * MST_NS_PER_S)
#define HANDOVER_NS (10 * MST_NS_PER_S) /* the last leader's bindings may still arrive */
enum { YIELD_BINDINGS = 10 };

void mst_rivals_pod_bound(struct mst_engine *engine, uint32_t pod)
{
    struct mst_rivals *rivals = &engine->rivals;
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    /* A binding that seemed to fail may have worked, unless the server reported a conflict. */
    const bool maybe_ours =
        mst_str_is(p->scheduled.reason, "SchedulerError") &&
        !(p->scheduled.message.n && strstr(p->scheduled.message.p, "is already assigned"));
    if (!engine->begun || engine->now_ns < rivals->began_ns + HANDOVER_NS || maybe_ours)
        return;
    const struct mst_str name = engine->frameworks[p->profile].scheduler_name;
    const uint32_t adapter = mst_adapter_of_scheduler(name);
    struct mst_rival_window *window = &rivals->windows[adapter];
    rivals->bindings++;
    if (engine->now_ns >= window->end_ns) {
        *window = (struct mst_rival_window){ .end_ns = engine->now_ns + WINDOW_NS };
        mst_effect_event(engine, pod, true, MST_REASON_RIVAL, "Binding",
                         mst_arena_printf(&engine->arena,
                                          "another scheduler answers to schedulerName %.*s and has "
                                          "bound this pod: stop or rename one of the two",
                                          MST_ARG(name)));
    }
    if (++window->bindings >= YIELD_BINDINGS && adapter < MST_ADAPTER_COUNT)
        mst_adapters_yield(engine->adapters, adapter, engine->now_ns, window->end_ns + WINDOW_NS);
}

uint64_t mst_rivals_bindings(const struct mst_engine *engine)
{
    return engine->rivals.bindings;
}
