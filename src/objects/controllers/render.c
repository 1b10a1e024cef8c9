/*
 * render.c - builds the manifests of individual pods and claims from a pod set.
 */
#include "api/operator_labels.h"
#include "api/unmodelled.h"
#include "base/map.h"
#include "controllers/plan_internal.h"

struct mst_str mst_uid_from(struct mst_str seed, struct mst_arena *arena)
{
    uint64_t h[2];
    mst_hash_wide(seed.p, seed.n, h);
    return mst_arena_printf(arena, "%08x-%04x-%04x-%04x-%012llx", (unsigned)(h[0] >> 32),
                            (unsigned)(h[0] >> 16) & 0xffff, (unsigned)h[0] & 0xffff,
                            (unsigned)(h[1] >> 48), (unsigned long long)h[1] & 0xffffffffffffULL);
}

static struct mst_str resolve(struct mst_str value, const struct mst_var *vars)
{
    if (value.p[0] != '{')
        return value;
    const struct mst_str name = { value.p + 1, value.n - 2 };
    mst_assert(vars);
    while (vars->name && !mst_str_is(name, vars->name))
        vars++;
    mst_assert(vars->name);
    return vars->value;
}

void mst_pattern_apply(struct mst_arena *arena, struct mst_doc *map, const char *pattern,
                       const struct mst_var *vars)
{
    while (*pattern) {
        const struct mst_str key = { pattern, strcspn(pattern, "=") };
        mst_assert(pattern[key.n] == '=');
        pattern += key.n + 1;
        const struct mst_str value = { pattern, strcspn(pattern, ",") };
        pattern += value.n + (pattern[value.n] == ',');
        mst_doc_make(arena, map, key, MST_STRING)->text = resolve(value, vars);
    }
}

void mst_manifest_own(struct mst_arena *arena, struct mst_doc *manifest,
                      const struct mst_owner *owner, bool controller)
{
    struct mst_doc *ref =
        mst_doc_append(arena, mst_doc_at(arena, manifest, "metadata.ownerReferences", MST_ARRAY),
                       MST_OBJECT);
    mst_doc_set_str(arena, ref, "apiVersion", owner->api_version);
    mst_doc_set_str(arena, ref, "kind", owner->kind);
    mst_doc_set_str(arena, ref, "name", owner->name);
    mst_doc_set_str(arena, ref, "uid", owner->uid);
    if (controller) {
        mst_doc_at(arena, ref, "controller", MST_TRUE);
        mst_doc_at(arena, ref, "blockOwnerDeletion", MST_TRUE);
    }
}

struct mst_doc *mst_manifest_new(struct mst_arena *arena, const struct mst_owner *id,
                                 struct mst_str ns, const struct mst_owner *owner)
{
    struct mst_doc *doc = mst_doc_new(arena, MST_OBJECT);
    mst_doc_set_str(arena, doc, "apiVersion", id->api_version);
    mst_doc_set_str(arena, doc, "kind", id->kind);
    struct mst_doc *meta = mst_doc_at(arena, doc, "metadata", MST_OBJECT);
    mst_doc_set_str(arena, meta, "name", id->name.n ? id->name : MST_STR(""));
    mst_doc_set_str(arena, meta, "namespace", ns);
    if (id->uid.n)
        mst_doc_set_str(arena, meta, "uid", id->uid);
    if (owner)
        mst_manifest_own(arena, doc, owner, true);
    return doc;
}

void mst_manifest_fill(struct mst_arena *arena, struct mst_doc *manifest,
                       const struct mst_value *template)
{
    static const char *const paths[] = { "metadata.labels", "metadata.annotations", "spec" };
    for (size_t i = 0; i < MST_COUNT(paths); i++)
        mst_doc_put(arena, manifest, paths[i], mst_value_at(template, paths[i]));
}

struct mst_doc *mst_manifest_named(const struct mst_doc *list, struct mst_str name)
{
    for (struct mst_doc *item = list ? list->first : NULL; item; item = item->next) {
        const struct mst_doc *its = mst_doc_get(item, "name");
        if (its && mst_str_eq(its->text, name))
            return item;
    }
    return NULL;
}

void mst_manifest_overlay(struct mst_arena *arena, struct mst_doc *manifest, const char *path,
                          const struct mst_value *from)
{
    if (!from || from->type != MST_OBJECT || !from->n)
        return;
    struct mst_doc *map = mst_doc_at(arena, manifest, path, MST_OBJECT);
    MST_EACH_MEMBER (key, from)
        mst_doc_assign(arena, mst_doc_make(arena, map, mst_value_str(key), MST_NULL), key + 1);
}

