/*
 * required.c - faults that no capacity makes up for: missing objects, misspelt names, gates
 * and members that disagree.
 */
#include "cluster/split.h"
#include "remedy/nearest.h"
#include "remedy/remedy_internal.h"

enum { NEW_MEMBERS_MAX = 10000, CLASSES_MAX = 32 };
#define STAGES "minimum counts later pods"

struct checking {
    struct mst_advisor *a;
    struct mst_draft *draft;
    bool alternative, had_choice;
    bool claims_dangle; /* The draft covers why a PersistentVolumeClaim is not bound. */
};

#define TEXT(x, ...) mst_arena_printf(&(x)->a->arena, __VA_ARGS__)

static void require(struct checking *x, struct mst_edit edit, const char *label,
                    struct mst_str cause)
{
    if (!x->alternative)
        mst_advisor_cause(x->a, label,
                          TEXT(x, "%.*s%s", MST_ARG(cause), mst_advisor_source(x->a, edit.key)));
    mst_draft_add(x->draft, edit);
    mst_draft_load(x->a, x->draft);
}

/* ---- similar names ---- */

uint32_t mst_similar_group(const struct mst_cluster *c, uint32_t missing)
{
    const struct mst_group_row *want = &c->groups.v[missing];
    struct mst_nearest n = { .given = want->name };
    uint32_t best = MST_ROW_NONE;
    for (uint32_t row = 0; row < c->groups.n; row++) {
        const struct mst_group_row *g = &c->groups.v[row];
        if (g->live && g->known && !g->adapted && g->ns == want->ns &&
            g->composite == want->composite && !g->tree.ready && g->tree.root != MST_ROW_NONE &&
            mst_nearest_consider(&n, g->name))
            best = row;
    }
    return best;
}

/* The key itself if a node has it; MST_SYM_NONE if no key is similar. */
static mst_sym similar_key(struct mst_advisor *a, mst_sym key)
{
    for (uint32_t row = 0; row < a->nodes->count; row++)
        if (mst_nodes_label_of(a->nodes, row, key) != MST_SYM_NONE)
            return key;
    struct mst_nearest n = { .given = mst_sym_str(a->syms, key) };
    bool *seen = MST_NEW_N(&a->arena, bool, mst_syms_count(a->syms));
    mst_sym best = MST_SYM_NONE;
    for (uint32_t row = 0; row < a->nodes->count; row++) {
        MST_EACH_ITEM (label, a->nodes->label_sets.v[a->nodes->label_set[row]]) {
            if (!seen[label->key] && mst_nearest_consider(&n, mst_sym_str(a->syms, label->key)))
                best = label->key;
            seen[label->key] = true;
        }
    }
    return best;
}

/* ---- groups ---- */

static void check_existence(struct checking *x)
{
    const struct mst_cluster *c = x->a->cluster;
    const uint32_t row = x->a->entity.row;
    const struct mst_group_row *g = &c->groups.v[row];
    if (g->known)
        return;
    const uint32_t similar = mst_similar_group(c, row);
    struct mst_edit edit = { MST_FIX_CREATE_GROUP, .group = row, .count = g->all_count };
    const struct mst_cause why = { .kind = MST_WHY_MISSING_GROUP, .object = g->name };
    struct mst_str cause = mst_cause_sentence(&why, &x->a->arena);
    if (similar != MST_ROW_NONE) {
        x->had_choice = true;
        cause = TEXT(x, "%s (%s does, and lacks pods)", cause.p, c->groups.v[similar].name.p);
        if (!x->alternative)
            edit = (struct mst_edit){ MST_FIX_GROUP_NAME, .group = similar };
    }
    mst_advisor_why(x->a, why);
    require(x, edit, mst_cause_brief(&why, &x->a->arena).p, cause);
}

