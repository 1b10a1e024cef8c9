/*
 * scenario.c - manifests with times: which object appears, changes, ends and vanishes when.
 *
 * Not here: reading the annotations (annotations.c), what happens at those times (apiserver.c).
 */
#include "manifest/scenario.h"

#include "api/names.h"
#include "api/unmodelled.h"
#include "base/time_text.h"
#include "codec/doc.h"
#include "manifest/annotations.h"
#include "manifest/compute_domains.h"
#include "manifest/job_names.h"
#include "manifest/node_checks.h"
#include "manifest/node_manifests.h"
#include "manifest/present.h"
#include "manifest/queue_maps.h"
#include "manifest/stranger_names.h"
#include "manifest/workloads.h"

/* Nodes and other surroundings without creationTimestamp have existed since well before the run. */
#define WRITTEN_AGE_S (151 * 86400LL)

struct mst_api mst_scenario_api(struct mst_syms *syms, const struct mst_gates *gates, bool upstream,
                                struct mst_arena *arena, struct mst_diags *diags)
{
    return (struct mst_api){
        .syms = syms,
        .arena = arena,
        .diags = diags,
        .composite = gates->on[MST_GATE_CompositePodGroup],
        .topology = gates->on[MST_GATE_TopologyAwareWorkloadScheduling],
        .claims = gates->on[MST_GATE_DRAWorkloadResourceClaims],
        .comparison = gates->on[MST_GATE_TaintTolerationComparisonOperators],
        .upstream = upstream,
    };
}

struct mst_str mst_object_label(struct mst_syms *syms, const struct mst_object *object,
                                struct mst_arena *arena)
{
    const struct mst_meta *meta = &object->u.meta;
    if (meta->namespace_ == MST_SYM_NONE)
        return mst_arena_printf(arena, "%s %.*s", mst_kind_name(object->kind), MST_ARG(meta->name));
    return mst_arena_printf(arena, "%s %.*s/%.*s", mst_kind_name(object->kind),
                            MST_ARG(mst_sym_str(syms, meta->namespace_)), MST_ARG(meta->name));
}

struct mst_str mst_object_key(struct mst_syms *syms, const struct mst_object *object,
                              struct mst_arena *arena)
{
    const struct mst_meta *meta = &object->u.meta;
    struct mst_str ns = mst_sym_str(syms, meta->namespace_);
    return mst_arena_printf(arena, "%s/%.*s/%.*s", mst_kind_name(object->kind), MST_ARG(ns),
                            MST_ARG(meta->name));
}

/* ---- reading ---- */

struct reading {
    struct mst_scenario *scenario;
    struct mst_diags *diags;
    struct mst_api api;
    struct mst_str file;
    bool served; /* the file is a server's answer */
    bool full;   /* the limit was reached and said */
    bool others; /* the file has documents for workloads.c */
    MST_VEC(const struct mst_value *) compute_domains;
};

static bool take_object(void *ctx, struct mst_object *object)
{
    struct reading *r = ctx;
    if (r->scenario->docs.n >= MST_SCENARIO_OBJECTS_MAX) {
        if (!r->full)
            mst_diag_add(r->diags, MST_DIAG_ERROR, object->source,
                         "too many objects: at most %d are read", MST_SCENARIO_OBJECTS_MAX);
        r->full = true;
        return false;
    }
    const struct mst_meta *meta = &object->u.meta;
    if (r->served && !meta->name.n) {
        mst_diag_add(r->diags, MST_DIAG_ERROR, object->source, "metadata.name: Required value");
        return true;
    }
    const bool stored = meta->name.n && meta->uid.n &&
                        (meta->resource_version.n || mst_manifest_is_stored(object->source));
    const mst_doc_origin origin = r->served ? MST_DOC_LISTED
                                  : stored  ? MST_DOC_STORED
                                            : MST_DOC_WRITTEN;
    mst_vec_push(&r->scenario->docs, (struct mst_scenario_doc){ .object = *object,
                                                                .origin = origin,
                                                                .file = r->file,
                                                                .arrive_ns = 0,
                                                                .delete_ns = MST_NEVER,
                                                                .run_ns = MST_NEVER,
                                                                .next = UINT32_MAX });
    return true;
}

