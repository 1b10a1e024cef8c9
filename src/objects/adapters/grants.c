/*
 * grants.c - how many placeholders a gang gets: the operator's policy and limits, and the quotas.
 *
 * A gang that has not started gets all that it declares, or is held. One that has started keeps
 * those that fit. Admission does not see placeholders, so they give way to new pods of their
 * namespace.
 *
 * Invariants: the gangs' weights add up to grants.weight, and by namespace to grants.weights.
 */
#include "adapters/store_internal.h"
#include "api/names.h"
#include "api/unmodelled.h"
#include "base/time_text.h"

#define REVIEW_NS MST_NS_PER_S
enum {
    GANG_MAX = 20000,
    NAMESPACE_SHARES = 4, /* a namespace gets one of them */
    WEIGHT_BYTES = 1024,  /* each placeholder has a copy of its name and, to buy nodes, its spec */
};

/* ---- accounts ---- */

static int64_t weight_in(const struct mst_grants *grants, mst_sym ns)
{
    uint64_t weight = 0;
    (void)mst_map_get(&grants->weights, MST_KEY(ns), &weight);
    return (int64_t)weight;
}

static void add_weight(struct mst_grants *grants, struct mst_foreign_gang *gang, int64_t weight)
{
    const int64_t sum = weight_in(grants, gang->ns) + weight;
    gang->grant.weight += weight;
    grants->weight += weight;
    mst_assert(gang->grant.weight >= 0 && sum >= gang->grant.weight && grants->weight >= sum);
    if (sum)
        mst_map_set(&grants->weights, MST_KEY(gang->ns), (uint64_t)sum);
    else
        mst_map_delete(&grants->weights, MST_KEY(gang->ns));
}

static int64_t share_of(const struct mst_trust *trust)
{
    return trust->placeholders == MST_PLACEHOLDERS_ALWAYS
               ? trust->placeholders_max
               : (trust->placeholders_max + NAMESPACE_SHARES - 1) / NAMESPACE_SHARES;
}

static int64_t weight_left(const struct mst_grants *grants, const struct mst_foreign_gang *gang)
{
    const struct mst_trust *trust = gang->grant.trust;
    const int64_t left = MST_MIN(trust->placeholders_max - grants->weight,
                                 share_of(trust) - weight_in(grants, gang->ns));
    return MST_MAX(left, (int64_t)0);
}

static struct mst_str holder_of(struct mst_adapters *a, const struct mst_foreign_gang *gang,
                                uint32_t index)
{
    return mst_arena_printf(&a->scratch, "%.*s:%u", MST_ARG(gang->root), index);
}

static void release(struct mst_adapters *a, struct mst_foreign_gang *gang)
{
    struct mst_grant *grant = &gang->grant;
    while (grant->holds)
        mst_quotas_release(a->o.quotas, gang->ns, holder_of(a, gang, --grant->holds));
    if (grant->weight)
        add_weight(&a->grants, gang, -grant->weight);
    grant->count = 0;
}

/* Keeps what mst_gang_grant compares its decision with. */
static void suspend(struct mst_adapters *a, struct mst_foreign_gang *gang)
{
    gang->grant.last_count += gang->grant.count;
    gang->grant.last_weight += gang->grant.weight;
    release(a, gang);
}

/* ---- reviews ---- */

void mst_grants_changed(struct mst_adapters *a, mst_sym ns)
{
    if (mst_map_count(&a->grants.gangs))
        mst_map_set(&a->grants.changed, MST_KEY(ns), 0);
}

static bool may_change(const struct mst_adapters *a, const struct mst_foreign_gang *gang)
{
    const struct mst_grant *grant = &gang->grant;
    if (grant->lacks && grant->lacks <= weight_left(&a->grants, gang))
        return true;
    return mst_map_has(&a->grants.changed, MST_KEY(gang->ns)) &&
           (grant->awaits_quota || (grant->holds && mst_quotas_exceeded(a->o.quotas, gang->ns)));
}

static void review(struct mst_adapters *a, int64_t now_ns)
{
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&a->grants.gangs, &at, &e);) {
        struct mst_foreign_gang *gang = (void *)(uintptr_t)e->value;
        if (may_change(a, gang))
            mst_gang_touch(a, gang);
    }
    mst_map_clear(&a->grants.changed);
    a->grants.review_ns = now_ns + REVIEW_NS;
}

/*
 * A new member is charged before its placeholder ends. So all gangs release theirs first, and renew
 * before any other gang can take the quota.
 */
void mst_grants_begin(struct mst_adapters *a, int64_t now_ns)
{
    if (mst_map_count(&a->grants.changed) && now_ns >= a->grants.review_ns)
        review(a, now_ns);
    for (uint32_t i = 0, holders = 0; i < a->dirty.n && a->grants.weight; i++) {
        struct mst_foreign_gang *gang = a->dirty.v[i];
        if (!gang->grant.weight)
            continue;
        suspend(a, gang);
        memmove(&a->dirty.v[holders + 1], &a->dirty.v[holders],
                (i - holders) * sizeof(struct mst_foreign_gang *));
        a->dirty.v[holders++] = gang;
    }
    if (a->scratch.bytes)
        mst_arena_reset(&a->scratch);
}

