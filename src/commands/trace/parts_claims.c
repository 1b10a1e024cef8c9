/*
 * parts_claims.c - see parts_claims.h.
 */
#include "trace/parts_claims.h"

#include "api/devices.h"
#include "api/gpu_names.h"
#include "dra/cards.h"
#include "dra/counts.h"
#include "dra/gpus.h"
#include "trace/parts_nodes.h"

enum { DEVICES_MAX = 1 << 20 };

/* A claim or a template. */
struct claim {
    int64_t parts; /* of MST_GPU, as far as the names of classes and devices tell */
    bool names_nvidia;
    bool is_set; /* The hardware has it under its key. */
};

static bool names_gpus(const struct mst_value *object, const char *path)
{
    return mst_is_gpu_driver(mst_value_text(object, path));
}

static bool is_admin(const struct mst_value *object)
{
    const struct mst_value *admin = mst_value_at(object, "adminAccess");
    return admin && admin->type == MST_TRUE;
}

/* Of several options, the first is the likeliest. */
static const struct mst_value *option_of(const struct mst_value *request)
{
    const struct mst_value *options = mst_value_at(request, "firstAvailable");
    const struct mst_value *asked = mst_value_at(request, "exactly");
    if (options && options->type == MST_ARRAY)
        MST_EACH_ELEMENT (option, options)
            asked = asked ? asked : option;
    return asked ? asked : request; /* as in v1beta1 */
}

static int64_t gpus_of_option(const struct mst_value *asked)
{
    if (!names_gpus(asked, "deviceClassName") || is_admin(asked))
        return 0;
    const struct mst_value *given = mst_value_at(asked, "count");
    int64_t count;
    return given && mst_value_int(given, &count) && count > 0 && count <= DEVICES_MAX ? count : 1;
}

/* In the name of a device, the profile 3g.40gb lacks its dot: "gpu-0-mig-3g40gb-4". */
static int64_t part_of_partition(struct mst_parts *all, struct mst_str profile)
{
    if (profile.n < 3 || profile.p[1] != 'g')
        return 0;
    const size_t skip = profile.p[2] == '.' ? 3 : 2;
    return mst_gpu_of_resource(MST_SCRATCH(all, MST_MIG_PREFIX "%cg.%.*s", profile.p[0],
                                           (int)(profile.n - skip), profile.p + skip));
}

/* In units of MST_GPU. */
static int64_t parts_of_result(struct mst_parts *all, const struct mst_value *result)
{
    const struct mst_str device = mst_value_text(result, "device");
    const char *mark = mst_str_find(device, "-mig-");
    if (!names_gpus(result, "driver") || is_admin(result))
        return 0;
    if (!mark)
        return MST_GPU;
    const char *profile = mark + strlen("-mig-");
    const size_t length = (size_t)(device.p + device.n - profile);
    return part_of_partition(all, (struct mst_str){ profile, length });
}

static struct mst_str key_of(struct mst_parts *all, const struct mst_part *beside, bool is_template,
                             struct mst_str name)
{
    return mst_parts_key(all, beside, is_template ? MST_STR("template") : MST_STR("claim"), name);
}