static void check_gates(struct checking *x)
{
    struct mst_advisor *a = x->a;
    mst_row_list gated = { MST_NEW_N(&a->arena, uint32_t, a->pods.n), 0 };
    for (uint32_t i = 0; i < a->pods.n; i++)
        if (a->cluster->pods.v[a->pods.v[i]].gates.n)
            gated.v[gated.n++] = a->pods.v[i];
    if (gated.n)
        require(x, (struct mst_edit){ MST_FIX_GATES, .count = gated.n, .pods = gated },
                "scheduling gates",
                TEXT(x, "scheduling gates hold %u pod%s", gated.n, mst_plural(gated.n)));
}

static void require_agreement(struct checking *x, struct mst_disagreement d)
{
    if (d.cause.label)
        require(x, d.edit, d.cause.label, d.cause.text);
}

/* Members may differ without harm, as those that ran before their namespace was adopted do. */
static void check_agreement(struct checking *x)
{
    const bool is_made_up = x->draft->n && x->draft->v->kind == MST_FIX_CREATE_GROUP;
    if (mst_advisor_refusal(x->a).p)
        require_agreement(x, mst_class_disagreement(x->a, !is_made_up));
    if (mst_advisor_refusal(x->a).p)
        require_agreement(x, mst_scheduler_disagreement(x->a));
    if (x->a->cluster->groups.v[x->a->entity.row].tree.ready || is_made_up)
        return;
    const struct mst_disagreement unseen = mst_unseen_disagreement(x->a);
    x->a->approximate |= unseen.edit.unseen.n > 0;
    require_agreement(x, unseen);
}

static void check_quorum(struct checking *x, uint32_t group)
{
    struct mst_advisor *a = x->a;
    const struct mst_group_row *g = &a->cluster->groups.v[group];
    if (g->composite || g->all_count >= g->min_count ||
        a->cluster->groups.v[a->entity.row].tree.ready)
        return;
    mst_row_list model = { MST_NEW(&a->arena, uint32_t), 0 };
    for (uint32_t i = 0; i < a->pods.n; i++)
        if (a->cluster->pods.v[a->pods.v[i]].group == group) {
            model.v[0] = a->pods.v[i];
            model.n = 1;
        }
    if (!model.n)
        return;
    const struct mst_str deadlock = mst_stage_deadlock(a, group);
    if (deadlock.n) {
        MST_WHY(a, MST_WHY_STAGES);
        require(x,
                (struct mst_edit){ MST_FIX_MIN_COUNT, .group = group, .count = g->all_count,
                                   .mistake = true, .staged = true },
                STAGES, deadlock);
        return;
    }
    const int64_t missing = g->min_count - g->all_count;
    /* A copy of a pod would have no device claims of its own. */
    if (missing > NEW_MEMBERS_MAX ||
        mst_devices_needed(a->cluster->devices, mst_advisor_class(a, model.v[0])))
        model.n = 0;
    struct mst_edit edit = { MST_FIX_MEMBERS, .group = group, .count = (uint32_t)missing,
                             .pods = model };
    if (mst_advisor_is_complete(a, group)) { /* then the minimum may be the mistake */
        x->had_choice |= model.n;
        if (!x->alternative || !model.n)
            edit = (struct mst_edit){ MST_FIX_MIN_COUNT, .group = group, .count = g->all_count,
                                      .mistake = true };
    }
    if (mst_ordered_member(a, group) != MST_ROW_NONE) {
        MST_WHY(a, MST_WHY_STAGES);
        require(x, edit, STAGES,
                TEXT(x,
                     "it needs %lld pods at once, but its StatefulSet creates each pod only after "
                     "the one before it runs",
                     (long long)g->min_count));
        return;
    }
    const struct mst_group_row shown = mst_shown_row(a->cluster, group);
    const struct mst_cause why = { .kind = MST_WHY_TOO_FEW,
                                   .object = mst_in_tree(&shown) ? shown.name : MST_STR_NONE,
                                   .have = shown.min_count - missing,
                                   .need = shown.min_count };
    mst_advisor_why(a, why);
    require(x, edit, mst_cause_brief(&why, &a->arena).p, mst_cause_sentence(&why, &a->arena));
}

