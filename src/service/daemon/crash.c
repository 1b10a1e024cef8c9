/*
 * crash.c - see crash.h.
 *
 * The handler neither allocates nor locks. The engine's tables may be damaged, so the version and
 * the policy are written before those are read.
 */
#include "daemon/crash.h"

#include <signal.h>
#include <unistd.h>

#include "daemon/crash_note.h"
#include "engine/whereabouts.h"

enum { STACK_BYTES = 1 << 17, TEXT_BYTES_MAX = 253 };

static const struct {
    int number;
    const char *name;
} SIGNALS[] = { { SIGABRT, "SIGABRT" },
                { SIGSEGV, "SIGSEGV" },
                { SIGBUS, "SIGBUS" },
                { SIGFPE, "SIGFPE" },
                { SIGILL, "SIGILL" } };

static struct sigaction earlier[MST_COUNT(SIGNALS)];
static const char *own_version;
static int own_note = -1;
static thread_local const struct mst_engine *own_engine;

static void put_str(struct mst_str text)
{
    if (!text.n)
        return;
    const ssize_t written = write(STDERR_FILENO, text.p, MST_MIN(text.n, (size_t)TEXT_BYTES_MAX));
    (void)written; /* There is nowhere else to report to. */
}

static void put(const char *text)
{
    put_str(mst_str_of(text));
}

static void put_object(const char *before, const struct mst_named *object)
{
    if (!object->kind)
        return;
    put(before);
    put(object->kind);
    put(" ");
    put_str(object->ns);
    if (object->ns.n)
        put("/");
    put_str(object->name);
}

static void add_to_title(struct mst_noted_job *job, size_t *n, struct mst_str text)
{
    for (size_t i = 0; i < text.n && *n + 1 < sizeof(job->title); i++)
        job->title[(*n)++] = text.p[i];
}

/* One write appends the whole line, and its checksum shows if that was cut short. */
static void leave_note(const struct mst_whereabouts *where)
{
    const struct mst_named *named = where->workload.kind ? &where->workload : &where->object;
    struct mst_noted_job job = { .aside = where->job, .kin = where->kin };
    char line[MST_NOTE_LINE_BYTES];
    size_t n = 0;
    if (own_note < 0 || (!job.aside.lineage && !job.aside.gang))
        return;
    add_to_title(&job, &n, mst_str_of(named->kind ? named->kind : "gang"));
    add_to_title(&job, &n, MST_STR(" "));
    add_to_title(&job, &n, named->ns);
    add_to_title(&job, &n, MST_STR("/"));
    add_to_title(&job, &n, named->name);
    const ssize_t written = write(own_note, line, mst_crash_note_line(&job, line));
    (void)written; /* The next start reports a damaged note. */
}

static void put_whereabouts(const struct mst_engine *engine)
{
    const char *policy = mst_engine_policy_at_work(engine);
    if (policy) {
        put(" in policy ");
        put(policy);
    }
    const struct mst_whereabouts where = mst_engine_whereabouts(engine);
    leave_note(&where);
    put_object(" while working on ", &where.object);
    put_object(" of ", &where.workload);
}

static void on_fatal_signal(int number)
{
    const char *name = "";
    for (size_t i = 0; i < MST_COUNT(SIGNALS); i++) {
        (void)sigaction(SIGNALS[i].number, &earlier[i], NULL);
        if (SIGNALS[i].number == number)
            name = SIGNALS[i].name;
    }
    put("muster ");
    put(own_version);
    put(" crashed with ");
    put(name);
    if (own_engine)
        put_whereabouts(own_engine);
    put("; see docs/operations.md#ending-a-crash-loop\n");
    (void)raise(number);
}

void mst_crash_report_install(const char *version, int note_fd)
{
    static char stack[STACK_BYTES]; /* The thread's own stack may have overflowed. */
    const struct sigaction action = { .sa_handler = on_fatal_signal, .sa_flags = SA_ONSTACK };
    mst_assert(!own_version);
    own_version = version;
    own_note = note_fd;
    (void)sigaltstack(&(stack_t){ .ss_sp = stack, .ss_size = sizeof(stack) }, NULL);
    for (size_t i = 0; i < MST_COUNT(SIGNALS); i++)
        (void)sigaction(SIGNALS[i].number, &action, &earlier[i]);
}

void mst_crash_report_engine(const struct mst_engine *engine)
{
    own_engine = engine;
}
