/*
 * format_write.c - writes the accounts within their limits of size; see accounts_format.h.
 */
#include "accounts/format_internal.h"
#include "base/time_text.h"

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
    if (a->weights) {
        mst_jw_key(w, "weights");
        mst_jw_value(w, a->weights);
    }
    mst_jw_object_end(w);
}

static int64_t whole(double seconds)
{
    return (int64_t)MST_MIN(seconds + 0.5, (double)NUMBER_MAX);
}

/* What a month's texts have room for, by its first teams. Each has a row of its own. */
struct layout {
    const struct mst_accounts *a;
    const struct mst_month_account *month;
    uint32_t teams, teams_bytes;
    uint32_t *named; /* how many of each team's first users have a row; write_month sets them */
    uint32_t *wants; /* the bytes that each team's users would take in the text at hand */
};

static struct layout layout_of(const struct mst_accounts *a, const struct mst_month_account *month,
                               struct mst_arena *arena)
{
    struct layout l = { a, month, .named = MST_NEW_N(arena, uint32_t, month->teams.n + 1),
                        .wants = MST_NEW_N(arena, uint32_t, month->teams.n + 1) };
    while (l.teams < month->teams.n &&
           l.teams_bytes + month->teams.v[l.teams]->bytes <= MST_MONTH_BYTES)
        l.teams_bytes += month->teams.v[l.teams++]->bytes;
    return l;
}

static bool has_row(const struct layout *l, uint32_t team)
{
    return team < l->teams && l->month->teams.v[team]->name != MST_SYM_EMPTY;
}

/* Returns the most that one team's users may take, if the teams share `bytes`. */
static uint32_t equal_share(const struct layout *l, int64_t bytes)
{
    for (uint32_t share = 0;;) {
        uint32_t left = (uint32_t)MST_MAX(bytes, (int64_t)0), wanting = 0;
        for (uint32_t i = 0; i < l->teams; i++) {
            if (l->wants[i] <= share)
                left -= l->wants[i];
            else
                wanting++;
        }
        if (!wanting || left / wanting <= share)
            return share;
        share = left / wanting;
    }
}

static void write_name(const struct layout *l, mst_sym name, struct mst_json_writer *w)
{
    mst_jw_key_str(w, mst_sym_str(l->a->syms, name));
}

static void write_sums(const struct mst_account_sums *sums, struct mst_json_writer *w)
{
    mst_jw_array_begin(w);
    mst_jw_int(w, whole(sums->gpu_seconds));
    mst_jw_int(w, MST_MIN(sums->jobs, NUMBER_MAX));
    mst_jw_int(w, MST_MIN(sums->carried, NUMBER_MAX));
    mst_jw_int(w, MST_MIN(sums->evictions, NUMBER_MAX));
    mst_jw_array_end(w);
}

/* The users after the first `named` share a row. */
static void write_team(const struct layout *l, const struct mst_team_row *team, uint32_t named,
                       struct mst_json_writer *w)
{
    struct mst_account_sums others = team->others;
    write_name(l, team->name, w);
    mst_jw_object_begin(w);
    for (uint32_t i = 0; i < named; i++) {
        write_name(l, team->users.v[i]->name, w);
        write_sums(&team->users.v[i]->sums, w);
    }
    for (uint32_t i = named; i < team->users.n; i++)
        mst_account_sums_add(&others, &team->users.v[i]->sums);
    if (!mst_account_sums_are_zero(&others)) {
        write_name(l, MST_SYM_EMPTY, w);
        write_sums(&others, w);
    }
    mst_jw_object_end(w);
}

static void write_month(const struct layout *l, int64_t room, struct mst_json_writer *w)
{
    const struct mst_month_account *month = l->month;
    for (uint32_t i = 0; i < l->teams; i++)
        l->wants[i] = month->teams.v[i]->users_bytes;
    room = MST_MIN(room, (int64_t)MST_MONTH_BYTES) - l->teams_bytes;
    const uint32_t share = equal_share(l, MST_MIN(room, (int64_t)MST_MONTH_USERS_BYTES));
    uint32_t bytes = 0; /* What one team leaves goes to the next. */
    struct mst_team_row rest = { .name = MST_SYM_EMPTY };
    mst_jw_object_begin(w);
    for (uint32_t i = 0; i < month->teams.n; i++) {
        const struct mst_team_row *team = month->teams.v[i];
        if (!has_row(l, i)) {
            const struct mst_account_sums total = mst_team_row_total(team);
            mst_account_sums_add(&rest.others, &total);
            continue;
        }
        bytes += MST_MIN(share, l->wants[i]);
        while (l->named[i] < team->users.n && team->users.v[l->named[i]]->bytes <= bytes)
            bytes -= team->users.v[l->named[i]++]->bytes;
        write_team(l, team, l->named[i], w);
    }
    if (!mst_account_sums_are_zero(&rest.others))
        write_team(l, &rest, 0, w);
    mst_jw_object_end(w);
}

