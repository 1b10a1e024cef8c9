/*
 * gen_elastic.c - some owners are elastic: PyTorchJobs with or without a master, and RayClusters
 * that autoscale. They get workers beyond their minimum, which may be one.
 *
 * A job with a master, a head or a rank 0 has roles, and is a tree for the scheduler.
 */
#include "members.h"

#define METADATA                                                                                   \
    "'metadata':{'name':'g%d','uid':'g%d-%d',%s'annotations':{'scheduling.muster/gang':'true'}},"
#define RAY_JOB                                                                                    \
    "'ownerReferences':[{'apiVersion':'ray.io/v1','kind':'RayJob','name':'j','uid':'j'}],"

bool sim_has_ranks(const struct sim_world *w, int group)
{
    const struct sim_group *g = &w->groups[group];
    return g->elastic && g->roles && g->owner_kind == SIM_PYTORCH_JOB && group % 2;
}

struct mst_object *sim_elastic_object(struct sim_world *w, int i)
{
    const struct sim_group *g = &w->groups[i];
    const bool has_master = g->roles && !sim_has_ranks(w, i);
    const int workers = has_master ? g->min - 1 : g->min;
    const char *owner = g->of_ray_job ? RAY_JOB : "";
    struct mst_object *o;
    if (g->owner_kind == SIM_RAY_CLUSTER)
        o = sim_object(w,
                       "{'apiVersion':'ray.io/v1','kind':'RayCluster'," METADATA
                       "'spec':{'enableInTreeAutoscaling':true,'headGroupSpec':{},"
                       "'workerGroupSpecs':[{'minReplicas':%d,'maxReplicas':%d}]},"
                       "'status':{'conditions':[{'type':'RayClusterProvisioned','status':'%s'}]}}",
                       i, i, g->life, owner, workers, SIM_PODS, g->provisioned ? "True" : "False");
    else
        o = sim_object(w,
                       "{'apiVersion':'kubeflow.org/v1','kind':'PyTorchJob'," METADATA
                       "'spec':{'elasticPolicy':{'minReplicas':%d},"
                       "'pytorchReplicaSpecs':{%s'Worker':{'replicas':%d}}}}",
                       i, i, g->life, owner, workers, has_master ? "'Master':{}," : "", SIM_PODS);
    sim_annotate_foreign(w, g, &o->u.meta);
    return o;
}

static void begin(struct sim *s)
{
    struct sim_world *w = &s->world;
    for (struct sim_group *g = w->groups; g < w->groups + SIM_GROUPS; g++) {
        if (g->form != SIM_OWNER || g->led || !sim_chance(w, 75))
            continue;
        g->elastic = true;
        g->owner_kind = sim_chance(w, 33) ? SIM_RAY_CLUSTER : SIM_PYTORCH_JOB;
        g->roles = g->owner_kind == SIM_RAY_CLUSTER || sim_chance(w, 50);
    }
}

static void scale_up(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int group = sim_draw(w, SIM_GROUPS);
    const struct sim_group *g = &w->groups[group];
    if (!g->elastic || !g->live || !sim_chance(w, 30))
        return;
    const struct sim_members m = sim_members_of(s, group);
    sim_add_pods(s, group, g->min + 1 + sim_draw(w, 2) - sim_total(sim_plus(m.live, m.waiting)));
}

static void decorate(struct sim *s, const struct sim_pod *p, struct mst_pod *pod)
{
    struct sim_world *w = &s->world;
    if (p->group == SIM_NONE || !w->groups[p->group].elastic)
        return;
    const bool is_head = w->groups[p->group].roles && p->role == 0;
    if (w->groups[p->group].owner_kind == SIM_RAY_CLUSTER) {
        sim_label(w, &pod->meta, "ray.io/node-type", mst_str_of(is_head ? "head" : "worker"));
        return;
    }
    const bool has_ranks = sim_has_ranks(w, p->group);
    if (has_ranks) /* Such a job may evict a spare rank for its rank 0. */
        pod->spec.restart_policy = sim_sym(w, "OnFailure");
    sim_label(w, &pod->meta, "training.kubeflow.org/replica-type",
              mst_str_of(is_head && !has_ranks ? "master" : "worker"));
    if (has_ranks)
        sim_label(w, &pod->meta, "training.kubeflow.org/replica-index",
                  mst_arena_printf(&w->event, "%u", is_head ? 0 : SIM_PODS + p->uid));
}

const struct sim_feature sim_feature_elastic = {
    .name = "elastic",
    .percent = 70,
    .muster_only = true,
    .begin = begin,
    .op = scale_up,
    .decorate = decorate,
};
