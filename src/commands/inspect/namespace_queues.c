/*
 * namespace_queues.c - see namespace_queues.h.
 *
 * A reader ignores unknown keys, so a queue and its amounts can get further ones.
 */
#include "inspect/namespace_queues.h"

#include "base/sort.h"
#include "base/time_text.h"
#include "cluster/job_queue.h"
#include "codec/doc.h"
#include "engine/engine.h"
#include "view/allocation_print.h"

#define INVALID "its definition has an error, which an administrator must correct"

constexpr uint32_t LEAVES_MAX = 8;
constexpr uint32_t QUEUES_MAX = 1 + LEAVES_MAX * MST_TEAM_DEPTH_MAX;
constexpr uint32_t RESOURCES_MAX = 256;
constexpr int64_t TIME_MAX_S = INT64_MAX / MST_NS_PER_S;
constexpr int64_t USED_MAX_S = INT64_MAX / 2; /* A double holds INT64_MAX only rounded up. */

/* ---- selecting ---- */

struct selection {
    const struct mst_cluster *cluster;
    mst_sym ns;
    uint32_t teams[QUEUES_MAX];
    uint32_t n, leaves;
};

/* Returns s->n if the team is not selected. */
static uint32_t position_of(const struct selection *s, uint32_t team)
{
    uint32_t at = 0;
    while (at < s->n && s->teams[at] != team)
        at++;
    return at;
}

/* The jobs of a namespace without a team are charged to a queue that may be closed to it. */
static bool is_open(const struct selection *s, const struct mst_team_tree *tree, uint32_t leaf)
{
    const struct mst_team_choice choice =
        mst_team_choose(tree, mst_queue_request_of(s->cluster, s->ns, tree->teams.v[leaf].name));
    return choice.leaf == leaf && choice.hold != MST_TEAM_FORBIDDEN;
}

static void add_leaf(struct selection *s, const struct mst_team_tree *tree, struct mst_str name)
{
    uint32_t team = name.n ? mst_team_find(tree, mst_sym_find(tree->syms, name)) : MST_TEAM_NONE;
    if (team == MST_TEAM_NONE || s->leaves == LEAVES_MAX || position_of(s, team) < s->n)
        return;
    if (!is_open(s, tree, team))
        return;
    s->leaves++;
    for (; position_of(s, team) == s->n; team = tree->teams.v[team].parent) {
        mst_assert(s->n < QUEUES_MAX);
        s->teams[s->n++] = team;
    }
}

static int ascending(const void *a, const void *b, void *)
{
    const uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;
    return (x > y) - (x < y);
}

struct mst_queues_view mst_namespace_queues(const struct mst_queues_view *all,
                                            struct mst_engine *engine, struct mst_str ns,
                                            mst_strs leaves, struct mst_arena *arena)
{
    if (!all->report.queues.n)
        return (struct mst_queues_view){ 0 };
    const struct mst_team_tree *tree = mst_team_store_tree(mst_share_store(engine));
    struct selection s = { .cluster = mst_engine_cluster(engine),
                           .ns = mst_sym_of(tree->syms, ns),
                           .teams = { MST_TEAM_ROOT },
                           .n = 1 };
    mst_assert(tree->teams.n == all->report.queues.n);
    MST_EACH_ITEM (name, leaves)
        add_leaf(&s, tree, *name);
    if (!s.leaves)
        add_leaf(&s, tree, mst_share_leaf_name_for(engine, s.ns, MST_SYM_EMPTY));
    if (!s.leaves)
        return (struct mst_queues_view){ 0 };
    mst_sort(s.teams, s.n, sizeof(*s.teams), ascending, NULL);
    struct mst_queues_view own = *all;
    own.warning = own.report.error = MST_STR_NONE;
    if (s.leaves == LEAVES_MAX)
        own.warning = MST_STR("at most eight teams of a namespace are shown");
    own.report.queues.v = MST_NEW_N(arena, struct mst_share_queue, s.n);
    own.report.queues.n = s.n;
    for (uint32_t i = 0; i < s.n; i++) {
        struct mst_team *team = MST_NEW(arena, struct mst_team);
        *team = tree->teams.v[s.teams[i]];
        team->parent = i ? position_of(&s, team->parent) : MST_TEAM_NONE;
        team->invalid = team->invalid.n ? MST_STR(INVALID) : MST_STR_NONE;
        team->ignored = MST_STR_NONE;
        team->implicit = false; /* A table would hide it while it is idle. */
        own.report.queues.v[i] = all->report.queues.v[s.teams[i]];
        own.report.queues.v[i].team = team;
    }
    return own;
}

