/* The scheduler's port: what it says before, while and after the scheduler is there. */
#include "daemon/serving.h"

#include <semaphore.h>

#include "https_client.h"
#include "scheduler_rig.h"
#include "tap.h"

struct port {
    struct rig rig;
    struct mst_serving *serving;
    struct mst_control *control;
    struct event_base *wait_loop; /* runs while the test waits for a response */
    sem_t abandoned;
    bool failed;
};

static int explain(void *ctx, struct mst_engine *engine, int64_t now_ns, struct mst_str kind,
                   struct mst_str ns, struct mst_str name, bool json, struct mst_buf *out)
{
    (void)ctx;
    (void)engine;
    mst_buf_printf(out, "[%.*s|%.*s|%.*s|%s|%d]", MST_ARG(kind), MST_ARG(ns), MST_ARG(name),
                   json ? "json" : "text", now_ns > 0);
    return mst_str_is(name, "absent") ? 404 : 200;
}

static void on_failed(void *ctx, struct mst_str problem)
{
    struct port *p = ctx;
    p->failed = problem.n > 0;
}

static void ignore(void *ctx)
{
    (void)ctx;
}

static void on_abandon(void *ctx)
{
    sem_post(&((struct port *)ctx)->abandoned);
}

static void port_start(struct port *p, int64_t stall_ms, const char *config)
{
    struct mst_err err;
    struct mst_str paths[] = { MST_STR("/*") };
    *p = (struct port){ .failed = false };
    rig_init(&p->rig, config, false);
    sem_init(&p->abandoned, 0, 0);
    p->wait_loop = p->rig.loop;
    p->control = mst_control_new(&(struct mst_control_options){ .main_loop = p->rig.loop,
                                                                .stall_ms = stall_ms,
                                                                .heartbeat = ignore,
                                                                .released = ignore,
                                                                .abandon = on_abandon,
                                                                .ctx = p });
    const struct mst_serving_options options = {
        .control = p->control,
        .config = &p->rig.config,
        .flags = { .address = "127.0.0.1", .port = -1, .always_allow_paths = { paths, 1 } },
        .build = { "v", "c", "cc" },
        .explain = explain,
        .failed = on_failed,
        .ctx = p,
    };
    const mst_rc rc = mst_serving_new(&options, &p->serving, &err);
    mst_assert(rc == MST_OK);
    mst_control_start(p->control);
}

static void port_init(struct port *p)
{
    port_start(p, 600000, NULL);
}

static void port_done(struct port *p)
{
    mst_control_stop(p->control);
    mst_serving_free(p->serving);
    mst_control_free(p->control);
    sem_destroy(&p->abandoned);
    rig_done(&p->rig);
}

/* The answer to METHOD PATH has this status and holds this text. */
static void ask(struct mst_test *t, struct port *p, const char *method, const char *path,
                const char *status, const char *text)
{
    MST_AUTO(mst_buf) request = { 0 };
    mst_buf_printf(&request, "%s %s HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n", method,
                   path);
    struct test_client c = { .port = mst_serving_port(p->serving),
                             .send = mst_buf_span(&request),
                             .answers = 1 };
    t_case(t, path);
    test_client_run(&c, p->wait_loop);
    const struct mst_str got = mst_buf_span(&c.got);
    t_ok(t, memmem(got.p, got.n, status, strlen(status)));
    t_ok(t, memmem(got.p, got.n, text, strlen(text)));
    if (!memmem(got.p, got.n, text, strlen(text)))
        t_fail(t, "got: %.*s", MST_ARG(got));
    mst_buf_done(&c.got);
}

static void test_before_the_scheduler(struct mst_test *t)
{
    struct port p;
    port_init(&p);
    ask(t, &p, "GET", "/healthz", " 200 ", "ok");
    ask(t, &p, "GET", "/livez", " 200 ", "ok");
    ask(t, &p, "GET", "/readyz", " 500 ", "[-]sched-handler-sync failed");
    ask(t, &p, "GET", "/metrics", " 200 ", "\nkubernetes_build_info{");
    ask(t, &p, "GET", "/metrics/resources", " 200 ", "Content-Length: 0\r\n");
    ask(t, &p, "DELETE", "/metrics/resources", " 200 ", "metrics reset");
    ask(t, &p, "GET", "/metrics/slis", " 200 ",
        "\nkubernetes_healthcheck{name=\"sched-handler-sync\",type=\"readyz\"} 0\n");
    ask(t, &p, "GET", "/configz", " 200 ", "{\"componentconfig\":{\"apiVersion\":");
    ask(t, &p, "GET", "/debug/explain/a/b", " 503 ", "not connected yet");
    port_done(&p);
}

