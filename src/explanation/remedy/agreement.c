/*
 * agreement.c - members of one tree that differ in priority, preemption policy or scheduler.
 *
 * Invariants: an edit has one field and only the members that differ, and lowers no priority.
 * Not here:   whether the difference makes the scheduler refuse the group (cycle/group_checks.c).
 */
#include "api/installation.h"
#include "remedy/text_internal.h"

#define CLASS_FIELD "priorityClassName"
#define SCHEDULER_FIELD "schedulerName"
#define NEVER "Never"

constexpr uint32_t UNSEEN_MAX = 1024;

struct member {
    struct mst_ref ref;
    int32_t priority;
    const char *policy; /* nullptr: a group without one, which follows its pods */
    struct mst_str class_name;
};
typedef MST_LIST(struct member) members;

static struct member group_member(struct mst_advisor *a, uint32_t row)
{
    const struct mst_group_row *g = &a->cluster->groups.v[row];
    const mst_kind kind = g->composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP;
    const struct mst_object *object = mst_advisor_find(a, kind, g->ns, g->name).object;
    return (struct member){ mst_group_ref(a->cluster, row), g->priority,
                            g->preemption_policy == MST_SYM_NONE
                                ? nullptr
                                : mst_advisor_text(a, g->preemption_policy),
                            object ? object->u.group.spec.priority_class_name : MST_STR_NONE };
}

static struct member pod_member(struct mst_advisor *a, uint32_t row)
{
    const struct mst_pod_row *p = &a->cluster->pods.v[row];
    const struct mst_object *object = mst_advisor_pod(a, row).object;
    return (struct member){ mst_pod_ref(row), p->priority,
                            p->never_preempts ? NEVER : "PreemptLowerPriority",
                            object ? object->u.pod.spec.priority_class_name : MST_STR_NONE };
}

/* Lists the groups from the root down, then the pending pods, and then those that have a node. */
static members members_of(struct mst_advisor *a, bool with_groups)
{
    const struct mst_cluster *c = a->cluster;
    const uint32_t root = a->entity.row;
    members all = { MST_NEW_N(&a->arena, struct member, c->groups.n + c->pods.n), 0 };
    if (with_groups && !c->groups.v[root].adapted)
        for (uint32_t g = root; g != MST_ROW_NONE; g = mst_tree_next(c, root, g))
            all.v[all.n++] = group_member(a, g);
    MST_EACH_ITEM (pod, a->pods)
        if (!c->pods.v[*pod].placeholder)
            all.v[all.n++] = pod_member(a, *pod);
    MST_EACH_TREE_POD (pod, c, root)
        if (c->pods.v[pod].assigned && mst_member_counts(c, &c->pods.v[pod]))
            all.v[all.n++] = pod_member(a, pod);
    return all;
}

static const char *title_of(struct mst_advisor *a, const struct member *m)
{
    const bool is_root = mst_ref_is_group(m->ref) && m->ref.row == a->entity.row;
    return MST_PHRASE(a, "%s %s %s", is_root ? "the" : "its",
                      mst_ref_is_group(m->ref) ? mst_entity_kind_name(m->ref.kind) : "pod",
                      mst_ref_meta(a->cluster, m->ref).name.p);
}

static struct mst_edit new_edit(struct mst_advisor *a, const char *field, uint32_t size)
{
    return (struct mst_edit){ MST_FIX_AGREE,
                              .key = mst_sym_of_text(a->syms, field),
                              .value = a->cluster->pods.v[a->pods.v[0]].scheduler_name,
                              .amount = a->cluster->groups.v[a->entity.row].priority,
                              .pods = mst_advisor_rows(a, size),
                              .groups = mst_advisor_rows(a, size) };
}

/* ---- priority and preemption policy, which both come from the class ---- */

static bool policies_differ(const struct member *x, const struct member *y)
{
    return x->policy && y->policy && strcmp(x->policy, y->policy) != 0;
}

/* Nobody loses a priority that they asked for, and a class that was named beats a default. */
static const struct member *model_of(members all)
{
    const struct member *best = all.v;
    MST_EACH_ITEM (m, all) {
        const bool says_more =
            (m->class_name.n && !best->class_name.n) || (m->policy && !best->policy);
        if (m->priority > best->priority || (m->priority == best->priority && says_more))
            best = m;
    }
    return best;
}

