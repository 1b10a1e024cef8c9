/*
 * logins.c - see logins.h.
 */
#include "api/logins.h"

#include <stdio.h>

#include "api/names.h"
#include "base/mem.h"

constexpr size_t LOGIN_BYTES_MAX = 253; /* An annotation can have any length. */
constexpr size_t STEM_BYTES_MAX = 49;

static void replace(struct mst_buf *text, const char *from, const char *to)
{
    MST_AUTO(mst_buf) out = {};
    for (struct mst_str rest = mst_buf_span(text); rest.n;) {
        const bool matches = mst_str_has_prefix(rest, from);
        const size_t n = matches ? strlen(from) : 1;
        mst_buf_str(&out, matches ? mst_str_of(to) : (struct mst_str){ rest.p, n });
        rest = (struct mst_str){ rest.p + n, rest.n - n };
    }
    mst_buf_set(text, mst_buf_span(&out));
}

/* No two logins share a spelling that leads back to the login. Two dashes mark a hash. */
static bool spell(struct mst_str login, struct mst_buf *out)
{
    MST_AUTO(mst_buf) back = {};
    mst_buf_set(out, login);
    replace(out, "@", "_at_");
    replace(out, ":", "__");
    const struct mst_str spelled = mst_buf_span(out);
    mst_buf_set(&back, spelled);
    replace(&back, "_at_", "@");
    replace(&back, "__", ":");
    return mst_name_ok(MST_NAME_LABEL_VALUE, spelled) && !mst_str_contains(spelled, "--") &&
           mst_str_eq(mst_buf_span(&back), login);
}

static bool is_alnum(char c)
{
    return mst_is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/* In an issuer's URL or a cloud's role, the person comes last. */
static void set_stem(struct mst_str login, struct mst_buf *out)
{
    out->n = 0;
    for (size_t i = 0; i < login.n; i++) {
        if (login.p[i] == '/' || login.p[i] == '#')
            out->n = 0;
        if (!is_alnum(login.p[i]))
            continue;
        if (out->n && !is_alnum(login.p[i - 1]))
            mst_buf_char(out, '.');
        mst_buf_char(out, login.p[i]);
    }
    out->n = MST_MIN(out->n, STEM_BYTES_MAX);
    if (!out->n)
        mst_buf_text(out, "user");
}

/* Each hex digit of the login is scrambled with its position, and the results are added. */
static unsigned hash_of(struct mst_str login, uint64_t seed)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < 2 * login.n; i++) {
        const uint8_t byte = (uint8_t)login.p[i / 2];
        uint64_t x = i * 16 + (i % 2 ? byte % 16U : byte / 16U);
        for (int round = 0; round < 3; round++)
            x = (x * x + seed) % INT32_MAX;
        sum += x;
    }
    return (unsigned)(sum % 0xf00000 + 0x100000);
}

struct mst_str mst_login_user(struct mst_str login, struct mst_user_name *out)
{
    MST_AUTO(mst_buf) name = {};
    if (!login.n || login.n > LOGIN_BYTES_MAX)
        return MST_STR_NONE;
    if (!spell(login, &name)) {
        set_stem(login, &name);
        mst_buf_printf(&name, "--%x%x", hash_of(login, 1103515245), hash_of(login, 1812433253));
    }
    mst_assert(name.n < sizeof(out->text));
    snprintf(out->text, sizeof(out->text), "%.*s", MST_ARG(mst_buf_span(&name)));
    return mst_str_of(out->text);
}
