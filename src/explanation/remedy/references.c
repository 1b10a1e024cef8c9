/*
 * references.c - follows the claims of the pending pods to the first object that is missing.
 *
 * Each kind gets the same two remedies: create the object, or name another. What it would contain
 * is unknown, so they are not tried.
 */
#include "cluster/copy.h"
#include "remedy/nearest.h"
#include "remedy/text_internal.h"

struct reference {
    mst_kind kind;
    struct mst_str name;
    struct mst_field field;
};

static mst_sym namespace_for(const struct mst_advisor *a, mst_kind kind)
{
    return mst_kind_info(kind)->namespaced ? a->cluster->pods.v[a->pending.v[0]].ns : MST_SYM_NONE;
}

static const struct mst_object *find(const struct mst_advisor *a, mst_kind kind,
                                     struct mst_str name)
{
    return name.n ? mst_advisor_find(a, kind, namespace_for(a, kind), name).object : NULL;
}

struct mst_namesakes mst_advisor_namesakes(struct mst_advisor *a, mst_kind kind,
                                           struct mst_str name)
{
    const mst_sym ns = namespace_for(a, kind);
    struct mst_nearest nearest = { .given = name };
    MST_VEC(struct mst_str) all = { 0 };
    const struct mst_object *object;
    for (uint32_t at = 0; (object = mst_advisor_next(a, kind, &at));)
        if (ns == MST_SYM_NONE || object->u.meta.namespace_ == ns) {
            mst_vec_push(&all, mst_arena_str(&a->arena, object->u.meta.name));
            (void)mst_nearest_consider(&nearest, object->u.meta.name);
        }
    const mst_strs kept = { mst_copy_bytes(&a->arena, all.v, all.n * sizeof(*all.v)), all.n };
    mst_vec_done(&all);
    return (struct mst_namesakes){ kept, nearest.best };
}

/* Keeps the first reference that leads nowhere. */
static void follow(struct mst_advisor *a, struct reference r, struct reference *out)
{
    if (!out->name.n && r.name.n && !mst_apis_unreadable(&a->cluster->apis, r.kind) &&
        !find(a, r.kind, r.name))
        *out = r;
}

static void follow_devices(struct mst_advisor *a, const struct mst_template *t, uint32_t index,
                           struct reference *out)
{
    const struct mst_pod *pod = &t->entry.object->u.pod;
    const struct mst_pod_claim *entry = &pod->spec.claims.v[index];
    follow(a,
           (struct reference){
               MST_KIND_RESOURCE_CLAIM, entry->resource_claim_name,
               mst_template_field(a, t, MST_PHRASE(a, "spec.resourceClaims[%u]", index)) },
           out);
    const struct mst_str template = entry->resource_claim_template_name;
    const struct mst_object *claim =
        find(a, MST_KIND_RESOURCE_CLAIM, mst_claim_name(entry, pod->status.claim_statuses));
    claim = claim ? claim : find(a, MST_KIND_CLAIM_TEMPLATE, template);
    for (uint32_t i = 0; claim && i < claim->u.claim.spec.requests.n; i++) {
        const struct mst_device_request *r = &claim->u.claim.spec.requests.v[i];
        const struct mst_exact_request *options = r->exactly ? r->exactly : r->first_available.v;
        const struct mst_field f = {
            .object = template.n ? MST_ADVICE(a, "resourceclaimtemplate/%.*s", MST_ARG(template))
                                 : MST_ADVICE(a, "resourceclaim/%.*s", MST_ARG(claim->u.meta.name)),
            .path = MST_ADVICE(a, "%sspec.devices.requests[%u]", template.n ? "spec." : "", i),
            .recreate = true,
        };
        for (uint32_t k = 0; k < (r->exactly ? 1 : r->first_available.n); k++)
            follow(a,
                   (struct reference){ MST_KIND_DEVICE_CLASS,
                                       mst_sym_str(a->syms, options[k].class_name), f },
                   out);
    }
}

