/*
 * test_accounts.c - the accounts that leaders store, across failovers and whatever the server does.
 */
#include "accounts_site.h"
#include "tap.h"

/* ---- counting ---- */

static void test_writes_come_every_five_minutes_and_at_a_stop(struct mst_test *t)
{
    MST_AUTO(site) s = { 0 };
    site_init(&s);
    t_int(t, mst_bookkeeper_due(s.keeper), INT64_MAX); /* a standby */
    run(&s, "a1", "ann", 2);
    pass(&s, HOUR + 10);
    t_int(t, s.server.writes, 13);
    t_int(t, s.server.reads, 1);
    t_text(t, stored(&s, "2026-01"), "{\"a\":{\"ann\":[7200,1,0,0]}}");
    for (int crashes = 0; crashes < 5; crashes++) {
        replace_leader(&s);
        pass(&s, 10);
    }
    t_int(t, s.server.writes, 13);
    stop(&s);
    t_text(t, stored(&s, "2026-01"), "{\"a\":{\"ann\":[7320,1,0,0]}}");
    replace_leader(&s);
    stop(&s);
    t_int(t, s.server.writes, 14);
}

static void test_only_team_queues_have_accounts(struct mst_test *t)
{
    struct host *h = host_new(false);
    t_ok(t, !mst_bookkeeper_new(h->engine));
    host_free(h);
}

static void test_a_job_counts_in_each_of_the_last_13_months(struct mst_test *t)
{
    MST_AUTO(site) s = { 0 };
    site_init(&s);
    run(&s, "a1", "ann", 1);
    run(&s, "b1", "bob", 0);
    pass(&s, 2 * DAY - 1);
    end(&s, "b1");
    pass(&s, 1);
    stop(&s);
    t_text(t, stored(&s, "2026-01"), "{\"a\":{\"ann\":[86400,1,0,0]},\"b\":{\"bob\":[0,1,0,0]}}");
    t_text(t, stored(&s, "2026-02"), "{\"a\":{\"ann\":[86400,1,1,0]},\"b\":{\"bob\":[0,1,1,0]}}");
    s.h->now += 365 * HOST_SECOND * DAY;
    replace_leader(&s);
    pass(&s, 1);
    t_int(t, s.server.data.n, 1 + 2 * 13); /* with their details */
    t_text(t, stored(&s, "2026-01"), "absent");
    t_text(t, stored(&s, "2026-04"), "{\"a\":{\"ann\":[2592000,1,1,0]}}");
    t_text(t, stored(&s, "accounts.json"),
           "{\"version\":1,\"since\":\"2026-02-01T00:00:00Z\",\"until\":\"2027-02-02T00:00:00Z\","
           "\"gaps\":[\"2026-02-02T00:00:00Z\",\"2027-02-02T00:00:00Z\"],\"interrupted\":[],"
           "\"weights\":{}}");
}

static void test_new_accounts_begin_at_the_takeover(struct mst_test *t)
{
    MST_AUTO(site) s = { 0 };
    site_init(&s);
    run(&s, "a1", "ann", 2);
    s.h->now += 3 * HOST_SECOND * DAY;
    replace_leader(&s);
    pass(&s, 100);
    stop(&s);
    t_text(t, stored(&s, "2026-01"), "absent");
    t_text(t, stored(&s, "2026-02"), "{\"a\":{\"ann\":[200,1,0,0]}}");
}

/* ---- failovers ---- */

static void test_a_failover_loses_only_what_has_ended(struct mst_test *t)
{
    MST_AUTO(site) s = { 0 };
    site_init(&s);
    run(&s, "a1", "stays", 2);
    run(&s, "a2", "ends", 1);
    pass(&s, 6 * MINUTE);
    run(&s, "a3", "new", 1);
    end(&s, "a2");
    s.h->now += MINUTE * HOST_SECOND;
    replace_leader(&s);
    pass(&s, 3 * MINUTE);
    t_text(t, stored(&s, "2026-01"),
           "{\"a\":{\"stays\":[1200,1,0,0],\"ends\":[300,1,0,0],\"new\":[240,1,0,0]}}");
    t_ok(t, strstr(stored(&s, "accounts.json"), "\"gaps\":[]") != NULL);
}

