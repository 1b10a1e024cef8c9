/*
 * engine_helper.c - see engine_helper.h.
 */
#include "engine_helper.h"

void host_die(struct host *h, const char *what)
{
    MST_AUTO(mst_buf) out = { 0 };
    for (uint32_t i = 0; i < h->diags.list.n; i++)
        mst_diag_print(&h->diags.list.v[i], &out);
    fprintf(stderr, "host: %s\n%.*s", what, (int)out.n, out.p ? out.p : "");
    mst_assert(!"the test's own objects are wrong");
}

void host_start(struct host *h)
{
    struct mst_err err;
    h->engine = mst_engine_new(&(struct mst_engine_options){ .config = &h->config,
                                                             .registry = &h->registry,
                                                             .syms = h->syms,
                                                             .live = h->live,
                                                             .rehearses = h->rehearses,
                                                             .stats = h->stats,
                                                             .marks = h->marks },
                               &err);
    if (!h->engine)
        host_die(h, err.text);
}

struct host *host_with(bool upstream, const char *config, const char *gates)
{
    struct host *h = mst_calloc(1, sizeof(*h));
    h->registry = mst_plugins_registry();
    h->syms = mst_syms_new();
    h->config.upstream = upstream;
    mst_gates_default(&h->config.gates, upstream);
    h->config.gates.on[MST_GATE_GenericWorkload] = true;
    MST_AUTO(mst_buf) errors = { 0 };
    if (gates && !mst_gates_set(&h->config.gates, mst_str_of(gates), upstream, &errors, &errors))
        host_die(h, "gates");
    if (!config)
        mst_config_default(&h->config, &h->registry);
    else if (!mst_config_read(&h->config, &h->registry, h->syms, mst_str_of(config), &h->diags))
        host_die(h, "configuration");
    h->api = (struct mst_api){ .syms = h->syms,
                               .arena = &h->arena,
                               .diags = &h->diags,
                               .topology =
                                   h->config.gates.on[MST_GATE_TopologyAwareWorkloadScheduling] };
    h->now = INT64_C(1700000000) * HOST_SECOND;
    host_start(h);
    return h;
}

struct host *host_new(bool upstream)
{
    return host_with(upstream, NULL, NULL);
}

void host_free(struct host *h)
{
    if (!h->unchecked)
        mst_engine_check(h->engine);
    mst_engine_free(h->engine);
    mst_effects_done(&h->out);
    mst_config_done(&h->config);
    mst_map_done(&h->objects);
    mst_diags_done(&h->diags);
    mst_buf_done(&h->log);
    mst_syms_free(h->syms);
    mst_arena_done(&h->arena);
    mst_free(h);
}

struct mst_str host_key(struct host *h, mst_kind kind, struct mst_str ns, struct mst_str name)
{
    return mst_arena_printf(&h->arena, "%s %.*s/%.*s", mst_kind_name(kind), MST_ARG(ns),
                            MST_ARG(name));
}

void host_send(struct host *h, mst_event_kind kind, const struct mst_object *object)
{
    struct mst_event event = { .kind = kind, .object = object };
    mst_engine_event(h->engine, &event, h->now);
    if (!h->unchecked)
        mst_engine_check(h->engine);
}

bool host_class(void *ctx, struct mst_str name, struct mst_class_ref *out)
{
    struct host *h = ctx;
    *out = (struct mst_class_ref){ .name = name };
    bool never = mst_str_has_prefix(name, "never");
    if (!never && (name.n < 2 || name.p[0] != 'p'))
        return false;
    if (never)
        out->preemption_policy = mst_sym_of_text(h->syms, "Never");
    for (size_t i = never ? 5 : 1; i < name.n; i++)
        out->value = out->value * 10 + (name.p[i] - '0');
    return true;
}

bool host_object(void *ctx, struct mst_object *object)
{
    struct host *h = ctx;
    mst_api_default(&h->api, object);
    if (!mst_api_admit(&h->api, object, host_class, h))
        host_die(h, "not admitted");
    struct mst_meta *meta = &object->u.meta;
    struct mst_str key =
        host_key(h, object->kind, mst_sym_str(h->syms, meta->namespace_), meta->name);
    uint64_t known;
    bool is_known = mst_map_get(&h->objects, key, &known);
    if (!meta->uid.n && is_known)
        meta->uid = ((struct mst_object *)(uintptr_t)known)->u.meta.uid;
    if (!meta->uid.n)
        meta->uid = mst_arena_printf(&h->arena, "uid-%llu", (unsigned long long)++h->uids);
    struct mst_object *kept = MST_NEW(&h->arena, struct mst_object);
    *kept = *object;
    mst_map_set(&h->objects, key, (uint64_t)(uintptr_t)kept);
    host_send(h, MST_EVENT_SET, kept);
    return true;
}

