/*
 * settings.c - see settings.h.
 */
#include "diagnosis/settings.h"

#include "api/queue_objects.h"
#include "api/unmodelled.h"
#include "cluster/copy.h"
#include "cluster/victims.h"
#include "codec/doc.h"
#include "codec/yaml.h"
#include "config/evictions.h"
#include "config/plugin_args.h"
#include "config/queue_args.h"
#include "diagnosis/diagnosis_internal.h"
#include "forecast/start_text.h"
#include "manifest/queue_maps.h"
#include "manifest/workloads.h"

struct search {
    struct mst_diagnosis *d;
    const struct mst_config *config;
    struct mst_ref job;
    struct mst_arena *arena;
    mst_settings *found;
};

#define SAY(s, ...) mst_arena_printf((s)->arena, __VA_ARGS__)

/* ---- the job's pods ---- */

typedef enum { GRACE, CLASS, SELECTOR, AFFINITY, SPREAD, POD_FIELDS } pod_field;

static const struct {
    const char *key, *text;
} OF_PODS[POD_FIELDS] = {
    [GRACE] = { "terminationGracePeriodSeconds", "its long grace period counts as run time" },
    [CLASS] = { "priorityClassName", "its class lets other jobs go first" },
    [SELECTOR] = { "nodeSelector", "it accepts only some nodes" },
    [AFFINITY] = { "affinity", "it accepts only some nodes or neighbours" },
    [SPREAD] = { "topologySpreadConstraints", "its pods must be spread" },
};

/* Returns whether the spec had a value there that can delay a pod. */
static bool reset_field(const struct search *s, pod_field field, struct mst_pod_spec *spec)
{
    const struct mst_pod_spec was = *spec;
    switch (field) {
    case GRACE:
        spec->termination_grace_s.value = MST_MIN(was.termination_grace_s.value, MST_USUAL_GRACE_S);
        return was.termination_grace_s.value > MST_USUAL_GRACE_S;
    case CLASS:
        if (!was.priority_class_name.n)
            return false;
        mst_take_default_class(s->d->scenario, spec);
        return was.priority.value < spec->priority.value ||
               was.preemption_policy == mst_sym_of_text(s->d->syms, "Never");
    case SELECTOR: spec->node_selector.n = 0; return was.node_selector.n > 0;
    case AFFINITY:
        spec->affinity_set = false;
        spec->node_affinity = (struct mst_node_affinity){ 0 };
        spec->pod_affinity = spec->pod_anti_affinity = (struct mst_pod_affinity){ 0 };
        return was.affinity_set;
    case SPREAD: spec->spread.n = 0; return was.spread.n > 0;
    case POD_FIELDS: break;
    }
    return false;
}

typedef MST_VEC(const struct mst_served *) served_pods;

static void find_waiting_pods(const struct search *s, served_pods *out)
{
    const struct mst_cluster *c = s->d->cluster;
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (!p->live || p->placeholder || p->assigned ||
            s->job.row != (mst_ref_is_group(s->job) ? mst_pod_root(c, row) : row))
            continue;
        const struct mst_served *pod =
            mst_apiserver_find(s->d->server, MST_KIND_POD, SYM_STR(s->d, p->ns), p->name);
        if (pod)
            mst_vec_push(out, pod);
    }
}

static void find_of_pods(const struct search *s)
{
    served_pods pods = { 0 };
    find_waiting_pods(s, &pods);
    for (pod_field field = GRACE; field < POD_FIELDS; field++) {
        bool given = false;
        for (uint32_t i = 0; i < pods.n && !given; i++) {
            struct mst_pod_spec spec = pods.v[i]->object.u.pod.spec;
            given = reset_field(s, field, &spec);
        }
        if (given)
            mst_vec_push(s->found, (struct mst_setting){
                                       MST_SETTING_OF_PODS, OF_PODS[field].key,
                                       SAY(s, "%s (%s)", OF_PODS[field].text, OF_PODS[field].key),
                                       .field = field });
    }
    mst_vec_done(&pods);
}

static void remove_from_templates(const struct search *s, const char *key, struct mst_plan *plan)
{
    plan->sets.v = mst_copy_bytes(s->arena, plan->sets.v, plan->sets.n * sizeof(*plan->sets.v));
    MST_EACH_ITEM (set, plan->sets) {
        if (!mst_value_at(mst_value_at(set->pod, "spec"), key))
            continue;
        struct mst_doc *doc = mst_doc_of(s->arena, set->pod);
        mst_doc_remove(mst_doc_get(doc, "spec"), key);
        set->pod = mst_doc_tape(doc, s->arena);
    }
}

