/*
 * format_read.c - reads the stored accounts of this and earlier releases; see accounts_format.h.
 */
#include "accounts/format_internal.h"
#include "api/api.h"
#include "codec/doc.h"

#define TIME_MAX_S INT64_C(7000000000) /* keeps nanoseconds in range */
enum { SUMS = 4, INTERRUPTION = 3, TEAM_DETAILS = 3, MODEL_USE = 2 }; /* numbers in each */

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
    if (mst_value_get(head, "weights"))
        a->weights = mst_weights_copy(mst_value_get(head, "weights"), &a->arena);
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

/* Returns whether the key is that of a month, with this suffix. */
static bool read_month_key(const struct mst_value *key, const char *suffix, struct month_key *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_str name = mst_value_str(key);
    int64_t from_ns;
    out->is_old = mst_str_has_prefix(name, OLD_PREFIX);
    const size_t begin = out->is_old ? strlen(OLD_PREFIX) : 0, end = begin + MONTH_NAME_BYTES;
    if (name.n < end || !mst_str_is((struct mst_str){ name.p + end, name.n - end }, suffix) ||
        !read_time(mst_arena_printf(&arena, "%.*s-01T00:00:00Z", MONTH_NAME_BYTES, name.p + begin),
                   &from_ns))
        return false;
    out->from_s = from_ns / MST_NS_PER_S;
    return true;
}

/* A key that names no month is fine. */
static bool read_month(const struct mst_value *key, int64_t close_ns, struct mst_accounts *a)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct month_key name;
    if (!read_month_key(key, "", &name))
        return true;
    const struct mst_value *teams = parse(key + 1, &arena);
    if (!teams || find_month(a, name.from_s))
        return false;
    struct mst_month_account *month = mst_accounts_month(a, name.from_s);
    month->is_old = name.is_old;
    month->bytes = key[1].n;
    if (month->until_s * MST_NS_PER_S <= close_ns)
        mst_buf_set(&month->closed, mst_value_str(key + 1));
    MST_EACH_MEMBER (team, teams)
        if (!read_team(team, a, month))
            return false;
    month->changed = false;
    return true;
}

/* A key with details or with the users' models, while it is read. */
struct extra {
    struct mst_accounts *a;
    struct mst_month_account *month;
    const struct mst_value *root, *teams;
    mst_sym_list models;
};

/* Reads the pairs of a PLACE and its seconds from `first` on. Without `to`, it is the capacity. */
static bool read_uses(const struct extra *x, const struct mst_value *array, uint32_t first,
                      mst_models_seconds *to)
{
    if (!has_groups(array, 1) || array->n < first || (array->n - first) % MODEL_USE)
        return false;
    for (uint32_t i = first; i < array->n; i += MODEL_USE) {
        int64_t n[MODEL_USE];
        if (!read_numbers(array + 1 + i, MODEL_USE, NUMBER_MAX, n) || n[0] > x->models.n)
            return false;
        const struct mst_model_seconds use = { n[0] ? x->models.v[n[0] - 1] : MST_SYM_EMPTY,
                                               (double)n[1] };
        if (to)
            mst_accounts_add_model_use(x->a, x->month, to, use);
        else
            mst_accounts_add_capacity(x->a, x->month, use);
    }
    return true;
}

/*
 * The models never exceed the total, which was read from so many `rounded` numbers, and rounding
 * leaves nothing to the unknown one. Returns whether they have the whole total.
 */
