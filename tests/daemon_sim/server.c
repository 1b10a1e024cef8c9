/*
 * server.c - discovery, and which object or collection a request is for.
 */
#include "server.h"

#define LEASES "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"

static bool is_served(mst_kind kind)
{
    return mst_kind_info(kind)->fetch == MST_FETCH_WATCH || kind == MST_KIND_POD_GROUP ||
           kind == MST_KIND_COSCHEDULING_GROUP || kind == MST_KIND_PRIORITY_CLASS ||
           kind == MST_KIND_RESOURCE_QUOTA || kind == MST_KIND_CONFIG_MAP ||
           (kind == MST_KIND_JOB && sim.has_jobs);
}

struct mst_str server_api_version(mst_kind kind)
{
    const struct mst_kind_info *info = mst_kind_info(kind);
    return sim_json("%s%s%s", info->group, *info->group ? "/" : "", info->versions[0]);
}

void server_refuse(struct exchange *x, int code, const char *reason, const char *message)
{
    network_respond(x, code,
                    sim_json("{'kind':'Status','apiVersion':'v1','status':'Failure','code':%d,"
                             "'reason':'%s','message':'%s'%s}",
                             code, reason, message,
                             code == 429 ? ",'details':{'retryAfterSeconds':1}" : ""));
}

/* Removes the first segment from a path and returns it; empty at the end or the query. */
static struct mst_str next_segment(const char **path)
{
    *path += **path == '/';
    const struct mst_str segment = { *path, strcspn(*path, "/?") };
    *path += segment.n;
    return segment;
}

static bool is_in(mst_kind kind, struct mst_str group, struct mst_str version)
{
    const struct mst_kind_info *info = mst_kind_info(kind);
    return is_served(kind) && mst_str_is(group, info->group) &&
           mst_str_is(version, info->versions[0]);
}

static bool is_absent(mst_kind kind, struct mst_str group, struct mst_str version)
{
    const struct mst_kind_info *info = mst_kind_info(kind);
    return info->optional && mst_str_is(group, info->group) && !is_in(kind, group, version);
}

static void discover(struct exchange *x, struct mst_str group, struct mst_str version)
{
    MST_AUTO(mst_buf) names = { 0 };
    MST_EACH_KIND (kind)
        if (is_in(kind, group, version))
            mst_buf_printf(&names, "%s{'name':'%s'}", names.n ? "," : "",
                           mst_kind_info(kind)->plural);
    if (names.n)
        network_respond(x, 200, sim_json("{'resources':[%.*s]}", MST_ARG(names)));
    else
        server_refuse(x, 404, "NotFound", "the server could not find the requested resource");
}

static void serve_object(struct exchange *x, struct object *object, struct mst_str subresource)
{
    const bool creates = (strcmp(x->method, "POST") == 0 && !subresource.n) ||
                         (object->kind == MST_KIND_CONFIG_MAP && exchange_writes(x));
    if (!store_value(object) && !creates)
        server_refuse(x, 404, "NotFound", "not found");
    else if (exchange_writes(x))
        server_write(x, object, subresource);
    else
        network_respond(x, 200, object->newest->json);
}

static void serve_resource(struct exchange *x, struct mst_str group, struct mst_str version,
                           const char *path)
{
    struct mst_str plural = next_segment(&path), ns = MST_STR("");
    if (mst_str_is(plural, "namespaces") && *path == '/') {
        ns = next_segment(&path);
        plural = next_segment(&path);
    }
    const struct mst_str name = next_segment(&path);
    MST_EACH_KIND (kind) {
        /* The daemon lists a kind whose discovery has kept failing. */
        if (!name.n && !exchange_writes(x) && is_absent(kind, group, version) &&
            mst_str_is(plural, mst_kind_info(kind)->plural)) {
            server_refuse(x, 404, "NotFound", "the server could not find the requested resource");
            return;
        }
        if (!is_in(kind, group, version) || !mst_str_is(plural, mst_kind_info(kind)->plural))
            continue;
        if (name.n)
            serve_object(x, store_object(kind, ns, name), next_segment(&path));
        else if ((!ns.n || kind == MST_KIND_CONFIG_MAP) && !exchange_writes(x))
            server_read(x, kind);
        else
            break;
        return;
    }
    sim_fail("the model server has no route for %s %s", x->method, x->path);
}

void server_handle(struct exchange *x)
{
    const char *path = x->path;
    const struct mst_str root = next_segment(&path);
    const struct mst_str group = mst_str_is(root, "apis") ? next_segment(&path) : MST_STR("");
    const struct mst_str version = next_segment(&path);
    if (mst_str_is(root, "version") || mst_str_is(group, "events.k8s.io"))
        network_respond(x, strcmp(x->method, "POST") == 0 ? 201 : 200, MST_STR("{}"));
    else if (mst_str_has_prefix(mst_str_of(x->path), LEASES))
        serve_object(x, store_object(KIND_LEASE, MST_STR("kube-system"), MST_STR("kube-scheduler")),
                     MST_STR(""));
    else if (!*path)
        discover(x, group, version);
    else
        serve_resource(x, group, version, path);
}