static void write_models(const struct layout *l, struct mst_json_writer *w)
{
    mst_jw_put_array(w, "models");
    MST_EACH_ITEM (model, l->month->models)
        mst_jw_str(w, mst_sym_str(l->a->syms, *model));
    mst_jw_array_end(w);
}

/* Adds to the open array, and ends it. */
static void end_with_uses(const struct layout *l, const mst_models_seconds *uses,
                          struct mst_json_writer *w)
{
    MST_EACH_ITEM (use, *uses) {
        uint32_t place = l->month->models.n;
        while (place && l->month->models.v[place - 1] != use->model)
            place--;
        mst_jw_int(w, place);
        mst_jw_int(w, whole(use->gpu_seconds));
    }
    mst_jw_array_end(w);
}

static void write_team_details(const struct layout *l, const struct mst_team_row *team,
                               struct mst_json_writer *w)
{
    if (!team->models.n && !team->waited_jobs && !whole(team->lost_gpu_seconds))
        return;
    write_name(l, team->name, w);
    mst_jw_array_begin(w);
    mst_jw_int(w, MST_MIN(team->waited_jobs, NUMBER_MAX));
    mst_jw_int(w, whole(team->wait_seconds));
    mst_jw_int(w, whole(team->lost_gpu_seconds));
    end_with_uses(l, &team->models, w);
}

/* The teams without room add their waits and losses to the team "", and lose their models. */
static void write_details(const struct layout *l, struct mst_json_writer *w)
{
    const uint32_t bytes =
        MST_MIN(MST_DETAILED_MONTH_BYTES - l->teams_bytes, (uint32_t)MST_MONTH_DETAILS_BYTES);
    struct mst_team_row rest = { .name = MST_SYM_EMPTY };
    mst_jw_object_begin(w);
    mst_jw_put_int(w, "seconds", l->month->detailed_s);
    write_models(l, w);
    mst_jw_put_array(w, "capacity");
    end_with_uses(l, &l->month->capacity, w);
    mst_jw_put_object(w, "teams");
    for (uint32_t i = 0; i < l->month->teams.n; i++) {
        const struct mst_team_row *team = l->month->teams.v[i];
        if (has_row(l, i) && w->out->n < bytes) {
            write_team_details(l, team, w);
            continue;
        }
        rest.waited_jobs += team->waited_jobs;
        rest.wait_seconds += team->wait_seconds;
        rest.lost_gpu_seconds += team->lost_gpu_seconds;
    }
    write_team_details(l, &rest, w);
    mst_jw_object_end(w);
    mst_jw_object_end(w);
}

static bool has_details(const struct mst_month_account *month)
{
    MST_EACH_ITEM (team, month->teams)
        if ((*team)->waited_jobs || (*team)->lost_gpu_seconds > 0)
            return true;
    return month->detailed_s || month->models.n || month->capacity.n;
}

/* Returns what the user's models take at most. */
static uint32_t models_bytes(const struct mst_user_row *user)
{
    if (!user->models.n)
        return 0;
    uint32_t use_bytes = sizeof("64,0,") - 1;
    for (int64_t rest = whole(user->sums.gpu_seconds); rest > 9; rest /= 10)
        use_bytes++;
    return user->name_bytes + (uint32_t)strlen(":[]") + user->models.n * use_bytes;
}

/* Returns whether any user with a row has a model. Sets what the teams want for those. */
static bool measure_users_models(const struct layout *l)
{
    bool any = false;
    for (uint32_t i = 0; i < l->teams; i++) {
        l->wants[i] = 0;
        for (uint32_t k = 0; k < l->named[i]; k++)
            l->wants[i] += models_bytes(l->month->teams.v[i]->users.v[k]);
        any |= l->wants[i] > 0;
    }
    return any;
}

