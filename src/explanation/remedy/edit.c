/*
 * edit.c - applies the edits of a draft to the cluster, reversibly.
 */
#include "cluster/closing.h"
#include "cluster/copy.h"
#include "remedy/remedy_internal.h"

/* ---- pod specs ---- */

static void tolerate(struct mst_advisor *a, const struct mst_edit *e, struct mst_class *k)
{
    struct mst_toleration *v =
        MST_NEW_N(&a->whatif.arena, struct mst_toleration, k->tolerations.n + 1);
    for (uint32_t i = 0; i < k->tolerations.n; i++)
        v[i] = k->tolerations.v[i];
    v[k->tolerations.n++] = (struct mst_toleration){
        .key = e->key, .op = MST_SYM_EMPTY, .value = e->value, .effect = e->effect
    };
    k->tolerations.v = v;
}

/* Returns whether a requirement was dropped. */
static bool edit_requirements(const struct mst_edit *e, mst_requirements *list)
{
    const uint32_t before = list->n;
    list->n = 0;
    for (uint32_t i = 0; i < before; i++) {
        struct mst_requirement r = list->v[i];
        if (r.key == e->key && e->kind == MST_FIX_DROP_SELECTOR)
            continue;
        for (uint32_t k = 0; list->v[i].key == e->key && k < r.values.n; k++)
            if (r.values.v[k] == e->value) {
                r.key = e->new_key;
                r.values.v[k] = e->new_value;
            }
        list->v[list->n++] = r;
    }
    return list->n < before;
}

static void edit_selector(struct mst_advisor *a, const struct mst_edit *e, struct mst_class *k)
{
    const mst_labels old = k->node_selector;
    k->node_selector = (mst_labels){ MST_NEW_N(&a->whatif.arena, struct mst_label, old.n), 0 };
    for (uint32_t i = 0; i < old.n; i++) {
        struct mst_label label = old.v[i];
        if (label.key == e->key && e->kind == MST_FIX_DROP_SELECTOR)
            continue;
        if (label.key == e->key && label.value == e->value)
            label = (struct mst_label){ e->new_key, e->new_value };
        k->node_selector.v[k->node_selector.n++] = label;
    }
    k->node_affinity = mst_copy_node_affinity(&a->whatif.arena, &k->node_affinity);
    struct mst_node_selector *required = &k->node_affinity.required;
    MST_EACH_ITEM (term, required->terms) {
        bool dropped = edit_requirements(e, &term->match_expressions);
        dropped |= edit_requirements(e, &term->match_fields);
        if (dropped && !term->match_expressions.n && !term->match_fields.n)
            *required = (struct mst_node_selector){ 0 };
    }
}

/* Replaces *v by an edited copy, ascending by column, and returns its length. */
static uint32_t edit_amounts(struct mst_advisor *a, const struct mst_edit *e, struct mst_amount **v,
                             uint32_t n)
{
    struct mst_amount *out = MST_NEW_N(&a->whatif.arena, struct mst_amount, n);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < n; i++) {
        struct mst_amount x = (*v)[i];
        if (x.name == e->key && e->kind != MST_FIX_RESOURCE_NAME) {
            x.amount = MST_MIN(x.amount, e->amount);
        } else if (x.name == e->key) {
            x.name = e->new_key;
            x.resource = mst_nodes_resource_find(a->nodes, e->new_key);
        }
        if (!x.amount)
            continue;
        uint32_t at = kept++;
        for (; at && out[at - 1].resource > x.resource; at--)
            out[at] = out[at - 1];
        out[at] = x;
    }
    *v = out;
    return kept;
}

static void edit_request(struct mst_advisor *a, const struct mst_edit *e, struct mst_class *k)
{
    struct mst_usage u = *mst_cluster_usage(a->cluster, k->usage);
    u.amounts.n = edit_amounts(a, e, &u.amounts.v, u.amounts.n);
    k->score_amounts.n = edit_amounts(a, e, &k->score_amounts.v, k->score_amounts.n);
    k->balance_amounts.n = edit_amounts(a, e, &k->balance_amounts.v, k->balance_amounts.n);
    if (e->key == a->nodes->resource_name[MST_RES_CPU])
        u.nonzero_cpu = MST_MIN(u.nonzero_cpu, e->amount);
    if (e->key == a->nodes->resource_name[MST_RES_MEMORY])
        u.nonzero_memory = MST_MIN(u.nonzero_memory, e->amount);
    k->usage = mst_whatif_usage(&a->whatif, &u);
}

