/*
 * nodes_trial.c - see nodes_trial.h.
 */
#include "sim/nodes_trial.h"

#include "codec/doc.h"
#include "manifest/job_names.h"
#include "manifest/node_manifests.h"

/* A few seconds. A trial costs its objects, and a constant for its engine. */
enum { OBJECTS_MAX = 400000, OBJECTS_PER_TRIAL = 200 };

struct trial {
    bool valid;
    struct mst_map pending; /* keys */
};

struct mst_nodes_trials {
    struct mst_map ids; /* flags -> index */
    MST_VEC(struct trial) list;
    uint64_t objects;
    struct mst_map jobs; /* key -> struct mst_nodes_job * */
    uint32_t indexed;    /* served objects that are in `jobs` */
    struct mst_arena arena;
};

static struct mst_nodes_trials *trials_of(struct mst_run *run)
{
    if (!run->nodes_trials)
        run->nodes_trials = mst_calloc(1, sizeof(*run->nodes_trials));
    return run->nodes_trials;
}

void mst_nodes_trials_free(struct mst_nodes_trials *trials)
{
    if (!trials)
        return;
    for (uint32_t i = 0; i < trials->list.n; i++)
        mst_map_done(&trials->list.v[i].pending);
    const struct mst_map_entry *job;
    for (uint32_t at = 0; mst_map_next(&trials->jobs, &at, &job);)
        mst_vec_done(&((struct mst_nodes_job *)(uintptr_t)job->value)->pods);
    mst_map_done(&trials->jobs);
    mst_arena_done(&trials->arena);
    mst_vec_done(&trials->list);
    mst_map_done(&trials->ids);
    mst_free(trials);
}

void mst_nodes_trial_key(const struct mst_scenario *scenario, const struct mst_meta *pod,
                         struct mst_buf *key)
{
    const struct mst_str job = mst_job_of_pod(scenario, pod);
    mst_buf_printf(key, "%u %.*s", pod->namespace_, MST_ARG(job.n ? job : pod->name));
}

bool mst_nodes_trial_waits(const struct mst_apiserver *server, const struct mst_served *served)
{
    return served->object.kind == MST_KIND_POD && served->live && !served->deleting &&
           served->bound_ns == MST_NEVER && !mst_served_finished(server, served);
}

void mst_nodes_flags_print(mst_node_specs specs, struct mst_buf *out)
{
    for (uint32_t i = 0; i < specs.n; i++) {
        MST_AUTO(mst_buf) text = { 0 };
        mst_node_spec_print(&specs.v[i], &text);
        mst_buf_text(out, i ? " --nodes" : "--nodes");
        mst_shell_word(out, mst_buf_span(&text));
    }
}

/* ---- jobs ---- */

static struct mst_nodes_job *job_at(struct mst_nodes_trials *trials, struct mst_str key)
{
    uint64_t job;
    if (!mst_map_get(&trials->jobs, key, &job)) {
        job = (uintptr_t)MST_NEW(&trials->arena, struct mst_nodes_job);
        mst_map_set(&trials->jobs, key, job);
    }
    return (struct mst_nodes_job *)(uintptr_t)job;
}

struct mst_nodes_job *mst_nodes_job_of(struct mst_run *run, struct mst_str key)
{
    struct mst_nodes_trials *trials = trials_of(run);
    MST_AUTO(mst_buf) own = { 0 };
    for (; trials->indexed < run->server.served.n; trials->indexed++) {
        const struct mst_object *pod = &run->server.served.v[trials->indexed].object;
        if (pod->kind != MST_KIND_POD)
            continue;
        own.n = 0;
        mst_nodes_trial_key(run->server.scenario, &pod->u.meta, &own);
        struct mst_nodes_job *job = job_at(trials, mst_buf_span(&own));
        mst_vec_push(&job->pods, trials->indexed);
        job->searched = false;
    }
    return job_at(trials, key);
}

struct mst_arena *mst_nodes_arena(struct mst_run *run)
{
    return &trials_of(run)->arena;
}

/* ---- the scenario of a trial ---- */