static bool take_other(void *ctx, struct mst_str api_version, struct mst_str kind,
                       const struct mst_value *document)
{
    struct reading *r = ctx;
    const struct mst_other_doc doc = { document, api_version, kind, r->served };
    const bool assumed = mst_compute_domain_is_assumed(&doc, r->diags);
    if (assumed)
        mst_vec_push(&r->compute_domains, document);
    const bool taken = assumed || mst_workloads_take(r->scenario, &r->api, &doc);
    r->others |= taken;
    return taken;
}

static void read_json(struct reading *r, struct mst_str text)
{
    const struct mst_file file = { .path = r->file, .text = text, .json = true };
    mst_loader_read(&r->scenario->loader, &file, &r->api, take_object, r);
}

/*
 * Whoever reads a cluster has not written it: what is odd about an object is no error of theirs,
 * and unknown fields of a newer server are none at all. Findings from number `first` on.
 * There were `errors` errors before those.
 */
static void soften(struct mst_diags *diags, uint32_t first, uint32_t errors, bool keep_warnings)
{
    uint32_t n = first;
    for (uint32_t i = first; i < diags->list.n && n < MST_DIAGS_MAX; i++) {
        struct mst_diag *diag = &diags->list.v[i];
        const bool error = diag->level == MST_DIAG_ERROR;
        if (!error && !keep_warnings)
            continue;
        diag->level = MST_DIAG_WARNING;
        diags->list.v[n++] = *diag;
    }
    diags->list.n = n;
    diags->error_count = errors;
}

static void read_files(struct reading *r)
{
    struct mst_scenario *scenario = r->scenario;
    for (uint32_t i = 0; i < scenario->files.list.n && !r->full; i++) {
        const struct mst_file *file = &scenario->files.list.v[i];
        uint32_t before = scenario->docs.n, errors = r->diags->error_count;
        const uint32_t first = r->diags->list.n;
        r->file = r->diags->file = file->path;
        r->served = file->served;
        r->others = false;
        r->diags->object = MST_STR_NONE;
        const uint32_t documents = scenario->loader.document_count;
        scenario->loader.read_empty_list = false;
        mst_loader_read(&scenario->loader, file, &r->api, take_object, r);
        scenario->has_input |= !file->text.p && (scenario->loader.document_count > documents ||
                                                 scenario->loader.read_empty_list ||
                                                 mst_str_is(file->path, "/dev/null"));
        if (file->served)
            soften(r->diags, first, errors, false);
        else if (scenario->docs.n == before && !r->others && r->diags->error_count == errors) {
            r->diags->object = MST_STR_NONE;
            mst_diag_add_at(r->diags, MST_DIAG_WARNING, 0, 0, "no object in this file");
        }
    }
}

/* They can copy what was read, but come before it. */
static void read_described_nodes(struct reading *r)
{
    struct mst_scenario *s = r->scenario;
    MST_AUTO(mst_buf) json = { 0 };
    struct mst_err err;
    const uint32_t given = s->docs.n;
    if (!s->node_specs.n)
        return;
    r->file = r->diags->file = MST_STR(MST_NODE_SPECS_FILE);
    r->diags->object = MST_STR_NONE;
    r->served = false;
    if (mst_node_manifests_write(s->node_specs, s, &json, &err)) {
        mst_diag_add(r->diags, MST_DIAG_ERROR, NULL, "%s", err.text);
        return;
    }
    read_json(r, mst_buf_span(&json));
    const size_t size = sizeof(*s->docs.v), added = s->docs.n - given;
    if (!added)
        return;
    json.n = 0;
    mst_buf_add(&json, s->docs.v + given, added * size);
    memmove(s->docs.v + added, s->docs.v, given * size);
    memcpy(s->docs.v, json.p, added * size);
}

/* ---- filling in what is missing ---- */

