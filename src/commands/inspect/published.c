/*
 * published.c - writes and reads the ConfigMaps of published.h.
 *
 * A reader ignores unknown keys, and takes an absent one for zero. Any other change needs a new
 * VERSION: of a meaning, of the digests, or of the ConfigMap that a namespace is in.
 */
#include "inspect/published.h"

#include "base/sort.h"
#include "cluster/strangers.h"
#include "codec/doc.h"
#include "forecast/start_text.h"

#define VERSION "1"
#define SECONDS_MAX (INT64_MAX / MST_NS_PER_S)
#define CARDS_MAX (INT64_MAX / 4)    /* The printers add two amounts. */
#define SPAN_END_MAX (INT64_MAX / 4) /* A time that is only subtracted may have either sign. */

enum {
    AGE_MAX_S = 600,    /* After one failed round of three minutes, the answers still count. */
    SKEW_MAX_S = 60,    /* The API servers of one cluster have clocks of their own. */
    BYTES_MAX = 900000, /* A ConfigMap holds 1 MiB; the rest is for the names of those left out. */
};

static const char *const EXPOSURES[] = {
    [MST_EXPOSURE_NONE] = "",
    [MST_SAFE_WITHIN_GUARANTEE] = "withinGuarantee",
    [MST_SAFE_SHIELDED] = "shielded",
    [MST_SAFE_NON_PREEMPTIBLE] = "nonPreemptible",
    [MST_SAFE_UNRECLAIMABLE] = "unreclaimable",
    [MST_EXPOSED_TEAM_MAY_BORROW] = "teamMayBorrow",
    [MST_EXPOSED_COVER_MAY_GO] = "coverMayGo",
    [MST_EXPOSED_OVERPROMISED] = "overpromised",
    [MST_EXPOSED_TEAM_BORROWS] = "teamBorrows",
    [MST_EXPOSED_UNSHARED] = "unshared",
    [MST_EXPOSED_INHERITED] = "inherited",
    [MST_EXPOSED_BORROWED] = "borrowed",
};

static const char *const OUTRANKERS[] = {
    [MST_OUTRANKED_UNKNOWN] = "",     [MST_OUTRANKED_NEVER] = "never",
    [MST_OUTRANKED_BY_NONE] = "none", [MST_OUTRANKED_BY_TEAMMATES] = "teammates",
    [MST_OUTRANKED_BY_ANY] = "any",
};

static const char *const CLOSURES[] = {
    [MST_CLOSURE_NONE] = "",
    [MST_CLOSURE_ANNOUNCED] = "announced",
    [MST_CLOSURE_CORDONED] = "cordoned",
    [MST_CLOSURE_PLANNED] = "planned",
};

uint32_t mst_published_map_of(struct mst_str ns)
{
    return (uint32_t)(mst_hash(ns.p, ns.n) % MST_PUBLISHED_MAPS);
}

static struct mst_str checksum_of(struct mst_str text, struct mst_arena *arena)
{
    return mst_arena_printf(arena, "%016llx", (unsigned long long)mst_hash(text.p, text.n));
}

/* ---- writing ---- */

static void put_number(struct mst_json_writer *w, const char *key, int64_t value)
{
    if (value)
        mst_jw_put_int(w, key, value);
}

static void put_flag(struct mst_json_writer *w, const char *key, bool value)
{
    if (value)
        mst_jw_put_bool(w, key, true);
}

