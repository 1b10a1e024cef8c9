/*
 * nodes_remedy.c - the --nodes under which a pending job is scheduled.
 *
 * The pools are shaped for the job's pods. Their node counts and the sizes of topology domains are
 * then raised generously, and lowered one after the other for as long as a trial succeeds.
 *
 * There is no such remedy with extenders, or for more than 16 pools. `simulate` tries it for runs
 * of up to 3,000 objects and 1,000 attempts, `explain` and `doctor` only without a timeline, and
 * all until their trials have loaded 400,000 objects. A device selector is met only if it compares
 * an attribute or capacity with a constant.
 */
#include "api/device_names.h"
#include "cluster/tree.h"
#include "manifest/job_names.h"
#include "manifest/node_manifests.h"
#include "sim/nodes_shape.h"
#include "sim/nodes_trial.h"

enum { CLASSES_MAX = 64, ADDED_NODES_MAX = 5000, TOPOLOGY_KEYS_MAX = 8 };

/* A number of the descriptions. */
struct knob {
    uint32_t pool;
    struct mst_str key; /* of the label whose block it is; absent: the node count */
    uint32_t least, value;
};

struct search {
    struct mst_run *run;
    const struct mst_cluster *cluster;
    struct mst_arena arena;
    struct mst_map keys; /* of the jobs that have to fit -> struct mst_nodes_job * */
    uint32_t pod_count;
    struct mst_nodes_shape shape;
    struct knob knobs[MST_SHAPE_DOMAINS_MAX + MST_SHAPE_POOLS_MAX];
    uint32_t knob_count;
    bool all;     /* The jobs that have nodes must keep fitting. */
    bool untried; /* the budget ended the search */
};

/* ---- what has to fit ---- */

static void add_key(struct search *s, uint32_t row)
{
    const struct mst_scenario *scenario = s->run->server.scenario;
    const struct mst_pod_row *pod = &s->cluster->pods.v[row];
    const struct mst_meta *meta =
        mst_job_pod_named(scenario, mst_sym_str(scenario->syms, pod->ns), pod->name);
    MST_AUTO(mst_buf) key = { 0 };
    if (!meta || !(s->all || mst_pod_awaits_attempt(pod)))
        return;
    mst_nodes_trial_key(scenario, meta, &key);
    mst_map_set(&s->keys, mst_buf_span(&key),
                (uintptr_t)mst_nodes_job_of(s->run, mst_buf_span(&key)));
}

/* A pod of these jobs that waits for a node. */
struct waiting {
    const struct mst_pod_row *row;
    const struct mst_pod *pod;
    uint32_t workload; /* or MST_WORKLOAD_NONE */
};
typedef MST_VEC(struct waiting) waiting_list;

static void collect_pods(const struct search *s, waiting_list *out)
{
    const struct mst_apiserver *server = &s->run->server;
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&s->keys, &at, &e);) {
        const struct mst_nodes_job *job = (const void *)(uintptr_t)e->value;
        for (uint32_t i = 0; i < job->pods.n; i++) {
            const struct mst_served *served = &server->served.v[job->pods.v[i]];
            const struct mst_pod *pod = &served->object.u.pod;
            const uint32_t row = mst_cluster_pod(s->cluster, pod->meta.namespace_, pod->meta.name);
            if (row == MST_ROW_NONE || !mst_nodes_trial_waits(server, served))
                continue;
            const uint32_t workload = server->reconciler
                                          ? mst_reconciler_owner(server->reconciler, job->pods.v[i])
                                          : MST_WORKLOAD_NONE;
            mst_vec_push(out, (struct waiting){ &s->cluster->pods.v[row], pod, workload });
        }
    }
}

static void collect_keys(struct search *s, struct mst_ref entity)
{
    const struct mst_cluster *c = s->cluster;
    const uint32_t root =
        mst_ref_is_group(entity) ? mst_group_root(c, entity.row) : mst_pod_root(c, entity.row);
    if (root == MST_ROW_NONE) {
        add_key(s, entity.row);
        return;
    }
    for (uint32_t p = mst_tree_first_pod(c, root); p != MST_ROW_NONE;
         p = mst_tree_next_pod(c, root, p))
        add_key(s, p);
}