static void check_topology_key(struct checking *x, uint32_t group)
{
    const mst_sym_list keys = x->a->cluster->groups.v[group].topology_keys;
    if (!keys.n || !x->a->node_count || x->a->placer.fw->generator_slot == MST_ROW_NONE)
        return;
    const struct mst_edit edit = { MST_FIX_TOPOLOGY, .group = group, .key = keys.v[0],
                                   .new_key = similar_key(x->a, keys.v[0]), .mistake = true };
    if (edit.new_key != edit.key)
        require(x, edit, "unknown topology key",
                TEXT(x, "no node has the topology label %s", mst_advisor_text(x->a, edit.key)));
}

/* ---- pod specs; each returns true after an edit, which replaces the class ---- */

static bool check_label(struct checking *x, mst_sym key, mst_sym_list values)
{
    struct mst_advisor *a = x->a;
    for (uint32_t row = 0; row < a->nodes->count; row++)
        for (uint32_t i = 0; i < values.n; i++)
            if (mst_nodes_label_of(a->nodes, row, key) == values.v[i])
                return false;
    struct mst_edit e = { MST_FIX_SELECTOR, .key = key, .value = values.v[0],
                          .new_key = similar_key(a, key) };
    struct mst_nearest n = { .given = mst_sym_str(a->syms, e.value) };
    mst_strs values_seen = { MST_NEW_N(&a->arena, struct mst_str, a->nodes->count), 0 };
    MST_AUTO(mst_map) seen = { 0 };
    for (uint32_t row = 0; row < a->nodes->count; row++) {
        const mst_sym value = mst_nodes_label_of(a->nodes, row, e.new_key);
        if (mst_nearest_consider(&n, mst_sym_str(a->syms, value)))
            e.new_value = value;
        if (e.new_key == key && *mst_advisor_text(a, value) &&
            mst_map_set(&seen, mst_sym_str(a->syms, value), 0))
            values_seen.v[values_seen.n++] = mst_sym_str(a->syms, value);
    }
    struct mst_str cause = TEXT(x, "no node has the label %s", mst_edit_pair(a, &e));
    if (n.tied && values_seen.n) /* Choosing one of several numbered racks would be a guess. */
        n.best = MST_STR_NONE;
    if (n.best.p)
        cause = TEXT(x, "%s (there is %s=%s)", cause.p, mst_advisor_text(a, e.new_key), n.best.p);
    else
        e = (struct mst_edit){ MST_FIX_DROP_SELECTOR, .key = key, .value = e.value };
    if (!n.best.p && values_seen.n)
        cause = TEXT(x, "%s (nodes have %s)", cause.p, mst_some_names(values_seen, &a->arena));
    require(x, e, "selector matches no node", cause);
    return true;
}

static bool check_selector(struct checking *x, const struct mst_class *k)
{
    if (mst_advisor_filter(x->a, "NodeAffinity") == MST_ROW_NONE)
        return false;
    for (uint32_t i = 0; i < k->node_selector.n; i++)
        if (check_label(x, k->node_selector.v[i].key,
                        (mst_sym_list){ &k->node_selector.v[i].value, 1 }))
            return true;
    if (k->node_affinity.required.terms.n != 1)
        return false;
    MST_EACH_ITEM (r, k->node_affinity.required.terms.v->match_expressions)
        if (r->op == MST_OP_IN && r->values.n && check_label(x, r->key, r->values))
            return true;
    return false;
}

bool mst_is_offered(const struct mst_nodes *nodes, uint32_t resource)
{
    for (uint32_t row = 0; row < nodes->count; row++)
        if (nodes->allocatable[resource][row] > 0)
            return true;
    return false;
}

static bool choose(struct checking *x, struct mst_choices choices, const char *label)
{
    x->had_choice |= choices.n > 1;
    if (choices.n)
        require(x, choices.v[x->alternative ? choices.n - 1 : 0], label, choices.cause);
    return choices.n;
}

