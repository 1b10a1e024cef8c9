/*
 * draft.c - see draft.h.
 */
#include "teams/draft.h"

#include "api/api.h"
#include "api/names.h"
#include "base/time_text.h"
#include "codec/json.h"
#include "teams/allocation.h"
#include "teams/near_misses.h"

#include <stdarg.h>
#include <stdio.h>

enum { QUOTED_MAX = 80, FAULT_MAX = 600, IGNORED_MAX = 400 };

void mst_team_drafts_done(struct mst_team_drafts *drafts)
{
    for (uint32_t i = 0; i < drafts->list.n; i++) {
        mst_vec_done(&drafts->list.v[i].entries);
        mst_vec_done(&drafts->list.v[i].pools);
    }
    mst_vec_done(&drafts->list);
    mst_arena_done(&drafts->arena);
}

struct mst_team_draft *mst_team_draft_add(struct mst_team_drafts *drafts, struct mst_str name,
                                          const struct mst_value *at)
{
    mst_vec_push(&drafts->list, (struct mst_team_draft){ .name = mst_sym_of(drafts->syms, name),
                                                         .at = at,
                                                         .weight = MST_TEAM_WEIGHT_ONE });
    return &drafts->list.v[drafts->list.n - 1];
}

const char *mst_team_quote(struct mst_team_drafts *drafts, struct mst_str text)
{
    MST_AUTO(mst_buf) out = { 0 };
    mst_buf_char(&out, '"');
    for (size_t i = 0; i < MST_MIN(text.n, (size_t)QUOTED_MAX); i++) {
        const unsigned char c = (unsigned char)text.p[i];
        if (c < ' ' || c > '~' || c == '"' || c == '\\')
            mst_buf_printf(&out, "\\x%02x", c);
        else
            mst_buf_char(&out, text.p[i]);
    }
    mst_buf_text(&out, text.n > QUOTED_MAX ? "...\"" : "\"");
    return mst_arena_str(&drafts->arena, mst_buf_span(&out)).p;
}

void mst_team_fault(struct mst_team_drafts *drafts, struct mst_team_draft *draft,
                    const struct mst_value *at, const char *format, ...)
{
    char text[FAULT_MAX];
    va_list args;
    va_start(args, format);
    (void)vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    const struct mst_str name = mst_sym_str(drafts->syms, draft->name);
    const struct mst_str whole = name.n ? mst_arena_printf(&drafts->arena, "queue %s: %s",
                                                           mst_team_quote(drafts, name), text)
                                        : mst_arena_str(&drafts->arena, mst_str_of(text));
    if (drafts->diags)
        mst_diag_add(drafts->diags, MST_DIAG_ERROR, at ? at : draft->at, "%s", whole.p);
    if (!draft->invalid.p)
        draft->invalid = whole;
}

void mst_team_ignore(struct mst_team_drafts *drafts, struct mst_team_draft *draft,
                     struct mst_str what)
{
    if (draft->ignored.n < IGNORED_MAX)
        draft->ignored =
            mst_arena_printf(&drafts->arena, "%s%s%.*s", draft->ignored.n ? draft->ignored.p : "",
                             draft->ignored.n ? ", " : "", MST_ARG(what));
}

/* ---- fields ---- */

static bool is_given(struct mst_team_input in)
{
    return in.value && in.value->type != MST_NULL;
}

static bool is_scalar(const struct mst_value *value)
{
    return value->type == MST_STRING || value->type == MST_NUMBER;
}

bool mst_team_expect(struct mst_team_input in, bool ok, const char *wanted)
{
    if (!ok)
        mst_team_fault(in.drafts, in.draft, in.value, "%s: expected %s, got %s", in.field, wanted,
                       is_scalar(in.value) ? mst_team_quote(in.drafts, mst_value_str(in.value))
                                           : mst_value_type_name(in.value));
    return ok;
}

bool mst_team_read_bool(struct mst_team_input in, bool *out)
{
    if (!is_given(in) ||
        !mst_team_expect(in, in.value->type == MST_TRUE || in.value->type == MST_FALSE,
                         "true or false"))
        return false;
    *out = in.value->type == MST_TRUE;
    return true;
}

