/*
 * job_objects.c - writes a trace job's manifests, and decodes and admits them like any others.
 */
#include "analysis/job_objects.h"

#include "analysis/accounting.h"
#include "api/gpu_names.h"
#include "api/names.h"
#include "api/unmodelled.h"
#include "cluster/movable.h"
#include "codec/json.h"
#include "config/queue_args.h"
#include "sim/spending.h"
#include "trace/gpu_models.h"

#define USUAL_GPU "nvidia.com/gpu"

enum { TEMPLATES_MAX = 4096 };

/* ---- the cluster ---- */

/* The usual resource if some node has it, or else the first of any vendor. */
static struct mst_str find_gpu_resource(const struct mst_scenario *scenario)
{
    struct mst_str found = MST_STR_NONE;
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_object *object = &scenario->docs.v[i].object;
        for (uint32_t k = 0; object->kind == MST_KIND_NODE && k < object->u.node.allocatable.n;
             k++) {
            const struct mst_resource *resource = &object->u.node.allocatable.v[k];
            const struct mst_str name = mst_sym_str(scenario->syms, resource->name);
            if (resource->quantity.nano > 0 && mst_is_whole_gpu(name) &&
                mst_name_is_extended(name) && (!found.n || mst_str_is(name, USUAL_GPU)))
                found = name;
        }
    }
    return found.n ? found : MST_STR(USUAL_GPU);
}

static void add_to_model(struct mst_job_maker *maker, uint32_t model, const struct mst_node *node,
                         const struct mst_node_shape *shape)
{
    const struct mst_syms *syms = maker->scenario->syms;
    struct mst_model_nodes *nodes = &maker->models[model];
    if (model) {
        const struct mst_label *label =
            mst_model_label_of(syms, node, maker->trace->models.list.v[model - 1].text.p);
        if (!label)
            return;
        MST_AUTO(mst_buf) term = { 0 };
        mst_buf_printf(
            &term,
            ",{\"matchExpressions\":[{\"key\":\"%s\",\"operator\":\"In\",\"values\":[\"%s\"]}]}",
            mst_sym_str(syms, label->key).p, mst_sym_str(syms, label->value).p);
        if (!nodes->count++ || !memmem(nodes->terms.p, nodes->terms.n, term.p, term.n))
            nodes->terms =
                mst_arena_printf(&maker->arena, "%.*s%.*s", MST_ARG(nodes->terms), MST_ARG(term));
    }
    for (uint32_t i = 0; i < MST_TRACE_RESOURCES; i++)
        nodes->largest[i] = MST_MAX(nodes->largest[i], shape->amounts[i]);
}

static const struct mst_model_nodes *nodes_of(const struct mst_job_maker *maker,
                                              const struct mst_trace_job *job)
{
    return &maker->models[maker->models[job->model].count ? job->model : 0];
}

static void add_node(struct mst_job_maker *maker, const struct mst_node *node,
                     struct mst_map *known)
{
    struct mst_node_shape shape = { .count = 0 };
    for (uint32_t k = 0; k < node->allocatable.n; k++) {
        const struct mst_resource *resource = &node->allocatable.v[k];
        uint64_t partition;
        if (mst_map_get(&maker->trace->partitions.index,
                        mst_sym_str(maker->scenario->syms, resource->name), &partition))
            maker->offers_partition[partition] |= resource->quantity.nano > 0;
        for (uint32_t i = 0; i < MST_TRACE_RESOURCES; i++) {
            if (!mst_str_eq(mst_sym_str(maker->scenario->syms, resource->name),
                            maker->resources[i]))
                continue;
            shape.amounts[i] = i == MST_TRACE_CPU ? mst_quantity_milli(&resource->quantity)
                                                  : mst_quantity_value(&resource->quantity);
        }
    }
    for (uint32_t model = 0; model <= maker->trace->models.list.n; model++)
        add_to_model(maker, model, node, &shape);
    const struct mst_str key = { (const char *)shape.amounts, sizeof(shape.amounts) };
    uint64_t index = maker->shapes.n;
    if (!mst_map_get(known, key, &index)) {
        mst_map_set(known, key, index);
        mst_vec_push(&maker->shapes, shape);
    }
    maker->shapes.v[index].count++;
}

