/*
 * heads.c - see heads.h.
 */
#include "share/heads.h"

#include "api/operator_labels.h"
#include "share/units.h"

/* A pod with the label `family` is the head if the label `key` has `value`. The first row wins. */
static const struct {
    const char *family, *key, *value;
    mst_kin_role role;
} conventions[] = {
    { "spark-app-selector", "spark-role", "driver", MST_KIN_HEAD },
    { MST_SPARK_PREFIX "app-name", "spark-role", "driver", MST_KIN_HEAD },
    { "ray.io/cluster", "ray.io/node-type", "head", MST_KIN_HEAD },
    { MST_LWS_PREFIX "group-key", MST_LWS_PREFIX "worker-index", "0", MST_KIN_HEAD },
    { "training.kubeflow.org/job-name", "training.kubeflow.org/replica-index", "0",
      MST_KIN_RANK_ZERO },
    { "batch.kubernetes.io/job-name", "batch.kubernetes.io/job-completion-index", "0",
      MST_KIN_RANK_ZERO },
};

static struct mst_str label_of(const struct mst_syms *syms, const struct mst_meta *meta,
                               const char *key)
{
    for (uint32_t i = 0; i < meta->labels.n; i++)
        if (mst_str_is(mst_sym_str(syms, meta->labels.v[i].key), key))
            return mst_sym_str(syms, meta->labels.v[i].value);
    return MST_STR("");
}

static struct mst_kin kin(const struct mst_meta *meta, size_t convention, struct mst_str name,
                          mst_kin_role role)
{
    const uint64_t parts[] = { meta->namespace_, convention, mst_hash_text(name) };
    return (struct mst_kin){ mst_hash(parts, sizeof(parts)), role };
}

static struct mst_kin read_kin(const struct mst_syms *syms, const struct mst_meta *meta)
{
    for (size_t i = 0; i < MST_COUNT(conventions); i++) {
        const struct mst_str family = label_of(syms, meta, conventions[i].family);
        if (!family.n)
            continue;
        const bool head =
            mst_str_is(label_of(syms, meta, conventions[i].key), conventions[i].value);
        return kin(meta, i, family, head ? conventions[i].role : MST_KIN_DEPENDENT);
    }
    for (uint32_t i = 0; i < meta->owners.n; i++)
        if (mst_str_is(meta->owners.v[i].kind, "Pod"))
            return kin(meta, MST_COUNT(conventions), meta->owners.v[i].name, MST_KIN_DEPENDENT);
    return kin(meta, MST_COUNT(conventions), meta->name, MST_KIN_PLAIN);
}

void mst_heads_set(struct mst_heads *heads, const struct mst_syms *syms, uint32_t row,
                   const struct mst_meta *meta)
{
    while (heads->pods.n <= row)
        mst_vec_push(&heads->pods, (struct mst_kin){ 0 });
    heads->pods.v[row] = meta ? read_kin(syms, meta) : (struct mst_kin){ 0 };
}

static bool is_in_gang(const struct mst_share_unit *u)
{
    return u->size > 1 || u->elastic || u->needs != MST_NO_UNIT;
}

/* `families` has the first dependent of each. The head takes its family out. */
static void link_head(const struct mst_heads *heads, struct mst_unit_list *list,
                      struct mst_unit_member *m, struct mst_map *families)
{
    const struct mst_kin own = mst_kin_of(heads, m->pod);
    struct mst_share_unit *u = &list->units.v[m->unit];
    const bool in_gang = is_in_gang(u);
    uint64_t first = MST_NO_UNIT;
    if (own.role == MST_KIN_DEPENDENT || (own.role == MST_KIN_RANK_ZERO && !in_gang))
        return;
    if (mst_map_count(families) && mst_map_get(families, MST_KEY(own.family), &first))
        mst_map_delete(families, MST_KEY(own.family));
    m->dependent = (uint32_t)first;
    m->head = first != MST_NO_UNIT || own.role != MST_KIN_PLAIN;
    u->leads = m->head && !in_gang;
    if (!u->leads || own.role != MST_KIN_HEAD) /* A plain owner may need each of its pods. */
        return;
    for (uint32_t i = m->dependent; i != MST_NO_UNIT; i = list->members.v[i].dependent) {
        struct mst_share_unit *dependent = &list->units.v[list->members.v[i].unit];
        dependent->follows = !is_in_gang(dependent);
    }
}

/* Each ordinary Job is a family without a head, so a filter keeps most of them out of the map. */
enum { FILTER_WORDS = 64 };

/* Sets a bit for the family of each member that may be a head. Returns whether there is one. */
static bool filter_families(const struct mst_heads *heads, const struct mst_unit_list *list,
                            uint64_t *out)
{
    bool any = false;
    MST_EACH_ITEM (m, list->members) {
        const struct mst_kin own = mst_kin_of(heads, m->pod);
        if (own.role == MST_KIN_DEPENDENT)
            continue;
        out[own.family / 64 % FILTER_WORDS] |= UINT64_C(1) << own.family % 64;
        any = true;
    }
    return any;
}

static bool may_have_head(const uint64_t *filter, uint64_t family)
{
    return filter[family / 64 % FILTER_WORDS] >> family % 64 & 1;
}

void mst_heads_link(const struct mst_heads *heads, struct mst_unit_list *list)
{
    uint64_t led[FILTER_WORDS] = { 0 };
    if (!filter_families(heads, list, led))
        return;
    MST_AUTO(mst_map) families = { 0 };
    for (uint32_t m = 0; m < list->members.n; m++) {
        const struct mst_kin own = mst_kin_of(heads, list->members.v[m].pod);
        uint64_t next;
        if (own.role != MST_KIN_DEPENDENT || !may_have_head(led, own.family))
            continue;
        if (mst_map_get(&families, MST_KEY(own.family), &next))
            list->members.v[m].dependent = (uint32_t)next;
        mst_map_set(&families, MST_KEY(own.family), m);
    }
    for (uint32_t i = 0; i < list->order.n; i++)
        for (uint32_t m = list->units.v[list->order.v[i]].first_pod; m != MST_NO_UNIT;
             m = list->members.v[m].next)
            link_head(heads, list, &list->members.v[m], &families);
}