/* A claim that is yet to be provided counts as reachable from every node. */
static void edit_claim(struct mst_advisor *a, const struct mst_edit *e, struct mst_class *k)
{
    const struct mst_pod_volumes *old = mst_cluster_volumes(a->cluster, k->volumes);
    if (!old)
        return;
    struct mst_pod_volumes copy = *old;
    copy.list.v = MST_NEW_N(&a->whatif.arena, struct mst_pod_volume, old->list.n);
    copy.list.n = 0;
    for (uint32_t i = 0; i < old->list.n; i++) {
        struct mst_pod_volume v = old->list.v[i];
        if ((v.source == MST_VOLUME_PVC || (e->kind == MST_FIX_DROP_FIELD && !v.claim_key.n)) &&
            v.id == e->value) {
            if (e->kind != MST_FIX_CLAIM_NAME) {
                copy.claim_count -= v.source == MST_VOLUME_PVC;
                continue;
            }
            v.id = e->new_value;
            v.claim_name = mst_sym_str(a->syms, v.id);
            v.claim_key = mst_arena_printf(&a->whatif.arena, "%s/%s", mst_advisor_text(a, copy.ns),
                                           v.claim_name.p);
        }
        copy.list.v[copy.list.n++] = v;
    }
    k->volumes = copy.list.n ? mst_whatif_volumes(&a->whatif, &copy) : 0;
    if (!k->volumes)
        k->needs &= ~(uint32_t)MST_NEEDS_VOLUMES;
}

static void move_volume(struct mst_advisor *a, const struct mst_edit *e, struct mst_class *k)
{
    if (!mst_class_mounts(a->cluster, k, e->value))
        return;
    edit_claim(a, e, k);
    struct mst_label *v = MST_NEW_N(&a->whatif.arena, struct mst_label, k->node_selector.n + 1);
    for (uint32_t i = 0; i < k->node_selector.n; i++)
        v[i] = k->node_selector.v[i];
    v[k->node_selector.n++] = (struct mst_label){ e->new_key, e->new_value };
    k->node_selector.v = v;
    k->node_selector_set = true;
}

/* No other pod has a negative port, but the members still exclude each other. */
static void edit_ports(struct mst_advisor *a, const struct mst_edit *e, struct mst_class *k)
{
    struct mst_usage u = *mst_cluster_usage(a->cluster, k->usage);
    u.ports.n = e->kind == MST_FIX_PORTS ? u.ports.n : 0;
    u.ports.v = mst_copy_bytes(&a->whatif.arena, u.ports.v, u.ports.n * sizeof(*u.ports.v));
    for (uint32_t i = 0; i < u.ports.n; i++)
        u.ports.v[i].port = -u.ports.v[i].port;
    k->usage = mst_whatif_usage(&a->whatif, &u);
}

static void drop_field(struct mst_advisor *a, const struct mst_edit *e, struct mst_class *k)
{
    const struct mst_str field = mst_sym_str(a->syms, e->key);
    if (mst_str_is(field, MST_FIELD_PORTS))
        edit_ports(a, e, k);
    else if (mst_str_is(field, MST_FIELD_VOLUMES))
        edit_claim(a, e, k);
    else
        k->features = 0;
}

static void soften_spread(struct mst_advisor *a, const struct mst_edit *e, struct mst_class *k)
{
    (void)e;
    k->spread.v = mst_copy_spread(&a->whatif.arena, k->spread.v, k->spread.n);
    for (uint32_t i = 0; i < k->spread.n; i++)
        k->spread.v[i].when_unsatisfiable = mst_sym_of_text(a->syms, "ScheduleAnyway");
    k->needs &= ~(uint32_t)MST_NEEDS_SPREAD;
}

static void use_pool(struct mst_advisor *a, const struct mst_edit *e, struct mst_class *k)
{
    k->pools = (mst_sym_list){ MST_NEW(&a->arena, mst_sym), 1 };
    k->pools.v[0] = e->value;
}

static void drop_affinity(struct mst_advisor *a, const struct mst_edit *e, struct mst_class *k)
{
    (void)a;
    (void)e;
    k->affinity = 0;
    k->needs &= ~(uint32_t)MST_NEEDS_POD_AFFINITY;
}

