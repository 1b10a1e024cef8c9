/*
 * objects.c - what the catalog says about the pending pods and their workload.
 */
#include "adapters/inference.h"
#include "controllers/provenance.h"
#include "remedy/remedy_internal.h"

enum { TEMPLATES_MAX = 16 };

struct mst_catalog_entry mst_advisor_find(const struct mst_advisor *a, mst_kind kind, mst_sym ns,
                                          struct mst_str name)
{
    if (!a->catalog)
        return (struct mst_catalog_entry){ 0 };
    return a->catalog->find(a->catalog->ctx, kind, mst_str_of(mst_advisor_text(a, ns)), name);
}

struct mst_catalog_entry mst_advisor_pod(const struct mst_advisor *a, uint32_t pod)
{
    const struct mst_pod_row *p = &a->cluster->pods.v[pod];
    return mst_advisor_find(a, MST_KIND_POD, p->ns, p->name);
}

const struct mst_object *mst_advisor_next(const struct mst_advisor *a, mst_kind kind, uint32_t *at)
{
    return a->catalog ? a->catalog->next(a->catalog->ctx, kind, at) : NULL;
}

/* A placeholder has no object; a member of its gang stands for it. */
struct mst_catalog_entry mst_catalog_pod(const struct mst_catalog *catalog,
                                         const struct mst_cluster *c, uint32_t pod)
{
    const uint32_t root = mst_pod_root(c, pod);
    if (c->pods.v[pod].placeholder)
        pod = root == MST_ROW_NONE ? root : mst_tree_first_pod(c, root);
    while (pod != MST_ROW_NONE && c->pods.v[pod].placeholder)
        pod = mst_tree_next_pod(c, root, pod);
    if (!catalog || pod == MST_ROW_NONE)
        return (struct mst_catalog_entry){ 0 };
    const struct mst_pod_row *p = &c->pods.v[pod];
    return catalog->find(catalog->ctx, MST_KIND_POD, mst_sym_str(c->syms, p->ns), p->name);
}

struct mst_str mst_catalog_job(const struct mst_catalog *catalog, const struct mst_cluster *c,
                               uint32_t pod)
{
    const struct mst_object *object = mst_catalog_pod(catalog, c, pod).object;
    return object ? catalog->job(catalog->ctx, &object->u.meta) : MST_STR_NONE;
}

struct mst_str mst_advisor_job(struct mst_advisor *a, uint32_t pod)
{
    return mst_catalog_job(a->catalog, a->cluster, pod);
}

bool mst_advisor_owns(struct mst_advisor *a, uint32_t pod)
{
    const struct mst_cluster *c = a->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod], *own = &c->pods.v[a->pending.v[0]];
    if (p->ns != own->ns)
        return false;
    if ((mst_ref_is_group(a->entity) && mst_pod_root(c, pod) == a->entity.row) ||
        (p->controller_name.n && mst_str_eq(p->controller_name, own->controller_name)))
        return true;
    const uint32_t job = mst_advisor_ending(a, pod).job;
    for (uint32_t i = 0; job && i < a->templates.n; i++)
        if (job == mst_advisor_ending(a, a->templates.v[i].pod).job)
            return true;
    return false;
}

/* ---- values that admission adds ---- */

/* Adoption gives a pod a selector and a toleration for each label of the dedicated nodes. */
static bool is_by_adoption(const struct mst_advisor *a, const struct mst_pod *pod, mst_sym key)
{
    const mst_sym value = mst_labels_get(pod->spec.node_selector, key);
    if (value == MST_SYM_NONE || !mst_is_adopted(a->syms, pod->meta.labels))
        return false;
    MST_EACH_ITEM (toleration, pod->spec.tolerations)
        if (toleration->key == key && toleration->value == value)
            return true;
    return false;
}

struct mst_source mst_template_source(struct mst_advisor *a, const struct mst_template *t,
                                      mst_sym key)
{
    const struct mst_catalog_entry *e = &t->entry;
    struct mst_source out = { .text = "" };
    mst_additions all = { 0 };
    if (!e->admission || !(e->set || e->object->source))
        return out;
    const struct mst_written_pod pod = { e->set ? e->set->pod : e->object->source,
                                         mst_sym_str(a->syms, e->object->u.meta.namespace_),
                                         .admitted = !e->set };
    mst_admission_additions(e->admission, pod, &a->arena, &all);
    MST_EACH_ITEM (x, all)
        if (mst_str_is(x->key, mst_advisor_text(a, key))) {
            out.text = MST_PHRASE(a, "%s; %s", out.text, x->text.p);
            out.runtime_class = strcmp(x->kind, "RuntimeClass") == 0 ? x->name : out.runtime_class;
        }
    mst_vec_done(&all);
    if (*out.text || !e->stored)
        return out;
    out.outlived = is_by_adoption(a, &e->object->u.pod, key) &&
                   mst_labels_get(e->admission->installation.nodes, key) == MST_SYM_NONE;
    if (out.outlived)
        out.other = "the pod's adoption, when muster still had dedicated nodes";
    else
        out.other = a->catalog->selector_source(a->catalog->ctx, e, key, &a->arena);
    if (out.other)
        out.text = MST_PHRASE(a, "; that selector comes from %s", out.other);
    return out;
}

