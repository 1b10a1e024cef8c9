/*
 * allocation.c - see allocation.h.
 */
#include "teams/allocation.h"

#include "api/quantity.h"
#include "api/queue_objects.h"
#include "base/sort.h"
#include "base/time_text.h"
#include "codec/doc.h"

constexpr int64_t DAY_S = 86400;
constexpr int64_t NUMBER_MAX = 1'000'000'000'000'000; /* A double holds it exactly. */
constexpr int64_t TIME_MAX_S = 7'000'000'000;         /* Its nanoseconds are in range. */

int64_t mst_month_start(int64_t unix_s)
{
    const int64_t day_s = unix_s - (unix_s % DAY_S + DAY_S) % DAY_S;
    return day_s - (mst_date_of(day_s).day - 1) * DAY_S;
}

int64_t mst_month_after(int64_t month_s)
{
    return mst_month_start(month_s + 31 * DAY_S);
}

/* ---- periods ---- */

struct mst_period mst_period_at(const struct mst_allocation_terms *terms, int64_t unix_s)
{
    static const int64_t lengths[] = {
        [MST_PERIOD_YEAR] = 12, [MST_PERIOD_QUARTER] = 3, [MST_PERIOD_MONTH] = 1
    };
    const int64_t months = lengths[terms->period];
    const int64_t past = (mst_date_of(unix_s).month - 1 - terms->first_month + 12) % months;
    struct mst_period period = { .from_s = mst_month_start(unix_s) };
    for (int64_t i = 0; i < past; i++)
        period.from_s = mst_month_start(period.from_s - 1);
    period.until_s = period.from_s;
    for (int64_t i = 0; i < months; i++)
        period.until_s = mst_month_after(period.until_s);
    return period;
}

/* A quantity's suffix is refused, because "90m" would be taken for minutes. */
bool mst_plain_number(const struct mst_value *value, double max, double *out)
{
    struct mst_quantity q;
    struct mst_err err;
    if (value->type != MST_NUMBER && value->type != MST_STRING)
        return false;
    const struct mst_str text = mst_value_str(value);
    if (!text.n || text.p[text.n - 1] < '0' || text.p[text.n - 1] > '9' ||
        mst_quantity_parse(text, &q, &err))
        return false;
    *out = (double)q.nano / 1e9;
    return *out >= 0 && *out <= max;
}

double mst_pool_weight(const struct mst_allocation_terms *terms, struct mst_str pool)
{
    const struct mst_value *given = mst_value_member(terms->pool_weights, pool);
    double weight;
    return given && mst_plain_number(given, MST_POOL_WEIGHT_MAX, &weight) ? weight : 1;
}

const struct mst_value *mst_weights_copy(const struct mst_value *weights, struct mst_arena *arena)
{
    struct mst_doc *copy = mst_doc_new(arena, MST_OBJECT);
    double weight;
    if (weights && weights->type == MST_OBJECT)
        MST_EACH_MEMBER (pool, weights)
            if (mst_plain_number(pool + 1, MST_POOL_WEIGHT_MAX, &weight))
                mst_doc_make(arena, copy, mst_arena_str(arena, mst_value_str(pool)), MST_NUMBER)
                    ->text = mst_arena_printf(arena, "%.10g", weight);
    return mst_doc_tape(copy, arena);
}

struct mst_str mst_weights_text(const struct mst_value *weights, struct mst_arena *arena)
{
    const struct mst_allocation_terms terms = { .pool_weights = weights };
    MST_AUTO(mst_buf) list = {};
    if (!weights || !weights->n)
        return MST_STR("");
    MST_EACH_MEMBER (pool, weights)
        mst_buf_printf(&list, "%g on %.*s, ", mst_pool_weight(&terms, mst_value_str(pool)),
                       MST_ARG(mst_value_str(pool)));
    return mst_arena_printf(arena, "an hour counts as %.*sand otherwise as 1", MST_ARG(list));
}

/* ---- parents ---- */

mst_sym mst_last_parent(const struct mst_map *parents, mst_sym queue)
{
    uint64_t parent = MST_SYM_NONE;
    (void)mst_map_get(parents, MST_KEY(queue), &parent);
    return (mst_sym)parent;
}

