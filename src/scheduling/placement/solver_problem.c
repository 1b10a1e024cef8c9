/*
 * solver_problem.c - reduces pods to demands and nodes to types, and makes moves.
 */
#include "base/sort.h"
#include "placement/solver_internal.h"

/* ---- demands ---- */

static void add_demands(struct mst_problem *p, uint32_t quorum)
{
    const struct mst_quorum *q = &p->quorums[quorum];
    const uint32_t first = p->demands.n;
    uint32_t *demand_of = mst_arena_alloc(p->arena, q->pod_count * sizeof(*demand_of));
    uint32_t d = first, last_class = UINT32_MAX;
    for (uint32_t i = 0; i < q->pod_count; i++) {
        if (p->cluster->pods.v[q->pods[i]].class_id != last_class) {
            struct mst_probe_class *class = mst_probe_class(p->probe, q->pods[i]);
            last_class = class->eval->class_id;
            for (d = first; d < p->demands.n && p->demands.v[d].class != class;)
                d++;
            if (d == p->demands.n)
                p->demands.v[p->demands.n++] =
                    (struct mst_demand){ .class = class, .quorum = quorum };
            p->probe->steps += 1 + (d - first) / (8 * MST_CHEAP_PER_STEP);
        }
        demand_of[i] = d;
        p->demands.v[d].count++;
    }
    for (d = first; d < p->demands.n; d++)
        p->demands.v[d].members = MST_NEW_N(p->arena, uint32_t, p->demands.v[d].count);
    for (uint32_t i = 0; i < q->pod_count; i++) {
        struct mst_demand *demand = &p->demands.v[demand_of[i]];
        demand->members[demand->left++] = i;
    }
}

static const struct mst_usage *usage_of(const struct mst_problem *p, const struct mst_demand *d)
{
    return mst_cluster_usage(p->cluster,
                             mst_cluster_class(p->cluster, d->class->eval->class_id)->usage);
}

static int64_t enforced_request(const struct mst_eval *eval, uint32_t column)
{
    for (uint32_t i = 0; i < eval->filter_count; i++) {
        const struct mst_plugin *plugin = eval->fw->slots[eval->filters[i]].plugin;
        if (plugin->request)
            return MST_MAX(plugin->request(eval->filter_state[eval->filters[i]], column),
                           (int64_t)0);
    }
    return 0;
}

static void find_requests(struct mst_problem *p)
{
    const uint32_t columns = p->cluster->nodes.resource_count;
    bool *seen = MST_NEW_N(p->arena, bool, columns);
    for (uint32_t d = 0; d < p->demands.n; d++) {
        const struct mst_usage *usage = usage_of(p, &p->demands.v[d]);
        for (uint32_t i = 0; i < usage->amounts.n; i++)
            seen[usage->amounts.v[i].resource] = true;
    }
    p->resources.v = MST_NEW_N(p->arena, uint32_t, columns);
    for (uint32_t column = columns; column-- > 0;) /* a shortage of devices is reported first */
        if (seen[column])
            p->resources.v[p->resources.n++] = column;
    for (uint32_t i = 0; i < p->demands.n; i++) {
        struct mst_demand *d = &p->demands.v[i];
        d->request = MST_NEW_N(p->arena, int64_t, p->resources.n);
        for (uint32_t r = 0; r < p->resources.n; r++)
            d->request[r] = enforced_request(d->class->eval, p->resources.v[r]);
    }
}

/* ---- nodes ---- */

