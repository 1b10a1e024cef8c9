/*
 * check_accounts.c - the stored accounts count nothing twice, and lack only what ended between a
 * leader's last write and its death. That holds for each GPU model too, and a pod on a dead node
 * stops counting. The capacity lies between the least and the most that the nodes have offered.
 *
 * The server refuses requests, loses answers, and carries out some writes late, also those of a
 * dead process. These faults have their own generator, so that seeds keep their worlds.
 */
#include "accounts_server.h"
#include "config/queue_args.h"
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
    int node;
    int64_t stop_ns; /* for the present leader; see sim_note_stop */
    uint32_t models; /* a bit for each model that its node has had */
};

enum { UNKNOWN_MODEL = 31, ANY_MODEL = -1 };

struct offer {
    int64_t least, most;
};

struct sim_accounts {
    struct mst_bookkeeper *keeper;
    struct accounts_server server;
    struct mst_rng rng;
    struct mst_buf late; /* a write that has not arrived yet */
    MST_VEC(struct stay) stays;
    int64_t stored_ns;              /* of the last write that a leader has seen succeed */
    struct offer offers[SIM_NODES]; /* GPUs of the device plugin */
    bool leads, has_offers, has_devices;
};

/* ---- the model ---- */

/* Pools are named z0, z1 and so on, and models m0 and m1. */
static int model_of(const struct sim *s, int node)
{
    if (!s->world.nodes[node].live)
        return UNKNOWN_MODEL;
    if (mst_config_queues(&s->config).pool_label.n)
        return s->world.nodes[node].zone;
    return s->world.racks ? node % 2 : UNKNOWN_MODEL;
}

static void note_fate(struct sim *s, struct stay *stay)
{
    const struct sim_pod *p = &s->world.pods[stay->pod];
    if (!p->live || p->uid != stay->uid)
        return;
    stay->models |= 1u << model_of(s, stay->node);
    sim_note_stop(s, stay->pod, &stay->stop_ns);
}

static void note_offer(struct sim *s, int node)
{
    const struct sim_node *n = &s->world.nodes[node];
    struct offer *offer = &s->accounts->offers[node];
    const int64_t gpus = n->live ? sim_node_gpus(&s->world, n) : 0;
    offer->least = s->accounts->has_offers ? MST_MIN(offer->least, gpus) : gpus;
    offer->most = MST_MAX(offer->most, gpus);
}

static void node_changing(struct sim *s, int node)
{
    if (!s->accounts)
        return;
    note_offer(s, node);
    MST_EACH_ITEM (stay, s->accounts->stays)
        if (stay->node == node)
            note_fate(s, stay);
}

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
        mst_vec_push(&s->accounts->stays,
                     (struct stay){ pod, p->uid, gpus, gpus,
                                    MST_MIN(p->started_s * SIM_SECOND, s->now), INT64_MAX,
                                    INT64_MAX, INT64_MAX, .node = p->node });
        stay = &s->accounts->stays.v[s->accounts->stays.n - 1];
    }
    note_fate(s, stay);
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
    if (!s->accounts)
        return;
    s->accounts->has_devices |= object->kind == MST_KIND_RESOURCE_SLICE;
    if (object->kind != MST_KIND_POD)
        return;
    MST_EACH_ITEM (stay, s->accounts->stays) {
        const struct sim_pod *p = &s->world.pods[stay->pod];
        if (stay->until_ns == INT64_MAX && (!p->live || p->uid != stay->uid)) {
            stay->until_ns = s->now;
            stay->sure_until_ns = MST_MIN(stay->sure_until_ns, s->now); /* It may have stopped. */
        }
        if (stay->until_ns == s->now && !s->accounts->leads)
            stay->sure_until_ns = MST_MIN(stay->sure_until_ns, s->accounts->stored_ns);
    }
}

static double seconds_in(const struct mst_accounts *stored, int64_t from_ns, int64_t until_ns)
{
    from_ns = MST_MAX(from_ns, stored->since_ns);
    until_ns = MST_MIN(until_ns, stored->until_ns);
    return until_ns > from_ns ? (double)(until_ns - from_ns) / SIM_SECOND : 0;
}

static int64_t or_stop(int64_t until_ns, const struct stay *stay)
{
    return stay->stop_ns ? MST_MIN(until_ns, stay->stop_ns) : until_ns;
}