static bool fit_models(mst_models_seconds *models, double total, uint32_t rounded)
{
    double known = 0;
    MST_EACH_ITEM (use, *models)
        known += use->gpu_seconds;
    if (total - known > (rounded + models->n) / 2.0)
        return false;
    MST_EACH_ITEM (use, *models)
        use->gpu_seconds *= total / known;
    if (total == 0)
        models->n = 0;
    return true;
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

static bool read_details(const struct extra *x)
{
    x->month->detailed_s = mst_value_int_at(x->root, "seconds", -1);
    if (x->month->detailed_s < 0 || x->month->detailed_s > NUMBER_MAX ||
        !read_uses(x, mst_value_get(x->root, "capacity"), 0, nullptr))
        return false;
    MST_EACH_MEMBER (name, x->teams) {
        struct mst_team_row *team =
            mst_accounts_team(x->a, x->month, mst_sym_of(x->a->syms, mst_value_str(name)));
        int64_t n[TEAM_DETAILS];
        if (!read_uses(x, name + 1, TEAM_DETAILS, &team->models) ||
            !read_numbers(name + 2, TEAM_DETAILS, NUMBER_MAX, n))
            return false;
        team->waited_jobs = n[0];
        team->wait_seconds = (double)n[1];
        team->lost_gpu_seconds = (double)n[2];
    }
    return true;
}

static bool read_users_models(const struct extra *x)
{
    MST_EACH_MEMBER (team, x->teams) {
        if (team[1].type != MST_OBJECT)
            return false;
        MST_EACH_MEMBER (name, team + 1) {
            const mst_sym key[] = { mst_sym_find(x->a->syms, mst_value_str(team)),
                                    mst_sym_find(x->a->syms, mst_value_str(name)) };
            struct mst_user_row *user = mst_map_get_ptr(&x->month->by_name, MST_KEY(key));
            /* A closed month has no users, and an earlier release may have left this one out. */
            if (user && !read_uses(x, name + 1, 0, &user->models))
                return false;
        }
    }
    return true;
}

/* A key that names neither details nor users is fine. The months must have been read. */
static bool read_extra(const struct mst_value *key, struct mst_accounts *a)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct month_key name;
    const bool has_details = read_month_key(key, DETAILS_SUFFIX, &name);
    if (!has_details && !read_month_key(key, USERS_SUFFIX, &name))
        return true;
    struct extra x = { a, find_month(a, name.from_s), .root = parse(key + 1, &arena) };
    if (!x.month) {
        if (!a->expired.n || a->expired.v[a->expired.n - 1] != name.from_s)
            mst_vec_push(&a->expired, name.from_s);
        return true;
    }
    x.month->bytes += key[1].n;
    x.teams = mst_value_get(x.root, "teams");
    if (!x.teams || x.teams->type != MST_OBJECT ||
        !read_models(mst_value_get(x.root, "models"), a->syms, &arena, &x.models))
        return false;
    if (x.month->closed.n)
        mst_buf_set(has_details ? &x.month->closed_details : &x.month->closed_users,
                    mst_value_str(key + 1));
    return has_details ? read_details(&x) : read_users_models(&x);
}

/* Takes a team whose users with a row have all their models. */
static void infer_others_models(struct mst_team_row *team)
{
    MST_EACH_ITEM (of_team, team->models) {
        struct mst_model_seconds rest = *of_team;
        MST_EACH_ITEM (user, team->users)
            MST_EACH_ITEM (use, (*user)->models)
                rest.gpu_seconds -= use->model == rest.model ? use->gpu_seconds : 0;
        if (rest.gpu_seconds > team->users.n) /* Less may come from rounding. */
            mst_vec_push(&team->others_models, rest);
    }
    (void)fit_models(&team->others_models, team->others.gpu_seconds,
                     2 * team->users.n * team->models.n + team->rounded);
}

static void fit_team(struct mst_team_row *team)
{
    const bool all_known =
        fit_models(&team->models, mst_team_row_total(team).gpu_seconds, team->rounded);
    bool users_known = true;
    MST_EACH_ITEM (user, team->users) {
        mst_models_seconds *models = &(*user)->models;
        /* If a team has used one model only, so have its users, whichever release has counted. */
        if (all_known && team->models.n == 1) {
            models->n = 0;
            mst_vec_push(models, team->models.v[0]);
        }
        users_known &= fit_models(models, (*user)->sums.gpu_seconds, 1);
    }
    if (users_known && team->others.gpu_seconds > 0)
        infer_others_models(team);
}

/* After a rollback, `since` is that of 13 months, and the months in between may be deleted. */
static void regain_old_months(struct mst_accounts *a)
{
    const int64_t since_s = a->since_ns / MST_NS_PER_S;
    uint32_t count = 0;
    while (count < a->months.n && a->months.v[count]->is_old &&
           a->months.v[count]->until_s <= since_s)
        count++;
    if (!count)
        return;
    a->since_ns = a->months.v[0]->from_s * MST_NS_PER_S;
    const struct mst_accounts_gap gap = { a->months.v[count - 1]->until_s, since_s };
    if (gap.from_s == gap.until_s)
        return;
    mst_vec_push(&a->gaps, gap);
    memmove(a->gaps.v + 1, a->gaps.v, (a->gaps.n - 1) * sizeof(gap));
    a->gaps.v[0] = gap;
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
        if (!read_extra(key, out))
            return fail_in_key(key, err);
    const struct mst_value *text = mst_value_get(data, PARENTS_KEY), *parents = parse(text, &arena);
    if (text && (!parents || !mst_parents_read(out->syms, parents, &out->parents)))
        return mst_fail(err, MST_EDECODE, "is damaged in the key " PARENTS_KEY);
    MST_EACH_ITEM (month, out->months)
        MST_EACH_ITEM (team, (*month)->teams)
            fit_team(*team);
    regain_old_months(out);
    return MST_OK;
}
