/*
 * log_lines.c - see log_lines.h.
 */
#include "trace/log_lines.h"

#include <ctype.h>

#include "codec/doc.h"

enum { WRAPPINGS_MAX = 4, FALSE_BRACES_MAX = 8, HEAD_BYTES = 4096 };

const char *const mst_entry_messages[] = { "Job started",  "Job found", "Job extended",
                                           "Job shrank",   "Job ended", "Job evicted",
                                           "Job log began" };

struct text {
    struct mst_str rest;
    uint32_t wrappings;
};

struct search {
    struct mst_arena *arena;
    mst_log_entry_sink *each;
    void *ctx;
    MST_VEC(struct text) texts; /* the line, and the strings inside that may hold an entry */
};

struct mst_str mst_log_entry_get(const struct mst_log_entry *entry, const char *key)
{
    for (uint32_t i = 0; i < entry->count; i++)
        if (mst_str_is(entry->keys[i], key))
            return entry->values[i];
    return MST_STR("");
}

static void add_pair(struct mst_log_entry *entry, struct mst_str key, struct mst_str value)
{
    if (entry->count == MST_ENTRY_PAIRS_MAX)
        return;
    entry->keys[entry->count] = key;
    entry->values[entry->count++] = value;
}

static mst_entry_kind kind_of(struct mst_str message)
{
    mst_entry_kind kind = MST_ENTRY_STARTED;
    while (kind < MST_ENTRY_OTHER && !mst_str_is(message, mst_entry_messages[kind]))
        kind++;
    return kind;
}

static void add_text(struct search *s, struct mst_str text, uint32_t wrappings)
{
    if (wrappings <= WRAPPINGS_MAX && mst_str_contains(text, "Job "))
        mst_vec_push(&s->texts, (struct text){ text, wrappings });
}

/* ---- klog text ---- */

static struct mst_str take(struct mst_str *rest, size_t n)
{
    const struct mst_str taken = { rest->p, n };
    *rest = (struct mst_str){ rest->p + n, rest->n - n };
    return taken;
}

static struct mst_str take_until(struct mst_str *rest, const char *stops)
{
    size_t n = 0;
    while (n < rest->n && !memchr(stops, rest->p[n], strlen(stops)))
        n++;
    return take(rest, n);
}

static bool take_prefix(struct mst_str *rest, const char *prefix)
{
    const bool found = mst_str_has_prefix(*rest, prefix);
    if (found)
        take(rest, strlen(prefix));
    return found;
}

/* A cell of CSV doubles its quotes, and its backslashes belong to the text inside. */
static bool is_csv_cell(struct mst_str rest)
{
    take_until(&rest, "\"\\");
    return mst_str_has_prefix(rest, "\"\"");
}

/* Takes a string whose opening quote is gone. Returns whether the string is closed. */
static bool take_string(struct search *s, struct mst_str *rest, struct mst_str *out)
{
    MST_AUTO(mst_buf) text = { 0 };
    const char *stops = is_csv_cell(*rest) ? "\"" : "\"\\";
    bool closed = false;
    while (rest->n && !closed) {
        mst_buf_str(&text, take_until(rest, stops));
        if (take_prefix(rest, "\\\"") || take_prefix(rest, "\"\""))
            mst_buf_char(&text, '"');
        else if (take_prefix(rest, "\\/"))
            mst_buf_char(&text, '/');
        else if (take_prefix(rest, "\\\\") || take_prefix(rest, "\\"))
            mst_buf_char(&text, '\\');
        else
            closed = take_prefix(rest, "\"");
    }
    *out = mst_arena_str(s->arena, mst_buf_span(&text));
    return closed;
}

static void read_pairs(struct search *s, mst_entry_kind kind, struct mst_str rest)
{
    struct mst_log_entry entry = { .kind = kind };
    while (take_prefix(&rest, " ") || take_prefix(&rest, "\t")) {
        const struct mst_str key = take_until(&rest, "= \t");
        struct mst_str value;
        if (!take_prefix(&rest, "="))
            continue;
        if (!take_prefix(&rest, "\""))
            add_pair(&entry, key, take_until(&rest, " \t"));
        else if (take_string(s, &rest, &value))
            add_pair(&entry, key, value);
    }
    s->each(s->ctx, &entry);
}

