/*
 * preflight_summary.c - findings about the cluster as a whole: version, forms of gang, other
 * schedulers, the order of a version change, and checks that had no input.
 */
#include "preflight/preflight.h"

#define NONE MST_STR_NONE

static bool serves(const struct mst_preflight *p, const char *resource)
{
    return mst_map_has(&p->served, mst_str_of(resource));
}

static void check_version(struct mst_preflight *p, const char *role, uint32_t minor)
{
    const struct mst_str object = MST_PREFLIGHT_TEXT(p, "%s v1.%u", role, minor);
    if (minor < MST_SERVER_OLDEST)
        MST_PREFLIGHT_ADD(p, BLOCKER, "version", object, MST_STR("too old for muster"),
                          MST_PREFLIGHT_TEXT(p, "use v1.%d or later", MST_SERVER_OLDEST));
    else if (minor > MST_SERVER_NEWEST)
        MST_PREFLIGHT_ADD(p, WARNING, "version", object,
                          MST_PREFLIGHT_TEXT(p, "changes after v1.%d are not checked",
                                             MST_SERVER_NEWEST),
                          MST_STR("use a newer release of muster"));
    else
        MST_PREFLIGHT_ADD(p, OK, "version", object, MST_STR("supported"), NONE);
}

static void check_native_gangs(struct mst_preflight *p)
{
    MST_AUTO(mst_buf) found = { 0 };
    static const char *const resources[] = { "v1beta1/podgroups", "v1alpha3/podgroups",
                                             "v1beta1/compositepodgroups",
                                             "v1alpha3/compositepodgroups" };
    const struct mst_str object = MST_STR("native PodGroups");
    for (size_t i = 0; i < MST_COUNT(resources); i++)
        if (serves(p, MST_PREFLIGHT_TEXT(p, "scheduling.k8s.io/%s", resources[i]).p))
            mst_buf_printf(&found, "%s%s", found.n ? ", " : "scheduling.k8s.io serves ",
                           resources[i]);
    if (p->to < 37)
        MST_PREFLIGHT_ADD(p, INFO, "gangs", object, MST_STR("need v1.37 or later"),
                          MST_STR("use pod labels"));
    else if (found.n)
        MST_PREFLIGHT_ADD(p, OK, "gangs", object, mst_buf_span(&found), NONE);
    else if (!p->live || p->discovery_failed)
        MST_PREFLIGHT_ADD(p, UNCHECKED, "gangs", object, MST_STR("the served APIs are unknown"),
                          MST_STR("run against the cluster"));
    else
        MST_PREFLIGHT_ADD(
            p, INFO, "gangs", object,
            MST_STR("not served; without the gate the server silently drops spec.schedulingGroup"),
            MST_STR("use pod labels, or run kube-apiserver with "
                    "--feature-gates=GenericWorkload=true "
                    "--runtime-config=scheduling.k8s.io/v1beta1=true"));
}

static void check_gangs(struct mst_preflight *p)
{
    static const char *const forms[][2] = {
        { "Coscheduling", "scheduling.x-k8s.io/v1alpha1/podgroups" },
        { "Koordinator", "scheduling.sigs.k8s.io/v1alpha1/podgroups" },
        { "Volcano", "scheduling.volcano.sh/v1beta1/podgroups" },
        { "KAI", "scheduling.run.ai/v2alpha2/podgroups" },
        { "Grove", "scheduler.grove.io/v1alpha1/podgangs" },
    };
    MST_PREFLIGHT_ADD(p, OK, "gangs", MST_STR("pod labels"),
                      MST_STR(
                          "pod-group.scheduling.sigs.k8s.io/name and /min-available need no API"),
                      NONE);
    check_native_gangs(p);
    for (size_t i = 0; i < MST_COUNT(forms); i++)
        if (serves(p, forms[i][1]))
            MST_PREFLIGHT_ADD(p, OK, "gangs", mst_str_of(forms[i][0]),
                              MST_PREFLIGHT_TEXT(p, "%s is served", forms[i][1]), NONE);
    if (serves(p, "resource.k8s.io/resourceclaims") && p->to < 34)
        MST_PREFLIGHT_ADD(
            p, WARNING, "devices", NONE,
            MST_STR(
                "muster needs resource.k8s.io/v1; pods with resource claims would stay pending"),
            MST_STR("leave those pods to kube-scheduler, or use v1.34 or later"));
}

static void check_scheduler(struct mst_preflight *p, const struct mst_other_scheduler *other)
{
    const struct mst_str key = MST_PREFLIGHT_TEXT(p, "%s/%s", other->ns.p, other->config_map.p);
    const struct mst_str clash =
        MST_PREFLIGHT_TEXT(p, "also schedules pods with schedulerName %.*s",
                           MST_ARG(p->scheduler_name));
    uint64_t same_name = other->same_name;
    if (other->configured &&
        (!other->config_map.n || !mst_map_get(&p->config_maps, key, &same_name)))
        MST_PREFLIGHT_ADD(p, UNCHECKED, "schedulers", other->object,
                          MST_STR("its --config file is not in a readable ConfigMap"),
                          MST_PREFLIGHT_TEXT(p, "check that it has no profile named %.*s",
                                             MST_ARG(p->scheduler_name)));
    else if (same_name && mst_str_is(p->scheduler_name, "default-scheduler"))
        MST_PREFLIGHT_ADD(p, WARNING, "schedulers", other->object, clash,
                          MST_STR("share its Lease (mode replace-kube-scheduler), or stop it"));
    else if (same_name)
        MST_PREFLIGHT_ADD(
            p, BLOCKER, "schedulers", other->object, clash,
            MST_STR("scale it to zero before muster starts, or give muster another name"));
}

