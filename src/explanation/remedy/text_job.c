/*
 * text_job.c - the words, fields and manifest lines of remedies that edit the job's objects.
 */
#include "adapters/adapters.h"
#include "adapters/inference.h"
#include "cluster/split.h"
#include "remedy/text_internal.h"

/* In each template with these MST_NEEDS_* bits. A volume must be that of the edit. */
static void spec_fields(struct mst_writing *w, const char *path, uint32_t needs)
{
    MST_EACH_ITEM (t, w->a->templates) {
        const struct mst_class *k = mst_advisor_class(w->a, t->pod);
        if (needs == MST_NEEDS_VOLUMES ? mst_class_mounts(w->a->cluster, k, w->edit->value)
                                       : (k->needs & needs) == needs)
            mst_write_field(w, mst_template_field(w->a, t, path));
    }
}

/* ---- groups ---- */

void mst_write_group_name(struct mst_writing *w, struct mst_change *c)
{
    MST_WRITE(w, "name the PodGroup %s in the pods", c->group.p);
    mst_buf_printf(&w->manifest, "schedulingGroup: {podGroupName: %s}\n",
                   mst_write_quoted(w, c->group));
    spec_fields(w, "spec.schedulingGroup", 0);
}

void mst_write_create_group(struct mst_writing *w, struct mst_change *c)
{
    const struct mst_pod_row *pod = &w->a->cluster->pods.v[w->a->pending.v[0]];
    const struct mst_edit *aligned = mst_aligned_class(w->a, w->draft);
    const bool has_class =
        aligned ? aligned->amount || aligned->never : pod->priority || pod->never_preempts;
    MST_WRITE(w, "create the PodGroup %s/%s%s", w->ns.p, c->group.p,
              has_class ? " with the priorityClassName of its pods" : "");
    mst_buf_printf(&w->manifest,
                   "apiVersion: scheduling.k8s.io/v1beta1\nkind: PodGroup\n"
                   "metadata: {name: %s, namespace: %s}\n"
                   "spec: {schedulingPolicy: {gang: {minCount: %u}}}\n",
                   mst_write_quoted(w, c->group), mst_write_quoted(w, w->ns), c->count);
}

/* A gate is a decision of its owner, such as a quota, so there is no command to remove it. */
void mst_write_gates(struct mst_writing *w, struct mst_change *c)
{
    const uint32_t pod = w->edit->pods.v[0];
    const char *gates = w->a->cluster->pods.v[pod].gates.p;
    if (!strstr(gates, "kueue.x-k8s.io/"))
        MST_WRITE(w, "wait until the owner of the scheduling gate%s %s releases %s",
                  strchr(gates, ' ') ? "s" : "", gates,
                  c->count == 1 ? c->pods.v[0].p : MST_PHRASE(w->a, "%u pods", c->count));
    else
        mst_buf_text(&w->text, "wait until Kueue admits it");
}

void mst_write_minimum(struct mst_writing *w, struct mst_minimum m, int64_t value)
{
    struct mst_field f = { .object = m.object, .path = m.path, .recreate = m.recreate };
    f.value = MST_ADVICE(w->a, "%lld", (long long)value);
    if (m.path.n)
        mst_write_field(w, f);
}

/* Returns the field, with its new value. */
static struct mst_minimum lower_minimum(struct mst_writing *w, const struct mst_change *c)
{
    struct mst_minimum m = mst_advisor_minimum(w->a, w->edit->group);
    m.value -= w->a->cluster->groups.v[w->edit->group].min_count - c->count;
    mst_write_minimum(w, m, m.value);
    return m;
}

void mst_write_min_count(struct mst_writing *w, struct mst_change *c)
{
    if (w->edit->staged) {
        mst_write_first_stage(w, c);
        return;
    }
    const struct mst_group_row *g = &w->a->cluster->groups.v[w->edit->group];
    const struct mst_minimum m = lower_minimum(w, c);
    const char *dot = m.path.n ? strrchr(m.path.p, strchr(m.path.p, '/') ? '/' : '.') : NULL;
    const bool named =
        mst_shown_in_tree(w->a->cluster, w->edit->group) && !(g->adapted && m.path.n);
    const long long now =
        m.path.n ? m.value
                 : c->count + mst_shown_row(w->a->cluster, w->edit->group).min_count - g->min_count;
    MST_WRITE(w, "lower %s%s%s", dot ? dot + 1 : "the minimum", named ? " of " : "",
              named ? c->group.p : "");
    MST_WRITE(w, " from %lld to %lld%s", now + (long long)g->min_count - c->count, now,
              w->edit->mistake ? ", the size of the job" : "");
    if (!m.resource.n)
        return;
    const char *value = MST_PHRASE(w->a, "%lld", now);
    mst_command_patch(w, w->ns, m.resource, m.path.p, value);
    /* The Job controller does not watch Workloads, and copies this only when the Job changes. */
    if (m.templated)
        mst_command_patch(w, w->ns,
                          MST_ADVICE(w->a, "podgroups.scheduling.k8s.io/%.*s", MST_ARG(g->name)),
                          "spec.schedulingPolicy.gang.minCount", value);
}

