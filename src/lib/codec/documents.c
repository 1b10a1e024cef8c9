/*
 * documents.c - a sliding window over the input, from which documents and list items are parsed.
 *
 * A list that exceeds the window is split: its head (the text up to the first item) is set aside,
 * and items are taken off for as long as each parses alone and another follows. The head is then
 * put back in front of the remainder, which is parsed as an ordinary document. Anything unusual (an
 * anchor, a syntax error, an enormous item) only ends the splitting early, so the parsers alone
 * decide what a text means.
 */
#include "codec/documents.h"

#include <stdio.h>

#include "codec/encoding.h"
#include "codec/json.h"
#include "codec/yaml_internal.h"

struct reader {
    const struct mst_documents_options *options;
    struct mst_diags *diags;
    struct mst_diags held; /* of the last parse, until its result is accepted */
    mst_charset charset;
    struct mst_buf raw, text;
    size_t window_bytes;
    size_t at, line_at; /* offsets in `text`: the next byte, and the start of its line */
    uint32_t line;
    uint32_t item_i;
    bool ended, stopped;
    struct mst_arena scratch;
    struct mst_arena typed; /* the item that is being delivered */
};

/* The list that is being split. */
struct list {
    struct mst_arena arena;
    struct mst_str head;
    const struct mst_value *value; /* the head, parsed */
};

/* ---- the window ---- */

static struct mst_str window(const struct reader *r)
{
    return (struct mst_str){ r->text.p + r->at, r->text.n - r->at };
}

/* Turns each CR without an LF into one. A CR at the end waits for the next piece of the input. */
static void replace_lone_crs(struct reader *r, size_t from)
{
    const char *end = r->text.p + r->text.n;
    for (char *p = r->text.p + from; (p = memchr(p, '\r', (size_t)(end - p))) != NULL; p++)
        if ((r->ended || p + 1 < end) && mst_text_ends_line(p, end))
            *p = '\n';
}

/* Reads until the window has `want` bytes or the input ends. Invalidates spans into the text. */
static void fill(struct reader *r, size_t want)
{
    /* The current line is kept for column numbers, up to where they saturate. */
    if (r->at - r->line_at > MST_COL_MAX)
        r->line_at = r->at - MST_COL_MAX;
    if (r->line_at > r->text.n / 2) {
        r->text.n -= r->line_at;
        memmove(r->text.p, r->text.p + r->line_at, r->text.n);
        r->at -= r->line_at;
        r->line_at = 0;
    }
    while (!r->ended && window(r).n < want) {
        const size_t last = r->text.n ? r->text.n - 1 : 0;
        r->ended = !r->options->read(r->options->ctx, &r->raw);
        mst_text_convert(&r->charset, &r->raw, r->ended, &r->text);
        replace_lone_crs(r, last);
    }
}

static void advance(struct reader *r, size_t n)
{
    mst_assert(n <= window(r).n);
    const char *p = window(r).p, *end = p + n;
    while ((p = memchr(p, '\n', (size_t)(end - p))) != NULL) {
        r->line++;
        r->line_at = (size_t)(++p - r->text.p);
    }
    r->at += n;
}

/* Puts `head` in front of the window, whose lines keep their numbers. */
static void put_back(struct reader *r, struct mst_str head)
{
    const size_t n = window(r).n;
    mst_buf_reserve(&r->text, head.n);
    memmove(r->text.p + head.n, r->text.p + r->at, n);
    memcpy(r->text.p, head.p, head.n);
    r->text.n = head.n + n;
    r->at = r->line_at = 0;
    for (size_t i = 0; i < head.n; i++)
        r->line -= head.p[i] == '\n';
}

static size_t skip_space(struct mst_str text, size_t at)
{
    while (at < text.n && memchr(" \n\r\t", text.p[at], 4))
        at++;
    return at;
}

static bool is_at(struct mst_str text, size_t at, char c)
{
    return at < text.n && text.p[at] == c;
}

static void begin_parse(struct reader *r)
{
    mst_arena_reset(&r->scratch);
    mst_diags_done(&r->held);
}

static void report_held(struct reader *r)
{
    for (uint32_t i = 0; i < r->held.list.n; i++) {
        const struct mst_diag *d = &r->held.list.v[i];
        mst_diag_add_at(r->diags, d->level, d->line, d->col, "%.*s", MST_ARG(d->text));
        r->held.error_count -= d->level == MST_DIAG_ERROR;
    }
    r->diags->error_count += r->held.error_count; /* those beyond MST_DIAGS_MAX */
    mst_diags_done(&r->held);
}

