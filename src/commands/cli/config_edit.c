/*
 * config_edit.c - see config_edit.h.
 */
#include "cli/config_edit.h"

#include "codec/url_secrets.h"
#include "codec/yaml.h"

struct mst_doc *mst_config_edit_parse(struct mst_str text, struct mst_arena *arena)
{
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_yaml_reader yaml;
    const struct mst_value *root;
    mst_yaml_init(&yaml, text);
    if (mst_yaml_next(&yaml, arena, &diags, &root) || root->type != MST_OBJECT)
        return NULL;
    return mst_doc_of(arena, root);
}

struct mst_doc *mst_config_edit_entry(const struct mst_doc *profile, const char *plugin)
{
    const struct mst_doc *list = mst_doc_get(profile, "pluginConfig");
    for (struct mst_doc *entry = list ? list->first : NULL; entry; entry = entry->next) {
        const struct mst_doc *name = mst_doc_get(entry, "name");
        if (name && mst_str_is(name->text, plugin))
            return entry;
    }
    return NULL;
}

struct mst_doc *mst_config_edit_begin(const struct mst_setup *setup, struct mst_arena *arena)
{
    const struct mst_str text =
        setup->config_text.n ? mst_buf_span(&setup->config_text) : MST_STR(MST_EMPTY_CONFIG);
    struct mst_doc *root = mst_config_edit_parse(text, arena);
    mst_assert(root); /* The text was read before. */
    return root;
}

static struct mst_doc *first_profile(struct mst_doc *root, struct mst_arena *arena)
{
    struct mst_doc *profiles = mst_doc_at(arena, root, "profiles", MST_ARRAY);
    return profiles->first ? profiles->first : mst_doc_append(arena, profiles, MST_OBJECT);
}

struct mst_doc *mst_config_edit_args(struct mst_doc *root, const char *plugin,
                                     struct mst_arena *arena)
{
    return mst_config_edit_profile_args(first_profile(root, arena), plugin, arena);
}

struct mst_doc *mst_config_edit_profile_args(struct mst_doc *profile, const char *plugin,
                                             struct mst_arena *arena)
{
    if (profile->type == MST_NULL) /* the reader takes it for an empty profile */
        *profile = (struct mst_doc){ .type = MST_OBJECT, .next = profile->next };
    struct mst_doc *entry = mst_config_edit_entry(profile, plugin);
    if (!entry) {
        entry = mst_doc_append(arena, mst_doc_at(arena, profile, "pluginConfig", MST_ARRAY),
                               MST_OBJECT);
        mst_doc_set_str(arena, entry, "name", mst_str_of(plugin));
    }
    return mst_doc_at(arena, entry, "args", MST_OBJECT);
}

bool mst_config_edit_commit(struct mst_setup *setup, const struct mst_doc *root,
                            struct mst_diags *diags)
{
    MST_AUTO(mst_buf) text = { 0 };
    const bool upstream = setup->config.upstream;
    const struct mst_gates gates = setup->config.gates;
    mst_doc_write(root, &(struct mst_json_writer){ .out = &text });
    setup->config_text.n = 0;
    mst_buf_str(&setup->config_text, mst_buf_span(&text));
    mst_config_done(&setup->config);
    setup->config = (struct mst_config){ .upstream = upstream, .gates = gates };
    const bool ok =
        mst_config_read(&setup->config, &setup->registry, setup->syms, mst_buf_span(&text), diags);
    if (setup->no_extenders)
        setup->config.extenders.n = 0;
    return ok;
}

/* NodeResourcesFit ignores what an extender manages, even if that extender is skipped. */
static void replace_extenders(struct mst_doc *root, struct mst_arena *arena)
{
    const struct mst_value *extenders = mst_value_at(mst_doc_tape(root, arena), "extenders");
    struct mst_doc *ignored = mst_doc_new(arena, MST_ARRAY);
    if (!extenders)
        return;
    mst_doc_remove(root, "extenders");
    MST_EACH_ELEMENT (extender, extenders) {
        const struct mst_value *managed = mst_value_at(extender, "managedResources");
        if (!managed)
            continue;
        MST_EACH_ELEMENT (resource, managed) {
            const struct mst_value *flag = mst_value_at(resource, "ignoredByScheduler");
            if (flag && flag->type == MST_TRUE)
                mst_doc_append(arena, ignored, MST_STRING)->text = mst_value_text(resource, "name");
        }
    }
    if (!ignored->first)
        return;
    for (struct mst_doc *profile = first_profile(root, arena); profile; profile = profile->next)
        mst_doc_put(arena, mst_config_edit_profile_args(profile, "NodeResourcesFit", arena),
                    "ignoredResources", mst_doc_tape(ignored, arena));
}

struct mst_str mst_config_for_recording(const struct mst_setup *setup, struct mst_arena *arena)
{
    if (!setup->config_text.p)
        return MST_STR_NONE;
    struct mst_doc *root = mst_config_edit_begin(setup, arena);
    if (setup->no_extenders) /* Even without verbs, an extender changes when jobs are retried. */
        replace_extenders(root, arena);
    const struct mst_doc *extenders = mst_doc_get(root, "extenders");
    for (struct mst_doc *e = extenders ? extenders->first : NULL; e; e = e->next) {
        struct mst_doc *url = mst_doc_get(e, "urlPrefix");
        if (url)
            url->text = mst_url_masked(url->text, arena);
        if (e->type == MST_OBJECT)
            mst_doc_remove(e, "tlsConfig");
    }
    MST_AUTO(mst_buf) text = { 0 };
    mst_doc_write(root, &(struct mst_json_writer){ .out = &text });
    return mst_arena_str(arena, mst_buf_span(&text));
}
