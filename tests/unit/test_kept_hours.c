/*
 * test_kept_hours.c - the hours of renamed and removed queues, of each user's models, and of the
 * months beyond a year.
 */
#include "accounts_site.h"
#include "tap.h"

static void set_queues(struct site *s, const char *list)
{
    host_apply(s->h, TEXT(s,
                          "{apiVersion: v1, kind: ConfigMap, metadata: {name: muster-queues, "
                          "namespace: default}, data: {queues.yaml: \"[%s]\"}}",
                          list));
}

static void set_model(struct site *s, const char *model)
{
    host_apply(s->h, TEXT(s,
                          "{apiVersion: v1, kind: Node, metadata: {name: n1, uid: n1, labels: "
                          "{nvidia.com/gpu.product: %s}}, status: {allocatable: {cpu: 64, pods: "
                          "99, nvidia.com/gpu: 8}}}",
                          model));
}

static const char *published_from(struct site *s, const char *key)
{
    const char *from = strstr(TEXT(s, "%.*s", MST_ARG(s->server.spending)), key);
    return from ? from + strlen(key) + strlen("\":") : "nothing";
}

/* ---- queues ---- */

static void test_a_running_pod_charges_the_queue_that_it_is_in(struct mst_test *t)
{
    MST_AUTO(site) s = {};
    site_init(&s);
    set_queues(&s, "{name: a, namespaces: [default]}");
    run(&s, "a1", "ann", 2);
    pass(&s, 600);
    set_queues(&s, "{name: after, namespaces: [default]}");
    pass(&s, 400);
    end(&s, "a1");
    pass(&s, 100);
    stop(&s);
    t_text(t, stored(&s, "2026-01"),
           "{\"a\":{\"ann\":[1200,1,0,0]},\"after\":{\"ann\":[800,0,0,0]}}");
}

static void test_the_parents_of_a_removed_team_outlast_leaders(struct mst_test *t)
{
    MST_AUTO(site) s = {};
    site_init(&s);
    set_queues(&s, "{name: top, allocation: 9}, {name: lab, parent: top}, {name: idle, parent: "
                   "lab}, {name: a, parent: lab, namespaces: ['*']}");
    run(&s, "a1", "ann", 1);
    pass(&s, 100);
    end(&s, "a1");
    pass(&s, 1);
    stop(&s);
    set_queues(&s, "{name: top, allocation: 9}, {name: b, parent: top, namespaces: ['*']}");
    replace_leader(&s);
    pass(&s, 600);
    accounts_server_delete(&s.server); /* The leader restores them too. */
    pass(&s, 600);
    t_text(t, stored(&s, "parents.json"), "{\"a\":\"lab\",\"lab\":\"top\",\"b\":\"top\"}");
    t_text(t, published_from(&s, "parents"),
           "{\"a\":\"lab\",\"lab\":\"top\"},\"held\":[],\"teams\":{\"a\":{\"\":[100,100]}}}");
}

static void test_each_leader_publishes_what_the_teams_hold(struct mst_test *t)
{
    MST_AUTO(site) s = { .queue = ", allocation: 1000" };
    site_init(&s);
    set_model(&s, "H100");
    run(&s, "a1", "ann", 2);
    run(&s, "a2", "bob", 3);
    pass(&s, 300);
    const char *const both = "[[\"a\",\"H100\",5000]],\"teams\":{\"a\":{\"H100\":[1500,1500]}}}";
    t_text(t, published_from(&s, "held"), both);
    s.server.spending.n = 0;
    replace_leader(&s);
    pass(&s, 1);
    t_text(t, published_from(&s, "held"), both);
}

/* ---- the models of users ---- */

static void test_users_keep_their_models_across_leaders_and_a_rollback(struct mst_test *t)
{
    MST_AUTO(site) s = {};
    site_init(&s);
    set_model(&s, "H100");
    run(&s, "a1", "ann", 2);
    pass(&s, 100);
    set_model(&s, "T4");
    run(&s, "a2", "bob", 1);
    pass(&s, 50);
    stop(&s);
    t_text(
        t, stored(&s, "2026-01.users"),
        "{\"models\":[\"H100\",\"T4\"],\"teams\":{\"a\":{\"ann\":[1,200,2,100],\"bob\":[2,50]}}}");
    /* Release 0.13.0 adds hours, has no room for a user, and expires a month. */
    edit(&s, "2026-01", "{\"a\":{\"ann\":[1300,1,0,0],\"\":[50,1,0,0]}}");
    edit(&s, "2024-12.users", stored(&s, "2026-01.users"));
    end(&s, "a2");
    replace_leader(&s);
    pass(&s, 10);
    stop(&s);
    t_text(t, stored(&s, "2026-01"), "{\"a\":{\"ann\":[1320,1,0,0],\"\":[50,1,0,0]}}");
    t_text(t, stored(&s, "2026-01.users"),
           "{\"models\":[\"H100\",\"T4\"],\"teams\":{\"a\":{\"ann\":[1,200,2,120]}}}");
    t_text(t, stored(&s, "2024-12.users"), "absent");
}

