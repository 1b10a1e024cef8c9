/*
 * scheduler.c - the engine on an event loop.
 */
#include "daemon/scheduler.h"

#include <event2/event.h>

#include "api/kinds.h"
#include "client/clock.h"
#include "cluster/job_records.h"
#include "cluster/volumes.h"
#include "config/adapter_args.h"
#include "config/gang_options.h"
#include "config/queue_args.h"
#include "context/stats.h"
#include "daemon/accounts_requests.h"
#include "daemon/calls.h"
#include "daemon/collector.h"
#include "daemon/crash.h"
#include "daemon/objects.h"
#include "effects/setbacks.h"
#include "engine/adapt.h"
#include "engine/audit.h"
#include "engine/engine.h"
#include "teams/store.h"
#include "warnings/rivals.h"

/* Decisions made in one turn of the loop end after this long, so that answers are taken. */
#define TURN_NS (2 * MST_NS_PER_MS)
/* Finished relists and status patches produce no engine event, so they are polled for. */
#define POLL_NS (20 * MST_NS_PER_MS)
enum {
    /*
     * Effects that may wait to be carried out before attempts pause. Decisions that nobody can
     * carry out yet are only older than they need be: what comes meanwhile could not overtake them.
     * Status patches yield to all other work, so more of them gather, one for each object.
     */
    BACKLOG_MAX = 2048,
    PENDING_MAX = 32768,
};

struct mst_scheduler {
    struct mst_scheduler_options options;
    struct mst_daemon_clock clock;
    struct mst_engine *engine;
    struct mst_effects effects;
    struct mst_feeds *feeds;
    struct mst_writer *writer;
    struct mst_accounts_requests *accounts; /* NULL without team queues, and in a dry run */
    struct mst_shadow *shadow;
    struct mst_pod_amounts *amounts; /* NULL: not kept */
    struct mst_calls *calls;         /* NULL: no extenders */
    struct mst_objects objects;
    struct mst_arena overlays; /* see mst_writer_overlay; for one event */
    struct event *turn;        /* the next turn, at once or when the engine wants it */
    struct mst_collector collector;
    struct event *collect;
    bool synced, leads, draining, drained_told, relisting, successes_stale;
    bool catching_up; /* with the previous leader: not even timers and repairs may run */
    bool told;        /* An event has come since the last step. */
    const char *versions[MST_KIND_COUNT]; /* as last served; borrowed by the writer */
    struct mst_buf instance;              /* reportingInstance; borrowed by the writer */
};

int64_t mst_scheduler_now(const struct mst_scheduler *s)
{
    return mst_daemon_now(&s->clock);
}

/* ---- turns ---- */

static void wake_after(struct mst_scheduler *s, int64_t ns)
{
    const struct timeval after = { ns / MST_NS_PER_S, ns % MST_NS_PER_S / 1000 };
    const int rc = evtimer_add(s->turn, &after);
    mst_assert(rc == 0);
}

/* Something came in: the engine is looked at in the next round of the loop. */
static void wake(struct mst_scheduler *s)
{
    if (s->synced && s->leads)
        wake_after(s, 0);
}

static uint32_t pending(const struct mst_scheduler *s)
{
    return (s->writer ? mst_writer_pending(s->writer) : 0) +
           (s->calls ? mst_calls_pending(s->calls) : 0) +
           mst_accounts_requests_pending(s->accounts);
}

/* Without what only tells people. */
static uint32_t backlog(const struct mst_scheduler *s)
{
    return (s->writer ? mst_writer_work_pending(s->writer) : 0) +
           (s->calls ? mst_calls_pending(s->calls) : 0);
}

static bool may_attempt(const struct mst_scheduler *s)
{
    return !s->draining && !s->relisting && backlog(s) < BACKLOG_MAX && pending(s) < PENDING_MAX;
}

/* Of the pod, or of a member of the group, that the effect is about. */
static struct mst_str scheduler_name_of(const struct mst_scheduler *s, const struct mst_effect *e)
{
    const struct mst_cluster *cluster = mst_engine_cluster(s->engine);
    const struct mst_config *config = s->options.config;
    const mst_sym ns = mst_sym_of(s->options.syms, e->ns);
    const uint32_t row = mst_cluster_pod(cluster, ns, e->name);
    const uint32_t profile = row == MST_ROW_NONE ? 0 : cluster->pods.v[row].profile;
    return config->profiles.v[profile < config->profiles.n ? profile : 0].scheduler_name;
}

