/*
 * accounts.c - see accounts.h.
 */
#include "accounts/accounts.h"

#include "base/sort.h"
#include "base/utf8.h"
#include "codec/json.h"

enum {
    GAPS_MAX = 12,
    RECENT_SLOTS = 1 << 14,
    SPENT_SLOTS = 1 << 12,
    SUMS_BYTES = 22,     /* what a row usually has besides its name */
    USER_BYTES_MIN = 40, /* With the budget of a month, this limits the number of users. */
};

bool mst_account_sums_are_zero(const struct mst_account_sums *sums)
{
    return sums->gpu_seconds == 0 && !sums->jobs && !sums->evictions;
}

struct mst_account_sums mst_team_row_total(const struct mst_team_row *team)
{
    struct mst_account_sums total = team->others;
    MST_EACH_ITEM (user, team->users)
        mst_account_sums_add(&total, &(*user)->sums);
    return total;
}

/* ---- spending ---- */

/* Each month names the same teams and models again, so most rows are found in a cache. */
struct tally {
    struct mst_spending sums;
    bool counts, is_recent;      /* of the month at hand */
    uint32_t cache[SPENT_SLOTS]; /* places in `sums.rows` */
};

static uint32_t *slot_of(struct tally *t, mst_sym team, mst_sym model)
{
    return &t->cache[(team + model * 1021) % SPENT_SLOTS];
}

static void add_spent(struct tally *t, mst_sym team, struct mst_model_seconds use)
{
    uint32_t *slot = slot_of(t, team, use.model);
    struct mst_spent_row *row = *slot < t->sums.rows.n ? &t->sums.rows.v[*slot] : NULL;
    if (!row || row->team != team || row->pool != use.model) {
        row = mst_spending_row(&t->sums, team, use.model);
        *slot = (uint32_t)(row - t->sums.rows.v);
    }
    row->seconds += t->counts ? use.gpu_seconds : 0;
    row->recent_seconds += t->is_recent ? use.gpu_seconds : 0;
}

static void add_team_spending(struct tally *t, const struct mst_team_row *team)
{
    double unknown = mst_team_row_total(team).gpu_seconds;
    MST_EACH_ITEM (use, team->models) {
        add_spent(t, team->name, *use);
        unknown -= use->gpu_seconds;
    }
    if (unknown >= 0.5) /* Less is an error of rounding. */
        add_spent(t, team->name, (struct mst_model_seconds){ MST_SYM_EMPTY, unknown });
}

static int by_name_of_team(const void *a, const void *b, void *syms)
{
    const struct mst_spent_row *x = a, *y = b;
    const int order = mst_sym_compare(&x->team, &y->team, syms);
    return order ? order : mst_sym_compare(&x->pool, &y->pool, syms);
}

/* Rows in this order spare mst_spending_write most of its sorting. */
static void sort_rows(struct mst_syms *syms, struct mst_spending *spending)
{
    MST_AUTO(mst_spending) old = *spending;
    *spending = (struct mst_spending){ .from_s = old.from_s,
                                       .recent_from_s = old.recent_from_s,
                                       .until_s = old.until_s };
    mst_sort(old.rows.v, old.rows.n, sizeof(*old.rows.v), by_name_of_team, syms);
    MST_EACH_ITEM (row, old.rows)
        *mst_spending_row(spending, row->team, row->pool) = *row;
}

void mst_accounts_tally(const struct mst_accounts *a, const struct mst_allocation_terms *terms,
                        struct mst_spending *out)
{
    struct tally t = { .sums = *out };
    t.sums.until_s = a->until_ns / MST_NS_PER_S;
    const int64_t last_month_s = mst_month_start(mst_month_start(t.sums.until_s) - 1);
    t.sums.from_s = mst_period_at(terms, t.sums.until_s).from_s;
    t.sums.recent_from_s = MST_MAX(last_month_s, a->since_ns / MST_NS_PER_S);
    for (uint32_t i = 0; i < t.sums.rows.n; i++) {
        struct mst_spent_row *row = &t.sums.rows.v[i];
        row->seconds = row->recent_seconds = 0;
        *slot_of(&t, row->team, row->pool) = i;
    }
    MST_EACH_ITEM (month, a->months) {
        t.counts = (*month)->from_s >= t.sums.from_s;
        t.is_recent = (*month)->from_s >= last_month_s;
        /* A wrong clock under 0.12.0 may have left hours in a month that is yet to come. */
        if ((!t.counts && !t.is_recent) || (*month)->from_s > t.sums.until_s)
            continue;
        MST_EACH_ITEM (team, (*month)->teams)
            add_team_spending(&t, *team);
    }
    if (t.sums.rows.n > out->rows.n)
        sort_rows(a->syms, &t.sums);
    *out = t.sums;
}