bool mst_parents_note(struct mst_map *parents, const struct mst_team_tree *tree)
{
    bool changed = false;
    MST_EACH_ITEM (team, tree->teams) {
        const mst_sym parent = team->depth > 1 ? tree->teams.v[team->parent].name : MST_SYM_NONE;
        if (parent == mst_last_parent(parents, team->name))
            continue;
        if (parent)
            mst_map_set(parents, MST_KEY(team->name), parent);
        else
            mst_map_delete(parents, MST_KEY(team->name));
        changed = true;
    }
    return changed;
}

bool mst_parents_read(struct mst_syms *syms, const struct mst_value *object, struct mst_map *out)
{
    if (object->type != MST_OBJECT)
        return false;
    MST_EACH_MEMBER (name, object) {
        if (!name->n || name[1].type != MST_STRING || !name[1].n)
            return false;
        const mst_sym queue = mst_sym_of(syms, mst_value_str(name));
        mst_map_set(out, MST_KEY(queue), mst_sym_of(syms, mst_value_str(name + 1)));
    }
    return true;
}

void mst_parents_write(const struct mst_syms *syms, const struct mst_map *parents, size_t bytes,
                       struct mst_json_writer *w)
{
    const size_t begin = w->out->n;
    const struct mst_map_entry *entry;
    mst_jw_object_begin(w);
    for (uint32_t at = 0; w->out->n - begin < bytes && mst_map_next(parents, &at, &entry);) {
        mst_sym queue;
        memcpy(&queue, entry->key, sizeof(queue));
        mst_jw_key_str(w, mst_sym_str(syms, queue));
        mst_jw_str(w, mst_sym_str(syms, (mst_sym)entry->value));
    }
    mst_jw_object_end(w);
}

/* ---- spending ---- */

void mst_spending_done(struct mst_spending *spending)
{
    mst_vec_done(&spending->rows);
    mst_map_done(&spending->places);
    mst_map_done(&spending->parents);
    *spending = (struct mst_spending){};
}

struct mst_spent_row *mst_spending_row(struct mst_spending *spending, mst_sym team, mst_sym pool)
{
    const mst_sym key[] = { team, pool };
    uint64_t place = spending->rows.n;
    if (!mst_map_get(&spending->places, MST_KEY(key), &place)) {
        mst_map_set(&spending->places, MST_KEY(key), place);
        mst_vec_push(&spending->rows, (struct mst_spent_row){ .team = team, .pool = pool });
    }
    return &spending->rows.v[place];
}

static bool read_number(const struct mst_value *value, int64_t *out)
{
    return value && mst_value_int(value, out) && *out >= 0 && *out <= NUMBER_MAX;
}

static bool read_team(struct mst_syms *syms, const struct mst_value *name, struct mst_spending *out)
{
    if (name[1].type != MST_OBJECT)
        return false;
    const mst_sym team = mst_sym_of(syms, mst_value_str(name));
    MST_EACH_MEMBER (pool, name + 1) {
        int64_t seconds, recent;
        if (pool[1].type != MST_ARRAY || pool[1].n != 2 || !read_number(pool + 2, &seconds) ||
            !read_number(pool + 3, &recent))
            return false;
        struct mst_spent_row *row =
            mst_spending_row(out, team, mst_sym_of(syms, mst_value_str(pool)));
        row->seconds = (double)seconds;
        row->recent_seconds = (double)recent;
    }
    return true;
}

static bool read_held(struct mst_syms *syms, const struct mst_value *held, struct mst_spending *out)
{
    if (held->type != MST_ARRAY)
        return false;
    MST_EACH_ELEMENT (row, held) {
        int64_t milli;
        if (row->type != MST_ARRAY || row->n != 3 || row[1].type != MST_STRING ||
            row[2].type != MST_STRING || !read_number(row + 3, &milli))
            return false;
        const mst_sym team = mst_sym_of(syms, mst_value_str(row + 1));
        const mst_sym pool = mst_sym_of(syms, mst_value_str(row + 2));
        mst_spending_row(out, team, pool)->held_gpus = (double)milli / 1000;
    }
    return true;
}

