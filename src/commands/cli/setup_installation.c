/*
 * setup_installation.c - see setup_installation.h.
 */
#include "cli/setup_installation.h"

#include "cli/config_edit.h"
#include "config/evictions.h"

/* Returns NULL unless the text is JSON of that type. */
static const struct mst_doc *parse(struct mst_str text, mst_value_type type,
                                   struct mst_arena *arena)
{
    const struct mst_str wrapped = mst_arena_printf(arena, "{\"value\": %.*s}", MST_ARG(text));
    const struct mst_doc *value = mst_doc_get(mst_config_edit_parse(wrapped, arena), "value");
    return value && value->type == type ? value : NULL;
}

static bool put_evictions(struct mst_doc *root, struct mst_str text, struct mst_arena *arena)
{
    const struct mst_doc *list = parse(text, MST_ARRAY, arena);
    if (!list)
        return false;
    struct mst_doc *args = mst_config_edit_args(root, "GangScheduling", arena);
    struct mst_doc *known = mst_doc_at(arena, args, MST_EVICTIONS_FIELD, MST_ARRAY);
    for (const struct mst_doc *word = list->first; word; word = word->next)
        if (word->type == MST_STRING && mst_eviction_reason_named(word->text) != MST_EVICTED_REST)
            mst_doc_append(arena, known, MST_STRING)->text = word->text;
    return true;
}

static bool put_plugins(struct mst_doc *root, struct mst_str text, struct mst_arena *arena)
{
    const struct mst_doc *plugins = parse(text, MST_OBJECT, arena);
    if (!plugins)
        return false;
    struct mst_doc *profiles = mst_doc_at(arena, root, "profiles", MST_ARRAY);
    if (!profiles->first)
        (void)mst_doc_append(arena, profiles, MST_OBJECT);
    for (struct mst_doc *profile = profiles->first; profile; profile = profile->next) {
        struct mst_doc *to = mst_doc_at(arena, profile, "plugins", MST_OBJECT);
        to->first = plugins->first;
        to->last = plugins->last;
    }
    return true;
}

static bool put_release(struct mst_doc *root, struct mst_str text, struct mst_arena *arena)
{
    struct mst_doc *args = mst_config_edit_args(root, "GangScheduling", arena);
    mst_doc_at(arena, args, "releaseBrokenAfter", MST_STRING)->text = text;
    return true;
}

typedef bool put_value(struct mst_doc *root, struct mst_str text, struct mst_arena *arena);

static void apply(struct mst_setup *setup, const char *key, struct mst_str text, put_value *put)
{
    if (!text.n)
        return;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    /* A commit overwrites the text that a document points into. */
    MST_AUTO(mst_buf) before = { 0 };
    struct mst_doc *root = mst_config_edit_begin(setup, &arena);
    mst_doc_write(root, &(struct mst_json_writer){ .out = &before });
    if (put(root, text, &arena) && mst_config_edit_commit(setup, root, &diags))
        return;
    MST_AUTO(mst_diags) earlier = { 0 };
    const bool restored =
        mst_config_edit_commit(setup, mst_config_edit_parse(mst_buf_span(&before), &arena),
                               &earlier);
    mst_assert(restored);
    setup->diags.file = MST_STR("muster");
    setup->diags.object = MST_STR_NONE;
    mst_diag_add_at(&setup->diags, MST_DIAG_WARNING, 0, 0,
                    "cannot use data.%s of the ConfigMap " MST_INSTALLATION_NAME
                    ", so answers may expect evictions that are off; give the chart's values with "
                    "--config",
                    key);
    mst_setup_show_diags(setup);
}

void mst_setup_installation_apply(struct mst_setup *setup)
{
    const struct mst_installation *in = &setup->scenario.admission.installation;
    apply(setup, "plugins", in->plugins, put_plugins);
    if (setup->config.upstream)
        return;
    apply(setup, MST_EVICTIONS_FIELD, in->evictions, put_evictions);
    apply(setup, "releaseBrokenAfter", in->release, put_release);
}
