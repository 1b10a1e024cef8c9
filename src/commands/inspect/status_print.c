/*
 * status_print.c - how PodGroups and lone pods stand, as a table and as JSON.
 */
#include <strings.h>

#include "codec/encoding.h"
#include "codec/json.h"
#include "inspect/report_internal.h"
#include "inspect/status.h"
#include "view/job_words.h"
#include "view/output.h"

enum { PODS_PER_QUEUE = 10 };

static const char *policy_of(const struct mst_group *group)
{
    if (!group->object)
        return "";
    switch (group->object->u.group.spec.policy) {
    case MST_POLICY_BASIC: return "basic";
    case MST_POLICY_GANG: return "gang";
    case MST_POLICY_UNSET:
    case MST_POLICY_BOTH: break;
    }
    return "";
}

static int64_t age_of(const struct mst_group *group, int64_t now_s)
{
    const struct mst_time *created = &group->object->u.meta.created;
    return created->set ? now_s - created->unix_s : 0;
}

/* ---- the table ---- */

static void add_age(struct mst_table *table, const struct mst_group *group, int64_t now_s)
{
    MST_AUTO(mst_buf) age = { 0 };
    if (group->object)
        mst_output_age(age_of(group, now_s), &age);
    mst_table_add(table, MST_STYLE_PLAIN, mst_buf_span(&age));
}

static void add_names(const struct mst_syms *syms, const mst_sym *names, uint32_t count,
                      mst_style style, struct mst_table *table)
{
    enum { LIST_WIDTH = 56 }; /* Names that would begin beyond this column are only counted. */
    MST_AUTO(mst_buf) text = { 0 };
    uint32_t i = 0;
    for (; i < count && text.n < LIST_WIDTH; i++)
        mst_buf_printf(&text, "%s%.*s", i ? "," : "", MST_ARG(mst_sym_str(syms, names[i])));
    if (i < count)
        mst_buf_printf(&text, ",+%u", count - i);
    mst_table_add(table, style, mst_buf_span(&text));
}

static void add_extent(const struct mst_syms *syms, const struct mst_extent *e,
                       struct mst_table *table)
{
    MST_AUTO(mst_buf) text = { 0 };
    for (uint32_t i = 0; i < e->levels.n; i++)
        mst_buf_printf(&text, "%s%u%s", i ? "," : "", e->levels.v[i].domains,
                       e->levels.v[i].unlabelled ? "+?" : "");
    mst_table_add(table, MST_STYLE_PLAIN, mst_buf_span(&text));
    add_names(syms, e->models.v, e->models.n, e->models.n > 1 ? MST_STYLE_BAD : MST_STYLE_PLAIN,
              table);
}

static void add_wide(struct mst_status_list *list, const struct mst_group_status *status,
                     struct mst_table *table)
{
    const struct mst_group *group = status->group;
    const struct mst_group_spec *spec = group->object ? &group->object->u.group.spec : NULL;
    MST_AUTO(mst_buf) from = { 0 };
    if (spec && spec->priority.set)
        mst_table_addf(table, MST_STYLE_PLAIN, "%lld", (long long)spec->priority.value);
    else
        mst_table_add(table, MST_STYLE_PLAIN, MST_STR(""));
    if (spec && spec->workload_ref_set &&
        !mst_job_group_label(list->scenario, group->composite, group->ns, group->name).n)
        mst_buf_printf(&from, "%.*s/%.*s", MST_ARG(spec->workload_name),
                       MST_ARG(spec->workload_template));
    mst_table_add(table, MST_STYLE_PLAIN, mst_buf_span(&from));
    add_names(list->syms, status->nodes.v, status->nodes.n, MST_STYLE_PLAIN, table);
    if (list->levels)
        add_extent(list->syms, &status->extent, table);
}

