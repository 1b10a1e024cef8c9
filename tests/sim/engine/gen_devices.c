/*
 * gen_devices.c - DRA: cards and partitioned cards on nodes, a network-attached pool, their claims,
 * and the claim controller.
 *
 * A device is named after the units of its pool that it takes: d1 and d2 are the halves of d3.
 */
#include "api/availability.h"
#include "api/devices.h"
#include "codec/doc.h"
#include "sim.h"

#define DRA "'apiVersion':'resource.k8s.io/v1'"

enum { BARRED_UNIT = 64 }; /* This device has a field that muster does not support. */

/* ---- slices and classes ---- */

static const char *driver_of(int pool)
{
    return pool == SIM_NETWORK_POOL ? "net" : pool >= SIM_PARTITION_POOL ? "mig" : "card";
}

static const char *domain_of(struct sim_world *w, const char *driver)
{
    return sim_cards_are_gpus(w) && *driver != 'n'
               ? "gpu.nvidia.com"
               : mst_arena_printf(&w->event, "%s.example.com", driver).p;
}

static void send_slice(struct sim *s, int pool, char part, const char *content)
{
    struct sim_world *w = &s->world;
    struct mst_str access = mst_arena_printf(&w->event, "'nodeName':'n%d'", pool % SIM_NODES);
    if (pool == SIM_NETWORK_POOL && w->network_zone == SIM_NONE)
        access = MST_STR("'allNodes':true");
    else if (pool == SIM_NETWORK_POOL)
        access = mst_arena_printf(&w->event,
                                  "'nodeSelector':{'nodeSelectorTerms':[{'matchExpressions':"
                                  "[{'key':'zone','operator':'In','values':['z%d']}]}]}",
                                  w->network_zone);
    sim_send(s, w->pools[pool] ? MST_EVENT_SET : MST_EVENT_REMOVE,
             sim_object(w,
                        "{" DRA ",'kind':'ResourceSlice','metadata':{'name':'s%d%c'},"
                        "'spec':{'driver':'%s',%s,"
                        "'pool':{'name':'o%d','generation':%u,'resourceSliceCount':%d},%s}}",
                        pool, part, domain_of(w, driver_of(pool)), access.p, pool, w->version,
                        *driver_of(pool) == 'm' ? 2 : 1, content));
}

static void print_partition(struct mst_buf *out, unsigned units)
{
    mst_buf_printf(out,
                   "{'name':'d%u','attributes':{'halves':{'int':%d}},"
                   "'consumesCounters':[{'counterSet':'units','counters':{",
                   units, __builtin_popcount(units));
    for (unsigned unit = 1; unit <= units; unit <<= 1)
        if (units & unit)
            mst_buf_printf(out, "'u%u':{'value':'1'}%s", unit, units >= 2 * unit ? "," : "}}]},");
}

void sim_send_pool(struct sim *s, int pool)
{
    const unsigned units = s->world.pools[pool] ? s->world.pools[pool] : 3;
    const bool partitioned = *driver_of(pool) == 'm';
    MST_AUTO(mst_buf) devices = { 0 };
    sim_trace(s, "  %s pool %d has units %x\n", driver_of(pool), pool, s->world.pools[pool]);
    if (pool != SIM_NETWORK_POOL && s->world.pools[pool] != s->sent_pools[pool])
        s->opened_s[pool % SIM_NODES] = s->now / SIM_SECOND;
    s->sent_pools[pool] = s->world.pools[pool];
    s->world.version++;
    mst_buf_text(&devices, "'devices':[");
    if (pool == SIM_NETWORK_POOL && !s->o.upstream)
        mst_buf_printf(&devices, "{'name':'d%d','nodeAllocatableResources':{'cpu':{}}},",
                       BARRED_UNIT);
    for (unsigned unit = 1; unit <= units; unit <<= 1) {
        if (!partitioned)
            mst_buf_printf(&devices, "{'name':'d%u'},", unit);
        else
            print_partition(&devices, unit);
        if (partitioned && unit & 0xa)
            print_partition(&devices, unit | unit >> 1);
    }
    devices.p[devices.n - 1] = ']';
    mst_buf_char(&devices, 0);
    send_slice(s, pool, 'a', devices.p);
    if (partitioned)
        send_slice(s, pool, 'b',
                   "'sharedCounters':[{'name':'units','counters':{'u1':{'value':'1'},"
                   "'u2':{'value':'1'},'u4':{'value':'1'},'u8':{'value':'1'}}}]");
}

