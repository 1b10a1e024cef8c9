/*
 * sums.c - see sums.h.
 */
#include "diagnosis/sums.h"

#include "cluster/tree.h"
#include "manifest/job_names.h"
#include "manifest/stalls.h"

enum { STEPS_MAX = 8000000, NAMES_MAX = 4 }; /* mst_some_names reads no more. */

struct mst_charge {
    struct mst_holder *holder;
    int64_t amount;
    struct mst_charge *next;
};

const struct mst_pod *mst_sums_bound_pod(const struct mst_diagnosis *d, uint32_t index)
{
    const struct mst_object *object = mst_facts_object(&d->facts, index);
    return object && object->kind == MST_KIND_POD && object->u.pod.spec.node_name > MST_SYM_EMPTY &&
                   !mst_served_finished(d->server, &d->server->served.v[index])
               ? &object->u.pod
               : NULL;
}

mst_requests mst_sums_requests(struct mst_diagnosis *d, const struct mst_pod *pod)
{
    mst_requests requests;
    mst_pod_requests(d->syms, pod, MST_REQUEST_POD_LEVEL, &d->arena, &requests);
    return requests;
}

static int64_t amount_of(struct mst_str resource, const struct mst_quantity *q)
{
    return mst_sums_capped(mst_str_is(resource, "cpu") ? mst_quantity_milli(q)
                                                       : mst_quantity_value(q));
}

int64_t mst_sums_amount(struct mst_str resource, const struct mst_value *value)
{
    struct mst_quantity q;
    struct mst_err err;
    if (!value || (value->type != MST_STRING && value->type != MST_NUMBER) ||
        mst_quantity_parse(mst_value_str(value), &q, &err) || q.nano < 0)
        return -1;
    return amount_of(resource, &q);
}

/* ---- who holds what ---- */

static void *entry_of(struct mst_diagnosis *d, struct mst_map *map, struct mst_str key, size_t size)
{
    uint64_t at;
    if (!mst_map_get(map, key, &at)) {
        at = (uintptr_t)mst_arena_zalloc(&d->arena, 1, size);
        mst_map_set(map, key, at);
    }
    return (void *)(uintptr_t)at;
}

struct mst_sum *mst_sum_of(struct mst_diagnosis *d, struct mst_sum_key key)
{
    struct mst_sum *sum =
        entry_of(d, &d->sums->sums, (struct mst_str){ (const char *)&key, sizeof(key) },
                 sizeof(*sum));
    sum->key = key;
    return sum;
}

static struct mst_holder *holder_named(struct mst_diagnosis *d, mst_sym ns, struct mst_str job)
{
    const int cut = (int)strcspn(job.p, "/");
    const struct mst_str key = TEXT(d, "%.*s/%s%s", cut, job.p, SYM_TEXT(d, ns), job.p + cut);
    struct mst_holder *h = entry_of(d, &d->sums->holders, key, sizeof(*h));
    if (!h->job.n)
        *h = (struct mst_holder){ ns,
                                  job,
                                  MST_ENDS_UNKNOWN,
                                  key,
                                  .why = "has no running pod in the input",
                                  .podless = true,
                                  .lacks = UINT32_MAX };
    return h;
}

struct mst_holder *mst_holder_of(struct mst_diagnosis *d, const char *kind,
                                 const struct mst_meta *meta)
{
    const bool of_pod = meta->owners.n && mst_str_is(meta->owners.v->kind, "Pod");
    const uint32_t at =
        mst_facts_find(&d->facts, meta->namespace_, of_pod ? meta->owners.v->name : meta->name);
    const bool is_pod = at != UINT32_MAX && (of_pod || strcmp(kind, "pod") == 0);
    const struct mst_served *pod = is_pod ? &d->server->served.v[at] : NULL;
    meta = pod ? &pod->object.u.meta : meta;
    const struct mst_str group = pod ? mst_named_group(d, &pod->object.u.pod) : MST_STR_NONE;
    struct mst_str job = mst_job_of_pod(d->scenario, meta);
    if (!job.n)
        job = group.n ? TEXT(d, "podgroup/%.*s", MST_ARG(group))
                      : TEXT(d, "%s/%.*s", pod ? "pod" : kind, MST_ARG(meta->name));
    return holder_named(d, meta->namespace_, job);
}