/* Without a trial, the message of a group may leave it to a pod's to name a resource. */
static struct mst_str refusal_of(struct mst_status_list *list,
                                 const struct mst_group_status *status)
{
    const struct mst_str message = status->group->cause.detail;
    if (list->all[status->group->root].tried.n) /* The root speaks for its tree. */
        return status->tried;
    const bool only_counts =
        (mst_str_contains(message, " required pods fit") && !mst_str_contains(message, ": ")) ||
        mst_str_contains(message, "minCount (") || mst_str_contains(message, "policy's minimum");
    return only_counts && status->node_reasons.n ? status->node_reasons : message;
}

/* The phase begins the cause, where it says more than the state and the cause do. */
static struct mst_str cause_cell(struct mst_status_list *list,
                                 const struct mst_group_status *status, bool wide)
{
    const struct mst_group *group = status->group;
    struct mst_arena *arena = &list->arena;
    const char *phase = mst_group_phase_name(group->phase);
    struct mst_str text = mst_cause_sentence(&group->cause, arena);
    if (group->cause.kind == MST_WHY_REPORTED && !wide)
        text = refusal_of(list, status);
    if (!group->cause.kind && group->impaired && group->impaired != group)
        return mst_arena_printf(arena, "child %.*s: %.*s", MST_ARG(group->impaired->name),
                                MST_ARG(mst_cause_sentence(&group->impaired->impairment, arena)));
    if (group->eviction.kind && group->eviction.kind == group->cause.kind)
        return wide ? text : mst_cause_brief(&group->eviction, arena);
    if (group->eviction.kind)
        text = mst_arena_printf(arena, "%s%s%.*s", mst_cause_brief(&group->eviction, arena).p,
                                text.n ? "; " : "", MST_ARG(text));
    if (group->phase == MST_PHASE_SCHEDULED || group->phase == MST_PHASE_PENDING ||
        strcmp(phase, mst_job_state_name(group->state)) == 0)
        return text;
    const size_t n = strlen(phase);
    if (text.n > n && text.p[n] == ':' && strncasecmp(text.p, phase, n) == 0) /* Once is enough. */
        return mst_arena_printf(arena, "%s%.*s", phase, (int)(text.n - n), text.p + n);
    return mst_arena_printf(arena, "%s%s%.*s", phase, text.n ? ": " : "", MST_ARG(text));
}

static void add_group(struct mst_status_list *list, const struct mst_forest_row *row, int64_t now_s,
                      bool wide, struct mst_table *table)
{
    const struct mst_group_status *status = &list->all[row->item];
    const struct mst_group *group = status->group;
    const bool gang = group->object && group->object->u.group.spec.policy == MST_POLICY_GANG;
    const int64_t min = gang ? group->object->u.group.spec.min_count : status->gang_min;
    const struct mst_str name =
        mst_group_cell(list->scenario, group->composite, group->ns, group->name, &list->arena);
    mst_table_add(table, MST_STYLE_PLAIN, group->ns);
    mst_table_addf(table, MST_STYLE_PLAIN, "%.*s%.*s", MST_ARG(row->branch), MST_ARG(name));
    mst_table_add(table, MST_STYLE_PLAIN, mst_str_of(min ? "gang" : policy_of(group)));
    if (gang || min)
        mst_table_addf(table, MST_STYLE_PLAIN, "%lld", (long long)min);
    else
        mst_table_add(table, MST_STYLE_PLAIN, MST_STR(""));
    mst_table_addf(table, MST_STYLE_PLAIN, "%u", mst_gang_present(&group->gang));
    mst_table_addf(table, MST_STYLE_PLAIN, "%u", group->gang.in[MST_STATE_LIVE]);
    mst_table_addf(table, MST_STYLE_PLAIN, "%u", group->gang.running);
    mst_table_addf(table, MST_STYLE_PLAIN, "%u", mst_gang_pending(&group->gang));
    mst_table_add(table, mst_job_state_style(group->state),
                  mst_str_of(mst_job_state_name(group->state)));
    add_age(table, group, now_s);
    if (wide)
        add_wide(list, status, table);
    mst_table_add(table, MST_STYLE_PLAIN,
                  mst_job_words(list->scenario, group->ns, cause_cell(list, status, wide),
                                &list->arena));
}