/* It shares all that a run only reads. */
static void variant_init(struct mst_scenario *s, const struct mst_scenario *base)
{
    *s = *base;
    s->arena = (struct mst_arena){ 0 };
    s->api.arena = &s->arena;
    s->docs.v = NULL;
    s->docs.n = s->docs.cap = 0;
    s->missing_classes = s->admission.missing = (struct mst_map){ 0 };
    s->job_names = mst_job_names_new();
}

static void variant_done(struct mst_scenario *s)
{
    mst_job_names_free(s->job_names);
    mst_map_done(&s->admission.missing);
    mst_map_done(&s->missing_classes);
    mst_vec_done(&s->docs);
    mst_arena_done(&s->arena);
}

/* What is printed is what is tried, so the descriptions take the way of the flag. */
static bool add_described(struct mst_scenario *s, const struct mst_scenario *base,
                          mst_node_specs specs)
{
    const char **texts = MST_NEW_N(&s->arena, const char *, specs.n);
    MST_AUTO(mst_buf) text = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    const struct mst_value *list;
    struct mst_err err;
    for (uint32_t i = 0; i < specs.n; i++) {
        mst_node_spec_print(&specs.v[i], &text);
        texts[i] = mst_arena_str(&s->arena, mst_buf_span(&text)).p;
        text.n = 0;
    }
    if (mst_node_specs_parse(texts, specs.n, &s->arena, &s->node_specs, &err) ||
        mst_node_manifests_write(s->node_specs, base, &text, &err) ||
        mst_json_parse(mst_arena_str(&s->arena, mst_buf_span(&text)), NULL, &s->arena, NULL, &list,
                       &err))
        return false;
    const struct mst_value *items = mst_value_get(list, "items");
    MST_EACH_ELEMENT (manifest, items) {
        struct mst_scenario_doc doc;
        if (!mst_scenario_admit(s, manifest, &diags, &doc))
            return false;
        doc.generated = false;
        doc.file = MST_STR(MST_NODE_SPECS_FILE);
        doc.object.u.meta.created = base->docs.v[0].object.u.meta.created;
        mst_vec_push(&s->docs, doc);
    }
    return true;
}

/* The described documents come first, so the indices of all others move by the same number. */
static bool add_given(struct mst_scenario *s, const struct mst_scenario *base)
{
    MST_AUTO(mst_map) described = { 0 };
    uint32_t first = 0;
    for (uint32_t i = 0; i < s->docs.n; i++)
        if (s->docs.v[i].object.kind == MST_KIND_NODE)
            mst_map_set(&described, s->docs.v[i].object.u.meta.name, 0);
    while (first < base->docs.n && mst_doc_is_described(&base->docs.v[first]))
        first++;
    const uint32_t moved = s->docs.n;
    for (uint32_t i = first; i < base->docs.n && !base->docs.v[i].generated; i++) {
        struct mst_scenario_doc doc = base->docs.v[i];
        if (doc.object.kind == MST_KIND_NODE && !doc.update &&
            mst_map_has(&described, doc.object.u.meta.name))
            return false;
        doc.next = doc.next == UINT32_MAX ? doc.next : doc.next - first + moved;
        mst_vec_push(&s->docs, doc);
    }
    return true;
}

/* ---- trials ---- */

/*
 * Lists the jobs with a pod that has no node, or got one only after another pod of the job had
 * ended. With `at_once`, the end of any pod counts.
 */
static void find_pending(const struct mst_run *run, bool at_once, struct mst_map *out)
{
    const int64_t long_ns = 60 * MST_NS_PER_S; /* longer than any back-off of the scheduler */
    MST_AUTO(mst_buf) key = { 0 };
    MST_AUTO(mst_map) first_ends = { 0 };
    for (int judging = 0; judging < 2; judging++)
        for (uint32_t i = 0; i < run->server.served.n; i++) {
            const struct mst_served *pod = &run->server.served.v[i];
            if (pod->object.kind != MST_KIND_POD)
                continue;
            key.n = 0;
            mst_nodes_trial_key(run->server.scenario, &pod->object.u.meta, &key);
            const struct mst_str job = mst_buf_span(&key), scope = at_once ? MST_STR("*") : job;
            uint64_t first_end = MST_NEVER;
            (void)mst_map_get(&first_ends, scope, &first_end);
            const int64_t end_ns = (int64_t)first_end,
                          until_ns = MST_MIN(pod->bound_ns, pod->ended_ns);
            const bool took_turns =
                until_ns != MST_NEVER && end_ns <= until_ns &&
                (pod->arrived_ns < end_ns || until_ns - pod->arrived_ns >= long_ns);
            if (!judging)
                mst_map_set(&first_ends, scope, (uint64_t)MST_MIN(end_ns, pod->ended_ns));
            else if (took_turns || mst_nodes_trial_waits(&run->server, pod))
                mst_map_set(out, job, 0);
        }
}