static struct mst_str make_uid(struct mst_scenario *scenario, const struct mst_object *object)
{
    struct mst_str uid = mst_object_key(scenario->syms, object, &scenario->arena);
    char *text = mst_arena_alloc(&scenario->arena, uid.n + 1);
    for (size_t i = 0; i < uid.n; i++) {
        char c = uid.p[i];
        text[i] = (char)(c == '/' ? '-' : c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
    }
    text[uid.n] = 0;
    return (struct mst_str){ text, uid.n };
}

static void fill_in(struct mst_scenario *scenario, struct mst_scenario_doc *doc, uint32_t index)
{
    struct mst_meta *meta = &doc->object.u.meta;
    if (!mst_kind_namespaced(doc->object.kind))
        meta->namespace_ = MST_SYM_NONE;
    else if (meta->namespace_ == MST_SYM_NONE || meta->namespace_ == MST_SYM_EMPTY)
        meta->namespace_ = mst_sym_of_text(scenario->syms, "default");
    if (!meta->name.n && meta->generate_name.n)
        meta->name = mst_name_generate(meta->generate_name, index, &scenario->arena);
    if (!meta->uid.n)
        meta->uid = make_uid(scenario, &doc->object);
}

/*
 * Returns how long before the run an object was created that is there from the start. A job that
 * is added to a cluster is its newest, and a pod has not waited. Other objects are as old
 * as their place in the input, which orders the children of a tree.
 */
static int64_t age_at_start(const struct mst_scenario *scenario, const struct mst_scenario_doc *doc,
                            uint32_t index)
{
    const mst_kind kind = doc->object.kind;
    if (kind != MST_KIND_POD && kind != MST_KIND_POD_GROUP && kind != MST_KIND_COMPOSITE_POD_GROUP)
        return WRITTEN_AGE_S - index;
    if (scenario->evidence.now_s && doc->origin == MST_DOC_WRITTEN)
        return 0;
    if (scenario->api.upstream) /* The oracle gives these dates too. */
        return WRITTEN_AGE_S - index;
    if (kind == MST_KIND_POD)
        return 0;
    return scenario->docs.n - index;
}

static void fill_in_created(const struct mst_scenario *scenario, struct mst_scenario_doc *doc,
                            uint32_t index)
{
    struct mst_time *created = &doc->object.u.meta.created;
    if (created->set)
        return;
    created->set = true;
    if (doc->arrive_ns)
        created->unix_s = scenario->start_s + doc->arrive_ns / MST_NS_PER_S;
    else
        created->unix_s = scenario->start_s - age_at_start(scenario, doc, index);
}

/* A pod that came with a node says so, as it would had the scheduler bound it. */
static void complete_bound_pod(struct mst_scenario *scenario, struct mst_pod *pod)
{
    if (pod->spec.node_name == MST_SYM_NONE || pod->spec.node_name == MST_SYM_EMPTY ||
        pod->status.conditions.n)
        return;
    struct mst_condition *condition = MST_NEW(&scenario->arena, struct mst_condition);
    condition->type = MST_STR("PodScheduled");
    condition->status = MST_STR("True");
    pod->status.conditions.v = condition;
    pod->status.conditions.n = 1;
}

/* ---- namespaces ---- */

static void note_namespace(struct mst_map *seen, struct mst_str name, bool defined)
{
    uint64_t before = 0;
    (void)mst_map_get(seen, name, &before);
    mst_map_set(seen, name, before | defined);
}

/*
 * No server takes an object into a namespace that is not there: those that no document defines are
 * there from the start, without labels but the one that names them.
 */
static void add_namespaces(struct reading *r)
{
    struct mst_scenario *scenario = r->scenario;
    struct mst_map seen = { 0 }; /* name -> 1: a document defines it */
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_object *object = &scenario->docs.v[i].object;
        const bool defined = object->kind == MST_KIND_NAMESPACE;
        if (defined)
            note_namespace(&seen, object->u.meta.name, true);
        else if (object->u.meta.namespace_ != MST_SYM_NONE)
            note_namespace(&seen, mst_sym_str(scenario->syms, object->u.meta.namespace_), false);
    }
    for (uint32_t i = 0; i < scenario->workloads.n; i++) {
        const mst_sym ns = scenario->workloads.v[i].plan.head.meta.namespace_;
        note_namespace(&seen, mst_sym_str(scenario->syms, ns), false);
    }
    r->file = MST_STR("(implied)");
    r->served = false;
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&seen, &at, &e);) {
        const uint32_t first = scenario->docs.n;
        if (e->value || !e->key_n)
            continue;
        MST_AUTO(mst_buf) text = { 0 };
        struct mst_json_writer w = { .out = &text };
        mst_buf_text(&text,
                     "{\"apiVersion\":\"v1\",\"kind\":\"Namespace\",\"metadata\":{\"name\":");
        mst_jw_str(&w, (struct mst_str){ e->key, e->key_n });
        mst_buf_text(&text, "}}");
        read_json(r, mst_arena_str(&scenario->arena, mst_buf_span(&text)));
        for (uint32_t i = first; i < scenario->docs.n; i++)
            scenario->docs.v[i].implied = true;
    }
    mst_map_done(&seen);
}