static mst_sym_list topology_keys_of(struct search *s, uint32_t group)
{
    mst_sym_list keys = { MST_NEW_N(&s->arena, mst_sym, TOPOLOGY_KEYS_MAX), 0 };
    for (int depth = 0; group != MST_ROW_NONE && depth < MST_TREE_DEPTH_MAX; depth++) {
        const struct mst_group_row *g = &s->cluster->groups.v[group];
        for (uint32_t i = 0; i < g->topology_keys.n && keys.n < TOPOLOGY_KEYS_MAX; i++)
            keys.v[keys.n++] = g->topology_keys.v[i];
        group = g->tree.parent;
    }
    return keys;
}

/* ---- the pools ---- */

/* Returns how many pods the sets with the template of set `first` run at once. */
static uint32_t count_alike(const struct mst_plan *plan, uint32_t first)
{
    uint32_t count = 0;
    for (const struct mst_pod_set *set = plan->sets.v + first; set < plan->sets.v + plan->sets.n;
         set++)
        if (set->template == plan->sets.v[first].template)
            count += MST_MIN(set->parallelism, set->total);
    return count;
}

/* Pods that are created only after others have started, like Spark's executors, need nodes too. */
static bool shape_for_followers(struct search *s, const struct waiting *leader,
                                struct mst_map *templates)
{
    struct mst_apiserver *server = &s->run->server;
    const struct mst_workload_status status =
        mst_reconciler_status(server->reconciler, leader->workload);
    if (!status.withheld)
        return true;
    for (uint32_t i = 0; i < status.plan->sets.n && mst_map_count(templates) < CLASSES_MAX; i++) {
        const struct mst_pod_set *set = &status.plan->sets.v[i];
        const uintptr_t template = (uintptr_t)set->template;
        if (!set->after.n || !mst_map_set(templates, MST_KEY(template), 0))
            continue;
        const struct mst_shape_need need = { mst_apiserver_sample_pod(server, set),
                                             count_alike(status.plan, i),
                                             topology_keys_of(s, leader->row->group) };
        if (need.pod && need.count && !mst_nodes_shape_fit(&s->shape, &need))
            return false;
    }
    return true;
}

static bool shape_for_later_pods(struct search *s, const waiting_list *pods)
{
    MST_AUTO(mst_map) workloads = { 0 };
    MST_AUTO(mst_map) templates = { 0 };
    MST_EACH_ITEM (pod, *pods) {
        if (pod->workload == MST_WORKLOAD_NONE ||
            !mst_map_set(&workloads, MST_KEY(pod->workload), 0))
            continue;
        if (!shape_for_followers(s, pod, &templates))
            return false;
    }
    return true;
}

/* Pods that differ only in their claims are of different classes, so equal requests are counted. */
static bool shape_pools(struct search *s)
{
    struct mst_shape_need needs[CLASSES_MAX];
    const struct mst_pod_row *firsts[CLASSES_MAX];
    uint32_t *by_usage = MST_NEW_N(&s->arena, uint32_t, s->cluster->usages.n);
    waiting_list pods = { 0 };
    uint32_t n = 0;
    collect_pods(s, &pods);
    for (uint32_t i = 0; i < pods.n; i++) {
        const struct mst_pod_row *p = pods.v[i].row;
        uint32_t at = 0;
        while (at < n && firsts[at]->class_id != p->class_id)
            at++;
        s->pod_count++;
        by_usage[p->usage]++;
        if (at < n || n == CLASSES_MAX)
            continue;
        firsts[n] = p;
        needs[n++] = (struct mst_shape_need){ pods.v[i].pod,
                                              .topology_keys = topology_keys_of(s, p->group) };
    }
    for (uint32_t i = 0; i < s->run->server.scenario->workload_count; i++)
        s->pod_count += mst_reconciler_status(s->run->server.reconciler, i).withheld;
    bool fits = n > 0;
    for (uint32_t i = 0; i < n && fits; i++) {
        needs[i].count = by_usage[firsts[i]->usage];
        fits = mst_nodes_shape_fit(&s->shape, &needs[i]);
    }
    fits = fits && shape_for_later_pods(s, &pods);
    mst_vec_done(&pods);
    return fits;
}

