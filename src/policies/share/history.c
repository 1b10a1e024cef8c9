/*
 * history.c - each team's recent use of the cluster, and its stored form.
 *
 * While a team's largest fraction of a shared resource is u, its history h approaches u, by half
 * in each half-life. Time counts in whole seconds, and all arithmetic is in integers.
 * Between changes of usage, the order of teams sees h in steps of RANK_STEP_S, so that it changes
 * only at known times.
 *
 * The stored form has h and u, so it needs a write only after usage has changed:
 *     {"time": SECONDS, "queues": {"NAME": [h, u]}}, in units of 2^-40
 */
#include "api/queue_objects.h"
#include "backlog/backlog.h"
#include "codec/json.h"
#include "effects/queue_writes.h"
#include "share/share_internal.h"

#define WRITE_NS (60 * MST_NS_PER_S)
#define ONE (INT64_C(1) << 60)
#define LN_2 INT64_C(799144290325165979) /* times ONE */
enum { TERMS = 18, HALVINGS_MAX = 48, RANK_STEP_S = 60 };

/* 2^(-seconds / half-life), times ONE. */
static int64_t decay(int64_t seconds, int64_t half_life_ns)
{
    const __int128 ns = (__int128)MST_MAX(seconds, (int64_t)0) * MST_NS_PER_S;
    if (ns / half_life_ns > HALVINGS_MAX)
        return 0;
    const __int128 x = ns % half_life_ns * LN_2 / half_life_ns;
    int64_t sum = ONE, term = ONE; /* the series of e^-x */
    for (int i = 1; i <= TERMS && term; i++) {
        term = (int64_t)(term * x / ONE) / -i;
        sum += term;
    }
    return sum >> (int)(ns / half_life_ns);
}

static int64_t decayed(struct mst_team_history h, int64_t factor)
{
    return h.present + (int64_t)((__int128)(h.past - h.present) * factor / ONE);
}

static int64_t now_s(const struct mst_share *s)
{
    return s->engine->now_ns / MST_NS_PER_S;
}

static int64_t step_s(const struct mst_share *s)
{
    return now_s(s) - MST_MAX(now_s(s) - s->history.at_s, (int64_t)0) % RANK_STEP_S;
}

static int64_t decay_until(const struct mst_share *s, int64_t at_s)
{
    return decay(at_s - s->history.at_s, s->ledger.args.half_life_ns);
}

int64_t mst_team_history_of(const struct mst_share *s, uint32_t team)
{
    return s->ledger.args.half_life_ns ? decayed(s->teams[team].history, decay_until(s, now_s(s)))
                                       : 0;
}

int64_t mst_team_history_ranked(const struct mst_share *s, uint32_t team)
{
    const int64_t at_s = step_s(s);
    return decayed(s->teams[team].history,
                   at_s == s->history.ranked_s ? s->history.factor : decay_until(s, at_s));
}

int64_t mst_team_history_deadline(const struct mst_share *s)
{
    struct mst_ref holder;
    if (!s->ledger.tree)
        return INT64_MAX;
    /* A new order can let jobs pass a reservation. */
    if (s->ledger.args.half_life_ns && mst_backlog_holder(s->engine, 0, &holder))
        return MST_MIN(s->history.write_ns, (step_s(s) + RANK_STEP_S) * MST_NS_PER_S);
    return s->history.write_ns;
}

static int64_t fraction_of(const struct mst_ledger *l, uint32_t team)
{
    int64_t most = 0;
    for (uint32_t r = 0; r < l->counters.n; r++) {
        const int64_t capacity = l->counters.v[r].capacity;
        const int64_t usage = MST_MIN(l->accounts[team].of[r].usage, capacity);
        if (l->counters.v[r].shared && usage)
            most = MST_MAX(most, (int64_t)((__int128)usage * MST_HISTORY_ONE / capacity));
    }
    return most;
}

static void advance(struct mst_share *s)
{
    if (s->history.at_s == now_s(s))
        return;
    const int64_t factor = decay_until(s, now_s(s));
    for (uint32_t team = 0; team < s->team_count; team++)
        s->teams[team].history.past = decayed(s->teams[team].history, factor);
    s->history.at_s = now_s(s);
    s->history.factor = ONE;
}

static void follow_usage(struct mst_share *s)
{
    const struct mst_ledger *l = &s->ledger;
    const bool all = s->history.capacity_generation != s->capacity_generation;
    for (uint32_t team = 1; team < s->team_count; team++) {
        if (!all && l->accounts[team].usage_generation <= s->history.generation)
            continue;
        const int64_t present = fraction_of(l, team);
        if (present == s->teams[team].history.present)
            continue;
        advance(s);
        s->teams[team].history.present = present;
        s->history.write_ns = MST_MAX(s->history.written_ns + WRITE_NS, s->engine->now_ns);
    }
    s->history.generation = l->generation;
    s->history.capacity_generation = s->capacity_generation;
}

