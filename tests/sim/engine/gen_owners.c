/*
 * gen_owners.c - some groups outside the tree are inferred from a PyTorchJob, Job or RayCluster.
 *
 * The owner takes the place of the group object, so it arrives before or after its pods, and is
 * resized, deleted and replaced. The garbage collector removes the pods of an earlier one late.
 */
#include "api/availability.h"
#include "members.h"

#define OWNER_WAIT_NS (30 * SIM_SECOND)
#define FAILURE_TARGET ",'status':{'conditions':[{'type':'FailureTarget','status':'True'}]}"
#define GUIDES_POLICY                                                                              \
    ",'podFailurePolicy':{'rules':[{'action':'Ignore','onPodConditions':[{'type':'"                \
    "DisruptionTarget'}]}]}"

static const struct {
    const char *api_version, *kind;
    const char *before, *after; /* the spec around a number */
    int others;                 /* pods that the number leaves out */
} owners[] = {
    [SIM_PYTORCH_JOB] = { "kubeflow.org/v1", "PyTorchJob",
                          "'pytorchReplicaSpecs':{'Master':{},'Worker':{'replicas':", "}}", 1 },
    [SIM_BATCH_JOB] = { "batch/v1", "Job", "'completions':1000,'parallelism':", "", 0 },
    [SIM_RAY_CLUSTER] = { "ray.io/v1", "RayCluster",
                          "'headGroupSpec':{},'workerGroupSpecs':[{'replicas':", "}]", 1 },
};

/* A job that has started is annotated, because the checks do not model one that is spared. */
static bool rests_on_evidence(const struct sim *s, int group)
{
    const struct sim_world *w = &s->world;
    bool started = false;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (p->group != group)
            continue;
        const bool placed = sim_node_of(s, i) != SIM_NONE || s->attempts[i].preparing;
        const bool stranger = p->ownerless || p->owner_life != w->groups[group].life;
        started |= p->succeeded || (p->live && (placed || stranger));
    }
    return !started && w->groups[group].owner_kind == SIM_BATCH_JOB && w->groups[group].min > 1;
}

struct mst_object *sim_owner_object(struct sim *s, int i)
{
    struct sim_world *w = &s->world;
    const struct sim_group *g = &w->groups[i];
    const int k = g->owner_kind;
    w->groups[i].unasked = rests_on_evidence(s, i);
    struct mst_object *o =
        g->unasked
            ? sim_object(
                  w,
                  "{'apiVersion':'batch/v1','kind':'Job','metadata':{'name':'g%d','uid':'g%d-%d'},"
                  "'spec':{'parallelism':%d,'template':{'spec':{'containers':[{'name':'c',"
                  "'args':['--nnodes=%d'],'resources':{'limits':{'nvidia.com/gpu':1}}}]}}}}",
                  i, i, g->life, g->min, g->min)
            : sim_object(w,
                         "{'apiVersion':'%s','kind':'%s','metadata':{'name':'g%d','uid':'g%d-%d',"
                         "'annotations':{'scheduling.muster/gang':'true'}},'spec':{%s%d%s}%s}",
                         owners[k].api_version, owners[k].kind, i, i, g->life, owners[k].before,
                         g->min - owners[k].others, owners[k].after,
                         g->failing ? FAILURE_TARGET : "");
    sim_annotate_foreign(w, g, &o->u.meta);
    return o;
}

bool sim_owner_is_overdue(const struct sim *s, const struct sim_group *g)
{
    return g->form == SIM_OWNER && !g->live && s->now - g->pending_ns >= OWNER_WAIT_NS;
}

static void begin(struct sim *s)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_GROUPS; i++) {
        struct sim_group *g = &w->groups[i];
        if (sim_parent(w, i) != SIM_NONE || !sim_chance(w, 60))
            continue;
        g->form = SIM_OWNER;
        g->roles = false;
        g->owner_kind = sim_draw(w, MST_COUNT(owners));
    }
}

