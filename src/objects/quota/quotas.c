/*
 * quotas.c - see quotas.h.
 *
 * Invariants: a limit's `used` is the sum over the namespace's charges in its quota's scopes.
 * Cost:       a pod updates the quotas of its namespace; a new spec counts the namespace again.
 */
#include "quota/quotas.h"

#include "base/map.h"
#include "quota/charges.h"

#define CLASS_RESOURCE "deviceclass.resource.kubernetes.io/"
#define CLASS_SUFFIX ".deviceclass.resource.k8s.io/devices"

enum { TERMINATING = 1, BEST_EFFORT = 2, CROSS_NAMESPACE = 4, HAS_CLASS = 8, NO_POD = 16 };

/* A pod, or the equal pods of a hold. Amounts are in thousandths. */
struct charge {
    uint32_t count, traits, n;
    mst_sym priority_class;
    bool hold, stand_in;
    struct {
        mst_sym resource;
        bool limit;
        int64_t milli;
    } amounts[];
};

struct limit {
    mst_sym key;
    mst_sym resource; /* MST_SYM_NONE: it counts pods */
    bool of_limits;
    int64_t hard, reported;
    mst_quantity_format format;
    __int128 used, held; /* by all charges; by holds */
    __int128 standing;   /* Stand-ins hold this much. It is no part of `used`. */
    __int128 missed;     /* if lazy: by pods without a charge, when the last new hold was made */
};

struct quota {
    struct mst_buf name;
    uint32_t required, excluded;  /* traits */
    MST_VEC(mst_sym) classes;     /* of all terms, each list ended by MST_SYM_NONE */
    MST_VEC(bool) wanted;         /* by term: In, or NotIn */
    MST_VEC(struct limit) limits; /* those that pods are charged to */
};

struct space {
    MST_VEC(struct quota) quotas;
    struct mst_map charges; /* 'p' and a pod's name, or 'h' and a holder -> charge */
};

struct mst_quotas {
    struct mst_syms *syms;
    struct mst_map spaces;  /* namespace -> space */
    struct mst_map aliases; /* a DeviceClass's two resource names, each -> the other */
    struct mst_arena scratch;
    bool lazy;
};

/* ---- charges ---- */

static bool crosses_namespaces(const struct mst_pod_affinity *affinity)
{
    for (uint32_t i = 0; i < affinity->required.n + affinity->preferred.n; i++) {
        const struct mst_pod_affinity_term *term =
            i < affinity->required.n ? &affinity->required.v[i]
                                     : &affinity->preferred.v[i - affinity->required.n].term;
        if (term->namespaces.n || term->namespace_selector.set)
            return true;
    }
    return false;
}

static struct charge *charge_new(struct mst_quotas *q, const struct mst_pod *pod)
{
    const struct mst_pod_spec *spec = &pod->spec;
    const mst_resources lists[] = { mst_pod_exact(q->syms, pod, false, &q->scratch),
                                    mst_pod_exact(q->syms, pod, true, &q->scratch) };
    struct charge *c = mst_calloc(1, sizeof(*c) + (lists[0].n + lists[1].n) * sizeof(*c->amounts));
    c->count = 1;
    c->traits = BEST_EFFORT | (spec->active_deadline_s.set ? TERMINATING : 0);
    if (crosses_namespaces(&spec->pod_affinity) || crosses_namespaces(&spec->pod_anti_affinity))
        c->traits |= CROSS_NAMESPACE;
    if (spec->priority_class_name.n) {
        c->traits |= HAS_CLASS;
        c->priority_class = mst_sym_of(q->syms, spec->priority_class_name);
    }
    for (size_t list = 0; list < MST_COUNT(lists); list++)
        for (uint32_t i = 0; i < lists[list].n; i++) {
            const struct mst_resource *r = &lists[list].v[i];
            const struct mst_str name = mst_sym_str(q->syms, r->name);
            if (mst_quantity_sign(&r->quantity) <= 0)
                continue;
            if (mst_str_is(name, "cpu") || mst_str_is(name, "memory"))
                c->traits &= ~(uint32_t)BEST_EFFORT;
            c->amounts[c->n].resource = r->name;
            c->amounts[c->n].limit = list == 1;
            c->amounts[c->n++].milli = mst_quantity_milli(&r->quantity);
        }
    return c;
}

