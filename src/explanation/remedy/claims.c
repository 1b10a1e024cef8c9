/*
 * claims.c - remedies for claims: volumes in the wrong place, and device claims that no node
 * can satisfy.
 */
#include "cluster/copy.h"
#include "remedy/remedy_internal.h"

/* ---- volumes ---- */

/* The label that confines the volume and that the node lacks. */
static bool excludes(struct mst_advisor *a, const struct mst_pv *pv, struct mst_volume_limit *out)
{
    const struct mst_label_set set = a->nodes->label_sets.v[a->nodes->label_set[out->row]];
    const mst_labels labels = { (struct mst_label *)set.v, set.n };
    MST_EACH_ITEM (term, pv->required.terms)
        if (mst_node_term_matches(a->syms, term, labels, MST_SYM_NONE))
            return false;
    if (pv->required.terms.n)
        MST_EACH_ITEM (r, pv->required.terms.v->match_expressions)
            if (r->op == MST_OP_IN && r->values.n && !mst_labels_meet(a->syms, labels, r)) {
                out->key = r->key;
                out->value = r->values.v[0];
                return true;
            }
    out->key = mst_sym_find(a->syms, MST_STR("topology.kubernetes.io/zone"));
    out->value = mst_labels_get(pv->meta.labels, out->key);
    return out->value != MST_SYM_NONE && !strstr(mst_advisor_text(a, out->value), "__") &&
           out->value != mst_labels_get(labels, out->key);
}

static const struct mst_pv *volume_of(const struct mst_cluster *c, const struct mst_pod_volume *v)
{
    const struct mst_stored *pvc =
        v->source == MST_VOLUME_PVC ? mst_volumes_get(c, MST_VOL_PVC, v->claim_key) : NULL;
    const struct mst_str name = pvc ? pvc->object.u.pvc.volume_name : MST_STR_NONE;
    const struct mst_stored *pv = name.n ? mst_volumes_get(c, MST_VOL_PV, name) : NULL;
    return pv ? &pv->object.u.pv : NULL;
}

bool mst_remedy_volume_limit(struct mst_advisor *a, const struct mst_shortfall *s,
                             struct mst_volume_limit *out)
{
    const struct mst_cluster *c = a->cluster;
    const struct mst_pod_volumes *volumes =
        mst_cluster_volumes(c, mst_advisor_class(a, s->member->pod)->volumes);
    for (uint32_t i = 0; volumes && i < volumes->list.n; i++) {
        const struct mst_pv *pv = volume_of(c, &volumes->list.v[i]);
        for (uint32_t row = 0; pv && row < a->node_count; row++) {
            *out = (struct mst_volume_limit){ volumes->list.v[i].id, pv->meta.name, .row = row };
            if (s->has_room[row] && s->objections[row] && excludes(a, pv, out))
                return true;
        }
    }
    return false;
}

void mst_remedy_volumes(struct mst_advisor *a, const struct mst_draft *base,
                        const struct mst_shortfall *s)
{
    struct mst_volume_limit v;
    if (!mst_remedy_volume_limit(a, s, &v))
        return;
    const mst_sym there = mst_nodes_label_of(a->nodes, v.row, v.key);
    if (there != MST_SYM_NONE)
        (void)MST_TRY(a, base, MST_FIX_MOVE_VOLUME, .value = v.claim, .new_key = v.key,
                      .new_value = there);
    mst_draft_load(a, base);
    for (uint32_t row = 0; row < a->node_count; row++)
        if (!s->blocks[row] && mst_nodes_label_of(a->nodes, row, v.key) == v.value)
            return; /* mst_remedy_add_nodes copies that one */
    if (there == a->nodes->name[v.row] || strstr(mst_advisor_text(a, v.key), "hostname"))
        return; /* a local volume */
    struct mst_edit e = { MST_FIX_NODES, .new_key = v.key, .new_value = v.value,
                          .nodes = mst_advisor_rows(a, 1) };
    e.nodes.v[e.nodes.n++] = v.row;
    (void)mst_remedy_add_labelled(a, base, s, e);
}

/* ---- devices ---- */

static const struct mst_resource_claim *template_named(const struct mst_advisor *a, mst_sym name)
{
    const struct mst_object *object =
        mst_advisor_find(a, MST_KIND_CLAIM_TEMPLATE, a->cluster->pods.v[a->pending.v[0]].ns,
                         mst_sym_str(a->syms, name))
            .object;
    return object ? &object->u.claim : NULL;
}

