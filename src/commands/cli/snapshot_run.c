/*
 * snapshot_run.c - see snapshot_run.h.
 */
#include "cli/snapshot_run.h"

#include "view/status_line.h"

int mst_snapshot_run_init(struct mst_run *run, struct mst_setup *setup, const struct mst_args *args,
                          struct mst_extender_client **ret_client)
{
    struct mst_err err;
    mst_status_line_show("loading the cluster");
    const mst_rc rc = mst_extender_client_new(&setup->config, ret_client, &err);
    const struct mst_run_options options = {
        .scenario = &setup->scenario,
        .config = &setup->config,
        .registry = &setup->registry,
        .log = mst_setup_log(setup),
        .random_ties = setup->random_ties,
        .seed = (uint64_t)setup->seed,
        .until_ns = 0,
        .moves_nothing = true,
        .send = mst_setup_send,
        .send_ctx = *ret_client,
    };
    if (rc || mst_run_init(run, &options, &err)) {
        mst_print_error("muster %s: %s\n", args->command->name, err.text);
        return MST_EXIT_BAD_INPUT;
    }
    setup->now_ns = &run->clock.now_ns;
    return MST_EXIT_OK;
}