static void check_classes(struct mst_job_maker *maker, struct mst_diags *diags)
{
    const struct mst_trace_names *classes = &maker->trace->classes;
    struct mst_class_ref found;
    for (uint32_t i = 0; i < classes->list.n; i++) {
        const struct mst_trace_name *name = &classes->list.v[i];
        if (mst_scenario_find_class(maker->scenario, name->text, &found))
            continue;
        mst_diag_add_at(diags, MST_DIAG_ERROR, name->line, name->col,
                        "the priority \"%.*s\" names no PriorityClass; add its manifest with -f, "
                        "write a number, or add --trace-column ignore=%s",
                        MST_ARG(name->text),
                        maker->trace->format >= MST_TRACE_OBJECTS ? "priority" : "TITLE");
        return;
    }
}

/* Allocations go by the calendar, so the replay needs the history's dates, or a whole period. */
static void set_calendar(const struct mst_trace *trace, struct mst_scenario *scenario,
                         const struct mst_config *config)
{
    constexpr int64_t LATEST_S = 4102444800; /* 2100 leaves the clock room for any replay. */
    const struct mst_allocation_terms terms = mst_config_queues(config).allocations;
    const int64_t origin_s = trace->origin_ms / 1000;
    if (!mst_scenario_has_allocations(scenario, config))
        return;
    if (mst_trace_has_dates(trace) && origin_s > 0 && origin_s < LATEST_S)
        scenario->start_s = origin_s;
    else
        scenario->start_s = mst_period_at(&terms, scenario->start_s).from_s;
}

bool mst_job_maker_init(struct mst_job_maker *maker, const struct mst_trace *trace,
                        struct mst_scenario *scenario, const struct mst_config *config,
                        struct mst_diags *diags)
{
    const struct mst_str gpu =
        trace->gpu_resource.n ? trace->gpu_resource : find_gpu_resource(scenario);
    const uint32_t errors = diags->error_count;
    MST_AUTO(mst_map) known = { 0 };
    bool taken = false;
    *maker = (struct mst_job_maker){ .trace = trace,
                                     .scenario = scenario,
                                     .movable_gpus = -1,
                                     .scheduler_name = config->profiles.v[0].scheduler_name,
                                     .gangs = config->gates.on[MST_GATE_GenericWorkload],
                                     .resources = { gpu, MST_STR("cpu"), MST_STR("memory") } };
    maker->models = MST_NEW_N(&maker->arena, struct mst_model_nodes, trace->models.list.n + 1);
    maker->offers_partition = MST_NEW_N(&maker->arena, bool, trace->partitions.list.n + 1);
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_object *object = &scenario->docs.v[i].object;
        if (object->kind == MST_KIND_NODE)
            add_node(maker, &object->u.node, &known);
        else if (object->kind == MST_KIND_DEVICE_CLASS)
            maker->gpus_are_devices |=
                mst_str_eq(mst_sym_str(scenario->syms, object->u.device_class.extended_resource),
                           gpu);
        else if (object->kind == MST_KIND_NAMESPACE)
            taken |= mst_str_has_prefix(object->u.meta.name, MST_TRACE_NAMESPACE);
    }
    if (!maker->shapes.n)
        mst_diag_add_at(diags, MST_DIAG_ERROR, 0, 0,
                        "no nodes to run the jobs on; describe them with --nodes or -f");
    if (taken)
        mst_diag_add_at(diags, MST_DIAG_ERROR, 0, 0,
                        "the manifests use the namespace " MST_TRACE_NAMESPACE
                        ", which is reserved for the jobs; rename it");
    if (!mst_name_is_extended(gpu) || !mst_name_ok(MST_NAME_LABEL_KEY, gpu))
        mst_diag_add_at(diags, MST_DIAG_ERROR, 0, 0,
                        "column %.*s: not the name of an extended resource; title it gpus",
                        MST_ARG(gpu));
    check_classes(maker, diags);
    set_calendar(trace, scenario, config);
    maker->teams = mst_job_teams_add(trace, scenario, config);
    return diags->error_count == errors;
}

void mst_job_maker_done(struct mst_job_maker *maker)
{
    mst_vec_done(&maker->shapes);
    mst_buf_done(&maker->text);
    mst_map_done(&maker->templates);
    mst_arena_done(&maker->arena);
}

