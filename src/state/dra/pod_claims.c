/*
 * pod_claims.c - which claims a pod refers to, and whether it or its PodGroup is the consumer.
 *
 * Invariants: a pod uses a claim at most once, and is among the claim's users exactly then.
 */
#include "dra/cards.h"
#include "dra/dra_internal.h"

static uint64_t mix_text(uint64_t hash, struct mst_str text)
{
    return mst_hash_mix(hash, text.p ? mst_hash(text.p, text.n) : 0);
}

/* Entries of a pod and of its PodGroup are the same claim if all three fields are equal. */
static uint64_t entry_hash(const struct mst_pod_claim *entry)
{
    return mix_text(mix_text(mix_text(1, entry->name), entry->resource_claim_name),
                    entry->resource_claim_template_name);
}

struct mst_pod_claims *mst_pod_claims_of(struct mst_devices *d, uint32_t pod)
{
    while (d->pods.n <= pod)
        mst_vec_push(&d->pods, NULL);
    if (!d->pods.v[pod]) {
        d->pods.v[pod] = mst_calloc(1, sizeof(struct mst_pod_claims));
        d->pods.v[pod]->bound = d->cluster->pods.v[pod].assigned;
        d->cluster->pod_moved = mst_devices_pod_moved;
    }
    return d->pods.v[pod];
}

/* pod->uses.n if the pod does not use the claim. */
static uint32_t use_index(const struct mst_pod_claims *pod, const struct mst_claim *claim)
{
    uint32_t i = 0;
    while (i < pod->uses.n && pod->uses.v[i].claim != claim)
        i++;
    return i;
}

static void add_use(struct mst_pod_claims *pod, uint32_t row, struct mst_use use)
{
    if (use_index(pod, use.claim) < pod->uses.n)
        return;
    pod->uses.v = mst_realloc(pod->uses.v, pod->uses.n + 1, sizeof(use));
    pod->uses.v[pod->uses.n++] = use;
    if (use.claim)
        mst_vec_push(&use.claim->users, row);
}

void mst_pod_claims_truncate(struct mst_devices *d, uint32_t row, uint32_t count)
{
    struct mst_pod_claims *pod = d->pods.v[row];
    for (uint32_t i = count; i < pod->uses.n; i++) {
        struct mst_claim *claim = pod->uses.v[i].claim;
        uint32_t at = 0;
        if (!claim)
            continue;
        while (claim->users.v[at] != row)
            at++;
        claim->users.v[at] = claim->users.v[--claim->users.n];
        if (pod->uses.v[i].copied) {
            mst_plan_unref(d, claim->plan);
            claim->plan = NULL;
        }
        mst_claim_refresh(d, claim);
        mst_claim_collect(d, claim);
    }
    pod->uses.n = count;
}

/* The pod's share is already out of the claims' counts. */
static void drop_uses(struct mst_devices *d, const struct mst_pod_claims *pod, uint32_t row)
{
    mst_pod_claims_truncate(d, row, 0);
    mst_free(pod->uses.v);
}

uint32_t mst_pod_use_extended(struct mst_devices *d, uint32_t row, struct mst_claim *claim)
{
    struct mst_pod_claims *pod = mst_pod_claims_of(d, row);
    const uint32_t index = use_index(pod, claim);
    if (index == pod->uses.n) {
        mst_pod_claims_count(d, pod, -1);
        add_use(pod, row, (struct mst_use){ .claim = claim, .extended = true });
        mst_pod_claims_count(d, pod, +1);
    }
    return index;
}

