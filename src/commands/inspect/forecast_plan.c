/*
 * forecast_plan.c - see forecast_plan.h.
 */
#include "inspect/forecast_plan.h"

#include "inspect/forecast_list.h"
#include "inspect/top.h"

enum { PLANNED_PODS_MAX = 50000 }; /* A long array could otherwise fill the browser. */

struct booked_pod {
    struct mst_booking booking;
    struct mst_str ns, job, node;
    struct mst_str group;    /* the root; absent for a standalone pod */
    struct mst_str requests; /* a JSON object */
};

struct mst_forecast_plan {
    struct mst_diagnosis *diagnosis;
    const struct mst_starts *starts;
    struct mst_top top; /* the columns of the forecast's cluster */
    struct mst_arena arena;
    MST_VEC(struct booked_pod) pods;
    struct mst_map open; /* from the id of a booking that has not ended to an index of `pods` */
    uint32_t planned_count;
    int64_t now_s;
    int64_t cut_s; /* Starts are missing from then on; 0: none is. */
};

/* ---- recording ---- */

static struct mst_str requests_of(struct mst_forecast_plan *plan, const struct mst_cluster *c,
                                  uint32_t row)
{
    MST_AUTO(mst_buf) json = { 0 };
    struct mst_json_writer w = { .out = &json };
    if (!plan->top.resources.n)
        mst_top_columns(&plan->top, c);
    mst_jw_object_begin(&w);
    for (uint32_t i = 0; i < plan->top.resources.n; i++) {
        const int64_t amount = mst_top_request(&plan->top, c, plan->top.resources.v[i], row);
        if (!amount)
            continue;
        mst_jw_key_str(&w, plan->top.names.v[i]);
        mst_jw_int(&w, amount);
    }
    mst_jw_object_end(&w);
    return mst_arena_str(&plan->arena, mst_buf_span(&json));
}

static void on_begin(void *ctx, const struct mst_run *run, uint32_t row,
                     const struct mst_booking *booking)
{
    struct mst_forecast_plan *plan = ctx;
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    const struct mst_pod *pod = &run->server.served.v[booking->id].object.u.pod;
    if (c->pods.v[row].per_node)
        return;
    if (!booking->running && plan->planned_count == PLANNED_PODS_MAX) {
        if (!plan->cut_s)
            plan->cut_s = booking->from_ns / MST_NS_PER_S;
        return;
    }
    plan->planned_count += !booking->running;
    const struct mst_ref entity = mst_pod_entity(c, row);
    struct booked_pod booked = {
        .booking = *booking,
        .ns = mst_sym_str(c->syms, pod->meta.namespace_),
        .job = mst_start_job_name(run, entity, pod, &plan->arena),
        .node = mst_sym_str(c->syms, pod->spec.node_name),
        .requests = requests_of(plan, c, row),
    };
    if (mst_ref_is_group(entity))
        booked.group = mst_arena_str(&plan->arena, mst_ref_meta(c, entity).name);
    mst_map_set(&plan->open, MST_KEY(booking->id), plan->pods.n);
    mst_vec_push(&plan->pods, booked);
}

static void on_end(void *ctx, uint32_t id, int64_t at_ns, bool evicted)
{
    struct mst_forecast_plan *plan = ctx;
    uint64_t index;
    if (!mst_map_get(&plan->open, MST_KEY(id), &index))
        return;
    mst_map_delete(&plan->open, MST_KEY(id));
    struct mst_booking *booking = &plan->pods.v[index].booking;
    booking->to_ns = at_ns;
    if (evicted)
        booking->end = MST_BOOKING_EVICTED;
    else if (booking->end == MST_BOOKING_UNKNOWN)
        booking->end = MST_BOOKING_ASSUMED;
}

struct mst_forecast_plan *mst_forecast_plan_new(struct mst_diagnosis *d,
                                                const struct mst_starts_options *options)
{
    struct mst_forecast_plan *plan = mst_calloc(1, sizeof(*plan));
    struct mst_starts_options watched = *options;
    watched.watch = (struct mst_booking_watch){ on_begin, on_end, plan };
    struct mst_starts *starts = mst_diagnosis_forecast(d, &watched);
    (void)mst_starts_by_job(starts);
    const struct mst_starts_summary summary = mst_starts_summary(starts);
    plan->diagnosis = d;
    plan->starts = starts;
    plan->now_s = summary.now_s;
    if (summary.stopped_s && (!plan->cut_s || summary.stopped_s < plan->cut_s))
        plan->cut_s = summary.stopped_s;
    return plan;
}