static void add_channels(struct reading *r)
{
    r->file = r->diags->file = MST_STR("(the channel of a ComputeDomain)");
    r->served = false;
    const uint32_t first = r->scenario->docs.n;
    for (uint32_t i = 0; i < r->compute_domains.n; i++) {
        const struct mst_str text =
            mst_compute_domain_channel(r->scenario, r->compute_domains.v[i]);
        if (text.n)
            read_json(r, text);
    }
    if (r->scenario->docs.n > first)
        read_json(r, mst_compute_domain_devices(r->scenario));
    for (uint32_t i = first; i < r->scenario->docs.n; i++)
        r->scenario->docs.v[i].implied = true;
    mst_vec_done(&r->compute_domains);
}

/* The planners do the same for the pods of workloads. */
static void add_queue_groups(struct reading *r)
{
    struct mst_scenario *s = r->scenario;
    r->served = false;
    for (uint32_t i = 0, given = s->docs.n; i < given; i++) {
        struct mst_scenario_doc *doc = &s->docs.v[i];
        if (doc->object.kind != MST_KIND_POD || doc->origin != MST_DOC_WRITTEN)
            continue;
        const struct mst_value *group = mst_pod_join_queue(&r->api, &doc->object);
        if (!group)
            continue;
        MST_AUTO(mst_buf) text = { 0 };
        mst_jw_value(&(struct mst_json_writer){ .out = &text }, group);
        r->file = r->diags->file = MST_STR("(the PodGroup of a pod)");
        read_json(r, mst_arena_str(&s->arena, mst_buf_span(&text)));
    }
}

/* ---- priority classes, duplicates ---- */

static void note_class(struct mst_scenario *scenario, const struct mst_scenario_doc *doc)
{
    if (doc->object.kind == MST_KIND_PRIORITY_CLASS)
        mst_priority_classes_add(&scenario->classes, &doc->object.u.priority_class, doc->arrive_ns,
                                 doc->delete_ns);
}

bool mst_scenario_find_class(void *ctx, struct mst_str name, struct mst_class_ref *out)
{
    const struct mst_scenario *scenario = ctx;
    const struct mst_class_version *found =
        name.n ? mst_priority_classes_find(&scenario->classes, name, scenario->admits_ns)
               : mst_priority_classes_default(&scenario->classes, scenario->admits_ns);
    if (found)
        *out = found->class;
    return found != NULL;
}

/* A server would refuse the pod, and its controller would try again. That is not simulated. */
static void warn_of_absent_class(const struct mst_scenario *scenario,
                                 const struct mst_object *object, struct mst_diags *diags)
{
    const struct mst_value *name = mst_value_at(object->source, "spec.priorityClassName");
    const struct mst_class_version *found =
        mst_priority_classes_find(&scenario->classes, mst_value_text(name, ""),
                                  scenario->admits_ns);
    if (found && !mst_class_version_exists(found, scenario->admits_ns))
        mst_diag_add(diags, MST_DIAG_WARNING, name,
                     "spec.priorityClassName: PriorityClass %.*s does not exist at that time, so a "
                     "cluster would refuse this pod; the simulation admits it",
                     MST_ARG(found->class.name));
}

static void say_duplicate(struct mst_scenario *scenario, const struct mst_scenario_doc *first,
                          const struct mst_scenario_doc *doc, struct mst_diags *diags)
{
    MST_AUTO(mst_buf) when = { 0 };
    mst_duration_print_short(first->arrive_ns, &when);
    (void)scenario;
    mst_diag_add(
        diags, MST_DIAG_ERROR, doc->object.source,
        "metadata.name: Duplicate value: \"%.*s\": already defined at %.*s:%u; to make this "
        "an update of it, give it the annotation " MST_SCENARIO_PREFIX
        "arrive-at with a time later than %.*s",
        MST_ARG(doc->object.u.meta.name), MST_ARG(first->file), first->object.source->line,
        MST_ARG(mst_buf_span(&when)));
}

static bool is_group(const struct mst_object *object)
{
    return object->kind == MST_KIND_POD_GROUP || object->kind == MST_KIND_COMPOSITE_POD_GROUP;
}

/* The API server lets a gang's minimum change, but not the kind of its policy. */
static void check_update(const struct mst_object *before, const struct mst_object *object,
                         struct mst_diags *diags)
{
    if (is_group(object) && object->u.group.spec.policy != before->u.group.spec.policy)
        mst_diag_add(diags, MST_DIAG_ERROR, mst_value_at(object->source, "spec.schedulingPolicy"),
                     "spec.schedulingPolicy: Invalid value: an update cannot change between gang "
                     "and basic; give the earlier group a delete-at, or use another name");
}