/* The pods of a manifest are created anew in each run, from its templates. */
static void remove_from_pods(const struct search *s, pod_field field)
{
    struct mst_diagnosis *d = s->d;
    served_pods pods = { 0 };
    uint32_t workload = MST_WORKLOAD_NONE;
    find_waiting_pods(s, &pods);
    MST_EACH_ITEM (pod, pods) {
        (void)reset_field(s, field, &d->scenario->docs.v[(*pod)->doc].object.u.pod.spec);
        workload = mst_diagnosis_workload_of(d, (uint32_t)(*pod - d->server->served.v));
    }
    MST_EACH_ITEM (w, d->scenario->workloads)
        if (w->id == workload)
            remove_from_templates(s, OF_PODS[field].key, &w->plan);
    mst_vec_done(&pods);
}

/* ---- queues ---- */

/* Each text precedes the queues' names. A field is not tried where it has its `usual` value. */
static const struct {
    const char *key, *usual, *text;
} OF_QUEUES[] = {
    { "minRuntime", "0s", "jobs that have just started are protected in" },
    { "reclaimMinRuntime", "0s", "jobs that have just started are protected in" },
    { "preemptMinRuntime", "0s", "jobs that have just started are protected in" },
    { "reclaimable", NULL, "other teams may evict no job of" },
    { "unlent", NULL, "capacity is kept free for" },
    { "limit", NULL, "usage is capped in" },
    { "capability", NULL, "usage is capped in" },
    { "userLimit", NULL, "each user's usage is capped in" },
    { "maxRunningJobs", NULL, "the number of jobs is capped in" },
    { "priority", "0", "the order of teams depends on the priority of" },
    { "weight", "1", "the teams' shares depend on the weight of" },
    { "maxRuntime", NULL, "jobs take turns in" },
};

/* Returns the list of queues in muster's ConfigMap, a foreign Queue's spec, or NULL. */
static const struct mst_value *queues_in(const struct search *s, const struct mst_object *object)
{
    if (object->kind != s->d->scenario->queue_kind)
        return NULL;
    const struct mst_value *spec = object->u.foreign.spec, *list = NULL;
    if (object->kind != MST_KIND_CONFIG_MAP)
        return spec;
    const struct mst_str text = mst_value_text(mst_value_member(spec, MST_STR(MST_QUEUES_KEY)), "");
    if (!mst_str_is(object->u.meta.name, MST_QUEUES_NAME) || !text.n)
        return NULL;
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_yaml_reader yaml;
    mst_yaml_init(&yaml, text);
    const bool parsed = mst_yaml_next(&yaml, s->arena, &diags, &list) == MST_OK;
    return parsed && list && list->type == MST_ARRAY ? list : NULL;
}

typedef MST_VEC(struct mst_str) queue_names;

static void note_queue(const struct mst_value *queue, struct mst_str name, queue_names *by_field)
{
    for (uint32_t i = 0; i < MST_COUNT(OF_QUEUES); i++) {
        const struct mst_value *v = mst_value_at(queue, OF_QUEUES[i].key);
        if (!v || v->type == MST_TRUE)
            continue;
        const bool is_scalar = v->type == MST_STRING || v->type == MST_NUMBER;
        const char *usual = OF_QUEUES[i].usual;
        if (!is_scalar || !usual || !mst_str_is((struct mst_str){ v->p, v->n }, usual))
            mst_vec_push(&by_field[i], name);
    }
}

static void find_of_queues(const struct search *s)
{
    queue_names by_field[MST_COUNT(OF_QUEUES)] = { 0 };
    MST_EACH_ITEM (doc, s->d->scenario->docs) {
        const struct mst_value *queues = doc->arrive_ns ? NULL : queues_in(s, &doc->object);
        if (queues && queues->type == MST_ARRAY) {
            MST_EACH_ELEMENT (queue, queues)
                note_queue(queue, mst_arena_str(s->arena, mst_value_text(queue, "name")), by_field);
        } else if (queues) {
            note_queue(queues, doc->object.u.meta.name, by_field);
        }
    }
    for (uint32_t i = 0; i < MST_COUNT(OF_QUEUES); i++) {
        const mst_strs names = { by_field[i].v, by_field[i].n };
        if (names.n)
            mst_vec_push(s->found,
                         (struct mst_setting){
                             MST_SETTING_OF_QUEUES, OF_QUEUES[i].key,
                             SAY(s, "%s queue%s %s (%s)", OF_QUEUES[i].text, mst_plural(names.n),
                                 mst_some_names(names, s->arena), OF_QUEUES[i].key),
                             .field = i });
        mst_vec_done(&by_field[i]);
    }
}

