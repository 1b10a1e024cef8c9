/*
 * accounts_format.c - see accounts_format.h.
 */
#include "accounts/accounts_format.h"

#include "api/api.h"
#include "base/time_text.h"
#include "codec/doc.h"

#define HEAD_KEY "accounts.json"
#define DETAILS_SUFFIX ".details"
#define NUMBER_MAX INT64_C(10000000000000) /* keeps all sums exact, and in range */
#define TIME_MAX_S INT64_C(7000000000)     /* keeps nanoseconds in range */
enum { VERSION = 1, MONTH_NAME_BYTES = sizeof("2026-03") - 1 };
enum { SUMS = 4, INTERRUPTION = 3, TEAM_DETAILS = 3, MODEL_USE = 2 }; /* numbers in each */

/* ---- reading ---- */

/* Returns NULL unless the value is a text with a JSON object. */
static const struct mst_value *parse(const struct mst_value *text, struct mst_arena *arena)
{
    const struct mst_value *root;
    struct mst_err err;
    if (!text || text->type != MST_STRING ||
        mst_json_parse(mst_value_str(text), NULL, arena, NULL, &root, &err))
        return NULL;
    return root->type == MST_OBJECT ? root : NULL;
}

static bool read_time(struct mst_str text, int64_t *ret_ns)
{
    struct mst_time time;
    if (!text.n || !mst_time_parse(text, &time) || time.unix_s <= 0 || time.unix_s > TIME_MAX_S)
        return false;
    *ret_ns = time.unix_s * MST_NS_PER_S + time.nanos;
    return true;
}

/* Returns whether the value is an array of scalars, in groups of this size. */
static bool has_groups(const struct mst_value *v, uint32_t size)
{
    return v && v->type == MST_ARRAY && v->span == v->n + 1 && v->n % size == 0;
}

static bool read_numbers(const struct mst_value *first, uint32_t count, int64_t max, int64_t *out)
{
    for (uint32_t i = 0; i < count; i++)
        if (!mst_value_int(first + i, &out[i]) || out[i] < 0 || out[i] > max)
            return false;
    return true;
}

static bool read_head(const struct mst_value *head, struct mst_accounts *a)
{
    const struct mst_value *gaps = mst_value_get(head, "gaps");
    const struct mst_value *interrupted = mst_value_get(head, "interrupted");
    if (!read_time(mst_value_text(head, "since"), &a->since_ns) ||
        !read_time(mst_value_text(head, "until"), &a->until_ns) || !has_groups(gaps, 2) ||
        !has_groups(interrupted, INTERRUPTION))
        return false;
    for (const struct mst_value *v = gaps + 1; v < mst_value_next(gaps); v += 2) {
        int64_t from_ns, until_ns;
        if (!read_time(mst_value_text(v, ""), &from_ns) ||
            !read_time(mst_value_text(v + 1, ""), &until_ns))
            return false;
        mst_accounts_add_gap(a, (struct mst_accounts_gap){ from_ns / MST_NS_PER_S,
                                                           until_ns / MST_NS_PER_S });
    }
    for (uint32_t i = 0; i < interrupted->n; i += INTERRUPTION) {
        int64_t n[INTERRUPTION];
        if (!read_numbers(interrupted + 1 + i, INTERRUPTION, UINT32_MAX, n) || !n[0])
            return false;
        mst_accounts_interrupt(a, (uint32_t)n[0],
                               (struct mst_interruptions){ (uint32_t)n[1], (uint32_t)n[2] });
    }
    return true;
}