/* Doubles the window. At the limit it reports that, and stops the reading. */
static bool widen(struct reader *r)
{
    if (window(r).n < MST_DOCUMENT_BYTES_MAX) {
        fill(r, MST_MIN(2 * window(r).n, MST_DOCUMENT_BYTES_MAX));
        return true;
    }
    mst_diag_add_at(r->diags, MST_DIAG_ERROR, r->line, 0,
                    "the document is larger than %zu MiB and cannot be read item by item from "
                    "here on; that needs one well-formed List per document, without YAML anchors",
                    MST_DOCUMENT_BYTES_MAX >> 20);
    r->stopped = true;
    return false;
}

/* ---- delivery ---- */

static struct mst_value text_at(const struct mst_value *place, struct mst_str text)
{
    return (struct mst_value){ .p = text.p,
                               .n = (uint32_t)text.n,
                               .span = 1,
                               .line = place->line,
                               .col = place->col,
                               .type = MST_STRING };
}

/* An empty or null member counts as absent, and is replaced. */
const struct mst_value *mst_item_typed(const struct mst_value *item, struct mst_str api_version,
                                       struct mst_str kind, struct mst_arena *arena)
{
    const bool adds_version = api_version.n && !mst_text_member(item, "apiVersion").n;
    const bool adds_kind = !mst_text_member(item, "kind").n;
    if (item->type != MST_OBJECT || !kind.n || (!adds_version && !adds_kind))
        return item;
    struct mst_value *typed = mst_arena_alloc(arena, ((size_t)item->span + 4) * sizeof(*typed));
    struct mst_value *to = typed + 1;
    *typed = *item;
    typed->n = adds_version + adds_kind;
    if (adds_version) {
        *to++ = text_at(item, MST_STR("apiVersion"));
        *to++ = text_at(item, api_version);
    }
    if (adds_kind) {
        *to++ = text_at(item, MST_STR("kind"));
        *to++ = text_at(item, kind);
    }
    MST_EACH_MEMBER (key, item) {
        if ((adds_version && mst_str_is(mst_value_str(key), "apiVersion")) ||
            (adds_kind && mst_str_is(mst_value_str(key), "kind")))
            continue;
        memcpy(to, key, (1 + key[1].span) * sizeof(*to));
        to += 1 + key[1].span;
        typed->n++;
    }
    typed->span = (uint32_t)(to - typed);
    return typed;
}

/* `list` is NULL for a whole document. It may lack its kind, which kubectl prints last. */
static struct mst_document describe(const struct mst_value *list, const struct mst_value *value)
{
    const struct mst_str list_kind = mst_text_member(list, "kind");
    struct mst_document d = { .value = value,
                              .api_version = mst_text_member(value, "apiVersion"),
                              .kind = mst_text_member(value, "kind") };
    if (!list || value->type != MST_OBJECT || (list_kind.n && !mst_is_list_kind(list_kind)))
        return d;
    if (list_kind.n > 4 && !d.kind.n)
        d.kind = (struct mst_str){ list_kind.p, list_kind.n - 4 };
    if (list_kind.n > 4 && !d.api_version.n)
        d.api_version = mst_text_member(list, "apiVersion");
    d.is_item = d.kind.n && d.api_version.n && !mst_is_list_kind(d.kind);
    return d;
}

static void deliver(struct reader *r, struct mst_document document)
{
    report_held(r);
    mst_arena_reset(&r->typed);
    if (document.is_item)
        document.value =
            mst_item_typed(document.value, document.api_version, document.kind, &r->typed);
    document.item_i = r->item_i++;
    r->stopped = r->stopped || !r->options->each(r->options->ctx, &document);
}

/* A list with a malformed item is delivered whole, for the decoder to report. */
static void deliver_document(struct reader *r, const struct mst_value *root)
{
    const struct mst_value *items = mst_value_get(root, "items");
    if (!mst_is_list_kind(mst_text_member(root, "kind")) || !items || items->type != MST_ARRAY) {
        deliver(r, describe(NULL, root));
        return;
    }
    if (!items->n && r->options->ret_empty_list)
        *r->options->ret_empty_list = true;
    MST_EACH_ELEMENT (item, items) {
        if (!describe(root, item).is_item) {
            deliver(r, describe(NULL, root));
            return;
        }
    }
    MST_EACH_ELEMENT (item, items)
        deliver(r, describe(root, item));
}

/* ---- JSON ---- */

static void begin_json(struct reader *r, struct mst_json *js)
{
    const struct mst_str text = { window(r).p, MST_MIN(window(r).n, MST_DOCUMENT_BYTES_MAX) };
    begin_parse(r);
    mst_json_init(js, text, &r->scratch);
    js->line = r->line;
    js->line_begin = r->text.p + r->line_at;
}

/* The value at the start of the window; NULL with the reason in js->err. */
static const struct mst_value *parse_json(struct reader *r, struct mst_json *js)
{
    const struct mst_value *value = NULL;
    begin_json(r, js);
    return mst_json_value(js, &r->scratch, &r->held, &value, NULL) ? NULL : value;
}