static void unite_node_sets(struct mst_problem *p)
{
    const struct mst_nodes *nodes = &p->cluster->nodes;
    struct mst_probe *probe = p->probe;
    if (!probe->index_of_row)
        probe->index_of_row = MST_NEW_N(&probe->arena, uint32_t, nodes->count);
    int64_t sum = 0;
    for (uint32_t q = 0; q < p->quorum_count; q++)
        sum += mst_node_set_size(p->quorums[q].nodes, nodes);
    p->nodes.v =
        MST_NEW_N(p->arena, struct mst_candidate_node, MST_MIN(sum, (int64_t)nodes->count));
    for (uint32_t q = 0; q < p->quorum_count; q++) {
        const struct mst_node_set *set = p->quorums[q].nodes;
        for (uint32_t i = 0; i < mst_node_set_size(set, nodes); i++) {
            const uint32_t row = mst_node_set_row(set, i);
            if (!probe->index_of_row[row]) {
                p->nodes.v[p->nodes.n++] = (struct mst_candidate_node){
                    .row = row, .type = row, .allowed = MST_NEW_N(p->arena, bool, p->quorum_count)
                };
                probe->index_of_row[row] = p->nodes.n;
            }
            p->nodes.v[probe->index_of_row[row] - 1].allowed[q] = true;
        }
    }
    for (uint32_t i = 0; i < p->nodes.n; i++)
        probe->index_of_row[p->nodes.v[i].row] = 0;
    probe->steps += sum / MST_CHEAP_PER_STEP;
}

static void find_nodes(struct mst_problem *p)
{
    const struct mst_node_set *set = p->quorums[0].nodes;
    for (uint32_t q = 1; q < p->quorum_count; q++)
        if (p->quorums[q].nodes != set) {
            unite_node_sets(p);
            return;
        }
    p->nodes.n = mst_node_set_size(set, &p->cluster->nodes);
    p->nodes.v = mst_arena_alloc(p->arena, p->nodes.n * sizeof(*p->nodes.v));
    for (uint32_t i = 0; i < p->nodes.n; i++)
        p->nodes.v[i] = (struct mst_candidate_node){ .row = mst_node_set_row(set, i), .type = i };
}

void mst_problem_init(struct mst_problem *p, struct mst_probe *probe,
                      const struct mst_quorum *quorums, uint32_t n, struct mst_arena *arena)
{
    mst_assert(n > 0);
    *p = (struct mst_problem){
        .probe = probe,
        .cluster = probe->placer.cluster,
        .arena = arena,
        .quorums = quorums,
        .quorum_count = n,
        .missing = MST_NEW_N(arena, int64_t, n),
        .open = MST_NEW_N(arena, int64_t, n),
    };
    for (uint32_t q = 0; q < n; q++) {
        mst_assert(quorums[q].need <= quorums[q].pod_count);
        p->missing[q] = quorums[q].need;
        p->missing_total += quorums[q].need;
        p->pod_count += quorums[q].pod_count;
    }
    p->demands.v = mst_arena_alloc(arena, p->pod_count * sizeof(*p->demands.v));
    p->path = mst_arena_alloc(arena, p->pod_count * sizeof(*p->path));
    for (uint32_t q = 0; q < n; q++)
        add_demands(p, q);
    p->order = MST_NEW_N(arena, uint32_t, p->demands.n);
    find_requests(p);
    find_nodes(p);
    probe->steps += n + (p->pod_count + p->nodes.n) / MST_CHEAP_PER_STEP;
}

void mst_problem_done(struct mst_problem *p)
{
    while (p->depth)
        mst_problem_pop(p);
    mst_vec_done(&p->repulsions);
    mst_arena_done(&p->scratch);
}

/* ---- links ---- */

static void add_repulsion(struct mst_problem *p, const struct mst_link *link)
{
    for (uint32_t i = 0; i < p->repulsions.n; i++)
        if (p->repulsions.v[i].key == link->key && p->repulsions.v[i].per_node == link->per_node)
            return;
    mst_vec_push(&p->repulsions, *link);
}

static void link_pair(struct mst_problem *p, uint32_t target, const struct mst_probe_class *source)
{
    struct mst_family *family = &p->families[target];
    const struct mst_probe_class *class = p->probe->families.v[target];
    const struct mst_links *links = mst_probe_links(p->probe, class, source->pod);
    bool enables = false;
    if (source->family == target && links->n == 1 && links->v->kind == MST_LINK_ATTRACTS)
        family->attraction = *links->v;
    for (uint32_t i = 0; i < links->n; i++) {
        const struct mst_link *link = &links->v[i];
        family->linked = true;
        if (link->kind != MST_LINK_REPELS) {
            family->ordered = p->families[source->family].ordered = true;
            /* A pod with the same affinity only goes where the target is allowed already. */
            enables |= link->kind != MST_LINK_ATTRACTS || source->counters != class->counters;
            continue;
        }
        add_repulsion(p, link);
        if (source->family == target) {
            family->exclusive = true;
            family->exclusion = *link;
        }
    }
    if (enables && !family->enablers.v)
        family->enablers.v = MST_NEW_N(p->arena, uint32_t, p->probe->families.n);
    if (enables)
        family->enablers.v[family->enablers.n++] = source->family;
}