/* Compares all with the first that has the field. The label is nullptr if they agree. */
static struct mst_named_cause class_cause(struct mst_advisor *a, members all)
{
    MST_EACH_ITEM (m, all)
        if (m->priority != all.v->priority)
            return (struct mst_named_cause){ "mixed priority",
                                             MST_ADVICE(a, "%s has priority %d, but %s has %d",
                                                        title_of(a, all.v), all.v->priority,
                                                        title_of(a, m), m->priority) };
    const struct member *first = all.v;
    MST_EACH_ITEM (m, all) {
        if (!first->policy)
            first = m;
        if (policies_differ(first, m))
            return (struct mst_named_cause){
                "mixed preemptionPolicy",
                MST_ADVICE(a, "%s has preemptionPolicy %s, but %s has %s", title_of(a, first),
                           first->policy, title_of(a, m), m->policy)
            };
    }
    return (struct mst_named_cause){};
}

struct mst_disagreement mst_class_disagreement(struct mst_advisor *a, bool with_groups)
{
    const members all = members_of(a, with_groups);
    struct mst_disagreement d = { class_cause(a, all), new_edit(a, CLASS_FIELD, all.n) };
    if (!d.cause.label)
        return d;
    const struct member *model = model_of(all);
    d.edit.amount = model->priority;
    d.edit.never = model->policy && strcmp(model->policy, NEVER) == 0;
    if (model->class_name.n)
        d.edit.new_value = mst_sym_of(a->syms, model->class_name);
    const struct member wanted = { .policy = d.edit.never ? NEVER : "PreemptLowerPriority" };
    MST_EACH_ITEM (m, all) {
        mst_assert(m->priority <= model->priority);
        mst_row_list *list = mst_ref_is_group(m->ref) ? &d.edit.groups : &d.edit.pods;
        if (m->priority != model->priority || policies_differ(m, &wanted))
            list->v[list->n++] = m->ref.row;
    }
    return d;
}

/* ---- the scheduler ---- */

/*
 * Running pods keep their scheduler, since a change would end them. Otherwise the default is taken
 * for a forgotten field, and the most frequent name wins.
 */
static const struct member *scheduler_model(struct mst_advisor *a, members all)
{
    MST_AUTO(mst_map) counts = {};
    const struct member *best = nullptr;
    uint64_t best_rank = 0;
    MST_EACH_ITEM (m, all) {
        const struct mst_pod_row *p = &a->cluster->pods.v[m->ref.row];
        const struct mst_str name = mst_sym_str(a->syms, p->scheduler_name);
        uint64_t count = 0;
        (void)mst_map_get(&counts, name, &count);
        (void)mst_map_set(&counts, name, ++count);
        const uint64_t rank = (uint64_t)p->assigned << 34 |
                              (uint64_t)!mst_str_is(name, "default-scheduler") << 33 | count << 1 |
                              mst_str_is(name, MST_ADOPTER);
        if (rank > best_rank) {
            best = m;
            best_rank = rank;
        }
    }
    return best;
}

static struct mst_named_cause scheduler_cause(struct mst_advisor *a, uint32_t model,
                                              struct mst_str odd_pod, mst_sym odd_scheduler)
{
    const struct mst_pod_row *p = &a->cluster->pods.v[model];
    return (struct mst_named_cause){
        "mixed " SCHEDULER_FIELD,
        MST_ADVICE(a, "its pod %s has " SCHEDULER_FIELD " %s, but its pod %.*s has %s", p->name.p,
                   mst_advisor_text(a, p->scheduler_name), MST_ARG(odd_pod),
                   mst_advisor_text(a, odd_scheduler))
    };
}

struct mst_disagreement mst_scheduler_disagreement(struct mst_advisor *a)
{
    const struct mst_pod_row *pods = a->cluster->pods.v;
    const members all = members_of(a, false);
    const struct member *model = scheduler_model(a, all);
    struct mst_disagreement d = { .edit = new_edit(a, SCHEDULER_FIELD, all.n) };
    if (!model)
        return d;
    d.edit.value = d.edit.new_value = pods[model->ref.row].scheduler_name;
    MST_EACH_ITEM (m, all) {
        const mst_sym own = pods[m->ref.row].scheduler_name;
        if (own == d.edit.value)
            continue;
        if (!d.edit.pods.n)
            d.cause = scheduler_cause(a, model->ref.row, pods[m->ref.row].name, own);
        d.edit.pods.v[d.edit.pods.n++] = m->ref.row;
    }
    return d;
}

