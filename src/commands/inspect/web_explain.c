/*
 * web_explain.c - see web_explain.h.
 */
#include "inspect/web_explain.h"

#include "cluster/split.h"
#include "cluster/tree.h"
#include "forecast/membership.h"
#include "view/explain_print.h"
#include "view/job_print.h"
#include "view/job_words.h"

bool mst_web_subject_find(struct mst_diagnosis *d, struct mst_str kind, struct mst_str ns,
                          struct mst_str name, struct mst_web_subject *out)
{
    const struct mst_cluster *c = mst_engine_cluster(d->options.run->engine);
    const mst_sym ns_sym = mst_sym_find(c->syms, ns);
    const bool pod = mst_str_is(kind, "Pod"), composite = mst_str_is(kind, "CompositePodGroup");
    uint32_t row = MST_ROW_NONE;
    if (ns_sym != MST_SYM_NONE && (pod || composite || mst_str_is(kind, "PodGroup")))
        row = pod ? mst_cluster_pod(c, ns_sym, name)
                  : mst_shown_group_named(c, composite, ns_sym, name);
    if (row != MST_ROW_NONE) {
        *out = (struct mst_web_subject){ .entity = pod ? mst_pod_ref(row)
                                                       : mst_group_ref(c, mst_group_root(c, row)) };
        return true;
    }
    for (uint32_t i = 0; i < d->holds.n; i++) {
        struct mst_hold *hold = &d->holds.v[i];
        if (mst_str_eq(hold->kind, kind) && mst_str_eq(hold->ns, ns) &&
            mst_str_eq(hold->name, name)) {
            *out = (struct mst_web_subject){ .hold = hold };
            return true;
        }
    }
    return false;
}

/* Returns the root of a group of the job that has a hold, or else a reference without a row. */
static struct mst_ref held_group(const struct mst_job_list *list, const struct mst_job_row *row)
{
    struct mst_diagnosis *d = list->diagnosis;
    uint32_t last = MST_ROW_NONE;
    MST_EACH_ITEM (index, row->pods) {
        const uint32_t group = mst_web_group_of(list, *index);
        if (group == MST_ROW_NONE || group == last)
            continue;
        const struct mst_ref root = mst_group_ref(d->cluster, mst_group_root(d->cluster, group));
        if (mst_hold_of_entity(d, root))
            return root;
        last = group;
    }
    return mst_pod_ref(MST_ROW_NONE);
}

uint32_t mst_web_group_of(const struct mst_job_list *list, uint32_t index)
{
    const struct mst_diagnosis *d = list->diagnosis;
    const struct mst_object *object = mst_facts_object(&d->facts, index);
    if (!object) /* The attempt has evicted it. */
        return MST_ROW_NONE;
    const struct mst_pod *pod = &object->u.pod;
    const uint32_t row = mst_cluster_pod(d->cluster, pod->meta.namespace_, pod->meta.name);
    const uint32_t group = mst_group_in_fact(d->options.run->engine, pod, row);
    return group == MST_ROW_NONE ? group : mst_shown_group(d->cluster, group);
}

bool mst_web_subject_of(const struct mst_job_list *list, const struct mst_job_row *row,
                        struct mst_web_subject *out)
{
    *out = (struct mst_web_subject){ .entity = row->entity };
    if (row->entity.row != MST_ROW_NONE && mst_diagnosis_is_pending(list->diagnosis, row->entity))
        return true;
    struct mst_hold *hold = mst_job_row_hold(list, row);
    if (!hold)
        return false;
    out->entity = held_group(list, row);
    if (out->entity.row == MST_ROW_NONE)
        out->hold = hold;
    return true;
}

struct mst_web_question mst_web_question_of(const struct mst_diagnosis *d,
                                            struct mst_web_subject subject)
{
    if (subject.hold)
        return (struct mst_web_question){ subject.hold->kind, subject.hold->ns,
                                          subject.hold->name };
    const struct mst_entity_meta meta = mst_ref_meta(d->cluster, subject.entity);
    const char *kind = mst_entity_kind_name(mst_shown_kind(d->cluster, subject.entity));
    return (struct mst_web_question){ mst_str_of(kind), mst_sym_str(d->syms, meta.ns), meta.name };
}

/* ---- causes ---- */

/* Every text comes from the diagnosis, so that the page agrees with `jobs` and `explain`. */
struct cause {
    mst_layer layer;
    struct mst_str ns, text, summary, reporter, reported, forecast;
    const char *check;
    bool deliberate;
};

static struct cause cause_of_hold(const struct mst_hold *hold)
{
    return (struct cause){ .layer = hold->layer,
                           .ns = hold->ns,
                           .text = hold->cause,
                           .summary = hold->short_cause,
                           .reporter = hold->reporter,
                           .reported = hold->reported,
                           .forecast = hold->forecast.text,
                           .check = hold->check,
                           .deliberate = hold->deliberate };
}