static void print_groups(struct mst_status_list *list, int64_t now_s, bool wide, bool colours,
                         struct mst_buf *out)
{
    static const struct mst_column narrow[] = {
        { "NAMESPACE", false, 0 }, { "NAME", false, 0 },   { "POLICY", false, 0 },
        { "MIN", true, 0 },        { "MEMBERS", true, 0 }, { "BOUND", true, 0 },
        { "RUNNING", true, 0 },    { "PENDING", true, 0 }, { "STATE", false, 0 },
        { "AGE", true, 0 },        { "CAUSE", false, 80 },
    };
    struct mst_column all[] = {
        { "NAMESPACE", false, 0 }, { "NAME", false, 0 },    { "POLICY", false, 0 },
        { "MIN", true, 0 },        { "MEMBERS", true, 0 },  { "BOUND", true, 0 },
        { "RUNNING", true, 0 },    { "PENDING", true, 0 },  { "STATE", false, 0 },
        { "AGE", true, 0 },        { "PRIORITY", true, 0 }, { "WORKLOAD", false, 0 },
        { "NODES", false, 0 },     { "DOMAINS", false, 0 }, { "MODELS", false, 0 },
        { "CAUSE", false, 0 },
    };
    struct mst_table table = { .columns = wide ? all : narrow,
                               .column_count = wide ? MST_COUNT(all) : MST_COUNT(narrow) };
    if (wide && !list->levels) { /* CAUSE takes the place of DOMAINS and MODELS. */
        table.column_count -= 2;
        all[table.column_count - 1] = all[MST_COUNT(all) - 1];
    }
    for (uint32_t i = 0; i < list->census->all.n; i++)
        if (list->all[list->census->rows[i].item].shown)
            add_group(list, &list->census->rows[i], now_s, wide, &table);
    uint32_t held = 0; /* An adapted gang has no group while it has no pod. */
    MST_EACH_ITEM (hold, list->blocked)
        held += mst_restart_of(list->diagnosis, (*hold)->ns, (*hold)->group) != NULL;
    if (list->groups.n)
        mst_table_print(&table, colours, out);
    else if (held)
        mst_buf_printf(out, "%u restarting gang%s without pods\n", held, mst_plural(held));
    else
        mst_buf_text(out, "no PodGroups\n");
    const uint32_t keys = wide && list->groups.n && list->levels ? list->levels->network_count : 0;
    for (uint32_t i = 0; i < keys; i++)
        mst_buf_printf(out, "%s%.*s%s", i ? "" : "\nDOMAINS: ",
                       MST_ARG(mst_sym_str(list->syms, list->levels->keys[i])),
                       i + 1 < keys ? ", " : "\n");
    mst_table_done(&table);
}

static void print_lone(const struct mst_status_list *list, struct mst_buf *out)
{
    const struct {
        uint32_t n;
        const char *what;
    } parts[] = { { list->lone_unschedulable, "found unschedulable" },
                  { list->lone_gated, "held by scheduling gates" },
                  { list->lone_untried, "not attempted yet" } };
    const uint32_t n = parts[0].n + parts[1].n + parts[2].n;
    const char *between = ": ";
    if (!n)
        return;
    mst_buf_printf(out, "\n%u pod%s without a group wait%s for a node", n, n == 1 ? "" : "s",
                   n == 1 ? "s" : "");
    for (size_t i = 0; i < MST_COUNT(parts); i++) {
        if (!parts[i].n)
            continue;
        mst_buf_printf(out, "%s%u %s", between, parts[i].n, parts[i].what);
        between = ", ";
    }
    mst_buf_char(out, '\n');
}

