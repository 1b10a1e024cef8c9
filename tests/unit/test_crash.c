/* The last line and the note of a process that crashes in a policy's hook. */
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "context/context.h"
#include "daemon/crash.h"
#include "daemon/crash_note.h"
#include "engine_helper.h"
#include "tap.h"

#define SEE "; see docs/operations.md#ending-a-crash-loop\n"

static int fatal_signal, note_fd;

static void die(void *ctx, const struct mst_subject *subject)
{
    if (subject && strcmp(subject->work, ctx) == 0)
        (void)raise(fatal_signal);
}

/* A gang waits behind a pod, and the process gets the signal when that kind of work begins. */
[[noreturn]] static void crash_in(const char *work)
{
    struct host *h = host_new(false);
    (void)setrlimit(RLIMIT_CORE, &(struct rlimit){ 0 });
    (void)signal(fatal_signal, SIG_DFL); /* A sanitizer has its own handlers. */
    mst_crash_report_install("1.2.3", note_fd);
    mst_crash_report_engine(h->engine);
    h->engine->observer = (struct mst_observer){ die, (void *)(uintptr_t)work };
    host_node(h, "n1", "cpu: 2", NULL);
    host_add(h, (struct host_pod_spec){ .name = "first" });
    host_wait(h, 1);
    host_gang(h, "g", 2, NULL);
    host_add(h, (struct host_pod_spec){ .name = "a", .group = "g" });
    host_add(h, (struct host_pod_spec){ .name = "b", .group = "g" });
    host_wait(h, 400);
    (void)raise(fatal_signal);
    _exit(0);
}

static void check_note(struct mst_test *t, int fd, const char *title)
{
    const struct mst_note_owner owner = { "1.2.3", MST_STR("muster") };
    MST_AUTO(mst_crash_note) note = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    char line[MST_NOTE_LINE_BYTES];
    struct mst_err err;
    mst_crash_note_print(&note, owner, &text);
    const ssize_t n = read(fd, line, sizeof(line));
    mst_buf_str(&text, (struct mst_str){ line, n < 0 ? 0 : (size_t)n });
    t_int(t, mst_crash_note_read(mst_buf_span(&text), owner, 0, &note, &err), MST_OK);
    t_int(t, note.jobs.n, title != NULL);
    if (title && note.jobs.n)
        t_str(t, mst_str_of(note.jobs.v[0].title), title);
}

static void test_last_line(struct mst_test *t)
{
    static const struct {
        const char *work;
        int signal;
        const char *line;
        const char *noted; /* NULL: the note stays empty. */
    } cases[] = {
        { "reservation", SIGABRT,
          "muster 1.2.3 crashed with SIGABRT in policy backlog while working on PodGroup "
          "default/g" SEE,
          "PodGroup default/g" },
        { "attempt", SIGSEGV,
          "muster 1.2.3 crashed with SIGSEGV while working on Pod default/first" SEE,
          "Pod default/first" },
        { "none", SIGBUS, "muster 1.2.3 crashed with SIGBUS" SEE, NULL },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        int ends[2], note[2], status = 0;
        char text[400] = "";
        t_case(t, cases[i].work);
        t_int(t, pipe(ends), 0);
        t_int(t, pipe(note), 0);
        note_fd = note[1];
        fatal_signal = cases[i].signal;
        const pid_t child = fork();
        if (!child) {
            (void)dup2(ends[1], STDERR_FILENO);
            crash_in(cases[i].work);
        }
        close(ends[1]);
        t_int(t, waitpid(child, &status, 0), child);
        t_ok(t, read(ends[0], text, sizeof(text) - 1) > 0);
        close(ends[0]);
        t_ok(t, WIFSIGNALED(status) && WTERMSIG(status) == cases[i].signal);
        t_str(t, mst_str_of(text), cases[i].line);
        close(note[1]);
        check_note(t, note[0], cases[i].noted);
        close(note[0]);
    }
}

MST_TEST_MAIN(T(test_last_line))
