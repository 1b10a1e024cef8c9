/*
 * rules.c - see rules.h.
 */
#include "rules/rules.h"

static const struct {
    const char *name, *reason;
} table[] = {
#define MST_RULE(name, test, reason) { #name, reason },
#include "rules/rules.def"
#undef MST_RULE
};
static_assert(MST_COUNT(table) <= 64, "mst_rules.off has a bit for each rule");

const char *mst_rule_name(mst_rule rule)
{
    return table[rule].name;
}

const char *mst_rule_reason(mst_rule rule)
{
    return table[rule].reason;
}

mst_rc mst_rules_parse(struct mst_str names, uint64_t *out, struct mst_err *err)
{
    uint64_t set = 0;
    for (size_t start = 0, end = 0; start < names.n; start = ++end) {
        while (end < names.n && names.p[end] != ',')
            end++;
        const struct mst_str name = { names.p + start, end - start };
        size_t rule = 0;
        while (rule < MST_COUNT(table) && !mst_str_is(name, table[rule].name))
            rule++;
        if (rule == MST_COUNT(table))
            return mst_fail(err, MST_EINVAL, "no rule has the name \"%.*s\"", MST_ARG(name));
        set |= UINT64_C(1) << rule;
    }
    *out = set;
    return MST_OK;
}
