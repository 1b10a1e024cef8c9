/*
 * installed.c - see installed.h.
 */
#include "watch/installed.h"

#include "codec/doc.h"
#include "codec/json.h"

static const struct mst_value *array_at(const struct mst_value *object, const char *key)
{
    static const struct mst_value empty = { .type = MST_ARRAY, .span = 1 };
    const struct mst_value *value = mst_value_get(object, key);
    return value && value->type == MST_ARRAY ? value : &empty;
}

static void add_version(struct mst_installed *installed, struct mst_str group,
                        const struct mst_value *version, struct mst_arena *arena)
{
    const struct mst_str path = mst_arena_printf(arena, "%.*s/%.*s", MST_ARG(group),
                                                 MST_ARG(mst_value_text(version, "version")));
    /* The resources of an API whose server is down may be missing. A list reports that fault. */
    if (mst_str_is(mst_value_text(version, "freshness"), "Stale"))
        mst_map_set(&installed->paths, path, 0);
    const struct mst_value *resources = array_at(version, "resources");
    MST_EACH_ELEMENT (resource, resources)
        mst_map_set(&installed->paths,
                    mst_arena_printf(arena, "%s/%.*s", path.p,
                                     MST_ARG(mst_value_text(resource, "resource"))),
                    0);
}

void mst_installed_read(struct mst_installed *installed, struct mst_str body)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *root;
    if (mst_json_parse(body, NULL, &arena, NULL, &root, NULL) ||
        !mst_str_is(mst_value_text(root, "kind"), "APIGroupDiscoveryList"))
        return;
    const struct mst_value *groups = array_at(root, "items");
    MST_EACH_ELEMENT (group, groups) {
        const struct mst_value *versions = array_at(group, "versions");
        MST_EACH_ELEMENT (version, versions)
            add_version(installed, mst_value_text(group, "metadata.name"), version, &arena);
    }
}

void mst_installed_done(struct mst_installed *installed)
{
    mst_map_done(&installed->paths);
}

bool mst_installed_lacks(const struct mst_installed *installed, const char *group,
                         const char *version, const char *plural)
{
    MST_AUTO(mst_buf) path = { 0 };
    if (!mst_map_count(&installed->paths) || !*group)
        return false;
    mst_buf_printf(&path, "%s/%s", group, version);
    if (mst_map_has(&installed->paths, mst_buf_span(&path)))
        return false;
    mst_buf_printf(&path, "/%s", plural);
    return !mst_map_has(&installed->paths, mst_buf_span(&path));
}
