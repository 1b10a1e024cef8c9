/*
 * answers.c - answers about claims on a node, computed once for all nodes with equal devices and
 * state.
 *
 * Invariants: an answer refers to requests and devices by position, so it holds on each such node.
 */
#include "cluster/copy.h"
#include "dra/allocator_internal.h"

enum { ANSWER_STEPS = 20, KEY_BYTES_PER_STEP = 8 };

/* An extended resource claim is made anew for each query, so it is known by its requests. */
static void put_plan(struct mst_buf *key, const struct mst_plan *plan)
{
    mst_put_i64(key, plan->serial ? (int64_t)plan->serial : -(int64_t)plan->requests.n);
    for (uint32_t i = 0; !plan->serial && i < plan->requests.n; i++) {
        mst_assert(plan->requests.v[i].n == 1 && !plan->requests.v[i].v->selectors.n);
        mst_put_u32(key, plan->requests.v[i].v->spec->class_name);
        mst_put_i64(key, plan->requests.v[i].v->count);
    }
}

static void begin_key(struct mst_buf *key, const struct mst_devices *d, mst_question question)
{
    key->n = 0;
    mst_put_u32(key, question);
    mst_put_i64(key, (int64_t)d->inventory_version); /* which also keeps the classes' names */
}

struct mst_str mst_plan_key(const struct mst_devices *d, const struct mst_plan *plan,
                            const struct mst_pool *pool)
{
    struct mst_buf *key = &d->budget->plan_key;
    begin_key(key, d, MST_ASK_USES);
    put_plan(key, plan);
    mst_put_u32(key, pool != NULL);
    for (uint32_t i = 0; pool && i < pool->slices.n; i++)
        mst_put_i64(key, (int64_t)pool->slices.v[i]->serial);
    return mst_buf_span(key);
}

/* The attributes that the plan's selectors and constraints read. False if it was cut off. */
static bool add_reads(const struct mst_devices *d, const struct mst_plan *plan, uint64_t *reads)
{
    begin_key(&d->budget->plan_key, d, MST_ASK_READS);
    put_plan(&d->budget->plan_key, plan);
    const struct mst_str key = mst_buf_span(&d->budget->plan_key);
    const uint64_t *known = mst_memo_get(d, key);
    uint64_t mine = known ? *known : 0;
    for (uint32_t i = 0; !known && i < plan->requests.n; i++) {
        const mst_options options = plan->requests.v[i];
        for (const struct mst_option *o = options.v; o < options.v + options.n; o++)
            if (!mst_selectors_read(d, o->selectors, &mine) ||
                (o->klass && !mst_selectors_read(d, o->klass->selectors, &mine)))
                return false;
    }
    for (uint32_t i = 0; !known && i < plan->constraints.n; i++)
        mine |= mst_cel_name_bits(mst_dra_text(d, plan->constraints.v[i].attribute));
    if (!known)
        *(uint64_t *)mst_memo_add(d, key, sizeof(mine)) = mine;
    *reads |= mine;
    return true;
}

const void *mst_answer_find(const struct mst_allocator *a, mst_question question,
                            struct mst_pending_answer *out)
{
    const struct mst_devices *d = a->devices;
    struct mst_buf *key = &d->budget->node_key;
    uint64_t reads = 0, node[2];
    bool remote = false;
    *out = (struct mst_pending_answer){ .refusals = d->budget->meter.refusals };
    begin_key(key, d, question);
    mst_put_i64(key, a->steps);
    for (uint32_t i = 0; i < a->wanted_count; i++) {
        if (!add_reads(d, a->wanted[i].plan, &reads))
            return NULL;
        put_plan(key, a->wanted[i].plan);
        remote |= mst_map_count(&d->remote_pools) && mst_plan_is_remote(d, a->wanted[i].plan);
    }
    for (uint32_t i = 0; question == MST_ASK_TIGHTEST && i < a->pick_count; i++)
        mst_buf_char(key, mst_allocator_tightens(a, a->picks[i].pool)); /* differs by profile */
    mst_node_fingerprint(d, a->node, reads, remote, node);
    mst_buf_add(key, node, sizeof(node));
    out->key = mst_buf_span(key);
    const void *known = mst_memo_get(d, out->key);
    int64_t steps = ANSWER_STEPS + (int64_t)key->n / KEY_BYTES_PER_STEP;
    for (uint32_t i = 0; !known && i < a->wanted_count; i++)
        steps += a->wanted[i].plan->requests.n;
    if (!known)
        (void)mst_budget_take(d, steps);
    return known;
}

bool mst_answer_is_cut_off(const struct mst_devices *d, const struct mst_pending_answer *answer)
{
    return d->budget->meter.refusals != answer->refusals;
}

/* ---- the search ---- */

#define ABSENT UINT32_MAX

struct position {
    uint32_t wanted, request, option;
    struct mst_cursor device; /* each part may be ABSENT */
    bool counted;
};

struct search_answer {
    mst_device_outcome outcome;
    mst_fault_kind fault;
    uint32_t fault_index, count;
    int64_t fault_devices;   /* the count of its option, which `All` derives from the node */
    struct position picks[]; /* of an error: where it arose */
};