static bool read_team(const struct mst_value *name, struct mst_accounts *a,
                      struct mst_month_account *month)
{
    if (name[1].type != MST_OBJECT)
        return false;
    if (!name[1].n)
        return true;
    const mst_sym team = mst_sym_of(a->syms, mst_value_str(name));
    struct mst_team_row *row = mst_accounts_team(a, month, team);
    MST_EACH_MEMBER (user, name + 1) {
        int64_t n[SUMS];
        if (!has_groups(user + 1, SUMS) || user[1].n != SUMS ||
            !read_numbers(user + 2, SUMS, NUMBER_MAX, n) || n[2] > n[1])
            return false;
        struct mst_account_sums *sums = &row->others;
        if (!month->closed.n)
            sums = mst_accounts_row(a, month, team, mst_sym_of(a->syms, mst_value_str(user)));
        mst_account_sums_add(sums, &(struct mst_account_sums){ (double)n[0], n[1], n[2], n[3] });
        row->rounded++;
    }
    return true;
}

static bool read_month_name(struct mst_str name, int64_t *ret_ns)
{
    MST_AUTO(mst_arena) arena = { 0 };
    return read_time(mst_arena_printf(&arena, "%.*s-01T00:00:00Z", MST_ARG(name)), ret_ns);
}

/* A key that names no month is fine. */
static bool read_month(const struct mst_value *key, int64_t close_ns, struct mst_accounts *a)
{
    MST_AUTO(mst_arena) arena = { 0 };
    int64_t from_ns;
    if (!read_month_name(mst_value_str(key), &from_ns))
        return true;
    const struct mst_value *teams = parse(key + 1, &arena);
    if (!teams)
        return false;
    struct mst_month_account *month = mst_accounts_month(a, from_ns / MST_NS_PER_S);
    if (month->until_s * MST_NS_PER_S <= close_ns)
        mst_buf_set(&month->closed, mst_value_str(key + 1));
    MST_EACH_MEMBER (name, teams)
        if (!read_team(name, a, month))
            return false;
    month->changed = false;
    return true;
}

/* Reads the pairs of a PLACE and its seconds. Without a team, they are the month's capacity. */
static bool read_uses(const struct mst_value *array, mst_sym_list models, struct mst_accounts *a,
                      struct mst_month_account *month, struct mst_team_row *team)
{
    const uint32_t first = team ? TEAM_DETAILS : 0;
    if (!has_groups(array, 1) || array->n < first || (array->n - first) % MODEL_USE)
        return false;
    for (uint32_t i = first; i < array->n; i += MODEL_USE) {
        int64_t n[MODEL_USE];
        if (!read_numbers(array + 1 + i, MODEL_USE, NUMBER_MAX, n) || n[0] > models.n)
            return false;
        const struct mst_model_seconds use = { n[0] ? models.v[n[0] - 1] : MST_SYM_EMPTY,
                                               (double)n[1] };
        if (team)
            mst_accounts_add_model_use(a, month, team, use);
        else
            mst_accounts_add_capacity(a, month, use);
    }
    return true;
}

/* The models never exceed the total, and rounding leaves nothing to the unknown one. */
static void fit_models(struct mst_team_row *team)
{
    const double total = mst_team_row_total(team).gpu_seconds;
    double known = 0;
    MST_EACH_ITEM (use, team->models)
        known += use->gpu_seconds;
    if (total - known > (team->rounded + team->models.n) / 2.0)
        return;
    MST_EACH_ITEM (use, team->models)
        use->gpu_seconds *= total / known;
    if (total == 0)
        team->models.n = 0;
}

static bool read_models(const struct mst_value *names, struct mst_syms *syms,
                        struct mst_arena *arena, mst_sym_list *out)
{
    if (!has_groups(names, 1))
        return false;
    *out = (mst_sym_list){ MST_NEW_N(arena, mst_sym, names->n), names->n };
    for (uint32_t i = 0; i < names->n; i++) {
        if (names[1 + i].type != MST_STRING)
            return false;
        out->v[i] = mst_sym_of(syms, mst_value_str(&names[1 + i]));
    }
    return true;
}