/* A new leader knows the start of a pod only to the second. */
static void test_a_start_in_the_second_of_a_write_counts_once(struct mst_test *t)
{
    for (int i = 0; i < 4; i++) {
        const bool precedes = i % 2, stops = i / 2;
        MST_AUTO(site) s = { 0 };
        site_init(&s);
        s.h->now += HOST_SECOND / 2;
        pass(&s, 299);
        s.h->now += HOST_SECOND * 3 / 4;
        if (precedes)
            run(&s, "a1", "ann", 0);
        s.h->now += HOST_SECOND / 4;
        if (stops)
            mst_bookkeeper_stop(s.keeper, s.h->now);
        accounts_server_serve(&s.server, s.keeper, s.h->now, s.h->now + HOST_SECOND);
        t_int(t, s.server.writes, 2);
        s.h->now += precedes ? HOST_SECOND : 1;
        replace_leader(&s);
        if (!precedes)
            run(&s, "a1", "ann", 0);
        replace_leader(&s);
        pass(&s, 300);
        t_text(t, stored(&s, "2026-01"), "{\"a\":{\"ann\":[0,1,0,0]}}");
    }
}

static void test_an_evicted_job_counts_once_whenever_the_leader_changes(struct mst_test *t)
{
    for (int moment = 0; moment < 4; moment++) {
        MST_AUTO(site) s = { 0 };
        site_init(&s);
        t_case(t, TEXT(&s, "moment %d", moment));
        run(&s, "a1-first", "ann", 1);
        for (int i = 0; i < 4; i++) {
            pass(&s, 10);
            if (i == moment) {
                stop(&s);
                replace_leader(&s);
            }
            pass(&s, 10);
            if (i == 0)
                evict(&s, "a1-first");
            if (i == 1)
                end(&s, "a1-first");
            if (i == 2)
                run(&s, "a1-again", "ann", 1);
        }
        stop(&s);
        t_text(t, stored(&s, "2026-01"), "{\"a\":{\"ann\":[60,1,0,1]}}");
        t_case(t, NULL);
    }
}

/* The first of two later pods is the restart, and the second is a new job. */
static void test_an_interruption_counts_once_across_a_failover(struct mst_test *t)
{
    for (int i = 0; i < 4; i++) {
        const bool is_victim = i % 2, is_stored = i / 2;
        MST_AUTO(site) s = { 0 };
        site_init(&s);
        t_case(t, TEXT(&s, "victim %d, stored %d", is_victim, is_stored));
        run(&s, "a1-first", "ann", 0);
        pass(&s, 310);
        (is_victim ? evict : delete_with_grace)(&s, "a1-first");
        pass(&s, 10);
        if (is_stored)
            stop(&s);
        replace_leader(&s);
        pass(&s, 10);
        end(&s, "a1-first");
        run(&s, "a1-again", "ann", 0);
        run(&s, "a1-other", "ann", 0);
        pass(&s, 10);
        stop(&s);
        t_text(t, stored(&s, "2026-01"), TEXT(&s, "{\"a\":{\"ann\":[0,2,0,%d]}}", is_victim));
        t_case(t, NULL);
    }
}

static void test_a_job_that_starts_and_is_deleted_before_a_crash_counts(struct mst_test *t)
{
    MST_AUTO(site) s = { 0 };
    site_init(&s);
    pass(&s, 10);
    run(&s, "a1", "ann", 1);
    pass(&s, 10);
    delete_with_grace(&s, "a1");
    replace_leader(&s);
    pass(&s, 10);
    stop(&s);
    t_text(t, stored(&s, "2026-01"), "{\"a\":{\"ann\":[20,1,0,0]}}");
}

static void test_a_late_write_of_the_last_leader_counts_once(struct mst_test *t)
{
    for (int delay_s = 10; delay_s < 20 * MINUTE; delay_s += 10 * MINUTE) {
        MST_AUTO(site) s = { 0 };
        site_init(&s);
        run(&s, "a1", "ann", 1);
        pass(&s, 2 * MINUTE);
        mst_bookkeeper_stop(s.keeper, s.h->now);
        const struct mst_str late =
            mst_arena_str(&s.h->arena, mst_bookkeeper_request(s.keeper, s.h->now).body);
        replace_leader(&s);
        pass(&s, delay_s);
        t_int(t, accounts_server_patch(&s.server, late), delay_s == 10 ? 200 : 409);
        pass(&s, 18 * MINUTE - delay_s);
        stop(&s);
        t_text(t, stored(&s, "2026-01"), "{\"a\":{\"ann\":[1200,1,0,0]}}");
        t_int(t, s.server.failures, 0);
    }
}

