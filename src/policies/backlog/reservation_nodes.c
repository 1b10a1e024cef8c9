/*
 * reservation_nodes.c - the nodes of a plan as a stored fact, and back.
 *
 * The fact is "n1 n2*4" for equal members, and else "n1 n2 for pods like w-0, n3 for pods like ps".
 */
#include "api/api.h"
#include "backlog/backlog_internal.h"
#include "backlog/facts.h"
#include "base/sort.h"

#define LIKE " for pods like "

enum { NODES_BYTES_MAX = 2048 };

/* Returns for how many members there was space. */
static uint32_t print_names(mst_strs names, struct mst_buf *text)
{
    uint32_t done = 0;
    mst_sort_strs(names.v, names.n);
    while (done < names.n && (!done || text->n < NODES_BYTES_MAX)) {
        uint32_t count = 1;
        while (done + count < names.n && mst_str_eq(names.v[done], names.v[done + count]))
            count++;
        mst_buf_printf(text, "%s%.*s", done ? " " : "", MST_ARG(names.v[done]));
        if (count > 1)
            mst_buf_printf(text, "*%u", count);
        done += count;
    }
    return done;
}

struct mst_str mst_reserved_nodes_text(struct mst_engine *engine, const struct mst_waiter *w)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_start_plan *plan = &w->reservation.plan;
    const bool one_size = mst_waiter_has_one_size(c, w);
    bool *listed = MST_NEW_N(&engine->arena, bool, plan->holds.n);
    mst_strs names = { MST_NEW_N(&engine->arena, struct mst_str, plan->holds.n), 0 };
    MST_AUTO(mst_buf) text = { 0 };
    uint32_t printed = 0;
    for (uint32_t i = 0; i < plan->holds.n && text.n < NODES_BYTES_MAX; i++) {
        if (listed[i])
            continue;
        const uint32_t example = plan->holds.v[i].pod;
        names.n = 0;
        for (uint32_t k = i; k < plan->holds.n; k++) {
            if (c->pods.v[plan->holds.v[k].pod].usage != c->pods.v[example].usage)
                continue;
            listed[k] = true;
            names.v[names.n++] = mst_sym_str(engine->syms, plan->holds.v[k].node);
        }
        mst_buf_text(&text, i ? ", " : "");
        printed += print_names(names, &text);
        if (!one_size)
            mst_buf_printf(&text, LIKE "%.*s", MST_ARG(mst_ref_meta(c, mst_pod_ref(example)).name));
    }
    if (printed < plan->holds.n)
        mst_buf_printf(&text, ", +%u", plan->holds.n - printed);
    return mst_arena_str(&engine->arena, mst_buf_span(&text));
}

struct reading {
    const struct mst_cluster *cluster;
    const struct mst_popped *popped;
    bool *placed; /* by index into the pods of `popped` */
    struct mst_start_plan *plan;
};

/* Returns the member with that name, any member without a name, or NULL. */
static const struct mst_pod_row *example_of(const struct reading *r, struct mst_str name)
{
    for (uint32_t i = 0; i < r->popped->pod_count; i++) {
        const uint32_t pod = r->popped->pods[i];
        if (!name.n || mst_str_eq(mst_ref_meta(r->cluster, mst_pod_ref(pod)).name, name))
            return &r->cluster->pods.v[pod];
    }
    return NULL;
}

static void read_size(const struct reading *r, struct mst_str text)
{
    const struct mst_cluster *c = r->cluster;
    struct mst_str names = mst_message_take(&text, LIKE);
    const struct mst_pod_row *example = example_of(r, text);
    for (uint32_t next = 0; example && names.n;) {
        struct mst_str word = mst_message_take(&names, " ");
        const mst_sym node = mst_sym_find(c->syms, mst_message_take(&word, "*"));
        int64_t count = 1;
        if (mst_nodes_row(&c->nodes, node) == MST_ROW_NONE ||
            (word.p && !mst_str_int64(word, &count)))
            continue;
        for (; count > 0 && next < r->popped->pod_count; next++) {
            const uint32_t pod = r->popped->pods[next];
            if (r->placed[next] || c->pods.v[pod].usage != example->usage)
                continue;
            r->placed[next] = true;
            mst_vec_push(&r->plan->holds, (struct mst_member_hold){ .pod = pod, .node = node });
            count--;
        }
    }
}

void mst_reserved_nodes_read(const struct mst_cluster *c, const struct mst_popped *popped,
                             struct mst_str fact, struct mst_start_plan *plan)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct reading r = { c, popped, MST_NEW_N(&arena, bool, popped->pod_count), plan };
    while (fact.n)
        read_size(&r, mst_message_take(&fact, ", "));
}
