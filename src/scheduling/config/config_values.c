/*
 * config_values.c - values of a configuration document, read strictly, and field errors in
 * upstream's form.
 *
 * Owns:       nothing: paths and texts are made in the reading's arena.
 * Invariants: a reader that returns false has left its output untouched; it has reported an error
 *             unless the value was absent or null.
 */
#include <stdarg.h>
#include <stdio.h>

#include "api/names.h"
#include "base/time_text.h"
#include "config/config_internal.h"

/* ---- paths and errors ---- */

struct mst_str mst_at_key(const struct mst_reading *rd, struct mst_str path, const char *key)
{
    if (path.n == 0)
        return mst_arena_str(rd->arena, mst_str_of(key));
    return mst_arena_printf(rd->arena, "%.*s.%s", MST_ARG(path), key);
}

struct mst_str mst_at_index(const struct mst_reading *rd, struct mst_str path, uint32_t i)
{
    return mst_arena_printf(rd->arena, "%.*s[%u]", MST_ARG(path), i);
}

void mst_cfg_error(const struct mst_reading *rd, const struct mst_value *at, const char *format,
                   ...)
{
    char text[1024];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    mst_diag_add(rd->diags, MST_DIAG_ERROR, at, "%s", text);
}

void mst_cfg_invalid(const struct mst_reading *rd, const struct mst_value *at, struct mst_str path,
                     struct mst_str value, const char *detail)
{
    mst_cfg_error(rd, at, "%.*s: Invalid value: %.*s: %s", MST_ARG(path), MST_ARG(value), detail);
}

void mst_cfg_invalid_int(const struct mst_reading *rd, const struct mst_value *at,
                         struct mst_str path, int64_t value, const char *detail)
{
    mst_cfg_error(rd, at, "%.*s: Invalid value: %lld: %s", MST_ARG(path), (long long)value, detail);
}

void mst_cfg_required(const struct mst_reading *rd, const struct mst_value *at, struct mst_str path,
                      const char *detail)
{
    mst_cfg_error(rd, at, "%.*s: Required value%s%s", MST_ARG(path), *detail ? ": " : "", detail);
}

struct mst_str mst_cfg_quote(const struct mst_reading *rd, struct mst_str text)
{
    MST_AUTO(mst_buf) buf = { 0 };
    struct mst_json_writer writer = { .out = &buf };
    mst_jw_str(&writer, text);
    return mst_arena_str(rd->arena, mst_buf_span(&buf));
}

void mst_cfg_label_key(const struct mst_reading *rd, const struct mst_value *at,
                       struct mst_str path, struct mst_str key)
{
    const struct mst_name_texts texts =
        mst_name_check(MST_NAME_LABEL_KEY, MST_LENGTH_IN_BYTES, key);
    for (uint32_t i = 0; i < texts.n; i++)
        mst_cfg_invalid(rd, at, path, mst_cfg_quote(rd, key), texts.v[i]);
}

/* ---- typed members ---- */

static bool is_null(const struct mst_value *v)
{
    return !v || v->type == MST_NULL;
}

static void wrong_type(const struct mst_reading *rd, const struct mst_value *v, struct mst_str path,
                       const char *want)
{
    if (path.n)
        mst_cfg_error(rd, v, "%.*s: expected %s, got %s", MST_ARG(path), want,
                      mst_value_type_name(v));
    else
        mst_cfg_error(rd, v, "expected %s, got %s", want, mst_value_type_name(v));
}

bool mst_cfg_object(const struct mst_reading *rd, const struct mst_value *v, struct mst_str path,
                    const char *const *fields, size_t field_count)
{
    if (is_null(v))
        return false;
    if (v->type != MST_OBJECT) {
        wrong_type(rd, v, path, "object");
        return false;
    }
    MST_EACH_MEMBER (key, v) {
        bool known = false;
        for (size_t i = 0; i < field_count && !known; i++)
            known = mst_str_is(mst_value_str(key), fields[i]);
        if (!known)
            mst_cfg_error(rd, key, "strict decoding error: unknown field \"%.*s%s%.*s\"",
                          MST_ARG(path), path.n ? "." : "", MST_ARG(mst_value_str(key)));
    }
    return true;
}

