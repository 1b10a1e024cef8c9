/*
 * rules.h - the names of scheduling rules, by which the log reports them and `simulate` omits them.
 *
 * Invariants: only `off` can change a decision, and no driver but `simulate` sets it.
 * Not here:   the line in the log (engine/rule_log.c).
 * Source:     docs/testing.md, "Named rules".
 */
#ifndef MST_RULES_H
#define MST_RULES_H

#include "base/err.h"

typedef enum {
#define MST_RULE(name, test, reason) MST_RULE_##name,
#include "rules/rules.def"
#undef MST_RULE
} mst_rule;

/* One engine's rules. Where a pointer to them is NULL, all are on and none is reported. */
struct mst_rules {
    uint64_t off;   /* a bit for each mst_rule */
    uint32_t muted; /* So many previews and checks are open, which decide nothing. */
    /* `pod` is the row of any pod of the job that the rule concerns. */
    void (*report)(struct mst_rules *rules, mst_rule rule, uint32_t pod);
};

const char *mst_rule_name(mst_rule rule);
const char *mst_rule_reason(mst_rule rule);
/* Reads names with commas between them into a set of bits. Errors: an unknown name. */
mst_rc mst_rules_parse(struct mst_str names, uint64_t *out, struct mst_err *err) MST_WARN_UNUSED;

/* For a rule that must be known before it has an effect. Call mst_rules_report at that effect. */
static inline bool mst_rule_is_on(const struct mst_rules *rules, mst_rule rule)
{
    return !rules || !(rules->off >> rule & 1);
}

static inline void mst_rules_report(struct mst_rules *rules, mst_rule rule, uint32_t pod)
{
    if (rules && !rules->muted && mst_rule_is_on(rules, rule))
        rules->report(rules, rule, pod);
}

/* Returns whether the rule is on, and then reports it. Call this once all other conditions hold. */
static inline bool mst_rule_acts(struct mst_rules *rules, mst_rule rule, uint32_t pod)
{
    if (!mst_rule_is_on(rules, rule))
        return false;
    mst_rules_report(rules, rule, pod);
    return true;
}

/* For a slow assertion that may ask for a rule, which would not act there in a release build. */
#ifdef MST_SLOW_ASSERTS
#define mst_assert_slow_muted(rules, condition)                                                    \
    do {                                                                                           \
        struct mst_rules *const rules_ = (rules);                                                  \
        if (rules_)                                                                                \
            rules_->muted++;                                                                       \
        mst_assert(condition);                                                                     \
        if (rules_)                                                                                \
            rules_->muted--;                                                                       \
    } while (0)
#else
#define mst_assert_slow_muted(rules, condition) mst_assert_slow(condition)
#endif

#endif
