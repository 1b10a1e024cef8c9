/*
 * fn_format.c - format() and strings.quote().
 *
 * Source: cel-go's string extension in version 2, which prints %f and %e for the locale en-US.
 */
#include "cel/cel_internal.h"

#include <math.h>
#include <stdio.h>

#include "base/sort.h"
#include "base/utf8.h"

enum { PRECISION_DEFAULT = 6, PRECISION_MAX = 255, DOUBLE_TEXT_MAX = 320 + PRECISION_MAX };

#define TEXT_KINDS CEL_ORDERED_KINDS "nTLM" /* what %s takes */

struct printer {
    struct cel_run *run;
    struct mst_buf *out;
    struct cel_value error; /* the first one; kind 0: none */
};

static void fail(struct printer *p, struct cel_value error)
{
    if (!p->error.kind)
        p->error = error;
}

/* Counts steps. False after any error. */
static bool proceed(struct printer *p, size_t steps)
{
    if (!cel_charge(p->run, steps))
        fail(p, mst_cel_over_limit(p->run));
    return !p->error.kind;
}

static bool expect_kind(struct printer *p, char verb, const char *kinds, char kind)
{
    if (!cel_is_dynamic(kind) && !strchr(kinds, kind))
        fail(p,
             mst_cel_error(p->run, "%%%c cannot format type '%s'", verb, mst_cel_kind_name(kind)));
    return !p->error.kind;
}

/* ---- %s ---- */

static void print_code_point(struct printer *p, struct mst_str point)
{
    unsigned c = (unsigned char)point.p[0] & (point.n == 1 ? 0xffU : 0x7fU >> point.n);
    for (size_t i = 1; i < point.n; i++)
        c = c << 6 | (point.p[i] & 0x3f);
    if (point.n == 1 ? c >= ' ' && c <= '~' : mst_cel_is_graphic(p->run, point))
        mst_buf_str(p->out, point);
    else
        mst_buf_printf(p->out, point.n == 1 ? "\\x%02x" : point.n < 4 ? "\\u%04x" : "\\U%08x", c);
}

static void print_quoted(struct printer *p, struct mst_str s, bool escape_unprintable)
{
    static const char special[] = "\a\b\f\n\r\t\v\\\"", letters[] = "abfnrtv\\\"";
    mst_buf_char(p->out, '"');
    for (size_t i = 0, n; i < s.n && proceed(p, 0); i += n) {
        const char *found = memchr(special, s.p[i], sizeof(special) - 1);
        n = MST_MAX(mst_utf8_len(s.p + i, s.p + s.n), 1U);
        const struct mst_str point = { s.p + i, n };
        if (found)
            mst_buf_printf(p->out, "\\%c", letters[found - special]);
        else if (escape_unprintable)
            print_code_point(p, point);
        else
            mst_buf_str(p->out, point);
    }
    mst_buf_char(p->out, '"');
}

/* Empty after an error. */
static struct mst_str scalar_text(struct printer *p, struct cel_value a)
{
    if (a.kind == CEL_NULL || a.kind == CEL_TYPE)
        return mst_str_of(a.kind == CEL_NULL ? "null" : mst_cel_kind_name((char)a.i));
    const struct cel_value text = mst_cel_convert(p->run, &a, CEL_STRING);
    if (text.kind == CEL_ERROR)
        fail(p, text);
    return proceed(p, text.s.n / 10) ? text.s : MST_STR("");
}

static void print_collection(struct printer *p, struct cel_value a);

/* Inside a list or map, a value is written as a CEL literal. */
static void print_element(struct printer *p, struct cel_value a)
{
    if (a.kind == CEL_ERROR) /* an invalid attribute */
        fail(p, a);
    if (!proceed(p, 1) || !expect_kind(p, 's', TEXT_KINDS, a.kind))
        return;
    if (a.kind == CEL_LIST || a.kind == CEL_MAP) {
        print_collection(p, a);
    } else if (a.kind == CEL_DOUBLE && isfinite(a.d)) {
        (void)cel_exert(p->run, CEL_DOUBLE_EFFORT);
        const size_t before = p->out->n;
        mst_buf_printf(p->out, "%f", a.d);
        (void)proceed(p, p->out->n - before);
    } else if (a.kind == CEL_TIMESTAMP || a.kind == CEL_DURATION) {
        mst_buf_text(p->out, a.kind == CEL_TIMESTAMP ? "timestamp(" : "duration(");
        print_quoted(p, scalar_text(p, a), true);
        mst_buf_char(p->out, ')');
    } else if (strchr("dsy", a.kind)) {
        mst_buf_text(p->out, a.kind == CEL_BYTES ? "b" : "");
        print_quoted(p, scalar_text(p, a), true);
    } else {
        mst_buf_str(p->out, scalar_text(p, a));
    }
}

static int by_text(const void *a, const void *b, void *ctx)
{
    (void)ctx;
    return mst_str_cmp(((const struct cel_value *)a)->s, ((const struct cel_value *)b)->s);
}

