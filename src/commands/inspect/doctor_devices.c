/*
 * doctor_devices.c - nodes that have lost accelerators, or offer them by a device plugin and DRA.
 */
#include "base/sort.h"
#include "dra/report.h"
#include "inspect/doctor_internal.h"
#include "packing/accelerators.h"
#include "view/explain_print.h"

/* A DeviceClass may link the two, and vendors name them alike: nvidia.com/gpu, gpu.nvidia.com. */
static bool offers_twice(struct doctor *d, const struct mst_accelerator *a, mst_sym driver,
                         uint32_t row)
{
    struct mst_devices *devices = d->cluster->devices;
    if (d->cluster->nodes.allocatable[a->column][row] <= 0)
        return false;
    return (driver != MST_SYM_NONE && mst_devices_cards(devices, row, driver).total > 0) ||
           (mst_devices_provide(devices, 0, a->name) &&
            mst_devices_resource_usage(devices, a->name, row).total > 0);
}

static void check_resource(struct doctor *d, const struct mst_accelerator *a)
{
    const struct mst_nodes *nodes = &d->cluster->nodes;
    const char *name = text_of(d, a->name), *slash = strchr(name, '/'), *first = NULL;
    const mst_sym driver = mst_sym_find(d->cluster->syms, slash ? TEXT(d, "%s.%.*s", slash + 1,
                                                                       (int)(slash - name), name)
                                                                : mst_str_of(name));
    uint32_t count = 0;
    for (uint32_t row = 0; row < nodes->count; row++)
        if (offers_twice(d, a, driver, row) &&
            (!count++ || strcmp(text_of(d, nodes->name[row]), first) < 0))
            first = text_of(d, nodes->name[row]);
    if (!count)
        return;
    const char *others = count == 1   ? "offers"
                         : count == 2 ? "and 1 other node offer"
                                      : TEXT(d, "and %u other nodes offer", count - 1).p;
    mst_findings_add(
        d->out,
        (struct mst_finding){
            MST_FINDING_WARNING, "devices", TEXT(d, "Node %s", first),
            TEXT(d,
                 "%s %s %s both through a device plugin and in ResourceSlices, so two pods can "
                 "get the same device",
                 first, others, name),
            MST_STR("run either the device plugin or the DRA driver on each node, unless they "
                    "manage different devices") });
}

static void check_lost(struct doctor *d)
{
    const struct mst_nodes *nodes = &d->cluster->nodes;
    mst_strs names = { MST_NEW_N(&d->out->arena, struct mst_str, nodes->count), 0 };
    for (uint32_t row = 0; row < nodes->count; row++)
        if (nodes->lost_devices[row])
            names.v[names.n++] = mst_sym_str(d->cluster->syms, nodes->name[row]);
    if (!names.n)
        return;
    MST_AUTO(mst_buf) text = { 0 };
    mst_sort_strs(names.v, names.n);
    mst_buf_text(&text, "some accelerators are not allocatable on ");
    mst_explain_names(&text, &names);
    mst_findings_add(d->out,
                     (struct mst_finding){
                         MST_FINDING_INFO, "lost-devices", .message = mst_buf_span(&text),
                         .remedy = MST_STR(
                             "repair them or their device plugin; muster top nodes counts them") });
}

void mst_doctor_check_devices(struct doctor *d)
{
    if (!d->options->name.p)
        check_lost(d);
    const struct mst_accelerators all = mst_accelerators_find(d->cluster, (mst_sym_list){ 0 });
    for (uint32_t i = 0; i < all.n; i++)
        if (all.v[i].column != MST_RES_NONE)
            check_resource(d, &all.v[i]);
}