static int compare_demands(const void *a, const void *b, void *ctx)
{
    const struct mst_demand *x = a, *y = b;
    const int ordered = mst_family_of(ctx, y)->ordered - mst_family_of(ctx, x)->ordered;
    const int smaller = (x->size < y->size) - (x->size > y->size);
    if (ordered)
        return ordered;
    return ((const struct mst_problem *)ctx)->reversed ? -smaller : smaller;
}

static void reverse(struct mst_demand *v, uint32_t n)
{
    for (uint32_t i = 0; i < n / 2; i++) {
        const struct mst_demand first = v[i];
        v[i] = v[n - 1 - i];
        v[n - 1 - i] = first;
    }
}

bool mst_problem_link(struct mst_problem *p)
{
    struct mst_probe *probe = p->probe;
    const uint32_t n = probe->families.n;
    p->families = MST_NEW_N(p->arena, struct mst_family, n);
    for (uint32_t d = 0; d < p->demands.n; d++)
        mst_family_of(p, &p->demands.v[d])->left += p->demands.v[d].count;
    for (uint32_t target = 0; target < n; target++) {
        if (!p->families[target].left)
            continue;
        if (mst_probe_exhausted(probe))
            return false;
        for (uint32_t source = 0; source < n; source++)
            if (p->families[source].left > (source == target ? 1u : 0u))
                link_pair(p, target, probe->families.v[source]);
        probe->steps += n / 2;
    }
    if (p->reversed)
        reverse(p->demands.v, p->demands.n); /* for those of equal size */
    mst_sort(p->demands.v, p->demands.n, sizeof(*p->demands.v), compare_demands, p);
    uint32_t *later = MST_NEW_N(p->arena, uint32_t, p->quorum_count);
    for (uint32_t i = p->demands.n; i-- > 0;) {
        struct mst_demand *d = &p->demands.v[i];
        d->later = later[d->quorum];
        if (mst_family_of(p, d)->ordered)
            p->ordered_count++;
        else
            later[d->quorum] += d->count;
    }
    return true;
}

/* ---- moves ---- */

static bool is_candidate(const struct mst_problem *p, uint32_t demand,
                         const struct mst_candidate_node *node)
{
    const struct mst_demand *d = &p->demands.v[demand];
    if (node->capacity)
        return node->capacity[demand] > 0;
    return (!node->allowed || node->allowed[d->quorum]) &&
           mst_eval_allows(d->class->eval, node->row);
}

bool mst_problem_may_fit(struct mst_problem *p, const struct mst_demand *d, uint32_t nth,
                         uint32_t row)
{
    const struct mst_family *family = mst_family_of(p, d);
    const uint32_t pod = mst_demand_pod(p, d, nth);
    for (uint32_t i = 0; i < family->enablers.n; i++)
        if (p->families[family->enablers.v[i]].left)
            return mst_probe_fits_locally(p->probe, d->class, pod, row);
    return mst_probe_fits(p->probe, d->class, pod, row);
}

uint32_t mst_problem_capacity(struct mst_problem *p, uint32_t demand,
                              const struct mst_candidate_node *node)
{
    const struct mst_demand *d = &p->demands.v[demand];
    const struct mst_family *family = mst_family_of(p, d);
    if (!d->left || !is_candidate(p, demand, node))
        return 0;
    if (node->capacity && (!p->depth || (!node->used && !family->linked && !d->class->stateful)))
        return MST_MIN(node->capacity[demand], d->left);
    if (!mst_problem_may_fit(p, d, d->count - d->left, node->row))
        return 0;
    if (family->exclusive &&
        mst_link_domain(&p->cluster->nodes, &family->exclusion, node->row) != MST_SYM_NONE)
        return 1;
    const int64_t room = mst_eval_room(d->class->eval, node->row);
    return room < 1 ? 1 : (uint32_t)MST_MIN(room, (int64_t)d->left);
}