static void put_hazards(struct mst_json_writer *w, const struct mst_hazards *h)
{
    mst_jw_put_nonempty(w, "exposure", mst_str_of(EXPOSURES[h->exposure.kind]));
    put_flag(w, "borrows", h->exposure.borrows);
    put_number(w, "protectedUntil", h->exposure.until_ns / MST_NS_PER_S);
    put_flag(w, "untilExpiry", h->exposure.until_expiry);
    mst_jw_put_nonempty(w, "exposedPod", h->pod);
    mst_jw_put_nonempty(w, "teammate", h->teammate);
    mst_jw_put_nonempty(w, "heir", h->heir);
    put_number(w, "teammates", h->exposure.teammates.count);
    mst_jw_put_nonempty(w, "outrankedBy", mst_str_of(OUTRANKERS[h->outranking.by]));
    put_number(w, "priority", h->outranking.priority);
    mst_jw_put_nonempty(w, "class", h->outranking.class_name);
    mst_jw_put_nonempty(w, "closure", mst_str_of(CLOSURES[h->closure.kind]));
    mst_jw_put_nonempty(w, "closingNode", h->closure.node);
    put_number(w, "closesAt", h->closure.at_s);
    put_number(w, "passedLimitNs", h->passed_limit_ns);
    put_number(w, "limitAt", h->limit_s);
    put_number(w, "deadline", h->deadline_s);
    put_number(w, "jobDeadline", h->job_deadline_s);
    mst_jw_put_nonempty(w, "fragile", h->fragile);
}

static void put_risk(struct mst_json_writer *w, const struct mst_risk_facts *risk)
{
    put_number(w, "judged", risk->pods);
    put_number(w, "exposed", risk->most_exposed);
    put_number(w, "closingNodes", risk->closing_nodes);
    put_hazards(w, &risk->hazards);
    mst_jw_put_nonempty(w, "otherPool", risk->other_pool);
    mst_jw_put_nonempty(w, "spent", risk->spent);
    put_number(w, "evicted", risk->eviction.pods);
    put_number(w, "evictedAt", risk->eviction.at_s);
    put_flag(w, "move", risk->eviction.moves);
    mst_jw_put_nonempty(w, "byNamespace", risk->eviction.for_ns);
    if (risk->eviction.for_ns.n) /* Otherwise it is no name, but stands for one. */
        mst_jw_put_nonempty(w, "byJob", risk->eviction.for_job);
    put_flag(w, "byStranger", risk->eviction.for_job.n && !risk->eviction.for_ns.n);
}

static void put_row(struct mst_json_writer *w, const struct mst_published_row *row)
{
    mst_jw_put_nonempty(w, "user", row->user);
    put_flag(w, "grouped", row->grouped);
    put_number(w, "jobPriority", row->priority);
    put_number(w, "waiting", row->waiting);
    put_number(w, "waitsSince", row->waits_since_s);
    put_number(w, "ends", row->ends_s);
    if (row->nodes.n)
        mst_jw_put_strs(w, "nodes", row->nodes.v, row->nodes.n);
    mst_jw_put_nonempty(w, "ownCause", row->cause);
    mst_jw_put_nonempty(w, "ownNote", row->note);
    mst_jw_put_nonempty(w, "lastEviction", row->evicted);
    put_number(w, "preempted", row->preempted_s);
}

void mst_published_job_write(const struct mst_published_job *job, bool with_row,
                             struct mst_json_writer *w)
{
    const struct mst_prospect *p = &job->prospect;
    mst_jw_object_begin(w);
    mst_jw_put_str(w, "job", job->job);
    mst_jw_put_str(w, "owner", job->owner);
    mst_jw_put_str(w, "pods", job->pods);
    const bool gone = job->state == MST_JOB_EVICTED; /* Earlier releases refuse that name. */
    mst_jw_put_text(w, "state", mst_job_state_name(gone ? MST_JOB_ENDING : job->state));
    put_flag(w, "gone", gone);
    put_flag(w, "nodeFault", job->node_fault);
    if (with_row || job->node_fault) {
        put_number(w, "running", job->running);
        put_number(w, "started", job->started_s);
    }
    put_number(w, "held", job->held_cards);
    put_number(w, "asked", job->asked_cards);
    put_number(w, "leaving", job->leaving_cards);
    mst_jw_put_nonempty(w, "team", p->team);
    put_number(w, "place", p->place);
    put_number(w, "of", p->of);
    mst_jw_put_nonempty(w, "cause", p->cause);
    put_number(w, "start", p->start_s);
    if (p->basis)
        mst_jw_put_text(w, "basis", mst_basis_name(p->basis));
    mst_jw_put_nonempty(w, "note", job->note);
    put_risk(w, &job->risk);
    if (with_row)
        put_row(w, &job->row);
    mst_jw_object_end(w);
}