static void edit_classes(struct mst_advisor *a, const struct mst_edit *e,
                         void (*edit)(struct mst_advisor *, const struct mst_edit *,
                                      struct mst_class *))
{
    uint32_t *edited = MST_NEW_N(&a->whatif.arena, uint32_t, a->cluster->classes.n);
    for (uint32_t i = 0; i < a->pods.n; i++) {
        struct mst_pod_row *p = mst_whatif_pod(&a->whatif, a->pods.v[i]);
        if (!edited[p->class_id]) {
            struct mst_class draft = *mst_cluster_class(a->cluster, p->class_id);
            edit(a, e, &draft);
            edited[p->class_id] = mst_whatif_class(&a->whatif, &draft);
        }
        const struct mst_class *k = mst_cluster_class(a->cluster, edited[p->class_id]);
        p->class_id = k->id;
        p->usage = k->usage;
        p->volumes = k->volumes;
        p->affinity = k->affinity;
    }
}

/* ---- groups ---- */

static void create_group(struct mst_advisor *a, const struct mst_edit *e)
{
    struct mst_group_row *g = mst_whatif_group(&a->whatif, e->group);
    const struct mst_pod_row *first = &a->cluster->pods.v[a->pods.v[0]];
    g->known = true;
    g->policy = MST_POLICY_GANG;
    g->priority = first->priority;
    if (first->never_preempts)
        g->preemption_policy = mst_sym_of_text(a->syms, "Never");
    mst_whatif_quorum(&a->whatif, e->group, e->count, 0);
}

void mst_add_pending(const struct mst_cluster *c, uint32_t root, mst_row_vec *out)
{
    MST_EACH_TREE_POD (pod, c, root)
        if (mst_pod_awaits_attempt(&c->pods.v[pod]))
            mst_vec_push(out, pod);
}

static void join_group(struct mst_advisor *a, uint32_t group)
{
    const struct mst_cluster *c = a->cluster;
    for (uint32_t i = 0; i < a->pods.n; i++)
        mst_whatif_pod(&a->whatif, a->pods.v[i])->group = group;
    mst_whatif_quorum(&a->whatif, group, c->groups.v[group].min_count, a->pods.n);
    const uint32_t root = mst_group_root(c, group);
    a->entity = mst_group_ref(c, root);
    mst_add_pending(c, root, &a->pods);
}

static void add_members(struct mst_advisor *a, const struct mst_edit *e, uint32_t count,
                        uint32_t required)
{
    if (!e->pods.n)
        return;
    const uint32_t first = mst_whatif_copy_pod(&a->whatif, e->pods.v[0], count);
    for (uint32_t i = 0; i < count; i++)
        mst_vec_push(&a->pods, first + i);
    if (e->group != MST_ROW_NONE)
        mst_whatif_quorum(&a->whatif, e->group, a->cluster->groups.v[e->group].min_count + required,
                          count);
}

static void split_pods(struct mst_advisor *a, const struct mst_edit *e)
{
    const uint32_t more = e->count - e->pods.n;
    edit_classes(a, e, edit_request);
    add_members(a, e, more, more);
}

static void drop_members(struct mst_advisor *a, const struct mst_edit *e)
{
    bool *dropped = MST_NEW_N(&a->whatif.arena, bool, a->cluster->pods.n);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < e->pods.n; i++)
        dropped[e->pods.v[i]] = true;
    for (uint32_t i = 0; i < a->pods.n; i++)
        if (!dropped[a->pods.v[i]])
            a->pods.v[kept++] = a->pods.v[i];
    a->pods.n = kept;
    mst_whatif_quorum(&a->whatif, e->group, e->count, 0);
}

/* A running pod has no class, so its replacement is the first pending pod with its requests. */
static void restart(struct mst_advisor *a, const struct mst_edit *e)
{
    struct mst_cluster *c = a->cluster;
    const uint32_t first = mst_whatif_copy_pod(&a->whatif, a->pods.v[0], e->pods.n);
    for (uint32_t i = 0; i < e->pods.n; i++) {
        struct mst_pod_row *copy = &c->pods.v[first + i];
        struct mst_class k = *mst_cluster_class(c, copy->class_id);
        if (copy->usage != c->pods.v[e->pods.v[i]].usage) {
            k.usage = copy->usage = c->pods.v[e->pods.v[i]].usage;
            copy->class_id = mst_whatif_class(&a->whatif, &k);
        }
        copy->group_next = copy->group_prev = MST_ROW_NONE;
        mst_vec_push(&a->pods, first + i);
    }
    struct mst_group_row *g = mst_whatif_group(&a->whatif, e->group);
    g->first_pod = g->last_pod = first;
    g->unassigned_count += g->scheduled_count;
    g->scheduled_count = 0;
}