static void send_class(struct sim *s, const char *name, const char *driver, int halves)
{
    struct sim_world *w = &s->world;
    const char *domain = domain_of(w, driver);
    const struct mst_str size =
        mst_arena_printf(&w->event, " && device.attributes[\\'%s\\'].?halves.orValue(0) == %d",
                         domain, halves);
    sim_send(s, MST_EVENT_SET,
             sim_object(w,
                        "{" DRA ",'kind':'DeviceClass','metadata':{'name':'%s'},'spec':{%s"
                        "'selectors':[{'cel':{'expression':"
                        "'device.driver == \\'%s\\'%s'}}]}}",
                        name, *name == 'c' ? "'extendedResourceName':'example.com/card'," : "",
                        domain, size.p));
}

/* Partitions keep their number: one that is no longer published would stop consuming counters. */
static unsigned draw_units(struct sim_world *w, int pool)
{
    if (*driver_of(pool) == 'm')
        return pool % 2 ? 0xf : 0x3;
    return (2u << sim_draw(w, 4)) - 1;
}

/* ---- claims ---- */

static struct sim_claim *find_claim(const struct sim_world *w, struct mst_str name)
{
    for (uint32_t i = 0; i < w->claims.n; i++)
        if (w->claims.v[i].live && mst_str_eq(w->claims.v[i].name, name))
            return &w->claims.v[i];
    return NULL;
}

const struct sim_claim *sim_claim_of(const struct sim_world *w, int pod)
{
    if (w->pods[pod].extras.device == SIM_SHARED)
        return find_claim(w, MST_STR("shared"));
    for (uint32_t i = 0; i < w->claims.n; i++)
        if (w->claims.v[i].live && w->claims.v[i].owner_uid == w->pods[pod].uid)
            return &w->claims.v[i];
    return NULL;
}

static void send_claim(struct sim *s, struct sim_claim *c)
{
    MST_AUTO(mst_buf) status = { 0 };
    c->seen = true;
    if (c->units)
        mst_buf_printf(&status, "'allocation':%s,", c->allocation.p);
    const size_t consumers_at = status.n;
    mst_buf_text(&status, "'reservedFor':[ ");
    for (int i = 0; i < SIM_PODS; i++)
        if (c->consumers[i])
            mst_buf_printf(&status, "{'resource':'pods','name':'p%d','uid':'u%u'},", i,
                           c->consumers[i]);
    status.p[status.n - 1] = ']';
    struct mst_object *o =
        sim_object(&s->world,
                   "{" DRA ",'kind':'ResourceClaim','metadata':%s,'spec':%s,'status':{%.*s}}",
                   c->metadata.p, c->spec.p, MST_ARG(mst_buf_span(&status)));
    struct mst_str finalizer = MST_STR(MST_CLAIM_FINALIZER);
    o->u.meta.uid = sim_uid(&s->world.event, c->uid);
    o->u.meta.resource_version = mst_arena_printf(&s->world.event, "%u", c->version);
    o->u.meta.finalizers = (mst_strs){ &finalizer, c->finalizer };
    sim_trace(s, "  %s claim %.*s: pool %d units %x %.*s\n", c->live ? "set" : "remove",
              MST_ARG(c->name), c->pool, c->units, (int)(status.n - consumers_at),
              status.p + consumers_at);
    c->dirty = false;
    sim_send(s, c->live ? MST_EVENT_SET : MST_EVENT_REMOVE, o);
}

static void touch(struct sim_world *w, struct sim_claim *c)
{
    c->version = ++w->version;
    c->dirty = true;
}

