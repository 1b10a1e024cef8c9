/*
 * volcano.c - Volcano's PodGroup, with roles, subgroups and network topology.
 *
 * A tree has no minimum of pods at its root. The part of minMember that roles and subgroups do not
 * cover becomes the minimum of a leaf with the remaining pods, and then more required subgroups.
 *
 * If not all members fit, they start by their own priority, and then by the index in their name.
 * A Volcano Job that has its minimum but still lacks pods waits until its newest pod is 5 s old.
 *
 * Volcano's controller marks a pod only after it is created, so a pod that names the scheduler
 * volcano waits for that. It does not wait if it has another marker or the annotation
 * scheduling.muster/ignore-group, or if muster cannot list Volcano's PodGroups. Deleting the CRD
 * does not end the wait until muster restarts.
 */
#include "adapters/network.h"
#include "adapters/waits.h"
#include "api/unmodelled.h"
#include "base/sort.h"

#define ROLE "volcano.sh/task-spec"
#define GROUP_NAME "scheduling.k8s.io/group-name"

/* Volcano's controller annotates the pods of other workloads after their creation. */
static struct mst_str gang_of(struct mst_syms *syms, const struct mst_gang_member *pod,
                              struct mst_arena *arena)
{
    return mst_annotated_gang(&mst_adapter_volcano, syms, pod, arena);
}

static void read_topology(struct mst_layout *l, uint32_t part, const struct mst_value *owner)
{
    const struct mst_value *topology = mst_layout_get(l, owner, "networkTopology", MST_OBJECT);
    if (!topology || (!part && mst_layout_annotation(l, "scheduling.muster/topology-key").n))
        return;
    const struct mst_str mode = mst_layout_text(l, topology, "mode");
    if (mode.n && !mst_word_in(mode, "hard soft"))
        mst_layout_invalid(l, mst_value_get(topology, "mode"), "hard or soft");
    struct mst_str tier = mst_layout_text(l, topology, "highestTierName");
    if (!tier.n)
        tier = mst_arena_printf(l->arena, "%lld",
                                (long long)mst_layout_count(l, topology, "highestTierAllowed", 1));
    const bool required = !mst_str_is(mode, "soft") && !mst_network_tier_is_cluster(l, tier);
    mst_layout_level(l, part, tier, mst_network_tier_key(l, tier), required);
    if (!mst_layout_annotation(l, "scheduling.muster/topology-preferred").n)
        mst_network_prefer_low_tiers(l, &l->parts.v[part]);
}

/* ---- order ---- */

/* The number after the last hyphen of a pod's name, or 0. */
static int64_t task_index(struct mst_str name)
{
    enum { DIGITS_MAX = 9 };
    int64_t index = 0, unit = 1;
    for (size_t n = 1; n <= name.n && n <= DIGITS_MAX + 1; n++, unit *= 10) {
        const char c = name.p[name.n - n];
        if (c < '0' || c > '9')
            return c == '-' ? index : 0;
        index += (c - '0') * unit;
    }
    return 0;
}

static int by_order(const void *a, const void *b, void *ctx)
{
    const struct mst_gang_member *const *x = a, *const *y = b;
    (void)ctx;
    return ((*x)->order > (*y)->order) - ((*x)->order < (*y)->order);
}

/* By the pods' own priority, then by index. Roles take their members in this order too. */
static void order_members(struct mst_layout *l)
{
    bool sorted = true;
    for (uint32_t i = 0; i < l->member_count; i++) {
        struct mst_gang_member *m = l->members[i];
        m->order = task_index(m->meta.name) - m->priority * (INT64_C(1) << 30);
        sorted &= !i || l->members[i - 1]->order <= m->order;
    }
    if (sorted)
        return;
    struct mst_gang_member **copy = MST_NEW_N(l->arena, struct mst_gang_member *, l->member_count);
    memcpy(copy, l->members, l->member_count * sizeof(struct mst_gang_member *));
    mst_sort(copy, l->member_count, sizeof(struct mst_gang_member *), by_order, NULL);
    l->members = copy;
}

/* ---- subgroups ---- */

static int64_t subgroup_size(struct mst_layout *l, const struct mst_value *policy)
{
    const int64_t size = mst_layout_count(l, policy, "subGroupSize", 1);
    return MST_MAX(size, (int64_t)1);
}

/* "POLICY+VALUE+VALUE", or an absent span if the pod lacks one of the labels. */
static struct mst_str subgroup_of(struct mst_layout *l, const struct mst_gang_member *m,
                                  struct mst_str name, const struct mst_value *keys)
{
    MST_EACH_ELEMENT (key, keys) {
        if (key->type != MST_STRING)
            mst_layout_invalid(l, key, "a label key");
        const mst_sym value =
            mst_labels_get(m->meta.labels, mst_sym_find(l->syms, mst_value_text(key, "")));
        if (value == MST_SYM_NONE)
            return MST_STR_NONE;
        name = mst_arena_printf(l->arena, "%.*s+%s", MST_ARG(name), mst_sym_str(l->syms, value).p);
    }
    return keys->n ? name : mst_arena_printf(l->arena, "%.*s+", MST_ARG(name));
}