void mst_parts_note_claim(struct mst_parts *all, const struct mst_part *about,
                          const struct mst_value *object, bool is_template)
{
    const struct mst_value *results = mst_value_at(object, "status.allocation.devices.results");
    const struct mst_value *requests =
        mst_value_at(object, is_template ? "spec.spec.devices.requests" : "spec.devices.requests");
    const struct mst_value *list = results ? results : requests;
    if (!all->hardware || !list || list->type != MST_ARRAY)
        return;
    struct claim *claim = MST_NEW(&all->arena, struct claim);
    MST_EACH_ELEMENT (item, list) {
        const struct mst_value *asked = results ? item : option_of(item);
        claim->parts += results ? parts_of_result(all, item) : gpus_of_option(asked) * MST_GPU;
        claim->names_nvidia |=
            mst_str_is(mst_value_text(asked, results ? "driver" : "deviceClassName"),
                       MST_GPU_DRIVER);
    }
    const struct mst_str key = key_of(all, about, is_template, about->name);
    mst_map_set(&all->claims, key, (uintptr_t)claim);
    struct mst_object *decoded = mst_parts_decode(all, object);
    if (!decoded)
        return;
    decoded->u.claim.meta = (struct mst_meta){ .name = key, .namespace_ = MST_SYM_EMPTY };
    if (is_template) /* Claims with equal texts share a plan, and a template comes without one. */
        decoded->u.claim.spec_json = MST_SCRATCH(all, "%u", all->templates++);
    (void)mst_claim_set(all->hardware->devices, &decoded->u.claim);
    claim->is_set = true;
}

void mst_parts_use_claims(struct mst_parts *all, struct mst_part *part, const struct mst_pod *pod)
{
    if (!pod->spec.claims.n)
        return;
    part->claims.v = MST_NEW_N(&all->arena, struct mst_part_claim, pod->spec.claims.n);
    MST_EACH_ITEM (entry, pod->spec.claims)
        part->claims.v[part->claims.n++] = (struct mst_part_claim){
            mst_parts_text(all, mst_claim_name(entry, pod->status.claim_statuses)),
            mst_parts_text(all, entry->resource_claim_template_name),
        };
}

static struct mst_str sharers_key(struct mst_parts *all, const struct mst_part *part,
                                  const struct mst_part_claim *claim)
{
    const struct mst_str owner = part->owner.n   ? part->owner
                                 : part->group.n ? part->group
                                                 : part->name;
    return MST_SCRATCH(all, "%d %s %s %s", part->kind, part->ns.p, owner.p, claim->name.p);
}

/* Only the ResourceSlices tell what part of a card a share is, or a partition by a template. */
static int64_t parts_of(struct mst_parts *all, struct mst_str key)
{
    struct mst_devices *devices = all->hardware->devices;
    const struct claim *claim = mst_map_get_ptr(&all->claims, key);
    if (!claim)
        return 0;
    if (!claim->is_set || !mst_devices_drivers(devices, &all->scratch).n)
        return claim->parts;
    const int64_t parts = mst_devices_claim_gpus(devices, MST_SYM_EMPTY, key);
    return parts || claim->names_nvidia ? parts : claim->parts;
}

static double gpus_per_pod(struct mst_parts *all, const struct mst_part *part,
                           const struct mst_part_claim *claim, const struct mst_map *sharers)
{
    struct mst_str key = key_of(all, part, false, claim->name);
    if (!mst_map_has(&all->claims, key))
        key = key_of(all, part, true, claim->template);
    const int64_t parts = parts_of(all, key);
    uint64_t pods = 1;
    (void)mst_map_get(sharers, sharers_key(all, part, claim), &pods);
    return pods ? (double)parts / MST_GPU / (double)pods : 0;
}

void mst_parts_count_claims(struct mst_parts *all)
{
    MST_AUTO(mst_map) sharers = { 0 };
    MST_EACH_ITEM (part, all->list) {
        mst_arena_reset(&all->scratch);
        MST_EACH_ITEM (claim, (*part)->claims) {
            if (!claim->name.n)
                continue;
            const struct mst_str key = sharers_key(all, *part, claim);
            uint64_t pods = 0;
            (void)mst_map_get(&sharers, key, &pods);
            mst_map_set(&sharers, key, pods + (*part)->pods);
        }
    }
    MST_EACH_ITEM (part, all->list) {
        mst_arena_reset(&all->scratch);
        MST_EACH_ITEM (claim, (*part)->claims)
            (*part)->amounts[MST_TRACE_GPUS] +=
                gpus_per_pod(all, *part, claim, &sharers) * (*part)->pods;
    }
}
