/*
 * confine.c - decides which members of a gang must share a domain: the workers of a gang with a
 * topology-key or with EFA, and the hosts of each TPU slice.
 *
 * A group's domain binds all its members, so a group whose members differ is divided into leaves.
 *
 * Other members run in the workers' domain if they fit there. Every member is confined if the gate
 * CompositePodGroup is off, no member has accelerators, the workload has exclusive topology, its
 * group object requires a domain too, or several of its roles have accelerators.
 *
 * A TPU slice is not confined if the gang names its own topology, or has more pods than the slice
 * has hosts, if a TPU node without a node pool was seen, or without gangEvidence. EFA implies no
 * zone if the gang requires another domain, must spread over zones, is placed by Kueue or has a
 * minimum of one, if a node with EFA has no zone, or without gangEvidence.
 *
 * Invariants: the minimums of the leaves add up to that of the divided group, and a leaf keeps its
 *             minimum while a lost member is missing.
 * Source:     topology.md, "Requiring a domain"; JobSet's page on TPU multislice; the limitations
 *             of EFA in the user guide of Amazon EC2.
 */
#include "adapters/gang_evidence.h"
#include "adapters/store_internal.h"
#include "api/device_names.h"

static int64_t count_accelerators(const struct mst_syms *syms, const struct mst_pod *pod)
{
    int64_t count = 0;
    for (uint32_t i = 0; i < pod->spec.containers.n; i++) {
        const mst_resources *requests = &pod->spec.containers.v[i].resources.requests;
        for (const struct mst_resource *r = requests->v; r < requests->v + requests->n; r++)
            if (mst_is_accelerator(mst_sym_str(syms, r->name)))
                count += MST_MIN(mst_quantity_value(&r->quantity), (int64_t)INT32_MAX);
    }
    return count;
}

static mst_sym value_of(const struct mst_syms *syms, mst_labels labels, const char *key)
{
    return labels.n ? mst_labels_get(labels, mst_sym_find(syms, mst_str_of(key))) : MST_SYM_NONE;
}

static bool is_zone(const struct mst_syms *syms, mst_sym key)
{
    return mst_str_is(mst_sym_str(syms, key), MST_LABEL_ZONE);
}

static bool has_efa(const struct mst_syms *syms, mst_resources resources)
{
    MST_EACH_ITEM (r, resources)
        if (mst_str_eq(mst_sym_str(syms, r->name), MST_STR(MST_RESOURCE_EFA)))
            return r->quantity.nano > 0;
    return false;
}

bool mst_pod_needs_zone(const struct mst_syms *syms, const struct mst_pod *pod)
{
    bool needs = false;
    MST_EACH_ITEM (container, pod->spec.containers)
        needs |= has_efa(syms, container->resources.requests);
    if (!needs)
        return false;
    MST_EACH_ITEM (spread, pod->spec.spread)
        needs &= !is_zone(syms, spread->topology_key) ||
                 mst_str_is(mst_sym_str(syms, spread->when_unsatisfiable), "ScheduleAnyway");
    MST_EACH_ITEM (term, pod->spec.pod_anti_affinity.required)
        needs &= !is_zone(syms, term->topology_key);
    return needs;
}

struct mst_str mst_gang_implied_key(const struct mst_adapters *a,
                                    const struct mst_foreign_gang *gang)
{
    if (a->efa_unzoned || a->o.no_topology || a->o.ignores_evidence)
        return MST_STR_NONE;
    uint64_t first = MST_SYM_NONE, zone;
    bool needs = false;
    MST_EACH_ITEM (m, gang->members) {
        needs |= (*m)->needs_zone;
        if (!(*m)->needs_zone || (*m)->deleting || (*m)->succeeded ||
            !mst_map_get(&a->efa_zones, MST_KEY((*m)->node), &zone))
            continue;
        if (first != MST_SYM_NONE && zone != first) /* The gang runs across zones already. */
            return MST_STR_NONE;
        first = zone;
    }
    return needs ? MST_STR(MST_LABEL_ZONE) : MST_STR_NONE;
}

void mst_adapters_node_zone(struct mst_adapters *a, mst_sym name, const struct mst_node *node)
{
    uint64_t old = MST_SYM_NONE;
    const bool had = mst_map_get(&a->efa_zones, MST_KEY(name), &old);
    const bool has = node && has_efa(a->o.syms, node->allocatable);
    const mst_sym zone =
        has ? value_of(a->o.syms, node->meta.labels, MST_LABEL_ZONE) : MST_SYM_NONE;
    if (has == had && zone == old)
        return;
    a->efa_unzoned -= had && old == MST_SYM_NONE;
    a->efa_unzoned += has && zone == MST_SYM_NONE;
    if (has)
        mst_map_set(&a->efa_zones, MST_KEY(name), zone);
    else
        mst_map_delete(&a->efa_zones, MST_KEY(name));
    mst_gangs_touch_all(a);
}

