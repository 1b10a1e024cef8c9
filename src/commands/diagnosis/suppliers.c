/*
 * suppliers.c - from what a pod lacks to the DaemonSet or scheduler pods that should supply it.
 *
 * No API ties a device plugin or driver to its resource, so they are matched by the words of their
 * names. Any other DaemonSet pod that is not ready on such a node is only listed as evidence.
 */
#include "api/conditions.h"
#include "api/devices.h"
#include "api/unmodelled.h"
#include "base/sort.h"
#include "cluster/copy.h"
#include "codec/doc.h"
#include "diagnosis/diagnosis_internal.h"
#include "dra/counts.h"
#include "dra/report.h"
#include "manifest/stalls.h"

enum { OTHERS_SHOWN = 2 };

struct search {
    struct mst_diagnosis *d;
    const struct mst_pod *pod;
    struct mst_arena *arena;
    struct mst_explanation *e;
};

/* This DaemonSet pod is on a healthy node that does not offer all of some device. */
struct suspect {
    const struct mst_object *pod;
    uint32_t node; /* It is an index of `served`. */
    bool equipped; /* The node shows a sign of having such devices. */
    bool supplies, ready;
    uint32_t rank;
};

struct mst_suspects {
    mst_sym device;
    MST_LIST(struct suspect) list; /* The most likely comes first. */
    struct mst_suspects *next;
};

static struct mst_str next_word(struct mst_str *rest)
{
    struct mst_str word = { rest->p, 0 };
    while (word.n < rest->n && !strchr("./-_", rest->p[word.n]))
        word.n++;
    const size_t taken = MST_MIN(word.n + 1, rest->n);
    *rest = (struct mst_str){ rest->p + taken, rest->n - taken };
    return word;
}

/* Tells whether a word of the text starts with one of the device's. All vendors use "gpu". */
static bool mentions(struct mst_str text, struct mst_str device)
{
    while (device.n) {
        const struct mst_str word = next_word(&device);
        if (word.n < 3 || mst_word_in(word, "com org net k8s kubernetes gpu"))
            continue;
        for (struct mst_str rest = text; rest.n >= word.n; (void)next_word(&rest))
            if (memcmp(rest.p, word.p, word.n) == 0)
                return true;
    }
    return false;
}

static bool hints_at(struct mst_str text, struct mst_str device)
{
    return mentions(text, device) ||
           (mst_str_contains(device, "gpu") && mst_str_contains(text, "gpu"));
}

int64_t mst_amount_in(mst_resources list, mst_sym name)
{
    for (uint32_t i = 0; i < list.n; i++)
        if (list.v[i].name == name)
            return mst_quantity_value(&list.v[i].quantity);
    return -1;
}

static bool is_class(const struct search *s, mst_sym device)
{
    const mst_sym_list classes = mst_devices_classes(s->d->cluster->devices, s->arena);
    MST_EACH_ITEM (class_name, classes)
        if (*class_name == device)
            return true;
    return false;
}

/* Counts the devices of a resource or DeviceClass on a row. Without a row, 0 means none. */
static int64_t offered(const struct search *s, mst_sym device, uint32_t row)
{
    const struct mst_nodes *nodes = &s->d->cluster->nodes;
    if (is_class(s, device))
        return mst_devices_published(s->d->cluster->devices, device, row);
    const uint32_t r = mst_nodes_resource_find(nodes, device);
    if (r == MST_RES_NONE)
        return 0;
    return row == MST_ROW_NONE ? mst_is_offered(nodes, r) : nodes->allocatable[r][row];
}

/* A plugin also crashes on nodes without such devices. */
static bool is_equipped(const struct mst_syms *syms, const struct mst_node *node, mst_sym device)
{
    const struct mst_str text = mst_sym_str(syms, device);
    const mst_labels labels = node->meta.labels;
    bool sign = mst_amount_in(node->capacity, device) >= 0 || hints_at(node->meta.name, text);
    for (uint32_t i = 0; i < node->taints.n && !sign; i++)
        sign = hints_at(mst_sym_str(syms, node->taints.v[i].key), text);
    for (uint32_t i = 0; i < labels.n && !sign; i++)
        sign = hints_at(mst_sym_str(syms, labels.v[i].key), text) &&
               !mst_word_in(mst_sym_str(syms, labels.v[i].value), "false none 0");
    return sign;
}

static bool is_unready(const mst_conditions *conditions)
{
    const struct mst_condition *ready = mst_condition_find(conditions, "Ready");
    return ready && !mst_str_is(ready->status, "True");
}

