/*
 * preflight_dedicated.c - DaemonSets that the taint of dedicated nodes excludes, and adoption.
 */
#include "api/unmodelled.h"
#include "controllers/reconcile.h"
#include "preflight/preflight.h"

typedef enum { UNAFFECTED, UNTIL_TAINTED, EXCLUDED } daemon_fate;

static void keep_daemon(struct mst_preflight *p, struct mst_api *api, const struct mst_value *set,
                        struct mst_str object)
{
    MST_AUTO(mst_arena) scratch = { 0 };
    struct mst_doc *doc = mst_doc_new(&scratch, MST_OBJECT);
    mst_doc_set_str(&scratch, doc, "apiVersion", MST_STR("v1"));
    mst_doc_set_str(&scratch, doc, "kind", MST_STR("Pod"));
    mst_doc_put(&scratch, doc, "spec", mst_value_at(set, "spec.template.spec"));
    const struct mst_object *pod =
        mst_api_decode_one(api, mst_preflight_keep(p, mst_doc_tape(doc, &scratch)));
    if (pod)
        mst_vec_push(&p->daemons,
                     (struct mst_daemon){ mst_arena_str(api->arena, object), &pod->u.pod.spec });
}

void mst_preflight_inspect_dedicated(struct mst_preflight *p, const struct mst_document *d,
                                     struct mst_str object)
{
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = { .syms = p->cluster.syms, .arena = &p->findings.arena, .diags = &diags };
    const struct mst_str name = mst_value_text(d->value, "metadata.name");
    if (mst_str_is(d->kind, "ConfigMap"))
        (void)mst_installation_read(&api, d->value, &p->installation);
    else if (mst_str_is(d->kind, "DaemonSet"))
        keep_daemon(p, &api, d->value, object);
    else if (mst_str_is(d->kind, "Namespace") && name.n &&
             mst_str_is(mst_adopt_label(d->value), "true"))
        (void)mst_map_set(&p->adopted, name, 0);
    if (diags.error_count)
        MST_PREFLIGHT_ADD(p, UNCHECKED, "dedicated-nodes", object, mst_diags_first_error(&diags),
                          MST_STR("correct that field"));
}

static mst_labels labels_of(const struct mst_nodes *nodes, uint32_t row)
{
    const struct mst_label_set set = nodes->label_sets.v[nodes->label_set[row]];
    return (mst_labels){ (struct mst_label *)set.v, set.n };
}

static bool tolerates(struct mst_syms *syms, const struct mst_pod_spec *spec,
                      const struct mst_taint *taint)
{
    for (uint32_t i = 0; i < spec->tolerations.n; i++)
        if (mst_toleration_tolerates(syms, &spec->tolerations.v[i], taint, true))
            return true;
    /* The controller adds tolerations for most node conditions, and the others pass. */
    return mst_str_is(mst_sym_str(syms, taint->effect), "PreferNoSchedule") ||
           mst_str_has_prefix(mst_sym_str(syms, taint->key), "node.kubernetes.io/");
}

static daemon_fate fate_on(const struct mst_nodes *nodes, uint32_t row,
                           const struct mst_installation *in, const struct mst_pod_spec *spec,
                           mst_sym key)
{
    const struct mst_taint_set *taints = &nodes->taint_sets.v[nodes->taint_set[row]];
    const mst_labels labels = labels_of(nodes, row);
    bool tainted = false, excluded = false;
    if (!mst_daemon_selects_node(nodes->syms, spec, labels, nodes->name[row]))
        return UNAFFECTED;
    for (uint32_t i = 0; i < taints->n; i++) {
        const struct mst_taint *t = &taints->v[i];
        const bool ours = mst_labels_get(in->nodes, t->key) == t->value;
        const bool stops = !tolerates(nodes->syms, spec, t);
        if (stops && !ours)
            return UNAFFECTED;
        tainted |= ours;
        excluded |= stops && t->key == key;
    }
    if (tainted)
        return excluded ? EXCLUDED : UNAFFECTED;
    return mst_installation_has_node(in, labels) ? UNTIL_TAINTED : UNAFFECTED;
}

