/*
 * gen_reservations.c - gangs and pods reserve after seconds, since a world lasts only minutes.
 *
 * Some pods declare a run time. Nothing enforces it, so they also overrun.
 */
#include "sim.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    struct sim_world *w = &s->world;
    const bool brief = sim_chance(w, 40);
    w->reserve_after_s = 2;
    w->assumed_runtime_s = brief ? 150 : 1200;
    w->horizon_s = brief ? 300 : 3600;
    w->trusts_runtimes = sim_chance(w, 40);
    mst_buf_printf(args, "reserveAfter: 2s, assumedRuntime: %s, horizon: %s, trustRuntimes: %s, ",
                   brief ? "150s" : "20m", brief ? "5m" : "1h",
                   w->trusts_runtimes ? "true" : "false");
    if (s->o.seed % 3)
        mst_buf_printf(args, "drainAfter: %s, ", s->o.seed % 3 == 1 ? "0s" : "5m");
    if (sim_chance(w, 10))
        mst_buf_text(args, "standalonePods: false, ");
}

static void design(struct sim *s, struct sim_extras *extras)
{
    if (sim_chance(&s->world, 40))
        extras->deadline_s = 60 << sim_draw(&s->world, 6);
}

static void decorate(struct sim *s, const struct sim_pod *p, struct mst_pod *pod)
{
    (void)s;
    pod->spec.active_deadline_s =
        (struct mst_opt_int){ p->extras.deadline_s, p->extras.deadline_s > 0 };
}

const struct sim_feature sim_feature_reservations = {
    .name = "reservations",
    .percent = 55,
    .muster_only = true,
    .configure = configure,
    .design = design,
    .decorate = decorate,
};
