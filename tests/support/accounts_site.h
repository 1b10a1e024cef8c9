/*
 * accounts_site.h - a cluster with one node of 64 GPUs, whose leaders keep accounts.
 *
 * Time begins at midnight on 2026-01-31. A pod's queue is the first letter of its name.
 */
#ifndef MST_ACCOUNTS_SITE_H
#define MST_ACCOUNTS_SITE_H

#include "accounts_server.h"
#include "context/stats.h"
#include "engine_helper.h"

#define TEXT(s, ...) mst_arena_printf(&(s)->h->arena, __VA_ARGS__).p
#define START_S INT64_C(1769817600)
enum { MINUTE = 60, HOUR = 3600, DAY = 86400 };

struct site {
    struct host *h;
    struct mst_stats stats; /* As with -v=0, the engine has no log. */
    struct mst_bookkeeper *keeper;
    struct accounts_server server;
    int waited_s;             /* of the pods that `run` creates */
    const char *args, *queue; /* more of `queues` and of the queue a, each after a comma; or NULL */
};

static inline void site_done(struct site *s)
{
    mst_bookkeeper_free(s->keeper);
    host_free(s->h);
    mst_stats_done(&s->stats);
    accounts_server_done(&s->server);
}

static inline void pass(struct site *s, int64_t seconds)
{
    const int64_t end_ns = s->h->now + seconds * HOST_SECOND;
    do {
        host_run(s->h);
        const int64_t next_ns = MST_MIN(mst_engine_deadline(s->h->engine, s->h->now), end_ns);
        accounts_server_serve(&s->server, s->keeper, s->h->now, next_ns);
        s->h->now = next_ns;
    } while (s->h->now < end_ns);
}

/* The new instance is a standby until its first step. */
static inline void replace_leader(struct site *s)
{
    const struct mst_map_entry *e;
    mst_bookkeeper_free(s->keeper);
    mst_engine_free(s->h->engine);
    s->h->stats = &s->stats;
    host_start(s->h);
    s->keeper = mst_bookkeeper_new(s->h->engine);
    for (uint32_t at = 0; mst_map_next(&s->h->objects, &at, &e);)
        host_send(s->h, MST_EVENT_SET, (const struct mst_object *)(uintptr_t)e->value);
}

static inline void stop(struct site *s)
{
    mst_bookkeeper_stop(s->keeper, s->h->now);
    pass(s, (mst_bookkeeper_due(s->keeper) - s->h->now) == HOST_SECOND);
    mst_assert(!mst_bookkeeper_is_stopping(s->keeper));
}

static inline void site_init(struct site *s)
{
    char config[512];
    snprintf(config, sizeof(config),
             "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
             "profiles: [{pluginConfig: [{name: GangScheduling, args: "
             "{holdForRestart: 0s, queues: {source: ConfigMap%s}}}]}]\n",
             s->args ? s->args : "");
    s->h = host_with(false, config, NULL);
    s->h->now = START_S * HOST_SECOND;
    host_apply(s->h,
               TEXT(s,
                    "{apiVersion: v1, kind: ConfigMap, metadata: {name: muster-queues, namespace: "
                    "default}, data: {queues.yaml: \"[{name: a, namespaces: ['*']%s}, "
                    "{name: b, namespaces: ['*']}]\"}}",
                    s->queue ? s->queue : ""));
    host_node(s->h, "n1", "cpu: 64, nvidia.com/gpu: 64", NULL);
    replace_leader(s);
}

/* Pods with the same letter and digit belong to one Job. */
static inline void run(struct site *s, const char *name, const char *user, int gpus)
{
    host_apply(s->h, TEXT(s,
                          "{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: default, "
                          "labels: {scheduling.muster/queue: %c, scheduling.muster/user: %s}, "
                          "ownerReferences: [{apiVersion: batch/v1, kind: Job, name: %.2s, "
                          "uid: %.2s, controller: true}]}, spec: {containers: [{name: c, image: i, "
                          "resources: {limits: {nvidia.com/gpu: %d}}}]}}",
                          name, name[0], user, name, name, gpus));
    host_get(s->h, MST_KIND_POD, name)->u.meta.created =
        (struct mst_time){ .unix_s = s->h->now / HOST_SECOND - s->waited_s, .set = true };
    host_update(s->h, MST_KIND_POD, name);
    host_run(s->h);
    struct mst_pod *pod = &host_get(s->h, MST_KIND_POD, name)->u.pod;
    mst_assert(pod->spec.node_name != MST_SYM_NONE);
    pod->status.start_time = (struct mst_time){ .unix_s = s->h->now / HOST_SECOND, .set = true };
    host_update(s->h, MST_KIND_POD, name);
}

static inline void evict(struct site *s, const char *name)
{
    const struct mst_condition marked = { .type = MST_STR("DisruptionTarget"),
                                          .status = MST_STR("True"),
                                          .reason = MST_STR("PreemptionByScheduler"),
                                          .last_transition = { s->h->now / HOST_SECOND,
                                                               .set = 1 } };
    host_get(s->h, MST_KIND_POD, name)->u.pod.status.conditions = host_conditions(s->h, &marked);
    host_delete(s->h, name);
}

static inline void end(struct site *s, const char *name)
{
    host_remove(s->h, MST_KIND_POD, name);
}

static inline const char *stored(struct site *s, const char *key)
{
    MST_EACH_ITEM (each, s->server.data)
        if (mst_str_is(mst_buf_span(&each->name), key))
            return TEXT(s, "%.*s", MST_ARG(each->text));
    return "absent";
}

static inline void edit(struct site *s, const char *key, const char *text)
{
    MST_AUTO(mst_buf) patch = { 0 };
    mst_buf_printf(&patch, "{\"data\":{\"%s\":", key);
    mst_jw_text(&(struct mst_json_writer){ .out = &patch }, text);
    mst_buf_text(&patch, "}}");
    mst_assert(accounts_server_patch(&s->server, mst_buf_span(&patch)) == 200);
}

static inline void delete_with_grace(struct site *s, const char *name)
{
    struct mst_meta *meta = &host_get(s->h, MST_KIND_POD, name)->u.meta;
    meta->deletion_grace_s = (struct mst_opt_int){ .value = HOUR, .set = true };
    meta->deleted = (struct mst_time){ .unix_s = s->h->now / HOST_SECOND + HOUR, .set = true };
    host_update(s->h, MST_KIND_POD, name);
}

#endif