/* ---- a job's size ---- */

uint32_t mst_job_pod_count(const struct mst_job_maker *maker, const struct mst_trace_job *job)
{
    const mst_trace_resource by = job->amounts[MST_TRACE_GPUS] ? MST_TRACE_GPUS : MST_TRACE_CPU;
    const int64_t most = nodes_of(maker, job)->largest[by], all = job->amounts[by];
    if (job->pods)
        return job->pods;
    return most && all ? (uint32_t)MST_MIN((all - 1) / most + 1, (int64_t)MST_TRACE_PODS_MAX) : 1;
}

/* The first pods take the GPUs that remain. */
static int64_t share_of(const struct mst_trace_job *job, uint32_t resource, uint32_t pods,
                        uint32_t index)
{
    const int64_t amount = job->amounts[resource];
    return amount / pods + (resource == MST_TRACE_GPUS && index < amount % pods);
}

static void print_amount(uint32_t resource, int64_t amount, struct mst_buf *out)
{
    static const double units[] = { 1, 1000, 1 << 30 };
    mst_buf_printf(out, "%.10g%s", (double)amount / units[resource],
                   resource == MST_TRACE_MEMORY ? "Gi" : "");
}

bool mst_job_exceeds_nodes(const struct mst_job_maker *maker, const struct mst_trace_job *job,
                           struct mst_buf *why)
{
    const uint32_t pods = mst_job_pod_count(maker, job);
    const uint32_t first = maker->gpus_are_devices || maker->offers_partition[job->partition];
    for (uint32_t i = first; i < MST_TRACE_RESOURCES; i++) {
        if (share_of(job, i, pods, 0) <= nodes_of(maker, job)->largest[i])
            continue;
        mst_buf_printf(why, "a pod requests %.*s=", MST_ARG(maker->resources[i]));
        print_amount(i, share_of(job, i, pods, 0), why);
        mst_buf_printf(why, ", and the largest node%s has ",
                       nodes_of(maker, job)->count ? " of its model" : "");
        print_amount(i, nodes_of(maker, job)->largest[i], why);
        return true;
    }
    int64_t fitting = 0;
    for (uint32_t k = 0; k < maker->shapes.n && fitting < pods; k++) {
        int64_t each = pods;
        for (uint32_t i = first; i < MST_TRACE_RESOURCES; i++) {
            const int64_t share = share_of(job, i, pods, pods - 1);
            if (share)
                each = MST_MIN(each, maker->shapes.v[k].amounts[i] / share);
        }
        fitting += each * maker->shapes.v[k].count;
    }
    if (fitting < pods)
        mst_buf_printf(why, "the empty nodes hold %lld of its %u pod%s", (long long)fitting, pods,
                       pods == 1 ? "" : "s");
    return fitting < pods;
}

/* ---- manifests ---- */

static bool find_priority(void *ctx, struct mst_str name, struct mst_class_ref *out)
{
    (void)name;
    *out = *(const struct mst_class_ref *)ctx;
    return true;
}

static void move_to_team(const struct mst_job_maker *maker, const struct mst_trace_job *job,
                         struct mst_object *object)
{
    if (maker->teams.namespaces)
        object->u.meta.namespace_ = maker->teams.namespaces[job->team];
}

static void admit(struct mst_job_maker *maker, const struct mst_submission *submission,
                  struct mst_object *out)
{
    const struct mst_trace_job *job = submission->job;
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = maker->scenario->api;
    const struct mst_value *manifest;
    struct mst_class_ref priority = {
        .value = job->priority,
        .preemption_policy = mst_sym_of(api.syms, MST_STR("PreemptLowerPriority")),
    };
    if (job->priority_class)
        mst_scenario_find_class(maker->scenario,
                                maker->trace->classes.list.v[job->priority_class - 1].text,
                                &priority);
    if (job->never_preempts)
        priority.preemption_policy = mst_sym_of(api.syms, MST_STR("Never"));
    api.arena = submission->arena;
    api.diags = &diags;
    api.slot = out;
    const mst_rc rc = mst_json_parse(mst_arena_str(api.arena, mst_buf_span(&maker->text)), NULL,
                                     api.arena, NULL, &manifest, NULL);
    mst_assert(rc == MST_OK);
    const struct mst_object *object = mst_api_decode_one(&api, manifest);
    mst_assert(object);
    *out = *object;
    mst_api_default(&api, out);
    const bool admitted = mst_api_admit(&api, out, find_priority, &priority);
    mst_assert(admitted);
    mst_assert_slow(mst_api_validate(&api, out));
    move_to_team(maker, job, out);
}