static void test_a_write_without_an_answer_counts_once(struct mst_test *t)
{
    for (int arrives_s = 0; arrives_s < 10 * MINUTE; arrives_s += 2 * MINUTE) {
        MST_AUTO(site) s = { 0 };
        site_init(&s);
        pass(&s, 1);
        run(&s, "a1", "ann", 1);
        s.h->now += 299 * HOST_SECOND;
        const struct mst_str body =
            mst_arena_str(&s.h->arena, mst_bookkeeper_request(s.keeper, s.h->now).body);
        struct mst_err err;
        const struct mst_accounts_answer none = { .problem = MST_STR("timeout") };
        t_int(t, mst_bookkeeper_answer(s.keeper, s.h->now, &none, &err), MST_EIO);
        pass(&s, arrives_s);
        (void)accounts_server_patch(&s.server, body);
        pass(&s, 701 - arrives_s);
        stop(&s);
        t_text(t, stored(&s, "2026-01"), "{\"a\":{\"ann\":[1000,1,0,0]}}");
    }
}

/* ---- the ConfigMap ---- */

static void test_damaged_or_newer_accounts_stay_as_they_are(struct mst_test *t)
{
    static const struct {
        const char *key, *text, *says;
    } cases[] = {
        { "accounts.json", "{\"version\":2}", "from a newer release" },
        { "accounts.json", "{\"version\":1", "damaged in the key accounts.json" },
        { "accounts.json", "{\"version\":1,\"since\":7}", "damaged in the key accounts.json" },
        { "2025-12", "[]", "damaged in the key 2025-12" },
        { "2026-01", "{\"a\":{\"ann\":[-1,1,0,0]}}", "damaged in the key 2026-01" },
        { "2026-01", "{\"a\":{\"ann\":[1,1,2,0]}}", "damaged in the key 2026-01" },
        { "2026-01", "{\"a\":{\"ann\":[1,1,0]}}", "damaged in the key 2026-01" },
    };
    for (size_t i = 0; i < 2 * MST_COUNT(cases); i++) {
        const bool fails_over = i % 2;
        MST_AUTO(site) s = { 0 };
        t_case(t, cases[i / 2].text);
        site_init(&s);
        run(&s, "a1", "ann", 1);
        pass(&s, 100);
        edit(&s, cases[i / 2].key, cases[i / 2].text);
        const uint32_t version = s.server.version;
        if (fails_over)
            replace_leader(&s);
        pass(&s, 800);
        run(&s, "a2", "ann", 1);
        t_int(t, s.server.version, version);
        t_ok(t, strstr(s.server.failure.text, cases[i / 2].says) != NULL);
        accounts_server_delete(&s.server);
        pass(&s, 100);
        stop(&s);
        t_text(t, stored(&s, "2026-01"),
               fails_over ? "{\"a\":{\"ann\":[1000,2,0,0]}}" : "{\"a\":{\"ann\":[1100,2,0,0]}}");
    }
}

static void test_the_leader_restores_deleted_accounts(struct mst_test *t)
{
    MST_AUTO(site) s = { 0 };
    site_init(&s);
    run(&s, "a1", "ann", 1);
    pass(&s, DAY + HOUR);
    replace_leader(&s); /* This one has only read the first month. */
    pass(&s, 0);
    accounts_server_delete(&s.server);
    pass(&s, 5 * MINUTE);
    t_text(t, stored(&s, "2026-01"), "{\"a\":{\"ann\":[86400,1,0,0]}}");
    t_text(t, stored(&s, "2026-02"), "{\"a\":{\"ann\":[3900,1,1,0]}}");
}

static void test_an_edit_is_kept(struct mst_test *t)
{
    MST_AUTO(site) s = { 0 };
    site_init(&s);
    run(&s, "a1", "ann", 1);
    pass(&s, 400);
    edit(&s, "2026-01", "{\"a\":{\"ann\":[5,1,0,0]}}");
    edit(&s, "remark", "corrected");
    pass(&s, 200);
    t_text(t, stored(&s, "2026-01"), "{\"a\":{\"ann\":[305,1,0,0]}}");
    t_text(t, stored(&s, "remark"), "corrected");
}