/* Returns a pending pod of the group that the pod names, if that group lacks members. */
static uint32_t peer_of(struct mst_advisor *a, const struct mst_pod *pod)
{
    const struct mst_cluster *c = a->cluster;
    const uint32_t group = mst_cluster_group(c, pod->meta.namespace_, pod->spec.group_name);
    if (group == MST_ROW_NONE || c->groups.v[group].all_count >= c->groups.v[group].min_count)
        return MST_ROW_NONE;
    MST_EACH_ITEM (row, a->pods)
        if (c->pods.v[*row].group == group)
            return *row;
    return MST_ROW_NONE;
}

struct mst_disagreement mst_unseen_disagreement(struct mst_advisor *a)
{
    const struct mst_cluster *c = a->cluster;
    struct mst_disagreement d = { .edit = new_edit(a, SCHEDULER_FIELD, 0) };
    const struct mst_object *object;
    d.edit.new_value = d.edit.value;
    d.edit.unseen.v = MST_NEW_N(&a->arena, const struct mst_pod *, UNSEEN_MAX);
    for (uint32_t at = 0;
         d.edit.unseen.n < UNSEEN_MAX && (object = mst_advisor_next(a, MST_KIND_POD, &at));) {
        const struct mst_pod *pod = &object->u.pod;
        const bool waits_elsewhere =
            pod->spec.node_name <= MST_SYM_EMPTY && pod->spec.scheduler_name != d.edit.value;
        if (!waits_elsewhere || pod->meta.deleted.set || !pod->spec.group_name.n ||
            mst_cluster_pod(c, pod->meta.namespace_, pod->meta.name) != MST_ROW_NONE)
            continue;
        const uint32_t peer = peer_of(a, pod);
        if (peer == MST_ROW_NONE)
            continue;
        if (!d.edit.unseen.n)
            d.cause = scheduler_cause(a, peer, pod->meta.name, pod->spec.scheduler_name);
        d.edit.unseen.v[d.edit.unseen.n++] = pod;
    }
    return d;
}

/* ---- the edit ---- */

static bool sets_class(const struct mst_advisor *a, const struct mst_edit *e)
{
    return strcmp(mst_advisor_text(a, e->key), CLASS_FIELD) == 0;
}

static void align_pod(struct mst_advisor *a, const struct mst_edit *e, uint32_t pod)
{
    struct mst_pod_row *p = mst_whatif_pod(&a->whatif, pod);
    if (sets_class(a, e)) {
        p->priority = (int32_t)e->amount;
        p->never_preempts = e->never;
    } else {
        p->scheduler_name = e->value;
    }
}

void mst_agreement_apply(struct mst_advisor *a, const struct mst_edit *e)
{
    const uint32_t root = a->entity.row;
    MST_EACH_ITEM (pod, a->pods) /* with the placeholders, which the edit does not list */
        align_pod(a, e, *pod);
    MST_EACH_ITEM (pod, e->pods)
        align_pod(a, e, *pod);
    MST_EACH_ITEM (pod, e->unseen) { /* A copy of a peer stands for it. */
        const uint32_t peer = peer_of(a, *pod);
        if (peer == MST_ROW_NONE)
            continue;
        const uint32_t group = a->cluster->pods.v[peer].group;
        mst_vec_push(&a->pods, mst_whatif_copy_pod(&a->whatif, peer, 1));
        mst_whatif_quorum(&a->whatif, group, a->cluster->groups.v[group].min_count, 1);
    }
    if (!sets_class(a, e))
        return;
    for (uint32_t row = root; row != MST_ROW_NONE; row = mst_tree_next(a->cluster, root, row)) {
        struct mst_group_row *g = mst_whatif_group(&a->whatif, row);
        g->priority = (int32_t)e->amount;
        g->preemption_policy = MST_SYM_NONE; /* The group follows its pods. */
    }
}