/* `head` is the apiVersion and kind; the text stays open in `spec`. */
static void begin(struct mst_buf *text, const char *head, struct mst_str name)
{
    text->n = 0;
    mst_buf_printf(text,
                   "{%s,\"metadata\":{\"namespace\":\"" MST_TRACE_NAMESPACE
                   "\",\"name\":\"%.*s\",\"uid\":\"%.*s\"},\"spec\":{",
                   head, MST_ARG(name), MST_ARG(name));
}

static struct mst_str job_name(const struct mst_submission *submission)
{
    return mst_arena_printf(submission->arena, "job-%llu", (unsigned long long)submission->serial);
}

void mst_job_group(struct mst_job_maker *maker, const struct mst_submission *submission,
                   struct mst_object *out)
{
    begin(&maker->text, "\"apiVersion\":\"scheduling.k8s.io/v1beta1\",\"kind\":\"PodGroup\"",
          job_name(submission));
    mst_buf_printf(
        &maker->text,
        "\"schedulingPolicy\":{\"gang\":{\"minCount\":%u}},\"disruptionMode\":{\"all\":{}}}}",
        mst_job_pod_count(maker, submission->job));
    admit(maker, submission, out);
}

static void write_pod(struct mst_job_maker *maker, const struct mst_submission *submission,
                      uint32_t index, struct mst_object *out)
{
    const struct mst_trace_job *job = submission->job;
    const uint32_t pods = mst_job_pod_count(maker, job);
    const struct mst_str group = job_name(submission);
    struct mst_buf *text = &maker->text;
    const char *comma = "";
    begin(text, "\"apiVersion\":\"v1\",\"kind\":\"Pod\"",
          mst_arena_printf(submission->arena, "%.*s-%u", MST_ARG(group), index));
    if (mst_job_is_gang(maker, job))
        mst_buf_printf(text, "\"schedulingGroup\":{\"podGroupName\":\"%.*s\"},", MST_ARG(group));
    if (job->limit_s)
        mst_buf_printf(text, "\"activeDeadlineSeconds\":%u,", job->limit_s);
    if (job->amounts[MST_TRACE_GPUS]) /* as the admission plugin ExtendedResourceToleration */
        mst_buf_printf(text, "\"tolerations\":[{\"key\":\"%.*s\",\"operator\":\"Exists\"}],",
                       MST_ARG(maker->resources[MST_TRACE_GPUS]));
    if (nodes_of(maker, job)->count)
        mst_buf_printf(text,
                       "\"affinity\":{\"nodeAffinity\":{\"requiredDuringSchedulingIgnored"
                       "DuringExecution\":{\"nodeSelectorTerms\":[%s]}}},",
                       nodes_of(maker, job)->terms.p + 1);
    mst_buf_text(text, "\"restartPolicy\":\"Never\",\"containers\":[{\"name\":\"job\","
                       "\"image\":\"job\",\"resources\":{\"limits\":{");
    for (uint32_t i = 0; i < MST_TRACE_RESOURCES; i++) {
        struct mst_str resource = maker->resources[i];
        int64_t share = share_of(job, i, pods, index);
        if (i == MST_TRACE_GPUS && maker->offers_partition[job->partition]) {
            resource = maker->trace->partitions.list.v[job->partition - 1].text;
            share = job->partitions_per_pod;
        }
        if (!share)
            continue;
        mst_buf_printf(text, "%s\"%.*s\":\"%lld%s\"", comma, MST_ARG(resource), (long long)share,
                       i == MST_TRACE_CPU ? "m" : "");
        comma = ",";
    }
    mst_buf_text(text, "}}}]}}");
    admit(maker, submission, out);
    out->u.pod.spec.scheduler_name = mst_sym_of(maker->scenario->syms, maker->scheduler_name);
}