static void warn_of_suspension(const struct mst_scheduler *s, const struct mst_effect *e)
{
    const struct mst_log_pair pairs[] = { MST_KSTR("namespace", e->ns), MST_KSTR("pod", e->name),
                                          MST_KSTR("err", e->note) };
    if (s->options.log)
        mst_log_line(s->options.log, MST_LOG_WARNING, __FILE__, __LINE__, "Preemption is suspended",
                     pairs, MST_COUNT(pairs));
}

static void take_effect(struct mst_scheduler *s, struct mst_effect *e)
{
    if (e->kind == MST_EFFECT_ATTEMPT)
        return;
    if (e->object_kind == MST_KIND_CONFIG_MAP) /* they are in the namespace of the Lease */
        e->ns = s->options.config->leader.ns;
    if (e->kind == MST_EFFECT_EVENT && mst_str_is(e->reason, MST_REASON_INVALID_QUEUE))
        mst_log(s->options.log, 0, "Team queues are invalid", MST_KSTR("name", e->name),
                MST_KSTR("err", e->note));
    if (!s->shadow && mst_str_is(e->reason, MST_REASON_RIVAL))
        mst_log(s->options.log, 0, "Another scheduler binds pods with our schedulerName",
                MST_KSTR("schedulerName", scheduler_name_of(s, e)), MST_KSTR("namespace", e->ns),
                MST_KSTR("pod", e->name));
    if (mst_str_is(e->reason, MST_REASON_MISSED_RETRY))
        mst_log(s->options.log, 0, "A waiting job fitted but was not retried",
                MST_KSTR("namespace", e->ns), MST_KSTR("name", e->name));
    if (mst_str_is(e->reason, MST_REASON_PREEMPTION_SUSPENDED))
        warn_of_suspension(s, e);
    if (s->shadow && e->kind != MST_EFFECT_EXTENDER)
        mst_shadow_effect(s->shadow, e);
    else if (e->call)
        mst_calls_effect(s->calls, e);
    else
        mst_writer_effect(s->writer, e, scheduler_name_of(s, e));
}

static void take_effects(struct mst_scheduler *s, int64_t began_ns)
{
    if (s->options.stepped)
        s->options.stepped(s->options.ctx, s->engine, mst_mono_now() - began_ns);
    for (uint32_t i = 0; i < s->effects.list.n; i++)
        take_effect(s, &s->effects.list.v[i]);
}

/* One step, without an attempt where none may be made. False: there was nothing to do. */
static bool step(struct mst_scheduler *s)
{
    const int64_t now_ns = mst_scheduler_now(s), began_ns = mst_mono_now();
    struct mst_recorder *recorder = s->options.recorder;
    bool any;
    s->told = false;
    if (may_attempt(s)) {
        any = mst_engine_step(s->engine, now_ns, &s->effects);
        if (recorder)
            mst_recorder_step(recorder, &s->effects, now_ns);
    } else {
        mst_engine_flush(s->engine, now_ns, &s->effects);
        any = s->effects.list.n > 0; /* timers produce effects too */
        if (recorder)
            mst_recorder_flush(recorder, &s->effects, now_ns);
    }
    if (any || (s->options.stats && s->options.stats->jobs.n)) /* A start follows from an event. */
        take_effects(s, began_ns);
    return any;
}

static void tell_drained(struct mst_scheduler *s)
{
    if (!s->draining || s->drained_told || pending(s))
        return;
    s->drained_told = true;
    if (s->options.drained)
        s->options.drained(s->options.ctx);
}

static void serve_adapters(struct mst_scheduler *s)
{
    struct mst_adapters *adapters = mst_engine_adapters(s->engine);
    const uint32_t needs = adapters ? mst_adapters_take_needs(adapters) : 0;
    if (needs & MST_NEED_DISCOVERY && s->options.needs_discovery)
        s->options.needs_discovery(s->options.ctx);
    if (needs & MST_NEED_FAILED)
        mst_feeds_watch_failed(s->feeds);
    if (needs & MST_NEED_SUCCEEDED)
        mst_feeds_watch_succeeded(s->feeds);
}