static bool read_details(const struct mst_value *details, struct mst_accounts *a,
                         struct mst_month_account *month)
{
    MST_AUTO(mst_arena) arena = { 0 };
    mst_sym_list models;
    const struct mst_value *teams = mst_value_get(details, "teams");
    month->detailed_s = mst_value_int_at(details, "seconds", -1);
    if (month->detailed_s < 0 || month->detailed_s > NUMBER_MAX ||
        !read_models(mst_value_get(details, "models"), a->syms, &arena, &models) || !teams ||
        teams->type != MST_OBJECT ||
        !read_uses(mst_value_get(details, "capacity"), models, a, month, NULL))
        return false;
    MST_EACH_MEMBER (name, teams) {
        struct mst_team_row *team =
            mst_accounts_team(a, month, mst_sym_of(a->syms, mst_value_str(name)));
        int64_t n[TEAM_DETAILS];
        if (!read_uses(name + 1, models, a, month, team) ||
            !read_numbers(name + 2, TEAM_DETAILS, NUMBER_MAX, n))
            return false;
        team->waited_jobs = n[0];
        team->wait_seconds = (double)n[1];
        team->lost_gpu_seconds = (double)n[2];
        fit_models(team);
    }
    return true;
}

static struct mst_month_account *find_month(const struct mst_accounts *a, int64_t from_s)
{
    MST_EACH_ITEM (month, a->months)
        if ((*month)->from_s == from_s)
            return *month;
    return NULL;
}

/* A key that names no details is fine. The months must have been read. */
static bool read_details_key(const struct mst_value *key, struct mst_accounts *a)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_str name = mst_value_str(key);
    int64_t from_ns;
    if (name.n < MONTH_NAME_BYTES ||
        !mst_str_is((struct mst_str){ name.p + MONTH_NAME_BYTES, name.n - MONTH_NAME_BYTES },
                    DETAILS_SUFFIX) ||
        !read_month_name((struct mst_str){ name.p, MONTH_NAME_BYTES }, &from_ns))
        return true;
    struct mst_month_account *month = find_month(a, from_ns / MST_NS_PER_S);
    if (!month) {
        mst_vec_push(&a->expired, from_ns / MST_NS_PER_S);
        return true;
    }
    const struct mst_value *details = parse(key + 1, &arena);
    if (details && month->closed.n)
        mst_buf_set(&month->closed_details, mst_value_str(key + 1));
    return details && read_details(details, a, month);
}

static mst_rc fail_in_key(const struct mst_value *key, struct mst_err *err)
{
    return mst_fail(err, MST_EDECODE, "is damaged in the key %.*s", MST_ARG(mst_value_str(key)));
}

mst_rc mst_accounts_read(const struct mst_value *config_map, int64_t close_ns,
                         struct mst_accounts *out, struct mst_err *err)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *data = mst_value_get(config_map, "data");
    if (!data || (data->type == MST_OBJECT && !data->n))
        return MST_OK;
    const struct mst_value *head = parse(mst_value_get(data, HEAD_KEY), &arena);
    const int64_t version = mst_value_int_at(head, "version", 0);
    if (version > VERSION)
        return mst_fail(err, MST_EDECODE, "is from a newer release of muster (format %lld)",
                        (long long)version);
    if (version != VERSION || !read_head(head, out))
        return mst_fail(err, MST_EDECODE, "is damaged in the key " HEAD_KEY);
    MST_EACH_MEMBER (key, data)
        if (!read_month(key, MST_MIN(close_ns, out->until_ns), out))
            return fail_in_key(key, err);
    MST_EACH_MEMBER (key, data)
        if (!read_details_key(key, out))
            return fail_in_key(key, err);
    return MST_OK;
}

/* ---- writing ---- */

static void write_time(int64_t at_ns, struct mst_json_writer *w)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_time_print(at_ns / MST_NS_PER_S, (int32_t)(at_ns % MST_NS_PER_S), &text);
    mst_jw_str(w, mst_buf_span(&text));
}

