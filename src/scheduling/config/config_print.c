/*
 * config_print.c - a configuration as a document that says everything: defaults filled in, plugins
 * listed point by point.
 *
 * Owns:       nothing.
 * Invariants: reading what is written, under the same profile and gates, gives the same
 *             configuration, and writing that gives the same text.
 * Not here:   YAML, files, the table (cli/cmd_config.c).
 * Source:     kubernetes v1.37 pkg/scheduler/apis/config/v1/defaults.go.
 */
#include "base/sort.h"
#include "codec/yaml.h"
#include "config/config_internal.h"

#define VERSION "kubescheduler.config.k8s.io/v1"

struct printing {
    const struct mst_config *config;
    struct mst_arena *arena;
    struct mst_json_writer *w;
};

/* ---- args ---- */

static void put_args(const struct printing *p, const struct mst_args_reader *r,
                     const struct mst_cfg_used *used)
{
    const struct mst_registry linked = { &used->plugin, used->plugin != NULL };
    const struct mst_plugin *plugin = mst_args_plugin(&linked, used->name);
    if (!plugin || (plugin->own_args && (!used->args || p->config->upstream)))
        return;
    mst_assert(plugin->print_args);
    mst_jw_object_begin(p->w);
    mst_jw_put_str(p->w, "name", used->name);
    mst_jw_put_object(p->w, "args");
    mst_jw_put_str(p->w, "apiVersion", MST_STR(VERSION));
    mst_jw_put_str(p->w, "kind", mst_arena_printf(p->arena, "%sArgs", plugin->name));
    plugin->print_args(r, used->args, p->w);
    mst_jw_object_end(p->w);
    mst_jw_object_end(p->w);
}

static int by_name(const void *a, const void *b, void *ctx)
{
    (void)ctx;
    return mst_str_cmp(((const struct mst_cfg_used *)a)->name,
                       ((const struct mst_cfg_used *)b)->name);
}

/* By name, as upstream adds defaults. Args of disabled plugins have no effect and are left out. */
static void put_plugin_config(const struct printing *p, const struct mst_cfg_profile *profile)
{
    MST_AUTO(mst_diags) checked_before = { 0 };
    const struct mst_args_reader reader = { .syms = mst_syms_new(),
                                            .arena = p->arena,
                                            .diags = &checked_before,
                                            .gates = &p->config->gates,
                                            .own_fields = !p->config->upstream };
    struct mst_cfg_used *used = MST_NEW_N(p->arena, struct mst_cfg_used, profile->used.n);
    memcpy(used, profile->used.v, profile->used.n * sizeof(*used));
    mst_sort(used, profile->used.n, sizeof(*used), by_name, NULL);
    mst_jw_put_array(p->w, "pluginConfig");
    for (uint32_t i = 0; i < profile->used.n; i++)
        put_args(p, &reader, &used[i]);
    mst_jw_array_end(p->w);
    mst_syms_free(reader.syms);
}

/* ---- plugins ---- */

static bool runs_anywhere(const struct mst_cfg_profile *profile, struct mst_str name)
{
    for (uint32_t point = 0; point < MST_CFG_POINT_COUNT; point++)
        for (uint32_t i = 0; i < profile->named[point].n; i++)
            if (mst_str_eq(profile->named[point].v[i].name, name))
                return true;
    return false;
}

static void put_everything_disabled(const struct printing *p)
{
    mst_jw_put_array(p->w, "disabled");
    mst_jw_object_begin(p->w);
    mst_jw_put_str(p->w, "name", MST_STR("*"));
    mst_jw_object_end(p->w);
    mst_jw_array_end(p->w);
}

/*
 * Nothing comes from the default set; what is built but runs nowhere (every point disables it) is
 * named there all the same. Returns whether there is such a plugin.
 */