bool mst_team_read_priority(struct mst_team_input in)
{
    int64_t n = 0;
    if (!is_given(in) ||
        !mst_team_expect(in, mst_value_int(in.value, &n) && n >= INT32_MIN && n <= INT32_MAX,
                         "a 32-bit integer"))
        return false;
    in.draft->priority = (int32_t)n;
    return true;
}

bool mst_team_read_parent(struct mst_team_input in)
{
    if (!is_given(in) || !mst_team_expect(in, in.value->type == MST_STRING, "a queue's name"))
        return false;
    if (in.value->n)
        in.draft->parent = mst_sym_of(in.drafts->syms, mst_value_str(in.value));
    return true;
}

static bool parse(const struct mst_value *value, struct mst_quantity *out)
{
    struct mst_err err;
    return is_scalar(value) && mst_quantity_parse(mst_value_str(value), out, &err) == MST_OK;
}

bool mst_team_read_weight(struct mst_team_input in, int64_t *out)
{
    struct mst_quantity q = { 0 };
    if (!is_given(in) ||
        !mst_team_expect(in,
                         in.value->type == MST_NUMBER && parse(in.value, &q) && q.nano >= 0 &&
                             mst_quantity_milli(&q) <= MST_TEAM_WEIGHT_MAX,
                         "a number from 0 to 1000000"))
        return false;
    *out = mst_quantity_milli(&q);
    return true;
}

bool mst_team_read_min_runtime(struct mst_team_input in)
{
    struct mst_err err;
    int64_t ns = 0;
    if (!is_given(in) ||
        !mst_team_expect(in,
                         is_scalar(in.value) &&
                             mst_duration_parse(mst_value_str(in.value), &ns, &err) == MST_OK,
                         "a duration such as 10m"))
        return false;
    in.draft->min_runtime_ns =
        (struct mst_opt_int){ MST_MAX(ns, in.draft->min_runtime_ns.value), true };
    return true;
}

void mst_team_read_max_runtime(struct mst_team_input in)
{
    struct mst_err err;
    int64_t ns = 0;
    if (!is_given(in))
        return;
    const struct mst_str text = is_scalar(in.value) ? mst_value_str(in.value) : MST_STR("");
    const bool valid = mst_str_is(text, "Never") ||
                       (!mst_duration_parse(text, &ns, &err) && ns >= MST_TIME_LIMIT_MIN_NS);
    if (mst_team_expect(in, valid, "Never or a duration of at least 1m, such as 24h"))
        in.draft->max_runtime_ns = (struct mst_opt_int){ ns, true };
}

void mst_team_read_max_running_jobs(struct mst_team_input in)
{
    int64_t n = 0;
    if (!is_given(in))
        return;
    struct mst_value number = *in.value;
    number.type = is_scalar(in.value) ? MST_NUMBER : MST_NULL; /* An annotation is a string. */
    if (mst_team_expect(in, mst_value_int(&number, &n) && n >= 0 && n <= INT32_MAX,
                        "an integer from 0 to 2147483647 (omit it for no cap)"))
        in.draft->max_running_jobs = (struct mst_opt_int){ n, true };
}

void mst_team_read_allocation(struct mst_team_input hours, struct mst_team_input when_spent)
{
    double n;
    if (is_given(hours) &&
        mst_team_expect(hours, mst_plain_number(hours.value, 1e10, &n),
                        "a number of GPU hours from 0 to 10000000000, such as 50000"))
        hours.draft->allocation_s = (struct mst_opt_int){ (int64_t)(n * 3600 + 0.5), true };
    if (!is_given(when_spent))
        return;
    const struct mst_str text = mst_value_text(when_spent.value, "");
    hours.draft->closes_when_spent = mst_str_is(text, "Close");
    if (mst_team_expect(when_spent, hours.draft->closes_when_spent || mst_str_is(text, "GoLast"),
                        "GoLast or Close") &&
        !is_given(hours))
        mst_team_fault(hours.drafts, hours.draft, when_spent.value,
                       "%s: needs an allocation in the same queue, and is not inherited",
                       when_spent.field);
}

bool mst_team_read_quantity(struct mst_team_input in, struct mst_quantity *out)
{
    return in.value && mst_team_expect(in, parse(in.value, out), "a quantity such as 8 or 64Gi");
}