void host_apply(struct host *h, const char *yaml)
{
    struct mst_yaml_reader reader;
    const struct mst_value *doc;
    mst_rc rc;
    mst_yaml_init(&reader, mst_arena_str(&h->arena, mst_str_of(yaml)));
    while ((rc = mst_yaml_next(&reader, &h->arena, &h->diags, &doc)) == MST_OK)
        (void)mst_api_decode(&h->api, doc, host_object, h);
    if (rc != MST_ENOTFOUND || h->diags.error_count)
        host_die(h, "cannot read the objects");
}

struct mst_object *host_get(struct host *h, mst_kind kind, const char *name)
{
    struct mst_str ns = kind == MST_KIND_NODE ? MST_STR("") : MST_STR("default");
    uint64_t known;
    if (!mst_map_get(&h->objects, host_key(h, kind, ns, mst_str_of(name)), &known))
        host_die(h, name);
    return (struct mst_object *)(uintptr_t)known;
}

void host_update(struct host *h, mst_kind kind, const char *name)
{
    host_send(h, MST_EVENT_SET, host_get(h, kind, name));
}

void host_remove(struct host *h, mst_kind kind, const char *name)
{
    struct mst_object *object = host_get(h, kind, name);
    mst_map_delete(&h->objects, host_key(h, kind, mst_sym_str(h->syms, object->u.meta.namespace_),
                                         object->u.meta.name));
    host_send(h, MST_EVENT_REMOVE, object);
}

void host_delete(struct host *h, const char *pod)
{
    host_get(h, MST_KIND_POD, pod)->u.meta.deleted =
        (struct mst_time){ .unix_s = h->now / HOST_SECOND, .set = true };
    host_update(h, MST_KIND_POD, pod);
}

void host_print_victims(struct host *h, const struct mst_ext_victims *v)
{
    mst_buf_printf(&h->log, " %.*s(", MST_ARG(v->node));
    for (uint32_t i = 0; i < v->pods.n; i++)
        mst_buf_printf(&h->log, "%s%.*s", i ? " " : "", MST_ARG(v->pods.v[i].name));
    mst_buf_char(&h->log, ')');
}

void host_print(struct host *h, const struct mst_effect *e)
{
    struct mst_buf *b = &h->log;
    switch (e->kind) {
    case MST_EFFECT_ATTEMPT:
        mst_buf_printf(b, "try %.*s/%.*s #%u", MST_ARG(e->ns), MST_ARG(e->name), e->attempt);
        for (uint32_t i = 0; i < e->pods.n; i++)
            mst_buf_printf(b, "%s %.*s", i ? "" : ":", MST_ARG(e->pods.v[i]));
        break;
    case MST_EFFECT_BIND:
        mst_buf_printf(b, "bind %.*s/%.*s %.*s", MST_ARG(e->ns), MST_ARG(e->name),
                       MST_ARG(e->node));
        break;
    case MST_EFFECT_POD_STATUS:
        mst_buf_printf(b, "pod %.*s/%.*s", MST_ARG(e->ns), MST_ARG(e->name));
        if (e->condition_set)
            mst_buf_printf(b, " %.*s: %.*s", MST_ARG(e->condition.reason),
                           MST_ARG(e->condition.message));
        if (e->nominated_set)
            mst_buf_printf(b, " nominated [%.*s]", MST_ARG(e->nominated));
        break;
    case MST_EFFECT_GROUP_STATUS:
        mst_buf_printf(b, "group %.*s/%.*s %.*s %.*s: %.*s", MST_ARG(e->ns), MST_ARG(e->name),
                       MST_ARG(e->condition.status), MST_ARG(e->condition.reason),
                       MST_ARG(e->condition.message));
        break;
    case MST_EFFECT_WRITE: mst_buf_printf(b, "update %.*s", MST_ARG(e->name)); break;
    case MST_EFFECT_EVICT:
        mst_buf_printf(b, "evict %.*s/%.*s", MST_ARG(e->ns), MST_ARG(e->name));
        if (e->grace_s)
            mst_buf_printf(b, " within %ds", e->grace_s);
        if (e->condition_set)
            mst_buf_printf(b, " %.*s: %.*s", MST_ARG(e->condition.type),
                           MST_ARG(e->condition.message));
        break;
    case MST_EFFECT_REHEARSAL:
        mst_buf_printf(b, "%s %.*s/%.*s%s", e->probe_for.n ? "probe" : "rehearse", MST_ARG(e->ns),
                       MST_ARG(e->name), e->condition_set ? " with its condition" : "");
        break;
    case MST_EFFECT_TRACKING:
        mst_buf_printf(b, "%s %.*s/%.*s at %lld%s%.*s",
                       e->tracking == MST_TRACK     ? "track"
                       : e->tracking == MST_UNTRACK ? "untrack"
                                                    : "retrack",
                       MST_ARG(e->ns), MST_ARG(e->name), (long long)e->version,
                       e->condition_set ? " " : "", MST_ARG(e->condition.reason));
        break;
    case MST_EFFECT_EVENT:
        mst_buf_printf(b, "event %.*s/%.*s %.*s: %.*s", MST_ARG(e->ns), MST_ARG(e->name),
                       MST_ARG(e->reason), MST_ARG(e->note));
        break;
    case MST_EFFECT_EXTENDER:
        mst_buf_printf(b, "call %.*s %.*s/%.*s:", MST_ARG(e->url), MST_ARG(e->ns),
                       MST_ARG(e->name));
        for (uint32_t i = 0; i < e->call->nodes.n; i++)
            mst_buf_printf(b, " %.*s", MST_ARG(e->call->nodes.v[i]));
        for (uint32_t i = 0; i < e->call->victims.n; i++)
            host_print_victims(h, &e->call->victims.v[i]);
        break;
    }
    if (e->kind == MST_EFFECT_BIND && e->call)
        mst_buf_printf(b, " by %.*s", MST_ARG(e->url));
    mst_buf_char(b, '\n');
}

