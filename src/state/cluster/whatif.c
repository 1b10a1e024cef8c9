/*
 * whatif.c - see whatif.h.
 */
#include "cluster/whatif.h"

#include "cluster/closing.h"
#include "cluster/cluster_internal.h"
#include "cluster/copy.h"
#include "cluster/node_index.h"
#include "cluster/tree.h"

typedef enum {
    UNDO_BYTES,
    UNDO_RECOUNT,
    UNDO_POD,
    UNDO_GROUP,
    UNDO_TAINTS,
    UNDO_TAINT_SET,
    UNDO_CLOSURE,
    UNDO_FILL,
    UNDO_LABELS,
    UNDO_ALLOCATABLE,
    UNDO_NODE
} undo_kind;

struct mst_whatif_entry {
    undo_kind kind;
    uint32_t row, taint_set, label_set, resource;
    int64_t amount;
    bool unschedulable;
    uint8_t maintenance;
    void *at;
    const void *bytes;
    size_t size;
};

static void record(struct mst_whatif *w, struct mst_whatif_entry entry)
{
    mst_assert(w->cluster->txn_depth == 0);
    mst_vec_push(&w->log, entry);
}

static void *save(struct mst_whatif *w, void *at, size_t size)
{
    const void *bytes = mst_copy_bytes(&w->arena, at, size);
    record(w, (struct mst_whatif_entry){ UNDO_BYTES, .at = at, .bytes = bytes, .size = size });
    return at;
}
#define SAVE(w, field) save((w), &(field), sizeof(field))

static void pod_changes(struct mst_cluster *c, uint32_t pod)
{
    mst_cluster_nominee_changed(c, pod);
    mst_node_entry_forget(c, c->pods.v[pod].node);
}

/* Its members have its priority as victims. */
static void group_changes(struct mst_cluster *c, uint32_t group)
{
    MST_EACH_TREE_POD (pod, c, group)
        mst_node_entry_forget(c, c->pods.v[pod].node);
}

struct mst_pod_row *mst_whatif_pod(struct mst_whatif *w, uint32_t pod)
{
    record(w, (struct mst_whatif_entry){ UNDO_POD, .row = pod });
    pod_changes(w->cluster, pod);
    return SAVE(w, w->cluster->pods.v[pod]);
}

struct mst_group_row *mst_whatif_group(struct mst_whatif *w, uint32_t group)
{
    record(w, (struct mst_whatif_entry){ UNDO_GROUP, .row = group });
    group_changes(w->cluster, group);
    return SAVE(w, w->cluster->groups.v[group]);
}

void mst_whatif_quorum(struct mst_whatif *w, uint32_t group, int64_t min_count, uint32_t added)
{
    struct mst_group_row *g = &w->cluster->groups.v[group];
    record(w, (struct mst_whatif_entry){ UNDO_RECOUNT, .row = group });
    SAVE(w, g->min_count);
    SAVE(w, g->all_count);
    g->min_count = min_count;
    g->all_count += added;
    mst_tree_recount(w->cluster, group);
}

uint32_t mst_whatif_copy_pod(struct mst_whatif *w, uint32_t pod, uint32_t count)
{
    struct mst_cluster *c = w->cluster;
    const uint32_t first = c->pods.n;
    struct mst_pod_row copy = c->pods.v[pod];
    mst_assert(copy.node == MST_ROW_NONE);
    copy.nominated = copy.status_nominated = MST_SYM_NONE;
    SAVE(w, c->pods);
    if (first + count > c->pods.cap) { /* no realloc: callers may hold pointers to rows */
        c->pods.cap = first + count;
        c->pods.v = memcpy(mst_arena_alloc(&w->arena, c->pods.cap * sizeof(copy)), c->pods.v,
                           first * sizeof(copy));
    }
    while (c->pods.n < first + count)
        c->pods.v[c->pods.n++] = copy;
    return first;
}