bool mst_problem_fits(struct mst_problem *p, uint32_t demand, uint32_t node)
{
    const struct mst_demand *d = &p->demands.v[demand];
    return is_candidate(p, demand, &p->nodes.v[node]) &&
           mst_probe_fits(p->probe, d->class, mst_demand_pod(p, d, d->count - d->left),
                          p->nodes.v[node].row);
}

bool mst_problem_push(struct mst_problem *p, uint32_t demand, uint32_t node,
                      const struct mst_device_choice *devices)
{
    struct mst_demand *d = &p->demands.v[demand];
    struct mst_candidate_node *n = &p->nodes.v[node];
    mst_assert(d->left > 0);
    const uint32_t pod = mst_demand_pod(p, d, d->count - d->left);
    const uint32_t logged = p->cluster->undo.n;
    if (!mst_problem_fits(p, demand, node) ||
        !mst_probe_push(p->probe, d->class, pod, n->row, devices))
        return false;
    p->reserved |= p->cluster->undo.n > logged + 1;
    d->left--;
    mst_family_of(p, d)->left--;
    n->used++;
    p->missing_total -= p->missing[d->quorum]-- > 0;
    p->path[p->depth].demand = demand;
    p->path[p->depth].devices = devices;
    p->path[p->depth++].node = node;
    return true;
}

void mst_problem_pop(struct mst_problem *p)
{
    mst_assert(p->depth > 0);
    p->depth--;
    struct mst_demand *d = &p->demands.v[p->path[p->depth].demand];
    struct mst_candidate_node *n = &p->nodes.v[p->path[p->depth].node];
    mst_probe_pop(p->probe, n->row);
    d->left++;
    mst_family_of(p, d)->left++;
    n->used--;
    p->missing_total += ++p->missing[d->quorum] > 0;
}

/* ---- node types ---- */

/* The domain of each candidate; one value stands for all domains that have a single candidate. */
static int64_t *shared_domains(struct mst_problem *p, const struct mst_link *link)
{
    MST_AUTO(mst_map) first = { 0 };
    int64_t *domain = MST_NEW_N(p->arena, int64_t, p->nodes.n);
    for (uint32_t i = 0; i < p->nodes.n; i++) {
        const mst_sym value = mst_link_domain(&p->cluster->nodes, link, p->nodes.v[i].row);
        const struct mst_str key = { (const char *)&value, sizeof(value) };
        uint64_t other = i;
        if (value == MST_SYM_NONE || mst_map_get(&first, key, &other)) {
            domain[i] = domain[other] = value;
        } else {
            mst_map_set(&first, key, i);
            domain[i] = -1;
        }
    }
    return domain;
}

/* Two nodes are of one type if exchanging them maps every solution to a solution. */
static void find_types(struct mst_problem *p)
{
    const struct mst_nodes *nodes = &p->cluster->nodes;
    MST_AUTO(mst_map) types = { 0 };
    MST_AUTO(mst_buf) key = { 0 };
    int64_t **domains = MST_NEW_N(p->arena, int64_t *, p->repulsions.n);
    for (uint32_t k = 0; k < p->repulsions.n; k++)
        domains[k] = shared_domains(p, &p->repulsions.v[k]);
    for (uint32_t i = 0; i < p->nodes.n; i++) {
        struct mst_candidate_node *node = &p->nodes.v[i];
        if (nodes->nominated_count[node->row])
            continue;
        const int64_t pods = MST_MIN(nodes->pods_allowed[node->row] - nodes->pod_count[node->row],
                                     (int64_t)node->total);
        key.n = 0;
        mst_buf_add(&key, &pods, sizeof(pods));
        mst_buf_add(&key, node->capacity, p->demands.n * sizeof(*node->capacity));
        for (uint32_t r = 0; r < p->resources.n; r++) {
            const int64_t amount = mst_free_amount(p, r, node->row);
            mst_buf_add(&key, &amount, sizeof(amount));
        }
        for (uint32_t k = 0; k < p->repulsions.n; k++)
            mst_buf_add(&key, &domains[k][i], sizeof(domains[k][i]));
        uint64_t type = node->type;
        if (!mst_map_get(&types, mst_buf_span(&key), &type))
            mst_map_set(&types, mst_buf_span(&key), type);
        node->type = (uint32_t)type;
    }
}