struct mst_spending mst_accounts_spending(const struct mst_accounts *a,
                                          const struct mst_allocation_terms *terms)
{
    struct mst_spending out = {};
    mst_accounts_tally(a, terms, &out);
    return out;
}

/* ---- rows ---- */

struct mst_month_account *mst_accounts_month(struct mst_accounts *a, int64_t unix_s)
{
    uint32_t at = a->months.n;
    while (at && a->months.v[at - 1]->from_s > unix_s)
        at--;
    if (at && unix_s < a->months.v[at - 1]->until_s)
        return a->months.v[at - 1];
    struct mst_month_account *month = mst_calloc(1, sizeof(*month));
    month->from_s = mst_month_start(unix_s);
    month->until_s = mst_month_after(month->from_s);
    mst_vec_push(&a->months, month);
    memmove(a->months.v + at + 1, a->months.v + at, (a->months.n - 1 - at) * sizeof(month));
    a->months.v[at] = month;
    return month;
}

static bool is_plain(struct mst_str name)
{
    for (size_t i = 0; i < name.n; i++)
        if (name.p[i] < ' ' || name.p[i] > '~' || name.p[i] == '"' || name.p[i] == '\\')
            return false;
    return name.n <= MST_ACCOUNT_NAME_MAX;
}

static uint32_t row_bytes(struct mst_accounts *a, mst_sym name, bool *ret_is_plain)
{
    const struct mst_str text = mst_sym_str(a->syms, name);
    *ret_is_plain = is_plain(text);
    if (*ret_is_plain)
        return (uint32_t)(text.n + strlen("\"\"")) + SUMS_BYTES;
    a->scratch.n = 0;
    mst_jw_str(&(struct mst_json_writer){ .out = &a->scratch }, text);
    return (uint32_t)a->scratch.n + SUMS_BYTES;
}

struct mst_team_row *mst_accounts_team(struct mst_accounts *a, struct mst_month_account *month,
                                       mst_sym name)
{
    struct mst_team_row *team = mst_map_get_ptr(&month->by_name, MST_KEY(name));
    if (team)
        return team;
    team = mst_calloc(1, sizeof(*team));
    team->name = name;
    team->bytes = row_bytes(a, name, &team->is_plain) + (uint32_t)strlen("{\"\":},");
    mst_vec_push(&month->teams, team);
    mst_map_set(&month->by_name, MST_KEY(name), (uintptr_t)team);
    return team;
}

static mst_sym shortened(struct mst_syms *syms, mst_sym name)
{
    const struct mst_str text = mst_sym_str(syms, name);
    if (text.n <= MST_ACCOUNT_NAME_MAX)
        return name;
    return mst_sym_of(syms, mst_utf8_head(text, MST_ACCOUNT_NAME_MAX));
}

static struct mst_user_row *user_of(struct mst_accounts *a, struct mst_month_account *month,
                                    mst_sym team_name, mst_sym name)
{
    const mst_sym key[] = { team_name, shortened(a->syms, name) };
    struct mst_user_row *user = mst_map_get_ptr(&month->by_name, MST_KEY(key));
    if (user)
        return user;
    struct mst_team_row *team = mst_accounts_team(a, month, team_name);
    user = mst_calloc(1, sizeof(*user));
    *user = (struct mst_user_row){
        .team = key[0], .name = key[1], .month_s = month->from_s, .of = team
    };
    const uint32_t bytes = row_bytes(a, user->name, &user->is_plain);
    user->bytes = MST_MAX(bytes, (uint32_t)USER_BYTES_MIN);
    team->users_bytes += user->bytes;
    mst_vec_push(&team->users, user);
    mst_map_set(&month->by_name, MST_KEY(key), (uintptr_t)user);
    return user;
}