static bool read_spending(struct mst_syms *syms, struct mst_str text, struct mst_spending *out)
{
    MST_AUTO(mst_arena) arena = {};
    const struct mst_value *root;
    struct mst_err err;
    if (!text.n || mst_json_parse(text, nullptr, &arena, nullptr, &root, &err))
        return false;
    const struct mst_value *teams = mst_value_get(root, "teams");
    if (!read_number(mst_value_get(root, "from"), &out->from_s) ||
        !read_number(mst_value_get(root, "recentFrom"), &out->recent_from_s) ||
        !read_number(mst_value_get(root, "until"), &out->until_s) || !teams ||
        teams->type != MST_OBJECT)
        return false;
    MST_EACH_MEMBER (name, teams)
        if (!read_team(syms, name, out))
            return false;
    const struct mst_value *parents = mst_value_get(root, "parents");
    const struct mst_value *held = mst_value_get(root, "held");
    if ((parents && !mst_parents_read(syms, parents, &out->parents)) ||
        (held && !read_held(syms, held, out)))
        return false;
    return out->until_s > 0 && MST_MAX(out->from_s, out->until_s) <= TIME_MAX_S;
}

void mst_spending_read(struct mst_syms *syms, struct mst_str text, struct mst_spending *out)
{
    mst_spending_done(out);
    if (!read_spending(syms, text, out))
        mst_spending_done(out);
}

static int by_team(const void *a, const void *b, void *syms)
{
    const struct mst_spent_row *x = a, *y = b;
    return x->team == y->team ? mst_sym_compare(&x->pool, &y->pool, syms)
                              : mst_sym_compare(&x->team, &y->team, syms);
}

static int64_t whole(double seconds)
{
    return (int64_t)MST_MIN(seconds + 0.5, (double)NUMBER_MAX);
}

static void write_held(const struct mst_syms *syms, const struct mst_spending *spending,
                       struct mst_json_writer *w)
{
    mst_jw_put_array(w, "held");
    MST_EACH_ITEM (row, spending->rows) {
        if (!whole(row->held_gpus * 1000))
            continue;
        mst_jw_array_begin(w);
        mst_jw_str(w, mst_sym_str(syms, row->team));
        mst_jw_str(w, mst_sym_str(syms, row->pool));
        mst_jw_int(w, whole(row->held_gpus * 1000));
        mst_jw_array_end(w);
    }
    mst_jw_array_end(w);
}

void mst_spending_write(const struct mst_syms *syms, const struct mst_spending *spending,
                        struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out };
    MST_VEC(struct mst_spent_row) rows = {};
    MST_EACH_ITEM (row, spending->rows)
        if (whole(row->seconds) || whole(row->recent_seconds))
            mst_vec_push(&rows, *row);
    mst_sort(rows.v, rows.n, sizeof(*rows.v), by_team, (void *)syms);
    mst_jw_object_begin(&w);
    mst_jw_put_int(&w, "from", spending->from_s);
    mst_jw_put_int(&w, "recentFrom", spending->recent_from_s);
    mst_jw_put_int(&w, "until", spending->until_s);
    mst_jw_key(&w, "parents");
    mst_parents_write(syms, &spending->parents, SIZE_MAX, &w);
    write_held(syms, spending, &w);
    mst_jw_put_object(&w, "teams");
    for (uint32_t i = 0; i < rows.n; i++) {
        const struct mst_spent_row *row = &rows.v[i];
        if (!i || row[-1].team != row->team) {
            mst_jw_key_str(&w, mst_sym_str(syms, row->team));
            mst_jw_object_begin(&w);
        }
        mst_jw_key_str(&w, mst_sym_str(syms, row->pool));
        mst_jw_array_begin(&w);
        mst_jw_int(&w, whole(row->seconds));
        mst_jw_int(&w, whole(row->recent_seconds));
        mst_jw_array_end(&w);
        if (i + 1 == rows.n || row[1].team != row->team)
            mst_jw_object_end(&w);
    }
    mst_jw_object_end(&w);
    mst_jw_object_end(&w);
    mst_vec_done(&rows);
}