/* Chains the documents of one object; `last` maps its key to the newest of them. */
static void chain(struct mst_scenario *scenario, uint32_t index, struct mst_map *last,
                  struct mst_diags *diags)
{
    struct mst_scenario_doc *doc = &scenario->docs.v[index];
    struct mst_str key = mst_object_key(scenario->syms, &doc->object, &scenario->arena);
    uint64_t before_i;
    if (mst_map_get(last, key, &before_i)) {
        struct mst_scenario_doc *before = &scenario->docs.v[before_i];
        if (doc->arrive_ns <= before->arrive_ns) {
            say_duplicate(scenario, before, doc, diags);
            return;
        }
        if (before->delete_ns > doc->arrive_ns)
            check_update(&before->object, &doc->object, diags);
        before->next = index;
        doc->update = true;
    }
    mst_map_set(last, key, index);
}

/*
 * Drops what is replaced: documents of an object that is there from the start in another one, and
 * the first copy of a pod that finished between two lists of a cluster.
 */
static void replace(struct mst_scenario *scenario)
{
    struct mst_map best = { 0 };      /* key -> origin of what counts */
    MST_AUTO(mst_map) listed = { 0 }; /* key of a pod -> its last listed document */
    struct mst_arena arena = { 0 };
    uint64_t origin, last;
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_scenario_doc *doc = &scenario->docs.v[i];
        const struct mst_str key = mst_object_key(scenario->syms, &doc->object, &arena);
        if (doc->arrive_ns == 0 &&
            (!mst_map_get(&best, key, &origin) || origin < (uint64_t)doc->origin))
            mst_map_set(&best, key, doc->origin);
        if (doc->origin == MST_DOC_LISTED && doc->object.kind == MST_KIND_POD)
            mst_map_set(&listed, key, i);
        mst_arena_reset(&arena);
    }
    uint32_t n = 0;
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_scenario_doc *doc = &scenario->docs.v[i];
        const struct mst_str key = mst_object_key(scenario->syms, &doc->object, &arena);
        const bool stale =
            doc->origin == MST_DOC_LISTED && mst_map_get(&listed, key, &last) && last != i;
        if (!stale && (!mst_map_get(&best, key, &origin) || (uint64_t)doc->origin >= origin))
            scenario->docs.v[n++] = *doc;
        mst_arena_reset(&arena);
    }
    scenario->docs.n = n;
    mst_arena_done(&arena);
    mst_map_done(&best);
}

static void set_place(struct mst_scenario *scenario, const struct mst_scenario_doc *doc,
                      struct mst_diags *diags)
{
    diags->file = doc->file;
    diags->object = mst_object_label(scenario->syms, &doc->object, &diags->arena);
}

/* An object that a server has: it was admitted when it was created, by what held then. */
static void complete_stored(const struct mst_scenario_doc *doc, struct mst_api *api)
{
    const uint32_t first = api->diags->list.n, errors = api->diags->error_count;
    if (doc->origin == MST_DOC_STORED && !mst_api_validate(api, &doc->object))
        soften(api->diags, first, errors, true);
}

/* ---- admission ---- */

static const struct mst_value *annotation(const struct mst_object *object, const char *key)
{
    return mst_value_get(mst_value_at(object->source, "metadata.annotations"), key);
}

static bool is_marked(const struct mst_object *object, const char *key)
{
    return mst_str_is(mst_value_text(annotation(object, key), ""), "true");
}

/* Of several, the newest wins, then the lowest name. */
static mst_sym find_default_storage_class(const struct mst_scenario *scenario)
{
    const struct mst_meta *best = NULL;
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_object *object = &scenario->docs.v[i].object;
        const struct mst_meta *meta = &object->u.meta;
        if (object->kind != MST_KIND_STORAGE_CLASS ||
            !(is_marked(object, "storageclass.kubernetes.io/is-default-class") ||
              is_marked(object, "storageclass.beta.kubernetes.io/is-default-class")))
            continue;
        if (!best || meta->created.unix_s > best->created.unix_s ||
            (meta->created.unix_s == best->created.unix_s &&
             mst_str_cmp(meta->name, best->name) < 0))
            best = meta;
    }
    return best ? mst_sym_of(scenario->syms, best->name) : MST_SYM_NONE;
}