struct section {
    struct mst_str ns;
    struct mst_buf jobs; /* a JSON array that is not closed yet */
};

static int by_size(const void *a, const void *b, void *ctx)
{
    const struct section *x = a, *y = b;
    (void)ctx;
    if (x->jobs.n != y->jobs.n)
        return x->jobs.n < y->jobs.n ? -1 : 1;
    return mst_str_cmp(x->ns, y->ns);
}

/*
 * The smallest come first, so that a namespace with a flood of jobs loses only its own answers.
 * Returns whether all fit.
 */
static bool put_namespaces(struct mst_json_writer *w, const struct mst_publication *all,
                           uint32_t map, bool with_rows)
{
    bool fits = w->out->n <= BYTES_MAX;
    MST_AUTO(mst_map) index = { 0 };
    MST_VEC(struct section) sections = { 0 };
    MST_EACH_ITEM (job, all->jobs) {
        uint64_t at = sections.n;
        if (mst_published_map_of(job->ns) != map)
            continue;
        if (!mst_map_get(&index, job->ns, &at)) {
            mst_map_set(&index, job->ns, at);
            mst_vec_push(&sections, (struct section){ .ns = job->ns });
        }
        struct mst_buf *text = &sections.v[at].jobs;
        mst_buf_char(text, text->n ? ',' : '[');
        mst_published_job_write(job, with_rows, &(struct mst_json_writer){ .out = text });
    }
    mst_sort(sections.v, sections.n, sizeof(*sections.v), by_size, NULL);
    mst_jw_put_object(w, "namespaces");
    MST_EACH_ITEM (section, sections) {
        mst_buf_char(&section->jobs, ']');
        mst_jw_key_str(w, section->ns);
        fits &= w->out->n + section->jobs.n <= BYTES_MAX;
        if (fits)
            mst_jw_raw(w, mst_buf_span(&section->jobs));
        else
            mst_jw_null(w);
        mst_buf_done(&section->jobs);
    }
    mst_jw_object_end(w);
    mst_vec_done(&sections);
    return fits;
}

static void put_teams(struct mst_json_writer *w, mst_job_teams teams)
{
    mst_jw_put_array(w, "teams");
    MST_EACH_ITEM (team, teams) {
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "name", team->name);
        put_number(w, "depth", team->depth);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

/* Returns whether everything fits. */
static bool write_answers(const struct mst_publication *all, uint32_t map, bool with_rows,
                          struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out };
    mst_jw_object_begin(&w);
    put_flag(&w, "small", all->small);
    mst_jw_put_nonempty(&w, "schedulerNamespace", all->scheduler_ns);
    mst_jw_put_nonempty(&w, "userLabel", all->user_label);
    if (all->has_rows)
        mst_jw_put_bool(&w, "rows", with_rows);
    if (with_rows && map == 0)
        put_teams(&w, all->teams);
    const bool fits = put_namespaces(&w, all, map, with_rows);
    mst_jw_object_end(&w);
    return fits;
}

void mst_publication_write(const struct mst_publication *all, uint32_t map, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) answers = { 0 };
    MST_AUTO(mst_buf) time = { 0 };
    if (!write_answers(all, map, all->has_rows, &answers) && all->has_rows) {
        answers.n = 0;
        (void)write_answers(all, map, false, &answers);
    }
    mst_time_print(all->at_s, 0, &time);
    struct mst_json_writer w = { .out = out };
    mst_jw_object_begin(&w);
    mst_jw_put_object(&w, "data");
    mst_jw_put_text(&w, "version", VERSION);
    mst_jw_put_str(&w, "time", mst_buf_span(&time));
    mst_jw_put_str(&w, "checksum", checksum_of(mst_buf_span(&answers), &arena));
    mst_jw_put_str(&w, "answers", mst_buf_span(&answers));
    mst_jw_object_end(&w);
    mst_jw_object_end(&w);
}

