/*
 * volcano.c - see volcano.h.
 */
#include "inspect/volcano.h"

#include "adapters/adapters.h"
#include "codec/doc.h"
#include "codec/encoding.h"

struct mst_str mst_volcano_queue_rules(const struct mst_value *spec, struct mst_str state,
                                       struct mst_arena *arena)
{
    static const char *const fields[] = { "capability", "deserved", "guarantee.resource" };
    struct mst_str rules = MST_STR("");
    if (state.n && !mst_str_is(state, "Open"))
        rules = mst_arena_printf(arena, "state %.*s", MST_ARG(state));
    for (size_t i = 0; i < MST_COUNT(fields); i++) {
        const struct mst_value *amounts = mst_value_at(spec, fields[i]);
        if (amounts && amounts->type == MST_OBJECT && amounts->n)
            rules = mst_arena_printf(arena, "%s%s%.*s", rules.p, rules.n ? ", " : "",
                                     (int)strcspn(fields[i], "."), fields[i]);
    }
    return rules;
}

bool mst_volcano_group_is_pending(const struct mst_scenario *scenario, uint32_t doc)
{
    const struct mst_object *object = &scenario->docs.v[doc].object;
    return object->kind == MST_KIND_VOLCANO_GROUP &&
           scenario->docs.v[doc].origin != MST_DOC_WRITTEN &&
           (!object->u.foreign.phase.n || mst_str_is(object->u.foreign.phase, "Pending"));
}

static struct mst_str key_of(const struct mst_scenario *scenario, mst_sym ns, struct mst_str name,
                             struct mst_arena *arena)
{
    return mst_arena_printf(arena, "%s/%.*s", mst_sym_str(scenario->syms, ns).p, MST_ARG(name));
}

uint32_t mst_volcano_pending_notes(const struct mst_scenario *scenario,
                                   const struct mst_workload_filter *filter, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) named = { 0 };
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_object *object = &scenario->docs.v[i].object;
        const struct mst_str group =
            mst_meta_annotation(&object->u.meta, "scheduling.k8s.io/group-name");
        if (object->kind == MST_KIND_POD && group.n &&
            scenario->docs.v[i].origin != MST_DOC_WRITTEN)
            mst_map_set(&named, key_of(scenario, object->u.meta.namespace_, group, &arena), 0);
    }
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_meta *meta = &scenario->docs.v[i].object.u.meta;
        if (!mst_volcano_group_is_pending(scenario, i) ||
            !mst_scope_has(&filter->scope, mst_sym_str(scenario->syms, meta->namespace_)) ||
            (filter->kind && !mst_workload_owns(scenario->syms, filter->kind, filter->name, meta)))
            continue;
        const struct mst_str key = key_of(scenario, meta->namespace_, meta->name, &arena);
        if (mst_map_has(&named, key))
            continue;
        mst_buf_text(out, "Volcano PodGroup ");
        mst_text_escape(key, false, out);
        mst_buf_text(out, ": " MST_NOTE_PHASE_PENDING "\n");
        count++;
    }
    return count;
}