uint32_t mst_whatif_class(struct mst_whatif *w, const struct mst_class *draft)
{
    struct mst_cluster *c = w->cluster;
    struct mst_class *copy = mst_copy_bytes(&w->arena, draft, sizeof(*draft));
    copy->id = c->classes.n;
    copy->serial = ++c->class_serial;
    SAVE(w, c->classes.n);
    mst_vec_push(&c->classes, copy);
    return copy->id;
}

uint32_t mst_whatif_usage(struct mst_whatif *w, const struct mst_usage *draft)
{
    SAVE(w, w->cluster->usages.n);
    mst_vec_push(&w->cluster->usages, mst_copy_bytes(&w->arena, draft, sizeof(*draft)));
    return w->cluster->usages.n - 1;
}

uint32_t mst_whatif_volumes(struct mst_whatif *w, const struct mst_pod_volumes *draft)
{
    SAVE(w, w->cluster->pod_volumes.n);
    struct mst_pod_volumes *copy = mst_copy_bytes(&w->arena, draft, sizeof(*draft));
    copy->placed = 0;
    mst_vec_push(&w->cluster->pod_volumes, copy);
    return w->cluster->pod_volumes.n - 1;
}

static void set_taints(struct mst_nodes *nodes, uint32_t row, uint32_t set, bool unschedulable)
{
    nodes->taint_set[row] = set;
    nodes->unschedulable[row] = unschedulable;
    mst_nodes_touch(nodes, row);
}

/* Not interned: growth of the tables would change when they are reclaimed. */
static uint32_t taint_set_of(struct mst_whatif *w, struct mst_taint_set taints)
{
    struct mst_nodes *nodes = &w->cluster->nodes;
    for (uint32_t id = 0; id < nodes->taint_sets.n; id++) {
        const struct mst_taint_set set = nodes->taint_sets.v[id];
        if (set.n == taints.n && (!set.n || memcmp(set.v, taints.v, set.n * sizeof(*set.v)) == 0))
            return id;
    }
    record(w, (struct mst_whatif_entry){ .kind = UNDO_TAINT_SET });
    mst_vec_push(&nodes->taint_sets, taints);
    return nodes->taint_sets.n - 1;
}

void mst_whatif_taints(struct mst_whatif *w, uint32_t row, struct mst_taint_set taints,
                       bool unschedulable)
{
    struct mst_nodes *nodes = &w->cluster->nodes;
    record(w,
           (struct mst_whatif_entry){ UNDO_TAINTS, .row = row, .taint_set = nodes->taint_set[row],
                                      .unschedulable = nodes->unschedulable[row] });
    set_taints(nodes, row, taint_set_of(w, taints), unschedulable);
}

static void set_closure(struct mst_nodes *nodes, uint32_t row, int64_t closes_s,
                        uint8_t maintenance)
{
    nodes->closes_s[row] = closes_s;
    nodes->maintenance[row] = maintenance;
    mst_nodes_touch(nodes, row);
}

void mst_whatif_reopen(struct mst_whatif *w, uint32_t row)
{
    struct mst_nodes *nodes = &w->cluster->nodes;
    const uint8_t old = nodes->maintenance[row];
    if (!(old & MST_NODE_REFUSING))
        return;
    record(w, (struct mst_whatif_entry){ UNDO_CLOSURE, .row = row, .amount = nodes->closes_s[row],
                                         .maintenance = old });
    set_closure(nodes, row, 0, old & ~(MST_NODE_CLOSED | MST_NODE_REFUSING));
}

static void set_pods_allowed(struct mst_nodes *nodes, uint32_t row, int64_t count)
{
    nodes->pods_allowed[row] = count;
    mst_nodes_touch(nodes, row);
}

void mst_whatif_fill(struct mst_whatif *w, uint32_t row)
{
    struct mst_nodes *nodes = &w->cluster->nodes;
    record(w,
           (struct mst_whatif_entry){ UNDO_FILL, .row = row, .amount = nodes->pods_allowed[row] });
    set_pods_allowed(nodes, row, 0);
}