/* Without a command: the pods that remain must know the new size too. */
void mst_write_shrink(struct mst_writing *w, struct mst_change *c)
{
    const struct mst_group_row *g = &w->a->cluster->groups.v[w->edit->group];
    struct mst_field fields[2];
    const uint32_t n = mst_advisor_size_fields(w->a, w->edit->pods.v[0], c->pods.n, fields);
    const uint32_t left =
        c->count + mst_shown_row(w->a->cluster, w->edit->group).all_count - g->all_count;
    MST_WRITE(w, "shrink %s from %u to %u pod%s",
              mst_shown_in_tree(w->a->cluster, w->edit->group) ? c->group.p : "the job",
              left + c->pods.n, left, mst_plural(left));
    if (!mst_advisor_job(w->a, w->edit->pods.v[0]).n) {
        mst_buf_text(&w->text, " without ");
        mst_write_names(w, c->pods);
    }
    mst_buf_text(&w->text, ", if it can run at that size");
    for (uint32_t i = 0; i < n; i++)
        mst_write_field(w, fields[i]);
    (void)lower_minimum(w, c);
}

void mst_write_no_gang(struct mst_writing *w, struct mst_change *c)
{
    const struct mst_str job = w->a->templates.v[0].job;
    const char *path = mst_job_is(job, "cronjob") ? "spec.jobTemplate.metadata.annotations"
                                                  : "metadata.annotations";
    c->key = MST_STR(MST_ANN_GANG);
    c->value = MST_STR("false");
    mst_buf_text(&w->text, "let its pods start one by one, if they do not need each other");
    mst_buf_text(&w->manifest, "annotations: {" MST_ANN_GANG ": \"false\"}\n");
    if (job.n)
        mst_write_field(w, (struct mst_field){
                               .object = job, .path = mst_str_of(path), .recreate = true });
}

void mst_write_topology(struct mst_writing *w, struct mst_change *c)
{
    struct mst_field f = mst_topology_field(w->a, w->edit->group, w->edit->key);
    f.value = c->new_key;
    if (f.object.n)
        mst_write_field(w, f);
    if (!c->new_key.n) {
        MST_WRITE(w, "remove the topology constraint %s of %s", c->key.p, c->group.p);
        return;
    }
    MST_WRITE(w, "constrain %s to one %s instead of one %s", c->group.p, c->new_key.p, c->key.p);
    if (f.object.n ? strstr(f.path.p, "schedulingConstraints") != NULL
                   : !mst_name_is_adapted(c->group))
        mst_buf_printf(&w->manifest, "schedulingConstraints: {topology: [{key: %s}]}\n",
                       mst_write_quoted(w, c->new_key));
}

/* ---- claims ---- */

bool mst_class_mounts(const struct mst_cluster *c, const struct mst_class *k, mst_sym id)
{
    const struct mst_pod_volumes *volumes = mst_cluster_volumes(c, k->volumes);
    for (uint32_t i = 0; volumes && i < volumes->list.n; i++)
        if (volumes->list.v[i].id == id)
            return true;
    return false;
}

void mst_write_claim_name(struct mst_writing *w, struct mst_change *c)
{
    MST_WRITE(w, "use the claim %s instead of %s", c->new_value.p, c->value.p);
    mst_buf_printf(&w->manifest, "persistentVolumeClaim: {claimName: %s}\n",
                   mst_write_quoted(w, c->new_value));
    spec_fields(w, "spec.volumes", MST_NEEDS_VOLUMES);
}

void mst_write_claim(struct mst_writing *w, struct mst_change *c)
{
    const struct mst_str key = MST_ADVICE(w->a, "%s/%s", w->ns.p, c->value.p);
    const struct mst_stored *pvc = mst_volumes_get(w->a->cluster, MST_VOL_PVC, key);
    const bool exists = pvc != NULL;
    /* The scheduler tries no other zone by itself. */
    const bool was_ordered =
        exists && mst_meta_annotation(&pvc->object.u.meta, MST_ANN_VOLUME_ORDERED).n;
    MST_WRITE(w, "%s the PersistentVolumeClaim %s %s a volume that all nodes can mount%s",
              exists ? "bind" : "create", key.p, exists ? "to" : "with",
              was_ordered ? ", or select another zone for the job if its own has no storage" : "");
    if (!exists ||
        mst_advisor_find(w->a, MST_KIND_PVC, mst_sym_find(w->a->syms, w->ns), c->value).generated)
        return;
    mst_command_begin(w, "describe", w->ns);
    mst_command_operand(w, "pvc", c->value);
    mst_command_end(w, "");
}

