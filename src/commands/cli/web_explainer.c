/*
 * web_explainer.c - see web_explainer.h.
 *
 * An explanation changes the run that it is made from, and cannot be interrupted. So each gets a
 * forked process: several can use one state, and the kernel limits and ends them.
 */
#include "cli/web_explainer.h"

#include <errno.h>
#include <event2/event.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/clock.h"

enum {
    RUNNING_MAX = 3,
    WAITERS_MAX = 256,
    TASKS_MAX = 512,
    NICENESS = 5, /* Updates come first. */
    RUN_S_MAX = 300,
    ROOM_BYTES_MIN = 256 << 20, /* for each; or together, as much as the server has */
    ANSWER_BYTES_MAX = 16 << 20,
    KEPT_BYTES_MAX = 32 << 20,
    READ_BYTES = 1 << 16,
};
/* Proxies give up on a request after 30 seconds. */
static constexpr int64_t HOLD_NS = 19 * MST_NS_PER_S;
/* A page that still wants its explanation asks again within this time. */
static constexpr int64_t GRACE_NS = 5 * MST_NS_PER_S;
/* Remedies name other jobs, which end without a change to the explained one. */
static constexpr int64_t KEEP_NS = 300 * MST_NS_PER_S;

typedef enum { QUEUED, RUNNING, ANSWERED, DROPPED } phase;

struct task {
    struct mst_web_explainer *explainer;
    struct mst_arena arena;
    struct mst_web_question question;
    phase phase;
    bool renews; /* All its viewers have an earlier answer to look at. */
    bool brief;  /* See mst_web_state_explain. */
    uint64_t stamp;
    int64_t began_ns, wanted_ns; /* Without waiters, an unanswered task ends after `wanted_ns`. */
    int64_t answered_ns;
    pid_t pid; /* 0 unless a process has to be reaped */
    struct event *pipe;
    int status;
    struct mst_buf answer;
};

struct waiter {
    struct mst_https_request *request;
    struct task *task;
    struct mst_str viewer; /* in the request */
    int64_t until_ns;
};

struct mst_web_explainer {
    struct mst_web_source *source;
    MST_VEC(struct task *) tasks; /* the oldest first */
    MST_VEC(struct waiter) waiters;
    struct event *tick;
};

/* ---- the forked process ---- */

static bool limit_memory(void)
{
    char line[128], *rest;
    FILE *statm = fopen("/proc/self/statm", "re");
    if (!statm) /* Without /proc, there is no size to add the room to. */
        return true;
    const bool known = fgets(line, sizeof(line), statm);
    fclose(statm);
    struct rlimit limit;
    if (!known || getrlimit(RLIMIT_AS, &limit))
        return false;
    const rlim_t mapped = strtoull(line, &rest, 10), resident = strtoull(rest, NULL, 10);
    const rlim_t page = (rlim_t)getpagesize();
    const rlim_t bytes =
        mapped * page + MST_MAX(resident * page / RUNNING_MAX, (rlim_t)ROOM_BYTES_MIN);
    limit.rlim_cur = MST_MIN(limit.rlim_cur, bytes);
    return setrlimit(RLIMIT_AS, &limit) == 0;
}

/* Returns the exit code. The viewers' sockets are closed, or they would outlast their ends. */
static int compute(const struct task *task, pid_t parent, int fd)
{
    const struct mst_web_source *source = task->explainer->source;
    MST_AUTO(mst_buf) out = { 0 };
    signal(SIGINT, SIG_DFL);
    signal(SIGTERM, SIG_DFL);
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != parent || dup2(fd, STDOUT_FILENO) < 0)
        return EXIT_FAILURE;
    closefrom(STDERR_FILENO + 1);
    if (!limit_memory() || setrlimit(RLIMIT_CORE, &(struct rlimit){ 0 }))
        return EXIT_FAILURE;
    (void)setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + NICENESS);
    alarm(RUN_S_MAX);
    mst_web_state_explain(source->state, source->forecast, task->question, task->brief, &out);
    if (out.n > ANSWER_BYTES_MAX)
        return EXIT_FAILURE;
    return fwrite(out.p, 1, out.n, stdout) == out.n && !fflush(stdout) ? EXIT_SUCCESS
                                                                       : EXIT_FAILURE;
}

/* ---- answers ---- */

#define NO_SUCH_JOB "There is no such pod, group or held job.\n"

static void say(struct mst_https_request *request, int status, const char *text)
{
    mst_https_answer(request, status, "text/plain; charset=utf-8", mst_str_of(text));
}

static void send_answer(const struct task *task, struct mst_https_request *request)
{
    char age[32];
    if (task->phase != ANSWERED) {
        say(request, 202,
            task->phase == RUNNING ? "This explanation is slow, and still being worked out.\n"
                                   : "This explanation is slow, and waits for others.\n");
        return;
    }
    snprintf(age, sizeof(age), "%lld",
             (long long)((mst_mono_now() - task->began_ns) / MST_NS_PER_S));
    mst_https_add_header(request, "Age", age);
    mst_https_answer(request, task->status,
                     task->status == 200 ? "application/json" : "text/plain; charset=utf-8",
                     mst_buf_span(&task->answer));
}