/* ---- reading ---- */

struct reader {
    const struct mst_value *object;
    struct mst_arena *arena;
    bool damaged;
};

static int64_t number_between(struct reader *r, const char *key, int64_t min, int64_t max)
{
    const struct mst_value *v = mst_value_get(r->object, key);
    int64_t value = 0;
    if (!v || (mst_value_int(v, &value) && value >= min && value <= max))
        return value;
    r->damaged = true;
    return 0;
}

static int64_t number(struct reader *r, const char *key, int64_t max)
{
    return number_between(r, key, 0, max);
}

static uint32_t count(struct reader *r, const char *key)
{
    return (uint32_t)number(r, key, INT32_MAX);
}

static bool flag(struct reader *r, const char *key)
{
    const struct mst_value *v = mst_value_get(r->object, key);
    r->damaged |= v && v->type != MST_TRUE && v->type != MST_FALSE;
    return v && v->type == MST_TRUE;
}

static struct mst_str text(struct reader *r, const char *key)
{
    const struct mst_value *v = mst_value_get(r->object, key);
    const bool is_text = v && v->type == MST_STRING;
    r->damaged |= v && !is_text;
    return is_text && v->n ? mst_arena_str(r->arena, mst_value_str(v)) : MST_STR_NONE;
}

/* Returns NULL unless the key has an array. */
static const struct mst_value *array(struct reader *r, const char *key)
{
    const struct mst_value *v = mst_value_get(r->object, key);
    r->damaged |= v && v->type != MST_ARRAY;
    return v && v->type == MST_ARRAY ? v : NULL;
}

static mst_strs names(struct reader *r, const char *key)
{
    const struct mst_value *items = array(r, key);
    if (!items)
        return (mst_strs){ 0 };
    mst_strs all = { MST_NEW_N(r->arena, struct mst_str, items->n + 1), 0 };
    MST_EACH_ELEMENT (item, items)
        if (item->type == MST_STRING && item->n)
            all.v[all.n++] = mst_arena_str(r->arena, mst_value_str(item));
        else
            r->damaged = true;
    return all;
}

static mst_job_state state_of(struct reader *r)
{
    const struct mst_str name = text(r, "state");
    if (flag(r, "gone"))
        return MST_JOB_EVICTED;
    for (mst_job_state state = MST_JOB_RUNNING; state <= MST_JOB_SUSPENDED; state++)
        if (mst_str_is(name, mst_job_state_name(state)))
            return state;
    r->damaged = true;
    return MST_JOB_RUNNING;
}

static mst_basis basis_of(struct reader *r)
{
    const struct mst_str name = text(r, "basis");
    for (mst_basis basis = MST_BASIS_NONE; basis <= MST_BASIS_AGES; basis++)
        if (mst_str_is(name, mst_basis_name(basis)))
            return basis;
    r->damaged |= name.n > 0;
    return MST_BASIS_NONE;
}

/* Returns the index of the key's word. The first of `words` stands for an absent key. */
static unsigned choice(struct reader *r, const char *key, const char *const *words, size_t count)
{
    const struct mst_str name = text(r, key);
    for (unsigned i = 1; i < count; i++)
        if (mst_str_is(name, words[i]))
            return i;
    r->damaged |= name.n > 0;
    return 0;
}
#define CHOICE(r, key, words) choice(r, key, words, MST_COUNT(words))

