/*
 * preflight_cluster.c - reads what the checks need from an API server, one request at a time.
 *
 * Invariants: every request is a GET or a SubjectAccessReview, which the server does not store.
 */
#include <event2/event.h>

#include "api/kinds.h"
#include "api/queue_objects.h"
#include "credentials/curl_help.h"
#include "framework/gate_history.h"
#include "preflight/preflight.h"

enum { PAGES_MAX = 10000 };

/* The last response, valid until the next request. */
struct session {
    struct mst_preflight *p;
    struct event_base *loop;
    struct mst_client *client;
    struct mst_arena arena;
    int status;
    const struct mst_value *body; /* NULL after a failure */
    struct mst_str problem;
};

static void on_reply(void *ctx, const struct mst_reply *reply)
{
    struct session *s = ctx;
    struct mst_err err;
    mst_arena_reset(&s->arena);
    s->status = reply->status;
    s->body = NULL;
    s->problem = MST_STR("unexpected response");
    if (reply->net != MST_NET_OK || reply->status / 100 != 2)
        s->problem = mst_arena_str(&s->arena, reply->problem);
    else if (mst_json_parse(mst_arena_str(&s->arena, reply->body), NULL, &s->arena, NULL, &s->body,
                            &err))
        s->problem = MST_STR("the response is not JSON");
    event_base_loopbreak(s->loop);
}

static bool request(struct session *s, struct mst_str path, struct mst_str body)
{
    const struct mst_request_spec spec = { .method = body.n ? MST_POST : MST_GET,
                                           .path = path,
                                           .body = body,
                                           .urgent = true,
                                           .done = on_reply,
                                           .ctx = s };
    (void)mst_client_send(s->client, &spec);
    event_base_dispatch(s->loop);
    return s->body != NULL;
}

static void unchecked(const struct session *s, const char *check, struct mst_str path)
{
    MST_PREFLIGHT_ADD(s->p, UNCHECKED, check, path, s->problem,
                      mst_str_of(s->status == 403 ? "run preflight as a user with this permission"
                                 : s->status == 503
                                     ? "check kubectl get apiservices, and run preflight again"
                                     : "run preflight again"));
}

/* A failure other than 404 becomes a finding of `check`. */
static bool get(struct session *s, const char *check, struct mst_str path)
{
    if (!request(s, path, MST_STR_NONE) && s->status != 404)
        unchecked(s, check, path);
    return s->body != NULL;
}

static const char *escaped(struct mst_preflight *p, struct mst_str text)
{
    MST_AUTO(mst_buf) encoded = { 0 };
    mst_url_escape(text, &encoded);
    return MST_PREFLIGHT_TEXT(p, "%.*s", MST_ARG(mst_buf_span(&encoded))).p;
}

typedef void inspector(struct mst_preflight *p, const struct mst_document *document);

/* `path` ends in a query. */
static void list_for(inspector *inspect, struct session *s, const char *check, const char *path,
                     const char *kind)
{
    struct mst_str page = mst_str_of(path);
    for (uint32_t i = 0; i < PAGES_MAX && get(s, check, page); i++) {
        const struct mst_value *items = mst_preflight_list(s->body, "items");
        struct mst_document document = { .api_version = mst_value_text(s->body, "apiVersion"),
                                         .kind = mst_str_of(kind) };
        MST_EACH_ELEMENT (item, items) {
            MST_AUTO(mst_arena) arena = { 0 };
            document.value = mst_item_typed(item, document.api_version, document.kind, &arena);
            inspect(s->p, &document);
        }
        const struct mst_str next = mst_value_text(s->body, "metadata.continue");
        if (!next.n)
            return;
        page = MST_PREFLIGHT_TEXT(s->p, "%s&continue=%s", path, escaped(s->p, next));
    }
}

static void inspect_list(struct session *s, const char *check, const char *path, const char *kind)
{
    list_for(mst_preflight_inspect, s, check, path, kind);
}

