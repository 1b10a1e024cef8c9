/*
 * kueue_flavors.c - compares a pod set with the labels, taints and Topology of a ResourceFlavor.
 *
 * Not here: slices and groups of pod sets.
 * Source:   Kueue apis/kueue/v1beta2.
 */
#include "diagnosis/queues_internal.h"

struct fitting {
    struct mst_diagnosis *d;
    const struct mst_kueue_set *set;
    const struct mst_value *flavor, *topology;
    mst_labels labels;
    const struct mst_bound_checks
        *earlier; /* These have the nodes of other sets; it may be NULL. */
    uint32_t earlier_count;
};

/* Each outlook frees more than the one before. The last also labels all nodes. */
typedef enum { NOW, AFTER_WAIT, EMPTY, LABELLED } outlook;

static mst_labels labels_of(struct mst_diagnosis *d, const struct mst_value *flavor)
{
    const struct mst_value *map = mst_value_at(flavor, "spec.nodeLabels");
    mst_labels labels = { MST_NEW_N(&d->arena, struct mst_label, map ? map->span : 0), 0 };
    EACH_KEY_AT (key, map, "")
        labels.v[labels.n++] = (struct mst_label){ mst_sym_of(d->syms, mst_value_str(key)),
                                                   mst_queue_sym(d, key + 1, "") };
    return labels;
}

static bool tolerates(const struct fitting *f, const struct mst_taint *taint)
{
    const struct mst_diagnosis *d = f->d;
    const struct mst_pod_spec *spec = &f->set->pod->spec;
    bool found = strcmp(SYM_TEXT(d, taint->effect), "PreferNoSchedule") == 0;
    for (uint32_t i = 0; i < spec->tolerations.n; i++)
        found |= mst_toleration_tolerates(d->syms, &spec->tolerations.v[i], taint, true);
    EACH_AT (t, f->flavor, "spec.tolerations") {
        const struct mst_toleration added = { mst_queue_sym(d, t, "key"),
                                              mst_queue_sym(d, t, "operator"),
                                              mst_queue_sym(d, t, "value"),
                                              .effect = mst_queue_sym(d, t, "effect") };
        found |= mst_toleration_tolerates(d->syms, &added, taint, true);
    }
    return found;
}

/* Only the keys that the flavor has are compared. */
static bool selects_flavor(const struct fitting *f)
{
    const struct mst_pod_spec *spec = &f->set->pod->spec;
    const struct mst_node_selector *required = &spec->node_affinity.required;
    for (uint32_t i = 0; i < f->labels.n; i++) {
        const mst_sym wanted = mst_labels_get(spec->node_selector, f->labels.v[i].key);
        if (wanted != MST_SYM_NONE && wanted != f->labels.v[i].value)
            return false;
    }
    bool matches = !required->terms.n;
    for (uint32_t i = 0; i < required->terms.n && !matches; i++) {
        matches = true;
        MST_EACH_ITEM (r, required->terms.v[i].match_expressions)
            matches &= mst_labels_get(f->labels, r->key) == MST_SYM_NONE ||
                       mst_labels_meet(f->d->syms, f->labels, r);
    }
    return matches;
}

/* ---- nodes ---- */

static const struct mst_node *node_at(const struct fitting *f, uint32_t i)
{
    return &mst_facts_object(&f->d->facts, f->d->sums->nodes.v[i].index)->u.node;
}

/* Returns a level that the node has no label for, or MST_SYM_NONE. */
static mst_sym missing_level(const struct fitting *f, uint32_t i)
{
    EACH_AT (level, f->topology, "spec.levels")
        if (mst_labels_get(node_at(f, i)->meta.labels, mst_queue_sym(f->d, level, "nodeLabel")) ==
            MST_SYM_NONE)
            return mst_queue_sym(f->d, level, "nodeLabel");
    return MST_SYM_NONE;
}