void host_answer(struct host *h, uint64_t effect_id, const char *failure)
{
    struct mst_event event = { .kind = failure ? MST_EVENT_EFFECT_FAILED : MST_EVENT_EFFECT_DONE,
                               .effect_id = effect_id,
                               .reason = mst_str_of(failure) };
    mst_engine_event(h->engine, &event, h->now);
    if (!h->unchecked)
        mst_engine_check(h->engine);
}

mst_conditions host_conditions(struct host *h, const struct mst_condition *c)
{
    struct mst_condition *kept = MST_NEW(&h->arena, struct mst_condition);
    *kept = *c;
    kept->type = mst_arena_str(&h->arena, c->type);
    kept->status = mst_arena_str(&h->arena, c->status);
    kept->reason = mst_arena_str(&h->arena, c->reason);
    kept->message = mst_arena_str(&h->arena, c->message);
    return (mst_conditions){ kept, 1 };
}

void host_bind(struct host *h, const char *pod, const char *node)
{
    struct mst_object *object = host_get(h, MST_KIND_POD, pod);
    object->u.pod.spec.node_name = mst_sym_of_text(h->syms, node);
    object->u.pod.status.nominated_node_name = MST_SYM_NONE;
    object->u.pod.status.conditions =
        host_conditions(h, &(struct mst_condition){ .type = MST_STR("PodScheduled"),
                                                    .status = MST_STR("True") });
    host_send(h, MST_EVENT_SET, object);
}

/* A strategic merge: the conditions of other types stay. */
static void merge_condition(struct host *h, mst_conditions *all, const struct mst_condition *c)
{
    const mst_conditions old = *all;
    *all = (mst_conditions){ MST_NEW_N(&h->arena, struct mst_condition, old.n + 1), 1 };
    all->v[0] = host_conditions(h, c).v[0];
    for (uint32_t i = 0; i < old.n; i++)
        if (!mst_str_eq(old.v[i].type, c->type))
            all->v[all->n++] = old.v[i];
}

void host_patch(struct host *h, const struct mst_effect *e)
{
    uint64_t known;
    if (!mst_map_get(&h->objects, host_key(h, e->object_kind, e->ns, e->name), &known))
        return;
    struct mst_object *object = (struct mst_object *)(uintptr_t)known;
    if (!mst_str_eq(object->u.meta.uid, e->uid))
        return;
    bool is_pod = e->object_kind == MST_KIND_POD;
    if (e->phase) {
        object->u.foreign.phase = mst_str_of(e->phase);
        object->u.foreign.counts = e->counts;
        if (e->condition_set)
            object->u.foreign.conditions = host_conditions(h, &e->condition);
    } else if (e->condition_set && is_pod) {
        merge_condition(h, &object->u.pod.status.conditions, &e->condition);
    } else if (e->condition_set) {
        object->u.group.conditions = host_conditions(h, &e->condition);
    }
    if (e->nominated_set)
        object->u.pod.status.nominated_node_name =
            e->nominated.n ? mst_sym_of(h->syms, e->nominated) : MST_SYM_NONE;
    host_send(h, MST_EVENT_SET, object);
}

