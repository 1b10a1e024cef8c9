/*
 * doctor_queues.c - settings of team queues that have no effect, and accelerators that none counts.
 */
#include "accounts/accounts.h"
#include "api/queue_objects.h"
#include "api/unmodelled.h"
#include "base/time_text.h"
#include "cluster/job_queue.h"
#include "dra/cards.h"
#include "effects/job_log.h"
#include "inspect/doctor_internal.h"
#include "inspect/queue_names.h"
#include "manifest/queue_maps.h"
#include "share/ledger.h"
#include "share/report.h"
#include "teams/document.h"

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

static void check_namespaces(struct doctor *d, const struct mst_team_tree *tree)
{
    MST_AUTO(mst_map) existing = { 0 };
    if (!has_all_namespaces(d))
        return;
    MST_EACH_ITEM (doc, d->run->server.scenario->docs)
        if (doc->object.kind == MST_KIND_NAMESPACE)
            mst_map_set(&existing, doc->object.u.meta.name, 0);
    mst_check_queue_namespaces(tree, &existing, d->out);
}

/* The pods of one queue that name no user, in the first namespace that has any. */
struct nameless {
    mst_sym ns;
    uint32_t pods;
    bool in_others; /* Further namespaces have some. */
};

static bool is_capped_by_user(const struct mst_ledger *l, uint32_t pod, uint32_t leaf)
{
    for (uint32_t r = 0; r < l->counters.n; r++) {
        const struct mst_balance *b = &l->accounts[leaf].of[r];
        if (b->user_limit < b->limit && mst_ledger_amounts(l, pod)[r] > 0)
            return true;
    }
    return false;
}

static void report_nameless(struct doctor *d, const struct mst_ledger *l, mst_sym queue,
                            struct nameless found)
{
    const struct mst_str message =
        TEXT(d,
             "its userLimit caps the whole namespace %s as one user, because %u of its pods name%s "
             "none%s",
             text_of(d, found.ns), found.pods, found.pods == 1 ? "s" : "",
             found.in_others ? "; the same goes for other namespaces" : "");
    const struct mst_str remedy = TEXT(d,
                                       "unless the namespace is one person's, set the chart's "
                                       "value nameUsers: true, or give the pods the label %.*s",
                                       MST_ARG(mst_user_label(&l->args)));
    mst_findings_add(d->out, (struct mst_finding){ MST_FINDING_WARNING, "queue-users",
                                                   TEXT(d, "queue %s", text_of(d, queue)), message,
                                                   remedy });
}

static void check_users(struct doctor *d, const struct mst_ledger *l)
{
    struct nameless *of_team = MST_NEW_N(&d->out->arena, struct nameless, l->tree->teams.n);
    for (uint32_t pod = 0; pod < d->cluster->pods.n; pod++) {
        const struct mst_pod_row *p = &d->cluster->pods.v[pod];
        const struct mst_pod_charge charge = mst_ledger_charge(l, pod);
        const bool counts = charge.state > MST_CHARGE_EXEMPT && charge.leaf != MST_TEAM_NONE;
        if (!counts || p->user != p->ns || p->placeholder ||
            !is_capped_by_user(l, pod, charge.leaf))
            continue;
        struct nameless *found = &of_team[charge.leaf];
        if (!found->pods)
            found->ns = p->ns;
        found->pods += found->ns == p->ns;
        found->in_others |= found->ns != p->ns;
    }
    for (uint32_t team = 0; team < l->tree->teams.n; team++)
        if (of_team[team].pods)
            report_nameless(d, l, l->tree->teams.v[team].name, of_team[team]);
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

static void check_accounts(struct doctor *d, const struct mst_team_tree *tree,
                           const struct mst_spending *spending)
{
    const int64_t age_s = d->run->server.scenario->start_s - spending->until_s;
    if (!tree->has_allocations || age_s <= 2 * MST_ACCOUNTS_SILENCE_NS / MST_NS_PER_S)
        return;
    struct mst_finding finding = { MST_FINDING_WARNING, "queue-accounts", MST_STR("team queues"),
                                   MST_STR("queues have allocations, but the scheduler's accounts "
                                           "are unknown, so none counts as spent"),
                                   MST_STR(
                                       "unless the allocations are new, see the leader's log and "
                                       "docs/monitoring.md#the-accounts-are-unknown") };
    if (spending->until_s)
        finding.message =
            TEXT(d, "the allocations were last counted at %s, so later hours spend none of them",
                 mst_time_text(spending->until_s, &d->out->arena).p);
    mst_findings_add(d->out, finding);
}

static void report_vanished(struct doctor *d, const struct mst_team_tree *tree,
                            const struct mst_team_tree *installed, uint32_t team, double seconds)
{
    const struct mst_team *teams = installed->teams.v;
    uint32_t heir = teams[team].parent;
    while (heir != MST_TEAM_ROOT && mst_team_find(tree, teams[heir].name) == MST_TEAM_NONE)
        heir = teams[heir].parent;
    const char *fate =
        heir == MST_TEAM_ROOT
            ? "count against no allocation"
            : TEXT(d, "count only for %s and the queues above it", text_of(d, teams[heir].name)).p;
    const struct mst_str message =
        TEXT(d, "it is not in the new list, so its %.2f %sGPU hours of this period %s",
             seconds / 3600, tree->weighs_hours ? "weighted " : "", fate);
    mst_findings_add(d->out,
                     (struct mst_finding){
                         MST_FINDING_WARNING, "queue-accounts",
                         TEXT(d, "queue %s", text_of(d, teams[team].name)), message,
                         MST_STR("a renamed queue begins at zero, so keep its name until the next "
                                 "period, or lower its allocation by those hours") });
}

/* The leader keeps a copy of the queues in force, which new settings do not replace. */
static void check_vanished(struct doctor *d, const struct mst_team_tree *tree,
                           const struct mst_allocation_state *state)
{
    MST_AUTO(mst_diags) ignored = {};
    const struct mst_scenario_doc *usage =
        mst_queue_map_find(d->run->server.scenario, MST_QUEUE_USAGE_NAME);
    if (!usage || !state->spending.rows.n)
        return;
    const struct mst_str text = mst_value_text(mst_value_member(usage->object.u.foreign.spec,
                                                                MST_STR(MST_QUEUES_VALID_KEY)),
                                               "");
    struct mst_team_tree *installed =
        text.n ? mst_team_document_read_leniently(tree->syms, text, &ignored) : nullptr;
    if (!installed)
        return;
    const struct mst_allocation_use *uses = mst_allocation_uses(installed, state, &d->out->arena);
    for (uint32_t team = MST_TEAM_ROOT + 1; team < installed->teams.n; team++) {
        double own_s = uses[team].seconds; /* The queues below take their hours along. */
        MST_EACH_CHILD_TEAM (child, installed, team)
            own_s -= uses[child].seconds;
        if (own_s >= 1 && mst_team_find(tree, installed->teams.v[team].name) == MST_TEAM_NONE)
            report_vanished(d, tree, installed, team, own_s);
    }
    mst_team_tree_free(installed);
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
    const struct mst_allocation_state *state =
        mst_team_store_allocations(mst_share_store(d->run->engine));
    check_accounts(d, l->tree, &state->spending);
    check_vanished(d, l->tree, state);
    check_users(d, l);
    check_bypasses(d, l);
}
