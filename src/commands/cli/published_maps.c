/*
 * published_maps.c - see published_maps.h.
 */
#include "cli/published_maps.h"

#include <event2/event.h>

#include "api/kinds.h"
#include "api/unmodelled.h"
#include "cli/setup.h"
#include "codec/doc.h"
#include "inspect/jobs_map.h"
#include "view/output.h"

#define MAP_NAME "muster-answers-%u"
#define MAP_PATH "/api/v1/namespaces/kube-system/configmaps/" MAP_NAME

/* ---- storing ---- */

struct storing {
    struct mst_live *live;
    uint32_t map;
    struct mst_map_writes writes;
    bool server_fails; /* The rest waits for the next round. */
};

static void on_stored(void *ctx, const struct mst_reply *reply)
{
    static bool warned; /* With --watch, each round would repeat it. */
    struct storing *s = ctx;
    const int status = reply->net == MST_NET_OK ? reply->status : 0;
    event_base_loopbreak(s->live->loop);
    if (status / 100 == 2) {
        s->writes.written++;
    } else if (status == 403 || status == 404) {
        if (!warned)
            mst_print_error("muster forecast: warning: cannot write the ConfigMap " MAP_NAME
                            " (%.*s), so muster jobs stays slow on a large cluster; this version's "
                            "chart has the ConfigMaps and their Role\n",
                            s->map, MST_ARG(reply->problem));
        warned = true;
    } else {
        if (!s->writes.failed)
            mst_print_error("muster forecast: cannot write the ConfigMap " MAP_NAME ": %.*s\n",
                            s->map, MST_ARG(reply->problem));
        s->writes.failed = true;
        s->server_fails = !status || status == 429;
    }
}

struct mst_map_writes mst_published_store(struct mst_live *live, const struct mst_publication *all)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct storing s = { .live = live };
    for (; s.map < MST_PUBLISHED_MAPS && !s.server_fails; s.map++) {
        MST_AUTO(mst_buf) body = { 0 };
        mst_publication_write(all, s.map, &body);
        const struct mst_request_spec spec = {
            .method = MST_PATCH,
            .path = mst_arena_printf(&arena, MAP_PATH "?fieldManager=muster-forecast", s.map),
            .type = "application/merge-patch+json",
            .body = mst_buf_span(&body),
            .done = on_stored,
            .ctx = &s,
        };
        (void)mst_client_send(live->client, &spec);
        event_base_dispatch(live->loop);
    }
    return s.writes;
}

/* ---- fetching ---- */

bool mst_published_may_answer(const struct mst_args *args)
{
    static const char *const flags[] = { "--fresh", "--config",     "--profile",  "--feature-gates",
                                         "--seed",  "--pool-label", "--no-expand" };
    for (size_t i = 0; i < MST_COUNT(flags); i++)
        if (mst_flag_of_word(args->command, flags[i]) && mst_args_has(args, flags[i] + 2))
            return false;
    return mst_setup_reads_cluster(args, true) && !mst_live_asks_what_if(args);
}

struct fetching {
    struct mst_live *live;
    const struct mst_args *args;
    bool all;
    struct mst_str ns; /* unless `all` */
    uint32_t in_flight;
    struct mst_published *out;
    struct mst_str login_problem;
};

static void on_fetched(void *ctx, const struct mst_reply *reply)
{
    struct fetching *f = ctx;
    const int status = reply->net == MST_NET_OK ? reply->status : 0;
    const int64_t now_s = mst_client_server_time(f->live->client);
    if (!--f->in_flight)
        event_base_loopbreak(f->live->loop);
    if (!f->login_problem.n)
        f->login_problem = mst_reply_login_problem(reply, &f->out->arena);
    if (status != 200)
        f->out->state = status == 403 ? MST_PUBLISHED_FORBIDDEN : MST_PUBLISHED_MISSING;
    else if (f->all)
        mst_published_add(reply->body, now_s, f->out);
    else
        mst_published_read(reply->body, f->ns, now_s, f->out);
}

/* Requests the ConfigMaps from `first` to before `end` at once, and waits for them. */
static void fetch_maps(struct fetching *f, uint32_t first, uint32_t end)
{
    enum { TIMEOUT_MS = 10000 };
    f->in_flight = end - first;
    for (uint32_t map = first; map < end; map++) {
        const struct mst_request_spec spec = {
            .method = MST_GET,
            .path = mst_arena_printf(&f->out->arena, MAP_PATH, map),
            .timeout_ms = TIMEOUT_MS,
            .done = on_fetched,
            .ctx = f,
        };
        (void)mst_client_send(f->live->client, &spec);
    }
    mst_live_wait(f->live);
    const char *scheduler_ns = mst_args_text(f->args, "scheduler-namespace", NULL);
    if (f->out->state == MST_PUBLISHED_USABLE && scheduler_ns &&
        !mst_str_is(f->out->scheduler_ns, scheduler_ns))
        f->out->state = MST_PUBLISHED_NEEDLESS;
}

