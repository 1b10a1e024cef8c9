/*
 * cause_words.c - the words for the causes of cause.h.
 */
#include "api/members.h"
#include "base/time_text.h"
#include "remedy/cause.h"

#define TEXT(...) mst_arena_printf(arena, __VA_ARGS__)

static const char *kind_of(const struct mst_cause *c)
{
    return c->composite ? "CompositePodGroup" : "PodGroup";
}

static const char *time_of(const struct mst_cause *c, struct mst_arena *arena)
{
    MST_AUTO(mst_buf) at = {};
    if (c->origin_s)
        mst_duration_print_short((c->at_s - c->origin_s) * MST_NS_PER_S, &at);
    else if (c->at_s)
        mst_time_print(c->at_s, 0, &at);
    else
        mst_buf_text(&at, "an unknown time");
    return mst_arena_str(arena, mst_buf_span(&at)).p;
}

struct mst_str mst_cause_occasion(const struct mst_cause *c, struct mst_arena *arena)
{
    return TEXT("at %s%s%.*s", time_of(c, arena), c->detail.n ? ": " : "", MST_ARG(c->detail));
}

static struct mst_str eviction_text(const struct mst_cause *c, struct mst_arena *arena)
{
    if (c->object.n)
        return TEXT("evicted at %s for %.*s", time_of(c, arena), MST_ARG(c->object));
    return TEXT("%s at %s", c->kind == MST_WHY_RELEASED ? "released" : "preempted",
                time_of(c, arena));
}

static struct mst_str part_text(const struct mst_cause *c, struct mst_arena *arena)
{
    const long long left = c->need - c->have;
    return TEXT("it starts with %lld of %lld pods; %s%s%.*s", (long long)c->have,
                (long long)c->need, left == 1 ? "one more waits" : TEXT("%lld more wait", left).p,
                c->object.n ? " for " : ": ", MST_ARG(c->object.n ? c->object : c->detail));
}

static struct mst_str core_sentence(const struct mst_cause *c, struct mst_arena *arena)
{
    const long long have = c->have, need = c->need;
    const char *units = c->composite ? "child group" : "pod";
    switch (c->kind) {
    case MST_WHY_NONE: return MST_STR_NONE;
    case MST_WHY_MISSING_GROUP:
        return TEXT("the %s %.*s does not exist", kind_of(c), MST_ARG(c->object));
    case MST_WHY_CYCLE: return c->detail.n ? c->detail : MST_STR("it is its own ancestor");
    case MST_WHY_TOO_FEW:
        return TEXT("%.*s has only %lld of its %lld required %ss",
                    MST_ARG(c->object.n ? c->object : MST_STR("it")), have, need, units);
    case MST_WHY_LACKS_ROLE:
        return MST_STR("a pod that no other can replace is missing, such as rank 0");
    case MST_WHY_NO_PODS:
        return c->detail.n
                   ? c->detail
                   : mst_str_of(c->composite ? "its groups have no pods" : "no pod names it");
    case MST_WHY_NONE_LEFT: return MST_STR("no member is left");
    case MST_WHY_GATED: return MST_STR("scheduling gates hold every member");
    case MST_WHY_UNTRIED: return MST_STR("not attempted yet");
    case MST_WHY_FAILED_POD:
        return TEXT("pod %.*s has failed: %.*s", MST_ARG(c->object), MST_ARG(c->detail));
    case MST_WHY_LOST:
        return TEXT("%lld of at least %lld %s are left", have, need,
                    c->composite ? "child groups" : "members");
    case MST_WHY_RAISED:
        return TEXT("%s is %lld, and it has %lld %s%s%s%.*s",
                    c->composite ? "minGroupCount" : "minCount", need, have, units,
                    have == 1 ? "" : "s", c->detail.n ? ": " : "", MST_ARG(c->detail));
    case MST_WHY_EVICTED:
    case MST_WHY_RELEASED:
        return TEXT("%s%s%.*s", eviction_text(c, arena).p, c->detail.n ? ": " : "",
                    MST_ARG(c->detail));
    case MST_WHY_IN_PART: return part_text(c, arena);
    case MST_WHY_UNKNOWN:
    case MST_WHY_UNREADABLE:
    case MST_WHY_HELD:
    case MST_WHY_REPORTED ... MST_WHY_RESTARTING:
    case MST_WHY_BROKEN:
    case MST_WHY_NOT_READY:
    case MST_WHY_MISTAKE ... MST_WHY_ROOM: break;
    }
    return c->detail.n ? c->detail : MST_STR("the cause is unknown");
}

struct mst_str mst_cause_sentence(const struct mst_cause *c, struct mst_arena *arena)
{
    return mst_with_absent(core_sentence(c, arena), c->terminating, c->lost, arena);
}

struct mst_str mst_cause_brief(const struct mst_cause *c, struct mst_arena *arena)
{
    if (c->kind == MST_WHY_MISSING_GROUP)
        return TEXT("missing %s", kind_of(c));
    if (c->kind == MST_WHY_TOO_FEW)
        return mst_str_of(c->composite ? "too few child groups" : "too few pods");
    if (c->kind == MST_WHY_EVICTED || c->kind == MST_WHY_RELEASED)
        return eviction_text(c, arena);
    if (c->kind == MST_WHY_BROKEN || c->kind == MST_WHY_NOT_READY)
        return TEXT("%s: %.*s", c->kind == MST_WHY_BROKEN ? "broken" : "not ready",
                    MST_ARG(c->detail));
    return mst_cause_sentence(c, arena);
}
