/*
 * foreign_reason.c - another scheduler refuses pods, and neither a trial nor a queue explains it.
 *
 * Its report becomes the cause. muster adds only what the input shows about it.
 */
#include "cluster/nominees.h"
#include "diagnosis/queues_internal.h"

#define POOL "kai.scheduler/node-pool"

/* Drops what the scheduling framework puts around the reasons of its plugins. */
static const char *reason_in(struct mst_diagnosis *d, struct mst_str report)
{
    const char *text = mst_arena_str(&d->arena, report).p;
    const char *start = strstr(text, " nodes are available: ");
    start = start ? strchr(start, ':') + 2 : text;
    const char *end = strstr(start, ". preemption: ");
    return end ? PHRASE(d, "%.*s", (int)(end - start), start) : start;
}

/* Each of KAI's schedulers sees only the objects of its node pool. */
static const char *pool_of(struct mst_diagnosis *d, const struct mst_meta *meta)
{
    const struct mst_str pool = mst_label_text(d->syms, meta, POOL);
    return pool.n ? PHRASE(d, POOL "=%.*s", MST_ARG(pool)) : "no label " POOL;
}

static struct mst_wait about_queue(struct mst_diagnosis *d, const struct mst_pod *pod,
                                   const char *reason)
{
    const bool kai = strcmp(SYM_TEXT(d, pod->spec.scheduler_name), "kai-scheduler") == 0;
    const struct mst_str queue =
        mst_foreign_member_of(d, kai ? MST_TEAMS_KAI : MST_TEAMS_VOLCANO, pod).queue;
    const struct mst_served *found =
        mst_apiserver_find(d->server, kai ? MST_KIND_KAI_QUEUE : MST_KIND_VOLCANO_QUEUE,
                           MST_STR(""), queue);
    if (kai && found && strstr(reason, PHRASE(d, "'%.*s' does not exist", MST_ARG(queue)))) {
        const char *its = pool_of(d, &found->object.u.meta), *own = pool_of(d, &pod->meta);
        if (strcmp(its, own) == 0)
            return mst_wait_unknown(d, "the input does have that Queue", "see KAI's log");
        return (struct mst_wait){
            .advice = TEXT(d, "that Queue exists, but has %s, and the pod has %s: make them agree",
                           its, own)
        };
    }
    if (queue.n && !found)
        return mst_wait_unseen(d, PHRASE(d, "Queue %.*s", MST_ARG(queue)),
                               kai ? "queues.scheduling.run.ai" : MST_VOLCANO_QUEUES);
    return mst_wait_unknown(d, "muster finds no bound that explains that reason",
                            PHRASE(d, "ask the administrator of %s about its queue%s%.*s",
                                   SYM_TEXT(d, pod->spec.scheduler_name), queue.n ? " " : "",
                                   MST_ARG(queue)));
}

static struct mst_str advice_for(struct mst_diagnosis *d, const struct mst_pod *pod,
                                 const char *reason)
{
    if (strstr(reason, "scheduler-enforced node affinity"))
        return MST_STR("that scheduler uses only nodes with certain labels (dedicatedNodes or "
                       "addedAffinity); unless they have changed since, pass its --config");
    if (strstr(reason, mst_nominee_texts[MST_NOMINEE_RESTART].reason))
        return MST_STR("wait some minutes: muster holds those nodes for a job that has lost its "
                       "pods, and frees them unless that job returns");
    if (strcasestr(reason, "queue") || strcasestr(reason, "quota"))
        return about_queue(d, pod, reason).advice;

    return TEXT(d,
                MST_WAIT_IS_UNKNOWN
                "muster finds no such obstacle: unless the cluster has changed since, ask the "
                "administrator of %s which plugin or extender gives that reason",
                SYM_TEXT(d, pod->spec.scheduler_name));
}

void mst_note_foreign_reason(struct mst_diagnosis *d, const struct mst_pod *pod,
                             struct mst_arena *arena, struct mst_explanation *e)
{
    const char *reason = reason_in(d, e->situation.reported);
    APPEND(arena, e->cause, ": %s", reason);
    e->situation.advice = mst_arena_str(arena, advice_for(d, pod, reason));
}

void mst_note_foreign_hold(struct mst_diagnosis *d, struct mst_str hold, struct mst_arena *arena,
                           struct mst_explanation *e)
{
    struct mst_situation *s = &e->situation;
    /* The hold must name that scheduler. A report that does so too comes from muster itself. */
    const char *need = mst_arena_printf(arena, " needs %.*s's ", MST_ARG(s->scheduler)).p;
    if (!s->reported.n || mst_str_is(s->scheduler, "muster") || !mst_str_contains(hold, need) ||
        mst_str_contains(s->reported, need))
        return;
    s->layer = MST_LAYER_SCHEDULER;
    e->fixes.n = 0;
    e->short_cause = MST_STR("its scheduler has refused it");
    e->cause = mst_arena_printf(arena, "pending: its scheduler %.*s has refused it: %s",
                                MST_ARG(s->scheduler), reason_in(d, s->reported));
    s->advice =
        mst_arena_printf(arena,
                         MST_WAIT_IS_UNKNOWN "muster cannot try such a gang (%.*s): act on "
                                             "that reason, or ask the administrator of %.*s",
                         MST_ARG(hold), MST_ARG(s->scheduler));
}