struct mst_user_row *mst_accounts_user(struct mst_accounts *a, struct mst_month_account *month,
                                       mst_sym team, mst_sym user)
{
    mst_assert(team != MST_SYM_NONE && user != MST_SYM_NONE && user != MST_SYM_EMPTY);
    mst_assert(!month->closed.n);
    month->changed = true;
    if (!a->recent)
        a->recent = mst_calloc(RECENT_SLOTS, sizeof(*a->recent));
    struct mst_user_row **slot = &a->recent[user % RECENT_SLOTS];
    const struct mst_user_row *last = *slot;
    if (!last || last->name != user || last->team != team || last->month_s != month->from_s)
        *slot = user_of(a, month, team, user);
    return *slot;
}

struct mst_account_sums *mst_accounts_row(struct mst_accounts *a, struct mst_month_account *month,
                                          mst_sym team, mst_sym user)
{
    if (user != MST_SYM_EMPTY)
        return &mst_accounts_user(a, month, team, user)->sums;
    mst_assert(team != MST_SYM_NONE && !month->closed.n);
    month->changed = true;
    return &mst_accounts_team(a, month, team)->others;
}

static void forget_recent(struct mst_accounts *a)
{
    mst_free(a->recent);
    a->recent = NULL;
}

/* ---- models ---- */

/* Returns whether the month has the model, or has room for it. */
static bool admits(const struct mst_accounts *a, struct mst_month_account *month, mst_sym model)
{
    MST_EACH_ITEM (known, month->models)
        if (*known == model)
            return true;
    const size_t bytes = mst_sym_str(a->syms, model).n;
    if (!bytes || bytes > MST_ACCOUNT_NAME_MAX || month->models.n == MST_MONTH_MODELS_MAX)
        return false;
    mst_vec_push(&month->models, model);
    return true;
}

static bool add_if_listed(mst_models_seconds *to, struct mst_model_seconds more)
{
    MST_EACH_ITEM (row, *to) {
        if (row->model == more.model) {
            row->gpu_seconds += more.gpu_seconds;
            return true;
        }
    }
    return false;
}

void mst_accounts_add_model_use(struct mst_accounts *a, struct mst_month_account *month,
                                struct mst_team_row *team, struct mst_model_seconds use)
{
    if (use.gpu_seconds > 0 && !add_if_listed(&team->models, use) && admits(a, month, use.model))
        mst_vec_push(&team->models, use);
}

void mst_accounts_add_capacity(struct mst_accounts *a, struct mst_month_account *month,
                               struct mst_model_seconds capacity)
{
    if (capacity.gpu_seconds <= 0)
        return;
    if (!admits(a, month, capacity.model))
        capacity.model = MST_SYM_EMPTY;
    if (!add_if_listed(&month->capacity, capacity))
        mst_vec_push(&month->capacity, capacity);
}

/* ---- interruptions and gaps ---- */

struct mst_interruptions mst_accounts_interruptions(const struct mst_accounts *a, uint32_t job)
{
    uint64_t both = 0;
    (void)mst_map_get(&a->interrupted, MST_KEY(job), &both);
    return mst_interruptions_of(both);
}

void mst_accounts_interrupt(struct mst_accounts *a, uint32_t job, struct mst_interruptions now)
{
    if (!now.count) {
        mst_map_delete(&a->interrupted, MST_KEY(job));
        return;
    }
    mst_map_set(&a->interrupted, MST_KEY(job), (uint64_t)now.month_day << 32 | now.count);
    const struct mst_map_entry *oldest;
    uint32_t at = 0;
    if (mst_map_count(&a->interrupted) > MST_INTERRUPTED_JOBS_MAX &&
        mst_map_next(&a->interrupted, &at, &oldest))
        mst_map_delete(&a->interrupted, (struct mst_str){ oldest->key, oldest->key_n });
}

static void drop_first_gap(struct mst_accounts *a)
{
    memmove(a->gaps.v, a->gaps.v + 1, --a->gaps.n * sizeof(*a->gaps.v));
}

void mst_accounts_add_gap(struct mst_accounts *a, struct mst_accounts_gap gap)
{
    mst_vec_push(&a->gaps, gap);
    if (a->gaps.n <= GAPS_MAX)
        return;
    a->gaps.v[1].from_s = a->gaps.v[0].from_s;
    drop_first_gap(a);
}