static void set_priority(struct mst_advisor *a, const struct mst_edit *e)
{
    const struct mst_cluster *c = a->cluster;
    const uint32_t root = mst_ref_is_group(a->entity) ? a->entity.row : MST_ROW_NONE;
    for (uint32_t i = 0; i < a->pods.n; i++) {
        struct mst_pod_row *p = mst_whatif_pod(&a->whatif, a->pods.v[i]);
        p->priority = (int32_t)e->amount;
        p->never_preempts = false;
    }
    if (root == MST_ROW_NONE)
        return;
    MST_EACH_TREE_POD (pod, c, root)
        mst_whatif_pod(&a->whatif, pod)->priority = (int32_t)e->amount;
    for (uint32_t row = root; row != MST_ROW_NONE; row = mst_tree_next(c, root, row)) {
        struct mst_group_row *g = mst_whatif_group(&a->whatif, row);
        g->priority = (int32_t)e->amount;
        if (g->preemption_policy != MST_SYM_NONE)
            g->preemption_policy = mst_sym_of_text(c->syms, "PreemptLowerPriority");
    }
}

static void set_topology(struct mst_advisor *a, const struct mst_edit *e)
{
    mst_sym *key = mst_copy_bytes(&a->whatif.arena, &e->new_key, sizeof(*key));
    mst_whatif_group(&a->whatif, e->group)->topology_keys =
        (mst_sym_list){ key, *key != MST_SYM_NONE };
}

/* ---- nodes ---- */

static void clear_taints(struct mst_advisor *a, const struct mst_edit *e, uint8_t block)
{
    for (uint32_t i = 0; i < e->nodes.n; i++) {
        const uint32_t row = e->nodes.v[i];
        const struct mst_taint_set old = a->nodes->taint_sets.v[a->nodes->taint_set[row]];
        struct mst_taint *kept = MST_NEW_N(&a->whatif.arena, struct mst_taint, old.n);
        uint32_t n = 0;
        for (uint32_t k = 0; k < old.n; k++)
            if (mst_taint_block(a, &old.v[k]) != block)
                kept[n++] = old.v[k];
        mst_whatif_taints(&a->whatif, row, (struct mst_taint_set){ kept, n },
                          block != MST_BLOCK_CORDON && a->nodes->unschedulable[row]);
        if (block == MST_BLOCK_CONDITION)
            mst_whatif_reopen(&a->whatif, row);
    }
}

/* The '~' is invalid in a label value. */
static mst_sym new_domain(struct mst_advisor *a, uint32_t index)
{
    return mst_sym_of(a->syms, mst_arena_printf(&a->whatif.arena, "~new%u", index));
}

static void add_nodes(struct mst_advisor *a, const struct mst_edit *e)
{
    const struct mst_cluster *c = a->cluster;
    enum { COPIES_MAX = 5000 };
    /* The Jobs of a tree need their domains at once. Separate gangs are tried one by one. */
    const bool all = e->kind == MST_FIX_DOMAIN && a->entity.kind == MST_ENTITY_COMPOSITE &&
                     e->amount * e->count <= COPIES_MAX;
    for (uint32_t i = 0; i < e->count * (all ? e->amount : 1); i++) {
        const uint32_t row = mst_whatif_copy_node(&a->whatif, e->nodes.v[0]);
        mst_devices_copy_node(c->devices, c->nodes.name[e->nodes.v[0]], c->nodes.name[row]);
        if (e->kind == MST_FIX_DOMAIN)
            mst_whatif_label(&a->whatif, row,
                             (struct mst_label){ e->key, new_domain(a, i / e->count) });
        else if (e->kind == MST_FIX_LARGER_NODES)
            mst_whatif_allocatable(&a->whatif, row, mst_nodes_resource_find(&c->nodes, e->key),
                                   e->amount);
        else if (e->new_key != MST_SYM_NONE)
            mst_whatif_label(&a->whatif, row, (struct mst_label){ e->new_key, e->new_value });
    }
}

