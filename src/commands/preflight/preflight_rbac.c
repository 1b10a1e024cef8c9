/*
 * preflight_rbac.c - the permissions that muster needs, and whether roles in files grant them.
 *
 * The build embeds deploy/base/rbac.yaml, so the check cannot drift from the manifests.
 *
 * In files, permissions granted through groups or aggregated roles are not resolved.
 */
#include "api/availability.h"
#include "preflight/preflight.h"

struct manifest {
    struct mst_preflight *p;
    bool read;
};

static bool read_manifest(void *ctx, struct mst_buf *out)
{
    struct manifest *m = ctx;
    if (m->read)
        return false;
    mst_buf_text(out, (const char *)mst_rbac_manifest);
    m->read = true;
    return true;
}

static void need_rule(struct mst_preflight *p, const struct mst_value *rule, bool namespaced)
{
    struct mst_arena *arena = &p->findings.arena;
    const struct mst_value *groups = mst_preflight_list(rule, "apiGroups");
    const struct mst_value *resources = mst_preflight_list(rule, "resources");
    const struct mst_value *verbs = mst_preflight_list(rule, "verbs");
    struct mst_permission need = { .namespaced = namespaced, .name = MST_STR("") };
    if (mst_value_at(rule, "resourceNames")) /* the Lease */
        need.name = mst_str_of(mst_str_is(p->scheduler_name, "default-scheduler") ? "kube-scheduler"
                                                                                  : "muster");
    MST_EACH_ELEMENT (group, groups) {
        need.group = mst_arena_str(arena, mst_value_str(group));
        MST_EACH_ELEMENT (resource, resources) {
            need.resource = mst_arena_str(arena, mst_value_str(resource));
            MST_EACH_ELEMENT (verb, verbs) {
                need.verb = mst_arena_str(arena, mst_value_str(verb));
                mst_vec_push(&p->permissions, need);
            }
        }
    }
}

static bool need_role(void *ctx, const struct mst_document *document)
{
    const struct manifest *m = ctx;
    const struct mst_value *rules = mst_preflight_list(document->value, "rules");
    MST_EACH_ELEMENT (rule, rules)
        need_rule(m->p, rule, mst_str_is(document->kind, "Role"));
    return true;
}

void mst_preflight_need_permissions(struct mst_preflight *p)
{
    MST_AUTO(mst_diags) diags = { 0 };
    struct manifest m = { .p = p };
    mst_documents_read(&(struct mst_documents_options){ .read = read_manifest,
                                                        .each = need_role,
                                                        .ctx = &m },
                       &diags);
    mst_assert(!diags.error_count && p->permissions.n);
}

struct mst_str mst_preflight_lease_namespace(const struct mst_preflight *p)
{
    return mst_str_is(p->scheduler_name, "default-scheduler") ? MST_STR("kube-system") : p->ns;
}

/* What is lost without the permission; NULL if the scheduler cannot run without it. */
static const char *consequence_of(const struct mst_permission *need)
{
    const struct mst_str plural = { need->resource.p, strcspn(need->resource.p, "/") };
    const bool lists = mst_str_is(need->verb, "list") || mst_str_is(need->verb, "watch");
    MST_EACH_KIND (kind) {
        const struct mst_kind_info *info = mst_kind_info(kind);
        if (mst_kind_is_essential(kind) || !mst_str_is(need->group, info->group) ||
            !mst_str_is(plural, info->plural))
            continue;
        return lists ? mst_kind_consequence(kind) : "the requests that need them fail";
    }
    return NULL;
}

static bool same_consequence(const char *a, const char *b)
{
    return a && b ? strcmp(a, b) == 0 : a == b;
}

/* One finding for the missing permissions with this consequence, which are then marked. */
static void report_missing(struct mst_preflight *p, const char *consequence, bool *reported)
{
    MST_AUTO(mst_buf) text = { 0 };
    const struct mst_permission *last = NULL;
    for (uint32_t i = 0; i < p->permissions.n; i++) {
        const struct mst_permission *need = &p->permissions.v[i];
        if (!need->missing || !same_consequence(consequence_of(need), consequence))
            continue;
        if (last && mst_str_eq(last->resource, need->resource) &&
            mst_str_eq(last->group, need->group))
            mst_buf_text(&text, ", ");
        else
            mst_buf_printf(&text, "%s%.*s%s%.*s (", last ? "), " : "lacks ",
                           MST_ARG(need->resource), need->group.n ? " in " : "",
                           MST_ARG(need->group));
        mst_buf_str(&text, need->verb);
        reported[i] = true;
        last = need;
    }
    mst_buf_char(&text, ')');
    if (consequence)
        mst_buf_printf(&text, ", so %s", consequence);
    mst_findings_add(
        &p->findings,
        (struct mst_finding){
            consequence ? MST_FINDING_WARNING : MST_FINDING_BLOCKER, "rbac", p->user,
            mst_buf_span(&text),
            MST_STR("apply this release's RBAC rules with helm upgrade or kubectl apply -k") });
}

