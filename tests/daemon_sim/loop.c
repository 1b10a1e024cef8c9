/*
 * loop.c - the part of libevent that the daemon uses, and its clocks, threads and eventfds.
 *
 * Functions of libevent are defined here and win over the library's. Those of the C library are
 * wrapped by the linker (CMakeLists.txt).
 */
#include "loop.h"

#include <event2/event.h>
#include <event2/event_struct.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <time.h>
#include <unistd.h>

#include "heap.h"

enum { MAIN, CONTROL, THREADS };
enum { EVENTS_MAX = 1024, FIRST_FD = 1 << 24, SPINS_MAX = 1000000 };

struct due {
    int64_t at_ns; /* INT64_MAX: waits for a signal or a file */
    struct event *event;
};

struct event_base {
    bool exists, broken;
    uint32_t instance;
    int64_t suspended_ns; /* until then */
    uint32_t n;
    struct due dues[EVENTS_MAX]; /* the next one last */
};

struct action {
    int64_t at_ns;
    loop_action *run;
    void *ctx;
};

static struct {
    struct event_base bases[INSTANCES][THREADS];
    MST_VEC(struct action) actions; /* the next one last */
    uint32_t instance;
    int64_t reading_ns; /* what reading the clock takes */
    int fds;
    void (*on_exit)(uint32_t instance);
} loop;

/* ---- libevent ---- */

struct event_base *event_base_new(void)
{
    struct event_base *threads = loop.bases[loop.instance];
    struct event_base *base = &threads[threads[MAIN].exists ? CONTROL : MAIN];
    mst_assert(!base->exists && !base->n);
    base->exists = true;
    base->broken = false;
    base->instance = loop.instance;
    base->suspended_ns = 0;
    return base;
}

void event_base_free(struct event_base *base)
{
    mst_assert(!base->n);
    base->exists = false;
}

int event_base_loopbreak(struct event_base *base)
{
    base->broken = true;
    return 0;
}

int event_assign(struct event *event, struct event_base *base, evutil_socket_t fd, short what,
                 event_callback_fn callback, void *ctx)
{
    *event = (struct event){ .ev_base = base, .ev_fd = fd, .ev_events = what };
    event->ev_evcallback.evcb_flags = EVLIST_INIT;
    event->ev_evcallback.evcb_cb_union.evcb_callback = callback;
    event->ev_evcallback.evcb_arg = ctx;
    return 0;
}

struct event *event_new(struct event_base *base, evutil_socket_t fd, short what,
                        event_callback_fn callback, void *ctx)
{
    struct event *event = mst_calloc(1, sizeof(*event));
    event_assign(event, base, fd, what, callback, ctx);
    return event;
}

int event_initialized(const struct event *event)
{
    return event->ev_evcallback.evcb_flags != 0;
}

int event_pending(const struct event *event, short what, struct timeval *ret_time)
{
    mst_assert(what == EV_TIMEOUT && !ret_time);
    return (event->ev_evcallback.evcb_flags & EVLIST_INSERTED) != 0;
}

int event_del(struct event *event)
{
    struct event_base *base = event->ev_base;
    if (!evtimer_pending(event, NULL))
        return 0;
    uint32_t i = base->n - 1;
    while (base->dues[i].event != event)
        i--;
    memmove(base->dues + i, base->dues + i + 1, (--base->n - i) * sizeof(*base->dues));
    event->ev_evcallback.evcb_flags = EVLIST_INIT;
    return 0;
}

void event_free(struct event *event)
{
    event_del(event);
    mst_free(event);
}

static void insert(struct event *event, int64_t at_ns)
{
    struct event_base *base = event->ev_base;
    event_del(event);
    mst_assert(base->exists && base->n < EVENTS_MAX);
    uint32_t i = base->n++;
    for (; i && base->dues[i - 1].at_ns <= at_ns; i--)
        base->dues[i] = base->dues[i - 1];
    base->dues[i] = (struct due){ at_ns, event };
    event->ev_evcallback.evcb_flags |= EVLIST_INSERTED;
}

int event_add(struct event *event, const struct timeval *after)
{
    if (after)
        event->ev_timeout = *after;
    insert(event, after ? sim.now_ns + after->tv_sec * SECOND + after->tv_usec * 1000 : INT64_MAX);
    return 0;
}

void event_active(struct event *event, int what, short calls)
{
    (void)what, (void)calls;
    if (event->ev_evcallback.evcb_flags & EVLIST_ACTIVE)
        return;
    insert(event, sim.now_ns);
    event->ev_evcallback.evcb_flags |= EVLIST_ACTIVE;
}

static void activate(struct event_base *base, short what, int fd)
{
    for (uint32_t i = 0; i < base->n; i++) {
        struct event *event = base->dues[i].event;
        if (event->ev_events & what && event->ev_fd == fd) {
            event_active(event, what, 0);
            return;
        }
    }
}

/* ---- the C library ---- */

typeof(clock_gettime) __wrap_clock_gettime;
typeof(pthread_create) __wrap_pthread_create;
typeof(pthread_join) __wrap_pthread_join;
typeof(eventfd) __wrap_eventfd;
typeof(eventfd_read) __wrap_eventfd_read;
typeof(eventfd_write) __wrap_eventfd_write;
typeof(close) __wrap_close, __real_close;
typeof(getpid) __wrap_getpid;
typeof(gethostname) __wrap_gethostname;