/* Returns how many of the pods the node takes. */
static int64_t slots(const struct fitting *f, uint32_t i, outlook when)
{
    struct mst_diagnosis *d = f->d;
    const struct mst_node *node = node_at(f, i);
    const mst_sym name = d->sums->nodes.v[i].name;
    int64_t n = f->set->count;
    d->sums->steps -= 1 + f->set->requests.n + f->earlier_count / 16;
    MST_EACH_ITEM (label, f->labels)
        if (mst_labels_get(node->meta.labels, label->key) != label->value)
            return 0;
    if (!mst_daemon_selects_node(d->syms, &f->set->pod->spec, node->meta.labels, name) ||
        (when != LABELLED && missing_level(f, i) != MST_SYM_NONE))
        return 0;
    for (uint32_t k = 0; k < node->taints.n; k++)
        n = tolerates(f, &node->taints.v[k]) ? n : 0;
    MST_EACH_ITEM (r, f->set->requests) {
        const struct mst_sum *sum = mst_node_sum(d, name, r->name);
        int64_t used = when == NOW ? sum->used : when == AFTER_WAIT ? mst_sum_staying(d, sum) : 0;
        for (uint32_t e = 0; e < f->earlier_count; e++)
            used += f->earlier->list.v[e].sum == sum ? f->earlier->list.v[e].requested : 0;
        if (r->amount > 0)
            n = MST_MIN(n, (sum->capacity - used) / r->amount);
    }
    return MST_MAX(n, 0);
}

bool mst_flavor_narrows(struct mst_diagnosis *d, const struct mst_kueue_set *set,
                        const struct mst_value *flavor)
{
    const struct fitting any = { d, set, .flavor = flavor };
    const struct fitting f = { d, set, flavor,
                               mst_queue_named(d, "Topology", MST_STR_NONE,
                                               mst_value_text(flavor, "spec.topologyName")),
                               .labels = labels_of(d, flavor) };
    for (uint32_t i = 0; (f.labels.n || f.topology) && i < d->sums->nodes.n; i++)
        if (d->sums->steps <= 0 || (!slots(&f, i, EMPTY) && slots(&any, i, EMPTY)))
            return true;
    return false;
}

/* The labels of the wider levels are part of a domain's identity. */
static uint64_t domain_of(const struct fitting *f, uint32_t i, mst_sym key)
{
    uint64_t hash = 0;
    EACH_AT (level, f->topology, "spec.levels") {
        const mst_sym label = mst_queue_sym(f->d, level, "nodeLabel");
        hash = mst_hash_mix(hash, mst_labels_get(node_at(f, i)->meta.labels, label));
        if (label == key)
            return hash;
    }
    return 0;
}

struct domain {
    uint64_t id;
    int64_t slots;
};

static struct domain best_domain(const struct fitting *f, mst_sym level, outlook when)
{
    MST_AUTO(mst_map) counts = { 0 };
    struct domain best = { 0 };
    for (uint32_t i = 0; i < f->d->sums->nodes.n && best.slots < f->set->count; i++) {
        uint64_t id = domain_of(f, i, level), n = 0;
        const struct mst_str key = { (const char *)&id, sizeof(id) };
        (void)mst_map_get(&counts, key, &n);
        n += (uint64_t)slots(f, i, when);
        mst_map_set(&counts, key, n);
        if ((int64_t)n > best.slots)
            best = (struct domain){ id, (int64_t)n };
    }
    return best;
}

/* Returns the narrowest wider level at which the pods fit as a remedy after `prefix`, or "". */
static const char *wider_level(const struct fitting *f, outlook when, const char *prefix)
{
    const char *text = "";
    if (f->set->level == MST_SYM_EMPTY || best_domain(f, MST_SYM_EMPTY, when).slots < f->set->count)
        return text;
    text = "replace podset-required-topology with podset-preferred-topology";
    EACH_AT (level, f->topology, "spec.levels") {
        const mst_sym label = mst_queue_sym(f->d, level, "nodeLabel");
        if (best_domain(f, label, when).slots >= f->set->count)
            text = PHRASE(f->d, "set kueue.x-k8s.io/podset-required-topology to %s",
                          SYM_TEXT(f->d, label));
    }
    return PHRASE(f->d, "%s%s", prefix, text);
}

