/*
 * check_lease.c - fencing and takeover.
 *
 * Fencing: when a write leaves a process, the server's Lease names that process and was renewed
 * within the renew deadline. Nobody else acquires the Lease within a lease duration of a renewal.
 * A write in flight therefore has the difference, 5 s, to arrive while its sender still holds the
 * Lease. Only a release cuts that short, for Events and for writes that the sender has given up.
 *
 * Takeover: a candidate reads the Lease at least every 2.2 retry periods. Without faults it needs
 * one read to see the last renewal, the lease duration, and one more read; for a released Lease,
 * one read.
 */
#include "check.h"
#include "instances.h"
#include "loop.h"

#define READ_PERIOD_NS (RETRY_NS * 22 / 10 + 250 * MS) /* with the time on the wire */

static_assert(TRANSIT_MAX_NS < LEASE_NS - RENEW_DEADLINE_NS, "writes arrive within the margin");

struct candidate {
    uint32_t life;     /* that has joined the election; 0: none */
    uint32_t released; /* the life that has released the Lease */
    int64_t joined_ns;
    int64_t disturbed_ns; /* until then */
    int64_t paused_ns;    /* until then */
};

static struct election {
    uint32_t holder, life; /* NOBODY: the Lease is released, or does not exist yet */
    int64_t acquired_ns, written_ns;
    bool exists;
    struct candidate candidates[INSTANCES];
} election;

static bool holds_lease(const struct exchange *x)
{
    return election.holder == x->instance && election.life == x->life;
}

static bool is_fenced(const struct exchange *x)
{
    return exchange_writes(x) && !exchange_is_for_lease(x);
}

void check_departure(const struct exchange *x)
{
    struct candidate *c = &election.candidates[x->instance];
    if (exchange_is_for_lease(x) && c->life != x->life) {
        c->life = x->life;
        c->joined_ns = sim.now_ns;
    }
    if (!is_fenced(x))
        return;
    if (!instance_may_evict(x->instance) && strcmp(x->method, "DELETE") == 0)
        sim_fail("instance %u sends DELETE %s, although it may evict nothing", x->instance,
                 x->path);
    if (!holds_lease(x))
        sim_fail("fencing: instance %u sends %s %s without holding the Lease", x->instance,
                 x->method, x->path);
    else if (sim.now_ns - election.written_ns > RENEW_DEADLINE_NS)
        sim_fail("fencing: instance %u sends %s %s %.1f s after its last renewal", x->instance,
                 x->method, x->path, (double)(sim.now_ns - election.written_ns) / SECOND);
}

void check_arrival(const struct exchange *x)
{
    if (is_fenced(x) && !holds_lease(x) && election.candidates[x->instance].released != x->life)
        sim_fail("fencing: %s %s of instance %u arrives after a takeover", x->method, x->path,
                 x->instance);
}

void check_lease_write(const struct exchange *x, struct mst_str holder)
{
    const bool acquires = holder.n && !holds_lease(x);
    if (!holder.n && !holds_lease(x))
        sim_fail("instance %u releases a Lease that it does not hold", x->instance);
    if (acquires && election.holder != NOBODY && sim.now_ns - election.written_ns < LEASE_NS)
        sim_fail("instance %u takes a Lease that has not expired", x->instance);
    if (acquires && election.exists) {
        sim.counts[election.holder == NOBODY ? COUNT_HANDOVER : COUNT_TAKEOVER]++;
        sim.counts[COUNT_MID_GANG] += check_any_gang_partial();
        sim.counts[COUNT_LONG_PAUSE] += election.holder != NOBODY &&
                                        instance_life(election.holder) == election.life &&
                                        election.candidates[election.holder].paused_ns > sim.now_ns;
    }
    if (!holder.n)
        election.candidates[x->instance].released = x->life;
    if (acquires)
        election.acquired_ns = sim.now_ns;
    if (holder.n && !instance_may_evict(x->instance))
        check_evictions_lapse();
    election.exists = true;
    election.holder = holder.n ? x->instance : NOBODY;
    election.life = x->life;
    election.written_ns = sim.now_ns;
}

void check_election_disturbed(uint32_t instance, int64_t until_ns)
{
    struct candidate *c = &election.candidates[instance];
    c->disturbed_ns = MST_MAX(c->disturbed_ns, until_ns);
}

void check_paused(uint32_t instance, int64_t until_ns)
{
    struct candidate *c = &election.candidates[instance];
    c->paused_ns = MST_MAX(c->paused_ns, until_ns);
    check_election_disturbed(instance, until_ns);
}

/* A stalled main loop may delay the exit by a lease duration. */
void check_lease_lost(uint32_t instance)
{
    if (sim.now_ns > election.candidates[instance].disturbed_ns + RENEW_DEADLINE_NS + 2 * LEASE_NS)
        sim_fail("instance %u loses the Lease without a fault", instance);
}

int64_t check_leader_since(void)
{
    if (election.holder == NOBODY || instance_life(election.holder) != election.life ||
        sim.now_ns - election.written_ns > RENEW_DEADLINE_NS)
        return sim.now_ns;
    return MST_MAX(election.acquired_ns, election.candidates[election.holder].paused_ns);
}

bool check_is_leader(uint32_t instance)
{
    return election.holder == instance;
}

static void check_takeover(void *ctx)
{
    const int64_t limit_ns =
        election.holder == NOBODY ? READ_PERIOD_NS : LEASE_NS + 2 * READ_PERIOD_NS;
    for (uint32_t i = 0; i < INSTANCES; i++) {
        const struct candidate *c = &election.candidates[i];
        const int64_t ready_ns = MST_MAX(c->joined_ns, c->disturbed_ns);
        const bool holds = election.holder == i && election.life == c->life;
        if (c->life && c->life == instance_life(i) && !holds && c->released != c->life &&
            sim.now_ns > MST_MAX(ready_ns, election.written_ns) + limit_ns)
            sim_fail("takeover: instance %u has not taken the Lease after %.1f s", i,
                     (double)limit_ns / SECOND);
    }
    loop_after(250 * MS, check_takeover, ctx);
}

void check_lease_init(void)
{
    election = (struct election){ .holder = NOBODY };
    check_takeover(NULL);
}