static void set_labels(struct mst_nodes *nodes, uint32_t row, uint32_t set)
{
    nodes->label_set[row] = set;
    for (uint32_t i = 0; i < nodes->label_columns.n; i++)
        nodes->label_columns.v[i].value[row] =
            mst_nodes_label_of(nodes, row, nodes->label_columns.v[i].key);
    nodes->label_generation++;
    nodes->image_generation++; /* ids of label sets are reused: recompile classes */
    mst_nodes_touch(nodes, row);
}

void mst_whatif_label(struct mst_whatif *w, uint32_t row, struct mst_label label)
{
    struct mst_nodes *nodes = &w->cluster->nodes;
    const struct mst_label_set old = nodes->label_sets.v[nodes->label_set[row]];
    struct mst_label *v = MST_NEW_N(&w->arena, struct mst_label, old.n + 1);
    uint32_t n = 0, i = 0;
    while (i < old.n && old.v[i].key < label.key)
        v[n++] = old.v[i++];
    v[n++] = label;
    for (i += i < old.n && old.v[i].key == label.key; i < old.n; i++)
        v[n++] = old.v[i];
    SAVE(w, nodes->label_sets.n);
    record(w, (struct mst_whatif_entry){ UNDO_LABELS, .row = row,
                                         .label_set = nodes->label_set[row] });
    mst_vec_push(&nodes->label_sets, (struct mst_label_set){ v, n });
    set_labels(nodes, row, nodes->label_sets.n - 1);
}

static void set_allocatable(struct mst_nodes *nodes, uint32_t row, uint32_t resource,
                            int64_t amount)
{
    nodes->allocatable[resource][row] = amount;
    nodes->extended_generation++;
    mst_nodes_touch(nodes, row);
}

void mst_whatif_allocatable(struct mst_whatif *w, uint32_t row, uint32_t resource, int64_t amount)
{
    struct mst_nodes *nodes = &w->cluster->nodes;
    record(w, (struct mst_whatif_entry){ UNDO_ALLOCATABLE, .row = row, .resource = resource,
                                         .amount = nodes->allocatable[resource][row] });
    set_allocatable(nodes, row, resource, amount);
}

static void charge_daemons(struct mst_cluster *c, uint32_t model, uint32_t row)
{
    struct mst_nodes *nodes = &c->nodes;
    for (uint32_t pod = nodes->first_pod[model]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next) {
        if (!c->pods.v[pod].per_node)
            continue;
        const struct mst_usage *u = mst_cluster_usage(c, c->pods.v[pod].usage);
        for (uint32_t i = 0; i < u->amounts.n; i++) {
            int64_t *sum = &nodes->requested[u->amounts.v[i].resource][row];
            *sum += MST_MIN(u->amounts.v[i].amount, INT64_MAX - *sum);
        }
        nodes->nonzero_cpu[row] += MST_MIN(u->nonzero_cpu, INT64_MAX - nodes->nonzero_cpu[row]);
        nodes->nonzero_memory[row] +=
            MST_MIN(u->nonzero_memory, INT64_MAX - nodes->nonzero_memory[row]);
        nodes->pods_allowed[row]--;
    }
}

/* The '~' is invalid in a node name, and sorts the copies after the real nodes. */
static mst_sym unused_name(struct mst_whatif *w)
{
    const struct mst_nodes *nodes = &w->cluster->nodes;
    for (uint32_t i = nodes->count;; i++) {
        const mst_sym name = mst_sym_of(nodes->syms, mst_arena_printf(&w->arena, "~new-%07u", i));
        if (mst_nodes_row(nodes, name) == MST_ROW_NONE)
            return name;
    }
}

/* Gives a copy its own value of each label that identifies the model. */
static void relabel(struct mst_whatif *w, uint32_t model, uint32_t row)
{
    struct mst_nodes *nodes = &w->cluster->nodes;
    const mst_sym hostname = mst_sym_find(nodes->syms, MST_STR("kubernetes.io/hostname"));
    const struct mst_label_set set = nodes->label_sets.v[nodes->label_set[model]];
    struct mst_label *labels = mst_copy_bytes(&w->arena, set.v, set.n * sizeof(*labels));
    for (uint32_t i = 0; i < set.n; i++)
        if (labels[i].key == hostname || labels[i].value == nodes->name[model])
            labels[i].value = nodes->name[row];
    SAVE(w, nodes->label_sets.n);
    mst_vec_push(&nodes->label_sets, (struct mst_label_set){ labels, set.n });
    set_labels(nodes, row, nodes->label_sets.n - 1);
}

