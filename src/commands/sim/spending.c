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
    struct mst_buf text; /* of the last count */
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
    if (mst_queue_map_find(server->scenario, MST_QUEUE_USAGE_NAME)) /* It holds for now. */
        s->due_ns += MST_ACCOUNTS_PERIOD_NS;
    return s;
}

void mst_sim_spending_free(struct mst_sim_spending *s)
{
    if (!s)
        return;
    mst_buf_done(&s->text);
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

static void write_count(struct mst_sim_spending *s, int64_t now_ns)
{
    const struct mst_allocation_state *state =
        mst_team_store_allocations(mst_share_store(s->engine));
    const struct mst_spending *last = &state->spending;
    const int64_t start_s = s->server->clock->start_ns / MST_NS_PER_S;
    const int64_t counted_s = last->until_s ? last->until_s : start_s;
    MST_AUTO(mst_spending) next = {
        .from_s = mst_period_at(&state->terms, now_ns / MST_NS_PER_S).from_s,
        .recent_from_s = last->until_s ? last->recent_from_s : start_s,
        .until_s = now_ns / MST_NS_PER_S,
    };
    MST_EACH_ITEM (row, last->rows) {
        struct mst_spent_row *kept = mst_spending_row(&next, row->team, row->pool);
        kept->seconds = last->from_s == next.from_s ? row->seconds : 0;
        kept->recent_seconds = row->recent_seconds;
    }
    if (s->entries->began_ns)
        mst_runs_enter_all(s->engine, now_ns);
    MST_EACH_ITEM (e, s->entries->list) {
        if (e->kind != MST_RUN_WENT_ON)
            continue;
        struct mst_spent_row *row =
            mst_spending_row(&next, e->team, e->model ? e->model : MST_SYM_EMPTY);
        row->seconds += seconds_after(e, MST_MAX(counted_s, next.from_s));
        row->recent_seconds += seconds_after(e, counted_s);
    }
    s->entries->list.n = s->text.n = 0;
    mst_spending_write(s->engine->syms, &next, &s->text);
}

/* ---- the ConfigMap ---- */

static struct mst_doc *new_map(const struct mst_sim_spending *s, struct mst_arena *arena)
{
    const struct mst_queue_args args = mst_config_queues(s->engine->config);
    const struct mst_str ns = s->server->scenario->scheduler_namespace;
    MST_AUTO(mst_buf) text = {};
    mst_queue_args_write(&args, &(struct mst_json_writer){ .out = &text });
    struct mst_doc *map = mst_doc_new(arena, MST_OBJECT);
    mst_doc_set_str(arena, map, "apiVersion", MST_STR("v1"));
    mst_doc_set_str(arena, map, "kind", MST_STR("ConfigMap"));
    struct mst_doc *meta = mst_doc_at(arena, map, "metadata", MST_OBJECT);
    mst_doc_set_str(arena, meta, "name", MST_STR(MST_QUEUE_USAGE_NAME));
    mst_doc_set_str(arena, meta, "namespace", ns.n ? ns : MST_STR("kube-system"));
    mst_doc_set_str(arena, mst_doc_at(arena, map, "data", MST_OBJECT), MST_QUEUE_ARGS_KEY,
                    mst_arena_str(arena, mst_buf_span(&text)));
    return map;
}

static struct mst_object *object_of(const struct mst_sim_spending *s, struct mst_arena *arena)
{
    const struct mst_scenario_doc *given =
        mst_queue_map_find(s->server->scenario, MST_QUEUE_USAGE_NAME);
    struct mst_doc *map = given ? mst_doc_of(arena, given->object.source) : new_map(s, arena);
    mst_doc_set_str(arena, mst_doc_at(arena, map, "data", MST_OBJECT), MST_QUEUE_SPENDING_KEY,
                    mst_arena_str(arena, mst_buf_span(&s->text)));
    MST_AUTO(mst_diags) diags = {};
    struct mst_api api = s->server->scenario->api;
    api.diags = &diags;
    api.arena = arena;
    struct mst_object *object = mst_api_decode_one(&api, mst_doc_tape(map, arena));
    mst_assert(object);
    if (given)
        object->u.meta = given->object.u.meta;
    return object;
}

/* The server would keep each of a year's 100,000 versions, so they pass it by. */
void mst_sim_spending_count(struct mst_sim_spending *s)
{
    struct mst_apiserver *server = s->server;
    write_count(s, server->clock->now_ns);
    while (s->due_ns <= server->clock->now_ns)
        s->due_ns += MST_ACCOUNTS_PERIOD_NS;
    mst_arena_reset(&s->scratch);
    server->watcher(server->watcher_ctx,
                    &(struct mst_event){ MST_EVENT_SET, .object = object_of(s, &s->scratch) });
}

void mst_sim_spending_store(struct mst_sim_spending *s)
{
    if (!s || !s->text.n)
        return;
    const struct mst_scenario *scenario = s->server->scenario;
    const struct mst_scenario_doc *given = mst_queue_map_find(scenario, MST_QUEUE_USAGE_NAME);
    (void)mst_apiserver_add(s->server, object_of(s, &s->server->arena),
                            given ? (uint32_t)(given - scenario->docs.v) : 0);
}