static bool put_multi_point(const struct printing *p, const struct mst_cfg_profile *profile)
{
    bool idle = false;
    mst_jw_put_object(p->w, "multiPoint");
    for (uint32_t i = 0; i < profile->used.n; i++) {
        if (runs_anywhere(profile, profile->used.v[i].name))
            continue;
        if (!idle)
            mst_jw_put_array(p->w, "enabled");
        idle = true;
        mst_jw_object_begin(p->w);
        mst_jw_put_str(p->w, "name", profile->used.v[i].name);
        mst_jw_object_end(p->w);
    }
    if (idle)
        mst_jw_array_end(p->w);
    put_everything_disabled(p);
    mst_jw_object_end(p->w);
    return idle;
}

static void put_plugins(const struct printing *p, const struct mst_cfg_profile *profile)
{
    mst_jw_put_object(p->w, "plugins");
    const bool idle = put_multi_point(p, profile);
    for (uint32_t point = 0; point < MST_CFG_POINT_COUNT; point++) {
        if (!idle && profile->named[point].n == 0)
            continue;
        mst_jw_key(p->w, mst_cfg_point_key((mst_cfg_point)point));
        mst_jw_object_begin(p->w);
        mst_jw_put_array(p->w, "enabled");
        for (uint32_t i = 0; i < profile->named[point].n; i++) {
            mst_jw_object_begin(p->w);
            mst_jw_put_str(p->w, "name", profile->named[point].v[i].name);
            if (mst_cfg_point_scores((mst_cfg_point)point))
                mst_jw_put_int(p->w, "weight", profile->named[point].v[i].weight);
            mst_jw_object_end(p->w);
        }
        mst_jw_array_end(p->w);
        if (idle)
            put_everything_disabled(p);
        mst_jw_object_end(p->w);
    }
    mst_jw_object_end(p->w);
}

/* ---- the document ---- */

static void put_profiles(const struct printing *p)
{
    mst_jw_put_array(p->w, "profiles");
    for (uint32_t i = 0; i < p->config->profiles.n; i++) {
        const struct mst_cfg_profile *profile = &p->config->profiles.v[i];
        mst_jw_object_begin(p->w);
        mst_jw_put_str(p->w, "schedulerName", profile->scheduler_name);
        if (profile->percentage_of_nodes.set)
            mst_jw_put_int(p->w, "percentageOfNodesToScore", profile->percentage_of_nodes.value);
        put_plugins(p, profile);
        put_plugin_config(p, profile);
        mst_jw_object_end(p->w);
    }
    mst_jw_array_end(p->w);
}

static void put_leader_election(const struct printing *p)
{
    const struct mst_cfg_leader_election *l = &p->config->leader;
    mst_jw_put_object(p->w, "leaderElection");
    mst_jw_put_bool(p->w, "leaderElect", l->elect);
    mst_cfg_put_duration(p->w, "leaseDuration", l->lease_ns);
    mst_cfg_put_duration(p->w, "renewDeadline", l->renew_ns);
    mst_cfg_put_duration(p->w, "retryPeriod", l->retry_ns);
    mst_jw_put_str(p->w, "resourceLock", l->lock);
    mst_jw_put_str(p->w, "resourceName", l->name);
    mst_jw_put_str(p->w, "resourceNamespace", l->ns);
    mst_jw_object_end(p->w);
}

static void put_client_connection(const struct printing *p)
{
    const struct mst_cfg_client_connection *c = &p->config->client;
    const struct mst_value qps = {
        .p = c->qps.p,
        .n = (uint32_t)c->qps.n,
        .span = 1,
        .type = MST_NUMBER,
    };
    mst_jw_put_object(p->w, "clientConnection");
    mst_jw_put_str(p->w, "kubeconfig", c->kubeconfig);
    mst_jw_put_str(p->w, "acceptContentTypes", c->accept_content_types);
    mst_jw_put_str(p->w, "contentType", c->content_type);
    mst_jw_key(p->w, "qps");
    mst_jw_value(p->w, &qps);
    mst_jw_put_int(p->w, "burst", c->burst);
    mst_jw_object_end(p->w);
}

/* ---- extenders ---- */

static void put_optional(const struct printing *p, const char *key, struct mst_str text)
{
    if (text.n)
        mst_jw_put_str(p->w, key, text);
}

