/*
 * gen_provisioning.c - ProvisioningRequests, and an autoscaler that adds nodes, refuses or fails.
 */
#include "api/availability.h"
#include "codec/doc.h"
#include "sim.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    mst_buf_printf(args, "provisioningClassName: atomic, provisioningTimeout: %s, ",
                   sim_chance(&s->world, 50) ? "40s" : "5m");
}

static struct sim_order *find(const struct sim_world *w, mst_kind kind, struct mst_str name)
{
    for (uint32_t i = 0; i < w->orders.n; i++) {
        struct sim_order *o = &w->orders.v[i];
        if (o->live && o->kind == kind && mst_str_eq(o->name, name))
            return o;
    }
    return NULL;
}

static void send_request(struct sim *s, struct sim_order *order)
{
    struct mst_object *o = sim_object(&s->world, "%s", order->body.p);
    sim_trace(s, "  %s request %.*s %.*s\n", order->live ? "set" : "remove", MST_ARG(order->name),
              MST_ARG(order->answer.type));
    order->dirty = false;
    o->u.meta.created = (struct mst_time){ .unix_s = order->created_s, .set = true };
    o->u.provisioning.conditions = (mst_conditions){ &order->answer, order->answer.type.n > 0 };
    sim_send(s, order->live ? MST_EVENT_SET : MST_EVENT_REMOVE, o);
}

static void delete (struct sim_order *order)
{
    order->live = false;
    order->dirty = order->kind == MST_KIND_PROVISIONING_REQUEST;
}

static const char *write(struct sim *s, const struct sim_write *write)
{
    struct sim_world *w = &s->world;
    struct sim_order *order = find(w, write->kind, write->name);
    if (write->payload.op == MST_WRITE_DELETE) {
        if (order)
            delete (order);
        return NULL;
    }
    if (order)
        return NULL; /* as the driver treats a conflict: the names are the scheduler's own */
    const struct mst_value *body = sim_parse(w, write->payload.json.body);
    const struct mst_value *owner = mst_value_first(mst_value_at(body, "metadata.ownerReferences"));
    const struct mst_str name = mst_value_text(owner, "name");
    const bool request = write->kind == MST_KIND_PROVISIONING_REQUEST;
    s->counts[SIM_COUNT_ORDER] += request;
    mst_vec_push(&w->orders,
                 (struct sim_order){ .kind = write->kind,
                                     .live = true,
                                     .dirty = request,
                                     .name = write->name,
                                     .body = write->payload.json.body,
                                     .owner_kind = name.p[0],
                                     .owner = sim_index(name),
                                     .owner_uid = (uint32_t)sim_index(mst_value_text(owner, "uid")),
                                     .created_s = s->now / SIM_SECOND });
    return NULL;
}

static void list(struct sim *s)
{
    for (uint32_t i = 0; i < s->world.orders.n; i++) {
        struct sim_order *o = &s->world.orders.v[i];
        o->dirty = false;
        if (o->live && o->kind == MST_KIND_PROVISIONING_REQUEST)
            send_request(s, o);
    }
}

static void op(struct sim *s)
{
    struct sim_world *w = &s->world;
    if (!w->orders.n || !sim_chance(w, 20))
        return;
    struct sim_order *o = &w->orders.v[sim_draw(w, (int)w->orders.n)];
    if (!o->live || o->kind != MST_KIND_PROVISIONING_REQUEST)
        return;
    const bool answers = !mst_str_is(o->answer.status, "True") && sim_chance(w, 80);
    const bool refuses = answers && sim_chance(w, 35), provisioned = answers && !refuses;
    o->answer = (struct mst_condition){
        .type = mst_str_of(answers ? "Provisioned" : "Failed"),
        .status = mst_str_of(refuses ? "False" : "True"),
        .reason = mst_str_of(refuses ? "CapacityIsNotFound" : "Done"),
        .last_transition = { .unix_s = s->now / SIM_SECOND, .set = true },
    };
    o->dirty = true;
    s->counts[SIM_COUNT_PROVISIONED] += provisioned;
    for (int node = 0; provisioned && node < SIM_NODES; node++)
        if (!w->nodes[node].live && sim_chance(w, 30))
            sim_add_node(s, node);
}

static bool has_owner(const struct sim_world *w, const struct sim_order *o)
{
    if (o->owner_kind == 'p')
        return (w->pods[o->owner].live || w->pods[o->owner].succeeded) &&
               w->pods[o->owner].uid == o->owner_uid;
    const struct sim_group *g = &(o->owner_kind == 'c' ? w->composites : w->groups)[o->owner];
    return g->live && g->uid == o->owner_uid;
}

/* The garbage collector, and the watch. */
static bool sync(struct sim *s, int percent)
{
    struct sim_world *w = &s->world;
    bool any = false;
    uint32_t kept = 0;
    if (!w->orders.n || !sim_chance(w, percent))
        return false;
    for (uint32_t i = 0; i < w->orders.n; i++) {
        struct sim_order *o = &w->orders.v[i];
        if (o->live && !has_owner(w, o))
            delete (o);
        any |= o->dirty;
        if (o->dirty)
            send_request(s, o);
        if (o->live)
            w->orders.v[kept++] = *o;
    }
    w->orders.n = kept;
    return any;
}

const struct sim_feature sim_feature_provisioning = {
    .name = "provisioning",
    .percent = 20,
    .muster_only = true,
    .configure = configure,
    .list = list,
    .op = op,
    .sync = sync,
    .kinds = MST_KIND_BIT(MST_KIND_PROVISIONING_REQUEST) | MST_KIND_BIT(MST_KIND_POD_TEMPLATE),
    .write = write,
};
