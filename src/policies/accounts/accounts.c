/*
 * accounts.c - see accounts.h.
 */
#include "accounts/accounts.h"

#include "base/sort.h"
#include "base/utf8.h"
#include "codec/json.h"

enum {
    GAPS_MAX = 12,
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

static void add_spent(struct mst_spending *to, const struct mst_month_account *month, mst_sym team,
                      struct mst_model_seconds use)
{
    struct mst_spent_row *row = mst_spending_row(to, team, use.model);
    if (month->from_s >= to->from_s)
        row->seconds += use.gpu_seconds;
    if (month->until_s > to->recent_from_s)
        row->recent_seconds += use.gpu_seconds;
}

static void add_month_spending(struct mst_spending *to, const struct mst_month_account *month)
{
    MST_EACH_ITEM (team, month->teams) {
        double unknown = mst_team_row_total(*team).gpu_seconds;
        MST_EACH_ITEM (use, (*team)->models) {
            add_spent(to, month, (*team)->name, *use);
            unknown -= use->gpu_seconds;
        }
        if (unknown >= 0.5) /* Less is an error of rounding. */
            add_spent(to, month, (*team)->name,
                      (struct mst_model_seconds){ MST_SYM_EMPTY, unknown });
    }
}

/* Copies the parents of the queue, up to the top or to one that `to` has. */
static void copy_ancestors(const struct mst_map *from, mst_sym queue, struct mst_map *to)
{
    mst_sym parent;
    while ((parent = mst_last_parent(from, queue)) && mst_map_set(to, MST_KEY(queue), parent))
        queue = parent;
}

struct mst_spending mst_accounts_spending(const struct mst_accounts *a,
                                          const struct mst_allocation_terms *terms)
{
    const int64_t until_s = a->until_ns / MST_NS_PER_S;
    struct mst_spending out = {
        .from_s = mst_period_at(terms, until_s).from_s,
        .recent_from_s = MST_MAX(mst_last_months_start(until_s, 2), a->since_ns / MST_NS_PER_S),
        .until_s = until_s,
    };
    MST_EACH_ITEM (month, a->months) {
        const bool matters = (*month)->until_s > MST_MIN(out.from_s, out.recent_from_s);
        /* A wrong clock under 0.12.0 may have left hours in a month that is yet to come. */
        if (matters && (*month)->from_s <= until_s)
            add_month_spending(&out, *month);
    }
    MST_EACH_ITEM (row, out.rows)
        copy_ancestors(&a->parents, row->team, &out.parents);
    return out;
}

/* Only the first parents are stored, so those of the latest and largest teams come first. */
void mst_accounts_note_tree(struct mst_accounts *a, const struct mst_team_tree *tree)
{
    if (!mst_parents_note(&a->parents, tree))
        return;
    MST_AUTO(mst_map) all = a->parents;
    a->parents = (struct mst_map){};
    for (uint32_t i = a->months.n; i-- > 0;)
        MST_EACH_ITEM (team, a->months.v[i]->teams)
            copy_ancestors(&all, (*team)->name, &a->parents);
    (void)mst_parents_note(&a->parents, tree);
    a->parents_changed = true;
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

static uint32_t name_bytes(struct mst_accounts *a, mst_sym name)
{
    a->scratch.n = 0;
    mst_jw_str(&(struct mst_json_writer){ .out = &a->scratch }, mst_sym_str(a->syms, name));
    return (uint32_t)a->scratch.n;
}

struct mst_team_row *mst_accounts_team(struct mst_accounts *a, struct mst_month_account *month,
                                       mst_sym name)
{
    struct mst_team_row *team = mst_map_get_ptr(&month->by_name, MST_KEY(name));
    if (team)
        return team;
    team = mst_calloc(1, sizeof(*team));
    team->name = name;
    team->bytes = name_bytes(a, name) + SUMS_BYTES + (uint32_t)strlen("{\"\":},");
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

struct mst_user_row *mst_accounts_user(struct mst_accounts *a, struct mst_month_account *month,
                                       mst_sym team_name, mst_sym name)
{
    mst_assert(team_name != MST_SYM_NONE && name != MST_SYM_NONE && name != MST_SYM_EMPTY);
    mst_assert(!month->closed.n);
    month->changed = true;
    const mst_sym key[] = { team_name, shortened(a->syms, name) };
    struct mst_user_row *user = mst_map_get_ptr(&month->by_name, MST_KEY(key));
    if (user)
        return user;
    struct mst_team_row *team = mst_accounts_team(a, month, team_name);
    user = mst_calloc(1, sizeof(*user));
    *user = (struct mst_user_row){
        .team = key[0], .name = key[1], .month_s = month->from_s, .of = team
    };
    user->name_bytes = name_bytes(a, user->name);
    user->bytes = MST_MAX(user->name_bytes + SUMS_BYTES, (uint32_t)USER_BYTES_MIN);
    team->users_bytes += user->bytes;
    mst_vec_push(&team->users, user);
    mst_map_set(&month->by_name, MST_KEY(key), (uintptr_t)user);
    return user;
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
                                mst_models_seconds *to, struct mst_model_seconds use)
{
    if (use.gpu_seconds > 0 && !add_if_listed(to, use) && admits(a, month, use.model))
        mst_vec_push(to, use);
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

static void user_free(struct mst_user_row *user)
{
    mst_vec_done(&user->models);
    mst_free(user);
}

static void month_free(struct mst_month_account *month)
{
    MST_EACH_ITEM (team, month->teams) {
        MST_EACH_ITEM (user, (*team)->users)
            user_free(*user);
        mst_vec_done(&(*team)->users);
        mst_vec_done(&(*team)->models);
        mst_vec_done(&(*team)->others_models);
        mst_free(*team);
    }
    mst_buf_done(&month->closed);
    mst_buf_done(&month->closed_details);
    mst_buf_done(&month->closed_users);
    mst_vec_done(&month->capacity);
    mst_vec_done(&month->models);
    mst_vec_done(&month->teams);
    mst_map_done(&month->by_name);
    mst_free(month);
}

int64_t mst_last_months_start(int64_t unix_s, int count)
{
    int64_t first_s = mst_month_start(unix_s);
    for (int i = 1; i < count; i++)
        first_s = mst_month_start(first_s - 1);
    return first_s;
}

static int64_t first_month_with_room(const struct mst_accounts *a, int64_t now_s)
{
    const int64_t certain_s = mst_last_months_start(now_s, MST_ACCOUNTS_MONTHS);
    int64_t first_s = mst_last_months_start(now_s, MST_ACCOUNTS_MONTHS_MAX);
    /* A month that can still grow has all its room set aside. */
    const int64_t open_s = MST_MAX(mst_month_start(a->until_ns / MST_NS_PER_S), first_s);
    size_t bytes = 0;
    for (int64_t at_s = open_s; at_s <= now_s; at_s = mst_month_after(at_s))
        bytes += MST_DETAILED_MONTH_BYTES;
    for (uint32_t i = a->months.n; i-- > 0;) {
        const struct mst_month_account *month = a->months.v[i];
        if (month->from_s < open_s)
            bytes += month->bytes;
        if (month->from_s < certain_s && bytes > MST_ALL_MONTHS_BYTES)
            return MST_MAX(first_s, month->until_s);
    }
    return first_s;
}

void mst_accounts_expire(struct mst_accounts *a, int64_t now_ns)
{
    const int64_t first_s = first_month_with_room(a, now_ns / MST_NS_PER_S);
    const int64_t old_s = mst_last_months_start(now_ns / MST_NS_PER_S, MST_ACCOUNTS_MONTHS);
    a->since_ns = MST_MAX(a->since_ns, first_s * MST_NS_PER_S);
    while (a->gaps.n && a->gaps.v[0].until_s <= first_s)
        drop_first_gap(a);
    while (a->months.n && a->months.v[0]->from_s < first_s) {
        mst_vec_push(&a->expired, a->months.v[0]->from_s);
        month_free(a->months.v[0]);
        memmove(a->months.v, a->months.v + 1, --a->months.n * sizeof(*a->months.v));
    }
    MST_EACH_ITEM (month, a->months) {
        if ((*month)->from_s < old_s && !(*month)->is_old)
            (*month)->is_old = (*month)->changed = true;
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

static void rank_users(struct mst_month_account *month, struct mst_team_row *team)
{
    mst_sort(team->users.v, team->users.n, sizeof(*team->users.v), by_use_of_user, NULL);
    while (team->users.n > MST_TEAM_USERS_MAX) {
        struct mst_user_row *user = team->users.v[--team->users.n];
        const mst_sym key[] = { user->team, user->name };
        mst_account_sums_add(&team->others, &user->sums);
        team->users_bytes -= user->bytes;
        mst_map_delete(&month->by_name, MST_KEY(key));
        user_free(user);
    }
}

static void rank_month(struct mst_month_account *month)
{
    MST_VEC(struct ranked_team) ranked = { 0 };
    MST_EACH_ITEM (team, month->teams) {
        rank_users(month, *team);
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
            rank_month(*month);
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
    mst_map_done(&a->parents);
    mst_arena_done(&a->arena);
}
