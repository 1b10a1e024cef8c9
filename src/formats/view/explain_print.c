/*
 * explain_print.c - an explanation as text for people and as JSON for programs.
 */
#include "view/explain_print.h"

#include "base/time_text.h"
#include "view/held_print.h"
#include "view/queue_print.h"
#include "view/situation_print.h"
#include "view/table.h"

enum { NAMES_SHOWN = 4, DOMAINS_SHOWN = 8 };

static const char *policy_name(mst_policy policy)
{
    switch (policy) {
    case MST_POLICY_BASIC: return "basic";
    case MST_POLICY_GANG: return "gang";
    case MST_POLICY_UNSET:
    case MST_POLICY_BOTH: break;
    }
    return "none";
}

void mst_explain_names(struct mst_buf *out, const mst_strs *names)
{
    uint32_t shown = names->n <= NAMES_SHOWN + 1 ? names->n : NAMES_SHOWN;
    for (uint32_t i = 0; i < shown; i++)
        mst_buf_printf(out, "%s%.*s", i ? ", " : "", MST_ARG(names->v[i]));
    if (shown < names->n)
        mst_buf_printf(out, " and %u more", names->n - shown);
}

void mst_explain_label(struct mst_buf *out, bool colours, const char *text)
{
    enum { WIDTH = 9 };
    mst_buf_text(out, "  ");
    mst_styled(out, colours, MST_STYLE_DIM, mst_str_of(text));
    mst_buf_printf(out, "%*s", (int)(WIDTH - strlen(text)), "");
}

static void print_line(const char *name, struct mst_str text, bool colours, struct mst_buf *out)
{
    if (!text.n)
        return;
    mst_explain_label(out, colours, name);
    mst_styled(out, false, MST_STYLE_PLAIN, text);
    mst_buf_char(out, '\n');
}

static const char *minimum_name(const struct mst_explanation *e)
{
    return e->kind == MST_ENTITY_COMPOSITE ? "minGroupCount" : "minCount";
}

static struct mst_str kind_name(const struct mst_explanation *e)
{
    return e->situation.kind.n ? e->situation.kind : mst_str_of(mst_entity_kind_name(e->kind));
}

static void print_head(const struct mst_explanation *e, bool brief, bool colours,
                       struct mst_buf *out)
{
    MST_AUTO(mst_buf) title = { 0 };
    mst_buf_printf(&title, "%.*s %.*s/%.*s", MST_ARG(kind_name(e)), MST_ARG(e->ns),
                   MST_ARG(e->name));
    mst_styled(out, colours, MST_STYLE_BOLD, mst_buf_span(&title));
    const bool is_gang = e->kind != MST_ENTITY_POD && e->policy == MST_POLICY_GANG;
    const char *member = e->kind == MST_ENTITY_COMPOSITE ? "group" : "pod";
    if (is_gang && e->min_count == 1)
        mst_buf_printf(out, " (at least 1 %s)", member);
    else if (is_gang)
        mst_buf_printf(out, " (%lld %ss at once)", (long long)e->min_count, member);
    mst_buf_text(out, ": ");
    mst_styled(out, colours, MST_STYLE_PLAIN, e->cause);
    mst_buf_char(out, '\n');
    mst_situation_print(e, colours, out);
    if (!brief)
        mst_explanation_queue_print(e, colours, out);
    else if (!e->situation.start.time.n) /* A start says how many jobs are ahead. */
        mst_explanation_position_print(e, colours, out);
    if (e->notes.n) {
        mst_explain_label(out, colours, "note");
        mst_buf_printf(out, "%.*s\n", MST_ARG(e->notes));
    }
}

static void print_members(const struct mst_explanation *e, bool colours, struct mst_buf *out)
{
    if (e->kind == MST_ENTITY_POD)
        return;
    mst_explain_label(out, colours, "members");
    mst_buf_printf(out, "%u known, %u scheduled, %u queued", e->members, e->scheduled, e->queued);
    if (e->succeeded)
        mst_buf_printf(out, ", %u succeeded", e->succeeded);
    if (e->queued)
        mst_buf_printf(out, "; %u of the queued would fit now", e->would_fit);
    mst_buf_char(out, '\n');
}