static void release(struct mst_web_explainer *x, uint32_t index)
{
    const struct waiter waiter = x->waiters.v[index];
    x->waiters.v[index] = x->waiters.v[--x->waiters.n];
    send_answer(waiter.task, waiter.request);
}

/* `text` replaces the answer, unless it is NULL. */
static void finish(struct task *task, int status, const char *text)
{
    struct mst_web_explainer *x = task->explainer;
    if (text)
        mst_buf_set(&task->answer, mst_str_of(text));
    task->phase = ANSWERED;
    task->answered_ns = mst_mono_now();
    task->status = status;
    for (uint32_t i = x->waiters.n; i-- > 0;)
        if (x->waiters.v[i].task == task)
            release(x, i);
}

/* ---- tasks ---- */

static void drop(struct task *task)
{
    if (task->pid)
        kill(task->pid, SIGKILL);
    task->phase = DROPPED;
}

/* Returns the process's status. */
static int reap(struct task *task)
{
    int status;
    pid_t pid;
    do
        pid = waitpid(task->pid, &status, 0);
    while (pid < 0 && errno == EINTR);
    mst_assert(pid == task->pid);
    const int fd = event_get_fd(task->pipe);
    event_free(task->pipe);
    close(fd);
    task->pid = 0;
    return status;
}

static void advance(struct mst_web_explainer *x);

static void on_readable(evutil_socket_t fd, short, void *ctx)
{
    struct task *task = ctx;
    char bytes[READ_BYTES];
    const ssize_t n = read(fd, bytes, sizeof(bytes));
    mst_assert(n >= 0); /* The pipe is ready. */
    mst_buf_add(&task->answer, bytes, (size_t)n);
    if (n)
        return;
    const int status = reap(task);
    if (task->phase == RUNNING && status == 0) {
        finish(task, 200, NULL);
    } else if (task->phase == RUNNING) {
        mst_print_error("muster ui: the explanation of %.*s %.*s/%.*s has failed: %s\n",
                        MST_ARG(task->question.kind), MST_ARG(task->question.ns),
                        MST_ARG(task->question.name),
                        WIFSIGNALED(status) ? strsignal(WTERMSIG(status)) : "it cannot be sent");
        finish(task, 500,
               "This explanation has failed, perhaps at its limit of time or memory. muster "
               "explain has no such limit.\n");
    }
    advance(task->explainer);
}

static bool spawn(struct task *task)
{
    const pid_t parent = getpid();
    int ends[2];
    if (pipe2(ends, O_CLOEXEC))
        return false;
    const pid_t pid = fork();
    if (pid == 0)
        _exit(compute(task, parent, ends[1]));
    close(ends[1]);
    if (pid < 0) {
        close(ends[0]);
        return false;
    }
    task->pid = pid;
    task->pipe = event_new(task->explainer->source->live.loop, ends[0], EV_READ | EV_PERSIST,
                           on_readable, task);
    mst_assert(task->pipe);
    event_add(task->pipe, NULL);
    return true;
}

/* Returns whether a viewer who has nothing to look at waits for a process. */
static bool is_crowded(const struct mst_web_explainer *x)
{
    MST_EACH_ITEM (task, x->tasks)
        if ((*task)->phase == QUEUED && !(*task)->renews)
            return true;
    return false;
}

/* The state may have changed while the task was queued. */
static void start(struct task *task)
{
    struct mst_web_source *source = task->explainer->source;
    task->began_ns = mst_mono_now();
    task->stamp = mst_web_source_stamp(source, task->question);
    task->phase = RUNNING;
    task->brief = is_crowded(task->explainer);
    if (!mst_web_state_has(source->state, task->question))
        finish(task, 404, NO_SUCH_JOB);
    else if (!spawn(task))
        finish(task, 503, "muster ui cannot start a process for the explanation.\n");
    if (!task->pid) /* The next request tries again. */
        drop(task);
}

/* Renewals leave one process to the viewers who have nothing to look at yet. */
static void start_queued(struct mst_web_explainer *x)
{
    uint32_t running = 0, renewing = 0;
    MST_EACH_ITEM (task, x->tasks) {
        running += (*task)->pid != 0;
        renewing += (*task)->pid && (*task)->renews;
    }
    for (int renewals = 0; renewals <= 1; renewals++) {
        MST_EACH_ITEM (task, x->tasks) {
            if (running == RUNNING_MAX || (renewals && renewing == RUNNING_MAX - 1))
                return;
            if ((*task)->phase != QUEUED || (*task)->renews != renewals)
                continue;
            start(*task);
            running += (*task)->pid != 0;
            renewing += (*task)->pid && renewals;
        }
    }
}

static bool is_awaited(const struct task *task, int64_t now_ns)
{
    MST_EACH_ITEM (waiter, task->explainer->waiters)
        if (waiter->task == task)
            return true;
    return now_ns < task->wanted_ns;
}

