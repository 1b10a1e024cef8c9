/*
 * check_accounts.c - the stored accounts count nothing twice, and lack only what ended between a
 * leader's last write and its death.
 *
 * The server refuses requests, loses answers, and carries out some writes late, also those of a
 * dead process. These faults have their own generator, so that seeds keep their worlds.
 */
#include "accounts_server.h"
#include "sim.h"

enum { CLAIMED_MAX = 2 }; /* No pod of the model claims more cards. */
enum { ROWS_MAX = 16 };   /* Each is rounded to a second whenever a leader reads it. */

/* One pod's time on a node. The accounts may have all of it, and must have the sure part. */
struct stay {
    int pod;
    uint32_t uid;
    int64_t gpus_min, gpus_max;
    int64_t from_ns, until_ns;           /* INT64_MAX: it goes on */
    int64_t sure_from_ns, sure_until_ns; /* INT64_MAX: no leader has seen it, or it goes on */
};

struct sim_accounts {
    struct mst_bookkeeper *keeper;
    struct accounts_server server;
    struct mst_rng rng;
    struct mst_buf late; /* a write that has not arrived yet */
    MST_VEC(struct stay) stays;
    int64_t stored_ns; /* of the last write that a leader has seen succeed */
    bool leads;
};

/* ---- the model ---- */

static void note_pod(struct sim *s, int pod, bool sure)
{
    const struct sim_pod *p = &s->world.pods[pod];
    if (!s->accounts || !p->live || p->node == SIM_NONE)
        return;
    const int64_t gpus = sim_gpus(&s->world, p->memory);
    struct stay *stay = NULL;
    MST_EACH_ITEM (each, s->accounts->stays)
        if (each->uid == p->uid && each->pod == pod)
            stay = each;
    if (!stay) {
        mst_vec_push(&s->accounts->stays, (struct stay){ pod, p->uid, gpus, gpus,
                                                         MST_MIN(p->started_s * SIM_SECOND, s->now),
                                                         INT64_MAX, INT64_MAX, INT64_MAX });
        stay = &s->accounts->stays.v[s->accounts->stays.n - 1];
    }
    stay->gpus_min = MST_MIN(stay->gpus_min, gpus);
    stay->gpus_max = MST_MAX(stay->gpus_max, gpus + (p->extras.device ? CLAIMED_MAX : 0));
    if (sure && !p->other_scheduler)
        stay->sure_from_ns = MST_MIN(stay->sure_from_ns, s->now);
}

static void sending(struct sim *s, int pod)
{
    note_pod(s, pod, s->logged.binding[pod] == s->world.pods[pod].uid);
}

static void hearing(struct sim *s, const struct mst_object *object)
{
    if (!s->accounts || object->kind != MST_KIND_POD)
        return;
    MST_EACH_ITEM (stay, s->accounts->stays) {
        const struct sim_pod *p = &s->world.pods[stay->pod];
        if (stay->until_ns == INT64_MAX && (!p->live || p->uid != stay->uid))
            stay->until_ns = stay->sure_until_ns = s->now;
        if (stay->until_ns == s->now && !s->accounts->leads)
            stay->sure_until_ns = MST_MIN(s->now, s->accounts->stored_ns);
    }
}

static double seconds_in(const struct mst_accounts *stored, int64_t from_ns, int64_t until_ns)
{
    from_ns = MST_MAX(from_ns, stored->since_ns);
    until_ns = MST_MIN(until_ns, stored->until_ns);
    return until_ns > from_ns ? (double)(until_ns - from_ns) / SIM_SECOND : 0;
}

static void compare(struct sim *s)
{
    struct sim_accounts *a = s->accounts;
    MST_AUTO(mst_accounts) stored = accounts_server_read(&a->server, s->world.syms);
    const struct mst_account_sums total = accounts_total(&stored);
    double most = 0.5 * ROWS_MAX * (1 + a->server.reads), least = -most;
    MST_EACH_ITEM (stay, a->stays) {
        most += (double)stay->gpus_max * seconds_in(&stored, stay->from_ns, stay->until_ns);
        least +=
            (double)stay->gpus_min * seconds_in(&stored, stay->sure_from_ns, stay->sure_until_ns);
    }
    if (total.gpu_seconds < least || total.gpu_seconds > most)
        sim_fail(s, "the accounts have %.0f GPU seconds, and the model %.0f to %.0f",
                 total.gpu_seconds, least, most);
    if (total.jobs - total.carried > a->stays.n || total.evictions > a->stays.n)
        sim_fail(s, "the accounts have %lld jobs and %lld evictions of %u pods",
                 (long long)total.jobs, (long long)total.evictions, a->stays.n);
    a->stored_ns = stored.until_ns;
    s->counts[SIM_COUNT_ACCOUNTS] += least > 0;
}