struct policy {
    uint32_t part, subgroups;
    int64_t size;
};

static struct policy add_policy(struct mst_layout *l, const struct mst_value *policy)
{
    const struct mst_str name = mst_layout_text(l, policy, "name");
    const struct mst_label_selector selector = mst_layout_selector(l, policy, "labelSelector");
    const struct mst_value *keys = mst_layout_list(l, policy, "matchLabelKeys");
    struct policy out = { .size = subgroup_size(l, policy) };
    out.part = mst_layout_add(l, 0, name, mst_layout_count(l, policy, "minSubGroups", 0));
    l->parts.v[out.part].composite = true;
    for (uint32_t i = 0; i < l->member_count && !l->hold.p; i++) {
        struct mst_gang_member *m = l->members[i];
        bool bad = false;
        const bool matches = mst_label_selector_matches(&selector, m->meta.labels, &bad);
        if (bad)
            mst_layout_invalid(l, mst_value_get(policy, "labelSelector"), "a label selector");
        const struct mst_str leaf = matches ? subgroup_of(l, m, name, keys) : MST_STR_NONE;
        if (m->part || !leaf.p)
            continue;
        m->part = mst_layout_find(l, leaf);
        if (m->part != MST_PART_NONE)
            continue;
        m->part = mst_layout_add(l, out.part, leaf, out.size);
        read_topology(l, m->part, policy);
        out.subgroups++;
    }
    return out;
}

/* ---- roles ---- */

static struct mst_str role_of(const struct mst_layout *l, const struct mst_gang_member *m)
{
    const struct mst_str role = mst_meta_annotation(&m->meta, ROLE);
    return role.n ? role : mst_member_label(l->syms, m, ROLE);
}

static int64_t role_minimum(struct mst_layout *l, const struct mst_value *roles,
                            const struct mst_value *key)
{
    return mst_layout_count(l, roles, mst_arena_str(l->arena, mst_value_str(key)).p, 0);
}

/* Returns the pods that the new leaf requires. A role that is split into subgroups gets none. */
static int64_t add_role(struct mst_layout *l, struct mst_str role, int64_t min)
{
    uint32_t with_role = 0;
    for (uint32_t i = 0; i < l->member_count; i++) {
        if (!mst_str_eq(role_of(l, l->members[i]), role))
            continue;
        if (l->members[i]->part)
            return 0;
        with_role++;
    }
    if (!min || mst_layout_find(l, role) != MST_PART_NONE)
        return 0;
    const uint32_t part = mst_layout_add(l, 0, role, min);
    l->uses_bindings |= with_role > min;
    /* It takes exactly its minimum: running members first, then pending, then succeeded ones. */
    for (int64_t pass = 0, taken = 0; pass < 3; pass++) {
        for (uint32_t i = 0; i < l->member_count && taken < min; i++) {
            struct mst_gang_member *m = l->members[i];
            if ((m->succeeded ? 2 : !m->bound) != pass || !mst_str_eq(role_of(l, m), role))
                continue;
            m->part = part;
            taken += mst_gang_member_counts(m);
        }
    }
    return min;
}

static int64_t sum_of_roles(struct mst_layout *l)
{
    const struct mst_value *roles = mst_layout_get(l, l->spec, "minTaskMember", MST_OBJECT);
    int64_t sum = 0;
    if (roles)
        MST_EACH_MEMBER (key, roles)
            sum += role_minimum(l, roles, key);
    return sum;
}

static int64_t add_roles(struct mst_layout *l, int64_t min_member)
{
    const struct mst_value *roles = mst_layout_get(l, l->spec, "minTaskMember", MST_OBJECT);
    int64_t covered = 0;
    if (!roles || sum_of_roles(l) > min_member) /* Volcano ignores the roles too */
        return 0;
    bool uniform = roles->n == 1;
    for (uint32_t i = 0; i < l->member_count && uniform; i++)
        uniform = mst_str_eq(role_of(l, l->members[i]), mst_value_str(mst_value_first(roles)));
    if (uniform)
        return 0;
    MST_EACH_MEMBER (key, roles)
        covered += add_role(l, mst_value_str(key), role_minimum(l, roles, key));
    return covered;
}

/*
 * Adds the other members of each role to its leaf, so that any of them can make up its minimum or
 * be the spare one. The leaves of roles are the parts from `first` on.
 */
static void add_rest_to_roles(struct mst_layout *l, uint32_t first)
{
    for (uint32_t i = 0; i < l->member_count && first < l->parts.n; i++) {
        struct mst_gang_member *m = l->members[i];
        if (m->part || m->succeeded)
            continue;
        const uint32_t part = mst_layout_find(l, role_of(l, m));
        if (part != MST_PART_NONE && part >= first)
            m->part = part;
    }
}

/* Returns how many of `missing` pods the new leaf requires; with `all`, also absent ones. */
static int64_t add_others(struct mst_layout *l, int64_t missing, bool all)
{
    const uint32_t part = mst_layout_add(l, 0, MST_STR("+others"), 0);
    int64_t count = 0;
    for (uint32_t i = 0; i < l->member_count; i++) {
        if (l->members[i]->part)
            continue;
        l->members[i]->part = part;
        count += mst_gang_member_counts(l->members[i]);
    }
    return l->parts.v[part].min = all ? missing : MST_MIN(missing, count);
}