static void write_head(const struct mst_accounts *a, struct mst_json_writer *w)
{
    mst_jw_object_begin(w);
    mst_jw_put_int(w, "version", VERSION);
    mst_jw_key(w, "since");
    write_time(a->since_ns, w);
    mst_jw_key(w, "until");
    write_time(a->until_ns, w);
    mst_jw_put_array(w, "gaps");
    MST_EACH_ITEM (gap, a->gaps) {
        write_time(gap->from_s * MST_NS_PER_S, w);
        write_time(gap->until_s * MST_NS_PER_S, w);
    }
    mst_jw_array_end(w);
    mst_jw_put_array(w, "interrupted");
    const struct mst_map_entry *entry;
    for (uint32_t i = 0, job; mst_map_next(&a->interrupted, &i, &entry);) {
        memcpy(&job, entry->key, sizeof(job));
        const struct mst_interruptions runs = mst_interruptions_of(entry->value);
        mst_jw_int(w, job);
        mst_jw_int(w, runs.count);
        mst_jw_int(w, runs.month_day);
    }
    mst_jw_array_end(w);
    mst_jw_object_end(w);
}

static int64_t whole(double seconds)
{
    return (int64_t)MST_MIN(seconds + 0.5, (double)NUMBER_MAX);
}

/*
 * A month is JSON within a JSON string, and its rows are most of what the accounts cost. So the
 * functions below append to that string themselves, and the writer sees only unusual names.
 */

enum { NUMBERS_MAX = TEAM_DETAILS + MODEL_USE * (MST_MONTH_MODELS_MAX + 1) };

static void put_comma(struct mst_buf *out)
{
    if (out->p[out->n - 1] != '{' && out->p[out->n - 1] != '[')
        mst_buf_char(out, ',');
}

static void put_any_name(struct mst_str name, struct mst_buf *out)
{
    MST_AUTO(mst_buf) once = { 0 }, twice = { 0 };
    mst_jw_str(&(struct mst_json_writer){ .out = &once }, name);
    mst_jw_str(&(struct mst_json_writer){ .out = &twice }, mst_buf_span(&once));
    mst_buf_add(out, twice.p + 1, twice.n - 2);
}

static void put_key(struct mst_str name, bool is_plain, struct mst_buf *out)
{
    put_comma(out);
    if (!is_plain) {
        put_any_name(name, out);
        mst_buf_char(out, ':');
        return;
    }
    mst_buf_reserve(out, name.n + 5);
    memcpy(out->p + out->n, "\\\"", 2);
    memcpy(out->p + out->n + 2, name.p, name.n);
    memcpy(out->p + out->n + 2 + name.n, "\\\":", 3);
    out->n += name.n + 5;
}

static inline void put_numbers(const int64_t *numbers, uint32_t count, struct mst_buf *out)
{
    char text[NUMBERS_MAX * sizeof("10000000000000") + 1], *end = text + sizeof(text), *at = end;
    *--at = ']';
    for (uint32_t i = count; i-- > 0;) {
        uint64_t rest = (uint64_t)MST_MIN(numbers[i], NUMBER_MAX);
        for (; rest > 9; rest /= 10) /* Most counts have one digit, and need no division. */
            *--at = (char)('0' + rest % 10);
        *--at = (char)('0' + rest);
        *--at = i ? ',' : '[';
    }
    if (!count)
        *--at = '[';
    mst_buf_add(out, at, (size_t)(end - at));
}

static void put_sums(const struct mst_account_sums *sums, struct mst_buf *out)
{
    const int64_t n[SUMS] = { whole(sums->gpu_seconds), sums->jobs, sums->carried,
                              sums->evictions };
    put_numbers(n, SUMS, out);
}

/* Returns what the team's users have left of `bytes`. */
static uint32_t put_team(const struct mst_accounts *a, const struct mst_team_row *team,
                         uint32_t bytes, struct mst_buf *out)
{
    struct mst_account_sums others = team->others;
    uint32_t i = 0;
    put_key(mst_sym_str(a->syms, team->name), team->is_plain, out);
    mst_buf_char(out, '{');
    for (; i < team->users.n && team->users.v[i]->bytes <= bytes; i++) {
        const struct mst_user_row *user = team->users.v[i];
        put_key(mst_sym_str(a->syms, user->name), user->is_plain, out);
        put_sums(&user->sums, out);
        bytes -= user->bytes;
    }
    for (; i < team->users.n; i++)
        mst_account_sums_add(&others, &team->users.v[i]->sums);
    if (!mst_account_sums_are_zero(&others)) {
        put_key(MST_STR(""), true, out);
        put_sums(&others, out);
    }
    mst_buf_char(out, '}');
    return bytes;
}