static void print_lone_jobs(const struct mst_status_list *list, bool wide, bool colours,
                            struct mst_buf *out)
{
    enum { SHOWN = 20 };
    const struct mst_column columns[] = { { "NAMESPACE", false, 0 },
                                          { "JOB", false, 0 },
                                          { "PODS", true, 0 },
                                          { "CAUSE", false, wide ? 0 : 120 } };
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    if (!list->lone.n)
        return;
    for (uint32_t i = 0; i < list->lone.n && (wide || i < SHOWN); i++) {
        mst_table_add(&table, MST_STYLE_PLAIN, list->lone.v[i].ns);
        mst_table_add(&table, MST_STYLE_PLAIN, list->lone.v[i].job);
        mst_table_addf(&table, MST_STYLE_PLAIN, "%u", list->lone.v[i].pods);
        mst_table_add(&table, MST_STYLE_PLAIN, list->lone.v[i].cause);
    }
    mst_table_print(&table, colours, out);
    mst_table_done(&table);
    if (!wide && list->lone.n > SHOWN)
        mst_buf_printf(out, "-o wide shows %u more\n", list->lone.n - SHOWN);
}

static void print_blocked(const struct mst_status_list *list, bool wide, bool colours,
                          struct mst_buf *out)
{
    const struct mst_column columns[] = { { "NAMESPACE", false, 0 },
                                          { "JOB", false, 0 },
                                          { "LAYER", false, 0 },
                                          { "CAUSE", false, wide ? 0 : 120 } };
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    if (!list->blocked.n)
        return;
    for (uint32_t i = 0; i < list->blocked.n; i++) {
        const struct mst_hold *hold = list->blocked.v[i];
        const struct mst_str cause =
            (mst_hold_bound(hold) || hold->check) && !wide ? hold->short_cause : hold->cause;
        mst_table_add(&table, MST_STYLE_PLAIN, hold->ns);
        mst_table_add(&table, MST_STYLE_PLAIN, hold->job);
        mst_table_add(&table, hold->deliberate ? MST_STYLE_DIM : MST_STYLE_BAD,
                      mst_str_of(mst_layer_name(hold->layer)));
        mst_table_addf(&table, MST_STYLE_PLAIN, "%.*s%s%.*s", MST_ARG(cause),
                       hold->reported.n ? ": " : "", MST_ARG(hold->reported));
    }
    /* The holds of the last layer come last. */
    mst_buf_printf(out, "\nBlocked before %splacement:\n",
                   mst_hold_bound(list->blocked.v[list->blocked.n - 1]) ? "or after " : "");
    mst_table_print(&table, colours, out);
    mst_table_done(&table);
}

/* Each group has a row, as in the first table. Standalone pods can be thousands. */
static void print_waiting(struct mst_status_list *list, bool wide, bool colours,
                          struct mst_buf *out)
{
    static const struct mst_column columns[] = {
        { "NAMESPACE", false, 0 },
        { "JOB", false, 0 },
        { "QUEUE", false, 0 },
        { "POSITION", true, 0 },
    };
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    uint32_t pods = 0, hidden = 0;
    if (!list->waiting.n)
        return;
    for (uint32_t i = 0; i < list->waiting.n; i++) {
        const struct mst_waiting_job *job = &list->waiting.v[i];
        const mst_entity_kind kind = job->place.entity.kind;
        if (i && job->place.leaf != list->waiting.v[i - 1].place.leaf)
            pods = 0;
        if (kind == MST_ENTITY_POD && !wide && ++pods > PODS_PER_QUEUE) {
            hidden++;
            continue;
        }
        mst_table_add(&table, MST_STYLE_PLAIN, job->ns);
        if (kind == MST_ENTITY_POD)
            mst_table_addf(&table, MST_STYLE_PLAIN, "pod/%.*s", MST_ARG(job->name));
        else
            mst_table_add(&table, MST_STYLE_PLAIN,
                          mst_group_cell(list->scenario, kind != MST_ENTITY_GROUP, job->ns,
                                         job->name, &list->arena));
        mst_table_add(&table, MST_STYLE_PLAIN, job->queue);
        mst_table_addf(&table, MST_STYLE_PLAIN, "%u of %u", job->place.position,
                       job->place.waiting);
    }
    mst_buf_text(out, "\nWaiting in team queues:\n");
    mst_table_print(&table, colours, out);
    mst_table_done(&table);
    if (hidden)
        mst_buf_printf(out, "-o wide shows %u more pod%s\n", hidden, hidden == 1 ? "" : "s");
}