void mst_member_read_accelerators(const struct mst_syms *syms, const struct mst_pod *pod,
                                  struct mst_gang_member *m)
{
    const int64_t own = count_accelerators(syms, pod);
    const mst_sym shape = value_of(syms, pod->spec.node_selector, MST_LABEL_TPU_TOPOLOGY);
    m->needs_zone = mst_pod_needs_zone(syms, pod) && !mst_kueue_selects_node(m);
    m->works = own > 0 || m->has_claims || m->needs_zone;
    /* A dynamic slice may span node pools, and Kueue chooses the nodes itself. */
    if (own <= 0 || shape == MST_SYM_NONE || mst_kueue_selects_node(m) ||
        mst_meta_annotation(&pod->meta, MST_ANN_TPU_SLICE).p)
        return;
    /* KubeRay's TPU webhook keeps the hosts together with such a term. */
    for (uint32_t i = 0; i < pod->spec.pod_affinity.required.n; i++)
        if (mst_str_is(mst_sym_str(syms, pod->spec.pod_affinity.required.v[i].topology_key),
                       MST_LABEL_NODE_POOL))
            return;
    const int64_t hosts = mst_tpu_chips(mst_sym_str(syms, shape)) / own;
    m->slice_hosts = hosts > 1 ? hosts : 0;
}

void mst_confine_see_node(struct mst_adapters *a, mst_labels labels)
{
    if (a->slices_unnamed || value_of(a->o.syms, labels, MST_LABEL_TPU_TOPOLOGY) == MST_SYM_NONE ||
        value_of(a->o.syms, labels, MST_LABEL_NODE_POOL) != MST_SYM_NONE)
        return;
    a->slices_unnamed = true;
    mst_gangs_touch_all(a);
}

static bool is_unfinished_in(const struct mst_gang_member *m, uint32_t part)
{
    return m->part == part && !m->succeeded;
}

/*
 * Shares out the group as it was `before` its leaves were added. Each leaf from `first` on has its
 * members, and its usual size as its minimum. The leaf `name` takes the rest, and is returned.
 */
static uint32_t share_out(struct mst_layout *l, uint32_t part, struct mst_gang_part before,
                          uint32_t first, struct mst_str name)
{
    const uint32_t rest = mst_layout_leaf(l, part, name);
    int64_t *present = MST_NEW_N(l->arena, int64_t, l->parts.n);
    int64_t missing = before.min, left = missing, succeeded = 0;
    for (uint32_t i = 0; i < l->member_count; i++) {
        struct mst_gang_member *m = l->members[i];
        m->part = m->part == part ? rest : m->part;
        succeeded += m->part == rest && m->succeeded && m->owner == l->newest->owner;
        if (m->part >= first && !m->succeeded && mst_gang_member_counts(m)) {
            present[m->part]++;
            missing--;
        }
    }
    for (uint32_t i = 0; i < l->expected.n; i++)
        if (l->expected.v[i].part == part) {
            l->expected.v[i].part = rest;
            missing -= l->expected.v[i].count;
            left -= l->expected.v[i].count;
        }
    missing = MST_MAX(missing - MST_MAX(succeeded, (int64_t)before.finished), (int64_t)0);
    left -= present[rest] > 0 && left > 0; /* The spares of other leaves do not replace them all. */
    const int64_t kept = before.min - left;
    for (uint32_t i = first; i < rest; i++) {
        const int64_t lost = MST_MIN(MST_MAX(l->parts.v[i].min - present[i], (int64_t)0), missing);
        l->parts.v[i].min = MST_MIN(present[i] + lost, left);
        missing -= lost;
        left -= l->parts.v[i].min;
    }
    l->parts.v[rest].min = left + kept;
    l->parts.v[rest].finished = before.finished;
    l->parts.v[part].finished = 0;
    return rest;
}

/* Returns the only child of the root that has workers, if another has members, or else the root. */
static uint32_t branch_of_workers(const struct mst_layout *l)
{
    uint32_t found = 0, others = 0;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        uint32_t branch = m->part;
        while (l->parts.v[branch].parent)
            branch = l->parts.v[branch].parent;
        if (m->works && (!branch || (found && found != branch)))
            return 0;
        found = m->works ? branch : found;
        others += !m->works && !m->succeeded;
    }
    return others && !l->expected.n && !l->parts.v[found].required.n ? found : 0;
}

