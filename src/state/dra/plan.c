/*
 * plan.c - claim specs, compiled and shared: the claims made from one template have one plan.
 */
#include "dra/dra_internal.h"

static mst_options compile_request(struct mst_devices *d, const struct mst_device_request *request,
                                   struct mst_arena *arena)
{
    const uint32_t n = request->exactly ? 1 : request->first_available.n;
    const mst_options options = { MST_NEW_N(arena, struct mst_option, n), n };
    for (uint32_t i = 0; i < n; i++) {
        const struct mst_exact_request *spec =
            request->exactly ? request->exactly : &request->first_available.v[i];
        options.v[i] = (struct mst_option){
            .spec = spec,
            .request = request->name,
            .name = request->name,
            .selectors = mst_selectors_new(d, spec->selectors),
            .all = mst_str_is(spec->mode, "All"),
            .count = MST_MAX(spec->count, (int64_t)1),
        };
        if (request->exactly)
            continue;
        options.v[i].name =
            mst_arena_printf(arena, "%.*s/%.*s", MST_ARG(request->name), MST_ARG(spec->name));
        options.v[i].score = MST_MAX(MST_SUBREQUESTS_MAX - (int64_t)i, (int64_t)0);
    }
    return options;
}

static struct mst_constraint compile_constraint(const struct mst_devices *d,
                                                const struct mst_device_constraint *spec)
{
    struct mst_constraint out = { .requests = spec->requests,
                                  .distinct = spec->match == MST_SYM_NONE };
    out.attribute = out.distinct ? spec->distinct : spec->match;
    const char *name = mst_dra_text(d, out.attribute).p, *slash = strchr(name, '/');
    if (slash) {
        out.domain = mst_sym_of(d->syms, (struct mst_str){ name, (size_t)(slash - name) });
        out.id = mst_sym_of_text(d->syms, slash + 1);
    }
    return out;
}

void mst_plan_compile(struct mst_devices *d, struct mst_plan *plan, struct mst_arena *arena)
{
    const struct mst_claim_spec *spec = plan->spec;
    plan->requests.v = MST_NEW_N(arena, mst_options, spec->requests.n);
    plan->requests.n = spec->requests.n;
    for (uint32_t i = 0; i < spec->requests.n; i++) {
        plan->requests.v[i] = compile_request(d, &spec->requests.v[i], arena);
        plan->scores |= !spec->requests.v[i].exactly;
        const mst_options options = plan->requests.v[i];
        for (uint32_t k = 0; k < options.n; k++)
            options.v[k].claim_selectors = spec->requests.n * options.n * options.v[k].selectors.n;
    }
    plan->constraints.v = MST_NEW_N(arena, struct mst_constraint, spec->constraints.n);
    plan->constraints.n = spec->constraints.n;
    for (uint32_t i = 0; i < spec->constraints.n; i++) {
        plan->constraints.v[i] = compile_constraint(d, &spec->constraints.v[i]);
        plan->constraint_steps += 1 + spec->constraints.v[i].requests.n / 2;
    }
}

struct mst_plan *mst_plan_ref(struct mst_devices *d, const struct mst_resource_claim *claim)
{
    struct mst_plan *plan = mst_map_get_ptr(&d->plans, claim->spec_json);
    if (!plan) {
        plan = mst_calloc(1, sizeof(*plan));
        plan->serial = ++d->serial;
        plan->json = mst_arena_str(&plan->arena, claim->spec_json);
        plan->spec = mst_claim_spec_clone(&claim->spec);
        mst_plan_compile(d, plan, &plan->arena);
        mst_map_set(&d->plans, plan->json, (uintptr_t)plan);
    }
    plan->refs++;
    return plan;
}

void mst_plan_unref(struct mst_devices *d, struct mst_plan *plan)
{
    if (!plan || --plan->refs)
        return;
    for (uint32_t i = 0; i < plan->requests.n; i++)
        for (uint32_t k = 0; k < plan->requests.v[i].n; k++)
            mst_selectors_free(d, plan->requests.v[i].v[k].selectors);
    mst_map_delete(&d->plans, plan->json);
    mst_arena_done(&plan->arena);
    mst_free(plan->spec);
    mst_free(plan);
}

