/*
 * obstacles.c - why a filter rejects a node that has the capacity: the field, its value and the
 * object in the way, with the edits that drop that value.
 *
 * Not here: what rules out a node however empty it is (blocks.c).
 */
#include "plugins/obstacles.h"

#include "remedy/remedy_internal.h"

struct rejection {
    struct mst_advisor *a;
    struct mst_shortfall *s;
    const void *state; /* It belongs to the plugin. */
    uint32_t row;
    const char *node;
};

const char *mst_advisor_placed(struct mst_advisor *a, uint32_t pod)
{
    const struct mst_pod_row *p = &a->cluster->pods.v[pod];
    const char *node = mst_advisor_text(a, a->nodes->name[p->node]);
    if (mst_advisor_owns(a, pod))
        return MST_PHRASE(a, "another of its own pods on %s", node);
    const struct mst_str job = mst_advisor_job(a, pod);
    return MST_PHRASE(a, "the pod %s/%s%s%.*s on %s", mst_advisor_text(a, p->ns), p->name.p,
                      job.n ? " of " : "", MST_ARG(job), node);
}

static void propose(const struct rejection *r, mst_fix_kind kind, const char *field, mst_sym value)
{
    MST_ADD_EDIT(&r->s->drops, kind, .key = mst_sym_of_text(r->a->syms, field), .value = value);
}

bool mst_port_is_taken(const struct mst_cluster *c, uint32_t row, const struct mst_port *port,
                       bool by_daemon)
{
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next) {
        const struct mst_usage *u = mst_cluster_usage(c, c->pods.v[pod].usage);
        for (uint32_t i = 0; i < u->ports.n && (!by_daemon || c->pods.v[pod].per_node); i++)
            if (u->ports.v[i].port == port->port && u->ports.v[i].protocol == port->protocol)
                return true;
    }
    return false;
}

/* A group may meet other ports on its other nodes, so its remedy names them all. */
static void port_in_use(const struct rejection *r)
{
    struct mst_advisor *a = r->a;
    const struct mst_cluster *c = a->cluster;
    struct mst_str all = MST_STR("");
    for (uint32_t i = 0; i < r->s->usage.ports.n; i++)
        if (a->pods.n > 1 || mst_port_is_taken(c, r->row, &r->s->usage.ports.v[i], false))
            all = MST_ADVICE(a, "%s%s%lld", all.p, all.n ? ", " : "",
                             (long long)r->s->usage.ports.v[i].port);
    for (uint32_t pod = c->nodes.first_pod[r->row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next) {
        const struct mst_port *port = mst_ports_obstacle(c, r->state, pod);
        if (!port)
            continue;
        r->s->obstacle =
            MST_PHRASE(a, "the host port %lld/%s is in use by %s", (long long)port->port,
                       mst_advisor_text(a, port->protocol), mst_advisor_placed(a, pod));
        if (!mst_advisor_owns(a, pod)) /* Its own pods would meet again on the new port. */
            propose(r, MST_FIX_PORTS, MST_FIELD_PORTS, mst_sym_of(c->syms, all));
        propose(r, MST_FIX_DROP_FIELD, MST_FIELD_PORTS, mst_sym_of(c->syms, all));
        return;
    }
}

static void skewed(const struct rejection *r)
{
    struct mst_advisor *a = r->a;
    const struct mst_skew x = mst_spread_obstacle(r->state, r->row);
    const mst_sym key = x.constraint->topology_key,
                  here = mst_nodes_label_of(a->nodes, r->row, key);
    struct mst_str text;
    if (here == MST_SYM_NONE) {
        text = MST_ADVICE(a, "%s lacks that label", r->node);
    } else if (x.emptiest >= a->node_count) {
        text = MST_ADVICE(a, "minDomains is %lld, and the nodes have %u",
                          (long long)x.constraint->min_domains.value, x.domains);
    } else {
        const char *why = mst_node_objection(a, r->s, x.emptiest);
        text = MST_ADVICE(a, "%s has %lld of the pods and %s has %lld", mst_advisor_text(a, here),
                          (long long)x.here,
                          mst_advisor_text(a, mst_nodes_label_of(a->nodes, x.emptiest, key)),
                          (long long)x.least);
        if (why)
            text = MST_ADVICE(a, "%s, with nodes such as %s, which %s", text.p,
                              mst_advisor_text(a, a->nodes->name[x.emptiest]), why);
    }
    r->s->obstacle =
        MST_PHRASE(a,
                   "a topology spread constraint rules out the free nodes (%s, maxSkew %lld): %s",
                   mst_advisor_text(a, key), (long long)x.constraint->max_skew, text.p);
}

static void volume_in_use(const struct rejection *r)
{
    const struct mst_cluster *c = r->a->cluster;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const bool placed = mst_pod_is_placed(&c->pods.v[pod]);
        const struct mst_pod_volume *v =
            placed ? mst_restrictions_obstacle(c, r->state, pod, r->row) : NULL;
        if (!v)
            continue;
        r->s->obstacle = MST_PHRASE(r->a, "the %s %s is in use by %s",
                                    v->claim_name.n ? "ReadWriteOncePod claim" : "disk",
                                    mst_advisor_text(r->a, v->id), mst_advisor_placed(r->a, pod));
        propose(r, MST_FIX_DROP_FIELD, MST_FIELD_VOLUMES, v->id);
        return;
    }
}