static void tell_engine(struct mst_scheduler *s, const struct mst_event *event);

/* Gang health, quorums and open-ended Jobs need the succeeded pods, which the pod watch hides. */
static void watch_successes(struct mst_scheduler *s)
{
    const struct mst_behaviour *b = &s->options.config->behaviour;
    const struct mst_cluster *c = mst_engine_cluster(s->engine);
    const bool for_gangs = (b->gang_health || b->count_succeeded_members) && c->groups.n;
    if (!for_gangs && !(c->job_records && c->job_records->needs_successes))
        return;
    mst_feeds_watch_succeeded(s->feeds);
    const bool stale = !mst_feeds_know_succeeded(s->feeds);
    if (stale != s->successes_stale)
        tell_engine(s, &(struct mst_event){ .kind = MST_EVENT_SUCCESS_WATCH, .gone = stale });
    s->successes_stale = stale;
}

static void on_turn(evutil_socket_t fd, short what, void *ctx)
{
    struct mst_scheduler *s = ctx;
    const int64_t began_ns = mst_mono_now();
    (void)fd;
    (void)what;
    s->relisting = s->relisting && mst_feeds_relisting(s->feeds);
    s->catching_up = s->catching_up && s->relisting;
    bool any = s->synced && s->leads && !s->catching_up;
    if (any) {
        watch_successes(s);
        any = step(s);
    }
    while (any && mst_mono_now() - began_ns < TURN_NS)
        any = step(s);
    serve_adapters(s);
    mst_accounts_requests_poll(s->accounts);
    if (any) {
        wake(s);
    } else if (s->relisting || (s->draining && pending(s))) {
        wake_after(s, POLL_NS);
    } else if (s->synced && s->leads && may_attempt(s)) {
        const int64_t now_ns = mst_scheduler_now(s);
        const int64_t at_ns = mst_engine_deadline(s->engine, now_ns);
        if (at_ns != INT64_MAX)
            wake_after(s, MST_MAX(at_ns - now_ns, (int64_t)0));
    }
    tell_drained(s);
}

/* An event of its own, so that no caller has a symbol on its stack. */
static void on_collect(evutil_socket_t fd, short what, void *ctx)
{
    struct mst_scheduler *s = ctx;
    (void)fd, (void)what;
    const int64_t began_ns = mst_mono_now();
    const struct mst_collection c = mst_collector_run(&s->collector);
    const int64_t took_ns = mst_mono_now() - began_ns;
    if (s->options.collected)
        s->options.collected(s->options.ctx, took_ns);
    mst_log(s->options.log, 3, "Collected unused symbols", MST_KINT("freed", c.freed),
            MST_KINT("kept", c.kept), MST_KINT("scannedBytes", (int64_t)c.scanned_bytes),
            MST_KINT("elapsedMs", took_ns / MST_NS_PER_MS));
}

/* ---- what comes in ---- */

static void tell_engine(struct mst_scheduler *s, const struct mst_event *event)
{
    const int64_t now_ns = mst_scheduler_now(s);
    if (s->options.recorder)
        mst_recorder_event(s->options.recorder, event, now_ns);
    mst_engine_event(s->engine, event, now_ns);
    s->told = true;
    if (mst_collector_due(&s->collector))
        event_active(s->collect, EV_TIMEOUT, 0);
    wake(s);
}

static bool is_ours(const struct mst_scheduler *s, const struct mst_pod *pod)
{
    const struct mst_config *config = s->options.config;
    const struct mst_str name = mst_sym_str(s->options.syms, pod->spec.scheduler_name);
    for (uint32_t i = 0; i < config->profiles.n; i++)
        if (mst_str_eq(config->profiles.v[i].scheduler_name, name))
            return true;
    return false;
}

static uint32_t row_of(const struct mst_scheduler *s, const struct mst_pod *pod)
{
    return mst_cluster_pod(mst_engine_cluster(s->engine), pod->meta.namespace_, pod->meta.name);
}

/* Its amounts are known: its spec, and so its generation, has not changed, nor has its row. */
static bool has_amounts(const struct mst_scheduler *s, const struct mst_pod *pod)
{
    const uint32_t row = row_of(s, pod);
    if (row == MST_ROW_NONE || pod->meta.generation <= 0)
        return false;
    const struct mst_pod_row *known = &mst_engine_cluster(s->engine)->pods.v[row];
    return known->generation == pod->meta.generation && mst_str_eq(known->uid, pod->meta.uid);
}

