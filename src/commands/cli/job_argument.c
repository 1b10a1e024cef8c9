/*
 * job_argument.c - see job_argument.h.
 */
#include "cli/job_argument.h"

#include "adapters/adapters.h"
#include "api/kinds.h"
#include "manifest/job_names.h"
#include "remedy/nearest.h"

bool mst_job_argument_names(const struct mst_explain_target *t, struct mst_str job)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_str name = { t->name.p, strcspn(t->name.p, "+") };
    const struct mst_str own = mst_job_own_name(job);
    if (t->workload)
        return mst_str_eq(job, mst_workload_argument(t->workload, name, &arena));
    if (!t->bare && mst_str_has_prefix(job, "pod/") != (t->kind == MST_ENTITY_POD))
        return false;
    const char *colon = strchr(job.p, ':'); /* A foreign gang has its system as a prefix. */
    return mst_str_eq(own, name) || (colon && mst_str_is(name, colon + 1));
}

static bool names_part(const struct mst_explain_target *t, const struct mst_job_list *list,
                       const struct mst_job_row *row)
{
    MST_EACH_ITEM (index, row->pods) {
        const struct mst_pod *pod = mst_job_list_pod(list, *index);
        if (t->workload) {
            if (mst_workload_owns(list->diagnosis->syms, t->workload, t->name, &pod->meta))
                return true;
            continue;
        }
        const struct mst_owner *owner = mst_controlling_owner(&pod->meta);
        if (t->bare && owner && mst_str_eq(owner->name, t->name))
            return true;
        if ((t->bare || t->kind == MST_ENTITY_POD) && mst_str_eq(pod->meta.name, t->name))
            return true;
        if ((t->bare || t->kind == MST_ENTITY_GROUP) && mst_str_eq(pod->spec.group_name, t->name))
            return true;
    }
    return false;
}

/* ---- victims that are gone ---- */

static bool is_about(const struct mst_explain_target *t, const struct mst_failure_event *event)
{
    if (!mst_str_eq(event->name, t->name))
        return false;
    if (!t->workload)
        return t->bare || mst_str_is(event->kind, mst_entity_kind_name(t->kind));
    /* A TrainJob's JobSet has its name, and gets its Events. */
    return mst_str_is(event->kind, t->workload->has_runtime ? "JobSet" : t->workload->name);
}

/* Controllers name what they create after its owner, which is all that is left to go by. */
static bool may_be_about(const struct mst_explain_target *t, const struct mst_failure_event *event)
{
    const bool is_child = event->name.n > t->name.n && event->name.p[t->name.n] == '-' &&
                          memcmp(event->name.p, t->name.p, t->name.n) == 0;
    return is_about(t, event) || (is_child && (t->bare || t->workload));
}

static const struct mst_failure_event *last_eviction(const struct mst_explain_target *target,
                                                     const struct mst_diagnosis *d,
                                                     const struct mst_ns_scope *scope,
                                                     bool (*fits)(const struct mst_explain_target *,
                                                                  const struct mst_failure_event *))
{
    const struct mst_failure_event *last = NULL;
    MST_EACH_ITEM (event, d->scenario->evidence.list) {
        if (!mst_event_is_eviction(event) || !fits(target, event) ||
            !mst_scope_has(scope, mst_sym_str(d->syms, event->ns)))
            continue;
        if (!last || event->at_s > last->at_s)
            last = event;
    }
    return last;
}

static bool has_object(const struct mst_explain_target *t, const struct mst_diagnosis *d,
                       const struct mst_failure_event *event)
{
    for (uint32_t i = 0; i < d->scenario->workload_count; i++) {
        const struct mst_plan *plan = mst_reconciler_status(d->server->reconciler, i).plan;
        if (plan && (t->bare || plan->kind == t->workload) &&
            plan->head.meta.namespace_ == event->ns && mst_str_eq(plan->head.meta.name, t->name))
            return true;
    }
    const mst_kind kind = mst_kind_named(event->kind);
    return kind != MST_KIND_UNKNOWN &&
           mst_apiserver_find(d->server, kind, mst_sym_str(d->syms, event->ns), event->name);
}

const char *mst_job_argument_hint(const struct mst_explain_target *target,
                                  struct mst_job_list *list, const struct mst_ns_scope *scope)
{
    const struct mst_failure_event *event =
        last_eviction(target, list->diagnosis, scope, may_be_about);
    if (event)
        return mst_arena_printf(&list->arena, "; %.*s %s/%.*s was evicted %s", MST_ARG(event->kind),
                                mst_sym_str(list->diagnosis->syms, event->ns).p,
                                MST_ARG(event->name), mst_eviction_text(event, &list->arena).p)
            .p;
    MST_EACH_ITEM (row, list->rows)
        if (!mst_str_eq(row->ns, target->ns) &&
            (mst_job_argument_names(target, row->job) || names_part(target, list, row)))
            return mst_arena_printf(&list->arena, "; did you mean -n %s?", row->ns.p).p;
    struct mst_nearest nearest = { .given = target->name };
    const char *job = nullptr;
    MST_EACH_ITEM (row, list->rows)
        if (mst_scope_has(scope, row->ns) && !mst_job_argument_names(target, row->job) &&
            mst_nearest_consider(&nearest, mst_job_own_name(row->job)))
            job = row->job.p;
    return job ? mst_arena_printf(&list->arena, "; did you mean %s?", job).p : "";
}

