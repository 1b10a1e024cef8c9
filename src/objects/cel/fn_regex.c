/*
 * fn_regex.c - matches, find and findAll on PCRE2, restricted to the syntax of RE2.
 *
 * PCRE2 backtracks, so each of its steps counts against the cost limit.
 */
#include "base/utf8.h"
#include "cel/cel_internal.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

enum { HEAP_KIB_MAX = 16 * 1024, COMPILED_BYTES_PER_STEP = 32 };

static void *arena_take(size_t size, void *arena)
{
    return mst_arena_alloc(arena, size);
}

static void arena_keep(void *memory, void *arena)
{
    (void)memory;
    (void)arena;
}

/* The first construct that PCRE2 would accept and RE2 does not, or NULL. */
static const char *beyond_re2(const char *p)
{
    bool in_class = false;
    for (; *p; p++) {
        if (p[0] == '\\' && p[1] == 'Q') {
            p = strstr(p, "\\E");
            if (!p)
                return NULL;
            p++;
        } else if (p[0] == '\\' && p[1]) {
            if (strchr("ceghkoGHKNRVXZ", p[1]) ||
                (p[1] > '0' && p[1] <= '9' && !strspn(p + 2, "01234567")))
                return p;
            p++;
        } else if (in_class) {
            if (p[0] == '[' && p[1] == ':' && strstr(p, ":]"))
                p = strstr(p, ":]") + 1;
            else
                in_class = *p != ']';
        } else if (*p == '[') {
            in_class = true;
            p += p[1] == '^';
            p += p[1] == ']';
        } else if (p[0] == '(' && p[1] == '?') {
            const char *name = p + 2 + (p[2] == 'P');
            if (*name == '<' ? strspn(name + 1, "=!*")
                             : !strspn(p + 2 + strspn(p + 2, "imsU-"), ":)"))
                return p;
        } else if ((p[0] == '(' && p[1] == '*') || (strchr("*+?", p[0]) && p[1] == '+')) {
            return p;
        }
    }
    return NULL;
}

/* PCRE2 looks up the other case of each code point in a range, which takes milliseconds. */
uint64_t mst_cel_regex_effort(struct mst_str pattern)
{
    enum { CALL = 60, PER_BYTE = 4, PER_RANGE = 200000 };
    bool caseless = false, wide = false;
    uint64_t ranges = 0;
    for (size_t i = 0; i < pattern.n; i++) {
        const bool opens = i && pattern.p[i - 1] == '(' && pattern.p[i] == '?';
        for (size_t k = i + 1; opens && k < pattern.n && strchr("imsU-", pattern.p[k]); k++)
            caseless |= pattern.p[k] == 'i';
        wide |= (pattern.p[i] & 0x80) || (i && pattern.p[i - 1] == 'x' && pattern.p[i] == '{');
        ranges += pattern.p[i] == '-';
    }
    return CALL + PER_BYTE * pattern.n + (caseless && wide ? PER_RANGE * ranges : 0);
}

const void *mst_cel_regex_compile(struct mst_arena *arena, struct mst_str pattern,
                                  struct mst_err *err)
{
    if (pattern.n > MST_CEL_LENGTH_MAX) {
        (void)mst_fail(err, MST_ELIMIT, "regular expression longer than %d bytes",
                       MST_CEL_LENGTH_MAX);
        return NULL;
    }
    const char *foreign = beyond_re2(mst_arena_str(arena, pattern).p);
    if (foreign) {
        (void)mst_fail(err, MST_EINVAL, "invalid regular expression: '%.2s' here is not RE2 syntax",
                       foreign);
        return NULL;
    }
    pcre2_compile_context *context =
        pcre2_compile_context_create(pcre2_general_context_create(arena_take, arena_keep, arena));
    int error;
    size_t offset;
    const pcre2_code *code = pcre2_compile((PCRE2_SPTR)pattern.p, pattern.n,
                                           PCRE2_UTF | PCRE2_DOLLAR_ENDONLY | PCRE2_ALT_CIRCUMFLEX |
                                               PCRE2_NEVER_BACKSLASH_C | PCRE2_AUTO_CALLOUT,
                                           &error, &offset, context);
    if (!code) {
        PCRE2_UCHAR message[200];
        (void)pcre2_get_error_message(error, message, sizeof(message));
        (void)mst_fail(err, MST_EINVAL, "invalid regular expression: %s", (const char *)message);
    }
    return code;
}

