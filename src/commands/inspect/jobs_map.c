/*
 * jobs_map.c - writes and reads the ConfigMap of jobs_map.h.
 */
#include "inspect/jobs_map.h"

#include "accounts/accounts_format.h"
#include "base/sort.h"
#include "codec/base64.h"
#include "codec/doc.h"
#include "inspect/namespace_queues.h"

#define TEXT_KEY "jobs"
#define JSON_KEY "json"

constexpr int64_t VERSION = 1;
constexpr uint32_t JOBS_MAX = 300; /* More never fit. */
constexpr int64_t SKEW_MAX_S = 60; /* The API servers of one cluster have clocks of their own. */
constexpr int64_t TIME_MAX_S = INT64_MAX / MST_NS_PER_S;

static int64_t checksum_of(struct mst_str text)
{
    return (int64_t)(mst_hash_text(text) >> 1);
}

/* ---- what fits ---- */

struct turn {
    uint32_t turn, index;
};

static int by_turn(const void *a, const void *b, void *)
{
    const struct turn *x = a, *y = b;
    if (x->turn != y->turn)
        return x->turn < y->turn ? -1 : 1;
    return (x->index > y->index) - (x->index < y->index);
}

/* Users take turns, and so do the states and the warnings, so that no sweep hides the rest. */
static mst_published_jobs most_wanted_first(const struct mst_jobs_map *map, struct mst_arena *arena)
{
    MST_AUTO(mst_map) counts = { 0 };
    const uint32_t n = map->jobs.n;
    struct turn *turns = MST_NEW_N(arena, struct turn, n + 1);
    for (uint32_t i = 0; i < n; i++) {
        const struct mst_published_job *job = &map->jobs.v[i];
        const bool warns = mst_risk_describe(&job->risk, map->head.at_s, arena).brief.n > 0;
        const uint64_t kind[] = { mst_hash_text(job->row.user), job->state, warns };
        uint64_t count = 0;
        (void)mst_map_get(&counts, MST_KEY(kind), &count);
        mst_map_set(&counts, MST_KEY(kind), count + 1);
        turns[i] = (struct turn){ (uint32_t)count, i };
    }
    mst_sort(turns, n, sizeof(*turns), by_turn, NULL);
    const mst_published_jobs jobs = { MST_NEW_N(arena, struct mst_published_job, n + 1), n };
    for (uint32_t i = 0; i < n; i++)
        jobs.v[i] = map->jobs.v[turns[i].index];
    return jobs;
}

static bool has_leaf(const struct mst_jobs_map *map, struct mst_str name)
{
    MST_EACH_ITEM (queue, map->queues.report.queues)
        if (queue->team->leaf && mst_str_eq(queue->name, name))
            return true;
    return false;
}

/* A team's users may be in other namespaces, so only its total is copied. */
static void copy_own_accounts(const struct mst_jobs_map *map, struct mst_accounts *out)
{
    const struct mst_accounts *all = map->accounts;
    /* Further months would take the room of jobs. */
    const int64_t first_s =
        mst_last_months_start(all->until_ns / MST_NS_PER_S, MST_ACCOUNTS_MONTHS);
    *out = (struct mst_accounts){ .syms = all->syms,
                                  .since_ns = MST_MAX(all->since_ns, first_s * MST_NS_PER_S),
                                  .until_ns = all->until_ns,
                                  .weights = all->weights };
    MST_EACH_ITEM (gap, all->gaps)
        mst_accounts_add_gap(out, *gap);
    MST_EACH_ITEM (month, all->months) {
        if ((*month)->from_s < first_s)
            continue;
        struct mst_month_account *own = mst_accounts_month(out, (*month)->from_s);
        own->changed = true;
        own->detailed_s = (*month)->detailed_s;
        MST_EACH_ITEM (team, (*month)->teams) {
            if (!has_leaf(map, mst_sym_str(all->syms, (*team)->name)))
                continue;
            const struct mst_account_sums total = mst_team_row_total(*team);
            mst_account_sums_add(mst_accounts_row(out, own, (*team)->name, MST_SYM_EMPTY), &total);
            struct mst_team_row *copy = mst_accounts_team(out, own, (*team)->name);
            copy->waited_jobs = (*team)->waited_jobs;
            copy->wait_seconds = (*team)->wait_seconds;
            copy->lost_gpu_seconds = (*team)->lost_gpu_seconds;
            MST_EACH_ITEM (use, (*team)->models)
                mst_accounts_add_model_use(out, own, &copy->models, *use);
        }
    }
}