void host_answer_call(struct host *h, uint64_t effect_id, const char *says)
{
    struct mst_event event = { .kind = MST_EVENT_EFFECT_DONE, .effect_id = effect_id };
    if (says[0] == '!') {
        event.kind = MST_EVENT_EFFECT_FAILED;
        event.reason = mst_str_of(says + 1);
    } else {
        event.body = mst_str_of(says);
    }
    mst_engine_event(h->engine, &event, h->now);
    if (!h->unchecked)
        mst_engine_check(h->engine);
}

void host_evict(struct host *h, const struct mst_effect *e)
{
    uint64_t known;
    struct mst_event event = { .kind = MST_EVENT_EFFECT_DONE, .effect_id = e->id };
    struct mst_object *object = NULL;
    if (mst_map_get(&h->objects, host_key(h, MST_KIND_POD, e->ns, e->name), &known))
        object = (struct mst_object *)(uintptr_t)known;
    event.gone = !object || !mst_str_eq(object->u.meta.uid, e->uid);
    if (!event.gone) {
        if (e->condition_set)
            object->u.pod.status.conditions = host_conditions(h, &e->condition);
        object->u.meta.deleted = (struct mst_time){ .unix_s = h->now / HOST_SECOND, .set = true };
        host_send(h, MST_EVENT_SET, object);
    }
    mst_engine_event(h->engine, &event, h->now);
    if (!h->unchecked)
        mst_engine_check(h->engine);
}

void host_call(struct host *h, const struct mst_effect *e)
{
    const char *says = h->extend(h, e);
    if (!says)
        return;
    if (e->kind == MST_EFFECT_BIND && says[0] != '!' && !strstr(says, "rror"))
        host_bind(h, mst_arena_str(&h->arena, e->name).p, mst_arena_str(&h->arena, e->node).p);
    host_answer_call(h, e->id, says);
}

void host_carry_out(struct host *h, const struct mst_effect *e)
{
    const bool is_protected = h->protected_pod && mst_str_is(e->name, h->protected_pod);
    if (e->kind == MST_EFFECT_REHEARSAL) {
        h->last_rehearsal = e->id;
        if (!e->probe_for.n && !h->rehearsals_hang)
            host_answer(h, e->id, is_protected ? "it is protected" : NULL);
        return;
    }
    if (e->kind == MST_EFFECT_TRACKING)
        h->last_tracking = e->id;
    if (e->kind == MST_EFFECT_EVICT) {
        h->last_eviction = e->id;
        if (is_protected)
            host_answer(h, e->id, "it is protected");
        else if (h->evictions == HOST_BINDS_WORK)
            host_evict(h, e);
        else if (h->evictions == HOST_BINDS_FAIL)
            host_answer(h, e->id, "the server said no");
        return;
    }
    if (e->call) {
        host_call(h, e);
        return;
    }
    if (e->kind == MST_EFFECT_POD_STATUS || e->kind == MST_EFFECT_GROUP_STATUS)
        host_patch(h, e);
    if (e->kind == MST_EFFECT_WRITE && h->write)
        h->write(h, e);
    if (e->kind != MST_EFFECT_BIND)
        return;
    h->last_bind = (struct mst_effect){ .id = e->id,
                                        .name = mst_arena_str(&h->arena, e->name),
                                        .node = mst_arena_str(&h->arena, e->node) };
    if (h->binds == HOST_BINDS_HANG)
        return;
    if (h->binds == HOST_BINDS_FAIL) {
        host_answer(h, e->id, "the server said no");
        return;
    }
    host_bind(h, h->last_bind.name.p, h->last_bind.node.p);
    host_answer(h, e->id, NULL);
}

void host_take_effects(struct host *h)
{
    if (!h->unchecked)
        mst_engine_check(h->engine);
    for (uint32_t i = 0; i < h->out.list.n; i++)
        host_print(h, &h->out.list.v[i]);
    /* Answers make new effects, but never while this list is read: they come with the next step. */
    for (uint32_t i = 0; i < h->out.list.n; i++)
        host_carry_out(h, &h->out.list.v[i]);
}

bool host_step(struct host *h)
{
    const bool more = mst_engine_step(h->engine, h->now, &h->out);
    host_take_effects(h);
    return more;
}

void host_run(struct host *h)
{
    uint32_t n = 0;
    while (host_step(h))
        if (++n == HOST_STEPS_MAX)
            host_die(h, "the engine does not come to rest");
}