/* Each of these waits for the next. The result is 0 for a pod that supplies nothing. */
static uint32_t role_of(struct mst_str name)
{
    static const char *const roles[] = { "plugin", "toolkit", "driver" };
    uint32_t role = MST_COUNT(roles);
    while (role && !mst_str_contains(name, roles[role - 1]))
        role--;
    return role;
}

static bool examine(const struct search *s, mst_sym device, const struct mst_object *pod,
                    struct suspect *out)
{
    const struct mst_owner *owner = mst_controlling_owner(&pod->u.meta);
    if (!owner || !mst_str_is(owner->kind, "DaemonSet"))
        return false;
    const bool ready = !is_unready(&pod->u.pod.status.conditions);
    if (ready && !mst_str_contains(owner->name, "plugin"))
        return false;
    const mst_sym name = pod->u.pod.spec.node_name;
    const struct mst_served *served =
        mst_apiserver_find(s->d->server, MST_KIND_NODE, MST_STR(""), SYM_STR(s->d, name));
    const uint32_t row = mst_nodes_row(&s->d->cluster->nodes, name);
    if (!served || row == MST_ROW_NONE)
        return false;
    const struct mst_node *node = &served->object.u.node;
    if (is_unready(&node->conditions) ||
        offered(s, device, row) >= MST_MAX(mst_amount_in(node->capacity, device), (int64_t)1))
        return false;
    MST_EACH_ITEM (r, node->allocatable)
        if (ready && mentions(owner->name, SYM_STR(s->d, r->name)) && offered(s, r->name, row))
            return false; /* The plugin works, since it offers another resource. */
    const struct mst_str text = SYM_STR(s->d, device);
    const bool related =
        mentions(owner->name, text) || mentions(SYM_STR(s->d, pod->u.meta.namespace_), text);
    const uint32_t role = role_of(owner->name);
    const mst_stall_level level = mst_pod_stall(s->d->scenario, pod, s->arena).level;
    *out = (struct suspect){ .pod = pod,
                             .node = (uint32_t)(served - s->d->server->served.v),
                             .equipped = is_equipped(s->d->syms, node, device),
                             .supplies = related && role,
                             .ready = ready };
    out->rank = !ready * 64U + out->equipped * 32U + related * 16U + level * 4U + role;
    return true;
}

static int likeliest_first(const void *a, const void *b, void *ctx)
{
    (void)ctx;
    const struct suspect *x = a, *y = b;
    return x->rank != y->rank ? (int)y->rank - (int)x->rank
                              : mst_str_cmp(x->pod->u.meta.name, y->pod->u.meta.name);
}

/* The pods of the cluster are examined once for each device, however many jobs lack it. */
static const struct mst_suspects *suspects_of(const struct search *s, mst_sym device)
{
    struct mst_diagnosis *d = s->d;
    for (const struct mst_suspects *old = d->suspects; old; old = old->next)
        if (old->device == device)
            return old;
    const bool absent = !offered(s, device, MST_ROW_NONE);
    MST_VEC(struct suspect) all = { 0 };
    struct suspect x;
    for (uint32_t i = 0; i < d->facts.loaded; i++)
        if (d->facts.given[i] && d->server->served.v[i].came_bound &&
            examine(s, device, mst_facts_object(&d->facts, i), &x) &&
            ((x.equipped && !x.ready) || (absent && x.supplies)))
            mst_vec_push(&all, x);
    mst_sort(all.v, all.n, sizeof(x), likeliest_first, NULL);
    struct mst_suspects *out = MST_NEW(&d->arena, struct mst_suspects);
    *out = (struct mst_suspects){ device,
                                  { mst_copy_bytes(&d->arena, all.v, all.n * sizeof(x)), all.n },
                                  d->suspects };
    mst_vec_done(&all);
    d->suspects = out;
    return out;
}

/* A repair is of no use on a node that the pod does not select, or that has too few devices. */
static bool would_help(const struct search *s, const struct suspect *x, mst_sym device,
                       int64_t count)
{
    const struct mst_node *node = &s->d->server->served.v[x->node].object.u.node;
    const int64_t capacity = mst_amount_in(node->capacity, device);
    return mst_daemon_selects_node(s->d->syms, &s->pod->spec, node->meta.labels,
                                   x->pod->u.pod.spec.node_name) &&
           (capacity <= 0 || capacity >= count);
}

static struct mst_str describe(const struct search *s, const struct mst_object *pod)
{
    return mst_arena_printf(s->arena, "the DaemonSet pod %.*s/%.*s on %.*s is not ready: %s",
                            MST_ARG(SYM_STR(s->d, pod->u.meta.namespace_)),
                            MST_ARG(pod->u.meta.name),
                            MST_ARG(SYM_STR(s->d, pod->u.pod.spec.node_name)),
                            mst_pod_stall(s->d->scenario, pod, s->arena).text.p);
}

