/*
 * losses.c - see losses.h.
 */
#include "health/losses.h"

#include "cluster/members.h"
#include "cluster/tree.h"
#include "effects/stored_text.h"
#include "health/health.h"

/* No resource has either key as its name. Without SECONDS_KEY, the run time has no limit. */
#define CLAIMS_KEY "claims"
#define SECONDS_KEY "seconds"
enum { STORED_AMOUNTS_MAX = 32 };

void mst_losses_done(struct mst_losses *losses)
{
    mst_vec_done(&losses->amounts);
    *losses = (struct mst_losses){ 0 };
}

static __int128 *amount_of(struct mst_losses *losses, mst_sym resource)
{
    uint32_t i = 0;
    while (i < losses->amounts.n && losses->amounts.v[i].resource != resource)
        i++;
    if (i == losses->amounts.n)
        mst_vec_push(&losses->amounts, (struct mst_lost_amount){ resource, 0 });
    return &losses->amounts.v[i].amount;
}

/* Adds `count` times the pod's amounts, or with `most` keeps the larger ones. */
static void merge(struct mst_losses *to, const struct mst_engine *engine, uint32_t pod,
                  int64_t count, bool most)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    const struct mst_usage *usage = mst_cluster_usage(c, p->usage);
    for (uint32_t i = 0; i <= usage->amounts.n; i++) {
        const bool claims = i == usage->amounts.n;
        __int128 *sum = amount_of(to, claims ? MST_SYM_NONE : usage->amounts.v[i].name);
        const __int128 own = (__int128)count * (claims ? mst_devices_pod_has_claims(c->devices, pod)
                                                       : usage->amounts.v[i].amount);
        *sum = most ? MST_MAX(*sum, own) : *sum + own;
    }
    const int64_t limit_ns =
        mst_runtime_limit(c, pod,
                          p->known_profile &&
                              engine->frameworks[p->profile].reservation.trusts_runtimes);
    to->runtime_ns = MST_MAX(to->runtime_ns, limit_ns ? limit_ns : INT64_MAX);
}

void mst_losses_add(struct mst_losses *losses, const struct mst_engine *engine, uint32_t pod)
{
    merge(losses, engine, pod, 1, false);
}

void mst_losses_assume(struct mst_losses *losses, const struct mst_engine *engine, uint32_t root)
{
    const struct mst_cluster *c = &engine->cluster;
    int64_t missing = 0;
    for (uint32_t g = root; g != MST_ROW_NONE; g = mst_tree_next(c, root, g))
        if (!c->groups.v[g].composite)
            missing +=
                MST_MAX(c->groups.v[g].min_count - c->groups.v[g].scheduled_count, (int64_t)0);
    for (uint32_t pod = mst_tree_first_pod(c, root); missing && pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, root, pod))
        if (c->pods.v[pod].assigned)
            merge(losses, engine, pod, missing, true);
}

/*
 * Adds the group's members that leave or whose binding has failed to `left`, subtracts its needs,
 * and returns their run time.
 */
static int64_t balance(struct mst_losses *left, const struct mst_engine *engine,
                       const struct mst_group_row *g)
{
    const struct mst_cluster *c = &engine->cluster;
    const int64_t missing = g->min_count - g->scheduled_count;
    MST_AUTO(mst_losses) all = { 0 };
    MST_AUTO(mst_losses) largest = { 0 };
    for (uint32_t pod = g->first_pod; pod != MST_ROW_NONE; pod = c->pods.v[pod].group_next) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        const bool unbound = !p->assigned && !p->assumed &&
                             mst_casualties_was_placed(&engine->health->casualties, pod);
        if (unbound || (p->assigned && !mst_member_counts(c, p)))
            merge(left, engine, pod, 1, false);
        if (p->assigned || p->assumed || p->deleting || missing <= 0)
            continue;
        merge(&all, engine, pod, 1, false);
        merge(&largest, engine, pod, missing, true);
    }
    for (uint32_t i = 0; i < all.amounts.n; i++)
        *amount_of(left, all.amounts.v[i].resource) -=
            MST_MIN(all.amounts.v[i].amount, largest.amounts.v[i].amount);
    return all.runtime_ns;
}