/* ---- writing ---- */

static void put_unless(struct mst_json_writer *w, const char *key, int64_t value, int64_t usual)
{
    if (value != usual)
        mst_jw_put_int(w, key, value);
}

static void put_amounts(const struct mst_share_amounts *a, struct mst_json_writer *w)
{
    mst_jw_object_begin(w);
    put_unless(w, "usage", a->usage, 0);
    put_unless(w, "demand", a->demand, 0);
    put_unless(w, "guarantee", a->guarantee, 0);
    put_unless(w, "unlent", a->unlent, 0);
    put_unless(w, "share", a->share, 0);
    put_unless(w, "borrowed", a->borrowed, 0);
    put_unless(w, "limit", a->limit, MST_TEAM_UNLIMITED);
    put_unless(w, "userLimit", a->user_limit, MST_TEAM_UNLIMITED);
    mst_jw_object_end(w);
}

static void put_used(const struct mst_share_queue *q, struct mst_json_writer *w)
{
    put_unless(w, "used", (int64_t)MST_MIN(q->spent_s + 0.5, (double)USED_MAX_S), 0);
}

static void put_allocation(const struct mst_share_report *report, const struct mst_share_queue *q,
                           struct mst_json_writer *w)
{
    mst_jw_put_object(w, "allocation");
    put_unless(w, "seconds", q->team->allocation_s.value, 0);
    put_used(q, w);
    put_unless(w, "spent", q->team->spent, 0);
    put_unless(w, "closes", q->team->closes_when_spent, 0);
    put_unless(w, "runsOut", q->runs_out_s, 0);
    put_unless(w, "renews", report->period.until_s, 0);
    put_unless(w, "countedUntil", report->counted_s, 0);
    mst_jw_object_end(w);
}

static void put_queue(const struct mst_share_report *report, const struct mst_share_queue *q,
                      struct mst_json_writer *w)
{
    const struct mst_team *team = q->team;
    mst_jw_object_begin(w);
    mst_jw_put_nonempty(w, "name", q->name);
    if (team->depth)
        put_unless(w, "parent", team->parent, 0);
    put_unless(w, "leaf", team->leaf, 0);
    put_unless(w, "closed", team->closed, 0);
    put_unless(w, "invalid", team->invalid.n > 0, 0);
    put_unless(w, "weight", team->weight, MST_TEAM_WEIGHT_ONE);
    put_unless(w, "priority", team->own_priority, 0);
    put_unless(w, "minRuntimeNs", team->min_runtime_ns, 0);
    put_unless(w, "maxRuntimeNs", team->max_runtime_ns, 0);
    if (team->max_running_jobs.set)
        mst_jw_put_int(w, "maxRunningJobs", team->max_running_jobs.value);
    put_unless(w, "running", q->running_jobs, 0);
    put_unless(w, "pending", q->pending_jobs, 0);
    put_unless(w, "counted", q->counted_jobs, 0);
    if (team->allocation_s.set)
        put_allocation(report, q, w);
    else if (mst_queue_hours_left(report, q).team != MST_TEAM_ROOT)
        put_used(q, w);
    mst_jw_put_array(w, "amounts");
    for (uint32_t r = 0; r < report->resources.n; r++)
        put_amounts(&q->amounts[r], w);
    mst_jw_array_end(w);
    mst_jw_object_end(w);
}