/* Also releases the table. */
static void print_indented(struct mst_table *table, bool colours, struct mst_buf *out)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_table_print(table, colours, &text);
    struct mst_str rest = mst_buf_span(&text);
    while (rest.n) {
        const char *end = memchr(rest.p, '\n', rest.n);
        size_t n = (size_t)(end - rest.p) + 1;
        mst_buf_printf(out, "           %.*s", (int)n, rest.p);
        rest.p += n;
        rest.n -= n;
    }
    mst_table_done(table);
}

static void print_tree(const struct mst_explanation *e, bool colours, struct mst_buf *out)
{
    if (!e->tree.n)
        return;
    struct mst_table table;
    mst_explanation_tree_table(e, &table);
    print_indented(&table, colours, out);
    if (!e->failing.name.n)
        return;
    mst_explain_label(out, colours, "child");
    mst_buf_printf(out, "%s %.*s fails%s%.*s\n", mst_entity_kind_name(e->failing.kind),
                   MST_ARG(e->failing.name), e->failing.message.n ? ": " : "",
                   MST_ARG(e->failing.message));
}

static void print_domains(const struct mst_topology_explanation *t, bool colours,
                          struct mst_buf *out)
{
    static const struct mst_column columns[] = { { "DOMAIN", false, 0 },
                                                 { "NODES", true, 0 },
                                                 { "MEMBERS THAT FIT", true, 0 } };
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    for (uint32_t i = 0; i < t->domains.n && i < DOMAINS_SHOWN; i++) {
        mst_table_add(&table, MST_STYLE_PLAIN, t->domains.v[i].name);
        mst_table_addf(&table, MST_STYLE_PLAIN, "%u", t->domains.v[i].nodes);
        mst_table_addf(&table, MST_STYLE_PLAIN, "%u/%u", t->domains.v[i].fit, t->queued);
    }
    print_indented(&table, colours, out);
    if (t->domains.n > DOMAINS_SHOWN) {
        mst_explain_label(out, colours, "");
        mst_buf_printf(out, "and %u more (-o json lists all)\n", t->domains.n - DOMAINS_SHOWN);
    }
    if (!t->missing)
        return;
    mst_explain_label(out, colours, "nearest");
    mst_buf_printf(out, "%.*s is %u member%s short%s%.*s\n", MST_ARG(t->domain), t->missing,
                   t->missing == 1 ? "" : "s", t->lacks.n ? ", requesting " : "",
                   MST_ARG(t->lacks));
}

static void print_topology(const struct mst_explanation *e,
                           const struct mst_topology_explanation *t, bool colours,
                           struct mst_buf *out)
{
    mst_explain_label(out, colours, "topology");
    if (e->kind == MST_ENTITY_COMPOSITE)
        mst_buf_printf(out, "%.*s ", MST_ARG(t->group));
    if (t->fits)
        mst_buf_printf(out, "fits in %.*s %.*s", MST_ARG(t->key), MST_ARG(t->domain));
    else
        mst_buf_printf(out, "needs one %.*s: %u candidate%s", MST_ARG(t->key), t->domain_count,
                       t->domain_count == 1 ? "" : "s");
    if (t->pinned)
        mst_buf_text(out, "; running members pin the domain");
    if (!t->fits && t->unlabelled)
        mst_buf_printf(out, "; %u %s the label", t->unlabelled,
                       t->unlabelled == 1 ? "node lacks" : "nodes lack");
    if (!t->domain_count && !t->pinned)
        mst_buf_text(out, "; label the nodes or correct the key");
    mst_buf_char(out, '\n');
    if (t->domains.n)
        print_domains(t, colours, out);
}

static void print_reasons(const struct mst_class_explanation *c, bool colours, struct mst_buf *out)
{
    static const struct mst_column columns[] = { { "NODES", true, 0 },
                                                 { "REASON", false, 0 },
                                                 { "NAMES", false, 0 } };
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    if (!c->reasons.n)
        return;
    for (uint32_t i = 0; i < c->reasons.n; i++) {
        const struct mst_reason_nodes *r = &c->reasons.v[i];
        MST_AUTO(mst_buf) names = { 0 };
        mst_explain_names(&names, &r->nodes);
        mst_table_addf(&table, MST_STYLE_PLAIN, "%u", r->nodes.n);
        mst_table_add(&table, MST_STYLE_BAD, r->reason);
        mst_table_add(&table, MST_STYLE_PLAIN, mst_buf_span(&names));
    }
    print_indented(&table, colours, out);
}

