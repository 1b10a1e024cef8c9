/*
 * metrics_helper.c - see metrics_helper.h.
 */
#include "metrics_helper.h"

void metrics_world_init(struct world *w, bool upstream, const char *config)
{
    *w = (struct world){ .h = host_with(upstream, config, NULL) };
    mst_engine_free(w->h->engine);
    w->m = mst_sched_metrics_new(&w->h->config);
    w->h->stats = &w->stats;
}

void stop(struct world *w)
{
    host_free(w->h);
    mst_stats_done(&w->stats);
    mst_sched_metrics_free(w->m);
    mst_buf_done(&w->text);
}

void print(struct world *w)
{
    mst_sched_metrics_take(w->m, w->h->engine, &w->stats, 0.003);
    w->text.n = 0;
    mst_sched_metrics_print(w->m, w->h->engine, w->h->now, &w->text);
    mst_buf_char(&w->text, '\0');
}

void want(struct mst_test *t, struct world *w, const char *sample)
{
    char line[300];
    snprintf(line, sizeof(line), "\nscheduler_%s\n", sample);
    if (!strstr(w->text.p, line))
        t_fail(t, "no sample %s in\n%s", sample, w->text.p);
    else
        t_ok(t, true);
}