static void inspect_config_map(struct session *s, const char *check, struct mst_str ns,
                               struct mst_str name)
{
    struct mst_preflight *p = s->p;
    if (mst_map_has(&p->config_maps,
                    MST_PREFLIGHT_TEXT(p, "%.*s/%.*s", MST_ARG(ns), MST_ARG(name))))
        return;
    if (get(s, check,
            MST_PREFLIGHT_TEXT(p, "/api/v1/namespaces/%s/configmaps/%s", escaped(p, ns),
                               escaped(p, name))))
        mst_preflight_inspect(p, &(struct mst_document){ .value = s->body,
                                                         .kind = MST_STR("ConfigMap") });
}

/* ---- discovery ---- */

static bool uses_group(const struct mst_preflight *p, struct mst_str group)
{
    for (uint32_t i = 0; group.n && i < p->permissions.n; i++)
        if (mst_str_eq(p->permissions.v[i].group, group))
            return true;
    return false;
}

static void discover_version(struct session *s, struct mst_str group, struct mst_str version)
{
    struct mst_preflight *p = s->p;
    if (!get(s, "gangs",
             MST_PREFLIGHT_TEXT(p, "/apis/%s/%s", escaped(p, group), escaped(p, version))))
        p->discovery_failed |= s->status != 404;
    const struct mst_value *resources = mst_preflight_list(s->body, "resources");
    MST_EACH_ELEMENT (resource, resources)
        mst_preflight_serve(p, group, version, mst_value_text(resource, "name"));
}

static void discover(struct session *s)
{
    struct session each = { .p = s->p, .loop = s->loop, .client = s->client };
    s->p->discovery_failed = !get(s, "gangs", MST_STR("/apis"));
    const struct mst_value *groups = mst_preflight_list(s->body, "groups");
    MST_EACH_ELEMENT (group, groups) {
        const struct mst_str name = mst_value_text(group, "name");
        const struct mst_value *versions = mst_preflight_list(group, "versions");
        if (!uses_group(s->p, name))
            continue;
        MST_EACH_ELEMENT (version, versions)
            discover_version(&each, name, mst_value_text(version, "version"));
    }
    mst_arena_done(&each.arena);
}

/* Lists each kind once, in the newest served version. */
static void inspect_groups(struct session *s)
{
    static const char *const versions[] = { "v1beta1", "v1alpha3", "v1alpha2", "v1alpha1" };
    static const char *const kinds[][2] = { { "workloads", "Workload" },
                                            { "podgroups", "PodGroup" },
                                            { "compositepodgroups", "CompositePodGroup" } };
    for (size_t k = 0; k < MST_COUNT(kinds); k++) {
        for (size_t v = 0; v < MST_COUNT(versions); v++) {
            const struct mst_str path =
                MST_PREFLIGHT_TEXT(s->p, "scheduling.k8s.io/%s/%s", versions[v], kinds[k][0]);
            inspect_list(s, "group-objects",
                         MST_PREFLIGHT_TEXT(s->p, "/apis/%s?limit=500", path.p).p, kinds[k][1]);
            if (s->status != 404)
                break;
        }
    }
}

static void inspect_volcano(struct session *s)
{
    if (!mst_map_has(&s->p->served, MST_STR("scheduling.volcano.sh/podgroups")))
        return;
    inspect_list(s, "volcano", "/apis/scheduling.volcano.sh/v1beta1/queues?limit=500", "Queue");
    s->p->volcano.queues_listed = s->body != NULL;
    inspect_list(s, "volcano", "/apis/scheduling.volcano.sh/v1beta1/podgroups?limit=500",
                 "PodGroup");
    inspect_list(s, "volcano", "/apis/scheduling.k8s.io/v1/priorityclasses?limit=500",
                 "PriorityClass");
}