static void edit_spec(struct mst_advisor *a, const struct mst_edit *e, struct mst_resource_claim *c)
{
    struct mst_arena *arena = &a->devices.arena;
    struct mst_claim_spec *spec = &c->spec;
    /* Plans are shared by this text. */
    c->spec_json = mst_arena_printf(arena, "%.*s~%s~%u~%lld", MST_ARG(c->spec_json),
                                    mst_advisor_text(a, e->key), e->count, (long long)e->amount);
    if (!e->count && !e->selectors) {
        const struct mst_device_constraint *old = spec->constraints.v;
        spec->constraints.v = MST_NEW_N(arena, struct mst_device_constraint, spec->constraints.n--);
        for (uint32_t i = 0; i < spec->constraints.n; i++)
            spec->constraints.v[i] = old[i + (i >= e->amount)];
        return;
    }
    spec->requests.v =
        mst_copy_bytes(arena, spec->requests.v, spec->requests.n * sizeof(*spec->requests.v));
    struct mst_device_request *request = &spec->requests.v[e->amount];
    request->exactly = mst_copy_bytes(arena, request->exactly, sizeof(*request->exactly));
    if (e->selectors)
        request->exactly->selectors.n = 0;
    else
        request->exactly->count = e->count;
}

void mst_remedy_replace_claims(struct mst_advisor *a, const struct mst_edit *e)
{
    const struct mst_resource_claim *claim =
        template_named(a, e->kind == MST_FIX_TEMPLATE_NAME ? e->new_value : e->value);
    struct mst_resource_claim edited;
    if (e->kind == MST_FIX_EDIT_CLAIM) {
        edited = *claim;
        edit_spec(a, e, &edited);
        claim = &edited;
    }
    for (uint32_t i = 0; i < a->pending.n; i++) {
        const struct mst_object *pod = mst_advisor_pod(a, a->pending.v[i]).object;
        if (pod)
            mst_devices_replace_claims(a->cluster->devices, &a->devices, &pod->u.pod,
                                       mst_sym_str(a->syms, e->value), claim);
    }
}

/* The largest count that fits, down to half the present one. */
static void lower_count(struct mst_advisor *a, const struct mst_draft *base, struct mst_edit e)
{
    const uint32_t fails = e.count;
    e.count -= e.count / 2;
    struct mst_draft d = mst_draft_with(base, e);
    if (d.n == base->n || !mst_draft_fits(a, &d))
        return;
    mst_draft_bisect(a, &d, &d.v[d.n - 1].count, fails);
    mst_advisor_offer(a, &d);
}

static void edit_template(struct mst_advisor *a, const struct mst_draft *base, mst_sym name)
{
    const struct mst_resource_claim *claim = template_named(a, name);
    struct mst_edit e = { MST_FIX_EDIT_CLAIM, .value = name };
    for (e.amount = 0; claim && e.amount < claim->spec.constraints.n; e.amount++) {
        const struct mst_device_constraint *c = &claim->spec.constraints.v[e.amount];
        e.key = c->match != MST_SYM_NONE ? c->match : c->distinct;
        if (mst_advisor_try(a, base, e) || a->offer_count)
            continue;
        /* No node satisfies the claim, and without the constraint there are too few. */
        struct mst_draft d = *base;
        struct mst_shortfall rest;
        mst_draft_add(&d, e);
        mst_draft_diagnose(a, &d, &rest);
        if (rest.eligible)
            mst_remedy_add_nodes(a, &d, &rest);
    }
    for (e.amount = 0; claim && e.amount < claim->spec.requests.n; e.amount++) {
        const struct mst_device_request *request = &claim->spec.requests.v[e.amount];
        e.key = mst_sym_of(a->syms, request->name);
        if (request->exactly && request->exactly->selectors.n)
            (void)MST_TRY(a, base, MST_FIX_EDIT_CLAIM, .key = e.key, .value = name,
                          .amount = e.amount, .selectors = true);
        if (!request->exactly || request->exactly->count < 2 || request->exactly->count > INT32_MAX)
            continue;
        e.count = (uint32_t)request->exactly->count;
        lower_count(a, base, e);
    }
}

void mst_remedy_edit_claims(struct mst_advisor *a, const struct mst_draft *base,
                            const struct mst_shortfall *s)
{
    const struct mst_object *pod = mst_advisor_pod(a, s->member->pod).object;
    for (uint32_t i = 0; pod && (s->reason.n || !a->offer_count) && i < pod->u.pod.spec.claims.n;
         i++) {
        const struct mst_str name = pod->u.pod.spec.claims.v[i].resource_claim_template_name;
        if (name.n)
            edit_template(a, base, mst_sym_of(a->syms, name));
    }
}
