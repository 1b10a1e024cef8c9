/*
 * churn.h - a cluster of constant size whose pods never repeat a name, on a scheduler_rig.h.
 *
 * Every pod has a label value of its own. Every job of eight pods has its own namespace, label key,
 * image and node selector key, and replaces a label, a taint and an extended resource of one node.
 * Every 16th job has anti-affinity. One pod of each job belongs to another scheduler.
 */
#ifndef MST_CHURN_H
#define MST_CHURN_H

#include "codec/json.h"
#include "scheduler_rig.h"

enum { CHURN_JOB_PODS = 8 };

struct churn {
    struct rig rig;
    uint32_t nodes, live_jobs;
    uint32_t jobs, bound; /* so far */
};

/* `json` uses single quotes and is in the rig's arena. */
static inline void churn_apply(struct churn *c, struct mst_str json)
{
    struct rig *rig = &c->rig;
    struct mst_api api = { .syms = rig->syms, .arena = &rig->arena, .diags = &rig->diags };
    const struct mst_value *doc;
    struct mst_err err;
    for (char *p = (char *)json.p; (p = strchr(p, '\''));)
        *p = '"';
    const mst_rc rc =
        mst_json_parse(json, &(struct mst_json_options){ 0 }, &rig->arena, &rig->diags, &doc, &err);
    mst_assert(rc == MST_OK);
    mst_api_decode(&api, doc, tell, rig);
    mst_assert(!rig->diags.error_count);
}

static inline void churn_node(struct churn *c, uint32_t job)
{
    const uint32_t node = job % c->nodes;
    churn_apply(c, mst_arena_printf(&c->rig.arena,
                                    "{'apiVersion':'v1','kind':'Node','metadata':{'name':'n%u',"
                                    "'labels':{'host':'n%u','revision':'r%u'}},'spec':{'taints':"
                                    "[{'key':'t%u','effect':'PreferNoSchedule'}]},'status':"
                                    "{'allocatable':{'cpu':'64','pods':'110','e.com/r%u':'1'}}}",
                                    node, node, job, job, job / 16));
}

static inline void churn_pod(struct churn *c, uint32_t job, uint32_t index)
{
    struct mst_arena *arena = &c->rig.arena;
    const uint32_t pod = job * CHURN_JOB_PODS + index;
    const struct mst_str foreign =
        mst_arena_printf(arena, "'schedulerName':'other','nodeName':'n%u',", job % c->nodes);
    const struct mst_str anti =
        mst_arena_printf(arena,
                         ",'podAntiAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':["
                         "{'topologyKey':'host','labelSelector':{'matchLabels':{'job-%u':'x'}}}]}",
                         job);
    churn_apply(c, mst_arena_printf(arena,
                                    "{'apiVersion':'v1','kind':'Pod','metadata':{'name':'p%u',"
                                    "'namespace':'ns%u','uid':'u%u','labels':{'job-%u':'x',"
                                    "'id':'%036u'}},'spec':{%s'containers':[{'name':'c','image':"
                                    "'app:%u','resources':{'requests':{'cpu':'1'}}}],"
                                    "'affinity':{'nodeAffinity':{"
                                    "'requiredDuringSchedulingIgnoredDuringExecution':{"
                                    "'nodeSelectorTerms':[{'matchExpressions':[{'key':'avoid-%u',"
                                    "'operator':'DoesNotExist'}]}]}}%s}}}",
                                    index, job, pod, job, pod, index ? "" : foreign.p, job, job,
                                    job % 16 ? "" : anti.p));
}

static inline void churn_delete(mst_kind kind, struct mst_meta meta)
{
    struct mst_object object = { .kind = kind };
    const struct mst_reflector *feed = feed_of(kind);
    object.u.meta = meta;
    feed->options.gone(feed->options.ctx, &object);
}

static inline void churn_delete_job(struct churn *c, uint32_t job)
{
    struct mst_arena *arena = &c->rig.arena;
    const struct mst_str ns = mst_arena_printf(arena, "ns%u", job);
    for (uint32_t i = 0; i < CHURN_JOB_PODS; i++)
        churn_delete(MST_KIND_POD,
                     (struct mst_meta){
                         .name = mst_arena_printf(arena, "p%u", i),
                         .namespace_ = mst_sym_of(c->rig.syms, ns),
                         .uid = mst_arena_printf(arena, "u%u", job * CHURN_JOB_PODS + i),
                     });
    churn_delete(MST_KIND_NAMESPACE, (struct mst_meta){ .name = ns });
}

/* Replaces the oldest job. the_writer->seen has the bindings of the new one. */
static inline void churn_job(struct churn *c)
{
    const uint32_t job = c->jobs++;
    mst_arena_reset(&c->rig.arena);
    the_writer->seen.n = 0;
    if (job >= c->live_jobs)
        churn_delete_job(c, job - c->live_jobs);
    churn_node(c, job);
    churn_apply(c, mst_arena_printf(&c->rig.arena,
                                    "{'apiVersion':'v1','kind':'Namespace',"
                                    "'metadata':{'name':'ns%u'}}",
                                    job));
    for (uint32_t i = 0; i < CHURN_JOB_PODS; i++)
        churn_pod(c, job, i);
    turn(&c->rig);
    c->bound += the_writer->pending;
    answer_binds();
}

/* End it with rig_done. */
static inline void churn_init(struct churn *c, uint32_t nodes, uint32_t live_jobs, bool leads)
{
    *c = (struct churn){ .nodes = nodes, .live_jobs = live_jobs };
    rig_init(&c->rig, NULL, false);
    for (uint32_t i = 0; i < nodes; i++)
        churn_node(c, i);
    sync_all();
    if (leads)
        lead(&c->rig);
}

#endif
