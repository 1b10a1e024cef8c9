/*
 * explain_output.c - writes the entries of muster explain, and folds those that repeat another.
 */
#include <stdio.h>

#include "cli/explain_internal.h"
#include "manifest/job_names.h"
#include "view/explain_print.h"
#include "view/table.h"

/* Each line of JSON becomes a document. */
static int print_documents(const struct mst_explaining *x)
{
    int code = MST_EXIT_OK;
    for (size_t at = 0; at < x->out.n && !code;) {
        const char *end = memchr(x->out.p + at, '\n', x->out.n - at);
        mst_assert(end);
        const struct mst_buf line = { .p = x->out.p + at, .n = (size_t)(end - x->out.p) - at };
        fputs("---\n", stdout);
        code = mst_print_answer(x->args, &line, nullptr);
        at += line.n + 1;
    }
    return code;
}

static void flush(struct mst_explaining *x)
{
    const bool yaml = strcmp(mst_args_text(x->args, "output", ""), "yaml") == 0;
    if (!x->write_code)
        x->write_code = yaml ? print_documents(x) : mst_print(&x->out);
    x->out.n = 0;
}

void mst_explaining_end_entry(struct mst_explaining *x)
{
    x->shown++;
    flush(x);
}

bool mst_explaining_is_represented(const struct mst_explaining *x, struct mst_ref entity)
{
    return !mst_ref_is_group(entity) && !mst_equal_pods_count(&x->equal, entity.row);
}

struct mst_job_printing mst_explaining_printing(struct mst_explaining *x, struct mst_ref entity,
                                                struct mst_arena *arena)
{
    struct mst_job_printing how = x->how;
    if (!mst_ref_is_group(entity))
        how.equal = mst_equal_pods_names(&x->equal, entity.row, arena);
    return how;
}

/* The names of the edited objects are left out, since each entry edits its own. */
static void fix_key(const struct mst_fix *fix, struct mst_buf *key)
{
    mst_buf_printf(key, "\n%.*s\n%.*s", MST_ARG(fix->text), MST_ARG(fix->manifest));
    MST_EACH_ITEM (command, fix->commands)
        mst_buf_printf(key, "\n%.*s", MST_ARG(*command));
    MST_EACH_ITEM (field, fix->fields)
        mst_buf_printf(key, "\n%.*s=%.*s", MST_ARG(field->path), MST_ARG(field->value));
}

/* Returns false if the entry has lines that are true of it alone. */
static bool answer_key(const struct mst_explanation *e, struct mst_buf *key)
{
    const struct mst_situation *s = &e->situation;
    mst_buf_printf(key, "%.*s\n%.*s\n%.*s\n%.*s\n%.*s\n%.*s", MST_ARG(e->ns), MST_ARG(e->cause),
                   MST_ARG(s->advice), MST_ARG(s->reported), MST_ARG(s->forecast.text),
                   MST_ARG(e->notes));
    mst_buf_printf(key, "\n%.*s\n%.*s", MST_ARG(s->start.text), MST_ARG(s->evicted));
    MST_EACH_ITEM (rule, s->rules)
        mst_buf_printf(key, "\n%.*s", MST_ARG(*rule));
    for (uint32_t i = 0; i < e->fixes.n; i++)
        fix_key(&e->fixes.v[i], key);
    for (uint32_t i = 0; i < e->classes.n; i++)
        mst_buf_printf(key, "\n%.*s %.*s", MST_ARG(e->classes.v[i].request),
                       MST_ARG(e->classes.v[i].message));
    for (uint32_t i = 0; i < e->reservations.n; i++)
        mst_buf_printf(key, "\n%d%.*s", e->reservations.v[i].own,
                       MST_ARG(e->reservations.v[i].group));
    mst_buf_printf(key, "\n%u", e->unlisted_holders);
    return (e->fixes.n || s->advice.n) && !e->fixes_omitted && !s->evidence.n && !e->held.n &&
           !e->request.name.n && !e->team.place.position;
}

/* Cuts the entry that begins at `start` to its first line if an earlier one has said the rest. */
static void fold(struct mst_explaining *x, const struct mst_explanation *e, size_t start)
{
    MST_AUTO(mst_buf) key = { 0 };
    uint64_t first;
    if (x->wide || !x->target.any || !answer_key(e, &key))
        return;
    if (!mst_map_get(&x->answers, mst_buf_span(&key), &first)) {
        mst_map_set(&x->answers, mst_buf_span(&key),
                    (uintptr_t)mst_arena_str(&x->arena, e->job.n ? e->job : e->name).p);
        return;
    }
    const char *end = memchr(x->out.p + start, '\n', x->out.n - start);
    x->out.n = (size_t)(end + 1 - x->out.p);
    mst_explain_label(&x->out, x->colours, "remedy");
    mst_buf_text(&x->out, "as for ");
    mst_styled(&x->out, false, MST_STYLE_PLAIN, mst_str_of((const char *)(uintptr_t)first));
    mst_buf_text(&x->out, ", above\n");
}

void mst_explaining_print(struct mst_explaining *x, const struct mst_explanation *e,
                          const struct mst_job_printing *how)
{
    if (x->json) {
        struct mst_json_writer w = { .out = &x->out };
        mst_explanation_json(e, &w);
        mst_buf_char(&x->out, '\n');
    } else {
        if (x->shown)
            mst_buf_char(&x->out, '\n');
        const size_t start = x->out.n;
        mst_job_explanation_print(e, how, &x->out);
        fold(x, e, start);
    }
    x->omitted += e->fixes_omitted;
    mst_explaining_end_entry(x);
}

/* Names the jobs of the files that the attempt has started. Returns whether there are any. */
static bool say_fitting(struct mst_explaining *x)
{
    constexpr uint32_t NAMED_MAX = 10;
    const struct mst_apiserver *server = &x->run.server;
    MST_AUTO(mst_map) seen = {};
    uint32_t jobs = 0;
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *served = &server->served.v[i];
        const struct mst_pod *pod = &served->object.u.pod;
        if (served->object.kind != MST_KIND_POD || !served->live || served->came_bound ||
            pod->spec.node_name <= MST_SYM_EMPTY)
            continue;
        const struct mst_str ns = mst_sym_str(server->syms, pod->meta.namespace_);
        const uint32_t row =
            mst_cluster_pod(x->diagnosis.cluster, pod->meta.namespace_, pod->meta.name);
        const struct mst_str job =
            mst_job_qualified(mst_job_row_name(&x->run, pod, row, &x->arena), ns, &x->arena);
        if (!mst_scope_has(&x->scope, ns) || !mst_map_set(&seen, job, 0) || ++jobs > NAMED_MAX)
            continue;
        mst_styled(&x->out, false, MST_STYLE_PLAIN, job);
        mst_buf_text(&x->out, " fits now\n");
    }
    if (jobs > NAMED_MAX)
        mst_buf_printf(&x->out, "and so do%s %u more\n", jobs == NAMED_MAX + 1 ? "es" : "",
                       jobs - NAMED_MAX);
    return jobs > 0;
}

void mst_explaining_say_nothing(struct mst_explaining *x)
{
    if (say_fitting(x))
        return;
    if (x->scope.all)
        mst_buf_text(&x->out, "nothing is pending\n");
    else
        mst_buf_printf(&x->out, "nothing is pending in namespace %.*s; -A looks in all\n",
                       MST_ARG(x->scope.ns));
}

int mst_explaining_finish(struct mst_explaining *x)
{
    flush(x);
    if (x->write_code)
        return x->write_code;
    return x->pending ? MST_EXIT_PENDING : MST_EXIT_OK;
}
