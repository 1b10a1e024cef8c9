/*
 * carrier.c - a gang's conditions, kept in the status of one of its members.
 *
 * Not every gang has an object, and the status of a foreign one belongs to its own controllers.
 * Healthy counts only on a bound pod, Reserved only on a pending one and Placeholders on either,
 * until the pod terminates. No pod returns to these states, so a copy that is left behind needs no
 * removal.
 */
#include "adapters/store_internal.h"
#include "api/conditions.h"
#include "api/unmodelled.h"

/* So that the deletion of a whole gang does not pass the condition from member to member. */
#define MOVE_DELAY_NS (5 * MST_NS_PER_S)

static const char *const TYPES[MST_CARRIED_COUNT] = {
    [MST_CARRIED_HEALTHY] = MST_COND_HEALTHY,
    [MST_CARRIED_RESERVED] = MST_COND_RESERVED,
    [MST_CARRIED_PLACEHOLDERS] = MST_COND_PLACEHOLDERS,
};

/* Replaces *to by a copy in one block, or by NULL. */
static void assign(struct mst_condition **to, const struct mst_condition *from)
{
    mst_free(*to);
    *to = NULL;
    if (!from)
        return;
    struct mst_condition *copy = mst_calloc(1, sizeof(*from) + from->type.n + from->status.n +
                                                   from->reason.n + from->message.n);
    char *at = (char *)(copy + 1);
    *copy = *from;
    copy->type = mst_append_text(&at, from->type);
    copy->status = mst_append_text(&at, from->status);
    copy->reason = mst_append_text(&at, from->reason);
    copy->message = mst_append_text(&at, from->message);
    *to = copy;
}

bool mst_carrier_read(struct mst_gang_member *m, const mst_conditions *conditions)
{
    m->had_hold |= mst_condition_find(conditions, MST_COND_RESTARTING) != NULL;
    bool any = m->had_hold;
    for (int type = 0; type < MST_CARRIED_COUNT; type++) {
        const struct mst_condition *found = mst_condition_find(conditions, TYPES[type]);
        if (found) /* an update without it may predate our patch */
            assign(&m->carried[type], found);
        any |= m->carried[type] != NULL;
    }
    return any;
}

/* The absence of the condition means the same. */
static bool is_default(const struct mst_condition *condition)
{
    return mst_word_in(condition->reason, "Running NoMembers Ended");
}

/* The first eligible member by name among those that carry the condition, or that do not. */
static struct mst_gang_member *find(const struct mst_foreign_gang *gang, int type, bool carrying)
{
    struct mst_gang_member *first = NULL;
    for (uint32_t i = 0; i < gang->members.n; i++) {
        struct mst_gang_member *m = gang->members.v[i];
        if ((m->carried[type] != NULL) != carrying || m->succeeded || !mst_gang_member_counts(m) ||
            (type != MST_CARRIED_PLACEHOLDERS && m->bound != (type == MST_CARRIED_HEALTHY)) ||
            mst_gang_owning(m) != gang)
            continue;
        if (!first || mst_str_cmp(m->meta.name, first->meta.name) < 0)
            first = m;
    }
    return first;
}

const struct mst_condition *mst_carrier_get(const struct mst_foreign_gang *gang, int type)
{
    if (gang->carried[type].condition)
        return gang->carried[type].condition;
    const struct mst_gang_member *carrier = find(gang, type, true);
    return carrier ? carrier->carried[type] : NULL;
}

static bool place(struct mst_foreign_gang *gang, int type, struct mst_gang_target *out)
{
    struct mst_carried *carried = &gang->carried[type];
    struct mst_gang_member *m = find(gang, type, true);
    if (!m && !is_default(carried->condition))
        m = find(gang, type, false);
    carried->orphaned = carried->move_due = false;
    if (!m)
        return false;
    assign(&m->carried[type], carried->condition);
    *out = (struct mst_gang_target){
        .kind = MST_KIND_POD, .ns = gang->ns, .name = m->meta.name, .uid = m->meta.uid
    };
    return true;
}