/* ---- the selection ---- */

typedef MST_LIST(const struct mst_job_row *) matches;

/* The name of a job wins over that of a pod or group in another job. */
static matches find(const struct mst_explain_target *target, struct mst_job_list *list,
                    const struct mst_ns_scope *scope)
{
    matches found = { MST_NEW_N(&list->arena, const struct mst_job_row *, list->rows.n + 1), 0 };
    MST_EACH_ITEM (row, list->rows)
        if (mst_scope_has(scope, row->ns) && mst_job_argument_names(target, row->job))
            found.v[found.n++] = row;
    if (found.n)
        return found;
    MST_EACH_ITEM (row, list->rows)
        if (mst_scope_has(scope, row->ns) && names_part(target, list, row))
            found.v[found.n++] = row;
    return found;
}

/* A job that has failed has no row. This finds the first one that is not `except`. */
static const struct mst_hold *find_failed(const struct mst_explain_target *target,
                                          const struct mst_job_list *list,
                                          const struct mst_ns_scope *scope,
                                          const struct mst_hold *except)
{
    MST_EACH_ITEM (hold, list->diagnosis->holds) {
        if (except && mst_str_eq(hold->ns, except->ns) && mst_str_eq(hold->job, except->job))
            continue;
        if (mst_hold_is_failure(hold) && mst_scope_has(scope, hold->ns) &&
            mst_job_argument_names(target, hold->job))
            return hold;
    }
    return NULL;
}

const struct mst_failure_event *mst_job_argument_vanished(const struct mst_explain_target *target,
                                                          struct mst_job_list *list,
                                                          struct mst_ns_scope scope)
{
    if (target->qualified)
        scope = (struct mst_ns_scope){ .ns = target->ns };
    const struct mst_failure_event *event =
        last_eviction(target, list->diagnosis, &scope, is_about);
    if (!event || has_object(target, list->diagnosis, event) || find(target, list, &scope).n)
        return NULL;
    return event;
}

static int report_unknown(const struct mst_args *args, const struct mst_explain_target *target,
                          struct mst_job_list *list, const struct mst_ns_scope *scope)
{
    if (scope->all)
        mst_print_error("muster %s: no job \"%s\" runs or waits%s\n", args->command->name,
                        args->words.v[0], mst_job_argument_hint(target, list, scope));
    else
        mst_print_error("muster %s: no job \"%s\" runs or waits in namespace \"%.*s\"%s\n",
                        args->command->name, args->words.v[0], MST_ARG(scope->ns),
                        mst_job_argument_hint(target, list, scope));
    return MST_EXIT_BAD_INPUT;
}

int mst_job_argument_select(const struct mst_args *args, struct mst_job_list *list,
                            struct mst_ns_scope *scope)
{
    struct mst_explain_target target = { 0 };
    if (!args->words.n)
        return MST_EXIT_OK;
    if (!mst_explain_target_read(args, scope->ns, &target))
        return MST_EXIT_BAD_INPUT;
    if (target.qualified)
        *scope = (struct mst_ns_scope){ .ns = target.ns };
    const matches found = find(&target, list, scope);
    bool *pods = MST_NEW_N(&list->arena, bool, list->diagnosis->server->served.n + 1);
    if (!found.n) {
        const struct mst_hold *failed = find_failed(&target, list, scope, NULL);
        if (!failed)
            return report_unknown(args, &target, list, scope);
        const struct mst_hold *other = find_failed(&target, list, scope, failed);
        if (other)
            return mst_usage_error(args->command, MST_AMBIGUOUS_JOB, args->words.v[0],
                                   MST_ARG(failed->job), MST_ARG(failed->ns), MST_ARG(other->job),
                                   MST_ARG(other->ns));
        *scope = (struct mst_ns_scope){ .ns = mst_arena_str(&list->arena, failed->ns),
                                        .job = mst_arena_str(&list->arena, failed->job),
                                        .pods = pods };
        return MST_EXIT_OK;
    }
    const struct mst_job_row *row = found.v[0];
    if (found.n > 1)
        return mst_usage_error(args->command, MST_AMBIGUOUS_JOB, args->words.v[0],
                               MST_ARG(row->job), MST_ARG(row->ns), MST_ARG(found.v[1]->job),
                               MST_ARG(found.v[1]->ns));
    MST_EACH_ITEM (index, row->pods)
        pods[*index] = true;
    *scope = (struct mst_ns_scope){ .ns = row->ns, .job = row->job, .pods = pods };
    return MST_EXIT_OK;
}

struct mst_str mst_job_argument_part(struct mst_str name, struct mst_job_list *list,
                                     const struct mst_ns_scope *scope)
{
    if (mst_str_eq(mst_job_own_name(scope->job), name))
        return scope->job;
    for (uint32_t i = 0; i < list->diagnosis->server->served.n; i++) {
        const struct mst_pod *pod = scope->pods[i] ? mst_job_list_pod(list, i) : NULL;
        if (!pod)
            continue;
        if (mst_str_eq(pod->meta.name, name))
            return mst_arena_printf(&list->arena, "pod/%.*s", MST_ARG(name));
        const struct mst_owner *owner = mst_controlling_owner(&pod->meta);
        if (owner && mst_str_eq(owner->name, name) && mst_str_is(owner->kind, "Job"))
            return mst_arena_printf(&list->arena, "job/%.*s", MST_ARG(name));
    }
    return scope->job;
}
