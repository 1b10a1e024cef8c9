/*
 * gen_followers.c - some inferred groups are replicas of a LeaderWorkerSet with LeaderReady.
 *
 * Some are JobSets instead, whose second job waits for the first to be ready.
 * A pod is the leader if its group has none. Workers that do not exist get placeholders.
 */
#include "sim.h"

#define LWS "leaderworkerset.sigs.k8s.io/"
#define JOBSET "jobset.sigs.k8s.io/"

static struct mst_str template_of(struct sim_world *w, const struct sim_pod *p)
{
    MST_AUTO(mst_buf) json = { 0 };
    const long long gpus = sim_gpus(w, p->memory);
    mst_buf_printf(&json,
                   "{\"spec\":{\"containers\":[{\"name\":\"c\",\"resources\":{\"requests\":"
                   "{\"cpu\":\"%lldm\",\"memory\":\"%lld\"",
                   (long long)p->cpu, (long long)p->memory);
    if (gpus)
        mst_buf_printf(&json,
                       ",\"nvidia.com/gpu\":\"%lld\"},\"limits\":{\"nvidia.com/gpu\":\"%lld\"",
                       gpus, gpus);
    mst_buf_text(&json, "}}}]");
    if (p->zone != SIM_NONE)
        mst_buf_printf(&json, ",\"nodeSelector\":{\"zone\":\"z%d\"}", p->zone);
    if (p->tolerates)
        mst_buf_text(&json, ",\"tolerations\":[{\"key\":\"dedicated\",\"operator\":\"Exists\"}]");
    mst_buf_text(&json, "}}");
    return mst_arena_str(&w->event, mst_buf_span(&json));
}

/* A waiting job stays out of a gang with topology, and growth resizes pods without their owner. */
static bool is_job_set(const struct sim_world *w, int group)
{
    return group % 2 && !w->topology && !w->grows;
}

struct mst_object *sim_replica_object(struct sim_world *w, int i)
{
    const struct sim_group *g = &w->groups[i];
    const struct mst_str template = template_of(w, &(struct sim_pod){ .cpu = g->cpu,
                                                                      .memory = g->memory,
                                                                      .zone = g->zone,
                                                                      .tolerates = g->tolerates });
    w->groups[i].unasked = !is_job_set(w, i);
    struct mst_object *o =
        is_job_set(w, i)
            ? sim_object(
                  w,
                  "{'apiVersion':'jobset.x-k8s.io/v1alpha2','kind':'JobSet','metadata':{"
                  "'name':'g%d','uid':'g%d-%d','annotations':{'scheduling.muster/gang':'true'}},"
                  "'spec':{'replicatedJobs':[{'name':'a','template':{'spec':{'template':%s}}},"
                  "{'name':'b','dependsOn':[{'name':'a','status':'Ready'}],"
                  "'template':{'spec':{'parallelism':%d,'template':%s}}}]}}",
                  i, i, g->life, template.p, g->min - 1, template.p)
            : sim_object(
                  w,
                  "{'apiVersion':'leaderworkerset.x-k8s.io/v1','kind':'LeaderWorkerSet',"
                  "'metadata':{'name':'g%d','uid':'g%d-%d'},"
                  "'spec':{'startupPolicy':'LeaderReady','leaderWorkerTemplate':{'size':%d}}}",
                  i, i, g->life, g->min);
    o->u.meta.generation = 1 + g->edits;
    sim_annotate_foreign(w, g, &o->u.meta);
    return o;
}

const struct mst_value *sim_leader_source(struct sim_world *w, const struct sim_pod *p)
{
    return sim_parse(w, template_of(w, p));
}

bool sim_has_leader(const struct sim_world *w, int group)
{
    bool any = false;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        any |= p->live && p->group == group && p->leads && !p->deleting;
    }
    return any;
}

/* The checks know neither the labels of placeholders nor members that need more than those. */
static void begin(struct sim *s)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_GROUPS && !w->domains; i++) {
        struct sim_group *g = &w->groups[i];
        if (g->form != SIM_OWNER || !sim_chance(w, 70))
            continue;
        g->led = true;
        g->owner_kind = 0;
        g->extras.volume = SIM_NO_VOLUME;
        g->extras.device = SIM_NO_DEVICE;
    }
}

static void pod_added(struct sim *s, int pod)
{
    struct sim_world *w = &s->world;
    struct sim_pod *p = &w->pods[pod];
    p->leads = p->group != SIM_NONE && w->groups[p->group].led && !sim_has_leader(w, p->group);
    if (p->leads)
        sim_trace(s, "  p%d leads\n", pod);
}

static void decorate(struct sim *s, const struct sim_pod *p, struct mst_pod *pod)
{
    struct sim_world *w = &s->world;
    if (p->group == SIM_NONE || !w->groups[p->group].led)
        return;
    if (is_job_set(w, p->group)) {
        pod->meta.owners.v[0].api_version = MST_STR("batch/v1");
        pod->meta.owners.v[0].kind = MST_STR("Job");
        sim_label(w, &pod->meta, JOBSET "jobset-name", sim_name(&w->event, 'g', p->group));
        sim_label(w, &pod->meta, JOBSET "job-index", MST_STR("0"));
        sim_label(w, &pod->meta, JOBSET "replicatedjob-name", mst_str_of(p->leads ? "a" : "b"));
        return;
    }
    pod->meta.owners.v[0].api_version = MST_STR("apps/v1");
    pod->meta.owners.v[0].kind = MST_STR("StatefulSet");
    sim_label(w, &pod->meta, LWS "name", sim_name(&w->event, 'g', p->group));
    sim_label(w, &pod->meta, LWS "group-index", MST_STR("0"));
    sim_label(w, &pod->meta, LWS "worker-index", mst_str_of(p->leads ? "0" : "1"));
}

const struct sim_feature sim_feature_followers = {
    .name = "followers",
    .percent = 80,
    .muster_only = true,
    .begin = begin,
    .pod_added = pod_added,
    .decorate = decorate,
};
