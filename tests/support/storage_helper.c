/*
 * storage_helper.c - see storage_helper.h.
 */
#include "storage_helper.h"

bool storage_add(void *ctx, struct mst_object *object)
{
    struct mst_fixture *f = ctx;
    mst_vol_kind kind;
    if (!mst_volumes_kind(object->kind, &kind))
        return fixture_object(ctx, object);
    mst_api_default(&f->api, object);
    if (!mst_api_admit(&f->api, object, fixture_no_class, NULL))
        fixture_die(f, "not admitted");
    const struct mst_object *old;
    (void)mst_volumes_set(&f->cluster, object, &old);
    return true;
}

void storage_apply(struct mst_fixture *f, const char *yaml)
{
    struct mst_yaml_reader reader;
    const struct mst_value *doc;
    mst_rc rc;
    mst_yaml_init(&reader, mst_arena_str(&f->arena, mst_str_of(yaml)));
    while ((rc = mst_yaml_next(&reader, &f->arena, &f->diags, &doc)) == MST_OK)
        (void)mst_api_decode(&f->api, doc, storage_add, f);
    if (rc != MST_ENOTFOUND || f->diags.error_count)
        fixture_die(f, "cannot read the objects");
}

const struct mst_object *storage_object(struct mst_fixture *f, mst_vol_kind kind, const char *key)
{
    const struct mst_stored *stored = mst_volumes_get(&f->cluster, kind, mst_str_of(key));
    if (!stored)
        fixture_die(f, key);
    return &stored->object;
}

struct mst_object storage_copy(struct mst_fixture *f, mst_vol_kind kind, const char *key)
{
    const struct mst_object *from = storage_object(f, kind, key);
    struct mst_object to = { .kind = from->kind };
    if (kind == MST_VOL_CLASS)
        to.u.storage_class = from->u.storage_class;
    else if (kind == MST_VOL_CSI_DRIVER)
        to.u.csi_driver = from->u.csi_driver;
    else if (kind == MST_VOL_PV)
        to.u.pv = from->u.pv;
    else if (kind == MST_VOL_PVC)
        to.u.pvc = from->u.pvc;
    else
        fixture_die(f, key);
    return to;
}

void storage_class_without_mode(struct mst_fixture *f, const char *name)
{
    struct mst_object object = storage_copy(f, MST_VOL_CLASS, name);
    const struct mst_object *old;
    object.u.storage_class.binding_mode = MST_SYM_NONE;
    (void)mst_volumes_set(&f->cluster, &object, &old);
}