/* The engine was told of the pod. */
static void keep_amounts(struct mst_scheduler *s, const struct mst_pod *pod)
{
    const uint32_t row = row_of(s, pod);
    if (row != MST_ROW_NONE)
        mst_pod_amounts_set(s->amounts, row, pod);
}

static bool needs_discovery(const struct mst_scheduler *s, const struct mst_object *object)
{
    return !s->options.served.version[MST_KIND_POD_GROUP] && object->kind == MST_KIND_POD &&
           object->u.pod.spec.group_set && s->options.config->gates.on[MST_GATE_GenericWorkload];
}

static void on_set(void *ctx, const struct mst_object *object)
{
    struct mst_scheduler *s = ctx;
    struct mst_object room;
    const struct mst_event event = {
        .kind = MST_EVENT_SET,
        .object = s->writer
                      ? mst_writer_overlay(s->writer, s->options.syms, object, &room, &s->overlays)
                      : object,
    };
    const bool keep = s->amounts && object->kind == MST_KIND_POD && !has_amounts(s, &object->u.pod);
    if (s->options.needs_discovery && needs_discovery(s, object))
        s->options.needs_discovery(s->options.ctx);
    if (s->calls)
        mst_objects_set(&s->objects, s->options.syms, object);
    if (s->shadow && object->kind == MST_KIND_POD)
        mst_shadow_pod(s->shadow, &object->u.pod, is_ours(s, &object->u.pod));
    tell_engine(s, &event);
    if (keep)
        keep_amounts(s, &object->u.pod);
    mst_arena_reset(&s->overlays);
}

static void on_gone(void *ctx, const struct mst_object *object)
{
    struct mst_scheduler *s = ctx;
    const struct mst_event event = { .kind = MST_EVENT_REMOVE, .object = object };
    if (s->calls)
        mst_objects_gone(&s->objects, s->options.syms, object);
    if (s->shadow && object->kind == MST_KIND_POD)
        mst_shadow_pod_gone(s->shadow, object->u.meta.uid);
    tell_engine(s, &event);
    if (s->writer && object->kind == MST_KIND_NODE) {
        MST_AUTO(mst_arena) arena = { 0 };
        mst_writer_withdraw(s->writer,
                            mst_engine_withdrawals(s->engine, object->u.meta.name, &arena));
    }
}

static void on_succeeded(void *ctx, const struct mst_object *pod)
{
    tell_engine(ctx, &(struct mst_event){ .kind = MST_EVENT_SUCCEEDED, .object = pod });
}

static void on_refused(void *ctx, const struct mst_object *pod)
{
    tell_engine(ctx, &(struct mst_event){ .kind = MST_EVENT_REFUSED, .object = pod });
}

static void on_synced(void *ctx)
{
    struct mst_scheduler *s = ctx;
    s->synced = true;
    if (s->options.synced)
        s->options.synced(s->options.ctx);
    wake(s);
}

static void on_answer(void *ctx, const struct mst_event *event)
{
    struct mst_scheduler *s = ctx;
    tell_engine(s, event);
    tell_drained(s);
}

/* Volumes are updated whole and their newest version is what counts; others are patched. */
static const struct mst_object *lookup(void *ctx, mst_kind kind, struct mst_str ns,
                                       struct mst_str name)
{
    struct mst_scheduler *s = ctx;
    mst_vol_kind volume;
    MST_AUTO(mst_buf) key = { 0 };
    if (!mst_volumes_kind(kind, &volume))
        return NULL;
    if (mst_kind_namespaced(kind))
        mst_buf_printf(&key, "%.*s/", MST_ARG(ns));
    mst_buf_str(&key, name);
    const struct mst_stored *stored =
        mst_volumes_get(mst_engine_cluster(s->engine), volume, mst_buf_span(&key));
    return stored ? &stored->object : NULL;
}

static bool lacks_node(void *ctx, const struct mst_effect *effect)
{
    const struct mst_scheduler *s = ctx;
    const struct mst_cluster *cluster = mst_engine_cluster(s->engine);
    const uint32_t row =
        mst_cluster_pod(cluster, mst_sym_find(s->options.syms, effect->ns), effect->name);
    return row != MST_ROW_NONE && mst_str_eq(cluster->pods.v[row].uid, effect->uid) &&
           !cluster->pods.v[row].assigned;
}