static void test_a_refusal_is_reported_and_loses_nothing(struct mst_test *t)
{
    static const int statuses[] = { 403, 409, 500 };
    for (size_t i = 0; i < 2 * MST_COUNT(statuses); i++) {
        const mst_accounts_verb verb = i % 2 ? MST_ACCOUNTS_GET : MST_ACCOUNTS_PATCH;
        MST_AUTO(site) s = { 0 };
        site_init(&s);
        run(&s, "a1", "ann", 1);
        pass(&s, 301);
        s.server.refusals[verb] = statuses[i / 2];
        replace_leader(&s);
        run(&s, "a2", "ann", 1);
        pass(&s, HOUR);
        end(&s, "a2");
        t_int(t, s.server.writes, 2);
        t_int(t, s.server.failures, verb == MST_ACCOUNTS_GET ? 61 : 56);
        s.server.refusals[verb] = 0;
        pass(&s, 100);
        stop(&s);
        t_text(t, stored(&s, "2026-01"), "{\"a\":{\"ann\":[7601,2,0,0]}}");
        s.server.refusals[verb] = statuses[i / 2];
        replace_leader(&s);
        pass(&s, 1);
        stop(&s); /* must end all the same */
    }
}

/* ---- sizes ---- */

struct books {
    struct mst_accounts all, read;
    struct accounts_server server;
};

static void books_done(struct books *b)
{
    mst_accounts_done(&b->all);
    mst_accounts_done(&b->read);
    mst_syms_free(b->all.syms);
    accounts_server_done(&b->server);
}

static struct books books_new(void)
{
    const int64_t start_ns = START_S * MST_NS_PER_S;
    return (struct books){ .all = { mst_syms_new(), start_ns, start_ns }, .server.exists = true };
}

/* User number i uses i GPU seconds in each month. */
static void add_users(struct books *b, const char *team, const char *suffix, int count)
{
    MST_AUTO(mst_arena) arena = { 0 };
    for (int i = 1; i <= count; i++) {
        const mst_sym user = mst_sym_of(b->all.syms, mst_arena_printf(&arena, "%d%s", i, suffix));
        for (int64_t m = 0, at_s = START_S; m < MST_ACCOUNTS_MONTHS; m++) {
            struct mst_month_account *month = mst_accounts_month(&b->all, at_s);
            *mst_accounts_row(&b->all, month, mst_sym_of_text(b->all.syms, team), user) =
                (struct mst_account_sums){ i, 1, 0, 1 };
            at_s = month->until_s;
        }
    }
}

/* Returns the first month as it was stored. */
static const struct mst_month_account *store(struct mst_test *t, struct books *b)
{
    MST_AUTO(mst_buf) patch = { 0 };
    const struct mst_account_sums before = accounts_total(&b->all);
    mst_accounts_rank(&b->all);
    mst_buf_text(&patch, "{\"data\":");
    mst_accounts_write(&b->all, &(struct mst_json_writer){ .out = &patch });
    mst_buf_char(&patch, '}');
    t_int(t, accounts_server_patch(&b->server, mst_buf_span(&patch)), 200);
    size_t bytes = 0;
    MST_EACH_ITEM (key, b->server.data)
        bytes += key->text.n;
    t_ok(t, bytes < 700000);
    b->read = accounts_server_read(&b->server, b->all.syms);
    const struct mst_account_sums after = accounts_total(&b->read);
    t_int(t, after.gpu_seconds, before.gpu_seconds);
    t_int(t, after.jobs, before.jobs);
    t_int(t, after.evictions, before.evictions);
    return b->read.months.v[0];
}

static void test_a_month_names_1000_users(struct mst_test *t)
{
    MST_AUTO(books) b = books_new();
    add_users(&b, "a", "", 1000);
    add_users(&b, "b", "", 300);
    const struct mst_month_account *month = store(t, &b);
    const struct mst_team_row *a = month->teams.v[0];
    t_int(t, a->users.n, 700);
    t_int(t, a->users.v[699]->sums.gpu_seconds, 301);
    t_int(t, a->others.gpu_seconds, 300 * 301 / 2);
    t_int(t, month->teams.v[1]->users.n, 300);
}