/* With a name in `only`, the other queues of muster's ConfigMap stay as they are. */
static void remove_from_queues(const struct search *s, const char *key, struct mst_str only,
                               struct mst_object *object)
{
    const struct mst_value *queues = queues_in(s, object);
    if (!queues)
        return;
    struct mst_doc *doc = mst_doc_of(s->arena, queues);
    if (doc->type == MST_OBJECT) {
        mst_doc_remove(doc, key);
        object->u.foreign.spec = mst_doc_tape(doc, s->arena);
        return;
    }
    for (struct mst_doc *queue = doc->first; queue; queue = queue->next) {
        const struct mst_doc *name = queue->type == MST_OBJECT ? mst_doc_get(queue, "name") : NULL;
        if (name && (!only.n || mst_str_eq(name->text, only)))
            mst_doc_remove(queue, key);
    }
    MST_AUTO(mst_buf) text = { 0 };
    mst_doc_write(doc, &(struct mst_json_writer){ .out = &text });
    struct mst_doc *data = mst_doc_of(s->arena, object->u.foreign.spec);
    mst_doc_set_str(s->arena, data, MST_QUEUES_KEY, mst_arena_str(s->arena, mst_buf_span(&text)));
    object->u.foreign.spec = mst_doc_tape(data, s->arena);
}

/* ---- allocations ---- */

/* One that closes the queue is the job's cause anyway. */
static void find_allocations(const struct search *s)
{
    struct mst_engine *engine = s->d->options.run->engine;
    const struct mst_team_tree *tree = mst_team_store_tree(mst_share_store(engine));
    for (uint32_t at = mst_share_leaf_of(engine, s->job); at != MST_TEAM_NONE;
         at = tree->teams.v[at].parent)
        if (tree->teams.v[at].spent && !tree->teams.v[at].closes_when_spent)
            mst_vec_push(s->found,
                         (struct mst_setting){ MST_SETTING_OF_ALLOCATION, "allocation",
                                               mst_spent_text(tree, at, s->arena),
                                               .queue = SYM_STR(s->d, tree->teams.v[at].name) });
}

static void remove_allocation(const struct search *s, struct mst_str queue,
                              struct mst_object *object)
{
    struct mst_meta *meta = &object->u.meta;
    if (object->kind == MST_KIND_CONFIG_MAP) {
        remove_from_queues(s, "allocation", queue, object);
        remove_from_queues(s, "whenSpent", queue, object);
    } else if (object->kind == s->d->scenario->queue_kind && mst_str_eq(meta->name, queue)) {
        struct mst_annotation *kept =
            MST_NEW_N(s->arena, struct mst_annotation, meta->annotations.n);
        uint32_t n = 0;
        MST_EACH_ITEM (note, meta->annotations)
            if (!mst_word_in(note->key, MST_ANN_ALLOCATION " " MST_ANN_WHEN_SPENT))
                kept[n++] = *note;
        meta->annotations.v = kept;
        meta->annotations.n = n;
    }
}

/* ---- the scheduler's arguments ---- */

/* The others are only named. */
static const struct {
    const char *key, *text;
} OF_ARGUMENTS[] = {
    { "usageHalfLife", "teams that have used less lately go first" },
    { "withinTeam", "the users of a team do not take turns" },
};

/* Without one of these, the input would mean something else, or nothing. */
#define STRUCTURE                                                                                  \
    "apiVersion kind queues source poolLabel resources countGPUs groups gangKinds "                \
    "allocationPeriod allocationFirstMonth poolWeights"

/* Without Reclaim in its list, a scheduler records reclaim: Never, so that nobody expects one. */
static void lift_recorded_never(const struct search *s, struct mst_doc *args)
{
    struct mst_doc *queues = mst_doc_get(args, "queues");
    const struct mst_doc *mode = mst_doc_get(queues, "reclaim");
    if (mode && mst_str_is(mode->text, mst_reclaim_mode_name(MST_RECLAIM_NEVER)))
        mst_doc_set_str(s->arena, queues, "reclaim",
                        mst_str_of(mst_reclaim_mode_name(MST_RECLAIM_GUARANTEE)));
}

/* The command has added the schedulers that it only models, so those are no setting of the site. */
static void keep_modelled(const struct search *s, struct mst_doc *schedulers)
{
    const struct mst_doc *name = schedulers->first;
    mst_doc_clear(schedulers);
    for (; name; name = name->next)
        if (mst_only_modelled(s->d->scenario, name->text))
            mst_doc_append(s->arena, schedulers, MST_STRING)->text = name->text;
}

