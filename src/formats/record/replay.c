/*
 * replay.c - a recording is fed to a new engine; the first step that does something else is told.
 *
 * The replay goes on to the end, and counts the differing steps. A write for which the recording
 * has no answer counts as successful.
 */
#include "adapters/adapters.h"
#include "api/admit.h"
#include "api/availability.h"
#include "api/kinds.h"
#include "cluster/aside.h"
#include "codec/doc.h"
#include "manifest/scenario.h"
#include "record/effect_lines.h"
#include "record/record.h"
#include "rules/rules.h"

/* The recorded answers to these effects fit the replay's, whose numbers are `shift` higher. */
struct answered {
    int64_t first, last, shift;
};

struct replaying {
    mst_event_kind pod_event; /* It tells from which watch a pod on the current line comes. */
    struct mst_replay *out;
    const struct mst_registry *registry;
    const struct mst_log *log;
    struct mst_syms *syms;
    struct mst_config config;
    struct mst_engine *engine;
    struct mst_effects effects;
    struct mst_effect_hash hash;
    struct mst_arena arena; /* of one line */
    struct mst_diags diags;
    bool live;   /* The recording is from a scheduler, not from a simulation. */
    bool stored; /* A real API server has admitted the object on the current line. */
    uint64_t line, asides;
    uint64_t differing;                /* So many steps have had other effects. */
    bool renumbered;                   /* A step has had another number of effects. */
    MST_VEC(struct answered) answered; /* ascending */
    bool ended;
};

static mst_rc damaged(const struct replaying *r, struct mst_err *err, const char *what)
{
    return mst_fail(err, MST_EDECODE, "line %llu: %s", (unsigned long long)r->line, what);
}

/* ---- one line ---- */

struct taking {
    struct replaying *r;
    struct mst_api api;
    int64_t at_ns;
    bool taken;
};

/*
 * A recorded object is not admitted again: its PriorityClass may be unwatched, changed or gone.
 * Defaults are part of decoding, as in the scheduler's watches.
 */
static bool take_object(void *ctx, struct mst_object *object)
{
    struct taking *t = ctx;
    mst_api_default(&t->api, object);
    if (mst_kind_namespaced(object->kind) && object->u.meta.namespace_ == MST_SYM_NONE)
        object->u.meta.namespace_ = mst_sym_of_text(t->r->syms, "default");
    if (!t->r->stored)
        mst_api_prepare_spec(&t->api, object);
    struct mst_event event = { .kind =
                                   object->kind == MST_KIND_POD ? t->r->pod_event : MST_EVENT_SET,
                               .object = object };
    mst_engine_event(t->r->engine, &event, t->at_ns);
    t->taken = true;
    return true;
}

/* Release 0.1.0 recorded an APIAvailability as an AdapterAPI, with the name of the adapter. */
static mst_rc feed_adapter_api(struct replaying *r, const struct mst_value *object, int64_t at_ns,
                               struct mst_err *err)
{
    mst_kind kind = MST_KIND_UNKNOWN;
    for (uint32_t i = 0; i < MST_ADAPTER_COUNT; i++)
        if (mst_str_is(mst_value_text(object, "metadata.name"), mst_adapter_name(i)))
            kind = mst_adapter_kind(i);
    if (kind == MST_KIND_UNKNOWN)
        return damaged(r, err, "an AdapterAPI needs the name of an adapter with a group object");
    const struct mst_str phase = mst_value_text(object, "status.phase");
    const mst_api_state state = mst_str_is(phase, "NotServed")   ? MST_API_NOT_SERVED
                                : mst_str_is(phase, "Forbidden") ? MST_API_FORBIDDEN
                                                                 : MST_API_AVAILABLE;
    const struct mst_object report = mst_api_report(kind, state, &r->arena);
    mst_engine_event(r->engine, &(struct mst_event){ MST_EVENT_SET, .object = &report }, at_ns);
    return MST_OK;
}