const struct mst_edit *mst_aligned_class(const struct mst_advisor *a, const struct mst_draft *d)
{
    for (const struct mst_edit *e = d->v; e < d->v + d->n; e++)
        if (e->kind == MST_FIX_AGREE && sets_class(a, e))
            return e;
    return nullptr;
}

bool mst_agreement_preempts(struct mst_advisor *a, const struct mst_draft *base, bool offers)
{
    const struct mst_edit *aligned = mst_aligned_class(a, base);
    if (!aligned || aligned->never || !mst_advisor_can_preempt(a))
        return false;
    mst_draft_load(a, base);
    const struct mst_edit evict = { MST_FIX_PRIORITY, .value = aligned->new_value,
                                    .amount = aligned->amount, .pods = mst_draft_victims(a) };
    return evict.pods.n && (!offers || mst_advisor_try(a, base, evict));
}

/* Adds the fields of the edit's pods, and their jobs or else the pods themselves to `names`. */
static void write_pod_fields(struct mst_writing *w, const struct mst_change *c, mst_strs *names)
{
    struct mst_advisor *a = w->a;
    MST_AUTO(mst_map) jobs = {};
    struct mst_field bare = {};
    MST_EACH_ITEM (key, c->pods) {
        const struct mst_str name = mst_str_after_slash(*key);
        struct mst_template t = { a->pending.v[0], 1,
                                  .entry = mst_advisor_find(a, MST_KIND_POD,
                                                            mst_sym_of(a->syms, w->ns), name) };
        if (t.entry.object)
            t.job = a->catalog->job(a->catalog->ctx, &t.entry.object->u.meta);
        struct mst_field f = mst_template_field(a, &t, MST_PHRASE(a, "spec.%s", c->key.p));
        if (!t.job.n)
            f.object = MST_ADVICE(a, "pod/%.*s", MST_ARG(name));
        f.value = c->new_value;
        if (!t.job.n || mst_map_set(&jobs, t.job, 0))
            names->v[names->n++] = t.job.n ? t.job : f.object;
        if (t.job.n)
            mst_write_field(w, f);
        else if (bare.object.n)
            bare.others++;
        else
            bare = f;
    }
    if (bare.object.n)
        mst_write_field(w, bare);
}

void mst_write_agree(struct mst_writing *w, struct mst_change *c)
{
    struct mst_advisor *a = w->a;
    const struct mst_edit *e = w->edit;
    if (e->unseen.n)
        c->pods = (mst_strs){ MST_NEW_N(w->arena, struct mst_str, e->unseen.n), 0 };
    MST_EACH_ITEM (pod, e->unseen)
        c->pods.v[c->pods.n++] =
            mst_arena_printf(w->arena, "%s/%.*s", w->ns.p, MST_ARG((*pod)->meta.name));
    mst_strs names = { MST_NEW_N(&a->arena, struct mst_str, e->groups.n + c->pods.n), 0 };
    MST_EACH_ITEM (group, e->groups) {
        struct mst_field f = mst_group_field(a, *group, CLASS_FIELD);
        f.value = c->new_value;
        if (f.object.n)
            mst_write_field(w, f);
        names.v[names.n++] =
            MST_ADVICE(a, "%s/%s", mst_entity_label(mst_group_ref(a->cluster, *group).kind),
                       a->cluster->groups.v[*group].name.p);
    }
    write_pod_fields(w, c, &names);
    const char *list = mst_some_names(names, &a->arena);
    if (c->new_value.n)
        MST_WRITE(w, "give %s the %s %s", list, c->key.p, c->new_value.p);
    else if (!e->amount && !e->never)
        MST_WRITE(w, "remove the " CLASS_FIELD " of %s", list);
    else
        MST_WRITE(w, "give %s a PriorityClass of value %lld%s", list, (long long)e->amount,
                  e->never ? " with preemptionPolicy: " NEVER : "");
    uint32_t running = 0;
    MST_EACH_ITEM (pod, e->pods)
        running += a->cluster->pods.v[*pod].assigned;
    if (running)
        MST_WRITE(w, ", which ends %u running pod%s", running, running == 1 ? "" : "s");
}