struct mst_holder *mst_holder_of_hold(struct mst_diagnosis *d, const struct mst_hold *hold)
{
    const struct mst_plan *plan = mst_hold_plan(d, hold);
    const struct mst_str outer =
        plan ? mst_job_of_pod(d->scenario, &plan->head.meta) : MST_STR_NONE;
    return holder_named(d, mst_sym_of(d->syms, hold->ns), outer.n ? outer : hold->job);
}

void mst_sum_charge(struct mst_diagnosis *d, struct mst_sum *sum, struct mst_holder *holder,
                    int64_t amount)
{
    amount = MST_MIN(amount, MST_TEAM_AMOUNT_MAX - sum->used);
    if (amount <= 0)
        return;
    if (!sum->last || sum->last->holder != holder) {
        struct mst_charge *charge = MST_NEW(&d->arena, struct mst_charge);
        *(sum->last ? &sum->last->next : &sum->first) = charge;
        sum->last = charge;
        charge->holder = holder;
    }
    sum->last->amount += amount;
    sum->used += amount;
}

static uint32_t row_of(const struct mst_diagnosis *d, const struct mst_meta *pod)
{
    return d->options.run ? mst_cluster_pod(d->cluster, pod->namespace_, pod->name) : MST_ROW_NONE;
}

/* A job ends with the last of its pods. Without a run, only the pod itself is examined. */
static void note_ending(struct mst_diagnosis *d, struct mst_holder *h, const struct mst_object *pod)
{
    const uint32_t row = row_of(d, &pod->u.meta);
    const struct mst_stall stall = mst_pod_crashes(d->scenario, pod)
                                       ? mst_pod_stall(d->scenario, pod, &d->arena)
                                       : mst_pod_unstarted(d->scenario, pod, &d->arena);
    struct mst_runtime runtime = { 0 };
    mst_runtime_update(&runtime, &pod->u.pod);
    const mst_ending ending =
        row != MST_ROW_NONE ? mst_ending_of(mst_run_endings(d->options.run), d->cluster, row).ending
        : stall.level > MST_STALL_WORKING ? MST_STAYS_UNSTARTED
        : runtime.service                 ? MST_STAYS_SERVICE
                                          : MST_ENDS;
    if (!h->bound || ending > h->ending) {
        h->ending = ending;
        h->why = ending == MST_STAYS_SERVICE     ? "is a service"
                 : ending == MST_STAYS_UNSTARTED ? "cannot start"
                                                 : "is only partly bound";
    }
    if (ending == MST_STAYS_TERMINATING)
        h->why = PHRASE(d, "is stuck terminating on %s", SYM_STR(d, pod->u.pod.spec.node_name).p);
    if (ending == MST_STAYS_UNSTARTED && stall.level > MST_STALL_WORKING)
        h->why = PHRASE(d, "cannot start (%.*s)", MST_ARG(stall.text));
    h->bound = h->has_pods = true;
    h->podless = false;
    h->priority = pod->u.pod.spec.priority.value;
}

/* A job without a bound pod ends if it fits once the others have ended. */
static mst_ending ending_of(struct mst_diagnosis *d, struct mst_holder *h)
{
    if (!h || h->bound || !h->pending || d->sums->steps <= 0)
        return h ? h->ending : MST_ENDS_UNKNOWN;
    const uint32_t row = row_of(d, &mst_facts_object(&d->facts, h->pending - 1)->u.meta);
    h->pending = 0;
    if (row == MST_ROW_NONE)
        return h->ending;
    struct mst_run *run = d->options.run;
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    const struct mst_ref job = mst_pod_entity(c, row);
    MST_AUTO(mst_arena) arena = { 0 };
    d->sums->steps -= c->pods.n + c->nodes.count;
    if (c->pods.v[row].node != MST_ROW_NONE ||
        mst_fits_without(run->engine, mst_endings_mask(mst_run_endings(run), c, &arena), &job, 1)) {
        h->ending = c->pods.v[row].runtime.service ? MST_STAYS_SERVICE : MST_ENDS;
        h->why = "is a service";
    } else if (c->nodes.count && !c->pods.v[row].gates.n) {
        h->ending = MST_STAYS_UNSTARTED;
        h->why = "does not fit even after the running jobs end";
        if (!run->options.config->extenders.n) { /* This detail is not worth a call to them. */
            struct mst_explanation e;
            mst_run_explain_cause(run, job, &arena, &e);
            h->why = PHRASE(d, "%s (%.*s)", h->why, MST_ARG(e.cause));
        }
    }
    return h->ending;
}