static void read_amount(struct mst_team_input in, struct mst_str resource, mst_team_field field)
{
    struct mst_quantity q = { 0 };
    const mst_resource_class class = mst_resource_classify(mst_amount_resource(resource));
    const mst_nano unit = class == MST_RESOURCE_CPU ? 1000000 : 1000000000;
    const bool counted = class != MST_RESOURCE_CPU && class != MST_RESOURCE_MEMORY &&
                         class != MST_RESOURCE_EPHEMERAL;
    if (!mst_team_read_quantity(in, &q) || !mst_team_expect(in, q.nano >= 0, "0 or more") ||
        !mst_team_expect(in, !in.drafts->diags || !counted || q.nano % unit == 0, "a whole number"))
        return;
    const int64_t amount = (int64_t)MST_MIN(q.nano / unit, (mst_nano)MST_TEAM_AMOUNT_MAX);
    mst_vec_push(&in.draft->entries, (struct mst_team_entry){ mst_sym_of(in.drafts->syms, resource),
                                                              field, amount, in.value, false });
}

void mst_team_read_amounts(struct mst_team_input in, mst_team_field field)
{
    if (!is_given(in) || !mst_team_expect(in, in.value->type == MST_OBJECT,
                                          "amounts by resource, such as {nvidia.com/gpu: 8}"))
        return;
    MST_EACH_MEMBER (key, in.value) {
        const struct mst_str resource = mst_value_str(key);
        const char *path = mst_arena_printf(&in.drafts->arena, "%s[%s]", in.field,
                                            mst_team_quote(in.drafts, resource))
                               .p;
        const struct mst_str pool = mst_amount_pool(resource);
        const char *meant = in.drafts->diags && !in.drafts->keeps_near_misses
                                ? mst_resource_meant(mst_amount_resource(resource))
                                : NULL;
        if (meant)
            mst_team_fault(in.drafts, in.draft, key, "%s: unknown resource; did you mean \"%s\"?",
                           path, meant);
        else if (in.drafts->diags && pool.n && !mst_name_ok(MST_NAME_LABEL_VALUE, pool))
            mst_team_fault(in.drafts, in.draft, key,
                           "%s: expected a value of the nodes' poolLabel after \"@\"", path);
        else if (mst_team_resource_ok(in.drafts->diags ? mst_amount_resource(resource) : resource))
            read_amount((struct mst_team_input){ in.drafts, in.draft, path, key + 1 }, resource,
                        field);
        else if (in.drafts->diags)
            mst_team_fault(in.drafts, in.draft, key, "%s: unknown resource; " MST_TEAM_RESOURCES,
                           path);
        else
            mst_team_ignore(in.drafts, in.draft, mst_str_of(path));
    }
}

void mst_team_add_namespace(struct mst_team_input in, struct mst_str name)
{
    mst_sym_list *list = &in.draft->namespaces;
    if (mst_str_is(name, "*"))
        in.draft->any_namespace = true;
    else if (mst_name_ok(MST_NAME_LABEL, name))
        list->v[list->n++] = mst_sym_of(in.drafts->syms, name);
    else
        mst_team_fault(in.drafts, in.draft, in.value,
                       "%s: expected a namespace's name or \"*\", got %s", in.field,
                       mst_team_quote(in.drafts, name));
}

void mst_team_read_pools(struct mst_team_input in, bool allowed)
{
    struct mst_team_draft *d = in.draft;
    if (!is_given(in) ||
        !mst_team_expect(in, in.value->type == MST_ARRAY && in.value->n <= MST_TEAM_POOLS_MAX,
                         "a list of at most 63 pools, such as [H100, T4]"))
        return;
    d->pools_at = in.value;
    MST_EACH_ELEMENT (name, in.value) {
        if (!mst_team_expect((struct mst_team_input){ in.drafts, d, in.field, name },
                             is_scalar(name) &&
                                 mst_name_ok(MST_NAME_LABEL_VALUE, mst_value_str(name)),
                             "a value of the nodes' poolLabel"))
            continue;
        const mst_sym pool = mst_sym_of(in.drafts->syms, mst_value_str(name));
        const uint32_t at = mst_pool_position((mst_sym_list){ d->pools.v, d->pools.n }, pool);
        if (allowed && at == d->pools.n)
            mst_vec_push(&d->pools, pool);
        else if (!allowed && at < d->pools.n)
            memmove(d->pools.v + at, d->pools.v + at + 1, (--d->pools.n - at) * sizeof(pool));
    }
}
