/*
 * trace_compare.c - applies the settings of --compare to a command line and its configuration.
 */
#include "cli/trace_compare.h"

#include <ctype.h>
#include <stdlib.h>

#include "api/unmodelled.h"
#include "cli/config_edit.h"
#include "config/plugin_args.h"
#include "config/queue_args.h"
#include "manifest/node_specs.h"
#include "teams/store.h"

#define GANGS "GangScheduling"
#define KEYS                                                                                       \
    "nodes, config, profile, feature-gates, filename, queues, reclaim, movable, move-cost, "       \
    "checkpoint-interval or seed"

/* A plugin's argument is kept as a value "[PLUGIN.]PATH=YAML" of this flag, which users lack. */
static const struct mst_flag argument = { .name = "argument" };

/* Feature gates and the items of a node are also written as KEY=VALUE after a comma. */
static bool begins_with_argument(const char *text)
{
    struct mst_str key = { text, 0 };
    while (isalpha((unsigned char)text[key.n]) || text[key.n] == '.')
        key.n++;
    const bool gate = isupper((unsigned char)*text) && !mst_str_contains(key, ".");
    const bool node_item = mst_word_in(key, "cpu memory pods name like");
    return key.n && text[key.n] == '=' && !gate && !node_item;
}

/* The flag that `text` begins with, as "KEY=", or NULL. */
static const struct mst_flag *flag_at(const struct mst_command *command, const char *text)
{
    static const char *const keys[] = {
        "nodes",   "config",  "profile",   "feature-gates", "filename",           "queues",
        "reclaim", "movable", "move-cost", "seed",          "checkpoint-interval"
    };
    for (size_t k = 0; k < MST_COUNT(keys); k++) {
        const size_t n = strlen(keys[k]);
        if (strncmp(text, keys[k], n) != 0 || text[n] != '=')
            continue;
        for (uint32_t i = 0; i < command->flag_count; i++)
            if (strcmp(command->flags[i].name, keys[k]) == 0)
                return &command->flags[i];
    }
    return begins_with_argument(text) ? &argument : NULL;
}

static void drop(struct mst_args *args, const struct mst_flag *flag)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < args->given.n; i++)
        if (args->given.v[i].flag != flag)
            args->given.v[n++] = args->given.v[i];
    args->given.n = n;
}

/* N, +N or -N changes the count of the first --nodes. */
static mst_rc resize(struct mst_args *args, struct mst_given change, struct mst_arena *arena,
                     struct mst_err *err)
{
    for (uint32_t i = 0; i < args->given.n; i++) {
        struct mst_given *given = &args->given.v[i];
        char *items, *end;
        if (given->flag != change.flag)
            continue;
        const long long before = strtoll(given->value, &items, 10);
        long long count = strtoll(change.value, &end, 10);
        if (*end || end == change.value || count > MST_NODE_SPECS_NODES_MAX)
            return mst_fail(err, MST_EINVAL,
                            "expected nodes=N, nodes=+N, nodes=-N or nodes=" MST_NODE_SPEC_EXAMPLE);
        if (change.value[0] == '+' || change.value[0] == '-')
            count += before;
        if (count < 1)
            return mst_fail(err, MST_EINVAL, "leaves none of the %lld nodes", before);
        given->value = mst_arena_printf(arena, "%lld%s", count, items).p;
        return MST_OK;
    }
    return mst_fail(err, MST_EINVAL,
                    "without --nodes, describe the nodes to add: nodes=+" MST_NODE_SPEC_EXAMPLE);
}

static mst_rc apply(struct mst_args *args, struct mst_given given, struct mst_arena *arena,
                    struct mst_err *err)
{
    const struct mst_flag *flag = given.flag;
    if (!given.value[0])
        return mst_fail(err, MST_EINVAL, "%s needs a value", flag->name);
    if (flag->values && !mst_is_alternative(flag->values, given.value))
        return mst_fail(err, MST_EINVAL, "%s must be one of %s", flag->name, flag->values);
    if (strcmp(flag->name, "nodes") == 0) {
        if (!strchr(given.value, ':'))
            return resize(args, given, arena, err);
        if (given.value[0] == '+')
            given.value++;
        else
            drop(args, flag);
    } else if (strcmp(flag->name, "feature-gates") == 0 && mst_args_has(args, flag->name)) {
        given.value =
            mst_arena_printf(arena, "%s,%s", mst_args_text(args, flag->name, ""), given.value).p;
    }
    mst_vec_push(&args->given, given); /* the last value of a flag counts */
    return MST_OK;
}

mst_rc mst_compare_args(const struct mst_args *base, const char *settings, struct mst_arena *arena,
                        struct mst_args *out, struct mst_err *err)
{
    *out = (struct mst_args){ .command = base->command, .plugin = base->plugin };
    for (uint32_t i = 0; i < base->given.n; i++)
        mst_vec_push(&out->given, base->given.v[i]);
    for (const char *at = settings;; at++) {
        const struct mst_flag *flag = flag_at(base->command, at);
        if (!flag)
            return mst_fail(err, MST_EINVAL,
                            "expected KEY=VALUE with the key " KEYS
                            ", or a plugin's argument, as in smallJobsFirst=256h");
        if (flag != &argument)
            at += strlen(flag->name) + 1;
        const char *value = at;
        while (*at && (*at != ',' || !flag_at(base->command, at + 1)))
            at++;
        const struct mst_str text = { value, (size_t)(at - value) };
        const mst_rc rc =
            apply(out, (struct mst_given){ flag, mst_arena_str(arena, text).p }, arena, err);
        if (rc || !*at)
            return rc;
    }
}