/* ---- decisions ---- */

static int64_t declared_count(const struct mst_layout *l)
{
    int64_t count = 0;
    for (uint32_t i = 0; i < l->expected.n; i++)
        count += l->expected.v[i].count;
    return count;
}

static void lower(struct mst_layout *l, struct mst_expected_pods *expected, int64_t count)
{
    mst_assert(count >= 0);
    if (count >= expected->count)
        return;
    if (!expected->keeps_minimum)
        l->parts.v[expected->part].min -= expected->count - count;
    expected->count = (uint32_t)count;
    l->progress.unheld = true;
}

static void keep_first(struct mst_layout *l, int64_t count)
{
    for (uint32_t i = 0; i < l->expected.n; i++) {
        lower(l, &l->expected.v[i], count);
        count -= l->expected.v[i].count;
    }
}

static int64_t weight_of(const struct mst_layout *l, const struct mst_expected_pods *expected)
{
    MST_AUTO(mst_buf) json = { 0 };
    mst_jw_value(&(struct mst_json_writer){ .out = &json }, expected->pod->source);
    return 1 + (int64_t)((json.n + l->name.n) / WEIGHT_BYTES);
}

/* Sets l->refusal if the gang cannot have all of them. */
static void take(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l,
                 bool started)
{
    struct mst_grant *grant = &gang->grant;
    const bool by_quota = grant->trust->placeholders == MST_PLACEHOLDERS_WITHIN_QUOTA;
    struct mst_quota_request request = { .renewal = declared_count(l) <= grant->last_count };
    for (uint32_t i = 0; i < l->expected.n && (started || !l->refusal.n); i++) {
        struct mst_expected_pods *expected = &l->expected.v[i];
        const int64_t each = weight_of(l, expected);
        struct mst_str limit = MST_STR_NONE;
        request.count = expected->count;
        request.pod = &expected->pod->u.pod;
        request.holder = holder_of(a, gang, i);
        int64_t count = MST_MIN(weight_left(&a->grants, gang) / each, (int64_t)request.count);
        if (count < request.count) {
            grant->lacks = started ? each : grant->weight + each * request.count;
            limit = mst_arena_printf(l->arena, "maxPlaceholders (%lld, and %lld in a namespace)",
                                     (long long)grant->trust->placeholders_max,
                                     (long long)share_of(grant->trust));
            request.count = (uint32_t)count;
        }
        if (by_quota) {
            const uint32_t charged = MST_MIN(expected->charged, request.count);
            request.count -= charged;
            count = mst_quotas_hold(a->o.quotas, &request, l->arena, &limit);
            grant->holds++;
            grant->awaits_quota |= count < request.count;
            count += charged;
        }
        if (limit.n && !l->refusal.n)
            l->refusal =
                l->followers
                    ? mst_arena_printf(l->arena, "placeholders for the followers exceed %.*s",
                                       MST_ARG(limit))
                    : mst_arena_printf(l->arena, "placeholders for task group %.*s exceed %.*s",
                                       MST_ARG(expected->pod->u.meta.name), MST_ARG(limit));
        add_weight(&a->grants, gang, each * count);
        lower(l, expected, count);
    }
}

/* What rules out every placeholder, or an absent span. */
static struct mst_str obstacle_of(const struct mst_adapters *a, const struct mst_trust *trust,
                                  struct mst_layout *l)
{
    if (declared_count(l) > GANG_MAX)
        return mst_arena_printf(l->arena, "%s more than %d pods that do not exist",
                                l->followers ? "the leader is followed by"
                                             : "the task groups declare",
                                GANG_MAX);
    for (uint32_t i = 0; i < l->expected.n; i++)
        if (!mst_name_ok(MST_NAME_LABEL_VALUE, l->expected.v[i].pod->u.meta.name))
            return MST_STR("a task group with placeholders needs a name of up to 63 letters, "
                           "digits, '-', '_' and '.'");
    const struct mst_str why =
        trust->placeholders == MST_PLACEHOLDERS_WITHIN_QUOTA
            ? mst_apis_reason(&a->apis, MST_KIND_BIT(MST_KIND_RESOURCE_QUOTA), l->arena)
            : MST_STR_NONE;
    return why.n ? mst_arena_printf(l->arena, "placeholders need the namespace's quotas, but %.*s",
                                    MST_ARG(why))
                 : why;
}

/* NULL: the scheduler's configuration is unknown. */
static const struct mst_trust *trust_of(const struct mst_layout *l)
{
    const struct mst_adapter_settings *settings = l->declarer->settings;
    return !settings ? NULL : l->followers ? &settings->followers : &settings->trust;
}

static bool has_lapsed(struct mst_layout *l, int64_t holding_ns, int64_t timeout_ns)
{
    return timeout_ns && holding_ns != INT64_MAX && !mst_layout_before(l, holding_ns + timeout_ns);
}