/* ---- the numbers ---- */

/* Pods that a job creates later need nodes too, and a gang may get only every Nth new node. */
static void add_knobs(struct search *s)
{
    const struct mst_nodes_shape *shape = &s->shape;
    for (uint32_t i = 0; i < shape->domain_count; i++) {
        const uint32_t pool = shape->domains[i].pool;
        const uint32_t block =
            mst_node_spec_find(&shape->specs.v[pool], MST_ITEM_LABEL, shape->domains[i].key)->block;
        if (block)
            s->knobs[s->knob_count++] =
                (struct knob){ pool, shape->domains[i].key, block, MST_MAX(block, s->pod_count) };
    }
    for (uint32_t pool = 0; pool < shape->specs.n; pool++) {
        const struct mst_node_spec *spec = &shape->specs.v[pool];
        uint64_t stride = 2;
        for (uint32_t i = 0; i < spec->item_count; i++)
            if (spec->items[i].kind == MST_ITEM_LABEL)
                stride = MST_MAX(stride, (uint64_t)spec->items[i].cycle);
        const uint32_t added =
            (uint32_t)MST_MIN(stride * (s->pod_count + s->cluster->pods.n) / 2 + s->pod_count,
                              (uint64_t)ADDED_NODES_MAX);
        if (shape->used[pool])
            s->knobs[s->knob_count++] =
                (struct knob){ pool, MST_STR_NONE, spec->node_count, spec->node_count + added };
    }
}

static void apply_knobs(struct search *s)
{
    for (const struct knob *k = s->knobs; k < s->knobs + s->knob_count; k++) {
        struct mst_node_spec *spec = &s->shape.specs.v[k->pool];
        const struct mst_node_item *item =
            k->key.n ? mst_node_spec_find(spec, MST_ITEM_LABEL, k->key) : NULL;
        if (!item)
            spec->node_count = k->value;
        else if (item->block != k->value)
            (void)mst_node_spec_set(spec, MST_STR_NONE,
                                    mst_arena_printf(&s->arena, "label:%.*s=%.*s/%u",
                                                     MST_ARG(k->key), MST_ARG(item->value),
                                                     k->value));
    }
}

static bool fits(struct search *s)
{
    apply_knobs(s);
    const mst_nodes_verdict verdict = mst_nodes_try(s->run, s->shape.specs, &s->keys);
    s->untried |= verdict == MST_NODES_UNTRIED;
    return verdict == MST_NODES_FIT;
}

/* The steps double from the least value, because small trials are the cheap ones. */
static void lower(struct search *s, struct knob *k)
{
    uint32_t low = k->least, high = k->value; /* below `low` it fails; at `high` it fits */
    for (uint32_t step = 0; low < high; step = step ? MST_MIN(step * 4, high) : 1) {
        k->value = MST_MIN(low + step, low + (high - low) / 2);
        if (fits(s))
            high = k->value;
        else
            low = k->value + 1;
    }
    k->value = high;
}

static bool find_numbers(struct search *s)
{
    add_knobs(s);
    if (!fits(s))
        return false;
    for (uint32_t i = 0; i < s->knob_count; i++) {
        lower(s, &s->knobs[i]);
        s->shape.edited |= s->knobs[i].key.n && s->knobs[i].value > s->knobs[i].least;
    }
    apply_knobs(s);
    return !s->untried;
}

/* ---- the remedy ---- */

static uint32_t node_count_of(mst_node_specs specs)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < specs.n; i++)
        count += specs.v[i].node_count;
    return count;
}

