/*
 * gangs.c - see gangs.h.
 */
#include "diagnosis/gangs.h"

struct mst_gang_success {
    struct mst_success success;
    struct mst_gang_success *next;
};

void mst_gangs_add_node(struct mst_gangs *gangs, const struct mst_object *object, bool exists)
{
    if (object->kind != MST_KIND_NODE)
        return;
    gangs->knows_nodes = true;
    if (exists)
        mst_map_set(&gangs->nodes, object->u.meta.name, 0);
}

void mst_gangs_add_served_nodes(struct mst_gangs *gangs, const struct mst_apiserver *server)
{
    for (uint32_t i = 0; i < server->served.n; i++)
        mst_gangs_add_node(gangs, &server->served.v[i].object, server->served.v[i].live);
}

void mst_gangs_done(struct mst_gangs *gangs)
{
    mst_map_done(&gangs->nodes);
}

mst_pod_state mst_gangs_state_of(const struct mst_gangs *gangs, const struct mst_pod *pod)
{
    struct mst_member_facts facts = mst_pod_facts(gangs->syms, pod);
    facts.lost = facts.bound && gangs->knows_nodes &&
                 !mst_map_has(&gangs->nodes, mst_sym_str(gangs->syms, pod->spec.node_name));
    return mst_member_classify(facts);
}

mst_pod_state mst_gang_add(struct mst_gangs *gangs, struct mst_gang *gang,
                           const struct mst_pod *pod, int64_t ended_s)
{
    const mst_pod_state state = mst_gangs_state_of(gangs, pod);
    gang->in[state]++;
    gang->running += state == MST_STATE_LIVE &&
                     mst_str_is(mst_sym_str(gangs->syms, pod->status.phase), "Running");
    if (state == MST_STATE_SUCCEEDED) {
        struct mst_gang_success *s = MST_NEW(gangs->arena, struct mst_gang_success);
        *s =
            (struct mst_gang_success){ mst_success_of(gangs->syms, pod, ended_s), gang->successes };
        gang->successes = s;
    }
    if (mst_state_is_present(state) &&
        (!gang->newest || mst_member_is_newer(pod->meta.created, pod->meta.name,
                                              gang->newest->meta.created, gang->newest->meta.name)))
        gang->newest = pod;
    return state;
}

void mst_gang_credit(const struct mst_gangs *gangs, struct mst_gang *gang, struct mst_time created,
                     int64_t minimum)
{
    gang->credited = gang->in[MST_STATE_SUCCEEDED];
    if (!gang->credited || !gang->newest)
        return;
    struct mst_success_tally tally = { .run = mst_pod_run(gangs->syms, &gang->newest->meta),
                                       .newest_s = gang->newest->meta.created.unix_s,
                                       .group_created_s = created.unix_s };
    for (const struct mst_gang_success *s = gang->successes; s; s = s->next)
        mst_success_tally_add(&tally, &s->success);
    gang->credited = mst_success_tally_count(&tally, minimum);
}

void mst_gang_merge(struct mst_gang *parent, const struct mst_gang *child)
{
    for (int state = 0; state < MST_STATE_COUNT; state++)
        parent->in[state] += child->in[state];
    parent->running += child->running;
}
