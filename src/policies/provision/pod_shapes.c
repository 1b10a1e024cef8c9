/*
 * pod_shapes.c - see pod_shapes.h.
 */
#include "provision/pod_shapes.h"

#include "cluster/text.h"
#include "provision/pod_sets.h"

#define CONSUME "autoscaling.x-k8s.io/consume-provisioning-request"
/* An API server drops this unknown field of a pod, so no tenant can set it. */
#define RECORDED_HASH "shapeHash"

static const char *const SPEC_FIELDS[] = {
    "affinity",
    "containers",
    "hostNetwork",
    "initContainers",
    "nodeSelector",
    "overhead",
    "priority",
    "priorityClassName",
    "resourceClaims",
    "resources",
    "runtimeClassName",
    "tolerations",
    "topologySpreadConstraints",
    "volumes",
};
static const char *const CONTAINER_FIELDS[] = { "name", "image", "ports", "resources",
                                                "restartPolicy" };

static void copy_fields(struct mst_doc *to, const struct mst_value *from, const char *const *fields,
                        size_t count, struct mst_arena *arena)
{
    mst_doc_clear(to);
    for (size_t i = 0; i < count; i++)
        mst_doc_put(arena, to, fields[i], mst_value_at(from, fields[i]));
}

static void trim_containers(const struct mst_doc *list, struct mst_arena *arena)
{
    for (struct mst_doc *c = list ? list->first : NULL; c; c = c->next)
        if (c->type == MST_OBJECT)
            copy_fields(c, mst_doc_tape(c, arena), CONTAINER_FIELDS, MST_COUNT(CONTAINER_FIELDS),
                        arena);
}

/* The other volumes include the service account token, whose name differs from pod to pod. */
static void keep_claim_volumes(struct mst_doc *list, struct mst_arena *arena)
{
    const struct mst_doc *volume = list ? list->first : NULL;
    if (volume)
        mst_doc_clear(list);
    for (; volume; volume = volume->next)
        if (mst_doc_get(volume, "persistentVolumeClaim"))
            mst_doc_assign(arena, mst_doc_append(arena, list, MST_OBJECT),
                           mst_doc_tape(volume, arena));
}

static struct mst_doc *reduced_spec(const struct mst_object *pod, struct mst_arena *arena)
{
    struct mst_doc *spec = mst_doc_new(arena, MST_OBJECT);
    copy_fields(spec, mst_value_at(pod->source, "spec"), SPEC_FIELDS, MST_COUNT(SPEC_FIELDS),
                arena);
    trim_containers(mst_doc_get(spec, "containers"), arena);
    trim_containers(mst_doc_get(spec, "initContainers"), arena);
    keep_claim_volumes(mst_doc_get(spec, "volumes"), arena);
    return spec;
}

static uint64_t hash_of(const struct mst_object *pod, struct mst_str spec)
{
    return (uint64_t)mst_value_int_at(pod->source, RECORDED_HASH,
                                      (int64_t)mst_hash(spec.p, spec.n));
}

void mst_pod_shape_keep(const struct mst_object *pod, struct mst_arena *arena,
                        struct mst_doc *redacted)
{
    const struct mst_str spec = mst_pod_set_json(reduced_spec(pod, arena), arena);
    mst_doc_set_int(arena, redacted, RECORDED_HASH, (int64_t)hash_of(pod, spec));
}

void mst_pod_shape_set(mst_pod_shapes *shapes, uint32_t row, const struct mst_object *pod,
                       struct mst_arena *scratch)
{
    while (shapes->n <= row)
        mst_vec_push(shapes, (struct mst_pod_shape){ 0 });
    struct mst_pod_shape *shape = &shapes->v[row];
    const struct mst_doc *spec = reduced_spec(pod, scratch);
    mst_text_set(&shape->spec, mst_pod_set_json(spec, scratch));
    shape->hash = hash_of(pod, shape->spec);
    const struct mst_value *labels = mst_value_at(pod->source, "metadata.labels");
    mst_text_set(&shape->labels,
                 labels ? mst_pod_set_json(mst_doc_of(scratch, labels), scratch) : MST_STR("{}"));
    shape->consumes = mst_meta_annotation(&pod->u.meta, CONSUME).p != NULL;
    const struct mst_doc *claims = mst_doc_get(spec, "resourceClaims");
    shape->claim_templates = false;
    for (const struct mst_doc *c = claims ? claims->first : NULL; c; c = c->next)
        shape->claim_templates |= !mst_value_text(mst_doc_tape(c, scratch), "resourceClaimName").n;
}

void mst_pod_shape_clear(mst_pod_shapes *shapes, uint32_t row)
{
    if (row >= shapes->n)
        return;
    mst_text_free(&shapes->v[row].spec);
    mst_text_free(&shapes->v[row].labels);
    shapes->v[row] = (struct mst_pod_shape){ 0 };
}