/* After the pods, one of which may name muster's configuration. */
static void inspect_queues(struct session *s)
{
    struct mst_preflight *p = s->p;
    if (mst_map_has(&p->served, MST_STR("scheduling.run.ai/v2/queues")))
        inspect_list(s, "queues", "/apis/scheduling.run.ai/v2/queues?limit=500", "Queue");
    if (!p->own_config_map.n)
        return;
    inspect_config_map(s, "queues", p->own_ns, p->own_config_map);
    inspect_config_map(s, "queues", mst_preflight_lease_namespace(p), MST_STR(MST_QUEUES_NAME));
    if (s->status == 404 && !mst_str_eq(p->own_ns, mst_preflight_lease_namespace(p)))
        inspect_config_map(s, "queues", p->own_ns, MST_STR(MST_QUEUES_NAME)); /* no --identity */
}

/* These workloads may have no pod now, and the other checks do not need them. */
static void inspect_limits(struct session *s)
{
    static const char *const lists[][2] = {
        { "/api/v1/namespaces?limit=500", "Namespace" },
        { "/apis/batch/v1/cronjobs?limit=100", "CronJob" },
        { "/apis/apps/v1/deployments?limit=100", "Deployment" },
        { "/apis/apps/v1/statefulsets?limit=100", "StatefulSet" },
    };
    if (!s->p->limits.tree && !s->p->limits.awaited)
        return;
    for (size_t i = 0; i < MST_COUNT(lists); i++)
        list_for(mst_preflight_inspect_limits, s, "limits", lists[i][0], lists[i][1]);
}

/* The served kinds from which gangs are inferred. */
static void inspect_owners(struct session *s)
{
    MST_EACH_KIND (kind) {
        const struct mst_kind_info *info = mst_kind_info(kind);
        if (!mst_kind_is_owner(kind))
            continue;
        const struct mst_str path =
            MST_PREFLIGHT_TEXT(s->p, "%s/%s/%s", info->group, info->versions[0], info->plural);
        if (mst_map_has(&s->p->served, path))
            inspect_list(s, "gangs", MST_PREFLIGHT_TEXT(s->p, "/apis/%s?limit=100", path.p).p,
                         info->name);
    }
}

/* ---- permissions ---- */

static void print_review(struct session *s, const struct mst_permission *need, struct mst_buf *out)
{
    struct mst_arena *arena = &s->arena;
    const size_t n = strcspn(need->resource.p, "/");
    struct mst_doc *review = mst_doc_new(arena, MST_OBJECT);
    struct mst_doc *spec = mst_doc_at(arena, review, "spec", MST_OBJECT);
    struct mst_doc *groups = mst_doc_at(arena, spec, "groups", MST_ARRAY);
    struct mst_doc *attributes = mst_doc_at(arena, spec, "resourceAttributes", MST_OBJECT);
    mst_doc_set_str(arena, spec, "user", s->p->user);
    mst_doc_append(arena, groups, MST_STRING)->text = MST_STR("system:authenticated");
    if (mst_str_has_prefix(s->p->user, MST_ACCOUNT_PREFIX)) {
        mst_doc_append(arena, groups, MST_STRING)->text = MST_STR("system:serviceaccounts");
        mst_doc_append(arena, groups, MST_STRING)->text =
            mst_arena_printf(arena, "system:serviceaccounts:%.*s", MST_ARG(s->p->ns));
    }
    mst_doc_set_str(arena, attributes, "verb", need->verb);
    mst_doc_set_str(arena, attributes, "group", need->group);
    mst_doc_set_str(arena, attributes, "resource", (struct mst_str){ need->resource.p, n });
    mst_doc_set_str(arena, attributes, "name", need->name);
    if (n < need->resource.n)
        mst_doc_set_str(arena, attributes, "subresource", mst_str_of(need->resource.p + n + 1));
    if (need->namespaced)
        mst_doc_set_str(arena, attributes, "namespace", mst_preflight_lease_namespace(s->p));
    mst_doc_write(review, &(struct mst_json_writer){ .out = out });
}