/* The usual node has GPUs, unless the pods ask only for other accelerators. */
static const char *usual_node(struct search *s)
{
    waiting_list pods = { 0 };
    bool gpus = false, others = false;
    collect_pods(s, &pods);
    for (uint32_t i = 0; i < pods.n; i++) {
        const struct mst_usage *usage = mst_cluster_usage(s->cluster, pods.v[i].row->usage);
        for (uint32_t k = 0; k < usage->amounts.n; k++) {
            const struct mst_str name = mst_sym_str(s->cluster->syms, usage->amounts.v[k].name);
            gpus |= mst_str_is(name, "nvidia.com/gpu");
            others |= mst_is_accelerator(name);
        }
    }
    mst_vec_done(&pods);
    return others && !gpus ? "1:cpu=96,memory=1Ti" : "1:cpu=96,memory=1Ti,nvidia.com/gpu=8";
}

static struct mst_nodes_answer find_answer(struct search *s)
{
    const mst_node_specs given = s->run->server.scenario->node_specs;
    s->shape = (struct mst_nodes_shape){
        .server = &s->run->server,
        .arena = &s->arena,
        .specs = { MST_NEW_N(&s->arena, struct mst_node_spec, MST_SHAPE_POOLS_MAX), given.n }
    };
    mst_node_specs first = given;
    const char *usual = usual_node(s);
    struct mst_err err;
    const mst_rc rc = given.n ? MST_OK : mst_node_specs_parse(&usual, 1, &s->arena, &first, &err);
    mst_assert(rc == MST_OK);
    s->shape.specs.n = first.n;
    s->shape.edited = !given.n;
    memcpy(s->shape.specs.v, first.v, first.n * sizeof(*first.v));
    if (!shape_pools(s) || !find_numbers(s))
        return (struct mst_nodes_answer){ 0 };
    struct mst_nodes_answer answer = { .added =
                                           node_count_of(s->shape.specs) - node_count_of(given),
                                       .edited = s->shape.edited };
    if (answer.added || answer.edited) {
        MST_AUTO(mst_buf) flags = { 0 };
        mst_nodes_flags_print(s->shape.specs, &flags);
        answer.flags = mst_arena_str(mst_nodes_arena(s->run), mst_buf_span(&flags));
    }
    return answer;
}

/* Each standalone pod of a job asks the same question. */
static struct mst_nodes_answer answer_of(struct search *s)
{
    const struct mst_map_entry *only;
    uint32_t at = 0;
    if (mst_map_count(&s->keys) != 1 || !mst_map_next(&s->keys, &at, &only))
        return find_answer(s);
    struct mst_nodes_job *job = (void *)(uintptr_t)only->value;
    if (!job->searched)
        job->answer = find_answer(s);
    job->searched = true;
    return job->answer;
}

static bool only_adds_nodes(const struct mst_fix *fix)
{
    for (uint32_t i = 0; i < fix->changes.n; i++)
        if (fix->changes.v[i].kind != MST_FIX_NODES)
            return false;
    return fix->kind == MST_FIX_NODES;
}

/* That the described nodes lack a resource is a reason only to describe other nodes. */
static bool is_moot(const struct mst_fix *fix)
{
    for (uint32_t i = 0; i < fix->changes.n; i++)
        if ((fix->changes.v[i].kind == MST_FIX_REQUEST && !fix->changes.v[i].amount) ||
            fix->changes.v[i].kind == MST_FIX_LARGER_NODES)
            return true;
    return false;
}

/* Correcting a mistake and waiting come before other nodes, which bring their own DeviceClass. */
static bool goes_first(const struct mst_fix *fix)
{
    for (uint32_t i = 0; i < fix->changes.n; i++)
        if (fix->changes.v[i].kind >= MST_FIX_UNCORDON ||
            fix->changes.v[i].kind == MST_FIX_OBJECT || fix->changes.v[i].kind == MST_FIX_REFERENCE)
            return false;
    return fix->kind < MST_FIX_UNCORDON;
}

