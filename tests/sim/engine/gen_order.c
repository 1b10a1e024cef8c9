/*
 * gen_order.c - jobs belong to several users, and some are older than their pods.
 */
#include "sim.h"

enum { USERS = 3 };

static void configure(struct sim *s, struct mst_buf *args)
{
    (void)args;
    s->world.gpus = true;
}

static void design(struct sim *s, struct sim_extras *extras)
{
    extras->user = sim_draw(&s->world, 1 + USERS);
    extras->age_s = sim_chance(&s->world, 25) ? sim_draw(&s->world, 100) : 0;
}

static void decorate(struct sim *s, const struct sim_pod *p, struct mst_pod *pod)
{
    struct sim_world *w = &s->world;
    if (p->extras.user)
        sim_label(w, &pod->meta, "scheduling.muster/user",
                  sim_name(&w->event, 'u', p->extras.user));
    if (!p->extras.age_s)
        return;
    mst_conditions *list = &pod->status.conditions;
    struct mst_condition *all = MST_NEW_N(&w->event, struct mst_condition, list->n + 1);
    for (uint32_t i = 0; i < list->n; i++)
        all[i] = list->v[i];
    list->v = all;
    all[list->n++] =
        (struct mst_condition){ .type = MST_STR(MST_COND_AGE),
                                .status = MST_STR("True"),
                                .last_transition = { .set = true,
                                                     .unix_s = p->created_s - p->extras.age_s } };
}

const struct sim_feature sim_feature_order = {
    .name = "order",
    .percent = 30,
    .muster_only = true,
    .configure = configure,
    .design = design,
    .decorate = decorate,
};
