/*
 * causes.c - what is reported when a waiter fails again, and while it is parked.
 *
 * Not here: the Event on its workload (notices.c).
 */
#include "backlog/backlog_internal.h"
#include "cluster/nominees.h"
#include "effects/effects.h"
#include "effects/stored_text.h"

#define EVENT_INTERVAL_NS (5 * MST_MINUTE_NS)
#define QUIET_MIN_NS (5 * MST_MINUTE_NS)
#define QUIET_MAX_NS (40 * MST_MINUTE_NS)

/* The plugins that reject the group, its minimum, and whether it preempts; or the error. */
static uint64_t cause_of(const struct mst_engine *engine, const struct mst_group_try *t,
                         struct mst_str error)
{
    if (error.p)
        return mst_hash(error.p, error.n);
    if (t->awaits_volume)
        return mst_hash(t->text.p, t->text.n);
    uint64_t slots = 0;
    for (uint32_t i = 0; i < t->member_count; i++)
        if (t->members[i].state == MST_MEMBER_REJECTED)
            slots |= t->members[i].pick.slots;
    const uint64_t parts[] = { slots, t->evicting, t->refused_early,
                               (uint64_t)engine->cluster.groups.v[t->group].min_count };
    return mst_hash(parts, sizeof(parts));
}

struct mst_str mst_excess_text(struct mst_engine *engine, const struct mst_waiter *w,
                               struct mst_arena *arena)
{
    const struct mst_need *need = &w->park.need;
    struct mst_domain_tally *tally = &engine->backlog->tally;
    if (!need->count || !mst_need_allowed_count(need))
        return MST_STR_NONE;
    if (mst_need_best_capacity(need, &engine->cluster, tally) >= need->count)
        return MST_STR_NONE;
    return mst_arena_printf(arena,
                            "%s: even when empty, the nodes that it may use hold %lld of the %lld "
                            "pods that it needs%s%s",
                            tally->values ? MST_SAYS_EXCEEDS_DOMAINS : MST_SAYS_EXCEEDS,
                            (long long)tally->max, (long long)need->count,
                            tally->values ? " in one " : "",
                            tally->values ? mst_sym_str(engine->syms, need->domain_key).p : "");
}

bool mst_backlog_exceeds(const struct mst_engine *engine, struct mst_ref entity)
{
    const struct mst_waiter *w = engine->backlog ? mst_waiter_find(engine, entity) : NULL;
    return w && w->notice.exceeds;
}

bool mst_text_names_hold(struct mst_str text)
{
    bool any = false;
    for (int kind = MST_NOMINEE_RESERVED; kind < MST_NOMINEE_KINDS; kind++)
        any |= mst_str_contains(text, mst_nominee_texts[kind].reason);
    return any;
}

static void note_rejection(struct mst_engine *engine, const struct mst_group_try *t)
{
    struct mst_backlog *b = engine->backlog;
    const struct mst_member *m = t->members, *end = m + t->member_count;
    while (m < end && m->state != MST_MEMBER_REJECTED)
        m++;
    b->rejection = m < end ? m->pick.message : MST_STR_NONE;
    b->rejection_has_event = m < end && !engine->cluster.pods.v[m->pod].placeholder;
}

/* The commands find a rejected member by the "0/" with which its message begins. */
void mst_backlog_share_cause(struct mst_engine *engine, const struct mst_failure *failure,
                             struct mst_pod_report *report)
{
    const struct mst_backlog *b = engine->backlog;
    struct mst_arena *arena = &engine->arena;
    struct mst_str cause = failure->own ? report->message : b->rejection;
    if (!b->rejection.n || failure->error)
        return;
    if (b->excess.n && mst_text_names_hold(cause))
        cause = mst_arena_printf(arena, "0/%u nodes are available: %.*s.",
                                 engine->cluster.nodes.count, MST_ARG(b->excess));
    else if (b->excess.n)
        cause = mst_arena_printf(arena, "%.*s %.*s", MST_ARG(cause), MST_ARG(b->excess));
    if (!failure->own)
        cause = mst_arena_printf(arena, "%.*s; %.*s", MST_ARG(report->message), MST_ARG(cause));
    report->note = report->message = cause;
    report->silent |= !failure->own && b->rejection_has_event;
}

static bool names_excess(struct mst_str message)
{
    return mst_str_contains(message, MST_SAYS_EXCEEDS) ||
           mst_str_contains(message, MST_SAYS_EXCEEDS_DOMAINS);
}

bool mst_backlog_member_knows(const struct mst_engine *engine, uint32_t pod,
                              const struct mst_failure *failure, struct mst_str *message)
{
    const struct mst_cond *old = &engine->cluster.pods.v[pod].scheduled;
    if (!engine->backlog || !engine->backlog->repeated || !mst_str_is(old->status, "False") ||
        mst_str_is(old->reason, "SchedulerError") != failure->error ||
        mst_str_is(old->reason, "NotReadyForScheduling") ||
        mst_str_is(old->reason, "SchedulingGated"))
        return false;
    const struct mst_waiter *w = engine->backlog->current;
    const bool tells_excess = w->notice.exceeds && engine->config->behaviour.report_waits;
    const bool own = failure->own || mst_waiter_is_pod(w) ||
                     names_excess(old->message) != tells_excess ||
                     mst_str_contains(old->message, mst_nominee_texts[MST_NOMINEE_RESTART].reason);
    if (!failure->error && (!own || mst_wording_of(old->message) == mst_wording_of(*message)))
        *message = old->message;
    return !mst_waiter_is_pod(w) || !engine->backlog->event_due;
}

