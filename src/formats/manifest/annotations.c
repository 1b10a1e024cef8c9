/*
 * annotations.c - what simulate.muster/ annotations of one document say.
 */
#include "manifest/annotations.h"

#include <stdio.h>

#include "api/names.h"
#include "base/time_text.h"

enum { PODS = 1, NODES = 2, CLASSES = 4, OTHERS = 8, ANY = PODS | NODES | CLASSES | OTHERS };
enum { EXIT_CODE_MAX = 255 };

#define FIELD(member) offsetof(struct mst_scenario_doc, member)

static const struct known {
    const char *name;
    unsigned on;
    enum { DURATION, MOMENT, DELAY, COUNT, WORD, FLAG } type;
    size_t offset;
    uint32_t min, max; /* of a COUNT */
    bool needs_fail_at;
    bool is_time; /* It counts from the start of the run. */
} names[] = {
    { "simulate.muster/arrive-at", ANY, DURATION, .offset = FIELD(arrive_ns), .is_time = true },
    { "simulate.muster/delete-at", ANY, DURATION, .offset = FIELD(delete_ns), .is_time = true },
    { "simulate.muster/run-for", PODS, DURATION, .offset = FIELD(run_ns) },
    { "simulate.muster/fail-bind", PODS, COUNT, FIELD(fail_binds), .max = MST_FAIL_BINDS_MAX },
    { "simulate.muster/fail-at", PODS | NODES, MOMENT, .offset = FIELD(faults.fail_ns),
      .is_time = true },
    { "simulate.muster/exit-code", PODS | NODES, COUNT, FIELD(faults.exit_code), 1, EXIT_CODE_MAX,
      .needs_fail_at = true },
    { "simulate.muster/fail-reason", PODS | NODES, WORD, FIELD(faults.reason),
      .needs_fail_at = true },
    { "simulate.muster/follow-peers-after", PODS, DELAY, .offset = FIELD(faults.peers_ns) },
    { "simulate.muster/refuse-pods", NODES, COUNT, FIELD(faults.refusals),
      .max = MST_FAIL_BINDS_MAX },
    { "simulate.muster/unreachable-at", NODES, MOMENT, .offset = FIELD(faults.unreachable_ns),
      .is_time = true },
    { "simulate.muster/provision-after", CLASSES, DURATION, .offset = FIELD(faults.provision_ns) },
    { "simulate.muster/refuse-volumes", CLASSES, COUNT, FIELD(faults.refusals),
      .max = MST_FAIL_BINDS_MAX },
    { "simulate.muster/zonal", CLASSES, FLAG, .offset = FIELD(faults.zonal) },
};

/* The annotation's place in the document; the object's own when it has none. */
static const struct mst_value *place_of(const struct mst_object *object, struct mst_str key)
{
    const struct mst_value *map =
        mst_value_get(mst_value_get(object->source, "metadata"), "annotations");
    if (map && map->type == MST_OBJECT) {
        MST_EACH_MEMBER (k, map) {
            if (mst_str_eq(mst_value_str(k), key))
                return k + 1;
        }
    }
    return object->source;
}

static void complain(struct mst_diags *diags, const struct mst_value *at,
                     const struct mst_annotation *a, const char *why)
{
    mst_diag_add(diags, MST_DIAG_ERROR, at,
                 "metadata.annotations[%.*s]: Invalid value: \"%.*s\": %s", MST_ARG(a->key),
                 (int)MST_MIN(a->value.n, (size_t)60), a->value.p ? a->value.p : "", why);
}

static bool read_duration(struct mst_diags *diags, const struct mst_value *at,
                          const struct mst_annotation *a, int64_t *out)
{
    struct mst_err err;
    if (mst_duration_parse(a->value, out, &err) == MST_OK)
        return true;
    /* The error quotes the value, and so does the diagnostic: once is enough. */
    const char *why = strstr(err.text, "\": ");
    complain(diags, at, a, why ? why + 3 : err.text);
    return false;
}

static void read_count(struct mst_diags *diags, const struct mst_value *at,
                       const struct mst_annotation *a, const struct known *known, uint32_t *out)
{
    int64_t n = 0;
    char why[64];
    snprintf(why, sizeof(why), "must be a whole number from %u to %u, in quotes", known->min,
             known->max);
    if (mst_str_int64(a->value, &n) && a->value.p[0] >= '0' && n >= known->min && n <= known->max)
        *out = (uint32_t)n;
    else
        complain(diags, at, a, why);
}

/* Workloads without a kind descriptor have MST_KIND_UNKNOWN. */
static bool has_pods(const struct mst_object *object)
{
    return object->kind == MST_KIND_POD || object->kind == MST_KIND_UNKNOWN ||
           mst_workload_kind_of(object->api_version, mst_str_of(mst_kind_name(object->kind)));
}

static unsigned bearer_of(const struct mst_object *object)
{
    if (object->kind == MST_KIND_NODE)
        return NODES;
    if (object->kind == MST_KIND_STORAGE_CLASS)
        return CLASSES;
    return has_pods(object) ? PODS : OTHERS;
}

