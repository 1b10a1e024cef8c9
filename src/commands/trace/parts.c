/*
 * parts.c - see parts.h.
 */
#include "trace/parts.h"

#include <ctype.h>

#include "api/launchers.h"
#include "api/logins.h"
#include "base/sort.h"
#include "effects/job_log.h"
#include "packing/models.h"
#include "teams/tree.h"
#include "trace/gpu_models.h"

#define GROUP_KEYS                                                                                 \
    "pod-group.scheduling.sigs.k8s.io/name|pod-group.scheduling.sigs.k8s.io|pod-group-name|"       \
    "scheduling.x-k8s.io/pod-group|scheduling.k8s.io/group-name|kueue.x-k8s.io/pod-group-name|"    \
    "gang.scheduling.koordinator.sh/name|leaderworkerset.sigs.k8s.io/group-key"
/* The replicas of these come and go singly, unless a group joins them. */
#define SERVICES                                                                                   \
    "pod|replicaset|replicationcontroller|deployment|statefulset|leaderworkerset|<none>"

enum { OWNERS_MAX = 8 }; /* in one chain */

void mst_part_resize(struct mst_part *part, uint32_t pods)
{
    if (!part->pods)
        return;
    for (uint32_t i = 0; i < MST_TRACE_RESOURCES; i++)
        part->amounts[i] = part->amounts[i] * pods / part->pods;
    part->pods = pods;
}

struct mst_str mst_parts_text(struct mst_parts *all, struct mst_str text)
{
    return mst_sym_str(all->syms, text.n ? mst_sym_of(all->syms, text) : MST_SYM_EMPTY);
}

struct mst_part *mst_parts_at(struct mst_parts *all, struct mst_str key, uint32_t line)
{
    struct mst_part *part = mst_map_get_ptr(&all->by_key, key);
    if (part)
        return part;
    part = MST_NEW(&all->arena, struct mst_part);
    part->line = line;
    part->file = all->rows->trace->file;
    mst_map_set(&all->by_key, key, (uintptr_t)part);
    mst_vec_push(&all->list, part);
    return part;
}

struct mst_str mst_parts_key(struct mst_parts *all, const struct mst_part *part,
                             struct mst_str kind, struct mst_str name)
{
    return MST_SCRATCH(all, "%.*s %s/%.*s/%.*s", MST_ARG(part->cluster), part->ns.p, MST_ARG(kind),
                       MST_ARG(name));
}

bool mst_parts_have_room(struct mst_parts *all, uint32_t records)
{
    if (records <= all->stream->records_max)
        return true;
    mst_diag_add_at(
        all->rows->diags, MST_DIAG_ERROR, 0, 0,
        "more than %u objects or lines about jobs; export fewer namespaces or a shorter period",
        all->stream->records_max);
    return false;
}

/* Prometheus writes a prefix such as "label_", and an underscore for each punctuation mark. */
static bool key_in(struct mst_str key, const char *names)
{
    const char *mark = memchr(key.p, '_', key.n), *end = key.p + key.n;
    for (const char *name = names; *name; name += strcspn(name, "|"), name += *name == '|') {
        const char *at = mark ? mark + 1 : key.p;
        for (; at < end && *name && *name != '|' && *at == (mark && *name < '0' ? '_' : *name);
             at++)
            name++;
        if (at == end && (!*name || *name == '|'))
            return true;
    }
    return false;
}

/*
 * Returns 1 for the key that names a user before all others, and 0 for one that names none. The
 * policy of nameUsers guards only a label, so no annotation may pass for that.
 */
static uint16_t user_rank_of(const struct mst_parts *all, struct mst_str key, bool is_annotation)
{
    if (all->user_label)
        return mst_str_is(key, all->user_label) || key_in(key, all->user_label) ? 1 + is_annotation
                                                                                : 0;
    uint32_t count;
    const struct mst_launcher *launchers = mst_launchers(&count);
    for (uint32_t i = 0; i < count; i++) {
        const struct mst_launcher *l = &launchers[i];
        if (key_in(key, l->user_label ? l->user_label : l->user_annotation))
            return (uint16_t)(3 + 2 * i - is_annotation);
    }
    return !is_annotation && key_in(key, MST_LABEL_USER);
}