static struct mst_hazards read_hazards(struct reader *r)
{
    struct mst_hazards h = { 0 };
    h.exposure.kind = (mst_exposure_kind)CHOICE(r, "exposure", EXPOSURES);
    h.exposure.borrows = flag(r, "borrows");
    h.exposure.until_ns = number(r, "protectedUntil", SECONDS_MAX) * MST_NS_PER_S;
    h.exposure.until_expiry = flag(r, "untilExpiry");
    h.pod = text(r, "exposedPod");
    h.teammate = text(r, "teammate");
    h.heir = text(r, "heir");
    h.exposure.teammates.count = count(r, "teammates");
    h.outranking.by = (mst_outranked)CHOICE(r, "outrankedBy", OUTRANKERS);
    h.outranking.priority = (int32_t)number_between(r, "priority", INT32_MIN, INT32_MAX);
    h.outranking.class_name = text(r, "class");
    h.closure.kind = (mst_closure_kind)CHOICE(r, "closure", CLOSURES);
    h.closure.node = text(r, "closingNode");
    h.closure.at_s = number(r, "closesAt", SECONDS_MAX);
    h.passed_limit_ns = number(r, "passedLimitNs", INT64_MAX);
    h.limit_s = number(r, "limitAt", SECONDS_MAX);
    h.deadline_s = number(r, "deadline", SECONDS_MAX);
    h.job_deadline_s = number(r, "jobDeadline", SECONDS_MAX);
    h.fragile = text(r, "fragile");
    return h;
}

static struct mst_risk_facts read_risk(struct reader *r)
{
    struct mst_risk_facts risk = { 0 };
    risk.pods = count(r, "judged");
    risk.most_exposed = (uint32_t)number(r, "exposed", risk.pods);
    risk.closing_nodes = (uint32_t)number(r, "closingNodes", risk.pods);
    risk.hazards = read_hazards(r);
    risk.other_pool = text(r, "otherPool");
    risk.spent = text(r, "spent");
    risk.eviction.pods = (uint32_t)number(r, "evicted", risk.pods);
    risk.eviction.at_s = number(r, "evictedAt", SECONDS_MAX);
    risk.eviction.moves = flag(r, "move");
    risk.eviction.for_ns = text(r, "byNamespace");
    risk.eviction.for_job = text(r, "byJob");
    r->damaged |= risk.eviction.for_job.n && !risk.eviction.for_ns.n;
    if (flag(r, "byStranger") && !risk.eviction.for_ns.n)
        risk.eviction.for_job = MST_STR(MST_STRANGER_JOB MST_STRANGER);
    return risk;
}

static void read_job(struct reader *r, struct mst_published_job *job)
{
    job->job = text(r, "job");
    job->owner = text(r, "owner");
    job->pods = text(r, "pods");
    r->damaged |= !job->job.n || !job->owner.n || !job->pods.n;
    job->state = state_of(r);
    job->node_fault = flag(r, "nodeFault");
    job->running = count(r, "running");
    job->started_s = number(r, "started", SECONDS_MAX);
    job->held_cards = number(r, "held", CARDS_MAX);
    job->asked_cards = number(r, "asked", CARDS_MAX);
    job->leaving_cards = number(r, "leaving", job->held_cards);
    job->prospect.team = text(r, "team");
    job->prospect.place = count(r, "place");
    job->prospect.of = count(r, "of");
    job->prospect.cause = text(r, "cause");
    job->prospect.start_s = number(r, "start", SECONDS_MAX);
    job->prospect.basis = basis_of(r);
    job->note = text(r, "note");
    job->risk = read_risk(r);
}

static void read_row(struct reader *r, struct mst_published_row *row)
{
    row->user = text(r, "user");
    row->grouped = flag(r, "grouped");
    row->priority = (int32_t)number_between(r, "jobPriority", INT32_MIN, INT32_MAX);
    row->waiting = count(r, "waiting");
    row->waits_since_s = number_between(r, "waitsSince", -SPAN_END_MAX, SPAN_END_MAX);
    row->ends_s = number_between(r, "ends", -SPAN_END_MAX, SPAN_END_MAX);
    row->nodes = names(r, "nodes");
    row->cause = text(r, "ownCause");
    row->note = text(r, "ownNote");
    row->evicted = text(r, "lastEviction");
    row->preempted_s = number(r, "preempted", SECONDS_MAX);
}