/* Each node that the pods need becomes a bound. They take what is free first. */
static void await_domain(const struct fitting *f, uint64_t id, outlook when, const char *within,
                         struct mst_bound_checks *checks)
{
    struct mst_diagnosis *d = f->d;
    const char *otherwise = when == NOW ? "" : wider_level(f, NOW, ", or ");
    int64_t left = f->set->count, lacking = left;
    for (uint32_t i = 0; i < d->sums->nodes.n; i++)
        lacking -= domain_of(f, i, f->set->level) == id ? slots(f, i, NOW) : 0;
    for (uint32_t i = 0; i < d->sums->nodes.n && left > 0; i++) {
        const mst_sym name = d->sums->nodes.v[i].name;
        const int64_t now = MST_MIN(slots(f, i, NOW), left);
        const int64_t more = lacking > 0 ? MST_MIN(slots(f, i, when) - now, lacking) : 0;
        if (!(now + more) || domain_of(f, i, f->set->level) != id)
            continue;
        lacking -= more;
        left -= now + more;
        const char *owner =
            PHRASE(d, "its pods do not fit %s now, and %s", within, SYM_TEXT(d, name));
        MST_EACH_ITEM (r, f->set->requests) {
            struct mst_sum *sum = mst_node_sum(d, name, r->name);
            if (r->amount > 0)
                mst_vec_push(&checks->list,
                             (struct mst_bound_check){ sum, owner, NULL, r->amount * (now + more),
                                                       sum->capacity, .otherwise = otherwise });
        }
    }
}

static struct mst_wait unlabelled(const struct fitting *f, const char *topology)
{
    struct mst_diagnosis *d = f->d;
    mst_strs names = { MST_NEW_N(&d->arena, struct mst_str, d->sums->nodes.n), 0 };
    mst_sym level = MST_SYM_NONE;
    for (uint32_t i = 0; i < d->sums->nodes.n; i++) {
        const mst_sym lacked = slots(f, i, LABELLED) ? missing_level(f, i) : MST_SYM_NONE;
        level = level == MST_SYM_NONE ? lacked : level;
        if (lacked != MST_SYM_NONE && lacked == level)
            names.v[names.n++] = node_at(f, i)->meta.name;
    }
    if (!names.n)
        return (struct mst_wait){ 0 };
    return mst_wait_of(MST_WAIT_FUTILE,
                       PHRASE(d, "%s lack%s the label %s, a level of the Topology %s",
                              mst_some_names(names, &d->arena), names.n == 1 ? "s" : "",
                              SYM_TEXT(d, level), topology),
                       PHRASE(d,
                              "waiting will not help: have the label %s set there, or the Topology "
                              "recreated without that level",
                              SYM_TEXT(d, level)));
}

static struct mst_wait check_topology(const struct fitting *f, struct mst_bound_checks *checks)
{
    struct mst_diagnosis *d = f->d;
    const mst_sym level = f->set->level;
    const char *name = SYM_TEXT(d, mst_queue_sym(d, f->topology, "metadata.name"));
    const char *within = level == MST_SYM_EMPTY ? PHRASE(d, "the nodes of the Topology %s", name)
                                                : PHRASE(d, "in one %s", SYM_TEXT(d, level));
    if (d->sums->steps <= 0 || !d->sums->nodes.n)
        return mst_wait_unknown(d,
                                d->sums->nodes.n
                                    ? "too many jobs wait to check the topology of each"
                                    : "the input has no usable nodes",
                                MST_SEE_KUEUE);
    struct domain best = { 0 };
    for (outlook when = NOW; when <= EMPTY; when++) {
        best = best_domain(f, level, when);
        if (best.slots < f->set->count)
            continue;
        await_domain(f, best.id, when, within, checks);
        return (struct mst_wait){ 0 };
    }
    const struct mst_wait labels = unlabelled(f, name);
    if (labels.kind && best_domain(f, level, LABELLED).slots >= f->set->count)
        return labels;
    const char *wider = wider_level(f, AFTER_WAIT, "");
    return mst_wait_of(
        MST_WAIT_FUTILE,
        PHRASE(d, "at most %lld of its %lld pods fit %s, even without other jobs%s%.*s",
               (long long)best.slots, (long long)f->set->count, within, labels.kind ? "; " : "",
               MST_ARG(labels.cause)),
        PHRASE(
            d,
            "waiting will not help: %s%sshrink the job, or add nodes that it selects and tolerates",
            wider, *wider ? ", " : ""));
}

