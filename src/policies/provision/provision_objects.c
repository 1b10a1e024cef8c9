/*
 * provision_objects.c - creates and deletes the PodTemplates and the ProvisioningRequest of a try.
 *
 * The root group owns them. Without a native PodGroup the gang's group object does, or else a
 * member, and the annotation scheduling.muster/gang names the gang. No annotation selects the class
 * or adds parameters.
 */
#include "api/kinds.h"
#include "cluster/text.h"
#include "effects/pre_bind.h"
#include "provision/provision_internal.h"
#include "provision/request_index.h"

struct mst_str mst_provision_name(struct mst_engine *engine, const struct mst_provision *r)
{
    return mst_arena_printf(&engine->arena, MST_REQUEST_PREFIX "%.*s-%u", MST_ARG(r->root_id),
                            r->number);
}

static struct mst_str template_name(struct mst_engine *engine, const struct mst_provision *r,
                                    uint32_t i)
{
    const struct mst_str prefix = mst_provision_name(engine, r);
    return mst_arena_printf(&engine->arena, "%.*s-%u", MST_ARG(prefix), i);
}

struct mst_str mst_provision_hash(struct mst_engine *engine, const struct mst_pod_sets *sets)
{
    return mst_arena_printf(&engine->arena, "%016llx", (unsigned long long)sets->hash);
}

/* Creates the object, or deletes it if `body` is absent. */
static void write_object(struct mst_engine *engine, struct mst_provision *r, mst_kind kind,
                         struct mst_str name, struct mst_str body)
{
    struct mst_write write = {
        .kind = kind,
        .ns = r->ns,
        .name = name,
        .payload = { .op = body.p ? MST_WRITE_CREATE : MST_WRITE_DELETE, .json = { .body = body } },
    };
    mst_engine_send_writes(engine, &(struct mst_writes){ .v = &write, .n = 1 });
    if (!body.p)
        return;
    r->last_effect = engine->effect_count;
    if (!r->unanswered++)
        r->first_effect = r->last_effect;
    mst_map_set(&engine->provisioner->creating, MST_KEY(r->last_effect), 0);
}

void mst_provision_delete(struct mst_engine *engine, struct mst_provision *r)
{
    if (r->template_count && !r->body.p)
        write_object(engine, r, MST_KIND_PROVISIONING_REQUEST, mst_provision_name(engine, r),
                     MST_STR_NONE);
    for (uint32_t i = 0; i < r->template_count; i++)
        write_object(engine, r, MST_KIND_POD_TEMPLATE, template_name(engine, r, i), MST_STR_NONE);
    r->template_count = r->unanswered = 0;
    r->active = r->provisioned = r->announced = r->delay_reported = r->not_found = false;
    mst_text_set(&r->delay, MST_STR_NONE);
    mst_text_set(&r->body, MST_STR_NONE);
    mst_text_set(&r->failure, MST_STR_NONE);
}

static void set_type(struct mst_arena *arena, struct mst_doc *doc, mst_kind kind)
{
    MST_AUTO(mst_buf) version = { 0 };
    mst_kind_print_api_version(kind, NULL, &version);
    mst_doc_set_str(arena, doc, "apiVersion", mst_arena_str(arena, mst_buf_span(&version)));
    mst_doc_set_str(arena, doc, "kind", mst_str_of(mst_kind_info(kind)->name));
}

/* The root group; for an adapted gang its object, or else a member. */
static void set_owner(struct mst_engine *engine, const struct mst_provision *r,
                      struct mst_doc *owner)
{
    struct mst_arena *arena = &engine->arena;
    struct mst_gang_target target = { .kind = r->composite ? MST_KIND_COMPOSITE_POD_GROUP
                                                           : MST_KIND_POD_GROUP,
                                      .name = r->root_name,
                                      .uid = r->root_id };
    const bool adapted = mst_name_is_adapted(r->root_name) &&
                         mst_adapters_target(engine->adapters, r->ns, r->root_name, &target);
    set_type(arena, owner, target.kind);
    if (!adapted)
        mst_doc_set_str(arena, owner, "apiVersion",
                        engine->provisioner->owner_versions[r->composite]);
    mst_doc_set_str(arena, owner, "name", target.name);
    mst_doc_set_str(arena, owner, "uid", target.uid);
}

