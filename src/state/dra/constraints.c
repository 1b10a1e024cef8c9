/*
 * constraints.c - matchAttribute and distinctAttribute, checked against the picks so far.
 *
 * As in v1.38, versions are compared without their build metadata, except with --profile upstream.
 * Unlike in v1.38, a list attribute is no error while its gate is off.
 */
#include "cluster/copy.h"
#include "dra/allocator_internal.h"

static const struct mst_attribute *attribute_of(const struct mst_offer *offer,
                                                const struct mst_constraint *constraint)
{
    const struct mst_attribute *unqualified = NULL;
    for (uint32_t i = 0; i < offer->device->attributes.n; i++) {
        const struct mst_attribute *attribute = &offer->device->attributes.v[i];
        if (attribute->name == constraint->attribute)
            return attribute;
        if (attribute->name == constraint->id && offer->account->id.driver == constraint->domain)
            unqualified = attribute;
    }
    return unqualified;
}

static struct mst_str comparable_text(const struct mst_attribute *attribute, uint32_t i)
{
    const struct mst_str text = attribute->values.v[i].text;
    const bool version = attribute->type == MST_ATTRIBUTE_VERSION;
    const char *build = version && text.n ? memchr(text.p, '+', text.n) : NULL;
    return build ? (struct mst_str){ text.p, (size_t)(build - text.p) } : text;
}

/* Whether value `i` of `mine` is among the values of `other`. */
static bool shares_value(const struct mst_devices *d, const struct mst_attribute *mine, uint32_t i,
                         const struct mst_attribute *other)
{
    if (mine->type != other->type || ((mine->list || other->list) && !d->options.list_attributes))
        return false;
    for (uint32_t k = 0; k < other->values.n; k++)
        if (mine->values.v[i].number == other->values.v[k].number &&
            mst_str_eq(comparable_text(mine, i), comparable_text(other, k)))
            return true;
    return false;
}

/* Match: some value is common to all devices. Distinct: no value occurs on another device. */
static bool holds(const struct mst_allocator *a, const struct mst_device_pick *pick,
                  const struct mst_constraint *constraint)
{
    const struct mst_attribute *mine = attribute_of(pick->offer, constraint);
    for (uint32_t i = 0; mine && i < mine->values.n; i++) {
        bool everywhere = true, somewhere = false;
        for (uint32_t k = a->pick_count; k-- > 0 && a->picks[k].wanted == pick->wanted;) {
            if (!mst_option_listed(a->picks[k].option, constraint->requests))
                continue;
            const struct mst_attribute *other = attribute_of(a->picks[k].offer, constraint);
            const bool shared = other && shares_value(a->devices, mine, i, other);
            everywhere &= shared;
            somewhere |= shared;
        }
        if (constraint->distinct ? somewhere : everywhere)
            return !constraint->distinct;
    }
    return mine && constraint->distinct;
}

mst_check mst_check_constraints(struct mst_allocator *a, const struct mst_device_pick *pick)
{
    const struct mst_plan *plan = pick->wanted->plan;
    for (uint32_t i = 0; i < plan->constraints.n; i++) {
        const struct mst_constraint *constraint = &plan->constraints.v[i];
        if (mst_option_listed(pick->option, constraint->requests) && !holds(a, pick, constraint)) {
            a->failed_index = i;
            return MST_CHECK_CONSTRAINT;
        }
    }
    return MST_CHECK_PASSED;
}

void mst_constraint_key(const struct mst_constraint *constraint, const struct mst_offer *offer,
                        struct mst_buf *key)
{
    const struct mst_attribute *attribute = attribute_of(offer, constraint);
    mst_put_u32(key, attribute ? attribute->values.n : 0);
    for (uint32_t i = 0; attribute && i < attribute->values.n; i++) {
        mst_put_u32(key, (uint32_t)attribute->type << 1 | attribute->list);
        mst_put_i64(key, attribute->values.v[i].number);
        mst_put_i64(key, (int64_t)attribute->values.v[i].text.n);
        mst_buf_str(key, attribute->values.v[i].text);
    }
}