static void test_configz_hides_credentials(struct mst_test *t)
{
    struct port p;
    port_start(&p, 600000,
               "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, "
               "extenders: [{urlPrefix: 'https://ann:SECRET@127.0.0.1:1/x?token=SECRET', "
               "tlsConfig: {certData: Y2VydA==, keyData: a2V5}}]}");
    ask(t, &p, "GET", "/configz", " 200 ", "\"urlPrefix\":\"https://ann:***@127.0.0.1:1/x?***\"");
    ask(t, &p, "GET", "/configz", " 200 ", "{\"insecure\":false,\"certData\":\"Y2VydA==\"}");
    t_str(t, p.rig.config.extenders.v[0].tls.key_data, "a2V5");
    port_done(&p);
}

static void test_with_the_scheduler(struct mst_test *t)
{
    struct port p;
    port_init(&p);
    mst_serving_show(p.serving, p.rig.scheduler);
    ask(t, &p, "GET", "/readyz", " 500 ", "[-]sched-handler-sync failed");
    sync_all();
    feed_of(MST_KIND_NODE)->health.forbidden = true;
    mst_serving_show(p.serving, p.rig.scheduler);
    ask(t, &p, "GET", "/readyz/sched-handler-sync", " 500 ", "sync: Node (forbidden)");
    feed_of(MST_KIND_NODE)->health.forbidden = false;
    struct mst_reflector *groups = feed_of(MST_KIND_POD_GROUP);
    groups->health.forbidden = true;
    groups->options.availability(groups->options.ctx, MST_API_FORBIDDEN);
    mst_serving_show(p.serving, p.rig.scheduler);
    ask(t, &p, "GET", "/readyz", " 200 ", "ok");
    ask(t, &p, "GET", "/metrics", " 200 ",
        "unavailable{reason=\"Forbidden\",resource=\"podgroups.scheduling.k8s.io\"} 1\n");
    groups->options.availability(groups->options.ctx, MST_API_AVAILABLE);
    ask(t, &p, "GET", "/metrics", " 200 ",
        "unavailable{reason=\"Forbidden\",resource=\"podgroups.scheduling.k8s.io\"} 0\n");
    ask(t, &p, "GET", "/metrics", " 200 ", "scheduler_pending_pods{queue=\"active\"} 0");
    mst_serving_collected(p.serving, 250 * MST_NS_PER_MS);
    ask(t, &p, "GET", "/metrics", " 200 ",
        "\nmuster_symbol_collection_duration_seconds_sum 0.25\n");
    apply(&p.rig, "{kind: Pod, apiVersion: v1, metadata: {name: r, namespace: default, uid: r}, "
                  "spec: {containers: "
                  "[{name: c, resources: {limits: {cpu: 1500m}}}]}}");
    ask(t, &p, "GET", "/metrics/resources", " 200 ",
        "\nkube_pod_resource_limit{namespace=\"default\",node=\"\",pod=\"r\",priority=\"0\","
        "resource=\"cpu\",scheduler=\"default-scheduler\",unit=\"cores\"} 1.5\n");
    mst_serving_ending(p.serving);
    ask(t, &p, "GET", "/readyz", " 500 ", "[-]shutdown failed");
    ask(t, &p, "GET", "/livez", " 200 ", "ok");
    port_done(&p);
}

static void test_counts_of_every_component(struct mst_test *t)
{
    const struct mst_request_seen seen = { .host = MST_STR("127.0.0.1:6443"),
                                           .method = "GET",
                                           .status = 404,
                                           .limited_ns = -1,
                                           .took_ns = 1000 };
    struct port p;
    port_init(&p);
    mst_serving_seen(p.serving, &seen);
    ask(t, &p, "GET", "/metrics", " 200 ",
        "rest_client_requests_total{code=\"404\",host=\"127.0.0.1:6443\",method=\"GET\"} 1\n");
    ask(t, &p, "GET", "/metrics", " 200 ", "\nmuster_build_info{commit=\"c\",");
    ask(t, &p, "GET", "/livez", " 200 ", "ok");
    ask(t, &p, "GET", "/livez", " 200 ", "ok");
    ask(t, &p, "GET", "/metrics/slis", " 200 ",
        "kubernetes_healthchecks_total{name=\"ping\",status=\"success\",type=\"livez\"} 2\n");
    ask(t, &p, "DELETE", "/metrics", " 200 ", "metrics reset");
    ask(t, &p, "GET", "/metrics", " 200 ", "\nkubernetes_build_info{");
    ask(t, &p, "GET", "/metrics/slis", " 200 ", "type=\"livez\"} 2\n");
    ask(t, &p, "DELETE", "/metrics/slis", " 200 ", "metrics reset");
    ask(t, &p, "GET", "/livez", " 200 ", "ok");
    ask(t, &p, "GET", "/metrics/slis", " 200 ", "type=\"livez\"} 1\n");
    port_done(&p);
}