/* ---- the arguments of plugins ---- */

/* A bare name is GangScheduling's, unless the completed configuration shows it only elsewhere. */
static const char *plugin_of(const struct mst_config *config, const char *path,
                             struct mst_arena *arena)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_config_write(config, arena, &(struct mst_json_writer){ .out = &text });
    const struct mst_doc *root = mst_config_edit_parse(mst_buf_span(&text), arena);
    const struct mst_doc *profile = mst_doc_get(root, "profiles")->first;
    const char *name = mst_arena_str(arena, mst_path_next(&path)).p, *found = GANGS;
    for (uint32_t i = 0; i < config->profiles.v[0].plugin_count; i++) {
        const char *plugin = config->profiles.v[0].plugins[i].plugin->name;
        if (!mst_doc_get(mst_doc_get(mst_config_edit_entry(profile, plugin), "args"), name))
            continue;
        found = plugin;
        if (strcmp(plugin, GANGS) == 0)
            break;
    }
    return found;
}

static bool is_queue_argument(const char *name)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    const struct mst_args_reader reader = { .arena = &arena, .diags = &diags, .own_fields = true };
    const struct mst_str yaml =
        mst_arena_printf(&arena, "queues: {source: ConfigMap, '%s': null}", name);
    const struct mst_doc *args = mst_config_edit_parse(yaml, &arena);
    if (!args)
        return false;
    (void)mst_queue_args_read(&reader, mst_doc_tape(args, &arena));
    return !diags.error_count;
}

static mst_rc check_effect(const struct mst_config *config, const char *plugin, const char *path,
                           struct mst_err *err)
{
    const struct mst_cfg_profile *profile = &config->profiles.v[0];
    bool takes_args = false;
    for (uint32_t i = 0; i < profile->plugin_count; i++)
        if (strcmp(profile->plugins[i].plugin->name, plugin) == 0)
            takes_args = profile->plugins[i].plugin->check_args != NULL;
    if (config->upstream && strcmp(plugin, GANGS) == 0)
        return mst_fail(err, MST_EINVAL, "profile upstream has no argument %s", path);
    if (!takes_args)
        return mst_fail(err, MST_EINVAL, "the first profile has no plugin %s with arguments",
                        plugin);
    if (strcmp(plugin, GANGS) == 0 && is_queue_argument(path))
        return mst_fail(err, MST_EINVAL, "%s is an argument of the team queues; write queues.%s",
                        path, path);
    if (mst_str_is(mst_path_next(&path), "queues") &&
        mst_config_queues(config).source == MST_TEAMS_OFF)
        return mst_fail(err, MST_EINVAL, "the arguments of queues need --queues");
    return MST_OK;
}

/* An upper bound on the levels that a setting adds to the document, whose writer has a limit. */
static uint32_t depth_of(const char *setting)
{
    uint32_t depth = 0;
    for (const char *at = setting; *at; at++)
        depth += strchr(".[{:\n", *at) || strncmp(at, "- ", 2) == 0;
    return depth;
}

static mst_rc put_argument(const struct mst_config *config, struct mst_doc *root,
                           const char *setting, struct mst_arena *arena, struct mst_err *err)
{
    const struct mst_str key = { setting, strcspn(setting, "=") };
    const char *path = mst_arena_str(arena, key).p;
    const char *plugin = isupper((unsigned char)*path)
                             ? mst_arena_str(arena, mst_path_next(&path)).p
                             : plugin_of(config, path, arena);
    const struct mst_str yaml = mst_arena_printf(arena, "value: %s", setting + key.n + 1);
    const struct mst_doc *value = mst_doc_get(mst_config_edit_parse(yaml, arena), "value");
    if (depth_of(setting) > MST_DEPTH_MAX / 2)
        return mst_fail(err, MST_EINVAL, "the argument is too complex; use config=FILE");
    if (!value || value->type == MST_NULL)
        return mst_fail(err, MST_EINVAL, "%s needs a value in YAML, such as 30m or [a,b]", path);
    const mst_rc rc = check_effect(config, plugin, path, err);
    if (!rc)
        mst_doc_put(arena, mst_config_edit_args(root, plugin, arena), path,
                    mst_doc_tape(value, arena));
    return rc;
}

mst_rc mst_compare_configure(struct mst_setup *setup, const struct mst_args *args,
                             struct mst_err *err)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_doc *root = NULL;
    MST_EACH_ITEM (given, args->given) {
        if (given->flag != &argument)
            continue;
        if (!root)
            root = mst_config_edit_begin(setup, &arena);
        const mst_rc rc = put_argument(&setup->config, root, given->value, &arena, err);
        if (rc)
            return rc;
    }
    if (root && !mst_config_edit_commit(setup, root, &diags)) {
        const struct mst_diag *first = diags.list.v;
        while (first->level != MST_DIAG_ERROR)
            first++;
        return mst_fail(err, MST_EINVAL,
                        "%.*s; a key is [PLUGIN.]ARGUMENT from docs/arguments.md, or " KEYS,
                        MST_ARG(first->text));
    }
    setup->scenario.queue_kind = mst_team_source_kind(mst_config_queues(&setup->config).source);
    return MST_OK;
}