static void read_value(struct mst_scenario_doc *doc, struct mst_diags *diags,
                       const struct mst_annotation *a, const struct known *known)
{
    const struct mst_value *at = place_of(&doc->object, a->key);
    void *field = (char *)doc + known->offset;
    int64_t *ns = field;
    if (known->type == COUNT) {
        read_count(diags, at, a, known, field);
    } else if (known->type == WORD) {
        *(struct mst_str *)field = a->value;
        if (!a->value.n || !mst_name_ok(MST_NAME_LABEL_VALUE, a->value))
            complain(diags, at, a, "must be one word, such as OOMKilled");
    } else if (known->type == FLAG) {
        *(bool *)field = mst_str_is(a->value, "true");
        if (!mst_str_is(a->value, "true") && !mst_str_is(a->value, "false"))
            complain(diags, at, a, "must be \"true\" or \"false\"");
    } else if (read_duration(diags, at, a, ns) && !*ns) {
        *ns = known->type == DELAY;
        if (known->type == MOMENT)
            complain(diags, at, a, "must be later than 0s");
    }
}

static void read_one(struct mst_scenario_doc *doc, struct mst_diags *diags,
                     const struct mst_annotation *a)
{
    static const char *const bearers[ANY] = { [PODS] = "pods and workloads",
                                              [NODES] = "Nodes",
                                              [CLASSES] = "StorageClasses",
                                              [PODS | NODES] = "pods, workloads and Nodes" };
    const struct mst_value *at = place_of(&doc->object, a->key);
    const unsigned on = bearer_of(&doc->object);
    const struct known *known = names;
    while (known < names + MST_COUNT(names) && !mst_str_is(a->key, known->name))
        known++;
    if (known == names + MST_COUNT(names))
        mst_diag_add(
            diags, MST_DIAG_ERROR, at,
            "metadata.annotations[%.*s]: Unsupported value: supported are " MST_SCENARIO_PREFIX
            "arrive-at, delete-at, run-for, fail-bind, fail-at, exit-code, fail-reason, "
            "follow-peers-after, refuse-pods, unreachable-at, provision-after, refuse-volumes and "
            "zonal",
            MST_ARG(a->key));
    else if (!(known->on & on))
        mst_diag_add(diags, MST_DIAG_ERROR, at,
                     "metadata.annotations[%.*s]: Forbidden: only %s can have it", MST_ARG(a->key),
                     bearers[known->on]);
    else if (known->needs_fail_at &&
             !mst_meta_annotation(&doc->object.u.meta, MST_SCENARIO_PREFIX "fail-at").p)
        complain(diags, at, a, "needs " MST_SCENARIO_PREFIX "fail-at beside it");
    else
        read_value(doc, diags, a, known);
}

static void report_early(const struct mst_scenario_doc *doc, struct mst_diags *diags,
                         const char *key, const char *rule)
{
    MST_AUTO(mst_buf) when = { 0 };
    mst_duration_print_short(doc->arrive_ns, &when);
    mst_diag_add(
        diags, MST_DIAG_ERROR, place_of(&doc->object, mst_str_of(key)),
        "metadata.annotations[%s]: Invalid value: must %s the arrival of the object at %.*s", key,
        rule, MST_ARG(mst_buf_span(&when)));
}

void mst_annotations_read(struct mst_scenario_doc *doc, struct mst_diags *diags)
{
    const struct mst_meta *meta = &doc->object.u.meta;
    for (uint32_t i = 0; i < meta->annotations.n; i++) {
        const struct mst_annotation *a = &meta->annotations.v[i];
        if (mst_str_has_prefix(a->key, MST_SCENARIO_PREFIX))
            read_one(doc, diags, a);
    }
    if (doc->delete_ns <= doc->arrive_ns)
        report_early(doc, diags, MST_SCENARIO_PREFIX "delete-at", "be later than");
    if (doc->faults.fail_ns && doc->faults.fail_ns < doc->arrive_ns)
        report_early(doc, diags, MST_SCENARIO_PREFIX "fail-at", "not be before");
    if (doc->faults.unreachable_ns && doc->faults.unreachable_ns < doc->arrive_ns)
        report_early(doc, diags, MST_SCENARIO_PREFIX "unreachable-at", "not be before");
}

/* ---- dumps ---- */

static bool has_passed(const struct mst_doc *annotations, const char *name, int64_t elapsed_ns)
{
    const struct mst_doc *time = mst_doc_get(annotations, name);
    struct mst_err err;
    int64_t ns;
    return time && time->type == MST_STRING &&
           mst_duration_parse(time->text, &ns, &err) == MST_OK && ns <= elapsed_ns;
}

static void drop_passed(struct mst_doc *metadata, int64_t elapsed_ns)
{
    struct mst_doc *annotations = mst_doc_get(metadata, "annotations");
    if (!annotations || !annotations->first)
        return;
    const bool has_failed = has_passed(annotations, MST_SCENARIO_PREFIX "fail-at", elapsed_ns);
    for (const struct known *known = names; known < names + MST_COUNT(names); known++)
        if (known->is_time ? has_passed(annotations, known->name, elapsed_ns)
                           : known->needs_fail_at && has_failed)
            mst_doc_remove(annotations, known->name);
    if (!annotations->first)
        mst_doc_remove(metadata, "annotations");
}

/* The readers' limit on nesting bounds the recursion, which finds the templates of pods. */
void mst_annotations_drop_passed(struct mst_doc *object, int64_t elapsed_ns)
{
    for (struct mst_doc *child = object->first; child; child = child->next)
        if (mst_str_is(child->key, "metadata"))
            drop_passed(child, elapsed_ns);
        else
            mst_annotations_drop_passed(child, elapsed_ns);
}
