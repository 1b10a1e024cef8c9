/*
 * url_secrets.c - see url_secrets.h.
 */
#include "codec/url_secrets.h"

#define SCHEME_END "://"
#define MASK "***"

/* Removes the first `n` bytes of `rest`, and returns them. */
static struct mst_str take(struct mst_str *rest, size_t n)
{
    mst_assert(n <= rest->n);
    const struct mst_str taken = { rest->p, n };
    if (n)
        *rest = (struct mst_str){ rest->p + n, rest->n - n };
    return taken;
}

static bool is_one_of(char c, const char *set)
{
    return c && strchr(set, c);
}

/* Returns the length of the text before the first byte that is in the set. */
static size_t length_before(struct mst_str text, const char *set)
{
    size_t n = 0;
    while (n < text.n && !is_one_of(text.p[n], set))
        n++;
    return n;
}

/* Returns the length of the text up to and with its last "@", or 0. */
static size_t user_info_length(struct mst_str text)
{
    while (text.n && text.p[text.n - 1] != '@')
        text.n--;
    return text.n;
}

/* Returns the length of the text up to and with its first "://", or 0. */
static size_t scheme_length(struct mst_str text)
{
    const char *end = mst_str_find(text, SCHEME_END);
    return end ? (size_t)(end - text.p) + strlen(SCHEME_END) : 0;
}

/* The API server adds such a query, as in "?timeout=10s", to the URL of each webhook. */
static bool is_timeout(struct mst_str query)
{
    if (!mst_str_has_prefix(query, "?timeout="))
        return false;
    (void)take(&query, strlen("?timeout="));
    while (query.n && is_one_of(*query.p, "0123456789"))
        (void)take(&query, 1);
    return mst_str_is(query, "s");
}

static void put_without_query(struct mst_str rest, const char *mark, struct mst_buf *out)
{
    mst_buf_str(out, take(&rest, length_before(rest, "?")));
    if (is_timeout(rest))
        mst_buf_str(out, rest);
    else if (rest.n)
        mst_buf_printf(out, "?%s", mark);
}

/* A password with a bare "/" or "?" makes a URL invalid, and the error about that quotes it. */
struct mst_str mst_url_masked(struct mst_str url, struct mst_arena *arena)
{
    MST_AUTO(mst_buf) out = { 0 };
    const size_t scheme_n = length_before(url, ":") + strlen(SCHEME_END);
    if (scheme_length(url) == scheme_n)
        mst_buf_str(&out, take(&url, scheme_n));
    const struct mst_str user_info = take(&url, user_info_length(url));
    const size_t name_n = length_before(user_info, ":?");
    if (name_n < user_info.n && user_info.p[name_n] == ':')
        mst_buf_add(&out, user_info.p, name_n + 1);
    if (user_info.n)
        mst_buf_text(&out, MASK "@");
    /* The "@" may have been in the query, whose rest would follow. */
    if (length_before(user_info, "?") < user_info.n)
        mst_buf_text(&out, MASK);
    else
        put_without_query(url, MASK, &out);
    return mst_arena_str(arena, mst_buf_span(&out));
}

/* A URL in a text ends before the next space, and before the punctuation that precedes that. */
static size_t url_length(struct mst_str text)
{
    size_t n = length_before(text, " \t\r\n");
    while (n && is_one_of(text.p[n - 1], "\"'\\:;,.)>"))
        n--;
    return n;
}

static struct mst_str strip_with_schemes(struct mst_str text, const char *mark,
                                         struct mst_arena *arena)
{
    MST_AUTO(mst_buf) out = { 0 };
    for (size_t n = scheme_length(text); n; n = scheme_length(text)) {
        mst_buf_str(&out, take(&text, n));
        const struct mst_str authority = { text.p, length_before(text, "/? \t\r\n") };
        if (take(&text, user_info_length(authority)).n)
            mst_buf_printf(&out, "%s@", mark);
        /* A second URL can follow without a space. Unless it is in the query, it gets its turn. */
        const size_t next = scheme_length(text);
        const size_t path_n = length_before((struct mst_str){ text.p, next }, "? \t\r\n");
        if (!next || path_n < next)
            put_without_query(take(&text, url_length(text)), mark, &out);
    }
    mst_buf_str(&out, text);
    return mst_arena_str(arena, mst_buf_span(&out));
}

/* Returns the length of a word up to and with its last "@" that "HOST/" follows, or 0. */
static size_t bare_user_info_length(struct mst_str word)
{
    bool in_host = false;
    for (size_t n = word.n; n; n--) {
        const char c = word.p[n - 1];
        if (c == '@' && in_host)
            return n;
        in_host = c == '/' || (in_host && !is_one_of(c, ",;=()"));
    }
    return 0;
}

/* The word may have schemes too, if a password with a "/" has hidden its user info so far. */
static void put_bare_word(struct mst_str word, const char *mark, struct mst_buf *out)
{
    struct mst_str user_info = take(&word, bare_user_info_length(word));
    for (size_t n = scheme_length(user_info); n; n = scheme_length(user_info))
        mst_buf_str(out, take(&user_info, n));
    if (user_info.n)
        mst_buf_printf(out, "%s@", mark);
    struct mst_str query = word;
    const struct mst_str path = take(&query, length_before(word, "?"));
    if (length_before(path, "/:") < path.n && mst_str_contains(query, "="))
        put_without_query(take(&word, url_length(word)), mark, out);
    mst_buf_str(out, word);
}

struct mst_str mst_urls_stripped(struct mst_str text, const char *mark, struct mst_arena *arena)
{
    MST_AUTO(mst_buf) out = { 0 };
    for (text = strip_with_schemes(text, mark, arena); text.n;) {
        put_bare_word(take(&text, length_before(text, " \t\r\n\"'")), mark, &out);
        mst_buf_str(&out, take(&text, MST_MIN(text.n, (size_t)1)));
    }
    return mst_arena_str(arena, mst_buf_span(&out));
}