static void print_finding(const struct mst_device_finding *f, bool colours, struct mst_buf *out)
{
    mst_explain_label(out, colours, "devices");
    mst_buf_printf(out, "claim %.*s%s%.*s: ", MST_ARG(f->claim), f->request.n ? ", request " : "",
                   MST_ARG(f->request));
    mst_styled(out, colours, MST_STYLE_BAD, f->text);
    mst_buf_char(out, '\n');
    mst_explain_label(out, colours, "");
    if (f->needed)
        mst_buf_printf(out, "needs %lld, at most %lld usable ", (long long)f->needed,
                       (long long)f->usable);
    mst_buf_text(out, "on ");
    mst_explain_names(out, &f->nodes);
    mst_buf_char(out, '\n');
    if (!f->holders.n)
        return;
    mst_explain_label(out, colours, "");
    mst_buf_text(out, "held by ");
    mst_explain_names(out, &f->holders);
    mst_buf_char(out, '\n');
}

static void print_class(const struct mst_explanation *e, const struct mst_class_explanation *c,
                        bool colours, struct mst_buf *out)
{
    mst_explain_label(out, colours, "pods");
    if (e->kind != MST_ENTITY_POD) {
        mst_buf_printf(out, "%u x ", c->pods.n);
        mst_buf_printf(out, "%.*s: ", MST_ARG(c->request.n ? c->request : MST_STR("no request")));
        mst_explain_names(out, &c->pods);
        mst_buf_char(out, '\n');
    } else {
        mst_buf_printf(out, "%.*s\n", MST_ARG(c->request.n ? c->request : MST_STR("no request")));
    }
    if (e->kind != MST_ENTITY_POD && c->placed == c->pods.n)
        return;
    mst_explain_label(out, colours, "nodes");
    if (e->kind != MST_ENTITY_POD)
        mst_buf_printf(out, "%u of %u pods placed; %u of %u nodes are feasible for the next\n",
                       c->placed, c->pods.n, c->feasible, c->node_count);
    else
        mst_buf_printf(out, "%u of %u are feasible\n", c->feasible, c->node_count);
    print_reasons(c, colours, out);
    for (uint32_t i = 0; i < c->devices.n; i++)
        print_finding(&c->devices.v[i], colours, out);
}

static void print_kept(const struct mst_reservation_view *r, struct mst_buf *out)
{
    mst_explain_names(out, &r->kept);
    mst_buf_printf(out, " just became usable: no backfill until %.*s, or later if more follow\n",
                   MST_ARG(r->kept_until));
}

static void print_reserved(const struct mst_reservation_view *r, bool colours, struct mst_buf *out)
{
    mst_explain_label(out, colours, "reserved");
    mst_explain_names(out, &r->nodes);
    if (r->own)
        mst_buf_printf(out, " for this %s\n", r->pod ? "pod" : "job");
    else
        mst_buf_printf(out, " for %s%.*s\n", r->pod ? "pod " : "", MST_ARG(r->group));
}

/* With a forecast, the plan for the job's own start is left out. */
static void print_reservation(const struct mst_reservation_view *r, bool forecast, bool colours,
                              struct mst_buf *out)
{
    print_reserved(r, colours, out);
    if (r->kept.n) {
        mst_explain_label(out, colours, "");
        print_kept(r, out);
    }
    if ((r->kept.n && r->awaits_nodes) || (r->own && forecast && !r->awaits_nodes))
        return;
    mst_explain_label(out, colours, r->own && !forecast ? "start" : "");
    if (r->awaits_nodes) {
        mst_buf_printf(out, "%s the provisioned nodes have arrived\n",
                       !r->own    ? "no backfill until"
                       : forecast ? "until"
                                  : "when");
        return;
    }
    mst_buf_printf(out, "%s %.*s (in ", r->own ? "estimated" : "backfill must end before",
                   MST_ARG(r->start));
    mst_duration_print_short(r->start_in_s * MST_NS_PER_S, out);
    mst_buf_printf(out, ", by %s run times)", r->declared ? "declared" : "assumed");
    if (r->own && r->pods.n) {
        mst_buf_text(out, ", after ");
        mst_explain_names(out, &r->pods);
    }
    mst_buf_char(out, '\n');
}

static void print_request(const struct mst_request_view *r, bool colours, struct mst_buf *out)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_buf_printf(&text, "ProvisioningRequest %.*s for %lld pod%s: %.*s", MST_ARG(r->name),
                   (long long)r->pods, r->pods == 1 ? "" : "s", MST_ARG(r->state));
    if (r->message.n)
        mst_buf_printf(&text, " (%.*s)", MST_ARG(r->message));
    print_line("scale-up", mst_buf_span(&text), colours, out);
}