/* The Jobs of the other groups are ordinary ones. */
static void list(struct sim *s)
{
    static const mst_kind kinds[] = { MST_KIND_JOB, MST_KIND_RAY_CLUSTER };
    struct sim_world *w = &s->world;
    for (size_t i = 0; i < MST_COUNT(kinds); i++) {
        const struct mst_object report = mst_api_report(kinds[i], MST_API_AVAILABLE, &w->event);
        sim_send(s, MST_EVENT_SET, &report);
    }
    for (int i = 0; i < SIM_GROUPS; i++)
        if (sim_has_job(i))
            sim_send(s, MST_EVENT_SET,
                     sim_object(w,
                                "{'apiVersion':'batch/v1','kind':'Job','metadata':{'name':'j%d',"
                                "'uid':'j%d'},'spec':{'parallelism':5%s}}",
                                i, i, i % 2 ? GUIDES_POLICY : ""));
}

static void pod_added(struct sim *s, int pod)
{
    struct sim_world *w = &s->world;
    struct sim_pod *p = &w->pods[pod];
    if (p->group == SIM_NONE || w->groups[p->group].form != SIM_OWNER)
        return;
    struct sim_group *g = &w->groups[p->group];
    /* As far as the engine knows: it looks at a gang once in a step. */
    bool pending = s->group_changed[p->group] == s->steps || g->sent_step == s->steps;
    for (int i = 0; i < SIM_PODS; i++)
        pending |= i != pod && w->pods[i].live && w->pods[i].group == p->group &&
                   (w->pods[i].node == SIM_NONE || w->pods[i].dirty);
    if (!pending || !g->pending_ns)
        g->pending_ns = s->now;
    g->added_ns = s->now - s->now % SIM_SECOND; /* as in its creationTimestamp */
    p->owner_life = g->life;
    p->other_scheduler = false; /* it would be no member */
}

static void decorate(struct sim *s, const struct sim_pod *p, struct mst_pod *pod)
{
    struct sim_world *w = &s->world;
    /* Another scheduler's pod must change nothing for a gang that is not adopted. */
    const bool outsider = p->group == SIM_NONE && p->other_scheduler && !p->succeeded;
    const int group = outsider ? (int)(p->uid % SIM_GROUPS) : p->group;
    if (group == SIM_NONE || w->groups[group].form != SIM_OWNER)
        return;
    const int k = w->groups[group].owner_kind;
    if (!outsider)
        w->groups[group].sent_step = s->steps;
    pod->meta.owners.v = MST_NEW(&w->event, struct mst_owner);
    pod->meta.owners.n = 1;
    pod->meta.owners.v[0] =
        (struct mst_owner){ .api_version = mst_str_of(owners[k].api_version),
                            .kind = mst_str_of(owners[k].kind),
                            .name = sim_name(&w->event, 'g', group),
                            .uid = mst_arena_printf(&w->event, "g%d-%d", group, p->owner_life),
                            .controller = { true, true } };
}

/* Only a PyTorchJob keeps its succeeded pods: those of a Job are counted by its status. */
static bool is_garbage(const struct sim_world *w, const struct sim_pod *p)
{
    if (p->group == SIM_NONE || w->groups[p->group].form != SIM_OWNER)
        return false;
    const struct sim_group *g = &w->groups[p->group];
    return p->succeeded ? p->owner_life != g->life || g->owner_kind
                        : p->live && !p->deleting && p->owner_life != g->life;
}

static bool sync(struct sim *s, int percent)
{
    struct sim_world *w = &s->world;
    bool any = false;
    for (int i = 0; i < SIM_PODS; i++) {
        struct sim_pod *p = &w->pods[i];
        if (!is_garbage(w, p) || !sim_chance(w, percent))
            continue;
        any = true;
        if (p->succeeded || p->node == SIM_NONE) {
            sim_remove_pod(s, i);
            continue;
        }
        sim_trace(s, "  p%d is collected\n", i);
        p->deleting = true;
        sim_changed(s, SIM_NONE, p->group);
        sim_send_pod(s, i);
    }
    return any;
}

const struct sim_feature sim_feature_owners = {
    .name = "owners",
    .percent = 30,
    .muster_only = true,
    .begin = begin,
    .list = list,
    .pod_added = pod_added,
    .decorate = decorate,
    .sync = sync,
};
