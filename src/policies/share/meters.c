/*
 * meters.c - the usage of each team and counter, summed over the time that this engine has led.
 *
 * A meter is found by the names of both, so it survives an edit of the tree that keeps them.
 */
#include "share/share_internal.h"

static struct mst_str key_of(const struct mst_share *s, uint32_t team, uint32_t counter,
                             struct mst_buf *key)
{
    mst_buf_set(key, mst_sym_str(s->engine->syms, s->teams[team].name));
    mst_buf_char(key, '\0');
    mst_buf_str(key, mst_sym_str(s->engine->syms, s->ledger.counters.v[counter].name));
    return mst_buf_span(key);
}

static struct mst_meter reading(const struct mst_meters *meters, struct mst_str key, int64_t now_ns)
{
    uint64_t at;
    struct mst_meter m = { 0 };
    if (mst_map_get(&meters->index, key, &at))
        m = meters->all.v[at];
    const __int128 passed_ns = MST_MAX(now_ns - m.at_ns, (int64_t)0);
    m.amount_ns += m.usage * passed_ns;
    m.held_ns += m.held * passed_ns;
    m.at_ns = now_ns;
    return m;
}

static void set(struct mst_meters *meters, struct mst_str key, struct mst_meter meter)
{
    uint64_t at;
    if (mst_map_get(&meters->index, key, &at)) {
        meters->all.v[at] = meter;
    } else if (meter.usage || meter.amount_ns) {
        mst_map_set(&meters->index, key, meters->all.n);
        mst_vec_push(&meters->all, meter);
    }
}

/* Continues the readings of `from`, for the teams whose usage has changed. */
static void follow_usage(struct mst_share *s, const struct mst_meters *from)
{
    const struct mst_ledger *l = &s->ledger;
    const int64_t now_ns = s->engine->now_ns;
    MST_AUTO(mst_buf) text = { 0 };
    for (uint32_t team = MST_TEAM_ROOT + 1; team < s->team_count; team++) {
        if (l->accounts[team].usage_generation <= s->meters.generation)
            continue;
        for (uint32_t r = 0; r < l->counters.n; r++) {
            const struct mst_str key = key_of(s, team, r, &text);
            struct mst_meter m = reading(from, key, now_ns);
            m.usage = l->accounts[team].of[r].usage;
            m.held = l->accounts[team].of[r].held;
            set(&s->meters, key, m);
        }
    }
    s->meters.generation = l->generation;
}

void mst_meters_poll(struct mst_share *s)
{
    if (s->meters.layout != s->ledger.layout) {
        struct mst_meters old = s->meters;
        s->meters = (struct mst_meters){ .layout = s->ledger.layout };
        follow_usage(s, &old);
        mst_meters_done(&old);
    } else if (s->meters.generation < s->ledger.accounts[MST_TEAM_ROOT].usage_generation) {
        follow_usage(s, &s->meters);
    }
}

void mst_meters_done(struct mst_meters *meters)
{
    mst_map_done(&meters->index);
    mst_vec_done(&meters->all);
}

void mst_share_read_meters(const struct mst_engine *engine, int64_t now_ns,
                           struct mst_share_report *report)
{
    const struct mst_share *s = engine->share;
    MST_AUTO(mst_buf) text = { 0 };
    for (uint32_t team = MST_TEAM_ROOT + 1; team < report->queues.n; team++)
        for (uint32_t r = 0; r < report->resources.n; r++) {
            const struct mst_meter m = reading(&s->meters, key_of(s, team, r, &text), now_ns);
            report->queues.v[team].amounts[r].usage_seconds = (double)m.amount_ns / MST_NS_PER_S;
            report->queues.v[team].amounts[r].held_seconds = (double)m.held_ns / MST_NS_PER_S;
        }
}