/* An installation that allows no evictions withholds the right to delete pods. */
static bool is_withheld(const struct mst_preflight *p, const struct mst_permission *need)
{
    return mst_str_is(p->installation.evictions, "[]") && mst_str_is(need->resource, "pods") &&
           mst_str_is(need->verb, "delete");
}

void mst_preflight_report_permissions(struct mst_preflight *p)
{
    MST_EACH_ITEM (need, p->permissions)
        need->missing &= !is_withheld(p, need);
    bool *reported = MST_NEW_N(&p->findings.arena, bool, p->permissions.n);
    bool any = false;
    for (uint32_t i = 0; i < p->permissions.n; i++) {
        if (p->permissions.v[i].missing && !reported[i])
            report_missing(p, consequence_of(&p->permissions.v[i]), reported);
        any |= p->permissions.v[i].missing;
    }
    if (!any)
        MST_PREFLIGHT_ADD(p, OK, "rbac", p->user, MST_STR("has the required permissions"),
                          MST_STR_NONE);
}

/* ---- roles in files ---- */

static bool lists(const struct mst_value *rule, const char *field, struct mst_str wanted)
{
    const struct mst_value *list = mst_preflight_list(rule, field);
    MST_EACH_ELEMENT (each, list)
        if (mst_str_is(mst_value_text(each, ""), "*") ||
            mst_str_eq(mst_value_text(each, ""), wanted))
            return true;
    return false;
}

static void grant(struct mst_preflight *p, const struct mst_value *role, bool cluster_wide)
{
    const struct mst_value *rules = mst_preflight_list(role, "rules");
    MST_EACH_ELEMENT (rule, rules) {
        const bool any_name = !mst_preflight_list(rule, "resourceNames")->n;
        for (uint32_t i = 0; i < p->permissions.n; i++) {
            struct mst_permission *need = &p->permissions.v[i];
            if ((cluster_wide || need->namespaced) && lists(rule, "apiGroups", need->group) &&
                lists(rule, "resources", need->resource) && lists(rule, "verbs", need->verb) &&
                (any_name || lists(rule, "resourceNames", need->name)))
                need->missing = false;
        }
    }
}

/* A missing namespace is filled in when the manifest is applied. */
static bool in_namespace(const struct mst_preflight *p, const struct mst_value *object)
{
    const struct mst_str ns = mst_value_text(object, "metadata.namespace");
    return !ns.n || mst_str_eq(ns, mst_preflight_lease_namespace(p));
}

static bool binds_user(struct mst_preflight *p, const struct mst_value *binding)
{
    const struct mst_value *subjects = mst_preflight_list(binding, "subjects");
    MST_EACH_ELEMENT (subject, subjects) {
        struct mst_str user = mst_value_text(subject, "name"),
                       ns = mst_value_text(subject, "namespace");
        if (!ns.n)
            ns = p->ns;
        if (user.n && mst_str_is(mst_value_text(subject, "kind"), "ServiceAccount"))
            user =
                MST_PREFLIGHT_TEXT(p, MST_ACCOUNT_PREFIX "%.*s:%.*s", MST_ARG(ns), MST_ARG(user));
        if (mst_str_eq(user, p->user))
            return true;
    }
    return false;
}

static const struct mst_value *role_of(const struct mst_preflight *p,
                                       const struct mst_value *binding)
{
    for (uint32_t i = 0; i < p->rbac.n; i++) {
        const struct mst_value *role = p->rbac.v[i];
        if (mst_str_eq(mst_value_text(role, "kind"), mst_value_text(binding, "roleRef.kind")) &&
            mst_str_eq(mst_value_text(role, "metadata.name"),
                       mst_value_text(binding, "roleRef.name")) &&
            in_namespace(p, role))
            return role;
    }
    return NULL;
}

void mst_preflight_check_roles(struct mst_preflight *p)
{
    bool bound = false, complete = true;
    for (uint32_t i = 0; i < p->permissions.n; i++)
        p->permissions.v[i].missing = true;
    for (uint32_t i = 0; i < p->rbac.n; i++) {
        const struct mst_value *binding = p->rbac.v[i];
        const bool cluster_wide = mst_str_is(mst_value_text(binding, "kind"), "ClusterRoleBinding");
        if (!binds_user(p, binding) || !(cluster_wide || in_namespace(p, binding)))
            continue;
        const struct mst_value *role = role_of(p, binding);
        if (role)
            grant(p, role, cluster_wide);
        bound |= cluster_wide;
        complete &= role || !cluster_wide;
    }
    if (bound && complete)
        mst_preflight_report_permissions(p);
    else
        MST_PREFLIGHT_ADD(p, UNCHECKED, "rbac", p->user,
                          MST_STR("the files lack its ClusterRoleBinding or ClusterRole"),
                          MST_STR("add them with -f, or run against the cluster"));
}