void mst_explanation_print_brief(const struct mst_explanation *e, bool colours, struct mst_buf *out)
{
    print_head(e, true, colours, out);
    MST_EACH_ITEM (r, e->reservations)
        print_reserved(r, colours, out);
    mst_explanation_held_print(e, colours, out);
    if (e->request.name.n)
        print_request(&e->request, colours, out);
}

void mst_explanation_print(const struct mst_explanation *e, bool colours, struct mst_buf *out)
{
    print_head(e, false, colours, out);
    print_members(e, colours, out);
    for (uint32_t i = 0; i < e->reservations.n; i++)
        print_reservation(&e->reservations.v[i], e->situation.start.text.n > 0, colours, out);
    mst_explanation_held_print(e, colours, out);
    if (e->request.name.n)
        print_request(&e->request, colours, out);
    if (e->search.searched) {
        mst_explain_label(out, colours, "search");
        mst_buf_printf(out, "%.*s\n", MST_ARG(e->search.text));
    }
    print_tree(e, colours, out);
    for (uint32_t i = 0; i < e->topology.n; i++)
        print_topology(e, &e->topology.v[i], colours, out);
    for (uint32_t i = 0; i < e->classes.n; i++)
        print_class(e, &e->classes.v[i], colours, out);
    if (!mst_str_eq(e->state, e->cause))
        print_line("state", e->state, colours, out);
    if (!mst_str_eq(e->message, e->situation.reported) &&
        e->situation.layer != MST_LAYER_TEAM_QUEUE)
        print_line("message", e->message, colours, out);
}

/* ---- JSON ---- */

static void topology_json(const struct mst_topology_explanation *t, struct mst_json_writer *w)
{
    mst_jw_object_begin(w);
    mst_jw_put_str(w, "group", t->group);
    mst_jw_put_str(w, "key", t->key);
    mst_jw_put_int(w, "candidates", t->domain_count);
    mst_jw_put_int(w, "unlabelledNodes", t->unlabelled);
    mst_jw_put_bool(w, "pinned", t->pinned);
    if (t->domain.p)
        mst_jw_put_str(w, t->fits ? "chosen" : "nearest", t->domain);
    if (t->missing) {
        mst_jw_put_int(w, "missing", t->missing);
        mst_jw_put_str(w, "lacks", t->lacks);
    }
    mst_jw_put_array(w, "domains");
    for (uint32_t i = 0; i < t->domains.n; i++) {
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "name", t->domains.v[i].name);
        mst_jw_put_int(w, "nodes", t->domains.v[i].nodes);
        mst_jw_put_int(w, "wouldFit", t->domains.v[i].fit);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
    mst_jw_object_end(w);
}

