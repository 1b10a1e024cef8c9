/*
 * restore.c - describes a gang's stand-ins in a message (stored.h), and makes them again from it.
 *
 * Sizes, ranks and times come from the message alone. A bound member of the same size lends its
 * constraints, ports and devices. A pending pod lends nothing, because a tenant can make any.
 *
 * Without such a member, a stand-in keeps of its claims only the classes and numbers of devices. A
 * gang without a pod or native group stores no hold, and a service stores its own only on a pod
 * outside a gang. The message holds 32 KiB, which is several hundred stand-ins.
 */
#include "base/sort.h"
#include "cluster/journal.h"
#include "config/gang_options.h"
#include "dra/renewal.h"
#include "health/health.h"
#include "placement/placement.h"
#include "placement/solver.h"
#include "restart/restart.h"
#include "restart/stored.h"

enum { REQUESTS_MAX = 64 };

static const struct mst_class *class_of(const struct mst_cluster *c, uint32_t pod)
{
    return mst_cluster_class(c, c->pods.v[pod].class_id);
}

static struct mst_str requests_of(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_usage *usage =
        mst_cluster_usage(&engine->cluster, class_of(&engine->cluster, pod)->usage);
    struct mst_str *words = MST_NEW_N(&engine->arena, struct mst_str, usage->amounts.n);
    MST_AUTO(mst_buf) text = { 0 };
    for (uint32_t i = 0; i < usage->amounts.n; i++) {
        const struct mst_amount *a = &usage->amounts.v[i];
        const struct mst_str amount = mst_resource_text(a->resource, a->amount, &engine->arena);
        words[i] = mst_arena_printf(&engine->arena, "%s:%.*s", mst_sym_str(engine->syms, a->name).p,
                                    MST_ARG(amount));
    }
    mst_sort_strs(words, usage->amounts.n); /* Another process may have other columns. */
    for (uint32_t i = 0; i < usage->amounts.n; i++)
        mst_buf_printf(&text, "%s%s", i ? "," : "", words[i].p);
    return mst_arena_str(&engine->arena, mst_buf_span(&text));
}

static struct mst_str devices_of(struct mst_engine *engine, uint32_t stand_in)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_devices_describe_claims(engine->cluster.devices, stand_in, &text);
    return mst_arena_str(&engine->arena, mst_buf_span(&text));
}

static bool runs_in(const struct mst_engine *engine, const struct mst_restart_gang *gang,
                    uint32_t part, uint32_t pod)
{
    const struct mst_restarts *s = engine->restarts;
    const struct mst_restart_member *m = pod < s->members.n ? &s->members.v[pod] : NULL;
    return m &&
           (gang->service
                ? m->service == gang->service && m->served &&
                      !engine->cluster.pods.v[pod].stand_in && !engine->cluster.pods.v[pod].lost
                : m->gang == gang && m->part == part) &&
           !m->terminating && engine->cluster.pods.v[pod].class_id != UINT32_MAX;
}

/* ---- describing ---- */

static struct mst_str member_like(const struct mst_engine *engine,
                                  const struct mst_restart_gang *gang,
                                  const struct mst_restart_hold *h)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_class *lost = class_of(c, h->stand_in.row);
    for (uint32_t pod = MST_ROW_NONE;
         (pod = mst_restart_next_pod(engine, gang, pod)) != MST_ROW_NONE;)
        if (runs_in(engine, gang, h->part, pod) && class_of(c, pod)->usage == lost->usage &&
            class_of(c, pod)->affinity == lost->affinity &&
            mst_classes_select_alike(class_of(c, pod), lost) &&
            mst_devices_pod_has_claims(c->devices, pod) == h->stand_in.had_claims)
            return c->pods.v[pod].name;
    return MST_STR_NONE;
}

static struct mst_str text_of(const struct mst_engine *engine, mst_sym sym)
{
    return sym == MST_SYM_NONE ? MST_STR_NONE : mst_sym_str(engine->syms, sym);
}