/* The map with each key replaced by its literal, sorted by that text. */
static struct cel_value with_printed_keys(struct printer *p, struct cel_value map)
{
    struct cel_value sorted = mst_cel_collection(p->run, CEL_MAP, map.n);
    const size_t begin = p->out->n;
    for (size_t i = 0; i < map.n && expect_kind(p, 's', "sbiu", map.v[i].kind); i += 2) {
        print_element(p, map.v[i]);
        const struct mst_str key = { p->out->p + begin, p->out->n - begin };
        sorted.v[sorted.n++] = mst_cel_string_copy(p->run, key);
        sorted.v[sorted.n++] = map.v[i + 1];
        p->out->n = begin;
    }
    mst_sort(sorted.v, sorted.n / 2, 2 * sizeof(*sorted.v), by_text, NULL);
    return sorted;
}

/* Values nest no deeper than the expression is long. */
static void print_collection(struct printer *p, struct cel_value a)
{
    const bool map = a.kind == CEL_MAP;
    if (!proceed(p, a.n))
        return;
    mst_buf_char(p->out, map ? '{' : '[');
    if (map)
        a = with_printed_keys(p, a);
    for (size_t i = 0; i < a.n && !p->error.kind; i += 1 + map) {
        mst_buf_text(p->out, i ? ", " : "");
        if (map)
            mst_buf_printf(p->out, "%.*s:", MST_ARG(a.v[i].s));
        print_element(p, a.v[i + map]);
    }
    mst_buf_char(p->out, map ? '}' : ']');
}

/* ---- numbers ---- */

struct clause {
    char verb;
    int precision;
    const char *kinds; /* of its argument */
};

static void print_digits(struct printer *p, char verb, struct cel_value a)
{
    const char *digits = verb == 'X' ? "0123456789ABCDEF" : "0123456789abcdef";
    if (a.kind == CEL_STRING || a.kind == CEL_BYTES) {
        for (size_t i = 0; i < a.s.n; i++) {
            mst_buf_char(p->out, digits[(unsigned char)a.s.p[i] / 16]);
            mst_buf_char(p->out, digits[(unsigned char)a.s.p[i] % 16]);
        }
        return;
    }
    const unsigned radix = verb == 'b' ? 2 : verb == 'o' ? 8 : verb == 'd' ? 10 : 16;
    char text[65], *end = text + sizeof(text), *at = end;
    for (uint64_t rest = cel_integer(a) < 0 ? -a.u : a.u; rest || at == end; rest /= radix)
        *--at = digits[rest % radix];
    if (cel_integer(a) < 0)
        *--at = '-';
    mst_buf_str(p->out, (struct mst_str){ at, (size_t)(end - at) });
}

static void print_fixed(double magnitude, int precision, struct mst_buf *out)
{
    char text[DOUBLE_TEXT_MAX];
    (void)snprintf(text, sizeof(text), "%.*f", precision, magnitude);
    const size_t whole = strcspn(text, ".");
    for (size_t i = 0; text[i]; i++) {
        if (i && i < whole && (whole - i) % 3 == 0)
            mst_buf_char(out, ',');
        mst_buf_char(out, text[i]);
    }
}

static void print_scientific(double magnitude, struct mst_buf *out)
{
    static const char *const raised[] = { "⁰", "¹", "²", "³", "⁴", "⁵", "⁶", "⁷", "⁸", "⁹" };
    char text[DOUBLE_TEXT_MAX];
    (void)snprintf(text, sizeof(text), "%e", magnitude);
    const int e = (int)strcspn(text, "e");
    mst_buf_printf(out, "%.*s×10%s", e, text, text[e + 1] == '-' ? "⁻" : "");
    for (const char *digit = text + e + 2; *digit; digit++)
        mst_buf_text(out, raised[*digit - '0']);
}

static void print_double(struct printer *p, struct clause clause, struct cel_value a)
{
    if (a.kind == CEL_STRING &&
        (mst_str_is(a.s, "NaN") || mst_str_is(a.s, "Infinity") || mst_str_is(a.s, "-Infinity")))
        a = mst_cel_convert(p->run, &a, CEL_DOUBLE);
    (void)cel_exert(p->run, CEL_DOUBLE_EFFORT);
    if (!expect_kind(p, clause.verb, "d", a.kind))
        return;
    MST_AUTO(mst_buf) text = { 0 };
    if (a.d < 0)
        mst_buf_char(&text, '-');
    if (!isfinite(a.d))
        mst_buf_text(&text, isnan(a.d) ? "NaN" : "∞");
    else if (clause.verb == 'f')
        print_fixed(fabs(a.d), clause.precision, &text);
    else
        print_scientific(fabs(a.d), &text);
    /* As in Kubernetes, the precision of %e acts as a width. */
    const int64_t width = clause.verb == 'e' ? clause.precision : 0;
    for (int64_t n = mst_cel_point_count(mst_buf_span(&text)); n < width; n++)
        mst_buf_char(p->out, ' ');
    mst_buf_str(p->out, mst_buf_span(&text));
}

