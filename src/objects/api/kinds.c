/*
 * kinds.c - the kinds muster models, the versions they come in, and what to say about all others.
 *
 * Source: KEP-4671 history for the versions that are gone.
 */
#include "api/api_internal.h"

static const struct mst_kind_info unknown = { .group = "", .name = "", .plural = "" };

static const struct mst_kind_info *const kinds[MST_KIND_COUNT] = {
    &unknown,
#define MST_KIND(id, descriptor) &(descriptor),
#include "api/kinds.def"
#undef MST_KIND
};

/* Kubernetes has them, muster does not look at them. */
static const char *const ignored[] = {
    "APIService",
    "Binding",
    "CertificateSigningRequest",
    "ClusterRole",
    "ClusterRoleBinding",
    "ClusterTrustBundle",
    "ComponentStatus",
    "ControllerRevision",
    "CronJob",
    "CustomResourceDefinition",
    "DaemonSet",
    "Deployment",
    "Endpoints",
    "EndpointSlice",
    "Event",
    "FlowSchema",
    "HorizontalPodAutoscaler",
    "IPAddress",
    "Ingress",
    "IngressClass",
    "Job",
    "Kustomization",
    "Lease",
    "LimitRange",
    "LocalSubjectAccessReview",
    "MutatingAdmissionPolicy",
    "MutatingWebhookConfiguration",
    "NetworkPolicy",
    "PriorityLevelConfiguration",
    "Role",
    "RoleBinding",
    "RuntimeClass",
    "Secret",
    "ServiceAccount",
    "ServiceCIDR",
    "StorageVersion",
    "StorageVersionMigration",
    "SubjectAccessReview",
    "TokenReview",
    "ValidatingAdmissionPolicy",
    "ValidatingAdmissionPolicyBinding",
    "ValidatingWebhookConfiguration",
    "VolumeAttributesClass",
};

const struct mst_kind_info *mst_kind_info(mst_kind kind)
{
    mst_assert((uint32_t)kind < MST_KIND_COUNT);
    return kinds[kind];
}

const char *mst_kind_name(mst_kind kind)
{
    const struct mst_kind_info *info = mst_kind_info(kind);
    return info->qualified_name ? info->qualified_name : info->name;
}

bool mst_kind_namespaced(mst_kind kind)
{
    return mst_kind_info(kind)->namespaced;
}

size_t mst_kind_bytes(mst_kind kind)
{
    return mst_kind_info(kind)->schema->size;
}

mst_kind mst_kind_find(struct mst_str group, struct mst_str name)
{
    MST_EACH_KIND (kind)
        if (mst_str_is(name, kinds[kind]->name) && mst_str_is(group, kinds[kind]->group))
            return kind;
    return MST_KIND_UNKNOWN;
}

mst_kind mst_kind_named(struct mst_str name)
{
    MST_EACH_KIND (kind)
        if (mst_str_is(name, mst_kind_name(kind)))
            return kind;
    return MST_KIND_UNKNOWN;
}

void mst_kind_print_api_version(mst_kind kind, const char *version, struct mst_buf *out)
{
    const struct mst_kind_info *info = mst_kind_info(kind);
    if (*info->group) {
        mst_buf_text(out, info->group);
        mst_buf_char(out, '/');
    }
    mst_buf_text(out, version ? version : info->versions[0]);
}

void mst_kind_print_path(mst_kind kind, const char *version, struct mst_str ns, struct mst_buf *out)
{
    const struct mst_kind_info *info = mst_kind_info(kind);
    mst_buf_text(out, *info->group ? "/apis/" : "/api/");
    mst_kind_print_api_version(kind, version, out);
    if (info->namespaced && ns.n) {
        mst_buf_text(out, "/namespaces/");
        mst_buf_str(out, ns);
    }
    mst_buf_char(out, '/');
    mst_buf_text(out, info->plural);
}

/* A group of a custom resource, which may well reuse one of our names. */
static bool is_foreign_group(struct mst_str group)
{
    static const char own[] = ".k8s.io", extended[] = "x-k8s.io";
    if (!group.n || !memchr(group.p, '.', group.n))
        return false;
    if (group.n >= sizeof(extended) - 1 &&
        memcmp(group.p + group.n - (sizeof(extended) - 1), extended, sizeof(extended) - 1) == 0)
        return true;
    return group.n < sizeof(own) - 1 ||
           memcmp(group.p + group.n - (sizeof(own) - 1), own, sizeof(own) - 1) != 0;
}

/* What changed between the betas of resource.k8s.io and v1. */
static struct mst_str device_advice(mst_kind kind, struct mst_str api_version,
                                    struct mst_arena *arena)
{
    const bool first = mst_str_is(api_version, "resource.k8s.io/v1beta1");
    const bool claim = kind == MST_KIND_RESOURCE_CLAIM || kind == MST_KIND_CLAIM_TEMPLATE;
    if ((!first && !mst_str_is(api_version, "resource.k8s.io/v1beta2")) ||
        (!claim && kind != MST_KIND_RESOURCE_SLICE && kind != MST_KIND_DEVICE_CLASS))
        return MST_STR_NONE;
    const char *edit = "; nothing else changes";
    if (first && claim)
        edit = ", and move the fields of each request, except name and firstAvailable, under "
               "\"exactly\": {name: gpu, exactly: {deviceClassName: ..., count: ...}}";
    if (first && kind == MST_KIND_RESOURCE_SLICE)
        edit = ", and move the fields under each device's \"basic\" up into the device";
    return mst_arena_printf(arena,
                            "apiVersion \"%.*s\" is not converted; write \"resource.k8s.io/v1\"%s",
                            MST_ARG(api_version), edit);
}