void mst_manifest_mount(struct mst_arena *arena, struct mst_doc *pod, struct mst_str name,
                        struct mst_str claim)
{
    struct mst_doc *volumes = mst_doc_at(arena, pod, "spec.volumes", MST_ARRAY);
    struct mst_doc *volume = mst_manifest_named(volumes, name);
    if (!volume)
        volume = mst_doc_append(arena, volumes, MST_OBJECT);
    mst_doc_clear(volume);
    mst_doc_set_str(arena, volume, "name", name);
    mst_doc_at(arena, volume, "persistentVolumeClaim.claimName", MST_STRING)->text = claim;
}

struct mst_str mst_pod_set_name(const struct mst_pod_set *set, uint32_t index, uint64_t serial,
                                struct mst_arena *arena)
{
    if (set->unnumbered)
        return set->prefix;
    if (set->numbered)
        return mst_arena_printf(arena, "%.*s-%llu", MST_ARG(set->prefix),
                                (unsigned long long)serial + 1);
    if (set->identity == MST_PODS_ORDINAL)
        return mst_arena_printf(arena, "%.*s-%u", MST_ARG(set->prefix), set->first_index + index);
    const struct mst_str tail =
        set->identity == MST_PODS_INDEXED ? mst_arena_printf(arena, "-%u-", index) : MST_STR("-");
    /* The Job controller makes room for an index, but a mere dash is cut off with the rest. */
    const size_t n = MST_MIN(set->prefix.n, MST_GENERATED_BASE_MAX - (tail.n > 1 ? tail.n : 0));
    return mst_name_generate(mst_arena_printf(arena, "%.*s%.*s", (int)n, set->prefix.p,
                                              MST_ARG(tail)),
                             mst_hash_mix(mst_hash(set->key.p, set->key.n), serial), arena);
}

bool mst_plan_names_pod(const struct mst_plan *plan, struct mst_str pod)
{
    enum { RANDOM = 5 };
    MST_AUTO(mst_arena) arena = { 0 };
    for (uint32_t i = 0; i < plan->sets.n; i++) {
        const struct mst_pod_set *set = &plan->sets.v[i];
        const bool fixed = set->unnumbered || set->numbered || set->identity == MST_PODS_ORDINAL;
        const size_t n = pod.n - (fixed ? 0 : MST_MIN(pod.n, (size_t)RANDOM)),
                     end = n - (n && !fixed);
        const char *dash = memrchr(pod.p, '-', end);
        int64_t number = 0;
        if (dash)
            (void)mst_str_int64((struct mst_str){ dash + 1, (size_t)(pod.p + end - dash - 1) },
                                &number);
        const struct mst_str own =
            mst_pod_set_name(set, (uint32_t)number - (fixed ? set->first_index : 0),
                             (uint64_t)number - 1, &arena);
        if (own.n == pod.n && memcmp(own.p, pod.p, n) == 0)
            return true;
    }
    return false;
}

static struct mst_str claim_name(const struct mst_value *template, struct mst_str pod,
                                 struct mst_arena *arena)
{
    return mst_arena_printf(arena, "%.*s-%.*s", MST_ARG(mst_value_text(template, "metadata.name")),
                            MST_ARG(pod));
}

static void pin_to_node(struct mst_arena *arena, struct mst_doc *pod, struct mst_str node)
{
    struct mst_doc *terms = mst_doc_at(arena, pod,
                                       "spec.affinity.nodeAffinity."
                                       "requiredDuringSchedulingIgnoredDuringExecution."
                                       "nodeSelectorTerms",
                                       MST_ARRAY);
    mst_doc_clear(terms);
    struct mst_doc *term = mst_doc_append(arena, terms, MST_OBJECT);
    struct mst_doc *field =
        mst_doc_append(arena, mst_doc_at(arena, term, "matchFields", MST_ARRAY), MST_OBJECT);
    mst_pattern_apply(arena, field, "key=metadata.name,operator=In", NULL);
    mst_doc_append(arena, mst_doc_at(arena, field, "values", MST_ARRAY), MST_STRING)->text = node;
}

