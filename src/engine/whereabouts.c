/*
 * whereabouts.c - see whereabouts.h.
 */
#include "engine/whereabouts.h"

#include "api/refusal.h"
#include "cluster/tree.h"
#include "engine/policies.h"

const char *mst_engine_policy_at_work(const struct mst_engine *engine)
{
    return mst_policy_name(engine->focus.policy);
}

static struct mst_named named(const struct mst_cluster *c, mst_kind kind, mst_sym ns,
                              struct mst_str name)
{
    return (struct mst_named){ mst_kind_name(kind), mst_sym_str(c->syms, ns), name };
}

static uint64_t gang_key(const struct mst_cluster *c, uint32_t group)
{
    const struct mst_group_row *root = &c->groups.v[mst_group_root(c, group)];
    return mst_gang_key(c->syms, root->ns, root->name);
}

static struct mst_whereabouts of_pod(const struct mst_cluster *c, uint32_t row)
{
    struct mst_whereabouts out = { 0 };
    if (row >= c->pods.n || !c->pods.v[row].live)
        return out;
    const struct mst_pod_row *p = &c->pods.v[row];
    out.object = named(c, MST_KIND_POD, p->ns, p->name);
    if (p->workload_name.n)
        out.workload = named(c, p->workload, p->ns, p->workload_name);
    out.job.lineage = p->lineage;
    out.kin = p->kin;
    if (p->group < c->groups.n)
        out.job.gang = gang_key(c, p->group);
    return out;
}

/* The group that an adapter has made is no object, so its first pod is named instead. */
static struct mst_whereabouts of_group(const struct mst_cluster *c, uint32_t row)
{
    if (row >= c->groups.n || !c->groups.v[row].live)
        return (struct mst_whereabouts){ 0 };
    const struct mst_group_row *g = &c->groups.v[row];
    struct mst_whereabouts out = of_pod(c, mst_tree_first_pod(c, row));
    if (!g->adapted)
        out.object = named(c, mst_entity_api_kind(mst_group_ref(c, row).kind), g->ns, g->name);
    out.job.gang = gang_key(c, row);
    return out;
}

static struct mst_whereabouts of_object(const struct mst_cluster *c, const struct mst_object *o)
{
    const struct mst_meta *meta = &o->u.meta;
    const bool composite = o->kind == MST_KIND_COMPOSITE_POD_GROUP;
    struct mst_whereabouts out = { 0 };
    if (composite || o->kind == MST_KIND_POD_GROUP) {
        out = of_group(c, mst_cluster_group_as(c, composite, meta->namespace_, meta->name));
    } else if (o->kind == MST_KIND_POD) {
        out = of_pod(c, mst_cluster_pod(c, meta->namespace_, meta->name));
        if (!out.job.lineage)
            out.job.lineage = mst_pod_lineage(c->syms, &o->u.pod);
        if (!out.kin)
            out.kin = mst_pod_kin(c->syms, &o->u.pod);
        out.job.unread = o->u.pod.spec.node_name == MST_SYM_NONE;
    }
    out.object = named(c, o->kind, meta->namespace_, meta->name);
    return out;
}

/* An event about one object can make a policy work on another job, which then counts. */
struct mst_whereabouts mst_engine_whereabouts(const struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    if (engine->focus.entity) {
        const uint32_t slot = engine->focus.entity - 1;
        return slot % 2 ? of_group(c, slot / 2) : of_pod(c, slot / 2);
    }
    if (engine->event_object)
        return of_object(c, engine->event_object);
    return (struct mst_whereabouts){ 0 };
}