bool mst_restart_describe(struct mst_engine *engine, const struct mst_restart_gang *gang,
                          struct mst_buf *out)
{
    const struct mst_pod_row *pods = engine->cluster.pods.v;
    const int64_t since = gang->first_left_ns / MST_NS_PER_S;
    struct mst_stored_hold last = { 0 };
    mst_buf_printf(out, "capacity for %u lost pod%s is held:", gang->holds.n,
                   gang->holds.n == 1 ? "" : "s");
    MST_EACH_RESTART_HOLD (h, gang) {
        const struct mst_pod_row *p = &pods[h->stand_in.row];
        const uint32_t lost = mst_stand_in_old_pod(&engine->cluster, h->stand_in.row);
        const struct mst_pod_row *old = lost == MST_ROW_NONE ? NULL : &pods[lost];
        const struct mst_stored_hold next = {
            .scheduler = engine->frameworks[p->profile].scheduler_name,
            .gang = gang->name,
            .until = since ? mst_restart_end(gang) / MST_NS_PER_S : 0,
            .created = MST_MAX(gang->created.unix_s, (int64_t)0),
            .since = since,
            .credit = (gang->first_left_ns + gang->credit_ns) / MST_NS_PER_S - since,
            .patience = since ? gang->patience_ns / MST_NS_PER_S : 0,
            .vanished = gang->vanished_ns / MST_NS_PER_S,
            .workload = (int64_t)gang->workload,
            .replica = gang->replica,
            .wanted = mst_restart_is_wanted(engine->restarts, gang),
            .completing = gang->completing,
            .advanced =
                (gang->service ? gang->service->advanced_ns : gang->advanced_ns) / MST_NS_PER_S,
            .progress = gang->progress_ns / MST_NS_PER_S,
            .loss = h->stand_in.sick ? MST_LOSS_FAILED : h->stand_in.loss,
            .part = (int64_t)gang->parts.v[h->part].name,
            .minimum = gang->parts.v[h->part].minimum,
            .priority = p->priority,
            .fixed = p->non_preemptible,
            .reclaimed = p->runtime.reclaimed,
            .started =
                mst_runtime_start(&engine->cluster, h->stand_in.row, engine->now_ns) / MST_NS_PER_S,
            .first_start = p->runtime.first_start_ns / MST_NS_PER_S,
            .runtime = (p->runtime.declared_ns + MST_NS_PER_S - 1) / MST_NS_PER_S,
            .deadline = p->runtime.deadline_s,
            .grace = p->runtime.long_grace_s,
            .index = (int64_t)h->index,
            .queue = text_of(engine, p->started_in),
            .pool = text_of(engine, p->pool),
            .requests = requests_of(engine, h->stand_in.row),
            .devices = devices_of(engine, h->stand_in.row),
            .begun = old ? h->begun_ns / MST_NS_PER_S : 0,
            .like = old ? old->name : member_like(engine, gang, h),
            .uid = old ? (int64_t)h->uid : 0,
            .leaves = old ? old->runtime.deleted_s : 0,
            .wait = old ? mst_restart_wait(engine, lost) / MST_NS_PER_S : 0,
            .limit = h->limit_ns / MST_NS_PER_S,
            .node = text_of(engine, h->stand_in.node),
        };
        if (!mst_stored_print(&last, &next, out))
            break;
        last = next;
    }
    return last.gang.n > 0;
}

/* ---- restoring ---- */

struct restoring {
    struct mst_engine *engine;
    struct mst_restart_gang *gang;
    struct mst_stored_hold stored;
    uint32_t profile;
    int64_t shift_s; /* The writer's clock is so far ahead of the engine's. */
};

static int64_t time_of(const struct restoring *r, int64_t unix_s, int64_t ahead_max_ns)
{
    return unix_s ? MST_MAX(mst_clamped_ns(unix_s - r->shift_s, r->engine->now_ns + ahead_max_ns),
                            (int64_t)1)
                  : 0;
}

static mst_sym sym_of(const struct restoring *r, struct mst_str text)
{
    return text.n ? mst_sym_of(r->engine->syms, text) : MST_SYM_EMPTY;
}

/* The lost pod must have tolerated its node's taints, except those that report a failure. */
static struct mst_toleration *tolerations_on(const struct restoring *r, mst_sym node,
                                             uint32_t *ret_count)
{
    const struct mst_nodes *nodes = &r->engine->cluster.nodes;
    const uint32_t row = mst_nodes_row(nodes, node);
    struct mst_taint_set taints = { 0 };
    if (row != MST_ROW_NONE)
        taints = nodes->taint_sets.v[nodes->taint_set[row]];
    struct mst_toleration *all = MST_NEW_N(&r->engine->arena, struct mst_toleration, taints.n);
    *ret_count = 0;
    for (uint32_t i = 0; i < taints.n; i++)
        if (!mst_str_has_prefix(text_of(r->engine, taints.v[i].key), "node.kubernetes.io/"))
            all[(*ret_count)++] = (struct mst_toleration){ .key = taints.v[i].key,
                                                           .op = sym_of(r, MST_STR("Exists")),
                                                           .value = MST_SYM_EMPTY,
                                                           .effect = MST_SYM_EMPTY };
    return all;
}