static bool check_resources(struct checking *x, uint32_t pod)
{
    const struct mst_usage *u =
        mst_cluster_usage(x->a->cluster, mst_advisor_class(x->a, pod)->usage);
    MST_EACH_ITEM (want, u->amounts) {
        if (mst_is_offered(x->a->nodes, want->resource) || x->a->capacity[want->resource] ||
            !mst_advisor_counts(x->a, pod, want))
            continue;
        struct mst_edit e = { MST_FIX_RESOURCE_NAME, .key = want->name, .amount = want->amount };
        struct mst_nearest n = { .given = mst_sym_str(x->a->syms, want->name) };
        for (uint32_t r = MST_RES_FIXED;
             want->resource >= MST_RES_FIXED && r < x->a->nodes->resource_count; r++)
            if (mst_is_offered(x->a->nodes, r) && !mst_usage_amount(u, r) &&
                mst_nearest_consider(&n, mst_sym_str(x->a->syms, x->a->nodes->resource_name[r])))
                e.new_key = x->a->nodes->resource_name[r];
        /* A variant from the same vendor is closer than another vendor's resource of that name. */
        const struct mst_choices choices = mst_remedy_absent(x->a, u, want);
        if (!n.best.p || (choices.v[0].kind == MST_FIX_RESOURCE_NAME &&
                          mst_edit_distance(n.given, n.best, 2) > 2))
            return choose(x, choices, "unknown resource");
        require(x, e, "unknown resource",
                TEXT(x, "no node has the resource %s (there is %s)", n.given.p, n.best.p));
        return true;
    }
    return choose(x, mst_remedy_apart(x->a, pod, u), "resources on different nodes");
}

static bool awaits_binding(const struct mst_cluster *c, const struct mst_pvc *pvc)
{
    const struct mst_storage_class *class = mst_volumes_class(c, mst_pvc_class(c, pvc));
    return !mst_pvc_fully_bound(pvc) &&
           !(class &&
             mst_str_is(mst_sym_str(c->syms, class->binding_mode), "WaitForFirstConsumer"));
}

/* None for a numbered claim: data-0 beside a missing data-1 belongs to another pod. */
static struct mst_str similar_claim(const struct mst_advisor *a, mst_sym ns, struct mst_str name)
{
    struct mst_nearest n = { .given = name };
    for (uint32_t i = 0; i < mst_volumes_count(a->cluster, MST_VOL_PVC); i++) {
        const struct mst_meta *meta = &mst_volumes_at(a->cluster, MST_VOL_PVC, i)->object.u.meta;
        if (meta->namespace_ == ns)
            (void)mst_nearest_consider(&n, meta->name);
    }
    const bool numbered = name.n && mst_is_digit(name.p[name.n - 1]);
    return numbered ? MST_STR_NONE : n.best;
}

static bool check_claims(struct checking *x, const struct mst_class *k)
{
    const struct mst_cluster *c = x->a->cluster;
    const struct mst_pod_volumes *volumes = mst_cluster_volumes(c, k->volumes);
    for (uint32_t i = 0; volumes && i < volumes->list.n; i++) {
        const struct mst_pod_volume *v = &volumes->list.v[i];
        if (v->source != MST_VOLUME_PVC)
            continue;
        const struct mst_stored *pvc = mst_volumes_get(c, MST_VOL_PVC, v->claim_key);
        if (pvc && pvc->sharing == MST_CLAIM_OVERDUE) {
            require(
                x, (struct mst_edit){ MST_FIX_CLAIM, .value = v->id }, "overdue volume",
                TEXT(x, "the volume that was ordered for the PersistentVolumeClaim %.*s is overdue",
                     MST_ARG(v->claim_name)));
            return true;
        }
        if (pvc && (x->claims_dangle || !awaits_binding(c, &pvc->object.u.pvc)))
            continue;
        struct mst_edit e = { MST_FIX_CLAIM, .value = v->id };
        const struct mst_str similar =
            pvc ? MST_STR_NONE : similar_claim(x->a, volumes->ns, v->claim_name);
        x->had_choice |= similar.n > 0;
        if (similar.n && !x->alternative)
            e = (struct mst_edit){ MST_FIX_CLAIM_NAME, .value = v->id,
                                   .new_value = mst_sym_of(c->syms, similar) };
        require(x, e, pvc ? "unbound claim" : "missing claim",
                TEXT(x, "the PersistentVolumeClaim %.*s %s", MST_ARG(v->claim_name),
                     pvc ? "is not bound" : "does not exist"));
        return true;
    }
    return false;
}