static void decide(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l,
                   const struct mst_trust *trust, bool started)
{
    const int64_t timeout_ns = trust->placeholder_timeout_ns;
    const bool lapsed = has_lapsed(l, l->holding_ns, timeout_ns);
    if (lapsed) {
        MST_AUTO(mst_buf) text = { 0 };
        mst_duration_print_short(timeout_ns, &text);
        l->refusal =
            mst_arena_printf(l->arena, "placeholders end after maxPlaceholderTimeout (%.*s)",
                             MST_ARG(mst_buf_span(&text)));
    } else {
        l->refusal = obstacle_of(a, trust, l);
    }
    if (l->refusal.n) {
        keep_first(l, 0);
    } else {
        for (uint32_t i = 0; i < l->expected.n && l->of_jobs; i++)
            if (has_lapsed(l, l->expected.v[i].holding_ns, timeout_ns))
                lower(l, &l->expected.v[i], 0);
        gang->grant.trust = trust;
        take(a, gang, l, started);
    }
    if (l->refusal.n && !started && (!lapsed || l->strict)) {
        release(a, gang);
        MST_HOLD(l, "%.*s", MST_ARG(l->refusal));
    } else if (l->refusal.n) {
        mst_layout_note(l, l->refusal);
    }
}

/* False if the condition tells of no placeholders. Its message begins with their number. */
static bool follow(const struct mst_foreign_gang *gang, struct mst_layout *l, bool started)
{
    const struct mst_condition *c = mst_carrier_get(gang, MST_CARRIED_PLACEHOLDERS);
    if (!c || !c->message.n || !mst_word_in(c->reason, "Holding Waiting Refused"))
        return false;
    struct mst_str rest = c->message;
    int64_t count = 0;
    if (mst_str_is(c->reason, "Refused"))
        l->refusal = mst_arena_str(l->arena, c->message);
    else if (!mst_str_int64(mst_next_item(&rest, ' '), &count) || count < 0 || count > GANG_MAX)
        return false;
    if (l->refusal.n && !started)
        MST_HOLD(l, "%.*s", MST_ARG(l->refusal));
    keep_first(l, count);
    return true;
}

static void answer(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l)
{
    const struct mst_trust *trust = trust_of(l);
    const bool enabled = trust && trust->placeholders != MST_PLACEHOLDERS_NEVER;
    bool started = false, present = false;
    for (uint32_t i = 0; i < l->member_count; i++) {
        started |= l->members[i]->bound;
        present |= !l->members[i]->succeeded && mst_gang_member_counts(l->members[i]);
    }
    const bool observes = a->o.for_display || (a->grants.observing && !enabled);
    const bool ours = present && mst_gang_member_is_ours(l->declarer);
    if (observes && follow(gang, l, started))
        return;
    if (ours && enabled && !observes) {
        decide(a, gang, l, trust, started);
        return;
    }
    if (ours && !enabled)
        MST_DISTRUST(l, "ignored: task groups without pods (placeholders: Never)");
    keep_first(l, 0);
}

void mst_gang_grant(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l)
{
    struct mst_grant *grant = &gang->grant;
    if (!l->expected.n && !grant->trust && !grant->count && !grant->refusal.n)
        return;
    suspend(a, gang);
    grant->trust = NULL;
    grant->lacks = 0;
    grant->awaits_quota = false;
    if (l->expected.n && !l->hold.p)
        answer(a, gang, l);
    grant->count = l->hold.p ? 0 : (uint32_t)declared_count(l);
    if (!grant->count)
        l->expected.n = 0;
    grant->refusal.n = 0;
    mst_buf_str(&grant->refusal, l->refusal);
    if (grant->trust)
        mst_map_set(&a->grants.gangs, gang->key, (uintptr_t)gang);
    else
        mst_map_delete(&a->grants.gangs, gang->key);
    if (grant->weight < grant->last_weight)
        mst_grants_changed(a, gang->ns);
    grant->last_count = 0;
    grant->last_weight = 0;
}

/* ---- views ---- */

void mst_adapters_observe(struct mst_adapters *a)
{
    a->grants.observing = true;
    mst_gangs_touch_all(a);
}

void mst_adapters_resend(struct mst_adapters *a, mst_sym ns, struct mst_str root)
{
    struct mst_foreign_gang *gang = mst_gang_named(a, ns, root);
    if (gang)
        mst_gang_touch(a, gang);
}

const struct mst_condition *mst_adapters_pod_grant(const struct mst_adapters *a, uint32_t id)
{
    return mst_adapters_has_pod(a, id) ? a->pods.v[id]->carried[MST_CARRIED_PLACEHOLDERS] : NULL;
}

bool mst_adapters_grant(struct mst_adapters *a, mst_sym ns, struct mst_str root,
                        struct mst_grant_view *out)
{
    const struct mst_foreign_gang *gang = mst_gang_named(a, ns, root);
    if (gang)
        *out = (struct mst_grant_view){ gang->grant.count, mst_buf_span(&gang->grant.refusal),
                                        gang->carried[MST_CARRIED_PLACEHOLDERS].condition };
    return gang != NULL;
}
