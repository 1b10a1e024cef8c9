/*
 * network.c - see network.h.
 */
#include "network.h"

#include "check.h"
#include "instances.h"
#include "loop.h"
#include "refusals.h"
#include "server.h"

typedef enum { DELAY, LOST_REQUEST, LOST_ANSWER, CONFLICT, BUSY, ERROR, FAULTS } fault;

static struct {
    int64_t percent[FAULTS];
    int64_t latency_ns;
    int64_t outage_ns[INSTANCES]; /* until then */
    MST_VEC(struct exchange *) watches;
} network;

bool exchange_is_for_lease(const struct exchange *x)
{
    return mst_str_has_prefix(mst_str_of(x->path), "/apis/coordination.k8s.io/");
}

bool exchange_writes(const struct exchange *x)
{
    return strcmp(x->method, "GET") != 0;
}

void network_init(void)
{
    for (fault f = 0; f < FAULTS; f++)
        network.percent[f] = sim_chance(50) ? 0 : sim_between(1, sim_chance(20) ? 25 : 6);
    network.latency_ns = sim_between(1, 20) * MS;
    memset(network.outage_ns, 0, sizeof(network.outage_ns));
}

void network_done(void)
{
    mst_vec_done(&network.watches);
}

static bool strikes(fault f, sim_count count, const struct exchange *x)
{
    if (!sim.faulty || !sim_chance(network.percent[f]))
        return false;
    sim.counts[count]++;
    if (x && exchange_is_for_lease(x))
        check_election_disturbed(x->instance, sim.now_ns + RENEW_DEADLINE_NS);
    return true;
}

static int64_t transit_ns(const struct exchange *x)
{
    return sim_between(MS / 2, strikes(DELAY, COUNT_DELAY, x) ? TRANSIT_MAX_NS - SECOND / 2
                                                              : network.latency_ns);
}

int64_t network_connect_ns(void)
{
    if (!strikes(DELAY, COUNT_DELAY, NULL))
        return 0;
    check_election_disturbed(loop_instance(), sim.now_ns + RENEW_DEADLINE_NS);
    return sim_between(MS, 2 * SECOND);
}

/* ---- to the client ---- */

static void deliver(struct exchange *x, struct piece piece)
{
    if (x->closed)
        return;
    struct piece *new = MST_NEW(&sim.arena, struct piece);
    *new = piece;
    new->at_ns = MST_MAX(piece.at_ns, x->lag_ns);
    x->lag_ns = new->at_ns;
    x->closed = piece.last;
    *(x->first ? &x->last->next : &x->first) = new;
    x->last = new;
    if (x->wake)
        x->wake(x->ctx);
}

static void break_off(struct exchange *x, CURLcode code)
{
    deliver(x, (struct piece){ .at_ns = sim.now_ns + MS, .last = true, .code = code });
}

/* The connection breaks, or the client is left to time out. */
static void lose(struct exchange *x)
{
    check_tracking_loss(x);
    if (sim_chance(70) || strstr(x->path, "?"))
        break_off(x, CURLE_RECV_ERROR);
    x->closed = true;
}

void network_respond(struct exchange *x, int status, struct mst_str body)
{
    if (exchange_writes(x) || status != 200)
        sim_trace("%u: %s %s: %d%s", x->instance, x->method, x->path, status,
                  x->answer_lost || x->answer_fault ? ", lost" : "");
    check_tracking_response(x, status);
    if (x->answer_lost) {
        lose(x);
        return;
    }
    x->status = x->answer_fault ? x->answer_fault : status;
    deliver(x, (struct piece){ .at_ns = sim.now_ns + transit_ns(x),
                               .bytes = x->answer_fault ? MST_STR("internal error") : body,
                               .last = true });
}

void network_stream(struct exchange *x, struct mst_str bytes)
{
    const int64_t at_ns = sim.now_ns + sim_between(MS / 2, network.latency_ns);
    const size_t split = sim_chance(10) ? (size_t)sim_between(0, (int64_t)bytes.n) : 0;
    if (!x->status)
        mst_vec_push(&network.watches, x);
    x->status = 200;
    if (split)
        deliver(x, (struct piece){ .at_ns = at_ns, .bytes = { bytes.p, split } });
    deliver(x, (struct piece){ .at_ns = at_ns, .bytes = { bytes.p + split, bytes.n - split } });
}

void network_end_stream(struct exchange *x)
{
    deliver(x, (struct piece){ .at_ns = sim.now_ns + network.latency_ns, .last = true });
}