void mst_spending_publication(const struct mst_syms *syms, const struct mst_spending *spending,
                              struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out };
    MST_AUTO(mst_buf) text = {};
    mst_spending_write(syms, spending, &text);
    mst_jw_object_begin(&w);
    mst_jw_put_text(&w, "apiVersion", "v1");
    mst_jw_put_text(&w, "kind", "ConfigMap");
    mst_jw_key(&w, "metadata");
    mst_jw_raw(&w, MST_STR("{\"name\":\"" MST_QUEUE_USAGE_NAME "\"}"));
    mst_jw_put_object(&w, "data");
    mst_jw_put_str(&w, MST_QUEUE_SPENDING_KEY, mst_buf_span(&text));
    mst_jw_object_end(&w);
    mst_jw_object_end(&w);
}

/* ---- queues ---- */

/* Returns the queue of that name, else its nearest former ancestor, else MST_TEAM_NONE. */
static uint32_t payer_of(const struct mst_team_tree *tree, const struct mst_spending *spending,
                         mst_sym name)
{
    for (uint32_t depth = 0; name && depth < MST_TEAM_DEPTH_MAX; depth++) {
        const uint32_t team = mst_team_find(tree, name);
        if (team != MST_TEAM_NONE)
            return team;
        name = mst_last_parent(&spending->parents, name);
    }
    return MST_TEAM_NONE;
}

struct mst_allocation_use *mst_allocation_uses(const struct mst_team_tree *tree,
                                               const struct mst_allocation_state *state,
                                               struct mst_arena *arena)
{
    const struct mst_spending *spending = &state->spending;
    struct mst_allocation_use *uses = MST_NEW_N(arena, struct mst_allocation_use, tree->teams.n);
    const int64_t recent_s = MST_MAX(spending->until_s - spending->recent_from_s, (int64_t)1);
    MST_EACH_ITEM (row, spending->rows) {
        const uint32_t team = payer_of(tree, spending, row->team);
        if (team == MST_TEAM_NONE)
            continue;
        const double weight = mst_pool_weight(&state->terms, mst_sym_str(tree->syms, row->pool));
        if (spending->from_s == state->period.from_s)
            uses[team].seconds += weight * row->seconds;
        uses[team].recent_rate += weight * row->recent_seconds / (double)recent_s;
        uses[team].present_rate += weight * row->held_gpus;
    }
    for (uint32_t team = tree->teams.n; team-- > MST_TEAM_ROOT + 1;) {
        struct mst_allocation_use *parent = &uses[tree->teams.v[team].parent];
        parent->seconds += uses[team].seconds;
        parent->recent_rate += uses[team].recent_rate;
        parent->present_rate += uses[team].present_rate;
    }
    return uses;
}

bool mst_allocation_is_spent(const struct mst_team *team, struct mst_allocation_use use,
                             const struct mst_allocation_state *state)
{
    /* Without accounts that can be trusted, no team loses anything. */
    return team->allocation_s.set && state->spending.until_s &&
           use.seconds >= (double)team->allocation_s.value;
}

int64_t mst_allocation_end(const struct mst_team *team, struct mst_allocation_use use,
                           const struct mst_allocation_state *state)
{
    /* The mean of up to two months would hide a large job that has just begun. */
    const double rate = MST_MAX(use.recent_rate, use.present_rate);
    if (!team->allocation_s.set || use.seconds >= (double)team->allocation_s.value || rate <= 0)
        return 0;
    const int64_t from_s = MST_MAX(state->spending.until_s, state->period.from_s);
    const double lasts_s = ((double)team->allocation_s.value - use.seconds) / rate;
    return lasts_s < (double)(state->period.until_s - from_s) ? from_s + (int64_t)lasts_s : 0;
}

static bool binds_before(struct mst_hours_left x, struct mst_hours_left y)
{
    if (x.spent != y.spent)
        return x.spent;
    if (x.spent) /* Going last means nothing to a queue that starts no jobs. */
        return x.closes && !y.closes;
    if (x.end_s != y.end_s)
        return x.end_s && (!y.end_s || x.end_s < y.end_s);
    return x.left_s < y.left_s;
}

struct mst_hours_left mst_hours_left_below(struct mst_hours_left above, struct mst_hours_left own)
{
    if (above.team == MST_TEAM_ROOT)
        return own;
    if (own.team == MST_TEAM_ROOT)
        return above;
    struct mst_hours_left first = binds_before(above, own) ? above : own;
    first.left_s = MST_MIN(above.left_s, own.left_s);
    return first;
}