static void add_claims(const struct restoring *r, struct mst_stand_in *held)
{
    struct mst_str rest = r->engine->cluster.devices ? r->stored.devices : MST_STR_NONE;
    for (uint32_t i = 0; rest.n && i < REQUESTS_MAX; i++) {
        struct mst_str amount = mst_stored_cut(&rest, ',');
        const mst_sym class_name = sym_of(r, mst_stored_cut(&amount, ':'));
        int64_t count;
        if (!mst_str_int64(amount, &count) || count < 0 || count > INT32_MAX)
            continue;
        mst_devices_add_claim(r->engine->cluster.devices, held->row, class_name, count);
        held->had_claims = true;
    }
}

/* The stand-in is made from a pod that has only the requests and those tolerations. */
static void add_bare(const struct restoring *r, uint32_t part, mst_sym node)
{
    struct mst_engine *engine = r->engine;
    struct mst_resource amounts[REQUESTS_MAX];
    mst_resources requests = { amounts, 0 };
    struct mst_err err;
    for (struct mst_str rest = r->stored.requests; rest.n && requests.n < REQUESTS_MAX;) {
        struct mst_str amount = mst_stored_cut(&rest, ',');
        struct mst_resource *to = &amounts[requests.n];
        to->name = sym_of(r, mst_stored_cut(&amount, ':'));
        requests.n +=
            amount.n && !mst_quantity_parse(amount, &to->quantity, &err) && to->quantity.nano > 0;
    }
    struct mst_container container = { .name = MST_STR("c"),
                                       .image = MST_SYM_EMPTY,
                                       .resources = { .requests = requests, .limits = requests } };
    uint32_t tolerated;
    struct mst_toleration *tolerations = tolerations_on(r, node, &tolerated);
    const struct mst_object object = {
        .kind = MST_KIND_POD,
        .u.pod = { .meta = { .namespace_ = r->gang->ns, .name = MST_STR(":lost") },
                   .spec = { .scheduler_name = sym_of(r, r->stored.scheduler),
                             .containers = { &container, 1 },
                             .tolerations = { tolerations, tolerated } } }
    };
    const uint32_t model = mst_cluster_pod_add(&engine->cluster, &object.u.pod, r->profile);
    if (engine->quotas)
        mst_quotas_object(engine->quotas, &object, true);
    struct mst_stand_in *held =
        &mst_restart_hold_like(engine, r->gang, part, model, node)->stand_in;
    held->bare = true;
    add_claims(r, held);
    if (engine->quotas)
        mst_quotas_object(engine->quotas, &object, false);
    mst_cluster_pod_remove(&engine->cluster, model);
}