/* A written label asks what adoption would do. A stored one works only with the chart's policy. */
static void note_adoption(struct mst_scenario *scenario, const struct mst_scenario_doc *doc,
                          struct mst_diags *diags)
{
    const struct mst_meta *meta = &doc->object.u.meta;
    if (doc->object.kind != MST_KIND_NAMESPACE || !meta->name.n ||
        !mst_is_adopted(scenario->syms, meta->labels))
        return;
    if (doc->origin == MST_DOC_WRITTEN || scenario->admission.installation.adopts)
        mst_map_set(&scenario->admission.adopted, meta->name, 0);
    else
        mst_diag_add(diags, MST_DIAG_WARNING, doc->object.source,
                     "the label " MST_LABEL_ADOPT
                     " is not applied; set the Helm value adoptNamespaces, or include the "
                     "ConfigMap kube-system/" MST_INSTALLATION_NAME);
}

/* Extends the first error about each missing PriorityClass with a manifest that defines it. */
static void suggest_class(struct mst_scenario *scenario, const struct mst_object *object,
                          struct mst_diags *diags)
{
    const struct mst_str name = mst_value_text(object->source, "spec.priorityClassName");
    struct mst_diag *last = &diags->list.v[diags->list.n - 1];
    if (!mst_api_lacks_class(&scenario->api, object->source, mst_scenario_find_class, scenario) ||
        !mst_name_ok(MST_NAME_SUBDOMAIN, name) || !mst_map_set(&scenario->missing_classes, name, 0))
        return;
    last->text = mst_arena_printf(&diags->arena,
                                  "%.*s; define it, with the value your cluster uses:\n"
                                  "---\napiVersion: scheduling.k8s.io/v1\nkind: PriorityClass\n"
                                  "metadata:\n  name: %.*s\nvalue: 1000",
                                  MST_ARG(last->text), MST_ARG(name));
}

/* A new object. False when admission refuses it; validation errors only go to diags. */
static bool admit(struct mst_scenario *scenario, struct mst_api *api, struct mst_object *object)
{
    if (object->kind == MST_KIND_POD && !mst_admission_mutate(&scenario->admission, api, object))
        return false;
    if (object->kind == MST_KIND_PVC && !mst_value_at(object->source, "spec.storageClassName") &&
        !annotation(object, "volume.beta.kubernetes.io/storage-class"))
        object->u.pvc.class_name = scenario->default_storage_class;
    mst_api_default(api, object);
    const uint32_t listed = api->diags->list.n;
    if (!mst_api_admit(api, object, mst_scenario_find_class, scenario)) {
        if (api->diags->list.n > listed) /* A full list drops the error. */
            suggest_class(scenario, object, api->diags);
        return false;
    }
    if (object->kind == MST_KIND_POD) {
        warn_of_absent_class(scenario, object, api->diags);
        complete_bound_pod(scenario, &object->u.pod);
    }
    (void)mst_api_validate(api, object);
    if (is_group(object) && object->u.group.spec.policy == MST_POLICY_BASIC &&
        object->u.group.spec.disruption == MST_DISRUPT_ALL)
        mst_diag_add(api->diags, MST_DIAG_WARNING,
                     mst_value_at(object->source, "spec.disruptionMode"),
                     "spec.disruptionMode: from Kubernetes v1.38, `all` requires the gang policy");
    return true;
}

/* An update keeps the priority that its object got. That of a class is judged when it comes. */
static int64_t admission_time(struct mst_scenario *scenario, const struct mst_scenario_doc *doc,
                              const struct mst_map *last)
{
    uint64_t index;
    if (!doc->arrive_ns || doc->object.kind == MST_KIND_PRIORITY_CLASS ||
        !mst_map_get(last, mst_object_key(scenario->syms, &doc->object, &scenario->arena), &index))
        return doc->arrive_ns;
    const struct mst_scenario_doc *before = &scenario->docs.v[index];
    return before->delete_ns > doc->arrive_ns ? before->admit_ns : doc->arrive_ns;
}

static void complete(struct mst_scenario *scenario, struct mst_api *api, uint32_t index,
                     struct mst_map *last)
{
    struct mst_scenario_doc *doc = &scenario->docs.v[index];
    set_place(scenario, doc, api->diags);
    scenario->admits_ns = doc->admit_ns = admission_time(scenario, doc, last);
    if (doc->origin != MST_DOC_WRITTEN) {
        mst_api_default(api, &doc->object);
        complete_stored(doc, api);
    } else if (!admit(scenario, api, &doc->object)) {
        return;
    }
    chain(scenario, index, last, api->diags);
}

