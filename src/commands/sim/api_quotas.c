/*
 * api_quotas.c - ResourceQuota admission for the pods that a run creates.
 *
 * An admitted pod is a hold in the ledger, so that it adds to the status.used of a dump that lacks
 * the namespace's pods. Pods of the input that are stored, or have a node or a controller, exist
 * already: they are counted, never refused.
 *
 * Source: kubernetes v1.37 staging/src/k8s.io/apiserver/pkg/admission/plugin/resourcequota.
 */
#include "quota/quotas.h"
#include "sim/apiserver_internal.h"

void mst_apiserver_quotas_init(struct mst_apiserver *server)
{
    const struct mst_scenario *scenario = server->scenario;
    for (uint32_t i = 0; i < scenario->docs.n && !server->quotas.ledger; i++)
        if (scenario->docs.v[i].object.kind == MST_KIND_RESOURCE_QUOTA)
            server->quotas.ledger = mst_quotas_new(server->syms);
}

void mst_apiserver_quotas_done(struct mst_apiserver *server)
{
    struct mst_quota_admission *q = &server->quotas;
    mst_quotas_free(q->ledger);
    mst_map_done(&q->namespaces);
    mst_map_done(&q->admitted);
    mst_map_done(&q->samples);
    mst_vec_done(&q->waiting);
    mst_vec_done(&q->returns);
    mst_vec_done(&q->refused);
}

const struct mst_pod *mst_apiserver_sample_pod(struct mst_apiserver *server,
                                               const struct mst_pod_set *set)
{
    const uintptr_t key = (uintptr_t)set;
    uint64_t known;
    if (mst_map_get(&server->quotas.samples, MST_KEY(key), &known))
        return (const struct mst_pod *)(uintptr_t)known;
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_arena *arena = &server->scenario->arena;
    const struct mst_pod_request request = { .name = mst_pod_set_name(set, 0, 0, arena) };
    struct mst_scenario_doc *doc = MST_NEW(&server->arena, struct mst_scenario_doc);
    const bool valid =
        mst_scenario_admit(server->scenario, mst_pod_set_pod(set, &request, arena), &diags, doc);
    const struct mst_pod *pod = valid ? &doc->object.u.pod : NULL;
    mst_map_set(&server->quotas.samples, MST_KEY(key), (uintptr_t)pod);
    return pod;
}

static struct mst_str pod_key(const struct mst_apiserver *server, mst_sym ns, struct mst_str name,
                              struct mst_buf *key)
{
    mst_buf_printf(key, "%.*s/%.*s", MST_ARG(mst_sym_str(server->syms, ns)), MST_ARG(name));
    return mst_buf_span(key);
}

/* Charges a pod under `name`, or returns the limit that refuses it, in `arena`. */
static struct mst_str charge(struct mst_apiserver *server, const struct mst_pod *pod,
                             struct mst_str name, struct mst_arena *arena)
{
    struct mst_quota_admission *q = &server->quotas;
    const mst_sym ns = pod->meta.namespace_;
    const struct mst_quota_request request = { .holder = name, .pod = pod, .count = 1 };
    struct mst_str limit = mst_quotas_unspecified(q->ledger, pod, arena);
    MST_AUTO(mst_buf) key = { 0 };
    if (limit.n || !mst_map_has(&q->namespaces, MST_KEY(ns)))
        return limit;
    if (mst_quotas_hold(q->ledger, &request, arena, &limit))
        mst_map_set(&q->admitted, pod_key(server, ns, name, &key), 0);
    else
        mst_quotas_release(q->ledger, ns, name);
    return limit;
}

bool mst_apiserver_admit_member(void *ctx, uint32_t workload, const struct mst_pod_set *set,
                                struct mst_str name)
{
    struct mst_apiserver *server = ctx;
    struct mst_quota_admission *q = &server->quotas;
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_pod *pod =
        q->ledger && q->exempt != workload + 1 ? mst_apiserver_sample_pod(server, set) : NULL;
    if (!pod || !charge(server, pod, name, &arena).n)
        return true;
    mst_vec_push(&q->waiting, workload);
    return false;
}

bool mst_apiserver_admit_return(struct mst_apiserver *server, const struct mst_pod *pod,
                                const struct mst_due *due)
{
    MST_AUTO(mst_arena) arena = { 0 };
    if (!server->quotas.ledger || !charge(server, pod, pod->meta.name, &arena).n)
        return true;
    mst_vec_push(&server->quotas.returns, *due);
    return false;
}