/* Returns the arguments of one profile without the setting. */
static const struct mst_value *edited(const struct search *s, const struct mst_setting *setting,
                                      const struct mst_value *args)
{
    if (!mst_value_at(args, setting->section))
        return args;
    struct mst_doc *doc = mst_doc_of(s->arena, args);
    struct mst_doc *section = mst_doc_at(s->arena, doc, setting->section, MST_OBJECT);
    struct mst_doc *member = mst_doc_get(section, setting->name);
    if (member && !strcmp(setting->name, "exemptSchedulers"))
        keep_modelled(s, member);
    else if (!setting->value)
        mst_doc_remove(section, setting->name);
    else if (member && member->type == MST_ARRAY)
        mst_doc_append(s->arena, member, MST_STRING)->text = mst_str_of(setting->value);
    else if (!strcmp(setting->value, "false"))
        (void)mst_doc_at(s->arena, section, setting->name, MST_FALSE);
    else if (*setting->section) /* A profile without a list of evictions forbids none. */
        mst_doc_set_str(s->arena, section, setting->name, mst_str_of(setting->value));
    if (setting->value &&
        mst_eviction_reason_named(mst_str_of(setting->value)) == MST_EVICTED_RECLAIM)
        lift_recorded_never(s, doc);
    return mst_doc_tape(doc, s->arena);
}

static struct mst_config config_without(const struct search *s, const struct mst_setting *setting)
{
    struct mst_config config = *s->config;
    config.profiles.v =
        mst_copy_bytes(s->arena, config.profiles.v, config.profiles.n * sizeof(*config.profiles.v));
    MST_EACH_ITEM (profile, config.profiles)
        for (uint32_t i = 0; i < profile->plugin_count; i++)
            if (profile->plugins[i].plugin->placement_feasible)
                profile->plugins[i].args = edited(s, setting, profile->plugins[i].args);
    return config;
}

/* Returns all arguments with their defaults filled in, or an absent span if they are invalid. */
static struct mst_str meaning_of(const struct search *s, const struct mst_config *config)
{
    MST_AUTO(mst_diags) diags = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    const struct mst_args_reader reader = { s->d->syms, s->arena, &diags, &config->gates,
                                            .own_fields = true };
    MST_EACH_ITEM (profile, config->profiles)
        for (uint32_t i = 0; i < profile->plugin_count; i++) {
            const struct mst_plugin *plugin = profile->plugins[i].plugin;
            if (!plugin->placement_feasible)
                continue;
            plugin->check_args(&reader, profile->plugins[i].args);
            if (diags.error_count)
                return MST_STR_NONE;
            struct mst_json_writer w = { .out = &text };
            mst_jw_object_begin(&w);
            plugin->print_args(&reader, profile->plugins[i].args, &w);
            mst_jw_object_end(&w);
        }
    return mst_arena_str(s->arena, mst_buf_span(&text));
}

static void add_argument(const struct search *s, struct mst_setting setting)
{
    setting.of = MST_SETTING_OF_SCHEDULER;
    MST_EACH_ITEM (known, *s->found)
        if (mst_str_eq(known->text, setting.text))
            return;
    const struct mst_config without = config_without(s, &setting);
    const struct mst_str meaning = meaning_of(s, &without);
    if (meaning.n && !mst_str_eq(meaning, meaning_of(s, s->config)))
        mst_vec_push(s->found, setting);
}

static void find_in_section(const struct search *s, const struct mst_value *args,
                            const char *section)
{
    const struct mst_value *members = mst_value_at(args, section);
    if (!members || members->type != MST_OBJECT)
        return;
    MST_EACH_MEMBER (key, members) {
        const struct mst_str name = mst_arena_str(s->arena, mst_value_str(key));
        if (mst_word_in(name, STRUCTURE " reclaim protectCovered " MST_EVICTIONS_FIELD))
            continue;
        struct mst_str text = SAY(s, "the scheduler's argument %s%s%s delays it", section,
                                  *section ? "." : "", name.p);
        for (size_t i = 0; i < MST_COUNT(OF_ARGUMENTS); i++)
            if (mst_str_is(name, OF_ARGUMENTS[i].key))
                text = SAY(s, "%s (%s)", OF_ARGUMENTS[i].text, name.p);
        add_argument(s, (struct mst_setting){ .name = name.p, .text = text, .section = section });
    }
}