static struct mst_doc *new_object(struct mst_engine *engine, const struct mst_provision *r,
                                  mst_kind kind, struct mst_str name)
{
    struct mst_arena *arena = &engine->arena;
    struct mst_doc *doc = mst_doc_new(arena, MST_OBJECT);
    set_type(arena, doc, kind);
    struct mst_doc *meta = mst_doc_at(arena, doc, "metadata", MST_OBJECT);
    mst_doc_set_str(arena, meta, "name", name);
    mst_doc_set_str(arena, meta, "namespace", mst_sym_str(engine->syms, r->ns));
    struct mst_doc *owner =
        mst_doc_append(arena, mst_doc_at(arena, meta, "ownerReferences", MST_ARRAY), MST_OBJECT);
    set_owner(engine, r, owner);
    return doc;
}

static const struct mst_value *added_affinity(const struct mst_engine *engine,
                                              const struct mst_framework *fw)
{
    const struct mst_cfg_profile *profile = &engine->config->profiles.v[fw->profile];
    for (uint32_t i = 0; i < profile->plugin_count; i++)
        if (!strcmp(profile->plugins[i].plugin->name, "NodeAffinity"))
            return mst_value_at(profile->plugins[i].args, "addedAffinity");
    return NULL;
}

void mst_provision_create(struct mst_engine *engine, struct mst_provision *r,
                          const struct mst_pod_sets *sets, const struct mst_framework *fw)
{
    struct mst_arena *arena = &engine->arena;
    mst_assert(!r->active && sets->n && !sets->obstacle);
    mst_provision_delete(engine, r);
    r->number++;
    r->active = true;
    r->created_ns = engine->now_ns;
    r->timeout_ns = engine->gang_options[fw->profile].provisioning_timeout_ns;
    r->falls_back = engine->gang_options[fw->profile].provisioning_fallback;
    r->template_count = sets->n;
    mst_text_set(&r->hash, mst_provision_hash(engine, sets));
    struct mst_doc *doc =
        new_object(engine, r, MST_KIND_PROVISIONING_REQUEST, mst_provision_name(engine, r));
    struct mst_doc *annotations = mst_doc_at(arena, doc, "metadata.annotations", MST_OBJECT);
    mst_doc_set_str(arena, annotations, MST_ANN_REQUEST_SCHEDULER, fw->scheduler_name);
    mst_doc_set_str(arena, annotations, MST_ANN_REQUEST_HASH, r->hash);
    if (mst_name_is_adapted(r->root_name))
        mst_doc_set_str(arena, annotations, MST_ANN_REQUEST_GANG, r->root_name);
    mst_doc_set_str(arena, mst_doc_at(arena, doc, "spec", MST_OBJECT), "provisioningClassName",
                    engine->gang_options[fw->profile].provisioning_class);
    for (uint32_t i = 0; i < sets->n; i++) {
        const struct mst_str name = template_name(engine, r, i);
        struct mst_doc *object = new_object(engine, r, MST_KIND_POD_TEMPLATE, name);
        mst_pod_set_template(&sets->v[i], added_affinity(engine, fw), arena, object);
        mst_pod_set_tie(&engine->cluster, &sets->v[i], sets->excluded, arena, object);
        write_object(engine, r, MST_KIND_POD_TEMPLATE, name, mst_pod_set_json(object, arena));
        struct mst_doc *set =
            mst_doc_append(arena, mst_doc_at(arena, doc, "spec.podSets", MST_ARRAY), MST_OBJECT);
        mst_doc_set_str(arena, mst_doc_at(arena, set, "podTemplateRef", MST_OBJECT), "name", name);
        mst_doc_set_int(arena, set, "count", sets->v[i].count);
    }
    mst_text_set(&r->body, mst_pod_set_json(doc, arena));
}

void mst_provision_create_request(struct mst_engine *engine, struct mst_provision *r)
{
    mst_assert(r->body.p && !r->unanswered);
    write_object(engine, r, MST_KIND_PROVISIONING_REQUEST, mst_provision_name(engine, r), r->body);
    mst_text_set(&r->body, MST_STR_NONE);
}