/* Returns the most that one team's users may take, if the first `count` teams share `bytes`. */
static uint32_t equal_share(const struct mst_month_account *month, uint32_t count, uint32_t bytes)
{
    for (uint32_t share = 0;;) {
        uint32_t left = bytes, wanting = 0;
        for (uint32_t i = 0; i < count; i++) {
            if (month->teams.v[i]->users_bytes <= share)
                left -= month->teams.v[i]->users_bytes;
            else
                wanting++;
        }
        if (!wanting || left / wanting <= share)
            return share;
        share = left / wanting;
    }
}

/* Returns how many of the first teams have a row of their own, and what these take. */
static uint32_t teams_with_room(const struct mst_month_account *month, uint32_t *ret_bytes)
{
    uint32_t count = 0;
    *ret_bytes = 0;
    while (count < month->teams.n && *ret_bytes + month->teams.v[count]->bytes <= MST_MONTH_BYTES)
        *ret_bytes += month->teams.v[count++]->bytes;
    return count;
}

static void put_month(const struct mst_accounts *a, const struct mst_month_account *month,
                      uint32_t details_bytes, struct mst_buf *out)
{
    uint32_t teams_bytes, spare = 0;
    const uint32_t count = teams_with_room(month, &teams_bytes);
    int64_t bytes = (int64_t)MST_DETAILED_MONTH_BYTES - details_bytes;
    bytes = MST_MAX(MST_MIN(bytes, (int64_t)MST_MONTH_BYTES) - teams_bytes, (int64_t)0);
    const uint32_t share =
        equal_share(month, count, (uint32_t)MST_MIN(bytes, (int64_t)MST_MONTH_USERS_BYTES));
    struct mst_team_row rest = { .name = MST_SYM_EMPTY };
    mst_buf_text(out, "\"{");
    for (uint32_t i = 0; i < month->teams.n; i++) {
        const struct mst_team_row *team = month->teams.v[i];
        if (i < count && team->name != MST_SYM_EMPTY) {
            spare = put_team(a, team, spare + MST_MIN(share, team->users_bytes), out);
        } else {
            const struct mst_account_sums total = mst_team_row_total(team);
            mst_account_sums_add(&rest.others, &total);
        }
    }
    if (!mst_account_sums_are_zero(&rest.others))
        (void)put_team(a, &rest, 0, out);
    mst_buf_text(out, "}\"");
}

/* Returns how many numbers it has listed. */
static uint32_t list_uses(const struct mst_month_account *month, const mst_models_seconds *uses,
                          int64_t *out)
{
    uint32_t count = 0;
    MST_EACH_ITEM (use, *uses) {
        uint32_t place = month->models.n;
        while (place && month->models.v[place - 1] != use->model)
            place--;
        out[count++] = place;
        out[count++] = whole(use->gpu_seconds);
    }
    return count;
}

static void put_team_details(const struct mst_accounts *a, const struct mst_month_account *month,
                             const struct mst_team_row *team, struct mst_buf *out)
{
    int64_t n[NUMBERS_MAX];
    n[0] = team->waited_jobs;
    n[1] = whole(team->wait_seconds);
    n[2] = whole(team->lost_gpu_seconds);
    const uint32_t count = TEAM_DETAILS + list_uses(month, &team->models, n + TEAM_DETAILS);
    if (count == TEAM_DETAILS && !n[0] && !n[2])
        return;
    put_key(mst_sym_str(a->syms, team->name), team->is_plain, out);
    put_numbers(n, count, out);
}