/* klog's header ends like "job_log.c:117] ". */
static bool ends_with_header(struct mst_str text)
{
    if (text.n < 2 || memcmp(text.p + text.n - 2, "] ", 2) != 0)
        return false;
    size_t n = text.n - 2;
    while (n && isdigit((unsigned char)text.p[n - 1]))
        n--;
    return n >= 3 && memcmp(text.p + n - 3, ".c:", 3) == 0;
}

/* Takes one of the lines that an export has joined with tabs. Each begins like "I0602 ". */
static struct mst_str take_joined_line(struct mst_str *rest)
{
    const char *end = rest->p + rest->n;
    for (const char *tab = rest->p; (tab = memchr(tab, '\t', (size_t)(end - tab))); tab++)
        if (end - tab > 6 && isupper((unsigned char)tab[1]) && isdigit((unsigned char)tab[2]) &&
            tab[6] == ' ')
            return take(rest, (size_t)(tab + 1 - rest->p));
    return take(rest, rest->n);
}

/* Text and JSON both name the source of a line, as in "job_log.c:117". */
bool mst_log_begins(struct mst_str text)
{
    const char *at = memmem(text.p, MST_MIN(text.n, (size_t)HEAD_BYTES), ".c:", 3);
    return at && at + 3 < text.p + text.n && isdigit((unsigned char)at[3]);
}

/* ---- JSON ---- */

/* Returns false if the value is no entry of muster's. Some collectors rename `msg`. */
static bool read_object(struct search *s, const struct mst_value *v)
{
    struct mst_str message = mst_value_text(v, "msg");
    if (!message.n)
        message = mst_value_text(v, "message");
    if (kind_of(message) == MST_ENTRY_OTHER)
        return message.n && mst_value_get(v, "caller");
    if (!mst_value_get(v, "pods") && !mst_value_get(v, "runningJobs") &&
        !mst_value_get(v, "caller"))
        return false; /* The wrapping repeats the message. */
    struct mst_log_entry entry = { .kind = kind_of(message) };
    MST_EACH_MEMBER (key, v)
        if (key[1].type == MST_STRING || key[1].type == MST_NUMBER)
            add_pair(&entry, mst_value_str(key), mst_value_str(key + 1));
    s->each(s->ctx, &entry);
    return true;
}

/* Returns false if the text does not begin with JSON. */
static bool take_json(struct search *s, struct text *text)
{
    struct mst_json js;
    const struct mst_value *root;
    mst_json_init(&js, text->rest, s->arena);
    if (mst_json_value(&js, s->arena, NULL, &root, NULL))
        return false;
    take(&text->rest, (size_t)(js.at - text->rest.p));
    for (const struct mst_value *v = root; v < root + root->span;) {
        if (v->type == MST_STRING)
            add_text(s, mst_value_str(v), text->wrappings + 1);
        const bool is_entry = v->type == MST_OBJECT && read_object(s, v);
        v += is_entry ? v->span : 1;
    }
    return true;
}

/* ---- the search ---- */

static void scan(struct search *s, struct text text)
{
    uint32_t false_braces = 0;
    while (text.rest.n) {
        const struct mst_str before =
            take_until(&text.rest, false_braces < FALSE_BRACES_MAX ? "\"{" : "\"");
        if (take_prefix(&text.rest, "\"")) {
            struct mst_str string;
            take_string(s, &text.rest, &string);
            if (kind_of(string) != MST_ENTRY_OTHER) {
                read_pairs(s, kind_of(string), text.rest);
                return;
            }
            if (ends_with_header(before)) /* The values of another message may quote anything. */
                return;
            add_text(s, string, text.wrappings + 1);
        } else if (text.rest.n && !take_json(s, &text)) {
            false_braces++;
            take(&text.rest, 1);
        }
    }
}

void mst_log_entries_find(struct mst_str line, struct mst_arena *arena, mst_log_entry_sink *each,
                          void *ctx)
{
    struct search s = { .arena = arena, .each = each, .ctx = ctx };
    while (line.n)
        add_text(&s, take_joined_line(&line), 0);
    for (uint32_t i = 0; i < s.texts.n; i++)
        scan(&s, s.texts.v[i]);
    mst_vec_done(&s.texts);
}