/* A queue that goes last is half a step below its equals, and so above the next priority. */
static int64_t standing(const struct mst_team *team)
{
    return 2 * (int64_t)team->own_priority - (team->spent && !team->closes_when_spent);
}

static int by_standing(const void *a, const void *b, void *)
{
    struct mst_team *const *x = a, *const *y = b;
    return mst_order(standing(*x), standing(*y));
}

/* Priorities are only ever compared, also between cousins, so their ranks serve as well. */
static void renumber(struct mst_team_tree *tree, struct mst_arena *arena)
{
    struct mst_team **order = MST_NEW_N(arena, struct mst_team *, tree->teams.n);
    for (uint32_t i = 0; i < tree->teams.n; i++)
        order[i] = &tree->teams.v[i];
    mst_sort(order, tree->teams.n, sizeof(*order), by_standing, nullptr);
    order[0]->priority = 0;
    for (uint32_t i = 1; i < tree->teams.n; i++)
        order[i]->priority = order[i - 1]->priority + (standing(order[i]) > standing(order[i - 1]));
}

void mst_allocations_apply(struct mst_team_tree *tree, const struct mst_allocation_state *state)
{
    if (!tree->has_allocations)
        return;
    MST_AUTO(mst_arena) arena = {};
    const struct mst_allocation_use *uses = mst_allocation_uses(tree, state, &arena);
    bool reorders = false;
    tree->weighs_hours = state->terms.pool_weights && state->terms.pool_weights->n;
    for (uint32_t i = MST_TEAM_ROOT + 1; i < tree->teams.n; i++) {
        struct mst_team *team = &tree->teams.v[i];
        team->spent = mst_allocation_is_spent(team, uses[i], state);
        team->closed |= tree->teams.v[team->parent].closed;
        team->closed |= team->spent && team->closes_when_spent;
        reorders |= team->spent && !team->closes_when_spent;
        if (team->spent && team->allocation_s.value)
            tree->renews_s = state->period.until_s;
    }
    if (reorders)
        renumber(tree, &arena);
}

bool mst_allocations_hold(const struct mst_team_tree *tree,
                          const struct mst_allocation_state *state)
{
    if (!tree->has_allocations)
        return true;
    MST_AUTO(mst_arena) arena = {};
    const struct mst_allocation_use *uses = mst_allocation_uses(tree, state, &arena);
    for (uint32_t i = MST_TEAM_ROOT + 1; i < tree->teams.n; i++)
        if (tree->teams.v[i].spent != mst_allocation_is_spent(&tree->teams.v[i], uses[i], state))
            return false;
    return !tree->renews_s || tree->renews_s == state->period.until_s;
}

uint32_t mst_spent_above(const struct mst_team_tree *tree, uint32_t leaf, bool closes)
{
    uint32_t top = MST_TEAM_NONE;
    for (uint32_t at = leaf; at != MST_TEAM_NONE; at = tree->teams.v[at].parent)
        if (tree->teams.v[at].spent && tree->teams.v[at].closes_when_spent == closes)
            top = at;
    return top;
}

struct mst_str mst_spent_text(const struct mst_team_tree *tree, uint32_t team,
                              struct mst_arena *arena)
{
    const struct mst_team *t = &tree->teams.v[team];
    const struct mst_str name = mst_sym_str(tree->syms, t->name);
    const struct mst_date date = mst_date_of(tree->renews_s);
    const int64_t hundredths = t->allocation_s.value / 36; /* of an hour */
    mst_assert(t->spent);
    if (!t->allocation_s.value)
        return mst_arena_printf(arena, "queue \"%.*s\" has an allocation of 0 GPU hours",
                                MST_ARG(name));
    return mst_arena_printf(arena,
                            "queue \"%.*s\" has spent its allocation of %.10g %sGPU hours, which "
                            "renews on %04d-%02d-01",
                            MST_ARG(name), (double)hundredths / 100,
                            tree->weighs_hours ? "weighted " : "", (int)date.year, (int)date.month);
}