static void follow_volume(struct mst_advisor *a, const struct mst_pod_volume *v,
                          struct reference *out)
{
    const struct mst_cluster *c = a->cluster;
    const struct mst_object *pvc = find(a, MST_KIND_PVC, v->claim_name);
    if (!pvc)
        return;
    struct mst_field f = { .object = MST_ADVICE(a, "pvc/%.*s", MST_ARG(v->claim_name)),
                           .path = MST_STR("spec.volumeName"),
                           .recreate = true };
    follow(a, (struct reference){ MST_KIND_PV, pvc->u.pvc.volume_name, f }, out);
    f.path = MST_STR("spec.storageClassName");
    const mst_sym class = mst_pvc_class(c, &pvc->u.pvc);
    bool needed = !pvc->u.pvc.volume_name.n;
    /* Volumes that were made by hand may share the name of a class that has no object. */
    for (uint32_t i = 0; needed && i < mst_volumes_count(c, MST_VOL_PV); i++)
        needed = mst_volumes_at(c, MST_VOL_PV, i)->object.u.pv.class_name != class;
    if (needed)
        follow(a, (struct reference){ MST_KIND_STORAGE_CLASS, mst_sym_str(c->syms, class), f },
               out);
}

/* Tells a missing class from a missing driver. */
static const char *published(struct mst_advisor *a)
{
    uint32_t n = 0;
    const struct mst_object *slice;
    for (uint32_t at = 0; (slice = mst_advisor_next(a, MST_KIND_RESOURCE_SLICE, &at));)
        n += slice->u.slice.devices.n;
    return n ? MST_PHRASE(a, "; drivers publish %u device%s", n, mst_plural(n))
             : "; no driver publishes devices";
}

struct mst_choices mst_remedy_dangling(struct mst_advisor *a)
{
    struct reference *r = MST_NEW(&a->arena, struct reference);
    MST_EACH_ITEM (t, a->templates) {
        const struct mst_pod_volumes *volumes =
            mst_cluster_volumes(a->cluster, mst_advisor_class(a, t->pod)->volumes);
        /* An allocated claim, for example, no longer needs its class. */
        const bool refused =
            t->entry.object && t->entry.object->u.pod.spec.claims.n &&
            mst_eval_of(a->placer.evals, a->placer.fw, t->pod)->pre_code != MST_SUCCESS;
        for (uint32_t i = 0; refused && i < t->entry.object->u.pod.spec.claims.n; i++)
            follow_devices(a, t, i, r);
        for (uint32_t i = 0; volumes && i < volumes->list.n; i++)
            follow_volume(a, &volumes->list.v[i], r);
    }
    if (!r->name.n)
        return (struct mst_choices){ 0 };
    const struct mst_namesakes others = mst_advisor_namesakes(a, r->kind, r->name);
    const struct mst_edit create = { MST_FIX_OBJECT,
                                     .key = mst_sym_of_text(a->syms, mst_kind_name(r->kind)),
                                     .value = mst_sym_of(a->syms, r->name), .referrer = &r->field };
    struct mst_choices out = { .v = { create, create }, .n = 2 };
    out.v[1].kind = MST_FIX_REFERENCE;
    if (others.similar.n && r->kind != MST_KIND_PV) { /* Another volume has other data. */
        out.v[1].new_value = mst_sym_of(a->syms, others.similar);
        out.v[1].mistake = true;
    }
    out.cause = MST_ADVICE(a, "the %s %.*s, which %s names, %s%s", mst_kind_name(r->kind),
                           MST_ARG(r->name), mst_outermost_field(a, r->field).object.p,
                           others.all.n ? MST_PHRASE(a, "does not exist (there %s %s)",
                                                     others.all.n == 1 ? "is" : "are",
                                                     mst_some_names(others.all, &a->arena))
                                        : "does not exist, or the input omits that kind",
                           r->kind == MST_KIND_DEVICE_CLASS ? published(a) : "");
    return out;
}

void mst_write_object(struct mst_writing *w, struct mst_change *c)
{
    MST_WRITE(w, "create the %s %s", c->key.p, c->value.p);
}

void mst_write_reference(struct mst_writing *w, struct mst_change *c)
{
    MST_WRITE(w, "use %s %s%s%.*s instead of %s", c->new_value.n ? "the" : "another", c->key.p,
              c->new_value.n ? " " : "", MST_ARG(c->new_value), c->value.p);
    mst_write_field(w, *w->edit->referrer);
}