/* The last leader may have bound some replacements after it wrote the message. */
static bool is_replaced(const struct restoring *r, uint32_t part, mst_sym node)
{
    const struct mst_cluster *c = &r->engine->cluster;
    const uint32_t row = mst_nodes_row(&c->nodes, node);
    for (uint32_t pod = row == MST_ROW_NONE ? row : c->nodes.first_pod[row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next)
        if (runs_in(r->engine, r->gang, part, pod) &&
            mst_index_key(c, pod) == (uint64_t)r->stored.index)
            return true;
    return r->gang->parts.v[part].count >= r->stored.minimum;
}

static void restore_hold(const struct restoring *r)
{
    struct mst_engine *engine = r->engine;
    struct mst_cluster *c = &engine->cluster;
    struct mst_restart_gang *gang = r->gang;
    const struct mst_stored_hold *s = &r->stored;
    const uint32_t part = mst_restart_part_of(gang, (uint64_t)s->part);
    const uint32_t like = s->like.n ? mst_cluster_pod(c, gang->ns, s->like) : MST_ROW_NONE;
    const mst_sym node = s->node.n ? sym_of(r, s->node) : MST_SYM_NONE;
    if (is_replaced(r, part, node))
        return;
    gang->parts.v[part].minimum = s->minimum;
    if (like != MST_ROW_NONE && mst_hash_text(c->pods.v[like].uid) == (uint64_t)s->uid &&
        mst_restart_adopt(engine, gang, part, like))
        mst_restart_hold_add(engine, like);
    else if (runs_in(engine, gang, part, like) &&
             mst_str_eq(requests_of(engine, like), s->requests))
        (void)mst_restart_hold_like(engine, gang, part, like, node);
    else
        add_bare(r, part, node);
    struct mst_restart_hold *h = &gang->holds.v[gang->holds.n - 1];
    struct mst_pod_row *p = &c->pods.v[h->stand_in.row];
    h->uid = (uint64_t)s->uid;
    h->index = (uint64_t)s->index;
    h->limit_ns = time_of(r, s->limit, MST_RESTART_HOLD_MAX_NS);
    h->stand_in.loss = (mst_node_loss)MST_MIN(s->loss, (int64_t)MST_LOSS_FAILED);
    h->stand_in.sick = h->stand_in.loss == MST_LOSS_FAILED;
    h->deleted = s->leaves != 0;
    p->priority = (int32_t)s->priority;
    p->non_preemptible = s->fixed;
    p->started_in = sym_of(r, s->queue);
    p->pool = p->pool == MST_SYM_NONE && c->pool_key != MST_SYM_NONE ? sym_of(r, s->pool) : p->pool;
    p->start_time = (struct mst_time){ .unix_s = s->started, .set = true };
    p->runtime.first_start_ns = time_of(r, s->first_start, 0);
    p->runtime.declared_ns = s->runtime * MST_NS_PER_S;
    p->runtime.deadline_s = (int32_t)s->deadline;
    p->runtime.long_grace_s = (int32_t)s->grace;
    p->runtime.reclaimed = s->reclaimed;
    if (mst_stand_in_old_pod(c, h->stand_in.row) != MST_ROW_NONE) {
        const uint32_t row = mst_nodes_row(&c->nodes, node);
        h->begun_ns = MST_MAX(time_of(r, s->begun ? s->begun : s->leaves, 0), (int64_t)1);
        mst_stand_in_move(engine, &h->stand_in, node);
        if (row != MST_ROW_NONE)
            mst_stand_in_locate(engine, &h->stand_in, gang->parts.v[part].required, row);
        return;
    }
    if (!s->leaves)
        return;
    const int64_t left_ns = time_of(r, s->leaves, 0); /* No leader saw it go. */
    if (gang->service)
        h->limit_ns = left_ns + mst_clamped_ns(s->leaves - s->started, MST_RESTART_HOLD_MAX_NS);
    gang->first_left_ns = gang->first_left_ns ? MST_MIN(gang->first_left_ns, left_ns) : left_ns;
    gang->patience_ns = MST_MAX(gang->patience_ns, left_ns + s->wait * MST_NS_PER_S);
}

void mst_restart_restore(struct mst_engine *engine, mst_sym ns, uint32_t profile,
                         struct mst_str message, int64_t shift_s)
{
    struct restoring r = { .engine = engine, .profile = profile, .shift_s = shift_s };
    const struct mst_stored_hold *s = &r.stored;
    if (!mst_stored_next(&message, &r.stored) ||
        (s->until && time_of(&r, s->until, 1) <= engine->now_ns))
        return;
    struct mst_restart_gang *gang = r.gang = mst_restart_gang_open(engine, ns, s->gang);
    if (gang->whole)
        return;
    gang->created = (struct mst_time){ .unix_s = s->created, .set = true };
    gang->workload = (uint64_t)s->workload;
    gang->replica = s->replica;
    gang->ended = s->wanted && !mst_restart_is_wanted(engine->restarts, gang);
    gang->completing = s->completing;
    gang->first_left_ns = time_of(&r, s->since, 0);
    gang->patience_ns = time_of(&r, s->patience, MST_RESTART_HOLD_MAX_NS);
    gang->progress_ns = time_of(&r, s->progress, 0);
    gang->vanished_ns = time_of(&r, s->vanished, 0);
    do
        restore_hold(&r);
    while (mst_stored_next(&message, &r.stored));
    /* The times come last, because a member that still terminates has just earned an advance. */
    gang->credit_ns = mst_clamped_ns(s->credit, MST_RESTART_HOLD_MAX_NS);
    *(gang->service ? &gang->service->advanced_ns : &gang->advanced_ns) =
        time_of(&r, s->advanced, 0);
    gang->keeps_nodes = gang->holds.n > 0;
    struct mst_cluster *c = &engine->cluster;
    const uint32_t root = mst_adapted_root_row(c, gang->ns, gang->name);
    if (gang->holds.n && root != MST_ROW_NONE)
        mst_health_note_loss(engine, root);
    for (uint32_t pod = MST_ROW_NONE;
         gang->holds.n && (pod = mst_restart_next_pod(engine, gang, pod)) != MST_ROW_NONE;) {
        c->pods.v[pod].given_up = c->pods.v[pod].lost;
        mst_journal_pod(c, pod);
    }
}