static int64_t wall_now(void *ctx)
{
    (void)ctx;
    return mst_wall_now();
}

/* ---- lifecycle ---- */

static bool may_call_extender(void *ctx)
{
    const struct mst_scheduler *s = ctx;
    return !s->options.may_write || s->options.may_write(s->options.ctx);
}

static void update_versions(struct mst_scheduler *s)
{
    MST_EACH_KIND (kind)
        if (s->options.served.version[kind])
            s->versions[kind] = s->options.served.version[kind];
}

static int64_t engine_now(void *ctx)
{
    return mst_scheduler_now(ctx);
}

static void make_writer(struct mst_scheduler *s)
{
    mst_buf_printf(&s->instance, "%.*s-%s",
                   MST_ARG(s->options.config->profiles.v[0].scheduler_name), s->options.hostname);
    mst_buf_char(&s->instance, 0);
    const struct mst_writer_options options = {
        .loop = s->options.loop,
        .client = s->options.client,
        .log = s->options.log,
        .events_qps = s->options.events_qps,
        .instance = s->instance.p,
        .versions = s->versions,
        .seed = s->options.seed,
        .now_unix_ns = wall_now,
        .lookup = lookup,
        .lacks_node = lacks_node,
        .answer = on_answer,
        .ctx = s,
    };
    s->writer = mst_writer_new(&options);
    const struct mst_accounts_requests_options accounts = {
        .loop = s->options.loop,
        .client = s->options.client,
        .engine = s->engine,
        .writer = s->writer,
        .ns = s->options.config->leader.ns,
        .now_ns = engine_now,
        .ctx = s,
    };
    s->accounts = mst_accounts_requests_new(&accounts);
}

static void make_shadow(struct mst_scheduler *s)
{
    const struct mst_shadow_options options = { .loop = s->options.loop,
                                                .log = s->options.log,
                                                .syms = s->options.syms,
                                                .answer = on_answer,
                                                .ctx = s };
    s->shadow = mst_shadow_new(&options);
}

static void make_feeds(struct mst_scheduler *s)
{
    const struct mst_feeds_options options = {
        .loop = s->options.loop,
        .client = s->options.client,
        .log = s->options.log,
        .syms = s->options.syms,
        .gates = &s->options.config->gates,
        .upstream = s->options.config->upstream,
        .served = s->options.served,
        .adapters = mst_config_adapters(s->options.config, s->options.syms),
        .quotas = mst_config_reads_quotas(s->options.config, s->options.syms),
        .followers = mst_config_charges_followers(s->options.config, s->options.syms),
        .queues = mst_team_source_kind(mst_config_queues(s->options.config).source),
        .queues_namespace = s->options.config->leader.ns,
        .queue_list = s->options.queue_list,
        .whole = s->calls != NULL || mst_config_provisions(s->options.config),
        .seed = s->options.seed,
        .set = on_set,
        .gone = on_gone,
        .succeeded = on_succeeded,
        .refused = s->options.config->behaviour.avoid_refusing_nodes ? on_refused : NULL,
        .synced = on_synced,
        .ctx = s,
    };
    s->feeds = mst_feeds_new(&options);
}

static void set_jobs_aside(struct mst_scheduler *s, const struct mst_crash_note *note)
{
    MST_EACH_ITEM (job, note->jobs)
        if (job->aside.until_ns > mst_scheduler_now(s))
            tell_engine(s, &(struct mst_event){ MST_EVENT_SET_ASIDE, .aside = &job->aside });
}

bool mst_scheduler_rehearses(const struct mst_config *config, bool dry_run)
{
    /* A dry run learns of all victim jobs from the rehearsal, and lets it fail. */
    return config->behaviour.rehearse_evictions || dry_run;
}