static void consume_json(struct reader *r, const struct mst_json *js)
{
    r->at = (size_t)(js->at - r->text.p);
    r->line_at = (size_t)(js->line_begin - r->text.p);
    r->line = js->line;
}

/* True when the error may only be that the window ends too early. */
static bool json_is_cut_off(const struct reader *r, const struct mst_json *js)
{
    const char *line = MST_MAX(js->line_begin, js->begin);
    return js->err.rc == MST_EDECODE && (!r->ended || window(r).n > MST_DOCUMENT_BYTES_MAX) &&
           !memchr(line, '\n', (size_t)(js->end - line));
}

/* This builds no tree, which can take many times the memory of its text. */
static bool json_exceeds_window(struct reader *r)
{
    struct mst_json js;
    begin_json(r, &js);
    return !mst_json_skip(&js) && json_is_cut_off(r, &js);
}

static bool take_json_head(struct reader *r, struct list *list)
{
    struct mst_json js;
    begin_json(r, &js);
    if (mst_json_next(&js) != MST_TOKEN_OBJECT_BEGIN)
        return false;
    for (bool found = false; !found;) {
        if (mst_json_next(&js) != MST_TOKEN_KEY)
            return false;
        found = mst_str_is(js.text, "items");
        if (found ? mst_json_next(&js) != MST_TOKEN_ARRAY_BEGIN : !mst_json_skip(&js))
            return false;
    }
    const struct mst_str head = { js.begin, (size_t)(js.at - js.begin) };
    const struct mst_str closed = mst_arena_printf(&list->arena, "%.*s]}", MST_ARG(head));
    if (mst_json_parse(closed, NULL, &list->arena, NULL, &list->value, NULL))
        return false;
    list->head = (struct mst_str){ closed.p, head.n };
    consume_json(r, &js);
    return true;
}

static bool take_json_item(struct reader *r, const struct list *list)
{
    struct mst_json js;
    const struct mst_value *value = parse_json(r, &js);
    if (!value)
        return false;
    const struct mst_document item = describe(list->value, value);
    const struct mst_str rest = { js.at, (size_t)(js.end - js.at) };
    const size_t comma = skip_space(rest, 0);
    if (!item.is_item || !is_at(rest, comma, ',') || !is_at(rest, skip_space(rest, comma + 1), '{'))
        return false;
    deliver(r, item);
    consume_json(r, &js);
    advance(r, comma + 1);
    return true;
}

/* ---- YAML ---- */

/* NULL when `text` is empty or has an error. */
static const struct mst_value *parse_yaml(struct reader *r, struct mst_str text,
                                          struct mst_arena *arena, bool *ret_anchors)
{
    struct mst_yaml_reader yaml = { .rest = text, .line = r->line, .single_kind = true };
    const struct mst_value *value = NULL;
    begin_parse(r);
    const mst_rc rc = mst_yaml_next(&yaml, arena, &r->held, &value);
    *ret_anchors = yaml.anchors_seen;
    return rc ? NULL : value;
}

/* The length of the first document in the window; 0 when it may extend beyond the window. */
static size_t yaml_length(const struct reader *r)
{
    struct mst_yaml_reader yaml = { .rest = window(r) };
    uint32_t line;
    (void)mst_yaml_take(&yaml, &line);
    return r->ended || yaml.rest.n > strlen("---") ? window(r).n - yaml.rest.n : 0;
}

struct line {
    size_t at, indent;
    struct mst_str content; /* without indentation and trailing space */
    size_t next;
};

/* Moves to the next complete line that is neither blank nor a comment. */
static bool next_line(struct mst_str text, struct line *line)
{
    for (const char *end; (end = memchr(text.p + line->next, '\n', text.n - line->next)) != NULL;) {
        const char *p = text.p + line->next;
        *line = (struct line){ .at = line->next, .next = (size_t)(end + 1 - text.p) };
        for (; *p == ' '; p++)
            line->indent++;
        while (end > p && (end[-1] == '\r' || end[-1] == ' '))
            end--;
        line->content = (struct mst_str){ p, (size_t)(end - p) };
        if (p < end && *p != '#')
            return true;
    }
    return false;
}

static bool begins_item(const struct line *line)
{
    return mst_str_has_prefix(line->content, "- ") || mst_str_is(line->content, "-");
}

static bool take_yaml_head(struct reader *r, struct list *list)
{
    struct line line = { 0 };
    bool anchors;
    while (line.indent || !mst_str_is(line.content, "items:"))
        if (!next_line(window(r), &line))
            return false;
    list->head = mst_arena_str(&list->arena, (struct mst_str){ window(r).p, line.next });
    list->value = parse_yaml(r, list->head, &list->arena, &anchors);
    if (!mst_value_get(list->value, "items"))
        return false;
    advance(r, line.next);
    return true;
}