/* Returns whether the demand's first pod, on node `first`, keeps the next out of other domains. */
static bool fixes_domain(struct mst_problem *p, uint32_t demand, const mst_sym *domains,
                         uint32_t first)
{
    uint32_t other = 0;
    while (other < p->nodes.n &&
           (!p->nodes.v[other].capacity[demand] || domains[other] == domains[first]))
        other++;
    if (other == p->nodes.n || !mst_problem_push(p, demand, first, NULL))
        return false;
    const bool fixed = !mst_problem_fits(p, demand, other);
    mst_problem_pop(p);
    return fixed;
}

/* Pods that attract each other would otherwise try every order in a domain that is too small. */
static void drop_small_domains(struct mst_problem *p, uint32_t demand)
{
    const struct mst_demand *d = &p->demands.v[demand];
    const struct mst_family *family = mst_family_of(p, d);
    const struct mst_quorum *quorum = &p->quorums[d->quorum];
    const int64_t needed = (int64_t)d->count - (quorum->pod_count - quorum->need);
    if (family->attraction.key == MST_SYM_NONE || family->enablers.n || d->class->stateful ||
        needed < 2)
        return;
    mst_sym *domains = MST_NEW_N(p->arena, mst_sym, p->nodes.n);
    MST_AUTO(mst_map) room = { 0 };
    uint32_t first = p->nodes.n;
    for (uint32_t i = p->nodes.n; i-- > 0;) {
        uint64_t sum = 0;
        domains[i] = mst_link_domain(&p->cluster->nodes, &family->attraction, p->nodes.v[i].row);
        (void)mst_map_get(&room, MST_KEY(domains[i]), &sum);
        mst_map_set(&room, MST_KEY(domains[i]), sum + p->nodes.v[i].capacity[demand]);
        first = p->nodes.v[i].capacity[demand] ? i : first;
    }
    p->probe->steps += p->nodes.n;
    if (first == p->nodes.n || !fixes_domain(p, demand, domains, first))
        return;
    for (uint32_t i = 0; i < p->nodes.n; i++) {
        uint64_t sum = 0;
        if (mst_map_get(&room, MST_KEY(domains[i]), &sum) && (int64_t)sum < needed)
            p->nodes.v[i].capacity[demand] = 0;
    }
}

/* Tightest first, which makes first fit a best fit. */
static int compare_nodes(const void *a, const void *b, void *ctx)
{
    const struct mst_candidate_node *x = a, *y = b;
    (void)ctx;
    if (x->total != y->total)
        return x->total < y->total ? -1 : 1;
    return (x->type > y->type) - (x->type < y->type);
}

bool mst_problem_classify(struct mst_problem *p)
{
    mst_assert(p->depth == 0);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < p->nodes.n; i++) {
        if (mst_probe_exhausted(p->probe))
            return false;
        struct mst_candidate_node node = p->nodes.v[i];
        uint32_t *capacity = MST_NEW_N(p->arena, uint32_t, p->demands.n);
        for (uint32_t d = 0; d < p->demands.n; d++) {
            capacity[d] = mst_problem_capacity(p, d, &node);
            node.total += capacity[d];
        }
        node.capacity = capacity;
        if (node.total)
            p->nodes.v[kept++] = node;
        p->probe->steps += p->demands.n / MST_CHEAP_PER_STEP;
    }
    p->nodes.n = kept;
    p->probe->steps += kept;
    bool symmetric = p->ordered_count == 0;
    for (uint32_t d = 0; d < p->demands.n; d++) {
        symmetric &= !p->demands.v[d].class->stateful;
        drop_small_domains(p, d);
    }
    if (symmetric)
        find_types(p);
    mst_sort(p->nodes.v, p->nodes.n, sizeof(*p->nodes.v), compare_nodes, NULL);
    return true;
}