/* With `unseen`, the dedicated nodes do not exist yet, so any DaemonSet may be meant for them. */
static void check_daemon(struct mst_preflight *p, const struct mst_installation *in,
                         const struct mst_daemon *daemon, struct mst_label label, bool unseen)
{
    struct mst_syms *syms = p->cluster.syms;
    const struct mst_str key = mst_sym_str(syms, label.key), value = mst_sym_str(syms, label.value);
    const struct mst_taint taint = { label.key, label.value, mst_sym_of_text(syms, "NoSchedule") };
    uint32_t count[EXCLUDED + 1] = { 0 };
    for (uint32_t row = 0; row < p->cluster.nodes.count; row++)
        count[fate_on(&p->cluster.nodes, row, in, daemon->spec, label.key)]++;
    if (!count[EXCLUDED] &&
        (!(count[UNTIL_TAINTED] || unseen) || tolerates(syms, daemon->spec, &taint)))
        return;
    const char *effect =
        count[EXCLUDED]
            ? MST_PREFLIGHT_TEXT(p, "keeps its new pods off %u node(s)", count[EXCLUDED]).p
            : "would keep its new pods off the dedicated nodes";
    MST_PREFLIGHT_ADD(
        p, WARNING, "dedicated-nodes", daemon->object,
        MST_PREFLIGHT_TEXT(p, "the taint %.*s=%.*s %s", MST_ARG(key), MST_ARG(value), effect),
        MST_PREFLIGHT_TEXT(p,
                           "if those nodes need it, add the toleration {key: %.*s, value: "
                           "\"%.*s\"} through its chart or operator",
                           MST_ARG(key), MST_ARG(value)));
}

static void check_adoption(struct mst_preflight *p)
{
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&p->adopted, &at, &e);) {
        const struct mst_str object =
            MST_PREFLIGHT_TEXT(p, "Namespace %.*s", (int)e->key_n, e->key);
        if (p->installation.adopts && p->to >= 36)
            MST_PREFLIGHT_ADD(p, OK, "adoption", object, MST_STR("its new pods go to muster"),
                              MST_STR_NONE);
        else
            MST_PREFLIGHT_ADD(p, WARNING, "adoption", object,
                              MST_STR("has the label " MST_LABEL_ADOPT ", but nothing was found "
                                      "that gives its pods to muster"),
                              MST_STR("set the Helm value adoptNamespaces, on v1.36 or later"));
    }
}

void mst_preflight_check_dedicated(struct mst_preflight *p)
{
    const struct mst_nodes *nodes = &p->cluster.nodes;
    struct mst_label usual = { mst_sym_of_text(nodes->syms, "scheduler"),
                               mst_sym_of_text(nodes->syms, "muster") };
    struct mst_installation in = p->installation;
    bool unseen = in.nodes.n > 0;
    if (!in.nodes.n) /* Before the installation, the label is taken to be the manual's. */
        in.nodes = (mst_labels){ &usual, 1 };
    for (uint32_t row = 0; row < nodes->count; row++)
        unseen &= !mst_installation_has_node(&in, labels_of(nodes, row));
    if (unseen && nodes->count)
        MST_PREFLIGHT_ADD(p, WARNING, "dedicated-nodes", MST_STR_NONE,
                          MST_PREFLIGHT_TEXT(p, "no node is labelled %s", in.nodes_text.p),
                          MST_STR("label muster's nodes, unless an autoscaler adds them"));
    for (uint32_t i = 0; i < p->daemons.n; i++)
        for (uint32_t k = 0; k < in.nodes.n; k++)
            check_daemon(p, &in, &p->daemons.v[i], in.nodes.v[k], unseen);
    check_adoption(p);
}
