/*
 * counts.c - see counts.h.
 */
#include "dra/counts.h"

#include "cluster/entity.h"
#include "cluster/tree.h"
#include "dra/dra_internal.h"
#include "dra/gpus.h"
#include "dra/report.h"

mst_sym mst_devices_provider(const struct mst_devices *d, mst_sym resource)
{
    const struct mst_class_row *klass = mst_map_get_ptr(&d->provided, MST_KEY(resource));
    return klass ? klass->name : MST_SYM_NONE;
}

mst_sym mst_devices_provided(const struct mst_devices *d, mst_sym class_name)
{
    const struct mst_class_row *klass = mst_map_get_ptr(&d->classes, MST_KEY(class_name));
    const mst_sym resource = klass ? klass->spec->extended_resource : MST_SYM_NONE;
    return mst_devices_provider(d, resource) == class_name ? resource : MST_SYM_NONE;
}

mst_sym_list mst_devices_gpu_classes(const struct mst_devices *d, bool kai, struct mst_arena *arena)
{
    const mst_sym_list all = mst_devices_classes(d, arena);
    const mst_sym provider = mst_devices_provider(d, mst_sym_of_text(d->syms, MST_GPU_RESOURCE));
    mst_sym_list found = { all.v, 0 };
    for (uint32_t i = 0; i < all.n; i++)
        if (all.v[i] == provider || (kai && mst_str_contains(mst_dra_text(d, all.v[i]), "gpu")))
            found.v[found.n++] = all.v[i];
    return found;
}

static bool is_in(mst_sym_list list, mst_sym name)
{
    for (uint32_t i = 0; i < list.n; i++)
        if (list.v[i] == name)
            return true;
    return false;
}

static bool by_device(const struct mst_device_rule *rule, mst_sym name)
{
    return rule->gpus && !is_in(rule->apart, name);
}

static int64_t by_class(const struct mst_device_rule *rule, mst_sym class_name)
{
    return is_in(rule->classes, class_name) ? rule->unit : 0;
}

static bool in_some_class(const struct mst_devices *d, mst_sym_list names,
                          const struct mst_offer *offer)
{
    for (uint32_t i = 0; i < names.n; i++) {
        const struct mst_class_row *klass = mst_map_get_ptr(&d->classes, MST_KEY(names.v[i]));
        if (klass && mst_class_includes(d, klass, offer))
            return true;
    }
    return false;
}

/* Leaves out what is in `seen`, and adds to that. */
static int64_t total_on(struct mst_devices *d, const struct mst_device_rule *rule, uint32_t row,
                        struct mst_map *seen)
{
    const struct mst_node_devices *node = mst_node_devices(d, row);
    const struct mst_offer *offer;
    int64_t total = 0;
    for (struct mst_cursor at = { 0 }; (offer = mst_offer_next(node, &at));) {
        const struct mst_device_id id = offer->account->id;
        uint64_t key[] = { (uint64_t)id.driver << 32 | id.pool, id.name };
        int64_t amount = rule->gpus ? mst_gpu_supplied(d, offer, &key[1]) : 0;
        if (!amount || in_some_class(d, rule->apart, offer))
            amount = in_some_class(d, rule->classes, offer) ? (amount ? amount : rule->unit) : 0;
        const bool alone = key[1] == id.name && offer->account->pool->node != MST_SYM_NONE;
        if (amount && mst_offer_reaches(d, offer, row) &&
            (alone || mst_map_set(seen, MST_KEY(key), 0)))
            total += amount;
    }
    return total;
}

int64_t mst_devices_total(struct mst_devices *d, const struct mst_device_rule *rule,
                          const bool *rows)
{
    MST_AUTO(mst_map) seen = { 0 };
    int64_t total = 0;
    for (uint32_t row = 0; row < d->cluster->nodes.count; row++)
        if (rows[row])
            total += total_on(d, rule, row, &seen);
    return total;
}

int64_t mst_devices_gpus_on(struct mst_devices *d, uint32_t row)
{
    MST_AUTO(mst_map) seen = { 0 };
    return total_on(d, &(struct mst_device_rule){ .gpus = true }, row, &seen);
}

int64_t mst_devices_class_weight(const struct mst_devices *d, const struct mst_device_rule *rule,
                                 mst_sym class_name)
{
    const int64_t part = by_device(rule, class_name) ? mst_gpu_of_class(d, class_name) : 0;
    return part ? part : by_class(rule, class_name);
}

int64_t mst_devices_weight(const struct mst_devices *d, const struct mst_device_rule *rule,
                           mst_sym resource)
{
    const mst_sym provider = mst_devices_provider(d, resource);
    const bool named = by_device(rule, resource) && by_device(rule, provider);
    const int64_t part = named ? mst_gpu_of_resource(mst_dra_text(d, resource)) : 0;
    return part || provider == MST_SYM_NONE ? part : mst_devices_class_weight(d, rule, provider);
}

