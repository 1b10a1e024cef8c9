/* API discovery: version preference, retries and later rounds. */
#include "watch/discover.h"

#include "fake_client.h"
#include "tap.h"

struct rig {
    struct mst_client client;
    struct mst_discovery *discovery;
    struct mst_served_apis served;
    int told;
};

static void on_done(void *ctx, const struct mst_served_apis *served)
{
    struct rig *rig = ctx;
    rig->served = *served;
    rig->told++;
}

static void rig_init(struct rig *rig)
{
    *rig = (struct rig){ .client = { .loop = event_base_new() } };
    const struct mst_discovery_options options = {
        .loop = rig->client.loop,
        .client = &rig->client,
        .wanted = { [MST_KIND_POD_GROUP] = true, [MST_KIND_COMPOSITE_POD_GROUP] = true },
        .period_ms = 1,
        .done = on_done,
        .ctx = rig
    };
    rig->discovery = mst_discovery_new(&options);
}

static void rig_done(struct rig *rig)
{
    mst_discovery_free(rig->discovery);
    event_base_free(rig->client.loop);
}

static void answer(struct mst_test *t, struct rig *rig, const char *path, int status,
                   const char *body)
{
    fake_next(&rig->client, 5000);
    t_int(t, rig->client.n, 1);
    struct mst_request_handle *h = rig->client.pending[0];
    t_str(t, mst_buf_span(&h->path), path);
    const struct mst_reply reply = { .net = status ? MST_NET_OK : MST_NET_REFUSED,
                                     .status = status,
                                     .retry_after_s = -1,
                                     .body = mst_str_of(body),
                                     .problem = MST_STR("no") };
    fake_finish(h, &reply);
}

#define BETA "/apis/scheduling.k8s.io/v1beta1"
#define ALPHA "/apis/scheduling.k8s.io/v1alpha3"
#define GROUPS "{\"resources\":[{\"name\":\"workloads\"},{\"name\":\"podgroups\"}]}"
#define BOTH "{\"resources\":[{\"name\":\"podgroups\"},{\"name\":\"compositepodgroups\"}]}"

static const struct {
    const char *name;
    int beta_status;
    const char *beta;
    int alpha_status;
    const char *alpha, *version;
    bool composites;
} cases[] = {
    { "both versions", 200, GROUPS, 200, BOTH, "v1beta1", true },
    { "the old one only", 404, "", 200, GROUPS, "v1alpha3", false },
    { "none", 404, "", 404, "", NULL, false },
    { "a version without groups", 200, "{\"resources\":[]}", 404, "", NULL, false },
    { "not allowed to look", 403, "", 403, "", "v1beta1", true },
    { "no JSON", 200, "]", 200, "{}", NULL, false },
    { "wrong types", 200, "{\"resources\":[1,{\"name\":2}]}", 200, "{\"resources\":7}", NULL,
      false },
};

static void test_versions(struct mst_test *t)
{
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct rig rig;
        t_case(t, cases[i].name);
        rig_init(&rig);
        answer(t, &rig, BETA, cases[i].beta_status, cases[i].beta);
        t_int(t, rig.told, 0);
        answer(t, &rig, ALPHA, cases[i].alpha_status, cases[i].alpha);
        t_int(t, rig.told, 1);
        if (cases[i].version)
            t_text(t,
                   rig.served.version[MST_KIND_POD_GROUP] ? rig.served.version[MST_KIND_POD_GROUP]
                                                          : "-",
                   cases[i].version);
        else
            t_ok(t, !rig.served.version[MST_KIND_POD_GROUP]);
        t_bool(t, rig.served.version[MST_KIND_COMPOSITE_POD_GROUP] != NULL, cases[i].composites);
        rig_done(&rig);
    }
}

/* A server that is not there yet is asked again; freeing in between leaves nothing behind. */
static void test_asks_again(struct mst_test *t)
{
    static const int failures[] = { 0, 429, 401 };
    struct rig rig;
    rig_init(&rig);
    for (size_t i = 0; i < MST_COUNT(failures); i++) {
        answer(t, &rig, BETA, failures[i], "");
        t_int(t, rig.client.n, 0);
        event_base_loop(rig.client.loop, EVLOOP_ONCE);
        t_int(t, rig.client.n, 1);
    }
    answer(t, &rig, BETA, 200, GROUPS);
    t_int(t, rig.client.n, 1);
    rig_done(&rig);
    t_int(t, rig.client.n, 0);
    t_int(t, rig.told, 0);
}

static void test_later_rounds(struct mst_test *t)
{
    static const struct {
        int status;
        bool served;
    } rounds[] = { { 404, false }, { 403, false }, { 503, false }, { 200, true },
                   { 403, true },  { 503, true },  { 404, false } };
    struct rig rig;
    rig_init(&rig);
    for (size_t i = 0; i < MST_COUNT(rounds); i++) {
        answer(t, &rig, BETA, rounds[i].status, GROUPS);
        answer(t, &rig, ALPHA, 404, "");
        t_int(t, rig.told, i + 1);
        t_bool(t, rig.served.version[MST_KIND_POD_GROUP] != NULL, rounds[i].served);
    }
    rig_done(&rig);
}

/* A failing server is awaited without a limit, and a failing group for three rounds. */
static void test_failing_group(struct mst_test *t)
{
    for (int whole_server = 0; whole_server < 2; whole_server++) {
        struct rig rig;
        rig_init(&rig);
        for (int round = 0; round < 3; round++) {
            t_int(t, rig.told, 0);
            answer(t, &rig, BETA, 503, "");
            answer(t, &rig, ALPHA, whole_server ? 500 : 404, "");
        }
        t_int(t, rig.told, !whole_server);
        t_bool(t, rig.served.version[MST_KIND_POD_GROUP] != NULL, !whole_server);
        rig_done(&rig);
    }
}

MST_TEST_MAIN(T(test_failing_group), T(test_later_rounds), T(test_versions), T(test_asks_again))