/* ---- requests ---- */

static bool strikes(struct sim_accounts *a)
{
    return mst_rng_below(&a->rng, 100) < 10;
}

static struct mst_accounts_answer answer_to(struct sim *s, struct mst_accounts_request request)
{
    struct sim_accounts *a = s->accounts;
    const struct mst_accounts_answer none = { .problem = MST_STR("timeout") };
    if (a->late.n && mst_rng_below(&a->rng, 2)) {
        s->counts[SIM_COUNT_ACCOUNTS_LATE] +=
            accounts_server_patch(&a->server, mst_buf_span(&a->late)) == 200;
        a->late.n = 0;
    }
    if (strikes(a))
        return (struct mst_accounts_answer){ 403, .problem = MST_STR("forbidden") };
    if (request.verb == MST_ACCOUNTS_PATCH && strikes(a)) {
        mst_buf_set(&a->late, request.body);
        return none;
    }
    const struct mst_accounts_answer answer = accounts_server_answer(&a->server, request);
    return strikes(a) ? none : answer;
}

static void serve(struct sim *s)
{
    struct sim_accounts *a = s->accounts;
    while (mst_bookkeeper_due(a->keeper) <= s->now && !s->failed) {
        const struct mst_accounts_request request = mst_bookkeeper_request(a->keeper, s->now);
        const struct mst_accounts_answer answer = answer_to(s, request);
        struct mst_err err;
        if (mst_bookkeeper_answer(a->keeper, s->now, &answer, &err) && answer.status == 200)
            sim_fail(s, "a leader cannot go on with the accounts: %s", err.text);
        if (request.verb == MST_ACCOUNTS_PATCH && answer.status == 200)
            compare(s);
        if (request.verb == MST_ACCOUNTS_PUBLISH && a->server.publications)
            s->world.queues.spending.stored =
                mst_arena_str(&s->world.arena, mst_buf_span(&a->server.spending));
    }
}

static void step(struct sim *s)
{
    if (!s->accounts)
        return;
    for (int pod = 0; pod < (s->accounts->leads ? 0 : SIM_PODS); pod++)
        note_pod(s, pod, !s->world.pods[pod].dirty);
    s->accounts->leads = true;
    serve(s);
}

/* ---- processes ---- */

void sim_accounts_begin(struct sim *s)
{
    struct mst_bookkeeper *keeper = mst_bookkeeper_new(s->engine);
    if (!keeper)
        return;
    if (!s->accounts) {
        s->accounts = mst_calloc(1, sizeof(*s->accounts));
        mst_rng_init(&s->accounts->rng, s->o.seed);
    }
    s->accounts->keeper = keeper;
    s->accounts->leads = false;
}

void sim_accounts_end(struct sim *s)
{
    struct sim_accounts *a = s->accounts;
    if (!a)
        return;
    if (mst_rng_below(&a->rng, 2)) {
        mst_bookkeeper_stop(a->keeper, s->now);
        serve(s);
    }
    MST_EACH_ITEM (stay, a->stays)
        if (stay->until_ns != INT64_MAX)
            stay->sure_until_ns = MST_MIN(stay->sure_until_ns, a->stored_ns);
    mst_bookkeeper_free(a->keeper);
    a->keeper = NULL;
}

void sim_accounts_free(struct sim_accounts *a)
{
    if (!a)
        return;
    mst_bookkeeper_free(a->keeper);
    accounts_server_done(&a->server);
    mst_buf_done(&a->late);
    mst_vec_done(&a->stays);
    mst_free(a);
}

const struct sim_check sim_check_accounts = { .step = step,
                                              .sending = sending,
                                              .hearing = hearing };