bool mst_cel_regex_matches(const void *regex, struct mst_str s)
{
    enum { STEPS_MAX = 10000 };
    pcre2_match_data *data = pcre2_match_data_create(1, NULL);
    pcre2_match_context *context = pcre2_match_context_create(NULL);
    mst_assert(data && context);
    (void)pcre2_set_match_limit(context, STEPS_MAX);
    const int rc = pcre2_match(regex, (PCRE2_SPTR)s.p, s.n, 0, 0, data, context);
    pcre2_match_context_free(context);
    pcre2_match_data_free(data);
    return rc >= 0;
}

/* One step can scan the rest of the subject. */
static int on_step(pcre2_callout_block *block, void *run)
{
    return cel_charge(run, 1 + block->subject_length / 256) ? 0 : PCRE2_ERROR_CALLOUT;
}

/* At most `limit` matches. As in Go, an empty match directly after another does not count. */
static struct cel_value find_matches(struct cel_run *run, const pcre2_code *code, struct mst_str s,
                                     size_t limit)
{
    if (!cel_charge(run, limit))
        return mst_cel_over_limit(run);
    struct cel_value found = mst_cel_collection(run, CEL_LIST, limit);
    pcre2_match_data *data = pcre2_match_data_create(1, NULL);
    pcre2_match_context *context = pcre2_match_context_create(NULL);
    mst_assert(data && context);
    (void)pcre2_set_callout(context, on_step, run);
    (void)pcre2_set_heap_limit(context, HEAP_KIB_MAX);
    for (size_t at = 0, last_end = SIZE_MAX; at <= s.n && found.n < limit;) {
        int rc = pcre2_match(code, (PCRE2_SPTR)s.p, s.n, at, 0, data, context);
        if (rc < 0) {
            if (rc != PCRE2_ERROR_NOMATCH)
                found = mst_cel_error(run, "the regular expression is too expensive to match");
            break;
        }
        const size_t *span = pcre2_get_ovector_pointer(data);
        if (span[1] != last_end)
            found.v[found.n++] = cel_string(s.p + span[0], span[1] - span[0]);
        last_end = span[1];
        at = mst_utf8_boundary(s, MST_MAX(span[1], at + 1));
    }
    pcre2_match_context_free(context);
    pcre2_match_data_free(data);
    return found;
}

bool mst_cel_is_graphic(struct cel_run *run, struct mst_str point)
{
    struct mst_err err;
    if (!run->graphic)
        run->graphic = mst_cel_regex_compile(run->arena, MST_STR("[^\\pC\\pZ]"), &err);
    mst_assert(run->graphic);
    const struct cel_value found = find_matches(run, run->graphic, point, 1);
    return found.kind == CEL_LIST && found.n;
}

static struct cel_value search(struct cel_run *run, const struct cel_value *args, int result_kind)
{
    struct mst_err err;
    if (!run->node->regex && !cel_exert(run, mst_cel_regex_effort(args[1].s)))
        return mst_cel_over_limit(run);
    size_t bytes_before = run->arena->bytes;
    const pcre2_code *code =
        run->node->regex ? run->node->regex : mst_cel_regex_compile(run->arena, args[1].s, &err);
    (void)cel_charge(run, (run->arena->bytes - bytes_before) / COMPILED_BYTES_PER_STEP);
    if (!code)
        return mst_cel_error(run, "%s", err.text);
    size_t limit = result_kind == CEL_LIST ? args[0].s.n + 1 : 1;
    if (args[2].kind && args[2].i >= 0)
        limit = MST_MIN(limit, args[2].u);
    struct cel_value found = find_matches(run, code, args[0].s, limit);
    if (found.kind == CEL_ERROR || result_kind == CEL_LIST)
        return found;
    if (result_kind == CEL_BOOL)
        return cel_bool(found.n);
    return found.n ? found.v[0] : cel_string("", 0);
}

const struct cel_overload mst_cel_regexes[] = {
    { "matches", "ss", "b", search, CEL_BOOL },    { ".matches", "ss", "b", search, CEL_BOOL },
    { ".find", "ss", "s", search, CEL_STRING },    { ".findAll", "ss", "Ls", search, CEL_LIST },
    { ".findAll", "ssi", "Ls", search, CEL_LIST }, { 0 },
};