static void check_nodes(struct mst_preflight *p)
{
    const struct mst_str remedy = MST_STR("give muster its own nodes (Helm value dedicatedNodes), "
                                          "or let it schedule all pods");
    if (p->shared_nodes)
        MST_PREFLIGHT_ADD(
            p, WARNING, "shared-nodes", NONE,
            MST_PREFLIGHT_TEXT(p,
                               "%.*s and another scheduler both have pods on %u node(s), such as "
                               "%s, and can overcommit them",
                               MST_ARG(p->scheduler_name), p->shared_nodes, p->shared_example.p),
            remedy);
    else if (p->own_pods)
        MST_PREFLIGHT_ADD(p, OK, "shared-nodes", NONE,
                          MST_STR("no node is shared with another scheduler"), NONE);
    else
        MST_PREFLIGHT_ADD(
            p, UNCHECKED, "shared-nodes", NONE,
            MST_PREFLIGHT_TEXT(p,
                               "no bound pod has schedulerName %.*s; two schedulers can "
                               "overcommit a node that they share",
                               MST_ARG(p->scheduler_name)),
            remedy);
}

static void describe_order(struct mst_preflight *p)
{
    const bool unknown = !p->from;
    if (p->from && (p->to > p->from + 1 || p->from > p->to + 1))
        MST_PREFLIGHT_ADD(p, WARNING, "order", NONE,
                          MST_STR("a control plane cannot skip a minor version"),
                          MST_PREFLIGHT_TEXT(p, "go to v1.%u first",
                                             p->to > p->from ? p->from + 1 : p->from - 1));
    if (unknown || p->to > p->from)
        MST_PREFLIGHT_ADD(
            p, INFO, "order", MST_STR("upgrade"),
            MST_STR("muster and its RBAC rules, kube-apiserver, kube-controller-manager and "
                    "kube-scheduler, then kubelets. Enable gates on kube-apiserver first"),
            NONE);
    if (unknown || p->to < p->from)
        MST_PREFLIGHT_ADD(
            p, INFO, "order", MST_STR("downgrade"),
            MST_STR("kubelets, kube-scheduler and kube-controller-manager, then kube-apiserver. "
                    "muster can stay. Disable gates on kube-apiserver last"),
            NONE);
    if (p->to < 38 || p->from >= 38)
        return;
    MST_PREFLIGHT_ADD(
        p, INFO, "resizes", NONE,
        MST_STR("on v1.38 nodes, a deferred in-place resize evicts pods of lower priority"),
        MST_STR("to opt out, run each scheduler with "
                "--feature-gates=InPlacePodVerticalScalingSchedulerPreemption=false"));
    MST_PREFLIGHT_ADD(
        p, INFO, "messages", NONE,
        MST_STR("kube-scheduler v1.38 rewords the conditions of groups; muster's do not change"),
        MST_STR("let scripts match a condition's type and reason, not its message"));
}

static bool has_finding(const struct mst_preflight *p, const char *check)
{
    for (uint32_t i = 0; i < p->findings.list.n; i++)
        if (strcmp(p->findings.list.v[i].check, check) == 0)
            return true;
    return false;
}

/* A check without findings passed only if it had something to inspect. */
static void close_checks(struct mst_preflight *p)
{
    const struct {
        const char *check;
        bool inspected;
        const char *passed, *lacking, *remedy;
    } checks[] = {
        { "feature-gates", p->components > 0, "the components found name no removed gate",
          "no control plane pod or configuration was found",
          "pass the static pod manifests with -f; on a managed cluster the provider sets gates" },
        { "group-objects", p->live || p->groups, "no object has an obsolete API version",
          "the files have no Workload or PodGroup", "run against the cluster" },
        { "schedulers", p->live || p->pods, "no other scheduler pod uses this scheduler name",
          "the files have no pod", "run against the cluster" },
        { "metrics", p->monitors > 0, "no query uses a renamed metric",
          "no Prometheus rule or Grafana dashboard was found", "pass their files with -f" },
    };
    for (size_t i = 0; i < MST_COUNT(checks); i++) {
        if (has_finding(p, checks[i].check))
            continue;
        if (checks[i].inspected)
            MST_PREFLIGHT_ADD(p, OK, checks[i].check, NONE, mst_str_of(checks[i].passed), NONE);
        else
            MST_PREFLIGHT_ADD(p, UNCHECKED, checks[i].check, NONE, mst_str_of(checks[i].lacking),
                              mst_str_of(checks[i].remedy));
    }
}

void mst_preflight_conclude(struct mst_preflight *p)
{
    if (p->from)
        check_version(p, "server", p->from);
    else
        MST_PREFLIGHT_ADD(p, UNCHECKED, "version", NONE, MST_STR("the server's version is unknown"),
                          MST_STR("run against the cluster"));
    if (p->to != p->from)
        check_version(p, "target", p->to);
    check_gangs(p);
    if (!p->live)
        mst_preflight_check_roles(p);
    for (uint32_t i = 0; i < p->schedulers.n; i++)
        check_scheduler(p, &p->schedulers.v[i]);
    if (mst_str_is(p->scheduler_name, "default-scheduler") && !has_finding(p, "schedulers"))
        MST_PREFLIGHT_ADD(
            p, UNCHECKED, "schedulers", NONE,
            MST_STR("kube-scheduler may run outside the cluster's pods"),
            MST_STR("if you cannot stop it, as on a managed cluster, give muster another name"));
    check_nodes(p);
    mst_preflight_check_dedicated(p);
    mst_preflight_check_levels(p);
    mst_preflight_check_queues(p);
    mst_preflight_check_limits(p);
    mst_preflight_check_volcano(p);
    describe_order(p);
    close_checks(p);
}