static void find_consumer(const struct mst_devices *d, const struct mst_pod_row *p,
                          struct mst_use *use)
{
    const bool grouped = d->options.group_claims && p->group != MST_ROW_NONE;
    use->for_group = use->listed = false;
    for (uint32_t i = 0; grouped && p->group < d->groups.n && i < MST_GROUP_CLAIMS_MAX; i++)
        use->for_group |= !use->extended && d->groups.v[p->group].entries[i] == use->entry;
    for (uint32_t i = 0; use->claim && i < mst_claim_consumer_count(use->claim); i++) {
        const struct mst_claim_consumer *consumer = &use->claim->status->consumers.v[i];
        use->listed |= mst_str_eq(consumer->uid, p->uid) ||
                       (grouped && mst_consumer_is_group(consumer) &&
                        mst_str_eq(consumer->name, d->cluster->groups.v[p->group].name));
    }
}

void mst_pod_claims_refresh(struct mst_devices *d, uint32_t row)
{
    struct mst_pod_claims *pod = d->pods.v[row];
    const struct mst_pod_row *p = &d->cluster->pods.v[row];
    mst_pod_claims_count(d, pod, -1);
    pod->bound = p->assigned;
    for (uint32_t i = 0; i < pod->uses.n; i++)
        find_consumer(d, p, &pod->uses.v[i]);
    mst_pod_claims_count(d, pod, +1);
    if (p->assigned)
        mst_hold_release(d, pod);
    mst_demand_update(d, row);
}

static void replace_uses(struct mst_devices *d, uint32_t row, const struct mst_pod *object)
{
    struct mst_pod_claims *pod = d->pods.v[row];
    mst_hold_release(d, pod); /* a PreBind in progress fails */
    mst_pod_claims_count(d, pod, -1);
    mst_demand_unref(d, pod->demand);
    drop_uses(d, pod, row);
    *pod = (struct mst_pod_claims){ .bound = pod->bound };
    for (uint32_t i = 0; i < object->spec.claims.n; i++) {
        const struct mst_pod_claim *entry = &object->spec.claims.v[i];
        const struct mst_str name = mst_claim_name(entry, object->status.claim_statuses);
        if (name.p && !name.n)
            continue;
        struct mst_claim *claim = name.p ? mst_claim_of(d, object->meta.namespace_, name) : NULL;
        add_use(pod, row,
                (struct mst_use){ .claim = claim,
                                  .entry = entry_hash(entry),
                                  .source = mix_text(1, entry->resource_claim_template_name),
                                  .generated = !entry->resource_claim_name.p });
        if (claim && claim->users.n == 2 && claim->users.v[0] != row)
            mst_demand_update(d, claim->users.v[0]); /* its claim is shared from now on */
    }
    mst_pod_claims_count(d, pod, +1);
}

bool mst_devices_pod_set(struct mst_devices *d, uint32_t row, const struct mst_pod *object)
{
    struct mst_claim *extended = mst_map_count(&d->extended_claims)
                                     ? mst_map_get_ptr(&d->extended_claims, object->meta.uid)
                                     : NULL;
    if (!object->spec.claims.n && !extended && !mst_pod_claims(d, row))
        return false;
    struct mst_pod_claims *pod = mst_pod_claims_of(d, row);
    uint64_t names = 0;
    for (uint32_t i = 0; i < object->spec.claims.n; i++)
        names = mix_text(names + 1,
                         mst_claim_name(&object->spec.claims.v[i], object->status.claim_statuses));
    const bool changed = names != pod->names;
    if (changed)
        replace_uses(d, row, object);
    pod->names = names;
    if (extended && extended->ns == object->meta.namespace_)
        (void)mst_pod_use_extended(d, row, extended);
    mst_pod_claims_refresh(d, row);
    return changed;
}

void mst_pod_use_copy(struct mst_devices *d, uint32_t stand_in, struct mst_plan *plan)
{
    const struct mst_pod_row *p = &d->cluster->pods.v[stand_in];
    struct mst_pod_claims *pod = d->pods.v[stand_in];
    MST_AUTO(mst_buf) name = { 0 };
    mst_buf_printf(&name, "%.*s:%u", MST_ARG(p->name), pod->uses.n);
    struct mst_claim *claim = mst_claim_of(d, p->ns, mst_buf_span(&name));
    claim->plan = plan;
    add_use(pod, stand_in, (struct mst_use){ .claim = claim, .copied = true });
}

