/*
 * setup_installation.c - see setup_installation.h.
 */
#include "cli/setup_installation.h"

#include "api/unmodelled.h"
#include "cli/config_edit.h"
#include "config/evictions.h"
#include "manifest/queue_maps.h"

#define GANGS "GangScheduling"

/* Each setting costs a reading of the configuration. The chart's schema knows far fewer. */
enum { SETTINGS_MAX = 256 };

typedef enum { OF_ROOT, OF_PROFILE, OF_PLUGIN, OF_FIRST_PLUGIN } place;

struct setting {
    place place;
    struct mst_str plugin, key;
    const struct mst_value *value;
    bool taken;
};

struct installing {
    struct mst_setup *setup;
    struct mst_arena arena;
    MST_LIST(struct setting) settings;
    struct mst_buf skipped; /* their names */
};

static void warn(struct mst_setup *setup, struct mst_str text)
{
    setup->diags.file = MST_STR("muster");
    setup->diags.object = MST_STR_NONE;
    mst_diag_add_at(&setup->diags, MST_DIAG_WARNING, 0, 0, "%.*s", MST_ARG(text));
    mst_setup_show_diags(setup);
}

/* ---- reading the ConfigMap ---- */

static void skip(struct installing *x, struct mst_str name)
{
    mst_buf_printf(&x->skipped, "%s%.*s", x->skipped.n ? ", " : "", MST_ARG(name));
}

/* Returns NULL unless the text of that key is JSON of that type. */
static const struct mst_value *parse(struct installing *x, const char *key, struct mst_str text,
                                     mst_value_type type)
{
    if (!text.n)
        return NULL;
    const struct mst_str wrapped = mst_arena_printf(&x->arena, "{\"value\": %.*s}", MST_ARG(text));
    const struct mst_doc *value = mst_doc_get(mst_config_edit_parse(wrapped, &x->arena), "value");
    if (value && value->type == type)
        return mst_doc_tape(value, &x->arena);
    skip(x, mst_arena_printf(&x->arena, "data.%s", key));
    return NULL;
}

static void add(struct installing *x, place where, struct mst_str plugin, struct mst_str key,
                const struct mst_value *value)
{
    if (value && x->settings.n < SETTINGS_MAX)
        x->settings.v[x->settings.n++] =
            (struct setting){ where, mst_arena_str(&x->arena, plugin), key, .value = value };
}

static void add_evictions(struct installing *x, const struct mst_value *list)
{
    struct mst_doc *known = mst_doc_new(&x->arena, MST_ARRAY);
    MST_EACH_ELEMENT (word, list)
        if (mst_eviction_reason_named(mst_value_text(word, "")) != MST_EVICTED_REST)
            mst_doc_append(&x->arena, known, MST_STRING)->text = mst_value_str(word);
    /* One list counts for all profiles, and --compare replaces only that of the first. */
    add(x, OF_FIRST_PLUGIN, MST_STR(GANGS), MST_STR(MST_EVICTIONS_FIELD),
        mst_doc_tape(known, &x->arena));
}

/* setup_queues.c decides about `queues`, by what the scheduler itself has recorded. */
static void add_arguments(struct installing *x, const struct mst_value *entry)
{
    const struct mst_value *args = mst_value_at(entry, "args");
    if (!args || args->type != MST_OBJECT)
        return;
    MST_EACH_MEMBER (key, args)
        if (!mst_str_is(mst_value_str(key), "queues"))
            add(x, OF_PLUGIN, mst_value_text(entry, "name"), mst_value_str(key), key + 1);
}

static void read_settings(struct installing *x, const struct mst_installation *in)
{
    const struct mst_value *evictions = parse(x, MST_EVICTIONS_FIELD, in->evictions, MST_ARRAY);
    const struct mst_value *entries = parse(x, "pluginConfig", in->plugin_config, MST_ARRAY);
    const struct mst_value *config = parse(x, "schedulerConfig", in->config, MST_OBJECT);
    add(x, OF_PROFILE, MST_STR(""), MST_STR("plugins"),
        parse(x, "plugins", in->plugins, MST_OBJECT));
    if (evictions && !x->setup->config.upstream)
        add_evictions(x, evictions);
    /* Other fields could make a command call an extender. */
    if (config)
        MST_EACH_MEMBER (key, config)
            if (mst_word_in(mst_value_str(key), "percentageOfNodesToScore podInitialBackoffSeconds "
                                                "podMaxBackoffSeconds"))
                add(x, OF_ROOT, MST_STR(""), mst_value_str(key), key + 1);
    if (entries)
        MST_EACH_ELEMENT (entry, entries)
            add_arguments(x, entry);
}

/* ---- applying it ---- */

static void assign(struct installing *x, struct mst_doc *object, const struct setting *s)
{
    mst_doc_assign(&x->arena, mst_doc_make(&x->arena, object, s->key, MST_NULL), s->value);
}

/* Some arguments of gangs are read from the first profile, whichever scheduler that stands for. */
static void put_in_profile(struct installing *x, struct mst_doc *profile, const struct setting *s)
{
    const struct mst_doc *name = mst_doc_get(profile, "schedulerName");
    const bool is_foreign = name && mst_only_modelled(&x->setup->scenario, name->text);
    if (s->place == OF_PROFILE)
        assign(x, profile, s);
    else if (!is_foreign || mst_str_is(s->plugin, GANGS))
        assign(x, mst_config_edit_profile_args(profile, s->plugin.p, &x->arena), s);
}