/* A plugin that is ready may be right to offer nothing, so it is not made the cause. */
static void question(const struct search *s, const struct mst_pod *plugin, mst_sym device)
{
    if (!s->e->situation.advice.n && s->e->fixes.n && s->e->fixes.v->changes.n &&
        s->e->fixes.v->changes.v->kind != MST_FIX_RESOURCE_NAME)
        s->e->situation.advice = mst_arena_printf(
            s->arena, "if %s has %s, read the log of %s/%.*s, which runs there and offers none",
            SYM_STR(s->d, plugin->spec.node_name).p, SYM_STR(s->d, device).p,
            SYM_STR(s->d, plugin->meta.namespace_).p, MST_ARG(plugin->meta.name));
}

static void blame(const struct search *s, const struct suspect *x, mst_sym device)
{
    struct mst_explanation *e = s->e;
    APPEND(s->arena, e->cause, "; %s", describe(s, x->pod).p);
    if (!e->situation.advice.n)
        e->situation.advice =
            mst_arena_printf(s->arena, "repair %.*s, so that its node offers %s%s: %s",
                             MST_ARG(x->pod->u.meta.name), SYM_STR(s->d, device).p,
                             x->equipped ? "" : " (if it has that hardware)",
                             mst_pod_stall(s->d->scenario, x->pod, s->arena).command.p);
}

/* A driver that has been removed leaves its DeviceClass, but no pod to blame. */
static bool miss_driver(const struct search *s, mst_sym class_name)
{
    struct mst_explanation *e = s->e;
    if (!is_class(s, class_name) || offered(s, class_name, MST_ROW_NONE))
        return false;
    const char *name = SYM_STR(s->d, class_name).p;
    APPEND(s->arena, e->cause, "; no node publishes any device of the class %s", name);
    if (!e->situation.advice.n && !e->fixes.n)
        e->situation.advice = mst_arena_printf(
            s->arena,
            "have the DRA driver for %s installed or repaired, or nodes with such devices added; "
            "to see what drivers publish: kubectl get resourceslices",
            name);
    return true;
}

/* Returns whether a supplier was blamed. A guess yields to other advice, as an autoscaler's. */
static bool follow(const struct search *s, mst_sym device, int64_t count)
{
    const struct mst_suspects *all = suspects_of(s, device);
    uint32_t others = 0;
    bool blamed = false;
    MST_EACH_ITEM (x, all->list) {
        if ((!x->equipped && s->e->situation.advice.n) || !would_help(s, x, device, count))
            continue;
        if (x->ready) {
            question(s, &x->pod->u.pod, device);
        } else if (x->supplies && !blamed) {
            blame(s, x, device);
            blamed = true;
        } else if (others++ < OTHERS_SHOWN) {
            mst_add_evidence(s->e, describe(s, x->pod), s->arena);
        }
    }
    return blamed;
}

static bool follow_class(const struct search *s, mst_sym class_name)
{
    return follow(s, class_name, 1) || miss_driver(s, class_name);
}

static bool follow_claim(const struct search *s, const struct mst_pod_claim *entry)
{
    const struct mst_str name = mst_claim_name(entry, s->pod->status.claim_statuses);
    const struct mst_served *claim =
        mst_apiserver_find(s->d->server, name.n ? MST_KIND_RESOURCE_CLAIM : MST_KIND_CLAIM_TEMPLATE,
                           s->e->ns, name.n ? name : entry->resource_claim_template_name);
    const struct mst_value *spec = claim ? mst_value_at(claim->object.source, "spec") : NULL;
    for (uint32_t i = 0; spec && i < spec->span; i++) {
        const struct mst_str klass = mst_value_text(spec + i, "deviceClassName");
        if (klass.n && follow_class(s, mst_sym_of(s->d->syms, klass)))
            return true;
    }
    return false;
}

/* A supplier matters only if some node has refused the pods for the lack of that resource. */
static bool is_lacking(const struct mst_explanation *e, const char *resource)
{
    for (uint32_t i = 0; i < e->classes.n; i++)
        for (uint32_t k = 0; k < e->classes.v[i].reasons.n; k++)
            if (mst_str_contains(e->classes.v[i].reasons.v[k].reason, resource))
                return true;
    return mst_str_contains(e->cause, resource);
}

