/*
 * explain_fix.c - the cause and remedies of an explanation: those that need no trial, or else what
 * remedy/ finds.
 */
#include "cluster/split.h"
#include "cluster/unreadable.h"
#include "explain/explain_internal.h"
#include "health/successes.h"
#include "remedy/advise.h"
#include "remedy/catalog.h"

void mst_explanation_set_cause(struct mst_explanation *e, struct mst_cause why,
                               struct mst_arena *arena)
{
    e->why = why;
    e->state = e->cause = mst_cause_sentence(&why, arena);
    e->short_cause = mst_cause_brief(&why, arena);
}

/* Devices that match come closer than those of the right class, and those closer than none. */
static int closeness(const struct mst_device_finding *f)
{
    return f->usable ? 2 : strcmp(f->cause, "class") == 0 ? 0 : 1 + !!strcmp(f->cause, "selector");
}

static void find_remedies(const struct mst_trial *t, struct mst_preview *preview,
                          struct mst_ref subject, struct mst_explanation *out)
{
    struct mst_advice_request request = { .preview = preview,
                                          .placer = &t->placer,
                                          .subject = subject,
                                          .catalog = t->catalog,
                                          .remedies = t->remedies,
                                          .brief = t->brief,
                                          .omits_excess = t->cause_only,
                                          .arena = t->arena };
    struct mst_advice advice;
    for (uint32_t i = 0; i < out->classes.n && !request.finding; i++)
        for (uint32_t k = 0; k < out->classes.v[i].devices.n; k++)
            if (!k || closeness(&out->classes.v[i].devices.v[k]) > closeness(request.finding))
                request.finding = &out->classes.v[i].devices.v[k];
    mst_advise(&request, &advice);
    out->fixes = advice.fixes;
    out->fixes_omitted = advice.omitted;
    out->never_fits = advice.never_fits;
    out->blame = advice.blame;
    out->fix_steps = advice.steps;
    out->cause = advice.cause;
    out->short_cause = advice.short_cause;
    out->why = advice.why;
    if (out->why.kind == MST_WHY_STAGES) /* the note only guesses at it */
        out->notes = MST_STR_NONE;
}

/* Whether pods name a missing group, and probably mean this one. */
static bool is_misspelt_elsewhere(const struct mst_cluster *c, uint32_t group)
{
    for (uint32_t row = 0; row < c->groups.n; row++)
        if (c->groups.v[row].live && !c->groups.v[row].known && mst_similar_group(c, row) == group)
            return true;
    return false;
}

/* Objects are missing that nothing here can stand in for, so no trial is possible. */
static struct mst_fix structural_fix(const struct mst_trial *t, struct mst_cause *ret_why)
{
    const struct mst_group_row *g = &t->placer.cluster->groups.v[t->entity.row];
    struct mst_fix fix = { .kind = MST_FIX_TREE };
    const struct mst_str hold =
        g->hold.n ? g->hold : mst_group_unavailable(t->placer.cluster, t->entity.row, t->arena);
    if (hold.n) {
        *ret_why = (struct mst_cause){ .kind = g->hold.n ? MST_WHY_HELD : MST_WHY_UNREADABLE,
                                       .detail = hold };
        fix.text = mst_arena_printf(t->arena, "resolve what holds the group: %s", hold.p);
    } else if (g->known || g->composite) {
        fix = mst_explain_tree_fix(t, ret_why);
    }
    const int64_t missing =
        g->declared_min_count - g->all_count - mst_successes_count(t->engine, t->entity.row);
    const uint32_t queued = mst_group_is_hidden(t->placer.cluster, t->entity.row)
                                ? t->attempt.member_count
                                : t->member_count;
    if (!fix.text.p && !g->composite && !queued && missing > 0 &&
        !is_misspelt_elsewhere(t->placer.cluster, t->entity.row)) {
        fix.kind = MST_FIX_MEMBERS;
        fix.count = (uint32_t)missing;
        const struct mst_cluster *c = t->placer.cluster;
        const uint32_t pod = mst_tree_first_pod(c, mst_group_root(c, t->entity.row));
        const struct mst_str job =
            g->adapted && pod != MST_ROW_NONE ? mst_catalog_job(t->catalog, c, pod) : MST_STR_NONE;
        const struct mst_str verb =
            job.n ? mst_arena_printf(t->arena, "resolve what keeps %s from creating", job.p)
                  : MST_STR("create");
        const struct mst_group_row shown = mst_shown_row(c, t->entity.row);
        if (!g->adapted)
            *ret_why = (struct mst_cause){ .kind = MST_WHY_TOO_FEW,
                                           .object = shown.name,
                                           .have = shown.all_count,
                                           .need = shown.declared_min_count };
        const struct mst_str lack =
            g->masters && shown.split
                ? MST_STR(MST_LACKS_MASTER)
                : mst_arena_printf(t->arena, "it has %u of %lld", shown.all_count,
                                   (long long)shown.declared_min_count);
        fix.text = mst_arena_printf(t->arena, "%s %u more pod%s of %s (%s)", verb.p, fix.count,
                                    mst_plural(fix.count), shown.name.p, lack.p);
        const char *text = fix.text.p;
        MST_EACH_TREE_POD (old, c, t->entity.row)
            if (c->pods.v[old].deleting) /* Some controllers replace only a pod that has stopped. */
                fix.text =
                    mst_arena_printf(t->arena, "%s; it may be waiting for the end of its pod %s",
                                     text, c->pods.v[old].name.p);
    }
    return fix;
}

