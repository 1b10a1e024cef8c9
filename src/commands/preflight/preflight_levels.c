/*
 * preflight_levels.c - the levels of compact placement that the scheduler would find.
 */
#include "api/api.h"
#include "config/level_args.h"
#include "dra/devices.h"
#include "preflight/preflight.h"
#include "view/level_print.h"

#define ARGUMENT "GangScheduling's argument " MST_LEVELS_FIELD

void mst_preflight_levels_init(struct mst_preflight *p)
{
    static const int64_t now_ns = 0;
    mst_cluster_init(&p->cluster, mst_syms_new());
    mst_devices_init(&p->cluster, &(struct mst_device_options){ .partitionable = true,
                                                                .consumable = true,
                                                                .extended_resources = true,
                                                                .now_ns = &now_ns });
}

void mst_preflight_levels_done(struct mst_preflight *p)
{
    struct mst_syms *syms = p->cluster.syms;
    mst_levels_done(&p->levels);
    mst_devices_done(&p->cluster);
    mst_cluster_done(&p->cluster);
    mst_syms_free(syms);
}

void mst_preflight_level_args(struct mst_preflight *p, const struct mst_value *profile)
{
    const struct mst_value *list = mst_preflight_list(profile, "pluginConfig");
    MST_AUTO(mst_diags) ignored = { 0 }; /* muster config check reports them. */
    const struct mst_args_reader r = { .syms = p->cluster.syms,
                                       .arena = &p->findings.arena,
                                       .diags = &ignored };
    MST_EACH_ELEMENT (plugin, list) {
        const struct mst_value *args = mst_value_at(plugin, "args");
        if (!args || args->type != MST_OBJECT)
            continue;
        if (mst_str_is(mst_value_text(plugin, "name"), "GangScheduling"))
            p->levels.args = mst_level_args_read(&r, args);
        else if (mst_str_is(mst_value_text(plugin, "name"), "AcceleratorPacking"))
            p->levels.wanted = mst_args_syms(&r, args, r.path, "resources");
    }
}

void mst_preflight_inspect_hardware(struct mst_preflight *p, const struct mst_document *d)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_diags) ignored = { 0 };
    struct mst_api api = { .syms = p->cluster.syms, .arena = &arena, .diags = &ignored };
    struct mst_object *object = NULL;
    (void)mst_api_decode_item(&api, d->value, 0, mst_keep_object, &object);
    if (!object || !object->u.meta.name.n)
        return;
    mst_api_default(&api, object);
    if (object->kind == MST_KIND_NODE)
        (void)mst_cluster_node_set(&p->cluster, &object->u.node);
    else if (object->kind == MST_KIND_RESOURCE_SLICE || object->kind == MST_KIND_DEVICE_CLASS)
        (void)mst_inventory_set(p->cluster.devices, object);
}

static void check_key(struct mst_preflight *p, mst_sym key)
{
    const struct mst_cluster *c = &p->cluster;
    for (uint32_t i = 0; i < p->levels.rows.n; i++)
        if (mst_level_value_is_known(c->syms,
                                     mst_nodes_label_of(&c->nodes, p->levels.rows.v[i], key)))
            return;
    MST_PREFLIGHT_ADD(p, WARNING, "levels", mst_sym_str(c->syms, key),
                      MST_STR("no accelerator node has this label"),
                      MST_STR("label the nodes, or correct " ARGUMENT));
}

void mst_preflight_check_levels(struct mst_preflight *p)
{
    struct mst_levels *l = &p->levels;
    mst_levels_update(l, &p->cluster);
    if (l->args.named && !l->args.n)
        MST_PREFLIGHT_ADD(p, INFO, "levels", MST_STR_NONE, MST_STR("compact placement is off"),
                          MST_STR("to turn it on, remove " ARGUMENT));
    for (uint32_t i = 0; l->rows.n && i < l->args.n; i++)
        check_key(p, l->args.keys[i]);
    for (uint32_t i = 0; i < l->n; i++)
        MST_PREFLIGHT_ADD(p, OK, "levels", mst_sym_str(p->cluster.syms, l->keys[i]),
                          mst_level_text(l, &p->cluster.nodes, i, &p->findings.arena),
                          MST_STR_NONE);
    if (l->rows.n > 1 && !l->network_count)
        MST_PREFLIGHT_ADD(
            p, INFO, "levels", MST_STR_NONE,
            MST_PREFLIGHT_TEXT(p,
                               "no %s label divides the %u accelerator nodes into network domains",
                               l->args.named ? "configured" : "known", l->rows.n),
            MST_STR("if they are in several racks, label them and list the keys, narrowest first, "
                    "in " ARGUMENT));
}