bool mst_note_suppliers(struct mst_diagnosis *d, const struct mst_pod *pod, struct mst_arena *arena,
                        struct mst_explanation *e)
{
    const struct search s = { d, pod, arena, e };
    mst_requests requests = { 0 };
    mst_pod_requests(d->syms, pod, 0, arena, &requests);
    for (uint32_t i = 0; i < requests.n; i++) {
        const struct mst_str name = SYM_STR(d, requests.v[i].name);
        if (mst_str_contains(name, "/") && is_lacking(e, name.p) &&
            follow(&s, requests.v[i].name, requests.v[i].amount))
            return true;
        if (!d->cluster->devices)
            continue;
        const mst_sym provider = mst_devices_provider(d->cluster->devices, requests.v[i].name);
        if (provider != MST_SYM_NONE && is_lacking(e, "claim") && follow_class(&s, provider))
            return true;
    }
    for (uint32_t i = 0; i < pod->spec.claims.n; i++)
        if (is_lacking(e, "claim") && follow_claim(&s, &pod->spec.claims.v[i]))
            return true;
    return false;
}

/* Lists, once, the pods that may be schedulers (`supplies`) and the DaemonSet pods that fail. */
static const struct mst_suspects *system_pods(struct mst_diagnosis *d)
{
    if (d->system_pods)
        return d->system_pods;
    struct mst_suspects *out = d->system_pods = MST_NEW(&d->arena, struct mst_suspects);
    out->list.v = MST_NEW_N(&d->arena, struct suspect, d->facts.loaded);
    for (uint32_t i = 0; i < d->facts.loaded; i++) {
        if (!d->facts.given[i] || !d->server->served.v[i].came_bound)
            continue;
        const struct mst_object *pod = mst_facts_object(&d->facts, i);
        const struct mst_owner *owner = mst_controlling_owner(&pod->u.meta);
        const bool daemon = owner && mst_str_is(owner->kind, "DaemonSet");
        const bool fails = is_unready(&pod->u.pod.status.conditions) &&
                           mst_pod_stall(d->scenario, pod, &d->arena).level == MST_STALL_FAILED;
        if ((daemon ? fails : mst_str_contains(pod->u.meta.name, "scheduler")) &&
            !mst_served_finished(d->server, &d->server->served.v[i]))
            out->list.v[out->list.n++] =
                (struct suspect){ pod, .supplies = !daemon, .rank = fails };
    }
    return out;
}

/* A scheduler is blamed only if all of its replicas fail. Tenants' namespaces do not count. */
static void follow_scheduler(const struct search *s, const struct mst_suspects *all)
{
    const char *name = SYM_STR(s->d, s->pod->spec.scheduler_name).p;
    const bool standard = strcmp(name, "default-scheduler") == 0;
    const char *homes = standard
                            ? "kube-system"
                            : mst_arena_printf(s->arena, "kube-system %s %s-system", name, name).p;
    const struct mst_str prefix =
        mst_arena_printf(s->arena, "%s-", standard ? "kube-scheduler" : name);
    const struct mst_object *pod = NULL;
    MST_EACH_ITEM (x, all->list) {
        const struct mst_meta *meta = &x->pod->u.meta;
        if (!x->supplies || meta->name.n < prefix.n ||
            memcmp(meta->name.p, prefix.p, prefix.n) != 0 ||
            !mst_word_in(SYM_STR(s->d, meta->namespace_), homes))
            continue;
        if (!x->rank)
            return;
        pod = x->pod;
    }
    if (!pod)
        return;
    const struct mst_stall stall = mst_pod_stall(s->d->scenario, pod, s->arena);
    APPEND(s->arena, s->e->cause, "; the scheduler's pod %.*s is not ready: %s",
           MST_ARG(pod->u.meta.name), stall.text.p);
    s->e->situation.advice =
        mst_arena_printf(s->arena, "repair that scheduler: %s", stall.command.p);
}

void mst_note_system_pods(struct mst_diagnosis *d, const struct mst_object *pod,
                          struct mst_arena *arena, struct mst_explanation *e)
{
    if (!pod || d->options.simulation)
        return;
    const struct search s = { d, &pod->u.pod, arena, e };
    if (e->situation.layer == MST_LAYER_SCHEDULER && !e->situation.reported.n)
        follow_scheduler(&s, system_pods(d));
    const struct mst_suspects *all = e->situation.layer == MST_LAYER_START ? system_pods(d) : NULL;
    for (uint32_t i = 0, shown = 0; all && i < all->list.n; i++) {
        const struct suspect *x = &all->list.v[i];
        if (!x->supplies && x->pod != pod &&
            x->pod->u.pod.spec.node_name == s.pod->spec.node_name && shown++ < OTHERS_SHOWN)
            mst_add_evidence(e, describe(&s, x->pod), arena);
    }
}