void mst_forecast_plan_free(struct mst_forecast_plan *plan)
{
    if (!plan)
        return;
    mst_top_done(&plan->top);
    mst_vec_done(&plan->pods);
    mst_map_done(&plan->open);
    mst_arena_done(&plan->arena);
    mst_free(plan);
}

/* ---- JSON ---- */

struct item {
    const struct booked_pod *first;
    MST_VEC(struct mst_str) nodes;
};

static int64_t seconds_until(const struct mst_forecast_plan *plan, int64_t at_ns)
{
    return MST_MAX(at_ns / MST_NS_PER_S - plan->now_s, (int64_t)0);
}

static bool has_time(const struct mst_forecast_plan *plan, const struct mst_start *start)
{
    return !start || (start->at_ns != MST_NEVER && !mst_start_blocker(plan->diagnosis, start));
}

/* Writes all keys of an item but its nodes. */
static void put_booking(const struct mst_forecast_plan *plan, const struct booked_pod *pod,
                        struct mst_json_writer *w)
{
    static const char *const ends[] = {
        [MST_BOOKING_UNKNOWN] = "unknown",
        [MST_BOOKING_DECLARED] = "declared",
        [MST_BOOKING_ASSUMED] = "assumed",
        [MST_BOOKING_EVICTED] = "evicted",
    };
    const struct mst_booking *booking = &pod->booking;
    mst_assert((booking->to_ns == MST_NEVER) == (booking->end == MST_BOOKING_UNKNOWN));
    mst_jw_put_str(w, "namespace", pod->ns);
    mst_jw_put_str(w, "job", pod->job);
    mst_jw_put_nonempty(w, "group", pod->group);
    if (!booking->running)
        mst_jw_put_int(w, "startsInSeconds", seconds_until(plan, booking->from_ns));
    if (booking->start && mst_start_closing(plan->starts, booking->start))
        mst_jw_put_bool(w, "awaitsRenewal", true);
    if (booking->to_ns != MST_NEVER)
        mst_jw_put_int(w, "endsInSeconds", seconds_until(plan, booking->to_ns));
    mst_jw_put_text(w, "end", ends[booking->end]);
    mst_jw_key(w, "podRequests");
    mst_jw_raw(w, pod->requests);
}

void mst_forecast_plan_json(const struct mst_forecast_plan *plan, const struct mst_ns_scope *scope,
                            struct mst_json_writer *w)
{
    MST_VEC(struct item) items = { 0 };
    MST_AUTO(mst_map) indexes = { 0 };
    MST_AUTO(mst_buf) key = { 0 };
    MST_EACH_ITEM (pod, plan->pods) {
        if (!mst_scope_has_job(scope, pod->ns, pod->job) || !has_time(plan, pod->booking.start))
            continue;
        struct mst_json_writer key_writer = { .out = &key };
        key.n = 0;
        mst_jw_object_begin(&key_writer);
        put_booking(plan, pod, &key_writer);
        uint64_t index = items.n;
        if (!mst_map_get(&indexes, mst_buf_span(&key), &index)) {
            mst_map_set(&indexes, mst_buf_span(&key), index);
            mst_vec_push(&items, (struct item){ .first = pod });
        }
        mst_assert(index < items.n);
        mst_vec_push(&items.v[index].nodes, pod->node);
    }
    mst_jw_put_object(w, "plan");
    if (plan->cut_s)
        mst_jw_put_int(w, "stopsInSeconds", plan->cut_s - plan->now_s);
    mst_jw_put_array(w, "items");
    MST_EACH_ITEM (item, items) {
        mst_jw_object_begin(w);
        put_booking(plan, item->first, w);
        mst_jw_put_strs(w, "nodes", item->nodes.v, item->nodes.n);
        mst_jw_object_end(w);
        mst_vec_done(&item->nodes);
    }
    mst_jw_array_end(w);
    mst_jw_object_end(w);
    mst_vec_done(&items);
}