/* The document is in `scratch`, the texts of the labels in `arena`. */
static void label_pod(struct mst_arena *scratch, struct mst_doc *pod, const struct mst_pod_set *set,
                      const struct mst_pod_request *request, struct mst_arena *arena)
{
    const char *pattern =
        !request->index && set->first_pod_labels ? set->first_pod_labels : set->pod_labels;
    const uint32_t index = set->first_index + request->index;
    const size_t skip = MST_MIN(set->prefix.n + 1, request->name.n);
    struct mst_var vars[8] = {
        { "index", mst_arena_printf(arena, "%u", index) },
        { "next", mst_arena_printf(arena, "%u", index + 1) },
        { "pod", request->name },
        { "suffix", { request->name.p + skip, request->name.n - skip } },
    };
    if (set->hosts) {
        const uint32_t replica = index / set->hosts;
        const uint64_t seed = mst_hash_mix(mst_hash(set->key.p, set->key.n), replica);
        vars[4] = (struct mst_var){ "replica", mst_arena_printf(arena, "%u", replica) };
        vars[5] =
            (struct mst_var){ "replica-name", mst_name_generate(set->replica_prefix, seed, arena) };
        vars[6] = (struct mst_var){ "host", mst_arena_printf(arena, "%u", index % set->hosts) };
    }
    mst_pattern_apply(scratch, mst_doc_at(scratch, pod, "metadata.labels", MST_OBJECT), pattern,
                      vars);
    if (set->pod_annotations)
        mst_pattern_apply(scratch, mst_doc_at(scratch, pod, "metadata.annotations", MST_OBJECT),
                          set->pod_annotations, vars);
}

const struct mst_value *mst_pod_set_pod(const struct mst_pod_set *set,
                                        const struct mst_pod_request *request,
                                        struct mst_arena *arena)
{
    MST_AUTO(mst_arena) scratch = { 0 };
    struct mst_doc *pod = mst_doc_of(&scratch, set->pod);
    mst_doc_at(&scratch, pod, "metadata.name", MST_STRING)->text = request->name;
    if (set->pod_labels)
        label_pod(&scratch, pod, set, request, arena);
    if (request->failures)
        mst_doc_set_str(&scratch, mst_doc_at(&scratch, pod, "metadata.annotations", MST_OBJECT),
                        MST_JOB_INDEX_FAILURES, mst_arena_printf(arena, "%u", request->failures));
    if (request->ignored)
        mst_doc_set_str(&scratch, mst_doc_at(&scratch, pod, "metadata.annotations", MST_OBJECT),
                        MST_JOB_INDEX_IGNORED, mst_arena_printf(arena, "%u", request->ignored));
    if (request->domain.p)
        mst_doc_make(&scratch, mst_doc_at(&scratch, pod, "spec.nodeSelector", MST_OBJECT),
                     set->exclusive, MST_STRING)
            ->text = request->domain;
    else if (set->leader_affinity)
        mst_doc_put(&scratch, pod, "spec.affinity", set->leader_affinity);
    if (request->node.n)
        pin_to_node(&scratch, pod, request->node);
    if (request->group.n && set->group_annotation)
        mst_doc_set_str(&scratch, mst_doc_at(&scratch, pod, "metadata.annotations", MST_OBJECT),
                        set->group_annotation, request->group);
    else if (request->group.n)
        mst_doc_at(&scratch, pod, "spec.schedulingGroup.podGroupName", MST_STRING)->text =
            request->group;
    else if (request->group.p && !set->group_annotation)
        mst_doc_remove(mst_doc_get(pod, "spec"), "schedulingGroup");
    if (set->claims) {
        MST_EACH_ELEMENT (claim, set->claims)
            mst_manifest_mount(&scratch, pod, mst_value_text(claim, "metadata.name"),
                               claim_name(claim, request->name, arena));
    }
    return mst_doc_tape(pod, arena);
}

static const struct mst_value *render_claim(struct mst_str name, const struct mst_value *template,
                                            struct mst_str ns, const struct mst_owner *owner,
                                            struct mst_arena *arena)
{
    MST_AUTO(mst_arena) scratch = { 0 };
    const struct mst_owner id = { .api_version = MST_STR("v1"),
                                  .kind = MST_STR("PersistentVolumeClaim"),
                                  .name = name };
    struct mst_doc *claim = mst_manifest_new(&scratch, &id, ns, owner);
    mst_manifest_fill(&scratch, claim, template);
    return mst_doc_tape(claim, arena);
}

const struct mst_value *mst_pod_set_claim(const struct mst_pod_set *set,
                                          const struct mst_value *template, struct mst_str pod,
                                          struct mst_arena *arena)
{
    return render_claim(claim_name(template, pod, arena), template,
                        mst_value_text(set->pod, "metadata.namespace"), NULL, arena);
}

const struct mst_value *mst_ephemeral_claim(const struct mst_syms *syms, const struct mst_meta *pod,
                                            const struct mst_volume *volume,
                                            struct mst_arena *arena)
{
    const struct mst_owner owner = {
        .api_version = MST_STR("v1"), .kind = MST_STR("Pod"), .name = pod->name, .uid = pod->uid
    };
    return render_claim(mst_arena_printf(arena, "%.*s-%.*s", MST_ARG(pod->name),
                                         MST_ARG(volume->name)),
                        mst_value_get(volume->source_value, "volumeClaimTemplate"),
                        mst_sym_str(syms, pod->namespace_), &owner, arena);
}