static void put_tls(const struct printing *p, const struct mst_cfg_tls *tls)
{
    mst_jw_put_object(p->w, "tlsConfig");
    mst_jw_put_bool(p->w, "insecure", tls->insecure);
    put_optional(p, "serverName", tls->server_name);
    put_optional(p, "certFile", tls->cert_file);
    put_optional(p, "keyFile", tls->key_file);
    put_optional(p, "caFile", tls->ca_file);
    put_optional(p, "certData", tls->cert_data);
    put_optional(p, "keyData", tls->key_data);
    put_optional(p, "caData", tls->ca_data);
    mst_jw_object_end(p->w);
}

static void put_extender(const struct printing *p, const struct mst_cfg_extender *e)
{
    mst_jw_object_begin(p->w);
    mst_jw_put_str(p->w, "urlPrefix", e->url_prefix);
    for (int verb = 0; verb < MST_VERB_COUNT; verb++)
        put_optional(p, mst_cfg_verb_key((mst_extender_verb)verb), e->verbs[verb]);
    mst_jw_put_int(p->w, "weight", e->weight);
    mst_jw_put_bool(p->w, "enableHTTPS", e->https);
    if (e->tls.given)
        put_tls(p, &e->tls);
    mst_cfg_put_duration(p->w, "httpTimeout", e->timeout_ns);
    mst_jw_put_bool(p->w, "nodeCacheCapable", e->node_cache);
    if (e->managed.n) {
        mst_jw_put_array(p->w, "managedResources");
        for (uint32_t i = 0; i < e->managed.n; i++) {
            mst_jw_object_begin(p->w);
            mst_jw_put_str(p->w, "name", e->managed.v[i].name);
            mst_jw_put_bool(p->w, "ignoredByScheduler", e->managed.v[i].ignored);
            mst_jw_object_end(p->w);
        }
        mst_jw_array_end(p->w);
    }
    mst_jw_put_bool(p->w, "ignorable", e->ignorable);
    mst_jw_object_end(p->w);
}

static void put_extenders(const struct printing *p)
{
    if (!p->config->extenders.n)
        return;
    mst_jw_put_array(p->w, "extenders");
    for (uint32_t i = 0; i < p->config->extenders.n; i++)
        put_extender(p, &p->config->extenders.v[i]);
    mst_jw_array_end(p->w);
}

/* ---- everything ---- */

void mst_config_write(const struct mst_config *config, struct mst_arena *arena,
                      struct mst_json_writer *w)
{
    const struct printing p = { config, arena, w };
    mst_jw_object_begin(w);
    mst_jw_put_str(w, "apiVersion", MST_STR(VERSION));
    mst_jw_put_str(w, "kind", MST_STR("KubeSchedulerConfiguration"));
    mst_jw_put_int(w, "parallelism", config->parallelism);
    put_leader_election(&p);
    put_client_connection(&p);
    mst_jw_put_bool(w, "enableProfiling", config->profiling);
    mst_jw_put_bool(w, "enableContentionProfiling", config->contention_profiling);
    mst_jw_put_int(w, "percentageOfNodesToScore",
                   config->percentage_of_nodes.set ? config->percentage_of_nodes.value : 0);
    mst_jw_put_int(w, "podInitialBackoffSeconds", config->initial_backoff_s);
    mst_jw_put_int(w, "podMaxBackoffSeconds", config->max_backoff_s);
    mst_jw_put_bool(w, "delayCacheUntilActive", config->delay_cache_until_active);
    put_profiles(&p);
    put_extenders(&p);
    mst_jw_object_end(w);
}

mst_rc mst_config_write_yaml(const struct mst_config *config, struct mst_buf *out,
                             struct mst_err *err)
{
    MST_AUTO(mst_buf) json = { 0 };
    struct mst_arena arena = { 0 };
    struct mst_json_writer w = { .out = &json };
    const struct mst_value *root;
    mst_config_write(config, &arena, &w);
    mst_rc rc = mst_json_parse(mst_buf_span(&json), NULL, &arena, NULL, &root, err);
    if (!rc)
        rc = mst_yaml_write(root, out, err);
    mst_arena_done(&arena);
    return rc;
}