static struct mst_fix describe(const struct mst_scenario *scenario, struct mst_nodes_answer answer,
                               const struct mst_explanation *e, struct mst_arena *arena)
{
    struct mst_change *change = MST_NEW(arena, struct mst_change);
    const uint32_t added = answer.added;
    *change = (struct mst_change){ MST_FIX_NODES, .count = added,
                                   .value = mst_arena_str(arena, answer.flags) };
    for (uint32_t i = 0; i < e->fixes.n && !answer.edited; i++)
        if (only_adds_nodes(&e->fixes.v[i]) && e->fixes.v[i].changes.n == 1 &&
            !mst_node_model(scenario, e->fixes.v[i].node))
            change->nodes = e->fixes.v[i].changes.v[0].nodes;
    const struct mst_str model = change->nodes.n ? change->nodes.v[0] : MST_STR_NONE;
    change->text =
        answer.edited
            ? mst_arena_printf(arena, "describe nodes that fit: %s", change->value.p)
            : mst_arena_printf(arena, "add %u node%s%s%.*s: %s", added, added == 1 ? "" : "s",
                               model.n ? " like " : "", MST_ARG(model), change->value.p);
    return (struct mst_fix){ MST_FIX_NODES,        .count = added, .node = model,
                             .text = change->text, .tried = true,  .changes = { change, 1 } };
}

/* `supersedes`: it says the same as a remedy that only adds nodes. */
static void insert(struct mst_fix fix, bool supersedes, struct mst_arena *arena,
                   struct mst_explanation *e)
{
    struct mst_fix *fixes = MST_NEW_N(arena, struct mst_fix, e->fixes.n + 1);
    uint32_t n = 0, i = 0;
    for (; i < e->fixes.n && goes_first(&e->fixes.v[i]); i++)
        fixes[n++] = e->fixes.v[i];
    fixes[n++] = fix;
    for (; i < e->fixes.n; i++)
        if (!(supersedes && only_adds_nodes(&e->fixes.v[i])) && !is_moot(&e->fixes.v[i]))
            fixes[n++] = e->fixes.v[i];
    e->fixes.v = fixes;
    e->fixes.n = n;
}

/* Extenders would be asked to bind. */
static bool may_search(const struct mst_run *run)
{
    const struct mst_scenario *s = run->server.scenario;
    return (s->node_specs.n || s->imaginary) && s->node_specs.n <= MST_SHAPE_POOLS_MAX &&
           !run->options.config->extenders.n;
}

struct mst_str mst_nodes_for_all(struct mst_run *run)
{
    /* Nobody asked for this search, so a large run is not repeated. */
    enum { OBJECTS_MAX = 3000, ATTEMPTS_MAX = 1000 };
    if (!may_search(run) || run->end != MST_RUN_SETTLED || run->server.served.n > OBJECTS_MAX ||
        run->attempt_count > ATTEMPTS_MAX)
        return MST_STR_NONE;
    struct search s = { .run = run, .cluster = mst_engine_cluster(run->engine), .all = true };
    for (uint32_t row = 0; row < s.cluster->pods.n; row++)
        if (s.cluster->pods.v[row].live)
            add_key(&s, row);
    const struct mst_str flags = answer_of(&s).flags;
    mst_map_done(&s.keys);
    mst_arena_done(&s.arena);
    return flags;
}

void mst_nodes_remedy(struct mst_run *run, struct mst_ref entity, struct mst_arena *arena,
                      struct mst_explanation *e)
{
    /* On a timeline, other nodes change the past. */
    if (!may_search(run) || e->feasible || !e->queued || (run->options.until_ns && !run->snapshot))
        return;
    struct search s = { .run = run, .cluster = mst_engine_cluster(run->engine) };
    collect_keys(&s, entity);
    const struct mst_nodes_answer answer = answer_of(&s);
    if (answer.flags.n)
        insert(describe(run->server.scenario, answer, e, arena), !answer.edited, arena, e);
    mst_map_done(&s.keys);
    mst_arena_done(&s.arena);
}