static struct mst_doc *with_taken(struct installing *x, struct mst_str config)
{
    struct mst_doc *root = mst_config_edit_parse(config, &x->arena);
    struct mst_doc *profiles = mst_doc_at(&x->arena, root, "profiles", MST_ARRAY);
    if (!profiles->first)
        (void)mst_doc_append(&x->arena, profiles, MST_OBJECT);
    MST_EACH_ITEM (s, x->settings) {
        if (s->taken && s->place == OF_ROOT)
            assign(x, root, s);
        else if (s->taken && s->place == OF_FIRST_PLUGIN)
            put_in_profile(x, profiles->first, s);
        else if (s->taken)
            for (struct mst_doc *profile = profiles->first; profile; profile = profile->next)
                put_in_profile(x, profile, s);
    }
    return root;
}

/* All profiles get the same settings or fewer, so one of them stands for all. */
static bool taken_are_valid(struct installing *x)
{
    MST_AUTO(mst_diags) diags = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_setup *setup = x->setup;
    struct mst_config config = { .upstream = setup->config.upstream, .gates = setup->config.gates };
    mst_doc_write(with_taken(x, MST_STR(MST_EMPTY_CONFIG)),
                  &(struct mst_json_writer){ .out = &text });
    const bool valid =
        mst_config_read(&config, &setup->registry, setup->syms, mst_buf_span(&text), &diags);
    mst_config_done(&config);
    return valid;
}

/* An argument may be valid only beside a later one, as a long assumedRuntime is beside horizon. */
static void take_valid(struct installing *x)
{
    enum { PASSES = 2 };
    MST_EACH_ITEM (s, x->settings)
        s->taken = true;
    if (taken_are_valid(x))
        return;
    MST_EACH_ITEM (s, x->settings)
        s->taken = false;
    for (int pass = 0; pass < PASSES; pass++)
        MST_EACH_ITEM (s, x->settings) {
            if (s->taken)
                continue;
            s->taken = true;
            s->taken = taken_are_valid(x);
        }
    MST_EACH_ITEM (s, x->settings)
        if (!s->taken)
            skip(x, mst_arena_printf(&x->arena, "%s.%.*s", s->plugin.n ? s->plugin.p : "data",
                                     MST_ARG(s->key)));
}

static void commit(struct installing *x)
{
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_setup *setup = x->setup;
    /* A commit overwrites the text that a document points into. */
    const struct mst_str before = setup->config_text.n
                                      ? mst_arena_str(&x->arena, mst_buf_span(&setup->config_text))
                                      : MST_STR(MST_EMPTY_CONFIG);
    if (mst_config_edit_commit(setup, with_taken(x, before), &diags))
        return;
    const bool restored =
        mst_config_edit_commit(setup, mst_config_edit_parse(before, &x->arena), &diags);
    mst_assert(restored);
    skip(x, MST_STR("the settings"));
}

static struct mst_str find_modelled(struct mst_setup *setup, struct mst_arena *arena)
{
    MST_AUTO(mst_buf) names = { 0 };
    const struct mst_str served = mst_served_scheduler_names(&setup->scenario, arena);
    if (!served.n)
        return MST_STR("");
    MST_EACH_ITEM (profile, setup->config.profiles)
        if (!mst_word_in(profile->scheduler_name, served.p) &&
            !mst_str_is(profile->scheduler_name, "muster"))
            mst_buf_printf(&names, "%s%.*s", names.n ? " " : "", MST_ARG(profile->scheduler_name));
    return names.n ? mst_arena_str(arena, mst_buf_span(&names)) : MST_STR("");
}

static bool gates_agree(const struct mst_gates *a, const struct mst_gates *b)
{
    return memcmp(a->on, b->on, sizeof(a->on)) == 0 &&
           memcmp(a->policy_off, b->policy_off, sizeof(a->policy_off)) == 0;
}

/* The profile and the gates decide how objects are read, and the ConfigMap is one of those. */
static void warn_of_flags(struct installing *x, const struct mst_installation *in)
{
    MST_AUTO(mst_buf) ignored = { 0 };
    const struct mst_config *config = &x->setup->config;
    struct mst_gates gates = config->gates;
    const bool lacks_gates =
        in->gates.n && mst_gates_set(&gates, in->gates, config->upstream, &ignored, &ignored) &&
        !gates_agree(&gates, &config->gates);
    const bool lacks_profile = in->upstream && !config->upstream;
    const bool names_gates = in->gates.n && (lacks_gates || lacks_profile);
    if (lacks_profile || lacks_gates)
        warn(x->setup,
             mst_arena_printf(&x->arena, "to answer as the cluster's scheduler decides, add%s%s%s",
                              lacks_profile ? " --profile upstream" : "",
                              names_gates ? " --feature-gates " : "",
                              names_gates ? in->gates.p : ""));
}

bool mst_setup_installation_has_extenders(const struct mst_setup *setup)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_str text = setup->scenario.admission.installation.config;
    return text.n && mst_doc_get(mst_config_edit_parse(text, &arena), "extenders");
}

void mst_setup_installation_apply(struct mst_setup *setup)
{
    const struct mst_installation *in = &setup->scenario.admission.installation;
    setup->scenario.modelled_schedulers = find_modelled(setup, &setup->scenario.arena);
    if (!in->found)
        return;
    struct installing x = { .setup = setup };
    x.settings.v = MST_NEW_N(&x.arena, struct setting, SETTINGS_MAX);
    read_settings(&x, in);
    if (x.settings.n) {
        take_valid(&x);
        commit(&x);
    }
    if (x.skipped.n)
        warn(setup, mst_arena_printf(&x.arena,
                                     "cannot use %.*s of the ConfigMap " MST_INSTALLATION_NAME
                                     ", so the answers assume the default; the scheduler may be "
                                     "newer than this program",
                                     MST_ARG(mst_buf_span(&x.skipped))));
    warn_of_flags(&x, in);
    mst_buf_done(&x.skipped);
    mst_arena_done(&x.arena);
}
