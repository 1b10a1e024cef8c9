/*
 * top_users.c - see top_users.h.
 */
#include "inspect/top_users.h"

#include "base/sort.h"
#include "dra/cards.h"
#include "view/table.h"

struct user {
    struct mst_str name;
    uint32_t jobs;
    int64_t cards, held_cards, asked_cards; /* in units of MST_CARD */
};

struct sums {
    MST_LIST(struct user) users;
    struct user total;
};

static void add_job(struct user *user, const struct mst_job_row *row)
{
    user->jobs++;
    user->cards += mst_job_row_cards(row);
    user->held_cards += row->held_cards;
    user->asked_cards += row->asked_cards;
}

static int by_use(const void *a, const void *b, void *ctx)
{
    const struct user *x = a, *y = b;
    (void)ctx;
    if (x->held_cards != y->held_cards)
        return x->held_cards > y->held_cards ? -1 : 1;
    return mst_str_cmp(x->name, y->name);
}

static struct sums sums_of(const struct mst_job_list *list, struct mst_arena *arena)
{
    MST_AUTO(mst_map) index = { 0 };
    struct sums sums = { .users.v = MST_NEW_N(arena, struct user, list->rows.n + 1),
                         .total.name = MST_STR("(all)") };
    MST_EACH_ITEM (row, list->rows) {
        uint64_t at = sums.users.n;
        if (!mst_map_get(&index, row->user, &at)) {
            mst_map_set(&index, row->user, at);
            sums.users.v[sums.users.n++].name = row->user;
        }
        add_job(&sums.users.v[at], row);
        add_job(&sums.total, row);
    }
    mst_sort(sums.users.v, sums.users.n, sizeof(*sums.users.v), by_use, NULL);
    return sums;
}

static void add_row(const struct user *user, mst_style style, struct mst_table *table)
{
    mst_table_add(table, style, user->name);
    mst_table_addf(table, MST_STYLE_PLAIN, "%u", user->jobs);
    mst_table_add(table, MST_STYLE_PLAIN, mst_cards_text(user->cards, &table->arena));
    mst_table_add(table, MST_STYLE_PLAIN, mst_cards_text(user->held_cards, &table->arena));
    mst_table_add(table, MST_STYLE_PLAIN, mst_cards_text(user->asked_cards, &table->arena));
}

void mst_top_users_print(const struct mst_job_list *list, bool only_rows, bool colours,
                         struct mst_buf *out)
{
    static const struct mst_column columns[] = {
        { "USER", false, 0 },  { "JOBS", true, 0 },    { "GPUS", true, 0 },
        { "IN-USE", true, 0 }, { "AWAITED", true, 0 },
    };
    if (!list->rows.n)
        return;
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    const struct sums sums = sums_of(list, &table.arena);
    MST_EACH_ITEM (user, sums.users)
        add_row(user, MST_STYLE_PLAIN, &table);
    if (!only_rows)
        add_row(&sums.total, MST_STYLE_BOLD, &table);
    mst_table_print(&table, colours, out);
    mst_table_done(&table);
}

static void put_cards(struct mst_json_writer *w, const char *key, int64_t cards)
{
    MST_AUTO(mst_arena) arena = { 0 };
    mst_jw_key(w, key);
    mst_jw_raw(w, mst_cards_text(cards, &arena));
}

void mst_top_users_json(const struct mst_job_list *list, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct sums sums = sums_of(list, &arena);
    struct mst_json_writer w = { .out = out, .indent = 2 };
    mst_jw_object_begin(&w);
    mst_jw_put_array(&w, "users");
    MST_EACH_ITEM (user, sums.users) {
        mst_jw_object_begin(&w);
        mst_jw_put_str(&w, "name", user->name);
        mst_jw_put_int(&w, "jobs", user->jobs);
        put_cards(&w, "gpus", user->cards);
        put_cards(&w, "gpusInUse", user->held_cards);
        put_cards(&w, "gpusAwaited", user->asked_cards);
        mst_jw_object_end(&w);
    }
    mst_jw_array_end(&w);
    mst_jw_object_end(&w);
    mst_buf_char(out, '\n');
}