static bool in_scope(const struct quota *quota, const struct charge *c)
{
    if ((c->traits & quota->required) != quota->required || (c->traits & quota->excluded))
        return false;
    const mst_sym *name = quota->classes.v;
    for (uint32_t term = 0; term < quota->wanted.n; term++, name++) {
        bool listed = false;
        for (; *name != MST_SYM_NONE; name++)
            listed |= *name == c->priority_class;
        if (listed != quota->wanted.v[term])
            return false;
    }
    return true;
}

static mst_sym alias_of(const struct mst_quotas *q, mst_sym resource)
{
    uint64_t alias;
    return mst_map_get(&q->aliases, MST_KEY(resource), &alias) ? (mst_sym)alias : MST_SYM_NONE;
}

/* For one pod. */
static __int128 amount_of(const struct mst_quotas *q, const struct limit *limit,
                          const struct charge *c)
{
    if (limit->resource == MST_SYM_NONE)
        return 1000;
    const mst_sym alias = alias_of(q, limit->resource);
    __int128 sum = 0;
    for (uint32_t i = 0; i < c->n; i++)
        if (c->amounts[i].limit == limit->of_limits &&
            (c->amounts[i].resource == limit->resource || c->amounts[i].resource == alias))
            sum += c->amounts[i].milli;
    return sum;
}

static void count(const struct mst_quotas *q, struct quota *quota, const struct charge *c, int sign)
{
    if (!in_scope(quota, c))
        return;
    for (uint32_t i = 0; i < quota->limits.n; i++) {
        struct limit *limit = &quota->limits.v[i];
        const __int128 amount = sign * amount_of(q, limit, c) * c->count;
        *(c->stand_in ? &limit->standing : &limit->used) += amount;
        limit->held += c->hold ? amount : 0;
        mst_assert(limit->held >= 0 && limit->used >= limit->held);
    }
}

static void recount(const struct mst_quotas *q, const struct space *space, struct quota *quota)
{
    const struct mst_map_entry *e;
    for (uint32_t i = 0; i < quota->limits.n; i++)
        quota->limits.v[i].used = quota->limits.v[i].held = quota->limits.v[i].standing = 0;
    for (uint32_t at = 0; mst_map_next(&space->charges, &at, &e);)
        count(q, quota, (const void *)(uintptr_t)e->value, +1);
}

/* ---- namespaces ---- */

static struct space *space_of(struct mst_quotas *q, mst_sym ns)
{
    struct space *space = mst_map_get_ptr(&q->spaces, MST_KEY(ns));
    if (!space) {
        space = mst_calloc(1, sizeof(*space));
        mst_map_set(&q->spaces, MST_KEY(ns), (uintptr_t)space);
    }
    return space;
}

static void quota_done(struct quota *quota)
{
    mst_buf_done(&quota->name);
    mst_vec_done(&quota->classes);
    mst_vec_done(&quota->wanted);
    mst_vec_done(&quota->limits);
}

static void space_free(struct space *space)
{
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&space->charges, &at, &e);)
        mst_free((void *)(uintptr_t)e->value);
    for (uint32_t i = 0; i < space->quotas.n; i++)
        quota_done(&space->quotas.v[i]);
    mst_map_done(&space->charges);
    mst_vec_done(&space->quotas);
    mst_free(space);
}

/* Ends every change. */
static void tidy(struct mst_quotas *q, mst_sym ns, struct space *space)
{
    mst_arena_reset(&q->scratch);
    if (space->quotas.n || mst_map_count(&space->charges))
        return;
    mst_map_delete(&q->spaces, MST_KEY(ns));
    space_free(space);
}

/* Takes over `c`, which may be NULL, in place of the charge of this name. */
static void replace(struct mst_quotas *q, mst_sym ns, bool hold, struct mst_str name,
                    struct charge *c)
{
    struct space *space = space_of(q, ns);
    const struct mst_str key =
        mst_arena_printf(&q->scratch, "%c%.*s", hold ? 'h' : 'p', MST_ARG(name));
    struct charge *old = mst_map_get_ptr(&space->charges, key);
    for (uint32_t i = 0; i < space->quotas.n; i++) {
        if (old)
            count(q, &space->quotas.v[i], old, -1);
        if (c)
            count(q, &space->quotas.v[i], c, +1);
    }
    mst_free(old);
    if (c)
        mst_map_set(&space->charges, key, (uintptr_t)c);
    else
        mst_map_delete(&space->charges, key);
    tidy(q, ns, space);
}

