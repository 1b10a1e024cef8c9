/*
 * job_words.c - see job_words.h.
 */
#include "view/job_words.h"

#include <ctype.h>

#include "view/table.h"

/* A word that may name a group. */
struct mention {
    struct mst_str ns, name;
    bool qualified; /* it has a namespace */
    bool typed;     /* it, or the word before it, says that it is a group */
    bool composite;
};

static bool is_word_char(char c)
{
    return isalnum((unsigned char)c) || (c && strchr("._:+/-", c));
}

/* Without the punctuation that ends a clause. */
static struct mst_str word_at(struct mst_str text, size_t at)
{
    size_t end = at;
    while (end < text.n && is_word_char(text.p[end]))
        end++;
    while (end > at && (text.p[end - 1] == '.' || text.p[end - 1] == ':'))
        end--;
    return (struct mst_str){ text.p + at, end - at };
}

static bool follows(const struct mst_buf *out, size_t begin, const char *text)
{
    const size_t n = strlen(text);
    return out->n - begin >= n && memcmp(out->p + out->n - n, text, n) == 0;
}

static struct mention read_mention(struct mst_str word, struct mst_str ns)
{
    struct mention m = { .ns = ns };
    m.composite =
        mst_str_cut_prefix(&word, "cpg/") || mst_str_cut_prefix(&word, "compositepodgroup/");
    m.typed = m.composite || mst_str_cut_prefix(&word, "podgroup/");
    const char *slash = word.n ? memchr(word.p, '/', word.n) : NULL;
    m.qualified = slash != NULL;
    m.name = word;
    if (slash) {
        m.ns = (struct mst_str){ word.p, (size_t)(slash - word.p) };
        m.name = (struct mst_str){ slash + 1, word.n - m.ns.n - 1 };
    }
    return m;
}

/* An operator may give its group the name of the job or of a pod; only a typed word means it. */
static bool is_ambiguous(const struct mst_scenario *s, const struct mention *m,
                         struct mst_str label)
{
    return mst_str_eq(mst_job_own_name(label), m->name) ||
           (!memchr(m->name.p, ':', m->name.n) && mst_job_pod_named(s, m->ns, m->name));
}

static struct mst_str label_of(const struct mst_scenario *s, const struct mention *m)
{
    if (!m->name.n ||
        (!m->typed && !memchr(m->name.p, '-', m->name.n) && !memchr(m->name.p, ':', m->name.n)))
        return MST_STR_NONE;
    struct mst_str label = mst_job_group_label(s, m->composite, m->ns, m->name);
    if (!label.n && !m->typed)
        label = mst_job_group_label(s, true, m->ns, m->name);
    return label.n && !m->typed && is_ambiguous(s, m, label) ? MST_STR_NONE : label;
}

/* `begin`: where this text starts in `out`. */
static void add_word(const struct mst_scenario *s, struct mst_str ns, struct mst_str word,
                     size_t begin, struct mst_buf *out)
{
    struct mention m = read_mention(word, ns);
    const bool composite = follows(out, begin, "CompositePodGroup ");
    const char *kind = composite ? "CompositePodGroup " : "PodGroup ";
    const bool has_kind = follows(out, begin, kind);
    m.composite |= composite;
    m.typed |= has_kind || follows(out, begin, "gang ");
    const bool is_field = follows(out, begin, "Name: ") || follows(out, begin, " name: ");
    const char *last = follows(out, begin, "child ") ? memrchr(word.p, '/', word.n) : NULL;
    if (last) /* a path from the root of a tree; a label needs none */
        m = (struct mention){ .ns = ns,
                              .name = { last + 1, (size_t)(word.p + word.n - last - 1) } };
    const struct mst_str label = is_field ? MST_STR_NONE : label_of(s, &m);
    if (!label.n) {
        mst_buf_str(out, word);
        return;
    }
    MST_AUTO(mst_arena) arena = { 0 };
    out->n -= has_kind ? strlen(kind) : 0;
    mst_buf_str(out, m.qualified ? mst_job_qualified(label, m.ns, &arena) : label);
}

/* The length of what starts at `at` and ends before `end`, or with the text. */
static size_t span_to(struct mst_str text, size_t at, char end)
{
    const char *found = memchr(text.p + at, end, text.n - at);
    return found ? (size_t)(found - text.p) - at + 1 : text.n - at;
}

/* The length of what is no word. Dots and colons are passed at once, to stay linear. */
static size_t gap_at(struct mst_str text, size_t at)
{
    size_t end = at;
    while (end < text.n && (text.p[end] == '.' || text.p[end] == ':'))
        end++;
    return MST_MAX(end - at, (size_t)1);
}

void mst_job_words_add(const struct mst_scenario *s, struct mst_str ns, struct mst_str text,
                       struct mst_buf *out)
{
    const size_t begin = out->n;
    for (size_t at = 0; at < text.n;) {
        const struct mst_str word = word_at(text, at);
        size_t kept = word.n ? 0 : gap_at(text, at);
        if (text.p[at] == MST_STYLE_MARK[0])
            kept = span_to(text, at, 'm');
        else if (mst_str_is(word, "kubectl"))
            kept = span_to(text, at, '\n');
        else if (at && text.p[at - 1] == '=') /* a value in a flag or selector */
            kept = MST_MAX(word.n, kept);
        if (kept)
            mst_buf_add(out, text.p + at, kept);
        else
            add_word(s, ns, word, begin, out);
        at += kept ? kept : word.n;
    }
}

struct mst_str mst_job_words(const struct mst_scenario *s, struct mst_str ns, struct mst_str text,
                             struct mst_arena *arena)
{
    MST_AUTO(mst_buf) out = { 0 };
    mst_job_words_add(s, ns, text, &out);
    return mst_str_eq(mst_buf_span(&out), text) ? text : mst_arena_str(arena, mst_buf_span(&out));
}

struct mst_str mst_group_cell(const struct mst_scenario *s, bool composite, struct mst_str ns,
                              struct mst_str name, struct mst_arena *arena)
{
    const struct mst_str label = mst_job_group_label(s, composite, ns, name);
    if (label.n)
        return label;
    return composite ? mst_arena_printf(arena, "cpg/%.*s", MST_ARG(name)) : name;
}

struct mst_str mst_group_cell_qualified(const struct mst_scenario *s, bool composite,
                                        struct mst_str ns, struct mst_str name,
                                        struct mst_arena *arena)
{
    const struct mst_str cell = mst_group_cell(s, composite, ns, name, arena);
    if (!mst_str_eq(cell, name))
        return mst_job_qualified(cell, ns, arena);
    return mst_str_is(ns, "default")
               ? name
               : mst_arena_printf(arena, "%.*s/%.*s", MST_ARG(ns), MST_ARG(name));
}