/* These two restrict by what they lack, and Volcano's default of reclaim is Never. */
static void find_forbidden_evictions(const struct search *s)
{
    static const struct {
        mst_eviction_reason reason;
        const char *victims;
    } reasons[] = { { MST_EVICTED_PRIORITY, "jobs of lower priority" },
                    { MST_EVICTED_RECLAIM, "borrowers" },
                    { MST_EVICTED_TIME_LIMIT, "jobs past their time limit" } };
    const struct mst_cluster *c = s->d->cluster;
    const struct mst_queue_args queues = mst_config_queues(s->config);
    const bool has_queues = queues.source != MST_TEAMS_OFF;
    for (size_t i = 0; i < MST_COUNT(reasons); i++) {
        const mst_eviction_reason reason = reasons[i].reason;
        const bool applies = has_queues || reason == MST_EVICTED_PRIORITY;
        if (applies && !mst_evicts_for_reason(c->evictions, reason))
            add_argument(s, (struct mst_setting){
                                .name = MST_EVICTIONS_FIELD,
                                .text = SAY(s, "%s are not evicted (%s)", reasons[i].victims,
                                            mst_setting_against(c, reason, s->arena)),
                                .section = "",
                                .value = mst_eviction_reasons[reason] });
    }
    if (has_queues && queues.reclaim == MST_RECLAIM_NEVER)
        add_argument(s, (struct mst_setting){
                            .name = "reclaim",
                            .text = MST_STR("borrowers are not evicted (reclaim: Never)"),
                            .section = "queues",
                            .value = mst_reclaim_mode_name(MST_RECLAIM_GUARANTEE) });
}

/* The default is tried only if it keeps the job from some pod, since a trial costs a forecast. */
static void find_protection(const struct search *s)
{
    if (mst_share_is_on(s->d->options.run->engine) &&
        mst_shielded_text(s->d, s->job, NULL, s->arena).n)
        add_argument(s, (struct mst_setting){
                            .name = "protectCovered",
                            .text = MST_STR("jobs within their team's guarantee are not evicted "
                                            "(protectCovered)"),
                            .section = "queues",
                            .value = "false" });
}

/* ---- the whole ---- */

void mst_settings_find(struct mst_diagnosis *d, const struct mst_start *job,
                       struct mst_arena *arena, mst_settings *out)
{
    const struct search s = { d, d->options.run->options.config, mst_start_entity(job, d->cluster),
                              arena, out };
    if (s.job.row == MST_ROW_NONE)
        return;
    /* The run lends muster's arguments to other schedulers, which do not have them in fact. */
    const bool has_arguments =
        s.config->behaviour.gang_options && !mst_only_modelled(d->scenario, job->scheduler);
    if (has_arguments) {
        find_forbidden_evictions(&s);
        find_protection(&s);
    }
    find_of_pods(&s);
    if (!has_arguments)
        return;
    if (mst_share_is_on(d->options.run->engine)) {
        find_allocations(&s);
        find_of_queues(&s);
    }
    MST_EACH_ITEM (profile, s.config->profiles) {
        find_in_section(&s, mst_cfg_gang_args(profile), "queues");
        find_in_section(&s, mst_cfg_gang_args(profile), "");
    }
}

struct removal {
    struct mst_diagnosis *d;
    struct mst_ref job;
    const struct mst_setting *setting;
};

static void remove_setting(const void *ctx, struct mst_run_options *like, struct mst_arena *arena)
{
    const struct removal *r = ctx;
    const struct search s = { r->d, like->config, r->job, .arena = arena };
    switch (r->setting->of) {
    case MST_SETTING_OF_PODS: remove_from_pods(&s, r->setting->field); break;
    case MST_SETTING_OF_QUEUES:
        MST_EACH_ITEM (doc, like->scenario->docs)
            remove_from_queues(&s, OF_QUEUES[r->setting->field].key, MST_STR_NONE, &doc->object);
        break;
    case MST_SETTING_OF_ALLOCATION:
        MST_EACH_ITEM (doc, like->scenario->docs)
            remove_allocation(&s, r->setting->queue, &doc->object);
        break;
    case MST_SETTING_OF_SCHEDULER: {
        const struct mst_config config = config_without(&s, r->setting);
        like->config = mst_copy_bytes(arena, &config, sizeof(config));
        break;
    }
    }
}

struct mst_input_edit mst_setting_removal(struct mst_diagnosis *d, const struct mst_start *job,
                                          const struct mst_setting *setting,
                                          struct mst_arena *arena)
{
    struct removal *removal = MST_NEW(arena, struct removal);
    *removal = (struct removal){ d, mst_start_entity(job, d->cluster), setting };
    return (struct mst_input_edit){ .apply = remove_setting, .ctx = removal };
}
