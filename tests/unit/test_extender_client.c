/* Calls that fail, and the calls after them. The others are in golden/extenders.sh. */
#include <pthread.h>
#include <stdatomic.h>

#include "client/extender_client.h"
#include "client_rig.h"

struct peer {
    struct mst_config config;
    struct mst_cfg_extender extender;
    struct mst_extender_client *client;
    struct mst_err err;
    mst_rc rc;
};

static void start(struct peer *p, struct mst_cfg_tls tls)
{
    *p = (struct peer){ .extender = { .verbs = { [MST_VERB_FILTER] = { "f", 1 } },
                                      .timeout_ns = INT64_C(2000000000),
                                      .tls = tls } };
    p->config.extenders.v = &p->extender;
    p->config.extenders.n = 1;
    p->rc = mst_extender_client_new(&p->config, &p->client, &p->err);
}

static void test_client_refusals(struct mst_test *t)
{
    static const struct {
        const char *url, *error;
    } cases[] = {
        { "http://127.0.0.1:1/f",
          "Post \"http://127.0.0.1:1/f\": dial tcp 127.0.0.1:1: connect: connection refused" },
        { "https://127.0.0.1:1/f",
          "Post \"https://127.0.0.1:1/f\": dial tcp 127.0.0.1:1: connect: connection refused" },
        { "ftp://127.0.0.1/f", "Post \"ftp://127.0.0.1/f\": unsupported protocol scheme \"ftp\"" },
        { "x/f", "Post \"x/f\": unsupported protocol scheme \"\"" },
        { "/f", "Post \"/f\": unsupported protocol scheme \"\"" },
        { "http://a b/f", "Post \"http://a b/f\": the URL is not valid" },
    };
    struct peer p;
    start(&p, (struct mst_cfg_tls){ .insecure = true });
    t_int(t, p.rc, MST_OK);
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        MST_AUTO(mst_buf) text = { 0 };
        const struct mst_extender_call call = { .extender = &p.extender, .verb = MST_VERB_FILTER };
        t_case(t, cases[i].url);
        mst_buf_text(&text, "what was there before");
        t_bool(t,
               mst_extender_client_send(p.client, &call, mst_str_of(cases[i].url), MST_STR("{}"),
                                        &text),
               false);
        t_str(t, mst_buf_span(&text), cases[i].error);
    }
    mst_extender_client_free(p.client);
}

static void test_client_files(struct mst_test *t)
{
    struct peer p;
    start(&p, (struct mst_cfg_tls){ .key_file = { "/no/such/key", 12 } });
    t_int(t, p.rc, MST_EIO);
    t_text(t, p.err.text, "couldn't build extenders: open /no/such/key: no such file or directory");
    start(&p,
          (struct mst_cfg_tls){ .key_file = { "/no/such/key", 12 }, .key_data = { "Zg==", 4 } });
    t_int(t, p.rc, MST_OK); /* data goes before the file */
    mst_extender_client_free(p.client);
    mst_extender_client_free(NULL);
}

/* A call blocks, so the server has a thread. */
struct server {
    struct rig rig;
    atomic_bool stop;
};

static void *serve(void *ctx)
{
    struct server *server = ctx;
    while (!server->stop) {
        event_base_loopexit(server->rig.loop, &(struct timeval){ .tv_usec = 10000 });
        event_base_dispatch(server->rig.loop);
    }
    return NULL;
}

/* Returns whether the call's own body came back. */
static bool echoes(struct peer *p, const struct server *server, const char *path, int number)
{
    const struct mst_extender_call call = { .extender = &p->extender, .verb = MST_VERB_FILTER };
    MST_AUTO(mst_buf) text = { 0 };
    char url[128], body[32];
    snprintf(url, sizeof(url), "%s%s", server->rig.url, path);
    snprintf(body, sizeof(body), "[%d]", number);
    return mst_extender_client_send(p->client, &call, mst_str_of(url), mst_str_of(body), &text) &&
           rig_has(&text, body);
}

static void test_client_after_faults(struct mst_test *t)
{
    static const struct rig_answer answers[] = {
        { "/echo", NULL, RIG_ECHO },
        { "/once", NULL, RIG_ECHO_ONCE },
        { "/nothing", NULL, RIG_CLOSE },
    };
    static const struct {
        const char *name, *fault, *path;
        uint32_t connections;
    } cases[] = {
        { "a sound connection is kept", NULL, "/echo", 1 },
        { "each kept connection is closed", NULL, "/once", 20 },
        { "every second answer is lost", "/nothing", "/echo", 40 },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct server server = { 0 };
        struct peer p;
        pthread_t thread;
        t_case(t, cases[i].name);
        rig_begin(&server.rig, answers, MST_COUNT(answers));
        start(&p, (struct mst_cfg_tls){ .insecure = true });
        t_int(t, pthread_create(&thread, NULL, serve, &server), 0);
        for (int n = 1; n <= 20; n++) {
            t_ok(t, echoes(&p, &server, cases[i].path, n));
            if (cases[i].fault)
                t_ok(t, !echoes(&p, &server, cases[i].fault, -n));
        }
        server.stop = true;
        pthread_join(thread, NULL);
        t_int(t, server.rig.connections, cases[i].connections);
        mst_extender_client_free(p.client);
        rig_end(&server.rig);
    }
}

MST_TEST_MAIN(T(test_client_refusals), T(test_client_files), T(test_client_after_faults))