bool mst_apiserver_admit_document(struct mst_apiserver *server, uint32_t doc_i)
{
    const struct mst_scenario_doc *doc = &server->scenario->docs.v[doc_i];
    const struct mst_pod *pod = &doc->object.u.pod;
    if (!server->quotas.ledger || doc->object.kind != MST_KIND_POD ||
        doc->origin != MST_DOC_WRITTEN || pod->spec.node_name > MST_SYM_EMPTY ||
        mst_controlling_owner(&pod->meta) ||
        mst_served_finished(server, &(struct mst_served){ .object = doc->object }))
        return true;
    const struct mst_served *old =
        mst_apiserver_find(server, MST_KIND_POD, mst_sym_str(server->syms, pod->meta.namespace_),
                           pod->meta.name);
    if (old && old->live)
        return true;
    const struct mst_str limit = charge(server, pod, pod->meta.name, &server->arena);
    if (limit.n)
        mst_vec_push(&server->quotas.refused, (struct mst_refused_pod){ doc_i, limit });
    return !limit.n;
}

/* The status.used of the input is out of date once one of the pods that it counted has ended. */
static void forget_reported(struct mst_apiserver *server, mst_sym ns)
{
    uint64_t reported = 0;
    if (!mst_map_get(&server->quotas.namespaces, MST_KEY(ns), &reported) || !reported)
        return;
    mst_map_set(&server->quotas.namespaces, MST_KEY(ns), 0);
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *served = &server->served.v[i];
        if (!served->live || served->object.kind != MST_KIND_RESOURCE_QUOTA ||
            served->object.u.meta.namespace_ != ns)
            continue;
        struct mst_object quota = served->object;
        quota.u.quota.used.n = 0;
        mst_quotas_object(server->quotas.ledger, &quota, true);
    }
}

/* Returns whether the pod has ended. */
static bool note_pod(struct mst_apiserver *server, const struct mst_served *served)
{
    struct mst_quota_admission *q = &server->quotas;
    const struct mst_meta *meta = &served->object.u.meta;
    const bool ended = served->ended_ns != MST_NEVER && served->ended_ns > served->arrived_ns;
    MST_AUTO(mst_buf) key = { 0 };
    if (!mst_map_has(&q->admitted, pod_key(server, meta->namespace_, meta->name, &key))) {
        mst_quotas_object(q->ledger, &served->object, served->live);
        if (ended && !server->scenario->docs.v[served->doc].generated)
            forget_reported(server, meta->namespace_);
    } else if (ended || !served->live) {
        mst_quotas_release(q->ledger, meta->namespace_, meta->name);
        mst_map_delete(&q->admitted, mst_buf_span(&key));
    }
    return ended || !served->live;
}

static void retry_returns(struct mst_apiserver *server, mst_sym ns)
{
    struct mst_quota_admission *q = &server->quotas;
    uint32_t kept = 0;
    MST_EACH_ITEM (due, q->returns) {
        due->at_ns = server->clock->now_ns;
        if (server->served.v[due->subject].object.u.meta.namespace_ == ns)
            mst_apiserver_schedule(server, *due);
        else
            q->returns.v[kept++] = *due;
    }
    q->returns.n = kept;
}

void mst_apiserver_quotas_notify(struct mst_apiserver *server, const struct mst_served *served)
{
    struct mst_quota_admission *q = &server->quotas;
    const struct mst_object *object = &served->object;
    bool may_admit = object->kind == MST_KIND_RESOURCE_QUOTA;
    if (!q->ledger)
        return;
    if (may_admit)
        mst_map_set(&q->namespaces, MST_KEY(object->u.meta.namespace_), 1);
    if (object->kind == MST_KIND_POD)
        may_admit = note_pod(server, served);
    else
        mst_quotas_object(q->ledger, object, served->live);
    if (!may_admit || !mst_map_has(&q->namespaces, MST_KEY(object->u.meta.namespace_)))
        return;
    retry_returns(server, object->u.meta.namespace_);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < q->waiting.n; i++) {
        const uint32_t workload = q->waiting.v[i];
        const struct mst_plan *plan = mst_reconciler_status(server->reconciler, workload).plan;
        if (plan && plan->head.meta.namespace_ != object->u.meta.namespace_)
            q->waiting.v[kept++] = workload;
        else
            mst_reconciler_enqueue(server->reconciler, workload);
    }
    q->waiting.n = kept;
}
