/*
 * present.c - see present.h.
 */
#include "manifest/present.h"

#include "codec/doc.h"

static void see_conditions(struct mst_evidence *evidence, const mst_conditions *list)
{
    for (uint32_t i = 0; i < list->n; i++)
        mst_evidence_see_time(evidence, list->v[i].last_transition.unix_s);
}

static void see_heartbeats(struct mst_evidence *evidence, const struct mst_object *node)
{
    const struct mst_value *conditions = mst_value_at(node->source, "status.conditions");
    if (!conditions || conditions->type != MST_ARRAY)
        return;
    MST_EACH_ELEMENT (c, conditions)
        mst_evidence_see_time(evidence, mst_evidence_time(c, "lastHeartbeatTime"));
}

static void see_stored(struct mst_evidence *evidence, const struct mst_object *object)
{
    mst_evidence_see_time(evidence, object->u.meta.created.unix_s);
    if (object->kind == MST_KIND_POD) {
        mst_evidence_see_time(evidence, object->u.pod.status.start_time.unix_s);
        see_conditions(evidence, &object->u.pod.status.conditions);
    } else if (object->kind == MST_KIND_NODE) {
        see_conditions(evidence, &object->u.node.conditions);
    } else if (object->kind == MST_KIND_POD_GROUP || object->kind == MST_KIND_COMPOSITE_POD_GROUP) {
        see_conditions(evidence, &object->u.group.conditions);
    }
}

void mst_present_find(struct mst_scenario *scenario)
{
    struct mst_evidence *evidence = &scenario->evidence, served = { 0 };
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_scenario_doc *doc = &scenario->docs.v[i];
        if (doc->object.kind == MST_KIND_NODE && !doc->arrive_ns)
            see_heartbeats(evidence, &doc->object);
        if (doc->origin != MST_DOC_WRITTEN && !doc->arrive_ns)
            see_stored(evidence, &doc->object);
    }
    mst_evidence_see_time(&served, scenario->read_s); /* An absurd date does not count. */
    if (served.now_s)
        evidence->now_s = served.now_s;
    scenario->start_s = evidence->now_s ? evidence->now_s : MST_SIM_START_S;
}
