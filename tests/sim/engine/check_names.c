/*
 * check_names.c - no write names another namespace, or a pod, group or Job of one.
 *
 * A UID may stand for such an object, if the server has issued it. An Event about a node is stored
 * in the namespace default, and so counts as that tenant's.
 */
#include <ctype.h>

#include "sim.h"

static int tenant_named(struct mst_str ns)
{
    for (int i = 0; i < SIM_TENANTS; i++)
        if (mst_str_is(ns, sim_tenant_names[i]))
            return i;
    return SIM_NONE;
}

static void hearing(struct sim *s, const struct mst_object *object)
{
    const struct mst_meta *meta = &object->u.meta;
    if (meta->uid.n)
        mst_map_set(&s->tenants.uids, meta->uid, 0);
    MST_EACH_ITEM (owner, meta->owners)
        mst_map_set(&s->tenants.uids, owner->uid, 0);
    if (object->kind == MST_KIND_POD)
        s->tenants.homes[sim_index(meta->name)] |=
            1u << tenant_named(mst_sym_str(s->world.syms, meta->namespace_));
}

/* "default" is also a queue, and begins the scheduler's name. */
static bool is_foreign(const struct sim *s, int tenant, struct mst_str word, bool qualifies)
{
    const int named = tenant_named(word);
    if (named != SIM_NONE)
        return named != tenant && (named || qualifies);
    int64_t i;
    if (word.n < 2 || !mst_str_int64((struct mst_str){ word.p + 1, word.n - 1 }, &i))
        return false;
    if (word.p[0] == 'p')
        return i < SIM_PODS && !(s->tenants.homes[i] >> tenant & 1);
    return strchr("gj", word.p[0]) && sim_tenant_of_group(&s->world, (int)i) != tenant;
}

static bool has_foreign_word(const struct sim *s, int tenant, struct mst_str text)
{
    for (size_t at = 0, end; at < text.n; at = end + 1) {
        for (end = at; end < text.n && isalnum((unsigned char)text.p[end]);)
            end++;
        const bool qualifies = end < text.n && text.p[end] == '/';
        if (is_foreign(s, tenant, (struct mst_str){ text.p + at, end - at }, qualifies))
            return true;
    }
    return false;
}

/* Some owners have their name as their UID, so the UIDs are judged apart from the other words. */
static void check_text(struct sim *s, const struct mst_effect *e, struct mst_str text)
{
    const int tenant = e->ns.n ? tenant_named(e->ns) : 0;
    bool leaks = false;
    for (struct mst_str rest = text; rest.n;) {
        leaks |= has_foreign_word(s, tenant, mst_message_take(&rest, "(UID "));
        if (!rest.n)
            break;
        leaks |= !mst_map_has(&s->tenants.uids, mst_message_take(&rest, ")"));
        s->counts[SIM_COUNT_STRANGER]++;
    }
    if (leaks)
        sim_fail(s, "a write to %.*s/%.*s names another namespace's object: %.*s", MST_ARG(e->ns),
                 MST_ARG(e->name), MST_ARG(text));
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    check_text(s, e, e->note);
    check_text(s, e, e->related);
    check_text(s, e, e->condition.message);
    /* The other writes go to cluster-scoped objects, and to ConfigMaps that no tenant reads. */
    if (e->kind != MST_EFFECT_WRITE || !e->ns.n || e->object_kind == MST_KIND_CONFIG_MAP)
        return;
    struct mst_write_payload payload = e->write;
    struct mst_str *texts[MST_WRITE_TEXTS_MAX];
    for (uint32_t i = mst_write_texts(&payload, texts); i-- > 0;)
        check_text(s, e, *texts[i]);
}

const struct sim_check sim_check_names = { .effect = effect, .hearing = hearing };