static int64_t asked(const struct mst_devices *d, const struct mst_device_rule *rule,
                     const struct mst_option *option)
{
    const mst_sym name = option->spec->class_name;
    const int64_t part = by_device(rule, name) ? mst_gpu_of_option(d, option) : 0;
    const int64_t count = option->all ? 1 : MST_MIN(option->count, (int64_t)INT32_MAX);
    return part ? part : count * by_class(rule, name);
}

static int64_t allocated(const struct mst_devices *d, const struct mst_device_rule *rule,
                         const struct mst_option *option, const struct mst_account *account)
{
    const mst_sym name = option->spec->class_name;
    const int64_t part = by_device(rule, name) ? mst_gpu_of_allocated(d, option, account) : 0;
    return part ? part : by_class(rule, name);
}

static int64_t devices_in(const struct mst_devices *d, const struct mst_device_rule *rule,
                          const struct mst_claim *claim)
{
    const struct mst_grant *grant = mst_claim_grant(claim);
    int64_t sum = 0;
    for (uint32_t i = 0; grant && i < grant->allocation->results.n; i++) {
        const struct mst_device_result *result = &grant->allocation->results.v[i];
        const struct mst_option *option = mst_plan_option(claim->plan, result->request);
        if (option && !result->admin_access)
            sum += allocated(d, rule, option, grant->accounts[i]);
    }
    for (uint32_t i = 0; !grant && i < claim->plan->requests.n; i++) {
        const mst_options options = claim->plan->requests.v[i];
        int64_t least = options.n ? INT64_MAX : 0;
        for (const struct mst_option *o = options.v; o < options.v + options.n; o++)
            least = MST_MIN(least, o->spec->admin_access ? 0 : asked(d, rule, o));
        sum += least;
    }
    return sum;
}

int64_t mst_devices_claim_gpus(struct mst_devices *d, mst_sym ns, struct mst_str name)
{
    const struct mst_claim *claim = mst_claim_of(d, ns, name);
    mst_assert(claim->plan);
    return devices_in(d, &(struct mst_device_rule){ .gpus = true }, claim);
}

static bool is_declared(const struct mst_use *use)
{
    return use->claim && !use->extended && use->claim->plan;
}

/* Whether the claim counts for `other` rather than for `pod`. */
static bool yields_to(const struct mst_cluster *c, uint32_t pod, uint32_t other, bool in_trial)
{
    const struct mst_pod_row *p = &c->pods.v[pod], *o = &c->pods.v[other];
    const bool same_job =
        p->group != MST_ROW_NONE && mst_pod_root(c, pod) == mst_pod_root(c, other);
    const bool other_runs = (o->assigned || o->assumed) && !o->succeeded;
    if (in_trial)
        return (o->node != MST_ROW_NONE || (other_runs && o->lost)) &&
               (same_job || (other_runs && mst_pod_is_older(o, p)));
    if (p->assigned || p->assumed)
        return other_runs && mst_pod_is_older(o, p);
    return other_runs || (same_job && !o->deleting && mst_pod_is_older(o, p));
}

int64_t mst_devices_charged(const struct mst_devices *d, const struct mst_device_rule *rule,
                            uint32_t row, bool in_trial)
{
    const struct mst_pod_claims *pod = mst_pod_claims(d, row);
    int64_t sum = 0;
    for (uint32_t i = 0; pod && i < pod->uses.n; i++) {
        const struct mst_claim *claim = pod->uses.v[i].claim;
        int64_t amount = is_declared(&pod->uses.v[i]) ? devices_in(d, rule, claim) : 0;
        for (uint32_t k = 0; amount && k < claim->users.n; k++)
            if (claim->users.v[k] != row && yields_to(d->cluster, row, claim->users.v[k], in_trial))
                amount = 0;
        sum += amount;
    }
    return sum;
}

void mst_devices_sharers(const struct mst_devices *d, const struct mst_device_rule *rule,
                         uint32_t row, void (*visit)(void *ctx, uint32_t pod), void *ctx)
{
    const struct mst_pod_claims *pod = mst_pod_claims(d, row);
    for (uint32_t i = 0; pod && i < pod->uses.n; i++) {
        const struct mst_claim *claim = pod->uses.v[i].claim;
        if (!is_declared(&pod->uses.v[i]) || claim->users.n < 2 || !devices_in(d, rule, claim))
            continue;
        for (uint32_t k = 0; k < claim->users.n; k++)
            if (claim->users.v[k] != row)
                visit(ctx, claim->users.v[k]);
    }
}