static void test_explains(struct mst_test *t)
{
    struct port p;
    port_init(&p);
    mst_serving_show(p.serving, p.rig.scheduler);
    ask(t, &p, "GET", "/debug/explain/a/b", " 200 ", "[|a|b|text|1]");
    ask(t, &p, "GET", "/debug/explain/pods/a/b?output=json", " 200 ", "[pods|a|b|json|1]");
    ask(t, &p, "GET", "/debug/explain/podgroups/a/b?output=text", " 200 ", "[podgroups|a|b|text");
    ask(t, &p, "GET", "/debug/explain/a/absent", " 404 ", "absent");
    ask(t, &p, "GET", "/debug/explain/a/b?output=yaml", " 400 ", "text and json are allowed");
    ask(t, &p, "GET", "/debug/explain", " 404 ", "ask for /debug/explain/NAMESPACE/NAME");
    ask(t, &p, "GET", "/debug/explain/a", " 404 ", "ask for");
    ask(t, &p, "GET", "/debug/explain//b", " 404 ", "ask for");
    ask(t, &p, "GET", "/debug/explain/nodes/a/b", " 404 ", "ask for");
    ask(t, &p, "GET", "/debug/explain/pods/a/b/c", " 404 ", "ask for");
    ask(t, &p, "POST", "/debug/explain/a/b", " 405 ", "only GET");
    ask(t, &p, "GET", "/nothing", " 404 ", "");
    port_done(&p);
}

static void test_nothing_is_served(struct mst_test *t)
{
    struct rig rig;
    struct mst_err err;
    struct mst_serving *serving;
    rig_init(&rig, NULL, false);
    const struct mst_serving_options options = { .config = &rig.config };
    t_int(t, mst_serving_new(&options, &serving, &err), MST_OK);
    t_int(t, mst_serving_port(serving), 0);
    t_ok(t, mst_serving_stats(serving));
    mst_serving_free(serving);
    rig_done(&rig);
}

static void test_port_in_use(struct mst_test *t)
{
    struct port p;
    struct mst_err err;
    struct mst_serving *second = NULL;
    port_init(&p);
    mst_control_stop(p.control);
    const struct mst_serving_options options = {
        .control = p.control,
        .config = &p.rig.config,
        .flags = { .address = "127.0.0.1", .port = mst_serving_port(p.serving) },
    };
    t_int(t, mst_serving_new(&options, &second, &err), MST_EIO);
    t_ok(t, !second);
    port_done(&p);
}

static void test_probes_do_not_need_the_main_loop(struct mst_test *t)
{
    struct port p;
    port_init(&p);
    p.wait_loop = event_base_new();
    ask(t, &p, "GET", "/livez?verbose", " 200 ", "[+]scheduling-loop ok");
    ask(t, &p, "GET", "/readyz", " 500 ", "[-]sched-handler-sync failed");
    event_base_free(p.wait_loop);
    port_done(&p);
}

static void test_stalled_main_loop_fails_livez(struct mst_test *t)
{
    struct port p;
    port_start(&p, 1, NULL);
    sem_wait(&p.abandoned);
    ask(t, &p, "GET", "/livez", " 500 ", "[-]scheduling-loop failed");
    port_done(&p);
}

static void keep_line(void *buf, const char *line, size_t n)
{
    mst_buf_add(buf, line, n);
}

static int64_t no_time(void *ctx)
{
    (void)ctx;
    return 0;
}

static void test_stall_names_the_entity(struct mst_test *t)
{
    for (int finished = 0; finished <= 1; finished++) {
        MST_AUTO(mst_buf) lines = { 0 };
        const struct mst_log log = { .write = keep_line, .clock = no_time, .ctx = &lines };
        struct port p = { .failed = false };
        rig_init(&p.rig, NULL, false);
        sem_init(&p.abandoned, 0, 0);
        p.control = mst_control_new(&(struct mst_control_options){ .main_loop = p.rig.loop,
                                                                   .log = &log,
                                                                   .stall_ms = 1,
                                                                   .heartbeat = ignore,
                                                                   .released = ignore,
                                                                   .abandon = on_abandon,
                                                                   .ctx = &p });
        mst_control_set_subject(p.control,
                                &(struct mst_subject){ "attempt", MST_ENTITY_GROUP, MST_STR("team"),
                                                       MST_STR("train") });
        if (finished)
            mst_control_set_subject(p.control, NULL);
        mst_control_start(p.control);
        sem_wait(&p.abandoned);
        port_done(&p);
        mst_buf_char(&lines, 0);
        t_ok(
            t,
            strstr(mst_buf_span(&lines).p,
                   finished
                       ? "milliseconds=1\n"
                       : "during=\"attempt\" kind=\"PodGroup\" namespace=\"team\" name=\"train\""));
    }
}

MST_TEST_MAIN(T(test_probes_do_not_need_the_main_loop), T(test_stalled_main_loop_fails_livez),
              T(test_stall_names_the_entity), T(test_before_the_scheduler),
              T(test_configz_hides_credentials), T(test_with_the_scheduler),
              T(test_counts_of_every_component), T(test_explains), T(test_nothing_is_served),
              T(test_port_in_use))