/* ---- quotas ---- */

static mst_sym class_resource(struct mst_quotas *q, struct mst_str class)
{
    return mst_sym_of(q->syms,
                      mst_arena_printf(&q->scratch, CLASS_RESOURCE "%.*s", MST_ARG(class)));
}

/* Sets what the limit counts. False: nothing that a pod requests. */
static bool read_key(struct mst_quotas *q, struct limit *limit)
{
    struct mst_str key = mst_sym_str(q->syms, limit->key);
    const size_t suffix_n = sizeof(CLASS_SUFFIX) - 1;
    if (mst_str_is(key, "pods") || mst_str_is(key, "count/pods"))
        return true;
    if (key.n > suffix_n && memcmp(key.p + key.n - suffix_n, CLASS_SUFFIX, suffix_n) == 0) {
        limit->resource = class_resource(q, (struct mst_str){ key.p, key.n - suffix_n });
        return true;
    }
    const bool of_requests = mst_str_cut_prefix(&key, "requests.");
    limit->of_limits = !of_requests && mst_str_cut_prefix(&key, "limits.");
    limit->resource = mst_sym_of(q->syms, mst_arena_str(&q->scratch, key));
    return of_requests || mst_str_is(key, "cpu") || mst_str_is(key, "memory") ||
           mst_str_is(key, "ephemeral-storage") || (!limit->of_limits && mst_is_hugepages(key));
}

static void add_scope(struct quota *quota, struct mst_str name, const struct mst_requirement *scope)
{
    static const struct {
        const char *name;
        uint32_t required, excluded;
    } plain[] = {
        { "Terminating", TERMINATING, 0 },
        { "NotTerminating", 0, TERMINATING },
        { "BestEffort", BEST_EFFORT, 0 },
        { "NotBestEffort", 0, BEST_EFFORT },
        { "CrossNamespacePodAffinity", CROSS_NAMESPACE, 0 },
        { "VolumeAttributesClass", NO_POD, 0 },
    };
    for (size_t i = 0; i < MST_COUNT(plain); i++)
        if (mst_str_is(name, plain[i].name)) {
            quota->required |= plain[i].required;
            quota->excluded |= plain[i].excluded;
        }
    if (!mst_str_is(name, "PriorityClass"))
        return; /* a scope of a later version is taken to cover every pod */
    if (scope->op == MST_OP_IN || scope->op == MST_OP_NOT_IN) {
        mst_vec_push(&quota->wanted, scope->op == MST_OP_IN);
        for (uint32_t i = 0; i < scope->values.n; i++)
            if (scope->values.v[i] != MST_SYM_NONE)
                mst_vec_push(&quota->classes, scope->values.v[i]);
        mst_vec_push(&quota->classes, MST_SYM_NONE);
    } else {
        *(scope->op == MST_OP_DOES_NOT_EXIST ? &quota->excluded : &quota->required) |= HAS_CLASS;
    }
}

static struct quota quota_of(struct mst_quotas *q, const struct mst_resource_quota *from)
{
    struct quota quota = { 0 };
    mst_buf_str(&quota.name, from->meta.name);
    for (uint32_t i = 0; i < from->scopes.n; i++)
        add_scope(&quota, from->scopes.v[i], &(struct mst_requirement){ .op = MST_OP_EXISTS });
    for (uint32_t i = 0; i < from->selector.n; i++)
        add_scope(&quota, mst_sym_str(q->syms, from->selector.v[i].key), &from->selector.v[i]);
    for (uint32_t i = 0; i < from->hard.n; i++) {
        const struct mst_resource *hard = &from->hard.v[i];
        struct limit limit = { .key = hard->name,
                               .hard = mst_quantity_milli(&hard->quantity),
                               .format = hard->quantity.format };
        for (uint32_t k = 0; k < from->used.n; k++)
            if (from->used.v[k].name == hard->name)
                limit.reported = mst_quantity_milli(&from->used.v[k].quantity);
        if (read_key(q, &limit))
            mst_vec_push(&quota.limits, limit);
    }
    return quota;
}

