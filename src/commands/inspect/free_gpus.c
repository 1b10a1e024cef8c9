/*
 * free_gpus.c - see free_gpus.h.
 */
#include "inspect/free_gpus.h"

#include "base/sort.h"
#include "explain/idle.h"
#include "packing/models.h"
#include "packing/usable.h"
#include "view/table.h"

constexpr uint32_t MODELS_MAX = 32;

/* Amounts are thousandths of a card. */
struct model {
    struct mst_str name, resource;
    int64_t total, free, kept, most;
};

struct survey {
    const struct mst_cluster *cluster;
    struct mst_idle idle;
    struct mst_map index; /* of `models`, by the symbols of name and resource */
    MST_VEC(struct model) models;
};

static bool is_reported(const struct survey *s, const struct mst_accelerator *accelerator)
{
    MST_EACH_ITEM (known, s->idle.accelerators)
        if (mst_str_eq(known->name, mst_sym_str(s->cluster->syms, accelerator->name)))
            return true;
    return false;
}

static struct model *model_of(struct survey *s, mst_sym name, mst_sym resource)
{
    const mst_sym key[] = { name, resource };
    uint64_t at = s->models.n;
    if (!mst_map_get(&s->index, MST_KEY(key), &at)) {
        mst_map_set(&s->index, MST_KEY(key), at);
        mst_vec_push(&s->models,
                     (struct model){ .name = mst_sym_str(s->cluster->syms, name),
                                     .resource = mst_sym_str(s->cluster->syms, resource) });
    }
    return &s->models.v[at];
}

/* The reasons are those of the whole node, so each of its accelerators is bounded by them. */
static void add_node(struct survey *s, uint32_t row, const struct mst_accelerator *accelerator)
{
    const struct mst_cards cards = mst_accelerator_cards(s->cluster, accelerator, row);
    if (!cards.total)
        return;
    const int64_t *milli = s->idle.nodes[row].milli;
    const int64_t total = 1000 * (int64_t)cards.total;
    const int64_t free = MST_MIN(mst_cards_idle(&cards) * 1000 / MST_CARD,
                                 milli[MST_IDLE_UNWANTED] + milli[MST_IDLE_STRANDED]);
    const int64_t kept = milli[MST_IDLE_RESERVED] + milli[MST_IDLE_HELD] + milli[MST_IDLE_CLOSING];
    struct model *model =
        model_of(s, mst_accelerator_model(&s->cluster->nodes, row), accelerator->name);
    model->total += total;
    model->free += free;
    model->kept += MST_MIN(kept, total - free);
    model->most = MST_MAX(model->most, free);
}

static int by_total(const void *a, const void *b, void *)
{
    const struct model *x = a, *y = b;
    if (x->total != y->total)
        return x->total > y->total ? -1 : 1;
    const int order = mst_str_cmp(x->name, y->name);
    return order ? order : mst_str_cmp(x->resource, y->resource);
}

static void print_models(const struct survey *s, struct mst_buf *out)
{
    static const struct mst_column columns[] = {
        { "MODEL", false, 0 },           { "RESOURCE", false, 0 }, { "FREE", true, 0 },
        { "MOST-ON-ONE-NODE", true, 0 }, { "KEPT-IDLE", true, 0 }, { "TOTAL", true, 0 },
    };
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns), .gap = 2 };
    for (uint32_t i = 0; i < MST_MIN(s->models.n, MODELS_MAX); i++) {
        const struct model *model = &s->models.v[i];
        const int64_t amounts[] = { model->free, model->most, model->kept, model->total };
        mst_table_add(&table, MST_STYLE_PLAIN, model->name);
        mst_table_add(&table, MST_STYLE_PLAIN, model->resource);
        for (size_t k = 0; k < MST_COUNT(amounts); k++)
            mst_table_addf(&table, MST_STYLE_PLAIN, "%.15g", (double)amounts[k] / 1000);
    }
    mst_table_print(&table, false, out);
    mst_table_done(&table);
    if (s->models.n > MODELS_MAX)
        mst_buf_printf(out, "The %u rarest models are left out.\n", s->models.n - MODELS_MAX);
}

void mst_free_gpus_print(struct mst_run *run, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_installation *installation = &run->server.scenario->admission.installation;
    struct survey s = { .cluster = mst_engine_cluster(run->engine),
                        .idle = mst_idle_of(run->engine, run->clock.start_ns, &arena) };
    const struct mst_nodes *nodes = &s.cluster->nodes;
    const struct mst_accelerators all =
        mst_accelerators_find(s.cluster,
                              mst_framework_accelerators(mst_engine_framework(run->engine, 0)));
    for (const struct mst_accelerator *a = all.v; a < all.v + all.n; a++) {
        if (!is_reported(&s, a))
            continue;
        for (uint32_t row = 0; row < nodes->count; row++) {
            const struct mst_label_set set = nodes->label_sets.v[nodes->label_set[row]];
            if (mst_installation_has_node(installation,
                                          (mst_labels){ (struct mst_label *)set.v, set.n }))
                add_node(&s, row, a);
        }
    }
    mst_sort(s.models.v, s.models.n, sizeof(*s.models.v), by_total, NULL);
    if (s.models.n)
        print_models(&s, out);
    mst_vec_done(&s.models);
    mst_map_done(&s.index);
}