/* ---- writing ---- */

static void write_json(const struct mst_jobs_map *map, uint32_t count, struct mst_str text,
                       struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out };
    mst_jw_object_begin(&w);
    mst_jw_put_int(&w, "version", VERSION);
    mst_jw_put_str(&w, "namespace", map->ns);
    mst_jw_put_int(&w, "time", map->head.at_s);
    mst_jw_put_int(&w, "renew", map->head.renew_s);
    mst_jw_put_int(&w, "expires", map->head.expires_s);
    mst_jw_put_int(&w, "idleSince", map->head.idle_since_s);
    mst_jw_put_int(&w, "jobsDigest", map->head.jobs_digest);
    mst_jw_put_int(&w, "restDigest", map->head.rest_digest);
    mst_jw_put_int(&w, "textDigest", checksum_of(text));
    mst_jw_put_nonempty(&w, "userLabel", map->user_label);
    mst_jw_put_int(&w, "omitted", map->jobs.n - count);
    mst_jw_put_array(&w, "jobs");
    for (uint32_t i = 0; i < count; i++)
        mst_published_job_write(&map->jobs.v[i], false, &w);
    mst_jw_array_end(&w);
    if (map->queues.source) {
        mst_jw_key(&w, "queues");
        mst_namespace_queues_write(&map->queues, &w);
    }
    if (map->accounts) {
        mst_jw_put_object(&w, "accounts");
        mst_jw_key(&w, "data");
        mst_accounts_write(map->accounts, &w);
        mst_jw_object_end(&w);
    }
    mst_jw_object_end(&w);
}

static void write_members(const struct mst_jobs_map *map, uint32_t count, struct mst_json_writer *w)
{
    MST_AUTO(mst_buf) raw = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    MST_AUTO(mst_buf) json = { 0 };
    MST_AUTO(mst_buf) encoded = { 0 };
    mst_jobs_map_print(map, count, &raw);
    mst_utf8_clean(mst_buf_span(&raw), &text); /* The checksum is of what the server stores. */
    write_json(map, count, mst_buf_span(&text), &json);
    mst_base64_encode(mst_buf_span(&json), &encoded);
    mst_jw_put_object(w, "data");
    mst_jw_put_str(w, TEXT_KEY, mst_buf_span(&text));
    mst_jw_object_end(w);
    mst_jw_put_object(w, "binaryData");
    mst_jw_put_str(w, JSON_KEY, mst_buf_span(&encoded));
    mst_jw_object_end(w);
}

/* Returns false, and writes nothing, if the rest is too large even without jobs. */
static bool write_what_fits(const struct mst_jobs_map *map, struct mst_json_writer *w)
{
    const struct mst_json_writer before = *w;
    const size_t start = w->out->n;
    for (uint32_t count = MST_MIN(map->jobs.n, JOBS_MAX);;) {
        write_members(map, count, w);
        const size_t bytes = w->out->n - start;
        if (bytes <= MST_JOBS_MAP_BYTES_MAX)
            return true;
        *w = before;
        w->out->n = start;
        if (!count)
            return false;
        count = (uint32_t)(count * MST_JOBS_MAP_BYTES_MAX / bytes);
    }
}

void mst_jobs_map_write(const struct mst_jobs_map *map, struct mst_json_writer *w)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_accounts) accounts = { 0 };
    struct mst_jobs_map own = *map;
    own.jobs = most_wanted_first(map, &arena);
    own.accounts = NULL;
    if (map->accounts && map->queues.source) {
        copy_own_accounts(map, &accounts);
        own.accounts = &accounts;
    }
    if (write_what_fits(&own, w))
        return;
    own.queues = (struct mst_queues_view){ 0 };
    own.accounts = NULL;
    const bool fits = write_what_fits(&own, w);
    mst_assert(fits);
}

