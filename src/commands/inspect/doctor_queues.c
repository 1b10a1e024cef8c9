/*
 * doctor_queues.c - settings of team queues that have no effect, and accelerators that none counts.
 */
#include "api/unmodelled.h"
#include "cluster/job_queue.h"
#include "dra/cards.h"
#include "effects/job_log.h"
#include "inspect/doctor_internal.h"
#include "manifest/queue_maps.h"
#include "remedy/nearest.h"
#include "share/ledger.h"
#include "share/report.h"

/* The pods with accelerators that other schedulers have in the namespaces of one queue. */
struct bypass {
    const struct mst_pod_row *first; /* by name */
    uint32_t pods;
    int64_t cards;
};

static void report_bypass(struct doctor *d, mst_sym queue, const struct bypass *b)
{
    const struct mst_str message =
        TEXT(d,
             "other schedulers run %u pod%s with %g GPUs in its namespaces, which the queue "
             "neither counts nor limits; one is %s/%.*s, with the schedulerName %s",
             b->pods, mst_plural(b->pods), (double)b->cards / MST_CARD, text_of(d, b->first->ns),
             MST_ARG(b->first->name), text_of(d, b->first->scheduler_name));
    mst_findings_add(d->out, (struct mst_finding){
                                 MST_FINDING_WARNING, "queue-bypassed",
                                 TEXT(d, "queue %s", text_of(d, queue)), message,
                                 MST_STR("give such pods muster's schedulerName, or route their "
                                         "namespace to muster (docs/frameworks.md)") });
}

/* Without a configuration, the run has a profile for other schedulers too. NULL: go by profiles. */
static const char *own_names(struct doctor *d)
{
    if (d->options->configured)
        return NULL;
    const struct mst_str served =
        mst_served_scheduler_names(d->run->server.scenario, &d->out->arena);
    if (served.n)
        return served.p;
    MST_EACH_ITEM (p, d->cluster->pods)
        if (p->live && strcmp(text_of(d, p->scheduler_name), "muster") == 0)
            return "muster";
    return NULL;
}

static void check_bypasses(struct doctor *d, const struct mst_ledger *l)
{
    const struct mst_cluster *c = d->cluster;
    const char *own = own_names(d);
    struct bypass *of_team = MST_NEW_N(&d->out->arena, struct bypass, l->tree->teams.n);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || !p->assigned || p->deleting || p->succeeded)
            continue;
        if (own ? mst_word_in(mst_str_of(text_of(d, p->scheduler_name)), own) : p->known_profile)
            continue;
        const int64_t cards = mst_job_pod_gpus(d->run->engine, pod);
        const struct mst_team_choice choice =
            mst_team_choose(l->tree, mst_job_queue_request(c, pod));
        const bool listed = choice.leaf != l->tree->fallback || choice.hold == MST_TEAM_AMBIGUOUS;
        if (!cards || (!listed && l->tree->teams.v[choice.leaf].implicit))
            continue;
        struct bypass *b = &of_team[choice.leaf];
        b->pods++;
        b->cards += cards;
        if (!b->first || mst_str_cmp(p->name, b->first->name) < 0)
            b->first = p;
    }
    for (uint32_t team = 0; team < l->tree->teams.n; team++)
        if (of_team[team].first)
            report_bypass(d, l->tree->teams.v[team].name, &of_team[team]);
}

/* A file may have only some namespaces. All that a cluster has include kube-system. */
static bool has_all_namespaces(const struct doctor *d)
{
    if (mst_apis_unreadable(&d->cluster->apis, MST_KIND_NAMESPACE))
        return false;
    MST_EACH_ITEM (doc, d->run->server.scenario->docs) {
        if (doc->object.kind != MST_KIND_NAMESPACE || doc->implied)
            continue;
        if (doc->origin == MST_DOC_LISTED ||
            (doc->origin == MST_DOC_STORED && mst_str_is(doc->object.u.meta.name, "kube-system")))
            return true;
    }
    return false;
}

static void report_namespace(struct doctor *d, mst_sym queue, struct mst_str ns,
                             const struct mst_map *existing)
{
    struct mst_nearest nearest = { .given = ns };
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(existing, &at, &e);)
        (void)mst_nearest_consider(&nearest, (struct mst_str){ e->key, e->key_n });
    const struct mst_str remedy =
        nearest.best.n
            ? TEXT(d, "did you mean %.*s? Correct the queue's namespaces", MST_ARG(nearest.best))
            : MST_STR("correct the queue's namespaces, or create that namespace");
    mst_findings_add(d->out,
                     (struct mst_finding){
                         MST_FINDING_WARNING, "queue-namespace",
                         TEXT(d, "queue %s", text_of(d, queue)),
                         TEXT(d, "it lists the namespace %.*s, which does not exist", MST_ARG(ns)),
                         remedy });
}

static void check_namespaces(struct doctor *d, const struct mst_team_tree *tree)
{
    MST_AUTO(mst_map) existing = { 0 };
    if (!has_all_namespaces(d))
        return;
    MST_EACH_ITEM (doc, d->run->server.scenario->docs)
        if (doc->object.kind == MST_KIND_NAMESPACE)
            mst_map_set(&existing, doc->object.u.meta.name, 0);
    for (uint32_t t = MST_TEAM_ROOT + 1; t < tree->teams.n; t++) {
        const struct mst_team *team = &tree->teams.v[t];
        const bool inherited = team->namespaces.v == tree->teams.v[team->parent].namespaces.v;
        if (inherited)
            continue;
        MST_EACH_ITEM (ns, team->namespaces)
            if (!mst_map_has(&existing, mst_sym_str(tree->syms, *ns)))
                report_namespace(d, team->name, mst_sym_str(tree->syms, *ns), &existing);
    }
}

static void check_ignored(struct doctor *d, const struct mst_team_tree *tree)
{
    MST_EACH_ITEM (team, tree->teams)
        if (team->ignored.n)
            mst_findings_add(
                d->out, (struct mst_finding){
                            MST_FINDING_WARNING, "queue-ignored",
                            TEXT(d, "queue %s", text_of(d, team->name)),
                            TEXT(d, "ignored: %.*s", MST_ARG(team->ignored)),
                            MST_STR("docs/other-schedulers.md says what carries over, and how") });
}

void mst_doctor_check_amounts(struct doctor *d)
{
    const mst_share_gaps gaps = mst_share_find_gaps(d->run->engine, &d->out->arena);
    for (uint32_t i = 0; i < gaps.n; i++)
        mst_findings_add(d->out,
                         (struct mst_finding){ MST_FINDING_WARNING, "queue", MST_STR("team queues"),
                                               gaps.v[i].message, gaps.v[i].remedy });
    const struct mst_ledger *l = mst_ledger_of(d->run->engine);
    if (!l || !l->tree)
        return;
    check_namespaces(d, l->tree);
    check_ignored(d, l->tree);
    check_bypasses(d, l);
}
