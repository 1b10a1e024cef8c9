/*
 * label_query.c - see label_query.h.
 */
#include "inspect/label_query.h"

#include "api/api.h"
#include "api/names.h"

#define BLANKS " \t\r\n"
#define SYMBOLS "=!(),<>"

struct parser {
    struct mst_str rest;
    struct mst_str *values; /* the free part of an array that all terms share */
    struct mst_err *err;
};

static bool begins_with_any(struct mst_str text, const char *characters)
{
    return text.n && text.p[0] && strchr(characters, text.p[0]);
}

static void advance(struct parser *p, size_t n)
{
    p->rest = (struct mst_str){ p->rest.p + n, p->rest.n - n };
}

static void skip_blanks(struct parser *p)
{
    while (begins_with_any(p->rest, BLANKS))
        advance(p, 1);
}

static bool take(struct parser *p, const char *symbol)
{
    if (!mst_str_has_prefix(p->rest, symbol))
        return false;
    advance(p, strlen(symbol));
    skip_blanks(p);
    return true;
}

/* The word may be empty. */
static struct mst_str take_word(struct parser *p)
{
    struct mst_str word = { p->rest.p, 0 };
    for (; p->rest.n && !begins_with_any(p->rest, BLANKS SYMBOLS); word.n++)
        advance(p, 1);
    skip_blanks(p);
    return word;
}

static mst_rc expected(const struct parser *p, const char *what)
{
    if (!p->rest.n)
        return mst_fail(p->err, MST_EINVAL, "expected %s at the end", what);
    return mst_fail(p->err, MST_EINVAL, "expected %s before \"%.*s\"", what, MST_ARG(p->rest));
}

static mst_rc add_value(struct parser *p, struct mst_label_term *term)
{
    const struct mst_str value = take_word(p);
    if (!mst_name_ok(MST_NAME_LABEL_VALUE, value))
        return mst_fail(p->err, MST_EINVAL, "\"%.*s\" is not a label value", MST_ARG(value));
    *p->values++ = value;
    term->values.n++;
    return MST_OK;
}

static mst_rc read_set(struct parser *p, struct mst_label_term *term)
{
    if (!take(p, "("))
        return expected(p, "\"(\"");
    do {
        const mst_rc rc = add_value(p, term);
        if (rc)
            return rc;
    } while (take(p, ","));
    return take(p, ")") ? MST_OK : expected(p, "\",\" or \")\"");
}

static mst_rc read_bound(struct parser *p, mst_label_test test, struct mst_label_term *term)
{
    const mst_rc rc = add_value(p, term);
    if (rc)
        return rc;
    term->test = test;
    if (!mst_str_int64(term->values.v[0], &term->bound))
        return mst_fail(p->err, MST_EINVAL, "< and > need a whole number");
    return MST_OK;
}

static mst_rc read_test(struct parser *p, struct mst_label_term *term)
{
    if (take(p, ">"))
        return read_bound(p, MST_LABEL_ABOVE, term);
    if (take(p, "<"))
        return read_bound(p, MST_LABEL_BELOW, term);
    term->test = MST_LABEL_IN;
    term->negated = take(p, "!=");
    if (term->negated || take(p, "==") || take(p, "="))
        return add_value(p, term);
    const struct parser before = *p;
    const struct mst_str word = take_word(p);
    term->negated = mst_str_is(word, "notin");
    if (term->negated || mst_str_is(word, "in"))
        return read_set(p, term);
    return expected(&before, "=, !=, in, notin, < or >");
}

static mst_rc read_term(struct parser *p, struct mst_label_term *term)
{
    *term = (struct mst_label_term){ .test = MST_LABEL_EXISTS, .values.v = p->values };
    term->negated = take(p, "!");
    term->key = take_word(p);
    if (!term->key.n)
        return expected(p, "a label key");
    if (!mst_name_ok(MST_NAME_LABEL_KEY, term->key))
        return mst_fail(p->err, MST_EINVAL, "\"%.*s\" is not a label key", MST_ARG(term->key));
    if (term->negated || !p->rest.n || begins_with_any(p->rest, ","))
        return MST_OK;
    return read_test(p, term);
}

mst_rc mst_label_query_parse(struct mst_str text, struct mst_arena *arena, mst_label_query *out,
                             struct mst_err *err)
{
    size_t most = 1; /* Each further term or value follows a comma. */
    for (size_t i = 0; i < text.n; i++)
        most += text.p[i] == ',';
    struct parser p = { text, MST_NEW_N(arena, struct mst_str, most), err };
    mst_label_query query = { MST_NEW_N(arena, struct mst_label_term, most), 0 };
    skip_blanks(&p);
    for (bool more = p.rest.n > 0; more; more = take(&p, ",")) {
        const mst_rc rc = read_term(&p, &query.v[query.n++]);
        if (rc)
            return rc;
    }
    if (p.rest.n)
        return expected(&p, "\",\"");
    *out = query;
    return MST_OK;
}

static bool lists(mst_strs values, struct mst_str value)
{
    MST_EACH_ITEM (item, values)
        if (mst_str_eq(*item, value))
            return true;
    return false;
}

bool mst_label_term_passes(const struct mst_label_term *term, struct mst_str value)
{
    int64_t number;
    switch (term->test) {
    case MST_LABEL_EXISTS: break;
    case MST_LABEL_IN: return lists(term->values, value);
    case MST_LABEL_ABOVE: return mst_str_int64(value, &number) && number > term->bound;
    case MST_LABEL_BELOW: return mst_str_int64(value, &number) && number < term->bound;
    }
    return true;
}
