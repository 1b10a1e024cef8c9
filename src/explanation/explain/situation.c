/*
 * situation.c - the text of a forecast.
 */
#include "explain/situation.h"

void mst_forecast_describe(struct mst_forecast *f, struct mst_str cause, struct mst_arena *arena)
{
    if (!f->checked)
        return;
    if (f->fit < f->pods || cause.n)
        f->text = mst_arena_printf(arena, "%s%u of %u pod%s would fit%s%.*s",
                                   f->fit && f->fit < f->pods ? "only " : "", f->fit, f->pods,
                                   mst_plural(f->pods), cause.n ? ": " : "", MST_ARG(cause));
    else
        f->text = f->pods == 1   ? MST_STR("the pod would fit")
                  : f->pods == 2 ? MST_STR("both pods would fit")
                                 : mst_arena_printf(arena, "all %u pods would fit", f->pods);
    if (f->evictions)
        f->text = mst_arena_printf(arena, "%s, by evicting %u pod%s", f->text.p, f->evictions,
                                   mst_plural(f->evictions));
}