static void repair_nodes(struct mst_advisor *a, const struct mst_edit *e)
{
    for (uint32_t i = 0; i < e->nodes.n; i++) {
        const uint32_t row = e->nodes.v[i];
        if (e->kind == MST_FIX_LABEL) {
            mst_whatif_label(&a->whatif, row, (struct mst_label){ e->key, e->value });
        } else if (e->kind == MST_FIX_ADVERTISE) {
            mst_whatif_allocatable(&a->whatif, row, mst_nodes_resource_find(a->nodes, e->key),
                                   e->count);
        } else if (e->kind == MST_FIX_DEVICES) {
            mst_devices_untaint(a->cluster->devices, &a->devices, a->nodes->name[row]);
        } else {
            const uint32_t r = mst_nodes_resource_find(a->nodes, e->key);
            if (mst_advisor_capacity(a, r, row))
                mst_whatif_allocatable(&a->whatif, row, r, a->capacity[r][row]);
        }
    }
}

static void limit_runtime(struct mst_advisor *a, const struct mst_edit *e)
{
    for (uint32_t i = 0; i < a->pods.n; i++) {
        struct mst_runtime *runtime = &mst_whatif_pod(&a->whatif, a->pods.v[i])->runtime;
        if (e->enforced)
            runtime->deadline_s = (int32_t)e->amount;
        else
            runtime->declared_ns = e->amount * MST_NS_PER_S;
    }
}

/* Placeholders hold no volumes, but followers made from the leader's template will mount them. */
static void lend_volumes(struct mst_advisor *a)
{
    const struct mst_cluster *c = a->cluster;
    const struct mst_template *leader = a->templates.v;
    if (a->templates.n != 1 || !leader->entry.set || leader->entry.set->claims)
        return;
    const struct mst_class *own = mst_advisor_class(a, leader->pod);
    const struct mst_pod_volumes *volumes = mst_cluster_volumes(c, own->volumes);
    uint32_t edited = MST_ROW_NONE;
    for (uint32_t i = 0; volumes && !volumes->owner_name.n && i < a->pods.n; i++) {
        if (!c->pods.v[a->pods.v[i]].placeholder || c->pods.v[a->pods.v[i]].usage != own->usage)
            continue;
        struct mst_class k = *mst_advisor_class(a, a->pods.v[i]);
        struct mst_pod_row *p = mst_whatif_pod(&a->whatif, a->pods.v[i]);
        k.volumes = p->volumes = own->volumes;
        k.needs |= own->needs & MST_NEEDS_VOLUMES;
        edited = edited == MST_ROW_NONE ? mst_whatif_class(&a->whatif, &k) : edited;
        p->class_id = edited;
    }
}

static void apply(struct mst_advisor *a, const struct mst_edit *e)
{
    switch (e->kind) {
    case MST_FIX_GROUP_NAME: join_group(a, e->group); break;
    case MST_FIX_CREATE_GROUP: create_group(a, e); break;
    case MST_FIX_RUNTIME: limit_runtime(a, e); break;
    case MST_FIX_AGREE: mst_agreement_apply(a, e); break;
    case MST_FIX_MEMBERS: add_members(a, e, e->count, 0); break;
    case MST_FIX_MIN_COUNT: mst_whatif_quorum(&a->whatif, e->group, e->count, 0); break;
    case MST_FIX_NO_GANG: mst_whatif_quorum(&a->whatif, e->group, 1, 0); break;
    case MST_FIX_TOPOLOGY: set_topology(a, e); break;
    case MST_FIX_CLAIM_NAME:
    case MST_FIX_CLAIM: edit_classes(a, e, edit_claim); break;
    case MST_FIX_SELECTOR:
    case MST_FIX_DROP_SELECTOR: edit_classes(a, e, edit_selector); break;
    case MST_FIX_RESOURCE_NAME:
    case MST_FIX_REQUEST: edit_classes(a, e, edit_request); break;
    case MST_FIX_TOLERATE: edit_classes(a, e, tolerate); break;
    case MST_FIX_DROP_SPREAD: edit_classes(a, e, soften_spread); break;
    case MST_FIX_DROP_AFFINITY: edit_classes(a, e, drop_affinity); break;
    case MST_FIX_QUEUE: edit_classes(a, e, use_pool); break;
    case MST_FIX_PORTS: edit_classes(a, e, edit_ports); break;
    case MST_FIX_DROP_FIELD: edit_classes(a, e, drop_field); break;
    case MST_FIX_UNCORDON: clear_taints(a, e, MST_BLOCK_CORDON); break;
    case MST_FIX_RECOVER: clear_taints(a, e, MST_BLOCK_CONDITION); break;
    case MST_FIX_LABEL:
    case MST_FIX_RESTORE:
    case MST_FIX_ADVERTISE:
    case MST_FIX_DEVICES: repair_nodes(a, e); break;
    case MST_FIX_NODES:
    case MST_FIX_LARGER_NODES:
    case MST_FIX_DOMAIN: add_nodes(a, e); break;
    case MST_FIX_MOVE_VOLUME: edit_classes(a, e, move_volume); break;
    case MST_FIX_SPLIT: split_pods(a, e); break;
    case MST_FIX_SHRINK: drop_members(a, e); break;
    case MST_FIX_RESTART: restart(a, e); break;
    case MST_FIX_PRIORITY: set_priority(a, e); break;
    case MST_FIX_TEMPLATE_NAME: /* these three precede all others */
    case MST_FIX_TEMPLATE:
    case MST_FIX_EDIT_CLAIM:
    case MST_FIX_WAIT: /* these five run in the trial's transaction */
    case MST_FIX_WAIT_RESTART:
    case MST_FIX_WAIT_JOBS:
    case MST_FIX_SCALE:
    case MST_FIX_CONSOLIDATE:
    case MST_FIX_MOVE:
    case MST_FIX_FREE:
    case MST_FIX_GATES: /* placement does not read gates */
    case MST_FIX_OBJECT:
    case MST_FIX_REFERENCE:
    case MST_FIX_TREE:
    case MST_FIX_OWN_QUEUE:
    case MST_FIX_USER:
    case MST_FIX_NOTHING_NEEDED: break;
    }
}