static struct position position_of(const struct mst_allocator *a,
                                   const struct mst_device_pick *pick)
{
    const struct mst_plan *plan = pick->wanted->plan;
    struct position at = { .wanted = (uint32_t)(pick->wanted - a->wanted),
                           .device = { ABSENT, ABSENT, ABSENT },
                           .counted = pick->counted };
    for (;; at.request++) {
        mst_assert(at.request < plan->requests.n);
        const mst_options options = plan->requests.v[at.request];
        for (at.option = 0; at.option < options.n && &options.v[at.option] != pick->option;)
            at.option++;
        if (at.option < options.n)
            break;
    }
    if (pick->pool)
        at.device.pool = (uint32_t)(pick->pool - a->node->pools.v);
    if (!pick->pool || !pick->offer)
        return at;
    for (uint32_t i = 0; i < pick->pool->slices.n; i++)
        if (pick->pool->slices.v[i] == pick->offer->slice)
            at.device.slice = i;
    at.device.device = (uint32_t)(pick->offer - pick->offer->slice->offers);
    return at;
}

static struct mst_option *option_at(const struct mst_allocator *a, const struct position *at)
{
    return &a->wanted[at->wanted].plan->requests.v[at->request].v[at->option];
}

static struct mst_device_pick pick_at(const struct mst_allocator *a, const struct position *at)
{
    struct mst_device_pick pick = { .wanted = &a->wanted[at->wanted],
                                    .option = option_at(a, at),
                                    .counted = at->counted };
    if (at->device.pool == ABSENT)
        return pick;
    mst_assert(at->device.pool < a->node->pools.n);
    pick.pool = &a->node->pools.v[at->device.pool];
    if (at->device.slice == ABSENT)
        return pick;
    mst_assert(at->device.slice < pick.pool->slices.n);
    const struct mst_slice *slice = pick.pool->slices.v[at->device.slice];
    mst_assert(at->device.device < slice->spec->devices.n);
    pick.offer = &slice->offers[at->device.device];
    return pick;
}

static void remember(const struct mst_allocator *a, struct mst_str key, mst_device_outcome outcome)
{
    const bool error = outcome == MST_DEVICES_ERROR;
    const uint32_t count = outcome == MST_DEVICES_FIT ? a->pick_count : error;
    struct search_answer *answer =
        mst_memo_add(a->devices, key, sizeof(*answer) + count * sizeof(struct position));
    answer->outcome = outcome;
    answer->count = count;
    for (uint32_t i = 0; i < count; i++)
        answer->picks[i] = position_of(a, error ? &a->fault.at : &a->picks[i]);
    if (!error)
        return;
    answer->fault = a->fault.kind;
    answer->fault_index = a->fault.index;
    answer->fault_devices = a->fault.at.option->count;
}

static mst_device_outcome recall(struct mst_allocator *a, const struct search_answer *answer)
{
    a->pick_count = 0;
    if (answer->outcome == MST_DEVICES_ERROR) {
        a->fault =
            (struct mst_fault){ answer->fault, pick_at(a, answer->picks), answer->fault_index };
        option_at(a, answer->picks)->count = answer->fault_devices;
        return answer->outcome;
    }
    for (; a->pick_count < answer->count; a->pick_count++)
        a->picks[a->pick_count] = pick_at(a, &answer->picks[a->pick_count]);
    return answer->outcome;
}

mst_device_outcome mst_answer_search(struct mst_allocator *a)
{
    struct mst_pending_answer pending;
    mst_assert(!a->visitor);
    if (!a->wanted_count)
        return mst_allocate(a);
    const struct search_answer *known = mst_answer_find(a, MST_ASK_SEARCH, &pending);
    if (known)
        return recall(a, known);
    if (mst_answer_is_cut_off(a->devices, &pending))
        return MST_DEVICES_CUT_OFF;
    a->devices->budget->work.searches++;
    const mst_device_outcome outcome = mst_allocate(a);
    if (mst_answer_is_cut_off(a->devices, &pending))
        return MST_DEVICES_CUT_OFF;
    remember(a, pending.key, outcome);
    return outcome;
}

void mst_answer_tighten(struct mst_allocator *a)
{
    struct mst_pending_answer pending;
    bool divided = false;
    for (const struct mst_device_pick *p = a->picks; p < a->picks + a->pick_count; p++)
        divided |= p->offer->device->consumes.n || mst_offer_shared(a->devices, p->offer);
    if (!divided)
        return;
    const struct search_answer *known = mst_answer_find(a, MST_ASK_TIGHTEST, &pending);
    if (known)
        (void)recall(a, known);
    if (known || mst_answer_is_cut_off(a->devices, &pending))
        return;
    mst_allocation_tighten(a);
    if (!mst_answer_is_cut_off(a->devices, &pending))
        remember(a, pending.key, MST_DEVICES_FIT);
}

/* ---- selectors ---- */

const bool *mst_answer_selectable(const struct mst_allocator *a)
{
    struct mst_pending_answer pending;
    const bool *known = mst_answer_find(a, MST_ASK_SELECTABLE, &pending);
    if (known || mst_answer_is_cut_off(a->devices, &pending))
        return known;
    MST_VEC(bool) selectable = { 0 };
    const struct mst_offer *offer;
    for (struct mst_cursor at = { 0 }; (offer = mst_offer_next(a->node, &at));) {
        bool any = false;
        for (uint32_t i = 0; i < a->wanted_count && !any; i++)
            any = mst_plan_may_select(a->devices, a->wanted[i].plan, offer);
        mst_vec_push(&selectable, any);
    }
    bool *answer = mst_answer_is_cut_off(a->devices, &pending)
                       ? NULL
                       : mst_memo_add(a->devices, pending.key, selectable.n + 1);
    if (answer && selectable.n)
        memcpy(answer, selectable.v, selectable.n);
    mst_vec_done(&selectable);
    return answer;
}