static void check_template(struct checking *x, const struct mst_pod *pod,
                           const struct mst_pod_claim *entry)
{
    struct mst_advisor *a = x->a;
    const struct mst_str name = entry->resource_claim_template_name;
    if (!name.n || mst_claim_name(entry, pod->status.claim_statuses).p ||
        mst_advisor_find(a, MST_KIND_CLAIM_TEMPLATE, pod->meta.namespace_, name).object)
        return;
    struct mst_edit e = { MST_FIX_TEMPLATE, .value = mst_sym_of(a->syms, name) };
    for (const struct mst_edit *old = x->draft->v; old < x->draft->v + x->draft->n; old++)
        if ((old->kind == MST_FIX_TEMPLATE || old->kind == MST_FIX_TEMPLATE_NAME) &&
            old->value == e.value)
            return;
    const struct mst_str similar = mst_advisor_namesakes(a, MST_KIND_CLAIM_TEMPLATE, name).similar;
    struct mst_str cause = TEXT(x, "the ResourceClaimTemplate %.*s does not exist", MST_ARG(name));
    if (similar.n) {
        e.kind = MST_FIX_TEMPLATE_NAME;
        e.new_value = mst_sym_of(a->syms, similar);
        cause = TEXT(x, "%s (there is %.*s)", cause.p, MST_ARG(similar));
    }
    require(x, e, "missing claim template", cause);
}

static void check_templates(struct checking *x)
{
    if (mst_apis_unreadable(&x->a->cluster->apis, MST_KIND_CLAIM_TEMPLATE))
        return;
    for (uint32_t i = 0; i < x->a->templates.n; i++) {
        const struct mst_object *object = x->a->templates.v[i].entry.object;
        for (uint32_t k = 0; object && k < object->u.pod.spec.claims.n; k++)
            check_template(x, &object->u.pod, &object->u.pod.spec.claims.v[k]);
    }
}

static void check_specs(struct checking *x)
{
    struct mst_advisor *a = x->a;
    uint32_t checked = 0;
    for (uint32_t i = 0; i < a->pods.n && checked < CLASSES_MAX; i++) {
        if (i && mst_advisor_class(a, a->pods.v[i]) == mst_advisor_class(a, a->pods.v[i - 1]))
            continue;
        checked++;
        for (bool edited = true; edited && x->draft->n < MST_EDITS_MAX;) {
            const struct mst_class *k = mst_advisor_class(a, a->pods.v[i]);
            edited = check_claims(x, k) ||
                     (a->node_count && (check_selector(x, k) || check_resources(x, a->pods.v[i])));
        }
    }
}

bool mst_remedy_required(struct mst_advisor *a, bool alternative, struct mst_draft *out)
{
    struct checking x = { .a = a, .draft = out, .alternative = alternative };
    out->n = 0;
    mst_draft_load(a, out);
    if (mst_ref_is_group(a->entity))
        check_existence(&x);
    check_gates(&x);
    if (mst_ref_is_group(a->entity)) {
        check_agreement(&x);
        for (uint32_t g = a->entity.row; g != MST_ROW_NONE && out->n < MST_EDITS_MAX;
             g = mst_tree_next(a->cluster, a->entity.row, g)) {
            check_quorum(&x, g);
            check_topology_key(&x, g);
        }
    }
    check_templates(&x);
    const struct mst_choices dangling = mst_remedy_dangling(a);
    x.claims_dangle = dangling.n && mst_str_has_prefix(dangling.v[0].referrer->object, "pvc/");
    (void)choose(&x, dangling, TEXT(&x, "missing %s", mst_advisor_text(a, dangling.v[0].key)).p);
    check_specs(&x);
    return x.had_choice;
}