static void add_object(struct mst_diagnosis *d, uint32_t index, const struct mst_object *object)
{
    if (mst_facts_pending_pod(&d->facts, index)) {
        d->sums->of_pod[index] = mst_holder_of(d, "pod", &object->u.meta);
        d->sums->of_pod[index]->pending = index + 1;
        d->sums->of_pod[index]->podless = false;
        d->sums->of_pod[index]->has_pods = true;
    } else if (mst_sums_bound_pod(d, index)) {
        struct mst_holder *h = d->sums->of_pod[index] = mst_holder_of(d, "pod", &object->u.meta);
        const mst_requests requests = mst_sums_requests(d, &object->u.pod);
        note_ending(d, h, object);
        MST_EACH_ITEM (r, requests) {
            mst_sum_charge(d, mst_node_sum(d, object->u.pod.spec.node_name, r->name), h, r->amount);
            mst_sum_charge(d, mst_node_sum(d, MST_SYM_EMPTY, r->name), h, r->amount);
        }
    } else if (object->kind == MST_KIND_NODE) {
        const struct mst_node *node = &object->u.node;
        if (!node->unschedulable)
            mst_vec_push(&d->sums->nodes,
                         (struct mst_sums_node){ mst_sym_of(d->syms, node->meta.name), index });
        MST_EACH_ITEM (r, node->allocatable) {
            const int64_t amount = MST_MAX(amount_of(SYM_STR(d, r->name), &r->quantity), 0);
            struct mst_sum *all = mst_node_sum(d, MST_SYM_EMPTY, r->name);
            mst_node_sum(d, mst_sym_of(d->syms, node->meta.name), r->name)->capacity = amount;
            all->capacity = mst_sums_capped(all->capacity + amount);
        }
    }
}

void mst_sums_open(struct mst_diagnosis *d)
{
    if (d->sums)
        return;
    d->sums = MST_NEW(&d->arena, struct mst_sums);
    d->sums->of_pod = MST_NEW_N(&d->arena, struct mst_holder *, d->server->served.n);
    d->sums->steps = STEPS_MAX;
    for (uint32_t i = 0; i < d->server->served.n; i++)
        if (mst_facts_object(&d->facts, i))
            add_object(d, i, mst_facts_object(&d->facts, i));
    MST_EACH_ITEM (hold, d->holds) {
        struct mst_holder *h = mst_holder_of_hold(d, hold);
        if (hold->layer >= MST_LAYER_QUOTA && (hold->uncreated || hold->sibling) && !hold->passes &&
            h->ending <= MST_ENDS_UNKNOWN) {
            h->ending = MST_ENDS_UNKNOWN;
            h->why = "cannot create all of its pods";
            h->pending = 0;
            h->podless = false;
        }
    }
}

void mst_sums_close(struct mst_diagnosis *d)
{
    if (!d->sums)
        return;
    mst_map_done(&d->sums->sums);
    mst_map_done(&d->sums->holders);
    mst_vec_done(&d->sums->nodes);
    d->sums = NULL;
}

int64_t mst_sum_staying(struct mst_diagnosis *d, const struct mst_sum *sum)
{
    int64_t amount = 0;
    for (const struct mst_charge *c = sum->first; c; c = c->next)
        amount += ending_of(d, c->holder) == MST_ENDS ? 0 : c->amount;
    return amount;
}

/* ---- the judgement ---- */

void mst_bound_checks_done(struct mst_bound_checks *checks)
{
    mst_vec_done(&checks->list);
}

struct finding {
    struct mst_bound_check check;
    mst_wait_kind kind;
    const struct mst_holder *culprit; /* The wait is stuck or unknown because of it. */
    int64_t excess; /* So much is lacking once all holders that may end have ended. */
};