static void add_claim(struct sim_world *w, struct sim_claim claim)
{
    claim.live = true;
    claim.uid = ++w->uids;
    touch(w, &claim);
    mst_vec_push(&w->claims, claim);
}

static struct mst_str spec_of(struct sim_world *w, enum sim_device device)
{
    const char *class = device == SIM_HALF                                 ? "half"
                        : device == SIM_FULL                               ? "full"
                        : device == SIM_NETWORK                            ? "net"
                        : device == SIM_TWO_CARDS && sim_cards_are_gpus(w) ? "twin"
                                                                           : "card";
    return mst_arena_printf(&w->arena,
                            "{'devices':{'requests':[{'name':'r','exactly':"
                            "{'deviceClassName':'%s','count':%d}}]}}",
                            class, device == SIM_TWO_CARDS ? 2 : 1);
}

static bool needs_claims(const struct sim_pod *p, uint32_t uid)
{
    return p->live && p->uid == uid && !(p->deleting && p->node == SIM_NONE);
}

/* The claim controller and the garbage collector. */
static void reconcile(struct sim_world *w, struct sim_claim *c)
{
    bool dropped = false, used = false;
    for (int i = 0; i < SIM_PODS; i++) {
        if (c->consumers[i] && !needs_claims(&w->pods[i], c->consumers[i])) {
            c->consumers[i] = 0;
            dropped = true;
        }
        used |= c->consumers[i] != 0;
    }
    if (dropped && !used) {
        c->units = 0;
        c->finalizer = false;
    }
    if (!dropped && !used && c->owner != SIM_NONE)
        c->live = w->pods[c->owner].live && w->pods[c->owner].uid == c->owner_uid;
    if (dropped || !c->live)
        touch(w, c);
}

/* ---- the scheduler's writes ---- */

static struct mst_str json_of(struct sim_world *w, const struct mst_value *value)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_jw_value(&(struct mst_json_writer){ .out = &text }, value);
    return mst_arena_str(&w->arena, mst_buf_span(&text));
}

static const char *create(struct sim *s, const struct sim_write *write)
{
    struct sim_world *w = &s->world;
    const struct mst_value *body = sim_parse(w, write->payload.json.body);
    const struct mst_value *owner = mst_value_first(mst_value_at(body, "metadata.ownerReferences"));
    if (find_claim(w, write->name))
        return "already exists";
    s->counts[SIM_COUNT_EXTENDED]++;
    add_claim(w,
              (struct sim_claim){ .name = write->name,
                                  .metadata = json_of(w, mst_value_get(body, "metadata")),
                                  .spec = json_of(w, mst_value_get(body, "spec")),
                                  .owner = sim_index(mst_value_text(owner, "name")),
                                  .owner_uid = (uint32_t)sim_index(mst_value_text(owner, "uid")) });
    return NULL;
}

static void allocate(struct sim_world *w, struct sim_claim *c, const struct mst_value *allocation)
{
    c->allocation = json_of(w, allocation);
    c->finalizer = true;
    MST_EACH_ELEMENT (result, mst_value_at(allocation, "devices.results")) {
        c->pool = sim_index(mst_value_text(result, "pool"));
        c->units |= (unsigned)sim_index(mst_value_text(result, "device"));
    }
}