static void add_parts(struct mst_layout *l, int64_t min_member)
{
    const struct mst_value *list = mst_layout_list(l, l->spec, "subGroupPolicy");
    struct policy *policies = MST_NEW_N(l->arena, struct policy, list->n);
    int64_t missing = min_member;
    uint32_t n = 0;
    MST_EACH_ELEMENT (policy, list) {
        policies[n] = add_policy(l, policy);
        missing -= MST_MIN(missing, l->parts.v[policies[n].part].min * policies[n].size);
        n++;
    }
    const uint32_t first_role = l->parts.n;
    missing -= add_roles(l, min_member);
    if (missing <= 0) /* else they count towards the remainder */
        add_rest_to_roles(l, first_role);
    if (l->parts.n > 1 && missing > 0)
        missing -= add_others(l, missing, n == 0);
    for (uint32_t i = 0; i < n && missing > 0; i++) {
        struct mst_gang_part *part = &l->parts.v[policies[i].part];
        const int64_t spare = MST_MAX(policies[i].subgroups - part->min, (int64_t)0);
        const int64_t wanted = (missing + policies[i].size - 1) / policies[i].size;
        const int64_t more = i + 1 < n ? MST_MIN(wanted, spare) : wanted;
        part->min += more;
        missing -= more * policies[i].size;
    }
}

static bool is_volcano_job(const struct mst_layout *l)
{
    return l->newest && mst_member_text(l->syms, l->newest, "volcano.sh/job-name").n;
}

/*
 * Volcano's Job controller creates all pods concurrently, so the first minMember to arrive are a
 * random choice. The tasks' minimums and the highest index show whether more are coming.
 */
static void await_other_pods(struct mst_layout *l, int64_t min_member)
{
    if (!l->newest || !l->object)
        return;
    const int64_t end_ns =
        mst_wave_pause_end_ns(l->newest->meta.created.unix_s, INT64_MIN, l->now_ns);
    if (!end_ns || !is_volcano_job(l))
        return;
    int64_t expected = sum_of_roles(l), pending = 0;
    for (uint32_t i = 0; i < l->member_count; i++) {
        const struct mst_gang_member *m = l->members[i];
        if (m->deleting)
            continue;
        if (m->bound || m->succeeded)
            return;
        const int64_t index = task_index(m->meta.name);
        expected = MST_MAX(expected, index + 1);
        pending++;
    }
    if (pending < min_member || pending >= expected || !mst_layout_before(l, end_ns))
        return;
    l->uses_bindings = true;
    MST_HOLD(l, MST_HOLD_FOR_WAVE " for the other pods of its Volcano Job");
}

static void lay_out(struct mst_layout *l)
{
    static const char *const ignored[] = {
        "volcano.sh/sla-waiting-time",     "volcano.sh/jdb-min-available",
        "volcano.sh/jdb-max-unavailable",  "volcano.sh/revocable-zone",
        "volcano.sh/numa-topology-policy",
    };
    const int64_t min_member = mst_layout_count(l, l->spec, "minMember", 0);
    l->needs_name = !l->object && !mst_meta_annotation(&l->newest->meta, GROUP_NAME).n;
    l->needs_object = !l->object && !l->needs_name;
    order_members(l);
    l->parts.v[0].min = min_member;
    l->priority_class = mst_layout_text(l, l->spec, "priorityClassName");
    read_topology(l, 0, l->spec);
    add_parts(l, min_member);
    await_other_pods(l, min_member);
    l->elastic =
        is_volcano_job(l) && (l->member_count > min_member || sum_of_roles(l) > min_member);
    for (uint32_t i = 0; i < l->member_count; i++)
        l->members[i]->marked =
            mst_str_is(mst_member_text(l->syms, l->members[i], "volcano.sh/preemptable"), "false");
    mst_layout_spec_queue(l);
    /* Volcano's controller gives every plain pod a "podgroup-UID" with that pod's requests. */
    if (min_member == 1 && !mst_str_has_prefix(l->name, "podgroup-"))
        mst_layout_ignored(l, (const char *const[]){ "minResources", NULL });
    mst_layout_ignored(l, (const char *const[]){ "topologyAffinity", NULL });
    for (size_t i = 0; i < MST_COUNT(ignored); i++)
        if (mst_layout_annotation(l, ignored[i]).n)
            MST_NOTE(l, "ignored: %s", ignored[i]);
}

const struct mst_adapter mst_adapter_volcano = {
    .name = "volcano",
    .scheduler = "volcano",
    .kind = MST_KIND_VOLCANO_GROUP,
    .topology_kind = MST_KIND_HYPER_NODE,
    .has_phase = true,
    .protection = "volcano.sh/preemptable: false",
    .annotation = GROUP_NAME,
    .reads = { "volcano.sh/" },
    .gang_of = gang_of,
    .lay_out = lay_out,
};