bool mst_plan_may_select(const struct mst_devices *d, const struct mst_plan *plan,
                         const struct mst_offer *offer)
{
    for (uint32_t i = 0; i < plan->requests.n; i++) {
        for (uint32_t k = 0, index; k < plan->requests.v[i].n; k++) {
            const struct mst_option *option = &plan->requests.v[i].v[k];
            if (!mst_budget_take(d, mst_option_steps(option)))
                return true;
            mst_match match = option->klass
                                  ? mst_selectors_match(d, option->klass->selectors, offer, &index)
                                  : MST_MATCH_NO;
            if (match == MST_MATCH_YES)
                match = mst_selectors_match(d, option->selectors, offer, &index);
            if (match != MST_MATCH_NO)
                return true;
        }
    }
    return false;
}

static bool may_use(const struct mst_devices *d, const struct mst_plan *plan,
                    const struct mst_pool *pool)
{
    for (uint32_t i = 0; i < pool->slices.n; i++)
        for (uint32_t k = 0; k < pool->slices.v[i]->spec->devices.n; k++)
            if (mst_plan_may_select(d, plan, &pool->slices.v[i]->offers[k]))
                return true;
    return false;
}

/* Preemption asks this for each node that reaches the pool. */
bool mst_plan_may_use(const struct mst_devices *d, const struct mst_plan *plan,
                      const struct mst_pool *pool)
{
    const struct mst_str key = mst_plan_key(d, plan, pool);
    const bool *known = mst_memo_get(d, key);
    if (known)
        return *known;
    const uint64_t refusals = d->budget->meter.refusals;
    const bool uses = !mst_budget_take(d, (int64_t)key.n) || may_use(d, plan, pool);
    if (d->budget->meter.refusals == refusals)
        *(bool *)mst_memo_add(d, key, sizeof(uses)) = uses;
    return uses;
}

void mst_plan_resolve(const struct mst_devices *d, struct mst_plan *plan)
{
    if (plan->resolved_at == d->inventory_version)
        return;
    plan->resolved_at = d->inventory_version;
    for (uint32_t i = 0; i < plan->requests.n; i++) {
        for (uint32_t k = 0; k < plan->requests.v[i].n; k++) {
            struct mst_option *option = &plan->requests.v[i].v[k];
            option->klass = mst_map_get_ptr(&d->classes, MST_KEY(option->spec->class_name));
        }
    }
}

bool mst_plan_is_remote(const struct mst_devices *d, struct mst_plan *plan)
{
    const struct mst_pool *pool;
    const struct mst_str key = mst_plan_key(d, plan, NULL);
    const bool *known = mst_memo_get(d, key);
    if (known)
        return *known;
    const uint64_t refusals = d->budget->meter.refusals;
    bool remote = false;
    mst_plan_resolve(d, plan);
    for (uint32_t at = 0; !remote && (pool = mst_dra_next(&d->remote_pools, &at));)
        remote = may_use(d, plan, pool);
    if (d->budget->meter.refusals == refusals)
        *(bool *)mst_memo_add(d, key, sizeof(remote)) = remote;
    return remote;
}

bool mst_class_is_remote(const struct mst_devices *d, const struct mst_class_row *klass)
{
    const struct mst_exact_request request = { .class_name = klass->name };
    mst_options options = { &(struct mst_option){ .spec = &request }, 1 };
    return mst_plan_is_remote(d, &(struct mst_plan){ .requests = { &options, 1 } });
}

const struct mst_option *mst_plan_option(const struct mst_plan *plan, struct mst_str name)
{
    for (uint32_t i = 0; i < plan->requests.n; i++)
        for (uint32_t k = 0; k < plan->requests.v[i].n; k++)
            if (mst_str_eq(plan->requests.v[i].v[k].name, name))
                return &plan->requests.v[i].v[k];
    return NULL;
}

bool mst_option_listed(const struct mst_option *option, mst_strs requests)
{
    for (uint32_t i = 0; i < requests.n; i++)
        if (mst_str_eq(requests.v[i], option->request) || mst_str_eq(requests.v[i], option->name))
            return true;
    return !requests.n;
}
