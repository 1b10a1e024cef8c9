/*
 * plan.c - runs the planner of a kind: typed access to its manifest, and drafts of pod sets.
 */
#include "adapters/inference.h"
#include "api/unmodelled.h"
#include "controllers/plan_internal.h"

/* ---- reading ---- */

static const struct mst_value *root_of(const struct mst_plan *plan, const struct mst_value *v)
{
    const uintptr_t offset = (uintptr_t)v - (uintptr_t)plan->root;
    return offset < plan->root->span * sizeof(*v) ? plan->root : plan->source;
}

struct mst_str mst_plan_path(const struct mst_plan *plan, const struct mst_value *v,
                             struct mst_arena *arena)
{
    return mst_value_path(root_of(plan, v), v, arena);
}

void mst_plan_warn(struct mst_planner *p, const struct mst_value *at, const char *text)
{
    const struct mst_str path = mst_plan_path(p->plan, at, &p->scratch);
    mst_diag_add(p->api->diags, MST_DIAG_WARNING, at, "%.*s: %s", MST_ARG(path), text);
}

void mst_plan_fields(struct mst_planner *p, const struct mst_value *object, const char *fields)
{
    mst_api_check_fields(p->api, root_of(p->plan, object), object, fields);
}

void mst_plan_fail(struct mst_planner *p, const struct mst_value *at, const char *field,
                   struct mst_str text)
{
    if (p->failed)
        return;
    p->failed = true;
    const struct mst_str path = mst_plan_path(p->plan, at, &p->scratch);
    mst_diag_add(p->api->diags, MST_DIAG_ERROR, at, "%.*s%s%s: %.*s", MST_ARG(path),
                 path.n && field ? "." : "", field ? field : "", MST_ARG(text));
}

static bool has_type(struct mst_planner *p, const struct mst_value *v, mst_value_type type)
{
    if (!v || v->type == MST_NULL)
        return false;
    if (v->type == type || (type == MST_TRUE && v->type == MST_FALSE))
        return true;
    const struct mst_value wanted = { .type = type };
    mst_plan_fail(p, v, NULL,
                  mst_arena_printf(&p->scratch, "expected %s, got %s", mst_value_type_name(&wanted),
                                   mst_value_type_name(v)));
    return false;
}

const struct mst_value *mst_plan_get(struct mst_planner *p, const struct mst_value *v,
                                     const char *path, mst_value_type type)
{
    while (*path) {
        if (!has_type(p, v, MST_OBJECT))
            return NULL;
        v = mst_value_member(v, mst_path_next(&path));
    }
    return has_type(p, v, type) ? v : NULL;
}

const struct mst_value *mst_plan_require(struct mst_planner *p, const struct mst_value *v,
                                         const char *path, mst_value_type type)
{
    const struct mst_value *found = mst_plan_get(p, v, path, type);
    if (!found)
        mst_plan_fail(p, v, path, MST_STR("Required value"));
    return found;
}

const struct mst_value *mst_plan_list(struct mst_planner *p, const struct mst_value *v,
                                      const char *path)
{
    static const struct mst_value empty = { .type = MST_ARRAY, .span = 1 };
    v = mst_plan_get(p, v, path, MST_ARRAY);
    return v ? v : &empty;
}

const struct mst_value *mst_plan_map(struct mst_planner *p, const struct mst_value *v,
                                     const char *path)
{
    static const struct mst_value empty = { .type = MST_OBJECT, .span = 1 };
    v = mst_plan_get(p, v, path, MST_OBJECT);
    return v ? v : &empty;
}

const struct mst_value *mst_plan_quantities(struct mst_planner *p, const struct mst_value *v,
                                            const char *path)
{
    const struct mst_value *map = mst_plan_map(p, v, path);
    MST_EACH_MEMBER (key, map) {
        struct mst_quantity quantity;
        struct mst_err err;
        if ((key[1].type == MST_NUMBER || has_type(p, key + 1, MST_STRING)) &&
            mst_quantity_parse(mst_value_str(key + 1), &quantity, &err))
            mst_plan_fail(p, key + 1, NULL, mst_str_of(err.text));
    }
    return map->n && !p->failed ? map : NULL;
}