void mst_write_move_volume(struct mst_writing *w, struct mst_change *c)
{
    MST_WRITE(w, "copy the data of the claim %s to a volume in %s=%s, and mount that", c->value.p,
              c->new_key.p, c->new_value.p);
    const struct mst_stored *pvc =
        mst_volumes_get(w->a->cluster, MST_VOL_PVC, MST_ADVICE(w->a, "%s/%s", w->ns.p, c->value.p));
    /* The gang for which the scheduler has ordered the volume may never have written to it. */
    if (pvc && mst_meta_annotation(&pvc->object.u.meta, MST_ANN_VOLUME_ORDERED).n)
        MST_WRITE(
            w,
            "; if it is still empty, recreate the claim and the job with the nodeSelector %s: %s",
            c->new_key.p, c->new_value.p);
    spec_fields(w, "spec.volumes", MST_NEEDS_VOLUMES);
}

void mst_write_template(struct mst_writing *w, struct mst_change *c)
{
    if (c->kind == MST_FIX_TEMPLATE) {
        MST_WRITE(w, "create the ResourceClaimTemplate %s/%s", w->ns.p, c->value.p);
        return;
    }
    MST_WRITE(w, "use the ResourceClaimTemplate %s instead of %s", c->new_value.p, c->value.p);
    mst_buf_printf(&w->manifest, "resourceClaimTemplateName: %s\n",
                   mst_write_quoted(w, c->new_value));
    MST_EACH_ITEM (t, w->a->templates) {
        const mst_claim_entries claims =
            t->entry.object ? t->entry.object->u.pod.spec.claims : (mst_claim_entries){ 0 };
        for (uint32_t i = 0; i < claims.n; i++)
            if (mst_str_eq(claims.v[i].resource_claim_template_name, c->value))
                mst_write_field(w,
                                mst_template_field(w->a, t,
                                                   MST_PHRASE(w->a, "spec.resourceClaims[%u]", i)));
    }
}

void mst_write_edit_claim(struct mst_writing *w, struct mst_change *c)
{
    struct mst_field f = { .object = MST_ADVICE(w->a, "resourceclaimtemplate/%s", c->value.p),
                           .recreate = true };
    if (c->count) {
        MST_WRITE(w, "ask for %u device%s in the request %s", c->count, mst_plural(c->count),
                  c->key.p);
        f.path = MST_ADVICE(w->a, "spec.spec.devices.requests[%lld].exactly.count",
                            (long long)c->amount);
        f.value = MST_ADVICE(w->a, "%u", c->count);
    } else if (w->edit->selectors) {
        MST_WRITE(w, "correct or remove the selectors in the request %s", c->key.p);
        f.path = MST_ADVICE(w->a, "spec.spec.devices.requests[%lld].exactly.selectors",
                            (long long)c->amount);
    } else {
        MST_WRITE(w, "remove the constraint on %s", c->key.p);
        f.path = MST_ADVICE(w->a, "spec.spec.devices.constraints[%lld]", (long long)c->amount);
    }
    MST_WRITE(w,
              " of the ResourceClaimTemplate %s, and recreate the pods (for a Job, suspend "
              "and resume it)",
              c->value.p);
    mst_write_field(w, f);
    c->amount = 0;
}

/* ---- constraints ---- */

static bool selects(const struct mst_writing *w, const struct mst_template *t)
{
    return mst_labels_get(mst_advisor_class(w->a, t->pod)->node_selector, w->edit->key) !=
           MST_SYM_NONE;
}

/* Returns false if the user has not written the selector. */
static bool selector_fields(struct mst_writing *w)
{
    const char *note = "";
    MST_EACH_ITEM (t, w->a->templates) {
        const struct mst_source source = mst_template_source(w->a, t, w->edit->key);
        const struct mst_str class = source.runtime_class;
        const char *path = class.n ? "spec.runtimeClassName" : "spec.nodeSelector";
        if (class.n)
            note = MST_PHRASE(w->a, " (use a RuntimeClass other than %.*s, or have it changed)",
                              MST_ARG(class));
        else if (source.outlived)
            note = " (new pods lack it, so resubmit the job)";
        else if (source.other)
            note =
                MST_PHRASE(w->a, " (have that changed in %s, then resubmit the job)", source.other);
        if (selects(w, t) && !source.other)
            mst_write_field(w, mst_template_field(w->a, t, path));
        else if (!selects(w, t) && mst_advisor_class(w->a, t->pod)->node_affinity.required.terms.n)
            mst_write_field(w, mst_template_field(w->a, t, "spec.affinity.nodeAffinity"));
    }
    mst_buf_text(&w->text, note);
    return !*note;
}

