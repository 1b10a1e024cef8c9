/*
 * doctor_native.c - mistakes in native groups that neither the API server nor a scheduler reports.
 */
#include "inspect/doctor_internal.h"
#include "remedy/nearest.h"

/* An absent Workload is no finding, because the input may hold only a part of the job's objects. */
static void check_template(struct doctor *d, struct subject *s, const struct mst_pod_group *group)
{
    const struct mst_group_spec *spec = &group->spec;
    const struct mst_served *workload =
        mst_apiserver_find(&d->run->server, MST_KIND_WORKLOAD,
                           mst_sym_str(d->cluster->syms, group->meta.namespace_),
                           spec->workload_name);
    if (!workload || !workload->live || !spec->workload_template.n)
        return;
    struct mst_nearest nearest = { .given = spec->workload_template };
    MST_EACH_ITEM (template, workload->object.u.workload.templates) {
        if (template->composite != group->composite)
            continue;
        if (mst_str_eq(template->spec.template_name, nearest.given))
            return;
        (void)mst_nearest_consider(&nearest, template->spec.template_name);
    }
    warning(d, s, "missing-template",
            TEXT(d, "names the template %.*s, which the Workload %.*s does not have",
                 MST_ARG(nearest.given), MST_ARG(spec->workload_name)),
            nearest.best.n
                ? TEXT(d, "did you mean %.*s? Correct spec.workloadRef.templateName",
                       MST_ARG(nearest.best))
                : MST_STR("correct spec.workloadRef.templateName, or add that template"));
}

/* A configuration tells which names muster serves, and a stored pod shows who has taken it. */
static void check_scheduler(struct doctor *d, struct subject *s)
{
    const struct mst_pod *pod = s->first;
    const struct mst_scenario *scenario = d->run->server.scenario;
    if (!pod || s->other || d->options->configured || scenario->api.upstream)
        return;
    const struct mst_served *served =
        mst_apiserver_find(&d->run->server, MST_KIND_POD,
                           mst_sym_str(d->cluster->syms, pod->meta.namespace_), pod->meta.name);
    if (!served || scenario->docs.v[served->doc].origin != MST_DOC_WRITTEN || served->came_bound)
        return;
    if (strcmp(text_of(d, pod->spec.scheduler_name), "default-scheduler") == 0)
        warning(d, s, "default-scheduler",
                MST_STR("its pods name the default scheduler, so beside kube-scheduler muster "
                        "never sees them"),
                MST_STR("add schedulerName: muster to the pods or their template, unless muster is "
                        "the default scheduler"));
}

void mst_doctor_check_native(struct doctor *d, struct subject *s)
{
    const struct mst_group_row *g = &d->cluster->groups.v[s->ref.row];
    if (g->adapted || !g->known)
        return;
    const struct mst_served *served =
        mst_apiserver_find(&d->run->server,
                           g->composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP,
                           mst_sym_str(d->cluster->syms, g->ns), g->name);
    if (served)
        check_template(d, s, &served->object.u.group);
    if (g->policy == MST_POLICY_GANG && root_of(d, s) == s)
        check_scheduler(d, s);
}