static mst_rc feed_set(struct replaying *r, const struct mst_value *object, int64_t at_ns,
                       struct mst_err *err)
{
    if (mst_str_is(mst_value_text(object, "kind"), "AdapterAPI"))
        return feed_adapter_api(r, object, at_ns, err);
    struct taking t = { .r = r, .at_ns = at_ns };
    t.api = mst_scenario_api(r->syms, &r->config.gates, r->config.upstream, &r->arena, &r->diags);
    mst_api_decode(&t.api, object, take_object, &t);
    if (t.taken)
        return MST_OK;
    if (!r->diags.list.n)
        return damaged(r, err, "\"set\" holds no object");
    struct mst_str text = r->diags.list.v[r->diags.list.n - 1].text;
    return mst_fail(err, MST_EDECODE, "line %llu: set: %.*s", (unsigned long long)r->line,
                    MST_ARG(text));
}

static mst_kind kind_of(const struct mst_value *name)
{
    return name && name->type == MST_STRING ? mst_kind_named(mst_value_str(name))
                                            : MST_KIND_UNKNOWN;
}

static mst_rc feed_removed(struct replaying *r, const struct mst_value *v, int64_t at_ns,
                           struct mst_err *err)
{
    struct mst_object object = { .kind = kind_of(mst_value_get(v, "kind")) };
    const struct mst_value *name = mst_value_get(v, "name"), *ns = mst_value_get(v, "namespace");
    if (object.kind == MST_KIND_UNKNOWN || !name || name->type != MST_STRING ||
        (ns && ns->type != MST_STRING))
        return damaged(r, err, "\"remove\" needs kind and name");
    object.u.meta.name = mst_value_str(name);
    if (ns)
        object.u.meta.namespace_ = mst_sym_of(r->syms, mst_value_str(ns));
    struct mst_event event = { .kind = MST_EVENT_REMOVE, .object = &object };
    mst_engine_event(r->engine, &event, at_ns);
    return MST_OK;
}

static mst_rc feed_answer(struct replaying *r, const struct mst_value *id,
                          const struct mst_value *line, bool failed, int64_t at_ns,
                          struct mst_err *err)
{
    int64_t number;
    const struct mst_value *reason = mst_value_get(line, "reason");
    const struct mst_value *body = mst_value_get(line, "body");
    if (!mst_value_int(id, &number) || number < 1)
        return damaged(r, err, "an answer needs the number of an effect");
    uint32_t after = r->answered.n;
    while (after && r->answered.v[after - 1].first > number)
        after--;
    if (!after || r->answered.v[after - 1].last < number)
        return MST_OK;
    struct mst_event event = { .kind = MST_EVENT_EFFECT_DONE,
                               .effect_id = (uint64_t)(number + r->answered.v[after - 1].shift),
                               .gone = mst_value_get(line, "gone") != NULL };
    if (body && body->type == MST_STRING)
        event.body = mst_value_str(body);
    if (failed) {
        event.kind = MST_EVENT_EFFECT_FAILED;
        event.survives = mst_value_get(line, "survives") != NULL;
        event.reason = reason && reason->type == MST_STRING ? mst_value_str(reason) : MST_STR("");
    }
    mst_engine_event(r->engine, &event, at_ns);
    return MST_OK;
}

static bool read_int(const struct mst_value *object, const char *key, int64_t *out)
{
    const struct mst_value *v = mst_value_get(object, key);
    return v && mst_value_int(v, out);
}

