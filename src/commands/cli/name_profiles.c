/*
 * name_profiles.c - the names in order of appearance, a document that lists them, and its reading.
 */
#include "cli/name_profiles.h"

#include "adapters/adapters.h"
#include "api/unmodelled.h"
#include "codec/doc.h"
#include "manifest/queue_maps.h"
#include "manifest/workloads.h"
#include "restart/stored.h"

enum {
    NAMES_MAX = 999, /* beside the default one, of the 1,000 that a document may have */
    NAME_BYTES_MAX = 253,
};

typedef MST_VEC(mst_sym) names;

static bool has(const names *list, mst_sym name)
{
    for (uint32_t i = 0; i < list->n; i++)
        if (list->v[i] == name)
            return true;
    return false;
}

/* A server takes any text as a name; what is no word is the name of no scheduler. */
static bool is_word(struct mst_str name)
{
    for (size_t i = 0; i < name.n; i++)
        if (name.p[i] <= ' ' || name.p[i] > '~')
            return false;
    return name.n > 0 && name.n <= NAME_BYTES_MAX;
}

static void add_name(struct mst_syms *syms, struct mst_str name, names *out)
{
    if (is_word(name) && !mst_str_is(name, "default-scheduler") && out->n < NAMES_MAX &&
        !has(out, mst_sym_of(syms, name)))
        mst_vec_push(out, mst_sym_of(syms, name));
}

/* A profile of such a name lets running pods refuse preemption. `served` is empty if unknown. */
static bool protects_running_pods(struct mst_str name, struct mst_str served)
{
    return mst_word_in(name, "volcano kai-scheduler") && (!served.n || mst_word_in(name, served.p));
}

static void collect(const struct mst_scenario *scenario, bool adapts, names *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_str served = mst_served_scheduler_names(scenario, &arena);
    bool stored = false;
    for (uint32_t i = 0; i < scenario->docs.n; i++)
        stored |= scenario->docs.v[i].origin != MST_DOC_WRITTEN && !scenario->docs.v[i].implied;
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_object *object = &scenario->docs.v[i].object;
        add_name(scenario->syms, mst_stored_by(object), out);
        if (object->kind != MST_KIND_POD)
            continue;
        const struct mst_str name = mst_sym_str(scenario->syms, object->u.pod.spec.scheduler_name);
        if (mst_str_is(name, "muster")) /* Without the profile, no queue counts running pods. */
            add_name(scenario->syms, name, out);
        if (object->u.pod.spec.node_name != MST_SYM_NONE &&
            !(stored && adapts && protects_running_pods(name, served)))
            continue;
        if (stored || (scenario->imaginary && scenario->submits) ||
            (adapts && mst_adapter_of_scheduler(name) < MST_ADAPTER_COUNT))
            add_name(scenario->syms, name, out);
    }
    for (uint32_t i = 0; i < scenario->workloads.n; i++) {
        const struct mst_plan *plan = &scenario->workloads.v[i].plan;
        for (uint32_t k = 0; k < plan->sets.n; k++)
            add_name(scenario->syms,
                     mst_admission_scheduler(&scenario->admission, scenario->syms,
                                             plan->head.meta.namespace_, plan->sets.v[k].pod),
                     out);
    }
}

static void add_affinity(struct mst_json_writer *w, const struct mst_syms *syms, mst_labels labels)
{
    static const char path[] =
        "args.addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms";
    MST_AUTO(mst_arena) a = { 0 };
    struct mst_doc *plugin = mst_doc_new(&a, MST_OBJECT);
    struct mst_doc *term = mst_doc_append(&a, mst_doc_at(&a, plugin, path, MST_ARRAY), MST_OBJECT);
    mst_doc_set_str(&a, plugin, "name", MST_STR("NodeAffinity"));
    for (uint32_t i = 0; i < labels.n; i++) {
        struct mst_doc *e =
            mst_doc_append(&a, mst_doc_at(&a, term, "matchExpressions", MST_ARRAY), MST_OBJECT);
        mst_doc_set_str(&a, e, "key", mst_sym_str(syms, labels.v[i].key));
        mst_doc_set_str(&a, e, "operator", MST_STR("In"));
        mst_doc_append(&a, mst_doc_at(&a, e, "values", MST_ARRAY), MST_STRING)->text =
            mst_sym_str(syms, labels.v[i].value);
    }
    mst_jw_put_array(w, "pluginConfig");
    mst_doc_write(plugin, w);
    mst_jw_array_end(w);
}

static void add_profile(struct mst_json_writer *w, const struct mst_scenario *s,
                        struct mst_str name)
{
    mst_jw_object_begin(w);
    mst_jw_put_str(w, "schedulerName", name);
    if (mst_installation_confines(&s->admission.installation, name))
        add_affinity(w, s->syms, s->admission.installation.nodes);
    mst_jw_object_end(w);
}

static void write_document(const struct mst_scenario *s, const names *list, struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out };
    mst_jw_object_begin(&w);
    mst_jw_put_text(&w, "apiVersion", "kubescheduler.config.k8s.io/v1");
    mst_jw_put_text(&w, "kind", "KubeSchedulerConfiguration");
    mst_jw_put_array(&w, "profiles");
    add_profile(&w, s, MST_STR("default-scheduler"));
    for (uint32_t i = 0; i < list->n; i++)
        add_profile(&w, s, mst_sym_str(s->syms, list->v[i]));
    mst_jw_array_end(&w);
    mst_jw_object_end(&w);
    mst_buf_char(out, '\n');
}

void mst_name_profiles(struct mst_config *config, const struct mst_registry *registry,
                       const struct mst_scenario *scenario, struct mst_buf *ret_text)
{
    names list = { 0 };
    collect(scenario, config->behaviour.adapt_foreign_gangs, &list);
    if (list.n || scenario->admission.installation.nodes.n) {
        MST_AUTO(mst_diags) diags = { 0 };
        const bool upstream = config->upstream;
        const struct mst_gates gates = config->gates;
        write_document(scenario, &list, ret_text);
        mst_config_done(config);
        *config = (struct mst_config){ .upstream = upstream, .gates = gates };
        const bool read =
            mst_config_read(config, registry, scenario->syms, mst_buf_span(ret_text), &diags);
        mst_assert(read);
    }
    mst_vec_done(&list);
}