static void test_damage_to_the_further_keys_is_named(struct mst_test *t)
{
    static const char *const cases[][2] = {
        { "parents.json", "[]" },
        { "parents.json", "{\"a\":7}" },
        { "2026-01.users", "{\"models\":[],\"teams\":{\"a\":[]}}" },
        { "2026-01.users", "{\"models\":[],\"teams\":{\"a\":{\"ann\":[1,5]}}}" },
        { "old.2024-12", "{" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        MST_AUTO(site) s = {};
        site_init(&s);
        run(&s, "a1", "ann", 1);
        pass(&s, 310);
        edit(&s, cases[i][0], cases[i][1]);
        pass(&s, 310);
        t_ok(t, strstr(s.server.failure.text, TEXT(&s, "damaged in the key %s", cases[i][0])) !=
                    nullptr);
    }
}

/* ---- months ---- */

/* Stores the 24 months of 2024 and 2025 as an earlier leader would, each of about that size. */
static void store_two_years(struct site *s, int bytes)
{
    site_init(s);
    pass(s, 0);
    stop(s);
    for (int m = 0; m < 24; m++)
        edit(s, TEXT(s, "%s%d-%02d", m < 12 ? "old." : "", 2024 + m / 12, m % 12 + 1),
             TEXT(s, "{\"a\":{\"ann\":[%d,1,0,0]}}%*s", m + 1, bytes, ""));
    edit(s, "accounts.json",
         "{\"version\":1,\"since\":\"2024-01-01T00:00:00Z\",\"until\":\"2026-01-31T00:00:00Z\","
         "\"gaps\":[],\"interrupted\":[]}");
}

static void test_25_months_are_kept_while_they_fit(struct mst_test *t)
{
    static const struct {
        int bytes, months;
        const char *since;
    } cases[] = { { 0, 25, "2024-02" }, { 39000, 17, "2024-10" }, { 53900, 13, "2025-02" } };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        MST_AUTO(site) s = {};
        store_two_years(&s, cases[i].bytes);
        replace_leader(&s);
        pass(&s, DAY + HOUR);
        MST_AUTO(mst_accounts) read = accounts_server_read(&s.server, s.h->syms);
        size_t bytes = 0;
        MST_EACH_ITEM (key, s.server.data)
            bytes += key->name.n + key->text.n;
        t_ok(t, bytes + MST_DETAILED_MONTH_BYTES < 750000);
        t_int(t, read.months.n, cases[i].months);
        t_ok(t, strstr(stored(&s, "accounts.json"), TEXT(&s, "since\":\"%s-01T", cases[i].since)) !=
                    nullptr);
        t_text(t, stored(&s, "2025-01"), "absent");
        t_int(t, strcmp(stored(&s, "old.2025-01"), "absent") != 0, cases[i].months > 13);
    }
}

/* In these edits, 0.13.0 has led into February, and has deleted what it knows of last January. */
static void test_the_older_months_outlast_a_rollback(struct mst_test *t)
{
    MST_AUTO(site) s = {};
    store_two_years(&s, 0);
    t_int(t, accounts_server_patch(&s.server, MST_STR("{\"data\":{\"2025-01\":null}}")), 200);
    edit(&s, "accounts.json",
         "{\"version\":1,\"since\":\"2025-02-01T00:00:00Z\",\"until\":\"2026-02-01T00:00:00Z\","
         "\"gaps\":[],\"interrupted\":[]}");
    s.h->now += DAY * HOST_SECOND;
    for (int leaders = 0; leaders < 2; leaders++) {
        replace_leader(&s);
        pass(&s, 300);
    }
    t_text(t, stored(&s, "old.2024-12"), "{\"a\":{\"ann\":[12,1,0,0]}}");
    t_text(t, stored(&s, "accounts.json"),
           "{\"version\":1,\"since\":\"2024-02-01T00:00:00Z\",\"until\":\"2026-02-01T00:10:00Z\","
           "\"gaps\":[\"2025-01-01T00:00:00Z\",\"2025-02-01T00:00:00Z\"],\"interrupted\":[],"
           "\"weights\":{}}");
}

MST_TEST_MAIN(T(test_a_running_pod_charges_the_queue_that_it_is_in),
              T(test_the_parents_of_a_removed_team_outlast_leaders),
              T(test_each_leader_publishes_what_the_teams_hold),
              T(test_users_keep_their_models_across_leaders_and_a_rollback),
              T(test_damage_to_the_further_keys_is_named),
              T(test_25_months_are_kept_while_they_fit),
              T(test_the_older_months_outlast_a_rollback))
