/*
 * refused.c - see refused.h.
 */
#include "diagnosis/refused.h"

#include "api/refusal.h"
#include "codec/doc.h"
#include "codec/packed.h"
#include "diagnosis/diagnosis_internal.h"

/* Two pods that reach a kubelet within this time may have been given the same capacity. */
enum { RACE_S = 10 };

static const struct mst_pod *pod_at(const struct mst_facts *facts, uint32_t index)
{
    const struct mst_object *object = mst_facts_object(facts, index);
    return object && object->kind == MST_KIND_POD ? &object->u.pod : NULL;
}

/* The reason "OutOfcpu" names the resource. For a device, the message does, if there is one. */
static bool competes(const struct mst_facts *facts, const struct mst_pod *pod,
                     struct mst_str message, const struct mst_pod *other)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_str reason = pod->status.reason;
    mst_requests own = { 0 }, taken = { 0 };
    mst_pod_requests(facts->server->syms, pod, 0, &arena, &own);
    mst_pod_requests(facts->server->syms, other, 0, &arena, &taken);
    MST_EACH_ITEM (r, own) {
        const struct mst_str name = mst_sym_str(facts->server->syms, r->name);
        const bool named = !mst_str_contains(message, "/") || mst_str_contains(message, name.p);
        const bool refused = mst_str_has_prefix(reason, "OutOf")
                                 ? mst_str_eq(reason, mst_arena_printf(&arena, "OutOf%s", name.p))
                                 : named && mst_str_contains(name, "/");
        MST_EACH_ITEM (t, taken)
            if (refused && t->name == r->name && t->amount > 0)
                return true;
    }
    return mst_str_is(reason, "OutOfpods");
}

/* Returns the pod of another scheduler that took the resource closest to the refusal, or NULL. */
static const struct mst_pod *find_rival(const struct mst_facts *facts, const struct mst_pod *pod,
                                        struct mst_str message)
{
    const struct mst_pod *rival = NULL;
    int64_t nearest_s = RACE_S + 1;
    for (uint32_t i = 0; pod->status.start_time.set && i < facts->server->served.n; i++) {
        const struct mst_pod *other = pod_at(facts, i);
        if (!other || other->spec.node_name != pod->spec.node_name ||
            other->spec.scheduler_name == pod->spec.scheduler_name ||
            !other->status.start_time.set || mst_pod_was_refused(facts->server->syms, other))
            continue;
        const int64_t a = pod->status.start_time.unix_s, b = other->status.start_time.unix_s;
        const int64_t apart_s = a > b ? a - b : b - a;
        if (apart_s < nearest_s && competes(facts, pod, message, other)) {
            nearest_s = apart_s;
            rival = other;
        }
    }
    return rival;
}

struct mst_refusal_text mst_refusal_describe(const struct mst_facts *facts,
                                             const struct mst_pod *pod, struct mst_arena *arena)
{
    const struct mst_syms *syms = facts->server->syms;
    const struct mst_str reason = pod->status.reason;
    const struct mst_object *object =
        mst_facts_object(facts, mst_facts_find(facts, pod->meta.namespace_, pod->meta.name));
    const struct mst_str message =
        mst_value_text(mst_value_unpack(object->source, arena), "status.message");
    struct mst_refusal_text out = {
        mst_arena_printf(arena, "was refused by the kubelet of node %.*s: %s",
                         MST_ARG(mst_sym_str(syms, pod->spec.node_name)),
                         mst_evidence_quote(reason, message, arena).p),
        "check whether the node has lost capacity, or gets pods from another scheduler, "
        "from static manifests or through spec.nodeName"
    };
    if (mst_str_is(reason, "TopologyAffinityError")) {
        out.remedy = "muster does not see NUMA nodes: request whole nodes or equal shares of a "
                     "socket, or set the kubelet's topologyManagerPolicy to best-effort";
        return out;
    }
    /* The device manager gives this reason both for broken GPUs and for those that are taken. */
    if (mst_str_is(reason, "UnexpectedAdmissionError"))
        out.remedy =
            "check the node's devices and device plugins, and cordon it until they are healthy";
    const struct mst_pod *rival = find_rival(facts, pod, message);
    if (!rival || mst_str_contains(message, "no healthy devices"))
        return out;
    out.cause =
        mst_arena_printf(arena, "%s, just as a second scheduler, %.*s, put pod %.*s/%.*s there",
                         out.cause.p, MST_ARG(mst_sym_str(syms, rival->spec.scheduler_name)),
                         MST_ARG(mst_sym_str(syms, rival->meta.namespace_)),
                         MST_ARG(rival->meta.name));
    out.remedy = "two schedulers have probably assigned the same capacity: give each its own nodes "
                 "(chart value dedicatedNodes), or raise waitForOtherSchedulers";
    return out;
}

void mst_note_refusal(const struct mst_facts *facts, uint32_t index, struct mst_arena *arena,
                      struct mst_explanation *e)
{
    const struct mst_syms *syms = facts->server->syms;
    const struct mst_pod *pending = mst_facts_pending_pod(facts, index), *newest = NULL;
    const uint64_t lineage = mst_pod_lineage(syms, pending);
    for (uint32_t i = 0; i < facts->server->served.n; i++) {
        const struct mst_pod *pod = pod_at(facts, i);
        if (pod && pod->meta.namespace_ == pending->meta.namespace_ &&
            mst_pod_was_refused(syms, pod) && mst_pod_lineage(syms, pod) == lineage &&
            (!newest || pod->status.start_time.unix_s > newest->status.start_time.unix_s))
            newest = pod;
    }
    if (newest)
        APPEND(arena, e->cause, "; earlier, its pod %.*s %s", MST_ARG(newest->meta.name),
               mst_refusal_describe(facts, newest, arena).cause.p);
}