void mst_write_selector(struct mst_writing *w, struct mst_change *c)
{
    bool plain = false;
    for (uint32_t i = 0; i < w->a->templates.n; i++)
        plain |= selects(w, &w->a->templates.v[i]);
    MST_WRITE(w, "select %s=%s instead of %s", c->new_key.p, c->new_value.p,
              mst_edit_pair(w->a, w->edit));
    if (selector_fields(w))
        mst_buf_printf(&w->manifest,
                       plain ? "nodeSelector: {%s: %s}\n"
                             : "matchExpressions: [{key: %s, operator: In, values: [%s]}]\n",
                       mst_write_quoted(w, c->new_key), mst_write_quoted(w, c->new_value));
}

void mst_write_drop(struct mst_writing *w, struct mst_change *c)
{
    if (c->kind == MST_FIX_DROP_SELECTOR) {
        MST_WRITE(w, "stop selecting nodes by %s", c->key.p);
        (void)selector_fields(w);
    } else if (c->kind == MST_FIX_DROP_AFFINITY) {
        mst_buf_text(&w->text, "remove the pod affinity and anti-affinity");
        spec_fields(w, "spec.affinity", MST_NEEDS_POD_AFFINITY);
    } else {
        mst_buf_text(&w->text, "make the topology spread constraints a preference");
        mst_buf_text(&w->manifest, "whenUnsatisfiable: ScheduleAnyway\n");
        spec_fields(w, "spec.topologySpreadConstraints", MST_NEEDS_SPREAD);
    }
}

void mst_write_ports(struct mst_writing *w, struct mst_change *c)
{
    MST_WRITE(w, "use a free port instead of %s%s", c->value.p,
              mst_write_port_fields(w) ? " (with hostNetwork, each containerPort is a host port)"
                                       : "");
}

void mst_write_drop_field(struct mst_writing *w, struct mst_change *c)
{
    if (mst_str_is(c->key, MST_FIELD_PORTS)) {
        MST_WRITE(w, "do without %sthe host port %s",
                  mst_write_port_fields(w) ? "hostNetwork and " : "", c->value.p);
        return;
    }
    if (mst_str_is(c->key, MST_FIELD_CLASS)) {
        MST_WRITE(w, "do without the class %s", c->value.p);
        spec_fields(w, "spec." MST_FIELD_CLASS, 0);
        return;
    }
    if (mst_str_is(c->key, MST_FIELD_FEATURES)) {
        MST_WRITE(w, "do without %s, unless the kubelets get that feature", c->value.p);
        spec_fields(w, "spec", 0);
        return;
    }
    MST_WRITE(w, "do without the volume %s, or mount another in its place", c->value.p);
    spec_fields(w, "spec.volumes", MST_NEEDS_VOLUMES);
}

void mst_write_tolerate(struct mst_writing *w, struct mst_change *c)
{
    MST_WRITE(w, "tolerate %s%s", mst_edit_pair(w->a, w->edit),
              w->edit->of_request ? "" : ", if the job may use those nodes");
    mst_buf_printf(&w->manifest, "tolerations: [{key: %s, value: %s, effect: %s}]\n",
                   mst_write_quoted(w, c->key), mst_write_quoted(w, c->value),
                   mst_write_quoted(w, c->effect));
    spec_fields(w, "spec.tolerations", 0);
}

void mst_write_user(struct mst_writing *w, struct mst_change *c)
{
    MST_WRITE(w,
              "give its pods the label %s with your name, if the other jobs of the namespace are "
              "not yours",
              c->key.p);
}

void mst_write_own_queue(struct mst_writing *w, struct mst_change *c)
{
    MST_WRITE(w, "remove the label %s to use your team's queue %s", c->key.p, c->new_value.p);
    spec_fields(w, "metadata.labels", 0);
}

void mst_write_runtime(struct mst_writing *w, struct mst_change *c)
{
    const long long minutes = c->amount / 60;
    MST_WRITE(w,
              "if it ends within %lldm, declare that; it can then run before the nodes are needed",
              minutes);
    if (w->edit->enforced)
        mst_buf_printf(&w->manifest, "activeDeadlineSeconds: %lld\n", (long long)c->amount);
    else
        mst_buf_printf(&w->manifest, "annotations: {" MST_ANN_MAX_RUNTIME ": %lldm}\n", minutes);
    spec_fields(w, w->edit->enforced ? "spec.activeDeadlineSeconds" : "metadata.annotations", 0);
}
