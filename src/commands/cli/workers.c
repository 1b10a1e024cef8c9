/*
 * workers.c - a process for each task, which sends its result through a pipe.
 */
#include "cli/workers.h"

#include <errno.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "view/status_line.h"

#define FEWER_CORES "fewer cores run fewer at once, as with taskset -c 0"

enum { WAIT_MS = 100, READ_BYTES = 1 << 16 };

struct worker {
    uint32_t task;
    pid_t pid;
    int pipe;
    struct mst_buf result;
};

struct pool {
    const struct mst_tasks *tasks;
    MST_VEC(struct worker) workers; /* in the order of their tasks */
    struct pollfd *polled;          /* by worker */
};

uint32_t mst_workers_cores(void)
{
    cpu_set_t allowed;
    return sched_getaffinity(0, sizeof(allowed), &allowed) ? 1 : (uint32_t)CPU_COUNT(&allowed);
}

/* Returns the worker's exit code. The kernel kills it when its parent ends, by whatever signal. */
static int work(const struct mst_tasks *tasks, uint32_t task, pid_t parent, int fd)
{
    MST_AUTO(mst_buf) result = { 0 };
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != parent)
        return EXIT_FAILURE;
    mst_status_line_disown();
    tasks->run(tasks->ctx, task, &result);
    FILE *out = fdopen(fd, "w");
    const bool sent = out && fwrite(result.p, 1, result.n, out) == result.n && fclose(out) == 0;
    return sent ? EXIT_SUCCESS : EXIT_FAILURE;
}

static mst_rc refused(struct mst_err *err)
{
    char text[128];
    return mst_fail(err, MST_EIO, "no process for it: %s; " FEWER_CORES,
                    strerror_r(errno, text, sizeof(text)));
}

static mst_rc start(struct pool *p, uint32_t task, struct mst_err *err)
{
    const pid_t parent = getpid();
    int ends[2];
    if (pipe(ends))
        return refused(err);
    fflush(NULL);
    const pid_t pid = fork();
    if (pid == 0)
        exit(work(p->tasks, task, parent, ends[1]));
    const mst_rc rc = pid < 0 ? refused(err) : MST_OK;
    close(ends[1]);
    if (rc)
        close(ends[0]);
    else
        mst_vec_push(&p->workers, (struct worker){ .task = task, .pid = pid, .pipe = ends[0] });
    return rc;
}

/* Removes the worker from the pool once its process has ended, and returns that one's status. */
static int reap(struct pool *p, struct worker *w)
{
    int status;
    const pid_t pid = waitpid(w->pid, &status, 0);
    mst_assert(pid == w->pid);
    close(w->pipe);
    p->workers.n--;
    memmove(w, w + 1, (size_t)(p->workers.v + p->workers.n - w) * sizeof(*w));
    return status;
}

static mst_rc receive(struct pool *p, struct worker *w, struct mst_err *err)
{
    char bytes[READ_BYTES];
    const ssize_t n = read(w->pipe, bytes, sizeof(bytes));
    mst_assert(n >= 0); /* The pipe is ready. */
    mst_buf_add(&w->result, bytes, (size_t)n);
    if (n)
        return MST_OK;
    MST_AUTO(mst_buf) result = w->result;
    const uint32_t task = w->task;
    const int status = reap(p, w);
    if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL)
        return mst_fail(err, MST_EIO, "killed, perhaps for lack of memory; " FEWER_CORES);
    if (WIFSIGNALED(status))
        return mst_fail(err, MST_EIO, "ended by signal %d (%s)", WTERMSIG(status),
                        strsignal(WTERMSIG(status)));
    if (WEXITSTATUS(status))
        return mst_fail(err, MST_EIO, "failed with exit code %d", WEXITSTATUS(status));
    p->tasks->take(p->tasks->ctx, task, mst_buf_span(&result));
    return MST_OK;
}

/* Waits briefly, and reads from the first worker that has sent something or has ended. */
static mst_rc await(struct pool *p, uint32_t *ret_task, struct mst_err *err)
{
    p->tasks->on_wait(p->tasks->ctx, p->workers.v[0].task);
    for (uint32_t i = 0; i < p->workers.n; i++)
        p->polled[i] = (struct pollfd){ .fd = p->workers.v[i].pipe, .events = POLLIN };
    if (poll(p->polled, p->workers.n, WAIT_MS) <= 0)
        return MST_OK;
    uint32_t ready = 0;
    while (!p->polled[ready].revents)
        ready++;
    *ret_task = p->workers.v[ready].task;
    return receive(p, &p->workers.v[ready], err);
}

mst_rc mst_workers_run(const struct mst_tasks *tasks, uint32_t *ret_failed, struct mst_err *err)
{
    mst_assert(tasks->width > 0);
    struct pool p = { .tasks = tasks, .polled = mst_calloc(tasks->width, sizeof(*p.polled)) };
    uint32_t next = 0;
    mst_rc rc = MST_OK;
    signal(SIGCHLD, SIG_DFL); /* An inherited SIG_IGN would discard the workers' statuses. */
    while (!rc && (next < tasks->count || p.workers.n)) {
        *ret_failed = next;
        const bool starts = next < tasks->count && p.workers.n < tasks->width;
        rc = starts ? start(&p, next++, err) : await(&p, ret_failed, err);
    }
    while (p.workers.n) {
        kill(p.workers.v->pid, SIGKILL);
        mst_buf_done(&p.workers.v->result);
        (void)reap(&p, p.workers.v);
    }
    mst_vec_done(&p.workers);
    mst_free(p.polled);
    return rc;
}
