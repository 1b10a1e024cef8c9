/*
 * web_state.c - see web_state.h.
 */
#include "cli/web_state.h"

#include "cli/redacted.h"
#include "cli/snapshot_run.h"
#include "cli/web_accounts.h"
#include "inspect/next_pods.h"
#include "inspect/web_json.h"

void mst_web_state_free(struct mst_web_state *state)
{
    if (!state)
        return;
    mst_job_list_done(&state->jobs);
    mst_diagnosis_done(&state->diagnosis);
    if (state->run.engine)
        mst_run_done(&state->run);
    mst_extender_client_free(state->extenders);
    mst_setup_done(&state->setup);
    mst_map_done(&state->carried);
    mst_map_done(&state->stamps);
    mst_deflated_done(&state->deflated);
    mst_buf_done(&state->accounts);
    mst_buf_done(&state->notes);
    mst_buf_done(&state->messages);
    mst_buf_done(&state->model);
    mst_free(state);
}

static void add_notes(struct mst_web_state *state)
{
    uint32_t count;
    const struct mst_str *notes = mst_snapshot_notes(state->snapshot, &count);
    if (!state->shared)
        for (uint32_t i = 0; i < count; i++)
            mst_buf_printf(&state->messages, "%.*s\n", MST_ARG(notes[i]));
    else if (count)
        mst_buf_text(&state->messages, "Some kinds of objects cannot be listed, so answers may be "
                                       "incomplete. The log of muster ui names them.\n");
}

static bool read_input(struct mst_web_state *state)
{
    struct mst_setup *setup = &state->setup;
    if (!mst_setup_init(setup, state->args))
        return false;
    setup->messages = &state->messages;
    struct mst_snapshot *redacted = state->shared ? mst_redacted_snapshot(state->snapshot) : NULL;
    if (state->shared && !redacted) {
        mst_buf_text(&state->messages, "a response of the cluster is no JSON\n");
        return false;
    }
    if (state->snapshot) {
        add_notes(state);
        setup->live = (struct mst_live){ .read = true,
                                         .read_s = state->read_s,
                                         .snapshot = redacted ? redacted : state->snapshot };
    }
    const int code = mst_setup_load(setup, state->args, true);
    setup->live.snapshot = NULL;
    mst_snapshot_free(redacted);
    if (code)
        return false;
    if (state->snapshot)
        mst_web_accounts_json(state->snapshot, setup->scenario.scheduler_namespace, state->read_s,
                              &state->accounts, &state->messages);
    return mst_snapshot_run_init(&state->run, setup, state->args, &state->extenders) == MST_EXIT_OK;
}

/* Whether the input has pods that no API server has: only an attempt says where they would run. */
static bool has_written_pods(const struct mst_facts *facts)
{
    for (uint32_t i = 0; i < facts->server->served.n; i++)
        if (mst_facts_pending_pod(facts, i) && !mst_facts_stored(facts, i))
            return true;
    return false;
}

static void describe(struct mst_web_state *state)
{
    MST_AUTO(mst_history) history = { 0 };
    MST_AUTO(mst_buf) files = { 0 };
    const int64_t now_s = state->setup.scenario.start_s;
    mst_run_load(&state->run);
    mst_diagnosis_init(&state->diagnosis,
                       &(struct mst_diagnosis_options){
                           .run = &state->run, .now_s = now_s, .forecasts = !state->forecast });
    const bool simulated = has_written_pods(&state->diagnosis.facts);
    if (simulated) {
        mst_diagnosis_attempt(&state->diagnosis);
        mst_diagnosis_drop_started(&state->diagnosis);
    }
    mst_history_sample(&history, &state->run, 0);
    mst_buf_str(&state->messages, mst_buf_span(&state->notes));
    const struct mst_web_model model = {
        .mode = simulated ? MST_WEB_FILES : MST_WEB_CLUSTER,
        .diagnosis = &state->diagnosis,
        .run = &state->run,
        .history = &history,
        .files = mst_args_all(state->args, "filename", &files),
        .server = state->server,
        .notes = mst_buf_span(&state->messages),
        .now_s = now_s,
        .earlier = state->forecast ? &state->forecast->jobs : NULL,
        .ret_jobs = &state->jobs,
        .ret_carried = &state->carried,
        .ret_stamps = &state->stamps,
        .accounts = mst_buf_span(&state->accounts),
    };
    mst_web_model_json(&model, &state->model);
    state->deflated = mst_deflate(mst_buf_span(&state->model));
}

void mst_web_state_load(struct mst_web_state *state)
{
    state->loaded = read_input(state);
    if (state->loaded)
        describe(state);
}

bool mst_web_state_has(struct mst_web_state *state, struct mst_web_question q)
{
    struct mst_web_subject subject;
    return mst_web_subject_find(&state->diagnosis, q.kind, q.ns, q.name, &subject);
}

uint64_t mst_web_state_stamp(const struct mst_web_state *state, struct mst_web_question q)
{
    MST_AUTO(mst_arena) arena = { 0 };
    uint64_t stamp = 0;
    (void)mst_map_get(&state->stamps, mst_web_id(q.kind, q.ns, q.name, &arena), &stamp);
    return stamp;
}

void mst_web_state_explain(struct mst_web_state *state, struct mst_web_state *forecast,
                           struct mst_web_question q, bool brief, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_diagnosis *d = &state->diagnosis;
    struct mst_web_subject subject;
    const bool found = mst_web_subject_find(d, q.kind, q.ns, q.name, &subject);
    mst_assert(found);
    mst_extender_client_disown(state->extenders);
    mst_extender_client_disown(forecast->extenders);
    const bool covered = mst_map_has(&state->carried, mst_web_id(q.kind, q.ns, q.name, &arena));
    /* A member of a gang may be younger than the forecast. */
    if (covered && mst_web_subject_find(&forecast->diagnosis, q.kind, q.ns, q.name, &subject))
        d = &forecast->diagnosis;
    if (!subject.hold && !mst_ref_is_group(subject.entity))
        subject.entity.row = mst_next_pod_for(d, subject.entity.row);
    d->lists_many = brief;
    mst_web_explanation_json(d, subject, &(struct mst_json_writer){ .out = out });
}