void mst_status_print(struct mst_status_list *list, int64_t now_s, bool wide, bool colours,
                      struct mst_buf *out)
{
    print_groups(list, now_s, wide, colours, out);
    for (uint32_t i = 0, n = 0; i < list->groups.n && wide; i++) {
        const struct mst_group *group = list->groups.v[i]->group;
        if (group->notes.n && mst_gang_present(&group->gang))
            mst_job_words_add(list->scenario, group->ns,
                              mst_arena_printf(&list->arena, "%s%.*s/%.*s: %.*s\n", n++ ? "" : "\n",
                                               MST_ARG(group->ns), MST_ARG(group->name),
                                               MST_ARG(group->notes)),
                              out);
    }
    print_lone(list, out);
    print_lone_jobs(list, wide, colours, out);
    print_blocked(list, wide, colours, out);
    print_waiting(list, wide, colours, out);
    if (list->forecast.timed) {
        mst_buf_text(out, "\nExpected starts:\n");
        mst_forecast_list_print(&list->forecast, false, colours, out);
    }
    if (list->teams.source) {
        mst_buf_char(out, '\n');
        mst_queues_print(&list->teams, (struct mst_queues_printing){ colours, wide, .brief = true },
                         out);
    }
    for (uint32_t i = 0; i < list->queues.n; i++) {
        mst_buf_text(out, i ? "Volcano Queue " : "\nVolcano Queue ");
        mst_text_escape(list->queues.v[i].name, false, out);
        mst_buf_text(out, ": not enforced by muster: ");
        mst_text_escape(list->queues.v[i].rules, false, out);
        mst_buf_char(out, '\n');
    }
    if (list->queues.n && !list->teams.source)
        mst_buf_text(out, "If muster's argument queues has the source Volcano, it does enforce "
                          "them; then add --queues Volcano.\n");
}

/* ---- JSON ---- */

static void spec_json(const struct mst_pod_group *group, struct mst_json_writer *w)
{
    const struct mst_group_spec *spec = &group->spec;
    mst_jw_put_nonempty(w, "parent", spec->parent);
    if (spec->policy == MST_POLICY_GANG)
        mst_jw_put_int(w, group->composite ? "minGroupCount" : "minCount", spec->min_count);
    if (spec->priority.set)
        mst_jw_put_int(w, "priority", spec->priority.value);
    if (!spec->workload_ref_set)
        return;
    mst_jw_put_nonempty(w, "workload", spec->workload_name);
    mst_jw_put_nonempty(w, "template", spec->workload_template);
}

/* Programs compare these two messages, which speak of the group as `name` has it. */
static struct mst_str message_of(const struct mst_group *group, struct mst_arena *arena)
{
    if (group->cause.kind == MST_WHY_MISSING_GROUP && !group->object)
        return mst_arena_printf(arena, "there is no %sPodGroup of this name",
                                group->composite ? "Composite" : "");
    if (group->cause.kind != MST_WHY_TOO_FEW)
        return mst_cause_sentence(&group->cause, arena);
    return mst_gang_with_absent(&group->gang,
                                mst_arena_printf(arena, "%u of at least %lld %s",
                                                 group->quorum_present,
                                                 (long long)mst_group_minimum(group),
                                                 group->composite ? "child groups are complete"
                                                                  : "members are there"),
                                arena);
}

