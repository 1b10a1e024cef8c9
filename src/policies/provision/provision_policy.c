/*
 * provision_policy.c - the hooks of provision.h.
 */
#include "context/context.h"
#include "provision/provision.h"
#include "share/purchases.h"

static bool init(struct mst_engine *engine)
{
    engine->provisioner = mst_provisioner_new(engine->config);
    return engine->provisioner != NULL;
}

static void done(struct mst_engine *engine)
{
    mst_provisioner_free(engine->provisioner);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    (void)now_ns;
    return mst_provision_deadline(engine);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    (void)added;
    mst_provision_pod_set(engine, row, pod);
}

static void group_set(struct mst_engine *engine, uint32_t row, const struct mst_object *group,
                      bool added)
{
    (void)added;
    mst_provision_group_changed(engine, row, group);
}

static void group_removed(struct mst_engine *engine, uint32_t row)
{
    mst_provision_group_changed(engine, row, NULL);
}

static void gang_adapted(struct mst_engine *engine, uint32_t row,
                         const struct mst_adapted_root *root)
{
    (void)root;
    mst_provision_group_changed(engine, row, NULL);
}

static void other_object(struct mst_engine *engine, const struct mst_object *object, bool exists)
{
    if (object->kind == MST_KIND_PROVISIONING_REQUEST)
        (exists ? mst_provision_request_set : mst_provision_request_removed)(engine, object);
}

static void group_decided(struct mst_engine *engine, const struct mst_group_try *t,
                          struct mst_str refusal)
{
    if (refusal.p || !t->member_count)
        return;
    if (t->code == MST_SUCCESS || mst_purchase_defer(engine, t))
        mst_provision_scheduled(engine, t->group);
    else if (!mst_members_lack(t->fw, t->members, t->member_count)) /* new nodes would not help */
        mst_provision_rejected(engine, t);
}

/* Its request ends as if it had started. */
static void entity_stopped(struct mst_engine *engine, struct mst_ref entity)
{
    if (mst_ref_is_group(entity))
        mst_provision_scheduled(engine, entity.row);
}

static void pod_failing(struct mst_engine *engine, uint32_t pod, const struct mst_failure *failure,
                        struct mst_pod_report *report)
{
    report->message = mst_provision_message(engine, pod, report->message);
    if (!failure->error)
        report->reason = mst_provision_reason(engine, pod);
}

const struct mst_policy mst_provisioner_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_removed = mst_provision_pod_removed,
    .placeholder_added = mst_provision_pod_set,
    .group_set = group_set,
    .group_removed = group_removed,
    .gang_adapted = gang_adapted,
    .other_object = other_object,
    .entity_stopped = entity_stopped,
    .group_decided = group_decided,
    .pod_failing = pod_failing,
    .write_answered = mst_provision_answered,
    .poll = mst_provision_poll,
    .check = mst_provision_check,
};