static void compare_use(struct sim *s, const struct mst_accounts *stored, int model, double seconds)
{
    const struct sim_accounts *a = s->accounts;
    const uint32_t mask = model == ANY_MODEL ? UINT32_MAX : 1u << model;
    double most = 0.5 * ROWS_MAX * (1 + a->server.reads), least = -most;
    MST_EACH_ITEM (stay, a->stays) {
        if (stay->models & mask)
            most += (double)stay->gpus_max *
                    seconds_in(stored, stay->from_ns, or_stop(stay->until_ns, stay));
        if (!(stay->models & ~mask))
            least += (double)stay->gpus_min *
                     seconds_in(stored, stay->sure_from_ns, or_stop(stay->sure_until_ns, stay));
    }
    if (seconds < least || seconds > most)
        sim_fail(s, "the accounts have %.0f GPU seconds of model %d, and the world %.0f to %.0f",
                 seconds, model, least, most);
    s->counts[model == ANY_MODEL ? SIM_COUNT_ACCOUNTS : SIM_COUNT_ACCOUNTS_MODELS] += least > 0;
}

static void compare_models(struct sim *s, const struct mst_accounts *stored)
{
    double seconds[UNKNOWN_MODEL] = { 0 };
    MST_EACH_ITEM (month, stored->months)
        MST_EACH_ITEM (team, (*month)->teams)
            MST_EACH_ITEM (use, (*team)->models)
                seconds[sim_index(mst_sym_str(stored->syms, use->model))] += use->gpu_seconds;
    for (int model = 0; model < UNKNOWN_MODEL; model++)
        compare_use(s, stored, model, seconds[model]);
}

/* The world's DRA devices have no upper bound here. */
static void compare_capacity(struct sim *s, const struct mst_accounts *stored)
{
    const double span_s = seconds_in(stored, 0, INT64_MAX);
    double most = 0.5 * ROWS_MAX * (1 + s->accounts->server.reads), least = -most, seconds = 0;
    int64_t detailed_s = 0;
    for (int node = 0; node < SIM_NODES; node++) {
        least += (double)s->accounts->offers[node].least * span_s;
        most += (double)s->accounts->offers[node].most * span_s;
    }
    MST_EACH_ITEM (month, stored->months) {
        detailed_s += (*month)->detailed_s;
        MST_EACH_ITEM (offer, (*month)->capacity)
            seconds += offer->gpu_seconds;
    }
    if (detailed_s != stored->until_ns / SIM_SECOND - stored->since_ns / SIM_SECOND)
        sim_fail(s, "the accounts have details of %lld of %.0f s", (long long)detailed_s, span_s);
    if (seconds < least || (seconds > most && !s->accounts->has_devices))
        sim_fail(s, "the accounts have a capacity of %.0f GPU seconds, and the world %.0f to %.0f",
                 seconds, least, most);
}

static void compare(struct sim *s)
{
    struct sim_accounts *a = s->accounts;
    MST_AUTO(mst_accounts) stored = accounts_server_read(&a->server, s->world.syms);
    const struct mst_account_sums total = accounts_total(&stored);
    compare_use(s, &stored, ANY_MODEL, total.gpu_seconds);
    compare_models(s, &stored);
    compare_capacity(s, &stored);
    MST_EACH_ITEM (stay, a->stays)
        s->counts[SIM_COUNT_ACCOUNTS_STOPS] +=
            or_stop(stay->until_ns, stay) < MST_MIN(stay->until_ns, stored.until_ns);
    if (total.jobs - total.carried > a->stays.n || total.evictions > a->stays.n)
        sim_fail(s, "the accounts have %lld jobs and %lld evictions of %u pods",
                 (long long)total.jobs, (long long)total.evictions, a->stays.n);
    a->stored_ns = stored.until_ns;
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
    for (int node = 0; node < (s->accounts->leads ? 0 : SIM_NODES); node++)
        note_offer(s, node);
    s->accounts->leads = s->accounts->has_offers = true;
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
    MST_EACH_ITEM (stay, a->stays) {
        const bool has_stopped = stay->stop_ns && stay->stop_ns <= s->now;
        if (stay->until_ns != INT64_MAX || has_stopped)
            stay->sure_until_ns = MST_MIN(or_stop(stay->sure_until_ns, stay), a->stored_ns);
        if (stay->until_ns == INT64_MAX) /* The next leader may find its node sound again. */
            stay->stop_ns = 0;
    }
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

const struct sim_check sim_check_accounts = {
    .step = step, .sending = sending, .node_changing = node_changing, .hearing = hearing
};