mst_rc mst_scheduler_new(const struct mst_scheduler_options *options, struct mst_scheduler **out,
                         struct mst_err *err)
{
    const struct mst_engine_options engine_options = {
        .config = options->config,
        .registry = options->registry,
        .syms = options->syms,
        .random_ties = options->random_ties,
        .seed = options->seed,
        .live = true,
        .rehearses = mst_scheduler_rehearses(options->config, options->dry_run),
        .log = options->dry_run ? NULL : options->log, /* The shadow tells what would happen. */
        .stats = options->stats,
        .marks = options->marks,
        .observer = options->observer,
    };
    struct mst_collector collector;
    mst_collector_init(&collector, options->syms); /* first, so that `s` is scanned too */
    struct mst_scheduler *s = mst_calloc(1, sizeof(*s));
    *s = (struct mst_scheduler){ .options = *options, .collector = collector };
    update_versions(s);
    mst_daemon_clock_init(&s->clock);
    s->engine = mst_engine_new(&engine_options, err);
    mst_crash_report_engine(s->engine);
    mst_rc rc = s->engine ? MST_OK : err->rc;
    if (!rc && options->config->extenders.n) {
        const struct mst_calls_options calls = { .loop = options->loop,
                                                 .config = options->config,
                                                 .objects = mst_objects_writer(&s->objects),
                                                 .may_send = may_call_extender,
                                                 .answer = on_answer,
                                                 .ctx = s };
        rc = mst_calls_new(&calls, &s->calls, err);
    }
    if (rc) {
        mst_scheduler_free(s);
        return rc;
    }
    s->turn = evtimer_new(options->loop, on_turn, s);
    s->collect = evtimer_new(options->loop, on_collect, s);
    mst_assert(s->turn && s->collect);
    if (options->dry_run)
        make_shadow(s);
    else
        make_writer(s);
    if (options->keep_amounts)
        s->amounts = mst_pod_amounts_new(options->syms);
    if (options->crash_note)
        set_jobs_aside(s, options->crash_note);
    make_feeds(s);
    *out = s;
    return MST_OK;
}

void mst_scheduler_free(struct mst_scheduler *s)
{
    if (!s)
        return;
    mst_feeds_free(s->feeds);
    mst_accounts_requests_free(s->accounts);
    mst_writer_free(s->writer);
    mst_buf_done(&s->instance);
    mst_shadow_free(s->shadow);
    mst_pod_amounts_free(s->amounts);
    mst_calls_free(s->calls);
    mst_objects_done(&s->objects);
    if (s->turn)
        event_free(s->turn);
    if (s->collect)
        event_free(s->collect);
    mst_effects_done(&s->effects);
    mst_arena_done(&s->overlays);
    mst_crash_report_engine(NULL);
    mst_engine_free(s->engine);
    mst_free(s);
}

void mst_scheduler_lead(struct mst_scheduler *s)
{
    s->leads = true;
    /* Even an open watch may lag behind the previous leader's writes, and nothing shows it. */
    if (s->synced)
        mst_feeds_catch_up(s->feeds);
    s->catching_up = s->relisting = mst_feeds_relisting(s->feeds);
    wake(s);
}

void mst_scheduler_discovered(struct mst_scheduler *s, const struct mst_served_apis *served)
{
    s->options.served = *served;
    update_versions(s);
    mst_feeds_discovered(s->feeds, served);
}

void mst_scheduler_resync(struct mst_scheduler *s)
{
    mst_feeds_relist(s->feeds);
    s->relisting = true;
    wake(s);
}

void mst_scheduler_drain(struct mst_scheduler *s)
{
    if (!s->draining)
        mst_accounts_requests_stop(s->accounts);
    s->draining = true;
    wake_after(s, 0); /* says so from the loop if there is nothing to wait for */
}

bool mst_scheduler_synced(const struct mst_scheduler *s)
{
    return s->synced;
}

struct mst_engine *mst_scheduler_engine(struct mst_scheduler *s)
{
    return s->engine;
}

struct mst_engine *mst_scheduler_settled_engine(struct mst_scheduler *s)
{
    if (s->told)
        on_turn(-1, EV_TIMEOUT, s);
    return s->engine;
}

const struct mst_feeds *mst_scheduler_feeds(const struct mst_scheduler *s)
{
    return s->feeds;
}

const struct mst_writer *mst_scheduler_writer(const struct mst_scheduler *s)
{
    return s->writer;
}

const struct mst_shadow *mst_scheduler_shadow(const struct mst_scheduler *s)
{
    return s->shadow;
}

const struct mst_pod_amounts *mst_scheduler_amounts(const struct mst_scheduler *s)
{
    return s->amounts;
}