/* No two clocks agree: each machine has its own boot time, and its wall clock is a little off. */
int __wrap_clock_gettime(clockid_t id, struct timespec *out)
{
    sim.now_ns += loop.reading_ns;
    const int64_t ns = sim.now_ns + (id == CLOCK_REALTIME ? EPOCH_S * SECOND + loop.instance * MS
                                                          : (loop.instance + 1) * 1000 * SECOND);
    *out = (struct timespec){ .tv_sec = ns / SECOND, .tv_nsec = ns % SECOND };
    return 0;
}

/* The control thread only dispatches its event loop, which loop_run does. */
int __wrap_pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *),
                          void *ctx)
{
    (void)thread, (void)attributes, (void)run;
    mst_assert(ctx == &loop.bases[loop.instance][CONTROL]);
    return 0;
}

int __wrap_pthread_join(pthread_t thread, void **ret_result)
{
    (void)thread, (void)ret_result;
    return 0;
}

int __wrap_eventfd(unsigned int count, int flags)
{
    (void)count, (void)flags;
    return FIRST_FD + loop.fds++;
}

int __wrap_eventfd_read(int fd, eventfd_t *ret_count)
{
    (void)fd;
    *ret_count = 1;
    return 0;
}

int __wrap_eventfd_write(int fd, eventfd_t count)
{
    (void)count;
    for (uint32_t thread = 0; thread < THREADS; thread++)
        activate(&loop.bases[loop.instance][thread], EV_READ, fd);
    return 0;
}

int __wrap_close(int fd)
{
    return fd >= FIRST_FD ? 0 : __real_close(fd);
}

pid_t __wrap_getpid(void)
{
    return 1;
}

int __wrap_gethostname(char *name, size_t bytes)
{
    (void)snprintf(name, bytes, "host-%u", loop.instance);
    return 0;
}

/* ---- the world ---- */

void loop_init(void (*on_exit)(uint32_t instance))
{
    loop.on_exit = on_exit;
    loop.reading_ns = sim_chance(30) ? 300000 : 1000;
    loop.fds = 0;
    loop_enter(NOBODY);
}

void loop_done(void)
{
    mst_vec_done(&loop.actions);
}

uint32_t loop_instance(void)
{
    return loop.instance;
}

void loop_enter(uint32_t instance)
{
    loop.instance = instance;
    (void)heap_use(instance);
}

void loop_after(int64_t delay_ns, loop_action *action, void *ctx)
{
    const struct action new = { sim.now_ns + delay_ns, action, ctx };
    mst_vec_push(&loop.actions, new);
    uint32_t i = loop.actions.n - 1;
    for (; i && loop.actions.v[i - 1].at_ns <= new.at_ns; i--)
        loop.actions.v[i] = loop.actions.v[i - 1];
    loop.actions.v[i] = new;
}

void loop_suspend(uint32_t instance, int64_t until_ns, bool control_too)
{
    for (uint32_t thread = 0; thread <= (control_too ? CONTROL : MAIN); thread++) {
        struct event_base *base = &loop.bases[instance][thread];
        base->suspended_ns = MST_MAX(base->suspended_ns, until_ns);
    }
}

void loop_signal(uint32_t instance, int number)
{
    activate(&loop.bases[instance][MAIN], EV_SIGNAL, number);
}

static void run_event(struct event_base *base)
{
    struct event *event = base->dues[base->n - 1].event;
    const struct timeval period = event->ev_timeout;
    const bool is_main = base == &loop.bases[base->instance][MAIN];
    event_del(event);
    if (event->ev_events & EV_PERSIST)
        event_add(event, event->ev_events == EV_PERSIST ? &period : NULL);
    loop.instance = base->instance;
    (void)heap_use(is_main ? base->instance : NOBODY);
    event->ev_evcallback.evcb_cb_union.evcb_callback(event->ev_fd, 0,
                                                     event->ev_evcallback.evcb_arg);
    loop_enter(NOBODY);
    if (is_main && base->broken)
        loop.on_exit(base->instance);
}

/* Runs one thing that is due and returns the present, or returns when something will be. */
static int64_t run_one(void)
{
    struct event_base *ready[INSTANCES * THREADS];
    uint32_t n = 0;
    int64_t next_ns = loop.actions.n ? loop.actions.v[loop.actions.n - 1].at_ns : INT64_MAX;
    if (next_ns <= sim.now_ns) {
        const struct action action = loop.actions.v[--loop.actions.n];
        action.run(action.ctx);
        return sim.now_ns;
    }
    for (uint32_t i = 0; i < INSTANCES * THREADS; i++) {
        struct event_base *base = &loop.bases[i / THREADS][i % THREADS];
        if (!base->n)
            continue;
        const int64_t at_ns = MST_MAX(base->dues[base->n - 1].at_ns, base->suspended_ns);
        next_ns = MST_MIN(next_ns, at_ns);
        if (at_ns <= sim.now_ns)
            ready[n++] = base;
    }
    if (!n)
        return next_ns;
    run_event(ready[sim_between(0, n - 1)]);
    return sim.now_ns;
}

void loop_run(int64_t until_ns)
{
    for (uint32_t spins = 0; sim.now_ns < until_ns && !sim.failure[0]; spins++) {
        const int64_t next_ns = run_one();
        if (next_ns > sim.now_ns) {
            sim.now_ns = MST_MIN(next_ns, until_ns);
            spins = 0;
        } else if (spins == SPINS_MAX) {
            sim_fail("an event loop never waits");
        }
    }
}
