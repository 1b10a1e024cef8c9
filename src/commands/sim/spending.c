/*
 * spending.c - see spending.h.
 */
#include "sim/spending.h"

#include "api/queue_objects.h"
#include "api/unmodelled.h"
#include "config/queue_args.h"
#include "context/context.h"
#include "engine/run_accounts.h"
#include "manifest/queue_maps.h"
#include "share/report.h"
#include "sim/apiserver_internal.h"

struct mst_sim_spending {
    struct mst_engine *engine;
    struct mst_apiserver *server;
    struct mst_run_entries *entries;
    int64_t due_ns;
    int64_t lasts_ns; /* At the rates between the last two counts, nothing changes before then. */
    struct mst_allocation_state last; /* count */
    int64_t told_s;                   /* `until_s` of the spending that the engine has */
    MST_VEC(struct mst_allocation_fate) fates;
    struct mst_map fate_of; /* by queue */
    bool counted;
    struct mst_arena scratch;
};

bool mst_scenario_has_allocations(const struct mst_scenario *scenario,
                                  const struct mst_config *config)
{
    const mst_team_source source = mst_config_queues(config).source;
    if (source == MST_TEAMS_OFF)
        return false;
    MST_EACH_ITEM (doc, scenario->docs) {
        const struct mst_foreign_group *object = &doc->object.u.foreign;
        if (doc->object.kind != mst_team_source_kind(source))
            continue;
        /* A comment with that word only costs time, whereas each forecast would parse the text. */
        const struct mst_value *document = mst_value_member(object->spec, MST_STR(MST_QUEUES_KEY));
        const struct mst_value *copy =
            mst_value_member(object->spec, MST_STR(MST_QUEUES_VALID_KEY));
        if (mst_meta_annotation(&object->meta, MST_ANN_ALLOCATION).p ||
            mst_str_contains(mst_value_text(document, ""), "allocation") ||
            mst_str_contains(mst_value_text(copy, ""), "allocation"))
            return true;
    }
    return false;
}

struct mst_sim_spending *mst_sim_spending_new(struct mst_engine *engine,
                                              struct mst_apiserver *server)
{
    struct mst_run_entries *entries = mst_runs_keep_entries(engine);
    if (!entries)
        return nullptr;
    struct mst_sim_spending *s = mst_calloc(1, sizeof(*s));
    *s = (struct mst_sim_spending){ engine, server, entries, .due_ns = server->clock->start_ns };
    return s;
}

void mst_sim_spending_free(struct mst_sim_spending *s)
{
    if (!s)
        return;
    mst_spending_done(&s->last.spending);
    mst_vec_done(&s->fates);
    mst_map_done(&s->fate_of);
    mst_arena_done(&s->scratch);
    mst_free(s);
}

int64_t mst_sim_spending_due(const struct mst_sim_spending *s)
{
    return s ? s->due_ns : MST_NEVER;
}

/* ---- counting ---- */

static double seconds_after(const struct mst_run_entry *e, int64_t from_s)
{
    const int64_t inside_ns = e->until_ns - MST_MAX(e->at_ns, from_s * MST_NS_PER_S);
    return inside_ns > 0 ? e->gpu_seconds * (double)inside_ns / (double)(e->until_ns - e->at_ns)
                         : 0;
}

static void note_fates(struct mst_sim_spending *s, const struct mst_allocation_state *state)
{
    const struct mst_team_tree *tree = mst_team_store_last_tree(mst_share_store(s->engine));
    const int64_t now_ns = s->server->clock->now_ns;
    s->lasts_ns = state->period.until_s * MST_NS_PER_S;
    if (!tree)
        return;
    (void)mst_parents_note(&s->last.spending.parents, tree);
    const struct mst_allocation_use *uses = mst_allocation_uses(tree, state, &s->scratch);
    for (uint32_t i = 0; i < tree->teams.n; i++) {
        const struct mst_team *team = &tree->teams.v[i];
        uint64_t at = s->fates.n;
        if (!team->allocation_s.set)
            continue;
        if (!mst_map_get(&s->fate_of, MST_KEY(team->name), &at)) {
            mst_map_set(&s->fate_of, MST_KEY(team->name), at);
            mst_vec_push(&s->fates, (struct mst_allocation_fate){ .queue = team->name });
        }
        struct mst_allocation_fate *fate = &s->fates.v[at];
        fate->allocation_s = team->allocation_s.value;
        fate->peak_s = MST_MAX(fate->peak_s, uses[i].seconds);
        const bool spent = mst_allocation_is_spent(team, uses[i], state);
        if (spent && !fate->spent_ns)
            fate->spent_ns = now_ns;
        const double step_s = uses[i].seconds - fate->used_s;
        fate->used_s = uses[i].seconds;
        if (step_s < 0) /* A period has begun, so the rate is unknown. */
            s->lasts_ns = now_ns;
        if (spent || step_s <= 0)
            continue;
        const double left_ns =
            ((double)fate->allocation_s - fate->used_s) / step_s * MST_ACCOUNTS_PERIOD_NS;
        s->lasts_ns = now_ns + (int64_t)MST_MIN(left_ns, (double)(s->lasts_ns - now_ns));
    }
}