uint32_t mst_plan_count(struct mst_planner *p, const struct mst_value *v, const char *path,
                        uint32_t fallback)
{
    int64_t n;
    v = mst_plan_get(p, v, path, MST_NUMBER);
    if (!v)
        return fallback;
    if (mst_value_int(v, &n) && n >= 0 && n <= INT32_MAX)
        return (uint32_t)n;
    mst_plan_fail(p, v, NULL,
                  mst_arena_printf(&p->scratch,
                                   "Invalid value: %.*s: must be an integer from 0 to %d",
                                   MST_ARG(mst_value_str(v)), INT32_MAX));
    return fallback;
}

bool mst_plan_flag(struct mst_planner *p, const struct mst_value *v, const char *path)
{
    v = mst_plan_get(p, v, path, MST_TRUE);
    return v && v->type == MST_TRUE;
}

struct mst_str mst_plan_text(struct mst_planner *p, const struct mst_value *v, const char *path)
{
    v = mst_plan_get(p, v, path, MST_STRING);
    return v && v->n ? mst_value_str(v) : MST_STR("");
}

bool mst_plan_either(struct mst_planner *p, const struct mst_value *v, const char *path,
                     const char *usual, const char *other)
{
    mst_assert(usual);
    mst_assert(other);
    const struct mst_str text = mst_plan_text(p, v, path);
    if (text.n && !mst_str_is(text, usual) && !mst_str_is(text, other))
        mst_plan_fail(p, mst_value_at(v, path), NULL,
                      mst_arena_printf(&p->scratch,
                                       "Unsupported value: \"%.*s\": supported values: \"%s\", "
                                       "\"%s\"",
                                       MST_ARG(text), usual, other));
    return mst_str_is(text, other);
}

struct mst_str mst_plan_choice(struct mst_planner *p, const struct mst_value *v, const char *path,
                               const char *words)
{
    const struct mst_str text = mst_plan_text(p, v, path);
    if (text.n && mst_word_in(text, words))
        return text;
    MST_AUTO(mst_buf) message = { 0 };
    if (text.n)
        mst_buf_printf(&message, "Unsupported value: \"%.*s\"", MST_ARG(text));
    else
        mst_buf_text(&message, "Required value");
    mst_buf_text(&message, ": supported values: \"");
    for (; *words; words++)
        mst_buf_str(&message, *words == ' ' ? MST_STR("\", \"") : (struct mst_str){ words, 1 });
    mst_buf_char(&message, '"');
    mst_plan_fail(p, v, *path ? path : NULL, mst_buf_span(&message));
    return text;
}

bool mst_plan_within_limit(struct mst_planner *p, const struct mst_value *at, uint64_t pods)
{
    if (pods > MST_EXPANSION_PODS_MAX)
        mst_plan_fail(p, at, NULL,
                      mst_arena_printf(&p->scratch,
                                       "expands to %llu pods; the limit is %d for all workloads "
                                       "together",
                                       (unsigned long long)pods, MST_EXPANSION_PODS_MAX));
    return !p->failed;
}

/* ---- names ---- */

struct mst_str mst_plan_number(struct mst_planner *p, uint64_t n)
{
    return mst_arena_printf(p->arena, "%llu", (unsigned long long)n);
}

struct mst_str mst_plan_hash(struct mst_planner *p, struct mst_str text)
{
    uint32_t hash = 2166136261U;
    for (size_t i = 0; i < text.n; i++)
        hash = (hash ^ (uint8_t)text.p[i]) * 16777619U;
    char digits[10];
    size_t first = sizeof(digits);
    do {
        digits[--first] = "456789bcdf"[hash % 10];
        hash /= 10;
    } while (hash);
    return mst_arena_str(p->arena, (struct mst_str){ digits + first, sizeof(digits) - first });
}

struct mst_str mst_plan_revision(struct mst_planner *p, const struct mst_value *template)
{
    MST_AUTO(mst_buf) json = { 0 };
    struct mst_json_writer w = { .out = &json };
    if (template)
        mst_jw_value(&w, template);
    return mst_plan_hash(p, mst_buf_span(&json));
}

const struct mst_value *mst_plan_literal(struct mst_planner *p, const char *json)
{
    const struct mst_value *value = NULL;
    struct mst_err err;
    const mst_rc rc = mst_json_parse(mst_str_of(json), NULL, p->arena, NULL, &value, &err);
    mst_assert(rc == MST_OK);
    return value;
}