const struct mst_value *mst_cfg_list(const struct mst_reading *rd, const struct mst_value *object,
                                     struct mst_str path, const char *key)
{
    const struct mst_value *v = mst_value_get(object, key);
    if (is_null(v))
        return NULL;
    if (v->type == MST_ARRAY)
        return v;
    wrong_type(rd, v, mst_at_key(rd, path, key), "array");
    return NULL;
}

bool mst_cfg_int(const struct mst_reading *rd, const struct mst_value *object, struct mst_str path,
                 const char *key, uint32_t bits, int64_t *out)
{
    const struct mst_value *v = mst_value_get(object, key);
    int64_t value;
    if (is_null(v))
        return false;
    const bool fits =
        mst_value_int(v, &value) && (bits == 64 || (value >= INT32_MIN && value <= INT32_MAX));
    if (!fits) {
        const struct mst_str at = mst_at_key(rd, path, key);
        if (v->type == MST_NUMBER)
            mst_cfg_error(rd, v, "%.*s: number %.*s is no int%u", MST_ARG(at),
                          MST_ARG(mst_value_str(v)), bits);
        else
            wrong_type(rd, v, at, "integer");
        return false;
    }
    *out = value;
    return true;
}

bool mst_cfg_str(const struct mst_reading *rd, const struct mst_value *object, struct mst_str path,
                 const char *key, struct mst_str *out)
{
    const struct mst_value *v = mst_value_get(object, key);
    if (is_null(v))
        return false;
    if (v->type != MST_STRING) {
        wrong_type(rd, v, mst_at_key(rd, path, key), "string");
        return false;
    }
    *out = mst_value_str(v);
    return true;
}

bool mst_cfg_bool(const struct mst_reading *rd, const struct mst_value *object, struct mst_str path,
                  const char *key, bool *out)
{
    const struct mst_value *v = mst_value_get(object, key);
    if (is_null(v))
        return false;
    if (v->type != MST_TRUE && v->type != MST_FALSE) {
        wrong_type(rd, v, mst_at_key(rd, path, key), "boolean");
        return false;
    }
    *out = v->type == MST_TRUE;
    return true;
}

void mst_cfg_number(const struct mst_reading *rd, const struct mst_value *object,
                    struct mst_str path, const char *key)
{
    const struct mst_value *v = mst_value_get(object, key);
    if (!is_null(v) && v->type != MST_NUMBER)
        wrong_type(rd, v, mst_at_key(rd, path, key), "number");
}

/* ---- durations ---- */

bool mst_cfg_duration(const struct mst_reading *rd, const struct mst_value *object,
                      struct mst_str path, const char *key, int64_t *ret_ns)
{
    struct mst_str text;
    int64_t ns;
    if (!mst_cfg_str(rd, object, path, key, &text))
        return false;
    struct mst_err err = { 0 };
    /* INT64_MIN has no magnitude that could be printed. */
    if (mst_duration_parse_signed(text, &ns, &err) || ns == INT64_MIN) {
        mst_cfg_error(rd, mst_value_get(object, key), "%.*s: time: invalid duration %.*s",
                      MST_ARG(mst_at_key(rd, path, key)), MST_ARG(mst_cfg_quote(rd, text)));
        return false;
    }
    *ret_ns = ns;
    return true;
}

struct mst_str mst_cfg_duration_text(const struct mst_reading *rd, int64_t ns)
{
    MST_AUTO(mst_buf) buf = { 0 };
    mst_buf_text(&buf, ns < 0 ? "\"-" : "\"");
    mst_duration_print(ns < 0 ? -ns : ns, &buf);
    mst_buf_char(&buf, '"');
    return mst_arena_str(rd->arena, mst_buf_span(&buf));
}

/* ---- writing ---- */

void mst_cfg_put_duration(struct mst_json_writer *w, const char *key, int64_t ns)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_reading rd = { .arena = &arena };
    const struct mst_str quoted = mst_cfg_duration_text(&rd, ns);
    mst_jw_put_str(w, key, (struct mst_str){ quoted.p + 1, quoted.n - 2 });
}
