/*
 * holdings.c - see holdings.h.
 */
#include "backlog/holdings.h"

#include "backlog/backlog_internal.h"
#include "base/sort.h"
#include "cluster/movable.h"
#include "cluster/nominees.h"
#include "dra/report.h"
#include "placement/solver.h"

struct survey {
    const struct mst_cluster *cluster;
    struct mst_arena *arena;
    mst_sym_list classes;
    bool with_dormant;
    MST_VEC(struct mst_held_place) items;
    int64_t *sums; /* by resource column, then by device class */
};

const char *mst_holding_kind_name(mst_holding_kind kind)
{
    static const char *const names[] = { "placeholders", "nomination", "reservation", "restart",
                                         "move" };
    return names[kind];
}

static void add_item(struct survey *s, mst_holding_kind kind, uint32_t pod, mst_sym node)
{
    const struct mst_cluster *c = s->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    const bool taken = mst_pod_stands_in(p) && p->stands_for != MST_ROW_NONE;
    struct mst_ref holder = mst_pod_entity(c, taken ? p->stands_for : pod);
    struct mst_entity_meta meta = mst_ref_meta(c, holder);
    if (mst_pod_stands_in(p) && (!taken || kind == MST_HOLDING_RESTART))
        meta.name = mst_stand_in_holder(p);
    if (p->nominee >= MST_NOMINEE_MOVE) {
        const uint32_t root = mst_adapted_root_row(c, p->ns, meta.name);
        if (root != MST_ROW_NONE)
            holder = mst_group_ref(c, root);
        else if (p->nominee == MST_NOMINEE_RESTART)
            holder = (struct mst_ref){ MST_ENTITY_GROUP, root };
    }
    const uint32_t row = node == MST_SYM_NONE ? MST_ROW_NONE : mst_nodes_row(&c->nodes, node);
    if (row != MST_ROW_NONE)
        mst_vec_push(&s->items,
                     (struct mst_held_place){ kind, holder, mst_sym_str(c->syms, meta.ns),
                                              meta.name, mst_sym_str(c->syms, node), pod, row });
}

static void add_pod(struct survey *s, uint32_t pod)
{
    const struct mst_pod_row *p = &s->cluster->pods.v[pod];
    if (!s->with_dormant && mst_nominee_is_dormant(s->cluster, pod))
        return;
    if (p->nominee == MST_NOMINEE_RESTART)
        add_item(s, MST_HOLDING_RESTART, pod, p->nominated);
    else if (mst_pod_stands_in(p))
        add_item(s, MST_HOLDING_MOVE, pod, p->nominated);
    else if (p->placeholder)
        add_item(s, MST_HOLDING_PLACEHOLDERS, pod, p->assumed ? p->node_name : p->nominated);
    else if (!p->assigned && !p->assumed)
        add_item(s, MST_HOLDING_NOMINATION, pod, p->nominated);
}

static void collect(struct survey *s, const struct mst_engine *engine)
{
    const struct mst_cluster *c = s->cluster;
    mst_assert(!c->reservations_applied && !c->txn_depth);
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        uint32_t pod = mst_cluster_nominated_first(c, row);
        for (; pod != MST_ROW_NONE; pod = c->pods.v[pod].nominated_next)
            if (!c->pods.v[pod].assumed)
                add_pod(s, pod);
        for (pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE; pod = c->pods.v[pod].node_next)
            if (c->pods.v[pod].placeholder && c->pods.v[pod].assumed)
                add_pod(s, pod);
    }
    for (uint32_t h = 0; engine->backlog && h < engine->backlog->holders.n; h++) {
        const struct mst_waiter *w = engine->backlog->holders.v[h];
        for (uint32_t i = 0; i < w->reservation.plan.holds.n; i++)
            if (mst_hold_counts(c, w, &w->reservation.plan.holds.v[i]))
                add_item(s, MST_HOLDING_RESERVATION, w->reservation.plan.holds.v[i].pod,
                         w->reservation.plan.holds.v[i].node);
    }
}

static int compare_holders(const struct mst_held_place *x, const struct mst_held_place *y)
{
    int order = (int)x->kind - (int)y->kind;
    order = order ? order : mst_str_cmp(x->ns, y->ns);
    order = order ? order : mst_str_cmp(x->name, y->name);
    return order ? order : (int)x->holder.kind - (int)y->holder.kind;
}

static int by_holder_and_node(const void *a, const void *b, void *ctx)
{
    const struct mst_held_place *x = a, *y = b;
    (void)ctx;
    int order = compare_holders(x, y);
    order = order ? order : mst_str_cmp(x->node, y->node);
    return order ? order : (x->pod > y->pod) - (x->pod < y->pod);
}

static void add(int64_t *sum, int64_t amount)
{
    *sum += MST_MIN(amount, INT64_MAX - *sum);
}

static mst_held_amounts sum_of(const struct survey *s, const struct mst_held_place *items,
                               uint32_t n)
{
    const struct mst_cluster *c = s->cluster;
    const uint32_t columns = c->nodes.resource_count, all = columns + s->classes.n;
    uint32_t used = 0;
    memset(s->sums, 0, all * sizeof(*s->sums));
    for (uint32_t i = 0; i < n; i++) {
        const struct mst_usage *usage = mst_cluster_usage(c, c->pods.v[items[i].pod].usage);
        for (uint32_t k = 0; k < usage->amounts.n; k++)
            add(&s->sums[usage->amounts.v[k].resource], usage->amounts.v[k].amount);
        for (uint32_t k = 0; k < s->classes.n; k++)
            add(&s->sums[columns + k],
                mst_devices_of_pod(c->devices, s->classes.v[k], items[i].pod));
    }
    for (uint32_t r = 0; r < all; r++)
        used += s->sums[r] > 0;
    mst_held_amounts out = { MST_NEW_N(s->arena, struct mst_held_amount, used), 0 };
    for (uint32_t r = 0; r < all; r++) {
        const mst_sym name = r < columns ? c->nodes.resource_name[r] : s->classes.v[r - columns];
        if (s->sums[r] > 0)
            out.v[out.n++] =
                (struct mst_held_amount){ mst_sym_str(c->syms, name),
                                          mst_resource_text(r, s->sums[r], s->arena), s->sums[r] };
    }
    return out;
}