/* What became of the group API's early versions, and what to write instead. */
static struct mst_str advice(mst_kind kind, struct mst_str api_version, struct mst_arena *arena)
{
    bool group_kind = kind == MST_KIND_POD_GROUP || kind == MST_KIND_COMPOSITE_POD_GROUP ||
                      kind == MST_KIND_WORKLOAD;
    if (group_kind && mst_str_is(api_version, "scheduling.k8s.io/v1alpha2"))
        return mst_arena_printf(
            arena,
            "apiVersion \"scheduling.k8s.io/v1alpha2\" was removed in Kubernetes v1.37 and is not "
            "converted; write \"scheduling.k8s.io/%s\", with spec.workloadRef {workloadName, "
            "templateName} instead of spec.podGroupTemplateRef, and disruptionMode {single: {}} or "
            "{all: {}} instead of \"Pod\" or \"PodGroup\"",
            kinds[kind]->versions[0]);
    if (group_kind && mst_str_is(api_version, "scheduling.k8s.io/v1alpha1"))
        return mst_arena_printf(
            arena,
            "apiVersion \"scheduling.k8s.io/v1alpha1\" was removed in Kubernetes v1.36 and is not "
            "converted; write \"scheduling.k8s.io/%s\", with "
            "spec.podGroupTemplates[].schedulingPolicy "
            "instead of spec.podGroups[].policy, a PodGroup object per group, and "
            "spec.schedulingGroup.podGroupName instead of spec.workloadRef in pods",
            kinds[kind]->versions[0]);
    return device_advice(kind, api_version, arena);
}

static struct mst_str wrong_version(mst_kind kind, struct mst_str api_version,
                                    struct mst_arena *arena)
{
    const struct mst_kind_info *k = kinds[kind];
    struct mst_str text = advice(kind, api_version, arena);
    if (text.p)
        return text;
    const char *slash = *k->group ? "/" : "";
    struct mst_str second =
        k->versions[1] ? mst_arena_printf(arena, " or \"%s%s%s\"", k->group, slash, k->versions[1])
                       : MST_STR("");
    return mst_arena_printf(arena,
                            "apiVersion %.*s is not known for kind %s, expected \"%s%s%s\"%.*s",
                            MST_ARG(mst_go_quote(arena, api_version)), k->name, k->group, slash,
                            k->versions[0], MST_ARG(second));
}

/* A modelled kind that the unknown one may have been meant for. */
static const char *similar_kind(struct mst_str kind)
{
    const char *best = NULL;
    uint32_t best_distance = 3;
    MST_EACH_KIND (i) {
        struct mst_str name = mst_str_of(kinds[i]->name);
        uint32_t max = name.n >= 8 ? 2 : 1;
        uint32_t distance = mst_edit_distance(kind, name, max);
        if (distance <= max && distance < best_distance && !mst_str_eq(kind, name)) {
            best = kinds[i]->name;
            best_distance = distance;
        }
    }
    return best;
}

static struct mst_str ignored_text(struct mst_str api_version, struct mst_str kind, bool known,
                                   struct mst_arena *arena)
{
    for (size_t i = 0; i < MST_COUNT(ignored) && !known; i++)
        known = mst_str_is(kind, ignored[i]);
    if (known)
        return mst_arena_printf(arena, "kind %.*s (%.*s) is ignored", MST_ARG(kind),
                                MST_ARG(api_version));
    const char *similar = similar_kind(kind);
    return mst_arena_printf(arena, "kind %.*s is not known and ignored%s%s%s",
                            MST_ARG(mst_go_quote(arena, kind)), similar ? "; did you mean \"" : "",
                            similar ? similar : "", similar ? "\"?" : "");
}

mst_version_verdict mst_kind_of(struct mst_str api_version, struct mst_str kind,
                                struct mst_arena *arena, mst_kind *ret_kind,
                                struct mst_str *ret_text)
{
    const char *slash = api_version.n ? memchr(api_version.p, '/', api_version.n) : NULL;
    struct mst_str group = { api_version.p, slash ? (size_t)(slash - api_version.p) : 0 };
    struct mst_str version =
        slash ? (struct mst_str){ slash + 1, api_version.n - group.n - 1 } : api_version;
    const mst_kind exact = mst_kind_find(group, kind);
    /* A known name in the wrong built-in group is a mistake, in a custom group another kind. */
    const mst_kind found = exact != MST_KIND_UNKNOWN ? exact : mst_kind_named(kind);
    if (exact == MST_KIND_UNKNOWN && (found == MST_KIND_UNKNOWN || is_foreign_group(group))) {
        *ret_text = ignored_text(api_version, kind, found != MST_KIND_UNKNOWN, arena);
        return MST_VERSION_IGNORED;
    }
    for (size_t i = 0; i < MST_COUNT(kinds[found]->versions); i++) {
        const char *known = kinds[found]->versions[i];
        if (known && mst_str_is(version, known) && found == exact) {
            *ret_kind = found;
            return MST_VERSION_OK;
        }
    }
    if (mst_kind_is_owner(found)) { /* another operator's, like the MPIJob of kubeflow.org/v1 */
        *ret_text = ignored_text(api_version, kind, true, arena);
        return MST_VERSION_IGNORED;
    }
    *ret_text = wrong_version(found, api_version, arena);
    return MST_VERSION_WRONG;
}

struct mst_str mst_meta_key(const struct mst_api *api, const struct mst_meta *meta)
{
    if (meta->namespace_ == MST_SYM_NONE)
        return mst_arena_str(api->arena, meta->name.p ? meta->name : MST_STR(""));
    return mst_arena_printf(api->arena, "%.*s/%.*s",
                            MST_ARG(mst_sym_str(api->syms, meta->namespace_)), MST_ARG(meta->name));
}
