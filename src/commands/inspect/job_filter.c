/*
 * job_filter.c - selects jobs by namespace, team, user, node and state.
 */
#include <strings.h>

#include "api/logins.h"
#include "inspect/job_list.h"
#include "view/queue_print.h"

/* ---- namespaces, teams and users ---- */

struct filtering {
    const struct mst_job_filter *filter;
    struct mst_map teams, users;
};

mst_job_teams mst_job_list_teams(struct mst_job_list *list)
{
    if (!list->diagnosis)
        return list->published_teams;
    const struct mst_run *run = list->diagnosis->options.run;
    if (!mst_share_is_on(run->engine))
        return (mst_job_teams){ 0 };
    const struct mst_queues_view view =
        mst_queues_view_of(run->engine, run->options.config, &list->arena);
    mst_job_teams teams = { MST_NEW_N(&list->arena, struct mst_job_team, view.report.queues.n + 1),
                            0 };
    MST_EACH_ITEM (queue, view.report.queues)
        teams.v[teams.n++] = (struct mst_job_team){ queue->name, queue->team->depth };
    return teams;
}

static void add_team_and_descendants(struct mst_job_list *list, const char *team,
                                     struct mst_map *names)
{
    const mst_job_teams teams = mst_job_list_teams(list);
    uint32_t top_depth = UINT32_MAX;
    mst_map_set(names, mst_str_of(team), 0);
    MST_EACH_ITEM (queue, teams)
        if (queue->depth > top_depth)
            mst_map_set(names, queue->name, 0);
        else
            top_depth = mst_str_is(queue->name, team) ? queue->depth : UINT32_MAX;
}

bool mst_job_list_knows_team(struct mst_job_list *list, const char *team)
{
    const mst_job_teams teams = mst_job_list_teams(list);
    MST_EACH_ITEM (queue, teams)
        if (mst_str_is(queue->name, team))
            return true;
    MST_EACH_ITEM (row, list->rows)
        if (mst_str_is(row->prospect.team, team))
            return true;
    return false;
}

static bool passes(const struct mst_job_row *row, const void *ctx)
{
    const struct filtering *f = ctx;
    if (f->filter->teams.n && !(row->prospect.team.n && mst_map_has(&f->teams, row->prospect.team)))
        return false;
    if (f->filter->users.n && !mst_map_has(&f->users, row->user))
        return false;
    const bool waits =
        row->waiting || row->state == MST_JOB_WAITING || row->state == MST_JOB_PARTIAL;
    if (f->filter->only_waiting && !waits)
        return false;
    return mst_scope_has_job(&f->filter->scope, row->ns, row->job);
}

void mst_job_list_filter(struct mst_job_list *list, const struct mst_job_filter *filter)
{
    struct filtering f = { .filter = filter };
    MST_EACH_ITEM (team, filter->teams)
        add_team_and_descendants(list, team->p, &f.teams);
    MST_EACH_ITEM (user, filter->users) {
        struct mst_user_name name;
        const struct mst_str spelled = mst_login_user(*user, &name);
        mst_map_set(&f.users, *user, 0);
        if (spelled.n)
            mst_map_set(&f.users, spelled, 0);
    }
    list->scope = filter->scope;
    mst_job_list_keep_if(list, passes, &f);
    mst_map_done(&f.teams);
    mst_map_done(&f.users);
}

/* ---- nodes and states ---- */

bool mst_job_list_knows_node(const struct mst_job_list *list, struct mst_str name)
{
    const mst_sym node = mst_sym_find(list->syms, name);
    if (node == MST_SYM_NONE)
        return false;
    MST_EACH_ITEM (row, list->rows)
        MST_EACH_ITEM (used, row->nodes)
            if (*used == node)
                return true;
    return list->diagnosis && mst_nodes_row(&list->diagnosis->cluster->nodes, node) != MST_ROW_NONE;
}

static bool uses_any(const struct mst_job_row *row, const void *ctx)
{
    MST_EACH_ITEM (node, row->nodes)
        if (mst_map_has(ctx, MST_KEY(*node)))
            return true;
    return false;
}

void mst_job_list_keep_on_nodes(struct mst_job_list *list, mst_strs names)
{
    MST_AUTO(mst_map) nodes = { 0 };
    MST_EACH_ITEM (name, names) {
        const mst_sym node = mst_sym_find(list->syms, *name);
        mst_map_set(&nodes, MST_KEY(node), 0);
    }
    if (names.n)
        mst_job_list_keep_if(list, uses_any, &nodes);
}

static bool has_any_state(const struct mst_job_row *row, const void *ctx)
{
    const mst_strs *states = ctx;
    MST_EACH_ITEM (state, *states) {
        const char *name = strcasecmp(state->p, "pending") == 0 ? "waiting" : state->p;
        if (strcasecmp(name, mst_job_state_name(row->state)) == 0)
            return true;
    }
    return false;
}

void mst_job_list_keep_in_states(struct mst_job_list *list, mst_strs states)
{
    if (states.n)
        mst_job_list_keep_if(list, has_any_state, &states);
}