/* Decoding is a fifth of a job's cost, and most pods of a trace are like an earlier one. */
static void make_pod(struct mst_job_maker *maker, const struct mst_submission *submission,
                     uint32_t index, struct mst_object *out)
{
    const struct mst_trace_job *job = submission->job;
    const int64_t parts[] = { job->amounts[MST_TRACE_GPUS],
                              job->amounts[MST_TRACE_CPU],
                              job->amounts[MST_TRACE_MEMORY],
                              job->limit_s,
                              job->priority,
                              job->priority_class,
                              job->never_preempts,
                              job->partition,
                              job->partitions_per_pod,
                              job->model };
    const struct mst_str key = { (const char *)parts, sizeof(parts) };
    uint64_t known = 0;
    if (mst_job_pod_count(maker, job) > 1 || (!mst_map_get(&maker->templates, key, &known) &&
                                              mst_map_count(&maker->templates) == TEMPLATES_MAX)) {
        write_pod(maker, submission, index, out);
        return;
    }
    if (!known) {
        struct mst_object *pod = MST_NEW(&maker->arena, struct mst_object);
        write_pod(maker, &(struct mst_submission){ .job = job, .arena = &maker->arena }, 0, pod);
        mst_map_set(&maker->templates, key, known = (uintptr_t)pod);
    }
    *out = *(const struct mst_object *)(uintptr_t)known;
    move_to_team(maker, job, out);
    out->u.meta.name = out->u.meta.uid =
        mst_arena_printf(submission->arena, "job-%llu-0", (unsigned long long)submission->serial);
}

/* A user's number serves as the label, since the name may be no valid value. */
static void add_user(struct mst_job_maker *maker, const struct mst_submission *submission,
                     struct mst_meta *meta)
{
    const struct mst_trace_job *job = submission->job;
    /* Teams without a queue share a namespace, and would otherwise count as one user. */
    const struct mst_str user = job->user
                                    ? mst_arena_printf(submission->arena, "user-%u", job->user)
                                    : mst_arena_printf(submission->arena, "team-%u", job->team);
    mst_assert(!meta->labels.n);
    meta->labels.v = MST_NEW(submission->arena, struct mst_label);
    meta->labels.v[meta->labels.n++] =
        (struct mst_label){ submission->user_key, mst_sym_of(maker->scenario->syms, user) };
}

/* These pods have no workload that could tell their age. */
static void add_age(const struct mst_submission *submission, mst_conditions *conditions)
{
    mst_assert(!conditions->n);
    conditions->v = MST_NEW(submission->arena, struct mst_condition);
    conditions->v[conditions->n++] =
        (struct mst_condition){ .type = MST_STR(MST_COND_AGE),
                                .status = MST_STR("True"),
                                .last_transition = { .set = true, .unix_s = submission->first_s } };
}

void mst_job_pod(struct mst_job_maker *maker, const struct mst_submission *submission,
                 uint32_t index, struct mst_object *out)
{
    make_pod(maker, submission, index, out);
    if (submission->user_key != MST_SYM_NONE)
        add_user(maker, submission, &out->u.meta);
    if (submission->first_s)
        add_age(submission, &out->u.pod.status.conditions);
    if (submission->job->amounts[MST_TRACE_GPUS] > maker->movable_gpus)
        return;
    struct mst_meta *meta = &out->u.meta;
    mst_assert(!meta->annotations.n && !meta->owners.n);
    meta->annotations.v = MST_NEW(submission->arena, struct mst_annotation);
    meta->annotations.v[meta->annotations.n++] =
        (struct mst_annotation){ MST_STR(MST_ANN_MOVABLE), MST_STR("true") };
    const struct mst_str name = /* the same for every submission */
        mst_arena_printf(submission->arena, "row-%td", submission->job - maker->trace->jobs.v);
    meta->owners.v = MST_NEW(submission->arena, struct mst_owner);
    meta->owners.v[meta->owners.n++] =
        (struct mst_owner){ .api_version = MST_STR("simulate.muster/v1"),
                            .kind = MST_STR("TraceJob"),
                            .name = name,
                            .uid = name,
                            .controller = { .value = true, .set = true } };
}