/* What is still on its way is lost, from the middle of an event on. */
static void cut(struct exchange *x)
{
    struct piece *piece = x->first;
    while (piece && piece->next && piece->at_ns <= sim.now_ns)
        piece = piece->next;
    if (piece && piece->at_ns > sim.now_ns) {
        *piece =
            (struct piece){ .at_ns = sim.now_ns, .bytes = { piece->bytes.p, piece->bytes.n / 2 } };
        x->last = piece;
    }
    x->lag_ns = 0;
    break_off(x, CURLE_RECV_ERROR);
}

static void forget_closed_watches(void)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < network.watches.n; i++)
        if (!network.watches.v[i]->closed)
            network.watches.v[n++] = network.watches.v[i];
    network.watches.n = n;
}

static bool is_busy_watch(const struct exchange *x)
{
    return strstr(x->path, "/pods?") || strstr(x->path, "/podgroups?") ||
           strstr(x->path, "/resourceclaims?");
}

void network_disturb_watch(bool cut_it)
{
    forget_closed_watches();
    for (uint32_t tries = 0; network.watches.n && tries < 20; tries++) {
        struct exchange *x = network.watches.v[sim_between(0, network.watches.n - 1)];
        if (!is_busy_watch(x) && !sim_chance(5))
            continue;
        sim_trace("%u: watch %s: %s", x->instance, cut_it ? "cut" : "lags", x->path);
        sim.counts[cut_it ? COUNT_CUT : COUNT_LAG]++;
        const int64_t lag_ns = sim.now_ns + sim_between(100 * MS, 25 * SECOND);
        if (cut_it)
            cut(x);
        else
            x->lag_ns = MST_MAX(x->lag_ns, lag_ns);
        return;
    }
}

void network_outage(uint32_t instance, int64_t ns)
{
    sim_trace("%u: outage for %lld ms", instance, (long long)(ns / MS));
    sim.counts[COUNT_OUTAGE]++;
    network.outage_ns[instance] = MST_MAX(network.outage_ns[instance], sim.now_ns + ns);
    check_election_disturbed(instance, sim.now_ns + ns);
    forget_closed_watches();
    for (uint32_t i = 0; i < network.watches.n; i++)
        if (network.watches.v[i]->instance == instance)
            cut(network.watches.v[i]);
}

/* ---- to the server ---- */

static void arrive(void *ctx)
{
    struct exchange *x = ctx;
    const bool watch = strstr(x->path, "watch=") != NULL;
    check_arrival(x);
    if (refusals_strike(x))
        return;
    if (strikes(BUSY, COUNT_429, x)) {
        server_refuse(x, 429, "TooManyRequests", "too many requests");
    } else if (exchange_writes(x) && strikes(CONFLICT, COUNT_409, x)) {
        server_refuse(x, 409, "Conflict", "the object has been modified");
    } else {
        x->answer_fault = strikes(ERROR, COUNT_500, x) ? 500 : 0;
        x->answer_lost = !watch && strikes(LOST_ANSWER, COUNT_LOST_ANSWER, x);
        if (x->answer_fault && (watch || sim_chance(50))) {
            server_refuse(x, 500, "InternalError", "internal error");
            return;
        }
        server_handle(x);
    }
}

struct exchange *network_send(const char *method, const char *path, struct mst_str body)
{
    struct exchange *x = MST_NEW(&sim.arena, struct exchange);
    *x = (struct exchange){ .instance = loop_instance(),
                            .life = instance_life(loop_instance()),
                            .method = method,
                            .path = mst_arena_str(&sim.arena, mst_str_of(path)).p,
                            .body = mst_arena_str(&sim.arena, body) };
    const bool json = body.n && (body.p[0] == '{' || body.p[0] == '[');
    sim_trace("%u: sends %s %s %s", x->instance, method, path, json ? x->body.p : "");
    check_departure(x);
    check_names(x);
    check_tracking_departure(x);
    if (sim.now_ns < network.outage_ns[x->instance]) {
        break_off(x, CURLE_COULDNT_CONNECT);
    } else if (!strikes(LOST_REQUEST, COUNT_LOST_REQUEST, x)) {
        loop_after(transit_ns(x), arrive, x);
    } else {
        lose(x);
        if (sim_chance(30)) /* only the connection was lost: a retry may overtake the request */
            loop_after(sim_between(MS, TRANSIT_MAX_NS - SECOND / 2), arrive, x);
    }
    return x;
}
