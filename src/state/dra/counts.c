/*
 * counts.c - see counts.h.
 */
#include "dra/counts.h"

#include "cluster/entity.h"
#include "cluster/tree.h"
#include "dra/dra_internal.h"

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

static int64_t fewest(mst_options options, mst_sym class_name)
{
    int64_t least = options.n ? INT32_MAX : 0;
    for (uint32_t i = 0; i < options.n; i++) {
        const struct mst_option *o = &options.v[i];
        const int64_t count = o->all ? 1 : MST_MAX(o->spec->count, (int64_t)1);
        least =
            MST_MIN(least, o->spec->class_name == class_name && !o->spec->admin_access ? count : 0);
    }
    return least;
}

static int64_t devices_in(const struct mst_claim *claim, mst_sym class_name)
{
    const struct mst_grant *grant = mst_claim_grant(claim);
    int64_t count = 0;
    for (uint32_t i = 0; grant && i < grant->allocation->results.n; i++) {
        const struct mst_device_result *result = &grant->allocation->results.v[i];
        const struct mst_option *option = mst_plan_option(claim->plan, result->request);
        count += option && option->spec->class_name == class_name && !result->admin_access;
    }
    for (uint32_t i = 0; !grant && i < claim->plan->requests.n; i++)
        count += fewest(claim->plan->requests.v[i], class_name);
    return count;
}

/* Whether the claim exists and asks for the class in some alternative. */
static bool names_class(const struct mst_use *use, mst_sym class_name)
{
    const struct mst_plan *plan = use->claim && !use->extended ? use->claim->plan : NULL;
    for (uint32_t i = 0; plan && i < plan->requests.n; i++)
        for (uint32_t k = 0; k < plan->requests.v[i].n; k++)
            if (plan->requests.v[i].v[k].spec->class_name == class_name)
                return true;
    return false;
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

int64_t mst_devices_charged(const struct mst_devices *d, mst_sym class_name, uint32_t row,
                            bool in_trial)
{
    const struct mst_pod_claims *pod = mst_pod_claims(d, row);
    int64_t count = 0;
    for (uint32_t i = 0; pod && i < pod->uses.n; i++) {
        const struct mst_claim *claim = pod->uses.v[i].claim;
        bool counts = names_class(&pod->uses.v[i], class_name);
        for (uint32_t k = 0; counts && k < claim->users.n; k++)
            counts = claim->users.v[k] == row ||
                     !yields_to(d->cluster, row, claim->users.v[k], in_trial);
        count += counts ? devices_in(claim, class_name) : 0;
    }
    return count;
}

void mst_devices_sharers(const struct mst_devices *d, mst_sym class_name, uint32_t row,
                         void (*visit)(void *ctx, uint32_t pod), void *ctx)
{
    const struct mst_pod_claims *pod = mst_pod_claims(d, row);
    for (uint32_t i = 0; pod && i < pod->uses.n; i++) {
        const struct mst_claim *claim = pod->uses.v[i].claim;
        const uint32_t users = names_class(&pod->uses.v[i], class_name) ? claim->users.n : 0;
        for (uint32_t k = 0; k < users; k++)
            if (claim->users.v[k] != row)
                visit(ctx, claim->users.v[k]);
    }
}