static mst_rc feed_aside(struct replaying *r, const struct mst_value *v, int64_t at_ns,
                         struct mst_err *err)
{
    const struct mst_value *unread = mst_value_get(v, "unread");
    const struct mst_value *kin = mst_value_get(v, "kin");
    struct mst_aside aside = { .unread = unread && unread->type == MST_TRUE,
                               .is_kin = kin && kin->type == MST_TRUE };
    int64_t lineage, gang;
    if (!read_int(v, "lineage", &lineage) || !read_int(v, "gang", &gang) ||
        !read_int(v, "until", &aside.until_ns) || aside.until_ns <= 0)
        return damaged(r, err, "\"aside\" needs lineage, gang and until");
    if (++r->asides != r->out->events || r->hash.steps)
        return damaged(r, err, "\"aside\" must precede all other events and steps");
    aside.lineage = (uint64_t)lineage;
    aside.gang = (uint64_t)gang;
    mst_engine_event(r->engine, &(struct mst_event){ MST_EVENT_SET_ASIDE, .aside = &aside }, at_ns);
    return MST_OK;
}

static void tell_difference(struct replaying *r, const struct mst_value *line, int64_t at_ns)
{
    struct mst_buf *out = &r->out->difference;
    int64_t count = -1;
    (void)mst_value_int(mst_value_get(line, "effects"), &count);
    r->out->same = false;
    count = MST_MIN(count, (int64_t)INT32_MAX);
    r->renumbered |= count != r->effects.list.n;
    r->hash.id_shift += r->effects.list.n - MST_MAX(count, (int64_t)0);
    if (r->differing++)
        return;
    mst_buf_printf(out, "line %llu, step %llu: the recording has %lld effects, the replay %u",
                   (unsigned long long)r->line, (unsigned long long)r->hash.steps, (long long)count,
                   r->effects.list.n);
    mst_buf_text(out, count == r->effects.list.n ? " others:\n" : ":\n");
    enum { SHOWN_MAX = 20 };
    for (uint32_t i = 0; i < r->effects.list.n && i < SHOWN_MAX; i++) {
        mst_effect_print(&r->effects.list.v[i], at_ns, MST_STR_NONE, true, out);
        mst_buf_char(out, '\n');
    }
}

static void await_answers(struct replaying *r)
{
    const int64_t shift = r->hash.id_shift;
    MST_EACH_ITEM (effect, r->effects.list) {
        const int64_t id = (int64_t)effect->id - shift;
        struct answered *last = r->answered.n ? &r->answered.v[r->answered.n - 1] : NULL;
        if (last && last->shift == shift && (!r->renumbered || last->last + 1 == id))
            last->last = MST_MAX(last->last, id);
        else
            mst_vec_push(&r->answered, (struct answered){ id, id, shift });
    }
}

/* No recorded answer belongs to these effects, so they succeed. No extender can be asked. */
static void answer_at_once(struct replaying *r, int64_t at_ns)
{
    MST_EACH_ITEM (effect, r->effects.list) {
        const struct mst_event event = {
            .kind = effect->call ? MST_EVENT_EFFECT_FAILED : MST_EVENT_EFFECT_DONE,
            .effect_id = effect->id,
            .reason = effect->call ? MST_STR("the recording has no answer") : MST_STR_NONE
        };
        mst_engine_event(r->engine, &event, at_ns);
    }
}

static bool is_hash(const struct mst_value *v, uint64_t hash)
{
    char text[24];
    int n = snprintf(text, sizeof(text), "%016llx", (unsigned long long)hash);
    return v && v->type == MST_STRING &&
           mst_str_eq(mst_value_str(v), (struct mst_str){ text, (size_t)n });
}