/* A strategic merge patch, with the server's validation. */
static const char *patch(struct sim *s, struct sim_claim *stored, const struct mst_value *status)
{
    struct sim_claim c = *stored;
    const struct mst_value *allocation = mst_value_get(status, "allocation");
    const struct mst_value *consumers = mst_value_get(status, "reservedFor");
    const bool allocates = allocation && allocation->type != MST_NULL;
    if (allocates && c.units)
        return "status.allocation is immutable";
    MST_EACH_MEMBER (key, status)
        if (mst_str_is(mst_value_str(key), "allocation"))
            c.units = 0;
    if (allocates)
        allocate(&s->world, &c, allocation);
    if (c.units & BARRED_UNIT)
        sim_fail(s, "claim %.*s got a barred device", MST_ARG(c.name));
    for (const struct mst_value *one = consumers ? mst_value_first(consumers) : NULL;
         one && one < mst_value_next(consumers); one = mst_value_next(one)) {
        const uint32_t uid = (uint32_t)sim_index(mst_value_text(one, "uid"));
        for (int i = 0; i < SIM_PODS; i++)
            c.consumers[i] = c.consumers[i] == uid ? 0 : c.consumers[i];
        if (mst_value_get(one, "$patch"))
            continue;
        uint32_t *slot = &c.consumers[sim_index(mst_value_text(one, "name"))];
        *slot = MST_MAX(*slot, uid);
    }
    for (int i = 0; i < SIM_PODS; i++)
        if (c.consumers[i] && !c.units)
            return "status.reservedFor requires an allocation";
    if (allocates)
        s->counts[c.pool == SIM_NETWORK_POOL     ? SIM_COUNT_NETWORK
                  : c.pool >= SIM_PARTITION_POOL ? SIM_COUNT_PARTITION
                                                 : SIM_COUNT_CARD]++;
    touch(&s->world, &c);
    *stored = c;
    return NULL;
}

static const char *write(struct sim *s, const struct sim_write *write)
{
    struct sim_world *w = &s->world;
    if (write->kind == MST_KIND_POD) { /* status.extendedResourceClaimStatus */
        const struct sim_pod *p = &w->pods[sim_index(write->name)];
        return p->live && p->uid == (uint32_t)sim_index(write->uid) ? NULL : "not found";
    }
    if (write->payload.op == MST_WRITE_CREATE)
        return create(s, write);
    struct sim_claim *c = find_claim(w, write->name);
    if (c && write->uid.n && c->uid != (uint32_t)sim_index(write->uid))
        c = NULL;
    if (!mst_write_deletes(&write->payload))
        return c ? patch(s, c, sim_parse(w, write->payload.json.body)) : "not found";
    if (c) {
        c->live = false;
        touch(w, c);
    }
    return NULL;
}

/* ---- hooks ---- */

/* A world has one or two main kinds of requests, so that pods compete for them. */
static void design(struct sim *s, struct sim_extras *extras)
{
    struct sim_world *w = &s->world;
    if (s->o.seed % 17 < 3) {
        extras->device = SIM_NETWORK;
        return;
    }
    if (sim_chance(w, 45))
        return;
    const int first = (int)(s->o.seed / 2 % (SIM_DEVICE_KINDS - 1));
    const int offset = sim_chance(w, 85) ? sim_draw(w, 2) : sim_draw(w, SIM_DEVICE_KINDS);
    extras->device = 1 + (first + offset) % (SIM_DEVICE_KINDS - 1);
}

static void begin(struct sim *s)
{
    struct sim_world *w = &s->world;
    for (int pool = 0; pool < SIM_POOLS; pool++)
        if (pool == SIM_NETWORK_POOL || sim_chance(w, 60))
            w->pools[pool] = draw_units(w, pool);
    w->network_zone = sim_chance(w, 70) ? SIM_NONE : 0;
    add_claim(w, (struct sim_claim){ .name = MST_STR("shared"),
                                     .metadata = MST_STR("{'name':'shared'}"),
                                     .spec = spec_of(w, SIM_SHARED),
                                     .owner = SIM_NONE });
}

static void list(struct sim *s)
{
    struct sim_world *w = &s->world;
    send_class(s, "card", "card", 0);
    if (sim_cards_are_gpus(&s->world))
        send_class(s, "twin", "card", 0);
    send_class(s, "half", "mig", 1);
    send_class(s, "full", "mig", 2);
    send_class(s, "net", "net", 0);
    for (int pool = 0; pool < SIM_POOLS; pool++)
        if (w->pools[pool])
            sim_send_pool(s, pool);
    for (uint32_t i = 0; i < w->claims.n; i++) {
        w->claims.v[i].dirty = false;
        if (w->claims.v[i].live)
            send_claim(s, &w->claims.v[i]);
    }
}