static void take_user(struct mst_parts *all, struct mst_part *part, const struct mst_value *map,
                      bool are_annotations)
{
    if (!map || map->type != MST_OBJECT)
        return;
    MST_EACH_MEMBER (member, map) {
        const struct mst_str key = mst_value_str(member);
        const bool is_annotation = are_annotations || mst_str_has_prefix(key, "annotation_");
        const uint16_t rank = user_rank_of(all, key, is_annotation);
        struct mst_str user = mst_value_text(member + 1, "");
        struct mst_user_name name;
        if (rank && is_annotation && !all->user_label)
            user = mst_login_user(user, &name);
        if (!rank || !user.n || (part->user.n && rank > part->user_rank))
            continue;
        part->user = mst_parts_text(all, user);
        part->user_rank = rank;
    }
}

void mst_parts_user(struct mst_parts *all, struct mst_part *part, const struct mst_value *labels,
                    const struct mst_value *annotations)
{
    take_user(all, part, labels, false);
    take_user(all, part, annotations, true);
}

static void take_launched_job(struct mst_parts *all, struct mst_part *part, struct mst_str key,
                              struct mst_str value)
{
    uint32_t count;
    const struct mst_launcher *launchers = mst_launchers(&count);
    for (const struct mst_launcher *l = launchers; l < launchers + count; l++)
        if (value.n && l->job_label && key_in(key, l->job_label))
            part->launched_as =
                mst_parts_text(all, MST_SCRATCH(all, "%s/%.*s", l->job_kind, MST_ARG(value)));
}

/* A replay must select the same nodes, whereas a total is that of the card. */
struct mst_str mst_parts_model(struct mst_parts *all, struct mst_str value)
{
    if (!all->rows->accounting)
        return mst_parts_text(all, value);
    return mst_sym_str(all->syms, mst_card_model(all->syms, value));
}

void mst_parts_labels(struct mst_parts *all, struct mst_part *part, const struct mst_value *map)
{
    if (!map || map->type != MST_OBJECT)
        return;
    MST_EACH_MEMBER (member, map) {
        const struct mst_str key = mst_value_str(member), value = mst_value_text(member + 1, "");
        if (key_in(key, GROUP_KEYS))
            part->group = mst_parts_text(all, value);
        if (key_in(key, MST_LABEL_QUEUE))
            part->team = mst_parts_text(all, value);
        if (key_in(key, MST_LABEL_QUEUE "|kueue.x-k8s.io/queue-name"))
            part->queue = mst_parts_text(all, value);
        all->rows->trace->has_kueue |= key_in(key, "kueue.x-k8s.io/queue-name");
        take_launched_job(all, part, key, value);
        if (key_in(key, mst_model_labels))
            part->model = mst_parts_model(all, value);
        if (key_in(key, "jobset.sigs.k8s.io/jobset-name")) {
            part->owner_kind = MST_STR("JobSet");
            part->owner = mst_parts_text(all, value);
            part->owner_uid = 0; /* A restart replaces the Jobs. */
        }
    }
}

/* ---- workloads ---- */

static const struct mst_part *owner_of(struct mst_parts *all, const struct mst_part *part)
{
    const struct mst_str key = mst_parts_key(all, part, part->owner_kind, part->owner);
    const struct mst_part *owner = mst_map_get_ptr(&all->by_key, key);
    return owner ? owner : mst_map_get_ptr(&all->owners, key);
}

/* Returns the link in the chain of owners whose own owner has a Workload of Kueue, or NULL. */
static const struct mst_part *below_admitted(struct mst_parts *all, const struct mst_part *part)
{
    if (!mst_map_count(&all->admitted))
        return NULL;
    for (int i = 0; i < OWNERS_MAX && part; i++) {
        if (mst_map_has(&all->admitted, mst_parts_key(all, part, part->owner_kind, part->owner)))
            return part;
        part = owner_of(all, part);
    }
    return NULL;
}

/* A group comes first, because Kueue's Workload is known only by that. */
static bool is_launched(const struct mst_part *part)
{
    if (!part->launched_as.n || !mst_str_contains(part->launched_as, "/") || part->group.n)
        return false;
    if (mst_str_has_prefix(part->launched_as, MST_LAUNCHED_BY_POD))
        return false;
    return !part->owner.n || mst_trace_word_in(part->owner_kind, "pod|<none>");
}