static struct mst_holding holding_of(const struct survey *s, const struct mst_held_place *items,
                                     uint32_t n)
{
    struct mst_holding out = { .kind = items->kind,
                               .holder = items->holder,
                               .ns = items->ns,
                               .name = mst_arena_str(s->arena, items->name),
                               .priority = s->cluster->pods.v[items->pod].priority,
                               .nominee = items->pod,
                               .pods = n,
                               .places = items };
    static const char *const services[] = { "Deployment", "ReplicaSet", "StatefulSet" };
    const size_t colon = strcspn(out.name.p, ":"); /* See restart/services.c. */
    for (size_t i = 0; i < MST_COUNT(services) && colon < out.name.n; i++)
        if (colon == strlen(services[i]) && strncasecmp(out.name.p, services[i], colon) == 0)
            out.service = services[i];
    out.name = out.service ? mst_str_of(out.name.p + colon + 1) : out.name;
    for (uint32_t i = 0; out.service && i < n; i++)
        out.replaced += s->cluster->pods.v[items[i].pod].stands_for != MST_ROW_NONE;
    out.early = true;
    for (uint32_t i = 0; i < n; i++)
        out.early &= s->cluster->pods.v[items[i].pod].early;
    const int64_t end_s = s->cluster->pods.v[items->pod].runtime.deleted_s;
    if (out.kind == MST_HOLDING_RESTART && end_s < INT64_MAX / MST_NS_PER_S)
        out.until = (struct mst_time){ .unix_s = end_s, .set = true };
    return out;
}

static void measure(const struct survey *s, struct mst_holding *h)
{
    const struct mst_held_place *items = h->places;
    const uint32_t n = h->pods;
    mst_assert(!h->nodes.n);
    h->amounts = sum_of(s, items, n);
    h->nodes.v = MST_NEW_N(s->arena, struct mst_held_node, MST_MIN(n, s->cluster->nodes.count));
    for (uint32_t i = 0, end = 0; i < n; i = end) {
        while (end < n && mst_str_eq(items[end].node, items[i].node))
            end++;
        h->nodes.v[h->nodes.n++] =
            (struct mst_held_node){ items[i].node, end - i, sum_of(s, items + i, end - i) };
    }
}

mst_holdings mst_holdings_measure(const struct mst_engine *engine, mst_holdings held,
                                  struct mst_arena *arena)
{
    if (!held.n)
        return held;
    const struct mst_cluster *c = &engine->cluster;
    struct survey s = { .cluster = c, .arena = arena };
    s.classes = mst_devices_classes(c->devices, arena);
    s.sums = MST_NEW_N(arena, int64_t, c->nodes.resource_count + s.classes.n);
    for (uint32_t i = 0; i < held.n; i++)
        measure(&s, &held.v[i]);
    return held;
}

static mst_holdings list(struct mst_engine *engine, bool with_dormant, struct mst_arena *arena)
{
    const struct mst_cluster *c = &engine->cluster;
    struct survey s = { .cluster = c, .arena = arena, .with_dormant = with_dormant };
    collect(&s, engine);
    if (!s.items.n)
        return (mst_holdings){ 0 };
    mst_sort(s.items.v, s.items.n, sizeof(*s.items.v), by_holder_and_node, NULL);
    struct mst_held_place *places = MST_NEW_N(arena, struct mst_held_place, s.items.n);
    memcpy(places, s.items.v, s.items.n * sizeof(*places));
    uint32_t count = 1;
    for (uint32_t i = 1; i < s.items.n; i++)
        count += compare_holders(&s.items.v[i - 1], &s.items.v[i]) != 0;
    mst_holdings out = { MST_NEW_N(arena, struct mst_holding, count), 0 };
    for (uint32_t i = 0, end = 0; i < s.items.n; i = end) {
        while (end < s.items.n && !compare_holders(&s.items.v[i], &s.items.v[end]))
            end++;
        out.v[out.n++] = holding_of(&s, places + i, end - i);
    }
    mst_vec_done(&s.items);
    return out;
}

mst_holdings mst_holdings_of(struct mst_engine *engine, struct mst_arena *arena)
{
    return mst_holdings_measure(engine, list(engine, false, arena), arena);
}

mst_holdings mst_holdings_with_dormant(struct mst_engine *engine, struct mst_arena *arena)
{
    return mst_holdings_measure(engine, list(engine, true, arena), arena);
}

mst_holdings mst_holdings_unmeasured(struct mst_engine *engine, struct mst_arena *arena)
{
    return list(engine, true, arena);
}

mst_held_places mst_held_places_of(struct mst_engine *engine, struct mst_arena *arena)
{
    struct survey s = { .cluster = &engine->cluster };
    collect(&s, engine);
    const mst_held_places out = { MST_NEW_N(arena, struct mst_held_place, s.items.n), s.items.n };
    for (uint32_t i = 0; i < out.n; i++)
        out.v[i] = s.items.v[i];
    mst_vec_done(&s.items);
    return out;
}