/* Adds holders to `awaited` until the request is within the limit. */
static struct finding examine(struct mst_diagnosis *d, const struct mst_bound_checks *checks,
                              struct mst_bound_check b, mst_holders *awaited)
{
    int64_t excess = b.requested + b.sum->used - b.limit, unknown = 0;
    const struct mst_holder *doubtful = NULL, *stuck = NULL;
    if (!b.requested || excess <= 0 || b.requested > b.limit)
        return (struct finding){ b, b.requested > b.limit ? MST_WAIT_FUTILE : MST_WAIT_NEEDLESS,
                                 NULL, 0 };
    const uint32_t earlier = d->sums->mark++;
    for (const struct mst_charge *c = b.sum->first; c && awaited->n; c = c->next)
        excess -= c->holder && c->holder->awaited > d->sums->first_mark ? c->amount : 0;
    for (const struct mst_charge *c = b.sum->first; c && excess > 0; c = c->next) {
        struct mst_holder *h = c->holder;
        if (h == checks->self && !checks->in_turns && !h->podless)
            continue;
        const mst_ending ending = ending_of(d, h);
        if (!h || ending == MST_ENDS_UNKNOWN || (h == checks->self && ending == MST_ENDS) ||
            (ending != MST_ENDS && b.preempts.set && h->priority < b.preempts.value)) {
            unknown += c->amount;
            doubtful = h;
        } else if (ending != MST_ENDS) {
            stuck = stuck && stuck->ending >= ending ? stuck : h;
        } else if (h->awaited <= d->sums->first_mark) {
            h->awaited = earlier + 1;
            mst_vec_push(awaited, h);
        }
        excess -= h && h->awaited > earlier ? c->amount : 0;
    }
    if (excess <= unknown)
        return (struct finding){ b, excess <= 0 ? MST_WAIT_ENDS : MST_WAIT_UNKNOWN, doubtful, 0 };
    return (struct finding){ b, stuck ? MST_WAIT_STUCK : MST_WAIT_FUTILE, stuck, excess - unknown };
}

static struct mst_str name_of(const struct mst_holder *h, const struct mst_holder *self)
{
    return h == self ? MST_STR("its own pods") : h->ns == self->ns ? h->job : h->key;
}

static const char *held_by(struct mst_diagnosis *d, const struct mst_sum *sum,
                           const struct mst_holder *self)
{
    struct mst_str names[NAMES_MAX];
    const uint32_t mark = ++d->sums->mark;
    uint32_t n = 0;
    for (const struct mst_charge *c = sum->first; c; c = c->next) {
        if (!c->holder || c->holder->awaited == mark)
            continue;
        c->holder->awaited = mark;
        if (n++ < NAMES_MAX)
            names[n - 1] = name_of(c->holder, self);
    }
    return n ? PHRASE(d, ", held by %s", mst_some_names((mst_strs){ names, n }, &d->arena)) : "";
}

static bool is_device(const struct mst_diagnosis *d, const struct mst_sum *sum)
{
    return strchr(SYM_TEXT(d, sum->key.resource), '/') != NULL;
}

static const char *amount_text(struct mst_diagnosis *d, const struct mst_sum *sum, int64_t amount)
{
    const struct mst_str resource = SYM_STR(d, sum->key.resource);
    if (sum->key.book != MST_BOOK_TEAM &&
        mst_share_unit(resource) > 1) /* The amount is in whole GPUs. */
        return PHRASE(d, "%lld", (long long)amount);
    return mst_share_amount_text(resource, amount, &d->arena).p;
}