const char *mst_advisor_source(struct mst_advisor *a, mst_sym key)
{
    const char *text = "";
    MST_EACH_ITEM (t, a->templates)
        text = *text ? text : mst_template_source(a, t, key).text;
    const struct mst_str name = mst_sym_str(a->syms, key);
    const char *amount = a->catalog ? a->catalog->node_default(a->catalog->ctx, name) : nullptr;
    if (!amount)
        return text;
    return MST_PHRASE(a, "%s; generated nodes have %s=%s unless --nodes gives another amount", text,
                      name.p, amount);
}

/* ---- exclusive topology ---- */

mst_sym mst_advisor_exclusive(const struct mst_advisor *a, uint32_t pod)
{
    const struct mst_catalog_entry entry = mst_catalog_pod(a->catalog, a->cluster, pod);
    if (!entry.object)
        return MST_SYM_NONE;
    struct mst_str key = entry.set ? entry.set->exclusive : MST_STR_NONE;
    if (!key.n)
        key = mst_meta_annotation(&entry.object->u.meta, MST_ANN_JOBSET_EXCLUSIVE);
    if (!key.n)
        key = mst_meta_annotation(&entry.object->u.meta, MST_ANN_LWS_EXCLUSIVE);
    return key.n ? mst_sym_of(a->syms, key) : MST_SYM_NONE;
}

uint32_t mst_advisor_replicas(const struct mst_advisor *a, uint32_t pod, uint32_t *ret_waiting)
{
    const struct mst_cluster *c = a->cluster;
    const struct mst_catalog_entry own = mst_catalog_pod(a->catalog, a->cluster, pod);
    uint32_t replicas = 0;
    *ret_waiting = 0;
    if (!own.plan)
        return 0;
    for (uint32_t i = 0; i < own.plan->sets.n; i++)
        replicas += own.plan->sets.v[i].leader_affinity &&
                    mst_str_eq(own.plan->sets.v[i].exclusive, own.set->exclusive);
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (!p->live || p->ns != c->pods.v[pod].ns || !mst_pod_awaits_attempt(p))
            continue;
        const struct mst_catalog_entry entry = mst_advisor_pod(a, row);
        /* Followers are created only once their leader has a node. */
        *ret_waiting += entry.plan == own.plan && entry.set->leader_affinity &&
                        mst_labels_get(entry.object->u.pod.spec.node_selector,
                                       mst_sym_find(c->syms, own.set->exclusive)) == MST_SYM_NONE;
    }
    return replicas;
}

/* ---- setting up ---- */

static bool is_like(struct mst_advisor *a, const struct mst_template *t, uint32_t pod,
                    const struct mst_catalog_entry *entry)
{
    const struct mst_pod_row *pods = a->cluster->pods.v;
    if (t->entry.set || entry->set)
        return t->entry.set && entry->set && t->entry.plan == entry->plan &&
               (t->entry.set->origin ? t->entry.set->origin == entry->set->origin
                                     : t->entry.set->template == entry->set->template);
    return pods[t->pod].usage == pods[pod].usage && pods[t->pod].group == pods[pod].group &&
           t->job.n == mst_advisor_job(a, pod).n &&
           (!t->job.n || mst_str_eq(t->job, mst_advisor_job(a, pod)));
}

void mst_advisor_find_templates(struct mst_advisor *a)
{
    a->templates.v = MST_NEW_N(&a->arena, struct mst_template, TEMPLATES_MAX);
    for (uint32_t i = 0; i < a->pending.n; i++) {
        const uint32_t pod = a->pending.v[i];
        const struct mst_catalog_entry entry = mst_advisor_pod(a, pod);
        uint32_t k = 0;
        if (a->cluster->pods.v[pod].placeholder)
            continue;
        while (k < a->templates.n && !is_like(a, &a->templates.v[k], pod, &entry))
            k++;
        if (k < a->templates.n)
            a->templates.v[k].count++;
        else if (k < TEMPLATES_MAX)
            a->templates.v[a->templates.n++] =
                (struct mst_template){ pod, 1, entry, mst_advisor_job(a, pod) };
    }
}