/* A draft may change the job's run time, or delay its start to the declared end of other pods. */
static void renew_stay(struct mst_advisor *a, const struct mst_draft *d)
{
    struct mst_cluster *c = a->cluster;
    struct mst_stay stay = c->stay;
    if (!stay.start_s)
        return;
    for (uint32_t i = 0; d && i < d->n; i++) {
        for (uint32_t k = 0; d->v[i].kind == MST_FIX_WAIT_JOBS && k < d->v[i].pods.n; k++) {
            const uint32_t pod = d->v[i].pods.v[k];
            const int64_t end_s =
                mst_runtime_start(c, pod, mst_clamped_ns(c->stay.start_s, INT64_MAX)) /
                    MST_NS_PER_S +
                mst_runtime_limit(c, pod, true) / MST_NS_PER_S;
            if (!c->pods.v[pod].deleting)
                stay.start_s = MST_MAX(stay.start_s, end_s);
        }
    }
    stay = mst_stay_of(c, stay, a->pods.v, a->pods.n);
    stay.start_s = c->stay.start_s;
    (void)mst_stay_set(c, stay);
}

static void unload(struct mst_advisor *a)
{
    const struct mst_cluster *c = a->cluster;
    for (uint32_t row = a->node_count; row < c->nodes.count; row++)
        mst_devices_drop_node(c->devices, c->nodes.name[row]);
    if (a->backfills)
        mst_reservations_lift(a->preview->engine);
    mst_whatif_undo(&a->whatif);
    mst_device_hypothesis_undo(c->devices, &a->devices);
    if (a->backfills)
        mst_reservations_apply(a->preview->engine, &a->preview->popped);
    a->backfills = false;
    mst_assert(c->nodes.count == a->node_count);
    a->entity = a->subject;
    a->pods.n = 0;
    for (uint32_t i = 0; i < a->pending.n; i++)
        mst_vec_push(&a->pods, a->pending.v[i]);
    renew_stay(a, NULL);
}

void mst_draft_load(struct mst_advisor *a, const struct mst_draft *d)
{
    unload(a);
    if (!d)
        return;
    for (const struct mst_edit *e = d->v; e < d->v + d->n; e++) {
        a->backfills |= e->kind == MST_FIX_RUNTIME;
        if (e->kind == MST_FIX_TEMPLATE_NAME || e->kind == MST_FIX_TEMPLATE ||
            e->kind == MST_FIX_EDIT_CLAIM)
            mst_remedy_replace_claims(a, e);
    }
    if (a->backfills)
        mst_reservations_lift(a->preview->engine);
    lend_volumes(a);
    for (uint32_t i = 0; i < d->n; i++)
        apply(a, &d->v[i]);
    renew_stay(a, d);
    if (a->backfills)
        mst_reservations_apply(a->preview->engine, &a->preview->popped);
}