/* Reads what stands beside the namespaces. If the result is usable, `namespaces` is an object. */
static mst_published_state read_head(struct mst_str answers, struct mst_arena *tape,
                                     const struct mst_value **ret_root, struct mst_published *out)
{
    struct reader r = { .arena = &out->arena };
    struct mst_err err;
    if (mst_json_parse(answers, NULL, tape, NULL, &r.object, &err))
        return MST_PUBLISHED_DAMAGED;
    *ret_root = r.object;
    const struct mst_value *namespaces = mst_value_get(r.object, "namespaces");
    const bool small = flag(&r, "small");
    out->scheduler_ns = text(&r, "schedulerNamespace");
    out->user_label = text(&r, "userLabel");
    if (r.damaged || !namespaces || namespaces->type != MST_OBJECT)
        return MST_PUBLISHED_DAMAGED;
    return small && !out->sole_source ? MST_PUBLISHED_NEEDLESS : MST_PUBLISHED_USABLE;
}

static mst_published_state read_namespace(struct mst_str ns, const struct mst_value *jobs,
                                          bool among_all, struct mst_published *out)
{
    struct reader r = { .arena = &out->arena };
    if (jobs->type != MST_ARRAY)
        return jobs->type == MST_NULL ? MST_PUBLISHED_TOO_LARGE : MST_PUBLISHED_DAMAGED;
    ns = mst_arena_str(&out->arena, ns);
    MST_EACH_ELEMENT (item, jobs) {
        struct mst_published_job *job = MST_NEW(&out->arena, struct mst_published_job);
        job->ns = ns;
        r.object = item;
        read_job(&r, job);
        struct mst_str key = job->job;
        if (among_all && !r.damaged) {
            read_row(&r, &job->row);
            key = mst_arena_printf(&out->arena, "%.*s/%.*s", MST_ARG(ns), MST_ARG(job->job));
        }
        if (r.damaged || !mst_map_set(&out->jobs, key, (uintptr_t)job))
            return MST_PUBLISHED_DAMAGED;
    }
    return MST_PUBLISHED_USABLE;
}

mst_published_state mst_published_parse_jobs(const struct mst_value *jobs, struct mst_str ns,
                                             struct mst_published *out)
{
    return read_namespace(ns, jobs, false, out);
}

mst_published_state mst_published_parse(struct mst_str answers, struct mst_str ns,
                                        struct mst_published *out)
{
    MST_AUTO(mst_arena) tape = { 0 };
    const struct mst_value *root = NULL;
    const mst_published_state state = read_head(answers, &tape, &root, out);
    if (state != MST_PUBLISHED_USABLE)
        return state;
    const struct mst_value *jobs = mst_value_member(mst_value_get(root, "namespaces"), ns);
    if (!jobs) /* The namespace had no jobs. */
        return MST_PUBLISHED_USABLE;
    return read_namespace(ns, jobs, false, out);
}

static void read_teams(struct reader *r, mst_job_teams *out)
{
    const struct mst_value *teams = array(r, "teams");
    if (!teams) /* Only the first ConfigMap has them. */
        return;
    *out = (mst_job_teams){ MST_NEW_N(r->arena, struct mst_job_team, teams->n + 1), 0 };
    MST_EACH_ELEMENT (item, teams) {
        struct mst_job_team *team = &out->v[out->n++];
        r->object = item;
        const struct mst_str name = text(r, "name");
        team->name = name.n ? name : MST_STR(""); /* The root's name is empty. */
        team->depth = count(r, "depth");
        r->damaged |= item->type != MST_OBJECT;
    }
}