/* ---- limits ---- */

static void month_free(struct mst_month_account *month)
{
    MST_EACH_ITEM (team, month->teams) {
        MST_EACH_ITEM (user, (*team)->users)
            mst_free(*user);
        mst_vec_done(&(*team)->users);
        mst_vec_done(&(*team)->models);
        mst_free(*team);
    }
    mst_buf_done(&month->closed);
    mst_buf_done(&month->closed_details);
    mst_vec_done(&month->capacity);
    mst_vec_done(&month->models);
    mst_vec_done(&month->teams);
    mst_map_done(&month->by_name);
    mst_free(month);
}

void mst_accounts_expire(struct mst_accounts *a, int64_t now_ns)
{
    int64_t first_s = mst_month_start(now_ns / MST_NS_PER_S);
    for (int i = 1; i < MST_ACCOUNTS_MONTHS; i++)
        first_s = mst_month_start(first_s - 1);
    a->since_ns = MST_MAX(a->since_ns, first_s * MST_NS_PER_S);
    while (a->gaps.n && a->gaps.v[0].until_s <= first_s)
        drop_first_gap(a);
    while (a->months.n && a->months.v[0]->from_s < first_s) {
        mst_vec_push(&a->expired, a->months.v[0]->from_s);
        month_free(a->months.v[0]);
        memmove(a->months.v, a->months.v + 1, --a->months.n * sizeof(*a->months.v));
        forget_recent(a);
    }
}

static int larger_first(const struct mst_account_sums *x, const struct mst_account_sums *y)
{
    if (x->gpu_seconds != y->gpu_seconds)
        return x->gpu_seconds > y->gpu_seconds ? -1 : 1;
    return (x->jobs < y->jobs) - (x->jobs > y->jobs);
}

static int by_use_of_user(const void *a, const void *b, void *ctx)
{
    const struct mst_user_row *const *x = a, *const *y = b;
    (void)ctx;
    return larger_first(&(*x)->sums, &(*y)->sums);
}

struct ranked_team {
    struct mst_account_sums total;
    struct mst_team_row *team;
};

static int by_use_of_team(const void *a, const void *b, void *ctx)
{
    const struct ranked_team *x = a, *y = b;
    (void)ctx;
    return larger_first(&x->total, &y->total);
}

static void rank_users(struct mst_accounts *a, struct mst_month_account *month,
                       struct mst_team_row *team)
{
    mst_sort(team->users.v, team->users.n, sizeof(*team->users.v), by_use_of_user, NULL);
    while (team->users.n > MST_TEAM_USERS_MAX) {
        struct mst_user_row *user = team->users.v[--team->users.n];
        const mst_sym key[] = { user->team, user->name };
        mst_account_sums_add(&team->others, &user->sums);
        team->users_bytes -= user->bytes;
        mst_map_delete(&month->by_name, MST_KEY(key));
        mst_free(user);
        forget_recent(a);
    }
}

static void rank_month(struct mst_accounts *a, struct mst_month_account *month)
{
    MST_VEC(struct ranked_team) ranked = { 0 };
    MST_EACH_ITEM (team, month->teams) {
        rank_users(a, month, *team);
        mst_vec_push(&ranked, (struct ranked_team){ mst_team_row_total(*team), *team });
    }
    mst_sort(ranked.v, ranked.n, sizeof(*ranked.v), by_use_of_team, NULL);
    for (uint32_t i = 0; i < ranked.n; i++)
        month->teams.v[i] = ranked.v[i].team;
    mst_vec_done(&ranked);
}

void mst_accounts_rank(struct mst_accounts *a)
{
    MST_EACH_ITEM (month, a->months)
        if ((*month)->changed)
            rank_month(a, *month);
}

void mst_accounts_done(struct mst_accounts *a)
{
    MST_EACH_ITEM (month, a->months)
        month_free(*month);
    mst_vec_done(&a->months);
    mst_vec_done(&a->gaps);
    mst_vec_done(&a->expired);
    mst_map_done(&a->interrupted);
    mst_buf_done(&a->scratch);
    forget_recent(a);
}