void mst_namespace_queues_write(const struct mst_queues_view *view, struct mst_json_writer *w)
{
    mst_jw_object_begin(w);
    mst_jw_put_text(w, "source", mst_team_source_name(view->source));
    mst_jw_put_text(w, "reclaim", mst_reclaim_mode_name(view->reclaim));
    put_unless(w, "protectCovered", view->protects_covered, 1);
    put_unless(w, "evicts", mst_evicts_for_reason(view->evictions, MST_EVICTED_RECLAIM), 1);
    mst_weights_json(&view->report, w);
    mst_jw_put_array(w, "resources");
    MST_EACH_ITEM (resource, view->report.resources) {
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "name", resource->name);
        put_unless(w, "shared", resource->shared, 0);
        put_unless(w, "capacity", resource->capacity, 0);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
    mst_jw_put_array(w, "queues");
    MST_EACH_ITEM (queue, view->report.queues)
        put_queue(&view->report, queue, w);
    mst_jw_array_end(w);
    mst_jw_object_end(w);
}

/* ---- reading ---- */

struct reader {
    struct mst_arena *arena;
    bool damaged;
};

struct range {
    int64_t usual, min, max;
};

static int64_t number(struct reader *r, const struct mst_value *object, const char *key,
                      struct range range)
{
    const struct mst_value *v = mst_value_get(object, key);
    int64_t value = range.usual;
    if (!v || (mst_value_int(v, &value) && value >= range.min && value <= range.max))
        return value;
    r->damaged = true;
    return range.usual;
}

static int64_t up_to(struct reader *r, const struct mst_value *object, const char *key, int64_t max)
{
    return number(r, object, key, (struct range){ .max = max });
}

static struct mst_str name_of(struct reader *r, const struct mst_value *object)
{
    const struct mst_str name = mst_value_text(object, "name");
    r->damaged |= !name.n;
    return name.n ? mst_arena_str(r->arena, name) : MST_STR("");
}

/* Returns NULL unless the key has an array with so many elements. */
static const struct mst_value *array(const struct mst_value *object, const char *key, uint32_t min,
                                     uint32_t max)
{
    const struct mst_value *v = object ? mst_value_get(object, key) : NULL;
    return v && v->type == MST_ARRAY && v->n >= min && v->n <= max ? v : NULL;
}

static struct mst_share_amounts read_amounts(struct reader *r, const struct mst_value *v)
{
    const struct range bound = { .usual = MST_TEAM_UNLIMITED, .max = INT64_MAX };
    return (struct mst_share_amounts){ .usage = up_to(r, v, "usage", INT64_MAX),
                                       .demand = up_to(r, v, "demand", INT64_MAX),
                                       .guarantee = up_to(r, v, "guarantee", INT64_MAX),
                                       .unlent = up_to(r, v, "unlent", INT64_MAX),
                                       .share = up_to(r, v, "share", INT64_MAX),
                                       .borrowed = up_to(r, v, "borrowed", INT64_MAX),
                                       .limit = number(r, v, "limit", bound),
                                       .user_limit = number(r, v, "userLimit", bound) };
}

static struct mst_team *read_team(struct reader *r, const struct mst_value *v)
{
    struct mst_team *team = MST_NEW(r->arena, struct mst_team);
    team->parent = MST_TEAM_NONE;
    team->leaf = up_to(r, v, "leaf", 1);
    team->closed = up_to(r, v, "closed", 1);
    team->invalid = up_to(r, v, "invalid", 1) ? MST_STR(INVALID) : MST_STR_NONE;
    team->weight = number(r, v, "weight", (struct range){ MST_TEAM_WEIGHT_ONE, 0, INT64_MAX });
    team->priority = team->own_priority =
        (int32_t)number(r, v, "priority", (struct range){ 0, INT32_MIN, INT32_MAX });
    team->min_runtime_ns = up_to(r, v, "minRuntimeNs", MST_DURATION_MAX_NS);
    team->max_runtime_ns = up_to(r, v, "maxRuntimeNs", MST_DURATION_MAX_NS);
    team->max_running_jobs.set = mst_value_get(v, "maxRunningJobs") != NULL;
    team->max_running_jobs.value = up_to(r, v, "maxRunningJobs", INT64_MAX);
    return team;
}

static void read_allocation(struct reader *r, const struct mst_value *v, struct mst_team *team,
                            struct mst_share_report *report)
{
    struct mst_share_queue *q = &report->queues.v[report->queues.n - 1];
    r->damaged |= v->type != MST_OBJECT;
    team->allocation_s = (struct mst_opt_int){ up_to(r, v, "seconds", INT64_MAX), true };
    team->spent = up_to(r, v, "spent", 1);
    team->closes_when_spent = up_to(r, v, "closes", 1);
    q->spent_s = (double)up_to(r, v, "used", INT64_MAX);
    q->runs_out_s = up_to(r, v, "runsOut", TIME_MAX_S);
    report->period.until_s = up_to(r, v, "renews", TIME_MAX_S);
    report->counted_s = up_to(r, v, "countedUntil", TIME_MAX_S);
}