struct mst_owner mst_plan_child(struct mst_planner *p, const char *api_version, const char *kind,
                                struct mst_str name)
{
    const struct mst_str seed =
        mst_arena_printf(&p->scratch, "%.*s/%s/%.*s", MST_ARG(p->self.uid), kind, MST_ARG(name));
    return (struct mst_owner){ .api_version = mst_str_of(api_version),
                               .kind = mst_str_of(kind),
                               .name = name,
                               .uid = mst_uid_from(seed, p->arena) };
}

/* ---- drafts ---- */

/* Annotations for the simulator that a workload passes on to pods without their own. */
static void inherit_annotations(struct mst_planner *p, struct mst_draft *draft)
{
    static const char *const keys[] = { "simulate.muster/run-for", "simulate.muster/fail-bind",
                                        "simulate.muster/follow-peers-after" };
    for (size_t i = 0; i < MST_COUNT(keys); i++) {
        const struct mst_str value = mst_manifest_annotation(p->plan->source, keys[i]);
        if (value.p && !mst_manifest_annotation(draft->set.template, keys[i]).p)
            mst_doc_set_str(&p->scratch,
                            mst_doc_at(&p->scratch, draft->pod, "metadata.annotations", MST_OBJECT),
                            keys[i], value);
    }
}

void mst_plan_check_template(struct mst_planner *p, const struct mst_value *template)
{
    (void)mst_plan_get(p, template, "metadata.labels", MST_OBJECT);
    (void)mst_plan_get(p, template, "metadata.annotations", MST_OBJECT);
    (void)mst_plan_get(p, template, "spec.tolerations", MST_ARRAY);
    (void)mst_plan_get(p, template, "spec.volumes", MST_ARRAY);
    (void)mst_plan_get(p, template, "spec.affinity", MST_OBJECT);
    (void)mst_plan_get(p, template, "spec.nodeSelector", MST_OBJECT);
    (void)mst_plan_get(p, template, "spec.containers", MST_ARRAY);
    (void)mst_plan_get(p, template, "spec.initContainers", MST_ARRAY);
}

struct mst_draft *mst_plan_add(struct mst_planner *p, const struct mst_value *template,
                               const struct mst_owner *owner, uint32_t count)
{
    enum { DRAFT_VALUES_MAX = MST_EXPANSION_VALUES_MAX / 4 }; /* a draft is larger than a tape */
    const struct mst_owner id = { .api_version = MST_STR("v1"), .kind = MST_STR("Pod") };
    struct mst_draft *draft = MST_NEW(&p->scratch, struct mst_draft);
    draft->set = (struct mst_pod_set){ .key = mst_pod_set_key(p->arena, owner, p->ns, MST_STR_NONE),
                                       .prefix = owner->name,
                                       .template = template,
                                       .total = count,
                                       .parallelism = count };
    (void)mst_plan_require(p, template, "spec", MST_OBJECT);
    mst_plan_check_template(p, template);
    p->values += template ? template->span : 0;
    if (p->values > DRAFT_VALUES_MAX)
        mst_plan_fail(p, template, NULL, MST_STR("too large for this many replicas"));
    draft->pod = mst_manifest_new(&p->scratch, &id, p->ns, owner);
    mst_manifest_fill(&p->scratch, draft->pod, template);
    inherit_annotations(p, draft);
    mst_vec_push(&p->drafts, draft);
    return draft;
}

bool mst_plan_is_repeat(const struct mst_planner *p, const struct mst_draft *draft)
{
    return p->drafts.n > 1 && p->drafts.v[p->drafts.n - 2]->set.template == draft->set.template;
}

void mst_plan_label(struct mst_planner *p, struct mst_draft *draft, const char *pattern,
                    const struct mst_var *vars)
{
    mst_pattern_apply(&p->scratch,
                      mst_doc_at(&p->scratch, draft->pod, "metadata.labels", MST_OBJECT), pattern,
                      vars);
}

void mst_plan_annotate(struct mst_planner *p, struct mst_draft *draft, const char *pattern,
                       const struct mst_var *vars)
{
    mst_pattern_apply(&p->scratch,
                      mst_doc_at(&p->scratch, draft->pod, "metadata.annotations", MST_OBJECT),
                      pattern, vars);
}