struct mst_wait mst_flavor_check(struct mst_diagnosis *d, const struct mst_kueue_set *set,
                                 const struct mst_value *flavor, struct mst_bound_checks *checks)
{
    const char *name = SYM_TEXT(d, mst_queue_sym(d, flavor, "metadata.name"));
    const struct mst_str topology = mst_value_text(flavor, "spec.topologyName");
    const struct fitting f = { d,
                               set,
                               flavor,
                               mst_queue_named(d, "Topology", MST_STR_NONE, topology),
                               labels_of(d, flavor),
                               checks,
                               checks->list.n };
    if (!selects_flavor(&f))
        return mst_wait_of(
            MST_WAIT_EXCLUDED,
            "its node selector or affinity matches no ResourceFlavor of its ClusterQueue",
            "select the nodeLabels of one of those flavors, or use a queue that has a "
            "flavor for the nodes that it selects");
    EACH_AT (t, flavor, "spec.nodeTaints") {
        const struct mst_taint taint = { mst_queue_sym(d, t, "key"), mst_queue_sym(d, t, "value"),
                                         mst_queue_sym(d, t, "effect") };
        const char *key = SYM_TEXT(d, taint.key), *value = SYM_TEXT(d, taint.value);
        if (!tolerates(&f, &taint))
            return mst_wait_of(
                MST_WAIT_FUTILE,
                PHRASE(d, "it does not tolerate the taint %s%s%s:%s of the ResourceFlavor %s", key,
                       *value ? "=" : "", value, SYM_TEXT(d, taint.effect), name),
                PHRASE(
                    d,
                    "if the job may use that flavor, add {key: \"%s\", value: \"%s\", effect: %s} "
                    "to the tolerations of its pod template, or have it added to the flavor's "
                    "tolerations",
                    key, value, SYM_TEXT(d, taint.effect)));
    }
    if (set->level == MST_SYM_EMPTY && set->topological != (topology.n > 0))
        return mst_wait_of(
            MST_WAIT_EXCLUDED,
            PHRASE(d, "the ResourceFlavor %s takes only pods that request %s topology", name,
                   topology.n ? "a" : "no"),
            PHRASE(d,
                   "%s an annotation such as kueue.x-k8s.io/podset-preferred-topology in "
                   "its pod template, or use another queue",
                   topology.n ? "set" : "do not set"));
    if (topology.n && !f.topology)
        return mst_kueue_lacks(d, "Topology", MST_STR_NONE, topology);
    bool has_level = set->level == MST_SYM_EMPTY;
    EACH_AT (level, f.topology, "spec.levels")
        has_level |= mst_queue_sym(d, level, "nodeLabel") == set->level;
    if (!has_level)
        return mst_wait_of(MST_WAIT_FUTILE,
                           PHRASE(d, "the ResourceFlavor %s has no Topology with the level %s",
                                  name, SYM_TEXT(d, set->level)),
                           "correct or remove kueue.x-k8s.io/podset-required-topology, or have "
                           "the flavor given such a Topology");
    return f.topology && !set->provisioned ? check_topology(&f, checks) : (struct mst_wait){ 0 };
}
