/*
 * job_teams.c - see job_teams.h.
 */
#include "analysis/job_teams.h"

#include "analysis/job_objects.h"
#include "api/unmodelled.h"
#include "codec/json.h"
#include "config/queue_args.h"
#include "teams/store.h"

uint32_t mst_job_team_leaf(const struct mst_team_tree *tree, struct mst_str team)
{
    MST_AUTO(mst_arena) arena = { 0 };
    if (!tree || !team.n)
        return MST_TEAM_NONE;
    const mst_sym name = mst_sym_of(tree->syms, mst_name_lower(team, &arena));
    const uint32_t named = mst_team_find(tree, name);
    if (named != MST_TEAM_NONE && tree->teams.v[named].leaf)
        return named;
    const struct mst_team_choice listed =
        mst_team_choose(tree, (struct mst_team_request){ name, MST_SYM_NONE, MST_SYM_NONE });
    return listed.leaf == tree->fallback ? MST_TEAM_NONE : listed.leaf;
}

static mst_sym add_namespace(struct mst_scenario *scenario, uint32_t number, mst_sym queue)
{
    MST_AUTO(mst_diags) diags = { 0 };
    const struct mst_str text =
        mst_arena_printf(&scenario->arena,
                         "{\"apiVersion\":\"v1\",\"kind\":\"Namespace\",\"metadata\":{\"name\":"
                         "\"" MST_TRACE_NAMESPACE "-%u\",\"labels\":{\"" MST_LABEL_QUEUE
                         "\":\"q\"}}}",
                         number);
    const struct mst_value *manifest;
    struct mst_scenario_doc doc;
    const bool admitted = !mst_json_parse(text, NULL, &scenario->arena, NULL, &manifest, NULL) &&
                          mst_scenario_admit(scenario, manifest, &diags, &doc);
    mst_assert(admitted);
    /* Set afterwards, since the name of a foreign Queue may be too long for a label. */
    const mst_labels *labels = &doc.object.u.meta.labels;
    for (uint32_t i = 0; i < labels->n; i++)
        if (mst_str_is(mst_sym_str(scenario->syms, labels->v[i].key), MST_LABEL_QUEUE))
            labels->v[i].value = queue;
    doc.generated = false;
    doc.implied = true;
    mst_vec_push(&scenario->docs, doc);
    return mst_sym_of(scenario->syms, doc.object.u.meta.name);
}

struct mst_job_teams mst_job_teams_add(const struct mst_trace *trace, struct mst_scenario *scenario,
                                       const struct mst_config *config)
{
    const mst_team_source source = mst_config_queues(config).source;
    const uint32_t count = trace->teams.list.n;
    if (source == MST_TEAMS_OFF)
        return (struct mst_job_teams){ 0 };
    struct mst_job_teams out = { MST_NEW_N(&scenario->arena, mst_sym, count),
                                 { MST_NEW_N(&scenario->arena, struct mst_str, count), 0 } };
    struct mst_team_store *store = mst_team_store_new(scenario->syms, source);
    for (uint32_t i = 0; i < scenario->docs.n; i++)
        if (!scenario->docs.v[i].update)
            (void)mst_team_store_object(store, &scenario->docs.v[i].object, true);
    const struct mst_team_tree *tree = mst_team_store_tree(store);
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t leaf = mst_job_team_leaf(tree, trace->teams.list.v[i].text);
        if (leaf != MST_TEAM_NONE) {
            out.namespaces[i] = add_namespace(scenario, i, tree->teams.v[leaf].name);
            continue;
        }
        out.namespaces[i] = mst_sym_of_text(scenario->syms, MST_TRACE_NAMESPACE);
        out.unmatched.v[out.unmatched.n++] = trace->teams.list.v[i].text;
    }
    mst_team_store_free(store);
    return out;
}