static struct mst_str workload_of(struct mst_parts *all, const struct mst_part *part)
{
    if (part->driver)
        part = part->driver;
    const struct mst_part *owner = owner_of(all, part);
    if (owner && part->kind == MST_PART_WORKLOAD && mst_str_is(part->owner_kind, "Pod")) {
        part = owner;
        owner = owner_of(all, part);
    }
    if (owner && owner->kind == MST_PART_JOB)
        part = owner;
    const struct mst_part *admitted = below_admitted(all, part);
    if (admitted && !mst_trace_word_in(admitted->owner_kind, SERVICES))
        part = admitted;
    struct mst_str kind = part->owner_kind, name = part->owner;
    if (part->kind == MST_PART_JOB && !admitted &&
        !mst_trace_word_in(kind, "jobset|mpijob|rayjob")) {
        kind = MST_STR("job");
        name = part->name;
    } else if (part->driver_name.n) {
        kind = MST_STR("pod");
        name = part->driver_name;
    } else if (is_launched(part)) {
        kind = (struct mst_str){ part->launched_as.p, strcspn(part->launched_as.p, "/") };
        name = mst_str_of(kind.p + kind.n + 1);
    } else if (!name.n || mst_trace_word_in(kind, SERVICES)) {
        kind = mst_str_of(part->group.n ? "podgroup" : "pod");
        name = part->group.n ? part->group : part->name;
    } else if (mst_trace_word_in(kind, "trainjob")) { /* A TrainJob's JobSet has its name. */
        kind = MST_STR("jobset");
    }
    char *text = (char *)(uintptr_t)mst_arena_printf(&all->arena, "%s/%.*s/%s", part->ns.p,
                                                     MST_ARG(kind), name.p)
                     .p;
    for (char *at = text; *at; at++)
        *at = (char)tolower((unsigned char)*at);
    mst_arena_reset(&all->scratch);
    return mst_str_of(text);
}

static int compare_workloads(const struct mst_workload_part *x, const struct mst_workload_part *y)
{
    const int order = mst_str_cmp(x->workload, y->workload);
    return order ? order : mst_str_cmp(x->part->cluster, y->part->cluster);
}

static int by_workload_and_start(const void *a, const void *b, void *ctx)
{
    const struct mst_workload_part *x = a, *y = b;
    const int order = compare_workloads(x, y);
    const int64_t later = x->part->started_s - y->part->started_s;
    (void)ctx;
    if (order)
        return order;
    if (!later)
        return y->part->is_driver - x->part->is_driver;
    return later > 0 ? 1 : -1;
}

/* Accounting counts what still runs. A running owner stands in only if no pod is known. */
static void end_running_parts(const struct mst_workload_part *first,
                              const struct mst_workload_part *end)
{
    bool has_pods = false;
    for (const struct mst_workload_part *m = first; m < end; m++)
        has_pods |= m->part->kind == MST_PART_PODS;
    for (const struct mst_workload_part *m = first; m < end; m++) {
        struct mst_part *part = m->part;
        if (!part->running_s || !part->started_s || (has_pods && part->kind != MST_PART_PODS))
            continue;
        part->ended_s = MST_MAX(part->running_s, part->started_s);
        part->end = MST_END_FINISHED;
        part->result = MST_TRACE_UNFINISHED;
    }
}

void mst_parts_read(struct mst_trace_reader *r, mst_trace_format format,
                    struct mst_trace_stream *stream, const struct mst_trace_options *options)
{
    if (!mst_trace_header_set(r, format, mst_parts_titles(r->accounting), options))
        return;
    struct mst_parts all = { .rows = r,
                             .stream = stream,
                             .user_label = options->user_label,
                             .pool_label = options->pool_label,
                             .present_s = options->present_s,
                             .until_s = options->until_s,
                             .syms = mst_syms_new() };
    const uint32_t errors_before = r->diags->error_count;
    if (format == MST_TRACE_OBJECTS)
        mst_objects_read(&all);
    else if (format == MST_TRACE_LOG)
        mst_decisions_read(&all);
    else
        mst_series_read(&all);
    if (r->accounting) /* A replay starts and ends executors singly, as their driver did. */
        mst_parts_find_drivers(&all);
    const uint32_t count = r->diags->error_count == errors_before ? all.list.n : 0;
    struct mst_workload_part *members = MST_NEW_N(&all.arena, struct mst_workload_part, count);
    for (uint32_t i = 0; i < count; i++)
        members[i] = (struct mst_workload_part){ workload_of(&all, all.list.v[i]), all.list.v[i] };
    mst_sort(members, count, sizeof(*members), by_workload_and_start, NULL);
    for (uint32_t first = 0, end = 0; first < count; first = end) {
        while (end < count && compare_workloads(&members[end], &members[first]) == 0)
            end++;
        if (r->accounting)
            end_running_parts(members + first, members + end);
        mst_parts_add_jobs(&all, members + first, members + end);
    }
    mst_vec_done(&all.list);
    mst_vec_done(&all.stints);
    mst_map_done(&all.by_key);
    mst_map_done(&all.owners);
    mst_map_done(&all.admitted);
    mst_map_done(&all.claims);
    mst_arena_done(&all.arena);
    mst_arena_done(&all.scratch);
    mst_syms_free(all.syms);
}