struct mst_doc *mst_plan_inject(struct mst_planner *p, struct mst_draft *draft, const char *path,
                                const char *json)
{
    struct mst_arena *a = &p->scratch;
    struct mst_doc *container =
        mst_doc_append(a, mst_doc_at(a, draft->pod, path, MST_ARRAY), MST_OBJECT);
    mst_doc_assign(a, container, mst_plan_literal(p, json));
    return container;
}

bool mst_plan_claims_fit(struct mst_planner *p, const struct mst_value *at, uint32_t count)
{
    if (count > MST_SHARED_CLAIMS_MAX)
        mst_plan_fail(p, at, NULL,
                      mst_arena_printf(&p->scratch, "Too many: %u: must have at most %d claims",
                                       count, MST_SHARED_CLAIMS_MAX));
    return !p->failed;
}

void mst_plan_add_claim(struct mst_planner *p, struct mst_str name,
                        const struct mst_value *template)
{
    const struct mst_owner id = mst_plan_child(p, "v1", "PersistentVolumeClaim", name);
    struct mst_doc *claim = mst_manifest_new(&p->scratch, &id, p->ns, NULL);
    mst_manifest_fill(&p->scratch, claim, template);
    mst_vec_push(&p->claims, mst_doc_tape(claim, p->arena));
}

uint64_t mst_plan_pods(const struct mst_planner *p, uint32_t first)
{
    uint64_t pods = 0;
    for (uint32_t i = first; i < p->drafts.n; i++)
        pods += MST_MIN(p->drafts.v[i]->set.total, p->drafts.v[i]->set.parallelism);
    return pods;
}

void mst_plan_role(struct mst_planner *p, struct mst_draft *draft, struct mst_str role)
{
    draft->set.key =
        mst_arena_printf(p->arena, "%.*s/%.*s", MST_ARG(draft->set.key), MST_ARG(role));
}

void mst_plan_after(struct mst_planner *p, struct mst_draft *draft, uint32_t first, uint32_t count)
{
    draft->set.after = (mst_dependencies){ MST_NEW(p->arena, struct mst_dependency), 1 };
    draft->set.after.v[0] = (struct mst_dependency){ .first = first, .count = count };
}

bool mst_plan_make(struct mst_plan *plan, struct mst_api *api,
                   const struct mst_plan_options *options)
{
    struct mst_planner p = {
        .plan = plan,
        .api = api,
        .options = options,
        .arena = api->arena,
        .ns = mst_sym_str(api->syms, plan->head.meta.namespace_),
        .self = { .api_version = mst_str_of(plan->kind->api_version),
                  .kind = mst_str_of(plan->kind->name),
                  .name = plan->head.meta.name,
                  .uid = plan->head.meta.uid },
    };
    mst_assert(p.self.name.n && p.self.uid.n && p.ns.n);
    plan->root = plan->source;
    p.spec = mst_plan_require(&p, plan->source, "spec", MST_OBJECT);
    if (plan->kind->spec_fields)
        mst_plan_fields(&p, p.spec, plan->kind->spec_fields);
    (void)mst_plan_list(&p, plan->source, "status.conditions");
    plan->finished = mst_workload_has_ended(plan->source);
    if (p.spec)
        plan->kind->plan(&p);
    mst_plan_groupers(&p);
    plan->sets.n = p.failed ? 0 : p.drafts.n;
    plan->sets.v = MST_NEW_N(p.arena, struct mst_pod_set, plan->sets.n);
    for (uint32_t i = 0; i < plan->sets.n; i++) {
        plan->sets.v[i] = p.drafts.v[i]->set;
        plan->sets.v[i].pod = mst_doc_tape(p.drafts.v[i]->pod, p.arena);
    }
    plan->claims.n = p.failed ? 0 : p.claims.n;
    plan->claims.v = MST_NEW_N(p.arena, const struct mst_value *, plan->claims.n);
    for (uint32_t i = 0; i < plan->claims.n; i++)
        plan->claims.v[i] = p.claims.v[i];
    mst_vec_done(&p.claims);
    mst_vec_done(&p.drafts);
    mst_arena_done(&p.scratch);
    return !p.failed;
}
