/*
 * facts.c - see facts.h.
 */
#include "diagnosis/facts.h"

#include "api/conditions.h"
#include "api/members.h"

void mst_facts_init(struct mst_facts *facts, struct mst_apiserver *server, bool simulation)
{
    *facts = (struct mst_facts){ .server = server };
    if (simulation)
        return;
    facts->loaded = server->served.n;
    facts->given = mst_calloc(facts->loaded + 1, sizeof(*facts->given));
    for (uint32_t i = 0; i < facts->loaded; i++) {
        const struct mst_served *served = &server->served.v[i];
        const struct mst_scenario_doc *doc = &server->scenario->docs.v[served->doc];
        /* A stored pod that a written workload has deleted is part of the question. */
        if (served->live && !served->deleting && doc->object.kind == served->object.kind &&
            (doc->origin != MST_DOC_WRITTEN || served->came_bound))
            facts->given[i] = served->doc + 1;
        facts->has_stored_nodes |= doc->object.kind == MST_KIND_NODE && facts->given[i];
    }
}

void mst_facts_done(struct mst_facts *facts)
{
    mst_free(facts->given);
}

static const struct mst_scenario_doc *given_doc(const struct mst_facts *facts, uint32_t index)
{
    return index < facts->loaded && facts->given[index]
               ? &facts->server->scenario->docs.v[facts->given[index] - 1]
               : NULL;
}

const struct mst_object *mst_facts_object(const struct mst_facts *facts, uint32_t index)
{
    const struct mst_apiserver *server = facts->server;
    const struct mst_scenario_doc *doc = given_doc(facts, index);
    if (doc || index == UINT32_MAX)
        return doc ? &doc->object : NULL;
    if (facts->given && index >= facts->loaded && server->reconciler) {
        const uint32_t workload = mst_reconciler_owner(server->reconciler, index);
        if (workload != MST_WORKLOAD_NONE &&
            mst_reconciler_status(server->reconciler, workload).settled)
            return NULL;
    }
    return server->served.v[index].live ? &server->served.v[index].object : NULL;
}

uint32_t mst_facts_find(const struct mst_facts *facts, mst_sym ns, struct mst_str name)
{
    struct mst_apiserver *s = facts->server;
    const struct mst_served *pod =
        mst_apiserver_find(s, MST_KIND_POD, mst_sym_str(s->syms, ns), name);
    return pod ? (uint32_t)(pod - s->served.v) : UINT32_MAX;
}

bool mst_facts_stored(const struct mst_facts *facts, uint32_t index)
{
    const struct mst_scenario_doc *doc = given_doc(facts, index);
    return doc && doc->origin != MST_DOC_WRITTEN;
}

const struct mst_pod *mst_facts_pending_pod(const struct mst_facts *facts, uint32_t index)
{
    const struct mst_object *object = mst_facts_object(facts, index);
    if (!object || object->kind != MST_KIND_POD)
        return NULL;
    const mst_pod_state state =
        mst_member_classify(mst_pod_facts(facts->server->syms, &object->u.pod));
    return state == MST_STATE_PENDING || state == MST_STATE_GATED ? &object->u.pod : NULL;
}

const struct mst_condition *mst_pod_refusal(const struct mst_pod *pod)
{
    const struct mst_condition *c = mst_condition_find(&pod->status.conditions, "PodScheduled");
    return c && mst_str_is(c->status, "False") ? c : NULL;
}