/* The teams without room add their waits and losses to the team "", and lose their models. */
static void put_details(const struct mst_accounts *a, const struct mst_month_account *month,
                        struct mst_buf *out)
{
    uint32_t teams_bytes;
    const uint32_t count = teams_with_room(month, &teams_bytes);
    const uint32_t bytes =
        MST_MIN(MST_DETAILED_MONTH_BYTES - teams_bytes, (uint32_t)MST_MONTH_DETAILS_BYTES);
    int64_t n[NUMBERS_MAX];
    mst_buf_printf(out, "\"{\\\"seconds\\\":%lld,\\\"models\\\":[", (long long)month->detailed_s);
    MST_EACH_ITEM (model, month->models) {
        put_comma(out);
        put_any_name(mst_sym_str(a->syms, *model), out);
    }
    mst_buf_char(out, ']');
    put_key(MST_STR("capacity"), true, out);
    put_numbers(n, list_uses(month, &month->capacity, n), out);
    put_key(MST_STR("teams"), true, out);
    mst_buf_char(out, '{');
    struct mst_team_row rest = { .name = MST_SYM_EMPTY };
    for (uint32_t i = 0; i < month->teams.n; i++) {
        const struct mst_team_row *team = month->teams.v[i];
        if (i < count && team->name != MST_SYM_EMPTY && out->n < bytes) {
            put_team_details(a, month, team, out);
            continue;
        }
        rest.waited_jobs += team->waited_jobs;
        rest.wait_seconds += team->wait_seconds;
        rest.lost_gpu_seconds += team->lost_gpu_seconds;
    }
    put_team_details(a, month, &rest, out);
    mst_buf_text(out, "}}\"");
}

static bool has_details(const struct mst_month_account *month)
{
    MST_EACH_ITEM (team, month->teams)
        if ((*team)->waited_jobs || (*team)->lost_gpu_seconds > 0)
            return true;
    return month->detailed_s || month->models.n || month->capacity.n;
}

static void write_month_key(int64_t from_s, const char *suffix, struct mst_json_writer *w)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_time_print(from_s, 0, &text);
    text.n = MONTH_NAME_BYTES;
    mst_buf_text(&text, suffix);
    mst_jw_key_str(w, mst_buf_span(&text));
}

static void write_month_keys(const struct mst_accounts *a, const struct mst_month_account *month,
                             struct mst_json_writer *w)
{
    MST_AUTO(mst_buf) text = { 0 }, details = { 0 };
    if (month->closed_details.n)
        mst_jw_str(&(struct mst_json_writer){ .out = &details },
                   mst_buf_span(&month->closed_details));
    else if (has_details(month))
        put_details(a, month, &details);
    if (month->closed.n)
        mst_jw_str(&(struct mst_json_writer){ .out = &text }, mst_buf_span(&month->closed));
    else
        put_month(a, month, (uint32_t)details.n, &text);
    write_month_key(month->from_s, "", w);
    mst_jw_raw(w, mst_buf_span(&text));
    if (!details.n)
        return;
    write_month_key(month->from_s, DETAILS_SUFFIX, w);
    mst_jw_raw(w, mst_buf_span(&details));
}

void mst_accounts_write(const struct mst_accounts *a, struct mst_json_writer *w)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_jw_object_begin(w);
    write_head(a, &(struct mst_json_writer){ .out = &text });
    mst_jw_put_str(w, HEAD_KEY, mst_buf_span(&text));
    MST_EACH_ITEM (from_s, a->expired) {
        if (find_month(a, *from_s)) /* It has begun anew. */
            continue;
        write_month_key(*from_s, "", w);
        mst_jw_null(w);
        write_month_key(*from_s, DETAILS_SUFFIX, w);
        mst_jw_null(w);
    }
    MST_EACH_ITEM (month, a->months)
        if ((*month)->changed)
            write_month_keys(a, *month, w);
    mst_jw_object_end(w);
}