/* ---- reading ---- */

static bool read_time(const struct mst_value *root, const char *key, int64_t *ret_s)
{
    *ret_s = mst_value_int_at(root, key, -1);
    return *ret_s >= 0 && *ret_s <= TIME_MAX_S;
}

static bool read_head(const struct mst_value *root, struct mst_jobs_map_head *out)
{
    out->jobs_digest = mst_value_int_at(root, "jobsDigest", 0);
    out->rest_digest = mst_value_int_at(root, "restDigest", 0);
    if (!read_time(root, "time", &out->at_s) || !read_time(root, "renew", &out->renew_s) ||
        !read_time(root, "expires", &out->expires_s) ||
        !read_time(root, "idleSince", &out->idle_since_s))
        return false;
    return out->at_s && out->idle_since_s <= out->at_s &&
           out->renew_s <= out->at_s + MST_JOBS_MAP_PERIOD_MAX_S;
}

mst_published_state mst_jobs_map_parse(struct mst_str json, struct mst_str ns,
                                       struct mst_stored_jobs_map *out)
{
    struct mst_published *answers = &out->answers;
    struct mst_err err;
    if (mst_json_parse(json, NULL, &answers->arena, NULL, &out->root, &err))
        return MST_PUBLISHED_DAMAGED;
    const int64_t version = mst_value_int_at(out->root, "version", 0);
    if (version > VERSION)
        return MST_PUBLISHED_OTHER_VERSION;
    const struct mst_value *jobs = mst_value_at(out->root, "jobs");
    if (version != VERSION || !jobs || !read_head(out->root, &out->head) ||
        !mst_str_eq(mst_value_text(out->root, "namespace"), ns))
        return MST_PUBLISHED_DAMAGED;
    answers->at_s = out->head.at_s;
    answers->for_tenant = true;
    answers->omits_jobs = mst_value_int_at(out->root, "omitted", 0) > 0;
    answers->user_label = mst_arena_str(&answers->arena, mst_value_text(out->root, "userLabel"));
    return mst_published_parse_jobs(jobs, ns, answers);
}

void mst_jobs_map_read(const struct mst_value *config_map, struct mst_str ns, int64_t now_s,
                       struct mst_stored_jobs_map *out)
{
    MST_AUTO(mst_buf) json = { 0 };
    struct mst_published *answers = &out->answers;
    const struct mst_str encoded = mst_value_text(config_map, "binaryData." JSON_KEY);
    answers->state = MST_PUBLISHED_DAMAGED;
    if (!encoded.n || encoded.n > MST_JOBS_MAP_BYTES_MAX || !mst_base64_decode(encoded, &json) ||
        !json.n)
        return;
    answers->state =
        mst_jobs_map_parse(mst_arena_str(&answers->arena, mst_buf_span(&json)), ns, out);
    if (answers->state != MST_PUBLISHED_USABLE)
        return;
    out->has_own_text = mst_value_int_at(out->root, "textDigest", -1) ==
                        checksum_of(mst_value_text(config_map, "data." TEXT_KEY));
    if (out->head.at_s > now_s + SKEW_MAX_S)
        answers->state = MST_PUBLISHED_DAMAGED;
    else if (now_s > out->head.expires_s)
        answers->state = MST_PUBLISHED_OLD;
}

bool mst_jobs_map_queues(struct mst_stored_jobs_map *stored, struct mst_queues_view *out)
{
    return mst_namespace_queues_read(mst_value_at(stored->root, "queues"), &stored->answers.arena,
                                     out);
}

bool mst_jobs_map_accounts(const struct mst_stored_jobs_map *stored, struct mst_accounts *out)
{
    const struct mst_value *accounts = mst_value_at(stored->root, "accounts");
    const struct mst_value *data = mst_value_at(accounts, "data");
    struct mst_err err;
    return data && data->type == MST_OBJECT && !mst_accounts_read(accounts, 0, out, &err) &&
           out->since_ns;
}

void mst_stored_jobs_map_done(struct mst_stored_jobs_map *stored)
{
    mst_published_done(&stored->answers);
}