static bool binds_volumes(const struct mst_run *run)
{
    const struct mst_cluster *cluster = mst_engine_cluster(run->engine);
    MST_EACH_ITEM (served, run->server.served) {
        const struct mst_pod *pod = &served->object.u.pod;
        if (!mst_nodes_trial_waits(&run->server, served) || !pod->spec.volumes.n)
            continue;
        const uint32_t row = mst_cluster_pod(cluster, pod->meta.namespace_, pod->meta.name);
        if (row != MST_ROW_NONE && cluster->pods.v[row].assumed)
            return true;
    }
    return false;
}

/* A binding with a new volume takes a second, which a run of only the present does not have. */
static void await_volumes(struct mst_run *run)
{
    enum { SECONDS_MAX = 600 };
    if (run->options.until_ns)
        return;
    for (int i = 0; i < SECONDS_MAX && binds_volumes(run); i++) {
        run->options.until_ns += MST_NS_PER_S;
        mst_run_go(run);
    }
}

/* Returns its cost. */
static uint64_t run_trial(const struct mst_run *base, mst_node_specs specs, struct trial *out)
{
    struct mst_scenario scenario;
    variant_init(&scenario, base->options.scenario);
    const struct mst_run_options options = {
        .scenario = &scenario,
        .config = base->options.config,
        .registry = base->options.registry,
        .random_ties = base->options.random_ties,
        .seed = base->options.seed,
        .until_ns = base->options.until_ns,
        .attempts_max = base->options.attempts_max,
        .ends_at_once = base->options.ends_at_once,
        .moves_nothing = base->options.moves_nothing,
        .tries_all = base->options.tries_all,
        .attempts_soft = base->options.attempts_soft,
        .rules_off = base->options.rules_off,
    };
    struct mst_run run;
    struct mst_err err;
    out->valid = add_described(&scenario, base->options.scenario, specs) &&
                 add_given(&scenario, base->options.scenario) &&
                 mst_run_init(&run, &options, &err) == MST_OK;
    if (out->valid) {
        mst_run_go(&run);
        await_volumes(&run);
        find_pending(&run, !base->options.scenario->node_specs.n, &out->pending);
        mst_run_done(&run);
    }
    const uint64_t cost = scenario.docs.n + OBJECTS_PER_TRIAL;
    variant_done(&scenario);
    return cost;
}

mst_nodes_verdict mst_nodes_try(struct mst_run *run, mst_node_specs specs,
                                const struct mst_map *keys)
{
    struct mst_nodes_trials *trials = trials_of(run);
    MST_AUTO(mst_buf) flags = { 0 };
    uint64_t id = trials->list.n;
    mst_nodes_flags_print(specs, &flags);
    if (!mst_map_get(&trials->ids, mst_buf_span(&flags), &id)) {
        if (trials->objects + run->server.served.n > OBJECTS_MAX)
            return MST_NODES_UNTRIED;
        struct trial trial = { 0 };
        trials->objects += run_trial(run, specs, &trial);
        mst_vec_push(&trials->list, trial);
        mst_map_set(&trials->ids, mst_buf_span(&flags), id);
    }
    const struct trial *trial = &trials->list.v[id];
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(keys, &at, &e);)
        if (!trial->valid || mst_map_has(&trial->pending, (struct mst_str){ e->key, e->key_n }))
            return MST_NODES_DO_NOT_FIT;
    return MST_NODES_FIT;
}