/* The newest answers stay. */
static void drop_unwanted(struct mst_web_explainer *x)
{
    const int64_t now_ns = mst_mono_now();
    size_t bytes = 0;
    for (uint32_t i = x->tasks.n; i-- > 0;) {
        struct task *task = x->tasks.v[i];
        const bool answered = task->phase == ANSWERED;
        bytes += answered ? task->answer.cap : 0;
        const bool is_surplus = bytes > KEPT_BYTES_MAX || x->tasks.n - i > TASKS_MAX;
        const bool is_old = now_ns - task->answered_ns >= KEEP_NS;
        if (answered ? is_surplus || is_old : !is_awaited(task, now_ns))
            drop(task);
    }
}

static void free_dropped(struct mst_web_explainer *x)
{
    uint32_t kept = 0;
    MST_EACH_ITEM (task, x->tasks) {
        if ((*task)->phase != DROPPED || (*task)->pid) {
            x->tasks.v[kept++] = *task;
            continue;
        }
        mst_arena_done(&(*task)->arena);
        mst_buf_done(&(*task)->answer);
        mst_free(*task);
    }
    x->tasks.n = kept;
}

static void advance(struct mst_web_explainer *x)
{
    drop_unwanted(x);
    start_queued(x);
    free_dropped(x);
}

static void on_tick(evutil_socket_t, short, void *ctx)
{
    struct mst_web_explainer *x = ctx;
    const int64_t now_ns = mst_mono_now();
    for (uint32_t i = x->waiters.n; i-- > 0;) {
        if (now_ns < x->waiters.v[i].until_ns)
            continue;
        x->waiters.v[i].task->wanted_ns = now_ns + GRACE_NS;
        release(x, i);
    }
    advance(x);
}

/* ---- requests ---- */

static struct task *find_task(const struct mst_web_explainer *x, struct mst_web_question q)
{
    MST_EACH_ITEM (task, x->tasks) {
        const struct mst_web_question *own = &(*task)->question;
        if ((*task)->phase != DROPPED && mst_str_eq(own->name, q.name) &&
            mst_str_eq(own->ns, q.ns) && mst_str_eq(own->kind, q.kind))
            return *task;
    }
    return NULL;
}

static struct task *add_task(struct mst_web_explainer *x, struct mst_web_question q)
{
    struct task *task = mst_calloc(1, sizeof(*task));
    *task = (struct task){ .explainer = x, .renews = true };
    task->question = (struct mst_web_question){ mst_arena_str(&task->arena, q.kind),
                                                mst_arena_str(&task->arena, q.ns),
                                                mst_arena_str(&task->arena, q.name) };
    mst_vec_push(&x->tasks, task);
    return task;
}

/* A page shows one job at a time, so its earlier request is void. */
static void release_viewer(struct mst_web_explainer *x, struct mst_str viewer)
{
    for (uint32_t i = x->waiters.n; i-- > 0;) {
        if (!mst_str_eq(x->waiters.v[i].viewer, viewer))
            continue;
        x->waiters.v[i].task->wanted_ns = 0;
        release(x, i);
    }
}

/* A page that has a brief answer asks for the whole one as a renewal. */
static bool is_current(const struct task *task, struct mst_web_asker asker)
{
    return task->phase == ANSWERED && !(task->brief && asker.renews) &&
           task->stamp == mst_web_source_stamp(task->explainer->source, task->question);
}

void mst_web_explainer_ask(struct mst_web_explainer *x, struct mst_web_question question,
                           struct mst_web_asker asker, struct mst_https_request *request)
{
    if (asker.viewer.n)
        release_viewer(x, asker.viewer);
    struct task *task = find_task(x, question);
    if (!mst_web_state_has(x->source->state, question)) {
        say(request, 404, NO_SUCH_JOB);
    } else if (task && is_current(task, asker)) {
        send_answer(task, request);
    } else if (x->waiters.n == WAITERS_MAX) {
        say(request, 429, "Too many explanations are wanted at once.\n");
    } else {
        if (task && task->phase == ANSWERED)
            drop(task);
        if (!task || task->phase == DROPPED)
            task = add_task(x, question);
        task->renews &= asker.renews;
        mst_vec_push(&x->waiters,
                     (struct waiter){ request, task, asker.viewer, mst_mono_now() + HOLD_NS });
    }
    advance(x);
}

/* ---- life ---- */

struct mst_web_explainer *mst_web_explainer_new(struct mst_web_source *source)
{
    struct mst_web_explainer *x = mst_calloc(1, sizeof(*x));
    x->source = source;
    x->tick = event_new(source->live.loop, -1, EV_PERSIST, on_tick, x);
    mst_assert(x->tick);
    event_add(x->tick, &(struct timeval){ .tv_sec = 1 });
    signal(SIGCHLD, SIG_DFL); /* An inherited SIG_IGN would discard the statuses. */
    return x;
}

void mst_web_explainer_free(struct mst_web_explainer *x)
{
    while (x->waiters.n)
        release(x, 0);
    MST_EACH_ITEM (task, x->tasks) {
        drop(*task);
        if ((*task)->pid)
            (void)reap(*task);
    }
    free_dropped(x);
    mst_vec_done(&x->tasks);
    mst_vec_done(&x->waiters);
    event_free(x->tick);
    mst_free(x);
}