static void findings_json(mst_device_findings findings, struct mst_json_writer *w)
{
    mst_jw_put_array(w, "devices");
    for (uint32_t i = 0; i < findings.n; i++) {
        const struct mst_device_finding *f = &findings.v[i];
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "claim", f->claim);
        if (f->request.n)
            mst_jw_put_str(w, "request", f->request);
        mst_jw_put_str(w, "cause", mst_str_of(f->cause));
        mst_jw_put_str(w, "message", f->text);
        if (f->needed) {
            mst_jw_put_int(w, "needed", f->needed);
            mst_jw_put_int(w, "usable", f->usable);
        }
        mst_jw_put_strs(w, "nodes", f->nodes.v, f->nodes.n);
        mst_jw_put_strs(w, "holders", f->holders.v, f->holders.n);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

static void class_json(const struct mst_class_explanation *c, struct mst_json_writer *w)
{
    mst_jw_object_begin(w);
    mst_jw_put_strs(w, "pods", c->pods.v, c->pods.n);
    mst_jw_put_str(w, "request", c->request);
    mst_jw_put_int(w, "placed", c->placed);
    mst_jw_put_int(w, "nodes", c->node_count);
    mst_jw_put_int(w, "feasible", c->feasible);
    mst_jw_put_int(w, "room", c->room);
    if (c->message.n)
        mst_jw_put_str(w, "message", c->message);
    if (c->devices.n)
        findings_json(c->devices, w);
    mst_jw_put_array(w, "reasons");
    for (uint32_t i = 0; i < c->reasons.n; i++) {
        const struct mst_reason_nodes *r = &c->reasons.v[i];
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "reason", r->reason);
        mst_jw_put_str(w, "plugin", r->plugin);
        mst_jw_put_bool(w, "unresolvable", r->unresolvable);
        mst_jw_put_strs(w, "nodes", r->nodes.v, r->nodes.n);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
    mst_jw_object_end(w);
}

static void reservations_json(const mst_reservation_views *all, struct mst_json_writer *w)
{
    if (!all->n)
        return;
    mst_jw_put_array(w, "reservations");
    for (uint32_t i = 0; i < all->n; i++) {
        const struct mst_reservation_view *r = &all->v[i];
        mst_jw_object_begin(w);
        mst_jw_put_str(w, "group", r->group);
        if (r->pod)
            mst_jw_put_bool(w, "standalonePod", true);
        mst_jw_put_str(w, "estimatedStart", r->start);
        mst_jw_put_int(w, "startsInSeconds", r->start_in_s);
        mst_jw_put_str(w, "runTimes", mst_str_of(r->declared ? "declared" : "assumed"));
        if (r->awaits_nodes)
            mst_jw_put_bool(w, "awaitsNodes", true);
        if (r->kept.n) {
            mst_jw_put_strs(w, "keptNodes", r->kept.v, r->kept.n);
            mst_jw_put_str(w, "keptUntil", r->kept_until);
        }
        mst_jw_put_strs(w, "nodes", r->nodes.v, r->nodes.n);
        mst_jw_put_strs(w, "waitsFor", r->pods.v, r->pods.n);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

static void request_json(const struct mst_request_view *r, struct mst_json_writer *w)
{
    mst_jw_put_object(w, "provisioningRequest");
    mst_jw_put_str(w, "name", r->name);
    mst_jw_put_int(w, "pods", r->pods);
    mst_jw_put_str(w, "state", r->state);
    if (r->message.n)
        mst_jw_put_str(w, "message", r->message);
    mst_jw_object_end(w);
}

void mst_explanation_json(const struct mst_explanation *e, struct mst_json_writer *w)
{
    mst_jw_object_begin(w);
    mst_jw_put_str(w, "kind", kind_name(e));
    mst_jw_put_str(w, "namespace", e->ns);
    mst_jw_put_str(w, "name", e->name);
    if (e->job.n)
        mst_jw_put_str(w, "job", e->job);
    if (e->kind != MST_ENTITY_POD) {
        mst_jw_put_str(w, "policy", mst_str_of(policy_name(e->policy)));
        mst_jw_put_int(w, minimum_name(e), e->min_count);
    }
    mst_jw_put_str(w, "state", e->state);
    if (e->message.n)
        mst_jw_put_str(w, "message", e->message);
    if (e->notes.n)
        mst_jw_put_str(w, "notes", e->notes);
    mst_jw_put_int(w, "members", e->members);
    mst_jw_put_int(w, "scheduled", e->scheduled);
    if (e->succeeded)
        mst_jw_put_int(w, "succeeded", e->succeeded);
    mst_jw_put_int(w, "queued", e->queued);
    mst_jw_put_int(w, "wouldFit", e->would_fit);
    mst_jw_put_bool(w, "feasible", e->feasible);
    if (e->search.result != MST_SEARCH_NOT_RUN) {
        mst_jw_put_object(w, "search");
        mst_jw_put_str(w, "result", mst_str_of(mst_search_result_name(e->search.result)));
        mst_jw_put_int(w, "steps", e->search.steps);
        mst_jw_put_str(w, "message", e->search.text);
        mst_jw_object_end(w);
    }
    mst_situation_json(&e->situation, w);
    mst_explanation_queue_json(e, w);
    reservations_json(&e->reservations, w);
    mst_explanation_held_json(e, w);
    if (e->request.name.n)
        request_json(&e->request, w);
    mst_explanation_tree_json(e, w);
    if (e->topology.n) {
        mst_jw_put_array(w, "topology");
        for (uint32_t i = 0; i < e->topology.n; i++)
            topology_json(&e->topology.v[i], w);
        mst_jw_array_end(w);
    }
    mst_jw_put_array(w, "classes");
    for (uint32_t i = 0; i < e->classes.n; i++)
        class_json(&e->classes.v[i], w);
    mst_jw_array_end(w);
    mst_remedies_json(e, w);
    mst_jw_object_end(w);
}