static mst_rc feed_line(struct replaying *r, const struct mst_value *line, struct mst_err *err)
{
    int64_t at_ns;
    const struct mst_value *v;
    if (mst_value_get(line, "end")) {
        r->ended = true;
        if (r->out->same && !is_hash(mst_value_get(line, "hash"), r->hash.hash))
            return damaged(r, err, "the hash at the end does not belong to these steps");
        return MST_OK;
    }
    v = mst_value_get(line, "at");
    if (!v || !mst_value_int(v, &at_ns))
        return damaged(r, err, "\"at\" with a time is missing");
    const bool flush = mst_value_get(line, "flush") != NULL;
    if (flush || mst_value_get(line, "step")) {
        if (flush)
            mst_engine_flush(r->engine, at_ns, &r->effects);
        else
            (void)mst_engine_step(r->engine, at_ns, &r->effects);
        uint64_t hash = mst_effect_hash_step(&r->hash, &r->effects, at_ns);
        const bool differs = !is_hash(mst_value_get(line, "hash"), hash);
        if (differs)
            tell_difference(r, line, at_ns);
        if (differs && r->renumbered)
            answer_at_once(r, at_ns);
        else
            await_answers(r);
        return MST_OK;
    }
    r->out->events++;
    const bool stale = mst_value_get(line, "successesStale") != NULL;
    if (stale || mst_value_get(line, "successesCurrent")) {
        const struct mst_event event = { .kind = MST_EVENT_SUCCESS_WATCH, .gone = stale };
        mst_engine_event(r->engine, &event, at_ns);
        return MST_OK;
    }
    if ((v = mst_value_get(line, "succeeded")) != NULL)
        r->pod_event = MST_EVENT_SUCCEEDED;
    else if ((v = mst_value_get(line, "refused")) != NULL)
        r->pod_event = MST_EVENT_REFUSED;
    else if ((v = mst_value_get(line, "set")) != NULL)
        r->pod_event = MST_EVENT_SET;
    r->stored = r->live || mst_value_get(line, "stored") != NULL;
    if (v)
        return feed_set(r, v, at_ns, err);
    if ((v = mst_value_get(line, "remove")) != NULL)
        return feed_removed(r, v, at_ns, err);
    if ((v = mst_value_get(line, "aside")) != NULL)
        return feed_aside(r, v, at_ns, err);
    if ((v = mst_value_get(line, "done")) != NULL)
        return feed_answer(r, v, line, false, at_ns, err);
    if ((v = mst_value_get(line, "failed")) != NULL)
        return feed_answer(r, v, line, true, at_ns, err);
    return damaged(r, err, "neither an event nor a step");
}

/* ---- the head ---- */

static struct mst_str text_of(const struct mst_value *v)
{
    return v && v->type == MST_STRING ? mst_value_str(v) : MST_STR_NONE;
}

static bool read_seconds(const struct mst_value *v, int64_t *out)
{
    return mst_value_int(v, out) && *out > 0 && *out <= INT64_MAX / MST_NS_PER_S;
}

static mst_rc make_config(struct replaying *r, const struct mst_value *head, struct mst_err *err)
{
    bool upstream = mst_str_is(text_of(mst_value_get(head, "profile")), "upstream");
    MST_AUTO(mst_buf) errors = { 0 };
    MST_AUTO(mst_buf) warnings = { 0 };
    r->config.upstream = upstream;
    mst_gates_default(&r->config.gates, upstream);
    if (!mst_gates_set(&r->config.gates, text_of(mst_value_get(head, "gates")), upstream, &errors,
                       &warnings))
        return mst_fail(err, MST_EINVAL, "line 1: gates: %.*s", MST_ARG(mst_buf_span(&errors)));
    const struct mst_value *text = mst_value_get(head, "config");
    if (!text || text->type != MST_STRING) {
        mst_config_default(&r->config, r->registry);
        return MST_OK;
    }
    if (mst_config_read(&r->config, r->registry, r->syms, text_of(text), &r->diags))
        return MST_OK;
    return damaged(r, err, "the configuration is not valid");
}