void mst_explain_fixes(const struct mst_trial *t, struct mst_preview *preview,
                       struct mst_explanation *out)
{
    const struct mst_cluster *c = t->placer.cluster;
    struct mst_trial of_group = *t;
    if (!mst_ref_is_group(t->entity) && t->member_count &&
        c->pods.v[t->entity.row].group != MST_ROW_NONE)
        of_group.entity = mst_group_ref(c, mst_pod_root(c, t->entity.row));
    struct mst_ref subject = of_group.entity;
    out->fixes.v = MST_NEW_N(t->arena, struct mst_fix, MST_FIXES_MAX);
    if (mst_ref_is_group(subject)) {
        struct mst_cause why = {};
        out->fixes.v[0] = structural_fix(&of_group, &why);
        if (why.kind && out->queued)
            mst_explanation_set_cause(out, why, t->arena);
        out->fixes.n = out->fixes.v[0].text.n > 0;
        subject = mst_group_ref(c, mst_group_root(c, subject.row));
    }
    for (uint32_t i = 0; i < t->member_count && !out->feasible; i++)
        if (t->members[i].state == MST_MEMBER_REJECTED && t->members[i].pick.by_extender) {
            out->why.kind = MST_WHY_EXTENDER;
            out->cause = out->short_cause = MST_STR("rejected by an extender");
            return;
        }
    const mst_kinds lacking = mst_members_lack(t->placer.fw, t->members, t->member_count);
    if (lacking && !out->feasible) { /* no edit of the pods or nodes helps */
        out->cause = mst_apis_reason(&c->apis, lacking, t->arena);
        out->why = (struct mst_cause){ .kind = MST_WHY_UNREADABLE, .detail = out->cause };
        out->short_cause = MST_STR("unavailable API");
        return;
    }
    const bool settled = out->feasible && of_group.entity.kind == t->entity.kind;
    if (!out->fixes.n && out->queued && !settled && !t->attempt.waits)
        find_remedies(t, preview, subject, out);
    if (!out->fixes.n && t->refusal.p)
        out->fixes.v[out->fixes.n++] = (struct mst_fix){
            MST_FIX_TREE,
            .text = mst_arena_printf(t->arena, "correct the %s: %.*s",
                                     mst_shown_kind(c, subject) == MST_ENTITY_COMPOSITE ? "tree"
                                                                                        : "group",
                                     MST_ARG(t->refusal))
        };
    if (!out->fixes.n && !out->cause.n && out->feasible)
        out->fixes.v[out->fixes.n++] =
            (struct mst_fix){ MST_FIX_NOTHING_NEEDED, .tried = true,
                              .text = MST_STR("none needed: the next attempt would succeed") };
}

void mst_explain_merge_advice(struct mst_explanation *e, struct mst_arena *arena)
{
    struct mst_situation *s = &e->situation;
    if (s->layer != MST_LAYER_TEAM_QUEUE || !s->advice.n || !e->fixes.n || !e->fixes.v->wait_s.set)
        return;
    const mst_fixes all = { MST_NEW_N(arena, struct mst_fix, e->fixes.n + 1), e->fixes.n + 1 };
    memcpy(all.v, e->fixes.v, e->fixes.n * sizeof(*all.v));
    all.v[e->fixes.n] = (struct mst_fix){ MST_FIX_WAIT_JOBS, .text = s->advice, .tried = true };
    mst_fixes_sort(all, true);
    e->fixes = all;
    s->advice = MST_STR_NONE;
}

void mst_explain_unremedied(struct mst_explanation *e)
{
    struct mst_situation *s = &e->situation;
    if (!s->pending || e->fixes.n || e->fixes_omitted || s->advice.n)
        return;
    if (e->awaits_victims)
        s->advice = MST_STR(MST_ADVICE_PREDECESSORS);
    else if (s->evicts.n)
        s->advice = MST_STR(
            "none is needed if those evictions are acceptable; otherwise lower its priority");
    else if (e->feasible && s->layer != MST_LAYER_SCHEDULER)
        s->advice = MST_STR("none is needed beyond what the input adds to the cluster");
    else if (e->feasible)
        s->advice = MST_STR("unknown: nothing in the input holds it back; if it stays pending, "
                            "check that its scheduler runs, and read its log");
    else if (e->why.kind == MST_WHY_CONTROL_PLANE)
        s->advice = MST_STR("add a worker node, or remove or tolerate that taint (not verified)");
    else if (e->why.kind == MST_WHY_OTHER_POOLS)
        s->advice = MST_STR("have an administrator add one of those values, in full, to the "
                            "queue's pools (not verified)");
    else if (e->why.kind == MST_WHY_BAD_SELECTOR)
        s->advice = MST_STR("correct that selector, and recreate the claim (not verified)");
    else if (e->why.kind == MST_WHY_EXTENDER)
        s->advice = MST_STR("unknown: muster cannot try changes against an extender's rules; see "
                            "its reasons and its log");
    else
        s->advice = MST_STR("unknown: muster found no change that lets it start");
}