static void test_invented_users_crowd_out_nobody_else(struct mst_test *t)
{
    MST_AUTO(books) b = books_new();
    MST_AUTO(mst_buf) suffix = { 0 };
    for (int i = 0; i < 100; i++)
        mst_buf_text(&suffix, "\x01\"\xC3\xA9");
    mst_buf_char(&suffix, '\0');
    add_users(&b, "tenant", suffix.p, MST_TEAM_USERS_MAX + 50);
    add_users(&b, "small", "", 400);
    const struct mst_month_account *month = store(t, &b);
    t_int(t, b.all.months.v[0]->teams.v[0]->users.n, MST_TEAM_USERS_MAX);
    t_int(t, mst_team_row_total(month->teams.v[0]).jobs, MST_TEAM_USERS_MAX + 50);
    t_int(t, month->teams.v[1]->users.n, 400);
    const struct mst_str name = mst_sym_str(b.all.syms, month->teams.v[0]->users.v[0]->name);
    t_ok(t, name.n <= MST_ACCOUNT_NAME_MAX && !mst_str_contains(name, "\xEF\xBF\xBD"));
}

static void test_the_smallest_of_thousands_of_teams_share_a_row(struct mst_test *t)
{
    MST_AUTO(books) b = books_new();
    MST_AUTO(mst_arena) arena = { 0 };
    for (int i = 0; i < 3000; i++)
        add_users(&b, mst_arena_printf(&arena, "%063d", i).p, "", 1);
    add_users(&b, "large", "", 9);
    const struct mst_month_account *month = store(t, &b);
    t_str(t, mst_sym_str(b.all.syms, month->teams.v[0]->name), "large");
    t_int(t, mst_team_row_total(month->teams.v[0]).gpu_seconds, 45);
    t_int(t, month->teams.v[month->teams.n - 1]->name, MST_SYM_EMPTY);
}

static void test_gaps_and_interrupted_jobs_are_bounded(struct mst_test *t)
{
    MST_AUTO(books) b = books_new();
    for (uint32_t i = 1; i <= 2 * MST_INTERRUPTED_JOBS_MAX; i++) {
        mst_accounts_interrupt(&b.all, i, (struct mst_interruptions){ 2, 7 });
        mst_accounts_add_gap(&b.all,
                             (struct mst_accounts_gap){ START_S + 2 * i, START_S + 2 * i + 1 });
    }
    add_users(&b, "a", "", 1);
    (void)store(t, &b);
    t_int(t, mst_accounts_interruptions(&b.read, MST_INTERRUPTED_JOBS_MAX).count, 0);
    t_int(t, mst_accounts_interruptions(&b.read, MST_INTERRUPTED_JOBS_MAX + 1).count, 2);
    t_int(t, b.read.gaps.n, 12);
    t_int(t, b.read.gaps.v[0].from_s, START_S + 2);
}

MST_TEST_MAIN(T(test_writes_come_every_five_minutes_and_at_a_stop),
              T(test_only_team_queues_have_accounts),
              T(test_a_job_counts_in_each_of_the_last_13_months),
              T(test_new_accounts_begin_at_the_takeover),
              T(test_a_failover_loses_only_what_has_ended),
              T(test_a_start_in_the_second_of_a_write_counts_once),
              T(test_an_evicted_job_counts_once_whenever_the_leader_changes),
              T(test_an_interruption_counts_once_across_a_failover),
              T(test_a_job_that_starts_and_is_deleted_before_a_crash_counts),
              T(test_a_late_write_of_the_last_leader_counts_once),
              T(test_a_write_without_an_answer_counts_once),
              T(test_damaged_or_newer_accounts_stay_as_they_are),
              T(test_the_leader_restores_deleted_accounts), T(test_an_edit_is_kept),
              T(test_a_refusal_is_reported_and_loses_nothing), T(test_a_month_names_1000_users),
              T(test_invented_users_crowd_out_nobody_else),
              T(test_the_smallest_of_thousands_of_teams_share_a_row),
              T(test_gaps_and_interrupted_jobs_are_bounded))
