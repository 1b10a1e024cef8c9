/*
 * preflight_queues.c - team queues that are invalid, name what the cluster lacks, or are left off.
 *
 * The last get a warning if muster takes the place of the scheduler that enforces them.
 */
#include "api/queue_objects.h"
#include "config/queue_args.h"
#include "inspect/queue_names.h"
#include "inspect/volcano.h"
#include "preflight/preflight.h"
#include "share/coverage.h"
#include "teams/document.h"

static void report_first_error(struct mst_preflight *p, const struct mst_diags *diags)
{
    MST_EACH_ITEM (diag, diags->list) {
        if (diag->level != MST_DIAG_ERROR)
            continue;
        const char *line = diag->line ? MST_PREFLIGHT_TEXT(p, " in line %u", diag->line).p : "";
        const struct mst_finding f = {
            MST_FINDING_WARNING,
            "queues",
            MST_STR("ConfigMap " MST_QUEUES_NAME),
            MST_PREFLIGHT_TEXT(p, MST_QUEUES_KEY " is invalid%s: %.*s", line, MST_ARG(diag->text)),
            MST_STR("correct it; the scheduler does not apply invalid queues"),
        };
        mst_findings_add(&p->findings, f);
        return;
    }
}

static void inspect_document(struct mst_preflight *p, struct mst_str document)
{
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_team_tree *tree = mst_team_document_read(p->cluster.syms, document, &diags);
    if (!tree)
        report_first_error(p, &diags);
    mst_team_tree_free(p->limits.tree);
    p->limits.tree = tree;
}

void mst_preflight_queue_source(struct mst_preflight *p, const struct mst_value *profile)
{
    const struct mst_value *list = mst_preflight_list(profile, "pluginConfig");
    MST_EACH_ELEMENT (plugin, list) {
        if (!mst_str_is(mst_value_text(plugin, "name"), "GangScheduling") ||
            !mst_value_at(plugin, "args.queues"))
            continue;
        const struct mst_str name = mst_value_text(plugin, "args.queues.source");
        for (mst_team_source source = MST_TEAMS_CONFIG_MAP; source <= MST_TEAMS_KAI; source++)
            if (name.n ? mst_str_is(name, mst_team_source_name(source))
                       : source == MST_TEAMS_CONFIG_MAP)
                p->queue_sources |= 1u << source;
    }
}

void mst_preflight_inspect_queue(struct mst_preflight *p, const struct mst_document *d)
{
    const struct mst_str name = mst_value_text(d->value, "metadata.name");
    const bool is_queue = name.n && mst_str_is(d->kind, "Queue");
    struct mst_defined_queue queue = { 0 };
    if (is_queue && mst_str_is(d->api_version, "scheduling.volcano.sh/v1beta1")) {
        queue.source = MST_TEAMS_VOLCANO;
        queue.rules =
            mst_volcano_queue_rules(mst_value_at(d->value, "spec"),
                                    mst_value_text(d->value, "status.state"), &p->findings.arena);
    } else if (is_queue && mst_str_is(d->api_version, "scheduling.run.ai/v2")) {
        queue.source = MST_TEAMS_KAI;
        queue.rules = MST_STR("quota, limit"); /* absent ones are zero */
    } else if (mst_str_is(d->kind, "ConfigMap") && mst_str_is(name, MST_QUEUES_NAME)) {
        queue.source = MST_TEAMS_CONFIG_MAP;
        queue.rules = MST_STR("its queues");
        const struct mst_value *list =
            mst_value_get(mst_value_at(d->value, "data"), MST_QUEUES_KEY);
        const struct mst_str text =
            list && list->type == MST_STRING ? mst_value_str(list) : MST_STR("");
        inspect_document(p, text);
    }
    if (!queue.rules.n)
        return;
    queue.object = MST_PREFLIGHT_TEXT(p, "%.*s %.*s", MST_ARG(d->kind), MST_ARG(name));
    mst_vec_push(&p->queues, queue);
}

/* A mistyped namespace or pool is valid, but voids a guarantee or a limit. */
static void check_names(struct mst_preflight *p)
{
    const struct mst_limit_facts *f = &p->limits;
    const struct mst_str source = mst_value_text(f->args, "source");
    if (!f->tree || (source.n && !mst_str_is(source, "ConfigMap")))
        return;
    if (mst_map_has(&f->namespace_queues, MST_STR("kube-system"))) /* Files may have only some. */
        mst_check_queue_namespaces(f->tree, &f->namespace_queues, &p->findings);
    const struct mst_str label = mst_value_text(f->args, "poolLabel");
    if (!label.n)
        return;
    const struct mst_share_gap empty =
        mst_find_empty_pools(&p->cluster.nodes, f->tree, label, &p->findings.arena);
    if (empty.message.n)
        MST_PREFLIGHT_ADD(p, WARNING, "queues", MST_STR("team queues"), empty.message,
                          empty.remedy);
}

static void check_weights(struct mst_preflight *p)
{
    const struct mst_value *args = p->limits.args;
    const struct mst_share_gap unused =
        mst_find_unused_weights(&p->cluster, mst_value_at(args, "poolWeights"),
                                mst_value_text(args, "poolLabel"), &p->findings.arena);
    if (unused.message.n)
        MST_PREFLIGHT_ADD(p, WARNING, "queues", MST_STR("team queues"), unused.message,
                          unused.remedy);
}

void mst_preflight_check_queues(struct mst_preflight *p)
{
    check_names(p);
    check_weights(p);
    for (uint32_t i = 0; i < p->queues.n; i++) {
        const struct mst_defined_queue *q = &p->queues.v[i];
        const char *source = mst_team_source_name(q->source);
        const bool volcano = q->source == MST_TEAMS_VOLCANO;
        const bool lost = q->source == MST_TEAMS_CONFIG_MAP ||
                          mst_str_is(p->scheduler_name, volcano ? "volcano" : "kai-scheduler");
        if (p->queue_sources >> q->source & 1)
            continue;
        mst_findings_add(
            &p->findings,
            (struct mst_finding){
                lost ? MST_FINDING_WARNING : MST_FINDING_INFO, volcano ? "volcano" : "queues",
                q->object, MST_PREFLIGHT_TEXT(p, "muster does not enforce: %s", q->rules.p),
                MST_PREFLIGHT_TEXT(p,
                                   "set queues: {source: %s} in the arguments of "
                                   "GangScheduling, or the chart's queues.source%s",
                                   source, volcano ? "; its mode replace-volcano does so" : "") });
    }
}