bool mst_adapters_carry(struct mst_adapters *a, mst_sym ns, struct mst_str root,
                        const struct mst_condition *condition, struct mst_gang_target *out)
{
    for (int type = 0; type < MST_CARRIED_COUNT; type++) {
        struct mst_foreign_gang *gang =
            mst_str_is(condition->type, TYPES[type]) ? mst_gang_named(a, ns, root) : NULL;
        if (!gang || root.n != gang->root.n) /* only the root has conditions */
            continue;
        assign(&gang->carried[type].condition, condition);
        gang->uses_bindings |= !is_default(condition);
        return place(gang, type, out);
    }
    return false;
}

/* A gang that is held or dissolved has no group whose reservation could be reported as ended. */
static bool end_reservation(struct mst_foreign_gang *gang, int64_t now_ns)
{
    const struct mst_gang_member *carrier = find(gang, MST_CARRIED_RESERVED, true);
    if (gang->state == MST_GANG_ACTIVE || !carrier ||
        is_default(carrier->carried[MST_CARRIED_RESERVED]))
        return false;
    assign(&gang->carried[MST_CARRIED_RESERVED].condition,
           &(struct mst_condition){
               .type = MST_STR(MST_COND_RESERVED),
               .status = MST_STR("False"),
               .reason = MST_STR("Ended"),
               .message = MST_STR(""),
               .last_transition = { .unix_s = now_ns / MST_NS_PER_S, .set = true } });
    return true;
}

/* A gang that is dissolved lacks nothing, and must not be found Broken if it forms again. */
static bool end_breakage(struct mst_foreign_gang *gang, int64_t now_ns)
{
    struct mst_condition **health = &gang->carried[MST_CARRIED_HEALTHY].condition;
    if (gang->state != MST_GANG_IDLE || !mst_str_is((*health)->reason, "Broken"))
        return false;
    assign(health, &(struct mst_condition){
                       .type = MST_STR(MST_COND_HEALTHY),
                       .status = MST_STR("True"),
                       .reason = MST_STR("Running"),
                       .message = MST_STR(""),
                       .last_transition = { .unix_s = now_ns / MST_NS_PER_S, .set = true } });
    return true;
}

void mst_carrier_sync(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l)
{
    for (int type = 0; type < MST_CARRIED_COUNT; type++) {
        struct mst_carried *carried = &gang->carried[type];
        const struct mst_gang_member *carrier = find(gang, type, true);
        /* The pods of a dissolved gang reserve one by one. Only the gang's last report is ended. */
        const bool of_pods = type == MST_CARRIED_RESERVED && gang->state == MST_GANG_IDLE;
        const bool was_due = carried->move_due;
        if (!a->leading || !l->newest || (carrier && !carried->condition))
            assign(&carried->condition, carrier && !of_pods ? carrier->carried[type] : NULL);
        if (!carried->orphaned)
            carried->move_ns = l->now_ns + MOVE_DELAY_NS;
        const bool needed = carried->condition && !is_default(carried->condition);
        carried->orphaned = needed && !carrier &&
                            (gang->state == MST_GANG_ACTIVE || type == MST_CARRIED_PLACEHOLDERS);
        carried->move_due = carried->orphaned && !mst_layout_before(l, carried->move_ns);
        if (type == MST_CARRIED_RESERVED && a->leading && (!of_pods || needed || was_due))
            carried->move_due |= end_reservation(gang, l->now_ns);
        if (type == MST_CARRIED_HEALTHY && a->leading && needed)
            carried->move_due |= end_breakage(gang, l->now_ns);
        if (carried->move_due)
            mst_map_set(&a->unreported, gang->key, (uintptr_t)gang);
        l->uses_bindings |= needed;
        if (!carried->condition)
            continue;
        if (!l->conditions.v)
            l->conditions.v = MST_NEW_N(l->arena, struct mst_condition, MST_CARRIED_COUNT);
        l->conditions.v[l->conditions.n++] = *carried->condition;
    }
}

void mst_carrier_report(struct mst_foreign_gang *gang, struct mst_gang_report *report)
{
    for (int type = 0; type < MST_CARRIED_COUNT; type++)
        if (gang->carried[type].move_due && place(gang, type, &report->moves[type].pod))
            report->moves[type].condition = gang->carried[type].condition;
}