static bool take_yaml_item(struct reader *r, const struct list *list)
{
    struct line line = { 0 };
    if (!next_line(window(r), &line) || !begins_item(&line))
        return false;
    const size_t indent = line.indent;
    do {
        if (!next_line(window(r), &line))
            return false;
    } while (line.indent > indent);
    if (line.indent != indent || !begins_item(&line))
        return false;
    bool anchors;
    const struct mst_str text = { window(r).p, line.at };
    const struct mst_value *one = parse_yaml(r, text, &r->scratch, &anchors);
    if (!one || anchors || one->type != MST_ARRAY || one->n != 1)
        return false;
    const struct mst_document item = describe(list->value, mst_value_first(one));
    if (item.is_item) {
        deliver(r, item);
        advance(r, text.n);
    }
    return item.is_item;
}

/* ---- documents ---- */

static void split_list(struct reader *r, bool json)
{
    struct list list = { 0 };
    if (json ? take_json_head(r, &list) : take_yaml_head(r, &list)) {
        do
            fill(r, r->window_bytes);
        while (!r->stopped && (json ? take_json_item(r, &list) : take_yaml_item(r, &list)));
        put_back(r, list.head);
    }
    mst_arena_done(&list.arena);
}

static void read_yaml(struct reader *r)
{
    size_t length = yaml_length(r);
    if (!length)
        split_list(r, false);
    while (!length && !r->stopped) {
        length = yaml_length(r);
        if (!length && !widen(r))
            report_held(r); /* the syntax error that ended the splitting, if any */
    }
    bool anchors;
    const struct mst_str text = { window(r).p, length };
    const struct mst_value *root = parse_yaml(r, text, &r->scratch, &anchors);
    report_held(r);
    if (root)
        deliver_document(r, root);
    advance(r, length);
}

static void report_json_error(struct reader *r, const char *text)
{
    unsigned line = 0, col = 0;
    int used = 0;
    /* NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): muster wrote the numbers. */
    if (sscanf(text, "line %u, column %u: %n", &line, &col, &used) == 2)
        text += used;
    mst_diag_add_at(r->diags, MST_DIAG_ERROR, line, col, "%s", text);
    r->stopped = true;
}

static void read_json(struct reader *r)
{
    struct mst_json js;
    const struct mst_value *root = parse_json(r, &js);
    if (!root && json_is_cut_off(r, &js)) {
        mst_arena_done(&r->scratch);
        split_list(r, true);
        while (!r->stopped && json_exceeds_window(r) && widen(r))
            continue;
        root = r->stopped ? NULL : parse_json(r, &js);
    }
    if (r->stopped)
        return;
    if (root) {
        report_held(r);
        deliver_document(r, root);
        consume_json(r, &js);
    } else if (r->options->json || r->item_i) {
        report_json_error(r, js.err.text);
    } else {
        read_yaml(r);
    }
}

static bool looks_like_json(const struct reader *r)
{
    const struct mst_str text = window(r);
    const size_t at = skip_space(text, 0);
    if (r->options->json)
        return is_at(text, at, '{') || is_at(text, at, '[');
    return is_at(text, at, '{') && is_at(text, skip_space(text, at + 1), '"');
}

static void read_next(struct reader *r)
{
    const struct mst_str text = window(r);
    const size_t space = skip_space(text, 0);
    r->item_i = 0;
    if (mst_str_has_prefix((struct mst_str){ text.p + space, text.n - space }, MST_UTF8_BOM)) {
        advance(r, space + strlen(MST_UTF8_BOM)); /* files were concatenated */
    } else if (mst_str_has_prefix(text, "\x1F\x8B")) {
        mst_diag_add_at(r->diags, MST_DIAG_ERROR, 0, 0,
                        "this is gzip data; pipe \"gunzip -c FILE\" into \"-f -\"");
        r->stopped = true;
    } else if (looks_like_json(r)) {
        read_json(r);
    } else {
        read_yaml(r);
    }
}

void mst_documents_read(const struct mst_documents_options *options, struct mst_diags *diags)
{
    struct reader r = {
        .options = options,
        .diags = diags,
        .line = 1,
        .window_bytes = options->window_bytes ? options->window_bytes : MST_DOCUMENTS_WINDOW_BYTES,
    };
    mst_buf_reserve(&r.text, 1);
    while (!r.stopped) {
        fill(&r, r.window_bytes);
        if (!window(&r).n)
            break;
        read_next(&r);
    }
    mst_diags_done(&r.held);
    mst_arena_done(&r.scratch);
    mst_arena_done(&r.typed);
    mst_buf_done(&r.raw);
    mst_buf_done(&r.text);
}