/* Returns whether the input has brought a spending. A replay may begin before that one's time. */
static bool adopt_given(struct mst_sim_spending *s)
{
    const struct mst_allocation_state *given =
        mst_team_store_allocations(mst_share_store(s->engine));
    const int64_t ahead_ns = given->spending.until_s * MST_NS_PER_S - s->server->clock->now_ns;
    const bool is_new = given->spending.until_s != s->told_s;
    s->last.terms = given->terms;
    s->told_s = given->spending.until_s;
    if (!is_new || !s->told_s || ahead_ns > MST_ACCOUNTS_SILENCE_NS)
        return false;
    MST_AUTO(mst_buf) text = {};
    mst_spending_write(s->engine->syms, &given->spending, &text);
    mst_spending_read(s->engine->syms, mst_buf_span(&text), &s->last.spending);
    return true;
}

static void add_entries(struct mst_sim_spending *s)
{
    struct mst_spending *sum = &s->last.spending;
    const int64_t now_ns = s->server->clock->now_ns;
    if (!sum->until_s)
        sum->until_s = sum->recent_from_s = s->server->clock->start_ns / MST_NS_PER_S;
    s->last.period = mst_period_at(&s->last.terms, now_ns / MST_NS_PER_S);
    if (sum->from_s != s->last.period.from_s)
        MST_EACH_ITEM (row, sum->rows)
            row->seconds = 0;
    sum->from_s = s->last.period.from_s;
    if (s->entries->began_ns)
        mst_runs_enter_all(s->engine, now_ns);
    MST_EACH_ITEM (e, s->entries->list) {
        if (e->kind != MST_RUN_WENT_ON)
            continue;
        struct mst_spent_row *row =
            mst_spending_row(sum, e->team, e->model ? e->model : MST_SYM_EMPTY);
        row->seconds += seconds_after(e, MST_MAX(sum->until_s, sum->from_s));
        row->recent_seconds += seconds_after(e, sum->until_s);
    }
    s->entries->list.n = 0;
    mst_runs_count_held(s->engine, sum);
    sum->until_s = now_ns / MST_NS_PER_S;
    mst_arena_reset(&s->scratch);
    note_fates(s, &s->last);
}

/* ---- the ConfigMap ---- */

static struct mst_object *object_of(const struct mst_sim_spending *s, struct mst_arena *arena)
{
    return mst_queue_usage_with(s->server->scenario, s->engine->config, &s->last.spending, arena);
}

/* The server would keep each version, so they pass it by. */
void mst_sim_spending_tell(struct mst_sim_spending *s)
{
    if (!s || s->last.spending.until_s <= s->told_s)
        return;
    MST_AUTO(mst_arena) arena = {};
    s->told_s = s->last.spending.until_s;
    s->server->watcher(s->server->watcher_ctx,
                       &(struct mst_event){ MST_EVENT_SET, .object = object_of(s, &arena) });
}

static bool has_spending_key(const struct mst_scenario *scenario)
{
    const struct mst_scenario_doc *usage = mst_queue_map_find(scenario, MST_QUEUE_USAGE_NAME);
    return usage && mst_value_member(usage->object.u.foreign.spec, MST_STR(MST_QUEUE_SPENDING_KEY));
}

bool mst_sim_spending_count(struct mst_sim_spending *s)
{
    const bool is_first = !s->counted;
    const bool is_given = adopt_given(s) || !s->told_s;
    s->counted = true;
    while (s->due_ns <= s->server->clock->now_ns)
        s->due_ns += MST_ACCOUNTS_PERIOD_NS;
    /* At first the input's own state holds, even if that has no spending. */
    const struct mst_scenario *scenario = s->server->scenario;
    const bool has_state =
        scenario->has_stored_pods || mst_queue_map_find(scenario, MST_QUEUE_USAGE_NAME);
    if (is_first && is_given && has_state) {
        if (!s->told_s && has_spending_key(scenario)) /* Nobody knows when it will be repaired. */
            s->due_ns = MST_NEVER;
        return false;
    }
    add_entries(s);
    const struct mst_team_tree *tree = mst_team_store_last_tree(mst_share_store(s->engine));
    if (!is_first && (!tree || mst_allocations_hold(tree, &s->last)))
        return false;
    s->told_s = 0;
    mst_sim_spending_tell(s);
    return true;
}

void mst_sim_spending_skip(struct mst_sim_spending *s, int64_t end_ns)
{
    const int64_t ahead_ns = MST_MIN(end_ns, s->lasts_ns) - s->due_ns;
    if (ahead_ns > 0)
        s->due_ns += (ahead_ns - 1) / MST_ACCOUNTS_PERIOD_NS * MST_ACCOUNTS_PERIOD_NS;
}

mst_allocation_fates mst_sim_spending_fates(struct mst_sim_spending *s)
{
    if (!s)
        return (mst_allocation_fates){};
    add_entries(s);
    return (mst_allocation_fates){ s->fates.v, s->fates.n };
}

void mst_sim_spending_store(struct mst_sim_spending *s)
{
    if (!s || !s->last.period.until_s)
        return;
    const struct mst_scenario *scenario = s->server->scenario;
    const struct mst_scenario_doc *given = mst_queue_map_find(scenario, MST_QUEUE_USAGE_NAME);
    mst_sim_spending_tell(s);
    (void)mst_apiserver_add(s->server, object_of(s, &s->server->arena),
                            given ? (uint32_t)(given - scenario->docs.v) : 0);
}