static mst_rc make_engine(struct replaying *r, const struct mst_value *head, struct mst_err *err)
{
    int64_t version = 0, seed = 0;
    const struct mst_value *v = mst_value_get(head, "seed");
    if (!mst_str_is(text_of(mst_value_get(head, "muster")), "recording"))
        return damaged(r, err, "this is no recording of muster");
    if (!mst_value_get(head, "version") ||
        !mst_value_int(mst_value_get(head, "version"), &version) ||
        version < MST_RECORD_VERSION_MIN || version > MST_RECORD_VERSION)
        return damaged(r, err, "a recording of another version");
    if (v && !mst_value_int(v, &seed))
        return damaged(r, err, "the seed is no number");
    mst_rc rc = make_config(r, head, err);
    if (rc)
        return rc;
    const struct mst_value *timeout = mst_value_get(head, "unschedulableSeconds");
    if (timeout && !read_seconds(timeout, &r->config.unschedulable_timeout_s))
        return damaged(r, err, "\"unschedulableSeconds\" is no duration");
    r->live = mst_str_is(text_of(mst_value_get(head, "cluster")), "live");
    struct mst_engine_options options = { .config = &r->config,
                                          .registry = r->registry,
                                          .syms = r->syms,
                                          .random_ties = v != NULL,
                                          .seed = (uint64_t)seed,
                                          .live = r->live,
                                          .rehearses = mst_value_get(head, "rehearses") != NULL,
                                          .log = r->log };
    if (mst_rules_parse(text_of(mst_value_get(head, "rulesOff")), &options.rules_off, err))
        return damaged(r, err, "\"rulesOff\" names an unknown rule");
    r->engine = mst_engine_new(&options, err);
    return r->engine ? MST_OK : mst_wrap(err, "line 1");
}

/* ---- the file ---- */

static struct mst_str next_line(struct mst_str *rest)
{
    const char *end = memchr(rest->p, '\n', rest->n);
    struct mst_str line = { rest->p, end ? (size_t)(end - rest->p) : rest->n };
    size_t used = end ? line.n + 1 : line.n;
    rest->p += used;
    rest->n -= used;
    return line;
}

/* The reader saw one line only, which it calls the first: "line 1, column C: what". */
static mst_rc bad_json(const struct replaying *r, mst_rc rc, struct mst_err *err)
{
    char text[sizeof(err->text)];
    const char *column = strstr(err->text, "column ");
    snprintf(text, sizeof(text), "%s", column ? column : err->text);
    return mst_fail(err, rc, "line %llu, %s", (unsigned long long)r->line, text);
}

static mst_rc feed_lines(struct replaying *r, struct mst_str text, struct mst_err *err)
{
    while (text.n && !r->ended) {
        struct mst_str line = next_line(&text);
        const struct mst_value *value;
        r->line++;
        if (!line.n)
            continue;
        mst_arena_reset(&r->arena);
        mst_rc rc = mst_json_parse(line, NULL, &r->arena, &r->diags, &value, err);
        if (rc && r->line > 1 && line.p + line.n == text.p) /* A crash has cut the last line. */
            return MST_OK;
        if (rc)
            return bad_json(r, rc, err);
        rc = r->engine ? feed_line(r, value, err) : make_engine(r, value, err);
        if (rc)
            return rc;
    }
    return MST_OK;
}

mst_rc mst_replay_run(struct mst_str text, const struct mst_registry *registry,
                      const struct mst_log *log, struct mst_replay *out, struct mst_err *err)
{
    struct replaying r = { .out = out, .registry = registry, .log = log, .syms = mst_syms_new() };
    *out = (struct mst_replay){ .same = true };
    mst_rc rc = feed_lines(&r, text, err);
    if (!rc && !r.engine)
        rc = mst_fail(err, MST_EDECODE, "the file is empty");
    if (r.differing)
        mst_buf_printf(&out->difference, "replayed to the end: %llu of %llu steps differ\n",
                       (unsigned long long)r.differing, (unsigned long long)r.hash.steps);
    out->whole = r.ended;
    mst_vec_done(&r.answered);
    out->steps = r.hash.steps;
    out->effects = r.hash.effects;
    mst_engine_free(r.engine);
    mst_effects_done(&r.effects);
    mst_effect_hash_done(&r.hash);
    mst_config_done(&r.config);
    mst_arena_done(&r.arena);
    mst_diags_done(&r.diags);
    mst_syms_free(r.syms);
    return rc;
}

void mst_replay_done(struct mst_replay *replay)
{
    mst_buf_done(&replay->difference);
}