static void store(struct mst_share *s)
{
    struct mst_json_writer w = { .out = &s->history.written };
    s->history.written.n = 0;
    mst_jw_object_begin(&w);
    mst_jw_put_int(&w, "time", s->history.at_s);
    mst_jw_put_object(&w, "queues");
    for (uint32_t team = 1; team < s->team_count; team++) {
        const struct mst_team_history h = s->teams[team].history;
        if (!h.past && !h.present)
            continue;
        mst_jw_key_str(&w, mst_sym_str(s->engine->syms, s->teams[team].name));
        mst_jw_array_begin(&w);
        mst_jw_int(&w, h.past);
        mst_jw_int(&w, h.present);
        mst_jw_array_end(&w);
    }
    mst_jw_object_end(&w);
    mst_jw_object_end(&w);
    mst_effect_queue_usage(s->engine, mst_buf_span(&s->history.written),
                           mst_team_store_copy(s->store));
    s->history.written_ns = s->engine->now_ns;
    s->history.write_ns = INT64_MAX;
}

void mst_team_history_poll(struct mst_share *s)
{
    if (!s->ledger.args.half_life_ns || !s->ledger.tree)
        return;
    if (s->history.generation != s->ledger.accounts[MST_TEAM_ROOT].usage_generation ||
        s->history.capacity_generation != s->capacity_generation)
        follow_usage(s);
    s->history.generation = s->ledger.accounts[MST_TEAM_ROOT].usage_generation;
    if (s->history.ranked_s != step_s(s)) {
        s->history.ranked_s = step_s(s);
        s->history.factor = decay_until(s, s->history.ranked_s);
        for (uint32_t team = 0; team < s->team_count; team++)
            if (s->ranks[team].slot != MST_SLOT_NONE)
                mst_order_touch(s, team);
    }
    if (s->history.write_ns <= s->engine->now_ns)
        store(s);
}

/* ---- failover ---- */

static bool read_fraction(const struct mst_value *v, int64_t *out)
{
    return mst_value_int(v, out) && *out >= 0 && *out <= MST_HISTORY_ONE;
}

static bool parse(struct mst_share *s, struct mst_str text)
{
    const struct mst_value *root;
    struct mst_err err = { 0 };
    mst_arena_reset(&s->scratch);
    if (mst_json_parse(text, NULL, &s->scratch, NULL, &root, &err))
        return false;
    const struct mst_value *at = mst_value_get(root, "time"),
                           *queues = mst_value_get(root, "queues");
    if (!at || !mst_value_int(at, &s->history.stored_s) || s->history.stored_s < 0 || !queues ||
        queues->type != MST_OBJECT || queues->n > MST_TEAMS_MAX + 1) /* and `default` */
        return false;
    MST_EACH_MEMBER (key, queues) {
        const struct mst_value *pair = key + 1;
        struct mst_usage_record record;
        if (pair->type != MST_ARRAY || pair->n != 2 ||
            !read_fraction(pair + 1, &record.history.past) ||
            !read_fraction(pair + 2, &record.history.present))
            return false;
        record.name = mst_sym_of(s->engine->syms, mst_value_str(key));
        mst_vec_push(&s->history.stored, record);
    }
    return true;
}

void mst_team_history_read(struct mst_share *s, const struct mst_object *object)
{
    const struct mst_value *text = mst_value_get(object->u.foreign.spec, MST_QUEUE_USAGE_KEY);
    if (!s->ledger.args.half_life_ns || s->engine->begun || !text)
        return;
    s->history.ns = object->u.meta.namespace_;
    s->history.stored.n = 0;
    s->history.unreadable = text->type != MST_STRING || !parse(s, mst_value_str(text));
    if (s->history.unreadable)
        s->history.stored.n = 0;
    s->stale = true;
}

void mst_team_history_restore(struct mst_share *s)
{
    if (!s->ledger.tree)
        return;
    s->history.at_s = s->history.stored_s;
    s->history.ranked_s = INT64_MIN;
    for (uint32_t team = 0; team < s->team_count; team++)
        s->teams[team].history = (struct mst_team_history){ 0 };
    for (uint32_t i = 0; i < s->history.stored.n; i++) {
        const uint32_t team = mst_team_find(s->ledger.tree, s->history.stored.v[i].name);
        if (team != MST_TEAM_NONE)
            s->teams[team].history = s->history.stored.v[i].history;
    }
    if (s->engine->begun)
        s->history.stored.n = 0;
}
