/* PostFilter and PodGroupPostFilter with a second plugin, before and after DefaultPreemption. */
#include "engine_helper.h"
#include "framework/post_filter.h"
#include "tap.h"

static mst_code answer;

static void own_hook(const struct mst_view *view, const void *instance,
                     const struct mst_post_filter *in, struct mst_status *out)
{
    (void)instance;
    out->code = answer;
    out->reason =
        mst_arena_printf(in->arena, "saw %.*s %s",
                         MST_ARG(view->cluster->pods.v[in->pods[0].pod].name),
                         in->pods[0].verdict[0] == MST_VERDICT_OK ? "accepted" : "rejected");
}

static const struct mst_plugin own = { .name = "Own",
                                       .post_filter = own_hook,
                                       .group_post_filter = own_hook };

/* A plugin that a point lists itself runs before those of the default set. */
static struct host *start(bool first, const struct mst_plugin **plugins)
{
    struct host *h = host_new(false);
    mst_engine_free(h->engine);
    h->engine = NULL;
    for (uint32_t i = 0; i < h->registry.n; i++)
        plugins[i] = h->registry.v[i];
    plugins[h->registry.n++] = &own;
    h->registry.v = plugins;
    mst_config_done(&h->config);
    h->config = (struct mst_config){ 0 };
    mst_gates_default(&h->config.gates, false);
    const char *set = first ? "{enabled: [{name: Own}]}" : "{}";
    const struct mst_str text = mst_arena_printf(
        &h->arena,
        "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
        "profiles: [{plugins: {postFilter: %s, podGroupPostFilter: %s}}]\n",
        set, set);
    if (!mst_config_read(&h->config, &h->registry, h->syms, text, &h->diags))
        host_die(h, "configuration");
    host_start(h);
    return h;
}

static void test_post_filter_order_and_codes(struct mst_test *t)
{
    static const struct {
        const char *name;
        bool first;
        mst_code code;
        int priority;
        const char *group;
        bool evicts;
        const char *text; /* NULL: the plugin's reason is not reported */
    } cases[] = {
        { "reasons are joined", true, MST_UNSCHEDULABLE, 0, NULL, false,
          "cpu. saw a rejected, preemption: 0/1" },
        { "preemption follows", true, MST_UNSCHEDULABLE, 5, NULL, true, NULL },
        { "unresolvable ends the point", true, MST_UNRESOLVABLE, 5, NULL, false,
          "cpu. saw a rejected" },
        { "preemption ends the point", false, MST_UNRESOLVABLE, 5, NULL, true, NULL },
        { "a group preempts", true, MST_UNSCHEDULABLE, 5, "g", true, NULL },
        { "an error is the group's", true, MST_ERROR, 5, "g", false,
          "error in \"Own\" PodGroupPostFilter plugins: saw a rejected" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        const struct mst_plugin *plugins[MST_SLOTS_MAX];
        struct host *h = start(cases[i].first, plugins);
        t_case(t, cases[i].name);
        answer = cases[i].code;
        host_node(h, "n1", "cpu: 1", NULL);
        host_add(h, (struct host_pod_spec){ .name = "low", .more = "nodeName: n1" });
        host_gang(h, "g", 1, "priorityClassName: p5");
        host_add(h, (struct host_pod_spec){
                        .name = "a", .group = cases[i].group, .priority = cases[i].priority });
        host_run(h);
        const char *log = mst_arena_str(&h->arena, host_log(h)).p;
        t_bool(t, h->last_eviction != 0, cases[i].evicts);
        t_bool(t, strstr(log, cases[i].text ? cases[i].text : "saw a") != NULL,
               cases[i].text != NULL);
        host_free(h);
    }
}

MST_TEST_MAIN(T(test_post_filter_order_and_codes))
