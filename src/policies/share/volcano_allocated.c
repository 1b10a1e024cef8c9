/*
 * volcano_allocated.c - status.allocated of Volcano's Queues: the requests of their bound pods.
 *
 * Volcano's webhook reads it: a Queue that has pods gets no first child, and cannot be deleted.
 */
#include "adapters/admission.h"
#include "base/sort.h"
#include "codec/doc.h"
#include "context/context.h"
#include "effects/queue_writes.h"
#include "share/ledger.h"
#include "share/volcano_queues.h"

#define PERIOD_NS (10 * MST_NS_PER_S)

typedef MST_VEC(struct mst_request) amounts;

struct queue {
    mst_sym name, uid;
    amounts status; /* as last seen or written */
};

struct mst_allocated {
    struct mst_map queues;       /* name -> struct queue */
    uint64_t generation, layout; /* of the ledger, at the last round */
    bool changed;
    int64_t next_ns;
};

static struct queue *queue_at(uint64_t value)
{
    return (struct queue *)(uintptr_t)value;
}

static void free_queue(struct queue *q)
{
    mst_vec_done(&q->status);
    mst_free(q);
}

struct mst_allocated *mst_allocated_new(void)
{
    return mst_calloc(1, sizeof(struct mst_allocated));
}

void mst_allocated_free(struct mst_allocated *s)
{
    const struct mst_map_entry *e;
    if (!s)
        return;
    for (uint32_t i = 0; mst_map_next(&s->queues, &i, &e);)
        free_queue(queue_at(e->value));
    mst_map_done(&s->queues);
    mst_free(s);
}

static struct mst_request *find(const amounts *list, mst_sym name)
{
    for (uint32_t i = 0; i < list->n; i++)
        if (list->v[i].name == name)
            return &list->v[i];
    return NULL;
}

static void add(amounts *list, mst_sym name, int64_t amount)
{
    struct mst_request *r = find(list, name);
    if (!r)
        mst_vec_push(list, (struct mst_request){ name, amount });
    else if (ckd_add(&r->amount, r->amount, amount))
        r->amount = INT64_MAX;
}

void mst_allocated_object(struct mst_allocated *s, struct mst_syms *syms,
                          const struct mst_object *object, bool exists)
{
    const struct mst_meta *meta = &object->u.meta;
    uint64_t old;
    if (object->kind != MST_KIND_VOLCANO_QUEUE)
        return;
    if (mst_map_get(&s->queues, meta->name, &old))
        free_queue(queue_at(old));
    if (!exists) {
        mst_map_delete(&s->queues, meta->name);
        return;
    }
    struct queue *q = mst_calloc(1, sizeof(*q));
    *q = (struct queue){ .name = mst_sym_of(syms, meta->name), .uid = mst_sym_of(syms, meta->uid) };
    mst_map_set(&s->queues, meta->name, (uintptr_t)q);
    s->changed = true;
    const struct mst_value *status = mst_value_at(object->source, "status.allocated");
    if (!status || status->type != MST_OBJECT)
        return;
    MST_EACH_MEMBER (key, status) {
        int64_t amount = -1; /* what cannot be read is written again */
        (void)mst_volcano_amount(key, &amount);
        add(&q->status, mst_sym_of(syms, mst_value_str(key)), amount);
    }
}

/* By team, descendants included. */
static amounts *count_pods(const struct mst_engine *engine, const struct mst_ledger *l)
{
    const struct mst_cluster *c = &engine->cluster;
    const mst_sym pods = mst_sym_of_text(engine->syms, "pods");
    amounts *sums = mst_calloc(l->tree->teams.n, sizeof(*sums));
    for (uint32_t t = l->tree->teams.n; t-- > 1;) {
        for (uint32_t i = 0; i < l->accounts[t].pods.n; i++) {
            const struct mst_pod_row *p = &c->pods.v[l->accounts[t].pods.v[i]];
            if (p->placeholder || !(p->assigned || p->assumed))
                continue;
            const struct mst_usage *usage = mst_cluster_usage(c, p->usage);
            add(&sums[t], pods, 1);
            for (uint32_t k = 0; k < usage->amounts.n; k++)
                if (usage->amounts.v[k].name != pods)
                    add(&sums[t], usage->amounts.v[k].name, usage->amounts.v[k].amount);
        }
        for (uint32_t k = 0; k < sums[t].n; k++)
            add(&sums[l->tree->teams.v[t].parent], sums[t].v[k].name, sums[t].v[k].amount);
    }
    return sums;
}