/* The first queue is the cluster, and each other one follows its parent. */
static void add_queue(struct reader *r, const struct mst_value *v, struct mst_share_report *report)
{
    const uint32_t at = report->queues.n++, count = report->resources.n;
    struct mst_share_queue *q = &report->queues.v[at];
    struct mst_team *team = read_team(r, v);
    q->team = team;
    q->name = q->parent = MST_STR("");
    if (at) {
        team->parent = (uint32_t)up_to(r, v, "parent", at - 1);
        team->depth = report->queues.v[team->parent].team->depth + 1;
        q->name = name_of(r, v);
        q->parent = report->queues.v[team->parent].name;
    }
    q->running_jobs = (uint32_t)up_to(r, v, "running", UINT32_MAX);
    q->pending_jobs = (uint32_t)up_to(r, v, "pending", UINT32_MAX);
    q->counted_jobs = (uint32_t)up_to(r, v, "counted", UINT32_MAX);
    q->spent_s = (double)up_to(r, v, "used", INT64_MAX);
    const struct mst_value *allocation = mst_value_get(v, "allocation");
    if (allocation)
        read_allocation(r, allocation, team, report);
    const struct mst_value *amounts = array(v, "amounts", count, count);
    r->damaged |= !amounts || team->depth > MST_TEAM_DEPTH_MAX;
    if (!amounts)
        return;
    struct mst_share_amounts *next = MST_NEW_N(r->arena, struct mst_share_amounts, count + 1);
    q->amounts = next;
    MST_EACH_ELEMENT (item, amounts)
        *next++ = read_amounts(r, item);
}

static void read_settings(struct reader *r, const struct mst_value *v, struct mst_queues_view *view)
{
    bool has_mode = false;
    for (mst_team_source source = MST_TEAMS_CONFIG_MAP; source <= MST_TEAMS_KAI; source++)
        if (mst_str_is(mst_value_text(v, "source"), mst_team_source_name(source)))
            view->source = source;
    for (mst_reclaim_mode mode = MST_RECLAIM_NEVER; mode <= MST_RECLAIM_SHARE; mode++) {
        if (!mst_str_is(mst_value_text(v, "reclaim"), mst_reclaim_mode_name(mode)))
            continue;
        view->reclaim = mode;
        has_mode = true;
    }
    r->damaged |= !view->source || !has_mode;
    const struct range usually_true = { .usual = 1, .max = 1 };
    view->protects_covered = number(r, v, "protectCovered", usually_true);
    if (!number(r, v, "evicts", usually_true))
        view->evictions.forbidden = 1U << MST_EVICTED_RECLAIM;
}

bool mst_namespace_queues_read(const struct mst_value *value, struct mst_arena *arena,
                               struct mst_queues_view *out)
{
    const struct mst_value *resources = array(value, "resources", 0, RESOURCES_MAX);
    const struct mst_value *queues = array(value, "queues", 1, QUEUES_MAX);
    if (!resources || !queues)
        return false;
    struct reader r = { .arena = arena };
    struct mst_queues_view view = { 0 };
    read_settings(&r, value, &view);
    view.report.weights = mst_weights_copy(mst_value_get(value, "poolWeights"), arena);
    view.report.resources.v = MST_NEW_N(arena, struct mst_share_resource, resources->n + 1);
    MST_EACH_ELEMENT (item, resources)
        view.report.resources.v[view.report.resources.n++] =
            (struct mst_share_resource){ name_of(&r, item), up_to(&r, item, "shared", 1),
                                         up_to(&r, item, "capacity", INT64_MAX) };
    view.report.queues.v = MST_NEW_N(arena, struct mst_share_queue, queues->n);
    MST_EACH_ELEMENT (item, queues)
        add_queue(&r, item, &view.report);
    if (!r.damaged)
        *out = view;
    return !r.damaged;
}
