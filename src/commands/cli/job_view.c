/*
 * job_view.c - see job_view.h.
 */
#include "cli/job_view.h"

#include "cli/job_argument.h"
#include "cli/jobs_map_fetch.h"
#include "cli/published_maps.h"
#include "view/table.h"

static int answer_with_run(struct mst_job_view *v, int (*answer)(struct mst_job_view *view))
{
    MST_AUTO(mst_stored_jobs_map) own = { 0 };
    mst_run_load(&v->run);
    mst_diagnosis_init(&v->diagnosis,
                       &(struct mst_diagnosis_options){
                           .run = &v->run,
                           .now_s = v->setup->scenario.start_s,
                           .forecasts = true,
                           .brief_risks = v->published && !mst_args_has(v->args, "fresh") });
    v->uses_published = v->setup->live.needs != NULL;
    if (mst_jobs_map_fetch_if_confined(&v->setup->live, v->args, &own)) {
        v->published = &own.answers;
        v->uses_published = true;
    }
    if (v->uses_published)
        mst_job_list_init_with(&v->list, &v->diagnosis, v->published->user_label);
    else
        mst_job_list_init(&v->list, &v->diagnosis);
    v->scope = mst_scope_of(&v->setup->live, v->args);
    int code = mst_job_argument_select(v->args, &v->list, &v->scope);
    if (!code)
        code = answer(v);
    mst_job_list_done(&v->list);
    mst_diagnosis_done(&v->diagnosis);
    mst_run_done(&v->run);
    v->setup->now_ns = NULL;
    v->published = NULL;
    return code;
}

int mst_job_view_answer(struct mst_setup *setup, const struct mst_args *args,
                        int (*answer)(struct mst_job_view *view))
{
    return mst_job_view_answer_with(setup, args, NULL, answer);
}

int mst_job_view_answer_with(struct mst_setup *setup, const struct mst_args *args,
                             const struct mst_published *published,
                             int (*answer)(struct mst_job_view *view))
{
    struct mst_job_view view = { .args = args, .setup = setup, .published = published };
    struct mst_extender_client *client = NULL;
    if (!mst_explain_target_read(args, MST_STR_NONE, &(struct mst_explain_target){ 0 }))
        return MST_EXIT_BAD_INPUT;
    setup->live.diagnoses = true;
    int code = mst_setup_load(setup, args, true);
    if (!code)
        code = mst_snapshot_run_init(&view.run, setup, args, &client);
    if (!code)
        code = answer_with_run(&view, answer);
    mst_extender_client_free(client);
    return code;
}

void mst_job_view_tell_age(const struct mst_job_view *view)
{
    const bool has_age = view->list.rows.n || !view->list.diagnosis; /* Else the lack is live. */
    if (view->uses_published && has_age &&
        mst_is_alternative("table|wide", mst_args_text(view->args, "output", "table")))
        mst_published_tell_age(&view->list, view->published);
}

int mst_job_view_print(const struct mst_job_view *view)
{
    const char *format = mst_args_text(view->args, "output", "table");
    MST_AUTO(mst_buf) out = { 0 };
    MST_AUTO(mst_buf) footer = { 0 };
    if (mst_wants_json(view->args)) {
        mst_job_list_json(&view->list, &(struct mst_json_writer){ .out = &out, .indent = 2 });
        mst_buf_char(&out, '\n');
        return mst_print_answer(view->args, &out, nullptr);
    }
    if (strcmp(format, "name") == 0)
        mst_job_list_print_names(&view->list, &out);
    else
        mst_job_list_print(&view->list, strcmp(format, "wide") == 0, mst_colours_wanted(), &out);
    mst_job_list_print_footer(&view->list, strcmp(format, "table") == 0, &footer);
    return mst_print_answer(view->args, &out, &footer);
}