/* ---- the format string ---- */

static const char *kinds_of(char verb)
{
    switch (verb) {
    case 's': return TEXT_KINDS;
    case 'd':
    case 'o': return "iu";
    case 'b': return "iub";
    case 'x':
    case 'X': return "iusy";
    case 'e':
    case 'f': return "ds";
    default: return NULL;
    }
}

/* Prints the text before the next clause and consumes both. False at the end or after an error. */
static bool next_clause(struct printer *p, struct mst_str *rest, bool has_argument,
                        struct clause *out)
{
    const char *at = rest->p, *end = at + rest->n;
    for (; at < end && (*at != '%' || (at + 1 < end && at[1] == '%')); at += 1 + (*at == '%'))
        mst_buf_char(p->out, *at);
    if (at == end)
        return false;
    at++;
    *out = (struct clause){ .precision = PRECISION_DEFAULT };
    if (end - at > 1 && *at == '.' && mst_is_digit(at[1])) {
        out->precision = 0;
        for (at++; at < end && mst_is_digit(*at); at++)
            out->precision = MST_MIN(out->precision * 10 + (*at - '0'), PRECISION_MAX + 1);
    }
    if (at < end)
        out->verb = *at++;
    out->kinds = kinds_of(out->verb);
    *rest = (struct mst_str){ at, (size_t)(end - at) };
    if (!out->kinds)
        fail(p, mst_cel_error(p->run, "a formatting clause must end in s, d, f, e, b, o, x or X"));
    else if (out->precision > PRECISION_MAX)
        fail(p, mst_cel_error(p->run, "a precision above %d is unsupported", PRECISION_MAX));
    else if (!has_argument)
        fail(p, mst_cel_error(p->run, "format() has more clauses than arguments"));
    else
        return !p->error.kind;
    return false;
}

static struct cel_value finish(const struct printer *p)
{
    return p->error.kind ? p->error : mst_cel_string_copy(p->run, mst_buf_span(p->out));
}

static struct cel_value format(struct cel_run *run, const struct cel_value *args, int variant)
{
    MST_AUTO(mst_buf) text = { 0 };
    struct printer p = { .run = run, .out = &text };
    struct mst_str rest = args[0].s;
    struct clause clause;
    (void)variant;
    for (size_t i = 0; next_clause(&p, &rest, i < args[1].n, &clause); i++) {
        const struct cel_value a = args[1].v[i];
        const size_t before = text.n;
        if (!expect_kind(&p, clause.verb, clause.kinds, a.kind))
            break;
        if (a.kind == CEL_LIST || a.kind == CEL_MAP)
            print_collection(&p, a);
        else if (clause.verb == 's')
            mst_buf_str(&text, scalar_text(&p, a));
        else if (clause.verb == 'f' || clause.verb == 'e')
            print_double(&p, clause, a);
        else
            print_digits(&p, clause.verb, a);
        (void)proceed(&p, (text.n - before) / 10);
    }
    return finish(&p);
}

static struct cel_value quote(struct cel_run *run, const struct cel_value *args,
                              int escape_unprintable)
{
    MST_AUTO(mst_buf) text = { 0 };
    struct printer p = { .run = run, .out = &text };
    print_quoted(&p, args[0].s, escape_unprintable);
    return finish(&p);
}

/* tidy: allow recursion: the parser bounds the height of the tree */
static void check_argument(struct printer *p, struct clause clause, const struct cel_node *node)
{
    if (!expect_kind(p, clause.verb, clause.kinds, *node->type) ||
        (node->operation != CEL_NEW_LIST && node->operation != CEL_NEW_MAP))
        return;
    for (uint32_t i = 0; i < node->count; i++)
        check_argument(p, clause, node->children[i]);
}

bool mst_cel_check_format(struct cel_compiler *compiler, const struct cel_node *call)
{
    const struct cel_node *list = call->children[1];
    if (call->children[0]->literal.kind != CEL_STRING || list->operation != CEL_NEW_LIST)
        return true;
    MST_AUTO(mst_buf) text = { 0 };
    struct cel_run run = { .arena = compiler->arena, .node = call };
    struct printer p = { .run = &run, .out = &text };
    struct mst_str rest = call->children[0]->literal.s;
    struct clause clause;
    uint32_t used = 0;
    while (next_clause(&p, &rest, used < list->count, &clause))
        check_argument(&p, clause, list->children[used++]);
    if (used < list->count)
        fail(&p, mst_cel_error(&run, "format() has more arguments than clauses"));
    if (p.error.kind)
        (void)mst_cel_reject(compiler, call->at, "%.*s", MST_ARG(p.error.s));
    return !p.error.kind;
}

const struct cel_overload mst_cel_formats[] = {
    { ".format", "sL*", "s", format, 0 },
    { "strings.quote", "s", "s", quote, false },
    { 0 },
};
