/*
 * situation_print.c - see situation_print.h.
 */
#include "view/situation_print.h"

#include "base/time_text.h"
#include "view/explain_print.h"
#include "view/output.h"
#include "view/table.h"

static void print_line(const char *label, mst_style style, struct mst_str text, bool colours,
                       struct mst_buf *out)
{
    if (!text.n)
        return;
    mst_explain_label(out, colours, label);
    mst_styled(out, colours, style, text);
    mst_buf_char(out, '\n');
}

void mst_situation_print(const struct mst_explanation *e, bool colours, struct mst_buf *out)
{
    const struct mst_situation *s = &e->situation;
    print_line("cause", MST_STYLE_PLAIN, s->full_cause, colours, out);
    for (uint32_t i = 0; i < s->risk.clauses.n; i++)
        print_line(i ? "" : "risk", s->risk.eviction.pods ? MST_STYLE_BAD : MST_STYLE_PLAIN,
                   s->risk.clauses.v[i], colours, out);
    print_line("evicted", MST_STYLE_PLAIN, s->evicted, colours, out);
    for (uint32_t i = 0; i < s->rules.n; i++)
        print_line("rule", MST_STYLE_PLAIN, s->rules.v[i], colours, out);
    print_line("start", MST_STYLE_BOLD, s->start.text, colours, out);
    print_line("", MST_STYLE_DIM, s->start.terms, colours, out);
    /* After advice, the remedies are for the placement that follows. */
    const bool advice_first = s->advice.n > 0;
    if (!advice_first)
        mst_remedies_print(e, colours, out);
    print_line(e->fixes.n ? "first" : "remedy", MST_STYLE_GOOD, s->advice, colours, out);
    print_line("then", s->forecast.fit < s->forecast.pods ? MST_STYLE_BAD : MST_STYLE_PLAIN,
               s->forecast.text, colours, out);
    if (advice_first)
        mst_remedies_print(e, colours, out);
    MST_AUTO(mst_buf) reported = { 0 };
    if (s->reported.n)
        mst_buf_printf(&reported, "by %.*s: %.*s", MST_ARG(s->reporter), MST_ARG(s->reported));
    print_line("reported", MST_STYLE_PLAIN, mst_buf_span(&reported), colours, out);
    for (uint32_t i = 0; i < s->evidence.n; i++)
        print_line("evidence", MST_STYLE_PLAIN, s->evidence.v[i], colours, out);
}

static void forecast_json(const struct mst_situation *s, struct mst_json_writer *w)
{
    if (!s->forecast.checked && !s->evicts.n)
        return;
    mst_jw_put_object(w, "forecast");
    if (s->forecast.checked) {
        mst_jw_put_int(w, "pods", s->forecast.pods);
        mst_jw_put_int(w, "fit", s->forecast.fit);
        mst_jw_put_nonempty(w, "text", s->forecast.text);
    }
    mst_jw_put_int(w, "evictions", MST_MAX(s->forecast.evictions, s->evicts.n));
    mst_put_optional_list(w, "evicts", s->evicts);
    mst_put_optional_list(w, "evictedJobs", s->evicted_jobs);
    mst_put_optional_list(w, "brokenGangs", s->broken_gangs);
    mst_put_optional_list(w, "reclaimedFrom", s->reclaimed_from);
    mst_jw_object_end(w);
}

static void facts_json(const struct mst_situation *s, struct mst_json_writer *w)
{
    mst_jw_put_object(w, "facts");
    mst_jw_put_int(w, "bound", s->bound);
    mst_jw_put_int(w, "pending", s->pending);
    mst_jw_put_int(w, "notCreated", s->uncreated);
    mst_jw_put_nonempty(w, "scheduler", s->scheduler);
    mst_jw_put_nonempty(w, "queue", s->queue);
    mst_jw_put_nonempty(w, "reportedBy", s->reported.n ? s->reporter : MST_STR_NONE);
    mst_jw_put_nonempty(w, "reported", s->reported);
    mst_put_optional_list(w, "evidence", s->evidence);
    mst_jw_object_end(w);
}

static void start_json(const struct mst_expected_start *start, struct mst_json_writer *w)
{
    if (!start->text.n)
        return;
    mst_jw_put_nonempty(w, "expectedStart", start->time);
    mst_jw_put_object(w, "start");
    mst_jw_put_str(w, "text", start->text);
    if (start->time.n) {
        mst_jw_put_int(w, "seconds", start->seconds);
        mst_jw_put_int(w, "jobsBefore", start->before);
        mst_jw_put_str(w, "basis", mst_str_of(start->basis));
        mst_put_optional_list(w, "after", start->after);
    }
    mst_jw_object_end(w);
}

static void eviction_json(const struct mst_expected_eviction *eviction, struct mst_json_writer *w)
{
    mst_jw_put_object(w, "expectedEviction");
    mst_output_put_time(w, "at", eviction->at_s);
    mst_jw_put_int(w, "inSeconds", eviction->seconds);
    mst_jw_put_int(w, "pods", eviction->pods);
    mst_jw_put_bool(w, "move", eviction->moves);
    mst_jw_put_nonempty(w, "byNamespace", eviction->for_ns);
    if (eviction->for_ns.n) /* A tenant has only words for a job of another namespace. */
        mst_jw_put_nonempty(w, "byJob", eviction->for_job);
    mst_jw_object_end(w);
}

void mst_risk_json(const struct mst_risk *risk, struct mst_json_writer *w)
{
    if (!risk->text.n)
        return;
    mst_jw_put_object(w, "risk");
    mst_jw_put_str(w, "text", risk->text);
    mst_jw_put_nonempty(w, "summary", risk->brief);
    if (risk->has_rivals) {
        mst_jw_put_bool(w, "borrows", risk->borrows);
        mst_jw_put_bool(w, "safeFromOtherTeams", risk->safe);
    }
    if (risk->protected_s)
        mst_jw_put_int(w, "protectedSeconds", risk->protected_s);
    mst_jw_put_bool(w, "pastTimeLimit", risk->expired);
    mst_jw_put_bool(w, "mayNotReturn", risk->fragile);
    if (risk->maintenance_s)
        mst_output_put_time(w, "maintenanceAt", risk->maintenance_s);
    if (risk->eviction.pods)
        eviction_json(&risk->eviction, w);
    if (risk->looked_until_s)
        mst_output_put_time(w, "forecastStoppedAt", risk->looked_until_s);
    if (risk->published_s)
        mst_output_put_time(w, "publishedAt", risk->published_s);
    mst_jw_object_end(w);
}

void mst_situation_json(const struct mst_situation *s, struct mst_json_writer *w)
{
    if (s->layer)
        mst_jw_put_nonempty(w, "layer", mst_str_of(mst_layer_name(s->layer)));
    if (s->diagnosed)
        facts_json(s, w);
    mst_jw_put_nonempty(w, "advice", s->advice);
    mst_put_optional_list(w, "waitsFor", s->awaited);
    mst_put_optional_list(w, "rules", s->rules);
    mst_jw_put_nonempty(w, "evicted", s->evicted);
    mst_risk_json(&s->risk, w);
    start_json(&s->start, w);
    forecast_json(s, w);
}