static struct cause cause_of(const struct mst_explanation *e, const struct mst_hold *hold)
{
    const struct mst_situation *s = &e->situation;
    return (struct cause){ .layer = s->layer,
                           .ns = e->ns,
                           .text = e->cause,
                           .summary = e->short_cause,
                           .reporter = s->reporter,
                           .reported = s->reported,
                           .forecast = s->forecast.text,
                           .check = hold ? hold->check : NULL,
                           .deliberate = hold && hold->deliberate };
}

static void write_cause(const struct mst_diagnosis *d, const struct cause *cause,
                        struct mst_json_writer *w)
{
    const struct mst_scenario *scenario = d->facts.server->scenario;
    MST_AUTO(mst_arena) arena = { 0 };
    mst_jw_object_begin(w);
    mst_jw_put_str(w, "layer", mst_str_of(mst_layer_name(cause->layer)));
    mst_jw_put_str(w, "text", mst_job_words(scenario, cause->ns, cause->text, &arena));
    mst_jw_put_str(w, "summary", mst_job_words(scenario, cause->ns, cause->summary, &arena));
    if (cause->reported.n)
        mst_jw_put_str(w, "reported",
                       mst_arena_printf(&arena, "%.*s reports: %.*s", MST_ARG(cause->reporter),
                                        MST_ARG(cause->reported)));
    if (cause->forecast.n)
        mst_jw_put_str(w, "forecast", mst_job_words(scenario, cause->ns, cause->forecast, &arena));
    if (cause->check)
        mst_jw_put_str(w, "failure", mst_str_of(cause->check));
    mst_jw_put_bool(w, "deliberate", cause->deliberate);
    mst_jw_object_end(w);
}

void mst_web_hold_json(const struct mst_diagnosis *d, const struct mst_hold *hold,
                       struct mst_json_writer *w)
{
    const struct cause cause = cause_of_hold(hold);
    write_cause(d, &cause, w);
}

/* ---- explanations ---- */

static void nearest_json(const struct mst_explanation *e, struct mst_json_writer *w)
{
    mst_jw_put_array(w, "nearest");
    for (uint32_t i = 0; i < e->topology.n; i++) {
        const struct mst_topology_explanation *t = &e->topology.v[i];
        if (t->fits || !t->domain.n)
            continue;
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "key", t->key);
        mst_jw_put_str(w, "domain", t->domain);
        mst_jw_put_int(w, "queued", t->queued);
        mst_jw_put_int(w, "missing", t->missing);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

void mst_web_explanation_json(struct mst_diagnosis *d, struct mst_web_subject subject,
                              struct mst_json_writer *w)
{
    const struct mst_scenario *scenario = d->facts.server->scenario;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_explanation e = { 0 };
    if (subject.hold) {
        mst_diagnosis_explain_hold(d, subject.hold, &e);
    } else {
        mst_diagnosis_explain(d, subject.entity, &arena, &e);
        mst_diagnosis_renew_trials(d);
        mst_diagnosis_find_deciding(d, subject.entity, &arena, &e);
    }
    /* Between two forecasts, the line of waiting jobs is unknown, and a remedy would ignore it. */
    const bool awaits_forecast = !d->options.forecasts && !d->options.simulation && !e.never_fits &&
                                 e.situation.pending && mst_why_is_room(e.why.kind);
    if (awaits_forecast) {
        e.fixes.n = 0;
        e.situation.advice = MST_STR_NONE;
        e.situation.start.text = MST_STR("not known yet: the job awaits the next forecast, which "
                                         "will give its place, its start and the remedies");
    }
    const struct cause cause =
        cause_of(&e, subject.hold ? subject.hold : mst_hold_of_entity(d, subject.entity));
    mst_job_explanation_print(&e, &(struct mst_job_printing){ .scenario = scenario }, &text);
    mst_jw_object_begin(w);
    mst_jw_put_str(w, "text", mst_buf_span(&text));
    if (d->lists_many && e.situation.pending)
        mst_jw_put_bool(w, "brief", true);
    if (awaits_forecast)
        mst_jw_put_bool(w, "awaitsForecast", true);
    mst_jw_key(w, "cause");
    write_cause(d, &cause, w);
    nearest_json(&e, w);
    e.classes.n = e.topology.n = 0; /* they list every node; the text has their summary */
    mst_explain_merge_advice(&e, &arena);
    for (uint32_t i = 0; i < e.fixes.n; i++)
        e.fixes.v[i].text = mst_job_words(scenario, e.ns, e.fixes.v[i].text, &arena);
    mst_jw_put_array(w, "rules");
    for (uint32_t i = 0; i < e.situation.rules.n; i++)
        mst_jw_str(w, mst_job_words(scenario, e.ns, e.situation.rules.v[i], &arena));
    mst_jw_array_end(w);
    mst_jw_key(w, "data");
    mst_explanation_json(&e, w);
    mst_jw_object_end(w);
}