/* Copies the claim if the use's pod alone has it, and its devices are those of one node. */
static void copy_claim(struct mst_devices *d, const struct mst_use *use, uint32_t to)
{
    if (!use->claim || !use->claim->plan || use->extended || use->for_group ||
        use->claim->users.n > 1 || mst_plan_is_remote(d, use->claim->plan))
        return;
    use->claim->plan->refs++;
    mst_pod_use_copy(d, to, use->claim->plan);
}

void mst_devices_copy_claims(struct mst_devices *d, uint32_t model, uint32_t stand_in)
{
    const struct mst_pod_claims *from = mst_pod_claims(d, model);
    if (!from)
        return;
    struct mst_pod_claims *pod = mst_pod_claims_of(d, stand_in);
    for (uint32_t i = 0; i < from->uses.n; i++)
        copy_claim(d, &from->uses.v[i], stand_in);
    mst_pod_claims_count(d, pod, +1);
    mst_demand_update(d, stand_in);
}

struct mst_claim_sample mst_devices_find_sample(const struct mst_devices *d, uint32_t group,
                                                struct mst_str template)
{
    const struct mst_cluster *c = d->cluster;
    const uint64_t source = mix_text(1, template);
    struct mst_claim_sample sample = { 0 };
    for (uint32_t row = c->groups.v[group].first_pod; row != MST_ROW_NONE;
         row = c->pods.v[row].group_next) {
        const struct mst_pod_claims *pod = mst_pod_claims(d, row);
        for (uint32_t i = 0; pod && i < pod->uses.n; i++) {
            const struct mst_use *use = &pod->uses.v[i];
            if (!use->generated || use->source != source)
                continue;
            if (use->claim && use->claim->plan)
                return (struct mst_claim_sample){ .use = use };
            sample.awaited = true;
        }
    }
    return sample;
}

void mst_devices_copy_sample(struct mst_devices *d, struct mst_claim_sample sample, uint32_t pod)
{
    if (!sample.use)
        return;
    (void)mst_pod_claims_of(d, pod);
    copy_claim(d, sample.use, pod);
    mst_demand_update(d, pod);
}

void mst_devices_pod_remove(struct mst_devices *d, uint32_t row)
{
    struct mst_pod_claims *pod = mst_pod_claims(d, row);
    if (!pod)
        return;
    const bool preempted =
        mst_str_is(d->cluster->pods.v[row].disruption.reason, "PreemptionByScheduler");
    for (uint32_t i = 0; (pod->bound || pod->hold) && i < pod->uses.n; i++) {
        if (!pod->uses.v[i].claim)
            continue;
        pod->uses.v[i].claim->user_exited = true;
        pod->uses.v[i].claim->user_preempted |= preempted;
    }
    mst_hold_release(d, pod);
    mst_pod_claims_count(d, pod, -1);
    mst_class_set_demand(d->cluster, row, NULL, 0);
    mst_demand_unref(d, pod->demand);
    drop_uses(d, pod, row);
    mst_free(pod);
    d->pods.v[row] = NULL;
}

void mst_devices_group_set(struct mst_devices *d, uint32_t row, const struct mst_pod_group *group)
{
    struct mst_group_claims claims = { 0 };
    for (uint32_t i = 0; group && i < group->spec.claims.n && i < MST_GROUP_CLAIMS_MAX; i++)
        claims.entries[i] = entry_hash(&group->spec.claims.v[i]);
    while (d->groups.n <= row)
        mst_vec_push(&d->groups, (struct mst_group_claims){ 0 });
    if (memcmp(&claims, &d->groups.v[row], sizeof(claims)) == 0)
        return;
    d->groups.v[row] = claims;
    for (uint32_t pod = d->cluster->groups.v[row].first_pod; pod != MST_ROW_NONE;
         pod = d->cluster->pods.v[pod].group_next)
        if (mst_pod_claims(d, pod))
            mst_pod_claims_refresh(d, pod);
}