/* These filters judge all claims together, so the trials tell which one is in the way. */
static void claims_refused(const struct rejection *r)
{
    struct mst_advisor *a = r->a;
    const struct mst_cluster *c = a->cluster;
    const struct mst_pod_volumes *volumes =
        mst_cluster_volumes(c, mst_advisor_class(a, r->s->member->pod)->volumes);
    struct mst_str text =
        MST_ADVICE(a, "%s cannot provide its volumes (%s)", r->node, r->s->reason.p);
    for (uint32_t i = 0; volumes && i < volumes->list.n; i++) {
        const struct mst_pod_volume *v = &volumes->list.v[i];
        const struct mst_stored *stored =
            v->claim_key.n ? mst_volumes_get(c, MST_VOL_PVC, v->claim_key) : NULL;
        if (!stored)
            continue;
        const struct mst_pvc *pvc = &stored->object.u.pvc;
        const struct mst_storage_class *class = mst_volumes_class(c, mst_pvc_class(c, pvc));
        text =
            MST_ADVICE(a, "%s; the claim %.*s has %s%.*s", text.p, MST_ARG(v->claim_name),
                       pvc->volume_name.n ? "the volume " : "no volume", MST_ARG(pvc->volume_name));
        if (class)
            text = MST_ADVICE(a, "%s of the StorageClass %.*s (%s%s)", text.p,
                              MST_ARG(class->meta.name), mst_advisor_text(a, class->provisioner),
                              class->allowed_topologies.n ? ", with allowedTopologies" : "");
        if (v->source == MST_VOLUME_PVC)
            propose(r, pvc->volume_name.n ? MST_FIX_DROP_FIELD : MST_FIX_CLAIM, MST_FIELD_VOLUMES,
                    v->id);
    }
    r->s->obstacle = text.p;
}

static void node_full(const struct rejection *r)
{
    if (r->a->nodes->pod_count[r->row] >= r->a->nodes->pods_allowed[r->row])
        r->s->obstacle = MST_PHRASE(r->a, "the nodes are at their pod limit (%lld on %s)",
                                    (long long)r->a->nodes->pods_allowed[r->row], r->node);
}

static void feature_undeclared(const struct rejection *r)
{
    static const struct {
        uint32_t bit;
        const char *name, *field;
    } features[] = {
#define MST_NODE_FEATURE(bit, name, field) { bit, name, field },
#include "cluster/features.def"
#undef MST_NODE_FEATURE
    };
    struct mst_advisor *a = r->a;
    const uint32_t needed = mst_advisor_class(a, r->s->member->pod)->features;
    const uint32_t declared = a->nodes->feature_sets.v[a->nodes->feature_set[r->row]].known;
    MST_AUTO(mst_buf) fields = { 0 };
    for (size_t i = 0; i < MST_COUNT(features); i++) {
        if (features[i].bit & needed)
            mst_buf_printf(&fields, "%s%s", fields.n ? " and " : "", features[i].field);
        if (features[i].bit & needed & ~declared)
            r->s->obstacle = MST_PHRASE(a, "%s needs %s, which %s lacks in status.declaredFeatures",
                                        features[i].field, features[i].name, r->node);
    }
    propose(r, MST_FIX_DROP_FIELD, MST_FIELD_FEATURES, mst_sym_of(a->syms, mst_buf_span(&fields)));
}

static void tied(const struct rejection *r)
{
    mst_affinity_obstacle(r->a, r->row, r->s);
}

void mst_remedy_find_obstacle(struct mst_advisor *a, const struct mst_eval *eval, uint32_t row,
                              struct mst_shortfall *s)
{
    static const struct {
        const char *plugin, *label;
        void (*describe)(const struct rejection *r);
    } filters[] = {
        { "NodePorts", "host port in use", port_in_use },
        { "NodeResourcesFit", "pod limit reached", node_full },
        { "NodeDeclaredFeatures", "kubelet feature missing", feature_undeclared },
        { "PodTopologySpread", "topology spread", skewed },
        { "InterPodAffinity", NULL, tied },
        { "VolumeRestrictions", "volume in use", volume_in_use },
        { "VolumeBinding", "volume unavailable", claims_refused },
        { "VolumeZone", "volume unavailable", claims_refused },
        { "NodeVolumeLimits", "volume unavailable", claims_refused },
    };
    const uint32_t slot = mst_verdict_slot(eval->verdict[row]);
    for (size_t i = 0; i < MST_COUNT(filters); i++)
        if (mst_advisor_filter(a, filters[i].plugin) == slot) {
            s->label = filters[i].label;
            filters[i].describe(&(struct rejection){ a, s, eval->filter_state[slot], row,
                                                     mst_advisor_text(a, a->nodes->name[row]) });
        }
}