static void group_json(struct mst_status_list *list, const struct mst_group_status *status,
                       int64_t now_s, struct mst_json_writer *w)
{
    const struct mst_group *group = status->group;
    mst_jw_object_begin(w);
    mst_jw_put_nonempty(w, "namespace", group->ns);
    mst_jw_put_nonempty(w, "name", group->name);
    mst_jw_put_nonempty(w, "job",
                        mst_job_of(list->scenario,
                                   group->composite ? MST_KIND_COMPOSITE_POD_GROUP
                                                    : MST_KIND_POD_GROUP,
                                   group->ns, group->name));
    mst_jw_put_nonempty(w, "state", mst_str_of(mst_group_phase_name(group->phase)));
    mst_jw_put_text(w, "jobState", mst_job_state_name(group->state));
    mst_jw_put_nonempty(w, "message", message_of(group, &list->arena));
    if (group->eviction.kind)
        mst_jw_put_str(w, "evicted", mst_cause_occasion(&group->eviction, &list->arena));
    if (group->blocker)
        mst_jw_put_nonempty(w, "layer", mst_str_of(mst_layer_name(group->blocker->layer)));
    mst_jw_put_nonempty(w, "expectedStart", status->expected_start);
    if (group->health) {
        mst_jw_put_nonempty(w, "health", mst_str_of(group->health));
        mst_jw_put_nonempty(w, "healthMessage", group->health_message);
    }
    mst_jw_put_nonempty(w, "notes", group->notes);
    mst_jw_put_nonempty(w, "policy", mst_str_of(policy_of(group)));
    if (group->object) {
        spec_json(&group->object->u.group, w);
        mst_jw_put_int(w, "ageSeconds", MST_MAX(age_of(group, now_s), (int64_t)0));
    }
    if (group->composite) {
        mst_jw_put_int(w, "children", group->children);
        mst_jw_put_int(w, "childrenScheduled", group->quorum_bound);
    }
    mst_jw_put_int(w, "members", mst_gang_present(&group->gang));
    mst_jw_put_int(w, "bound", group->gang.in[MST_STATE_LIVE]);
    mst_jw_put_int(w, "running", group->gang.running);
    mst_jw_put_int(w, "pending", mst_gang_pending(&group->gang));
    mst_jw_put_int(w, "gated", group->gang.in[MST_STATE_GATED]);
    mst_jw_put_int(w, "terminating", group->gang.in[MST_STATE_TERMINATING]);
    mst_jw_put_int(w, "lost", group->gang.in[MST_STATE_LOST]);
    mst_jw_put_array(w, "nodes");
    for (uint32_t i = 0; i < status->nodes.n; i++)
        mst_jw_str(w, mst_sym_str(list->syms, status->nodes.v[i]));
    mst_jw_array_end(w);
    mst_extent_json(&status->extent, list->syms, w);
    mst_jw_object_end(w);
}

static void groups_json(struct mst_status_list *list, bool composite, int64_t now_s,
                        struct mst_json_writer *w)
{
    mst_jw_key(w, composite ? "compositeGroups" : "groups");
    mst_jw_array_begin(w);
    for (uint32_t i = 0; i < list->groups.n; i++)
        if (list->groups.v[i]->group->composite == composite)
            group_json(list, list->groups.v[i], now_s, w);
    mst_jw_array_end(w);
}