struct mst_str mst_published_fetch(struct mst_live *live, const struct mst_args *args,
                                   struct mst_str ns, struct mst_published *out)
{
    struct fetching f = { .live = live, .args = args, .ns = ns, .out = out };
    const uint32_t map = mst_published_map_of(ns);
    fetch_maps(&f, map, map + 1);
    return f.login_problem;
}

struct mst_str mst_published_fetch_all(struct mst_live *live, const struct mst_args *args,
                                       struct mst_published *out)
{
    struct fetching f = { .live = live, .args = args, .all = true, .out = out };
    fetch_maps(&f, 0, 1); /* One request tells whether the others are worth making. */
    if (out->state == MST_PUBLISHED_USABLE)
        fetch_maps(&f, 1, MST_PUBLISHED_MAPS);
    return f.login_problem;
}

struct mst_str mst_published_scheduler_ns(const struct mst_value *config_map,
                                          struct mst_arena *arena)
{
    const struct mst_str answers = mst_value_text(config_map, "data.answers");
    const struct mst_value *root;
    struct mst_err err;
    if (!answers.n || mst_json_parse(answers, NULL, arena, NULL, &root, &err))
        return MST_STR_NONE;
    return mst_value_text(root, "schedulerNamespace");
}

bool mst_published_needs(const struct mst_kind_info *info)
{
    /* Only placement reads these, although they are in a namespace. */
    static const char for_placement[] =
        "services poddisruptionbudgets csistoragecapacities provisioningrequests";
    /* Lists beyond the scheduler's kinds do not say whether they are in a namespace. */
    static const char others[] = "pods events limitranges deployments daemonsets localqueues "
                                 "priorityclasses deviceclasses";
    const struct mst_str plural = mst_str_of(info->plural);
    if (mst_word_in(plural, others))
        return true;
    return info->namespaced && info->fetch != MST_FETCH_NEVER &&
           !mst_word_in(plural, for_placement);
}

/* ---- telling ---- */

void mst_published_tell_age(const struct mst_job_list *list, const struct mst_published *published)
{
    MST_AUTO(mst_buf) age = { 0 };
    MST_AUTO(mst_buf) others = { 0 };
    uint32_t outdated = 0;
    MST_EACH_ITEM (row, list->rows)
        outdated += row->outdated;
    mst_output_age(MST_MAX(list->now_s - list->published_s, (int64_t)0), &age);
    if (!list->diagnosis) {
        mst_print_error("muster: this list and its states are %.*s old%s\n", MST_ARG(age),
                        published->sole_source ? "" : "; --fresh reads the cluster");
        return;
    }
    if (outdated == 1)
        mst_buf_text(&others, ", and leave out 1 job that is new or has changed");
    else if (outdated)
        mst_buf_printf(&others, ", and leave out %u jobs that are new or have changed", outdated);
    if (outdated && published->omits_jobs)
        mst_buf_text(&others, ", or had no room");
    mst_print_error("muster: states are live; places, starts and risks are %.*s old%.*s; %s\n",
                    MST_ARG(age), MST_ARG(mst_buf_span(&others)),
                    published->for_tenant ? "they are from the ConfigMap " MST_JOBS_MAP_NAME
                                          : "--fresh computes them");
}

void mst_published_tell_lack(const struct mst_published *published)
{
    static const char *const reasons[] = {
        [MST_PUBLISHED_MISSING] =
            "no answers are published; the chart's value forecast.enabled makes it quick",
        [MST_PUBLISHED_FORBIDDEN] = "you may not read published answers; it is quick with the "
                                    "chart's value forecast.enabled and its role muster-reader",
        [MST_PUBLISHED_OLD] =
            "the published answers are over 10 minutes old; check the pod "
            "muster-forecast (the chart's forecast.enabled and forecast.interval)",
        [MST_PUBLISHED_DAMAGED] = "the published answers are damaged; the pod muster-forecast (the "
                                  "chart's forecast.enabled) replaces them in its next round",
        [MST_PUBLISHED_TOO_LARGE] = "there are too many jobs for the published answers",
        [MST_PUBLISHED_OTHER_VERSION] =
            "the published answers have another format; this command and the pod "
            "muster-forecast (the chart's forecast.enabled) need the same version",
        [MST_PUBLISHED_INCOMPLETE] =
            "the pod muster-forecast has stored only a part of its last round",
    };
    static bool told; /* With --watch, each round would repeat it. */
    if (told || !reasons[published->state])
        return;
    told = true;
    mst_print_error("muster: this answer %s to read the whole cluster, since %s\n",
                    published->sole_source ? "would have" : "had", reasons[published->state]);
}