bool mst_backlog_group_knows(const struct mst_engine *engine, const struct mst_cond *old,
                             const struct mst_cond *next)
{
    return engine->backlog && engine->backlog->repeated && mst_str_eq(old->reason, next->reason) &&
           mst_wording_of(old->message) == mst_wording_of(next->message);
}

static void report_repetition(struct mst_engine *engine, struct mst_waiter *w,
                              const struct mst_group_try *t, struct mst_str error)
{
    if (w->notice.event_ns && engine->now_ns - w->notice.event_ns < EVENT_INTERVAL_NS)
        return;
    struct mst_group_texts texts = { .condition = error };
    if (!error.p)
        mst_group_texts_of(engine, t, &engine->arena, &texts);
    w->notice.event_ns = engine->now_ns;
    mst_waiter_event(engine, w, true, "FailedScheduling", texts.condition);
}

/* ---- attempts ---- */

void mst_cause_note_group(struct mst_engine *engine, struct mst_waiter *w,
                          const struct mst_group_try *t, struct mst_str error)
{
    struct mst_backlog *b = engine->backlog;
    const uint64_t cause = cause_of(engine, t, error);
    b->current = w;
    b->repeated = cause == w->notice.cause && engine->config->behaviour.report_causes_once;
    w->notice.cause = cause;
    if (b->repeated)
        report_repetition(engine, w, t, error);
}

/* The end of an excess requeues the gang, whether or not the excess is reported. */
void mst_cause_note_lack(struct mst_engine *engine, struct mst_waiter *w,
                         const struct mst_group_try *t, bool lacks_capacity)
{
    struct mst_backlog *b = engine->backlog;
    b->excess = MST_STR_NONE;
    if (lacks_capacity && !w->singly)
        b->excess = mst_excess_text(engine, w, &engine->arena);
    w->notice.exceeds = b->excess.n > 0;
    if (lacks_capacity && engine->config->behaviour.report_waits)
        note_rejection(engine, t);
}

void mst_cause_note_pod(struct mst_engine *engine, struct mst_waiter *w, uint64_t cause)
{
    struct mst_backlog *b = engine->backlog;
    b->current = w;
    b->repeated = cause == w->notice.cause && engine->config->behaviour.report_causes_once;
    b->event_due = !b->repeated || engine->now_ns - w->notice.event_ns >= w->notice.quiet_ns;
    w->notice.cause = cause;
    if (!b->event_due)
        return;
    w->notice.quiet_ns = b->repeated ? MST_MIN(2 * w->notice.quiet_ns, QUIET_MAX_NS) : QUIET_MIN_NS;
    w->notice.event_ns = engine->now_ns;
}

/* ---- reminders ---- */

bool mst_reminder_before(const void *ctx, uint32_t a, uint32_t b)
{
    const struct mst_backlog *all = ctx;
    const int64_t x = all->by_entity.v[a]->notice.remind_ns;
    const int64_t y = all->by_entity.v[b]->notice.remind_ns;
    return x != y ? x < y : a < b;
}

void mst_reminder_set(struct mst_engine *engine, struct mst_waiter *w)
{
    if (mst_waiter_is_pod(w))
        w->notice.remind_ns = w->notice.event_ns + MST_EVENT_RENEWAL_NS;
    else
        w->notice.remind_ns =
            MST_MAX(mst_backlog_reserves_from(engine, w->entity, w->args), engine->now_ns);
    mst_heap_put(&engine->backlog->reminders, mst_entity_slot(w->entity));
}

void mst_reminder_cancel(struct mst_backlog *b, const struct mst_waiter *w)
{
    (void)mst_heap_remove(&b->reminders, mst_entity_slot(w->entity));
}

int64_t mst_reminders_deadline(const struct mst_backlog *b)
{
    if (!b->reminders.count)
        return INT64_MAX;
    return b->by_entity.v[mst_heap_top(&b->reminders)]->notice.remind_ns;
}

static void repeat_event(struct mst_engine *engine, struct mst_waiter *w)
{
    const struct mst_cond *cond = &engine->cluster.pods.v[w->entity.row].scheduled;
    w->notice.event_ns = engine->now_ns;
    mst_reminder_set(engine, w);
    if (mst_str_is(cond->status, "False"))
        mst_waiter_event(engine, w, true, "FailedScheduling", cond->message);
    else /* The condition was lost, and an attempt writes it again. */
        mst_waiter_requeue(engine, w);
}

void mst_reminders_poll(struct mst_engine *engine)
{
    struct mst_backlog *b = engine->backlog;
    while (mst_reminders_deadline(b) <= engine->now_ns) {
        struct mst_waiter *w = b->by_entity.v[mst_heap_top(&b->reminders)];
        mst_focus_on(engine, w->entity);
        if (mst_waiter_is_pod(w)) {
            repeat_event(engine, w);
            continue;
        }
        mst_reminder_cancel(b, w);
        if (w->place.ahead)
            mst_reservation_publish(engine, w, "Queued",
                                    MST_STR("waiting behind a similar job, which reserves first"));
    }
}