static void op(struct sim *s)
{
    struct sim_world *w = &s->world;
    if (!sim_chance(w, 4))
        return;
    const int pool = sim_draw(w, SIM_POOLS);
    w->pools[pool] = w->pools[pool] && sim_chance(w, 40) ? 0 : draw_units(w, pool);
    sim_send_pool(s, pool);
}

static void pod_added(struct sim *s, int pod)
{
    struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    if (!p->extras.device || p->extras.device == SIM_SHARED || p->extras.device == SIM_EXTENDED)
        return;
    add_claim(w, (struct sim_claim){
                     .name = sim_name(&w->arena, 'c', (int)p->uid),
                     .metadata = mst_arena_printf(&w->arena,
                                                  "{'name':'c%u','ownerReferences':[{'apiVersion':"
                                                  "'v1','kind':'Pod','name':'p%d','uid':'u%u',"
                                                  "'controller':true}]}",
                                                  p->uid, pod, p->uid),
                     .spec = spec_of(w, p->extras.device),
                     .owner = pod,
                     .owner_uid = p->uid });
}

static void pod_ended(struct sim *s, int pod)
{
    for (uint32_t i = 0; i < s->world.claims.n; i++) {
        struct sim_claim *c = &s->world.claims.v[i];
        c->abandoned |= !c->seen && c->owner == pod;
    }
}

static void decorate(struct sim *s, const struct sim_pod *p, struct mst_pod *pod)
{
    struct sim_world *w = &s->world;
    if (!p->extras.device)
        return;
    if (p->extras.device == SIM_EXTENDED) {
        mst_resources *requests = &pod->spec.containers.v[0].resources.requests;
        requests->v[requests->n++] = sim_amount(w, "example.com/card", 1000);
        return;
    }
    struct mst_pod_claim *entry = MST_NEW(&w->event, struct mst_pod_claim);
    entry->name = MST_STR("device");
    pod->spec.claims = (mst_claim_entries){ entry, 1 };
    if (p->extras.device == SIM_SHARED) {
        entry->resource_claim_name = MST_STR("shared");
        return;
    }
    entry->resource_claim_template_name = sim_name(&w->event, 't', (int)p->extras.device);
    struct mst_group_claim_status *status = MST_NEW(&w->event, struct mst_group_claim_status);
    *status = (struct mst_group_claim_status){ entry->name, sim_name(&w->event, 'c', (int)p->uid) };
    pod->status.claim_statuses = (mst_claim_statuses){ status, 1 };
}

/* The watch delivers the changes of all claims in order, and may stop after any of them. */
static bool sync(struct sim *s, int percent)
{
    struct sim_world *w = &s->world;
    bool any = false;
    uint32_t kept = 0;
    const bool reconciles = sim_chance(w, percent);
    for (uint32_t i = 0; i < w->claims.n; i++) {
        if (w->claims.v[i].live && reconciles)
            reconcile(w, &w->claims.v[i]);
        if ((w->claims.v[i].live || w->claims.v[i].dirty) && kept++ < i)
            w->claims.v[kept - 1] = w->claims.v[i];
    }
    w->claims.n = kept;
    while (sim_chance(w, MST_MIN(2 * percent, 100))) {
        struct sim_claim *oldest = NULL;
        for (uint32_t i = 0; i < w->claims.n; i++)
            if (w->claims.v[i].dirty && (!oldest || w->claims.v[i].version < oldest->version))
                oldest = &w->claims.v[i];
        if (!oldest)
            break;
        send_claim(s, oldest);
        sim_collect(s);
        any = true;
    }
    return any;
}

const struct sim_feature sim_feature_devices = {
    .name = "devices",
    .percent = 45,
    .muster_only = true,
    .design = design,
    .begin = begin,
    .list = list,
    .op = op,
    .pod_added = pod_added,
    .pod_ended = pod_ended,
    .decorate = decorate,
    .sync = sync,
    .kinds = MST_KIND_BIT(MST_KIND_RESOURCE_CLAIM) | MST_KIND_BIT(MST_KIND_POD),
    .write = write,
};