bool mst_losses_cover(const struct mst_losses *gone, const struct mst_engine *engine, uint32_t root)
{
    const struct mst_cluster *c = &engine->cluster;
    MST_AUTO(mst_losses) left = { .runtime_ns = gone->runtime_ns };
    int64_t runtime_ns = 0;
    for (uint32_t i = 0; i < gone->amounts.n; i++)
        mst_vec_push(&left.amounts, gone->amounts.v[i]);
    for (uint32_t g = root; g != MST_ROW_NONE; g = mst_tree_next(c, root, g)) {
        const int64_t own_ns =
            c->groups.v[g].composite ? 0 : balance(&left, engine, &c->groups.v[g]);
        runtime_ns = MST_MAX(runtime_ns, own_ns);
    }
    for (uint32_t i = 0; i < left.amounts.n; i++)
        if (left.amounts.v[i].amount < 0)
            return false;
    return runtime_ns <= left.runtime_ns;
}

/* ---- for a new leader ---- */

bool mst_losses_exceed_assumed(const struct mst_losses *losses, const struct mst_engine *engine,
                               uint32_t root)
{
    MST_AUTO(mst_losses) assumed = { 0 };
    mst_losses_assume(&assumed, engine, root);
    MST_EACH_ITEM (lost, losses->amounts)
        if (lost->amount > *amount_of(&assumed, lost->resource))
            return true;
    return losses->runtime_ns > assumed.runtime_ns;
}

struct mst_str mst_losses_text(const struct mst_losses *losses, struct mst_engine *engine)
{
    MST_AUTO(mst_buf) text = { 0 };
    for (uint32_t i = 0; i < losses->amounts.n && i < STORED_AMOUNTS_MAX; i++) {
        const struct mst_lost_amount *lost = &losses->amounts.v[i];
        const struct mst_str name = lost->resource == MST_SYM_NONE
                                        ? MST_STR(CLAIMS_KEY)
                                        : mst_sym_str(engine->syms, lost->resource);
        if (lost->amount > 0)
            mst_buf_printf(&text, "%s%.*s=%lld", text.n ? " " : "", MST_ARG(name),
                           (long long)MST_MIN(lost->amount, (__int128)INT64_MAX));
    }
    if (!text.n)
        return MST_STR("");
    const int64_t seconds = (losses->runtime_ns - 1) / MST_NS_PER_S + 1;
    if (losses->runtime_ns != INT64_MAX)
        mst_buf_printf(&text, " " SECONDS_KEY "=%lld", (long long)seconds);
    return mst_arena_printf(&engine->arena, MST_SAYS_LOST "%.*s]", MST_ARG(mst_buf_span(&text)));
}

void mst_losses_read(struct mst_losses *losses, struct mst_engine *engine, struct mst_str message)
{
    struct mst_str after = mst_message_after(message, MST_SAYS_LOST);
    struct mst_str rest = mst_message_take(&after, "]");
    mst_losses_done(losses);
    losses->runtime_ns = rest.n ? INT64_MAX : 0;
    for (uint32_t i = 0; rest.n && i <= STORED_AMOUNTS_MAX; i++) {
        struct mst_str number = mst_message_take(&rest, " ");
        const struct mst_str key = mst_message_take(&number, "=");
        int64_t amount;
        if (!key.n || !number.n || !mst_str_int64(number, &amount) || amount < 0)
            continue;
        if (mst_str_is(key, SECONDS_KEY))
            losses->runtime_ns = mst_clamped_ns(amount, INT64_MAX);
        else if (mst_str_is(key, CLAIMS_KEY))
            *amount_of(losses, MST_SYM_NONE) = amount;
        else
            *amount_of(losses, mst_sym_of(engine->syms, key)) = amount;
    }
}