mst_published_state mst_published_parse_all(struct mst_str answers, struct mst_published *out)
{
    MST_AUTO(mst_arena) tape = { 0 };
    const struct mst_value *root = NULL;
    mst_published_state state = read_head(answers, &tape, &root, out);
    if (state != MST_PUBLISHED_USABLE)
        return state;
    if (!mst_value_get(root, "rows")) /* Releases up to 0.11 publish none. */
        return MST_PUBLISHED_OTHER_VERSION;
    struct reader r = { .object = root, .arena = &out->arena };
    const bool has_rows = flag(&r, "rows");
    read_teams(&r, &out->teams);
    if (r.damaged)
        return MST_PUBLISHED_DAMAGED;
    if (!has_rows)
        return MST_PUBLISHED_TOO_LARGE;
    const struct mst_value *namespaces = mst_value_get(root, "namespaces");
    MST_EACH_MEMBER (ns, namespaces) {
        state =
            ns->n ? read_namespace(mst_value_str(ns), ns + 1, true, out) : MST_PUBLISHED_DAMAGED;
        if (state != MST_PUBLISHED_USABLE)
            return state;
    }
    return MST_PUBLISHED_USABLE;
}

/* Checks the ConfigMap's keys, and sets out->at_s. The answers borrow `tape` and `config_map`. */
static mst_published_state unwrap(struct mst_str config_map, int64_t now_s, struct mst_arena *tape,
                                  struct mst_str *ret_answers, struct mst_published *out)
{
    const struct mst_value *root;
    struct mst_err err;
    if (mst_json_parse(config_map, NULL, tape, NULL, &root, &err))
        return MST_PUBLISHED_DAMAGED;
    const struct mst_value *data = mst_value_get(root, "data");
    if (!data || (data->type == MST_OBJECT && !data->n)) /* as the chart has created it */
        return MST_PUBLISHED_MISSING;
    const struct mst_str version = mst_value_text(data, "version");
    const struct mst_str answers = mst_value_text(data, "answers");
    const struct mst_str when = mst_value_text(data, "time");
    struct mst_time time;
    if (version.n && !mst_str_is(version, VERSION))
        return MST_PUBLISHED_OTHER_VERSION;
    if (!version.n || !answers.n || !when.n || !mst_time_parse(when, &time))
        return MST_PUBLISHED_DAMAGED;
    if (time.unix_s > now_s + SKEW_MAX_S ||
        !mst_str_eq(mst_value_text(data, "checksum"), checksum_of(answers, &out->arena)))
        return MST_PUBLISHED_DAMAGED;
    out->at_s = time.unix_s;
    *ret_answers = answers;
    return now_s - out->at_s > AGE_MAX_S ? MST_PUBLISHED_OLD : MST_PUBLISHED_USABLE;
}

void mst_published_read(struct mst_str config_map, struct mst_str ns, int64_t now_s,
                        struct mst_published *out)
{
    MST_AUTO(mst_arena) tape = { 0 };
    struct mst_str answers = MST_STR_NONE;
    out->state = unwrap(config_map, now_s, &tape, &answers, out);
    if (out->state == MST_PUBLISHED_USABLE)
        out->state = mst_published_parse(answers, ns, out);
}

void mst_published_add(struct mst_str config_map, int64_t now_s, struct mst_published *out)
{
    MST_AUTO(mst_arena) tape = { 0 };
    struct mst_str answers = MST_STR_NONE;
    const bool is_first = out->state == MST_PUBLISHED_UNASKED;
    const int64_t round_s = out->at_s;
    if (!is_first && out->state != MST_PUBLISHED_USABLE)
        return;
    out->state = unwrap(config_map, now_s, &tape, &answers, out);
    if (out->state != MST_PUBLISHED_USABLE)
        return;
    if (!is_first && out->at_s != round_s) /* The places and evictions would not agree. */
        out->state = MST_PUBLISHED_INCOMPLETE;
    else
        out->state = mst_published_parse_all(answers, out);
}

void mst_published_done(struct mst_published *published)
{
    mst_map_done(&published->jobs);
    mst_arena_done(&published->arena);
}