/* Admission updates the status for every new pod, which must not cost a pass over all pods. */
static bool carry_usage(const struct quota *from, struct quota *to)
{
    bool same = from->required == to->required && from->excluded == to->excluded &&
                from->limits.n == to->limits.n && from->classes.n == to->classes.n &&
                from->wanted.n == to->wanted.n;
    for (uint32_t i = 0; same && i < to->classes.n; i++)
        same = from->classes.v[i] == to->classes.v[i];
    for (uint32_t i = 0; same && i < to->wanted.n; i++)
        same = from->wanted.v[i] == to->wanted.v[i];
    for (uint32_t i = 0; same && i < to->limits.n; i++) {
        same = from->limits.v[i].key == to->limits.v[i].key;
        to->limits.v[i].used = from->limits.v[i].used;
        to->limits.v[i].held = from->limits.v[i].held;
        to->limits.v[i].standing = from->limits.v[i].standing;
        to->limits.v[i].missed = from->limits.v[i].missed;
    }
    return same;
}

static void set_quota(struct mst_quotas *q, const struct mst_resource_quota *from, bool exists)
{
    struct space *space = space_of(q, from->meta.namespace_);
    uint32_t at = 0;
    while (at < space->quotas.n &&
           !mst_str_eq(mst_buf_span(&space->quotas.v[at].name), from->meta.name))
        at++;
    if (at == space->quotas.n)
        mst_vec_push(&space->quotas, (struct quota){ 0 });
    struct quota old = space->quotas.v[at];
    if (exists) {
        space->quotas.v[at] = quota_of(q, from);
        if (!carry_usage(&old, &space->quotas.v[at]))
            recount(q, space, &space->quotas.v[at]);
    } else {
        space->quotas.v[at] = space->quotas.v[--space->quotas.n];
    }
    quota_done(&old);
    tidy(q, from->meta.namespace_, space);
}

static void set_class(struct mst_quotas *q, const struct mst_object *class, bool exists)
{
    const mst_sym own = class_resource(q, class->u.meta.name), old = alias_of(q, own);
    const mst_sym extended = exists ? class->u.device_class.extended_resource : MST_SYM_NONE;
    const struct mst_map_entry *e;
    mst_arena_reset(&q->scratch);
    if (old == extended)
        return;
    mst_map_delete(&q->aliases, MST_KEY(own));
    if (alias_of(q, old) == own)
        mst_map_delete(&q->aliases, MST_KEY(old));
    if (extended != MST_SYM_NONE) {
        mst_map_set(&q->aliases, MST_KEY(own), extended);
        mst_map_set(&q->aliases, MST_KEY(extended), own);
    }
    for (uint32_t at = 0; mst_map_next(&q->spaces, &at, &e);) {
        struct space *space = (void *)(uintptr_t)e->value;
        for (uint32_t i = 0; i < space->quotas.n; i++)
            recount(q, space, &space->quotas.v[i]);
    }
}

static void set_pod(struct mst_quotas *q, const struct mst_pod *pod, bool exists)
{
    if (q->lazy &&
        (!mst_map_count(&q->spaces) || !mst_map_has(&q->spaces, MST_KEY(pod->meta.namespace_))))
        return;
    const struct mst_str phase = exists ? mst_sym_str(q->syms, pod->status.phase) : MST_STR_NONE;
    const bool counts = exists && !mst_str_is(phase, "Succeeded") && !mst_str_is(phase, "Failed");
    replace(q, pod->meta.namespace_, false, pod->meta.name, counts ? charge_new(q, pod) : NULL);
}

void mst_quotas_object(struct mst_quotas *q, const struct mst_object *object, bool exists)
{
    if (object->kind == MST_KIND_POD)
        set_pod(q, &object->u.pod, exists);
    else if (object->kind == MST_KIND_RESOURCE_QUOTA)
        set_quota(q, &object->u.quota, exists);
    else if (object->kind == MST_KIND_DEVICE_CLASS)
        set_class(q, object, exists);
}

/* ---- holds ---- */

