/*
 * cluster_rows.c - see cluster_rows.h.
 */
#include "cluster_rows.h"

void rows_die(struct rows *r, const char *what)
{
    MST_AUTO(mst_buf) out = { 0 };
    for (uint32_t i = 0; i < r->diags.list.n; i++)
        mst_diag_print(&r->diags.list.v[i], &out);
    fprintf(stderr, "rows: %s\n%.*s", what, (int)out.n, out.p ? out.p : "");
    mst_assert(!"the test's own objects are wrong");
}

bool rows_object(void *ctx, struct mst_object *object)
{
    struct rows *r = ctx;
    struct mst_meta *meta = &object->u.meta;
    mst_api_default(&r->api, object);
    r->last = object;
    if (r->admit)
        mst_assert(mst_api_admit(&r->api, object, NULL, NULL));
    else if (meta->namespace_ == MST_SYM_NONE)
        meta->namespace_ = mst_sym_of_text(r->syms, "default");
    if (r->decode_only)
        return true;
    if (object->kind == MST_KIND_NODE) {
        (void)mst_cluster_node_set(&r->cluster, &object->u.node);
    } else if (object->kind == MST_KIND_POD) {
        uint32_t row = mst_cluster_pod(&r->cluster, meta->namespace_, meta->name);
        if (row == MST_ROW_NONE)
            (void)mst_cluster_pod_add(&r->cluster, &object->u.pod, r->profile);
        else
            mst_cluster_pod_update(&r->cluster, row, &object->u.pod);
    } else if (object->kind == MST_KIND_POD_GROUP) {
        (void)mst_cluster_group_set(&r->cluster, &object->u.group);
    } else if (object->kind == MST_KIND_NAMESPACE) {
        mst_cluster_namespace_set(&r->cluster, &object->u.ns);
    } else if (object->kind == MST_KIND_PDB) {
        mst_cluster_budget_set(&r->cluster, &object->u.pdb);
    } else {
        mst_cluster_selector_set(&r->cluster, object);
    }
    mst_cluster_check(&r->cluster);
    return true;
}

void rows_apply(struct rows *r, const char *yaml)
{
    struct mst_yaml_reader reader;
    const struct mst_value *doc;
    mst_rc rc;
    mst_yaml_init(&reader, mst_arena_str(&r->arena, mst_str_of(yaml)));
    while ((rc = mst_yaml_next(&reader, &r->arena, &r->diags, &doc)) == MST_OK)
        (void)mst_api_decode(&r->api, doc, rows_object, r);
    if (rc != MST_ENOTFOUND || (r->admit ? r->diags.list.n : r->diags.error_count))
        rows_die(r, "cannot read the objects");
}

struct rows *rows_new(const char *yaml)
{
    struct rows *r = mst_calloc(1, sizeof(*r));
    r->syms = mst_syms_new();
    mst_cluster_init(&r->cluster, r->syms);
    r->cluster.groups_enabled = true;
    r->api = (struct mst_api){
        .syms = r->syms, .arena = &r->arena, .diags = &r->diags, .topology = true
    };
    rows_apply(r, yaml);
    return r;
}

void rows_free(struct rows *r)
{
    mst_cluster_check(&r->cluster);
    mst_cluster_done(&r->cluster);
    mst_diags_done(&r->diags);
    mst_arena_done(&r->arena);
    mst_syms_free(r->syms);
    mst_free(r);
}

mst_sym rows_sym(struct rows *r, const char *text)
{
    return mst_sym_of_text(r->syms, text);
}

uint32_t rows_pod(struct rows *r, const char *name)
{
    const char *slash = strchr(name, '/');
    struct mst_str ns =
        slash ? (struct mst_str){ name, (size_t)(slash - name) } : MST_STR("default");
    return mst_cluster_pod(&r->cluster, mst_sym_of(r->syms, ns),
                           mst_str_of(slash ? slash + 1 : name));
}

uint32_t rows_node(struct rows *r, const char *name)
{
    return mst_nodes_row(&r->cluster.nodes, rows_sym(r, name));
}

uint32_t rows_group(struct rows *r, const char *name)
{
    return mst_cluster_group(&r->cluster, rows_sym(r, "default"), mst_str_of(name));
}

const struct mst_pod_row *rows_pod_row(struct rows *r, const char *name)
{
    uint32_t row = rows_pod(r, name);
    mst_assert(row != MST_ROW_NONE);
    return &r->cluster.pods.v[row];
}

const struct mst_class *rows_class(struct rows *r, const char *pod)
{
    return mst_cluster_class(&r->cluster, rows_pod_row(r, pod)->class_id);
}

const struct mst_usage *rows_usage(struct rows *r, const char *pod)
{
    return mst_cluster_usage(&r->cluster, rows_pod_row(r, pod)->usage);
}

struct mst_str rows_amounts(struct rows *r, const struct mst_amount *v, uint32_t n)
{
    struct mst_str text = MST_STR("");
    for (uint32_t i = 0; i < n; i++)
        text = mst_arena_printf(&r->arena, "%.*s%s%.*s %lld", MST_ARG(text), i ? ", " : "",
                                MST_ARG(mst_sym_str(r->syms,
                                                    r->cluster.nodes.resource_name[v[i].resource])),
                                (long long)v[i].amount);
    return text;
}

const struct mst_object *rows_decode(struct rows *o, const char *yaml)
{
    o->decode_only = true;
    rows_apply(o, yaml);
    o->decode_only = false;
    return o->last;
}

struct rows *rows_admitted(const char *yaml)
{
    struct rows *o = mst_calloc(1, sizeof(*o));
    o->admit = true;
    o->syms = mst_syms_new();
    o->api = (struct mst_api){ .syms = o->syms, .arena = &o->arena, .diags = &o->diags };
    mst_cluster_init(&o->cluster, o->syms);
    rows_apply(o, yaml);
    return o;
}

struct mst_str rows_selector_text(struct rows *o, const struct mst_label_selector *selector)
{
    if (!selector->set)
        return MST_STR("nil");
    struct mst_str text = MST_STR("");
    for (uint32_t i = 0; i < selector->match_labels.n; i++)
        text = mst_arena_printf(&o->arena, "%.*s%s%.*s=%.*s", MST_ARG(text), text.n ? "," : "",
                                MST_ARG(mst_sym_str(o->syms, selector->match_labels.v[i].key)),
                                MST_ARG(mst_sym_str(o->syms, selector->match_labels.v[i].value)));
    for (uint32_t i = 0; i < selector->match_expressions.n; i++) {
        const struct mst_requirement *r = &selector->match_expressions.v[i];
        text = mst_arena_printf(&o->arena, "%.*s%s%.*s %.*s", MST_ARG(text), text.n ? "," : "",
                                MST_ARG(mst_sym_str(o->syms, r->key)), MST_ARG(r->op_text));
        for (uint32_t k = 0; k < r->values.n; k++)
            text = mst_arena_printf(&o->arena, "%.*s %.*s", MST_ARG(text),
                                    MST_ARG(mst_sym_str(o->syms, r->values.v[k])));
    }
    return text;
}