/* Zeros are as good as absent amounts. */
static bool covers(const amounts *a, const amounts *b)
{
    for (uint32_t i = 0; i < b->n; i++) {
        const struct mst_request *r = find(a, b->v[i].name);
        if ((r ? r->amount : 0) != b->v[i].amount)
            return false;
    }
    return true;
}

static int by_name(const void *a, const void *b, void *syms)
{
    return mst_str_cmp(mst_sym_str(syms, ((const struct mst_request *)a)->name),
                       mst_sym_str(syms, ((const struct mst_request *)b)->name));
}

static struct mst_str quantity_of(struct mst_str resource, int64_t amount, struct mst_arena *arena)
{
    const struct mst_quantity q = {
        .nano = (mst_nano)amount * (mst_str_is(resource, "cpu") ? 1000000 : 1000000000),
        .format = mst_str_is(resource, "memory") ? MST_BINARY_SI : MST_DECIMAL_SI,
    };
    return mst_quantity_text(&q, arena);
}

static void write_status(struct mst_engine *engine, struct queue *q, const amounts *sum)
{
    MST_AUTO(mst_buf) json = { 0 };
    struct mst_json_writer w = { .out = &json };
    for (uint32_t i = 0; i < q->status.n; i++)
        q->status.v[i].amount = 0;
    for (uint32_t i = 0; i < sum->n; i++)
        add(&q->status, sum->v[i].name, sum->v[i].amount);
    mst_sort(q->status.v, q->status.n, sizeof(*q->status.v), by_name, engine->syms);
    mst_jw_object_begin(&w);
    mst_jw_put_object(&w, "allocated");
    for (uint32_t i = 0; i < q->status.n; i++) {
        const struct mst_str name = mst_sym_str(engine->syms, q->status.v[i].name);
        const int64_t amount = q->status.v[i].amount;
        mst_jw_key_str(&w, name);
        if (amount)
            mst_jw_str(&w, quantity_of(name, amount, &engine->arena));
        else
            mst_jw_null(&w);
    }
    mst_jw_object_end(&w);
    mst_jw_object_end(&w);
    const struct mst_object_name object = { MST_KIND_VOLCANO_QUEUE, MST_SYM_NONE,
                                            mst_sym_str(engine->syms, q->name),
                                            mst_sym_str(engine->syms, q->uid) };
    mst_effect_queue_status(engine, &object, mst_buf_span(&json));
}

int64_t mst_allocated_poll(struct mst_allocated *s, struct mst_engine *engine)
{
    const struct mst_ledger *l = mst_ledger_of(engine);
    const struct mst_map_entry *e;
    s->changed |= s->generation != l->generation || s->layout != l->layout;
    if (!s->changed || !l->tree)
        return INT64_MAX;
    if (engine->now_ns < s->next_ns)
        return s->next_ns;
    amounts *sums = count_pods(engine, l);
    for (uint32_t i = 0; mst_map_next(&s->queues, &i, &e);) {
        struct queue *q = queue_at(e->value);
        const uint32_t team = mst_str_is(mst_sym_str(engine->syms, q->name), "root")
                                  ? MST_TEAM_ROOT
                                  : mst_team_find(l->tree, q->name);
        if (team != MST_TEAM_NONE &&
            !(covers(&q->status, &sums[team]) && covers(&sums[team], &q->status)))
            write_status(engine, q, &sums[team]);
    }
    for (uint32_t t = 0; t < l->tree->teams.n; t++)
        mst_vec_done(&sums[t]);
    mst_free(sums);
    s->generation = l->generation;
    s->layout = l->layout;
    s->changed = false;
    s->next_ns = engine->now_ns + PERIOD_NS;
    return INT64_MAX;
}
