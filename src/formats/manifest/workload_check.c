/*
 * workload_check.c - a dry run of a plan at load time, so that errors name the workload's file,
 * line and field instead of surfacing once per pod during the run.
 */
#include "codec/doc.h"
#include "manifest/workloads.h"

struct check {
    struct mst_scenario *scenario;
    const struct mst_plan *plan;
    struct mst_diags *diags;
};

/* Admits `manifest` and reports the findings as those of `origin`, a part of the workload. */
static bool dry_run(const struct check *c, const struct mst_value *manifest,
                    const struct mst_value *origin, bool is_template, struct mst_scenario_doc *out)
{
    MST_AUTO(mst_diags) found = { 0 };
    const bool ok = mst_scenario_admit(c->scenario, manifest, &found, out);
    const struct mst_value *at = origin ? origin : c->plan->source;
    const struct mst_str path = mst_plan_path(c->plan, origin, &found.arena);
    const struct mst_str where =
        is_template
            ? path
            : mst_arena_printf(&found.arena, "%.*s%sits %.*s", MST_ARG(path), path.n ? ": " : "",
                               MST_ARG(mst_value_text(manifest, "kind")));
    for (uint32_t i = 0; i < found.list.n; i++) {
        const struct mst_diag *d = &found.list.v[i];
        const bool is_path = is_template && (mst_str_has_prefix(d->text, "spec.") ||
                                             mst_str_has_prefix(d->text, "metadata."));
        mst_diag_add_at(c->diags, d->level, d->line ? d->line : at->line,
                        d->line ? d->col : at->col, "%.*s%s%.*s", MST_ARG(where),
                        is_path ? "." : ": ", MST_ARG(d->text));
    }
    return ok;
}

static void check_selector(const struct check *c, const struct mst_pod_set *set, mst_labels labels)
{
    const struct mst_label_selector *selector = &c->plan->head.selector;
    bool invalid = false;
    if (!c->plan->kind->selects)
        return;
    if (!selector->match_labels.n && !selector->match_expressions.n)
        mst_diag_add(c->diags, MST_DIAG_ERROR, mst_value_at(c->plan->source, "spec.selector"),
                     "spec.selector: Invalid value: must have matchLabels or matchExpressions");
    else if (!mst_label_selector_matches(selector, labels, &invalid))
        mst_diag_add(c->diags, MST_DIAG_ERROR, set->template,
                     "spec.template.metadata.labels: Invalid value: `selector` does not match "
                     "template `labels`");
}

static void check_set(const struct check *c, const struct mst_pod_set *set)
{
    struct mst_arena *arena = &c->scenario->arena;
    struct mst_scenario_doc doc;
    struct mst_pod_request request = { .index = set->total ? set->total - 1 : 0 };
    request.name = mst_pod_set_name(set, request.index, 0, arena);
    if (!dry_run(c, mst_pod_set_pod(set, &request, arena),
                 set->origin ? set->origin : set->template, !set->origin, &doc))
        return;
    if (doc.arrive_ns)
        mst_diag_add(c->diags, MST_DIAG_ERROR, set->template,
                     MST_SCENARIO_PREFIX "arrive-at belongs on the %s, not on its pod template",
                     c->plan->kind->name);
    check_selector(c, set, doc.object.u.meta.labels);
    for (size_t i = 0; i < MST_COUNT(set->objects); i++)
        if (set->objects[i] && !dry_run(c, set->objects[i], NULL, false, &doc))
            return;
    if (set->claims) {
        MST_EACH_ELEMENT (claim, set->claims)
            (void)dry_run(c, mst_pod_set_claim(set, claim, request.name, arena), claim, true, &doc);
    }
}

/* Later completions are created only if pods finish. */
static uint64_t pods_of(const struct mst_scenario *scenario, const struct mst_pod_set *set)
{
    if (set->identity == MST_PODS_PER_NODE) {
        uint64_t nodes = 0;
        for (uint32_t i = 0; i < scenario->docs.n; i++)
            nodes += scenario->docs.v[i].object.kind == MST_KIND_NODE;
        return nodes;
    }
    if (mst_value_get(mst_value_at(set->pod, "metadata.annotations"),
                      MST_SCENARIO_PREFIX "run-for") ||
        mst_value_at(set->pod, "spec.activeDeadlineSeconds"))
        return set->total;
    return MST_MIN(set->total, set->parallelism);
}

static bool within_limits(const struct check *c)
{
    struct mst_scenario *s = c->scenario;
    for (uint32_t i = 0; i < c->plan->sets.n; i++) {
        const struct mst_pod_set *set = &c->plan->sets.v[i];
        const uint64_t pods = MST_MAX(pods_of(s, set), (uint64_t)1);
        s->expanded_pods += pods;
        s->expanded_values += pods * (set->pod->span + (set->claims ? set->claims->span : 0));
    }
    if (s->expanded_pods > MST_EXPANSION_PODS_MAX)
        mst_diag_add(c->diags, MST_DIAG_ERROR, c->plan->source,
                     "with it, the workloads expand to %llu pods; the limit is %d",
                     (unsigned long long)s->expanded_pods, MST_EXPANSION_PODS_MAX);
    else if (s->expanded_values > MST_EXPANSION_VALUES_MAX)
        mst_diag_add(c->diags, MST_DIAG_ERROR, c->plan->source,
                     "with it, the workloads expand to %llu keys and values; the limit is %d; "
                     "use fewer replicas or smaller pod templates",
                     (unsigned long long)s->expanded_values, MST_EXPANSION_VALUES_MAX);
    else
        return true;
    return false;
}

bool mst_workload_check(struct mst_scenario *scenario, const struct mst_workload_doc *w,
                        struct mst_diags *diags)
{
    const struct check c = { scenario, &w->plan, diags };
    const uint32_t errors = diags->error_count;
    MST_AUTO(mst_map) seen = { 0 };
    if (w->settled || w->plan.finished)
        return true;
    if (!within_limits(&c))
        return false;
    /* Once per template. The last replica has the longest names. */
    for (uint32_t i = w->plan.sets.n; i > 0 && diags->error_count == errors; i--) {
        const uintptr_t template = (uintptr_t)w->plan.sets.v[i - 1].template;
        if (mst_map_set(&seen, (struct mst_str){ (const char *)&template, sizeof(template) }, 0))
            check_set(&c, &w->plan.sets.v[i - 1]);
    }
    for (uint32_t i = 0; i < w->plan.claims.n; i++) {
        struct mst_scenario_doc doc;
        (void)dry_run(&c, w->plan.claims.v[i], NULL, false, &doc);
    }
    return true;
}