static __int128 left_of(const struct mst_quotas *q, const struct limit *limit, bool is_new)
{
    const bool by_claims =
        limit->resource != MST_SYM_NONE &&
        (alias_of(q, limit->resource) != MST_SYM_NONE ||
         mst_str_has_prefix(mst_sym_str(q->syms, limit->resource), CLASS_RESOURCE));
    const __int128 all = limit->reported + limit->held;
    const __int128 reported = is_new || by_claims ? all : MST_MIN(all, limit->used + limit->missed);
    return limit->hard - MST_MAX(limit->used, reported);
}

static struct mst_str limit_text(const struct mst_quotas *q, const struct quota *quota,
                                 const struct limit *limit, struct mst_arena *arena)
{
    const struct mst_quantity hard = { .nano = (mst_nano)limit->hard * 1000000,
                                       .format = limit->format };
    return mst_arena_printf(arena, "ResourceQuota %.*s (%s: %.*s)",
                            MST_ARG(mst_buf_span(&quota->name)), mst_sym_str(q->syms, limit->key).p,
                            MST_ARG(mst_quantity_text(&hard, arena)));
}

uint32_t mst_quotas_hold(struct mst_quotas *q, const struct mst_quota_request *request,
                         struct mst_arena *arena, struct mst_str *ret_limit)
{
    const mst_sym ns = request->pod->meta.namespace_;
    const struct space *space = space_of(q, ns);
    struct charge *c = charge_new(q, request->pod);
    c->hold = true;
    c->count = request->count;
    for (uint32_t i = 0; i < space->quotas.n; i++) {
        const struct quota *quota = &space->quotas.v[i];
        for (uint32_t k = 0; k < quota->limits.n && in_scope(quota, c); k++) {
            struct limit *limit = &quota->limits.v[k];
            if (q->lazy && !request->renewal)
                limit->missed = MST_MAX(limit->reported + limit->held - limit->used, (__int128)0);
            const __int128 each = amount_of(q, limit, c);
            const __int128 left = MST_MAX(left_of(q, limit, !request->renewal), (__int128)0);
            if (!each || each * c->count <= left)
                continue;
            c->count = (uint32_t)(left / each);
            *ret_limit = limit_text(q, quota, limit, arena);
        }
    }
    const uint32_t granted = c->count;
    replace(q, ns, true, request->holder, c);
    return granted;
}

void mst_quotas_charges(struct mst_quotas *q, const struct mst_pod *pod, mst_quota_charges *out)
{
    const struct space *space = mst_map_get_ptr(&q->spaces, MST_KEY(pod->meta.namespace_));
    struct charge *c = charge_new(q, pod);
    out->n = 0;
    for (uint32_t i = 0; space && i < space->quotas.n; i++) {
        const struct quota *quota = &space->quotas.v[i];
        for (uint32_t k = 0; k < quota->limits.n && in_scope(quota, c); k++) {
            const struct limit *limit = &quota->limits.v[k];
            mst_vec_push(out, (struct mst_quota_charge){ mst_buf_span(&quota->name), limit->key,
                                                         limit->resource, amount_of(q, limit, c),
                                                         limit->hard - left_of(q, limit, true),
                                                         limit->hard });
        }
    }
    mst_free(c);
    mst_arena_reset(&q->scratch);
}

/* The first container that does not set what the limit counts, or NULL. */
static const struct mst_container *without(const struct mst_pod_spec *spec,
                                           const struct limit *limit)
{
    for (uint32_t i = 0; i < spec->containers.n + spec->init_containers.n; i++) {
        const struct mst_container *c = i < spec->containers.n
                                            ? &spec->containers.v[i]
                                            : &spec->init_containers.v[i - spec->containers.n];
        const mst_resources *given =
            limit->of_limits ? &c->resources.limits : &c->resources.requests;
        uint32_t k = 0;
        while (k < given->n && given->v[k].name != limit->resource)
            k++;
        if (k == given->n)
            return c;
    }
    return NULL;
}

