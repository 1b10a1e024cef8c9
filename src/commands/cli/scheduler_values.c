/*
 * scheduler_values.c - see scheduler_values.h.
 */
#include "cli/scheduler_values.h"

#include "cli/config_edit.h"
#include "config/chart_values.h"
#include "config/queue_args.h"
#include "teams/document.h"

/* Until muster is installed no pod names it, so a dry run under that name alone would be idle. */
static const struct mst_value *with_present_scheduler(const struct mst_setup *setup,
                                                      const struct mst_value *values,
                                                      struct mst_arena *arena)
{
    const struct mst_value *names = mst_value_at(values, "extraSchedulerNames");
    if (setup->config.profiles.n > 1 || (names && names->n))
        return values;
    mst_log(mst_setup_log(setup), 0,
            "Dry run: also deciding about the pods of default-scheduler, because the values have "
            "no extraSchedulerNames");
    struct mst_doc *root = mst_doc_of(arena, values);
    mst_doc_append(arena, mst_doc_at(arena, root, "extraSchedulerNames", MST_ARRAY), MST_STRING)
        ->text = MST_STR("default-scheduler");
    return mst_doc_tape(root, arena);
}

/* In a cluster the list can be mended while the jobs are held. A file is read only once. */
static bool check_pool_label(const struct mst_setup *setup, const struct mst_args *args,
                             struct mst_str queues)
{
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_team_tree *tree = mst_team_document_read(setup->syms, queues, &diags);
    const bool lacks = tree && tree->pools_line && !mst_config_queues(&setup->config).pool_label.n;
    mst_team_tree_free(tree);
    if (lacks)
        mst_usage_error(args->command, "flag --config: queues.list uses pools; name their node "
                                       "label in queues.poolLabel");
    return !lacks;
}

bool mst_scheduler_values_apply(struct mst_setup *setup, const struct mst_args *args,
                                struct mst_buf *ret_queues)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_diags) shown = { 0 };
    if (!setup->configured)
        return true;
    const struct mst_value *values =
        mst_chart_values(mst_arena_str(&arena, mst_buf_span(&setup->config_text)), &arena);
    if (!values)
        return true;
    if (!mst_args_bool(args, "dry-run", false)) {
        mst_usage_error(args->command, "flag --config: give the chart's values to helm, or add "
                                       "--dry-run to try them without writing to the cluster");
        return false;
    }
    const struct mst_value *list = mst_value_at(values, "queues.list");
    if (list && list->n) {
        mst_doc_write(mst_doc_of(&arena, list), &(struct mst_json_writer){ .out = ret_queues });
        if (!check_pool_label(setup, args, mst_buf_span(ret_queues)))
            return false;
    }
    const struct mst_value *config = mst_chart_config(with_present_scheduler(setup, values, &arena),
                                                      setup->config.upstream, &arena, &shown);
    if (config && mst_config_edit_commit(setup, mst_doc_of(&arena, config), &shown))
        return true;
    mst_diags_show(&shown);
    return false;
}