bool mst_scenario_admit(struct mst_scenario *scenario, const struct mst_value *manifest,
                        struct mst_diags *diags, struct mst_scenario_doc *out)
{
    struct mst_api api = scenario->api;
    const uint32_t errors = diags->error_count;
    api.diags = diags;
    const struct mst_object *object = mst_api_decode_one(&api, manifest);
    if (!object)
        return false;
    *out = (struct mst_scenario_doc){ .object = *object,
                                      .origin = MST_DOC_WRITTEN,
                                      .delete_ns = MST_NEVER,
                                      .run_ns = MST_NEVER,
                                      .next = UINT32_MAX,
                                      .generated = true };
    fill_in(scenario, out, scenario->docs.n);
    mst_annotations_read(out, diags);
    return admit(scenario, &api, &out->object) && diags->error_count == errors;
}

bool mst_scenario_load(struct mst_scenario *scenario, struct mst_syms *syms,
                       const struct mst_gates *gates, bool upstream, const char *const *paths,
                       uint32_t path_count, struct mst_diags *diags)
{
    scenario->syms = syms;
    scenario->job_names = mst_job_names_new();
    struct reading r = {
        .scenario = scenario,
        .diags = diags,
        .api = mst_scenario_api(syms, gates, upstream, &scenario->arena, diags),
    };
    scenario->api = r.api;
    scenario->api.diags = NULL;
    r.api.other = take_other;
    r.api.other_ctx = &r;
    for (uint32_t i = 0; i < path_count; i++)
        mst_files_add(&scenario->files, paths[i], diags);
    read_files(&r);
    add_channels(&r);
    read_described_nodes(&r);
    const uint32_t given = scenario->docs.n;
    for (uint32_t i = 0; i < given; i++)
        fill_in(scenario, &scenario->docs.v[i], i); /* its label needs the namespace */
    if (!scenario->no_expand)
        add_queue_groups(&r);
    add_namespaces(&r);
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        struct mst_scenario_doc *doc = &scenario->docs.v[i];
        if (i >= given)
            fill_in(scenario, doc, i);
        set_place(scenario, doc, diags);
        if (doc->origin != MST_DOC_LISTED)
            mst_annotations_read(doc, diags);
    }
    mst_check_generated_names(scenario, diags);
    replace(scenario);
    if (!scenario->scheduler_namespace.n)
        scenario->scheduler_namespace =
            mst_installation_namespace(&scenario->admission.installation);
    mst_queue_maps_choose(scenario, diags);
    mst_present_find(scenario);
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        set_place(scenario, &scenario->docs.v[i], diags);
        fill_in_created(scenario, &scenario->docs.v[i], i);
        note_class(scenario, &scenario->docs.v[i]);
        note_adoption(scenario, &scenario->docs.v[i], diags);
    }
    scenario->default_storage_class = find_default_storage_class(scenario);
    struct mst_map last = { 0 };
    for (uint32_t i = 0; i < scenario->docs.n; i++)
        complete(scenario, &r.api, i, &last);
    mst_map_done(&last);
    mst_check_node_resources(scenario, diags);
    mst_workloads_complete(scenario, gates, diags);
    mst_strangers_name(scenario);
    scenario->admits_ns = 0;
    diags->file = diags->object = MST_STR_NONE;
    return diags->error_count == 0;
}

void mst_scenario_done(struct mst_scenario *scenario)
{
    mst_job_names_free(scenario->job_names);
    mst_vec_done(&scenario->docs);
    mst_priority_classes_done(&scenario->classes);
    mst_map_done(&scenario->missing_classes);
    mst_map_done(&scenario->ignored);
    mst_vec_done(&scenario->workloads);
    mst_vec_done(&scenario->unexpanded);
    mst_vec_done(&scenario->runtimes);
    mst_vec_done(&scenario->queues);
    mst_vec_done(&scenario->leases);
    mst_evidence_done(&scenario->evidence);
    mst_vec_done(&scenario->failed_creates);
    mst_admission_done(&scenario->admission);
    mst_loader_done(&scenario->loader);
    mst_files_done(&scenario->files);
    mst_arena_done(&scenario->arena);
}