/* Returns the group that needs the domain, which is MST_PART_NONE for a launcher by itself. */
static uint32_t leaf_of_workers(struct mst_foreign_gang *gang, struct mst_layout *l, uint32_t part)
{
    const struct mst_gang_part before = l->parts.v[part];
    int64_t others = 0;
    bool workers = false;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        others += is_unfinished_in(m, part) && !m->works && mst_gang_member_counts(m);
        workers |= is_unfinished_in(m, part) && m->works;
    }
    for (uint32_t i = 0; i < l->expected.n; i++) {
        const struct mst_object *pod = l->expected.v[i].pod;
        workers |= l->expected.v[i].part == part && pod &&
                   (pod->u.pod.spec.claims.n || count_accelerators(l->syms, &pod->u.pod) > 0);
    }
    if (workers)
        gang->others = MST_MAX(gang->others, others);
    if (!gang->others) {
        const bool has_roles = gang->owner && l->newest->workload.kind != MST_KIND_JOB;
        return has_roles && !workers && others <= 1 && before.min <= 1 ? MST_PART_NONE : part;
    }
    const uint32_t leaf = mst_layout_leaf(l, part, MST_STR(MST_PART_OTHERS));
    l->parts.v[leaf].min = gang->others;
    for (uint32_t i = 0; i < l->member_count; i++)
        if (is_unfinished_in(l->members[i], part) && !l->members[i]->works)
            l->members[i]->part = leaf;
    return share_out(l, part, before, leaf, MST_STR("workers"));
}

void mst_gang_confine(const struct mst_adapters *a, struct mst_foreign_gang *gang,
                      struct mst_layout *l, uint32_t part, struct mst_str key)
{
    const struct mst_gang_part before = l->parts.v[part];
    const bool divides = !a->o.no_trees && !before.required.n && l->newest;
    uint32_t workers = divides && before.composite ? branch_of_workers(l) : part;
    if (divides && !l->parts.v[workers].composite)
        workers = leaf_of_workers(gang, l, workers);
    if (workers != part)
        l->parts.v[part].preferred = key;
    if (workers == MST_PART_NONE)
        return;
    l->parts.v[workers].required = key;
    if (before.preferred.n)
        l->parts.v[workers].preferred = before.preferred;
}

/* A slice is a Job of a JobSet, or a replica of Ray's workers. */
static struct mst_str slice_of(const struct mst_layout *l, const struct mst_gang_member *m)
{
    static const char *const keys[] = { "jobset.sigs.k8s.io/job-index",
                                        "ray.io/worker-group-replica-name", "ray.io/group" };
    struct mst_str name = MST_STR_NONE;
    for (size_t i = 0; i < MST_COUNT(keys) && !name.n; i++)
        name = mst_member_label(l->syms, m, keys[i]);
    if (m->workload.role.n && name.n)
        return mst_arena_printf(l->arena, "%.*s+%.*s", MST_ARG(m->workload.role), MST_ARG(name));
    return name.n ? name : MST_STR("slice");
}

void mst_gang_confine_slices(const struct mst_adapters *a, struct mst_layout *l)
{
    const struct mst_gang_member *host = NULL;
    for (uint32_t i = 0; i < l->member_count && !host; i++)
        if (l->members[i]->slice_hosts && !l->parts.v[l->members[i]->part].required.n)
            host = l->members[i];
    if (!host || a->slices_unnamed || a->o.no_topology || a->o.ignores_evidence)
        return;
    const uint32_t part = host->part, first = l->parts.n;
    const struct mst_gang_part before = l->parts.v[part];
    struct mst_str *names = MST_NEW_N(l->arena, struct mst_str, l->member_count);
    MST_AUTO(mst_map) sizes = { 0 };
    int64_t pods = 0;
    bool only_hosts = true;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        uint64_t size = 0;
        if (!is_unfinished_in(m, part))
            continue;
        pods += mst_gang_member_counts(m);
        only_hosts &= m->slice_hosts == host->slice_hosts;
        if (!m->slice_hosts)
            continue;
        (void)mst_map_get(&sizes, names[i] = slice_of(l, m), &size);
        mst_map_set(&sizes, names[i], size += mst_gang_member_counts(m));
        if ((int64_t)size > m->slice_hosts) /* No slice could hold them. */
            return;
    }
    if (only_hosts && MST_MAX(pods, before.min) <= host->slice_hosts) {
        l->parts.v[part].required = MST_STR(MST_LABEL_NODE_POOL);
        return;
    }
    if (a->o.no_trees)
        return;
    for (uint32_t i = 0; i < l->member_count; i++) {
        struct mst_gang_member *m = l->members[i];
        if (!names[i].n)
            continue;
        m->part = mst_layout_leaf(l, part, names[i]);
        l->parts.v[m->part].min = m->slice_hosts;
        l->parts.v[m->part].required = MST_STR(MST_LABEL_NODE_POOL);
    }
    (void)share_out(l, part, before, first, MST_STR(MST_PART_OTHERS));
}