static void review_permissions(struct session *s)
{
    struct mst_preflight *p = s->p;
    const struct mst_str path = MST_STR("/apis/authorization.k8s.io/v1/subjectaccessreviews");
    bool any = false;
    for (uint32_t i = 0; i < p->permissions.n; i++) {
        struct mst_permission *need = &p->permissions.v[i];
        const struct mst_str key =
            MST_PREFLIGHT_TEXT(p, "%.*s/%.*s", MST_ARG(need->group),
                               (int)strcspn(need->resource.p, "/"), need->resource.p);
        if (need->group.n && !p->discovery_failed && !mst_map_has(&p->served, key))
            continue;
        MST_AUTO(mst_buf) body = { 0 };
        print_review(s, need, &body);
        if (!request(s, path, mst_buf_span(&body))) {
            unchecked(s, "rbac", p->user);
            return;
        }
        const struct mst_value *allowed = mst_value_at(s->body, "status.allowed");
        need->missing = !allowed || allowed->type != MST_TRUE;
        any |= !need->missing;
    }
    if (any || p->installed)
        mst_preflight_report_permissions(p);
    else
        MST_PREFLIGHT_ADD(
            p, UNCHECKED, "rbac", p->user,
            MST_STR("has no permissions, and no muster pod was found"),
            MST_STR("run preflight again after installing, or name the account with --identity"));
}

static void read_objects(struct session *s)
{
    struct mst_preflight *p = s->p;
    discover(s);
    inspect_groups(s);
    inspect_volcano(s);
    inspect_config_map(s, "dedicated-nodes", MST_STR("kube-system"),
                       MST_STR(MST_INSTALLATION_NAME));
    inspect_list(s, "dedicated-nodes", "/apis/apps/v1/daemonsets?limit=100", "DaemonSet");
    inspect_list(s, "adoption", "/api/v1/namespaces?limit=500&labelSelector=" MST_LABEL_ADOPT,
                 "Namespace");
    inspect_owners(s);
    inspect_list(s, "schedulers", "/api/v1/pods?limit=500", "Pod");
    for (uint32_t i = 0; i < p->schedulers.n; i++)
        if (p->schedulers.v[i].config_map.n)
            inspect_config_map(s, "schedulers", p->schedulers.v[i].ns,
                               p->schedulers.v[i].config_map);
    inspect_queues(s);
    inspect_limits(s);
    inspect_list(s, "levels", "/api/v1/nodes?limit=500", "Node");
    inspect_list(s, "levels", "/apis/resource.k8s.io/v1/resourceslices?limit=500", "ResourceSlice");
    inspect_config_map(s, "feature-gates", MST_STR("kube-system"), MST_STR("kubeadm-config"));
    inspect_config_map(s, "feature-gates", MST_STR("kube-system"), MST_STR("kubelet-config"));
    inspect_list(s, "metrics", "/apis/monitoring.coreos.com/v1/prometheusrules?limit=100",
                 "PrometheusRule");
    inspect_list(s, "metrics", "/api/v1/configmaps?labelSelector=grafana_dashboard&limit=20",
                 "ConfigMap");
    review_permissions(s);
}

mst_rc mst_preflight_read_cluster(struct mst_preflight *p, struct event_base *loop,
                                  struct mst_client *client, struct mst_err *err)
{
    struct session s = { .p = p, .loop = loop, .client = client };
    mst_rc rc = MST_OK;
    (void)request(&s, MST_STR("/version"), MST_STR_NONE);
    p->from = mst_kubernetes_minor(mst_value_text(s.body, "gitVersion"));
    if (!p->to)
        p->to = p->from;
    if (p->from)
        read_objects(&s);
    else
        rc = mst_fail(err, MST_EIO, "cannot read the server version: %.*s", MST_ARG(s.problem));
    mst_arena_done(&s.arena);
    return rc;
}