static void queues_json(const struct mst_status_list *list, struct mst_json_writer *w)
{
    if (!list->queues.n)
        return;
    mst_jw_put_array(w, "volcanoQueues");
    for (uint32_t i = 0; i < list->queues.n; i++) {
        mst_jw_object_begin(w);
        mst_jw_put_nonempty(w, "name", list->queues.v[i].name);
        mst_jw_put_nonempty(w, "notEnforced", list->queues.v[i].rules);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

static void blocked_json(const struct mst_status_list *list, struct mst_json_writer *w)
{
    if (!list->blocked.n)
        return;
    mst_jw_put_array(w, "blocked");
    for (uint32_t i = 0; i < list->blocked.n; i++) {
        const struct mst_hold *hold = list->blocked.v[i];
        mst_jw_object_begin(w);
        mst_jw_put_nonempty(w, "kind", hold->kind);
        mst_jw_put_nonempty(w, "namespace", hold->ns);
        mst_jw_put_nonempty(w, "name", hold->name);
        mst_jw_put_nonempty(w, "job", hold->job);
        mst_jw_put_nonempty(w, "layer", mst_str_of(mst_layer_name(hold->layer)));
        mst_jw_put_nonempty(w, "cause", hold->cause);
        mst_jw_put_nonempty(w, "shortCause", hold->short_cause);
        mst_jw_put_nonempty(w, "advice", hold->advice);
        mst_jw_put_nonempty(w, "queue", hold->queue);
        mst_jw_put_nonempty(w, "reported", hold->reported);
        mst_jw_put_int(w, "pending", hold->pods.n - mst_hold_bound(hold));
        if (mst_hold_bound(hold))
            mst_jw_put_int(w, hold->check ? "failing" : "notStarted", mst_hold_bound(hold));
        mst_jw_put_int(w, "notCreated", hold->uncreated);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

static void waiting_json(const struct mst_status_list *list, struct mst_json_writer *w)
{
    mst_jw_put_array(w, "waiting");
    for (uint32_t i = 0; i < list->waiting.n; i++) {
        const struct mst_waiting_job *job = &list->waiting.v[i];
        const mst_entity_kind kind = job->place.entity.kind;
        mst_jw_object_begin(w);
        mst_jw_put_nonempty(w, "kind", mst_str_of(mst_entity_kind_name(kind)));
        mst_jw_put_nonempty(w, "namespace", job->ns);
        mst_jw_put_nonempty(w, "name", job->name);
        mst_jw_put_nonempty(w, "job", mst_job_of_entity(list->scenario, kind, job->ns, job->name));
        mst_jw_put_nonempty(w, "queue", job->queue);
        mst_jw_put_int(w, "position", job->place.position);
        mst_jw_put_int(w, "waitingJobs", job->place.waiting);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

void mst_status_json(struct mst_status_list *list, int64_t now_s, struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out, .indent = 2 };
    mst_jw_object_begin(&w);
    groups_json(list, false, now_s, &w);
    groups_json(list, true, now_s, &w);
    queues_json(list, &w);
    if (list->teams.source) {
        mst_jw_key(&w, "teamQueues");
        mst_queues_json(&list->teams, &w);
        waiting_json(list, &w);
    }
    blocked_json(list, &w);
    if (list->forecast.jobs.n) {
        mst_jw_key(&w, "forecast");
        mst_forecast_list_json(&list->forecast, &w);
    }
    mst_jw_put_object(&w, "podsWithoutGroup");
    mst_jw_put_int(&w, "unschedulable", list->lone_unschedulable);
    mst_jw_put_int(&w, "gated", list->lone_gated);
    mst_jw_put_int(&w, "untried", list->lone_untried);
    mst_jw_put_array(&w, "jobs");
    for (uint32_t i = 0; i < list->lone.n; i++) {
        mst_jw_object_begin(&w);
        mst_jw_put_str(&w, "namespace", list->lone.v[i].ns);
        mst_jw_put_str(&w, "job", list->lone.v[i].job);
        mst_jw_put_int(&w, "pending", list->lone.v[i].pods);
        mst_jw_put_nonempty(&w, "cause", list->lone.v[i].cause);
        mst_jw_object_end(&w);
    }
    mst_jw_array_end(&w);
    mst_jw_object_end(&w);
    mst_jw_put_int(&w, "pending", list->pending);
    mst_jw_object_end(&w);
    mst_buf_char(out, '\n');
}