/* Each team's largest users come first. The hours of those without room have no model. */
static void write_users_models(const struct layout *l, int64_t room, struct mst_json_writer *w)
{
    mst_jw_object_begin(w);
    write_models(l, w);
    mst_jw_put_object(w, "teams");
    const uint32_t share = equal_share(l, room - (int64_t)w->out->n - l->teams_bytes);
    for (uint32_t i = 0; i < l->teams; i++) {
        const struct mst_team_row *team = l->month->teams.v[i];
        if (!l->wants[i] || !share)
            continue;
        write_name(l, team->name, w);
        mst_jw_object_begin(w);
        for (uint32_t k = 0, bytes = 0; k < l->named[i]; k++) {
            const struct mst_user_row *user = team->users.v[k];
            bytes += models_bytes(user);
            if (!user->models.n || bytes > share)
                continue;
            write_name(l, user->name, w);
            mst_jw_array_begin(w);
            end_with_uses(l, &user->models, w);
        }
        mst_jw_object_end(w);
    }
    mst_jw_object_end(w);
    mst_jw_object_end(w);
}

static void write_key(struct month_key key, const char *suffix, struct mst_json_writer *w)
{
    MST_AUTO(mst_arena) arena = {};
    mst_jw_key_str(w,
                   mst_arena_printf(&arena, "%s%.*s%s", key.is_old ? OLD_PREFIX : "",
                                    MONTH_NAME_BYTES, mst_time_text(key.from_s, &arena).p, suffix));
}

static void delete_keys(struct month_key key, struct mst_json_writer *w)
{
    static const char *const suffixes[] = { "", DETAILS_SUFFIX, USERS_SUFFIX };
    for (size_t i = 0; i < MST_COUNT(suffixes); i++) {
        write_key(key, suffixes[i], w);
        mst_jw_null(w);
    }
}

static void write_text(struct mst_month_account *month, const char *suffix,
                       const struct mst_buf *text, struct mst_json_writer *w)
{
    if (!text->n)
        return;
    write_key((struct month_key){ month->from_s, month->is_old }, suffix, w);
    mst_jw_str(w, mst_buf_span(text));
    month->bytes += text->n;
}

static void write_open(const struct mst_accounts *a, struct mst_month_account *month,
                       struct mst_json_writer *w)
{
    MST_AUTO(mst_arena) arena = {};
    MST_AUTO(mst_buf) text = {}, details = {}, users = {};
    const struct layout l = layout_of(a, month, &arena);
    if (has_details(month))
        write_details(&l, &(struct mst_json_writer){ .out = &details });
    int64_t room = MST_DETAILED_MONTH_BYTES - (int64_t)details.n;
    write_month(&l, room, &(struct mst_json_writer){ .out = &text });
    room -= (int64_t)text.n;
    write_text(month, "", &text, w);
    write_text(month, DETAILS_SUFFIX, &details, w);
    if (!measure_users_models(&l))
        return;
    write_users_models(&l, room, &(struct mst_json_writer){ .out = &users });
    if ((int64_t)users.n <= room) {
        write_text(month, USERS_SUFFIX, &users, w);
        return;
    }
    /* Not even the names of the models fit, but an earlier text may be stored. */
    write_key((struct month_key){ month->from_s, month->is_old }, USERS_SUFFIX, w);
    mst_jw_null(w);
}

static void write_changed(const struct mst_accounts *a, struct mst_month_account *month,
                          struct mst_json_writer *w)
{
    month->bytes = 0;
    if (month->is_old)
        delete_keys((struct month_key){ month->from_s, false }, w);
    if (!month->closed.n) {
        write_open(a, month, w);
        return;
    }
    write_text(month, "", &month->closed, w);
    write_text(month, DETAILS_SUFFIX, &month->closed_details, w);
    write_text(month, USERS_SUFFIX, &month->closed_users, w);
}

void mst_accounts_write(const struct mst_accounts *a, struct mst_json_writer *w)
{
    MST_AUTO(mst_buf) head = {}, parents = {};
    mst_jw_object_begin(w);
    write_head(a, &(struct mst_json_writer){ .out = &head });
    mst_jw_put_str(w, HEAD_KEY, mst_buf_span(&head));
    if (a->parents_changed) {
        mst_parents_write(a->syms, &a->parents, MST_PARENTS_BYTES,
                          &(struct mst_json_writer){ .out = &parents });
        mst_jw_put_str(w, PARENTS_KEY, mst_buf_span(&parents));
    }
    MST_EACH_ITEM (from_s, a->expired) {
        if (find_month(a, *from_s)) /* It has begun anew. */
            continue;
        delete_keys((struct month_key){ *from_s, false }, w);
        delete_keys((struct month_key){ *from_s, true }, w);
    }
    MST_EACH_ITEM (month, a->months)
        if ((*month)->changed)
            write_changed(a, *month, w);
    mst_jw_object_end(w);
}