uint32_t mst_whatif_copy_node(struct mst_whatif *w, uint32_t model)
{
    struct mst_cluster *c = w->cluster;
    struct mst_nodes *nodes = &c->nodes;
    const struct mst_label_set labels = nodes->label_sets.v[nodes->label_set[model]];
    const struct mst_feature_set features = nodes->feature_sets.v[nodes->feature_set[model]];
    const struct mst_taint_set interned = nodes->taint_sets.v[0]; /* the model's may not be */
    const struct mst_node node = {
        .meta = { .name = mst_sym_str(c->syms, unused_name(w)),
                  .labels = { (struct mst_label *)labels.v, labels.n } },
        .taints = { (struct mst_taint *)interned.v, interned.n },
        .declared_features = { (mst_sym *)features.v, features.n },
    };
    SAVE(w, nodes->arrivals);
    const uint32_t row = mst_nodes_add(nodes, &node);
    record(w, (struct mst_whatif_entry){ UNDO_NODE, .row = row });
    for (uint32_t r = 0; r < nodes->resource_count; r++)
        nodes->allocatable[r][row] = nodes->allocatable[r][model];
    nodes->pods_allowed[row] = nodes->pods_allowed[model];
    relabel(w, model, row);
    charge_daemons(c, model, row);
    set_taints(nodes, row, nodes->taint_set[model], false);
    const struct mst_csi_node *csi = mst_volumes_csi_node(c, nodes->name[model]);
    if (csi) {
        struct mst_object object = { .kind = MST_KIND_CSI_NODE, .u.csi_node = *csi };
        const struct mst_object *old;
        object.u.meta.name = node.meta.name;
        (void)mst_volumes_set(c, &object, &old);
    }
    return row;
}

static void remove_node(struct mst_cluster *c, uint32_t row)
{
    const struct mst_object csi = { .kind = MST_KIND_CSI_NODE,
                                    .u.meta.name = mst_sym_str(c->syms, c->nodes.name[row]) };
    mst_assert(row + 1 == c->nodes.count);
    if (mst_volumes_csi_node(c, c->nodes.name[row]))
        (void)mst_volumes_remove(c, &csi);
    (void)mst_nodes_remove(&c->nodes, row);
}

void mst_whatif_undo(struct mst_whatif *w)
{
    struct mst_cluster *c = w->cluster;
    mst_assert(c->txn_depth == 0);
    while (w->log.n) {
        const struct mst_whatif_entry *e = &w->log.v[--w->log.n];
        switch (e->kind) {
        case UNDO_BYTES: memcpy(e->at, e->bytes, e->size); break;
        case UNDO_RECOUNT: mst_tree_recount(c, e->row); break;
        case UNDO_POD: pod_changes(c, e->row); break;
        case UNDO_GROUP: group_changes(c, e->row); break;
        case UNDO_TAINTS: set_taints(&c->nodes, e->row, e->taint_set, e->unschedulable); break;
        case UNDO_TAINT_SET:
            c->nodes.taint_sets.n--;
            c->nodes.image_generation++; /* the id is reused: recompile classes, but keep domains */
            break;
        case UNDO_CLOSURE: set_closure(&c->nodes, e->row, e->amount, e->maintenance); break;
        case UNDO_FILL: set_pods_allowed(&c->nodes, e->row, e->amount); break;
        case UNDO_LABELS: set_labels(&c->nodes, e->row, e->label_set); break;
        case UNDO_ALLOCATABLE: set_allocatable(&c->nodes, e->row, e->resource, e->amount); break;
        case UNDO_NODE: remove_node(c, e->row); break;
        }
    }
    mst_arena_reset(&w->arena);
}

void mst_whatif_done(struct mst_whatif *w)
{
    mst_whatif_undo(w);
    mst_vec_done(&w->log);
    mst_arena_done(&w->arena);
}
