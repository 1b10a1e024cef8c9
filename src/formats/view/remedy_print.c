/*
 * remedy_print.c - the remedies of an explanation, as text and as JSON.
 */
#include "view/explain_print.h"
#include "view/table.h"

enum { COMMAND_SHOWN_MAX = 400 };

static void print_detail(struct mst_str line, struct mst_buf *out)
{
    mst_explain_label(out, false, "");
    mst_buf_text(out, "  ");
    mst_styled(out, false, MST_STYLE_PLAIN, line);
    mst_buf_char(out, '\n');
}

static void print_omission(const struct mst_explanation *e, bool colours, struct mst_buf *out)
{
    MST_AUTO(mst_buf) target = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    mst_buf_printf(&target, "%s/%.*s/%.*s", mst_entity_label(e->kind), MST_ARG(e->ns),
                   MST_ARG(e->name));
    mst_buf_text(&text, "the search for remedies; run muster explain");
    mst_shell_word(&text, mst_buf_span(&target));
    mst_explain_label(out, colours, "omitted");
    mst_styled(out, false, MST_STYLE_PLAIN, mst_buf_span(&text));
    mst_buf_char(out, '\n');
}

void mst_remedies_print(const struct mst_explanation *e, bool colours, struct mst_buf *out)
{
    for (uint32_t i = 0; i < e->fixes.n; i++) {
        const struct mst_fix *fix = &e->fixes.v[i];
        mst_explain_label(out, colours, i ? "or" : "remedy");
        mst_styled(out, colours, MST_STYLE_GOOD, fix->text);
        mst_buf_text(out, fix->tried ? "\n" : " (not verified)\n");
        for (uint32_t k = 0; k < fix->notes.n; k++)
            print_detail(fix->notes.v[k], out);
        for (struct mst_str rest = fix->manifest; rest.n;) {
            const size_t n = strcspn(rest.p, "\n");
            print_detail((struct mst_str){ rest.p, n }, out);
            rest = (struct mst_str){ rest.p + n + 1, rest.n - n - 1 };
        }
        if (fix->stops_others)
            continue;
        for (uint32_t k = 0; k < fix->commands.n; k++)
            if (fix->commands.v[k].n <= COMMAND_SHOWN_MAX)
                print_detail(fix->commands.v[k], out);
            else
                print_detail(MST_STR("# -o json has the command"), out);
    }
    if (e->fixes_omitted)
        print_omission(e, colours, out);
}

static void optional_str(struct mst_json_writer *w, const char *key, struct mst_str text)
{
    if (!text.p)
        return;
    mst_jw_put_str(w, key, text);
}

static void optional_int(struct mst_json_writer *w, const char *key, int64_t value, bool present)
{
    if (!present)
        return;
    mst_jw_put_int(w, key, value);
}

static void change_json(const struct mst_change *c, struct mst_json_writer *w)
{
    mst_jw_object_begin(w);
    optional_str(w, "kind", mst_str_of(mst_fix_kind_name(c->kind)));
    optional_str(w, "text", c->text);
    optional_str(w, "group", c->group);
    optional_str(w, "key", c->key);
    optional_str(w, "value", c->value);
    optional_str(w, "effect", c->effect);
    optional_str(w, "newKey", c->new_key);
    optional_str(w, "newValue", c->new_value);
    optional_int(w, "count", c->count, c->count > 0);
    optional_int(w, "amount", c->amount,
                 c->amount || c->kind == MST_FIX_REQUEST || c->kind == MST_FIX_PRIORITY ||
                     c->kind == MST_FIX_AGREE);
    optional_int(w, "seconds", c->seconds, c->seconds > 0);
    mst_put_optional_list(w, "jobs", c->jobs);
    mst_put_optional_list(w, "gangs", c->gangs);
    mst_put_optional_list(w, "nodes", c->nodes);
    mst_put_optional_list(w, "pods", c->pods);
    mst_jw_object_end(w);
}

static void fields_json(const struct mst_fix *fix, struct mst_json_writer *w)
{
    if (!fix->fields.n)
        return;
    mst_jw_put_array(w, "edits");
    for (const struct mst_field *f = fix->fields.v; f < fix->fields.v + fix->fields.n; f++) {
        mst_jw_object_begin(w);
        optional_int(w, "change", f->change, true);
        optional_str(w, "object", f->object);
        optional_int(w, "others", f->others, f->others > 0);
        optional_str(w, "field", f->path);
        optional_str(w, "container", f->container);
        optional_str(w, "value", f->value);
        mst_jw_put_bool(w, "recreate", f->recreate);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
    mst_put_optional_list(w, "editNotes", fix->notes);
}

static void fix_json(const struct mst_fix *fix, struct mst_json_writer *w)
{
    /* Scripts know these three as openGates; their changes carry the exact kind. */
    const bool gates = fix->kind == MST_FIX_CREATE_GROUP || fix->kind == MST_FIX_AGREE ||
                       fix->kind == MST_FIX_TREE;
    mst_jw_object_begin(w);
    optional_str(w, "kind", mst_str_of(mst_fix_kind_name(gates ? MST_FIX_GATES : fix->kind)));
    optional_int(w, "count", fix->count, fix->count > 0);
    optional_str(w, "node", fix->node);
    optional_str(w, "resource", fix->resource);
    optional_int(w, "amount", fix->amount, fix->resource.n > 0);
    optional_str(w, "text", fix->text);
    static const char *const actors[MST_ACTORS] = { "user", "team", "administrator" };
    mst_jw_put_text(w, "actor", actors[mst_fix_actor(fix)]);
    mst_jw_put_bool(w, "tried", fix->tried);
    optional_int(w, "startsInSeconds", fix->wait_s.value, fix->wait_s.set);
    if (fix->stops_others)
        mst_jw_put_bool(w, "stopsOthers", true);
    mst_put_optional_list(w, "commands", fix->commands);
    optional_str(w, "manifest", fix->manifest.n ? fix->manifest : MST_STR_NONE);
    fields_json(fix, w);
    mst_jw_put_array(w, "changes");
    for (uint32_t i = 0; i < fix->changes.n; i++)
        change_json(&fix->changes.v[i], w);
    mst_jw_array_end(w);
    mst_jw_object_end(w);
}

void mst_remedies_json(const struct mst_explanation *e, struct mst_json_writer *w)
{
    optional_str(w, "cause", e->cause);
    optional_str(w, "shortCause", e->short_cause);
    if (e->fixes_omitted)
        mst_jw_put_bool(w, "fixesOmitted", true);
    mst_jw_put_array(w, "fixes");
    for (uint32_t i = 0; i < e->fixes.n; i++)
        fix_json(&e->fixes.v[i], w);
    mst_jw_array_end(w);
}
