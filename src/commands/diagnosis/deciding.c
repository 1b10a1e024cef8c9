/*
 * deciding.c - names the settings without which a job would start a fifth sooner.
 *
 * Each costs a forecast, so only commands that print the rules of a job ask for this.
 *
 * Two settings that only matter together are not found.
 */
#include "diagnosis/diagnosis_internal.h"
#include "diagnosis/settings.h"
#include "forecast/start_text.h"

#define SETTINGS_WORK (MST_FORECAST_WORK / 2)

/* On a large cluster, each trial costs most of what the command has cost so far. */
enum { LARGE_TRIALS_MAX = 2, SMALL_TRIALS_MAX = 64 };

/* A list of all jobs would spend its trials on the first few, at many times its own cost. */
enum { LIST_WAITING_PODS_MAX = 32 };

static bool may_try(const struct mst_diagnosis *d)
{
    const uint32_t most = mst_diagnosis_is_small(d) ? SMALL_TRIALS_MAX : LARGE_TRIALS_MAX;
    return d->settings.trials < most && d->settings.work < SETTINGS_WORK;
}

/* Returns how soon the job must start for a setting to count, or MST_NEVER for any time. */
static int64_t horizon_of(const struct mst_diagnosis *d, const struct mst_start *start)
{
    if (mst_start_fate(d->starts, start) == MST_FATE_NEVER)
        return MST_NEVER;
    return mst_sooner_ns(d, start) - mst_starts_summary(d->starts).now_s * MST_NS_PER_S;
}

static void try_without(struct mst_diagnosis *d, const struct mst_start *start,
                        const struct mst_setting *setting, struct mst_arena *arena,
                        struct mst_explanation *e)
{
    int64_t work = SETTINGS_WORK - d->settings.work;
    const struct mst_starts_options options = {
        .like = &d->options.run->options,
        .until_ns = horizon_of(d, start),
        .work = &work,
        .activity = mst_arena_printf(arena, "forecast without %s", setting->name).p,
    };
    const int64_t wait_s =
        mst_edited_wait(start, mst_setting_removal(d, start, setting, arena), options);
    d->settings.trials++;
    d->settings.work = SETTINGS_WORK - work;
    if (wait_s == MST_NEVER)
        return;
    const struct mst_str wait = mst_wait_text(wait_s, arena);
    const bool now = mst_str_is(wait, "now");
    mst_add_rule(e,
                 mst_arena_printf(arena, "%s; otherwise it would start %s%s", setting->text.p,
                                  now ? "at once" : "in about ", now ? "" : wait.p),
                 arena);
}

void mst_diagnosis_renew_trials(struct mst_diagnosis *d)
{
    d->settings.work = d->settings.trials = 0;
    d->scenario->forecasts.cpu_ns = 0;
}

void mst_diagnosis_find_deciding(struct mst_diagnosis *d, struct mst_ref entity,
                                 struct mst_arena *arena, struct mst_explanation *e)
{
    const bool is_list = d->options.run->limits_remedies;
    if (is_list && d->waiting_pods > LIST_WAITING_PODS_MAX)
        return;
    if (e->blame == MST_BLAME_NAMED || !mst_lacks_room(e) || e->fixes_omitted)
        return;
    const struct mst_start *start = mst_diagnosis_start(d, entity);
    if (!start || horizon_of(d, start) <= 0 || mst_starts_summary(d->starts).skips_extenders)
        return;
    mst_settings settings = { 0 };
    mst_settings_find(d, start, arena, &settings);
    const uint32_t rules = e->situation.rules.n;
    mst_strs untried = { MST_NEW_N(arena, struct mst_str, settings.n), 0 };
    MST_EACH_ITEM (setting, settings)
        if (may_try(d))
            try_without(d, start, setting, arena, e);
        else
            untried.v[untried.n++] = mst_str_of(setting->name);
    if (untried.n && !is_list && e->situation.rules.n == rules)
        mst_add_rule(e,
                     mst_arena_printf(arena,
                                      "to save time, it was not checked whether %s delay%s it",
                                      mst_some_names(untried, arena), untried.n == 1 ? "s" : ""),
                     arena);
    mst_vec_done(&settings);
}