/* Names all that the first such container omits. */
static struct mst_str unspecified_in(struct mst_quotas *q, const struct quota *quota,
                                     const struct mst_pod *pod, struct mst_arena *arena)
{
    const struct mst_container *first = NULL;
    struct mst_str text = MST_STR_NONE;
    for (uint32_t k = 0; k < quota->limits.n; k++) {
        const struct limit *limit = &quota->limits.v[k];
        const struct mst_str name = mst_sym_str(q->syms, limit->resource);
        const struct mst_container *container =
            mst_str_is(name, "cpu") || mst_str_is(name, "memory") ? without(&pod->spec, limit)
                                                                  : NULL;
        if (!container || (first && container != first))
            continue;
        text = mst_arena_printf(arena, "%s%s %s.%s",
                                first ? text.p : limit_text(q, quota, limit, arena).p,
                                first ? " and" : ", which requires",
                                limit->of_limits ? "limits" : "requests", name.p);
        first = container;
    }
    return first ? mst_arena_printf(arena, "%s in container %.*s", text.p, MST_ARG(first->name))
                 : text;
}

struct mst_str mst_quotas_unspecified(struct mst_quotas *q, const struct mst_pod *pod,
                                      struct mst_arena *arena)
{
    const struct space *space = mst_map_get_ptr(&q->spaces, MST_KEY(pod->meta.namespace_));
    struct mst_str text = MST_STR_NONE;
    if (!space || !space->quotas.n || pod->spec.resources.requests.n ||
        pod->spec.resources.limits.n)
        return text;
    struct charge *c = charge_new(q, pod);
    for (uint32_t i = 0; i < space->quotas.n && !text.n; i++)
        if (in_scope(&space->quotas.v[i], c))
            text = unspecified_in(q, &space->quotas.v[i], pod, arena);
    mst_free(c);
    mst_arena_reset(&q->scratch);
    return text;
}

void mst_quotas_release(struct mst_quotas *q, mst_sym ns, struct mst_str holder)
{
    replace(q, ns, true, holder, NULL);
}

bool mst_quotas_apply(const struct mst_quotas *q, mst_sym ns)
{
    const struct space *space = mst_map_get_ptr(&q->spaces, MST_KEY(ns));
    return space && space->quotas.n;
}

bool mst_quotas_exceeded(const struct mst_quotas *q, mst_sym ns)
{
    const struct space *space = mst_map_get_ptr(&q->spaces, MST_KEY(ns));
    for (uint32_t i = 0; space && i < space->quotas.n; i++)
        for (uint32_t k = 0; k < space->quotas.v[i].limits.n; k++) {
            const struct limit *limit = &space->quotas.v[i].limits.v[k];
            if (limit->held && left_of(q, limit, false) < 0)
                return true;
        }
    return false;
}

void mst_quotas_stand_in(struct mst_quotas *q, mst_sym ns, struct mst_str pod,
                         struct mst_str holder)
{
    const struct space *space = mst_map_get_ptr(&q->spaces, MST_KEY(ns));
    const struct charge *from =
        space
            ? mst_map_get_ptr(&space->charges, mst_arena_printf(&q->scratch, "p%.*s", MST_ARG(pod)))
            : NULL;
    const size_t size = from ? sizeof(*from) + from->n * sizeof(*from->amounts) : 0;
    struct charge *c = from ? memcpy(mst_calloc(1, size), from, size) : NULL;
    if (c)
        c->stand_in = true;
    replace(q, ns, true, holder, c);
}

bool mst_quotas_displace(const struct mst_quotas *q, mst_sym ns)
{
    const struct space *space = mst_map_get_ptr(&q->spaces, MST_KEY(ns));
    for (uint32_t i = 0; space && i < space->quotas.n; i++)
        for (uint32_t k = 0; k < space->quotas.v[i].limits.n; k++) {
            const struct limit *limit = &space->quotas.v[i].limits.v[k];
            if (limit->standing && limit->used + limit->standing > limit->hard)
                return true;
        }
    return false;
}

struct mst_quotas *mst_quotas_new(struct mst_syms *syms)
{
    struct mst_quotas *q = mst_calloc(1, sizeof(*q));
    q->syms = syms;
    return q;
}

struct mst_quotas *mst_quotas_new_lazy(struct mst_syms *syms)
{
    struct mst_quotas *q = mst_quotas_new(syms);
    q->lazy = true;
    return q;
}

void mst_quotas_free(struct mst_quotas *q)
{
    const struct mst_map_entry *e;
    if (!q)
        return;
    for (uint32_t at = 0; mst_map_next(&q->spaces, &at, &e);)
        space_free((void *)(uintptr_t)e->value);
    mst_map_done(&q->spaces);
    mst_map_done(&q->aliases);
    mst_arena_done(&q->scratch);
    mst_free(q);
}