void host_wait(struct host *h, int64_t seconds)
{
    int64_t end = h->now + seconds * HOST_SECOND;
    host_run(h);
    for (uint32_t n = 0; h->now < end; n++) {
        int64_t deadline = mst_engine_deadline(h->engine, h->now);
        mst_assert(deadline > h->now && n < HOST_STEPS_MAX);
        h->now = MST_MIN(deadline, end);
        host_run(h);
    }
}

void host_restart(struct host *h)
{
    const struct mst_map_entry *e;
    mst_engine_free(h->engine);
    host_start(h);
    for (uint32_t at = 0; mst_map_next(&h->objects, &at, &e);)
        host_send(h, MST_EVENT_SET, (const struct mst_object *)(uintptr_t)e->value);
}

int host_count(struct host *h, const char *text)
{
    int n = 0;
    const char *at = mst_arena_printf(&h->arena, "%.*s", MST_ARG(host_log(h))).p;
    for (; (at = strstr(at, text)); at++)
        n++;
    return n;
}

void host_forget(struct host *h)
{
    h->log.n = 0;
}

bool host_saw(struct host *h, const char *line)
{
    size_t n = strlen(line);
    bool prefix = n > 0 && line[n - 1] == '*';
    n -= prefix;
    const char *at = h->log.p, *end = h->log.p + h->log.n;
    while (at < end) {
        const char *stop = memchr(at, '\n', (size_t)(end - at));
        size_t have = (size_t)(stop - at);
        if ((prefix ? have >= n : have == n) && memcmp(at, line, n) == 0)
            return true;
        at = stop + 1;
    }
    return false;
}

struct mst_str host_log(struct host *h)
{
    return mst_buf_span(&h->log);
}

uint32_t host_pod(struct host *h, const char *pod)
{
    return mst_cluster_pod(mst_engine_cluster(h->engine), mst_sym_of_text(h->syms, "default"),
                           mst_str_of(pod));
}

uint32_t host_group(struct host *h, const char *group)
{
    return mst_cluster_group(mst_engine_cluster(h->engine), mst_sym_of_text(h->syms, "default"),
                             mst_str_of(group));
}

mst_store host_store(struct host *h, const char *pod, bool *ret_gated)
{
    return mst_queue_store_of(mst_engine_queue(h->engine), host_pod(h, pod), ret_gated);
}

void host_node(struct host *h, const char *name, const char *allocatable, const char *more)
{
    host_apply(h, mst_arena_printf(&h->arena,
                                   "apiVersion: v1\nkind: Node\n"
                                   "metadata: {name: %s, labels: {kubernetes.io/hostname: %s}}\n"
                                   "spec: {%s}\nstatus: {allocatable: {pods: 110, %s}}\n",
                                   name, name, more ? more : "", allocatable)
                      .p);
}

void host_add(struct host *h, struct host_pod_spec s)
{
    struct mst_str group = MST_STR(""), uid = MST_STR(""), class = MST_STR("");
    if (s.priority)
        class = mst_arena_printf(&h->arena, "priorityClassName: p%d, ", s.priority);
    if (s.group)
        group = mst_arena_printf(&h->arena, "schedulingGroup: {podGroupName: %s}, ", s.group);
    if (s.uid)
        uid = mst_arena_printf(&h->arena, ", uid: %s", s.uid);
    host_apply(h, mst_arena_printf(
                      &h->arena,
                      "apiVersion: v1\nkind: Pod\nmetadata: {name: %s, namespace: default%.*s}\n"
                      "spec: {%.*s%.*scontainers: [{name: c, image: i, resources: {requests: "
                      "{cpu: \"%s\"}}}]%s%s}\nstatus: {%s}\n",
                      s.name, MST_ARG(uid), MST_ARG(group), MST_ARG(class), s.cpu ? s.cpu : "1",
                      s.more ? ", " : "", s.more ? s.more : "", s.status ? s.status : "")
                      .p);
}

void host_gang(struct host *h, const char *name, int min_count, const char *more)
{
    struct mst_str policy = MST_STR("basic: {}");
    if (min_count)
        policy = mst_arena_printf(&h->arena, "gang: {minCount: %d}", min_count);
    host_apply(h, mst_arena_printf(&h->arena,
                                   "apiVersion: scheduling.k8s.io/v1beta1\nkind: PodGroup\n"
                                   "metadata: {name: %s, namespace: default}\n"
                                   "spec: {schedulingPolicy: {%.*s}%s%s}\n",
                                   name, MST_ARG(policy), more ? ", " : "", more ? more : "")
                      .p);
}