static struct mst_wait describe(struct mst_diagnosis *d, const struct mst_holder *self,
                                const struct finding *f, const mst_holders *awaited)
{
    const struct mst_bound_check b = f->check;
    const char *resource =
        SYM_TEXT(d, b.sum->key.book == MST_BOOK_QUOTA ? b.sum->key.flavor : b.sum->key.resource);
    const char *limit = amount_text(d, b.sum, b.limit);
    const char *first;
    struct mst_wait w = { .kind = f->kind, .holders = held_by(d, b.sum, self) };
    w.cause = TEXT(d, "%s %s: %s requested %s, used %s, %s %s%s", b.owner,
                   b.requested > b.limit ? "is too small for it" : "has too little left", resource,
                   amount_text(d, b.sum, b.requested), amount_text(d, b.sum, b.sum->used),
                   b.field ? b.field : "capacity", limit, w.holders);
    if (f->kind == MST_WAIT_ENDS) {
        struct mst_str names[NAMES_MAX];
        w.awaited.v = MST_NEW_N(&d->arena, struct mst_str, awaited->n);
        for (uint32_t i = 0; i < awaited->n; i++) {
            w.awaited.v[w.awaited.n++] = awaited->v[i]->key;
            if (i < NAMES_MAX)
                names[i] = name_of(awaited->v[i], self);
        }
        first = PHRASE(d, MST_WAIT_FOR "%s" MST_TO_END,
                       mst_some_names((mst_strs){ names, awaited->n }, &d->arena));
    } else if (b.requested > b.limit) {
        first =
            PHRASE(d, "waiting will not help: shrink the job to at most %s %s", limit, resource);
    } else if (f->kind == MST_WAIT_FUTILE) {
        first = PHRASE(d, "waiting will not help: shrink the job by %s %s",
                       amount_text(d, b.sum, f->excess), resource);
    } else if (f->culprit == self && self->bound && self->ending <= MST_ENDS_UNKNOWN) {
        first = "it can follow its own pods only if they need not run together; if they must, "
                "shrink the job";
    } else if (!f->culprit) {
        first = MST_WAIT_IS_UNKNOWN
            "the input does not show all holders: add the pods and jobs of all namespaces";
    } else {
        first =
            PHRASE(d, "%s%s %s%s: have it %s",
                   f->kind == MST_WAIT_STUCK ? "waiting will not help, since "
                                             : MST_WAIT_IS_UNKNOWN,
                   f->culprit == self ? self->job.p : name_of(f->culprit, self).p, f->culprit->why,
                   f->kind == MST_WAIT_UNKNOWN && f->culprit->ending > MST_ENDS_UNKNOWN
                       ? " but may be preempted"
                       : "",
                   f->culprit->ending == MST_STAYS_SERVICE ? "scaled down"
                   : f->culprit->deadlocked                ? "deleted and submitted later"
                   : f->kind == MST_WAIT_STUCK             ? "repaired or stopped"
                   : f->culprit->podless
                       ? "checked, and delete the holders without pods that are left over"
                       : "checked");
    }
    int64_t needed = b.requested; /* A holder without pods occupies no node. */
    for (const struct mst_charge *c = b.sum->first; c; c = c->next)
        needed += c->holder && c->holder->podless ? 0 : c->amount;
    const char *last = b.sum->key.book == MST_BOOK_NODE && needed > b.limit ? ", or add nodes" : "";
    int64_t enough = b.requested + b.sum->used;
    if (b.sum->key.book == MST_BOOK_TEAM)
        enough = mst_share_round_up(SYM_STR(d, b.sum->key.resource), enough);
    if (b.field)
        last = PHRASE(d, ", or have the %s of %s raised to %s", b.field, b.owner,
                      amount_text(d, b.sum, enough));
    w.advice = TEXT(d, "%s%s%s", first, b.otherwise ? b.otherwise : "", last);
    return w;
}

struct mst_wait mst_wait_judge(struct mst_diagnosis *d, const struct mst_bound_checks *checks)
{
    struct finding worst = { 0 };
    mst_holders awaited = { 0 };
    d->sums->first_mark = d->sums->mark;
    for (uint32_t i = 0; i < checks->list.n; i++) {
        struct mst_sum *sum = checks->list.v[i].sum;
        sum->requested = mst_sums_capped((mst_nano)sum->requested + checks->list.v[i].requested);
    }
    /* Devices come first, because their holders mostly free enough of the rest. */
    for (uint32_t i = 0; i < 2 * checks->list.n; i++) {
        struct mst_bound_check b = checks->list.v[i % checks->list.n];
        if (i < checks->list.n && !is_device(d, b.sum))
            continue;
        b.requested = b.sum->requested;
        b.sum->requested = 0;
        const struct finding f = examine(d, checks, b, &awaited);
        worst = f.kind > worst.kind ? f : worst;
    }
    struct mst_wait w = { 0 };
    if (worst.kind)
        w = describe(d, checks->self, &worst, &awaited);
    mst_vec_done(&awaited);
    return w;
}

struct mst_wait mst_wait_of(mst_wait_kind kind, const char *cause, const char *advice)
{
    return (struct mst_wait){ kind, mst_str_of(cause), .advice = mst_str_of(advice) };
}

struct mst_wait mst_wait_unknown(struct mst_diagnosis *d, const char *missing, const char *see)
{
    return (struct mst_wait){ MST_WAIT_UNKNOWN,
                              .advice = TEXT(d, MST_WAIT_IS_UNKNOWN "%s: %s", missing, see) };
}

struct mst_wait mst_wait_unseen(struct mst_diagnosis *d, const char *object, const char *resource)
{
    return mst_wait_unknown(d, PHRASE(d, "the input lacks its %s", object),
                            PHRASE(d, "add %s to the dump, or get the permission to list them",
                                   resource));
}

void mst_wait_apply(struct mst_diagnosis *d, struct mst_hold *hold, struct mst_wait wait)
{
    hold->passes = wait.kind <= MST_WAIT_UNKNOWN;
    hold->advice = wait.advice;
    hold->awaited = wait.awaited;
    if (wait.cause.n)
        hold->cause = TEXT(d, "%s: %s", hold->short_cause.p, wait.cause.p);
}
