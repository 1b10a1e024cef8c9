/* Garbage collection of symbols, alone and in the scheduler. */
#include "daemon/collector.h"

#include <pthread.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/sym_sweep.h"
#include "churn.h"
#include "cluster/reclaim.h"
#include "daemon/blocks.h"
#include "tap.h"

static mst_sym numbered(struct mst_syms *syms, uint32_t i)
{
    char text[64];
    snprintf(text, sizeof(text), "%050u", i);
    return mst_sym_of_text(syms, text);
}

static void test_unregistered_holders_keep_symbols(struct mst_test *t)
{
    enum { COUNT = 4000 };
    struct mst_syms *syms = mst_syms_new();
    const mst_sym early = mst_sym_of_text(syms, "from the configuration");
    struct mst_collector collector;
    mst_collector_init(&collector, syms);
    MST_VEC(mst_sym) ids = { 0 };
    MST_VEC(const char *) suffixes = { 0 };
    MST_AUTO(mst_map) keys = { 0 };
    for (uint32_t i = 0; i < COUNT; i++) {
        const mst_sym sym = numbered(syms, i);
        char key[1 + sizeof(sym)] = "k";
        memcpy(key + 1, &sym, sizeof(sym));
        if (i % 10 == 0)
            mst_vec_push(&ids, sym);
        else if (i % 10 == 1)
            mst_vec_push(&suffixes, mst_sym_str(syms, sym).p + 40);
        else if (i % 10 == 2)
            mst_map_set(&keys, (struct mst_str){ key, sizeof(key) }, 0);
    }
    const struct mst_collection result = mst_collector_run(&collector);
    t_ok(t, result.freed > COUNT / 4);
    const uint32_t count = mst_syms_count(syms);
    for (uint32_t i = 0; i < result.freed; i++)
        t_ok(t, numbered(syms, COUNT + i) < count);
    for (uint32_t i = 0; i < COUNT; i++)
        if (i % 10 <= 2)
            t_int(t, numbered(syms, i), early + 1 + i);
    t_int(t, mst_sym_find(syms, MST_STR("from the configuration")), early);
    mst_vec_done(&ids);
    mst_vec_done(&suffixes);
    mst_syms_free(syms);
}

static void test_freed_id_has_no_text(struct mst_test *t)
{
    struct mst_syms *syms = mst_syms_new();
    int status = 0;
    mst_syms_enable_sweep(syms);
    const mst_sym freed = mst_sym_of_text(syms, "garbage");
    mst_syms_sweep(syms, (const bool[MST_SYM_EMPTY + 2]){ false });
    t_ok(t, !mst_syms_peek(syms, freed).p);
    (void)fflush(stdout);
    const pid_t child = fork();
    if (child == 0) {
        (void)close(STDERR_FILENO);
        _exit((int)mst_sym_str(syms, freed).n);
    }
    t_int(t, waitpid(child, &status, 0), child);
    t_ok(t, WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
    mst_syms_free(syms);
}

static void count_block(void *ctx, const void *block, size_t bytes)
{
    (void)block, (void)bytes;
    ++*(size_t *)ctx;
}

static size_t block_count(void)
{
    size_t count = 0;
    mst_blocks_visit(count_block, &count);
    return count;
}

static void *free_all(void *list)
{
    for (void **block = list; *block; block++)
        mst_free(*block);
    return mst_calloc(1, 1);
}

static void test_another_thread_frees_blocks(struct mst_test *t)
{
    enum { COUNT = 1000 };
    void *list[COUNT + 1] = { 0 }, *untracked;
    pthread_t thread;
    mst_blocks_track();
    const size_t before = block_count();
    for (size_t i = 0; i < COUNT; i++)
        list[i] = mst_realloc(mst_calloc(1, 1), i, 10);
    t_int(t, block_count(), before + COUNT);
    t_int(t, pthread_create(&thread, NULL, free_all, list), 0);
    t_ok(t, block_count() <= before + COUNT);
    t_int(t, pthread_join(thread, &untracked), 0);
    t_int(t, block_count(), before);
    mst_free(untracked);
}

/* Reclaims everything after every `period` jobs. Returns the number of symbols freed. */
static uint32_t record_bindings(uint32_t period, struct mst_buf *out)
{
    struct churn c;
    struct mst_collector collector;
    uint32_t freed = 0;
    churn_init(&c, 12, 5, true);
    mst_collector_init(&collector, c.rig.syms);
    while (c.jobs < 120) {
        churn_job(&c);
        mst_buf_str(out, mst_buf_span(&the_writer->seen));
        if (c.jobs % period)
            continue;
        mst_cluster_reclaim_all(mst_engine_cluster(mst_scheduler_engine(c.rig.scheduler)));
        freed += mst_collector_run(&collector).freed;
    }
    mst_assert(c.bound == c.jobs * (CHURN_JOB_PODS - 1));
    rig_done(&c.rig);
    return freed;
}

static void test_decisions_do_not_depend_on_reclamation(struct mst_test *t)
{
    MST_AUTO(mst_buf) want = { 0 };
    record_bindings(UINT32_MAX, &want);
    for (uint32_t period = 1; period < 10; period += 6) {
        MST_AUTO(mst_buf) got = { 0 };
        t_ok(t, record_bindings(period, &got) > 0);
        t_ok(t, mst_str_eq(mst_buf_span(&got), mst_buf_span(&want)));
    }
}

static void test_tables_stay_small(struct mst_test *t)
{
    enum { JOBS = 3000, SYMBOLS_PER_JOB = CHURN_JOB_PODS + 6 };
    for (int leads = 0; leads <= 1; leads++) {
        struct churn c;
        t_case(t, leads ? "leader" : "standby");
        churn_init(&c, 12, 5, leads);
        while (c.jobs < JOBS)
            churn_job(&c);
        const struct mst_cluster *cluster =
            mst_engine_cluster(mst_scheduler_engine(c.rig.scheduler));
        t_int(t, c.bound, leads * JOBS * (CHURN_JOB_PODS - 1));
        t_ok(t, mst_syms_count(c.rig.syms) < JOBS * SYMBOLS_PER_JOB * 2 / 3);
        t_int(t, cluster->namespaces.n, 5);
        t_ok(t, cluster->nodes.label_sets.n < 100);
        t_ok(t, cluster->nodes.taint_sets.n < 100);
        t_ok(t, cluster->nodes.label_columns.n < 100);
        t_ok(t, cluster->nodes.resource_count < 100);
        t_ok(t, cluster->mentioned_keys.n < 600);
        rig_done(&c.rig);
    }
}

MST_TEST_MAIN(T(test_unregistered_holders_keep_symbols), T(test_freed_id_has_no_text),
              T(test_another_thread_frees_blocks), T(test_decisions_do_not_depend_on_reclamation),
              T(test_tables_stay_small))
